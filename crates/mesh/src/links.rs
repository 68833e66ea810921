//! The table of links: at most one per node.
//!
//! Two nodes can connect to each other at the same time. The one with the smaller id, the *arbiter*, selects
//! the connection that becomes the link, and the other one follows its decision. There is thus always exactly
//! one link. A direct link replaces a *relayed* one.
//!
//! If two processes use the same name, the one that is a live member keeps it. The other one is accepted
//! after the first has closed its link or sent a stateless reset, which is QUIC's sign that it has restarted,
//! or after it has been declared dead, which takes about 5 s. A stolen certificate therefore cannot displace
//! a running node. This also holds on nodes that have no link with it.

use super::{error::ConnectError, link::Link, member::Member};
use hongyan_core::model::NodeId;
use parking_lot::RwLock;
use std::{
    collections::HashMap,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

/// If the peer does not know a link that is older than this, the peer has lost it. For a younger link, the
/// last message of the handshake (the *welcome*) can still be in flight.
const SETTLE_TIME: Duration = Duration::from_secs(2);
/// A peer that breaks the protocol this often within [`VIOLATION_TIME`] is refused until the time has passed.
const MAX_VIOLATIONS: u32 = 10;
const VIOLATION_TIME: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(super) struct Links {
    links: RwLock<HashMap<NodeId, Arc<Link>>>,
    generations: AtomicU64,
    /// For each node that has closed its last link or has restarted since, the *incarnation* of that link:
    /// the number that distinguishes the runs of a node.
    closed_by_peer: RwLock<HashMap<NodeId, u64>>,
    violations: RwLock<HashMap<NodeId, Violations>>,
}

/// How often a peer has broken the protocol since a time.
#[derive(Clone, Copy)]
struct Violations {
    since: Instant,
    count: u32,
}

impl Violations {
    fn none() -> Self {
        Self { since: Instant::now(), count: 0 }
    }

    fn have_expired(self) -> bool {
        self.since.elapsed() >= VIOLATION_TIME
    }
}

impl Links {
    /// The link with `node`, if it is alive.
    pub(super) fn get(&self, node: NodeId) -> Option<Arc<Link>> {
        self.links.read().get(&node).filter(|link| link.is_alive()).cloned()
    }

    pub(super) fn member(&self, node: NodeId) -> Option<Arc<Member>> {
        self.links.read().get(&node).map(|link| link.peer.member.clone())
    }

    pub(super) fn all(&self) -> Vec<Arc<Link>> {
        let mut all: Vec<_> = self.links.read().values().cloned().collect();
        all.sort_by_key(|link| link.peer.member.node);
        all
    }

    /// Calls `act` with the link. Avoids cloning the `Arc` for every frame.
    pub(super) fn with<T>(&self, node: NodeId, act: impl FnOnce(&Link) -> T) -> Option<T> {
        self.links.read().get(&node).map(|link| act(link))
    }

    /// Checks whether a link with the peer is allowed. Returns whether there is one already.
    ///
    /// * `member`: the current member with this id, if there is one.
    pub(super) fn check_peer(&self, peer: &Member, member: Option<&Member>) -> Result<bool, ConnectError> {
        let violations = self.violations.read().get(&peer.node).copied();
        if violations
            .is_some_and(|violations| violations.count >= MAX_VIOLATIONS && !violations.have_expired())
        {
            return Err(ConnectError::Violations(peer.name.to_string()));
        }

        let alive = self.get(peer.node);
        let closed_by_peer = self.closed_by_peer.read().get(&peer.node).copied();
        // Another run with this name is still a live member, and has not been seen to end.
        let is_name_taken = member.is_some_and(|member| {
            member.incarnation != peer.incarnation && closed_by_peer != Some(member.incarnation)
        });
        if alive.is_none() && is_name_taken {
            return Err(ConnectError::NameInUse(peer.name.to_string()));
        }
        check_same_process(alive.as_deref(), peer)
    }

    /// Selects the connection that becomes the link. Only the arbiter calls it. Returns the link that is
    /// replaced.
    ///
    /// * `linked`: whether the peer already has a link with this node.
    pub(super) fn arbitrate(
        &self,
        link: &Arc<Link>,
        linked: bool,
    ) -> Result<Option<Arc<Link>>, ConnectError> {
        let mut links = self.links.write();
        let node = link.peer.member.node;
        let alive = links.get(&node).filter(|link| link.is_alive());
        check_same_process(alive.map(Arc::as_ref), &link.peer.member)?;

        // A link that the peer knows, or is about to know, gives way only if it is relayed and the new one is
        // not.
        let working = alive.filter(|alive| linked || alive.created.elapsed() < SETTLE_TIME);
        if working.is_some_and(|alive| link.is_relayed || !alive.is_relayed) {
            return Err(ConnectError::Duplicate);
        }
        Ok(self.insert(&mut links, link))
    }

    /// Registers the link that the arbiter has selected. Returns the link that is replaced.
    pub(super) fn follow(&self, link: &Arc<Link>) -> Result<Option<Arc<Link>>, ConnectError> {
        let mut links = self.links.write();
        let node = link.peer.member.node;
        let alive = links.get(&node).filter(|link| link.is_alive());
        check_same_process(alive.map(Arc::as_ref), &link.peer.member)?;
        // The welcome of a direct link can overtake that of the relayed link which it replaces.
        if link.is_relayed && alive.is_some_and(|alive| !alive.is_relayed) {
            return Err(ConnectError::Duplicate);
        }
        Ok(self.insert(&mut links, link))
    }

    fn insert(&self, links: &mut HashMap<NodeId, Arc<Link>>, link: &Arc<Link>) -> Option<Arc<Link>> {
        link.generation.get_or_init(|| self.generations.fetch_add(1, Relaxed) + 1);
        self.closed_by_peer.write().remove(&link.peer.member.node);
        links.insert(link.peer.member.node, link.clone())
    }

    /// Records that the peer has closed a link.
    pub(super) fn record_close(&self, link: &Link) {
        let member = &link.peer.member;
        self.closed_by_peer.write().insert(member.node, member.incarnation);
    }

    /// Records that a link has ended because the peer has broken the protocol.
    pub(super) fn record_violation(&self, node: NodeId) {
        let mut all = self.violations.write();
        let violations = all.entry(node).or_insert_with(Violations::none);
        if violations.have_expired() {
            *violations = Violations::none();
        }
        violations.count += 1;
    }

    /// Removes a link, unless another one has replaced it.
    pub(super) fn remove(&self, link: &Link) {
        let mut links = self.links.write();
        let node = link.peer.member.node;
        if links.get(&node).is_some_and(|current| current.generation() == link.generation()) {
            links.remove(&node);
        }
    }
}

/// Checks that an existing link leads to the same process as `peer`. Returns whether there is such a link.
fn check_same_process(alive: Option<&Link>, peer: &Member) -> Result<bool, ConnectError> {
    let Some(current) = alive.map(|link| &link.peer.member) else { return Ok(false) };
    if current.name != peer.name {
        let node = peer.name.to_string();
        let other = current.name.to_string();
        return Err(ConnectError::IdCollision { node, other });
    }
    if current.incarnation != peer.incarnation {
        return Err(ConnectError::NameInUse(peer.name.to_string()));
    }
    Ok(true)
}
