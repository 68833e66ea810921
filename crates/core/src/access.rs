//! Who sees which message. Live delivery, status messages such as typing indicators, catch-up, history,
//! counts and receipts all ask a [`Reader`].
//!
//! A user sees a message of a conversation, or a recall, unless
//!
//! * the conversation is a group, and the user's [`Access`] does not include the time of the item,
//! * it is directed at other members,
//! * the back end has sent it in this user's name to somebody else, without a copy for the sender, or
//! * it was for an earlier user with the same id, who was erased.
//!
//! A user sees an amendment of a message under the same conditions, which apply to the times of both. A member
//! who joined after the message sees the amendment only if [`Amendment::is_history_open`] is set.
//!
//! A message has two times. Its id contains the time at which the id was made. Its timestamp `at` says when a
//! node accepted it, and is the one that is compared with joins and leaves.
//!
//! Reads of the store get their reader from [`View::reader`](crate::read::View::reader). They also omit what
//! the user has hidden or cleared, which only the store knows: see [`Shown`](crate::read::Shown).

use crate::{
    log::{Amendment, Body, Changes, Item, dismissal::Dismissals},
    model::{ConversationId, Flags, Kind, Message, MessageId, Timestamp, UserId, UserKey, is_directed_at},
    store::Row,
    time::DAY,
};
use std::{ops::RangeInclusive, time::Duration};

/// How far the time of a message id can be ahead of the time at which a node accepts it.
pub const MAX_ID_AHEAD: Duration = Duration::from_secs(60);
/// How far the time of a message id can be behind, if the message is sent again: seven days.
pub const MAX_ID_AGE: Duration = DAY.saturating_mul(7);

/// The times of a group whose messages a user sees.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Access {
    /// The user's joins and leaves.
    pub changes: Changes,
    /// When the group was last dismissed, or [`Timestamp::ZERO`].
    pub dismissed: Timestamp,
    /// Whether members also see the messages from before they joined.
    pub open: bool,
}

impl Access {
    /// The access of a user with these joins and leaves.
    #[must_use]
    pub fn new(changes: Changes, dismissals: &Dismissals) -> Self {
        let mut this = Self { changes, ..Self::default() };
        this.dismiss(dismissals);
        this
    }

    /// Applies dismissals of the group. A *final* dismissal also counts as a leave of everybody who was a
    /// member then.
    pub fn dismiss(&mut self, dismissals: &Dismissals) {
        self.dismissed = self.dismissed.max(dismissals.last);
        for &at in &dismissals.finals {
            if self.changes.was_member(at) {
                self.changes.add(at, false);
            }
        }
    }

    /// Whether the user sees messages of this time.
    ///
    /// Members of a group see nothing of an earlier one with the same id. Those who were only in the earlier
    /// one keep what they saw.
    #[must_use]
    pub fn includes(&self, at: Timestamp) -> bool {
        let Some((last_change, is_member)) = self.changes.last() else { return false };
        // The membership came only from imports of another service's data, and an import has taken it back.
        // Unlike a leave, that hides the past, too.
        if !is_member && self.changes.is_withdrawn() {
            return false;
        }
        if !self.is_of_latest_group() {
            return self.changes.was_member(at);
        }
        if at < self.dismissed {
            return false;
        }
        // In an open group, a former member sees everything up to the leave.
        if self.open { is_member || at < last_change } else { self.changes.was_member(at) }
    }

    /// Whether the user is or was a member since the last dismissal.
    #[must_use]
    pub fn is_of_latest_group(&self) -> bool {
        self.changes.last().is_some_and(|(at, is_member)| is_member || at > self.dismissed)
    }

    /// The user sees no message from before this time.
    #[must_use]
    pub fn begin(&self) -> Timestamp {
        let first = self.changes.iter().find(|(_, joined)| *joined).map_or(Timestamp::MAX, |(at, _)| at);
        match (self.is_of_latest_group(), self.open) {
            (true, true) => self.dismissed,
            (true, false) => first.max(self.dismissed),
            (false, _) => first,
        }
    }

    /// When the user left. `None` for a member, and for a user who has neither joined nor left.
    #[must_use]
    pub fn left(&self) -> Option<Timestamp> {
        self.changes.last().filter(|(_, is_member)| !is_member).map(|(at, _)| at)
    }

    /// Adds what `other` knows.
    pub fn merge(&mut self, other: &Self) {
        self.changes.merge(&other.changes);
        self.dismissed = self.dismissed.max(other.dismissed);
    }
}

