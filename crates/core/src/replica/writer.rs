//! Numbers new items and appends them to the log, one batch at a time.
//!
//! While the disk writes a batch, new items collect for the next one. It begins with the items of this node, followed by a
//! limited number from each peer, so that a peer's backlog does not delay this node's users.
//!
//! **Epochs.** A node continues a series only if its disk has everything that it has ever written there. Otherwise, the nodes would
//! have different items up to the same number, and version vectors could not tell them apart. If the disk may have lost something,
//! the node begins a new epoch, and with it new series.
//!
//! Invariant: a number is never given to two items, even if the disk is an old copy (R3).

use super::{Effect, Fault, Options, Problem, Source, Turn, suspension::is_revocation};
use crate::{
    hash::{Map, map},
    log::{Body, Draft, Item, ItemId, Series, Vector},
    model::{MessageId, NodeId, Timestamp},
    store::{Appended, Batch, Space, State},
};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::Arc,
};

/// Maximum number of items per stream from a peer in a batch. Messages of this node's users wait until a batch is written.
const PER_PEER: usize = crate::small_in_tests(256, 4);
/// A batch takes no further items from a stream once it has this many bytes of it.
const BYTES_PER_PEER: usize = 1 << 20;
/// A node that is not sure of its disk begins a new epoch. Vectors must not grow with every start, so beyond its first epochs, it begins only
/// some per year, and none if the cluster has many.
const FIRST_EPOCHS: usize = 4;
const EPOCHS_PER_YEAR: usize = 4;
const MANY_EPOCHS: usize = 200;

/// In microseconds.
const DAY: u64 = 86_400_000_000;

#[derive(Debug)]
pub(super) struct Writer {
    pub node: NodeId,
    fault: Option<Fault>,
    /// When this node was started.
    pub started: Timestamp,
    /// The epoch of this node's next items.
    epoch: u32,
    /// Whether this node has accepted items since its start.
    has_written: bool,
    /// The last item of each series that this process has continued. The numbers from there to [`Self::started`] were never used, unless the disk is an old copy.
    continued: Vec<ItemId>,
    /// When a peer had items that this process should have written, but did not.
    contradicted: Option<Timestamp>,
    /// Whether this process has begun an epoch.
    has_begun_epoch: bool,
    /// See [`Input::Gap`](super::Input::Gap).
    pub has_gap: bool,
    /// What is on disk.
    pub stored: Arc<Vector>,
    /// What is on disk or on its way there.
    accepted: Vector,
    /// Items of this node that are not in [`Self::writing`].
    next: Vec<Arc<Item>>,
    /// Number of items in `next` that were passed to [`Effect::Extend`]. `None` during retries, which do not extend the batch.
    offered: Option<usize>,
    /// Encoded items of this node that are not on disk yet, in bytes.
    bytes: usize,
    /// The batch that the disk is writing.
    writing: Option<Batch>,
    /// What each stream from a peer has delivered and is not accepted yet.
    waiting: BTreeMap<(NodeId, Source), Queue>,
    /// Messages whose send or recall this node has accepted and not yet stored.
    pending: Map<MessageId, ItemId>,
    skipped: Vector,
    /// The store refuses writes at the moment.
    pub refused: bool,
    /// The space that the store has left.
    pub space: Space,
    /// Covers the revocations that this node has accepted or received, and not stored.
    pub revocations: Vector,
    /// See [`Self::request_read`].
    is_behind: bool,
    /// When the store last returned what is new.
    pub read_at: Timestamp,
    progress: Progress,
}

/// Whether this node has caught up with a complete node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    /// Not yet.
    Behind,
    /// It has caught up. The next batch records this.
    CaughtUp,
    /// It has caught up, and this is on disk.
    Recorded,
}

/// What a peer has sent.
#[derive(Debug)]
enum Received {
    Item(Arc<Item>),
    /// Covers items that the peer has deleted. They count as stored.
    Deleted(Vector),
}

/// What a stream has delivered and is not accepted yet, in order.
#[derive(Debug, Default)]
struct Queue {
    received: VecDeque<Received>,
    bytes: usize,
}

impl Queue {
    /// Drops what others have stored by now, up to the first item that is still new.
    fn drop_known(&mut self, accepted: &Vector) {
        while let Some(Received::Item(item)) = self.received.front()
            && accepted.covers(item.id)
        {
            self.bytes -= item.bytes().len();
            self.received.pop_front();
        }
    }

    fn items(&self) -> impl Iterator<Item = &Arc<Item>> {
        self.received.iter().filter_map(|received| match received {
            Received::Item(item) => Some(item),
            Received::Deleted(_) => None,
        })
    }
}

