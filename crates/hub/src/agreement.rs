//! Compares the data of this node with that of its peers, and repeats lost recalls.
//! [`hongyan_core::agreement`] makes the decisions.
//!
//! Two nodes compare their logs in *steps*, each for one range of items. The *horizon* says what retention
//! may have deleted on some node, so that this does not count as a difference. A difference is *lasting* if
//! replication does not remove it. A node has a *gap* if it lacks items that it has written itself.
//!
//! A recall is *lost* if it has not taken effect on this node. The node then writes it again.
//!
//! Notes are written with `Store::clean`, also inside of `Hub::read`.

use crate::{
    Hub, follow,
    peer_calls::{PeerCalls, Service},
};
use futures_util::future::join_all;
use hongyan_core::{
    agreement::{self, Answer, Asked, Comparison, Difference, Horizon, Lack, Question, Range},
    log::Vector,
    model::{NodeId, Timestamp},
    read::View,
    replica::{Input, Replica},
    store::{Change, Note, Store, StoreError},
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, btree_map::Entry},
    sync::Arc,
    time::Duration,
};
use tokio::time::{Instant, sleep};

/// Takes a [`Question`]. Answers with an [`Answer`] and the time that it has taken, or `None` if the store
/// cannot be read.
const COMPARE_SERVICE: Service = Service::CompareDigests;
/// Answers with the [`Findings`] of the node.
const FINDINGS_SERVICE: Service = Service::Differences;
const COMPARE_TIMEOUT: Duration = Duration::from_secs(60);
/// The pause after a step is this many times as long as the reads of both nodes, within these limits.
const PAUSE_FACTOR: u32 = 200;
const MIN_PAUSE: Duration = Duration::from_secs(1);
const MAX_PAUSE: Duration = Duration::from_secs(60);
/// How often the progress is stored.
const SAVE_EVERY: Duration = Duration::from_secs(60);
/// How often the node asks for the findings of its peers, and looks for lost recalls. Peers report their new
/// items within this time.
const INTERVAL: Duration = Duration::from_secs(2);

/// Why a node with a [gap](Input::Gap) serves nobody.
pub(crate) const GAP: &str =
    "it has started with an old copy of its store, and lacks data that another node has";

/// What a node knows of its own data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Findings {
    /// The peers that have an item which this node lacks for good, and when that item was accepted.
    pub lacks: BTreeMap<NodeId, Timestamp>,
    /// Whether it serves nobody, because it lacks items that it has written itself.
    pub has_gap: bool,
}

/// The comparison with one peer.
struct Peer {
    id: NodeId,
    comparison: Comparison,
    /// Differs for each new link with the peer.
    link: u64,
    /// When the progress was last stored.
    saved: Option<Instant>,
}

/// The comparisons of this node with its peers, and what they have found.
pub struct Agreement {
    hub: Hub,
    calls: PeerCalls,
    /// `retention.messages`.
    retention: Duration,
    /// Whether a repair has dropped items. The operator knows of these, and the node keeps serving.
    is_repaired: bool,
    started: Instant,
    /// See [`Findings::lacks`].
    lacks: Mutex<BTreeMap<NodeId, Timestamp>>,
    /// The latest findings of each linked node.
    peer_findings: Mutex<BTreeMap<NodeId, Findings>>,
}

/// Whether the store has the note of a gap.
pub(crate) fn has_gap(store: &dyn Store) -> Result<bool, StoreError> {
    Ok(store.notes_of(&[Note::gap()])?.pop().flatten().is_some())
}

/// Removes the note of a gap from the store.
pub(crate) fn clear_gap(store: &dyn Store) -> Result<(), StoreError> {
    store.clean(&[Change::Note(Note::gap(), None)])
}

/// Writes the note of a gap to the store.
fn record_gap(store: &dyn Store) -> Result<(), StoreError> {
    store.clean(&[Change::Note(Note::gap(), Some(1))])
}

