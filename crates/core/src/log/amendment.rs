//! Amendments: edits, reactions, expansions, and messages that a user has deleted for themselves.
//!
//! Apart from a deletion for one user, each changes one *slot* of a message: its content, one user's reaction
//! with one emoji, or one key of its expansion. The latest amendment of a slot applies, regardless of the
//! order of arrival. A recall overrides all amendments. The back end can *lock* a message against the changes
//! of clients, and a locking edit overrides all edits that do not lock.
//!
//! An amendment is an item of its own in the log. Reads combine the amendments of a message in an `Amended`.

use super::{
    Item,
    reactions::{self, Reactions},
};
use crate::{
    interactive::{card::Card, poll::Poll},
    model::{
        Content, Conversation, ConversationId, Kind, Message, MessageId, Origin, Timestamp, UserId, UserKey,
    },
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};

/// A change of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Amendment {
    /// Who has made it.
    pub by: UserKey,
    /// The conversation, as this user names it.
    pub conversation: Conversation,
    /// The message.
    pub id: MessageId,
    /// The id of the message's sender. Empty if the change is [personal](Amend::is_personal).
    pub sender: Arc<str>,
    /// When the message was accepted. Only users who see the message see the amendment.
    pub sent: Timestamp,
    /// The message's [`only`](crate::model::Message::only): the members who see it. Empty for all.
    pub only: Arc<[Arc<str>]>,
    /// When a node accepted the amendment.
    pub at: Timestamp,
    /// What changes.
    pub change: Amend,
    /// It is an edit by the back end, and locks the message, or a node has written it to the record of a
    /// call. Serde skips it, because `item::encoding` appends it after the required fields, and only if it is
    /// set.
    #[serde(skip)]
    pub locks: bool,
    /// The history of its group was open when a node accepted it. So it also goes to the members who joined
    /// after the message. It is appended like `locks`.
    #[serde(skip)]
    pub is_history_open: bool,
}

/// Keys of an expansion with their new values. `None` removes a key.
pub type Keys = Vec<(Arc<str>, Option<Arc<str>>)>;

/// What an amendment changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Amend {
    /// Replaces the content.
    Edit(Content),
    /// Adds (`true`) or removes a reaction.
    Reaction(Arc<str>, bool),
    /// Sets or removes keys that applications attach to the message.
    Expansion(Keys),
    /// The user no longer sees the message.
    Hide,
    /// The user no longer sees the message and older ones.
    Clear,
    /// The message was recalled, and this change was erased with its content.
    Erased,
}

impl Amend {
    /// Whether it concerns only the user who has made it.
    #[must_use]
    pub const fn is_personal(&self) -> bool {
        matches!(self, Self::Hide | Self::Clear)
    }
}

impl Amendment {
    /// Whether it goes to the members of a group or chatroom, and not to inboxes.
    #[must_use]
    pub const fn is_for_group(&self) -> bool {
        !self.change.is_personal() && !self.conversation.kind.is_between_two()
    }

    /// The conversation, as `user` names it.
    #[must_use]
    pub fn conversation_of(&self, user: &UserKey) -> Conversation {
        match self.conversation.kind {
            Kind::Private if *user != self.by => {
                Conversation { kind: Kind::Private, target: self.by.id().into() }
            }
            _ => self.conversation.clone(),
        }
    }
}

/// The store's index `history` is sorted by conversation id. Amendments have their rows there under derived
/// ids, so they do not use up the pages of a conversation. Ids are hashes, so an XOR gives an id that is not
/// in use. The constants are part of the storage format.
impl ConversationId {
    /// Holds the amendments that all users see.
    #[must_use]
    pub const fn amendments(self) -> Self {
        Self(self.0 ^ 1)
    }

    /// Holds the messages that a user has hidden.
    #[must_use]
    pub const fn hidden(self, user: UserId) -> Self {
        Self(self.0 ^ user.0 ^ 2)
    }

    /// Holds the ids up to which a user has cleared the history.
    #[must_use]
    pub const fn cleared(self, user: UserId) -> Self {
        Self(self.0 ^ user.0 ^ 3)
    }

