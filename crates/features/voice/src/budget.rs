//! A token bucket whose unit is time. It reads no clock.

use std::time::{Duration, Instant};

/// Spending creates a debt, which passing time repays.
#[derive(Clone, Copy, Debug)]
pub struct Budget {
    /// The debt that is allowed.
    burst: Duration,
    repaid_at: Instant,
}

impl Budget {
    pub const fn new(burst: Duration, now: Instant) -> Self {
        Self { burst, repaid_at: now }
    }

    /// How long it takes until the debt is allowed again.
    pub fn delay(&self, now: Instant) -> Duration {
        self.repaid_at.saturating_duration_since(now).saturating_sub(self.burst)
    }

    pub fn spend(&mut self, amount: Duration, now: Instant) {
        self.repaid_at = self.repaid_at.max(now) + amount;
    }

    pub fn is_repaid(&self, now: Instant) -> bool {
        self.repaid_at <= now
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn debt_beyond_the_burst_delays_and_idle_time_is_not_saved() {
        let start = Instant::now();
        let mut budget = Budget::new(10 * SECOND, start);
        let now = start + 1_000 * SECOND;
        budget.spend(10 * SECOND, now);
        assert_eq!(budget.delay(now), Duration::ZERO);
        budget.spend(3 * SECOND, now);
        assert_eq!(budget.delay(now), 3 * SECOND);
        assert_eq!(budget.delay(now + 3 * SECOND), Duration::ZERO);
        assert!(!budget.is_repaid(now + 12 * SECOND));
        assert!(budget.is_repaid(now + 13 * SECOND));
    }
}
