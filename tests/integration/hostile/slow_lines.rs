//! Clients whose transfers take longer than `sessions.idle_timeout`. They send no pings meanwhile.

use crate::common::{Hello, TestNode, text_message, until};
use serde_json::json;
use std::{net::SocketAddr, time::Duration};
use tokio::{
    io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _},
    net::{TcpListener, TcpSocket},
    task::JoinSet,
    time::sleep,
};

/// A relay to a node with a limited rate and small buffers. It ends when it is dropped.
struct SlowLine {
    address: SocketAddr,
    _task: JoinSet<()>,
}

impl SlowLine {
    /// `up` and `down` are bytes per second.
    async fn to(node: SocketAddr, up: usize, down: usize) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (address, mut task) = (listener.local_addr().unwrap(), JoinSet::new());
        task.spawn(async move {
            let mut copies = JoinSet::new();
            while let Ok((client, _)) = listener.accept().await {
                let socket = TcpSocket::new_v4().unwrap();
                socket.set_recv_buffer_size(4_096).unwrap();
                let (from_node, to_node) = socket.connect(node).await.unwrap().into_split();
                let (from_client, to_client) = client.into_split();
                copies.spawn(copy(from_client, to_node, up));
                copies.spawn(copy(from_node, to_client, down));
            }
        });
        Self { address, _task: task }
    }
}

/// Passes on `rate` bytes per second.
async fn copy(mut from: impl AsyncRead + Unpin, mut to: impl AsyncWrite + Unpin, rate: usize) {
    let mut buffer = [0; 2_048];
    while let Ok(read @ 1..) = from.read(&mut buffer).await {
        sleep(Duration::from_secs_f64(read as f64 / rate as f64)).await;
        if to.write_all(&buffer[..read]).await.is_err() {
            return;
        }
    }
}

async fn impatient_node() -> TestNode {
    TestNode::with_config(|config| {
        config.sessions.idle_timeout = Duration::from_secs(2);
        config.sessions.ping_interval = Duration::from_millis(1_999);
        config.sessions.hello_timeout = Duration::from_secs(1);
    })
    .await
}

/// Runs a client with each transport at the same time.
async fn with_both_transports(node: &TestNode, client: impl AsyncFn(Hello)) {
    tokio::join!(client(node.device("ann", "socket")), client(node.device("ann", "polls").polling()));
}

/// On other systems, the buffer of the socket hides the progress of a download from the node.
#[hongyan_test_needs::needs(linux)]
#[tokio::test]
async fn a_slow_download_does_not_end_the_session() {
    let node = impatient_node().await;
    let mut ann = node.connect("ann").await;
    for _ in 0..3 {
        ann.say("bo", &"x".repeat(120_000)).await;
    }
    let line = SlowLine::to(node.address, 1_000_000, 80_000).await;
    with_both_transports(&node, async |hello| {
        let mut ann = hello.at(line.address).connect().await;
        let page = ann.request(json!({ "t": "history", "kind": 1, "target": "bo" })).await;
        assert_eq!(page["messages"].as_array().unwrap().len(), 3);
        assert_eq!(ann.unread().await, 0);
    })
    .await;
}

#[tokio::test]
async fn a_slow_upload_does_not_end_the_session() {
    let node = impatient_node().await;
    let line = SlowLine::to(node.address, 20_000, 1_000_000).await;
    with_both_transports(&node, async |hello| {
        let mut ann = hello.at(line.address).connect().await;
        assert_eq!(ann.request(text_message("bo", &"x".repeat(90_000))).await["t"], "ok");
    })
    .await;
}

#[tokio::test]
async fn a_session_outlasts_the_pause_of_the_rate_limit_but_not_silence() {
    let node = TestNode::with_config(|config| {
        config.sessions.idle_timeout = Duration::from_secs(2);
        config.sessions.ping_interval = Duration::from_secs(1);
        config.limits.bytes_per_second = 1_000;
    })
    .await;
    let mut ann = node.connect("ann").await;
    // The node pauses for four seconds. A burst has 8,000 bytes.
    ann.say("bo", &"x".repeat(12_000)).await;
    assert_eq!(ann.unread().await, 0);
    let start = std::time::Instant::now();
    until("the silent session has ended", async || {
        node.api().post("user/checkOnline", &[("userId", "ann")]).await["status"] == "0"
    })
    .await;
    super::assert_ended_before_default_timeout(start);
}