    /// Holds the expansions of all messages of an app, for callers who know only a message's id.
    #[must_use]
    pub fn expansions(app: &str) -> Self {
        Self(Self::of(Kind::CustomerService, app, "", "").0 ^ 4)
    }
}

/// The result of a message's amendments.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Amended {
    /// The time of the latest amendment.
    pub at: Timestamp,
    /// The content of the latest edit, and its time.
    pub edit: Option<(Content, Timestamp)>,
    /// Whether the message is locked, from the start or by an edit.
    pub locked: bool,
    /// Each emoji and the users who have reacted with it, in the order of the reactions.
    pub reactions: Vec<(Arc<str>, Vec<Arc<str>>)>,
    /// The keys of the expansion, their values, and when they were set.
    pub expansion: BTreeMap<Arc<str>, (Arc<str>, Timestamp)>,
}

impl Amended {
    /// Applies the amendments among these items, which can have any order. `None` if there are none.
    ///
    /// * `locked`: whether the message was sent with a lock.
    #[must_use]
    pub fn of(items: &[Arc<Item>], locked: bool) -> Option<Self> {
        let mut all: Vec<_> = items.iter().filter_map(|item| Some((item.amendment()?, item.id))).collect();
        all.sort_by_key(|(amendment, id)| (amendment.at, *id));
        let (latest, _) = all.last()?;

        let mut amended = Self { at: latest.at, locked, ..Self::default() };
        let mut reactions = Reactions::default();
        for (Amendment { by, at, change, locks, .. }, _) in all {
            match change {
                // The node that accepted this edit did not know of the lock yet.
                Amend::Edit(_) if amended.locked && !locks => {}
                Amend::Edit(content) => {
                    amended.edit = Some((content.clone(), *at));
                    amended.locked = *locks;
                }
                Amend::Reaction(emoji, true) => reactions.add(emoji, by.id()),
                Amend::Reaction(emoji, false) => reactions.remove(emoji, by.id()),
                Amend::Expansion(keys) => amended.expand(keys, *at),
                Amend::Hide | Amend::Clear | Amend::Erased => {}
            }
        }
        amended.reactions = reactions.into_list();
        Some(amended)
    }

    /// The spelling under which the reactions with `emoji` are listed. An emoji has *spellings* with and
    /// without U+FE0F. `None` if no user has this reaction.
    #[must_use]
    pub fn listed_spelling(&self, emoji: &Arc<str>) -> Option<Arc<str>> {
        let key = reactions::key(emoji);
        let (shown, _) = self.reactions.iter().find(|(known, _)| reactions::key(known) == key)?;
        Some(Arc::clone(shown))
    }

    /// How an existing reaction is spelled after a user adds it as `emoji`. `None` if no user has it.
    #[must_use]
    pub fn spelling_when_added(&self, emoji: &Arc<str>) -> Option<Arc<str>> {
        let shown = self.listed_spelling(emoji)?;
        Some(Arc::clone(reactions::spelling(&shown, emoji)))
    }

    /// Whether clients can neither change nor recall `message`, to which these amendments belong: the back
    /// end has locked it, or it is a notice or a card of the server.
    #[must_use]
    pub fn protects(&self, message: &Message) -> bool {
        let is_server_notice = message.is_notice() && message.origin() == Some(Origin::Server);
        message.marks.locked || self.locked || is_server_notice || Card::of(message).is_some()
    }

    /// The poll that `message` is. One that an older node has let its sender edit is an ordinary text, because
    /// its votes were for other options.
    #[must_use]
    pub fn poll(&self, message: &Message) -> Option<Poll> {
        if self.edit.is_some() { None } else { Poll::in_content(&message.class, &message.content) }
    }

    /// Whether moderators cannot delete `message`. The lock of a call's record is only against its two users.
    #[must_use]
    pub fn protects_from_moderators(&self, message: &Message) -> bool {
        self.protects(message) && !message.is_call()
    }

    /// Sets and removes keys of the expansion.
    pub fn expand(&mut self, keys: &Keys, at: Timestamp) {
        for (key, value) in keys {
            match value {
                Some(value) => self.expansion.insert(key.clone(), (value.clone(), at)),
                None => self.expansion.remove(key),
            };
        }
    }
}
