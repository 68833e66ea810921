//! Errors of the mesh, and reasons why links end.
//!
//! The side that refuses a connection puts the reason into the close frame (RFC 9000, 10.2), so both sides
//! can log it.

use super::tls::TlsError;
use hongyan_support::listen::BindError;
use quinn::{ConnectionError, VarInt};
use serde::Serialize;

/// Longest reason in bytes. Longer ones are cut when they are sent or received.
const MAX_REASON: usize = 256;

/// The text of [`ConnectError::Unreachable`] if nothing was received.
pub(super) const NO_ANSWER: &str = "no answer";

/// Error codes of close frames.
pub(super) mod code {
    pub(crate) const REFUSED: u32 = 1;
    pub(crate) const DUPLICATE: u32 = 2;
    pub(crate) const LEAVING: u32 = 3;
    pub(crate) const PROTOCOL_ERROR: u32 = 4;
    pub(crate) const REPLACED: u32 = 5;
    pub(crate) const SHUTDOWN: u32 = 6;
    pub(crate) const NAME_IN_USE: u32 = 7;
    pub(crate) const SELF_CONNECTION: u32 = 8;
    /// The peer has dialed this address for another node. This node has no problem to report.
    pub(crate) const OTHER_NODE: u32 = 9;
    /// The receiver was removed from the cluster.
    pub(crate) const REMOVED: u32 = 10;
}

/// Why a mesh could not be started, or stopped running.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum MeshError {
    /// The address cannot be bound.
    #[error(transparent)]
    Bind(#[from] BindError),
    /// The certificates cannot be used.
    #[error(transparent)]
    Tls(#[from] TlsError),
    /// The roster cannot be used.
    #[error(transparent)]
    Trust(#[from] crate::trust::TrustError),
    /// Other nodes cannot connect to the address in `mesh.listen`.
    #[error(
        "other nodes cannot connect to the address in mesh.listen; set mesh.advertise to the host and port \
         at which they reach this node"
    )]
    NoAddress,
    /// An option is invalid.
    #[error("{0} is invalid")]
    Invalid(&'static str),
    /// The QUIC endpoint could not be created.
    #[error("the QUIC endpoint could not be created: {0}")]
    Endpoint(#[from] std::io::Error),
    /// The operating system provides no random numbers.
    #[error("the operating system provides no random numbers: {0}")]
    Random(#[from] getrandom::Error),
    /// A task of the mesh ended unexpectedly. This is a bug.
    #[error("a task of the mesh ended unexpectedly: {0}")]
    TaskFailed(String),
}

/// Why a connection did not become a link.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ConnectError {
    /// A certificate is missing, has expired or was issued by another authority.
    #[error(
        "certificate verification failed: {0}; check the files in mesh.certs of both nodes. With hongyan \
         node, see \"A node is refused\" in docs/operations.md"
    )]
    Certificate(String),
    /// The certificate belongs to another node.
    #[error("expected {expected}, but the certificate belongs to {actual}")]
    WrongName {
        /// The name of the node that was expected.
        expected: String,
        /// The name in the certificate.
        actual: String,
    },
    /// The peer has this node's name.
    #[error("another process uses the name {0} of this node; give each node its own name and certificate")]
    SameName(String),
    /// The address belongs to this node itself.
    #[error("the address belongs to this node itself")]
    SelfConnection,
    /// The peer does not follow the protocol.
    #[error("protocol error: {0}")]
    Protocol(&'static str),
    /// The nodes have no protocol version in common.
    #[error(
        "no common version: the peer speaks {} to {}, this node {} to {}; upgrade the older node",
        theirs.0, theirs.1, ours.0, ours.1
    )]
    Version {
        /// Lowest and highest version that this node supports.
        ours: (u16, u16),
        /// Lowest and highest version that the peer supports.
        theirs: (u16, u16),
    },
    /// The peer is older than the previous release.
    #[error(
        "{node} is too old for this release: it supports feature level {level}. Either upgrade node by node \
         through release 0.6, or stop all nodes and upgrade them together"
    )]
    TooOld {
        /// Name of the peer.
        node: String,
        /// The highest level that it supports.
        level: u32,
    },
    /// The peer does not support the feature level of the cluster.
    #[error("{node} supports feature level {level}, but the cluster has level {required}; upgrade {node}")]
    Outdated {
        /// Name of the peer.
        node: String,
        /// The highest level that it supports.
        level: u32,
        /// The level of the cluster.
        required: u32,
    },
    /// The clocks differ by more than a minute.
    #[error(
        "the clock of {node} is {} s {}, the limit is 60 s; synchronise the clocks of both nodes by NTP",
        ahead.unsigned_abs(),
        if *ahead > 0 { "ahead" } else { "behind" }
    )]
    Clock {
        /// Name of the peer.
        node: String,
        /// Seconds by which its clock is ahead of this node's. Negative if it is behind.
        ahead: i64,
    },
    /// Another process with the same name has a link or is a live member.
    #[error(
        "another process with the name {0} is linked or a live member; after a restart, wait a few seconds"
    )]
    NameInUse(String),
    /// The peer has a link with another process that has this node's name: an earlier run of this node, whose
    /// link ends within seconds, or a second node.
    #[error(
        "the peer has a link with another process that uses the name of this node; after a restart, \
         this resolves itself within seconds"
    )]
    NameInUseAtPeer,
    /// Both names have the same [`NodeId`](hongyan_core::model::NodeId).
    #[error("{node} and {other} have the same node id; rename one of them")]
    IdCollision {
        /// Name of the peer.
        node: String,
        /// Name of the node that already has this id.
        other: String,
    },
    /// The peer has broken the protocol several times within a minute.
    #[error(
        "{0} has broken the protocol again and again and is refused for a minute; follow the advice of \
         its own status. If there is none, upgrade it or, if somebody else uses its key, replace all certificates"
    )]
    Violations(String),
    /// An operator has removed one of the nodes.
    #[error("the node was removed from the cluster")]
    Removed,
    /// The nodes already have a link.
    #[error("there is already a link")]
    Duplicate,
    /// One of the nodes leaves the cluster.
    #[error("the node is leaving the cluster")]
    Leaving,
    /// The peer did not respond in time.
    #[error("timed out")]
    Timeout,
    /// The peer refused the connection for this reason.
    #[error("refused by the peer: {0}")]
    RefusedByPeer(String),
    /// The address cannot be reached, or the connection was lost.
    #[error("{0}")]
    Unreachable(String),
}

