//! Errors that clients see: words, close codes and HTTP statuses (`docs/protocol.md`, section 5).

use hongyan_core::{contacts::Why, model::Timestamp, replica::Refused, store::StoreError};
use hongyan_hub::NotRegistered;
use serde::{Deserialize, Serialize};
use std::fmt;

/// An error code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Code {
    /// Invalid JSON, or an invalid field.
    BadFrame,
    /// The token is invalid.
    BadToken,
    /// The token has expired or was revoked.
    TokenExpired,
    /// The user is banned.
    Banned,
    /// The server does not support this version of the protocol.
    UnsupportedVersion,
    /// The content or the message is too large.
    TooLarge,
    /// The client sends too many requests.
    RateLimited,
    /// The receiver has blocked the sender.
    Blocked,
    /// The time of a message id is wrong.
    BadTime,
    /// The user is muted in the group.
    Muted,
    /// The user is not a member of the group.
    NotMember,
    /// The user may not do this.
    NotAllowed,
    /// There are too many members or attributes.
    Full,
    /// What the request refers to does not exist.
    NotFound,
    /// The server does not support this yet.
    NotSupported,
    /// The server is overloaded, starting or shutting down.
    Busy,
    /// There is no such polling session.
    SessionGone,
    /// The client has been silent for too long.
    Timeout,
    /// The device has a newer session.
    Replaced,
    /// Too many sessions, or too many frames for too long.
    TooMany,
    /// An internal error of the server.
    Internal,
    /// The message could overtake an earlier one that was refused.
    OutOfOrder,
    /// The message contains a word that the app does not allow.
    Sensitive,
    /// Only friends may do this.
    NotFriends,
}

impl Code {
    /// All codes.
    pub const ALL: &[Self] = &[
        Self::BadFrame,
        Self::BadToken,
        Self::TokenExpired,
        Self::Banned,
        Self::UnsupportedVersion,
        Self::TooLarge,
        Self::RateLimited,
        Self::Blocked,
        Self::BadTime,
        Self::Muted,
        Self::NotMember,
        Self::NotAllowed,
        Self::Full,
        Self::NotFound,
        Self::NotSupported,
        Self::Busy,
        Self::SessionGone,
        Self::Timeout,
        Self::Replaced,
        Self::TooMany,
        Self::Internal,
        Self::OutOfOrder,
        Self::NotFriends,
    ];

    /// The word in frames, logs and metrics.
    #[must_use]
    pub const fn word(self) -> &'static str {
        self.row().0
    }

    /// The WebSocket close code.
    #[must_use]
    pub const fn close(self) -> u16 {
        self.row().1
    }

    /// The HTTP status.
    #[must_use]
    pub const fn status(self) -> u16 {
        self.row().2
    }

    const fn of_rule(why: Why) -> Self {
        match why {
            Why::UnknownField
            | Why::UnknownKey
            | Why::UnknownGroupKey
            | Why::TooLong
            | Why::GroupTextTooLong
            | Why::TooManyUsers
            | Why::NotNumber
            | Why::OutOfRange
            | Why::BadToken => Self::BadFrame,
            Why::NoUser | Why::NoGroup | Why::NotHosted | Why::NoRequest => Self::NotFound,
            Why::GroupFull | Why::TooMany | Why::OwnListFull | Why::OtherListFull => Self::Full,
            Why::BlockedByOther | Why::BlockedByUser => Self::Blocked,
            Why::NotMember => Self::NotMember,
            Why::NotFriends => Self::NotFriends,
            Why::NotAllowed
            | Why::GroupExists
            | Why::Closed
            | Why::OwnerStays
            | Why::OwnerAsManager
            | Why::Decided
            | Why::AlreadyFriends
            | Why::AddsNobody
            | Why::Oneself => Self::NotAllowed,
        }
    }

    const fn row(self) -> (&'static str, u16, u16) {
        match self {
            Self::BadFrame => ("bad_frame", 4400, 400),
            Self::BadToken => ("bad_token", 4401, 401),
            Self::TokenExpired => ("token_expired", 4401, 401),
            Self::Banned => ("banned", 4403, 403),
            Self::UnsupportedVersion => ("unsupported_version", 4406, 406),
            Self::TooLarge => ("too_large", 1009, 413),
            Self::RateLimited => ("rate_limited", 4429, 429),
            Self::Blocked => ("blocked", 4403, 403),
            Self::BadTime => ("bad_time", 4400, 400),
            Self::Muted => ("muted", 4403, 403),
            Self::NotMember => ("not_member", 4403, 403),
            Self::NotAllowed => ("not_allowed", 4403, 403),
            Self::Full => ("full", 4403, 403),
            Self::NotFound => ("not_found", 4404, 404),
            Self::NotSupported => ("not_supported", 4400, 400),
            Self::Busy => ("busy", 1013, 503),
            Self::SessionGone => ("session_gone", 4404, 404),
            Self::Timeout => ("timeout", 4408, 408),
            Self::Replaced => ("replaced", 4409, 409),
            Self::TooMany => ("too_many", 4429, 429),
            Self::Internal => ("internal", 1011, 500),
            Self::OutOfOrder => ("out_of_order", 4400, 400),
            Self::Sensitive => ("sensitive_word", 4403, 403),
            Self::NotFriends => ("not_friends", 4403, 403),
        }
    }
}

