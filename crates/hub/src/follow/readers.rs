//! All readers of a node: their lag, their end during a shutdown, and what retention keeps for them.

use crate::Hub;
use hongyan_core::follow::{self, Begin, Follower, Unsaved};
use hongyan_core::{model::Timestamp, read::Position, replica::Refused, store::Seq};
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
    time::{Instant, sleep, timeout},
};

/// During a shutdown, readers continue for at most this time. Consumers then have the same time for their last batches.
const LAST_WORK: Duration = Duration::from_secs(2);

/// A running reader.
pub(super) struct Reader {
    pub name: Arc<str>,
    pub follower: Mutex<Follower>,
    /// Signals that the position may have advanced.
    pub progress: Notify,
    /// Up to this position of the log, all items that are due were handed out.
    read: AtomicU64,
    gaps: AtomicU64,
}

impl Reader {
    /// `None`: more items are due.
    pub fn set_read(&self, seq: Option<Seq>) {
        self.read.store(seq.unwrap_or_default(), Ordering::Relaxed);
    }

    /// Stores a position.
    pub async fn store(&self, hub: &Hub, unsaved: &Unsaved) -> Result<(), Refused> {
        hub.set(unsaved.facts(&self.name)).await?;
        self.follower.lock().saved(&unsaved.position);
        Ok(())
    }
}

/// The state of a reader, for operators.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReaderStatus {
    /// Its name.
    pub name: Arc<str>,
    /// For how long the oldest unhandled item has been due.
    pub lag: Duration,
    /// How often retention has deleted unhandled items.
    pub gaps: u64,
}

/// The readers of a node.
pub struct Readers {
    /// When the state machine was started.
    started: Timestamp,
    /// The end of the log.
    log: watch::Sender<Position>,
    running: Mutex<Vec<Weak<Reader>>>,
    closed: AtomicBool,
    /// Signals that the node may have become ready.
    pub(crate) ready: Notify,
}

impl Readers {
    pub(crate) fn new(started: Timestamp, end: Position) -> Self {
        Self {
            started,
            log: watch::Sender::new(end),
            running: Mutex::default(),
            closed: AtomicBool::new(false),
            ready: Notify::new(),
        }
    }

    /// The log has grown.
    pub(crate) fn appended(&self, end: Position) {
        self.log.send_replace(end);
    }

    /// The present, as the start of a new reader.
    #[must_use]
    pub fn begin(&self) -> Begin {
        Begin { vector: self.log.borrow().vector.clone(), started: self.started }
    }

    /// The state of each running reader.
    #[must_use]
    pub fn status(&self) -> Vec<ReaderStatus> {
        let now = crate::now();
        let status = |reader: Arc<Reader>| {
            let lag = reader.follower.lock().waiting_since().map_or(0, |since| now.since(since));
            let gaps = reader.gaps.load(Ordering::Relaxed);
            ReaderStatus { name: reader.name.clone(), lag: Duration::from_micros(lag), gaps }
        };
        self.all().into_iter().map(status).collect()
    }

    /// Ends all readers for a shutdown, and stores their positions. Consumers that finish in time do not get an item twice.
    pub async fn finish(&self, hub: &Hub, deadline: Instant) {
        let (readers, end) = (self.all(), self.log.borrow().seq);
        wait_for(&readers, deadline, |reader| reader.read.load(Ordering::Relaxed) >= end).await;
        self.closed.store(true, Ordering::Relaxed);
        wait_for(&readers, deadline, |reader| reader.follower.lock().waiting_since().is_none()).await;
        let store = readers.iter().map(|reader| async move {
            let unsaved = reader.follower.lock().unsaved();
            if let Some(unsaved) = unsaved {
                // Otherwise, the last items are handled again.
                let _ = reader.store(hub, &unsaved).await;
            }
        });
        let _ = timeout(LAST_WORK, futures_util::future::join_all(store)).await;
    }

    pub(super) fn log(&self) -> watch::Receiver<Position> {
        self.log.subscribe()
    }

    pub(super) fn is_closed(&self) -> bool {
        self.closed.load(Ordering::Relaxed)
    }

    pub(super) fn add(&self, name: &str, follower: Follower) -> Arc<Reader> {
        let reader = Arc::new(Reader {
            name: name.into(),
            follower: Mutex::new(follower),
            progress: Notify::new(),
            read: AtomicU64::new(0),
            gaps: AtomicU64::new(0),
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

async fn wait_for(readers: &[Arc<Reader>], deadline: Instant, is_done: impl Fn(&Reader) -> bool) {
    let deadline = deadline.min(Instant::now() + LAST_WORK);
    while !readers.iter().all(|reader| is_done(reader)) && Instant::now() < deadline {
        sleep(Duration::from_millis(5)).await;
    }
}

/// The time from which on the readers of all nodes need the messages, but at least `limit`. Reports the readers that need older ones.
pub async fn needed_since(hub: &Hub, limit: Timestamp) -> Timestamp {
    let Ok(waiting) = hub.read(follow::waiting).await else { return Timestamp::ZERO };
    for late in waiting.iter().filter(|waiting| waiting.since < limit) {
        hub.metrics().reader_gaps.inc();
        for reader in hub.readers().all().iter().filter(|reader| reader.name == late.name) {
            reader.gaps.fetch_add(1, Ordering::Relaxed);
        }
        tracing::error!(
            reader = &*late.name,
            from_ms = late.since.millis(),
            until_ms = limit.millis(),
            "retention deletes messages whose events were not sent. Repair the receiver, or raise retention.unsent"
        );
    }
    waiting.iter().map(|waiting| waiting.since).fold(hub.now(), Timestamp::min).max(limit)
}
