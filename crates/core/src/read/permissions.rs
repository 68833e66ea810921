//! What blocks and mutes mean beyond messages: for groups of two, discussions, invitations and notices.

use super::{View, restrictions};
use crate::{
    account::{Account, deactivation},
    log::{FactKey, GroupKey},
    model::{Flags, MessageId, Timestamp, UserId, UserKey},
    refused::Refused,
    store::Result,
    time::HOUR,
};
use std::sync::Arc;

/// Whether a fact exists, and was not removed.
pub(super) fn is_set(view: View<'_>, key: &FactKey) -> Result<bool> {
    Ok(view.store.fact(key)?.is_some_and(|fact| fact.value.is_some()))
}

/// Whether `user` has blocked the user with the id `other`.
pub fn has_blocked(view: View<'_>, user: &UserKey, other: &str) -> Result<bool> {
    is_set(view, &FactKey::Blocked(user.clone(), other.into()))
}

/// The only other member of a group of `user`, if that member has blocked `user` or is deactivated.
pub fn blocker_in_pair(view: View<'_>, group: &GroupKey, user: &UserKey) -> Result<Option<Arc<str>>> {
    let other = super::only_other_member(view, group, user)?.and_then(|id| user.sibling(&id).ok());
    let Some(other) = other else { return Ok(None) };
    let keys = [FactKey::Blocked(other.clone(), user.id().into()), deactivation(&other)];
    let is_blocked = view.store.facts_of(&keys)?.iter().flatten().any(|fact| fact.value.is_some());
    Ok(is_blocked.then(|| other.id().into()))
}

/// Members of a discussion who are listed at a time.
const MEMBERS_PER_READ: usize = 16;

/// The members of a group to whom a message, or a change of one, goes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Audience<'a> {
    /// The users who alone see it. Empty means all members.
    pub only: &'a [Arc<str>],
    /// The time of the message that is changed. Members who do not see the message do not see the change.
    pub sent: Option<Timestamp>,
}

/// A member of `audience` who has blocked `user`, if `user` would reach no other member of it.
///
/// A member is reached only with an account that is registered and admitted at `now`. Otherwise, an invented
/// id as a third member would defeat a block. The search ends at the first member who is reached.
pub fn blocker_in_audience(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
    audience: Audience<'_>,
    now: Timestamp,
) -> Result<Option<Arc<str>>> {
    let mut blocker = None;
    let mut after: Arc<str> = "".into();
    loop {
        let (ids, has_more) = if audience.only.is_empty() {
            let (members, has_more) = super::members(view, group, &after, MEMBERS_PER_READ)?;
            (members.into_iter().map(|(id, _)| id).collect(), has_more)
        } else {
            (audience.only.to_vec(), false)
        };

        for other in ids.iter().filter_map(|id| user.sibling(id).ok()).filter(|other| other != user) {
            let access = super::access(view, group, other.id())?;
            if !access.changes.is_member() || audience.sent.is_some_and(|sent| !access.includes(sent)) {
                continue;
            }
            if has_blocked(view, &other, user.id())? {
                blocker = Some(other.id().into());
            } else if is_active(view, &other, now)? {
                return Ok(None);
            }
        }

        let Some(last) = ids.last().filter(|_| has_more) else { return Ok(blocker) };
        after = last.clone();
    }
}

/// Whether a user is registered, and neither banned, deactivated nor removed.
fn is_active(view: View<'_>, user: &UserKey, now: Timestamp) -> Result<bool> {
    Ok(is_set(view, &FactKey::Registered(user.clone()))? && Account::read(view, user)?.denies(now).is_none())
}

/// [`blocker_in_audience`] for all members of a discussion. A discussion of two is judged
/// [as a pair](blocker_in_pair), too.
pub fn blocker_in_discussion(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
    now: Timestamp,
) -> Result<Option<Arc<str>>> {
    let blocker = blocker_in_audience(view, group, user, Audience::default(), now)?;
    if blocker.is_some() { Ok(blocker) } else { blocker_in_pair(view, group, user) }
}

/// The `receivers` of a message for some members, without those who have blocked `sender`. If no other member
/// remains, the inner `Err` names one of the blockers.
///
/// Blocks count only if the sender and the receiver are both members. Otherwise, a user could list any id to
/// learn who has blocked them.
pub fn unblocked(
    view: View<'_>,
    group: &GroupKey,
    sender: &UserKey,
    receivers: &[Arc<str>],
) -> Result<Unblocked> {
    let conversation = group.conversation();
    let is_member = |id: &str| view.store.member(conversation, id).map(|changes| changes.is_member());
    if !is_member(sender.id())? {
        return Ok(Ok(receivers.to_vec()));
    }

    let mut remaining = Vec::new();
    let mut blocker = None;
    let mut reaches_member = false;
    for id in receivers {
        let is_other_member = **id != *sender.id() && is_member(id)?;
        if is_other_member
            && let Ok(receiver) = sender.sibling(id)
            && has_blocked(view, &receiver, sender.id())?
        {
            blocker = Some(id.clone());
        } else {
            reaches_member |= is_other_member;
            remaining.push(id.clone());
        }
    }
    Ok(blocker.filter(|_| !reaches_member).map_or(Ok(remaining), Err))
}

/// The result of [`unblocked`].
pub type Unblocked = std::result::Result<Vec<Arc<str>>, Arc<str>>;

/// Why `from` cannot add `to` to a discussion or group. Whatever stops private messages or all messages to
/// groups also stops this.
pub fn invitation(view: View<'_>, from: &UserKey, to: &UserKey, now: Timestamp) -> Result<Option<Refused>> {
    if restrictions::is_blocked(view, from, to)? {
        return Ok(Some(Refused::Blocked { to: to.id().into() }));
    }
    Ok(restrictions::is_muted_widely(view, from, now)?
        .then(|| Refused::Muted { group: "new conversations".into() }))
}

/// The number of notices that a muted user can cause in a group within an hour.
const MUTED_NOTICES: usize = 10;
/// The notices are counted among this many of the group's newest messages.
const NEWEST_MESSAGES: usize = 200;

/// What the notice of a change is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoticeAbout {
    /// The user who makes the change, as with a join or a leave.
    Oneself,
    /// The group or its other members.
    Group,
}

/// Whether a change by this user gets a notice. A muted user must not fill the chat with notices, and gets
/// only `MUTED_NOTICES` in an hour.
///
/// A mute of the whole group counts only if the notice is about oneself, because the managers still manage
/// such a group.
pub fn may_announce(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
    about: NoticeAbout,
    now: Timestamp,
) -> Result<bool> {
    let is_muted = match about {
        NoticeAbout::Oneself => super::is_muted,
        NoticeAbout::Group => super::is_muted_alone,
    };
    if !is_muted(view, group, user, now)? {
        return Ok(true);
    }

    // Message ids sort by time, so this is the last hour. A row is the index entry of a message.
    let ids = MessageId::at(now.minus(HOUR))..=MessageId::MAX;
    let rows = view.newest_rows(group.conversation(), ids, NEWEST_MESSAGES)?;
    let sender = UserId::of(user).short();
    // A notice is recognised by its flags: it is stored, but does not count as unread.
    let notices = rows.iter().filter(|(_, row)| row.sender == sender && row.flags == Flags::STORED);
    Ok(notices.count() < MUTED_NOTICES)
}
