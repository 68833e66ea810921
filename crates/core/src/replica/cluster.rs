//! The feature level of the cluster, and the nodes that it has forgotten.
//!
//! A node is *forgotten* when an operator has removed it from the cluster. It *returns* if it links again and
//! supports the cluster's level. Both the level and the forgotten nodes are stored as facts.
//!
//! Each node announces the level that it supports when it links. Once all known nodes are linked and support
//! a higher level than the cluster has, a fact records that level. Known nodes are those that have been
//! linked or have written something, unless they are forgotten. A cluster below [`BASE_LEVEL`] gets that level
//! without waiting for anybody.
//!
//! Invariants: a node writes a fact only once the cluster has the level that this fact needs; the level never
//! falls; no node below it stays linked.

use crate::{
    interactive::poll::{self, Poll},
    log::{Body, Fact, FactKey, FactValue},
    model::{NodeId, Timestamp},
    replica::{Effect, Outgoing, Refused, Replica, Turn},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// The highest feature level that this version supports. `docs/decisions/feature-levels.md` lists what it adds.
pub const LEVEL: u32 = 7;
/// The level of the previous release. A node does not link with a peer below it, so nothing waits for it.
pub const BASE_LEVEL: u32 = 6;

/// What the facts and the peers have said about levels and forgotten nodes.
#[derive(Debug, Default)]
pub(super) struct Cluster {
    level: u32,
    /// The latest [`FactKey::Forgotten`] of each node. One without a value means that the node has returned.
    forgotten: BTreeMap<NodeId, Fact>,
    /// The level that each linked node has announced.
    supported: BTreeMap<NodeId, u32>,
    /// Whether [`Replica::load`] has been called.
    is_loaded: bool,
}

impl Cluster {
    /// Applies a fact. The order of the calls does not matter.
    pub fn set(&mut self, turn: &mut Turn, key: &FactKey, fact: &Fact) {
        match key {
            // A level above `LEVEL` is ignored: no correct node writes one while this node is a member.
            FactKey::Level(level) if (self.level + 1..=LEVEL).contains(level) => {
                self.level = *level;
                self.refuse_outdated(turn);
            }
            FactKey::Forgotten(node) if self.forgotten.get(node).is_none_or(|known| known < fact) => {
                self.forgotten.insert(*node, fact.clone());
            }
            _ => {}
        }
    }

    /// A peer has announced the highest level that it supports.
    pub fn announced(&mut self, turn: &mut Turn, peer: NodeId, level: u32) {
        self.supported.insert(peer, level);
        self.refuse_outdated(turn);
    }

    /// Whether a linked node has announced this level.
    fn supports(&self, peer: NodeId, level: u32) -> bool {
        self.supported.get(&peer).is_some_and(|supported| *supported >= level)
    }

    pub fn link_down(&mut self, peer: NodeId) {
        self.supported.remove(&peer);
    }

    /// Disconnects the peers that do not support the cluster's level.
    fn refuse_outdated(&self, turn: &mut Turn) {
        for (peer, _) in self.supported.iter().filter(|(_, level)| **level < self.level) {
            let why = "its version of Hongyan is too old for the feature level of this cluster. Upgrade it";
            turn.push(Effect::Disconnect(*peer, why));
        }
    }

    /// The forgotten nodes, and when they were forgotten.
    pub fn forgotten(&self) -> impl Iterator<Item = (NodeId, Timestamp)> {
        self.forgotten.iter().filter(|(_, fact)| fact.value.is_some()).map(|(node, fact)| (*node, fact.at))
    }
}

impl Replica {
    /// Takes the stored facts about levels and forgotten nodes, from [`read::cluster`](crate::read::cluster).
    /// Call it before the first input.
    pub fn load(&mut self, now: Timestamp, facts: &[(FactKey, Fact)]) {
        // There are no links yet, so there are no effects.
        let turn = &mut Turn::new(now);
        facts.iter().for_each(|(key, fact)| self.cluster_fact(turn, key, fact));
        self.cluster.is_loaded = true;
        self.count_others();
        // Whether all other nodes have confirmed that their clocks follow this node's latest timestamp.
        // `count_others` can reset this, so it comes first.
        self.is_followed = self.clock.last() < self.options.followed;
        self.check_cluster(turn);
    }

    /// The feature level of the cluster.
    #[must_use]
    pub const fn level(&self) -> u32 {
        self.cluster.level
    }

    /// The nodes that keep the cluster's level below [`LEVEL`]: they run an older version, or are not linked.
    #[must_use]
    pub fn outdated(&self) -> Vec<NodeId> {
        if self.cluster.level >= LEVEL { Vec::new() } else { self.below(LEVEL).collect() }
    }

    /// The forgotten nodes, and when they were forgotten.
    #[must_use]
    pub fn forgotten(&self) -> Vec<(NodeId, Timestamp)> {
        self.cluster.forgotten().collect()
    }

    /// Known nodes that have not confirmed that they support `level`.
    fn below(&self, level: u32) -> impl Iterator<Item = NodeId> {
        // A node that can have peers is configured with `founders`, or has a shared store.
        let has_peers = self.options.founders.is_some() || self.options.store.is_some();
        let others = if has_peers { self.replication.other_nodes(&self.writer) } else { BTreeSet::new() };

        // A peer counts only after its first report of which items it has, because that may name further
        // nodes with a lower level.
        others
            .into_iter()
            .filter(move |node| !self.cluster.supports(*node, level) || !self.replication.has_reported(*node))
    }

    /// Makes sure that the cluster has `level`, and raises it if necessary.
    pub(super) fn require_level(&mut self, turn: &mut Turn, level: u32) -> Result<(), Refused> {
        if level <= self.cluster.level.max(BASE_LEVEL) {
            return Ok(());
        }

        let outdated = self.below(level).next();
        match outdated {
            Some(node) => Err(Refused::Outdated(node)),
            // `refused` is the error with which the store has refused the last batch.
            None if self.may_write(turn) && self.refused.is_none() => {
                self.raise(turn, level);
                Ok(())
            }
            None => Err(Refused::Busy(Duration::from_millis(200))),
        }
    }

    /// Makes sure that all nodes know the rules for a new message.
    pub(super) fn require_level_of(&mut self, turn: &mut Turn, message: &Outgoing) -> Result<(), Refused> {
        if self.cluster.level < poll::LEVEL && Poll::in_content(&message.class, &message.content).is_some() {
            self.require_level(turn, poll::LEVEL)?;
        }
        Ok(())
    }

    /// Refuses to forget a node that is running.
    pub(super) fn require_stopped(&self, node: NodeId) -> Result<(), Refused> {
        if node == self.options.node || self.replication.linked().any(|linked| linked == node) {
            return Err(Refused::NotAllowed("the node is running. Drain or stop it first"));
        }
        Ok(())
    }

    /// Writes the fact that the cluster has this level.
    fn raise(&mut self, turn: &mut Turn, level: u32) {
        let at = self.clock.tick(turn.now);
        self.write_cluster_fact(turn, FactKey::Level(level), Fact { at, value: Some(FactValue::Time(at)) });
    }

    /// Queues a fact for the disk, and applies it at once. Items that rely on it are queued after it.
    fn write_cluster_fact(&mut self, turn: &mut Turn, key: FactKey, fact: Fact) {
        self.writer.accept(Body::Fact(key.clone(), fact.clone()));
        self.cluster_fact(turn, &key, &fact);
    }

    /// A fact about the cluster was stored, or is on its way to the disk.
    pub(super) fn cluster_fact(&mut self, turn: &mut Turn, key: &FactKey, fact: &Fact) {
        self.cluster.set(turn, key, fact);
        self.replication.set_forgotten(self.cluster.forgotten().map(|(node, _)| node));
    }

    /// Periodic work: raises the level if possible, and takes back forgotten nodes that have returned.
    pub(super) fn check_cluster(&mut self, turn: &mut Turn) {
        if !self.cluster.is_loaded || !self.may_write(turn) || self.refused.is_some() {
            return;
        }

        if self.cluster.level < LEVEL && self.below(LEVEL).next().is_none() {
            self.raise(turn, LEVEL);
        } else if self.cluster.level < BASE_LEVEL {
            self.raise(turn, BASE_LEVEL);
        }

        let has_returned = |(node, _): &(NodeId, Timestamp)| self.cluster.supports(*node, self.cluster.level);
        for (node, since) in self.cluster.forgotten().filter(has_returned).collect::<Vec<_>>() {
            let at = self.clock.tick(turn.now).max(since.next());
            self.write_cluster_fact(turn, FactKey::Forgotten(node), Fact { at, value: None });
        }
    }
}
