//! Keeps the keys, the certificates for links and the roster on disk current.
//!
//! One member holds the key of the cluster's certificate authority, and issues the certificates.

use super::{INTERVAL, Membership, Parts, TIMEOUT, origin};
use anyhow::{Context as _, anyhow};
use hongyan_core::model::NodeId;
use hongyan_hub::peer_calls::Service;
use hongyan_mesh::MeshHandle;
use hongyan_support::{disk, task::blocking};
use std::time::{Duration, Instant};
use tracing::info;

/// The answer is a new certificate for the caller.
const RENEW: Service = Service::RenewCertificate;
/// Time between two checks of the keys and certificates on disk, while they are right.
const FILES_INTERVAL: Duration = Duration::from_secs(60);

impl Membership {
    pub(super) fn answer_renewals(&self, mesh: &MeshHandle) {
        let trust = mesh.trust().clone();
        self.parts.calls.answer(RENEW, move |peer, name: String| {
            let trust = trust.clone();
            async move {
                if NodeId::of(&name) != peer {
                    return Err("the name is that of another node".to_owned());
                }
                blocking(&trust, move |trust| trust.issue(&name)).await.map_err(|error| error.to_string())
            }
        });
    }

    /// Writes the roster, and renews the authority and this node's certificate. Never returns.
    pub(super) async fn keep_files_current(&self, mesh: &MeshHandle) {
        let Parts { hub, calls, .. } = &self.parts;
        let job = hub.jobs().register("node_certificates");
        // The files are updated when this state changes, and otherwise at the time `due`.
        let mut last = None;
        let mut due = Instant::now();
        let mut pause = Duration::ZERO;
        loop {
            let run = job.due(pause).await;
            pause = INTERVAL;
            let state = Some((self.roster(), calls.links(), hub.is_ready()));
            if last == state && Instant::now() < due && !run.is_requested() {
                continue;
            }
            last = state;

            let result = self.update_files(mesh).await;
            due = Instant::now() + if result.is_ok() { FILES_INTERVAL } else { TIMEOUT };
            run.finish(&result);
        }
    }

    async fn update_files(&self, mesh: &MeshHandle) -> anyhow::Result<()> {
        let Parts { config, hub, .. } = &self.parts;
        let trust = mesh.trust();
        let saved = blocking(trust, |trust| trust.save().and_then(|()| trust.repair()));
        saved.await.context("cannot store which nodes belong to the cluster")?;
        if !hub.is_ready() {
            return Ok(());
        }

        if config.managed {
            origin::mark(hub, &self.roster()).await.context("cannot store the id of its cluster")?;
            // The file `required` says what a node that was restored from a backup has to copy. A node that
            // is ready has done so.
            blocking(&config.data_directory().cluster(), |cluster| disk::remove(&cluster.required()))
                .await
                .context("cannot write its data directory")?;
        }

        let replaced = blocking(trust, |trust| trust.replace_authority(&[])).await;
        if replaced.context("cannot create a new authority")? {
            info!("this node has replaced the cluster's certificate authority, whose key is gone");
        }
        self.renew_certificate(mesh).await
    }

    /// Gets a new certificate for links from the node with the key of the authority, if that is due.
    async fn renew_certificate(&self, mesh: &MeshHandle) -> anyhow::Result<()> {
        let Parts { config, calls, .. } = &self.parts;
        let trust = mesh.trust();
        let Some(holder) = blocking(trust, |trust| anyhow::Ok(trust.renewal_from())).await? else {
            return Ok(());
        };

        let renewal = async {
            let certificate = if holder == config.node {
                blocking(&(trust.clone(), holder.clone()), |(trust, node)| trust.issue(&node)).await?
            } else {
                let answer: Result<String, String> =
                    calls.call(NodeId::of(&holder), RENEW, &config.node, TIMEOUT).await?;
                answer.map_err(|why| anyhow!(why))?
            };
            blocking(trust, move |trust| trust.renew(&certificate)).await
        };
        renewal.await.with_context(|| format!("cannot get a new certificate for its links from {holder}"))?;
        info!(holder, "certificate for links renewed");
        Ok(())
    }
}
