//! What the [comparison](crate::agreement) of nodes needs to know of the state machine.
//!
//! Nodes compare what they have stored, to find items that one of them lacks although its version vector
//! covers them. A node has a *gap* if it lacks such an item of a series that it still writes itself.
//!
//! Each linked peer reports its version vector. This node's own vector is `self.sessions.vector`.

use crate::{
    log::{Series, Vector},
    model::NodeId,
    replica::Replica,
};

impl Replica {
    /// The vector of what this node and a peer have both stored. `None` unless the peer is linked, has
    /// reported, and does not share this node's store.
    #[must_use]
    pub fn common_with(&self, peer: NodeId) -> Option<Vector> {
        let (have, shares_store) = self.replication.last_report(peer)?;
        (self.replication.has_reported(peer) && !shares_store).then(|| have.common(&self.sessions.vector))
    }

    /// The vector of what this node or any linked node has.
    #[must_use]
    pub fn reachable(&self) -> Vector {
        let mut all = self.sessions.vector.clone();
        self.replication.reported().for_each(|have| all.merge(have));
        all
    }

    /// The vector of what any node of the cluster has. `None` while a node is not linked or has not reported.
    #[must_use]
    pub fn everything(&self) -> Option<Vector> {
        let mut others = self.replication.other_nodes(&self.writer).into_iter();
        others.all(|node| self.replication.has_reported(node)).then(|| self.reachable())
    }

    /// The nodes that compare their data with this one. `None` while any node is not linked.
    #[must_use]
    pub fn comparing(&self) -> Option<Vec<NodeId>> {
        self.everything()?;
        Some(self.replication.linked().filter(|node| self.common_with(*node).is_some()).collect())
    }

    /// The peers to which this node sends no items for now. A repair has dropped unreadable items from this
    /// node's store, but its vector still covers them. A peer that copied from it would never request them.
    #[must_use]
    pub fn held(&self) -> Vec<NodeId> {
        self.replication.held().collect()
    }

    /// Whether this node writes its items into this series.
    #[must_use]
    pub fn continues(&self, series: Series) -> bool {
        self.writer.continues(series)
    }

    /// Whether only a comparison with the other nodes can show that this node has no
    /// [gap](crate::replica::Input::Gap): the node has peers, and has begun so many series that it must
    /// continue its old ones even if its disk may have lost items.
    #[must_use]
    pub fn risks_gap(&self) -> bool {
        self.writer.must_continue() && !self.replication.other_nodes(&self.writer).is_empty()
    }

    /// Whether this node serves nobody, because it has a [gap](crate::replica::Input::Gap).
    #[must_use]
    pub const fn has_gap(&self) -> bool {
        self.writer.has_gap
    }
}
