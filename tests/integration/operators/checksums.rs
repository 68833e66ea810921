//! Files that release 0.2 has stored have no checksums.

use super::linked_nodes;
use crate::common::{Backend, TestNode, http, until};
use hongyan_core::{log::Table, model::UserKey};
use serde_json::Value;
use std::{fs, path::PathBuf};
use tokio::{runtime::Handle, task::block_in_place};

const RIGHT: &str = "the right bytes";
const WRONG: &str = "the wrong bytes";

/// Uploads a file, and returns its id.
async fn upload(node: &TestNode) -> String {
    let mut headers = Backend::signed_headers();
    headers.retain(|header| !header.starts_with("Content-Type"));
    let answer = http(node.address, "POST /file/upload.json", &headers, RIGHT).await.unwrap().json();
    let url = answer["url"].as_str().unwrap_or_else(|| panic!("{answer}"));
    url.rsplit('/').next().unwrap().into()
}

fn path(node: &TestNode, id: &str) -> PathBuf {
    node.data().join("files").join(&id[..2]).join(id)
}

fn content(node: &TestNode, id: &str) -> String {
    fs::read_to_string(path(node, id)).unwrap_or_default()
}

async fn wait_for_counts(node: &TestNode, without_checksum: u64, disputed: u64) {
    until("the files are counted", async || {
        let status = node.admin("GET /status").await.json();
        let files = &status["files"];
        if files["without_checksum"] == without_checksum && files["disputed"] == disputed {
            Ok(())
        } else {
            Err(status)
        }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_gets_checksums_when_all_its_copies_are_equal_and_different_copies_are_kept() {
    let certificates = tempfile::tempdir().unwrap();
    let (east, west) = linked_nodes(certificates.path()).await;
    let equal = upload(&east).await;
    let different = upload(&east).await;

    // East adds no checksums while west is away.
    let remove_checksums = async {
        for id in [&equal, &different] {
            east.hub.set_record(Table::CHECKSUMS, &UserKey::of_cluster(), id, None::<&Value>).await.unwrap();
        }
        wait_for_counts(&east, 2, 0).await;
        fs::write(path(&east, &different), WRONG).unwrap();
    };
    let west = west.restart_after(|_| block_in_place(|| Handle::current().block_on(remove_checksums))).await;

    wait_for_counts(&east, 1, 1).await;
    let problems = east.admin("GET /status").await.json()["problems"].to_string();
    assert!(problems.contains("copies that differ"), "{problems}");
    assert!(problems.contains(&different), "{problems}");
    assert_eq!([content(&east, &different), content(&west, &different)], [WRONG, RIGHT]);

    // The new checksums find damage.
    fs::write(path(&east, &equal), WRONG).unwrap();
    let download = http(east.address, &format!("GET /v1/files/{equal}"), &[], "").await.unwrap();
    assert_eq!(download.text(), RIGHT);

    fs::remove_file(path(&east, &different)).unwrap();
    until("the other copy is used", async || content(&east, &different) == RIGHT).await;
    wait_for_counts(&east, 0, 0).await;
}
