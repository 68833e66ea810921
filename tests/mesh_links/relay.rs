//! Tests of relayed links.

use crate::{
    cluster::{Cluster, Node, exchange_frames, start_proxy, wait_until_linked},
    rogue,
};
use bytes::Bytes;
use futures_util::FutureExt as _;
use hongyan_bench::network::Proxy;
use hongyan_core::model::NodeId;
use hongyan_mesh::{Event, Lane, MeshOptions, PeerState};
use hongyan_test_support::wait::{in_time, until};
use parking_lot::Mutex;
use std::{
    collections::{BTreeMap, HashMap, HashSet},
    net::SocketAddr,
    sync::Arc,
};

/// Starts a node that only dials out: it advertises the address of a proxy.
fn office(cluster: &Cluster, name: &str, seeds: &[&Node], address: &Proxy) -> Node {
    Node::start(MeshOptions {
        advertise: Some(address.address().to_string()),
        ..cluster.options(name, seeds)
    })
}

/// The first node that carries the link with `peer`.
fn via(node: &Node, peer: &Node) -> Option<String> {
    let status = node.handle.peers().into_iter().find(|status| status.node == peer.id()).unwrap();
    assert_eq!(status.state, PeerState::Up);
    status.via.map(|via| via.to_string())
}

/// The source connection id, if this is an Initial packet (RFC 9000, section 17.2.2).
fn new_connection(packet: &[u8]) -> Option<&[u8]> {
    let ([kind, _, _, _, _, length], rest) = packet.split_first_chunk()?;
    if kind & 0b1011_0000 != 0b1000_0000 {
        return None;
    }
    let (length, rest) = rest.get(usize::from(*length)..)?.split_first()?;
    rest.get(..usize::from(*length))
}

/// Returns a function that counts the QUIC connections which a client has begun with the target of `proxy`.
fn count_connections(proxy: &Proxy) -> impl Fn(SocketAddr) -> usize {
    let ids = Arc::new(Mutex::new(HashMap::<SocketAddr, HashSet<Vec<u8>>>::new()));
    let observed = ids.clone();
    proxy.observe(move |client, packet| {
        if let Some(id) = new_connection(packet) {
            observed.lock().entry(client).or_default().insert(id.to_vec());
        }
    });
    move |client| ids.lock().get(&client).map_or(0, HashSet::len)
}

