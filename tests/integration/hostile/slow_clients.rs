//! Many idle connections, and clients that do not read.

use crate::common::{Connection, Device, NodeProcess, TestNode, cid, in_time};
use futures_util::FutureExt as _;
use serde_json::{Value, json};
use std::{io::ErrorKind, time::Duration};
use tokio::{net::TcpStream, task::JoinSet, time::MissedTickBehavior};

/// Configuration without rate limits.
const LIMITS: &str = "[limits]\nsends_per_second = 0\nbytes_per_second = 0\nframes_per_second = 0\n\
    connections_per_address = 0\n";

/// Sends `count` numbered messages of `size` bytes in arrays of 20.
async fn flood(ann: &mut Device, to: &str, count: u64, size: usize) {
    let filler = "x".repeat(size);
    for chunk in (0..count).collect::<Vec<_>>().chunks(20) {
        let frames: Vec<Value> = chunk
            .iter()
            .map(|i| {
                json!({ "t": "send", "r": 1_000_000 + i, "id": cid(), "kind": 1, "target": to,
                    "type": "app:flood", "content": { "n": i, "filler": filler } })
            })
            .collect();
        ann.connection.send(&frames.into()).await.unwrap();
        for i in chunk {
            let response = ann.response(1_000_000 + i).await;
            assert_eq!(response["t"], "ok", "{response}");
        }
    }
}

