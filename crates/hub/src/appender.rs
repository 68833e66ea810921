//! The store thread. It writes one batch at a time, with one fsync each. Meanwhile, the state machine
//! collects the next batch.
//!
//! The driver leaves a batch with [`Appender::append`], and collects the outcome with [`Appender::result`] in
//! a later round of its loop.
//!
//! Invariant: a batch can grow until the store begins to write it, and not afterwards.

use crate::metrics::Metrics;
use bytes::Bytes;
use hongyan_core::store::{Appended, Batch, Space, Store, StoreError};
use parking_lot::Mutex;
use std::{
    panic::AssertUnwindSafe,
    sync::{Arc, mpsc},
    thread::JoinHandle,
    time::{Duration, Instant},
};
use tokio::sync::Notify;

/// Minimum time between two appends while other nodes write to the same store. Fewer, larger transactions
/// reduce the CPU load of the database.
const SHARED_STORE_INTERVAL: Duration = Duration::from_millis(5);

/// What the driver and the store thread share. Unrelated to a *shared store*, which is a database that
/// several nodes write to.
struct Shared {
    store: Arc<dyn Store>,
    /// The next batch, until the store begins to write it.
    batch: Mutex<Option<Batch>>,
    /// The result of the last batch, until the driver takes it.
    result: Mutex<Option<Result<Appended, StoreError>>>,
    /// Reports a new result.
    done: Notify,
}

/// The handle of the store thread. Dropping it waits for the batch that is being written.
pub(super) struct Appender {
    shared: Arc<Shared>,
    /// Reports a new batch. `None` only while the handle is dropped, which ends the thread.
    start: Option<mpsc::Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Shared {
    /// The store thread: writes a batch for each signal, until the sender of the signals is dropped.
    fn run(&self, starts: &mpsc::Receiver<()>, metrics: &Metrics) {
        let mut earliest = Instant::now();
        while starts.recv().is_ok() {
            std::thread::sleep(earliest.saturating_duration_since(Instant::now()));

            let started = Instant::now();
            let mut count = 0;
            // A panic counts as a fatal error, because nobody knows what was written.
            let result = std::panic::catch_unwind(AssertUnwindSafe(|| self.write(&mut count)))
                .unwrap_or_else(|_| Err(StoreError::Failed("the store panicked, see the log".into())));

            match &result {
                Ok(new) => {
                    // Other nodes are writing too. An unfinished append continues without a pause.
                    if new.others > 0 && new.done {
                        earliest = started + SHARED_STORE_INTERVAL;
                    }
                    metrics.store_write_items.observe(count as f64);
                    metrics.store_write_duration.observe(started.elapsed().as_secs_f64());
                }
                Err(_) => metrics.store_write_errors.inc(),
            }

            *self.result.lock() = Some(result);
            self.done.notify_one();
        }
    }

    /// Writes the next batch, and sets `count` to the number of its items.
    fn write(&self, count: &mut usize) -> Result<Appended, StoreError> {
        // `begin` waits for the write lock of a shared store. Meanwhile, the batch can still grow. A batch
        // without items skips this optional step.
        let is_empty = self.batch.lock().as_ref().is_none_or(|batch| batch.items.is_empty());
        let begun = if is_empty { Ok(()) } else { self.store.begin() };

        // Items that arrive from now on are for the next batch. The batch is taken even if `begin` has
        // failed: for a retry, the state machine passes it again.
        let batch = self.batch.lock().take().unwrap_or_default();
        *count = batch.items.len();
        begun?;
        self.store.append(&batch)
    }
}

impl Appender {
    /// Starts the store thread.
    pub fn start(store: Arc<dyn Store>, metrics: Arc<Metrics>) -> std::io::Result<Self> {
        let shared = Arc::new(Shared {
            store,
            batch: Mutex::default(),
            result: Mutex::default(),
            done: Notify::new(),
        });
        let (start, starts) = mpsc::channel();

        let worker = shared.clone();
        let thread =
            std::thread::Builder::new().name("store".into()).spawn(move || worker.run(&starts, &metrics))?;
        Ok(Self { shared, start: Some(start), thread: Some(thread) })
    }

    /// Starts to write a batch. The previous one must be finished.
    pub fn append(&self, batch: Batch) {
        *self.shared.batch.lock() = Some(batch);
        if let Some(start) = &self.start {
            // The thread ends only when this sender is dropped.
            let _ = start.send(());
        }
    }

    /// Adds items to the last batch, unless the store has begun to write it. In that case they are dropped
    /// here. The state machine keeps them until a result shows that they are stored.
    pub fn extend(&self, more: Batch) {
        if let Some(batch) = &mut *self.shared.batch.lock() {
            batch.extend(more);
        }
    }

    /// See [`Store::cache`].
    pub fn cache(&self, commit: Bytes) {
        self.shared.store.cache(commit);
    }

    /// See [`Store::space`].
    pub fn space(&self) -> Space {
        self.shared.store.space()
    }

    /// Waits until a batch is finished.
    pub async fn done(&self) {
        self.shared.done.notified().await;
    }

    /// Takes the result of the last batch. `None` if it is not finished, or the result has already been
    /// taken.
    pub fn result(&self) -> Option<Result<Appended, StoreError>> {
        self.shared.result.lock().take()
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