/// Whether a node whose disk has `stored` may begin another epoch as a precaution.
pub(crate) fn has_spare_epoch(stored: &Vector, node: NodeId, now: Timestamp) -> bool {
    let is_recent = |epoch: &u32| now.since(Timestamp(u64::from(*epoch) * 1_000_000)) < 365 * DAY;
    let recent = stored.epochs(node).skip(FIRST_EPOCHS).filter(is_recent).count();
    stored.epochs(node).count() < FIRST_EPOCHS || recent < EPOCHS_PER_YEAR && stored.len() < MANY_EPOCHS
}

impl Writer {
    /// `now` is the time of the start.
    pub fn new(options: &Options, state: &State, now: Timestamp) -> Self {
        let Options { node, fault, store_created, .. } = *options;
        let mut this = Self {
            node,
            fault,
            started: now,
            epoch: state.vector.epochs(node).next_back().unwrap_or_default(),
            has_written: false,
            continued: Vec::new(),
            contradicted: None,
            has_begun_epoch: false,
            has_gap: false,
            stored: Arc::new(state.vector.clone()),
            accepted: state.vector.clone(),
            next: Vec::new(),
            offered: None,
            bytes: 0,
            writing: None,
            waiting: BTreeMap::new(),
            pending: map(),
            skipped: Vector::new(),
            refused: false,
            space: Space::Free,
            revocations: Vector::new(),
            is_behind: false,
            read_at: now,
            progress: if state.complete { Progress::Recorded } else { Progress::Behind },
        };
        // An epoch is the time of its beginning, in seconds.
        let is_copy = u64::from(this.epoch) < store_created.0 / 1_000_000;
        // After the clock was set back, the time no longer skips the numbers that an old copy of the disk lacks.
        let is_set_back = state.vector.items().any(|id| this.continues(id.series) && id.number > now.0);
        if this.epoch == 0 || is_copy || is_set_back && state.vector.len() < MANY_EPOCHS {
            this.begin_epoch();
        }
        this.learn_lost(&mut Turn::new(now), options.written.items());
        this
    }

    /// Begins a new epoch.
    pub fn begin_epoch(&mut self) {
        self.has_begun_epoch = true;
        if self.fault == Some(Fault::KeepEpoch) {
            self.epoch = 1;
            return;
        }
        let now = u32::try_from(self.started.0 / 1_000_000).unwrap_or(u32::MAX);
        self.epoch = now.max(self.epoch.saturating_add(1));
    }

    /// Whether this node can begin a new epoch, because its disk may lack some of its items: if it has not done so yet, and if its
    /// epochs are not too many.
    pub fn can_begin_epoch(&self) -> bool {
        self.stored.epochs(self.node).any(|epoch| epoch == self.epoch)
            && has_spare_epoch(&self.stored, self.node, self.started)
    }

    /// Whether this node continues its series even if it is not sure of its disk.
    pub fn must_continue(&self) -> bool {
        !self.has_begun_epoch && !has_spare_epoch(&self.stored, self.node, self.started)
    }

    /// Whether this node continues this series.
    pub fn continues(&self, series: Series) -> bool {
        series.node == self.node && series.epoch == self.epoch
    }

    /// Accepts a new item of this node. `None` if it is too large to be stored.
    pub fn accept(&mut self, draft: impl Into<Draft>) -> Option<Arc<Item>> {
        let draft = draft.into();
        let facts = draft.body().is_fact() && self.fault != Some(Fault::CommonNumbers);
        let series = Series { node: self.node, epoch: self.epoch, facts };
        // After a start, continues from the current time: devices may have items that the disk has lost.
        let floor = if self.fault == Some(Fault::ContinueNumbers) { 0 } else { self.started.0 };
        let last = ItemId { series, number: self.accepted.get(series) };
        let item = Item::new(ItemId { series, number: (last.number + 1).max(floor) }, draft).ok()?;
        if last.number + 1 < floor {
            self.continued.push(last);
        }
        self.has_written = true;
        self.accepted.add(item.id);
        self.bytes += item.bytes().len();
        if matches!(item.body, Body::Message(_) | Body::Recall(_)) {
            self.pending.insert(item.concerned().message, item.id);
        } else if is_revocation(&item.body) {
            self.revocations.add(item.id);
        }
        self.next.push(item.clone());
        Some(item)
    }

    /// Whether this node stores no messages at the moment.
    pub fn refuses(&self) -> bool {
        self.refused || self.space != Space::Free
    }

