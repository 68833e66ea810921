//! The store thread. It writes one batch at a time, with one fsync each. Meanwhile, the state machine collects the next batch.

use crate::metrics::Metrics;
use bytes::Bytes;
use hongyan_core::{
    log::Item,
    model::Timestamp,
    store::{Appended, Batch, Space, Store, StoreError},
};
use parking_lot::Mutex;
use std::{
    panic::AssertUnwindSafe,
    sync::{Arc, mpsc},
    thread::JoinHandle,
    time::{Duration, Instant},
};
use tokio::sync::Notify;

/// Minimum time between two appends while other nodes write to the same store. Fewer, larger transactions reduce the CPU
/// load of the database.
const INTERVAL: Duration = Duration::from_millis(5);

/// The result of the last batch.
#[derive(Default)]
struct Outcome {
    result: Mutex<Option<Result<Appended, StoreError>>>,
    done: Notify,
}

/// The handle of the store thread. Dropping it waits for the batch that is being written.
pub(super) struct Appender {
    store: Arc<dyn Store>,
    /// The next batch, until the store begins to write it.
    batch: Arc<Mutex<Option<Batch>>>,
    /// Reports a new batch.
    start: Option<mpsc::Sender<()>>,
    outcome: Arc<Outcome>,
    thread: Option<JoinHandle<()>>,
}

impl Appender {
    pub fn start(store: Arc<dyn Store>, metrics: Arc<Metrics>) -> std::io::Result<Self> {
        let (start, starts) = mpsc::channel();
        let (batch, outcome) = (Arc::<Mutex<Option<Batch>>>::default(), Arc::new(Outcome::default()));
        let (next, theirs, handle) = (batch.clone(), outcome.clone(), store.clone());
        let thread = std::thread::Builder::new().name("store".into()).spawn(move || {
            let mut earliest = Instant::now();
            while starts.recv().is_ok() {
                std::thread::sleep(earliest.saturating_duration_since(Instant::now()));
                let started = Instant::now();
                let mut count = 0;
                let write = || {
                    let is_empty = next.lock().as_ref().is_none_or(|batch| batch.items.is_empty());
                    let begun = if is_empty { Ok(()) } else { store.begin() };
                    // Items that arrive from now on are for the next batch.
                    let batch = next.lock().take().unwrap_or_default();
                    count = batch.items.len();
                    begun.and_then(|()| store.append(&batch))
                };
                // After a panic, nobody knows what was written, as after other fatal errors.
                let result = std::panic::catch_unwind(AssertUnwindSafe(write))
                    .unwrap_or_else(|_| Err(StoreError::Failed("the store panicked, see the log".into())));
                match &result {
                    Ok(new) => {
                        if new.others > 0 && new.done {
                            earliest = started + INTERVAL;
                        }
                        metrics.store_write_items.observe(count as u64);
                        metrics.store_write_duration.observe_time(started.elapsed());
                    }
                    Err(_) => metrics.store_write_errors.inc(),
                }
                *theirs.result.lock() = Some(result);
                theirs.done.notify_one();
            }
        })?;
        Ok(Self { store: handle, batch, start: Some(start), outcome, thread: Some(thread) })
    }

    /// Starts to write a batch. The previous one must be finished.
    pub fn append(&self, batch: Batch) {
        *self.batch.lock() = Some(batch);
        if let Some(start) = &self.start {
            // The thread ends only when this sender is dropped.
            let _ = start.send(());
        }
    }

    /// Adds items to the last batch, unless the store has begun to write it.
    pub fn extend(&self, items: Vec<Arc<Item>>, now: Timestamp) {
        if let Some(batch) = &mut *self.batch.lock() {
            batch.extend(items, now);
        }
    }

    /// See [`Store::cache`].
    pub fn cache(&self, commit: Bytes) {
        self.store.cache(commit);
    }

    /// See [`Store::space`].
    pub fn space(&self) -> Space {
        self.store.space()
    }

    /// Waits until a batch is finished.
    pub async fn done(&self) {
        self.outcome.done.notified().await;
    }

    /// Takes the result of the last batch. `None` if it is not finished, or the result has already been taken.
    pub fn result(&self) -> Option<Result<Appended, StoreError>> {
        self.outcome.result.lock().take()
    }
}

impl Drop for Appender {
    fn drop(&mut self) {
        self.start = None;
        if let Some(thread) = self.thread.take() {
            // It catches panics, so there is no error.
            let _ = thread.join();
        }
    }
}
