//! Sessions of the devices that are connected to this node.
//!
//! A session first catches up from the store, page by page. Once it has everything, it is live and gets new
//! items as soon as they are stored. A session that does not acknowledge enough goes back to catching up, so
//! a slow client costs no memory.
//!
//! The *window* limits the entries that are not acknowledged yet.
//!
//! This module opens, resumes and ends sessions. [`live`] delivers new items, and handles the
//! acknowledgements of clients. Entries leave as [`Effect::Entry`], for the task that holds the client's
//! connection.
//!
//! Delivery waits in two further cases. A session is *held* until its device has named its cursor. A user is
//! *in doubt* while the node checks a ban or a similar fact, see [`doubts`]. Cursors also wait for
//! the answers to the session's own messages, see [`unanswered`].
//!
//! A session whose token may not read the mailbox gets no entries, and its cursor stays where it is.
//!
//! Invariants: a session gets an item once, unless the device had it when it connected; a cursor covers
//! exactly what the device has (R4 in ARCHITECTURE.md).

mod cache;
mod doubts;
pub(super) mod group_changes;
mod live;
pub(super) mod permission_changes;
mod unanswered;
pub(super) mod user;

use super::{
    Caller, Effect, Fault, Kick, MessageState, Open, Query, Request, Resume, SessionId, Turn,
    query::Admission, recent::Recent,
};
use crate::{
    hash::{Map, map},
    log::{Item, Vector},
    model::{ConversationId, DeviceId, Kind, Message, NodeId, Timestamp, UserId},
    read::{CatchUp, Entry, NotResumed, Page},
    rights::Rights,
    store::{Result, Seq},
};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::Arc,
};
use unanswered::Unanswered;
use user::User;

/// Where a session gets its entries from.
#[derive(Debug)]
enum Feed {
    /// The user's facts are being read.
    Opening,
    /// A page is being read.
    Reading,
    /// The next page waits: the client has to acknowledge more, the session is held, its user is in doubt, or
    /// its cursor waits for an answer.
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

/// The connection of one device.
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
    feed: Feed,
    /// Entries sent so far.
    sent: u64,
    unacked: VecDeque<Unacked>,
    unacked_bytes: usize,
    /// The number of entries that may be unacknowledged. 0 while the session is held, see [`Open::HELD`].
    window: usize,
    /// Whether the client gets amendments, such as edits and reactions, as entries.
    amendments: bool,
    /// Whether a new cursor is due.
    needs_cursor: bool,
    unanswered: Unanswered,
    /// Requests that are not answered yet, in order. The first one may wait for a check.
    pub requests: VecDeque<(u64, Request)>,
    pub lookup: Lookup,
    /// The request number of the last message that was accepted or permanently refused.
    pub last_message: Option<u64>,
    /// The users whose presence the client follows.
    pub watching: Vec<UserId>,
    pub rights: Arc<Rights>,
}

/// The state of the read of the store that the first queued request of a session needs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum Lookup {
    /// No read was started.
    #[default]
    None,
    /// The read is running. The number is [`User::changes`] at its start, to detect changes during the read.
    Running(u64),
    /// The result of the read.
    Done(MessageState),
}