/// A user who takes part in a conversation.
#[derive(Clone, Copy, Debug)]
pub struct Reader<'a> {
    user: &'a UserKey,
    id: UserId,
    group: Option<&'a Access>,
    /// When an earlier user with this id was erased.
    erased: Option<Timestamp>,
}

impl<'a> Reader<'a> {
    /// A reader of newly accepted messages, to which no earlier erasure applies. `id` is `UserId::of(user)`.
    ///
    /// `group` is `None` if time does not matter: in a conversation of two users, and for a session in a
    /// chatroom.
    #[must_use]
    pub const fn with_id(user: &'a UserKey, id: UserId, group: Option<&'a Access>) -> Self {
        Self { user, id, group, erased: None }
    }

    /// Extends the reader to items of any age. `erased` is the time of the last erasure of a user with this
    /// id.
    #[must_use]
    pub const fn after(self, erased: Option<Timestamp>) -> Self {
        Self { erased, ..self }
    }

    /// The same user in a group.
    #[must_use]
    pub const fn in_group(self, access: &'a Access) -> Self {
        self.within(Some(access))
    }

    /// Applies the reader to a group, or with `None` to a conversation of two users.
    #[must_use]
    pub const fn within(self, group: Option<&'a Access>) -> Self {
        Self { group, ..self }
    }

    /// When an earlier user with this id was erased.
    #[must_use]
    pub const fn erased(&self) -> Option<Timestamp> {
        self.erased
    }

