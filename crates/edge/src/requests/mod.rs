//! Processes the frames of clients.
//!
//! Some requests become inputs of the state machine. Those that need the store are answered by a task (`reads`); the number of
//! these tasks per session is limited.

mod amending;
pub(crate) mod checks;
pub(crate) mod contacts;
mod groups;
pub(crate) mod profile;
mod push;
pub(crate) mod reads;
pub mod rooms;
mod search;
pub mod texts;

pub use groups::readers_of;
pub use reads::history_page;

use super::{
    protocol::{
        ClientFrame, ClientRequest, Decoded, InvalidFrame, NewMessage, PushRequest, Response, ServerFrame,
        errors::{ClientError, Code},
    },
    session::{End, Session, Transport, rate::Cost},
};
use futures_util::future::BoxFuture;
use hongyan_core::{
    discussion::Change,
    log::{Amend, RecallMarks},
    model::{Conversation, Flags, Kind, Marks, MessageId, UserKey, class_flags},
    read::Direction,
    replica::{Caller, Input, Outgoing, Request},
};
use rooms::SetAttribute;
use std::sync::{Arc, atomic::Ordering};

/// Longest message class, in bytes.
const MAX_CLASS: usize = 64;
/// Longest text or payload of a notification, and longest explanation of a recall, in bytes.
const MAX_PUSH: usize = 4_096;
/// Maximum number of users that a session can watch.
const MAX_WATCH: usize = 200;
/// Maximum number of users in a `users` request.
const MAX_USERS: usize = 100;
/// Users whom a search by name finds, approximately.
const FOUND: usize = 20;
/// Bytes that an item without content needs on disk, approximately.
const ITEM: usize = 200;
/// Maximum number of members in a request.
const MAX_MEMBERS: usize = 1_000;
/// Longest text to search for, in bytes.
const MAX_SEARCH: usize = 64;
/// Maximum number of concurrent reads per session.
const MAX_READS: u32 = 16;
/// When a user whose webhook events are backed up should try again.
const BACKLOG_RETRY_MS: u64 = 1_000;

/// Processes the frames of a transport message of `bytes` bytes. Returns the inputs for the state machine, in order.
pub fn process(session: &Arc<Session>, bytes: usize, frames: Vec<Decoded>) -> Vec<Input> {
    session.mark_active();
    if !session.is_welcomed() {
        // Before `welcome`, it is not known whether the user is banned.
        session.end(End::Code(Code::BadFrame), "wait for welcome before you send anything else");
    }
    if session.ended().is_some() {
        return Vec::new();
    }
    let metrics = session.edge.hub.metrics();
    metrics.frames_received.add(frames.len() as u64);
    metrics.received_bytes.add(bytes as u64);
    let mut inputs = Vec::with_capacity(frames.len());
    session.quota.frames.lock().refill(bytes);
    for mut frame in frames {
        let mut is_free = false;
        if let Ok(ClientFrame::Ack(n)) = &mut frame {
            // Otherwise, a client could acknowledge entries in advance, and the server would queue entries without limit.
            *n = session.entries_sent().min(*n);
            // An ack of new entries is exempt from the rate limit, because the client does not control how many entries it receives.
            is_free = session.acknowledge(*n);
        }
        let allowed = if is_free {
            Ok(())
        } else {
            let cost = cost(&frame);
            let mut rate = session.quota.frames.lock();
            let allowed = rate.frame(cost).map_err(rate_limited);
            if rate.is_exceeded_for_long() {
                drop(rate);
                end_exceeded(session);
                break;
            }
            allowed.and_then(|()| check_backlog(session, &frame, cost))
        };
        match frame {
            Err(InvalidFrame { r, error }) => session.refuse(r, &error),
            Ok(ClientFrame::Ack(n)) => {
                metrics.acks_received.inc();
                session.watch.acknowledged(session.edge.push(), n);
                inputs.push(Input::Ack(session.id, n));
            }
            // Not refused by the rate limit, because a client does not repeat it.
            Ok(ClientFrame::Visibility(r, visible)) => {
                session.watch.set_visible(session.edge.push(), &session.client.user, visible);
                if let Some(r) = r {
                    session.respond(r, &Response::Answer(hongyan_core::replica::Answer::Done));
                }
            }
            Ok(frame) => match allowed {
                Ok(()) => inputs.extend(process_one(session, frame)),
                Err(error) => {
                    let r = match frame {
                        ClientFrame::Request(r, _) | ClientFrame::Ping(Some(r)) => Some(r),
                        _ => None,
                    };
                    session.refuse(r, &error);
                }
            },
        }
    }
    checks::hold(session, inputs)
}

