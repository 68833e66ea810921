//! Compares the stores that simulated runs have left, after changes that the runs do not make.

use super::{Comparer, World};
use crate::{
    agreement::{Comparison, Lack},
    log::{Body, Fact, FactKey, FactValue, Item, ItemId, Series, Vector},
    model::{NodeId, Timestamp, UserId},
    read::{Position, View},
    store::{self, Batch, Change, Erasing, MemoryStore, Store},
};
use std::{sync::Arc, time::Duration};

/// Runs with messages, amendments, facts and imports, whose nodes agree.
fn worlds() -> impl Iterator<Item = World> {
    (0..8).map(|seed| {
        let mut world = World::new(seed, None);
        world.moderated = true;
        world.importing = true;
        world.retention = false;
        (0..300).for_each(|_| world.step(false).unwrap());
        world.refill().unwrap();
        world.heal().unwrap();
        world
    })
}

fn stores(world: &World) -> [MemoryStore; 2] {
    [world.nodes[0].store.clone(), world.nodes.last().unwrap().store.clone()]
}

/// What each of two stores lacks for good. `unsent` is an item that a third node has.
fn lasting(stores: [&dyn Store; 2], expired: Timestamp, unsent: Option<ItemId>) -> [Option<Lack>; 2] {
    let ends = stores
        .map(|store| store.state().unwrap())
        .map(|state| Position { seq: state.seq, vector: state.vector.into() });
    let mut everything = Vector::new();
    ends.iter().flat_map(|end| end.vector.items()).chain(unsent).for_each(|id| everything.add(id));
    [[0, 1], [1, 0]].map(|order| {
        let views = order.map(|n| View { store: stores[n], end: &ends[n] });
        let mut comparer = Comparer::default();
        for second in 0..40 {
            comparer.step(
                NodeId(0),
                views,
                [Timestamp(second * 1_000_000), expired],
                Some(&everything),
                None,
            );
        }
        comparer.peers[&NodeId(0)].lasting().map(|difference| difference.lack)
    })
}

#[test]
fn an_erasure_is_no_difference_at_any_stage_unless_it_is_lost() {
    for world in worlds() {
        let [first, second] = stores(&world).map(|store| Erasing::new(Arc::new(store)).unwrap());
        let id = ItemId { series: Series { node: NodeId(7), epoch: 1, facts: true }, number: 1 };
        let fact =
            Fact { at: world.now.plus(Duration::from_secs(10_000)), value: Some(FactValue::Number(1)) };
        let sender =
            world.nodes[0].log().iter().find_map(|(_, item)| Some(UserId::of(&item.message()?.from)));
        let erasure = Item::new(id, Body::Fact(FactKey::erasure(sender.unwrap()), fact)).unwrap();
        let batch = Batch { at: world.now, items: vec![erasure], ..Batch::default() };
        let check = || assert_eq!(lasting([&first, &second], Timestamp::ZERO, None), [None, None]);
        first.append(&batch).unwrap();
        check();

        // A third node has copied the placeholders, but not yet the erasure.
        let copy = MemoryStore::default();
        let items = first.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap().into_iter().map(|(_, item)| item);
        copy.append(&Batch { items: items.filter(|item| item.id != id).collect(), ..batch.clone() }).unwrap();
        assert_eq!(lasting([&copy, &second], Timestamp::ZERO, Some(id)), [None, None]);
        assert!(lasting([&copy, &second], Timestamp::ZERO, None)[0].is_some());

        let mut after = 0;
        while after < u64::MAX {
            after = first.sweep(sender, after, u64::MAX).unwrap().end;
        }
        check();
        second.append(&batch).unwrap();
        check();
    }
}

#[test]
fn expired_items_and_superseded_facts_are_no_difference() {
    for world in worlds() {
        let [first, refilled] = stores(&world);
        let expired = super::super::world::BEGIN.plus(Duration::from_secs(30));
        while store::compact(&first, Timestamp::MAX, 100).unwrap() {}
        assert_eq!(lasting([&first, &refilled], Timestamp::ZERO, None), [None, None]);
        while store::expire(&refilled, expired, u64::MAX, 100).unwrap() {}
        assert_eq!(lasting([&first, &refilled], expired, None), [None, None]);
    }
}

#[test]
fn a_longer_retention_does_not_make_a_difference_of_what_has_expired() {
    for world in worlds() {
        let [first, copy] = [world.nodes[0].store.clone(), MemoryStore::default()];
        let items = world.nodes[0].log().into_iter().map(|(_, item)| item).collect();
        let at = world.now.plus(Duration::from_secs(100_000));
        copy.append(&Batch { at, items, ..Batch::default() }).unwrap();

        while store::expire(&copy, at, u64::MAX, 100).unwrap() {}
        assert!(
            copy.log(0, u64::MAX, usize::MAX, usize::MAX)
                .unwrap()
                .iter()
                .all(|(_, item)| item.message().is_none())
        );
        assert_eq!(lasting([&first, &copy], Timestamp::ZERO, None), [None, None]);
    }
}

#[test]
fn a_missing_or_changed_item_is_found() {
    for world in worlds() {
        let log = world.nodes[0].log();
        let after = |changes: &[Change]| {
            let [first, second] = stores(&world);
            first.clean(changes).unwrap();
            lasting([&first, &second], Timestamp::ZERO, None)
        };
        let (seq, item) = log.iter().rfind(|(_, item)| item.message().is_some() && !item.is_blank()).unwrap();
        assert_eq!(after(&[Change::LogDeleted(*seq)]), [Some(Lack::Item), None]);
        assert!(matches!(after(&[Change::Log(*seq, item.blanked())]), [None, Some(Lack::Recall(_))]));
        let mut message = item.message().unwrap().clone();
        message.class = "other".into();
        let changed = Item::new(item.id, Body::Message(message)).unwrap();
        assert_eq!(after(&[Change::Log(*seq, changed)]), [Some(Lack::Item); 2]);

        let facts = log.iter().filter_map(|(seq, item)| match &item.body {
            Body::Fact(key, _) => Some([Change::LogDeleted(*seq), Change::FactDeleted(key.clone())]),
            _ => None,
        });
        assert_eq!(after(&facts.flatten().collect::<Vec<_>>()), [Some(Lack::Fact), None]);
    }
}

#[test]
fn a_difference_is_known_after_a_start_until_its_item_is_compared_again() {
    for world in worlds() {
        let [first, second] = stores(&world);
        let (seq, item) =
            world.nodes[0].log().into_iter().rfind(|(_, item)| item.message().is_some()).unwrap();
        let state = first.state().unwrap();
        let end = Position { seq: state.seq, vector: state.vector.into() };
        let after_a_start =
            || Comparison::load(View { store: &first, end: &end }, NodeId(0)).unwrap().lacks();
        first.clean(&[Change::LogDeleted(seq)]).unwrap();
        assert_eq!(after_a_start(), None);
        for _start in 0..2 {
            assert_eq!(lasting([&first, &second], Timestamp::ZERO, None)[0], Some(Lack::Item));
            assert_eq!(after_a_start(), Some((item.id, item.at())));
        }
        first.clean(&[Change::Log(seq, item)]).unwrap();
        assert_eq!(lasting([&first, &second], Timestamp::ZERO, None)[0], None);
        assert_eq!(after_a_start(), None);
    }
}
