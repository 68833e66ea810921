//! Delivers newly stored items to live sessions, and handles the acknowledgements of clients.
//!
//! [`Sessions::push`] sends the entries of a batch, and [`Sessions::finish`] one cursor for each session that
//! got some. When a client acknowledges a private message, its sender gets a delivery report.
//!
//! `Session::known` is what the device had when it connected. It can be ahead of this node's log, if the
//! device comes from another node. Such items are not sent again, and the cursors sent here include `known`.

use super::{Feed, Session, Sessions};
use crate::{
    log::{Body, Item},
    model::{Conversation, Kind, MessageId, UserId, UserKey},
    read::Entry,
    replica::{Effect, Fault, Frame, Resume, SessionId, Turn, rooms::Rooms},
    store::Seq,
};
use std::{collections::VecDeque, sync::Arc};

/// When a session has acknowledged all entries, its queue is freed if the capacity exceeds this number.
const KEPT_UNACKED: usize = 16;

/// Consecutive new items: a single one, or messages of one group. Each comes with the session that has
/// written it, which does not get it.
type Run<'a> = [(&'a Arc<Item>, Option<SessionId>)];

impl Sessions {
    /// Sends newly stored items to the live sessions of their users.
    pub fn push(&mut self, turn: &mut Turn, run: &Run<'_>, rooms: &Rooms) {
        // The cached memberships and read marks are updated before anything is sent.
        for (item, _) in run {
            self.update(turn, item, rooms);
        }

        for user in self.users_concerned(run) {
            self.push_to_user(turn, run, user);
        }

        // These two advance last: `push_to_user` needs them to describe the log before the run.
        for (item, _) in run {
            self.vector.add(item.id);
        }
        self.seq += run.len() as Seq;
    }

    /// The users who may get the items of a run.
    fn users_concerned(&self, run: &Run<'_>) -> Vec<UserId> {
        // All items of a run concern the same users.
        let Some((first, _)) = run.first() else { return Vec::new() };
        let concerned = first.concerned();

        match &first.body {
            Body::Fact(..) | Body::Membership(_) => Vec::new(),
            // Imported messages are not delivered.
            Body::Message(_) if run.iter().all(|(item, _)| item.is_imported()) && self.fault.is_none() => {
                Vec::new()
            }
            // Without a second user, the item belongs to a group.
            Body::Message(_) | Body::Recall(_) if concerned.other.is_none() => {
                self.members(concerned.conversation).collect()
            }
            Body::Amendment(amendment) if amendment.is_for_group() => {
                self.members(concerned.conversation).collect()
            }
            _ => {
                let other = concerned.other.filter(|other| *other != concerned.user);
                std::iter::once(concerned.user).chain(other).collect()
            }
        }
    }

    /// Sends each live session of a user the items of a run that it lacks. A session that cannot take one
    /// goes back to catching up.
    fn push_to_user(&mut self, turn: &mut Turn, run: &Run<'_>, user_id: UserId) {
        let Some(user) = self.users.get(&user_id) else { return };
        for id in &user.sessions {
            let Some(session) = self.all.get_mut(id) else { continue };
            for (index, (item, sender)) in run.iter().enumerate() {
                if !session.awaits(item) || !user.receives(user_id, item, self.fault) {
                    continue;
                }

                // The session needs a new cursor. If it has written the item, it gets only the cursor.
                if !std::mem::replace(&mut session.needs_cursor, true) {
                    self.needing_cursor.push(*id);
                }
                if Some(*id) == *sender {
                    continue;
                }

                let must_pause = self.doubts.contains_key(&user_id) || session.is_full(self.window_bytes);
                if !must_pause {
                    session.send(turn, *id, Entry::Item(Arc::clone(item)));
                    continue;
                }

                // The session goes back to catching up, beginning with this item. Its cursor therefore covers
                // only the earlier items of the run.
                let mut cursor = self.vector.clone();
                for (earlier, _) in &run[..index] {
                    cursor.add(earlier.id);
                }
                cursor.merge(&session.known);
                session.send_cursor(turn, *id, cursor.clone().into());

                session.needs_cursor = false;
                session.feed = Feed::Paused(Resume::After {
                    user: user.key.clone(),
                    known: session.known.clone(),
                    cursor,
                    after: self.seq + index as Seq,
                });
            }
        }
    }

