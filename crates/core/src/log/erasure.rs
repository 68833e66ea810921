//! Erasures of users.
//!
//! An erasure deletes the data of a user. It is stored as a permanent record. The record's name is the
//! `UserId`, a hash, in hexadecimal. The erasure covers what the user wrote up to the time of the record:
//! messages, amendments, recalls, read marks and personal facts, and the system messages to the user. Later
//! items are those of a new user with the same id.

use super::{Body, Fact, FactKey, FactValue, Item, MemberSetting, Table};
use crate::model::{Kind, Message, Timestamp, UserId, UserKey};

impl FactKey {
    /// The key of a user's erasure.
    #[must_use]
    pub fn erasure(user: UserId) -> Self {
        Self::Record(Table::ERASURES, UserKey::of_cluster(), format!("{:032x}", user.0).into())
    }

    /// The user whom a fact with this key erases.
    #[must_use]
    pub fn erases(&self) -> Option<UserId> {
        let Self::Record(Table::ERASURES, _, name) = self else { return None };
        u128::from_str_radix(name, 16).ok().map(UserId)
    }

    /// The user whose personal data a fact is. `None` if the fact has no value. Bans and mutes are not
    /// personal data: they stay in force after an erasure.
    #[must_use]
    pub fn person(&self, fact: &Fact) -> Option<UserId> {
        let in_app = |id: &str| Some(UserId::in_app(self.user().app(), id));
        match (self, fact.value.as_ref()?) {
            (
                Self::Name(user)
                | Self::Portrait(user)
                | Self::Registered(user)
                | Self::Blocked(user, _)
                | Self::Conversation(_, user, ..),
                _,
            ) => Some(UserId::of(user)),
            (Self::Record(table, user, _), _) if table.is_personal() => Some(UserId::of(user)),
            // A remark is a member's own name for a group. A value of the kind `Attribute` names its user in
            // `by`.
            (Self::Member(MemberSetting::Remark | MemberSetting::Role, _, id), _)
            | (Self::Attribute(..) | Self::Record(..), FactValue::Attribute { by: id, .. }) => in_app(id),
            _ => None,
        }
    }
}

impl Item {
    /// Whether an erasure covers this item. `erased` returns when a user was last erased.
    pub fn is_erased(&self, erased: impl Fn(UserId) -> Option<Timestamp>) -> bool {
        let concerned = self.concerned();
        let users = match &self.body {
            Body::Message(Message { kind: Kind::System, .. }) => [Some(concerned.user), concerned.other],
            Body::Message(_) | Body::Read(_) | Body::Recall(_) | Body::Amendment(_) => {
                [Some(concerned.user), None]
            }
            Body::Fact(key, fact) => [key.person(fact), None],
            Body::Membership(_) | Body::Event(_) | Body::Unreadable => return false,
        };
        // If the writer of a streamed message stops, a node stores the message as *interrupted*. A node that
        // does not know the erasure yet can do so with a time after the erasure. Such a message therefore
        // counts from the time in its id, when the stream began.
        let written_at = || match self.message() {
            Some(message) if message.is_interrupted() => concerned.message.time().min(message.at),
            _ => self.at(),
        };
        users.into_iter().flatten().any(|user| erased(user).is_some_and(|at| written_at() <= at))
    }
}
