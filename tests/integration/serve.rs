//! `hongyan serve` and `hongyan repair`, as operators use them.

use hongyan_test_support::process::{Signal, signal, wait_for_exit};
use std::{
    io::{BufRead as _, BufReader, Read as _, Write as _},
    net::TcpStream,
    process::{Child, ChildStdout, Command, ExitStatus, Stdio},
};
use tempfile::TempDir;

/// A running `hongyan serve`.
struct Server {
    child: Child,
    out: BufReader<ChildStdout>,
}

impl Server {
    fn start(directory: &TempDir, arguments: &[&str]) -> Self {
        let mut child = Command::new(env!("CARGO_BIN_EXE_hongyan"))
            .current_dir(directory.path())
            .env_clear()
            .args(["--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"])
            .args(arguments)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let out = BufReader::new(child.stdout.take().unwrap());
        Self { child, out }
    }

    /// Waits for an output line that starts with `label`. Returns the rest of the line.
    fn output_after(&mut self, label: &str) -> String {
        let mut line = String::new();
        while self.out.read_line(&mut line).unwrap() > 0 {
            if let Some(rest) = line.trim().strip_prefix(label) {
                return rest.trim().to_owned();
            }
            line.clear();
        }
        panic!("the server has ended without printing {label}: {}", self.log());
    }

    /// The log. Returns when the server has ended.
    fn log(&mut self) -> String {
        let mut text = String::new();
        self.child.stderr.take().unwrap().read_to_string(&mut text).unwrap();
        text
    }

    fn terminate(&self) {
        signal(self.child.id(), Signal::TERM);
    }

    /// Waits until the server has ended.
    fn wait(&mut self) -> ExitStatus {
        wait_for_exit(&mut self.child)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn get(url: &str) -> String {
    let (host, path) = url.strip_prefix("http://").unwrap().split_once('/').unwrap();
    let mut stream = TcpStream::connect(host).unwrap();
    write!(stream, "GET /{path} HTTP/1.0\r\n\r\n").unwrap();
    let mut text = String::new();
    stream.read_to_string(&mut text).unwrap();
    text
}

#[test]
fn the_first_start_prints_addresses_and_sigterm_shuts_the_server_down() {
    let directory = tempfile::tempdir().unwrap();
    let mut server = Server::start(&directory, &["--set", "log.format=json"]);
    let page = server.output_after("Chat page");
    let key = server.output_after("App key");
    assert!(page.starts_with("http://127.0.0.1:"), "{page}");
    assert!(std::fs::read_to_string(directory.path().join("data/apps.toml")).unwrap().contains(&key));
    let metrics = server.output_after("Metrics");
    assert!(get(&metrics).contains("\nprocess_start_time_seconds "));
    let admin = metrics.strip_prefix("http://").unwrap().strip_suffix("/metrics").unwrap();
    let health = Command::new(env!("CARGO_BIN_EXE_hongyan"))
        .args(["health", "--admin-listen", admin])
        .env_clear()
        .output();
    assert_eq!(health.unwrap().stdout, b"ok\n");
    let listen = page.strip_prefix("http://").unwrap().trim_end_matches('/');
    let (code, text) = run(&directory, &["token", "--user", "ann", "--name", "Ann", "--listen", listen]);
    assert_eq!((code, text.lines().count()), (Some(0), 1), "{text}");
    server.terminate();
    assert_eq!(server.wait().code(), Some(0));
    for line in server.log().lines() {
        let line: serde_json::Value = serde_json::from_str(line).unwrap();
        assert!(line["level"].is_string() && line["message"].is_string(), "{line}");
    }
}

#[test]
fn an_address_in_use_is_reported_with_its_key() {
    let directory = tempfile::tempdir().unwrap();
    let other = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = other.local_addr().unwrap().to_string();
    for (key, flag) in [("listen", "--listen"), ("admin_listen", "--admin-listen")] {
        let mut arguments = ["--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "serve"];
        arguments[if flag == "--listen" { 1 } else { 3 }] = &address;
        let output = Command::new(env!("CARGO_BIN_EXE_hongyan"))
            .current_dir(directory.path())
            .env_clear()
            .args(arguments)
            .output()
            .unwrap();
        let text = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(1), "{text}");
        let start = format!("hongyan: {key} = {address}: address already in use. ");
        assert!(text.lines().any(|line| line.starts_with(&start)), "{text}");
    }
}

/// Runs a command in `directory`. Returns its exit code and its output, including errors.
fn run(directory: &TempDir, arguments: &[&str]) -> (Option<i32>, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_hongyan"));
    let output = command.current_dir(directory.path()).env_clear().args(arguments).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code(), text)
}

#[test]
fn a_node_with_a_damaged_store_starts_after_a_repair() {
    let directory = tempfile::tempdir().unwrap();
    assert_eq!(run(&directory, &["repair"]).0, Some(1));
    let mut server = Server::start(&directory, &[]);
    let page = server.output_after("Chat page");
    // Writes an acknowledged item, whose loss must be detected.
    let listen = page.strip_prefix("http://").unwrap().trim_end_matches('/');
    let (code, text) = run(&directory, &["token", "--user", "ann", "--name", "Ann", "--listen", listen]);
    assert_eq!(code, Some(0), "{text}");
    let (code, text) = run(&directory, &["repair"]);
    assert_eq!(code, Some(1), "repaired the store of a running node: {text}");
    server.terminate();
    assert_eq!(server.wait().code(), Some(0));
    let (code, text) = run(&directory, &["repair", "--dry-run"]);
    assert_eq!((code, text.as_str()), (Some(0), "no damage found\n"));

    let store = directory.path().join("data/db");
    let journal = std::fs::read_dir(&store).unwrap().map(|entry| entry.unwrap().path());
    let journal = journal.filter(|path| path.extension().is_some_and(|e| e == "jnl")).min().unwrap();
    std::fs::remove_file(&journal).unwrap();
    let mut refused = Server::start(&directory, &[]);
    assert_eq!(refused.wait().code(), Some(1));
    assert!(refused.log().contains("hongyan repair"));
    let (code, text) = run(&directory, &["repair", "--dry-run"]);
    assert_eq!(code, Some(1), "{text}");
    assert!(!journal.exists());
    let (code, text) = run(&directory, &["repair"]);
    assert_eq!(code, Some(0), "{text}");
    for hint in ["run `hongyan repair --refill` and start this node", "run: hongyan repair --accept-loss"] {
        assert!(text.contains(hint), "no {hint:?} in\n{text}");
    }
    let mut server = Server::start(&directory, &[]);
    server.output_after("Chat page");
}

#[tokio::test]
async fn commands_find_a_node_as_soon_as_it_reports_its_start() {
    use hongyan::{admin::access::Access, node::Node};
    use hongyan_config::Config;
    let directory = tempfile::tempdir().unwrap();
    let (data, any_port) = (directory.path().join("data"), "127.0.0.1:0".parse().unwrap());
    let config =
        Config { listen: any_port, admin_listen: Some(any_port), data: data.clone(), ..Config::default() };
    // `serve` reports the start before it calls `run`.
    let node = Node::bind(config).await.unwrap();
    let access = Access::read(&data).unwrap().expect("the node has written the file");
    assert_eq!(Some(access.address), node.admin_address());
    TcpStream::connect(access.address).unwrap();
    drop(node);
    assert!(Access::read(&data).unwrap().is_none());
}
