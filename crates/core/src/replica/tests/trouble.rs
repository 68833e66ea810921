//! Tests of replaced links, full or unresponsive disks, and the takeover of a failed node's work.

use super::*;
use crate::{
    follow::{Begin, Follower, Positions},
    log::{Fact, FactKey, FactValue},
    replica::{Abandoned, Fault, LEVEL, NewPiece},
    store::Space,
};
use std::{sync::Arc, time::Duration};

const EAST: NodeId = NodeId(1);

/// Two linked nodes.
struct Pair {
    east: Node,
    west: Node,
}

fn start(node: NodeId, store: MemoryStore) -> Node {
    let mut started = Node::start(store, Options::alone(node));
    started.replica.load(started.now, &[]);
    started.feed(Input::Tick);
    started
}

fn link_up(peer: NodeId) -> Vec<Input> {
    vec![Input::LinkDown(peer), Input::LinkUp(peer), Input::Level(peer, LEVEL)]
}

/// Removes the frames from the effects of a node.
fn frames(node: &mut Node) -> Vec<Frame> {
    let sent = node.effects.extract_if(.., |effect| matches!(effect, Effect::Send(..)));
    sent.filter_map(|effect| if let Effect::Send(_, frame) = effect { Some(frame) } else { None }).collect()
}

impl Pair {
    fn new() -> Self {
        let [east, west] = [EAST, WEST].map(|node| start(node, MemoryStore::new(Indexer::default())));
        let mut pair = Self { east, west };
        pair.link();
        pair
    }

    fn link(&mut self) {
        self.east.feed_together(link_up(WEST));
        self.west.feed_together(link_up(EAST));
        self.run();
    }

    /// Lets two seconds pass.
    fn run(&mut self) {
        for _ in 0..40 {
            self.east.wait(50_000);
            self.west.wait(50_000);
            frames(&mut self.east).into_iter().for_each(|frame| self.west.feed(Input::Frame(EAST, frame)));
            frames(&mut self.west).into_iter().for_each(|frame| self.east.feed(Input::Frame(WEST, frame)));
        }
    }
}

impl Node {
    /// Makes a request for a user, as the server API does.
    fn call(&mut self, name: &str, request: Request) -> Result<Answer, Refused> {
        self.wait(1_000);
        self.feed(Input::Request(Caller::Api(77), user(name), request));
        // Facts wait for the peers.
        for _ in 0..2 {
            let mut replies =
                self.effects.extract_if(.., |effect| matches!(effect, Effect::Reply(Caller::Api(77), _)));
            if let Some(Effect::Reply(_, answer)) = replies.next() {
                return answer;
            }
            drop(replies);
            self.wait(500_000);
        }
        panic!("no answer");
    }

    fn publish(&mut self) -> Result<Answer, Refused> {
        self.call("ann", Request::Send(Outgoing { check_allowed: false, ..self.message(Kind::Private) }))
    }

    fn set_fact(&mut self, key: FactKey, value: Option<FactValue>) -> Result<Answer, Refused> {
        self.call("ann", Request::Set { key, value, replaces: Timestamp::ZERO })
    }

    fn ban(&mut self, name: &str) -> Result<Answer, Refused> {
        self.set_fact(FactKey::Banned(user(name)), Some(FactValue::Time(Timestamp::MAX)))
    }

    fn has_ban(&self, name: &str) -> bool {
        matches!(self.store.fact(&FactKey::Banned(user(name))), Ok(Some(Fact { value: Some(_), .. })))
    }

    fn messages(&self) -> usize {
        let log = self.store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap();
        log.iter().filter(|(_, item)| item.message().is_some()).count()
    }

    fn recall_unknown(&mut self, name: &str) -> Result<Answer, Refused> {
        let (id, extra) = (MessageId::at(self.now), "x".repeat(500).into());
        self.call(
            name,
            Request::Recall { kind: Kind::Private, to: "bo".into(), id, extra, marks: Default::default() },
        )
    }
}

#[test]
fn a_page_for_a_link_is_not_sent_on_the_link_that_replaces_it() {
    assert_eq!(replicate_while_the_link_is_replaced(None), 40);
    assert!(
        replicate_while_the_link_is_replaced(Some(Fault::StaleFrames)) < 40,
        "the peer skips the first page"
    );
}

