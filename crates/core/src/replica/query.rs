//! Reads that the state machine needs before it can decide. They run on other threads.
//!
//! A [`Query`] leaves the state machine as an effect. The driver [runs](Query::run) it, and passes the result
//! back as [`Found`].
//!
//! A *stream* replicates items to a peer. It has nothing to do with a *streamed message*, whose text arrives
//! in pieces.

mod run;

use super::{Caller, SessionId, Source, Target, Welcome};
use crate::{
    account::Denied,
    log::{Fact, FactKey, GroupKey, ItemId, Priority, Vector},
    model::{Conversation, Kind, Message, MessageId, NodeId, RecalledAs, Timestamp, UserKey},
    read::{
        Attribute, CatchUp, Memberships, NeededGroups, Page,
        calls::{CallQuery, FoundCall},
        restrictions::Barriers,
    },
    store::{Result, Seq, StoreError, Stored},
};
use std::sync::Arc;

/// A read.
#[derive(Clone, Debug)]
pub enum Query {
    /// What a new session needs.
    Open {
        /// The session.
        session: SessionId,
        /// Its user.
        user: UserKey,
        /// When its token was issued.
        issued: Timestamp,
        /// The device's cursor, if it has one.
        cursor: Option<Vector>,
        /// See [`Open::groups`](super::Open::groups).
        groups: NeededGroups,
        /// The time.
        now: Timestamp,
    },
    /// The next page of a catch-up.
    Page {
        /// The session.
        session: SessionId,
        /// The catch-up.
        from: Resume,
        /// Maximum number of entries.
        limit: usize,
        /// The page ends with the entry that makes its size exceed this.
        bytes: usize,
    },
    /// What has to be known before a message is sent or recalled.
    Message {
        /// Who asks.
        caller: Caller,
        /// The sender.
        from: UserKey,
        /// Kind of the conversation.
        kind: Kind,
        /// The receiver.
        to: Arc<str>,
        /// The message.
        id: MessageId,
        /// The time.
        now: Timestamp,
        /// Whether a private message needs friendship.
        friends_only: bool,
    },
    /// What has to be known before a message is amended (an edit or a reaction, for example), including
    /// [`MessageState::target`].
    Amend {
        /// Who asks.
        caller: Caller,
        /// The user who amends it.
        by: UserKey,
        /// The conversation.
        conversation: Conversation,
        /// The message.
        id: MessageId,
        /// The time.
        now: Timestamp,
        /// Whether a private message needs friendship.
        friends_only: bool,
    },
    /// What has to be known for a request about a call, including [`MessageState::call`].
    Call(Caller, Box<CallQuery>),
    /// The next items of the log, for a stream to another node.
    Stream {
        /// The node.
        to: NodeId,
        /// Whose items the stream contains.
        source: Source,
        /// This node's number for the stream. The result repeats it.
        number: u64,
        /// Where to continue.
        after: StreamStart,
    },
    /// The attributes of a chatroom that a user has set, and that end when the user leaves.
    OwnAttributes {
        /// The room.
        room: GroupKey,
        /// The id of the user.
        user: Arc<str>,
        /// When the user left. Attributes that were set later stay, because the user may have entered the
        /// room again.
        left: Timestamp,
    },
    /// Chatrooms that may have to be closed.
    Rooms {
        /// Continue after this one.
        after: Option<GroupKey>,
        /// The time.
        now: Timestamp,
    },
    /// The latest fact for each of these keys, as `read::valid_facts` returns it.
    Facts(Vec<FactKey>),
}

/// The place in the log after which the read for a stream begins.
#[derive(Clone, Debug)]
pub enum StreamStart {
    /// A position of this node's log.
    Position(Seq),
    /// The newest checkpoint that this vector of the peer covers. A checkpoint records the vector of the log
    /// at some position, so the peer has everything before it.
    Checkpoint(Vector),
}

/// Where a catch-up continues.
#[derive(Clone, Debug)]
pub enum Resume {
    /// With the next page.
    Next(Box<CatchUp>),
    /// After a position up to which the device has everything.
    After {
        /// The user.
        user: UserKey,
        /// What the device had when it connected.
        known: Arc<Vector>,
        /// What it has now.
        cursor: Vector,
        /// The position.
        after: Seq,
    },
}

/// The result of a [`Query`].
#[derive(Clone, Debug)]
pub enum Found {
    /// Of [`Query::Open`].
    Open(SessionId, Result<Admission>),
    /// Of [`Query::Page`].
    Page(SessionId, Result<(Box<CatchUp>, Page)>),
    /// Of [`Query::Message`], [`Query::Amend`] and [`Query::Call`].
    Message(Caller, Result<MessageState>),
    /// Of [`Query::Stream`].
    Stream {
        /// The node.
        to: NodeId,
        /// Whose items the stream contains.
        source: Source,
        /// The number in the query.
        number: u64,
        /// The items.
        items: Result<StreamPage>,
    },
    /// Of [`Query::OwnAttributes`].
    OwnAttributes(GroupKey, Result<Vec<Attribute>>),
    /// Of [`Query::Rooms`].
    Rooms(Result<RoomsPage>),
    /// Of [`Query::Facts`]: keys, and the fact of each. The read can put further keys before those of the
    /// query, see `prepend_final_dismissals`.
    Facts(Vec<FactKey>, Result<Vec<Option<Fact>>>),
}

