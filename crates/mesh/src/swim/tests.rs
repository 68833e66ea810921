//! Tests with simulated clusters.

use super::*;
use crate::member::tests::identity;
use proptest::prelude::*;

/// Nodes whose messages are delivered immediately or lost.
struct TestCluster {
    now: Instant,
    nodes: BTreeMap<NodeId, Swim>,
    /// Number of lost messages per thousand.
    loss: u32,
    random: SmallRng,
}

impl TestCluster {
    fn new(names: &[&str]) -> Self {
        let now = Instant::now();
        let nodes = names.iter().enumerate().map(|(i, name)| {
            let member = identity(name, 1).member;
            (member.node, Swim::new(member, now, i as u64))
        });
        Self { now, nodes: nodes.collect(), loss: 0, random: SmallRng::seed_from_u64(7) }
    }

    fn link(&mut self, a: &str, b: &str) {
        for (from, to) in [(a, b), (b, a)] {
            let peer = self.nodes[&NodeId::of(to)].foca.identity().member.clone();
            self.nodes.get_mut(&NodeId::of(from)).unwrap().link_up(self.now, peer);
        }
        self.deliver();
    }

    fn unlink(&mut self, a: &str, b: &str, left: bool) {
        for (from, to) in [(a, b), (b, a)] {
            if let Some(node) = self.nodes.get_mut(&NodeId::of(from)) {
                node.link_down(self.now, NodeId::of(to), left && from == a);
            }
        }
    }

    /// Kills a node. Its links end, as after the idle timeout.
    fn kill(&mut self, name: &str) {
        self.nodes.remove(&NodeId::of(name));
        for node in self.nodes.values_mut() {
            node.link_down(self.now, NodeId::of(name), false);
        }
    }

    fn deliver(&mut self) {
        loop {
            let sent: Vec<_> = self
                .nodes
                .iter_mut()
                .flat_map(|(from, node)| node.take_messages().into_iter().map(|(to, m)| (*from, to, m)))
                .collect();
            if sent.is_empty() {
                return;
            }
            for (from, to, message) in sent {
                let lost = self.random.random_range(0..1_000) < self.loss;
                if !lost
                    && self.nodes[&from].linked.contains_key(&to)
                    && let Some(node) = self.nodes.get_mut(&to)
                {
                    let result = node.receive(self.now, from, &message);
                    assert!(matches!(result, Ok(()) | Err("no_link" | "unexpected")), "{result:?}");
                }
            }
        }
    }

    fn advance(&mut self, time: Duration) {
        let end = self.now + time;
        while self.now < end {
            self.now += Duration::from_millis(50);
            for node in self.nodes.values_mut() {
                node.tick(self.now);
            }
            self.deliver();
        }
    }

    fn events(&mut self, name: &str) -> Vec<Event> {
        let node = self.nodes.get_mut(&NodeId::of(name)).unwrap();
        std::iter::from_fn(|| node.next_event()).map(|(event, _)| event).collect()
    }

    fn members_up(&mut self, name: &str) -> Vec<(String, u64)> {
        let name_of = |event| match event {
            Event::MemberUp { member } => (member.name.to_string(), member.incarnation),
            other => panic!("{other:?}"),
        };
        let mut members: Vec<_> = self.events(name).into_iter().map(name_of).collect();
        members.sort();
        members
    }
}

fn first_start(name: &str) -> (String, u64) {
    (name.to_owned(), 1)
}

#[test]
fn all_nodes_learn_of_each_other_and_report_it_once() {
    let mut cluster = TestCluster::new(&["a", "b", "c"]);
    cluster.link("a", "b");
    cluster.link("b", "c");
    cluster.advance(Duration::from_secs(1));
    assert_eq!(cluster.members_up("a"), [first_start("b"), first_start("c")]);
    assert_eq!(cluster.members_up("b"), [first_start("a"), first_start("c")]);
    assert_eq!(cluster.members_up("c"), [first_start("a"), first_start("b")]);
    cluster.link("a", "c");
    cluster.advance(Duration::from_secs(20));
    for name in ["a", "b", "c"] {
        assert_eq!(cluster.events(name), []);
    }
}

#[test]
fn a_node_that_declares_this_one_dead_and_then_dies_is_reported() {
    let mut cluster = TestCluster::new(&["a", "b"]);
    cluster.link("a", "b");
    cluster.advance(Duration::from_secs(2));
    cluster.events("a");
    let [a, b] = ["a", "b"].map(|name| identity(name, 1));
    let header = Header { src: b.clone(), src_incarnation: 0, dst: a.clone(), message: Message::TurnUndead };
    let mut message = Vec::new();
    PostcardCodec.encode_header(&header, &mut message).unwrap();
    cluster.nodes.get_mut(&a.node()).unwrap().receive(cluster.now, b.node(), &message).unwrap();
    cluster.kill("b");
    cluster.advance(Duration::from_secs(5));
    assert_eq!(cluster.events("a"), [Event::MemberDown { node: b.node() }]);
}

