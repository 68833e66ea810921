//! What a node believes about the time.
//!
//! A node has two clocks. The *system clock* shows the date, and can be set. The *steady clock* only counts
//! the time that passes. If the system clock jumps, the two *disagree*: the node continues with the time that
//! it had expected, and writes nothing. A difference of up to 5 s is no jump, and is adopted at once.
//!
//! The node's *timestamps* come from neither directly, but from its hybrid logical clock, `Replica::clock`.
//! That never goes back, and *follows* the timestamps of peers: it moves past them.
//!
//! | the jump | the node |
//! | --- | --- |
//! | is undone within 10 s | continues |
//! | is forward, as after a sleep | adopts the new time after 10 s |
//! | is backward | restarts after 10 s. Its clock then continues after the latest stored timestamp |
//!
//! Invariants:
//!
//! * While a node runs, its time never goes back by more than 5 s.
//! * Each new timestamp is later than every timestamp that this node has written to its store.

use crate::{
    model::{Clock, NodeId, Timestamp},
    replica::{Fault, Replica, Turn},
};
use std::time::Duration;

/// A jump that lasts this long is the new time.
const SETTLE_TIME: Duration = Duration::from_secs(10);

/// The state of a node's clocks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClockStatus {
    /// Whether the system clock and the steady clock disagree.
    pub has_jumped: bool,
    /// Whether the system clock was set back and has stayed so for 10 s. The node has to restart then.
    pub needs_restart: bool,
    /// How far the timestamps of the node are in the future.
    pub lead: Duration,
    /// The lead that the node would have after a restart, when only its stored timestamps count.
    pub stored_lead: Duration,
    /// The latest of three times: that of the turn, the system clock, and the node's last timestamp.
    pub reached: Timestamp,
    /// Whether the node has got timestamps of others that were too far ahead to follow.
    pub has_ignored: bool,
    /// The other nodes have confirmed that they follow this node's timestamps up to here. Zero if they have
    /// not. See [`Options::followed`](crate::replica::Options::followed).
    pub followed: Timestamp,
}

impl ClockStatus {
    /// What an operator has to know about the clocks of `node`.
    #[must_use]
    pub fn problem(&self, node: &str) -> Option<String> {
        if self.has_jumped {
            return Some(format!("the system clock of {node} has jumped, so it refuses changes for 10 s"));
        }
        if self.lead <= Clock::MAX_LEAD {
            return None;
        }

        Some(format!(
            "the timestamps of {node} are {} s ahead of its clock, so new messages have wrong times. \
             If the clock is behind, correct it. If it is right, wait until the time has caught up, \
             or restore a backup from before the clock was ahead",
            self.lead.as_secs()
        ))
    }
}

/// Compares the system clock with the steady clock.
#[derive(Debug)]
pub(in crate::replica) struct WallClock {
    /// The time of the current turn.
    now: Timestamp,
    /// The last reading of the system clock.
    system: Timestamp,
    /// The last reading of the steady clock.
    steady: Timestamp,
    /// When the clocks began to disagree, in steady time.
    jumped: Option<Timestamp>,
    fault: Option<Fault>,
}

impl WallClock {
    /// Both clocks show `now`.
    pub const fn new(now: Timestamp, fault: Option<Fault>) -> Self {
        Self { now, system: now, steady: now, jumped: None, fault }
    }

    /// Takes a reading of both clocks, and returns the time of the turn: that of the system clock, or during
    /// a jump the time that the steady clock implies.
    fn read(&mut self, system: Timestamp, steady: Timestamp) -> Timestamp {
        let expected = self.now.plus(steady.since(self.steady));
        self.system = system;
        self.steady = steady;

        // A smaller jump does no more harm than the skew between two nodes.
        let agrees = system.abs_diff(expected) <= Clock::MAX_SKEW;
        let may_adopt = system > expected || self.fault == Some(Fault::ForgetFuture);
        if agrees || may_adopt && self.has_settled() {
            self.jumped = None;
            self.now = system;
        } else {
            self.jumped.get_or_insert(steady);
            self.now = expected;
        }
        self.now
    }

