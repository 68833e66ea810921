//! The tasks of a mesh. They accept and open connections, run the failure detector and reload certificates.
//!
//! The failure detector, [`Swim`], decides which nodes are live members.

use super::{
    admission::{HandshakeLimiter, HandshakePermit},
    connect::{Failure, HANDSHAKE_TIMEOUT, link_ended, run_attempt},
    error::ConnectError,
    event::{Event, EventSender},
    handshake::{certified_name, establish},
    member::Member,
    relay,
    shared::Shared,
    swim::{Swim, SwimInput},
    tls::Credentials,
    transport,
};
use hongyan_core::model::NodeId;
use quinn::{Connection, Endpoint, Incoming};
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{Arc, atomic::Ordering},
    time::{Duration, Instant},
};
use tokio::{
    sync::{mpsc, oneshot},
    task::{JoinError, JoinSet},
};
use tokio_util::sync::CancellationToken;
use tracing::{debug, error, info, warn};

/// How long the direct links stay up for the close frames of the relayed ones.
const RELAYED_CLOSE_TIME: Duration = Duration::from_millis(300);
/// Maximum number of inputs that the failure detector takes from its queue at once.
const MAX_SWIM_INPUTS: usize = 64;
/// How long the dial task sleeps if no attempt is scheduled.
const IDLE_DIAL_INTERVAL: Duration = Duration::from_secs(60);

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
pub(super) async fn accept(shared: Arc<Shared>, endpoint: Endpoint, stop: CancellationToken) {
    let mut connections = JoinSet::new();
    let limiter = Arc::new(HandshakeLimiter::default());
    loop {
        let incoming = tokio::select! {
            () = stop.cancelled() => break,
            incoming = endpoint.accept() => incoming,
            Some(ended) = connections.join_next() => {
                log_panic(ended);
                continue;
            }
        };
        let Some(incoming) = incoming else { break };

        if let Some((incoming, permit)) = admit(&shared, &limiter, incoming) {
            connections.spawn(accept_one(shared.clone(), incoming, permit));
        }
    }
    join_all(connections).await;
}

/// Returns a connection with the permit for its handshake. Otherwise, refuses it or asks for a retry.
fn admit(
    shared: &Shared,
    limiter: &Arc<HandshakeLimiter>,
    incoming: Incoming,
) -> Option<(Incoming, HandshakePermit)> {
    if shared.is_leaving() {
        incoming.refuse();
        return None;
    }

    // A flood of connections can have forged source addresses. A retry packet makes the client prove its
    // address.
    if limiter.is_half_full() && incoming.may_retry() {
        let _ = incoming.retry();
        return None;
    }

    let Some(permit) = limiter.acquire(incoming.remote_address().ip()) else {
        debug!(address = %incoming.remote_address(), "too many handshakes");
        incoming.refuse();
        return None;
    };
    Some((incoming, permit))
}

/// Runs the handshakes of a connection, and then its link. A guest, which redeems an invitation, gets no
/// link.
async fn accept_one(shared: Arc<Shared>, incoming: Incoming, permit: HandshakePermit) {
    let address = incoming.remote_address();
    let outcome = match tls_handshake(incoming).await {
        Ok(connection) => {
            let was_guest = crate::guests::serve(&shared, &connection).await;
            if was_guest {
                return;
            }
            let established = establish(&shared, &connection, None).await;
            established.map_err(|error| Failure { name: certified_name(&connection), error })
        }
        Err(error) => Err(Failure::unnamed(error)),
    };
    drop(permit);

    match outcome {
        Ok(established) => {
            let peer = established.peer();
            let start = Instant::now();
            established.run(shared.clone()).await;
            link_ended(&shared, peer, None, start);
        }
        Err(failure) => record_incoming_failure(&shared, address, failure),
    }
}

async fn tls_handshake(incoming: Incoming) -> Result<Connection, ConnectError> {
    let connecting = incoming.accept()?;
    Ok(tokio::time::timeout(HANDSHAKE_TIMEOUT, connecting).await.map_err(|_| ConnectError::Timeout)??)
}

fn record_incoming_failure(shared: &Shared, from: SocketAddr, Failure { name, error }: Failure) {
    // The port is omitted because it changes with every connection. Otherwise, each failure would be logged.
    let (host, address) = match relay::node_at(from) {
        Some(node) => (node.to_string(), "relayed".to_owned()),
        None => (format!("at {}", from.ip()), from.to_string()),
    };
    shared.connect_failed(&name.unwrap_or(host), &address, &error);
}

