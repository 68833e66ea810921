//! Runs `hongyan` commands and reads their output.

use crate::common::{KEY, SECRET, until_blocking};
use hongyan_test_support::process::{Signal, children, signal, wait_for_exit};
use serde_json::Value;
use std::{
    fs,
    net::SocketAddr,
    process::{Child, Command, ExitStatus, Stdio},
};
use tempfile::TempDir;

/// The result of a command.
#[derive(Debug)]
pub struct Output {
    pub code: i32,
    pub out: String,
    pub err: String,
}

/// `hongyan` with these arguments and without environment variables.
pub fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_hongyan"));
    command.env_clear().args(arguments).stdin(Stdio::null());
    command
}

/// Runs a command until it ends.
pub fn run(arguments: &[&str]) -> Output {
    let output = command(arguments).output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    Output { code: output.status.code().unwrap_or(-1), out: text(output.stdout), err: text(output.stderr) }
}

/// Exit code and output of `hongyan status --json`.
pub fn status(admin: SocketAddr) -> (i32, Value) {
    let output = run(&["status", "--json", "--admin-listen", &admin.to_string()]);
    (output.code, serde_json::from_str(&output.out).unwrap_or_else(|_| panic!("{output:?}")))
}

/// A node in the table that a demo prints.
#[derive(Debug)]
pub struct DemoNode {
    pub region: String,
    pub name: String,
    pub clients: SocketAddr,
    pub admin: SocketAddr,
    pub pid: u32,
}

/// `hongyan demo`, with its own directory for temporary files.
pub struct Demo {
    child: Child,
    directory: TempDir,
}

impl Demo {
    /// Starts a demo on free ports and waits until its nodes are running.
    pub fn start(arguments: &[&str]) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let out = fs::File::create(directory.path().join("output")).unwrap();
        fs::create_dir(directory.path().join("tmp")).unwrap();
        let child = command(&["demo", "--port", "0"])
            .args(arguments)
            .env("TMPDIR", directory.path().join("tmp"))
            .env("HONGYAN_APPS", format!("{KEY}:{SECRET}"))
            .stderr(out.try_clone().unwrap())
            .stdout(out)
            .spawn()
            .unwrap();
        let mut demo = Self { child, directory };
        demo.wait_for("Press Ctrl-C to stop.");
        demo
    }

    /// The output so far.
    pub fn output(&self) -> String {
        fs::read_to_string(self.directory.path().join("output")).unwrap()
    }

    /// Waits until the output contains `text`.
    pub fn wait_for(&mut self, text: &str) {
        until_blocking(text, || {
            let output = self.output();
            if output.contains(text) {
                return Ok(());
            }
            assert!(self.child.try_wait().unwrap().is_none(), "the demo has ended: {}", self.output());
            Err(output)
        });
    }

    /// The nodes in the printed table.
    pub fn nodes(&self) -> Vec<DemoNode> {
        let output = self.output();
        assert!(output.contains(&format!("App key     {KEY}\n")), "{output}");
        let node = |line: &str| {
            let cells: Vec<_> = line.split_whitespace().collect();
            let [region, name, page, admin, pid] = cells[..] else { return None };
            let clients = page.strip_prefix("http://")?.strip_suffix('/')?.parse().ok()?;
            let (region, name) = (region.to_owned(), name.to_owned());
            Some(DemoNode { region, name, clients, admin: admin.parse().ok()?, pid: pid.parse().ok()? })
        };
        output.lines().filter_map(node).collect()
    }

    /// The process IDs of the nodes.
    pub fn children(&self) -> Vec<u32> {
        children(self.child.id())
    }

    /// Kills a node.
    pub fn kill_node(&self, pid: u32) {
        assert!(self.children().contains(&pid), "{pid} is not a node of this demo");
        signal(pid, Signal::KILL);
    }

    /// Kills the demo, but not its nodes.
    pub fn kill(&mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }

    /// Stops the demo with SIGTERM.
    pub fn stop(&mut self) -> ExitStatus {
        signal(self.child.id(), Signal::TERM);
        wait_for_exit(&mut self.child)
    }

    /// Names of the temporary files that exist.
    pub fn temporary_files(&self) -> Vec<String> {
        let names = fs::read_dir(self.directory.path().join("tmp")).unwrap();
        names.map(|entry| entry.unwrap().file_name().to_string_lossy().into_owned()).collect()
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        // The nodes end with the demo.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
