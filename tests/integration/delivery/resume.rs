//! Sessions without a valid cursor, and nodes that shut down.

use crate::common::{BEGINNING, NodeProcess, TestNode, http, text_message, until};
use serde_json::json;
use std::time::{Duration, Instant};

#[tokio::test]
async fn a_new_device_gets_unread_messages() {
    let node = TestNode::start().await;
    let mut ann = node.connect("ann").await;
    let mut first = node.connect("bo").await;
    assert_eq!((&first.welcome["resumed"], &first.welcome["why"]), (&json!(false), &json!("new_device")));
    ann.say("bo", "read").await;
    first.hears().await;
    first.read("ann").await;
    first.bye().await;
    ann.say("bo", "not read").await;
    let second = node.device("bo", "second").connect().await;
    assert_eq!((&second.welcome["resumed"], &second.welcome["why"]), (&json!(false), &json!("new_device")));
    assert_eq!(second.texts(), ["not read"]);
    // The device has a cursor now.
    let again = second.bye().await.connect().await;
    assert_eq!((&again.welcome["resumed"], again.entries.len()), (&json!(true), 0));
    let lost = again.bye().await.without_cursor().connect().await;
    assert_eq!((&lost.welcome["why"], lost.texts()), (&json!("new_device"), vec!["not read".to_owned()]));
}

#[tokio::test]
async fn a_cursor_before_deleted_messages_is_reported() {
    let node = TestNode::with_config(|config| {
        config.limits.sends_per_second = 0;
        config.limits.bytes_per_second = 0;
        config.limits.frames_per_second = 0;
    })
    .await;
    let (mut ann, mut bo) = (node.connect("ann").await, node.connect("bo").await);
    let mut cursors = Vec::new();
    for text in ["one", "two"] {
        ann.say("bo", text).await;
        bo.hears().await;
        cursors.push(bo.wait_for_cursor().await);
    }
    // Messages are deleted up to a checkpoint. There is one every 4,096 items.
    let others: Vec<_> = (0..4_200).map(|i| text_message("cy", &format!("{i}"))).collect();
    for chunk in others.chunks(100) {
        let mut requests = Vec::new();
        for send in chunk {
            requests.push(ann.send_request(send.clone()).await);
        }
        for r in requests {
            assert_eq!(ann.response(r).await["t"], "ok");
        }
    }
    ann.say("bo", "three").await;
    bo.hears().await;
    let present = bo.wait_for_cursor().await;
    bo.bye().await;
    while node.hub.trim(node.hub.now(), 1_000).await.unwrap() {}
    for cursor in [BEGINNING, &cursors[0]] {
        let late = node.device("bo", "web").cursor(cursor).connect().await;
        assert_eq!((&late.welcome["resumed"], &late.welcome["why"]), (&json!(false), &json!("trimmed")));
        assert_eq!(late.texts(), ["three"]);
    }
    let exact = node.device("bo", "web").cursor(&present).connect().await;
    assert_eq!((&exact.welcome["resumed"], exact.entries.len()), (&json!(true), 0));
    // The same after a restart.
    let node = node.restart().await;
    let late = node.device("bo", "web").cursor(&cursors[0]).connect().await;
    assert_eq!((&late.welcome["why"], late.texts()), (&json!("trimmed"), vec!["three".to_owned()]));
}

#[tokio::test]
async fn an_invalid_cursor_is_ignored() {
    let node = TestNode::start().await;
    let mut ann = node.connect("ann").await;
    ann.say("bo", "hi").await;
    let good = ann.wait_for_cursor().await;
    for cursor in ["x", "1764000000000000", "雁", &good[1..], &format!("{good}{good}"), &"A".repeat(100_000)]
    {
        let lost = node.device("bo", "web").cursor(cursor).connect().await;
        assert_eq!((&lost.welcome["resumed"], &lost.welcome["why"]), (&json!(false), &json!("new_device")));
        assert_eq!(lost.texts(), ["hi"]);
    }
}

#[tokio::test]
async fn sigterm_moves_clients_and_loses_no_message() {
    let mut node =
        NodeProcess::start("[limits]\nsends_per_second = 0\nbytes_per_second = 0\nframes_per_second = 0\n");
    let bo = node.device("bo", "web").connect().await.bye().await;
    let mut ann = node.device("ann", "web").connect().await;
    let mut cy = node.device("cy", "web").polling().connect().await;
    let start = Instant::now();
    for r in 1..=300 {
        let mut send = text_message("bo", &format!("c{r}"));
        send["r"] = r.into();
        ann.connection.send(&send).await.unwrap();
        if r == 200 {
            node.terminate();
        }
    }
    let mut acked = Vec::new();
    let websocket = async {
        let mut moved = None;
        let end = loop {
            match ann.connection.next().await {
                Ok(frame) if frame["t"] == "ok" => acked.push(frame["r"].as_u64().unwrap()),
                Ok(frame) if frame["t"] == "move" => moved = Some(frame),
                Ok(_) => {}
                Err(closed) => break closed,
            }
        };
        assert!(moved.is_some_and(|moved| moved["after"].as_u64().is_some_and(|ms| ms < 10_000)));
        assert_eq!(end.code(), 1001);
    };
    let polling = async {
        let moved = cy.frame("move").await;
        assert!(moved["after"].is_u64());
        assert_eq!(cy.closed().await.code(), 404);
    };
    tokio::join!(websocket, polling);
    assert_eq!(node.wait_for_exit().code(), Some(0), "{}", node.log());
    // These clients do not move, so their sessions end after three quarters of `sessions.drain_timeout`.
    assert!(node.log().contains("drain timed out with open sessions"), "{}", node.log());
    assert!(start.elapsed() >= Duration::from_millis(7_500));
    node.restart();
    let bo = bo.at(node.address).connect().await;
    let got = bo.texts();
    for r in acked {
        assert_eq!(got.iter().filter(|text| **text == format!("c{r}")).count(), 1, "c{r}");
    }
}

#[tokio::test]
async fn a_draining_node_accepts_no_sessions() {
    let node = TestNode::with_config(|config| config.sessions.drain_timeout = Duration::from_secs(1)).await;
    // This client never polls, so the drain lasts until its timeout.
    let silent = node.device("ann", "web").polling().connect().await;
    node.drain();
    until("the node drains", async || node.device("bo", "web").try_connect().await.is_err()).await;
    let refused =
        http(node.address, "POST /v1/poll", &[], node.device("bo", "web").frame().to_string()).await;
    assert!(
        refused.is_none_or(|response| response.status == 503),
        "the connection is refused, or the node reports why"
    );
    drop(silent);
    node.stop().await.unwrap();
}
