//! Which fields each type of frame has, and the request that they make.
//!
//! In every frame, `t` is its type, and `r` the number that the client has chosen for the request.

use super::{
    ClientFrame, ClientRequest, Moderation, PushRequest,
    contacts::ContactRequest,
    errors::{ClientError, Code},
    fields::{Fields, missing},
    values::{
        Place, boundary, content, conversation, device, group_after, new_message, optional, parse, position,
        registration, removal, required, search, signal,
    },
};
use hongyan_core::{
    calls::{Invitation, Step},
    log::Amend,
    notification::Level,
};
use hongyan_support::text::shorten;
use std::{collections::BTreeMap, sync::Arc};

/// Characters of a frame's type that an error quotes.
const MAX_QUOTED_TYPE: usize = 32;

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

fn amend(frame: &Fields<'_>, change: Amend) -> Result<ClientRequest> {
    Ok(ClientRequest::Amend(conversation(frame)?, boundary(frame, "id")?, change))
}

fn call(frame: &Fields<'_>, step: Step) -> Result<ClientRequest> {
    Ok(ClientRequest::Call(conversation(frame)?, required(frame, "id")?, step))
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
