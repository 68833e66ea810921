//! Writes rows. Each call results in one engine batch and one fdatasync.

use crate::{
    Embedded,
    acknowledged::{AckFile, Acknowledged},
    codec::{
        self, BATCH_KEY, BatchHeader, BatchId, FACT_LOG, GROUPS, KEYSPACES, LAST_BATCH_KEY, LOG, LastBatches,
        List, ListChange, MAX_KEY, NOTES, STATE_KEY,
    },
    deleted::Content,
    embedded::malformed,
    lists, options,
    pending::Ingester,
    read::View,
    retired::Memtables,
    rotation::Rotation,
    space::Purpose,
};
use fjall::{Keyspace, OwnedWriteBatch, PersistMode, Slice};
use hongyan_core::{
    log::{Fact, FactKey, Item, RecallKey},
    model::{ConversationId, MessageId, Timestamp},
    store::{Appended, Batch, Change, Lookup, Note, Plan, Result, Row, Seq, State, StoreError},
};
use std::{
    borrow::Cow,
    sync::{Arc, atomic::Ordering},
    time::Instant,
};

/// State of the single writer.
pub(crate) struct Writer {
    /// Keeps the engine open. Dropped before `acks`, which holds the lock of the data directory.
    pub(crate) ingester: Ingester,
    last: BatchId,
    last_batches: LastBatches,
    acks: AckFile,
    /// Set by a failed write: it is unknown what the journal contains, so nothing more is written.
    failed: bool,
    /// The greatest id of a recalled message. New messages have greater ids, so they need no lookup.
    newest_recall: MessageId,
    /// Position of the last row in `log`.
    last_item: Seq,
    rotation: Rotation,
    memtables: Memtables,
}

impl Writer {
    pub(crate) fn new(newest_recall: MessageId, last_item: Seq, acks: AckFile, ingester: Ingester) -> Self {
        let record = acks.record();
        Self {
            last: record.batch,
            last_batches: record.last,
            acks,
            failed: false,
            newest_recall,
            last_item,
            rotation: Rotation::default(),
            memtables: Memtables::default(),
            ingester,
        }
    }

    /// The last acknowledged batch.
    pub(crate) const fn record(&self) -> Acknowledged {
        *self.acks.record()
    }

    /// Refuses all further writes.
    pub(crate) const fn fail(&mut self) {
        self.failed = true;
    }

    /// Records the recalls among changes that were written.
    pub(crate) fn written(&mut self, changes: &[Change]) {
        for change in changes {
            if let Change::Recalled((message, ..)) = change {
                self.newest_recall = self.newest_recall.max(*message);
            }
        }
    }

    /// Waits for a running ingestion, and records that the store was closed normally.
    pub(crate) fn close(&mut self) {
        // The thread has logged its error, and the next start finds the rows in their records.
        let _ = self.ingester.join();
        if !self.failed
            && let Err(error) = self.acks.set(self.last, self.last_batches, true)
        {
            tracing::warn!(%error, "cannot write the acknowledgement record");
        }
    }
}

/// Rows that are written together.
pub(crate) struct Rows<'a> {
    store: &'a Embedded,
    /// Keyspace, key, and the value unless the row is deleted.
    rows: Vec<(usize, Slice, Option<Slice>)>,
    /// Changes of `history` and `inbox`, see [`crate::pending`].
    pending: Vec<ListChange>,
    /// The batch header and the end of the log.
    meta: Vec<(&'static [u8], Slice)>,
    id: BatchId,
    last_batches: LastBatches,
    last_item: Seq,
    /// Size of keys and values in bytes.
    bytes: u64,
    buffers: (Vec<u8>, Vec<u8>),
}

impl<'a> Rows<'a> {
    /// * `at`: the current time. Reports of lost batches contain it.
    /// * `seq`: the end of the log after this batch.
    pub(crate) fn new(
        store: &'a Embedded,
        writer: &Writer,
        at: Timestamp,
        seq: Seq,
        capacity: usize,
    ) -> Self {
        let id = writer.last.max_each(BatchId { number: writer.last.number + 1, at, seq });
        let header = codec::header_value(&BatchHeader { id, before: writer.last_batches });
        let meta = vec![(BATCH_KEY, Slice::from(&header[..]))];
        let (rows, pending) = (Vec::new(), Vec::with_capacity(capacity));
        let (last_batches, last_item) = (writer.last_batches, writer.last_item);
        Self {
            store,
            rows,
            pending,
            meta,
            id,
            last_batches,
            last_item,
            bytes: 0,
            buffers: Default::default(),
        }
    }

