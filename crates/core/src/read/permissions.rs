//! Who may reach whom: blocks, white lists and mutes.

use super::{View, records};
use crate::{
    account::deactivation,
    log::{Fact, FactKey, Table},
    model::{Kind, Timestamp, UserKey},
    refused::Refused,
    store::Result,
};

/// Whether `to` refuses the private messages of `from`, and whether `from` is muted in private conversations at `now`.
///
/// # Errors
/// If the store cannot be read.
pub fn private(view: View<'_>, from: &UserKey, to: &UserKey, now: Timestamp) -> Result<(bool, bool)> {
    let listed = |name: &str| FactKey::Record(Table::WHITE_LISTS, to.clone(), name.into());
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

/// Why `from` cannot add `to` to a discussion. Whatever stops private messages or all messages to groups also stops this.
///
/// # Errors
/// If the store cannot be read.
pub fn invitation(view: View<'_>, from: &UserKey, to: &UserKey, now: Timestamp) -> Result<Option<Refused>> {
    let (is_blocked, is_muted) = private(view, from, to, now)?;
    if is_blocked {
        return Ok(Some(Refused::Blocked { to: to.id().into() }));
    }
    let in_groups = view.store.fact(&FactKey::MutedInAll(Kind::Group, from.clone()))?;
    let is_muted = is_muted || in_groups.and_then(|fact| fact.time()).is_some_and(|until| until > now);
    Ok(is_muted.then(|| Refused::Muted { group: "new conversations".into() }))
}
