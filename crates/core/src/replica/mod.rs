//! The state machine of a node.
//!
//! [`Replica::handle`] takes one [`Input`] and appends [`Effect`]s to the [`Turn`]. The driver passes in the
//! inputs, carries out the effects in order, and calls [`Replica::finish`] after each batch of inputs. Time
//! is an argument; reads of the store are effects.
//!
//! *Stream* has two meanings: in `replication` and its frames, a flow of items from a peer; in the field
//! `streams`, a message whose text arrives in pieces.
//!
//! A message passes through the components in this order:
//!
//! 1. `requests` queues it behind the earlier requests of its session, and dispatches it.
//! 2. `messages::sending` decides whether the user may send it.
//! 3. `writer` numbers it, and has the driver append it to the log.
//! 4. When [`Input::Appended`] arrives, `requests::acknowledgements` answers the sender, and `sessions`
//!    delivers it to the devices on this node. With [`Options::replicated`], the answer also waits until a
//!    peer has stored it.
//! 5. `replication` sends it to the other nodes. There, `writer` appends it with the number that it has, and
//!    `sessions` delivers it.
//!
//! Invariants: nobody learns of an item before it is on disk here; the same inputs cause the same effects in
//! the same order.
//!
//! | module | task |
//! | --- | --- |
//! | `requests` | the order of requests, and when they are answered |
//! | `messages` | the rules for messages, recalls, amendments, streamed messages and read marks |
//! | `writer` | the numbers of items, and the batches for the store |
//! | `sessions` | connected devices: catch-up and live delivery |
//! | `facts` | what a stored fact does to sessions, chatrooms and the other components |
//! | `rooms` | who is in which chatroom, and whose messages it accepts |
//! | `replication` | the exchange of items with peers |
//! | `cluster` | the cluster's feature level, and the nodes that it has forgotten |
//! | `serving` | when a node refuses to serve or to write: suspension, wrong clocks, a full store |
//! | `revocations` | which facts end access or delete data |
//! | `presence` | who is online, and which node is responsible for a user |
//! | `recent` | the newest items, in memory |
//! | `periodic` | the work that a timer triggers |
//! | `query` | the reads of the store, which run on other threads |
//! | `api`, `frames`, `turn`, `options` | inputs and effects, frames between nodes, time, and settings |
//! | `status`, `backlog`, `agreement` | what the driver can ask: in general, about what peers lack, and for comparisons of data |

mod agreement;
mod api;
mod backlog;
mod cluster;
mod facts;
#[cfg(test)]
mod frame_tests;
mod frames;
mod messages;
mod options;
mod periodic;
mod presence;
mod query;
mod recent;
mod replication;
mod requests;
mod revocations;
mod rooms;
mod serving;
mod sessions;
mod status;
#[cfg(test)]
mod tests;
mod turn;
mod writer;

pub use crate::{fault::Fault, refused::Refused};
pub use api::*;
pub use backlog::Backlog;
pub use cluster::{BASE_LEVEL, LEVEL};
pub use frames::{Frame, Have, Lane, Presence, RoomChange, Source};
pub use messages::{
    amending::{Target, target},
    event_pace::{FIRST_EVENT_TIME, Pace},
    sending::is_typing,
    streamed::{NewPiece, Piece},
};
pub use options::Options;
pub(crate) use presence::select;
pub use query::{
    Admission, Closing, ClosingRoom, Found, MessageState, Opened, Query, Resume, RoomsPage, StreamPage,
    StreamStart,
};
pub use rooms::{
    MAX_ROOMS, TOO_MANY_ROOMS,
    events::{RoomEvent, RoomEventKind},
};
pub use serving::{Observations, PeerClock, Suspension, clocks::ClockStatus};
pub use turn::Turn;
#[cfg(test)]
pub(crate) use writer::has_spare_epoch;

use crate::{
    calls::{Invitations, Liveness},
    log::{Body, Item, Recall},
    model::{Clock, DeviceId, Kind, Message, NodeId, Timestamp, UserId},
    store::{Appended, State, StoreError},
};
use backlog::Samples;
use cluster::Cluster;
use facts::Unconfirmed;
use messages::{sent::Sent, streamed::open::Streams};
use periodic::{Leaver, RoomScan};
use presence::Online;
use recent::Recent;
use replication::Replication;
use requests::{Lookups, acknowledgements::Acknowledgements};
use rooms::{Rooms, slow_mode::SlowMode};
use serving::{clocks::WallClock, reserve::Reserve};
use sessions::{Sessions, group_changes::GroupChanges, permission_changes::PermissionChanges};
use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
    time::Duration,
};
use writer::Writer;

