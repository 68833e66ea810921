//! The storage interface.
//!
//! A store keeps the log and its indexes. [`Store::append`] writes a batch of items together with all their index rows, or
//! nothing. [`index`] determines these rows for all stores.
//!
//! | table | key → value |
//! | --- | --- |
//! | log | seq → item |
//! | history | conversation, message id, seq → [`Row`] |
//! | inbox | user, seq → [`Row`] |
//! | facts | key → fact |
//! | members | group, user, time and user, group, time → joined or left |
//! | recalls | message id |
//! | checkpoints | seq → version vector and time |
//! | summaries | user, conversation → [`Summary`] |
//!
//! All reads are bounded. Those with an argument `upto` ignore later items: a node must not act on items that it has not
//! processed yet.

#[cfg(any(test, feature = "testing"))]
pub mod conformance;
mod copy;
pub mod index;
mod intercepted;
mod memory;
mod simple;

pub use copy::copy;
pub use index::{Change, Indexer, Lookup, Plan};
pub use intercepted::Intercepted;
pub use memory::MemoryStore;

use crate::{
    log::{Changes, Fact, FactKey, Item, ItemId, Vector},
    model::{
        Clock, Conversation, ConversationId, Flags, Kind, MessageId, NodeId, Timestamp, UserId, UserKey,
    },
};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, ops::RangeInclusive, path::PathBuf, sync::Arc};

/// The position of an item in the log of one node. Other nodes have other positions for the same item.
pub type Seq = u64;

/// Items to be stored together.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Batch {
    /// The time.
    pub at: Timestamp,
    /// The items, in order.
    pub items: Vec<Arc<Item>>,
    /// Covers items that a peer has deleted. They count as stored from now on.
    pub skipped: Vector,
    /// Whether this node has caught up with a complete node, and may serve users.
    pub complete: bool,
    /// The nodes with which this one has been linked.
    pub nodes: BTreeSet<NodeId>,
}

impl Batch {
    /// Adds items and advances the batch's timestamp to `now`, so that they do not expire early.
    pub fn extend(&mut self, items: Vec<Arc<Item>>, now: Timestamp) {
        self.items.extend(items);
        self.at = self.at.max(now);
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
    /// Whether the append is complete. If `false`, items remain to be read or written: call it again with the same batch.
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
    /// The latest timestamp of all items, except for those that were too far ahead when they were stored.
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
    /// Whether the log contains everything in a batch.
    #[must_use]
    pub fn contains(&self, batch: &Batch) -> bool {
        batch.items.iter().all(|item| self.vector.covers(item.id))
            && self.vector.includes(&batch.skipped)
            && (self.complete || !batch.complete)
    }

    /// Extends the log by one item at the time `now`.
    pub fn push(&mut self, item: &Item, now: Timestamp) {
        self.seq += 1;
        self.vector.add(item.id);
        if item.at().since(now) <= Clock::MAX_SKEW {
            self.latest = self.latest.max(item.at());
        }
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

/// An item and its position.
pub type Stored = (Seq, Arc<Item>);

/// A row of `history` or `inbox`: what most readers need to know about an item, so that they do not have to load it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// Position of the item in the log.
    pub seq: Seq,
    /// The item.
    pub item: ItemId,
    /// Its conversation.
    pub conversation: ConversationId,
    /// The message that was sent, recalled or read last.
    pub message: MessageId,
    /// What it does to the conversation.
    pub what: What,
    /// Flags of the message.
    pub flags: Flags,
    /// [`UserId::short`] of the sender or reader.
    pub sender: u64,
    /// When it was accepted. Decides which members of a group see it.
    pub at: Timestamp,
}

/// What an item does to a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum What {
    /// It is a message.
    Message,
    /// It is a late message. This second row in `history` is sorted by the time of storage, so that readers of the newest rows
    /// find it.
    Late,
    /// It recalls a message. In `history`, its row is sorted by the time of storage, too.
    Recall,
    /// The user of the inbox has read the conversation.
    Read,
    /// The other user has read the conversation.
    Receipt,
}

/// A conversation in a user's list. All summaries of a user are up to date up to one `seq`, which is stored with them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    /// The conversation.
    pub conversation: Conversation,
    /// The message with the greatest id, of those that appear in history.
    pub newest: Option<Newest>,
    /// Covers the messages that the user has read.
    pub read: Vector,
    /// The conversation is not listed while this covers its newest message.
    pub removed: Vector,
    /// The newest message that the other user has read.
    pub receipt: MessageId,
}

/// The newest message of a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Newest {
    /// Its id.
    pub message: MessageId,
    /// Its item. Of several duplicates, the lowest.
    pub item: ItemId,
    /// The item's position.
    pub seq: Seq,
}