/// Processes a WebSocket ping or pong of `bytes` bytes. It counts as a frame.
pub fn process_control(session: &Session, bytes: usize) {
    session.mark_active();
    let mut rate = session.quota.frames.lock();
    rate.refill(bytes);
    let _ = rate.frame(Cost::default());
    if rate.is_exceeded_for_long() {
        drop(rate);
        end_exceeded(session);
    }
}

/// Charges the user for a request that an adapter answers itself, and that writes `records` records.
///
/// # Errors
/// If the user has exceeded the rate limit.
pub fn admit(session: &Session, records: usize) -> Result<(), ClientError> {
    let cost = Cost { send: records > 0, written: ITEM * records, ..Cost::default() };
    session.quota.frames.lock().frame(cost).map_err(rate_limited)
}

/// Refuses the writes of a user whose webhook events would otherwise fill the queue for everybody.
///
/// The user can still protect themselves and read, because that causes no such events.
fn check_backlog(session: &Session, frame: &Decoded, cost: Cost) -> Result<(), ClientError> {
    use ClientRequest as Of;
    let Ok(ClientFrame::Request(_, request)) = frame else { return Ok(()) };
    let is_exempt = matches!(
        request,
        Of::Block(_)
            | Of::Unblock(_)
            | Of::Recall { .. }
            | Of::MarkedRecall(..)
            | Of::Setting { .. }
            | Of::Push(_)
            | Of::EnterRoom { .. }
    );
    if cost.send && !is_exempt && session.edge.features.webhooks.has_backlog(&session.client.user) {
        let why = "too many events of this user wait for the application's server";
        return Err(ClientError::new(Code::RateLimited, why).retry_after(BACKLOG_RETRY_MS));
    }
    Ok(())
}

fn rate_limited(wait: u64) -> ClientError {
    ClientError::new(Code::RateLimited, "too many requests").retry_after(wait)
}

fn end_exceeded(session: &Session) {
    session.end(End::Code(Code::TooMany), "the client has exceeded the rate limit for too long");
}

/// What a frame costs its user.
fn cost(frame: &Decoded) -> Cost {
    use ClientRequest as Of;
    let Ok(ClientFrame::Request(_, request)) = frame else { return Cost::default() };
    let written = match request {
        Of::Send(message) => ITEM * (1 + message.only.len() / 8),
        Of::CreateGroup { users, .. } | Of::AddMembers { users, .. } | Of::RemoveMembers(_, users) => {
            ITEM * (1 + users.len())
        }
        Of::SetAttribute { .. }
        | Of::Recall { .. }
        | Of::Amend(..)
        | Of::MarkedRecall(..)
        | Of::SetGroup { .. }
        | Of::Setting { .. }
        | Of::EnterRoom { .. }
        | Of::SetProfile(..)
        | Of::Block(_)
        | Of::Unblock(_) => ITEM,
        Of::Push(PushRequest::Register(new)) => ITEM * 4 + new.address.len(),
        Of::Push(PushRequest::Unregister(_)) => ITEM,
        Of::Contacts(request) => return contacts::cost(request),
        Of::Read { .. } => return Cost { written: ITEM, ..Cost::default() },
        Of::Users(ids) | Of::Watch(ids) => return Cost { lookups: ids.len(), ..Cost::default() },
        Of::Piece { .. } => return Cost { is_open_ended: true, ..Cost::default() },
        Of::Find(..) => return Cost { lookups: FOUND, ..Cost::default() },
        // The time of a read is charged when it has run.
        Of::Blocks
        | Of::IsBlocked(_)
        | Of::History { .. }
        | Of::HistoryAt { .. }
        | Of::Imported(..)
        | Of::Conversations { .. }
        | Of::Conversation(..)
        | Of::Unread { .. }
        | Of::Groups { .. }
        | Of::Members { .. }
        | Of::Readers(..)
        | Of::Push(PushRequest::Key)
        | Of::Profile
        | Of::Search(_)
        | Of::LeaveRoom(_)
        | Of::RoomInfo { .. } => return Cost::default(),
    };
    Cost { send: true, written, ..Cost::default() }
}

