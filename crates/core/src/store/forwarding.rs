//! Macros for stores that wrap another store.

/// Implements methods of `Store` by calling those of the field `store`. A signature omits `&self` and the
/// `Result` around its return type. `Result` and all other types must be in scope where the macro is used.
macro_rules! forward {
    ($($name:ident($($argument:ident: $kind:ty),*) -> $result:ty;)*) => {
        $(fn $name(&self, $($argument: $kind),*) -> Result<$result> {
            self.store.$name($($argument),*)
        })*
    };
}
pub(super) use forward;

/// Passes the signatures of the methods that no wrapper treats specially to a macro such as [`forward`].
macro_rules! common_methods {
    ($implement:ident) => {
        $implement! {
            state() -> State;
            checkpoint(seq: Seq) -> Checkpoint;
            inbox(user: UserId, after: Seq, upto: Seq, limit: usize) -> Vec<Row>;
            history(
                conversation: ConversationId,
                ids: RangeInclusive<MessageId>,
                order: ScanOrder,
                upto: Seq,
                limit: usize
            ) -> Vec<HistoryRow>;
            second_rows(
                conversation: ConversationId,
                ids: RangeInclusive<MessageId>,
                order: ScanOrder,
                upto: Seq,
                limit: usize
            ) -> Vec<HistoryRow>;
            last_second_rows(conversations: &[ConversationId], upto: Seq) -> Vec<Option<HistoryRow>>;
            fact(key: &FactKey) -> Option<Fact>;
            facts_of(keys: &[FactKey]) -> Vec<Option<Fact>>;
            names(
                app: &str,
                prefix: &str,
                after: Option<(&str, &str)>,
                limit: usize
            ) -> Vec<(Arc<str>, Arc<str>)>;
            groups(user: &UserKey, limit: usize) -> Vec<GroupOf>;
            current_groups(user: &UserKey, after: Option<&Conversation>, limit: usize) -> Vec<GroupOf>;
            joined_users(after: &UserKey, memberships: Memberships, limit: usize) -> Vec<UserKey>;
            former_groups(user: &UserKey, after: Option<&GroupOf>, limit: usize) -> Vec<GroupOf>;
            members(group: ConversationId, after: &str, limit: usize) -> Vec<(Arc<str>, Changes)>;
            member(group: ConversationId, user: &str) -> Changes;
            has_recall(message: &$crate::log::RecallKey) -> bool;
            summaries(user: UserId) -> (Seq, Vec<Summary>);
            summaries_after(
                user: UserId,
                after: Option<ConversationId>,
                limit: usize
            ) -> (Seq, Vec<(ConversationId, Summary)>);
            summaries_of(user: UserId, ids: &[ConversationId]) -> (Seq, Vec<Option<Summary>>);
            summarize(user: UserId, from: Seq, upto: Seq, changed: &[SummaryChange]) -> ();
            write_checkpoint(now: Timestamp) -> ();
            notes(range: RangeInclusive<Note>, limit: usize) -> Vec<(Note, Seq)>;
            notes_of(notes: &[Note]) -> Vec<Option<Seq>>;
            clean(changes: &[Change]) -> ();
            trim(before: Timestamp, limit: usize) -> bool;
        }
    };
}
pub(super) use common_methods;
