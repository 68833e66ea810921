//! The settings of a [`Replica`](super::Replica), and what it has to know of the node's past at its start.

use super::Fault;
use crate::{
    log::Vector,
    model::{NodeId, Timestamp},
};

/// Settings of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// The node.
    pub node: NodeId,
    /// Number of other nodes that start a new cluster together with this one. `None` if it will never have
    /// peers.
    pub founders: Option<usize>,
    /// Whether items are acknowledged only after another node has stored them, as long as one is linked.
    pub replicated: bool,
    /// Bytes of accepted items that may wait for the disk. Beyond that, requests are refused as busy.
    pub pending: usize,
    /// Bytes that a session may be sent before it acknowledges the first of them.
    pub window: usize,
    /// Messages per second that each chatroom accepts from its members.
    pub room_rate: u32,
    /// Identifies the store if other nodes use it, too.
    pub store: Option<u64>,
    /// When the files of the store were created, or zero. If that is after the node's last epoch began, the
    /// files are a copy, such as a backup.
    pub store_created: Timestamp,
    /// Covers the items that this node has written before, as noted outside the store. If the store lacks
    /// some, the store has returned to an older state.
    pub written: Vector,
    /// Covers the items of an earlier store that this node has given up. The node serves nobody until it has
    /// these items again.
    pub required: Vector,
    /// Covers the items that a repair of the store may have dropped. The vector of the store still covers
    /// them, so it does not show the loss.
    pub doubtful: Vector,
    /// All other members have confirmed that their clocks follow timestamps up to here. This matters only for
    /// timestamps in the future, which the node has stored while its clock was ahead.
    pub followed: Timestamp,
    /// Test only: a deliberate bug that the simulator must detect.
    pub fault: Option<Fault>,
}

impl Options {
    /// The settings of a node without peers.
    #[must_use]
    pub const fn alone(node: NodeId) -> Self {
        Self {
            node,
            founders: None,
            replicated: false,
            pending: 32 << 20,
            window: 1 << 20,
            room_rate: 30,
            store: None,
            store_created: Timestamp::ZERO,
            written: Vector::new(),
            required: Vector::new(),
            doubtful: Vector::new(),
            followed: Timestamp::ZERO,
            fault: None,
        }
    }
}
