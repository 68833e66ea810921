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
/// The group must never have been dismissed here.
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
    if edit.name.is_some() {
        return Err(Refused::Invalid(
            "groupProfile has a name. Import it as groupName, with the members".into(),
        ));
    }
    let known = Group::read(view, key)?;
    let key_of = |key, name: &str| key_of(key, Timestamp::ZERO, name);
    if view.store.fact(&key_of(key, CREATED))?.is_some_and(|fact| fact.at > Fact::IMPORTED_UNTIL) {
        return Ok(Vec::new());
    }
    if managers.len() > MAX_MANAGERS {
        return Err(Why::TooMany.because(format!("a group can have {MAX_MANAGERS} managers")));
    }
    let created = Created { creator: owner.id().into(), time, needs_link: false };
    let created = known.as_ref().map_or(created, |group| group.created.clone());
    let appoint = |name: &str, user: &UserKey| {
        // An earlier import has appointed the user. If he or she has left since, the role does not return.
        if known
            .as_ref()
            .and_then(|group| group.value::<Appointment>(name))
            .is_some_and(|of| *of.user == *user.id())
        {
            return Ok(None);
        }
        let changes = view.store.member(key.conversation(), user.id())?;
        if !changes.is_member() {
            return Err(
                Why::NotMember.because(format!("{} is not a member. Import the members first", user.id()))
            );
        }
        crate::contacts::check_active(view, user)?;
        let appointment = Appointment { user: user.id().into(), term: changes.term(), since: created.time };
        Ok(Some((key_of(key, name), encode(&appointment))))
    };
    let mut facts: Vec<_> = lists::entries(key, created.time).map(|entry| (entry, encode(&true))).into();
    let permissions = Permissions::default().with(edit.permissions).records(None);
    facts.extend(permissions.into_iter().map(|(name, value)| (key_of(key, &name), value)));
    facts.extend(appoint(OWNER, owner)?);
    for manager in managers.iter().filter(|manager| *manager != owner) {
        facts.extend(appoint(&named(MANAGER, manager.id()), manager)?);
    }
    facts.extend(edit.records().filter_map(|(name, text)| Some((key_of(key, &name), text_value(text, "")?))));
    facts.push((super::marker(key, super::HOSTED), encode(&true)));
    facts.push((key_of(key, CREATED), encode(&created)));
    Ok(facts)
}
