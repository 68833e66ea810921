//! Turns the output of the state machine into the frames of a session.
//!
//! The driver calls these methods, so they only add to the outbox and never wait. [`Port::flush`] wakes the
//! transport after a batch of output. Thus an entry leaves in the same transport message as the cursor that
//! tells the client what it has received.

use super::{End, Session};
use crate::{
    peers::nodes,
    protocol::{self, Response, ServerFrame, errors::Code},
};
use hongyan_core::{
    calls::{self, Signal},
    log::{Body, ConversationSetting, Hint, Item, Recall, Vector},
    model::{Conversation, Message, MessageId, UserKey},
    read::{Attribute, Entry, GroupLimits},
    replica::{Answer, CallAnswer, Kick, Piece, Refused, RoomEnd, Welcome},
    rights::Action,
    token::Introduction,
};
use hongyan_hub::{Encoded, Port, ReadQuota};
use std::{sync::Arc, time::Duration};

impl Session {
    /// Whether the session may learn of something that happens in this conversation.
    fn may_read(&self, conversation: &Conversation) -> bool {
        self.rights().may(Action::read(conversation.kind, &conversation.target))
    }
}

impl Port for Session {
    fn active_user(&self) -> Option<&UserKey> {
        Some(&self.client.user)
    }

    fn read_quota(&self) -> Option<&Arc<ReadQuota>> {
        Some(&self.quota.reads)
    }

    fn group_limits(&self) -> GroupLimits {
        self.tap.as_ref().map_or_default(|tap| tap.group_limits())
    }

    fn reserve(&self, bytes: usize) {
        self.state.lock().outbox.expect(bytes);
    }

    fn flush(&self) {
        let mut state = self.state.lock();
        state.outbox.release();

        // The outbox can still be empty, for example after a receipt that the client has not asked for. A tap
        // (the adapter of another protocol) has its own queue, so its transport is always woken.
        let wake = self.tap.is_some() || state.has_news();
        drop(state);
        if wake {
            self.waker.wake();
        }
    }

    fn welcome(&self, welcome: &Welcome) {
        let config = &self.edge.config;
        let nodes = if self.edge.peers.exist() { nodes::list(&self.edge) } else { Vec::new() };
        let contacts = self.edge.contact_rules(self.client.user.app());

        let mut state = self.state.lock();
        state.welcomed = true;
        if self.is_single() {
            return;
        }

        // The back end is told under the lock, so that it cannot learn of the session's end before its
        // beginning.
        if state.end.is_none() {
            self.edge.features.webhooks.session_began(self.id, &self.client.user, self.client.address);
        }

        // A visitor who has not written yet is not stored, so the name and the portrait come from the token.
        let or_introduced = |stored: &Arc<str>, field: fn(&Introduction) -> &Option<Arc<str>>| {
            let introduced =
                self.login.introduction.as_deref().and_then(|introduction| field(introduction).clone());
            match introduced {
                Some(introduced) if stored.is_empty() => introduced,
                _ => stored.clone(),
            }
        };
        let welcome = protocol::Welcome {
            session: &format!("{}-{}", config.node, self.id.0),
            name: &or_introduced(&welcome.name, |introduction| &introduction.name),
            portrait: &or_introduced(&welcome.portrait, |introduction| &introduction.portrait),
            node: &config.node,
            time: self.edge.hub.now(),
            why: welcome.why,
            ping: config.sessions.ping_interval.as_secs().max(1),
            max_content: config.limits.content,
            max_frame: config.limits.frame,
            window: self.client.window,
            nodes: &nodes,
            contacts: contacts.as_ref(),
            has_calls: self.login.calls.is_some() && self.rights().may(Action::Call),
            has_group_calls: self.hub.level() >= calls::LEVEL,
            has_link_previews: self.has_link_previews(),
            takes_requests: state.first_requests.is_some(),
            rights: self.rights(),
        };
        self.push(&mut state, &ServerFrame::Welcome(welcome));
        drop(state);

        self.report_ended_registrations();
    }

    fn entry(&self, entry: &Entry, encoded: &Encoded) {
        let frame = ServerFrame::Entry(entry);
        match entry {
            Entry::Item(item) => self.push_shared(&mut self.state.lock(), item, &frame, encoded),
            Entry::Gap(_) => self.queue(&frame),
        }
    }

    fn cursor(&self, n: u64, cursor: &Vector) {
        // Without a mailbox, the session has shown none of the messages that its cursor covers.
        if self.rights().has_mailbox() {
            self.seen.cursor(self.edge.push(), &self.client.user, n, cursor);
        }

        let mut state = self.state.lock();
        match state.cursor.as_ref().and_then(|last| cursor.changes_since(last)) {
            Some(changes) => self.push(&mut state, &ServerFrame::CursorDelta(n, &changes)),
            None => self.push(&mut state, &ServerFrame::Cursor(n, cursor)),
        }

        if self.client.cursor_deltas {
            state.cursor = Some(cursor.clone());
        }
    }

    fn live(&self) {
        self.queue(&ServerFrame::Live);
    }

    fn status(&self, message: &Message) {
        if self.rights().may(Action::read(message.kind, &message.to)) {
            self.queue_unless_busy(&ServerFrame::Status(message));
        }
    }

    fn signal(&self, signal: &Signal) {
        if self.rights().may(Action::Call) {
            self.queue_unless_busy(&ServerFrame::Signal(signal));
        }
    }