    /// Whether this node can store no item at all, not even a fact.
    pub fn is_blocked(&self) -> bool {
        self.refused || matches!(self.space, Space::Exhausted | Space::Unresponsive)
    }

    /// Whether a message or its recall is on its way to the disk.
    pub fn is_pending(&self, message: MessageId) -> bool {
        self.pending.contains_key(&message)
    }

    /// Bytes of this node's items that are not on disk yet.
    pub const fn pending_bytes(&self) -> usize {
        self.bytes
    }

    /// Whether this item is on disk or on its way there.
    pub fn has(&self, item: ItemId) -> bool {
        self.accepted.covers(item)
    }

    /// What is on disk or on its way there.
    pub const fn accepted(&self) -> &Vector {
        &self.accepted
    }

    /// What is on disk, on its way there or queued.
    pub fn received(&self) -> Vector {
        let mut received = self.accepted.clone();
        for item in self.waiting.values().flat_map(Queue::items) {
            received.add(item.id);
        }
        received
    }

    /// Queues what a stream has delivered: items, and a vector that covers deleted ones.
    pub fn enqueue(&mut self, from: (NodeId, Source), items: Vec<Arc<Item>>, deleted: Vector) {
        let queue = self.waiting.entry(from).or_default();
        // Others may already have arrived from another peer.
        for item in items.into_iter().filter(|item| !self.accepted.covers(item.id)) {
            if is_revocation(&item.body) {
                self.revocations.add(item.id);
            }
            queue.bytes += item.bytes().len();
            queue.received.push_back(Received::Item(item));
        }
        if !deleted.is_empty() {
            queue.received.push_back(Received::Deleted(deleted));
        }
    }

    /// Length of a stream's queue, and its size in bytes.
    pub fn queued(&self, from: (NodeId, Source)) -> (usize, usize) {
        self.waiting.get(&from).map_or((0, 0), |queue| (queue.received.len(), queue.bytes))
    }

    /// Drops what is queued of a stream that has ended.
    pub fn forget(&mut self, from: (NodeId, Source)) {
        self.waiting.remove(&from);
    }

    /// Drops all queued items that a peer has sent.
    pub fn forget_peer(&mut self, peer: NodeId) {
        self.waiting.retain(|(from, _), _| *from != peer);
    }

    /// This node has caught up with a complete node.
    pub fn complete(&mut self) {
        if self.progress == Progress::Behind {
            self.progress = Progress::CaughtUp;
        }
    }

    /// A peer has these items, or had them. Reports it if this node has lost some of them, and can no longer get them because it has
    /// continued their series. See also [`Self::learn_lost`].
    pub fn learn(&mut self, turn: &mut Turn, items: impl Iterator<Item = ItemId>) {
        let own: Vec<_> = items.filter(|item| item.series.node == self.node).collect();
        let is_skipped = |last: &ItemId| {
            own.iter().any(|item| {
                item.series == last.series && (last.number + 1..self.started.0).contains(&item.number)
            })
        };
        if self.continued.iter().any(is_skipped) {
            self.continued.clear();
            self.has_gap = true;
            turn.push(Effect::Report(Problem::SkippedOwnItems));
        }
        self.learn_lost(turn, own.into_iter());
    }

    /// These items exist, or have existed. If this node does not know one of them, it begins a new epoch, because its disk has lost
    /// the item. Items of its earlier epochs do not matter.
    ///
    /// If this node has already written something in the current epoch, the disk cannot be the reason: two processes use this node's
    /// name, or the machine was restored from a snapshot while it ran. The peer may also be wrong, so this begins at most
    /// one epoch per day.
    fn learn_lost(&mut self, turn: &mut Turn, items: impl Iterator<Item = ItemId>) {
        let is_lost = |item: &ItemId| {
            item.series.node == self.node && item.series.epoch >= self.epoch && !self.accepted.covers(*item)
        };
        let Some(last) = items.filter(is_lost).map(|item| item.series.epoch).max() else { return };
        if self.has_written {
            if self.contradicted.is_some_and(|at| turn.steady.since(at) < DAY) {
                return;
            }
            self.contradicted = Some(turn.steady);
            turn.push(Effect::Report(Problem::UnknownOwnItems));
        }
        self.epoch = last;
        self.begin_epoch();
    }

