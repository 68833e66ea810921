//! Rate limits, the number of sessions, and repeated connections of a device.

use crate::common::{Closed, TestNode, in_time, text_message, until};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

#[tokio::test]
async fn sends_above_the_rate_limit_are_refused_and_the_session_continues() {
    let node = TestNode::with_config(|config| {
        config.limits.sends_per_second = 2;
        config.limits.sends_burst = 30;
    })
    .await;
    let (mut ann, mut bo) = (node.connect("ann").await, node.connect("bo").await);
    let sends: Vec<Value> = (1..=60)
        .map(|r| {
            let mut send = text_message("bo", &format!("{r}"));
            send["r"] = r.into();
            send
        })
        .collect();
    let start = Instant::now();
    ann.connection.send(&sends.clone().into()).await.unwrap();
    let (mut accepted, mut refused) = (Vec::new(), Vec::new());
    for r in 1..=60 {
        let response = ann.response(r).await;
        if response["t"] == "ok" {
            accepted.push(r);
        } else {
            assert_eq!(response["code"], "rate_limited");
            let wait = response["retry_after"].as_u64().unwrap();
            assert!((1..=1_000).contains(&wait), "{wait}");
            refused.push(r);
        }
    }
    let refilled = (2.0 * start.elapsed().as_secs_f64()) as usize;
    assert!((30..=30 + refilled).contains(&accepted.len()), "{accepted:?}");
    // The client waits for as long as the node asks it to. Then the node accepts the request.
    let first = refused[0] as usize;
    until("the rate allows it", async || {
        let r = ann.send_request(sends[first - 1].clone()).await;
        let response = ann.response(r).await;
        if response["t"] == "err" {
            tokio::time::sleep(Duration::from_millis(response["retry_after"].as_u64().unwrap())).await;
        }
        response["t"] == "ok"
    })
    .await;
    for r in accepted.iter().chain([&refused[0]]) {
        assert_eq!(bo.hears().await, format!("{r}"));
    }
    bo.expect_nothing().await;
}

#[tokio::test]
async fn frames_above_the_rate_limit_are_refused_except_acks() {
    let node = TestNode::with_config(|config| config.limits.frames_per_second = 10).await;
    let mut ann = node.connect("ann").await;
    let mut bo = node.device("bo", "web").with(json!({ "window": 1 })).connect().await;
    bo.acks = false;
    ann.say("bo", "one").await;
    ann.say("bo", "two").await;
    assert_eq!(bo.hears().await, "one");
    bo.expect_nothing().await; // the window is full
    bo.connection.send(&vec![json!({ "t": "ping" }); 100].into()).await.unwrap();
    let err = bo.frame("err").await;
    assert_eq!((&err["code"], err.get("r")), (&json!("rate_limited"), None));
    assert!(err["retry_after"].as_u64().is_some_and(|ms| (1..=1_000).contains(&ms)));
    bo.ack().await;
    assert_eq!(bo.hears().await, "two");
}

#[tokio::test]
async fn acks_of_new_entries_do_not_count_as_frames() {
    // Each user can send 4 frames at once.
    let node = TestNode::with_config(|config| config.limits.frames_per_second = 1).await;
    for hello in [node.device("bo", "web"), node.device("cy", "web").polling()] {
        let mut receiver = hello.connect().await;
        receiver.acks = false;
        let to = receiver.welcome["user"].as_str().unwrap().to_owned();
        for n in 0..20 {
            node.connect(&format!("{to}-friend-{n}")).await.say(&to, "hello").await;
            assert_eq!(receiver.hears().await, "hello");
            receiver.ack().await;
        }
        let pings = json!([{ "t": "ping", "r": 1 }, { "t": "ping", "r": 2 }, { "t": "ping", "r": 3 }]);
        receiver.connection.send(&pings).await.unwrap();
        for r in 1..=3 {
            let response = receiver.expect("a response", |frame| frame["r"] == r).await;
            assert_eq!(response["t"], "pong", "{to}: {response}");
        }
    }
}

#[tokio::test]
async fn acks_without_new_entries_count_as_frames() {
    let node = TestNode::with_config(|config| config.limits.frames_per_second = 1).await;
    let mut bo = node.connect("bo").await;
    node.connect("ann").await.say("bo", "one").await;
    assert_eq!(bo.hears().await, "one");
    for thousand in 0..6 {
        let acks: Vec<_> = (1..=1_000).map(|n| json!({ "t": "ack", "n": thousand * 1_000 + n })).collect();
        let _ = bo.connection.send(&acks.into()).await;
    }
    assert_eq!(bo.frame("kick").await["code"], "too_many");
}

