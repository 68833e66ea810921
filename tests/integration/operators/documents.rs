//! The files that operators copy, and the commands of the runbook.

use super::program::command;
use crate::common::TestNode;
use std::{collections::BTreeSet, fs, path::Path, process::Command};

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

/// Words that begin with `prefix`.
fn words<'a>(text: &'a str, prefix: &str) -> BTreeSet<&'a str> {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_')
        .filter(|word| word.starts_with(prefix))
        .collect()
}

/// Most metrics of the process come from `/proc`.
#[hongyan_test_needs::needs(linux)]
#[tokio::test]
async fn rules_dashboard_and_runbook_use_existing_metrics() {
    let node = TestNode::with_config(|config| config.admin_listen = "127.0.0.1:0".parse().ok()).await;
    let text = node.admin("GET /metrics").await.text().to_owned();
    let types = text.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split(' ').next());
    let known: BTreeSet<_> = types.collect();
    let mut used = 0;
    for file in [
        "config/prometheus-rules.yml",
        "config/grafana-dashboard.json",
        "docs/operations.md",
        "docs/monitoring.md",
        "docs/links.md",
    ] {
        let content = read(file);
        for name in words(&content, "hongyan_").into_iter().chain(words(&content, "process_")) {
            let base = ["_bucket", "_sum", "_count"].iter().find_map(|end| name.strip_suffix(end));
            assert!(known.contains(name) || base.is_some_and(|base| known.contains(base)), "{file}: {name}");
            used += 1;
        }
    }
    assert!(used > 20);
    let dashboard: serde_json::Value = serde_json::from_str(&read("config/grafana-dashboard.json")).unwrap();
    assert!(dashboard["panels"].as_array().is_some_and(|panels| panels.len() > 5));
}

#[test]
fn the_runbook_explains_all_alerts() {
    let (rules, runbook) = (read("config/prometheus-rules.yml"), read("docs/monitoring.md"));
    let alerts: BTreeSet<_> =
        rules.lines().filter_map(|line| line.trim().strip_prefix("- alert: ")).collect();
    assert!(alerts.len() > 5);
    assert_eq!(
        words(&runbook, "Hongyan").into_iter().filter(|word| *word != "Hongyan").collect::<BTreeSet<_>>(),
        alerts
    );
}

/// The arguments if this line runs `hongyan` with some.
fn arguments(line: &str) -> Option<Vec<&str>> {
    let words: Vec<_> = line.split_whitespace().collect();
    let start = match words[..] {
        ["hongyan" | "hongyanctl", ..] => 1,
        ["sudo", "hongyan" | "hongyanctl", ..] => 2,
        ["sudo", "-u", "hongyan", "hongyan", ..] => 4,
        _ => return None,
    };
    (words.len() > start).then(|| words[start..].to_vec())
}

/// Arguments of all `hongyan` commands in code blocks and inline code.
fn commands(runbook: &str) -> Vec<Vec<&str>> {
    let blocks = runbook.split("```sh").skip(1).filter_map(|rest| rest.split("```").next());
    let inline = runbook.lines().flat_map(|line| line.split('`').skip(1).step_by(2));
    blocks.flat_map(str::lines).chain(inline).filter_map(arguments).collect()
}

#[test]
fn the_commands_of_the_runbook_exist() {
    let runbook = ["operations", "monitoring", "database", "tarball", "upgrade"]
        .map(|page| read(&format!("docs/{page}.md")))
        .concat();
    let commands = commands(&runbook);
    assert!(commands.len() > 10, "{commands:?}");
    for arguments in commands {
        // Arguments before --help are validated.
        let output = command(&arguments).arg("--help").output().unwrap();
        assert!(
            output.status.success(),
            "hongyan {arguments:?}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
    }
}

mod extended {
    use super::*;

    /// Runs a program of the operating system. `None` if it is not installed.
    fn run(program: &str, arguments: &[&str]) -> Option<(bool, String)> {
        let output = Command::new(program).args(arguments).output().ok()?;
        Some((
            output.status.success(),
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned(),
        ))
    }

    #[hongyan_test_needs::needs(promtool)]
    #[test]
    fn prometheus_accepts_the_rules() {
        let rules = Path::new(env!("CARGO_MANIFEST_DIR")).join("config/prometheus-rules.yml");
        let (valid, output) = run("promtool", &["check", "rules", rules.to_str().unwrap()]).unwrap();
        assert!(valid, "{output}");

        let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/integration/operators/alerts.yml");
        let (passed, output) = run("promtool", &["test", "rules", tests.to_str().unwrap()]).unwrap();
        assert!(passed, "{output}");
    }

    #[hongyan_test_needs::needs(linux, systemd_analyze)]
    #[test]
    fn the_systemd_unit_is_valid() {
        let directory = tempfile::tempdir().unwrap();
        let unit = directory.path().join("hongyan.service");
        let installed =
            read("config/hongyan.service").replace("/usr/local/bin/hongyan", env!("CARGO_BIN_EXE_hongyan"));
        fs::write(&unit, installed).unwrap();
        let (valid, output) = run("systemd-analyze", &["verify", unit.to_str().unwrap()]).unwrap();
        assert!(valid && !output.contains("hongyan.service"), "{output}");
    }

    #[hongyan_test_needs::needs(linux, systemd_analyze)]
    #[test]
    fn the_service_requires_the_disk_of_its_data_but_not_that_of_its_backups() {
        let directory = tempfile::tempdir().unwrap();
        let unit = directory.path().join("hongyan.service");
        fs::write(&unit, read("config/hongyan.service")).unwrap();

        // Only the debug output has the dependencies that systemd derives.
        let arguments = ["SYSTEMD_LOG_LEVEL=debug", "systemd-analyze", "verify", unit.to_str().unwrap()];
        let (_, output) = run("env", &arguments).unwrap();
        let mounts = output.lines().filter_map(|line| line.trim().strip_prefix("RequiresMountsFor: "));
        let mounts: Vec<_> = mounts.filter_map(|line| line.split(' ').next()).collect();
        assert!(mounts.contains(&"/var/lib/hongyan"), "{mounts:?}");
        assert!(!mounts.contains(&"/var/lib/hongyan-backup"), "{mounts:?}");
    }
}
