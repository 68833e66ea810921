//! `hongyan bench` with a small load: all modes work, no message is lost, and all files are deleted.
//!
//! It reads CPU time and memory from `/proc`, so it needs Linux.

use hongyan_test_support::{
    process::{Signal, children, is_running, signal, wait_for_exit},
    wait::until_blocking,
};
use std::{
    fs,
    process::{Command, Output, Stdio},
};
use tempfile::TempDir;

fn bench(directory: &TempDir, arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_hongyan"));
    command.current_dir(directory.path()).env_remove("HONGYAN_CONFIG").arg("bench").args(arguments);
    command.output().unwrap()
}

fn json(output: &Output) -> serde_json::Value {
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).unwrap()
}

#[hongyan_test_needs::needs(linux)]
#[test]
fn messages_over_both_transports_arrive_once_and_in_order() {
    for transport in ["ws", "poll"] {
        let directory = tempfile::tempdir().unwrap();
        let small = ["--pairs", "3", "--users", "8", "--window", "4", "--seconds", "2", "--warmup", "0"];
        let run = json(&bench(&directory, &[&small[..], &["--transport", transport, "--json"]].concat()));
        assert!(run["delivered"].as_u64().unwrap() > 0, "{run}");
        assert!(run["echo"]["messages_per_second"].as_f64().unwrap() > 0.0, "{run}");
        assert!(run["messages_per_fsync"].as_f64().unwrap() > 0.0, "{run}");
        for error in ["lost", "duplicates", "reordered", "wrong_cursors", "unanswered"] {
            assert_eq!(run[error], 0, "{error} over {transport}: {run}");
        }
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0, "files are left");
    }
}

#[hongyan_test_needs::needs(linux)]
#[test]
fn the_memory_of_idle_sessions_is_measured() {
    let directory = tempfile::tempdir().unwrap();
    let run = json(&bench(&directory, &["--idle", "50", "--json"]));
    assert_eq!(run["idle_sessions"], 50);
    assert!(run["server_resident_kib"].as_u64() > Some(0));
}

#[hongyan_test_needs::needs(linux, ps)]
#[test]
fn a_terminated_run_leaves_no_process_and_no_files() {
    let directory = tempfile::tempdir().unwrap();
    let mut running = Command::new(env!("CARGO_BIN_EXE_hongyan"))
        .current_dir(directory.path())
        .args(["bench", "--pairs", "2", "--seconds", "600"])
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let server = until_blocking("the benchmark has started its server", || {
        assert!(running.try_wait().unwrap().is_none(), "the benchmark has ended");
        children(running.id()).pop()
    });

    signal(running.id(), Signal::TERM);
    assert_eq!(wait_for_exit(&mut running).code(), Some(1));
    assert!(!is_running(server), "the server is still running");
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0, "its data is left");
}

