//! Compares the clock of this node with those of its peers, and tells the state machine, which decides
//! whether the node serves.
//!
//! Once a second, the node asks each linked peer for its time. The peer is assumed to have read its clock in
//! the middle of the round trip. Until the next answer, the peer's time is estimated as that reading plus the
//! time that has passed since.

use futures_util::future::join_all;
use hongyan_core::{
    model::{Clock, NodeId, Timestamp},
    replica::{Observations, PeerClock},
};
use hongyan_hub::{
    Hub,
    peer_calls::{PeerCalls, Service},
};
use hongyan_mesh::MeshHandle;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};

const INTERVAL: Duration = Duration::from_secs(1);
/// A slower answer says too little about a clock.
const TIMEOUT: Duration = Duration::from_secs(2);
/// For how long an answer counts while its node is linked, and gives no newer one.
const LIFETIME: Duration = Duration::from_secs(30);

/// The answer of a peer.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Reading {
    time: Timestamp,
    /// How far the timestamps that the peer has stored are ahead of `time`.
    lead: Duration,
}

/// A reading, and when the peer has probably taken it.
struct Sample {
    reading: Reading,
    taken: Instant,
}

/// The comparison of the clocks.
pub(super) struct Clocks {
    node: String,
    hub: Hub,
    calls: PeerCalls,
    mesh: MeshHandle,
    /// The clocks of the linked nodes, as of the last comparison.
    linked: Mutex<Vec<PeerClock>>,
}

impl Clocks {
    /// From now on, this node tells its time to the nodes that ask for it.
    pub fn new(node: &str, hub: &Hub, calls: &PeerCalls, mesh: MeshHandle) -> Arc<Self> {
        let own = hub.clone();
        calls.answer(Service::Clock, move |_, (): ()| {
            let hub = own.clone();
            async move { Reading { lead: hub.clock().await.stored_lead, time: hub.now() } }
        });
        Arc::new(Self {
            node: node.into(),
            hub: hub.clone(),
            calls: calls.clone(),
            mesh,
            linked: Mutex::default(),
        })
    }

    /// One sentence for each linked node whose clock differs. A node whose clock differs so much that its
    /// link is refused is not listed here: the refused link is a problem of its own.
    pub fn problems(&self, name: impl Fn(NodeId) -> String) -> Vec<String> {
        let mut problems = Vec::new();
        for peer in self.linked.lock().iter() {
            let peer_name = name(peer.node);
            let difference = Duration::from_millis(peer.ahead_ms.unsigned_abs());
            // A reading can be wrong by half of its round trip.
            if difference <= Clock::MAX_SKEW + TIMEOUT / 2 {
                continue;
            }

            let seconds = difference.as_secs();
            let side = if peer.ahead_ms > 0 { "ahead of" } else { "behind" };
            problems.push(format!(
                "the clock of {peer_name} is {seconds} s {side} that of {}. Synchronise the clocks of all \
                 nodes",
                self.node
            ));
        }
        problems
    }

    /// Asks the linked nodes at each interval, and passes the results to the state machine. Never returns.
    pub async fn run(self: Arc<Self>) {
        let job = self.hub.jobs().register("compare_clocks");
        let mut samples = BTreeMap::new();
        loop {
            let run = job.due(INTERVAL).await;
            let linked = self.calls.linked();
            let answers = join_all(linked.iter().map(|node| self.ask(*node))).await;
            samples.extend(answers.into_iter().flatten());
            samples.retain(|node, sample| linked.contains(node) && sample.taken.elapsed() < LIFETIME);

            self.hub.observe(self.observations(&samples)).await;
            run.succeed();
        }
    }

    /// The answer of a node, unless it is late.
    async fn ask(&self, node: NodeId) -> Option<(NodeId, Sample)> {
        let asked = Instant::now();
        let reading = self.calls.call(node, Service::Clock, &(), TIMEOUT).await.ok()?;

        // If this process was frozen meanwhile, the call can succeed long after its timeout, with an old
        // answer.
        let round_trip = asked.elapsed();
        if round_trip > TIMEOUT {
            return None;
        }
        Some((node, Sample { reading, taken: asked + round_trip / 2 }))
    }

    /// What the state machine has to know about the other nodes. Also records the clocks for
    /// [`Self::problems`].
    fn observations(&self, samples: &BTreeMap<NodeId, Sample>) -> Observations {
        let now = self.hub.now().millis().cast_signed();
        let clock = |node, time: Timestamp, lead| PeerClock {
            node,
            ahead_ms: time.millis().cast_signed() - now,
            lead,
        };

        let mut clocks = Vec::new();
        for (node, Sample { reading, taken }) in samples {
            clocks.push(clock(*node, reading.time.plus(taken.elapsed()), Some(reading.lead)));
        }
        self.linked.lock().clone_from(&clocks);

        // For a node without a sample, the time that it has sent in its handshake is used.
        for (node, time) in self.mesh.handshake_clocks() {
            if !samples.contains_key(&node) {
                clocks.push(clock(node, Timestamp(time), None));
            }
        }

        let removed = self.mesh.trust().roster().removed.iter().map(|name| NodeId::of(name)).collect();
        Observations { clocks, removed, name_refused: self.mesh.name_refused() }
    }
}
