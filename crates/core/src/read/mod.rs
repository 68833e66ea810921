//! Reads on behalf of users. They run on any thread, in parallel with the state machine.
//!
//! Each read takes a [`View`]: the store, up to the position that the state machine has processed. Most reads
//! scan the rows of an index, and load from the log only the items that they return.
//!
//! A version vector means the same on all nodes, whereas a position (`seq`) is local to one log.
//!
//! A *reader* is the user for whom a read is made. The read returns only messages that this user may see.

pub mod acquaintances;
mod amendments;
mod attributes;
pub mod calls;
mod catch_up;
pub mod conformance;
mod conversations;
mod copies;
mod directory;
mod dismissals;
pub mod file_state;
mod find;
pub mod friends;
mod groups;
mod history;
mod imported;
mod memberships;
mod mentions;
pub mod names;
mod penalties;
pub mod permissions;
pub mod pins;
pub mod quotes;
mod receipts;
pub mod records;
mod replies;
pub mod restrictions;
pub mod roles;
mod rows;
mod search;
mod sent;
mod settings;
mod shown;
mod subjects;
mod summaries;
#[cfg(test)]
mod tests;
mod times;
mod unread;

#[cfg(test)]
pub(crate) use amendments::CLEAR_GRACE;
pub use amendments::{amendments, expansion};
pub use attributes::{Attribute, attributes, attributes_by};
pub use catch_up::{CatchUp, Entry, Gap, GroupLimits, NEW_DEVICE, NotResumed, Page};
pub use conversations::{
    ListPage, ListRequest, Listed, Order, all_unread, conversation, conversation_page, conversations,
    unmuted_unread,
};
pub use copies::{message, receivers, seen_message};
pub use directory::{Profile, banned, blocks, cluster, profile, users};
pub use dismissals::dismissals;
pub(crate) use dismissals::final_dismissals;
pub use find::{FindFrom, UsersPage, find_users};
pub use groups::{
    Member, all_classes, all_settings, classes, dismissed, group_exists, group_name, group_or_discussion,
    group_setting, groups_with, invitations, meant_kind, member_setting, members, members_with,
    outlasts_room, penalties_since, slow_mode, valid_facts,
};
pub use history::{Direction, HistoryPage, group_calls, history, replies_to};
pub use imported::{imported, imported_anywhere, message_id};
pub use memberships::{
    Joined, Memberships, Named, NeededGroups, RECENTLY_LEFT, access, as_reader, former_name, groups,
    groups_after, has_open_history, is_banned, readable, room_access,
};
pub use penalties::{Penalties, muted_among, penalties};
pub use receipts::{Readers, readers};
pub use replies::{MAX_REPLIES, ReplyCounts, reply_counts};
pub use restrictions::{is_muted, is_muted_alone, is_muted_widely, muted_in_all};
pub use search::readable_groups;
pub use sent::{SentPage, recently_sent, sent_by};
pub use settings::{Settings, conversations_with, settings};
pub use shown::{Shown, expired_until};
pub use subjects::{Appearance, Subject, only_other_member, subject};
pub use summaries::{all_summaries, marks};
pub use times::direction_at;
pub use unread::{MAX_UNREAD, Unread, has_unread_before, is_settled_call, unread};

use crate::{
    access::Reader,
    log::{Item, Vector},
    model::{ConversationId, Flags, MessageId, UserId, UserKey},
    store::{Checkpoint, HistoryRow, Result, Row, ScanOrder, Seq, Store},
};
use std::{ops::RangeInclusive, sync::Arc};

/// Items that a read loads at a time. Rows do not tell the size of their items, so this limits the memory of
/// a read.
const ITEMS: usize = crate::small_in_tests(32, 2);

/// A limit of rows that no read reaches, and that every store can represent.
pub(crate) const ALL_ROWS: usize = i32::MAX as usize;

/// The items that a node has stored and processed. Reads ignore later ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Position {
    /// Position of the last item.
    pub seq: Seq,
    /// The version vector that covers the items up to `seq`.
    pub vector: Arc<Vector>,
}

/// What a read works on.
#[derive(Clone, Copy)]
pub struct View<'a> {
    /// The store.
    pub store: &'a dyn Store,
    /// The read ignores items after this position.
    pub end: &'a Position,
}

