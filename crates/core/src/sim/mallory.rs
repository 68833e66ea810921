//! A user whose clients violate the protocol. This must not affect other users.

use super::world::World;
use crate::{
    log::{Amend, Item, ItemId, Series, Vector},
    model::{Content, Conversation, Flags, INTERRUPTED, Kind, MessageId, NodeId, UserKey},
    replica::{Caller, Input, Open, Outgoing, Request, SessionId},
    rights::{Policy, Rights},
};
use std::sync::Arc;

/// Sessions that Mallory uses. Honest users have smaller numbers.
const SESSIONS: u64 = 1 << 40;
/// The one among them that has no device, as for a single request. Mallory opens sessions again under their
/// numbers, and a session cannot lose its device, so this number never has one.
const WITHOUT_DEVICE: SessionId = SessionId(SESSIONS + 3);

impl World {
    pub fn mallory(&mut self) {
        let Ok(user) = UserKey::new("app", "mallory") else { return };
        let node = self.rng.below(self.nodes.len());
        let session = SessionId(SESSIONS + self.rng.below(4) as u64);
        let victim: Arc<str> = self.users[self.rng.below(self.users.len())].id().into();
        let r = self.rng.next();
        let caller = Caller::Session(session, r);
        let request = |request| Input::Request(caller, user.clone(), request);
        let input = match self.rng.below(12) {
            0..3 => Input::Open(Open {
                groups: Default::default(),
                rights: Arc::new(Rights::new(
                    if r.is_multiple_of(3) { Policy::public() } else { Policy::default() },
                    None,
                )),
                session,
                user: user.clone(),
                device: {
                    let device = ["a", "b"][self.rng.below(2)];
                    if session == WITHOUT_DEVICE { Open::NO_DEVICE } else { device }.into()
                },
                token_issued: self.now,
                cursor: self.rng.chance(800).then(|| self.invented()),
                window: self.rng.below(3) as u32,
                amendments: true,
            }),
            3 => Input::Close(session),
            4 => Input::Ack(session, self.rng.next()),
            5 => {
                let conversation = Conversation { kind: Kind::Private, target: victim };
                let newest = Some(self.known_id());
                request(Request::Read { conversation, upto: self.invented(), newest, removed: true })
            }
            6 => {
                let id = self.known_id();
                request(Request::Recall {
                    kind: Kind::Private,
                    to: victim,
                    id,
                    extra: "".into(),
                    marks: Default::default(),
                })
            }
            7 if r.is_multiple_of(2) => request(Request::Watch(self.users.clone())),
            7 => {
                // The largest value that JSON can make of a key, for the newest of Mallory's messages.
                let own = |item: &&Arc<Item>| item.message().is_some_and(|message| message.from == user);
                let Some(item) = self.numbers.values().filter(own).max_by_key(|item| item.id) else { return };
                let Some(conversation) = item.message().map(|message| message.conversation(&user)) else {
                    return;
                };
                let change = Amend::Expansion(vec![("key".into(), Some("\u{1}".repeat(4_096).into()))]);
                request(Request::Amend { conversation, id: item.concerned().message, change })
            }
            _ => {
                let kind = [Kind::Private, Kind::Group, Kind::Chatroom][self.rng.below(3)];
                // The same ids get other texts. Some are marked like interrupted streams, as earlier versions
                // have stored them.
                let size = if r.is_multiple_of(31) { 20_000 } else { 1 };
                let start = if r.is_multiple_of(5) { INTERRUPTED } else { "{" };
                let content = format!(r#"{start}"r":{r},"text":"{}"}}"#, "x".repeat(size));
                let directed = kind == Kind::Group && self.rng.chance(100);
                request(Request::Send(Outgoing {
                    cid: if self.rng.chance(500) { self.known_id() } else { MessageId::at(self.now) },
                    kind,
                    to: if self.rng.chance(300) { "g0".into() } else { victim },
                    class: "x".into(),
                    content: Content::trusted(content.into()),
                    flags: if self.rng.chance(800) {
                        Flags::COUNTED.with(Flags::STORED, true)
                    } else {
                        Flags::STATUS
                    },
                    push: None,
                    only: if directed { ["ann".into()].into() } else { Arc::default() },
                    marks: Default::default(),
                    check_allowed: true,
                    again: self.rng.chance(500),
                    follows: None,
                }))
            }
        };
        self.feed(node, [input]);
    }

    /// Sends a request through all of Mallory's sessions.
    pub fn mallory_requests(&mut self, request: &Request) {
        let Ok(user) = UserKey::new("app", "mallory") else { return };
        for node in 0..self.nodes.len() {
            let input = |n| {
                Input::Request(Caller::Session(SessionId(SESSIONS + n), 0), user.clone(), request.clone())
            };
            self.feed(node, (0..4).map(input));
        }
    }

    /// The id of somebody's message.
    fn known_id(&mut self) -> MessageId {
        self.rng.pick(&self.acked).copied().unwrap_or_default()
    }

    /// A vector with real and invented nodes, and any numbers.
    fn invented(&mut self) -> Vector {
        let mut vector = Vector::new();
        for _ in 0..self.rng.below(4) {
            let real = self.nodes[self.rng.below(self.nodes.len())].store_vector();
            let known: Vec<ItemId> = real.items().collect();
            let series = match self.rng.pick(&known) {
                Some(item) if self.rng.chance(700) => item.series,
                _ => Series {
                    node: NodeId(self.rng.below(6) as u32),
                    epoch: self.rng.next() as u32,
                    facts: self.rng.chance(500),
                },
            };
            let number = self.rng.next() >> self.rng.below(64);
            vector.add(ItemId { series, number });
        }
        vector
    }
}
