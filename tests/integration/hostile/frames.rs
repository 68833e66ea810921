//! Invalid frames: too large, not JSON, with wrong fields or values, or at the wrong time.

use crate::common::{BEGINNING, Closed, Connection, TestNode, cid, in_time, now_ms};
use hongyan_core::model::{MessageId, Timestamp};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

/// Sends this text first on a new connection. Returns the same as [`end`].
async fn send_first(node: &TestNode, text: String) -> (u16, String) {
    let mut connection = Connection::ws(node.address).await.unwrap();
    // The node can close the connection before a text that is too large is sent completely.
    let _ = connection.send_text(text).await;
    end(&mut connection).await
}

/// Waits for the end of a connection. Returns the close code, and the error code of the last `err` or `kick`.
async fn end(connection: &mut Connection) -> (u16, String) {
    let mut error = String::new();
    loop {
        match in_time("the end of the connection", connection.next()).await {
            Ok(frame) if matches!(frame["t"].as_str(), Some("err" | "kick")) => {
                assert!(frame["msg"].is_string());
                error = frame["code"].as_str().unwrap().to_owned();
            }
            Ok(_) => {}
            Err(closed) => return (closed.code(), error),
        }
    }
}

const INVALID: [&str; 10] = [
    "",
    "hello",
    "{",
    "{\"t\":\"ping\"",
    "[{\"t\":\"ping\"},]",
    "17",
    "null",
    "[1]",
    "[[\"ping\"]]",
    "{\"t\":\"\\ud800\"}",
];

#[tokio::test]
async fn a_message_that_is_not_a_frame_ends_the_connection() {
    let node = TestNode::start().await;
    for text in INVALID {
        assert_eq!(send_first(&node, text.into()).await, (4400, "bad_frame".into()), "{text:?}");
        let mut ann = node.connect("ann").await;
        ann.connection.send_text(text.into()).await.unwrap();
        assert_eq!(end(&mut ann.connection).await, (4400, "bad_frame".into()), "{text:?}");
    }
}

#[tokio::test]
async fn an_invalid_hello_ends_the_connection() {
    let node = TestNode::start().await;
    let valid = node.device("ann", "web").frame();
    let with = |field: &str, value: Value| {
        let mut hello = valid.clone();
        hello[field] = value;
        hello
    };
    let long = "d".repeat(65);
    let cases = [
        (json!({ "t": "ping" }), 4400, "bad_frame"),
        (json!([valid, { "t": "ping" }]), 4400, "bad_frame"),
        (json!([]), 4400, "bad_frame"),
        (with("v", json!(2)), 4406, "unsupported_version"),
        (with("v", json!("1")), 4400, "bad_frame"),
        (with("v", Value::Null), 4400, "bad_frame"),
        (with("device", json!("")), 4400, "bad_frame"),
        (with("device", json!(long)), 4400, "bad_frame"),
        (with("device", json!("a\u{7}b")), 4400, "bad_frame"),
        (with("window", json!(0)), 4400, "bad_frame"),
        (with("window", json!(1025)), 4400, "bad_frame"),
        (with("window", json!(-1)), 4400, "bad_frame"),
        (with("cursor", json!(7)), 4400, "bad_frame"),
        (with("cursor", json!([BEGINNING])), 4400, "bad_frame"),
    ];
    for (hello, code, error) in cases {
        assert_eq!(send_first(&node, hello.to_string()).await, (code, error.into()), "{hello}");
    }
    let mut extended = valid.clone();
    extended["later"] = json!({ "unknown": [1] });
    let mut connection = Connection::ws(node.address).await.unwrap();
    connection.send(&extended).await.unwrap();
    assert_eq!(connection.next().await.unwrap()["t"], "welcome");
}

#[tokio::test]
async fn a_connection_without_hello_is_closed_after_a_timeout() {
    let timeout = Duration::from_millis(300);
    let node = TestNode::with_config(|config| config.sessions.hello_timeout = timeout).await;
    let start = Instant::now();
    let mut connection = Connection::ws(node.address).await.unwrap();
    assert_eq!(end(&mut connection).await, (4408, "timeout".into()));
    assert!(start.elapsed() >= timeout);
}

