//! The names of visitors in chatrooms.
//!
//! A visitor is not stored, so only the token has the name. It is part of the membership: it travels with the
//! join to all nodes, and is forgotten with the leave.

use super::Rooms;
use crate::{
    log::GroupKey,
    read::Member,
    replica::{Frame, Presence, VisitorNames},
};
use std::sync::Arc;

/// The feature level of [`Frame::NamedPresence`]. Below it, no node takes a name, so all list the same members.
pub const NAMES_LEVEL: u32 = 7;
/// A name has up to 128 characters.
const MAX_NAME_BYTES: usize = 512;

impl Rooms {
    /// Names a visitor who has just joined a room on any node.
    pub fn set_name(&mut self, room: &GroupKey, user: &str, name: &Arc<str>) {
        let Some(room) = self.all.get_mut(&room.conversation()) else { return };
        if room.has(user) && name.len() <= MAX_NAME_BYTES {
            room.names.insert(user.into(), name.clone());
        }
    }

    fn name(&self, room: &GroupKey, user: &str) -> Option<Arc<str>> {
        self.all.get(&room.conversation())?.names.get(user).cloned()
    }

    /// The names of the visitors among these members.
    pub fn names(&self, room: &GroupKey, members: &[Member]) -> VisitorNames {
        members.iter().filter_map(|(user, _)| Some((user.clone(), self.name(room, user)?))).collect()
    }

    /// The frame that reports these joins and leaves to a peer.
    pub fn frame(&self, news: Presence) -> Frame {
        let names = news.rooms.iter().map(|change| self.name(&change.room, &change.user)).collect();
        news.into_frame(names)
    }
}
