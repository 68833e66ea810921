//! With whom a user has to do. Under the rule [`Lookup`](crate::rights::Rule::Lookup), a user learns names and presence only of these people.

use super::{View, friends};
use crate::{
    log::GroupKey,
    model::{ConversationId, Kind, MessageId, UserId, UserKey},
    store::Result,
};
use std::{collections::BTreeSet, sync::Arc};

/// The newest messages of a private conversation in which those of the other user are sought: first a few, and then more.
const PRIVATE_ROWS: [usize; 2] = [8, 1_000];
/// The same for the senders of a chatroom.
const ROOM_ROWS: [usize; 2] = [100, 5_000];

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

/// Whether two users are friends, or one has written to the other.
///
/// # Errors
/// If the store cannot be read.
pub fn are_in_touch(view: View<'_>, user: &UserKey, other: &UserKey) -> Result<bool> {
    let chat = ConversationId::of(Kind::Private, user.app(), user.id(), other.id());
    Ok(user == other || !senders(view, chat, 1)?.is_empty() || friends::are_friends(view, user, other)?)
}

/// What `user` may learn of each of `others`. `rooms` are the chatrooms that the user's session has entered.
///
/// # Errors
/// If the store cannot be read.
pub fn ties(view: View<'_>, user: &UserKey, rooms: &[GroupKey], others: &[UserKey]) -> Result<Vec<Tie>> {
    let mut ties = others.iter().map(|other| personal_tie(view, user, other)).collect::<Result<Vec<_>>>()?;

    // Those who only watch a room stay unknown.
    for (rows, room) in ROOM_ROWS.iter().flat_map(|rows| rooms.iter().map(move |room| (*rows, room))) {
        if ties.contains(&Tie::None) {
            let writers = senders(view, room.conversation(), rows)?;
            for (tie, _) in ties.iter_mut().zip(others).filter(|(_, other)| writers.contains(&short(other))) {
                *tie = Tie::Name.max(*tie);
            }
        }
    }

    if ties.iter().any(|tie| *tie < Tie::Presence) {
        let own = groups(view, user)?;
        for (tie, other) in
            ties.iter_mut().zip(others).filter(|(tie, _)| **tie < Tie::Presence && !own.is_empty())
        {
            *tie = group_tie(view, &own, other)?.max(*tie);
        }
    }
    Ok(ties)
}

fn short(user: &UserKey) -> u64 {
    UserId::of(user).short()
}

/// The senders of the newest `rows` messages of a conversation, and of as many imported ones.
fn senders(view: View<'_>, conversation: ConversationId, rows: usize) -> Result<BTreeSet<u64>> {
    let mut senders = BTreeSet::new();
    for home in [conversation, conversation.imported()] {
        let page = view.store.messages(home, MessageId(0)..=MessageId::MAX, true, view.end.seq, rows)?;
        senders.extend(page.into_iter().map(|(_, row)| row.sender));
    }
    Ok(senders)
}

/// The tie from a friendship, or from private and system messages. Writing to somebody reveals no presence.
fn personal_tie(view: View<'_>, user: &UserKey, other: &UserKey) -> Result<Tie> {
    if user == other || friends::are_friends(view, user, other)? {
        return Ok(Tie::Presence);
    }

    let from_other = |kind| ConversationId::of(kind, user.app(), other.id(), user.id());
    for rows in PRIVATE_ROWS {
        let senders = senders(view, from_other(Kind::Private), rows)?;
        if senders.contains(&short(other)) {
            return Ok(Tie::Presence);
        }
        if senders.is_empty() {
            let has_notified = !self::senders(view, from_other(Kind::System), 1)?.is_empty();
            return Ok(if has_notified { Tie::Name } else { Tie::None });
        }
    }
    Ok(Tie::Name)
}

/// The groups of which a user is or was a member, and whether the user is one now.
type Groups = std::collections::BTreeMap<(Kind, Arc<str>), bool>;

fn groups(view: View<'_>, user: &UserKey) -> Result<Groups> {
    let all = view.store.groups(user, usize::MAX)?.into_iter();
    Ok(all.map(|group| ((group.kind, group.group), group.changes.is_member())).collect())
}

/// The tie from the groups in `own`. The history of a group has the messages of former members, too.
fn group_tie(view: View<'_>, own: &Groups, other: &UserKey) -> Result<Tie> {
    let tie = |(group, is_member)| match own.get(&group) {
        Some(true) if is_member => Tie::Presence,
        Some(_) => Tie::Name,
        None => Tie::None,
    };
    Ok(groups(view, other)?.into_iter().map(tie).max().unwrap_or(Tie::None))
}
