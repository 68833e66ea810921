//! The interface through which the driver reaches a session. The edge implements it.

use crate::ReadQuota;
use hongyan_core::{
    log::{ConversationSetting, Item},
    model::{Conversation, Message, MessageId, UserKey},
    read::{Attribute, Entry, GroupLimits},
    replica::{Answer, Kick, Refused, RoomEnd, Welcome},
};
use parking_lot::Mutex;
use std::sync::Arc;

/// Sends the output of the state machine to a session. The driver calls the methods, so they must not block.
/// What they send can wait until [`Port::flush`].
pub trait Port: Send + Sync + 'static {
    /// The user whom the session makes [active](crate::usage). `None` for a session of the node itself.
    fn active_user(&self) -> Option<&UserKey> {
        None
    }
    /// Limits the reads of the session's user. `None`: no limit.
    fn read_quota(&self) -> Option<&Arc<ReadQuota>> {
        None
    }
    /// How many messages of groups the session gets when it catches up.
    fn group_limits(&self) -> GroupLimits {
        GroupLimits::default()
    }
    /// Announces that entries of about this many bytes follow in this turn.
    fn reserve(&self, _bytes: usize) {}
    /// Called after a turn: the session can now send what it has collected. Waiting for this call keeps an
    /// entry and its cursor together.
    fn flush(&self);
    /// The session has begun.
    fn welcome(&self, welcome: &Welcome);
    /// Sends an entry. `encoded` is shared by all sessions that get the same one.
    fn entry(&self, entry: &Entry, encoded: &Encoded);
    /// Sends the cursor. It covers exactly what the device has after the first `n` entries of this session.
    fn cursor(&self, n: u64, cursor: &hongyan_core::log::Vector);
    /// The device has caught up. From now on, it gets new entries at once.
    fn live(&self);
    /// Sends a message that is not stored, such as a typing indicator.
    fn status(&self, message: &Message);
    /// Sends a signal of a call. Dropped if the client does not read.
    fn signal(&self, _signal: &hongyan_core::calls::Signal) {}
    /// Sends a piece of a streamed message. Dropped if the client does not read.
    fn piece(&self, _piece: &hongyan_core::replica::Piece) {}
    /// Counts bytes for the rate limit of the session's user, see
    /// [`Effect::Charge`](hongyan_core::replica::Effect::Charge).
    fn charge(&self, _bytes: usize) {}
    /// The session's user has sent the message `id`, and it has reached a device of its receiver.
    fn delivered(&self, conversation: &Conversation, id: MessageId);
    /// A watched user is now online or offline.
    fn presence(&self, user: &str, online: bool);
    /// The session may have lost the right to watch these users.
    fn recheck_watch(&self, _users: &[hongyan_core::model::UserKey]) {}
    /// Sends a message of a chatroom, or its recall. Dropped if the client does not read.
    fn room_item(&self, item: &Item, encoded: &Encoded);
    /// An attribute of a chatroom has changed.
    fn room_attribute(&self, room: &str, changed: &Attribute);
    /// A chatroom has a new minimum time between two messages of a user.
    fn slow_mode(&self, _room: &str, _interval: std::time::Duration) {}
    /// The user is no longer in a chatroom.
    fn room_ended(&self, room: &str, why: RoomEnd);
    /// The user has changed a setting of a conversation.
    fn setting(&self, conversation: &Conversation, setting: ConversationSetting, on: bool);
    /// Tells the client to read something again. Dropped if the client does not read.
    fn hint(&self, _hint: &hongyan_core::log::Hint) {}
    /// The name, the members or the mutes of a group have changed. Dropped if the client does not read.
    fn group_changed(&self, _group: &Conversation) {}
    /// The user's right to write may have changed: in this conversation, or in any.
    fn permission_changed(&self, _conversation: Option<&Conversation>) {}
    /// Ends the session and sends the reason to the client.
    fn kick(&self, why: Kick);
    /// Answers the request with the number `r`.
    fn reply(&self, r: u64, answer: &Result<Answer, Refused>);
}

/// A frame that several sessions get. The first one encodes it for all.
#[derive(Default)]
pub struct Encoded(Mutex<Option<Vec<u8>>>);

impl Encoded {
    /// Appends the frame to `out`. Only the first call runs `encode`, which must append the frame to its
    /// argument. Later calls copy those bytes.
    pub fn write(&self, out: &mut Vec<u8>, encode: impl FnOnce(&mut Vec<u8>)) {
        let mut known = self.0.lock();
        if let Some(bytes) = known.as_deref() {
            return out.extend_from_slice(bytes);
        }

        let start = out.len();
        encode(out);
        *known = Some(out[start..].to_vec());
    }
}
