//! Decides when to connect to which node.
//!
//! A [`Target`] is something to dial. The main kinds are *seeds*, which are configured addresses, and
//! *nodes*, which are known members. The dialer never gives up on a target without a link, so the sides of a
//! partition find each other however long it lasts.
//!
//! Nodes that were known before the start are *remembered*. They are dialed, so that the cluster does not
//! depend on its seeds. Failures to reach them are reported only if the roster, the list of admitted nodes,
//! has them.
//!
//! Delays between attempts grow from 100 ms to 2 s, or to 30 s for nodes that were refused or have been down
//! for ten minutes. Of two nodes, the one with the smaller id dials first. A node without a link is also
//! dialed through other nodes, if there is a route. Attempts at its address continue, because a direct link
//! replaces a relayed one.
//!
//! The dialer does no I/O. The current time is an argument.

mod backoff;
mod seeds;
#[cfg(test)]
mod tests;

use super::{error::ConnectError, member::Member};
use backoff::{Backoff, MAX_DELAY, MAX_QUICK_DELAY, MAX_SLOW_DELAY};
use hongyan_core::model::NodeId;
use rand::{RngExt as _, SeedableRng as _, rngs::SmallRng};
use seeds::{AddressBook, Seed, normalized};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    sync::Arc,
    time::{Duration, Instant},
};

/// How long a direct link can take before a relayed one is dialed. The failure detector declares a node dead
/// that it cannot reach for 2.5 s.
const RELAY_DELAY: Duration = Duration::from_millis(500);
/// How long the node with the larger id waits for the other one to connect.
const HEAD_START: Duration = Duration::from_millis(300);
/// A node that has been down for this time is dialed less often.
const LONG_DOWN: Duration = Duration::from_secs(600);
/// A link that ends sooner counts as a failed attempt, because the cause may persist.
const MIN_STABLE_UPTIME: Duration = Duration::from_secs(10);
/// Maximum number of known nodes. The one that has been down for the longest time is removed first.
const MAX_NODES: usize = 2_048;
/// Maximum number of remembered nodes. One that responds is enough to learn of all others.
const MAX_REMEMBERED: usize = 64;
/// How long a remembered node is not dialed after the start, so that the seeds can lead to it first.
const SEEDS_HEAD_START: Duration = Duration::from_secs(1);

/// The target of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Target {
    /// A seed, by its index in the configuration.
    Seed(usize),
    /// A known node, at its address.
    Node(NodeId),
    /// A known node, through other nodes.
    Relayed(NodeId),
    /// A node that was known before the start, at its address of that time.
    Remembered(NodeId),
}

/// An attempt to connect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Attempt {
    pub(super) target: Target,
    /// Host and port.
    pub(super) address: Arc<str>,
    /// Name of the node, if it is known.
    pub(super) expected: Option<Arc<str>>,
}

/// The state of a target, for [`PeerStatus`](super::PeerStatus).
#[derive(Clone, Debug)]
pub(super) struct TargetStatus {
    pub(super) member: Option<Arc<Member>>,
    pub(super) address: Arc<str>,
    pub(super) last_error: Option<ConnectError>,
}

#[derive(Debug)]
struct Node {
    member: Arc<Member>,
    /// When it was declared down. `None` while it is up.
    down: Option<Instant>,
    backoff: Backoff,
    /// Whether other nodes forward packets to it.
    has_route: bool,
    /// The attempts through other nodes.
    relayed: Backoff,
}

#[derive(Debug)]
struct Remembered {
    name: Arc<str>,
    address: Arc<str>,
    since: Instant,
    /// Whether the roster lists it.
    is_member: bool,
    backoff: Backoff,
}

#[derive(Debug)]
pub(super) struct Dialer {
    me: NodeId,
    seeds: Vec<Seed>,
    book: AddressBook,
    nodes: BTreeMap<NodeId, Node>,
    remembered: BTreeMap<NodeId, Remembered>,
    random: SmallRng,
}

