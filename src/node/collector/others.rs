//! Adds the problems of the linked nodes to the status of this one.

use super::Collector;
use crate::node::status::{State, Status};
use futures_util::future::join_all;
use hongyan_admin::{Node as _, REPORT};
use hongyan_hub::peer_calls::CallError;
use serde::Deserialize;
use std::time::Duration;

/// Longer than a node waits for its state machine, and shorter than commands wait for the status.
const TIMEOUT: Duration = Duration::from_millis(2_500);

#[derive(Deserialize)]
struct Report {
    status: Pending,
    problems: Vec<Reported>,
}

#[derive(Deserialize)]
struct Pending {
    /// The keys that take effect after a restart.
    #[serde(default)]
    pending: Vec<String>,
}

fn needs_restart(node: &str, key: &str) -> String {
    format!("{key} was changed on {node}, and takes effect after a restart")
}

#[derive(Deserialize)]
struct Reported {
    kind: String,
    text: String,
}

impl Reported {
    /// Whether a problem of this node already says it.
    fn is_repeated(&self, own: &[String]) -> bool {
        match &*self.kind {
            // This node compares itself with all others.
            "apps_differ" | "settings_differ" => true,
            "no_link" => own.iter().any(|text| text.split(": ").next() == self.text.split(": ").next()),
            // These name their node, or concern the whole cluster.
            "store_refuses" | "incomplete" | "nodes_differ" | "damaged" | "admits_removed" | "epochs" => {
                own.contains(&self.text)
            }
            _ => false,
        }
    }
}

impl Collector {
    /// The status with the problems of all linked nodes.
    pub(super) async fn collect_all(&self) -> Status {
        let calls = &self.services.calls;
        // A drain follows the status, and must not wait for other nodes.
        let peers = if self.state() == State::Draining { Vec::new() } else { calls.linked() };
        let answers =
            join_all(peers.iter().map(|peer| calls.call::<_, Option<String>>(*peer, REPORT, &(), TIMEOUT)))
                .await;
        let pending = self.membership.pending_settings().await;
        let mut status = self.collect().await;
        status.differences.extend(pending.iter().map(|key| needs_restart(&self.node, key)));
        // This node asks for that itself, and then also stops counting the other node as a copy.
        let asked: Vec<_> =
            status.nodes.iter().map(|peer| hongyan_upkeep::incomplete::problem(&peer.node)).collect();
        let own = status.problems.clone();
        for (peer, answer) in peers.into_iter().zip(answers) {
            let name = self.name(peer);
            if answer == Err(CallError::UnknownService) || !status.is_linked(&name) {
                continue;
            }
            let Some(report) =
                answer.ok().flatten().and_then(|json| serde_json::from_str::<Report>(&json).ok())
            else {
                status
                    .problems
                    .push(format!("{name} has not said whether it has problems. Run hongyan status there"));
                continue;
            };
            status.differences.extend(report.status.pending.iter().map(|key| needs_restart(&name, key)));
            for problem in report.problems {
                if !problem.is_repeated(&own) && !asked.contains(&problem.text) {
                    status.problems.push(format!("{name} reports: {}", problem.text));
                }
            }
        }
        status
    }
}