impl ConnectError {
    /// The labels of all errors that are refusals.
    pub const REFUSALS: [&str; 12] = [
        "certificate",
        "wrong_name",
        "same_name",
        "protocol",
        "version",
        "outdated",
        "clock",
        "name_in_use",
        "name_in_use_at_peer",
        "id_collision",
        "violations",
        "refused_by_peer",
    ];

    /// The label of this error in metrics.
    #[must_use]
    pub const fn label(&self) -> &'static str {
        match self {
            Self::Certificate(_) => "certificate",
            Self::WrongName { .. } => "wrong_name",
            Self::SameName(_) => "same_name",
            Self::SelfConnection => "self_connection",
            Self::Protocol(_) => "protocol",
            Self::Version { .. } => "version",
            Self::TooOld { .. } | Self::Outdated { .. } => "outdated",
            Self::Clock { .. } => "clock",
            Self::NameInUse(_) => "name_in_use",
            Self::NameInUseAtPeer => "name_in_use_at_peer",
            Self::IdCollision { .. } => "id_collision",
            Self::Violations(_) => "violations",
            Self::Removed => "removed",
            Self::Duplicate => "duplicate",
            Self::Leaving => "leaving",
            Self::Timeout => "timeout",
            Self::RefusedByPeer(_) => "refused_by_peer",
            Self::Unreachable(_) => "unreachable",
        }
    }

    /// Whether an operator has to act. The other errors resolve themselves.
    #[must_use]
    pub const fn is_refusal(&self) -> bool {
        !matches!(
            self,
            Self::SelfConnection
                | Self::Removed
                | Self::Duplicate
                | Self::Leaving
                | Self::Timeout
                | Self::Unreachable(_)
        )
    }

    /// The error code of the close frame.
    pub(super) const fn code(&self) -> VarInt {
        VarInt::from_u32(match self {
            Self::Duplicate => code::DUPLICATE,
            Self::SelfConnection => code::SELF_CONNECTION,
            Self::Leaving => code::LEAVING,
            Self::Removed => code::REMOVED,
            Self::NameInUse(_) => code::NAME_IN_USE,
            _ => code::REFUSED,
        })
    }

    /// The reason in the close frame.
    pub(super) fn reason(&self) -> Vec<u8> {
        truncated(&self.to_string()).into_bytes()
    }
}

