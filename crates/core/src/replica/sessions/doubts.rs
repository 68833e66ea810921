//! Pauses the delivery to users whose access may have ended.
//!
//! A node that catches up stores a ban together with later messages, but applies the ban only after a read of
//! the store has shown that it was not lifted since. Until then, the user is *in doubt* and gets nothing. If
//! the ban has no effect, the sessions get what they have missed.
//!
//! Facts other than bans cause doubt too, such as the dismissal of a group or a change of the user's app.
//! Only the items of chatrooms are kept here. Sessions catch up on the other items from the store.

use super::Sessions;
use crate::{
    log::{FactKey, Item},
    model::UserId,
    replica::{Effect, Kick, SessionId, Turn, rooms::Rooms},
};
use std::{collections::BTreeSet, sync::Arc};

/// Maximum number of chatroom items that wait for a user. With more, the user's devices have to connect
/// again.
const MAX_ROOM_ITEMS: usize = 1_024;

/// Why the delivery to a user is paused.
#[derive(Debug, Default)]
pub(super) struct Doubt {
    /// The keys of the facts, such as bans, that are stored but not applied yet.
    facts: BTreeSet<FactKey>,
    /// Items of chatrooms wait here, because sessions do not catch up on them.
    room_items: Vec<(SessionId, Arc<Item>)>,
}

impl Sessions {
    /// Sends nothing to a user until [`Self::settle`] is called for this fact. Has no effect if the user has
    /// no session on this node.
    pub fn doubt(&mut self, user: UserId, fact: &FactKey) {
        if self.users.contains_key(&user) {
            self.doubts.entry(user).or_default().facts.insert(fact.clone());
        }
    }

    /// Whether the delivery to a user is paused.
    pub fn is_in_doubt(&self, user: UserId) -> bool {
        self.doubts.contains_key(&user)
    }

    /// Whether the delivery to a user waits for this fact.
    pub fn waits_for(&self, user: UserId, fact: &FactKey) -> bool {
        self.doubts.get(&user).is_some_and(|doubt| doubt.facts.contains(fact))
    }

    /// A fact has been applied. If the user waits for no other fact, the sessions that have not been ended
    /// get what they have missed.
    pub fn settle(&mut self, turn: &mut Turn, user: UserId, fact: &FactKey, rooms: &Rooms) {
        let Some(doubt) = self.doubts.get_mut(&user) else { return };
        doubt.facts.remove(fact);
        if !doubt.facts.is_empty() {
            return;
        }

        for (id, item) in self.doubts.remove(&user).into_iter().flat_map(|doubt| doubt.room_items) {
            let is_open = self.all.get(&id).is_some_and(|session| !session.has_ended());
            if is_open && rooms.has(id, item.concerned().conversation) {
                turn.push(Effect::RoomItem(vec![id], item));
            }
        }

        let sessions = self.users.get(&user).map_or_default(|user| user.sessions.clone());
        // Resume the delivery of everything other than chatroom items.
        sessions.into_iter().for_each(|id| self.advance(turn, id));
    }

    /// Calls [`Self::settle`] for all users.
    pub fn settle_all(&mut self, turn: &mut Turn, fact: &FactKey, rooms: &Rooms) {
        let users: Vec<_> = self.doubts.keys().copied().collect();
        users.into_iter().for_each(|user| self.settle(turn, user, fact, rooms));
    }

    /// Sends an item of a chatroom to these sessions. Those of users in doubt get it later, if at all.
    pub fn send_room_item(&mut self, turn: &mut Turn, mut sessions: Vec<SessionId>, item: &Arc<Item>) {
        if !self.doubts.is_empty() {
            sessions.retain(|id| !self.withhold(turn, *id, item));
        }
        if !sessions.is_empty() {
            turn.push(Effect::RoomItem(sessions, item.clone()));
        }
    }

    /// Keeps an item for a session if its user is in doubt. Returns whether the user is in doubt. If too many
    /// items wait, it ends the user's sessions instead of keeping the item.
    fn withhold(&mut self, turn: &mut Turn, id: SessionId, item: &Arc<Item>) -> bool {
        let Some(user) = self.all.get(&id).map(|session| session.user) else { return false };
        let Some(doubt) = self.doubts.get_mut(&user) else { return false };
        if doubt.room_items.len() < MAX_ROOM_ITEMS {
            doubt.room_items.push((id, item.clone()));
        } else {
            self.kick_if(turn, user, Kick::Stale, |session| !session.has_ended());
        }
        true
    }
}
