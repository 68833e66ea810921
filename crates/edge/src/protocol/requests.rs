//! The requests of clients, grouped by topic, and the frames from which they are decoded.
//!
//! In every frame, `t` is its type, and `r` the number that the client has chosen for the request.

#![expect(missing_docs, reason = "`docs/protocol.md` describes the fields")]

use super::{
    ClientFrame, NewMessage,
    contacts::ContactRequest,
    errors::{ClientError, Code},
    fields::{Fields, missing},
    values::{
        Place, boundary, content, conversation, device, group_after, new_message, optional, parse, position,
        registration, removal, required, search, signal,
    },
};
use hongyan_core::{
    calls::{Invitation, SeatId, Step},
    log::{Amend, RecallMarks, Vector},
    model::{Conversation, MessageId, Timestamp},
    notification::Level,
    read::FindFrom,
};
use hongyan_interfaces::{
    push::{Registration, Removal},
    search::SearchRequest,
};
use hongyan_support::text::shorten;
use std::{collections::BTreeMap, sync::Arc};

/// Characters of a frame's type that an error quotes.
const MAX_QUOTED_TYPE: usize = 32;

type Result<T> = std::result::Result<T, ClientError>;
type Id = Arc<str>;
type Text = Arc<str>;

/// A request of a client, by its topic.
#[derive(Clone, Debug, PartialEq)]
pub enum ClientRequest {
    Messages(MessageRequest),
    Calls(CallRequest),
    Conversations(ConversationRequest),
    Users(UserRequest),
    Push(PushRequest),
    Groups(GroupRequest),
    Rooms(RoomRequest),
    Moderation(ModerationRequest),
    Pins(PinRequest),
    Contacts(Box<ContactRequest>),
}

/// A request that sends or changes a message.
#[derive(Clone, Debug, PartialEq)]
pub enum MessageRequest {
    /// Send a message.
    Send(NewMessage),
    /// Append text to a streamed message, or replace its `whole` text. `seq` counts the pieces from 1.
    Piece { message: NewMessage, seq: u32, text: Text, whole: bool },
    /// Recall one of the user's messages. `extra` is an explanation.
    Recall { conversation: Conversation, cid: MessageId, extra: Text, marks: RecallMarks },
    /// Change a message. Without an id, [`Amend::Clear`] applies to all messages so far.
    Amend(Conversation, Option<MessageId>, Amend),
    /// Fetch the preview of a link that the user is writing in this conversation.
    Preview(Conversation, Text),
}

/// A request about a call.
#[derive(Clone, Debug, PartialEq)]
pub enum CallRequest {
    /// Begin a call.
    Dial(Invitation),
    /// Take a step in the call whose record has this id. In a group call, a device names its seat. For a join,
    /// that is the id which the client has chosen.
    Step(Conversation, MessageId, Option<SeatId>, Step),
}

/// What a page of a history has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HistoryOptions {
    /// Also the counts of replies.
    pub replies: bool,
    /// Only the records of group calls.
    pub group_calls: bool,
}

/// A request that reads conversations, or notes something about one for the user.
#[derive(Clone, Debug, PartialEq)]
pub enum ConversationRequest {
    /// Mark the messages that `upto` covers as read, or without it, all that this node has. `removed` also
    /// removes the conversation from the list.
    Read { conversation: Conversation, upto: Option<Vector>, newest: Option<MessageId>, removed: bool },
    /// A page of a history. `before` and `after` exclude each other.
    History {
        conversation: Conversation,
        before: Option<MessageId>,
        after: Option<MessageId>,
        limit: Option<u64>,
        options: HistoryOptions,
    },
    /// A page of a history before or after a time. A message with exactly this time is not returned.
    HistoryAt {
        conversation: Conversation,
        time: Timestamp,
        before: bool,
        limit: Option<u64>,
        options: HistoryOptions,
    },
    /// A page of the replies to the message `root`.
    Replies {
        conversation: Conversation,
        root: MessageId,
        before: Option<MessageId>,
        after: Option<MessageId>,
        limit: Option<u64>,
    },
    /// How many replies these messages have.
    ReplyCounts(Conversation, Vec<MessageId>),
    /// The imported message that had this id in the other service, as a page.
    Imported(Conversation, Id),
    /// A page of the conversation list. With `preview`, large contents are shortened.
    List { before: Option<MessageId>, limit: Option<u64>, preview: bool },
    /// One conversation, and whether a large content is shortened.
    Get(Conversation, bool),
    /// The number of unread messages, with or without those of `muted` conversations.
    Unread { muted: bool },
    /// Change which messages cause notifications, and whether the conversation is listed before others.
    Setting { conversation: Conversation, level: Option<Level>, pinned: Option<bool> },
    /// Make a conversation look unread until the user reads it again.
    MarkUnread(Conversation),
    /// What the user may do in a conversation now.
    Permission(Conversation),
    /// Find messages.
    Search(Box<SearchRequest>),
}

