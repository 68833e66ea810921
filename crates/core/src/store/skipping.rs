//! A store that skips damaged blocks. The catch-up, the conversation list and the search index read through
//! it. One damaged block of old messages must not keep the user from the new ones.

use super::{
    Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Memberships, Note, Result, Row, ScanOrder, Seq,
    State, Store, StoreError, Stored, Summary, SummaryChange, common_methods, forward,
};
use crate::{
    log::{Changes, Fact, FactKey, Item},
    model::{Conversation, ConversationId, MessageId, Timestamp, UserId, UserKey},
};
use std::{ops::RangeInclusive, sync::Arc};

/// On a single node, an item in a damaged block counts as deleted, as it is after the repair. In a cluster,
/// the read fails, because another node has the item.
pub struct SkippingDamage<'a> {
    /// The real store.
    pub store: &'a dyn Store,
}

impl Store for SkippingDamage<'_> {
    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        let item = |seq: &Seq| match self.store.items(&[*seq]) {
            Err(StoreError::Damaged { .. }) => Ok(None),
            result => Ok(result?.pop().flatten()),
        };
        match self.store.items(seqs) {
            Err(StoreError::Damaged { .. }) if self.store.state()?.nodes.is_empty() => {
                seqs.iter().map(item).collect()
            }
            result => result,
        }
    }

    forward! {
        append(batch: &Batch) -> Appended;
        log(after: Seq, upto: Seq, limit: usize, bytes: usize) -> Vec<Stored>;
        facts(after: &FactKey, limit: usize) -> Vec<(FactKey, Fact)>;
        erasure(user: UserId) -> Option<Timestamp>;
        messages(
            conversation: ConversationId,
            ids: RangeInclusive<MessageId>,
            order: ScanOrder,
            upto: Seq,
            limit: usize
        ) -> Vec<HistoryRow>;
        last_pages(conversations: &[ConversationId], upto: Seq, limit: usize) -> Vec<Vec<HistoryRow>>;
    }
    common_methods!(forward);
}
