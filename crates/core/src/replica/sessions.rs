//! Sessions of the devices that are connected to this node.
//!
//! A session first catches up from the store, page by page. Once it has everything, it is live and gets new items as soon as
//! they are stored. A session that does not acknowledge enough goes back to catching up, so a slow client costs no memory.
//!
//! Invariants: a session gets an item once, unless the device had it when it connected; a cursor covers exactly what the
//! device has (R4).

mod cache;
mod doubts;

use super::{
    Caller, Effect, Fault, Frame, Kick, MessageState, Open, Query, Request, Resume, SessionId, Turn,
    query::Admission, recent::Recent, rooms::Rooms, user::User,
};
use crate::{
    hash::{Map, map},
    log::{Body, Item, Vector},
    model::{Conversation, ConversationId, DeviceId, Kind, MessageId, NodeId, Timestamp, UserId, UserKey},
    read::{CatchUp, Entry, Page},
    store::{Result, Seq},
};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::Arc,
};

/// When a session has acknowledged all entries, its queue is freed if the capacity exceeds this number.
const KEPT_UNACKED: usize = 16;

/// Where a session gets its entries from.
#[derive(Debug)]
enum Stream {
    /// The user's facts are being read.
    Opening,
    /// A page is being read.
    Reading,
    /// The next page waits until the client has acknowledged more.
    Paused(Resume),
    /// New items are sent at once.
    Live,
    /// The session was ended in this turn. It gets nothing more.
    Ended,
}

/// An entry that the client has not acknowledged.
#[derive(Debug)]
struct Unacked {
    bytes: usize,
    /// The message, if its sender gets a delivery report.
    message: Option<Arc<Item>>,
}

#[derive(Debug)]
pub(super) struct Session {
    pub user: UserId,
    pub device: DeviceId,
    /// When it began, by the hybrid clock: later than older sessions of the device.
    pub opened: Timestamp,
    /// When it began, by [`Turn::steady`].
    pub started: Timestamp,
    /// When its token was issued.
    token_issued: Timestamp,
    /// What the device had when it connected.
    pub known: Arc<Vector>,
    stream: Stream,
    /// Entries sent so far.
    sent: u64,
    unacked: VecDeque<Unacked>,
    unacked_bytes: usize,
    /// 0 while the session is held, see [`Open::HELD`].
    window: usize,
    amendments: bool,
    /// Whether a new cursor is due.
    touched: bool,
    /// Requests that are not answered yet, in order. The first one may wait for a check.
    pub requests: VecDeque<(u64, Request)>,
    pub lookup: Lookup,
    /// The request number of the last message that was accepted or permanently refused.
    pub last_message: Option<u64>,
    pub watching: Vec<UserId>,
}

/// What is known about the first request of a session.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum Lookup {
    #[default]
    None,
    /// Being read. The number is that of [`User::changes`] at the time.
    Running(u64),
    Done(MessageState),
}

#[derive(Debug)]
pub(super) struct Sessions {
    node: NodeId,
    fault: Option<Fault>,
    window_bytes: usize,
    pub all: Map<SessionId, Session>,
    pub users: Map<UserId, User>,
    /// The users to whom delivery is paused.
    doubts: BTreeMap<UserId, doubts::Doubt>,
    /// The latest dismissals of groups, newest first.
    dismissals: VecDeque<(ConversationId, crate::log::dismissal::Dismissals)>,
    /// Counts the changes of receivers that concern all senders, such as a new white list.
    pub receiver_changes: u64,
    /// Members of groups who are connected here.
    members: Map<ConversationId, BTreeSet<UserId>>,
    /// Covers all items that have been processed.
    pub vector: Vector,
    /// Position of the last of them.
    pub seq: Seq,
    touched: Vec<SessionId>,
}

