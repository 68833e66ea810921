//! Removes deleted content from the files.
//!
//! The engine, fjall, overwrites nothing: old values stay in its journals until these are replaced, and in
//! its tables until these are merged. A purge forces both. It merges the keyspaces of facts completely, but
//! only those tables of `log` from which something was deleted.
//!
//! | module | purpose |
//! | --- | --- |
//! | `replacements` | replaces recalled and erased items in the tables of `log` with their blank versions |
//! | `levels` | moves all tables of `log` to the last level, so that none overlaps another one |
//! | `merging` | merges tables of `log`, and replaces or removes rows during the merge |
//! | `rewriting` | keeps the node responsive |

mod levels;
mod merging;
mod replacements;
mod rewriting;
#[cfg(test)]
mod tests;

pub(crate) use merging::EditFactory;

use crate::{
    Embedded,
    append::Rows,
    codec::{FACT_LOG, LOG},
    deleted::Content,
    error::io_error,
    snapshot::SNAPSHOTS,
    space::Purpose,
};
use fjall::{AbstractTree as _, Keyspace, PersistMode};
use hongyan_core::store::{Result, Seq, StoreError};
use hongyan_support::{disk, pace::Pace};
use merging::Edit;
use rewriting::{with_slow_deletion, with_small_syncs};
use std::{
    collections::BTreeSet,
    fs,
    path::PathBuf,
    time::{Duration, Instant},
};

/// The engine begins a new journal only when the current one has 64 MB. A purge fills it with padding, this
/// many bytes at a time.
const PADDING_PER_STEP: usize = 8 << 20;
const JOURNAL_BYTES: u64 = 64 << 20;
/// Bytes of padding in one commit: if the store is idle, and if other commits have to wait for it.
const IDLE_PAD: usize = 1 << 20;
const BUSY_PAD: usize = 128 << 10;
/// Longest wait for the engine to delete files. Running reads keep them.
const MAX_WAIT: Duration = Duration::from_secs(120);
/// Longest wait for the deletion of redo records. A purge is only slower without it.
const SHRINK_TIME: Duration = Duration::from_secs(2);

/// The store at the beginning of a purge.
#[derive(Clone, Copy)]
struct Beginning {
    /// The number of the last batch.
    batch: u64,
    /// The position of the last row in `log`.
    last_item: Seq,
    /// How far the log was trimmed.
    trimmed: Seq,
}

impl Embedded {
    /// Removes everything that was erased, recalled or deleted before the call from all files. Reads and
    /// appends continue. Stopping `pace` interrupts the purge between two tables. After an interruption or a
    /// crash, the next purge handles the remaining tables.
    ///
    /// # Errors
    /// [`StoreError::NoRoom`] if there is not enough space. Other errors if files cannot be read or written.
    pub fn purge(&self, pace: &Pace) -> Result<()> {
        let before = self.unused_files()?;
        self.purge_files(pace).inspect_err(|_| {
            // The engine deletes the output of a failed merge only at its next start.
            let unused = self.unused_files().unwrap_or_default();
            self.abandoned.lock().extend(unused.difference(&before).cloned());
        })
    }

    /// The steps of a purge:
    ///
    /// 1. Find the kinds of content of which something was deleted, and check the disk space.
    /// 2. Replace the journals.
    /// 3. Rewrite the affected tables of `log`, and merge the other affected keyspaces and `meta`.
    /// 4. Delete the snapshots, whose links keep old files, and record the purge.
    fn purge_files(&self, pace: &Pace) -> Result<()> {
        let mut contents = Vec::new();
        for content in Content::ALL {
            if self.needs_purge(content)? {
                contents.push(content);
            }
        }

        let merged: BTreeSet<_> = contents.iter().flat_map(|content| content.keyspaces()).copied().collect();
        let Some(largest) = merged.iter().map(|index| self.keyspaces[*index].disk_space()).max() else {
            return Ok(());
        };
        let lacking = self.space.lacking(largest + 2 * JOURNAL_BYTES, Purpose::Store)?;
        if lacking > 0 {
            return Err(StoreError::NoRoom { mib: lacking.div_ceil(1 << 20) });
        }

        self.shrink_meta()?;
        let beginning = self.beginning();
        let journals = self.journals().map_err(io_error(&self.path))?;
        let journal_files: Vec<_> = journals.into_iter().map(|number| self.journal_path(number)).collect();
        with_slow_deletion(&self.path, &journal_files, || self.replace_journals())?;
        self.delete_abandoned()?;

        if contents.contains(&Content::Messages) {
            self.purge_log(beginning, pace)?;
        }
        for index in merged {
            pace.check().map_err(io_error(&self.path))?;
            self.merge_completely(&self.keyspaces[index])?;
        }
        self.merge_completely(&self.meta)?;

        {
            let _no_snapshot = self.snapshots.write();
            disk::remove(&self.path.join(SNAPSHOTS)).map_err(io_error(&self.path))?;
        }
        self.set_purged(&contents, beginning.batch)
    }

