//! Counts what a user, or the guests at an IP address, have used of a [`Policy`]'s limits. Guests share
//! limits, because anybody can get their ids. A *stranger* is somebody whom the user contacts for the first
//! time.
//!
//! Each node counts for itself and in memory. All times are monotonic.

use super::{Policy, Rule};
use crate::{
    model::{Timestamp, UserId},
    time::{DAY, HOUR, MINUTE},
};
use std::{collections::VecDeque, time::Duration};

/// After a pause, a user can send at once what this time allows.
const BURST: Duration = Duration::from_secs(30);
/// A large message counts as one for each so many bytes, because every receiver has to load it.
const BYTES_PER_SEND: u64 = 8 << 10;
/// Blocks, reports, recalls and the like may exceed `daily_writes` by a reserve: the limit divided by this
/// number.
const RESERVE_DIVISOR: u64 = 4;
/// A user can look at this many strangers for each one whom the user can contact.
const LOOKS_PER_NEW_CHAT: u64 = 10;

/// A sum over the last 24 hours. What was added counts for up to an hour longer.
#[derive(Debug, Default)]
pub struct Daily {
    /// Each amount with the time at which it stops counting, oldest first.
    amounts: VecDeque<(Timestamp, u64)>,
    sum: u64,
}

impl Daily {
    /// The sum at the time `now`.
    pub fn sum(&mut self, now: Timestamp) -> u64 {
        let ended = self.amounts.partition_point(|(end, _)| *end <= now);
        self.sum -= self.amounts.drain(..ended).map(|(_, amount)| amount).sum::<u64>();
        self.sum
    }

    /// Adds an amount.
    pub fn add(&mut self, now: Timestamp, amount: u64) {
        self.sum += amount;
        // The amounts of one hour share an entry, which ends 24 hours after that hour. This bounds the
        // memory.
        match self.amounts.back_mut() {
            Some((end, known)) if *end >= now.plus(DAY) => *known += amount,
            _ => self.amounts.push_back((now.plus(DAY + HOUR), amount)),
        }
    }

    /// The time until the sum next falls.
    #[must_use]
    pub fn wait(&self, now: Timestamp) -> Duration {
        self.wait_until_at_most(now, self.sum.saturating_sub(1))
    }

    /// The time until the sum is at most `target`.
    fn wait_until_at_most(&self, now: Timestamp, target: u64) -> Duration {
        let mut rest = self.sum;
        for (end, amount) in &self.amounts {
            rest -= amount;
            if rest <= target {
                return end.since(now);
            }
        }
        DAY
    }

    /// Takes back an amount that was added a moment ago.
    fn refund(&mut self, amount: u64) {
        if let Some((_, newest)) = self.amounts.back_mut() {
            let refunded = amount.min(*newest);
            *newest -= refunded;
            self.sum -= refunded;
        }
    }
}

/// A rate with a [`BURST`]. Each send uses up some time, for example 1 s at 60 sends a minute, and moves
/// `busy_until` on by that. A send is refused while `busy_until` is more than a burst ahead.
#[derive(Debug, Default)]
struct Rate {
    /// When the whole burst is available again.
    busy_until: Timestamp,
}

impl Rate {
    fn check(&self, now: Timestamp) -> Result<(), Exhausted> {
        let wait = self.busy_until.since(now).saturating_sub(BURST);
        if wait.is_zero() { Ok(()) } else { Err(Exhausted { rule: Rule::SendsPerMinute, wait: Some(wait) }) }
    }

    fn add(&mut self, now: Timestamp, time: Duration) {
        self.busy_until = self.busy_until.max(now).plus(time);
    }
}

/// The strangers who were contacted, or looked at, in the last 24 hours. Each counts once.
#[derive(Debug, Default)]
struct People {
    /// Until when each counts, oldest first.
    ends: VecDeque<(Timestamp, UserId)>,
}

impl People {
    /// Decides whether `users` can be added within `limit`.
    fn check(&mut self, now: Timestamp, limit: u64, users: &[UserId]) -> Result<(), Exhausted> {
        self.forget_past(now);
        let new = users.iter().filter(|user| !self.has(**user)).count();
        let excess = (self.ends.len() + new).saturating_sub(usize::try_from(limit).unwrap_or(usize::MAX));
        if new == 0 || excess == 0 {
            return Ok(());
        }

        // Wait until `excess` people no longer count. If there are not that many, the request exceeds the
        // whole limit, and waiting does not help.
        let wait = self.ends.get(excess - 1).map(|(end, _)| end.since(now));
        Err(Exhausted { rule: Rule::NewChats, wait })
    }

    fn add(&mut self, now: Timestamp, users: &[UserId]) {
        for user in users {
            if !self.has(*user) {
                self.ends.push_back((now.plus(DAY), *user));
            }
        }
    }

    fn has(&self, user: UserId) -> bool {
        self.ends.iter().any(|(_, known)| *known == user)
    }

