//! What operators see of a running node.

use crate::common::{TestNode, until};
use hongyan_config::Config;

fn with_admin(config: &mut Config) {
    config.admin_listen = Some("127.0.0.1:0".parse().unwrap());
}

/// The value of a metric. If it has labels, the sum.
async fn metric(node: &TestNode, name: &str) -> f64 {
    let metrics = node.admin("GET /metrics").await;
    let is_sample = |line: &&str| line.strip_prefix(name).is_some_and(|rest| rest.starts_with([' ', '{']));
    let values = metrics.text().lines().filter(is_sample).filter_map(|line| line.rsplit(' ').next());
    values.map(|value| value.parse::<f64>().unwrap()).sum()
}

#[tokio::test]
async fn websockets_count_as_connections_and_their_users_as_online() {
    let node = TestNode::with_config(|config| {
        with_admin(config);
        config.limits.connections = 2;
    })
    .await;
    let ann = node.connect("ann").await;
    let _bo = node.connect("bo").await;
    assert_eq!(metric(&node, "hongyan_connections").await, 2.0);
    let status = node.admin("GET /status").await.json();
    assert_eq!((status["online"].as_u64(), status["sessions"].as_u64()), (Some(2), Some(2)), "{status:#}");
    assert!(node.device("cy", "web").try_connect().await.is_err());
    assert!(metric(&node, "hongyan_connections_refused_total{limit=\"connections\"}").await >= 1.0);
    drop(ann);
    until("a connection is free", async || node.device("cy", "web").try_connect().await.is_ok()).await;
}

#[tokio::test]
async fn metrics_describe_the_disk_and_the_state_of_the_node() {
    let node = TestNode::with_config(with_admin).await;
    let mut ann = node.connect("ann").await;
    ann.say("bo", "hi").await;
    // The first item is the feature level, which a node writes before it has users.
    let items = node.hub.status().await.unwrap().items as f64;
    until("the metrics are updated", async || metric(&node, "hongyan_store_items").await >= items).await;
    assert_eq!(metric(&node, "hongyan_users_online").await, 1.0);
    assert_eq!(metric(&node, "hongyan_ready").await, 1.0);
    assert!(metric(&node, "hongyan_store_size_bytes").await > 1_000.0);
    assert!(
        metric(&node, "hongyan_disk_free_bytes").await > metric(&node, "hongyan_disk_reserve_bytes").await
    );
    assert!(metric(&node, "hongyan_store_commit_duration_seconds_count").await >= 1.0);
}

#[tokio::test]
async fn a_disk_that_hangs_is_reported_even_if_nobody_writes() {
    let node = TestNode::with_config(with_admin).await;
    let probe = node.data().join("db/probe");
    until("the disk is checked", async || probe.exists()).await;
    // Opening this pipe blocks until somebody reads from it.
    std::fs::remove_file(&probe).unwrap();
    assert!(std::process::Command::new("mkfifo").arg(&probe).status().unwrap().success());
    until("the node is not ready", async || node.admin("GET /readyz").await.status == 503).await;
    assert_eq!(
        node.admin("GET /readyz").await.text(),
        "the store refuses writes: the store does not respond\n"
    );
    assert_eq!(metric(&node, "hongyan_ready").await, 0.0);
    let reader = std::fs::File::open(&probe).unwrap();
    until("the node is ready", async || node.admin("GET /readyz").await.status == 200).await;
    drop(reader);
    std::fs::remove_file(&probe).unwrap();
}
