//! The stored positions of the durable readers of the log, and which items these readers still need.
//!
//! The position of a reader of the log is a version vector that covers the handled items. A `Seq`, in
//! contrast, is a place in this node's log. A position is stored in a record.
//!
//! Each node writes a record of its own for each reader, so no write replaces that of another node. An item
//! is handled if the position of any node covers it. A node without a record does not run the reader: nobody
//! waits for its items or takes them over.
//!
//! Replication omits facts that a later one has replaced. A node that catches up can therefore get the items
//! of an author before any position of that author. So each node also stores its *first* position under a
//! separate key, which progress does not replace. It arrives before the items, and counts until a later
//! position does.

use super::scan;
use crate::{
    log::{Body, Fact, FactKey, FactValue, ItemId, Table, Vector},
    model::{NodeId, Timestamp, UserKey},
    read::View,
    store::{Result, Seq},
};
use std::{collections::BTreeSet, sync::Arc};

/// Records that are listed at a time.
const RECORDS: usize = crate::small_in_tests(256, 2);
/// Maximum number of reads of the log in the search for an unhandled item. The item is in the first few,
/// unless it was deleted.
const MAX_READS: usize = 64;

/// The key of the record that `node` writes in `table` for the reader `name`. The record's owner is a made-up
/// user whose id is that of the node.
fn key(table: Table, node: NodeId, name: &str) -> FactKey {
    let cluster = UserKey::of_cluster();
    let owner = cluster.sibling(&node.to_string()).unwrap_or(cluster);
    FactKey::Record(table, owner, name.into())
}

/// The key of a node's position. Removing the fact says that the node no longer runs the reader.
#[must_use]
pub fn position_key(node: NodeId, name: &str) -> FactKey {
    key(Table::POSITIONS, node, name)
}

/// The position in a record. `None` if the record is missing, removed or invalid.
fn vector(fact: Option<Fact>) -> Option<Vector> {
    match fact?.value? {
        FactValue::Vector(vector) if vector.is_valid() => Some(vector),
        _ => None,
    }
}

/// The position of a node, from its records in [`Table::FIRST_POSITIONS`] and [`Table::POSITIONS`]. `None` if
/// it does not run the reader.
fn latest(first: Option<Fact>, last: Option<Fact>) -> Option<Vector> {
    // If `last` has no position, the node has stopped the reader at that time. Only a first position from a
    // later start counts then.
    let stopped = last.as_ref().map(|last| last.at);
    vector(last).or_else(|| vector(first.filter(|first| Some(first.at) > stopped)))
}

/// What all nodes have stored about one reader.
#[derive(Clone, Debug, Default)]
pub struct Positions {
    /// Covers the handled items.
    pub handled: Vector,
    /// The nodes that run the reader.
    pub running: BTreeSet<NodeId>,
    /// Covers all items that were in the log when the positions were read.
    pub(super) end: Arc<Vector>,
}

impl Positions {
    /// Reads the positions of the reader `name`.
    pub fn read(view: View<'_>, name: &str) -> Result<Self> {
        let nodes: BTreeSet<_> = view.end.vector.nodes().collect();
        let facts = |table| {
            let keys: Vec<_> = nodes.iter().map(|node| key(table, *node, name)).collect();
            view.store.facts_of(&keys)
        };
        let records = facts(Table::FIRST_POSITIONS)?.into_iter().zip(facts(Table::POSITIONS)?);
        let mut positions = Self { end: view.end.vector.clone(), ..Self::default() };
        for (node, (first, last)) in nodes.into_iter().zip(records) {
            if let Some(position) = latest(first, last) {
                positions.handled.merge(&position);
                positions.running.insert(node);
            }
        }
        Ok(positions)
    }
}

/// A position that has to be stored.
#[derive(Clone, Debug)]
pub struct Unsaved {
    pub(super) node: NodeId,
    /// The position.
    pub position: Vector,
    /// The first position of a new reader, if it has to be stored too.
    pub(super) first: Option<Vector>,
}

impl Unsaved {
    /// Only the first position of a new reader, which tells other nodes that this node runs the reader.
    /// `None` if the first position is stored already.
    #[must_use]
    pub fn without_progress(&self) -> Option<Self> {
        Some(Self { position: self.first.clone()?, ..self.clone() })
    }

    /// The facts to set for the reader `name`.
    #[must_use]
    pub fn facts(&self, name: &str) -> Vec<(FactKey, Option<FactValue>)> {
        let first = self.first.iter().map(|first| (Table::FIRST_POSITIONS, first));
        let fact = |(table, vector): (Table, &Vector)| {
            (key(table, self.node, name), Some(FactValue::Vector(vector.clone())))
        };
        first.chain([(Table::POSITIONS, &self.position)]).map(fact).collect()
    }
}

/// What a reader has done with an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The item is older than the reader, or its author does not run the reader.
    NotRead,
    /// No stored position covers the item.
    Waiting,
    /// The item was handled.
    Handled,
}

/// What the reader `name` has done with an item.
pub fn progress(view: View<'_>, name: &str, item: ItemId) -> Result<Progress> {
    let positions = Positions::read(view, name)?;
    let author = item.series.node;
    let first = vector(view.store.fact(&key(Table::FIRST_POSITIONS, author, name))?);
    Ok(if !positions.running.contains(&author) || first.is_some_and(|first| first.covers(item)) {
        Progress::NotRead
    } else if positions.handled.covers(item) {
        Progress::Handled
    } else {
        Progress::Waiting
    })
}

/// A reader that has not handled all items.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// Its name.
    pub name: Arc<str>,
    /// When the oldest unhandled item was accepted. Retention has to keep the items from this time on.
    pub since: Timestamp,
}

