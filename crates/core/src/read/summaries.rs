//! The summaries of a user's conversations. They are brought up to date from the inbox when they are read.
//!
//! A [`Summary`] has a conversation's newest message and what the user has read of it. The inbox of a user
//! has a row for each private message and read mark. The store records the position in the log up to which a
//! user's summaries include these rows. In the other user's inbox, the row of a read mark is a *receipt*.
//!
//! So reading summaries can write to the store. Reads run concurrently, and a row can be applied twice.

use super::{ITEMS, View, history::is_shown};
use crate::{
    access::Reader,
    hash::{Map, map},
    log::{Body, Vector},
    model::{Conversation, ConversationId, MessageId, UserId, UserKey},
    store::{Newest, Prefetched, Result, Row, Seq, Summary, SummaryChange, What},
};
use std::{cmp::Reverse, collections::BTreeSet};

/// Rows of the inbox, or summaries, that are read at a time.
const ROWS: usize = crate::small_in_tests(1_024, 5);
/// Updated summaries are written back after this many new rows in the inbox, or [`MAX_BEHIND`] new items in
/// the log.
const WORTH_WRITING: usize = crate::small_in_tests(256, 3);
const MAX_BEHIND: Seq = 1 << 20;

/// The summaries of a user. There can be any number of them, so only those that may be newer than the
/// store's are in memory, in `unwritten`.
#[derive(Clone, Debug)]
pub(super) struct Summaries {
    user: UserId,
    unwritten: Map<ConversationId, Summary>,
}

impl Summaries {
    /// Brings a user's summaries up to date. It applies the inbox page by page from the stored position on,
    /// and writes the result back. A last page with few rows stays in memory.
    pub fn read(view: View<'_>, user: &UserKey) -> Result<Self> {
        let reader = view.reader(user)?;
        let mut summaries = Self { user: reader.id(), unwritten: map() };

        let mut from = summaries.stored_upto(view)?;
        while from < view.end.seq {
            let rows = view.store.inbox(summaries.user, from, view.end.seq, ROWS)?;
            let upto = match rows.last() {
                Some(last) if rows.len() == ROWS => last.seq,
                _ => view.end.seq,
            };
            let conversations = summaries.apply(view, reader, &rows)?;

            if rows.len() < WORTH_WRITING && upto - from < MAX_BEHIND {
                // Reading these rows again is cheaper than a write.
                break;
            }
            summaries.write(view, &conversations, from, upto)?;
            from = upto;
        }
        Ok(summaries)
    }

    /// The position up to which the summaries in the store are complete.
    fn stored_upto(&self, view: View<'_>) -> Result<Seq> {
        let (upto, _) = view.store.summaries_of(self.user, &[])?;
        Ok(upto)
    }

    /// Applies rows of the inbox in memory. Returns their conversations.
    fn apply(&mut self, view: View<'_>, reader: Reader<'_>, rows: &[Row]) -> Result<Vec<ConversationId>> {
        let distinct: BTreeSet<_> = rows.iter().map(|row| row.conversation).collect();
        let ids: Vec<_> = distinct.into_iter().collect();
        let existing = ids.iter().zip(self.get(view, &ids)?);
        self.unwritten.extend(existing.filter_map(|(id, summary)| Some((*id, summary?))));

        for chunk in rows.chunks(ITEMS) {
            // `update` needs the item of each read mark. Load these in one read.
            let marks: Vec<_> =
                chunk.iter().filter(|row| row.what == What::Read).map(|row| row.seq).collect();
            let store = Prefetched::items_at(view.store, &marks)?;
            for row in chunk {
                update(View { store: &store, ..view }, reader, &mut self.unwritten, row)?;
            }
        }
        Ok(ids)
    }

    /// Writes the summaries of these conversations, which the rows between `from` and `upto` have changed.
    fn write(&mut self, view: View<'_>, ids: &[ConversationId], from: Seq, upto: Seq) -> Result<()> {
        let change = |id: &ConversationId| Some((*id, Some(self.unwritten.get(id)?.clone())));
        let changes: Vec<SummaryChange> = ids.iter().filter_map(change).collect();
        match view.store.summarize(self.user, from, upto, &changes) {
            // Reading continues while the disk is full. The summaries then stay in `unwritten`.
            Err(error) if error.is_temporary() => {}
            written => written?,
        }

        // The write has no effect if a concurrent read has written first, and that read may not have come as
        // far. So check what the store has before forgetting anything.
        if self.stored_upto(view)? >= upto {
            self.unwritten.clear();
        }
        Ok(())
    }

