//! The rows of `history`, `inbox` and `summaries`.
//!
//! `history` lists the messages of each conversation, and `inbox` the private messages and read marks of each
//! user.
//!
//! Without [second rows](super#terms), readers of the newest rows would miss what is stored long after the
//! time in its id.

use super::Seq;
use crate::{
    log::{ItemId, Vector},
    model::{Conversation, ConversationId, Flags, MessageId, Timestamp},
};
use serde::{Deserialize, Serialize};

/// A row of `history` or `inbox`: what most readers need to know about an item, so that they do not have to
/// load it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// Position of the item in the log.
    pub seq: Seq,
    /// The item.
    pub item: ItemId,
    /// Its conversation.
    pub conversation: ConversationId,
    /// The message that the item is, recalls or amends. For a read mark, the last one that was read.
    pub message: MessageId,
    /// What the item does to the conversation.
    pub what: What,
    /// Flags of the message.
    pub flags: Flags,
    /// [`UserId::short`](crate::model::UserId::short) of the sender or reader.
    pub sender: u64,
    /// When the item was accepted. Decides which members of a group see it.
    pub at: Timestamp,
}

/// What an item does to a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum What {
    /// It is a message.
    Message,
    /// It is a late message. This second row in `history` is sorted by the time of storage, so that readers
    /// of the newest rows find it.
    Late,
    /// It recalls a message. In `history`, its row is sorted by the time of storage, too.
    Recall,
    /// The user of the inbox has read the conversation.
    Read,
    /// The other user has read the conversation.
    Receipt,
    /// It amends a message. In `history`, this row is sorted by the time of storage, too.
    Amendment,
    /// It is an imported message. Only rows of `inbox` have this value.
    Imported,
}

/// A conversation in a user's list. All summaries of a user include the inbox up to one position in the log,
/// which is stored with them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    /// The conversation.
    pub conversation: Conversation,
    /// The message with the greatest id, of those that appear in history.
    pub newest: Option<Newest>,
    /// A version vector that covers the items of the messages that the user has read.
    pub read: Vector,
    /// Set when the user removes the conversation from the list. It is not listed while this covers the item
    /// of its newest message.
    pub removed: Vector,
    /// The newest message that the other user has read.
    pub receipt: MessageId,
}

/// The newest message of a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Newest {
    /// Its id.
    pub message: MessageId,
    /// Its item. If the message was sent again and has several items, the one with the lowest id.
    pub item: ItemId,
    /// The item's position.
    pub seq: Seq,
}

/// The new summary of a conversation, or `None` to delete it.
pub type SummaryChange = (ConversationId, Option<Summary>);

/// A row of `history` and the id by which it is sorted: the message id. For second rows, the time in this id
/// is replaced with that of the newest checkpoint, which stands for the time of storage.
pub type HistoryRow = (MessageId, Row);