fn process_one(session: &Arc<Session>, frame: ClientFrame) -> Option<Input> {
    match frame {
        // Processed above.
        ClientFrame::Ack(_) | ClientFrame::Visibility(..) => None,
        ClientFrame::Ping(r) => {
            session.send(&ServerFrame::Pong(r, session.edge.hub.now()));
            None
        }
        ClientFrame::Bye => {
            session.end(End::Bye, "");
            None
        }
        ClientFrame::Request(r, request) => match check(session, r, request) {
            Ok(request) => {
                Some(Input::Request(Caller::Session(session.id, r), session.client.user.clone(), request?))
            }
            Err(error) => {
                session.refuse(r, &error);
                None
            }
        },
    }
}

/// Checks the texts of a request, then [`convert`]s it.
fn check(session: &Arc<Session>, r: u64, mut request: ClientRequest) -> Result<Option<Request>, ClientError> {
    texts::filter(session, r, &mut request)?;
    if !texts::needs_back_end(session, &mut request) {
        return convert(session, r, request);
    }
    let of = session.clone();
    start(session, r, async move {
        texts::ask_back_end(&of, &mut request).await?;
        match convert(&of, r, request)? {
            Some(request) => amending::submit(&of, r, request).await,
            None => Ok(None),
        }
    })
}

