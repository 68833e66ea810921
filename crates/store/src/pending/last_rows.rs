//! Remembers the last row that the tables have of a list.
//!
//! A session that opens, and a user's conversation list, ask for the last row of each of the user's groups. A
//! page of messages asks for lists that are mostly empty. A search in the tables takes about 20 µs for each.
//!
//! Only an ingestion changes the tables, so only it makes an entry outdated.
//!
//! Invariant: an entry is that of the tables with or without the rows of the sealed buffer. Readers get the
//! same result from both, because they add these rows.

use super::Buffer;
use crate::codec::{List, Position};
use hongyan_core::{
    hash::{Map, map},
    store::Row,
};
use parking_lot::RwLock;
use std::sync::Arc;

/// With this many entries, which take up to 15 MB, all are forgotten.
const MAX_ENTRIES: usize = 100_000;

/// The last row of a list in the tables. `None` if they have none.
pub(crate) type LastRow = Option<Arc<(Position, Row)>>;

/// The number of finished ingestions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Generation(u64);

pub(crate) struct LastRows(RwLock<(Generation, Map<List, LastRow>)>);

impl Default for LastRows {
    fn default() -> Self {
        Self(RwLock::new((Generation::default(), map())))
    }
}

impl LastRows {
    /// The entry of a list. Without one, what [`Self::remember`] needs for the result of a later snapshot.
    pub(crate) fn get(&self, list: List) -> Result<LastRow, Generation> {
        let (generation, entries) = &*self.0.read();
        entries.get(&list).cloned().ok_or(*generation)
    }

    /// Adds an entry, unless an ingestion has changed the tables since it was missing.
    pub(crate) fn remember(&self, list: List, last: LastRow, missing_in: Generation) {
        let (generation, entries) = &mut *self.0.write();
        if *generation != missing_in {
            return;
        }
        if entries.len() >= MAX_ENTRIES {
            entries.clear();
        }
        entries.insert(list, last);
    }

    /// The tables have got the rows of this buffer.
    pub(super) fn forget(&self, ingested: &Buffer) {
        let (generation, entries) = &mut *self.0.write();
        generation.0 += 1;
        entries.retain(|list, _| !ingested.has(*list));
    }
}
