//! A store in memory, for tests and the simulator.
//!
//! Several handles can [share](MemoryStore::share) the tables, as several nodes share a database. Each handle
//! remembers how much of the log it has seen.
//!
//! The log has the items at consecutive positions, `Seq`, from 1 on. The other tables are mostly indexes of
//! it. A *commit* tells other nodes what an `append` has written. The trait `Store` documents each method.

mod tables;

use super::{
    Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Indexer, Lookup, MAX_NEW, Memberships, Note,
    Result, Row, ScanOrder, Seq, State, Store, StoreError, Stored, Summary, SummaryChange,
    index::{is_kept, is_placeholder},
};
use crate::{
    log::{Body, Changes, Fact, FactKey, Item, RecallKey},
    model::{Conversation, ConversationId, Kind, MessageId, Timestamp, UserId, UserKey},
};
use bytes::Bytes;
use std::{
    ops::{Bound, RangeInclusive},
    sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard},
};
use tables::Tables;

/// A store in memory. A clone is an independent copy of the data.
#[derive(Debug, Default)]
pub struct MemoryStore {
    indexer: Indexer,
    tables: Arc<RwLock<Tables>>,
    /// How much of the log this handle has seen: the state that its last `append` has returned.
    seen: RwLock<State>,
    /// The end of the log according to the last commit that was passed to `cache`. The items of that commit
    /// are read from `tables`.
    cached: RwLock<Seq>,
}

impl Clone for MemoryStore {
    fn clone(&self) -> Self {
        let tables = self.read().clone();
        Self {
            indexer: self.indexer,
            seen: RwLock::new(tables.state.clone()),
            tables: Arc::new(RwLock::new(tables)),
            cached: RwLock::default(),
        }
    }
}

impl MemoryStore {
    /// An empty store.
    #[must_use]
    pub fn new(indexer: Indexer) -> Self {
        Self { indexer, ..Self::default() }
    }

    /// Another handle of the same data, for another node.
    #[must_use]
    pub fn share(&self) -> Self {
        let state = self.read().state.clone();
        Self {
            indexer: self.indexer,
            tables: self.tables.clone(),
            seen: RwLock::new(state),
            cached: RwLock::default(),
        }
    }

