//! Removes erased, recalled and expired content from the files of a node: every `retention.purge`, and on
//! request.
//!
//! A deletion alone leaves the content in the files of the store. A purge finishes all pending deletions, and
//! rewrites these files. It also drops the facts that later ones have superseded.
//!
//! `hongyan purge` covers the cluster: the other nodes prepare, this node purges, and then the others do.

use crate::{
    Services, Storage, blocking,
    decisions::purge::{self as decisions, Moment, Report},
    retention::Expired,
};
use futures_util::future::{BoxFuture, join_all};
use hongyan_config::Config;
use hongyan_core::{
    log::Vector,
    model::{NodeId, Timestamp, UserKey},
    replica::Request,
    store::{Change, Note, Result as StoreResult, Store, compact, forget_removals},
};
use hongyan_hub::{jobs::PeriodicJob, peer_calls::Service};
use hongyan_support::pace::Pace;
use std::{sync::Arc, time::Duration};
use tokio::sync::Mutex;

const LOG: &str = "hongyan::node::purge";
const PURGE: Service = Service::Purge;
const PREPARE: Service = Service::PreparePurge;
/// Longest duration of a purge on another node.
const TIMEOUT: Duration = hongyan_core::time::DAY;
/// Superseded facts stay in a shared store for this long, until the other nodes have read them.
const SHARED_STORE_DELAY: Duration = Duration::from_secs(60);
/// Items that are deleted at a time.
const BATCH: usize = 2_000;

/// Purges this node, and asks the others to purge themselves.
pub struct Purge {
    services: Arc<Services>,
    storage: Storage,
    config: Config,
    job: PeriodicJob,
    running: Mutex<()>,
}

/// A number that changes whenever something may have been deleted: when an item is added to the log (it may
/// be a recall or an erasure), or trimmed from it. Both counters only grow.
fn change_mark(store: &dyn Store) -> StoreResult<u64> {
    store.state().map(|state| state.seq + state.trimmed)
}

/// Stores the time of a purge, and the [`change_mark`] that it has covered.
fn record_purge(store: &dyn Store, at: Timestamp, mark: u64) -> StoreResult<()> {
    let [time_note, mark_note] = Note::purged();
    store.clean(&[Change::Note(time_note, Some(at.0)), Change::Note(mark_note, Some(mark))])
}

/// Deletes the `expired` messages and the superseded facts, and rewrites the files. Blocks.
///
/// `everywhere` covers the facts that all nodes have. With it, the removals of chatroom attributes and of
/// sign-outs are deleted too, because no earlier value can arrive any more.
fn purge_store(
    storage: &Storage,
    now: Timestamp,
    expired: Option<Expired>,
    everywhere: Option<&Vector>,
    pace: &Pace,
) -> StoreResult<()> {
    let store = &*storage.store();
    if let Some(expired) = expired {
        while expired.delete(store, BATCH)? {}
    }

    // A store of this node alone can drop all superseded facts at once.
    let superseded_before =
        if storage.shared_id().is_some() { now.minus(SHARED_STORE_DELAY) } else { Timestamp::MAX };
    while compact(store, superseded_before, BATCH)? {}
    if let Some(everywhere) = everywhere {
        forget_removals(store, everywhere, BATCH)?;
    }

    let mark = change_mark(store)?;
    if let Some(files) = storage.embedded() {
        files.purge(pace)?;
    }
    record_purge(store, now, mark)
}

impl hongyan_admin::Stores for Purge {
    fn purge<'a>(
        &'a self,
        name: &'a (dyn Fn(NodeId) -> String + Sync),
    ) -> BoxFuture<'a, (Vec<String>, bool)> {
        Box::pin(self.purge_cluster(name))
    }
}

