//! Finds the messages of an app that were accepted in a period.
//!
//! The node's log has all items in the order in which they were stored. That is not the order of time,
//! because a node that was cut off delivers its items late. But each series is in the order of time.
//!
//! The scan therefore follows each series until it passes the period. Until then, the series is *open*. The
//! scan uses checkpoints to skip the parts of the log without items of open series.

use hongyan_core::{
    log::{Item, Series},
    model::{Flags, Timestamp},
    read::{View, quotes::without_recalled_quote},
    store::{Result, Seq},
};
use std::{
    collections::{BTreeMap, HashSet},
    hash::{BuildHasher as _, RandomState},
    ops::Range,
    sync::Arc,
};

const PAGE_ITEMS: usize = 1_000;
const PAGE_BYTES: usize = 1 << 20;
/// A message that was sent through two nodes appears once, unless more than this number of messages lie
/// between the copies.
const REMEMBERED_MESSAGES: usize = 100_000;

/// Reads the messages of a period page by page.
pub struct Scan {
    app: Arc<str>,
    period: Range<Timestamp>,
    /// The position up to which the log has been read. `None` before the first page.
    position: Option<Seq>,
    /// The series that can have more messages of the period.
    open: BTreeMap<Series, Progress>,
    /// The hashes of the newest messages, by which duplicates are recognised.
    seen: HashSet<u64>,
    /// The hashes of the [`REMEMBERED_MESSAGES`] messages before those.
    seen_earlier: HashSet<u64>,
    hasher: RandomState,
}

/// How far a series has been read, in the numbers of its items.
struct Progress {
    /// The last item that the scan has passed.
    read: u64,
    /// The last item that the node had when the scan began.
    last: u64,
}

impl Scan {
    /// The messages of `app` that were accepted in `period`.
    #[must_use]
    pub fn new(app: Arc<str>, period: Range<Timestamp>) -> Self {
        Self {
            app,
            period,
            position: None,
            open: BTreeMap::new(),
            seen: HashSet::new(),
            seen_earlier: HashSet::new(),
            hasher: RandomState::new(),
        }
    }

    /// Whether the period has no length.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.period.is_empty()
    }

    /// The messages of the next page of the log. There may be none. `None` at the end.
    pub fn next(&mut self, view: View<'_>) -> Result<Option<Vec<Arc<Item>>>> {
        let after = match self.position {
            Some(position) => position,
            None => self.begin(view)?,
        };
        if self.is_empty() || self.open.is_empty() {
            return Ok(None);
        }

        let items = view.store.log(after, view.end.seq, PAGE_ITEMS, PAGE_BYTES)?;
        let Some(mut position) = items.last().map(|(seq, _)| *seq) else { return Ok(None) };

        let mut messages = Vec::new();
        let mut has_advanced = false;
        for (_, item) in items {
            if !self.open.contains_key(&item.id.series) {
                continue;
            }
            has_advanced = true;
            self.advance(&item);

            self.rotate_seen();
            if self.is_wanted(&item) && self.record_first_copy(&item) {
                messages.push(without_recalled_quote(view, item)?);
            }
        }

        // The page had no item of an open series. Jump ahead to where one of them continues.
        if !has_advanced {
            position = position.max(self.before_unread_items(view)?);
        }
        self.position = Some(position);
        Ok(Some(messages))
    }

    /// Notes that an item was read. Closes its series at the last item, or at the end of the period.
    fn advance(&mut self, item: &Item) {
        let Some(progress) = self.open.get_mut(&item.id.series) else { return };
        progress.read = item.id.number;

        let is_past_period = item.message().is_some_and(|message| message.at >= self.period.end);
        if progress.read >= progress.last || is_past_period {
            self.open.remove(&item.id.series);
        }
    }

    /// A position up to which the log has no unread item of an open series.
    fn before_unread_items(&self, view: View<'_>) -> Result<Seq> {
        let checkpoint = view.last_checkpoint(|checkpoint| {
            self.open.iter().all(|(series, progress)| checkpoint.vector.get(*series) <= progress.read)
        })?;
        Ok(checkpoint.seq)
    }

    /// Opens each series that has items after the last checkpoint before the period, and returns the position
    /// of that checkpoint. Series of facts are left out, because they have no messages.
    fn begin(&mut self, view: View<'_>) -> Result<Seq> {
        let before = view.last_checkpoint(|checkpoint| checkpoint.at < self.period.start)?;
        for last in view.end.vector.items().filter(|last| !last.series.facts) {
            let read = before.vector.get(last.series);
            if read < last.number {
                self.open.insert(last.series, Progress { read, last: last.number });
            }
        }
        Ok(before.seq)
    }

    fn is_wanted(&self, item: &Item) -> bool {
        item.message().is_some_and(|message| {
            self.period.contains(&message.at)
                && !message.is_imported()
                && message.from.app() == &*self.app
                && !message.flags.has(Flags::RECALLED)
        })
    }

    /// Bounds the memory for hashes.
    fn rotate_seen(&mut self) {
        if self.seen.len() >= REMEMBERED_MESSAGES {
            self.seen_earlier = std::mem::take(&mut self.seen);
        }
    }

    /// Remembers a message. Returns `false` if a copy of it was seen before.
    fn record_first_copy(&mut self, item: &Item) -> bool {
        let Some(message) = item.message() else { return false };

        // Receivers can have seen any copy, so those with different contents are all logged.
        let about = item.concerned();
        let hash =
            self.hasher.hash_one((about.conversation, about.message, message.content.json(), &message.only));
        !self.seen_earlier.contains(&hash) && self.seen.insert(hash)
    }
}

#[cfg(test)]
mod tests;