    fn read(&self) -> RwLockReadGuard<'_, Tables> {
        self.tables.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, Tables> {
        self.tables.write().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Store for MemoryStore {
    fn state(&self) -> Result<State> {
        // Any handle can trim the log, so `trimmed` comes from the shared tables.
        let trimmed = self.read().state.trimmed;
        let seen = self.seen.read().unwrap_or_else(PoisonError::into_inner).clone();
        Ok(State { trimmed, ..seen })
    }

    fn append(&self, batch: &Batch) -> Result<Appended> {
        let mut tables = self.write();
        let mut seen = self.seen.write().unwrap_or_else(PoisonError::into_inner);
        let mut new = Appended::default();

        // First, read what other nodes have appended, up to `MAX_NEW` items. If this handle has seen
        // the whole batch in the log, there is nothing to write. `Store::cache` then allows it to stop at the
        // cached commit.
        let cached = *self.cached.read().unwrap_or_else(PoisonError::into_inner);
        let end = if cached > seen.seq && seen.contains(batch) { cached } else { tables.state.seq };
        if seen.seq < tables.state.seq {
            let upto = tables.state.seq.min(end).min(seen.seq + MAX_NEW);
            new.items = tables.log.range(seen.seq + 1..=upto).map(|(_, item)| item.clone()).collect();
            new.others = new.items.len();
            // Positions are consecutive, so a missing item was deleted before this handle has seen it.
            if (new.others as u64) < upto - seen.seq {
                return Err(StoreError::TooOld);
            }
        }
        let is_behind = seen.seq + (new.others as u64) < tables.state.seq;

        // Then write the batch. The plan omits items that are in the log already, so a repeated call is
        // harmless. The commit for other nodes is only the new end of the log.
        let plan = self.indexer.plan(&tables.state, batch, &*tables)?;
        plan.changes.into_iter().for_each(|change| tables.apply(change));
        tables.state = plan.state;
        new.commit = (!plan.items.is_empty()).then(|| tables.state.seq.to_be_bytes().to_vec().into());

        // A node that is behind gets its own items from a later call, in the order of the log.
        if is_behind {
            new.items.iter().for_each(|item| seen.push(item, batch));
            return Ok(Appended { state: seen.clone(), done: seen.seq == end, ..new });
        }
        *seen = tables.state.clone();
        new.items.extend(plan.items);
        Ok(Appended { state: seen.clone(), done: true, ..new })
    }

    fn cache(&self, commit: Bytes) {
        if let Ok(end) = commit[..].try_into() {
            *self.cached.write().unwrap_or_else(PoisonError::into_inner) = Seq::from_be_bytes(end);
        }
    }

    fn log(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>> {
        if after >= upto {
            return Ok(Vec::new());
        }
        let mut total = 0;
        let tables = self.read();
        let page = tables.log.range(after + 1..=upto).take(limit).take_while(|(_, item)| {
            // The item that exceeds `bytes` is still included, so even a large item can be read.
            let has_room = total <= bytes;
            total += item.bytes().len();
            has_room
        });
        Ok(page.map(|(seq, item)| (*seq, item.clone())).collect())
    }

    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        let tables = self.read();
        // A placeholder has only the id of an item that has expired.
        Ok(seqs.iter().map(|seq| tables.log.get(seq).filter(|item| !is_placeholder(item)).cloned()).collect())
    }

    fn checkpoint(&self, seq: Seq) -> Result<Checkpoint> {
        Ok(self.read().checkpoint(seq))
    }

    fn inbox(&self, user: UserId, after: Seq, upto: Seq, limit: usize) -> Result<Vec<Row>> {
        if after >= upto {
            return Ok(Vec::new());
        }
        let tables = self.read();
        let rows = tables.inbox.range((user, after + 1)..=(user, upto));
        Ok(rows.take(limit).map(|(_, row)| row.clone()).collect())
    }

    fn messages(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        Ok(tables::rows(&self.read().history, conversation, ids, order, upto, limit))
    }

    fn second_rows(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        Ok(tables::rows(&self.read().second_rows, conversation, ids, order, upto, limit))
    }

    fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        Lookup::fact(&*self.read(), key)
    }

    fn facts(&self, after: &FactKey, limit: usize) -> Result<Vec<(FactKey, Fact)>> {
        let tables = self.read();
        let facts = tables.facts.range((Bound::Excluded(after.clone()), Bound::Unbounded));
        Ok(facts.take(limit).map(|(key, fact)| (key.clone(), fact.clone())).collect())
    }

    fn names(
        &self,
        app: &str,
        prefix: &str,
        after: Option<(&str, &str)>,
        limit: usize,
    ) -> Result<Vec<(Arc<str>, Arc<str>)>> {
        // Begin after `after`, but not before the prefix. No id is empty, so the exclusive bound skips no
        // name.
        let (name, id) = after.unwrap_or_default().max((prefix, ""));
        let tables = self.read();
        let names =
            tables.names.range((Bound::Excluded((app.into(), name.into(), id.into())), Bound::Unbounded));
        let names = names.take_while(|(name_app, name, _)| **name_app == *app && name.starts_with(prefix));
        Ok(names.take(limit).map(|(_, name, id)| (name.clone(), id.clone())).collect())
    }

    fn current_groups(
        &self,
        user: &UserKey,
        after: Option<&Conversation>,
        limit: usize,
    ) -> Result<Vec<GroupOf>> {
        // `Kind::Private` is the lowest kind, so this key is before all groups of the user.
        let (kind, group) =
            after.map_or((Kind::Private, "".into()), |after| (after.kind, after.target.clone()));
        let tables = self.read();
        let groups = tables.current.range((Bound::Excluded((user.clone(), kind, group)), Bound::Unbounded));
        let groups = groups.take_while(|(member, ..)| member == user).take(limit);
        Ok(groups.map(|(_, kind, group)| tables.group(user, *kind, group)).collect())
    }

    fn joined_users(&self, after: &UserKey, memberships: Memberships, limit: usize) -> Result<Vec<UserKey>> {
        let tables = self.read();
        let users: Box<dyn Iterator<Item = &UserKey>> = match memberships {
            Memberships::Former => Box::new(tables.former.iter().map(|(user, ..)| user)),
            Memberships::Current => Box::new(tables.current.iter().map(|(user, ..)| user)),
        };
        let later = users.skip_while(|user| *user <= after).take_while(|user| user.app() == after.app());
        Ok(later.take(limit).cloned().collect())
    }

    fn former_groups(&self, user: &UserKey, after: Option<&GroupOf>, limit: usize) -> Result<Vec<GroupOf>> {
        let tables = self.read();
        let end = match after {
            Some(after) => (user.clone(), after.changed(), after.kind, after.group.clone()),
            None => (user.clone(), Timestamp(u64::MAX), Kind::System, "".into()),
        };
        let groups = tables.former.range(..end).rev().take_while(|(member, ..)| member == user).take(limit);
        Ok(groups.map(|(_, _, kind, group)| tables.group(user, *kind, group)).collect())
    }

    fn member(&self, group: ConversationId, user: &str) -> Result<Changes> {
        let tables = self.read();
        Ok(tables.members.get(&(group, user.into())).cloned().unwrap_or_default())
    }

    fn members(&self, group: ConversationId, after: &str, limit: usize) -> Result<Vec<(Arc<str>, Changes)>> {
        let tables = self.read();
        let members = tables.members.range((Bound::Excluded((group, after.into())), Bound::Unbounded));
        let members = members.take_while(|((id, _), _)| *id == group).take(limit);
        Ok(members.map(|((_, user), changes)| (user.clone(), changes.clone())).collect())
    }

    fn summaries_after(
        &self,
        user: UserId,
        after: Option<ConversationId>,
        limit: usize,
    ) -> Result<(Seq, Vec<(ConversationId, Summary)>)> {
        let tables = self.read();
        let Some((complete, all)) = tables.summaries.get(&user) else { return Ok((0, Vec::new())) };
        let page = all.range((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
        Ok((*complete, page.take(limit).map(|(id, summary)| (*id, summary.clone())).collect()))
    }

    fn summaries_of(&self, user: UserId, ids: &[ConversationId]) -> Result<(Seq, Vec<Option<Summary>>)> {
        let tables = self.read();
        let Some((complete, all)) = tables.summaries.get(&user) else {
            return Ok((0, vec![None; ids.len()]));
        };
        Ok((*complete, ids.iter().map(|id| all.get(id).cloned()).collect()))
    }

    fn summarize(&self, user: UserId, from: Seq, upto: Seq, changed: &[SummaryChange]) -> Result<()> {
        let mut tables = self.write();
        let (complete_upto, all) = tables.summaries.entry(user).or_default();
        // Somebody else has updated the summaries since the caller read them.
        if *complete_upto != from {
            return Ok(());
        }
        *complete_upto = upto;
        for (conversation, summary) in changed {
            match summary {
                Some(summary) => drop(all.insert(*conversation, summary.clone())),
                None => drop(all.remove(conversation)),
            }
        }
        Ok(())
    }

    fn write_checkpoint(&self, now: Timestamp) -> Result<()> {
        let mut tables = self.write();
        if let Some(change) = tables.state.add_checkpoint(now) {
            tables.apply(change);
        }
        let mut seen = self.seen.write().unwrap_or_else(PoisonError::into_inner);
        if seen.seq == tables.state.seq {
            seen.checkpoint = tables.state.checkpoint.clone();
        }
        Ok(())
    }

    fn notes(&self, range: RangeInclusive<Note>, limit: usize) -> Result<Vec<(Note, Seq)>> {
        Ok(self.read().notes.range(range).take(limit).map(|(note, seq)| (note.clone(), *seq)).collect())
    }

    fn has_recall(&self, message: &RecallKey) -> Result<bool> {
        self.read().is_recalled(message)
    }

    fn notes_of(&self, notes: &[Note]) -> Result<Vec<Option<Seq>>> {
        let tables = self.read();
        Ok(notes.iter().map(|note| tables.notes.get(note).copied()).collect())
    }

    fn clean(&self, changes: &[Change]) -> Result<()> {
        let mut tables = self.write();
        changes.iter().for_each(|change| tables.apply(change.clone()));
        Ok(())
    }

    fn trim(&self, before: Timestamp, limit: usize) -> Result<bool> {
        let mut tables = self.write();
        let from = tables.state.trimmed;
        let checkpoints = tables.checkpoints.range(from + 1..).map(|(_, checkpoint)| checkpoint);
        let upto =
            checkpoints.take_while(|checkpoint| checkpoint.at < before).last().map_or(from, |last| last.seq);

        let old: Vec<_> = tables
            .log
            .range(from + 1..upto + 1)
            .take(limit)
            .map(|(seq, item)| (*seq, item.clone()))
            .collect();
        for (seq, item) in &old {
            // A fact stays in the log until a later one with its key supersedes it.
            let current_fact = if let Body::Fact(key, _) = &item.body { tables.facts.get(key) } else { None };
            if !is_kept(item, current_fact) {
                let checkpoint = tables.checkpoint(*seq - 1);
                let changes = self.indexer.deletion(*seq, item, &checkpoint);
                changes.into_iter().for_each(|change| tables.apply(change));
            }
        }

        let more = old.len() == limit;
        tables.state.trimmed = match old.last() {
            Some((seq, _)) if more => *seq,
            _ => upto,
        };
        Ok(more)
    }
}
