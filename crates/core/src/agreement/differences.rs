//! Compares one range of the logs of two nodes.
//!
//! A node sends a [`Question`] with the digest of its items in the range. If the peer's digest differs, its
//! [`Answer`] lists its items, and the node looks for those that it lacks.
//!
//! Nodes store items in different orders, so a range lies between two version vectors.
//!
//! Retention deletes old messages on each node at its own time. The [`Horizon`] describes those messages, so
//! that they do not count as differences.

use super::listing::{Entry, Form, Listing, Range};
use crate::{
    log::{ItemId, Vector},
    model::{Clock, Timestamp},
    read::View,
    replica::Replica,
    store::{Result, Seq, expired_before},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The number of items that are read for a question.
const ASKED_ITEMS: usize = crate::small_in_tests(4_096, 48);
/// The number of items that are read for an answer. It is higher than for a question, because the log of the
/// peer can have other items between those of the range.
const ANSWERED_ITEMS: usize = crate::small_in_tests(16_384, 96);

/// What retention may have deleted on some node. A node that copies from that one never gets these items.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Horizon {
    /// Covers the items that a node has deleted, or is about to.
    deleted: Vector,
    /// Messages before this time have expired on some node.
    expired: Timestamp,
}

impl Horizon {
    /// Reads this node's horizon. By the node's settings, the messages before the time `expired` have
    /// expired.
    fn read(view: View<'_>, expired: Timestamp) -> Result<Self> {
        let trimmed = view.store.state()?.trimmed;
        // Retention has deleted the log up to the position `trimmed`, which can lie between two checkpoints.
        // It will continue to the later one. The store only finds the checkpoint at or before a position, so
        // look ahead in doubling steps, until a step has passed the end of the log.
        let mut next = view.store.checkpoint(trimmed)?;
        let mut distance = 1;
        while next.seq < trimmed && distance <= 2 * view.end.seq {
            next = view.store.checkpoint(trimmed + distance)?;
            distance *= 2;
        }

        let mut deleted = view.last_checkpoint(|checkpoint| checkpoint.at < expired)?.vector;
        deleted.merge(&next.vector);
        Ok(Self { deleted, expired: expired.max(expired_before(view.store)?) })
    }

    /// Adds what another horizon covers.
    pub fn merge(&mut self, other: &Self) {
        self.deleted.merge(&other.deleted);
        self.expired = self.expired.max(other.expired);
    }

    /// Whether retention may have deleted this item on some node. Retention deletes no facts.
    fn covers(&self, entry: &Entry, now: Timestamp) -> bool {
        let has_expired = entry.at < self.expired.plus(Clock::MAX_SKEW);
        // Retention counts from the time at which a node has stored a message. A timestamp from the future
        // does not tell that time.
        let has_unknown_age = self.expired > Timestamp::ZERO && entry.at.since(now) > Clock::MAX_SKEW;
        !entry.id.series.facts && (self.deleted.covers(entry.id) || has_expired || has_unknown_age)
    }
}

/// What a node sends to its peer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    range: Range,
    digest: u64,
}

/// A question, and what the node needs to judge the answer.
#[derive(Debug)]
pub struct Asked {
    /// The question.
    pub question: Question,
    /// What this node had stored when it asked.
    pub(super) stored: Vector,
    /// This node's items in the range.
    listing: Listing,
    horizon: Horizon,
}

/// The answer of the peer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// Covers the part of the range that the peer has compared.
    pub(super) upto: Vector,
    /// What the peer had stored.
    pub(super) stored: Vector,
    /// The peer's items in the compared part. Empty if the digests are equal, or if the peer has none.
    entries: Vec<Entry>,
    horizon: Horizon,
}

impl Question {
    /// Whether its version vectors are well-formed, as those of a correct peer are.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        self.range.after.is_valid() && self.range.upto.is_valid()
    }
}

impl Answer {
    /// Whether its version vectors are well-formed, as those of a correct peer are.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        self.upto.is_valid() && self.stored.is_valid() && self.horizon.deleted.is_valid()
    }
}

impl Asked {
    /// The number of this node's items that an answer covers.
    #[must_use]
    pub fn compared(&self, answer: &Answer) -> usize {
        self.listing.entries.iter().filter(|(_, entry)| answer.upto.covers(entry.id)).count()
    }

    /// Adds the horizons of this node and of the peer to `known`, the horizon that the caller keeps.
    pub fn extend_horizon(&self, answer: &Answer, known: &mut Horizon) {
        known.merge(&self.horizon);
        known.merge(&answer.horizon);
        // Keep only the epochs of which this node has stored items.
        known.deleted.retain_known(&self.stored);
    }
}

