//! The records that decide who may send a private message, and who may connect.

use super::{View, records};
use crate::{
    log::{Fact, FactKey, Table},
    model::{Kind, Timestamp, UserKey},
    store::Result,
};

/// White lists. The owner is the receiver, and a name is the id of a sender. The record without a name is `true` while the list is on.
pub const WHITE_LISTS: Table = Table(61);
/// Deactivated users. The owner is the app, and the name is the user's id.
pub const DEACTIVATED: Table = Table(62);

/// The key of the fact that a user is deactivated.
#[must_use]
pub fn deactivation(user: &UserKey) -> FactKey {
    FactKey::Record(DEACTIVATED, UserKey::of_app(user.app()), user.id().into())
}

/// Whether a user is deactivated.
///
/// # Errors
/// If the store cannot be read.
pub fn is_deactivated(view: View<'_>, user: &UserKey) -> Result<bool> {
    Ok(view.store.fact(&deactivation(user))?.is_some_and(|fact| fact.value.is_some()))
}

/// Whether `to` refuses the private messages of `from`, and whether `from` is muted in private conversations at `now`.
///
/// # Errors
/// If the store cannot be read.
pub fn private(view: View<'_>, from: &UserKey, to: &UserKey, now: Timestamp) -> Result<(bool, bool)> {
    let listed = |name: &str| FactKey::Record(WHITE_LISTS, to.clone(), name.into());
    let keys = [
        FactKey::Blocked(to.clone(), from.id().into()),
        deactivation(to),
        listed(""),
        FactKey::MutedInAll(Kind::Private, from.clone()),
    ];
    let mut facts =
        view.store.facts_of(&keys)?.into_iter().map(|fact| fact.filter(|fact| fact.value.is_some()));
    let [blocked, deactivated, list, muted]: [Option<Fact>; 4] =
        std::array::from_fn(|_| facts.next().flatten());
    let has_list = from != to && list.as_ref().and_then(records::value) == Some(true);
    let is_refused = blocked.is_some()
        || deactivated.is_some()
        || has_list && view.store.fact(&listed(from.id()))?.is_none_or(|fact| fact.value.is_none());
    Ok((is_refused, muted.and_then(|fact| fact.time()).is_some_and(|until| until > now)))
}
