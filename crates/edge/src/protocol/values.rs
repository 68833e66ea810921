//! Decodes the values that requests carry, such as a conversation or a message.

use super::{
    NewMessage,
    errors::{ClientError, Code},
    fields::{Fields, missing},
};
use bytes::Bytes;
use hongyan_core::{
    calls::MAX_SIGNAL,
    model::{Content, ContentError, Conversation, DeviceId, Kind, Push, PushOptions, Timestamp, check_id},
};
use hongyan_interfaces::{
    push::{Registration, Removal, Service},
    search::SearchRequest,
};
use serde::{
    Deserialize, Deserializer,
    de::{Error, Visitor},
};
use std::{
    fmt::{self, Display},
    ops::Deref,
    str::FromStr,
    sync::Arc,
};

/// The default `limit` of a search.
const SEARCH_PAGE: usize = 20;

type Result<T, E = ClientError> = std::result::Result<T, E>;

/// A cursor or an id whose absence means all messages. An empty text is an error: its client has none yet, and
/// does not mean all.
pub(super) fn boundary<T: FromStr<Err: Display>>(frame: &Fields<'_>, name: &str) -> Result<Option<T>> {
    frame.json(name)?.map(|_| required(frame, name)).transpose()
}

pub(super) fn search(frame: &Fields<'_>) -> Result<SearchRequest> {
    let time = |micros| Timestamp(micros).min(Timestamp::MAX);
    let has_conversation = frame.get::<Option<u64>>("kind")?.is_some() || !frame.text("target")?.is_empty();
    Ok(SearchRequest {
        text: (*frame.text("text")?).into(),
        from: frame.get("from")?,
        conversation: has_conversation.then(|| conversation(frame)).transpose()?,
        since: frame.get::<Option<u64>>("since")?.map(time),
        until: frame.get::<Option<u64>>("until")?.map(time),
        types: frame.get::<Option<_>>("types")?.unwrap_or_default(),
        before: position(frame, "before")?,
        limit: frame.get::<Option<usize>>("limit")?.unwrap_or(SEARCH_PAGE),
    })
}

/// The address of a device at its push service.
fn push_address(frame: &Fields<'_>) -> Result<String> {
    match frame.get::<Option<String>>("endpoint")? {
        Some(endpoint) => Ok(endpoint),
        None => frame.or_default("token"),
    }
}

pub(super) fn removal(frame: &Fields<'_>) -> Result<Removal> {
    let address = push_address(frame)?;
    Ok(match (frame.flag("all", false)?, address.is_empty()) {
        (true, _) => Removal::All,
        (false, true) => Removal::Device,
        (false, false) => Removal::Address(address),
    })
}

pub(super) fn registration(frame: &Fields<'_>) -> Result<Registration> {
    let text = |name| frame.get::<Option<String>>(name).map(Option::unwrap_or_default);
    let word = text("service")?;
    let service = Service::ALL.into_iter().find(|service| service.word() == word);
    Ok(Registration {
        service: service
            .ok_or_else(|| ClientError::field("service", "must be webpush, apns, fcm or gateway"))?,
        address: push_address(frame)?,
        p256dh: text("p256dh")?,
        auth: text("auth")?,
        key: text("key")?,
        url: text("url")?,
        app_id: text("app_id")?,
        sandbox: frame.flag("sandbox", false)?,
        hide_preview: !frame.flag("preview", true)?,
        language: text("language")?,
        device: Arc::default(),
        token_issued: None,
        expires: None,
        signed_with: None,
    })
}

/// The field `push` of a message.
#[derive(Default, Deserialize)]
#[serde(default)]
struct PushFields {
    text: String,
    data: String,
    title: String,
    disabled: bool,
}

pub(super) fn new_message(frame: &Fields<'_>, max_content: usize) -> Result<NewMessage> {
    Ok(NewMessage {
        conversation: conversation(frame)?,
        content: content(frame, max_content)?,
        cid: required(frame, "id")?,
        class: frame.text("type")?.into(),
        counted: frame.get("counted")?,
        stored: frame.get("stored")?,
        status: frame.get("status")?,
        mentioned: frame.flag("mentioned", false)?,
        // Any value other than `true` counts as `false`, and is no error.
        streamed: frame.json("streamed")? == Some("true"),
        keeps_last: false,
        push: frame.get::<Option<PushFields>>("push")?.map(|PushFields { text, data, title, disabled }| {
            Box::new(Push { text, data, options: PushOptions { disabled, title } })
        }),
        only: receivers(frame)?,
        again: frame.flag("again", false)?,
        follows: frame.get("follows")?,
    })
}

