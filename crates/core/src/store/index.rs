//! Determines which rows a batch of items adds, changes and removes. All stores use this.

use super::{Batch, Checkpoint, Note, Result, Row, Seq, State, Stored, What};
use crate::{
    fault::Fault,
    hash::{Map, Set, map, set},
    log::{Body, Concerned, Fact, FactKey, FactValue, GroupKey, Item, Membership, ReadMark, RecallKey},
    model::{ConversationId, Flags, Message, MessageId, Timestamp, UserId},
};
use std::{ops::RangeInclusive, sync::Arc};

mod amendments;
mod imported;
mod kinds;

pub use kinds::{is_kept, is_placeholder, is_recent_kind, is_superseded, placeholder};

/// What the index needs to know of earlier batches.
#[expect(clippy::missing_errors_doc, reason = "every method fails if the disk or the database does")]
pub trait Lookup {
    /// The rows of the messages with these ids, and of their duplicates.
    fn rows(&self, conversation: ConversationId, ids: RangeInclusive<MessageId>) -> Result<Vec<Row>>;
    /// The item at this position.
    fn item(&self, seq: Seq) -> Result<Option<Arc<Item>>>;
    /// The fact with this key.
    fn fact(&self, key: &FactKey) -> Result<Option<Fact>>;
    /// The value of this note.
    fn note(&self, note: &Note) -> Result<Option<Seq>>;
    /// Whether this message was recalled.
    fn is_recalled(&self, message: &RecallKey) -> Result<bool>;
}

/// A change of one row.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    /// Writes an item.
    Log(Seq, Arc<Item>),
    /// Deletes an item.
    LogDeleted(Seq),
    /// Writes a row of a conversation's history. All but [`What::Message`] are second rows.
    History(MessageId, Row),
    /// Deletes the row of a message.
    HistoryDeleted(ConversationId, MessageId, Seq),
    /// Deletes a second row.
    SecondRowDeleted(ConversationId, MessageId, Seq),
    /// Writes a row of a user's inbox.
    Inbox(UserId, Row),
    /// Deletes a row of a user's inbox.
    InboxDeleted(UserId, Seq),
    /// Replaces a fact.
    Fact(FactKey, Fact),
    /// Deletes the row of a fact.
    FactDeleted(FactKey),
    /// Records a join or leave.
    Membership(Membership),
    /// Records that a message was recalled.
    Recalled(RecallKey),
    /// Writes a checkpoint.
    Checkpoint(Checkpoint),
    /// Writes or deletes a note.
    Note(Note, Option<Seq>),
}

/// The rows of a batch.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// The end of the log after the batch.
    pub state: State,
    /// The items that are not in the log yet.
    pub items: Vec<Arc<Item>>,
    /// The changes of the tables.
    pub changes: Vec<Change>,
}

/// A message gets a second row if it is older than the newest checkpoint by more than this, in microseconds. To find everything
/// that was stored after a checkpoint, readers therefore start this much before the checkpoint's time.
pub(crate) const LATE_AFTER: u64 = 60_000_000;

/// An item gets a [`Note::delayed`] if it is stored more than this after it was accepted, in microseconds. Items that were accepted within
/// this time share a note.
const DELAYED_AFTER: u64 = 1_000_000;
/// Limits of the items that one such note covers: their number, and their size in bytes.
const DELAYED_ITEMS: u64 = 256;
const DELAYED_BYTES: usize = 1 << 20;
/// Imported messages share a note if they were sent within this time, in microseconds. Otherwise, most would have one of their own.
const IMPORTED_SPAN: u64 = 3_600_000_000;

/// Settings of the index. They are part of the data: a store keeps those with which it was created.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Indexer {
    /// Items between two checkpoints.
    pub checkpoint_every: u64,
    /// A fault that the simulator has to find.
    #[cfg(test)]
    pub fault: Option<Fault>,
}

impl Default for Indexer {
    fn default() -> Self {
        Self {
            checkpoint_every: 4_096,
            #[cfg(test)]
            fault: None,
        }
    }
}

/// Collects the changes for a batch.
struct Planner<'a> {
    tables: &'a dyn Lookup,
    changes: Vec<Change>,
    /// Messages of this batch, by id. `None` unless the batch contains a recall, which needs them.
    messages: Option<Map<MessageId, Vec<Row>>>,
    facts: Map<FactKey, Fact>,
    recalled: Set<RecallKey>,
}

