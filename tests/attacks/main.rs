//! Attacks with a single token, without one, and with the certificate of a node, while twenty honest users chat.
//!
//! During each attack, no honest user is disconnected, and no message is lost or doubled. Afterwards, the node still works and its memory has
//! returned to about its former value. Latencies are printed, but not checked, because the machine can be busy:
//!
//!     ATTACK_SECONDS=5 cargo test --release --test attacks -- --nocapture --test-threads 1
//!
//! | environment variable | |
//! | --- | --- |
//! | `ATTACK_SECONDS` | duration of each round, with and without the attack. Default: 1 |
//! | `ATTACK_ROUNDS` | number of rounds. Default: 1 |

#[path = "../integration/common/mod.rs"]
mod common;

mod attacker;
mod crowd;
mod honest;
mod peer;
mod small_disk;

use attacker::{Requests, message, repeat};
use common::{NodeProcess, until};
use honest::Chat;
use serde_json::{Value, json};
use std::{
    str::FromStr,
    sync::atomic::{AtomicUsize, Ordering},
    time::Duration,
};
use tokio_util::sync::CancellationToken;

/// Memory that a node may use more after an attack than before, in KiB. It includes caches, which have their own limits.
const MORE_MEMORY: u64 = 96 * 1_024;

fn variable<T: FromStr>(name: &str, default: T) -> T {
    std::env::var(name).ok().and_then(|value| value.parse().ok()).unwrap_or(default)
}

/// Runs an attack until it is stopped. It has a lower priority than the honest users, so that it does not delay their clients.
fn in_background(attack: &(impl AsyncFn() + Sync), stop: &CancellationToken) {
    // Only on Linux, this concerns a single thread.
    #[cfg(target_os = "linux")]
    rustix::process::setpriority_process(None, 19).unwrap();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(async {
        stop.run_until_cancelled(attack()).await;
        // Enough to close the connections, so that the node notices the end at once.
        tokio::time::sleep(Duration::from_millis(100)).await;
    });
}

/// Runs `attack` while honest users chat.
fn withstand(name: &str, node: &NodeProcess, attack: impl AsyncFn() + Sync) {
    let round = Duration::from_secs_f64(variable("ATTACK_SECONDS", 1.0));
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut chat = runtime.block_on(Chat::start(node));
    runtime.block_on(chat.run(round / 2));
    let before = node.memory();
    for _ in 0..variable("ATTACK_ROUNDS", 1) {
        let rest = runtime.block_on(chat.run(round));
        let stop = CancellationToken::new();
        let attacked = std::thread::scope(|scope| {
            scope.spawn(|| in_background(&attack, &stop));
            // Also if `run` panics, because the scope waits for the thread.
            let _stop = stop.drop_guard_ref();
            runtime.block_on(chat.run(round))
        });
        let of = |times: &[Duration], part: usize| times[times.len() * part / 100].as_secs_f64() * 1_000.0;
        println!(
            "{name}: p50 {:.1} ms, p99 {:.1} ms. Without attack: p50 {:.1} ms, p99 {:.1} ms",
            of(&attacked, 50),
            of(&attacked, 99),
            of(&rest, 50),
            of(&rest, 99),
        );
    }
    runtime.block_on(chat.check());
    let after = node.memory();
    println!("{name}: memory {} MiB before, {} MiB after", before / 1_024, after / 1_024);
    let is_back = async || node.memory() < before + MORE_MEMORY;
    runtime.block_on(until("the memory has returned to its former value", is_back));
}

/// An attack with requests of one user on a new node.
fn requests(name: &str, requests: Requests) {
    let node = NodeProcess::start("");
    withstand(name, &node, async || repeat(&node, "mallory", requests).await);
}

#[test]
fn messages_to_invented_users() {
    requests("messages to invented users", |n| message(&format!("nobody-{n}"), 100));
}

#[test]
fn messages_of_a_back_end_to_many_users() {
    let node = NodeProcess::start("");
    withstand("messages of a back end", &node, async || attacker::publish(&node).await);
}

#[test]
fn large_messages() {
    requests("large messages", |_| message("eve", 100_000));
}

#[test]
fn large_requests_of_all_kinds() {
    requests("requests of all kinds", |n| {
        let users: Vec<String> = (0..100).map(|i| format!("user-{n}-{i}")).collect();
        match n / 16 % 8 {
            0 => json!({ "t": "watch", "users": users }),
            1 => json!({ "t": "users", "ids": users }),
            2 => json!({ "t": "group_create", "name": "x", "users": users }),
            3 => json!({ "t": "room_join", "target": format!("room-{n}"), "count": 50 }),
            4 => {
                json!({ "t": "room_set", "target": "room", "key": format!("{n}"), "value": "x".repeat(4_000), "force": true })
            }
            5 => json!({ "t": "block", "user": format!("user-{n}") }),
            6 => json!({ "t": "setting", "kind": 1, "target": format!("user-{n}"), "pinned": true }),
            _ => json!({ "t": "groups" }),
        }
    });
}

