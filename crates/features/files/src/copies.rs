//! Runs the [`Keeper`], the state machine that decides about the copies of files: tells it what happens, and
//! carries out its effects.
//!
//! A cluster keeps each file on the disks of two nodes. A *link* is here the connection to another node, with
//! a number that changes when it is replaced.

use super::{FileId, Files, status::FilesStatus};
use futures_util::{StreamExt as _, future::join_all, stream::FuturesUnordered};
use hongyan_config::Config;
use hongyan_core::files::{Effect, Input, Keeper, Options, Record};
use hongyan_core::model::{NodeId, UserId, UserKey};
use parking_lot::Mutex;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout, timeout_at},
};

/// How long the last request of an upload waits for the second copy. The copying continues in the background.
const COPY_WAIT: Duration = Duration::from_secs(20);
/// Interval at which the links are polled.
const TICK: Duration = Duration::from_millis(250);
/// The members of the cluster are read again after this time, or when a link has changed.
const MEMBERS_LIFETIME: Duration = Duration::from_secs(5);
/// Maximum number of effects that run concurrently.
const MAX_RUNNING_EFFECTS: usize = 64;
/// Shortest time between two warnings in the log.
const WARN_INTERVAL: Duration = Duration::from_secs(60);

/// The links that the state machine knows, and when it was told.
struct ToldLinks {
    links: Vec<(NodeId, u64)>,
    at: Instant,
}

pub(super) struct Copies {
    options: Options,
    pub keeper: Mutex<Keeper>,
    /// Changes after each input.
    progress: watch::Sender<()>,
    has_mesh: bool,
    /// `None` until the node is ready.
    seen: Mutex<Option<ToldLinks>>,
    leaving: AtomicBool,
}

impl Copies {
    /// `first`: the file after which the regular check of all copies begins.
    pub fn new(config: &Config, first: FileId) -> Self {
        let node = NodeId::of(&config.node);
        let options = Options { node, repair_delay: config.files.repair_delay, first: first.0, fault: None };
        Self {
            options,
            keeper: Mutex::new(Keeper::new(options)),
            progress: watch::Sender::new(()),
            has_mesh: config.mesh.listen.is_some(),
            seen: Mutex::new(None),
            leaving: AtomicBool::new(false),
        }
    }

    /// Whether this node is shutting down. Its copies then do not count, and it takes no new ones.
    pub fn is_leaving(&self) -> bool {
        self.leaving.load(Ordering::Relaxed)
    }

    /// Waits until the state machine has a result.
    async fn until<T>(&self, result: impl Fn(&Keeper) -> Option<T>) -> T {
        let mut progress = self.progress.subscribe();
        loop {
            if let Some(result) = result(&self.keeper.lock()) {
                return result;
            }
            // The sender outlives this call.
            let _ = progress.changed().await;
        }
    }
}

impl Files {
    /// Gives the state machine an input.
    pub(super) fn tell(&self, input: Input) {
        self.copies.keeper.lock().handle(input, self.disk.now());
        self.copies.progress.send_replace(());
    }

    /// Begins with a new state machine. The previous one would wait for effects that have ended with its
    /// task.
    pub(super) fn reset_copies(&self) {
        *self.copies.keeper.lock() = Keeper::new(self.copies.options);
        *self.copies.seen.lock() = None;
        if self.copies.is_leaving() {
            self.tell(Input::Leave);
        }
    }

    /// Carries out the effects of the state machine. Never returns.
    pub(super) async fn keep_copies(self: &Arc<Self>) {
        let mut progress = self.copies.progress.subscribe();
        let mut running = FuturesUnordered::new();
        loop {
            let effects = std::iter::from_fn(|| self.copies.keeper.lock().poll(self.disk.now()));
            let effects: Vec<_> = effects.take(MAX_RUNNING_EFFECTS - running.len()).collect();
            running.extend(effects.into_iter().map(|effect| self.carry_out(effect)));
            tokio::select! {
                Some(()) = running.next() => {}
                _ = progress.changed() => {}
                () = sleep(TICK) => {}
            }
        }
    }

