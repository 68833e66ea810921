//! A cluster of real nodes. Each one runs the program in its own network namespace.

use super::{
    common::{self, KEY, Response, SECRET},
    namespace::Namespace,
    netem::{self, NetworkEmulator},
};
use hongyan_test_support::{
    admin::Admin,
    process::{Signal, signal},
};
use serde_json::Value;
use std::{
    fs, io,
    net::SocketAddr,
    os::unix::process::ExitStatusExt as _,
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    time::{Duration, Instant},
};
use tempfile::TempDir;
use tokio::net::TcpStream;

/// Address for clients. The same in each namespace.
pub const CLIENT_ADDRESS: SocketAddr =
    SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 8_080);
pub const ADMIN_ADDRESS: SocketAddr =
    SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 9_090);
/// Names of the nodes, and of a rogue peer.
pub const NAMES: [&str; 4] = ["north", "south", "west", "rogue"];

/// The program to test: the absolute path in `TEST_FAULTS_BINARY`, or the one that was built with this test.
pub fn binary() -> PathBuf {
    std::env::var_os("TEST_FAULTS_BINARY").map_or_else(|| env!("CARGO_BIN_EXE_hongyan").into(), PathBuf::from)
}

/// Public URL of a node. The host does not exist.
pub fn url(node: usize) -> String {
    format!("http://{}.test", NAMES[node])
}

/// The node with this public URL.
pub fn node_of_url(url: &str) -> Option<usize> {
    (0..NAMES.len()).find(|node| self::url(*node) == url)
}