#[tokio::test]
async fn a_message_above_the_size_limit_ends_the_connection() {
    let node = TestNode::with_config(|config| {
        config.limits.frame = 8_192;
        config.limits.content = 4_096;
    })
    .await;
    let padded = |frame: Value, len: usize| {
        let mut text = frame.to_string();
        text.insert_str(1, &format!("\"pad\":\"{}\",", "x".repeat(len - text.len() - 9)));
        assert_eq!(text.len(), len);
        text
    };
    let mut ann = node.connect("ann").await;
    ann.connection.send_text(padded(json!({ "t": "ping", "r": 1 }), 8_192)).await.unwrap();
    ann.frame("pong").await;
    ann.connection.send_text(padded(json!({ "t": "ping", "r": 2 }), 8_193)).await.unwrap();
    assert_eq!(end(&mut ann.connection).await, (1009, "too_large".into()));
    assert_eq!(send_first(&node, padded(json!({ "t": "ping" }), 100_000)).await.0, 1009);

    let mut bo = node.connect("bo").await;
    let send = |len: usize| json!({ "t": "send", "id": cid(), "kind": 1, "target": "ann", "type": "app:x", "content": "y".repeat(len - 2) });
    assert_eq!(bo.error_code(send(4_097)).await, "too_large");
    bo.request(send(4_096)).await;
}

#[tokio::test]
async fn a_binary_message_ends_the_connection() {
    let node = TestNode::start().await;
    let mut connection = Connection::ws(node.address).await.unwrap();
    connection.send_binary(b"{}").await;
    assert_eq!(end(&mut connection).await, (4400, "bad_frame".into()));
    let mut ann = node.connect("ann").await;
    ann.connection.send_binary(b"{\"t\":\"ping\"}").await;
    assert_eq!(end(&mut ann.connection).await, (4400, "bad_frame".into()));
}

