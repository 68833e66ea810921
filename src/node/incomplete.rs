//! Finds the nodes that have lost items in a repair, or by starting with an old copy of their store.
//!
//! The version vector of such a node still covers the lost items. Its peers therefore never send them again, and would count the node
//! as a full copy.

use futures_util::future::join_all;
use hongyan_core::model::NodeId;
use hongyan_hub::{
    Hub,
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
    hub: Hub,
    calls: PeerCalls,
    own: Arc<AtomicBool>,
    /// The peers that have last reported an incomplete store.
    peers: Mutex<BTreeSet<NodeId>>,
}

impl Incomplete {
    /// Answers other nodes from now on.
    pub fn new(store: PathBuf, hub: &Hub, calls: &PeerCalls) -> Arc<Self> {
        let own = Arc::new(AtomicBool::new(hongyan_store::is_incomplete(&store)));
        let answer = own.clone();
        calls.answer(SERVICE, move |_: NodeId, (): ()| std::future::ready(answer.load(Ordering::Relaxed)));
        Arc::new(Self { store, hub: hub.clone(), calls: calls.clone(), own, peers: Mutex::default() })
    }

    /// Asks the linked nodes, and notices when an operator accepts the loss. Never returns.
    pub async fn run(self: Arc<Self>) {
        // A database has no directory for the marker, and a full disk no space.
        let mut is_unmarked = false;
        loop {
            tokio::time::sleep(INTERVAL).await;
            if self.hub.take_found_gap() || is_unmarked {
                self.own.store(true, Ordering::Relaxed);
                let store = self.store.clone();
                let marked =
                    tokio::task::spawn_blocking(move || hongyan_store::mark_incomplete(&store)).await;
                is_unmarked = !matches!(marked, Ok(Ok(())));
            }
            join_all(self.calls.linked().into_iter().map(|node| self.ask(node))).await;
            if self.is_own() && !is_unmarked {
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
}

/// The sentence that `hongyan status` shows for a node with an incomplete store.
pub(super) fn problem(node: &str) -> String {
    format!(
        "{node} has lost data in a repair or a restore, and other nodes can copy the gap. Replace the stores that lack it, as \
         docs/operations.md describes for repairs and for snapshots. If no node has the data, run there: hongyan repair --accept-loss"
    )
}
