//! The interface of the state machine: the [`Input`]s that its driver passes in, and the [`Effect`]s that the
//! driver carries out.
//!
//! A [`Request`] is the input by which a client or a back end asks for something. It ends with an [`Answer`]
//! or a refusal.

use super::{Found, Frame, NewPiece, Piece, Query};
use crate::{
    account::Denied,
    calls::{self, Signal},
    log::{Amend, ConversationSetting, FactKey, FactValue, GroupKey, Item, ItemId, RecallMarks, Vector},
    model::{
        Content, Conversation, DeviceId, Flags, Kind, Marks, Message, MessageId, NodeId, Push, Timestamp,
        UserKey,
    },
    read::{Attribute, CatchUp, Entry, Member, NotResumed},
    refused::Refused,
    store::{Appended, Batch, StoreError},
};
use bytes::Bytes;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// A session of a device on this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SessionId(pub u64);

/// Who gets the answer to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Caller {
    /// A session, with the number that its client gave to the request.
    Session(SessionId, u64),
    /// The server API.
    Api(u64),
}

impl Caller {
    /// Whether the request comes from a user's device. Many limits and locks apply only to those, because the
    /// server API is trusted.
    #[must_use]
    pub const fn is_client(self) -> bool {
        matches!(self, Self::Session(..))
    }
}

/// The direction of a change of members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberChange {
    /// Users become members.
    Join,
    /// Users stop being members.
    Leave,
}

impl MemberChange {
    /// The request with which a user joins or leaves `group`.
    #[must_use]
    pub fn request(self, group: &GroupKey) -> Request {
        Request::Member { kind: group.kind, group: group.key.id().into(), joined: self == Self::Join }
    }
}

/// Which streams of text a node ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Abandoned {
    /// Those whose writers have gone.
    Overdue,
    /// All of them, because the only node shuts down.
    All,
}

/// A device connects. Its token has been checked.
#[derive(Clone, Debug, PartialEq)]
pub struct Open {
    /// The number of the new session.
    pub session: SessionId,
    /// The user.
    pub user: UserKey,
    /// The device, or [`Self::NO_DEVICE`].
    pub device: DeviceId,
    /// When the token was issued.
    pub token_issued: Timestamp,
    /// What the device has. `None` if it has never been connected, or has lost its storage.
    pub cursor: Option<Vector>,
    /// Entries that may be sent before the device has acknowledged the first of them.
    pub window: u32,
    /// Whether the device gets amendments as entries.
    pub amendments: bool,
    /// The groups that it has to know. Unless these are all, it has to stay [held](Self::HELD).
    pub groups: crate::read::NeededGroups,
    /// What the session may do. The edge, which handles the connections of clients, has checked all rules
    /// that need no state.
    pub rights: Arc<crate::rights::Rights>,
}

impl Open {
    /// The [`Self::window`] of a device that names its cursor later. The session gets no entries until
    /// [`Input::Resume`].
    pub const HELD: u32 = u32::MAX;
    /// The [`Self::device`] of a session that only makes requests. Such a session replaces no other one, and
    /// its user does not count as online.
    pub const NO_DEVICE: &str = "";
}

/// The settings of apps that the state machine needs apart from the rights of a session. Each field has the
/// keys of apps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AppRules {
    /// Their clients can send private messages only to friends.
    pub friends_only: BTreeSet<Arc<str>>,
    /// Their chatrooms close only if the back end asks for it, because clients cannot create them again.
    pub lasting_rooms: BTreeSet<Arc<str>>,
}

/// An input of the state machine.
#[derive(Clone, Debug)]
pub enum Input {
    /// A device connects.
    Open(Open),
    /// A session that was opened with [`Open::HELD`] begins this catch-up, with this window. Only after its
    /// [`Effect::Welcome`].
    Resume(SessionId, Box<CatchUp>, u32),
    /// A session has ended.
    Close(SessionId),
    /// A device has processed its first `n` entries.
    Ack(SessionId, u64),
    /// A request of a user, or of the server API for a user. A session may send requests only after its
    /// [`Effect::Welcome`].
    Request(Caller, UserKey, Request),
    /// The result of the last [`Effect::Append`].
    Appended(Appended),
    /// The store could not write the batch. The state machine will repeat the [`Effect::Append`].
    NotAppended(StoreError),
    /// The store has been writing the batch for several seconds. Until it has finished, requests are refused.
    Stalled,
    /// The state of the store's disk space has changed. Until the first such input, space counts as free.
    Space(crate::store::Space),
    /// The result of an [`Effect::Read`].
    Found(Found),
    /// The changes of apps up to this position are in effect. Until then, the users of an app that another
    /// node has changed get nothing.
    AppsApplied(crate::store::Seq),
    /// The settings of the apps have changed.
    AppRules(AppRules),
    /// The apps with the webhook `messages`, and the time that their receivers need for an event. See
    /// [`Pace`](super::Pace).
    EventTimes(std::collections::BTreeMap<Arc<str>, std::time::Duration>),
    /// Another node supports this feature level. Follows [`Self::LinkUp`].
    Level(NodeId, u32),
    /// A link to another node is up.
    LinkUp(NodeId),
    /// The link is down.
    LinkDown(NodeId),
    /// Another node has sent this.
    Frame(NodeId, Frame),
    /// The number of other nodes that start a new cluster together with this one has become known, see
    /// [`Options::founders`](super::Options::founders).
    Founders(usize),
    /// What the node has found out about the clocks of its peers, and about its name. Replaces the earlier
    /// observations.
    Observed(super::Observations),
    /// A peer has items of this node's current series that the store lacks, although its vector covers them.
    /// The node then serves nobody, because it may lack a ban. It still sends its peers what only it has.
    Gap,
    /// This node has failed to store a recall that a peer has. It serves nobody until its space changes.
    MissedRecall,
    /// An operator has given up what a repair has dropped, see
    /// [`Options::doubtful`](super::Options::doubtful).
    LossAccepted,
    /// Time has passed.
    Tick,
}

