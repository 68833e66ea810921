//! Moves pending rows to the engine's tables, and restores them at a start.
//!
//! Pending rows are in a buffer in memory, and in one *redo record* per batch on disk. An *ingestion* writes
//! a whole buffer as tables, which makes its records obsolete.
//!
//! This uses the engine's trees directly. `Keyspace::start_ingestion` would block all commits while it syncs
//! a table, to protect concurrent writes to the memtable. There are none here.

use super::{BUFFERED, Buffer, Pending};
use crate::{
    codec::{self, BatchId, LAST_BATCH_KEY, LastBatches, RECORD_PREFIX},
    damage::explain,
    embedded::malformed,
    options,
};
use fjall::{AbstractTree as _, Database, Keyspace, compaction::Leveled};
use hongyan_core::store::Result;
use std::{
    collections::VecDeque,
    io,
    path::Path,
    sync::Arc,
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

/// Maximum number of records that one batch deletes.
const MAX_DELETIONS_PER_BATCH: usize = 64;
/// A buffer that fills within this time shows a *rush*: more than about 9,000 messages a second.
const RUSH: Duration = Duration::from_secs(15);

/// Decides when a buffer is ingested, and which records are no longer needed. The store's writer owns it.
///
/// New rows go to the *active* buffer. When that is full, it is *sealed*: it no longer changes, and a thread
/// ingests it.
pub(crate) struct Ingester {
    pending: Arc<Pending>,
    db: Database,
    /// The keyspaces of [`BUFFERED`].
    keyspaces: [Keyspace; 2],
    /// Numbers of the batches that have a record, oldest first.
    records: VecDeque<u64>,
    /// The records up to this batch are in the tables.
    ingested: u64,
    /// When the last buffer was sealed.
    sealed_at: Option<Instant>,
    /// The running ingestion. Its result is the number of the last batch that it has written to tables.
    thread: Option<JoinHandle<fjall::Result<u64>>>,
}

impl Ingester {
    pub(crate) fn new(pending: Arc<Pending>, db: Database, keyspaces: &[Keyspace]) -> Self {
        let keyspaces = BUFFERED.map(|index| keyspaces[index].clone());
        Self { pending, db, keyspaces, records: VecDeque::new(), ingested: 0, sealed_at: None, thread: None }
    }

    /// Applies the records that are newer than the tables. `last_batches` names the last batches in the
    /// tables, and afterwards includes those of the records.
    pub(crate) fn recover(
        &mut self,
        path: &Path,
        meta: &Keyspace,
        last_batches: &mut LastBatches,
    ) -> Result<()> {
        self.flush_memtables(path)?;

        let in_tables = *last_batches;
        self.ingested = BUFFERED.map(|index| in_tables[index]).into_iter().min().unwrap_or_default();

        for record in meta.prefix(RECORD_PREFIX) {
            let (key, value) = record.into_inner().map_err(|error| explain(path, error))?;
            let number = codec::read_record_key(&key).map_err(|error| malformed(meta, error))?;
            self.records.push_back(number);
            if number <= self.ingested {
                continue;
            }

            let mut changes = codec::read_record(&value).map_err(|error| malformed(meta, error))?;
            // A crash can have come between the tables of the two keyspaces, so one may already have this
            // batch.
            changes.retain(|change| number > in_tables[change.list.keyspace()]);
            for change in &changes {
                last_batches[change.list.keyspace()] = number;
            }

            // A record has only the number of its batch. The next batch with pending rows sets the time and
            // the end of the log, and the buffer is not sealed before that.
            self.pending.apply(BatchId { number, ..BatchId::default() }, changes);
        }
        Ok(())
    }

    /// Waits until the memtables of the buffered keyspaces are empty.
    fn flush_memtables(&self, path: &Path) -> Result<()> {
        for keyspace in &self.keyspaces {
            // The journals of format 4 contain rows of these keyspaces. The engine's thread has to write
            // them, because it accounts for the memory of memtables.
            keyspace.rotate_memtable().map_err(|error| explain(path, error))?;
            while keyspace.sealed_memtable_count() > 0 {
                // Fails if that thread has failed.
                self.db.persist(fjall::PersistMode::Buffer).map_err(|error| explain(path, error))?;
                thread::sleep(Duration::from_millis(5));
            }
        }
        Ok(())
    }

    /// Collects the result of the thread. Waits for it if the buffers have reached their limit.
    pub(crate) fn before_commit(&mut self) -> fjall::Result<()> {
        if self.pending.is_at_limit() || self.thread.as_ref().is_some_and(JoinHandle::is_finished) {
            self.join()?;
        }
        Ok(())
    }

    /// The records that the next batch deletes.
    pub(crate) fn obsolete(&self) -> impl Iterator<Item = u64> {
        self.records
            .iter()
            .copied()
            .take(MAX_DELETIONS_PER_BATCH)
            .take_while(|number| *number <= self.ingested)
    }

    /// Applies the changes of a batch that has stored them as a record, and has deleted the
    /// [`Self::obsolete`] records. Starts an ingestion if the active buffer is full.
    pub(crate) fn after_commit(
        &mut self,
        batch: BatchId,
        changes: Vec<codec::ListChange>,
    ) -> fjall::Result<()> {
        let deleted = self.obsolete().count();
        self.records.drain(..deleted);
        if changes.is_empty() {
            return Ok(());
        }

        self.records.push_back(batch.number);
        self.pending.apply(batch, changes);

        if self.thread.is_none() && self.pending.is_active_full() {
            self.start()?;
        }
        Ok(())
    }

    /// Starts an ingestion before the active buffer is full, unless that has few rows.
    pub(crate) fn start_early(&mut self) -> fjall::Result<()> {
        if self.thread.is_none() && self.pending.is_active_large() { self.start() } else { Ok(()) }
    }

    /// Whether an ingestion is running, or obsolete redo records still have to be deleted.
    pub(crate) fn is_at_work(&self) -> bool {
        self.thread.is_some() || self.obsolete().next().is_some()
    }

    /// Seals the active buffer, and ingests it on a new thread.
    pub(crate) fn start(&mut self) -> fjall::Result<()> {
        let sealed = self.pending.seal();
        let is_rush = self.sealed_at.replace(Instant::now()).is_some_and(|before| before.elapsed() < RUSH);
        let merging = if is_rush { options::merging_in_a_rush() } else { options::merging() };

        let pending = self.pending.clone();
        let db = self.db.clone();
        let keyspaces = self.keyspaces.clone();
        let run = move || {
            ingest(&pending, sealed, &db, &keyspaces, &merging).inspect_err(|error| {
                tracing::error!(
                    %error,
                    "cannot write or merge the tables of the index. The node stops at its next write"
                );
            })
        };

        self.thread = Some(thread::Builder::new().name("ingestion".into()).spawn(run)?);
        Ok(())
    }

    /// Waits for the thread, if there is one.
    pub(crate) fn join(&mut self) -> fjall::Result<()> {
        if let Some(thread) = self.thread.take() {
            self.ingested = thread.join().map_err(|_| io::Error::other("the ingestion has panicked"))??;
        }
        Ok(())
    }
}

/// Moves the rows of the sealed buffer to tables, and runs one merge per keyspace if it is due. Returns the
/// buffer's last batch.
fn ingest(
    pending: &Pending,
    sealed: Arc<Buffer>,
    db: &Database,
    keyspaces: &[Keyspace; 2],
    merging: &Arc<Leveled>,
) -> fjall::Result<u64> {
    for (index, keyspace) in BUFFERED.into_iter().zip(keyspaces) {
        write_table(keyspace, index, &sealed)?.finish()?;
    }

    pending.release(&sealed);
    let last = sealed.last().number;
    drop(sealed);

    for keyspace in keyspaces {
        keyspace.tree.compact(merging.clone(), db.supervisor.snapshot_tracker.get_seqno_safe_to_gc())?;
    }
    Ok(last)
}

/// Writes the rows of one keyspace to a table, which is not yet part of the tree.
pub(super) fn write_table<'a>(
    keyspace: &'a Keyspace,
    index: usize,
    buffer: &Buffer,
) -> fjall::Result<lsm_tree::AnyIngestion<'a>> {
    let mut table = keyspace.tree.ingestion()?;
    table.write(LAST_BATCH_KEY, codec::last_batch_value(buffer.last()))?;

    let mut value = Vec::new();
    for (list, position, row) in buffer.sorted(index) {
        match row {
            Some(row) => {
                list.value(&mut value, position, row);
                table.write(list.key(position), &value[..])?;
            }
            None => table.write_tombstone(list.key(position))?,
        }
    }
    Ok(table)
}
