//! The *directory*: the registered users of an app, sorted by the pinyin (the Latin spelling) of their names.
//!
//! The store has no such index. The first request therefore reads all names. The sorted list stays in memory
//! while it is used, and later requests read only the users who have changed.

use super::pinyin::{self, Search};
use hongyan_core::{
    contacts::paging::{self, Page, Wanted},
    log::{Fact, FactKey},
    model::UserKey,
    read::{self, View},
    store::StoreError,
};
use hongyan_hub::{AppCache, Changes, Hub};
use std::{collections::HashSet, sync::Arc};

/// Users who are read at a time.
const USERS_PER_READ: usize = 5_000;
/// Maximum number of users whom a search examines for one page.
const MAX_SEARCHED: usize = 50_000;

/// A user in a list that is sorted by pinyin.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Entry {
    /// The sort key of the shown name, followed by the user's id, which makes the key unique.
    pub key: Box<str>,
    pub name: Arc<str>,
    pub user: UserKey,
}

impl Entry {
    /// An entry that is sorted by `remark`, the viewer's private name for the user. If that is empty, `name`
    /// counts, and without a name, the id.
    pub(super) fn new(user: UserKey, name: Arc<str>, remark: &str) -> Self {
        let shown =
            [remark, &name].into_iter().find(|text| !text.trim().is_empty()).unwrap_or_else(|| user.id());
        Self { key: format!("{}\t{}", pinyin::sort_key(shown), user.id()).into(), name, user }
    }

    pub(super) fn matches(&self, search: &Search) -> bool {
        search.is_empty() || search.matches(&self.name) || search.matches(self.user.id())
    }
}

/// All users of an app, sorted.
pub(super) struct Users(Vec<Entry>);

impl Users {
    pub(super) const fn len(&self) -> usize {
        self.0.len()
    }

    /// A page of the users who match a search.
    pub(super) fn page(&self, search: &Search, wanted: &Wanted) -> Page<&Entry> {
        let first =
            wanted.after.as_deref().map_or(0, |after| self.0.partition_point(|entry| *entry.key <= *after));

        // The next page begins after the last user who was examined, so a page can be short or empty.
        let mut rows = Vec::new();
        let mut end = first;
        for entry in self.0[first..].iter().take(MAX_SEARCHED) {
            if entry.matches(search) {
                if rows.len() == wanted.limit {
                    break;
                }
                rows.push(entry);
            }
            end += 1;
        }
        Page { rows, next: (end < self.0.len()).then(|| paging::token(&self.0[end - 1].key)) }
    }
}

/// The cached users of an app.
struct List {
    users: Arc<Users>,
    /// A subscription to the changes of names and registrations that `users` may lack.
    changes: Changes,
}

/// The cached list of each app. A failed update discards it, and the next read loads it again.
#[derive(Default)]
pub(crate) struct Directories(AppCache<List>);

impl Directories {
    /// The current list of an app. All users of the app share the list, so `hub` must not be a session's
    /// handle, which would charge the reads to one user.
    pub(super) async fn users(&self, hub: &Hub, app: &str) -> Result<Arc<Users>, StoreError> {
        let mut slot = self.0.lock(app).await;
        let list = match slot.take() {
            Some(list) => update(hub, app, list).await?,
            None => load(hub, app).await?,
        };
        Ok(slot.insert(list).users.clone())
    }

    /// Drops the lists that are not used. Never returns.
    pub(crate) async fn drop_unused(&self) {
        self.0.drop_unused().await;
    }
}

/// The names of users, in their order.
pub(super) fn names(view: View<'_>, users: &[UserKey]) -> Result<Vec<Arc<str>>, StoreError> {
    let facts = view.store.facts_of(&users.iter().cloned().map(FactKey::Name).collect::<Vec<_>>())?;
    Ok(facts.iter().map(|fact| fact.as_ref().and_then(Fact::text).cloned().unwrap_or_default()).collect())
}

fn entries(view: View<'_>, users: Vec<UserKey>) -> Result<Vec<Entry>, StoreError> {
    let names = names(view, &users)?;
    Ok(users.into_iter().zip(names).map(|(user, name)| Entry::new(user, name, "")).collect())
}

/// Reads and sorts all users of an app.
async fn load(hub: &Hub, app: &str) -> Result<List, StoreError> {
    // Subscribes first, so that no change during the reads is lost.
    let changes = hub.names();

    let mut all = Vec::<Entry>::new();
    loop {
        let app = app.to_owned();
        let after = all.last().map_or_default(|last| last.user.id().to_owned());
        let page =
            hub.read(move |view| entries(view, read::users(view, &app, &after, USERS_PER_READ)?)).await?;
        let is_last = page.len() < USERS_PER_READ;
        all.extend(page);
        if is_last {
            break;
        }
    }

    let sorted = hub.read(move |_| {
        all.sort_unstable();
        Ok(Arc::new(Users(all)))
    });
    Ok(List { users: sorted.await?, changes })
}

/// Applies the changes since a list was last read.
async fn update(hub: &Hub, app: &str, List { users, mut changes }: List) -> Result<List, StoreError> {
    let Some(changed) = changes.take_owners(app) else { return load(hub, app).await };
    if changed.is_empty() {
        return Ok(List { users, changes });
    }

    let updated = hub.read(move |view| {
        let mut all = Arc::try_unwrap(users).map_or_else(|shared| shared.0.clone(), |users| users.0);
        all.retain(|entry| !changed.contains(&entry.user));
        all.extend(entries(view, registered(view, changed)?)?);
        // This sort is fast for a list that is almost sorted.
        all.sort();
        Ok(Arc::new(Users(all)))
    });
    Ok(List { users: updated.await?, changes })
}

/// Those of `users` who are registered.
fn registered(view: View<'_>, users: HashSet<UserKey>) -> Result<Vec<UserKey>, StoreError> {
    let keys: Vec<_> = users.into_iter().map(FactKey::Registered).collect();
    let facts = view.store.facts_of(&keys)?;

    let mut registered = Vec::new();
    for (key, fact) in keys.iter().zip(facts) {
        if fact.is_some_and(|fact| fact.value.is_some()) {
            registered.push(key.user().clone());
        }
    }
    Ok(registered)
}
