//! Reads on behalf of users. They run on any thread, in parallel with the state machine.

mod catch_up;
mod conversations;
mod directory;
#[cfg(test)]
mod failures;
mod groups;
mod history;
mod unread;

pub use catch_up::{CatchUp, Entry, Gap, GroupLimits, NotResumed, Page};
pub use conversations::{Listed, conversation, conversations, summarize, total_unread};
pub use directory::{Profile, banned, blocks, cluster, find_users, profile, users};
pub use groups::{
    Attribute, Member, Settings, all_classes, all_settings, attributes, classes, dismissed, group_name,
    group_setting, groups, groups_with, is_muted, member_setting, members, members_with, muted_in_all,
    readable, readers, settings,
};
pub use history::{Direction, HistoryPage, history};
pub use unread::{MAX_UNREAD, Unread, unread};

use crate::{
    log::Vector,
    model::{Flags, UserKey},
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
    /// Whether `reader` can see the group message that `row` is or recalls. It may be directed at other members.
    fn is_for(&self, row: &Row, reader: &UserKey) -> Result<bool> {
        if !row.flags.has(Flags::DIRECTED) {
            return Ok(true);
        }
        let item = self.store.items(&[row.seq])?.pop().flatten();
        Ok(item.is_some_and(|item| item.is_for(reader)))
    }

    /// The newest checkpoint that satisfies `holds`, by binary search: all earlier checkpoints have to satisfy it, too.
    pub(crate) fn last_checkpoint(&self, holds: impl Fn(&Checkpoint) -> bool) -> Result<Checkpoint> {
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
