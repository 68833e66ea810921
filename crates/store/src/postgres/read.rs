//! Implements [`Store`] for PostgreSQL, and reads rows by their keys.
//!
//! Each table has the columns `key` and `value`, whose bytes [`codec`] encodes. A `table` argument is one of
//! its constants, such as [`HISTORY`].

use super::{Postgres, error::malformed, log, lookup::encoded, table_name};
use crate::codec::{self, CHECKPOINTS, Decoded, FACTS, HISTORY, INBOX, LOG, MEMBERS, NOTES, SECOND_ROWS};
use bytes::Bytes;
use hongyan_core::{
    log::{Changes, Fact, FactKey, Item, RecallKey},
    model::{Conversation, ConversationId, MessageId, Timestamp, UserId, UserKey},
    store::{
        Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Memberships, Note, Result, Row, ScanOrder,
        Seq, State, Store, Stored, Summary, SummaryChange, index::is_placeholder,
    },
};
use std::{
    collections::{HashMap, HashSet},
    ops::RangeInclusive,
    sync::Arc,
};
use tokio_postgres::Row as SqlRow;

/// Joins and leaves, or facts, that are read at a time.
const PAGE: usize = 1_000;
/// Rows of `log` that are read at a time. They can be large.
const LOG_PAGE: u64 = 64;
/// Sorts after the key of every fact.
const AFTER_ALL_FACTS: &[u8] = &[u8::MAX; 17];

/// A limit as a parameter of a query.
pub(super) fn bounded(limit: usize) -> i64 {
    i64::try_from(limit).unwrap_or(i64::MAX)
}

/// The keyword for an `order by` clause.
pub(super) const fn sql_order(order: ScanOrder) -> &'static str {
    match order {
        ScanOrder::Ascending => "asc",
        ScanOrder::Descending => "desc",
    }
}

impl Postgres {
    /// Rows with keys from `from` to `upto`.
    pub(super) fn range<T>(
        &self,
        table: usize,
        (from, upto): (&[u8], &[u8]),
        order: ScanOrder,
        limit: usize,
        decode: impl Fn(&[u8], &[u8]) -> Decoded<T>,
    ) -> Result<Vec<T>> {
        let order = sql_order(order);
        let name = table_name(table);
        let sql = format!(
            "select key, value from {name} where key >= $1 and key <= $2 order by key {order} limit $3"
        );
        let found = self.query(&sql, &[&from, &upto, &bounded(limit)])?;
        let row = |row: &SqlRow| decode(row.get(0), row.get(1)).map_err(|error| malformed(table, error));
        found.iter().map(row).collect()
    }

    /// The values of the rows with these keys.
    fn values<T: Clone>(
        &self,
        table: usize,
        keys: Vec<Vec<u8>>,
        decode: impl Fn(&[u8]) -> Decoded<T>,
    ) -> Result<Vec<Option<T>>> {
        if keys.is_empty() {
            return Ok(Vec::new());
        }
        let sql = format!("select key, value from {} where key = any($1)", table_name(table));
        let rows = self.query(&sql, &[&keys])?;

        let decoded = rows.iter().map(|row| Ok((row.get(0), decode(row.get(1))?)));
        let by_key: HashMap<&[u8], T> =
            decoded.collect::<Decoded<_>>().map_err(|error| malformed(table, error))?;
        Ok(keys.iter().map(|key| by_key.get(&key[..]).cloned()).collect())
    }

    /// Rows of `HISTORY` or `SECOND_ROWS`.
    fn rows(
        &self,
        table: usize,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let order = sql_order(order);
        let name = table_name(table);
        // A key ends with the position of the item.
        let sql = format!(
            "select key, value from only {name} where key >= $1 and key <= $2 and substring(key from 33) <= $3 \
             order by key {order} limit $4"
        );
        let from = &codec::history_key(conversation, *ids.start(), 0)[..];
        let end = &codec::history_key(conversation, *ids.end(), Seq::MAX)[..];
        let found = self.query(&sql, &[&from, &end, &&upto.to_be_bytes()[..], &bounded(limit)])?;
        let row = |row: &SqlRow| codec::read_history(row.get(0), row.get(1));
        found.iter().map(row).collect::<Decoded<_>>().map_err(|error| malformed(table, error))
    }

