//! Tests that every store has to pass.
//!
//! ```ignore
//! hongyan_core::store_conformance!(MyProvider::default());
//! ```
//!
//! Most of them check the rows of a few items by hand. The last one runs random batches on the store and on
//! [`MemoryStore`], and compares all reads.

mod deletion;
mod imported;
mod items;
mod lists;
mod random;

use super::{Batch, Indexer, MemoryStore, Newest, ScanOrder, Seq, State, Store, StoreError, Summary, What};
use crate::{
    log::{Body, Fact, FactKey, FactValue, Item, ItemId, Recall, Series, Vector},
    model::{ConversationId, Flags, Kind, MessageId, NodeId, Timestamp, UserId, UserKey},
};
pub use deletion::{
    checkpoints_are_written_by_time, delayed_messages_expire_on_time,
    equal_removals_of_an_attribute_are_forgotten, superseded_facts_are_deleted, trimming_keeps_unknown_facts,
    unknown,
};
pub use imported::imported_messages_have_rows_of_their_own;
pub use items::{Author, cid, user};
pub use lists::{
    groups_are_current_or_former, messages_are_read_without_second_rows, summaries_are_read_in_pages,
    users_are_listed_by_name,
};
pub use random::same_as_memory;
use std::{ops::RangeInclusive, sync::Arc};

/// Creates stores for the tests.
pub trait Provider {
    /// The tested store.
    type Store: Store;

    /// Creates an empty store. Called once per provider.
    fn create(&mut self, indexer: Indexer) -> Self::Store;

    /// Closes the store and opens it again.
    fn reopen(&mut self, store: Self::Store) -> Self::Store;

    /// Another handle of the same store, for another node. `None` if nodes cannot share it.
    fn share(&mut self, _: &Self::Store) -> Option<Self::Store> {
        None
    }

    /// Seed of the random batches.
    fn seed(&self) -> u64 {
        1
    }
}

/// Provides [`MemoryStore`].
#[derive(Debug, Default)]
pub struct Memory;

impl Provider for Memory {
    type Store = MemoryStore;

    fn create(&mut self, indexer: Indexer) -> MemoryStore {
        MemoryStore::new(indexer)
    }

    fn reopen(&mut self, store: MemoryStore) -> MemoryStore {
        store
    }

    fn share(&mut self, store: &MemoryStore) -> Option<MemoryStore> {
        Some(store.share())
    }
}

