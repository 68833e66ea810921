//! The tasks of a mesh. They accept and open connections, run the failure detector and reload certificates.

use super::{
    admission::{HandshakeLimiter, HandshakePermit},
    dialer::{Attempt, Target},
    error::ConnectError,
    event::{Event, EventSender},
    handshake::{Established, certified_name, establish},
    member::Member,
    shared::Shared,
    swim::{Swim, SwimInput},
    transport,
};
use crate::model::NodeId;
use quinn::Incoming;
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{Arc, atomic::Ordering},
    time::{Duration, Instant},
};
use tokio::{
    sync::mpsc,
    task::{JoinError, JoinSet},
};
use tokio_util::sync::CancellationToken;
use tracing::{debug, error, info, warn};

/// Maximum time of a TLS handshake, and of a DNS lookup.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum number of addresses to try for a host name.
const MAX_ADDRESSES: usize = 4;
/// Server name in the TLS handshake. Nodes ignore it.
const SERVER_NAME: &str = "node.hongyan";

fn log_panic(ended: Result<(), JoinError>) {
    if let Err(error) = ended
        && error.is_panic()
    {
        error!(%error, "a task of a link panicked");
    }
}

/// Waits until all links have ended.
async fn join_all(mut tasks: JoinSet<()>) {
    while let Some(ended) = tasks.join_next().await {
        log_panic(ended);
    }
}

/// Accepts connections of other nodes.
pub(super) async fn accept(shared: Arc<Shared>, stop: CancellationToken) {
    let mut connections = JoinSet::new();
    let limiter = Arc::new(HandshakeLimiter::default());
    loop {
        let incoming = tokio::select! {
            () = stop.cancelled() => break,
            incoming = shared.endpoint.accept() => incoming,
            Some(ended) = connections.join_next() => {
                log_panic(ended);
                continue;
            }
        };
        let Some(incoming) = incoming else { break };
        if shared.is_leaving() {
            incoming.refuse();
            continue;
        }
        // Many packets at once can have forged source addresses. A retry packet makes the client prove its address.
        if limiter.is_half_full() && incoming.may_retry() {
            let _ = incoming.retry();
            continue;
        }
        let Some(permit) = limiter.acquire(incoming.remote_address().ip()) else {
            debug!(address = %incoming.remote_address(), "too many handshakes");
            incoming.refuse();
            continue;
        };
        connections.spawn(accept_one(shared.clone(), incoming, permit));
    }
    join_all(connections).await;
}

async fn accept_one(shared: Arc<Shared>, incoming: Incoming, permit: HandshakePermit) {
    let address = incoming.remote_address();
    let connection = match incoming.accept() {
        Ok(connecting) => tokio::time::timeout(HANDSHAKE_TIMEOUT, connecting).await,
        Err(error) => Ok(Err(error)),
    };
    let result = match connection {
        Ok(Ok(connection)) => {
            let result = establish(&shared, &connection, None).await;
            result.map_err(|error| (certified_name(&connection), error))
        }
        Ok(Err(error)) => Err((None, error.into())),
        Err(_) => Err((None, ConnectError::Timeout)),
    };
    drop(permit);
    match result {
        Ok(established) => {
            let (peer, start) = (established.peer(), Instant::now());
            established.run(shared.clone()).await;
            link_ended(&shared, peer, None, start);
        }
        Err((name, error)) => {
            // The port is omitted because it changes with every connection. Otherwise, each failure would be logged.
            let peer = name.unwrap_or_else(|| format!("at {}", address.ip()));
            shared.connect_failed(&peer, &address.to_string(), &error);
        }
    }
}

fn link_ended(shared: &Shared, peer: NodeId, target: Option<Target>, start: Instant) {
    let now = Instant::now();
    shared.dialer.lock().link_ended(now, peer, target, now.duration_since(start));
    shared.wake.notify_one();
}

/// Connects to the targets that the dialer selects.
pub(super) async fn dial(shared: Arc<Shared>, stop: CancellationToken) {
    let mut attempts = JoinSet::new();
    loop {
        let now = Instant::now();
        let linked = |node| shared.links.get(node).is_some();
        let (due, deadline) = if shared.is_leaving() {
            (Vec::new(), None)
        } else {
            let mut dialer = shared.dialer.lock();
            (dialer.due(now, linked), dialer.deadline(linked))
        };
        for attempt in due {
            attempts.spawn(run_attempt(shared.clone(), attempt));
        }
        let next = deadline.unwrap_or_else(|| now + Duration::from_secs(60));
        tokio::select! {
            () = stop.cancelled() => break,
            () = shared.wake.notified() => {}
            () = tokio::time::sleep_until(next.into()) => {}
            Some(ended) = attempts.join_next() => log_panic(ended),
        }
    }
    join_all(attempts).await;
}

