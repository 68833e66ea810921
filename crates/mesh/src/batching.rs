//! Collects frames for a few milliseconds on long links that lose packets.
//!
//! Each lost packet holds up its lane for a round trip, and again if the retransmission is lost. Fewer,
//! fuller packets make that rarer. Links without loss do not wait.
//!
//! The writer of a lane pauses between two writes. Frames wait in the lane's queue meanwhile, so their order
//! does not change.

use quinn::Connection;
use std::time::{Duration, Instant};

/// A pause is this fraction of the round trip.
const PAUSES_PER_ROUND_TRIP: u32 = 16;
/// Timers cannot measure shorter pauses.
const MIN_PAUSE: Duration = Duration::from_millis(2);
/// Limits the latency that batching adds.
const MAX_PAUSE: Duration = Duration::from_millis(10);
/// How often the statistics of the connection are read.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The pause between two writes of a lane.
#[derive(Debug, Default)]
pub(super) struct Batching {
    /// When the statistics of the connection were last read.
    checked: Option<Instant>,
    /// Lost packets of the connection at that time.
    lost: u64,
    pause: Option<Duration>,
}

impl Batching {
    /// Waits for more frames if that pays. Call it after a write that had room for more. The pause counts
    /// from `written`, the time of that write.
    pub(super) async fn pause(&mut self, connection: &Connection, written: Instant) {
        let path = || {
            let path = connection.stats().path;
            (path.lost_packets, path.rtt)
        };
        if let Some(pause) = self.next_pause(Instant::now(), path) {
            tokio::time::sleep_until((written + pause).into()).await;
        }
    }

    /// The pause after a write at `now`. There is one if the link has lost packets between the last two
    /// checks.
    ///
    /// * `path`: returns the number of lost packets so far, and the round trip.
    fn next_pause(&mut self, now: Instant, path: impl FnOnce() -> (u64, Duration)) -> Option<Duration> {
        if self.checked.is_some_and(|checked| now - checked < CHECK_INTERVAL) {
            return self.pause;
        }

        let (lost, round_trip) = path();
        let has_new_loss = lost > self.lost;
        self.checked = Some(now);
        self.lost = lost;

        let pause = (round_trip / PAUSES_PER_ROUND_TRIP).min(MAX_PAUSE);
        self.pause = (has_new_loss && pause >= MIN_PAUSE).then_some(pause);
        self.pause
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_long_links_with_recent_loss_pause() {
        let (mut batching, start) = (Batching::default(), Instant::now());
        let ms = Duration::from_millis;
        let mut pause = |at, lost, round_trip| batching.next_pause(start + ms(at), || (lost, ms(round_trip)));
        assert_eq!(pause(0, 0, 160), None);
        assert_eq!(pause(1_000, 3, 80), Some(ms(5)));
        assert_eq!(pause(1_500, 3, 80), Some(ms(5)));
        assert_eq!(pause(2_000, 9, 600), Some(MAX_PAUSE));
        assert_eq!(pause(3_000, 9, 160), None);
        assert_eq!(pause(4_000, 20, 1), None);
    }
}
