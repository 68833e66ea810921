//! Doubts about a table: signs that a value does not mean what it says, because a spreadsheet, an export or a
//! wrong encoding has changed it.

use encoding_rs::WINDOWS_1252;
use std::fmt;

/// A spreadsheet keeps this many digits of a number.
const SPREADSHEET_DIGITS: usize = 15;
/// JavaScript writes at most this many digits of a number, and pads them with zeros.
const JAVASCRIPT_DIGITS: usize = 17;

/// Why rows are in doubt. The `Display` of [`Doubt`] explains each cause. The gravest causes are last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    Status,
    Rounded,
    Formatted,
    Contradiction,
    Absent,
    EarlyTime,
    NoZone,
    DamagedText,
    LineBreak,
    Escape,
    Trimmed,
    Deleted,
    Merged,
    SharedToken,
    NoSuchColumn,
    Rejected,
}

impl Cause {
    /// The doubts that an operator can allow, by their names.
    pub const ALLOWABLE: [(&str, Self); 10] = [
        ("inactive-rows", Self::Status),
        ("rounded-ids", Self::Rounded),
        ("formatted-ids", Self::Formatted),
        ("different-values", Self::Contradiction),
        ("unknown-users", Self::Absent),
        ("early-times", Self::EarlyTime),
        ("damaged-text", Self::DamagedText),
        ("line-breaks", Self::LineBreak),
        ("backslashes", Self::Escape),
        ("trimmed-ids", Self::Trimmed),
    ];

    /// Its name for `--allow`.
    pub(crate) fn name(self) -> Option<&'static str> {
        Self::ALLOWABLE.iter().find(|(_, cause)| *cause == self).map(|(name, _)| *name)
    }
}

/// A cause, and the column that it concerns.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Doubt(pub Cause, pub String);

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match self.0 {
            Cause::Status => "may mark rows as pending or inactive. --where COLUMN=VALUE selects rows",
            Cause::Rounded => "has ids that look rounded, as by a spreadsheet. Export it as text",
            Cause::Formatted => {
                "has ids that look like formatted numbers or missing values, and stay as they are"
            }
            Cause::Contradiction => "has different values for the same id",
            Cause::Absent => {
                "names users who are unknown or removed. Import the users first, with the same ids"
            }
            Cause::EarlyTime => "has times before the year 2000",
            Cause::NoZone => {
                "has times without a zone. Name their zone, as in --timezone +8 or --timezone UTC"
            }
            Cause::DamagedText => {
                "has text that looks damaged by a wrong encoding. Export it as UTF-8 (MySQL: utf8mb4), \
                 or see --encoding"
            }
            Cause::LineBreak => "has values with line breaks. Check that no stray quote has joined rows",
            Cause::Escape => {
                "has backslashes that look like the escapes of a database, and stay as they are. \
                 JSON lines avoid this"
            }
            Cause::Trimmed => {
                "has ids with spaces or quotes around them, which are removed. JSON lines keep them"
            }
            Cause::Deleted => {
                "marks rows as deleted. --deleted skip leaves them out, and --deleted import imports them"
            }
            Cause::Merged => {
                "has different values for one id that looks rounded or damaged, so strangers would share it. \
                 Export the ids as text. If they are right, add --trust-ids"
            }
            Cause::SharedToken => "has several users for one token",
            Cause::NoSuchColumn => "is in no line, although --column or --where names it",
            Cause::Rejected => {
                "belongs to a file of rejected rows, which is not a complete table. \
                 Import it without --complete"
            }
        };
        write!(f, "the column {:?} {text}", self.1)
    }
}

/// What the digits of a long number tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Digits {
    /// It ends with zeros, as spreadsheets and JavaScript write it.
    Rounded,
    /// It is a floating-point number, as JavaScript, Python or R write it. Many intact ids are, too.
    Float,
    Intact,
}

