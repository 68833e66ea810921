//! Message content.

use super::INTERRUPTED;
use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// Why a text is not accepted as content.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ContentError {
    /// It is neither a JSON object, an array nor a string.
    #[error("content must be a JSON object, an array or a string")]
    WrongType,
    /// It exceeds the limit.
    #[error("content is {len} bytes, the limit is {max}")]
    TooLarge {
        /// Its size in bytes.
        len: usize,
        /// The limit in bytes.
        max: usize,
    },
    /// It is nested deeper than [`MAX_DEPTH`].
    #[error("content is nested deeper than {MAX_DEPTH} levels")]
    TooDeep,
    /// It contains an escape such as `\\ud800`, which is not a character.
    #[error("content contains half of a surrogate pair, such as \\ud83d without \\ude00")]
    HalfPair,
}

/// The content of a message: JSON text of an object, an array or a string, byte for byte as the sender wrote
/// it.
///
/// The server API accepts any text as content. Text that is not a JSON object or array is stored as a JSON
/// string, so that every content can be copied into a JSON frame. A text that begins with [`INTERRUPTED`]
/// gets a space after its first brace, because only nodes may mark a streamed message as interrupted by its
/// writer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Content(Bytes);

impl Content {
    /// `{}`.
    #[must_use]
    pub const fn empty() -> Self {
        Self(Bytes::from_static(b"{}"))
    }

    /// Accepts JSON text. The caller has already checked that it is well-formed.
    ///
    /// # Errors
    /// If it is not an object, array or string, exceeds `max` bytes, is nested deeper than [`MAX_DEPTH`], or
    /// contains an escape that is not a character.
    pub fn from_json(json: Bytes, max: usize) -> Result<Self, ContentError> {
        if json.len() > max {
            return Err(ContentError::TooLarge { len: json.len(), max });
        }
        match json.first() {
            Some(b'{' | b'[' | b'"') if is_deep(&json) => Err(ContentError::TooDeep),
            Some(b'{' | b'[' | b'"') if has_half_pair(&json) => Err(ContentError::HalfPair),
            Some(b'{' | b'[' | b'"') => Ok(Self::external(json)),
            _ => Err(ContentError::WrongType),
        }
    }

    /// Accepts any text. JSON objects and arrays that [`Self::from_json`] accepts are kept, everything else
    /// becomes a JSON string.
    pub fn from_text(text: &str, max: usize) -> Result<Self, ContentError> {
        if text.len() > max {
            return Err(ContentError::TooLarge { len: text.len(), max });
        }
        let is_json = matches!(text.as_bytes(), [b'{', .., b'}'] | [b'[', .., b']'])
            && !is_deep(text.as_bytes())
            && serde_json::from_str::<&serde_json::value::RawValue>(text).is_ok()
            && !has_half_pair(text.as_bytes());
        if is_json {
            return Ok(Self::external(Bytes::copy_from_slice(text.as_bytes())));
        }
        let quoted = serde_json::Value::from(text).to_string();
        Ok(Self(quoted.into()))
    }

    /// Wraps JSON text from outside, which must not look like an interrupted stream.
    fn external(json: Bytes) -> Self {
        if json.starts_with(INTERRUPTED.as_bytes()) {
            Self([b"{ ", &json[1..]].concat().into())
        } else {
            Self(json)
        }
    }

    /// Wraps JSON text that one of the functions above has accepted before.
    #[must_use]
    pub const fn trusted(json: Bytes) -> Self {
        Self(json)
    }

    /// The JSON text.
    #[must_use]
    pub const fn json(&self) -> &Bytes {
        &self.0
    }

    /// The text that was passed to [`Self::from_text`].
    #[must_use]
    pub fn text(&self) -> String {
        match self.0.first() {
            Some(b'"') => serde_json::from_slice(&self.0).unwrap_or_default(),
            _ => String::from_utf8_lossy(&self.0).into_owned(),
        }
    }
}

/// Maximum nesting of objects and arrays. Most parsers have a limit above this. A client that cannot parse a
/// message would not receive any later ones.
pub const MAX_DEPTH: usize = 100;

