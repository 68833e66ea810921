//! Checks the version vectors and item numbers that peers send.
//!
//! An epoch is named by the second in which it began, and item numbers continue from the time of the node's
//! start, in microseconds. A wrong clock therefore shows in both values.
//!
//! Every epoch takes an entry in all version vectors for good, so the number of new ones is limited too.

use crate::{
    log::{ItemId, MAX_ENTRIES, Series, Vector},
    model::{NodeId, Timestamp},
    replica::Turn,
    time::DAY,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// How far item numbers and epochs may be ahead of this node's time. After an item with a number in the far
/// future, all nodes would ignore its author's later items.
const MAX_AHEAD: Duration = DAY;
/// The reason to disconnect a peer whose numbers are too far ahead.
pub(super) const WRONG_CLOCK: &str =
    "its item numbers are more than a day ahead of the time; its clock is or was wrong";
/// The number of unknown epochs that one peer can introduce per day, once this node has caught up.
const MAX_NEW_EPOCHS: usize = 64;

/// Checks a version vector of a peer. The error is the reason to disconnect the peer.
pub(super) fn check(turn: &Turn, vector: &Vector) -> Result<(), &'static str> {
    if !vector.is_valid() {
        return Err("it has sent an invalid version vector");
    }
    if vector.items().any(|item| is_ahead(turn, item)) { Err(WRONG_CLOCK) } else { Ok(()) }
}

/// Whether the number or epoch of an item is too far in the future.
pub(super) const fn is_ahead(turn: &Turn, item: ItemId) -> bool {
    // The horizon is this node's time, plus the skew that it tolerates in other clocks.
    let latest = turn.horizon.plus(MAX_AHEAD);
    item.number > latest.0 || item.series.epoch as u64 > latest.seconds()
}

/// The epochs that one peer has introduced within a day: it has sent items of them while they were unknown
/// here.
#[derive(Debug, Default)]
struct DailyEpochs {
    /// When the day began, in steady time.
    since: Timestamp,
    /// Each epoch is represented by its series of non-facts.
    epochs: BTreeSet<Series>,
}

/// Limits the epochs that each peer introduces.
#[derive(Debug, Default)]
pub(super) struct NewEpochs(BTreeMap<NodeId, DailyEpochs>);

impl NewEpochs {
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Counts the unknown `epochs` of which a peer has sent items. If they are too many, the error is the
    /// reason to disconnect the peer.
    ///
    /// * `accepted`: covers what is on disk or on its way there
    /// * `is_ready`: whether this node has caught up
    pub fn add(
        &mut self,
        turn: &Turn,
        peer: NodeId,
        mut epochs: BTreeSet<Series>,
        accepted: &Vector,
        is_ready: bool,
    ) -> Result<(), &'static str> {
        // A node that catches up may be new, and then learns all epochs of the cluster from one peer.
        let daily_limit = if is_ready { MAX_NEW_EPOCHS } else { MAX_ENTRIES };
        // Epochs that any peer has introduced will enter this node's vector once their items are accepted.
        let from_all_peers = self.0.values().flat_map(|day| &day.epochs);
        let not_yet_accepted = from_all_peers.filter(|epoch| !accepted.has_epoch(**epoch)).count();

        let today = self.0.entry(peer).or_default();
        if turn.steady.since(today.since) > DAY {
            today.since = turn.steady;
            today.epochs.clear();
        }

        epochs.retain(|epoch| !today.epochs.contains(epoch));
        let exceeds_daily_limit = today.epochs.len() + epochs.len() > daily_limit;
        // Other nodes refuse vectors with more than `MAX_ENTRIES`.
        let overfills_vector = accepted.len() + not_yet_accepted + epochs.len() > MAX_ENTRIES;
        if exceeds_daily_limit || overfills_vector {
            return Err("it has sent items of too many unknown nodes");
        }
        today.epochs.append(&mut epochs);
        Ok(())
    }
}