/// Judges whether an id has lost digits. `None` unless it is a number with more digits than a spreadsheet
/// keeps.
pub fn digits(id: &str) -> Option<Digits> {
    const FIRST_INEXACT: f64 = (1_u64 << f64::MANTISSA_DIGITS) as f64;
    let is_long = id.len() > SPREADSHEET_DIGITS && id.bytes().all(|byte| byte.is_ascii_digit());
    if !is_long {
        return None;
    }

    let number: f64 = id.parse().ok()?;
    let is_shortest_form = number.to_string() == id;
    let is_from_spreadsheet = id.trim_end_matches('0').len() <= SPREADSHEET_DIGITS;
    let is_from_javascript = id.len() > JAVASCRIPT_DIGITS && is_shortest_form;
    if is_from_spreadsheet || is_from_javascript {
        return Some(Digits::Rounded);
    }

    let is_float = number >= FIRST_INEXACT && (is_shortest_form || format!("{number:.0}") == id);
    Some(if is_float { Digits::Float } else { Digits::Intact })
}

/// Whether an id is what a program writes instead of a value that it lacks or cannot represent.
fn is_placeholder(id: &str) -> bool {
    id.starts_with('#') && id.ends_with(['#', '!'])
        || ["#N/A", "2147483647", "null", "undefined", "None", "NaN", "nan", "[object Object]"].contains(&id)
}

/// Whether an id looks like `7.0000`, `1 001`, `'007` or `#N/A`.
pub fn looks_formatted(id: &str) -> bool {
    let is_number =
        id.contains(['.', ' ', '\u{a0}']) && !id.contains(|c: char| c.is_alphabetic() || "-_:".contains(c));
    is_number || id.starts_with('\'') || is_placeholder(id)
}

/// Whether several ids can have become this one, whatever the other ids of its table are.
pub fn may_be_merged(id: &str) -> bool {
    digits(id) == Some(Digits::Rounded)
        || is_placeholder(id)
        || id.contains(['?', char::REPLACEMENT_CHARACTER])
}

/// Whether a text has the traces of a wrong encoding.
pub fn looks_damaged(text: &str) -> bool {
    if text.is_ascii() {
        return text == "?" || text.starts_with("??") || text.contains("\"??");
    }
    let (latin, _, is_unmappable) = WINDOWS_1252.encode(text);
    let is_utf8_as_latin = !is_unmappable && str::from_utf8(&latin).is_ok();
    // GBK that was read as UTF-8 gives characters of two bytes, from several unrelated alphabets.
    let alphabet = |c: char| u32::from(c) >> 8;
    let is_gbk_as_utf8 = text.bytes().all(|byte| (0xa1..0xe0).contains(&byte))
        && text.chars().map(alphabet).min() != text.chars().map(alphabet).max();
    // The last text is what two replacement characters become when they are read as GBK.
    is_utf8_as_latin
        || is_gbk_as_utf8
        || text.contains(char::REPLACEMENT_CHARACTER)
        || text.contains("锟斤拷")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damage_is_told_from_ordinary_values() {
        for text in ["???", "çŽ‹å°\u{8f}æ˜Ž", "MÃ¼ller", "\u{5a3}\u{3b0}", "a\u{fffd}", r#"{"name":"??"}"#]
        {
            assert!(looks_damaged(text), "{text}");
        }
        for text in ["Who??", "Müller", "王小明", "Анна", "Αλέξης", "É", "😀"] {
            assert!(!looks_damaged(text), "{text}");
        }
        for id in ["1234567890123456768", "12345678901234568"] {
            assert_eq!(digits(id), Some(Digits::Float), "{id}");
        }
        for id in ["1234567890123450000", "1234567890123456800", "#NUM!", "#N/A", "1234567890123450", "??"] {
            assert!(may_be_merged(id), "{id}");
        }
        for id in ["1234567890123456789", "1234567890123456", "13800000000", "a234567890123450000"] {
            assert!(!may_be_merged(id), "{id}");
        }
    }
}
