//! The preview of a link in a text. Its sender's client writes it, and can forge it, so it is kept only with
//! its link.
//!
//! `sdk/js/previews.js` finds the link by the same rule. Both pass `sdk/preview-vectors.json`.

use super::Fields;
use crate::model::Content;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::Value;

/// The field of a content.
pub const FIELD: &str = "hy:preview";
/// The members of the field that clients display. Sensitive words and masks apply to them.
pub const TEXTS: [&str; 2] = ["title", "text"];
/// The feature level from which nodes check previews.
pub const LEVEL: u32 = 7;

/// The longest link, in bytes.
pub const MAX_URL: usize = 2_048;
/// The longest title, in characters.
pub const MAX_TITLE: usize = 200;
/// The longest description, in characters.
pub const MAX_TEXT: usize = 300;
/// The largest picture, in bytes before base64.
pub const MAX_PICTURE: usize = 12 << 10;
/// The longest side of a picture, in pixels. A few bytes can declare a size that takes a gigabyte to decode.
pub const MAX_SIDE: u16 = 512;
/// The previews that a node fetches for a user in 24 hours.
pub const MAX_PER_DAY: u64 = 300;

/// What is wrong with a preview. The text continues a sentence that begins with [`FIELD`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Invalid {
    /// It is no object, or has other members.
    #[error("must be an object with url and title, and optionally text and picture")]
    Form,
    /// Its link.
    #[error("needs a url that begins with https:// and has at most {MAX_URL} bytes")]
    Url,
    /// Its title.
    #[error("needs a title of 1 to {MAX_TITLE} characters")]
    Title,
    /// Its description.
    #[error("can have a text of at most {MAX_TEXT} characters")]
    Text,
    /// Its picture.
    #[error(
        "can have a picture that is a JPEG of at most {MAX_PICTURE} bytes and {MAX_SIDE} pixels a side, in base64"
    )]
    Picture,
}

/// Checks the value of [`FIELD`].
pub fn check(preview: &Value) -> Result<(), Invalid> {
    let members = preview.as_object().ok_or(Invalid::Form)?;
    if !members.contains_key("url") || !members.contains_key("title") {
        return Err(Invalid::Form);
    }

    for (name, value) in members {
        let text = value.as_str().ok_or(Invalid::Form)?;
        let (is_valid, problem) = match name.as_str() {
            "url" => (is_link(text), Invalid::Url),
            "title" => ((1..=MAX_TITLE).contains(&text.chars().count()), Invalid::Title),
            "text" => (text.chars().count() <= MAX_TEXT, Invalid::Text),
            "picture" => (is_small_jpeg(text), Invalid::Picture),
            _ => (false, Invalid::Form),
        };
        if !is_valid {
            return Err(problem);
        }
    }
    Ok(())
}

/// Whether a content has a valid preview whose link is in its text. Clients also check that they show exactly
/// this as a link.
#[must_use]
pub fn belongs_to_text(fields: &Fields<'_>) -> bool {
    let (Some(preview), Some(Value::String(text))) = (fields.get(FIELD), fields.get("content")) else {
        return false;
    };
    check(&preview).is_ok() && preview["url"].as_str().is_some_and(|url| has_whole_link(&text, url))
}

/// The content without its preview, if that does not [belong to its text](belongs_to_text).
#[must_use]
pub fn without_stray(content: &Content) -> Option<Content> {
    let fields = Fields::of(content).filter(|fields| fields.has(FIELD) && !belongs_to_text(fields))?;
    Some(fields.without(FIELD))
}

/// Whether `url` is a link of the text, and not a part of a longer one: no link begins before it in its word, and
/// only punctuation, or a sentence in a script without spaces, follows.
fn has_whole_link(text: &str, url: &str) -> bool {
    let words = text.split(ends_word).filter(|word| word.len() >= url.len());
    words.filter_map(|word| word.split_once(url)).any(|(before, after)| {
        let is_inside = before.contains("://")
            || before.to_ascii_lowercase().contains("www.")
            || before.ends_with(|last: char| last.is_ascii_alphanumeric());
        let next = after.chars().find(|next| !".,;:!?')]}*~_".contains(*next));
        !is_inside && next.is_none_or(is_unspaced)
    })
}

/// Spaces, quotation marks, wide punctuation and the common emoji.
fn ends_word(character: char) -> bool {
    matches!(
        character,
        '\0'..=' ' | '<' | '>' | '"' | '`' | '\u{a0}' | '\u{2018}'..='\u{201f}' | '\u{2026}'
            | '\u{3000}'..='\u{303f}' | '\u{ff00}'..='\u{ffef}' | '\u{1f300}'..='\u{1f64f}'
    )
}