/// Returns how many of 40 messages the peer gets.
fn replicate_while_the_link_is_replaced(fault: Option<Fault>) -> usize {
    let Pair { mut east, mut west } = Pair::new();
    (0..40).for_each(|_| drop(east.publish()));
    // After a restart, the stream is read from the disk. Its first page is lost with the link.
    let now = east.now;
    let mut east = Node { now, ..Node::start(east.store, Options { fault, ..Options::alone(EAST) }) };
    west.feed_together(link_up(EAST));
    let mut inputs = link_up(WEST);
    inputs.extend(frames(&mut west).into_iter().map(|frame| Input::Frame(WEST, frame)));
    for _ in 0..2 {
        let mut turn = Turn::new(east.now);
        inputs.drain(..).for_each(|input| east.replica.handle(&mut turn, input));
        east.replica.finish(&mut turn);
        let read = |effect| {
            if let Effect::Read(query @ Query::Stream { .. }) = effect {
                Some(east.read(query))
            } else {
                None
            }
        };
        inputs.extend(turn.effects.into_iter().filter_map(read));
    }
    assert_eq!(inputs.len(), 1, "the second page has been read");
    inputs.extend(link_up(WEST));
    east.feed_together(inputs);
    west.feed_together(link_up(EAST));
    let mut pair = Pair { east, west };
    pair.run();
    pair.west.messages()
}

#[test]
fn a_full_node_refuses_messages_and_stores_its_own_bans() {
    let mut east = start(EAST, MemoryStore::new(Indexer::default()));
    east.feed(Input::Space(Space::Reserve));
    assert!(matches!(east.replica.store_error(), Some(StoreError::Full)));
    assert!(matches!(east.publish(), Err(Refused::Busy(_))));
    let name = Some(FactValue::Text("Ann".into()));
    assert!(matches!(east.set_fact(FactKey::Name(user("ann")), name), Err(Refused::Busy(_))));
    assert_eq!(east.ban("cy"), Ok(Answer::Done));
    for space in [Space::Exhausted, Space::Unresponsive] {
        east.feed(Input::Space(space));
        assert!(matches!(east.ban("di"), Err(Refused::Busy(_))));
        assert!(east.replica.is_ready());
    }
    east.feed(Input::Space(Space::Free));
    assert!(east.publish().is_ok());
    assert_eq!(east.messages(), 1);
}

#[test]
fn a_node_that_has_missed_a_recall_serves_nobody_until_its_space_changes() {
    for (space, more_space) in [(Space::Exhausted, Space::Reserve), (Space::Reserve, Space::Free)] {
        let mut east = start(EAST, MemoryStore::new(Indexer::default()));
        east.feed(Input::Space(space));
        east.feed(Input::MissedRecall);
        east.feed(Input::Space(space));
        east.wait(10_000_000);
        assert!(!east.replica.is_ready(), "{space:?}");

        east.feed(Input::Space(more_space));
        assert!(east.replica.is_ready(), "{more_space:?}");
    }
}

#[test]
fn clients_cannot_use_up_the_reserve() {
    let mut east = start(EAST, MemoryStore::new(Indexer::default()));
    east.feed(Input::Space(Space::Reserve));
    let accepted = (0..20).filter(|_| east.recall_unknown("mallory").is_ok()).count();
    assert_eq!(accepted, 4);
    assert_eq!(east.ban("mallory"), Ok(Answer::Done));
    let erasure = FactKey::erasure(UserId::of(&user("mallory")));
    assert_eq!(east.set_fact(erasure, Some(FactValue::Text("true".into()))), Ok(Answer::Done));
    assert_eq!(east.set_fact(FactKey::Name(user("mallory")), None), Ok(Answer::Done));
}

#[test]
fn a_full_node_stores_the_bans_behind_more_messages_than_a_window_holds() {
    let mut pair = Pair::new();
    pair.east.feed(Input::Space(Space::Reserve));
    (0..40).for_each(|_| drop(pair.west.publish()));
    pair.west.ban("cy").unwrap();
    pair.run();
    assert!(pair.east.has_ban("cy"));
    assert!(pair.east.replica.is_ready());
    assert_eq!(pair.east.messages(), 0);
    pair.east.feed(Input::Space(Space::Free));
    pair.run();
    assert_eq!(pair.east.messages(), 40);
}

