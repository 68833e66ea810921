//! Numbers new items and appends them to the log, one batch at a time.
//!
//! A *stream* carries items from a peer to this node.
//!
//! While the disk writes a batch, new items collect for the next one. A batch begins with the items of this
//! node, followed by a limited number from each peer, so that a peer's backlog does not delay this node's
//! users.
//!
//! A batch leaves as [`Effect::Append`] for the store, and `store::index` decides which rows it adds. The
//! result returns as [`Input::Appended`](super::Input::Appended).
//!
//! An item of a peer is first *queued* with its stream. It is *accepted* when it is put into a batch,
//! and *stored* when the batch is on disk. An item of this node is accepted at once. A store that several
//! nodes share may have to wait before it writes, so new items are *offered* to it as an extension of the
//! current batch.
//!
//! A node begins a new epoch if its disk may have lost items, see [`epochs`]. Numbers only grow, but they
//! skip: after a start, they continue from the time in microseconds.
//!
//! Invariants: one batch is written at a time; the items of a series are appended in the order of their
//! numbers.

mod epochs;

#[cfg(test)]
pub(crate) use epochs::has_spare_epoch;

use super::{Effect, Fault, Options, Source, Turn, revocations::is_revocation};
use crate::{
    hash::{Map, map},
    log::{Body, Draft, Item, ItemId, Series, Vector},
    model::{MessageId, NodeId, Timestamp, UserId},
    store::{Appended, Batch, Space, State},
};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::Arc,
};

/// Maximum number of items per stream from a peer in a batch. Messages of this node's users wait until a
/// batch is written.
const PER_PEER: usize = crate::small_in_tests(256, 4);
/// A batch takes no further items from a stream once it has this many bytes of it.
const BYTES_PER_PEER: usize = 1 << 20;
/// While the node has no users yet, both limits are this many times as high. A batch then has half of a stream's
/// window, and the peer sends the other half while it is written.
const COPY_FACTOR: usize = crate::small_in_tests(16, 2);

/// The items that are on their way to the disk, and the vectors that describe the disk.
#[derive(Debug)]
pub(super) struct Writer {
    pub node: NodeId,
    /// Test only: a deliberate bug that the simulator must detect.
    fault: Option<Fault>,
    /// When this node was started.
    pub started: Timestamp,
    /// The epoch of this node's next items.
    epoch: u32,
    /// Whether this node has accepted items since its start.
    has_written: bool,
    /// For each series that this process has continued, the last item from before the start. The numbers from
    /// there to [`Self::started`] were skipped. If a peer has one of them, this disk is an old copy.
    continued: Vec<ItemId>,
    /// When a peer last had items in this node's name that this process should have written, but did not.
    contradicted: Option<Timestamp>,
    /// Whether this process has begun an epoch.
    has_begun_epoch: bool,
    /// Whether the store lacks items of this node although its vector covers them, see
    /// [`Input::Gap`](super::Input::Gap).
    pub has_gap: bool,
    /// Whether the node is suspended because of its clock.
    pub doubts_clock: bool,
    /// Whether the timestamps of the node are in the future.
    pub has_future_timestamps: bool,
    /// See [`State::latest`].
    pub latest: Timestamp,
    /// What is on disk.
    pub stored: Arc<Vector>,
    /// What is on disk or on its way there.
    accepted: Vector,
    /// The items of this node that wait for the next batch.
    next: Vec<Arc<Item>>,
    /// Number of items in `next` that were passed to [`Effect::Extend`]. They stay in `next` until the
    /// store's vector covers them. `None` while no batch is being written, and during retries, which do not
    /// extend the batch.
    offered: Option<usize>,
    /// Encoded items of this node that are not on disk yet, in bytes.
    bytes: usize,
    /// The batch that the disk is writing.
    writing: Option<Batch>,
    /// The queue of each stream from a peer.
    waiting: BTreeMap<(NodeId, Source), Queue>,
    /// Messages whose send or recall this node has accepted and not yet stored.
    pending: Map<MessageId, ItemId>,
    /// Covers the items that peers have reported as deleted since the last batch. The next batch records them
    /// as stored.
    skipped: Vector,
    /// The store refuses writes at the moment.
    pub refused: bool,
    /// The space that the store has left.
    pub space: Space,
    /// Covers the revocations, such as bans, that this node has accepted or received, and not stored.
    pub revocations: Vector,
    /// See [`Input::MissedRecall`](super::Input::MissedRecall).
    pub misses_recall: bool,
    /// Whether to start a batch even without items, see [`Self::request_read`].
    must_read: bool,
    /// When the store last returned the result of a batch, in steady time.
    pub read_at: Timestamp,
    progress: Progress,
}

