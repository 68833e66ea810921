//! Collects the rows of one commit, and writes them with one engine batch and one fdatasync.
//!
//! Rows of `history` and `inbox` bypass the memtables: they are *pending* in a buffer of our own, and the
//! batch stores them as one *redo record* in the keyspace `meta`. See [`crate::pending`].
//!
//! Invariant: a reader who finds an item also finds its rows.

use super::Writer;
use crate::{
    Embedded,
    codec::{
        self, BATCH_KEY, BatchHeader, BatchId, FACT_LOG, GROUPS, KEYSPACES, LAST_BATCH_KEY, LOG, LastBatches,
        ListChange, MAX_KEY, NOTES, STATE_KEY,
    },
    deleted::{Content, SINGLE_VERSIONS_KEY},
    embedded::malformed,
    lists, options,
    read::View,
    space::Purpose,
};
use fjall::{Keyspace, OwnedWriteBatch, PersistMode, Slice};
use hongyan_core::{
    log::Item,
    model::Timestamp,
    store::{Change, Result, Seq, State, StoreError},
};
use std::{
    borrow::Cow,
    sync::{Arc, atomic::Ordering},
    time::Instant,
};

/// Rows that are written together.
pub(crate) struct Rows<'a> {
    store: &'a Embedded,
    /// Keyspace, key, and the value unless the row is deleted.
    rows: Vec<(usize, Slice, Option<Slice>)>,
    /// Changes of `history` and `inbox`, see [`crate::pending`].
    pending: Vec<ListChange>,
    /// The items that are written or deleted, see [`crate::newest`].
    items: Vec<(Seq, Option<Arc<Item>>)>,
    /// Rows of the keyspace `meta`, such as the batch header and the end of the log.
    meta: Vec<(&'static [u8], Slice)>,
    id: BatchId,
    last_batches: LastBatches,
    last_item: Seq,
    /// Size of keys and values in bytes.
    bytes: u64,
    buffers: codec::Buffers,
}

impl<'a> Rows<'a> {
    /// Begins the next batch.
    ///
    /// * `at`: the current time. Reports of lost batches contain it.
    /// * `seq`: the end of the log after this batch.
    /// * `capacity`: the expected number of changes of `history` and `inbox`.
    pub(crate) fn new(
        store: &'a Embedded,
        writer: &Writer,
        at: Timestamp,
        seq: Seq,
        capacity: usize,
    ) -> Self {
        let id = writer.last.max_each(BatchId { number: writer.last.number + 1, at, seq });
        let header = codec::header_value(&BatchHeader { id, before: writer.last_batches });

        let mut rows = Self {
            store,
            rows: Vec::new(),
            pending: Vec::with_capacity(capacity),
            items: Vec::new(),
            meta: vec![(BATCH_KEY, Slice::from(&header[..]))],
            id,
            last_batches: writer.last_batches,
            last_item: writer.last_item,
            bytes: 0,
            buffers: Default::default(),
        };
        // A new store has no overwritten rows in `log`, so no purge has to search for them.
        if id.number == 1 {
            rows.mark(SINGLE_VERSIONS_KEY, 1);
        }
        rows
    }

    /// Begins a batch that appends no item. It gets the time and the end of the log of the previous batch.
    pub(crate) fn without_new_items(store: &'a Embedded, writer: &Writer, capacity: usize) -> Self {
        Self::new(store, writer, Timestamp::ZERO, 0, capacity)
    }

    /// Adds or replaces a row.
    pub(crate) fn put(&mut self, keyspace: usize, key: &[u8], value: &[u8]) {
        if key.len() > MAX_KEY {
            // The key contains an id that a node has accepted without checking its length. The item is in the
            // log of every node, so an error would stop all of them.
            tracing::error!(
                bytes = key.len(),
                keyspace = KEYSPACES[keyspace],
                "an item was not indexed, because an id in it is too long"
            );
            return;
        }

        // For `log`, only a new last row counts as a change, see `Self::log`.
        if keyspace != LOG {
            self.last_batches[keyspace] = self.id.number;
        }
        self.bytes += (key.len() + value.len()) as u64;
        self.rows.push((keyspace, Slice::from(key), Some(Slice::from(value))));
    }

    /// Deletes a row.
    pub(crate) fn remove(&mut self, keyspace: usize, key: &[u8]) {
        if keyspace != LOG {
            self.last_batches[keyspace] = self.id.number;
        }
        self.rows.push((keyspace, Slice::from(key), None));
    }

