//! A node with a background task that panics.

use super::*;
use hongyan_test_support::wait::in_time;
use std::time::Duration;

#[tokio::test]
async fn a_task_that_keeps_panicking_stops_the_node() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = Config {
        listen: "127.0.0.1:0".parse().unwrap(),
        admin_listen: None,
        data: directory.path().join("data"),
        apps: vec![config::App {
            key: "app".into(),
            secret: "a-secret-for-tests".into(),
            ..config::App::default()
        }],
        ..Config::default()
    };
    config.sessions.drain_timeout = Duration::from_secs(1);
    let mut node = Node::bind(config).await.unwrap();
    let services = node.services.clone();
    node.tasks.spawn("broken", &(), async |()| panic!("a bug"));
    let stopped = in_time("the node has stopped", node.run(CancellationToken::new()));
    let error = format!("{:#}", stopped.await.unwrap_err());
    assert!(error.contains("the task `broken` has panicked 8 times in a row"), "{error}");
    assert!(services.hub.metrics().render().contains("hongyan_task_failures_total{task=\"broken\"} 8"));
    assert_eq!(services.failures.problems("east").len(), 1);
}
