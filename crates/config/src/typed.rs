//! Values as people type them: numbers in quotes, a single value instead of a list, capitals, a slash at the
//! end of a URL.
//!
//! Invariant: paths stay as they are, so that no version looks for the data in another place.

use super::keys::Kind;
use crate::{BaseUrl, contact, origins};
use toml::Value;

/// The value in the form that `kind` allows, if its meaning is clear. Otherwise, the value itself.
pub(super) fn normalised(kind: &Kind, value: Value) -> Value {
    let candidate = match (kind, &value) {
        (Kind::Path { .. }, _) => return value,

        // These kinds get their canonical form even if they are valid.
        (Kind::Origins | Kind::Url | Kind::Contact | Kind::LogFilter, Value::String(text)) => {
            canonical(kind, kind.parse(unquoted(text)))
        }
        (Kind::Origins, Value::Array(_)) => canonical(kind, value.clone()),

        // The others change only if they are invalid.
        _ if kind.allows(&value) => return value,
        (Kind::Bool | Kind::BoolOrAuto | Kind::Choice(_) | Kind::AddressOrOff, Value::String(text)) => {
            kind.parse(&unquoted(text).to_ascii_lowercase())
        }
        (_, Value::String(text)) => canonical(kind, kind.parse(unquoted(text))),
        (_, Value::Array(_)) => canonical(kind, value.clone()),
        (Kind::Name { .. } | Kind::Text, Value::Integer(number)) => Value::String(number.to_string()),
        (Kind::AddressOrOff, Value::Boolean(false)) => Value::String("off".into()),
        _ => return value,
    };
    if kind.allows(&candidate) { candidate } else { value }
}

/// Removes spaces, and the quotes that `docker run --env-file` passes on.
pub(super) fn unquoted(text: &str) -> &str {
    let text = text.trim();
    ['"', '\''].into_iter().find_map(|quote| text.strip_prefix(quote)?.strip_suffix(quote)).unwrap_or(text)
}

/// Writes URLs as browsers send them, and removes empty elements of lists.
fn canonical(kind: &Kind, value: Value) -> Value {
    match (kind, value) {
        (_, Value::Array(list)) => {
            let trimmed = |item: Value| match item {
                Value::String(text) => Value::String(text.trim().trim_matches(['"', '\'']).into()),
                other => other,
            };
            let items = list.into_iter().map(trimmed).filter(|item| item.as_str() != Some(""));
            Value::Array(items.map(|item| canonical(kind, item)).collect())
        }
        (Kind::Origins, Value::String(text)) => Value::String(origins::canonical(&text).unwrap_or(text)),
        (Kind::Domains, Value::String(text)) => {
            Value::String(url::Host::parse(text.trim_end_matches('.')).map_or(text, |host| host.to_string()))
        }
        (Kind::Contact, Value::String(text)) if text.contains('@') => Value::String(contact::mailto(&text)),
        (Kind::Url | Kind::Contact, Value::String(text)) => {
            Value::String(BaseUrl::parse(&text).map_or(text, |url| url.to_string()))
        }
        // The filter would take this word for the name of a module, and log nothing.
        (Kind::LogFilter, Value::String(text)) if text.eq_ignore_ascii_case("warning") => {
            Value::String("warn".into())
        }
        (_, value) => value,
    }
}

/// Why a value that looks right is refused. The result is appended to an error, so it begins with a full
/// stop. Empty if there is no such reason.
pub(super) fn hint(kind: &Kind, value: &Value) -> String {
    let items = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
    let texts = || items.iter().filter_map(Value::as_str);
    if let Some(name) = texts().flat_map(str::chars).find_map(lookalike) {
        return format!(". The value contains {name}");
    }

    let has_unit = |text: &str| {
        text.starts_with(|c: char| c.is_ascii_digit()) && text.replace('_', "").parse::<f64>().is_err()
    };
    if matches!(kind, Kind::Integer(..) | Kind::Duration(..)) && texts().any(has_unit) {
        return ". Write only the number, without a unit or separators".into();
    }

    let is_fraction = |text: &str| text.contains('.') && text.parse::<f64>().is_ok();
    if matches!(kind, Kind::Integer(..)) && (value.is_float() || texts().any(is_fraction)) {
        return ". Write a whole number".into();
    }
    String::new()
}

/// Names a character that is invisible, or that looks like one of ASCII. Web pages, word processors and input
/// methods produce them.
pub(super) fn lookalike(character: char) -> Option<String> {
    let name = match character {
        '\u{a0}' | '\u{202f}' => "a no-break space",
        '\u{2000}'..='\u{200a}' | '\u{3000}' => "a special space",
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}' | '\u{feff}' => {
            "an invisible character"
        }
        '\u{2010}'..='\u{2015}' | '\u{2212}' => "a typographic dash",
        '\u{2018}'..='\u{201f}' => "a typographic quote",
        '\u{3001}' | '\u{3002}' | '\u{3010}' | '\u{3011}' | '\u{ff01}'..='\u{ff5e}' => {
            "a full-width character"
        }
        _ => return None,
    };
    Some(format!("{name} (U+{:04X})", u32::from(character)))
}
