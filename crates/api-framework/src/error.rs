//! Errors of calls. A plain call shows the [`Kind`] of an error, one of RongCloud's calls its [`Code`].

mod kind;

use hongyan_core::{
    contacts::Why,
    model::{BadId, Timestamp},
    replica::Refused,
    store::StoreError,
};
use hongyan_hub::ActionError;
pub use kind::Kind;

/// The errors of RongCloud's calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Code {
    /// There is no such call.
    NotFound,
    /// The server has failed or is busy. It is the only code with a 5xx status, after which SDKs try another
    /// host.
    Internal,
    /// There is no app with this key.
    UnknownApp,
    /// A parameter is invalid.
    Parameter,
    /// A required parameter is missing. Reported as [`Code::Parameter`], or as [`Code::NoBody`] if there are
    /// no parameters at all.
    Missing,
    /// The body is empty, although parameters are required.
    NoBody,
    /// The signature is invalid, or a header is missing.
    Signature,
    /// A parameter is too long.
    TooLong,
    /// The app is disabled.
    AppDisabled,
    /// The app makes too many calls.
    RateLimited,
    /// The body is too large.
    BodyTooLarge,
    /// The chatroom is not kept open. The only error with a status of 200.
    NotKeptOpen,
    /// The app would have too many sensitive words.
    TooManyWords,
    /// A rule of profiles, friends or hosted groups refuses the call.
    Rule(Why),
}

/// How responses and metrics show a [`Code`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Numbers {
    /// The field `code` of the response.
    pub number: u16,
    /// The HTTP status of the response.
    pub status: u16,
    /// The number as a text, for metrics.
    pub label: &'static str,
}

impl Code {
    /// All codes that callers can see, except [`Self::Rule`].
    pub const ALL: [Self; 12] = [
        Self::NotFound,
        Self::Internal,
        Self::UnknownApp,
        Self::Parameter,
        Self::NoBody,
        Self::Signature,
        Self::TooLong,
        Self::AppDisabled,
        Self::RateLimited,
        Self::BodyTooLarge,
        Self::NotKeptOpen,
        Self::TooManyWords,
    ];

    /// All codes that callers can see.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().chain(Why::ALL.iter().copied().map(Self::Rule))
    }

    /// How responses and metrics show it.
    #[must_use]
    pub const fn numbers(self) -> Numbers {
        let (number, status, label) = match self {
            Self::NotFound => (404, 404, "404"),
            Self::Internal => (1000, 500, "1000"),
            Self::UnknownApp => (1001, 401, "1001"),
            Self::Parameter | Self::Missing => (1002, 400, "1002"),
            Self::NoBody => (1003, 400, "1003"),
            Self::Signature => (1004, 401, "1004"),
            Self::TooLong => (1005, 400, "1005"),
            Self::AppDisabled => (1006, 401, "1006"),
            Self::RateLimited => (1008, 429, "1008"),
            Self::BodyTooLarge => (1508, 400, "1508"),
            Self::NotKeptOpen => (1015, 200, "1015"),
            Self::TooManyWords => (1019, 400, "1019"),
            Self::Rule(why) => (why as u16, 400, why.label()),
        };
        Numbers { number, status, label }
    }

    /// What it means, for the reference page.
    #[must_use]
    pub const fn meaning(self) -> &'static str {
        match self {
            Self::NotFound => {
                "There is no such call. Calls are `POST` requests to paths that end with `.json` or `.xml`."
            }
            Self::Internal => {
                "The server has failed or is busy. Repeat the call. Some of its changes may have been made."
            }
            Self::UnknownApp => "There is no app with this `App-Key`.",
            Self::Parameter | Self::Missing => "A parameter is missing or invalid. `errorMessage` names it.",
            Self::NoBody => "The body is empty, although the call has required parameters.",
            Self::Signature => {
                "`Signature` or the proof is wrong, a header is missing, or the timestamp differs by more than `api.timestamp_skew`."
            }
            Self::TooLong => "A parameter is too long.",
            Self::AppDisabled => "The app is disabled.",
            Self::RateLimited => "The app makes more calls than `api.calls_per_second` allows.",
            Self::BodyTooLarge => {
                "The body exceeds 1 MiB, or three times `limits.content` plus 512 KiB if that is more."
            }
            Self::NotKeptOpen => "The chatroom is not in the list of `chatroom/keepalive/query`.",
            Self::TooManyWords => "The app would have more sensitive words than `api.max_words` allows.",
            Self::Rule(why) => why.meaning(),
        }
    }
}

/// Why a call was refused. It contains no texts of users and no secrets, so it can be logged.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct ApiError {
    /// What RongCloud's calls show.
    pub code: Code,
    /// What plain calls show.
    pub kind: Kind,
    /// For people: which parameter is wrong, and why.
    pub message: String,
    /// The node's clock, if a proof was refused for its time.
    pub node_time: Option<Timestamp>,
}

