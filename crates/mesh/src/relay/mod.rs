//! Relayed links: other nodes carry the link of two nodes that cannot reach each other.
//!
//! ```text
//!   office a ════ direct link ════ hub ════ direct link ════ office b
//!            └──────────────── relayed link ────────────────┘
//! ```
//!
//! A relayed link is an ordinary QUIC connection on a virtual socket. It is authenticated and encrypted from
//! end to end. Its packets travel on one stream of each direct link, and each node forwards them like a
//! router. If a route changes, the link stays up.
//!
//! Routes come from *announcements*: each node tells its direct peers which nodes it reaches, and which
//! addresses it knows.
//!
//! Invariants: only direct links carry packets. A packet is dropped if it
//! has no route or its queue is full; QUIC sends it again.

mod frame;
mod routes;
mod socket;
pub(super) mod stream;

pub use frame::fuzz_relay;
pub(super) use socket::{address_of, node_at};

use super::{error::MeshError, link::Link, tls::Credentials, transport};
use crate::metrics::Metrics;
use bytes::Bytes;
use frame::{Announcement, Frame, MAX_ADDRESSES, Packet};
use hongyan_core::model::NodeId;
use parking_lot::{Mutex, RwLock};
use quinn::{Endpoint, TokioRuntime};
use routes::{MAX_HOPS, Neighbour, Routes};
use std::{collections::BTreeMap, sync::Arc};
use tokio::sync::{Notify, mpsc, watch};

/// Maximum number of packets that wait for a direct link, and for this node itself. With
/// [`frame::MAX_PACKET`], 8 MiB each.
const QUEUE: usize = 1_024;

/// Forwards packets, and keeps the routes.
pub(super) struct Router {
    me: NodeId,
    metrics: Arc<Metrics>,
    state: RwLock<State>,
    /// The packets for this node, with their senders. The virtual socket reads them.
    inbox: mpsc::Sender<(NodeId, Bytes)>,
    /// Notified when [`Self::update`] has work to do.
    pub(super) changed: Notify,
}

#[derive(Default)]
struct State {
    peers: BTreeMap<NodeId, Peer>,
    routes: Routes,
}

/// A peer whose link carries packets.
struct Peer {
    /// Identifies the link, so that the [`Carrier`] of a replaced link does not remove its successor.
    generation: u64,
    rtt_ms: u32,
    packets: mpsc::Sender<Bytes>,
    /// This node's latest announcement to the peer. Unlike packets, it is never dropped.
    announcement: watch::Sender<Bytes>,
    /// The peer's latest announcement to this node.
    heard: Announcement,
}

/// The frames to write on a direct link. The link carries packets until this is dropped.
pub(super) struct Carrier {
    router: Arc<Router>,
    node: NodeId,
    /// Distinguishes the link from earlier and later ones with that node.
    generation: u64,
    packets: mpsc::Receiver<Bytes>,
    announcement: watch::Receiver<Bytes>,
}

/// Creates the router of a node, and the endpoint of its relayed links.
pub(super) fn bind(
    me: NodeId,
    metrics: Arc<Metrics>,
    credentials: &Credentials,
    server: quinn::ServerConfig,
) -> Result<(Arc<Router>, Endpoint), MeshError> {
    let (inbox, packets) = mpsc::channel(QUEUE);
    let router = Arc::new(Router { me, metrics, state: RwLock::default(), inbox, changed: Notify::new() });
    let socket = Arc::new(socket::Socket { router: router.clone(), inbox: Mutex::new(packets) });
    let config = transport::endpoint_config(credentials)?;
    Ok((router, Endpoint::new_with_abstract_socket(config, Some(server), socket, Arc::new(TokioRuntime))?))
}

impl Router {
    /// Lets a direct link carry packets.
    pub(super) fn attach(self: &Arc<Self>, link: &Link) -> Carrier {
        let node = link.peer.member.node;
        let generation = link.generation();
        let (packets, queue) = mpsc::channel(QUEUE);
        let (announcement, latest) = watch::channel(Bytes::new());
        let rtt_ms = u32::try_from(link.connection.rtt().as_millis()).unwrap_or(u32::MAX);
        let peer = Peer { generation, rtt_ms, packets, announcement, heard: Announcement::default() };
        self.state.write().peers.insert(node, peer);
        self.changed.notify_one();
        Carrier { router: self.clone(), node, generation, packets: queue, announcement: latest }
    }