/// A problem that an operator has to know about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Problem {
    /// An item is invalid, or this version does not know it, see
    /// [`Body::Unreadable`](crate::log::Body::Unreadable).
    Unreadable(ItemId),
    /// Another node has items of this node that this process should have written, but did not.
    UnknownOwnItems,
    /// This node has started with an old copy of its store, and has continued a series of which another node
    /// has more. It cannot get these items.
    SkippedOwnItems,
    /// This node has reported more users or chatroom members than another one keeps.
    TooManyUsers(NodeId),
}

/// An instruction to the driver, which carries out all effects in order.
#[derive(Clone, Debug)]
pub enum Effect {
    /// Append this to the log, then report [`Input::Appended`]. There is one at a time.
    Append(Batch),
    /// Add items to the last batch, unless the store has already begun to write it. See [`Batch::extend`].
    Extend(Batch),
    /// Pass a peer's commit to [`Store::cache`](crate::store::Store::cache).
    Cache(Bytes),
    /// Read this on another thread, then report [`Input::Found`].
    Read(Query),
    /// Send a frame to another node. Dropped if there is no link.
    Send(NodeId, Frame),
    /// Break the link to another node, which does not follow the protocol.
    Disconnect(NodeId, &'static str),
    /// Tell the operator about a problem.
    Report(Problem),
    /// The session has begun.
    Welcome(SessionId, Welcome),
    /// Send an entry.
    Entry(SessionId, Entry),
    /// Send a status message, such as a typing indicator. It is not stored.
    Status(SessionId, Arc<Message>),
    /// Send a signal of a call. It is not stored.
    Signal(SessionId, Arc<Signal>),
    /// Send a piece of a streamed message to these sessions. It is not an entry.
    Piece(Vec<SessionId>, Piece),
    /// The session's piece has replaced the whole text of a stream, so readers get this many bytes again. The
    /// bytes count for the rate limit of the session's user.
    Charge(SessionId, usize),
    /// A message that the session's user has sent was delivered to the other user of this conversation.
    Delivered(SessionId, Conversation, MessageId),
    /// A watched user is now online (`true`) or offline (`false`).
    Presence(SessionId, Arc<str>, bool),
    /// The session may have lost the right to watch these users, because a membership or a friendship has
    /// ended. See [`Request::Unwatch`].
    RecheckWatch(SessionId, Vec<UserKey>),
    /// Send the cursor. It covers exactly what the device has after this number of entries in the session.
    Cursor(SessionId, u64, Arc<Vector>),
    /// Send a message of a chatroom, or its recall, to these sessions. It is not an entry.
    RoomItem(Vec<SessionId>, Arc<Item>),
    /// Tell these sessions that an attribute of a chatroom has changed.
    RoomAttribute(Vec<SessionId>, Arc<str>, Attribute),
    /// Tell these sessions that they are no longer in a chatroom.
    RoomEnded(Vec<SessionId>, Arc<str>, RoomEnd),
    /// Tell these sessions the new interval of a chatroom's slow mode.
    SlowMode(Vec<SessionId>, Arc<str>, std::time::Duration),
    /// The user has changed a setting of a conversation.
    Setting(SessionId, Conversation, ConversationSetting, bool),
    /// Tell these sessions to read something again.
    Hint(Vec<SessionId>, crate::log::Hint),
    /// Tell these sessions that the name, the members or the mutes of a group have changed.
    GroupChanged(Vec<SessionId>, Conversation),
    /// Tell these sessions that their right to write may have changed: in this conversation, or in any.
    PermissionChanged(Vec<SessionId>, Option<Conversation>),
    /// The session has caught up. From now on, it gets new entries at once.
    Live(SessionId),
    /// End the session.
    Kick(SessionId, Kick),
    /// Answer a request.
    Reply(Caller, Result<Answer, Refused>),
}

/// The content of the first frame that a session sends to its device.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Welcome {
    /// The user's name.
    pub name: Arc<str>,
    /// The URL of the user's picture.
    pub portrait: Arc<str>,
    /// Why the session does not get everything since the device was last connected.
    pub why: Option<NotResumed>,
}

