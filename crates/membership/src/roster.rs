//! Spreads the roster, which lists the members and the removed nodes, and applies it to this node.

use super::{INTERVAL, Membership, TIMEOUT, decisions::problems};
use futures_util::future::join_all;
use hongyan_core::model::NodeId;
use hongyan_hub::{
    peer_calls::Service,
    problems::{Kind, Problem},
};
use hongyan_mesh::{MeshHandle, trust::Roster};
use hongyan_support::task::blocking;
use std::{collections::BTreeMap, sync::Arc};
use tracing::error;

/// The request is the caller's roster. The answer says whether the result is on disk.
const ROSTER: Service = Service::Roster;

impl Membership {
    /// The roster. Empty without a mesh.
    pub fn roster(&self) -> Arc<Roster> {
        self.parts.mesh.as_ref().map_or_default(|mesh| mesh.trust().roster())
    }

    pub(super) fn answer_rosters(&self, mesh: &MeshHandle) {
        let mesh = mesh.clone();
        self.parts.calls.answer(ROSTER, move |peer, theirs: Roster| {
            let mesh = mesh.clone();
            async move {
                mesh.merge_roster(peer, theirs).is_ok()
                    && blocking(mesh.trust(), |trust| trust.save()).await.is_ok()
            }
        });
    }

    /// Whether a peer has stored the roster.
    pub(super) async fn send_roster(&self, peer: NodeId, roster: &Roster) -> bool {
        self.parts.calls.call(peer, ROSTER, roster, TIMEOUT).await == Ok(true)
    }

    /// Sends each change of the roster over each link. Never returns.
    pub(super) async fn spread_roster(&self) {
        // By link: the roster that the peer has confirmed.
        let mut sent = BTreeMap::new();
        loop {
            let links = self.parts.calls.links();
            sent.retain(|link, _| links.contains(link));
            let roster = &self.roster();
            let due = links.into_iter().filter(|link| sent.get(link) != Some(roster));
            let sends = due.map(|link| async move {
                self.send_roster(link.0, roster).await.then(|| (link, roster.clone()))
            });
            let confirmed = join_all(sends).await;
            sent.extend(confirmed.into_iter().flatten());
            tokio::time::sleep(INTERVAL).await;
        }
    }

    /// Applies the roster again and again: stops this node if it is removed, and tells the mesh which nodes
    /// to dial. Also enters a new address of this node, and forgets drains that no longer count.
    pub(super) async fn follow_roster(&self, mesh: &MeshHandle) {
        let me = mesh.me();
        let mut addresses = BTreeMap::new();
        loop {
            let roster = self.roster();
            if roster.removed.contains(&*me.name) {
                error!("this node was removed from the cluster, and shuts down");
                // No other node would get what it accepts from now on.
                self.parts.hub.close();
                // If this fails, the others tell it again after its next start.
                let _ = blocking(mesh.trust(), |trust| trust.save()).await;
                return self.parts.lifecycle.stop_now();
            }

            roster.removed.iter().for_each(|node| mesh.forget(NodeId::of(node)));
            let known = mesh.known();
            for (node, entry) in roster.members() {
                let previous = addresses.insert(node.clone(), entry.address.clone());
                let has_moved = previous.as_ref() != Some(&entry.address);
                if has_moved || !known.iter().any(|(name, _)| **name == **node) {
                    mesh.remember(node.as_str().into(), entry.address.as_str().into());
                }
            }

            if roster.admitted(&me.name).is_some_and(|entry| *entry.address != *me.address) {
                // This cannot fail, because the mesh has validated its own address.
                let _ = mesh.change_roster(|roster| roster.move_to(&me.name, &me.address));
            }

            self.forget_old_drains();
            tokio::time::sleep(INTERVAL).await;
        }
    }

    /// What is wrong with the members of the cluster.
    pub fn problems(&self) -> Vec<Problem> {
        let own = &self.parts.config.node;
        let Some(mesh) = &self.parts.mesh else { return Vec::new() };
        if self.roster().removed.is_empty() {
            return Vec::new();
        }

        let problem = |(by, node): (String, String)| {
            Problem::new(Kind::AdmitsRemoved, problems::disputed_removal(own, &by, &node))
        };
        mesh.disputed_removals().into_iter().map(problem).collect()
    }
}