    /// The summaries of these conversations.
    pub fn get(&self, view: View<'_>, ids: &[ConversationId]) -> Result<Vec<Option<Summary>>> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let (_, stored) = view.store.summaries_of(self.user, ids)?;
        Ok(ids.iter().zip(stored).map(|(id, stored)| self.unwritten.get(id).cloned().or(stored)).collect())
    }

    /// Passes each summary to `each`, in no particular order.
    pub fn for_each(&self, view: View<'_>, mut each: impl FnMut(ConversationId, &Summary)) -> Result<()> {
        self.unwritten.iter().for_each(|(id, summary)| each(*id, summary));
        let mut after = None;
        loop {
            let (_, page) = view.store.summaries_after(self.user, after, ROWS)?;
            page.iter()
                .filter(|(id, _)| !self.unwritten.contains_key(id))
                .for_each(|(id, summary)| each(*id, summary));
            if page.len() < ROWS {
                return Ok(());
            }
            after = page.last().map(|(id, _)| *id);
        }
    }
}

/// The version vector of the messages that a user has read in a conversation.
pub fn marks(view: View<'_>, user: &UserKey, conversation: ConversationId) -> Result<Vector> {
    let summary = Summaries::read(view, user)?.get(view, &[conversation])?.pop().flatten();
    Ok(summary.map_or_default(|summary| summary.read))
}

/// All conversations in which the user has a message or a read mark, whether they are listed or not.
pub fn all_summaries(view: View<'_>, user: &UserKey) -> Result<Vec<Conversation>> {
    let mut all = Vec::new();
    Summaries::read(view, user)?.for_each(view, |_, summary| all.push(summary.conversation.clone()))?;
    Ok(all)
}

/// Applies a row of the inbox. The order of the rows does not matter, so all nodes get the same list.
fn update(
    view: View<'_>,
    reader: Reader<'_>,
    all: &mut Map<ConversationId, Summary>,
    row: &Row,
) -> Result<()> {
    // Recalls, amendments and messages that the user's history does not show leave a summary unchanged.
    if matches!(row.what, What::Recall | What::Amendment)
        || matches!(row.what, What::Message | What::Imported) && !is_shown(reader, row)
    {
        return Ok(());
    }

    // Only a read mark and the first row of a conversation need their item.
    let has_summary = all.contains_key(&row.conversation);
    let mut item = None;
    if !has_summary || row.what == What::Read {
        let Some(stored) = view.store.items(&[row.seq])?.into_iter().flatten().next() else { return Ok(()) };
        item = Some(stored);
    }

    if !has_summary && let Some(item) = &item {
        let Some(summary) = first_summary(view, reader.user(), row, &item.body)? else { return Ok(()) };
        all.insert(row.conversation, summary);
    }

    let Some(summary) = all.get_mut(&row.conversation) else { return Ok(()) };
    match row.what {
        What::Receipt => summary.receipt = summary.receipt.max(row.message),
        What::Read => {
            if let Some(Body::Read(mark)) = item.as_ref().map(|item| &item.body) {
                summary.read.merge(&mark.upto);
                if mark.removed {
                    summary.removed.merge(&mark.upto);
                }
            }
        }
        // A message, which may be imported.
        _ => {
            let newest = Newest { message: row.message, item: row.item, seq: row.seq };
            // A message that was sent again can have several items. The lowest item id counts here.
            let rank = |newest: &Newest| (newest.message, Reverse(newest.item));
            if summary.newest.is_none_or(|old| rank(&newest) > rank(&old)) {
                summary.newest = Some(newest);
            }
        }
    }
    Ok(())
}

/// The summary of a conversation before its first row. `None` if the item of the row names no conversation.
fn first_summary(view: View<'_>, user: &UserKey, row: &Row, body: &Body) -> Result<Option<Summary>> {
    let conversation = match body {
        Body::Message(message) => message.conversation(user),
        Body::Read(mark) if mark.user == *user => mark.conversation.clone(),
        // A receipt. The conversation is named after the user who has made the mark.
        Body::Read(mark) => Conversation { kind: mark.conversation.kind, target: mark.user.id().into() },
        _ => return Ok(None),
    };

    // Messages up to the last checkpoint before this row count as read. (A checkpoint has the log's version
    // vector at one position.) Normally there are none. But data of the old storage format 1 has at most
    // 5,000 summaries per user, so a conversation can have older messages without a summary.
    let read = if conversation.kind.is_between_two() {
        view.store.checkpoint(row.seq - 1)?.vector
    } else {
        Vector::new()
    };

    Ok(Some(Summary {
        conversation,
        newest: None,
        read,
        removed: Vector::new(),
        receipt: MessageId::default(),
    }))
}
