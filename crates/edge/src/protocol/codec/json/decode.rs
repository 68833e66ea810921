//! Decodes frames of clients.
//!
//! An invalid frame does not affect the others of the same message.

use super::former::Place;
use crate::protocol::{
    ClientFrame, ClientRequest, Decoded, Hello, InvalidFrame, NewMessage, PushRequest,
    contacts::ContactRequest,
    errors::{ClientError, Code},
};
use bytes::Bytes;
use hongyan_core::{
    log::{Amend, Vector},
    model::{Content, ContentError, Conversation, Kind, MessageId, Push, PushOptions, Timestamp, check_id},
    notification::Level,
};
use hongyan_interfaces::{
    push::{Registration, Removal, Service},
    search::SearchRequest,
};
use serde::{
    Deserialize, Deserializer,
    de::{Error as _, MapAccess, SeqAccess, Visitor, value::MapAccessDeserializer},
};
use serde_json::value::RawValue;
use std::{borrow::Cow, cell::Cell, collections::BTreeMap, fmt, sync::Arc};

/// Maximum number of frames in a message.
pub const MAX_FRAMES: usize = 1_024;

/// All fields that frames can have. Missing texts are empty.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct RawFrame<'a> {
    #[serde(borrow)]
    t: Cow<'a, str>,
    r: Option<u64>,
    v: Option<u64>,
    #[serde(borrow)]
    token: Cow<'a, str>,
    #[serde(borrow)]
    device: Cow<'a, str>,
    #[serde(borrow)]
    cursor: Cow<'a, str>,
    window: Option<u16>,
    delivered: bool,
    cursor_deltas: bool,
    parts: bool,
    amendments: bool,
    streams: bool,
    emoji: Option<Arc<str>>,
    on: Option<bool>,
    expansion: Option<BTreeMap<Arc<str>, Option<Arc<str>>>>,
    seq: Option<u32>,
    whole: bool,
    preview: Option<bool>,
    #[serde(borrow)]
    id: Cow<'a, str>,
    kind: Option<u64>,
    #[serde(borrow)]
    target: Cow<'a, str>,
    #[serde(rename = "type", borrow)]
    class: Cow<'a, str>,
    #[serde(borrow)]
    content: Option<&'a RawValue>,
    counted: Option<bool>,
    stored: Option<bool>,
    status: Option<bool>,
    mentioned: Option<bool>,
    push: Option<RawPush>,
    n: Option<u64>,
    #[serde(borrow)]
    upto: Cow<'a, str>,
    #[serde(borrow)]
    cid: Cow<'a, str>,
    again: bool,
    follows: Option<u64>,
    before: Place,
    after: Place,
    limit: Option<u64>,
    #[serde(borrow)]
    extra: Cow<'a, str>,
    #[serde(borrow)]
    user: Cow<'a, str>,
    users: Option<Vec<Arc<str>>>,
    ids: Option<Vec<Arc<str>>>,
    to: Vec<Arc<str>>,
    name: Option<Arc<str>>,
    portrait: Option<Arc<str>>,
    open: Option<bool>,
    dnd: Option<bool>,
    pinned: Option<bool>,
    #[serde(borrow)]
    text: Cow<'a, str>,
    count: Option<u64>,
    create: Option<bool>,
    newest: bool,
    #[serde(borrow)]
    key: Cow<'a, str>,
    value: Option<Arc<str>>,
    force: bool,
    auto_delete: bool,
    visible: Option<bool>,
    service: Option<Box<str>>,
    endpoint: Option<Box<str>>,
    p256dh: Option<Box<str>>,
    auth: Option<Box<str>>,
    url: Option<Box<str>>,
    app_id: Option<Box<str>>,
    language: Option<Box<str>>,
    sandbox: bool,
    all: bool,
    // Only `search` decodes these: other frames ignore them, whatever their values.
    #[serde(borrow)]
    from: Option<&'a RawValue>,
    #[serde(borrow)]
    since: Option<&'a RawValue>,
    #[serde(borrow)]
    until: Option<&'a RawValue>,
    #[serde(borrow)]
    types: Option<&'a RawValue>,
    // Only `unread` decodes this.
    #[serde(borrow)]
    muted: Option<&'a RawValue>,
    // Any value but `true` is ignored.
    #[serde(borrow)]
    streamed: Option<&'a RawValue>,
}

