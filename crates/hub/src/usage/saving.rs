//! Writes the sheets of this node into the log, and removes old ones.

use super::{Day, Usage, meter::Sheet};
use crate::ActionError;
use hongyan_core::{
    log::{FactKey, FactValue, Table},
    model::UserKey,
    read::{View, records},
    store::{Result as StoreResult, Space, Store as _},
    time::minutes,
};
use std::{sync::Arc, time::Duration};

/// The time between two saves. A crash loses what the node has counted since the last one.
const INTERVAL: Duration = minutes(5);
/// The longest delay of a shutdown.
const LAST_SAVE_TIMEOUT: Duration = Duration::from_secs(2);
/// The number of past days whose records are kept: two years.
const KEPT_DAYS: u64 = 731;
/// The most old records of an app that one save removes.
const MAX_REMOVALS: usize = 1_000;

type Facts = Vec<(FactKey, Option<FactValue>)>;

/// The facts that store a sheet, and remove the app's records from before the day `oldest`. None if the
/// store has the sheet as it is.
fn changes(view: View<'_>, sheet: &Sheet, oldest: Day) -> StoreResult<Facts> {
    let owner = UserKey::of_app(&sheet.app);
    let key = |name: Arc<str>| FactKey::Record(Table::USAGE, owner.clone(), name);
    let value = serde_json::to_string(&sheet.tally).ok().map(|json| FactValue::Text(json.into()));

    let stored = view.store.fact(&key(sheet.name.clone()))?;
    let mut facts = Vec::new();
    if stored.is_none() {
        // Only a new record makes the table grow, so the search for old ones runs about once a day.
        let oldest = oldest.to_string();
        let expired = records::names(view, Table::USAGE, &owner, "", MAX_REMOVALS, |name| *name < *oldest)?;
        facts.extend(expired.into_iter().map(|name| (key(name), None)));
    }
    if stored.and_then(|fact| fact.value) != value {
        facts.push((key(sheet.name.clone()), value));
    }
    Ok(facts)
}

impl Usage {
    /// Runs the job `usage`. Never returns.
    pub async fn run(self: Arc<Self>) {
        let job = self.hub.jobs().register("usage");
        loop {
            let run = job.due(INTERVAL).await;
            if self.can_save() {
                run.finish(&self.save().await);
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
        self.count_calls().await?;

        let now = self.hub.now();
        let today = Day::of(now);
        let sheets: Vec<_> = self.hub.meter().sheets().cloned().collect();
        if sheets.is_empty() {
            return Ok(());
        }

        let oldest = if self.hub.check_clock(now).is_ok() { today.minus(KEPT_DAYS) } else { Day::default() };
        let read = self.hub.read(move |view| {
            sheets.iter().map(|sheet| changes(view, sheet, oldest)).collect::<StoreResult<Vec<_>>>()
        });
        let requests = self.hub.requests_to_set(read.await?.concat()).await?;
        for answer in self.hub.call_even_if_closed(requests).await {
            answer?;
        }

        // Yesterday's sheets stay, because they answer for records that are still on their way to a peer.
        self.hub.meter().forget_before(today.minus(1));
        Ok(())
    }
}