/// All sessions on this node, and their users.
#[derive(Debug)]
pub(super) struct Sessions {
    node: NodeId,
    /// A bug that a test has planted on purpose.
    fault: Option<Fault>,
    /// A session's window is also full once its unacknowledged entries have this size.
    window_bytes: usize,
    pub all: Map<SessionId, Session>,
    pub users: Map<UserId, User>,
    /// The users to whom delivery is paused.
    doubts: BTreeMap<UserId, doubts::Doubt>,
    /// The latest dismissals, newest first. A session that is opening may have read its groups before them.
    dismissals: VecDeque<(ConversationId, crate::log::dismissal::Dismissals)>,
    /// Counts the changes that can end the permission of any user to send private messages, such as a new
    /// white list. Users compare it with their own count, and then drop their cached permissions.
    pub receiver_changes: u64,
    /// Counts the bans of users. A ban can end the permission of any user to write to a discussion.
    pub bans: u64,
    /// For each group, the connected users who have it in their cache. This includes recent former members.
    members: Map<ConversationId, BTreeSet<UserId>>,
    /// Covers all items that have been processed.
    pub vector: Vector,
    /// The position of the last processed item in the log.
    pub seq: Seq,
    /// The sessions for which a new cursor is due.
    needing_cursor: Vec<SessionId>,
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
            bans: 0,
            members: map(),
            vector,
            seq,
            needing_cursor: Vec::new(),
        }
    }

    /// A device connects. Starts the read whose result goes to `opened`.
    pub fn open(&mut self, turn: &mut Turn, open: Open, at: Timestamp) {
        let user = UserId::of(&open.user);
        let connected = self.users.entry(user).or_insert_with(|| User::new(open.user.clone()));
        connected.sessions.push(open.session);

        let session = Session {
            user,
            device: open.device,
            opened: at,
            started: turn.steady,
            token_issued: open.token_issued,
            known: Arc::new(open.cursor.clone().unwrap_or_default()),
            feed: Feed::Opening,
            sent: 0,
            unacked: VecDeque::new(),
            unacked_bytes: 0,
            window: if open.window == Open::HELD { 0 } else { open.window.max(1) as usize },
            amendments: open.amendments,
            needs_cursor: false,
            unanswered: Unanswered::default(),
            requests: VecDeque::new(),
            lookup: Lookup::None,
            last_message: None,
            watching: Vec::new(),
            rights: open.rights,
        };
        self.all.insert(open.session, session);

        let Open { session, user, token_issued: issued, cursor, window, groups, .. } = open;
        // `resume` replaces the catch-up of a held session. A cursor that covers everything makes this first
        // one cost nothing.
        let cursor = if window == Open::HELD { Some(self.vector.clone()) } else { cursor };
        turn.push(Effect::Read(Query::Open { session, user, issued, cursor, groups, now: turn.now }));
    }

    /// The rights of the calling session. `None` for the server API.
    pub fn rights(&self, caller: Caller) -> Option<&Rights> {
        let Caller::Session(id, _) = caller else { return None };
        Some(&self.all.get(&id)?.rights)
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
        let Some(user) = self.users.get(&user) else { return Vec::new() };
        user.sessions.iter().filter(is_older).copied().collect()
    }

    /// Whether a device of the user has a session.
    pub fn has_device_of(&self, user: UserId) -> bool {
        let sessions = self.users.get(&user).into_iter().flat_map(|user| &user.sessions);
        sessions.filter_map(|id| self.all.get(id)).any(Session::has_device)
    }

    /// Removes a session.
    pub fn close(&mut self, id: SessionId) -> Option<Session> {
        let session = self.all.remove(&id)?;
        let Some(user) = self.users.get_mut(&session.user) else { return Some(session) };
        user.sessions.retain(|other| *other != id);

        // The user's cached state goes with the last session.
        if user.sessions.is_empty()
            && let Some(user) = self.users.remove(&session.user)
        {
            self.doubts.remove(&session.user);
            for group in user.groups.keys() {
                self.leave(*group, session.user);
            }
        }
        Some(session)
    }

    /// Removes a user from the connected members of a group.
    fn leave(&mut self, group: ConversationId, user: UserId) {
        if let Some(members) = self.members.get_mut(&group) {
            members.remove(&user);
            if members.is_empty() {
                self.members.remove(&group);
            }
        }
    }

    /// The data for a new session has been read. Returns whether the session begins.
    pub fn opened(&mut self, turn: &mut Turn, id: SessionId, admission: Result<Admission>) -> bool {
        let Some(session) = self.all.get_mut(&id).filter(|session| !session.has_ended()) else {
            return false;
        };
        let admission = admission.map_or(Err(Kick::Failed), |admission| admission.map_err(Kick::from));
        let mut opened = match admission {
            Ok(opened) => *opened,
            Err(why) => {
                turn.push(Effect::Kick(id, why));
                turn.ended.push(id);
                return false;
            }
        };

        let user = session.user;
        if let Some(connected) = self.users.get_mut(&user) {
            connected.erased = connected.erased.max(opened.catch_up.erased());
            for (conversation, at) in opened.marked_unread {
                connected.mark_unread(conversation, at);
            }
        }
        session.known = opened.catch_up.known().clone();
        if !session.rights.has_mailbox() {
            // A later session with a wider token catches up, and learns then whether that is complete. A new
            // device needs a cursor now, so it gets that of the position at which it would have begun.
            opened.welcome.why.take_if(|why| *why != NotResumed::NewDevice);
            if opened.welcome.why.is_some() {
                session.known = Arc::new(opened.catch_up.start().clone());
            }
        }
        session.feed = Feed::Paused(Resume::Next(Box::new(opened.catch_up)));

        if !self.load_groups(turn, user, &opened.groups) {
            return false;
        }
        turn.push(Effect::Welcome(id, opened.welcome));
        self.advance(turn, id);
        true
    }

    /// A held session begins its catch-up.
    pub fn resume(&mut self, turn: &mut Turn, id: SessionId, catch_up: Box<CatchUp>, window: u32) {
        let can_resume =
            |session: &&mut Session| session.is_held() && matches!(session.feed, Feed::Paused(_));
        let Some(session) = self.all.get_mut(&id).filter(can_resume) else { return };

        session.known = catch_up.known().clone();
        session.window = window.max(1) as usize;
        // Its requests wait for items that the device has, as those of any new session do.
        session.started = turn.steady;
        session.feed = Feed::Paused(Resume::Next(catch_up));
        self.advance(turn, id);
    }

    /// Reads the next page if at least half of the client's window is free.
    fn advance(&mut self, turn: &mut Turn, id: SessionId) {
        let Some(session) = self.all.get_mut(&id) else { return };
        let has_room =
            session.unacked.len() * 2 <= session.window && session.unacked_bytes * 2 <= self.window_bytes;
        let is_in_doubt = self.doubts.contains_key(&session.user);
        let must_wait = is_in_doubt || session.is_held() || !session.unanswered.is_empty();
        if !has_room || must_wait || !matches!(session.feed, Feed::Paused(_)) {
            return;
        }

        if !session.rights.has_mailbox() {
            session.feed = Feed::Live;
            turn.push(Effect::Cursor(id, session.sent, session.known.clone()));
            turn.push(Effect::Live(id));
            return;
        }

        if let Feed::Paused(from) = std::mem::replace(&mut session.feed, Feed::Reading) {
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
        result: Result<(Box<CatchUp>, Page)>,
        recent: &Recent,
    ) {
        let Some(session) = self.all.get_mut(&id).filter(|session| !session.has_ended()) else { return };
        let Ok((catch_up, page)) = result else {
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

        // Only the last page has `done`: the position in the log up to which the device now has everything.
        let Some(after) = page.done else {
            session.feed = Feed::Paused(Resume::Next(catch_up));
            return self.advance(turn, id);
        };
        self.go_live(turn, id, cursor, after, recent);
    }

    /// Ends a catch-up, whose last page has reached the position `after` and the `cursor`. Sends what was
    /// stored since from memory, and makes the session live.
    ///
    /// The catch-up continues instead if those items are no longer in memory, the window fills up, or the
    /// user is in doubt.
    fn go_live(&mut self, turn: &mut Turn, id: SessionId, mut cursor: Vector, after: Seq, recent: &Recent) {
        let Some(session) = self.all.get_mut(&id) else { return };
        let Some(user) = self.users.get(&session.user) else { return };
        let pause = |session: &mut Session, cursor, after| {
            session.feed = Feed::Paused(Resume::After {
                user: user.key.clone(),
                known: session.known.clone(),
                cursor,
                after,
            });
        };

        let Some(items) = recent.after(after) else {
            // These items are no longer in memory, so the next page reads them.
            pause(session, cursor, after);
            return self.advance(turn, id);
        };

        let sent_before = session.sent;
        for (seq, item) in items {
            if user.receives(session.user, item, self.fault) && !session.known.covers(item.id) {
                if self.doubts.contains_key(&session.user) || session.is_full(self.window_bytes) {
                    turn.push(Effect::Cursor(id, session.sent, cursor.clone().into()));
                    pause(session, cursor, seq - 1);
                    return self.advance(turn, id);
                }
                session.send(turn, id, Entry::Item(item.clone()));
            }
            // The cursor also covers the items that are not for this user.
            cursor.add(item.id);
        }

        if session.sent > sent_before {
            turn.push(Effect::Cursor(id, session.sent, cursor.into()));
        }
        session.feed = Feed::Live;
        turn.push(Effect::Live(id));
    }

    /// Ends all sessions of a user.
    pub fn kick(&mut self, turn: &mut Turn, user: UserId, why: Kick) {
        self.kick_if(turn, user, why, |_| true);
    }

    /// Ends the sessions of a user whose tokens were issued before this time.
    pub fn kick_revoked(&mut self, turn: &mut Turn, user: UserId, before: Timestamp) {
        self.kick_if(turn, user, Kick::TokenRevoked, |session| {
            session.token_issued < before && !session.has_ended()
        });
    }

    /// Like [`Self::kick_revoked`], but only for the sessions whose rights end with their token: those of JWTs.
    pub fn kick_jwts(&mut self, turn: &mut Turn, user: UserId, before: Timestamp) {
        self.kick_if(turn, user, Kick::TokenRevoked, |session| {
            session.rights.ends().is_some() && session.token_issued < before && !session.has_ended()
        });
    }

    fn kick_if(&mut self, turn: &mut Turn, user: UserId, why: Kick, ends: impl Fn(&Session) -> bool) {
        for id in self.users.get(&user).into_iter().flat_map(|user| &user.sessions) {
            if let Some(session) = self.all.get_mut(id).filter(|session| ends(session)) {
                session.feed = Feed::Ended;
                turn.push(Effect::Kick(*id, why));
                turn.ended.push(*id);
            }
        }
    }

    /// Live sessions of a user.
    pub fn live(&self, user: UserId) -> impl Iterator<Item = SessionId> {
        let sessions = self.users.get(&user).into_iter().flat_map(|user| &user.sessions);
        let is_live =
            |id: &&SessionId| self.all.get(*id).is_some_and(|session| matches!(session.feed, Feed::Live));
        sessions.filter(is_live).copied()
    }

    /// Connected members of a group, including recent former ones.
    pub fn members(&self, group: ConversationId) -> impl Iterator<Item = UserId> {
        self.members.get(&group).into_iter().flatten().copied()
    }
}

impl Session {
    /// See [`Open::NO_DEVICE`].
    pub fn has_device(&self) -> bool {
        &*self.device != Open::NO_DEVICE
    }

    pub const fn has_ended(&self) -> bool {
        matches!(self.feed, Feed::Ended)
    }

    /// Whether the device has yet to name its cursor, see [`Open::HELD`].
    const fn is_held(&self) -> bool {
        self.window == 0
    }

    /// Whether the client has asked for this kind of entry.
    fn wants(&self, entry: &Entry) -> bool {
        self.amendments || !matches!(entry, Entry::Item(item) if item.amendment().is_some())
    }

    /// Whether the unacknowledged entries fill the client's window, or have at least this many bytes.
    fn is_full(&self, bytes: usize) -> bool {
        self.unacked.len() >= self.window || self.unacked_bytes >= bytes
    }

    /// Sends an entry, and counts it until the client acknowledges it.
    fn send(&mut self, turn: &mut Turn, id: SessionId, entry: Entry) {
        if !self.wants(&entry) {
            return;
        }

        self.sent += 1;
        let (bytes, message) = match &entry {
            Entry::Item(item) => {
                // A private message from another user gets a delivery report. `concerned().user` is the
                // sender.
                let needs_report =
                    |message: &Message| message.kind == Kind::Private && item.concerned().user != self.user;
                (item.weight(), item.message().is_some_and(needs_report).then(|| item.clone()))
            }
            Entry::Gap(_) => (0, None),
        };

        self.unacked.push_back(Unacked { bytes, message });
        self.unacked_bytes += bytes;
        turn.push(Effect::Entry(id, entry));
    }
}
