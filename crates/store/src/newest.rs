//! The newest items of the log, in memory. The search index, webhooks and other readers follow the end of the
//! log, and need not decode them again.
//!
//! Invariant: it has the same items as the tables, from some position up to the end of the log.

use hongyan_core::{
    log::Item,
    store::{Seq, Stored},
};
use std::{collections::VecDeque, sync::Arc};

/// Maximum number of items.
const MAX_ITEMS: usize = 16_384;
/// Maximum size of all encoded items, in bytes.
const MAX_BYTES: usize = 8 << 20;

/// Items with consecutive positions, up to the end of the log.
pub(crate) struct NewestItems {
    items: VecDeque<Arc<Item>>,
    /// The position before the first item.
    after: Seq,
    bytes: usize,
}

impl NewestItems {
    /// For a log that ends at this position.
    pub(crate) const fn new(end: Seq) -> Self {
        Self { items: VecDeque::new(), after: end, bytes: 0 }
    }

    /// Adds or replaces an item. `None` deletes it.
    pub(crate) fn set(&mut self, seq: Seq, item: Option<Arc<Item>>) {
        let Some(index) = seq.checked_sub(self.after + 1).map(|index| index as usize) else { return };
        let item = match item {
            Some(item) if index <= self.items.len() => item,
            // A deletion or a skipped position would leave a gap, so only the items after it can stay.
            _ => return self.forget(seq),
        };

        self.bytes += item.bytes().len();
        match self.items.get_mut(index) {
            Some(known) => self.bytes -= std::mem::replace(known, item).bytes().len(),
            None => self.items.push_back(item),
        }
        while self.items.len() > MAX_ITEMS || self.bytes > MAX_BYTES {
            self.forget(self.after + 1);
        }
    }

    /// Drops the items up to a position.
    fn forget(&mut self, upto: Seq) {
        let count = self.items.len().min((upto - self.after) as usize);
        self.bytes -= self.items.drain(..count).map(|item| item.bytes().len()).sum::<usize>();
        self.after = upto;
    }

    /// A page as [`Store::log`](hongyan_core::store::Store::log) returns it. `None` if it begins before these
    /// items.
    pub(crate) fn page(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Option<Vec<Stored>> {
        let first = self.items.len().min(after.checked_sub(self.after)? as usize);
        let mut page = Vec::new();
        let mut total = 0;
        for (seq, item) in (after.saturating_add(1)..=upto).zip(self.items.range(first..)).take(limit) {
            if total > bytes {
                break;
            }
            total += item.bytes().len();
            page.push((seq, item.clone()));
        }
        Some(page)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_core::{model::Kind, store::conformance::Author};

    fn positions(newest: &NewestItems, after: Seq) -> Option<Vec<Seq>> {
        let page = newest.page(after, Seq::MAX, usize::MAX, usize::MAX)?;
        Some(page.into_iter().map(|(seq, _)| seq).collect())
    }

    #[test]
    fn a_page_has_the_current_items_or_is_left_to_the_tables() {
        let message = Author::new(1).message("ann", Kind::Private, "bo", 1, "hi");
        let mut newest = NewestItems::new(10);
        (9..=14).for_each(|seq| newest.set(seq, Some(message.clone())));
        assert_eq!(positions(&newest, 9), None);
        assert_eq!(positions(&newest, 10), Some(vec![11, 12, 13, 14]));
        assert_eq!(positions(&newest, 20), Some(vec![]));

        newest.set(13, Some(message.blanked()));
        assert_eq!(newest.page(12, 13, 9, 0), Some(vec![(13, message.blanked())]));
        newest.set(12, None);
        assert_eq!(positions(&newest, 11), None);
        assert_eq!(positions(&newest, 12), Some(vec![13, 14]));
    }

    #[test]
    fn large_items_are_limited_by_their_size() {
        let message = Author::new(1).message("ann", Kind::Private, "bo", 1, &"x".repeat(8_000));
        let fitting = (MAX_BYTES / message.bytes().len()) as u64;
        let mut newest = NewestItems::new(0);
        (1..=fitting + 5).for_each(|seq| newest.set(seq, Some(message.clone())));
        assert_eq!(positions(&newest, 4), None);
        assert_eq!(positions(&newest, 5).unwrap().len() as u64, fitting);
    }
}
