//! Pending rows in memory, sorted within each list.
//!
//! A [`List`] is the history of one conversation, or the inbox of one user.

use super::Query;
use crate::codec::{BatchId, List, ListChange, Position};
use hongyan_core::{
    hash::{Map, map},
    model::MessageId,
    store::{Row, ScanOrder, Seq},
};
use std::collections::VecDeque;

/// A row of a list, or its deletion.
#[derive(Clone, Copy)]
struct Entry {
    id: MessageId,
    seq: Seq,
    /// Index in [`Buffer::rows`]. `None` if the row is deleted.
    row: Option<u32>,
}

impl Entry {
    const fn position(&self) -> Position {
        (self.id, self.seq)
    }
}

/// The changes of consecutive batches.
pub(super) struct Buffer {
    /// Most entries are added at the end of a list. Imports can add them at the beginning.
    lists: Map<List, VecDeque<Entry>>,
    /// The entries of a message share one row.
    rows: Vec<Row>,
    /// Capacity of all lists together, in entries. Only [`Self::bytes`] needs it.
    entries: usize,
    last: BatchId,
}

impl Default for Buffer {
    fn default() -> Self {
        Self { lists: map(), rows: Vec::new(), entries: 0, last: BatchId::default() }
    }
}

impl Buffer {
    /// Adds the changes of a batch. A change replaces an earlier one at the same position.
    pub(super) fn apply(&mut self, batch: BatchId, changes: Vec<ListChange>) {
        self.last = batch;
        for ListChange { list, position, row } in changes {
            let (id, seq) = position;
            let entry = Entry { id, seq, row: row.map(|row| self.add_row(row)) };

            let entries = self.lists.entry(list).or_default();
            let capacity = entries.capacity();
            if entries.back().is_none_or(|last| last.position() < position) {
                entries.push_back(entry);
            } else {
                match entries.binary_search_by_key(&position, Entry::position) {
                    Ok(index) => entries[index] = entry,
                    Err(index) => entries.insert(index, entry),
                }
            }
            self.entries += entries.capacity() - capacity;
        }
    }

    /// Returns the index of a row. The changes of a message are consecutive, so only the last row can be the
    /// same.
    fn add_row(&mut self, row: Row) -> u32 {
        if self.rows.last() != Some(&row) {
            self.rows.push(row);
        }
        (self.rows.len() - 1) as u32
    }

    /// Whether it changes this list.
    pub(super) fn has(&self, list: List) -> bool {
        self.lists.contains_key(&list)
    }

    /// The last batch whose changes it contains.
    pub(super) const fn last(&self) -> BatchId {
        self.last
    }

    /// Its memory in bytes. The unused capacity of `rows` is not resident, and is not counted.
    pub(super) fn bytes(&self) -> u64 {
        let lists = self.lists.capacity() * size_of::<(List, VecDeque<Entry>)>();
        (lists + self.entries * size_of::<Entry>() + self.rows.len() * size_of::<Row>()) as u64
    }

    fn resolve(&self, entry: &Entry) -> (Position, Option<&Row>) {
        (entry.position(), entry.row.map(|index| &self.rows[index as usize]))
    }

    /// The entries that match a query, in its order. Ignores its limit.
    pub(super) fn read(&self, query: &Query) -> impl Iterator<Item = (Position, Option<&Row>)> {
        let range = self.lists.get(&query.list).map(|entries| {
            let start = entries.partition_point(|entry| entry.position() < *query.positions.start());
            let end = entries.partition_point(|entry| entry.position() <= *query.positions.end());
            entries.range(start..end.max(start))
        });
        let mut range = range.unwrap_or_default();

        std::iter::from_fn(move || match query.order {
            ScanOrder::Ascending => range.next(),
            ScanOrder::Descending => range.next_back(),
        })
        .filter(|entry| entry.seq <= query.upto)
        .map(|entry| self.resolve(entry))
    }

    /// The entries of a keyspace in the order of their keys.
    pub(super) fn sorted(&self, keyspace: usize) -> impl Iterator<Item = (List, Position, Option<&Row>)> {
        let mut lists: Vec<_> = self.lists.iter().filter(|(list, _)| list.keyspace() == keyspace).collect();
        lists.sort_unstable_by_key(|(list, _)| list.parts());
        lists.into_iter().flat_map(move |(list, entries)| {
            entries.iter().map(|entry| self.resolve(entry)).map(|(position, row)| (*list, position, row))
        })
    }
}
