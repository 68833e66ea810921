//! Cases that the simulator does not reach.

mod calls;
mod clocks;
mod facts;
mod hostile_peer;
mod levels;
mod order;
mod room_members;
mod rooms;
mod runs;
mod second_copy;
mod shared_store;
mod trouble;

use super::{
    Answer, Caller, Effect, Frame, Have, Input, Kick, Open, Options, Outgoing, Presence, Problem, Query,
    Refused, Replica, Request, SessionId, Source, Turn,
};
use crate::{
    log::{Body, FactKey, FactValue, Item, ItemId, Series, Vector},
    model::{Content, Flags, Kind, MessageId, NodeId, Timestamp, UserId, UserKey},
    read::{GroupLimits, View},
    store::{Batch, Indexer, MemoryStore, Store as _, StoreError, conformance::Author},
    time::SECOND,
};
use std::time::Duration;

const WEST: NodeId = NodeId(2);

/// A replica whose effects are carried out at once, except those that are visible from outside.
struct Node {
    replica: Replica,
    store: MemoryStore,
    now: Timestamp,
    effects: Vec<Effect>,
    /// Whether reads fail.
    is_unavailable: bool,
}

impl Node {
    fn new(replicated: bool) -> Self {
        Self::start(MemoryStore::new(Indexer::default()), Options { replicated, ..Options::alone(NodeId(1)) })
    }

    fn start(store: MemoryStore, options: Options) -> Self {
        let now = Timestamp(1_800_000_000_000_000);
        let replica = Replica::new(options, &store.state().unwrap(), now);
        Self { replica, store, now, effects: Vec::new(), is_unavailable: false }
    }

    /// Starts with the disk of an earlier run. Each of the nodes 1 to `nodes` has written a message in
    /// epoch 1.
    fn restart(nodes: u32) -> Self {
        let store = MemoryStore::new(Indexer::default());
        let item = |node| Author::new(node).message("ann", Kind::Private, "bo", 1_000, "hi");
        let items = (1..=nodes).map(item).collect();
        store.append(&Batch { items, complete: true, ..Batch::default() }).unwrap();
        Self::start(store, Options { founders: Some(nodes as usize - 1), ..Options::alone(NodeId(1)) })
    }

    /// What is on disk.
    fn vector(&self) -> Vector {
        self.store.state().unwrap().vector
    }

    /// Writes a message and returns its item.
    fn write(&mut self) -> ItemId {
        self.send(1, false);
        self.vector().items().filter(|item| item.series.node == NodeId(1)).max().unwrap()
    }

    fn feed(&mut self, input: Input) {
        self.feed_together(vec![input]);
    }

    /// Feeds inputs that have arrived in one turn.
    fn feed_together(&mut self, mut inputs: Vec<Input>) {
        while !inputs.is_empty() {
            let mut turn = Turn::new(self.now);
            inputs.drain(..).for_each(|input| self.replica.handle(&mut turn, input));
            self.replica.finish(&mut turn);
            for effect in turn.effects {
                match effect {
                    Effect::Append(batch) => inputs.push(Input::Appended(self.store.append(&batch).unwrap())),
                    Effect::Read(query) => inputs.push(self.read(query)),
                    other => self.effects.push(other),
                }
            }
        }
    }

    fn read(&self, query: Query) -> Input {
        if self.is_unavailable {
            return Input::Found(query.failed(StoreError::Unavailable(String::new())));
        }
        let end = self.replica.position();
        Input::Found(query.run(View { store: &self.store, end: &end }, GroupLimits::default()))
    }

    fn wait(&mut self, micros: u64) {
        self.now = self.now.plus(Duration::from_micros(micros));
        self.feed(Input::Tick);
    }

    /// Ann sends her only message to Bo through the server API.
    fn send(&mut self, ticket: u64, again: bool) {
        let out = Outgoing { check_allowed: false, again, ..self.message(Kind::Private) };
        self.feed(Input::Request(Caller::Api(ticket), user("ann"), Request::Send(out)));
    }

    /// A message to the user or group `bo`.
    fn message(&self, kind: Kind) -> Outgoing {
        Outgoing {
            cid: MessageId::at(self.now),
            kind,
            to: "bo".into(),
            class: "t".into(),
            content: Content::empty(),
            flags: Flags::STORED,
            push: None,
            only: std::sync::Arc::default(),
            marks: Default::default(),
            check_allowed: true,
            again: false,
            follows: None,
        }
    }

