//! Lists the items of a range in a form that is the same on all nodes, so that two nodes can compare them.
//!
//! Positions in the log differ between nodes, so a range lies between two version vectors. `a.common(b)`
//! covers what both cover, and `a.includes(b)` says that `a` covers all that `b` does.

use crate::{
    encoding::with_prefix,
    log::{Body, Fact, FactKey, Item, ItemId, Vector},
    model::Timestamp,
    read::View,
    store::{Result, Seq, Stored, index},
};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

/// Items that are read at a time, and their size in bytes.
const PAGE_ITEMS: usize = crate::small_in_tests(512, 16);
const PAGE_BYTES: usize = 1 << 20;
/// A listing ends once its facts have this size, so that it fits into a call between nodes.
const FACT_BYTES: usize = 4 << 20;

/// The items that `upto` covers and `after` does not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Range {
    /// Covers the items before the range.
    pub after: Vector,
    /// Covers the range, and the items before it.
    pub upto: Vector,
}

/// What a store has of an item.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Form {
    /// The hash of its bytes.
    Whole(u64),
    /// A recall has removed the content of the item.
    Blank,
    /// The item was erased or has expired, and a placeholder stands for it.
    Placeholder,
    /// The item is the latest fact with its key. Superseded facts are not listed, because each node deletes
    /// them at its own time.
    Fact(Box<(FactKey, Fact)>),
}

/// One item of a listing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Entry {
    pub id: ItemId,
    /// The time from which retention counts its age.
    pub at: Timestamp,
    pub form: Form,
}

/// The items at the beginning of a range.
#[derive(Debug, Default)]
pub(super) struct Listing {
    /// Covers the listed part of the range.
    pub upto: Vector,
    /// The items, each with its position in this node's log.
    pub entries: Vec<(Seq, Entry)>,
    fact_bytes: usize,
}

impl Listing {
    /// Lists a range, or as much of it as a read of about `limit` items finds.
    ///
    /// It reads the log page by page, keeps the items of each page that are in the range, and extends
    /// [`Self::upto`] by what the log covers at the end of the page.
    pub fn read(view: View<'_>, range: &Range, limit: usize) -> Result<Self> {
        // What this node has stored of the range.
        let end = range.upto.common(&view.end.vector);
        let mut listing = Self { upto: range.after.common(&end), ..Self::default() };
        let mut position = 0;
        let mut items_read = 0;
        while !listing.upto.includes(&end) && items_read < limit && listing.fact_bytes < FACT_BYTES {
            // Nodes interleave the series differently, so the range can be spread over the log. Skip to the
            // last checkpoint before which nothing remains to be listed.
            let start =
                view.last_checkpoint(|checkpoint| listing.upto.includes(&checkpoint.vector.common(&end)))?;
            let mut page = view.store.log(start.seq.max(position), view.end.seq, PAGE_ITEMS, PAGE_BYTES)?;
            let Some((last, _)) = page.last() else { return Ok(Self { upto: end, ..listing }) };
            position = *last;

            // The part of the range that the log covers at the end of this page: the last checkpoint before
            // that end, and the items of the page.
            let mut covered = view.store.checkpoint(position - 1)?.vector;
            page.iter().for_each(|(_, item)| covered.add(item.id));
            let covered = covered.common(&end);

            // Pages before the first item of the range do not count for the limit, so that every listing
            // makes progress.
            let has_reached_range = items_read > 0 || !listing.upto.includes(&covered);
            if has_reached_range {
                items_read += page.len();
            }

            page.retain(|(_, item)| end.covers(item.id) && !listing.upto.covers(item.id));
            listing.add(view, page)?;
            listing.upto.merge(&covered);
        }
        Ok(listing)
    }

    /// Adds the entries for these items. Facts that another node may have deleted are left out.
    fn add(&mut self, view: View<'_>, page: Vec<Stored>) -> Result<()> {
        let keys: Vec<_> = page.iter().filter_map(|(_, item)| fact_key(item)).cloned().collect();
        let mut latest_facts = view.store.facts_of(&keys)?.into_iter();
        for (seq, item) in page {
            let form = if let Body::Fact(key, fact) = &item.body {
                // A fact without a value is a removal. Each node deletes some of those at its own time, see
                // `store::forget_removals`.
                let is_forgettable = crate::store::is_forgettable(key) && fact.value.is_none();
                let latest = latest_facts.next().flatten();
                if index::is_superseded(&item, latest.as_ref()) || is_forgettable {
                    continue;
                }
                self.fact_bytes += item.bytes().len();
                Form::Fact(Box::new((key.clone(), fact.clone())))
            } else if index::is_placeholder(&item) {
                Form::Placeholder
            } else if item.is_blank() {
                Form::Blank
            } else {
                Form::Whole(xxh3_64(item.bytes()))
            };
            self.entries.push((seq, Entry { id: item.id, at: item.retained_since(), form }));
        }
        Ok(())
    }

    /// A hash of the entries that does not depend on their order.
    pub fn digest(&self) -> u64 {
        // Encoding these types into memory cannot fail.
        let hash = |entry| xxh3_64(&with_prefix(Vec::with_capacity(64), entry).unwrap_or_default());
        self.entries.iter().map(|(_, entry)| hash(entry)).fold(0, u64::wrapping_add)
    }
}

const fn fact_key(item: &Item) -> Option<&FactKey> {
    if let Body::Fact(key, _) = &item.body { Some(key) } else { None }
}
