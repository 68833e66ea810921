//! All readers of a node: their lag, their end during a shutdown, and what retention keeps for them.
//!
//! An item is *due* once it is as old as the reader's delay. The reader's position is stored, so that the
//! reader continues there after a restart.
//!
//! A node has a *gap* if it has started with an old copy of its store, and lacks items that it has written
//! itself. Invariant: a stored position never passes over a gap, because the events of the missing items
//! would then never be sent (`docs/decisions/log-readers.md`).

use crate::Hub;
use hongyan_core::follow::{self, Begin, Follower, Unsaved};
use hongyan_core::{
    log::{ItemId, Vector},
    model::Timestamp,
    read::Position,
    replica::{Refused, Replica},
    store::Seq,
};
use hongyan_support::throttle::Throttle;
use parking_lot::Mutex;
use std::{
    sync::{
        Arc, Weak,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};
use tokio::{
    sync::{Notify, watch},
    time::{Instant, sleep, timeout, timeout_at},
};

/// Longest time for each of the steps 1, 2 and 4 of [`Readers::finish`].
const SHUTDOWN_STEP_TIMEOUT: Duration = Duration::from_secs(2);
/// Longest time for the steps 2 and 3 of [`Readers::finish`] together.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(10);
/// The node warns if it still cannot advance its stored positions this long after its start.
const STUCK_POSITION_WARNING_DELAY: Duration = Duration::from_secs(120);

/// The value of [`Reader::handed_out_upto`] before the first read, and while items that are due still wait.
const NOT_CAUGHT_UP: Seq = 0;

/// What a read of the log has left for later.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Remaining {
    Nothing,
    /// Items that are due already.
    Due,
    /// Only items that are not due yet.
    Delayed,
}

/// A running reader.
pub(super) struct Reader {
    pub name: Arc<str>,
    /// Tracks the position and the unfinished batches.
    pub follower: Mutex<Follower>,
    /// Signals that the position may have advanced.
    pub progress: Notify,
    /// Up to this sequence number of the log, the consumer has got all items that are due. Or
    /// [`NOT_CAUGHT_UP`].
    handed_out_upto: AtomicU64,
    /// Whether the last read has left items for later.
    has_remaining: AtomicBool,
    /// See [`ReaderStatus::gaps`].
    retention_losses: AtomicU64,
}

impl Reader {
    /// Records a read of the log. `end` was the end of the log at that time.
    pub fn record_read(&self, end: Seq, remaining: Remaining) {
        self.has_remaining.store(remaining != Remaining::Nothing, Ordering::Relaxed);
        let upto = if remaining == Remaining::Due { NOT_CAUGHT_UP } else { end };
        self.handed_out_upto.store(upto, Ordering::Release);
    }

    /// Whether the consumer has got and finished all items up to `end`.
    fn has_handled(&self, end: Seq) -> bool {
        self.handed_out_upto.load(Ordering::Acquire) >= end
            && !self.has_remaining.load(Ordering::Relaxed)
            && self.follower.lock().waiting_since().is_none()
    }

    /// Stores the reader's position. If that may pass over a gap, it stores only the starting position of a
    /// new reader, and otherwise nothing.
    pub async fn store(&self, hub: &Hub, unsaved: &Unsaved) -> Result<(), Refused> {
        let may_advance = hub.readers().check_may_advance_to(hub, &unsaved.position).await;
        let storable = if may_advance { Some(unsaved.clone()) } else { unsaved.without_progress() };
        let Some(storable) = storable else { return Ok(()) };

        hub.set(storable.facts(&self.name)).await?;
        self.follower.lock().saved(&storable.position);
        Ok(())
    }
}

/// The state of a reader, for operators.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReaderStatus {
    /// The name of the reader.
    pub name: Arc<str>,
    /// For how long the oldest unhandled item has been due.
    pub lag: Duration,
    /// How often retention has found unhandled items of this reader that are too old to keep. This has
    /// nothing to do with a gap of the node.
    pub gaps: u64,
}

