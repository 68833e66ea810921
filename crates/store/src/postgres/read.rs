//! Reads, and the summaries that readers write.

use super::{
    Postgres,
    error::malformed,
    log,
    session::{Params, Purpose},
};
use crate::codec::{
    self, CHECKPOINTS, Decoded, FACTS, GROUPS, HISTORY, INBOX, KEYSPACES, LOG, MEMBERS, SUMMARIES,
};
use bytes::Bytes;
use hongyan_core::{
    log::{Changes, Fact, FactKey, Item},
    model::{ConversationId, MessageId, Timestamp, UserId, UserKey},
    store::{
        Appended, Batch, Checkpoint, GroupOf, HistoryRow, MAX_SUMMARIES, Result, Row, Seq, State, Store,
        Stored, Summary, SummaryChange,
    },
};
use std::{
    collections::{BTreeMap, HashMap, HashSet},
    ops::RangeInclusive,
    sync::Arc,
};
use tokio_postgres::Row as Found;

/// Joins and leaves that are read at a time.
const PAGE: usize = 1_000;
/// Sorts after every key.
const END: &[u8] = &[u8::MAX; 17];

fn bounded(limit: usize) -> i64 {
    i64::try_from(limit).unwrap_or(i64::MAX)
}

/// Decodes rows of one user. The row without a conversation contains the position up to which the others are complete.
fn decode_summaries(rows: &[Found]) -> Result<(Seq, BTreeMap<ConversationId, Summary>)> {
    let (mut complete, mut found) = (0, BTreeMap::new());
    for row in rows {
        let decoded = match codec::read_summary_key(row.get(0)) {
            None => codec::read_seq(row.get(1)).map(|seq| complete = seq),
            Some(id) => postcard::from_bytes(row.get(1))
                .map(|summary| drop(found.insert(id, summary)))
                .map_err(Into::into),
        };
        decoded.map_err(|error| malformed(SUMMARIES, error))?;
    }
    Ok((complete, found))
}

