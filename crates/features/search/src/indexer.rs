//! The background work on the index: fills gaps, merges parts, and removes what the store no longer has.
//!
//! The end of the log is indexed only when it has become too long to be read for each search, so an idle node
//! writes nothing. New items are indexed without pauses, so the index keeps up with chat. *Old* items, from
//! before the node began to serve users, get only a small share of the CPU while chat is busy.
//!
//! A purge removes the documents of deleted messages from the index files. A *removal* is an item that
//! deletes content, such as a recall. The index lists removals, so that a purge knows where to look.

use super::{
    document::{Removal, Searched, hash},
    purge::Purge,
};
use anyhow::{Context as _, Result};
use hongyan_core::{
    log::Item,
    model::Timestamp,
    read::View,
    store::{Result as StoreResult, Seq, SkippingDamage, Store as _, StoreError, Stored},
};
use hongyan_hub::Hub;
use hongyan_search_index::{Builder, Index, Span};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};

/// The end of the log is indexed when it has this many items or bytes.
const MIN_ITEMS: u64 = 1_024;
const MIN_BYTES: usize = 1 << 20;
/// Limits of a new part: its items, and the memory in which it is built, in bytes.
const MAX_ITEMS: u64 = 32_768;
const MAX_MEMORY: usize = 32 << 20;
/// Limits of what is read at a time: items, and their size in bytes.
const PAGE: usize = 512;
const PAGE_BYTES: usize = 256 << 10;
/// The share of the node's cores that old messages get while chat is busy.
const OLD_SHARE: f64 = 0.03;

/// The result of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Progress {
    /// It has done something, and there may be more.
    Worked,
    /// Old messages wait until chat is less busy.
    Paused,
    Done,
}

/// The position of an item and a hash of its id, for [`Span::last`].
fn fingerprint(seq: Seq, item: &Item) -> (Seq, u64) {
    // Encoding an id into memory cannot fail.
    (seq, hash(&postcard::to_vec(&item.id).unwrap_or_default()))
}

/// Whether a range of the log still ends with the same item. It does not after a backup was restored, or the
/// store was replaced. Two items are read, so that one after the expected last is noticed, too.
pub(super) fn is_of_log(view: View<'_>, span: Span) -> StoreResult<bool> {
    let after = span.last.map_or(span.after, |(seq, _)| seq.saturating_sub(1));
    let items = view.store.log(after, span.upto, 2, usize::MAX)?;
    Ok(items.iter().map(|(seq, item)| fingerprint(*seq, item)).eq(span.last))
}

/// Alternates between the gap at the end of the log and the other gaps.
///
/// Under load, there is always a gap at the end. If it had priority, the other gaps would never be filled.
#[derive(Default)]
struct Turns {
    was_end: bool,
}

impl Turns {
    /// Returns the gap to fill next.
    ///
    /// `gaps` are sorted by position. `end` is the current end of the log, and `old_end` is its end when the
    /// node began to serve users.
    fn next(&mut self, gaps: &[(Seq, Seq)], old_end: Seq, end: Seq) -> Option<(Seq, Seq)> {
        let at_end = gaps.last().filter(|(_, upto)| *upto == end);
        let before = &gaps[..gaps.len() - usize::from(at_end.is_some())];
        // Gaps with messages since the start come first, oldest first. Gaps with earlier messages follow,
        // newest first.
        let earlier = before.iter().find(|(_, upto)| *upto > old_end).or(before.last());

        let gap = if self.was_end { earlier.or(at_end) } else { at_end.or(earlier) };
        let (after, upto) = *gap?;
        self.was_end = upto == end;
        Some((after, upto))
    }
}

/// What is known of the end of the log that is not indexed.
#[derive(Clone, Copy, Default)]
struct Tail {
    /// It begins after this position.
    after: Seq,
    /// It was read up to this position, and has so many bytes up to there.
    read: Seq,
    bytes: usize,
}

pub(super) struct Indexer {
    index: Arc<Index>,
    hub: Hub,
    turns: Turns,
    /// When the last part with old messages was finished, and how long it has taken.
    last_old_part: (Instant, Duration),
    tail: Tail,
    /// The end of the log when the node began to serve users.
    pub old_end: Seq,
    /// `retention.purge`.
    purge_interval: Duration,
    /// When the last complete purge began. `None` until it is read from the index.
    purged: Option<Timestamp>,
    /// The end of the log when that time was last written.
    end_at_recorded_purge: Seq,
    purging: Option<Purge>,
    /// Whether the last purge still has to delete the index files that are no longer in use.
    has_unused: bool,
}