/// A request about other users, or about the user's own name and picture.
#[derive(Clone, Debug, PartialEq)]
pub enum UserRequest {
    /// Receive `Presence` for these users.
    Watch(Vec<Id>),
    /// Accept no private messages from this user.
    Block(Id),
    /// Accept private messages from this user again.
    Unblock(Id),
    /// List the blocked users.
    Blocks,
    /// Whether this user is blocked.
    IsBlocked(Id),
    /// Names and portraits. For a `new_chat` under a policy, strangers have names too, up to a daily limit.
    Names { ids: Vec<Id>, new_chat: bool },
    /// Find users by name.
    Find(Text, FindFrom, Option<u64>),
    /// The user's own name and picture.
    Profile,
    /// Change the user's name and picture, as far as they are given.
    SetProfile(Option<Text>, Option<Text>),
}

/// A request about push notifications.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PushRequest {
    /// The public key for subscriptions of Web Push.
    Key,
    /// Register the device.
    Register(Box<Registration>),
    /// Remove registrations.
    Unregister(Removal),
}

/// A request about groups or discussions.
#[derive(Clone, Debug, PartialEq)]
pub enum GroupRequest {
    /// The groups of which the user is a member. Without `after` and `limit`: all.
    List { after: Option<Conversation>, limit: Option<u64> },
    /// A page of a group's members, in the order of their ids.
    Members { group: Conversation, after: Id, limit: Option<u64> },
    /// Create a discussion. A second request with the same `cid` returns the same one.
    Create { cid: Option<MessageId>, name: Text, users: Vec<Id> },
    /// Add members. A group without a name gets `name`.
    Add { group: Conversation, users: Vec<Id>, name: Option<Text> },
    /// Remove members.
    Remove(Conversation, Vec<Id>),
    /// Change a discussion. If it is `open`, all members can invite others.
    Set { group: Conversation, name: Option<Text>, open: Option<bool> },
    /// Who has read one of the user's messages.
    Readers(Conversation, MessageId),
}

/// A request about a chatroom.
#[derive(Clone, Debug, PartialEq)]
pub enum RoomRequest {
    /// Enter it, and read its `count` newest messages. With `create`, a missing room is created.
    Enter { room: Id, count: Option<u64>, create: bool },
    /// Leave it.
    Leave(Id),
    /// Its members and attributes. With `newest`, those who joined last come first.
    Info { room: Id, limit: Option<u64>, newest: bool },
    /// Set an attribute, or remove it if there is no `value`. `force` replaces the value of another user.
    /// With `auto_delete`, it is removed when the user leaves.
    SetAttribute { room: Id, key: Text, value: Option<Text>, force: bool, auto_delete: bool },
}

/// What a moderator does. A penalty has a number of seconds: without one it has no end, and 0 lifts it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Moderation {
    /// Delete a message for all.
    Delete(MessageId),
    /// Remove a reaction from a message, for all users.
    RemoveReaction(MessageId, Text),
    /// Mute a user.
    Mute(Id, Option<u64>),
    /// Ban a user. With `deletes_messages`, the user's recent messages are deleted, too.
    Ban { user: Id, seconds: Option<u64>, deletes_messages: bool },
    /// List the muted and banned users after the one with this id.
    Penalties(Id),
    /// Set the seconds between two messages of a user.
    SlowMode(u64),
    /// Remove the user of a seat from the group call whose record has this id.
    Unseat(MessageId, SeatId),
}

/// A request of a moderator, or a report. The `reason` of a report can be empty.
#[derive(Clone, Debug, PartialEq)]
pub enum ModerationRequest {
    /// Act as the moderator of a chatroom or hosted group.
    Moderate(Conversation, Moderation),
    /// Report a message.
    Report { conversation: Conversation, id: MessageId, reason: Text },
    /// Report a person.
    ReportUser { user: Id, reason: Text },
}

/// A request about the pinned messages of a conversation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PinRequest {
    /// Pin a message, or remove its pin.
    Set { conversation: Conversation, id: MessageId, on: bool },
    /// A page of the pinned messages, newest pin first.
    List { conversation: Conversation, after: Option<MessageId> },
}

