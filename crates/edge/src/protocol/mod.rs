//! The client protocol (`docs/protocol.md`).
//!
//! [`json`] decodes what clients send into [`ClientFrame`]s, and encodes [`ServerFrame`]s.

pub mod contacts;
pub mod errors;
mod fields;
pub mod json;
pub mod polling;
mod requests;
mod server;
mod values;

pub use server::{Node, Response, ServerFrame, Welcome};

use errors::ClientError;
use hongyan_core::{
    calls::{Invitation, Step},
    log::{Amend, RecallMarks, Vector},
    model::{Content, Conversation, DeviceId, MessageId, Push},
    notification::Level,
    read::FindFrom,
};
use hongyan_interfaces::{
    push::{Registration, Removal},
    search::SearchRequest,
};
use std::sync::Arc;

/// The first frame of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hello {
    /// The user's token.
    pub token: String,
    /// The device.
    pub device: DeviceId,
    /// The last cursor that the device has stored, which says what it has received. `None` if it has no valid
    /// one.
    pub cursor: Option<Vector>,
    /// Maximum number of entries that the client has not acknowledged. `None`: `limits.window`.
    pub window: Option<u32>,
    /// Whether the client has requested delivery receipts.
    pub delivered: bool,
    /// Whether it has asked for only the changes of its cursor.
    pub cursor_deltas: bool,
    /// Whether a WebSocket sends large messages in parts.
    pub parts: bool,
    /// Whether the client gets amendments.
    pub amendments: bool,
    /// Whether it gets the pieces of streamed messages.
    pub streams: bool,
    /// Whether the client is told when one of its groups changes.
    pub group_changes: bool,
    /// Whether it is told when the user's right to write may have changed.
    pub permissions: bool,
    /// The frames to process directly after `welcome`, as the text of a transport message. They save the
    /// client a round trip.
    pub requests: Option<Box<str>>,
}

/// A later frame of a client.
#[derive(Clone, Debug, PartialEq)]
pub enum ClientFrame {
    /// The client has processed all entries up to this number.
    Ack(u64),
    /// Asks for a `Pong`.
    Ping(Option<u64>),
    /// Ends the session.
    Bye,
    /// The page was shown or hidden. Only a request with a number gets a response.
    Visibility(Option<u64>, bool),
    /// A request, with the number that the client has chosen for it.
    Request(u64, ClientRequest),
}

/// A request that a client makes without a session of its device.
#[derive(Clone, Debug, PartialEq)]
pub struct SingleRequest {
    /// The number that the client has chosen for it, or 0.
    pub r: u64,
    /// The request.
    pub request: ClientRequest,
    /// The device whose push registrations it changes. Empty if it names none.
    pub device: DeviceId,
    /// The app that a `push_unregister` names instead of a token. Empty if it names none.
    pub app: String,
}

/// A frame, or the error that is its response.
pub type Decoded = Result<ClientFrame, InvalidFrame>;

/// A frame that cannot be processed. The session continues.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidFrame {
    /// The number of the request, if it could be read.
    pub r: Option<u64>,
    /// What is wrong.
    pub error: ClientError,
}