    fn forget_past(&mut self, now: Timestamp) {
        let ended = self.ends.partition_point(|(end, _)| *end <= now);
        self.ends.drain(..ended);
    }
}

/// What a request uses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Spending<'a> {
    /// Whether others see it, like a message. It then counts for `sends_per_minute`.
    pub is_seen: bool,
    /// Whether it is a typing indicator. These have a rate of their own, so that they never cost a message.
    pub is_typing: bool,
    /// Bytes that it stores, approximately.
    pub bytes: u64,
    /// Whether it is a block, a report or the like, for which there is a reserve.
    pub is_protective: bool,
    /// The strangers whom it contacts.
    pub strangers: &'a [UserId],
    /// The strangers whose chat the user has only opened. They have a limit of their own, so that looking
    /// does not use up writing.
    pub looked_at: &'a [UserId],
}

impl Spending<'_> {
    /// The time that it uses up of a [`Rate`] with this many sends a minute.
    fn time(&self, sends_per_minute: u64) -> Duration {
        let sends = 1 + self.bytes / BYTES_PER_SEND;
        Duration::from_micros(crate::time::micros(MINUTE) * sends / sends_per_minute.max(1))
    }
}

/// A limit is reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exhausted {
    /// Which one.
    pub rule: Rule,
    /// The time until the request is allowed. `None` if it exceeds the whole limit, so that waiting does not
    /// help.
    pub wait: Option<Duration>,
}

/// What a user, or the guests at an address, have used.
#[derive(Debug, Default)]
pub struct Budget {
    sends: Rate,
    typing: Rate,
    written: Daily,
    contacted: People,
    looked_at: People,
    /// The abuse reports that the user has made. `check` and `spend` ignore them.
    pub reports: Daily,
    /// The previews of links that were fetched for the user. `check` and `spend` ignore them.
    pub previews: Daily,
}

impl Budget {
    /// Decides whether `spending` is within the limits. [`Self::spend`] counts it.
    ///
    /// # Errors
    /// The first limit that it would exceed.
    pub fn check(
        &mut self,
        now: Timestamp,
        policy: &Policy,
        spending: &Spending<'_>,
    ) -> Result<(), Exhausted> {
        if policy.sends_per_minute.is_some()
            && let Some(rate) = self.rate_for(spending)
        {
            rate.check(now)?;
        }
        if let Some(limit) = policy.daily_writes
            && spending.bytes > 0
        {
            self.check_bytes(now, limit, spending)?;
        }
        if let Some(limit) = policy.new_chats {
            self.contacted.check(now, limit, spending.strangers)?;
            self.looked_at.check(now, limit.saturating_mul(LOOKS_PER_NEW_CHAT), spending.looked_at)?;
        }
        Ok(())
    }

    fn check_bytes(&mut self, now: Timestamp, limit: u64, spending: &Spending<'_>) -> Result<(), Exhausted> {
        let reserve = if spending.is_protective { limit / RESERVE_DIVISOR } else { 0 };
        // The request fits if at most this much was written before it.
        let Some(max_before) = limit.saturating_add(reserve).checked_sub(spending.bytes) else {
            return Err(Exhausted { rule: Rule::DailyWrites, wait: None });
        };
        if self.written.sum(now) <= max_before {
            return Ok(());
        }
        Err(Exhausted {
            rule: Rule::DailyWrites,
            wait: Some(self.written.wait_until_at_most(now, max_before)),
        })
    }

    /// Counts what [`Self::check`] has allowed.
    pub fn spend(&mut self, now: Timestamp, policy: &Policy, spending: &Spending<'_>) {
        if let Some(per_minute) = policy.sends_per_minute
            && let Some(rate) = self.rate_for(spending)
        {
            rate.add(now, spending.time(per_minute));
        }
        if policy.daily_writes.is_some() && spending.bytes > 0 {
            self.written.add(now, spending.bytes);
        }
        if policy.new_chats.is_some() {
            self.contacted.add(now, spending.strangers);
            self.looked_at.add(now, spending.looked_at);
        }
    }

    /// Takes back the rate and the bytes of a message that was not stored.
    pub fn refund(&mut self, policy: &Policy, spending: &Spending<'_>) {
        if let Some(per_minute) = policy.sends_per_minute
            && let Some(rate) = self.rate_for(spending)
        {
            rate.busy_until = rate.busy_until.minus(spending.time(per_minute));
        }
        self.written.refund(spending.bytes);
    }

    /// Forgets what no longer counts at `now`. Returns whether nothing is left, so that a new budget can
    /// replace this one.
    pub fn expire(&mut self, now: Timestamp) -> bool {
        self.contacted.forget_past(now);
        self.looked_at.forget_past(now);
        self.sends.busy_until.max(self.typing.busy_until) <= now
            && self.written.sum(now) == 0
            && self.reports.sum(now) == 0
            && self.previews.sum(now) == 0
            && self.contacted.ends.is_empty()
            && self.looked_at.ends.is_empty()
    }

