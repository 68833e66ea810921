//! Which parts of a message the filter of sensitive words checks: the texts that clients display. It skips
//! pictures and links, because their encoded data can contain any word by chance. Of a class of messages that
//! an application has defined, it checks only the text of a mention.
//!
//! The content of a message is JSON in RongCloud's format, where `referMsg` is a quoted message and `objName`
//! the class of that message.
//!
//! `json_strings::rewrite` visits each string and number as a [`Found`]. Its `member` is the top-level member
//! that contains it, `inner` is the member one level below, and `name` is the last name before it. A *notice*
//! is a message that reports an event, with the details in `data`.

use super::{Cause, Verdict};
use hongyan_core::{
    interactive::preview,
    model::{ClassTexts, Content},
};
use hongyan_support::json_strings::{self, Found};
use serde::de::IgnoredAny;
use std::{cell::LazyCell, convert::Infallible};

/// What a checked value is to its reader.
#[derive(Clone, Copy)]
pub(super) enum Part {
    /// Clients display it.
    Text,
    /// The name of a file. Masks leave its extension.
    FileName,
    /// A quote, the preview of a link, or the sender's name. The sender has not just written it, so masks hide
    /// silently, and never refuse.
    Copy,
    /// A click opens it. Only masks apply, because an address contains any word by chance.
    Target,
    /// A target in a quote.
    CopiedTarget,
}

impl Part {
    /// The part that a checked value is. `class` and `member` are those of the quoted message in a quote.
    fn of(class: &str, member: &str, value: Found<'_>) -> Self {
        let is_copy = value.member == "referMsg" || is_sender_name(value) || is_of_preview(value);
        match (class, member) {
            ("RC:ImgTextMsg", "url") if is_copy => Self::CopiedTarget,
            ("RC:ImgTextMsg", "url") => Self::Target,
            _ if is_copy => Self::Copy,
            ("RC:FileMsg" | "RC:SightMsg", "name") => Self::FileName,
            _ => Self::Text,
        }
    }

    pub const fn is_target(self) -> bool {
        matches!(self, Self::Target | Self::CopiedTarget)
    }
}

/// The notice whose `data` is only a text. In the others, it can be JSON of the application.
const PLAIN_NOTICE: &str = "RC:InfoNtf";

/// Whether a content that is a JSON string wraps the real content, as in `"{\"content\":\"hi\"}"`. Clients
/// then parse the string. For a text message, they do so only if the object has a member `content`.
fn is_wrapped(class: &str, text: &str) -> bool {
    // Nothing is rewritten: the error only ends the scan.
    let stop_at_text = |value: Found<'_>| if value.member == "content" { Err(()) } else { Ok(None) };
    let has_text = || json_strings::rewrite(text, stop_at_text).is_err();
    is_json_object(text) && (class != "RC:TxtMsg" || has_text())
}

/// Whether a value within the `data` of a notice is displayed, whatever its form. Other numbers there are
/// times and types.
fn is_displayed_data(value: Found<'_>) -> bool {
    ClassTexts::GROUP_DATA.contains(&value.name)
}

/// The class of the message that a content quotes. Empty if it names none.
fn quoted_class(content: &str) -> String {
    let mut class = String::new();
    let Ok(_) = json_strings::rewrite(content, |value| {
        if value.member == "objName" && !value.is_name {
            value.text.clone_into(&mut class);
        }
        Ok::<_, Infallible>(None)
    });
    class
}

/// Whether a client may display a string of a quote without regard to its class. In a picture, `content` has
/// the thumbnail.
fn is_text_of_any_quote(value: Found<'_>) -> bool {
    const MIN_THUMBNAIL_BYTES: usize = 200;
    let is_base64 = |byte: u8| byte.is_ascii_alphanumeric() || b"+/=\r\n".contains(&byte);
    value.member == "referMsg"
        && matches!(value.name, "referMsg" | "content" | "title" | "name" | "caption" | "poi" | "message")
        && !(value.text.len() >= MIN_THUMBNAIL_BYTES && value.text.bytes().all(is_base64))
}