/// Kana, Han and Hangul.
fn is_unspaced(character: char) -> bool {
    matches!(character, '\u{3041}'..='\u{30ff}' | '\u{4e00}'..='\u{9fff}' | '\u{ac00}'..='\u{d7a3}')
}

/// Whether a link can have a preview.
#[must_use]
pub fn is_link(text: &str) -> bool {
    let has_scheme = text.split_once("://").is_some_and(|(scheme, _)| scheme.eq_ignore_ascii_case("https"));
    has_scheme && text.len() <= MAX_URL && !text.contains(char::is_whitespace)
}

fn is_small_jpeg(base64: &str) -> bool {
    let bytes = STANDARD.decode(base64).ok().filter(|bytes| bytes.len() <= MAX_PICTURE);
    let sides = bytes.as_deref().and_then(jpeg_sides);
    sides.is_some_and(|sides| sides.iter().all(|side| (1..=MAX_SIDE).contains(side)))
}

/// The height and the width that a JPEG declares. Only tables, comments and data of applications may precede
/// them, so that a lenient decoder finds no others.
fn jpeg_sides(jpeg: &[u8]) -> Option<[u16; 2]> {
    let mut rest = jpeg.strip_prefix(b"\xff\xd8")?;
    loop {
        match *rest {
            [0xff, 0xc0..=0xc2, _, _, _, height_high, height_low, width_high, width_low, ..] => {
                return Some([[height_high, height_low], [width_high, width_low]].map(u16::from_be_bytes));
            }
            [0xff, 0xc4 | 0xdb | 0xdd | 0xe0..=0xef | 0xfe, high, low, ..] => {
                rest = rest.get(2 + usize::from(u16::from_be_bytes([high, low]))..)?;
            }
            _ => return None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn with(name: &str, value: impl Into<Value>) -> Value {
        let mut preview = json!({ "url": "https://a.example/b", "title": "A" });
        preview[name] = value.into();
        preview
    }

    /// The beginning of a JPEG: a comment that looks like a small size, and the real size.
    fn header(height: u16, width: u16) -> Vec<u8> {
        let start = b"\xff\xd8\xff\xfe\0\x0b\xff\xc0\0\x11\x08\0\x01\0\x01\xff\xc2\0\x11\x08";
        [start.as_slice(), height.to_be_bytes().as_slice(), width.to_be_bytes().as_slice()].concat()
    }

    fn jpeg(length: usize) -> String {
        let mut bytes = header(MAX_SIDE, MAX_SIDE);
        bytes.resize(length, 0);
        STANDARD.encode(bytes)
    }

    #[test]
    fn a_picture_declares_a_small_size() {
        for (height, width) in [(MAX_SIDE + 1, 1), (1, MAX_SIDE + 1), (0, 1)] {
            assert!(!is_small_jpeg(&STANDARD.encode(header(height, width))), "{height} by {width}");
        }

        let whole = header(3, 4);
        assert_eq!(jpeg_sides(&whole), Some([3, 4]));
        for length in 0..whole.len() {
            assert_eq!(jpeg_sides(&whole[..length]), None, "{length} bytes");
        }
    }

    #[test]
    fn each_member_has_its_form_and_its_limit() {
        let cases = [
            (with("title", "雁".repeat(MAX_TITLE)), Ok(())),
            (with("title", "雁".repeat(MAX_TITLE + 1)), Err(Invalid::Title)),
            (with("title", ""), Err(Invalid::Title)),
            (with("text", "a".repeat(MAX_TEXT + 1)), Err(Invalid::Text)),
            (with("picture", jpeg(MAX_PICTURE)), Ok(())),
            (with("picture", jpeg(MAX_PICTURE + 1)), Err(Invalid::Picture)),
            (with("picture", "https://a.example/c.jpg"), Err(Invalid::Picture)),
            (with("url", "javascript:a//https://"), Err(Invalid::Url)),
            (with("host", "b.example"), Err(Invalid::Form)),
            (with("text", 1), Err(Invalid::Form)),
            (json!({ "title": "A" }), Err(Invalid::Form)),
        ];
        for (preview, expected) in cases {
            assert_eq!(check(&preview), expected, "{preview}");
        }
    }

    #[test]
    fn a_preview_needs_its_whole_link_in_the_text() {
        let vectors: Value =
            serde_json::from_str(include_str!("../../../../sdk/preview-vectors.json")).unwrap();
        for (name, is_stray) in [("whole", false), ("stray", true)] {
            for text in vectors[name].as_array().unwrap() {
                let content = json!({ "content": text, FIELD: with("url", vectors["url"].clone()) });
                let content = Content::trusted(content.to_string().into());
                assert_eq!(without_stray(&content).is_some(), is_stray, "{text}");
            }
        }
    }
}
