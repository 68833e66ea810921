//! Finds imported messages by the ids that they had in the other service.

use super::View;
use crate::{
    log::Item,
    model::{ConversationId, MessageId, OldId},
    store::{Note, Result},
};
use std::sync::Arc;

/// For each old id, the message that was imported last with it, unless that was deleted.
///
/// # Errors
/// If the store cannot be read.
pub fn imported(view: View<'_>, ids: &[OldId]) -> Result<Vec<Option<Arc<Item>>>> {
    let notes: Vec<_> = ids.iter().map(|id| Note::imported(*id)).collect();
    let seqs = view.store.notes_of(&notes)?;
    let known: Vec<_> = seqs.iter().flatten().copied().collect();
    let mut items = if known.is_empty() { Vec::new() } else { view.store.items(&known)? }.into_iter();
    Ok(seqs
        .iter()
        .map(|seq| seq.and_then(|_| items.next().flatten()).filter(|item| item.is_imported()))
        .collect())
}

/// The message with the old id and the time of `found` in a conversation. One old id can stand for the messages to several receivers.
///
/// # Errors
/// If the store cannot be read.
pub fn imported_in(
    view: View<'_>,
    conversation: ConversationId,
    found: Arc<Item>,
) -> Result<Option<Arc<Item>>> {
    let id = found.concerned().message;
    if found.concerned().conversation == conversation {
        return Ok(Some(found));
    }
    let rows =
        view.store.messages(conversation.imported(), id.places(), false, view.end.seq, i32::MAX as usize)?;
    let row = rows.iter().find(|(other, _)| other.without_place() == id.without_place());
    row.map_or(Ok(None), |(_, row)| view.item(row.seq))
}

/// The id of the message that an application calls `text`: by its old id, if it was imported, or by its id.
///
/// # Errors
/// If the store cannot be read.
pub fn message_id(
    view: View<'_>,
    app: &str,
    conversation: Option<ConversationId>,
    text: &str,
) -> Result<Option<MessageId>> {
    let item = match (imported(view, &[OldId::of(app, text)])?.pop().flatten(), conversation) {
        (Some(found), Some(conversation)) => imported_in(view, conversation, found)?,
        (found, _) => found,
    };
    Ok(item.map(|item| item.concerned().message).or_else(|| text.parse().ok()))
}

/// The newest imported message that is older than all other messages of a conversation. It counts as read by both users.
pub(super) fn read_upto(view: View<'_>, conversation: ConversationId) -> Result<Option<MessageId>> {
    let first = |of, upto, reverse| {
        let rows = view.store.messages(of, MessageId(0)..=upto, reverse, view.end.seq, 1);
        rows.map(|mut rows| rows.pop().map(|(id, _)| id))
    };
    let Some(newest) = first(conversation.imported(), MessageId::MAX, true)? else { return Ok(None) };
    match first(conversation, newest, false)? {
        Some(oldest_other) => first(conversation.imported(), oldest_other, true),
        None => Ok(Some(newest)),
    }
}
