//! Endpoints that need no token, origins of web pages, and idle WebSockets.

use crate::common::{Closed, TestNode, http, in_time};
use serde_json::json;
use std::time::{Duration, Instant};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};

const OURS: &str = "https://chat.example.com";
const THEIRS: &str = "https://evil.example";

/// Requests a WebSocket and returns the HTTP status.
async fn upgrade_from(node: &TestNode, origin: Option<&str>) -> u16 {
    let mut headers = vec![
        "Upgrade: websocket".to_owned(),
        "Sec-WebSocket-Version: 13".into(),
        "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==".into(),
    ];
    headers.extend(origin.map(|origin| format!("Origin: {origin}")));
    let mut stream = TcpStream::connect(node.address).await.unwrap();
    let head = format!(
        "GET /v1/ws HTTP/1.1\r\nHost: {}\r\nConnection: Upgrade\r\n{}\r\n\r\n",
        node.address,
        headers.join("\r\n")
    );
    stream.write_all(head.as_bytes()).await.unwrap();
    let mut status_line = [0; 12];
    in_time("a response", stream.read_exact(&mut status_line)).await.unwrap();
    std::str::from_utf8(&status_line[9..]).unwrap().parse().unwrap()
}

#[tokio::test]
async fn pages_of_other_origins_are_refused() {
    let node = TestNode::with_config(|config| config.origins = vec![OURS.into()]).await;
    let own = format!("http://{}", node.address);
    for (origin, status) in [(None, 101), (Some(OURS), 101), (Some(&*own), 101), (Some(THEIRS), 403)] {
        assert_eq!(upgrade_from(&node, origin).await, status, "{origin:?}");
    }
    for (origin, allowed) in [(OURS, true), (&*own, true), (THEIRS, false), ("null", false)] {
        let header = vec![format!("Origin: {origin}")];
        let hello = node.device("ann", "web").frame().to_string();
        let preflight = http(node.address, "OPTIONS /v1/poll", &header, "").await.unwrap();
        let begun = http(node.address, "POST /v1/poll", &header, hello).await.unwrap();
        assert_eq!(
            begun.status, 200,
            "the browser hides the response from the page if the header is missing"
        );
        for response in [&preflight, &begun] {
            let header = response.header("access-control-allow-origin");
            assert_eq!(header, allowed.then_some(origin), "{response:?}");
            assert!(
                !allowed || response.header("vary").is_some_and(|vary| vary.eq_ignore_ascii_case("origin"))
            );
        }
        assert_eq!(preflight.status, 204);
        assert_eq!(preflight.header("access-control-allow-methods").is_some(), allowed);
    }
}

#[tokio::test]
async fn a_page_of_another_origin_can_read_why_it_is_refused() {
    let node = TestNode::with_config(|config| config.origins = vec![OURS.into()]).await;
    let refused = http(node.address, "GET /v1/nodes", &[format!("Origin: {THEIRS}")], "").await.unwrap();
    assert_eq!((refused.status, refused.header("access-control-allow-origin")), (403, Some("*")));
    assert_eq!(refused.json()["code"], "origin_not_allowed");
    assert!(refused.json()["msg"].as_str().unwrap().contains("`origins`"));
    for headers in [vec![], vec![format!("Origin: {OURS}")], vec![format!("Origin: http://{}", node.address)]]
    {
        assert_eq!(
            http(node.address, "GET /v1/nodes", &headers, "").await.unwrap().status,
            200,
            "{headers:?}"
        );
    }
}

#[tokio::test]
async fn all_origins_are_allowed_by_default() {
    let node = TestNode::start().await;
    assert_eq!(upgrade_from(&node, Some(THEIRS)).await, 101);
    let header = vec![format!("Origin: {THEIRS}")];
    // Error responses need the header as well. Otherwise, the browser hides them from the page.
    for request in ["OPTIONS /v1/poll/x", "GET /v1/poll/x?seq=1", "POST /v1/poll", "GET /v1/nodes"] {
        let answer = http(node.address, request, &header, "").await.unwrap();
        assert_eq!(answer.header("access-control-allow-origin"), Some(THEIRS), "{request}");
    }
}