impl Indexer {
    /// Determines what `batch` changes in a log that ends at `state`.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn plan(&self, state: &State, batch: &Batch, tables: &dyn Lookup) -> Result<Plan> {
        let mut state = state.clone();
        let mut planner = Planner::new(tables, batch.items.iter());
        let mut items = Vec::with_capacity(batch.items.len());
        for item in &batch.items {
            if state.vector.covers(item.id) && !self.has(Fault::StoreAgain) {
                continue;
            }
            state.push(item, batch.at);
            let mut recalled = planner.is_recalled(item)?;
            if !recalled && item.is_blank() && !item.is_imported() && !self.has(Fault::IgnoreBlank) {
                planner.await_recall(state.seq, item)?;
                recalled = true;
            }
            let item = if recalled { item.erased() } else { item.clone() };
            planner.item(self, state.seq, &state.checkpoint, &item, recalled)?;
            items.push(item);
            if state.seq - state.checkpoint.seq >= self.checkpoint_every {
                planner.changes.extend(state.add_checkpoint(batch.at));
            }
        }
        note_delayed(&items, state.seq, batch.at, &mut planner.changes);
        state.vector.merge(&batch.skipped);
        state.complete |= batch.complete;
        state.nodes.extend(&batch.nodes);
        Ok(Plan { state, items, changes: planner.changes })
    }

    /// Determines the rows of items that are in the log, but were stored by a version that could not read them. Each comes with the newest
    /// checkpoint before it. Indexing an item twice does no harm.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn plan_again(&self, items: &[(Stored, Checkpoint)], tables: &dyn Lookup) -> Result<Vec<Change>> {
        let mut planner = Planner::new(tables, items.iter().map(|((_, item), _)| item));
        for ((seq, item), checkpoint) in items {
            planner.changes.push(Change::Note(Note::unreadable(*seq), None));
            let recalled = planner.is_recalled(item)?;
            let item = if recalled { item.erased() } else { item.clone() };
            planner.item(self, *seq, checkpoint, &item, recalled)?;
            if !recalled {
                // The last change writes the item.
                planner.changes.pop();
            }
        }
        Ok(planner.changes)
    }

    /// Whether a message gets a second row, because readers of the newest rows would not find its first one.
    fn is_late(&self, message: MessageId, checkpoint: &Checkpoint) -> bool {
        message.time() < checkpoint.at.minus(LATE_AFTER) && !self.has(Fault::ForgetLate)
    }

    /// Whether a test has planted this fault.
    #[cfg(test)]
    fn has(&self, fault: Fault) -> bool {
        self.fault == Some(fault)
    }

    #[cfg(not(test))]
    #[expect(clippy::unused_self, reason = "only tests plant faults")]
    const fn has(&self, _: Fault) -> bool {
        false
    }

    /// The changes that delete an item and its rows. `checkpoint` is the newest one before the item.
    #[must_use]
    pub fn deletion(&self, seq: Seq, item: &Item, checkpoint: &Checkpoint) -> Vec<Change> {
        let about = item.concerned();
        let second = about.message.with_time(checkpoint.at);
        let mut changes = vec![Change::LogDeleted(seq)];
        match &item.body {
            Body::Message(message) if message.is_imported() => changes.extend(imported::deletion(seq, about)),
            Body::Message(_) => {
                changes.push(Change::HistoryDeleted(about.conversation, about.message, seq));
                if self.is_late(about.message, checkpoint) {
                    changes.push(Change::SecondRowDeleted(about.conversation, second, seq));
                }
            }
            Body::Recall(_) => changes.push(Change::SecondRowDeleted(about.conversation, second, seq)),
            Body::Amendment(amendment) => changes.extend(amendments::deletion(seq, amendment, about, second)),
            Body::Read(_) => {}
            Body::Fact(..) | Body::Membership(_) | Body::Event(_) => return changes,
            Body::Unreadable => {
                changes.extend((!is_placeholder(item)).then(|| Change::Note(Note::unreadable(seq), None)));
                return changes;
            }
        }
        changes.extend(
            std::iter::once(about.user).chain(about.other).map(|user| Change::InboxDeleted(user, seq)),
        );
        changes
    }

    /// The same as [`Self::deletion`], but a placeholder remains in the log.
    #[must_use]
    pub fn expiry(&self, seq: Seq, item: &Item, checkpoint: &Checkpoint) -> Vec<Change> {
        let mut changes = self.deletion(seq, item, checkpoint);
        changes.retain(|change| !matches!(change, Change::LogDeleted(_)));
        changes.extend(kinds::placeholder(item.id).map(|placeholder| Change::Log(seq, placeholder)));
        changes
    }
}

