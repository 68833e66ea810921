//! Notification levels: which messages cause push notifications.
//!
//! A user's level for a conversation is stored in two facts:
//!
//! * The *switch*, [`DoNotDisturb`](ConversationSetting::DoNotDisturb), has the levels that mute: a time for
//!   `Never`, and the level's number for the others. Clients show every value of it as muted.
//! * The *exemption* therefore has [`Level::Always`]. It counts only while the switch has no value.
//!
//! A user can also set a level for a whole kind of conversations, such as all groups. It applies to those
//! without a level of their own.

use crate::{
    account::Account,
    contacts::groups,
    log::{ConversationSetting, Fact, FactKey, FactValue, GroupKey, Table},
    model::{Conversation, Flags, Kind, Message, Timestamp, UserKey, json},
    read::{View, permissions, records},
    store::Result,
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};

/// Which messages cause a notification. The numbers are RongCloud's.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "i64", into = "i64")]
pub enum Level {
    /// All messages, whatever the level of the conversation's kind.
    Always = -1,
    /// The level of the conversation's kind decides. Without one, all messages.
    #[default]
    Unset = 0,
    /// Messages that mention the user or everybody.
    Mentions = 1,
    /// Messages that mention the user.
    UserMentions = 2,
    /// Messages that mention everybody.
    GroupMentions = 4,
    /// No message.
    Never = 5,
}

/// Whom a message mentions, as one of its receivers sees it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Mention {
    /// It names this user.
    pub user: bool,
    /// It mentions all members.
    pub everybody: bool,
}

impl Mention {
    /// Whether it concerns the user in either way.
    #[must_use]
    pub const fn any(self) -> bool {
        self.user || self.everybody
    }
}

/// Whom a message mentions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Mentioned {
    /// The ids of the users whom it names.
    pub users: Vec<String>,
    /// It mentions all members.
    pub everybody: bool,
}

impl Mentioned {
    /// Reads the mentions from the content of a message.
    #[must_use]
    pub fn in_message(message: &Message) -> Self {
        if !message.flags.has(Flags::MENTIONED) {
            return Self::default();
        }
        let content = json::parse_content(message.content.json());
        let info = &content["mentionedInfo"];
        Self {
            users: info["userIdList"].as_array().into_iter().flatten().map(json::scalar).collect(),
            // In RongCloud's format, the type 1 mentions all members.
            everybody: json::scalar(&info["type"]) == "1",
        }
    }

    /// How the message mentions this user.
    #[must_use]
    pub fn mention(&self, user: &str) -> Mention {
        Mention { user: self.users.iter().any(|id| id == user), everybody: self.everybody }
    }
}

/// Of which messages of a conversation a user wants to be told, by a push notification or by the back end.
#[derive(Clone, Debug, Default)]
pub struct Interest {
    /// The user is banned, deactivated or removed.
    pub is_denied: bool,
    /// The level of the conversation, or that of its kind.
    pub level: Level,
    /// The members of the group whom the user follows. Their messages notify whatever the level is.
    pub followed: BTreeMap<Arc<str>, Timestamp>,
}

impl Interest {
    /// Reads a user's interest in a conversation. `None` is for notifications that belong to no conversation.
    pub fn read(
        view: View<'_>,
        user: &UserKey,
        conversation: Option<&Conversation>,
        now: Timestamp,
    ) -> Result<Self> {
        let level = match conversation {
            Some(conversation) => Levels::read(view, user, conversation)?.effective(),
            None => Level::Unset,
        };
        let is_denied = Account::read(view, user)?.denies(now).is_some();

        let mut followed = BTreeMap::new();
        if level.is_muted()
            && let Some(conversation) = conversation
            && conversation.kind == Kind::Group
            && let Some(group) = GroupKey::named_by(user, conversation)
        {
            followed = groups::follows(view, &group, user)?;
        }
        Ok(Self { is_denied, level, followed })
    }

    /// The times of the last changes of the user's account, the user's block of `sender`, the conversation's
    /// switch, and the level of its kind. `Levels::change` writes the switch with every level, so the
    /// exemption is not read.
    pub fn changes(
        view: View<'_>,
        user: &UserKey,
        conversation: &Conversation,
        sender: &str,
    ) -> Result<Vec<Timestamp>> {
        let keys = [
            FactKey::Blocked(user.clone(), sender.into()),
            switch_key(user, conversation),
            kind_key(user, conversation.kind.number()),
        ];
        let mut changes = Account::changes(view, user)?;
        changes.extend(view.store.facts_of(&keys)?.iter().flatten().map(|fact| fact.at));
        Ok(changes)
    }

    /// Whether the user's settings let a message of this sender and with this mention through.
    #[must_use]
    pub fn includes(&self, sender: &str, mention: Mention) -> bool {
        self.level.notifies(mention) || self.followed.contains_key(sender)
    }
}

/// Whether `user` has blocked the sender of a message. A message that the back end sends in the sender's name
/// never counts as blocked.
pub fn is_from_blocked(view: View<'_>, user: &UserKey, message: &Message) -> Result<bool> {
    Ok(!message.flags.has(Flags::FROM_SERVER) && permissions::has_blocked(view, user, message.from.id())?)
}

