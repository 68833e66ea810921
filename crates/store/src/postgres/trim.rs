//! Trims the log in PostgreSQL: deletes old items and their index rows.
//!
//! Trimming proceeds up to the last checkpoint that is old enough. This module also writes the checkpoints.
//!
//! What to delete is determined without the lock, so that other nodes wait only for the write.
//! [`crate::trim`] does the same walk over the old items for the embedded store.

use super::{
    Postgres,
    rows::Rows,
    session::{Purpose, Session},
    tail,
};
use crate::codec::{self, CHECKPOINTS};
use hongyan_core::{
    log::{Body, FactKey, Item},
    model::Timestamp,
    store::{Change, Checkpoint, Result, ScanOrder, Seq, State, Store as _, Stored, index::is_kept},
};
use std::collections::BTreeMap;

/// Maximum size of the items that one call reads, in bytes.
const MAX_BYTES: usize = 16 << 20;
/// Maximum number of checkpoints that one call reads.
const MAX_CHECKPOINTS: usize = 256;

fn fact_key(item: &Item) -> Option<&FactKey> {
    if let Body::Fact(key, _) = &item.body { Some(key) } else { None }
}

impl Postgres {
    /// Runs `call` with the connection for writes other than appends. An error closes the connection, which
    /// aborts the transaction.
    fn with_maintenance<T>(&self, mut call: impl FnMut(&mut Session) -> Result<T>) -> Result<T> {
        let mut kept = self.maintenance.lock();
        // The server may have been replaced while the connection was idle. After an error on the kept
        // connection, `call` therefore runs again on a new one.
        if let Some(mut session) = kept.take().filter(|session| !session.client.is_closed())
            && let Ok(result) = call(&mut session)
        {
            *kept = Some(session);
            return Ok(result);
        }
        let mut session = self.run(self.connector.connect(Purpose::Append))?;
        let result = call(&mut session)?;
        *kept = Some(session);
        Ok(result)
    }

    /// Locks the log, and passes its end to `plan`, which can change it. Writes the rows that `plan` returns,
    /// or nothing if it returns `None`. Returns the end of the log.
    fn write_locked(&self, plan: impl Fn(&mut State) -> Result<Option<Rows>>) -> Result<State> {
        self.with_maintenance(|session| {
            let mut end = self.run(tail::lock(session))?.end;
            match plan(&mut end)? {
                Some(rows) => self.run(rows.commit(session, end.seq, &end))?,
                None => self.run(session.end("rollback"))?,
            }
            Ok(end)
        })
    }

    pub(super) fn append_checkpoint(&self, now: Timestamp) -> Result<()> {
        let known = self.state.read().clone();
        if known.seq == known.checkpoint.seq {
            return Ok(());
        }
        let end =
            self.write_locked(|end| end.add_checkpoint(now).map(|change| Rows::of(&[change])).transpose())?;
        let mut state = self.state.write();
        if state.seq == end.seq {
            state.checkpoint = end.checkpoint;
        }
        Ok(())
    }

    pub(super) fn write_deletions(&self, changes: &[Change]) -> Result<()> {
        self.write_locked(|_| Rows::of(changes).map(Some)).map(drop)
    }

    /// Deletes up to `limit` items that are older than `before`. Returns whether there may be more.
    pub(super) fn trim_log(&self, before: Timestamp, limit: usize) -> Result<bool> {
        let from = tail::decode_end(&self.query(tail::HEAD, &[])?)?.trimmed;
        let checkpoints = self.checkpoints_before(from, before)?;
        let Some(upto) = checkpoints.last().map(|last| last.seq) else { return Ok(false) };

        let old = self.log(from, upto, limit, MAX_BYTES)?;
        let bytes: usize = old.iter().map(|(_, item)| item.bytes().len()).sum();
        let is_page_full = old.len() == limit || bytes > MAX_BYTES;
        let trimmed = match old.last() {
            Some((seq, _)) if is_page_full => *seq,
            _ => upto,
        };
        let changes = self.collect_deletions(from, &old, &checkpoints)?;

        let end = self.write_locked(|end| {
            // Another node has been faster.
            if end.trimmed != from {
                return Ok(None);
            }
            end.trimmed = trimmed;
            Rows::of(&changes).map(Some)
        })?;
        self.state.write().trimmed = end.trimmed;
        Ok(is_page_full || checkpoints.len() == MAX_CHECKPOINTS || end.trimmed < trimmed)
    }

    /// The first checkpoints after the position `after`, as far as they are older than `before`.
    fn checkpoints_before(&self, after: Seq, before: Timestamp) -> Result<Vec<Checkpoint>> {
        let keys = (&(after + 1).to_be_bytes()[..], &Seq::MAX.to_be_bytes()[..]);
        let mut checkpoints =
            self.range(CHECKPOINTS, keys, ScanOrder::Ascending, MAX_CHECKPOINTS, codec::read_checkpoint)?;
        checkpoints.retain(|checkpoint| checkpoint.at < before);
        Ok(checkpoints)
    }

    /// The deletions of those `old` items that need not be kept. The items and the `checkpoints` follow the
    /// position `after`.
    fn collect_deletions(
        &self,
        after: Seq,
        old: &[Stored],
        checkpoints: &[Checkpoint],
    ) -> Result<Vec<Change>> {
        let keys: Vec<_> = old.iter().filter_map(|(_, item)| fact_key(item).cloned()).collect();
        let current_facts: BTreeMap<_, _> = keys.iter().zip(self.facts_of(&keys)?).collect();

        // The rows of an item depend on the checkpoint before it.
        let mut checkpoint = self.checkpoint(after)?;
        let mut later = checkpoints.iter().peekable();
        let mut changes = Vec::new();
        for (seq, item) in old {
            while let Some(passed) = later.next_if(|next| next.seq < *seq) {
                checkpoint = passed.clone();
            }
            let current_fact = fact_key(item).and_then(|key| current_facts.get(key)?.as_ref());
            if !is_kept(item, current_fact) {
                changes.extend(self.indexer.deletion(*seq, item, &checkpoint));
            }
        }
        Ok(changes)
    }
}