impl Purge {
    /// Answers other nodes from now on.
    pub fn new(config: &Config, services: &Arc<Services>, storage: &Storage) -> Arc<Self> {
        let this = Arc::new(Self {
            services: services.clone(),
            storage: storage.clone(),
            config: config.clone(),
            job: services.hub.jobs().register("purge").lasting(TIMEOUT),
            running: Mutex::new(()),
        });
        let weak = Arc::downgrade(&this);
        services.calls.answer(PURGE, move |_, (): ()| {
            let this = weak.upgrade();
            async move {
                let this = this?;
                Some(this.repeat_if_shared(this.purge_node().await).await)
            }
        });

        let weak = Arc::downgrade(&this);
        services.calls.answer(PREPARE, move |_, (): ()| {
            let this = weak.upgrade();
            async move { this?.prepare().await }
        });
        this
    }

    /// Finishes pending erasures, removes the attributes of closed chatrooms and the reports that have ended,
    /// and waits until the other nodes have stored the results.
    ///
    /// This has to precede all purges: the removal of a chatroom attribute contains its key, which is a
    /// user's text, and is replicated to all nodes. Returns `None` on failure. The caller ignores that,
    /// because the purge repeats the erasures and reports their errors.
    async fn prepare(&self) -> Option<()> {
        let hub = &self.services.hub;
        if !hub.is_ready() {
            return None;
        }
        self.services.api.erasure.sweep().await.ok()?;
        hub.remove_ended_attributes(None).await.ok()?;
        hub.close_ended_cases().await.ok()?;
        hub.settle().await.map(drop)
    }

    /// Purges the store, the search index and the bucket, even if one of them fails. Reports the first error.
    async fn purge_node(&self) -> Report {
        let is_current = self.services.hub.catch_up().await;
        // The search index follows the store, so the store comes first. Regular purges (`run`) leave the
        // index out: it has its own schedule.
        let store = self.purge_own_store().await;
        let index = self.services.search.purge().await;
        let bucket = self.services.files.sweep_bucket().await.map_err(Into::into);

        let mut purged = store.and(index).and(bucket);
        if purged.is_ok() && !is_current {
            purged =
                Err(anyhow::anyhow!("it is behind other nodes, and may lack erasures. See: hongyan status"));
        }
        (self.config.node.clone(), purged.map_err(|error| format!("{error:#}")))
    }

    /// Purges a shared store again, unless the `first` purge has failed. Returns the last report. Names and
    /// other facts that were erased just now can only be deleted after [`SHARED_STORE_DELAY`].
    async fn repeat_if_shared(&self, first: Report) -> Report {
        let (_, result) = &first;
        if self.storage.shared_id().is_none() || result.is_err() {
            return first;
        }
        tokio::time::sleep(SHARED_STORE_DELAY + Duration::from_secs(1)).await;
        self.purge_node().await
    }

    /// Purges this node, then the linked ones. Returns a line for each node of the cluster, and whether all
    /// have succeeded.
    async fn purge_cluster(&self, name: &(dyn Fn(NodeId) -> String + Sync)) -> (Vec<String>, bool) {
        let calls = &self.services.calls;
        let prepare = |node| calls.call::<_, Option<()>>(node, PREPARE, &(), TIMEOUT);
        join_all(calls.linked().into_iter().map(prepare)).await;

        let first = self.purge_node().await;
        let linked = calls.linked();
        let others = linked.iter().map(|node| calls.call::<_, Option<Report>>(*node, PURGE, &(), TIMEOUT));
        let (own, answers) = tokio::join!(self.repeat_if_shared(first), join_all(others));

        let mut reports = vec![own];
        for (node, answer) in linked.iter().zip(answers) {
            reports.push(match answer {
                Ok(Some(report)) => report,
                Ok(None) => (name(*node), Err("it is shutting down".into())),
                Err(error) => (name(*node), Err(error.to_string())),
            });
        }

        let known = self.services.hub.status().await.map_or_default(|status| status.backlog);
        for (node, _) in known.iter().filter(|(node, _)| !linked.contains(node)) {
            reports.push((name(*node), Err("it is not linked. Run this again when it is back".into())));
        }
        let (mut lines, is_complete) = decisions::summarise(&reports);
        lines.extend(self.warning_of_damaged_files());
        (lines, is_complete)
    }

    /// A warning if a repair has set files of this node aside. A purge cannot rewrite them.
    fn warning_of_damaged_files(&self) -> Option<String> {
        let damaged = self.config.data_directory().store().damaged();
        damaged.exists().then(|| {
            format!(
                "Warning: the files that a repair has set aside can still contain deleted data. Delete {}",
                damaged.display()
            )
        })
    }

