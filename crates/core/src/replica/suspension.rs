//! When a node that has started refuses to serve, and which nodes do the work of those in trouble.
//!
//! A node is *suspended* if it knows of a revocation and cannot store it, because its reserve is used up or its store does not respond.
//! It would admit banned users and show erased data, so it ends all sessions and is not ready until the revocation is stored.
//! A node that is cut off or behind knows of none, and serves.
//!
//! A node with a [gap](super::Input::Gap) is suspended until an operator replaces its store.

use super::{Fault, Kick, Replica, Turn};
use crate::{
    log::{Body, Fact, FactKey, MemberSetting, Table},
    model::NodeId,
    store::Space,
};

/// Whether an item is a revocation: a fact that ends somebody's access, or deletes a file or an hourly log.
pub(super) fn is_revocation(body: &Body) -> bool {
    ends_access(body)
        || matches!(
            body,
            Body::Fact(FactKey::Record(Table::FILES | Table::CONSOLE_LOGINS, ..), Fact { value: None, .. })
        )
        || matches!(
            body,
            Body::Fact(FactKey::Record(Table::DELETED_LOGS | Table::CONSOLE_REVOCATIONS, ..), _)
        )
}

/// Whether an item ends the access of a user or of an app.
pub(super) fn ends_access(body: &Body) -> bool {
    let Body::Fact(key, fact) = body else { return false };
    match key {
        FactKey::Banned(_)
        | FactKey::TokensBefore(_)
        | FactKey::Member(MemberSetting::Banned, ..)
        | FactKey::Record(
            Table::ERASURES
            | Table::DEACTIVATED
            | Table::REMOVED_USERS
            | Table::SESSION_ENDS
            | Table::SIGN_OUTS,
            ..,
        ) => fact.value.is_some(),
        FactKey::Record(Table::APPS, ..) => true,
        _ => false,
    }
}

impl Replica {
    /// Whether this node serves nobody, because it cannot store a revocation or has a gap.
    #[must_use]
    pub const fn is_suspended(&self) -> bool {
        self.is_suspended
    }

    /// Whether this node is suspended or cannot reach its shared store. In both cases, it can miss an erasure although it is linked.
    ///
    /// Push notifications and the webhook events of messages wait while this is true. Status messages from other nodes are dropped.
    #[must_use]
    pub fn may_lack_erasures(&self) -> bool {
        let is_unreachable = self.writer.refused || self.writer.space == Space::Unresponsive;
        self.is_suspended || self.options.store.is_some() && is_unreachable
    }

    /// Begins or ends the suspension. Call it in each turn, before ended sessions are removed.
    pub(super) fn check_suspension(&mut self, turn: &mut Turn) {
        let has_gap = self.writer.has_gap && self.options.fault != Some(Fault::ServeWithGap);
        if !self.is_suspended && !has_gap && !self.writer.is_blocked()
            || self.options.fault == Some(Fault::NeverSuspend)
        {
            return;
        }
        self.is_suspended =
            has_gap || !self.writer.revocations.is_empty() || self.replication.is_clogged(&self.writer);
        if self.is_suspended {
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

    /// The peers that have started, and whose stores refuse messages.
    #[must_use]
    pub fn refusing_peers(&self) -> Vec<NodeId> {
        self.replication.refusing().collect()
    }

    /// The nodes that cannot work, because they are starting or refuse messages. If this is true of all, each does what it can.
    pub(super) fn unable(&self) -> Vec<NodeId> {
        let mut unable: Vec<_> = self.replication.unable().collect();
        if !self.is_ready() || self.writer.refuses() {
            unable.push(self.options.node);
        }
        if unable.len() > self.replication.linked().count() {
            unable.clear();
        }
        unable
    }
}
