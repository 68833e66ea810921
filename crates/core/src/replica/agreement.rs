//! What the [comparison](crate::agreement) of nodes needs to know of the state machine.

use super::Replica;
use crate::{
    agreement::{Difference, Lack},
    log::Vector,
    model::NodeId,
};

impl Replica {
    /// Covers what this node and a peer have both stored. `None` unless the peer is linked and has a store of its own.
    #[must_use]
    pub fn common_with(&self, peer: NodeId) -> Option<Vector> {
        let (have, shares_store) = self.replication.last_report(peer)?;
        (self.replication.has_reported(peer) && !shares_store).then(|| have.common(&self.sessions.vector))
    }

    /// Covers what this node and the linked ones have.
    #[must_use]
    pub fn reachable(&self) -> Vector {
        let mut all = self.sessions.vector.clone();
        self.replication.reported().for_each(|have| all.merge(have));
        all
    }

    /// Covers what any node has. `None` while one is not linked.
    #[must_use]
    pub fn everything(&self) -> Option<Vector> {
        let mut others = self.replication.others(&self.writer).into_iter();
        others.all(|node| self.replication.has_reported(node)).then(|| self.reachable())
    }

    /// Whether a lasting difference is a [gap](super::Input::Gap).
    #[must_use]
    pub fn is_gap(&self, difference: &Difference) -> bool {
        matches!(difference.lack, Lack::Item | Lack::Fact) && self.writer.continues(difference.id.series)
    }

    /// Whether this node serves nobody, because it has a [gap](super::Input::Gap).
    #[must_use]
    pub const fn has_gap(&self) -> bool {
        self.writer.has_gap
    }
}