/// Defines a test for each function of this module. The argument is an expression that creates a
/// [`Provider`]. An attribute for the tests and `=>` can precede it.
#[macro_export]
macro_rules! store_conformance {
    (#[$attribute:meta] => $provider:expr) => {
        $crate::store_conformance!(
            #[$attribute] => $provider,
            an_empty_store_has_nothing,
            a_message_is_in_history_and_in_both_inboxes,
            the_state_covers_what_was_appended,
            reads_are_limited,
            a_recall_erases_messages_before_and_after_it,
            a_recall_by_somebody_else_erases_nothing,
            late_messages_and_recalls_have_a_second_row,
            the_latest_fact_is_valid,
            memberships_are_listed_by_user_and_by_group,
            the_first_of_two_summary_updates_wins,
            trimming_keeps_valid_facts,
            items_are_stored_once,
            nodes_that_share_a_store_read_the_same_log,
            groups_are_current_or_former,
            users_are_listed_by_name,
            messages_are_read_without_second_rows,
            summaries_are_read_in_pages,
            checkpoints_are_written_by_time,
            delayed_messages_expire_on_time,
            equal_removals_of_an_attribute_are_forgotten,
            superseded_facts_are_deleted,
            trimming_keeps_unknown_facts,
            imported_messages_have_rows_of_their_own,
            same_as_memory
        );
    };
    (#[$attribute:meta] => $provider:expr, $($name:ident),+) => {
        $(
            #[$attribute]
            #[test]
            fn $name() {
                $crate::store::conformance::$name(&mut $provider);
            }
        )+
    };
    ($provider:expr $(, $name:ident)*) => {
        $crate::store_conformance!(#[cfg(test)] => $provider $(, $name)*);
    };
}

/// All ids.
pub const ALL: RangeInclusive<MessageId> = MessageId(0)..=MessageId::MAX;

pub(crate) const fn every(checkpoint_every: u64) -> Indexer {
    Indexer {
        checkpoint_every,
        #[cfg(test)]
        fault: None,
    }
}

pub(crate) fn private(a: &str, b: &str) -> ConversationId {
    ConversationId::of(Kind::Private, "app", a, b)
}

fn id_of(name: &str) -> UserId {
    UserId::of(&user(name))
}

/// Appends items at a time in milliseconds.
pub(crate) fn append(store: &dyn Store, ms: u64, items: &[Arc<Item>]) -> State {
    store
        .append(&Batch { at: Timestamp::from_millis(ms), items: items.to_vec(), ..Batch::default() })
        .unwrap()
        .state
}

/// Positions of the rows in a user's inbox.
fn inbox(store: &dyn Store, name: &str) -> Vec<(Seq, What)> {
    let rows = store.inbox(id_of(name), 0, Seq::MAX, 100).unwrap();
    rows.into_iter().map(|row| (row.seq, row.what)).collect()
}

/// Positions of the rows in a conversation's history, by id.
pub(crate) fn history(store: &dyn Store, conversation: ConversationId) -> Vec<(Seq, What)> {
    let rows = store.history(conversation, ALL, ScanOrder::Ascending, Seq::MAX, 100).unwrap();
    rows.into_iter().map(|(_, row)| (row.seq, row.what)).collect()
}

/// The text of the message at `seq`, or `None` if there is no item.
fn text(store: &dyn Store, seq: Seq) -> Option<String> {
    let item = store.items(&[seq]).unwrap().pop().unwrap()?;
    item.message().map(|message| message.content.text())
}

/// Every read of an empty store finds nothing.
pub fn an_empty_store_has_nothing(provider: &mut impl Provider) {
    let store = provider.create(Indexer::default());
    let store = provider.reopen(store);
    assert_eq!(store.state().unwrap(), State::default());
    assert_eq!(store.log(0, Seq::MAX, 10, 1_000).unwrap(), []);
    assert_eq!(store.items(&[0, 1]).unwrap(), [None, None]);
    assert_eq!(store.checkpoint(9).unwrap(), super::Checkpoint::default());
    assert!(inbox(&store, "ann").is_empty() && history(&store, private("ann", "bo")).is_empty());
    assert_eq!(store.fact(&FactKey::Name(user("ann"))).unwrap(), None);
    assert_eq!(store.groups(&user("ann"), 10).unwrap(), []);
    assert_eq!(store.summaries(id_of("ann")).unwrap(), (0, Vec::new()));
    assert!(!store.trim(Timestamp::MAX, 10).unwrap());
}

/// Which tables a message is written to depends on its kind and flags.
pub fn a_message_is_in_history_and_in_both_inboxes(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(Indexer::default()), Author::new(1));
    let hidden = Flags::STORED.with(Flags::NO_SENDER_COPY, true);
    let items = [
        east.message("ann", Kind::Private, "bo", 1_000, "hi"),
        east.message("ann", Kind::Group, "club", 1_001, "all"),
        east.message("ann", Kind::Private, "ann", 1_002, "note"),
        east.flagged("ann", Kind::System, "bo", 1_003, "news", hidden),
        east.read("bo", Kind::Private, "ann", 1_004),
    ];
    append(&store, 1_005, &items);
    let store = provider.reopen(store);
    let (message, read) = (What::Message, What::Read);
    assert_eq!(inbox(&store, "ann"), [(1, message), (3, message), (5, What::Receipt)]);
    assert_eq!(inbox(&store, "bo"), [(1, message), (4, message), (5, read)]);
    assert_eq!(history(&store, private("bo", "ann")), [(1, message)]);
    assert_eq!(history(&store, ConversationId::of(Kind::Group, "app", "", "club")), [(2, message)]);
    let row = store.inbox(id_of("bo"), 0, 1, 1).unwrap().remove(0);
    let about = items[0].concerned();
    assert_eq!((row.item, row.message, row.conversation), (items[0].id, about.message, about.conversation));
    assert_eq!((row.sender, row.at, row.flags), (id_of("ann").short(), items[0].at(), Flags(3)));
    assert_eq!(
        store.history(about.conversation, ALL, ScanOrder::Ascending, 9, 9).unwrap(),
        [(about.message, row)]
    );
    assert_eq!(store.log(0, 5, 9, 9_999).unwrap(), (1..).zip(items).collect::<Vec<_>>());
}

