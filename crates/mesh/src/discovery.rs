//! Exchanges routes and addresses with the peers, and passes them on to the dialer.
//!
//! A *route* leads to a node through other nodes. Each node sends its direct peers an *announcement*: the
//! nodes that it reaches, and the addresses that it knows.

use super::{connect::lookup, shared::Shared};
use hongyan_core::model::NodeId;
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

/// Shortest time between two updates. It limits the work that announcements of peers can cause.
const MIN_INTERVAL: Duration = Duration::from_millis(50);
/// Longest time between two updates.
const MAX_INTERVAL: Duration = Duration::from_secs(1);
/// Time between two DNS lookups of this node's own address.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(60);

/// Updates routes and addresses after each change, until `stop`.
pub(super) async fn exchange(shared: Arc<Shared>, stop: CancellationToken) {
    let updates = async {
        loop {
            update(&shared);
            sleep(MIN_INTERVAL).await;
            let _ = tokio::time::timeout(MAX_INTERVAL, shared.router.changed.notified()).await;
        }
    };
    stop.run_until_cancelled(updates).await;
}

/// Announces routes and addresses to the peers, and tells the dialer what they have announced.
fn update(shared: &Shared) {
    let links = shared.links.all();
    let direct = links.iter().filter(|link| !link.is_relayed);
    let seen_at: BTreeMap<NodeId, SocketAddr> =
        direct.map(|link| (link.peer.member.node, link.connection.remote_address())).collect();

    let known = shared.dialer.lock().addresses();
    shared.router.update(|peer| addresses_for(peer, seen_at.get(&peer), &known));

    // In ascending order of reliability, because the last entry for an address counts.
    let advertised = links.iter().map(|link| (link.peer.member.address.to_string(), link.peer.member.node));
    let seen = seen_at.iter().map(|(node, address)| (address.to_string(), *node));
    let told = shared.router.addresses().into_iter().chain(advertised).chain(seen);

    let mut dialer = shared.dialer.lock();
    dialer.set_told(told);
    dialer.set_routes(Instant::now(), |node| shared.router.next_hop(node).is_some());
    drop(dialer);
    shared.wake.notify_one();
}

/// The addresses to announce to a peer: the one at which this node sees it, and those that this node knows.
fn addresses_for(
    peer: NodeId,
    seen_at: Option<&SocketAddr>,
    known: &[(String, NodeId)],
) -> Vec<(String, NodeId)> {
    let mut addresses = Vec::new();
    if let Some(address) = seen_at {
        addresses.push((address.to_string(), peer));
    }

    // Many machines resolve their own name to a loopback address, which would lead the peer to its own
    // machine. Only a peer on this machine gets such addresses.
    let is_local = seen_at.is_some_and(|address| address.ip().to_canonical().is_loopback());
    addresses.extend(known.iter().filter(|(address, _)| is_local || !is_loopback(address)).cloned());
    addresses
}

fn is_loopback(address: &str) -> bool {
    address.parse::<SocketAddr>().is_ok_and(|address| address.ip().is_loopback())
}

/// Tells the dialer the addresses of this node, until `stop`.
pub(super) async fn resolve_own_address(shared: Arc<Shared>, stop: CancellationToken) {
    let lookups = async {
        loop {
            let resolved = lookup(&shared.me.address).await.unwrap_or_default();
            let bound = shared.endpoint.local_addr().ok();
            for address in resolved.iter().chain(&bound) {
                shared.dialer.lock().add_own(&address.to_string());
            }
            shared.dialer.lock().add_own(&shared.me.address);
            sleep(LOOKUP_INTERVAL).await;
        }
    };
    stop.run_until_cancelled(lookups).await;
}
