//! A session of a device, independent of its transport and encoding.
//!
//! The driver writes frames into the session's outbox and wakes the transport, which sends them. The lock is never held during
//! I/O.

pub(crate) mod drain;
pub(crate) mod idle;
pub(crate) mod kept;
pub mod open;
mod outbox;
pub(crate) mod rate;
pub(crate) mod registry;
mod seen;

use super::{
    Edge, Tap,
    peers::nodes,
    protocol::{
        self, Response, ServerFrame,
        codec::Codec,
        errors::{ClientError, Code},
    },
};
use futures_util::task::AtomicWaker;
use hongyan_core::{
    log::{Body, ConversationSetting, Item, Recall, Vector},
    model::{Content, Conversation, DeviceId, Message, MessageId, UserId, UserKey},
    read::{Attribute, Entry, GroupLimits},
    replica::{Answer, Kick, Piece, Refused, RoomEnd, SessionId, Welcome},
};
use hongyan_hub::{Encoded, Hub, Port, ReadQuota};
use kept::{Held, KeptOrder};
use outbox::Outbox;
use parking_lot::Mutex;
use rate::Quota;
use std::{
    net::IpAddr,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering},
    },
    time::Duration,
};

/// How a client is connected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    /// WebSocket.
    WebSocket,
    /// Long polling.
    Polling,
}

impl Transport {
    /// Its name in metrics.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::WebSocket => "websocket",
            Self::Polling => "polling",
        }
    }
}

/// Why a session has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The client has ended it.
    Bye,
    /// The node is shutting down, or the connection was lost.
    Leaving,
    /// For another reason.
    Code(Code),
}

impl End {
    /// The close code of the WebSocket.
    #[must_use]
    pub const fn close(self) -> u16 {
        match self {
            Self::Bye => 1000,
            Self::Leaving => 1001,
            Self::Code(code) => code.close(),
        }
    }

    /// Its name in logs and metrics.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Bye => "bye",
            Self::Leaving => "leaving",
            Self::Code(code) => code.word(),
        }
    }
}

/// A session ends when the backlog of its outbox exceeds this many times `limits.outbox`. The state machine
/// stops sending entries much earlier, so most of these bytes are responses to the client's own requests.
const MAX_OUTBOX: usize = 4;

/// Milliseconds after which a client repeats a request whose large response was refused.
const RETRY_LARGE: u64 = 500;

/// How far the time of a new message's id is from that of the node at most, in microseconds. See [`Session::is_new`].
const RECENT: u64 = 2_000_000;

/// The client of a session.
pub struct Client {
    /// The user.
    pub user: UserKey,
    /// The device.
    pub device: DeviceId,
    /// How it is connected.
    pub transport: Transport,
    /// Encodes frames for the client.
    pub codec: &'static dyn Codec,
    /// Its address.
    pub address: IpAddr,
    /// Maximum number of unacknowledged entries.
    pub window: u32,
    /// Whether it has requested delivery receipts.
    pub delivered: bool,
    /// Whether it has asked for only the changes of its cursor.
    pub cursor_deltas: bool,
    /// Whether a WebSocket sends large messages in parts.
    pub parts: bool,
    /// Whether it has asked for amendments.
    pub amendments: bool,
    /// Whether it has asked for the pieces of streamed messages.
    pub streams: bool,
    /// Whether the client is told when one of its groups changes.
    pub group_changes: bool,
}

struct State {
    outbox: Outbox,
    welcomed: bool,
    end: Option<End>,
    /// The last cursor, if the client gets only its changes.
    cursor: Option<Vector>,
    /// The chatrooms whose messages are being dropped. The client has been told.
    missed: Vec<Arc<str>>,
    /// See [`Session::is_new`].
    newest: MessageId,
    /// See [`Session::replaced`].
    replaced: Vec<(u64, Content)>,
}

impl State {
    fn take_replaced(&mut self, r: u64) -> Option<Content> {
        let place = self.replaced.iter().position(|(of, _)| *of == r)?;
        Some(self.replaced.swap_remove(place).1)
    }

    /// See [`Session::has_news`].
    const fn has_news(&self) -> bool {
        self.outbox.is_ready() || self.end.is_some()
    }
}