#[tokio::test]
async fn the_node_list_and_the_ping_are_public() {
    let node = TestNode::start().await;
    let header = vec![format!("Origin: {THEIRS}")];
    let list = http(node.address, "GET /v1/nodes", &header, "").await.unwrap();
    let body = list.json();
    let listed = &body["nodes"][0];
    assert_eq!(body["node"], listed["name"], "{body}");
    assert_eq!((&listed["url"], &listed["draining"]), (&"".into(), &false.into()), "{body}");
    assert!(listed["load"].as_f64().is_some_and(|load| (0.0..=1.0).contains(&load)), "{body}");
    let ping = http(node.address, "GET /v1/ping", &header, "").await.unwrap();
    assert_eq!((ping.status, ping.body.len()), (204, 0));
    assert_eq!(ping.header("timing-allow-origin"), Some("*"));
    for answer in [&list, &ping] {
        assert_eq!(answer.header("cache-control"), Some("no-store"));
        assert_eq!(answer.header("access-control-allow-origin"), Some(THEIRS));
    }
}

#[tokio::test]
async fn the_development_login_is_off_by_default() {
    let node = TestNode::start().await;
    let login = http(node.address, "POST /v1/dev/login", &[], "{\"name\":\"ann\"}").await.unwrap();
    assert_eq!(login.status, 404);
    let mode = http(node.address, "GET /v1/mode", &[], "").await.unwrap();
    assert_eq!(mode.json()["dev_login"], false);
}

/// A WebSocket that sends `hello` and then neither sends nor reads anything.
async fn dead_websocket(node: &TestNode, device: &str) -> TcpStream {
    let mut stream = TcpStream::connect(node.address).await.unwrap();
    let head = format!(
        "GET /v1/ws HTTP/1.1\r\nHost: {}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n\
         Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n",
        node.address
    );
    stream.write_all(head.as_bytes()).await.unwrap();
    let hello = node.device("ann", device).frame().to_string();
    // A masked text frame. A mask of zeros does not change the text.
    let mut frame = vec![0x81, 0x80 | 126];
    frame.extend((hello.len() as u16).to_be_bytes());
    frame.extend([0; 4]);
    frame.extend(hello.as_bytes());
    stream.write_all(&frame).await.unwrap();
    stream
}

#[tokio::test]
async fn a_dead_websocket_is_closed_and_a_responding_one_is_not() {
    let node = TestNode::with_config(|config| {
        config.sessions.idle_timeout = Duration::from_secs(4);
        config.sessions.ping_interval = Duration::from_secs(1);
    })
    .await;
    let mut bo = node.connect("bo").await;
    bo.request(json!({ "t": "watch", "users": ["ann"] })).await;
    let start = Instant::now();
    let dead = dead_websocket(&node, "web").await;
    assert_eq!(bo.frame("presence").await["online"], true);
    // Bo's client responds to pings. Ann's does not.
    assert_eq!(bo.frame("presence").await, json!({ "t": "presence", "user": "ann", "online": false }));
    let waited = start.elapsed();
    assert!(waited >= Duration::from_millis(3_500), "{waited:?}");
    super::assert_ended_before_default_timeout(start);
    bo.expect_nothing().await;
    drop(dead);
}

#[tokio::test]
async fn a_silent_client_gets_the_reason_for_the_close() {
    let node = TestNode::with_config(|config| {
        config.sessions.idle_timeout = Duration::from_secs(1);
        config.sessions.ping_interval = Duration::from_secs(60); // the node sends no ping before the idle timeout
    })
    .await;
    let start = Instant::now();
    let mut ann = node.connect("ann").await;
    assert_eq!(ann.frame("kick").await["code"], "timeout");
    assert!(start.elapsed() >= Duration::from_secs(1));
    super::assert_ended_before_default_timeout(start);
    assert_eq!(ann.closed().await, Closed::Code(4408, "timeout".into()));
}