/// Checks a request and converts it for the state machine. `None` if a task answers it.
fn convert(session: &Arc<Session>, r: u64, request: ClientRequest) -> Result<Option<Request>, ClientError> {
    Ok(Some(match request {
        ClientRequest::Send(message) => Request::Send(outgoing(session, message)?),
        ClientRequest::Read { conversation, upto, newest, removed } => {
            Request::Read { conversation: supported(conversation)?, upto, newest, removed }
        }
        ClientRequest::Recall { conversation, cid, extra } => {
            return convert(
                session,
                r,
                ClientRequest::MarkedRecall(conversation, cid, extra, RecallMarks::default()),
            );
        }
        ClientRequest::MarkedRecall(conversation, cid, extra, marks) => {
            let Conversation { kind, target: to } = supported(conversation)?;
            if extra.len() > MAX_PUSH {
                return Err(ClientError::field("extra", format_args!("exceeds {MAX_PUSH} bytes")));
            }
            let id = MessageId::of_stored(&session.client.user, cid);
            let conversation = Conversation { kind, target: to.clone() };
            let recall = Request::Recall { kind, to, id, extra, marks };
            if cid.is_imported_cid() {
                return start(
                    session,
                    r,
                    amending::recall_imported(session.clone(), r, (conversation, id), recall),
                );
            }
            // A recall names its sender, so nobody can recall the messages of others.
            recall
        }
        ClientRequest::Amend(conversation, id, change) => {
            match amending::amend(session, supported(conversation)?, id, change)? {
                Request::Amend { conversation, id, change: Amend::Edit(content) } => {
                    return start(session, r, amending::edit(session.clone(), r, conversation, id, content));
                }
                request => request,
            }
        }
        ClientRequest::Piece { message, seq, text, whole } => {
            let piece = amending::piece(session, outgoing(session, message)?, seq, text, whole)?;
            if session.edge.features.words.has(session.client.user.app()) {
                return start(session, r, amending::filtered_piece(session.clone(), r, piece));
            }
            Request::Piece(piece)
        }
        ClientRequest::Watch(ids) => {
            let users = users(session, "users", &ids, MAX_WATCH)?;
            let mut watches = session.watches.lock();
            *watches += 1;
            return start(session, r, reads::watch(session.clone(), r, *watches, users));
        }
        ClientRequest::Block(other) => return read(session, r, reads::block(session.clone(), other, true)),
        ClientRequest::Unblock(other) => {
            return read(session, r, reads::block(session.clone(), other, false));
        }
        ClientRequest::Blocks => return read(session, r, reads::blocks(session.clone())),
        ClientRequest::IsBlocked(other) => {
            return read(session, r, reads::is_blocked(session.clone(), other));
        }
        ClientRequest::History { conversation, before, after, limit } => {
            let direction = match (before, after) {
                (Some(_), Some(_)) => {
                    return Err(ClientError::field("before", "and after exclude each other"));
                }
                (_, Some(after)) => Direction::After(after),
                (before, None) => Direction::Before(before.unwrap_or(MessageId::MAX)),
            };
            let (conversation, limit) = (supported(conversation)?, page_size(limit, 20, 100)?);
            return read(session, r, reads::history(session.clone(), conversation, direction, limit));
        }
        ClientRequest::Imported(conversation, old_id) => {
            return read(session, r, reads::imported(session.clone(), supported(conversation)?, old_id));
        }
        ClientRequest::HistoryAt { conversation, time, before, limit } => {
            let (conversation, limit) = (supported(conversation)?, page_size(limit, 20, 100)?);
            return read(session, r, reads::history_at(session.clone(), conversation, time, before, limit));
        }
        ClientRequest::Conversations { before, limit, preview } => {
            let (before, limit) = (before.unwrap_or(MessageId::MAX), page_size(limit, 100, 500)?);
            return read(session, r, reads::conversations(session.clone(), before, limit, preview));
        }
        ClientRequest::Conversation(which, preview) => {
            return read(session, r, reads::conversation(session.clone(), supported(which)?, preview));
        }
        ClientRequest::Push(request) => {
            return read(session, r, push::answer(session.clone(), request));
        }
        ClientRequest::Profile => return read(session, r, profile::get(session.clone())),
        ClientRequest::SetProfile(name, portrait) => {
            return read(session, r, profile::set(session.clone(), name, portrait));
        }
        ClientRequest::Unread { muted } => return read(session, r, reads::unread(session.clone(), muted)),
        ClientRequest::Groups { after, limit } => {
            let limit =
                (limit.is_some() || after.is_some()).then(|| page_size(limit, 1_000, 1_000)).transpose()?;
            return read(session, r, groups::groups(session.clone(), after, limit));
        }
        ClientRequest::Members { group, after, limit } => {
            let (group, limit) = (supported(group)?, page_size(limit, 100, 1_000)?);
            return read(session, r, groups::members(session.clone(), group, after, limit));
        }
        ClientRequest::CreateGroup { cid, name, users: ids } => {
            let (name, users) = (group_name(name)?, users(session, "users", &ids, MAX_MEMBERS)?);
            return read(session, r, groups::create(session.clone(), cid, name, users));
        }
        ClientRequest::AddMembers { group, users: ids, name } => {
            let (group, users) = (managed(group)?, users(session, "users", &ids, MAX_MEMBERS)?);
            if group.kind == Kind::Group {
                let name = name.map(group_name).transpose()?;
                return read(session, r, groups::join(session.clone(), group, users, name));
            }
            return read(session, r, groups::change(session.clone(), group, vec![Change::Add(users)]));
        }
        ClientRequest::RemoveMembers(group, ids) => {
            let change = Change::Remove(users(session, "users", &ids, MAX_MEMBERS)?);
            return read(session, r, groups::change(session.clone(), managed(group)?, vec![change]));
        }
        ClientRequest::SetGroup { group, name, open } => {
            let name = name.map(group_name).transpose()?.map(Change::Rename);
            let changes = name.into_iter().chain(open.map(Change::Open)).collect();
            return read(session, r, groups::change(session.clone(), managed(group)?, changes));
        }
        ClientRequest::Setting { conversation, level, pinned } => {
            let conversation = listed(conversation)?;
            return read(session, r, groups::set(session.clone(), conversation, level, pinned));
        }
        ClientRequest::Readers(group, id) => {
            return read(session, r, groups::readers(session.clone(), managed(group)?, id));
        }
        ClientRequest::Find(text, from, limit) => {
            if text.trim().is_empty() || text.len() > MAX_SEARCH {
                return Err(ClientError::field("text", format_args!("must be 1 to {MAX_SEARCH} bytes")));
            }
            return read(session, r, groups::find(session.clone(), text, from, page_size(limit, 20, 50)?));
        }
        ClientRequest::Contacts(request) => {
            let asker = contacts::Asker::new(session).ok_or_else(contacts::off)?;
            return read(session, r, contacts::answer(asker, *request));
        }
        ClientRequest::Search(request) => {
            request.conversation.clone().map(supported).transpose()?;
            return read(session, r, search::answer(session.clone(), request));
        }
        ClientRequest::EnterRoom { room, count, create } => {
            let count = match count {
                Some(0) => 0,
                count => page_size(count, 10, 50)?,
            };
            return read(session, r, rooms::enter(session.clone(), room, count, create));
        }
        ClientRequest::LeaveRoom(room) => return read(session, r, rooms::leave(session.clone(), room)),
        ClientRequest::RoomInfo { room, limit, newest } => {
            let limit = match limit {
                Some(0) => 0,
                limit => page_size(limit, 20, 500)?,
            };
            return read(session, r, rooms::info(session.clone(), room, limit, newest));
        }
        ClientRequest::SetAttribute { room, key, value, force, auto_delete } => {
            let change = SetAttribute { key, value, force, auto_delete };
            return read(session, r, rooms::set(session.clone(), room, change));
        }
        ClientRequest::Users(ids) => {
            return read(session, r, reads::users(session.clone(), users(session, "ids", &ids, MAX_USERS)?));
        }
    }))
}

