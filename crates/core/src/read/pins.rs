//! Reads the records of pins, and the messages that they name.
//!
//! A pin is a record of [`Table::PINS`]. Its owner is the app, and its name consists of the ids of the
//! conversation and the message. It has no content, so each user reads the message from their own history.

use super::{
    View,
    copies::message,
    history::{Direction, history},
    records,
};
use crate::{
    access::Reader,
    log::{FactKey, GroupKey, Item, Table},
    model::{ConversationId, Flags, MessageId, Timestamp, UserKey},
    store::Result,
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The pin of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pin {
    /// The message.
    pub id: MessageId,
    /// The value of its record.
    pub made: Made,
}

/// How a pin was made.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Made {
    /// When.
    pub at: Timestamp,
    /// Who has made it. Only hosted groups keep that. Empty elsewhere, and for the back end.
    #[serde(default, skip_serializing_if = "str::is_empty")]
    pub by: Arc<str>,
}

fn prefix(conversation: ConversationId) -> String {
    format!("{:032x}", conversation.0)
}

/// The key of the record that pins a message.
#[must_use]
pub fn key(app: &str, conversation: ConversationId, id: MessageId) -> FactKey {
    FactKey::Record(Table::PINS, UserKey::of_app(app), format!("{}{id}", prefix(conversation)).into())
}

/// All recorded pins of a conversation, whatever has become of their messages.
pub fn recorded(view: View<'_>, app: &str, conversation: ConversationId) -> Result<Vec<Pin>> {
    let prefix = prefix(conversation);
    let pin = |record: records::Record<Made>| {
        Some(Pin { id: record.name.strip_prefix(&*prefix)?.parse().ok()?, made: record.value })
    };
    let records = records::below(view, Table::PINS, &UserKey::of_app(app), &prefix)?;
    Ok(records.into_iter().filter_map(pin).collect())
}

/// The keys of the pins that dismissed groups with this id have left.
pub fn former_records(view: View<'_>, group: &GroupKey) -> Result<Vec<FactKey>> {
    let app = group.key.app();
    let conversation = group.conversation();
    let dismissed = super::dismissed(view, group)?;

    let former = recorded(view, app, conversation)?.into_iter().filter(|pin| pin.made.at < dismissed);
    Ok(former.map(|pin| key(app, conversation, pin.id)).collect())
}

/// A message as the reader's history shows it, unless it was recalled.
pub fn shown(
    view: View<'_>,
    conversation: ConversationId,
    reader: Reader<'_>,
    id: MessageId,
) -> Result<Option<Arc<Item>>> {
    // Without this check, the history would be searched for the next message that the reader sees.
    if message(view, conversation, id, |item| reader.sees(item))?.is_none() {
        return Ok(None);
    }

    // The page has a later message if the reader has hidden this one.
    let from = Direction::After(MessageId(id.0.saturating_sub(1)));
    let first = history(view, conversation, reader, from, 1, 0)?.messages.pop();
    let is_unrecalled = |item: &Item| item.message().is_some_and(|found| !found.flags.has(Flags::RECALLED));
    Ok(first.filter(|item| item.concerned().message == id && is_unrecalled(item)))
}