impl Postgres {
    /// Runs a query on a connection for reading.
    pub(super) fn query(&self, sql: &str, params: Params<'_>) -> Result<Vec<Found>> {
        loop {
            let (reused, mut session) = match self.readers.take() {
                Some(session) => (true, session),
                None => match self.run(self.connector.connect(Purpose::Read)) {
                    Ok(session) => (false, session),
                    Err(error) => {
                        self.readers.put(None);
                        return Err(error);
                    }
                },
            };
            let found = self.run(session.query(sql, params));
            let lost = session.client.is_closed();
            self.readers.put(found.is_ok().then_some(session));
            // The server may have closed the connection while it was idle.
            if found.is_ok() || !(lost && reused) {
                return found;
            }
        }
    }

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
        let name = KEYSPACES[table];
        let sql = format!(
            "select key, value from {name} where key >= $1 and key <= $2 order by key {order} limit $3"
        );
        let found = self.query(&sql, &[&from, &upto, &bounded(limit)])?;
        let row = |row: &Found| decode(row.get(0), row.get(1)).map_err(|error| malformed(table, error));
        found.iter().map(row).collect()
    }

    fn get<T>(&self, table: usize, key: &[u8], decode: impl Fn(&[u8]) -> Decoded<T>) -> Result<Option<T>> {
        Ok(self.range(table, (key, key), false, 1, |_, value| decode(value))?.pop())
    }

    /// Collects the joins and leaves of each group or member whose keys are in the range.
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
        let items: HashMap<Seq, Arc<Item>> = items.into_iter().collect();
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

    fn history(
        &self,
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
        // A key ends with the position of the item.
        let sql = format!(
            "select key, value from history where key >= $1 and key <= $2 and substring(key from 33) <= $3 \
             order by key {order} limit $4"
        );
        let from = &codec::history_key(conversation, *ids.start(), 0)[..];
        let end = &codec::history_key(conversation, *ids.end(), Seq::MAX)[..];
        let found = self.query(&sql, &[&from, &end, &&upto.to_be_bytes()[..], &bounded(limit)])?;
        let row = |row: &Found| codec::read_history(row.get(0), row.get(1));
        found.iter().map(row).collect::<Decoded<_>>().map_err(|error| malformed(HISTORY, error))
    }

    fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        let mut bytes = Vec::new();
        codec::fact_key(&mut bytes, key);
        self.get(FACTS, &bytes, |value| Ok(postcard::from_bytes(value)?))
    }

    fn facts(&self, after: &FactKey, limit: usize) -> Result<Vec<(FactKey, Fact)>> {
        let mut from = Vec::new();
        codec::fact_key(&mut from, after);
        // The next key in the order of the table.
        from.push(0);
        let decode =
            |key: &[u8], value: &[u8]| Ok((codec::read_fact_key(key)?, postcard::from_bytes(value)?));
        self.range(FACTS, (&from, END), false, limit, decode)
    }

    fn groups(&self, user: &UserKey, limit: usize) -> Result<Vec<GroupOf>> {
        let from = codec::groups_prefix(user);
        // No kind has this number.
        let end = [&from[..], &[u8::MAX]].concat();
        let found =
            self.changes(GROUPS, (&from, &end), limit, |key| codec::read_group(&key[from.len()..]))?;
        Ok(found.into_iter().map(|((kind, group), changes)| GroupOf { kind, group, changes }).collect())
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

    fn summaries(&self, user: UserId) -> Result<(Seq, Vec<Summary>)> {
        let (from, end) = (user.0.to_be_bytes(), codec::summary_key(user, ConversationId(u128::MAX)));
        let mut complete = 0;
        // More than `MAX_SUMMARIES` for a moment, until the oldest are dropped.
        let rows = self.range(SUMMARIES, (&from, &end), false, 2 * MAX_SUMMARIES, |key, value| {
            Ok(if key.len() == from.len() {
                Err(codec::read_seq(value)?)
            } else {
                Ok(postcard::from_bytes(value)?)
            })
        })?;
        let summaries = rows.into_iter().filter_map(|row| row.map_err(|seq| complete = seq).ok()).collect();
        Ok((complete, summaries))
    }

    fn summaries_after(
        &self,
        user: UserId,
        after: Option<ConversationId>,
        limit: usize,
    ) -> Result<(Seq, Vec<(ConversationId, Summary)>)> {
        let own = user.0.to_be_bytes();
        let from = after.map_or_else(|| own.to_vec(), |after| codec::summary_key(user, after).to_vec());
        let end = codec::summary_key(user, ConversationId(u128::MAX));
        // One statement, so that the position and the summaries are from the same moment.
        let sql = "(select key, value from summaries where key = $1) union all \
            (select key, value from summaries where key > $2 and key <= $3 order by key limit $4)";
        let (complete, found) =
            decode_summaries(&self.query(sql, &[&&own[..], &from, &&end[..], &bounded(limit)])?)?;
        Ok((complete, found.into_iter().collect()))
    }

    fn summaries_of(&self, user: UserId, ids: &[ConversationId]) -> Result<(Seq, Vec<Option<Summary>>)> {
        let keys = ids.iter().map(|id| codec::summary_key(user, *id).to_vec());
        let keys: Vec<_> = keys.chain([user.0.to_be_bytes().to_vec()]).collect();
        let sql = "select key, value from summaries where key = any($1::bytea[])";
        let (complete, found) = decode_summaries(&self.query(sql, &[&keys])?)?;
        Ok((complete, ids.iter().map(|id| found.get(id).cloned()).collect()))
    }

    fn summarize(&self, user: UserId, from: Seq, upto: Seq, changed: &[SummaryChange]) -> Result<()> {
        let (mut keys, mut values, mut gone) = (Vec::new(), Vec::new(), Vec::new());
        for (conversation, summary) in changed {
            let key = codec::summary_key(user, *conversation).to_vec();
            if let Some(summary) = summary {
                let value =
                    postcard::to_stdvec(summary).map_err(|error| malformed(SUMMARIES, error.into()))?;
                keys.push(key);
                values.push(value);
            } else {
                gone.push(key);
            }
        }
        // The first row says up to where the summaries are complete. If somebody else has changed it, nothing is written.
        let sql = "with own as (
                insert into summaries select $1::bytea, $3::bytea where $2::bytea = '\\x0000000000000000'::bytea or exists (select from summaries where key = $1)
                on conflict (key) do update set value = excluded.value where summaries.value = $2 returning 1),
            removed as (delete from summaries where key = any($6::bytea[]) and exists (select from own))
            insert into summaries select * from unnest($4::bytea[], $5::bytea[]) where exists (select from own)
            on conflict (key) do update set value = excluded.value";
        let (user, from, upto) = (user.0.to_be_bytes(), from.to_be_bytes(), upto.to_be_bytes());
        self.query(sql, &[&&user[..], &&from[..], &&upto[..], &keys, &values, &gone]).map(drop)
    }
}