    /// Sends the cursors that are due. Call it after each batch of items.
    pub fn finish(&mut self, turn: &mut Turn) {
        let common = Arc::new(self.vector.clone());
        for id in std::mem::take(&mut self.needing_cursor) {
            let Some(session) = self.all.get_mut(&id).filter(|session| !session.has_ended()) else {
                continue;
            };
            if !std::mem::take(&mut session.needs_cursor) {
                // The session went back to catching up during this batch, and got its cursor then. It may
                // be able to continue now.
                self.advance(turn, id);
                continue;
            }

            // Most sessions share one cursor. A device that has come from another node may have more.
            let mut cursor = common.clone();
            if !common.includes(&session.known) && self.fault != Some(Fault::ForgetKnown) {
                Arc::make_mut(&mut cursor).merge(&session.known);
            }
            session.send_cursor(turn, id, cursor);
        }
    }

    /// The device has processed its first `count` entries. Reports the delivery of messages to their senders.
    pub fn ack(&mut self, turn: &mut Turn, id: SessionId, count: u64) {
        let Some(session) = self.all.get_mut(&id) else { return };
        let delivered = session.acknowledge(count);

        if let Some(reader) = self.users.get(&session.user) {
            for (_, item) in delivered {
                self.report_delivery(turn, &item, &reader.key);
            }
        }
        self.advance(turn, id);
    }

    /// Tells the sender of a message that a device of `reader` has it.
    fn report_delivery(&self, turn: &mut Turn, item: &Item, reader: &UserKey) {
        let Some(message) = item.message() else { return };
        let by = reader.id().into();
        let id = item.concerned().message;

        // The sender's device was connected to the node that accepted the message, so only that node reports
        // it.
        if item.id.series.node == self.node {
            self.delivered(turn, item.concerned().user, &by, id);
        } else {
            turn.send(item.id.series.node, Frame::Delivered { to: message.from.clone(), by, id });
        }
    }

    /// A message that `to` has sent was delivered to a device of `by`.
    pub fn delivered(&self, turn: &mut Turn, to: UserId, by: &Arc<str>, id: MessageId) {
        let Some(user) = self.users.get(&to) else { return };
        for session in &user.sessions {
            if self.all.get(session).is_some_and(|session| matches!(session.feed, Feed::Live)) {
                let conversation = Conversation { kind: Kind::Private, target: by.clone() };
                turn.push(Effect::Delivered(*session, conversation, id));
            }
        }
    }
}

impl Session {
    /// Whether the session is live and has a mailbox, and its device wants this item and lacks it.
    pub(super) fn awaits(&self, item: &Item) -> bool {
        matches!(self.feed, Feed::Live)
            && self.rights.has_mailbox()
            && !self.known.covers(item.id)
            && (self.amendments || item.amendment().is_none())
    }

    /// Forgets the first `count` entries, counted from the start of the session. Returns the newest private
    /// message of each sender among those that were not acknowledged before.
    fn acknowledge(&mut self, count: u64) -> Vec<(UserId, Arc<Item>)> {
        let acknowledged = self.sent.saturating_sub(self.unacked.len() as u64);
        let mut newest: Vec<(UserId, Arc<Item>)> = Vec::new();
        for _ in acknowledged..count.min(self.sent) {
            let Some(entry) = self.unacked.pop_front() else { break };
            self.unacked_bytes -= entry.bytes;

            let Some(item) = entry.message else { continue };
            let sender = item.concerned().user;
            match newest.iter_mut().find(|(user, _)| *user == sender) {
                Some((_, last)) if last.concerned().message < item.concerned().message => *last = item,
                Some(_) => {}
                None => newest.push((sender, item)),
            }
        }

        if self.unacked.is_empty() && self.unacked.capacity() > KEPT_UNACKED {
            self.unacked = VecDeque::new();
        }
        newest
    }
}
