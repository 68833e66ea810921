//! Which messages the log of a period has.

use super::Scan;
use hongyan_core::{
    log::{Body, Item, ItemId, Series},
    model::{Content, Flags, Kind, Message, MessageId, NodeId, Timestamp, UserKey},
    read::{Position, View},
    store::{Batch, MemoryStore, Store as _},
};
use std::{sync::Arc, time::Duration};

/// The message that a node accepts at this second.
fn message(node: u32, second: u64, sender: &str) -> Arc<Item> {
    let at = Timestamp::ZERO.plus(Duration::from_secs(second));
    let message = Message {
        cid: MessageId::at(at),
        kind: Kind::Private,
        from: UserKey::new("app", sender).unwrap(),
        to: "bo".into(),
        at,
        class: "RC:TxtMsg".into(),
        content: Content::empty(),
        flags: Flags::STORED,
        push: None,
        only: Arc::default(),
        marks: Default::default(),
    };
    let id = ItemId { series: Series { node: NodeId(node), epoch: 1, facts: false }, number: second };
    Item::new(id, Body::Message(message)).unwrap()
}

#[test]
fn a_log_has_messages_that_arrive_late_and_does_not_read_all_that_lie_between() {
    let store = MemoryStore::default();
    let append = |now: u64, items| {
        let at = Timestamp::ZERO.plus(Duration::from_secs(now));
        store.append(&Batch { at, items, ..Batch::default() }).unwrap();
        store.write_checkpoint(at).unwrap();
    };
    for first in (1..12_000).step_by(100) {
        append(first + 100, (first..first + 100).map(|second| message(1, second, "ann")).collect());
    }
    // The second node was cut off. One of its messages is a copy.
    let late = [(1_049, "cy"), (1_050, "cy"), (1_051, "ann"), (1_052, "cy"), (1_053, "cy")];
    append(13_000, late.map(|(second, sender)| message(2, second, sender)).into());

    let state = store.state().unwrap();
    let end = Position { seq: state.seq, vector: state.vector.into() };
    let mut scan = Scan::new(
        "app".into(),
        Timestamp::ZERO.plus(Duration::from_secs(1_050))..Timestamp::ZERO.plus(Duration::from_secs(1_053)),
    );
    let pages: Vec<_> =
        std::iter::from_fn(|| scan.next(View { store: &store, end: &end }).unwrap()).collect();
    let found: Vec<_> = pages.iter().flatten().map(|item| (item.id.series.node.0, item.id.number)).collect();
    assert_eq!(found, [(1, 1_050), (1, 1_051), (1, 1_052), (2, 1_050), (2, 1_052)]);
    assert_eq!(pages.len(), 3);
}
