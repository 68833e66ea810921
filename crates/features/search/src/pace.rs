//! Makes the indexing of old messages give way to chat: while chat is busy, each part is followed by a pause.
//!
//! A thread with a low priority would not do. It could hold a lock of the store while it waits for a core, and it would use up the CPU
//! quota of a container.

use hongyan_hub::Hub;
use std::time::{Duration, Instant};

/// Chat is busy while it has more new items or sent frames per second.
const BUSY_ITEMS: f64 = 500.0;
const BUSY_FRAMES: f64 = 5_000.0;
/// The share of the node's cores that old messages get then.
const SHARE: f64 = 0.03;
/// Shortest time over which the rates are measured.
const SAMPLE: Duration = Duration::from_millis(50);
/// Chat counts as busy for this long after the last such measurement.
const LINGER: Duration = Duration::from_secs(1);

pub(super) struct Pace {
    hub: Hub,
    /// Length of a pause per second of work.
    pause: f64,
    /// The time, the end of the log and the number of sent frames at the last measurement.
    sample: (Instant, u64, u64),
    busy_until: Instant,
    /// The end of the pause after the last work.
    rested: Instant,
}

impl Pace {
    pub fn new(hub: &Hub) -> Self {
        let (cores, now) = (std::thread::available_parallelism().map_or(1, usize::from), Instant::now());
        Self {
            hub: hub.clone(),
            pause: (1.0 / (SHARE * cores as f64) - 1.0).max(0.0),
            sample: (now, hub.end(), 0),
            busy_until: now,
            rested: now,
        }
    }

    /// Measures the load of chat, and returns whether further work may begin.
    pub fn admit(&mut self) -> bool {
        let (now, (at, end, frames)) = (Instant::now(), self.sample);
        if now - at >= SAMPLE {
            self.sample = (now, self.hub.end(), self.hub.metrics().frames_sent.get());
            let rate = |new: u64, old: u64| new.saturating_sub(old) as f64 / (now - at).as_secs_f64();
            if rate(self.sample.1, end) > BUSY_ITEMS || rate(self.sample.2, frames) > BUSY_FRAMES {
                self.busy_until = now + LINGER;
            }
        }
        now >= self.busy_until.min(self.rested)
    }

    /// Begins the pause after work that has taken this long.
    pub fn record(&mut self, work: Duration) {
        self.rested = Instant::now() + work.mul_f64(self.pause);
    }
}
