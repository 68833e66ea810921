//! Begins and ends the suspension of a node, and knows which nodes do the work of those in trouble.
//!
//! A suspended node has started, but serves nobody: it ends all sessions, and accepts no items. It still
//! exchanges items with its peers. [`serving`](super) decides when.
//!
//! A node's timestamps never fall, so it has future timestamps if its clock was ahead and has been set back.
//! Their *lead* is how far they are ahead of the clock. Its peers *follow* them if their own timestamps are
//! as far ahead.

use super::{Evidence, is_confirmed};
use crate::{
    model::{Clock, NodeId},
    replica::{Fault, Kick, Observations, Replica, Suspension, Turn},
    store::Space,
};
use std::collections::BTreeSet;

impl Replica {
    /// Why this node serves nobody, although it may have caught up.
    #[must_use]
    pub const fn suspension(&self) -> Option<Suspension> {
        self.suspension
    }

    /// Whether this node may write items now.
    pub(in crate::replica) fn may_write(&self, turn: &Turn) -> bool {
        // A node that is not ready could reuse the numbers of items that its disk has lost.
        self.is_ready()
            && !self.wall.has_jumped()
            && !self.due_suspension(turn).is_some_and(Suspension::is_of_clock)
    }

    /// Whether this node is suspended or cannot reach its shared store. In both cases, it can miss an erasure
    /// although it is linked.
    ///
    /// Push notifications and the webhook events of messages wait while this is true. Status messages from
    /// other nodes are dropped.
    #[must_use]
    pub fn may_lack_erasures(&self) -> bool {
        let is_unreachable = self.writer.refused || self.writer.space == Space::Unresponsive;
        self.suspension.is_some() || self.options.store.is_some() && is_unreachable
    }

    /// Takes what the node has found out about its peers. Only the members of its cluster count. If the node
    /// has future timestamps, this also decides whether the members follow them.
    pub(in crate::replica) fn observe_peers(&mut self, turn: &Turn, observations: Observations) {
        self.observations = observations;
        let members = self.other_members();
        self.observations.clocks.retain(|clock| members.contains(&clock.node));
        self.count_others();

        if !self.has_future_timestamps(turn) || self.wall.has_jumped() {
            return;
        }

        let lead = self.lead(turn.now);
        let mut answers = Vec::new();
        for peer in &self.observations.clocks {
            let Some(has_reached) = peer.has_reached(lead) else { continue };
            // This call also records the answer. A peer that has not reached the timestamps does no harm
            // while it serves nobody, so its `false` is left out.
            let peer_serves = self.replication.compare_timestamps(peer.node, has_reached);
            if has_reached || peer_serves {
                answers.push(has_reached);
            }
        }
        self.is_followed = is_confirmed(&answers, members.len(), self.is_followed);
    }

    /// The other nodes of the cluster. Removed ones are left out even before replication forgets them,
    /// because forgetting takes a fact, which a suspended node cannot write.
    fn other_members(&self) -> BTreeSet<NodeId> {
        let mut members = self.replication.other_nodes(&self.writer);
        members.retain(|node| !self.observations.removed.contains(node));
        members
    }

    /// Whether this node's timestamps are far ahead of its clocks, as after a clock was set back.
    fn has_future_timestamps(&self, turn: &Turn) -> bool {
        self.lead(turn.now) > Clock::MAX_LEAD && self.options.fault != Some(Fault::TrustOwnTimestamps)
    }

    /// Updates the cached number of other nodes. Counting them in each turn would be too expensive.
    pub(in crate::replica) fn count_others(&mut self) {
        // `founders` is `None` if the node never links to peers.
        let has_mesh = self.options.founders.is_some();
        let others = if has_mesh { self.other_members().len() } else { 0 };
        // A new member has not confirmed that it follows this node's future timestamps.
        if others > self.others {
            self.is_followed = false;
        }
        self.others = others;
    }

    /// The suspension that is due now. Its reason can have arisen in this turn.
    fn due_suspension(&self, turn: &Turn) -> Option<Suspension> {
        let fault = self.options.fault;
        if fault == Some(Fault::NeverSuspend) {
            return None;
        }

        // A suspension for a revocation lasts until that is stored, even if the store takes writes again.
        let is_stuck = self.suspension == Some(Suspension::Revocation) || self.writer.is_blocked();
        let evidence = Evidence {
            has_gap: self.writer.has_gap && fault != Some(Fault::ServeWithGap),
            // A clogged stream has so many facts queued that the peer may be holding back a revocation.
            lacks_revocation: self.writer.misses_recall
                || is_stuck
                    && (!self.writer.revocations.is_empty() || self.replication.is_clogged(&self.writer)),
            has_unconfirmed_future: self.has_future_timestamps(turn) && !self.is_followed,
            others: self.others,
            observations: &self.observations,
        };
        evidence.suspension()
    }

    /// Begins or ends the suspension. Call it in each turn, before ended sessions are removed.
    pub(in crate::replica) fn check_suspension(&mut self, turn: &mut Turn) {
        self.writer.misses_recall &= self.writer.refuses();
        self.suspension = self.due_suspension(turn);
        self.writer.has_future_timestamps = self.has_future_timestamps(turn);
        // Once the time has caught up, later future timestamps need a confirmation of their own.
        self.is_followed &= self.writer.has_future_timestamps || self.wall.has_jumped();
        self.writer.doubts_clock = self.suspension.is_some_and(Suspension::is_of_clock);

        if self.suspension.is_some() {
            // Sorted, so that the same inputs cause the same order of effects.
            let mut users: Vec<_> = self.sessions.users.keys().copied().collect();
            users.sort_unstable();
            users.into_iter().for_each(|user| self.sessions.kick(turn, user, Kick::Stale));
        }
    }

    /// The nodes that can work, among this one and its peers. They do the work of all others.
    #[must_use]
    pub fn workers(&self) -> Vec<NodeId> {
        let unable = self.unable();
        self.replication.linked().chain([self.options.node]).filter(|node| !unable.contains(node)).collect()
    }

    /// The other members of the cluster that are not linked.
    #[must_use]
    pub fn unlinked(&self) -> Vec<NodeId> {
        let linked = self.replication.linked().collect();
        self.replication.other_nodes(&self.writer).difference(&linked).copied().collect()
    }

    /// The peers that have started, and whose stores refuse messages.
    #[must_use]
    pub fn refusing_peers(&self) -> Vec<NodeId> {
        self.replication.refusing().collect()
    }

    /// The nodes that cannot work, because they are starting or refuse messages. If that is true of this node
    /// and all its peers, the list is empty, so that each does what it can.
    pub(in crate::replica) fn unable(&self) -> Vec<NodeId> {
        let mut unable: Vec<_> = self.replication.starting_or_refusing().collect();
        if !self.is_ready() || self.writer.refuses() {
            unable.push(self.options.node);
        }
        // Only the linked peers and this node can be in the list, so a longer list has all of them.
        if unable.len() > self.replication.linked().count() {
            unable.clear();
        }
        unable
    }
}
