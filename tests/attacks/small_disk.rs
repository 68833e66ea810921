//! A user who fills a small disk, so that the node can store nothing more.

use crate::{
    attacker::{message, repeat},
    common::{Device, NodeProcess, text_message, until},
    honest::{self, Chat},
    in_background,
};
use serde_json::{Value, json};
use std::{fs, process::Command, sync::LazyLock, time::Duration};
use tempfile::TempDir;
use tokio_util::sync::CancellationToken;

/// Size of the disk, and of a file that is deleted later, in MiB.
const SIZE: usize = 1_024;
const OTHER_FILE: usize = 640;
/// In MiB.
const RESERVE: usize = 128;

/// A file system of its own, until it is dropped.
struct Disk(TempDir);

impl Disk {
    fn mount() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let options = format!("size={SIZE}m");
        let mut mount = Command::new("mount");
        mount.args(["-t", "tmpfs", "-o", &options, "tmpfs"]).arg(directory.path());
        assert!(mount.status().unwrap().success());
        fs::write(directory.path().join("other"), vec![0; OTHER_FILE << 20]).unwrap();
        Self(directory)
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("--lazy").arg(self.0.path()).status();
    }
}

/// The store compresses its tables, so a repeated letter would not fill the disk.
fn incompressible_message() -> Value {
    static NOISE: LazyLock<String> = LazyLock::new(|| {
        let mut bytes = vec![0; 100_000];
        getrandom::fill(&mut bytes).unwrap();
        bytes.iter().map(|byte| char::from(b'#' + byte % 56)).collect()
    });
    let mut message = message("eve", 0);
    message["content"] = NOISE.as_str().into();
    message
}

/// Sends a message. Returns whether it was refused as busy.
async fn is_refused(device: &mut Device) -> bool {
    let r = device.send_request(text_message("friend", "hi")).await;
    let response = device.response(r).await;
    assert!(response["t"] == "ok" || response["code"] == "busy", "{response}");
    response["t"] != "ok"
}

#[hongyan_test_needs::needs(mounts)]
#[test]
fn a_full_disk() {
    let disk = Disk::mount();
    let data = disk.0.path().join("data");
    let node = NodeProcess::start(&format!(
        "data = {data:?}\n[store]\nreserve = {RESERVE}\n\
         [limits]\nsends_per_second = 0\nbytes_per_second = 0\nframes_per_second = 0\n"
    ));
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut chat = runtime.block_on(Chat::start(&node));
    runtime.block_on(chat.run(Duration::from_millis(500)));
    let mut ann = runtime.block_on(node.device("ann", "web").connect());
    runtime.block_on(ann.say("friend", "before"));
    let stop = CancellationToken::new();
    let attack = async || repeat(&node, "mallory", |_| incompressible_message()).await;
    std::thread::scope(|scope| {
        scope.spawn(|| in_background(&attack, &stop));
        // Also if something panics, because the scope waits for the thread.
        let _stop = stop.drop_guard_ref();
        runtime.block_on(async {
            // `busy` can mean a full disk or a full queue (`limits.pending`). The log distinguishes the two.
            let is_full = || node.log().contains("the store refuses writes");
            until("messages are refused", async || is_refused(&mut ann).await && is_full()).await;
            for _ in 0..20 {
                ann.request(json!({ "t": "history", "kind": 1, "target": "friend" })).await;
                assert_eq!(ann.unread().await, 0);
                assert!(is_refused(&mut ann).await, "the node writes although the disk is full");
                tokio::time::sleep(honest::PAUSE).await;
            }
            assert!(node.device("friend", "web").connect().await.unread().await > 0);
        });
    });
    fs::remove_file(disk.0.path().join("other")).unwrap();
    runtime.block_on(until("the node recovers", async || !is_refused(&mut ann).await));
    // With the same sessions as before.
    runtime.block_on(chat.run(Duration::from_millis(500)));
    runtime.block_on(chat.check());
}