/// A frame that has to be an object: the derived decoder would also accept an array of its fields.
struct ObjectFrame<'a>(RawFrame<'a>);

impl<'de: 'a, 'a> Deserialize<'de> for ObjectFrame<'a> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct ObjectVisitor;
        impl<'de> Visitor<'de> for ObjectVisitor {
            type Value = RawFrame<'de>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a JSON object")
            }

            fn visit_map<M: MapAccess<'de>>(self, map: M) -> Result<RawFrame<'de>, M::Error> {
                RawFrame::deserialize(MapAccessDeserializer::new(map))
            }
        }
        deserializer.deserialize_map(ObjectVisitor).map(Self)
    }
}

/// Converts each frame of an array as soon as it is read, because a [`RawFrame`] is large. Stops after [`MAX_FRAMES`] frames.
struct Frames<F>(F);

impl<'de, T, F: Fn(RawFrame<'de>) -> Result<T, InvalidFrame>> Visitor<'de> for Frames<F> {
    type Value = Vec<Result<T, InvalidFrame>>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "at most {MAX_FRAMES} frames")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut array: A) -> Result<Self::Value, A::Error> {
        let mut frames = Vec::new();
        while let Some(ObjectFrame(frame)) = array.next_element()? {
            if frames.len() == MAX_FRAMES {
                return Err(A::Error::invalid_length(MAX_FRAMES + 1, &self));
            }
            frames.push(self.0(frame));
        }
        Ok(frames)
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct RawPush {
    text: String,
    data: String,
    title: String,
    disabled: bool,
}

/// Decodes `hello`.
pub(super) fn hello(message: &Bytes) -> Result<Hello, ClientError> {
    let mut frames = raw_frames(text(message)?, |frame| Ok(Box::new(frame)))?;
    let frame = match (frames.pop(), frames.is_empty()) {
        (Some(Ok(frame)), true) if frame.t == "hello" => *frame,
        (Some(Err(invalid)), true) => return Err(invalid.error),
        _ => return Err(ClientError::new(Code::BadFrame, "the first message must be a single hello frame")),
    };
    match frame.v {
        Some(1) => {}
        Some(v) => {
            let why = format!("version {v} is not supported; this server supports only version 1");
            return Err(ClientError::new(Code::UnsupportedVersion, why));
        }
        None => return Err(ClientError::field("v", "is missing")),
    }
    check_id(&frame.device).map_err(|bad| ClientError::field("device", bad))?;
    Ok(Hello {
        token: frame.token.into(),
        device: frame.device.into(),
        // An invalid cursor is treated like none.
        cursor: Some(&*frame.cursor).filter(|text| !text.is_empty()).and_then(|text| text.parse().ok()),
        window: frame.window.map(u32::from),
        delivered: frame.delivered,
        cursor_deltas: frame.cursor_deltas,
        parts: frame.parts,
        amendments: frame.amendments,
        streams: frame.streams,
    })
}

/// Decodes a later message.
pub(super) fn frames(message: &Bytes, max_content: usize) -> Result<Vec<Decoded>, ClientError> {
    let (text, has_contacts) = (text(message)?, Cell::new(false));
    let mut frames = raw_frames(text, |frame| {
        let r = frame.r;
        has_contacts.set(has_contacts.get() || ContactRequest::has_type(&frame.t));
        decode(frame, max_content).map_err(|error| InvalidFrame { r, error })
    })?;
    if has_contacts.get() {
        super::contacts::decode(text, &mut frames);
    }
    Ok(frames)
}

fn text(message: &[u8]) -> Result<&str, ClientError> {
    std::str::from_utf8(message).map_err(|_| ClientError::new(Code::BadFrame, "the message is not UTF-8"))
}

fn decode(frame: RawFrame<'_>, max_content: usize) -> Result<ClientFrame, ClientError> {
    match &*frame.t {
        "ack" => return frame.n.map(ClientFrame::Ack).ok_or_else(|| missing("ack: n")),
        "ping" => return Ok(ClientFrame::Ping(frame.r)),
        "bye" => return Ok(ClientFrame::Bye),
        "visibility" => {
            return Ok(ClientFrame::Visibility(frame.r, frame.visible.ok_or_else(|| missing("visible"))?));
        }
        "push_register" | "push_unregister" => {
            return Ok(ClientFrame::Request(frame.r.unwrap_or(0), ClientRequest::Push(push_request(frame)?)));
        }
        "" => return Err(missing("t")),
        _ => {}
    }
    let Some(r) = frame.r else { return Err(missing(&format!("{}: r", short(&frame.t)))) };
    let time = frame.before.time.or(frame.after.time);
    let request = match &*frame.t {
        "send" => ClientRequest::Send(new_message(frame, max_content)?),
        "read" | "remove" => ClientRequest::Read {
            conversation: conversation(&frame)?,
            upto: cursor("upto", &frame.upto)?,
            newest: id("id", &frame.id)?,
            removed: frame.t == "remove",
        },
        "recall" => ClientRequest::Recall {
            conversation: conversation(&frame)?,
            cid: id("cid", &frame.cid)?.ok_or_else(|| missing("cid"))?,
            extra: (*frame.extra).into(),
        },
        "edit" | "react" | "expand" | "hide" | "clear" => amend(frame, max_content)?,
        "piece" => ClientRequest::Piece {
            seq: frame.seq.ok_or_else(|| missing("seq"))?,
            text: (*frame.text).into(),
            whole: frame.whole,
            message: new_message(frame, max_content)?,
        },
        "watch" => ClientRequest::Watch(frame.users.ok_or_else(|| missing("users"))?),
        "block" => ClientRequest::Block((*frame.user).into()),
        "unblock" => ClientRequest::Unblock((*frame.user).into()),
        "blocks" => ClientRequest::Blocks,
        "blocked" => ClientRequest::IsBlocked((*frame.user).into()),
        "history" if frame.before.is_empty() != frame.after.is_empty() && time.is_some() => {
            ClientRequest::HistoryAt {
                conversation: conversation(&frame)?,
                time: time.unwrap_or_default(),
                before: frame.after.is_empty(),
                limit: frame.limit,
            }
        }
        "history" => ClientRequest::History {
            conversation: conversation(&frame)?,
            before: id("before", &frame.before)?,
            after: id("after", &frame.after)?,
            limit: frame.limit,
        },
        "conversations" => ClientRequest::Conversations {
            before: id("before", &frame.before)?,
            limit: frame.limit,
            preview: frame.preview.unwrap_or(false),
        },
        "conversation" => ClientRequest::Conversation(conversation(&frame)?, frame.preview.unwrap_or(false)),
        "push_key" => ClientRequest::Push(PushRequest::Key),
        "profile" => ClientRequest::Profile,
        "profile_set" => ClientRequest::SetProfile(frame.name, frame.portrait),
        "unread" => {
            ClientRequest::Unread { muted: field("muted", frame.muted, "true or false")?.unwrap_or(true) }
        }
        "users" => ClientRequest::Users(frame.ids.ok_or_else(|| missing("ids"))?),
        "groups" => ClientRequest::Groups { after: group_after(&frame.after)?, limit: frame.limit },
        "members" => ClientRequest::Members {
            group: conversation(&frame)?,
            after: (*frame.after).into(),
            limit: frame.limit,
        },
        "group_create" => {
            let (cid, name) = (id("id", &frame.id)?, frame.name.ok_or_else(|| missing("name"))?);
            ClientRequest::CreateGroup { cid, name, users: frame.users.ok_or_else(|| missing("users"))? }
        }
        "group_add" => {
            let group = conversation(&frame)?;
            let users = frame.users.ok_or_else(|| missing("users"))?;
            ClientRequest::AddMembers { group, users, name: frame.name }
        }
        "group_remove" => {
            ClientRequest::RemoveMembers(conversation(&frame)?, frame.users.ok_or_else(|| missing("users"))?)
        }
        "group_set" => {
            ClientRequest::SetGroup { group: conversation(&frame)?, name: frame.name, open: frame.open }
        }
        "setting" => ClientRequest::Setting {
            conversation: conversation(&frame)?,
            level: frame.dnd.map(Level::of_switch),
            pinned: frame.pinned,
        },
        "readers" => {
            let id = id("id", &frame.id)?.ok_or_else(|| missing("id"))?;
            ClientRequest::Readers(conversation(&frame)?, id)
        }
        "find" => {
            let after = (!frame.after.is_empty()).then(|| frame.after.parse()).transpose();
            let after = after.map_err(|bad: &str| ClientError::field("after", bad))?;
            ClientRequest::Find((*frame.text).into(), after.unwrap_or_default(), frame.limit)
        }
        "search" => ClientRequest::Search(Box::new(search(&frame)?)),
        "room_join" => ClientRequest::EnterRoom {
            room: (*frame.target).into(),
            count: frame.count,
            create: frame.create.unwrap_or(true),
        },
        "room_leave" => ClientRequest::LeaveRoom((*frame.target).into()),
        "room_info" => {
            ClientRequest::RoomInfo { room: (*frame.target).into(), limit: frame.limit, newest: frame.newest }
        }
        "room_set" => ClientRequest::SetAttribute {
            room: (*frame.target).into(),
            key: (*frame.key).into(),
            value: frame.value,
            force: frame.force,
            auto_delete: frame.auto_delete,
        },
        "hello" => return Err(ClientError::new(Code::BadFrame, "hello: the session has already begun")),
        t => return Err(ClientError::field("t:", format_args!("{} is not a frame type", short(t)))),
    };
    Ok(ClientFrame::Request(r, request))
}

/// Decodes a field that other frames ignore.
fn field<T: serde::de::DeserializeOwned>(
    name: &str,
    value: Option<&RawValue>,
    expected: &str,
) -> Result<Option<T>, ClientError> {
    let value = value.map(|value| serde_json::from_str(value.get())).transpose();
    value.map_err(|_| ClientError::field(name, format_args!("must be {expected}")))
}

fn search(frame: &RawFrame<'_>) -> Result<SearchRequest, ClientError> {
    let time = |name, value| {
        let time = field(name, value, "a time in microseconds");
        time.map(|time| time.map(|time| Timestamp(time).min(Timestamp::MAX)))
    };
    let before = (!frame.before.is_empty()).then(|| frame.before.parse()).transpose();
    Ok(SearchRequest {
        text: (*frame.text).into(),
        from: field("from", frame.from, "a user id")?,
        conversation: (frame.kind.is_some() || !frame.target.is_empty())
            .then(|| conversation(frame))
            .transpose()?,
        since: time("since", frame.since)?,
        until: time("until", frame.until)?,
        types: field("types", frame.types, "an array of message classes")?.unwrap_or_default(),
        before: before.map_err(|bad: &str| ClientError::field("before", bad))?,
        limit: frame.limit.map_or(20, |limit| usize::try_from(limit).unwrap_or(usize::MAX)),
    })
}

fn push_request(frame: RawFrame<'_>) -> Result<PushRequest, ClientError> {
    let text = |field: Option<Box<str>>| String::from(field.unwrap_or_default());
    let address = frame.endpoint.map_or_else(|| frame.token.into_owned(), String::from);
    if frame.t == "push_unregister" {
        return Ok(PushRequest::Unregister(match (frame.all, address.is_empty()) {
            (true, _) => Removal::All,
            (false, true) => Removal::Device,
            (false, false) => Removal::Address(address),
        }));
    }
    let service = Service::ALL.into_iter().find(|service| frame.service.as_deref() == Some(service.word()));
    Ok(PushRequest::Register(Box::new(Registration {
        service: service
            .ok_or_else(|| ClientError::field("service", "must be webpush, apns, fcm or gateway"))?,
        address,
        p256dh: text(frame.p256dh),
        auth: text(frame.auth),
        key: frame.key.into_owned(),
        url: text(frame.url),
        app_id: text(frame.app_id),
        sandbox: frame.sandbox,
        hide_preview: frame.preview == Some(false),
        language: text(frame.language),
        device: Arc::default(),
        token_issued: None,
    })))
}

fn new_message(frame: RawFrame<'_>, max_content: usize) -> Result<NewMessage, ClientError> {
    let conversation = conversation(&frame)?;
    let content = content(&frame, max_content)?;
    Ok(NewMessage {
        cid: id("id", &frame.id)?.ok_or_else(|| missing("id"))?,
        conversation,
        class: (*frame.class).into(),
        counted: frame.counted,
        stored: frame.stored,
        status: frame.status,
        mentioned: frame.mentioned.unwrap_or(false),
        streamed: frame.streamed.is_some_and(|value| value.get() == "true"),
        keeps_last: false,
        content,
        push: frame.push.map(|RawPush { text, data, title, disabled }| {
            Box::new(Push { text, data, options: PushOptions { disabled, title } })
        }),
        only: frame.to,
        again: frame.again,
        follows: frame.follows,
    })
}

fn content(frame: &RawFrame<'_>, max_content: usize) -> Result<Content, ClientError> {
    let text = frame.content.ok_or_else(|| missing("content"))?.get();
    // A slice would keep the whole receive buffer in memory as long as the content is cached.
    let bytes = Bytes::copy_from_slice(text.as_bytes());
    Content::from_json(bytes, max_content).map_err(|error| match error {
        ContentError::TooLarge { .. } => ClientError::new(Code::TooLarge, error.to_string()),
        ContentError::WrongType | ContentError::TooDeep | ContentError::HalfPair => {
            ClientError::new(Code::BadFrame, error.to_string())
        }
    })
}

fn amend(frame: RawFrame<'_>, max_content: usize) -> Result<ClientRequest, ClientError> {
    let (conversation, id) = (conversation(&frame)?, id("id", &frame.id)?);
    let change = match &*frame.t {
        "edit" => Amend::Edit(content(&frame, max_content)?),
        "react" => Amend::Reaction(frame.emoji.ok_or_else(|| missing("emoji"))?, frame.on.unwrap_or(true)),
        "expand" => {
            Amend::Expansion(frame.expansion.ok_or_else(|| missing("expansion"))?.into_iter().collect())
        }
        "hide" => Amend::Hide,
        _ => Amend::Clear,
    };
    Ok(ClientRequest::Amend(conversation, id, change))
}

fn conversation(frame: &RawFrame<'_>) -> Result<Conversation, ClientError> {
    let kind = frame.kind.ok_or_else(|| missing("kind"))?;
    let kind = Kind::from_number(kind)
        .ok_or_else(|| ClientError::field("kind", "is not a conversation kind (1 to 6)"))?;
    Conversation::new(kind, &frame.target).map_err(|bad| ClientError::field("target", bad))
}

/// The `next` of a page of groups: the kind and the id of its last one.
fn group_after(text: &str) -> Result<Option<Conversation>, ClientError> {
    let group = || {
        let (kind, id) = text.split_once(':')?;
        Conversation::new(Kind::from_number(kind.parse().ok()?)?, id).ok()
    };
    let bad = || ClientError::field("after", "is not the `next` of an earlier page");
    (!text.is_empty()).then(|| group().ok_or_else(bad)).transpose()
}

fn id(name: &str, text: &str) -> Result<Option<MessageId>, ClientError> {
    let id = (!text.is_empty()).then(|| text.parse()).transpose();
    id.map_err(|bad: hongyan_core::model::BadId| ClientError::field(name, bad))
}

fn cursor(name: &str, text: &str) -> Result<Vector, ClientError> {
    match text {
        "" => Err(missing(name)),
        text => text.parse().map_err(|bad| ClientError::field(name, bad)),
    }
}

fn missing(name: &str) -> ClientError {
    ClientError::field(name, "is missing")
}

fn short(text: &str) -> String {
    text.chars().take(32).collect()
}

/// Decodes an object or an array of objects, and converts each frame.
fn raw_frames<'a, T>(
    text: &'a str,
    convert: impl Fn(RawFrame<'a>) -> Result<T, InvalidFrame>,
) -> Result<Vec<Result<T, InvalidFrame>>, ClientError> {
    let start = text.trim_start();
    if start.starts_with('{') {
        return Ok(vec![raw_frame(text)?.and_then(convert)]);
    }
    if !start.starts_with('[') {
        return Err(not_frames("it starts with neither { nor ["));
    }
    // If all frames are valid, one pass is enough. Otherwise, each frame is decoded on its own.
    let mut parser = serde_json::Deserializer::from_str(text);
    if let Ok(frames) = parser.deserialize_seq(Frames(&convert))
        && parser.end().is_ok()
    {
        return Ok(frames);
    }
    let parts: Vec<&RawValue> = serde_json::from_str(text).map_err(not_frames)?;
    if parts.len() > MAX_FRAMES {
        let why = format!("a message contains at most {MAX_FRAMES} frames");
        return Err(ClientError::new(Code::BadFrame, why));
    }
    parts.into_iter().map(|part| Ok(raw_frame(part.get())?.and_then(&convert))).collect()
}

fn raw_frame(text: &str) -> Result<Result<RawFrame<'_>, InvalidFrame>, ClientError> {
    match serde_json::from_str(text) {
        Ok(ObjectFrame(frame)) => Ok(Ok(frame)),
        Err(error) => {
            // An invalid field results in an error frame, invalid JSON ends the connection.
            let r = request_number(text);
            if r.is_none() && !hongyan_core::model::json::parse(text).map_err(not_frames)?.is_object() {
                return Err(not_frames("a frame is not an object"));
            }
            Ok(Err(InvalidFrame { r, error: ClientError::new(Code::BadFrame, error.to_string()) }))
        }
    }
}

