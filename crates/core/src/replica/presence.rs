//! Who is online, and which node is responsible for a user.
//!
//! Each node tells the others which users are connected to it. If two nodes have no link, a third one
//! forwards this. The *owner node* of a user is the one where the user's latest session began. For users who
//! are offline, rendezvous hashing selects a node. Only the owner node sends push notifications. Delivery of
//! messages does not depend on any of this.
//!
//! A node keeps a limited number of users and chatroom members per peer, and believes a peer only about its
//! own users and those of nodes about which it has asked.
//!
//! A session can *watch* users, and is then told when they come online or go offline. A new peer first gets a
//! complete list of users ([`Listing`]), and then only changes.
//!
//! Timers use the `steady` time of the turn, which is monotonic and local. The times at which sessions began
//! are compared across nodes.

use super::{Effect, Frame, Presence, Problem, RoomChange, SessionId, Turn, rooms::Rooms};
use crate::{
    hash::{Map, map},
    log::GroupKey,
    model::{NodeId, Timestamp, UserId, UserKey},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
    sync::Arc,
    time::Duration,
};

/// How long the users of a node count as online after its link broke.
const GRACE: Duration = Duration::from_secs(5);
/// Watchers learn after this delay that a user is offline, because the device may reconnect. The delay also
/// applies when a node replaces its whole list of users, because the list can arrive in several frames.
const OFFLINE_DELAY: Duration = Duration::from_millis(500);
/// Maximum number of users in one frame, and of changes of chatroom members.
const PER_FRAME: usize = crate::small_in_tests(2_000, 3);
/// Maximum number of frames per turn for each complete list, so that long lists do not delay users.
const LIST_FRAMES_PER_TURN: usize = crate::small_in_tests(4, 1);
/// Maximum number of users of [`Online::unchecked`] per turn.
const CHECKS_PER_TURN: usize = crate::small_in_tests(20_000, 10);
/// Maximum number of users that this node keeps for one other node.
const MAX_USERS: usize = crate::small_in_tests(1_000_000, 100);
/// A peer that asks for the users of a node again within this time gets no answer.
const ANSWER_EVERY: Duration = Duration::from_secs(1);

/// Selects one of `nodes` for some work by rendezvous hashing. If another node is lost, the selection stays
/// the same.
pub(crate) fn select(work: u64, nodes: impl Iterator<Item = NodeId>) -> Option<NodeId> {
    nodes.max_by_key(|node| {
        // Odd constants that spread the bits. All nodes have to use the same ones.
        const SPREAD: u64 = 0x9e37_79b9_7f4a_7c15;
        const MIX: u64 = 0xd6e8_feb8_6659_fd93;
        let mixed = (work ^ u64::from(node.0).wrapping_mul(SPREAD)).wrapping_mul(MIX);
        (mixed ^ mixed >> 32).wrapping_mul(MIX)
    })
}

/// The users of another node.
#[derive(Debug, Default)]
struct Remote {
    /// The connected users, and when their latest sessions began.
    online: BTreeMap<UserId, Timestamp>,
    /// When the link broke. `None` while this node hears of the users, directly or through `via`.
    lost: Option<Timestamp>,
    /// The peer that forwards the node's changes. `None`: there is a direct link, or no route.
    via: Option<NodeId>,
    /// Whether it has reported more than [`MAX_USERS`].
    is_full: bool,
}

impl Remote {
    /// Whether there is a direct link to the node.
    const fn is_linked(&self) -> bool {
        self.lost.is_none() && self.via.is_none()
    }

    /// Records who has connected and disconnected. Beyond [`MAX_USERS`], new users are ignored, which is
    /// reported once.
    fn apply(&mut self, turn: &mut Turn, news: &Presence) {
        for user in &news.offline {
            self.online.remove(user);
        }

        for (user, at) in &news.online {
            if self.online.len() < MAX_USERS || self.online.contains_key(user) {
                self.online.insert(*user, *at);
            } else if !self.is_full {
                self.is_full = true;
                turn.push(Effect::Report(Problem::TooManyUsers(news.node)));
            }
        }
    }
}

