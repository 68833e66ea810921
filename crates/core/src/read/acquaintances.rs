//! Whom a user knows. Under the rule [`Lookup`](Rule::Lookup), a user learns names and
//! presence only of these people.
//!
//! The *observer* is the session that asks. A *tie* says what the observer may learn of one other user:
//! nothing, the name, or also the presence. It comes from a friendship, a private chat, a common group, or a
//! message in one of the user's chatrooms or groups.

use super::{View, friends, restrictions};
use crate::{
    log::GroupKey,
    model::{ConversationId, Flags, Kind, MessageId, UserId, UserKey},
    rights::{Action, Rights, Rule},
    store::{Result, Row},
};
use std::{collections::BTreeSet, sync::Arc};

/// How many of the newest messages of a private conversation are searched for one of the other user: first a
/// few, and then more.
const PRIVATE_ROWS: [usize; 2] = [8, 1_000];
/// How many of the newest messages of a chatroom are searched for their senders: first a few, and then more.
const ROOM_ROWS: [usize; 2] = [100, 5_000];
/// How many messages are searched in all groups of a user together.
const GROUP_ROWS: usize = 20_000;
/// How many messages are searched in each group at least, even if the sum then exceeds `GROUP_ROWS`.
const MIN_GROUP_ROWS: usize = 10;

/// What a user may learn of another one. Each includes the earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tie {
    /// Nothing.
    None,
    /// Name and picture.
    Name,
    /// Also whether the other user is online.
    Presence,
}

/// The session that wants to learn something of others.
#[derive(Clone, Debug)]
pub struct Observer {
    /// Its user.
    pub user: UserKey,
    /// What it may do.
    pub rights: Arc<Rights>,
    /// Whether its app allows private messages only between friends.
    pub friends_only: bool,
    /// The chatrooms that it has entered.
    pub rooms: Vec<GroupKey>,
}

impl Observer {
    /// Whether it may follow if `other` is online, apart from a block.
    pub(super) fn may_see_presence(&self, view: View<'_>, other: &UserKey) -> Result<bool> {
        if !self.rights.may(Action::WatchPresence) {
            return Ok(false);
        }
        Ok(self.rights.may(Action::Guarded(Rule::Lookup))
            || ties(view, self, std::slice::from_ref(other))? == [Tie::Presence])
    }

    /// Whether it may send private messages to `other`. A mute of the observer does not count, because it
    /// says nothing about these two users.
    fn may_write_to(&self, view: View<'_>, other: &UserKey) -> Result<bool> {
        if !self.rights.may(Action::Write(Kind::Private, other.id())) {
            return Ok(false);
        }
        if self.friends_only && friends::are_strangers(view, &self.user, other)? {
            return Ok(false);
        }
        Ok(!restrictions::is_blocked(view, &self.user, other)?)
    }
}

/// Whether two users are friends, or one has written to the other.
pub fn are_in_touch(view: View<'_>, user: &UserKey, other: &UserKey) -> Result<bool> {
    let chat = ConversationId::of(Kind::Private, user.app(), user.id(), other.id());
    Ok(user == other || !newest(view, chat, 1)?.is_empty() || friends::are_friends(view, user, other)?)
}

/// What a session may learn of each of `others`.
///
/// It tries three sources in turn, and each can only raise a tie: personal contact, common groups, and the
/// senders of recent messages.
pub fn ties(view: View<'_>, observer: &Observer, others: &[UserKey]) -> Result<Vec<Tie>> {
    let user = &observer.user;
    let mut ties =
        others.iter().map(|other| personal_tie(view, observer, other)).collect::<Result<Vec<_>>>()?;
    if ties.iter().all(|tie| *tie == Tie::Presence) {
        return Ok(ties);
    }

    let own_groups = if observer.rights.has_mailbox() { groups(view, user)? } else { Groups::new() };
    if !own_groups.is_empty() {
        for (tie, other) in ties.iter_mut().zip(others) {
            if *tie < Tie::Presence {
                *tie = group_tie(view, user, &own_groups, other)?.max(*tie);
            }
        }
    }

    // The observer may learn the names of those who write in a chatroom, but not of those who only watch.
    // Groups are searched too, because the back end can write there for somebody who is no member.
    for (conversation, rows) in searches_for_senders(observer, &own_groups) {
        if !ties.contains(&Tie::None) {
            break;
        }
        let senders: BTreeSet<_> = newest(view, conversation, rows)?.iter().map(|row| row.sender).collect();
        for (tie, other) in ties.iter_mut().zip(others) {
            if senders.contains(&as_sender(other)) {
                *tie = Tie::Name.max(*tie);
            }
        }
    }
    Ok(ties)
}