    async fn carry_out(self: &Arc<Self>, effect: Effect) {
        match effect {
            Effect::Ask { question, nodes, files } => {
                let files: Vec<_> = files.into_iter().map(|(id, size)| (FileId(id), size)).collect();
                let files = &files;
                let ask = |node| async move { Some((node, self.report_of(node, files).await.ok()?)) };
                let reports = join_all(nodes.into_iter().map(ask)).await.into_iter().flatten().collect();
                // Answers over a link that has been replaced since must not count.
                self.observe_cluster().await;
                self.tell(Input::Reports { question, reports });
            }
            Effect::Work { file, size, task } => {
                let done = self.work(FileId(file), size, task).await;
                if let Err(error) = &done {
                    tracing::debug!(%error, ?task, "a task for a file has failed");
                }
                self.observe_cluster().await;
                self.tell(Input::Done { file, succeeded: done.is_ok() });
            }
            Effect::Announce(files) => self.announce(files.into_iter().map(FileId).collect()).await,
            // After an error, the job `file_expiry` tries again.
            Effect::Delete(file) => {
                let _ = self.disk.remove(FileId(file)).await;
            }
            Effect::DeleteChecksum(file) => {
                let _ = self.remove_checksums(FileId(file)).await;
            }
        }
    }

    /// Follows the links, and updates the metrics. Never returns.
    pub(super) async fn watch_cluster(&self) {
        let mut quiet_since = Instant::now();
        loop {
            self.observe_cluster().await;
            let (summary, has_peers) = {
                let keeper = self.copies.keeper.lock();
                (keeper.summary().unwrap_or_default(), keeper.has_peers())
            };
            let without_copy = if has_peers { summary.only_here } else { 0 };
            let single = if has_peers { summary.single } else { 0 };

            let metrics = &self.metrics;
            metrics.files_without_copy.set(without_copy as i64);
            metrics.files_single.set(single as i64);
            metrics.files_unavailable.set(summary.unavailable as i64);
            metrics.files_disputed.set(summary.disputed as i64);
            metrics.files_damaged.set(summary.damaged as i64);

            if without_copy == 0 {
                quiet_since = Instant::now();
            } else if quiet_since.elapsed() >= WARN_INTERVAL {
                quiet_since = Instant::now();
                tracing::warn!(
                    files = without_copy,
                    "no other node has a copy of some files. Check their links and their free disk space"
                );
            }
            sleep(TICK).await;
        }
    }

    /// Tells the state machine about the other nodes. Does nothing while this node is starting, because it
    /// may not know all of them yet.
    async fn observe_cluster(&self) {
        let has_nothing_to_tell = match &*self.copies.seen.lock() {
            Some(ToldLinks { links, at }) => *links == self.calls.links() && at.elapsed() < MEMBERS_LIFETIME,
            None => !self.hub.is_ready(),
        };
        if has_nothing_to_tell {
            return;
        }

        let mut members = Vec::new();
        if self.copies.has_mesh {
            let Some(status) = self.hub.status().await else { return };
            members.extend(status.backlog.iter().map(|(node, _)| *node));
        }

        let mut seen = self.copies.seen.lock();
        let links = self.calls.links();
        *seen = Some(ToldLinks { links: links.clone(), at: Instant::now() });
        self.tell(Input::Cluster { members, links });
    }

    /// Starts copying a file that this node has just completed to another node.
    pub(super) async fn copy_new_file(&self, id: FileId, record: Record, owner: &UserKey) {
        self.observe_cluster().await;
        self.tell(Input::Uploaded(id.0, record, UserId::of(owner)));
        // If the store fails, the records are read again anyway.
        let _ = self.notice_removal(id).await;
    }

    /// Waits up to [`COPY_WAIT`] for the second copy of a new file.
    pub(super) async fn await_copy(&self, id: FileId) {
        let copied = self.copies.until(|keeper| (!keeper.is_copying(id.0)).then_some(()));
        let _ = timeout(COPY_WAIT, copied).await;
    }

    /// How safe the files on disk are. `None` until their records were read.
    #[must_use]
    pub fn status(&self) -> Option<FilesStatus> {
        FilesStatus::of(&self.copies.keeper.lock())
    }

    /// Gives other nodes the files that only this node has. Returns whether that has succeeded before the
    /// deadline.
    pub async fn drain(&self, deadline: Instant) -> bool {
        self.copies.leaving.store(true, Ordering::Relaxed);
        // Even after the deadline, there is time to find out that nothing is left to do.
        let deadline = deadline.max(Instant::now() + Duration::from_secs(1));
        let drained = async {
            if self.disk.files().await.is_ok_and(|files| files.is_empty()) {
                return true;
            }
            self.observe_cluster().await;
            self.tell(Input::Leave);
            let was_ready = self.copies.seen.lock().is_some();
            was_ready && self.copies.until(Keeper::drained).await
        };

        let is_complete = timeout_at(deadline, drained).await.unwrap_or(false);
        if !is_complete {
            tracing::warn!(
                "some files may exist only on this node. The others get them when it starts again"
            );
        }
        is_complete
    }
}
