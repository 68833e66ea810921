//! Rebuilds the derived rows that version 2 of the store's format has introduced. This runs after an upgrade
//! from format 1, and after a repair.
//!
//! That is: the lists of each user's groups and of users by name (see [`crate::lists`]), the separate place
//! of *second rows* (the rows of `history` that are not messages), and the notes that mark items which an
//! older version could not index.
//!
//! Each step writes ordinary batches and can be repeated, so a rebuild that a crash has interrupted starts
//! again.

use crate::{
    Embedded,
    append::Rows,
    codec::{self, CHANGE_LEN, Decoded, FACT_LOG, FACTS, GROUPS, HISTORY, KEYSPACES, LOG, List, ListChange},
    lists::{JoinOrLeave, list_value},
    space::Purpose,
};
use hongyan_core::{
    log::FactKey,
    store::{Note, Result, ScanOrder, What, index::is_recent_kind},
};
use std::{
    ops::{
        Bound::{Excluded, Included, Unbounded},
        ControlFlow::{Break, Continue},
    },
    time::{Duration, Instant},
};

/// Limits of the rows that are read for one batch: their number, and their size in bytes.
const MAX_ROWS: usize = 20_000;
const MAX_BYTES: usize = 16 << 20;
const REPORT_EVERY: Duration = Duration::from_secs(10);

impl Embedded {
    /// Moves second rows, rebuilds the lists, and notes the items that need indexing. Reads nearly all data.
    pub(crate) fn rebuild(&self) -> Result<()> {
        self.move_second_rows()?;
        self.remove_lists()?;
        self.list_groups()?;
        self.list_names()?;
        self.note_unindexed()
    }

    fn remove_lists(&self) -> Result<()> {
        let (from, end) = codec::LISTS;
        self.rewrite(GROUPS, from, Some(end), |key, _, rows| {
            rows.remove(GROUPS, key);
            Ok(())
        })
    }

    fn list_names(&self) -> Result<()> {
        let (from, end) = codec::NAME_FACTS;
        self.rewrite(FACTS, from, Some(end), |key, value, rows| {
            if let FactKey::Name(user) = codec::read_fact_key(key)?
                && let Some(name_key) = codec::name_key(&user, &codec::read_fact(value)?)
            {
                rows.put(GROUPS, &name_key, &[]);
            }
            Ok(())
        })
    }

    /// Format 1 has second rows among the messages.
    fn move_second_rows(&self) -> Result<()> {
        self.rewrite(HISTORY, codec::AFTER_LAST_BATCH_KEY, None, |key, value, rows| {
            // A row that is already in the place of the second rows has a longer key.
            if key.len() != codec::HISTORY_KEY_LEN {
                return Ok(());
            }
            let (id, row) = codec::read_history(key, value)?;
            if row.what != What::Message {
                let conversation = row.conversation;
                let position = (id, row.seq);
                rows.change_list(ListChange { list: List::Messages(conversation), position, row: None });
                rows.change_list(ListChange {
                    list: List::SecondRows(conversation),
                    position,
                    row: Some(row),
                });
            }
            Ok(())
        })
    }

    fn list_groups(&self) -> Result<()> {
        let list = |prefix: &[u8], changes: &[JoinOrLeave], rows: &mut Rows<'_>| {
            if let Some(latest) = changes.last() {
                rows.put(GROUPS, &codec::list_key(prefix, *latest), &list_value(changes));
            }
        };

        // The changes of one user and group have the same prefix and are adjacent, oldest first.
        let mut prefix = Vec::new();
        let mut changes = Vec::new();
        self.rewrite(GROUPS, codec::FIRST_CHANGE, None, |key, _, rows| {
            let (next_prefix, change) = key.split_at(key.len().saturating_sub(CHANGE_LEN));
            if next_prefix != prefix {
                list(&prefix, &std::mem::take(&mut changes), rows);
                prefix = next_prefix.to_vec();
            }
            changes.extend(codec::read_changes(change)?.iter());
            Ok(())
        })?;

        // A group is listed when the first key of the next one is read, so the last group is still missing.
        let mut writer = self.writer.lock();
        let mut rows = Rows::without_new_items(self, &writer, 1);
        list(&prefix, &changes, &mut rows);
        rows.commit_any(&mut writer, Purpose::Delete)
    }

    /// Writes a note for each item that format 1 has stored without indexing it, so that it is indexed later.
    /// Facts among them are in `log`, and are copied to `fact_log`, where they take precedence.
    fn note_unindexed(&self) -> Result<()> {
        let trimmed = self.state.read().trimmed;
        self.rewrite(LOG, &[0], None, |key, value, rows| {
            let seq = codec::read_seq(key)?;
            let item = codec::read_log(value)?;
            if is_recent_kind(&item) && (item.id.series.facts || seq > trimmed) {
                rows.put(GROUPS, &codec::note_key(&Note::unreadable(seq).0), key);
                if item.id.series.facts {
                    rows.put(FACT_LOG, key, value);
                }
            }
            Ok(())
        })
    }

    /// Passes the rows from the key `from` on, and before the key `end`, to `each`. Commits the rows that
    /// `each` adds, one batch per page.
    pub(crate) fn rewrite(
        &self,
        keyspace: usize,
        from: &[u8],
        end: Option<&[u8]>,
        mut each: impl FnMut(&[u8], &[u8], &mut Rows<'_>) -> Decoded<()>,
    ) -> Result<()> {
        let mut from = from.to_vec();
        let mut total = 0;
        let mut reported = Instant::now();

        loop {
            self.apply_backpressure();
            let mut writer = self.writer.lock();
            let mut rows = Rows::without_new_items(self, &writer, 0);

            let mut count = 0;
            let mut bytes = 0;
            let mut first_unread = None;
            let range = (Included(&from[..]), end.map_or(Unbounded, Excluded));
            self.writer_view(&writer).scan(keyspace, range, ScanOrder::Ascending, |key, value| {
                if count == MAX_ROWS || bytes >= MAX_BYTES {
                    first_unread = Some(key.to_vec());
                    return Ok(Break(()));
                }
                count += 1;
                bytes += value.len();
                each(key, value, &mut rows).map(Continue)
            })?;
            rows.commit_any(&mut writer, Purpose::Delete)?;

            let Some(first_unread) = first_unread else { return Ok(()) };
            from = first_unread;
            total += count;
            if reported.elapsed() >= REPORT_EVERY {
                reported = Instant::now();
                tracing::info!(keyspace = KEYSPACES[keyspace], rows = total, "rebuilding the index");
            }
        }
    }
}

#[cfg(test)]
mod tests;
