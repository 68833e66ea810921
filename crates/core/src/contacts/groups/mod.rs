//! Hosted groups: groups with an owner, managers and permissions, so that their members can manage them. They
//! are ordinary groups that also have records in [`Table::HOSTED_GROUPS`].
//!
//! This file reads a `Group` from its records. It also has the helpers of `Plan`, which collects the writes
//! and the hints of one change. A group's *requests* are its applications and invitations. (The type
//! `Request` is a call of the state machine.)
//!
//! Invariant: a hosted group with members has exactly one owner, who is a member. [`Group::read`] derives the
//! owner, so this holds for every set of facts, whichever nodes have written them. If the appointed owner has
//! left or is no longer *active* (removed or deactivated), a *successor* is the owner: a manager, or else a
//! member.
//!
//! An id can be used again after a dismissal. The names of a group's records therefore begin with its
//! *generation*: the time of the last dismissal before it was created. A node that does not know of a
//! dismissal yet changes only the earlier group.

mod editing;
mod importing;
mod joining;
mod links;
mod lists;
mod members;
mod moderation;
mod permissions;
mod pins;
mod roles;

pub use editing::{Edit, TextField};
pub use importing::{Withdrawal, imported};
pub(super) use joining::Admission;
pub use links::{Link, LinkAction};
pub(super) use lists::with_requests;
pub use lists::{of_app, of_user, texts_by};
pub use members::{Keep, MemberDetails, follows};
pub use moderation::require_moderator;
pub use permissions::{Joining, MemberEditing, Permissions, PermissionsEdit, Role, Who};

use super::{Attributes, Plan, SEPARATOR, Why, plan};
use crate::{
    account::Account,
    log::{Fact, FactKey, FactValue, GroupKey, Hint, Table},
    model::{Timestamp, UserId, UserKey},
    read::{self, View, records},
    replica::{Refused, Request},
    store::Result as StoreResult,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{collections::BTreeMap, sync::Arc};

/// The names of a group's records. Those of managers, permissions and attributes continue with the separator,
/// and an id or a key.
const CREATED: &str = "created";
const OWNER: &str = "owner";
const MANAGER: &str = "manager";
const PERMISSION: &str = "permission";
const ATTRIBUTE: &str = "attribute";
const LINK: &str = "link";
const PINS: &str = "pins";
/// The name of a record without a generation: the id belongs or has belonged to a hosted group.
const HOSTED: &str = "hosted";
/// The name of a record without a generation, whose time is that of the group's last request.
const REQUESTED: &str = "requested";

/// How a hosted group began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Created {
    /// Its first owner.
    pub creator: Arc<str>,
    /// When it got that owner.
    pub time: Timestamp,
    /// Whether users need the link to see or join it. The id alone would not protect it, because former
    /// members know that.
    pub needs_link: bool,
}

/// The appointment of the owner or a manager.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Appointment {
    user: Arc<str>,
    /// The [term](crate::log::Changes::term) of the user's membership, which changes when the user leaves.
    /// The appointment ends with it.
    term: Timestamp,
    since: Timestamp,
}

/// A text of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Text {
    /// Empty if there is none.
    pub text: Arc<str>,
    /// Who has written it. Empty for the back end.
    pub by: Arc<str>,
    /// When it was written.
    pub at: Timestamp,
}

/// The state of a hosted group, without its members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// Its id.
    pub key: GroupKey,
    /// Its name.
    pub name: Arc<str>,
    /// How it began.
    pub created: Created,
    /// `None` only if it has no members.
    pub owner: Option<Arc<str>>,
    /// Its managers, the longest-serving one first. The owner is not among them.
    pub managers: Vec<Arc<str>>,
    /// What it allows.
    pub permissions: Permissions,
    /// When the previous group with this id was dismissed. Zero if there was none.
    pub(super) generation: Timestamp,
    /// Whether the owner is a successor, whom the record `OWNER` does not name yet.
    has_successor: bool,
    /// The records of this generation. The keys are their names without the generation.
    records: BTreeMap<Arc<str>, Fact>,
}

/// The key of a record of one generation.
fn key_of(group: &GroupKey, generation: Timestamp, name: &str) -> FactKey {
    marker(group, &named(&generation.0.to_string(), name))
}

