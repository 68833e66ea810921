//! Reads the rows of a conversation page by page.
//!
//! A page does not end between the copies of a message, except with `without_copies`. Second rows, which are
//! sorted by the time of storage, let readers find recalls, amendments and late messages among the newest
//! rows.
//!
//! A message id begins with a time, and rows are sorted by id. A message is late if its id is more than
//! `LATE_AFTER` older than the newest checkpoint when it is stored. So a reader finds all that was stored
//! after a checkpoint by scanning rows and second rows down to `LATE_AFTER` before its time.

use super::View;
use crate::{
    model::{ConversationId, MessageId},
    store::{Checkpoint, HistoryRow, Result, Row, ScanOrder, What, index::LATE_AFTER},
};
use std::{collections::BTreeSet, ops::RangeInclusive};

/// Rows in the first page and in the largest one.
pub(super) const FIRST_ROWS: usize = crate::small_in_tests(32, 2);
const MAX_ROWS: usize = crate::small_in_tests(256, 4);
/// Each page has this many times the rows of the previous one.
const GROWTH: usize = 4;
/// Maximum number of second rows that `StoredAfter` reads. If there are more, it scans all messages instead.
const MAX_SECOND_ROWS: usize = crate::small_in_tests(100_000, 20);

/// Whatever was stored after the checkpoint has a row or a second row with at least this id.
pub(super) fn oldest_after(checkpoint: &Checkpoint) -> MessageId {
    MessageId::at(checkpoint.at.minus(LATE_AFTER))
}

/// Which rows a scan returns.
#[derive(Clone, Copy)]
enum Source {
    /// Those of messages that were not imported.
    Messages,
    /// Those of all messages.
    WithImported,
    SecondRows,
}

/// A scan over a range of ids.
pub(super) struct Rows<'a> {
    view: View<'a>,
    conversation: ConversationId,
    source: Source,
    order: ScanOrder,
    /// The lowest and the highest id that remain. `None` at the end.
    ids: Option<(MessageId, MessageId)>,
    /// The number of rows that the next page reads.
    size: usize,
    /// Whether the caller needs all rows of an id, and not just any.
    needs_copies: bool,
}

impl<'a> Rows<'a> {
    /// Scans the messages with these ids, except for imported ones.
    pub fn new(
        view: View<'a>,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
    ) -> Self {
        let ids = (!ids.is_empty()).then(|| ids.into_inner());
        Self {
            view,
            conversation,
            source: Source::Messages,
            order,
            ids,
            size: FIRST_ROWS,
            needs_copies: true,
        }
    }

    /// Includes imported messages.
    pub const fn with_imported(self) -> Self {
        Self { source: Source::WithImported, ..self }
    }

    /// The caller expects to need this many rows.
    pub fn expecting(self, rows: usize) -> Self {
        Self { size: rows.saturating_add(1).min(MAX_ROWS), ..self }
    }

    /// The caller only asks whether an id has rows, so a page can omit some of them.
    pub const fn without_copies(self) -> Self {
        Self { needs_copies: false, ..self }
    }

    /// The first id that has not been returned. `None` at the end.
    pub fn position(&self) -> Option<MessageId> {
        self.ids.map(|(from, upto)| match self.order {
            ScanOrder::Ascending => from,
            ScanOrder::Descending => upto,
        })
    }

    fn read(&self, ids: RangeInclusive<MessageId>, size: usize) -> Result<Vec<HistoryRow>> {
        let View { store, end } = self.view;
        let conversation = self.conversation;
        let messages = |stored_under| store.messages(stored_under, ids.clone(), self.order, end.seq, size);

        match self.source {
            Source::Messages => messages(conversation),
            Source::SecondRows => store.second_rows(conversation, ids.clone(), self.order, end.seq, size),
            Source::WithImported => {
                let mut rows = messages(conversation)?;
                // Imported messages have their rows under a separate conversation id.
                let imported = messages(conversation.imported())?;
                if !imported.is_empty() {
                    rows.extend(imported.into_iter().map(|(id, row)| (id, Row { conversation, ..row })));
                    rows.sort_by_key(|(id, row)| (*id, row.seq));
                    if self.order == ScanOrder::Descending {
                        rows.reverse();
                    }
                    rows.truncate(size);
                }
                Ok(rows)
            }
        }
    }