/// The members for whom a message is. An empty list is an error: its client has found no receiver, and does not
/// mean all members.
fn receivers(frame: &Fields<'_>) -> Result<Vec<Arc<str>>> {
    let receivers: Vec<Arc<str>> = frame.or_default("to")?;
    if receivers.is_empty() && frame.json("to")?.is_some() {
        return Err(ClientError::field("to", "is empty. Omit it to reach all members"));
    }
    Ok(receivers)
}

pub(super) fn content(frame: &Fields<'_>, max_content: usize) -> Result<Content> {
    json_field(frame, "content", max_content)
}

/// The data of a signal. It has the form of a content.
pub(super) fn signal(frame: &Fields<'_>) -> Result<Content> {
    let name_field =
        |error: ClientError| ClientError { message: error.message.replace("content", "data"), ..error };
    json_field(frame, "data", MAX_SIGNAL).map_err(name_field)
}

fn json_field(frame: &Fields<'_>, name: &str, max_bytes: usize) -> Result<Content> {
    let text = frame.json(name)?.filter(|json| *json != "null").ok_or_else(|| missing(name))?;
    // A slice would keep the whole receive buffer in memory as long as the content is cached.
    let bytes = Bytes::copy_from_slice(text.as_bytes());
    Content::from_json(bytes, max_bytes).map_err(|error| match error {
        ContentError::TooLarge { .. } => ClientError::new(Code::TooLarge, error.to_string()),
        ContentError::WrongType | ContentError::TooDeep | ContentError::HalfPair => {
            ClientError::new(Code::BadFrame, error.to_string())
        }
    })
}

pub(super) fn device(frame: &Fields<'_>) -> Result<DeviceId> {
    let device: DeviceId = frame.get("device")?;
    check_id(&device).map_err(|bad| ClientError::field("device", bad))?;
    Ok(device)
}

pub(super) fn conversation(frame: &Fields<'_>) -> Result<Conversation> {
    let kind = Kind::from_number(frame.get("kind")?)
        .ok_or_else(|| ClientError::field("kind", "is not a conversation kind (1 to 6)"))?;
    Conversation::new(kind, &frame.text("target")?).map_err(|bad| ClientError::field("target", bad))
}

/// The `next` of a page of groups: the kind and the id of its last one.
pub(super) fn group_after(text: &str) -> Result<Option<Conversation>> {
    if text.is_empty() {
        return Ok(None);
    }

    let group = text.split_once(':').and_then(|(kind, id)| {
        let kind = Kind::from_number(kind.parse().ok()?)?;
        Conversation::new(kind, id).ok()
    });
    group.map(Some).ok_or_else(|| ClientError::field("after", "is not the `next` of an earlier page"))
}

/// Parses the text of the field `name`. `None` if it is empty.
pub(super) fn parse<T: FromStr<Err: Display>>(name: &str, text: &str) -> Result<Option<T>> {
    if text.is_empty() {
        return Ok(None);
    }
    text.parse().map(Some).map_err(|bad| ClientError::field(name, bad))
}

/// An id or a cursor that can be absent or empty.
pub(super) fn optional<T: FromStr<Err: Display>>(frame: &Fields<'_>, name: &str) -> Result<Option<T>> {
    parse(name, &frame.text(name)?)
}

/// An id or a cursor that has to be there.
pub(super) fn required<T: FromStr<Err: Display>>(frame: &Fields<'_>, name: &str) -> Result<T> {
    optional(frame, name)?.ok_or_else(|| missing(name))
}

/// Where a page begins. A number counts as its digits.
pub(super) fn position<T: FromStr<Err: Display>>(frame: &Fields<'_>, name: &str) -> Result<Option<T>> {
    parse(name, &frame.or_default::<Place>(name)?)
}

/// Where a page begins: the value of the field `before` or `after`, which is a string or a number. A number
/// sets `time`, and `text` then has its digits.
#[derive(Debug, Default)]
pub(super) struct Place {
    text: String,
    pub time: Option<Timestamp>,
}

impl Deref for Place {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl<'de> Deserialize<'de> for Place {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct PlaceVisitor;
        impl Visitor<'_> for PlaceVisitor {
            type Value = Place;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a string, or a time in microseconds")
            }

            fn visit_str<E: Error>(self, text: &str) -> Result<Place, E> {
                Ok(Place { text: text.into(), time: None })
            }

            fn visit_u64<E: Error>(self, time: u64) -> Result<Place, E> {
                Ok(Place { text: time.to_string(), time: Some(Timestamp(time).min(Timestamp::MAX)) })
            }
        }
        deserializer.deserialize_any(PlaceVisitor)
    }
}
