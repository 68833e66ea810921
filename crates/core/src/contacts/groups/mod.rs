//! Hosted groups: ordinary groups that also have records in [`Table::HOSTED_GROUPS`].
//!
//! Invariant: a hosted group with members has exactly one owner, who is a member. [`Group::read`] derives the owner, so this holds for
//! every set of facts, whichever nodes have written them.

mod editing;
mod importing;
mod joining;
mod lists;
mod members;
mod permissions;
mod pins;
mod roles;

pub use editing::{Edit, TextField};
pub use importing::imported;
pub use joining::{Link, LinkAction};
pub(super) use lists::with_requests;
pub use lists::{of_app, of_user, texts_by};
pub use members::{Keep, MemberDetails, follows};
pub use permissions::{Joining, MemberEditing, Permissions, PermissionsEdit, Role, Who};
pub use pins::{Pin, pinned_messages};

use super::{Attributes, Plan, SEPARATOR, Why, plan};
use crate::{
    account::Account,
    log::{Fact, FactKey, FactValue, GroupKey, Hint, Table},
    model::{Timestamp, UserId},
    read::{self, View, records},
    refused::Refused,
    store::Result as StoreResult,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{collections::BTreeMap, sync::Arc};

/// The names of a group's records. Those of managers, permissions and attributes continue with the separator, and an id or a key.
const CREATED: &str = "created";
const OWNER: &str = "owner";
const MANAGER: &str = "manager";
const PERMISSION: &str = "permission";
const ATTRIBUTE: &str = "attribute";
const LINK: &str = "link";
const PINS: &str = "pins";
const REQUESTED: &str = "requested";

/// How a hosted group began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Created {
    /// Its first owner.
    pub creator: Arc<str>,
    /// When it got that owner.
    pub time: Timestamp,
    /// Whether users need the link to see or join it. Former members know its id.
    pub needs_link: bool,
}

/// The appointment of the owner or a manager.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Appointment {
    user: Arc<str>,
    /// The [term](crate::log::Changes::term) of the user's membership. The appointment ends with it.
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
    /// The longest-serving one is first.
    pub managers: Vec<Arc<str>>,
    /// What it allows.
    pub permissions: Permissions,
    /// The time of the record [`CREATED`]. Earlier records belong to an earlier group with the same id.
    begin: Timestamp,
    /// Whether the owner is a successor whom no record names yet.
    has_successor: bool,
    records: BTreeMap<Arc<str>, Fact>,
}

fn key_of(group: &GroupKey, name: &str) -> FactKey {
    plan::record(Table::HOSTED_GROUPS, &group.key, name)
}

fn named(prefix: &str, rest: &str) -> String {
    format!("{prefix}{SEPARATOR}{rest}")
}

impl Group {
    /// Reads a group. `None` if it is not hosted.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn read(view: View<'_>, key: &GroupKey) -> StoreResult<Option<Self>> {
        let mut records = BTreeMap::from_iter(records::facts(view, Table::HOSTED_GROUPS, &key.key)?);
        let created = records.get(CREATED).and_then(|fact| Some((records::value(fact)?, fact.at)));
        let Some((created, begin)) = created else { return Ok(None) };
        if begin < read::dismissed(view, key)? {
            return Ok(None);
        }
        // An import dates each record just after its own previous version.
        records.retain(|_, fact| fact.at >= begin || begin <= Fact::IMPORTED_UNTIL);
        for fact in records.values_mut() {
            if let Some(FactValue::Attribute { by, .. }) = &fact.value
                && Some(fact.at) <= view.store.erasure(UserId::in_app(key.key.app(), by))?
            {
                fact.value = None;
            }
        }
        let name = read::group_name(view, key)?.unwrap_or_default();
        let mut group = Self::new(key, name, created, begin);
        group.records = records;
        let permissions = group
            .below(PERMISSION)
            .filter_map(|(key, fact)| Some((key, records::value::<serde_json::Value>(fact)?)));
        group.permissions = serde_json::from_value(permissions.collect()).unwrap_or_default();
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

