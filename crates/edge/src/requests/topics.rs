//! Decides where each request of a client goes: to the state machine, or to a task.
//!
//! The functions return `Ok(Some(request))` for the state machine, or `Ok(None)` if they have started a task.
//! A task of [`read`] responds itself, and may also write. A task of [`start`] can instead pass the request
//! on to the state machine. `r` is the number that the client has given to its request.

use super::{
    calls, contacts,
    conversations::{permission, reads, settings},
    fields::{
        MAX_MEMBERS, MAX_PUSH, MAX_SEARCH, PageSizes, listed, outgoing, page_size, page_size_or_zero,
        supported, users,
    },
    groups::{discussions, group_name, group_or_discussion, joining, lists, readers},
    messages::amending,
    moderation::{self, reports},
    push,
    rooms::{
        self,
        attributes::{self, SetAttribute},
    },
    tasks::{Converted, read, start, submit},
    texts,
    users::{
        others::{self, Blocking},
        profile,
    },
};
use crate::{
    protocol::{ClientRequest, Response, errors::ClientError},
    session::Session,
};
use hongyan_core::{
    discussion::Change,
    log::{Amend, RecallMarks, Vector},
    model::{Conversation, Kind, MessageId},
    read::Direction,
    replica::Request,
};
use std::sync::Arc;

/// Maximum number of users that a session can watch.
const MAX_WATCH: usize = 200;
/// Maximum number of users in a `users` request.
const MAX_USERS: usize = 100;

const HISTORY_PAGE: PageSizes = PageSizes { default: 20, max: 100 };
const CONVERSATIONS_PAGE: PageSizes = PageSizes { default: 100, max: 500 };
const FOUND_USERS_PAGE: PageSizes = PageSizes { default: 20, max: 50 };
const GROUPS_PAGE: PageSizes = PageSizes { default: 1_000, max: 1_000 };
const MEMBERS_PAGE: PageSizes = PageSizes { default: 100, max: 1_000 };
const ROOM_MESSAGES_PAGE: PageSizes = PageSizes { default: 10, max: 50 };
const ROOM_MEMBERS_PAGE: PageSizes = PageSizes { default: 20, max: 500 };

/// Checks the texts of a request for sensitive words, then [`convert`]s it. If the app's back end has to
/// check the texts too, a task waits for that before it converts the request.
pub(super) fn check(session: &Arc<Session>, r: u64, mut request: ClientRequest) -> Converted {
    texts::filter(session, r, &mut request)?;
    if !texts::needs_back_end(session, &mut request) {
        return convert(session, r, request);
    }

    let sender = session.clone();
    start(session, r, async move {
        texts::ask_back_end(&sender, &mut request).await?;
        match convert(&sender, r, request)? {
            Some(request) => submit(&sender, r, request).await,
            None => Ok(None),
        }
    })
}

