//! Rows of `history` and `inbox` that are not in the engine's tables yet.
//!
//! A private message has three such rows: one in the history of its conversation, and one in the inbox of
//! each user. Inserting them into the engine's memtables would take most of the time of a commit. Instead,
//! they take these steps:
//!
//! 1. The batch stores all of its changes of the two keyspaces as one *redo record* in `meta`.
//! 2. After the fdatasync, they are added to the active [`Buffer`]. Readers merge the buffers with the
//!    tables.
//! 3. A full buffer is sealed. A thread *ingests* it: it writes one sorted table per keyspace, and merges
//!    tables. Each of these tables names the last batch that it contains.
//! 4. Later batches delete the records of the sealed buffer.
//!
//! A start applies the records that are newer than the tables. Recalls and deletions take the same steps, so
//! the engine's memtables of the two keyspaces are always empty.
//!
//! Invariant: each committed change that is not in a table yet is both in a record and in a buffer.

mod buffer;
mod ingestion;
mod last_rows;
#[cfg(test)]
mod tests;

use crate::codec::{BatchId, HISTORY, INBOX, List, ListChange, Position};
use buffer::Buffer;
use hongyan_core::store::{Row, ScanOrder, Seq};
pub(crate) use ingestion::Ingester;
pub(crate) use last_rows::{Generation, LastRow, LastRows};
use parking_lot::RwLock;
use std::{iter::Peekable, ops::RangeInclusive, sync::Arc};

/// The keyspaces whose rows are written through buffers.
pub(crate) const BUFFERED: [usize; 2] = [HISTORY, INBOX];

/// The ingestion is behind when the pending rows would fill more than this number of buffers.
const USUAL_BUFFERS: u64 = 2;
/// Commits wait for the ingestion when the pending rows would fill this number of buffers.
const MAX_BUFFERS: u64 = 6;

/// A read of one list.
pub(crate) struct Query {
    pub(crate) list: List,
    pub(crate) positions: RangeInclusive<Position>,
    pub(crate) order: ScanOrder,
    /// Rows with a greater seq are skipped.
    pub(crate) upto: Seq,
    /// Maximum number of rows.
    pub(crate) limit: usize,
}

impl Query {
    /// Whether the read reaches `position` before `other`.
    pub(crate) fn is_before(&self, position: Position, other: Position) -> bool {
        match self.order {
            ScanOrder::Ascending => position < other,
            ScanOrder::Descending => position > other,
        }
    }
}

/// The pending rows of a [`Query`], in its order. `None` hides a row of the tables.
pub(crate) type Found = Vec<(Position, Option<Row>)>;

#[derive(Default)]
struct Buffers {
    active: Buffer,
    /// Older than `active`. Present while it is being ingested.
    sealed: Option<Arc<Buffer>>,
}

/// The buffers, shared by the writer, the readers and the thread that ingests.
pub(crate) struct Pending {
    buffers: RwLock<Buffers>,
    pub(crate) last_rows: LastRows,
    /// See [`Options::buffer`](crate::Options::buffer).
    size: u64,
}

impl Pending {
    pub(crate) fn new(size: u64) -> Self {
        Self { buffers: RwLock::default(), last_rows: LastRows::default(), size }
    }

    /// Adds the changes of a committed batch. Readers see all of them or none.
    pub(crate) fn apply(&self, batch: BatchId, changes: Vec<ListChange>) {
        self.buffers.write().active.apply(batch, changes);
    }

    /// Memory of the buffers, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let buffers = self.buffers.read();
        buffers.active.bytes() + buffers.sealed.as_ref().map_or(0, |sealed| sealed.bytes())
    }

    /// Whether more rows wait than two full buffers hold.
    pub(crate) fn is_behind(&self) -> bool {
        self.bytes() > USUAL_BUFFERS * self.size
    }

    /// Whether commits have to wait for the ingestion. Backpressure begins earlier.
    fn is_at_limit(&self) -> bool {
        self.bytes() >= MAX_BUFFERS * self.size
    }

    /// Returns the pending rows that a query needs, and the result of `snapshot`. No buffer is sealed or
    /// released between the two, so the rows and a snapshot of the tables show the same batches.
    pub(crate) fn read<T>(&self, query: &Query, snapshot: impl FnOnce() -> T) -> (Found, T) {
        let buffers = self.buffers.read();
        let active = buffers.active.read(query);
        let sealed = buffers.sealed.iter().flat_map(|sealed| sealed.read(query));
        (merge(query, active.peekable(), sealed.peekable()), snapshot())
    }

    fn is_active_full(&self) -> bool {
        self.buffers.read().active.bytes() >= self.size
    }

    /// Whether the active buffer has an eighth of its size. A buffer that a start has restored does not count
    /// until a new batch is added: its `seq` is still 0, and its table would name an incomplete batch id.
    fn is_active_large(&self) -> bool {
        let active = &self.buffers.read().active;
        active.bytes() >= self.size / 8 && active.last().seq > 0
    }

    /// Replaces the active buffer with an empty one. The previous sealed buffer must have been released.
    fn seal(&self) -> Arc<Buffer> {
        let mut buffers = self.buffers.write();
        let sealed = Arc::new(std::mem::take(&mut buffers.active));
        buffers.sealed = Some(sealed.clone());
        sealed
    }

    /// Removes the sealed buffer. Its rows must be in the tables.
    fn release(&self, sealed: &Buffer) {
        self.last_rows.forget(sealed);
        self.buffers.write().sealed = None;
    }
}

/// Merges the rows of two buffers until the query has enough that are not deleted.
fn merge<'a>(
    query: &Query,
    mut newer: Peekable<impl Iterator<Item = (Position, Option<&'a Row>)>>,
    mut older: Peekable<impl Iterator<Item = (Position, Option<&'a Row>)>>,
) -> Found {
    let mut merged = Found::new();
    let mut live_rows = 0;
    while live_rows < query.limit {
        // Of two entries at the same position, the newer one is valid.
        let next_newer = newer.peek().map(|(position, _)| *position);
        older.next_if(|(position, _)| Some(*position) == next_newer);

        let earlier =
            older.next_if(|(position, _)| next_newer.is_none_or(|next| query.is_before(*position, next)));
        let Some((position, row)) = earlier.or_else(|| newer.next()) else { break };

        live_rows += usize::from(row.is_some());
        merged.push((position, row.cloned()));
    }
    merged
}
