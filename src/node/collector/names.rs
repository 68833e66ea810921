//! Names of nodes. The log contains only their ids, so a name is known only if it is in the roster, or if its
//! node has been a peer since this node started.

use crate::node::status::{Backlog, Lag};
use hongyan_core::model::{NodeId, Timestamp};
use hongyan_hub::HubStatus;
use hongyan_mesh::{Member, PeerStatus};
use std::{collections::HashMap, sync::Arc};

/// Names of nodes by id.
#[derive(Clone, Default)]
pub(super) struct Names(HashMap<NodeId, String>);

impl Names {
    /// The names that the mesh knows now.
    pub fn in_mesh<'a>(members: impl Iterator<Item = &'a Arc<Member>>, peers: &[PeerStatus]) -> Self {
        let peers =
            peers.iter().filter(|peer| !peer.name.is_empty()).map(|peer| (peer.node, peer.name.to_string()));
        Self(peers.chain(members.map(|member| (member.node, member.name.to_string()))).collect())
    }

    /// Drops the names of nodes that have left the cluster, and adds the `current` ones. The state machine's
    /// `backlog` lists the nodes of the cluster, so without `hub`, nothing is dropped.
    pub fn update(&mut self, current: Self, hub: Option<&HubStatus>) {
        self.0.retain(|node, _| hub.is_none_or(|hub| hub.backlog.iter().any(|(known, _)| known == node)));
        self.0.extend(current.0);
    }

    pub fn extend<'a>(&mut self, names: impl Iterator<Item = &'a String>) {
        self.0.extend(names.map(|name| (NodeId::of(name), name.clone())));
    }

    pub fn contains(&self, node: NodeId) -> bool {
        self.0.contains_key(&node)
    }

    /// The name of a node, or its id if the name is unknown.
    pub fn get(&self, node: NodeId) -> String {
        self.0.get(&node).cloned().unwrap_or_else(|| node.to_string())
    }

    /// How many items each node lacks, sorted by name.
    pub fn lag(&self, lag: impl Iterator<Item = (NodeId, u64)>) -> Vec<Lag> {
        let mut all: Vec<_> = lag.map(|(node, items)| Lag { node: self.get(node), items }).collect();
        all.sort_by(|a, b| a.node.cmp(&b.node));
        all
    }

    /// What each node of the cluster lacks, and for how long. Sorted by name.
    pub fn backlog(&self, hub: &HubStatus, now: Timestamp) -> Vec<Backlog> {
        let mut all = Vec::new();
        for (node, backlog) in &hub.backlog {
            let since = backlog.and_then(|backlog| backlog.since);
            all.push(Backlog {
                node: self.get(*node),
                items: backlog.map(|backlog| backlog.items as u64),
                more: backlog.is_some_and(|backlog| backlog.more),
                seconds: since.map_or(0.0, |since| now.since(since).as_millis() as f64 / 1e3),
            });
        }
        all.sort_by(|a, b| a.node.cmp(&b.node));
        all
    }
}