    /// Adds a change of `history` or `inbox`.
    pub(crate) fn change_list(&mut self, change: ListChange) {
        self.pending.push(change);
    }

    /// Adds or replaces an item. A new item is appended to `log`. A fact, or a new version of a stored item,
    /// is written to `fact_log`. [`crate::purge`] explains why.
    fn log(&mut self, seq: Seq, item: &Item) {
        if item.id.series.facts {
            self.put_item(FACT_LOG, seq, item);
        } else if seq <= self.last_item {
            self.put_item(FACT_LOG, seq, item);
            self.deletes(Content::Messages);
        } else {
            self.put_item(LOG, seq, item);
            // After a restart, `check` finds the last batch in the tables by the last row of `log`.
            self.last_item = seq;
            self.last_batches[LOG] = self.id.number;
        }
    }

    /// Adds or replaces a row of `log` or `fact_log`.
    pub(crate) fn put_item(&mut self, keyspace: usize, seq: Seq, item: &Item) {
        let mut value = std::mem::take(&mut self.buffers.value);
        codec::log_value(&mut value, self.id.number, item);
        self.put(keyspace, &seq.to_be_bytes(), &value);
        self.buffers.value = value;
    }

    /// Records the end of the log.
    pub(crate) fn state(&mut self, state: &State) -> Result<()> {
        let value = codec::state_value(state).map_err(|error| malformed(&self.store.meta, error))?;
        self.meta.push((STATE_KEY, value.into()));
        Ok(())
    }

    /// Records that the batch deletes or replaces content, so that the next purge removes it from the files.
    pub(crate) fn deletes(&mut self, content: Content) {
        self.mark(content.deleted_key(), self.id.number);
    }

    /// Adds a number to `meta`, once for each key.
    pub(crate) fn mark(&mut self, key: &'static [u8], number: u64) {
        if self.meta.iter().all(|(known, _)| *known != key) {
            self.meta.push((key, number.to_be_bytes().into()));
        }
    }

    /// Adds a row of zeros that nobody reads. A [purge](crate::purge) fills the engine's journal with them.
    pub(crate) fn padding(&mut self, bytes: usize) {
        self.bytes += bytes as u64;
        self.meta.push((b"padding", vec![0; bytes].into()));
    }

    /// Adds changes, and updates the [`lists`] of groups and names. `view` is the store before the changes.
    pub(crate) fn changes(&mut self, view: &View<'_>, changes: &[Change]) -> Result<()> {
        for change in changes {
            if let Change::LogDeleted(seq) = change
                && let Some(item) = view.items(&[*seq])?.pop().flatten()
                && let Some(content) = Content::of(&item)
            {
                self.deletes(content);
            }
            self.change(change)?;
        }

        lists::update(view, changes, self)
    }

    /// Adds the rows of one change.
    pub(super) fn change(&mut self, change: &Change) -> Result<()> {
        if let Some(change) = ListChange::from_change(change) {
            self.change_list(change);
            return Ok(());
        }
        if let Change::Log(seq, item) = change {
            self.log(*seq, item);
            self.items.push((*seq, Some(item.clone())));
            return Ok(());
        }
        if let Change::LogDeleted(seq) = change {
            // Only facts are deleted one by one, see `trim`.
            self.remove(FACT_LOG, &seq.to_be_bytes());
            self.items.push((*seq, None));
            return Ok(());
        }

        let mut buffers = std::mem::take(&mut self.buffers);
        let encoded = codec::rows(change, &mut buffers, |table, key, value| {
            let (keyspace, key) = match table {
                NOTES => (GROUPS, Cow::Owned(codec::note_key(key))),
                _ => (table, Cow::Borrowed(key)),
            };
            match value {
                Some(value) => self.put(keyspace, &key, value),
                None => self.remove(keyspace, &key),
            }
        });
        self.buffers = buffers;
        encoded.map_err(|error| malformed(&self.store.meta, error))
    }

    /// Commits the rows, unless there are none.
    pub(crate) fn commit_any(self, writer: &mut Writer, purpose: Purpose) -> Result<()> {
        if self.rows.is_empty() && self.pending.is_empty() { Ok(()) } else { self.commit(writer, purpose) }
    }