    fn open(&self, session: SessionId) -> Input {
        self.open_for("ann", session)
    }

    fn open_for(&self, name: &str, session: SessionId) -> Input {
        Input::Open(Open {
            groups: Default::default(),
            rights: Default::default(),
            amendments: true,
            session,
            user: user(name),
            device: name.into(),
            token_issued: self.now,
            cursor: None,
            window: 10,
        })
    }

    fn answers(&self) -> Vec<(u64, bool)> {
        let answer = |effect: &Effect| match effect {
            Effect::Reply(Caller::Api(ticket), Ok(Answer::Sent { duplicate, .. })) => {
                Some((*ticket, *duplicate))
            }
            _ => None,
        };
        self.effects.iter().filter_map(answer).collect()
    }

    fn has(&mut self, vector: Vector, refuses: bool) {
        self.feed(Input::Frame(
            WEST,
            Frame::Have(Have { vector, complete: true, refuses, ..Have::default() }),
        ));
    }

    /// A peer sends a message.
    fn receive(&mut self, peer: NodeId, author: &mut Author) {
        let items = vec![author.message("cy", Kind::Private, "bo", self.now.millis(), "hi")];
        let log = Frame::Log { source: Source::Own, stream: 1, items, skipped: Vector::new() };
        self.feed(Input::Frame(peer, log));
    }

    /// A link comes up, and the peer reports what it has.
    fn link(&mut self, peer: NodeId, vector: Vector) {
        self.feed(Input::LinkUp(peer));
        self.feed(Input::Frame(peer, Frame::Have(Have { vector, complete: true, ..Have::default() })));
    }
}

fn user(id: &str) -> UserKey {
    UserKey::new("app", id).unwrap()
}

#[test]
fn a_repeated_message_waits_for_another_node_like_the_first_one() {
    let mut east = Node::new(true);
    east.feed(Input::LinkUp(WEST));
    east.has(Vector::new(), false);
    east.send(1, false);
    east.send(2, true);
    assert_eq!(east.answers(), []);
    let everything = east.store.state().unwrap().vector;
    east.has(everything, false);
    assert_eq!(east.answers(), [(1, false), (2, true)]);
}

#[test]
fn a_message_is_accepted_when_the_database_is_back_after_minutes() {
    let mut east = Node::new(false);
    east.feed(east.open(SessionId(1)));
    east.is_unavailable = true;
    let caller = Caller::Session(SessionId(1), 1);
    let send = Request::Send(east.message(Kind::Private));
    east.feed(Input::Request(caller, user("ann"), send));
    east.wait(300_000_000);
    east.is_unavailable = false;
    east.wait(1_000_000);
    let is_sent =
        |effect: &Effect| matches!(effect, Effect::Reply(of, Ok(Answer::Sent { .. })) if *of == caller);
    assert!(east.effects.iter().any(is_sent), "{:?}", east.effects);
}

#[test]
fn messages_do_not_overtake_one_that_is_refused() {
    let mut east = Node::new(false);
    east.feed(east.open(SessionId(1)));
    east.is_unavailable = true;
    for r in [1, 2] {
        let send = Request::Send(east.message(Kind::Private));
        east.feed(Input::Request(Caller::Session(SessionId(1), r), user("ann"), send));
    }
    // The database can be read again, but not written.
    east.is_unavailable = false;
    east.feed(Input::Stalled);
    east.now = east.now.plus(Duration::from_secs(1));
    let mut turn = Turn::new(east.now);
    east.replica.handle(&mut turn, Input::Tick);
    let read = |effect| if let Effect::Read(query) = effect { Some(east.read(query)) } else { None };
    let found = turn.effects.into_iter().find_map(read).expect("a read");
    let mut turn = Turn::new(east.now);
    east.replica.handle(&mut turn, found);
    let refused = |effect: &Effect| match effect {
        Effect::Reply(Caller::Session(_, r), Err(Refused::Busy(_))) => Some(*r),
        _ => None,
    };
    assert_eq!(turn.effects.iter().filter_map(refused).collect::<Vec<_>>(), [1, 2]);
}