/// The key of the record with exactly this name. No generation is added.
fn marker(group: &GroupKey, name: &str) -> FactKey {
    plan::record(Table::HOSTED_GROUPS, &group.key, name)
}

/// The keys of the records that dismissed groups with this id have left.
pub fn former_records(view: View<'_>, group: &GroupKey) -> StoreResult<Vec<FactKey>> {
    let current = read::dismissed(view, group)?.0;
    let is_former = |name: &Arc<str>| {
        name.split_once(SEPARATOR)
            .and_then(|(generation, _)| generation.parse::<u64>().ok())
            .is_some_and(|generation| generation < current)
    };
    let names = records::facts(view, Table::HOSTED_GROUPS, &group.key, "")?.into_iter().map(|(name, _)| name);
    Ok(names.filter(is_former).map(|name| marker(group, &name)).collect())
}

/// Whether an id belongs or has belonged to a hosted group.
pub fn was_hosted(view: View<'_>, group: &GroupKey) -> StoreResult<bool> {
    Ok(view.store.fact(&marker(group, HOSTED))?.is_some())
}

/// Fails if the group has a subject: the back end has made it for one thing, such as an article or a ticket.
/// Such a group must not be hosted, because users can find and join a hosted group.
fn check_without_subject(view: View<'_>, group: &GroupKey) -> Result<(), Refused> {
    match read::subject(view, group)? {
        Some(_) => Err(Refused::NotAllowed("a group with a subject cannot have an owner")),
        None => Ok(()),
    }
}

fn named(prefix: &str, rest: &str) -> String {
    format!("{prefix}{SEPARATOR}{rest}")
}

/// The records of one generation. The keys are their names without the generation.
fn read_records(
    view: View<'_>,
    key: &GroupKey,
    generation: Timestamp,
) -> StoreResult<BTreeMap<Arc<str>, Fact>> {
    let prefix = named(&generation.0.to_string(), "");
    let facts = records::facts(view, Table::HOSTED_GROUPS, &key.key, &prefix)?;
    Ok(facts.into_iter().map(|(name, fact)| (name[prefix.len()..].into(), fact)).collect())
}

/// Clears the texts whose authors were erased after they wrote them. `erasure` is the time at which a user's
/// data was deleted. Without one it is `None`, which is less than every `Some`.
fn clear_erased_texts(view: View<'_>, app: &str, records: &mut BTreeMap<Arc<str>, Fact>) -> StoreResult<()> {
    for fact in records.values_mut() {
        if let Some(FactValue::Attribute { by, .. }) = &fact.value
            && Some(fact.at) <= view.store.erasure(UserId::in_app(app, by))?
        {
            fact.value = None;
        }
    }
    Ok(())
}

impl Group {
    /// Reads a group. `None` if it is not hosted.
    pub fn read(view: View<'_>, key: &GroupKey) -> StoreResult<Option<Self>> {
        let generation = read::dismissed(view, key)?;
        let mut records = read_records(view, key, generation)?;
        let Some(created) = records.get(CREATED).and_then(records::value) else { return Ok(None) };

        // Two nodes can give an id an owner and a subject at the same time. The subject wins, so that nobody
        // can join.
        if read::subject(view, key)?.is_some() {
            return Ok(None);
        }
        clear_erased_texts(view, key.key.app(), &mut records)?;

        let name = read::group_name(view, key)?.unwrap_or_default();
        let mut group = Self::new(key, name, created, generation);
        group.records = records;
        group.permissions = group.recorded_permissions();
        group.derive_roles(view)?;
        Ok(Some(group))
    }

    /// Reads a group that has to be hosted.
    ///
    /// # Errors
    /// If it is not, or the store cannot be read.
    pub fn require(view: View<'_>, key: &GroupKey) -> Result<Self, Refused> {
        match Self::read(view, key)? {
            Some(group) => Ok(group),
            None if exists(view, key)? => Err(Why::NotHosted.because(NOT_HOSTED)),
            None => Err(Self::unknown()),
        }
    }

    /// The refusal for a group that does not exist, or that a user may not know of.
    #[must_use]
    pub fn unknown() -> Refused {
        Why::NoGroup.because(NOT_HOSTED)
    }

    fn new(key: &GroupKey, name: Arc<str>, created: Created, generation: Timestamp) -> Self {
        Self {
            key: key.clone(),
            name,
            created,
            owner: None,
            managers: Vec::new(),
            permissions: Permissions::default(),
            generation,
            has_successor: false,
            records: BTreeMap::new(),
        }
    }

