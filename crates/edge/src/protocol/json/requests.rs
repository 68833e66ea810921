//! Which fields each type of frame has, and the request that they make.
//!
//! In every frame, `t` is its type, and `r` the number that the client has chosen for the request.

use super::place::Place;
use crate::protocol::{
    ClientFrame, ClientRequest, Moderation, NewMessage, PushRequest,
    contacts::ContactRequest,
    errors::{ClientError, Code},
    fields::{Fields, missing},
};
use bytes::Bytes;
use hongyan_core::{
    calls::{Invitation, MAX_SIGNAL, Step},
    log::Amend,
    model::{Content, ContentError, Conversation, DeviceId, Kind, Push, PushOptions, Timestamp, check_id},
    notification::Level,
};
use hongyan_interfaces::{
    push::{Registration, Removal, Service},
    search::SearchRequest,
};
use hongyan_support::text::shorten;
use serde::Deserialize;
use std::{collections::BTreeMap, fmt::Display, str::FromStr, sync::Arc};

/// Characters of a frame's type that an error quotes.
const MAX_QUOTED_TYPE: usize = 32;
/// The default `limit` of a search.
const SEARCH_PAGE: usize = 20;

type Result<T> = std::result::Result<T, ClientError>;

/// Decodes a frame after `hello`. `default_r` is the number of a request that has none.
pub(super) fn decode(frame: &Fields<'_>, default_r: Option<u64>, max_content: usize) -> Result<ClientFrame> {
    let r = frame.get::<Option<u64>>("r")?.or(default_r);
    let push = |request| ClientFrame::Request(r.unwrap_or(0), ClientRequest::Push(request));
    Ok(match &*frame.text("t")? {
        "ack" => ClientFrame::Ack(frame.get("n")?),
        "ping" => ClientFrame::Ping(r),
        "bye" => ClientFrame::Bye,
        "visibility" => ClientFrame::Visibility(r, frame.get("visible")?),
        "push_register" => push(PushRequest::Register(Box::new(registration(frame)?))),
        "push_unregister" => push(PushRequest::Unregister(removal(frame)?)),
        "" => return Err(missing("t")),
        t => {
            let r = r.ok_or_else(|| missing(&format!("{}: r", shorten(t, MAX_QUOTED_TYPE))))?;
            ClientFrame::Request(r, request(t, frame, max_content)?)
        }
    })
}