#[test]
fn nobody_waits_for_a_node_whose_disk_is_full() {
    let mut east = Node::new(true);
    east.feed(Input::LinkUp(WEST));
    east.has(Vector::new(), true);
    east.send(1, false);
    assert_eq!(east.answers(), [(1, false)]);
}

#[test]
fn item_numbers_of_the_future_are_refused() {
    let mut east = Node::new(false);
    east.feed(Input::LinkUp(WEST));
    let mut vector = Vector::new();
    vector.add(ItemId { series: Series { node: NodeId(3), epoch: 1, facts: false }, number: u64::MAX >> 8 });
    east.has(vector, false);
    assert!(east.effects.iter().any(|effect| matches!(effect, Effect::Disconnect(WEST, _))));
    assert_eq!(east.replica.peers().map(|(_, have)| have.items().count()).sum::<usize>(), 0);
}

#[test]
fn users_of_a_dead_node_do_not_stay_online_because_a_third_node_was_late() {
    let (dead, mut east) = (NodeId(3), Node::new(false));
    east.feed(Input::LinkUp(WEST));
    east.feed(Input::LinkUp(dead));
    east.feed(Input::LinkDown(dead));
    east.wait(250_000);
    let online = vec![(UserId::of(&user("bo")), east.now)];
    let presence = Presence { node: dead, reset: true, online, offline: Vec::new(), rooms: Vec::new() };
    east.feed(Input::Frame(WEST, Frame::Presence(presence)));
    east.wait(60_000_000);
    let online =
        |node: &Node| node.replica.users_online().1.into_iter().map(|(_, users)| users).sum::<usize>();
    assert_eq!(online(&east), 1);
    east.feed(Input::Frame(WEST, Frame::PresenceLost(dead)));
    for _ in 0..30 {
        east.wait(250_000);
    }
    assert_eq!(online(&east), 0);
}

#[test]
fn a_banned_user_leaves_nothing_behind() {
    let mut east = Node::new(false);
    let until = Some(FactValue::Time(Timestamp::MAX));
    let ban = Request::Set { key: FactKey::Banned(user("ann")), value: until, replaces: Timestamp::ZERO };
    east.feed(Input::Request(Caller::Api(1), user("ann"), ban));
    for n in 1..10 {
        let session = SessionId(n);
        let watch = Request::Watch(vec![user("bo")]);
        east.feed_together(vec![
            east.open(session),
            Input::Request(Caller::Session(session, 1), user("ann"), watch),
        ]);
        assert!(matches!(east.effects.last(), Some(Effect::Kick(of, Kick::Banned(_))) if *of == session));
    }
    assert_eq!(east.replica.online.watched(), 0);
    assert_eq!(east.replica.users_online().0, 0);
    assert!(east.replica.sessions.all.is_empty() && east.replica.sessions.users.is_empty());
}

#[test]
fn blocks_of_a_user_do_not_apply_to_a_group_with_the_same_id() {
    let mut east = Node::new(false);
    let blocked = Request::Set {
        key: FactKey::Blocked(user("bo"), "ann".into()),
        value: Some(FactValue::Time(east.now)),
        replaces: Timestamp::ZERO,
    };
    let joined = Request::Member { kind: Kind::Group, group: "bo".into(), joined: true };
    east.feed(Input::Request(Caller::Api(1), user("bo"), blocked));
    east.feed(Input::Request(Caller::Api(2), user("ann"), joined));
    let session = SessionId(1);
    east.feed(east.open(session));
    let to_group = Outgoing { again: true, ..east.message(Kind::Group) };
    for (r, out) in [(1, to_group), (2, east.message(Kind::Private))] {
        east.feed(Input::Request(Caller::Session(session, r), user("ann"), Request::Send(out)));
    }
    let answers: Vec<_> = east.effects.iter().filter(|effect| matches!(effect, Effect::Reply(..))).collect();
    let [.., Effect::Reply(_, Ok(_)), Effect::Reply(_, Err(Refused::Blocked { .. }))] = answers[..] else {
        panic!("{answers:?}")
    };
}

