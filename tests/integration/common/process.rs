//! A node in its own process.

use super::{
    Hello,
    node::{KEY, SECRET, token},
    until_blocking,
};
use hongyan_test_support::process::{Signal, signal, wait_for_exit};
use serde_json::Value;
use std::{
    fs,
    net::SocketAddr,
    path::PathBuf,
    process::{Child, Command, ExitStatus, Stdio},
};
use tempfile::TempDir;

/// A process of `hongyan serve`. Its data survives a restart.
pub struct NodeProcess {
    pub address: SocketAddr,
    child: Child,
    directory: TempDir,
    starts: usize,
}

impl NodeProcess {
    /// Starts the program on a free port. `settings` are lines of its configuration file.
    pub fn start(settings: &str) -> Self {
        let directory = tempfile::tempdir().unwrap();
        configure(&directory, settings);
        let address = "127.0.0.1:0".parse().unwrap();
        let child = spawn(&directory, address, 0);
        let mut node = Self { address, child, directory, starts: 0 };
        node.wait_until_serving();
        node
    }

    /// Kills the process and starts it again with other settings.
    pub fn restart_with(&mut self, settings: &str) {
        self.kill();
        configure(&self.directory, settings);
        self.restart();
    }

    /// Starts the program again with the same data and port. The previous process must have ended.
    pub fn restart(&mut self) {
        // Another process can use the port for an outgoing connection.
        until_blocking("the port of the node is free", || {
            self.starts += 1;
            self.child = spawn(&self.directory, self.address, self.starts);
            self.wait_until_serving()
        });
    }

    /// Waits until the node accepts clients. Returns `false` if its port is in use.
    fn wait_until_serving(&mut self) -> bool {
        until_blocking("the node serves", || {
            let has_ended = self.child.try_wait().unwrap().is_some();
            let log = self.log();
            if has_ended {
                assert!(log.contains("address already in use"), "it ended: {log}");
                return Ok(false);
            }

            let mut lines = log.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
            let Some(serving) = lines.find(|line| line["message"] == "serving") else { return Err(log) };
            self.address = serving["address"].as_str().unwrap().parse().unwrap();
            Ok(true)
        })
    }

    /// The log since the last start.
    pub fn log(&self) -> String {
        fs::read_to_string(log_file(&self.directory, self.starts)).unwrap_or_default()
    }

    /// Kills the process with SIGKILL.
    pub fn kill(&mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }

    /// Sends SIGTERM.
    pub fn terminate(&self) {
        signal(self.child.id(), Signal::TERM);
    }

    /// Waits until the process has ended.
    pub fn wait_for_exit(&mut self) -> ExitStatus {
        wait_for_exit(&mut self.child)
    }

    /// Resident memory in KiB. The test has to be marked with `needs(linux)`.
    pub fn memory(&self) -> u64 {
        let status = fs::read_to_string(format!("/proc/{}/status", self.child.id())).unwrap();
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap();
        line.trim().trim_end_matches(" kB").parse().unwrap()
    }

    /// The number of open files, which includes connections. The test has to be marked with `needs(linux)`.
    pub fn open_files(&self) -> usize {
        fs::read_dir(format!("/proc/{}/fd", self.child.id())).unwrap().count()
    }

    /// A device that is not connected yet.
    pub fn device(&self, user: &str, device: &str) -> Hello {
        Hello { address: self.address, token: token(user), device: device.into(), ..Hello::default() }
    }
}

impl Drop for NodeProcess {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The file with the log of one start.
fn log_file(directory: &TempDir, start: usize) -> PathBuf {
    directory.path().join(format!("log-{start}"))
}

fn configure(directory: &TempDir, settings: &str) {
    let app = format!("[[apps]]\nkey = \"{KEY}\"\nsecret = \"{SECRET}\"\n");
    let file = format!("admin_listen = \"off\"\n{settings}\n[log]\nformat = \"json\"\n{app}");
    fs::write(directory.path().join("hongyan.toml"), file).unwrap();
}

fn spawn(directory: &TempDir, address: SocketAddr, start: usize) -> Child {
    Command::new(env!("CARGO_BIN_EXE_hongyan"))
        .current_dir(directory.path())
        .env_clear()
        .args(["--config", "hongyan.toml", "--listen", &address.to_string()])
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(fs::File::create(log_file(directory, start)).unwrap())
        .spawn()
        .unwrap()
}
