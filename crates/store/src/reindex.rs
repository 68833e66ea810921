//! Indexes items that are in the log: those whose rows were lost, and those that an earlier version could not
//! read.
//!
//! The *index* consists of all rows that are derived from the items, such as histories and inboxes. The
//! core's indexer plans them. Both kinds of work are done while the embedded store is opened.

use crate::{
    Embedded,
    append::{Rows, Tables},
    codec::{self, FACT_LOG, GROUPS, LOG, SUMMARIES},
    error::io_error,
    journal, keyspaces,
    space::Purpose,
};
use fjall::Keyspace;
use hongyan_core::{
    log::Body,
    store::{Batch, Change, Note, Result, ScanOrder, Seq, State, Stored},
};
use hongyan_support::{data_directory::StoreDirectory, disk};
use std::{
    fs,
    io::ErrorKind,
    ops::{
        Bound::Unbounded,
        ControlFlow::{Break, Continue},
    },
    path::Path,
};

/// Maximum number of items that are read at once, and their maximum size in bytes.
const PAGE_ITEMS: usize = 1_000;
const PAGE_BYTES: usize = 16 << 20;
/// Number of notes about unreadable items that are read at once. Notes are the store's own bookkeeping.
const PAGE_NOTES: usize = 100;
/// File with the number of the first batch that has to be indexed again. It exists until that has finished.
const REQUEST: &str = StoreDirectory::REINDEX;

/// Batch numbers for a [`request`] that covers the whole log, and for one that covers nothing.
pub(crate) const ALL_BATCHES: u64 = 0;
pub(crate) const NO_BATCH: u64 = u64::MAX;

/// The store will index the items of the batch (commit) `first` and later ones when it is opened next.
pub(crate) fn request(directory: &Path, first: u64) -> Result<()> {
    let first = requested(directory)?.map_or(first, |earlier| earlier.min(first));
    let path = directory.join(REQUEST);
    disk::replace(&path, format!("{first}\n").as_bytes()).map_err(io_error(&path))
}

/// The first batch of an unfinished [`request`]. An invalid file stands for all batches.
pub(crate) fn requested(directory: &Path) -> Result<Option<u64>> {
    let path = directory.join(REQUEST);
    match fs::read(&path) {
        Ok(bytes) => Ok(Some(String::from_utf8_lossy(&bytes).trim().parse().unwrap_or(ALL_BATCHES))),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(io_error(&path)(error)),
    }
}

/// Whether a change writes one of the `stored` items as it is. They are sorted by position.
fn writes_unchanged_item(change: &Change, stored: &[Stored]) -> bool {
    let Change::Log(seq, item) = change else { return false };
    stored.binary_search_by_key(seq, |(seq, _)| *seq).is_ok_and(|index| stored[index].1 == *item)
}

impl Embedded {
    /// Carries out a [`request`], if there is one.
    pub(crate) fn reindex_requested(&self) -> Result<()> {
        let Some(first) = requested(&self.path)? else { return Ok(()) };
        tracing::info!("indexing the log again after a repair");
        let are_rows_lost = first != NO_BATCH;
        if are_rows_lost {
            self.recover_from_journals()?;
            self.forget_upkeep()?;
        }
        self.reindex(first)?;
        let path = self.path.join(REQUEST);
        fs::remove_file(&path).map_err(io_error(&path))
    }

    /// Restores the items of lost table blocks, as far as the engine's journals (its write-ahead log) still
    /// have them.
    fn recover_from_journals(&self) -> Result<()> {
        let mut numbers = self.journals().map_err(io_error(&self.path))?;
        // The newest version of an item comes first.
        numbers.sort_unstable_by(|a, b| b.cmp(a));

        for number in numbers {
            let path = self.journal_path(number);
            let bytes = match journal::bytes(&path) {
                Err(error) if error.kind() == ErrorKind::NotFound => continue,
                bytes => bytes.map_err(io_error(&path))?,
            };
            for index in [LOG, FACT_LOG] {
                for rows in journal::rows(&bytes, keyspaces::number_of(index)).rchunks(PAGE_ITEMS) {
                    self.write_missing(index, rows)?;
                }
            }
        }
        Ok(())
    }

    /// Writes those of these rows of the keyspace `index` whose position is empty in the log.
    fn write_missing(&self, index: usize, rows: &[(&[u8], &[u8])]) -> Result<()> {
        let keyspace = &self.keyspaces[index];
        let mut changes = Vec::new();
        for (key, value) in rows {
            let has =
                |keyspace: &Keyspace| keyspace.contains_key(key).map_err(|error| self.read_error(error));
            // Look in both keyspaces: a changed item has its original in `log`, and its new version at the
            // same position in `fact_log`.
            if !has(&self.keyspaces[LOG])? && !has(&self.keyspaces[FACT_LOG])? {
                let change =
                    codec::read_seq(key).and_then(|seq| Ok(Change::Log(seq, codec::read_log(value)?)));
                changes.push(change.map_err(|error| self.malformed(keyspace, error))?);
            }
        }
        self.write_deletions(&changes)
    }