impl Found {
    /// Why the read failed.
    #[must_use]
    pub const fn error(&self) -> Option<&StoreError> {
        match self {
            Self::Open(_, Err(error))
            | Self::Page(_, Err(error))
            | Self::Message(_, Err(error))
            | Self::Stream { items: Err(error), .. }
            | Self::OwnAttributes(_, Err(error))
            | Self::Facts(_, Err(error))
            | Self::Rooms(Err(error)) => Some(error),
            _ => None,
        }
    }
}

/// Whether a session begins.
pub type Admission = Result<Box<Opened>, Denied>;

/// What a new session needs.
#[derive(Clone, Debug)]
pub struct Opened {
    /// Its first frame.
    pub welcome: Welcome,
    /// The user's groups.
    pub groups: Memberships,
    /// What the device lacks.
    pub catch_up: CatchUp,
    /// The conversations that the user has marked as unread, and when.
    pub marked_unread: Vec<(Conversation, Timestamp)>,
}

/// What has to be known before a message is sent, recalled or amended. The fields from `accepted` to
/// `is_locked` describe the stored message with this id and sender. They have their defaults if there is
/// none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MessageState {
    /// What can keep the user from writing to the conversation.
    pub barriers: Barriers,
    /// The item of the stored message, and when it was accepted.
    pub accepted: Option<(ItemId, Timestamp)>,
    /// How the message was recalled, if it was.
    pub recalled: Option<RecalledAs>,
    /// The group or chatroom was dismissed (ended) after the message was accepted.
    pub is_dismissed: bool,
    /// If it is not empty, only these members of the group can see any copy of the message.
    pub only: Arc<[Arc<str>]>,
    /// The stored message, if it is the [interrupted](crate::model::Message::is_interrupted) beginning of a
    /// streamed message, and no complete copy exists.
    pub fragment: Option<Box<Message>>,
    /// Clients can neither change nor recall the message.
    pub is_locked: bool,
    /// The message that is to be amended, if the user sees it.
    pub target: Option<Box<Target>>,
    /// The call that a request is about.
    pub call: Option<Box<FoundCall>>,
}

/// Chatrooms that may have to be closed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RoomsPage {
    /// The rooms.
    pub rooms: Vec<ClosingRoom>,
    /// Where the next page begins, if there are more.
    pub next: Option<GroupKey>,
    /// On the first page: the message classes (types of content) that have a priority. The id in each key is
    /// the class.
    pub classes: Option<Vec<(UserKey, Priority)>>,
}

/// A chatroom that may have to be closed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClosingRoom {
    /// The room.
    pub room: GroupKey,
    /// Why it may have to be closed.
    pub closing: Closing,
}

/// Why a chatroom may have to be closed. An idle room closes only if it has no members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Closing {
    /// Its time is over.
    Due,
    /// It is idle, and the back end has asked that it closes then.
    IdleAsRequested,
    /// It has been idle for the default time.
    Idle,
}

/// Items for a stream.
#[derive(Clone, Debug, Default)]
pub struct StreamPage {
    /// The items.
    pub items: Vec<Stored>,
    /// The position up to which the log was read.
    pub upto: Seq,
}

impl Query {
    /// Who needs the result. `None`: the node itself. `Open` and `Page` carry no request number, so their
    /// caller has 0.
    #[must_use]
    pub const fn caller(&self) -> Option<Caller> {
        match self {
            Self::Open { session, .. } | Self::Page { session, .. } => Some(Caller::Session(*session, 0)),
            Self::Message { caller, .. } | Self::Amend { caller, .. } | Self::Call(caller, _) => {
                Some(*caller)
            }
            Self::Stream { .. } | Self::OwnAttributes { .. } | Self::Rooms { .. } | Self::Facts(_) => None,
        }
    }

    /// The result if the query could not be run.
    #[must_use]
    pub fn failed(&self, error: StoreError) -> Found {
        match self {
            Self::Open { session, .. } => Found::Open(*session, Err(error)),
            Self::Page { session, .. } => Found::Page(*session, Err(error)),
            Self::Message { caller, .. } | Self::Amend { caller, .. } | Self::Call(caller, _) => {
                Found::Message(*caller, Err(error))
            }
            Self::Stream { to, source, number, .. } => {
                Found::Stream { to: *to, source: *source, number: *number, items: Err(error) }
            }
            Self::OwnAttributes { room, .. } => Found::OwnAttributes(room.clone(), Err(error)),
            Self::Rooms { .. } => Found::Rooms(Err(error)),
            Self::Facts(keys) => Found::Facts(keys.clone(), Err(error)),
        }
    }
}