/// A group and a user's joins and leaves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupOf {
    /// Kind of the group.
    pub kind: Kind,
    /// Id of the group.
    pub group: Arc<str>,
    /// When the user was a member.
    pub changes: Changes,
}

/// Why the store failed.
#[derive(Clone, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StoreError {
    /// Another process uses the data directory.
    #[error("{} is in use by another process. Use another data directory (--data)", path.display())]
    Locked {
        /// The directory.
        path: PathBuf,
    },
    /// A newer version of the program has written the data.
    #[error(
        "{} has format {version}, but this version of Hongyan supports only formats up to {supported}. Install the version that \
         has written it, or a newer one",
        path.display()
    )]
    Newer {
        /// The directory.
        path: PathBuf,
        /// Its format.
        version: usize,
        /// The newest format that this program supports.
        supported: usize,
    },
    /// No space is left. Nothing was written; the call may be repeated later.
    #[error("the disk is full")]
    Full,
    /// The database has reached the configured size. Nothing was written; the call may be repeated later.
    #[error(
        "the database is larger than store.max_size. Make sure that its disk has space, then raise this limit on all nodes"
    )]
    TooLarge,
    /// A write has not finished for several seconds. It may still succeed.
    #[error("the store does not respond")]
    Stalled,
    /// The database is unreachable or refuses requests. A write may have succeeded.
    #[error("the database is not available: {0}")]
    Unavailable(String),
    /// Other nodes have deleted items of a shared store before this one has read them. It has to start again.
    #[error("this node was stopped for longer than messages are kept")]
    TooOld,
    /// A shared store lacks items that this node has read from it. The node has to start again.
    #[error(
        "the database has lost its newest messages: a backup was restored, or an asynchronous standby has become the primary. Start this \
         node again to continue with the remaining data"
    )]
    RolledBack,
    /// Something that was written cannot be read.
    #[error("{} is damaged: {what}. {advice}", file.display())]
    Damaged {
        /// The file, or the directory if the file is not known.
        file: PathBuf,
        /// What was found, and what is lost.
        what: String,
        /// What to do about it.
        advice: String,
    },
    /// The store failed. After a failed write it is unknown whether anything was written, and the node has to stop.
    #[error("the store failed: {0}")]
    Failed(String),
}

impl StoreError {
    /// Whether the same call may succeed later.
    #[must_use]
    pub const fn is_temporary(&self) -> bool {
        matches!(self, Self::Full | Self::TooLarge | Self::Stalled | Self::Unavailable(_))
    }
}

/// The result of a read or write.
pub type Result<T, E = StoreError> = std::result::Result<T, E>;

