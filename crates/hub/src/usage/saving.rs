//! Writes the sheets of this node into the log, and removes old ones.

use super::{Day, Usage, count_calls, meter::Sheet};
use crate::ActionError;
use hongyan_core::{
    log::{FactKey, FactValue, Table},
    model::UserKey,
    read::{View, records},
    store::{Result as StoreResult, Space, Store as _},
    time::minutes,
};
use serde::de::IgnoredAny;
use std::{sync::Arc, time::Duration};

/// The time between two saves. A crash loses what the node has counted since the last one.
const INTERVAL: Duration = minutes(5);
/// The longest delay of a shutdown.
const LAST_SAVE_TIMEOUT: Duration = Duration::from_secs(2);
/// The number of past days whose records are kept: two years.
const KEPT_DAYS: u64 = 731;
/// The most old records that one run of the job removes.
const MAX_REMOVALS: usize = 1_000;
/// Is greater than the name of every record, which begins with its day.
const AFTER_ALL_NAMES: &str = "~";

type Change = (FactKey, Option<FactValue>);

/// The fact that stores a sheet. `None` if the store has the sheet as it is.
fn change(view: View<'_>, sheet: &Sheet) -> StoreResult<Option<Change>> {
    let key = FactKey::Record(Table::USAGE, UserKey::of_app(&sheet.app), sheet.name.clone());
    let value = serde_json::to_string(&sheet.tally).ok().map(|json| FactValue::Text(json.into()));
    let stored = view.store.fact(&key)?.and_then(|fact| fact.value);
    Ok((stored != value).then_some((key, value)))
}

/// The facts that remove the records from before the day `oldest`, also those of apps that no longer exist.
fn removals(view: View<'_>, oldest: &str) -> StoreResult<Vec<Change>> {
    let mut removals = Vec::new();
    let mut previous = None;
    while removals.len() < MAX_REMOVALS {
        let after = previous.as_ref().map(|owner| (owner, AFTER_ALL_NAMES));
        let Some(first) = records::page::<IgnoredAny>(view, Table::USAGE, None, after, 1)?.pop() else {
            break;
        };

        let limit = MAX_REMOVALS - removals.len();
        let expired = records::names(view, Table::USAGE, &first.owner, "", limit, |name| name < oldest)?;
        let removal = |name| (FactKey::Record(Table::USAGE, first.owner.clone(), name), None);
        removals.extend(expired.into_iter().map(removal));
        previous = Some(first.owner);
    }
    Ok(removals)
}

impl Usage {
    /// Runs the job `usage`. Never returns.
    pub async fn run(self: Arc<Self>) {
        let job = self.hub.jobs().register("usage");
        loop {
            let run = job.due(INTERVAL).await;
            if self.can_save() {
                let saved = self.save().await;
                run.finish(&saved.and(self.remove_expired().await));
            }
        }
    }

    /// Saves for the last time, when the sessions have ended. Works after [`Hub::close`](crate::Hub::close).
    pub async fn finish(&self) {
        if !self.can_save() {
            return;
        }
        let saved = tokio::time::timeout(LAST_SAVE_TIMEOUT, self.save()).await;
        if !matches!(saved, Ok(Ok(()))) {
            tracing::warn!("the usage figures of the last minutes may not have been saved");
        }
    }

    /// A full store keeps its reserve for more urgent writes. The sheets wait in memory.
    fn can_save(&self) -> bool {
        self.hub.is_ready() && self.hub.erasing().space() == Space::Free
    }

    /// Writes the sheets that have changed. A record has the whole sheet, so a write can be repeated.
    async fn save(&self) -> Result<(), ActionError> {
        // An earlier copy of a sheet must not be written after a later one.
        let _alone = self.saving.lock().await;
        count_calls(&self.hub).await?;

        let today = Day::of(self.hub.now());
        let sheets: Vec<_> = self.hub.meter().sheets().cloned().collect();
        if sheets.is_empty() {
            return Ok(());
        }

        let read = self.hub.read(move |view| {
            sheets.iter().filter_map(|sheet| change(view, sheet).transpose()).collect::<StoreResult<_>>()
        });
        self.write(read.await?).await?;

        // Yesterday's sheets stay, because they answer for records that are still on their way to a peer.
        self.hub.meter().forget_before(today.minus(1));
        Ok(())
    }

    /// Removes nothing while the clock may be wrong.
    async fn remove_expired(&self) -> Result<(), ActionError> {
        let now = self.hub.now();
        if self.hub.check_clock(now).is_err() {
            return Ok(());
        }
        let oldest = Day::of(now).minus(KEPT_DAYS).to_string();
        self.write(self.hub.read(move |view| removals(view, &oldest)).await?).await
    }

    async fn write(&self, changes: Vec<Change>) -> Result<(), ActionError> {
        if changes.is_empty() {
            return Ok(());
        }
        let requests = self.hub.requests_to_set(changes).await?;
        for answer in self.hub.call_even_if_closed(requests).await {
            answer?;
        }
        Ok(())
    }
}
