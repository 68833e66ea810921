//! Decides which node handles the items of an author that is gone.
//!
//! Normally each node's reader handles that node's own items. Series of facts are not taken over.
//!
//! An author is *absent* if it has no link to this node, or cannot work because it is starting or refuses
//! messages. It is *gone* once it has been absent for 30 s in which none of its items has arrived. One node,
//! its *successor*, then *adopts* the items that the author's reader of the log has not handled.
//!
//! An author that is gone may still run behind a partition. Its last items are then handled twice. A node
//! that cannot work takes over nothing.

use super::Positions;
use crate::{
    log::Vector,
    model::{NodeId, Timestamp},
    replica::select,
};
use std::{collections::BTreeMap, time::Duration};

/// After this time, an absent author is gone.
const GONE_AFTER: Duration = Duration::from_secs(30);
/// How often the stored positions of the reader are read while an author that is gone has unhandled items.
const CHECK_EVERY: Duration = Duration::from_secs(10);

/// The one of `nodes` that does the work of an absent node.
pub fn successor(absent: NodeId, nodes: impl Iterator<Item = NodeId>) -> Option<NodeId> {
    select(absent.0.into(), nodes.filter(|node| *node != absent))
}

#[derive(Debug)]
struct Absent {
    since: Timestamp,
    /// The sum of the highest numbers of the author's series. It changes when an item arrives.
    numbers: u64,
    is_gone: bool,
}

#[derive(Debug, Default)]
pub(super) struct Takeover {
    /// The nodes that can work.
    workers: Vec<NodeId>,
    absent: BTreeMap<NodeId, Absent>,
    /// Covers the items of the authors that are gone, handled or not, apart from facts.
    orphaned: Vector,
    /// The part of `orphaned` for which this node is the successor.
    adopted: Vector,
    next_check: Timestamp,
}

impl Takeover {
    /// Covers the items of other authors that this node handles.
    pub const fn adopted(&self) -> &Vector {
        &self.adopted
    }

    /// Notes which authors are gone. Returns whether the positions have to be read, because such an author
    /// has left items that this node has not handed out.
    ///
    /// `node` is this node, `end` covers its log, and `handed` covers what it has handed out to the reader or
    /// knows to be handled. `steady` is a monotonic time, and `workers` are the nodes that can work.
    pub fn observe(
        &mut self,
        steady: Timestamp,
        node: NodeId,
        workers: &[NodeId],
        end: &Vector,
        handed: &Vector,
    ) -> bool {
        self.workers = workers.to_vec();
        if workers.contains(&node) {
            self.update_absent(steady, end);
        } else {
            self.absent.clear();
        }

        let is_gone = |author: NodeId| self.absent.get(&author).is_some_and(|absent| absent.is_gone);
        self.adopted.retain(|id| is_gone(id.series.node));
        let mut orphaned = Vector::new();
        end.items().filter(|id| !id.series.facts && is_gone(id.series.node)).for_each(|id| orphaned.add(id));

        let is_due = !handed.includes(&orphaned) && (orphaned != self.orphaned || steady >= self.next_check);
        if is_due {
            self.next_check = steady.plus(CHECK_EVERY);
        }
        self.orphaned = orphaned;
        is_due
    }

    /// Updates `absent`: the authors that have items in `end`, and are not among the workers.
    fn update_absent(&mut self, steady: Timestamp, end: &Vector) {
        let mut sums: BTreeMap<NodeId, u64> = BTreeMap::new();
        for id in end.items().filter(|id| !self.workers.contains(&id.series.node)) {
            let sum = sums.entry(id.series.node).or_default();
            *sum = sum.wrapping_add(id.number);
        }

        // An absence begins again whenever an item of the author arrives.
        self.absent.retain(|author, absent| sums.get(author) == Some(&absent.numbers));
        for (author, numbers) in sums {
            let absent =
                self.absent.entry(author).or_insert(Absent { since: steady, numbers, is_gone: false });
            absent.is_gone = steady.since(absent.since) >= GONE_AFTER;
        }
    }

    /// Adopts the items of the gone authors whose successor `node` is. Returns whether there are new ones
    /// among them, for which the caller has to search the log again.
    pub fn adopt(&mut self, node: NodeId, positions: &Positions) -> bool {
        let runs_reader = |node: &NodeId| positions.running.contains(node);
        let is_mine = |author: NodeId| {
            // This node counts even if `running` lacks it. An author that does not run the reader leaves no
            // work.
            let able = self.workers.iter().copied().filter(runs_reader).chain([node]);
            runs_reader(&author) && successor(author, able) == Some(node)
        };

        let mut adopted = self.orphaned.clone();
        adopted.retain(|id| is_mine(id.series.node));
        let has_grown = !self.adopted.includes(&adopted);
        self.adopted = adopted;
        has_grown
    }
}
