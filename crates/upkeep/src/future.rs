//! Timestamps in the store that are later than the clock.
//!
//! At a start, they usually mean that the clock is behind, so the node refuses to start. If the clock was
//! ahead instead, the note `future_accepted` says so. A node writes this note when its clock is set back
//! while it runs. If the node was stopped at that time, the operator writes it with
//! `hongyan repair --accept-clock`.
//!
//! A second note, `followed`, keeps the [confirmation](hongyan_core::replica::Options::followed) that the
//! clocks of all other members *follow* these timestamps: that their own timestamps continue after them.
//!
//! A third note, `reached`, is for a store that several nodes share. It says how far the timestamps of this
//! node have come, so that the node does not take the future timestamps of another one for its own.
//!
//! Notes are written with `Store::clean`, also inside of `Hub::read`. The store has two newest times:
//! `checkpoint.at` is that of its newest checkpoint, which is written only now and then, and `latest` is the
//! timestamp after which the node's clock continues at a start.

use crate::leaps;
use anyhow::ensure;
use hongyan_core::{
    model::{Clock, Timestamp},
    read::View,
    replica::ClockStatus,
    store::{Change, Note, Result, Store},
};
use hongyan_hub::{Hub, leaps::RENEWAL};
use std::time::Duration;
use tracing::warn;

const LOG: &str = "hongyan_hub::leaps";
/// How far the clock may be behind the newest stored data.
const MAX_LAG: Duration = Duration::from_secs(60);
const INTERVAL: Duration = Duration::from_secs(1);

/// How far `newest` is ahead of both the clock and the time up to which future timestamps are accepted.
fn unaccepted_lead(store: &dyn Store, newest: Timestamp, now: Timestamp) -> Result<Duration> {
    let accepted = Note::future_accepted().time(store)?;
    Ok(newest.since(now.max(accepted)))
}

/// Fails if the clock is behind the newest stored data, unless that is accepted. Blocks.
pub fn check(store: &dyn Store, now: Timestamp) -> anyhow::Result<()> {
    let newest = store.state()?.checkpoint.at;
    let behind = newest.since(now).as_secs();
    ensure!(
        unaccepted_lead(store, newest, now)?.as_secs() <= MAX_LAG.as_secs(),
        "the clock of this machine is {behind} s behind the newest stored data. Correct the clock, then \
         start the node again. If the clock is right, it was ahead before. Then run: hongyan repair \
         --accept-clock"
    );
    Ok(())
}

/// Lets the node start although the stored timestamps are in the future. Returns by how much they are.
/// Blocks.
pub fn accept(store: &dyn Store, now: Timestamp) -> Result<Duration> {
    let state = store.state()?;
    let newest = state.latest.max(state.checkpoint.at);

    // The newest timestamp grows with every item. To save writes, the note is updated only when it is 30 s
    // behind.
    if unaccepted_lead(store, newest, now)? > MAX_LAG / 2 {
        store.clean(&[Change::Note(Note::future_accepted(), Some(newest.0))])?;
    }
    Ok(newest.since(now))
}

/// Updates the note `future_accepted` if the system clock has jumped or the node's timestamps are in the
/// future. Updates `followed` only in the second case, and not during a jump. Returns the state of the clock.
pub async fn remember(hub: &Hub) -> Result<ClockStatus> {
    let clock = hub.clock().await;
    if !clock.has_jumped && clock.lead <= Clock::MAX_LEAD {
        return Ok(clock);
    }

    let now = hub.now();
    let write = hub.read(move |View { store, .. }| {
        accept(store, now)?;
        // `followed` grows with every item, and stays a little more than `MAX_SKEW` ahead of the items. So
        // the note has to be updated only when it is off by that much.
        if !clock.has_jumped && clock.followed.abs_diff(Note::followed().time(store)?) > Clock::MAX_SKEW {
            store.clean(&[Change::Note(Note::followed(), Some(clock.followed.0))])?;
        }
        Ok(clock)
    });
    write.await
}

/// Stores how far the clock of the node has come. Without this note, its next start would continue after the
/// future timestamps that other nodes have written to a shared store.
pub async fn remember_reached(hub: &Hub) -> Result<()> {
    let reached = hub.clock().await.reached;
    if reached == Timestamp::ZERO {
        return Ok(());
    }

    let note = Change::Note(Note::reached(hub.node()), Some(reached.0));
    hub.read(move |View { store, .. }| store.clean(&[note])).await
}

/// Repeats [`remember_reached`] once a shared store has future timestamps, so that the note also exists after
/// a crash. Never returns.
pub async fn keep_reached(hub: Hub) {
    let latest = hub.read(|View { store, .. }| Ok(store.state()?.latest)).await;
    let had_future = latest.map_or(true, |latest| latest.since(hub.now()) > Clock::MAX_LEAD);
    loop {
        // `has_ignored`: the node has got timestamps of others that were too far ahead to follow.
        if had_future || hub.clock().await.has_ignored {
            // Without the note, the next start is only more cautious.
            let _ = remember_reached(&hub).await;
        }
        tokio::time::sleep(Clock::MAX_SKEW / 2).await;
    }
}

/// Keeps the first two notes current, and looks for [leaps]. Calls `restart` if the clock was set back. Never
/// returns.
pub async fn run(hub: Hub, restart: impl Fn()) {
    let job = hub.jobs().register("watch_clock");
    let mut plausible = Timestamp::ZERO;
    let mut has_leapt = false;
    let mut had_jumped = false;
    loop {
        let run = job.due(INTERVAL).await;
        let clock = remember(&hub).await;
        let ClockStatus { has_jumped, needs_restart, .. } = clock.as_ref().copied().unwrap_or_default();
        if has_jumped && !had_jumped {
            warn!(target: LOG, "the system clock has jumped. Changes fail as busy for 10 s");
        }
        had_jumped = has_jumped;
        if needs_restart {
            warn!(target: LOG, "the system clock was set back. The node starts again");
            restart();
        }

        let mut result = clock.map(drop);
        let now = hub.now();
        // A leap is a reading of the clock long after the last accepted one, the plausible time. That time is
        // renewed daily. After a leap, each run checks whether the clock is accepted by now.
        if now.since(plausible) > RENEWAL || has_leapt {
            match leaps::look(&hub).await {
                Ok(time) => plausible = time,
                Err(error) => result = result.and(Err(error)),
            }
        }
        has_leapt = hub.check_clock(now).is_err();
        run.finish(&result);
    }
}