/// Numbers of the received messages of [`flood`].
fn numbers(device: &Device) -> Vec<u64> {
    device.entries.iter().map(|entry| entry["m"]["content"]["n"].as_u64().unwrap()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_slow_device_gets_everything_from_the_store_in_order() {
    const COUNT: u64 = 400;
    let node = TestNode::with_config(|config| {
        config.limits.sends_per_second = 0;
        config.limits.bytes_per_second = 0;
        config.limits.frames_per_second = 0;
    })
    .await;
    let mut ann = node.connect("ann").await;
    for (device, window) in [("narrow", 4), ("wide", 256)] {
        let mut slow = node.device("bo", device).with(json!({ "window": window })).connect().await;
        slow.acks = false;
        slow.frame("live").await;
        flood(&mut ann, "bo", COUNT, 2_000).await;
        while (slow.entries.len() as u64) < window {
            slow.frame("msg").await;
        }
        let r = slow.send_request(json!({ "t": "unread" })).await;
        slow.response(r).await;
        assert_eq!(
            slow.entries.len() as u64,
            window,
            "the node sends at most one window without acknowledgements"
        );
        slow.acks = true;
        slow.ack().await;
        while (slow.entries.len() as u64) < COUNT {
            slow.frame("msg").await;
        }
        assert_eq!(numbers(&slow), (0..COUNT).collect::<Vec<_>>());
        // The device has read everything from the store and is live again.
        slow.frame("live").await;
        ann.say("bo", &format!("live to {device}")).await;
        slow.expect("the live message", |frame| {
            frame["m"]["content"]["content"] == format!("live to {device}")
        })
        .await;
        // The next device is new and gets unread messages only.
        slow.read("ann").await;
        slow.bye().await;
    }
}

mod extended {
    use super::*;

    /// Sends messages in both directions. Each must arrive once and in order.
    async fn chat(a: &mut Device, b: &mut Device, rounds: std::ops::Range<u32>) {
        let name = |device: &Device| device.welcome["user"].as_str().unwrap().to_owned();
        for i in rounds {
            a.say(&name(b), &format!("ping {i}")).await;
            assert_eq!(b.hears().await, format!("ping {i}"));
            b.say(&name(a), &format!("pong {i}")).await;
            assert_eq!(a.hears().await, format!("pong {i}"));
        }
    }

    /// Waits until the node closes a TCP connection.
    async fn wait_for_close(stream: &TcpStream) {
        let mut bytes = [0; 64];
        loop {
            stream.readable().await.unwrap();
            match stream.try_read(&mut bytes) {
                Ok(0) => return,
                Err(error) if error.kind() != ErrorKind::WouldBlock => return,
                _ => {}
            }
        }
    }

    #[hongyan_test_needs::needs(linux)]
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn two_thousand_idle_connections_need_little_memory() {
        hongyan_support::files::raise_limit(4_096);
        let node = NodeProcess::start(&format!("[sessions]\nhello_timeout = 4\n{LIMITS}"));
        let mut ann = node.device("ann", "web").connect().await;
        let mut bo = node.device("bo", "web").connect().await;
        chat(&mut ann, &mut bo, 0..5).await;
        let before = node.memory();

        let (mut silent, mut websockets, mut upgrading) = (Vec::new(), Vec::new(), JoinSet::new());
        for i in 0..1_000 {
            silent.push(TcpStream::connect(node.address).await.unwrap());
            upgrading.spawn(Connection::ws(node.address));
            if i % 50 == 0 {
                chat(&mut ann, &mut bo, 1_000 + i..1_001 + i).await;
            }
            // At most a hundred at a time, because the node's accept queue is limited.
            while upgrading.len() > 100 || (i == 999 && !upgrading.is_empty()) {
                websockets.push(upgrading.join_next().await.unwrap().unwrap().unwrap());
            }
        }
        let during = node.memory();
        assert!(
            during < before + 64 * 1_024,
            "{before} KiB before, {during} KiB with 2,000 idle connections"
        );
        chat(&mut ann, &mut bo, 5_000..5_020).await;

        // WebSockets get a close frame. Connections without any request are just closed.
        for mut websocket in websockets {
            assert_eq!(websocket.closed().await.code(), 4408);
        }
        for stream in &silent {
            in_time("the end of an idle connection", wait_for_close(stream)).await;
        }
        chat(&mut ann, &mut bo, 6_000..6_005).await;
        ann.expect_nothing().await;
        bo.expect_nothing().await;
    }

    #[hongyan_test_needs::needs(linux)]
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn clients_that_do_not_read_need_limited_memory() {
        const COUNT: u64 = 3_000;
        let node = NodeProcess::start(&format!("{LIMITS}[store]\ncache_size = 8\n"));
        let mut ann = node.device("ann", "web").connect().await;
        let mut bo = node.device("bo", "web").connect().await;
        let mut dee = node.device("dee", "web").connect().await;
        // One client does nothing. The others send false acknowledgements.
        let idle = node.device("cy", "idle").connect().await;
        let mut liars = Vec::new();
        for i in 0..6 {
            liars.push(node.device("cy", &format!("liar-{i}")).connect().await);
        }
        let before = node.memory();
        let chatting = async {
            chat(&mut bo, &mut dee, 0..100).await;
            (bo, dee)
        };
        let lying = async {
            let mut pace = tokio::time::interval(Duration::from_millis(10));
            pace.set_missed_tick_behavior(MissedTickBehavior::Delay);
            loop {
                for liar in &mut liars {
                    let lie = json!([{ "t": "ack", "n": (1_u64 << 53) - 1 }, { "t": "ping" }]);
                    // The node stops reading from clients that do not read, and closes their connections.
                    let _ = liar.connection.send(&lie).now_or_never();
                }
                pace.tick().await;
            }
        };
        let work = async { tokio::join!(flood(&mut ann, "cy", COUNT, 8_000), chatting) };
        let ((), (mut bo, mut dee)) = tokio::select! {
            done = work => done,
            () = lying => unreachable!(),
        };
        let after = node.memory();
        // Buffering the messages would take 24 MB for each of the seven devices.
        assert!(after < before + 80 * 1_024, "{before} KiB before the flood, {after} KiB after it");
        chat(&mut bo, &mut dee, 200..210).await;

        drop(liars);
        let idle = idle.disconnect().connect().await;
        assert_eq!(numbers(&idle), (0..COUNT).collect::<Vec<_>>());
    }
}