    fn record(&self, name: &str) -> FactKey {
        key_of(&self.key, self.generation, name)
    }

    fn value<T: DeserializeOwned>(&self, name: &str) -> Option<T> {
        records::value(self.records.get(name)?)
    }

    /// The records whose names begin with `prefix` and the separator, by the rest of their names.
    fn below(&self, prefix: &'static str) -> impl Iterator<Item = (&str, &Fact)> {
        self.records
            .iter()
            .filter_map(move |(name, fact)| Some((name.strip_prefix(prefix)?.strip_prefix(SEPARATOR)?, fact)))
    }

    /// Each field of `Permissions` has its own record. They are put together as one JSON object.
    fn recorded_permissions(&self) -> Permissions {
        let fields = self
            .below(PERMISSION)
            .filter_map(|(key, fact)| Some((key, records::value::<serde_json::Value>(fact)?)));
        serde_json::from_value(fields.collect()).unwrap_or_default()
    }

    /// Sets the owner and the managers. If the appointed owner is gone, the longest-serving manager succeeds,
    /// and otherwise a member.
    fn derive_roles(&mut self, view: View<'_>) -> StoreResult<()> {
        let mut appointments: Vec<Appointment> =
            self.below(MANAGER).filter_map(|(_, fact)| records::value(fact)).collect();
        appointments.sort_by(|a, b| (a.since, &a.user).cmp(&(b.since, &b.user)));
        for appointment in appointments {
            if self.is_in_force(view, &appointment)? {
                self.managers.push(appointment.user);
            }
        }

        let appointed_owner = match self.value::<Appointment>(OWNER) {
            Some(appointment) if self.is_in_force(view, &appointment)? => Some(appointment.user),
            _ => None,
        };
        self.owner = self.first_active(view, appointed_owner.iter().chain(&self.managers))?;
        if self.owner.is_none() {
            self.owner = self.owner_among_members(view, appointed_owner.as_ref())?;
        }

        self.has_successor = self.owner != appointed_owner;
        self.managers.retain(|manager| Some(manager) != self.owner.as_ref());
        Ok(())
    }

    /// The active member who joined first, preferably a registered one. If no member is active, the
    /// `appointed` owner stays. Without one, the member who joined first is the owner, although not active.
    fn owner_among_members(
        &self,
        view: View<'_>,
        appointed: Option<&Arc<str>>,
    ) -> StoreResult<Option<Arc<str>>> {
        let (mut members, _) = read::members(view, &self.key, "", usize::MAX)?;
        members.sort_by(|(a, a_joined), (b, b_joined)| (a_joined, a).cmp(&(b_joined, b)));
        let ids: Vec<_> = members.into_iter().map(|(id, _)| id).collect();

        if let Some(registered) = self.first_registered(view, &ids)? {
            return Ok(Some(registered));
        }
        if let Some(active) = self.first_active(view, &ids)? {
            return Ok(Some(active));
        }
        Ok(appointed.or(ids.first()).cloned())
    }

    fn is_in_force(&self, view: View<'_>, appointment: &Appointment) -> StoreResult<bool> {
        let changes = view.store.member(self.key.conversation(), &appointment.user)?;
        Ok(changes.is_member() && changes.term() == appointment.term)
    }