/// Whether well-formed JSON is nested deeper than [`MAX_DEPTH`].
fn is_deep(json: &[u8]) -> bool {
    // Shortcut: the depth cannot exceed the number of opening brackets.
    let opens = memchr::memchr2_iter(b'{', b'[', json).count();
    if opens <= MAX_DEPTH {
        return false;
    }

    let mut depth = 0_usize;
    let mut quoted = false;
    let mut escaped = false;
    json.iter().any(|byte| {
        match byte {
            _ if escaped => escaped = false,
            b'\\' => escaped = quoted,
            b'"' => quoted = !quoted,
            b'{' | b'[' if !quoted => depth += 1,
            b'}' | b']' if !quoted => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth > MAX_DEPTH
    })
}

/// Whether well-formed JSON contains half of a surrogate pair. Many parsers, such as PHP's, refuse the whole
/// text then.
fn has_half_pair(json: &[u8]) -> bool {
    /// The length of an escape such as `\ud83d`.
    const ESCAPE: usize = 6;

    // The UTF-16 code unit of the escape at this offset. A high surrogate (D800 to DBFF) has to be followed
    // by a low one (DC00 to DFFF).
    let unit = |at: usize| {
        let digits = json.get(at..at + ESCAPE)?.strip_prefix(b"\\u")?;
        u16::from_str_radix(std::str::from_utf8(digits).ok()?, 16).ok()
    };

    let mut at = 0;
    while let Some(next) = json.get(at..).and_then(|rest| memchr::memchr(b'\\', rest)) {
        at += next;
        at += match (unit(at), unit(at + ESCAPE)) {
            (Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)) => 2 * ESCAPE,
            (Some(0xd800..=0xdfff), _) => return true,
            (Some(_), _) => ESCAPE,
            // A short escape, such as `\n`.
            (None, _) => 2,
        };
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escapes_have_to_be_characters() {
        for (text, valid) in [
            (r#"{"a":"\ud83d\uDE00 \u00e9 \n\\ud83d"}"#, true),
            (r#"["\ud83d"]"#, false),
            (r#"["\ude00"]"#, false),
            (r#"["\ud83d\ud83d\ude00"]"#, false),
            (r#"["\ud83dx\ude00"]"#, false),
            (r#"["\\\ud83d"]"#, false),
        ] {
            assert_eq!(serde_json::from_str::<serde_json::Value>(text).is_ok(), valid, "{text}");
            assert_eq!(Content::from_json(text.into(), 1_000).is_ok(), valid, "{text}");
            let of_text = Content::from_text(text, 1_000).unwrap();
            assert_eq!(of_text.text(), text);
            assert_eq!(of_text.json().first() != Some(&b'"'), valid, "{text}");
        }
    }

    #[test]
    fn text_is_preserved() {
        for text in
            ["{\"content\":\"hi\"}", "[1, 2]", "plain", "{not json}", "\"quoted\"", "", "{\"a\": \n 1}", "12"]
        {
            assert_eq!(Content::from_text(text, 1_000).unwrap().text(), text);
        }
    }

    #[test]
    fn contents_from_outside_keep_their_fields_but_are_not_marked_as_interrupted() {
        let text = r#"{"interrupted":true,"content":"hi"}"#;
        for content in [Content::from_text(text, 100), Content::from_json(text.into(), 100)] {
            assert_eq!(content.unwrap().text(), r#"{ "interrupted":true,"content":"hi"}"#);
        }
    }

    #[test]
    fn contents_are_bounded_and_typed() {
        assert!(matches!(Content::from_json("12".into(), 10), Err(ContentError::WrongType)));
        assert!(matches!(
            Content::from_json("{\"a\":1}".into(), 3),
            Err(ContentError::TooLarge { len: 7, max: 3 })
        ));
    }

    #[test]
    fn nesting_is_limited() {
        let nested = |n: usize| {
            let (open, close) = ("[".repeat(n - 1), "]".repeat(n - 1));
            format!(r#"{{"a":"[[[\\\"{{[","b":{open}{close}}}"#)
        };
        let quoted = format!("\"{}\"", "[".repeat(500));
        let wide = format!("[{}{{}}]", "[],".repeat(500));
        for fine in [nested(MAX_DEPTH), wide, quoted] {
            assert!(serde_json::from_str::<serde_json::Value>(&fine).is_ok(), "{fine}");
            assert!(Content::from_json(fine.clone().into(), 10_000).is_ok(), "{fine}");
        }
        let deep = nested(MAX_DEPTH + 1);
        assert_eq!(Content::from_json(deep.clone().into(), 10_000), Err(ContentError::TooDeep));
        let kept = Content::from_text(&deep, 10_000).unwrap();
        assert_eq!((kept.json()[0], kept.text()), (b'"', deep));
    }
}