/// The observer's chatrooms and current groups, each with the number of its newest messages to search.
fn searches_for_senders(
    observer: &Observer,
    own_groups: &Groups,
) -> impl Iterator<Item = (ConversationId, usize)> {
    let Observer { user, rooms, .. } = observer;
    let in_rooms =
        ROOM_ROWS.into_iter().flat_map(|rows| rooms.iter().map(move |room| (room.conversation(), rows)));

    let [_, max_rows] = ROOM_ROWS;
    let rows_per_group = (GROUP_ROWS / own_groups.len().max(1)).clamp(MIN_GROUP_ROWS, max_rows);
    let current = own_groups.iter().filter(|(_, is_member)| **is_member);
    let groups = current.map(|((kind, id), _)| ConversationId::of(*kind, user.app(), user.id(), id));

    in_rooms.chain(groups.map(move |group| (group, rows_per_group)))
}

/// The value of [`Row::sender`] for a user.
fn as_sender(user: &UserKey) -> u64 {
    UserId::of(user).short()
}

/// The index rows of the newest `count` messages of a conversation, and of as many that were imported from
/// another service. Imported messages are indexed under an id of their own.
fn newest(view: View<'_>, conversation: ConversationId, count: usize) -> Result<Vec<Row>> {
    let mut rows = Vec::new();
    for part in [conversation, conversation.imported()] {
        let page = view.newest_rows(part, MessageId(0)..=MessageId::MAX, count)?;
        rows.extend(page.into_iter().map(|(_, row)| row));
    }
    Ok(rows)
}

/// The tie from a friendship, or from private and system messages. A private chat reveals presence only if
/// `other` has written in it, and the observer may still write to `other`.
fn personal_tie(view: View<'_>, observer: &Observer, other: &UserKey) -> Result<Tie> {
    let user = &observer.user;
    if user == other || observer.rights.may(Action::ReadContacts) && friends::are_friends(view, user, other)?
    {
        return Ok(Tie::Presence);
    }
    // A tie would reveal with whom the user chats.
    if !observer.rights.has_mailbox() {
        return Ok(Tie::None);
    }

    // A private conversation has the messages of both users. A system conversation has only those of `other`.
    let from_other = |kind| ConversationId::of(kind, user.app(), other.id(), user.id());
    // RongCloud's SDKs send read receipts as messages without the flag `STORED`. Those are no answer.
    let is_answer = |row: &Row| row.sender == as_sender(other) && row.flags.has(Flags::STORED);
    for count in PRIVATE_ROWS {
        let rows = newest(view, from_other(Kind::Private), count)?;
        if rows.iter().any(is_answer) {
            return Ok(if observer.may_write_to(view, other)? { Tie::Presence } else { Tie::Name });
        }
        if rows.is_empty() {
            let has_notified = !newest(view, from_other(Kind::System), 1)?.is_empty();
            return Ok(if has_notified { Tie::Name } else { Tie::None });
        }
    }
    // The chat has messages, but no answer of `other` was found.
    Ok(Tie::Name)
}

/// The groups of which a user is or was a member, and whether the user is one now.
type Groups = std::collections::BTreeMap<(Kind, Arc<str>), bool>;

fn groups(view: View<'_>, user: &UserKey) -> Result<Groups> {
    let all = view.store.groups(user, usize::MAX)?.into_iter();
    Ok(all.map(|group| ((group.kind, group.group), group.changes.is_member())).collect())
}

/// The tie from the groups of `user`, which are `own_groups`. Presence needs a group that has not ended, and
/// of which both are members now. Any other common group reveals the name, because its history has the
/// messages of former members, too.
fn group_tie(view: View<'_>, user: &UserKey, own_groups: &Groups, other: &UserKey) -> Result<Tie> {
    let mut tie = Tie::None;
    for (group, is_other_member) in groups(view, other)? {
        let Some(is_member) = own_groups.get(&group) else { continue };
        if *is_member && is_other_member && !has_ended(view, user, &group)? {
            return Ok(Tie::Presence);
        }
        tie = Tie::Name;
    }
    Ok(tie)
}

/// Whether a group is about a subject, and the back end has made it read-only. A read-only group without a
/// subject counts as paused, not as ended.
fn has_ended(view: View<'_>, user: &UserKey, (kind, id): &(Kind, Arc<str>)) -> Result<bool> {
    let Ok(id) = user.sibling(id) else { return Ok(false) };
    let group = GroupKey::new(*kind, id);
    Ok(restrictions::is_read_only(view, &group, user)? && super::subject(view, &group)?.is_some())
}
