//! Counters and histograms of a run. All clients run on one thread, so they share them without locks.

use hdrhistogram::Histogram;
use std::{
    cell::{Cell, RefCell},
    collections::BTreeMap,
    task::Waker,
    time::Instant,
};

/// Largest value of the histograms: one minute in nanoseconds.
const LONGEST: u64 = 60_000_000_000;
/// A message is late if it takes longer than this, in nanoseconds.
const LATE: u64 = 1_000_000_000;

/// The phase of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Phase {
    /// Sessions are being opened. No messages are sent.
    #[default]
    Opening,
    /// Load before the measurement.
    Warming,
    /// Load that is measured.
    Measuring,
    /// No more messages are sent. The last ones arrive.
    Settling,
}

impl Phase {
    /// Whether messages are sent.
    pub const fn is_load(self) -> bool {
        matches!(self, Self::Warming | Self::Measuring)
    }
}

/// Shared by all clients of a run.
pub struct Shared {
    began: Instant,
    phase: Cell<Phase>,
    /// Clients that wait for the next phase or the end of a burst.
    waiting: RefCell<Vec<Waker>>,
    /// Sessions that are live.
    pub live: Cell<usize>,
    /// Messages delivered during the measurement.
    pub delivered: Cell<u64>,
    /// When the last message arrived that took more than a second, in any phase.
    pub(super) last_late: Cell<u64>,
    /// Transport messages to receivers during the measurement.
    pub(super) batches: Cell<u64>,
    /// From sending a message until `ok`, in nanoseconds.
    pub(super) ack: RefCell<Histogram<u64>>,
    /// From sending a message until it is received, in nanoseconds.
    pub(super) end_to_end: RefCell<Histogram<u64>>,
    /// How long devices had no session while they moved to another node, in nanoseconds.
    pub(super) away: RefCell<Histogram<u64>>,
    /// Refused messages by code.
    pub refused: RefCell<BTreeMap<String, u64>>,
    /// The buffer into which all sockets read. Buffers per session would need more memory.
    pub(super) scratch: RefCell<Vec<u8>>,
    /// The buffer in which transport messages are written.
    pub message: RefCell<Vec<u8>>,
}

impl Shared {
    /// Empty counters.
    pub fn new() -> anyhow::Result<Self> {
        let times = Self::histogram;
        Ok(Self {
            began: Instant::now(),
            phase: Cell::default(),
            waiting: RefCell::default(),
            live: Cell::new(0),
            delivered: Cell::new(0),
            last_late: Cell::new(0),
            batches: Cell::new(0),
            ack: RefCell::new(times()?),
            end_to_end: RefCell::new(times()?),
            away: RefCell::new(times()?),
            refused: RefCell::default(),
            scratch: RefCell::new(vec![0; 256 << 10]),
            message: RefCell::default(),
        })
    }

    /// An empty histogram for nanoseconds.
    ///
    /// # Errors
    /// Never with these bounds.
    pub(super) fn histogram() -> anyhow::Result<Histogram<u64>> {
        Ok(Histogram::new_with_bounds(1_000, LONGEST, 3)?)
    }

    /// Nanoseconds since the run began.
    pub fn now(&self) -> u64 {
        self.began.elapsed().as_nanos() as u64
    }

    /// The time `at` nanoseconds after the run began.
    pub(super) fn instant(&self, at: u64) -> Instant {
        self.began + std::time::Duration::from_nanos(at)
    }

    /// The phase of the run.
    pub fn phase(&self) -> Phase {
        self.phase.get()
    }

    /// Enters a phase and wakes the clients that wait for it.
    pub fn enter(&self, phase: Phase) {
        self.phase.set(phase);
        self.wake();
    }

    /// Wakes the clients that wait.
    pub fn wake(&self) {
        self.waiting.take().into_iter().for_each(Waker::wake);
    }

