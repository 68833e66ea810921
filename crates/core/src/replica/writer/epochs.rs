//! Decides when a node begins a new epoch.
//!
//! An epoch is named by the second in which the node started, or by a later one if that is taken. Numbers are
//! comparable with times: after a start, they jump to the time of the start in microseconds.
//!
//! A node should continue a series only if its disk has everything that it has ever written there. Otherwise,
//! the nodes would have different items up to the same number, and version vectors could not tell them apart.
//! If the disk may have lost something, the node begins a new epoch, and with it new series.
//!
//! A node that cannot ask all peers whether its disk has lost something begins an epoch *as a precaution*.
//! Each epoch enlarges all version vectors for good, so it has only a few such *spare* epochs. Without one,
//! it continues its series, and finds out later whether it lacks own items (a *gap*).
//!
//! Invariant: a number is never given to two items, even if the disk is an old copy (R3 in ARCHITECTURE.md).

use super::Writer;
use crate::{
    log::{ItemId, Series, Vector},
    model::{NodeId, Timestamp},
    replica::{Effect, Fault, Options, Problem, Turn},
    store::State,
    time::{DAY, SECOND},
};

/// The number of epochs that a node may begin as a precaution at any time. Later ones are limited, so that
/// vectors do not grow with every start.
const FIRST_EPOCHS: usize = 4;
/// The number of further epochs that a node may begin as a precaution within a year.
const EPOCHS_PER_YEAR: usize = 4;
/// If the vector has this many epochs, a node begins no further one as a precaution.
const MANY_EPOCHS: usize = 200;

/// Whether a node whose disk has `stored` may begin another epoch as a precaution.
pub(crate) fn has_spare_epoch(stored: &Vector, node: NodeId, now: Timestamp) -> bool {
    if stored.epochs(node).count() < FIRST_EPOCHS {
        return true;
    }

    let is_recent = |epoch: &u32| now.since(Timestamp::ZERO.plus(*epoch * SECOND)) < 365 * DAY;
    let recent = stored.epochs(node).skip(FIRST_EPOCHS).filter(is_recent).count();
    recent < EPOCHS_PER_YEAR && stored.len() < MANY_EPOCHS
}

impl Writer {
    /// At the start: begins an epoch if the node has none, or if its disk may lack some of its items.
    pub(super) fn choose_first_epoch(&mut self, options: &Options, state: &State) {
        // Files that were created after the last epoch began are a copy, such as a backup.
        let is_copy = u64::from(self.epoch) < options.store_created.seconds();
        // Numbers continue from the time of the start, which normally skips all that an old copy of the disk
        // may lack. That fails if the clock was set back behind the stored numbers.
        let is_set_back =
            state.vector.items().any(|id| self.continues(id.series) && id.number > self.started.0);
        // The epoch 0 means that the node has never written anything.
        if self.epoch == 0 || is_copy || (is_set_back && state.vector.len() < MANY_EPOCHS) {
            self.begin_epoch();
        }

        self.learn_lost(&mut Turn::new(self.started), options.written.items());
    }

    /// Begins a new epoch.
    pub fn begin_epoch(&mut self) {
        self.has_begun_epoch = true;
        // Test only: a deliberate bug that the simulator has to detect.
        if self.fault == Some(Fault::KeepEpoch) {
            self.epoch = 1;
            return;
        }

        let now = u32::try_from(self.started.seconds()).unwrap_or(u32::MAX);
        self.epoch = now.max(self.epoch.saturating_add(1));
    }

    /// Whether this node can begin an epoch as a precaution: its current epoch has stored items, so it is not
    /// a new one already, and the node has a spare epoch.
    pub fn can_begin_epoch(&self) -> bool {
        self.stored.epochs(self.node).any(|epoch| epoch == self.epoch)
            && has_spare_epoch(&self.stored, self.node, self.started)
    }

    /// Whether this node has to continue its old series even if its disk may have lost items, because it has
    /// no spare epoch.
    pub fn must_continue(&self) -> bool {
        !self.has_begun_epoch && !has_spare_epoch(&self.stored, self.node, self.started)
    }

    /// Whether this series belongs to the current epoch of this node.
    pub fn continues(&self, series: Series) -> bool {
        series.node == self.node && series.epoch == self.epoch
    }

    /// Compares the items that a peer has, or had, with those that this node has written.
    ///
    /// If the peer has a number that this node skipped at its start, the disk had lost that item. The node's
    /// vector covers it now, so it can no longer get it: it has a *gap*, and reports that.
    /// [`Self::learn_lost`] handles items beyond the node's vector.
    pub fn learn(&mut self, turn: &mut Turn, items: impl Iterator<Item = ItemId>) {
        let own: Vec<_> = items.filter(|item| item.series.node == self.node).collect();
        let is_skipped = |last: &ItemId| {
            own.iter().any(|item| {
                item.series == last.series && (last.number + 1..self.started.0).contains(&item.number)
            })
        };

        if self.continued.iter().any(is_skipped) {
            self.continued.clear();
            self.has_gap = true;
            turn.push(Effect::Report(Problem::SkippedOwnItems));
        }

        self.learn_lost(turn, own.into_iter());
    }

    /// Begins a new epoch if one of `items` is in this node's name and unknown here, because the disk has
    /// then lost it. Items of its earlier epochs do not matter.
    ///
    /// If this node has already written something since its start, the disk cannot be the reason: two
    /// processes use this node's name, or the machine was restored from a snapshot while it ran. The peer may
    /// also be wrong, so this begins at most one epoch per day.
    pub(super) fn learn_lost(&mut self, turn: &mut Turn, items: impl Iterator<Item = ItemId>) {
        let is_lost = |item: &ItemId| {
            item.series.node == self.node && item.series.epoch >= self.epoch && !self.accepted.covers(*item)
        };
        let Some(last) = items.filter(is_lost).map(|item| item.series.epoch).max() else { return };

        if self.has_written {
            if self.contradicted.is_some_and(|at| turn.steady.since(at) < DAY) {
                return;
            }
            self.contradicted = Some(turn.steady);
            turn.push(Effect::Report(Problem::UnknownOwnItems));
        }

        // The new epoch has to be later than that of every lost item.
        self.epoch = last;
        self.begin_epoch();
    }
}