#[tokio::test]
async fn a_client_that_ignores_the_rate_limit_is_disconnected() {
    let node = TestNode::with_config(|config| config.limits.frames_per_second = 1).await;
    let mut ann = node.connect("ann").await;
    // 2,000 refused frames in a row end the session. An accepted frame, one per second, resets the count.
    for _ in 0..6 {
        let _ = ann.connection.send(&vec![json!({ "t": "ping", "r": 1 }); 1_000].into()).await;
    }
    let kick = ann.frame("kick").await;
    assert_eq!(kick["code"], "too_many");
    assert_eq!(ann.closed().await, Closed::Code(4429, "too_many".into()));
}

#[tokio::test]
async fn websocket_pings_count_as_frames() {
    let node = TestNode::with_config(|config| config.limits.frames_per_second = 1).await;
    let mut ann = node.connect("ann").await;
    for _ in 0..6_000 {
        if ann.connection.ping().await.is_err() {
            break;
        }
    }
    assert_eq!(ann.frame("kick").await["code"], "too_many");
}

#[tokio::test]
async fn a_user_cannot_open_sessions_all_the_time() {
    let node = TestNode::start().await;
    let refused = in_time("a refusal", async {
        loop {
            if let Err(closed) = node.device("ann", "web").try_connect().await {
                return closed;
            }
        }
    });
    assert_eq!(refused.await, Closed::Code(4429, "rate_limited".into()));
    node.connect("bo").await;
}

#[tokio::test]
async fn the_number_of_sessions_per_user_is_limited() {
    let node = TestNode::with_config(|config| config.limits.sessions_per_user = 2).await;
    let (one, mut two) =
        (node.device("ann", "1").connect().await, node.device("ann", "2").polling().connect().await);
    let too_many = node.device("ann", "3").try_connect().await.err().unwrap();
    assert_eq!(too_many, Closed::Code(4429, "too_many".into()));
    let too_many = node.device("ann", "3").polling().try_connect().await.err().unwrap();
    assert_eq!(too_many, Closed::Code(429, "too_many".into()));
    node.connect("bo").await; // other users are not affected
    let one = one.disconnect().connect().await; // a device replaces its own session
    drop(one);
    until("a session has ended", async || node.device("ann", "3").try_connect().await.is_ok()).await;
    two.expect_nothing().await;
}

#[tokio::test]
async fn the_number_of_sessions_per_address_is_limited() {
    let node = TestNode::with_config(|config| config.limits.sessions_per_address = 2).await;
    let (_one, _two) = (node.connect("ann").await, node.connect("bo").await);
    let too_many = node.device("cy", "web").try_connect().await.err().unwrap();
    assert_eq!(too_many, Closed::Code(4429, "too_many".into()));
}

#[tokio::test]
async fn a_second_session_of_a_device_replaces_the_first() {
    let node = TestNode::start().await;
    let mut bo = node.connect("bo").await;
    bo.request(json!({ "t": "watch", "users": ["ann"] })).await;
    let mut first = node.connect("ann").await;
    assert_eq!(bo.frame("presence").await["online"], true);
    let mut second = node.device("ann", "web").polling().connect().await;
    assert_eq!(first.frame("kick").await["code"], "replaced");
    assert_eq!(first.closed().await, Closed::Code(4409, "replaced".into()));
    let mut third = node.connect("ann").await;
    assert_eq!(second.frame("kick").await["code"], "replaced");
    assert_eq!(second.closed().await, Closed::Code(404, "session_gone".into()));
    bo.say("ann", "hi").await;
    assert_eq!(third.hears().await, "hi");
    bo.expect_nothing().await; // Ann was online all the time
}

#[tokio::test]
async fn a_second_hello_is_refused() {
    let node = TestNode::start().await;
    let mut ann = node.connect("ann").await;
    let hello = node.device("bo", "web").frame();
    assert_eq!(ann.error_code(hello).await, "bad_frame");
    ann.connection.send(&node.device("bo", "web").frame()).await.unwrap();
    assert_eq!(ann.frame("err").await["code"], "bad_frame");
    ann.expect_nothing().await;
    assert_eq!(node.api().post("user/checkOnline", &[("userId", "bo")]).await["status"], "0");
}