fn request(t: &str, frame: &Fields<'_>, max_content: usize) -> Result<ClientRequest> {
    let text = |name| frame.text(name).map(Arc::<str>::from);

    Ok(match t {
        // Messages, and what happens to them.
        "send" => ClientRequest::Send(new_message(frame, max_content)?),
        "read" | "remove" => ClientRequest::Read {
            conversation: conversation(frame)?,
            upto: boundary(frame, "upto")?,
            newest: optional(frame, "id")?,
            removed: t == "remove",
        },
        "recall" => ClientRequest::Recall {
            conversation: conversation(frame)?,
            cid: required(frame, "cid")?,
            extra: text("extra")?,
        },
        "edit" => amend(frame, Amend::Edit(content(frame, max_content)?))?,
        "react" => amend(frame, Amend::Reaction(frame.get("emoji")?, frame.flag("on", true)?))?,
        "expand" => {
            let keys: BTreeMap<Arc<str>, Option<Arc<str>>> = frame.get("expansion")?;
            amend(frame, Amend::Expansion(keys.into_iter().collect()))?
        }
        "hide" => amend(frame, Amend::Hide)?,
        "clear" => amend(frame, Amend::Clear)?,
        "piece" => ClientRequest::Piece {
            seq: frame.get("seq")?,
            text: text("text")?,
            whole: frame.flag("whole", false)?,
            message: new_message(frame, max_content)?,
        },

        // Calls.
        "call" => ClientRequest::Dial(Invitation {
            conversation: conversation(frame)?,
            cid: required(frame, "id")?,
            video: frame.flag("video", false)?,
            language: text("language")?,
        }),
        "call_get" => call(frame, Step::Get)?,
        "call_answer" => call(frame, Step::Answer)?,
        "call_refuse" => call(frame, Step::Refuse(frame.get("reason")?))?,
        "call_select" => call(frame, Step::Select(device(frame)?))?,
        "call_end" => call(frame, Step::End(frame.get("reason")?))?,
        "call_relay" => call(frame, Step::Relay)?,
        "call_signal" => call(frame, Step::Signal(signal(frame)?))?,

        // Presence and blocks.
        "watch" => ClientRequest::Watch(frame.get("users")?),
        "block" => ClientRequest::Block(text("user")?),
        "unblock" => ClientRequest::Unblock(text("user")?),
        "blocks" => ClientRequest::Blocks,
        "blocked" => ClientRequest::IsBlocked(text("user")?),

        // History and the list of conversations.
        "history" => history(frame)?,
        "imported" => ClientRequest::Imported(conversation(frame)?, text("old_id")?),
        "conversations" => ClientRequest::Conversations {
            before: position(frame, "before")?,
            limit: frame.get("limit")?,
            preview: frame.flag("preview", false)?,
        },
        "conversation" => ClientRequest::Conversation(conversation(frame)?, frame.flag("preview", false)?),
        "unread" => ClientRequest::Unread { muted: frame.flag("muted", true)? },
        "setting" => ClientRequest::Setting {
            conversation: conversation(frame)?,
            level: frame.get::<Option<bool>>("dnd")?.map(Level::of_switch),
            pinned: frame.get("pinned")?,
        },
        "mark_unread" => ClientRequest::MarkUnread(conversation(frame)?),
        "permission" => ClientRequest::Permission(conversation(frame)?),

        // Accounts.
        "push_key" => ClientRequest::Push(PushRequest::Key),
        "profile" => ClientRequest::Profile,
        "profile_set" => ClientRequest::SetProfile(frame.get("name")?, frame.get("portrait")?),
        "users" => ClientRequest::Users { ids: frame.get("ids")?, new_chat: frame.flag("new_chat", false)? },

        // Groups and discussions.
        "groups" => {
            ClientRequest::Groups { after: group_after(&frame.text("after")?)?, limit: frame.get("limit")? }
        }
        "members" => ClientRequest::Members {
            group: conversation(frame)?,
            after: Arc::from(&*frame.or_default::<Place>("after")?),
            limit: frame.get("limit")?,
        },
        "group_create" => ClientRequest::CreateGroup {
            cid: optional(frame, "id")?,
            name: frame.get("name")?,
            users: frame.get("users")?,
        },
        "group_add" => ClientRequest::AddMembers {
            group: conversation(frame)?,
            users: frame.get("users")?,
            name: frame.get("name")?,
        },
        "group_remove" => ClientRequest::RemoveMembers(conversation(frame)?, frame.get("users")?),
        "group_set" => ClientRequest::SetGroup {
            group: conversation(frame)?,
            name: frame.get("name")?,
            open: frame.get("open")?,
        },
        "readers" => ClientRequest::Readers(conversation(frame)?, required(frame, "id")?),

        // Searches.
        "find" => ClientRequest::Find(
            text("text")?,
            position(frame, "after")?.unwrap_or_default(),
            frame.get("limit")?,
        ),
        "search" => ClientRequest::Search(Box::new(search(frame)?)),

        // Chatrooms.
        "room_join" => ClientRequest::EnterRoom {
            room: text("target")?,
            count: frame.get("count")?,
            create: frame.flag("create", true)?,
        },
        "room_leave" => ClientRequest::LeaveRoom(text("target")?),
        "room_info" => ClientRequest::RoomInfo {
            room: text("target")?,
            limit: frame.get("limit")?,
            newest: frame.flag("newest", false)?,
        },
        "room_set" => ClientRequest::SetAttribute {
            room: text("target")?,
            key: text("key")?,
            value: frame.get("value")?,
            force: frame.flag("force", false)?,
            auto_delete: frame.flag("auto_delete", false)?,
        },

        // Moderation.
        "delete" => moderate(frame, Moderation::Delete(required(frame, "id")?))?,
        "reaction_remove" => {
            moderate(frame, Moderation::RemoveReaction(required(frame, "id")?, frame.get("emoji")?))?
        }
        "mute" => moderate(frame, Moderation::Mute(text("user")?, frame.get("seconds")?))?,
        "ban" => moderate(frame, ban(frame)?)?,
        "penalties" => moderate(frame, Moderation::Penalties(text("after")?))?,
        "slow_mode" => moderate(frame, Moderation::SlowMode(frame.get("seconds")?))?,
        "report" => ClientRequest::Report {
            conversation: conversation(frame)?,
            id: required(frame, "id")?,
            reason: text("reason")?,
        },
        "report_user" => ClientRequest::ReportUser { user: text("user")?, reason: text("reason")? },

        "hello" => return Err(ClientError::new(Code::BadFrame, "hello: the session has already begun")),
        _ => ClientRequest::Contacts(Box::new(ContactRequest::decode(t, frame)?.ok_or_else(|| unknown(t))?)),
    })
}