impl Sessions {
    pub fn new(node: NodeId, window_bytes: usize, vector: Vector, seq: Seq, fault: Option<Fault>) -> Self {
        Self {
            node,
            fault,
            window_bytes,
            all: map(),
            users: map(),
            doubts: BTreeMap::new(),
            dismissals: VecDeque::new(),
            receiver_changes: 0,
            members: map(),
            vector,
            seq,
            touched: Vec::new(),
        }
    }

    /// A device connects.
    pub fn open(&mut self, turn: &mut Turn, open: Open, at: Timestamp) {
        let user = UserId::of(&open.user);
        let of = self.users.entry(user).or_insert_with(|| User::new(open.user.clone()));
        of.sessions.push(open.session);
        let session = Session {
            user,
            device: open.device,
            opened: at,
            started: turn.steady,
            token_issued: open.token_issued,
            known: Arc::new(open.cursor.clone().unwrap_or_default()),
            stream: Stream::Opening,
            sent: 0,
            unacked: VecDeque::new(),
            unacked_bytes: 0,
            window: if open.window == Open::HELD { 0 } else { open.window.max(1) as usize },
            amendments: open.amendments,
            touched: false,
            requests: VecDeque::new(),
            lookup: Lookup::None,
            last_message: None,
            watching: Vec::new(),
        };
        self.all.insert(open.session, session);
        let Open { session, user, token_issued: issued, cursor, window, .. } = open;
        // The catch-up of a held session is replaced, so it should cost nothing.
        let cursor = if window == Open::HELD { Some(self.vector.clone()) } else { cursor };
        turn.push(Effect::Read(Query::Open { session, user, issued, cursor, now: turn.now }));
    }

    /// The user of the calling session.
    pub fn caller(&self, caller: Caller) -> Option<&User> {
        let Caller::Session(id, _) = caller else { return None };
        self.users.get(&self.all.get(&id)?.user)
    }

    /// Sessions of a device that began before `at`.
    pub fn older(&self, user: UserId, device: &DeviceId, at: Timestamp) -> Vec<SessionId> {
        let is_older = |id: &&SessionId| {
            self.all.get(*id).is_some_and(|session| session.device == *device && session.opened < at)
        };
        self.users
            .get(&user)
            .map_or_else(Vec::new, |of| of.sessions.iter().filter(is_older).copied().collect())
    }

    /// Removes a session.
    pub fn close(&mut self, id: SessionId) -> Option<Session> {
        let session = self.all.remove(&id)?;
        if let Some(user) = self.users.get_mut(&session.user) {
            user.sessions.retain(|of| *of != id);
            if user.sessions.is_empty()
                && let Some(user) = self.users.remove(&session.user)
            {
                self.doubts.remove(&session.user);
                for group in user.groups.keys() {
                    self.leave(*group, session.user);
                }
            }
        }
        Some(session)
    }

    fn leave(&mut self, group: ConversationId, user: UserId) {
        if let Some(members) = self.members.get_mut(&group) {
            members.remove(&user);
            if members.is_empty() {
                self.members.remove(&group);
            }
        }
    }

    /// The data for a new session has been read. Returns whether the session begins.
    pub fn opened(&mut self, turn: &mut Turn, id: SessionId, found: Result<Admission>) -> bool {
        let Some(session) = self.all.get_mut(&id).filter(|of| !of.has_ended()) else { return false };
        let opened = match found.map_or(Err(Kick::Failed), |admission| admission.map_err(Kick::from)) {
            Ok(opened) => *opened,
            Err(why) => {
                turn.push(Effect::Kick(id, why));
                turn.ended.push(id);
                return false;
            }
        };
        let user = session.user;
        if let Some(of) = self.users.get_mut(&user) {
            of.erased = of.erased.max(opened.catch_up.erased());
        }
        session.known = opened.catch_up.known().clone();
        session.stream = Stream::Paused(Resume::Next(Box::new(opened.catch_up)));
        if !self.load_groups(turn, user, &opened.groups) {
            return false;
        }
        turn.push(Effect::Welcome(id, opened.welcome));
        self.advance(turn, id);
        true
    }

