//! Requests items from other peers if their author does not deliver them.
//!
//! Peers report what they have on disk, which shows the series of which this node lacks items. A series that
//! makes no progress for [`STALLED`] is requested from the peer with the best [`Offer`].

use super::{Replication, Source, Turn, Writer};
use crate::{
    log::{ItemId, Series, Vector},
    model::{NodeId, Timestamp},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// After this time, an item that this node still lacks is requested from another peer that has it.
const STALLED: Duration = Duration::from_secs(2);

/// A peer that is ahead of this node in a series. The greatest offer is the best: the fields are
/// compared in order.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Offer {
    /// Whether the peer has caught up with the cluster (it is `complete`), or has not been asked for the
    /// series yet. Another peer may hold its items back, so it ranks last, and the next one is asked too.
    is_promising: bool,
    /// The number of its newest item in the series.
    newest: u64,
    peer: NodeId,
}

impl Replication {
    /// Requests items that have been missing for [`STALLED`] from another peer that has them.
    pub(super) fn request_elsewhere(&mut self, turn: &mut Turn, writer: &mut Writer) {
        // Queued items are not missing: they only wait for the disk.
        let received = writer.received();
        let offers = self.best_offers(&received);
        self.lacking.retain(|series, _| offers.contains_key(series));

        let mut changed = BTreeSet::new();
        for (series, offer) in offers {
            let waiting_since = self.note_lacking(turn.steady, series, offer.newest, &received);
            if turn.steady.since(waiting_since) > STALLED
                && let Some(link) = self.links.get_mut(&offer.peer)
                && link.asked.insert(series)
            {
                changed.insert(offer.peer);
            }
        }

        for (peer, link) in self.links.iter_mut().filter(|(peer, _)| changed.contains(peer)) {
            link.request(turn, *peer, Source::Others, writer);
        }
    }

    /// The best offer for each series of which a peer, other than its author, has more than `received`.
    fn best_offers(&self, received: &Vector) -> BTreeMap<Series, Offer> {
        let mut offers: BTreeMap<Series, Offer> = BTreeMap::new();
        for (peer, link) in &self.links {
            // Facts need no request, because every peer sends those of all authors. Of the nodes that share a
            // store, only the responsible one requests.
            let is_missing = |item: &ItemId| {
                let Series { node: author, facts, .. } = item.series;
                !facts && author != *peer && !received.covers(*item) && self.is_responsible(author, *peer)
            };

            for item in link.have.items().filter(is_missing) {
                let is_promising = link.complete || !link.asked.contains(&item.series);
                let best = offers.entry(item.series).or_default();
                *best = Offer { is_promising, newest: item.number, peer: *peer }.max(*best);
            }
        }
        offers
    }

    /// Records that this node lacks a series up to the number `newest`. Returns since when it has waited.
    fn note_lacking(&mut self, now: Timestamp, series: Series, newest: u64, received: &Vector) -> Timestamp {
        let (since, awaited) = self.lacking.entry(series).or_insert((now, newest));
        if received.get(series) >= *awaited {
            // The items that were missing have arrived, so the series makes progress: restart the timer.
            *since = now;
            *awaited = newest;
        }
        *since
    }

    /// The authors of these series deliver them again, so other peers no longer have to send them.
    pub(super) fn withdraw(&mut self, turn: &mut Turn, delivered: &[Series], writer: &mut Writer) {
        // A series that is behind but arrives has not stalled.
        self.lacking.retain(|series, _| !delivered.contains(series));
        for (peer, link) in self.links.iter_mut().filter(|(_, link)| !link.asked.is_empty()) {
            let before = link.asked.len();
            link.asked.retain(|series| !delivered.contains(series));
            if link.asked.len() < before {
                // The new request replaces the earlier one.
                link.request(turn, *peer, Source::Others, writer);
            }
        }
    }
}