impl View<'_> {
    /// A user as the reader of conversations of two users. It includes when a user with this id was last
    /// erased. For a group, add [`Reader::in_group`].
    pub fn reader<'a>(&self, user: &'a UserKey) -> Result<Reader<'a>> {
        let id = UserId::of(user);
        Ok(Reader::with_id(user, id, None).after(self.store.erasure(id)?))
    }

    /// Passes the items at these positions to `each`, unless they were deleted. Loads a few at a time.
    pub fn each_item(&self, seqs: &[Seq], mut each: impl FnMut(Arc<Item>)) -> Result<()> {
        for seqs in seqs.chunks(ITEMS) {
            self.store.items(seqs)?.into_iter().flatten().for_each(&mut each);
        }
        Ok(())
    }

    /// The item at a position, unless it was deleted.
    fn item(&self, seq: Seq) -> Result<Option<Arc<Item>>> {
        Ok(self.store.items(&[seq])?.pop().flatten())
    }

    /// The first `limit` rows of the messages with these ids, oldest first.
    fn oldest_rows(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        self.store.messages(conversation, ids, ScanOrder::Ascending, self.end.seq, limit)
    }

    /// The last `limit` rows of the messages with these ids, newest first.
    fn newest_rows(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        self.store.messages(conversation, ids, ScanOrder::Descending, self.end.seq, limit)
    }

    /// The row of a conversation's newest message that was not imported.
    pub fn newest_row(&self, conversation: ConversationId) -> Result<Option<HistoryRow>> {
        Ok(self.newest_rows(conversation, MessageId(0)..=MessageId::MAX, 1)?.pop())
    }

    /// All rows with one id, including those of imported messages.
    fn rows_of(&self, conversation: ConversationId, id: MessageId) -> Result<Vec<Row>> {
        let read = |stored_under| self.oldest_rows(stored_under, id..=id, ALL_ROWS);
        let mut rows = read(conversation)?;
        // Imported messages have their rows under another conversation id, and ids of a special form.
        if id.old_id().is_some() {
            rows.extend(read(conversation.imported())?);
        }
        Ok(rows.into_iter().map(|(_, row)| Row { conversation, ..row }).collect())
    }

    /// Whether `reader` sees the message or recall of a row. Loads the item if it is directed at only some
    /// members, because the row does not say which.
    fn sees(&self, reader: Reader<'_>, row: &Row) -> Result<bool> {
        let may_see = reader.may_see(row);
        if !may_see || !row.flags.has(Flags::DIRECTED) {
            return Ok(may_see);
        }
        Ok(self.item(row.seq)?.is_some_and(|item| reader.sees(&item)))
    }

    /// The first of these rows whose item `reader` sees.
    fn first_seen<'r>(&self, reader: Reader<'_>, rows: Vec<&'r Row>) -> Result<Option<&'r Row>> {
        for row in rows {
            if self.sees(reader, row)? {
                return Ok(Some(row));
            }
        }
        Ok(None)
    }

    /// The newest checkpoint that satisfies `holds`, or else the default one, at the start of the log. This
    /// is a binary search: if a checkpoint satisfies `holds`, all earlier ones must, too.
    pub fn last_checkpoint(&self, holds: impl Fn(&Checkpoint) -> bool) -> Result<Checkpoint> {
        // The usual case when a device catches up: it lacks only the newest items.
        let newest = self.store.checkpoint(self.end.seq)?;
        if holds(&newest) {
            return Ok(newest);
        }

        // Checkpoints are sparse, so the search is over positions: the store returns the newest checkpoint at
        // or before one. `best` is the answer up to `low`, and no checkpoint after `high` satisfies `holds`.
        let mut best = Checkpoint::default();
        let mut low = 0;
        let mut high = newest.seq.saturating_sub(1);
        let mut few_are_left = false;
        while low < high {
            let middle = if few_are_left { high } else { low + (high - low).div_ceil(2) };
            let checkpoint = self.store.checkpoint(middle)?;
            // If no checkpoint lies after `low` and up to `middle`, probably few are left. Trying the newest
            // remaining one instead of halving saves about ten reads.
            few_are_left = checkpoint.seq <= low;
            if holds(&checkpoint) {
                best = checkpoint;
                low = middle;
            } else {
                high = checkpoint.seq.saturating_sub(1);
            }
        }
        Ok(best)
    }

    /// The newest checkpoint whose messages `vector` covers.
    fn covered(&self, vector: &Vector) -> Result<Checkpoint> {
        self.last_checkpoint(|checkpoint| vector.includes_messages(&checkpoint.vector))
    }
}
