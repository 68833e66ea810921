//! Chooses the timestamps of a user's tokens and revocations, so that a wrong clock cannot change their
//! order.
//!
//! A token proves who a user is. A revocation ends the tokens that were issued before a time. The store
//! therefore has the time of each user's last token. A revocation that has to end that token is dated after
//! it, and a new token is dated after both.
//!
//! A token thus has two times, see [`Issue`]: when it was *created* by the clock, and when it counts
//! as *issued* in this order. With right clocks, they are equal. Example: a clock that was ahead has dated a
//! revocation at 11:00. A token that is created at 10:00 counts as issued just after 11:00, so it is valid.

use crate::{
    log::{Fact, FactKey, Table},
    model::{Clock, Timestamp, UserKey},
    read::{View, records},
    store::Result,
    time::{SECOND, minutes},
};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The tokens that are derived from an invitation (a URL that signs a user in once) or from another token
/// count as issued at most this long before or after it.
pub const DERIVED_WITHIN: Duration = Duration::from_millis(10);
/// A call may have waited this long in a queue. If it seems older, a clock is wrong.
const LONGEST_DELAY: Duration = minutes(30);
/// Two times this close count as the same moment, because that of a signature can be in whole seconds.
const SIGNED_WITHIN: Duration = SECOND.saturating_mul(2);

/// Converts `named`, the time before which a call revokes tokens, from the clock of the app's back end to
/// this node's. `signed` is the call's header `Timestamp`. `named` changes only if the back end's clock is
/// more than `LONGEST_DELAY` behind.
///
/// Some back ends reuse that header, so it counts as their present time only if it is close to `named`. The
/// result is [`Clock::MAX_SKEW`] earlier than the exact conversion, so that a token from just after `named`
/// stays valid.
#[must_use]
pub fn by_own_clock(named: Timestamp, signed: Option<Timestamp>, now: Timestamp) -> Timestamp {
    let Some(signed) = signed else { return named };
    if named.abs_diff(signed) > SIGNED_WITHIN {
        return named;
    }

    // How far this node's clock is ahead of the back end's. A small difference may be a mere delay.
    let ahead = now.since(signed);
    if ahead > LONGEST_DELAY { named.plus(ahead - Clock::MAX_SKEW) } else { named }
}

/// The times of a token or an invitation. The record of [`Table::LAST_TOKENS`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Issue {
    /// The time by the clock of its node. Its lifetime begins here.
    pub created: Timestamp,
    /// Its time of issue, which is compared with revocations. It is later than `created` only if clocks
    /// differ.
    pub issued: Timestamp,
}

/// What a node knows of the tokens and revocations of a user.
#[derive(Clone, Copy, Debug, Default)]
pub struct Order {
    last: Issue,
    valid_from: Timestamp,
}

impl Order {
    /// Reads the last token and the revocation of a user.
    pub fn read(view: View<'_>, user: &UserKey) -> Result<Self> {
        let last = records::get(view, Table::LAST_TOKENS, user, "")?;
        let revocation = view.store.fact(&FactKey::TokensBefore(user.clone()))?;
        let valid_from = revocation.as_ref().and_then(Fact::time);
        Ok(Self { last: last.unwrap_or_default(), valid_from: valid_from.unwrap_or_default() })
    }

    /// Tokens from before this time are revoked.
    #[must_use]
    pub const fn valid_from(&self) -> Timestamp {
        self.valid_from
    }

    /// The times of a token that is created `now`.
    #[must_use]
    pub fn issue(&self, now: Timestamp) -> Issue {
        // If the revocation is not in the past, date the token after it, with a margin for derived tokens.
        let unrevoked = if self.valid_from < now { now } else { self.valid_from.plus(DERIVED_WITHIN) };
        Issue { created: now, issued: unrevoked.max(self.last.issued.next()) }
    }

    /// The new `valid_from` for a revocation of all tokens that were created before the time `before`. It is
    /// never below the present one, so no revoked token becomes valid again.
    #[must_use]
    pub fn revocation(&self, before: Timestamp, now: Timestamp) -> Timestamp {
        let is_future = |at: Timestamp| at.since(now) > Clock::MAX_SKEW;
        let Issue { created, issued } = self.last;
        // The last token has to be revoked if it was created before `before`, or if a wrong clock hides its
        // age.
        let revokes_last = created < before || is_future(created);

        let time = if revokes_last && issued >= now {
            // The last token is dated in the future. End it, and the tokens that are derived from it.
            issued.plus(DERIVED_WITHIN).next()
        } else if revokes_last {
            // The usual case: `before`, but not in the future, and in any case after the last token.
            before.min(now).max(issued.next())
        } else if is_future(issued) {
            // The last token stays valid. The earlier tokens may have times in the future, too, so their age
            // is unknown, and all of them end.
            issued
        } else {
            before.min(now)
        };
        time.max(self.valid_from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const fn second(count: u64) -> Timestamp {
        Timestamp::from_millis(count * 1_000)
    }

    fn issue(order: &mut Order, now: Timestamp) -> Timestamp {
        order.last = order.issue(now);
        order.last.issued
    }

    #[test]
    fn with_right_clocks_the_times_are_those_of_the_clock() {
        let mut order = Order::default();
        assert_eq!(issue(&mut order, second(10)), second(10));
        assert_eq!(order.revocation(second(5), second(20)), second(5));
        assert_eq!(order.revocation(second(15), second(20)), second(15));

        order.valid_from = order.revocation(Timestamp::MAX, second(20));
        assert_eq!(order.valid_from, second(20));
        assert_eq!(order.revocation(second(5), second(30)), second(20));
        assert_eq!(issue(&mut order, second(30)), second(30));
    }

    #[test]
    fn a_revocation_up_to_a_time_spares_the_token_that_was_created_after_it() {
        let mut order = Order::default();
        let from_the_future = issue(&mut order, second(9_000));
        assert!(from_the_future < order.revocation(second(99), second(100)));

        let new = issue(&mut order, second(200));
        assert!((from_the_future.next()..=new).contains(&order.revocation(second(199), second(201))));
    }

    #[test]
    fn the_present_time_of_a_back_end_that_is_far_behind_is_converted() {
        let decide = |named, signed, now| by_own_clock(second(named), Some(second(signed)), second(now));
        assert_eq!(decide(1_001, 1_000, 9_000), second(8_996));
        assert_eq!(decide(1_000, 1_000, 1_600), second(1_000), "the call is late");
        assert_eq!(decide(1_000, 1_000, 900), second(1_000), "the node is behind");
        assert_eq!(decide(900, 1_000, 9_000), second(900), "the call names an earlier time");
        assert_eq!(decide(5_000, 1_000, 9_000), second(5_000), "the back end reuses its signature");
        assert_eq!(by_own_clock(second(1_000), None, second(9_000)), second(1_000));
    }

    proptest! {
        #[test]
        fn a_token_is_valid_until_the_next_sign_out_whatever_the_clock_says(
            steps in proptest::collection::vec((any::<bool>(), 1..50_u64), 1..30),
        ) {
            let mut order = Order::default();
            let mut tokens = Vec::new();
            for (signs_out, now) in steps {
                if signs_out {
                    order.valid_from = order.revocation(Timestamp::MAX, second(now));
                    prop_assert!(tokens.iter().all(|issued| *issued < order.valid_from));
                } else {
                    let issued = issue(&mut order, second(now));
                    prop_assert!(issued > order.valid_from && !tokens.contains(&issued));
                    tokens.push(issued);
                }
            }
        }
    }
}
