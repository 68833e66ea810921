//! The contents of texts, notices, files and replies, in the form in which the chat page sends them. Pure.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use hongyan_api_framework::error::ApiError;
use hongyan_core::{
    files::link_members,
    interactive::poll::{self, Poll},
    model::{
        ClassTexts, Content, ContentError, Message, MessageId, ORIGINAL_FIELD, ROOT_FIELD,
        json::parse_content,
    },
};
use hongyan_interfaces::files::{FileInfo, Picture};
use hongyan_support::text::shorten;
use serde_json::{Map, Value, json, value::RawValue};
use std::collections::BTreeMap;

const TEXT: &str = "RC:TxtMsg";
const REPLY: &str = "RC:ReferenceMsg";
const NOTICE: &str = "RC:InfoNtf";
const PICTURE: &str = "RC:ImgMsg";
const ANIMATION: &str = "RC:GIFMsg";
const VIDEO: &str = "RC:SightMsg";
const FILE: &str = "RC:FileMsg";

/// Characters of the original's texts that a reply repeats.
const QUOTED_LENGTH: usize = 200;
/// The members of the original that a reply repeats besides its texts and links.
const QUOTED_DETAILS: &[&str] = &["size", "type", "duration"];
/// The videos that browsers play. Others are sent as files.
const PLAYABLE: [&str; 5] = ["video/mp4", "video/quicktime", "video/webm", "video/ogg", "video/x-m4v"];
/// Longest extension of a file's name, in characters.
const MAX_EXTENSION: usize = 16;

/// A content of a built-in class.
#[derive(Debug, PartialEq)]
pub(super) struct Standard {
    pub class: &'static str,
    /// A JSON object.
    pub members: Value,
}

impl Standard {
    pub fn text(text: &str) -> Self {
        Self { class: TEXT, members: json!({ "content": text }) }
    }

    pub fn markdown(text: &str) -> Self {
        Self { class: TEXT, members: json!({ "content": text, "format": "markdown" }) }
    }

    pub fn notice(text: &str) -> Self {
        Self { class: NOTICE, members: json!({ "message": text }) }
    }

    pub fn poll(poll: &Poll) -> Self {
        Self {
            class: TEXT,
            members: json!({ "content": poll.wording.text(), poll::MEMBER: poll.settings() }),
        }
    }

    /// A picture, a video or another file.
    pub fn file(file: &FileInfo, url: &str, picture: Option<Picture>, caption: Option<&str>) -> Self {
        let FileInfo { name, size, .. } = file;
        let (class, mut members) = match picture {
            Some(Picture::Still { thumbnail }) => {
                (PICTURE, json!({ "content": STANDARD.encode(thumbnail), "imageUri": url }))
            }
            Some(Picture::Gif { width, height }) => (
                ANIMATION,
                json!({ "width": width, "height": height, "gifDataSize": size, "remoteUrl": url }),
            ),
            None if PLAYABLE.contains(&file.media_type.as_str()) => {
                (VIDEO, json!({ "content": "", "duration": 0, "name": name, "size": size, "sightUrl": url }))
            }
            None => (FILE, json!({ "name": name, "size": size, "type": extension(name), "fileUrl": url })),
        };
        if let Some(caption) = caption {
            members["caption"] = caption.into();
        }
        Self { class, members }
    }

    /// The same as a reply to the message with this id.
    pub fn quoting(mut self, id: MessageId, original: &Message) -> Self {
        let texts = ClassTexts::of(&original.class);
        let is_text = texts.body == Some("content");
        let content = parse_content(original.content.json());

        let mut quote = Map::new();
        let quoted = [texts.displayed, texts.searched, link_members(&original.class), QUOTED_DETAILS];
        for name in if is_text { Vec::new() } else { quoted.concat() } {
            let value = match &content[name] {
                Value::String(text) => shorten(text, QUOTED_LENGTH).into(),
                number @ Value::Number(_) => number.clone(),
                _ => continue,
            };
            quote.insert(name.into(), value);
        }
        // In other classes, `content` can be a thumbnail or a sound.
        let text =
            if is_text { hongyan_plain::message_text(original, &original.content) } else { String::new() };
        quote.insert("content".into(), shorten(&text, QUOTED_LENGTH).into());

        self.members[ORIGINAL_FIELD] = id.to_string().into();
        if let Some(root) = original.content.root_name() {
            self.members[ROOT_FIELD] = root.into();
        }
        self.members["referMsgUserId"] = original.from.id().into();
        self.members["objName"] = if is_text { TEXT } else { &*original.class }.into();
        self.members["referMsg"] = quote.into();
        Self { class: if self.class == TEXT { REPLY } else { self.class }, ..self }
    }
}

