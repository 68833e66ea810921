//! The codes of errors: words, close codes and HTTP statuses (`docs/protocol.md`, section 13).

use crate::{refused::Refused, rights::Rule, text::MaskKind, why::Why};
use serde::{Deserialize, Serialize};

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
    /// The scope of the token does not allow this.
    OutOfScope,
    /// The user has to wait before the next message to this chatroom.
    SlowMode,
    /// This rule of the app's policy forbids it.
    Policy(Rule),
    /// The call is over for this device.
    CallOver,
    /// The app's calls need a relay, and the node has none.
    NoRelay,
    /// The webhook `before_send` has given no valid answer.
    CheckFailed,
    /// A mask of the app refuses the text.
    Contains(MaskKind),
    /// The card takes no more answers.
    CardClosed,
    /// The answer is to an earlier version of its card.
    CardChanged,
}

impl Code {
    /// All codes but [`Self::Policy`] and [`Self::Contains`].
    const SINGLE: &[Self] = &[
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
        Self::Sensitive,
        Self::NotFriends,
        Self::OutOfScope,
        Self::SlowMode,
        Self::CallOver,
        Self::NoRelay,
        Self::CheckFailed,
        Self::CardClosed,
        Self::CardChanged,
    ];

    /// All codes that clients can get.
    pub fn all() -> impl Iterator<Item = Self> {
        let rules = Rule::ALL.iter().filter(|rule| rule.has_code());
        let of_masks = MaskKind::ALL.map(Self::Contains);
        Self::SINGLE.iter().copied().chain(rules.map(|rule| Self::Policy(*rule))).chain(of_masks)
    }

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

    /// The code of a refusal.
    #[must_use]
    pub const fn of(why: &Refused) -> Self {
        match why {
            Refused::Blocked { .. } => Self::Blocked,
            Refused::TokenRevoked => Self::TokenExpired,
            Refused::Muted { .. } => Self::Muted,
            Refused::NotMember { .. } => Self::NotMember,
            Refused::NotAllowed(_) => Self::NotAllowed,
            Refused::Full { .. } => Self::Full,
            Refused::BadTime { .. } => Self::BadTime,
            Refused::Invalid(_) => Self::BadFrame,
            Refused::Busy(_) => Self::Busy,
            Refused::OutOfOrder => Self::OutOfOrder,
            Refused::NoMessage | Refused::CallUnknown(_) => Self::NotFound,
            Refused::Outdated(_) => Self::NotSupported,
            Refused::Rule(why, _) => Self::of_rule(*why),
            Refused::Policy(rule) => Self::Policy(*rule),
            Refused::OutOfScope(_) => Self::OutOfScope,
            Refused::SlowMode(_) => Self::SlowMode,
            Refused::CallOver => Self::CallOver,
            Refused::TooManyCalls(_) => Self::RateLimited,
            Refused::Failed => Self::Internal,
        }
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

    /// The word, the WebSocket close code and the HTTP status.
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
            Self::OutOfScope => ("out_of_scope", 4403, 403),
            Self::SlowMode => ("slow_mode", 4429, 429),
            Self::Policy(rule) => (rule.code(), 4403, 403),
            Self::CallOver => ("call_over", 4403, 403),
            Self::NoRelay => ("no_relay", 4400, 400),
            Self::CheckFailed => ("check_failed", 1013, 503),
            Self::CardClosed => ("card_closed", 4403, 403),
            Self::CardChanged => ("card_changed", 4403, 403),
            Self::Contains(kind) => (kind.code(), 4403, 403),
        }
    }
}
