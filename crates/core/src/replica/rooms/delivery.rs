//! Which messages a chatroom accepts, and which sessions on this node get them.
//!
//! A room accepts a limited number of messages per second. An app can give a class of messages a high or a
//! low [`Priority`].
//!
//! `now` is the wall time here, not the steady time: the rate is counted in the same seconds as the
//! timestamps of messages from other nodes.

use super::{Room, Rooms};
use crate::{
    access::Reader,
    log::{Body, Item, Priority},
    model::{ConversationId, Message, Timestamp, UserId, UserKey},
    replica::SessionId,
};

impl Rooms {
    /// Replaces the message classes that have a priority. Each `UserKey` names an app and a class here, not a
    /// user.
    pub fn set_classes(&mut self, classes: Vec<(UserKey, Priority)>) {
        self.classes.clear();
        self.classes.extend(classes);
    }

    /// Whether the room accepts another message of this sender and class, and counts it if so.
    ///
    /// Below half of the rate, every message is accepted. Above that, a message of high priority always is.
    /// One of low priority has to fit into its sender's share of half the rate, and any other into its
    /// sender's share of the whole rate. `RoomRate::has_room` computes the shares.
    pub fn admit(&mut self, now: Timestamp, room: ConversationId, from: &UserKey, class: &str) -> bool {
        let Some(Room { rate, .. }) = self.all.get_mut(&room) else { return true };
        let sender = UserId::of(from);
        let limit = self.rate;
        rate.advance(now, limit);

        let priority = || from.sibling(class).ok().and_then(|class| self.classes.get(&class));
        let is_admitted = rate.is_below(limit / 2)
            || match priority() {
                // Beyond the rate, such a message is not counted. Otherwise, the excess would reduce what
                // others can send in the next seconds.
                Some(Priority::High) if !rate.is_below(limit) => return true,
                Some(Priority::High) => true,
                Some(Priority::Low) => rate.has_room(sender, limit / 2),
                None => rate.has_room(sender, limit),
            };

        if is_admitted {
            rate.add(sender);
        }
        is_admitted
    }

    /// An item of a room, such as a message or a recall, was stored. Returns the sessions in the room that
    /// see it, except for `sender`, which has written it.
    pub fn stored(&mut self, now: Timestamp, item: &Item, sender: Option<SessionId>) -> Vec<SessionId> {
        let room = item.concerned().conversation;
        let Some(state) = self.all.get_mut(&room) else { return Vec::new() };

        let second = now.seconds();
        // `admit` counts local messages. A message from another node counts only if it was sent in the
        // current second. Otherwise, a backlog could use up the rate limit.
        let is_current = item.message().is_some_and(|message| message.at.seconds() >= second);
        if item.id.series.node != self.node && is_current {
            state.rate.advance(now, self.rate);
            state.rate.add(item.concerned().user);
        }

        let mut sessions = match &item.body {
            Body::Message(message) => self.receivers(room, message),
            Body::Recall(recall) if !recall.only.is_empty() => {
                self.sessions_of(room, |user| recall.from.sibling(user).is_ok_and(|user| item.is_for(&user)))
            }
            _ => self.sessions(room).collect(),
        };
        sessions.retain(|id| Some(*id) != sender);
        sessions
    }

    /// The sessions in a room that see a message.
    pub fn receivers(&self, room: ConversationId, message: &Message) -> Vec<SessionId> {
        let sees = |user: &str| {
            // `only` lists the receivers of a directed message. Without it, everybody but the sender is sure
            // to see the message, so no `UserKey` has to be built.
            if message.only.is_empty() && user != message.from.id() {
                return true;
            }
            let Ok(user) = message.from.sibling(user) else { return false };
            Reader::with_id(&user, UserId::of(&user), None).sees_message(message)
        };
        self.sessions_of(room, sees)
    }

    /// The sessions of the members on this node for whose ids `sees` is true.
    fn sessions_of(&self, room: ConversationId, sees: impl Fn(&str) -> bool) -> Vec<SessionId> {
        let members =
            self.all.get(&room).into_iter().flat_map(|room| &room.here).filter(|(user, _)| sees(user));
        members.flat_map(|(_, member)| member.sessions.iter().copied()).collect()
    }
}