/// Consecutive messages of a group are sent to each member together, up to this number. This saves a lookup
/// of the session for each message.
pub const MAX_RUN: usize = crate::small_in_tests(16, 3);

/// The state machine of a node.
#[derive(Debug)]
pub struct Replica {
    options: Options,
    /// Detects jumps of the system clock.
    wall: WallClock,
    /// The hybrid logical clock, which dates new items.
    clock: Clock,
    /// Whether all other members have confirmed that their clocks follow this node's future timestamps.
    is_followed: bool,
    writer: Writer,
    recent: Recent,
    sessions: Sessions,
    lookups: Lookups,
    sent: Sent,
    acknowledgements: Acknowledgements,
    replication: Replication,
    online: Online,
    rooms: Rooms,
    streams: Streams,
    cluster: Cluster,
    unconfirmed: Unconfirmed,
    samples: Samples,
    group_changes: GroupChanges,
    permission_changes: PermissionChanges,
    app_rules: AppRules,
    /// See [`Input::EventTimes`].
    event_times: BTreeMap<Arc<str>, Duration>,
    pace: Pace,
    slow_mode: SlowMode,
    /// The recent calls that were not answered.
    invitations: Invitations,
    /// The signs of life of running calls.
    liveness: Liveness,
    room_scan: RoomScan,
    /// Users who have left a chatroom. Some of their attributes may have to be removed.
    leavers: VecDeque<Leaver>,
    /// Why the store has not written the last batch of items yet.
    refused: Option<StoreError>,
    /// Whether that batch has to be written again. A stalled one does not, because its write still runs.
    retry: bool,
    reserve: Reserve,
    suspension: Option<Suspension>,
    observations: Observations,
    /// The number of other nodes in the cluster.
    others: usize,
    /// When the periodic checks last ran.
    checked: Timestamp,
    /// Number of timestamps of other nodes that the clock has ignored, because they were too far ahead.
    skewed: u64,
}

impl Replica {
    /// A node that starts at `now` with a log that ends at `state`.
    #[must_use]
    pub fn new(options: Options, state: &State, now: Timestamp) -> Self {
        let Options { node, replicated, window, room_rate, store, fault, .. } = options;

        Self {
            writer: Writer::new(&options, state, now),
            replication: Replication::new(&options, state, now),
            app_rules: AppRules::default(),
            event_times: BTreeMap::new(),
            pace: Pace::default(),
            slow_mode: SlowMode::default(),
            invitations: Invitations::default(),
            liveness: Liveness::default(),
            options,
            wall: WallClock::new(now, fault),
            clock: Clock::after(state.latest),
            is_followed: false,
            recent: Recent::new(state.seq, state.vector.clone()),
            sessions: Sessions::new(node, window, state.vector.clone(), state.seq, fault),
            lookups: Lookups::default(),
            sent: Sent::new(state.latest),
            // A shared store is a replicated database, so answers need not wait for a peer.
            acknowledgements: Acknowledgements::new(replicated && store.is_none()),
            online: Online::new(node),
            rooms: Rooms::new(node, room_rate),
            streams: Streams::default(),
            cluster: Cluster::default(),
            unconfirmed: Unconfirmed::new(state.latest),
            samples: Samples::default(),
            group_changes: GroupChanges::default(),
            permission_changes: PermissionChanges::default(),
            room_scan: RoomScan::default(),
            leavers: VecDeque::new(),
            refused: None,
            retry: false,
            reserve: Reserve::default(),
            suspension: None,
            observations: Observations::default(),
            others: 0,
            checked: now,
            skewed: 0,
        }
    }