#[test]
fn a_busy_node_does_not_make_the_data_of_another_one_look_unreplicated() {
    let (south, mut east) = (NodeId(3), Node::new(false));
    east.feed(Input::LinkUp(WEST));
    east.feed(Input::LinkUp(south));
    east.send(1, false);
    assert!(!east.replica.is_replicated(), "nobody has the message");
    let has = |east: &Node| {
        Frame::Have(Have { vector: east.store.state().unwrap().vector, complete: true, ..Have::default() })
    };
    let news = has(&east);
    for peer in [WEST, south] {
        east.feed(Input::Frame(peer, news.clone()));
    }
    assert!(east.replica.is_replicated());
    // A message of the third node, which the second one has not reported yet.
    east.receive(south, &mut Author::new(3));
    assert_eq!(east.store.state().unwrap().seq, 2);
    assert!(east.replica.is_replicated());
    // Now only this node and its author have it, and the author is gone.
    east.feed(Input::LinkDown(south));
    assert!(!east.replica.is_replicated());
}

#[test]
fn a_sender_waits_for_a_peer_unless_that_is_new_and_still_copying() {
    for (complete, has_written, waits) in [(false, false, false), (true, false, true), (false, true, true)] {
        let mut east = Node::new(true);
        east.feed(Input::LinkUp(WEST));
        if has_written {
            east.receive(WEST, &mut Author::new(2));
        }
        east.feed(Input::Frame(WEST, Frame::Have(Have { complete, ..Have::default() })));
        east.send(1, false);
        let is_answered = east.effects.iter().any(|effect| matches!(effect, Effect::Reply(_, Ok(_))));
        assert_eq!(is_answered, !waits, "complete: {complete}, has written: {has_written}");
    }
}

#[test]
fn a_sender_stops_waiting_for_a_peer_that_needs_long_to_catch_up() {
    let mut east = Node::new(true);
    east.write();
    let missed = east.vector();
    east.link(WEST, Vector::new());
    let send = |east: &mut Node, ticket| {
        east.effects.clear();
        east.wait(1_000);
        east.send(ticket, false);
    };

    send(&mut east, 2);
    east.wait(4_000_000);
    assert_eq!(east.answers(), []);
    east.wait(2_000_000);
    assert_eq!(east.answers(), [(2, false)]);

    // A ban still waits for the peer, up to its own timeout.
    let (key, value) = (FactKey::Banned(user("cy")), Some(FactValue::Time(Timestamp::MAX)));
    east.effects.clear();
    east.feed(Input::Request(
        Caller::Api(9),
        user("cy"),
        Request::Set { key, value, replaces: Timestamp::ZERO },
    ));
    assert!(!east.effects.iter().any(|effect| matches!(effect, Effect::Reply(..))));

    // Once the peer has what it has missed, it counts again.
    east.has(missed, false);
    send(&mut east, 3);
    east.wait(60_000_000);
    assert_eq!(east.answers(), []);
    east.has(east.vector(), false);
    assert_eq!(east.answers(), [(3, false)]);
}

#[test]
fn a_new_watcher_learns_that_a_user_has_reconnected() {
    let mut east = Node::new(false);
    let watch = |id, name| {
        let request = Request::Watch(vec![user("bo")]);
        Input::Request(Caller::Session(SessionId(id), 1), user(name), request)
    };
    for (id, name) in [(1, "bo"), (2, "ann"), (3, "cy")] {
        east.feed(east.open_for(name, SessionId(id)));
    }
    east.feed(watch(2, "ann"));
    east.feed(Input::Close(SessionId(1)));
    east.wait(100_000);
    // Watchers are not told about short interruptions, and neither is a new one.
    east.feed(watch(3, "cy"));
    assert!(matches!(
        east.effects.last(),
        Some(Effect::Reply(_, Ok(Answer::Online(users)))) if users.iter().any(|id| **id == *"bo")
    ));
}

#[test]
fn presence_is_forwarded_again_when_a_link_breaks_for_the_second_time() {
    let (south, mut east) = (NodeId(3), Node::new(false));
    east.feed(Input::LinkUp(WEST));
    east.feed(Input::LinkUp(south));
    let online = vec![(UserId::of(&user("bo")), east.now)];
    let presence = Presence { node: south, reset: true, online, offline: Vec::new(), rooms: Vec::new() };
    east.feed(Input::Frame(south, Frame::Presence(presence)));
    for round in 1..=2 {
        east.effects.clear();
        east.feed(Input::Frame(WEST, Frame::WantPresence(south)));
        let answers = |effect: &Effect| matches!(effect, Effect::Send(WEST, Frame::Presence(_)));
        assert!(east.effects.iter().any(answers), "round {round}");
        east.wait(1_000_000);
    }
}

