//! The vendor's codes for errors.

use super::{dialect::Dialect, frame::Outgoing};
use hongyan_api::tags;
use hongyan_core::{model::Kind, replica::Refused, rights::Rule, store::StoreError};
use hongyan_edge::{
    protocol::errors::{ClientError, Code},
    session::End,
};
use hongyan_interfaces::files::FileError;

/// The status of a request that has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failure(pub u16);

impl Failure {
    pub const INVALID: Self = Self(33_003);
    pub const NOT_SUPPORTED: Self = Self(20_606);
    pub const INTERNAL: Self = Self(25_104);
    pub const SEND_FAILED: Self = Self(30_014);
    pub const TOO_LARGE: Self = Self(30_016);
    pub const SENSITIVE: Self = Self(21_501);
    pub const NOT_IN_ROOM: Self = Self(23_406);
    pub const NO_MESSAGE_TO_RECALL: Self = Self(25_101);
    pub const NOT_THE_SENDER: Self = Self(25_107);
    pub const NO_MESSAGE_TO_EXPAND: Self = Self(22_201);
    pub const BAD_EXPANSION: Self = Self(22_203);
    pub const SOME_ATTRIBUTES_FAILED: Self = Self(23_428);
    pub const TOO_MANY_CHANGES: Self = Self(23_429);
    pub const TOO_MANY_TAGS: Self = Self(26_004);
    pub const NO_TAG: Self = Self(33_100);

    /// The status for an error in a conversation of this kind.
    pub const fn of(error: &ClientError, kind: Kind) -> Self {
        Self(match (error.code, kind) {
            (Code::Blocked | Code::NotFriends, _) => 405,
            (Code::Sensitive | Code::Contains(_), _) => Self::SENSITIVE.0,
            (Code::NotMember, Kind::Chatroom) => Self::NOT_IN_ROOM.0,
            (Code::NotMember, _) => 22_406,
            (Code::Muted, Kind::Chatroom) => 23_408,
            (Code::Muted, Kind::Private) => 20_106,
            (Code::Muted, _) => 22_408,
            (Code::Banned, Kind::Chatroom) => 23_409,
            (Code::NotFound, Kind::Chatroom) => 23_410,
            (Code::Full, Kind::Chatroom) => 23_411,
            (Code::Full, _) => 34_013,
            (Code::Policy(Rule::CreateRooms), _) => 23_410,
            (Code::Policy(Rule::OpenRooms), _) => Self::NOT_IN_ROOM.0,
            (
                Code::NotAllowed
                | Code::CardClosed
                | Code::CardChanged
                | Code::Banned
                | Code::OutOfScope
                | Code::Policy(_),
                _,
            ) => 20_605,
            (Code::RateLimited | Code::Busy | Code::SlowMode, _) => 20_604,
            (Code::CheckFailed, _) => Self::SEND_FAILED.0,
            (Code::TooLarge, _) => Self::TOO_LARGE.0,
            (Code::BadFrame | Code::NotFound, _) => Self::INVALID.0,
            (Code::NotSupported, _) => Self::NOT_SUPPORTED.0,
            _ => Self::INTERNAL.0,
        })
    }

    /// The status for an error when a message is changed.
    pub const fn of_amendment(error: &ClientError, kind: Kind) -> Self {
        match error.code {
            Code::NotFound => Self::NO_MESSAGE_TO_EXPAND,
            Code::Full => Self(34_010),
            _ => Self::of(error, kind),
        }
    }

    /// The status for an error when an attribute of a chatroom is changed.
    pub const fn of_attribute(error: &ClientError) -> Self {
        match error.code {
            Code::Full => Self(23_423),
            Code::NotAllowed => Self(23_424),
            Code::NotFound => Self(23_427),
            _ => Self::of(error, Kind::Chatroom),
        }
    }
}

impl From<ClientError> for Failure {
    fn from(error: ClientError) -> Self {
        Self::of(&error, Kind::Private)
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        ClientError::from(error).into()
    }
}

impl From<Refused> for Failure {
    fn from(why: Refused) -> Self {
        ClientError::from(&why).into()
    }
}

impl From<tags::Error> for Failure {
    fn from(error: tags::Error) -> Self {
        match error {
            tags::Error::TooManyTags | tags::Error::TooManyConversations => Self::TOO_MANY_TAGS,
            tags::Error::UnknownTag => Self::NO_TAG,
            tags::Error::Store(error) => error.into(),
            tags::Error::Refused(why) => why.into(),
        }
    }
}

impl From<FileError> for Failure {
    fn from(error: FileError) -> Self {
        tracing::debug!(%error, "a request of a RongCloud client about a file has failed");
        Self(34_011)
    }
}

/// The frame that refuses a connection for good. Without one, the client tries other nodes, and then tries
/// again.
pub fn refusal(code: Code, dialect: Dialect) -> Option<Outgoing> {
    Some(Outgoing::Refused(match code {
        // Not 1, which polling clients of these versions take for a redirect.
        Code::UnsupportedVersion => 2,
        Code::TokenExpired if dialect.knows_expiry() => 10,
        Code::BadToken | Code::TokenExpired => 4,
        Code::Banned => 9,
        _ => return None,
    }))
}

/// The frame that ends a session for good. Without one, the client connects again.
///
/// There is a status for redirects, but clients then depend on the navigation address, and some do not return
/// to their chatrooms.
pub const fn farewell(end: End) -> Option<Outgoing> {
    match end {
        End::Code(Code::Banned) => Some(Outgoing::Disconnect(2)),
        End::Code(Code::BadToken | Code::TokenExpired) => Some(Outgoing::Disconnect(7)),
        _ => None,
    }
}
