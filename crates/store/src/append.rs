//! Appends a batch to the log of the embedded store.
//!
//! The caller passes a batch of items. The core's indexer plans the changes of the log and its indexes, and
//! [`Rows`] writes them with one fdatasync.
//!
//! Invariants: there is one writer; after a failed write, it writes nothing more.

mod rows;

pub(crate) use rows::Rows;

use crate::{
    Embedded,
    acknowledged::{AckFile, Acknowledged},
    codec::{BatchId, LastBatches, List},
    pending::Ingester,
    read::View,
    retired::Memtables,
    rotation::Rotation,
    space::Purpose,
};
use hongyan_core::{
    log::{Fact, FactKey, Item, RecallKey},
    model::{ConversationId, MessageId, Timestamp},
    store::{Appended, Batch, Change, Lookup, Note, Plan, Result, Row, ScanOrder, Seq},
};
use std::sync::Arc;

/// State of the single writer.
pub(crate) struct Writer {
    /// Moves the newest index rows from memory to tables (an *ingestion*), see [`crate::pending`]. It keeps
    /// the engine open, so it is dropped before `acks`, which holds the lock of the data directory.
    pub(crate) ingester: Ingester,
    /// The last batch that was written.
    last: BatchId,
    /// For each keyspace, the last batch that has changed it.
    last_batches: LastBatches,
    /// The file that names the last acknowledged batch, see [`crate::acknowledged`].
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
    pub(crate) const fn acknowledged(&self) -> Acknowledged {
        *self.acks.record()
    }

    /// Position of the last row in `log`.
    pub(crate) const fn last_item(&self) -> Seq {
        self.last_item
    }

    /// Refuses all further writes.
    pub(crate) const fn fail(&mut self) {
        self.failed = true;
    }

    /// Records the recalls among changes that were written.
    pub(crate) fn note_recalls(&mut self, changes: &[Change]) {
        for change in changes {
            if let Change::Recalled((message, ..)) = change {
                self.newest_recall = self.newest_recall.max(*message);
            }
        }
    }

    /// Waits for a running ingestion, and records that the store was closed normally.
    pub(crate) fn close(&mut self) {
        // A failed ingestion has logged its error, and the next start restores its rows from `meta`.
        let _ = self.ingester.join();
        if !self.failed
            && let Err(error) = self.acks.record_closing(self.last, self.last_batches)
        {
            tracing::warn!(%error, "cannot write the acknowledgement record");
        }
    }
}

impl Embedded {
    /// Sleeps if too many rows wait to be written to tables.
    pub(crate) fn apply_backpressure(&self) {
        std::thread::sleep(self.backpressure.delay(self.db.write_buffer_size() + self.pending.bytes()));
    }

    /// Writes the items of a batch that the log lacks, with their rows.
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

        writer.note_recalls(&changes);
        *self.state.write() = state.clone();
        Ok(appended)
    }

    /// Writes a checkpoint at the end of the log, if one is due. It records the time at that position.
    pub(crate) fn append_checkpoint(&self, now: Timestamp) -> Result<()> {
        let mut writer = self.writer.lock();
        let mut state = self.state.read().clone();
        let Some(change) = state.add_checkpoint(now) else { return Ok(()) };

        let mut rows = Rows::new(self, &writer, now, state.seq, 1);
        rows.change(&change)?;
        // This may use the disk space that is reserved for deletions: the log is trimmed only up to a
        // checkpoint, so without one the newest items could not be deleted from a full disk.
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
        let rows = self.view.store.history_rows(
            List::Messages(conversation),
            ids,
            ScanOrder::Ascending,
            Seq::MAX,
            usize::MAX,
        )?;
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
