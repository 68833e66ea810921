//! The rules about other people that need a read of the store: whom a user may look up, contact and mention
//! under the app's policy, and where a block stops a group of two.
//!
//! A *stranger* is a user with whom the user has neither a friendship nor a private conversation. Contacting
//! one counts as a new chat. Looking one up, or typing in the chat, counts against a separate, higher limit.
//!
//! A session remembers its *partners*, whom it has contacted already, and the users who were *introduced* to
//! it, whose names it may look up.

use super::rooms;
use crate::{protocol::errors::ClientError, session::Session};
use hongyan_core::{
    contacts::{groups::require_moderator, requests::Request},
    log::GroupKey,
    model::{Content, Flags, Kind, UserId, UserKey},
    read::{
        acquaintances::{self, Tie},
        permissions, restrictions,
    },
    replica::{Outgoing, Refused},
    rights::{Action, Rule, Spending},
};
use std::collections::BTreeSet;

type Result<T = (), E = ClientError> = std::result::Result<T, E>;

/// The class of the message with which RongCloud's SDKs answer a request for read receipts in a group. That
/// message goes only to the sender of the request.
pub(super) const GROUP_RECEIPT: &str = "RC:RRRspMsg";
/// A message that names more users than this counts as one that mentions all.
const MAX_MENTIONED: usize = 20;

/// Those of `users` about whom the session may learn what `wanted` says: their name, or also whether they are
/// online.
pub(super) async fn known(session: &Session, users: Vec<UserKey>, wanted: Tie) -> Result<Vec<UserKey>> {
    if session.rights().may(Action::Guarded(Rule::Lookup)) {
        return Ok(users);
    }

    // An introduction or a shared chatroom can reveal a name, but never presence.
    let is_introduced = |user: &UserKey| wanted == Tie::Name && session.people.lock().is_introduced(user);
    let (mut known, others): (Vec<_>, Vec<_>) = users.into_iter().partition(is_introduced);
    let entered = if wanted == Tie::Name { rooms::entered(session).await? } else { Vec::new() };

    let observer = session.observer(entered);
    let read = session.hub.read(move |view| Ok((acquaintances::ties(view, &observer, &others)?, others)));
    let (ties, others) = read.await?;
    known.extend(others.into_iter().zip(ties).filter(|(_, tie)| *tie >= wanted).map(|(user, _)| user));
    Ok(known)
}

/// Lets the session learn the names of strangers. Returns those who accept the user's messages.
pub(super) async fn introduce(session: &Session, strangers: Vec<UserKey>) -> Result<Vec<UserKey>> {
    charge_looks(session, &strangers).await?;

    let user = session.client.user.clone();
    let read = session.hub.read(move |view| {
        let mut reachable = Vec::new();
        for other in strangers {
            if !restrictions::is_blocked(view, &user, &other)? {
                reachable.push(other);
            }
        }
        Ok(reachable)
    });
    let reachable = read.await?;

    let mut people = session.people.lock();
    reachable.iter().for_each(|user| people.introduce(user));
    Ok(reachable)
}

/// Whether contacting this user has to pass [`charge_new_chats`].
pub(super) fn needs_new_chat_check(session: &Session, id: &str) -> bool {
    let is_limited = session.rights().policy().new_chats.is_some() || session.rights().is_guest();
    is_limited && !session.people.lock().is_partner(id)
}

/// The strangers among `users`, if the session has a limit on them. Somebody whose friend request is open
/// counts as known.
pub(super) async fn among(session: &Session, users: &[UserKey]) -> Result<Vec<UserId>> {
    let unknown: Vec<_> =
        users.iter().filter(|user| needs_new_chat_check(session, user.id())).cloned().collect();
    if unknown.is_empty() {
        return Ok(Vec::new());
    }

    let user = session.client.user.clone();
    let now = session.hub.now();
    let read = session.hub.read(move |view| {
        let mut strangers = BTreeSet::new();
        for other in unknown {
            if !acquaintances::are_in_touch(view, &user, &other)?
                && !Request::awaits_friend(view, &other, &user, now)?
            {
                strangers.insert(UserId::of(&other));
            }
        }
        Ok(strangers.into_iter().collect())
    });
    Ok(read.await?)
}

