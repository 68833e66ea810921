//! The background work on the index: fills gaps, newest first, merges parts, and removes what the store no longer has.
//!
//! The end of the log is indexed only when it has become too long to be read for each search, so an idle node writes nothing.

use super::{
    document::{Searched, hash},
    pace::Pace,
};
use anyhow::{Context as _, Result, ensure};
use hongyan_core::{
    log::Item,
    model::Timestamp,
    read::View,
    store::{Result as StoreResult, Seq},
};
use hongyan_search_index::{Builder, Index, MAX_PART, Part, Span};
use std::{sync::Arc, time::Duration};

/// The end of the log is indexed when it has this many items or bytes.
const MIN_ITEMS: u64 = 1_024;
const MIN_BYTES: usize = 1 << 20;
/// Limits of a new part: its items, and the memory in which it is built, in bytes.
const MAX_ITEMS: u64 = 32_768;
const MAX_MEMORY: usize = 32 << 20;
/// Limits of what is read between two pauses: items, and their size in bytes.
const PAGE: usize = 512;
const PAGE_BYTES: usize = 256 << 10;
/// A merge has no pauses. While chat is busy, parts are merged only up to this size in bytes, unless more than [`MAX_WAITING`] wait.
const SMALL: u64 = 1 << 20;
const MAX_WAITING: usize = 256;
/// A purge makes no pauses after this time.
const PATIENCE: Duration = Duration::from_secs(1_800);

fn last(seq: Seq, item: &Item) -> (Seq, u64) {
    // Encoding an id into memory cannot fail.
    (seq, hash(&postcard::to_stdvec(&item.id).unwrap_or_default()))
}

/// Whether a range of the log still ends with the same item. It does not after a backup was restored, or the store was replaced.
pub(super) fn is_of_log(view: View<'_>, span: Span) -> StoreResult<bool> {
    let after = span.last.map_or(span.after, |(seq, _)| seq.saturating_sub(1));
    let items = view.store.log(after, span.upto, 2, usize::MAX)?;
    Ok(items.iter().map(|(seq, item)| last(*seq, item)).eq(span.last))
}

pub(super) struct Indexer {
    index: Arc<Index>,
    pace: Pace,
    /// The end of the log that is not indexed: after which position it begins, up to which one it was read, and its bytes so far.
    tail: (Seq, Seq, usize),
    /// Whether a merge waits until chat is no longer busy.
    has_postponed: bool,
    /// `retention.purge`.
    every: Duration,
    /// When the last complete purge began. `None` until it is read from the index.
    purged: Option<Timestamp>,
    /// The end of the log when that time was last written.
    recorded: Seq,
    /// When the running purge began, and the position up to which it is done.
    purging: Option<(Timestamp, Seq)>,
    /// Whether the last purge still has to delete the index files that are no longer in use.
    has_unused: bool,
}

impl Indexer {
    pub fn new(index: &Arc<Index>, pace: Pace, every: Duration) -> Self {
        Self {
            index: index.clone(),
            pace,
            tail: (0, 0, 0),
            has_postponed: false,
            every,
            purged: None,
            recorded: 0,
            purging: None,
            has_unused: false,
        }
    }

    /// Whether there is something to do even if the log has not grown.
    pub fn is_due(&self, now: Timestamp) -> bool {
        self.has_postponed || self.has_unused || self.is_purge_due(now)
    }

    /// Nodes that share a store also share the time of its purge, so the index has its own.
    fn is_purge_due(&self, now: Timestamp) -> bool {
        !self.every.is_zero() && self.purged.is_none_or(|at| at.abs_diff(now) >= self.every)
    }

    /// Does the next piece of work. Returns whether there may be more.
    pub fn step(&mut self, view: View<'_>, trimmed: Seq, now: Timestamp) -> Result<bool> {
        self.pace.begin();
        self.has_postponed = false;
        for part in self.index.parts().iter().take_while(|part| part.span().upto <= trimmed) {
            self.index.discard(part);
        }
        self.purged = self.purged.or_else(|| self.index.purged().map(Timestamp));
        if self.purging.is_none() && self.is_purge_due(now) {
            self.purging = Some((now, 0));
        }
        let is_purging = self.continue_purge(view, now)?;
        let mut gaps = Index::gaps(&self.index.parts(), trimmed, view.end.seq);
        if let Some((after, upto)) = gaps.last().copied()
            && upto == view.end.seq
            && self.is_short(view, after)?
        {
            gaps.pop();
        }
        if let Some((after, upto)) = gaps.pop() {
            self.fill(view, after.max(upto.saturating_sub(MAX_ITEMS)), upto)?;
            return Ok(true);
        }
        // A merge could put what is not purged yet into a range that is.
        if is_purging || self.merge() {
            return Ok(true);
        }
        // Last, so that its failure does not stop the other work.
        self.finish_purge(view).map(|()| false)
    }