#[test]
fn invalid_arguments_are_refused() {
    let directory = tempfile::tempdir().unwrap();
    let output = bench(&directory, &["--pairs", "5", "--users", "3"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("--users 3: 5 pairs need at least 10 users"));
}

mod long {
    use super::*;

    /// Runs two nodes with a round trip of 160 ms, and checks that every message arrives once and in order.
    fn over_a_long_link(options: &str) -> serde_json::Value {
        let directory = tempfile::tempdir().unwrap();
        let arguments = format!("--nodes 2 --delay 80 --rounds 1 --json {options}");
        let run = json(&bench(&directory, &arguments.split(' ').collect::<Vec<_>>()));
        for error in ["lost", "duplicates", "reordered", "not_accepted"] {
            assert_eq!(run[error], 0, "{error}: {run}");
        }
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0, "files are left");
        run
    }

    fn median(run: &serde_json::Value, figure: &str) -> f64 {
        run["figures"][figure][1].as_f64().unwrap()
    }

    #[hongyan_test_needs::needs(linux)]
    #[test]
    fn messages_between_two_nodes_arrive_once_and_in_order() {
        let directory = tempfile::tempdir().unwrap();
        let small = [
            "--nodes",
            "2",
            "--pairs",
            "3",
            "--window",
            "4",
            "--seconds",
            "2",
            "--warmup",
            "0",
            "--rounds",
            "2",
        ];
        let run = json(&bench(&directory, &[&small[..], &["--no-echo", "--json"]].concat()));
        assert!(run["delivered"].as_u64().unwrap() > 0, "{run}");
        assert!(run["single_node"]["messages_per_second"].as_f64().unwrap() > 0.0, "{run}");
        let efficiency = &run["efficiency_to_single_node"];
        let efficiency = ["min", "p50", "max"].map(|key| efficiency[key].as_f64().unwrap());
        assert!(efficiency[0] > 0.0 && efficiency.is_sorted(), "{run}");
        assert_eq!(run["rounds_total_cpu_us_per_message"].as_array().map(Vec::len), Some(2), "{run}");
        for error in ["lost", "duplicates", "reordered", "wrong_cursors", "unanswered"] {
            assert_eq!(run[error], 0, "{error}: {run}");
        }
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0, "files are left");
    }

    #[hongyan_test_needs::needs(linux)]
    #[test]
    fn messages_cross_an_emulated_link_with_loss_and_an_outage() {
        let run = over_a_long_link("--loss 1 --cut 1 --pairs 2 --every 20 --seconds 3 --warmup 0");
        assert!(median(&run, "p50_ms") >= 80.0, "{run}");
        assert!(median(&run, "ack_p50_ms") > 0.0, "{run}");
        assert!(median(&run, "link_bytes_per_message") > 200.0, "{run}");
        assert!(median(&run, "recovery_seconds") > 0.0, "{run}");
    }

    /// The outage is longer than the idle timeout of a link, and than the time after which a node counts as
    /// dead. The benchmark fails if no message arrives while it measures, so that lasts for several attempts
    /// to connect.
    #[hongyan_test_needs::needs(linux)]
    #[test]
    fn a_lossy_link_catches_up_after_an_outage_that_ends_it() {
        let run = over_a_long_link(
            "--loss 1 --bandwidth 100 --cut 10 --pairs 2 --every 100 --seconds 20 --warmup 0",
        );
        assert!(run["links_ended"].as_u64() > Some(0), "{run}");
        assert!(run["declared_dead"].as_u64() > Some(0), "{run}");
        assert!(run["delivered"].as_u64() > Some(0), "{run}");
    }

    /// Four senders offer 8 Mbit/s, so the link is full for 16 s.
    #[hongyan_test_needs::needs(linux)]
    #[test]
    fn a_link_that_is_offered_twice_its_bandwidth_stays_up() {
        let run = over_a_long_link("--bandwidth 4 --pairs 4 --every 40 --size 10000 --seconds 8 --warmup 0");
        assert_eq!((&run["links_ended"], &run["declared_dead"]), (&0.into(), &0.into()), "{run}");
    }

    #[hongyan_test_needs::needs(linux)]
    #[test]
    fn another_program_is_measured_in_turns() {
        let directory = tempfile::tempdir().unwrap();
        let other = tempfile::tempdir().unwrap();
        let (program, marker) = (other.path().join("program"), other.path().join("started"));
        let script = format!(
            "#!/bin/sh\ntouch '{}'\nexec '{}' \"$@\"\n",
            marker.display(),
            env!("CARGO_BIN_EXE_hongyan")
        );
        // A file that this process has open for writing cannot be executed while other tests start processes.
        let install = ["-c", r#"printf %s "$1" > "$0" && chmod +x "$0""#, program.to_str().unwrap(), &script];
        assert!(Command::new("sh").args(install).status().unwrap().success());
        let small = ["--pairs", "2", "--seconds", "1", "--warmup", "0", "--rounds", "1", "--json"];
        let run =
            json(&bench(&directory, &[&small[..], &["--baseline", program.to_str().unwrap()]].concat()));
        assert!(marker.exists(), "the other program was not started");
        let ratio = median(&run, "messages_per_second") / median(&run["baseline"], "messages_per_second");
        let reported = run["ratio_to_baseline"]["messages_per_second"][1].as_f64().unwrap();
        assert!((reported / ratio - 1.0).abs() < 1e-9, "{run}");
    }

    #[hongyan_test_needs::needs(linux)]
    #[test]
    fn users_with_few_and_many_groups_are_compared() {
        let directory = tempfile::tempdir().unwrap();
        let run = json(&bench(&directory, &["--groups", "50", "--left", "20", "--json"]));
        assert_eq!(run["groups"], serde_json::json!([5, 50]));
        let ratio = [0, 1, 2].map(|index| run["steps"]["total"]["ratio"][index].as_f64().unwrap());
        assert!(ratio[0] > 0.0 && ratio.is_sorted(), "{run}");
    }

    #[hongyan_test_needs::needs(linux)]
    #[test]
    fn each_returning_user_gets_the_newest_messages_of_each_group() {
        let directory = tempfile::tempdir().unwrap();
        let run = json(&bench(&directory, &["--returning", "3", "--json"]));
        assert_eq!(run["received"], 3 * 20, "{run}");
    }

    #[hongyan_test_needs::needs(linux)]
    #[test]
    fn a_drain_loses_no_message() {
        let directory = tempfile::tempdir().unwrap();
        let small =
            ["--nodes", "2", "--drain", "--pairs", "3", "--every", "20", "--seconds", "1", "--warmup", "0"];
        let run = json(&bench(&directory, &[&small[..], &["--json"]].concat()));
        assert_eq!((&run["passed"], &run["sessions"]), (&true.into(), &6.into()), "{run}");
        let gap = &run["during"]["longest_gap_us"];
        assert!(gap["count"] == 3 && gap["max"].as_f64().unwrap() > 0.0, "{run}");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0, "files are left");
    }
}