    /// A held session begins its catch-up.
    pub fn resume(&mut self, turn: &mut Turn, id: SessionId, catch_up: Box<CatchUp>, window: u32) {
        let is_held =
            |session: &&mut Session| session.window == 0 && matches!(session.stream, Stream::Paused(_));
        let Some(session) = self.all.get_mut(&id).filter(is_held) else { return };
        (session.known, session.window) = (catch_up.known().clone(), window.max(1) as usize);
        // Its requests wait for items that the device has, as those of any new session do.
        session.started = turn.steady;
        session.stream = Stream::Paused(Resume::Next(catch_up));
        self.advance(turn, id);
    }

    /// Reads the next page if at least half of the client's window is free.
    fn advance(&mut self, turn: &mut Turn, id: SessionId) {
        let Some(session) = self.all.get_mut(&id) else { return };
        let room =
            session.unacked.len() * 2 <= session.window && session.unacked_bytes * 2 <= self.window_bytes;
        let is_in_doubt = self.doubts.contains_key(&session.user);
        if !room || is_in_doubt || session.window == 0 || !matches!(session.stream, Stream::Paused(_)) {
            return;
        }
        if let Stream::Paused(from) = std::mem::replace(&mut session.stream, Stream::Reading) {
            let limit = session.window - session.unacked.len();
            let bytes = self.window_bytes - session.unacked_bytes;
            turn.push(Effect::Read(Query::Page { session: id, from, limit, bytes }));
        }
    }

    /// A page was read.
    pub fn page(
        &mut self,
        turn: &mut Turn,
        id: SessionId,
        found: Result<(Box<CatchUp>, Page)>,
        recent: &Recent,
    ) {
        let Some(session) = self.all.get_mut(&id).filter(|of| !of.has_ended()) else { return };
        let Ok((catch_up, page)) = found else {
            turn.push(Effect::Kick(id, Kick::Failed));
            turn.ended.push(id);
            return;
        };
        for entry in page.entries {
            session.send(turn, id, entry);
        }
        let mut cursor = page.cursor;
        if self.fault == Some(Fault::EagerPage) {
            cursor.merge(&self.vector);
        }
        turn.push(Effect::Cursor(id, session.sent, cursor.clone().into()));
        let Some(after) = page.done else {
            session.stream = Stream::Paused(Resume::Next(catch_up));
            return self.advance(turn, id);
        };
        self.attach(turn, id, cursor, after, recent);
    }

    /// Sends what was stored since the last page. Then the session is live, unless its window is full.
    fn attach(&mut self, turn: &mut Turn, id: SessionId, mut cursor: Vector, after: Seq, recent: &Recent) {
        let Some(session) = self.all.get_mut(&id) else { return };
        let Some(user) = self.users.get(&session.user) else { return };
        let pause = |session: &mut Session, cursor, after| {
            let (user, known) = (user.key.clone(), session.known.clone());
            session.stream = Stream::Paused(Resume::After { user, known, cursor, after });
        };
        let Some(items) = recent.after(after) else {
            pause(session, cursor, after);
            return self.advance(turn, id);
        };
        let sent = session.sent;
        for (seq, item) in items {
            if user.receives(session.user, item, self.fault) && !session.known.covers(item.id) {
                if self.doubts.contains_key(&session.user) || session.is_full(self.window_bytes) {
                    turn.push(Effect::Cursor(id, session.sent, cursor.clone().into()));
                    pause(session, cursor, seq - 1);
                    return self.advance(turn, id);
                }
                session.send(turn, id, Entry::Item(item.clone()));
            }
            cursor.add(item.id);
        }
        if session.sent > sent {
            turn.push(Effect::Cursor(id, session.sent, cursor.into()));
        }
        session.stream = Stream::Live;
        turn.push(Effect::Live(id));
    }

