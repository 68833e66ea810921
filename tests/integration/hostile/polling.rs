//! Long polling: lost responses, wrong numbers, and simultaneous polls.

use crate::common::{Device, Response, TestNode, http, in_time, text_message, texts, until};
use futures_util::future::join_all;
use serde_json::json;
use std::time::{Duration, Instant};

/// Polls a session.
async fn get(node: &TestNode, sid: &str, query: &str) -> Response {
    let path = format!("GET /v1/poll/{sid}?{query}");
    in_time("a poll", http(node.address, &path, &[], "")).await.unwrap()
}

fn assert_gone(response: &Response) {
    let body = response.json();
    assert_eq!((response.status, &body["t"], &body["code"]), (404, &json!("err"), &json!("session_gone")));
}

/// A polling session of Ann, and a WebSocket of Bo.
async fn start(node: &TestNode) -> (Device, Device) {
    (node.device("ann", "web").polling().connect().await, node.connect("bo").await)
}

#[tokio::test]
async fn the_last_response_can_be_requested_again() {
    let node = TestNode::start().await;
    let (ann, mut bo) = start(&node).await;
    let (sid, seq) = (ann.connection.sid().to_owned(), ann.connection.seq());
    bo.say("ann", "one").await;
    let first = get(&node, &sid, &format!("wait=10&seq={seq}")).await;
    assert_eq!(first.json()["seq"], seq + 1);
    assert_eq!(first.json()["frames"][0]["m"]["content"]["content"], "one");
    bo.say("ann", "two").await;
    for _ in 0..3 {
        assert_eq!(get(&node, &sid, &format!("wait=0&seq={seq}")).await.json(), first.json());
    }
    let second = get(&node, &sid, &format!("wait=10&seq={}", seq + 1)).await.json();
    assert_eq!(
        (&second["seq"], &second["frames"][0]["m"]["content"]["content"]),
        (&json!(seq + 2), &json!("two"))
    );
    for wrong in [seq, 0, seq + 3, u64::MAX] {
        let response = get(&node, &sid, &format!("wait=0&seq={wrong}")).await;
        assert_eq!((response.status, &response.json()["code"]), (400, &json!("bad_frame")), "{wrong}");
    }
    assert_eq!(get(&node, &sid, &format!("wait=0&seq={}", seq + 1)).await.json(), second);
}

#[tokio::test]
async fn repeated_responses_count_against_the_rate_of_their_user() {
    let node = TestNode::with_config(|config| config.limits.bytes_per_second = 2_000).await;
    let (ann, mut bo) = start(&node).await;
    let (sid, seq) = (ann.connection.sid().to_owned(), ann.connection.seq());
    bo.say("ann", &"x".repeat(10_000)).await;
    let repeat = async || get(&node, &sid, &format!("wait=10&seq={seq}")).await;
    let first = repeat().await.json();
    assert_eq!(repeat().await.json(), first);
    let further = join_all((0..30).map(|_| repeat())).await;
    let busy = further.iter().filter(|response| response.json()["code"] == "busy").count();
    assert!(busy >= 20, "{busy}");
    assert_eq!(get(&node, &sid, &format!("wait=0&seq={}", seq + 1)).await.status, 200);
}