impl ClientRequest {
    /// Whether it changes or uses what only a lasting session has: a stream that is being written, a call, a
    /// subscription to presence, or the stay in a chatroom. Such a request cannot be a single request.
    pub(super) const fn needs_session(&self) -> bool {
        use {
            ConversationRequest as Chat, GroupRequest as Group, MessageRequest as Message,
            UserRequest as User,
        };
        match self {
            Self::Messages(Message::Piece { .. })
            | Self::Calls(_)
            | Self::Users(User::Watch(_))
            | Self::Rooms(_) => true,

            Self::Messages(Message::Send(_) | Message::Recall { .. } | Message::Amend(..))
            | Self::Messages(Message::Preview(..))
            | Self::Users(User::Block(_) | User::Unblock(_) | User::Blocks | User::IsBlocked(_))
            | Self::Users(User::Names { .. } | User::Find(..) | User::Profile | User::SetProfile(..))
            | Self::Conversations(Chat::History { .. } | Chat::HistoryAt { .. } | Chat::Imported(..))
            | Self::Conversations(
                Chat::List { .. } | Chat::Get(..) | Chat::Unread { .. } | Chat::Search(_),
            )
            | Self::Conversations(Chat::Replies { .. } | Chat::ReplyCounts(..))
            | Self::Conversations(Chat::Read { .. } | Chat::MarkUnread(_))
            | Self::Conversations(Chat::Setting { .. } | Chat::Permission(_))
            | Self::Push(PushRequest::Key | PushRequest::Register(_) | PushRequest::Unregister(_))
            | Self::Groups(Group::List { .. } | Group::Members { .. } | Group::Readers(..))
            | Self::Groups(
                Group::Create { .. } | Group::Add { .. } | Group::Remove(..) | Group::Set { .. },
            )
            | Self::Moderation(ModerationRequest::Moderate(..))
            | Self::Moderation(ModerationRequest::Report { .. } | ModerationRequest::ReportUser { .. })
            | Self::Pins(PinRequest::Set { .. } | PinRequest::List { .. })
            | Self::Contacts(_) => false,
        }
    }
}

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
    use ClientRequest::{Calls, Contacts, Conversations, Groups, Messages, Push, Rooms, Users};
    let text = |name| frame.text(name).map(Arc::<str>::from);

    Ok(match t {
        // Messages, and what happens to them.
        "send" => Messages(MessageRequest::Send(new_message(frame, max_content)?)),
        "read" | "remove" => Conversations(ConversationRequest::Read {
            conversation: conversation(frame)?,
            upto: boundary(frame, "upto")?,
            newest: optional(frame, "id")?,
            removed: t == "remove",
        }),
        "recall" => Messages(MessageRequest::Recall {
            conversation: conversation(frame)?,
            cid: required(frame, "cid")?,
            extra: text("extra")?,
            marks: RecallMarks::default(),
        }),
        "edit" => amend(frame, Amend::Edit(content(frame, max_content)?))?,
        "react" => amend(frame, Amend::Reaction(frame.get("emoji")?, frame.flag("on", true)?))?,
        "expand" => {
            let keys: BTreeMap<Arc<str>, Option<Arc<str>>> = frame.get("expansion")?;
            amend(frame, Amend::Expansion(keys.into_iter().collect()))?
        }
        "hide" => amend(frame, Amend::Hide)?,
        "clear" => amend(frame, Amend::Clear)?,
        "link_preview" => Messages(MessageRequest::Preview(conversation(frame)?, text("url")?)),
        "piece" => Messages(MessageRequest::Piece {
            seq: frame.get("seq")?,
            text: text("text")?,
            whole: frame.flag("whole", false)?,
            message: new_message(frame, max_content)?,
        }),

        // Calls.
        "call" => Calls(CallRequest::Dial(Invitation {
            conversation: conversation(frame)?,
            cid: required(frame, "id")?,
            video: frame.flag("video", false)?,
            language: text("language")?,
            ring: frame.get("ring")?,
        })),
        "call_get" => call(frame, Step::Get)?,
        "call_answer" => call(frame, Step::Answer)?,
        "call_refuse" => call(frame, Step::Refuse(frame.get("reason")?))?,
        "call_select" => call(frame, Step::Select(device(frame)?))?,
        "call_join" => call(frame, Step::Join)?,
        "call_ring" => call(frame, Step::Ring(frame.get("ring")?))?,
        "call_remove" => {
            moderate(frame, Moderation::Unseat(required(frame, "id")?, required(frame, "seat")?))?
        }
        "call_end" => call(
            frame,
            Step::End { reason: frame.get("reason")?, has_connected: frame.flag("connected", true)? },
        )?,
        "call_relay" => call(frame, Step::Relay)?,
        "call_signal" => call(frame, signal_step(frame)?)?,

        // Presence and blocks.
        "watch" => Users(UserRequest::Watch(frame.get("users")?)),
        "block" => Users(UserRequest::Block(text("user")?)),
        "unblock" => Users(UserRequest::Unblock(text("user")?)),
        "blocks" => Users(UserRequest::Blocks),
        "blocked" => Users(UserRequest::IsBlocked(text("user")?)),

        // History and the list of conversations.
        "history" => Conversations(history(frame)?),
        "replies" => Conversations(ConversationRequest::Replies {
            conversation: conversation(frame)?,
            root: required(frame, "id")?,
            before: position(frame, "before")?,
            after: position(frame, "after")?,
            limit: frame.get("limit")?,
        }),
        "reply_counts" => {
            Conversations(ConversationRequest::ReplyCounts(conversation(frame)?, message_ids(frame, "ids")?))
        }
        "imported" => Conversations(ConversationRequest::Imported(conversation(frame)?, text("old_id")?)),
        "conversations" => Conversations(ConversationRequest::List {
            before: position(frame, "before")?,
            limit: frame.get("limit")?,
            preview: frame.flag("preview", false)?,
        }),
        "conversation" => {
            Conversations(ConversationRequest::Get(conversation(frame)?, frame.flag("preview", false)?))
        }
        "unread" => Conversations(ConversationRequest::Unread { muted: frame.flag("muted", true)? }),
        "setting" => Conversations(ConversationRequest::Setting {
            conversation: conversation(frame)?,
            level: frame.get::<Option<bool>>("dnd")?.map(Level::of_switch),
            pinned: frame.get("pinned")?,
        }),
        "mark_unread" => Conversations(ConversationRequest::MarkUnread(conversation(frame)?)),
        "permission" => Conversations(ConversationRequest::Permission(conversation(frame)?)),

        // Accounts.
        "push_key" => Push(PushRequest::Key),
        "profile" => Users(UserRequest::Profile),
        "profile_set" => Users(UserRequest::SetProfile(frame.get("name")?, frame.get("portrait")?)),
        "users" => {
            Users(UserRequest::Names { ids: frame.get("ids")?, new_chat: frame.flag("new_chat", false)? })
        }

        // Groups and discussions.
        "groups" => Groups(GroupRequest::List {
            after: group_after(&frame.text("after")?)?,
            limit: frame.get("limit")?,
        }),
        "members" => Groups(GroupRequest::Members {
            group: conversation(frame)?,
            after: Arc::from(&*frame.or_default::<Place>("after")?),
            limit: frame.get("limit")?,
        }),
        "group_create" => Groups(GroupRequest::Create {
            cid: optional(frame, "id")?,
            name: frame.get("name")?,
            users: frame.get("users")?,
        }),
        "group_add" => Groups(GroupRequest::Add {
            group: conversation(frame)?,
            users: frame.get("users")?,
            name: frame.get("name")?,
        }),
        "group_remove" => Groups(GroupRequest::Remove(conversation(frame)?, frame.get("users")?)),
        "group_set" => Groups(GroupRequest::Set {
            group: conversation(frame)?,
            name: frame.get("name")?,
            open: frame.get("open")?,
        }),
        "readers" => Groups(GroupRequest::Readers(conversation(frame)?, required(frame, "id")?)),

        // Searches.
        "find" => Users(UserRequest::Find(
            text("text")?,
            position(frame, "after")?.unwrap_or_default(),
            frame.get("limit")?,
        )),
        "search" => Conversations(ConversationRequest::Search(Box::new(search(frame)?))),

        // Chatrooms.
        "room_join" => Rooms(RoomRequest::Enter {
            room: text("target")?,
            count: frame.get("count")?,
            create: frame.flag("create", true)?,
        }),
        "room_leave" => Rooms(RoomRequest::Leave(text("target")?)),
        "room_info" => Rooms(RoomRequest::Info {
            room: text("target")?,
            limit: frame.get("limit")?,
            newest: frame.flag("newest", false)?,
        }),
        "room_set" => Rooms(RoomRequest::SetAttribute {
            room: text("target")?,
            key: text("key")?,
            value: frame.get("value")?,
            force: frame.flag("force", false)?,
            auto_delete: frame.flag("auto_delete", false)?,
        }),

        // Pins.
        "pin_message" => ClientRequest::Pins(PinRequest::Set {
            conversation: conversation(frame)?,
            id: required(frame, "id")?,
            on: frame.flag("on", true)?,
        }),
        "pinned_messages" => ClientRequest::Pins(PinRequest::List {
            conversation: conversation(frame)?,
            after: optional(frame, "after")?,
        }),

        // Moderation.
        "delete" => moderate(frame, Moderation::Delete(required(frame, "id")?))?,
        "reaction_remove" => {
            moderate(frame, Moderation::RemoveReaction(required(frame, "id")?, frame.get("emoji")?))?
        }
        "mute" => moderate(frame, Moderation::Mute(text("user")?, frame.get("seconds")?))?,
        "ban" => moderate(frame, ban(frame)?)?,
        "penalties" => moderate(frame, Moderation::Penalties(text("after")?))?,
        "slow_mode" => moderate(frame, Moderation::SlowMode(frame.get("seconds")?))?,
        "report" => ClientRequest::Moderation(ModerationRequest::Report {
            conversation: conversation(frame)?,
            id: required(frame, "id")?,
            reason: text("reason")?,
        }),
        "report_user" => ClientRequest::Moderation(ModerationRequest::ReportUser {
            user: text("user")?,
            reason: text("reason")?,
        }),

        "hello" => return Err(ClientError::new(Code::BadFrame, "hello: the session has already begun")),
        _ => Contacts(Box::new(ContactRequest::decode(t, frame)?.ok_or_else(|| unknown(t))?)),
    })
}