    /// Moves the [pending rows](crate::pending) to tables, so that the keyspace `meta` loses their redo
    /// records. The engine rewrites `meta` several times during a purge, and commits wait while it syncs a
    /// large table.
    fn shrink_meta(&self) -> Result<()> {
        let mut writer = self.writer.lock();
        if let Err(error) = writer.ingester.start_early() {
            writer.fail();
            return Err(self.write_error(error));
        }
        drop(writer);

        let began = Instant::now();
        while began.elapsed() < SHRINK_TIME && self.writer.lock().ingester.is_at_work() {
            // Each commit deletes some records.
            self.pad(0)?;
            std::thread::sleep(Duration::from_millis(1));
        }
        Ok(())
    }

    /// The files of all keyspaces that are no current tables.
    fn unused_files(&self) -> Result<BTreeSet<PathBuf>> {
        let mut unused = BTreeSet::new();
        for keyspace in self.keyspaces.iter().chain([&self.meta]) {
            let files = table_files(keyspace)?;
            unused.extend(not_current(keyspace, &files).cloned());
        }
        Ok(unused)
    }

    /// Deletes the files that an earlier, failed purge has left. Call this when the journals have been
    /// replaced. The engine has then completed the tables that it was writing during the failure, so they are
    /// not mistaken for such files.
    fn delete_abandoned(&self) -> Result<()> {
        let unused = self.unused_files()?;
        let mut abandoned = self.abandoned.lock();
        for file in abandoned.iter().filter(|file| unused.contains(*file)) {
            disk::remove(file).map_err(io_error(file))?;
        }
        abandoned.clear();
        Ok(())
    }

    fn beginning(&self) -> Beginning {
        let writer = self.writer.lock();
        Beginning {
            batch: writer.acknowledged().batch.number,
            last_item: writer.last_item(),
            trimmed: self.state.read().trimmed,
        }
    }

    /// Removes trimmed and replaced items from the tables of `log`. Call this when the journals have been
    /// replaced. A start would otherwise write rows again that the tables no longer have.
    fn purge_log(&self, beginning: Beginning, pace: &Pace) -> Result<()> {
        let log = &self.keyspaces[LOG];
        let files = table_files(log)?;
        self.finish_reads()?;

        self.drop_tables(beginning.trimmed)?;
        self.flatten_log()?;
        if !self.has_single_versions()? {
            self.replace_repeated_rows(pace)?;
            self.set_single_versions()?;
        }
        self.apply_replacements(beginning, pace)?;

        self.await_deletion(log, &files)?;
        self.flush(&self.keyspaces[FACT_LOG])
    }

    /// Makes the engine begin a new journal, and delete all that exist now.
    pub(crate) fn replace_journals(&self) -> Result<()> {
        let journals = || self.journals().map_err(io_error(&self.path));
        let newest = journals()?.into_iter().max();
        self.wait("begin a new journal", || {
            self.fill_journal()?;
            self.flush(&self.meta)?;
            Ok(journals()?.into_iter().max() > newest)
        })?;
        self.wait("delete the old journals", || {
            self.keyspaces.iter().try_for_each(|keyspace| self.flush(keyspace))?;
            self.collect()?;
            Ok(journals()?.into_iter().min() > newest)
        })
    }

    /// Writes [`PADDING_PER_STEP`] bytes to the journal.
    fn fill_journal(&self) -> Result<()> {
        let first = self.beginning().batch;
        let mut pads = 0;
        let mut written = 0;
        while written < PADDING_PER_STEP {
            // Each pad is one batch, so any further batch is from somebody else.
            let has_other_commits = self.beginning().batch > first + pads;
            let bytes = if has_other_commits { BUSY_PAD } else { IDLE_PAD };
            self.pad(bytes)?;
            pads += 1;
            written += bytes;
        }
        Ok(())
    }