/// See the module documentation.
pub struct Session {
    /// Its number.
    pub id: SessionId,
    /// Its client.
    pub client: Client,
    /// Its node.
    pub edge: Arc<Edge>,
    /// The secret that has signed its token.
    pub(super) secret: std::sync::OnceLock<hongyan_hub::apps::Secret>,
    /// When its token was issued.
    pub(super) token_issued: OnceLock<hongyan_core::model::Timestamp>,
    state: Mutex<State>,
    /// Gets the frames instead of the outbox.
    tap: Option<Arc<dyn Tap>>,
    /// Shared by all sessions of the user.
    pub(super) quota: Quota,
    /// The state machine. Reads through this handle are at the expense of the user.
    pub hub: Hub,
    /// What the client has seen, for push notifications.
    pub(super) watch: seen::Watch,
    /// Wakes the transport when there is something to send.
    pub waker: AtomicWaker,
    /// Reads that are running for this session.
    pub(super) reads: AtomicU32,
    /// How many `watch` requests were received. Each replaces the previous one.
    pub(super) watches: Mutex<u32>,
    /// The rest of the conversation list, while the client reads it page by page.
    pub(super) order: Mutex<Option<Box<KeptOrder>>>,
    /// The requests that wait for the webhook `before_send`.
    pub(super) held: OnceLock<Arc<Held>>,
    /// The number of entries that the client has acknowledged.
    acknowledged: AtomicU64,
    /// When something was last received, in seconds since the edge started.
    last_received: AtomicU32,
    /// Since when the transport has taken nothing from a non-empty outbox, in the same unit. 0: the outbox is empty.
    waiting_since: AtomicU32,
    aborted: AtomicBool,
    probe: AtomicBool,
}

impl Session {
    /// A session that has not begun yet.
    pub fn new(edge: &Arc<Edge>, client: Client) -> Arc<Self> {
        Self::with_tap(edge, client, None)
    }

    /// The same for a client that may use the vendor's protocol.
    pub(super) fn with_tap(edge: &Arc<Edge>, client: Client, tap: Option<Arc<dyn Tap>>) -> Arc<Self> {
        let quota = edge.quotas.of(&client.user, &edge.config.limits);
        let hub = edge.hub.with_quota(quota.reads.clone()).until_erasure_of(UserId::of(&client.user));
        Arc::new(Self {
            id: edge.hub.next_session(),
            client,
            edge: edge.clone(),
            tap,
            secret: std::sync::OnceLock::new(),
            token_issued: OnceLock::new(),
            state: Mutex::new(State {
                outbox: Outbox::new(edge.outgoing.clone()),
                welcomed: false,
                end: None,
                cursor: None,
                missed: Vec::new(),
                replaced: Vec::new(),
                newest: MessageId::last_at(edge.hub.now().plus(RECENT)),
            }),
            hub,
            quota,
            watch: seen::Watch::default(),
            waker: AtomicWaker::new(),
            reads: AtomicU32::new(0),
            watches: Mutex::new(0),
            order: Mutex::new(None),
            held: OnceLock::new(),
            acknowledged: AtomicU64::new(0),
            last_received: AtomicU32::new(edge.seconds()),
            waiting_since: AtomicU32::new(0),
            aborted: AtomicBool::new(false),
            probe: AtomicBool::new(false),
        })
    }

    /// Something was received from the client.
    pub fn mark_active(&self) {
        self.last_received.store(self.edge.seconds(), Ordering::Relaxed);
    }

