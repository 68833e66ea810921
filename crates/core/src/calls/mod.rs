//! The rules of voice and video calls, for two users or for a group.
//!
//! All that nodes know of a call is its *call record*: a locked message from the caller, with a
//! [mark](crate::model::CallMark) that only a node sets. The state of the call is in the keys of the record's
//! expansion, which only nodes write. A *seat* is one stay of one device in a call.
//!
//! 1. The caller *dials*: the node stores the record, and devices ring. The calling device has the first seat.
//! 2. Other devices get seats: in a call for two by answer and selection, in a group call by a join.
//! 3. Seats exchange *signals*, with which they set up the media. Nodes pass signals on, and neither read nor
//!    store them.
//! 4. A call for two ends when one seat is left, and a group call when all are.
//!
//! | module | task |
//! | --- | --- |
//! | `record` | the keys |
//! | `seats` | which seats count |
//! | `rules` | [`Call::decide`], and what a seat may do |
//! | `pair`, `group` | how devices get and leave seats |
//! | `rings` | whom a group call rings |
//! | `expiry` | what the silence of a device means |
//! | `summary` | what has come of a call |
//! | `invitations` | how often a user may ring another one |
//!
//! `read::calls` reads what the rules need, and `replica::messages::calling` carries out the decisions.

mod expiry;
mod group;
mod invitations;
mod pair;
mod record;
mod rings;
mod rules;
mod seats;
mod summary;
#[cfg(test)]
mod tests;

pub(crate) use expiry::{Check, Hearing, Liveness};
pub(crate) use invitations::Invitations;
pub use record::{Call, Change, Exit, is_end, is_first_end};
pub use rings::Ring;
pub use rules::{Asker, Decision, Forward};
pub use seats::{Seat, Seats, VIDEO_SEATS, VOICE_SEATS, capacity};
pub use summary::{Outcome, Summary};

use crate::{
    model::{Content, Conversation, DeviceId, MessageId, UserKey},
    refused::Refused,
};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};

/// For how long devices ring.
pub const RING: Duration = Duration::from_secs(60);
/// Largest signal, in bytes.
pub const MAX_SIGNAL: usize = 32 << 10;

/// The feature level that group calls and the built-in relay need.
pub const LEVEL: u32 = 7;

/// Identifies a seat within its call. The caller's seat has the id of the record.
pub type SeatId = MessageId;

/// Whether an app's calls may connect directly, or only through the relay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Route {
    /// Directly between the devices, or through the relay.
    Any,
    /// Only through the relay, so that neither user learns the other's address.
    RelayOnly,
}

/// What a device asks about an existing call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Read the record.
    Get,
    /// Accept the call on this device.
    Answer,
    /// Refuse the call.
    Refuse(Refusal),
    /// Select the answer of this device.
    Select(DeviceId),
    /// Take a seat in a group call.
    Join,
    /// Ring the users with these ids into a group call.
    Ring(Vec<Arc<str>>),
    /// Leave the call.
    End {
        /// Why.
        reason: Reason,
        /// `false` if the devices of a call for two have never connected, so that it has no length.
        has_connected: bool,
    },
    /// Remove the user of this seat from a group call. Only for a moderator.
    Remove(SeatId),
    /// Get credentials for the relay.
    Relay,
    /// Pass this to another seat, which has to be named in a group call.
    Signal(Option<SeatId>, Content),
    /// Note that a seat of a group call is alive.
    KeepAlive,
    /// End what has fallen silent. A node asks itself for this.
    Expire,
}

impl Step {
    /// Whether the user must still be allowed to talk. A block or a mute must not keep a user from
    /// getting out of a call.
    #[must_use]
    pub const fn needs_permission(&self) -> bool {
        match self {
            Self::Answer
            | Self::Select(_)
            | Self::Join
            | Self::Ring(_)
            | Self::Relay
            | Self::Signal(..)
            | Self::KeepAlive => true,
            Self::Get | Self::Refuse(_) | Self::End { .. } | Self::Remove(_) | Self::Expire => false,
        }
    }

    /// Decides on this step if the record was deleted or is gone, which ends its call.
    pub(crate) const fn decide_after_deletion(&self) -> Result<Decision, Refused> {
        match self {
            Self::Get => Ok(Decision::Show),
            Self::Refuse(_) | Self::End { .. } | Self::Remove(_) | Self::Expire => Ok(Decision::Confirm),
            Self::Answer
            | Self::Select(_)
            | Self::Join
            | Self::Ring(_)
            | Self::Relay
            | Self::Signal(..)
            | Self::KeepAlive => Err(Refused::CallOver),
        }
    }
}

/// Why the callee does not take a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Refusal {
    /// The user does not want to.
    Declined,
    /// The device is in another call.
    Busy,
}

impl Refusal {
    /// The reason with which the caller confirms it.
    #[must_use]
    pub const fn reason(self) -> Reason {
        match self {
            Self::Declined => Reason::Declined,
            Self::Busy => Reason::Busy,
        }
    }
}

/// Why a call has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// A user has hung up.
    Hangup,
    /// The caller has given up before a selection.
    Cancelled,
    /// The callee has declined.
    Declined,
    /// The callee is in another call.
    Busy,
    /// Nobody has answered in time.
    NoAnswer,
    /// Both users have dialled, and this call has given way. Chats do not show its record.
    Crossed,
    /// The devices cannot connect.
    Failed,
}

impl Reason {
    const ALL: [Self; 7] = [
        Self::Hangup,
        Self::Cancelled,
        Self::Declined,
        Self::Busy,
        Self::NoAnswer,
        Self::Crossed,
        Self::Failed,
    ];

    fn from_word(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|reason| reason.word() == word)
    }

    /// Its name in records and metrics.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Hangup => "hangup",
            Self::Cancelled => "cancelled",
            Self::Declined => "declined",
            Self::Busy => "busy",
            Self::NoAnswer => "no_answer",
            Self::Crossed => "crossed",
            Self::Failed => "failed",
        }
    }
}

/// A signal on its way to a device. The order of the fields is part of the wire format between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Signal {
    /// The receiving user.
    pub to: UserKey,
    /// The receiving device.
    pub device: DeviceId,
    /// The record of the call.
    pub id: MessageId,
    /// What the other device has sent.
    pub data: Content,
    /// The sending and the receiving seat in a group call. The frame between nodes has them beside the signal.
    #[serde(skip)]
    pub seats: Option<(SeatId, SeatId)>,
}

/// Says which seat uses a relay. `read::calls::reachable` tells what it may do there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pass {
    /// The user of the seat.
    pub user: UserKey,
    /// The conversation, as this user names it.
    pub conversation: Conversation,
    /// The record of the call.
    pub id: MessageId,
    /// The seat.
    pub seat: SeatId,
}

/// A new call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Invitation {
    /// Chosen by the client. A second invitation with the same id has no effect.
    pub cid: MessageId,
    /// The conversation.
    pub conversation: Conversation,
    /// Whether it is a video call.
    pub video: bool,
    /// The language tag of the caller. Can be empty.
    pub language: Arc<str>,
    /// The ids of the users whom a group call is to ring. `None` for a call for two.
    pub ring: Option<Vec<Arc<str>>>,
}