fn unknown(t: &str) -> ClientError {
    ClientError::field("t:", format_args!("{} is not a frame type", shorten(t, MAX_QUOTED_TYPE)))
}

fn history(frame: &Fields<'_>) -> Result<ConversationRequest> {
    let conversation = conversation(frame)?;
    let limit = frame.get("limit")?;
    let options = HistoryOptions {
        replies: frame.flag("replies", false)?,
        group_calls: frame.flag("group_calls", false)?,
    };
    let before: Place = frame.or_default("before")?;
    let after: Place = frame.or_default("after")?;

    // A page begins at a time only if exactly one of the two fields is given, as a number.
    Ok(match before.time.or(after.time) {
        Some(time) if before.is_empty() != after.is_empty() => {
            ConversationRequest::HistoryAt { conversation, time, before: after.is_empty(), limit, options }
        }
        _ => ConversationRequest::History {
            conversation,
            before: parse("before", &before)?,
            after: parse("after", &after)?,
            limit,
            options,
        },
    })
}

fn message_ids(frame: &Fields<'_>, name: &str) -> Result<Vec<MessageId>> {
    let ids: Vec<Id> = frame.get(name)?;
    ids.iter()
        .map(|id| id.parse().map_err(|bad| ClientError::field(name, format_args!("has an id that {bad}"))))
        .collect()
}

