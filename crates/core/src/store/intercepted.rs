//! A store whose calls can fail, panic or hang, for tests.

use super::{
    Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Memberships, Note, Result, Row, ScanOrder, Seq,
    State, Store, Stored, Summary, SummaryChange, common_methods,
};
use crate::{
    log::{Changes, Fact, FactKey, Item},
    model::{Conversation, ConversationId, MessageId, Timestamp, UserId, UserKey},
};
use std::{ops::RangeInclusive, sync::Arc};

/// Calls a function before each call of another store. If the function returns an error, the call fails with
/// it.
pub struct Intercepted<S, F> {
    store: S,
    before: F,
}

impl<S: Store, F: Fn(&'static str) -> Result<()> + Send + Sync + 'static> Intercepted<S, F> {
    /// * `before`: gets the name of the method.
    pub const fn new(store: S, before: F) -> Self {
        Self { store, before }
    }
}

macro_rules! intercept {
    ($($name:ident($($argument:ident: $kind:ty),*) -> $result:ty;)*) => {
        $(fn $name(&self, $($argument: $kind),*) -> Result<$result> {
            (self.before)(stringify!($name))?;
            self.store.$name($($argument),*)
        })*
    };
}

impl<S: Store, F: Fn(&'static str) -> Result<()> + Send + Sync + 'static> Store for Intercepted<S, F> {
    fn cache(&self, commit: bytes::Bytes) {
        self.store.cache(commit);
    }

    fn space(&self) -> super::Space {
        self.store.space()
    }

    intercept! {
        begin() -> ();
        append(batch: &Batch) -> Appended;
        log(after: Seq, upto: Seq, limit: usize, bytes: usize) -> Vec<Stored>;
        items(seqs: &[Seq]) -> Vec<Option<Arc<Item>>>;
        facts(after: &FactKey, limit: usize) -> Vec<(FactKey, Fact)>;
        messages(
            conversation: ConversationId,
            ids: RangeInclusive<MessageId>,
            order: ScanOrder,
            upto: Seq,
            limit: usize
        ) -> Vec<HistoryRow>;
        last_pages(conversations: &[ConversationId], upto: Seq, limit: usize) -> Vec<Vec<HistoryRow>>;
    }
    common_methods!(intercept);
}
