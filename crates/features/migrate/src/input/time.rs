//! Reads times as databases and spreadsheets write them. The year has to come first, because 01/02/2024 has
//! two meanings.

use hongyan_core::model::Timestamp;
use hongyan_support::calendar;

/// The forms, for error messages.
const FORMS: &str = "such as 2024-01-31 08:00:00, or seconds or milliseconds since 1970";

/// Parses a time, to the millisecond. `zone` applies if the text names none, and is in minutes east of UTC.
///
/// # Errors
/// The end of a sentence that begins with the name of the value.
pub fn parse(text: &str, zone: i32) -> Result<Timestamp, String> {
    let text = text.trim();
    let (whole, fraction) = text.split_once('.').filter(|(_, rest)| is_digits(rest)).unwrap_or((text, ""));
    let millis = match (whole.len(), whole.parse::<u64>()) {
        // The number of digits tells seconds from milliseconds.
        (9..=10, Ok(seconds)) => millis_of(fraction).map(|millis| seconds * 1_000 + millis),
        // This is a date and a time without separators. As milliseconds, it would be in 1976.
        (12, Ok(_)) if whole.starts_with("19") || whole.starts_with("20") => None,
        (12..=13, Ok(millis)) => Some(millis),
        (_, Ok(_)) => None,
        (_, Err(_)) => date_and_time(text, zone),
    };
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

/// The milliseconds in the digits after a decimal point.
fn millis_of(fraction: &str) -> Option<u64> {
    format!("{fraction:0<3.3}").parse().ok()
}

/// Parses a date with an optional time and zone, as milliseconds since 1970.
fn date_and_time(text: &str, zone: i32) -> Option<u64> {
    let (date, time) = text.split_once([' ', 'T']).unwrap_or((text, "0:00"));

    let mut parts = date.trim_end_matches('日').split(['-', '/', '.', '年', '月']);
    let year = parts.next().filter(|year| year.len() == 4)?.parse().ok()?;
    let month = parts.next()?.parse().ok()?;
    let day = parts.next()?.parse().ok()?;
    if parts.next().is_some() {
        return None;
    }

    let (clock, offset) = time.split_at(time.find(['Z', 'U', '+', '-']).unwrap_or(time.len()));
    let Clock { hour, minute, second, millis } = Clock::parse(clock.trim())?;
    let zone = if offset.is_empty() { zone } else { parse_zone(offset)? };

    let minutes = i64::from(minute) - i64::from(zone);
    let seconds = calendar::start_of_hour(year, month, day, hour)? + minutes * 60 + i64::from(second);
    Some(u64::try_from(seconds).ok()? * 1_000 + millis)
}

/// A time of day.
struct Clock {
    hour: u8,
    minute: u8,
    second: u8,
    millis: u64,
}

impl Clock {
    /// Parses `8:00`, `08:00:00` or `08:00:00.5`. The calendar checks the hour.
    fn parse(text: &str) -> Option<Self> {
        let (whole, fraction) = text.split_once(['.', ',']).unwrap_or((text, ""));
        let fields: Vec<u8> = whole.split(':').map(|field| field.parse().ok()).collect::<Option<_>>()?;
        let (hour, minute, second) = match fields[..] {
            [hour, minute] if fraction.is_empty() => (hour, minute, 0),
            [hour, minute, second] => (hour, minute, second),
            _ => return None,
        };

        if minute > 59 || second > 59 || !is_digits(fraction) {
            return None;
        }
        Some(Self { hour, minute, second, millis: millis_of(fraction)? })
    }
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
