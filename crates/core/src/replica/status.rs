//! What the driver can ask the state machine, for reads, health checks and metrics. Nothing here changes it.

use super::Replica;
use crate::{
    log::{Item, Vector},
    model::{NodeId, Timestamp, UserId},
    read::Position,
    store::StoreError,
};
use std::sync::Arc;

impl Replica {
    /// The items that this node has accepted, and that wait for the next batch.
    #[cfg(test)]
    pub(crate) fn waiting_items(&self) -> impl Iterator<Item = crate::log::ItemId> {
        self.writer.next_items().iter().map(|item| item.id)
    }

    /// The end of what this node has processed. Reads must not go beyond it.
    #[must_use]
    pub fn position(&self) -> Position {
        Position { seq: self.sessions.seq, vector: Arc::new(self.sessions.vector.clone()) }
    }

    /// Whether this node may serve users. A new node, or one that was down, has to catch up first. See also
    /// [`Self::suspension`].
    #[must_use]
    pub const fn is_ready(&self) -> bool {
        self.replication.is_ready() && self.suspension.is_none()
    }

    /// Whether everything that this node has written is on disk.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.writer.is_idle()
    }

    /// Whether other nodes have everything that this node has stored, so that its disk is not needed.
    #[must_use]
    pub fn is_replicated(&self) -> bool {
        self.replication.has_copy_of(self.writer.accepted())
    }

    /// Why the store does not accept messages at the moment.
    #[must_use]
    pub fn store_error(&self) -> Option<&StoreError> {
        self.refused.as_ref().or(self.reserve.error.as_ref())
    }

    /// What each linked node has on disk.
    pub fn peers(&self) -> impl Iterator<Item = (NodeId, &Vector)> {
        self.replication.have()
    }

    /// How many users are connected to this node, and how many to each other node.
    #[must_use]
    pub fn users_online(&self) -> (usize, Vec<(NodeId, usize)>) {
        self.online.counts()
    }

    /// The members of a chatroom.
    #[cfg(test)]
    pub(crate) fn room_members(&self, room: &crate::log::GroupKey) -> (usize, Vec<crate::read::Member>) {
        self.rooms.members(room.conversation(), usize::MAX, false)
    }

    /// How many of the newest 8,192 items each linked node lacks.
    #[must_use]
    pub fn lag(&self) -> Vec<(NodeId, usize)> {
        let lacks = |have: &Vector| self.recent.iter().filter(|item| !have.covers(item.id)).count();
        self.replication.have().map(|(peer, have)| (peer, lacks(have))).collect()
    }

    /// When the oldest item that a linked node lacks was accepted. Considers the newest 8,192 items.
    #[must_use]
    pub fn oldest_missing(&self) -> Option<Timestamp> {
        let is_missing = |item: &&Arc<Item>| self.replication.reported().any(|have| !have.covers(item.id));
        self.recent.iter().find(is_missing).map(|item| self.samples.accepted_at(item))
    }

    /// The node that is responsible for a user: it sends the user's push notifications.
    #[must_use]
    pub fn owner(&self, user: UserId) -> NodeId {
        self.online.owner(user)
    }

    /// Number of timestamps of other nodes that the clock has ignored, because they were too far ahead.
    #[must_use]
    pub const fn skewed(&self) -> u64 {
        self.skewed
    }
}