    /// Whether the current jump has lasted for [`SETTLE_TIME`].
    fn has_settled(&self) -> bool {
        self.jumped.is_some_and(|jumped| self.steady.since(jumped) >= SETTLE_TIME)
    }

    /// Whether the clocks disagree.
    pub fn has_jumped(&self) -> bool {
        self.jumped.is_some() && self.fault != Some(Fault::HideJumps)
    }
}

impl Replica {
    /// Begins a turn with a reading of both clocks. `steady` is the time that was given to
    /// [`Self::new`], plus the time that has passed since.
    pub fn begin_turn(&mut self, system: Timestamp, steady: Timestamp) -> Turn {
        let now = self.wall.read(system, steady);
        // The horizon limits which timestamps of peers the clock follows. It uses the later of the two times,
        // because a machine that has slept gets items with the new time before it has adopted that time.
        let horizon = self.clock.advance_horizon(now.max(system));
        Turn { now, system, steady, horizon, ..Turn::default() }
    }

    /// Moves the clock past a timestamp of `author`. Returns false if that is too far ahead to follow.
    pub(in crate::replica) fn follow_timestamp(
        &mut self,
        turn: &Turn,
        author: NodeId,
        at: Timestamp,
    ) -> bool {
        let usual = turn.now.max(turn.system).plus(Clock::MAX_SKEW);
        // Following would only renew this node's future timestamps, and so prolong its suspension.
        let is_in_vain =
            at > usual && !self.is_followed && self.observations.is_ahead_of_right_member(author);
        self.clock.observe(if is_in_vain { usual } else { turn.horizon }, at)
    }

    /// The latest timestamp of this node.
    #[cfg(test)]
    pub(crate) const fn last_timestamp(&self) -> Timestamp {
        self.clock.last()
    }

    /// How far the timestamps are ahead of `now` or the system clock, whichever is later.
    pub(super) fn lead(&self, now: Timestamp) -> Duration {
        self.clock.last().since(now.max(self.wall.system))
    }

    /// The state of the clocks in the last turn.
    #[must_use]
    pub fn clock_status(&self) -> ClockStatus {
        let last = self.clock.last();
        ClockStatus {
            has_jumped: self.wall.has_jumped(),
            // `read` ends a forward jump as soon as it has settled, so only a backward one is left here.
            needs_restart: self.wall.has_settled(),
            lead: self.lead(self.wall.now),
            stored_lead: last.min(self.writer.latest).since(self.wall.system),
            reached: last.max(self.wall.now).max(self.wall.system),
            has_ignored: self.skewed > 0,
            followed: if self.is_followed { last.plus(Clock::MAX_LEAD) } else { Timestamp::ZERO },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn second(count: u64) -> Timestamp {
        Timestamp::from_millis(count * 1_000)
    }

    /// The times of a node that starts at second 1,000, and reads these system times in the following
    /// seconds.
    fn times(system: impl IntoIterator<Item = u64>) -> (Vec<u64>, WallClock) {
        let mut clock = WallClock::new(second(1_000), None);
        let read = |(system, steady)| clock.read(second(system), second(steady)).seconds();
        let times = system.into_iter().zip(1_001..).map(read).collect();
        (times, clock)
    }

    #[test]
    fn a_small_jump_is_followed_at_once() {
        let (times, clock) = times([1_006, 1_002]);
        assert_eq!(times, [1_006, 1_002]);
        assert!(!clock.has_jumped());
    }

    #[test]
    fn a_short_jump_is_ignored() {
        assert!(times([4_601, 4_602]).1.has_jumped());

        let (times, clock) = times([4_601, 2, 1_003]);
        assert_eq!(times, [1_001, 1_002, 1_003]);
        assert!(!clock.has_jumped());
    }

    #[test]
    fn a_jump_forward_is_followed_after_ten_seconds() {
        let (times, clock) = times(4_601..=4_611);
        assert_eq!(times[9..], [1_010, 4_611]);
        assert!(!clock.has_jumped());
    }

    #[test]
    fn a_jump_back_is_never_followed() {
        assert!(!times(1..=10).1.has_settled());

        let (times, clock) = times(1..=100);
        assert_eq!(times.last(), Some(&1_100));
        assert!(clock.has_jumped());
        assert!(clock.has_settled());
    }
}
