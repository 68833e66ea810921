//! Implements [`Store`], and reads rows by their keys.

use super::{Postgres, error::malformed, log, lookup::encoded, table_name};
use crate::codec::{self, CHECKPOINTS, Decoded, FACTS, HISTORY, INBOX, LOG, MEMBERS, NOTES, SECOND_ROWS};
use bytes::Bytes;
use hongyan_core::{
    log::{Changes, Fact, FactKey, Item},
    model::{Conversation, ConversationId, MessageId, Timestamp, UserId, UserKey},
    store::{
        Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Note, Result, Row, Seq, State, Store,
        Stored, Summary, SummaryChange, index::is_placeholder,
    },
};
use std::{
    collections::{HashMap, HashSet},
    ops::RangeInclusive,
    sync::Arc,
};
use tokio_postgres::Row as Found;

/// Joins and leaves that are read at a time.
const PAGE: usize = 1_000;
/// Sorts after every key.
const END: &[u8] = &[u8::MAX; 17];

pub(super) fn bounded(limit: usize) -> i64 {
    i64::try_from(limit).unwrap_or(i64::MAX)
}

impl Postgres {
    /// Rows with keys from `from` to `upto`, in order or in reverse.
    pub(super) fn range<T>(
        &self,
        table: usize,
        (from, upto): (&[u8], &[u8]),
        reverse: bool,
        limit: usize,
        decode: impl Fn(&[u8], &[u8]) -> Decoded<T>,
    ) -> Result<Vec<T>> {
        let order = if reverse { "desc" } else { "asc" };
        let name = table_name(table);
        let sql = format!(
            "select key, value from {name} where key >= $1 and key <= $2 order by key {order} limit $3"
        );
        let found = self.query(&sql, &[&from, &upto, &bounded(limit)])?;
        let row = |row: &Found| decode(row.get(0), row.get(1)).map_err(|error| malformed(table, error));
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
        let found = rows.iter().map(|row| Ok((row.get(0), decode(row.get(1))?)));
        let found: HashMap<&[u8], T> =
            found.collect::<Decoded<_>>().map_err(|error| malformed(table, error))?;
        Ok(keys.iter().map(|key| found.get(&key[..]).cloned()).collect())
    }

