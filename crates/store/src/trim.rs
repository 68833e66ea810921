//! Trims the log of the embedded store: deletes old items and their index rows.
//!
//! Trimming proceeds up to the last checkpoint that is old enough.
//!
//! Rows of `log` are not deleted one by one: tables with markers of deleted rows would overlap all others,
//! and merges would write the whole log again. Instead, readers ignore rows up to [`State::trimmed`], and the
//! engine drops each table of which all rows are that old. Facts can be valid for years, so they are in a
//! keyspace of their own.
//!
//! `postgres/trim.rs` does the same walk over the old items for the shared store.
//!
//! [`State::trimmed`]: hongyan_core::store::State::trimmed

use crate::{
    Embedded,
    append::Rows,
    codec::{self, CHECKPOINTS, LOG},
    deleted::Content,
    read::View,
    space::Purpose,
};
use hongyan_core::{
    log::Body,
    model::Timestamp,
    store::{Change, Checkpoint, Result, ScanOrder, Seq, Space, Stored, index::is_kept},
};
use lsm_tree::AbstractTree;
use std::ops::{
    Bound::{Included, Unbounded},
    ControlFlow::{Break, Continue},
};

/// Maximum size of the items that one call reads, in bytes.
const MAX_BYTES: usize = 64 << 20;
/// Maximum number of checkpoints that one call reads.
const MAX_CHECKPOINTS: usize = 256;
/// Rows for which memory is reserved, per deleted item.
const ROWS_PER_ITEM: usize = 5;

impl Embedded {
    /// Deletes up to `limit` items that are older than `before`. Returns whether there may be more.
    ///
    /// Each call also frees the space of all items that are trimmed by then, because a crash or a running
    /// read can have kept an earlier call from that.
    pub(crate) fn trim_log(&self, before: Timestamp, limit: usize) -> Result<bool> {
        let trimmed_before = self.state.read().trimmed;
        let more = self.trim_items(before, limit)?;
        let trimmed = self.state.read().trimmed;
        self.drop_tables(trimmed)?;

        let is_full = matches!(self.space.left(), Space::Reserve | Space::Exhausted);
        // `more` does not tell whether these were the last old items, because they can fill the page exactly.
        if is_full
            && trimmed > trimmed_before
            && checkpoints_before(&self.view(), trimmed, before)?.is_empty()
        {
            self.free_journals(trimmed)?;
        }

        // By itself, the engine deletes dropped tables only after many new messages, for which there may be no
        // space. Its list has the former sets of tables.
        if (is_full || !more) && self.keyspaces[LOG].tree.version_free_list_len() > 0 {
            self.collect()?;
        }
        Ok(more)
    }

    /// Writes the rows in memory to tables, if they fit on the disk, so that the engine deletes old journals.
    fn free_journals(&self, trimmed: Seq) -> Result<()> {
        if self.space.check(self.db.write_buffer_size(), Purpose::Delete).is_ok() {
            self.keyspaces.iter().try_for_each(|keyspace| self.flush(keyspace))?;
            self.drop_tables(trimmed)?;
        }
        self.collect()
    }

    /// Finds the last checkpoint that is old enough, reads a page of items up to it, and commits their
    /// deletions together with the new value of `trimmed`. Returns whether there may be more.
    fn trim_items(&self, before: Timestamp, limit: usize) -> Result<bool> {
        let mut writer = self.writer.lock();
        let mut state = self.state.read().clone();
        let view = self.writer_view(&writer);

        let checkpoints = checkpoints_before(&view, state.trimmed, before)?;
        let Some(upto) = checkpoints.last().map(|last| last.seq) else { return Ok(false) };
        let old = view.log(state.trimmed, upto, limit, MAX_BYTES)?;
        let bytes: usize = old.iter().map(|(_, item)| item.bytes().len()).sum();
        let is_page_full = old.len() == limit || bytes > MAX_BYTES;
        let trimmed = match old.last() {
            Some((seq, _)) if is_page_full => *seq,
            _ => upto,
        };

        let first_checkpoint = view.checkpoint(state.trimmed)?;
        let mut rows = Rows::without_new_items(self, &writer, old.len() * ROWS_PER_ITEM);
        self.collect_deletions(&mut rows, &view, &old, first_checkpoint, &checkpoints)?;
        state.trimmed = trimmed;
        rows.state(&state)?;
        rows.commit(&mut writer, Purpose::Delete)?;
        *self.state.write() = state;
        Ok(is_page_full || checkpoints.len() == MAX_CHECKPOINTS)
    }

    /// Adds the deletions of those `old` items that need not be kept.
    ///
    /// The rows of an item depend on the checkpoint before it. `checkpoint` is the one before all items, and
    /// `later` are those that follow.
    fn collect_deletions(
        &self,
        rows: &mut Rows<'_>,
        view: &View<'_>,
        old: &[Stored],
        mut checkpoint: Checkpoint,
        later: &[Checkpoint],
    ) -> Result<()> {
        let mut later = later.iter().peekable();
        for (seq, item) in old {
            while let Some(passed) = later.next_if(|next| next.seq < *seq) {
                checkpoint = passed.clone();
            }
            let current_fact = if let Body::Fact(key, _) = &item.body { view.fact(key)? } else { None };
            if is_kept(item, current_fact.as_ref()) {
                continue;
            }

            let mut changes = self.indexer.deletion(*seq, item, &checkpoint);
            if !item.id.series.facts {
                rows.deletes(Content::Messages);
                // Its row in `log` goes with the whole table.
                changes.retain(|change| !matches!(change, Change::LogDeleted(_)));
            }
            rows.changes(view, &changes)?;
        }
        Ok(())
    }

