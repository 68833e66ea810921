//! `hongyan status` reports problems, and commands explain their errors.

use crate::{
    common::{KEY, SECRET, until, until_blocking},
    operators::program::{Output, command, run, status},
};
use hongyan_mesh::{Events, Mesh, MeshHandle, MeshOptions, PeerState, PeerStatus, WallClock};
use hongyan_support::data_directory::DataDirectory;
use hongyan_test_support::ports::free_address;
use serde_json::{Value, json};
use std::{
    fs,
    net::{SocketAddr, TcpListener},
    path::Path,
    process::{Child, Stdio},
};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// A node with its own certificate authority.
struct Node {
    child: Child,
    admin: SocketAddr,
    mesh: SocketAddr,
    /// The directory of the authority.
    certs: String,
}

impl Node {
    fn start(directory: &Path, name: &str, seed: Option<SocketAddr>) -> Self {
        let directory = directory.join(name);
        let certs = directory.join("certs").display().to_string();
        for arguments in [&["init"][..], &["issue", "--node", name]] {
            let output = run(&[&["certs"], arguments, &["--dir", &certs]].concat());
            assert_eq!(output.code, 0, "{output:?}");
        }
        let (admin, mesh) = (free_address(), free_address());
        let seeds = seed.map_or_else(String::new, |seed| format!("mesh.seeds={seed}"));
        let set =
            [format!("node={name}"), format!("mesh.listen={mesh}"), format!("mesh.certs={certs}"), seeds];
        let mut command = command(&["--listen", "127.0.0.1:0", "--admin-listen", &admin.to_string()]);
        for setting in set.iter().filter(|setting| !setting.is_empty()) {
            command.args(["--set", setting]);
        }
        let log = fs::File::create(directory.join("log")).unwrap();
        command.arg("--data").arg(directory.join("data")).env("HONGYAN_APPS", format!("{KEY}:{SECRET}"));
        let child = command.stdout(Stdio::null()).stderr(log).spawn().unwrap();
        let mut node = Self { child, admin, mesh, certs };
        until_blocking("the node is healthy", || {
            let has_ended = node.child.try_wait().unwrap().is_some();
            assert!(!has_ended, "{name} has ended: {}", fs::read_to_string(directory.join("log")).unwrap());
            run(&["health", "--admin-listen", &admin.to_string()]).code == 0
        });
        node
    }

    /// Waits until the status contains a problem with this text. Returns the status.
    fn wait_for_problem(&self, text: &str) -> Value {
        until_blocking(text, || {
            let (code, status) = status(self.admin);
            let problems = status["problems"].as_array().unwrap();
            if !problems.iter().any(|problem| problem.as_str().unwrap().contains(text)) {
                return Err(status);
            }
            assert_eq!(code, 1);
            Ok(status)
        })
    }

    /// Connects an incompatible peer to this node. Its certificate is valid.
    fn connect_peer(&self, name: &str, change: impl FnOnce(&mut MeshOptions)) -> IncompatiblePeer {
        let output = run(&["certs", "issue", "--node", name, "--dir", &self.certs]);
        assert_eq!(output.code, 0, "{output:?}");
        let mut options = MeshOptions::new(name, "127.0.0.1:0".parse().unwrap(), Path::new(&self.certs));
        options.seeds = vec![self.mesh.to_string()];
        change(&mut options);
        let (mesh, events) = Mesh::bind(options).unwrap();
        let handle = mesh.handle();
        let mut tasks = JoinSet::new();
        tasks.spawn(async move { mesh.run(CancellationToken::new()).await.unwrap() });
        IncompatiblePeer { handle, _events: events, _tasks: tasks }
    }
}

/// A peer with another protocol version or a wrong clock.
struct IncompatiblePeer {
    handle: MeshHandle,
    _events: Events,
    _tasks: JoinSet<()>,
}