impl Indexer {
    pub fn new(index: &Arc<Index>, hub: &Hub, purge_interval: Duration) -> Self {
        Self {
            index: index.clone(),
            hub: hub.clone(),
            turns: Turns::default(),
            last_old_part: (Instant::now(), Duration::ZERO),
            tail: Tail::default(),
            old_end: hub.end(),
            purge_interval,
            purged: None,
            end_at_recorded_purge: 0,
            purging: None,
            has_unused: false,
        }
    }

    /// Whether there is something to do even if the log has not grown.
    pub fn is_due(&self, now: Timestamp) -> bool {
        self.purging.is_some() || self.has_unused || self.is_purge_due(now)
    }

    /// Nodes that share a store also share the time of its purge, so the index has its own.
    fn is_purge_due(&self, now: Timestamp) -> bool {
        !self.purge_interval.is_zero() && hongyan_core::time::is_due(self.purged, self.purge_interval, now)
    }

    /// Does the next piece of each kind of work: purging, filling a gap, and merging. Retention has deleted
    /// the log up to the position `trimmed`.
    pub fn step(&mut self, view: View<'_>, trimmed: Seq, now: Timestamp) -> Result<Progress> {
        for part in self.index.parts().iter().take_while(|part| part.span().upto <= trimmed) {
            self.index.discard(part);
        }

        self.purged = self.purged.or_else(|| self.index.purged().map(Timestamp));
        if self.purging.is_none() && self.is_purge_due(now) {
            self.begin_purge(view, now)?;
        }
        let is_purging = self.continue_purge(view)?;

        let filled = self.fill_gap(view, trimmed)?;
        let has_merged = self.merge();
        if is_purging || has_merged || filled == Progress::Worked {
            return Ok(Progress::Worked);
        }
        // Last, so that its failure does not stop the other work.
        self.finish_purge(view)?;
        Ok(filled)
    }

    /// Adds a part, if one is due.
    fn fill_gap(&mut self, view: View<'_>, trimmed: Seq) -> Result<Progress> {
        let mut gaps = Index::gaps(&self.index.parts(), trimmed, view.end.seq);
        if let Some((after, upto)) = gaps.last().copied()
            && upto == view.end.seq
            && self.is_short(view, after)?
        {
            gaps.pop();
        }
        if gaps.is_empty() {
            return Ok(Progress::Done);
        }

        let (finished, work) = self.last_old_part;
        let old_end = self.old_end;
        if finished.elapsed() < self.hub.pause_after(work, OLD_SHARE) {
            gaps.retain(|(_, upto)| *upto > old_end);
        }
        let Some((after, upto)) = self.turns.next(&gaps, old_end, view.end.seq) else {
            return Ok(Progress::Paused);
        };

        let began = Instant::now();
        self.fill(view, after.max(upto.saturating_sub(MAX_ITEMS)), upto)?;
        if upto <= old_end {
            self.last_old_part = (Instant::now(), began.elapsed());
        }
        Ok(Progress::Worked)
    }

    /// Whether the log after a position is too short for a part.
    fn is_short(&mut self, view: View<'_>, after: Seq) -> StoreResult<bool> {
        if view.end.seq - after >= MIN_ITEMS {
            return Ok(false);
        }

        let known = if self.tail.after == after { self.tail } else { Tail { after, read: after, bytes: 0 } };
        let (new_items, _) = read_page(view, known.read, view.end.seq, MIN_ITEMS as usize, MIN_BYTES)?;
        let new_bytes: usize = new_items.iter().map(|(_, item)| item.bytes().len()).sum();
        self.tail = Tail { after, read: view.end.seq, bytes: known.bytes + new_bytes };
        Ok(self.tail.bytes < MIN_BYTES)
    }

    /// Indexes a range of the log, or its beginning.
    fn fill(&self, view: View<'_>, after: Seq, upto: Seq) -> Result<()> {
        // Removals concern only the parts that exist already. Those that are built later do not get the
        // removed content.
        let needs_removals = self.index.parts().first().is_some_and(|part| part.span().after < after);

        let mut builder = Builder::default();
        let mut span = Span { after, upto: after, last: None };
        while span.upto < upto && (span.upto == after || builder.memory() < MAX_MEMORY) {
            let (page, end) = read_page(view, span.upto, upto, PAGE, PAGE_BYTES)?;
            for (seq, item) in &page {
                if let Some(searched) = Searched::of(item) {
                    builder.add(&searched.document(*seq));
                } else if needs_removals && let Some(removal) = Removal::document(*seq, item) {
                    builder.add(&removal);
                }
            }
            span.last = page.last().map(|(seq, item)| fingerprint(*seq, item)).or(span.last);
            span.upto = end;
        }
        self.index.add(span, builder).with_context(|| self.cannot("write to"))
    }

