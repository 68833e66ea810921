//! Tests of refused peers. They learn the reason, and other links are not affected.

use crate::{
    cluster::{Cluster, Node, exchange_frames},
    rogue,
};
use hongyan_core::model::NodeId;
use hongyan_mesh::{CloseReason, Event, Hello, MeshOptions, PeerState, WallClock};
use hongyan_test_support::wait::until;
use std::collections::HashMap;

/// Two linked nodes, and the certificates of others.
struct Pair {
    cluster: Cluster,
    a: Node,
    b: Node,
}

impl Pair {
    async fn new(names: &[&str]) -> Self {
        let cluster = Cluster::new(&[&["a", "b"], names].concat());
        let [a, b] = cluster.linked(["a", "b"], |_| {}).await;
        Self { cluster, a, b }
    }

    /// Checks that the link of the two nodes still works and has never ended.
    async fn assert_unaffected(&mut self) {
        exchange_frames(&mut self.a, &mut self.b).await;
        for node in [&self.a, &self.b] {
            let ended: Vec<_> = node
                .ended_links()
                .into_iter()
                .filter(|event| matches!(event, Event::LinkDown { peer, .. } if [self.a.id(), self.b.id()].contains(peer)))
                .collect();
            assert!(ended.is_empty(), "{ended:?}");
        }
    }