impl Agreement {
    /// Answers other nodes from now on.
    #[must_use]
    pub fn new(hub: &Hub, calls: &PeerCalls, retention: Duration, is_repaired: bool) -> Arc<Self> {
        let this = Arc::new(Self {
            hub: hub.clone(),
            calls: calls.clone(),
            retention,
            is_repaired,
            started: Instant::now(),
            lacks: Mutex::default(),
            peer_findings: Mutex::default(),
        });

        let weak = Arc::downgrade(&this);
        calls.answer(FINDINGS_SERVICE, move |_, (): ()| {
            std::future::ready(weak.upgrade().map_or_default(|this| this.own_findings()))
        });

        let weak = Arc::downgrade(&this);
        // One at a time, so that peers cannot occupy the threads that read for users.
        let answering = Arc::new(tokio::sync::Mutex::new(()));
        calls.answer(COMPARE_SERVICE, move |_, question: Question| {
            let this = if question.is_valid() { weak.upgrade() } else { None };
            let answering = answering.clone();
            async move {
                let this = this?;
                let _alone = answering.lock().await;
                let expired = this.expired_before();
                this.timed(move |view| agreement::answer(view, &question, expired)).await
            }
        });
        this
    }

    /// The findings of this node and of the linked ones, without those that are empty.
    #[must_use]
    pub fn findings(&self) -> BTreeMap<NodeId, Findings> {
        let mut all = self.peer_findings.lock().clone();
        all.insert(self.hub.node(), self.own_findings());
        all.retain(|_, findings| *findings != Findings::default());
        all
    }

    fn own_findings(&self) -> Findings {
        Findings { lacks: self.lacks.lock().clone(), has_gap: self.hub.has_gap() }
    }

    /// The work of a node with a mesh. Never returns.
    pub async fn run(self: Arc<Self>) {
        tokio::join!(self.compare(), self.collect_findings(), self.share_gap(), self.repeat_lost_recalls());
    }

    /// Messages before this time have expired. Zero if they never expire.
    fn expired_before(&self) -> Timestamp {
        if self.retention.is_zero() { Timestamp::ZERO } else { self.hub.now().minus(self.retention) }
    }

    /// The result of a read and its duration. The hub counts a failure.
    async fn timed<T: Send + 'static>(
        &self,
        read: impl FnOnce(View<'_>) -> Result<T, StoreError> + Send + 'static,
    ) -> Option<(T, Duration)> {
        let timed = self.hub.read(|view| {
            let began = Instant::now();
            Ok((read(view)?, began.elapsed()))
        });
        timed.await.ok()
    }

    /// Compares one range with each linked node, round after round. Never returns.
    async fn compare(&self) {
        let recorded = self.hub.read(agreement::recorded).await.unwrap_or_default();
        self.lacks.lock().extend(recorded.into_iter().map(|(peer, (_, at))| (peer, at)));

        let job = self.hub.jobs().register("compare_logs");
        let mut peers = BTreeMap::new();
        let mut horizon = Horizon::default();
        let mut pause = Duration::ZERO;
        loop {
            let run = job.due(pause).await;
            let cost = self.compare_with_linked(&mut peers, &mut horizon).await;
            if let Some(agreed) = self.agreed(&peers).await {
                self.hub.readers().agree(agreed);
            }

            run.succeed();
            pause = cost.saturating_mul(PAUSE_FACTOR).clamp(MIN_PAUSE, MAX_PAUSE);
        }
    }