    /// Processes an input, and appends its effects to `turn`.
    pub fn handle(&mut self, turn: &mut Turn, input: Input) {
        match input {
            Input::Open(open) => self.open(turn, open),
            Input::Resume(id, catch_up, window) => self.sessions.resume(turn, id, catch_up, window),
            Input::Close(id) => self.close(turn, id),
            Input::Ack(id, n) => self.sessions.ack(turn, id, n),
            Input::Request(caller, user, request) => self.request(turn, caller, user, request),
            Input::Appended(new) => self.appended(turn, &new),
            Input::NotAppended(error) => {
                self.refused = Some(error);
                self.retry = true;
                self.writer.refused = true;
            }
            Input::Stalled => {
                self.refused = Some(StoreError::Stalled);
                self.writer.refused = true;
            }
            Input::Space(space) => self.set_space(space),
            Input::Found(found) => self.found(turn, found),
            Input::AppsApplied(seq) => self.apps_applied(turn, seq),
            Input::LinkUp(peer) => self.link_up(turn, peer),
            Input::Level(peer, level) => self.cluster.announced(turn, peer, level),
            Input::AppRules(rules) => {
                self.app_rules = rules;
                self.sessions.check_all_again();
            }
            Input::EventTimes(times) => self.event_times = times,
            Input::Founders(count) => self.replication.set_founders(turn, count, &mut self.writer),
            Input::LinkDown(peer) => self.link_down(turn, peer),
            Input::Frame(from, frame) => self.frame(turn, from, frame),
            Input::Observed(observations) => self.observe_peers(turn, observations),
            Input::Gap => self.writer.has_gap = true,
            Input::MissedRecall => self.writer.misses_recall = true,
            Input::LossAccepted => self.replication.accept_loss(),
            Input::Tick => self.tick(turn),
        }
    }

    /// Ends a batch of inputs: closes the sessions that have ended, starts the next write, and sends items
    /// and presence to peers.
    pub fn finish(&mut self, turn: &mut Turn) {
        self.check_suspension(turn);
        for session in std::mem::take(&mut turn.ended) {
            self.close(turn, session);
        }

        turn.room_events.extend(std::mem::take(&mut self.rooms.events));
        self.show_streams(turn);
        self.hand_over_streams(turn);

        if self.refused.is_none() {
            self.writer.advance(turn, self.clock.last(), self.replication.met(), self.replication.is_ready());
        }
        self.replication.advance(turn, &self.recent, &self.writer.stored);

        if !self.online.is_settled() || !self.rooms.is_settled() {
            let linked: Vec<_> = self.replication.linked().collect();
            self.online.tick(turn, &linked, &mut self.rooms);
        }
    }

    /// Whether work was left for the next turn, which can begin at once.
    #[must_use]
    pub fn has_more(&self) -> bool {
        self.online.has_more()
    }

    /// An operator has decided that the cluster continues with the data of this node.
    pub fn authorize(&mut self) {
        self.replication.authorize(&mut self.writer);
    }

    fn link_up(&mut self, turn: &mut Turn, peer: NodeId) {
        self.replication.up(turn, peer, &mut self.writer);
        self.count_others();

        let is_silent = self.options.fault == Some(Fault::SilentRooms);
        let members = if is_silent { Vec::new() } else { self.rooms.members_on(self.options.node) };
        self.online.link_up(peer, members);
        self.streams.link_up(peer);
    }

    fn link_down(&mut self, turn: &mut Turn, peer: NodeId) {
        self.cluster.link_down(peer);
        self.replication.down(turn, peer, &mut self.writer);
        self.online.link_down(turn, peer);

        // Answers that waited for this peer may be due now.
        self.answer_replicated(turn);
    }

    /// A device connects. Its session begins once the store has admitted it.
    fn open(&mut self, turn: &mut Turn, open: Open) {
        // This time is later than that of the device's sessions on other nodes, as far as those nodes have
        // announced them.
        let at = self.clock.tick(turn.now);
        self.sessions.open(turn, open, at);
    }

    /// A session was admitted. Only now does it replace the other sessions of its device.
    fn admitted(&mut self, turn: &mut Turn, id: SessionId) {
        let Some(session) = self.sessions.all.get(&id).filter(|session| session.has_device()) else { return };
        let Some(key) = self.sessions.users.get(&session.user).map(|user| user.key.clone()) else { return };
        let user = session.user;
        let device = session.device.clone();
        let opened = session.opened;

        for peer in self.replication.linked() {
            turn.send(peer, Frame::Session { user: key.clone(), device: device.clone(), at: opened });
        }
        self.end_older(turn, user, &device, opened);
        self.online.set(turn.steady, user, Some(opened));
    }