    /// Sends newly stored items to the live sessions of their users. Each comes with the session that has written it, which does not
    /// get it. Several items have to be messages of one group.
    pub fn push(&mut self, turn: &mut Turn, run: &[(&Arc<Item>, Option<SessionId>)], rooms: &Rooms) {
        let Some((item, _)) = run.first() else { return };
        run.iter().for_each(|(item, _)| self.update(turn, item, rooms));
        let about = item.concerned();
        let users: Vec<_> = match &item.body {
            Body::Fact(..) | Body::Membership(_) => Vec::new(),
            Body::Message(_) if run.iter().all(|(item, _)| item.is_imported()) && self.fault.is_none() => {
                Vec::new()
            }
            Body::Message(_) | Body::Recall(_) if about.other.is_none() => {
                self.members(about.conversation).collect()
            }
            Body::Amendment(of) if of.is_for_group() => self.members(about.conversation).collect(),
            _ => {
                std::iter::once(about.user).chain(about.other.filter(|other| *other != about.user)).collect()
            }
        };
        for user in users {
            let Some(of) = self.users.get(&user) else { continue };
            for id in &of.sessions {
                let Some(session) = self.all.get_mut(id) else { continue };
                for (before, (item, sender)) in run.iter().enumerate() {
                    if !matches!(session.stream, Stream::Live)
                        || !of.receives(user, item, self.fault)
                        || session.known.covers(item.id)
                        || !session.amendments && item.amendment().is_some()
                    {
                        continue;
                    }
                    if !std::mem::replace(&mut session.touched, true) {
                        self.touched.push(*id);
                    }
                    if Some(*id) == *sender {
                        continue;
                    }
                    if self.doubts.contains_key(&user) || session.is_full(self.window_bytes) {
                        let mut cursor = self.vector.clone();
                        run[..before].iter().for_each(|(item, _)| cursor.add(item.id));
                        cursor.merge(&session.known);
                        turn.push(Effect::Cursor(*id, session.sent, cursor.clone().into()));
                        session.touched = false;
                        let (user, known, after) =
                            (of.key.clone(), session.known.clone(), self.seq + before as Seq);
                        session.stream = Stream::Paused(Resume::After { user, known, cursor, after });
                    } else {
                        session.send(turn, *id, Entry::Item(Arc::clone(item)));
                    }
                }
            }
        }
        run.iter().for_each(|(item, _)| self.vector.add(item.id));
        self.seq += run.len() as Seq;
    }

    /// Ends all sessions of a user.
    pub fn kick(&mut self, turn: &mut Turn, user: UserId, why: Kick) {
        self.kick_if(turn, user, why, |_| true);
    }

    /// Ends the sessions of a user whose tokens were issued before this time.
    pub fn kick_revoked(&mut self, turn: &mut Turn, user: UserId, before: Timestamp) {
        self.kick_if(turn, user, Kick::TokenRevoked, |of| of.token_issued < before && !of.has_ended());
    }

    fn kick_if(&mut self, turn: &mut Turn, user: UserId, why: Kick, ends: impl Fn(&Session) -> bool) {
        for id in self.users.get(&user).into_iter().flat_map(|user| &user.sessions) {
            if let Some(session) = self.all.get_mut(id).filter(|session| ends(session)) {
                session.stream = Stream::Ended;
                turn.push(Effect::Kick(*id, why));
                turn.ended.push(*id);
            }
        }
    }

    /// Sends the cursors that are due. Call it after each batch of items.
    pub fn finish(&mut self, turn: &mut Turn) {
        let common = Arc::new(self.vector.clone());
        for id in std::mem::take(&mut self.touched) {
            let Some(session) = self.all.get_mut(&id).filter(|of| !of.has_ended()) else { continue };
            if !std::mem::take(&mut session.touched) {
                // It is no longer live, and already has its cursor.
                self.advance(turn, id);
                continue;
            }
            let mut cursor = common.clone();
            if !common.includes(&session.known) && self.fault != Some(Fault::ForgetKnown) {
                Arc::make_mut(&mut cursor).merge(&session.known);
            }
            turn.push(Effect::Cursor(id, session.sent, cursor));
        }
    }

