//! Finds imported messages by the ids that they had in the other service, and decides how they affect removed
//! conversations and read marks.
//!
//! That id is the message's *old id*. The store has a note for each old id and conversation, whose value is
//! the position of the message in the log.
//!
//! The index rows of imported messages are under a separate id, `conversation.imported()`. So a scan of
//! `conversation` itself returns only messages that were not imported.

use super::View;
use crate::{
    log::{Item, Vector},
    model::{ConversationId, MessageId, OldId},
    store::{Note, Result},
};
use std::sync::Arc;

/// The messages with these old ids in these conversations, in the order of `ids`. `None` for one that is
/// unknown or deleted.
pub fn imported(view: View<'_>, ids: &[(OldId, ConversationId)]) -> Result<Vec<Option<Arc<Item>>>> {
    let notes: Vec<_> = ids.iter().map(|(id, conversation)| Note::imported(*id, *conversation)).collect();
    let seqs = view.store.notes_of(&notes)?;
    let known: Vec<_> = seqs.iter().flatten().copied().collect();
    let mut items = if known.is_empty() { Vec::new() } else { view.store.items(&known)? }.into_iter();

    // `items` has an entry only for each id that has a note.
    let mut messages = Vec::with_capacity(seqs.len());
    for seq in seqs {
        let item = if seq.is_some() { items.next().flatten() } else { None };
        messages.push(item.filter(|item| item.is_imported()));
    }
    Ok(messages)
}

/// The messages with an old id in any conversation: the first `limit`. One id can stand for the messages to
/// several receivers.
pub fn imported_anywhere(view: View<'_>, id: OldId, limit: usize) -> Result<Vec<Arc<Item>>> {
    let seqs: Vec<_> =
        view.store.notes(Note::imported_anywhere(id), limit)?.into_iter().map(|(_, seq)| seq).collect();
    Ok(view.store.items(&seqs)?.into_iter().flatten().filter(|item| item.is_imported()).collect())
}

/// Resolves a message id that an application has given as `text`. It is tried as an old id first, and
/// otherwise parsed as an id of this service.
pub fn message_id(
    view: View<'_>,
    app: &str,
    conversation: Option<ConversationId>,
    text: &str,
) -> Result<Option<MessageId>> {
    let old_id = OldId::of(app, text);
    let item = match conversation {
        Some(conversation) => imported(view, &[(old_id, conversation)])?.pop().flatten(),
        None => imported_anywhere(view, old_id, 1)?.pop(),
    };
    Ok(item.map(|item| item.concerned().message).or_else(|| text.parse().ok()))
}

/// Whether the user has removed a conversation from the list, and no message has arrived since. `removed` is
/// a version vector that covers the messages at the time of the removal, and is empty if there was no
/// removal. `newest` is the newest message.
///
/// An import does not bring a conversation back, so the newest message that was not imported decides.
pub(super) fn is_removed(
    view: View<'_>,
    conversation: ConversationId,
    removed: &Vector,
    newest: &Item,
) -> Result<bool> {
    if removed.is_empty() || !newest.is_imported() {
        return Ok(removed.covers(newest.id));
    }
    let newest_not_imported = view.newest_row(conversation)?;
    Ok(newest_not_imported.is_none_or(|(_, row)| removed.covers(row.item)))
}

/// The newest imported message that is older than all messages of a conversation that were not imported. It
/// counts as read by both users.
pub(super) fn read_upto(view: View<'_>, conversation: ConversationId) -> Result<Option<MessageId>> {
    let newest_imported = |upto| -> Result<_> {
        Ok(view.newest_rows(conversation.imported(), MessageId(0)..=upto, 1)?.pop().map(|(id, _)| id))
    };

    let Some(newest) = newest_imported(MessageId::MAX)? else { return Ok(None) };
    match view.oldest_rows(conversation, MessageId(0)..=newest, 1)?.pop() {
        Some((oldest_not_imported, _)) => newest_imported(oldest_not_imported),
        None => Ok(Some(newest)),
    }
}