    fn charge(&self, bytes: usize) {
        self.quota.frames.lock().charge_bytes(bytes);
    }

    fn piece(&self, piece: &Piece) {
        if self.client.streams && self.rights().has_mailbox() {
            self.queue_unless_busy(&ServerFrame::Piece(piece));
        }
    }

    fn delivered(&self, conversation: &Conversation, id: MessageId) {
        if self.client.delivered && self.may_read(conversation) {
            self.queue_unless_busy(&ServerFrame::Delivered(conversation, id));
        }
    }

    fn presence(&self, user: &str, online: bool) {
        self.queue(&ServerFrame::Presence(user, online));
    }

    fn recheck_watch(&self, users: &[UserKey]) {
        if let Some(session) = self.edge.registry.get(self.id) {
            self.edge.tracker.spawn(session.unwatch_strangers(users.to_vec()));
        }
    }

    fn room_item(&self, item: &Item, encoded: &Encoded) {
        if item.amendment().is_some() && !self.client.amendments {
            return;
        }

        let mut state = self.state.lock();
        if state.outbox.bytes() <= self.edge.config.limits.outbox {
            state.missed.clear();
            return self.push_shared(&mut state, item, &ServerFrame::RoomItem(item), encoded);
        }

        // The outbox is full, so the item is dropped. The client is told once for each room, until an item
        // fits again.
        if let Body::Message(Message { to, .. }) | Body::Recall(Recall { to, .. }) = &item.body
            && !state.missed.contains(to)
        {
            state.missed.push(to.clone());
            self.push(&mut state, &ServerFrame::RoomMissed(to));
        }
    }

    fn room_attribute(&self, room: &str, changed: &Attribute) {
        self.queue(&ServerFrame::RoomAttribute(room, changed));
    }

    fn slow_mode(&self, room: &str, interval: Duration) {
        self.queue(&ServerFrame::SlowMode(room, interval));
    }

    fn room_ended(&self, room: &str, why: RoomEnd) {
        self.queue(&ServerFrame::RoomEnded(room, why));
    }

    fn group_changed(&self, group: &Conversation) {
        if self.client.group_changes && self.is_welcomed() && self.may_read(group) {
            self.queue_unless_busy(&ServerFrame::GroupChanged(group));
        }
    }

    fn permission_changed(&self, conversation: Option<&Conversation>) {
        let may_read = conversation.is_none_or(|conversation| self.may_read(conversation));
        if self.client.permissions && self.is_welcomed() && may_read {
            self.queue(&ServerFrame::PermissionChanged(conversation));
        }
    }

    fn hint(&self, hint: &Hint) {
        let needed = match hint {
            Hint::Contacts | Hint::Requests => Action::ReadContacts,
            Hint::Group(_) => Action::ReadMailbox,
            Hint::Pins(conversation) => Action::read(conversation.kind, &conversation.target),
        };
        if self.is_welcomed() && self.rights().may(needed) {
            self.queue_unless_busy(&ServerFrame::Changed(hint));
        }
    }

    fn setting(&self, conversation: &Conversation, setting: ConversationSetting, on: bool) {
        if self.may_read(conversation) {
            self.queue(&ServerFrame::Setting(conversation, setting, on));
        }
    }

    fn kick(&self, why: Kick) {
        let (code, message) = match why {
            Kick::Replaced => (Code::Replaced, "the device has a newer session"),
            Kick::Banned(_) => (Code::Banned, "the user is banned"),
            Kick::TokenRevoked => (Code::TokenExpired, "the token was revoked"),
            Kick::Failed => (Code::Internal, "the server cannot read its store"),
            Kick::Stale => (Code::Busy, "the user's groups or tokens have changed; connect again"),
        };
        self.edge.hub.metrics().requests_refused.with_label_values(&[code.word()]).inc();

        if why == Kick::TokenRevoked {
            // A revoked token must not use up the user's rate of new sessions.
            self.quota.frames.lock().refund_open();
        }

        // The client continues from its cursor, so it does not need what is still waiting.
        self.state.lock().outbox.clear();
        self.end(End::Code(code), message);
    }

    fn reply(&self, r: u64, answer: &Result<Answer, Refused>) {
        let answer = match answer {
            Ok(Answer::Call(CallAnswer::MayRelay { pass, relays })) => {
                return self.respond(r, &self.relay_response(pass, relays));
            }
            Ok(answer) => answer.clone(),
            Err(why) => return self.refuse(r, &why.into()),
        };

        if let Answer::Call(CallAnswer::Dialled(record) | CallAnswer::Rung(record)) = &answer {
            self.edge.features.push.clone().ring(record);
        }

        let is_duplicate =
            matches!(answer, Answer::Sent { duplicate: true, .. } | Answer::Call(CallAnswer::Record(_)));

        let mut state = self.state.lock();
        let charge = state.charges.take(r);
        let response = match state.take_replaced(r) {
            Some((content, masked)) => Response::Replaced(answer, content, masked),
            None => Response::Answer(answer),
        };
        self.push(&mut state, &ServerFrame::Response(r, &response));
        drop(state);

        // A repeated message is not stored again, so its sender does not pay for it twice.
        if is_duplicate && let Some(charge) = charge {
            self.refund(&charge);
        }
    }
}
