//! Commands, flags, settings, routes, calls and metrics of released versions still exist.

use super::{fixtures, read_json, run};
use crate::common::{TestNode, http};
use serde_json::Value;
use std::{collections::BTreeMap, fs, process::Command};

/// The names of one kind, of all released versions.
fn released(kind: &str) -> Vec<Value> {
    let mut all = Vec::new();
    for fixture in fixtures() {
        let names = read_json(&fixture.join("names.json"))[kind].as_array().unwrap().clone();
        assert!(!names.is_empty(), "{kind}");
        let new: Vec<_> = names.into_iter().filter(|name| !all.contains(name)).collect();
        all.extend(new);
    }
    all
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap()
}

fn texts(list: &Value) -> Vec<&str> {
    list.as_array().unwrap().iter().map(text).collect()
}

fn hongyan() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_hongyan"));
    command.env_clear();
    command
}

#[test]
fn released_commands_and_flags_exist() {
    for released in released("commands") {
        let command = texts(&released["command"]);
        let output = hongyan().args(&command).arg("--help").output().unwrap();
        assert!(output.status.success(), "hongyan {command:?}: {output:?}");
        let help = String::from_utf8(output.stdout).unwrap();
        let words: Vec<_> = help.split(|c: char| !c.is_ascii_alphanumeric() && c != '-').collect();
        for flag in texts(&released["flags"]) {
            // The help does not list a flag that has no effect.
            let former: &[&str] = match flag {
                "--strict" => &["--strict"],
                "--api-edition" => &["--api-edition", "2"],
                _ => &[],
            };
            if former.is_empty() {
                assert!(words.contains(&flag), "hongyan {command:?} has no {flag}");
            } else {
                let output = hongyan().args(&command).args(former).arg("--help").output().unwrap();
                assert!(output.status.success(), "hongyan {command:?} {flag}: {output:?}");
            }
        }
    }
}

#[test]
fn released_settings_are_accepted_in_a_file_and_as_variables() {
    let directory = tempfile::tempdir().unwrap();
    let check = || {
        let mut command = hongyan();
        command.current_dir(&directory).arg("check");
        command
    };
    let settings = released("settings");
    let settings: BTreeMap<_, _> = settings.iter().map(|of| (text(&of["key"]), &of["value"])).collect();
    let lines: Vec<_> = settings.iter().map(|(key, value)| format!("{key} = {value}")).collect();
    fs::write(directory.path().join("released.toml"), lines.join("\n")).unwrap();
    run(check().args(["--config", "released.toml"]));

    let variables = settings.iter().map(|(key, value)| {
        let value = match value {
            Value::String(value) => value.clone(),
            Value::Array(_) => texts(value).join(","),
            value => value.to_string(),
        };
        (format!("HONGYAN_{}", key.replace('.', "_").to_uppercase()), value)
    });
    run(check().envs(variables));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn released_routes_calls_and_fields_of_the_status_exist() {
    let node = TestNode::with_config(|config| config.admin_listen = "127.0.0.1:0".parse().ok()).await;
    for (kind, address) in [("routes", node.address), ("admin_routes", node.admin.unwrap())] {
        for route in released(kind) {
            let response = http(address, &format!("GET {}", text(&route["path"])), &[], "").await.unwrap();
            assert_eq!(response.status, route["status"], "{route}");
        }
    }

    let reference = http(node.address, "GET /docs/openapi.json", &[], "").await.unwrap().json();
    for call in released("calls") {
        let path = text(&call["path"]);
        let operation = &reference["paths"][path]["post"];
        assert!(operation.is_object(), "{path} is missing");
        let form = &operation["requestBody"]["content"]["application/x-www-form-urlencoded"]["schema"];
        let in_query = operation["parameters"].as_array().map_or(&[][..], Vec::as_slice);
        for parameter in texts(&call["parameters"]) {
            let is_in_query = in_query.iter().any(|known| known["name"] == parameter);
            assert!(is_in_query || form["properties"][parameter].is_object(), "{path} has no {parameter}");
        }
        let required_in_form = form["required"].as_array().into_iter().flatten();
        let required_in_query = in_query.iter().filter(|known| known["required"] == true);
        for parameter in required_in_form.chain(required_in_query.map(|known| &known["name"])).map(text) {
            assert!(texts(&call["required"]).contains(&parameter), "{path} requires {parameter}");
        }
    }

    let status = node.admin("GET /status").await.json();
    for field in released("status") {
        assert!(status.get(text(&field)).is_some(), "/status has no {field}");
    }
}

/// Most metrics of the process come from `/proc`.
#[hongyan_test_needs::needs(linux)]
#[tokio::test]
async fn released_metrics_exist() {
    let node = TestNode::with_config(|config| config.admin_listen = "127.0.0.1:0".parse().ok()).await;
    let metrics = node.admin("GET /metrics").await;
    let types: Vec<_> = metrics.text().lines().filter_map(|line| line.strip_prefix("# TYPE ")).collect();
    for metric in released("metrics") {
        assert!(types.contains(&text(&metric)), "{metric} is missing");
    }
}
