//! The rules of voice and video calls for two. The media never passes a node.
//!
//! All that nodes know of a call is its *call record*: a locked message from the caller, with a
//! [mark](crate::model::CallMark) that only a node sets. The state of the call is in the keys of the record's
//! expansion, which only nodes write.
//!
//! 1. The caller *dials*: the node stores the record, and the devices of the callee ring.
//! 2. Devices of the callee *answer* or *refuse*.
//! 3. The calling device *selects* one answer. That settles answers at different nodes.
//! 4. The calling and the selected device exchange *signals*, with which they set up the media. Nodes pass
//!    signals on, and neither read nor store them.
//! 5. One of the two devices *ends* the call.
//!
//! [`Call::decide`] has the rules for steps 2 to 5. `read::calls` reads what they need, and
//! `replica::messages::calling` carries out the decisions.

mod invitations;
mod rules;
#[cfg(test)]
mod tests;

pub(crate) use invitations::Invitations;
pub use rules::{Call, Change, Decision, Party, is_end, talk_time};

use crate::{
    model::{Content, Conversation, DeviceId, MessageId, UserKey},
    refused::Refused,
};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};

/// For how long the devices of the callee ring.
pub const RING: Duration = Duration::from_secs(60);
/// Largest signal, in bytes.
pub const MAX_SIGNAL: usize = 32 << 10;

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
    /// End the call.
    End(Reason),
    /// Get credentials for the relay.
    Relay,
    /// Pass this to the other party's device.
    Signal(Content),
}

impl Step {
    /// Whether the two users must still be allowed to talk. A block or a mute must not keep a user from
    /// getting out of a call.
    #[must_use]
    pub const fn needs_permission(&self) -> bool {
        match self {
            Self::Answer | Self::Select(_) | Self::Relay | Self::Signal(_) => true,
            Self::Get | Self::Refuse(_) | Self::End(_) => false,
        }
    }

    /// Decides on this step if the record was deleted, which ends its call.
    pub(crate) const fn decide_after_deletion(&self) -> Result<Decision, Refused> {
        match self {
            Self::Get => Ok(Decision::Show),
            Self::Refuse(_) | Self::End(_) => Ok(Decision::Confirm),
            Self::Answer | Self::Select(_) | Self::Relay | Self::Signal(_) => Err(Refused::CallOver),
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
}
