//! Reads friendships. Each of two users has a record of the other, and they are friends while both records
//! exist.

use super::{View, records};
use crate::{
    log::{FactKey, Table},
    model::{Timestamp, UserKey},
    store::Result,
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};

/// One user's record of a friendship.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Friend {
    /// When it began.
    pub since: Timestamp,
    /// What the user has attached to the friend. The friend does not see it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub attributes: BTreeMap<Arc<str>, Arc<str>>,
}

/// The key of the record that `user` has of `other`.
#[must_use]
pub fn key(user: &UserKey, other: &UserKey) -> FactKey {
    FactKey::Record(Table::FRIENDS, user.clone(), other.id().into())
}

/// The key of the name that `user` has given to `other`. Push notifications use it, too.
#[must_use]
pub fn remark_key(user: &UserKey, other: &UserKey) -> FactKey {
    FactKey::Record(Table::REMARKS, user.clone(), other.id().into())
}

/// The record that `user` has of `other`, if they are friends.
pub fn get(view: View<'_>, user: &UserKey, other: &UserKey) -> Result<Option<Friend>> {
    // Both records have to exist. That of `user` is the last one.
    let facts = view.store.facts_of(&[key(other, user), key(user, other)])?;
    let halves: Option<Vec<Friend>> = facts.iter().map(|fact| records::value(fact.as_ref()?)).collect();
    Ok(halves.and_then(|mut halves| halves.pop()))
}

/// Whether two users are friends.
pub fn are_friends(view: View<'_>, user: &UserKey, other: &UserKey) -> Result<bool> {
    Ok(get(view, user, other)?.is_some())
}

/// All friends of a user, in the order of their ids.
pub fn all(view: View<'_>, user: &UserKey) -> Result<Vec<(UserKey, Friend)>> {
    let own_halves = records::of::<Friend>(view, Table::FRIENDS, user)?.into_iter();
    let mut friends: Vec<_> =
        own_halves.filter_map(|record| Some((user.sibling(&record.name).ok()?, record.value))).collect();

    let keys: Vec<_> = friends.iter().map(|(other, _)| key(other, user)).collect();
    let mut their_halves = view.store.facts_of(&keys)?.into_iter();
    friends.retain(|_| their_halves.next().flatten().is_some_and(|fact| fact.value.is_some()));
    Ok(friends)
}

/// The name that `user` has given to `other`. Empty if there is none.
pub fn remark(view: View<'_>, user: &UserKey, other: &UserKey) -> Result<Arc<str>> {
    Ok(records::get(view, Table::REMARKS, user, other.id())?.unwrap_or_default())
}

/// Whether an app that allows messages only between friends refuses those of two users.
pub fn are_strangers(view: View<'_>, user: &UserKey, other: &UserKey) -> Result<bool> {
    Ok(user != other && !are_friends(view, user, other)?)
}
