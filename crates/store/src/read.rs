//! Reads of all keyspaces but `history` and `inbox`. They use a [`View`]: a snapshot that contains each batch
//! completely or not at all.
//!
//! The log is spread over two keyspaces, whose keys are its positions. `fact_log` has the facts and the
//! *replacements*: new versions of items, such as recalled messages. `log` has all other items. Where both
//! have a row, that of `fact_log` is valid.

use crate::{
    Embedded,
    append::Writer,
    codec::{
        self, CHECKPOINTS, Decoded, FACT_LOG, FACTS, GROUPS, LOG, MEMBERS, Malformed, RECALLS, SUMMARIES,
    },
};
use fjall::{Readable, Slice, Snapshot};
use hongyan_core::{
    log::{Changes, Fact, FactKey, Item, RecallKey},
    model::{ConversationId, Timestamp, UserId},
    store::{Checkpoint, Note, Result, ScanOrder, Seq, Stored, Summary, index::is_placeholder},
};
use std::{
    ops::{
        Bound::{self, Excluded, Included, Unbounded},
        ControlFlow::{self, Break, Continue},
        RangeInclusive,
    },
    sync::{Arc, atomic::Ordering},
};

type Range<'a> = (Bound<&'a [u8]>, Bound<&'a [u8]>);

fn within<'a>(from: &'a [u8], upto: &'a [u8]) -> Range<'a> {
    (Included(from), Included(upto))
}

/// A snapshot of the store.
pub(crate) struct View<'a> {
    pub(crate) store: &'a Embedded,
    snapshot: Snapshot,
    /// Rows of `log` up to this position are *trimmed*: deleted for their age, although tables may still have
    /// them.
    pub(crate) trimmed: Seq,
}

impl Embedded {
    /// A view of all complete batches, for readers.
    ///
    /// The engine's own snapshots can contain a part of the batch that is being written: it also advances
    /// what they see when it has written or merged tables (lsm-tree 3.1, `SuperVersions::upgrade_version`).
    /// If a snapshot is newer than the last complete batch, this waits for the writer and takes another one.
    /// This happens a few times per second at most.
    pub(crate) fn view(&self) -> View<'_> {
        let snapshot = self.db.snapshot();
        if snapshot.seqno() <= self.complete.load(Ordering::Acquire) {
            return View { store: self, snapshot, trimmed: self.state.read().trimmed };
        }
        drop(snapshot);
        let writer = self.writer.lock();
        let view = self.writer_view(&writer);
        self.complete.store(view.snapshot.seqno(), Ordering::Release);
        view
    }

    /// A view for the holder of the writer. No other batch can be in progress, so every snapshot is complete.
    pub(crate) fn writer_view(&self, _: &Writer) -> View<'_> {
        View { store: self, snapshot: self.db.snapshot(), trimmed: self.state.read().trimmed }
    }
}