    /// Whether the log after a position is too short for a part.
    fn is_short(&mut self, view: View<'_>, after: Seq) -> StoreResult<bool> {
        if view.end.seq - after >= MIN_ITEMS {
            return Ok(false);
        }
        let (_, read, bytes) = if self.tail.0 == after { self.tail } else { (after, after, 0) };
        let new = view.store.log(read, view.end.seq, MIN_ITEMS as usize, MIN_BYTES)?;
        self.tail =
            (after, view.end.seq, bytes + new.iter().map(|(_, item)| item.bytes().len()).sum::<usize>());
        Ok(self.tail.2 < MIN_BYTES)
    }

    /// Indexes a range of the log, or its beginning.
    fn fill(&mut self, view: View<'_>, after: Seq, upto: Seq) -> Result<()> {
        let (mut builder, mut span) = (Builder::default(), Span { after, upto: after, last: None });
        while span.upto < upto && (span.upto == after || builder.memory() < MAX_MEMORY) {
            let page = view.store.log(span.upto, upto, PAGE, PAGE_BYTES)?;
            for (seq, item) in &page {
                if let Some(searched) = Searched::of(item) {
                    builder.add(&searched.document(*seq));
                }
            }
            span.last = page.last().map(|(seq, item)| last(*seq, item)).or(span.last);
            span.upto = page.last().map_or(upto, |(seq, _)| *seq);
            self.pace.rest();
            if self.pace.is_stopped() {
                return Ok(());
            }
        }
        self.index.add(span, builder).with_context(|| self.cannot("write to"))?;
        self.pace.rest();
        Ok(())
    }

    /// Returns whether it has merged parts, or has discarded a damaged one.
    fn merge(&mut self) -> bool {
        let parts = self.index.parts();
        let waiting = parts.iter().filter(|part| part.size() <= MAX_PART / 4).count();
        let size = if self.pace.is_busy() && waiting <= MAX_WAITING { SMALL } else { MAX_PART };
        self.has_postponed = size == SMALL;
        let Some(run) = self.index.mergeable(size) else { return false };
        // Searches work without merges, and new parts report a full disk.
        let merged =
            self.index.merge(&run).inspect_err(|error| tracing::debug!(%error, "cannot merge search index"));
        self.pace.rest();
        merged.is_ok() || self.index.parts().len() < parts.len()
    }

    /// Purges all parts at once.
    pub fn purge(&mut self, view: View<'_>, now: Timestamp) -> Result<()> {
        self.purging = Some((now, 0));
        while self.continue_purge(view, now)? {}
        self.finish_purge(view)
    }

    /// Purges the next part. Returns whether the purge continues.
    fn continue_purge(&mut self, view: View<'_>, now: Timestamp) -> Result<bool> {
        let Some((began, done)) = self.purging else { return Ok(false) };
        if let Some(part) = self.index.parts().into_iter().find(|part| part.span().upto > done) {
            self.purge_part(view, &part, now.since(began) < PATIENCE)?;
            self.purging = Some((began, part.span().upto));
            return Ok(true);
        }
        (self.purged, self.purging) = (Some(began), None);
        self.has_unused = true;
        Ok(false)
    }

    /// Deletes the index files that are no longer in use, and then stores the time of the purge.
    fn finish_purge(&mut self, view: View<'_>) -> Result<()> {
        let Some(began) = self.purged.filter(|_| self.has_unused) else { return Ok(()) };
        self.index.remove_unused().with_context(|| self.cannot("delete files in"))?;
        self.has_unused = false;

        if std::mem::replace(&mut self.recorded, view.end.seq) != view.end.seq {
            self.index.set_purged(began.0);
        }
        Ok(())
    }

    fn cannot(&self, action: &str) -> String {
        format!("cannot {action} {}", self.index.directory().display())
    }

    fn purge_part(&mut self, view: View<'_>, part: &Arc<Part>, is_patient: bool) -> Result<()> {
        let (Span { mut after, upto, .. }, mut seqs) = (part.span(), Vec::new());
        while after < upto {
            let page = view.store.log(after, upto, PAGE, PAGE_BYTES)?;
            seqs.extend(page.iter().filter(|(_, item)| Searched::of(item).is_some()).map(|(seq, _)| *seq));
            after = page.last().map_or(upto, |(seq, _)| *seq);
            if is_patient {
                self.pace.rest();
            }
            ensure!(!self.pace.is_stopped(), "the node is shutting down");
        }
        if seqs.len() != part.documents() {
            self.index.retain(part, &seqs);
        }
        self.pace.begin();
        Ok(())
    }
}
