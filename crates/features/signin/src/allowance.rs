//! Limits the rate of logins and logouts, because each leaves a stored record. Each node counts for itself,
//! in memory. This module reads no clock.

use crate::failure::{Failure, Reason};
use hongyan_core::{model::UserKey, time::DAY};
use std::{
    collections::HashMap,
    net::IpAddr,
    time::{Duration, Instant},
};

/// Who is charged, and for what. Each has a limit of its own, so a stolen token cannot keep its user from
/// signing in.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Payer {
    /// A user's sign-ins with a provider.
    SignIns(UserKey),
    /// The devices that a user adds.
    AddedDevices(UserKey),
    /// A user's logouts of tokens from a back end.
    Logouts(UserKey),
    /// The logouts of an app's guests and unregistered users in one network. They can get a new user id for
    /// each token.
    VisitorLogouts(String, IpAddr),
}

/// A payer can make `burst` requests at once, and gets one back after each `interval`.
struct Limit {
    burst: u32,
    interval: Duration,
}

impl Limit {
    fn daily(count: u32) -> Self {
        Self { burst: count, interval: DAY / count }
    }
}

impl Payer {
    fn limit(&self) -> Limit {
        match self {
            Self::SignIns(_) | Self::AddedDevices(_) => Limit::daily(500),
            Self::Logouts(_) => Limit::daily(100),
            // Many people can share an address, and a back end can log its visitors out.
            Self::VisitorLogouts(..) => Limit { burst: 200, interval: Duration::from_secs(5) },
        }
    }

    fn refusal(&self, wait: Duration) -> Failure {
        let (reason, what) = match self {
            Self::SignIns(_) => (Reason::RateLimited, "the user has signed in too often"),
            Self::AddedDevices(_) => (Reason::TooManyCodes, "the user has added too many devices"),
            Self::Logouts(_) => {
                (Reason::RateLimited, "the token is still valid: the user has logged out too often")
            }
            Self::VisitorLogouts(..) => (
                Reason::RateLimited,
                "the token is still valid: there are too many logouts from this address",
            ),
        };
        let seconds = wait.as_secs() + 1;
        Failure {
            retry_after: Some(seconds),
            ..Failure::new(reason, format!("{what}. Try again in {seconds} s"))
        }
    }
}

/// For each payer, when its whole burst is available again.
#[derive(Default)]
pub(crate) struct Allowances(HashMap<Payer, Instant>);

impl Allowances {
    /// Charges all `payers`, or none if one of them has reached its limit.
    pub fn charge(&mut self, payers: &[Payer], now: Instant) -> Result<(), Failure> {
        for payer in payers {
            let Limit { burst, interval } = payer.limit();
            let refilled_at = self.0.get(payer).copied().unwrap_or(now);
            // Each request has moved `refilled_at` one interval ahead. Another one fits while at most
            // `burst - 1` intervals are outstanding.
            let used = refilled_at.saturating_duration_since(now);
            let wait = used.saturating_sub(interval * (burst - 1));
            if !wait.is_zero() {
                return Err(payer.refusal(wait));
            }
        }

        for payer in payers {
            let refilled_at = self.0.entry(payer.clone()).or_insert(now);
            *refilled_at = now.max(*refilled_at) + payer.limit().interval;
        }
        Ok(())
    }

    /// Undoes the charge of a request that has stored nothing.
    pub fn refund(&mut self, payers: &[Payer]) {
        for payer in payers {
            if let Some(refilled_at) = self.0.get_mut(payer) {
                *refilled_at = refilled_at.checked_sub(payer.limit().interval).unwrap_or(*refilled_at);
            }
        }
    }

    /// Forgets the payers whose bursts are whole again.
    pub fn forget_unused(&mut self, now: Instant) {
        self.0.retain(|_, refilled_at| *refilled_at > now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_payer_gets_its_burst_and_then_one_request_per_interval() {
        let ann = UserKey::new("app", "ann").unwrap();
        let visitors = Payer::VisitorLogouts("app".into(), [127, 0, 0, 1].into());
        let (mut allowances, start) = (Allowances::default(), Instant::now());

        for payer in
            [Payer::SignIns(ann.clone()), Payer::AddedDevices(ann.clone()), Payer::Logouts(ann), visitors]
        {
            let Limit { burst, interval } = payer.limit();
            let payers = [payer];
            let mut accepted = |now| (0..1_000).filter(|_| allowances.charge(&payers, now).is_ok()).count();

            assert_eq!(accepted(start), burst as usize);
            assert_eq!(accepted(start + interval), 1);
        }

        allowances.forget_unused(start + DAY * 2);
        assert!(allowances.0.is_empty());
    }
}
