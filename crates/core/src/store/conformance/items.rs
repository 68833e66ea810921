//! Items for the tests.

use crate::{
    log::{Body, Fact, FactKey, FactValue, Item, ItemId, Membership, ReadMark, Recall, Series, Vector},
    model::{Content, Conversation, Flags, Kind, Message, MessageId, NodeId, Timestamp, UserKey},
};
use std::sync::Arc;

/// A user of the app `app`.
///
/// # Panics
/// If `id` is not an id.
#[must_use]
pub fn user(id: &str) -> UserKey {
    UserKey::new("app", id).unwrap()
}

/// The cid of a message that was sent at this time, in milliseconds, with this text.
#[must_use]
pub fn cid(ms: u64, text: &str) -> MessageId {
    let hash = text.bytes().fold(7, |hash: u64, byte| hash.wrapping_mul(31).wrapping_add(u64::from(byte)));
    MessageId(u128::from(ms) << 80 | u128::from(hash))
}

/// A node that writes items with consecutive numbers. All times are in milliseconds.
#[derive(Clone, Debug)]
pub struct Author {
    node: NodeId,
    epoch: u32,
    last: [u64; 2],
}

impl Author {
    /// The node with this id.
    #[must_use]
    pub const fn new(node: u32) -> Self {
        Self { node: NodeId(node), epoch: 1, last: [0; 2] }
    }

    /// The same node in another epoch.
    #[must_use]
    pub const fn in_epoch(self, epoch: u32) -> Self {
        Self { epoch, ..self }
    }

    /// The node begins a new epoch.
    pub const fn begin_epoch(&mut self) {
        (self.epoch, self.last) = (self.epoch + 1, [0; 2]);
    }

    /// The next item.
    ///
    /// # Panics
    /// If it is too large.
    pub fn item(&mut self, body: Body) -> Arc<Item> {
        let facts = body.is_fact();
        let last = &mut self.last[usize::from(facts)];
        *last += 1;
        let id = ItemId { series: Series { node: self.node, epoch: self.epoch, facts }, number: *last };
        Item::new(id, body).unwrap()
    }

    /// A message that is counted and stored.
    pub fn message(&mut self, from: &str, kind: Kind, to: &str, ms: u64, text: &str) -> Arc<Item> {
        self.flagged(from, kind, to, ms, text, Flags::COUNTED.with(Flags::STORED, true))
    }

    /// A message with other flags. Two calls with the same arguments result in duplicates.
    ///
    /// # Panics
    /// If the text is too long.
    pub fn flagged(
        &mut self,
        from: &str,
        kind: Kind,
        to: &str,
        ms: u64,
        text: &str,
        flags: Flags,
    ) -> Arc<Item> {
        let message = Message {
            cid: cid(ms, text),
            kind,
            from: user(from),
            to: to.into(),
            at: Timestamp::from_millis(ms),
            class: "RC:TxtMsg".into(),
            content: Content::from_text(text, 10_000).unwrap(),
            flags,
            push: None,
            only: Arc::default(),
            marks: Default::default(),
        };
        self.item(Body::Message(message))
    }

    /// The sender recalls a message.
    ///
    /// # Panics
    /// If `item` is not a message.
    pub fn recall(&mut self, item: &Item, ms: u64) -> Arc<Item> {
        let message = item.message().expect("only messages are recalled");
        self.item(Body::Recall(Recall {
            from: message.from.clone(),
            kind: message.kind,
            to: message.to.clone(),
            id: item.concerned().message,
            extra: "".into(),
            only: message.only.clone(),
            at: Timestamp::from_millis(ms),
            marks: Default::default(),
        }))
    }

    /// A user has read a conversation.
    pub fn read(&mut self, reader: &str, kind: Kind, target: &str, ms: u64) -> Arc<Item> {
        self.item(Body::Read(ReadMark {
            user: user(reader),
            conversation: Conversation { kind, target: target.into() },
            upto: Vector::new(),
            newest: Some(cid(ms, "newest")),
            removed: false,
            at: Timestamp::from_millis(ms),
        }))
    }

    /// A fact.
    pub fn fact(&mut self, key: FactKey, ms: u64, value: Option<FactValue>) -> Arc<Item> {
        self.item(Body::Fact(key, Fact { at: Timestamp::from_millis(ms), value }))
    }

    /// A user joins or leaves a group.
    pub fn membership(&mut self, name: &str, group: &str, ms: u64, joined: bool) -> Arc<Item> {
        let at = Timestamp::from_millis(ms);
        self.item(Body::Membership(Membership {
            kind: Kind::Group,
            user: user(name),
            group: group.into(),
            at,
            joined,
        }))
    }
}
