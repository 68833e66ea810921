//! Units of time. A length of time is a [`Duration`], and a point in time a [`Timestamp`](crate::model::Timestamp).
//!
//! Stored and sent formats have integers instead. They are converted where they are read and written.

use std::time::Duration;

/// One second.
pub const SECOND: Duration = Duration::from_secs(1);
/// 60 seconds.
pub const MINUTE: Duration = SECOND.saturating_mul(60);
/// 60 minutes.
pub const HOUR: Duration = MINUTE.saturating_mul(60);
/// 24 hours.
pub const DAY: Duration = HOUR.saturating_mul(24);

/// A number of minutes. Saturates.
#[must_use]
pub const fn minutes(count: u64) -> Duration {
    Duration::from_secs(count.saturating_mul(MINUTE.as_secs()))
}

/// The whole microseconds of a duration, which are the unit of timestamps. Saturates.
#[must_use]
pub const fn micros(duration: Duration) -> u64 {
    duration.as_secs().saturating_mul(1_000_000).saturating_add(duration.subsec_micros() as u64)
}
