//! Reads the next items of a [`Follower`](super::Follower), a durable reader of the log.
//!
//! A node reads the items that it has authored, except facts, and those that it has *adopted* from authors
//! that are gone. These are the *wanted* items. A wanted item is *due* once it is as old as the delay of the
//! reader. A scan stops at the first one that is not due. Items are *handed out* when they go to the reader's
//! consumer.

use super::is_for_reader_on;
use crate::{
    log::{Body, Item, ItemId, Vector},
    model::{Clock, NodeId, Timestamp},
    read::View,
    store::{Result, Seq, Stored},
};
use std::{sync::Arc, time::Duration};

/// Items that are read at a time, and their size in bytes.
const ITEMS: usize = crate::small_in_tests(1_024, 8);
const BYTES: usize = 1 << 20;

/// A read of the log. It runs on any thread.
#[derive(Clone, Debug)]
pub struct Scan {
    pub(super) node: NodeId,
    /// Covers the items of other authors that this node handles.
    pub(super) adopted: Vector,
    /// Covers the items that were handed out already.
    pub(super) handed: Vector,
    /// Where the previous scan has ended, if that is known.
    pub(super) after: Option<Seq>,
    pub(super) now: Timestamp,
    /// An item is due at this age.
    pub(super) delay: Duration,
}

/// The result of a [`Scan`].
#[derive(Clone, Debug)]
pub struct Page {
    pub(super) items: Vec<Arc<Item>>,
    /// The position of each item in the log.
    pub positions: Vec<Seq>,
    /// Covers `items`, and the wanted items that are left out because they were deleted, were imported or
    /// cannot be read.
    pub(super) covered: Vector,
    /// The position up to which the log was read.
    pub(super) upto: Seq,
    /// When to scan again: now if the log has more, or when the next item is due. `None`: the scan has
    /// reached the end of the log.
    pub next: Option<Timestamp>,
}

impl Page {
    fn empty(upto: Seq, next: Option<Timestamp>) -> Self {
        Self { items: Vec::new(), positions: Vec::new(), covered: Vector::new(), upto, next }
    }

    /// Counts an item as covered. Lists it for the consumer unless it is unreadable or imported.
    fn add(&mut self, seq: Seq, item: Arc<Item>) {
        self.covered.add(item.id);
        if !matches!(item.body, Body::Unreadable) && !item.is_imported() {
            self.items.push(item);
            self.positions.push(seq);
        }
    }
}

impl Scan {
    /// Covers the items that this node handles, in a log that ends at `end`.
    fn wanted(&self, end: &Vector) -> Vector {
        let mut wanted = self.adopted.clone();
        end.items().filter(|id| is_for_reader_on(self.node, *id)).for_each(|id| wanted.add(id));
        wanted
    }

    /// The empty result, if all wanted items were handed out, so that no read of the store is needed. `seq`
    /// and `end` are the last position and the version vector of the log.
    #[must_use]
    pub fn skip(&self, seq: Seq, end: &Vector) -> Option<Page> {
        self.handed.includes(&self.wanted(end)).then(|| Page::empty(seq, None))
    }

    /// Reads the next items.
    pub fn run(&self, view: View<'_>) -> Result<Page> {
        if let Some(page) = self.skip(view.end.seq, &view.end.vector) {
            return Ok(page);
        }

        let wanted = self.wanted(&view.end.vector);
        let after = self.start(view, &wanted)?;
        let (items, is_last) = read(view, after)?;

        let mut page = Page::empty(after, Some(self.now));
        for (seq, item) in items {
            if wanted.covers(item.id) && !self.handed.covers(item.id) {
                if !self.is_due(&item) {
                    return Ok(Page { next: Some(item.at().plus(self.delay)), ..page });
                }
                page.add(seq, item);
            }
            page.upto = seq;
        }

        // At the end of the log, wanted items that were not found have been deleted, so they are covered too.
        if is_last {
            return Ok(Page { covered: wanted, upto: view.end.seq, next: None, ..page });
        }
        Ok(page)
    }

    /// The position after which to read: the end of the previous scan, or else the last checkpoint up to
    /// which all wanted items were handed out.
    fn start(&self, view: View<'_>, wanted: &Vector) -> Result<Seq> {
        if let Some(after) = self.after {
            return Ok(after);
        }
        // `id` is the last item of its series at the checkpoint. The series has to be handed out up to `id`,
        // or as far as it is wanted.
        let is_handed = |id: ItemId| self.handed.get(id.series) >= id.number.min(wanted.get(id.series));
        Ok(view.last_checkpoint(|checkpoint| checkpoint.vector.items().all(is_handed))?.seq)
    }

    /// Whether an item is old enough to be handed out. Imported items do not wait. Nor does one that a wrong
    /// clock has dated in the future, because it would hold back all later ones.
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
