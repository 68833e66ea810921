//! A store that combines the small reads of a request. In PostgreSQL, each read is a round trip.

use super::{
    Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Note, Result, Row, Seq, State, Store, Stored,
    Summary, SummaryChange, forward, forward_others,
};
use crate::{
    hash::{Map, map},
    log::{Changes, Fact, FactKey, Item},
    model::{Conversation, ConversationId, MessageId, Timestamp, UserId, UserKey},
};
use std::{hash::Hash, ops::RangeInclusive, sync::Arc};

/// Answers from what it has read in advance, and passes all other calls on. It does not notice later deletions or recalls, so do not keep it beyond one request.
pub(crate) struct Prefetched<'a> {
    store: &'a dyn Store,
    items: Map<Seq, Option<Arc<Item>>>,
    /// The last row of a conversation up to a position.
    last: Map<(ConversationId, Seq), Option<HistoryRow>>,
}

impl<'a> Prefetched<'a> {
    /// Loads the items at these positions.
    pub fn items_at(store: &'a dyn Store, seqs: &[Seq]) -> Result<Self> {
        let mut items = map();
        if !seqs.is_empty() {
            items.extend(seqs.iter().copied().zip(store.items(seqs)?));
        }
        Ok(Self { store, items, last: map() })
    }

    /// Also reads the last rows of these conversations. [`Store::messages`] then needs no read for those without rows.
    pub fn and_last_messages(mut self, conversations: &[ConversationId], upto: Seq) -> Result<Self> {
        let rows = self.store.last_messages(conversations, upto)?;
        self.last.extend(conversations.iter().map(|of| (*of, upto)).zip(rows));
        Ok(self)
    }
}

/// The values of the keys, if all are known.
fn all_of<K: Eq + Hash, V: Clone>(known: &Map<K, V>, keys: impl Iterator<Item = K>) -> Option<Vec<V>> {
    keys.map(|key| known.get(&key).cloned()).collect()
}

impl Store for Prefetched<'_> {
    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        all_of(&self.items, seqs.iter().copied()).map_or_else(|| self.store.items(seqs), Ok)
    }

    fn last_messages(&self, conversations: &[ConversationId], upto: Seq) -> Result<Vec<Option<HistoryRow>>> {
        all_of(&self.last, conversations.iter().map(|of| (*of, upto)))
            .map_or_else(|| self.store.last_messages(conversations, upto), Ok)
    }

    fn messages(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        reverse: bool,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        match self.last.get(&(conversation, upto)) {
            Some(None) => Ok(Vec::new()),
            _ => self.store.messages(conversation, ids, reverse, upto, limit),
        }
    }

    forward_others!();
}