    /// The first of `ids` who is active. (`sibling` makes the key of a user in the group's app.)
    fn first_active<'a>(
        &self,
        view: View<'_>,
        ids: impl IntoIterator<Item = &'a Arc<str>>,
    ) -> StoreResult<Option<Arc<str>>> {
        for id in ids {
            if let Ok(user) = self.key.key.sibling(id)
                && !Account::read(view, &user)?.is_gone()
            {
                return Ok(Some(id.clone()));
            }
        }
        Ok(None)
    }

    /// The first active user who is registered. Back ends can add ids that nobody uses yet, and such a member
    /// could not manage the group.
    fn first_registered(&self, view: View<'_>, ids: &[Arc<str>]) -> StoreResult<Option<Arc<str>>> {
        for id in ids {
            if let Ok(user) = self.key.key.sibling(id)
                && read::profile(view, &user)?.registered.is_some()
                && !Account::read(view, &user)?.is_gone()
            {
                return Ok(Some(id.clone()));
            }
        }
        Ok(None)
    }

    /// Its picture and the user who has set it. `None` if it has none, or the back end has set it.
    #[must_use]
    pub fn picture(&self) -> Option<(Arc<str>, UserKey)> {
        let Text { text, by, .. } = self.text(TextField::Portrait);
        Some((text, self.key.key.sibling(&by).ok()?))
    }

    /// The role of a user who is a member.
    #[must_use]
    pub fn role_of_member(&self, user: &str) -> Role {
        if self.owner.as_deref() == Some(user) {
            Role::Owner
        } else if self.managers.iter().any(|manager| **manager == *user) {
            Role::Manager
        } else {
            Role::Member
        }
    }

    /// The role of a user. `None` if the user is not a member.
    pub fn role(&self, view: View<'_>, user: &str) -> StoreResult<Option<Role>> {
        Ok(view.store.member(self.key.conversation(), user)?.is_member().then(|| self.role_of_member(user)))
    }

    /// The role of a user who has to be a member.
    ///
    /// # Errors
    /// If the user is not, or the store cannot be read.
    pub fn require_member(&self, view: View<'_>, user: &str) -> Result<Role, Refused> {
        self.role(view, user)?
            .ok_or_else(|| Why::NotMember.because(format!("{user} is not a member of the group")))
    }

    /// Fails if a member is muted. Owner and managers still manage a group that is muted as a whole.
    fn check_unmuted(&self, view: View<'_>, user: &UserKey, now: Timestamp) -> Result<(), Refused> {
        let is_muted = if self.role_of_member(user.id()) == Role::Member {
            read::is_muted
        } else {
            read::is_muted_alone
        };
        if is_muted(view, &self.key, user, now)? {
            return Err(Refused::Muted { group: self.key.key.id().into() });
        }
        Ok(())
    }

    /// The number of its members.
    pub fn size(&self, view: View<'_>) -> StoreResult<usize> {
        let (members, _) = read::members(view, &self.key, "", usize::MAX)?;
        Ok(members.len())
    }

    /// The users who answer requests to join.
    pub fn approvers(&self) -> impl Iterator<Item = &Arc<str>> {
        let managers = if self.permissions.join == Joining::Managers { &self.managers[..] } else { &[] };
        self.owner.iter().chain(managers)
    }

    pub(super) fn is_approver(&self, user: &UserKey) -> bool {
        self.approvers().any(|id| **id == *user.id())
    }

    /// Whether the invitations of this role need approval.
    #[must_use]
    pub fn needs_approval(&self, inviter: Role) -> bool {
        inviter == Role::Member && self.permissions.join != Joining::Open
    }

    /// One of its texts.
    #[must_use]
    pub fn text(&self, field: TextField) -> Text {
        let text = self.records.get(field.name()).and_then(text_of);
        text.map_or_default(|text| Text { at: text.at.max(self.created.time), ..text })
    }

    /// The app's custom keys.
    #[must_use]
    pub fn attributes(&self) -> Attributes {
        self.below(ATTRIBUTE).filter_map(|(key, fact)| Some((key.into(), text_of(fact)?.text))).collect()
    }
}

/// The same sentence for `Why::NoGroup` and `Why::NotHosted`, because clients get one code for them.
const NOT_HOSTED: &str = "there is no group with an owner and this id";

/// The text in a record. Texts are stored as `FactValue::Attribute`, which names their author, so that an
/// erasure finds them.
fn text_of(fact: &Fact) -> Option<Text> {
    let FactValue::Attribute { value, by, .. } = fact.value.as_ref()? else { return None };
    Some(Text { text: value.clone(), by: by.clone(), at: fact.at })
}

fn text_value(text: &Arc<str>, by: &str) -> Option<FactValue> {
    (!text.is_empty()).then(|| FactValue::Attribute {
        value: text.clone(),
        by: by.into(),
        auto_delete: false,
    })
}

/// Whether a group has members or a name. A node can rename a hosted group while another one dismisses it,
/// and that name does not count.
fn exists(view: View<'_>, key: &GroupKey) -> StoreResult<bool> {
    let (members, _) = read::members(view, key, "", 1)?;
    if !members.is_empty() {
        return Ok(true);
    }
    Ok(read::group_name(view, key)?.is_some() && !was_hosted(view, key)?)
}

