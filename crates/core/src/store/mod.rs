//! The storage interface.
//!
//! A store keeps the log and its indexes. [`Store::append`] writes a batch of items together with all their
//! index rows, or nothing. [`index`] determines these rows for all stores.
//!
//! | table | key → value |
//! | --- | --- |
//! | log | seq → item |
//! | history | conversation, message id, seq → [`Row`] |
//! | second rows | conversation, sort id, seq → [`Row`] of a late message or a recall |
//! | inbox | user, seq → [`Row`] |
//! | facts | key → fact |
//! | members | group, user, time and user, group, time → joined or left |
//! | recalls | message id |
//! | checkpoints | seq → version vector and time |
//! | summaries | user, conversation → [`Summary`] |
//! | lists | each user's current and former groups, and users by name |
//! | notes | [`Note`] → seq |
//!
//! Most reads have a `limit`. Those with an argument `upto` ignore later items: a node must not act on items
//! that it has not processed yet.
//!
//! # Terms
//!
//! * The position of an item in this log is its `seq`.
//! * The items of each series are appended in the order of their numbers. So a version vector tells which
//!   items a log has.
//! * A *row* describes an item, so that most reads need not load it.
//! * The history is sorted by message id, and thus by the sender's time. A recall, an amendment that a whole
//!   group sees (such as an edit) or a *late* message is stored long after that time. It gets a *second row*,
//!   which is sorted by the time of storage.
//! * A user's *inbox* lists the user's private and system messages, recalls, read marks and receipts, and the
//!   other amendments. The same table has the user's *authored list*: what else the user has written.
//! * A *shared store* is a database to which several nodes append.
//! * A *checkpoint* is the time and the version vector at some position of the log. Only some positions have
//!   one.
//! * A *summary* is a conversation in a user's list, with its newest message and what the user has read.
//! * A *note* is the store's own bookkeeping, such as work for later. It is not replicated.

mod amended;
mod cleanup;
pub mod conformance;
mod copy;
mod erasing;
mod error;
mod forwarding;
pub mod index;
mod intercepted;
mod lists;
mod memory;
mod notes;
mod of_user;
mod order;
mod prefetched;
mod rows;
mod skipping;

pub use amended::trim_with_amendments;
pub use cleanup::{compact, expire, expired_before, forget_removals, is_forgettable};
pub use copy::copy;
pub use erasing::{Erasing, Pass, Swept, UserErasure};
pub use error::{Result, StoreError};
pub use index::{Change, Indexer, Lookup, Plan, replies::index_replies};
pub use intercepted::Intercepted;
pub use lists::{GroupOf, MAX_SEARCH_NAME, Memberships, search_name};
pub use memory::MemoryStore;
pub use notes::Note;
pub use of_user::{UserPage, has_complete_lists, items_of};
pub use order::ScanOrder;
pub(crate) use prefetched::Prefetched;
pub use rows::{HistoryRow, Newest, Row, Summary, SummaryChange, What};
pub use skipping::SkippingDamage;

use crate::{
    log::{Changes, Fact, FactKey, Item, RecallKey, Vector},
    model::{Clock, Conversation, ConversationId, MessageId, NodeId, Timestamp, UserId, UserKey},
};
use bytes::Bytes;
use forwarding::{common_methods, forward};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, ops::RangeInclusive, sync::Arc};

/// The position of an item in the log of one node. Other nodes have other positions for the same item.
pub type Seq = u64;

/// Items to be stored together.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Batch {
    /// When the batch is written.
    pub at: Timestamp,
    /// The clock of the writing node follows timestamps up to this time, even if they are in the future. See
    /// [`State::latest`].
    pub horizon: Timestamp,
    /// The items, in order.
    pub items: Vec<Arc<Item>>,
    /// Covers items that a peer has deleted. They count as stored from now on.
    pub skipped: Vector,
    /// Whether this node is *complete*: it has caught up with a node that had all data, and may serve users.
    pub complete: bool,
    /// The nodes with which this one has been linked.
    pub nodes: BTreeSet<NodeId>,
}

impl Batch {
    /// Adds the items of a later batch. Takes its time too, so that these items do not expire early.
    pub fn extend(&mut self, more: Self) {
        self.items.extend(more.items);
        self.at = self.at.max(more.at);
        self.horizon = self.horizon.max(more.horizon);
    }
}

/// The result of [`Store::append`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Appended {
    /// Items that were added to the log since the last call, in the order of the log.
    pub items: Vec<Arc<Item>>,
    /// How many of them were in the shared store before this call. They come first.
    pub others: usize,
    /// The end of the log after these items.
    pub state: State,
    /// Whether the append is finished. If `false`, items remain to be read or written: call it again with the
    /// same batch.
    pub done: bool,
    /// A copy of what this call has written to a shared store. Other nodes pass it to [`Store::cache`].
    pub commit: Option<Bytes>,
}

