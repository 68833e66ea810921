//! Keeps each file on the disks of two nodes.
//!
//! Nobody records where the copies are: a node asks the others. Rendezvous hashing ranks the nodes for each file. A node that has the
//! only copy sends it to the first that takes it. A node deletes its copy if two nodes that rank before it have one, so the first two
//! holders never do.

use super::{Code, FileError, FileId, Files, Result, record::State};
use crate::model::NodeId;
use futures_util::{FutureExt as _, StreamExt as _, future, stream};
use parking_lot::Mutex;
use sha2::{Digest as _, Sha256};
use std::{
    collections::HashMap,
    sync::atomic::{AtomicBool, Ordering},
    time::Duration,
};
use tokio::{
    sync::{mpsc, oneshot},
    time::{Instant, sleep, timeout, timeout_at},
};

/// How long the last request of an upload waits for the second copy. It continues in the background.
const COPY_WAIT: Duration = Duration::from_secs(20);
/// New files that wait for their copy. The next review finds further ones.
const QUEUE: usize = 4_096;
/// Copies at a time, of new and of old files. Downloads need the other streams of a link.
const NEW_COPIES: usize = 8;
const OLD_COPIES: usize = 4;
/// Files per question to another node.
const BATCH: usize = 4_096;
/// A review begins this long after a link has come up, so that the other links are up, too.
const SETTLE: Duration = Duration::from_secs(3);
/// Time until the next review, if files lack a copy and otherwise.
const RETRY: Duration = Duration::from_secs(60);
const REVIEW: Duration = Duration::from_secs(3_600);

type Job = (FileId, oneshot::Sender<()>);

pub(super) struct Copies {
    queue: mpsc::Sender<Job>,
    jobs: Mutex<Option<mpsc::Receiver<Job>>>,
    /// Whether a new file lacks its copy.
    failed: AtomicBool,
    leaving: AtomicBool,
}

impl Copies {
    pub fn new() -> Self {
        let (queue, jobs) = mpsc::channel(QUEUE);
        Self {
            queue,
            jobs: Mutex::new(Some(jobs)),
            failed: AtomicBool::new(false),
            leaving: AtomicBool::new(false),
        }
    }

    /// Whether this node is shutting down. Its copies then do not count, and it takes no new ones.
    pub fn is_leaving(&self) -> bool {
        self.leaving.load(Ordering::Relaxed)
    }
}

fn rank(id: FileId, node: NodeId) -> ([u8; 32], NodeId) {
    (
        Sha256::new().chain_update(id.0.to_be_bytes()).chain_update(node.0.to_be_bytes()).finalize().into(),
        node,
    )
}

impl Files {
    /// Has a new file copied to another node, and waits for that for a while.
    pub(super) async fn await_copy(&self, id: FileId) {
        let (done, copied) = oneshot::channel();
        if self.calls.linked().is_empty() || self.copies.queue.try_send((id, done)).is_err() {
            self.copies.failed.store(true, Ordering::Relaxed);
            return;
        }
        let _ = timeout(COPY_WAIT, copied).await;
    }

    pub(super) async fn copy_new_files(&self) {
        let Some(mut jobs) = self.copies.jobs.lock().take() else { return };
        let copy = |(id, done): Job| async move {
            if self.copy(id).await.is_err() {
                self.copies.failed.store(true, Ordering::Relaxed);
            }
            drop(done);
        };
        stream::poll_fn(move |context| jobs.poll_recv(context)).for_each_concurrent(NEW_COPIES, copy).await;
    }

    async fn copy(&self, id: FileId) -> Result<()> {
        let size = self.live(id).await?.size;
        let mut nodes = self.calls.linked();
        nodes.sort_by_cached_key(|node| rank(id, *node));
        for node in nodes {
            if self.send_copy(node, id, size).await.is_ok() {
                return Ok(());
            }
        }
        Err(FileError::unreachable())
    }