    /// The client has received a part of what is being sent to it.
    pub(crate) fn mark_reading(&self) {
        let now = self.edge.seconds().max(1);
        let _ = self
            .waiting_since
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, |since| (since > 0).then_some(now));
    }

    /// Seconds since the last frame from the client, and seconds for which the client has read none of the waiting frames.
    pub fn idle(&self) -> (u32, u32) {
        let now = self.edge.seconds();
        let silent = now.saturating_sub(self.last_received.load(Ordering::Relaxed));
        match self.waiting_since.load(Ordering::Relaxed) {
            0 => (silent, 0),
            since => (silent, now.saturating_sub(since)),
        }
    }

    /// Sends a frame.
    pub fn send(&self, frame: &ServerFrame<'_>) {
        let mut state = self.state.lock();
        self.push(&mut state, frame);
        state.outbox.release();
        drop(state);
        self.waker.wake();
    }

    /// Adds a frame to the outbox. The transport sends it after the driver has called [`Port::flush`].
    fn queue(&self, frame: &ServerFrame<'_>) {
        self.push(&mut self.state.lock(), frame);
    }

    /// The same for a frame that can be dropped. It is dropped if more than `limits.outbox` bytes are waiting.
    fn queue_unless_busy(&self, frame: &ServerFrame<'_>) {
        let mut state = self.state.lock();
        if state.outbox.bytes() <= self.edge.config.limits.outbox {
            self.push(&mut state, frame);
        }
    }

    fn push(&self, state: &mut State, frame: &ServerFrame<'_>) {
        let Client { codec, user, .. } = &self.client;
        if let Some(tap) = self.tap.as_ref().filter(|_| state.end.is_none()) {
            return tap.receive(user, frame);
        }
        self.push_with(state, matches!(frame, ServerFrame::Entry(_)), |out| codec.encode(out, user, frame));
    }

    /// Sends an item that other sessions get, too.
    fn push_shared(&self, state: &mut State, item: &Item, frame: &ServerFrame<'_>, encoded: &Encoded) {
        let Client { codec, user, .. } = &self.client;
        // Senders also get the id that their client has chosen. In private conversations, the two users get different frames.
        let is_same =
            item.message().is_some_and(|message| message.from != *user && !message.kind.is_between_two());
        if !is_same || self.tap.is_some() {
            return self.push(state, frame);
        }
        self.push_with(state, matches!(frame, ServerFrame::Entry(_)), |out| {
            encoded.write(codec.name(), out, |out| codec.encode(out, user, frame));
        });
    }

    fn push_with(&self, state: &mut State, is_entry: bool, encode: impl FnOnce(&mut Vec<u8>)) {
        if state.end.is_some() {
            return;
        }
        let idle = state.outbox.is_empty();
        if is_entry {
            state.outbox.count_entry();
        }
        state.outbox.push(self.client.codec.delimiters(), encode);
        self.edge.hub.metrics().frames_sent.inc();
        let limits = &self.edge.config.limits;
        let max = limits.outbox.saturating_mul(MAX_OUTBOX);
        if state.outbox.bytes() > max && state.outbox.backlog(limits.outbox) > max
            || state.outbox.exceeds_total(limits.outgoing)
        {
            self.edge.hub.metrics().outbox_overflows.inc();
            state.end = Some(End::Code(Code::Busy));
            // The client continues from its cursor.
            state.outbox.clear();
        }
        if idle {
            self.waiting_since.store(self.edge.seconds().max(1), Ordering::Relaxed);
        }
    }

    /// Whether the client cannot have sent a message with this id before: its time is recent and within this session, and it is
    /// greater than all ids of earlier calls.
    pub(super) fn is_new(&self, cid: MessageId) -> bool {
        let mut state = self.state.lock();
        let is_greater = cid > state.newest;
        state.newest = state.newest.max(cid);
        is_greater && cid.time().0.abs_diff(self.hub.now().0) < RECENT
    }

    /// How long the transport has to wait before it reads more from the client.
    pub fn pause(&self) -> Option<Duration> {
        self.quota.frames.lock().pause()
    }

    /// Responds to the request `r`. While an oversized frame waits, another large response is refused as busy.
    pub fn respond(&self, r: u64, response: &Response) {
        let oversized = self.edge.config.limits.outbox;
        let mut state = self.state.lock();
        if state.outbox.bytes() > oversized
            && state.outbox.largest() > oversized
            && response.weight() > oversized / 4
        {
            drop(state);
            let error = ClientError::new(Code::Busy, "a large frame is still being sent");
            return self.refuse(r, &error.retry_after(RETRY_LARGE));
        }
        self.push(&mut state, &ServerFrame::Response(r, response));
        state.outbox.release();
        drop(state);
        self.waker.wake();
    }

    /// Records that the content of the request `r` was changed. The response then includes the new content.
    pub(super) fn replaced(&self, r: u64, content: &Content) {
        // The vendor's protocol has no field for it.
        if self.tap.is_none() {
            let mut state = self.state.lock();
            state.take_replaced(r);
            state.replaced.push((r, content.clone()));
        }
    }

    /// Refuses the request `r`, or a frame without a number.
    pub fn refuse(&self, r: impl Into<Option<u64>>, error: &ClientError) {
        self.edge.hub.metrics().requests_refused.get(error.code.word()).inc();
        self.remember(error);
        let r = r.into();
        if let Some(r) = r {
            self.state.lock().take_replaced(r);
        }
        self.send(&ServerFrame::Error(r, error));
    }

    /// Records a refusal for `hongyan why`.
    pub(super) fn remember(&self, error: &ClientError) {
        // The error of the JSON parser can quote the frame.
        let message = if error.code == Code::BadFrame { "a frame is invalid" } else { &error.message };
        self.edge.refusals.add_request(&self.client.user, self.hub.now(), error.code, message);
    }

    /// The next transport message, and whether the session has ended.
    pub fn take(&self) -> (Option<Vec<u8>>, Option<End>) {
        let mut state = self.state.lock();
        if !state.has_news() {
            return (None, None);
        }
        let message = state.outbox.take(self.client.codec.delimiters());
        if message.is_some() {
            let waiting = !state.outbox.is_empty();
            self.waiting_since.store(if waiting { self.edge.seconds().max(1) } else { 0 }, Ordering::Relaxed);
        }
        (message, state.end)
    }

    /// How many entries the client can have received.
    pub fn entries_sent(&self) -> u64 {
        // With a tap, it is the server that counts them.
        if self.tap.is_some() { u64::MAX } else { self.state.lock().outbox.taken() }
    }

    /// Records that the client has acknowledged its first `n` entries. Returns whether some of them were not acknowledged before.
    pub(super) fn acknowledge(&self, n: u64) -> bool {
        self.acknowledged.fetch_max(n, Ordering::Relaxed) < n
    }

    /// Whether there is something to send, or the session has ended.
    pub(crate) fn has_news(&self) -> bool {
        self.state.lock().has_news()
    }

    /// Whether the session has ended and nothing is waiting to be sent.
    pub fn is_over(&self) -> bool {
        let state = self.state.lock();
        state.end.is_some() && state.outbox.is_empty()
    }

    /// Why the session has ended, if it has.
    pub fn ended(&self) -> Option<End> {
        self.state.lock().end
    }

    /// Whether the session has begun.
    pub fn is_welcomed(&self) -> bool {
        self.state.lock().welcomed
    }

    /// Ends the session and tells the client why.
    pub fn end(&self, end: End, message: &str) {
        let mut state = self.state.lock();
        if state.end.is_some() {
            return;
        }
        if let End::Code(code) = end {
            let error = ClientError::new(code, message);
            self.remember(&error);
            self.push(&mut state, &ServerFrame::Kick(&error));
        }
        state.end = Some(end);
        drop(state);
        self.waker.wake();
    }

    /// Asks the client to connect to another node in `after` milliseconds. The session continues until it does.
    pub(crate) fn ask_to_move(&self, after: u64) {
        self.send(&ServerFrame::Move(after));
    }

    /// Asks the transport to send a WebSocket ping. Browsers answer it without the page, even if it is hidden.
    pub(crate) fn request_probe(&self) {
        self.probe.store(true, Ordering::Release);
        self.waker.wake();
    }

    /// Whether [`Self::take_probe`] would return `true`.
    pub fn wants_probe(&self) -> bool {
        self.probe.load(Ordering::Acquire)
    }

    /// Whether the transport has to check now.
    pub fn take_probe(&self) -> bool {
        self.probe.load(Ordering::Acquire) && self.probe.swap(false, Ordering::AcqRel)
    }

    /// Drops everything that is waiting, and closes the connection at once.
    pub fn abort(&self) {
        self.state.lock().outbox.clear();
        self.aborted.store(true, Ordering::Release);
        self.waker.wake();
    }

    /// Whether the transport has to close the connection at once.
    pub fn is_aborted(&self) -> bool {
        self.aborted.load(Ordering::Acquire)
    }
}

