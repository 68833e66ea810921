//! Holds back the cursors of a session while the answer to one of its messages waits for another node.
//!
//! A session gets an answer instead of an entry for its own message or recall. A cursor that covers the item
//! must not arrive before that answer. If the connection ended between the two, the device would repeat the
//! message, a node that lacks the original could refuse it, and no catch-up would bring it.
//!
//! Entries are not held back. A cursor has to cover all entries before it, so one that entries have overtaken
//! is dropped. The cursor of those entries follows.

use super::{Feed, Session, Sessions};
use crate::{
    log::{Body, Item, ItemId, Vector},
    model::Kind,
    replica::{Effect, Fault, SessionId, Turn},
};
use std::{collections::VecDeque, sync::Arc};

/// The stored items of a session whose answers wait, in the order of the log.
#[derive(Debug, Default)]
pub(super) struct Unanswered {
    items: VecDeque<Waiting>,
    /// The number of entries that the session was sent before its cursors began to wait.
    covered: u64,
}

#[derive(Debug)]
struct Waiting {
    item: ItemId,
    /// The latest cursor that covers this item and not the next one, and the number of entries before it.
    cursor: Option<(u64, Arc<Vector>)>,
}

impl Unanswered {
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Removes an item. Returns its cursor, unless that has to wait for an earlier item.
    fn remove(&mut self, item: ItemId) -> Option<(u64, Arc<Vector>)> {
        let place = self.items.iter().position(|waiting| waiting.item == item)?;
        let cursor = self.items.remove(place)?.cursor?;
        if place == 0 {
            return Some(cursor);
        }

        self.items[place - 1].cursor = Some(cursor);
        None
    }
}

impl Sessions {
    /// The session has written this item, and its answer waits. Call it before [`Self::push`].
    pub fn await_answer(&mut self, id: SessionId, item: &Item) {
        let kind = match &item.body {
            Body::Message(message) => message.kind,
            Body::Recall(recall) => recall.kind,
            _ => return,
        };
        // Cursors do not cover chatrooms.
        if kind == Kind::Chatroom || self.fault == Some(Fault::EagerCursor) {
            return;
        }

        // A session that is catching up gets the item as an entry.
        let Some(session) = self.all.get_mut(&id).filter(|session| session.awaits(item)) else { return };

        if session.unanswered.is_empty() {
            session.unanswered.covered = session.sent;
        }
        session.unanswered.items.push_back(Waiting { item: item.id, cursor: None });
    }

    /// The session was sent the answer for this item. Returns whether it has requests that wait.
    pub fn answered(&mut self, turn: &mut Turn, id: SessionId, item: ItemId) -> bool {
        let is_waiting = |session: &&mut Session| !session.has_ended() && !session.unanswered.is_empty();
        let Some(session) = self.all.get_mut(&id).filter(is_waiting) else { return false };

        if let Some((entries, cursor)) = session.unanswered.remove(item)
            && entries == session.sent
        {
            session.unanswered.covered = entries;
            turn.push(Effect::Cursor(id, entries, cursor));
        }

        let has_requests = !session.requests.is_empty();
        if matches!(session.feed, Feed::Paused(_)) {
            self.advance(turn, id);
        }
        has_requests
    }
}

impl Session {
    /// Sends a cursor that covers all entries so far, or holds it back until the last answer that waits.
    pub(super) fn send_cursor(&mut self, turn: &mut Turn, id: SessionId, cursor: Arc<Vector>) {
        match self.unanswered.items.back_mut() {
            Some(last) => last.cursor = Some((self.sent, cursor)),
            None => turn.push(Effect::Cursor(id, self.sent, cursor)),
        }
    }

    /// Whether half a window of entries waits for a cursor. The session's requests then wait too, because
    /// further messages could hold that cursor back for ever.
    pub fn is_cursor_overdue(&self) -> bool {
        !self.unanswered.is_empty() && (self.sent - self.unanswered.covered) * 2 >= self.window as u64
    }
}
