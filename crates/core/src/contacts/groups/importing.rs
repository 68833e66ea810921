//! Imports a hosted group from another service.
//!
//! An import can be repeated. It then *withdraws* what the other service no longer has, but leaves alone what
//! was changed *here*, on this service. Imported facts are recognised by their artificial times, which go up
//! to [`Fact::IMPORTED_UNTIL`].
//!
//! Of two facts with the same key, the later one wins, so a change here wins over an import. A group's
//! records have names, such as `OWNER`. The record of a role holds an `Appointment`, which ends when its user
//! leaves the group.

use super::{
    ATTRIBUTE, Appointment, CREATED, Created, Edit, Group, MANAGER, OWNER, Permissions, SEPARATOR, TextField,
    key_of, lists, named, roles::MAX_MANAGERS, text_value,
};
use crate::{
    contacts::{Plan, Rules, Why, check_active, plan::encode},
    log::{Fact, FactKey, FactValue, GroupKey},
    model::{Timestamp, UserKey},
    read::View,
    refused::Refused,
    replica::Request,
    store::Result as StoreResult,
};
use std::sync::Arc;

/// Imported records that are to be removed, with their times.
pub type Withdrawal = Vec<(FactKey, Timestamp)>;

/// A setting that the imported data omits: its name, the key of its record, and its default value.
pub type Lacking = (String, FactKey, Option<FactValue>);

/// The facts that make a group hosted, for an import to write unless they have changed here. Empty if the
/// group was made hosted here.
///
/// The group must never have been dismissed (ended) here, see `imported_key`.
///
/// * `edit`: the imported texts, attributes and permissions.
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
    super::check_without_subject(view, key)?;

    let known = Group::read(view, key)?;
    let creation = view.store.fact(&imported_key(key, CREATED))?;
    if creation.is_some_and(|fact| fact.at > Fact::IMPORTED_UNTIL) {
        return Ok(Vec::new());
    }
    if managers.len() > MAX_MANAGERS {
        return Err(Why::TooMany.because(format!("a group can have {MAX_MANAGERS} managers")));
    }

    let created = match &known {
        Some(group) => group.created.clone(),
        None => Created { creator: owner.id().into(), time, needs_link: false },
    };
    let import = Import { view, key, known, created };

    // The first facts enter the group into the lists of its app.
    let mut facts: Vec<_> =
        lists::entries(key, import.created.time).map(|entry| (entry, encode(&true))).into();
    facts.extend(import.permissions(edit));
    facts.extend(import.appoint(OWNER, owner)?);
    for manager in managers.iter().filter(|manager| *manager != owner) {
        facts.extend(import.appoint(&named(MANAGER, manager.id()), manager)?);
    }
    facts.extend(import.texts(edit));
    facts.push((super::marker(key, super::HOSTED), encode(&true)));
    facts.push((imported_key(key, CREATED), encode(&import.created)));
    Ok(facts)
}

/// The key of a record of a group that was never dismissed. A key contains the time of the last dismissal,
/// which is zero then.
fn imported_key(group: &GroupKey, name: &str) -> FactKey {
    key_of(group, Timestamp::ZERO, name)
}

/// The import of one group.
struct Import<'a> {
    view: View<'a>,
    key: &'a GroupKey,
    /// The group, if an earlier import has made it hosted.
    known: Option<Group>,
    created: Created,
}

impl Import<'_> {
    fn permissions(&self, edit: &Edit) -> Vec<(FactKey, FactValue)> {
        let known = self.known.as_ref().map_or_else(Permissions::default, |group| group.permissions);
        let records = known.with(edit.permissions).records(None);
        records.into_iter().map(|(name, value)| (imported_key(self.key, &name), value)).collect()
    }

    fn texts(&self, edit: &Edit) -> Vec<(FactKey, FactValue)> {
        edit.records()
            .filter_map(|(name, text)| Some((imported_key(self.key, &name), text_value(text, "")?)))
            .collect()
    }

    /// The fact that gives a user the role whose record has this name. `None` if the import leaves the role
    /// alone.
    fn appoint(&self, role: &str, user: &UserKey) -> Result<Option<(FactKey, FactValue)>, Refused> {
        // If the user has left since an earlier import, the role does not return.
        let is_appointed = self.known.as_ref().is_some_and(|group| group.has_appointed(role, user.id()));
        if is_appointed || self.was_changed_here(role)? {
            return Ok(None);
        }

        let changes = self.view.store.member(self.key.conversation(), user.id())?;
        if !changes.is_member() {
            return Err(
                Why::NotMember.because(format!("{} is not a member. Import the members first", user.id()))
            );
        }
        check_active(self.view, user)?;

        let appointment =
            Appointment { user: user.id().into(), term: changes.term(), since: self.created.time };
        Ok(Some((imported_key(self.key, role), encode(&appointment))))
    }

    /// Whether the record of a role was written here, or the role is `OWNER` and has passed to another user.
    fn was_changed_here(&self, role: &str) -> StoreResult<bool> {
        let record = self.view.store.fact(&imported_key(self.key, role))?;
        let has_other_owner = role == OWNER && self.known.as_ref().is_some_and(Group::has_passed_on);
        Ok(has_other_owner || record.is_some_and(|fact| !fact.is_imported()))
    }
}