/// Whether a value is the text of a mention. Push notifications show it in every class.
fn is_mention(value: Found<'_>) -> bool {
    value.member == "mentionedInfo" && value.name == "mentionedContent"
}

fn is_of_preview(value: Found<'_>) -> bool {
    value.member == preview::FIELD && preview::TEXTS.contains(&value.inner)
}

fn is_sender_name(value: Found<'_>) -> bool {
    value.member == "user" && value.name == "name"
}

/// Whether a class displays a value in this member of its content. `member` is empty if the content is a
/// plain string.
fn is_text_of(class: &str, member: &str, value: Found<'_>) -> bool {
    let displayed = ClassTexts::of(class).displayed;
    match member {
        "" => ClassTexts::covers_plain_string(displayed),
        "data" if value.is_number && value.name != "data" && !is_displayed_data(value) => false,
        _ => displayed.contains(&member),
    }
}

/// Checks a content with `check_text`. A result of more than `max` bytes is blocked.
pub(super) fn check(
    class: &str,
    content: &Content,
    max: usize,
    mut check_text: impl FnMut(Part, &str) -> Verdict<String>,
) -> Verdict {
    let Ok(json) = std::str::from_utf8(content.json()) else { return Verdict::Blocked(Cause::Unreadable) };
    match rewrite(json, class, &mut check_text) {
        Ok(None) => Verdict::Pass,
        Ok(Some(json)) if json.len() <= max => Verdict::Replaced(Content::trusted(json.into())),
        Ok(Some(_)) => Verdict::Blocked(Cause::TooLarge),
        Err(cause) => Verdict::Blocked(cause),
    }
}

fn is_json_object(text: &str) -> bool {
    text.trim_start().starts_with('{') && serde_json::from_str::<IgnoredAny>(text).is_ok()
}

pub(super) fn replacement(verdict: Verdict<String>) -> Result<Option<String>, Cause> {
    match verdict {
        Verdict::Pass => Ok(None),
        Verdict::Replaced(text) => Ok(Some(text)),
        Verdict::Blocked(cause) => Err(cause),
    }
}

/// Replaces the words in the texts of a content. `None` if nothing was replaced.
fn rewrite(
    json: &str,
    class: &str,
    check_text: &mut dyn FnMut(Part, &str) -> Verdict<String>,
) -> Result<Option<String>, Cause> {
    let is_object = json.trim_start().starts_with('{');
    let quoted = LazyCell::new(|| quoted_class(json));
    json_strings::rewrite(json, |value| {
        if value.is_name {
            return Ok(None);
        }
        if !is_object && is_wrapped(class, value.text) {
            return rewrite(value.text, class, check_text);
        }

        // A value within a quote is judged by the class of the quoted message.
        let (value_class, member) = match value.member {
            _ if !is_object => (class, ""),
            "referMsg" => (quoted.as_str(), value.inner),
            member => (class, member),
        };
        let part = Part::of(value_class, member, value);
        if part.is_target() {
            return replacement(check_text(part, value.text));
        }

        let is_text =
            is_text_of(value_class, member, value) || is_text_of_any_quote(value) || is_sender_name(value);
        let is_checked = is_mention(value) || is_of_preview(value) || (class.starts_with("RC:") && is_text);
        if !is_checked {
            return Ok(None);
        }

        if member == "data" && !is_displayed_data(value) && is_json_object(value.text) {
            return rewrite_data(value.text, value_class, |text| check_text(part, text));
        }
        replacement(check_text(part, value.text))
    })
}

