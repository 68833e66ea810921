//! Conversations.

use super::{BadId, UserKey, check_id};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::sync::Arc;

/// The kind of a conversation. Clients and the server API use the same numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Kind {
    /// Two users. The target is the other user.
    Private = 1,
    /// A group that its members manage. The target is its id.
    Discussion = 2,
    /// A group that the application manages. The target is its id.
    Group = 3,
    /// A room for users who are online. The target is its id.
    Chatroom = 4,
    /// A customer service desk. The target is its id.
    CustomerService = 5,
    /// Messages from the application to one user. The target is the sender.
    System = 6,
}

impl Kind {
    /// The kind with this number.
    #[must_use]
    pub const fn from_number(number: u64) -> Option<Self> {
        Some(match number {
            1 => Self::Private,
            2 => Self::Discussion,
            3 => Self::Group,
            4 => Self::Chatroom,
            5 => Self::CustomerService,
            6 => Self::System,
            _ => return None,
        })
    }

    /// The number of this kind.
    #[must_use]
    pub const fn number(self) -> u8 {
        self as u8
    }

    /// Whether two users take part, and nobody else.
    #[must_use]
    pub const fn is_between_two(self) -> bool {
        matches!(self, Self::Private | Self::System)
    }

    /// Whether conversations of this kind have a stored list of members. A chatroom has none.
    #[must_use]
    pub const fn has_stored_members(self) -> bool {
        matches!(self, Self::Group | Self::Discussion)
    }
}

/// A conversation as one of its users names it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Conversation {
    /// Its kind.
    pub kind: Kind,
    /// The other user, the sender of system messages, or the id of the group.
    pub target: Arc<str>,
}

impl Conversation {
    /// Creates a conversation from an untrusted target.
    pub fn new(kind: Kind, target: &str) -> Result<Self, BadId> {
        check_id(target)?;
        Ok(Self { kind, target: target.into() })
    }

    /// The id of this conversation, as `user` names it.
    #[must_use]
    pub fn id(&self, user: &UserKey) -> ConversationId {
        match self.kind {
            Kind::System => ConversationId::of(self.kind, user.app(), &self.target, user.id()),
            _ => ConversationId::of(self.kind, user.app(), user.id(), &self.target),
        }
    }
}

/// Identifies a conversation for all its users: 16 bytes of a SHA-256.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ConversationId(pub u128);

impl ConversationId {
    /// The conversation of messages that `from` sends to `to`, a user or group of `app`.
    #[must_use]
    pub fn of(kind: Kind, app: &str, from: &str, to: &str) -> Self {
        let (first, second) = match kind {
            Kind::Private if from > to => (to, from),
            Kind::Private | Kind::System => (from, to),
            _ => ("", to),
        };
        let mut hash = Sha256::new();
        hash.update([kind.number()]);
        for part in [app, first, second] {
            hash.update(part.as_bytes());
            hash.update([0]);
        }
        let mut bytes = [0_u8; 16];
        bytes.copy_from_slice(&hash.finalize()[..16]);
        Self(u128::from_be_bytes(bytes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_users_of_a_private_conversation_have_the_same_id() {
        let user = |id| UserKey::new("app", id).unwrap();
        let named = |kind, target| Conversation::new(kind, target).unwrap();
        let private = named(Kind::Private, "bo").id(&user("ann"));
        assert_eq!(private, named(Kind::Private, "ann").id(&user("bo")));
        assert_ne!(private, named(Kind::Private, "ann").id(&user("cy")));
        // A system message from ann to bo is not one from bo to ann.
        assert_ne!(named(Kind::System, "ann").id(&user("bo")), named(Kind::System, "bo").id(&user("ann")));
        assert_eq!(named(Kind::Group, "g").id(&user("ann")), named(Kind::Group, "g").id(&user("bo")));
    }
}
