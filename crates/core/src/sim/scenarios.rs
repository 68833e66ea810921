//! Scripted scenarios, for states that random runs rarely reach.

use std::collections::BTreeSet;

use super::{
    node::Node,
    world::{World, messages},
};
use crate::{
    model::{MessageId, NodeId},
    read::NotResumed,
    store::Store as _,
    time::DAY,
};

/// A cluster in which every device has sent `count` messages.
fn busy(seed: u64, count: usize) -> World {
    let mut world = World::new(seed, None);
    world.settle().unwrap();
    for _ in 0..count {
        for device in 0..world.devices.len() {
            world.compose(device);
        }
        world.membership();
        world.settle().unwrap();
    }
    world
}

#[test]
fn a_new_node_can_join_after_old_messages_were_deleted() {
    for seed in 0..20 {
        let mut world = busy(seed, 5);
        let before = world.nodes[0].store.state().unwrap();
        world.now = world.now.plus(10 * DAY);
        for node in &world.nodes {
            while node.store.trim(world.now, 7).unwrap() {}
        }
        // Nodes delete at slightly different times, so some may hold a message that others have deleted.
        let left: Vec<BTreeSet<MessageId>> =
            world.nodes.iter().map(|node| messages(&node.store).into_iter().collect()).collect();
        let everywhere = left.iter().skip(1).fold(left[0].clone(), |all, node| &all & node);
        assert!(everywhere.len() < world.acked.len(), "something was deleted");
        world.add(NodeId(9), None, Some(usize::MAX), false);
        world.settle().unwrap();
        let new = world.nodes.last().unwrap().store.state().unwrap();
        assert!(new.complete && new.vector.includes(&before.vector));
        let received: BTreeSet<MessageId> =
            messages(&world.nodes.last().unwrap().store).into_iter().collect();
        assert!(received.is_superset(&everywhere));
        for user in &world.users {
            let groups = |node: &Node| node.store.groups(user, 100).unwrap();
            let new = world.nodes.last().unwrap();
            assert!(world.nodes.iter().all(|node| groups(node) == groups(new)), "{seed}: memberships");
        }
    }
}

#[test]
fn a_device_learns_that_it_has_missed_deleted_messages() {
    let mut world = busy(3, 2);
    world.disconnect(0);
    let (old, user) = (world.devices[0].cursor.clone(), world.devices[0].user.clone());
    for _ in 0..5 {
        (1..world.devices.len()).for_each(|device| world.compose(device));
        // The other devices only: this one stays away.
        for _ in 0..60 {
            world.step(true).unwrap();
            world.disconnect(0);
        }
    }
    world.now = world.now.plus(10 * DAY);
    let node = &world.nodes[0];
    while node.store.trim(world.now, 100).unwrap() {}
    let end = node.replica.as_ref().unwrap().position();
    let view = crate::read::View { store: &node.store, end: &end };
    let begin = |cursor| crate::read::CatchUp::begin(view, &user, cursor, world.now, world.limits).unwrap().1;
    assert_eq!(begin(old), Some(NotResumed::Trimmed));
    assert_eq!(begin(Some(crate::log::Vector::clone(&end.vector))), None);
    assert_eq!(begin(None), Some(NotResumed::NewDevice));
    assert!(messages(&node.store).iter().all(|id| *id != MessageId::default()));
}