    /// Starts a node that `a` refuses. Checks the reason at both nodes.
    async fn refused(&mut self, options: MeshOptions, reason: &str, reason_there: &str) -> Node {
        let node = Node::start(options);
        self.a.wait_for_refusal(reason).await;
        node.wait_for_refusal(reason_there).await;
        assert!(node.handle.peers().iter().all(|peer| peer.state != PeerState::Up));
        self.assert_unaffected().await;
        node
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_certificate_of_another_authority_is_refused() {
    let mut pair = Pair::new(&[]).await;
    let other = Cluster::new(&["c"]);
    pair.refused(
        other.options("c", &[&pair.a]),
        "certificate verification failed",
        "certificate verification failed",
    )
    .await;
    assert!(pair.a.refusals("certificate") > 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_missing_certificate_is_refused() {
    let mut pair = Pair::new(&[]).await;
    let to = pair.a.handle.local_addr().unwrap();
    let (_endpoint, connection) = rogue::connect(to, pair.cluster.certs(), None).await;
    let reason = rogue::close_reason(&connection).await;
    assert!(reason.contains("certificate"), "{reason}");
    pair.a.wait_for_refusal("certificate verification failed").await;
    pair.assert_unaffected().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wrong_clock_is_refused() {
    let mut pair = Pair::new(&["c"]).await;
    let mut options = pair.cluster.options("c", &[&pair.a]);
    let clock = WallClock::default();
    options.clock = WallClock::new(move || clock.now() + 3_600_000_000);
    // Either side can notice it first.
    pair.refused(options, "3600 s", "3600 s").await;
    assert!(pair.a.refusals("clock") + pair.a.refusals("refused_by_peer") > 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_a_common_version_is_refused() {
    let mut pair = Pair::new(&["c"]).await;
    let mut options = pair.cluster.options("c", &[&pair.a]);
    options.protocol = 3..=4;
    pair.refused(options, "no common version", "no common version").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_below_the_previous_release_or_the_level_of_the_cluster_is_refused() {
    let too_old = "c is too old for this release: it supports feature level 5. Either upgrade node by node \
                   through release 0.6, or stop all nodes and upgrade them together";
    let outdated = "c supports feature level 6, but the cluster has level 7; upgrade c";
    for (cluster_level, peer_level, reason) in [(0, 5, too_old), (7, 6, outdated)] {
        let mut pair = Pair::new(&["c"]).await;
        pair.a.handle.require_level(cluster_level);
        let to = pair.a.handle.local_addr().unwrap();
        let (_endpoint, connection) = rogue::connect(to, pair.cluster.certs(), Some("c")).await;
        let hello = Hello { features: (1 << peer_level) - 1, ..rogue::hello("c") };
        let _control = rogue::send_hello(&connection, &hello).await;
        assert_eq!(rogue::close_reason(&connection).await, reason);
        pair.a.wait_for_refusal(reason).await;
        pair.assert_unaffected().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_process_with_the_same_name_is_refused() {
    let mut pair = Pair::new(&["d"]).await;
    let mut second = pair.cluster.options("b", &[&pair.a]);
    second.incarnation += 1;
    let second =
        pair.refused(second, "another process with the name b is linked", "uses the name of this node").await;
    assert!(second.handle.members().is_empty());
    // The first process refuses it as well.
    let mut third = pair.cluster.options("b", &[&pair.b]);
    third.incarnation += 2;
    let third = Node::start(third);
    pair.b.wait_for_refusal("another process uses the name b").await;
    third.wait_for_refusal("another process uses the name b").await;
    pair.assert_unaffected().await;
    assert_eq!(pair.a.handle.members()[0].incarnation, pair.b.options.incarnation);
    // So does a node that has no link with the first process.
    let mut d = pair.cluster.options("d", &[&pair.a]);
    d.seeds.push("127.0.0.1:9".into());
    let mut d = Node::start(d);
    d.wait_for_peers(&["a", "b"]).await;
    let mut fourth = pair.cluster.options("b", &[&d]);
    fourth.incarnation += 3;
    let fourth = Node::start(fourth);
    fourth.wait_for_refusal("uses the name of this node").await;
    pair.assert_unaffected().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_name_whose_node_id_is_in_use_is_refused() {
    // Ids have 32 bits, so some hundred thousand names contain a collision.
    let mut names: HashMap<NodeId, String> = HashMap::new();
    let (one, two) = (0..)
        .find_map(|i| {
            let name = format!("n-{i}");
            let other = names.insert(NodeId::of(&name), name.clone());
            other.map(|other| (other, name))
        })
        .unwrap();
    let mut pair = Pair::new(&[&one, &two]).await;
    let mut first = pair.cluster.start(&one, &[&pair.a]);
    first.wait_for_peers(&["a", "b"]).await;
    pair.a.wait_for_peers(&[&one]).await;
    pair.refused(pair.cluster.options(&two, &[&pair.a]), "have the same node id", "have the same node id")
        .await;
    exchange_frames(&mut pair.a, &mut first).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_unexpected_node_at_an_address_is_refused() {
    let mut pair = Pair::new(&["c"]).await;
    let mut options = pair.cluster.options("c", &[&pair.a]);
    // It advertises the address of b.
    options.advertise = Some(pair.b.handle.me().address.to_string());
    let mut c = Node::start(options);
    c.wait_for_peers(&["a", "b"]).await;
    pair.a.wait_for_peers(&["c"]).await;
    c.kill().await;
    pair.a.wait_for_refusal("expected c, but the certificate belongs to b").await;
    assert!(pair.a.refusals("wrong_name") > 0);
    pair.assert_unaffected().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_invalid_handshake_is_refused() {
    let mut pair = Pair::new(&["c"]).await;
    let to = pair.a.handle.local_addr().unwrap();
    for (bytes, text) in [
        (&b"GET / HTTP/1.1\r\n\r\n"[..], "unknown kind of stream"),
        (b"HYGN\x01 another lane", "the first stream is not the control lane"),
        (b"HYGN\x00\xff\xff", "too long"),
        (b"HYGN\x00\x00\x03\x02\x02\x40rest", "malformed hello"),
    ] {
        let (_endpoint, connection) = rogue::connect(to, pair.cluster.certs(), Some("c")).await;
        let mut stream = connection.open_uni().await.unwrap();
        stream.write_all(bytes).await.unwrap();
        let reason = rogue::close_reason(&connection).await;
        assert!(reason.contains(text), "{reason}");
        pair.a.wait_for_refusal(text).await;
    }
    let (_endpoint, connection) = rogue::connect(to, pair.cluster.certs(), Some("c")).await;
    let mut stream = connection.open_uni().await.unwrap();
    stream.write_all(b"HY").await.unwrap();
    stream.finish().unwrap();
    assert!(rogue::close_reason(&connection).await.contains("incomplete message"));
    pair.assert_unaffected().await;
    assert_eq!(pair.a.refusals("protocol"), 5);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_reason_of_a_peer_counts_if_its_stream_ends_first() {
    const REFUSED: u32 = 1;
    let pair = Pair::new(&["c"]).await;
    let to = pair.a.handle.local_addr().unwrap();
    let (_endpoint, connection) = rogue::connect(to, pair.cluster.certs(), Some("c")).await;

    let mut stream = rogue::send_hello(&connection, &rogue::hello("c")).await;
    stream.finish().unwrap();
    stream.stopped().await.unwrap();
    connection.close(REFUSED.into(), b"the true reason");

    pair.a.wait_for_refusal("the true reason").await;
    assert_eq!(pair.a.refusals("protocol"), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_invalid_frame_or_stream_ends_the_link() {
    let mut pair = Pair::new(&["c"]).await;
    let (to, node) = (pair.a.handle.local_addr().unwrap(), pair.a.id());
    let too_long = ((2_u32 << 20) + 1).to_be_bytes();
    let cases: [(u8, &[u8], &str); 7] = [
        (17, b"\0\0\0\x02\0a", "lane relay: malformed packet"),
        (17, &too_long, "lane relay: frame is 2097153 bytes, the limit is 65536"),
        (1, &too_long, "lane chat: frame is 2097153 bytes, the limit is 2097152"),
        (2, &[0xff; 4], "lane bulk: frame is 4294967295 bytes"),
        (9, b"", "unknown lane 9"),
        (0, b"", "lane control opened twice"),
        (1, b"\0\0\0\x05ab", "lane chat ended"),
    ];
    for (number, bytes, text) in cases {
        let (_endpoint, connection) = rogue::connect(to, pair.cluster.certs(), Some("c")).await;
        let _control = rogue::handshake(&connection, "c", node).await;
        let generation = pair.a.wait_for_link("c").await;
        let mut stream = rogue::open_lane(&connection, number).await;
        stream.write_all(bytes).await.unwrap();
        if text.ends_with("ended") {
            stream.finish().unwrap();
        }
        let reason = rogue::close_reason(&connection).await;
        assert!(reason.contains(text), "{reason}");
        let down = pair
            .a
            .wait_for("end of the link", |event| match event {
                Event::LinkDown { generation: ended, reason, .. } if *ended == generation => {
                    Some(reason.clone())
                }
                _ => None,
            })
            .await;
        assert!(matches!(&down, CloseReason::ProtocolError(reason) if reason.contains(text)), "{down:?}");
        pair.assert_unaffected().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_that_breaks_the_protocol_again_and_again_is_refused() {
    let mut pair = Pair::new(&["c"]).await;
    let (to, node) = (pair.a.handle.local_addr().unwrap(), pair.a.id());
    for _ in 0..10 {
        let (_endpoint, connection) = rogue::connect(to, pair.cluster.certs(), Some("c")).await;
        let _control = rogue::handshake(&connection, "c", node).await;
        pair.a.wait_for_link("c").await;
        let _lane = rogue::open_lane(&connection, 9).await;
        let reason = rogue::close_reason(&connection).await;
        assert!(reason.contains("unknown lane 9"), "{reason}");
        pair.a.wait_for("end", |event| matches!(event, Event::LinkDown { .. }).then_some(())).await;
    }
    let options = pair.cluster.options("c", &[&pair.a]);
    pair.refused(options, "c has broken the protocol again and again", "c has broken the protocol").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invalid_gossip_is_ignored() {
    let mut pair = Pair::new(&["c"]).await;
    let (to, node) = (pair.a.handle.local_addr().unwrap(), pair.a.id());
    let (_endpoint, connection) = rogue::connect(to, pair.cluster.certs(), Some("c")).await;
    let _control = rogue::handshake(&connection, "c", node).await;
    pair.a.wait_for_link("c").await;
    for len in 0..200_usize {
        connection.send_datagram(vec![len as u8; len].into()).unwrap();
    }
    let mut long = rogue::open_lane(&connection, 16).await;
    long.write_all(&[3; 1_500]).await.unwrap();
    let _ = long.finish();
    let malformed = || pair.a.options.metrics.mesh_gossip_errors.with_label_values(&["malformed"]).get();
    until("invalid messages are counted", async || malformed() > 100).await;
    assert!(pair.a.handle.is_linked(NodeId::of("c")), "the link stays");
    pair.assert_unaffected().await;
}
