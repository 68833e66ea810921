//! Counts what each payer occupies in a [`Schedule`](super::Schedule).
//!
//! A full queue delays the events of everybody. One payer may therefore use only half of it. When a payer has
//! reached that share, the node refuses the messages of that user's clients.

use std::collections::{BTreeMap, BTreeSet};

/// The capacity of a queue.
const MAX_EVENTS: usize = crate::small_in_tests(2_000_000, 200);
const MAX_LANES: usize = crate::small_in_tests(100_000, 10);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Load {
    events: usize,
    /// A lane counts for the payer who has opened it.
    lanes: usize,
}

/// The events and lanes of a queue, in all and for each payer.
#[derive(Debug, Default)]
pub struct Shares {
    all: Load,
    loads: BTreeMap<u64, Load>,
    exhausted: BTreeSet<u64>,
}

impl Shares {
    /// The key under which a payer is counted: the lower half of the payer's hash. It is short because a
    /// queue stores it with each event.
    #[must_use]
    pub const fn key(payer: u128) -> u64 {
        payer as u64
    }

    /// Whether further events have to wait in the log.
    #[must_use]
    pub const fn is_full(&self) -> bool {
        self.all.events >= MAX_EVENTS || self.all.lanes >= MAX_LANES
    }

    /// The keys of the payers who have used up their share.
    #[must_use]
    pub const fn exhausted(&self) -> &BTreeSet<u64> {
        &self.exhausted
    }

    pub(super) fn add_event(&mut self, key: u64) {
        self.change(key, |load| load.events += 1);
    }

    pub(super) fn remove_event(&mut self, key: u64) {
        self.change(key, |load| load.events -= 1);
    }

    pub(super) fn add_lane(&mut self, key: u64) {
        self.change(key, |load| load.lanes += 1);
    }

    pub(super) fn remove_lane(&mut self, key: u64) {
        self.change(key, |load| load.lanes -= 1);
    }

    fn change(&mut self, key: u64, apply: fn(&mut Load)) {
        apply(&mut self.all);
        let load = self.loads.entry(key).or_default();
        apply(load);
        if load.events >= MAX_EVENTS / 2 || load.lanes >= MAX_LANES / 2 {
            self.exhausted.insert(key);
        } else {
            self.exhausted.remove(&key);
        }
        if *load == Load::default() {
            self.loads.remove(&key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        follow::{Attempt, Schedule},
        model::Timestamp,
    };

    const ANN: u128 = 1;
    const BO: u128 = 2;

    fn exhausted(schedule: &Schedule<()>) -> Vec<u128> {
        schedule.shares().exhausted().iter().map(|key| u128::from(*key)).collect()
    }

    fn deliver_one(schedule: &mut Schedule<()>) {
        let (lane, ()) = schedule.start(Timestamp::ZERO).unwrap();
        schedule.end(Timestamp::ZERO, lane, Attempt::Accepted).unwrap();
    }

    #[test]
    fn a_flood_in_a_group_uses_up_only_the_share_of_its_sender() {
        let mut schedule = Schedule::default();
        for _ in 0..MAX_EVENTS / 2 {
            assert!(exhausted(&schedule).is_empty());
            schedule.push(7, ANN, ());
        }
        schedule.push(7, BO, ());
        assert_eq!(exhausted(&schedule), [ANN]);
        assert!(!schedule.shares().is_full());

        deliver_one(&mut schedule);
        assert!(exhausted(&schedule).is_empty());
    }

    #[test]
    fn a_lane_counts_until_its_last_event_is_delivered() {
        let mut schedule = Schedule::default();
        let lanes = MAX_LANES / 2;
        for lane in (0..lanes).chain(0..lanes) {
            schedule.push(lane as u128, ANN, ());
        }
        for _ in 0..=lanes {
            assert_eq!(exhausted(&schedule), [ANN]);
            deliver_one(&mut schedule);
        }
        assert!(exhausted(&schedule).is_empty());

        (1..lanes).for_each(|_| deliver_one(&mut schedule));
        assert!(schedule.shares().loads.is_empty());
    }

    #[test]
    fn many_payers_fill_the_queue() {
        for (count, lanes) in [(MAX_EVENTS, 1), (MAX_LANES, MAX_LANES)] {
            let mut schedule = Schedule::default();
            for payer in 0..count {
                assert!(!schedule.shares().is_full());
                schedule.push((payer % lanes) as u128, payer as u128, ());
            }
            assert!(schedule.shares().is_full());
            assert!(exhausted(&schedule).is_empty());
        }
    }
}