impl IncompatiblePeer {
    /// Waits until its link is refused for this reason.
    async fn wait_for_refusal(&self, text: &str) {
        let refused =
            |peer: &PeerStatus| matches!(&peer.state, PeerState::Refused { why } if why.contains(text));
        until(text, async || self.handle.peers().iter().any(refused)).await;
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
fn both_nodes_report_certificates_of_different_authorities() {
    let directory = tempfile::tempdir().unwrap();
    let a = Node::start(directory.path(), "a", None);
    let b = Node::start(directory.path(), "b", Some(a.mesh));
    for node in [&b, &a] {
        let status = node.wait_for_problem(" refused: certificate verification failed");
        let other = &status["nodes"][0];
        assert_eq!((&other["link"], &other["member"]), (&json!("refused"), &json!(false)), "{status:#}");
    }
    let output = run(&["status", "--admin-listen", &b.admin.to_string()]);
    let address = a.mesh.to_string();
    let row =
        output.out.lines().find(|line| line.starts_with(&address)).unwrap_or_else(|| panic!("{output:?}"));
    assert!(row.contains("refused"), "{output:?}");
    assert!(output.out.contains("Some data of b is on no other node yet."), "{output:?}");
    assert_eq!(output.code, 1);
    // Without a link, a new node cannot start.
    let status = b.wait_for_problem("run on the node with the most recent data: hongyan rescue");
    assert_eq!(status["state"], "starting");
    let data = directory.path().join("c/data");
    fs::create_dir_all(&data).unwrap();
    fs::write(DataDirectory::new(&data).rescue(), "").unwrap();
    let c = Node::start(directory.path(), "c", Some(a.mesh));
    assert_eq!(self::status(c.admin).1["state"], "ready");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn peers_with_another_version_or_a_wrong_clock_are_reported() {
    let directory = tempfile::tempdir().unwrap();
    let a = Node::start(directory.path(), "a", None);
    let later = a.connect_peer("later", |options| options.protocol = 3..=4);
    // Its clock is an hour behind.
    let slow = a.connect_peer("slow", |options| {
        let clock = options.clock.clone();
        options.clock = WallClock::new(move || clock.now() - 3_600_000_000);
    });
    // Either node can detect the difference first.
    let (version, time) = ("no common version: the peer speaks ", "3600 s ");
    a.wait_for_problem(version);
    let status = a.wait_for_problem(time);
    for (name, error) in [("later", version), ("slow", time)] {
        let other = status["nodes"].as_array().unwrap().iter().find(|node| node["node"] == name);
        let other = other.unwrap_or_else(|| panic!("no {name} in {status:#}"));
        assert_eq!((&other["link"], &other["member"]), (&json!("refused"), &json!(false)), "{status:#}");
        assert!(other["error"].as_str().unwrap().contains(error), "{status:#}");
    }
    later.wait_for_refusal(version).await;
    slow.wait_for_refusal(time).await;
    let output = run(&["status", "--admin-listen", &a.admin.to_string()]);
    let row = |name: &str| {
        output.out.lines().find(|line| line.starts_with(name)).unwrap_or_else(|| panic!("{output:?}"))
    };
    for name in ["later", "slow"] {
        assert!(row(name).contains("refused"), "{output:?}");
        assert!(output.out.contains(&format!("link to {name} refused: ")), "{output:?}");
    }
    assert_eq!((output.code, output.err.as_str()), (1, "hongyan: 2 problems found\n"));
}

#[test]
fn a_single_node_has_no_problems_and_drains() {
    let directory = tempfile::tempdir().unwrap();
    let admin = free_address().to_string();
    let mut child = command(&["--listen", "127.0.0.1:0", "--admin-listen", &admin])
        .arg("--data")
        .arg(directory.path().join("data"))
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    until_blocking("the node is healthy", || run(&["health", "--admin-listen", &admin]).code == 0);
    let output = run(&["status", "--admin-listen", &admin]);
    assert_eq!(output.code, 0, "{output:?}");
    assert!(output.out.contains("local has no peers, because mesh.listen is off."), "{output:?}");
    let output = run(&["drain", "--admin-listen", &admin]);
    assert_eq!((output.code, output.out.lines().last()), (0, Some("local has shut down.")), "{output:?}");
    assert!(child.wait().unwrap().success());
    for command in ["status", "drain"] {
        let Output { code, out, err } = run(&[command, "--admin-listen", &admin]);
        assert_eq!((code, out.as_str()), (1, ""));
        assert!(err.contains(&format!("cannot reach a node at {admin} (is it running?")), "{err}");
    }
}

#[test]
fn a_demo_reports_a_port_in_use_and_deletes_its_files() {
    let directory = tempfile::tempdir().unwrap();
    // The port of the second node is in use.
    let (busy, port) = loop {
        let first = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let Ok(second) = TcpListener::bind((first.ip(), first.port().saturating_add(1))) else { continue };
        if first.port() < 60_000 {
            break (second, first.port());
        }
    };
    let output =
        command(&["demo", "--port", &port.to_string()]).env("TMPDIR", directory.path()).output().unwrap();
    let err = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(1), "{err}");
    let port = busy.local_addr().unwrap().port();
    let expected = format!("port {port} for the chat page of us-1: Address already in use");
    assert!(err.contains(&expected) && err.contains("hongyan demo --port 18080"), "{err}");
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0);
}
