//! Receives the frames of a session instead of its outbox, and keeps them until the client pulls them.
//!
//! A *notice* tells the client that there is something to pull.
//!
//! The driver holds the lock of the session when it takes that of the tap, so code that holds the tap's lock
//! must not call the session.

use super::{
    dialect::{Dialect, FAR},
    frame::Outgoing,
    inbox::Inbox,
    messages::Delivery,
    notice::Notice,
    receipts::Watched,
    room_notices,
    rooms::Rooms,
    schema::{Down, Notify, Version},
    settings, tags,
};
use hongyan_config::BaseUrl;
use hongyan_core::{
    log::{Body, ConversationSetting, Recall},
    model::{Kind, Message, UserKey},
    read::{Entry, GroupLimits},
    replica::RoomEnd,
};
use hongyan_edge::protocol::{Response, ServerFrame, errors::ClientError};
use parking_lot::{Mutex, MutexGuard};
use std::sync::Arc;
use tokio::sync::{Semaphore, oneshot};

/// Queries of a session that run at a time. Sessions refuse more than 16 reads.
const QUERIES: usize = 8;
/// Notices of mutes and bans that wait for the transport. Further ones are dropped, like other status
/// messages.
const MAX_ROOM_NOTICES: usize = 16;

/// A kind of notice: its topic, and the value of `Notify::what`.
#[derive(Clone, Copy)]
struct News {
    topic: &'static str,
    what: i32,
}

const NEW_MESSAGES: News = News { topic: "s_ntf", what: 1 };
const NEW_ROOM_MESSAGES: News = News { topic: "s_ntf", what: 2 };
const NEW_ROOM_ATTRIBUTES: News = News { topic: "s_cmd", what: 2 };
const NEW_SETTINGS: News = News { topic: "s_cmd", what: 3 };
const ROOM_CLOSED: News = News { topic: "s_cmd", what: 4 };

/// The response to a request, or why it was refused.
pub(super) type Outcome = Result<Response, ClientError>;

/// Takes the place of a session's outbox, for a client of the vendor's protocol.
#[derive(Debug)]
pub struct Tap {
    state: Mutex<State>,
    /// Limits the queries that run at a time.
    pub(super) queries: Semaphore,
    /// The address of this node, for links.
    pub(super) base: BaseUrl,
    /// Bytes of status messages, and of messages of chatrooms, above which further ones are dropped.
    pub(super) limit: usize,
    dialect: Dialect,
}

#[derive(Debug, Default)]
pub(super) struct State {
    pub inbox: Inbox,
    pub rooms: Rooms,
    pub settings: settings::Changes,
    pub tags: tags::Changes,
    /// The user's messages in groups whose readers are reported to the client.
    pub watched: Watched,
    room_notices: Vec<Down>,
    /// The client has to change nodes after this many milliseconds.
    pub move_after: Option<u64>,
    /// Whether that move is prepared, so that the session can end.
    pub has_moved: bool,
    /// The time of the newest message that the client has sent or received, in milliseconds since 1970.
    pub newest: u64,
    last_request: u64,
    /// The adapter's unanswered requests, by their number.
    waiting: Vec<(u64, oneshot::Sender<Outcome>)>,
}

impl Tap {
    pub(super) fn new(base: BaseUrl, limit: usize, dialect: Dialect) -> Self {
        Self { state: Mutex::default(), queries: Semaphore::new(QUERIES), base, limit, dialect }
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    fn add_entry(&self, state: &mut State, user: &UserKey, entry: &Entry) {
        if let Entry::Item(item) = entry {
            let id = item.concerned().message;
            state.newest = state.newest.max(id.time().millis());
            if self.dialect.receipts_v4
                && let Some(message) = item.message()
                && message.from == *user
            {
                state.watched.add(&message.conversation(user), id);
            }
        }
        state.inbox.add_entry(user, entry);
    }

    /// Keeps a message that is not stored. Some of them tell of a mute or a ban in a chatroom.
    fn add_status(&self, state: &mut State, user: &UserKey, message: &Message) {
        if message.kind == Kind::Chatroom {
            state.rooms.add(&message.to, Delivery::Status(Arc::new(message.clone())), self.limit);
            return;
        }

        if self.dialect.knows_room_notices()
            && let Some(notice) = room_notices::convert(user, message, &mut state.rooms)
        {
            if state.room_notices.len() < MAX_ROOM_NOTICES {
                state.room_notices.extend(notice);
            }
            return;
        }
        state.inbox.add_status(message, self.limit);
    }
}

impl hongyan_edge::Tap for Tap {
    fn group_limits(&self) -> GroupLimits {
        super::GROUP_LIMITS
    }