/// Why a session is ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kick {
    /// The device has a newer session.
    Replaced,
    /// The user was banned until this time.
    Banned(Timestamp),
    /// The token was revoked.
    TokenRevoked,
    /// The user's data cannot be read.
    Failed,
    /// The node's cache of the user's groups may be wrong. A new session reads them again.
    Stale,
}

impl From<Denied> for Kick {
    fn from(why: Denied) -> Self {
        match why {
            Denied::Deactivated | Denied::Removed => Self::Banned(Timestamp::MAX),
            Denied::Banned(until) => Self::Banned(until),
            Denied::Revoked => Self::TokenRevoked,
        }
    }
}

/// A message to be sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outgoing {
    /// Chosen by the client. A second message with the same `cid` has no effect.
    pub cid: MessageId,
    /// Kind of the conversation.
    pub kind: Kind,
    /// Receiving user or group.
    pub to: Arc<str>,
    /// Class, such as `RC:TxtMsg`.
    pub class: Arc<str>,
    /// Content.
    pub content: Content,
    /// Properties.
    pub flags: Flags,
    /// Push notification.
    pub push: Option<Box<Push>>,
    /// If it is not empty, only these members of the group receive the message.
    pub only: Arc<[Arc<str>]>,
    /// Further properties.
    pub marks: Marks,
    /// Whether blocks and mutes apply. Always for clients, optional for the server API.
    pub check_allowed: bool,
    /// Whether this may be a repetition of a message that was sent before.
    pub again: bool,
    /// The request number of the session's previous message, which this one must not overtake.
    pub follows: Option<u64>,
}

/// A request of a user or of the server API.
#[derive(Clone, Debug, PartialEq)]
pub enum Request {
    /// Send a message.
    Send(Outgoing),
    /// Store the record of a new call. For sessions only.
    Dial(Outgoing),
    /// Take a step in a call.
    Call {
        /// Its conversation.
        conversation: Conversation,
        /// The id of its record.
        id: MessageId,
        /// The user's device.
        device: DeviceId,
        /// The seat of that device in a group call.
        seat: Option<calls::SeatId>,
        /// The step.
        step: calls::Step,
    },
    /// Mark a conversation as read.
    Read {
        /// The conversation.
        conversation: Conversation,
        /// Covers what was read.
        upto: Vector,
        /// The newest message that was read. The other user of a private conversation gets a receipt for it.
        newest: Option<MessageId>,
        /// Whether the conversation is also removed from the list.
        removed: bool,
    },
    /// Recall one of the user's messages.
    Recall {
        /// Kind of its conversation.
        kind: Kind,
        /// Its receiver.
        to: Arc<str>,
        /// Its id. The caller has made sure that the user sent it.
        id: MessageId,
        /// An explanation.
        extra: Arc<str>,
        /// How clients show it.
        marks: RecallMarks,
    },
    /// Write a recall that was lost, whether this node has removed the message's content or not.
    RepeatRecall(Box<crate::log::Recall>),
    /// Change a message.
    Amend {
        /// Its conversation.
        conversation: Conversation,
        /// Its id.
        id: MessageId,
        /// The change.
        change: Amend,
    },
    /// Edit one of the user's messages, and lock it against the changes of clients. For the server API only.
    Lock {
        /// Its conversation.
        conversation: Conversation,
        /// Its id.
        id: MessageId,
        /// The new content.
        content: Content,
    },
    /// Leave a group as of an earlier time, such as that of the user's erasure.
    LeaveAt(GroupKey, Timestamp),
    /// Join a group as of an earlier time: that of a membership in another service.
    JoinAt(GroupKey, Timestamp),
    /// Store an [imported](Message::is_imported) message of the user. The caller has checked whether it is
    /// stored already. Blocks and mutes do not apply.
    Import(Box<Message>),
    /// Append text to a streamed message.
    Piece(Box<NewPiece>),
    /// Get the text so far of one of the user's streams. The answer is [`Answer::Done`] if its writer has
    /// just finished the stream, and [`Refused::OutOfOrder`] if this node does not know the stream. An
    /// interrupted or discarded stream is refused as ended.
    Streamed(MessageId),
    /// List the streams that this node has to end.
    Abandoned(Abandoned),
    /// Drop the newest items from memory, as part of a purge.
    Purge,
    /// Store an event for a back end.
    Event(Box<crate::log::Event>),
    /// Set or remove a fact.
    Set {
        /// The key.
        key: FactKey,
        /// The value. `None` removes it.
        value: Option<FactValue>,
        /// The timestamp of the fact that the caller has read. The new fact gets a later one.
        replaces: Timestamp,
    },
    /// Change the fact that has this timestamp. The new one is dated just after it, so a removal on another
    /// node always wins.
    Revise(FactKey, FactValue, Timestamp),
    /// Remove the fact that has this timestamp. The removal is dated just after it, so every newer value
    /// wins, even an imported one.
    Withdraw(FactKey, Timestamp),
    /// Make sure that the cluster has this feature level.
    Level(u32),
    /// Whether a connected user can be in one more group at the request of a client.
    MayJoin,
    /// Join or leave a group.
    Member {
        /// Kind of the group.
        kind: Kind,
        /// Id of the group.
        group: Arc<str>,
        /// Whether the user joins.
        joined: bool,
    },
    /// Receive [`Effect::Presence`] for these users instead of the previous ones. For sessions only.
    Watch(Vec<UserKey>),
    /// The session sees these users as offline from now on.
    Unwatch(SessionId, Vec<UserKey>),
    /// Which of these users are online.
    Online(Vec<UserKey>),
    /// Let a session of the user take part in a chatroom.
    EnterRoom {
        /// The session. It has to be on this node.
        session: SessionId,
        /// The room.
        room: GroupKey,
        /// Whether the user stays a member while offline.
        stays: bool,
        /// The name in the token of a visitor, who is not stored.
        name: Option<Arc<str>>,
    },
    /// Let all sessions of the user take part in a chatroom, on all nodes.
    EnterRoomEverywhere(GroupKey),
    /// Let a session leave a chatroom.
    LeaveRoom(SessionId, GroupKey),
    /// List the members of a chatroom by the time when they joined.
    RoomMembers {
        /// The room.
        room: GroupKey,
        /// Maximum number of members.
        limit: usize,
        /// Whether those who joined last come first.
        newest: bool,
    },
    /// Which of these users are in the chatroom.
    InRoom(GroupKey, Vec<Arc<str>>),
    /// The chatrooms that a session on this node has entered.
    RoomsOf(SessionId),
    /// How long the user still has to wait in a chatroom whose slow mode has this interval.
    SlowModeWait(GroupKey, std::time::Duration),
}