impl Dialer {
    pub(super) fn new(me: NodeId, seeds: &[String], now: Instant, random: u64) -> Self {
        Self {
            me,
            seeds: seeds.iter().map(|address| Seed::new(address, now)).collect(),
            book: AddressBook::default(),
            nodes: BTreeMap::new(),
            remembered: BTreeMap::new(),
            random: SmallRng::seed_from_u64(random),
        }
    }

    /// Returns the direct attempts to start now. Marks them as in progress: each target is then skipped until
    /// [`Self::finished`].
    ///
    /// * `direct`: whether there is a direct link with a node.
    pub(super) fn due(&mut self, now: Instant, direct: impl Fn(NodeId) -> bool) -> Vec<Attempt> {
        let mut due = Vec::new();
        for (index, seed) in self.seeds.iter_mut().enumerate() {
            if !seed.found.is_some_and(&direct) && seed.backoff.begin(now) {
                let target = Target::Seed(index);
                let address = seed.address.clone();
                due.push(Attempt { target, address, expected: None });
            }
        }
        for (id, node) in &mut self.nodes {
            if !direct(*id) && node.backoff.begin(now) {
                due.push(node.attempt(Target::Node(*id)));
            }
        }
        for (id, Remembered { name, address, backoff, .. }) in &mut self.remembered {
            if !direct(*id) && backoff.begin(now) {
                let target = Target::Remembered(*id);
                due.push(Attempt { target, address: address.clone(), expected: Some(name.clone()) });
            }
        }
        due
    }

    /// Adds a node that was known before the start. It is dialed after the seeds.
    pub(super) fn remember(&mut self, now: Instant, name: Arc<str>, address: Arc<str>, is_member: bool) {
        let node = NodeId::of(&name);
        if node != self.me && !self.nodes.contains_key(&node) {
            let backoff = Backoff::at(now + SEEDS_HEAD_START);
            self.remembered.insert(node, Remembered { name, address, since: now, is_member, backoff });
        }
    }

    /// The names and addresses that the next run should remember.
    pub(super) fn known(&self) -> Vec<(Arc<str>, Arc<str>)> {
        let nodes = self.nodes.values().map(|node| (node.member.name.clone(), node.member.address.clone()));
        let remembered = self.remembered.values().map(|node| (node.name.clone(), node.address.clone()));
        nodes.chain(remembered).take(MAX_REMEMBERED).collect()
    }

    /// When to call [`Self::due`] again.
    pub(super) fn deadline(&self, direct: impl Fn(NodeId) -> bool) -> Option<Instant> {
        let seeds =
            self.seeds.iter().filter(|seed| !seed.found.is_some_and(&direct)).map(|seed| &seed.backoff);
        let nodes = self.nodes.iter().filter(|(id, _)| !direct(**id)).map(|(_, node)| &node.backoff);
        let remembered =
            self.remembered.iter().filter(|(id, _)| !direct(**id)).map(|(_, node)| &node.backoff);
        seeds
            .chain(nodes)
            .chain(remembered)
            .filter(|backoff| !backoff.in_progress)
            .map(|backoff| backoff.next)
            .min()
    }

    /// Like [`Self::due`], for attempts through other nodes.
    ///
    /// * `linked`: whether there is any link with a node.
    pub(super) fn due_relayed(&mut self, now: Instant, linked: impl Fn(NodeId) -> bool) -> Vec<Attempt> {
        let wanted = self.nodes.iter_mut().filter(|(id, node)| node.has_route && !linked(**id));
        wanted
            .filter_map(|(id, node)| node.relayed.begin(now).then(|| node.attempt(Target::Relayed(*id))))
            .collect()
    }

    /// When to call [`Self::due_relayed`] again.
    pub(super) fn relay_deadline(&self, linked: impl Fn(NodeId) -> bool) -> Option<Instant> {
        let wanted = self.nodes.iter().filter(|(id, node)| node.has_route && !linked(**id));
        wanted.filter(|(_, node)| !node.relayed.in_progress).map(|(_, node)| node.relayed.next).min()
    }

