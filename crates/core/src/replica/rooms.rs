//! Chatrooms: who is in which room, and what its members are told when the room changes.
//!
//! A session enters a room and leaves it when it ends. Nothing of this is stored: the nodes tell each other
//! who is in which room, together with their online users (`presence`). A user without a session stays on the
//! member list for [`ABSENCE`], because the device may reconnect.
//!
//! Messages of rooms are stored and replicated like others, but devices do not catch up on them: a device
//! that enters a room gets the newest ones.
//!
//! A room's settings are facts. So are its attributes. Some attributes are removed once the user who set them
//! is in the room on no node. For that, the replica passes the leaves from `tick` to `confirm_leave`.
//!
//! Times in this file: `steady` is monotonic, and serves for timers. `at` is a timestamp of the hybrid clock,
//! which nodes can compare. `now`, here and in `delivery` and `rate`, is the wall time.

mod delivery;
pub(super) mod events;
pub(super) mod names;
mod rate;
mod remote;
pub(super) mod slow_mode;

use super::{Effect, Refused, RoomEnd, RoomEvent, RoomEventKind, SessionId, Turn, VisitorNames};
use crate::{
    hash::{Map, map},
    log::{Fact, FactKey, GroupKey, GroupSetting, MemberSetting, Priority},
    model::{ConversationId, NodeId, Timestamp, UserKey},
    read::{Attribute, Member},
};
use rate::RoomRate;
use remote::RemoteMembers;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

/// How long a user stays a member without a session.
const ABSENCE: Duration = Duration::from_secs(30);
/// Maximum number of rooms per session.
pub const MAX_ROOMS: usize = 50;
/// The refusal of a further room.
pub const TOO_MANY_ROOMS: Refused = Refused::Full { what: "chatrooms per session", max: MAX_ROOMS };

/// A member who has entered through this node. `sessions` is empty while the member is absent.
#[derive(Debug)]
struct LocalMember {
    joined: Timestamp,
    sessions: Vec<SessionId>,
    /// Whether the user stays a member while offline.
    stays: bool,
    /// Until when the user is a member without a session, in `steady` time.
    grace_until: Timestamp,
}

/// A room that has members on some node.
#[derive(Debug)]
struct Room {
    key: GroupKey,
    /// Members on this node, by their ids.
    here: BTreeMap<Arc<str>, LocalMember>,
    /// Members on other nodes, and when they joined.
    remote: BTreeMap<NodeId, BTreeMap<Arc<str>, Timestamp>>,
    /// The names of the members who have entered as visitors.
    names: VisitorNames,
    /// The number of members. Each counts once, also if on several nodes.
    total: usize,
    rate: RoomRate,
}

impl Room {
    fn new(key: &GroupKey) -> Self {
        Self {
            key: key.clone(),
            here: BTreeMap::new(),
            remote: BTreeMap::new(),
            names: VisitorNames::new(),
            total: 0,
            rate: RoomRate::default(),
        }
    }

    fn has(&self, user: &str) -> bool {
        self.here.contains_key(user) || self.remote.values().any(|members| members.contains_key(user))
    }

    /// Makes a change that can add or remove this user, and keeps `total` and `names` right.
    fn change<T>(&mut self, user: &str, change: impl FnOnce(&mut Self) -> T) -> T {
        self.total -= usize::from(self.has(user));
        let result = change(self);
        if self.has(user) {
            self.total += 1;
        } else {
            self.names.remove(user);
        }
        result
    }

    fn sessions(&self) -> impl Iterator<Item = SessionId> + '_ {
        self.here.values().flat_map(|member| member.sessions.iter().copied())
    }

    fn members(&self) -> impl Iterator<Item = (&Arc<str>, Timestamp)> {
        let remote = self.remote.values().flatten().map(|(user, joined)| (user, *joined));
        self.here.iter().map(|(user, member)| (user, member.joined)).chain(remote)
    }
}

/// The rooms of a session.
#[derive(Debug)]
struct Entered {
    user: Arc<str>,
    rooms: Vec<ConversationId>,
}

