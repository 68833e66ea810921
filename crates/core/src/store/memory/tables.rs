//! The tables of [`MemoryStore`](super::MemoryStore).

use crate::{
    log::{Changes, Fact, FactKey, Item, RecallKey},
    model::{ConversationId, Kind, MessageId, Timestamp, UserId, UserKey},
    store::{
        Change, Checkpoint, GroupOf, HistoryRow, Lookup, Note, Result, Row, Seq, State, Summary, What,
        search_name,
    },
};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
    sync::Arc,
};

type History = BTreeMap<(ConversationId, MessageId, Seq), Row>;

#[derive(Clone, Debug, Default)]
pub(super) struct Tables {
    pub state: State,
    pub log: BTreeMap<Seq, Arc<Item>>,
    pub history: History,
    pub second_rows: History,
    pub inbox: BTreeMap<(UserId, Seq), Row>,
    pub facts: BTreeMap<FactKey, Fact>,
    /// App, name and user id.
    pub names: BTreeSet<(Arc<str>, Arc<str>, Arc<str>)>,
    groups: BTreeMap<(UserKey, Kind, Arc<str>), Changes>,
    pub current: BTreeSet<(UserKey, Kind, Arc<str>)>,
    pub former: BTreeSet<(UserKey, Timestamp, Kind, Arc<str>)>,
    pub members: BTreeMap<(ConversationId, Arc<str>), Changes>,
    recalls: BTreeSet<RecallKey>,
    pub checkpoints: BTreeMap<Seq, Checkpoint>,
    pub summaries: BTreeMap<UserId, (Seq, BTreeMap<ConversationId, Summary>)>,
    pub notes: BTreeMap<Note, Seq>,
}

impl Lookup for Tables {
    fn rows(
        &self,
        conversation: ConversationId,
        ids: std::ops::RangeInclusive<MessageId>,
    ) -> Result<Vec<Row>> {
        let all = (conversation, *ids.start(), 0)..=(conversation, *ids.end(), Seq::MAX);
        Ok(self.history.range(all).map(|(_, row)| row.clone()).collect())
    }

    fn item(&self, seq: Seq) -> Result<Option<Arc<Item>>> {
        Ok(self.log.get(&seq).cloned())
    }

    fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        Ok(self.facts.get(key).cloned())
    }

    fn note(&self, note: &Note) -> Result<Option<Seq>> {
        Ok(self.notes.get(note).copied())
    }

    fn is_recalled(&self, message: &RecallKey) -> Result<bool> {
        Ok(self.recalls.contains(message))
    }
}

impl Tables {
    pub fn checkpoint(&self, seq: Seq) -> Checkpoint {
        self.checkpoints.range(..=seq).next_back().map(|(_, found)| found.clone()).unwrap_or_default()
    }

    pub fn group(&self, user: &UserKey, kind: Kind, group: &Arc<str>) -> GroupOf {
        let changes = self.groups.get(&(user.clone(), kind, group.clone())).cloned().unwrap_or_default();
        GroupOf { kind, group: group.clone(), changes }
    }

    pub fn apply(&mut self, change: Change) {
        match change {
            Change::Log(seq, item) => {
                self.log.insert(seq, item);
            }
            Change::LogDeleted(seq) => {
                self.log.remove(&seq);
            }
            Change::History(id, row) => {
                let table = if row.what == What::Message { &mut self.history } else { &mut self.second_rows };
                table.insert((row.conversation, id, row.seq), row);
            }
            Change::SecondRowDeleted(conversation, id, seq) => {
                self.second_rows.remove(&(conversation, id, seq));
            }
            Change::HistoryDeleted(conversation, id, seq) => {
                self.history.remove(&(conversation, id, seq));
            }
            Change::Inbox(user, row) => {
                self.inbox.insert((user, row.seq), row);
            }
            Change::InboxDeleted(user, seq) => {
                self.inbox.remove(&(user, seq));
            }
            Change::FactDeleted(key) => {
                self.facts.remove(&key);
            }
            Change::Fact(key, fact) => {
                if let FactKey::Name(user) = &key {
                    let entry =
                        |fact: &Fact| Some((user.app().into(), search_name(fact)?.into(), user.id().into()));
                    if let Some(old) = self.facts.get(&key).and_then(entry) {
                        self.names.remove(&old);
                    }
                    self.names.extend(entry(&fact));
                }
                self.facts.insert(key, fact);
            }
            Change::Membership(change) => {
                let member = (change.conversation(), change.user.id().into());
                self.members.entry(member).or_default().add(change.at, change.joined);
                let group = (change.user, change.kind, change.group);
                let former = |at| (group.0.clone(), at, group.1, group.2.clone());
                let changes = self.groups.entry(group.clone()).or_default();
                if let Some((at, _)) = changes.last() {
                    self.current.remove(&group);
                    self.former.remove(&former(at));
                }
                changes.add(change.at, change.joined);
                match changes.last() {
                    Some((at, false)) => self.former.insert(former(at)),
                    _ => self.current.insert(group),
                };
            }
            Change::Recalled(message) => {
                self.recalls.insert(message);
            }
            Change::Checkpoint(checkpoint) => {
                self.checkpoints.insert(checkpoint.seq, checkpoint);
            }
            Change::Note(note, Some(seq)) => {
                self.notes.insert(note, seq);
            }
            Change::Note(note, None) => {
                self.notes.remove(&note);
            }
        }
    }
}

/// See [`Store::messages`](crate::store::Store::messages).
pub(super) fn rows(
    table: &History,
    conversation: ConversationId,
    ids: RangeInclusive<MessageId>,
    reverse: bool,
    upto: Seq,
    limit: usize,
) -> Vec<HistoryRow> {
    if ids.is_empty() {
        return Vec::new();
    }
    let rows = table.range((conversation, *ids.start(), 0)..=(conversation, *ids.end(), Seq::MAX));
    let rows = rows.filter(|(_, row)| row.seq <= upto).map(|(key, row)| (key.1, row.clone()));
    if reverse { rows.rev().take(limit).collect() } else { rows.take(limit).collect() }
}
