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

pub use requests::{
    CallRequest, ClientRequest, ConversationRequest, GroupRequest, HistoryOptions, MessageRequest,
    Moderation, ModerationRequest, PinRequest, PushRequest, RoomRequest, UserRequest,
};
pub use server::{Node, Response, ServerFrame, Welcome};

use errors::ClientError;
use hongyan_core::{
    log::Vector,
    model::{Content, Conversation, DeviceId, MessageId, Push},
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
    /// The groups of its user that it concerns.
    pub groups: hongyan_core::read::NeededGroups,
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
