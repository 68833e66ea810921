//! Searches the messages of a user.
//!
//! Each node builds an index of its log in the background (`indexer`). The index only names candidates: the
//! store and [`Reader`](hongyan_core::access::Reader) decide what a user gets (`find`). What is not indexed
//! yet is read from the log.
//!
//! A part that is damaged is *discarded*, and built again.

mod document;
mod find;
mod indexer;
mod metrics;
mod purge;

use hongyan_config::Config;
use hongyan_core::{
    model::UserKey,
    read::View,
    store::{Result as StoreResult, Seq},
};
use hongyan_hub::Hub;
use hongyan_interfaces::search::{Cursor, Found, SearchRequest, Searcher};

use hongyan_search_index::Index;
use hongyan_support::{disk, pace::Pace};
use indexer::{Indexer, Progress};
use parking_lot::{FairMutex, Mutex};
use std::{
    io,
    path::PathBuf,
    sync::Arc,
    time::{Duration, Instant},
};

/// The index leaves this much disk space free in addition to `store.reserve`, so that messages do not lack
/// it, in MiB.
const RESERVE: u64 = 64;
/// Time between two checks whether there is something to do.
const IDLE_PAUSE: Duration = Duration::from_secs(1);
/// Time until the next check after work. The items that arrive in this time are still in the store's memory.
const BUSY_PAUSE: Duration = Duration::from_millis(250);
/// This many unindexed items are normal: the end of the log is indexed only when it is long enough for a
/// part, and grows while that part is written.
const NORMAL_BACKLOG: u64 = 4_096;
/// Time until a step that has failed is repeated.
const RETRY_PAUSE: Duration = Duration::from_secs(30);

/// The search of a node: its index, and the background work on it.
pub struct Search {
    hub: Hub,
    metrics: Arc<metrics::Metrics>,
    enabled: bool,
    index: Arc<Index>,
    /// The end of the log at the node's start. `None` once the index is loaded.
    unloaded: Mutex<Option<Seq>>,
    /// Held during each step of the background work, or of a purge.
    indexer: FairMutex<Indexer>,
    /// The end of the log and the number of discarded parts, when the background work last had nothing left
    /// to do.
    done: Mutex<Option<(Seq, u64)>>,
}

impl Searcher for Search {
    fn is_enabled(&self) -> bool {
        self.enabled
    }

    fn is_blank(&self, text: &str) -> bool {
        hongyan_core::text::fold(text).trim().is_empty()
    }

    fn find(
        &self,
        view: View<'_>,
        user: &UserKey,
        request: &SearchRequest,
        bytes: usize,
    ) -> StoreResult<Option<Found>> {
        let started = Instant::now();
        self.load(view)?;
        let found = find::find(view, &self.index, user, request, bytes, self.hub.now());
        self.metrics.search_duration.observe(started.elapsed().as_secs_f64());
        found
    }
}

impl Search {
    /// Reads and writes nothing until [`Self::run`] or the first search.
    #[must_use]
    pub fn new(config: &Config, hub: &Hub) -> Arc<Self> {
        let reserve = (config.store.reserve as u64 + RESERVE) << 20;
        let index = Arc::new(Index::new(config.data_directory().search(), reserve));
        Arc::new(Self {
            hub: hub.clone(),
            metrics: hub.metrics().add(),
            enabled: config.search.enabled,
            unloaded: Mutex::new(Some(hub.end())),
            indexer: FairMutex::new(Indexer::new(&index, hub, config.retention.purge)),
            index,
            done: Mutex::default(),
        })
    }

    /// Loads the parts that belong to this log, and deletes the others, such as those from before a backup
    /// was restored. Does nothing after the first success.
    fn load(&self, view: View<'_>) -> StoreResult<()> {
        let mut unloaded = self.unloaded.lock();
        let Some(end) = *unloaded else { return Ok(()) };
        self.index.load();
        for part in self.index.parts() {
            if !self.enabled || part.span().upto > end || !indexer::is_of_log(view, part.span())? {
                self.index.discard(&part);
            }
        }
        *unloaded = None;
        Ok(())
    }

    /// Removes from the files of the index what the store no longer has.
    pub async fn purge(self: &Arc<Self>) -> anyhow::Result<()> {
        let now = self.hub.now();
        self.with_indexer(move |_, indexer, view| indexer.begin_purge(view, now)).await?;
        while self.with_indexer(|_, indexer, view| indexer.continue_purge(view)).await? {}
        self.with_indexer(|_, indexer, view| indexer.finish_purge(view)).await
    }