impl Port for Session {
    fn read_quota(&self) -> Option<&Arc<ReadQuota>> {
        Some(&self.quota.reads)
    }

    fn group_limits(&self) -> GroupLimits {
        self.tap.as_ref().map(|tap| tap.group_limits()).unwrap_or_default()
    }

    fn reserve(&self, bytes: usize) {
        self.state.lock().outbox.expect(bytes);
    }

    fn flush(&self) {
        let mut state = self.state.lock();
        state.outbox.release();
        // There is nothing to send after a receipt that the client has not asked for.
        let wake = self.tap.is_some() || state.has_news();
        drop(state);
        if wake {
            self.waker.wake();
        }
    }

    fn welcome(&self, welcome: &Welcome) {
        let config = &self.edge.config;
        let nodes = if self.edge.peers.exist() { nodes::list(&self.edge) } else { Vec::new() };
        let contacts = self.edge.contact_rules(self.client.user.app());
        let mut state = self.state.lock();
        state.welcomed = true;
        // Under the lock, so that the end of the session cannot come first.
        if state.end.is_none() {
            self.edge.features.webhooks.session_began(self.id, &self.client.user, self.client.address);
        }
        let welcome = protocol::Welcome {
            session: &format!("{}-{}", config.node, self.id.0),
            name: &welcome.name,
            portrait: &welcome.portrait,
            node: &config.node,
            time: self.edge.hub.now(),
            why: welcome.why,
            ping: config.sessions.ping_interval.as_secs().max(1),
            max_content: config.limits.content,
            max_frame: config.limits.frame,
            window: self.client.window,
            nodes: &nodes,
            contacts: contacts.as_ref(),
        };
        self.push(&mut state, &ServerFrame::Welcome(welcome));
        drop(state);
        self.report_ended_registrations();
    }