/// Tells the dialer when an attempt has ended, even if its task is cancelled.
struct AttemptGuard<'a>(&'a Shared, Target);

impl Drop for AttemptGuard<'_> {
    fn drop(&mut self) {
        self.0.dialer.lock().finished(self.1);
        self.0.wake.notify_one();
    }
}

/// Connects to a target, and runs the link until it ends.
///
/// A host name can have the addresses of several nodes, even of this one. They are tried until one yields a link.
async fn run_attempt(shared: Arc<Shared>, attempt: Attempt) {
    let Attempt { target, address, expected } = attempt;
    let _guard = AttemptGuard(&shared, target);
    let mut last = ConnectError::Unreachable(format!(
        "{address} has no IPv4 address, but mesh.listen is an IPv4 address"
    ));
    let addresses = match resolve(&shared, &address).await {
        Ok(addresses) => addresses,
        Err(error) => {
            last = error;
            Vec::new()
        }
    };
    let mut name = None;
    for address in addresses {
        match connect(&shared, address, expected.as_deref()).await {
            Ok(established) => {
                let (peer, start) = (established.peer(), Instant::now());
                shared.dialer.lock().linked(target, peer);
                established.run(shared.clone()).await;
                link_ended(&shared, peer, Some(target), start);
                return;
            }
            Err((actual, error)) => (name, last) = (actual, error),
        }
        if last == ConnectError::Duplicate {
            break;
        }
    }
    let peer = expected.as_deref().or(name.as_deref()).unwrap_or(&address);
    shared.connect_failed(peer, &address, &last);
    let mut dialer = shared.dialer.lock();
    if let Some(name) = name.filter(|_| last == ConnectError::Duplicate) {
        dialer.identified(target, NodeId::of(&name));
    }
    dialer.failed(Instant::now(), target, last);
}

/// Resolves a host name. Omits IPv6 addresses if this node only has an IPv4 socket.
async fn resolve(shared: &Shared, address: &str) -> Result<Vec<SocketAddr>, ConnectError> {
    let found = tokio::time::timeout(HANDSHAKE_TIMEOUT, tokio::net::lookup_host(address)).await;
    let found =
        found.map_err(|_| ConnectError::Unreachable(format!("the DNS lookup of {address} timed out")))?;
    let found =
        found.map_err(|error| ConnectError::Unreachable(format!("{address} cannot be resolved: {error}")))?;
    let v4_only = shared.endpoint.local_addr().is_ok_and(|local| local.is_ipv4());
    Ok(found.filter(|found| !v4_only || found.is_ipv4()).take(MAX_ADDRESSES).collect())
}

/// Connects to an address. An error includes the name in the peer's certificate, if it is known.
async fn connect(
    shared: &Arc<Shared>,
    to: SocketAddr,
    expected: Option<&str>,
) -> Result<Established, (Option<String>, ConnectError)> {
    let client = shared.client.read().clone();
    let connecting = shared.endpoint.connect_with(client, to, SERVER_NAME);
    let connecting = connecting.map_err(|error| (None, ConnectError::Unreachable(error.to_string())))?;
    let connection = match tokio::time::timeout(HANDSHAKE_TIMEOUT, connecting).await {
        Ok(connection) => connection.map_err(|error| (None, error.into()))?,
        Err(_) => return Err((None, ConnectError::Timeout)),
    };
    establish(shared, &connection, expected).await.map_err(|error| (certified_name(&connection), error))
}