impl View<'_> {
    fn get<T>(
        &self,
        keyspace: usize,
        key: &[u8],
        decode: impl FnOnce(&[u8]) -> Decoded<T>,
    ) -> Result<Option<T>> {
        let keyspace = &self.store.keyspaces[keyspace];
        let value = self.snapshot.get(keyspace, key).map_err(|error| self.store.read_error(error))?;
        value.map(|value| decode(&value)).transpose().map_err(|error| self.store.malformed(keyspace, error))
    }

    /// Passes the rows of a range to `each` until it returns `Break`.
    pub(crate) fn scan(
        &self,
        keyspace: usize,
        range: Range<'_>,
        order: ScanOrder,
        mut each: impl FnMut(&[u8], &Slice) -> Decoded<ControlFlow<()>>,
    ) -> Result<()> {
        let keyspace = &self.store.keyspaces[keyspace];
        let mut rows = self.snapshot.range::<&[u8], _>(keyspace, range);
        loop {
            let row = match order {
                ScanOrder::Ascending => rows.next(),
                ScanOrder::Descending => rows.next_back(),
            };
            let Some(row) = row else { return Ok(()) };
            let (key, value) = row.into_inner().map_err(|error| self.store.read_error(error))?;
            if each(&key, &value).map_err(|error| self.store.malformed(keyspace, error))?.is_break() {
                return Ok(());
            }
        }
    }

    /// The items of `log` or `fact_log` in a range. Skips the rows whose value `is_wanted` rejects.
    fn log_rows(
        &self,
        keyspace: usize,
        from: Seq,
        upto: Seq,
        is_wanted: impl Fn(&[u8]) -> bool,
    ) -> impl Iterator<Item = Result<Stored>> {
        let keyspace = &self.store.keyspaces[keyspace];
        let keys = from.to_be_bytes()..=upto.to_be_bytes();
        let range = (from <= upto).then(|| self.snapshot.range(keyspace, keys));

        let rows = range.into_iter().flatten().map(fjall::Guard::into_inner);
        let wanted_or_failed =
            rows.filter(move |row| row.as_ref().map_or(true, |(_, value)| is_wanted(value)));
        wanted_or_failed.map(move |row| {
            let (key, value) = row.map_err(|error| self.store.read_error(error))?;
            let item = codec::read_seq(&key).and_then(|seq| Ok((seq, codec::read_log(&value)?)));
            item.map_err(|error| self.store.malformed(keyspace, error))
        })
    }

    /// The items after `after`, up to `upto`. The page ends after `limit` items, or with the item that
    /// exceeds `bytes`.
    pub(crate) fn log(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>> {
        self.log_where(after, upto, limit, bytes, |_| true)
    }

    /// Like [`Self::log`], but returns only the items whose bytes `is_wanted` accepts.
    ///
    /// To save decoding, `is_wanted` is first called with the whole row, which contains these bytes. It must
    /// not reject the row of a wanted item.
    pub(crate) fn log_where(
        &self,
        after: Seq,
        upto: Seq,
        limit: usize,
        bytes: usize,
        is_wanted: impl Fn(&[u8]) -> bool,
    ) -> Result<Vec<Stored>> {
        if after >= upto {
            return Ok(Vec::new());
        }

        let mut items = self.log_rows(LOG, after.max(self.trimmed) + 1, upto, &is_wanted);
        // A replacement that is not wanted still hides its item.
        let is_fact = |row: &[u8]| codec::read_item_id(row).is_ok_and(|id| id.series.facts);
        let mut facts = self
            .log_rows(FACT_LOG, after + 1, upto, |row| is_wanted(row) || !is_fact(row))
            .filter(|row| !row.as_ref().is_ok_and(|(seq, item)| self.is_trimmed(*seq, item)));
        let mut next_item = items.next().transpose()?;
        let mut next_fact = facts.next().transpose()?;

        // Merge the two keyspaces by position.
        let mut page = Vec::new();
        let mut page_bytes = 0;
        while page.len() < limit && page_bytes <= bytes {
            if let (Some((item_seq, _)), Some((fact_seq, _))) = (&next_item, &next_fact)
                && item_seq == fact_seq
            {
                // The item has a replacement, or an upgrade has copied this fact, see `rebuild`.
                next_item = items.next().transpose()?;
            }

            let is_fact_first = match (&next_item, &next_fact) {
                (Some((item_seq, _)), Some((fact_seq, _))) => fact_seq < item_seq,
                (Some(_), None) => false,
                (None, Some(_)) => true,
                (None, None) => break,
            };
            let first = if is_fact_first {
                std::mem::replace(&mut next_fact, facts.next().transpose()?)
            } else {
                std::mem::replace(&mut next_item, items.next().transpose()?)
            };

            if let Some((seq, item)) = first
                && is_wanted(item.bytes())
            {
                page_bytes += item.bytes().len();
                page.push((seq, item));
            }
        }
        Ok(page)
    }

    /// The facts of a range of the log. Does not read `log`.
    pub(crate) fn log_of_facts(
        &self,
        after: Seq,
        upto: Seq,
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Stored>> {
        let mut page = Vec::new();
        let mut page_bytes = 0;
        for row in self.log_rows(FACT_LOG, after.saturating_add(1), upto, |_| true) {
            if page.len() >= limit || page_bytes > bytes {
                break;
            }
            let (seq, item) = row?;
            if item.id.series.facts {
                page_bytes += item.bytes().len();
                page.push((seq, item));
            }
        }
        Ok(page)
    }

    /// Reads items one by one. A scan is faster only if they are adjacent (36 instead of 53 µs for 20), and
    /// much slower if they are far apart, as in most conversations.
    pub(crate) fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        let item = |&seq: &Seq| {
            let item = match self.log_row(FACT_LOG, seq)? {
                None if seq > self.trimmed => self.log_row(LOG, seq)?,
                item => item,
            };
            Ok(item.filter(|item| !is_placeholder(item) && !self.is_trimmed(seq, item)))
        };
        seqs.iter().map(item).collect()
    }

    /// A row of `log` or `fact_log`, even if it is trimmed.
    pub(crate) fn log_row(&self, keyspace: usize, seq: Seq) -> Result<Option<Arc<Item>>> {
        self.get(keyspace, &seq.to_be_bytes(), codec::read_log)
    }

    /// Whether a row counts as deleted. Trimming leaves replacements in `fact_log`.
    fn is_trimmed(&self, seq: Seq, item: &Item) -> bool {
        seq <= self.trimmed && !item.id.series.facts
    }

    /// The last checkpoint at or before `seq`. The default if there is none.
    pub(crate) fn checkpoint(&self, seq: Seq) -> Result<Checkpoint> {
        let mut found = Checkpoint::default();
        let upto = seq.to_be_bytes();
        self.scan(
            CHECKPOINTS,
            within(&Seq::MIN.to_be_bytes(), &upto),
            ScanOrder::Descending,
            |key, value| {
                found = codec::read_checkpoint(key, value)?;
                Ok(Break(()))
            },
        )?;
        Ok(found)
    }

    /// Position of the first checkpoint at or after `seq`.
    pub(crate) fn next_checkpoint(&self, seq: Seq) -> Result<Option<Seq>> {
        let mut found = None;
        self.scan(CHECKPOINTS, (Included(&seq.to_be_bytes()), Unbounded), ScanOrder::Ascending, |key, _| {
            found = Some(codec::read_seq(key)?);
            Ok(Break(()))
        })?;
        Ok(found)
    }

    pub(crate) fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        let mut bytes = Vec::new();
        codec::fact_key(&mut bytes, key);
        self.get(FACTS, &bytes, codec::read_fact)
    }

    pub(crate) fn facts(&self, after: &FactKey, limit: usize) -> Result<Vec<(FactKey, Fact)>> {
        let mut found = Vec::new();
        if limit == 0 {
            return Ok(found);
        }

        let mut after_key = Vec::new();
        codec::fact_key(&mut after_key, after);
        self.scan(FACTS, (Excluded(&after_key), Unbounded), ScanOrder::Ascending, |key, value| {
            // A newer version can have written keys that this one does not know. They are skipped.
            if let Ok(key) = codec::read_fact_key(key) {
                found.push((key, codec::read_fact(value)?));
            }
            Ok(if found.len() == limit { Break(()) } else { Continue(()) })
        })?;
        Ok(found)
    }

    /// Collects the joins and leaves of each member whose keys are in `range`.
    fn changes<N: PartialEq>(
        &self,
        keyspace: usize,
        range: Range<'_>,
        limit: usize,
        decode: impl Fn(&[u8]) -> Decoded<(N, Timestamp, bool)>,
    ) -> Result<Vec<(N, Changes)>> {
        let mut found: Vec<(N, Changes)> = Vec::new();
        if limit == 0 {
            return Ok(found);
        }
        self.scan(keyspace, range, ScanOrder::Ascending, |key, _| {
            let (name, at, joined) = decode(key)?;
            if found.last().is_none_or(|(last, _)| *last != name) {
                if found.len() == limit {
                    return Ok(Break(()));
                }
                found.push((name, Changes::default()));
            }
            if let Some((_, changes)) = found.last_mut() {
                changes.add(at, joined);
            }
            Ok(Continue(()))
        })?;
        Ok(found)
    }

    pub(crate) fn member(&self, group: ConversationId, user: &str) -> Result<Changes> {
        let prefix = group.0.to_be_bytes();
        // In the keys of this user, NUL follows the id.
        let from = codec::member_prefix(group, user);
        let end = [&prefix[..], user.as_bytes(), &[1]].concat();
        let found =
            self.changes(MEMBERS, within(&from, &end), 1, |key| codec::read_member(&key[prefix.len()..]))?;
        Ok(found.into_iter().next().map_or_default(|(_, changes)| changes))
    }

    pub(crate) fn members(
        &self,
        group: ConversationId,
        after: &str,
        limit: usize,
    ) -> Result<Vec<(Arc<str>, Changes)>> {
        let prefix = group.0.to_be_bytes();
        // After the separator that follows the id `after`, and before all longer ids.
        let from = [&prefix[..], after.as_bytes(), &[1]].concat();
        // No UTF-8 text begins with this byte.
        let end = [&prefix[..], &[u8::MAX]].concat();
        self.changes(MEMBERS, within(&from, &end), limit, |key| codec::read_member(&key[prefix.len()..]))
    }

    pub(crate) fn summaries_after(
        &self,
        user: UserId,
        after: Option<ConversationId>,
        limit: usize,
    ) -> Result<(Seq, Vec<(ConversationId, Summary)>)> {
        let mut found = Vec::new();
        let from = match after {
            Some(after) => codec::summary_key(user, after).to_vec(),
            None => user.0.to_be_bytes().to_vec(),
        };
        let end = codec::summary_key(user, ConversationId(u128::MAX));
        self.scan(SUMMARIES, (Excluded(&from), Included(&end)), ScanOrder::Ascending, |key, value| {
            if found.len() == limit {
                return Ok(Break(()));
            }
            let id = codec::read_summary_key(key).ok_or(Malformed("a key has the wrong length"))?;
            found.push((id, postcard::from_bytes(value)?));
            Ok(Continue(()))
        })?;
        Ok((self.summaries_complete(user)?, found))
    }

    pub(crate) fn summaries_of(
        &self,
        user: UserId,
        ids: &[ConversationId],
    ) -> Result<(Seq, Vec<Option<Summary>>)> {
        let summary = |id: &ConversationId| {
            self.get(SUMMARIES, &codec::summary_key(user, *id), |value| Ok(postcard::from_bytes(value)?))
        };
        Ok((self.summaries_complete(user)?, ids.iter().map(summary).collect::<Result<_>>()?))
    }

    pub(crate) fn notes(&self, range: &RangeInclusive<Note>, limit: usize) -> Result<Vec<(Note, Seq)>> {
        let mut found = Vec::new();
        let from = codec::note_key(&range.start().0);
        let upto = codec::note_key(&range.end().0);
        self.scan(GROUPS, within(&from, &upto), ScanOrder::Ascending, |key, value| {
            if found.len() == limit {
                return Ok(Break(()));
            }
            found.push((Note(key[1..].to_vec()), codec::read_seq(value)?));
            Ok(Continue(()))
        })?;
        Ok(found)
    }

    pub(crate) fn note(&self, note: &Note) -> Result<Option<Seq>> {
        self.get(GROUPS, &codec::note_key(&note.0), codec::read_seq)
    }

    /// Whether a message was recalled.
    pub(crate) fn is_recalled(&self, message: &RecallKey) -> Result<bool> {
        Ok(self.get(RECALLS, &codec::recall_key(message), |_| Ok(()))?.is_some())
    }

    /// The position up to which the user's summaries are complete.
    pub(crate) fn summaries_complete(&self, user: UserId) -> Result<Seq> {
        Ok(self.get(SUMMARIES, &user.0.to_be_bytes(), codec::read_seq)?.unwrap_or_default())
    }
}