    /// Lets the node repeat its erasures, deletions and purges, and derive the summaries again. The lost rows
    /// may have been their results.
    fn forget_upkeep(&self) -> Result<()> {
        self.forget_purges()?;
        let remove = |keyspace, from: &[u8], end: Option<&[u8]>| {
            self.rewrite(keyspace, from, end, |key, _, rows| {
                rows.remove(keyspace, key);
                Ok(())
            })
        };

        let notes = Note::all_upkeep();
        remove(GROUPS, &codec::note_key(&notes.start.0), Some(&codec::note_key(&notes.end.0)))?;
        remove(SUMMARIES, codec::AFTER_LAST_BATCH_KEY, None)
    }

    /// Indexes the items that were written by the batch `first` or later. The rows are the same as those that
    /// were lost.
    fn reindex(&self, first: u64) -> Result<()> {
        let mut after = self.last_before(first)?;
        loop {
            let items = self.view().log(after, Seq::MAX, PAGE_ITEMS, PAGE_BYTES)?;
            let Some((last, _)) = items.last() else { return Ok(()) };
            after = *last;
            // `Indexer::plan` gives the items of a batch consecutive positions.
            for run in items.chunk_by(|(before, _), (seq, _)| before + 1 == *seq) {
                self.reindex_run(run)?;
            }
        }
    }

    /// Indexes the items that have a [`Note::unreadable`], as far as this version can read them.
    pub(crate) fn index_readable(&self) -> Result<()> {
        let mut after = 0;
        loop {
            let mut writer = self.writer.lock();
            let tables = Tables::new(self.writer_view(&writer), &writer);
            let notes = tables.view.notes(&Note::unreadable_after(after), PAGE_NOTES)?;
            let Some((_, last)) = notes.last() else { return Ok(()) };
            after = *last;

            let mut readable = Vec::new();
            for (_, seq) in notes {
                let item = tables.view.items(&[seq])?.pop().flatten();
                if let Some(item) = item.filter(|item| item.body != Body::Unreadable) {
                    readable.push(((seq, item), tables.view.checkpoint(seq - 1)?));
                }
            }

            let changes = self.indexer.plan_again(&readable, &tables)?;
            let mut rows = Rows::without_new_items(self, &writer, changes.len());
            rows.changes(&tables.view, &changes)?;
            rows.commit_any(&mut writer, Purpose::Delete)?;
            writer.note_recalls(&changes);
        }
    }

    /// Position of the last item that was written before the batch `first`.
    fn last_before(&self, first: u64) -> Result<Seq> {
        let mut last = 0;
        self.view().scan(LOG, (Unbounded, Unbounded), ScanOrder::Descending, |key, value| {
            if codec::split_log(value)?.0 >= first {
                return Ok(Continue(()));
            }
            last = codec::read_seq(key)?;
            Ok(Break(()))
        })?;
        Ok(last)
    }

    /// Indexes items with consecutive positions.
    fn reindex_run(&self, mut items: &[Stored]) -> Result<()> {
        let mut indexer = self.indexer;
        // The stored checkpoints remain valid, so plan no new ones.
        indexer.checkpoint_every = u64::MAX;

        while let Some(&(first, _)) = items.first() {
            let mut writer = self.writer.lock();
            let view = self.writer_view(&writer);
            let checkpoint = view.checkpoint(first - 1)?;

            // Stops at the next checkpoint, because the rows of later items depend on it.
            let end = view.next_checkpoint(first)?.unwrap_or(Seq::MAX);
            let (current, later) = items.split_at(items.partition_point(|(seq, _)| *seq <= end));
            items = later;

            // Plan the items as if they were appended again.
            let state = State { seq: first - 1, checkpoint, ..State::default() };
            let batch =
                Batch { items: current.iter().map(|(_, item)| item.clone()).collect(), ..Batch::default() };
            let tables = Tables::new(view, &writer);
            let mut changes = indexer.plan(&state, &batch, &tables)?.changes;

            let mut rows = Rows::without_new_items(self, &writer, changes.len());
            // Items themselves are written only if a recall erases them.
            changes.retain(|change| !writes_unchanged_item(change, current));
            rows.changes(&tables.view, &changes)?;
            rows.commit(&mut writer, Purpose::Store)?;
            writer.note_recalls(&changes);
        }
        Ok(())
    }
}