    /// Ends the sessions of a device that began before `at`.
    fn end_older(&mut self, turn: &mut Turn, user: UserId, device: &DeviceId, at: Timestamp) {
        for session in self.sessions.older(user, device, at) {
            turn.push(Effect::Kick(session, Kick::Replaced));
            self.close(turn, session);
        }
    }

    fn close(&mut self, turn: &mut Turn, id: SessionId) {
        self.adopt_hang_ups(turn, id);
        let Some(session) = self.sessions.close(id) else { return };
        self.online.watch(id, &session.watching, &[]);
        self.rooms.close(turn.steady, id);

        let was_last_device = session.has_device() && !self.sessions.has_device_of(session.user);
        if was_last_device {
            self.online.set(turn.steady, session.user, None);
        }
    }

    /// New items are on disk: answers their requests, delivers them to sessions, and reports them to peers.
    fn appended(&mut self, turn: &mut Turn, new: &Appended) {
        self.refused = None;
        self.writer.appended(turn, new);

        // A run is a single item, or consecutive messages of one group.
        let runs = new.items.chunk_by(|a, b| is_same_group(a, b)).flat_map(|items| items.chunks(MAX_RUN));
        let mut run = Vec::new();
        for items in runs {
            run.extend(items.iter().map(|item| (item, self.acknowledge(turn, item))));
            self.sessions.push(turn, &run, &self.rooms);
            for (item, sender) in run.drain(..) {
                self.apply_stored_item(turn, item, sender);
            }
        }

        // The vector of the store also covers items that were deleted before they arrived here.
        self.sessions.vector.merge(&new.state.vector);
        self.sessions.finish(turn);

        self.unconfirmed.read(turn);
        self.replication.stored(turn, new, &mut self.writer);
        self.answer_replicated(turn);

        // Some requests have waited for these items.
        self.serve_waiting(turn);
    }

    /// Answers the request for a newly stored item. Also moves the clock past the item. Returns the session
    /// that has written the item, and so need not get it.
    fn acknowledge(&mut self, turn: &mut Turn, item: &Item) -> Option<SessionId> {
        if !self.follow_timestamp(turn, item.id.series.node, item.at()) {
            self.skewed += 1;
        }

        match self.acknowledgements.stored(turn, item, &self.replication) {
            // The session that has made an amendment gets it like all others, with its time.
            Some(Caller::Session(session, _)) if item.amendment().is_none() => {
                if self.acknowledgements.is_replicating(item.id) {
                    self.sessions.await_answer(session, item);
                }
                Some(session)
            }
            _ => None,
        }
    }

    /// Applies a newly stored item to facts, chatrooms and streamed messages, and adds it to `recent`.
    /// `sender` is the result of `acknowledge`.
    fn apply_stored_item(&mut self, turn: &mut Turn, item: &Arc<Item>, sender: Option<SessionId>) {
        if item.is_imported() {
            return self.recent.push(item.clone());
        }

        // Remember the message's id, to recognise a repetition. If a session of this node has sent the
        // message, that was done when the request arrived.
        if sender.is_none()
            && let Some(message) = item.message()
        {
            self.sent.add(item.concerned().user, message.cid);
        }
        // Facts and memberships are numbered in a series of their own.
        if item.id.series.facts {
            self.group_changes.stored(item, &self.sessions);
            self.permission_changes.stored(item, &self.sessions);
        }

        match &item.body {
            Body::Membership(change) => self.membership_stored(turn, change),
            Body::Fact(key, fact) => self.fact_stored(turn, item.id.series.node, key, fact),
            Body::Message(Message { kind: Kind::Chatroom, .. })
            | Body::Recall(Recall { kind: Kind::Chatroom, .. }) => {
                if item.id.series.node != self.options.node && item.message().is_some() {
                    self.slow_mode.heard(turn.steady, item.concerned().conversation, item.concerned().user);
                }
                let receivers = self.rooms.stored(turn.now, item, sender);
                self.sessions.send_room_item(turn, receivers, item);
            }
            Body::Amendment(amendment)
                if amendment.is_for_group() && amendment.conversation.kind == Kind::Chatroom =>
            {
                let receivers = self.rooms.stored(turn.now, item, None);
                self.sessions.send_room_item(turn, receivers, item);
            }
            Body::Message(_) | Body::Recall(_) => self.streams.stored(turn.steady, item),
            // A placeholder stands for an item that was erased or has expired, so it is no damage.
            Body::Unreadable if crate::store::index::is_placeholder(item) => {}
            Body::Unreadable => turn.push(Effect::Report(Problem::Unreadable(item.id))),
            Body::Read(_) | Body::Amendment(_) | Body::Event(_) => {}
        }

        self.recent.push(item.clone());
    }

