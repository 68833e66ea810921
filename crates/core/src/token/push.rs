//! How long the push registrations of a token last.
//!
//! A token with a scope is usually short-lived, and a closed app cannot renew it. Its registrations therefore
//! outlive it. Those of a token without a scope have no end.

use super::Verified;
use crate::{model::Timestamp, time::DAY};

/// A registration lasts this many days after `iat`, unless the token has `push_exp`.
const DEFAULT_DAYS: u32 = 30;
/// The feature level from which [`DEFAULT_DAYS`] takes effect. An older node forgets a logout before that time.
const DEFAULT_LEVEL: u32 = 7;

/// When the push registrations of a token end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PushLifetime {
    /// The claim `exp`.
    expires: Timestamp,
    /// The claim `push_exp`.
    claimed: Option<Timestamp>,
    /// The end without that claim.
    default: Timestamp,
}

impl PushLifetime {
    /// A lifetime with the same end at every feature level.
    #[must_use]
    pub const fn until(end: Timestamp) -> Self {
        Self { expires: end, claimed: None, default: end }
    }

    /// The end of a registration that is made at this feature level.
    #[must_use]
    pub fn end(&self, level: u32) -> Timestamp {
        if level >= DEFAULT_LEVEL {
            self.claimed.unwrap_or(self.default)
        } else {
            self.claimed.unwrap_or(self.expires).max(self.expires)
        }
    }

    /// Nothing that was made with the token lasts longer, at any feature level.
    #[must_use]
    pub fn latest_end(&self) -> Timestamp {
        self.end(DEFAULT_LEVEL).max(self.expires)
    }
}

impl Verified {
    /// When its push registrations end. `None` if they have no end.
    #[must_use]
    pub fn push_lifetime(&self) -> Option<PushLifetime> {
        let scope = self.scope.as_ref()?;
        let expires = self.claims.expires?;
        let created = self.introduction.as_ref()?.created;

        // Anybody can get the token of a guest, so it must not leave a record for long.
        let outlives_token = scope.push && !scope.guest;
        let default = if outlives_token { created.plus(DAY * DEFAULT_DAYS).max(expires) } else { expires };
        Some(PushLifetime { expires, claimed: self.push_expires, default })
    }
}
