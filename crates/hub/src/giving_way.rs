//! Makes long reads give way to chat: while chat is busy, each step of such work is followed by a pause.
//!
//! A thread with a low priority would not do. It could hold a lock of the store while it waits for a core,
//! and it would use up the CPU quota of a container.

use crate::Hub;
use std::time::{Duration, Instant};

/// Chat is busy above either of these rates: new items per second, and frames sent per second.
const BUSY_ITEMS: f64 = 500.0;
const BUSY_FRAMES: f64 = 5_000.0;
/// The share of the node's cores that a caller of [`Hub::give_way`] gets while chat is busy.
const SHARE: f64 = 0.2;
/// The longest pause of [`Hub::give_way`]. A slower step has waited for the disk or the database.
const MAX_PAUSE: Duration = Duration::from_secs(1);
/// Shortest time over which the rates are measured.
const MIN_SAMPLE_TIME: Duration = Duration::from_millis(50);
/// Chat counts as busy for this long after its rate has dropped.
const LINGER: Duration = Duration::from_secs(1);

/// The counters of chat at some time.
#[derive(Clone, Copy)]
pub(crate) struct Sample {
    pub at: Instant,
    /// The end of the log.
    pub items: u64,
    pub frames: u64,
}

/// How busy chat is.
pub(crate) struct Load {
    cores: usize,
    last: Sample,
    busy_until: Instant,
}

impl Load {
    pub const fn new(cores: usize, first: Sample) -> Self {
        Self { cores, last: first, busy_until: first.at }
    }

    /// Updates whether chat is busy, and returns the pause that limits `work` to a `share` of the cores.
    fn pause_after(&mut self, now: Sample, work: Duration, share: f64) -> Duration {
        let elapsed = now.at - self.last.at;
        if elapsed >= MIN_SAMPLE_TIME {
            let rate = |new: u64, old: u64| new.saturating_sub(old) as f64 / elapsed.as_secs_f64();
            if rate(now.items, self.last.items) > BUSY_ITEMS
                || rate(now.frames, self.last.frames) > BUSY_FRAMES
            {
                self.busy_until = now.at + LINGER;
            }
            self.last = now;
        }

        if now.at >= self.busy_until {
            return Duration::ZERO;
        }
        // A thread uses `allowed_cores` if `work / (work + pause)` equals that number. If a whole core is
        // allowed, it needs no pause.
        let allowed_cores = share * self.cores as f64;
        work.mul_f64((1.0 / allowed_cores - 1.0).max(0.0))
    }
}

impl Hub {
    /// Returns how long a job has to pause after `work` to use only a `share` of the node's cores. Zero
    /// unless chat is busy.
    #[must_use]
    pub fn pause_after(&self, work: Duration, share: f64) -> Duration {
        let now = Sample { at: Instant::now(), items: self.end(), frames: self.metrics().frames_sent.get() };
        self.inner.load.lock().pause_after(now, work, share)
    }

    /// Runs a step of a long read, and blocks for the pause after it. A step should take only a few
    /// milliseconds.
    pub fn give_way<T>(&self, step: impl FnOnce() -> T) -> T {
        let began = Instant::now();
        let result = step();
        std::thread::sleep(self.pause_after(began.elapsed(), SHARE).min(MAX_PAUSE));
        result
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The pauses after 10 ms of work with a tenth of the cores. Each sample has the milliseconds, items and
    /// frames since the start.
    fn pauses(cores: usize, samples: &[(u64, u64, u64)]) -> Vec<u128> {
        let start = Instant::now();
        let mut load = Load::new(cores, Sample { at: start, items: 0, frames: 0 });
        let pause = |&(millis, items, frames): &(u64, u64, u64)| {
            let now = Sample { at: start + Duration::from_millis(millis), items, frames };
            load.pause_after(now, Duration::from_millis(10), 0.1).as_millis()
        };
        samples.iter().map(pause).collect()
    }

    #[test]
    fn work_pauses_from_a_busy_sample_until_a_second_after_it() {
        let samples = [(100, 40, 400), (110, 90, 400), (200, 100, 400), (1_100, 100, 400), (1_200, 100, 400)];
        assert_eq!(pauses(2, &samples), [0, 0, 40, 40, 0]);
        assert_eq!(pauses(2, &[(100, 1, 600)]), [40], "a few messages to a large group");
    }

    #[test]
    fn more_cores_shorten_the_pause() {
        assert_eq!([1, 5, 10, 64].map(|cores| pauses(cores, &[(100, 100, 0)])[0]), [90, 10, 0, 0]);
    }
}
