//! Reads users from the facts: their profiles, blocks and bans. Also reads the facts about the cluster.
//!
//! A *removed* fact stays in the store, without a value. The store sorts facts by key, so a list is a scan
//! that stops at the first key of another kind or owner. Other modules use [`list`] for that, too.

use super::View;
use crate::{
    log::{Fact, FactKey},
    model::{Timestamp, UserId, UserKey},
    store::Result,
};
use std::sync::Arc;

/// Facts in the first read of a list. Most lists are short.
const FIRST_ROWS: usize = crate::small_in_tests(32, 2);
/// Facts in each further read.
const FURTHER_ROWS: usize = crate::small_in_tests(500, 3);
/// A limit that no list reaches.
pub(super) const ALL: usize = usize::MAX;

/// Name and picture of a user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Profile {
    /// The name. May be empty.
    pub name: Arc<str>,
    /// The URL of the picture. May be empty.
    pub portrait: Arc<str>,
    /// When the user was registered. `None` if the user is not registered.
    pub registered: Option<Timestamp>,
    /// When an earlier user with this id was last erased.
    pub erased: Option<Timestamp>,
}

/// The profile of a user.
pub fn profile(view: View<'_>, user: &UserKey) -> Result<Profile> {
    let text = |key: FactKey| {
        let fact = view.store.fact(&key)?;
        Ok(fact.and_then(|fact| fact.text().cloned()).unwrap_or_default())
    };
    let registered = view.store.fact(&FactKey::Registered(user.clone()))?;
    Ok(Profile {
        name: text(FactKey::Name(user.clone()))?,
        portrait: text(FactKey::Portrait(user.clone()))?,
        registered: registered.and_then(|fact| fact.time()),
        erased: view.store.erasure(UserId::of(user))?,
    })
}

/// At most `limit` facts that were not removed. The scan begins after the key `first`, which is excluded, and
/// ends before the first key for which `in_list` is false.
pub(super) fn list(
    view: View<'_>,
    first: FactKey,
    limit: usize,
    in_list: impl Fn(&FactKey) -> bool,
) -> Result<Vec<(FactKey, Fact)>> {
    list_if(view, first, limit, in_list, |fact| fact.value.is_some())
}

/// Like [`list`], but for the facts that are wanted, removed or not.
pub(super) fn list_if(
    view: View<'_>,
    first: FactKey,
    limit: usize,
    in_list: impl Fn(&FactKey) -> bool,
    is_wanted: impl Fn(&Fact) -> bool,
) -> Result<Vec<(FactKey, Fact)>> {
    let mut facts = Vec::new();
    let mut after = first;
    let mut rows = FIRST_ROWS;
    loop {
        let page = view.store.facts(&after, rows)?;
        let is_last_page = page.len() != rows;

        for (key, fact) in page {
            if facts.len() == limit || !in_list(&key) {
                return Ok(facts);
            }
            after = key.clone();
            if is_wanted(&fact) {
                facts.push((key, fact));
            }
        }

        if is_last_page {
            return Ok(facts);
        }
        rows = FURTHER_ROWS;
    }
}

/// The feature levels that the cluster has reached, and the nodes that it has forgotten.
pub fn cluster(view: View<'_>) -> Result<Vec<(FactKey, Fact)>> {
    let mut facts: Vec<(FactKey, Fact)> = Vec::new();
    // The keys `Level` and `Forgotten` are adjacent in the order of keys.
    // Unlike `list`, this includes removed facts: they decide whether a fact that arrives later is valid.
    loop {
        let after = facts.last().map_or(FactKey::Level(0), |(key, _)| key.clone());
        let page = view.store.facts(&after, FIRST_ROWS)?.into_iter();
        let before = facts.len();
        facts.extend(page.take_while(|(key, _)| matches!(key, FactKey::Level(_) | FactKey::Forgotten(_))));
        if facts.len() - before < FIRST_ROWS {
            return Ok(facts);
        }
    }
}

