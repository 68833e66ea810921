//! Which other nodes belong to the cluster, and what they have last reported.

use super::{Replication, Writer};
use crate::{log::Vector, model::NodeId};
use std::collections::BTreeSet;

impl Replication {
    /// The other nodes of the cluster: all linked nodes, and those that were linked or are the author of
    /// an item, unless an operator has told the cluster to forget them.
    pub fn other_nodes(&self, writer: &Writer) -> BTreeSet<NodeId> {
        let vectors = self.links.values().map(|link| &link.have).chain([&*writer.stored]);
        // A single node runs under the default name, and can get another name when it joins a cluster. The
        // items under the default name then do not stand for a further node.
        let unnamed = NodeId::of(NodeId::DEFAULT_NAME);
        let authors = vectors.flat_map(Vector::nodes).filter(|author| *author != unnamed);

        let known = authors.chain(self.known.iter().copied());
        let members = known.filter(|node| *node != self.node && !self.forgotten.contains(node));
        members.chain(self.linked()).collect()
    }

    /// Replaces the nodes that are forgotten.
    pub fn set_forgotten(&mut self, forgotten: impl Iterator<Item = NodeId>) {
        self.forgotten = forgotten.collect();
        self.unlinked.retain(|node, _| !self.forgotten.contains(node));
    }

    /// Whether a node is linked and has reported what it has.
    pub fn has_reported(&self, node: NodeId) -> bool {
        self.links.get(&node).is_some_and(|link| link.reported)
    }

    /// The linked nodes that have reported that they are starting or refuse messages.
    pub fn starting_or_refusing(&self) -> impl Iterator<Item = NodeId> {
        self.links
            .iter()
            .filter(|(_, link)| link.reported && (link.refuses || !link.complete))
            .map(|(peer, _)| *peer)
    }

    /// The linked nodes that have started, and have reported that they refuse messages.
    pub fn refusing(&self) -> impl Iterator<Item = NodeId> {
        self.links.iter().filter(|(_, link)| link.refuses && link.complete).map(|(peer, _)| *peer)
    }

    /// What a node has last reported to have, and whether it uses the same store.
    pub fn last_report(&self, node: NodeId) -> Option<(&Vector, bool)> {
        match self.links.get(&node) {
            Some(link) if link.reported => Some((&link.have, link.shares_store)),
            _ => self.unlinked.get(&node).map(|(have, shares_store)| (have, *shares_store)),
        }
    }
}
