//! Removes erased, recalled and expired content from the files of a node: every `retention.purge`, and on request.

use crate::{Services, Storage};
use futures_util::future::join_all;
use hongyan_config::Config;
use hongyan_core::{
    log::Vector,
    model::{NodeId, Timestamp, UserKey},
    replica::Request,
    store::{Change, Note, Result as StoreResult, Store, compact, forget_attributes},
};
use hongyan_hub::peer_calls::Service;
use std::{sync::Arc, time::Duration};
use tokio::sync::Mutex;

const LOG: &str = "hongyan::node::purge";
const SERVICE: Service = Service::Purge;
/// Longest time between two checks whether a purge is due.
const CHECK: Duration = Duration::from_secs(3_600);
const LINK_TIME: Duration = Duration::from_secs(30);
/// Longest duration of a purge on another node.
const TIMEOUT: Duration = Duration::from_secs(86_400);
/// Superseded facts stay in a shared store for this long, in microseconds, until the other nodes have read them.
const SHARED: u64 = 60_000_000;
const BATCH: usize = 2_000;

/// The name of a node, and why its purge has failed.
type Report = (String, Result<(), String>);

/// Purges this node, and asks the others to purge themselves.
pub struct Purge {
    services: Arc<Services>,
    storage: Storage,
    config: Config,
    every: Duration,
    /// See `retention.messages` and `retention.unsent`.
    retention: (Duration, Duration),
    running: Mutex<()>,
}

/// Changes whenever something may have been deleted.
fn mark(store: &dyn Store) -> StoreResult<u64> {
    store.state().map(|state| state.seq + state.trimmed)
}

/// The time until this node checks whether a purge is due. The nodes divide each `period` evenly, so that they purge at different times.
fn until_turn(node: NodeId, others: &[NodeId], period: Duration, now: Timestamp) -> Duration {
    let period = (period.as_micros() as u64).max(1);
    let place = others.iter().filter(|other| **other < node).count() as u64;
    let turn = period * place / (others.len() as u64 + 1);
    Duration::from_micros((period + turn - now.0 % period) % period)
}

fn record(store: &dyn Store, at: Timestamp, mark: u64) -> StoreResult<()> {
    let [time, state] = Note::purged();
    store.clean(&[Change::Note(time, Some(at.0)), Change::Note(state, Some(mark))])
}

impl hongyan_admin::Stores for Purge {
    fn purge(&self) -> futures_util::future::BoxFuture<'_, (Vec<String>, bool)> {
        Box::pin(self.everywhere())
    }
}

impl Purge {
    /// Answers other nodes from now on.
    pub fn new(config: &Config, services: &Arc<Services>, storage: &Storage) -> Arc<Self> {
        let this = Arc::new(Self {
            services: services.clone(),
            storage: storage.clone(),
            config: config.clone(),
            every: config.retention.purge,
            retention: (config.retention.messages, config.retention.unsent),
            running: Mutex::new(()),
        });
        let weak = Arc::downgrade(&this);
        services.calls.answer(SERVICE, move |_, (): ()| {
            let this = weak.upgrade();
            async move {
                let this = this?;
                Some(this.finish(this.report().await).await)
            }
        });
        this
    }

    async fn report(&self) -> Report {
        let is_current = self.services.hub.catch_up().await;
        // The search index follows the store. Without a request, it has its own schedule.
        let purged = self.purge().await.and(self.services.search.purge().await);
        let purged = purged.and(self.services.files.sweep_bucket().await.map_err(Into::into));
        let purged = purged.and_then(|()| {
            anyhow::ensure!(
                is_current,
                "it is behind other nodes, and may lack erasures. See: hongyan status"
            );
            Ok(())
        });
        (self.config.node.clone(), purged.map_err(|error| format!("{error:#}")))
    }

    /// Purges a shared store again. Names and other facts that were erased just now can only be deleted after [`SHARED`].
    async fn finish(&self, first: Report) -> Report {
        if self.storage.shared_id().is_none() || first.1.is_err() {
            return first;
        }
        tokio::time::sleep(Duration::from_micros(SHARED) + Duration::from_secs(1)).await;
        self.report().await
    }

