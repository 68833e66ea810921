//! Timestamps in the store that are later than the clock.
//!
//! At a start, they usually mean that the clock is behind, so the node refuses to start. If the clock was ahead instead, a note in the store
//! says so. A node writes it when its clock is set back while it runs. Otherwise, the operator does, with `hongyan repair --accept-clock`.

use crate::leaps;
use anyhow::ensure;
use hongyan_core::{
    model::Timestamp,
    store::{Change, Note, Result, Store},
};
use hongyan_hub::{Hub, leaps::RENEWAL};
use std::time::Duration;

/// How far the clock may be behind the newest stored data.
pub const MAX_LAG: Duration = Duration::from_secs(60);
const INTERVAL: Duration = Duration::from_secs(1);

/// Fails if the clock is behind the newest stored data, unless that is accepted. Blocks.
pub fn check(store: &dyn Store, now: Timestamp) -> anyhow::Result<()> {
    let newest = store.state()?.checkpoint.at;
    let behind = newest.since(now).as_secs();
    ensure!(
        newest.since(now.max(accepted(store)?)).as_secs() <= MAX_LAG.as_secs(),
        "the clock of this machine is {behind} s behind the newest stored data. Correct the clock, then start the node again. \
         If the clock is right, it was ahead before. Then run: hongyan repair --accept-clock"
    );
    Ok(())
}

/// Lets the node start although the stored timestamps are in the future. Returns by how much they are. Blocks.
pub fn accept(store: &dyn Store, now: Timestamp) -> Result<Duration> {
    let state = store.state()?;
    let newest = state.latest.max(state.checkpoint.at);

    // The newest timestamp grows with every item. To save writes, the note is updated only when it is 30 s behind.
    if newest.since(now.max(accepted(store)?)) > MAX_LAG / 2 {
        store.clean(&[Change::Note(Note::future_accepted(), Some(newest.0))])?;
    }
    Ok(newest.since(now))
}

fn accepted(store: &dyn Store) -> Result<Timestamp> {
    Ok(Timestamp(store.notes_of(&[Note::future_accepted()])?.pop().flatten().unwrap_or_default()))
}

/// Accepts the timestamps of a running node whose clock was set back, and looks for [leaps]. Never returns.
pub async fn run(hub: Hub) {
    let job = hub.jobs().register("watch_clock");
    let mut plausible = Timestamp::ZERO;
    let mut has_leapt = false;
    loop {
        let run = job.due(INTERVAL).await;
        let now = hub.now();
        let mut result = match hub.clock_lead().await {
            Some(lead) if lead > MAX_LAG / 2 => hub.read(move |view| accept(view.store, now).map(drop)).await,
            _ => Ok(()),
        };
        if now.since(plausible) > RENEWAL || has_leapt {
            result = result.and(leaps::look(&hub).await.map(|time| plausible = time));
        }
        has_leapt = hub.check_clock(now).is_err();
        run.finish(&result);
    }
}
