//! Adds the problems of the linked nodes to the status of this one.
//!
//! This node asks each linked node for its problems, and leaves out those that repeat one of its own.

use super::Collector;
use crate::node::status::{State, Status};
use futures_util::future::join_all;
use hongyan_admin::{Node as _, REPORT};
use hongyan_hub::problems::{Kind, Problem};
use hongyan_upkeep::incomplete;
use serde::Deserialize;
use std::time::Duration;

/// How long a peer may take to answer: longer than a node waits for its state machine, and shorter than
/// commands wait for the status.
const TIMEOUT: Duration = Duration::from_millis(2_500);

/// The part of a peer's answer to [`REPORT`] that is needed here.
#[derive(Deserialize)]
struct Report {
    status: Pending,
    problems: Vec<Problem>,
}

#[derive(Deserialize)]
struct Pending {
    /// The changed settings that take effect only after a restart.
    #[serde(default)]
    pending: Vec<String>,
}

fn needs_restart(node: &str, key: &str) -> String {
    format!("{key} was changed on {node}, and takes effect after a restart")
}

/// The node at the other end of a link that is missing.
fn unreachable_peer(problem: &Problem) -> Option<&str> {
    problem.peer.as_deref().filter(|_| problem.kind == Kind::NoLink)
}

/// Whether one of this node's `own` problems already says what another node reports.
fn is_repeated(reported: &Problem, own: &[Problem]) -> bool {
    match reported.kind {
        // This node compares its apps and settings with those of all others, so it finds these itself.
        Kind::AppsDiffer | Kind::SettingsDiffer => true,
        // Two nodes can give different causes for a missing link, so only the unreachable peer is compared.
        Kind::NoLink => unreachable_peer(reported)
            .is_some_and(|peer| own.iter().any(|problem| unreachable_peer(problem) == Some(peer))),
        // The texts of these kinds name their node or concern the whole cluster, so equal texts are the same
        // problem.
        Kind::StoreRefuses
        | Kind::Incomplete
        | Kind::NodesDiffer
        | Kind::Damaged
        | Kind::AdmitsRemoved
        | Kind::NoRelay
        | Kind::AppSetting
        | Kind::Epochs => own.iter().any(|problem| problem.text == reported.text),
        Kind::Overloaded
        | Kind::StoreFailed
        | Kind::Database
        | Kind::Starting
        | Kind::Webhook
        | Kind::Files
        | Kind::LinkRefused
        | Kind::SilentPeer
        | Kind::Behind
        | Kind::Clock
        | Kind::Backup
        | Kind::Push
        | Kind::Certificate
        | Kind::Task
        | Kind::JobHeld
        | Kind::Job
        | Kind::NameInUse
        | Kind::Other => false,
    }
}

impl Collector {
    /// The status with the problems of all linked nodes.
    pub(super) async fn collect_all(&self) -> Status {
        let calls = &self.services.calls;
        // `hongyan drain` polls the status for its progress, and must not wait for other nodes.
        let peers = if self.state() == State::Draining { Vec::new() } else { calls.linked() };
        let questions = peers.iter().map(|peer| calls.call::<_, Option<String>>(*peer, REPORT, &(), TIMEOUT));
        let answers = join_all(questions).await;

        let pending = self.membership.pending_settings().await;
        let mut status = self.collect().await;
        status.differences.extend(pending.iter().map(|key| needs_restart(&self.node, key)));

        // This node asks its peers itself whether their stores are incomplete, so their own reports of that
        // are left out.
        let incomplete_texts: Vec<_> =
            status.nodes.iter().map(|peer| incomplete::problem(&peer.node)).collect();
        let own = status.problem_details.clone();
        let is_new =
            |problem: &Problem| !is_repeated(problem, &own) && !incomplete_texts.contains(&problem.text);

        for (peer, answer) in peers.into_iter().zip(answers) {
            let name = self.name(peer);
            // A link that has just ended is a problem of its own.
            if !status.is_linked(&name) {
                continue;
            }

            let json = answer.ok().flatten();
            let Some(report) = json.and_then(|json| serde_json::from_str::<Report>(&json).ok()) else {
                let text = format!("{name} has not said whether it has problems. Run hongyan status there");
                status.add_problems([Problem::of_link(Kind::SilentPeer, &name, text)]);
                continue;
            };

            status.differences.extend(report.status.pending.iter().map(|key| needs_restart(&name, key)));
            let news = report.problems.into_iter().filter(is_new);
            status.add_problems(news.map(|problem| problem.reported_by(&name)));
        }
        status
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn no_link(peer: &str, why: &str) -> Problem {
        Problem::of_link(Kind::NoLink, peer, format!("no link to {peer}: {why}"))
    }

    #[test]
    fn a_node_that_nobody_reaches_is_reported_once() {
        let own = [no_link("ap-1", "no answer")];
        assert!(is_repeated(&no_link("ap-1", "no response yet"), &own));
        assert!(!is_repeated(&no_link("ap-2", "no answer"), &own));

        let refused = [Problem::of_link(Kind::LinkRefused, "ap-1", "link to ap-1 refused: too old".into())];
        assert!(!is_repeated(&no_link("ap-1", "no answer"), &refused));
    }

    #[test]
    fn an_equal_text_is_a_repetition_only_if_it_does_not_concern_the_reporter() {
        for (kind, expected) in [(Kind::Epochs, true), (Kind::Clock, false)] {
            let own = [Problem::new(kind, "the same text".into())];
            assert_eq!(is_repeated(&own[0], &own), expected, "{kind:?}");
        }
    }
}