/// Starts a task that responds to the request `r`.
fn read(
    session: &Arc<Session>,
    r: u64,
    response: impl Future<Output = Result<Response, ClientError>> + Send + 'static,
) -> Result<Option<Request>, ClientError> {
    start(session, r, async { response.await.map(Some) })
}

/// The same for a task that can leave the response to the state machine.
fn start(
    session: &Arc<Session>,
    r: u64,
    response: impl Future<Output = Result<Option<Response>, ClientError>> + Send + 'static,
) -> Result<Option<Request>, ClientError> {
    spawn(session, r, Box::pin(response))
}

fn spawn(
    session: &Arc<Session>,
    r: u64,
    response: BoxFuture<'static, Result<Option<Response>, ClientError>>,
) -> Result<Option<Request>, ClientError> {
    if session.reads.fetch_add(1, Ordering::Relaxed) >= MAX_READS {
        session.reads.fetch_sub(1, Ordering::Relaxed);
        return Err(ClientError::new(Code::Busy, "too many concurrent requests").retry_after(100));
    }
    let of = session.clone();
    session.edge.tracker.spawn(async move {
        match response.await {
            Ok(Some(response)) => of.respond(r, &response),
            Ok(None) => {}
            Err(error) => of.refuse(r, &error),
        }
        of.reads.fetch_sub(1, Ordering::Relaxed);
    });
    Ok(None)
}

fn page_size(limit: Option<u64>, default: usize, max: usize) -> Result<usize, ClientError> {
    match limit {
        None => Ok(default),
        Some(limit) if (1..=max as u64).contains(&limit) => Ok(limit as usize),
        Some(_) => Err(ClientError::field("limit", format_args!("must be 1 to {max}"))),
    }
}