#[tokio::test]
async fn responses_repeat_the_nonce_and_polls_can_use_post() {
    let node = TestNode::start().await;
    let (ann, _bo) = start(&node).await;
    let (sid, seq) = (ann.connection.sid(), ann.connection.seq());
    let post = async |path: String, body: &str| {
        http(node.address, &format!("POST /v1/poll/{path}"), &[], body.to_owned()).await.unwrap().json()
    };
    let empty = get(&node, sid, &format!("wait=0&seq={seq}&nonce=7")).await.json();
    assert_eq!(empty, json!({ "seq": seq, "nonce": 7, "frames": [] }));
    assert_eq!(post(format!("{sid}?nonce=8"), r#"{"t":"ping"}"#).await, json!({ "nonce": 8, "frames": [] }));
    let next = post(format!("{sid}/next?wait=10&seq={seq}&nonce=9"), "").await;
    assert_eq!((&next["nonce"], &next["frames"][0]["t"]), (&json!(9), &json!("pong")));
}

#[tokio::test]
async fn an_exchange_sends_frames_and_polls() {
    let node = TestNode::start().await;
    let (ann, _bo) = start(&node).await;
    let (sid, seq) = (ann.connection.sid(), ann.connection.seq());
    let exchange = async |query: String, body: &str| {
        let path = format!("POST /v1/poll/{sid}/exchange?wait=10&{query}");
        in_time("an exchange", http(node.address, &path, &[], body.to_owned())).await.unwrap()
    };
    let first = exchange(format!("seq={seq}&nonce=5"), r#"{"t":"ping","r":1}"#).await.json();
    assert_eq!((&first["seq"], &first["nonce"]), (&json!(seq + 1), &json!(5)));
    assert_eq!((&first["frames"][0]["t"], &first["frames"][0]["r"]), (&json!("pong"), &json!(1)));
    // As if the response were lost.
    assert_eq!(exchange(format!("seq={seq}&nonce=5"), r#"{"t":"ping","r":2}"#).await.json(), first);
    assert_eq!(exchange("nonce=6".into(), r#"{"t":"ping","r":3}"#).await.status, 400);
    assert_eq!(exchange(format!("seq={}", seq + 1), "{").await.status, 400);
    let second = get(&node, sid, &format!("wait=10&seq={}", seq + 1)).await.json();
    let answered: Vec<_> = second["frames"].as_array().unwrap().iter().map(|frame| &frame["r"]).collect();
    assert_eq!(answered, [&json!(2)]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_poll_gets_a_message_together_with_its_cursor() {
    let node = TestNode::with_config(|config| config.limits.sends_per_second = 1_000).await;
    // The delivery to other members leaves time for a poll between Ann's message and her cursor.
    let others: Vec<_> = (0..50).map(|n| format!("member-{n}")).collect();
    let mut form = vec![("groupId", "club"), ("groupName", "Club"), ("userId", "ann"), ("userId", "bo")];
    form.extend(others.iter().map(|id| ("userId", id.as_str())));
    node.api().post("group/create", &form).await;
    let (ann, mut bo) = start(&node).await;
    let _others = join_all(others.iter().map(|id| node.connect(id))).await;
    let (sid, mut seq) = (ann.connection.sid(), ann.connection.seq());
    for n in 1..=200 {
        let mut message = text_message("club", "hello");
        message["kind"] = json!(3);
        let poll_without_waiting = async {
            loop {
                let response = get(&node, sid, &format!("wait=0&seq={seq}")).await.json();
                if response["seq"] != seq {
                    return response;
                }
            }
        };
        let (_, response) = tokio::join!(bo.request(message), in_time("a message", poll_without_waiting));
        let frames = response["frames"].as_array().unwrap();
        assert_eq!(frames.iter().map(|frame| &frame["t"]).collect::<Vec<_>>(), ["msg", "cursor"]);
        assert_eq!(frames[1]["n"], n);
        seq += 1;
    }
}

#[tokio::test]
async fn wrong_methods_paths_queries_and_sizes_leave_the_session_open() {
    let node =
        TestNode::with_config(|config| (config.limits.content, config.limits.frame) = (1_024, 8_192)).await;
    let (mut ann, mut bo) = start(&node).await;
    let sid = ann.connection.sid().to_owned();
    let ack = |bytes: usize| format!("{:bytes$}", r#"{"t":"ack","n":0}"#);
    for (method, rest, body, status, allow) in [
        ("PUT", "", String::new(), 405, Some("GET,HEAD,POST,DELETE")),
        ("DELETE", "/next", String::new(), 405, Some("POST")),
        ("GET", "/exchange?seq=1", String::new(), 405, Some("POST")),
        ("POST", "/exchange?seq=1", ack(8_193), 413, None),
        ("GET", "/other?seq=1", String::new(), 404, None),
        ("GET", "?seq=one", String::new(), 400, None),
        ("GET", "", String::new(), 400, None),
        ("POST", "?nonce=-1", ack(20), 400, None),
        ("POST", "", ack(8_193), 413, None),
        ("POST", "", ack(8_192), 200, None),
    ] {
        let response =
            http(node.address, &format!("{method} /v1/poll/{sid}{rest}"), &[], body).await.unwrap();
        assert_eq!((response.status, response.header("allow")), (status, allow), "{method} {rest}");
    }
    ann.say("bo", "still here").await;
    assert_eq!(bo.hears().await, "still here");
}

#[tokio::test]
async fn a_broken_poll_loses_no_frame() {
    let node = TestNode::start().await;
    let (ann, mut bo) = start(&node).await;
    let (sid, seq) = (ann.connection.sid().to_owned(), ann.connection.seq());
    let mut seq = seq;
    for i in 0..10 {
        // The client disconnects before the node responds.
        let path = format!("GET /v1/poll/{sid}?wait=30&seq={seq}");
        let polls_waiting = || node.hub.metrics().polls_waiting.get();
        until("the previous poll has ended", async || polls_waiting() == 0).await;
        tokio::select! {
            response = http(node.address, &path, &[], "") => panic!("{response:?}"),
            () = until("the poll waits", async || polls_waiting() == 1) => {}
        }
        bo.say("ann", &format!("{i}")).await;
        let response = get(&node, &sid, &format!("wait=10&seq={seq}")).await.json();
        seq += 1;
        assert_eq!(response["seq"], seq);
        let frames = response["frames"].as_array().unwrap();
        let messages = frames.iter().filter(|frame| frame["t"] == "msg").map(|frame| &frame["m"]);
        assert_eq!(texts(messages), [i.to_string()]);
    }
}

#[tokio::test]
async fn bye_ends_a_session_with_waiting_frames() {
    let node = TestNode::start().await;
    let (mut ann, mut bo) = start(&node).await;
    bo.say("ann", "not received").await;
    ann.connection.send(&json!({ "t": "bye" })).await.unwrap();
    assert_gone(&get(&node, ann.connection.sid(), &format!("wait=10&seq={}", ann.connection.seq())).await);
    assert_eq!(ann.disconnect().connect().await.texts(), ["not received"]);
}

#[tokio::test]
async fn a_poll_without_new_frames_returns_an_empty_list() {
    let node = TestNode::start().await;
    let (ann, _bo) = start(&node).await;
    let start = Instant::now();
    let response =
        get(&node, ann.connection.sid(), &format!("wait=1&seq={}", ann.connection.seq())).await.json();
    assert_eq!(response, json!({ "seq": ann.connection.seq(), "frames": [] }));
    assert!(start.elapsed() >= Duration::from_millis(990));
}

#[tokio::test]
async fn a_second_poll_ends_the_first() {
    let node = TestNode::start().await;
    let (ann, mut bo) = start(&node).await;
    let (address, sid, seq) = (node.address, ann.connection.sid().to_owned(), ann.connection.seq());
    let poll = move |sid: String, seq: u64| async move {
        http(address, &format!("GET /v1/poll/{sid}?wait=30&seq={seq}"), &[], "").await.unwrap().json()
    };
    // Several rounds, because either of the two polls can be woken first.
    for round in seq..seq + 12 {
        let first = tokio::spawn(poll(sid.clone(), round));
        until("the first poll waits", async || node.hub.metrics().polls_waiting.get() == 1).await;
        let second = tokio::spawn(poll(sid.clone(), round));
        let ended = in_time("the first poll", first).await.unwrap();
        assert_eq!(ended, json!({ "seq": round, "frames": [] }));
        bo.say("ann", &format!("for the second poll {round}")).await;
        let response = in_time("the second poll", second).await.unwrap();
        assert_eq!(response["frames"][0]["m"]["content"]["content"], format!("for the second poll {round}"));
        until("no poll waits", async || node.hub.metrics().polls_waiting.get() == 0).await;
    }
}

#[tokio::test]
async fn unknown_and_ended_sessions_return_404() {
    let node = TestNode::start().await;
    assert_gone(&get(&node, "0123456789abcdef0123456789abcdef", "wait=0&seq=1").await);
    assert_gone(&get(&node, "%00", "wait=0&seq=1").await);
    let (mut ann, _bo) = start(&node).await;
    let (sid, seq) = (ann.connection.sid().to_owned(), ann.connection.seq());
    let address = node.address;
    let waiting = tokio::spawn({
        let path = format!("GET /v1/poll/{sid}?wait=30&seq={seq}");
        async move { http(address, &path, &[], "").await.unwrap() }
    });
    until("the poll waits", async || node.hub.metrics().polls_waiting.get() == 1).await;
    let deleted = http(node.address, &format!("DELETE /v1/poll/{sid}"), &[], "").await.unwrap();
    assert_eq!(deleted.status, 204);
    assert_gone(&in_time("the waiting poll", waiting).await.unwrap());
    assert_gone(&get(&node, &sid, &format!("wait=0&seq={seq}")).await);
    assert!(ann.connection.send(&json!({ "t": "ping" })).await.is_err());
    assert_gone(&http(node.address, &format!("DELETE /v1/poll/{sid}"), &[], "").await.unwrap());
    assert_eq!(node.api().post("user/checkOnline", &[("userId", "ann")]).await["status"], "0");
}

#[tokio::test]
async fn invalid_requests_are_refused() {
    let node = TestNode::start().await;
    let (ann, _bo) = start(&node).await;
    let sid = ann.connection.sid();
    let post = async |path: String, body: String| {
        http(node.address, &path, &[], body).await.map(|response| response.status)
    };
    assert_eq!(get(&node, sid, "wait=0").await.status, 400);
    assert_eq!(get(&node, sid, "wait=x&seq=1").await.status, 400);
    for body in ["", "nonsense", "[1]", "{\"t\""] {
        assert_eq!(post(format!("POST /v1/poll/{sid}"), body.into()).await, Some(400), "{body}");
        assert_eq!(post("POST /v1/poll".into(), body.into()).await, Some(400), "{body}");
    }
    let large = "x".repeat(300_000);
    for path in [format!("POST /v1/poll/{sid}"), "POST /v1/poll".into()] {
        // The node responds with 413, or closes the connection before it has read the body.
        assert!(matches!(post(path, large.clone()).await, Some(413) | None));
    }
    let mut hello = node.device("ann", "x").frame();
    hello["v"] = json!(9);
    assert_eq!(post("POST /v1/poll".into(), hello.to_string()).await, Some(406));
    let mut ann = ann;
    ann.expect_nothing().await;
}

#[tokio::test]
async fn a_session_without_polls_ends_after_a_timeout() {
    let node = TestNode::with_config(|config| {
        config.sessions.idle_timeout = Duration::from_secs(1);
        config.sessions.ping_interval = Duration::from_millis(900);
    })
    .await;
    let ann = node.device("ann", "web").polling().connect().await;
    let start = std::time::Instant::now();
    until("the session has ended", async || {
        node.api().post("user/checkOnline", &[("userId", "ann")]).await["status"] == "0"
    })
    .await;
    super::assert_ended_before_default_timeout(start);
    drop(ann);
}