    fn new(key: &GroupKey, name: Arc<str>, created: Created, begin: Timestamp) -> Self {
        Self {
            key: key.clone(),
            name,
            created,
            owner: None,
            managers: Vec::new(),
            permissions: Permissions::default(),
            begin,
            has_successor: false,
            records: BTreeMap::new(),
        }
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

    fn derive_roles(&mut self, view: View<'_>) -> StoreResult<()> {
        let mut appointed: Vec<Appointment> =
            self.below(MANAGER).filter_map(|(_, fact)| records::value(fact)).collect();
        appointed.sort_by(|a, b| (a.since, &a.user).cmp(&(b.since, &b.user)));
        for appointment in appointed {
            if self.holds(view, &appointment)? {
                self.managers.push(appointment.user);
            }
        }
        let named = match self.value::<Appointment>(OWNER) {
            Some(appointment) if self.holds(view, &appointment)? => Some(appointment.user),
            _ => None,
        };
        self.owner = self.first_active(view, named.iter().chain(&self.managers))?;
        if self.owner.is_none() {
            let (mut members, _) = read::members(view, &self.key, "", usize::MAX)?;
            members.sort_by(|a, b| (a.1, &a.0).cmp(&(b.1, &b.0)));
            let members: Vec<_> = members.into_iter().map(|(user, _)| user).collect();
            let any = || named.as_ref().or_else(|| members.first()).cloned();
            self.owner = self.first_active(view, &members)?.or_else(any);
        }
        self.has_successor = self.owner != named;
        self.managers.retain(|manager| Some(manager) != self.owner.as_ref());
        Ok(())
    }

    fn holds(&self, view: View<'_>, appointment: &Appointment) -> StoreResult<bool> {
        let changes = view.store.member(self.key.conversation(), &appointment.user)?;
        Ok(changes.is_member() && changes.term() == appointment.term)
    }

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
    ///
    /// # Errors
    /// If the store cannot be read.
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

    /// The number of its members.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn size(&self, view: View<'_>) -> StoreResult<usize> {
        Ok(read::members(view, &self.key, "", usize::MAX)?.0.len())
    }

    /// The users who answer requests to join.
    pub fn approvers(&self) -> impl Iterator<Item = &Arc<str>> {
        self.owner.iter().chain(self.managers.iter().filter(|_| self.permissions.join == Joining::Managers))
    }

    /// Whether the invitations of this role need approval.
    #[must_use]
    pub fn needs_approval(&self, inviter: Role) -> bool {
        inviter == Role::Member && self.permissions.join != Joining::Open
    }

    /// One of its texts.
    #[must_use]
    pub fn text(&self, field: TextField) -> Text {
        self.records.get(field.name()).and_then(text_of).unwrap_or_default()
    }

    /// The app's custom keys.
    #[must_use]
    pub fn attributes(&self) -> Attributes {
        self.below(ATTRIBUTE).filter_map(|(key, fact)| Some((key.into(), text_of(fact)?.text))).collect()
    }
}

/// The same sentence for both reasons, because clients must not learn which groups exist.
const NOT_HOSTED: &str = "there is no group with an owner and this id";

/// Texts have their author in the value, so that an erasure finds them.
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

/// Whether a group has a name or members.
fn exists(view: View<'_>, key: &GroupKey) -> StoreResult<bool> {
    Ok(read::group_name(view, key)?.is_some() || !read::members(view, key, "", 1)?.0.is_empty())
}

impl Plan<'_> {
    /// Reads a group that is about to change.
    pub(super) fn open_group(&mut self, key: &GroupKey) -> Result<Group, Refused> {
        let group = Group::require(self.view, key)?;
        // Without a record, a successor would lose the group to the first manager whom he or she appoints. A concurrent transfer wins.
        if let Some(owner) = group.owner.as_ref().filter(|_| group.has_successor && !self.is_full()) {
            let appointment = self.appointment(&group, owner)?;
            let after = group.records.get(OWNER).map_or(group.begin, |fact| fact.at);
            self.revise(key_of(key, OWNER), &appointment, after);
        }
        Ok(group)
    }

    fn appointment(&self, group: &Group, user: &str) -> StoreResult<Appointment> {
        let term = self.view.store.member(group.key.conversation(), user)?.term();
        Ok(Appointment { user: user.into(), term, since: self.now })
    }

    /// Sets or removes a record of a group.
    fn set_in(&mut self, group: &Group, name: &str, value: Option<FactValue>) -> Result<(), Refused> {
        self.hint_members(&group.key);
        self.set_after(key_of(&group.key, name), value, group.begin)
    }

    /// The role of the user who makes the change. The back end may do what the owner may.
    fn role(&self, group: &Group) -> Result<Role, Refused> {
        self.by.map_or(Ok(Role::Owner), |by| group.require_member(self.view, by.id()))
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

    /// Fails if the change is a user's, and that user cannot send messages to the group.
    fn check_unmuted_in(&self, group: &Group) -> Result<(), Refused> {
        match self.by {
            Some(by) if read::is_muted(self.view, &group.key, by, self.now)? => {
                Err(Refused::Muted { group: group.key.key.id().into() })
            }
            _ => Ok(()),
        }
    }

    fn group_event(&mut self, name: &'static str, group: &Group, users: Vec<Arc<str>>) {
        self.event(name, Some(group.key.key.id()), users);
    }

    /// Notes that a group has a new request, so that its approvers read its list.
    pub(super) fn mark_requested(&mut self, group: &Group) -> Result<(), Refused> {
        let key = key_of(&group.key, REQUESTED);
        let is_marked = self.decision.requests.iter().any(|(_, request)| {
            matches!(request, crate::replica::Request::Set { key: written, .. } if *written == key)
        });
        if is_marked { Ok(()) } else { self.put(key, &true) }
    }

    pub(super) fn hint_approvers(&mut self, group: &Group) {
        for user in group.approvers().filter_map(|id| group.key.key.sibling(id).ok()) {
            self.hint(&user, Hint::Requests);
        }
    }
}