/// A list of all users of a node and all members of its chatrooms, which is being sent to a peer.
#[derive(Debug)]
struct Listing {
    /// Whether the first frame was sent.
    begun: bool,
    /// The last user in the frames that were sent.
    after: Option<UserId>,
    /// Members who have not been sent yet.
    members: Vec<(GroupKey, Arc<str>)>,
}

impl Listing {
    /// The next frame of the list of `node`, whose users are `users`.
    fn next_frame(
        &mut self,
        node: NodeId,
        users: Option<&BTreeMap<UserId, Timestamp>>,
        rooms: &Rooms,
    ) -> Presence {
        let after = self.after.map_or(Bound::Unbounded, Bound::Excluded);
        let unsent = users.into_iter().flat_map(|users| users.range((after, Bound::Unbounded)));
        let online: Vec<_> = unsent.take(PER_FRAME).map(|(user, at)| (*user, *at)).collect();
        self.after = online.last().map(|(user, _)| *user).or(self.after);

        // Members who have left since the list began are skipped.
        let members = self.members.split_off(self.members.len().saturating_sub(PER_FRAME));
        let as_join = |(room, user): (GroupKey, Arc<str>)| {
            let joined = Some(rooms.joined(node, &room, &user)?);
            Some(RoomChange { room, user, joined })
        };
        let joins = members.into_iter().filter_map(as_join).collect();

        // The first frame makes the peer forget the earlier users and members of `node`.
        let reset = !self.begun;
        self.begun = true;
        Presence { node, reset, online, offline: Vec::new(), rooms: joins }
    }
}

/// A user whom sessions of this node watch.
#[derive(Debug)]
struct Watched {
    user: UserKey,
    sessions: Vec<SessionId>,
    /// The state that was last sent to the sessions.
    online: bool,
}

/// The connected users of all nodes, and the sessions that watch them.
#[derive(Debug)]
pub(super) struct Online {
    node: NodeId,
    /// The nodes that cannot work, because they are starting or refuse messages. They own no users, except
    /// that this node is the owner if no node can work.
    pub unable: Vec<NodeId>,
    /// Users with a session on this node, and when the latest one began.
    here: BTreeMap<UserId, Timestamp>,
    remote: BTreeMap<NodeId, Remote>,
    /// Users of this node who have connected or disconnected since the last frame to the peers.
    changed: BTreeSet<UserId>,
    /// The lists that are being sent. The key is the receiving peer, and the node whose users are listed.
    listings: BTreeMap<(NodeId, NodeId), Listing>,
    /// Pairs of a peer and a node whose changes this node forwards to that peer. The value is when this node
    /// last began to send the peer that node's list.
    forwarded: BTreeMap<(NodeId, NodeId), Timestamp>,
    /// Pairs `(peer, node)`: this node has asked `peer` to forward the users of `node`.
    asked: BTreeSet<(NodeId, NodeId)>,
    watched: Map<UserId, Watched>,
    /// Watched users whose state may have changed, and when to notify their watchers.
    notices: BTreeMap<UserId, Timestamp>,
    /// The former users of nodes that were given up or have sent a new list. They may be offline now, so each
    /// watched one needs a notice. The lists can be long, so they are checked over several turns.
    unchecked: Vec<BTreeMap<UserId, Timestamp>>,
}

impl Online {
    pub fn new(node: NodeId) -> Self {
        Self {
            node,
            unable: Vec::new(),
            here: BTreeMap::new(),
            remote: BTreeMap::new(),
            changed: BTreeSet::new(),
            listings: BTreeMap::new(),
            forwarded: BTreeMap::new(),
            asked: BTreeSet::new(),
            watched: map(),
            notices: BTreeMap::new(),
            unchecked: Vec::new(),
        }
    }

    /// Whether the user has a session on any node.
    pub fn is_online(&self, user: UserId) -> bool {
        self.here.contains_key(&user) || self.remote.values().any(|remote| remote.online.contains_key(&user))
    }

    /// How many users are watched.
    #[cfg(test)]
    pub fn watched(&self) -> usize {
        self.watched.len()
    }

    /// How many users are connected to this node, and how many to each other node.
    pub fn counts(&self) -> (usize, Vec<(NodeId, usize)>) {
        (self.here.len(), self.remote.iter().map(|(node, remote)| (*node, remote.online.len())).collect())
    }