    /// Wakes this task when the phase changes, or at [`Self::wake`].
    pub(super) fn wait(&self, waker: &Waker) {
        let mut waiting = self.waiting.borrow_mut();
        if !waiting.iter().any(|known| known.will_wake(waker)) {
            waiting.push(waker.clone());
        }
    }

    /// Counts the delivery of a message that was sent at `sent`. Ignored outside the measurement.
    pub fn deliver(&self, sent: u64, now: u64) {
        if now.saturating_sub(sent) > LATE {
            self.last_late.set(now);
        }
        if self.phase.get() == Phase::Measuring {
            self.delivered.set(self.delivered.get() + 1);
            self.end_to_end.borrow_mut().saturating_record(now.saturating_sub(sent));
        }
    }

    /// Counts the `ok` for a message that was sent at `sent`. Ignored outside the measurement.
    pub fn acknowledge(&self, sent: u64, now: u64) {
        if self.phase.get() == Phase::Measuring {
            self.ack.borrow_mut().saturating_record(now.saturating_sub(sent));
        }
    }

    /// Records that a device has begun a session at another node. It had none since `left`.
    pub(super) fn moved(&self, left: u64, now: u64) {
        self.away.borrow_mut().saturating_record(now.saturating_sub(left));
    }

    /// Returns and resets the times from sending a message until `ok` and until it is received.
    pub(super) fn take_times(&self) -> (Times, Times) {
        let take = |histogram: &RefCell<Histogram<u64>>| {
            let times = Times::of(&histogram.borrow());
            histogram.borrow_mut().reset();
            times
        };
        (take(&self.ack), take(&self.end_to_end))
    }

    /// Counts a refusal.
    pub(super) fn refuse(&self, code: &[u8]) {
        let code = String::from_utf8_lossy(code).into_owned();
        *self.refused.borrow_mut().entry(code).or_default() += 1;
    }
}

/// Quantiles of a histogram, in microseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Times {
    /// Number of values.
    pub(super) count: u64,
    /// Median.
    pub(super) p50: f64,
    /// 99th percentile.
    pub(super) p99: f64,
    /// Maximum.
    pub(super) max: f64,
}

impl Times {
    /// Reads the quantiles of a histogram of nanoseconds.
    pub(super) fn of(histogram: &Histogram<u64>) -> Self {
        let micros = |nanos: u64| nanos as f64 / 1_000.0;
        Self {
            count: histogram.len(),
            p50: micros(histogram.value_at_quantile(0.5)),
            p99: micros(histogram.value_at_quantile(0.99)),
            max: micros(histogram.max()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_above_the_limit_count_as_the_limit() {
        let shared = Shared::new().unwrap();
        shared.deliver(0, 5_000_000); // not yet measured
        shared.enter(Phase::Measuring);
        for ms in 1..=100 {
            shared.deliver(1_000, 1_000 + ms * 1_000_000);
        }
        shared.acknowledge(0, u64::MAX);
        let times = Times::of(&shared.end_to_end.borrow());
        assert_eq!((times.count, shared.delivered.get()), (100, 100));
        assert!((times.p50 - 50_000.0).abs() < 100.0, "{times:?}");
        assert!((times.p99 - 99_000.0).abs() < 200.0, "{times:?}");
        assert!((times.max - 100_000.0).abs() < 200.0, "{times:?}");
        assert!(Times::of(&shared.ack.borrow()).max >= 60_000_000.0);
        assert_eq!(Times::of(&Shared::new().unwrap().ack.borrow()), Times::default());
    }

    #[test]
    fn refusals_are_counted_by_code() {
        let shared = Shared::new().unwrap();
        shared.refuse(b"busy");
        shared.refuse(b"busy");
        shared.refuse(b"rate_limited");
        let refused: Vec<_> = shared.refused.take().into_iter().collect();
        assert_eq!(refused, [("busy".into(), 2), ("rate_limited".into(), 1)]);
    }
}
