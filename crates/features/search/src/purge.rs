//! Removes the documents of deleted items from the index. It reads and writes only the parts that can have
//! such documents.
//!
//! A [`Removal`] is an item that deletes content: a recall or an erasure. The removals in the index and in
//! its gaps point to *suspects*, the documents that may be affected. The store decides which of those are
//! deleted.
//!
//! Invariant: a removal leaves the index after the documents that it concerns. Those are at earlier
//! positions, and parts are purged in order.

use super::{
    document::{REMOVAL, Removal, Searched, conversation_key, sender_key, user_key},
    find::discard,
};
use hongyan_core::{
    log::Item,
    model::Timestamp,
    read::View,
    store::{Result, Seq, expired_before},
};
use hongyan_search_index::{Candidate, Index, Part, Query, Scope};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// Limits of what is read at a time: items, and their size in bytes.
const PAGE: usize = 256;
const PAGE_BYTES: usize = 4 << 20;

/// A purge in progress.
pub(super) struct Purge {
    pub began: Timestamp,
    /// The parts after the log position `done`, up to `upto`, are still to be purged. They must not be
    /// merged.
    done: Seq,
    pub upto: Seq,
    /// By position.
    removals: BTreeMap<Seq, Removal>,
    /// Retention has deleted the items up to this position, and some from before this time.
    trimmed: Seq,
    expired: Timestamp,
}

/// The documents of a part that have one of these keys.
fn with_keys(part: &Part, keys: BTreeSet<u64>) -> hongyan_search_index::Result<Vec<Candidate>> {
    let scopes = keys.into_iter().map(|key| Scope { key, at: 0..=u64::MAX }).collect();
    part.candidates(&Query { scopes, ..Query::default() })
}

/// The removals that can concern a part of the index.
fn removals(view: View<'_>, index: &Index) -> Result<BTreeMap<Seq, Removal>> {
    // First those that the parts list.
    let mut listed = Vec::new();
    for part in index.parts() {
        match with_keys(&part, [REMOVAL].into()) {
            Ok(candidates) => listed.extend(candidates.iter().map(|candidate| candidate.seq)),
            Err(error) => discard(index, &part, &error),
        }
    }

    let mut removals = BTreeMap::new();
    let mut add = |seq: Seq, item: &Item| removals.extend(Removal::of(item).map(|removal| (seq, removal)));
    for seqs in listed.chunks(PAGE) {
        for (seq, item) in seqs.iter().zip(view.store.items(seqs)?) {
            if let Some(item) = item {
                add(*seq, &item);
            }
        }
    }

    // Then those in the gaps. A removal before the first part concerns no document.
    let parts = index.parts();
    let first = parts.first().map_or(view.end.seq, |part| part.span().after);
    for (mut after, upto) in Index::gaps(&parts, first, view.end.seq) {
        while after < upto {
            let page = view.store.log(after, upto, PAGE, PAGE_BYTES)?;
            page.iter().for_each(|(seq, item)| add(*seq, item));
            after = page.last().map_or(upto, |(seq, _)| *seq);
        }
    }
    Ok(removals)
}

impl Purge {
    /// Finds out what was deleted up to now.
    pub fn begin(view: View<'_>, index: &Index, now: Timestamp) -> Result<Self> {
        let removals = removals(view, index)?;
        Ok(Self {
            began: now,
            done: 0,
            upto: index.parts().last().map_or(0, |part| part.span().upto),
            removals,
            trimmed: view.store.state()?.trimmed,
            expired: expired_before(view.store)?,
        })
    }

    /// Purges the next part. Returns `false` if none is left.
    pub fn advance(&mut self, view: View<'_>, index: &Index) -> Result<bool> {
        let is_due = |part: &Arc<Part>| part.span().upto > self.done && part.span().after < self.upto;
        let Some(part) = index.parts().into_iter().find(is_due) else { return Ok(false) };

        match self.suspects(&part) {
            Ok(suspects) => {
                let deleted = deleted(view, &suspects)?;
                if !deleted.is_empty() {
                    index.remove(&part, &deleted);
                }
            }
            Err(error) => discard(index, &part, &error),
        }
        self.done = part.span().upto;
        Ok(true)
    }

    /// The positions of the part's documents whose items may be deleted, and of its removals.
    fn suspects(&self, part: &Part) -> hongyan_search_index::Result<Vec<Seq>> {
        // Documents with a key of `keys` are suspects. Those of `conversations` also need one of the `times`.
        let mut keys = BTreeSet::from([REMOVAL]);
        let mut conversations = BTreeSet::new();
        let mut times = BTreeSet::new();
        for removal in self.removals.range(part.span().after + 1..).map(|(_, removal)| *removal) {
            match removal {
                Removal::Erasure(user) => keys.extend([sender_key(user), user_key(user)]),
                Removal::Recall(conversation, None) => keys.extend([conversation_key(conversation)]),
                Removal::Recall(conversation, Some(time)) if part.times().contains(&time) => {
                    conversations.insert(conversation_key(conversation));
                    times.insert(time);
                }
                Removal::Recall(_, Some(_)) => {}
            }
        }

        let mut candidates = with_keys(part, conversations)?;
        candidates.retain(|candidate| times.contains(&candidate.time));
        candidates.extend(with_keys(part, keys)?);

        // What retention may have deleted is suspect, too.
        let mut seqs = part.older(self.trimmed, self.expired.millis() + 1)?;
        seqs.extend(candidates.iter().map(|candidate| candidate.seq));
        Ok(seqs)
    }
}

/// Those of the suspects whose items have no searched content.
fn deleted(view: View<'_>, suspects: &[Seq]) -> Result<BTreeSet<Seq>> {
    let mut deleted = BTreeSet::new();
    for seqs in suspects.chunks(PAGE) {
        for (seq, item) in seqs.iter().zip(view.store.items(seqs)?) {
            if item.as_deref().and_then(Searched::of).is_none() {
                deleted.insert(*seq);
            }
        }
    }
    Ok(deleted)
}
