//! Feature levels, forgotten nodes, and what other nodes lack.

use super::*;
use crate::{
    log::{Fact, FactKey, FactValue, GroupKey, Table},
    read::{Position, cluster},
    replica::{BASE_LEVEL, Backlog, LEVEL},
    time::SECOND,
};

const NORTH: NodeId = NodeId(3);

impl Node {
    fn load(mut self) -> Self {
        let facts = cluster(View { store: &self.store, end: &Position::default() }).unwrap();
        self.replica.load(self.now, &facts);
        self.feed(Input::Tick);
        self
    }

    fn link_at(&mut self, peer: NodeId, level: u32) {
        self.link(peer, self.vector());
        self.feed(Input::Level(peer, level));
        self.wait(4_000_000);
    }

    /// The error of a request, if it is refused at once.
    fn refusal(&mut self, request: Request) -> Option<Refused> {
        self.effects.clear();
        self.api(request);
        self.effects
            .iter()
            .find_map(|effect| if let Effect::Reply(_, Err(why)) = effect { Some(why.clone()) } else { None })
    }

    fn set_now(&mut self, key: FactKey) -> Option<Refused> {
        self.refusal(Request::Set { key, value: Some(FactValue::Time(self.now)), replaces: Timestamp::ZERO })
    }

    fn has_level(&self) -> bool {
        self.store.fact(&FactKey::Level(LEVEL)).unwrap().is_some()
    }
}

/// A fact that needs [`LEVEL`].
fn deletion() -> FactKey {
    FactKey::Record(Table::DELETIONS, user("club"), "1".into())
}

#[test]
fn a_node_without_peers_raises_the_level_once() {
    let east = Node::new(false).load();
    assert!(east.has_level());
    let mut again = Node::start(east.store, Options::alone(NodeId(1))).load();
    again.wait(1_000_000);
    assert_eq!((again.replica.level(), again.store.state().unwrap().seq), (LEVEL, 1));
}

#[test]
fn older_data_gets_the_base_level_without_the_other_nodes() {
    let mut east = Node::restart(3).load();
    east.wait(4_000_000);
    east.wait(1_000_000);
    assert!(east.store.fact(&FactKey::Level(BASE_LEVEL)).unwrap().is_some());
    assert_eq!(east.replica.level(), BASE_LEVEL);
    assert_eq!(east.replica.outdated(), [WEST, NORTH]);
}

#[test]
fn the_level_rises_with_the_last_upgrade_and_then_keeps_old_nodes_out() {
    let mut east = Node::restart(3).load();
    east.link_at(WEST, LEVEL);
    assert_eq!(east.replica.outdated(), [NORTH], "it is not linked");
    east.link_at(NORTH, BASE_LEVEL);
    assert_eq!((east.set_now(deletion()), east.has_level()), (Some(Refused::Outdated(NORTH)), false));
    east.feed(Input::LinkDown(NORTH));
    east.link_at(NORTH, LEVEL);
    assert!(east.has_level() && east.replica.outdated().is_empty());
    assert_eq!(east.set_now(deletion()), None);
    east.link_at(NodeId(4), BASE_LEVEL);
    let closed = east
        .effects
        .iter()
        .filter_map(|effect| if let Effect::Disconnect(peer, _) = effect { Some(*peer) } else { None });
    assert_eq!(closed.collect::<Vec<_>>(), [NodeId(4)]);
}

#[test]
fn lost_nodes_can_be_forgotten_together_and_can_return() {
    let (mut east, lost) = (Node::restart(4).load(), [NORTH, NodeId(4)]);
    east.link_at(WEST, LEVEL);
    assert!(matches!(east.set_now(FactKey::Forgotten(WEST)), Some(Refused::NotAllowed(_))));
    assert!(lost.iter().all(|node| east.set_now(FactKey::Forgotten(*node)).is_none()));

    let options = Options { founders: Some(1), ..Options::alone(NodeId(1)) };
    let mut east = Node::start(east.store, options).load();
    east.link(WEST, east.vector());
    assert!(east.replica.is_ready(), "it does not wait for them");
    assert_eq!(east.replica.backlog(), [(WEST, Some(Backlog::default()))]);
    east.link_at(NORTH, LEVEL);
    assert_eq!(east.replica.forgotten().iter().map(|(node, _)| *node).collect::<Vec<_>>(), [NodeId(4)]);
}

#[test]
fn the_names_of_visitors_reach_peers_only_when_all_nodes_can_read_them() {
    for (level, is_named) in [(BASE_LEVEL, false), (LEVEL, true)] {
        let mut east = Node::restart(2).load();
        east.link_at(WEST, level);
        east.feed(east.open(SessionId(1)));

        let room = GroupKey::new(Kind::Chatroom, user("show"));
        east.api(Request::EnterRoom { session: SessionId(1), room, stays: false, name: Some("Ann".into()) });
        let has_name = |effect: &Effect| matches!(effect, Effect::Send(WEST, Frame::NamedPresence(..)));
        assert_eq!(east.effects.iter().any(has_name), is_named);
    }
}

#[test]
fn a_peer_cannot_lock_the_others_out_with_an_invented_level() {
    let mut east = Node::new(false).load();
    east.link_at(WEST, LEVEL);
    let items = vec![Author::new(WEST.0).fact(FactKey::Level(999), 1, Some(FactValue::Number(1)))];
    east.feed(Input::Frame(
        WEST,
        Frame::Log { source: Source::Own, stream: 1, items, skipped: Vector::new() },
    ));
    assert!(east.store.fact(&FactKey::Level(999)).unwrap().is_some());
    assert!(
        east.replica.level() == LEVEL
            && !east.effects.iter().any(|effect| matches!(effect, Effect::Disconnect(..)))
    );
}

#[test]
fn a_node_that_is_cut_off_has_a_backlog_beyond_the_items_in_memory() {
    let mut east = Node::new(false).load();
    east.link_at(WEST, LEVEL);
    east.feed(Input::LinkDown(WEST));
    let cut = east.now;
    for ticket in 0..100 {
        east.send(ticket, false);
        east.wait(1_000_000);
    }
    let [(WEST, Some(Backlog { items: 20, more: true, since: Some(since) }))] = east.replica.backlog()[..]
    else {
        panic!("{:?}", east.replica.backlog());
    };
    assert!(since.since(cut) <= SECOND);
}

#[test]
fn a_record_that_is_dated_earlier_does_not_make_a_backlog_old() {
    let mut east = Node::new(false).load();
    east.link_at(WEST, LEVEL);
    east.has(east.vector(), false);
    (0..60).for_each(|_| east.wait(1_000_000));
    let written = east.now;
    let key = FactKey::Record(Table::HOSTED_GROUPS, user("club"), "owner".into());
    east.api(Request::Revise(key, FactValue::Text("{}".into()), Fact::IMPORTED_UNTIL));
    east.wait(2_000_000);
    let [(WEST, Some(Backlog { items: 1.., since: Some(since), .. }))] = east.replica.backlog()[..] else {
        panic!("{:?}", east.replica.backlog());
    };
    assert!(written.since(since) < 2 * SECOND, "{since:?}");
    assert!(written.since(east.replica.oldest_missing().unwrap()) < 2 * SECOND);
}