/// Adds the notes for delayed items. `items` end at the position `end`, and are stored at the time `now`.
fn note_delayed(items: &[Arc<Item>], end: Seq, now: Timestamp, changes: &mut Vec<Change>) {
    let is_delayed = |item: &Item| {
        now.since(item.at()) > DELAYED_AFTER
            && !item.id.series.facts
            && !matches!(item.body, Body::Unreadable)
    };
    let mut items =
        (end + 1 - items.len() as Seq..).zip(items).filter(|(_, item)| is_delayed(item)).peekable();
    while let Some((first, oldest)) = items.next() {
        let (mut last, mut newest, mut bytes) = (first, oldest.at(), 0);
        let span = if oldest.is_imported() { IMPORTED_SPAN } else { DELAYED_AFTER };
        while let Some((seq, item)) = items.next_if(|(seq, item)| {
            item.is_imported() == oldest.is_imported()
                && item.at().0.abs_diff(oldest.at().0) <= span
                && seq - first < DELAYED_ITEMS
                && bytes < DELAYED_BYTES
        }) {
            (last, newest, bytes) = (seq, newest.max(item.at()), bytes + item.bytes().len());
        }
        changes.push(Change::Note(Note::delayed(newest, first), Some(last)));
    }
}

impl<'a> Planner<'a> {
    fn new<'i>(tables: &'a dyn Lookup, mut items: impl ExactSizeIterator<Item = &'i Arc<Item>>) -> Self {
        Self {
            tables,
            changes: Vec::with_capacity(items.len() * 4),
            messages: items.any(|item| matches!(item.body, Body::Recall(_)) || item.is_blank()).then(map),
            facts: map(),
            recalled: set(),
        }
    }

    /// Whether an item is a message or an amendment that arrives after the recall.
    fn is_recalled(&self, item: &Item) -> Result<bool> {
        item.sought_recall()
            .map_or(Ok(false), |key| Ok(self.recalled.contains(&key) || self.tables.is_recalled(&key)?))
    }

    /// Adds the changes for an item. The last one writes the item itself.
    fn item(
        &mut self,
        indexer: &Indexer,
        seq: Seq,
        checkpoint: &Checkpoint,
        item: &Arc<Item>,
        recalled: bool,
    ) -> Result<()> {
        let about = item.concerned();
        let mut row = Row {
            seq,
            item: item.id,
            conversation: about.conversation,
            message: about.message,
            what: What::Message,
            flags: Flags::default(),
            sender: about.user.short(),
            at: item.at(),
        };
        let second = about.message.with_time(checkpoint.at);
        match &item.body {
            Body::Message(message) if message.is_imported() => self.imported(message, about, row)?,
            Body::Message(message) => {
                row.flags = message.flags.with(Flags::RECALLED, recalled);
                if indexer.is_late(about.message, checkpoint) {
                    let row = Row { what: What::Late, ..row.clone() };
                    self.changes.push(Change::History(second, row));
                }
                if let Some(messages) = &mut self.messages {
                    messages.entry(about.message).or_default().push(row.clone());
                }
                self.changes.push(Change::History(about.message, row.clone()));
                self.message_in_inboxes(message, about, row);
            }
            Body::Recall(recall) => {
                self.recall(about)?;
                self.changes.push(Change::Note(Note::awaited_recall(about.recall_key()), None));
                row.what = What::Recall;
                row.flags = Flags::default().with(Flags::DIRECTED, !recall.only.is_empty());
                self.changes.push(Change::History(second, row.clone()));
                if recall.kind.is_between_two() {
                    self.inbox(Some(about.user), about.other, row);
                }
            }
            Body::Read(mark) => {
                if !mark.conversation.kind.is_between_two() {
                    self.read_upto(mark)?;
                }
                row.what = What::Read;
                self.inbox(Some(about.user), None, row.clone());
                row.what = What::Receipt;
                self.inbox(None, about.other.filter(|other| *other != about.user), row);
            }
            Body::Fact(key, fact) => {
                if self.fact(key)?.is_none_or(|known| known < *fact) || indexer.has(Fault::FactsByArrival) {
                    self.set(key.clone(), fact.clone());
                }
            }
            Body::Membership(change) => {
                self.changes.push(Change::Membership(change.clone()));
            }
            Body::Amendment(amendment) => self.amendment(amendment, about, second, row),
            Body::Event(_) => {}
            Body::Unreadable if is_placeholder(item) => {}
            Body::Unreadable => self.changes.push(Change::Note(Note::unreadable(seq), Some(seq))),
        }
        self.changes.push(Change::Log(seq, item.clone()));
        Ok(())
    }

    /// The fact with this key, from the tables or from this batch.
    fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        match self.facts.get(key) {
            Some(known) => Ok(Some(known.clone())),
            None => self.tables.fact(key),
        }
    }

    fn set(&mut self, key: FactKey, fact: Fact) {
        self.facts.insert(key.clone(), fact.clone());
        self.changes.push(Change::Fact(key, fact));
    }

    /// Records what a member has read of a group.
    fn read_upto(&mut self, mark: &ReadMark) -> Result<()> {
        let Ok(group) = mark.user.sibling(&mark.conversation.target) else { return Ok(()) };
        let key = FactKey::ReadUpto(GroupKey::new(mark.conversation.kind, group), mark.user.id().into());
        let known = self.fact(&key)?;
        let mut fact = Fact { at: mark.at, value: None };
        let mut upto = mark.upto.clone();
        if let Some(Fact { at, value: Some(FactValue::Vector(read)) }) = known {
            fact.at = at.max(fact.at);
            upto.merge(&read);
        }
        fact.value = Some(FactValue::Vector(upto));
        self.set(key, fact);
        Ok(())
    }

    fn message_in_inboxes(&mut self, message: &Message, about: &Concerned, row: Row) {
        let sender = !message.flags.has(Flags::NO_SENDER_COPY) || about.other == Some(about.user);
        if message.kind.is_between_two() {
            self.inbox(sender.then_some(about.user), about.other, row);
        }
    }

    fn inbox(&mut self, user: Option<UserId>, other: Option<UserId>, row: Row) {
        if let Some(other) = other.filter(|other| Some(*other) != user) {
            self.changes.push(Change::Inbox(other, row.clone()));
        }
        if let Some(user) = user {
            self.changes.push(Change::Inbox(user, row));
        }
    }

    /// The rows of a message, from the tables and from this batch.
    fn rows(&self, conversation: ConversationId, id: MessageId) -> Result<Vec<Row>> {
        let mut rows = self.tables.rows(conversation, id..=id)?;
        rows.extend(self.messages.iter().filter_map(|messages| messages.get(&id)).flatten().cloned());
        rows.retain(|row| row.what == What::Message && row.message == id && row.conversation == conversation);
        Ok(rows)
    }

    /// The item of a row, from the tables or from this batch.
    fn stored(&self, seq: Seq) -> Result<Option<Arc<Item>>> {
        let found = self.changes.iter().rev().find_map(|change| match change {
            Change::Log(at, item) if *at == seq => Some(item.clone()),
            _ => None,
        });
        found.map_or_else(|| self.tables.item(seq), |item| Ok(Some(item)))
    }

    /// Records that a message is recalled, and erases what is stored of it.
    fn recall(&mut self, about: &Concerned) -> Result<()> {
        for row in self.rows(about.conversation, about.message)? {
            if row.sender == about.user.short() {
                self.erase(row)?;
            }
        }
        if let Some(old_id) = about.message.old_id() {
            self.recall_imported(about, old_id)?;
        }
        self.erase_amendments(about)?;
        self.note_recall(about.recall_key());
        Ok(())
    }

    /// A blank item has arrived before its recall. It has the same effect, because the recall may be lost.
    fn await_recall(&mut self, seq: Seq, item: &Item) -> Result<()> {
        let Some(key @ (_, _, sender)) = item.erased_by() else { return Ok(()) };
        self.changes.push(Change::Note(Note::awaited_recall(key), Some(seq)));
        self.recall(&Concerned { user: sender, ..*item.concerned() })
    }

    fn note_recall(&mut self, key: RecallKey) {
        self.recalled.insert(key);
        self.changes.push(Change::Recalled(key));
    }

    /// Erases the content of a message. Returns its item, unless that was deleted.
    fn erase(&mut self, row: Row) -> Result<Option<Arc<Item>>> {
        let Some(item) = self.stored(row.seq)? else { return Ok(None) };
        self.changes.push(Change::Log(row.seq, item.erased()));
        let flags = row.flags.with(Flags::RECALLED, true);
        self.changes.push(Change::History(row.message, Row { flags, ..row }));
        Ok(Some(item))
    }
}