    /// Makes one step with each linked node. Returns the time that the reads of all nodes have taken.
    async fn compare_with_linked(
        &self,
        peers: &mut BTreeMap<NodeId, Peer>,
        horizon: &mut Horizon,
    ) -> Duration {
        let has_started = self.hub.is_ready() || self.hub.is_suspended();
        if !has_started {
            return Duration::ZERO;
        }

        let mut cost = Duration::ZERO;
        for (id, link) in self.calls.links() {
            let peer = match peers.entry(id) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(place) => {
                    let loaded = self.hub.read(move |view| Comparison::load(view, id)).await;
                    let Ok(comparison) = loaded else { continue };
                    place.insert(Peer { id, comparison, link, saved: None })
                }
            };
            if peer.link != link {
                peer.link = link;
                peer.comparison.link_up();
            }

            self.step(peer, horizon, &mut cost).await;
        }
        cost
    }

    /// The version vector of the items that were compared with all peers. `None` while any node
    /// is not linked.
    ///
    /// It starts from all that this node and the linked ones have, and intersects that with the progress of
    /// each comparison.
    async fn agreed(&self, peers: &BTreeMap<NodeId, Peer>) -> Option<Vector> {
        let (nodes, all) = self.hub.inspect(|replica| (replica.comparing(), replica.reachable())).await?;
        nodes?.iter().try_fold(all, |agreed, node| Some(agreed.common(peers.get(node)?.comparison.agreed())))
    }

    /// Asks a node about a range, and learns its horizon. Adds the time of the reads to `cost`. `None` if a
    /// read or the call fails.
    async fn exchange(
        &self,
        node: NodeId,
        range: Range,
        horizon: &mut Horizon,
        cost: &mut Duration,
    ) -> Option<(Asked, Answer)> {
        let expired = self.expired_before();
        let (asked, time) = self.timed(move |view| agreement::ask(view, &range, expired)).await?;
        *cost += time;

        let answered: Option<(Answer, Duration)> =
            self.calls.call(node, COMPARE_SERVICE, &asked.question, COMPARE_TIMEOUT).await.ok()?;
        let (answer, time) = answered.filter(|(answer, _)| answer.is_valid())?;
        *cost += time.min(COMPARE_TIMEOUT);
        asked.extend_horizon(&answer, horizon);
        Some((asked, answer))
    }

    /// Compares the next range with a peer: exchanges digests, determines what this node lacks, records the
    /// result, and reports a lasting difference. Adds the time of the reads to `cost`.
    ///
    /// `None` if there is nothing to compare, or a read or the call fails.
    async fn step(&self, peer: &mut Peer, horizon: &mut Horizon, cost: &mut Duration) -> Option<()> {
        let id = peer.id;
        // Two version vectors: what both nodes have stored, and what any node has.
        let (common, everything) =
            self.hub.inspect(move |replica| (replica.common_with(id), replica.everything())).await?;
        let now = follow::steady(self.started);
        let step = peer.comparison.next(now, common?)?;
        let (asked, answer) = self.exchange(id, step.range.clone(), horizon, cost).await?;

        let known_horizon = horizon.clone();
        let wall = self.hub.now();
        let judged = self.timed(move |view| {
            Ok((agreement::differences(view, &asked, &answer, &known_horizon, wall)?, asked, answer))
        });
        let ((differences, asked, answer), time) = judged.await?;
        *cost += time;

        // Retention on a third node may have deleted the item before this node copied from there. Asking the
        // others about an empty range adds their horizons, so that the next step finds no such difference.
        if !differences.is_empty() && peer.comparison.lasting().is_none() {
            for other in self.calls.linked().into_iter().filter(|other| *other != id) {
                self.exchange(other, Range::default(), horizon, cost).await;
            }
        }

        // Taken before `record`, so that the end of a lack is saved at once, too.
        let has_lacked_items = peer.comparison.lacks().is_some();
        peer.comparison.record(now, &step, (&asked, &answer), &differences, everything.as_ref());
        if differences.is_empty() {
            self.hub.metrics().compared_items.inc_by(asked.compared(&answer) as u64);
        }

        let lasting = peer.comparison.lasting();
        let is_save_due = peer.saved.is_none_or(|at| at.elapsed() >= SAVE_EVERY);
        if lasting.is_some() || has_lacked_items || is_save_due {
            self.save(peer).await;
        }

        // A lost recall is mended by writing it again. Any other lasting difference needs the operator.
        if let Some(difference) = lasting {
            let has_repeated_recalls = self.repeat_recalls(differences).await;
            let is_mended = has_repeated_recalls && matches!(difference.lack, Lack::Recall(_));
            if !is_mended {
                self.report(id, difference).await;
                return Some(());
            }
        }
        if peer.comparison.lacks().is_none() {
            self.lacks.lock().remove(&id);
        }
        Some(())
    }

    /// Stores the progress of the comparison with a peer.
    async fn save(&self, peer: &mut Peer) {
        peer.saved = Some(Instant::now());
        let comparison = peer.comparison.clone();
        // A full store refuses this, and the node then compares some items twice.
        let _ = self.hub.read(move |view| Ok(comparison.save(view))).await;
    }

    /// Writes the recalls that this node lacks. Returns whether there were any, and all were written.
    async fn repeat_recalls(&self, differences: Vec<Difference>) -> bool {
        let Ok(recalls) = self.hub.read(move |view| agreement::repeated_recalls(view, &differences)).await
        else {
            return false;
        };
        !recalls.is_empty() && self.hub.call_all(recalls).await.iter().all(Result::is_ok)
    }

    /// Tells the operator of a lasting difference, and the state machine if it is a gap.
    async fn report(&self, peer: NodeId, difference: Difference) {
        if self.lacks.lock().insert(peer, difference.at).is_none() {
            tracing::error!(
                %peer,
                ?difference,
                "this node lacks data that another one has. See: hongyan status"
            );
        }
        if !self.is_repaired
            && self.hub.inspect(move |replica| difference.is_gap(replica)).await == Some(true)
        {
            // An error means that the node is stopping.
            let _ = self.hub.submit(vec![Input::Gap]).await;
        }
    }

    /// Keeps the findings of the linked nodes up to date. Never returns.
    async fn collect_findings(&self) {
        let job = self.hub.jobs().register("peer_differences");
        let mut run = job.due(Duration::ZERO).await;
        loop {
            let ask = |node| async move {
                let answer = self.calls.call::<_, Findings>(node, FINDINGS_SERVICE, &(), INTERVAL).await;
                // A node that does not answer keeps its last findings.
                let findings = answer.ok().or_else(|| self.peer_findings.lock().get(&node).cloned())?;
                Some((node, findings))
            };
            let answers = join_all(self.calls.linked().into_iter().map(ask)).await;
            *self.peer_findings.lock() = answers.into_iter().flatten().collect();

            // The cluster no longer waits for a forgotten node, so what only it has is not reported.
            for (node, _) in self.hub.inspect(Replica::forgotten).await.unwrap_or_default() {
                self.lacks.lock().remove(&node);
            }

            let own = self.own_findings();
            self.hub.metrics().differences.set(own.lacks.len().max(own.has_gap.into()) as i64);
            run.succeed();
            run = job.due(INTERVAL).await;
        }
    }

    /// Passes the knowledge of a gap between the state machine and the store, in both directions. A gap that
    /// this node has found is noted in the store, for the next start and for the nodes that share the store.
    /// A note that one of those nodes has written is passed to the state machine. Returns once both know of a
    /// gap.
    async fn share_gap(&self) {
        loop {
            let knows_of_gap = self.hub.has_gap();
            let read = self.hub.read(move |view| {
                Ok(if knows_of_gap { record_gap(view.store).map(|()| true) } else { has_gap(view.store) })
            });
            let is_recorded = matches!(read.await, Ok(Ok(true)));
            if is_recorded && self.hub.submit(vec![Input::Gap]).await.is_ok() {
                return;
            }
            sleep(MIN_PAUSE).await;
        }
    }

    /// Looks for lost recalls whenever the log has grown, and writes them again. Never returns.
    async fn repeat_lost_recalls(&self) {
        let job = self.hub.jobs().register("lost_recalls");
        let mut checked_upto = 0;
        loop {
            // Taken before the pause: by its end, the peers have reported the recalls of the items up to
            // `end`, and `catch_up` waits for these. So a recall that is only under way does not count as
            // lost.
            let end = self.hub.end();
            let run = job.due(INTERVAL).await;
            if end == checked_upto || !self.hub.is_ready() || !self.hub.catch_up().await {
                continue;
            }

            let result = self.hub.read(move |view| agreement::lost_recalls(view, end)).await;
            match &result {
                Ok(recalls) if recalls.is_empty() => checked_upto = end,
                // The next round finds those that were refused.
                Ok(recalls) => drop(self.hub.call_all(recalls.clone()).await),
                Err(_) => {}
            }
            run.finish(&result);
        }
    }
}