/// The vector covers skipped items, and a clock that is far ahead does not move `latest`.
pub fn the_state_covers_what_was_appended(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(every(2)), Author::new(1));
    let item = |ms, east: &mut Author| east.message("ann", Kind::Private, "bo", ms, "x");
    let first =
        append(&store, 1_000, &[item(1_000, &mut east), item(99_000, &mut east), item(1_001, &mut east)]);
    assert_eq!((first.seq, first.latest), (3, Timestamp::from_millis(1_001)));
    assert_eq!((first.checkpoint.seq, first.checkpoint.at), (2, Timestamp::from_millis(1_000)));
    let elsewhere = ItemId { series: Series { node: NodeId(2), epoch: 1, facts: false }, number: 7 };
    let mut skipped = Vector::new();
    skipped.add(elsewhere);
    let nodes = [NodeId(2)].into();
    let horizon = Timestamp::from_millis(50_000);
    let items = vec![item(50_000, &mut east), item(50_001, &mut east)];
    let batch = Batch { at: Timestamp(9), horizon, items, skipped, complete: true, nodes };
    let last = store.append(&batch).unwrap().state;
    assert_eq!(last.latest, horizon, "it has the future timestamps of the writer's own clock");
    assert!(
        last.complete
            && last.nodes == batch.nodes
            && last.vector.covers(elsewhere)
            && last.vector.covers(batch.items[0].id)
    );
    assert!(last.checkpoint.at >= first.checkpoint.at, "the time of checkpoints never decreases");
    let store = provider.reopen(store);
    assert_eq!(store.state().unwrap(), last);
    assert_eq!(store.checkpoint(3).unwrap(), first.checkpoint);
    assert_eq!(store.checkpoint(Seq::MAX).unwrap(), last.checkpoint);
    assert_eq!(store.checkpoint(1).unwrap(), super::Checkpoint::default());
}