/// A request of a client.
#[derive(Clone, Debug, PartialEq)]
pub enum ClientRequest {
    /// Send a message.
    Send(NewMessage),
    /// Mark a conversation as read.
    Read {
        /// The conversation.
        conversation: Conversation,
        /// Covers the messages that were read. `None`: all that this node has.
        upto: Option<Vector>,
        /// The newest message that was read.
        newest: Option<MessageId>,
        /// Whether the conversation is also removed from the list.
        removed: bool,
    },
    /// Recall one of the user's messages.
    Recall {
        /// Its conversation.
        conversation: Conversation,
        /// The id that the client has given to it.
        cid: MessageId,
        /// An explanation.
        extra: Arc<str>,
    },
    /// Change a message. Without an id, [`Amend::Clear`] applies to all messages so far.
    Amend(Conversation, Option<MessageId>, Amend),
    /// Append text to a streamed message.
    Piece {
        /// The message without its text.
        message: NewMessage,
        /// Counts the pieces from 1.
        seq: u32,
        /// The text.
        text: Arc<str>,
        /// Whether it replaces the text so far.
        whole: bool,
    },
    /// Like [`Self::Recall`] (conversation, `cid` and explanation), with marks that say how clients show the
    /// recall.
    MarkedRecall(Conversation, MessageId, Arc<str>, RecallMarks),
    /// Begin a call.
    Dial(Invitation),
    /// Take a step in the call whose record has this id.
    Call(Conversation, MessageId, Step),
    /// Receive `Presence` for these users.
    Watch(Vec<Arc<str>>),
    /// Accept no private messages from this user.
    Block(Arc<str>),
    /// Accept private messages from this user again.
    Unblock(Arc<str>),
    /// List the blocked users.
    Blocks,
    /// Whether this user is blocked.
    IsBlocked(Arc<str>),
    /// A page of a conversation's history.
    History {
        /// The conversation.
        conversation: Conversation,
        /// Return older messages than this one. Excludes `after`.
        before: Option<MessageId>,
        /// Return newer messages than this one.
        after: Option<MessageId>,
        /// Maximum number of messages.
        limit: Option<u64>,
    },
    /// Reads the imported message that had this id in the other service, as a page.
    Imported(Conversation, Arc<str>),
    /// Reads a page of messages that begins at a time.
    HistoryAt {
        /// The conversation.
        conversation: Conversation,
        /// The time. A message with exactly this time is not returned.
        time: hongyan_core::model::Timestamp,
        /// Whether to return older messages instead of newer ones.
        before: bool,
        /// Maximum number of messages.
        limit: Option<u64>,
    },
    /// A page of the conversation list.
    Conversations {
        /// Return conversations whose newest message is older than this one.
        before: Option<MessageId>,
        /// Maximum number of conversations.
        limit: Option<u64>,
        /// Whether large contents are shortened.
        preview: bool,
    },
    /// One conversation, and whether a large content is shortened.
    Conversation(Conversation, bool),
    /// The number of unread messages.
    Unread {
        /// Whether muted conversations count.
        muted: bool,
    },
    /// Names and portraits.
    Users {
        /// The users.
        ids: Vec<Arc<str>>,
        /// Whether the user is about to write to them. Under a policy, strangers then have names too, up to a
        /// daily limit.
        new_chat: bool,
    },
    /// The groups of which the user is a member.
    Groups {
        /// Return groups after this one.
        after: Option<Conversation>,
        /// Maximum number of groups. `None`: all.
        limit: Option<u64>,
    },
    /// A page of a group's members.
    Members {
        /// The group.
        group: Conversation,
        /// Return members after this one, in the order of their ids.
        after: Arc<str>,
        /// Maximum number of members.
        limit: Option<u64>,
    },
    /// Create a discussion.
    CreateGroup {
        /// Chosen by the client. A second request with the same id returns the same discussion.
        cid: Option<MessageId>,
        /// The name.
        name: Arc<str>,
        /// The other members.
        users: Vec<Arc<str>>,
    },
    /// Add members to a group.
    AddMembers {
        /// The group.
        group: Conversation,
        /// The new members.
        users: Vec<Arc<str>>,
        /// The name of the group, if it has none.
        name: Option<Arc<str>>,
    },
    /// Remove members from a group.
    RemoveMembers(Conversation, Vec<Arc<str>>),
    /// Change a discussion.
    SetGroup {
        /// The discussion.
        group: Conversation,
        /// The new name.
        name: Option<Arc<str>>,
        /// Whether all members can invite others.
        open: Option<bool>,
    },
    /// Change settings of a conversation.
    Setting {
        /// The conversation.
        conversation: Conversation,
        /// Which messages cause notifications.
        level: Option<Level>,
        /// Whether it is listed before others.
        pinned: Option<bool>,
    },
    /// Make a conversation look unread until the user reads it again.
    MarkUnread(Conversation),
    /// What the user may do in a conversation now.
    Permission(Conversation),
    /// Who has read one of the user's messages in a group.
    Readers(Conversation, MessageId),
    /// About push notifications.
    Push(PushRequest),
    /// The user's own name and picture.
    Profile,
    /// Change the user's name and picture, as far as they are given.
    SetProfile(Option<Arc<str>>, Option<Arc<str>>),
    /// Find users by name.
    Find(Arc<str>, FindFrom, Option<u64>),
    /// About profiles, friends or hosted groups.
    Contacts(Box<contacts::ContactRequest>),
    /// Find messages.
    Search(Box<SearchRequest>),
    /// Enter a chatroom.
    EnterRoom {
        /// The room.
        room: Arc<str>,
        /// How many of the newest messages to return.
        count: Option<u64>,
        /// Whether the room is created if it does not exist.
        create: bool,
    },
    /// Leave a chatroom.
    LeaveRoom(Arc<str>),
    /// Members and attributes of a chatroom.
    RoomInfo {
        /// The room.
        room: Arc<str>,
        /// Maximum number of members.
        limit: Option<u64>,
        /// Whether those who joined last come first.
        newest: bool,
    },
    /// Set or remove an attribute of a chatroom.
    SetAttribute {
        /// The room.
        room: Arc<str>,
        /// The key.
        key: Arc<str>,
        /// The value. `None` removes it.
        value: Option<Arc<str>>,
        /// Whether to replace the value of another user.
        force: bool,
        /// Whether it is removed when the user leaves the room.
        auto_delete: bool,
    },
    /// Act as the moderator of a chatroom or hosted group.
    Moderate(Conversation, Moderation),
    /// Report a message.
    Report {
        /// Its conversation.
        conversation: Conversation,
        /// Its id.
        id: MessageId,
        /// Why. Can be empty.
        reason: Arc<str>,
    },
    /// Report a person.
    ReportUser {
        /// The id of the person.
        user: Arc<str>,
        /// Why. Can be empty.
        reason: Arc<str>,
    },
}