    pub(crate) fn put(&mut self, keyspace: usize, key: &[u8], value: &[u8]) {
        if key.len() > MAX_KEY {
            // The key contains an id that a node has accepted without checking its length. The item is in the log of every node, so
            // an error would stop all of them.
            tracing::error!(
                bytes = key.len(),
                keyspace = KEYSPACES[keyspace],
                "an item was not indexed, because an id in it is too long"
            );
            return;
        }
        if keyspace != LOG {
            self.last_batches[keyspace] = self.id.number;
        }
        self.bytes += (key.len() + value.len()) as u64;
        self.rows.push((keyspace, Slice::from(key), Some(Slice::from(value))));
    }

    pub(crate) fn remove(&mut self, keyspace: usize, key: &[u8]) {
        if keyspace != LOG {
            self.last_batches[keyspace] = self.id.number;
        }
        self.rows.push((keyspace, Slice::from(key), None));
    }

    pub(crate) fn change_list(&mut self, change: ListChange) {
        self.pending.push(change);
    }

    fn log(&mut self, seq: Seq, item: &Item) {
        let mut value = std::mem::take(&mut self.buffers.1);
        codec::log_value(&mut value, self.id.number, item);
        if item.id.series.facts {
            self.put(FACT_LOG, &seq.to_be_bytes(), &value);
        } else {
            self.put(LOG, &seq.to_be_bytes(), &value);
            if seq <= self.last_item {
                self.deletes(Content::Messages);
            }
            if seq >= self.last_item {
                // After a restart, `check` finds the last batch in the tables by the last row of `log`.
                (self.last_item, self.last_batches[LOG]) = (seq, self.id.number);
            }
        }
        self.buffers.1 = value;
    }

    pub(crate) fn state(&mut self, state: &State) -> Result<()> {
        let value = codec::state_value(state).map_err(|error| malformed(&self.store.meta, error))?;
        self.meta.push((STATE_KEY, value.into()));
        Ok(())
    }

    /// Records that the batch deletes or replaces content.
    pub(crate) fn deletes(&mut self, content: Content) {
        self.mark(content.deleted_key(), self.id.number);
    }

    /// Adds the number of a batch to `meta`, once for each key.
    pub(crate) fn mark(&mut self, key: &'static [u8], batch: u64) {
        if self.meta.iter().all(|(known, _)| *known != key) {
            self.meta.push((key, batch.to_be_bytes().into()));
        }
    }

    /// Adds a row of zeros that nobody reads, see [`crate::purge`].
    pub(crate) fn padding(&mut self, bytes: usize) {
        self.bytes += bytes as u64;
        self.meta.push((b"padding", vec![0; bytes].into()));
    }

    /// Adds changes, and what they change in the lists. `view` is the store before them.
    pub(crate) fn changes(&mut self, view: &View<'_>, changes: &[Change]) -> Result<()> {
        for change in changes {
            if let Change::LogDeleted(seq) = change
                && let Some(content) =
                    view.items(&[*seq])?.pop().flatten().and_then(|item| Content::of(&item))
            {
                self.deletes(content);
            }
            self.change(change)?;
        }
        lists::update(view, changes, self)
    }

