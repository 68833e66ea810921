//! Checks the records of the console.

use crate::common::TestNode;
use hongyan::admin::access::{self, Access};
use hongyan_core::{log::Table, model::UserKey};
use serde_json::{Value, json};
use std::path::Path;

pub async fn check(node: &TestNode, data: &Path) {
    let logins =
        async || node.hub.records::<Value>(Table::CONSOLE_LOGINS, &UserKey::of_cluster()).await.unwrap();
    let [recorded] = &logins().await[..] else { panic!("the fixture has one login") };
    let access = Access::read(data).unwrap().unwrap();
    let run = |name: &str, arguments: Value| {
        let (path, headers) = (format!("/operations/{name}"), [(access::HEADER, access.token.as_str())]);
        let response = hongyan_http::local::post(
            access.address,
            &path,
            &headers,
            &[("arguments", &arguments.to_string())],
        );
        serde_json::from_str::<Value>(&response.unwrap().body).unwrap()
    };
    let found = tokio::task::block_in_place(|| run("audit.list", json!({ "text": "user=lee" })));
    assert_eq!(found["entries"][0]["action"], "users.remove", "{found}");
    let app = &found["entries"][0]["app"];
    let removed =
        tokio::task::block_in_place(|| run("users.list", json!({ "app": app, "state": "removed" })));
    assert_eq!(
        removed["users"].as_array().unwrap().iter().map(|user| &user["id"]).collect::<Vec<_>>(),
        ["lee"]
    );
    // A new link removes the logins that the node can read and that have expired.
    tokio::task::block_in_place(|| run("logins.link", json!({ "name": "Bo", "role": "read" })));
    let left = logins().await;
    assert_eq!(left.len(), 1);
    assert_ne!(left[0].name, recorded.name);
}
