//! The slow mode of chatrooms: the time that a user has to wait between two messages.
//!
//! It is kept apart from the members of a room, so that leaving and entering again does not end the wait.

use crate::model::{ConversationId, Timestamp, UserId};
use std::{collections::BTreeMap, time::Duration};

#[derive(Debug, Default)]
struct Room {
    interval: Duration,
    /// When each user has last written.
    last: BTreeMap<UserId, Timestamp>,
}

/// The rooms in slow mode in which somebody waits. All times are monotonic.
#[derive(Debug, Default)]
pub(super) struct SlowMode(BTreeMap<ConversationId, Room>);

impl SlowMode {
    /// How long a user still has to wait in a room with this interval. Zero if the user may write.
    pub fn wait(&self, now: Timestamp, room: ConversationId, user: UserId, interval: Duration) -> Duration {
        let last = self.0.get(&room).and_then(|room| room.last.get(&user));
        last.map_or(Duration::ZERO, |last| last.plus(interval).since(now))
    }

    /// This node has accepted a message.
    pub fn accepted(&mut self, now: Timestamp, room: ConversationId, user: UserId, interval: Duration) {
        let room = self.0.entry(room).or_default();
        room.interval = interval;
        room.last.insert(user, now);
    }

    /// Another node has accepted a message.
    pub fn heard(&mut self, now: Timestamp, room: ConversationId, user: UserId) {
        if let Some(room) = self.0.get_mut(&room) {
            room.last.insert(user, now);
        }
    }

    /// Forgets the users whose wait is over.
    pub fn forget_past(&mut self, now: Timestamp) {
        self.0.retain(|_, Room { interval, last }| {
            last.retain(|_, at| now.since(*at) < *interval);
            !last.is_empty()
        });
    }
}