#[test]
fn a_long_list_of_users_is_sent_in_parts_while_it_changes() {
    let mut east = Node::new(false);
    (1..=90).for_each(|n| east.feed(east.open_for(&format!("user-{n}"), SessionId(n))));
    east.feed(Input::LinkUp(WEST));
    for n in 1..=5 {
        east.feed(Input::Close(SessionId(n)));
        east.feed(east.open_for(&format!("late-{n}"), SessionId(90 + n)));
    }
    assert!(east.replica.has_more());
    while east.replica.has_more() {
        east.wait(1_000);
    }
    let mut west = Node::start(MemoryStore::new(Indexer::default()), Options::alone(WEST));
    west.feed(Input::LinkUp(NodeId(1)));
    for effect in east.effects {
        if let Effect::Send(_, frame @ Frame::Presence(_)) = effect {
            west.feed(Input::Frame(NodeId(1), frame));
        }
    }
    assert_eq!(west.replica.users_online().1, [(NodeId(1), 90)]);
}

#[test]
fn a_node_continues_its_epoch_once_all_nodes_have_reported() {
    let (south, mut east) = (NodeId(3), Node::restart(3));
    let disk = east.vector();
    east.link(WEST, disk.clone());
    assert!(!east.replica.is_ready(), "the third node may have more of its items");
    east.link(south, disk);
    assert!(east.replica.is_ready());
    assert_eq!(east.write().series.epoch, 1);
}

#[test]
fn a_node_begins_a_new_epoch_if_another_one_does_not_report() {
    let mut east = Node::restart(3);
    let started = east.now;
    east.link(WEST, east.vector());
    while !east.replica.is_ready() {
        east.wait(250_000);
    }
    assert!((3 * SECOND..4 * SECOND).contains(&east.now.since(started)));
    assert!(east.write().series.epoch > 1);
}

#[test]
fn a_node_waits_for_nodes_that_only_its_peers_know() {
    let (south, mut east) = (NodeId(3), Node::restart(2));
    let have = |vector| Have {
        vector,
        complete: true,
        refuses: false,
        nodes: vec![(NodeId(1), true), (south, true)],
        store: None,
    };
    east.feed(Input::LinkUp(WEST));
    east.feed(Input::Frame(WEST, Frame::Have(have(east.vector()))));
    assert!(!east.replica.is_ready(), "the third node has written nothing, but may have items of this one");
    east.link(south, east.vector());
    assert!(east.replica.is_ready());
    assert_eq!(east.write().series.epoch, 1);
}

#[test]
fn a_node_begins_a_new_epoch_if_its_disk_has_lost_items() {
    let mut east = Node::restart(2);
    let mut more = east.vector();
    more.add(ItemId { number: 2, ..Author::new(1).message("ann", Kind::Private, "bo", 1, "").id });
    // The peer has received the item, but not stored it yet.
    let disk = east.vector();
    east.feed(Input::LinkUp(WEST));
    let want = Frame::Want { source: Source::Own, stream: 1, vector: more, series: Vec::new() };
    east.feed(Input::Frame(WEST, want));
    east.has(disk, false);
    assert!(east.replica.is_ready());
    assert!(east.write().series.epoch > 1);
}

#[test]
fn a_node_begins_a_new_epoch_if_another_process_uses_its_name() {
    let mut east = Node::restart(2);
    east.link(WEST, east.vector());
    let own = east.write();
    let mut vector = east.vector();
    east.has(vector.clone(), false);
    assert_eq!(east.write().series, own.series);
    let epochs: Vec<u32> = (0..3)
        .map(|_| {
            let newest = vector.epochs(own.series.node).next_back().unwrap();
            vector.add(ItemId { series: Series { epoch: newest + 1, ..own.series }, number: own.number });
            east.has(vector.clone(), false);
            east.write().series.epoch
        })
        .collect();
    assert!(epochs[0] > own.series.epoch);
    assert_eq!(epochs[1..], [epochs[0]; 2], "a peer cannot make the vectors grow without limit");
}