impl Group {
    /// Whether the record of a role names this user.
    fn has_appointed(&self, role: &str, user: &str) -> bool {
        self.value::<Appointment>(role).is_some_and(|appointment| *appointment.user == *user)
    }

    /// Whether an import has written the record of a role. The time of the fact is not enough, because
    /// version 0.3 has recorded the successors of owners with such times. An imported appointment also dates
    /// from the group's creation.
    fn is_imported_role(&self, name: &str) -> bool {
        self.records.get(name).is_some_and(Fact::is_imported)
            && self
                .value::<Appointment>(name)
                .is_some_and(|appointment| appointment.since == self.created.time)
    }

    /// Whether the group has got another owner here, by a transfer or because the imported owner is gone.
    fn has_passed_on(&self) -> bool {
        self.records.contains_key(OWNER) && (self.has_successor || !self.is_imported_role(OWNER))
    }

    /// Those of the records with these names that exist.
    fn withdrawal<'a>(&self, names: impl IntoIterator<Item = &'a str>) -> Withdrawal {
        names.into_iter().filter_map(|name| Some((self.record(name), self.records.get(name)?.at))).collect()
    }

    /// Returns the settings that `edit`, the imported data, omits, as three lists: texts, attributes and
    /// permissions.
    #[must_use]
    pub fn lacking_in(&self, edit: &Edit) -> [Vec<Lacking>; 3] {
        let is_lacking = |text: Option<&Arc<str>>| text.is_none_or(|text| text.is_empty());
        let texts = TextField::ALL.into_iter().filter(|field| is_lacking(edit.texts.get(field)));
        let attributes = self.below(ATTRIBUTE).filter(|(key, _)| is_lacking(edit.attributes.get(*key)));

        // Both sides get the permissions of `edit`, so they differ only in omitted ones whose current values
        // are not the defaults.
        let permissions = Permissions::default()
            .with(edit.permissions)
            .records(Some(self.permissions.with(edit.permissions)));
        let permission = |(name, default): (String, FactValue)| {
            (name.rsplit(SEPARATOR).next().unwrap_or_default().to_owned(), self.record(&name), Some(default))
        };
        [
            texts.map(|field| (field.name().to_owned(), self.record(field.name()), None)).collect(),
            attributes.map(|(key, _)| (key.to_owned(), self.record(&named(ATTRIBUTE, key)), None)).collect(),
            permissions.into_iter().map(permission).collect(),
        ]
    }

    /// The records to remove so that the group is no longer hosted. Empty if its owner or any record was
    /// changed here.
    #[must_use]
    pub fn withdrawal_of_owner(&self) -> Withdrawal {
        if self.has_passed_on() || !self.records.values().all(Fact::is_imported) {
            return Vec::new();
        }
        // `CREATED` goes last. Until then the group counts as hosted, so an interrupted withdrawal can be
        // repeated.
        self.withdrawal(
            self.records.keys().map(|name| &**name).filter(|name| *name != CREATED).chain([CREATED]),
        )
    }

    /// The managers whom an import has appointed. An owner can be one of them, and would be a manager again
    /// under another owner.
    pub fn imported_managers(&self) -> impl Iterator<Item = &str> {
        let owner = if self.has_passed_on() { None } else { self.owner.as_ref() };
        self.managers
            .iter()
            .chain(owner)
            .map(|id| &**id)
            .filter(|id| self.is_imported_role(&named(MANAGER, id)))
    }

    /// What ends the role of a manager. Empty unless an import has given it.
    #[must_use]
    pub fn withdrawal_of_manager(&self, user: &str) -> Withdrawal {
        let name = named(MANAGER, user);
        if self.is_imported_role(&name) { self.withdrawal([&*name]) } else { Vec::new() }
    }

    /// What ends the imported roles of a member. `None` if the member has got a role here.
    #[must_use]
    pub fn withdrawal_of_roles(&self, user: &str) -> Option<Withdrawal> {
        let manager = named(MANAGER, user);
        let mut roles = vec![OWNER, &manager];
        roles.retain(|name| self.has_appointed(name, user));
        roles.iter().all(|name| self.is_imported_role(name)).then(|| self.withdrawal(roles))
    }
}

/// Adding a member or a manager whom an import has added already would write nothing. These methods *confirm*
/// the addition instead: they leave a trace, so that no later import withdraws it. They write nothing while
/// the store is full.
impl Plan<'_> {
    /// Confirms an imported membership, by a leave at time zero. That is before every join, so it has no
    /// effect on access. Only the back end or an operator (`by` is `None`) can do this, because members must
    /// not protect themselves against a withdrawal.
    pub(super) fn confirm_member(&mut self, group: &Group, user: &UserKey) -> StoreResult<()> {
        if self.by.is_none()
            && !self.is_full()
            && let Some(at) = self.view.store.member(group.key.conversation(), user.id())?.confirmation()
        {
            self.decision.requests.push((user.clone(), Request::LeaveAt(group.key.clone(), at)));
        }
        Ok(())
    }

    /// Confirms an imported manager, by writing the same record with the current time.
    pub(super) fn confirm_manager(&mut self, group: &Group, user: &UserKey) -> Result<(), Refused> {
        let name = named(MANAGER, user.id());
        match group.records.get(&*name) {
            Some(fact) if fact.is_imported() && !self.is_full() => {
                self.set_after(group.record(&name), fact.value.clone(), Timestamp::ZERO)
            }
            _ => Ok(()),
        }
    }
}
