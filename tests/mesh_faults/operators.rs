//! What operators see of a bad link and of a lost node, and how they remove the node.

use super::{
    cluster::Node,
    common,
    internet::{Internet, Machine, device, peer, wait_for_status, wait_until_healthy},
};
use hongyan_core::model::NodeId;
use serde_json::json;

/// Checks that a command fails with this text.
fn assert_refused(node: &Node, arguments: &[&str], text: &str) {
    let (succeeded, output) = node.run(arguments);
    assert!(!succeeded && output.contains(text), "{arguments:?}: {output}");
}

#[hongyan_test_needs::needs(namespaces, mounts, nft)]
#[test]
fn a_link_loses_packets_and_then_its_node_is_cut_off_forgotten_and_returns() {
    Internet::test(&["a", "b", "c"], "", async |internet| {
        let seeds = &["10.9.1.2:7400", "10.9.2.2:7400"];
        let [a, mut b, c] =
            [("a", 1), ("b", 2), ("c", 3)].map(|(name, n)| internet.start(Machine::new(name, n, seeds)));
        wait_until_healthy(&[&a, &b, &c]).await;
        wait_for_status(&a, "the feature level", |status| status["level"] == hongyan_core::replica::LEVEL)
            .await;
        assert_refused(&a, &["forget", "c"], "c is running");
        assert_refused(&a, &["forget", "a"], "a is this node");
        assert_refused(&a, &["forget", "d"], "Other nodes: b, c");

        internet.drop_packets("iifname to1 oifname to3 numgen inc mod 4 0");
        let mut ann = device("ann", &a).connect().await;
        for _ in 0..20 {
            ann.say("bo", &"x".repeat(20_000)).await;
        }
        let status =
            wait_for_status(&a, "lost packets", |status| peer(status, "c")["loss"].as_f64() > Some(0.05))
                .await;
        assert!(peer(&status, "c")["send_rate"].as_u64() > Some(1_000), "{status:#}");
        assert!(peer(&status, "b")["loss"].as_f64() < peer(&status, "c")["loss"].as_f64(), "{status:#}");
        assert!(a.metric("hongyan_link_lost_packets_total{peer=\"c\"}").await > 0.0);
        wait_for_status(&a, "c has all items", |status| status["backlog"][1]["items"] == 0).await;

        internet.drop_packets("oifname to3");
        internet.drop_packets("iifname to3");
        ann.say("bo", "c lacks this").await;
        for node in [&a, &b] {
            let is_lost = |c: &serde_json::Value| c["link"] == "connecting" && c["member"] == false;
            wait_for_status(node, "c is lost", |status| is_lost(peer(status, "c"))).await;
        }
        let (healthy, table) = a.run(&["status"]);
        assert!(!healthy && table.contains("\nc lacks 1 item, the oldest for "), "{table}");
        assert!(
            !table.contains("Other nodes have all data") && table.contains("hongyan node remove c"),
            "{table}"
        );
        common::until("the metrics show it", async || {
            a.metric("hongyan_link_backlog_seconds{peer=\"c\"}").await >= 3.0
                && a.metric("hongyan_link_up{peer=\"c\"}").await == 0.0
        })
        .await;

        for node in [&NodeId::of("c").to_string(), "c"] {
            let (succeeded, output) = a.run(&["forget", node]);
            assert!(succeeded, "{output}");
        }
        wait_until_healthy(&[&a, &b]).await;
        b.drain().await;
        b.start();
        wait_until_healthy(&[&a, &b]).await;
        let status = b.status().await;
        assert_eq!(status["backlog"].as_array().map(Vec::len), Some(1), "{status:#}");
        common::until("the metrics of c end", async || {
            !a.admin("/metrics").await.expect("metrics").text().contains("peer=\"c\"")
        })
        .await;

        internet.nft("flush ruleset");
        wait_until_healthy(&[&a, &b, &c]).await;
        wait_for_status(&a, "c has all items", |status| {
            (&status["backlog"][1]["node"], &status["backlog"][1]["items"]) == (&json!("c"), &json!(0))
        })
        .await;
    });
}