/// Reads return at most what was asked for, and nothing after `upto`.
pub fn reads_are_limited(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(Indexer::default()), Author::new(1));
    let items: Vec<_> = (0..9).map(|i| east.message("ann", Kind::Private, "bo", 1_000 + i, "text")).collect();
    append(&store, 2_000, &items);
    let store = provider.reopen(store);
    let seqs = |found: Vec<super::Stored>| found.into_iter().map(|(seq, _)| seq).collect::<Vec<_>>();
    let size = items[0].bytes().len();
    assert_eq!(seqs(store.log(2, 6, 9, 9_999).unwrap()), [3, 4, 5, 6]);
    assert_eq!(seqs(store.log(2, 6, 3, 9_999).unwrap()), [3, 4, 5]);
    assert_eq!(seqs(store.log(2, 9, 9, size).unwrap()), [3, 4], "ends with the item that exceeds the size");
    assert_eq!(seqs(store.log(2, 9, 9, 0).unwrap()), [3]);
    assert!(store.log(6, 6, 9, 9).unwrap().is_empty() && store.log(9, 2, 9, 9).unwrap().is_empty());
    let rows = store.inbox(id_of("bo"), 3, 8, 4).unwrap();
    assert_eq!(rows.iter().map(|row| row.seq).collect::<Vec<_>>(), [4, 5, 6, 7]);
    assert_eq!(store.inbox(id_of("bo"), 8, 8, 4).unwrap(), []);
    let ids: Vec<_> = items.iter().map(|item| item.concerned().message).collect();
    let page = |ids, order, upto, limit| {
        let rows = store.history(private("ann", "bo"), ids, order, upto, limit).unwrap();
        rows.into_iter().map(|(_, row)| row.seq).collect::<Vec<_>>()
    };
    assert_eq!(page(ids[2]..=ids[7], ScanOrder::Ascending, 7, 4), [3, 4, 5, 6]);
    assert_eq!(page(ids[2]..=ids[7], ScanOrder::Descending, 7, 4), [7, 6, 5, 4]);
    assert_eq!(page(ids[2]..=ids[1], ScanOrder::Descending, 7, 4), [0; 0]);
    let found = store.items(&[9, 77, 1]).unwrap();
    assert_eq!(found, [Some(items[8].clone()), None, Some(items[0].clone())]);
}

/// Nobody can recall the messages of others, even if the recall arrives first.
pub fn a_recall_by_somebody_else_erases_nothing(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(Indexer::default()), Author::new(1));
    let message = Author::new(2).message("ann", Kind::Private, "bo", 1_000, "hi");
    let mut recall = Recall {
        from: user("bo"),
        kind: Kind::Private,
        to: "ann".into(),
        id: message.concerned().message,
        extra: "".into(),
        only: Arc::default(),
        at: Timestamp::from_millis(1_000),
        marks: Default::default(),
    };
    let before = east.item(Body::Recall(recall.clone()));
    recall.from = UserKey::new("other", "ann").unwrap();
    let elsewhere = east.item(Body::Recall(recall.clone()));
    recall.from = user("bo");
    let after = east.item(Body::Recall(recall));
    append(&store, 1_000, &[before, elsewhere, message]);
    append(&store, 1_000, &[after]);
    assert_eq!(text(&store, 3).as_deref(), Some("hi"));
}

/// A batch can be repeated if it is unknown whether it was written.
pub fn items_are_stored_once(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(Indexer::default()), Author::new(1));
    let mut message = |ms| east.message("ann", Kind::Private, "bo", ms, "hi");
    let items = [message(1), message(2), message(3)];
    append(&store, 1, &items[..2]);
    let batch = Batch { at: Timestamp::from_millis(2), items: items.to_vec(), ..Batch::default() };
    let again = store.append(&batch).unwrap();
    assert_eq!((&again.items[..], again.state.seq, again.done), (&items[2..], 3, true));
    assert_eq!(inbox(&store, "bo").len(), 3);
}

