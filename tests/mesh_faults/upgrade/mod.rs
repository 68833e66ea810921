//! A rolling upgrade: nodes of two versions work together while one after the other is replaced.

mod groups;
mod sessions;

use super::{
    TestRun,
    cluster::{Cluster, NAMES, NODES, Node, binary},
    common, ms,
    namespace::Namespace,
    region::{DATABASE, Link},
    workload::{self, Workload, no_message},
};
use groups::Groups;
use hongyan_core::replica::LEVEL;
use hongyan_test_support::postgres::Server;
use serde_json::Value;
use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

const SECOND: Duration = Duration::from_secs(1);
/// The node that is upgraded last.
const LAST: usize = NODES - 1;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the program of the last release: scripts/test-upgrade.sh"]
async fn nodes_with_files_are_upgraded_one_by_one_under_load() {
    Upgrade::start(None).await.run("rolling upgrade with files").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the program of the last release: scripts/test-upgrade.sh"]
async fn nodes_with_a_shared_database_are_upgraded_one_by_one_under_load() {
    let server = Server::start();
    Upgrade::start(Some(&server)).await.run("rolling upgrade with a shared database").await;
}

/// The cluster's feature level as this node knows it.
async fn level(node: &Node) -> u64 {
    node.status().await["level"].as_u64().unwrap_or(0)
}

struct Upgrade {
    cluster: Cluster,
    workload: Workload,
    groups: Groups,
    old: PathBuf,
    settings: String,
    _links: Vec<Link>,
    _run: TestRun,
}

impl Upgrade {
    /// Starts a cluster of the old version, and its users.
    async fn start(database: Option<&Server>) -> Self {
        let old = std::env::var_os("TEST_UPGRADE_FROM").map(PathBuf::from).expect("TEST_UPGRADE_FROM is set");
        let run = TestRun::begin();
        let url =
            |server: &Server| server.url().replace(&server.port.to_string(), &DATABASE.port().to_string());
        let settings = format!("[store]\nurl = \"{}\"", database.map_or_default(url));
        let mut links = Vec::new();
        let mut connect =
            |namespace: &Namespace| links.extend(database.map(|server| Link::new(namespace, server.port)));
        let cluster =
            Cluster::prepared(run.seed, &settings, &old, |all| all.iter().for_each(&mut connect)).await;
        connect(&cluster.rogue_namespace);
        let workload = Workload::start(&cluster, run.seed, &[0, 4, 8]).await;
        let groups = Groups::create(&cluster).await;
        Self { cluster, workload, groups, old, settings, _links: links, _run: run }
    }

    async fn run(mut self, what: &str) {
        self.chat().await;
        let old_level = level(&self.cluster.nodes[0]).await;
        let mut times = Vec::new();
        for number in 0..LAST {
            self.cluster.nodes[number].drain().await;
            times.push(self.start_again(number, binary()).await);

            // The old node has to open what the new ones have written. They must not raise the level while it
            // is down.
            if number == 0 {
                self.cluster.nodes[LAST].drain().await;
            } else {
                self.cluster.nodes[LAST].kill();
            }
            self.workload.run_for(2 * SECOND).await;
            self.groups.round(&self.cluster, &Vec::from_iter(0..LAST)).await;
            self.start_again(LAST, self.old.clone()).await;
            for node in &self.cluster.nodes {
                assert_eq!(level(node).await, old_level, "{} while an old node exists", NAMES[node.number]);
            }
        }
        self.cluster.nodes[LAST].kill();
        times.push(self.start_again(LAST, binary()).await);
        for node in &self.cluster.nodes {
            common::until("the feature level has risen", async || level(node).await == u64::from(LEVEL))
                .await;
        }
        self.chat().await;
        if old_level < u64::from(LEVEL) {
            self.old_nodes_are_refused().await;
        }

        self.workload.finish().await;
        let summary = self.workload.ledger.summarize(no_message);
        workload::report(what, &summary, &[("until linked again, ms", times.join(" / "))]);
        summary.assert_valid();
        self.workload.verify_nodes(&self.cluster, &no_message).await;
        self.cluster.assert_no_errors_logged();
    }

    /// Lets users chat at all nodes.
    async fn chat(&mut self) {
        self.workload.run_for(2 * SECOND).await;
        self.groups.round(&self.cluster, &Vec::from_iter(0..NODES)).await;
        sessions::check(&self.cluster).await;
        self.cluster.assert_no_errors_logged();
    }

    /// Starts a node that has ended, and lets users chat. Returns the time until it was linked.
    async fn start_again(&mut self, number: usize, program: PathBuf) -> String {
        println!("starting {} with {}", NAMES[number], program.display());
        let started = Instant::now();
        self.cluster.nodes[number].program = program;
        self.cluster.nodes[number].start();
        self.cluster.wait_until_linked().await;
        let time = ms(started.elapsed());
        self.chat().await;
        time
    }

    /// Starts the old version under this name, with the data that the name has.
    fn start_old(&self, number: usize, namespace: &Namespace) -> Node {
        let (name, certs) = (NAMES[number], self.cluster.certs());
        let directory = self.cluster.dir.path().join(name);
        let mut node = Node::new(name, number, namespace.clone(), directory, &certs, NODES, &self.settings);
        node.program.clone_from(&self.old);
        node.start();
        node
    }

    /// After the level has risen, the old version serves nobody: neither with upgraded data, nor as a new
    /// node.
    async fn old_nodes_are_refused(&mut self) {
        self.cluster.nodes[LAST].drain().await;
        let downgraded = self.start_old(LAST, &self.cluster.nodes[LAST].namespace);
        let added = self.start_old(NODES, &self.cluster.rogue_namespace);
        let mut old = [downgraded, added];
        // Time is the input: a node that hears no reports of its peers begins to serve after a shorter time
        // than this.
        let started = Instant::now();
        while started.elapsed() < 8 * SECOND {
            for node in &old {
                assert!(!node.is_ready().await, "the old version serves users as {}", NAMES[node.number]);
            }
            self.workload.run_for(SECOND / 10).await;
        }
        for node in &mut old {
            let name = NAMES[node.number];
            let is_explained = match node.ended() {
                Some(exit) => {
                    !exit.success() && node.log().iter().any(|line| line.to_string().contains("format"))
                }
                None => self.cluster.nodes[..LAST].iter().any(|peer| {
                    let log = peer.log();
                    log.iter()
                        .map(Value::to_string)
                        .any(|line| line.contains(name) && line.contains("feature level"))
                }),
            };
            assert!(is_explained, "no log says why {name} is refused");
        }
        drop(old);
        self.start_again(LAST, binary()).await;
    }
}