fn assert_nobody_was_dead(node: &Node) {
    let is_down = |event: &&Event| matches!(event, Event::MemberDown { .. });
    assert_eq!(node.seen.iter().find(is_down), None, "{}", node.name());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_third_node_carries_a_link_until_a_direct_one_is_possible() {
    let cluster = Cluster::new(&["hub", "a", "b"]);
    let (to_a, to_b) = (start_proxy(), start_proxy());
    let mut hub = cluster.start("hub", &[]);
    let (mut a, mut b) = (office(&cluster, "a", &[&hub], &to_a), office(&cluster, "b", &[&hub], &to_b));
    wait_until_linked([&mut hub, &mut a, &mut b]).await;
    exchange_frames(&mut a, &mut b).await;
    assert_eq!([via(&a, &b), via(&b, &a), via(&a, &hub)], [Some("hub".into()), Some("hub".into()), None]);

    // More than the queues and windows of the hub hold.
    let frames: Vec<_> = (0..24).map(|number| Bytes::from(vec![number; 1 << 20])).collect();
    frames.iter().for_each(|frame| a.handle.send(b.id(), Lane::Bulk, frame.clone()).unwrap());
    let mut received = Vec::new();
    while received.len() < frames.len() {
        let bulk = |event: &Event| match event {
            Event::Frames { lane: Lane::Bulk, frames, .. } => Some(frames.clone()),
            _ => None,
        };
        received.extend(b.wait_for("frames", bulk).await);
    }
    b.seen.retain(|event| !matches!(event, Event::Frames { .. }));
    assert!(received == frames, "frames are changed or out of order");
    assert!(hub.options.metrics.mesh_relayed_bytes.get() > 24 << 20);

    to_b.set_target(b.handle.local_addr().unwrap());
    tokio::join!(a.wait_for_link("b"), b.wait_for_link("a"));
    exchange_frames(&mut a, &mut b).await;
    assert_eq!([via(&a, &b), via(&b, &a)], [None, None]);
    assert_eq!((a.links_with(b.id()), b.links_with(a.id())), (1, 1));
    [&a, &b].into_iter().for_each(assert_nobody_was_dead);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_relayed_link_outlasts_its_carrier_and_ends_when_the_peer_leaves() {
    let cluster = Cluster::new(&["x", "y", "a", "b"]);
    let nowhere = start_proxy();
    let [mut x, mut y] = cluster.linked(["x", "y"], |_| {}).await;
    let [mut a, mut b] = ["a", "b"].map(|name| office(&cluster, name, &[&x, &y], &nowhere));
    wait_until_linked([&mut x, &mut y, &mut a, &mut b]).await;
    let (carrier, other) = if via(&a, &b).as_deref() == Some("x") { (x, "y") } else { (y, "x") };
    carrier.handle.leave().await;
    exchange_frames(&mut a, &mut b).await;
    assert_eq!(via(&a, &b).as_deref(), Some(other));
    let ended = |event: &&Event| matches!(event, Event::LinkDown { peer, .. } if *peer == b.id());
    assert_eq!(a.seen.iter().find(ended), None);

    b.handle.leave().await;
    assert!(a.wait_for_member_end(b.id()).await, "b has left, and is not lost");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_can_cross_two_other_nodes() {
    let cluster = Cluster::new(&["x", "y", "a", "b"]);
    let (nowhere, to_x, to_y) = (start_proxy(), start_proxy(), start_proxy());
    // Nobody reaches an advertised address, so each node has direct links only with its seeds.
    let start = |name, seed: Option<&Proxy>| {
        let seeds = seed.iter().map(|seed| seed.address().to_string()).collect();
        Node::start(MeshOptions {
            seeds,
            advertise: Some(nowhere.address().to_string()),
            ..cluster.options(name, &[])
        })
    };
    let (mut x, mut y) = (start("x", None), start("y", Some(&to_x)));
    to_x.set_target(x.handle.local_addr().unwrap());
    to_y.set_target(y.handle.local_addr().unwrap());
    let (mut a, mut b) = (start("a", Some(&to_x)), start("b", Some(&to_y)));
    wait_until_linked([&mut x, &mut y, &mut a, &mut b]).await;
    exchange_frames(&mut a, &mut b).await;
    assert_eq!([via(&a, &b), via(&b, &a)], [Some("x".into()), Some("y".into())]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn offices_can_use_the_same_private_address() {
    let cluster = Cluster::new(&["hub", "a", "b"]);
    let mut hub = cluster.start("hub", &[]);
    let private = start_proxy();
    let mut a = office(&cluster, "a", &[&hub], &private);
    wait_until_linked([&mut hub, &mut a]).await;
    let mut b = office(&cluster, "b", &[&hub], &private);
    wait_until_linked([&mut hub, &mut a, &mut b]).await;
    let connections_of = count_connections(&private);
    // For both offices, the address leads to another machine than the one that they dial.
    private.set_target(hub.handle.local_addr().unwrap());
    for node in [&a, &b] {
        // A node dials again only after it has judged the previous attempt.
        let address = node.handle.local_addr().unwrap();
        until("the node has dialed twice", async || connections_of(address) >= 2).await;
    }
    exchange_frames(&mut a, &mut b).await;
    for node in [&hub, &a, &b] {
        assert!(
            node.handle.peers().iter().all(|peer| peer.state == PeerState::Up),
            "{:#?}",
            node.handle.peers()
        );
        assert_eq!(node.refusals("wrong_name") + node.refusals("refused_by_peer"), 0, "{}", node.name());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_direct_link_has_a_stream_for_relayed_links() {
    let cluster = Cluster::new(&["a", "b"]);
    let mut a = cluster.start("a", &[]);
    let to = a.handle.local_addr().unwrap();
    let (_endpoint, connection) = rogue::connect(to, cluster.certs(), Some("b")).await;
    let _control = rogue::handshake(&connection, "b", a.id()).await;
    a.wait_for_link("b").await;

    let mut lanes = BTreeMap::new();
    while lanes.len() < 5 {
        let mut stream = in_time("a lane", connection.accept_uni()).await.unwrap();
        let mut preamble = [0; 5];
        stream.read_exact(&mut preamble).await.unwrap();
        lanes.insert(preamble[4], stream);
    }
    assert_eq!(lanes.keys().copied().collect::<Vec<_>>(), [1, 2, 3, 4, 17]);

    // A link opens all its streams when it begins, so another one would arrive before this frame.
    a.handle.send(NodeId::of("b"), Lane::Chat, Bytes::from_static(b"marker")).unwrap();
    in_time("the marker", lanes.get_mut(&1).unwrap().read_exact(&mut [0])).await.unwrap();
    assert!(connection.accept_uni().now_or_never().is_none());
}
