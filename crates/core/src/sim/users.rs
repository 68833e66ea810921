//! What users and their devices do in the simulated cluster.

use super::{
    amendments, calls,
    device::Unsent,
    world::{Failure, World},
};
use crate::{
    log::GroupKey,
    model::{Content, Conversation, Flags, Kind, MessageId, RecalledAs, UserKey},
    replica::{Caller, Input, Open, Outgoing, Request, SessionId},
};
use std::{collections::VecDeque, sync::Arc};

/// A third of the messages are replies to one of this many messages, those that were acknowledged first.
pub const ROOTS: usize = 3;

/// The content of a reply. Its original can be in another conversation.
pub fn reply_to(root: MessageId) -> Content {
    Content::trusted(format!(r#"{{"referMsgUid":"{root}","referMsg":{{"content":"quoted"}}}}"#).into())
}

/// Every tenth message to a group is directed at one or two of its members.
fn only(conversation: &Conversation, cid: MessageId) -> Arc<[Arc<str>]> {
    match cid.0 % 20 {
        0 if conversation.kind == Kind::Group => ["bo".into()].into(),
        10 if conversation.kind == Kind::Group => ["ann".into(), "cy".into()].into(),
        _ => Arc::default(),
    }
}

impl World {
    pub fn connect(&mut self, at: usize) {
        let ready: Vec<_> = (0..self.nodes.len()).filter(|node| self.nodes[*node].is_ready()).collect();
        let Some(&node) = self.rng.pick(&ready) else { return };
        self.next_session += 1;
        let session = SessionId(self.next_session);
        let device = &mut self.devices[at];
        device.session = Some((self.nodes[node].id, session));
        let open = Open {
            groups: Default::default(),
            rights: Arc::default(),
            session,
            user: device.user.clone(),
            device: device.name.clone(),
            token_issued: self.now,
            cursor: device.cursor.clone(),
            window: [2, 5, 100][self.rng.below(3)],
            amendments: device.gets_amendments(),
        };
        self.nodes[node].sessions.insert(session, VecDeque::new());
        self.opened
            .insert(session, self.nodes[node].replica.as_ref().map_or(0, |replica| replica.position().seq));
        self.feed(node, [Input::Open(open)]);
    }

    pub fn disconnect(&mut self, at: usize) {
        let Some((node, session)) = self.devices[at].session else { return };
        self.devices[at].disconnected();
        if let Some(node) = self.index(node) {
            self.nodes[node].sessions.remove(&session);
            self.feed(node, [Input::Close(session)]);
        }
    }

    /// Lets a device enter or leave a chatroom.
    pub fn room(&mut self, at: usize) {
        let Some((_, session)) = self.devices[at].session else { return };
        let name: Arc<str> = ["r0", "r1"][self.rng.below(2)].into();
        let Ok(key) = self.devices[at].user.sibling(&name) else { return };
        let room = GroupKey::new(Kind::Chatroom, key);
        let request = if self.devices[at].rooms.remove(&name) {
            Request::LeaveRoom(session, room)
        } else {
            self.devices[at].rooms.insert(name.clone());
            self.devices[at].entered.insert(name);
            Request::EnterRoom { session, room, stays: false, name: None }
        };
        self.request(at, request);
    }

    fn conversation(&mut self, user: &UserKey) -> Conversation {
        if self.rng.chance(400) {
            return Conversation { kind: Kind::Group, target: self.any_group() };
        }
        let others: Vec<_> = self.users.iter().filter(|other| *other != user).collect();
        let other = others[self.rng.below(others.len())];
        Conversation { kind: Kind::Private, target: other.id().into() }
    }

    pub fn compose(&mut self, at: usize) {
        self.next_cid += 1;
        let user = self.devices[at].user.clone();
        let cid = MessageId(MessageId::at(self.now).0 | u128::from(self.next_cid));
        let mut conversation = self.conversation(&user);
        if let Some(room) = self.devices[at].rooms.first().filter(|_| self.next_cid.is_multiple_of(8)) {
            conversation = Conversation { kind: Kind::Chatroom, target: room.clone() };
        }
        self.devices[at].outbox.push(Unsent { cid, conversation, request: None, again: false });
    }

    /// Lets a device send and receive.
    pub fn device(&mut self, at: usize) -> Result<(), Failure> {
        let Some((node, session)) = self.devices[at].session else { return Ok(()) };
        let Some(node) = self.index(node) else { return Ok(()) };
        if let Some(down) = self.nodes[node].sessions.get_mut(&session).and_then(VecDeque::pop_front) {
            let ack = self.devices[at].receive(self.now, down, &mut self.acked)?;
            if let Some(n) = ack {
                self.feed(node, [Input::Ack(session, n)]);
            }
            if self.devices[at].session.is_none() {
                self.nodes[node].sessions.remove(&session);
            }
        }
        let device = &mut self.devices[at];
        let mut sends = Vec::new();
        if device.session.is_some() {
            for unsent in device.outbox.iter_mut().filter(|unsent| unsent.request.is_none()) {
                device.requests += 1;
                unsent.request = Some(device.requests);
                if self.has_calls
                    && let Some(dial) = calls::dial(unsent, &device.name)
                {
                    sends.push((device.requests, dial));
                    continue;
                }

                let has_mention = unsent.cid.0.is_multiple_of(3);
                // A message that is sent again can name another root, as long as few are acknowledged.
                let root =
                    self.acked.get((unsent.cid.0 / 3) as usize % ROOTS).filter(|_| unsent.cid.0 % 3 == 1);
                let out = Outgoing {
                    cid: unsent.cid,
                    kind: unsent.conversation.kind,
                    to: unsent.conversation.target.clone(),
                    class: "RC:TxtMsg".into(),
                    content: if has_mention {
                        amendments::mentioning("bo", 0)
                    } else if let Some(root) = root {
                        reply_to(*root)
                    } else {
                        Content::trusted(format!(r#"{{"content":"{}"}}"#, unsent.cid).into())
                    },
                    flags: Flags(Flags::COUNTED.0 | Flags::STORED.0).with(Flags::MENTIONED, has_mention),
                    push: None,
                    only: only(&unsent.conversation, unsent.cid),
                    marks: Default::default(),
                    check_allowed: true,
                    again: std::mem::replace(&mut unsent.again, true),
                    follows: None,
                };
                sends.push((device.requests, Request::Send(out)));
            }
        }
        let user = device.user.clone();
        for (r, request) in sends {
            if let Request::Send(Outgoing { kind: Kind::Group, to, .. }) = &request {
                self.note_mute(node, (session, r), &user, to);
            }
            self.feed(node, [Input::Request(Caller::Session(session, r), user.clone(), request)]);
        }
        Ok(())
    }

    pub fn request(&mut self, at: usize, request: Request) {
        let Some((node, session)) = self.devices[at].session else { return };
        let Some(node) = self.index(node) else { return };
        self.devices[at].requests += 1;
        let caller = Caller::Session(session, self.devices[at].requests);
        let user = self.devices[at].user.clone();
        self.feed(node, [Input::Request(caller, user, request)]);
    }

    /// Marks a conversation as read.
    pub fn mark(&mut self, at: usize) {
        let user = self.devices[at].user.clone();
        let conversation = self.conversation(&user);
        if let Some(upto) = self.devices[at].cursor.clone().filter(|_| self.devices[at].gaps.is_empty()) {
            self.request(at, Request::Read { conversation, upto, newest: None, removed: false });
        }
    }

    pub fn recall(&mut self, at: usize) {
        let user = self.devices[at].user.clone();
        let own = |id: &&MessageId| {
            let item = self.accepted.get(*id).and_then(|accepted| self.numbers.get(accepted.items.first()?));
            item.and_then(|item| item.message()).is_some_and(|message| message.from == user)
        };
        let own: Vec<_> = self.acked.iter().filter(own).copied().collect();
        let Some(id) = self.rng.pick(&own).copied() else { return };
        let Some(message) = self.accepted.get(&id).and_then(|of| self.numbers.get(of.items.first()?)) else {
            return;
        };
        // The session that recalls a message gets an answer instead of an entry.
        self.devices[at].recalled.insert(message.concerned().recall_key());
        let Some(message) = message.message() else { return };
        let request = Request::Recall {
            kind: message.kind,
            to: message.to.clone(),
            id,
            extra: "".into(),
            marks: RecalledAs((self.now.0 % 4) as u8).into(),
        };
        self.request(at, request);
    }

    pub fn membership(&mut self) {
        let ready: Vec<_> = (0..self.nodes.len()).filter(|node| self.nodes[*node].is_ready()).collect();
        let Some(&node) = self.rng.pick(&ready) else { return };
        let user = self.users[self.rng.below(self.users.len())].clone();
        let group = self.any_group();
        let joined = self.rng.chance(700);
        let request = Request::Member { kind: Kind::Group, group: group.clone(), joined };
        self.feed(node, [Input::Request(Caller::Api(0), user.clone(), request)]);
        if !joined {
            self.note_removal(node, user, group);
        }
    }
}