/// The readers of all nodes for which the log has unhandled items.
pub fn waiting(view: View<'_>) -> Result<Vec<Waiting>> {
    // A shared store can have items that this node has not read yet. They count as unhandled for every
    // reader.
    let newest = view.store.checkpoint(Seq::MAX)?.seq;
    let unread_since =
        if newest > view.end.seq { Some(stored_by(view, view.end.seq + 1, newest)?) } else { None };

    let with_position = names(view, Table::POSITIONS)?;
    let with_first_position = names(view, Table::FIRST_POSITIONS)?;
    let mut waiting = Vec::new();
    for name in with_position.union(&with_first_position) {
        let positions = Positions::read(view, name)?;
        // Only first positions remain of a reader that was stopped on all nodes.
        if positions.running.is_empty() && !with_position.contains(name) {
            continue;
        }

        let unhandled_since = oldest_unhandled(view, positions)?;
        if let Some(since) = unhandled_since.into_iter().chain(unread_since).min() {
            waiting.push(Waiting { name: name.clone(), since });
        }
    }
    Ok(waiting)
}

/// When the oldest item that a reader has yet to handle was accepted.
fn oldest_unhandled(view: View<'_>, positions: Positions) -> Result<Option<Timestamp>> {
    let Positions { mut handled, running, .. } = positions;
    // Retention has deleted the log up to `trimmed`. Those items count as handled.
    let deleted = view.store.checkpoint(view.store.state()?.trimmed)?.vector;
    handled.merge(&deleted);

    // `last` is the newest item of a series. In each series that is behind, find the first unhandled item.
    // Facts have series of their own, which are skipped.
    let mut times = Vec::new();
    for last in view.end.vector.items() {
        if !last.series.facts && running.contains(&last.series.node) && !handled.covers(last) {
            times.extend(time_of_next_item(view, ItemId { number: handled.get(last.series), ..last })?);
        }
    }
    Ok(times.into_iter().min())
}

/// The names of the readers for which any node has a position in `table`.
fn names(view: View<'_>, table: Table) -> Result<BTreeSet<Arc<str>>> {
    let mut after = FactKey::Record(table, UserKey::before_all(""), "".into());
    let mut names = BTreeSet::new();
    loop {
        let page = view.store.facts(&after, RECORDS)?;
        let is_last = page.len() < RECORDS;
        for (key, fact) in page {
            match &key {
                FactKey::Record(in_table, _, name) if *in_table == table => {
                    if fact.value.is_some() {
                        names.insert(name.clone());
                    }
                }
                _ => return Ok(names),
            }
            after = key;
        }
        if is_last {
            return Ok(names);
        }
    }
}

/// When the item that follows `id` in its series was accepted. Deleted items do not count.
fn time_of_next_item(view: View<'_>, id: ItemId) -> Result<Option<Timestamp>> {
    // The item lies after the last checkpoint that covers nothing beyond `id` in its series.
    let mut after = view.last_checkpoint(|checkpoint| checkpoint.vector.get(id.series) <= id.number)?.seq;
    for _ in 0..MAX_READS {
        let (items, is_last) = scan::read(view, after)?;
        for (seq, item) in items {
            if item.id.series == id.series
                && item.id.number > id.number
                && !matches!(item.body, Body::Unreadable)
            {
                // An imported item has its time from another service, so use that of its checkpoint.
                let accepted = if item.is_imported() { view.store.checkpoint(seq)?.at } else { item.at() };
                return Ok(Some(accepted.min(stored_by(view, seq, view.end.seq)?)));
            }
            after = seq;
        }
        if is_last {
            break;
        }
    }
    Ok(None)
}

/// The time by which this node had stored the item at `seq`: that of the first checkpoint up to `end` that
/// contains it, or [`Timestamp::MAX`] if there is none. It is earlier than the item's own time if the
/// author's clock was ahead.
fn stored_by(view: View<'_>, seq: Seq, end: Seq) -> Result<Timestamp> {
    let mut earliest = Timestamp::MAX;
    let mut low = seq;
    let mut high = end;
    // A binary search. `checkpoint` returns the last checkpoint at or before a `Seq`.
    while low <= high {
        let middle = low + (high - low) / 2;
        let checkpoint = view.store.checkpoint(middle)?;
        if checkpoint.seq >= seq {
            earliest = checkpoint.at;
            high = checkpoint.seq - 1;
        } else {
            low = middle + 1;
        }
    }
    Ok(earliest)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        model::Kind,
        read::Position,
        store::{Batch, Indexer, MemoryStore, Store as _, conformance::Author},
    };

    #[test]
    fn retention_waits_for_a_reader_of_which_only_the_first_position_has_arrived() {
        for (stopped_ms, waits) in [(None, true), (Some(1_000), true), (Some(3_000), false)] {
            let mut west = Author::new(2);
            let first = key(Table::FIRST_POSITIONS, NodeId(2), "push");
            let mut items = vec![west.fact(first, 2_000, Some(FactValue::Vector(Vector::new())))];
            items.extend(stopped_ms.map(|ms| west.fact(position_key(NodeId(2), "push"), ms, None)));
            items.push(west.message("ann", Kind::Private, "bo", 4_000, "hi"));
            let store = MemoryStore::new(Indexer::default());
            let state = store.append(&Batch { items, ..Batch::default() }).unwrap().state;
            let end = Position { seq: state.seq, vector: state.vector.into() };

            let expected =
                waits.then(|| Waiting { name: "push".into(), since: Timestamp::from_millis(4_000) });
            assert_eq!(waiting(View { store: &store, end: &end }).unwrap().pop(), expected, "{stopped_ms:?}");
        }
    }
}
