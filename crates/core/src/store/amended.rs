//! Deletes the amendments of a message when the message expires, although they are younger.
//!
//! This module handles the amendments that all users see: edits, reactions and changes of the expansion. A
//! deletion for one user is an amendment too, but expires by its own age. The rows of amendments are stored
//! under the id of their message, but in a separate conversation, their *home*, whose id is derived from that
//! of the message's conversation.
//!
//! Invariant: a message and its amendments are deleted in one commit. Otherwise, readers would see a text
//! that an edit has replaced, or a crash would leave amendments that nothing finds.

use super::{Change, HistoryRow, Indexer, Note, Result, ScanOrder, Seq, Store, Stored, cleanup};
use crate::{
    log::FactKey,
    model::{ConversationId, MessageId, Timestamp},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
};

/// The feature level that this module needs. Older nodes keep amendments for longer, and their
/// [comparison](crate::agreement) would take the deletion for a loss.
const LEVEL: u32 = 6;
/// The size in bytes after which a page of the log ends, and a commit is written.
const MAX_BYTES: usize = 4 << 20;

type MessageKey = (ConversationId, MessageId);

/// Does what [`Store::trim`] does, and also deletes the amendments of the messages that it deletes.
pub fn trim_with_amendments(store: &dyn Store, before: Timestamp, limit: usize) -> Result<bool> {
    // These are the positions that `Store::trim` deletes next: it goes only as far as a checkpoint.
    let trimmed = store.state()?.trimmed;
    let end = cleanup::last_checkpoint(store, before)?.seq;
    if end <= trimmed {
        // This deletes no item, but lets the store free the space of those that are trimmed.
        return store.trim(Timestamp::ZERO, limit);
    }

    let page = store.log(trimmed, end, limit, MAX_BYTES)?;
    expire_amended(store, &page, before)?;
    // Trim only the page whose amendments were handled.
    store.trim(before, page.len().max(1))
}

/// Replaces those of the `expired` messages that have amendments, and these amendments, with placeholders.
pub(super) fn expire_amended(store: &dyn Store, expired: &[Stored], before: Timestamp) -> Result<()> {
    let mut messages: BTreeMap<MessageKey, Vec<Stored>> = BTreeMap::new();
    for (seq, item) in expired.iter().filter(|(_, item)| item.message().is_some()) {
        let ids = item.concerned();
        messages.entry((ids.conversation, ids.message)).or_default().push((*seq, item.clone()));
    }

    let end = store.state()?.seq;
    let amended = find_amended(store, &messages.keys().copied().collect(), end)?;
    if amended.is_empty() || !has_level(store)? {
        return Ok(());
    }

    let mut changes = Vec::new();
    let mut bytes = 0;
    for key in amended {
        let copies = messages.remove(&key).unwrap_or_default();
        for (seq, item) in with_amendments(store, key, copies, end)? {
            bytes += item.bytes().len();
            changes.extend(Indexer::default().expiry(seq, &item, &store.checkpoint(seq - 1)?));
        }
        if bytes >= MAX_BYTES {
            commit(store, std::mem::take(&mut changes), before)?;
            bytes = 0;
        }
    }
    commit(store, changes, before)
}

/// Those of the messages that have amendments. Most have none, so two shortcuts avoid a read for each: skip
/// the conversations without any amendment, and within a conversation jump to the next amended message.
fn find_amended(store: &dyn Store, messages: &BTreeSet<MessageKey>, end: Seq) -> Result<Vec<MessageKey>> {
    let mut homes: Vec<_> = messages.iter().map(|(conversation, _)| conversation.amendments()).collect();
    homes.dedup();
    let last_rows = store.last_messages(&homes, end)?;
    let used_homes: BTreeSet<_> = last_rows.into_iter().flatten().map(|(_, row)| row.conversation).collect();

    let mut amended = Vec::new();
    // The messages before this one are known to have no amendments.
    let mut next_amended = None;
    for &(conversation, id) in messages {
        let home = conversation.amendments();
        if !used_homes.contains(&home) || Some((conversation, id)) < next_amended {
            continue;
        }

        let row = oldest_rows(store, home, id..=MessageId::MAX, end, 1)?.pop();
        let next_id = row.map_or(MessageId::MAX, |(id, _)| id);
        if next_id == id {
            amended.push((conversation, id));
        }
        next_amended = Some((conversation, next_id));
    }
    Ok(amended)
}

/// Adds the amendments of a message to `items`, its expired copies. A message has several copies if it was
/// sent again. Empty if another copy stays, because that one needs the amendments.
fn with_amendments(
    store: &dyn Store,
    (conversation, id): MessageKey,
    mut items: Vec<Stored>,
    end: Seq,
) -> Result<Vec<Stored>> {
    if oldest_rows(store, conversation, id..=id, end, items.len() + 1)?.len() > items.len() {
        return Ok(Vec::new());
    }

    for (_, row) in oldest_rows(store, conversation.amendments(), id..=id, end, usize::MAX)? {
        // Read the log itself, because `Store::items` would hide what has expired while the node was stopped.
        items.extend(store.log(row.seq - 1, row.seq, 1, usize::MAX)?);
    }
    Ok(items)
}

fn oldest_rows(
    store: &dyn Store,
    conversation: ConversationId,
    ids: RangeInclusive<MessageId>,
    end: Seq,
    limit: usize,
) -> Result<Vec<HistoryRow>> {
    store.messages(conversation, ids, ScanOrder::Ascending, end, limit)
}

/// Whether the cluster has reached [`LEVEL`].
fn has_level(store: &dyn Store) -> Result<bool> {
    // Each level that was reached has a fact. This reads the first fact after the key of `LEVEL - 1`, in the
    // order of keys.
    let next = store.facts(&FactKey::Level(LEVEL - 1), 1)?;
    Ok(matches!(next[..], [(FactKey::Level(LEVEL..), _)]))
}

/// Writes deletions, together with the store's own note that messages up to `before` have expired.
fn commit(store: &dyn Store, mut changes: Vec<Change>, before: Timestamp) -> Result<()> {
    if changes.is_empty() {
        return Ok(());
    }

    let horizon = before.max(cleanup::expired_before(store)?);
    changes.push(Change::Note(Note::expired(), Some(horizon.0)));
    store.clean(&changes)
}