/// Each node gets every item once, in the same order.
pub fn nodes_that_share_a_store_read_the_same_log(provider: &mut impl Provider) {
    let store = provider.create(every(3));
    let Some(other) = provider.share(&store) else { return };
    let (mut east, mut west) = (Author::new(1), Author::new(2));
    let batch = |items: &[Arc<Item>]| Batch { at: Timestamp(1), items: items.to_vec(), ..Batch::default() };
    let first =
        [east.message("ann", Kind::Private, "bo", 1, "1"), east.message("ann", Kind::Private, "bo", 1, "2")];
    let second = [first[1].clone(), west.message("bo", Kind::Private, "ann", 2, "3")];
    let written = store.append(&batch(&first)).unwrap();
    assert_eq!((written.others, written.items), (0, first.to_vec()));
    assert_eq!(other.state().unwrap().seq, 0, "it has not returned the items yet");
    let written = other.append(&batch(&second)).unwrap();
    assert_eq!((written.others, written.items), (2, [&first[..], &second[1..]].concat()));
    store.begin().unwrap();
    let read = store.append(&Batch::default()).unwrap();
    assert_eq!((read.others, &read.items[..], &read.state), (1, &second[1..], &written.state));
    assert_eq!(store.append(&Batch::default()).unwrap().items, []);

    // A node that is far behind reads one page at a time.
    let count = 2 * super::MAX_NEW + 1;
    let many: Vec<_> = (0..count).map(|ms| east.message("ann", Kind::Private, "bo", ms, "x")).collect();
    // A database ends a transaction that waits too long for its node, so the batches are small.
    let append_all = |items: &[Arc<Item>]| {
        for part in items.chunks(100) {
            store.append(&batch(part)).unwrap();
        }
    };
    append_all(&many);
    let last = batch(&[west.message("bo", Kind::Private, "ann", 3, "last")]);
    let (mut read, mut pages) = (Vec::new(), 0);
    let page = loop {
        let page = other.append(&last).unwrap();
        if page.done {
            break page;
        }
        assert!(page.items.len() as u64 <= super::MAX_NEW);
        assert_eq!(page.state.vector.get(many[0].id.series), page.items.last().unwrap().id.number);
        read.extend(page.items);
        pages += 1;
        let end = store.append(&Batch::default()).unwrap().state;
        assert!(end.vector.covers(last.items[0].id), "a node writes before it has read everything");
    };
    assert!(pages >= 2 && page.items.last() == last.items.last());
    read.extend(page.items);
    assert_eq!(read.len() as u64, count + 1);
    assert_eq!(store.append(&Batch::default()).unwrap().state, page.state);

    // Items that it has missed may be deleted, so a node has to start again.
    let missed: Vec<_> = many.iter().map(|_| east.message("ann", Kind::Private, "bo", 9, "y")).collect();
    append_all(&missed);
    while store.trim(Timestamp::MAX, 1_000).unwrap() {}
    assert!(matches!(other.append(&Batch::default()), Err(StoreError::TooOld)));
    assert_eq!(provider.share(&store).unwrap().state().unwrap(), store.state().unwrap());
}

/// A recall erases the message, its duplicates, and those that arrive later.
pub fn a_recall_erases_messages_before_and_after_it(provider: &mut impl Provider) {
    let (store, mut east, mut west) = (provider.create(Indexer::default()), Author::new(1), Author::new(2));
    let secret = |author: &mut Author| author.message("ann", Kind::Private, "bo", 1_000, "secret");
    let (first, second, third) = (secret(&mut east), secret(&mut west), secret(&mut Author::new(3)));
    let recall = west.recall(&first, 1_500);
    append(&store, 1_000, &[first, east.message("ann", Kind::Private, "bo", 1_001, "other")]);
    append(&store, 1_500, &[second, recall]);
    let store = provider.reopen(store);
    let late = Batch { at: Timestamp::from_millis(2_000), items: vec![third.clone()], ..Batch::default() };
    assert_eq!(
        store.append(&late).unwrap().items,
        [third.blanked()],
        "connected devices get no content either"
    );
    let store = provider.reopen(store);
    let texts = [1, 2, 3, 4, 5].map(|seq| text(&store, seq));
    let [empty, other] = ["{}", "other"].map(|text| Some(text.to_owned()));
    assert_eq!(texts, [empty.clone(), other, empty.clone(), None, empty]);
    let rows = store.history(private("ann", "bo"), ALL, ScanOrder::Ascending, Seq::MAX, 9).unwrap();
    let messages = rows.iter().filter(|(_, row)| row.what == What::Message);
    let recalled: Vec<_> = messages.map(|(_, row)| (row.seq, row.flags.has(Flags::RECALLED))).collect();
    assert_eq!(recalled, [(1, true), (3, true), (5, true), (2, false)]);
    assert_eq!(inbox(&store, "bo")[3], (4, What::Recall));
}