    /// The peer that gets the packets for `node`.
    pub(super) fn next_hop(&self, node: NodeId) -> Option<NodeId> {
        self.state.read().routes.next_hop(node)
    }

    /// The addresses that peers have announced.
    pub(super) fn addresses(&self) -> Vec<(String, NodeId)> {
        self.state.read().peers.values().flat_map(|peer| peer.heard.addresses.iter().cloned()).collect()
    }

    /// Selects the routes, and sends an announcement to each peer whose last one is outdated.
    ///
    /// * `addresses`: the addresses to announce to a peer, the most important ones first.
    pub(super) fn update(&self, addresses: impl Fn(NodeId) -> Vec<(String, NodeId)>) {
        let state = self.state.read();
        let neighbours = state.peers.iter().map(|(node, peer)| Neighbour {
            node: *node,
            rtt_ms: peer.rtt_ms,
            reaches: &peer.heard.routes,
        });
        let routes = Routes::select(self.me, neighbours);
        for (node, peer) in &state.peers {
            let mut addresses = addresses(*node);
            addresses.truncate(MAX_ADDRESSES);
            let new = Announcement { routes: routes.offered_to(*node), addresses }.encode();
            peer.announcement.send_if_modified(|last| std::mem::replace(last, new.clone()) != new);
        }
        drop(state);
        self.state.write().routes = routes;
    }

    /// Sends a packet of this node.
    fn send(&self, to: NodeId, content: &[u8]) {
        // `hops_left` does not count the link that the packet is about to cross.
        self.queue(Packet { from: self.me, to, hops_left: MAX_HOPS - 1, content });
    }

    /// Processes a frame of a peer's relay stream.
    fn receive(&self, peer: NodeId, frame: &[u8]) -> Result<(), &'static str> {
        match Frame::read(frame)? {
            Frame::Packet(packet) if packet.to == self.me => {
                if self.inbox.try_send((packet.from, Bytes::copy_from_slice(packet.content))).is_err() {
                    self.dropped("queue_full");
                }
            }
            Frame::Packet(Packet { hops_left: 0, .. }) => self.dropped("no_route"),
            Frame::Packet(packet) => {
                // Forwarding uses up one hop. A peer cannot grant more hops than `send` starts with.
                let hops_left = packet.hops_left.min(MAX_HOPS - 1) - 1;
                if self.queue(Packet { hops_left, ..packet }) {
                    self.metrics.mesh_relayed_bytes.inc_by(packet.content.len() as u64);
                }
            }
            Frame::Announcement(announcement) => {
                if let Some(peer) = self.state.write().peers.get_mut(&peer) {
                    peer.heard = announcement;
                }
                self.changed.notify_one();
            }
            Frame::Unknown => {}
        }
        Ok(())
    }

    /// Queues a packet for the next link of its route. Returns `false` if it is dropped.
    fn queue(&self, packet: Packet<'_>) -> bool {
        let state = self.state.read();
        let next = state.routes.next_hop(packet.to).and_then(|via| state.peers.get(&via));
        let Some(peer) = next else {
            self.dropped("no_route");
            return false;
        };

        let is_queued = peer.packets.try_send(packet.encode()).is_ok();
        if !is_queued {
            self.dropped("queue_full");
        }
        is_queued
    }

    fn dropped(&self, reason: &'static str) {
        self.metrics.mesh_relay_dropped.with_label_values(&[reason]).inc();
    }
}

impl Drop for Carrier {
    fn drop(&mut self) {
        let peers = &mut self.router.state.write().peers;
        if peers.get(&self.node).is_some_and(|peer| peer.generation == self.generation) {
            peers.remove(&self.node);
        }
        self.router.changed.notify_one();
    }
}