/// All chatrooms that have members.
#[derive(Debug)]
pub(super) struct Rooms {
    node: NodeId,
    /// Messages that a room accepts per second.
    rate: u32,
    all: Map<ConversationId, Room>,
    /// The rooms that each session on this node has entered.
    entered: Map<SessionId, Entered>,
    /// For each other node, a summary of the members who are connected to it.
    peers: BTreeMap<NodeId, RemoteMembers>,
    /// When `tick` checks whether a member is gone, in `steady` time. An entry is not removed if its member
    /// returns.
    absent: BTreeSet<(Timestamp, ConversationId, Arc<str>)>,
    /// Members whose state has changed since the last frame to the peers.
    changed: BTreeSet<(GroupKey, Arc<str>)>,
    /// Who left and when, until `tick` returns them: some of their attributes may have to be removed.
    left: Vec<(GroupKey, Arc<str>, Timestamp)>,
    /// Users who have left a room on this node but are still in it through another node, and when they left
    /// here. They are checked again when they leave there.
    elsewhere: BTreeMap<(GroupKey, Arc<str>), Timestamp>,
    /// The message classes (types of content) that have a priority. The key is an app and a class, not a
    /// user.
    classes: Map<UserKey, Priority>,
    /// The events for webhooks from this turn, the current round of the state machine.
    pub events: Vec<RoomEvent>,
}

impl Rooms {
    pub fn new(node: NodeId, rate: u32) -> Self {
        Self {
            node,
            rate,
            all: map(),
            entered: map(),
            peers: BTreeMap::new(),
            absent: BTreeSet::new(),
            changed: BTreeSet::new(),
            left: Vec::new(),
            elsewhere: BTreeMap::new(),
            classes: map(),
            events: Vec::new(),
        }
    }

    /// Records an event for webhooks. A join, leave or closing is dropped if its user is a member at this
    /// moment, for example through another session. So a join has to be reported before the user is added,
    /// and a leave after the user is removed.
    pub fn report(&mut self, room: &GroupKey, user: Option<&str>, kind: RoomEventKind) {
        if matches!(kind, RoomEventKind::Banned | RoomEventKind::Created)
            || user.is_none_or(|user| !self.is_member(room.conversation(), user))
        {
            self.events.push(RoomEvent { room: room.clone(), user: user.map(Arc::from), kind });
        }
    }

    /// A session enters a room. Returns `false` if it is in too many rooms.
    pub fn enter(&mut self, id: SessionId, user: &str, key: &GroupKey, stays: bool, at: Timestamp) -> bool {
        let room = key.conversation();
        let user: Arc<str> = user.into();

        let entered =
            self.entered.entry(id).or_insert_with(|| Entered { user: user.clone(), rooms: Vec::new() });
        if entered.rooms.contains(&room) {
            return true;
        }
        if entered.rooms.len() >= MAX_ROOMS {
            return false;
        }
        entered.rooms.push(room);
        self.report(key, Some(&user), RoomEventKind::Joined);

        let new_member =
            || LocalMember { joined: at, sessions: Vec::new(), stays, grace_until: Timestamp::ZERO };
        self.all.entry(room).or_insert_with(|| Room::new(key)).change(&user, |room| {
            let member = room.here.entry(user.clone()).or_insert_with(new_member);
            member.sessions.push(id);
            member.stays = stays;
        });
        self.changed.insert((key.clone(), user));
        true
    }

    /// A session of `user` leaves a room. The session may have ended since it made the request.
    pub fn leave(&mut self, id: SessionId, user: &str, key: &GroupKey, at: Timestamp) {
        let room = key.conversation();
        if let Some(entered) = self.entered.get_mut(&id) {
            entered.rooms.retain(|entered| *entered != room);
        }
        let was_last_session = self.remove_session(room, id, user);
        if was_last_session {
            self.remove(room, user, at, Some(RoomEventKind::Left));
        }
    }

    /// A session has ended. Its user stays a member for a while.
    pub fn close(&mut self, steady: Timestamp, id: SessionId) {
        let Some(Entered { user, rooms }) = self.entered.remove(&id) else { return };
        let grace_until = steady.plus(ABSENCE);
        for room in rooms {
            let was_last_session = self.remove_session(room, id, &user);
            if was_last_session && let Some(member) = self.member_mut(room, &user) {
                member.grace_until = grace_until;
                self.absent.insert((grace_until, room, user.clone()));
            }
        }
    }

    fn member(&self, room: ConversationId, user: &str) -> Option<&LocalMember> {
        self.all.get(&room)?.here.get(user)
    }

    fn member_mut(&mut self, room: ConversationId, user: &str) -> Option<&mut LocalMember> {
        self.all.get_mut(&room)?.here.get_mut(user)
    }

    /// Removes a session from a room. Returns whether it was the last one of its user on this node.
    fn remove_session(&mut self, room: ConversationId, id: SessionId, user: &str) -> bool {
        let Some(member) = self.member_mut(room, user) else { return false };
        member.sessions.retain(|session| *session != id);
        member.sessions.is_empty()
    }

