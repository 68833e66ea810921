//! The errors of plain calls.

use super::Code;
use hongyan_core::replica::Refused;

/// Why a plain call has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A field is wrong.
    Invalid,
    /// The proof is wrong.
    Unauthorized,
    /// A rule forbids it.
    NotAllowed,
    /// The call, or what it names, does not exist.
    NotFound,
    /// It does not fit the stored state.
    Conflict,
    /// The body or a field is too large.
    TooLarge,
    /// It comes too soon.
    RateLimited,
    /// The node has failed.
    Internal,
    /// The node is busy.
    Unavailable,
}

impl Kind {
    /// All kinds, by their status.
    pub const ALL: [Self; 9] = [
        Self::Invalid,
        Self::Unauthorized,
        Self::NotAllowed,
        Self::NotFound,
        Self::Conflict,
        Self::TooLarge,
        Self::RateLimited,
        Self::Internal,
        Self::Unavailable,
    ];

    /// The field `error` of the response, and the label in metrics.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.name_and_status().0
    }

    /// The HTTP status of the response.
    #[must_use]
    pub const fn status(self) -> u16 {
        self.name_and_status().1
    }

    const fn name_and_status(self) -> (&'static str, u16) {
        match self {
            Self::Invalid => ("invalid", 400),
            Self::Unauthorized => ("unauthorized", 401),
            Self::NotAllowed => ("not_allowed", 403),
            Self::NotFound => ("not_found", 404),
            Self::Conflict => ("conflict", 409),
            Self::TooLarge => ("too_large", 413),
            Self::RateLimited => ("rate_limited", 429),
            Self::Internal => ("internal", 500),
            Self::Unavailable => ("unavailable", 503),
        }
    }

    /// What it means, for the reference page.
    #[must_use]
    pub const fn meaning(self) -> &'static str {
        match self {
            Self::Invalid => "A field is unknown, missing or invalid. `message` names it.",
            Self::Unauthorized => "The app key is unknown, or the proof is missing, wrong, expired or used.",
            Self::NotAllowed => "A rule forbids the call, such as a block or a mute. Or the app is disabled.",
            Self::NotFound => "There is no such call, or what the call names does not exist.",
            Self::Conflict => "The call does not fit the stored state, or needs a node to be upgraded first.",
            Self::TooLarge => "The body, a file or a field exceeds its limit.",
            Self::RateLimited => {
                "The app makes more calls than `api.calls_per_second` allows. Repeat the call later."
            }
            Self::Internal => "The node has failed. Repeat the call. Some of its changes may have been made.",
            Self::Unavailable => "The node is busy or catching up. Repeat the call, here or at another node.",
        }
    }

    pub(super) const fn of_code(code: Code) -> Self {
        match code {
            Code::Parameter | Code::Missing | Code::NoBody => Self::Invalid,
            Code::UnknownApp | Code::Signature => Self::Unauthorized,
            Code::AppDisabled | Code::Rule(_) => Self::NotAllowed,
            Code::NotFound => Self::NotFound,
            Code::NotKeptOpen | Code::TooManyWords => Self::Conflict,
            Code::TooLong | Code::BodyTooLarge => Self::TooLarge,
            Code::RateLimited => Self::RateLimited,
            Code::Internal => Self::Internal,
        }
    }

    pub(super) const fn of_refusal(refused: &Refused) -> Self {
        match refused {
            Refused::Invalid(_) | Refused::BadTime { .. } => Self::Invalid,
            Refused::NoMessage => Self::NotFound,
            Refused::Full { .. } | Refused::OutOfOrder | Refused::Outdated(_) => Self::Conflict,
            Refused::SlowMode(_) | Refused::TooManyCalls(_) => Self::RateLimited,
            Refused::Failed => Self::Internal,
            Refused::Busy(_) => Self::Unavailable,
            Refused::Blocked { .. }
            | Refused::NotAllowed(_)
            | Refused::TokenRevoked
            | Refused::Muted { .. }
            | Refused::NotMember { .. }
            | Refused::Rule(..)
            | Refused::Policy(_)
            | Refused::OutOfScope(_)
            | Refused::CallOver
            | Refused::CallUnknown(_) => Self::NotAllowed,
        }
    }
}