    /// The facts that all nodes of the cluster have stored. `None` if a node is not linked, or is behind.
    async fn stored_everywhere(&self) -> Option<Vector> {
        let hub = &self.services.hub;
        let facts = hub.settle().await?;
        hub.unlinked().await?.is_empty().then_some(facts)
    }

    /// Finishes the pending deletions, and rewrites the files of the store.
    async fn purge_own_store(&self) -> anyhow::Result<()> {
        let _alone = self.running.lock().await;
        let hub = &self.services.hub;
        anyhow::ensure!(hub.is_ready(), "it has not caught up with the other nodes yet");
        anyhow::ensure!(
            !crate::is_refilling(&self.config),
            "it still has its old store. See: hongyan status"
        );

        // First, each feature finishes its pending deletions.
        self.services.api.erasure.sweep().await?;
        hub.remove_ended_attributes(None).await?;
        hub.close_ended_cases().await?;
        hub.call(UserKey::of_cluster(), Request::Purge).await?;
        self.services.webhooks.remove_erased().await?;
        self.services.files.remove_erased().await?;
        self.services.files.sweep_disk().await?;

        // Then the store deletes what has expired or was superseded, and rewrites its files.
        let everywhere = self.stored_everywhere().await;
        let now = hub.now();
        let mut expired = Expired::at(hub, now, &self.config.retention).await;
        // After a leap of the clock, messages may only seem to have expired.
        let leap = if expired.is_some() { hub.check_clock(now).err() } else { None };
        if leap.is_some() {
            expired = None;
        }

        // The store makes its own pauses.
        let (pace, _stop) = Pace::guarded(0);
        // A checkpoint records the time at a position of the log. `compact` reads only up to a checkpoint, so
        // one is written first. Their times never fall, so one from a wrong clock would hold up retention.
        let checkpoint_time = if hub.check_clock(now).is_ok() { now } else { Timestamp::ZERO };
        blocking(&self.storage, move |storage| {
            storage.store().write_checkpoint(checkpoint_time)?;
            anyhow::Ok(purge_store(&storage, now, expired, everywhere.as_ref(), &pace)?)
        })
        .await?;

        if let Some(leap) = leap {
            anyhow::bail!("only expired messages are left: {leap}");
        }
        self.job.recover();
        Ok(())
    }

    /// Purges when it is due. Never returns.
    pub async fn run(self: Arc<Self>) {
        let Services { hub, calls, .. } = &*self.services;
        let job = &self.job;
        let every = self.config.retention.purge;
        loop {
            // Waits for the links, and then for this node's turn among the linked nodes. A request ends
            // either wait.
            let mut run = job.due(decisions::link_time(every)).await;
            if !run.is_requested() {
                drop(run);
                run = job.due(decisions::until_turn(hub.node(), &calls.linked(), every, hub.now())).await;
            }
            if !run.is_requested() && (!hub.is_ready() || !self.is_due().await) {
                continue;
            }

            let result = self.purge_own_store().await;
            if let Err(error) = &result {
                tracing::error!(
                    target: LOG,
                    error = format!("{error:#}"),
                    "cannot remove deleted content from the files. The node tries again within an hour"
                );
            }
            run.finish(&result);
        }
    }

    /// Whether a regular purge is due. The first call for a store only records the time, from which the
    /// period then counts.
    async fn is_due(&self) -> bool {
        let now = self.services.hub.now();
        let every = self.config.retention.purge;
        let is_due = self.services.hub.read(move |view| {
            let notes = view.store.notes_of(&Note::purged())?;
            let [Some(at), last_mark] = notes[..] else {
                return record_purge(view.store, now, 0).map(|()| false);
            };

            let last = Moment { at: Timestamp(at), mark: last_mark };
            let present = Moment { at: now, mark: Some(change_mark(view.store)?) };
            Ok(decisions::is_due(last, present, every))
        });
        // If the store cannot be read, the purge reports that.
        is_due.await.unwrap_or(true)
    }
}
