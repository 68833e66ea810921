//! A store for the reads without which a user cannot chat: the catch-up and the conversation list. One damaged block of old messages
//! must not keep the user from the new ones.

use super::{
    Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Note, Result, Row, Seq, State, Store,
    StoreError, Stored, Summary, SummaryChange, forward,
};
use crate::{
    log::{Changes, Fact, FactKey, Item},
    model::{Conversation, ConversationId, MessageId, Timestamp, UserId, UserKey},
};
use std::{ops::RangeInclusive, sync::Arc};

/// On a single node, an item in a damaged block counts as deleted, as it is after the repair. In a cluster, the read fails, because
/// another node has the item.
pub(crate) struct SkippingDamage<'a> {
    pub store: &'a dyn Store,
}

impl Store for SkippingDamage<'_> {
    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        let item = |seq: &Seq| match self.store.items(&[*seq]) {
            Err(StoreError::Damaged { .. }) => Ok(None),
            found => Ok(found?.pop().flatten()),
        };
        match self.store.items(seqs) {
            Err(StoreError::Damaged { .. }) if self.store.state()?.nodes.is_empty() => {
                seqs.iter().map(item).collect()
            }
            found => found,
        }
    }

    forward! {
        state() -> State;
        append(batch: &Batch) -> Appended;
        log(after: Seq, upto: Seq, limit: usize, bytes: usize) -> Vec<Stored>;
        checkpoint(seq: Seq) -> Checkpoint;
        inbox(user: UserId, after: Seq, upto: Seq, limit: usize) -> Vec<Row>;
        history(of: ConversationId, ids: RangeInclusive<MessageId>, reverse: bool, upto: Seq, limit: usize) -> Vec<HistoryRow>;
        messages(of: ConversationId, ids: RangeInclusive<MessageId>, reverse: bool, upto: Seq, limit: usize) -> Vec<HistoryRow>;
        second_rows(of: ConversationId, ids: RangeInclusive<MessageId>, reverse: bool, upto: Seq, limit: usize) -> Vec<HistoryRow>;
        last_messages(conversations: &[ConversationId], upto: Seq) -> Vec<Option<HistoryRow>>;
        last_second_rows(conversations: &[ConversationId], upto: Seq) -> Vec<Option<HistoryRow>>;
        fact(key: &FactKey) -> Option<Fact>;
        facts(after: &FactKey, limit: usize) -> Vec<(FactKey, Fact)>;
        facts_of(keys: &[FactKey]) -> Vec<Option<Fact>>;
        erasure(user: UserId) -> Option<Timestamp>;
        names(app: &str, prefix: &str, after: Option<(&str, &str)>, limit: usize) -> Vec<(Arc<str>, Arc<str>)>;
        groups(user: &UserKey, limit: usize) -> Vec<GroupOf>;
        current_groups(user: &UserKey, after: Option<&Conversation>, limit: usize) -> Vec<GroupOf>;
        joined_users(after: &UserKey, former: bool, limit: usize) -> Vec<UserKey>;
        former_groups(user: &UserKey, after: Option<&GroupOf>, limit: usize) -> Vec<GroupOf>;
        members(group: ConversationId, after: &str, limit: usize) -> Vec<(Arc<str>, Changes)>;
        member(group: ConversationId, user: &str) -> Changes;
        summaries(user: UserId) -> (Seq, Vec<Summary>);
        summaries_after(user: UserId, after: Option<ConversationId>, limit: usize) -> (Seq, Vec<(ConversationId, Summary)>);
        summaries_of(user: UserId, ids: &[ConversationId]) -> (Seq, Vec<Option<Summary>>);
        summarize(user: UserId, from: Seq, upto: Seq, changed: &[SummaryChange]) -> ();
        write_checkpoint(now: Timestamp) -> ();
        notes(range: RangeInclusive<Note>, limit: usize) -> Vec<(Note, Seq)>;
        notes_of(notes: &[Note]) -> Vec<Option<Seq>>;
        clean(changes: &[Change]) -> ();
        trim(before: Timestamp, limit: usize) -> bool;
    }
}