/// The answer to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The message is stored, or was sent if it is a status message.
    Sent {
        /// Its id.
        id: MessageId,
        /// When it was accepted.
        at: Timestamp,
        /// Whether it had been stored before.
        duplicate: bool,
    },
    /// Done, and on disk.
    Done,
    /// The message was not stored, because the chatroom has too many.
    Discarded {
        /// The id that the message would have.
        id: MessageId,
        /// The time.
        at: Timestamp,
    },
    /// To a request about a call.
    Call(CallAnswer),
    /// Open streams with their whole texts.
    Streams(Vec<Piece>),
    /// Ids of the users who are online, or in the chatroom.
    Online(Vec<Arc<str>>),
    /// Chatrooms.
    Rooms(Vec<GroupKey>),
    /// A time that the user has to wait.
    Wait(std::time::Duration),
    /// Members of a chatroom.
    Room {
        /// Number of all members.
        total: usize,
        /// Some of them, and when they joined.
        members: Vec<Member>,
        /// The names of those of them who have entered as visitors.
        names: VisitorNames,
    },
}

/// The names in the tokens of visitors, by user id. Once a user is registered, the stored name applies instead.
pub type VisitorNames = BTreeMap<Arc<str>, Arc<str>>;

/// The answer to a request about a call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallAnswer {
    /// This record of a new call is stored.
    Dialled(Arc<Item>),
    /// The record with its amendments.
    Record(Arc<Item>),
    /// This change is stored.
    Changed(calls::Change),
    /// The device has a seat in a group call.
    Seated {
        /// The seat.
        seat: calls::SeatId,
        /// The record with its amendments, and with this seat.
        record: Arc<Item>,
        /// See [`calls::Change::connects`].
        connects: bool,
    },
    /// The record with its amendments, of which the latest are new rings.
    Rung(Arc<Item>),
    /// The device may use the relay.
    MayRelay {
        /// Its seat.
        pass: calls::Pass,
        /// The nodes that the record names as its relays.
        relays: Vec<NodeId>,
    },
}

impl From<CallAnswer> for Answer {
    fn from(answer: CallAnswer) -> Self {
        Self::Call(answer)
    }
}

/// Why users are no longer in a chatroom.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoomEnd {
    /// It was closed.
    Closed,
    /// The user was banned from it.
    Banned,
}