/// Replaces the words in the `data` of a notice that is a JSON object, so that it stays valid JSON.
fn rewrite_data(
    data: &str,
    class: &str,
    mut check_text: impl FnMut(&str) -> Verdict<String>,
) -> Result<Option<String>, Cause> {
    json_strings::rewrite(data, |value| {
        let is_structure = value.is_name || (value.is_number && !is_displayed_data(value));
        if is_structure && class != PLAIN_NOTICE {
            return Ok(None);
        }
        replacement(check_text(value.text))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    /// The content after `bad` is replaced with `***`.
    fn checked(class: &str, content: &Value) -> Value {
        let replace = |_: Part, text: &str| {
            if text.contains("bad") { Verdict::Replaced(text.replace("bad", "***")) } else { Verdict::Pass }
        };
        match check(class, &Content::trusted(content.to_string().into()), 10_000, replace) {
            Verdict::Pass => content.clone(),
            Verdict::Replaced(content) => serde_json::from_slice(content.json()).unwrap(),
            Verdict::Blocked(_) => panic!("{content} is blocked"),
        }
    }

    #[test]
    fn texts_and_names_are_checked_but_data_is_not() {
        assert_eq!(
            checked(
                "RC:TxtMsg",
                &json!({"content": "bad", "extra": "bad", "user": {"id": "bad", "name": "bad"}})
            ),
            json!({"content": "***", "extra": "bad", "user": {"id": "bad", "name": "***"}})
        );
        assert_eq!(checked("RC:ImgMsg", &json!({"content": "bad"})), json!({"content": "bad"}));
    }

    #[test]
    fn in_the_classes_of_applications_only_mentions_are_checked() {
        assert_eq!(
            checked("App:Order", &json!({"content": "bad", "mentionedInfo": {"mentionedContent": "bad"}})),
            json!({"content": "bad", "mentionedInfo": {"mentionedContent": "***"}})
        );
    }

    #[test]
    fn a_quoted_text_is_checked_but_a_quoted_thumbnail_is_not() {
        for class in [Some("RC:ImgMsg"), None] {
            let reply = |quoted: &str| json!({"objName": class, "referMsg": {"content": quoted}});
            assert_eq!(checked("RC:ReferenceMsg", &reply("bad")), reply("***"));
            let thumbnail = reply(&"bad+".repeat(50));
            assert_eq!(checked("RC:ReferenceMsg", &thumbnail), thumbnail);
        }
    }

    #[test]
    fn captions_and_quotes_of_pictures_and_files_are_checked() {
        let picture = |text: &str| {
            let quote = json!({"content": text, "caption": text});
            json!({"content": "bad", "caption": text, "referMsg": quote})
        };
        for class in ["RC:ImgMsg", "RC:GIFMsg", "RC:SightMsg", "RC:FileMsg"] {
            assert_eq!(checked(class, &picture("bad")), picture("***"), "{class}");
        }
        assert_eq!(checked("RC:ImgMsg", &json!("bad")), json!("bad"));
    }

    #[test]
    fn json_within_a_string_does_not_hide_a_word() {
        assert_eq!(checked("RC:TxtMsg", &json!(r#"{"content":"b\u0061d"}"#)), json!(r#"{"content":"***"}"#));
        let notice = |data| json!({ "data": data });
        assert_eq!(checked("RC:GrpNtf", &notice(r#"{"name":"b\u0061d"}"#)), notice(r#"{"name":"***"}"#));
    }

    #[test]
    fn a_quote_is_checked_by_its_own_class() {
        let padded = |word: &str| {
            let content = word.to_owned() + &"\n".repeat(200);
            json!({"objName": "RC:TxtMsg", "referMsg": {"content": content}})
        };
        assert_eq!(checked("RC:ReferenceMsg", &padded("bad")), padded("***"));
        let order =
            json!({"objName": "App:Order", "referMsg": {"data": {"url": "bad"}, "extra": {"data": "bad"}}});
        assert_eq!(checked("RC:ReferenceMsg", &order), order);
    }

    #[test]
    fn the_names_in_data_are_checked_unless_clients_parse_it() {
        let notice = |name: &str| json!({ "data": json!({ name: 1 }).to_string() });
        assert_eq!(checked("RC:InfoNtf", &notice("bad")), notice("***"));
        assert_eq!(checked("RC:GrpNtf", &notice("bad")), notice("bad"));
        assert_eq!(checked("RC:ProfileNtf", &notice("bad")), notice("bad"));
    }

    #[test]
    fn the_data_of_a_content_within_a_string_is_not_checked() {
        let wrapped = json!(r#"{"content":"hi","extra":"bad","badge":1}"#);
        for class in ["RC:TxtMsg", "RC:InfoNtf"] {
            assert_eq!(checked(class, &wrapped), wrapped, "{class}");
        }
    }
}