    /// Collects the joins and leaves of each member whose keys are in the range.
    fn changes<N: PartialEq>(
        &self,
        table: usize,
        (from, upto): (&[u8], &[u8]),
        limit: usize,
        decode: impl Fn(&[u8]) -> Decoded<(N, Timestamp, bool)>,
    ) -> Result<Vec<(N, Changes)>> {
        let mut members: Vec<(N, Changes)> = Vec::new();
        let mut from = from.to_vec();
        let key_and_change = |key: &[u8], _: &[u8]| Ok((key.to_vec(), decode(key)?));

        loop {
            let page = self.range(table, (&from, upto), ScanOrder::Ascending, PAGE, key_and_change)?;
            let is_last_page = page.len() < PAGE;

            for (key, (name, at, joined)) in page {
                let is_next_member = members.last().is_none_or(|(last, _)| *last != name);
                if is_next_member {
                    if members.len() == limit {
                        return Ok(members);
                    }
                    members.push((name, Changes::default()));
                }
                if let Some((_, changes)) = members.last_mut() {
                    changes.add(at, joined);
                }
                from = key;
            }

            if is_last_page {
                return Ok(members);
            }
            // Appending a zero byte gives the smallest key after `from`.
            from.push(0);
        }
    }
}

impl Store for Postgres {
    fn state(&self) -> Result<State> {
        Ok(self.state.read().clone())
    }

    fn space(&self) -> hongyan_core::store::Space {
        self.space_left()
    }

    fn begin(&self) -> Result<()> {
        self.begin_batch()
    }

    fn append(&self, batch: &Batch) -> Result<Appended> {
        self.append_batch(batch)
    }

    fn cache(&self, commit: Bytes) {
        self.cache.lock().insert(commit);
    }

    fn trim(&self, before: Timestamp, limit: usize) -> Result<bool> {
        self.trim_log(before, limit)
    }

    fn write_checkpoint(&self, now: Timestamp) -> Result<()> {
        self.append_checkpoint(now)
    }

    fn notes(&self, range: RangeInclusive<Note>, limit: usize) -> Result<Vec<(Note, Seq)>> {
        let decode = |key: &[u8], value: &[u8]| Ok((Note(key.to_vec()), codec::read_seq(value)?));
        self.range(NOTES, (&range.start().0, &range.end().0), ScanOrder::Ascending, limit, decode)
    }

    fn has_recall(&self, message: &RecallKey) -> Result<bool> {
        let key = codec::recall_key(message).to_vec();
        Ok(!self.query("select key from recalls where key = $1", &[&key])?.is_empty())
    }

    fn notes_of(&self, notes: &[Note]) -> Result<Vec<Option<Seq>>> {
        self.values(NOTES, notes.iter().map(|note| note.0.clone()).collect(), codec::read_seq)
    }

    fn clean(&self, changes: &[Change]) -> Result<()> {
        self.write_deletions(changes)
    }

    fn log(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>> {
        let sql = "select key, value from log where key > $1 order by key limit $2";
        let is_wanted = |seq| seq > after && seq <= upto;
        let undecodable = |error| malformed(LOG, error);

        let mut page = Vec::new();
        let mut page_bytes = 0;
        let mut read_upto = after;
        while read_upto < upto && page.len() < limit && page_bytes <= bytes {
            let max_rows = (upto - read_upto).min(LOG_PAGE) as usize;
            let count = bounded(max_rows.min(limit - page.len()));
            let rows = self.query(sql, &[&&read_upto.to_be_bytes()[..], &count])?;
            let Some(last_row) = rows.last() else { break };
            read_upto = codec::read_seq(last_row.get(0)).map_err(undecodable)?;

            for (seq, item) in log::read(&rows, is_wanted).map_err(undecodable)? {
                if page.len() == limit || page_bytes > bytes {
                    break;
                }
                page_bytes += item.bytes().len();
                page.push((seq, item));
            }
        }
        Ok(page)
    }

    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        if seqs.is_empty() {
            return Ok(Vec::new());
        }
        let keys: Vec<_> = seqs.iter().map(|seq| seq.to_be_bytes().to_vec()).collect();
        let rows = self.query(log::FIND, &[&keys])?;

        // A row can contain further items.
        let wanted: HashSet<_> = seqs.iter().collect();
        let items = log::read(&rows, |seq| wanted.contains(&seq)).map_err(|error| malformed(LOG, error))?;
        let by_seq: HashMap<Seq, Arc<Item>> =
            items.into_iter().filter(|(_, item)| !is_placeholder(item)).collect();
        Ok(seqs.iter().map(|seq| by_seq.get(seq).cloned()).collect())
    }

    fn checkpoint(&self, seq: Seq) -> Result<Checkpoint> {
        let range = (&Seq::MIN.to_be_bytes()[..], &seq.to_be_bytes()[..]);
        let mut last = self.range(CHECKPOINTS, range, ScanOrder::Descending, 1, codec::read_checkpoint)?;
        Ok(last.pop().unwrap_or_default())
    }

    fn inbox(&self, user: UserId, after: Seq, upto: Seq, limit: usize) -> Result<Vec<Row>> {
        if after >= upto {
            return Ok(Vec::new());
        }
        let from = codec::inbox_key(user, after + 1);
        let end = codec::inbox_key(user, upto);
        self.range(INBOX, (&from, &end), ScanOrder::Ascending, limit, codec::read_inbox)
    }

    fn messages(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        self.rows(HISTORY, conversation, ids, order, upto, limit)
    }