/// Checks that the server supports this kind of conversation.
fn supported(conversation: Conversation) -> Result<Conversation, ClientError> {
    if conversation.kind != Kind::CustomerService {
        return Ok(conversation);
    }
    let why = format!("conversation kind {} is not supported yet", conversation.kind.number());
    Err(ClientError::new(Code::NotSupported, why))
}

/// Checks that a conversation appears in the conversation list.
fn listed(conversation: Conversation) -> Result<Conversation, ClientError> {
    match supported(conversation)? {
        Conversation { kind: Kind::Chatroom, .. } => {
            Err(ClientError::new(Code::NotSupported, "chatrooms are not in the conversation list"))
        }
        conversation => Ok(conversation),
    }
}

/// Checks that a conversation is a group or a discussion.
fn managed(conversation: Conversation) -> Result<Conversation, ClientError> {
    match conversation.kind {
        Kind::Group | Kind::Discussion => Ok(conversation),
        _ => Err(ClientError::field("kind", "must be 2 or 3")),
    }
}

fn group_name(name: Arc<str>) -> Result<Arc<str>, ClientError> {
    if name.trim().is_empty() || name.len() > groups::MAX_NAME || name.chars().any(char::is_control) {
        let why = format_args!("must be 1 to {} bytes without control characters", groups::MAX_NAME);
        return Err(ClientError::field("name", why));
    }
    Ok(name)
}

/// Checks a list of user ids.
fn users(session: &Session, field: &str, ids: &[Arc<str>], max: usize) -> Result<Vec<UserKey>, ClientError> {
    if ids.len() > max {
        return Err(ClientError::field(field, format_args!("has more than {max} ids")));
    }
    ids.iter()
        .map(|id| session.client.user.sibling(id).map_err(|bad| ClientError::field(field, bad)))
        .collect()
}

fn outgoing(session: &Session, message: NewMessage) -> Result<Outgoing, ClientError> {
    let Conversation { kind, target } = supported(message.conversation)?;
    if kind == Kind::System {
        return Err(ClientError::new(Code::NotAllowed, "only the server API sends system messages"));
    }
    if !message.only.is_empty() && !matches!(kind, Kind::Group | Kind::Discussion) {
        return Err(ClientError::field("to", "is only allowed for groups and discussions"));
    }
    users(session, "to", &message.only, MAX_MEMBERS)?;
    let class = message.class;
    if class.is_empty() || class.len() > MAX_CLASS || class.chars().any(char::is_control) {
        let why = format_args!("must be 1 to {MAX_CLASS} bytes without control characters");
        return Err(ClientError::field("type", why));
    }
    if message
        .push
        .as_ref()
        .is_some_and(|push| push.text.len().max(push.data.len()).max(push.options.title.len()) > MAX_PUSH)
    {
        let why = format_args!("has a title, text or data of more than {MAX_PUSH} bytes");
        return Err(ClientError::field("push", why));
    }
    let defaults = class_flags(&class);
    let status = message.status.unwrap_or(defaults.status);
    let flags = Flags::default()
        .with(Flags::COUNTED, !status && message.counted.unwrap_or(defaults.counted))
        .with(Flags::STORED, !status && message.stored.unwrap_or(defaults.stored))
        .with(Flags::STATUS, status)
        .with(Flags::MENTIONED, message.mentioned);
    Ok(Outgoing {
        cid: message.cid,
        kind,
        to: target,
        marks: Marks {
            streamed: message.streamed,
            keeps_last: message.keeps_last,
            ..Marks::of_client(&class)
        },
        class,
        content: message.content,
        flags,
        push: message.push,
        only: message.only.into(),
        check_allowed: true,
        // A client that polls repeats the whole request if the response is lost.
        again: session.client.transport == Transport::Polling && !session.is_new(message.cid)
            || message.again,
        follows: message.follows,
    })
}
