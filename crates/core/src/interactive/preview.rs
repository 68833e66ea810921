//! The preview of a link in a text. Its sender's client writes it, and can forge it, so it is kept only with
//! its link.

use super::Fields;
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
    #[error("can have a picture that is a JPEG of at most {MAX_PICTURE} bytes, in base64")]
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
    check(&preview).is_ok() && preview["url"].as_str().is_some_and(|url| text.contains(url))
}

/// Whether a link can have a preview.
#[must_use]
pub fn is_link(text: &str) -> bool {
    let has_scheme = text.split_once("://").is_some_and(|(scheme, _)| scheme.eq_ignore_ascii_case("https"));
    has_scheme && text.len() <= MAX_URL && !text.contains(char::is_whitespace)
}

fn is_small_jpeg(base64: &str) -> bool {
    STANDARD
        .decode(base64)
        .is_ok_and(|bytes| bytes.len() <= MAX_PICTURE && bytes.starts_with(b"\xff\xd8\xff"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Content;
    use serde_json::json;

    fn with(name: &str, value: impl Into<Value>) -> Value {
        let mut preview = json!({ "url": "https://a.example/b", "title": "A" });
        preview[name] = value.into();
        preview
    }

    fn jpeg(bytes: usize) -> String {
        STANDARD.encode([&b"\xff\xd8\xff"[..], &vec![0; bytes - 3]].concat())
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
    fn a_preview_needs_its_link_in_the_text() {
        for (text, belongs) in [("See https://a.example/b.", true), ("See https://a.example/c", false)] {
            let content = json!({ "content": text, FIELD: with("text", "B") });
            let content = Content::trusted(content.to_string().into());
            assert_eq!(belongs_to_text(&Fields::of(&content).unwrap()), belongs, "{text}");
        }
    }
}