    /// Rows of `HISTORY` or `SECOND_ROWS`.
    fn rows(
        &self,
        table: usize,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        reverse: bool,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let order = if reverse { "desc" } else { "asc" };
        let name = table_name(table);
        // A key ends with the position of the item.
        let sql = format!(
            "select key, value from only {name} where key >= $1 and key <= $2 and substring(key from 33) <= $3 \
             order by key {order} limit $4"
        );
        let from = &codec::history_key(conversation, *ids.start(), 0)[..];
        let end = &codec::history_key(conversation, *ids.end(), Seq::MAX)[..];
        let found = self.query(&sql, &[&from, &end, &&upto.to_be_bytes()[..], &bounded(limit)])?;
        let row = |row: &Found| codec::read_history(row.get(0), row.get(1));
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
        let (mut found, mut from): (Vec<(N, Changes)>, _) = (Vec::new(), from.to_vec());
        loop {
            let page =
                self.range(table, (&from, upto), false, PAGE, |key, _| Ok((key.to_vec(), decode(key)?)))?;
            let count = page.len();
            for (key, (name, at, joined)) in page {
                if found.last().is_none_or(|(last, _)| *last != name) {
                    if found.len() == limit {
                        return Ok(found);
                    }
                    found.push((name, Changes::default()));
                }
                if let Some((_, changes)) = found.last_mut() {
                    changes.add(at, joined);
                }
                from = key;
            }
            if count < PAGE {
                return Ok(found);
            }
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
        self.range(NOTES, (&range.start().0, &range.end().0), false, limit, decode)
    }

    fn notes_of(&self, notes: &[Note]) -> Result<Vec<Option<Seq>>> {
        self.values(NOTES, notes.iter().map(|note| note.0.clone()).collect(), codec::read_seq)
    }

    fn clean(&self, changes: &[Change]) -> Result<()> {
        self.write_deletions(changes)
    }

    fn log(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>> {
        let (mut found, mut total, mut last) = (Vec::new(), 0, after);
        while last < upto && found.len() < limit && total <= bytes {
            // Rows can be large, so fetch at most 64 per query.
            let count = bounded((limit - found.len()).min((upto - last).min(64) as usize));
            let sql = "select key, value from log where key > $1 order by key limit $2";
            let rows = self.query(sql, &[&&last.to_be_bytes()[..], &count])?;
            let Some(row) = rows.last() else { break };
            let is_wanted = |seq| seq > after && seq <= upto;
            let read = || Ok((codec::read_seq(row.get(0))?, log::read(&rows, is_wanted)?));
            let items;
            (last, items) = read().map_err(|error| malformed(LOG, error))?;
            for (seq, item) in items {
                if found.len() == limit || total > bytes {
                    break;
                }
                total += item.bytes().len();
                found.push((seq, item));
            }
        }
        Ok(found)
    }

    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        if seqs.is_empty() {
            return Ok(Vec::new());
        }
        let keys: Vec<_> = seqs.iter().map(|seq| seq.to_be_bytes().to_vec()).collect();
        let (rows, wanted) = (self.query(log::FIND, &[&keys])?, seqs.iter().collect::<HashSet<_>>());
        let items = log::read(&rows, |seq| wanted.contains(&seq)).map_err(|error| malformed(LOG, error))?;
        let items: HashMap<Seq, Arc<Item>> =
            items.into_iter().filter(|(_, item)| !is_placeholder(item)).collect();
        Ok(seqs.iter().map(|seq| items.get(seq).cloned()).collect())
    }

    fn checkpoint(&self, seq: Seq) -> Result<Checkpoint> {
        let range = (&[0; 8][..], &seq.to_be_bytes()[..]);
        Ok(self.range(CHECKPOINTS, range, true, 1, codec::read_checkpoint)?.pop().unwrap_or_default())
    }

    fn inbox(&self, user: UserId, after: Seq, upto: Seq, limit: usize) -> Result<Vec<Row>> {
        if after >= upto {
            return Ok(Vec::new());
        }
        let range = (codec::inbox_key(user, after + 1), codec::inbox_key(user, upto));
        self.range(INBOX, (&range.0, &range.1), false, limit, codec::read_inbox)
    }

    fn messages(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        reverse: bool,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        self.rows(HISTORY, conversation, ids, reverse, upto, limit)
    }

    fn second_rows(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        reverse: bool,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        self.rows(SECOND_ROWS, conversation, ids, reverse, upto, limit)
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
        let (mut found, mut from, mut count) = (Vec::new(), encoded(after), limit);
        while found.len() < limit {
            // The next key in the order of the table.
            from.push(0);
            let decode = |key: &[u8], value: &[u8]| Ok((key.to_vec(), codec::read_fact(value)?));
            let page = self.range(FACTS, (&from, END), false, count, decode)?;
            let is_last = page.len() < count;
            for (key, fact) in page {
                found.extend(codec::read_fact_key(&key).ok().map(|key| (key, fact)));
                from = key;
            }
            if is_last {
                break;
            }
            // After unknown keys, larger pages get past the others sooner.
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
        self.listed_groups(user, codec::current_groups(user, after), false, limit)
    }

    fn joined_users(&self, after: &UserKey, former: bool, limit: usize) -> Result<Vec<UserKey>> {
        let (from, end) = codec::joined_users(after, former);
        let sql = "select sort from user_groups where sort > $1 and sort < $2 order by sort limit $3";
        let found = self.query(sql, &[&from, &end, &bounded(limit)])?;
        found
            .iter()
            .map(|row| codec::read_listed_user(row.get(0)).map_err(|error| malformed(codec::GROUPS, error)))
            .collect()
    }

    fn former_groups(&self, user: &UserKey, after: Option<&GroupOf>, limit: usize) -> Result<Vec<GroupOf>> {
        self.listed_groups(user, codec::former_groups(user, after), true, limit)
    }

    fn member(&self, group: ConversationId, user: &str) -> Result<Changes> {
        let prefix = group.0.to_be_bytes();
        let from = [&prefix[..], user.as_bytes(), &[0]].concat();
        let end = [&prefix[..], user.as_bytes(), &[1]].concat();
        let found = self.changes(MEMBERS, (&from, &end), 1, |key| codec::read_member(&key[16..]))?;
        Ok(found.into_iter().next().map(|(_, changes)| changes).unwrap_or_default())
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