    /// Merges all tables of a keyspace.
    fn merge_completely(&self, keyspace: &Keyspace) -> Result<()> {
        let old = table_files(keyspace)?;
        self.finish_reads()?;
        self.replace_tables(keyspace, &old, || {
            let merged = self.with_filter(Edit::default(), || keyspace.major_compact());
            merged.map_err(|error| self.ingestion_error(error))
        })?;
        require_deleted(&old)
    }

    /// Waits for the running reads, because a merge keeps the old values that they may need.
    fn finish_reads(&self) -> Result<()> {
        let written = self.db.visible_seqno();
        self.wait("finish reads", || self.collect().map(|()| self.oldest_read() >= written))
    }

    /// No read needs a value that was overwritten before this sequence number of the engine.
    fn oldest_read(&self) -> u64 {
        self.db.supervisor.snapshot_tracker.get_seqno_safe_to_gc()
    }

    /// Runs `merge`, and waits until those of the tables `old` are deleted that it has replaced.
    fn replace_tables(
        &self,
        keyspace: &Keyspace,
        old: &[PathBuf],
        merge: impl FnOnce() -> Result<()>,
    ) -> Result<()> {
        with_slow_deletion(&self.path, old, || {
            with_small_syncs(&keyspace.path().join("tables"), merge)?;
            self.await_deletion(keyspace, old)
        })
    }

    /// Waits until each of these files is deleted, or is a current table of the keyspace.
    fn await_deletion(&self, keyspace: &Keyspace, files: &[PathBuf]) -> Result<()> {
        self.wait("delete the old tables", || {
            self.collect()?;
            Ok(not_current(keyspace, files).all(|file| !file.exists()))
        })
    }

    /// Commits a batch that has only this many bytes of padding.
    pub(crate) fn pad(&self, bytes: usize) -> Result<()> {
        let mut writer = self.writer.lock();
        let mut rows = Rows::without_new_items(self, &writer, 0);
        rows.padding(bytes);
        rows.commit(&mut writer, Purpose::Delete)
    }

    /// Writes the memtable of a keyspace to a table, and waits for it.
    pub(crate) fn flush(&self, keyspace: &Keyspace) -> Result<()> {
        keyspace.rotate_memtable().map_err(|error| self.write_error(error))?;
        self.wait("write a table", || Ok(keyspace.sealed_memtable_count() == 0))
    }

    /// Lets the engine delete the files that it no longer needs. It does so when it replaces a memtable.
    pub(crate) fn collect(&self) -> Result<()> {
        self.pad(0)?;
        self.flush(&self.meta)
    }

    /// Calls `is_done` until it returns `true`, for at most [`MAX_WAIT`]. `what` is for the error.
    fn wait(&self, what: &str, mut is_done: impl FnMut() -> Result<bool>) -> Result<()> {
        let started = Instant::now();
        let mut pause = Duration::from_millis(5);
        while !is_done()? {
            // Fails if a thread of the engine has crashed.
            self.db.persist(PersistMode::Buffer).map_err(|error| self.write_error(error))?;
            if started.elapsed() > MAX_WAIT {
                let path = self.path.display();
                return Err(StoreError::Unavailable(format!(
                    "the store in {path} did not {what} within {} s. Restart the node, and try again",
                    MAX_WAIT.as_secs()
                )));
            }
            std::thread::sleep(pause);
            pause = (pause * 2).min(Duration::from_millis(200));
        }
        Ok(())
    }
}

/// The files in the directory of a keyspace's tables. They include tables that the engine has not deleted
/// yet.
fn table_files(keyspace: &Keyspace) -> Result<Vec<PathBuf>> {
    let tables = keyspace.path().join("tables");
    let entries = fs::read_dir(&tables).map_err(io_error(&tables))?;
    entries.map(|entry| Ok(entry.map_err(io_error(&tables))?.path())).collect()
}

/// Those of the files that are no current tables of the keyspace.
fn not_current<'a>(keyspace: &Keyspace, files: &'a [PathBuf]) -> impl Iterator<Item = &'a PathBuf> + use<'a> {
    let version = keyspace.tree.current_version();
    let current: BTreeSet<_> = version.iter_tables().map(|table| table.id().to_string()).collect();
    files
        .iter()
        .filter(move |file| !current.contains(&*file.file_name().unwrap_or_default().to_string_lossy()))
}

/// Fails if a merge has left one of these tables. The engine declines a merge without an error.
fn require_deleted(tables: &[PathBuf]) -> Result<()> {
    match tables.iter().find(|table| table.exists()) {
        Some(table) => Err(StoreError::Unavailable(format!("the store did not replace {}", table.display()))),
        None => Ok(()),
    }
}