    /// The node that is responsible for the user.
    pub fn owner(&self, user: UserId) -> NodeId {
        let here = self.here.get(&user).map(|at| (*at, self.node));
        let there = self.remote.iter().filter_map(|(node, remote)| Some((*remote.online.get(&user)?, *node)));
        let able = here.into_iter().chain(there).filter(|(_, node)| !self.unable.contains(node));
        able.max().map_or_else(|| self.rendezvous(user), |(_, node)| node)
    }

    /// The owner of a user who has no session on a node that can work.
    fn rendezvous(&self, user: UserId) -> NodeId {
        let live = self.remote.iter().filter(|(_, remote)| remote.lost.is_none()).map(|(node, _)| *node);
        select(user.short(), live.chain([self.node]).filter(|node| !self.unable.contains(node)))
            .unwrap_or(self.node)
    }

    /// Plans to tell the watchers of a user at the time `due`, if the user has come online or gone offline by
    /// then. An existing plan stays.
    fn plan_notice(&mut self, user: UserId, due: Timestamp) {
        if self.watched.contains_key(&user) {
            self.notices.entry(user).or_insert(due);
        }
    }

    /// Records whether a user is connected to this node. `at` is when the user's latest session here began,
    /// or `None` if the last one has ended. `now` is the steady time.
    pub fn set(&mut self, now: Timestamp, user: UserId, at: Option<Timestamp>) {
        let due = if at.is_some() { now } else { now.plus(OFFLINE_DELAY) };
        match at {
            Some(at) => self.here.insert(user, at),
            None => self.here.remove(&user),
        };
        if !self.remote.is_empty() {
            self.changed.insert(user);
        }
        self.plan_notice(user, due);
    }

    /// Replaces the list of users that a session watches. `old` is the previous list.
    /// Returns the ids of the `users` who are online, as far as watchers have been told.
    pub fn watch(&mut self, session: SessionId, old: &[UserId], users: &[UserKey]) -> Vec<Arc<str>> {
        for user in old {
            let Some(watched) = self.watched.get_mut(user) else { continue };
            watched.sessions.retain(|watcher| *watcher != session);
            if watched.sessions.is_empty() {
                self.watched.remove(user);
            }
        }

        let mut shown = Vec::new();
        for user in users {
            let id = UserId::of(user);
            let online = self.is_online(id);
            let watched = self.watched.entry(id).or_insert_with(|| Watched {
                user: user.clone(),
                sessions: Vec::new(),
                online,
            });
            watched.sessions.push(session);
            if watched.online {
                shown.push(user.id().into());
            }
        }
        shown
    }

    /// A user whom sessions watch, and these sessions.
    pub fn watchers(&self, user: UserId) -> Option<(&UserKey, &[SessionId])> {
        self.watched.get(&user).map(|watched| (&watched.user, &watched.sessions[..]))
    }

    /// These sessions may no longer watch the user, for example after a block. They now see the user as
    /// offline.
    pub fn hide(&mut self, turn: &mut Turn, user: UserId, sessions: &[SessionId]) {
        let Some(watched) = self.watched.get_mut(&user) else { return };
        for session in sessions.iter().filter(|id| watched.sessions.contains(id)) {
            if watched.online {
                turn.push(Effect::Presence(*session, watched.user.id().into(), false));
            }
        }
        watched.sessions.retain(|id| !sessions.contains(id));
        if watched.sessions.is_empty() {
            self.watched.remove(&user);
        }
    }

    /// Begins to send a new peer the users of this node. `members` are the chatroom members on this node.
    pub fn link_up(&mut self, peer: NodeId, members: Vec<(GroupKey, Arc<str>)>) {
        self.remote.entry(peer).or_default().lost = None;
        self.listings.insert((peer, self.node), Listing { begun: false, after: None, members });
    }