    /// Removes a member on this node from a room. Reports an event if there is a reason `why`.
    fn remove(&mut self, room: ConversationId, user: &str, at: Timestamp, why: Option<RoomEventKind>) {
        let Some(state) = self.all.get_mut(&room) else { return };
        if state.change(user, |room| room.here.remove(user)).is_some() {
            let key = state.key.clone();
            if let Some(why) = why {
                self.report(&key, Some(user), why);
            }
            self.changed.insert((key.clone(), user.into()));
            self.left.push((key, user.into(), at));
        }
        self.drop_if_empty(room);
    }

    fn drop_if_empty(&mut self, room: ConversationId) {
        if self.all.get(&room).is_some_and(|room| room.here.is_empty() && room.remote.is_empty()) {
            self.all.remove(&room);
        }
    }

    /// Removes members who have been absent for too long. Returns the room, user and time of each leave that
    /// `confirm_leave` has to check, whatever its cause.
    pub fn tick(&mut self, steady: Timestamp, at: Timestamp) -> Vec<(GroupKey, Arc<str>, Timestamp)> {
        while let Some((due, room, user)) = self.absent.pop_first() {
            if due > steady {
                self.absent.insert((due, room, user));
                break;
            }

            let is_gone = |member: &LocalMember| {
                member.sessions.is_empty() && !member.stays && member.grace_until <= steady
            };
            if self.member(room, &user).is_some_and(is_gone) {
                self.remove(room, &user, at, Some(RoomEventKind::Absent));
            }
        }
        std::mem::take(&mut self.left)
    }

    /// Whether a user who left a room on one node, at the time `left`, has left it altogether, so that the
    /// user's attributes can be removed. A join after that time does not count as staying.
    ///
    /// If the user has stayed only on another node, the leave is remembered for a later check.
    pub fn confirm_leave(&mut self, room: &GroupKey, user: &Arc<str>, left: Timestamp) -> bool {
        let has_stayed = |node: &NodeId| self.joined(*node, room, user).is_some_and(|joined| joined <= left);
        let is_here = has_stayed(&self.node);
        let is_elsewhere = self.peers.keys().any(has_stayed);

        // The user may have left both nodes at once. Without the later check, each node would expect the
        // other one to remove the attributes.
        if is_elsewhere && !is_here {
            self.elsewhere.insert((room.clone(), user.clone()), left);
        }
        !is_here && !is_elsewhere
    }

    /// Whether a session is in a room.
    pub fn has(&self, id: SessionId, room: ConversationId) -> bool {
        self.entered.get(&id).is_some_and(|entered| entered.rooms.contains(&room))
    }

    /// The rooms that a session has entered.
    pub fn of_session(&self, id: SessionId) -> Vec<GroupKey> {
        let rooms = self.entered.get(&id).into_iter().flat_map(|entered| &entered.rooms);
        rooms.filter_map(|room| Some(self.all.get(room)?.key.clone())).collect()
    }

