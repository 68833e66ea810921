//! Creates, changes and dismisses hosted groups. Their texts and permissions are records.
//!
//! A `Plan` stores nothing: it collects the writes of one change in `decision`, and its reads do not see
//! them. `by` is the user who makes the change, or `None` for the back end or an operator.
//!
//! The *generation* of a group is the time at which the previous group with its id was dismissed (ended). It
//! is part of the keys of the group's records. The key of the name has no generation, so the name has to be
//! dated later than that.

use super::{
    ATTRIBUTE, CREATED, Created, Group, OWNER, PermissionsEdit, Who, exists, lists, named, text_value,
};
use crate::{
    contacts::{
        Attributes, Plan, Rules, Why,
        plan::{encode, ids},
        subject::State,
        texts::{self, CustomKeys},
    },
    log::{Fact, FactKey, FactValue, GroupKey, GroupSetting},
    model::{Timestamp, UserId, UserKey},
    read::{self, names},
    replica::{Refused, Request},
};
use serde_json::json;
use std::{collections::BTreeMap, sync::Arc};

/// Longest name, in characters.
const MAX_NAME: usize = 64;
/// Longest other texts, in characters.
const MAX_INTRODUCTION: usize = 512;
const MAX_ANNOUNCEMENT: usize = 1_024;
const MAX_PORTRAIT: usize = 1_024;

/// A text of a group besides its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TextField {
    /// Users see it before they join.
    Introduction,
    /// Only members see it.
    Announcement,
    /// The address of the picture.
    Portrait,
}

impl TextField {
    /// All fields.
    pub const ALL: [Self; 3] = [Self::Introduction, Self::Announcement, Self::Portrait];

    /// Its name in the client protocol, and that of its record.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Introduction => "introduction",
            Self::Announcement => "announcement",
            Self::Portrait => "portrait",
        }
    }

    fn check(self, text: &str) -> Result<(), Refused> {
        match self {
            Self::Introduction => texts::text(self.name(), text, MAX_INTRODUCTION, Why::GroupTextTooLong),
            Self::Announcement => texts::text(self.name(), text, MAX_ANNOUNCEMENT, Why::GroupTextTooLong),
            Self::Portrait => texts::line(self.name(), text, MAX_PORTRAIT, Why::GroupTextTooLong),
        }
    }
}

/// A change of a group. What it does not name stays as it is, and an empty text is removed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Edit {
    /// The name. It cannot be empty.
    pub name: Option<Arc<str>>,
    /// The other texts.
    pub texts: BTreeMap<TextField, Arc<str>>,
    /// The app's custom keys.
    pub attributes: Attributes,
    /// The permissions.
    pub permissions: PermissionsEdit,
}

impl Edit {
    pub(super) fn check(&self, rules: &Rules) -> Result<(), Refused> {
        if let Some(name) = &self.name {
            texts::line("name", name, MAX_NAME, Why::GroupTextTooLong)?;
            if texts::trimmed(name).is_empty() {
                return Err(Refused::Invalid("name must not be empty".into()));
            }
        }
        self.texts.iter().try_for_each(|(field, text)| field.check(text))?;
        CustomKeys::of_groups(rules).check(&self.attributes)
    }

    /// The names of the records that it sets, and their texts.
    pub(super) fn records(&self) -> impl Iterator<Item = (String, &Arc<str>)> {
        let texts = self.texts.iter().map(|(field, text)| (field.name().to_owned(), text));
        texts.chain(self.attributes.iter().map(|(key, value)| (named(ATTRIBUTE, key), value)))
    }

    /// Whether it sets the name, another text or a custom key.
    fn has_texts(&self) -> bool {
        self.name.is_some() || self.records().next().is_some()
    }

    /// Drops what a group has already.
    fn without_unchanged(&self, group: &Group) -> Self {
        let attributes = group.attributes();
        let mut edit = self.clone();
        edit.name.take_if(|name| *name == group.name);
        edit.texts.retain(|field, text| group.text(*field).text != *text);
        edit.attributes.retain(|key, value| attributes.get(key).map_or("", |known| known) != &**value);
        edit
    }
}

