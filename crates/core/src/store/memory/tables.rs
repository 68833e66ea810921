//! The tables of [`MemoryStore`](super::MemoryStore). The head of `store/mod.rs` describes each table.
//!
//! `log` has the items by their position. The tables are written by applying `Change`s. Only `names`,
//! `current` and `former` have no change of their own: they are derived here. `summaries` is written by the
//! store itself.

use crate::{
    log::{Changes, Fact, FactKey, Item, Membership, RecallKey},
    model::{ConversationId, Kind, MessageId, Timestamp, UserId, UserKey},
    store::{
        Change, Checkpoint, GroupOf, HistoryRow, Lookup, Note, Result, Row, ScanOrder, Seq, State, Summary,
        What, search_name,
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
    /// Rows of late messages, recalls and amendments. The id in the key is made from the time of storage, and
    /// is not that of the message.
    pub second_rows: History,
    pub inbox: BTreeMap<(UserId, Seq), Row>,
    pub facts: BTreeMap<FactKey, Fact>,
    /// The index for finding users: app, lower-case name and user id.
    pub names: BTreeSet<(Arc<str>, Arc<str>, Arc<str>)>,
    /// Each user's joins and leaves, by group.
    groups: BTreeMap<(UserKey, Kind, Arc<str>), Changes>,
    /// The groups of which each user is a member.
    pub current: BTreeSet<(UserKey, Kind, Arc<str>)>,
    /// The groups that each user has left, by the time of leaving.
    pub former: BTreeSet<(UserKey, Timestamp, Kind, Arc<str>)>,
    /// The same joins and leaves as in `groups`, by group and user id.
    pub members: BTreeMap<(ConversationId, Arc<str>), Changes>,
    recalls: BTreeSet<RecallKey>,
    pub checkpoints: BTreeMap<Seq, Checkpoint>,
    /// For each user, the position up to which the summaries are complete, and the summaries.
    pub summaries: BTreeMap<UserId, (Seq, BTreeMap<ConversationId, Summary>)>,
    /// The store's own bookkeeping, such as work for later.
    pub notes: BTreeMap<Note, Seq>,
}

impl Lookup for Tables {
    fn rows(&self, conversation: ConversationId, ids: RangeInclusive<MessageId>) -> Result<Vec<Row>> {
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
    /// The newest checkpoint at or before `seq`, or the start of the log. Only some positions have one.
    pub fn checkpoint(&self, seq: Seq) -> Checkpoint {
        self.checkpoints.range(..=seq).next_back().map_or_default(|(_, checkpoint)| checkpoint.clone())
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
            Change::Fact(key, fact) => self.set_fact(key, fact),
            Change::Membership(change) => self.add_membership(change),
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

    /// Replaces a fact, and keeps the list of names up to date.
    fn set_fact(&mut self, key: FactKey, fact: Fact) {
        if let FactKey::Name(user) = &key {
            let entry = |fact: &Fact| Some((user.app().into(), search_name(fact)?.into(), user.id().into()));
            if let Some(old) = self.facts.get(&key).and_then(entry) {
                self.names.remove(&old);
            }
            self.names.extend(entry(&fact));
        }
        self.facts.insert(key, fact);
    }

    /// Records a join or leave, and lists the group among the user's current or former ones.
    fn add_membership(&mut self, change: Membership) {
        let member = (change.conversation(), change.user.id().into());
        self.members.entry(member).or_default().add(change.at, change.joined);

        let Membership { user, kind, group, at, joined } = change;
        let key = (user.clone(), kind, group.clone());
        let former_key = |left| (user.clone(), left, kind, group.clone());
        let changes = self.groups.entry(key.clone()).or_default();
        if let Some((changed, _)) = changes.last() {
            self.current.remove(&key);
            self.former.remove(&former_key(changed));
        }

        // Changes can arrive out of order. The latest one by time decides, which need not be this one.
        changes.add(at, joined);
        match changes.last() {
            Some((left, false)) => self.former.insert(former_key(left)),
            _ => self.current.insert(key),
        };
    }
}

/// See [`Store::messages`](crate::store::Store::messages).
pub(super) fn rows(
    table: &History,
    conversation: ConversationId,
    ids: RangeInclusive<MessageId>,
    order: ScanOrder,
    upto: Seq,
    limit: usize,
) -> Vec<HistoryRow> {
    if ids.is_empty() {
        return Vec::new();
    }
    let rows = table.range((conversation, *ids.start(), 0)..=(conversation, *ids.end(), Seq::MAX));
    let rows = rows.filter(|(_, row)| row.seq <= upto).map(|(key, row)| (key.1, row.clone()));
    match order {
        ScanOrder::Ascending => rows.take(limit).collect(),
        ScanOrder::Descending => rows.rev().take(limit).collect(),
    }
}
