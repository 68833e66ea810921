//! Writes checkpoints by time, and deletes superseded facts and messages that are older than `retention.messages`.
//!
//! Each step writes only if the log has grown or something is due, so an idle node writes nothing.

use hongyan_core::{
    model::Timestamp,
    store::{Result, Seq, Store, compact, expire},
};
use hongyan_hub::{Hub, follow};
use std::time::Duration;

const LOG: &str = "hongyan::node::retention";
/// Longest time between two runs.
const INTERVAL: Duration = Duration::from_secs(600);
/// Runs per retention period. A message waits for one run to get a checkpoint, and for another one after it has expired.
const RUNS: u32 = 8;
/// Superseded facts are kept for this long, unless messages expire sooner. Nodes that share the store have read them by then.
const SUPERSEDED: Duration = Duration::from_secs(86_400);
/// Items that are deleted at a time, and those that are searched for facts. In the pause after each batch, other tasks can use the disk.
const BATCH: usize = 200;
const SEARCHED: usize = 2_000;
const PAUSE: Duration = Duration::from_millis(20);

/// Runs at regular intervals. `age`: after which time messages are deleted. Zero: never. `unsent`: how much longer they are kept for
/// webhooks and push.
pub async fn run(hub: Hub, age: Duration, unsent: Duration) {
    let expires = !age.is_zero();
    let (interval, superseded) = if expires {
        (INTERVAL.min(age / RUNS).max(PAUSE), SUPERSEDED.min(age))
    } else {
        (INTERVAL, SUPERSEDED)
    };

    let job = hub.jobs().register("retention");
    let mut pause = interval;
    if expires {
        let _ = tokio::time::timeout(interval, follow::ready(&hub)).await;
        pause = Duration::ZERO;
    }

    loop {
        let run = job.due(pause).await;
        let expired = Expired::at(&hub, hub.now(), (age, unsent)).await;
        let result = delete_old_items(&hub, expired, interval, superseded).await;
        if let Err(error) = &result {
            tracing::error!(target: LOG, %error, "cannot delete old items. The node tries again later");
        }
        run.finish(&result);
        pause = interval;
    }
}

/// Deletes the `expired` messages, and the facts that were superseded more than `superseded` ago.
async fn delete_old_items(
    hub: &Hub,
    expired: Option<Expired>,
    interval: Duration,
    superseded: Duration,
) -> Result<()> {
    loop {
        let now = hub.now();
        // The steps take turns, so that a long one does not delay the others.
        let step = hub.read(move |view| {
            let store = view.store;
            write_checkpoint(store, now, interval)?;
            let more = expired.map_or(Ok(false), |expired| expired.delete(store, BATCH))?;
            Ok(more | compact(store, before(now, superseded), SEARCHED)?)
        });
        let has_more = step.await?;
        if !has_more {
            return Ok(());
        }
        tokio::time::sleep(PAUSE).await;
    }
}

/// Hides what has expired while the node was stopped, because deleting it can take long. Call it before the node serves.
pub async fn hide_expired(hub: &Hub, retention: (Duration, Duration)) {
    let Some(Expired { before, upto }) = Expired::at(hub, hub.now(), retention).await else { return };
    hub.erasing().hide_expired(before, upto);
    // This checkpoint gets the time of the newest item. With today's, the last items would stay for another period.
    let _ = hub.read(|view| Ok(view.store.write_checkpoint(Timestamp::ZERO))).await;
}

/// The messages that have expired, and that no webhook or notification needs.
#[derive(Clone, Copy)]
pub(crate) struct Expired {
    before: Timestamp,
    /// The end of the log when the readers were asked. They may need older messages that have arrived since.
    upto: Seq,
}

impl Expired {
    /// `None` if messages never expire.
    pub async fn at(hub: &Hub, now: Timestamp, (age, unsent): (Duration, Duration)) -> Option<Self> {
        if age.is_zero() {
            return None;
        }
        let upto = hub.end();
        let needed = follow::needed_since(hub, before(now, age + unsent)).await;
        Some(Self { before: before(now, age).min(needed), upto })
    }

    /// Deletes about `limit` of them. Returns whether there may be more.
    pub fn delete(self, store: &dyn Store, limit: usize) -> Result<bool> {
        Ok(store.trim(self.before, limit)? | expire(store, self.before, self.upto, limit)?)
    }
}

fn before(now: Timestamp, age: Duration) -> Timestamp {
    now.minus(u64::try_from(age.as_micros()).unwrap_or(u64::MAX))
}

/// Writes a checkpoint, unless the newest one is from this interval.
fn write_checkpoint(store: &dyn Store, now: Timestamp, interval: Duration) -> Result<()> {
    if store.state()?.checkpoint.at <= before(now, interval / 2) {
        store.write_checkpoint(now)
    } else {
        Ok(())
    }
}