    /// The next page. The last one can be empty. `None` at the end.
    pub fn next(&mut self) -> Result<Option<Vec<HistoryRow>>> {
        let Some((from, upto)) = self.ids.take() else { return Ok(None) };
        let mut size = self.size;
        self.size = (size * GROWTH).min(MAX_ROWS);

        loop {
            let mut rows = self.read(from..=upto, size)?;
            // A page that is not full is the last one.
            let last = match rows.last() {
                Some((last, _)) if rows.len() == size => *last,
                _ => return Ok(Some(rows)),
            };

            if !self.needs_copies {
                self.ids = match self.order {
                    ScanOrder::Descending => (last > from).then(|| (from, MessageId(last.0 - 1))),
                    ScanOrder::Ascending => (last < upto).then(|| (MessageId(last.0 + 1), upto)),
                };
                return Ok(Some(rows));
            }

            // The last message may have more copies, so it begins the next page.
            rows.truncate(rows.partition_point(|(id, _)| *id != last));
            if !rows.is_empty() {
                self.ids = Some(match self.order {
                    ScanOrder::Descending => (from, last),
                    ScanOrder::Ascending => (last, upto),
                });
                return Ok(Some(rows));
            }

            // All rows were copies of one message.
            size *= 2;
        }
    }
}

/// A scan over the messages that were stored after a checkpoint, by descending id. It can include older ones.
///
/// It returns all messages down to `stop`, and below that id skips from one late message to the next. Which
/// messages are late differs between nodes, but the order by id does not. So a caller that stops after some
/// number of messages stops at the same one on all nodes.
pub(super) struct StoredAfter<'a> {
    rows: Rows<'a>,
    /// Below this id, only the messages in `late` are of interest.
    stop: MessageId,
    /// The ids of the wanted late messages below `stop`.
    late: BTreeSet<MessageId>,
    /// The wanted recalls and amendments.
    pub changes: Vec<Row>,
    /// Whether there were too many second rows. `changes` is incomplete then, and the scan includes all
    /// messages.
    pub overflows: bool,
}

impl<'a> StoredAfter<'a> {
    /// * `wanted`: whether the caller needs the late message, recall or amendment of a second row. `None` if
    ///   the caller knows that there are no second rows.
    /// * `enough`: the caller stops after this many wanted messages. If second rows remain after this
    ///   many late messages or changes, the scan `overflows`.
    pub fn new(
        view: View<'a>,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        start: &Checkpoint,
        wanted: Option<&dyn Fn(&Row) -> bool>,
        enough: usize,
    ) -> Result<Self> {
        let mut scan = Self {
            rows: Rows::new(view, conversation, ids.clone(), ScanOrder::Descending),
            stop: oldest_after(start),
            late: BTreeSet::new(),
            changes: Vec::new(),
            overflows: false,
        };
        if let Some(wanted) = wanted {
            scan.read_second_rows(start, wanted, enough)?;
        }

        // The lower end of the scan is known only now.
        let oldest = scan.late.first().map_or(scan.stop, |oldest_late| scan.stop.min(*oldest_late));
        let first = oldest.max(*ids.start());
        scan.rows = Rows::new(view, conversation, first..=*ids.end(), ScanOrder::Descending);
        Ok(scan)
    }

    /// Collects the late messages, recalls and amendments that were stored after `start`, until there are too
    /// many.
    fn read_second_rows(
        &mut self,
        start: &Checkpoint,
        wanted: &dyn Fn(&Row) -> bool,
        enough: usize,
    ) -> Result<()> {
        let Rows { view, conversation, .. } = self.rows;
        let mut second_rows =
            Rows::new(view, conversation, self.stop..=MessageId::MAX, ScanOrder::Descending);
        second_rows.source = Source::SecondRows;

        let mut rows_read = 0;
        while let Some(page) = second_rows.next()? {
            rows_read += page.len();
            for (_, row) in page.into_iter().filter(|(_, row)| row.seq > start.seq && wanted(row)) {
                if row.what != What::Late {
                    self.changes.push(row);
                } else if row.message < self.stop {
                    self.late.insert(row.message);
                }
            }

            let is_at_limit =
                rows_read >= MAX_SECOND_ROWS || self.late.len().max(self.changes.len()) >= enough;
            if is_at_limit && second_rows.position().is_some() {
                // Give up on the second rows, and scan the whole history instead.
                self.overflows = true;
                self.stop = MessageId(0);
                break;
            }
        }
        Ok(())
    }

    /// The lowest id that the rest of the scan can return. `None` at the end.
    pub fn remaining(&self) -> Option<MessageId> {
        self.rows.ids.map(|(from, _)| from)
    }

    /// The next page. `None` at the end.
    pub fn next(&mut self) -> Result<Option<Vec<HistoryRow>>> {
        // Below `stop`, skip to the next late message.
        if let Some((from, upto)) = self.rows.ids.filter(|(_, upto)| *upto < self.stop) {
            self.rows.ids = self.late.range(from..=upto).next_back().map(|next| (from, *next));
            self.rows.size = FIRST_ROWS;
        }
        self.rows.next()
    }
}
