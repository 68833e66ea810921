//! Reads on behalf of users. They run on any thread, in parallel with the state machine.

mod amendments;
mod catch_up;
mod conversations;
mod directory;
#[cfg(test)]
mod failures;
mod find;
mod groups;
mod history;
#[cfg(test)]
mod limits;
mod memberships;
pub mod permissions;
pub mod records;
mod rows;
mod search;
mod summaries;
mod times;
mod unread;

pub use amendments::{amendments, expansion};
pub use catch_up::{CatchUp, Entry, Gap, GroupLimits, NotResumed, Page};
pub use conversations::{
    ListPage, ListRequest, Listed, Order, all_unread, conversation, conversation_page, conversations,
    total_unread,
};
pub use directory::{Profile, banned, blocks, cluster, profile, users};
pub use find::{FindFrom, UsersPage, find_users};
pub use groups::{
    Attribute, Member, Settings, all_classes, all_settings, attributes, classes, dismissed, group_name,
    group_setting, groups_with, invitations, is_muted, member_setting, members, members_with, muted_in_all,
    readers, settings, valid_facts,
};
pub use history::{Direction, HistoryPage, history};
pub use memberships::{
    Joined, Memberships, Named, RECENTLY_LEFT, access, groups, groups_after, is_banned, readable,
};
pub use search::{Shown, readable_groups};
pub use summaries::{all_summaries, marks};
pub use times::direction_at;
pub use unread::{MAX_UNREAD, Unread, unread};

use crate::{
    access::Reader,
    log::Vector,
    model::Flags,
    store::{Checkpoint, Result, Row, Seq, Store},
};
use std::sync::Arc;

/// The items that a node has stored and processed. Reads ignore later ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Position {
    /// Position of the last item.
    pub seq: Seq,
    /// Covers the items.
    pub vector: Arc<Vector>,
}

/// What a read works on.
#[derive(Clone, Copy)]
pub struct View<'a> {
    /// The store.
    pub store: &'a dyn Store,
    /// The reader ignores items after this position.
    pub end: &'a Position,
}

impl View<'_> {
    /// Whether `reader` sees the message or recall of a row. Loads the item if it is directed at some members.
    fn sees(&self, reader: Reader<'_>, row: &Row) -> Result<bool> {
        let may_see = reader.may_see(row);
        if !may_see || !row.flags.has(Flags::DIRECTED) {
            return Ok(may_see);
        }
        Ok(self.store.items(&[row.seq])?.pop().flatten().is_some_and(|item| reader.sees(&item)))
    }

    /// The newest checkpoint that satisfies `holds`, by binary search: all earlier checkpoints have to satisfy it, too.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn last_checkpoint(&self, holds: impl Fn(&Checkpoint) -> bool) -> Result<Checkpoint> {
        // The usual case: the reader lacks only the newest items.
        let newest = self.store.checkpoint(self.end.seq)?;
        if holds(&newest) {
            return Ok(newest);
        }
        let mut found = Checkpoint::default();
        let (mut low, mut high) = (0, newest.seq.saturating_sub(1));
        while low < high {
            let middle = low + (high - low).div_ceil(2);
            let checkpoint = self.store.checkpoint(middle)?;
            if holds(&checkpoint) {
                found = checkpoint;
                low = middle;
            } else {
                high = checkpoint.seq.saturating_sub(1);
            }
        }
        Ok(found)
    }

    /// The newest checkpoint whose messages `vector` covers.
    fn covered(&self, vector: &Vector) -> Result<Checkpoint> {
        self.last_checkpoint(|checkpoint| vector.includes_messages(&checkpoint.vector))
    }
}