    /// The device has processed its first `n` entries. Reports the delivery of messages to their senders.
    pub fn ack(&mut self, turn: &mut Turn, id: SessionId, n: u64) {
        let Some(session) = self.all.get_mut(&id) else { return };
        let acked = session.sent.saturating_sub(session.unacked.len() as u64);
        let mut newest: Vec<(UserId, Arc<Item>)> = Vec::new();
        for _ in acked..n.min(session.sent) {
            let Some(entry) = session.unacked.pop_front() else { break };
            session.unacked_bytes -= entry.bytes;
            let Some(item) = entry.message else { continue };
            let sender = item.concerned().user;
            match newest.iter_mut().find(|(of, _)| *of == sender) {
                Some((_, last)) if last.concerned().message < item.concerned().message => *last = item,
                Some(_) => {}
                None => newest.push((sender, item)),
            }
        }
        if session.unacked.is_empty() && session.unacked.capacity() > KEPT_UNACKED {
            session.unacked = VecDeque::new();
        }
        let reader = self.users.get(&session.user).map(|user| user.key.clone());
        for (_, item) in newest {
            let (Some(reader), Some(message)) = (&reader, item.message()) else { continue };
            let (to, by, id) = (message.from.clone(), reader.id().into(), item.concerned().message);
            // The sender's device was connected to the node that accepted the message, so only that node reports it.
            if item.id.series.node == self.node {
                self.delivered(turn, &to, &by, id);
            } else {
                turn.send(item.id.series.node, Frame::Delivered { to, by, id });
            }
        }
        self.advance(turn, id);
    }

    /// A message that `to` has sent was delivered to a device of `by`.
    pub fn delivered(&self, turn: &mut Turn, to: &UserKey, by: &Arc<str>, id: MessageId) {
        let Some(user) = self.users.get(&UserId::of(to)) else { return };
        for session in &user.sessions {
            if self.all.get(session).is_some_and(|session| matches!(session.stream, Stream::Live)) {
                let conversation = Conversation { kind: Kind::Private, target: by.clone() };
                turn.push(Effect::Delivered(*session, conversation, id));
            }
        }
    }

    /// Live sessions of a user.
    pub fn live(&self, user: UserId) -> impl Iterator<Item = SessionId> {
        let sessions = self.users.get(&user).into_iter().flat_map(|user| &user.sessions);
        let is_live =
            |id: &&SessionId| self.all.get(*id).is_some_and(|session| matches!(session.stream, Stream::Live));
        sessions.filter(is_live).copied()
    }

    /// Connected members of a group.
    pub fn members(&self, group: ConversationId) -> impl Iterator<Item = UserId> {
        self.members.get(&group).into_iter().flatten().copied()
    }
}

impl Session {
    pub const fn has_ended(&self) -> bool {
        matches!(self.stream, Stream::Ended)
    }

    fn wants(&self, entry: &Entry) -> bool {
        self.amendments || !matches!(entry, Entry::Item(item) if item.amendment().is_some())
    }

    fn is_full(&self, bytes: usize) -> bool {
        self.unacked.len() >= self.window || self.unacked_bytes >= bytes
    }

    fn send(&mut self, turn: &mut Turn, id: SessionId, entry: Entry) {
        if !self.wants(&entry) {
            return;
        }
        self.sent += 1;
        let (bytes, message) = match &entry {
            Entry::Item(item) => {
                let is_reported = |message: &crate::model::Message| {
                    message.kind == Kind::Private && item.concerned().user != self.user
                };
                (item.weight(), item.message().is_some_and(is_reported).then(|| item.clone()))
            }
            Entry::Gap(_) => (0, None),
        };
        self.unacked.push_back(Unacked { bytes, message });
        self.unacked_bytes += bytes;
        turn.push(Effect::Entry(id, entry));
    }
}
