//! The conversations and chatrooms that a back end has removed. Their messages no longer keep files.
//!
//! The app has a record `removed/CONVERSATION` in [`Table::FILE_USES`]. Its value is the time of the dismissal,
//! so it covers the messages that arrive later from other nodes, and none of a new conversation with that id.
//! It does not cover imported messages, whose times do not tell to which of the two they belong.

use super::uses::{self, UseKey};
use crate::{
    log::{FactKey, Item, Table},
    model::{ConversationId, MessageId, Timestamp, UserKey},
    read::{View, records},
    store::{Result, ScanOrder, Seq},
};

const PREFIX: &str = "removed/";
/// Messages that are searched for files at a time.
const PAGE: usize = 256;

/// The name of the record of a conversation.
#[must_use]
pub fn name(conversation: ConversationId) -> String {
    format!("{PREFIX}{:032x}", conversation.0)
}

/// The conversation whose record has this name. `None` for other names.
#[must_use]
pub fn named(name: &str) -> Option<ConversationId> {
    u128::from_str_radix(name.strip_prefix(PREFIX)?, 16).ok().map(ConversationId)
}

/// Whether the message in this item was removed with its conversation.
pub(super) fn covers(view: View<'_>, item: &Item) -> Result<bool> {
    let Some(message) = item.message() else { return Ok(false) };
    if message.kind.is_between_two() || message.is_imported() {
        return Ok(false);
    }

    let name = name(item.concerned().conversation);
    let key = FactKey::Record(Table::FILE_USES, UserKey::of_app(message.from.app()), name.into());
    let removed = view.store.fact(&key)?.as_ref().and_then(records::value::<Timestamp>);
    Ok(removed.is_some_and(|removed| message.at < removed))
}

/// The uses in a page of the conversation's messages, from the id `first` on, and `first` of the next page.
pub fn uses_from(
    view: View<'_>,
    conversation: ConversationId,
    first: MessageId,
) -> Result<(Vec<UseKey>, Option<MessageId>)> {
    let rows =
        view.store.messages(conversation, first..=MessageId::MAX, ScanOrder::Ascending, Seq::MAX, PAGE)?;
    let next = rows.get(PAGE - 1).and_then(|(last, _)| last.0.checked_add(1)).map(MessageId);

    let seqs: Vec<_> = rows.iter().map(|(_, row)| row.seq).collect();
    let mut with_links = Vec::new();
    view.each_item(&seqs, |item| {
        if uses::is_relevant(&item) {
            with_links.push(item);
        }
    })?;

    let mut keys = Vec::new();
    for item in &with_links {
        keys.extend(uses::of_message(view, item)?);
    }
    Ok((keys, next))
}
