//! Errors that clients see (`docs/protocol.md`, section 13).

pub use hongyan_core::code::Code;

use hongyan_core::{model::Timestamp, replica::Refused, store::StoreError};
use hongyan_hub::ActionError;
use serde::{Deserialize, Serialize};
use std::fmt;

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
    /// Whether the app's back end has written `message` for its user. Such errors do not travel between
    /// nodes.
    #[serde(skip)]
    pub is_of_app: bool,
    /// What operators read instead of `message`. Neither the client nor the log gets it.
    #[serde(skip)]
    pub for_operators: Option<Box<str>>,
}

impl ClientError {
    /// An error.
    #[must_use]
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
            retry_after: None,
            time: None,
            is_of_app: false,
            for_operators: None,
        }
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
        let error = Self::new(Code::of(why), why.to_string());
        match why {
            Refused::Busy(wait) => Self { retry_after: u64::try_from(wait.as_millis()).ok(), ..error },
            Refused::SlowMode(wait) | Refused::TooManyCalls(wait) => {
                error.retry_after(wait.as_micros().div_ceil(1_000) as u64)
            }
            Refused::BadTime { now } => Self { time: Some(*now), ..error },
            _ => error,
        }
    }
}

impl From<ActionError> for ClientError {
    fn from(why: ActionError) -> Self {
        match why {
            ActionError::Store(error) => error.into(),
            ActionError::Refused(why) => (&why).into(),
        }
    }
}

impl From<StoreError> for ClientError {
    fn from(error: StoreError) -> Self {
        tracing::error!(%error, "the store cannot be read");
        Self::from(&Refused::from(error))
    }
}