    /// Returns whether it has merged parts, or has discarded a damaged one.
    fn merge(&self) -> bool {
        // The parts of a running purge are not merged. The purge could otherwise skip documents that a merge
        // has moved into a range that it has finished.
        let after = self.purging.as_ref().map_or(0, |purge| purge.upto);
        let Some(run) = self.index.mergeable(after) else { return false };

        // A failed merge is only logged. Searches work without merges, and a full disk is reported when a new
        // part cannot be written.
        let discarded = self.index.discarded();
        let merged =
            self.index.merge(&run).inspect_err(|error| tracing::debug!(%error, "cannot merge search index"));
        merged.is_ok() || self.index.discarded() > discarded
    }

    /// Begins a purge of what was deleted up to now. It replaces a running one.
    pub fn begin_purge(&mut self, view: View<'_>, now: Timestamp) -> Result<()> {
        self.purging = Some(Purge::begin(view, &self.index, now)?);
        Ok(())
    }

    /// Purges the next part. Returns whether the purge continues.
    pub fn continue_purge(&mut self, view: View<'_>) -> Result<bool> {
        let Some(purge) = &mut self.purging else { return Ok(false) };
        if purge.advance(view, &self.index)? {
            return Ok(true);
        }
        self.purged = Some(purge.began);
        self.purging = None;
        self.has_unused = true;
        Ok(false)
    }

    /// Deletes the index files that are no longer in use, and then stores the time of the purge.
    pub fn finish_purge(&mut self, view: View<'_>) -> Result<()> {
        if !self.has_unused {
            return Ok(());
        }
        let Some(began) = self.purged else { return Ok(()) };

        self.index.remove_unused().with_context(|| self.cannot("delete files in"))?;
        self.has_unused = false;

        if self.end_at_recorded_purge != view.end.seq {
            self.end_at_recorded_purge = view.end.seq;
            self.index.set_purged(began.0);
        }
        Ok(())
    }

    fn cannot(&self, action: &str) -> String {
        format!("cannot {action} {}", self.index.directory().display())
    }
}

/// Reads the log like [`Store::log`](hongyan_core::store::Store::log), but [skips damage](SkippingDamage).
/// Also returns where the page ends.
fn read_page(
    view: View<'_>,
    after: Seq,
    upto: Seq,
    limit: usize,
    bytes: usize,
) -> StoreResult<(Vec<Stored>, Seq)> {
    match view.store.log(after, upto, limit, bytes) {
        Err(StoreError::Damaged { .. }) => {}
        page => {
            let page = page?;
            let end = page.last().map_or(upto, |(seq, _)| *seq);
            return Ok((page, end));
        }
    }

    let end = upto.min(after + PAGE as Seq);
    let positions: Vec<_> = (after + 1..=end).collect();
    let items = SkippingDamage { store: view.store }.items(&positions)?;
    let readable = positions.into_iter().zip(items).filter_map(|(seq, item)| Some((seq, item?)));
    Ok((readable.collect(), end))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_gap_waits_for_ever_while_the_log_keeps_growing() {
        let mut turns = Turns::default();
        let mut next = |gaps: &[(Seq, Seq)], end| turns.next(gaps, 10, end);
        assert_eq!(next(&[(0, 2), (5, 10), (20, 30), (40, 50)], 50), Some((40, 50)));
        assert_eq!(next(&[(0, 2), (5, 10), (20, 30), (40, 45), (50, 60)], 60), Some((20, 30)));
        assert_eq!(next(&[(0, 2), (5, 10), (40, 45), (50, 70)], 70), Some((50, 70)));
        assert_eq!(next(&[(0, 2), (5, 10), (40, 45)], 70), Some((40, 45)));
        assert_eq!(next(&[(0, 2), (5, 10)], 70), Some((5, 10)));
        assert_eq!(next(&[(70, 80)], 80), Some((70, 80)));
        assert_eq!(next(&[(80, 90)], 90), Some((80, 90)));
        assert_eq!(next(&[], 90), None);
    }
}
