//! Sorts the content of old stores on disk, and turns it into a log.
//!
//! Messages are numbered in the order of their times. A read mark follows the last message that it covers, so
//! its version vector, which says what was read, is that of the whole log up to that point.
//!
//! Facts come last in the log.

use fjall::{Database, Keyspace, KeyspaceCreateOptions};
use hongyan_core::{
    encoding::with_prefix,
    log::{Body, Fact, FactKey, Item, ItemId, ReadMark, Series, Vector},
    model::{Conversation, ConversationId, Flags, Kind, Message, MessageId, NodeId, Timestamp, UserKey},
    store::{Batch, Store},
};
use serde::{Deserialize, Serialize};
use std::{collections::HashMap, path::Path, time::Duration};

/// Items that are appended at a time, and their maximum size in bytes.
const BATCH_ITEMS: usize = 1_000;
const BATCH_BYTES: usize = 8 << 20;

/// A key of [`Timeline::order`] has a time and then a tag. Messages sort before the marks of the same time.
const TIME_BYTES: usize = 8;
const MESSAGE_TAG: u8 = 0;
const MARK_TAG: u8 = 1;

/// What a read mark says.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Mark {
    /// The user has read the messages.
    Read,
    /// The user has also removed the conversation from the list.
    Removed,
    /// The other user knows that they were read.
    Receipt,
}

/// What was imported.
pub(super) struct Counts {
    pub messages: u64,
    pub users: u64,
}

/// Messages, read marks and facts of any number of old stores, without duplicates.
pub(super) struct Timeline {
    /// Old id → message. Several nodes can have the same message.
    messages: Keyspace,
    /// The keys are a time, a tag, and the old id of a message or a whole mark. The values are empty.
    order: Keyspace,
    /// Key → fact.
    facts: Keyspace,
    _database: Database,
}

impl Timeline {
    pub fn create(path: &Path) -> anyhow::Result<Self> {
        let database = Database::builder(path).manual_journal_persist(true).open()?;
        let keyspace = |name| database.keyspace(name, KeyspaceCreateOptions::default);
        let messages = keyspace("messages")?;
        let order = keyspace("order")?;
        let facts = keyspace("facts")?;
        Ok(Self { messages, order, facts, _database: database })
    }

    /// Adds a message whose `cid` is its old id. Of several copies, a recalled one wins.
    pub fn add_message(&self, message: Message) -> anyhow::Result<()> {
        let id = message.cid.0.to_be_bytes();
        if !self.messages.contains_key(id)? {
            self.order.insert([&message.at.0.to_be_bytes()[..], &[MESSAGE_TAG], &id].concat(), "")?;
        } else if !message.flags.has(Flags::RECALLED) {
            return Ok(());
        }
        Ok(self.messages.insert(&id[..], postcard::to_vec(&message)?)?)
    }

    /// Adds a mark that covers the messages up to the time `upto`.
    pub fn add_mark(
        &self,
        user: &UserKey,
        conversation: &Conversation,
        upto: Timestamp,
        mark: Mark,
    ) -> anyhow::Result<()> {
        if upto > Timestamp::ZERO {
            let key = [&upto.0.to_be_bytes()[..], &[MARK_TAG]].concat();
            self.order.insert(with_prefix(key, &(user, conversation, mark))?, "")?;
        }
        Ok(())
    }

    /// Adds a fact, unless there is a later one.
    pub fn add_fact(&self, key: FactKey, fact: Fact) -> anyhow::Result<()> {
        let key = postcard::to_vec(&key)?;
        let known = self.facts.get(&key)?.map(|row| postcard::from_bytes::<Fact>(&row)).transpose()?;
        if known.is_none_or(|known| known < fact) {
            self.facts.insert(key, postcard::to_vec(&fact)?)?;
        }
        Ok(())
    }

    /// Appends everything to an empty store, as the first epoch of `node`.
    pub fn append_to(&self, store: &dyn Store, node: NodeId, now: Timestamp) -> anyhow::Result<Counts> {
        let mut log = Log { store, node, end: Vector::new(), batch: Batch::default(), bytes: 0 };

        let messages = self.append_messages_and_marks(&mut log, now)?;
        log.flush()?;
        // Retention takes the age of messages from checkpoints. Without this one, the last messages would
        // seem to be as new as the import.
        store.write_checkpoint(log.batch.at)?;

        let users = self.append_facts(&mut log, now)?;
        log.batch.at = now;
        log.batch.complete = true;
        log.flush()?;
        Ok(Counts { messages, users })
    }