#[test]
fn only_a_ban_waits_for_a_full_node() {
    let mut pair = Pair::new();
    pair.east.feed(Input::Space(Space::Reserve));
    pair.run();
    let answered = |node: &Node| {
        let ticket = |effect: &Effect| {
            if let Effect::Reply(Caller::Api(ticket), Ok(_)) = effect { Some(*ticket) } else { None }
        };
        node.effects.iter().filter_map(ticket).collect::<Vec<_>>()
    };
    for (ticket, key) in [(1, FactKey::Banned(user("cy"))), (2, FactKey::Registered(user("cy")))] {
        let set =
            Request::Set { key, value: Some(FactValue::Time(Timestamp::MAX)), replaces: Timestamp::ZERO };
        pair.west.feed(Input::Request(Caller::Api(ticket), user("cy"), set));
    }
    assert_eq!(answered(&pair.west), [2]);
    frames(&mut pair.west).into_iter().for_each(|frame| pair.east.feed(Input::Frame(WEST, frame)));
    frames(&mut pair.east).into_iter().for_each(|frame| pair.west.feed(Input::Frame(EAST, frame)));
    assert_eq!(answered(&pair.west), [2, 1]);
}

#[test]
fn only_a_revocation_that_cannot_be_stored_suspends_a_node() {
    let mut pair = Pair::new();
    pair.east.feed(pair.east.open(SessionId(1)));
    pair.east.feed(Input::Space(Space::Exhausted));
    (0..40).for_each(|_| drop(pair.west.publish()));
    pair.west.set_fact(FactKey::Name(user("bo")), Some(FactValue::Text("Bo".into()))).unwrap();
    pair.run();
    assert!(pair.east.replica.is_ready());
    pair.west.ban("cy").unwrap();
    pair.run();
    assert!(!pair.east.replica.is_ready());
    assert!(pair.east.effects.iter().any(|effect| matches!(effect, Effect::Kick(SessionId(1), _))));
    pair.east.feed(Input::LinkDown(WEST));
    pair.east.wait(10_000_000);
    assert!(pair.east.replica.suspension().is_some(), "it still knows of the ban");
    pair.west.now = pair.east.now;
    pair.east.feed(Input::Space(Space::Reserve));
    pair.link();
    assert!(pair.east.has_ban("cy"));
    assert!(pair.east.replica.is_ready());
}

#[test]
fn a_suspended_node_without_links_stores_the_ban_before_it_serves() {
    for space in [Space::Reserve, Space::Free] {
        let mut pair = Pair::new();
        pair.east.feed(Input::Space(Space::Exhausted));
        pair.run();
        pair.west.publish().unwrap();
        pair.west.ban("cy").unwrap();
        pair.run();
        pair.east.feed_together(vec![Input::LinkDown(WEST), Input::Space(space)]);
        pair.east.wait(1_000_000);
        assert!(pair.east.has_ban("cy"));
        assert!(pair.east.replica.is_ready());
    }
}

#[test]
fn a_full_node_serves_after_a_restart() {
    let Pair { east, mut west } = Pair::new();
    east.store.append(&Batch { complete: true, ..Batch::default() }).unwrap();
    west.publish().unwrap();
    west.ban("cy").unwrap();
    let options = Options { founders: Some(1), ..Options::alone(EAST) };
    let mut pair = Pair { east: Node { now: west.now, ..Node::start(east.store, options) }, west };
    pair.east.feed(Input::Space(Space::Reserve));
    pair.link();
    assert!(pair.east.replica.is_ready());
    assert!(pair.east.has_ban("cy"));
}

#[test]
fn a_node_that_cannot_work_owns_no_users_unless_none_can() {
    let mut pair = Pair::new();
    pair.east.feed(pair.east.open(SessionId(1)));
    let users: Vec<_> =
        ["ann", "bo", "cy", "di", "ed", "flo", "gil", "hal"].map(|id| UserId::of(&user(id))).into();
    let owned = |node: &Node| users.iter().filter(|user| node.replica.owner(**user) == EAST).count();
    pair.run();
    let before = owned(&pair.west);
    assert!(before > 1);
    pair.east.feed(Input::Space(Space::Reserve));
    pair.run();
    assert_eq!([owned(&pair.east), owned(&pair.west)], [0, 0]);
    pair.west.feed(Input::Space(Space::Reserve));
    pair.run();
    assert_eq!([owned(&pair.east), owned(&pair.west)], [before, before]);
}

