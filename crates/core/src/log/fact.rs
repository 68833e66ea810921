//! Facts: settings that all nodes know. The latest timestamp wins.
//!
//! A fact has a [key](FactKey), a time and a [value](FactValue), which a removal leaves empty. The comment
//! of each key describes its value: "this time" is a `FactValue::Time`, not the time of the fact.
//!
//! A node writes a key only after the cluster has reached the feature level of that key.

use super::{Table, Vector};
use crate::model::{Conversation, ConversationId, Kind, NodeId, Timestamp, UserKey};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, LazyLock};

/// A group, a discussion or a chatroom.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct GroupKey {
    /// Whether it is a group, a discussion or a chatroom.
    pub kind: Kind,
    /// App key and group id. (The type is that of users, because ids of groups follow the same rules.)
    pub key: UserKey,
}

impl GroupKey {
    /// A group of this kind.
    #[must_use]
    pub const fn new(kind: Kind, key: UserKey) -> Self {
        Self { kind, key }
    }

    /// The group that `user` names as `conversation`. `None` for a conversation of two users, and for an
    /// invalid id.
    #[must_use]
    pub fn named_by(user: &UserKey, conversation: &Conversation) -> Option<Self> {
        if conversation.kind.is_between_two() {
            return None;
        }
        let key = user.sibling(&conversation.target).ok()?;
        Some(Self::new(conversation.kind, key))
    }

    /// The id of its conversation.
    #[must_use]
    pub fn conversation(&self) -> ConversationId {
        ConversationId::of(self.kind, self.key.app(), "", self.key.id())
    }

    /// The group as its members name it.
    #[must_use]
    pub fn named(&self) -> Conversation {
        Conversation { kind: self.kind, target: self.key.id().into() }
    }
}

/// A setting of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum GroupSetting {
    /// The name, a text.
    Name,
    /// Since this time, only exempt members can send messages.
    Muted,
    /// Since this time, only the admin of the discussion can invite others.
    InvitationsClosed,
    /// Since this time, new members can read the messages from before they joined.
    OpenHistory,
    /// Like [`Self::OpenHistory`], for all groups of the app. The id of the group is the app key.
    OpenHistories,
    /// When the chatroom was created.
    Created,
    /// When the chatroom closes.
    Closes,
    /// After how many minutes without members and messages the chatroom closes. Default: 60.
    ClosesIdle,
    /// Since this time, the chatroom does not close by itself.
    KeptAlive,
    /// Since this time, messages of the chatroom's members are discarded.
    Stopped,
    /// When the group was last dismissed. Earlier settings and messages do not belong to a new group with the
    /// same id.
    Dismissed,
    /// The number of seconds that a user has to wait between two messages to the chatroom.
    SlowMode,
    /// Since this time, the chatroom is restricted to tokens that name it.
    NeedsToken,
    /// What the group is about: a [`Subject`](crate::read::Subject) as JSON.
    Subject,
}

/// A setting of a group for one user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum MemberSetting {
    /// Until this time, the user cannot send messages to the group.
    Muted,
    /// Since this time, the user can send messages even if the group is muted.
    MuteExempt,
    /// Until this time, the user cannot join the chatroom or hosted group.
    Banned,
    /// Since this time, the user stays a member of the chatroom while offline.
    Stays,
    /// The user's own name for the group, a text.
    Remark,
    /// The user's [role](crate::read::roles), a text.
    Role,
}

impl MemberSetting {
    /// Whether it is a mute or a ban.
    #[must_use]
    pub const fn is_penalty(self) -> bool {
        matches!(self, Self::Muted | Self::Banned)
    }
}

/// A user's setting of a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ConversationSetting {
    /// Since this time, the user gets no push notifications for it.
    DoNotDisturb,
    /// Since this time, it is listed before others.
    Pinned,
    /// Since this time, the user wants it to look unread. The user's next read mark ends this.
    MarkedUnread,
}

/// How chatrooms treat the messages of a class.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Priority {
    /// They are discarded first.
    Low,
    /// They are never discarded.
    High,
}

/// Longest name of a record, in bytes.
pub const MAX_RECORD_NAME: usize = 1_024;

/// What a fact is about.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum FactKey {
    /// The user is banned until this time.
    Banned(UserKey),
    /// Tokens that were issued to the user before this time are revoked.
    TokensBefore(UserKey),
    /// The first user accepts no private messages from the second, since this time.
    Blocked(UserKey, Arc<str>),
    /// The user's name.
    Name(UserKey),
    /// The address of the user's picture.
    Portrait(UserKey),
    /// When the user was registered.
    Registered(UserKey),
    /// A setting of a group.
    Group(GroupSetting, GroupKey),
    /// A setting of a group for the user with this id.
    Member(MemberSetting, GroupKey, Arc<str>),
    /// The user cannot send messages to any group of this kind until this time.
    MutedInAll(Kind, UserKey),
    /// The user's setting of the conversation with this kind and target id.
    Conversation(ConversationSetting, UserKey, Kind, Arc<str>),
    /// The attribute of a chatroom with this key.
    Attribute(GroupKey, Arc<str>),
    /// How chatrooms treat messages of a class. The [`UserKey`] consists of the app key and the class.
    Class(Priority, UserKey),
    /// What the member with this id has read of a group. Set by read marks, which extend the value instead of
    /// replacing it.
    ReadUpto(GroupKey, Arc<str>),
    /// The cluster has reached this feature level. Never removed, so the level only rises.
    Level(u32),
    /// Since this time, the cluster does not wait for this node.
    Forgotten(NodeId),
    /// When the user invited the user with the first id to the discussion with the second id.
    Invited(UserKey, Arc<str>, Arc<str>),
    /// A record of a feature such as push or files: its table, its *owner* (whom or what it is about) and its
    /// name, which can be empty.
    Record(Table, UserKey, Arc<str>),
}