    /// Purges this node, then the linked ones. Returns a line for each node of the cluster, and whether all have succeeded.
    pub async fn everywhere(&self) -> (Vec<String>, bool) {
        let (calls, first) = (&self.services.calls, self.report().await);
        let linked = calls.linked();
        let others = linked.iter().map(|node| calls.call::<_, Option<Report>>(*node, SERVICE, &(), TIMEOUT));
        let (own, answers) = tokio::join!(self.finish(first), join_all(others));
        let mut reports = vec![own];
        for (node, answer) in linked.iter().zip(answers) {
            let answer = answer
                .map_err(|error| error.to_string())
                .and_then(|report| report.ok_or_else(|| "it is shutting down".into()));
            reports.push(answer.unwrap_or_else(|why| (node.to_string(), Err(why))));
        }
        let known = self.services.hub.status().await.map(|status| status.backlog).unwrap_or_default();
        let absent = known.into_iter().filter(|(node, _)| !linked.contains(node));
        reports.extend(absent.map(|(node, _)| {
            (node.to_string(), Err("it is not linked. Run this again when it is back".into()))
        }));
        let line = |(name, result): &Report| match result {
            Ok(()) => format!("{name}: purged"),
            Err(why) => format!("{name}: not purged: {why}"),
        };
        (reports.iter().map(line).collect(), reports.iter().all(|(_, result)| result.is_ok()))
    }

    /// The facts that all nodes of the cluster have stored. `None` if a node is not linked, or is behind.
    async fn stored_everywhere(&self) -> Option<Vector> {
        let hub = &self.services.hub;
        let facts = hub.settle().await?;
        let (known, linked) = (hub.status().await?.backlog, hub.linked().await?);
        known.iter().all(|(node, _)| linked.contains(node)).then_some(facts)
    }

    async fn purge(&self) -> anyhow::Result<()> {
        let (_alone, hub) = (self.running.lock().await, &self.services.hub);
        anyhow::ensure!(hub.is_ready(), "it has not caught up with the other nodes yet");
        anyhow::ensure!(
            !crate::is_refilling(&self.config),
            "it still has its old store. See: hongyan status"
        );
        self.services.api.erasure.sweep().await?;
        hub.call(UserKey::of_cluster(), Request::Purge).await?;
        self.services.webhooks.remove_erased().await?;
        self.services.files.remove_erased().await?;
        self.services.files.sweep_disk().await?;
        let everywhere = self.stored_everywhere().await;
        let (now, storage) = (hub.now(), self.storage.clone());
        let expired = super::retention::Expired::at(hub, now, self.retention).await;
        tokio::task::spawn_blocking(move || {
            let store = &*storage.store();
            store.write_checkpoint(now)?;
            while expired.map_or(Ok(false), |expired| expired.delete(store, BATCH))? {}
            let superseded = if storage.shared_id().is_some() { now.minus(SHARED) } else { Timestamp::MAX };
            while compact(store, superseded, BATCH)? {}
            if let Some(everywhere) = everywhere {
                forget_attributes(store, &everywhere, BATCH)?;
            }
            let mark = mark(store)?;
            if let Storage::Embedded(files) = &storage {
                files.purge()?;
            }
            Ok(record(store, now, mark)?)
        })
        .await?
    }

    /// Purges when it is due. Never returns.
    pub async fn run(self: Arc<Self>) {
        let Services { hub, calls, .. } = &*self.services;
        let job = hub.jobs().register("purge");
        let link_time = if self.every.is_zero() { Duration::MAX } else { LINK_TIME.min(self.every / 8) };
        loop {
            // The links, which decide the turn, are up by then.
            let mut run = job.due(link_time).await;
            if !run.is_requested() {
                drop(run);
                let period = CHECK.min(self.every / 4);
                run = job.due(until_turn(hub.node(), &calls.linked(), period, hub.now())).await;
            }
            if !run.is_requested() && !self.is_due().await {
                continue;
            }

            let result = self.purge().await;
            if let Err(error) = &result {
                tracing::error!(target: LOG,
                    error = format!("{error:#}"),
                    "cannot remove deleted content from the files. The node tries again within an hour"
                );
            }
            run.finish(&result);
        }
    }

    /// Whether the last purge is old enough, and something may have been deleted since. The first call starts the period.
    async fn is_due(&self) -> bool {
        let now = self.services.hub.now();
        let every = u64::try_from(self.every.as_micros()).unwrap_or(u64::MAX);
        let is_due = self.services.hub.read(move |view| {
            let notes = view.store.notes_of(&Note::purged())?;
            let [Some(at), known] = notes[..] else { return record(view.store, now, 0).map(|()| false) };
            Ok(now.since(Timestamp(at)) >= every && known != Some(mark(view.store)?))
        });
        is_due.await.unwrap_or(false)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn three_nodes_purge_twenty_minutes_apart() {
        let five_past = Timestamp::from_millis((7 * 60 + 5) * 60_000);
        let minutes = |node, others: [u32; 2]| {
            until_turn(NodeId(node), &others.map(NodeId), CHECK, five_past).as_secs() / 60
        };
        assert_eq!([minutes(3, [8, 5]), minutes(5, [3, 8]), minutes(8, [5, 3])], [55, 15, 35]);
    }
}
