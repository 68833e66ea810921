//! Durable readers of the log, for webhooks and push notifications.
//!
//! Each node reads the items that it has authored, and hands them in batches to a *consumer*, such as the
//! sender of webhook events. The reader's *position* is a version vector that covers the handled items.
//! Positions are replicated as facts, so they survive the loss of a disk. If an author is gone for 30 s,
//! another node, its *successor*, continues from the author's position.
//!
//! The caller of a [`Follower`] repeats these steps: run the read from [`Follower::scan`], pass its result to
//! [`Follower::take`], hand the batch to the consumer, call [`Follower::finish`], and store what
//! [`Follower::due`] returns.
//!
//! Invariants: a position covers an item only after the item was handled, or if the item is older than the
//! reader. The items of a series are handed out in order. Readers handle no facts, not even those that store
//! positions, so an idle reader writes nothing.

mod positions;
mod scan;
mod schedule;
mod shares;
mod takeover;
mod turns;
mod window;

pub use positions::{Positions, Progress, Unsaved, Waiting, position_key, progress, waiting};
pub use scan::{Page, Scan};
pub use schedule::{Attempt, Ended, Schedule};
pub use shares::Shares;
pub use takeover::successor;
pub use window::DEFAULT_CONCURRENCY;

use crate::{
    log::{Item, ItemId, Vector},
    model::{NodeId, Timestamp},
    read::View,
    replica::Fault,
    store::{Result, Seq},
};
use std::{collections::VecDeque, sync::Arc, time::Duration};
use takeover::Takeover;

/// Shortest time between two writes of a position.
const SAVE_EVERY: Duration = Duration::from_secs(2);
/// Shortest time between two writes until the first position of a reader is stored.
const FIRST_SAVE_EVERY: Duration = Duration::from_millis(250);
/// Maximum number of reads in [`Begin::at`]. A few are enough, unless the node has copied a long backlog from
/// its peers.
const MAX_READS: usize = 64;

/// Whether a reader on `node` handles an item as its own: the node is its author, and it is not a fact.
fn is_for_reader_on(node: NodeId, item: ItemId) -> bool {
    item.series.node == node && !item.series.facts
}

/// Where a new reader begins.
#[derive(Clone, Debug, Default)]
pub struct Begin {
    /// The end of the log when the reader was switched on.
    pub vector: Arc<Vector>,
    /// When the process started. A node numbers its items from this time in microseconds, so items with lower
    /// numbers are older, even if the node has got them back from others since.
    pub started: Timestamp,
}

impl Begin {
    /// Finds the position of a reader on `node` that was enabled at the time `since`. Returns `None` if the
    /// search would have to read too many items of other nodes.
    pub fn at(view: View<'_>, node: NodeId, since: Timestamp) -> Result<Option<Self>> {
        // A checkpoint is the version vector and the time at some place in the log. Read on from the last one
        // before `since`, up to the node's first item that is not older.
        let checkpoint = view.last_checkpoint(|checkpoint| checkpoint.at < since)?;
        let mut after = checkpoint.seq;
        let mut vector = checkpoint.vector;
        let begin = |vector| Ok(Some(Self { vector: Arc::new(vector), started: Timestamp::ZERO }));
        for _ in 0..MAX_READS {
            let (items, is_last) = scan::read(view, after)?;
            for (seq, item) in items {
                if is_for_reader_on(node, item.id) && item.at() >= since {
                    return begin(vector);
                }
                vector.add(item.id);
                after = seq;
            }
            if is_last {
                return begin(Vector::clone(&view.end.vector));
            }
        }
        Ok(None)
    }

    /// Covers the items of `node` that are older than the reader, in a log that ends at `end`.
    fn first_position(&self, node: NodeId, end: &Vector) -> Vector {
        let mut first = Vector::new();
        for id in end.items().filter(|id| is_for_reader_on(node, *id)) {
            let last_old = self.vector.get(id.series).max(self.started.0.saturating_sub(1));
            first.add(ItemId { number: id.number.min(last_old), ..id });
        }
        first
    }
}

/// Identifies a batch, see [`Follower::finish`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BatchId(u64);

/// A batch that the consumer has not finished.
#[derive(Debug)]
struct OpenBatch {
    id: BatchId,
    /// When its first item was accepted.
    oldest: Timestamp,
    /// The position once this batch and the earlier ones are finished.
    upto: Vector,
}

/// The state of a reader on one node.
#[derive(Debug)]
pub struct Follower {
    node: NodeId,
    /// An item is handed out only when it is at least this old.
    delay: Duration,
    /// Covers the items that were handed out, or that other nodes have handled.
    handed: Vector,
    /// Covers the items that were handled.
    position: Vector,
    /// The place in this node's log after which the next scan reads. `None`: the scan has to search for it.
    after: Option<Seq>,
    /// The unfinished batches, oldest first.
    open: VecDeque<OpenBatch>,
    /// The number of batches so far, which is the id of the next one.
    batches: u64,
    /// Which authors are gone, and which of their items this node has adopted.
    takeover: Takeover,
    /// The first position of a new reader, until it is stored.
    first: Option<Vector>,
    /// Whether there is progress that is not stored.
    is_dirty: bool,
    /// The earliest time of the next write, by the monotonic clock that the parameters `steady` come from.
    next_save: Timestamp,
    /// A deliberate bug for the simulator. `None` outside tests.
    fault: Option<Fault>,
}

