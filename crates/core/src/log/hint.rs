//! Hints tell connected devices to read something again.
//!
//! A hint is stored as a fact. It is written after the facts of the change that it announces. Every node
//! stores one author's facts in order, so it has the change before it tells its sessions.
//!
//! The key is that of a record: `Table::HINTS`, the user or group of the audience, and a name. A node gives
//! the hint when it processes the fact, so the same key and value can be written again for the next change.

use super::{Fact, FactKey, FactValue, GroupKey, Table};
use crate::model::{Conversation, Kind, UserKey};
use std::sync::Arc;

/// What has changed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Hint {
    /// The user's friends, or their remarks.
    Contacts,
    /// The requests that the user has sent or can answer.
    Requests,
    /// The hosted group with this id.
    Group(Arc<str>),
    /// The pinned messages of this conversation.
    Pins(Conversation),
}

/// Who gets a hint.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Audience {
    /// The devices of this user.
    User(UserKey),
    /// The members of this group, and those who have just left it. Groups have the same type of key as users.
    Members(UserKey),
    /// The members of this group, discussion or chatroom. Only for [`Hint::Pins`] of that conversation.
    Within(GroupKey),
}

impl Hint {
    /// The key of the fact which says that a discussion may have another admin, although it has the same
    /// members. It is in the table of hints, but `of` returns no hint for it.
    #[must_use]
    pub fn admin_changed(discussion: UserKey) -> FactKey {
        FactKey::Record(Table::HINTS, discussion, "admin".into())
    }

    /// Its name in frames.
    #[must_use]
    pub const fn word(&self) -> &'static str {
        match self {
            Self::Contacts => "contacts",
            Self::Requests => "requests",
            Self::Group(_) => "group",
            Self::Pins(_) => "pins",
        }
    }

    /// The fact that gives this hint to an audience. Members always get the hint `Group` for their own group,
    /// whatever `self` is.
    #[must_use]
    pub fn fact(&self, audience: &Audience) -> (FactKey, FactValue) {
        let (owner, name) = match audience {
            Audience::User(user) => (user, self.word()),
            Audience::Members(group) => (group, "members"),
            Audience::Within(group) => (&group.key, "within"),
        };
        let about = match self {
            Self::Contacts | Self::Requests => Arc::default(),
            Self::Group(id) => id.clone(),
            Self::Pins(Conversation { kind, target }) => format!("{} {target}", kind.number()).into(),
        };
        (FactKey::Record(Table::HINTS, owner.clone(), name.into()), FactValue::Text(about))
    }

    /// The hint in a record of [`Table::HINTS`]. `None` for the record of `admin_changed`, and for a name
    /// that only a later version knows.
    #[must_use]
    pub fn of(owner: &UserKey, name: &str, fact: &Fact) -> Option<(Audience, Self)> {
        let hint = match name {
            "contacts" => Self::Contacts,
            "requests" => Self::Requests,
            "group" => Self::Group(fact.text()?.clone()),
            "members" => return Some((Audience::Members(owner.clone()), Self::Group(owner.id().into()))),
            "pins" => Self::Pins(conversation_in(fact)?),
            "within" => {
                let conversation = conversation_in(fact)?;
                let group = GroupKey::new(conversation.kind, owner.clone());
                return Some((Audience::Within(group), Self::Pins(conversation)));
            }
            _ => return None,
        };
        Some((Audience::User(owner.clone()), hint))
    }
}

/// The conversation that the fact of a [`Hint::Pins`] names.
fn conversation_in(fact: &Fact) -> Option<Conversation> {
    let (kind, target) = fact.text()?.split_once(' ')?;
    Conversation::new(Kind::from_number(kind.parse().ok()?)?, target).ok()
}