/// Counts the strangers among `users` as new chats, unless they are too many.
pub(super) async fn charge_new_chats(session: &Session, users: &[UserKey]) -> Result {
    let strangers = among(session, users).await?;
    if !strangers.is_empty() {
        session.spend(&Spending { strangers: &strangers, ..Spending::default() })?;
    }

    let mut people = session.people.lock();
    users.iter().for_each(|user| people.add_partner(user.id()));
    Ok(())
}

/// Counts the strangers among `users` as people whom the user has looked at, unless they are too many.
pub(super) async fn charge_looks(session: &Session, users: &[UserKey]) -> Result {
    let strangers = among(session, users).await?;
    if strangers.is_empty() {
        return Ok(());
    }
    session.spend(&Spending { looked_at: &strangers, ..Spending::default() })
}

/// Whether a content for this conversation has to pass [`check_mentions`].
pub(super) fn needs_mention_check(session: &Session, kind: Kind, content: &Content) -> bool {
    session.rights().policy().forbids(Rule::MentionAll)
        && !kind.is_between_two()
        && content.mention_count() > MAX_MENTIONED
}

/// Lets only moderators mention all members.
pub(super) async fn check_mentions(session: &Session, kind: Kind, target: &str, content: &Content) -> Result {
    if !needs_mention_check(session, kind, content) {
        return Ok(());
    }

    let user = session.client.user.clone();
    let is_moderator = match (kind, user.sibling(target)) {
        (Kind::Chatroom, _) => session.rights().may(Action::ModerateRoom(target)),
        (Kind::Group, Ok(key)) => {
            let read = session.hub.read(move |view| {
                Ok(require_moderator(view, &GroupKey::new(kind, key), &user, None).is_ok())
            });
            read.await?
        }
        _ => false,
    };
    if is_moderator { Ok(()) } else { Err((&Refused::Policy(Rule::MentionAll)).into()) }
}

/// Whether a message has to pass [`drop_blockers`].
pub(super) fn needs_directed_check(session: &Session, message: &Outgoing) -> bool {
    // Among users who trust each other, a read receipt passes a block, as at RongCloud.
    let is_receipt = &*message.class == GROUP_RECEIPT
        && !message.flags.has(Flags::STORED)
        && !message.flags.has(Flags::COUNTED)
        && message.push.as_ref().is_none_or(|push| push.text.is_empty());
    let passes = is_receipt && !session.rights().policy().is_public;
    !message.only.is_empty() && !passes
}

/// Removes the members who have blocked the sender from the receivers of a *directed* message, one that is
/// for listed members only. Refuses it if no other member remains.
pub(super) async fn drop_blockers(session: &Session, message: &mut Outgoing) -> Result {
    if !needs_directed_check(session, message) {
        return Ok(());
    }
    let user = session.client.user.clone();
    let Ok(key) = user.sibling(&message.to) else { return Ok(()) };

    let group = GroupKey::new(message.kind, key);
    let receivers = message.only.clone();
    let read = session.hub.read(move |view| permissions::unblocked(view, &group, &user, &receivers));
    message.only = read.await?.map_err(|to| ClientError::from(&Refused::Blocked { to }))?.into();
    Ok(())
}

/// Refuses a change of a discussion in which the user reaches only members who have blocked the user.
pub(super) async fn check_blockers(session: &Session, discussion: &GroupKey) -> Result {
    let key = discussion.clone();
    let user = session.client.user.clone();
    let now = session.hub.now();
    match session.hub.read(move |view| permissions::blocker_in_discussion(view, &key, &user, now)).await? {
        Some(to) => Err((&Refused::Blocked { to }).into()),
        None => Ok(()),
    }
}