    /// The sessions in a room.
    pub fn sessions(&self, room: ConversationId) -> impl Iterator<Item = SessionId> + '_ {
        self.all.get(&room).into_iter().flat_map(Room::sessions)
    }

    /// Ids of the members on this node, including those without a session.
    pub fn users(&self, room: ConversationId) -> impl Iterator<Item = &Arc<str>> {
        self.all.get(&room).into_iter().flat_map(|room| room.here.keys())
    }

    /// The number of members on all nodes.
    pub fn count(&self, room: ConversationId) -> usize {
        self.all.get(&room).map_or(0, |room| room.total)
    }

    /// The number of members, and up to `limit` of them: those who joined first, or with `newest`, those who
    /// joined last.
    pub fn members(&self, room: ConversationId, limit: usize, newest: bool) -> (usize, Vec<Member>) {
        let total = self.count(room);
        if limit == 0 {
            return (total, Vec::new());
        }

        // A user can be on several nodes. The earliest join counts.
        let mut all: BTreeMap<&Arc<str>, Timestamp> = BTreeMap::new();
        for (user, joined) in self.all.get(&room).into_iter().flat_map(Room::members) {
            all.entry(user).and_modify(|known| *known = joined.min(*known)).or_insert(joined);
        }
        debug_assert_eq!(total, all.len());

        let mut members: Vec<_> = all.into_iter().collect();
        let order = |(a, a_joined): &(&Arc<str>, Timestamp), (b, b_joined): &(&Arc<str>, Timestamp)| {
            let first = (a_joined, a).cmp(&(b_joined, b));
            if newest { first.reverse() } else { first }
        };
        if members.len() > limit {
            members.select_nth_unstable_by(limit, order);
            members.truncate(limit);
        }
        members.sort_unstable_by(order);
        (total, members.into_iter().map(|(user, joined)| (user.clone(), joined)).collect())
    }

    /// Whether a user is in a room.
    pub fn is_member(&self, room: ConversationId, user: &str) -> bool {
        self.all.get(&room).is_some_and(|room| room.has(user))
    }

    /// Removes the members on this node who joined a room before `at`. Reports no event for them.
    pub fn close_room(&mut self, turn: &mut Turn, room: &GroupKey, at: Timestamp) {
        let members = self.all.get(&room.conversation()).into_iter().flat_map(|room| &room.here);
        let users: Vec<_> =
            members.filter(|(_, member)| member.joined < at).map(|(user, _)| user.clone()).collect();
        users.iter().for_each(|user| self.expel(turn, room, user, RoomEnd::Closed));
    }

    /// Removes the members on this node who have a session that `may_stay` refuses.
    pub fn close_to(&mut self, turn: &mut Turn, room: &GroupKey, may_stay: impl Fn(&SessionId) -> bool) {
        let members = self.all.get(&room.conversation()).into_iter().flat_map(|room| &room.here);
        let refused = members.filter(|(_, member)| !member.sessions.iter().all(&may_stay));
        let users: Vec<_> = refused.map(|(user, _)| user.clone()).collect();
        users.iter().for_each(|user| self.expel(turn, room, user, RoomEnd::Closed));
    }

    /// Applies the latest fact with this key, if it concerns chatrooms.
    pub fn set(&mut self, turn: &mut Turn, key: &FactKey, fact: &Fact) {
        match key {
            FactKey::Class(priority, class) => self.set_priority(class, *priority, fact),
            FactKey::Attribute(room, name) => self.announce_attribute(turn, room, name, fact),
            FactKey::Group(GroupSetting::SlowMode, room) => {
                let sessions = self.sessions(room.conversation()).collect();
                turn.push(Effect::SlowMode(sessions, room.named().target, fact.seconds()));
            }
            // Without a value, this fact says that the room no longer exists.
            FactKey::Group(GroupSetting::Created, room) if fact.value.is_none() => {
                self.close_room(turn, room, Timestamp::MAX);
            }
            FactKey::Member(MemberSetting::Banned, room, user)
                if fact.time().is_some_and(|until| until > turn.now) =>
            {
                self.expel(turn, room, user, RoomEnd::Banned);
            }
            FactKey::Member(MemberSetting::Stays, room, user) => {
                self.set_stays(turn.steady, room, user, fact);
            }
            _ => {}
        }
    }

    /// Gives a class of messages this priority. A fact without a value takes it away.
    fn set_priority(&mut self, class: &UserKey, priority: Priority, fact: &Fact) {
        if fact.value.is_some() {
            self.classes.insert(class.clone(), priority);
        } else if self.classes.get(class) == Some(&priority) {
            self.classes.remove(class);
        }
    }

    /// Tells the sessions in a room that one of its attributes was set or removed.
    fn announce_attribute(&self, turn: &mut Turn, room: &GroupKey, name: &Arc<str>, fact: &Fact) {
        let sessions: Vec<_> = self.sessions(room.conversation()).collect();
        if sessions.is_empty() {
            return;
        }

        let mut attribute = Attribute::of(name, fact);
        // The removal of a leaver's attribute is backdated to just after the value, so that it cannot replace
        // a newer value. Clients get the current time instead.
        if fact.value.is_none() {
            attribute.at = fact.at.max(turn.now);
        }
        turn.push(Effect::RoomAttribute(sessions, room.named().target, attribute));
    }

    /// Sets whether a user stays a member while offline. The next [`Self::tick`] checks the user's absence
    /// again.
    fn set_stays(&mut self, steady: Timestamp, room: &GroupKey, user: &Arc<str>, fact: &Fact) {
        let Some(member) = self.member_mut(room.conversation(), user) else { return };
        member.stays = fact.value.is_some();
        self.absent.insert((steady, room.conversation(), user.clone()));
    }

    /// Removes a member on this node from a room, and tells the member's sessions why.
    fn expel(&mut self, turn: &mut Turn, room: &GroupKey, user: &Arc<str>, why: RoomEnd) {
        let id = room.conversation();
        let Some(member) = self.member(id, user) else { return };
        let sessions = member.sessions.clone();
        for session in &sessions {
            if let Some(entered) = self.entered.get_mut(session) {
                entered.rooms.retain(|entered| *entered != id);
            }
        }
        turn.push(Effect::RoomEnded(sessions, room.named().target, why));

        let event = match why {
            RoomEnd::Banned => Some(RoomEventKind::Banned),
            RoomEnd::Closed => None,
        };
        self.remove(id, user, turn.now, event);
    }
}
