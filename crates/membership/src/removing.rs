//! Shuts nodes out of the cluster for good.
//!
//! Each node stores the roster, and refuses links of the removed nodes.

use super::{
    INTERVAL, Membership, TIMEOUT,
    decisions::removing::{self as decisions, Outcome, Unconfirmed},
};
use anyhow::{Context as _, ensure};
use futures_util::future::join_all;
use hongyan_admin::{Remove, answers::NodeRemoval};
use hongyan_core::model::NodeId;
use hongyan_mesh::{MeshHandle, trust::Roster};
use hongyan_support::task::blocking;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::{Duration, Instant},
};
use tracing::info;

/// A node whose roster still lacks the removal takes a removed node back while the two are linked. After this
/// time, the state machine is therefore told again to forget it.
const FORGET_AGAIN: Duration = Duration::from_secs(60);

impl Membership {
    /// Runs `hongyan node remove`: checks what could be lost, replaces the certificate authority if one of
    /// the nodes holds its key, changes the roster, and sends it to the remaining nodes.
    pub(super) async fn remove_nodes(
        self: Arc<Self>,
        Remove { nodes, force }: Remove,
    ) -> anyhow::Result<NodeRemoval> {
        let _command = self.command.lock().await;
        let own = &self.parts.config.node;
        let mesh = self.parts.mesh.as_ref().with_context(|| format!("{own} has no peers"))?;
        ensure!(!nodes.contains(own), "{own} is this node. Drain it, then run the command on another node");

        let mut others = self.others(mesh).await?;
        let is_invited = |node: &str| mesh.trust().has_invited(node);
        let members = decisions::members(&nodes, &self.roster().removed, &others, is_invited)?;
        let risks = self.risks(mesh, &members).await;
        ensure!(
            force || risks.is_empty(),
            "nothing was removed, because data could be lost:\n  {}\nIf the machine is lost or stolen, \
             repeat the command with --force",
            risks.join("\n  ")
        );

        // The removal takes effect even if this step or `save` fails, so their errors are reported later.
        let state = (mesh.trust().clone(), nodes.clone());
        let replaced = blocking(&state, |(trust, nodes)| trust.replace_authority(&nodes)).await;
        mesh.change_roster(|roster| roster.removed.extend(nodes.iter().cloned()))?;
        let names = nodes.join(", ");
        info!(nodes = names, "nodes removed");
        let saved = blocking(mesh.trust(), |trust| trust.save()).await;

        let roster = self.roster();
        others.retain(|id, _| !is_removed(&roster, *id));
        let confirmed = join_all(others.keys().map(|peer| self.send_roster(*peer, &roster))).await;
        saved.with_context(|| format!("{own} refuses {names} now, but cannot store that"))?;
        let has_new_authority =
            replaced.context("the nodes are removed, but the authority is not replaced yet")?;

        let silent = others.iter().zip(confirmed).filter(|(_, has_confirmed)| !has_confirmed);
        let outcome = Outcome {
            own,
            names: &names,
            had_members: !members.is_empty(),
            risks,
            has_new_authority,
            unconfirmed: silent.map(|((id, name), _)| (name.as_str(), why_unconfirmed(mesh, *id))).collect(),
            secrets: decisions::secrets(
                &self.parts.config,
                self.parts.apps.all().into_iter().map(|(app, _)| app),
            ),
        };
        Ok(NodeRemoval { lines: outcome.lines(), failures: outcome.failures() })
    }

    /// All other nodes that this one has heard of, with their names or ids.
    async fn others(&self, mesh: &MeshHandle) -> anyhow::Result<BTreeMap<NodeId, String>> {
        let status = self.parts.hub.status().await.context("the node shuts down")?;
        let ids = status.backlog.iter().map(|(id, _)| *id).chain(status.forgotten.iter().map(|(id, _)| *id));
        let mut all: BTreeMap<_, _> = ids.map(|id| (id, id.to_string())).collect();

        let roster = self.roster();
        let dialed = mesh.known().into_iter().map(|(name, _)| name.to_string());
        let members = roster.members().map(|(name, _)| name.clone());
        all.extend(members.chain(dialed).map(|name| (NodeId::of(&name), name)));

        all.retain(|id, _| *id != mesh.me().node && !is_removed(&roster, *id));
        Ok(all)
    }

    /// One sentence for each thing that may exist only on these nodes.
    async fn risks(&self, mesh: &MeshHandle, nodes: &[&str]) -> Vec<String> {
        let mut risks = Vec::new();
        if nodes.is_empty() {
            return risks;
        }

        if !self.parts.hub.is_ready() {
            risks.push(format!("{} is not ready, and may lack data.", self.parts.config.node));
        }
        for node in nodes {
            let id = NodeId::of(node);
            let is_drained = self.drained.lock().keys().any(|(drained, _)| *drained == id);
            risks.extend(decisions::risk_of_node(node, mesh.is_linked(id), is_drained));
        }
        risks.extend(decisions::risk_of_files(self.unavailable_files().await));
        risks
    }

    /// The number of uploaded files without a copy on the linked nodes. `None` if they are not counted in
    /// time.
    async fn unavailable_files(&self) -> Option<usize> {
        let began = Instant::now();
        loop {
            let counts = self.parts.files.status().map(|status| status.counts);
            match counts {
                Some(counts) if counts.unconfirmed == 0 => return Some(counts.unavailable),
                _ if began.elapsed() >= TIMEOUT => return None,
                _ => tokio::time::sleep(INTERVAL).await,
            }
        }
    }

    /// Lets the state machine *forget* the removed nodes, so that it no longer waits for them. Never returns.
    pub(super) async fn forget_removed(&self, mesh: &MeshHandle) {
        let hub = &self.parts.hub;
        let mut forgotten = BTreeSet::new();
        let mut forgotten_at = Instant::now();
        loop {
            tokio::time::sleep(INTERVAL).await;
            let removed = &mesh.trust().roster().removed;
            let is_recently_forgotten = *removed == forgotten && forgotten_at.elapsed() < FORGET_AGAIN;
            if removed.is_empty() || is_recently_forgotten {
                continue;
            }

            let Some(status) = hub.status().await.filter(|status| status.ready) else { continue };
            let ids = removed.iter().map(|node| NodeId::of(node));
            let due: Vec<_> = ids.filter(|id| !status.forgotten.iter().any(|(node, _)| node == id)).collect();
            if hub.forget_all(&due).await.is_ok() {
                forgotten.clone_from(removed);
                forgotten_at = Instant::now();
            }
        }
    }
}

fn is_removed(roster: &Roster, id: NodeId) -> bool {
    roster.removed.iter().any(|node| NodeId::of(node) == id)
}

fn why_unconfirmed(mesh: &MeshHandle, node: NodeId) -> Unconfirmed {
    if mesh.is_linked(node) { Unconfirmed::Failed } else { Unconfirmed::Away }
}