/// A store. Its methods block until the disk has answered.
#[expect(clippy::missing_errors_doc, reason = "every method fails if the disk or the database does")]
pub trait Store: Send + Sync + 'static {
    /// The end of the log, as the last call of [`append`](Self::append) has returned it.
    fn state(&self) -> Result<State>;

    /// Acquires the write lock of a shared store. The next [`append`](Self::append) releases it.
    ///
    /// This call is optional. It lets the caller add items to the batch while it waits for the lock.
    fn begin(&self) -> Result<()> {
        Ok(())
    }

    /// Appends the items that are not in the log yet, with their index rows. Returns after everything is on disk.
    ///
    /// If other nodes use the same store, also returns the items that they have appended. The batch can be empty. Each node makes one
    /// call at a time.
    fn append(&self, batch: &Batch) -> Result<Appended>;

    /// Caches the [`Appended::commit`] of another node, which saves a read of the shared store. Does not block. Invalid data is ignored.
    ///
    /// If the next [`append`](Self::append) has nothing to write, it may return only the cached items, even if the log has newer ones.
    fn cache(&self, _commit: Bytes) {}

    /// Items after `after` up to `upto`, oldest first, without deleted ones. Ends after `limit` items, or after the item that
    /// makes the total size exceed `bytes`.
    fn log(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>>;

    /// The items at these positions, unless they were deleted.
    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>>;

    /// The newest checkpoint at or before `seq`. If there is none, the default one, which describes the empty log.
    fn checkpoint(&self, seq: Seq) -> Result<Checkpoint>;

    /// Rows of a user's inbox after `after` up to `upto`, oldest first.
    fn inbox(&self, user: UserId, after: Seq, upto: Seq, limit: usize) -> Result<Vec<Row>>;

    /// Rows of a conversation with ids in `ids` and positions up to `upto`, in the order of their ids or in reverse.
    fn history(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        reverse: bool,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>>;

    /// Rows of a conversation's messages with ids in `ids` and positions up to `upto`, in the order of their ids or in reverse.
    fn messages(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        reverse: bool,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        simple::rows(self, conversation, ids, reverse, upto, limit, true)
    }

    /// The same for second rows: [`What::Late`] and [`What::Recall`].
    fn second_rows(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        reverse: bool,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        simple::rows(self, conversation, ids, reverse, upto, limit, false)
    }

    /// For each conversation, the last row of [`messages`](Self::messages) and the greatest sort id of
    /// [`second_rows`](Self::second_rows).
    fn newest(
        &self,
        conversations: &[ConversationId],
        upto: Seq,
    ) -> Result<Vec<(Option<Row>, Option<MessageId>)>> {
        let all = || MessageId(0)..=MessageId::MAX;
        let newest = |of: &ConversationId| {
            let message = self.messages(*of, all(), true, upto, 1)?.pop().map(|(_, row)| row);
            Ok((message, self.second_rows(*of, all(), true, upto, 1)?.pop().map(|(id, _)| id)))
        };
        conversations.iter().map(newest).collect()
    }

    /// The fact with this key.
    fn fact(&self, key: &FactKey) -> Result<Option<Fact>>;

    /// The facts with these keys.
    fn facts_of(&self, keys: &[FactKey]) -> Result<Vec<Option<Fact>>> {
        keys.iter().map(|key| self.fact(key)).collect()
    }

    /// Users of an app whose name, in lower case, begins with `prefix`. Returns pairs of this name and the user's id, in order,
    /// after the pair `after`.
    fn names(
        &self,
        app: &str,
        prefix: &str,
        after: Option<(&str, &str)>,
        limit: usize,
    ) -> Result<Vec<(Arc<str>, Arc<str>)>> {
        simple::names(self, app, prefix, after, limit)
    }

    /// Facts with keys greater than `after`, in order. To list the facts of a user or app, stop at the first key of another.
    fn facts(&self, after: &FactKey, limit: usize) -> Result<Vec<(FactKey, Fact)>>;

    /// The groups of which the user is or was a member, at most `limit`.
    fn groups(&self, user: &UserKey, limit: usize) -> Result<Vec<GroupOf>>;

    /// The groups of which the user is a member, ordered by kind and id, after the group `after`.
    fn current_groups(
        &self,
        user: &UserKey,
        after: Option<&Conversation>,
        limit: usize,
    ) -> Result<Vec<GroupOf>> {
        let mut groups = self.groups(user, usize::MAX)?;
        groups.retain(|of| {
            of.changes.is_member()
                && after.is_none_or(|after| (of.kind, &of.group) > (after.kind, &after.target))
        });
        groups.truncate(limit);
        Ok(groups)
    }

    /// The groups that the user has left, the latest leave first. `after` is the last one of the previous page.
    fn former_groups(&self, user: &UserKey, after: Option<&GroupOf>, limit: usize) -> Result<Vec<GroupOf>> {
        simple::former_groups(self, user, after, limit)
    }

    /// Users who are or were members of a group, in order of their ids, after the user with the id `after`.
    fn members(&self, group: ConversationId, after: &str, limit: usize) -> Result<Vec<(Arc<str>, Changes)>>;

    /// When a user was a member of a group.
    fn member(&self, group: ConversationId, user: &str) -> Result<Changes>;

    /// The user's conversations, at most [`MAX_SUMMARIES`], and the position up to which they are complete.
    fn summaries(&self, user: UserId) -> Result<(Seq, Vec<Summary>)>;

    /// The user's summaries after the conversation `after`, in the order of the ids, and the position up to which they are complete.
    fn summaries_after(
        &self,
        user: UserId,
        after: Option<ConversationId>,
        limit: usize,
    ) -> Result<(Seq, Vec<(ConversationId, Summary)>)>;

    /// The user's summaries of these conversations, and the position up to which they are complete.
    fn summaries_of(&self, user: UserId, ids: &[ConversationId]) -> Result<(Seq, Vec<Option<Summary>>)>;

    /// Writes some of the user's summaries and deletes others. They are then complete up to `upto`. Does nothing if they are
    /// no longer complete up to exactly `from`, because somebody else has updated them.
    fn summarize(&self, user: UserId, from: Seq, upto: Seq, changed: &[SummaryChange]) -> Result<()>;

    /// Deletes items that were stored before `before`, except valid facts, beginning with the oldest. Stops after `limit`
    /// items. Returns whether there are more.
    fn trim(&self, before: Timestamp, limit: usize) -> Result<bool>;
}

/// Maximum number of items read from a shared store per [`Store::append`]. Cached items do not count.
pub const MAX_NEW: u64 = crate::small_in_tests(4_096, 8) as u64;

/// Maximum number of conversations in a user's list. Those with the oldest messages are dropped; their history remains.
pub const MAX_SUMMARIES: usize = 5_000;

/// The new summary of a conversation, or `None` to delete it.
pub type SummaryChange = (ConversationId, Option<Summary>);

/// A row of `history` and the id by which it is sorted: the message id. For second rows, the time in this id is replaced with
/// that of the newest checkpoint.
pub type HistoryRow = (MessageId, Row);
