//! Short forms of large contents, for conversation lists.

use super::{Content, json};
use serde_json::Value;

/// Contents up to this size are not shortened, in bytes. No preview is larger than twice this.
const SMALL: usize = 1_024;
/// Characters that remain of a string.
const CHARACTERS: usize = 100;

impl Content {
    /// A short form with the same structure: long strings are cut. If that is not enough, nested values and the last fields are omitted.
    /// `None` if the content is small.
    #[must_use]
    pub fn preview(&self) -> Option<Self> {
        if self.json().len() <= SMALL {
            return None;
        }
        let Ok(mut value) = json::parse(self.json()) else { return Some(Self::empty()) };
        cut(&mut value);
        if value.to_string().len() > 2 * SMALL {
            let mut size = 0;
            let mut fits = |key: &str, value: &Value| {
                let more = Value::from(key).to_string().len() + value.to_string().len() + 2;
                let fits = !value.is_object() && !value.is_array() && size + more < 2 * SMALL;
                size += if fits { more } else { 0 };
                fits
            };
            match &mut value {
                Value::Object(fields) => fields.retain(|key, value| fits(key, value)),
                Value::Array(values) => values.retain(|value| fits("", value)),
                _ => {}
            }
        }
        Some(Self::trusted(value.to_string().into()))
    }
}

fn cut(value: &mut Value) {
    match value {
        Value::String(text) => {
            text.truncate(text.char_indices().nth(CHARACTERS).map_or(text.len(), |(at, _)| at));
        }
        Value::Array(values) => values.iter_mut().for_each(cut),
        Value::Object(fields) => fields.values_mut().for_each(cut),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn preview(value: &Value) -> Option<Value> {
        let preview = Content::from_text(&value.to_string(), usize::MAX).unwrap().preview()?;
        assert!(preview.json().len() <= 2 * SMALL);
        Some(serde_json::from_slice(preview.json()).unwrap())
    }

    #[test]
    fn previews_are_small_and_keep_the_beginning_of_texts() {
        assert_eq!(preview(&json!({"content": "好".repeat(300)})), None);
        let long = json!({"content": "😀".repeat(5_000), "user": {"name": "Ann"}});
        assert_eq!(preview(&long), Some(json!({"content": "😀".repeat(100), "user": {"name": "Ann"}})));
        assert_eq!(preview(&json!({"a": vec![7; 9_000], "title": "x"})), Some(json!({"title": "x"})));
        let wide: serde_json::Map<_, _> = (0..5_000).map(|n| (format!("\"{n}"), json!(n))).collect();
        assert!(preview(&wide.into()).is_some_and(|short| short["\"0"] == 0));
    }
}
