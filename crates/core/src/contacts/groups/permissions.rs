//! The roles in a hosted group, and what the group allows each role.

use crate::{contacts::plan::encode, log::FactValue};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The role of a member. The numbers are RongCloud's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// An ordinary member.
    Member = 1,
    /// The owner has appointed the member.
    Manager = 2,
    /// A group with members has exactly one.
    Owner = 3,
}

/// How users who are not invited join.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Joining {
    /// The owner approves.
    #[default]
    Owner,
    /// At once.
    Open,
    /// The owner or a manager approves.
    Managers,
    /// Not at all.
    Closed,
}

/// Who may do something.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Who {
    /// The owner.
    #[default]
    Owner,
    /// The owner and the managers.
    Managers,
    /// All members.
    Members,
}

impl Who {
    /// Whether it includes this role.
    #[must_use]
    pub fn admits(self, role: Role) -> bool {
        match self {
            Self::Owner => role == Role::Owner,
            Self::Managers => role >= Role::Manager,
            Self::Members => true,
        }
    }
}

/// Who can change the nickname of a member. Members can always change their own.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemberEditing {
    /// Also the owner and the managers, but only for members with a lower role than theirs.
    #[default]
    Managers,
    /// Also the owner.
    Owner,
    /// Only that member.
    #[serde(rename = "self")]
    Oneself,
}

/// What a group allows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Permissions {
    /// How users join.
    pub join: Joining,
    /// Who removes members.
    pub remove: Who,
    /// Who invites users, and gets the link.
    pub invite: Who,
    /// Who changes name, texts, picture and pinned messages.
    pub edit: Who,
    /// Whether invited users have to consent.
    pub consent: bool,
    /// Who changes nicknames.
    pub member_edit: MemberEditing,
}

/// A change of [`Permissions`]. `None` leaves a field as it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PermissionsEdit {
    /// See [`Permissions::join`].
    pub join: Option<Joining>,
    /// See [`Permissions::remove`].
    pub remove: Option<Who>,
    /// See [`Permissions::invite`].
    pub invite: Option<Who>,
    /// See [`Permissions::edit`].
    pub edit: Option<Who>,
    /// See [`Permissions::consent`].
    pub consent: Option<bool>,
    /// See [`Permissions::member_edit`].
    pub member_edit: Option<MemberEditing>,
}

impl Permissions {
    /// The names and values of the records that change `known` into these. Each permission has its own
    /// record, so that concurrent changes of different permissions all hold. Without `known`, all are
    /// returned.
    pub(super) fn records(self, known: Option<Self>) -> Vec<(String, FactValue)> {
        // Compare the two as JSON objects, whose keys are the names of the permissions.
        let new = json!(self);
        let known = json!(known);
        let changed = new.as_object().into_iter().flatten().filter(|(key, value)| known[key] != **value);
        changed.map(|(key, value)| (super::named(super::PERMISSION, key), encode(value))).collect()
    }

    /// The permissions after a change.
    #[must_use]
    pub fn with(self, edit: PermissionsEdit) -> Self {
        Self {
            join: edit.join.unwrap_or(self.join),
            remove: edit.remove.unwrap_or(self.remove),
            invite: edit.invite.unwrap_or(self.invite),
            edit: edit.edit.unwrap_or(self.edit),
            consent: edit.consent.unwrap_or(self.consent),
            member_edit: edit.member_edit.unwrap_or(self.member_edit),
        }
    }
}
