//! The requests of polling clients and their responses, which also travel between nodes.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// A request of a polling client. `sid` is the session's secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PollRequest {
    /// Waits for frames.
    Receive {
        /// The session.
        sid: String,
        /// Number of the last response that the client has.
        seq: u64,
        /// Longest wait, in seconds.
        wait: u64,
    },
    /// Sends frames.
    Send {
        /// The session.
        sid: String,
        /// The frames.
        message: Vec<u8>,
    },
    /// Ends the session.
    End {
        /// The session.
        sid: String,
    },
}

impl PollRequest {
    /// The session's secret.
    #[must_use]
    pub fn sid(&self) -> &str {
        match self {
            Self::Receive { sid, .. } | Self::Send { sid, .. } | Self::End { sid } => sid,
        }
    }
}

/// The response to a [`PollRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PollResponse {
    /// Its number.
    pub seq: u64,
    /// A transport message. Empty if there is nothing to receive.
    pub message: Bytes,
}