    /// Records to which nodes there are routes.
    pub(super) fn set_routes(&mut self, now: Instant, has_route: impl Fn(NodeId) -> bool) {
        for (id, node) in &mut self.nodes {
            let had_route = std::mem::replace(&mut node.has_route, has_route(*id));
            if node.has_route && !had_route {
                node.relayed.next = now + RELAY_DELAY + head_start(self.me, *id);
                node.relayed.failures = 0;
            }
        }
    }

    fn backoff(&mut self, target: Target) -> Option<&mut Backoff> {
        match target {
            Target::Seed(index) => self.seeds.get_mut(index).map(|seed| &mut seed.backoff),
            Target::Node(node) => self.nodes.get_mut(&node).map(|node| &mut node.backoff),
            Target::Relayed(node) => self.nodes.get_mut(&node).map(|node| &mut node.relayed),
            Target::Remembered(node) => self.remembered.get_mut(&node).map(|node| &mut node.backoff),
        }
    }

    fn seed(&mut self, target: Target) -> Option<&mut Seed> {
        let Target::Seed(index) = target else { return None };
        self.seeds.get_mut(index)
    }

    /// An attempt has failed. Returns whether to warn that the target cannot be reached.
    ///
    /// * `linked`: whether there is any link with a node.
    pub(super) fn failed(
        &mut self,
        now: Instant,
        target: Target,
        error: ConnectError,
        linked: impl Fn(NodeId) -> bool,
    ) -> bool {
        let max_delay = self.max_delay(now, target, &error, &linked);
        let is_unreachable = matches!(error, ConnectError::Unreachable(_) | ConnectError::Timeout);
        let deserves_warning = is_unreachable && self.is_missed(target, &linked);

        let mut random = SmallRng::seed_from_u64(self.random.random());
        let Some(backoff) = self.backoff(target) else { return false };
        backoff.last_error = Some(error);
        backoff.next = now + backoff.delay(max_delay, &mut random);
        backoff.failures = backoff.failures.saturating_add(1);
        deserves_warning && backoff.warn(now)
    }

    /// The longest delay before the next attempt at a target, after one has failed with `error`.
    fn max_delay(
        &self,
        now: Instant,
        target: Target,
        error: &ConnectError,
        linked: impl Fn(NodeId) -> bool,
    ) -> Duration {
        let is_long_ago = |since| now.duration_since(since) > LONG_DOWN;
        let is_urgent = match target {
            Target::Seed(index) => {
                let Some(seed) = self.seeds.get(index) else { return MAX_DELAY };
                self.needs_seed(seed, linked)
            }
            // The node has a relayed link, so a direct one is not urgent.
            Target::Node(node) if linked(node) => return MAX_DELAY,
            Target::Node(node) => !self.nodes.get(&node).and_then(|node| node.down).is_some_and(is_long_ago),
            Target::Relayed(_) => true,
            Target::Remembered(node) => {
                let is_recent = self.remembered.get(&node).is_some_and(|node| !is_long_ago(node.since));
                let is_transient = !error.is_refusal() || *error == ConnectError::NameInUseAtPeer;
                is_recent && is_transient
            }
        };
        if is_urgent { MAX_QUICK_DELAY } else { MAX_SLOW_DELAY }
    }

    /// Whether an operator should learn that a target cannot be reached.
    fn is_missed(&self, target: Target, linked: impl Fn(NodeId) -> bool) -> bool {
        match target {
            Target::Seed(index) => {
                let Some(seed) = self.seeds.get(index) else { return false };
                // A known node has a warning of its own.
                let is_known =
                    seed.left.is_some() || seed.node().is_some_and(|node| self.nodes.contains_key(&node));
                self.needs_seed(seed, linked) && !is_known
            }
            Target::Node(node) => !linked(node),
            Target::Relayed(_) => false,
            Target::Remembered(node) => self.remembered.get(&node).is_some_and(|node| node.is_member),
        }
    }

    /// Whether a seed may lead to a node with which this one should have a link, and has none.
    fn needs_seed(&self, seed: &Seed, linked: impl Fn(NodeId) -> bool) -> bool {
        !seed.forgotten && !seed.is_reached(self.me, &linked)
    }

