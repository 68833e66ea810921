//! Limits how many calls an app may make per second, with one token bucket per app.

use hongyan_core::model::Timestamp;
use parking_lot::Mutex;
use std::{collections::HashMap, num::NonZeroU32, sync::Arc};

/// The buckets of all apps. Only calls with a valid signature are counted, so there is at most one bucket per app.
#[derive(Debug)]
pub struct Rates {
    per_second: NonZeroU32,
    buckets: Mutex<HashMap<Arc<str>, Bucket>>,
}

#[derive(Debug, Clone, Copy)]
struct Bucket {
    /// Remaining calls, in millionths.
    left: u64,
    at: Timestamp,
}

impl Rates {
    /// Allows `per_second` calls per second and app.
    #[must_use]
    pub fn new(per_second: NonZeroU32) -> Self {
        Self { per_second, buckets: Mutex::default() }
    }

    /// Whether the app may make another call now.
    pub fn allow(&self, app: &Arc<str>, now: Timestamp) -> bool {
        const CALL: u64 = 1_000_000;
        let rate = u64::from(self.per_second.get());
        let full = rate * CALL;
        let mut buckets = self.buckets.lock();
        let bucket = buckets.entry(app.clone()).or_insert(Bucket { left: full, at: now });
        // `rate` calls per second are `rate` millionths of a call per microsecond.
        let earned = now.0.saturating_sub(bucket.at.0).saturating_mul(rate);
        bucket.left = bucket.left.saturating_add(earned).min(full);
        bucket.at = now;
        let allowed = bucket.left >= CALL;
        if allowed {
            bucket.left -= CALL;
        }
        allowed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn apps_can_call_again_after_some_time() {
        let rates = Rates::new(NonZeroU32::new(3).unwrap());
        let (a, b) = ("a".into(), "b".into());
        let taken = |at| (0..5).filter(|_| rates.allow(&a, Timestamp(at))).count();
        assert_eq!(taken(1_000_000), 3);
        assert_eq!(taken(1_333_333), 0);
        assert_eq!(taken(1_333_334), 1);
        assert_eq!(taken(9_000_000), 3);
        assert!(rates.allow(&b, Timestamp(9_000_000)), "apps have buckets of their own");
        assert_eq!(taken(1), 0, "a clock that steps back gives nothing");
    }
}
