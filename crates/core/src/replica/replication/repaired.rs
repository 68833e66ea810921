//! Keeps the losses of a repaired store from spreading to other nodes.
//!
//! A repair drops unreadable items, but the version vector of the store still covers them. The items that may
//! be affected are *doubtful*. A peer that copied from this store would pass over them, and never request
//! them from a node that has them. Such a peer is therefore *held*: this node sends it no items.
//!
//! Invariant: a peer gets no item while any other node may have a dropped one that this peer lacks.

use super::{Replication, Turn, Writer};
use crate::{log::Vector, model::NodeId};

impl Replication {
    /// The linked nodes that get no items for now.
    pub fn held(&self) -> impl Iterator<Item = NodeId> {
        self.links.iter().filter(|(_, link)| link.is_held && link.reported).map(|(peer, _)| *peer)
    }

    /// An operator has given up the dropped items.
    pub fn accept_loss(&mut self) {
        self.doubtful = Vector::new();
    }

    /// Stops holding each peer that already has all doubtful items which it could get from other nodes.
    pub(super) fn release(&mut self, turn: &mut Turn, writer: &Writer) {
        for peer in self.held().collect::<Vec<_>>() {
            let saved = self.saved_elsewhere(writer);
            if let Some(link) = self.links.get_mut(&peer).filter(|link| link.have.includes(&saved)) {
                link.is_held = false;
                self.report(turn, peer, writer);
            }
        }
    }

    /// Covers the doubtful items that other nodes may have. Until every node has reported, that is all of
    /// them.
    fn saved_elsewhere(&self, writer: &Writer) -> Vector {
        if !self.other_nodes(writer).into_iter().all(|node| self.has_reported(node)) {
            return self.doubtful.clone();
        }
        let mut all = Vector::new();
        self.reported().for_each(|have| all.merge(have));
        all.common(&self.doubtful)
    }
}