#[test]
fn a_snapshot_whose_clock_was_set_back_uses_no_number_twice() {
    let mut east = Node::new(false);
    east.write();
    let snapshot = east.store.clone();
    east.wait(1_000_000);
    let lost = east.write();

    east.now = east.now.minus(Duration::from_secs(30));
    east.replica = Replica::new(Options::alone(NodeId(1)), &snapshot.state().unwrap(), east.now);
    east.store = snapshot;
    assert!(east.write() > lost);
}

/// A day before the nodes of these tests start, in seconds.
const YESTERDAY: u32 = 1_800_000_000 - 86_400;

/// A store with eight recent epochs of node 1, and a message of the last one that it lacks.
fn old_copy() -> (MemoryStore, Vector) {
    let (store, mut author) = (MemoryStore::new(Indexer::default()), Author::new(1).in_epoch(YESTERDAY + 1));
    let mut items = vec![author.message("ann", Kind::Private, "bo", 1_000, "hi")];
    for _ in 2..=8 {
        author.begin_epoch();
        items.push(author.message("ann", Kind::Private, "bo", 1_000, "hi"));
    }
    store.append(&Batch { items, complete: true, ..Batch::default() }).unwrap();
    let mut lost = Vector::new();
    lost.add(author.message("ann", Kind::Private, "bo", 2_000, "lost").id);
    (store, lost)
}

#[test]
fn a_node_that_has_given_up_its_store_does_not_serve_with_less() {
    for (required, is_ready) in [(Vector::new(), true), (old_copy().1, false)] {
        let options = Options { founders: Some(1), required, ..Options::alone(NodeId(1)) };
        let mut east = Node::start(MemoryStore::new(Indexer::default()), options);
        east.link(WEST, Vector::new());
        east.wait(4_000_000);
        assert_eq!(east.replica.is_ready(), is_ready);
    }
}

#[test]
fn a_node_that_has_skipped_lost_items_reports_it() {
    for is_lost in [false, true] {
        let (store, lost) = old_copy();
        let reported = if is_lost { lost } else { store.state().unwrap().vector };
        let mut east = Node::start(store, Options { founders: Some(1), ..Options::alone(NodeId(1)) });
        east.wait(4_000_000);
        east.write();
        east.link(WEST, reported);
        let is_report = |effect: &Effect| matches!(effect, Effect::Report(Problem::SkippedOwnItems));
        assert_eq!(east.effects.iter().any(is_report), is_lost);
        assert_eq!(east.replica.is_ready(), !is_lost);
    }
}

#[test]
fn a_node_with_many_epochs_begins_another_one_only_if_its_store_is_a_copy() {
    for (created, is_recorded, is_copy) in
        [(0, false, false), (8, false, false), (9, false, true), (0, true, true)]
    {
        let (store, lost) = old_copy();
        let options = Options {
            founders: Some(1),
            store_created: Timestamp(u64::from(YESTERDAY + created) * 1_000_000),
            written: if is_recorded { lost } else { store.state().unwrap().vector },
            ..Options::alone(NodeId(1))
        };
        let mut east = Node::start(store, options);
        east.wait(4_000_000);
        east.write();
        assert_eq!(east.vector().epochs(NodeId(1)).count(), 8 + usize::from(is_copy));
    }
}

#[test]
fn items_of_an_earlier_epoch_arrive_while_their_author_writes() {
    let (south, mut east, mut west) = (NodeId(3), Node::new(false), Author::new(2));
    // The author has lost this item, and only the third node has it.
    let lost = west.message("ann", Kind::Private, "bo", 1_000, "hi").id;
    let mut others = Vector::new();
    others.add(lost);
    east.link(WEST, Vector::new());
    east.link(south, others);
    west.begin_epoch();
    for _ in 0..20 {
        east.wait(250_000);
        east.receive(WEST, &mut west);
    }
    let requested = |effect: &Effect| match effect {
        Effect::Send(to, Frame::Want { source: Source::Others, series, .. }) => Some((*to, series.clone())),
        _ => None,
    };
    let requests: Vec<_> = east.effects.iter().filter_map(requested).collect();
    assert_eq!(requests, [(south, vec![lost.series])]);
}