    /// The user.
    #[must_use]
    pub const fn user(&self) -> &'a UserKey {
        self.user
    }

    /// The user's id.
    #[must_use]
    pub const fn id(&self) -> UserId {
        self.id
    }

    /// The user's access to the group.
    #[must_use]
    pub const fn group(&self) -> Option<&'a Access> {
        self.group
    }

    /// Whether the user sees this message, amendment or recall.
    #[must_use]
    pub fn sees(&self, item: &Item) -> bool {
        match &item.body {
            Body::Message(message) => self.sees_message(message),
            Body::Recall(recall) => {
                // A recall with an explanation (`extra`) is hidden if its message was for an erased user with
                // the same id. A recall has only the id of the message, so the time in that id decides.
                // Without an explanation, a recall reveals nothing.
                let is_of_erased_user = self.is_of_erased_user(recall.id.time()) && !recall.extra.is_empty();
                self.is_in_time(recall.at) && item.is_for(self.user) && !is_of_erased_user
            }
            // A personal amendment deletes messages only for the user who has made it.
            Body::Amendment(amendment) if amendment.change.is_personal() => amendment.by == *self.user,
            Body::Amendment(amendment) => {
                self.reads_amended(amendment) && self.is_in_time(amendment.at) && item.is_for(self.user)
            }
            Body::Read(_) | Body::Fact(..) | Body::Membership(_) | Body::Event(_) | Body::Unreadable => false,
        }
    }

    /// Whether the user sees this message, stored or not.
    #[must_use]
    pub fn sees_message(&self, message: &Message) -> bool {
        let is_receiver = if message.from == *self.user {
            self.has_own_copy(message.flags, || message.conversation_id())
        } else {
            message.only.is_empty() || is_directed_at(&message.only, self.user.id())
        };
        is_receiver && self.is_in_time(message.at)
    }

    /// Whether the user sees an item, as far as its row in an index of the store tells. With
    /// [`Flags::DIRECTED`], also ask [`Self::sees`].
    #[must_use]
    pub(crate) fn may_see(&self, row: &Row) -> bool {
        self.is_in_time(row.at) && (!self.has_sent(row) || self.has_own_copy(row.flags, || row.conversation))
    }

    /// Whether the user has sent the item of a row.
    #[must_use]
    pub fn has_sent(&self, row: &Row) -> bool {
        row.sender == self.id.short()
    }

    /// The ids of all messages that the user can see are in this range.
    #[must_use]
    pub fn ids(&self) -> RangeInclusive<MessageId> {
        // The range follows from the first and last visible timestamp, and from how far an id can differ from
        // its timestamp. The limits are doubled, because time can pass between the check of a message's id
        // and the moment at which it gets its timestamp.
        let first = self.group.map_or(Timestamp::ZERO, |access| access.begin().minus(2 * MAX_ID_AGE));
        let left =
            self.group.and_then(Access::left).map(|left| left.plus(2 * MAX_ID_AHEAD).min(Timestamp::MAX));
        MessageId::at(first)..=left.map_or(MessageId::MAX, MessageId::at)
    }

    /// Whether the user sees the time of an amendment's message, or could read it in the open history when
    /// the amendment was accepted.
    fn reads_amended(&self, amendment: &Amendment) -> bool {
        let sent = amendment.sent;
        let is_in_history = |access: &Access| sent >= access.dismissed && !self.is_of_erased_user(sent);
        self.is_in_time(sent) || amendment.is_history_open && self.group.is_some_and(is_in_history)
    }

    /// Whether the user sees items that were accepted at this time.
    fn is_in_time(&self, at: Timestamp) -> bool {
        self.group.is_none_or(|access| access.includes(at)) && !self.is_of_erased_user(at)
    }

    /// Whether an erased user with the same id took part in the conversation, and `at` is not after the
    /// erasure. In a group, that user took part if the first join or leave of this id is not after the
    /// erasure.
    fn is_of_erased_user(&self, at: Timestamp) -> bool {
        let took_part = |erased| {
            self.group
                .is_none_or(|access| access.changes.iter().next().is_some_and(|(first, _)| first <= erased))
        };
        self.erased.is_some_and(|erased| at <= erased && took_part(erased))
    }

    /// Whether the user sees a message with these flags that was sent in their name. Users always see what is
    /// sent to themselves.
    fn has_own_copy(&self, flags: Flags, conversation: impl FnOnce() -> ConversationId) -> bool {
        let with_self = |kind| ConversationId::of(kind, self.user.app(), self.user.id(), self.user.id());
        !flags.has(Flags::NO_SENDER_COPY)
            || [Kind::Private, Kind::System].map(with_self).contains(&conversation())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{log::Amend, model::Conversation};

    /// The times from 0 to 9 that a user with these changes sees.
    fn seen(changes: &[(u64, bool)], dismissed: u64, open: bool) -> Vec<u64> {
        let mut access = Access { dismissed: Timestamp(dismissed), open, ..Access::default() };
        changes.iter().for_each(|(at, joined)| access.changes.add(Timestamp(*at), *joined));
        let seen: Vec<_> = (0..10).filter(|at| access.includes(Timestamp(*at))).collect();
        assert!(seen.iter().all(|at| *at >= access.begin().0));
        seen
    }

    #[test]
    fn open_history_reaches_from_the_last_dismissal_to_the_last_leave() {
        assert_eq!(seen(&[(3, true), (5, false)], 0, false), [3, 4]);
        assert_eq!(seen(&[(3, true), (5, false)], 0, true), [0, 1, 2, 3, 4]);
        assert_eq!(seen(&[(8, true)], 6, true), [6, 7, 8, 9]);
        assert_eq!(seen(&[], 0, true), [0; 0]);
    }

    #[test]
    fn an_amendment_in_an_open_history_reaches_later_members_of_the_same_group() {
        let user = UserKey::new("app", "di").unwrap();
        let mut access = Access { dismissed: Timestamp(2), ..Access::default() };
        access.changes.add(Timestamp(5), true);
        let reader = Reader::with_id(&user, UserId::of(&user), Some(&access));
        let amendment = |sent, is_history_open| Amendment {
            by: user.clone(),
            conversation: Conversation { kind: Kind::Group, target: "club".into() },
            id: MessageId(1),
            sender: "ann".into(),
            sent: Timestamp(sent),
            only: [].into(),
            at: Timestamp(9),
            change: Amend::Erased,
            locks: false,
            is_history_open,
        };

        assert!(reader.reads_amended(&amendment(3, true)));
        assert!(!reader.reads_amended(&amendment(3, false)));
        assert!(!reader.reads_amended(&amendment(1, true)));
        assert!(!reader.after(Some(Timestamp(6))).reads_amended(&amendment(3, true)));
    }

    #[test]
    fn only_those_who_are_not_in_the_new_group_keep_the_messages_of_the_dismissed_one() {
        assert_eq!(seen(&[(2, true), (4, false)], 5, true), [2, 3]);
        assert_eq!(seen(&[(2, true), (4, false), (8, true)], 5, false), [8, 9]);
        // The user has joined on the other side of a partition, so the dismissal has not removed the user.
        assert_eq!(seen(&[(2, true)], 7, false), [7, 8, 9]);
    }
}