/// Creates a certificate authority, and certificates for these names.
pub fn certificates(dir: &Path, names: &[&str]) {
    let run = |arguments: &[&str]| {
        let output =
            Command::new(binary()).arg("certs").args(arguments).arg("--dir").arg(dir).env_clear().output();
        let output = output.expect("the program runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    };
    run(&["init"]);
    names.iter().for_each(|name| run(&["issue", "--node", name]));
}

/// A node. It can be stopped and started again.
pub struct Node {
    pub number: usize,
    pub namespace: Namespace,
    /// The program that [`Self::start`] runs.
    pub program: PathBuf,
    /// A file that replaces `/etc/hosts` for the node.
    pub hosts: Option<PathBuf>,
    dir: PathBuf,
    child: Option<Child>,
    starts: usize,
}

impl Node {
    /// Writes the configuration of a node. Does not start it.
    ///
    /// * `number`: determines its address for links.
    /// * `certs`: directory of the certificates.
    /// * `nodes`: number of nodes in the cluster.
    /// * `more`: additional lines of the configuration file.
    pub fn new(
        name: &str,
        number: usize,
        namespace: Namespace,
        dir: PathBuf,
        certs: &Path,
        nodes: usize,
        more: &str,
    ) -> Self {
        let seeds: Vec<_> = (0..nodes)
            .filter(|other| *other != number)
            .map(|other| format!("\"{}\"", netem::address(other)))
            .collect();
        let settings = format!(
            "listen = \"{CLIENT_ADDRESS}\"\nadmin_listen = \"{ADMIN_ADDRESS}\"\nnode = \"{name}\"\nregion = \"{name}\"\n[mesh]\nlisten = \"{}\"\nseeds = [{}]\n\
             certs = \"{}\"\npublic_url = \"{}\"\n{more}\n[log]\nformat = \"json\"\n[[apps]]\nkey = \"{KEY}\"\nsecret = \"{SECRET}\"\n",
            netem::address(number),
            seeds.join(", "),
            certs.display(),
            url(number),
        );
        Self::with_settings(number, namespace, dir, &settings)
    }

    /// The same with a complete configuration file.
    pub fn with_settings(number: usize, namespace: Namespace, dir: PathBuf, settings: &str) -> Self {
        fs::create_dir_all(&dir).expect("a directory");
        fs::write(dir.join("hongyan.toml"), settings).expect("a file");
        Self { number, namespace, program: binary(), hosts: None, dir, child: None, starts: 0 }
    }

    /// Starts the node.
    pub fn start(&mut self) {
        assert!(self.child.is_none(), "already started");
        self.starts += 1;
        let log = fs::File::create(self.log_file()).expect("a log");
        let mut command = self.command();
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log);
        self.child = Some(self.namespace.run(|| command.spawn()).expect("the program runs"));
    }

    /// The program with the configuration of this node.
    fn command(&self) -> Command {
        let mut command = Command::new(&self.program);
        if let Some(hosts) = &self.hosts {
            command = Command::new("unshare");
            command.args(["--mount", "sh", "-c", r#"mount --bind "$0" /etc/hosts && exec "$@""#]);
            command.arg(hosts).arg(&self.program);
        }
        command.current_dir(&self.dir).env_clear().args(["--config", "hongyan.toml"]);
        command
    }

    /// Runs a command of the program next to the node. Returns whether it has succeeded, and its output.
    pub fn run(&self, arguments: &[&str]) -> (bool, String) {
        let output =
            self.namespace.run(|| self.command().args(arguments).output()).expect("the program runs");
        (
            output.status.success(),
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned(),
        )
    }

    /// The JSON of its status. `null` if it does not respond.
    pub async fn status(&self) -> Value {
        self.admin("/status").await.map_or(Value::Null, |response| response.json())
    }

    fn log_file(&self) -> PathBuf {
        self.dir.join(format!("log-{}", self.starts))
    }

    /// The log since the last start.
    pub fn log(&self) -> Vec<Value> {
        let text = fs::read_to_string(self.log_file()).unwrap_or_default();
        text.lines()
            .map(|line| serde_json::from_str(line).unwrap_or_else(|_| Value::String(line.to_owned())))
            .collect()
    }

    /// Whether a warning or error in the log contains `text`.
    pub fn warned(&self, text: &str) -> bool {
        self.log().iter().any(|line| line["level"] != "INFO" && line.to_string().contains(text))
    }

    /// Sends a request to the admin address.
    pub async fn admin(&self, path: &str) -> Option<Response> {
        let stream = self.namespace.connect(ADMIN_ADDRESS).await.ok()?;
        common::http_over(stream, ADMIN_ADDRESS, &format!("GET {path}"), &[], "").await
    }

    /// The value of a metric. 0 if it does not exist.
    pub async fn metric(&self, name: &str) -> f64 {
        let text = self.admin("/metrics").await.expect("metrics");
        let value = text.text().lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        value.map_or(0.0, |value| value.parse().expect("a number"))
    }

    /// Whether the node accepts clients.
    pub async fn is_ready(&self) -> bool {
        self.admin("/readyz").await.is_some_and(|answer| answer.status == 200)
    }

    /// The process of the node.
    fn child(&mut self) -> &mut Child {
        self.child.as_mut().expect("the node runs")
    }

    /// The exit status if the process has ended by itself.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        self.child().try_wait().expect("a child process")
    }

    /// The data directory.
    pub fn data(&self) -> PathBuf {
        self.dir.join("data")
    }

    /// Kills the process with SIGKILL.
    pub fn kill(&mut self) {
        let mut child = self.child.take().expect("the node runs");
        child.kill().expect("a child process");
        let status = child.wait().expect("a child process");
        assert_eq!(status.signal(), Some(9), "the process had already ended");
    }

    /// Sends a signal to the process.
    pub fn signal(&mut self, kind: Signal) {
        signal(self.child().id(), kind);
    }

    /// Drains the node with SIGTERM and waits until it has ended. Returns the duration.
    pub async fn drain(&mut self) -> Duration {
        let started = Instant::now();
        self.signal(Signal::TERM);
        common::until("the node has ended", async || self.ended()).await;
        let status = self.child.take().expect("the node has run").wait().expect("a child process");
        assert!(status.success(), "{status}: {:#?}", self.log());
        started.elapsed()
    }
}

impl Admin for Node {
    fn data_directory(&self) -> PathBuf {
        self.data()
    }

    async fn connect_to(&self, address: SocketAddr) -> io::Result<TcpStream> {
        self.namespace.connect(address).await
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        if let Some(child) = &mut self.child {
            let _ = child.kill();
            let _ = child.wait();
        }
        if std::thread::panicking() {
            eprintln!("last log lines of node {}:", self.number);
            let log = self.log();
            log.iter().skip(log.len().saturating_sub(60)).for_each(|line| eprintln!("  {line}"));
        }
    }
}

/// A cluster of three nodes, and a namespace for a rogue peer.
pub struct Cluster {
    pub nodes: Vec<Node>,
    pub network: NetworkEmulator,
    /// The namespace of a rogue peer.
    pub rogue_namespace: Namespace,
    pub dir: TempDir,
}

/// Number of nodes in the cluster.
pub const NODES: usize = 3;

impl Cluster {
    /// Starts a cluster and waits until all nodes are linked.
    pub async fn start(seed: u64) -> Self {
        Self::with(seed, "").await
    }

    /// The same with additional lines in the configuration files.
    pub async fn with(seed: u64, more: &str) -> Self {
        Self::of(seed, more, &binary()).await
    }

    /// The same with another program.
    pub async fn of(seed: u64, more: &str, program: &Path) -> Self {
        Self::prepared(seed, more, program, |_| ()).await
    }

    /// The same. Calls `prepare` with the namespaces of the nodes before these start.
    pub async fn prepared(seed: u64, more: &str, program: &Path, prepare: impl FnOnce(&[Namespace])) -> Self {
        let namespaces: Vec<_> = (0..=NODES).map(|_| Namespace::new().expect("a namespace")).collect();
        prepare(&namespaces[..NODES]);
        let network = NetworkEmulator::new(&namespaces, seed);
        let dir = tempfile::tempdir().expect("a directory");
        let certs = dir.path().join("certs");
        certificates(&certs, &NAMES);
        let node = |number: usize| {
            let (name, namespace) = (NAMES[number], namespaces[number].clone());
            Node::new(name, number, namespace, dir.path().join(name), &certs, NODES, more)
        };
        let mut nodes: Vec<_> = (0..NODES).map(node).collect();
        for node in &mut nodes {
            node.program = program.into();
            node.start();
        }
        let rogue_namespace = namespaces[NODES].clone();
        let cluster = Self { nodes, network, rogue_namespace, dir };
        cluster.wait_until_linked().await;
        cluster
    }

    pub fn certs(&self) -> PathBuf {
        self.dir.path().join("certs")
    }

    /// Waits until all nodes are ready and have direct links with each other.
    pub async fn wait_until_linked(&self) {
        common::until("all nodes are linked", async || {
            for node in &self.nodes {
                let others = (NODES - 1) as f64;
                if !node.is_ready().await
                    || node.metric("hongyan_mesh_links").await < others
                    || node.metric("hongyan_mesh_members").await < others
                    || node.status().await.to_string().contains("\"via\"")
                {
                    return false;
                }
            }
            true
        })
        .await;
    }

    /// Panics if a node has logged an error since its last start.
    pub fn assert_no_errors_logged(&self) {
        for node in &self.nodes {
            for line in node.log() {
                assert!(line.is_object(), "{}: {line}", NAMES[node.number]);
                assert_ne!(line["level"], "ERROR", "{}: {line}", NAMES[node.number]);
            }
        }
    }
}