    fn change(&mut self, change: &Change) -> Result<()> {
        if let Some(change) = ListChange::from_change(change) {
            self.change_list(change);
            return Ok(());
        }
        if let Change::Log(seq, item) = change {
            self.log(*seq, item);
            return Ok(());
        }
        if let Change::LogDeleted(seq) = change {
            // Only facts are deleted one by one, see `trim`.
            self.remove(FACT_LOG, &seq.to_be_bytes());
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

    /// The same as [`Self::commit`], but writes no batch without rows.
    pub(crate) fn commit_any(self, writer: &mut Writer, purpose: Purpose) -> Result<()> {
        if self.rows.is_empty() && self.pending.is_empty() { Ok(()) } else { self.commit(writer, purpose) }
    }

    /// Writes the rows to disk and makes them readable.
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
        for number in writer.ingester.obsolete() {
            batch.remove(&self.store.meta, codec::record_key(number));
        }
        for change in &self.pending {
            self.last_batches[change.list.keyspace()] = self.id.number;
        }
        let started = Instant::now();
        let done = batch.durability(Some(PersistMode::SyncData)).commit();
        if let Some(observer) = self.store.commits.get() {
            observer(started.elapsed());
        }
        self.store.space.responded();
        writer.failed = done.is_err();
        done.map_err(|error| self.store.write_error(error))?;
        // This precedes `complete`, so that a reader who finds an item also finds its rows.
        let ingesting = writer.ingester.after_commit(self.id, self.pending);
        self.store.complete.store(self.store.db.visible_seqno(), Ordering::Release);
        (writer.last, writer.last_batches, writer.last_item) = (self.id, self.last_batches, self.last_item);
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
        // Sorted, because adjacent rows are near each other in the memtable, which saves cache misses. The sort is stable, so
        // that the last of several changes to a row is the valid one.
        self.rows.sort_by(|(a, key, _), (b, other, _)| (a, key).cmp(&(b, other)));
        for (index, key, value) in self.rows.drain(..) {
            match value {
                Some(value) => batch.insert(&keyspaces[index], key, value),
                None => batch.remove(&keyspaces[index], key),
            }
        }
        for (index, keyspace) in keyspaces.iter().enumerate() {
            if index != LOG && self.last_batches[index] == self.id.number {
                batch.insert(keyspace, LAST_BATCH_KEY, &codec::last_batch_value(self.id)[..]);
            }
        }
        batch
    }
}

impl Embedded {
    /// Sleeps if too many rows wait to be written to tables.
    pub(crate) fn apply_backpressure(&self) {
        std::thread::sleep(self.backpressure.delay(self.db.write_buffer_size() + self.pending.bytes()));
    }

    pub(crate) fn append_batch(&self, batch: &Batch) -> Result<Appended> {
        self.apply_backpressure();
        let mut writer = self.writer.lock();
        let before = self.state.read().clone();
        let tables = Tables::new(self.writer_view(&writer), &writer);
        let Plan { state, items, changes } = self.indexer.plan(&before, batch, &tables)?;
        let appended = Appended { items, others: 0, state, done: true, commit: None };
        let state = &appended.state;
        if *state == before && changes.is_empty() {
            return Ok(appended);
        }
        let mut rows = Rows::new(self, &writer, batch.at, state.seq, changes.len());
        rows.state(state)?;
        rows.changes(&tables.view, &changes)?;
        rows.commit(&mut writer, Purpose::Append)?;
        writer.written(&changes);
        *self.state.write() = state.clone();
        Ok(appended)
    }

    pub(crate) fn append_checkpoint(&self, now: Timestamp) -> Result<()> {
        let mut writer = self.writer.lock();
        let mut state = self.state.read().clone();
        let Some(change) = state.add_checkpoint(now) else { return Ok(()) };
        let mut rows = Rows::new(self, &writer, now, state.seq, 1);
        rows.change(&change)?;
        // Without a checkpoint, the newest items could not be deleted from a full disk.
        rows.commit(&mut writer, Purpose::Delete)?;
        *self.state.write() = state;
        Ok(())
    }
}

/// Gives the indexer access to the tables while it plans a batch.
pub(crate) struct Tables<'a> {
    pub(crate) view: View<'a>,
    newest_recall: MessageId,
}

impl<'a> Tables<'a> {
    pub(crate) fn new(view: View<'a>, writer: &Writer) -> Self {
        Self { view, newest_recall: writer.newest_recall }
    }
}

impl Lookup for Tables<'_> {
    fn rows(
        &self,
        conversation: ConversationId,
        ids: std::ops::RangeInclusive<MessageId>,
    ) -> Result<Vec<Row>> {
        let rows =
            self.view.store.history_rows(List::Messages(conversation), ids, false, Seq::MAX, usize::MAX)?;
        Ok(rows.into_iter().map(|(_, row)| row).collect())
    }

    fn item(&self, seq: Seq) -> Result<Option<Arc<Item>>> {
        Ok(self.view.items(&[seq])?.pop().flatten())
    }

    fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        self.view.fact(key)
    }

    fn note(&self, note: &Note) -> Result<Option<Seq>> {
        self.view.note(note)
    }

    fn is_recalled(&self, message: &RecallKey) -> Result<bool> {
        Ok(message.0 <= self.newest_recall && self.view.is_recalled(message)?)
    }
}