impl From<i64> for Level {
    /// Unknown positive numbers turn notifications off.
    fn from(number: i64) -> Self {
        match number {
            ..0 => Self::Always,
            0 => Self::Unset,
            1 => Self::Mentions,
            2 => Self::UserMentions,
            4 => Self::GroupMentions,
            _ => Self::Never,
        }
    }
}

impl From<Level> for i64 {
    fn from(level: Level) -> Self {
        level as Self
    }
}

impl Level {
    /// The level that a switch for do-not-disturb sets.
    #[must_use]
    pub const fn of_switch(is_muted: bool) -> Self {
        if is_muted { Self::Never } else { Self::Unset }
    }

    /// Whether a switch for do-not-disturb is on at this level.
    #[must_use]
    pub const fn is_muted(self) -> bool {
        !matches!(self, Self::Always | Self::Unset)
    }

    /// Whether a message with this mention causes a notification.
    #[must_use]
    pub const fn notifies(self, mention: Mention) -> bool {
        match self {
            Self::Always | Self::Unset => true,
            Self::Mentions => mention.any(),
            Self::UserMentions => mention.user,
            Self::GroupMentions => mention.everybody,
            Self::Never => false,
        }
    }
}

/// A user's level for all conversations of the kind with this number.
pub fn of_kind(view: View<'_>, user: &UserKey, kind: u8) -> Result<Level> {
    Ok(recorded(view.store.fact(&kind_key(user, kind))?.as_ref()))
}

/// The fact that sets a user's level for all conversations of a kind.
#[must_use]
pub fn set_kind(user: &UserKey, kind: u8, level: Level) -> (FactKey, Option<FactValue>) {
    (kind_key(user, kind), (level != Level::Unset).then(|| record(level)))
}

/// A level as the value of a record.
fn record(level: Level) -> FactValue {
    FactValue::Text(i64::from(level).to_string().into())
}

fn kind_key(user: &UserKey, kind: u8) -> FactKey {
    FactKey::Record(Table::NOTIFICATION_LEVELS, user.clone(), kind.to_string().into())
}

/// The key of the switch for do-not-disturb, which has the levels that mute a conversation.
fn switch_key(user: &UserKey, conversation: &Conversation) -> FactKey {
    FactKey::Conversation(
        ConversationSetting::DoNotDisturb,
        user.clone(),
        conversation.kind,
        conversation.target.clone(),
    )
}

/// The key of the record for [`Level::Always`].
fn exemption_key(user: &UserKey, conversation: &Conversation) -> FactKey {
    let name = format!("{}:{}", conversation.kind.number(), conversation.target);
    FactKey::Record(Table::NOTIFICATION_LEVELS, user.clone(), name.into())
}

/// The level in a record. [`Level::Unset`] if there is none.
fn recorded(fact: Option<&Fact>) -> Level {
    fact.and_then(records::value).unwrap_or_default()
}

/// A user's levels for one conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Levels {
    /// The level of the conversation itself.
    pub own: Level,
    /// The level of all conversations of its kind.
    pub kind: Level,
    /// Whether the record for [`Level::Always`] exists. A muted conversation can have one.
    is_exempt: bool,
}

impl Levels {
    /// Reads a user's levels for a conversation.
    pub fn read(view: View<'_>, user: &UserKey, conversation: &Conversation) -> Result<Self> {
        let keys = [
            switch_key(user, conversation),
            exemption_key(user, conversation),
            kind_key(user, conversation.kind.number()),
        ];
        let mut facts = view.store.facts_of(&keys)?.into_iter();
        let [switch, exemption, kind] = std::array::from_fn(|_| facts.next().flatten());
        let exemption = recorded(exemption.as_ref());
        let own = match switch.and_then(|fact| fact.value) {
            Some(FactValue::Number(number)) => number.cast_signed().into(),
            Some(_) => Level::Never,
            None => exemption,
        };
        Ok(Self { own, kind: recorded(kind.as_ref()), is_exempt: exemption == Level::Always })
    }

    /// The conversation's own level if it has one, and otherwise that of its kind.
    #[must_use]
    pub fn effective(self) -> Level {
        if self.own == Level::Unset { self.kind } else { self.own }
    }

    /// The facts that give the conversation a new level. The switch is last, because it makes devices read
    /// the level again.
    #[must_use]
    pub fn change(
        self,
        user: &UserKey,
        conversation: &Conversation,
        level: Level,
        now: Timestamp,
    ) -> Vec<(FactKey, Option<FactValue>)> {
        let mut facts = Vec::new();
        let is_exempt = level == Level::Always;
        if is_exempt != self.is_exempt {
            facts.push((exemption_key(user, conversation), is_exempt.then(|| record(level))));
        }
        let switch = match level {
            Level::Always | Level::Unset => None,
            Level::Mentions | Level::UserMentions | Level::GroupMentions => {
                Some(FactValue::Number(i64::from(level).unsigned_abs()))
            }
            Level::Never => Some(FactValue::Time(now)),
        };
        facts.push((switch_key(user, conversation), switch));
        facts
    }
}