/// Late messages and recalls can be found among the newest rows.
pub fn late_messages_and_recalls_have_a_second_row(provider: &mut impl Provider) {
    let (store, mut east, mut west) = (provider.create(every(1)), Author::new(1), Author::new(2));
    let first = east.message("ann", Kind::Group, "club", 500_000, "now");
    append(&store, 500_000, std::slice::from_ref(&first));
    let late = west.message("bo", Kind::Group, "club", 400_000, "late");
    let recall = west.recall(&first, 501_000);
    append(&store, 501_000, &[late.clone(), recall]);
    let store = provider.reopen(store);
    let group = first.concerned().conversation;
    let since = MessageId::at(Timestamp::from_millis(440_000))..=MessageId::MAX;
    let rows = store.history(group, since, ScanOrder::Ascending, Seq::MAX, 9).unwrap();
    let mut found: Vec<_> = rows.iter().map(|(_, row)| (row.seq, row.what, row.message)).collect();
    found.sort_by_key(|(seq, ..)| *seq);
    let [now, late] = [first, late].map(|item| item.concerned().message);
    assert_eq!(found, [(1, What::Message, now), (2, What::Late, late), (3, What::Recall, now)]);
}

/// Facts are listed in the order of their keys. The latest one is valid, whatever the order of arrival.
pub fn the_latest_fact_is_valid(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(Indexer::default()), Author::new(1));
    let text = |text: &str| Some(FactValue::Text(text.into()));
    let name = |id: &str| FactKey::Name(user(id));
    let blocked = |id: &str, other: &str| FactKey::Blocked(user(id), other.into());
    let keys = [blocked("b", "x"), blocked("b", "xy"), blocked("bo", "a"), name("a"), name("ab"), name("鸿")];
    let facts = keys.iter().rev().map(|key| east.fact(key.clone(), 10, text("old")));
    append(&store, 10, &facts.collect::<Vec<_>>());
    let [new, old] = [30, 20].map(|ms| east.fact(name("a"), ms, text("new")));
    append(&store, 30, &[new, old, east.fact(name("ab"), 5, None)]);
    append(&store, 31, &[6, 7].map(|ms| east.fact(name("a"), ms, None)));
    let store = provider.reopen(store);
    let fact = |key: &FactKey| store.fact(key).unwrap().unwrap();
    assert_eq!(fact(&name("a")), Fact { at: Timestamp::from_millis(30), value: text("new") });
    assert_eq!(fact(&name("ab")).value, text("old"));
    let first = FactKey::Banned(UserKey::new("a", "a").unwrap());
    let listed =
        |after, limit| store.facts(after, limit).unwrap().into_iter().map(|(key, _)| key).collect::<Vec<_>>();
    assert_eq!(listed(&first, 99), keys);
    assert_eq!(listed(&keys[1], 2), keys[2..4]);
}

/// Joins and leaves are found under the user and under the group, even if one name is a prefix of another.
pub fn memberships_are_listed_by_user_and_by_group(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(Indexer::default()), Author::new(1));
    let changes = [
        ("bo", "club", 10, true),
        ("b", "club", 12, true),
        ("b", "club", 11, false),
        ("b", "clubs", 10, true),
        ("鸿", "club", 10, true),
    ];
    for (name, group, ms, joined) in changes {
        append(&store, ms, &[east.membership(name, group, ms, joined)]);
    }
    let store = provider.reopen(store);
    let groups = store.groups(&user("b"), 9).unwrap();
    let names: Vec<_> = groups.iter().map(|of| (&*of.group, of.kind, of.changes.is_member())).collect();
    assert_eq!(names, [("club", Kind::Group, true), ("clubs", Kind::Group, true)]);
    assert!(!groups[0].changes.was_member(Timestamp::from_millis(11)));
    assert_eq!(store.groups(&user("b"), 1).unwrap(), groups[..1]);
    let club = ConversationId::of(Kind::Group, "app", "", "club");
    let members = |after, limit| {
        store
            .members(club, after, limit)
            .unwrap()
            .into_iter()
            .map(|(id, _)| id.to_string())
            .collect::<Vec<_>>()
    };
    assert_eq!(members("", 9), ["b", "bo", "鸿"]);
    assert_eq!(
        (members("b", 1), members("bo", 9), members("鸿", 9).len()),
        (vec!["bo".into()], vec!["鸿".into()], 0)
    );
}