impl From<ConnectionError> for ConnectError {
    fn from(error: ConnectionError) -> Self {
        // TLS alerts have the codes 0x100 to 0x1ff (RFC 9001, 4.8).
        let is_tls = |code: u64| (0x100..0x200).contains(&code);
        match error {
            ConnectionError::ApplicationClosed(close) => {
                let reason = truncated(&String::from_utf8_lossy(&close.reason));
                match u32::try_from(close.error_code.into_inner()).unwrap_or(u32::MAX) {
                    code::REFUSED | code::PROTOCOL_ERROR => Self::RefusedByPeer(reason),
                    code::DUPLICATE | code::REPLACED => Self::Duplicate,
                    code::SELF_CONNECTION => Self::SelfConnection,
                    code::LEAVING => Self::Leaving,
                    code::REMOVED => Self::Removed,
                    code::NAME_IN_USE => Self::NameInUseAtPeer,
                    _ => Self::Unreachable(format!("closed by the peer: {reason}")),
                }
            }
            ConnectionError::ConnectionClosed(close) if is_tls(close.error_code.into()) => {
                let reason = truncated(&String::from_utf8_lossy(&close.reason));
                Self::Certificate(format!("the peer rejected the certificate of this node ({reason})"))
            }
            ConnectionError::TransportError(error) if is_tls(error.code.into()) => {
                Self::Certificate(truncated(&error.reason))
            }
            ConnectionError::TimedOut => Self::Unreachable(NO_ANSWER.into()),
            other => Self::Unreachable(truncated(&other.to_string())),
        }
    }
}

/// Makes a peer's text safe to log: at most [`MAX_REASON`] bytes, without control characters.
fn truncated(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars().map(|c| if c.is_control() { ' ' } else { c }) {
        if out.len() + c.len_utf8() > MAX_REASON {
            break;
        }
        out.push(c);
    }
    out
}

/// Why a link ended. Frames that were queued or in flight are lost.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum CloseReason {
    /// The peer sent nothing for the idle timeout.
    #[error("timed out")]
    TimedOut,
    /// The peer closed the connection or has restarted.
    #[error("{0}")]
    ClosedByPeer(String),
    /// The peer leaves the cluster.
    #[error("the peer is leaving the cluster")]
    PeerLeft,
    /// A newer connection with the same node replaced it.
    #[error("replaced by a newer connection")]
    Replaced,
    /// The peer violated the protocol.
    #[error("protocol error: {0}")]
    ProtocolError(String),
    /// This node shuts down.
    #[error("the node is shutting down")]
    Shutdown,
}

impl CloseReason {
    /// The labels of all reasons.
    pub const LABELS: [&str; 6] =
        ["timed_out", "closed_by_peer", "peer_left", "replaced", "protocol_error", "shutdown"];

    /// The label of this reason in metrics.
    #[must_use]
    pub const fn label(&self) -> &'static str {
        match self {
            Self::TimedOut => "timed_out",
            Self::ClosedByPeer(_) => "closed_by_peer",
            Self::PeerLeft => "peer_left",
            Self::Replaced => "replaced",
            Self::ProtocolError(_) => "protocol_error",
            Self::Shutdown => "shutdown",
        }
    }

    /// Error code and reason of the close frame that this node sends.
    pub(super) fn close_frame(&self) -> (VarInt, String) {
        let code = match self {
            Self::PeerLeft => code::LEAVING,
            Self::Replaced => code::REPLACED,
            Self::ProtocolError(_) => code::PROTOCOL_ERROR,
            _ => code::SHUTDOWN,
        };
        (VarInt::from_u32(code), truncated(&self.to_string()))
    }
}

impl From<ConnectionError> for CloseReason {
    fn from(error: ConnectionError) -> Self {
        match &error {
            ConnectionError::TimedOut => return Self::TimedOut,
            ConnectionError::LocallyClosed => return Self::Shutdown,
            ConnectionError::Reset => {
                return Self::ClosedByPeer("the peer has restarted, or has dropped the link".into());
            }
            _ => {}
        }
        match ConnectError::from(error) {
            ConnectError::Duplicate => Self::Replaced,
            ConnectError::Leaving => Self::PeerLeft,
            other => Self::ClosedByPeer(other.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reasons_of_peers_are_truncated_and_have_no_control_characters() {
        let text = truncated(&format!("a\n\u{1b}[31m{}", "雁".repeat(200)));
        assert!(text.starts_with("a  [31m雁") && text.len() <= MAX_REASON && !text.contains('\n'));
    }
}