/// The readers of a node.
pub struct Readers {
    /// When the state machine was started.
    started: Timestamp,
    /// The end of the log. Readers wait for it to change.
    log_end: watch::Sender<Position>,
    running: Mutex<Vec<Weak<Reader>>>,
    /// Set during a shutdown. Readers then hand out no more batches.
    closed: AtomicBool,
    /// The items that all other nodes are known to have in the same form.
    agreed: Mutex<Vector>,
    /// Whether the node knows that its store had all its own items when it started.
    started_without_gap: AtomicBool,
    warnings: Mutex<Throttle>,
    /// Signals that the node may have become ready.
    pub(crate) ready: Notify,
}

impl Readers {
    pub(crate) fn new(started: Timestamp, end: Position) -> Self {
        Self {
            started,
            log_end: watch::Sender::new(end),
            running: Mutex::default(),
            closed: AtomicBool::new(false),
            agreed: Mutex::default(),
            started_without_gap: AtomicBool::new(false),
            warnings: Mutex::default(),
            ready: Notify::new(),
        }
    }

    /// The log has grown.
    pub(crate) fn appended(&self, end: Position) {
        self.log_end.send_replace(end);
    }

    /// The start for a new reader that skips all items that the log has now.
    #[must_use]
    pub fn begin(&self) -> Begin {
        Begin { vector: self.log_end.borrow().vector.clone(), started: self.started }
    }

    /// The state of each running reader.
    #[must_use]
    pub fn status(&self) -> Vec<ReaderStatus> {
        let now = crate::now();
        let status = |reader: Arc<Reader>| {
            let lag = reader.follower.lock().waiting_since().map_or(Duration::ZERO, |since| now.since(since));
            let gaps = reader.retention_losses.load(Ordering::Relaxed);
            ReaderStatus { name: reader.name.clone(), lag, gaps }
        };
        self.all().into_iter().map(status).collect()
    }

    /// The names of the readers that have not handled all items up to `end`.
    pub(crate) fn behind(&self, end: Seq) -> Vec<Arc<str>> {
        self.all()
            .iter()
            .filter(|reader| !reader.has_handled(end))
            .map(|reader| reader.name.clone())
            .collect()
    }

    /// The names of the readers that have handled items since they last stored their position.
    #[must_use]
    pub fn unsaved(&self) -> Vec<String> {
        let readers = self.all().into_iter().filter(|reader| reader.follower.lock().unsaved().is_some());
        readers.map(|reader| reader.name.to_string()).collect()
    }

    /// Ends all readers for a shutdown, and stores their positions. Consumers that finish in time do not get
    /// an item twice.
    ///
    /// 1. The readers hand out the items that are due, and are then closed.
    /// 2. The consumers finish their batches.
    /// 3. `settle` lets the consumers end the requests that are still in progress.
    /// 4. The positions are stored. Only this step can last beyond `deadline`, the end of the drain.
    pub async fn finish(&self, hub: &Hub, deadline: Instant, settle: impl Future<Output = ()>) {
        let readers = self.all();
        let end = self.log_end.borrow().seq;
        wait_for(&readers, deadline, |reader| reader.handed_out_upto.load(Ordering::Relaxed) >= end).await;
        self.closed.store(true, Ordering::Relaxed);

        // `settle` must leave a quarter of the remaining time, which the drain needs for replication.
        let now = Instant::now();
        let settle_deadline = now + SETTLE_TIMEOUT.min(deadline.duration_since(now) * 3 / 4);
        wait_for(&readers, deadline, |reader| reader.follower.lock().waiting_since().is_none()).await;
        let _ = timeout_at(settle_deadline, settle).await;

        let store = readers.iter().map(|reader| async move {
            let unsaved = reader.follower.lock().unsaved();
            if let Some(unsaved) = unsaved {
                // If this fails, the consumer gets the last items again.
                let _ = reader.store(hub, &unsaved).await;
            }
        });
        let _ = timeout(SHUTDOWN_STEP_TIMEOUT, futures_util::future::join_all(store)).await;
    }

    /// Records that all other nodes have the same items as this one, as far as `vector` covers them.
    pub(crate) fn agree(&self, vector: Vector) {
        *self.agreed.lock() = vector;
    }