    /// Accepts queued items of peers, a limited number of each stream. Drops those that have already arrived from another peer.
    /// Without space for messages, a stream waits at the first item that is not a fact.
    fn accept_waiting(&mut self, items: &mut Vec<Arc<Item>>) {
        let space = self.space;
        let fits = |item: &Item| space == Space::Free || space == Space::Reserve && item.id.series.facts;
        for queue in self.waiting.values_mut() {
            let (mut count, mut bytes) = (0, 0);
            while let Some(received) = queue.received.pop_front() {
                match received {
                    Received::Item(item) if self.accepted.covers(item.id) => {
                        queue.bytes -= item.bytes().len();
                    }
                    Received::Item(item) if count == PER_PEER || bytes >= BYTES_PER_PEER || !fits(&item) => {
                        queue.received.push_front(Received::Item(item));
                        break;
                    }
                    Received::Item(item) => {
                        count += 1;
                        bytes += item.bytes().len();
                        queue.bytes -= item.bytes().len();
                        self.accepted.add(item.id);
                        items.push(item);
                    }
                    Received::Deleted(deleted) if self.accepted.includes(&deleted) => {}
                    Received::Deleted(deleted) => {
                        self.accepted.merge(&deleted);
                        self.skipped.merge(&deleted);
                    }
                }
            }
        }
        self.waiting.retain(|_, queue| !queue.received.is_empty());
    }

    /// Starts the next batch if the disk is idle and there is something to write. Otherwise, adds new items to the last one: the store may
    /// still wait for other nodes.
    ///
    /// * `nodes`: the nodes with which this one has been linked.
    pub fn advance(&mut self, turn: &mut Turn, nodes: &BTreeSet<NodeId>) {
        if self.writing.is_some() {
            if let Some(offered) = self.offered.filter(|offered| *offered < self.next.len()) {
                turn.push(Effect::Extend(self.next[offered..].to_vec(), turn.now));
                self.offered = Some(self.next.len());
            }
            return;
        }
        let mut items = std::mem::take(&mut self.next);
        self.accept_waiting(&mut items);
        let completed = self.progress == Progress::CaughtUp;
        if items.is_empty() && self.skipped.is_empty() && !completed && !self.is_behind {
            return;
        }
        self.is_behind = false;
        let skipped = std::mem::take(&mut self.skipped);
        let (complete, nodes) = (self.progress != Progress::Behind, nodes.clone());
        let batch = Batch { at: turn.now, items, skipped, complete, nodes };
        self.writing = Some(batch.clone());
        self.offered = Some(0);
        turn.push(Effect::Append(batch));
    }

    /// The store has returned what is new.
    pub fn appended(&mut self, turn: &mut Turn, new: &Appended) {
        self.refused = false;
        self.read_at = turn.steady;
        self.learn_lost(turn, new.items.iter().map(|item| item.id));
        self.accepted.merge(&new.state.vector);
        self.stored = Arc::new(new.state.vector.clone());
        if !self.revocations.is_empty() {
            self.revocations.retain(|item| !new.state.vector.covers(item));
        }
        let written = match self.offered.take() {
            Some(offered) if self.fault == Some(Fault::TrustExtension) => offered,
            _ => self.next.iter().take_while(|item| self.stored.covers(item.id)).count(),
        };
        self.next.drain(..written);
        if new.state.complete {
            self.progress = Progress::Recorded;
        }
        for item in new.items.iter().filter(|item| item.id.series.node == self.node) {
            if item.body == Body::Unreadable {
                // The store has replaced the item of an erased user.
                self.pending.retain(|_, id| *id != item.id);
            } else if !matches!(item.body, Body::Read(_) | Body::Amendment(_)) {
                self.pending.remove(&item.concerned().message);
            }
        }
        if new.done {
            self.writing = None;
            self.bytes = self.next.iter().map(|item| item.bytes().len()).sum();
        } else {
            self.retry(turn);
        }
        // Peers count these as stored, and send more.
        if new.others > 0 {
            self.waiting.values_mut().for_each(|queue| queue.drop_known(&self.accepted));
        }
    }

    /// Other nodes may have written to the store that this one shares with them. Reads it with the next batch.
    pub fn request_read(&mut self) {
        self.is_behind = self.fault != Some(Fault::IgnoreOthers);
    }

    /// Undoes [`Self::request_read`], because the last batch has returned the items.
    pub const fn cancel_read(&mut self) {
        self.is_behind = false;
    }

    /// Whether the store has what a complete node had.
    pub fn is_complete(&self) -> bool {
        self.progress == Progress::Recorded
    }

    /// Writes the same batch again, after the store has refused it for the moment.
    pub fn retry(&mut self, turn: &mut Turn) {
        self.offered = None;
        if let Some(batch) = &self.writing {
            turn.push(Effect::Append(batch.clone()));
        }
    }

    /// Whether all items of this node are on disk.
    pub fn is_idle(&self) -> bool {
        self.writing.is_none() && self.next.is_empty()
    }
}
