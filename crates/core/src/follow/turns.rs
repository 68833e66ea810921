//! A queue in which payers take turns (start-time fair queueing). Payers and entries are opaque ids. The
//! caller's entries are lanes of events that are ready to be sent.
//!
//! Entries leave in the order of their *rounds*. A new entry gets the round after that of its payer's
//! previous entry, but at least the round after the current one. A payer with many entries therefore delays
//! each entry of another payer by at most one.

use std::collections::BTreeMap;

/// [`Turns::rounds`] is cleaned of past rounds once it has this many more payers than twice the entries of
/// the queue. The margin makes these scans rare.
const SPARE_ROUNDS: usize = 64;

/// Where an entry is in the queue. The lowest place is first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    round: u64,
    /// The number of the entry, in order of arrival. It decides within a round.
    number: u64,
}

#[derive(Debug, Default)]
pub(super) struct Turns {
    entries: BTreeMap<Place, u128>,
    /// The round of each payer's latest entry. A round up to the current one has no effect, and can be
    /// removed.
    rounds: BTreeMap<u128, u64>,
    /// The current round: that of the entry that has left last.
    round: u64,
    /// How many places were given out.
    count: u64,
}

impl Turns {
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Adds an entry, and returns its place. If the entry is queued already, the caller has to pass its
    /// `place`. The entry then moves only if this payer's next round is earlier than the round of that place.
    pub fn push(&mut self, payer: u128, entry: u128, place: Option<Place>) -> Place {
        let round = self.rounds.get(&payer).map_or(self.round, |latest| self.round.max(*latest)) + 1;
        if let Some(place) = place {
            if place.round <= round {
                return place;
            }
            self.entries.remove(&place);
        }

        self.count += 1;
        let place = Place { round, number: self.count };
        self.rounds.insert(payer, round);
        self.entries.insert(place, entry);
        place
    }

    pub fn pop(&mut self) -> Option<u128> {
        let (Place { round, .. }, entry) = self.entries.pop_first()?;
        self.round = round;
        if self.rounds.len() > 2 * self.entries.len() + SPARE_ROUNDS {
            self.rounds.retain(|_, latest| *latest > round);
        }
        Some(entry)
    }
}