    /// Whether `position` certainly passes over no gap. Remembers if the node turns out to have started
    /// without one, and warns if that stays uncertain for long.
    ///
    /// Usually, a node that is unsure of its disk begins a new epoch, and risks no gap. The number of epochs
    /// is limited. Without a spare one, only a comparison with the other nodes rules out a gap.
    async fn check_may_advance_to(&self, hub: &Hub, position: &Vector) -> bool {
        if self.started_without_gap.load(Ordering::Relaxed) {
            return !hub.has_gap();
        }

        // Facts are numbered separately. They do not matter here, because consumers get no facts.
        let is_own = |id: &ItemId| id.series.node == hub.node() && !id.series.facts;
        let agreed = self.agreed.lock().clone();

        // The first item after the start has the time of the start as its number, and a gap would lie before
        // it. A comparison that has reached this item would therefore have found the gap.
        let has_compared_past_start = agreed.items().filter(is_own).any(|id| id.number >= self.started.0);
        let started_without_gap =
            has_compared_past_start || hub.inspect(Replica::risks_gap).await == Some(false);
        self.started_without_gap.fetch_or(started_without_gap, Ordering::Relaxed);

        // While a gap is not ruled out, the position may advance over the items that were compared.
        let is_position_compared = || position.items().filter(is_own).all(|id| agreed.covers(id));
        let may_advance = (started_without_gap || is_position_compared()) && !hub.has_gap();
        if !may_advance
            && hub.now().since(self.started) > STUCK_POSITION_WARNING_DELAY
            && self.warnings.lock().try_acquire()
        {
            tracing::warn!(
                "this node has no spare epoch, and has not compared its data with all nodes. \
                 Until then, a restart repeats its webhook events"
            );
        }
        may_advance
    }

    pub(super) fn log(&self) -> watch::Receiver<Position> {
        self.log_end.subscribe()
    }

    pub(super) fn is_closed(&self) -> bool {
        self.closed.load(Ordering::Relaxed)
    }

    pub(super) fn add(&self, name: &str, follower: Follower) -> Arc<Reader> {
        let reader = Arc::new(Reader {
            name: name.into(),
            follower: Mutex::new(follower),
            progress: Notify::new(),
            handed_out_upto: AtomicU64::new(NOT_CAUGHT_UP),
            has_remaining: AtomicBool::new(false),
            retention_losses: AtomicU64::new(0),
        });
        let mut running = self.running.lock();
        running.retain(|reader| reader.strong_count() > 0);
        running.push(Arc::downgrade(&reader));
        reader
    }

    fn all(&self) -> Vec<Arc<Reader>> {
        self.running.lock().iter().filter_map(Weak::upgrade).collect()
    }
}

/// Waits until all readers are done, but not beyond `deadline` or for longer than [`SHUTDOWN_STEP_TIMEOUT`].
async fn wait_for(readers: &[Arc<Reader>], deadline: Instant, is_done: impl Fn(&Reader) -> bool) {
    let deadline = deadline.min(Instant::now() + SHUTDOWN_STEP_TIMEOUT);
    while !readers.iter().all(|reader| is_done(reader)) && Instant::now() < deadline {
        sleep(Duration::from_millis(5)).await;
    }
}

/// Tells retention which messages to keep: returns the time of the oldest one that a reader of any node has
/// not handled, but no earlier time than `limit`. Reports the readers that lose messages because of `limit`.
///
/// If the store cannot be read, it returns [`Timestamp::ZERO`], so that all messages are kept.
pub async fn needed_since(hub: &Hub, limit: Timestamp) -> Timestamp {
    let Ok(waiting) = hub.read(follow::waiting).await else { return Timestamp::ZERO };
    for late in waiting.iter().filter(|waiting| waiting.since < limit) {
        hub.metrics().reader_gaps.inc();
        for reader in hub.readers().all().iter().filter(|reader| reader.name == late.name) {
            reader.retention_losses.fetch_add(1, Ordering::Relaxed);
        }
        tracing::error!(
            reader = &*late.name,
            from_ms = late.since.millis(),
            until_ms = limit.millis(),
            "retention deletes messages whose events were not sent. \
             Repair the receiver, or raise retention.unsent"
        );
    }

    let oldest_needed = waiting.iter().map(|waiting| waiting.since).fold(hub.now(), Timestamp::min);
    oldest_needed.max(limit)
}