#[tokio::test]
async fn a_wrong_field_is_an_error_and_the_session_continues() {
    let node = TestNode::start().await;
    let (mut ann, mut bo) = (node.connect("ann").await, node.connect("bo").await);
    let valid =
        json!({ "t": "send", "id": cid(), "kind": 1, "target": "bo", "type": "app:x", "content": {} });
    let without = |field: &str| {
        let mut frame = valid.clone();
        frame.as_object_mut().unwrap().remove(field);
        frame
    };
    let with = |field: &str, value: Value| {
        let mut frame = valid.clone();
        frame[field] = value;
        frame
    };
    let long = "ü".repeat(32) + "x"; // 65 bytes
    let id = "00000000000000000000000007";
    let cases = [
        without("id"),
        without("kind"),
        without("target"),
        without("type"),
        without("content"),
        with("id", json!(7)),
        with("id", json!("")),
        with("id", json!(long)),
        with("id", json!("a\nb")),
        with("id", json!("c1")),
        with("id", json!("8ZZZZZZZZZZZZZZZZZZZZZZZZZ")),
        with("again", json!("yes")),
        with("follows", json!(-1)),
        with("kind", json!("1")),
        with("kind", json!(0)),
        with("kind", json!(7)),
        with("kind", json!(-1)),
        with("target", json!(["bo"])),
        with("target", json!(long)),
        with("target", json!("\u{0}")),
        with("type", json!("")),
        with("type", json!(long)),
        with("content", json!(5)),
        with("content", json!(true)),
        with("content", Value::Null),
        with("counted", json!("yes")),
        with("to", json!([])),
        with("push", json!("ding")),
        with("push", json!({ "text": "x".repeat(4_097) })),
        json!({ "t": "nonsense" }),
        json!({ "t": 5 }),
        json!({ "t": Value::Null }),
        json!({}),
        json!({ "t": "hello", "v": 1 }),
        json!({ "t": "welcome" }),
        json!({ "t": "read", "kind": 1, "target": "bo", "upto": "" }),
        json!({ "t": "read", "kind": 1, "target": "bo", "upto": 5 }),
        json!({ "t": "read", "kind": 1, "target": "bo", "upto": "5" }),
        json!({ "t": "read", "kind": 1, "target": "bo", "upto": BEGINNING, "id": "no id" }),
        json!({ "t": "remove", "kind": 1, "target": "bo", "upto": "" }),
        json!({ "t": "clear", "kind": 1, "target": "bo", "id": "" }),
        json!({ "t": "recall", "kind": 1, "target": "bo", "cid": "no id" }),
        json!({ "t": "recall", "kind": 1, "target": "bo", "id": id }),
        json!({ "t": "history", "kind": 1, "target": "bo", "limit": 0 }),
        json!({ "t": "history", "kind": 1, "target": "bo", "before": -5 }),
        json!({ "t": "history", "kind": 1, "target": "bo", "after": "5" }),
        json!({ "t": "conversations", "before": "no id" }),
        json!({ "t": "conversations", "limit": 501 }),
        json!({ "t": "watch", "users": "bo" }),
        json!({ "t": "watch", "users": ["ok", long] }),
        json!({ "t": "watch", "users": vec!["u"; 201] }),
        json!({ "t": "users", "ids": vec!["u"; 101] }),
        json!({ "t": "users" }),
        json!({ "t": "block", "user": "" }),
        json!({ "t": "blocked", "user": long }),
    ];
    for case in cases {
        assert_eq!(ann.error_code(case.clone()).await, "bad_frame", "{case}");
    }
    for kind in [2, 3, 4] {
        assert_eq!(ann.error_code(with("kind", json!(kind))).await, "not_member", "{kind}");
    }
    assert_eq!(ann.error_code(with("kind", json!(5))).await, "not_supported");
    assert_eq!(ann.error_code(with("kind", json!(6))).await, "not_allowed");
    for (frame, code) in [
        (json!({ "t": "ack" }), "bad_frame"),
        (json!({ "t": "ack", "n": -1 }), "bad_frame"),
        (json!({ "t": "unread" }), "bad_frame"),
        (json!({ "t": "unread", "r": -1 }), "bad_frame"),
        (json!({ "t": "unread", "r": 1.5 }), "bad_frame"),
    ] {
        ann.connection.send(&frame).await.unwrap();
        let err = ann.frame("err").await;
        assert_eq!((&err["code"], err.get("r")), (&json!(code), None), "{frame}");
    }
    // Errors of some frames in an array do not affect the other frames.
    let mix = json!([{ "t": "nonsense", "r": 901 }, { "t": "unread", "r": 902 }, { "t": 5, "r": 903 }]);
    ann.connection.send(&mix).await.unwrap();
    let codes = [ann.response(901).await, ann.response(902).await, ann.response(903).await];
    assert_eq!(codes.map(|response| response["t"].clone()), ["err", "ok", "err"]);
    ann.expect_nothing().await;
    ann.say("bo", "still here").await;
    assert_eq!(bo.hears().await, "still here");
    bo.expect_nothing().await;
}

#[tokio::test]
async fn extreme_numbers_and_ids_are_harmless() {
    let node = TestNode::start().await;
    let (mut ann, mut bo) = (node.connect("ann").await, node.connect("bo").await);
    for number in [0, 1, (1 << 53) - 1, 1 << 53, u64::MAX - 1, u64::MAX] {
        ann.connection.send(&json!({ "t": "unread", "r": number })).await.unwrap();
        ann.response(number).await;
        ann.connection.send(&json!({ "t": "ack", "n": number })).await.unwrap();
    }
    let before = now_ms();
    for id in ["00000000000000000000000000", "00000000000000000000000001", "7ZZZZZZZZZZZZZZZZZZZZZZZZZ"] {
        for frame in [
            json!({ "t": "history", "kind": 1, "target": "bo", "before": id }),
            json!({ "t": "history", "kind": 1, "target": "bo", "after": id }),
            json!({ "t": "conversations", "before": id }),
            json!({ "t": "read", "kind": 1, "target": "bo", "upto": BEGINNING, "id": id }),
        ] {
            ann.request(frame).await;
        }
        // The time of these ids is wrong, also for repeated sends.
        for again in [false, true] {
            let r = ann
                .send_request(json!({ "t": "send", "id": id, "kind": 1, "target": "bo", "type": "app:x", "content": {}, "again": again }))
                .await;
            let refused = ann.response(r).await;
            assert_eq!(refused["code"], "bad_time", "{refused}");
            assert!((before..=now_ms()).contains(&refused["time"].as_u64().unwrap()), "{refused}");
        }
    }
    // Acknowledgements of entries that were never sent have no effect.
    bo.take_frames();
    bo.say("ann", "hi").await;
    assert_eq!(ann.hears().await, "hi");
    let hello = ann.bye().await;
    bo.say("ann", "again").await;
    assert_eq!(hello.connect().await.texts(), ["again"]);
}