    pub(crate) fn write_deletions(&self, changes: &[Change]) -> Result<()> {
        let mut writer = self.writer.lock();
        let mut rows = Rows::without_new_items(self, &writer, changes.len());
        rows.changes(&self.writer_view(&writer), changes)?;
        rows.commit_any(&mut writer, Purpose::Delete)
    }

    /// Deletes the tables of `log` that contain only rows up to `trimmed`. The one with the last row stays,
    /// because that row shows which batches reached the tables.
    ///
    /// This waits for merges, so the caller must not hold the writer.
    pub(crate) fn drop_tables(&self, trimmed: Seq) -> Result<()> {
        let tree = &self.keyspaces[LOG].tree;
        let last_rows: Vec<Seq> = tree
            .current_version()
            .iter_tables()
            .filter_map(|table| codec::read_seq(table.metadata.key_range.max()).ok())
            .collect();
        let Some(last_row) = last_rows.iter().max() else { return Ok(()) };

        let end = trimmed.min(last_row.saturating_sub(1));
        // The engine would write its list of tables even if it dropped none.
        if last_rows.iter().all(|last| *last > end) {
            return Ok(());
        }
        tree.drop_range(..=end.to_be_bytes()).map_err(|error| self.write_error(error.into()))
    }
}

/// The first checkpoints after `after`, as far as they are older than `before`.
fn checkpoints_before(view: &View<'_>, after: Seq, before: Timestamp) -> Result<Vec<Checkpoint>> {
    let mut found = Vec::new();
    let from = (after + 1).to_be_bytes();
    view.scan(CHECKPOINTS, (Included(&from), Unbounded), ScanOrder::Ascending, |key, value| {
        let checkpoint = codec::read_checkpoint(key, value)?;
        if checkpoint.at >= before {
            return Ok(Break(()));
        }
        found.push(checkpoint);
        Ok(if found.len() == MAX_CHECKPOINTS { Break(()) } else { Continue(()) })
    })?;
    Ok(found)
}

#[cfg(test)]
mod tests {
    use crate::{Embedded, Options, codec::LOG};
    use hongyan_core::{
        model::{Kind, Timestamp},
        store::{Batch, Store as _, conformance::Author, trim_with_amendments},
    };
    use hongyan_test_support::wait::until_blocking;
    use std::{fs, path::Path};

    const TABLES: usize = 4;

    /// A store with ten messages in each table, whose disk is full but for the space of deletions.
    fn full_store(path: &Path) -> Embedded {
        let store = Embedded::open(path, &Options { reserve: 0, ..Options::default() }).unwrap();
        let mut east = Author::new(1);
        for table in 1..=TABLES as u64 {
            let message = |number| east.message("ann", Kind::Private, "bo", table * 1_000 + number, "hi");
            store.append(&Batch { items: (0..10).map(message).collect(), ..Batch::default() }).unwrap();
            store.flush(&store.keyspaces[LOG]).unwrap();
        }
        store.write_checkpoint(Timestamp::from_seconds(10)).unwrap();

        store.space.set_reserve(store.space.free().unwrap() / 2 * 3);
        assert_eq!(table_files(&store), TABLES);
        store
    }

    fn table_files(store: &Embedded) -> usize {
        fs::read_dir(store.keyspaces[LOG].path().join("tables")).unwrap().count()
    }

    /// Repeats the runs of retention, as a node does.
    fn retain_until_freed(store: &Embedded, limit: usize) {
        until_blocking("only the table with the last row is left", || {
            while trim_with_amendments(store, Timestamp::MAX, limit).unwrap() {}
            table_files(store) == 1
        });
    }

    #[test]
    fn retention_frees_a_full_disk_wherever_its_pages_end() {
        for limit in [7, 10, 200] {
            let directory = tempfile::tempdir().unwrap();
            let store = full_store(directory.path());
            retain_until_freed(&store, limit);
        }
    }

    #[test]
    fn retention_frees_the_remaining_tables_once_the_disk_is_no_longer_full() {
        let directory = tempfile::tempdir().unwrap();
        let store = full_store(directory.path());
        trim_with_amendments(&store, Timestamp::MAX, 10).unwrap();

        store.space.set_reserve(0);
        retain_until_freed(&store, 10);
    }

    #[test]
    fn retention_frees_the_tables_of_items_that_were_trimmed_before_a_crash() {
        let directory = tempfile::tempdir().unwrap();
        let store = full_store(directory.path());
        store.trim_items(Timestamp::MAX, 200).unwrap();
        assert_eq!(table_files(&store), TABLES);

        retain_until_freed(&store, 200);
    }
}