/// The end of the log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct State {
    /// Position of the last item.
    pub seq: Seq,
    /// Covers exactly the items that are or were in the log.
    pub vector: Vector,
    /// The latest timestamp of all items, except for those that were too far in the future when they were
    /// written. A node's clock continues here after a start.
    pub latest: Timestamp,
    /// See [`Batch::complete`].
    pub complete: bool,
    /// Items up to here have been deleted, except for facts that are still valid.
    pub trimmed: Seq,
    /// The newest checkpoint.
    pub checkpoint: Checkpoint,
    /// See [`Batch::nodes`].
    pub nodes: BTreeSet<NodeId>,
}

impl State {
    /// Whether the store had all data at some time. A store that has data and was never linked belongs to a
    /// single node, and counts as complete.
    #[must_use]
    pub fn was_complete(&self) -> bool {
        self.complete || self.nodes.is_empty() && !self.vector.is_empty()
    }

    /// Whether the log contains everything in a batch.
    #[must_use]
    pub fn contains(&self, batch: &Batch) -> bool {
        batch.items.iter().all(|item| self.vector.covers(item.id))
            && self.vector.includes(&batch.skipped)
            && (self.complete || !batch.complete)
    }

    /// Extends the log by one item, while `batch` is written.
    pub fn push(&mut self, item: &Item, batch: &Batch) {
        self.seq += 1;
        self.vector.add(item.id);
        // A timestamp from a clock that is far ahead must not move this node's clock after its next start.
        if item.at() <= batch.horizon.max(batch.at.plus(Clock::MAX_SKEW)) {
            self.latest = self.latest.max(item.at());
        }
    }

    /// Puts a checkpoint at the end of the log, unless there is one. Returns the change that writes it.
    pub fn add_checkpoint(&mut self, now: Timestamp) -> Option<Change> {
        if self.seq <= self.checkpoint.seq {
            return None;
        }
        // Other nodes may have appended newer items to a shared store.
        let at = self.checkpoint.at.max(now).max(self.latest);
        self.checkpoint = Checkpoint { seq: self.seq, vector: self.vector.clone(), at };
        Some(Change::Checkpoint(self.checkpoint.clone()))
    }
}

/// What the log contained at some point.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checkpoint {
    /// Position of its last item.
    pub seq: Seq,
    /// Covers its items.
    pub vector: Vector,
    /// The time. Never decreases from one checkpoint to the next.
    pub at: Timestamp,
}

/// How much space a store has left.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Space {
    /// Enough for messages.
    #[default]
    Free,
    /// Only its reserve. Appends succeed, and the state machine decides which items may use it.
    Reserve,
    /// Appends fail.
    Exhausted,
    /// The disk has not responded to a probe for several seconds, so an append would hang.
    Unresponsive,
}

/// An item and its position.
pub type Stored = (Seq, Arc<Item>);

/// A store. Its methods block until the disk has answered.
#[expect(clippy::missing_errors_doc, reason = "every method fails if the disk or the database does")]
pub trait Store: Send + Sync {
    /// The end of the log, as the last call of [`append`](Self::append) has returned it.
    fn state(&self) -> Result<State>;

    /// The space that was left when it was last measured. Does not block.
    fn space(&self) -> Space {
        Space::Free
    }

    /// Acquires the write lock of a shared store. The next [`append`](Self::append) releases it.
    ///
    /// This call is optional. It lets the caller add items to the batch while it waits for the lock.
    fn begin(&self) -> Result<()> {
        Ok(())
    }

    /// Appends the items that are not in the log yet, with their index rows. Returns after everything is on
    /// disk.
    ///
    /// If other nodes use the same store, also returns the items that they have appended. The batch can be
    /// empty. Each node makes one call at a time.
    fn append(&self, batch: &Batch) -> Result<Appended>;

    /// Caches the [`Appended::commit`] of another node, which saves a read of the shared store. Does not
    /// block. Invalid data is ignored.
    ///
    /// If the next [`append`](Self::append) has nothing to write, it may return only the cached items, even
    /// if the log has newer ones.
    fn cache(&self, _commit: Bytes) {}