impl Plan<'_> {
    /// Reads a group that is about to change. If its owner is a successor, the change also records that,
    /// unless the store is short of space (`is_full`).
    pub(super) fn open_group(&mut self, key: &GroupKey) -> Result<Group, Refused> {
        let group = Group::require(self.view, key)?;
        if group.has_successor
            && !self.is_full()
            && let Some(owner) = &group.owner
        {
            self.record_successor(&group, owner)?;
        }
        Ok(group)
    }

    /// Records a successor as the owner. Without a record, a successor would lose the group to the first
    /// manager whom he or she appoints. The record is dated just after the one that it replaces, so that a
    /// concurrent transfer of the group wins.
    fn record_successor(&mut self, group: &Group, owner: &str) -> StoreResult<()> {
        let mut appointment = self.appointment(group, owner)?;
        // Imported facts have times up to `IMPORTED_UNTIL`. No import replaces a later fact.
        let replaces = match self.view.store.fact(&group.record(OWNER))? {
            // An import has removed the owner's record. Date the successor like an imported owner, so that
            // the next import may replace him or her.
            Some(known) if known.is_imported() && known.value.is_none() => {
                appointment.since = group.created.time;
                known.at
            }
            known => known.map_or(Timestamp::ZERO, |fact| fact.at).max(Fact::IMPORTED_UNTIL),
        };

        let revision = Request::Revise(group.record(OWNER), plan::encode(&appointment), replaces);
        self.succession.push((group.key.key.clone(), revision));
        Ok(())
    }

    fn appointment(&self, group: &Group, user: &str) -> StoreResult<Appointment> {
        let term = self.view.store.member(group.key.conversation(), user)?.term();
        Ok(Appointment { user: user.into(), term, since: self.now })
    }

    /// Sets or removes a record of a group, and gives its members a hint.
    fn set_in(&mut self, group: &Group, name: &str, value: Option<FactValue>) -> Result<(), Refused> {
        self.hint_members(&group.key);
        self.set_after(group.record(name), value, Timestamp::ZERO)
    }

    /// The role of the user who makes the change. The back end may do what the owner may.
    fn role(&self, group: &Group) -> Result<Role, Refused> {
        self.by.map_or(Ok(Role::Owner), |by| group.require_member(self.view, by.id()))
    }

    /// Fails if the change is a user's, and that user is not a member.
    fn check_member(&self, group: &Group) -> Result<(), Refused> {
        self.role(group).map(drop)
    }

    /// Fails unless the user who makes the change is among `who`. `what` completes "may not …".
    fn require(&self, group: &Group, who: Who, what: &str) -> Result<Role, Refused> {
        let role = self.role(group)?;
        if who.admits(role) {
            Ok(role)
        } else {
            Err(Why::NotAllowed.because(format!("the user's role may not {what}")))
        }
    }

    /// Fails if the change is a user's, and that user is muted in the group.
    fn check_unmuted_in(&self, group: &Group) -> Result<(), Refused> {
        self.by.map_or(Ok(()), |by| group.check_unmuted(self.view, by, self.now))
    }

    fn group_event(&mut self, name: &'static str, group: &Group, users: Vec<Arc<str>>) {
        self.event(name, Some(group.key.key.id()), users);
    }

    /// Notes that a group has a new request, so that its approvers read its list.
    pub(super) fn mark_requested(&mut self, group: &Group) -> Result<(), Refused> {
        let key = marker(&group.key, REQUESTED);
        let is_marked = self
            .decision
            .requests
            .iter()
            .any(|(_, request)| matches!(request, Request::Set { key: written, .. } if *written == key));
        if is_marked { Ok(()) } else { self.put(key, &true) }
    }

    /// Gives hints after a change that has not written the group's records, such as the removal of a user.
    /// The group may have another owner now, so its approvers are also told to read its requests again.
    pub fn hint_group(&mut self, key: &GroupKey) -> Result<(), Refused> {
        self.hint_members(key);
        if let Some(group) = Group::read(self.view, key)? {
            self.hint_approvers(&group);
        }
        Ok(())
    }

    pub(super) fn hint_approvers(&mut self, group: &Group) {
        for user in group.approvers().filter_map(|id| group.key.key.sibling(id).ok()) {
            self.hint(&user, Hint::Requests);
        }
    }
}
