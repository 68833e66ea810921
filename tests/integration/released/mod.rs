//! What released versions have stored and answered still works. `tests/fixtures/README.md` describes
//! the recordings.

mod console;
mod contents;
mod link;
mod replay;
mod webhooks;

use crate::common::{TestNode, until};
use hongyan_core::replica::LEVEL;
use hongyan_test_support::postgres::{self, Server};
use replay::{Replay, Transport};
use serde_json::Value;
use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};
use tempfile::TempDir;
use webhooks::Receiver;

const FIRST_RELEASE: &str = "463ddd3";
const LAST_RELEASE: &str = "b4b95d8";
/// The recordings from before the console.
const WITHOUT_CONSOLE: [&str; 3] = [FIRST_RELEASE, "603b729", "e1cd786"];

/// The directories of all recorded versions.
fn fixtures() -> Vec<PathBuf> {
    let all = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures")).unwrap();
    let mut all: Vec<_> = all.map(|entry| entry.unwrap().path()).filter(|path| path.is_dir()).collect();
    all.sort();
    assert!(all.iter().any(|path| path.ends_with(FIRST_RELEASE)), "the first release is missing: {all:?}");
    all
}

fn read_json(path: &Path) -> Value {
    serde_json::from_slice(&fs::read(path).unwrap()).unwrap()
}

fn run(command: &mut Command) {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
}

/// Unpacks the data directory of a recording into `data` of a temporary directory.
fn unpack(recording: &Path) -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    let archive = recording.join("data.tar.gz");
    run(Command::new("tar").args(["--no-same-owner", "-xzf"]).arg(archive).current_dir(&directory));
    directory
}

/// Creates a database from the dump of a recording. Returns its URL.
fn restore(server: &Server, name: &str, recording: &Path) -> String {
    let psql = |url: &str| {
        let mut command = Command::new(postgres::program("psql").expect("psql is installed"));
        command.args(["--no-psqlrc", "--set=ON_ERROR_STOP=1", url]);
        command
    };
    run(psql(&server.url()).args(["--command", &format!("create database {name}")]));
    let url = format!("{}/{name}", server.url().rsplit_once('/').unwrap().0);
    let dump = recording.join("database.sql.gz");
    let mut gzip = Command::new("gzip").arg("-dc").arg(dump).stdout(Stdio::piped()).spawn().unwrap();
    run(psql(&url).stdin(gzip.stdout.take().unwrap()));
    assert!(gzip.wait().unwrap().success());
    url
}

/// The exchanges of a recording, with the right values in place of wrong results of that version.
fn exchanges(recording: &Path) -> Value {
    let mut exchanges = read_json(&recording.join("exchanges.json"));
    let files = [recording.with_file_name("corrections.json"), recording.join("corrections.json")];
    let lists: Vec<_> = files.iter().filter(|file| file.exists()).map(|file| read_json(file)).collect();
    for correction in lists.iter().flat_map(|list| list.as_array().unwrap()) {
        let parts = exchanges.as_object_mut().unwrap().values_mut();
        let steps = parts.flat_map(|part| part.as_array_mut().unwrap());
        let selector = correction["step"].as_object().unwrap();
        let selected: Vec<_> =
            steps.filter(|step| selector.iter().all(|(key, value)| step[key] == *value)).collect();
        assert!(!selected.is_empty(), "no step for {correction}");
        for step in selected {
            *step.pointer_mut(correction["field"].as_str().unwrap()).unwrap() = correction["value"].clone();
        }
    }
    exchanges
}

/// Opens the data and replays the exchanges. The reads are repeated after a restart, which opens the migrated
/// data.
async fn open_and_replay(recording: &Path, url: String, transport: Transport) {
    let (directory, exchanges) = (unpack(recording), exchanges(recording));
    let has_level_4 = exchanges["events"].is_array();
    let receiver = Receiver::start().await;
    let node = TestNode::with_config(|config| {
        (config.node, config.data, config.store.url) = ("east".into(), directory.path().join("data"), url);
        config.admin_listen = Some("127.0.0.1:0".parse().unwrap());
        config.retention.audit = std::time::Duration::ZERO;
        config.apps.extend(has_level_4.then(|| receiver.app()));
    })
    .await;
    contents::check(&node, recording.parent().unwrap().ends_with(FIRST_RELEASE)).await;
    // The order of conversations changes when erased messages lose their rows.
    until("the erasures are swept", async || {
        let erasing = node.hub.erasing();
        node.hub.read(move |_| erasing.unswept(hongyan_core::store::Pass::First)).await.unwrap().is_empty()
    })
    .await;
    let replay = Replay { recording, exchanges: &exchanges };
    replay.run("reads", node.address, Transport::WebSocket).await;
    if has_level_4 {
        receiver.check(&exchanges["events"]).await;
        contents::check_final_dismissals(&node).await;
        contents::check_kept_ban(&node).await;
        console::check_revocations(&node).await;
    }
    if !WITHOUT_CONSOLE.iter().any(|commit| recording.parent().unwrap().ends_with(commit)) {
        console::check(&node).await;
    }
    let node = node.restart().await;
    replay.run("reads", node.address, transport).await;
    replay.run("writes", node.address, transport).await;

    // The other node of the recording is gone, and holds the level back.
    node.hub.forget_all(&node.hub.status().await.unwrap().outdated).await.unwrap();
    until("the feature level has risen", async || node.hub.level() == LEVEL).await;
    contents::check_replies(&node).await;
    node.stop().await.unwrap();
}

async fn replay_data_directories(fixtures: Vec<PathBuf>) {
    for fixture in fixtures {
        open_and_replay(&fixture.join("files"), String::new(), Transport::Polling).await;
    }
}

async fn replay_databases(fixtures: Vec<PathBuf>) {
    let server = Server::start();
    for (number, fixture) in fixtures.iter().enumerate() {
        let recording = fixture.join("database");
        let url = restore(&server, &format!("release{number}"), &recording);
        open_and_replay(&recording, url, Transport::WebSocket).await;
    }
}

/// Splits the fixtures: the first and the last release for the main part of the tests, and the rest for the
/// extended part.
fn main_and_other_fixtures() -> (Vec<PathBuf>, Vec<PathBuf>) {
    let is_main = |path: &PathBuf| path.ends_with(FIRST_RELEASE) || path.ends_with(LAST_RELEASE);
    let (main, others): (Vec<_>, _) = fixtures().into_iter().partition(is_main);
    assert_eq!(main.len(), 2);
    (main, others)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn released_data_directories_give_the_recorded_answers() {
    replay_data_directories(main_and_other_fixtures().0).await;
}

#[hongyan_test_needs::needs(postgres)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn released_databases_give_the_recorded_answers() {
    replay_databases(main_and_other_fixtures().0).await;
}

mod extended {
    use super::*;

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn the_data_directories_of_other_versions_give_the_recorded_answers() {
        replay_data_directories(main_and_other_fixtures().1).await;
    }

    #[hongyan_test_needs::needs(postgres)]
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn the_databases_of_other_versions_give_the_recorded_answers() {
        replay_databases(main_and_other_fixtures().1).await;
    }
}