#[test]
fn a_dead_node_is_reported_within_five_seconds_and_a_restarted_one_with_its_incarnation() {
    let mut cluster = TestCluster::new(&["a", "b", "c"]);
    for (a, b) in [("a", "b"), ("b", "c"), ("a", "c")] {
        cluster.link(a, b);
    }
    cluster.advance(Duration::from_secs(2));
    cluster.events("a");
    cluster.kill("b");
    cluster.advance(Duration::from_secs(5));
    assert_eq!(cluster.events("a"), [Event::MemberDown { node: NodeId::of("b") }]);
    let restarted = identity("b", 2).member;
    cluster.nodes.insert(restarted.node, Swim::new(restarted, cluster.now, 9));
    cluster.link("a", "b");
    cluster.advance(Duration::from_secs(1));
    assert_eq!(cluster.members_up("a"), [("b".into(), 2)]);
    // A restart that is faster than the failure detector.
    cluster.kill("b");
    let restarted = identity("b", 3).member;
    cluster.nodes.insert(restarted.node, Swim::new(restarted, cluster.now, 9));
    cluster.link("a", "b");
    cluster.advance(Duration::from_secs(8));
    assert_eq!(cluster.members_up("a"), [("b".into(), 3)]);
}

#[test]
fn a_node_that_was_isolated_rejoins_by_itself() {
    let mut cluster = TestCluster::new(&["a", "b"]);
    cluster.link("a", "b");
    cluster.advance(Duration::from_secs(2));
    cluster.events("a");
    cluster.unlink("a", "b", false);
    cluster.advance(Duration::from_secs(20));
    assert_eq!(cluster.events("a"), [Event::MemberDown { node: NodeId::of("b") }]);
    cluster.link("a", "b");
    cluster.advance(Duration::from_secs(12));
    assert_eq!(cluster.members_up("a"), [first_start("b")]);
    assert!(cluster.nodes.values().any(|node| node.foca.identity().renewals > 0));
    assert!(cluster.nodes.values().all(|node| node.up.len() == 1 && !node.is_defunct()));
}

#[test]
fn a_node_that_leaves_is_removed_immediately() {
    let mut cluster = TestCluster::new(&["a", "b", "c"]);
    for (a, b) in [("a", "b"), ("b", "c"), ("a", "c")] {
        cluster.link(a, b);
    }
    cluster.advance(Duration::from_secs(2));
    cluster.events("a");
    cluster.events("c");
    let now = cluster.now;
    cluster.nodes.get_mut(&NodeId::of("b")).unwrap().leave(now);
    cluster.unlink("a", "b", true);
    cluster.deliver();
    assert_eq!(cluster.events("a"), [Event::MemberLeft { node: NodeId::of("b") }]);
    // Gossip can arrive before the close frame.
    cluster.advance(Duration::from_millis(250));
    assert_eq!(cluster.nodes[&NodeId::of("c")].foca.num_members(), 1);
    assert_eq!(cluster.events("c"), []);
    cluster.nodes.get_mut(&NodeId::of("c")).unwrap().link_down(now, NodeId::of("b"), true);
    assert_eq!(cluster.events("c"), [Event::MemberLeft { node: NodeId::of("b") }]);
    assert_eq!(cluster.nodes[&NodeId::of("b")].timers.len(), 0);
}

#[test]
fn a_member_whose_link_loses_all_gossip_is_dead_only_when_the_link_ends() {
    let mut cluster = TestCluster::new(&["a", "b"]);
    cluster.link("a", "b");
    cluster.advance(Duration::from_secs(2));
    cluster.events("a");
    let members = |cluster: &TestCluster| cluster.nodes[&NodeId::of("a")].foca.num_members();
    for (loss, expected) in [(1_000, 0), (0, 1), (1_000, 0)] {
        cluster.loss = loss;
        cluster.advance(Duration::from_secs(20));
        assert_eq!((members(&cluster), cluster.events("a")), (expected, vec![]));
    }
    cluster.unlink("a", "b", false);
    assert_eq!(cluster.events("a"), [Event::MemberDown { node: NodeId::of("b") }]);
}

