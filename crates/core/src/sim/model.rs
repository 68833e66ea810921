//! What users have to see, derived from the log of a node without any index.

use super::amendments;
use crate::{
    calls::{Call, Ring},
    hash::{Map, Set, map, set},
    log::{Body, Changes, Fact, FactKey, GroupSetting, Item, RecallKey, Table, Vector, dismissal},
    model::{Conversation, Flags, Kind, MessageId, RecalledAs, Timestamp, UserKey},
    store::Stored,
};
use std::{collections::BTreeMap, sync::Arc};

/// The copies of each message.
pub type Messages<'a> = BTreeMap<MessageId, Vec<&'a Arc<Item>>>;

/// Everything in the log of one node, without any index.
pub struct Log {
    pub items: Vec<Stored>,
    pub amendments: Vec<Stored>,
    pub recalled: Set<RecallKey>,
    /// The marks of all recalls of each message.
    pub marks: Map<RecallKey, RecalledAs>,
    pub reads: Map<(UserKey, Conversation), Vector>,
    pub members: BTreeMap<(UserKey, Arc<str>), Changes>,
    dismissed: BTreeMap<Arc<str>, Fact>,
}

impl Log {
    pub fn of(items: Vec<Stored>) -> Self {
        let mut finals: Vec<(Arc<str>, Timestamp)> = Vec::new();
        let mut log = Self {
            amendments: items.iter().filter(|(_, item)| item.amendment().is_some()).cloned().collect(),
            items,
            recalled: set(),
            marks: map(),
            reads: map(),
            members: BTreeMap::new(),
            dismissed: BTreeMap::new(),
        };
        for (_, item) in &log.items {
            let marks =
                if let Body::Recall(recall) = &item.body { recall.marks.into() } else { item.recalled_as() };
            if marks != RecalledAs::default() {
                let all = log.marks.entry(item.concerned().recall_key()).or_default();
                *all = all.union(marks);
            }

            match &item.body {
                Body::Recall(_) => drop(log.recalled.insert(item.concerned().recall_key())),
                Body::Message(_) | Body::Amendment(_) if item.is_blank() => {
                    log.recalled.extend(item.erased_by());
                }
                Body::Read(mark) => {
                    log.reads
                        .entry((mark.user.clone(), mark.conversation.clone()))
                        .or_default()
                        .merge(&mark.upto);
                }
                Body::Fact(FactKey::Group(GroupSetting::Dismissed, group), fact) => {
                    let latest = log.dismissed.entry(group.key.id().into()).or_insert_with(|| fact.clone());
                    *latest = fact.max(latest).clone();
                }
                Body::Fact(FactKey::Record(Table::FINAL_DISMISSALS, group, _), record) => {
                    finals.extend(dismissal::times(record).into_iter().map(|at| (group.id().into(), at)));
                }
                Body::Membership(change) => {
                    let member = (change.user.clone(), change.group.clone());
                    log.members.entry(member).or_default().add(change.at, change.joined);
                }
                _ => {}
            }
        }
        finals.sort_unstable();
        for ((_, group), changes) in &mut log.members {
            for (_, at) in finals.iter().filter(|(id, _)| id == group && log.dismissed.contains_key(group)) {
                if changes.was_member(*at) {
                    changes.add(*at, false);
                }
            }
        }
        log
    }

    pub fn sees(&self, user: &UserKey, item: &Item) -> bool {
        let Some(message) = item.message() else { return false };
        match message.kind {
            Kind::Private => message.from == *user || *message.to == *user.id(),
            Kind::Chatroom => false,
            _ => self.is_member(user, &message.to, message.at) && item.is_for(user),
        }
    }

    /// Whether the user sees what was written to a group at this time.
    pub fn is_member(&self, user: &UserKey, group: &Arc<str>, at: Timestamp) -> bool {
        self.members.get(&(user.clone(), group.clone())).is_some_and(|of| {
            let is_in_new_group = |since: &Timestamp| of.is_member() || of.iter().any(|(at, _)| at > *since);
            // A withdrawn member sees nothing, not even a message from the exact time of the join.
            of.was_member(at)
                && !of.is_withdrawn()
                && Some(at) >= self.dismissed.get(group).map(|fact| fact.at).filter(is_in_new_group)
        })
    }

    /// The same as [`Self::messages`], without those that the user has deleted.
    pub fn shown(&self, user: &UserKey, of: &Conversation) -> Messages<'_> {
        let mut found = self.messages(user, of);
        found.retain(|_, copies| !amendments::is_hidden(&self.items, &self.amendments, user, copies[0]));
        found
    }

    /// The messages of a conversation that the user sees, with all their duplicates.
    pub fn messages(&self, user: &UserKey, of: &Conversation) -> Messages<'_> {
        let id = of.id(user);
        let mut found = Messages::new();
        for (_, item) in &self.items {
            if item.concerned().conversation == id && self.sees(user, item) {
                found.entry(item.concerned().message).or_default().push(item);
            }
        }
        found
    }

    /// The unread ones among the messages that are `shown`, and whether each mentions the user.
    pub fn unread(&self, user: &UserKey, of: &Conversation, shown: &Messages<'_>) -> Vec<(MessageId, bool)> {
        let read = self.reads.get(&(user.clone(), of.clone())).cloned().unwrap_or_default();
        let is_new = |item: &Item| {
            !read.covers(item.id)
                && !item.is_imported()
                && item
                    .message()
                    .is_some_and(|message| message.from != *user && message.flags.has(Flags::COUNTED))
        };
        let rings_again = |record: &Item| {
            self.amendments_of(record).any(|item| {
                let ring = item.amendment().and_then(Ring::in_amendment);
                !read.covers(item.id) && ring.is_some_and(|ring| *ring.user == *user.id())
            })
        };
        let is_unread = |(_, copies): &(&MessageId, &Vec<&Arc<Item>>)| {
            copies.iter().all(|item| {
                !self.recalled.contains(&item.concerned().recall_key()) && (is_new(item) || rings_again(item))
            })
        };

        let sees = |at| of.kind == Kind::Private || self.is_member(user, &of.target, at);
        let unread = shown.iter().filter(is_unread).filter(|(_, copies)| !self.is_settled_call(user, copies));
        unread
            .map(|(id, copies)| (*id, amendments::mentions(&self.amendments, copies[0], user, sees)))
            .collect()
    }

    /// Whether a message is the record of a call that does not await the user.
    fn is_settled_call(&self, user: &UserKey, copies: &[&Arc<Item>]) -> bool {
        let Some(first) = copies.iter().min_by_key(|item| item.id) else { return false };
        let Some(record) = first.message().filter(|message| message.is_call()) else { return false };

        let amendments: Vec<_> = self.amendments_of(first).cloned().collect();
        Call::of(record, &amendments).is_some_and(|call| !call.awaits(user.id()))
    }

    fn amendments_of(&self, message: &Item) -> impl Iterator<Item = &Arc<Item>> {
        self.amendments.iter().map(|(_, item)| item).filter(|item| item.erased_by() == message.erased_by())
    }
}
