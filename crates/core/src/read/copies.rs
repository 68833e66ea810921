//! Decides which of several items with one id, its *copies*, is the message.
//!
//! A message is identified by its conversation and its id. Its sender chooses the id, so the log can have
//! several items for it, with any contents. Of those that a reader sees, all nodes choose the same by these
//! rules, in this order:
//!
//! 1. A complete copy beats an *interrupted stream*: a message whose writer has stopped before its end.
//! 2. A copy from the back end beats one from a client.
//! 3. The lowest item id wins.

use super::View;
use crate::{
    access::Reader,
    log::Item,
    model::{Conversation, ConversationId, Flags, Message, MessageId, Timestamp, UserKey},
    store::{HistoryRow, Result, Row},
};
use std::{collections::BTreeSet, sync::Arc};

/// The rows of each message in a page. A page is sorted by message id, so these are adjacent.
pub(super) fn copies(page: &[HistoryRow]) -> impl Iterator<Item = impl Iterator<Item = &Row>> {
    page.chunk_by(|a, b| a.0 == b.0).map(|copies| copies.iter().map(|(_, row)| row))
}

/// Sorts the rows of one message by rules 2 and 3. Only the items tell which copies are interrupted.
pub(super) fn ranked<'a>(rows: impl Iterator<Item = &'a Row>) -> Vec<&'a Row> {
    let mut rows: Vec<_> = rows.collect();
    rows.sort_unstable_by_key(|row| (!row.flags.has(Flags::FROM_SERVER), row.item));
    rows
}

/// Chooses the message among the copies for which `sees` is true: the first complete one, or else the first
/// interrupted one. At most two items are in memory at a time.
///
/// * `first`: the item of the first [`ranked`] row, if the caller has read it and it still exists.
/// * `others`: the ranked rows whose items the caller has not read.
pub(super) fn choose(
    view: View<'_>,
    first: Option<Arc<Item>>,
    others: &[&Row],
    sees: impl Fn(&Item) -> bool,
) -> Result<Option<Arc<Item>>> {
    let mut interrupted = None;
    for item in std::iter::once(Ok(first)).chain(others.iter().map(|row| view.item(row.seq))) {
        let Some(item) = item?.filter(|item| sees(item)) else { continue };
        if !item.message().is_some_and(Message::is_interrupted) {
            return Ok(Some(item));
        }
        interrupted.get_or_insert(item);
    }
    Ok(interrupted)
}

/// The row of the message among those of its copies. The row of a single copy often suffices, so its item is
/// not read.
pub(super) fn choose_row<'r>(
    view: View<'_>,
    reader: Reader<'_>,
    rows: impl Iterator<Item = &'r Row>,
) -> Result<Option<&'r Row>> {
    let rows = ranked(rows);
    if rows.len() < 2 {
        return view.first_seen(reader, rows);
    }
    let chosen = choose(view, None, &rows, |item| reader.sees(item))?;
    Ok(chosen.and_then(|item| rows.into_iter().find(|row| row.item == item.id)))
}

/// A message without its amendments, among the copies for which `sees` is true.
pub fn message(
    view: View<'_>,
    conversation: ConversationId,
    id: MessageId,
    sees: impl Fn(&Item) -> bool,
) -> Result<Option<Arc<Item>>> {
    let rows = view.rows_of(conversation, id)?;
    match ranked(rows.iter()).split_first() {
        Some((first, others)) => choose(view, view.item(first.seq)?, others, sees),
        None => Ok(None),
    }
}

/// A message without its amendments, if `user` can read it in the history.
pub fn seen_message(
    view: View<'_>,
    user: &UserKey,
    conversation: &Conversation,
    id: MessageId,
    now: Timestamp,
) -> Result<Option<Arc<Item>>> {
    let read = |reader: Reader<'_>| message(view, conversation.id(user), id, |item| reader.sees(item));
    Ok(super::as_reader(view, user, conversation, now, read)?.flatten())
}

/// The members to whom the copies of a message are *directed*, so that only they see it. An empty list stands
/// for all members. It is returned if one copy is not directed, or the list would be too long for an item.
pub fn receivers(view: View<'_>, conversation: ConversationId, id: MessageId) -> Result<Arc<[Arc<str>]>> {
    const MAX_RECEIVERS: usize = 10_000;
    let rows = view.rows_of(conversation, id)?;
    let mut receivers = BTreeSet::new();
    for row in rows {
        if !row.flags.has(Flags::DIRECTED) || receivers.len() > MAX_RECEIVERS {
            return Ok(Arc::default());
        }
        if let Some(message) = view.item(row.seq)?.as_deref().and_then(Item::message) {
            receivers.extend(message.only.iter().cloned());
        }
    }
    Ok(receivers.into_iter().collect())
}