impl Follower {
    /// Continues from the stored positions. If this node has none, the reader is new and starts at `begin`.
    ///
    /// Read `positions` after the node has become ready.
    #[must_use]
    pub fn new(node: NodeId, delay: Duration, positions: &Positions, begin: &Begin) -> Self {
        let is_new = !positions.running.contains(&node);
        let first = is_new.then(|| begin.first_position(node, &positions.end));
        let mut position = first.clone().unwrap_or_default();
        position.merge(&positions.handled);
        Self {
            node,
            delay,
            handed: position.clone(),
            position,
            after: None,
            open: VecDeque::new(),
            batches: 0,
            takeover: Takeover::default(),
            is_dirty: first.is_some(),
            first,
            next_save: Timestamp::ZERO,
            fault: None,
        }
    }

    /// Changes the age at which items are handed out.
    pub const fn set_delay(&mut self, delay: Duration) {
        self.delay = delay;
    }

    /// Test only: plants a deliberate bug that the simulator must detect.
    #[cfg(test)]
    pub(crate) const fn plant(&mut self, fault: Option<Fault>) {
        self.fault = fault;
    }

    /// Notes which nodes [can work](crate::replica::Replica::workers) and where the log ends. Call it about
    /// once a second. Returns whether an author is gone and may have left work: the caller then reads the
    /// positions and calls [`Self::take_over`].
    pub fn observe(&mut self, steady: Timestamp, workers: &[NodeId], end: &Vector) -> bool {
        self.takeover.observe(steady, self.node, workers, end, &self.handed)
            && self.fault != Some(Fault::NoSuccessor)
    }

    /// Adopts the unhandled items of those absent authors whose successor this node is.
    pub fn take_over(&mut self, positions: &Positions) {
        self.handed.merge(&positions.handled);
        self.position.merge(&positions.handled);
        // Newly adopted items can lie before the place that the scans have reached.
        if self.takeover.adopt(self.node, positions) {
            self.after = None;
        }
    }

    /// The next read. Pass its result to [`Self::take`] before any call of [`Self::take_over`].
    #[must_use]
    pub fn scan(&self, now: Timestamp) -> Scan {
        Scan {
            node: self.node,
            adopted: self.takeover.adopted().clone(),
            handed: self.handed.clone(),
            after: self.after,
            now,
            delay: self.delay,
        }
    }

    /// Takes the result of a scan. Returns a batch for the consumer, if there are new items.
    pub fn take(&mut self, page: Page) -> Option<(BatchId, Vec<Arc<Item>>)> {
        self.after = Some(page.upto);
        if self.handed.includes(&page.covered) {
            return None;
        }
        self.handed.merge(&page.covered);

        let id = BatchId(self.batches);
        self.batches += 1;
        let oldest = page.items.first().map_or_default(|item| item.at());
        self.open.push_back(OpenBatch { id, oldest, upto: self.handed.clone() });

        // A page without items still moves the position.
        if page.items.is_empty() {
            self.finish(id);
            return None;
        }
        if self.fault == Some(Fault::EagerPosition) {
            self.finish(id);
        }
        Some((id, page.items))
    }

    /// The consumer has handled a batch. Batches can finish in any order.
    pub fn finish(&mut self, id: BatchId) {
        let Ok(at) = self.open.binary_search_by_key(&id.0, |open| open.id.0) else { return };
        let Some(finished) = self.open.remove(at) else { return };
        if let Some(earlier) = at.checked_sub(1) {
            // The position waits for the earlier batch, which now covers this one too.
            self.open[earlier].upto = finished.upto;
        } else {
            self.position.merge(&finished.upto);
            self.is_dirty = true;
        }
    }

    /// Since when the oldest unfinished batch has waited: the time of its first item, plus the delay.
    #[must_use]
    pub fn waiting_since(&self) -> Option<Timestamp> {
        self.open.front().map(|open| open.oldest.plus(self.delay))
    }

    /// What has to be stored, if there was progress.
    #[must_use]
    pub fn unsaved(&self) -> Option<Unsaved> {
        let unsaved =
            || Unsaved { node: self.node, position: self.position.clone(), first: self.first.clone() };
        self.is_dirty.then(unsaved)
    }

    /// The position to store now: like [`Self::unsaved`], but at most every two seconds, or every 250 ms
    /// until the first position is stored. After a failed write, a later call returns the position again.
    pub fn due(&mut self, steady: Timestamp) -> Option<Unsaved> {
        if steady < self.next_save {
            return None;
        }
        let unsaved = self.unsaved()?;
        self.next_save = steady.plus(if self.first.is_some() { FIRST_SAVE_EVERY } else { SAVE_EVERY });
        Some(unsaved)
    }

    /// Records that `position` is on disk. Progress that was made during the write remains to be stored.
    pub fn saved(&mut self, position: &Vector) {
        self.first = None;
        self.is_dirty &= *position != self.position;
    }
}