    /// Stops forwarding to and from a peer. Its users, and those that it has forwarded, stay online for
    /// [`GRACE`].
    pub fn link_down(&mut self, turn: &mut Turn, peer: NodeId) {
        for (to, _) in self.forwarded.keys().filter(|(to, node)| *node == peer && *to != peer) {
            turn.send(*to, Frame::PresenceLost(peer));
        }

        self.forwarded.retain(|(to, node), _| *to != peer && *node != peer);
        self.listings.retain(|(to, node), _| *to != peer && *node != peer);
        self.asked.retain(|(asked, _)| *asked != peer);

        for (node, remote) in &mut self.remote {
            if *node == peer || remote.via == Some(peer) {
                remote.lost.get_or_insert(turn.steady);
                remote.via = None;
            }
        }
    }

    /// A peer that has forwarded the presence of a node's users has lost its link to that node.
    pub fn lost(&mut self, now: Timestamp, peer: NodeId, node: NodeId) {
        if let Some(remote) = self.remote.get_mut(&node).filter(|remote| remote.via == Some(peer)) {
            remote.lost = Some(now);
            remote.via = None;
        }
    }

    /// A peer asks for the users of a node to which it has no link.
    pub fn wanted(&mut self, turn: &mut Turn, peer: NodeId, node: NodeId, rooms: &Rooms) {
        if !self.is_linked(node) {
            return;
        }

        // A repeated question is answered again, at most once per `ANSWER_EVERY`: the peer forgets the list
        // if its own link to the node was up in between.
        let answered = self.forwarded.get(&(peer, node));
        if answered.is_some_and(|at| turn.steady.since(*at) < ANSWER_EVERY) {
            return;
        }

        self.forwarded.insert((peer, node), turn.steady);
        let members = rooms.members_on(node);
        self.listings.insert((peer, node), Listing { begun: false, after: None, members });
    }

    /// Whether there is a direct link to a node.
    fn is_linked(&self, node: NodeId) -> bool {
        self.remote.get(&node).is_some_and(Remote::is_linked)
    }

    /// Users of a node have connected or disconnected. `peer` is that node, or one that forwards its changes.
    /// Returns `false` if the frame is ignored: it is too large, or it is forwarded although this node has
    /// not asked for it or has a link of its own.
    pub fn heard(
        &mut self,
        turn: &mut Turn,
        peer: NodeId,
        news: &Presence,
        names: &[Option<Arc<str>>],
    ) -> bool {
        if [news.online.len(), news.offline.len(), news.rooms.len()].iter().any(|len| *len > PER_FRAME) {
            turn.push(Effect::Disconnect(peer, "it has reported too many users at once"));
            return false;
        }

        let is_direct = peer == news.node;
        if is_direct {
            self.forward(turn, news, names);
        } else if !self.asked.contains(&(peer, news.node)) || self.is_linked(news.node) {
            return false;
        }

        let remote = self.remote.entry(news.node).or_default();
        remote.lost = None;
        remote.via = if is_direct { None } else { Some(peer) };
        if news.reset {
            self.unchecked.push(std::mem::take(&mut remote.online));
        }
        remote.apply(turn, news);

        let delayed = turn.steady.plus(OFFLINE_DELAY);
        let online_due = if news.reset { delayed } else { turn.steady };
        news.online.iter().for_each(|(user, _)| self.plan_notice(*user, online_due));
        news.offline.iter().for_each(|user| self.plan_notice(*user, delayed));
        true
    }

    /// Passes a node's changes on to the peers that have asked for them.
    fn forward(&self, turn: &mut Turn, news: &Presence, names: &[Option<Arc<str>>]) {
        for (to, _) in self.forwarded.keys().filter(|(_, node)| *node == news.node) {
            turn.send(*to, news.clone().into_frame(names.to_vec()));
        }
    }

    /// Whether [`Self::tick`] has nothing to do.
    pub fn is_settled(&self) -> bool {
        self.notices.is_empty() && self.changed.is_empty() && !self.has_more()
    }

    /// Whether work was left for the next turn.
    pub fn has_more(&self) -> bool {
        !self.listings.is_empty() || !self.unchecked.is_empty()
    }

