//! Counts the replies to messages. [`replies_to`](super::replies_to) reads a page of them.
//!
//! Counts are not stored. They are calculated from the rows of the replies, and include only what the reader's
//! history shows.

use super::{
    View,
    amendments::Amendments,
    rows::{FIRST_ROWS, Rows},
};
use crate::{
    access::Reader,
    model::{ConversationId, MessageId, Root},
    store::{HistoryRow, Prefetched, Result, Row, ScanOrder},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound::{Excluded, Unbounded},
};

/// A count of replies stops here.
pub const MAX_REPLIES: usize = 999;
/// A count also stops after about this many rows, because the reader may see few of them.
const MAX_ROWS: usize = 2_000;
/// Rows that the search for roots reads at a time.
const ROOT_ROWS: usize = crate::small_in_tests(64, 2);

/// The number of replies of each message that has any.
pub type ReplyCounts = BTreeMap<MessageId, usize>;

/// Counts the replies to these messages. The reader need not see the messages themselves.
pub fn reply_counts(
    view: View<'_>,
    conversation: ConversationId,
    reader: Reader<'_>,
    ids: impl IntoIterator<Item = MessageId>,
) -> Result<ReplyCounts> {
    let mut counts = ReplyCounts::new();
    let roots = possible_roots(view, conversation, ids)?;
    if roots.is_empty() {
        return Ok(counts);
    }

    // Most roots have few replies, so one read of a database finds them all.
    let lists: Vec<_> = roots.iter().map(|id| conversation.replies(Root::of(*id))).collect();
    let store = Prefetched::items_at(view.store, &[])?.and_last_pages(&lists, view.end.seq, FIRST_ROWS)?;
    let amendments = Amendments::of(view, conversation, reader, ScanOrder::Descending)?;
    let mut counter = Counter { view: View { store: &store, ..view }, conversation, reader, amendments };

    for (id, list) in roots.into_iter().zip(lists) {
        let count = counter.count(list)?;
        if count > 0 {
            counts.insert(id, count);
        }
    }
    Ok(counts)
}

/// Those of the messages that can have replies. For a page of the history, this is usually one read.
fn possible_roots(
    view: View<'_>,
    conversation: ConversationId,
    ids: impl IntoIterator<Item = MessageId>,
) -> Result<BTreeSet<MessageId>> {
    // Roots with the id of an imported message have no rows that are sorted by their ids.
    let (sought, mut roots): (BTreeSet<_>, BTreeSet<_>) =
        ids.into_iter().partition(|id| Root::of(*id).id().is_some());

    let mut next = sought.first();
    while let (Some(first), Some(last)) = (next, sought.last()) {
        let rows = view.oldest_rows(conversation.replied(), *first..=*last, ROOT_ROWS)?;
        roots.extend(rows.iter().map(|(id, _)| *id).filter(|id| sought.contains(id)));

        // After a full page, skip the further rows of its last root.
        let end_of_full_page = rows.get(ROOT_ROWS - 1).map(|(id, _)| *id);
        next = end_of_full_page.and_then(|id| sought.range((Excluded(id), Unbounded)).next());
    }
    Ok(roots)
}

/// Counts replies in one conversation, for one reader.
struct Counter<'a> {
    view: View<'a>,
    conversation: ConversationId,
    reader: Reader<'a>,
    amendments: Amendments,
}

impl Counter<'_> {
    /// The number of messages that have their rows under the id `list`.
    fn count(&mut self, list: ConversationId) -> Result<usize> {
        let mut scan = Rows::new(self.view, list, self.reader.ids(), ScanOrder::Descending);
        let mut count = 0;
        let mut rows_read = 0;
        while count < MAX_REPLIES
            && rows_read < MAX_ROWS
            && let Some(rows) = scan.next()?
        {
            rows_read += rows.len();
            for copies in rows.chunk_by(|a, b| a.0 == b.0) {
                count += usize::from(self.is_shown(copies)?);
            }
        }
        Ok(count.min(MAX_REPLIES))
    }

    /// Whether the reader's history has one of these copies of a reply.
    fn is_shown(&mut self, copies: &[HistoryRow]) -> Result<bool> {
        for (id, row) in copies {
            let row = Row { conversation: self.conversation, ..row.clone() };
            if self.view.sees(self.reader, &row)? {
                return Ok(!self.amendments.hides(self.view, *id, row.at)?);
            }
        }
        Ok(false)
    }
}