/// Of two updates from the same position, only the first is written.
pub fn the_first_of_two_summary_updates_wins(provider: &mut impl Provider) {
    let (store, ann) = (provider.create(Indexer::default()), id_of("ann"));
    let summary = |name: &str| {
        let item = ItemId { series: Series { node: NodeId(1), epoch: 1, facts: false }, number: 7 };
        let newest = Some(Newest { message: cid(7, name), item, seq: 7 });
        let conversation = crate::model::Conversation { kind: Kind::Private, target: name.into() };
        let (read, removed) = (Vector::new(), Vector::new());
        Summary { conversation, newest, read, removed, receipt: MessageId(3) }
    };
    let change = |name: &str, keep: bool| (private("ann", name), keep.then(|| summary(name)));
    store.summarize(ann, 0, 7, &[change("bo", true), change("cy", true)]).unwrap();
    store.summarize(ann, 0, 6, &[change("bo", false)]).unwrap();
    let store = provider.reopen(store);
    let (upto, all) = store.summaries(ann).unwrap();
    assert_eq!((upto, all.len()), (7, 2));
    store.summarize(ann, 7, 9, &[change("bo", false)]).unwrap();
    assert_eq!(store.summaries(ann).unwrap(), (9, vec![summary("cy")]));
    assert_eq!(store.summaries(id_of("bo")).unwrap(), (0, Vec::new()));
}

/// Old items are deleted in steps, with their rows. Valid facts and memberships stay.
pub fn trimming_keeps_valid_facts(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(every(6)), Author::new(1));
    let text = |text: &str| Some(FactValue::Text(text.into()));
    let key = FactKey::Name(user("ann"));
    let items = [
        east.fact(key.clone(), 1_000, text("old")),
        east.fact(key.clone(), 1_001, text("new")),
        east.membership("ann", "club", 1_002, true),
        east.message("ann", Kind::Private, "bo", 1_003, "old"),
        east.read("bo", Kind::Private, "ann", 1_004),
        east.message("ann", Kind::Group, "club", 1_005, "old"),
    ];
    append(&store, 2_000, &items);
    assert!(!store.trim(Timestamp::from_millis(2_000), 4).unwrap());
    assert_eq!(store.state().unwrap().trimmed, 0);
    assert!(store.trim(Timestamp::from_millis(2_001), 4).unwrap());
    assert_eq!(store.state().unwrap().trimmed, 4);
    let store = provider.reopen(store);
    assert!(!store.trim(Timestamp::from_millis(2_001), 4).unwrap());
    let store = provider.reopen(store);
    assert_eq!(store.state().unwrap().trimmed, 6);
    let left: Vec<_> = store.log(0, 9, 9, 9_999).unwrap().into_iter().map(|(seq, _)| seq).collect();
    assert_eq!(left, [2, 3]);
    assert_eq!(store.fact(&key).unwrap().unwrap().value, text("new"));
    assert_eq!((inbox(&store, "ann"), inbox(&store, "bo")), (vec![], vec![]));
    let group = items[5].concerned().conversation;
    assert!(history(&store, private("ann", "bo")).is_empty() && history(&store, group).is_empty());
    assert_eq!(append(&store, 3_000, &[east.message("ann", Kind::Private, "bo", 3_000, "new")]).seq, 7);
}

#[cfg(test)]
mod tests {
    crate::store_conformance!(super::Memory);
}