/// A node on which `mallory` has written to many users, and `eve` has a long history of large messages.
async fn with_data() -> NodeProcess {
    const CONVERSATIONS: usize = 6_000;
    const LARGE: usize = 300;
    let mut node =
        NodeProcess::start("[limits]\nsends_per_second = 0\nbytes_per_second = 0\nframes_per_second = 0\n");
    let mut mallory = node.device("mallory", "web").connect().await;
    for n in 0..CONVERSATIONS + LARGE {
        let message =
            if n < CONVERSATIONS { message(&format!("nobody-{n}"), 10) } else { message("eve", 100_000) };
        let r = mallory.send_request(message).await;
        if n % 100 == 99 {
            assert_eq!(mallory.response(r).await["t"], "ok");
            mallory.take_frames();
        }
    }
    drop(mallory);
    node.restart_with("");
    node
}

#[test]
fn requests_that_read_much() {
    let node = tokio::runtime::Runtime::new().unwrap().block_on(with_data());
    let kinds: [(&str, Requests); 3] = [
        ("unread counts", |_| json!({ "t": "unread" })),
        ("conversation lists", |_| json!({ "t": "conversations", "limit": 500 })),
        ("pages of large messages", |_| json!({ "t": "history", "kind": 1, "target": "eve", "limit": 100 })),
    ];
    for (name, requests) in kinds {
        withstand(name, &node, async || repeat(&node, "mallory", requests).await);
    }
    withstand("new sessions", &node, async || attacker::reconnect(&node, "mallory").await);
}

#[test]
fn connections_without_a_token() {
    let node = NodeProcess::start("[sessions]\nhello_timeout = 2\nidle_timeout = 6\nping_interval = 2\n");
    let (before, most) = (node.open_files(), AtomicUsize::new(0));
    let count = async || loop {
        most.fetch_max(node.open_files(), Ordering::Relaxed);
        tokio::time::sleep(Duration::from_millis(50)).await;
    };
    withstand("connections without a token", &node, async || {
        tokio::join!(crowd::attack(node.address), count());
    });
    let most = most.into_inner();
    assert!(most > before + crowd::SIZE / 2, "the node had only {most} open files during the attack");
    let closed = until("the connections are closed", async || node.open_files() < before + 10);
    tokio::runtime::Runtime::new().unwrap().block_on(closed);
}

#[test]
fn peers_with_valid_certificates() {
    let directory = tempfile::tempdir().unwrap();
    peer::certificates(directory.path());
    let (name, certs) = (peer::VICTIM, directory.path().display());
    let settings = format!(
        "node = \"{name}\"\n[store]\ncache_size = 8\n[mesh]\nlisten = \"127.0.0.1:0\"\ncerts = \"{certs}\"\n"
    );
    let node = NodeProcess::start(&settings);
    // A node with links begins to serve a moment after its start.
    let serves = until("it serves users", async || node.device("first", "web").try_connect().await.is_ok());
    tokio::runtime::Runtime::new().unwrap().block_on(serves);
    let log =
        || node.log().lines().filter_map(|line| serde_json::from_str(line).ok()).collect::<Vec<Value>>();
    let address = log().iter().find(|line| line["message"] == "mesh started").unwrap()["address"].clone();
    withstand("hostile peers", &node, async || {
        peer::attack(directory.path(), address.as_str().unwrap()).await;
    });
    // On a slow machine, the attack can end before every peer has had its turn.
    let are_reported = async {
        for (peer, misuse) in [
            ("junk", "invalid frame"),
            ("forger", "it has sent items of another node that were not requested"),
            ("giant", "it has sent an invalid version vector"),
        ] {
            let is_reported = |line: &Value| {
                line["peer"] == peer && line["reason"].as_str().is_some_and(|why| why.contains(misuse))
            };
            until(&format!("{peer} is reported"), async || log().iter().any(is_reported)).await;
        }
    };
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        tokio::select! {
            biased;
            () = are_reported => {}
            () = peer::attack(directory.path(), address.as_str().unwrap()) => unreachable!("the attack ended"),
        }
    });
    let log = log();
    assert!(log.len() < 1_000, "the attackers fill the log with {} lines", log.len());
}
