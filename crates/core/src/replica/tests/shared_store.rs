//! Nodes that share a store send each other their commits.

use super::*;
use crate::store::Appended;

/// Returns a node and a second handle to its store, which represents the peer `WEST`.
fn region() -> (Node, MemoryStore) {
    let store = MemoryStore::new(Indexer::default());
    let west = store.share();
    let mut east = Node::start(store, Options { store: Some(7), ..Options::alone(NodeId(1)) });
    east.feed(Input::LinkUp(WEST));
    east.feed(report(Vector::new()));
    (east, west)
}

fn report(vector: Vector) -> Input {
    Input::Frame(WEST, Frame::Have(Have { vector, complete: true, store: Some(7), ..Have::default() }))
}

fn write(store: &MemoryStore, node: u32) -> Appended {
    let items = vec![Author::new(node).message("cy", Kind::Private, "bo", 1_000, "hi")];
    store.append(&Batch { items, ..Batch::default() }).unwrap()
}

fn receivers_of_commits(node: &mut Node) -> Vec<NodeId> {
    let receiver = |effect| if let Effect::Send(to, Frame::Commit(_)) = effect { Some(to) } else { None };
    node.effects.drain(..).filter_map(receiver).collect()
}

/// Whether an input makes the node call the store. The call stays in progress.
fn appends(node: &mut Node, input: Input) -> bool {
    let mut turn = Turn::new(node.now);
    node.replica.handle(&mut turn, input);
    node.replica.finish(&mut turn);
    turn.effects.iter().any(|effect| matches!(effect, Effect::Append(_)))
}

#[test]
fn a_node_without_its_database_may_lack_erasures() {
    let (mut east, west) = region();
    assert!(!east.replica.may_lack_erasures());
    assert!(appends(&mut east, report(write(&west, 2).state.vector)));
    east.feed(Input::Stalled);
    assert!(east.replica.may_lack_erasures() && east.replica.is_ready());
    east.feed(Input::Appended(east.store.append(&Batch::default()).unwrap()));
    assert!(!east.replica.may_lack_erasures());
}

#[test]
fn a_node_without_its_database_drops_the_status_messages_of_peers() {
    let (mut east, _) = region();
    east.feed(east.open_for("bo", SessionId(1)));
    let item = Author::new(WEST.0).message("cy", Kind::Private, "bo", 1_000, "typing");
    let status = || Input::Frame(WEST, Frame::Status(item.message().unwrap().clone().into()));
    east.feed(status());
    east.feed_together(vec![Input::Stalled, status()]);
    assert_eq!(east.effects.iter().filter(|effect| matches!(effect, Effect::Status(..))).count(), 1);
}

#[test]
fn commits_are_sent_only_to_nodes_with_the_same_store() {
    let (mut east, _) = region();
    east.feed(Input::LinkUp(NodeId(3)));
    east.feed(Input::Frame(NodeId(3), Frame::Have(Have { store: Some(8), ..Have::default() })));
    east.write();
    assert_eq!(receivers_of_commits(&mut east), [WEST]);
}

#[test]
fn a_peer_that_has_stopped_is_sent_a_limited_amount() {
    let (mut east, _) = region();
    let megabyte = Appended { commit: Some(vec![0; 1 << 20].into()), done: true, ..Appended::default() };
    for _ in 0..2 {
        (0..20).for_each(|_| east.feed(Input::Appended(megabyte.clone())));
        assert_eq!(receivers_of_commits(&mut east).len(), 16);
        east.feed(report(Vector::new()));
    }
}

#[test]
fn reported_items_that_are_not_cached_are_read_at_once() {
    let (mut east, west) = region();
    east.store.cache(write(&west, 2).commit.unwrap());
    east.feed(report(write(&west, 3).state.vector));
    assert_eq!(east.replica.position().seq, 2);
}

#[test]
fn items_that_are_reported_during_a_read_are_not_read_again() {
    let (mut east, west) = region();
    assert!(appends(&mut east, report(write(&west, 2).state.vector)));
    assert!(!appends(&mut east, report(write(&west, 3).state.vector)));
    let read = east.store.append(&Batch::default()).unwrap();
    assert!(!appends(&mut east, Input::Appended(read)));
}

#[test]
fn a_false_report_causes_only_one_read() {
    let (mut east, west) = region();
    let other_data = MemoryStore::clone(&west);
    assert!(appends(&mut east, report(write(&other_data, 2).state.vector)));
    let read = east.store.append(&Batch::default()).unwrap();
    assert!(!appends(&mut east, Input::Appended(read)));
}