/// Connects to the targets that the dialer selects.
pub(super) async fn dial(shared: Arc<Shared>, stop: CancellationToken) {
    let mut attempts = JoinSet::new();
    loop {
        let now = Instant::now();
        let linked = |node| shared.links.get(node).is_some();
        let direct = |node| shared.links.get(node).is_some_and(|link| !link.is_relayed);
        let (due, deadline) = if shared.is_leaving() {
            (Vec::new(), None)
        } else {
            let mut dialer = shared.dialer.lock();
            let due = [dialer.due(now, direct), dialer.due_relayed(now, linked)].concat();
            (due, dialer.deadline(direct).into_iter().chain(dialer.relay_deadline(linked)).min())
        };
        for attempt in due {
            attempts.spawn(run_attempt(shared.clone(), attempt));
        }

        let next = deadline.unwrap_or_else(|| now + IDLE_DIAL_INTERVAL);
        tokio::select! {
            () = stop.cancelled() => break,
            () = shared.wake.notified() => {}
            () = tokio::time::sleep_until(next.into()) => {}
            Some(ended) = attempts.join_next() => log_panic(ended),
        }
    }
    join_all(attempts).await;
}

/// Runs the failure detector.
///
/// Each turn waits for inputs, a timer, or room for an event about a member. It then applies the inputs, runs
/// the timers, and publishes the members if they have changed.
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
            count = inputs.recv_many(&mut waiting, MAX_SWIM_INPUTS) => if count == 0 { return },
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
        let leave_requests: Vec<_> =
            waiting.drain(..).filter_map(|input| apply(&shared, &mut swim, now, input)).collect();
        advance(&shared, &mut swim, now, &mut sends);

        if *swim.members() != members {
            update_members(&shared, &swim, &members, now);
            members.clone_from(swim.members());
        }

        for reply in leave_requests {
            close_links(&shared).await;
            let _ = reply.send(());
        }
    }
}

/// Passes an input to the failure detector. For a request to leave, returns where to report that the links
/// are closed.
fn apply(shared: &Shared, swim: &mut Swim, now: Instant, input: SwimInput) -> Option<oneshot::Sender<()>> {
    match input {
        SwimInput::Message { from, message } => {
            if let Err(error) = swim.receive(now, from, &message) {
                shared.metrics.mesh_gossip_errors.with_label_values(&[error]).inc();
                debug!(%from, error, "invalid gossip ignored");
            }
        }
        SwimInput::LinkUp(peer) => swim.link_up(now, peer),
        SwimInput::LinkDown { node, left } => {
            swim.link_down(now, node, left);
            if left && !swim.members().contains_key(&node) {
                // The node can have been marked as down before it was known that it has left. The members
                // then do not change again, so remove it from the dialer here.
                shared.dialer.lock().remove(node);
            }
        }
        SwimInput::Leave(reply) => {
            swim.leave(now);
            return Some(reply);
        }
    }
    None
}

/// Runs the timers of the failure detector, and sends its messages.
fn advance(shared: &Shared, swim: &mut Swim, now: Instant, sends: &mut JoinSet<()>) {
    let was_defunct = swim.is_defunct();
    swim.tick(now);
    if swim.is_defunct() && !was_defunct {
        error!("this node was declared dead too often and cannot rejoin the cluster; restart it");
    }

    for (node, message) in swim.take_messages() {
        // The failure detector tolerates lost messages.
        if let Some(link) = shared.links.get(node) {
            link.send_gossip(message, sends);
        }
    }
    while sends.try_join_next().is_some() {}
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
    shared.metrics.mesh_members.set(members.len() as i64);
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
    shared.router.changed.notify_one();
    shared.wake.notify_one();
}

/// Closes all links because this node leaves the cluster.
async fn close_links(shared: &Shared) {
    shared.leaving.store(true, Ordering::Release);
    let code = ConnectError::Leaving.code();
    let reason = ConnectError::Leaving.reason();
    let relayed: Vec<_> = shared.links.all().into_iter().filter(|link| link.is_relayed).collect();
    relayed.iter().for_each(|link| link.connection.close(code, &reason));
    if !relayed.is_empty() {
        tokio::time::sleep(RELAYED_CLOSE_TIME).await;
    }
    shared.links.all().iter().for_each(|link| link.connection.close(code, &reason));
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
                use_credentials(&shared, &credentials);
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

/// Makes new connections use these credentials. Existing links continue.
fn use_credentials(shared: &Shared, credentials: &Credentials) {
    for endpoint in [&shared.endpoint, &shared.relayed] {
        endpoint.set_server_config(Some(transport::server(credentials, shared.congestion_control)));
    }
    shared.metrics.mesh_certificate_expires.set(credentials.expires as i64);
    *shared.client.write() = transport::client(credentials, shared.congestion_control);
}
