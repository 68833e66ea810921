//! Shuts nodes out of the cluster for good.

use super::{INTERVAL, Membership, TIMEOUT, blocking};
use anyhow::{Context as _, bail, ensure};
use futures_util::future::join_all;
use hongyan_admin::Remove;
use hongyan_core::model::NodeId;
use hongyan_mesh::{MeshHandle, certs};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::{Duration, Instant},
};
use tracing::info;

/// A node of release 0.3 takes a removed node back while the two are linked. It is forgotten again after this time.
const FORGET_AGAIN: Duration = Duration::from_secs(60);

pub(super) fn too_old(node: &str) -> String {
    format!(
        "{node} runs an older version, which still accepts removed nodes and sends them all data. Upgrade it"
    )
}

impl Membership {
    pub(super) async fn remove_nodes(
        self: Arc<Self>,
        Remove { nodes, force }: Remove,
    ) -> anyhow::Result<Value> {
        let _command = self.command.lock().await;
        let own = &self.parts.config.node;
        let mesh = self.parts.mesh.as_ref().with_context(|| format!("{own} has no peers"))?;
        ensure!(!nodes.contains(own), "{own} is this node. Drain it, then run the command on another node");
        let mut others = self.others(mesh).await?;
        let before = self.roster();
        let new: Vec<_> = nodes.iter().filter(|node| !before.removed.contains(*node)).collect();
        for node in &new {
            certs::check_name(node)?;
            if !others.contains_key(&NodeId::of(node)) && !mesh.trust().has_invited(node) {
                let names: Vec<_> = others.values().map(String::as_str).collect();
                bail!(
                    "the cluster has no node {node}. Use a name, not an id or an address. Other nodes: {}",
                    names.join(", ")
                );
            }
        }
        let members: Vec<_> = new.into_iter().filter(|node| others.contains_key(&NodeId::of(node))).collect();
        let risks = self.risks(mesh, &members).await;
        ensure!(
            force || risks.is_empty(),
            "nothing was removed, because data could be lost:\n  {}\nIf the machine is lost or stolen, repeat the command with --force",
            risks.join("\n  ")
        );

        let replaced = blocking(&(mesh.trust().clone(), nodes.clone()), |(trust, nodes)| {
            trust.replace_authority(&nodes)
        })
        .await;
        mesh.change_roster(|roster| roster.removed.extend(nodes.iter().cloned()))?;
        let names = nodes.join(", ");
        info!(nodes = names, "nodes removed");
        let saved = blocking(mesh.trust(), |trust| trust.save()).await;
        let roster = self.roster();
        others.retain(|id, _| !roster.removed.iter().any(|node| NodeId::of(node) == *id));
        let confirmed = join_all(others.keys().map(|peer| self.send_roster(*peer, &roster))).await;
        saved.with_context(|| format!("{own} refuses {names} now, but cannot store that"))?;

        let mut lines: Vec<_> = risks.iter().map(|risk| format!("Warning: {risk}")).collect();
        lines.push(format!("Removed from the cluster: {names}."));
        if risks.is_empty() && !members.is_empty() {
            lines.push("Its drain has handed over all data. If it has run again since, without a link, keep its disk: the data of that time is only there.".into());
        }
        if replaced.context("the nodes are removed, but the authority is not replaced yet")? {
            lines.push(format!("{own} has created a new certificate authority. Invite further nodes here. Earlier invitations are void. A node that hongyan status does not list here has to be invited again, under its name."));
        }
        let mut failures = Vec::new();
        for ((id, name), _) in others.iter().zip(confirmed).filter(|(_, confirmed)| !confirmed) {
            if mesh.has_roster(*id) {
                failures.push(format!(
                    "{name} has not confirmed the removal. See hongyan status, and repeat the command"
                ));
            } else if mesh.is_linked(*id) {
                failures.push(too_old(name));
            } else {
                lines.push(format!("{name} is away. It refuses {names} from its first link with another member on. If a machine was stolen, block it in the firewall of {name} until then."));
            }
        }
        lines.push("Remove its address from DNS and load balancers. It knew all messages, and these secrets. If it was stolen, replace them:".into());
        lines.extend(self.secrets().iter().map(|secret| format!("  {secret}")));
        Ok(json!({ "lines": lines, "failures": failures }))
    }

