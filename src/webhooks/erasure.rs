//! Removes the events about erased users that are set aside. Those of `presence` and `rooms` contain an id and an address.
//!
//! An erasure ends the user's sessions, which causes further events. They are removed, too, unless the id is registered again.

use super::{Webhooks, aside::SetAside};
use crate::{
    hub::{Change, NotRegistered},
    log::Table,
    model::{MessageId, UserId, UserKey},
    read::{self, View, records},
    store::{Erasing, StoreError},
};
use serde_json::Value;
use std::{sync::Arc, time::Duration};
use tokio::time::sleep;

/// Records that are read at a time.
const PAGE: usize = 1_000;
/// One search serves all erasures of this time. It is also the pause after a failure.
const DELAY: Duration = Duration::from_secs(3);

/// Whether the event that is set aside under this name is about an erased user of `app`.
fn is_erased(
    view: View<'_>,
    erasures: &Erasing,
    (app, name): (&UserKey, &str),
    event: &SetAside,
) -> Result<bool, StoreError> {
    let (Some(body), Ok(id)) = (&event.body, name.parse::<MessageId>()) else { return Ok(false) };
    let body: Value = serde_json::from_str(body).unwrap_or_default();
    let named = body[0]["userid"].as_str().or_else(|| body[0]["userIds"][0].as_str());
    let Some(user) = named.and_then(|named| app.sibling(named).ok()) else { return Ok(false) };
    let Some(erased) = erasures.erased_at(UserId::of(&user)) else { return Ok(false) };
    Ok(id.time() <= erased || read::profile(view, &user)?.registered.is_none())
}

impl Webhooks {
    /// Removes all events about erased users that are set aside.
    ///
    /// # Errors
    /// If the store fails. The call can be repeated.
    pub async fn remove_erased(&self) -> Result<(), NotRegistered> {
        let mut after: Option<(UserKey, Arc<str>)> = None;
        loop {
            let erasures = self.hub.erasing();
            let page = self.hub.read(move |view| {
                let from = after.as_ref().map(|(owner, name)| (owner, &**name));
                let page = records::page::<SetAside>(view, Table::EVENTS_SET_ASIDE, None, from, PAGE)?;
                let mut erased = Vec::new();
                for of in &page {
                    if is_erased(view, &erasures, (&of.owner, &of.name), &of.value)? {
                        erased.push((of.owner.clone(), of.name.clone(), None::<()>));
                    }
                }
                let last = page.last().filter(|_| page.len() == PAGE);
                Ok((erased, last.map(|of| (of.owner.clone(), of.name.clone()))))
            });
            let (erased, next) = page.await?;
            if !erased.is_empty() {
                self.hub.set_records(Table::EVENTS_SET_ASIDE, erased).await?;
            }
            if next.is_none() {
                return Ok(());
            }
            after = next;
        }
    }

    /// Whether a changed record is that of an event about an erased user. `true` if that cannot be read.
    async fn concerns_erased(&self, change: Change) -> bool {
        let Change::Record(app, name) = change else { return true };
        let erasures = self.hub.erasing();
        let found = self.hub.read(move |view| {
            match records::get::<SetAside>(view, Table::EVENTS_SET_ASIDE, &app, &name)? {
                Some(event) => is_erased(view, &erasures, (&app, &name), &event),
                None => Ok(false),
            }
        });
        found.await.unwrap_or(true)
    }

    /// Removes such events after the start, after each erasure, and when one is set aside. Never returns.
    pub(super) async fn follow_erasures(&self) {
        let (mut erasures, mut events) =
            (self.hub.changes(Table::ERASURES), self.hub.changes(Table::EVENTS_SET_ASIDE));
        loop {
            sleep(DELAY).await;
            while erasures.try_next().or_else(|| events.try_next()).is_some() {}
            if !self.hub.is_ready() || self.remove_erased().await.is_err() {
                continue;
            }
            loop {
                let change = tokio::select! {
                    _ = erasures.next() => break,
                    change = events.next() => change,
                };
                if self.concerns_erased(change).await {
                    break;
                }
            }
        }
    }
}