#[expect(
    clippy::missing_errors_doc,
    reason = "every change fails if a rule refuses it, or the store cannot be read"
)]
impl Plan<'_> {
    /// Creates a group, and invites users like [`Self::invite`].
    pub fn create_group(
        &mut self,
        key: &GroupKey,
        owner: &UserKey,
        users: &[UserKey],
        edit: &Edit,
    ) -> Result<Vec<(UserKey, State)>, Refused> {
        if self.by.is_some() && !self.rules.create_groups {
            return Err(
                Why::NotAllowed.because("this app does not let users create groups (contacts.create_groups)")
            );
        }
        // The id may belong to a hosted group, to an ordinary one, or to a discussion.
        if Group::read(self.view, key)?.is_some()
            || exists(self.view, key)?
            || read::group_or_discussion(self.view, key.key.clone())? != *key
        {
            return Err(Why::GroupExists.because("there is a group with this id"));
        }
        // A new group would hide the history of the dismissed one from its members.
        if self.by.is_some() && read::dismissed(self.view, key)? != Timestamp::ZERO {
            return Err(Why::NoGroup.because("the group with this id was dismissed"));
        }
        self.check_unmuted()?;

        let group = self.host(key, owner, edit)?;
        self.notice(key, "Create", &json!({ "targetGroupName": group.name }));
        let others: Vec<_> = users.iter().filter(|user| *user != owner).cloned().collect();
        self.invite_as(&group, super::Role::Owner, &others)
    }

    /// Gives an owner to a group that has none. The owner joins if he or she is not a member.
    pub fn host_group(&mut self, key: &GroupKey, owner: &UserKey, edit: &Edit) -> Result<(), Refused> {
        if Group::read(self.view, key)?.is_some() {
            return Err(Why::GroupExists.because("the group has an owner already"));
        }
        if !exists(self.view, key)? {
            return Err(Why::NoGroup.because("there is no group with this id"));
        }
        super::check_without_subject(self.view, key)?;
        self.host(key, owner, edit).map(drop)
    }

    /// Writes the records of a new hosted group, and returns the group as it will be. The record `CREATED`
    /// makes the group hosted, so it is written after the others.
    fn host(&mut self, key: &GroupKey, owner: &UserKey, edit: &Edit) -> Result<Group, Refused> {
        edit.check(self.rules)?;
        self.check_active(owner)?;

        let created = Created { creator: owner.id().into(), time: self.now, needs_link: self.by.is_some() };
        let mut group = Group::new(key, Arc::default(), created, read::dismissed(self.view, key)?);

        let first_write = self.decision.requests.len();
        // Adds the group to the app's lists of groups, and marks its id as that of a hosted group.
        for entry in lists::entries(key, self.now).into_iter().chain([super::marker(key, super::HOSTED)]) {
            self.put(entry, &true)?;
        }
        self.set_in(&group, OWNER, Some(encode(&self.appointment(&group, owner.id())?)))?;
        self.write(&group, edit)?;
        self.set_in(&group, CREATED, Some(encode(&group.created)))?;
        self.backdate(first_write, group.generation)?;

        if group.role(self.view, owner.id())?.is_none() {
            self.check_room_in(&group, 1)?;
            self.enter(&group, owner);
        }
        self.group_event("group.created", &group, ids([owner]));

        group.owner = Some(owner.id().into());
        group.name = edit.name.clone().unwrap_or_default();
        group.permissions = group.permissions.with(edit.permissions);
        Ok(group)
    }

    /// Gives the earliest possible time to this change's writes from the index `first` on. A client can
    /// repeat a creation at a node that has not heard of the group yet. With this time, the repeated writes
    /// replace nothing that was changed in between.
    fn backdate(&mut self, first: usize, generation: Timestamp) -> Result<(), Refused> {
        // The time has to be after the last dismissal, after all imported facts, and after an erasure of the
        // author, which would remove the texts.
        let erased = self.by.map(|by| self.view.store.erasure(UserId::of(by))).transpose()?.flatten();
        let earliest = generation.max(Fact::IMPORTED_UNTIL).max(erased.unwrap_or_default());
        // `Revise` dates its fact just after `earliest`. A write that replaces a later fact would then lose,
        // so it keeps its normal time.
        for (_, request) in &mut self.decision.requests[first..] {
            if let Request::Set { key, value: Some(value), replaces } = request
                && *replaces <= earliest
            {
                *request = Request::Revise(key.clone(), value.clone(), earliest);
            }
        }
        Ok(())
    }

    /// Changes a group.
    pub fn edit_group(&mut self, key: &GroupKey, edit: &Edit) -> Result<(), Refused> {
        let group = self.open_group(key)?;
        self.check_member(&group)?;

        // The stored name can exceed `MAX_NAME` if it was set in another way, and a client may send it back
        // unchanged. So only `changes` is validated. The user still needs the permissions for all of `edit`.
        let changes = edit.without_unchanged(&group);
        changes.check(self.rules)?;
        if edit.permissions != PermissionsEdit::default() {
            self.require(&group, Who::Owner, "change the permissions")?;
        }
        if edit.has_texts() {
            self.require(&group, group.permissions.edit, "change the group")?;
        }

        if changes.has_texts() {
            self.check_unmuted_in(&group)?;
        } else if group.permissions.with(changes.permissions) == group.permissions {
            return Ok(());
        }

        self.write(&group, &changes)?;
        let replaces_picture = changes.texts.contains_key(&TextField::Portrait);
        self.decision.unused_picture = if replaces_picture { group.picture() } else { None };
        self.announce(&group, &changes);
        Ok(())
    }

    /// Tells the members and the back end of an edit.
    fn announce(&mut self, group: &Group, edit: &Edit) {
        if let Some(name) = &edit.name {
            self.notice(&group.key, "Rename", &json!({ "targetGroupName": name }));
        }
        if let Some(text) = edit.texts.get(&TextField::Announcement) {
            self.notice(&group.key, "Bulletin", &json!({ "bulletin": text }));
        }
        self.group_event("group.changed", group, Vec::new());
    }

    /// Writes the name, the texts and the permissions of an edit.
    fn write(&mut self, group: &Group, edit: &Edit) -> Result<(), Refused> {
        if let Some(name) = &edit.name {
            // The author of the name is recorded, so that an erasure of this user can remove the name.
            if let Some((key, value)) = self.by.map(|by| names::authorship(by, &group.key, name)) {
                self.set_after(key, value, group.generation)?;
            }
            let key = FactKey::Group(GroupSetting::Name, group.key.clone());
            self.set_after(key, Some(FactValue::Text(name.clone())), group.generation)?;
            self.hint_members(&group.key);
        }

        for (name, text) in edit.records() {
            if !text.is_empty() || group.records.contains_key(&*name) {
                self.set_in(group, &name, text_value(text, self.by.map_or("", UserKey::id)))?;
            }
        }

        for (name, value) in group.permissions.with(edit.permissions).records(Some(group.permissions)) {
            self.set_in(group, &name, Some(value))?;
        }
        Ok(())
    }

    /// Dismisses a group.
    pub fn dismiss_group(&mut self, key: &GroupKey) -> Result<(), Refused> {
        // A client repeats a dismissal that has succeeded.
        if self.has_left(key)? && Group::read(self.view, key)?.is_none() {
            return Ok(());
        }
        let group = Group::require(self.view, key)?;
        self.require(&group, Who::Owner, "dismiss the group")?;
        self.notice(key, "Dismiss", &json!({}));
        self.decision.dismissed = Some(key.clone());
        self.hint_members(key);
        self.group_event("group.dismissed", &group, Vec::new());
        Ok(())
    }

    /// Makes a user a member.
    pub(super) fn enter(&mut self, group: &Group, user: &UserKey) {
        if self.by == Some(user) {
            self.decision.checks.push((user.clone(), Request::MayJoin));
        }
        let join = Request::Member { kind: group.key.kind, group: group.key.key.id().into(), joined: true };
        self.decision.requests.push((user.clone(), join));
        self.hint_members(&group.key);
    }
}