/// Runs the failure detector.
pub(super) async fn membership(
    shared: Arc<Shared>,
    mut swim: Swim,
    mut inputs: mpsc::Receiver<SwimInput>,
    stop: CancellationToken,
) {
    let mut waiting = Vec::new();
    let mut sends = JoinSet::new();
    let events: EventSender = shared.events.clone();
    let mut has_receiver = true;
    let mut members = BTreeMap::new();
    loop {
        let notify = has_receiver && swim.has_events();
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            count = inputs.recv_many(&mut waiting, 64) => if count == 0 { return },
            slot = events.reserve(), if notify => match (slot, swim.next_event()) {
                (Ok(slot), Some((event, member))) => {
                    log_event(&event, &member);
                    slot.send(event);
                }
                (Ok(_), None) => {}
                (Err(_), _) => has_receiver = false,
            },
            () = tokio::time::sleep_until(swim.deadline().into()) => {}
        }
        let now = Instant::now();
        let mut leave_requests = Vec::new();
        for input in waiting.drain(..) {
            match input {
                SwimInput::Message { from, message } => {
                    if let Err(error) = swim.receive(now, from, &message) {
                        shared.metrics.mesh_gossip_errors.get(error).inc();
                        debug!(%from, error, "invalid gossip ignored");
                    }
                }
                SwimInput::LinkUp(peer) => swim.link_up(now, peer),
                SwimInput::LinkDown { node, left } => {
                    swim.link_down(now, node, left);
                    if left && swim.has_left(node) {
                        // It can have been marked as down before the reason was known.
                        shared.dialer.lock().remove(node);
                    }
                }
                SwimInput::Leave(reply) => {
                    swim.leave(now);
                    leave_requests.push(reply);
                }
            }
        }
        let defunct = swim.is_defunct();
        swim.tick(now);
        if swim.is_defunct() && !defunct {
            error!("this node was declared dead too often and cannot rejoin the cluster; restart it");
        }
        for (node, message) in swim.take_messages() {
            // The failure detector tolerates lost messages.
            if let Some(link) = shared.links.get(node) {
                link.send_gossip(message, &mut sends);
            }
        }
        while sends.try_join_next().is_some() {}
        if *swim.members() != members {
            update_members(&shared, &swim, &members, now);
            members.clone_from(swim.members());
        }
        for reply in leave_requests {
            close_links(&shared);
            let _ = reply.send(());
        }
    }
}

fn log_event(event: &Event, member: &Member) {
    let Member { name: node, region, address, .. } = member;
    match event {
        Event::MemberUp { .. } => info!(%node, %region, %address, "node is up"),
        Event::MemberDown { .. } => warn!(%node, %region, %address, "node is down or cannot be reached"),
        Event::MemberLeft { .. } => info!(%node, %region, %address, "node has left the cluster"),
        _ => {}
    }
}

/// Updates the list of members and the targets of the dialer.
fn update_members(shared: &Shared, swim: &Swim, before: &BTreeMap<NodeId, Arc<Member>>, now: Instant) {
    let members = swim.members();
    shared.metrics.mesh_members.set(members.len());
    shared.members.write().clone_from(members);
    let mut dialer = shared.dialer.lock();
    for (node, member) in members {
        if before.get(node) != Some(member) {
            dialer.add(now, member);
        }
    }
    for node in before.keys().filter(|node| !members.contains_key(node)) {
        if swim.has_left(*node) {
            dialer.remove(*node);
        } else {
            dialer.mark_down(now, *node);
        }
    }
    drop(dialer);
    shared.wake.notify_one();
}

/// Closes all links because this node leaves the cluster.
fn close_links(shared: &Shared) {
    shared.leaving.store(true, Ordering::Release);
    for link in shared.links.all() {
        link.connection.close(ConnectError::Leaving.code(), &ConnectError::Leaving.reason());
    }
}

/// Loads new certificates when the files have changed.
pub(super) async fn watch_certificates(shared: Arc<Shared>, interval: Duration, stop: CancellationToken) {
    let mut last_error = String::new();
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            () = tokio::time::sleep(interval) => {}
        }
        // Reading three small files does not block noticeably.
        match shared.tls.reload() {
            Ok(None) => {}
            Ok(Some(credentials)) => {
                shared
                    .endpoint
                    .set_server_config(Some(transport::server(&credentials, shared.congestion_control)));
                shared.metrics.mesh_certificate_expires.set(credentials.expires);
                *shared.client.write() = transport::client(&credentials, shared.congestion_control);
                last_error.clear();
                info!("new certificates loaded; new links use them");
            }
            Err(error) => {
                let text = error.to_string();
                if last_error != text {
                    error!(%error, "the new certificates cannot be used; the old ones remain in use");
                    last_error = text;
                }
            }
        }
    }
}
