//! Blocks, presence, and the names of users.

use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    requests::{Result, strangers},
    session::Session,
};
use hongyan_core::{
    account,
    log::FactKey,
    model::UserKey,
    read::{self, FindFrom, acquaintances::Tie},
    replica::{Answer, Request},
};
use serde_json::json;
use std::sync::Arc;

/// Maximum number of users that a user can block.
const MAX_BLOCKS: usize = 3_000;
/// When a client should repeat a request for which the hub's queue had no room.
const BUSY_RETRY_MS: u64 = 200;

/// Whether a user is added to the list of blocked users, or removed from it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Blocking {
    Block,
    Unblock,
}

pub(crate) async fn set_blocked(session: Arc<Session>, other: Arc<str>, blocking: Blocking) -> Result {
    let user = session.client.user.clone();
    let other = sibling(&session, &other)?;
    match blocking {
        Blocking::Block => {
            check_room_for_block(&session, other.clone()).await?;
            session.hub.block(user, vec![other]).await?;
        }
        Blocking::Unblock => session.hub.unblock(user, vec![other]).await?,
    }
    Ok(Response::Answer(Answer::Done))
}

async fn check_room_for_block(session: &Session, other: UserKey) -> Result<()> {
    let blocked = blocked_users(session).await?;
    if blocked.len() >= MAX_BLOCKS && !blocked.iter().any(|id| **id == *other.id()) {
        let why = format!("a user can block at most {MAX_BLOCKS} others");
        return Err(ClientError::new(Code::NotAllowed, why));
    }
    Ok(())
}

pub(crate) async fn blocks(session: Arc<Session>) -> Result {
    Ok(Response::Fields(json!({ "users": blocked_users(&session).await? })))
}

pub(crate) async fn is_blocked(session: Arc<Session>, other: Arc<str>) -> Result {
    let user = session.client.user.clone();
    let other = sibling(&session, &other)?;
    let blocked =
        session.hub.read(move |view| read::permissions::has_blocked(view, &user, other.id())).await?;
    Ok(Response::Fields(json!({ "blocked": blocked })))
}

/// The user whom the field `user` names.
fn sibling(session: &Session, id: &str) -> Result<UserKey> {
    session.client.user.sibling(id).map_err(|bad| ClientError::field("user", bad))
}

async fn blocked_users(session: &Session) -> Result<Vec<Arc<str>>> {
    let user = session.client.user.clone();
    Ok(session.hub.read(move |view| read::blocks(view, &user)).await?)
}

/// Subscribes to the presence of users, except for those who have blocked the session's user or whom it may
/// not look up. The state machine responds.
///
/// `turn` is the number of this request among the session's `watch` requests. If a newer one has arrived
/// meanwhile, this one only reports who is online, and subscribes to nothing.
pub(crate) async fn watch(
    session: Arc<Session>,
    r: u64,
    turn: u32,
    users: Vec<UserKey>,
) -> Result<Option<Response>> {
    let users = strangers::known(&session, users, Tie::Presence).await?;
    let user = session.client.user.clone();
    let visible = session.hub.read(move |view| {
        let mut visible = Vec::with_capacity(users.len());
        for other in users {
            let block = view.store.fact(&FactKey::Blocked(other.clone(), user.id().into()))?;
            if block.is_none_or(|block| block.value.is_none()) {
                visible.push(other);
            }
        }
        Ok(visible)
    });
    let visible = visible.await?;

    // The lock is held until the request is queued, so that a newer subscription cannot get ahead of it.
    let newest = session.watches.lock();
    let request = if *newest == turn { Request::Watch(visible) } else { Request::Online(visible) };
    if session.edge.hub.submit_now(vec![session.input(r, request)]) {
        return Ok(None);
    }
    Err(ClientError::new(Code::Busy, "the server is busy").retry_after(BUSY_RETRY_MS))
}

/// The names of those users whom the session may look up. With `new_chat`, strangers are included, up to a
/// daily limit.
pub(crate) async fn users(session: Arc<Session>, wanted: Vec<UserKey>, new_chat: bool) -> Result {
    let mut allowed = strangers::known(&session, wanted.clone(), Tie::Name).await?;
    if new_chat {
        let others = wanted.iter().filter(|user| !allowed.contains(user)).cloned().collect();
        allowed.extend(strangers::introduce(&session, others).await?);
    }
    // In the order of the request.
    let users: Vec<_> = wanted.into_iter().filter(|user| allowed.contains(user)).collect();

    let profiles = session.hub.read(move |view| {
        let mut profiles = Vec::with_capacity(users.len());
        for user in users {
            let profile = read::profile(view, &user)?;
            profiles.push((user, profile));
        }
        Ok(profiles)
    });
    let mut profiles = profiles.await?;
    profiles.retain(|(_, profile)| profile.registered.is_some());
    Ok(Response::Users(profiles))
}

/// Finds users by name.
pub(crate) async fn find(session: Arc<Session>, text: Arc<str>, from: FindFrom, limit: usize) -> Result {
    if !session.edge.config.user_search_on() {
        let why = "users cannot search for others on this server (groups.user_search)";
        return Err(ClientError::new(Code::NotAllowed, why));
    }

    let app = session.client.user.app().to_owned();
    let page = session.hub.read(move |view| {
        let mut page = read::find_users(view, &app, text.trim(), from, limit)?;

        // Removed users are left out. The facts have the order of the users.
        let removals: Vec<_> = page.users.iter().map(|(user, _)| account::removal(user)).collect();
        let mut removals = view.store.facts_of(&removals)?.into_iter();
        page.users.retain(|_| removals.next().flatten().is_none_or(|fact| fact.value.is_none()));
        Ok(page)
    });
    Ok(Response::Found(page.await?))
}