    /// All other nodes that this one has heard of, with their names or ids.
    async fn others(&self, mesh: &MeshHandle) -> anyhow::Result<BTreeMap<NodeId, String>> {
        let status = self.parts.hub.status().await.context("the node shuts down")?;
        let ids = status.backlog.iter().map(|(id, _)| *id).chain(status.forgotten.iter().map(|(id, _)| *id));
        let mut all: BTreeMap<_, _> = ids.map(|id| (id, id.to_string())).collect();
        let roster = self.roster();
        let dialed = mesh.known().into_iter().map(|(name, _)| name.to_string());
        all.extend(
            roster
                .members()
                .map(|(name, _)| name.clone())
                .chain(dialed)
                .map(|name| (NodeId::of(&name), name)),
        );
        all.retain(|id, _| {
            *id != mesh.me().node && !roster.removed.iter().any(|node| NodeId::of(node) == *id)
        });
        Ok(all)
    }

    /// One sentence for each thing that may exist only on these nodes.
    async fn risks(&self, mesh: &MeshHandle, nodes: &[&String]) -> Vec<String> {
        let mut risks = Vec::new();
        if nodes.is_empty() {
            return risks;
        }
        if !self.parts.hub.is_ready() {
            risks.push(format!("{} is not ready, and may lack data.", self.parts.config.node));
        }
        for node in nodes {
            let id = NodeId::of(node);
            if mesh.is_linked(id) {
                risks.push(format!("{node} is running, and can have the only copy of messages and files. hongyan drain there hands them over."));
            } else if !self.drained.lock().keys().any(|(drained, _)| *drained == id) {
                risks.push(format!("{node} has not reported a drain in the last 15 minutes, so it can have the only copy of its latest messages."));
            }
        }
        let counts =
            || self.parts.files.status().map(|status| status.counts).filter(|counts| counts.unconfirmed == 0);
        let began = Instant::now();
        while counts().is_none() && began.elapsed() < TIMEOUT {
            tokio::time::sleep(INTERVAL).await;
        }
        match counts().map(|counts| counts.unavailable) {
            Some(0) => {}
            Some(files) => risks.push(format!("Uploaded files without a copy on the linked nodes: {files}.")),
            None => risks.push("The copies of uploaded files are still being counted.".into()),
        }
        risks
    }

    /// The secrets that all nodes have.
    fn secrets(&self) -> Vec<String> {
        let config = &self.parts.config;
        let mut secrets = Vec::new();
        for (app, _) in self.parts.apps.all() {
            let key = &app.key;
            secrets.push(format!(
                "the secret of the app {key}, which signs its tokens: hongyan app rotate {key} --overlap 0"
            ));
            let default = hongyan_config::App::default();
            if app.webhooks != default.webhooks {
                secrets.push(format!("the webhook settings of the app {key}"));
            }
            if app.oidc != default.oidc {
                secrets.push(format!("the OpenID Connect client secret of the app {key}"));
            }
        }
        let keys = [
            "store.url",
            "store.key_file",
            "files.s3_secret_key",
            "console.oidc_client_secret",
            "push.apns_key",
            "push.fcm_credentials",
            "push.gateway_url",
            "push.per_app",
        ];
        let set = hongyan_config::non_default(config).into_iter().filter(|(key, _)| keys.contains(key));
        secrets.extend(set.map(|(key, _)| format!("the credentials in {key}")));
        secrets.push(
            "the key of its HTTPS certificate, and the cluster's key for Web Push: see docs/security.md"
                .into(),
        );
        secrets
    }

    /// Lets the state machine stop waiting for removed nodes. Never returns.
    pub(super) async fn forget_removed(&self, mesh: &MeshHandle) {
        let hub = &self.parts.hub;
        let mut done = (BTreeSet::new(), Instant::now());
        loop {
            tokio::time::sleep(INTERVAL).await;
            let removed = &mesh.trust().roster().removed;
            if removed.is_empty() || *removed == done.0 && done.1.elapsed() < FORGET_AGAIN {
                continue;
            }
            let Some(status) = hub.status().await.filter(|status| status.ready) else { continue };
            let ids = removed.iter().map(|node| NodeId::of(node));
            let due: Vec<_> = ids.filter(|id| !status.forgotten.iter().any(|(node, _)| node == id)).collect();
            if hub.forget_all(&due).await.is_ok() {
                done = (removed.clone(), Instant::now());
            }
        }
    }
}