/// Registered users of an app, in order of their ids, after the user `after`.
pub fn users(view: View<'_>, app: &str, after: &str, limit: usize) -> Result<Vec<UserKey>> {
    let first = UserKey::new(app, after).unwrap_or_else(|_| UserKey::before_all(app));
    let of_app = |key: &FactKey| matches!(key, FactKey::Registered(user) if user.app() == app);
    let facts = list(view, FactKey::Registered(first), limit, of_app)?;
    Ok(facts.into_iter().map(|(key, _)| key.user().clone()).collect())
}

/// Whom a user has blocked, newest first.
pub fn blocks(view: View<'_>, user: &UserKey) -> Result<Vec<Arc<str>>> {
    let own = |key: &FactKey| matches!(key, FactKey::Blocked(owner, _) if owner == user);
    let mut facts = list(view, FactKey::Blocked(user.clone(), "".into()), ALL, own)?;
    facts.sort_by_key(|(_, fact)| std::cmp::Reverse(fact.at));
    let id = |(key, _)| if let FactKey::Blocked(_, other) = key { Some(other) } else { None };
    Ok(facts.into_iter().filter_map(id).collect())
}

/// Users of an app who are banned at `now`, and until when. The longest bans come first.
pub fn banned(view: View<'_>, app: &str, now: Timestamp) -> Result<Vec<(UserKey, Timestamp)>> {
    let of_app = |key: &FactKey| matches!(key, FactKey::Banned(user) if user.app() == app);
    let facts = list(view, FactKey::Banned(UserKey::before_all(app)), ALL, of_app)?;
    let ban = |(key, fact): (FactKey, Fact)| Some((key.user().clone(), fact.time()?));

    let mut running: Vec<_> = facts.into_iter().filter_map(ban).filter(|(_, until)| *until > now).collect();
    running.sort_by(|(a, a_until), (b, b_until)| b_until.cmp(a_until).then_with(|| a.cmp(b)));
    Ok(running)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        log::{Body, FactValue, Item, ItemId, Series},
        model::NodeId,
        read::Position,
        store::{Batch, MemoryStore, Store},
    };

    #[test]
    fn lists_contain_only_valid_facts_of_the_right_user_and_app() {
        let user = |id| UserKey::new("app", id).unwrap();
        let other = UserKey::new("app2", "ann").unwrap();
        let time = |at| Some(FactValue::Time(Timestamp(at)));
        let facts = [
            (FactKey::Registered(user("bo")), time(1)),
            (FactKey::Registered(user("ann")), time(2)),
            (FactKey::Registered(other.clone()), time(2)),
            (FactKey::Name(user("ann")), Some(FactValue::Text("Ann".into()))),
            (FactKey::Blocked(user("ann"), "bo".into()), time(4)),
            (FactKey::Blocked(user("ann"), "cy".into()), time(5)),
            (FactKey::Blocked(user("ann"), "di".into()), None),
            (FactKey::Blocked(user("bo"), "ann".into()), time(5)),
            (FactKey::Banned(user("bo")), time(100)),
            (FactKey::Banned(user("cy")), time(50)),
            (FactKey::Banned(user("di")), time(200)),
            (FactKey::Banned(other), time(200)),
        ];
        let store = MemoryStore::default();
        let item = |(n, (key, value)): (usize, (FactKey, Option<FactValue>))| {
            let number = n as u64 + 1;
            let id = ItemId { series: Series { node: NodeId(1), epoch: 1, facts: true }, number };
            Item::new(id, Body::Fact(key, Fact { at: Timestamp(number), value })).unwrap()
        };
        let items = facts.into_iter().enumerate().map(item).collect();
        store.append(&Batch { items, ..Batch::default() }).unwrap();
        let end = Position::default();
        let view = View { store: &store, end: &end };
        assert_eq!(users(view, "app", "", 9).unwrap(), [user("ann"), user("bo")]);
        assert_eq!(users(view, "app", "ann", 9).unwrap(), [user("bo")]);
        assert_eq!(blocks(view, &user("ann")).unwrap(), ["cy".into(), "bo".into()]);
        let expected = [(user("di"), Timestamp(200)), (user("bo"), Timestamp(100))];
        assert_eq!(banned(view, "app", Timestamp(50)).unwrap(), expected);
        let ann = profile(view, &user("ann")).unwrap();
        assert_eq!((&*ann.name, &*ann.portrait, ann.registered), ("Ann", "", Some(Timestamp(2))));
    }
}
