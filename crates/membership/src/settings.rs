//! Compares the settings of this node with those of linked nodes, and with its file. They change only with a
//! restart, so each link is asked once.

use super::{INTERVAL, Membership, TIMEOUT};
use crate::decisions::settings::{Difference, Summary};
use hongyan_config::Config;
use hongyan_core::model::NodeId;
use hongyan_hub::peer_calls::{PeerCalls, Service};
use hongyan_support::task::blocking;
use parking_lot::Mutex;
use std::{collections::BTreeMap, sync::Arc};

/// The answer is a [`Summary`].
const SERVICE: Service = Service::Settings;

/// The shared settings of this node and of the linked ones.
pub struct Comparison {
    node: String,
    own: Summary,
    calls: PeerCalls,
    /// By link: the peer, and when its link came up.
    others: Mutex<BTreeMap<(NodeId, u64), Summary>>,
}

impl Comparison {
    pub(super) fn new(config: &Config, database: Option<u64>, calls: &PeerCalls) -> Arc<Self> {
        let own = Summary::of(config, database);
        let answer = own.clone();
        calls.answer(SERVICE, move |_, (): ()| std::future::ready(answer.clone()));
        Arc::new(Self { node: config.node.clone(), own, calls: calls.clone(), others: Mutex::default() })
    }

    /// Never returns.
    pub(super) async fn run(&self) {
        loop {
            let links = self.calls.links();
            self.others.lock().retain(|link, _| links.contains(link));
            for link in links {
                if self.others.lock().contains_key(&link) {
                    continue;
                }

                let (peer, _) = link;
                if let Ok(summary) = self.calls.call(peer, SERVICE, &(), TIMEOUT).await {
                    self.others.lock().insert(link, summary);
                }
            }
            tokio::time::sleep(INTERVAL).await;
        }
    }

    /// Whether this node or a linked one uses the database.
    pub(super) fn has_database(&self, id: u64) -> bool {
        self.others.lock().values().chain([&self.own]).any(|summary| summary.database == Some(id))
    }

    /// `name` returns the name of another node.
    pub fn differences(&self, name: impl Fn(NodeId) -> String) -> Vec<Difference> {
        let mut differences = Vec::new();
        for ((other, _), theirs) in &*self.others.lock() {
            differences.extend(self.own.differences(&self.node, theirs, &name(*other)));
        }
        differences
    }
}

impl Membership {
    /// The keys that were changed in the configuration file, and take effect after a restart.
    pub async fn pending_settings(self: &Arc<Self>) -> Vec<&'static str> {
        let Ok(Ok(reading)) = tokio::time::timeout(INTERVAL, self.reading.clone().acquire_owned()).await
        else {
            return Vec::new();
        };
        let pending = blocking(self, move |this| {
            let _reading = reading;
            let Some((sources, started)) = &this.parts.sources else { return Ok(Vec::new()) };
            // A pipe can be read only once.
            if !sources.file.as_ref().is_some_and(|file| file.is_file()) {
                return Ok(Vec::new());
            }
            anyhow::Ok(hongyan_config::need_restart(started, &hongyan_config::load(sources)?.config))
        });
        // A disk that hangs must not hold up the status.
        tokio::time::timeout(INTERVAL, pending).await.ok().and_then(Result::ok).unwrap_or_default()
    }
}
