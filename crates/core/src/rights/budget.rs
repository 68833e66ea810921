//! Counts what a user, or the guests at an address, have used of a [`Policy`]'s limits.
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
/// Blocks, reports, recalls and the like may exceed `daily_writes` by this fraction of it.
const RESERVE_DIVISOR: u64 = 4;

/// A sum over the last 24 hours. What was added counts for up to an hour longer.
#[derive(Debug, Default)]
pub struct Daily {
    /// When each amount ends, oldest first.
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
        match self.amounts.back_mut() {
            Some((end, known)) if *end >= now.plus(DAY) => *known += amount,
            _ => self.amounts.push_back((now.plus(DAY + HOUR), amount)),
        }
    }

    /// The time until the sum next falls.
    #[must_use]
    pub fn wait(&self, now: Timestamp) -> Duration {
        self.amounts.front().map_or(DAY, |(end, _)| end.since(now))
    }
}

/// What a request uses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Spending<'a> {
    /// Whether others see it, like a message.
    pub is_seen: bool,
    /// Bytes that it stores, approximately.
    pub bytes: u64,
    /// Whether it is a block, a report or the like, for which there is a reserve.
    pub is_protective: bool,
    /// The strangers whom it contacts.
    pub strangers: &'a [UserId],
}

/// A limit is reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exhausted {
    /// Which one.
    pub rule: Rule,
    /// The time until more is allowed.
    pub wait: Duration,
}

/// What a user, or the guests at an address, have used.
#[derive(Debug, Default)]
pub struct Budget {
    /// When the whole burst is available again.
    busy_until: Timestamp,
    written: Daily,
    /// The strangers who were contacted, and until when each counts.
    strangers: VecDeque<(Timestamp, UserId)>,
    /// The reports of the user.
    pub reports: Daily,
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
        let wait = self.busy_until.since(now).saturating_sub(BURST);
        if spending.is_seen && policy.sends_per_minute.is_some() && !wait.is_zero() {
            return Err(Exhausted { rule: Rule::SendsPerMinute, wait });
        }

        if let Some(limit) = policy.daily_writes.filter(|_| spending.bytes > 0) {
            let reserve = if spending.is_protective { limit / RESERVE_DIVISOR } else { 0 };
            if self.written.sum(now) + spending.bytes > limit.saturating_add(reserve) {
                return Err(Exhausted { rule: Rule::DailyWrites, wait: self.written.wait(now) });
            }
        }

        if let Some(limit) = policy.new_chats.filter(|_| !spending.strangers.is_empty()) {
            self.forget_strangers(now);
            let new = spending.strangers.iter().filter(|user| !self.has_contacted(**user)).count();
            if new > 0 && (self.strangers.len() + new) as u64 > limit {
                let wait = self.strangers.front().map_or(DAY, |(end, _)| end.since(now));
                return Err(Exhausted { rule: Rule::NewChats, wait });
            }
        }
        Ok(())
    }

    /// Counts what [`Self::check`] has allowed.
    pub fn spend(&mut self, now: Timestamp, policy: &Policy, spending: &Spending<'_>) {
        if let Some(rate) = policy.sends_per_minute.filter(|_| spending.is_seen) {
            let sends = 1 + spending.bytes / BYTES_PER_SEND;
            let time = Duration::from_micros(crate::time::micros(MINUTE) * sends / rate.max(1));
            self.busy_until = self.busy_until.max(now).plus(time);
        }
        if policy.daily_writes.is_some() && spending.bytes > 0 {
            self.written.add(now, spending.bytes);
        }
        for user in spending.strangers.iter().filter(|_| policy.new_chats.is_some()) {
            if !self.has_contacted(*user) {
                self.strangers.push_back((now.plus(DAY), *user));
            }
        }
    }

    /// Whether a new budget would allow no more than this one.
    pub fn is_unused(&mut self, now: Timestamp) -> bool {
        self.forget_strangers(now);
        self.busy_until <= now
            && self.written.sum(now) == 0
            && self.reports.sum(now) == 0
            && self.strangers.is_empty()
    }

    fn has_contacted(&self, user: UserId) -> bool {
        self.strangers.iter().any(|(_, known)| *known == user)
    }

    fn forget_strangers(&mut self, now: Timestamp) {
        let ended = self.strangers.partition_point(|(end, _)| *end <= now);
        self.strangers.drain(..ended);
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
        let refusal = Exhausted { rule: Rule::SendsPerMinute, wait: second };
        assert_eq!(take(&mut budget, START, message(300)), Err(refusal));

        assert_eq!(take(&mut budget, START.plus(second), message(128 << 10)), Ok(()));
        assert_eq!(take(&mut budget, START.plus(second), message(1)).unwrap_err().wait, second * 17);
    }

    #[test]
    fn no_span_of_24_hours_has_more_than_the_daily_limit_and_its_reserve() {
        let mut budget = Budget::default();
        let mut stored = Vec::new();
        // The limit is hardly used on the first day, so a counter that restarts each day would allow twice as much.
        for minute in [0].into_iter().chain(1_400..5_000) {
            let spending = Spending { bytes: 1 << 20, is_protective: minute % 2 == 0, ..Spending::default() };
            if take(&mut budget, START.plus(MINUTE * minute), spending).is_ok() {
                stored.push(minute);
            }
        }

        let within_day =
            |first: &u32| stored.iter().filter(|minute| (*first..first + 1_440).contains(minute)).count();
        assert_eq!(stored.iter().map(within_day).max(), Some(25));
        assert!(!budget.is_unused(START.plus(MINUTE * 5_000)));
        assert!(budget.is_unused(START.plus(MINUTE * 5_000 + DAY + HOUR)));
    }

    #[test]
    fn each_stranger_counts_once_for_a_day() {
        let mut budget = Budget::default();
        let mut contact =
            |now, id| take(&mut budget, now, Spending { strangers: &[UserId(id)], ..Spending::default() });
        assert_eq!((0..100).filter(|id| contact(START, *id).is_ok()).count(), 30);
        assert_eq!(contact(START, 0), Ok(()));
        assert_eq!(contact(START.plus(HOUR), 50), Err(Exhausted { rule: Rule::NewChats, wait: HOUR * 23 }));
        assert_eq!(contact(START.plus(DAY), 50), Ok(()));
    }
}