    fn second_rows(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        self.rows(SECOND_ROWS, conversation, ids, order, upto, limit)
    }

    fn last_pages(
        &self,
        conversations: &[ConversationId],
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<Vec<HistoryRow>>> {
        self.last_rows("history", conversations, upto, limit)
    }

    fn last_second_rows(
        &self,
        conversations: &[ConversationId],
        upto: Seq,
    ) -> Result<Vec<Option<HistoryRow>>> {
        Ok(self.last_rows("second_rows", conversations, upto, 1)?.iter_mut().map(Vec::pop).collect())
    }

    fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        Ok(self.facts_of(std::slice::from_ref(key))?.pop().flatten())
    }

    fn facts_of(&self, keys: &[FactKey]) -> Result<Vec<Option<Fact>>> {
        self.values(FACTS, keys.iter().map(encoded).collect(), codec::read_fact)
    }

    fn facts(&self, after: &FactKey, limit: usize) -> Result<Vec<(FactKey, Fact)>> {
        let mut found = Vec::new();
        let mut from = encoded(after);
        let mut count = limit;

        while found.len() < limit {
            // Appending a zero byte gives the smallest key after `from`.
            from.push(0);
            let decode = |key: &[u8], value: &[u8]| Ok((key.to_vec(), codec::read_fact(value)?));
            let page = self.range(FACTS, (&from, AFTER_ALL_FACTS), ScanOrder::Ascending, count, decode)?;
            let is_last = page.len() < count;

            for (key, fact) in page {
                // A newer version can have written keys that this one does not know.
                if let Ok(known) = codec::read_fact_key(&key) {
                    found.push((known, fact));
                }
                from = key;
            }
            if is_last {
                break;
            }
            // If the loop continues, unknown keys were skipped. Larger pages get past further ones sooner.
            count = count.max(PAGE);
        }
        found.truncate(limit);
        Ok(found)
    }

    fn names(
        &self,
        app: &str,
        prefix: &str,
        after: Option<(&str, &str)>,
        limit: usize,
    ) -> Result<Vec<(Arc<str>, Arc<str>)>> {
        self.listed_names(codec::names(app, prefix, after), limit)
    }

    fn current_groups(
        &self,
        user: &UserKey,
        after: Option<&Conversation>,
        limit: usize,
    ) -> Result<Vec<GroupOf>> {
        self.listed_groups(user, codec::current_groups(user, after), ScanOrder::Ascending, limit)
    }

    fn joined_users(&self, after: &UserKey, memberships: Memberships, limit: usize) -> Result<Vec<UserKey>> {
        let (from, end) = codec::joined_users(after, memberships);
        let sql = "select sort from user_groups where sort > $1 and sort < $2 order by sort limit $3";
        let found = self.query(sql, &[&from, &end, &bounded(limit)])?;
        found
            .iter()
            .map(|row| codec::read_listed_user(row.get(0)).map_err(|error| malformed(codec::GROUPS, error)))
            .collect()
    }

    fn former_groups(&self, user: &UserKey, after: Option<&GroupOf>, limit: usize) -> Result<Vec<GroupOf>> {
        self.listed_groups(user, codec::former_groups(user, after), ScanOrder::Descending, limit)
    }

    fn member(&self, group: ConversationId, user: &str) -> Result<Changes> {
        let prefix = group.0.to_be_bytes();
        let from = [&prefix[..], user.as_bytes(), &[0]].concat();
        let end = [&prefix[..], user.as_bytes(), &[1]].concat();
        let found =
            self.changes(MEMBERS, (&from, &end), 1, |key| codec::read_member(&key[prefix.len()..]))?;
        Ok(found.into_iter().next().map_or_default(|(_, changes)| changes))
    }

    fn members(&self, group: ConversationId, after: &str, limit: usize) -> Result<Vec<(Arc<str>, Changes)>> {
        let prefix = group.0.to_be_bytes();
        // After the separator that follows the id `after`, and before all longer ids.
        let from = [&prefix[..], after.as_bytes(), &[1]].concat();
        // No UTF-8 text begins with this byte.
        let end = [&prefix[..], &[u8::MAX]].concat();
        self.changes(MEMBERS, (&from, &end), limit, |key| codec::read_member(&key[prefix.len()..]))
    }

    fn summaries_after(
        &self,
        user: UserId,
        after: Option<ConversationId>,
        limit: usize,
    ) -> Result<(Seq, Vec<(ConversationId, Summary)>)> {
        self.read_summaries_after(user, after, limit)
    }

    fn summaries_of(&self, user: UserId, ids: &[ConversationId]) -> Result<(Seq, Vec<Option<Summary>>)> {
        self.read_summaries_of(user, ids)
    }

    fn summarize(&self, user: UserId, from: Seq, upto: Seq, changed: &[SummaryChange]) -> Result<()> {
        self.write_summaries(user, from, upto, changed)
    }
}
