//! Backpressure: delays appends while the engine writes tables more slowly than messages arrive.
//!
//! The engine, fjall, collects new rows in memtables. One of its threads writes full memtables to disk as
//! tables, and merges tables. During a long merge, memtables wait in memory. Without a delay, they can grow
//! to gigabytes. Delaying appends also leaves more CPU time for the merge.

use std::{
    sync::atomic::{AtomicBool, Ordering},
    time::Duration,
};

/// Number of memtables in memory up to which appends are not delayed.
const FREE_MEMTABLES: u64 = 8;
/// The delay grows by [`STEP`] for each further `MEMTABLES_PER_STEP` memtables.
const MEMTABLES_PER_STEP: u64 = 8;
const STEP: Duration = Duration::from_millis(100);
/// Longest delay. Clients wait longer than this for an answer.
const MAX_DELAY: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct Backpressure {
    /// Size of a memtable in bytes.
    memtable: u64,
    /// Whether the last append was delayed. Only the first delay in a row is logged.
    active: AtomicBool,
}

impl Backpressure {
    pub(crate) fn new(memtable: u64) -> Self {
        Self { memtable: memtable.max(1), active: AtomicBool::new(false) }
    }

    /// How long the next append waits while all memtables together use `used` bytes. The delay is
    /// proportional to the excess, so memory stops growing when the engine writes as much as arrives.
    pub(crate) fn delay(&self, used: u64) -> Duration {
        let excess = used.saturating_sub(self.memtable.saturating_mul(FREE_MEMTABLES));
        if excess == 0 {
            self.active.store(false, Ordering::Relaxed);
            return Duration::ZERO;
        }
        if !self.active.swap(true, Ordering::Relaxed) {
            tracing::warn!(
                memtables_mib = used >> 20,
                "messages arrive faster than the store can write tables, so appends are delayed. \
                 If this happens often, the disk or the CPU is too slow for the load"
            );
        }
        let steps = excess as f64 / self.memtable.saturating_mul(MEMTABLES_PER_STEP) as f64;
        Duration::from_secs_f64((STEP.as_secs_f64() * steps).min(MAX_DELAY.as_secs_f64()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_delay_grows_with_the_memtables_up_to_a_second() {
        let backpressure = Backpressure::new(10);
        let delay = |used| backpressure.delay(used).as_millis();
        assert_eq!([0, 80, 81, 120, 160, 240].map(delay), [0, 0, 1, 50, 100, 200]);
        assert_eq!(delay(u64::MAX), 1_000);
        assert!(backpressure.active.load(Ordering::Relaxed));
        assert_eq!((delay(80), backpressure.active.load(Ordering::Relaxed)), (0, false));
        assert_eq!(Backpressure::new(0).delay(u64::MAX), MAX_DELAY);
    }
}
