//! A wrapper around a store that fetches data in batches, to reduce the number of round trips to PostgreSQL.
//!
//! It keeps items by their position, and the newest rows of conversations. Rows are sorted by message id. A
//! read with `upto` sees the log only up to that position.

use super::{
    Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Memberships, Note, Result, Row, ScanOrder, Seq,
    State, Store, Stored, Summary, SummaryChange, common_methods, forward,
};
use crate::{
    hash::{Map, map},
    log::{Changes, Fact, FactKey, Item},
    model::{Conversation, ConversationId, MessageId, Timestamp, UserId, UserKey},
};
use std::{ops::RangeInclusive, sync::Arc};

/// Serves reads from prefetched data where possible, and forwards all other calls to the store.
///
/// The data is not updated after a deletion or recall, so do not keep it beyond one request.
pub(crate) struct Prefetched<'a> {
    store: &'a dyn Store,
    items: Map<Seq, Option<Arc<Item>>>,
    /// The key is the conversation and the `upto` argument of the read.
    pages: Map<(ConversationId, Seq), LastPage>,
}

/// The last rows of a conversation, newest first.
struct LastPage {
    rows: Vec<HistoryRow>,
    /// Whether the conversation has no further rows.
    is_all: bool,
}

impl<'a> Prefetched<'a> {
    /// Loads the items at these positions.
    pub fn items_at(store: &'a dyn Store, seqs: &[Seq]) -> Result<Self> {
        let mut items = map();
        if !seqs.is_empty() {
            items.extend(seqs.iter().copied().zip(store.items(seqs)?));
        }
        Ok(Self { store, items, pages: map() })
    }

    /// Also reads the last `limit` rows of each conversation.
    pub fn and_last_pages(
        mut self,
        conversations: &[ConversationId],
        upto: Seq,
        limit: usize,
    ) -> Result<Self> {
        let pages = self.store.last_pages(conversations, upto, limit)?;
        for (conversation, rows) in conversations.iter().zip(pages) {
            self.pages.insert((*conversation, upto), LastPage { is_all: rows.len() < limit, rows });
        }
        Ok(self)
    }

    /// Returns the last `limit` rows with these ids, newest first, or `None` if the prefetched page may lack
    /// some of them.
    fn known_rows(
        &self,
        conversation: ConversationId,
        ids: &RangeInclusive<MessageId>,
        upto: Seq,
        limit: usize,
    ) -> Option<Vec<HistoryRow>> {
        let page = self.pages.get(&(conversation, upto))?;
        // All rows that the page lacks are older than those that it has, so `limit` matches are the newest
        // ones.
        let rows: Vec<_> = page.rows.iter().filter(|(id, _)| ids.contains(id)).take(limit).cloned().collect();
        (page.is_all || rows.len() == limit).then_some(rows)
    }
}

impl Store for Prefetched<'_> {
    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        let known: Option<_> = seqs.iter().map(|seq| self.items.get(seq).cloned()).collect();
        known.map_or_else(|| self.store.items(seqs), Ok)
    }

    fn last_pages(
        &self,
        conversations: &[ConversationId],
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<Vec<HistoryRow>>> {
        let all = MessageId(0)..=MessageId::MAX;
        let known: Option<_> = conversations
            .iter()
            .map(|conversation| self.known_rows(*conversation, &all, upto, limit))
            .collect();
        known.map_or_else(|| self.store.last_pages(conversations, upto, limit), Ok)
    }

    fn messages(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        let known = match order {
            ScanOrder::Ascending => None,
            ScanOrder::Descending => self.known_rows(conversation, &ids, upto, limit),
        };
        known.map_or_else(|| self.store.messages(conversation, ids, order, upto, limit), Ok)
    }

    forward! {
        append(batch: &Batch) -> Appended;
        log(after: Seq, upto: Seq, limit: usize, bytes: usize) -> Vec<Stored>;
        facts(after: &FactKey, limit: usize) -> Vec<(FactKey, Fact)>;
        erasure(user: UserId) -> Option<Timestamp>;
    }
    common_methods!(forward);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        model::Kind,
        store::{Indexer, MemoryStore, conformance::Author},
    };

    #[test]
    fn rows_are_those_of_the_store_however_many_were_read_in_advance() {
        let (store, mut east) = (MemoryStore::new(Indexer::default()), Author::new(1));
        let items = [1, 2, 2, 4, 3].map(|ms| east.message("ann", Kind::Private, "bo", ms, "hi"));
        store.append(&Batch { items: items.to_vec(), ..Batch::default() }).unwrap();
        let of = items[0].concerned().conversation;
        let ids = items.each_ref().map(|item| item.concerned().message);

        for ahead in 0..=6 {
            let prefetched =
                Prefetched::items_at(&store, &[]).unwrap().and_last_pages(&[of], 5, ahead).unwrap();
            for (from, to) in ids.iter().flat_map(|from| ids.map(|to| (*from, to))) {
                for (upto, limit) in (0..=6).flat_map(|limit| [(4, limit), (5, limit)]) {
                    let read = |store: &dyn Store| {
                        let rows = [ScanOrder::Descending, ScanOrder::Ascending]
                            .map(|order| store.messages(of, from..=to, order, upto, limit).unwrap());
                        (rows, store.last_pages(&[of], upto, limit).unwrap())
                    };
                    assert_eq!(read(&prefetched), read(&store));
                }
            }
        }
    }
}
