//! The newest items of the log, in memory. Sessions and replication streams that are up to date need no reads
//! of the store.
//!
//! Positions in the log are consecutive and every stored item is pushed, so `end` gives the position of each
//! item.

use crate::{
    log::{Item, Vector},
    store::Seq,
};
use std::{collections::VecDeque, sync::Arc};

/// Maximum number of items.
const MAX_ITEMS: usize = crate::small_in_tests(8_192, 20);
/// Maximum size of all encoded items, in bytes. The newest item is kept even if it is larger.
const MAX_BYTES: usize = 8 << 20;

#[derive(Debug, Default)]
pub(super) struct Recent {
    items: VecDeque<Arc<Item>>,
    bytes: usize,
    /// Position of the last item.
    end: Seq,
    /// Covers the older items of the log, which are not in memory.
    before: Vector,
}

impl Recent {
    /// For a log that ends at the position `end`, and whose items `before` covers.
    pub fn new(end: Seq, before: Vector) -> Self {
        Self { end, before, ..Self::default() }
    }

    /// Adds the next item of the log, and drops the oldest ones beyond the limits.
    pub fn push(&mut self, item: Arc<Item>) {
        self.bytes += item.bytes().len();
        self.items.push_back(item);
        self.end += 1;
        while self.items.len() > MAX_ITEMS || self.bytes > MAX_BYTES && self.items.len() > 1 {
            self.drop_oldest();
        }
    }

    /// Drops all items, for a purge, which removes deleted content from the disk. The copies in memory keep
    /// their content after a recall or an erasure, and a new node that got them would write that content to
    /// its disk.
    pub fn clear(&mut self) {
        while !self.items.is_empty() {
            self.drop_oldest();
        }
    }

    fn drop_oldest(&mut self) {
        let Some(oldest) = self.items.pop_front() else { return };
        self.bytes -= oldest.bytes().len();
        self.before.add(oldest.id);
    }

    /// Covers the items that are not in memory.
    pub const fn before(&self) -> &Vector {
        &self.before
    }

    /// All items in memory.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<Item>> {
        self.items.iter()
    }

    /// The items after this position. `None` if some of them are no longer in memory, or `seq` is beyond the
    /// end.
    pub fn after(&self, seq: Seq) -> Option<impl Iterator<Item = (Seq, &Arc<Item>)>> {
        let newer = usize::try_from(self.end.checked_sub(seq)?).ok()?;
        let from = self.items.len().checked_sub(newer)?;
        Some((seq + 1..).zip(self.items.range(from..)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        log::{Body, Fact, FactKey, ItemId, Series},
        model::{NodeId, Timestamp, UserKey},
    };

    #[test]
    fn only_a_complete_run_of_items_is_returned() {
        let mut recent = Recent::new(10, Vector::new());
        let key = FactKey::Name(UserKey::new("app", "ann").unwrap());
        for number in 1..=MAX_ITEMS as u64 + 2 {
            let id = ItemId { series: Series { node: NodeId(1), epoch: 1, facts: true }, number };
            let body = Body::Fact(key.clone(), Fact { at: Timestamp(number), value: None });
            recent.push(Item::new(id, body).unwrap());
        }
        let end = 12 + MAX_ITEMS as u64;
        assert!(recent.after(11).is_none() && recent.after(end + 1).is_none());
        assert_eq!(recent.after(12).unwrap().count(), MAX_ITEMS);
        let last: Vec<_> = recent.after(end - 1).unwrap().map(|(seq, item)| (seq, item.id.number)).collect();
        assert_eq!(last, [(end, MAX_ITEMS as u64 + 2)]);
        assert_eq!(recent.after(end).unwrap().count(), 0);
    }
}