fn extension(name: &str) -> String {
    let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
    if extension.chars().count() > MAX_EXTENSION { String::new() } else { extension.to_lowercase() }
}

/// A form of a content that is the same however a language orders its members, and escapes its strings. Numbers
/// stay as they were written. The depth of `json` must have been [checked].
pub(super) fn canonical(json: &str) -> serde_json::Result<String> {
    let json = json.trim();
    let mut parts = Vec::new();
    if json.starts_with('{') {
        for (name, value) in serde_json::from_str::<BTreeMap<String, &RawValue>>(json)? {
            parts.push(format!("{}:{}", Value::from(name), canonical(value.get())?));
        }
        Ok(format!("{{{}}}", parts.join(",")))
    } else if json.starts_with('[') {
        for value in serde_json::from_str::<Vec<&RawValue>>(json)? {
            parts.push(canonical(value.get())?);
        }
        Ok(format!("[{}]", parts.join(",")))
    } else if json.starts_with('"') {
        Ok(serde_json::from_str::<Value>(json)?.to_string())
    } else {
        Ok(json.into())
    }
}

/// The JSON of a content with another text. `None` if it has this text already.
pub(super) fn edited(class: &str, content: &Content, text: &str) -> Result<Option<String>, ApiError> {
    let member = ClassTexts::of(class)
        .body
        .ok_or_else(|| ApiError::parameter("id", "is a message of a type that has no text to edit"))?;
    if parse_content(content.json())[member] == text {
        return Ok(None);
    }

    // The other members stay as they were written, because a `Value` would round long numbers. A content that is
    // a bare text has none.
    let mut members: BTreeMap<String, &RawValue> = serde_json::from_slice(content.json()).unwrap_or_default();
    let text = serde_json::value::to_raw_value(text).map_err(|_| ApiError::internal())?;
    members.insert(member.into(), &text);
    members.remove("interrupted");
    serde_json::to_string(&members).map(Some).map_err(|_| ApiError::internal())
}

/// Accepts the JSON of a content, which the caller has set with `field`. `max` is `limits.content`.
pub(super) fn checked(field: &str, json: String, max: usize) -> Result<Content, ApiError> {
    Content::from_json(json.into(), max).map_err(|why| match why {
        ContentError::TooLarge { len, max } => {
            ApiError::too_long(&format!("the message with this {field}"), len, max)
        }
        ContentError::WrongType | ContentError::TooDeep | ContentError::HalfPair => {
            ApiError::parameter(field, format!("is invalid: {why}"))
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn edit(class: &str, content: &str, text: &str) -> Result<Option<String>, ApiError> {
        edited(class, &Content::from_text(content, usize::MAX).unwrap(), text)
    }

    #[test]
    fn an_edit_keeps_the_other_members_as_they_were_written() {
        let json = edit(TEXT, r#"{"content":"a","order":20261226123456789012345}"#, "b").unwrap();
        assert_eq!(json.unwrap(), r#"{"content":"b","order":20261226123456789012345}"#);
    }

    #[test]
    fn the_canonical_form_ignores_order_and_escapes_but_no_digit() {
        let json = canonical(r#" {"b": [{"y": 20261226123456789012345, "x": null}], "a": "\u00e4\/"}"#);
        assert_eq!(json.unwrap(), r#"{"a":"ä/","b":[{"x":null,"y":20261226123456789012345}]}"#);
    }

    #[test]
    fn an_edit_turns_a_bare_text_into_an_object() {
        assert_eq!(edit(TEXT, "a", "b").unwrap().unwrap(), r#"{"content":"b"}"#);
    }

    #[test]
    fn an_edit_with_the_same_text_changes_nothing() {
        assert_eq!(edit(FILE, r#"{"caption":"a"}"#, "a"), Ok(None));
    }
}