fn amend(frame: &Fields<'_>, change: Amend) -> Result<ClientRequest> {
    Ok(ClientRequest::Messages(MessageRequest::Amend(conversation(frame)?, boundary(frame, "id")?, change)))
}

fn call(frame: &Fields<'_>, step: Step) -> Result<ClientRequest> {
    let seat = optional(frame, "seat")?;
    Ok(ClientRequest::Calls(CallRequest::Step(conversation(frame)?, required(frame, "id")?, seat, step)))
}

/// A signal of a seat that has neither a receiver nor data is only a sign of life.
fn signal_step(frame: &Fields<'_>) -> Result<Step> {
    let to = optional(frame, "to")?;
    if to.is_none() && frame.json("data")?.is_none() && frame.json("seat")?.is_some() {
        return Ok(Step::KeepAlive);
    }
    Ok(Step::Signal(to, signal(frame)?))
}

fn moderate(frame: &Fields<'_>, action: Moderation) -> Result<ClientRequest> {
    Ok(ClientRequest::Moderation(ModerationRequest::Moderate(conversation(frame)?, action)))
}

fn ban(frame: &Fields<'_>) -> Result<Moderation> {
    Ok(Moderation::Ban {
        user: frame.text("user")?.into(),
        seconds: frame.get("seconds")?,
        deletes_messages: frame.flag("delete_messages", false)?,
    })
}
