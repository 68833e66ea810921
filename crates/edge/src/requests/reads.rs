//! Requests that are answered from the store: blocked users, presence, histories, the list of conversations,
//! and the names of users.

use super::{rooms, strangers};
use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::{Session, kept::KeptOrder},
};
use hongyan_core::{
    log::FactKey,
    model::{Conversation, MessageId, Timestamp, UserKey},
    read::{self, Direction, HistoryPage, ListRequest, Order, View, acquaintances::Tie},
    replica::{Answer, Request},
    store::StoreError,
};
use std::{sync::Arc, time::Duration};
use tokio_util::task::AbortOnDropHandle;

/// Maximum number of users that a user can block.
const MAX_BLOCKS: usize = 3_000;
/// Soft limit for the size of a page, in bytes: the page ends with the message that exceeds it.
/// `limits.outbox` can lower it.
pub(crate) const PAGE_BYTES: usize = 256 << 10;
/// When a client should repeat a request for which the hub's queue had no room.
const BUSY_RETRY_MS: u64 = 200;
/// How long a session keeps the order of its conversation list for the next page.
const KEEP_ORDER: Duration = Duration::from_secs(10);

type Result<T = Response, E = ClientError> = std::result::Result<T, E>;

/// Whether a user is added to the list of blocked users, or removed from it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Blocking {
    Block,
    Unblock,
}

pub(crate) async fn set_blocked(session: Arc<Session>, other: Arc<str>, blocking: Blocking) -> Result {
    let known = blocked_users(&session, Some(&other)).await?;
    if blocking == Blocking::Block && known.len() >= MAX_BLOCKS && !known.contains(&other) {
        let why = format!("a user can block at most {MAX_BLOCKS} others");
        return Err(ClientError::new(Code::NotAllowed, why));
    }

    let user = session.client.user.clone();
    let other = user.sibling(&other).map_err(|bad| ClientError::field("user", bad))?;
    match blocking {
        Blocking::Block => session.hub.block(user, vec![other]).await?,
        Blocking::Unblock => session.hub.unblock(user, vec![other]).await?,
    }
    Ok(Response::Answer(Answer::Done))
}

pub(crate) async fn blocks(session: Arc<Session>) -> Result {
    Ok(Response::Blocks(blocked_users(&session, None).await?))
}

pub(crate) async fn is_blocked(session: Arc<Session>, other: Arc<str>) -> Result {
    Ok(Response::IsBlocked(blocked_users(&session, Some(&other)).await?.contains(&other)))
}

/// The users whom the session's user has blocked. Checks first that `other` is a valid id.
async fn blocked_users(session: &Session, other: Option<&str>) -> Result<Vec<Arc<str>>> {
    if let Some(other) = other {
        session.client.user.sibling(other).map_err(|bad| ClientError::field("user", bad))?;
    }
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

pub(crate) async fn history(
    session: Arc<Session>,
    conversation: Conversation,
    direction: Direction,
    limit: usize,
) -> Result {
    rooms::check_readable(&session, &conversation).await?;
    let user = session.client.user.clone();
    let bytes = PAGE_BYTES.min(session.edge.config.limits.outbox);
    let now = session.hub.now();
    let page = session
        .hub
        .read(move |view| history_page(view, &user, &conversation, direction, (limit, bytes), now));
    page.await?.map(Response::History).ok_or_else(not_member)
}

/// A page of a conversation's history, as `user` sees it. `None` if the user may not read it.
pub fn history_page(
    view: View<'_>,
    user: &UserKey,
    conversation: &Conversation,
    direction: Direction,
    (limit, bytes): (usize, usize),
    now: Timestamp,
) -> Result<Option<HistoryPage>, StoreError> {
    read::as_reader(view, user, conversation, now, |reader| {
        read::history(view, conversation.id(user), reader, direction, limit, bytes)
    })
}

pub(crate) async fn history_at(
    session: Arc<Session>,
    conversation: Conversation,
    time: Timestamp,
    before: bool,
    limit: usize,
) -> Result {
    let id = conversation.id(&session.client.user);
    let direction = session.hub.read(move |view| read::direction_at(view, id, time, before)).await?;
    history(session, conversation, direction, limit).await
}

/// The message that had the id `old_id` in the service from which it was imported.
pub(crate) async fn imported(session: Arc<Session>, conversation: Conversation, old_id: Arc<str>) -> Result {
    rooms::check_readable(&session, &conversation).await?;

    let user = session.client.user.clone();
    let now = session.hub.now();
    let page = session.hub.read(move |view| {
        let id =
            read::message_id(view, user.app(), Some(conversation.id(&user)), &old_id)?.unwrap_or_default();

        // The message is read as a page of one, so that the same rules decide whether the user sees it.
        let up_to_id = Direction::Before(MessageId(id.0.saturating_add(1)));
        let Some(mut page) = history_page(view, &user, &conversation, up_to_id, (1, 0), now)? else {
            return Ok(None);
        };
        page.messages.retain(|item| item.concerned().message == id);
        Ok(Some(HistoryPage { next: None, ..page }))
    });
    page.await?.map(Response::History).ok_or_else(not_member)
}

pub(crate) fn not_member() -> ClientError {
    ClientError::new(Code::NotMember, "the user is not a member of the group")
}

/// A page of the list of conversations. The session keeps the sorted rest for a while, so that the next page
/// need not sort again.
pub(crate) async fn conversations(
    session: Arc<Session>,
    before: MessageId,
    limit: usize,
    preview: bool,
) -> Result {
    let user = session.client.user.clone();
    let request =
        ListRequest { before, limit, bytes: PAGE_BYTES.min(session.edge.config.limits.outbox), preview };
    let mut order = session.order.lock().take().map(|kept| kept.order);
    let read = session.hub.read(move |view| {
        let page = read::conversation_page(view, &user, request, &mut order)?;
        Ok((page, order))
    });
    let (page, order) = read.await?;

    // Most clients read only the first page, so the order is kept only from the second page on.
    let is_first_page = before == MessageId::MAX;
    if !is_first_page && let Some(order) = order {
        keep_order(&session, order);
    }
    Ok(Response::Conversations(page))
}

/// Keeps the sorted rest of the list in the session for [`KEEP_ORDER`].
fn keep_order(session: &Arc<Session>, order: Order) {
    let owner = Arc::downgrade(session);
    let expiry = session.edge.tracker.spawn(async move {
        tokio::time::sleep(KEEP_ORDER).await;
        if let Some(session) = owner.upgrade() {
            *session.order.lock() = None;
        }
    });
    *session.order.lock() = Some(Box::new(KeptOrder { order, _expiry: AbortOnDropHandle::new(expiry) }));
}

pub(crate) async fn conversation(session: Arc<Session>, which: Conversation, preview: bool) -> Result {
    rooms::check_readable(&session, &which).await?;
    let user = session.client.user.clone();
    let listed = session.hub.read(move |view| {
        let mut listed = read::conversation(view, &user, &which)?;
        if preview && let Some(listed) = &mut listed {
            listed.shorten();
        }
        Ok(listed)
    });
    Ok(Response::Conversation(listed.await?))
}

pub(crate) async fn unread(session: Arc<Session>, with_muted: bool) -> Result {
    let user = session.client.user.clone();
    let count = if with_muted { read::all_unread } else { read::unmuted_unread };
    Ok(Response::Unread(session.hub.read(move |view| count(view, &user)).await?))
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
