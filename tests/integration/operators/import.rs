//! `hongyan import`: messages move from files to a database and back.

use super::program::run;
use crate::common::TestNode;
use hongyan_test_support::postgres::Server;
use std::{fs, path::Path};

#[hongyan_test_needs::needs(postgres)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_move_to_a_database_and_back() {
    let server = Server::start();
    let node = TestNode::start().await;
    let mut ann = node.connect("ann").await;
    for number in 0..100 {
        ann.say("bo", &number.to_string()).await;
    }
    drop(ann);
    let moves = |data: &Path| {
        let directory = tempfile::tempdir_in(data.parent().unwrap()).unwrap();
        let file = |name: &str, data: &Path, url: &str| {
            let path = directory.path().join(name);
            fs::write(&path, format!("data = \"{}\"\n[store]\nurl = \"{url}\"\n", data.display())).unwrap();
            path.display().to_string()
        };
        let url = server.url();
        let new = directory.path().join("new");
        let files = [file("old", data, ""), file("database", &new, &url), file("new.toml", &new, "")];
        for [from, to] in [[&files[0], &files[1]], [&files[1], &files[2]]] {
            let output = run(&["--config", to, "import", from]);
            assert_eq!(output.code, 0, "{output:?}");
        }
        for [from, to] in [[&files[0], &files[0]], [&files[1], &file("same", data, &url)]] {
            let same = run(&["--config", to, "import", from]);
            assert!(
                same.code == 1 && same.err.contains("both configurations use the same store"),
                "{same:?}"
            );
        }
        fs::remove_dir_all(data).unwrap();
        fs::rename(new, data).unwrap();
    };
    let node = node.restart_after(moves).await;
    node.connect("ann").await.say("bo", "100").await;
    let mut bo = node.connect("bo").await;
    for number in 0..=100 {
        assert_eq!(bo.hears().await, number.to_string());
    }
    bo.expect_nothing().await;
}