    fn entry(&self, entry: &Entry, encoded: &Encoded) {
        let frame = ServerFrame::Entry(entry);
        match entry {
            Entry::Item(item) => self.push_shared(&mut self.state.lock(), item, &frame, encoded),
            Entry::Gap(_) => self.queue(&frame),
        }
    }

    fn cursor(&self, n: u64, cursor: &Vector) {
        self.watch.cursor(self.edge.push(), &self.client.user, n, cursor);
        let mut state = self.state.lock();
        match state.cursor.as_ref().and_then(|last| cursor.changes_since(last)) {
            Some(changes) => self.push(&mut state, &ServerFrame::CursorDelta(n, &changes)),
            None => self.push(&mut state, &ServerFrame::Cursor(n, cursor)),
        }
        if self.client.cursor_deltas {
            state.cursor = Some(cursor.clone());
        }
    }

    fn live(&self) {
        self.queue(&ServerFrame::Live);
    }

    fn status(&self, message: &Message) {
        self.queue_unless_busy(&ServerFrame::Status(message));
    }

    fn charge(&self, bytes: usize) {
        self.quota.frames.lock().refill(bytes);
    }

    fn piece(&self, piece: &Piece) {
        if self.client.streams {
            self.queue_unless_busy(&ServerFrame::Piece(piece));
        }
    }

    fn delivered(&self, conversation: &Conversation, id: MessageId) {
        if self.client.delivered {
            self.queue_unless_busy(&ServerFrame::Delivered(conversation, id));
        }
    }

    fn presence(&self, user: &str, online: bool) {
        self.queue(&ServerFrame::Presence(user, online));
    }

    fn room_item(&self, item: &Item, encoded: &Encoded) {
        if item.amendment().is_some() && !self.client.amendments {
            return;
        }
        let mut state = self.state.lock();
        if state.outbox.bytes() <= self.edge.config.limits.outbox {
            state.missed.clear();
            self.push_shared(&mut state, item, &ServerFrame::RoomItem(item), encoded);
        } else if let Body::Message(Message { to, .. }) | Body::Recall(Recall { to, .. }) = &item.body
            && !state.missed.contains(to)
        {
            state.missed.push(to.clone());
            self.push(&mut state, &ServerFrame::RoomMissed(to));
        }
    }

    fn room_attribute(&self, room: &str, changed: &Attribute) {
        self.queue(&ServerFrame::RoomAttribute(room, changed));
    }

    fn room_ended(&self, room: &str, why: RoomEnd) {
        self.queue(&ServerFrame::RoomEnded(room, why));
    }

    fn group_changed(&self, group: &Conversation) {
        if self.client.group_changes && self.is_welcomed() {
            self.queue_unless_busy(&ServerFrame::GroupChanged(group));
        }
    }

    fn hint(&self, hint: &hongyan_core::log::Hint) {
        if self.is_welcomed() {
            self.queue_unless_busy(&ServerFrame::Changed(hint));
        }
    }

    fn setting(&self, conversation: &Conversation, setting: ConversationSetting, on: bool) {
        self.queue(&ServerFrame::Setting(conversation, setting, on));
    }

    fn kick(&self, why: Kick) {
        let (code, message) = match why {
            Kick::Replaced => (Code::Replaced, "the device has a newer session"),
            Kick::Banned(_) => (Code::Banned, "the user is banned"),
            Kick::TokenRevoked => (Code::TokenExpired, "the token was revoked"),
            Kick::Failed => (Code::Internal, "the server cannot read its store"),
            Kick::Stale => (Code::Busy, "the user's groups or tokens have changed; connect again"),
        };
        self.edge.hub.metrics().requests_refused.get(code.word()).inc();
        if why == Kick::TokenRevoked {
            // A revoked token must not use up the user's rate of new sessions.
            self.quota.frames.lock().refund_open();
        }
        // The client continues from its cursor, so it does not need what is still waiting.
        self.state.lock().outbox.clear();
        self.end(End::Code(code), message);
    }

    fn reply(&self, r: u64, answer: &Result<Answer, Refused>) {
        match answer {
            Ok(answer) => {
                let mut state = self.state.lock();
                let response = match state.take_replaced(r) {
                    Some(content) => Response::Replaced(answer.clone(), content),
                    None => Response::Answer(answer.clone()),
                };
                self.push(&mut state, &ServerFrame::Response(r, &response));
            }
            Err(why) => self.refuse(r, &why.into()),
        }
    }
}