    /// Runs a step on a thread for reads.
    async fn with_indexer<T: Send + 'static>(
        self: &Arc<Self>,
        step: impl FnOnce(&Self, &mut Indexer, View<'_>) -> anyhow::Result<T> + Send + 'static,
    ) -> anyhow::Result<T> {
        let this = self.clone();
        let read = self.hub.read(move |view| {
            this.load(view)?;
            Ok(step(&this, &mut this.indexer.lock(), view))
        });
        read.await?
    }

    /// The size of the index in bytes.
    #[must_use]
    pub fn size(&self) -> u64 {
        self.index.parts().iter().map(|part| part.size()).sum()
    }

    /// Reads the whole index, and returns its damaged files. They are built again. Blocks.
    ///
    /// # Errors
    /// If the work was stopped, or the process lacks memory or file descriptors.
    pub fn verify(&self, pace: &Pace) -> io::Result<Vec<PathBuf>> {
        let mut damaged = Vec::new();
        for part in self.index.parts() {
            match part.verify(pace) {
                Ok(()) => {}
                Err(hongyan_search_index::Error::Io(error)) if disk::is_passing(&error) => return Err(error),
                Err(error) => {
                    find::discard(&self.index, &part, &error);
                    damaged.extend(part.path().map(PathBuf::from));
                }
            }
        }
        Ok(damaged)
    }

    /// Whether the background work has seen the whole log, and has nothing left to do. It does not
    /// begin until the node serves users.
    #[must_use]
    pub fn is_current(&self) -> bool {
        !self.enabled || !self.hub.is_ready() || *self.done.lock() == Some(self.state())
    }

    /// The number of items that the index lacks, if searches can miss messages because of that.
    #[must_use]
    pub fn backlog(&self) -> Option<u64> {
        let unindexed = self.metrics.search_unindexed.get() as u64;
        (unindexed > NORMAL_BACKLOG).then_some(unindexed)
    }

    /// The end of the log and the number of discarded parts. New work arises when either changes.
    fn state(&self) -> (Seq, u64) {
        (self.hub.end(), self.index.discarded())
    }

    /// Keeps the index up to date. Never returns.
    pub async fn run(self: Arc<Self>) {
        let job = self.hub.jobs().register("search_index").lasting(hongyan_core::time::DAY);
        // A node that copies the log serves users sooner if it builds its index afterwards.
        hongyan_hub::follow::ready(&self.hub).await;
        self.indexer.lock().old_end = self.hub.end();

        let mut pause = Duration::ZERO;
        loop {
            let run = job.due(pause).await;
            let state = self.state();
            let has_timed_work =
                || self.indexer.try_lock().is_some_and(|indexer| indexer.is_due(self.hub.now()));
            if *self.done.lock() == Some(state) && !has_timed_work() {
                pause = IDLE_PAUSE;
                continue;
            }

            *self.done.lock() = None;
            let result = self.catch_up().await;
            match &result {
                Ok(_) if !self.enabled => pause = Duration::MAX,
                Ok(Progress::Done) => pause = IDLE_PAUSE,
                Ok(Progress::Worked | Progress::Paused) => pause = BUSY_PAUSE,
                Err(error) => {
                    if job.status().error.is_none() {
                        tracing::warn!(
                            error = format!("{error:#}"),
                            "cannot update the search index. The node tries again"
                        );
                    }
                    pause = RETRY_PAUSE;
                }
            }
            run.finish(&result);
        }
    }

    /// Works in steps until nothing can be done now. Returns [`Progress::Done`] if nothing had to be done.
    async fn catch_up(self: &Arc<Self>) -> anyhow::Result<Progress> {
        let mut result = Progress::Done;
        loop {
            let state = self.state();
            match self.with_indexer(Self::step).await? {
                Progress::Worked => result = Progress::Worked,
                Progress::Paused => return Ok(Progress::Paused),
                Progress::Done => {
                    *self.done.lock() = Some(state);
                    return Ok(result);
                }
            }
        }
    }

    /// Does a step of the background work, and updates the metrics.
    fn step(&self, indexer: &mut Indexer, view: View<'_>) -> anyhow::Result<Progress> {
        if !self.enabled {
            return Ok(Progress::Done);
        }

        let trimmed = view.store.state()?.trimmed;
        let measure = || {
            let gaps = Index::gaps(&self.index.parts(), trimmed, self.hub.end());
            let unindexed: u64 = gaps.iter().map(|(after, upto)| upto - after).sum();
            self.metrics.search_unindexed.set(unindexed as i64);
            self.metrics.search_index_size.set(self.size() as i64);
        };
        measure();
        let progress = indexer.step(view, trimmed, self.hub.now());
        measure();
        progress
    }
}