    /// Writes the rows to disk and makes them readable. `purpose` decides how much of the reserved disk space
    /// they may use.
    ///
    /// Checks the space, completes the batch with the redo record, writes it, and publishes it. A lack of
    /// space leaves the writer usable; any later error makes it refuse all further writes.
    pub(crate) fn commit(mut self, writer: &mut Writer, purpose: Purpose) -> Result<()> {
        if writer.failed {
            return Err(StoreError::Failed(
                "an earlier write failed, see the log. Check the disk, then restart the node".into(),
            ));
        }

        let record = codec::record_value(&self.pending);
        self.store.space.check(self.bytes + record.len() as u64, purpose)?;

        let ingested = writer.ingester.before_commit();
        writer.failed = ingested.is_err();
        ingested.map_err(|error| self.store.ingestion_error(error))?;

        let mut batch = self.take_batch();
        if !record.is_empty() {
            batch.insert(&self.store.meta, codec::record_key(self.id.number), record);
        }
        // The rows of these earlier redo records have reached the tables.
        for number in writer.ingester.obsolete() {
            batch.remove(&self.store.meta, codec::record_key(number));
        }
        for change in &self.pending {
            self.last_batches[change.list.keyspace()] = self.id.number;
        }

        let written = self.write_durably(batch);
        writer.failed = written.is_err();
        written.map_err(|error| self.store.write_error(error))?;

        self.publish(writer)
    }

    /// Writes the engine's batch, and waits for the fdatasync.
    fn write_durably(&self, batch: OwnedWriteBatch) -> fjall::Result<()> {
        let started = Instant::now();
        let written = batch.durability(Some(PersistMode::SyncData)).commit();

        if let Some(observer) = self.store.commits.get() {
            observer(started.elapsed());
        }
        self.store.space.responded();
        written
    }

    /// After the fdatasync: shows the rows to readers, records the batch as acknowledged, and starts to write
    /// the tables that are due.
    fn publish(self, writer: &mut Writer) -> Result<()> {
        // This precedes `complete`, so that a reader who finds an item also finds its rows.
        let ingesting = writer.ingester.after_commit(self.id, self.pending);
        self.store.complete.store(self.store.db.visible_seqno(), Ordering::Release);
        let mut newest = self.store.newest.write();
        self.items.into_iter().for_each(|(seq, item)| newest.set(seq, item));
        drop(newest);

        writer.last = self.id;
        writer.last_batches = self.last_batches;
        writer.last_item = self.last_item;
        let acknowledged = writer.acks.acknowledge(writer.last, writer.last_batches);
        writer.failed = acknowledged.is_err();
        acknowledged?;

        let keyspaces = &self.store.keyspaces;
        writer.memtables.after_commit(keyspaces.iter().chain([&self.store.meta]));
        let size = |keyspace: &Keyspace| options::memtable_size(keyspace.name(), self.store.memtable);
        let all = keyspaces.iter().chain([&self.store.meta]).map(|keyspace| (keyspace, size(keyspace)));

        // The batch is stored, so it must not be reported as failed.
        if let Err(error) = ingesting.and_then(|()| writer.rotation.after_commit(all)) {
            tracing::error!(%error, "cannot begin to write a table");
            writer.failed = true;
        }
        Ok(())
    }

    /// Moves the rows for the engine's memtables to a batch.
    fn take_batch(&mut self) -> OwnedWriteBatch {
        let keyspaces = &self.store.keyspaces;
        let capacity = self.rows.len() + self.meta.len() + KEYSPACES.len();
        let mut batch = OwnedWriteBatch::with_capacity(self.store.db.clone(), capacity);

        for (key, value) in self.meta.drain(..) {
            batch.insert(&self.store.meta, key, value);
        }

        // Sorted, because adjacent rows are near each other in the memtable, which saves cache misses. The
        // sort is stable, so that the last of several changes to a row is the valid one.
        self.rows.sort_by(|(a, key, _), (b, other, _)| (a, key).cmp(&(b, other)));
        for (index, key, value) in self.rows.drain(..) {
            match value {
                Some(value) => batch.insert(&keyspaces[index], key, value),
                None => batch.remove(&keyspaces[index], key),
            }
        }

        // Each changed keyspace gets a row with the id of this batch, so that a start can tell which batches
        // its tables contain. `log` needs none, because each of its rows has the number.
        for (index, keyspace) in keyspaces.iter().enumerate() {
            if index != LOG && self.last_batches[index] == self.id.number {
                batch.insert(keyspace, LAST_BATCH_KEY, &codec::last_batch_value(self.id)[..]);
            }
        }
        batch
    }
}