/// Checks the fields of a request. Returns its form for the state machine, or starts the task that answers
/// it.
fn convert(session: &Arc<Session>, r: u64, request: ClientRequest) -> Converted {
    match request {
        // Messages, and changes of messages.
        ClientRequest::Send(message) => Ok(Some(Request::Send(outgoing(session, message)?))),
        ClientRequest::Read { conversation, upto, newest, removed } => {
            let conversation = supported(conversation)?;
            let mark = move |upto| Request::Read { conversation, upto, newest, removed };
            match upto {
                Some(upto) => Ok(Some(mark(upto))),
                None => start(session, r, mark_all_read(session.clone(), r, mark)),
            }
        }
        ClientRequest::Recall { conversation, cid, extra } => {
            recall(session, r, conversation, cid, extra, RecallMarks::default())
        }
        ClientRequest::MarkedRecall(conversation, cid, extra, marks) => {
            recall(session, r, conversation, cid, extra, marks)
        }
        ClientRequest::Amend(conversation, id, change) => {
            let amendment = amending::amend(session, supported(conversation)?, id, change)?;
            amend(session, r, amendment)
        }
        ClientRequest::Piece { message, seq, text, whole } => {
            let piece = amending::piece(session, outgoing(session, message)?, seq, text, whole)?;
            if session.edge.features.words.has(session.client.user.app()) {
                return start(session, r, amending::filtered_piece(session.clone(), r, piece));
            }
            Ok(Some(Request::Piece(piece)))
        }

        // Calls.
        ClientRequest::Dial(invitation) => calls::dial(session, invitation).map(Some),
        ClientRequest::Call(conversation, id, step) => calls::step(session, conversation, id, step).map(Some),

        // Histories and conversations.
        ClientRequest::History { conversation, before, after, limit } => {
            let direction = direction(before, after)?;
            let conversation = supported(conversation)?;
            let limit = page_size(limit, HISTORY_PAGE)?;
            read(session, r, reads::history(session.clone(), conversation, direction, limit))
        }
        ClientRequest::HistoryAt { conversation, time, before, limit } => {
            let conversation = supported(conversation)?;
            let limit = page_size(limit, HISTORY_PAGE)?;
            read(session, r, reads::history_at(session.clone(), conversation, time, before, limit))
        }
        ClientRequest::Imported(conversation, old_id) => {
            read(session, r, reads::imported(session.clone(), supported(conversation)?, old_id))
        }
        ClientRequest::Conversations { before, limit, preview } => {
            let before = before.unwrap_or(MessageId::MAX);
            let limit = page_size(limit, CONVERSATIONS_PAGE)?;
            read(session, r, reads::conversations(session.clone(), before, limit, preview))
        }
        ClientRequest::Conversation(which, preview) => {
            read(session, r, reads::conversation(session.clone(), supported(which)?, preview))
        }
        ClientRequest::Unread { muted } => read(session, r, reads::unread(session.clone(), muted)),
        ClientRequest::Setting { conversation, level, pinned } => {
            let conversation = listed(conversation)?;
            read(session, r, settings::set(session.clone(), conversation, level, pinned))
        }
        ClientRequest::MarkUnread(conversation) => {
            read(session, r, settings::mark_unread(session.clone(), listed(conversation)?))
        }
        ClientRequest::Permission(conversation) => {
            read(session, r, permission::answer(session.clone(), supported(conversation)?))
        }
        ClientRequest::Search(request) => {
            if let Some(conversation) = &request.conversation {
                supported(conversation.clone())?;
            }
            read(session, r, search::answer(session.clone(), request))
        }

        // Users.
        ClientRequest::Watch(ids) => watch(session, r, &ids),
        ClientRequest::Block(other) => {
            read(session, r, others::set_blocked(session.clone(), other, Blocking::Block))
        }
        ClientRequest::Unblock(other) => {
            read(session, r, others::set_blocked(session.clone(), other, Blocking::Unblock))
        }
        ClientRequest::Blocks => read(session, r, others::blocks(session.clone())),
        ClientRequest::IsBlocked(other) => read(session, r, others::is_blocked(session.clone(), other)),
        ClientRequest::Push(request) => read(session, r, push::answer(session.clone(), request)),
        ClientRequest::Profile => read(session, r, profile::get(session.clone())),
        ClientRequest::SetProfile(name, portrait) => {
            read(session, r, profile::set(session.clone(), name, portrait))
        }
        ClientRequest::Users { ids, new_chat } => read(
            session,
            r,
            others::users(session.clone(), users(session, "ids", &ids, MAX_USERS)?, new_chat),
        ),
        ClientRequest::Find(text, from, limit) => {
            if text.trim().is_empty() || text.len() > MAX_SEARCH {
                return Err(ClientError::field("text", format_args!("must be 1 to {MAX_SEARCH} bytes")));
            }
            read(session, r, others::find(session.clone(), text, from, page_size(limit, FOUND_USERS_PAGE)?))
        }
        ClientRequest::Contacts(request) => {
            let asker = contacts::Asker::new(session).ok_or_else(contacts::off)?;
            read(session, r, contacts::answer(asker, *request))
        }

        // Groups and discussions.
        ClientRequest::Groups { after, limit } => {
            let is_paged = limit.is_some() || after.is_some();
            let limit = if is_paged { Some(page_size(limit, GROUPS_PAGE)?) } else { None };
            read(session, r, lists::groups(session.clone(), after, limit))
        }
        ClientRequest::Members { group, after, limit } => {
            let group = supported(group)?;
            let limit = page_size(limit, MEMBERS_PAGE)?;
            read(session, r, lists::members(session.clone(), group, after, limit))
        }
        ClientRequest::CreateGroup { cid, name, users: ids } => {
            let name = group_name(name)?;
            let users = users(session, "users", &ids, MAX_MEMBERS)?;
            read(session, r, discussions::create(session.clone(), cid, name, users))
        }
        ClientRequest::AddMembers { group, users, name } => add_members(session, r, group, &users, name),
        ClientRequest::RemoveMembers(group, ids) => {
            let change = Change::Remove(users(session, "users", &ids, MAX_MEMBERS)?);
            read(session, r, discussions::change(session.clone(), group_or_discussion(group)?, vec![change]))
        }
        ClientRequest::SetGroup { group, name, open } => {
            let name = name.map(group_name).transpose()?.map(Change::Rename);
            let changes = name.into_iter().chain(open.map(Change::Open)).collect();
            read(session, r, discussions::change(session.clone(), group_or_discussion(group)?, changes))
        }
        ClientRequest::Readers(group, id) => {
            read(session, r, readers::readers(session.clone(), group_or_discussion(group)?, id))
        }

        // Chatrooms.
        ClientRequest::EnterRoom { room, count, create } => {
            let count = page_size_or_zero(count, ROOM_MESSAGES_PAGE)?;
            read(session, r, rooms::enter(session.clone(), room, count, create))
        }
        ClientRequest::LeaveRoom(room) => read(session, r, rooms::leave(session.clone(), room)),
        ClientRequest::RoomInfo { room, limit, newest } => {
            let limit = page_size_or_zero(limit, ROOM_MEMBERS_PAGE)?;
            read(session, r, rooms::info(session.clone(), room, limit, newest))
        }
        ClientRequest::SetAttribute { room, key, value, force, auto_delete } => {
            let change = SetAttribute { key, value, force, auto_delete };
            read(session, r, attributes::set(session.clone(), room, change))
        }

        // Moderation.
        ClientRequest::Moderate(conversation, action) => {
            read(session, r, moderation::moderate(session.clone(), conversation, action))
        }
        ClientRequest::Report { conversation, id, reason } => {
            read(session, r, reports::of_message(session.clone(), supported(conversation)?, id, reason))
        }
        ClientRequest::ReportUser { user, reason } => {
            read(session, r, reports::of_person(session.clone(), user, reason))
        }
    }
}

