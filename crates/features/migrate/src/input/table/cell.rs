//! Values as databases and spreadsheets write them.

use serde_json::value::RawValue;
use std::collections::BTreeMap;

/// The value of a column in a row.
#[derive(Clone, Debug, Default)]
pub struct Cell {
    /// Empty if there is no value.
    pub text: String,
    /// Whether the file marks it as text, so that no program has taken it for a number: a JSON string or
    /// document, `="007"` or `ObjectId(…)`.
    pub is_string: bool,
}

impl Cell {
    /// Databases write `NULL` or `\N` for a missing value. `="007"` keeps a spreadsheet from reading a
    /// number. MongoDB writes `ObjectId(…)`.
    pub fn of_csv(text: &str) -> Self {
        let text = text.trim();
        let within = |start, end| text.strip_prefix(start)?.strip_suffix(end);
        let wrapped = within("=\"", '"').or_else(|| within("ObjectId(", ')'));
        let text = if matches!(text, "NULL" | "\\N") { "" } else { wrapped.unwrap_or(text) };
        Self { text: text.into(), is_string: wrapped.is_some() }
    }

    /// The text that [`Self::of_csv`] reads as this cell.
    pub fn to_csv(&self) -> String {
        let may_be_formatted_number =
            self.text.contains(['.', ',']) && self.text.starts_with(|c: char| c.is_ascii_digit());
        let is_ambiguous = may_be_formatted_number
            || self.text.contains(r"\\")
            || Self::of_csv(&self.text).text != self.text;
        if self.is_string && is_ambiguous { format!("=\"{}\"", self.text) } else { self.text.clone() }
    }

    /// Like [`Self::of_json`], but also reads MongoDB's `{"$oid":…}`, `{"$date":…}` and `{"$numberLong":…}`.
    pub fn of_extended_json(mut value: &RawValue) -> Option<Self> {
        // A date can contain a number.
        for _ in 0..2 {
            if !value.get().starts_with('{') {
                break;
            }
            let Ok(object) = serde_json::from_str::<BTreeMap<&str, &RawValue>>(value.get()) else { break };
            value = ["$oid", "$date", "$numberLong", "$numberInt"]
                .into_iter()
                .find_map(|name| object.get(name))?;
        }
        Self::of_json(value)
    }

    /// `None` if the value is neither a string, a number nor `null`.
    pub fn of_json(value: &RawValue) -> Option<Self> {
        match value.get() {
            "null" => Some(Self::default()),
            text if text.starts_with('"') => {
                Some(Self { text: serde_json::from_str(text).ok()?, is_string: true })
            }
            text if text.starts_with(|c: char| c == '-' || c.is_ascii_digit()) => {
                Some(Self { text: text.into(), is_string: false })
            }
            _ => None,
        }
    }
}
