//! Tests of what stores delete and keep.

use super::{Author, Provider, append, every, history, inbox, private, text, user};
use crate::{
    log::{FactKey, FactValue, GroupKey, Item},
    model::{Kind, Timestamp},
    store::{Indexer, MemoryStore, Note, Seq, Store, What, compact, copy, expire, forget_removals},
};
use std::sync::Arc;

const fn at(ms: u64) -> Timestamp {
    Timestamp::from_millis(ms)
}

fn log(store: &dyn Store) -> Vec<Seq> {
    store.log(0, Seq::MAX, 99, usize::MAX).unwrap().into_iter().map(|(seq, _)| seq).collect()
}

/// A few items can be deleted, because time ends a checkpoint, too.
pub fn checkpoints_are_written_by_time(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(Indexer::default()), Author::new(1));
    store.write_checkpoint(at(500)).unwrap();
    append(&store, 1_000, &[east.message("ann", Kind::Private, "bo", 1_000, "hi")]);
    store.write_checkpoint(at(1_500)).unwrap();
    store.write_checkpoint(at(1_900)).unwrap();
    let state = store.state().unwrap();
    assert_eq!(
        (state.checkpoint.seq, state.checkpoint.at),
        (1, at(1_500)),
        "without new items, there is no new one"
    );
    let store = provider.reopen(store);
    assert_eq!((store.state().unwrap(), store.checkpoint(9).unwrap()), (state.clone(), state.checkpoint));
    append(&store, 2_000, &[east.message("ann", Kind::Private, "bo", 2_000, "new")]);
    assert!(!store.trim(at(1_501), 9).unwrap());
    assert_eq!((log(&store), inbox(&store, "bo")), (vec![2], vec![(2, What::Message)]));
}

/// A node that has copied old messages deletes them when the others do, even if newer ones come first in its
/// log.
pub fn delayed_messages_expire_on_time(provider: &mut impl Provider) {
    let (store, mut east, mut west) = (provider.create(every(2)), Author::new(1), Author::new(2));
    let other = provider.share(&store);
    let new = [899_000, 900_000].map(|ms| east.message("ann", Kind::Private, "bo", ms, "new"));
    let name = west.fact(FactKey::Name(user("ann")), 1_000, Some(FactValue::Text("Ann".into())));
    let old = [1_000, 1_500, 9_000].map(|ms| west.message("bo", Kind::Private, "ann", ms, "old"));
    append(&store, 900_000, &[&new[..], &[name], &old].concat());
    let store = provider.reopen(store);
    assert!(!expire(&store, at(1_000), u64::MAX, 9).unwrap());
    assert!(!expire(&store, at(10_000), 3, 1).unwrap(), "they have arrived after the caller has decided");
    assert_eq!(inbox(&store, "bo").len(), 5);
    while expire(&store, at(2_000), u64::MAX, 1).unwrap() {}
    assert_eq!([4, 5, 6].map(|seq| text(&store, seq)), [None, None, Some("old".into())]);
    while expire(&store, at(10_000), u64::MAX, 1).unwrap() {}
    let store = provider.reopen(store);
    let left = vec![(1, What::Message), (2, What::Message)];
    assert_eq!((inbox(&store, "bo"), history(&store, private("ann", "bo"))), (left.clone(), left));
    assert_eq!(store.items(&[3, 6]).unwrap().iter().map(Option::is_some).collect::<Vec<_>>(), [true, false]);
    let copied = MemoryStore::default();
    copy(&store, &copied, at(900_000), |_| ()).unwrap();
    assert_eq!(
        (inbox(&copied, "bo").len(), copied.state().unwrap().vector),
        (2, store.state().unwrap().vector)
    );
    if let Some(other) = other {
        assert_eq!(
            append(&other, 900_000, &[]),
            store.state().unwrap(),
            "a node that was behind can continue"
        );
    }
    while store.trim(Timestamp::MAX, 9).unwrap() || expire(&store, Timestamp::MAX, u64::MAX, 9).unwrap() {}
    assert_eq!(log(&store), [3]);
    assert_eq!(store.notes(Note::unreadable(0)..=Note::compacted(), 9).unwrap(), []);
}