    /// Items after `after` up to `upto`, oldest first, without deleted ones, but with
    /// [placeholders](index::is_placeholder), which keep the ids of expired items. Ends after `limit` items,
    /// or after the item that makes the total size exceed `bytes`.
    fn log(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>>;

    /// Like [`Self::log`], but only facts are returned and counted. By default, this reads the other items of
    /// the range, too.
    fn log_of_facts(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>> {
        log_where(self, after, upto, limit, bytes, |item| item.id.series.facts)
    }

    /// Like [`Self::log`], but skips items whose [encoding](Item::bytes) does not contain `part`. Skipped
    /// items do not count towards the limits, and need not be decoded.
    fn log_containing(
        &self,
        part: &[u8],
        after: Seq,
        upto: Seq,
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Stored>> {
        let finder = memchr::memmem::Finder::new(part);
        log_where(self, after, upto, limit, bytes, |item| finder.find(item.bytes()).is_some())
    }

    /// The items at these positions, unless they were deleted.
    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>>;

    /// The newest checkpoint at or before `seq`. If there is none, the default one, which describes the empty
    /// log.
    fn checkpoint(&self, seq: Seq) -> Result<Checkpoint>;

    /// Rows of a user's inbox after `after` up to `upto`, oldest first.
    fn inbox(&self, user: UserId, after: Seq, upto: Seq, limit: usize) -> Result<Vec<Row>>;

    /// The rows of [`messages`](Self::messages) and [`second_rows`](Self::second_rows) together.
    fn history(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        let mut rows = self.messages(conversation, ids.clone(), order, upto, limit)?;
        rows.extend(self.second_rows(conversation, ids, order, upto, limit)?);
        rows.sort_by_key(|(id, row)| (*id, row.seq));
        if order == ScanOrder::Descending {
            rows.reverse();
        }
        rows.truncate(limit);
        Ok(rows)
    }

    /// Rows of a conversation's messages with ids in `ids` and positions up to `upto`, sorted by their ids.
    fn messages(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>>;

    /// Like [`Self::messages`], but for a conversation's second rows: [`What::Late`], [`What::Recall`] and
    /// [`What::Amendment`].
    fn second_rows(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>>;

    /// For each conversation, the last `limit` rows of [`messages`](Self::messages), newest first.
    fn last_pages(
        &self,
        conversations: &[ConversationId],
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<Vec<HistoryRow>>> {
        let page = |id: &ConversationId| {
            self.messages(*id, MessageId(0)..=MessageId::MAX, ScanOrder::Descending, upto, limit)
        };
        conversations.iter().map(page).collect()
    }

    /// For each conversation, the last row of [`messages`](Self::messages).
    fn last_messages(&self, conversations: &[ConversationId], upto: Seq) -> Result<Vec<Option<HistoryRow>>> {
        Ok(self.last_pages(conversations, upto, 1)?.iter_mut().map(Vec::pop).collect())
    }

    /// For each conversation, the last row of [`second_rows`](Self::second_rows).
    fn last_second_rows(
        &self,
        conversations: &[ConversationId],
        upto: Seq,
    ) -> Result<Vec<Option<HistoryRow>>> {
        let last = |id: &ConversationId| {
            self.second_rows(*id, MessageId(0)..=MessageId::MAX, ScanOrder::Descending, upto, 1)
        };
        conversations.iter().map(|id| Ok(last(id)?.pop())).collect()
    }

    /// The fact with this key.
    fn fact(&self, key: &FactKey) -> Result<Option<Fact>>;

    /// The facts with these keys.
    fn facts_of(&self, keys: &[FactKey]) -> Result<Vec<Option<Fact>>> {
        keys.iter().map(|key| self.fact(key)).collect()
    }

    /// When a user was last erased.
    fn erasure(&self, user: UserId) -> Result<Option<Timestamp>> {
        Ok(self.fact(&FactKey::erasure(user))?.map(|fact| fact.at))
    }

    /// Users of an app whose [`search_name`] begins with `prefix`. Returns pairs of this name and the user's
    /// id, in order, after the pair `after`.
    fn names(
        &self,
        app: &str,
        prefix: &str,
        after: Option<(&str, &str)>,
        limit: usize,
    ) -> Result<Vec<(Arc<str>, Arc<str>)>>;

    /// Facts with keys greater than `after`, in order. To list the facts of a user or app, stop at the first
    /// key of another.
    ///
    /// A later version may have written to a shared store. Keys that this one does not know are skipped, and
    /// unknown values count as removed.
    fn facts(&self, after: &FactKey, limit: usize) -> Result<Vec<(FactKey, Fact)>>;

    /// The first `limit` of the user's [current](Self::current_groups) and [former](Self::former_groups)
    /// groups, by kind and id. Reads all former ones.
    fn groups(&self, user: &UserKey, limit: usize) -> Result<Vec<GroupOf>> {
        let mut groups = self.current_groups(user, None, limit)?;
        groups.extend(self.former_groups(user, None, usize::MAX)?);
        groups.sort_by(|a, b| (a.kind, &a.group).cmp(&(b.kind, &b.group)));
        groups.truncate(limit);
        Ok(groups)
    }

    /// The groups of which the user is a member, ordered by kind and id, after the group `after`.
    fn current_groups(
        &self,
        user: &UserKey,
        after: Option<&Conversation>,
        limit: usize,
    ) -> Result<Vec<GroupOf>>;

    /// The user of each of these `memberships` in the app of `after`, in order, after that user. A user with
    /// several groups is repeated.
    fn joined_users(&self, after: &UserKey, memberships: Memberships, limit: usize) -> Result<Vec<UserKey>>;

    /// The groups that the user has left, ordered by time of leaving, kind and id, in reverse. `after` is the
    /// last one of the previous page.
    fn former_groups(&self, user: &UserKey, after: Option<&GroupOf>, limit: usize) -> Result<Vec<GroupOf>>;

    /// Users who are or were members of a group, in order of their ids, after the user with the id `after`.
    fn members(&self, group: ConversationId, after: &str, limit: usize) -> Result<Vec<(Arc<str>, Changes)>>;

    /// When a user was a member of a group.
    fn member(&self, group: ConversationId, user: &str) -> Result<Changes>;

    /// Whether a message was recalled. That is known also after the message and its recall have expired.
    fn has_recall(&self, message: &RecallKey) -> Result<bool>;

    /// All summaries of the user, and the position of the log up to which they are complete.
    fn summaries(&self, user: UserId) -> Result<(Seq, Vec<Summary>)> {
        let (complete, all) = self.summaries_after(user, None, usize::MAX)?;
        Ok((complete, all.into_iter().map(|(_, summary)| summary).collect()))
    }

    /// The user's summaries after the conversation `after`, in the order of the ids, and the position up to
    /// which they are complete.
    fn summaries_after(
        &self,
        user: UserId,
        after: Option<ConversationId>,
        limit: usize,
    ) -> Result<(Seq, Vec<(ConversationId, Summary)>)>;

    /// The user's summaries of these conversations, and the position up to which they are complete.
    fn summaries_of(&self, user: UserId, ids: &[ConversationId]) -> Result<(Seq, Vec<Option<Summary>>)>;

    /// Writes some of the user's summaries and deletes others. They are then complete up to `upto`. Does
    /// nothing if they are no longer complete up to exactly `from`, because somebody else has updated them.
    fn summarize(&self, user: UserId, from: Seq, upto: Seq, changed: &[SummaryChange]) -> Result<()>;

    /// Writes a checkpoint at the end of the log, unless there is one. `now` is the time.
    fn write_checkpoint(&self, now: Timestamp) -> Result<()>;

    /// Deletes items up to the last checkpoint that is older than `before`, except those that are
    /// [kept](index::is_kept), beginning with the oldest. Stops after `limit` items. Returns whether there
    /// may be more. A call that deletes nothing can still free the space of items that are trimmed.
    fn trim(&self, before: Timestamp, limit: usize) -> Result<bool>;

    /// The first `limit` notes in a range, in order.
    fn notes(&self, range: RangeInclusive<Note>, limit: usize) -> Result<Vec<(Note, Seq)>>;

    /// The values of these notes.
    fn notes_of(&self, notes: &[Note]) -> Result<Vec<Option<Seq>>>;

    /// Whether background work is piling up. Bulk writes should wait, or all appends will have to.
    fn is_behind(&self) -> bool {
        false
    }

    /// Whether a read has found damage since the store was opened.
    fn has_met_damage(&self) -> bool {
        false
    }

    /// Writes the changes that [`expire`] or [`compact`] has determined: all or none.
    fn clean(&self, changes: &[Change]) -> Result<()>;
}

/// Like [`Store::log`], but only the items that `is_wanted` accepts are returned and counted.
fn log_where(
    store: &(impl Store + ?Sized),
    mut after: Seq,
    upto: Seq,
    limit: usize,
    bytes: usize,
    is_wanted: impl Fn(&Item) -> bool,
) -> Result<Vec<Stored>> {
    let mut wanted = Vec::new();
    let mut total = 0;
    loop {
        let page = store.log(after, upto, limit, bytes)?;
        let Some((last, _)) = page.last() else { return Ok(wanted) };
        after = *last;

        for (seq, item) in page.into_iter().filter(|(_, item)| is_wanted(item)) {
            total += item.bytes().len();
            wanted.push((seq, item));
            if wanted.len() == limit || total > bytes {
                return Ok(wanted);
            }
        }
    }
}

/// Maximum number of items read from a shared store per [`Store::append`]. Cached items do not count.
pub const MAX_NEW: u64 = crate::small_in_tests(4_096, 8) as u64;