#[test]
fn items_are_not_requested_elsewhere_while_their_author_is_behind_but_delivers() {
    let (south, mut east, mut west) = (NodeId(3), Node::new(false), Author::new(2));
    let mut ahead = Vector::new();
    ahead.add(ItemId { series: Series { node: WEST, epoch: 1, facts: false }, number: 1_000 });
    east.link(WEST, ahead.clone());
    east.link(south, ahead);
    let asks =
        |effect: &Effect| matches!(effect, Effect::Send(_, Frame::Want { source: Source::Others, .. }));
    for _ in 0..10 {
        east.wait(1_000_000);
        east.receive(WEST, &mut west);
    }
    assert!(!east.effects.iter().any(asks));
    (0..4).for_each(|_| east.wait(1_000_000));
    assert!(east.effects.iter().any(asks), "the stream has stalled");
}

#[test]
fn a_device_does_not_wait_for_items_that_are_lost() {
    let (mut east, mut west) = (Node::new(false), Author::new(2));
    let old = west.message("ann", Kind::Private, "bo", 1_000, "hi").id;
    east.feed(Input::LinkUp(WEST));
    let mut request = |west: &mut Author, id| {
        east.receive(WEST, west);
        let mut cursor = Vector::new();
        cursor.add(ItemId { number: 9, ..old });
        let Input::Open(open) = east.open(SessionId(id)) else { unreachable!() };
        east.feed(Input::Open(Open { cursor: Some(cursor), ..open }));
        let caller = Caller::Session(SessionId(id), 1);
        east.feed(Input::Request(caller, user("ann"), Request::Online(Vec::new())));
        east.effects.iter().any(|effect| matches!(effect, Effect::Reply(of, _) if *of == caller))
    };
    assert!(!request(&mut west, 1), "the item may still arrive");
    west.begin_epoch();
    assert!(request(&mut west, 2));
}

#[test]
fn an_unreadable_item_is_stored_but_has_no_effect() {
    let (mut east, mut west) = (Node::new(false), Author::new(2));
    east.feed(east.open_for("bo", SessionId(1)));
    east.link(WEST, Vector::new());
    let good = west.message("ann", Kind::Private, "bo", 1_000, "hi").id;
    for (i, damaged) in [vec![200], vec![], vec![0, 1, 2]].into_iter().enumerate() {
        let id = ItemId { number: good.number + 1 + i as u64, ..good };
        let bytes = postcard::to_vec(&id).unwrap();
        let item = Item::decode([bytes, damaged].concat().into()).unwrap();
        assert_eq!((item.id, &item.body), (id, &Body::Unreadable));
        let items = vec![item];
        let log = Frame::Log { source: Source::Own, stream: 1, items, skipped: Vector::new() };
        east.feed(Input::Frame(WEST, log));
        let reported =
            |effect: &Effect| matches!(effect, Effect::Report(Problem::Unreadable(of)) if *of == id);
        assert!(east.effects.iter().any(reported));
        assert!(east.vector().covers(id));
    }
    assert!(!east.effects.iter().any(|effect| matches!(effect, Effect::Entry(..) | Effect::Disconnect(..))));
}

#[test]
fn the_oldest_item_that_another_node_lacks_is_known() {
    let mut node = Node::new(false);
    node.feed(Input::LinkUp(WEST));
    let began = node.now;
    node.write();
    assert_eq!(node.replica.oldest_missing(), None, "west has not reported yet");
    node.wait(10_000_000);
    node.has(Vector::new(), false);
    let oldest = node.replica.oldest_missing().unwrap();
    assert!(oldest.since(began) < SECOND, "{oldest:?}");
    node.has(node.vector(), false);
    assert_eq!(node.replica.oldest_missing(), None);
}

#[test]
fn other_nodes_learn_that_a_disk_does_not_respond() {
    let mut node = Node::new(false);
    node.feed(Input::LinkUp(WEST));
    node.feed(Input::Stalled);
    node.effects.clear();
    node.wait(2_000_000);
    let refuses = |effect: &Effect| matches!(effect, Effect::Send(WEST, Frame::Have(have)) if have.refuses);
    assert!(node.effects.iter().any(refuses), "{:?}", node.effects);
}
