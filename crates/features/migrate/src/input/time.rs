//! Reads times as databases and spreadsheets write them. The year has to come first, because 01/02/2024 has
//! two meanings.

use hongyan_core::model::Timestamp;
use jiff::{
    civil::{Date, Time},
    tz::Offset,
};

/// The forms, for error messages.
const FORMS: &str = "such as 2024-01-31 08:00:00, or seconds or milliseconds since 1970";

/// Parses a time, to the millisecond. `zone` applies if the text names none, and is in minutes east of UTC.
/// The error is the end of a sentence that begins with the name of the value.
pub fn parse(text: &str, zone: i32) -> Result<Timestamp, String> {
    let text = text.trim();
    let (whole, _) = text.split_once('.').filter(|(_, rest)| is_digits(rest)).unwrap_or((text, ""));
    let instant = match (whole.len(), whole.parse::<i64>()) {
        // The number of digits tells seconds from milliseconds.
        (9..=10, Ok(_)) => jiff::Timestamp::strptime("%s%.f", text).ok(),
        // This is a date and a time without separators. As milliseconds, it would be in 1976.
        (12, Ok(_)) if whole.starts_with("19") || whole.starts_with("20") => None,
        (12..=13, Ok(millis)) => jiff::Timestamp::from_millisecond(millis).ok(),
        (_, Ok(_)) => None,
        (_, Err(_)) => date_and_time(text, zone),
    };
    let millis = instant.and_then(|instant| u64::try_from(instant.as_millisecond()).ok());
    let time = millis.map(Timestamp::from_millis).filter(|time| *time <= Timestamp::MAX);
    time.ok_or_else(|| {
        format!("is {:?}, but must be a time {FORMS}", text.chars().take(40).collect::<String>())
    })
}

/// Whether the text is a time whose meaning depends on a zone that it does not name.
pub(super) fn lacks_zone(text: &str) -> bool {
    parse(text, 0) != parse(text, 60)
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Parses a date with an optional time and zone.
fn date_and_time(text: &str, zone: i32) -> Option<jiff::Timestamp> {
    let (date, time) = text.split_once([' ', 'T']).unwrap_or((text, "0:00"));
    let date = date.trim_end_matches('日').replace(['/', '.', '年', '月'], "-");
    let date = Date::strptime("%F", date).ok()?;

    let (clock, offset) = time.split_at(time.find(['Z', 'U', '+', '-']).unwrap_or(time.len()));
    let clock = clock.trim().replace(',', ".");
    let clock = Time::strptime("%T%.f", &clock).or_else(|_| Time::strptime("%R", &clock)).ok()?;

    let zone = if offset.is_empty() { zone } else { parse_zone(offset)? };
    Offset::from_seconds(zone * 60).ok()?.to_timestamp(date.to_datetime(clock)).ok()
}

/// Parses `Z`, `UTC`, `+8`, `+0800` or `-03:30`, as minutes east of UTC.
#[must_use]
pub fn parse_zone(text: &str) -> Option<i32> {
    if matches!(text, "Z" | "UTC") {
        return Some(0);
    }

    let (sign, rest) = match text.strip_prefix('-') {
        Some(rest) => (-1, rest),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    };
    let (hours, minutes) = match rest.split_once(':') {
        Some(parts) => parts,
        None if rest.len() == 4 => rest.split_at_checked(2)?,
        None => (rest, "0"),
    };

    let hours: u8 = hours.parse().ok()?;
    let minutes: u8 = minutes.parse().ok()?;
    (hours <= 14 && minutes < 60).then(|| sign * (i32::from(hours) * 60 + i32::from(minutes)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_usual_forms_name_the_same_time() {
        for text in [
            "2022-01-21 15:40:00",
            "2022/1/21 15:40",
            "2022年1月21日 15:40",
            "2022-01-21T07:40:00Z",
            "2022-01-21 07:40:00.000000+00",
            "2022-01-21 07:40:00 UTC",
            "2022-01-21T04:10:00-03:30",
            "2022-01-21 16:40:00 +0900",
            "1642750800",
            "1642750800.000",
            "1642750800000",
        ] {
            assert_eq!(parse(text, 480).map(Timestamp::millis), Ok(1_642_750_800_000), "{text}");
        }
        assert_eq!(parse("2022-01-21 15:40:28.92", 480).unwrap().millis(), 1_642_750_828_920);
        assert_eq!(parse("2022-01-21", 0).unwrap().millis(), 1_642_723_200_000);
    }

    #[test]
    fn ambiguous_and_damaged_times_are_refused() {
        for text in [
            "01/02/2024",
            "01/02/24",
            "1.64275E+12",
            "44582.65",
            "20220121",
            "202401310800",
            "2022-02-30",
            "2022-01-21 3:40 PM",
            "1960-01-01",
            "",
        ] {
            assert!(parse(text, 480).is_err(), "{text}");
        }
    }
}