impl FactKey {
    /// The feature level that the cluster needs before a node writes this fact. 0 if the previous release
    /// knows it.
    #[must_use]
    pub const fn level(&self) -> u32 {
        match self {
            Self::Level(level) => *level,
            Self::Member(MemberSetting::Role, ..) | Self::Record(Table::DELETIONS | Table::PINS, ..) => 7,
            Self::Banned(_)
            | Self::TokensBefore(_)
            | Self::Blocked(..)
            | Self::Name(_)
            | Self::Portrait(_)
            | Self::Registered(_)
            | Self::Group(..)
            | Self::Member(..)
            | Self::MutedInAll(..)
            | Self::Conversation(..)
            | Self::Attribute(..)
            | Self::Class(..)
            | Self::ReadUpto(..)
            | Self::Forgotten(_)
            | Self::Invited(..)
            | Self::Record(..) => 0,
        }
    }

    /// The user or group that the fact is about. For facts about the cluster, a key that no user has.
    #[must_use]
    pub fn user(&self) -> &UserKey {
        static NOBODY: LazyLock<UserKey> = LazyLock::new(|| UserKey::before_all(""));
        match self {
            Self::Level(_) | Self::Forgotten(_) => &NOBODY,
            Self::Banned(user)
            | Self::TokensBefore(user)
            | Self::Blocked(user, _)
            | Self::Name(user)
            | Self::Portrait(user)
            | Self::Registered(user)
            | Self::Group(_, GroupKey { key: user, .. })
            | Self::Member(_, GroupKey { key: user, .. }, _)
            | Self::MutedInAll(_, user)
            | Self::Conversation(_, user, ..)
            | Self::Attribute(GroupKey { key: user, .. }, _)
            | Self::ReadUpto(GroupKey { key: user, .. }, _)
            | Self::Invited(user, ..)
            | Self::Record(_, user, _)
            | Self::Class(_, user) => user,
        }
    }

    /// The id or name that follows `user()` in the key, if there is one. For `Invited`, the invited user.
    #[must_use]
    pub const fn other(&self) -> Option<&Arc<str>> {
        match self {
            Self::Blocked(_, other)
            | Self::Member(_, _, other)
            | Self::Conversation(_, _, _, other)
            | Self::Attribute(_, other)
            | Self::Invited(_, other, _)
            | Self::Record(_, _, other)
            | Self::ReadUpto(_, other) => Some(other),
            _ => None,
        }
    }
}

/// The value of a fact.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum FactValue {
    /// A point in time.
    Time(Timestamp),
    /// A text.
    Text(Arc<str>),
    /// The value of a chatroom's attribute.
    Attribute {
        /// The value.
        value: Arc<str>,
        /// The user who has set it.
        by: Arc<str>,
        /// Whether it is removed when this user leaves the chatroom.
        auto_delete: bool,
    },
    /// What a member has read, as a version vector. See `FactKey::ReadUpto`.
    Vector(Vector),
    /// A number.
    Number(u64),
}

/// A fact. Of two facts with the same key, the later one is valid, or that with the greater value if the
/// times are equal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Fact {
    /// When it was set.
    pub at: Timestamp,
    /// The value. `None` if it was removed.
    pub value: Option<FactValue>,
}

impl Fact {
    /// Facts that an import has written have times up to this one, so that every other fact with the same key
    /// replaces them.
    pub const IMPORTED_UNTIL: Timestamp = Timestamp(999);

    /// Whether an import has written it, and nobody has changed it here.
    #[must_use]
    pub const fn is_imported(&self) -> bool {
        self.at.0 <= Self::IMPORTED_UNTIL.0
    }

    /// The value, if it is a point in time.
    #[must_use]
    pub const fn time(&self) -> Option<Timestamp> {
        match self.value {
            Some(FactValue::Time(time)) => Some(time),
            _ => None,
        }
    }

    /// The value as a number of seconds. Zero if the value is not a number.
    #[must_use]
    pub const fn seconds(&self) -> std::time::Duration {
        match self.value {
            Some(FactValue::Number(seconds)) => std::time::Duration::from_secs(seconds),
            _ => std::time::Duration::ZERO,
        }
    }

    /// The value, if it is a text.
    #[must_use]
    pub const fn text(&self) -> Option<&Arc<str>> {
        match &self.value {
            Some(FactValue::Text(text)) => Some(text),
            _ => None,
        }
    }
}
