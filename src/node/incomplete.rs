//! Finds the nodes that have lost items in a repair, and describes those that differ from another node.
//!
//! The version vector of such a node still covers the lost items. Its peers therefore never send them again, and would count the node
//! as a full copy.

use futures_util::future::join_all;
use hongyan_config::Config;
use hongyan_core::model::NodeId;
use hongyan_hub::{
    Hub,
    agreement::{Agreement, Findings},
    peer_calls::{PeerCalls, Service},
};
use parking_lot::Mutex;
use std::{
    collections::BTreeSet,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

/// The answer is whether the store of the other node is incomplete.
const SERVICE: Service = Service(3);
const INTERVAL: Duration = Duration::from_secs(2);
const TIMEOUT: Duration = Duration::from_secs(5);

/// Tracks which nodes have an incomplete store.
pub(super) struct Incomplete {
    /// The directory of the embedded store.
    store: PathBuf,
    pub agreement: Arc<Agreement>,
    calls: PeerCalls,
    own: Arc<AtomicBool>,
    /// The peers that have last reported an incomplete store.
    peers: Mutex<BTreeSet<NodeId>>,
}

impl Incomplete {
    /// Answers other nodes from now on.
    pub fn new(config: &Config, hub: &Hub, calls: &PeerCalls) -> Arc<Self> {
        let store = config.store_directory();
        let is_repaired = hongyan_store::is_incomplete(&store);
        let agreement = Agreement::new(hub, calls, config.retention.messages, is_repaired);
        let own = Arc::new(AtomicBool::new(is_repaired));
        let answer = own.clone();
        calls.answer(SERVICE, move |_: NodeId, (): ()| std::future::ready(answer.load(Ordering::Relaxed)));
        Arc::new(Self { store, agreement, calls: calls.clone(), own, peers: Mutex::default() })
    }

    /// Asks the linked nodes, and notices when an operator accepts the loss. Never returns.
    pub async fn run(self: Arc<Self>) {
        loop {
            tokio::time::sleep(INTERVAL).await;
            join_all(self.calls.linked().into_iter().map(|node| self.ask(node))).await;
            if self.is_own() {
                let store = self.store.clone();
                let marked = tokio::task::spawn_blocking(move || hongyan_store::is_incomplete(&store)).await;
                self.own.store(marked.unwrap_or(true), Ordering::Relaxed);
            }
        }
    }

    async fn ask(&self, node: NodeId) {
        let Ok(is_incomplete) = self.calls.call(node, SERVICE, &(), TIMEOUT).await else { return };
        if is_incomplete {
            self.peers.lock().insert(node);
        } else {
            self.peers.lock().remove(&node);
        }
    }

    /// Whether the store of this node is incomplete.
    pub fn is_own(&self) -> bool {
        self.own.load(Ordering::Relaxed)
    }

    /// The linked nodes whose store is incomplete.
    pub fn peers(&self) -> Vec<NodeId> {
        let linked = self.calls.linked();
        self.peers.lock().iter().copied().filter(|node| linked.contains(node)).collect()
    }

    /// Whether no linked node is known to lack data, so that each counts as a copy.
    pub fn are_peers_whole(&self) -> bool {
        let findings = self.agreement.findings();
        self.peers().is_empty() && !self.calls.linked().iter().any(|node| findings.contains_key(node))
    }
}

/// The sentence that `hongyan status` shows for a node with an incomplete store.
pub(super) fn problem(node: &str) -> String {
    format!(
        "{node} has lost data in a repair or a restore, and other nodes can copy the gap. Replace the stores that lack it, as \
         docs/operations.md describes for repairs and for snapshots. If no node has the data, run there: hongyan repair --accept-loss"
    )
}

/// The sentence that `hongyan status` shows for a node that lacks data of others.
pub(super) fn difference(node: NodeId, findings: &Findings, name: impl Fn(NodeId) -> String) -> String {
    let holders: Vec<_> = findings.lacks.keys().map(|holder| name(*holder)).collect();
    let holders = if holders.is_empty() { "another node".into() } else { holders.join(", ") };
    let consequence = if findings.has_gap { ", and serves nobody" } else { "" };
    format!(
        "{} lacks data of {holders} for good{consequence}. Wait until no node has a backlog. Then stop all nodes that lack data, move \
         their stores aside, and start them. If all nodes lack data, see \"Nodes differ\" in docs/operations.md first",
        name(node)
    )
}