    /// An attempt has established a link with `node`.
    pub(super) fn linked(&mut self, target: Target, node: NodeId) {
        self.identified(target, node);
        if let Some(backoff) = self.backoff(target) {
            backoff.last_error = None;
            backoff.warn_at = None;
        }
    }

    /// The certificate at the address of a seed belongs to `node`.
    pub(super) fn identified(&mut self, target: Target, node: NodeId) {
        if let Some(seed) = self.seed(target) {
            seed.found = Some(node);
            seed.forgotten = false;
        }
    }

    /// The host of a target has these addresses.
    pub(super) fn resolved(&mut self, target: Target, addresses: &[SocketAddr]) {
        if let Some(seed) = self.seed(target) {
            seed.resolved = addresses.to_vec();
            self.infer();
        }
    }

    /// An address belongs to this node.
    pub(super) fn add_own(&mut self, address: &str) {
        self.book.add_own(address);
        self.infer();
    }

    /// Replaces what peers say about addresses. If they disagree, the last entry counts.
    pub(super) fn set_told(&mut self, told: impl Iterator<Item = (String, NodeId)>) {
        self.book.told = told.map(|(address, node)| (normalized(&address), node)).collect();
        self.infer();
    }

    /// Updates the guess of each seed about which node it belongs to.
    fn infer(&mut self) {
        self.seeds.iter_mut().for_each(|seed| seed.infer(self.me, &self.book));
    }

    /// The addresses of this node, and the seeds at which it has found a certificate.
    pub(super) fn addresses(&self) -> Vec<(String, NodeId)> {
        let mut all: Vec<_> = self.book.own.iter().map(|address| (address.clone(), self.me)).collect();
        for (seed, node) in self.seeds.iter().filter_map(|seed| Some((seed, seed.found?))) {
            all.push((seed.address.to_string(), node));
            if let [only] = seed.resolved[..] {
                all.push((only.to_string(), node));
            }
        }
        all.sort();
        all.dedup();
        all
    }

    /// The number of other nodes among the seeds. A seed whose node is unknown counts as one.
    pub(super) fn other_seeds(&self) -> usize {
        let nodes = self.seeds.iter().map(|seed| seed.node().ok_or_else(|| normalized(&seed.address)));
        nodes.filter(|node| *node != Ok(self.me)).collect::<BTreeSet<_>>().len()
    }

    /// An attempt has failed, or its link has ended.
    pub(super) fn finished(&mut self, target: Target) {
        if let Some(backoff) = self.backoff(target) {
            backoff.in_progress = false;
        }
    }

    /// Adds a member, or updates it.
    pub(super) fn add(&mut self, now: Instant, member: &Arc<Member>) {
        for seed in self.seeds.iter_mut().filter(|seed| seed.node() == Some(member.node)) {
            seed.forgotten = false;
        }
        self.remembered.remove(&member.node);

        let next = now + head_start(self.me, member.node);
        let node = self.nodes.entry(member.node).or_insert_with(|| Node {
            member: member.clone(),
            down: None,
            backoff: Backoff::at(next),
            has_route: false,
            relayed: Backoff::at(next),
        });

        let is_back = node.down.take().is_some() || node.member != *member;
        node.member = member.clone();
        // A node that was down, or has restarted or moved, is dialed soon.
        if is_back {
            node.backoff.failures = 0;
            node.backoff.next = node.backoff.next.min(next);
            node.relayed.next = node.relayed.next.min(next + RELAY_DELAY);
        }

        if self.nodes.len() > MAX_NODES
            && let Some(oldest) =
                self.nodes.iter().filter_map(|(id, node)| Some((node.down?, *id))).min().map(|(_, id)| id)
        {
            self.nodes.remove(&oldest);
        }
    }

