//! When a node that has started may serve users, and whether it begins a new epoch then.
//!
//! A node is *complete* once it has caught up with the cluster. Peers *report* whether they are complete, and
//! a version vector of the items on their disks.
//!
//! A node numbers the items that it writes, and a vector holds only the highest number of each series. If the
//! disk has lost some of the node's own items, higher numbers would hide the loss. A node whose disk may have
//! lost some therefore begins a new epoch.

use super::{Fault, Link, Replication, Turn, Writer};
use crate::{
    log::{ItemId, Vector},
    model::{NodeId, Timestamp},
    store::Space,
};
use std::{collections::BTreeMap, time::Duration};

/// How long a node with a complete disk waits for its peers after a start. Also how long a node waits for
/// missing reports before it begins an epoch.
const ALONE_AFTER: Duration = Duration::from_secs(3);

/// Whether this node may serve users.
#[derive(Debug)]
pub(super) enum Joining {
    /// The node has caught up with a complete peer, or has started without one.
    Done,
    /// The node is still catching up, and serves nobody.
    Behind {
        /// The first version vector that each complete peer has reported. Reaching one of them is enough.
        goals: BTreeMap<NodeId, Vector>,
        /// When a complete peer last reported, or else when this node started.
        heard: Timestamp,
        /// Whether this node's store had already caught up before this start.
        complete: bool,
        /// The items of a store that this node has given up, see
        /// [`Options::required`](crate::replica::Options::required).
        required: Vector,
    },
}

impl Replication {
    /// Lets this node serve users once it has the items of any store that it has given up, and one of these
    /// holds:
    ///
    /// * It has caught up with a complete peer.
    /// * Its store was complete before, and no complete peer has reported for [`ALONE_AFTER`].
    /// * It founds a new cluster: neither it nor any of its peers has data.
    ///
    /// Unless the reports of all nodes show that its disk has lost nothing, it waits a little, and begins a
    /// new epoch as a precaution. It begins none if its epoch has no items yet, or it has no spare epoch.
    pub(super) fn join(&mut self, turn: &Turn, writer: &mut Writer) {
        let Joining::Behind { goals, heard, complete, required } = &self.joining else { return };

        // A node with a full store cannot get the messages. If its store was complete before, the facts, such
        // as bans, are enough.
        let skips_messages = *complete && writer.space != Space::Free;
        let is_reached = |item: ItemId| writer.stored.covers(item) || skips_messages && !item.series.facts;
        let caught_up = goals.values().any(|goal| goal.items().all(is_reached));

        let is_alone = *complete && goals.is_empty() && turn.steady.since(*heard) > ALONE_AFTER;
        let is_empty_peer = |link: &Link| link.reported && !link.complete && link.have.is_empty();
        let founds_cluster = !complete
            && writer.accepted().is_empty()
            && self.links.len() >= self.founders
            && self.links.values().all(is_empty_peer);

        // A node that has given up its store first needs the items of that store again.
        let is_refilled = writer.stored.includes(required) || self.fault == Some(Fault::ServeBeforeRefill);
        if !(caught_up || is_alone || founds_cluster) || !is_refilled {
            return;
        }

        let has_lost_nothing = caught_up && self.have_all_reported(writer);
        let needs_epoch =
            !has_lost_nothing && writer.can_begin_epoch() && self.fault != Some(Fault::TrustDisk);
        // Wait a little for the missing reports, because they may make the new epoch unnecessary.
        if !needs_epoch || turn.steady.since(writer.started) > ALONE_AFTER {
            self.joined(writer, needs_epoch);
        }
    }

    /// Whether all nodes have reported what they have. Until then, the disk may lack some of this node's own
    /// items.
    fn have_all_reported(&self, writer: &Writer) -> bool {
        self.links.len() >= self.founders
            && self.other_nodes(writer).into_iter().all(|node| self.has_reported(node))
    }

    /// Lets this node serve users from now on. With `new_epoch`, it first begins a new epoch.
    fn joined(&mut self, writer: &mut Writer, new_epoch: bool) {
        if new_epoch {
            writer.begin_epoch();
        }
        writer.complete();
        self.new_epochs.clear();
        self.joining = Joining::Done;
    }

    /// Sets the number of other nodes that start a new cluster together with this one.
    pub fn set_founders(&mut self, turn: &Turn, founders: usize, writer: &mut Writer) {
        self.founders = founders;
        self.join(turn, writer);
    }

    /// An operator has decided that this node's data is the one to continue with.
    pub fn authorize(&mut self, writer: &mut Writer) {
        // A *gap*: a peer has items of this node's current series that the store lacks, although its vector
        // covers them.
        let had_gap = std::mem::take(&mut writer.has_gap);
        self.joined(writer, had_gap || writer.can_begin_epoch());
    }
}