/// Whether this node has caught up with a node that is itself complete.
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
    /// Drops what other nodes have written to a shared store by now, up to the first item that is still new.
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

impl Writer {
    /// `now` is the time of the start.
    pub fn new(options: &Options, state: &State, now: Timestamp) -> Self {
        let Options { node, fault, .. } = *options;
        let mut writer = Self {
            node,
            fault,
            started: now,
            epoch: state.vector.epochs(node).next_back().unwrap_or_default(),
            has_written: false,
            continued: Vec::new(),
            contradicted: None,
            has_begun_epoch: false,
            has_gap: false,
            doubts_clock: false,
            has_future_timestamps: false,
            latest: state.latest,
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
            misses_recall: false,
            must_read: false,
            read_at: now,
            progress: if state.complete { Progress::Recorded } else { Progress::Behind },
        };

        writer.choose_first_epoch(options, state);
        writer
    }

    /// Accepts a new item of this node. `None` if it is too large to be stored.
    pub fn accept(&mut self, draft: impl Into<Draft>) -> Option<Arc<Item>> {
        let draft = draft.into();
        let facts = draft.body().is_fact() && self.fault != Some(Fault::CommonNumbers);
        let series = Series { node: self.node, epoch: self.epoch, facts };

        // After a start, numbers continue from the time of the start in microseconds. Devices may have items
        // that the disk has lost, and their numbers must not be used again.
        let floor = if self.fault == Some(Fault::ContinueNumbers) { 0 } else { self.started.0 };
        let last = ItemId { series, number: self.accepted.get(series) };
        let number = (last.number + 1).max(floor);
        let item = Item::new(ItemId { series, number }, draft).ok()?;

        let skips_numbers = last.number + 1 < floor;
        if skips_numbers {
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

    /// Whether a user's amendment of a message, such as an edit or a reaction, is on its way to the disk.
    pub fn is_amending(&self, user: UserId, message: MessageId) -> bool {
        let mut items = self.writing.iter().flat_map(|batch| &batch.items).chain(&self.next);
        items.any(|item| {
            let concerned = item.concerned();
            concerned.message == message && concerned.user == user && item.amendment().is_some()
        })
    }

    /// Whether an amendment of this message, by any user, is on its way to the disk.
    pub fn is_amended(&self, message: MessageId) -> bool {
        let mut items = self.writing.iter().flat_map(|batch| &batch.items).chain(&self.next);
        items.any(|item| item.concerned().message == message && item.amendment().is_some())
    }

    /// The items of this node that wait for the next batch.
    #[cfg(test)]
    pub fn next_items(&self) -> &[Arc<Item>] {
        &self.next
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

        // Skip the items that have already arrived from another peer.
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

    /// Accepts queued items of peers, a limited number of each stream. Drops those that have already arrived
    /// from another peer. Without space for messages, a stream waits at the first item that is not a fact.
    fn accept_waiting(&mut self, items: &mut Vec<Arc<Item>>, has_users: bool) {
        let factor = if has_users { 1 } else { COPY_FACTOR };
        let is_full = |count, bytes| count == factor * PER_PEER || bytes >= factor * BYTES_PER_PEER;
        let space = self.space;
        let fits = |item: &Item| space == Space::Free || space == Space::Reserve && item.id.series.facts;
        for queue in self.waiting.values_mut() {
            let mut count = 0;
            let mut bytes = 0;
            while let Some(received) = queue.received.pop_front() {
                match received {
                    Received::Item(item) if self.accepted.covers(item.id) => {
                        queue.bytes -= item.bytes().len();
                    }
                    Received::Item(item) if is_full(count, bytes) || !fits(&item) => {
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

    /// Starts the next batch if the disk is idle and there is something to write. While a batch is being
    /// written, offers new items as an extension of it, because a shared store may still be waiting for other
    /// nodes.
    ///
    /// * `last_timestamp`: the latest timestamp of the node's clock. The store has to remember it.
    /// * `nodes`: the nodes with which this one has been linked.
    /// * `has_users`: whether the node has caught up after its start.
    pub fn advance(
        &mut self,
        turn: &mut Turn,
        last_timestamp: Timestamp,
        nodes: &BTreeSet<NodeId>,
        has_users: bool,
    ) {
        // The store dates positions of the log (checkpoints) with `at`, and these times never fall. So if the
        // node's time and the system clock disagree, the earlier one is safe.
        let at = turn.now.min(turn.system);
        // The horizon is the time up to which this node's clock follows timestamps, even in the future.
        let horizon =
            if self.fault == Some(Fault::ForgetFuture) { at } else { turn.horizon.max(last_timestamp) };
        if self.writing.is_some() {
            self.extend_batch(turn, at, horizon);
            return;
        }

        let mut items = std::mem::take(&mut self.next);
        self.accept_waiting(&mut items, has_users);
        let has_caught_up = self.progress == Progress::CaughtUp;
        let has_work = !items.is_empty() || !self.skipped.is_empty() || has_caught_up || self.must_read;
        if !has_work {
            return;
        }

        let batch = Batch {
            at,
            horizon,
            items,
            skipped: std::mem::take(&mut self.skipped),
            complete: self.progress != Progress::Behind,
            nodes: nodes.clone(),
        };
        self.must_read = false;
        self.writing = Some(batch.clone());
        self.offered = Some(0);
        turn.push(Effect::Append(batch));
    }

    /// Offers the store the items that were accepted since it got the current batch, or the last offer.
    fn extend_batch(&mut self, turn: &mut Turn, at: Timestamp, horizon: Timestamp) {
        if let Some(offered) = self.offered
            && offered < self.next.len()
        {
            let items = self.next[offered..].to_vec();
            turn.push(Effect::Extend(Batch { at, horizon, items, ..Batch::default() }));
            self.offered = Some(self.next.len());
        }
    }

    /// Takes the result of a batch: the items that are new in the store. With a shared store, they include
    /// those of other nodes.
    pub fn appended(&mut self, turn: &mut Turn, new: &Appended) {
        self.refused = false;
        self.read_at = turn.steady;

        // A shared store can return items in this node's name that this process has not accepted. That can
        // begin a new epoch. The check needs `accepted` from before the merge.
        self.learn_lost(turn, new.items.iter().map(|item| item.id));
        self.accepted.merge(&new.state.vector);
        self.stored = Arc::new(new.state.vector.clone());
        self.latest = new.state.latest;
        if !self.revocations.is_empty() {
            self.revocations.retain(|item| !new.state.vector.covers(item));
        }
        if new.state.complete {
            self.progress = Progress::Recorded;
        }

        // The store may have taken some of the items that were offered to it.
        let written = match self.offered.take() {
            Some(offered) if self.fault == Some(Fault::TrustExtension) => offered,
            _ => self.next.iter().take_while(|item| self.stored.covers(item.id)).count(),
        };
        self.next.drain(..written);
        self.release_pending(&new.items);

        if new.done {
            self.writing = None;
            self.bytes = self.next.iter().map(|item| item.bytes().len()).sum();
        } else {
            self.retry(turn);
        }

        // Other nodes have written items to the shared store. Drop them from the queues: peers count them as
        // stored and send more, so the queues would exceed their limit.
        if new.others > 0 {
            for queue in self.waiting.values_mut() {
                queue.drop_known(&self.accepted);
            }
        }
    }

    /// Removes the messages and recalls among `stored` from those that are on their way to the disk.
    fn release_pending(&mut self, stored: &[Arc<Item>]) {
        for item in stored.iter().filter(|item| item.id.series.node == self.node) {
            if item.body == Body::Unreadable {
                // The store has replaced the item of an erased user with a placeholder, which lacks the id of
                // the message.
                self.pending.retain(|_, id| *id != item.id);
            } else if !matches!(item.body, Body::Read(_) | Body::Amendment(_)) {
                self.pending.remove(&item.concerned().message);
            }
        }
    }

    /// Other nodes may have written to the store that this one shares with them. The result of a batch
    /// includes their items, so this requests a batch, even an empty one.
    pub fn request_read(&mut self) {
        self.must_read = self.fault != Some(Fault::IgnoreOthers);
    }

    /// Undoes [`Self::request_read`], because the last batch has returned the items.
    pub const fn cancel_read(&mut self) {
        self.must_read = false;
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