    /// A link has ended.
    ///
    /// * `by`: the target of the attempt that had established it. `None` if the peer had connected to this
    ///   node.
    /// * `uptime`: duration of the link. After a short one, the next attempt is delayed like after a failure.
    pub(super) fn link_ended(&mut self, now: Instant, node: NodeId, by: Option<Target>, uptime: Duration) {
        let head_start = head_start(self.me, node);
        let mut random = SmallRng::seed_from_u64(self.random.random());
        let seed = by.filter(|by| matches!(by, Target::Seed(_) | Target::Remembered(_)));

        for target in [Target::Node(node), Target::Relayed(node)].into_iter().chain(seed) {
            let Some(backoff) = self.backoff(target) else { continue };
            let wait = if target == Target::Relayed(node) { RELAY_DELAY } else { Duration::ZERO };
            backoff.next = now + head_start + wait;
            backoff.warn_at = None;
            if uptime < MIN_STABLE_UPTIME {
                backoff.next += backoff.delay(MAX_DELAY, &mut random);
                backoff.failures = backoff.failures.saturating_add(1);
            } else {
                backoff.failures = 0;
            }
        }
    }

    /// A node is down. Attempts continue.
    pub(super) fn mark_down(&mut self, now: Instant, node: NodeId) {
        if let Some(node) = self.nodes.get_mut(&node) {
            node.down = Some(now);
        }
    }

    /// A node has left the cluster. If it returns, it connects by itself.
    /// Its seeds remember it, so that the status can still show its name.
    pub(super) fn remove(&mut self, node: NodeId) {
        self.remembered.remove(&node);
        let Some(Node { member, .. }) = self.nodes.remove(&node) else { return };
        let is_its = |seed: &&mut Seed| seed.node() == Some(node) || seed.address == member.address;
        for seed in self.seeds.iter_mut().filter(is_its) {
            seed.found = Some(node);
            seed.left = Some(member.clone());
        }
    }

    /// An operator has removed a node. Its seeds are still dialed, because another node can get the address.
    pub(super) fn forget(&mut self, node: NodeId) {
        self.remove(node);
        for seed in self.seeds.iter_mut().filter(|seed| seed.node() == Some(node)) {
            seed.forgotten = true;
        }
    }

    /// The seeds of nodes that an operator has removed.
    pub(super) fn forgotten_seeds(&self) -> Vec<Arc<str>> {
        self.seeds.iter().filter(|seed| seed.forgotten).map(|seed| seed.address.clone()).collect()
    }

    /// Why the last attempt to reach a remembered node has failed.
    pub(super) fn remembered_error(&self, node: NodeId) -> Option<ConnectError> {
        self.remembered.get(&node)?.backoff.last_error.clone()
    }

    /// The state of all targets without a link, nodes first.
    pub(super) fn targets(&self, linked: impl Fn(NodeId) -> bool) -> Vec<TargetStatus> {
        let nodes = self.nodes.values().filter(|node| !linked(node.member.node)).map(|node| TargetStatus {
            member: Some(node.member.clone()),
            address: node.member.address.clone(),
            last_error: node.backoff.last_error.clone(),
        });

        let seeds = self.seeds.iter().filter(|seed| {
            let is_refused = seed.backoff.last_error.as_ref().is_some_and(ConnectError::is_refusal);
            let is_known = seed.node().is_some_and(|node| self.nodes.contains_key(&node));
            // A seed is listed while it leads to no known node. One that is only inferred to belong to a
            // linked node, or to this one, is also listed if something at its address refuses this node.
            (is_refused && seed.found.is_none() && seed.is_reached(self.me, &linked))
                || !(seed.forgotten || is_known || seed.is_reached(self.me, &linked))
        });
        let seeds = seeds.map(|seed| TargetStatus {
            member: seed.left.clone().filter(|member| seed.found == Some(member.node)),
            address: seed.address.clone(),
            last_error: seed.backoff.last_error.clone(),
        });
        nodes.chain(seeds).collect()
    }
}

impl Node {
    fn attempt(&self, target: Target) -> Attempt {
        Attempt { target, address: self.member.address.clone(), expected: Some(self.member.name.clone()) }
    }
}

/// How long this node leaves it to `node` to dial.
fn head_start(me: NodeId, node: NodeId) -> Duration {
    if me < node { Duration::ZERO } else { HEAD_START }
}