/// An error that is sent to a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{message}")]
pub struct ClientError {
    /// For programs.
    pub code: Code,
    /// For people.
    pub message: String,
    /// Milliseconds after which the client can repeat the request.
    pub retry_after: Option<u64>,
    /// The server's time, if the client's was wrong.
    pub time: Option<Timestamp>,
}

impl ClientError {
    /// An error.
    #[must_use]
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self { code, message: message.into(), retry_after: None, time: None }
    }

    /// A field is invalid. `why` continues the sentence that begins with its name.
    #[must_use]
    pub fn field(name: &str, why: impl fmt::Display) -> Self {
        Self::new(Code::BadFrame, format!("{name} {why}"))
    }

    /// Adds the time after which the client can repeat the request.
    #[must_use]
    pub fn retry_after(self, milliseconds: u64) -> Self {
        Self { retry_after: Some(milliseconds), ..self }
    }
}

impl From<&Refused> for ClientError {
    fn from(why: &Refused) -> Self {
        let code = match why {
            Refused::Blocked { .. } => Code::Blocked,
            Refused::Banned { .. } => Code::Banned,
            Refused::TokenRevoked => Code::TokenExpired,
            Refused::Muted { .. } => Code::Muted,
            Refused::NotMember { .. } => Code::NotMember,
            Refused::NotAllowed(_) => Code::NotAllowed,
            Refused::Full { .. } => Code::Full,
            Refused::BadTime { .. } => Code::BadTime,
            Refused::Invalid(_) => Code::BadFrame,
            Refused::Busy(_) => Code::Busy,
            Refused::OutOfOrder => Code::OutOfOrder,
            Refused::NoMessage => Code::NotFound,
            Refused::Outdated(_) => Code::NotSupported,
            Refused::Rule(why, _) => Code::of_rule(*why),
            _ => Code::Internal,
        };
        let error = Self::new(code, why.to_string());
        match why {
            Refused::Busy(wait) => Self { retry_after: u64::try_from(wait.as_millis()).ok(), ..error },
            Refused::BadTime { now } => Self { time: Some(*now), ..error },
            _ => error,
        }
    }
}

impl From<NotRegistered> for ClientError {
    fn from(why: NotRegistered) -> Self {
        match why {
            NotRegistered::Store(error) => error.into(),
            NotRegistered::Refused(why) => (&why).into(),
        }
    }
}

impl From<StoreError> for ClientError {
    fn from(error: StoreError) -> Self {
        tracing::error!(%error, "the store cannot be read");
        Self::from(&Refused::from(error))
    }
}
