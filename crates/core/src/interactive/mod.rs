//! Messages that people act on: cards and their answers, polls, and previews of links.
//!
//! Each is an ordinary text whose content has a further field. The name of that field begins with `hy:`, so it
//! cannot collide with the fields of applications. The text says the same in words, for clients that do not
//! know the field, for notifications and for the search.

pub mod answer;
pub mod card;
pub mod poll;
pub mod preview;

use crate::model::{Content, json};
use serde_json::{Value, value::RawValue};
use std::collections::BTreeMap;

/// The beginning of the names of these fields.
const PREFIX: &str = "hy:";

/// Whether messages of this class can have the fields.
#[must_use]
pub fn is_text(class: &str) -> bool {
    matches!(class, "RC:TxtMsg" | "RC:ReferenceMsg")
}

/// The members of a content that has a field of this module. They stay as they were written, because a `Value`
/// would round long numbers. Of a repeated name, the last value counts, as in browsers.
#[derive(Clone, Debug)]
pub struct Fields<'a>(BTreeMap<String, &'a RawValue>);

impl<'a> Fields<'a> {
    /// `None` unless the content is an object with a name that begins with `hy:`. Other contents are rarely
    /// parsed.
    #[must_use]
    pub fn of(content: &'a Content) -> Option<Self> {
        let json = content.json();
        if !may_have_prefix(json) {
            return None;
        }

        let members = json::members(json)?;
        members.keys().any(|name| name.starts_with(PREFIX)).then_some(Self(members))
    }

    /// Whether the content has this member, with any value.
    #[must_use]
    pub fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    /// The value of a member.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<Value> {
        self.0.get(name).map(|value| json::parse_content(value.get()))
    }

    /// The content without this member.
    #[must_use]
    pub fn without(mut self, name: &str) -> Content {
        self.0.remove(name);
        let json = serde_json::to_vec(&self.0).unwrap_or_default();
        Content::from_json(json.into(), usize::MAX).unwrap_or_else(|_| Content::empty())
    }
}

/// Whether JSON can contain [`PREFIX`]. The escapes of its characters are `\u0068`, `\u0079` and `\u003a`.
fn may_have_prefix(json: &[u8]) -> bool {
    memchr::memchr2_iter(b':', b'\\', json).any(|at| {
        let (before, rest) = json.split_at(at);
        matches!(
            (before, rest),
            ([.., b'h', b'y'], [b':', ..]) | (_, [b'\\', b'u', b'0', b'0', b'3' | b'6' | b'7', ..])
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn content(json: &str) -> Content {
        Content::from_text(json, usize::MAX).unwrap()
    }

    #[test]
    fn no_spelling_hides_a_field() {
        for name in ["hy:a", r"\u0068y:a", r"h\u0079:a", r"hy\u003Aa", r"hy:\u0061"] {
            let content = content(&format!(r#"{{"n":1e999,"{name}":1,"{name}":2}}"#));
            let fields = Fields::of(&content).unwrap();
            assert_eq!(fields.get("hy:a"), Some(2.into()), "{name}");
            assert_eq!(fields.without("hy:a").text(), r#"{"n":1e999}"#, "{name}");
        }
    }

    #[test]
    fn an_odd_name_hides_no_field() {
        let content = Content::trusted(r#"{"\ud800":0,"hy:a":1}"#.into());
        assert_eq!(Fields::of(&content).unwrap().get("hy:a"), Some(1.into()));
    }

    #[test]
    fn only_names_at_the_top_are_fields() {
        for json in [r#"{"content":"why: hy:a"}"#, r#"{"referMsg":{"hy:a":1}}"#, r#"["hy:a"]"#, "hy:a"] {
            assert!(Fields::of(&content(json)).is_none(), "{json}");
        }
    }
}