#[test]
fn the_reader_of_a_linked_node_that_cannot_work_is_taken_over() {
    let mut pair = Pair::new();
    pair.east.publish().unwrap();
    pair.west.publish().unwrap();
    pair.run();
    pair.east.feed(Input::Stalled);
    pair.run();
    let takes_over = |id, node: &Node| {
        let mut follower = Follower::new(id, Duration::ZERO, &Positions::default(), &Begin::default());
        let (workers, end) = (node.replica.workers(), node.vector());
        [0, 30_000_000].map(|steady| follower.observe(Timestamp(steady), &workers, &end))
    };
    assert_eq!(takes_over(WEST, &pair.west), [false, true]);
    assert_eq!(takes_over(EAST, &pair.east), [false, false]);
}

#[test]
fn a_stream_survives_a_rolling_restart() {
    let mut pair = Pair::new();
    let message = Outgoing { check_allowed: false, ..pair.east.message(Kind::Private) };
    let id = MessageId::of(&user("ann"), message.cid);
    let piece = |seq, message, text: &str| {
        Request::Piece(Box::new(NewPiece {
            id,
            message,
            seq,
            text: Arc::from(text),
            whole: false,
            max_content: 1_000,
        }))
    };
    pair.east.call("ann", piece(1, Some(message), "one ")).unwrap();
    pair.run();
    let restart = |node: &Node, id| Node { now: node.now, ..start(id, node.store.clone()) };
    pair.west = restart(&pair.west, WEST);
    pair.link();
    pair.east = restart(&pair.east, EAST);
    pair.link();
    pair.east.call("ann", piece(2, None, "two ")).unwrap();
    // The piece is lost. The node that takes the next one asks for the text.
    frames(&mut pair.east);
    assert_eq!(pair.west.call("ann", piece(3, None, "three")), Err(Refused::OutOfOrder));
    pair.run();
    pair.west.call("ann", piece(3, None, "three")).unwrap();
    let Ok(Answer::Streams(streams)) = pair.west.call("ann", Request::Streamed(id)) else {
        panic!("no stream")
    };
    assert_eq!(&*streams[0].text, "one two three");
}

#[test]
fn a_node_that_was_frozen_catches_up_before_it_ends_streams() {
    let mut east = Pair::new().east;
    let message = Outgoing { check_allowed: false, ..east.message(Kind::Private) };
    let (id, message) = (MessageId::of(&user("ann"), message.cid), Some(message));
    let piece = NewPiece { id, message, seq: 1, text: "one".into(), whole: false, max_content: 1_000 };
    east.call("ann", Request::Piece(Box::new(piece))).unwrap();
    let abandoned = [0, 45, 2, 2, 2, 2, 2].map(|seconds| {
        east.now = east.now.plus(Duration::from_secs(seconds));
        east.call("ann", Request::Abandoned(Abandoned::Overdue)) != Ok(Answer::Streams(Vec::new()))
    });
    assert_eq!(abandoned, [false, false, false, false, false, false, true]);
}

#[test]
fn a_reader_without_a_position_begins_where_it_was_switched_on() {
    let mut east = start(EAST, MemoryStore::new(Indexer::default()));
    (0..20).for_each(|_| drop(east.publish()));
    let switched_on = east.now.plus(Duration::from_micros(500));
    (0..3).for_each(|_| drop(east.publish()));
    let end = east.replica.position();
    let view = View { store: &east.store, end: &end };
    let begin = Begin::at(view, EAST, switched_on).unwrap().unwrap();
    let mut follower = Follower::new(EAST, Duration::ZERO, &Positions::read(view, "new").unwrap(), &begin);
    let batches = (0..10).filter_map(|_| follower.take(follower.scan(east.now).run(view).unwrap()));
    assert_eq!(batches.map(|(_, items)| items.len()).sum::<usize>(), 3);
}
