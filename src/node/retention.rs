//! Writes checkpoints by time, and deletes superseded facts and messages that are older than `retention.messages`.
//!
//! Each step writes only if the log has grown or something is due, so an idle node writes nothing.

use hongyan_core::{
    model::Timestamp,
    store::{Result, Store, compact, expire},
};
use hongyan_hub::{Hub, follow};
use std::time::Duration;

/// Longest time between two runs, and before the first one.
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
pub(super) async fn run(hub: Hub, age: Duration, unsent: Duration) {
    let expires = !age.is_zero();
    let (interval, superseded) = if expires {
        (INTERVAL.min(age / RUNS).max(PAUSE), SUPERSEDED.min(age))
    } else {
        (INTERVAL, SUPERSEDED)
    };
    let (mut is_busy, mut needed) = (false, Timestamp::MAX);
    loop {
        tokio::time::sleep(if is_busy { PAUSE } else { interval }).await;
        let now = hub.now();
        if expires && !is_busy {
            needed = follow::needed_since(&hub, before(now, age + unsent)).await;
        }
        let expired = before(now, age).min(needed);
        // The steps take turns, so that a long one does not delay the others.
        let step = hub.read(move |view| {
            let store = view.store;
            write_checkpoint(store, now, interval)?;
            let mut more = false;
            if expires {
                more |= store.trim(expired, BATCH)?;
                more |= expire(store, expired, BATCH)?;
            }
            Ok(more | compact(store, before(now, superseded), SEARCHED)?)
        });
        is_busy = step.await.unwrap_or_else(|error| {
            tracing::error!(%error, "cannot delete old items. The node tries again later");
            false
        });
    }
}

/// The time before which messages have expired, and no webhook or notification needs them. `None` if they never expire.
pub(super) async fn expired(
    hub: &Hub,
    now: Timestamp,
    (age, unsent): (Duration, Duration),
) -> Option<Timestamp> {
    if age.is_zero() {
        return None;
    }
    Some(before(now, age).min(follow::needed_since(hub, before(now, age + unsent)).await))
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
