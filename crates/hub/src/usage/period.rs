//! Days in UTC, and the periods for which usage can be read.

use hongyan_core::{model::Timestamp, time::DAY};
use hongyan_support::calendar;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The longest period, in days.
const MAX_DAYS: u64 = 366;

/// A day in UTC, counted from 1970. It is displayed as `2027-01-31`, which sorts like the number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Day(u64);

impl Day {
    /// The day that contains this time.
    #[must_use]
    pub const fn of(time: Timestamp) -> Self {
        Self(time.seconds() / DAY.as_secs())
    }

    /// Reads a text such as `2027-01-31`. `None` if it has another form, or there is no such day since 1970.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (year, rest) = text.split_once('-')?;
        let (month, day) = rest.split_once('-')?;
        let start = calendar::start_of_hour(year.parse().ok()?, month.parse().ok()?, day.parse().ok()?, 0)?;
        let parsed = Self(u64::try_from(start).ok()? / DAY.as_secs());

        // The numbers alone would admit `2027-1-+5`.
        (parsed.to_string() == text).then_some(parsed)
    }

    pub(super) const fn minus(self, days: u64) -> Self {
        Self(self.0.saturating_sub(days))
    }
}

impl fmt::Display for Day {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let start = calendar::format(self.0.saturating_mul(DAY.as_secs()).cast_signed());
        f.write_str(start.split_once(' ').map_or("", |(date, _)| date))
    }
}

/// Why two days are not a period. The text follows the name of the last day.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadPeriod {
    /// The last day is before the first.
    #[error("is before the first day")]
    Reversed,
    /// It has too many days.
    #[error("makes a period of {0} days, the limit is {MAX_DAYS}")]
    TooLong(u64),
}

/// 1 to 366 consecutive days.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    pub(super) first: Day,
    pub(super) last: Day,
}

impl Period {
    /// These two days, and those between them.
    pub fn new(first: Day, last: Day) -> Result<Self, BadPeriod> {
        let days = last.0.checked_sub(first.0).ok_or(BadPeriod::Reversed)? + 1;
        if days > MAX_DAYS {
            return Err(BadPeriod::TooLong(days));
        }
        Ok(Self { first, last })
    }

    /// Reads a text such as `2027-01`. `None` if it has another form, or there is no such month since 1970.
    #[must_use]
    pub fn month(text: &str) -> Option<Self> {
        let day = |number: u8| Day::parse(&format!("{text}-{number:02}"));
        Some(Self { first: day(1)?, last: (28..=31).rev().find_map(day)? })
    }

    pub(super) fn contains(self, day: Day) -> bool {
        (self.first..=self.last).contains(&day)
    }

    pub(super) fn days(self) -> impl Iterator<Item = Day> {
        (self.first.0..=self.last.0).map(Day)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(text: &str) -> Day {
        Day::parse(text).unwrap()
    }

    #[test]
    fn a_day_ends_at_midnight_in_utc() {
        let midnight = Timestamp::from_seconds(1_798_761_600);
        assert_eq!(Day::of(midnight.previous()).to_string(), "2026-12-31");
        assert_eq!(Day::of(midnight), day("2027-01-01"));
    }

    #[test]
    fn only_real_days_in_one_form_are_read() {
        for text in ["2027-02-29", "2027-1-05", "2027-01-+5", "1969-12-31", "2027-01", "2027-01-05 ", ""] {
            assert_eq!(Day::parse(text), None, "{text}");
        }
    }

    #[test]
    fn a_month_has_all_its_days() {
        let length = |month| Period::month(month).map(|period| period.days().count());
        assert_eq!(["2027-02", "2028-02", "2027-04", "2027-12"].map(length), [28, 29, 30, 31].map(Some));
        assert_eq!(["2027-13", "2027", "2027-01-01"].map(length), [None; 3]);
    }

    #[test]
    fn a_period_has_1_to_366_days() {
        let from_new_year =
            |last| Period::new(day("2028-01-01"), day(last)).map(|period| period.days().count());
        assert_eq!(from_new_year("2027-12-31"), Err(BadPeriod::Reversed));
        assert_eq!(from_new_year("2028-01-01"), Ok(1));
        assert_eq!(from_new_year("2028-12-31"), Ok(366));
        assert_eq!(from_new_year("2029-01-01"), Err(BadPeriod::TooLong(367)));
    }
}