/// Submits the read mark that `mark` makes of the cursor of all that this node has.
async fn mark_all_read(
    session: Arc<Session>,
    r: u64,
    mark: impl FnOnce(Vector) -> Request,
) -> Result<Option<Response>, ClientError> {
    let all = session.hub.read(|view| Ok(Vector::clone(&view.end.vector))).await?;
    submit(&session, r, mark(all)).await
}

fn recall(
    session: &Arc<Session>,
    r: u64,
    conversation: Conversation,
    cid: MessageId,
    extra: Arc<str>,
    marks: RecallMarks,
) -> Converted {
    let conversation = supported(conversation)?;
    if extra.len() > MAX_PUSH {
        return Err(ClientError::field("extra", format_args!("exceeds {MAX_PUSH} bytes")));
    }

    // The id is derived from the sender, so nobody can recall the messages of others.
    let id = MessageId::of_stored(&session.client.user, cid);
    let recall =
        Request::Recall { kind: conversation.kind, to: conversation.target.clone(), id, extra, marks };
    if cid.is_imported_cid() {
        return start(session, r, amending::recall_imported(session.clone(), r, conversation, id, recall));
    }
    Ok(Some(recall))
}

/// An edit needs a task, and so does a change that others see if its user is not registered yet. Other
/// amendments go to the state machine.
fn amend(session: &Arc<Session>, r: u64, amendment: Request) -> Converted {
    match amendment {
        Request::Amend { conversation, id, change: Amend::Edit(content) } => {
            start(session, r, amending::edit(session.clone(), r, conversation, id, content))
        }
        Request::Amend { ref change, .. } if session.is_unregistered() && !change.is_personal() => {
            start(session, r, amending::submit_as_new_user(session.clone(), r, amendment))
        }
        amendment => Ok(Some(amendment)),
    }
}

/// The direction in which a page of a history is read. Without a position, it begins with the newest message.
fn direction(before: Option<MessageId>, after: Option<MessageId>) -> Result<Direction, ClientError> {
    match (before, after) {
        (Some(_), Some(_)) => Err(ClientError::field("before", "and after exclude each other")),
        (None, Some(after)) => Ok(Direction::After(after)),
        (before, None) => Ok(Direction::Before(before.unwrap_or(MessageId::MAX))),
    }
}

/// Subscribes to the presence of users. The request is numbered, so that only the newest one takes effect.
fn watch(session: &Arc<Session>, r: u64, ids: &[Arc<str>]) -> Converted {
    let users = users(session, "users", ids, MAX_WATCH)?;

    let mut watches = session.watches.lock();
    *watches += 1;
    start(session, r, others::watch(session.clone(), r, *watches, users))
}

fn add_members(
    session: &Arc<Session>,
    r: u64,
    group: Conversation,
    ids: &[Arc<str>],
    name: Option<Arc<str>>,
) -> Converted {
    let group = group_or_discussion(group)?;
    let users = users(session, "users", ids, MAX_MEMBERS)?;

    if group.kind == Kind::Group {
        let name = name.map(group_name).transpose()?;
        read(session, r, joining::join(session.clone(), group, users, name))
    } else {
        read(session, r, discussions::change(session.clone(), group, vec![Change::Add(users)]))
    }
}