/// Returns the field `r` of an invalid frame, so that the client gets an error response and does not retry.
fn request_number(text: &str) -> Option<u64> {
    // `serde_json` rejects unpaired surrogates such as `\ud83d`. Replace them with valid escapes.
    let text = text.replace(r"\ud", r"\u0").replace(r"\uD", r"\u0");
    hongyan_core::model::json::parse(text).ok()?.get("r")?.as_u64()
}

fn not_frames(why: impl fmt::Display) -> ClientError {
    let message = format!("a message must be a JSON object or an array of objects: {why}");
    ClientError::new(Code::BadFrame, message)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode(text: &'static str) -> Result<Vec<Decoded>, ClientError> {
        frames(&Bytes::from_static(text.as_bytes()), 1_000)
    }

    #[test]
    fn a_message_is_a_frame_or_an_array_of_frames() {
        assert_eq!(decode(r#" {"t":"ack","n":5,"new_field":[1]}"#).unwrap(), [Ok(ClientFrame::Ack(5))]);
        let send = r#"[{"t":"ping","r":1},{"t":"send","r":2,"id":"00000000000000000000000007","kind":1,
            "target":"bo","type":"t","content":{"content":"\n\\u0041"}}]"#;
        let two = decode(send).unwrap();
        assert_eq!(two[0], Ok(ClientFrame::Ping(Some(1))));
        let Ok(ClientFrame::Request(2, ClientRequest::Send(message))) = &two[1] else { panic!("{two:?}") };
        assert_eq!(message.content.json(), &br#"{"content":"\n\\u0041"}"#[..]);
        assert!(decode("[]").unwrap().is_empty());
    }

    #[test]
    fn an_invalid_field_affects_only_its_frame() {
        let frames = decode(r#"[{"t":"ack","n":"five","r":7},{"t":"ack","n":6}]"#).unwrap();
        assert_eq!(frames[0].as_ref().unwrap_err().r, Some(7));
        assert_eq!(frames[1], Ok(ClientFrame::Ack(6)));
    }

    #[test]
    fn half_of_a_surrogate_pair_affects_only_its_request() {
        let frames = decode(r#"[{"t":"send","push":{"text":"\ud83d"},"r": 7 },{"t":"ack","n":6}]"#).unwrap();
        assert_eq!(frames[0].as_ref().unwrap_err().r, Some(7));
        assert_eq!(frames[1], Ok(ClientFrame::Ack(6)));
    }

    #[test]
    fn other_messages_are_errors() {
        for text in [
            "",
            "hello",
            "12",
            "null",
            "[1]",
            "{\"t\":",
            "[{\"t\":\"a\"}",
            "\u{feff}{}",
            "[[]]",
            "[[\"ping\"]]",
        ] {
            assert!(decode(text).is_err(), "{text:?}");
        }
        let many = format!("[{}]", vec!["{}"; MAX_FRAMES + 1].join(","));
        assert!(frames(&many.into(), 1_000).is_err());
    }
}
