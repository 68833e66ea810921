//! Reads the next items of a [`Follower`](super::Follower).

use crate::{
    log::{Body, Item, ItemId, Vector},
    model::{Clock, NodeId, Timestamp},
    read::View,
    store::{Checkpoint, Result, Seq, Stored},
};
use std::{sync::Arc, time::Duration};

/// Items that are read at a time, and their size in bytes.
const ITEMS: usize = crate::small_in_tests(1_024, 8);
const BYTES: usize = 1 << 20;

/// A read of the log. It runs on any thread.
#[derive(Clone, Debug)]
pub struct Scan {
    pub(super) node: NodeId,
    pub(super) adopted: Vector,
    pub(super) handed: Vector,
    pub(super) after: Option<Seq>,
    pub(super) now: Timestamp,
    pub(super) delay: Duration,
}

/// The result of a [`Scan`].
#[derive(Clone, Debug)]
pub struct Page {
    pub(super) items: Vec<Arc<Item>>,
    /// The position of each item in the log.
    pub positions: Vec<Seq>,
    /// Covers the items, and those that were deleted, were imported or cannot be read.
    pub(super) covered: Vector,
    /// The position up to which the log was read.
    pub(super) upto: Seq,
    /// When the next item is due. `None`: the scan has reached the end of the log.
    pub next: Option<Timestamp>,
}

impl Scan {
    /// Covers the items that this node handles, in a log that ends at `end`.
    fn wanted(&self, end: &Vector) -> Vector {
        let mut wanted = self.adopted.clone();
        end.items()
            .filter(|id| id.series.node == self.node && !id.series.facts)
            .for_each(|id| wanted.add(id));
        wanted
    }

    /// The result without a read of the store, if a log that ends at `seq` and `end` has nothing new.
    #[must_use]
    pub fn skip(&self, seq: Seq, end: &Vector) -> Option<Page> {
        let page = || Page {
            items: Vec::new(),
            positions: Vec::new(),
            covered: Vector::new(),
            upto: seq,
            next: None,
        };
        self.handed.includes(&self.wanted(end)).then(page)
    }

    /// Reads the next items.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn run(&self, view: View<'_>) -> Result<Page> {
        if let Some(page) = self.skip(view.end.seq, &view.end.vector) {
            return Ok(page);
        }
        let wanted = self.wanted(&view.end.vector);
        let is_handed = |checkpoint: &Checkpoint| {
            let is_handed = |id: ItemId| self.handed.get(id.series) >= id.number.min(wanted.get(id.series));
            checkpoint.vector.items().all(is_handed)
        };
        let after = match self.after {
            Some(after) => after,
            None => view.last_checkpoint(is_handed)?.seq,
        };
        let (read, is_last) = read(view, after)?;
        let mut page = Page {
            items: Vec::new(),
            positions: Vec::new(),
            covered: Vector::new(),
            upto: after,
            next: Some(self.now),
        };
        for (seq, item) in read {
            if wanted.covers(item.id) && !self.handed.covers(item.id) {
                if !self.is_due(&item) {
                    return Ok(Page { next: Some(item.at().plus(self.delay)), ..page });
                }
                page.covered.add(item.id);
                if !matches!(item.body, Body::Unreadable) && !item.is_imported() {
                    page.items.push(item);
                    page.positions.push(seq);
                }
            }
            page.upto = seq;
        }
        Ok(if is_last { Page { covered: wanted, upto: view.end.seq, next: None, ..page } } else { page })
    }

    /// An item from a wrong clock does not wait, because it would hold back all later ones.
    fn is_due(&self, item: &Item) -> bool {
        self.delay.is_zero()
            || item.is_imported()
            || item.at().plus(self.delay) <= self.now
            || item.at().since(self.now) > Clock::MAX_SKEW
    }
}

/// The next items of the log, and whether they are the last ones.
pub(super) fn read(view: View<'_>, after: Seq) -> Result<(Vec<Stored>, bool)> {
    let items = view.store.log(after, view.end.seq, ITEMS, BYTES)?;
    let bytes: usize = items.iter().map(|(_, item)| item.bytes().len()).sum();
    let is_last = items.len() < ITEMS && bytes < BYTES;
    Ok((items, is_last))
}