    /// Appends the messages and the read marks in the order of their times. Returns the number of messages.
    fn append_messages_and_marks(&self, log: &mut Log<'_>, now: Timestamp) -> anyhow::Result<u64> {
        let mut messages = 0;
        let mut newest: HashMap<ConversationId, Newest> = HashMap::new();
        for row in self.order.iter() {
            let key = row.key()?;
            let at = Timestamp(u64::from_be_bytes(key[..TIME_BYTES].try_into()?));
            let tag = key[TIME_BYTES];
            let payload = &key[TIME_BYTES + 1..];

            let body = if tag == MESSAGE_TAG {
                let mut message = self.message(payload)?;
                message.at = at;
                newest.entry(message.conversation_id()).or_default().assign_id(&mut message);
                messages += 1;
                Body::Message(message)
            } else {
                let (user, conversation, mark): (UserKey, Conversation, Mark) =
                    postcard::from_bytes(payload)?;
                // Without messages, there is nothing to cover.
                let Some(covered) = newest.get(&conversation.id(&user)) else { continue };
                let has_receipt = mark == Mark::Receipt && conversation.kind == Kind::Private;
                let receipt = if has_receipt { covered.sent(&conversation.target, user.id()) } else { None };
                let removed = mark == Mark::Removed;
                Body::Read(ReadMark {
                    user,
                    conversation,
                    upto: log.end.clone(),
                    newest: receipt,
                    removed,
                    at,
                })
            };
            log.push(body, at.min(now))?;
        }
        Ok(messages)
    }

    fn message(&self, old_id: &[u8]) -> anyhow::Result<Message> {
        let row = self.messages.get(old_id)?.ok_or_else(|| anyhow::anyhow!("a message is missing"))?;
        Ok(postcard::from_bytes(&row)?)
    }

    /// Appends the facts. Returns the number of registered users.
    fn append_facts(&self, log: &mut Log<'_>, now: Timestamp) -> anyhow::Result<u64> {
        let mut users = 0;
        for row in self.facts.iter() {
            let (encoded_key, value) = row.into_inner()?;
            let key: FactKey = postcard::from_bytes(&encoded_key)?;
            if matches!(key, FactKey::Registered(_)) {
                users += 1;
            }
            log.push(Body::Fact(key, postcard::from_bytes(&value)?), now)?;
        }
        Ok(users)
    }
}

/// The newest messages of a conversation.
#[derive(Default)]
struct Newest {
    id: MessageId,
    /// The newest message in each [`direction`].
    sent_by: [Option<MessageId>; 2],
}

/// Numbers the two directions of a private conversation.
fn direction(from: &str, to: &str) -> usize {
    usize::from(from < to)
}

impl Newest {
    /// The newest message that `from` has sent to `to`.
    fn sent(&self, from: &str, to: &str) -> Option<MessageId> {
        self.sent_by[direction(from, to)]
    }

    /// Sets the time in the client id (`cid`) of the next message, so that the message sorts last in its
    /// conversation. Ids of the same millisecond have a random order. If the id would not sort last, it gets
    /// the next millisecond.
    fn assign_id(&mut self, message: &mut Message) {
        message.cid = message.cid.with_time(message.at.max(self.id.time()));
        if MessageId::of(&message.from, message.cid) <= self.id {
            message.cid = message.cid.with_time(self.id.time().plus(Duration::from_millis(1)));
        }
        self.id = MessageId::of(&message.from, message.cid);
        self.sent_by[direction(message.from.id(), &message.to)] = Some(self.id);
    }
}

/// Numbers items and appends them in batches.
struct Log<'a> {
    store: &'a dyn Store,
    node: NodeId,
    /// The version vector of the items so far: the highest number of the facts, and that of the other items.
    end: Vector,
    batch: Batch,
    bytes: usize,
}

impl Log<'_> {
    fn push(&mut self, body: Body, at: Timestamp) -> anyhow::Result<()> {
        let series = Series { node: self.node, epoch: 1, facts: body.is_fact() };
        let id = ItemId { series, number: self.end.get(series) + 1 };
        let item = Item::new(id, body)?;

        self.end.add(id);
        self.bytes += item.bytes().len();
        self.batch.items.push(item);
        self.batch.at = self.batch.at.max(at);

        if self.batch.items.len() >= BATCH_ITEMS || self.bytes >= BATCH_BYTES {
            self.flush()?;
        }
        Ok(())
    }

    fn flush(&mut self) -> anyhow::Result<()> {
        // An append can take several calls with the same batch.
        while !self.store.append(&self.batch)?.done {}
        self.batch.items.clear();
        self.bytes = 0;
        Ok(())
    }
}