/// What a node lacks of an item, ordered by how certain it is that the difference will last, from least to
/// most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lack {
    /// The recall, which removes the item's content for everybody. This node still has the content, at this
    /// position of its log.
    Recall(Seq),
    /// The content of the item, which was erased here. The erasure may be on its way to the peer.
    Content,
    /// A fact. A later one with its key may be on its way.
    Fact,
    /// The whole item: this node has none with its id, or a different one. No item that is still on its way
    /// can change this.
    Item,
}

/// An item that a peer has, and this node does not have in the same form.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Difference {
    /// What is missing.
    pub lack: Lack,
    /// The item.
    pub id: ItemId,
    /// When it was accepted.
    pub at: Timestamp,
}

impl Difference {
    /// Whether the missing item belongs to a series that `replica` still writes. If the difference lasts, the
    /// node then has a [gap](crate::replica::Input::Gap): it lacks an item of its own series.
    #[must_use]
    pub fn is_gap(&self, replica: &Replica) -> bool {
        matches!(self.lack, Lack::Item | Lack::Fact) && replica.continues(self.id.series)
    }
}

/// Prepares the question for the beginning of a range. By the node's settings, messages before `expired` have
/// expired.
pub fn ask(view: View<'_>, range: &Range, expired: Timestamp) -> Result<Asked> {
    let listing = Listing::read(view, range, ASKED_ITEMS)?;
    let range = Range { after: range.after.clone(), upto: listing.upto.clone() };
    Ok(Asked {
        question: Question { range, digest: listing.digest() },
        stored: Vector::clone(&view.end.vector),
        listing,
        // The horizon is read after the listing, so that it covers what was deleted meanwhile.
        horizon: Horizon::read(view, expired)?,
    })
}

/// Answers the question of a peer.
pub fn answer(view: View<'_>, question: &Question, expired: Timestamp) -> Result<Answer> {
    let mut listing = Listing::read(view, &question.range, ANSWERED_ITEMS)?;
    if listing.digest() == question.digest {
        listing.entries.clear();
    }
    Ok(Answer {
        upto: listing.upto,
        stored: Vector::clone(&view.end.vector),
        entries: listing.entries.into_iter().map(|(_, entry)| entry).collect(),
        horizon: Horizon::read(view, expired)?,
    })
}

/// What this node lacks of the items in an answer.
pub fn differences(
    view: View<'_>,
    asked: &Asked,
    answer: &Answer,
    horizon: &Horizon,
    now: Timestamp,
) -> Result<Vec<Difference>> {
    if answer.entries.is_empty() {
        return Ok(Vec::new());
    }

    let own: BTreeMap<_, _> =
        asked.listing.entries.iter().map(|(seq, entry)| (entry.id, (*seq, &entry.form))).collect();
    let Range { after, upto } = &asked.question.range;
    let in_range = answer.entries.iter().filter(|entry| upto.covers(entry.id) && !after.covers(entry.id));

    let mut differences = Vec::new();
    for theirs in in_range {
        let ours = own.get(&theirs.id).copied();
        if let Some(lack) = lack_of(view, theirs, ours, horizon, now)? {
            differences.push(Difference { lack, id: theirs.id, at: theirs.at });
        }
    }
    Ok(differences)
}

/// What this node lacks of one item of the peer. `ours` is the position and the form of the item here.
///
/// The forms: `Whole` has the hash of an intact item, `Blank` is a recalled item, and `Placeholder` is one
/// that was erased or has expired.
fn lack_of(
    view: View<'_>,
    theirs: &Entry,
    ours: Option<(Seq, &Form)>,
    horizon: &Horizon,
    now: Timestamp,
) -> Result<Option<Lack>> {
    Ok(match (&theirs.form, ours) {
        (their_form, Some((_, our_form))) if their_form == our_form => None,
        // Here, the peer is the one that lacks something. It finds that out with its own question.
        (Form::Placeholder, _) | (Form::Whole(_), Some((_, Form::Blank))) => None,
        (Form::Fact(keyed), _) => {
            let (key, fact) = &**keyed;
            let has_same_or_later = view.store.fact(key)?.is_some_and(|known| known >= *fact);
            if has_same_or_later { None } else { Some(Lack::Fact) }
        }
        (Form::Blank, Some((seq, Form::Whole(_)))) => Some(Lack::Recall(seq)),
        // Retention explains the difference.
        (Form::Whole(_) | Form::Blank, _) if horizon.covers(theirs, now) => None,
        (Form::Whole(_) | Form::Blank, Some((_, Form::Placeholder))) => Some(Lack::Content),
        (Form::Whole(_) | Form::Blank, _) => Some(Lack::Item),
    })
}
