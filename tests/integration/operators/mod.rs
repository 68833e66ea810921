//! `hongyan demo`, `status` and `drain` with several nodes.

mod backup;
mod checksums;
mod database;
mod documents;
mod import;
mod metrics;
mod problems;
mod program;
mod user_data;

use crate::common::{self, Hello, TestNode, token, until};
use hongyan_mesh::certs::{self, Issue};
use hongyan_test_support::{ports::free_address, process::is_running};
use program::{Demo, run, status};
use serde_json::{Value, json};
use std::path::Path;

/// A device of `user` that connects to `node`.
fn device(user: &str, node: &program::DemoNode) -> Hello {
    Hello { address: node.clients, token: token(user), device: "web".into(), ..Hello::default() }
}

/// The peer `name` in the status of a node.
fn peer<'a>(status: &'a Value, name: &str) -> &'a Value {
    let nodes = status["nodes"].as_array().unwrap();
    nodes.iter().find(|node| node["node"] == name).unwrap_or_else(|| panic!("no {name} in {status:#}"))
}

#[hongyan_test_needs::needs(ps)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_nodes_of_a_demo_can_be_drained_and_killed() {
    let delay = 10;
    // Turn off the sample group: its bot connects to a node, and would change the number of online users.
    let settings = ["--set", "groups.sample=false"];
    let flags = ["--nodes", "3", "--delay", &delay.to_string(), "--restart-after", "1"];
    let mut demo = Demo::start(&[&flags[..], &settings].concat());
    let nodes = demo.nodes();
    let names: Vec<_> = nodes.iter().map(|node| (node.region.as_str(), node.name.as_str())).collect();
    assert_eq!(names, [("eu", "eu-1"), ("us", "us-1"), ("ap", "ap-1")]);
    let [eu, us, ap] = <[program::DemoNode; 3]>::try_from(nodes).unwrap();

    common::until("all nodes have reported their state", async || {
        // A peer that has just started is no problem, although its last report says `starting`.
        let is_ready = |other: &Value| other["state"] == "ready";
        let mut statuses = [&eu, &us, &ap].into_iter().map(|node| status(node.admin));
        statuses.all(|(code, status)| code == 0 && status["nodes"].as_array().unwrap().iter().all(is_ready))
    })
    .await;
    for node in [&eu, &us, &ap] {
        let (code, status) = status(node.admin);
        assert_eq!(
            (code, &status["problems"], &status["state"]),
            (0, &json!([]), &json!("ready")),
            "{status:#}"
        );
        assert_eq!((&status["node"], &status["region"]), (&json!(node.name), &json!(node.region)));
        let others = status["nodes"].as_array().unwrap();
        assert_eq!(others.len(), 2, "{status:#}");
        for other in others {
            assert_eq!((&other["link"], &other["state"]), (&json!("up"), &json!("ready")), "{status:#}");
            assert!(other["rtt_ms"].as_f64().unwrap() >= f64::from(2 * delay), "{status:#}");
            assert_eq!(other["version"], env!("CARGO_PKG_VERSION"));
        }
    }

    // All nodes store the message and report it.
    let mut bo = device("bo", &ap).connect().await;
    let mut ann = device("ann", &eu).connect().await;
    ann.say("bo", "hello").await;
    assert_eq!(bo.hears().await, "hello");
    common::until("users, items and replication are reported", async || {
        let (_, status) = status(eu.admin);
        let ap = peer(&status, "ap-1");
        (&status["online"], &ap["online"]) == (&json!(1), &json!(1))
            && ap["items"].as_u64() > Some(0)
            && status["replicated"] == true
    })
    .await;
    let table = run(&["status", "--admin-listen", &eu.admin.to_string()]);
    assert!(table.out.starts_with("eu-1, region eu: ready, up "), "{table:?}");
    assert!(table.out.contains(", 2 of 2 links up\n"), "{table:?}");
    assert!(table.out.contains("\nOther nodes have all data of eu-1.\n"), "{table:?}");

    // A draining node serves its clients until they have moved.
    let mut drained = tokio::task::spawn_blocking({
        let admin = ap.admin.to_string();
        move || run(&["drain", "--timeout", "600", "--admin-listen", &admin])
    });
    tokio::select! {
        _ = bo.frame("move") => {}
        output = &mut drained => panic!("the command has ended before its client has moved: {output:?}"),
    }
    bo.say("ann", "moving").await;
    assert_eq!(ann.hears().await, "moving");
    let mut bo = bo.disconnect().at(us.clients).connect().await;
    let drained = drained.await.unwrap();
    assert_eq!(drained.code, 0, "{drained:?}");
    assert!(drained.out.contains("ap-1: 0 sessions left after"), "{drained:?}");
    assert!(drained.out.ends_with("ap-1 has moved its users to other nodes and shut down.\n"), "{drained:?}");
    demo.wait_for("ap-1 has ended (shut down). The other nodes continue. Restart in 1 s.");
    // Its name is still known.
    assert!(["us-1", "ap-1"].iter().all(|name| peer(&status(eu.admin).1, name)["region"] != ""));
    ann.say("bo", "still there?").await;
    // Bo's own last message may arrive first.
    while bo.hears().await != "still there?" {}

    demo.wait_for("ap-1 is running again (process ");
    demo.kill_node(us.pid);
    demo.wait_for("us-1 has ended (killed). The other nodes continue. Restart in 1 s.");
    demo.wait_for("us-1 is running again (process ");
    common::until("all are linked again", async || status(eu.admin).0 == 0).await;

    let children = demo.children();
    assert_eq!(children.len(), 3);
    drop((ann, bo));
    assert!(demo.stop().success(), "{}", demo.output());
    for child in children {
        assert!(!is_running(child), "process {child} is still running");
    }
    assert_eq!(demo.temporary_files(), Vec::<String>::new());
}

#[hongyan_test_needs::needs(ps)]
#[test]
fn nodes_end_if_their_demo_is_killed() {
    let mut demo = Demo::start(&["--nodes", "2"]);
    let children = demo.children();
    assert_eq!(children.len(), 2);
    demo.kill();
    common::until_blocking("the nodes have ended", || !children.iter().copied().any(is_running));
}

/// Starts two linked nodes in this process, and waits until both are ready.
async fn linked_nodes(certificates: &Path) -> (TestNode, TestNode) {
    certs::init(certificates, 10).unwrap();
    let addresses = [free_address(), free_address()];
    let start = async |name: &str| {
        certs::issue(certificates, &Issue { node: name, hosts: &[], days: 1, replace: false }).unwrap();
        TestNode::with_config(|config| {
            config.admin_listen = Some("127.0.0.1:0".parse().unwrap());
            config.node = name.into();
            config.mesh.listen = Some(addresses[usize::from(name == "west")]);
            config.mesh.seeds = addresses.map(|address| address.to_string()).into();
            config.mesh.certs = certificates.into();
        })
        .await
    };

    let (east, west) = tokio::join!(start("east"), start("west"));
    until("both nodes are ready", async || east.hub.is_ready() && west.hub.is_ready()).await;
    (east, west)
}