impl ApiError {
    /// An error.
    #[must_use]
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self { code, kind: Kind::of_code(code), message: message.into(), node_time: None }
    }

    /// The same error, with another kind for plain calls.
    #[must_use]
    pub fn with_kind(self, kind: Kind) -> Self {
        Self { kind, ..self }
    }

    /// What the call names does not exist.
    #[must_use]
    pub fn not_found(message: impl Into<String>) -> Self {
        Self::new(Code::Parameter, message).with_kind(Kind::NotFound)
    }

    /// A rule forbids the call.
    #[must_use]
    pub fn not_allowed(message: impl Into<String>) -> Self {
        Self::new(Code::Parameter, message).with_kind(Kind::NotAllowed)
    }

    /// The call does not fit the stored state.
    #[must_use]
    pub fn conflict(message: impl Into<String>) -> Self {
        Self::new(Code::Parameter, message).with_kind(Kind::Conflict)
    }

    /// The required parameter `field` is missing.
    #[must_use]
    pub fn missing(field: &str) -> Self {
        Self::new(Code::Missing, format!("{field} is required."))
    }

    /// The parameter `field` is invalid. `what` continues the sentence.
    #[must_use]
    pub fn parameter(field: &str, what: impl std::fmt::Display) -> Self {
        Self::new(Code::Parameter, format!("{field} {what}."))
    }

    /// `field` has `len` bytes, more than `max`.
    #[must_use]
    pub fn too_long(field: &str, len: usize, max: usize) -> Self {
        Self::new(Code::TooLong, format!("{field} is {len} bytes, the limit is {max}."))
    }

    /// `field` has `len` characters, more than `max`.
    #[must_use]
    pub(crate) fn too_many_characters(field: &str, len: usize, max: usize) -> Self {
        Self::new(Code::TooLong, format!("{field} is {len} characters, the limit is {max}."))
    }

    /// `field` is not valid in the character set of the request.
    #[must_use]
    pub(crate) fn not_text(field: &str) -> Self {
        let why = "is not UTF-8, or not in the charset that Content-Type names. ISO-8859-1 counts as UTF-8";
        Self::parameter(field, why)
    }

    /// `field` is not a valid id.
    #[must_use]
    pub fn bad_id(field: &str, why: BadId) -> Self {
        match why {
            BadId::Empty => Self::missing(field),
            BadId::TooLong(_) => Self::new(Code::TooLong, format!("{field} {why}.")),
            BadId::Control | BadId::NotUlid => Self::parameter(field, why),
        }
    }

    /// The server has failed. Its log contains the reason.
    #[must_use]
    pub fn internal() -> Self {
        Self::new(Code::Internal, "internal error, try again.")
    }
}

impl From<Refused> for ApiError {
    fn from(refused: Refused) -> Self {
        let kind = Kind::of_refusal(&refused);
        let error = match refused {
            Refused::Busy(_) => Self::new(Code::Internal, "the server is busy, try again."),
            Refused::Invalid(what) => Self::new(Code::Parameter, format!("{what}.")),
            Refused::Failed => Self::internal(),
            Refused::Rule(why, sentence) => Self::new(Code::Rule(why), format!("{sentence}.")),
            refused => Self::new(Code::Parameter, format!("{refused}.")),
        };
        error.with_kind(kind)
    }
}

impl From<ActionError> for ApiError {
    fn from(why: ActionError) -> Self {
        match why {
            ActionError::Store(error) => error.into(),
            ActionError::Refused(refused) => refused.into(),
        }
    }
}

impl From<StoreError> for ApiError {
    fn from(error: StoreError) -> Self {
        tracing::error!(%error, "server API: the store cannot be read");
        Self::internal()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn only_faults_of_the_server_are_5xx() {
        for code in Code::all().filter(|code| *code != Code::Internal) {
            let Numbers { number, status, label } = code.numbers();
            // RongCloud returns 200 for one of its errors.
            assert!((400..500).contains(&status) || (code, status) == (Code::NotKeptOpen, 200), "{code:?}");
            assert_eq!(number.to_string(), label);
        }
        assert_eq!(Code::Internal.numbers(), Numbers { number: 1000, status: 500, label: "1000" });
    }

    #[test]
    fn a_busy_or_failing_node_returns_1000() {
        for refused in [Refused::Busy(Duration::from_secs(1)), Refused::Failed] {
            assert_eq!(ApiError::from(refused).code, Code::Internal);
        }
        assert_eq!(ApiError::from(Refused::Invalid("x".into())).code, Code::Parameter);
    }

    #[test]
    fn errors_of_ids_depend_on_what_is_wrong() {
        assert_eq!(ApiError::bad_id("userId", BadId::Empty).message, "userId is required.");
        assert_eq!(ApiError::bad_id("userId", BadId::TooLong(70)).code, Code::TooLong);
        assert_eq!(ApiError::bad_id("userId", BadId::Control).code, Code::Parameter);
    }
}