    /// Sends the next part of each list. Changes during the transfer are sent separately, so the peer always
    /// ends with the current state.
    fn send_listings(&mut self, turn: &mut Turn, rooms: &Rooms) {
        let Self { node: this, here, remote, listings, .. } = self;
        listings.retain(|(peer, node), listing| {
            let users =
                if node == this { Some(&*here) } else { remote.get(node).map(|remote| &remote.online) };
            for _ in 0..LIST_FRAMES_PER_TURN {
                let news = listing.next_frame(*node, users, rooms);
                let is_last = news.online.len() < PER_FRAME && listing.members.is_empty();
                turn.send(*peer, rooms.frame(news));
                if is_last {
                    return false;
                }
            }
            true
        });
    }

    /// Sends the changes to watchers and peers.
    pub fn tick(&mut self, turn: &mut Turn, linked: &[NodeId], rooms: &mut Rooms) {
        self.send_listings(turn, rooms);
        self.check_unchecked(turn.steady);
        self.notify_watchers(turn);
        self.send_changes(turn, linked, rooms);
    }

    /// Plans notices for the next users in [`Self::unchecked`].
    fn check_unchecked(&mut self, now: Timestamp) {
        for _ in 0..CHECKS_PER_TURN {
            let Some(users) = self.unchecked.last_mut() else { break };
            match users.pop_first() {
                Some((user, _)) => self.plan_notice(user, now.plus(OFFLINE_DELAY)),
                None => drop(self.unchecked.pop()),
            }
        }
    }

    /// Sends the notices that are due, for the users whose state has really changed.
    fn notify_watchers(&mut self, turn: &mut Turn) {
        let due: Vec<_> =
            self.notices.iter().filter(|(_, at)| **at <= turn.steady).map(|(user, _)| *user).collect();
        for user in due {
            self.notices.remove(&user);
            let online = self.is_online(user);
            let Some(watched) = self.watched.get_mut(&user) else { continue };
            if watched.online == online {
                continue;
            }

            watched.online = online;
            for session in &watched.sessions {
                turn.push(Effect::Presence(*session, watched.user.id().into(), online));
            }
        }
    }

    /// Tells the peers who has connected to this node or disconnected, and who has joined or left chatrooms.
    fn send_changes(&mut self, turn: &mut Turn, linked: &[NodeId], rooms: &mut Rooms) {
        let changes = rooms.changes();
        if linked.is_empty() || self.changed.is_empty() && changes.is_empty() {
            return;
        }

        let mut online = Vec::new();
        let mut offline = Vec::new();
        for user in std::mem::take(&mut self.changed) {
            match self.here.get(&user) {
                Some(at) => online.push((user, *at)),
                None => offline.push(user),
            }
        }

        for news in frames(self.node, &online, &offline, &changes) {
            let frame = rooms.frame(news);
            linked.iter().for_each(|peer| turn.send(*peer, frame.clone()));
        }
    }

    /// Asks peers about nodes whose link broke. Gives up on a node after [`GRACE`]: its users are then
    /// offline. Returns the nodes that it has given up on. Call it every few hundred milliseconds.
    pub fn find_lost(&mut self, turn: &mut Turn, linked: &[NodeId]) -> Vec<NodeId> {
        let mut gone = Vec::new();
        let lost: Vec<_> =
            self.remote.iter().filter_map(|(node, remote)| Some((*node, remote.lost?))).collect();
        for (node, since) in lost {
            if turn.steady.since(since) <= GRACE {
                for peer in linked {
                    self.asked.insert((*peer, node));
                    turn.send(*peer, Frame::WantPresence(node));
                }
            } else if let Some(remote) = self.remote.remove(&node) {
                self.unchecked.push(remote.online);
                gone.push(node);
            }
        }
        gone
    }
}

/// Divides changes into frames.
fn frames<'a>(
    node: NodeId,
    online: &'a [(UserId, Timestamp)],
    offline: &'a [UserId],
    rooms: &'a [RoomChange],
) -> impl Iterator<Item = Presence> + 'a {
    fn part<T: Clone>(all: &[T], frame: usize) -> Vec<T> {
        all.chunks(PER_FRAME).nth(frame).unwrap_or_default().to_vec()
    }
    let count = online.len().max(offline.len()).max(rooms.len()).div_ceil(PER_FRAME).max(1);
    (0..count).map(move |n| Presence {
        node,
        reset: false,
        online: part(online, n),
        offline: part(offline, n),
        rooms: part(rooms, n),
    })
}
