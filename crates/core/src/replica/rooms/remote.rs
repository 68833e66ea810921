//! The members of chatrooms on other nodes.
//!
//! Each node reports the joins and leaves of its own sessions to its peers, in [`Presence`] frames. A user
//! can be in one room through several nodes. `Room::total` counts such a user once.

use super::{Room, Rooms};
use crate::{
    log::GroupKey,
    model::{ConversationId, Kind, NodeId, Timestamp, check_id},
    replica::{Effect, Presence, Problem, RoomChange, Turn},
};
use std::{collections::BTreeSet, sync::Arc};

/// Maximum number of chatroom members that this node keeps for one other node.
const MAX_REMOTE: usize = crate::small_in_tests(100_000, 100);

/// The members who are connected to another node.
#[derive(Debug, Default)]
pub(super) struct RemoteMembers {
    /// Their rooms.
    rooms: BTreeSet<ConversationId>,
    /// The number of these members. A user counts once for each room.
    members: usize,
    /// Whether the node has reported more than [`MAX_REMOTE`].
    is_full: bool,
}

impl RemoteMembers {
    /// Applies a join or leave on `node` to the room `id`, and keeps the counts right.
    fn apply(&mut self, node: NodeId, id: ConversationId, room: &mut Room, change: &RoomChange) {
        let RoomChange { user, joined, .. } = change;
        room.change(user, |room| {
            let members = room.remote.entry(node).or_default();
            match joined {
                Some(joined) => {
                    self.members += usize::from(members.insert(user.clone(), *joined).is_none());
                    self.rooms.insert(id);
                }
                None => self.members -= usize::from(members.remove(user).is_some()),
            }

            if members.is_empty() {
                room.remote.remove(&node);
                self.rooms.remove(&id);
            }
        });
    }

    /// Tells the operator, once, that `node` has too many members.
    fn report_full(&mut self, turn: &mut Turn, node: NodeId) {
        if !self.is_full {
            self.is_full = true;
            turn.push(Effect::Report(Problem::TooManyUsers(node)));
        }
    }
}

impl Rooms {
    /// Whether there is nothing to tell the peers.
    pub fn is_settled(&self) -> bool {
        self.changed.is_empty()
    }

    /// The members who have joined or left a room on this node since the last call, with their current state.
    pub fn changes(&mut self) -> Vec<RoomChange> {
        let changed = std::mem::take(&mut self.changed);
        let change = |(room, user): (GroupKey, Arc<str>)| {
            let joined = self.joined(self.node, &room, &user);
            RoomChange { room, user, joined }
        };
        changed.into_iter().map(change).collect()
    }

    /// The members of all rooms who are connected to `node`, which can be this node.
    pub fn members_on(&self, node: NodeId) -> Vec<(GroupKey, Arc<str>)> {
        let mut members = Vec::new();
        for state in self.all.values() {
            let mut add = |user: &Arc<str>| members.push((state.key.clone(), user.clone()));
            if node == self.node {
                state.here.keys().for_each(&mut add);
            } else {
                state.remote.get(&node).into_iter().flatten().for_each(|(user, _)| add(user));
            }
        }
        members
    }

    /// When a user has joined a room through `node`, which can be this node.
    pub fn joined(&self, node: NodeId, room: &GroupKey, user: &str) -> Option<Timestamp> {
        let state = self.all.get(&room.conversation())?;
        if node == self.node {
            state.here.get(user).map(|member| member.joined)
        } else {
            state.remote.get(&node)?.get(user).copied()
        }
    }

    /// Applies the joins and leaves that another node has reported. With `news.reset`, they replace all of
    /// that node's members.
    pub fn heard(&mut self, turn: &mut Turn, news: &Presence) {
        // `forget` drops `is_full`. Carry it over, so that the problem is reported only once.
        let was_full = self.peers.get(&news.node).is_some_and(|peer| peer.is_full);
        if news.reset {
            self.forget(news.node);
        }
        let peer = self.peers.entry(news.node).or_default();
        peer.is_full |= was_full;

        // The rooms in which that node no longer has members.
        let mut vacated = Vec::new();
        for change in &news.rooms {
            if change.room.kind != Kind::Chatroom || check_id(&change.user).is_err() {
                continue;
            }
            if change.joined.is_some() && peer.members >= MAX_REMOTE {
                peer.report_full(turn, news.node);
                continue;
            }

            let id = change.room.conversation();
            let room = self.all.entry(id).or_insert_with(|| Room::new(&change.room));
            peer.apply(news.node, id, room, change);
            if !room.remote.contains_key(&news.node) {
                vacated.push(id);
            }
        }

        for room in vacated {
            self.drop_if_empty(room);
        }
        for change in news.rooms.iter().filter(|change| change.joined.is_none()) {
            self.left_elsewhere(&(change.room.clone(), change.user.clone()));
        }
    }

    /// Removes all members who are connected to another node, and returns them.
    pub fn forget(&mut self, node: NodeId) -> Vec<(GroupKey, Arc<str>)> {
        let mut gone = Vec::new();
        for room in self.peers.remove(&node).into_iter().flat_map(|peer| peer.rooms) {
            if let Some(state) = self.all.get_mut(&room) {
                let members = state.remote.remove(&node).unwrap_or_default();
                // A user who is still in the room through another node stays in the total.
                for user in members.keys() {
                    if !state.has(user) {
                        state.total -= 1;
                        state.names.remove(user);
                    }
                }
                gone.extend(members.into_keys().map(|user| (state.key.clone(), user)));
            }
            self.drop_if_empty(room);
        }
        gone.iter().for_each(|member| self.left_elsewhere(member));
        gone
    }

    /// A member has left a room on another node. A leave removes some of the room attributes that the user
    /// has set, but only once the user is in the room on no node. If an earlier leave on this node has waited
    /// for that, it is queued to be checked again.
    fn left_elsewhere(&mut self, member: &(GroupKey, Arc<str>)) {
        if let Some(((room, user), left)) = self.elsewhere.remove_entry(member) {
            self.left.push((room, user, left));
        }
    }
}