fn unknown(t: &str) -> ClientError {
    ClientError::field("t:", format_args!("{} is not a frame type", shorten(t, MAX_QUOTED_TYPE)))
}

/// A cursor or an id whose absence means all messages. An empty text is an error: its client has none yet, and
/// does not mean all.
fn boundary<T: FromStr<Err: Display>>(frame: &Fields<'_>, name: &str) -> Result<Option<T>> {
    frame.json(name)?.map(|_| required(frame, name)).transpose()
}

fn history(frame: &Fields<'_>) -> Result<ClientRequest> {
    let conversation = conversation(frame)?;
    let limit = frame.get("limit")?;
    let before: Place = frame.or_default("before")?;
    let after: Place = frame.or_default("after")?;

    // A page begins at a time only if exactly one of the two fields is given, as a number.
    Ok(match before.time.or(after.time) {
        Some(time) if before.is_empty() != after.is_empty() => {
            ClientRequest::HistoryAt { conversation, time, before: after.is_empty(), limit }
        }
        _ => ClientRequest::History {
            conversation,
            before: parse("before", &before)?,
            after: parse("after", &after)?,
            limit,
        },
    })
}

fn search(frame: &Fields<'_>) -> Result<SearchRequest> {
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

fn removal(frame: &Fields<'_>) -> Result<Removal> {
    let address = push_address(frame)?;
    Ok(match (frame.flag("all", false)?, address.is_empty()) {
        (true, _) => Removal::All,
        (false, true) => Removal::Device,
        (false, false) => Removal::Address(address),
    })
}

fn registration(frame: &Fields<'_>) -> Result<Registration> {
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

fn new_message(frame: &Fields<'_>, max_content: usize) -> Result<NewMessage> {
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

fn content(frame: &Fields<'_>, max_content: usize) -> Result<Content> {
    json_field(frame, "content", max_content)
}

/// The data of a signal. It has the form of a content.
fn signal(frame: &Fields<'_>) -> Result<Content> {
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

fn amend(frame: &Fields<'_>, change: Amend) -> Result<ClientRequest> {
    Ok(ClientRequest::Amend(conversation(frame)?, boundary(frame, "id")?, change))
}

fn call(frame: &Fields<'_>, step: Step) -> Result<ClientRequest> {
    Ok(ClientRequest::Call(conversation(frame)?, required(frame, "id")?, step))
}

fn device(frame: &Fields<'_>) -> Result<DeviceId> {
    let device: DeviceId = frame.get("device")?;
    check_id(&device).map_err(|bad| ClientError::field("device", bad))?;
    Ok(device)
}

fn moderate(frame: &Fields<'_>, action: Moderation) -> Result<ClientRequest> {
    Ok(ClientRequest::Moderate(conversation(frame)?, action))
}

fn ban(frame: &Fields<'_>) -> Result<Moderation> {
    Ok(Moderation::Ban {
        user: frame.text("user")?.into(),
        seconds: frame.get("seconds")?,
        deletes_messages: frame.flag("delete_messages", false)?,
    })
}

fn conversation(frame: &Fields<'_>) -> Result<Conversation> {
    let kind = Kind::from_number(frame.get("kind")?)
        .ok_or_else(|| ClientError::field("kind", "is not a conversation kind (1 to 6)"))?;
    Conversation::new(kind, &frame.text("target")?).map_err(|bad| ClientError::field("target", bad))
}

/// The `next` of a page of groups: the kind and the id of its last one.
fn group_after(text: &str) -> Result<Option<Conversation>> {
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
fn parse<T: FromStr<Err: Display>>(name: &str, text: &str) -> Result<Option<T>> {
    if text.is_empty() {
        return Ok(None);
    }
    text.parse().map(Some).map_err(|bad| ClientError::field(name, bad))
}

/// An id or a cursor that can be absent or empty.
fn optional<T: FromStr<Err: Display>>(frame: &Fields<'_>, name: &str) -> Result<Option<T>> {
    parse(name, &frame.text(name)?)
}

/// An id or a cursor that has to be there.
fn required<T: FromStr<Err: Display>>(frame: &Fields<'_>, name: &str) -> Result<T> {
    optional(frame, name)?.ok_or_else(|| missing(name))
}

/// Where a page begins. A number counts as its digits.
fn position<T: FromStr<Err: Display>>(frame: &Fields<'_>, name: &str) -> Result<Option<T>> {
    parse(name, &frame.or_default::<Place>(name)?)
}
