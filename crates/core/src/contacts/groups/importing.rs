//! The records of a hosted group that comes from another service.

use super::{
    Appointment, CREATED, Created, Edit, Group, MANAGER, OWNER, Permissions, key_of, lists, named,
    roles::MAX_MANAGERS, text_value,
};
use crate::{
    contacts::{Rules, Why, plan::encode},
    log::{Fact, FactKey, FactValue, GroupKey},
    model::{Timestamp, UserKey},
    read::View,
    refused::Refused,
};

/// The facts that make a group hosted, for an import to write unless they have changed here. None if the group has got an owner here.
///
/// * `time`: when the group was created. An earlier import's time stays.
///
/// # Errors
/// If a text is invalid, the owner or a manager is not a member, or the store cannot be read.
pub fn imported(
    view: View<'_>,
    rules: &Rules,
    key: &GroupKey,
    (owner, managers): (&UserKey, &[UserKey]),
    edit: &Edit,
    time: Timestamp,
) -> Result<Vec<(FactKey, FactValue)>, Refused> {
    edit.check(rules)?;
    let known = Group::read(view, key)?;
    if known.as_ref().is_some_and(|group| group.begin > Fact::IMPORTED_UNTIL) {
        return Ok(Vec::new());
    }
    if managers.len() > MAX_MANAGERS {
        return Err(Why::TooMany.because(format!("a group can have {MAX_MANAGERS} managers")));
    }
    let created = Created { creator: owner.id().into(), time, needs_link: false };
    let created = known.map_or(created, |group| group.created);
    let appoint = |user: &UserKey| {
        if view.store.member(key.conversation(), user.id())?.is_empty() {
            return Err(
                Why::NotMember.because(format!("{} is not a member. Import the members first", user.id()))
            );
        }
        // The first term, so that a user who has left the group here does not get the role back.
        Ok(encode(&Appointment { user: user.id().into(), term: Timestamp::ZERO, since: created.time }))
    };
    let mut facts: Vec<_> = lists::entries(key, created.time).map(|entry| (entry, encode(&true))).into();
    let permissions = Permissions::default().with(edit.permissions).records(None);
    facts.extend(permissions.into_iter().map(|(name, value)| (key_of(key, &name), value)));
    facts.push((key_of(key, OWNER), appoint(owner)?));
    for manager in managers.iter().filter(|manager| *manager != owner) {
        facts.push((key_of(key, &named(MANAGER, manager.id())), appoint(manager)?));
    }
    facts.extend(edit.records().filter_map(|(name, text)| Some((key_of(key, &name), text_value(text, "")?))));
    facts.push((key_of(key, CREATED), encode(&created)));
    Ok(facts)
}
