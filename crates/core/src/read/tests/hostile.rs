//! Logs that earlier versions have accepted from clients who repeat ids.

use super::*;
use crate::{
    log::{Amend, Amendment, Body, Item},
    model::{Content, Conversation, INTERRUPTED, Kind, Message, Timestamp},
    store::{
        Batch, Indexer, Intercepted, MemoryStore,
        conformance::{Author, user},
    },
};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// Another item for the message of `first`, accepted at this time.
fn copy(author: &mut Author, first: &Item, ms: u64, content: &str) -> Arc<Item> {
    let message = first.message().unwrap().clone();
    let content = Content::trusted(content.to_owned().into());
    author.item(Body::Message(Message { at: Timestamp::from_millis(ms), content, ..message }))
}

fn store(items: Vec<Arc<Item>>) -> (MemoryStore, Position) {
    let store = MemoryStore::new(Indexer::default());
    let state =
        store.append(&Batch { at: Timestamp::from_millis(5_000), items, ..Batch::default() }).unwrap().state;
    (store, Position { seq: state.seq, vector: state.vector.into() })
}

/// The item that each reader takes for a message to Bo.
fn chosen(view: View<'_>, of: &Item) -> Vec<Arc<Item>> {
    let (bo, about) = (user("bo"), of.concerned());
    let reader = view.reader(&bo).unwrap();
    let mut page =
        history(view, about.conversation, reader, Direction::Before(MessageId::MAX), 5, 1 << 20).unwrap();
    let (mut listed, _) = conversations(view, &bo, MessageId::MAX, 5, 1 << 20).unwrap();
    assert_eq!((page.messages.len(), listed.len()), (1, 1));
    vec![
        page.messages.remove(0),
        listed.remove(0).last.unwrap(),
        Shown::new(view).message(about.conversation, reader, about.message).unwrap().unwrap(),
        message(view, about.conversation, about.message, |_| true).unwrap().unwrap(),
    ]
}

#[test]
fn all_readers_choose_the_lowest_complete_copy_in_any_order_of_arrival() {
    let (mut east, mut west) = (Author::new(1), Author::new(2));
    let template = Author::new(3).message("ann", Kind::Private, "bo", 1_000, "hi");
    let fragment = copy(&mut east, &template, 1_000, &format!(r#"{INTERRUPTED}"content":"h"}}"#));
    let first = copy(&mut east, &template, 1_002, r#""lowest""#);
    let other = copy(&mut west, &template, 1_001, r#""other""#);
    for items in [[&fragment, &first, &other], [&fragment, &other, &first], [&other, &fragment, &first]] {
        let (store, end) = store(items.map(Arc::clone).into());
        assert_eq!(chosen(View { store: &store, end: &end }, &first), vec![first.clone(); 4]);
    }
}

#[test]
fn a_returning_member_gets_the_complete_copy_of_an_interrupted_stream() {
    let mut east = Author::new(1);
    let join = east.membership("bo", "club", 500, true);
    let template = Author::new(3).message("ann", Kind::Group, "club", 1_000, "hi");
    let fragment = copy(&mut east, &template, 1_000, &format!(r#"{INTERRUPTED}"content":"h"}}"#));
    let complete = copy(&mut east, &template, 1_002, r#"{"content":"hi"}"#);
    let (store, end) = store(vec![join, fragment, complete.clone()]);
    let view = View { store: &store, end: &end };
    let now = Timestamp::from_millis(6_000);
    for cursor in [None, Some(crate::log::Vector::new())] {
        let (mut catch_up, _) =
            CatchUp::begin(view, &user("bo"), cursor, now, GroupLimits::default()).unwrap();
        assert_eq!(catch_up.next(view, 10, 1 << 20).unwrap().entries, [Entry::Item(complete.clone())]);
    }
}

#[test]
fn a_copy_from_a_client_does_not_replace_a_message_of_the_back_end() {
    let flags = Flags::STORED.with(Flags::FROM_SERVER, true);
    let paid = Author::new(2).flagged("ann", Kind::Private, "bo", 1_000, "paid", flags);
    let forged = Author::new(1).flagged("ann", Kind::Private, "bo", 1_000, "paid", Flags::STORED);
    let (store, end) = store(vec![paid.clone(), forged]);
    assert_eq!(chosen(View { store: &store, end: &end }, &paid), vec![paid; 4]);
}

#[test]
fn a_thousand_copies_cost_a_reader_one_item() {
    static LOADS: AtomicUsize = AtomicUsize::new(0);
    let mut east = Author::new(1);
    let first = east.message("ann", Kind::Private, "bo", 1_000, "first");
    let copies = (1..1_000).map(|n| copy(&mut east, &first, 1_000 + n, r#""other""#));
    let (store, end) = store(std::iter::once(first.clone()).chain(copies).collect());
    let store = Intercepted::new(store, |method| {
        LOADS.fetch_add(usize::from(method == "items"), Relaxed);
        Ok(())
    });
    assert_eq!(chosen(View { store: &store, end: &end }, &first), vec![first; 4]);
    // One for each reader, and one for the summary of the list. Each call loads at most `ITEMS`.
    assert_eq!(LOADS.load(Relaxed), 5);
}

#[test]
fn an_edit_expires_with_its_message_but_can_arrive_before_it() {
    let mut east = Author::new(1);
    let expired = east.message("ann", Kind::Private, "bo", 1_000, "expired");
    let missing = Author::new(2).message("ann", Kind::Private, "bo", 6_000, "missing");
    let edits = [&expired, &missing].map(|message| {
        east.item(Body::Amendment(Box::new(Amendment {
            by: user("ann"),
            conversation: Conversation { kind: Kind::Private, target: "bo".into() },
            id: message.concerned().message,
            sender: "ann".into(),
            sent: message.at(),
            only: Arc::default(),
            at: Timestamp::from_millis(7_000),
            change: Amend::Edit(Content::trusted(r#""edited""#.into())),
            locks: false,
            is_history_open: false,
        })))
    });
    let (store, _) = store(vec![expired]);
    store.write_checkpoint(Timestamp::from_millis(5_000)).unwrap();
    let batch = Batch { at: Timestamp::from_millis(7_000), items: edits.to_vec(), ..Batch::default() };
    let state = store.append(&batch).unwrap().state;
    let end = Position { seq: state.seq, vector: state.vector.into() };
    let (view, bo) = (View { store: &store, end: &end }, user("bo"));
    let deleted =
        || edits.each_ref().map(|edit| Shown::new(view).is_deleted(view.reader(&bo).unwrap(), edit).unwrap());
    assert_eq!(deleted(), [false, false]);
    store.trim(Timestamp::from_millis(5_001), 10).unwrap();
    assert_eq!(deleted(), [true, false]);
}