/// Superseded facts are deleted while messages stay, even if they were valid for a long time. Removals and
/// memberships stay.
pub fn superseded_facts_are_deleted(provider: &mut impl Provider) {
    let (store, mut east, mut west) = (provider.create(Indexer::default()), Author::new(1), Author::new(2));
    let name = |author: &mut Author, id, ms, name: Option<&str>| {
        author.fact(FactKey::Name(user(id)), ms, name.map(|name| FactValue::Text(name.into())))
    };
    let first = [
        name(&mut east, "ann", 1, Some("a")),
        name(&mut east, "ann", 2, Some("b")),
        name(&mut east, "bo", 2, Some("same")),
        name(&mut west, "bo", 2, Some("same")),
        east.message("ann", Kind::Private, "bo", 1_000, "hi"),
        east.membership("ann", "club", 3, true),
        east.membership("ann", "club", 4, false),
    ];
    append(&store, 1_000, &first);
    store.write_checkpoint(at(1_000)).unwrap();
    assert!(!compact(&store, at(1_000), 2).unwrap());
    assert_eq!(log(&store).len(), 7, "other nodes may not have read them yet");
    while compact(&store, at(1_001), 2).unwrap() {}
    assert_eq!(log(&store), [2, 3, 4, 5, 6, 7]);
    append(&store, 2_000, &[name(&mut east, "ann", 5, None), name(&mut west, "ann", 3, Some("lost"))]);
    store.write_checkpoint(at(2_000)).unwrap();
    let store = provider.reopen(store);
    while compact(&store, at(2_001), 9).unwrap() {}
    assert_eq!(log(&store), [3, 4, 5, 6, 7, 8]);
    let empty = MemoryStore::default();
    copy(&store, &empty, at(3_000), |_| ()).unwrap();
    let keys = ["ann", "cy", "bo"].map(|id| FactKey::Name(user(id)));
    assert_eq!(empty.facts_of(&keys).unwrap(), store.facts_of(&keys).unwrap());
    assert_eq!(
        store.facts_of(&keys).unwrap().iter().map(Option::is_some).collect::<Vec<_>>(),
        [true, false, true]
    );
    assert_eq!(empty.state().unwrap().vector, store.state().unwrap().vector);
}

/// The key of a removed attribute leaves the log, even if each node has written the same removal.
pub fn equal_removals_of_an_attribute_are_forgotten(provider: &mut impl Provider) {
    let store = provider.create(Indexer::default());
    let key = FactKey::Attribute(GroupKey::new(Kind::Chatroom, user("live")), "text".into());
    append(&store, 1_000, &[1, 2, 3].map(|node| Author::new(node).fact(key.clone(), 2, None)));
    store.write_checkpoint(at(1_000)).unwrap();
    while compact(&store, at(1_001), 2).unwrap() {}
    assert_eq!(log(&store), [3]);
    forget_removals(&store, &store.state().unwrap().vector, 9).unwrap();
    assert!(log(&store).is_empty());
}

/// An item of a kind that no version knows, with the id of `item`.
#[must_use]
pub fn unknown(item: &Item) -> Arc<Item> {
    Item::decode(postcard::to_vec(&(item.id, 99_u8, "later")).unwrap().into()).unwrap()
}

/// Facts of a later version outlive the messages, although they cannot be read.
pub fn trimming_keeps_unknown_facts(provider: &mut impl Provider) {
    let (store, mut east) = (provider.create(every(1)), Author::new(1));
    let items = [east.membership("ann", "club", 1, true), east.message("ann", Kind::Private, "bo", 1, "hi")];
    let items = items.map(|item| unknown(&item));
    append(&store, 1_000, &items);
    let noted = |store: &dyn Store| store.notes(Note::unreadable_after(0), 9).unwrap().len();
    assert_eq!(noted(&store), 2);
    while store.trim(Timestamp::MAX, 9).unwrap() || compact(&store, Timestamp::MAX, 9).unwrap() {}
    let store = provider.reopen(store);
    assert_eq!((store.log(0, 9, 9, 999).unwrap(), noted(&store)), (vec![(1, items[0].clone())], 1));
}
