//! Removes deleted content from the files.
//!
//! The engine overwrites nothing: old values stay in journals until these are replaced, and in tables until these are merged. A purge
//! forces both.

use crate::{
    Embedded,
    append::Rows,
    codec::{self, LOG},
    deleted::Content,
    error::io_error,
    rewriting::{with_slow_deletion, with_small_syncs},
    snapshot::SNAPSHOTS,
    space::Purpose,
};
use fjall::{Keyspace, PersistMode};
use hongyan_core::{
    model::Timestamp,
    store::{
        Change, Result, Seq, StoreError,
        index::{is_placeholder, placeholder},
    },
};
use hongyan_support::disk;
use std::{
    fs,
    ops::{
        Bound::{Excluded, Included},
        ControlFlow::{Break, Continue},
    },
    time::{Duration, Instant},
};

/// The engine begins a new journal only when the current one has 64 MB. A purge fills it with rows of this size.
const PADDING: usize = 1 << 20;
const JOURNAL: u64 = 64 << 20;
/// Trimmed rows that are replaced at a time.
const ROWS: usize = 2_000;
/// Longest wait for the engine to delete files. Running reads keep them.
const WAIT: Duration = Duration::from_secs(120);

impl Embedded {
    /// Removes everything that was erased, recalled or deleted before the call from all files. Reads and appends continue. If a message
    /// was deleted, the log is written again, which needs free space of its size.
    ///
    /// # Errors
    /// [`StoreError::Full`] if there is not enough space. Other errors if files cannot be read or written.
    pub fn purge(&self) -> Result<()> {
        let mut contents = Vec::new();
        for content in Content::ALL {
            contents.extend(self.needs_purge(content)?.then_some(content));
        }
        let keyspaces: Vec<_> = contents
            .iter()
            .flat_map(|content| content.keyspaces())
            .map(|index| &self.keyspaces[*index])
            .collect();
        let Some(largest) = keyspaces.iter().map(|keyspace| keyspace.disk_space()).max() else {
            return Ok(());
        };
        self.space.check(largest + 2 * JOURNAL, Purpose::Store)?;
        let (mut batch, trimmed) = self.position();
        if contents.contains(&Content::Messages) {
            self.replace_trimmed(trimmed)?;
            // The placeholders count as deletions. What was trimmed meanwhile needs another purge.
            batch =
                Some(self.position()).filter(|(_, now)| *now == trimmed).map_or(batch, |(batch, _)| batch);
        }
        let journals = self.journals().map_err(io_error(&self.path))?;
        let journals: Vec<_> =
            journals.iter().map(|number| self.path.join(format!("{number}.jnl"))).collect();
        with_slow_deletion(&self.path, &journals, || self.replace_journals())?;
        keyspaces.into_iter().chain([&self.meta]).try_for_each(|keyspace| self.replace_tables(keyspace))?;
        {
            let _no_snapshot = self.snapshots.write();
            disk::remove(&self.path.join(SNAPSHOTS)).map_err(io_error(&self.path))?;
        }
        self.set_purged(&contents, batch)
    }

    /// The number of the last batch, and how far the log was trimmed then.
    fn position(&self) -> (u64, Seq) {
        let writer = self.writer.lock();
        (writer.acknowledged().batch.number, self.state.read().trimmed)
    }

    pub(crate) fn replace_journals(&self) -> Result<()> {
        let journals = || self.journals().map_err(io_error(&self.path));
        let newest = journals()?.into_iter().max();
        self.wait("begin a new journal", || {
            (0..8).try_for_each(|_| self.pad(PADDING))?;
            self.flush(&self.meta)?;
            Ok(journals()?.into_iter().max() > newest)
        })?;
        self.wait("delete the old journals", || {
            self.keyspaces.iter().try_for_each(|keyspace| self.flush(keyspace))?;
            self.collect()?;
            Ok(journals()?.into_iter().min() > newest)
        })
    }

    fn replace_tables(&self, keyspace: &Keyspace) -> Result<()> {
        let tables = keyspace.path().join("tables");
        let old: Vec<_> =
            fs::read_dir(&tables).map_err(io_error(&tables))?.flatten().map(|table| table.path()).collect();
        // A merge keeps the values that a running read may need.
        let written = self.db.visible_seqno();
        self.wait("finish reads", || {
            self.collect().map(|()| self.db.supervisor.snapshot_tracker.get_seqno_safe_to_gc() >= written)
        })?;
        with_slow_deletion(&self.path, &old, || {
            with_small_syncs(&tables, || keyspace.major_compact())
                .map_err(|error| self.ingestion_error(error))?;
            self.wait("delete the old tables", || {
                self.collect().map(|()| old.iter().all(|table| !table.exists()))
            })
        })
    }

    /// Trimming hides the rows of `log`, and drops only whole tables. This replaces the remaining ones with placeholders.
    fn replace_trimmed(&self, trimmed: Seq) -> Result<()> {
        let mut after = 0;
        while after < trimmed {
            let mut changes = Vec::new();
            let (from, upto) = (after.to_be_bytes(), trimmed.to_be_bytes());
            after = trimmed;
            self.view().scan(LOG, (Excluded(&from), Included(&upto)), false, |key, value| {
                let (seq, item) = (codec::read_seq(key)?, codec::read_log(value)?);
                // Before format 2, `log` also had facts.
                let is_kept = is_placeholder(&item) || item.id.series.facts;
                changes
                    .extend(placeholder(item.id).filter(|_| !is_kept).map(|empty| Change::Log(seq, empty)));
                if changes.len() < ROWS {
                    return Ok(Continue(()));
                }
                after = seq;
                Ok(Break(()))
            })?;
            self.write_deletions(&changes)?;
        }
        Ok(())
    }

    pub(crate) fn pad(&self, bytes: usize) -> Result<()> {
        let mut writer = self.writer.lock();
        let mut rows = Rows::new(self, &writer, Timestamp::ZERO, 0, 0);
        rows.padding(bytes);
        rows.commit(&mut writer, Purpose::Delete)
    }

    pub(crate) fn flush(&self, keyspace: &Keyspace) -> Result<()> {
        keyspace.rotate_memtable().map_err(|error| self.write_error(error))?;
        self.wait("write a table", || Ok(keyspace.sealed_memtable_count() == 0))
    }

    /// Lets the engine delete the files that it no longer needs. It does so when it replaces a memtable.
    pub(crate) fn collect(&self) -> Result<()> {
        self.pad(0)?;
        self.flush(&self.meta)
    }

    fn wait(&self, what: &str, mut is_done: impl FnMut() -> Result<bool>) -> Result<()> {
        let (started, mut pause) = (Instant::now(), Duration::from_millis(5));
        while !is_done()? {
            // Fails if a thread of the engine has crashed.
            self.db.persist(PersistMode::Buffer).map_err(|error| self.write_error(error))?;
            if started.elapsed() > WAIT {
                let path = self.path.display();
                return Err(StoreError::Unavailable(format!(
                    "the store in {path} did not {what} within {} s",
                    WAIT.as_secs()
                )));
            }
            std::thread::sleep(pause);
            pause = (pause * 2).min(Duration::from_millis(200));
        }
        Ok(())
    }
}