    /// The rate for which a request counts, if any.
    fn rate_for(&mut self, spending: &Spending<'_>) -> Option<&mut Rate> {
        if spending.is_typing {
            return Some(&mut self.typing);
        }
        spending.is_seen.then_some(&mut self.sends)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: Timestamp = Timestamp(1);

    fn take(budget: &mut Budget, now: Timestamp, spending: Spending<'_>) -> Result<(), Exhausted> {
        budget.check(now, &Policy::public(), &spending)?;
        budget.spend(now, &Policy::public(), &spending);
        Ok(())
    }

    fn message(bytes: u64) -> Spending<'static> {
        Spending { is_seen: true, bytes, ..Spending::default() }
    }

    #[test]
    fn a_burst_is_followed_by_one_message_a_second_and_large_ones_count_more() {
        let mut budget = Budget::default();
        assert_eq!((0..100).filter(|_| take(&mut budget, START, message(300)).is_ok()).count(), 31);
        let second = Duration::from_secs(1);
        let refusal = Exhausted { rule: Rule::SendsPerMinute, wait: Some(second) };
        assert_eq!(take(&mut budget, START, message(300)), Err(refusal));

        assert_eq!(take(&mut budget, START.plus(second), message(128 << 10)), Ok(()));
        assert_eq!(take(&mut budget, START.plus(second), message(1)).unwrap_err().wait, Some(second * 17));
    }

    #[test]
    fn no_span_of_24_hours_has_more_than_the_daily_limit_and_its_reserve() {
        let mut budget = Budget::default();
        let mut stored = Vec::new();
        // The limit is hardly used on the first day, so a counter that restarts each day would allow twice as
        // much.
        for minute in [0].into_iter().chain(1_400..5_000) {
            let spending = Spending { bytes: 1 << 20, is_protective: minute % 2 == 0, ..Spending::default() };
            if take(&mut budget, START.plus(MINUTE * minute), spending).is_ok() {
                stored.push(minute);
            }
        }

        let within_day =
            |first: &u32| stored.iter().filter(|minute| (*first..first + 1_440).contains(minute)).count();
        assert_eq!(stored.iter().map(within_day).max(), Some(25));
        assert!(!budget.expire(START.plus(MINUTE * 5_000)));
        assert!(budget.expire(START.plus(MINUTE * 5_000 + DAY + HOUR)));
    }

    #[test]
    fn a_trusted_user_stores_a_gibibyte_a_day_and_guests_no_more_than_in_a_public_app() {
        let stored_mib = |policy: Policy| {
            let mut budget = Budget::default();
            let spending = Spending { bytes: 1 << 20, ..Spending::default() };
            let mut stored = 0;
            while stored < 5_000 && budget.check(START, &policy, &spending).is_ok() {
                budget.spend(START, &policy, &spending);
                stored += 1;
            }
            stored
        };

        assert_eq!(stored_mib(Policy::trusted()), 1_024);
        assert_eq!(stored_mib(Policy::trusted().for_address()), 100);
        assert_eq!(stored_mib(Policy::trusted().for_bots()), 5_000);
    }

    #[test]
    fn each_stranger_counts_once_for_a_day() {
        let mut budget = Budget::default();
        let mut contact =
            |now, id| take(&mut budget, now, Spending { strangers: &[UserId(id)], ..Spending::default() });
        assert_eq!((0..100).filter(|id| contact(START, *id).is_ok()).count(), 30);
        assert_eq!(contact(START, 0), Ok(()));
        assert_eq!(
            contact(START.plus(HOUR), 50),
            Err(Exhausted { rule: Rule::NewChats, wait: Some(HOUR * 23) })
        );
        assert_eq!(contact(START.plus(DAY), 50), Ok(()));
    }

    #[test]
    fn a_refusal_names_the_time_at_which_the_same_request_succeeds() {
        let mut budget = Budget::default();
        let users: Vec<_> = (0..61).map(UserId).collect();
        for (hour, ten) in (0..).zip(users[..30].chunks(10)) {
            let spending = Spending { strangers: ten, bytes: 6 << 20, ..Spending::default() };
            assert_eq!(take(&mut budget, START.plus(HOUR * 2 * hour), spending), Ok(()));
        }

        let now = START.plus(HOUR * 5);
        let invitation = Spending { strangers: &users[30..45], ..Spending::default() };
        let large = Spending { bytes: 10 << 20, ..Spending::default() };
        for (spending, hours) in [(invitation, 21), (large, 22)] {
            assert_eq!(take(&mut budget, now, spending).unwrap_err().wait, Some(HOUR * hours));
        }
        assert_eq!(take(&mut budget, now.plus(HOUR * 21), invitation), Ok(()));
        assert_eq!(take(&mut budget, now.plus(HOUR * 22), large), Ok(()));

        let too_many = Spending { strangers: &users[30..], ..Spending::default() };
        assert_eq!(take(&mut Budget::default(), START, too_many).unwrap_err().wait, None);
    }
}
