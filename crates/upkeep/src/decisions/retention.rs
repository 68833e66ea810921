//! How often old items are deleted, and up to which time. `age` is `retention.messages`, where zero means
//! that messages never expire.
//!
//! The store deletes up to a checkpoint. A fact is *superseded* once a later one has the same key.

use hongyan_core::model::Timestamp;
use std::time::Duration;

/// Shortest and longest time between two runs.
const MIN_INTERVAL: Duration = Duration::from_millis(20);
const MAX_INTERVAL: Duration = Duration::from_secs(600);
/// Runs per retention period. A message waits for one run to get a checkpoint, and for another one after it
/// has expired.
const RUNS_PER_AGE: u32 = 8;
/// Superseded facts are kept for this long, unless messages expire sooner. Nodes that share the store have
/// read them by then.
const SUPERSEDED: Duration = hongyan_core::time::DAY;

/// The periods that follow from `age`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Periods {
    /// The time between two runs.
    pub interval: Duration,
    /// For how long superseded facts are kept.
    pub superseded: Duration,
}

impl Periods {
    pub fn for_age(age: Duration) -> Self {
        if age.is_zero() {
            return Self { interval: MAX_INTERVAL, superseded: SUPERSEDED };
        }
        Self {
            interval: (age / RUNS_PER_AGE).clamp(MIN_INTERVAL, MAX_INTERVAL),
            superseded: SUPERSEDED.min(age),
        }
    }

    /// Whether a run writes a checkpoint: not if the `newest` one is from this interval.
    pub fn needs_checkpoint(self, newest: Timestamp, now: Timestamp) -> bool {
        newest <= now.minus(self.interval / 2)
    }
}

/// The time before which messages are deleted. Webhooks and push notifications still need those since
/// `needed_since`.
pub fn expiry(now: Timestamp, age: Duration, needed_since: Timestamp) -> Timestamp {
    now.minus(age).min(needed_since)
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn seconds(count: u64) -> Duration {
        Duration::from_secs(count)
    }

    fn second(count: u64) -> Timestamp {
        Timestamp::from_millis(count * 1_000)
    }

    #[test]
    fn a_short_retention_shortens_both_periods() {
        let usual = Periods { interval: seconds(600), superseded: seconds(86_400) };
        assert_eq!(Periods::for_age(Duration::ZERO), usual);
        assert_eq!(Periods::for_age(seconds(30 * 86_400)), usual);
        assert_eq!(Periods::for_age(seconds(80)), Periods { interval: seconds(10), superseded: seconds(80) });
        assert_eq!(Periods::for_age(Duration::from_millis(1)).interval, MIN_INTERVAL);
    }

    #[test]
    fn a_run_writes_no_checkpoint_soon_after_another_one() {
        let periods = Periods::for_age(seconds(80));
        assert!(!periods.needs_checkpoint(second(100), second(104)));
        assert!(periods.needs_checkpoint(second(100), second(105)));
    }

    #[test]
    fn an_expired_message_stays_while_a_reader_of_the_log_needs_it() {
        assert_eq!(expiry(second(1_000), seconds(100), Timestamp::MAX), second(900));
        assert_eq!(expiry(second(1_000), seconds(100), second(850)), second(850));
    }
}
