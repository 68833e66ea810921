//! Dates and times as text.

use time::{Date, Month, UtcDateTime};

/// The last second of the year 9999, in seconds since 1970.
const LAST: i64 = 253_402_300_799;

/// Formats seconds since 1970 as `YYYY-MM-DD HH:MM:SS`. Times after the year 9999 appear as its end.
#[must_use]
pub fn format(seconds: i64) -> String {
    let at = UtcDateTime::from_unix_timestamp(seconds.min(LAST)).unwrap_or(UtcDateTime::MIN);
    let (year, month, day) = at.to_calendar_date();
    let (hour, minute, second) = at.as_hms();
    format!("{year:04}-{:02}-{day:02} {hour:02}:{minute:02}:{second:02}", u8::from(month))
}

/// The start of an hour in seconds since 1970. `None` if there is no such hour.
#[must_use]
pub fn start_of_hour(year: i32, month: u8, day: u8, hour: u8) -> Option<i64> {
    let date = Date::from_calendar_date(year, Month::try_from(month).ok()?, day).ok()?;
    Some(date.with_hms(hour, 0, 0).ok()?.as_utc().unix_timestamp())
}