    /// A linked node that has a file, other than those in `except`.
    pub(super) async fn holder(&self, id: FileId, except: &[NodeId]) -> Result<NodeId> {
        let mut questions = Vec::new();
        for node in self.calls.linked().into_iter().filter(|node| !except.contains(node)) {
            let question = async move {
                let (has, _) = self.has_at(node, &[id]).await?;
                if has == [true] { Ok(node) } else { Err(FileError::unreachable()) }
            };
            questions.push(question.boxed());
        }
        if questions.is_empty() {
            return Err(FileError::unreachable());
        }
        future::select_ok(questions).await.map(|(node, _)| node)
    }

    /// Reviews the copies when links have changed, and every hour. A node that restarts within `files.repair_delay` causes no copies.
    pub(super) async fn watch_copies(&self) {
        let mut linked: Vec<NodeId> = Vec::new();
        let mut absent: HashMap<NodeId, Instant> = HashMap::new();
        let mut due = Instant::now() + REVIEW;
        loop {
            sleep(Duration::from_secs(1)).await;
            let (now, current) = (Instant::now(), self.calls.linked());
            if current != linked {
                absent.extend(linked.iter().map(|node| (*node, now)));
                (linked, due) = (current, now + SETTLE);
            }
            absent.retain(|node, since| !linked.contains(node) && now < *since + self.config.repair_delay);
            if self.copies.failed.swap(false, Ordering::Relaxed) {
                due = due.min(now + SETTLE);
            }
            if now < due || !absent.is_empty() || linked.is_empty() || self.copies.is_leaving() {
                continue;
            }
            let lacking = self.review().await;
            if let Ok(files) = lacking {
                self.hub.metrics().files_without_copy.set(files);
                if files > 0 {
                    tracing::warn!(
                        files,
                        "no other node takes a copy of some files. Check their free disk space"
                    );
                }
            }
            due = Instant::now() + if lacking == Ok(0) { REVIEW } else { RETRY };
        }
    }

    /// Copies the files that no other node has, and deletes surplus copies. Returns how many files still lack a copy.
    async fn review(&self) -> Result<usize> {
        let mut ids = self.disk.files().await?;
        if ids.is_empty() {
            return Ok(0);
        }
        self.wait_for_index().await?;
        let mut lacking = 0;
        {
            let index = self.index.lock();
            ids.retain(|id| index.get(*id).is_some_and(|entry| entry.state == State::Complete));
        }
        for batch in ids.chunks(BATCH) {
            let mut holders = vec![Vec::new(); batch.len()];
            let mut has_taker = false;
            for node in self.calls.linked() {
                let (has, is_leaving) = self.has_at(node, batch).await?;
                has_taker |= !is_leaving;
                for (holders, has) in holders.iter_mut().zip(has) {
                    holders.extend((has && !is_leaving).then_some(node));
                }
            }
            if !has_taker {
                lacking += batch.len();
                continue;
            }
            let mut single = Vec::new();
            for (id, holders) in batch.iter().copied().zip(holders) {
                let before = holders.iter().filter(|node| rank(id, **node) < rank(id, self.node)).count();
                if holders.is_empty() {
                    single.push(id);
                } else if before >= 2 {
                    self.disk.remove(id).await?;
                }
            }
            let mut copies = stream::iter(single).map(|id| self.copy(id)).buffer_unordered(OLD_COPIES);
            while let Some(copied) = copies.next().await {
                lacking += usize::from(copied.is_err_and(|error| error.code != Code::Gone));
            }
        }
        Ok(lacking)
    }

    /// Gives other nodes the files that only this node has. Returns whether that has succeeded before the deadline.
    pub async fn drain(&self, deadline: Instant) -> bool {
        self.copies.leaving.store(true, Ordering::Relaxed);
        // Even after the deadline, there is time to find out that nothing is left to do.
        let deadline = deadline.max(Instant::now() + Duration::from_secs(1));
        let is_complete = matches!(timeout_at(deadline, self.review()).await, Ok(Ok(0)));
        if !is_complete {
            tracing::warn!(
                "some files may exist only on this node. The others get them when it starts again"
            );
        }
        is_complete
    }
}