    /// Frames without a form in the vendor's protocol are dropped.
    fn receive(&self, user: &UserKey, frame: &ServerFrame<'_>) {
        let mut state = self.lock();
        match frame {
            ServerFrame::Entry(entry) => self.add_entry(&mut state, user, entry),
            ServerFrame::Cursor(_, cursor) => state.inbox.add_cursor(cursor),
            ServerFrame::Live => state.inbox.set_live(),
            ServerFrame::Status(message) => self.add_status(&mut state, user, message),
            ServerFrame::RoomItem(item) => {
                if let Body::Message(Message { to, .. }) | Body::Recall(Recall { to, .. }) = &item.body {
                    state.rooms.add(to, Delivery::Item(Arc::new((*item).clone())), self.limit);
                }
            }
            ServerFrame::RoomAttribute(room, attribute) => {
                if let Some(room) = state.rooms.get(room) {
                    room.attributes.add(attribute);
                }
            }
            ServerFrame::RoomEnded(room, RoomEnd::Closed) => state.rooms.close(room),
            ServerFrame::RoomEnded(room, _) => {
                state.rooms.remove(room);
            }
            ServerFrame::Setting(
                conversation,
                ConversationSetting::DoNotDisturb | ConversationSetting::Pinned,
                _,
            ) => state.settings.add(conversation),
            ServerFrame::Move(after) => state.move_after = Some(*after),
            ServerFrame::Response(r, response) => state.respond(*r, Ok(Response::clone(response))),
            ServerFrame::Error(Some(r), error) => state.respond(*r, Err(ClientError::clone(error))),
            _ => {}
        }
    }
}

impl State {
    /// The number for a new request, and the receiver of its response.
    pub fn expect_response(&mut self) -> (u64, oneshot::Receiver<Outcome>) {
        let (sender, receiver) = oneshot::channel();
        self.last_request += 1;
        self.waiting.push((self.last_request, sender));
        (self.last_request, receiver)
    }

    fn respond(&mut self, request: u64, outcome: Outcome) {
        if let Some(at) = self.waiting.iter().position(|(waiting, _)| *waiting == request) {
            // If this fails, the session has ended.
            let _ = self.waiting.swap_remove(at).1.send(outcome);
        }
    }

    pub fn notices(&mut self) -> impl Iterator<Item = &mut Notice> {
        [&mut self.inbox.notice, &mut self.settings.notice, &mut self.tags.notice]
            .into_iter()
            .chain(self.rooms.notices())
    }

    /// Adds the notices that have to be sent to `out`. Most have the time [`FAR`], so that the client never
    /// ignores them as old.
    pub fn take_notices(&mut self, user: &UserKey, dialect: Dialect, out: &mut Vec<Outgoing>) {
        for notice in std::mem::take(&mut self.room_notices) {
            out.push(Outgoing::Notice {
                topic: "s_msg",
                payload: dialect.encode(&notice),
                target: notice.group_id,
            });
        }

        if self.tags.notice.take() {
            let payload = dialect.encode(&Version { version: FAR, reserve: false });
            out.push(Outgoing::Notice { topic: "s_us", target: user.id().to_owned(), payload });
        }

        let mut notify = |News { topic, what }: News, time: i64, room: Option<&str>| {
            let payload = dialect.encode(&Notify { what, time, chrm_id: room.map(str::to_owned) });
            out.push(Outgoing::Notice { topic, target: room.unwrap_or(user.id()).to_owned(), payload });
        };
        if self.inbox.notice.take() {
            let device_time = self.inbox.device.as_ref().map_or(1, |device| device.time);
            notify(NEW_MESSAGES, dialect.notice_time(device_time), None);
        }
        if self.settings.notice.take() {
            notify(NEW_SETTINGS, FAR, None);
        }

        for room in self.rooms.all() {
            if room.notice.take() {
                notify(NEW_ROOM_MESSAGES, room.next_time(), Some(&*room.id));
            }
            if room.attributes.notice.take() {
                notify(NEW_ROOM_ATTRIBUTES, FAR, Some(&*room.id));
            }
        }
        for room in self.rooms.take_closed() {
            notify(ROOM_CLOSED, FAR, Some(&*room));
        }
    }
}