    /// Passes the result of a read to the component that has asked for it.
    fn found(&mut self, turn: &mut Turn, found: Found) {
        match found {
            Found::Open(session, opened) => {
                if self.sessions.opened(turn, session, opened) {
                    self.admitted(turn, session);
                }
            }
            Found::Page(session, page) => self.sessions.page(turn, session, page, &self.recent),
            Found::Message(caller, state) => self.looked_up(turn, caller, state),
            Found::Stream { to, source, number, items } => {
                self.replication.read(turn, to, source, number, items.ok());
            }
            Found::OwnAttributes(room, Ok(attributes)) => self.remove_attributes(&room, attributes),
            Found::Rooms(Ok(page)) => self.close_rooms(turn, page),
            Found::Rooms(Err(_)) => self.postpone_room_scan(turn),
            Found::Facts(keys, valid) => self.facts_read(turn, keys, valid),
            Found::OwnAttributes(_, Err(_)) => {}
        }
    }

    /// Passes a peer's frame to the component that handles it.
    fn frame(&mut self, turn: &mut Turn, from: NodeId, frame: Frame) {
        match frame {
            Frame::Want { source, stream, vector, series } => {
                self.replication.on_want(turn, from, (source, stream), vector, series, &mut self.writer);
            }
            Frame::Log { source, stream, items, skipped } => {
                self.replication.on_log(turn, from, (source, stream), items, skipped, &mut self.writer);
            }
            Frame::Have(have) => {
                self.replication.on_have(turn, from, have, &mut self.writer);
                self.answer_replicated(turn);
            }
            // A status message, such as a typing indicator, is not stored. It is dropped while the peer may
            // know of a ban that this node cannot store or read.
            Frame::Status(_) | Frame::Signal(_) | Frame::SeatSignal(..) if self.may_lack_erasures() => {}
            Frame::Status(message) => self.deliver_status(turn, &message),
            Frame::Signal(signal) => self.heard_signal(turn, signal, None),
            Frame::SeatSignal(seats, signal) => self.heard_signal(turn, signal, Some(seats)),
            Frame::SeatAlive(call, seat) => self.liveness.hear(turn.now, call, seat, false),
            Frame::Delivered { to, by, id } => self.sessions.delivered(turn, UserId::of(&to), &by, id),
            Frame::EnterRoom(user, room) => {
                self.admit_local_sessions_to_room(turn, &user, &room);
            }
            Frame::Session { user, device, at } => {
                self.follow_timestamp(turn, from, at);
                self.end_older(turn, UserId::of(&user), &device, at);
            }
            Frame::Presence(news) => self.heard_presence(turn, from, &news, &[]),
            Frame::NamedPresence(news, names) => self.heard_presence(turn, from, &news, &names),
            Frame::WantPresence(node) => self.online.wanted(turn, from, node, &self.rooms),
            Frame::PresenceLost(node) => self.online.lost(turn.steady, from, node),
            Frame::Stop => self.replication.on_stop(from),
            Frame::Commit(commit) => turn.push(Effect::Cache(commit)),
            Frame::Piece(piece) => self.heard_piece(turn, from, piece),
            Frame::WantText(id) => self.text_wanted(turn, from, id),
        }
    }

    fn heard_presence(&mut self, turn: &mut Turn, from: NodeId, news: &Presence, names: &[Option<Arc<str>>]) {
        if !self.online.heard(turn, from, news, names) {
            return;
        }

        self.rooms.heard(turn, news);
        for (change, name) in news.rooms.iter().zip(names) {
            if let Some(name) = name {
                self.rooms.set_name(&change.room, &change.user, name);
            }
        }
    }
}

/// Whether both items are messages of one group or discussion.
fn is_same_group(a: &Item, b: &Item) -> bool {
    let is_for_group = |item: &Item| item.message().is_some_and(|message| message.kind.has_stored_members());
    is_for_group(a) && is_for_group(b) && a.concerned().conversation == b.concerned().conversation
}
