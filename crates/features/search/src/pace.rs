//! Makes indexing give way to chat: while chat is busy, each piece of work is followed by a pause.
//!
//! A thread with a low priority would not do. It could hold a lock of the store while it waits for a core, and it would use up the CPU
//! quota of a container.

use hongyan_hub::Hub;
use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

/// Chat is busy while it has more new items or sent frames per second.
const BUSY_ITEMS: f64 = 500.0;
const BUSY_FRAMES: f64 = 5_000.0;
/// The share of the node's cores that indexing uses then.
const SHARE: f64 = 0.03;
/// Shortest time over which the rates are measured.
const SAMPLE: Duration = Duration::from_millis(50);
/// Chat counts as busy for this long after the last such measurement.
const LINGER: Duration = Duration::from_secs(1);

/// Requests to the background work. Each counts its [`Raised`] guards.
#[derive(Default)]
pub(super) struct Signals {
    hurry: AtomicUsize,
    running: AtomicUsize,
}

pub(super) struct Raised<'a>(&'a AtomicUsize);

impl<'a> Raised<'a> {
    fn new(count: &'a AtomicUsize) -> Self {
        count.fetch_add(1, Ordering::Relaxed);
        Self(count)
    }
}

impl Drop for Raised<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Signals {
    /// There are no pauses while the guard exists.
    pub fn hurry(&self) -> Raised<'_> {
        Raised::new(&self.hurry)
    }

    /// Work ends early when the guard is dropped.
    pub fn run(&self) -> Raised<'_> {
        Raised::new(&self.running)
    }
}

pub(super) struct Pace {
    hub: Hub,
    signals: Arc<Signals>,
    /// Length of a pause per second of work.
    pause: f64,
    /// The time, the end of the log and the number of sent frames at the last measurement.
    sample: (Instant, u64, u64),
    busy_until: Instant,
    /// When the current piece of work began.
    began: Instant,
}

impl Pace {
    pub fn new(hub: &Hub, signals: &Arc<Signals>) -> Self {
        let (cores, now) = (std::thread::available_parallelism().map_or(1, usize::from), Instant::now());
        Self {
            hub: hub.clone(),
            signals: signals.clone(),
            pause: (1.0 / (SHARE * cores as f64) - 1.0).max(0.0),
            sample: (now, hub.end(), 0),
            busy_until: now,
            began: now,
        }
    }

    /// Work begins after a time without any.
    pub fn begin(&mut self) {
        self.began = Instant::now();
    }

    pub fn is_busy(&mut self) -> bool {
        let (now, (at, end, frames)) = (Instant::now(), self.sample);
        if now - at >= SAMPLE {
            self.sample = (now, self.hub.end(), self.hub.metrics().frames_sent.get());
            let rate = |new: u64, old: u64| new.saturating_sub(old) as f64 / (now - at).as_secs_f64();
            if rate(self.sample.1, end) > BUSY_ITEMS || rate(self.sample.2, frames) > BUSY_FRAMES {
                self.busy_until = now + LINGER;
            }
        }
        now < self.busy_until
    }

    /// Whether the node is shutting down.
    pub fn is_stopped(&self) -> bool {
        self.signals.running.load(Ordering::Relaxed) == 0
    }

    /// Sleeps in proportion to the duration of the last step. Returns early when the node is no longer busy.
    pub fn rest(&mut self) {
        let end = Instant::now() + self.began.elapsed().mul_f64(self.pause);
        while self.is_busy() && !self.is_stopped() && self.signals.hurry.load(Ordering::Relaxed) == 0 {
            let Some(rest) = end.checked_duration_since(Instant::now()) else { break };
            std::thread::sleep(rest.min(SAMPLE));
        }
        self.begin();
    }
}