#[tokio::test]
async fn ids_with_a_wrong_time_are_refused() {
    const MINUTE: i64 = 60_000;
    let node = TestNode::start().await;
    let (mut ann, mut bo) = (node.connect("ann").await, node.connect("bo").await);
    let send = |off: i64, again: bool| {
        let random: MessageId = cid().parse().unwrap();
        let time = now_ms().checked_add_signed(off).unwrap();
        let id = random.with_time(Timestamp::from_millis(time)).to_string();
        json!({ "t": "send", "id": id, "kind": 1, "target": "bo", "type": "app:x", "content": {}, "again": again })
    };
    for (off, again) in
        [(-2 * MINUTE, false), (2 * MINUTE, false), (2 * MINUTE, true), (-8 * 1_440 * MINUTE, true)]
    {
        assert_eq!(ann.error_code(send(off, again)).await, "bad_time", "{off} {again}");
    }
    bo.expect_nothing().await;
    for (off, again) in [(-MINUTE / 2, false), (MINUTE / 2, false), (-6 * 1_440 * MINUTE, true)] {
        let before = now_ms();
        let ok = ann.request(send(off, again)).await;
        assert_eq!(bo.frame("msg").await["m"]["id"], ok["id"]);
        let accepted = ok["at"].as_u64().unwrap() / 1_000;
        assert!((before..=now_ms()).contains(&accepted), "{ok} is not from {before} or later");
    }
}

#[tokio::test]
async fn deeply_nested_content_is_refused() {
    let node = TestNode::start().await;
    let mut ann = node.connect("ann").await;
    let deep = "[".repeat(60_000) + &"]".repeat(60_000);
    let id = cid();
    let send = format!(
        "{{\"t\":\"send\",\"r\":7,\"id\":\"{id}\",\"kind\":1,\"target\":\"bo\",\"type\":\"app:x\",\"content\":{deep}}}"
    );
    ann.connection.send_text(send).await.unwrap();
    let response = ann.response(7).await;
    assert_eq!((&response["t"], &response["code"]), (&json!("err"), &json!("bad_frame")), "{response}");
    let wrong = format!("{{\"t\":\"send\",\"r\":8,\"kind\":\"x\",\"content\":{deep}}}");
    ann.connection.send_text(wrong).await.unwrap();
    assert_eq!(ann.response(8).await["code"], "bad_frame");
    ann.connection.send_text(format!("{{\"t\":{deep}}}")).await.unwrap();
    assert!(matches!(ann.closed().await, Closed::Code(4400, _)));
    node.connect("ann").await;
}

#[tokio::test]
async fn the_number_of_frames_in_a_message_is_limited() {
    let node = TestNode::with_config(|config| config.limits.frames_per_second = 0).await;
    let mut ann = node.connect("ann").await;
    let pings = |n: usize| Value::from(vec![json!({ "t": "ping" }); n]);
    ann.connection.send(&pings(1_024)).await.unwrap();
    for _ in 0..1_024 {
        ann.frame("pong").await;
    }
    ann.connection.send(&pings(1_025)).await.unwrap();
    assert_eq!(end(&mut ann.connection).await, (4400, "bad_frame".into()));
}