#[test]
fn a_broken_link_does_not_make_a_reachable_node_dead() {
    let mut cluster = TestCluster::new(&["a", "b", "c"]);
    for (a, b) in [("a", "b"), ("b", "c"), ("a", "c")] {
        cluster.link(a, b);
    }
    cluster.advance(Duration::from_secs(2));
    for name in ["a", "b", "c"] {
        cluster.events(name);
    }
    cluster.unlink("a", "b", false);
    cluster.advance(Duration::from_secs(30));
    for name in ["a", "b", "c"] {
        assert_eq!(cluster.events(name), [], "{name}");
    }
}

#[test]
fn twenty_nodes_with_packet_loss_report_only_the_dead_node() {
    let names: Vec<_> = (0..20).map(|i| format!("n-{i}")).collect();
    let mut cluster = TestCluster::new(&names.iter().map(String::as_str).collect::<Vec<_>>());
    cluster.loss = 30;
    for (i, a) in names.iter().enumerate() {
        for b in &names[..i] {
            cluster.link(a, b);
        }
    }
    cluster.advance(Duration::from_secs(60));
    for name in &names {
        assert_eq!(cluster.members_up(name).len(), 19, "{name}");
    }
    cluster.kill("n-7");
    cluster.advance(Duration::from_secs(6));
    for name in names.iter().filter(|name| *name != "n-7") {
        assert_eq!(cluster.events(name), [Event::MemberDown { node: NodeId::of("n-7") }], "{name}");
    }
}

#[test]
fn messages_with_a_wrong_sender_are_rejected() {
    let mut cluster = TestCluster::new(&["a", "b", "c"]);
    cluster.link("a", "b");
    cluster.link("b", "c");
    let (a, b, c) = (NodeId::of("a"), NodeId::of("b"), NodeId::of("c"));
    let target = cluster.nodes[&b].foca.identity().clone();
    let node = cluster.nodes.get_mut(&a).unwrap();
    node.foca.announce(target, &mut node.runtime).unwrap();
    node.process_output(cluster.now);
    let (_, message) = node.take_messages().pop().unwrap();
    let now = cluster.now;
    let receiver = cluster.nodes.get_mut(&b).unwrap();
    assert_eq!(receiver.receive(now, c, &message), Err("wrong_sender"));
    assert_eq!(receiver.receive(now, NodeId(99), &message), Err("no_link"));
    assert_eq!(receiver.receive(now, a, &message), Ok(()));
    assert_eq!(receiver.receive(now, a, b"nonsense"), Err("malformed"));
}

#[test]
fn gossip_of_link_protocol_2_is_understood() {
    let member = |name: &str| {
        let (region, address, url) = ("".into(), "127.0.0.1:1".into(), "".into());
        Arc::new(Member { node: NodeId::of(name), name: name.into(), region, address, url, incarnation: 1 })
    };
    // From b to a.
    let header = "0162000b3132372e302e302e313a31000100000161000b3132372e302e302e313a31000100";
    let bytes = |text: String| hex::decode(text).unwrap();
    let now = Instant::now();
    let mut swim = Swim::new(member("a"), now, 1);
    swim.link_up(now, member("b"));
    // Announce, ping, and gossip that c is alive.
    for message in ["06", "0001", "0800010163000b3132372e302e302e313a310001000000"] {
        assert_eq!(
            swim.receive(now, NodeId::of("b"), &bytes(format!("{header}{message}"))),
            Ok(()),
            "{message}"
        );
    }
    assert!(swim.foca.iter_members().any(|known| known.id().node() == NodeId::of("c")));
}

/// A valid gossip message of `a` to `b`.
fn gossip() -> Vec<u8> {
    let mut cluster = TestCluster::new(&["a", "b", "c"]);
    cluster.link("b", "c");
    let (b, now) = (NodeId::of("b"), cluster.now);
    let a = identity("a", 1).member;
    let mut swim = Swim::new(cluster.nodes[&b].foca.identity().member.clone(), now, 1);
    swim.link_up(now, a.clone());
    swim.foca
        .apply_many(
            [identity("c", 5), identity("a", 1)].map(foca::Member::alive).into_iter(),
            true,
            &mut swim.runtime,
        )
        .unwrap();
    swim.foca.gossip(&mut swim.runtime).unwrap();
    swim.process_output(now);
    swim.take_messages().into_iter().rfind(|(to, _)| *to == a.node).unwrap().1.to_vec()
}

proptest! {
    #[test]
    fn arbitrary_and_corrupted_messages_do_not_panic(
        bytes in proptest::collection::vec(any::<u8>(), 0..200),
        at in any::<prop::sample::Index>(), to in any::<u8>(), cut in any::<prop::sample::Index>(),
    ) {
        fuzz_swim(&bytes);
        let mut message = gossip();
        let place = at.index(message.len());
        message[place] = to;
        fuzz_swim(&message);
        message.truncate(cut.index(message.len()));
        fuzz_swim(&message);
    }
}
