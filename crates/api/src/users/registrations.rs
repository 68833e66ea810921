//! The users of an app in the order of their registration, for `user/query`.
//!
//! The store has them in the order of their ids. The first page therefore reads all of them. The sorted list
//! stays in memory while it is used, and further pages read only the registrations that have changed.

use hongyan_core::{
    log::FactKey,
    model::{Timestamp, UserKey},
    store::StoreError,
};
use hongyan_hub::{AppCache, Changes, Hub};
use std::sync::Arc;

/// Registrations that are read at a time.
const ROWS: usize = 5_000;

/// When a user was registered, and the user.
type Entry = (Timestamp, UserKey);

struct List {
    /// Oldest first.
    users: Vec<Entry>,
    /// Reports the registrations that have changed since `users` was read.
    changes: Changes,
}

/// The cached list of each app. A failed update discards it, and the next read loads it again.
#[derive(Default)]
pub struct Registrations(AppCache<List>);

impl Registrations {
    /// The number of an app's users, and up to `size` of them after the first `skip`.
    pub(crate) async fn page(
        &self,
        hub: &Hub,
        app: &Arc<str>,
        newest_first: bool,
        skip: usize,
        size: usize,
    ) -> Result<(usize, Vec<Entry>), StoreError> {
        let mut slot = self.0.lock(app).await;
        let list = match slot.take() {
            Some(list) => update(hub, app, list).await?,
            None => load(hub, app).await?,
        };

        let users = &slot.insert(list).users;
        let page = if newest_first {
            users.iter().rev().skip(skip).take(size).cloned().collect()
        } else {
            users.iter().skip(skip).take(size).cloned().collect()
        };
        Ok((users.len(), page))
    }

    /// Drops the lists that are not used. Never returns.
    pub async fn run(self: Arc<Self>) {
        self.0.drop_unused().await;
    }
}

/// Reads and sorts all registrations of an app. It reads in steps, so that other reads of the app can run in
/// between.
async fn load(hub: &Hub, app: &str) -> Result<List, StoreError> {
    let changes = hub.registrations();

    let mut users = Vec::new();
    let mut after = Some(FactKey::Registered(UserKey::before_all(app)));
    while let Some(first) = after {
        let mut facts = hub.read(move |view| view.store.facts(&first, ROWS)).await?;
        facts.retain(|(key, _)| matches!(key, FactKey::Registered(user) if user.app() == app));
        after = match facts.last() {
            Some((key, _)) if facts.len() == ROWS => Some(key.clone()),
            _ => None,
        };
        users.extend(facts.iter().filter_map(|(key, fact)| Some((fact.time()?, key.user().clone()))));
    }

    // This reads nothing. It only moves the long sort to a thread for reads.
    let sorted = hub.read(move |_| {
        users.sort_unstable();
        Ok(users)
    });
    Ok(List { users: sorted.await?, changes })
}

/// Applies the changes since the list was read. If some of them are unknown, loads the whole list again.
async fn update(hub: &Hub, app: &str, List { mut users, mut changes }: List) -> Result<List, StoreError> {
    let Some(changed) = changes.take_owners(app) else { return load(hub, app).await };
    if changed.is_empty() {
        return Ok(List { users, changes });
    }

    let updated = hub.read(move |view| {
        users.retain(|(_, user)| !changed.contains(user));
        let keys: Vec<_> = changed.into_iter().map(FactKey::Registered).collect();
        for (key, fact) in keys.iter().zip(view.store.facts_of(&keys)?) {
            users.extend(fact.and_then(|fact| fact.time()).map(|at| (at, key.user().clone())));
        }
        // This sort is fast for a list that is almost sorted.
        users.sort();
        Ok(users)
    });
    Ok(List { users: updated.await?, changes })
}
