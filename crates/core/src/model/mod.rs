//! Basic types: users, conversations, messages, time.

mod class;
mod class_texts;
mod clock;
mod content;
mod conversation;
mod ids;
mod imported;
pub mod json;
mod message;
mod node;
mod preview;
mod reply;

pub use class::{ClassFlags, class_flags};
pub use class_texts::ClassTexts;
pub use clock::{Clock, Timestamp};
pub use content::{Content, ContentError, MAX_DEPTH};
pub use conversation::{Conversation, ConversationId, Kind};
pub use ids::{BadId, DeviceId, MAX_ID, MessageId, UserId, UserKey, check_id};
pub use imported::OldId;
pub use message::{
    CallMark, Flags, INTERRUPTED, Marks, Message, Origin, Push, PushOptions, RecalledAs, is_directed_at,
};
pub use node::NodeId;
pub use reply::{ORIGINAL_FIELD, ROOT_FIELD, Root};
