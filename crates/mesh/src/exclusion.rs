//! Applies the roster to links.
//!
//! Invariant: two nodes exchange their rosters before their link carries anything. A node that was away thus
//! closes its link with a removed node before it gets newer data from the others.

use super::{
    ConnectError, MeshHandle,
    shared::Shared,
    streams::{read_error, write_error},
    trust::{Roster, Trust, TrustError},
};
use hongyan_core::model::NodeId;
use quinn::{Connection, RecvStream, SendStream};
use std::sync::Arc;

/// Largest encoded roster in bytes.
const MAX_ROSTER: usize = 1 << 20;

impl Shared {
    pub(super) fn is_removed(&self, node: &str) -> bool {
        self.trust.roster().removed.contains(node)
    }

    /// Whether the roster allows a link with a node. The node must not be removed. If the cluster issues its
    /// own certificates (it has an *authority*), the roster must also list the key of the connection.
    pub(super) fn check_roster(&self, node: &str, connection: &Connection) -> Result<(), ConnectError> {
        let roster = self.trust.roster();
        let key = || crate::trust::public_key(&crate::tls::peer_certificate(connection)?);
        if roster.removed.contains(node) {
            Err(ConnectError::Removed)
        } else if roster.authority.is_some()
            && roster.admitted(node).is_none_or(|entry| key().as_ref() != Some(&entry.key))
        {
            Err(ConnectError::Certificate(format!("the current authority has not admitted {node}")))
        } else {
            Ok(())
        }
    }

    /// Closes the links that the roster does not allow.
    pub(super) fn enforce_roster(&self) {
        for link in self.links.all() {
            if let Err(error) = self.check_roster(&link.peer.member.name, &link.connection) {
                link.connection.close(error.code(), &error.reason());
            }
        }
    }

    fn change_roster(&self, change: impl FnOnce(&mut Roster)) -> Result<(), TrustError> {
        self.trust.change(|roster| {
            change(roster);
            Ok(())
        })?;
        self.enforce_roster();
        Ok(())
    }

    /// Records the removal of this node, if the peer has closed the connection for that reason. A peer that
    /// is removed itself is not believed.
    pub(super) fn note_removal(&self, peer: &str, connection: &Connection) {
        if connection.close_reason().map(ConnectError::from) == Some(ConnectError::Removed)
            && !self.is_removed(peer)
        {
            // This fails only with a full roster. The others refuse this node anyway.
            let _ = self.change_roster(|roster| roster.removed.extend([self.me.name.to_string()]));
        }
    }

    /// The part of the handshake after the hellos. A roster is sent as its length in four bytes, big-endian,
    /// and a postcard value.
    pub(super) async fn exchange_rosters(
        &self,
        peer: &str,
        send: &mut SendStream,
        receive: &mut RecvStream,
    ) -> Result<(), ConnectError> {
        const INVALID: ConnectError = ConnectError::Protocol("invalid roster");
        // A removed node gets an empty roster.
        let shown = if self.is_removed(peer) { Arc::default() } else { self.trust.roster() };
        let own = postcard::to_vec(&*shown).map_err(|_| INVALID)?;
        send.write_all(&[&(own.len() as u32).to_be_bytes()[..], &own].concat()).await.map_err(write_error)?;

        let mut length = [0; 4];
        receive.read_exact(&mut length).await.map_err(read_error)?;
        let length = u32::from_be_bytes(length) as usize;
        if length > MAX_ROSTER {
            return Err(INVALID);
        }
        let mut theirs = vec![0; length];
        receive.read_exact(&mut theirs).await.map_err(read_error)?;

        self.merge_roster(peer, postcard::from_bytes(&theirs).map_err(|_| INVALID)?).map_err(|_| INVALID)
    }

    /// Adds the roster of a peer to this node's. That of a removed peer changes nothing; its removals are
    /// only kept for [`MeshHandle::disputed_removals`].
    fn merge_roster(&self, peer: &str, theirs: Roster) -> Result<(), TrustError> {
        self.change_roster(|roster| {
            if !roster.removed.contains(peer) {
                roster.merge(theirs);
            } else if theirs.is_valid() {
                self.disputed.lock().insert(peer.into(), theirs.removed);
            }
        })
    }
}

impl MeshHandle {
    /// The roster and the keys of this node.
    #[must_use]
    pub fn trust(&self) -> &Arc<Trust> {
        &self.shared.trust
    }

    /// Changes the roster in memory, and closes the links that it no longer allows.
    pub fn change_roster(&self, change: impl FnOnce(&mut Roster)) -> Result<(), TrustError> {
        self.shared.change_roster(change)
    }

    /// Like [`Self::change_roster`], with what a linked node knows.
    ///
    /// # Errors
    /// If the result would be invalid, or the link has ended.
    pub fn merge_roster(&self, peer: NodeId, theirs: Roster) -> Result<(), TrustError> {
        let link =
            self.shared.links.get(peer).ok_or_else(|| TrustError::Refused("the link has ended".into()))?;
        self.shared.merge_roster(&link.peer.member.name, theirs)
    }

    /// Pairs of a removed node, and a node that it has removed but this one has not. Only an operator can
    /// tell which of them is right.
    #[must_use]
    pub fn disputed_removals(&self) -> Vec<(String, String)> {
        let claims = self.shared.disputed.lock().clone();
        let pairs =
            claims.into_iter().flat_map(|(by, nodes)| nodes.into_iter().map(move |node| (by.clone(), node)));
        pairs.filter(|(_, node)| !self.shared.is_removed(node)).collect()
    }
}
