//! The reasons for which a request is refused.

use crate::{
    model::{NodeId, Timestamp},
    store::StoreError,
};
use std::{sync::Arc, time::Duration};

/// Why a request was refused. Nothing has been stored.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// The receiver has blocked the sender.
    #[error("{to} has blocked the sender")]
    Blocked {
        /// The receiver.
        to: Arc<str>,
    },
    /// The user may not do this.
    #[error("{0}")]
    NotAllowed(&'static str),
    /// There would be too many of something.
    #[error("there can be at most {max} {what}")]
    Full {
        /// Of what.
        what: &'static str,
        /// The limit.
        max: usize,
    },
    /// The token was revoked.
    #[error("the token was revoked. Request a new one from the application's server")]
    TokenRevoked,
    /// The user is muted in the group, or the group is muted.
    #[error("the user is muted in {group}")]
    Muted {
        /// The group.
        group: Arc<str>,
    },
    /// The user is not a member of the group.
    #[error("the user is not a member of {group}")]
    NotMember {
        /// The group.
        group: Arc<str>,
    },
    /// The time of the message's id is too far from the server's time.
    #[error("the time of the id is too far from the server's time, {now} (microseconds since 1970)")]
    BadTime {
        /// The server's time.
        now: Timestamp,
    },
    /// A field is invalid.
    #[error("{0}")]
    Invalid(String),
    /// The node is overloaded.
    #[error("the server is busy, try again in {0:?}")]
    Busy(Duration),
    /// The message could overtake an earlier one. See
    /// [`Outgoing::follows`](crate::replica::Outgoing::follows).
    #[error("the previous message was not accepted. Send the messages again in order")]
    OutOfOrder,
    /// The request needs a feature that all nodes have to support, and the named node is too old for it or
    /// not linked.
    #[error(
        "node {0} runs an older version or is not linked. Upgrade or start it, \
         or run `hongyan forget {0}` if it is gone"
    )]
    Outdated(NodeId),
    /// The message does not exist, was recalled, or is not for this user.
    #[error("there is no such message")]
    NoMessage,
    /// A rule of [`contacts`](crate::contacts) refuses it, for this reason and with this sentence.
    #[error("{1}")]
    Rule(crate::why::Why, String),
    /// A rule of the app's policy forbids it.
    #[error("{} (see {})", .0.sentence(), .0.setting())]
    Policy(crate::rights::Rule),
    /// The scope of the token, which lists what it may do, lacks this right.
    #[error("the scope of the token does not allow this. It needs {0}")]
    OutOfScope(&'static str),
    /// The chatroom is in slow mode, and the user has to wait for this time.
    #[error("the chatroom is in slow mode. Wait {} s", .0.as_millis().div_ceil(1_000))]
    SlowMode(Duration),
    /// The call has ended, was not answered in time, or goes on with another device.
    #[error("the call is over for this device")]
    CallOver,
    /// This node lacks this part of a call. It may still arrive from another node.
    #[error("this node does not have {0}")]
    CallUnknown(&'static str),
    /// The user has rung the other one too often, and has to wait for this time.
    #[error("too many calls to this user were not answered. Wait {} s", .0.as_millis().div_ceil(1_000))]
    TooManyCalls(Duration),
    /// The store failed.
    #[error("the server cannot read its store")]
    Failed,
}

impl Refused {
    /// The refusal of something that only friends of `other` may do.
    #[must_use]
    pub fn strangers(other: &str) -> Self {
        crate::why::Why::NotFriends.because(format!("the user and {other} are not friends"))
    }
}

impl From<StoreError> for Refused {
    fn from(error: StoreError) -> Self {
        if error.is_temporary() { Self::Busy(Duration::from_millis(500)) } else { Self::Failed }
    }
}