/// What a moderator does. A penalty has a number of seconds: without one it has no end, and 0 lifts it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Moderation {
    /// Delete a message for all.
    Delete(MessageId),
    /// Remove a reaction from a message, for all users.
    RemoveReaction(MessageId, Arc<str>),
    /// Mute a user.
    Mute(Arc<str>, Option<u64>),
    /// Ban a user.
    Ban {
        /// The id of the user.
        user: Arc<str>,
        /// For how long.
        seconds: Option<u64>,
        /// Whether the user's recent messages are deleted, too.
        deletes_messages: bool,
    },
    /// List the muted and banned users after the one with this id.
    Penalties(Arc<str>),
    /// Set the seconds between two messages of a user.
    SlowMode(u64),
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

/// A message to be sent.
#[derive(Clone, Debug, PartialEq)]
pub struct NewMessage {
    /// Chosen by the client. A second message with the same id is ignored.
    pub cid: MessageId,
    /// The conversation.
    pub conversation: Conversation,
    /// Its class, such as `RC:TxtMsg`. Determines the defaults of `counted`, `stored` and `status`.
    pub class: Arc<str>,
    /// Whether it counts as unread.
    pub counted: Option<bool>,
    /// Whether it appears in history.
    pub stored: Option<bool>,
    /// Whether only connected devices receive it.
    pub status: Option<bool>,
    /// Whether it mentions somebody.
    pub mentioned: bool,
    /// Whether it ends a stream. The node may not know that stream.
    pub streamed: bool,
    /// See [`Marks::keeps_last`](hongyan_core::model::Marks::keeps_last).
    pub keeps_last: bool,
    /// Its content.
    pub content: Content,
    /// The push notification.
    pub push: Option<Box<Push>>,
    /// If it is not empty, only these members of the group receive the message.
    pub only: Vec<Arc<str>>,
    /// Whether it may have been sent before.
    pub again: bool,
    /// The request number of the session's previous message, which this one must not overtake.
    pub follows: Option<u64>,
}

impl NewMessage {
    /// The bytes of its content, its push texts and its list of receivers.
    #[must_use]
    pub fn size(&self) -> usize {
        let receivers: usize = self.only.iter().map(|id| id.len()).sum();
        self.content.json().len() + self.push.as_ref().map_or(0, |push| push.size()) + receivers
    }

    /// Whether it is a status message, which is not stored. The class decides if the client has not set
    /// `status`.
    #[must_use]
    pub fn is_status(&self) -> bool {
        self.status.unwrap_or_else(|| hongyan_core::model::class_flags(&self.class).status)
    }

    /// Whether it is a typing indicator.
    #[must_use]
    pub fn is_typing(&self) -> bool {
        self.is_status() && hongyan_core::replica::is_typing(&self.class, self.size())
    }
}
