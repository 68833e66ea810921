//! Finds the problems in a [`Status`]. Each is one sentence for an operator.

use crate::node::status::{Database, Link, MAX_LAG, Peer, State, Status};
use hongyan_admin::Problem;
use hongyan_core::{log::MAX_ENTRIES, store::StoreError};
use hongyan_webhooks::EndpointStatus;
use std::time::{Duration, Instant};

/// After this many seconds, a node that is still starting is reported as waiting for other nodes.
pub(super) const START_TIME: u64 = 5;
/// Certificates that expire within this time are reported, in seconds.
const RENEWAL_TIME: i64 = 14 * DAY;
pub(super) const DAY: i64 = 86_400;
/// How long a wrong clock is reported after it was last detected.
pub(super) const CLOCK_ERROR_TIME: Duration = Duration::from_secs(600);
/// A linked node that has lacked an item for this many seconds is a problem.
const MAX_BACKLOG: f64 = 10.0;
/// This number of epochs is a problem. It cannot be solved, so it is well above the first warning.
const TOO_MANY_EPOCHS: usize = 800;

/// Warns of a certificate that expires within [`RENEWAL_TIME`]. Times are in seconds since 1970; 0 means that there is none.
pub(super) fn certificate_problem(key: &str, expires: i64, now: u64) -> Option<String> {
    let left = expires - i64::try_from(now).unwrap_or(i64::MAX);
    if expires == 0 || left > RENEWAL_TIME {
        return None;
    }
    Some(match left {
        ..=0 => format!("the certificate in {key} has expired"),
        _ => format!("the certificate in {key} expires in {} days", left / DAY),
    })
}

/// Detects wrong clocks of other nodes.
#[derive(Default)]
pub(super) struct ClockSkew {
    skewed: u64,
    detected: Option<Instant>,
}

impl ClockSkew {
    /// Returns whether a clock is or recently was wrong. `skewed` counts the timestamps that were too far ahead.
    pub(super) fn update(&mut self, skewed: u64, now: Instant) -> bool {
        if skewed > self.skewed {
            *self = Self { skewed, detected: Some(now) };
        }
        self.detected.is_some_and(|detected| now.duration_since(detected) < CLOCK_ERROR_TIME)
    }
}

/// What a starting node waits for, if it cannot continue without other nodes.
pub(super) fn start_problem(status: &Status) -> Option<String> {
    let is_ready = |peer: &Peer| peer.summary.as_ref().is_some_and(|summary| summary.state == State::Ready);
    if status.summary.state != State::Starting
        || status.uptime < START_TIME
        || status.nodes.iter().any(is_ready)
    {
        return None;
    }
    let waits = if status.summary.items == 0 {
        "has no data. It serves users when linked to a node with complete data or, in a new cluster, to all nodes in mesh.seeds"
    } else {
        "may lack data. It serves users when linked to a node with complete data"
    };
    Some(format!(
        "{} {waits}. If no node has complete data any more, start the node with the most recent data with: \
         hongyan serve --authoritative",
        status.node
    ))
}

/// A list of problems. The console has advice for each kind.
#[derive(Default)]
pub(super) struct Problems(pub Vec<Problem>);

impl Problems {
    pub fn push(&mut self, kind: &'static str, text: String) {
        self.0.push(Problem { kind, text });
    }

    pub fn extend(&mut self, kind: &'static str, texts: impl IntoIterator<Item = String>) {
        texts.into_iter().for_each(|text| self.push(kind, text));
    }

    pub fn texts(&self) -> Vec<String> {
        self.0.iter().map(|problem| problem.text.clone()).collect()
    }
}

pub(super) fn problems(status: &Status, wrong_clock: bool) -> Problems {
    let mut problems = Problems::default();
    if status.summary.state == State::Failed {
        problems.push("store_failed", format!("the store of {} has failed, see its log", status.node));
    }
    if let Some(error) = &status.store_error {
        let hangs = status.database.is_some() && *error == StoreError::Stalled.to_string();
        let advice =
            if hangs { ". Check that the database has a primary with a synchronous standby" } else { "" };
        problems
            .push("store_refuses", format!("the store of {} refuses writes: {error}{advice}", status.node));
    }
    problems.extend("database", status.database.iter().flat_map(Database::problems));
    problems.extend("starting", start_problem(status));
    problems.extend("webhook", status.webhooks.iter().flat_map(EndpointStatus::problems));
    problems.extend("files", status.files.iter().flat_map(|files| files.problems(&status.node)));
    for peer in &status.nodes {
        let (label, error) = (peer.label(), peer.error.as_deref());
        match peer.link {
            Link::Refused => {
                problems.push(
                    "link_refused",
                    format!("link to {label} refused: {}", error.unwrap_or("unknown reason")),
                );
            }
            Link::Connecting => {
                problems
                    .push("no_link", format!("no link to {label}: {}", error.unwrap_or("no response yet")));
            }
            Link::Up if !peer.member => {
                problems.push(
                    "silent_peer",
                    format!("{label} is linked, but the failure detector considers it dead"),
                );
            }
            Link::Up if peer.summary.is_none() => {
                problems.push(
                    "silent_peer",
                    format!("{label} is linked, but has not reported its state for several seconds"),
                );
            }
            Link::Up => {}
        }
    }
    for label in std::iter::once(status.node.as_str()).chain(status.nodes.iter().map(Peer::label)) {
        let (items, reporters) = status.lag(label);
        if items >= MAX_LAG {
            let reporters = reporters.join(", ");
            problems.push(
                "behind",
                format!("{label} lacks {MAX_LAG} or more of the newest items of {reporters}"),
            );
        }
    }
    for backlog in &status.backlog {
        let node = &backlog.node;
        if status.is_linked(node) && backlog.seconds >= MAX_BACKLOG && status.lag(node).0 < MAX_LAG {
            let (amount, seconds) = (backlog.amount(), backlog.seconds);
            problems.push(
                "behind",
                format!("{node} lacks {amount} and is {seconds:.0} s behind. Check its link and its disk"),
            );
        }
    }
    if let Some(epochs) = status.epochs.filter(|epochs| *epochs >= TOO_MANY_EPOCHS) {
        problems.push("epochs", format!(
            "the cluster has {epochs} of at most {MAX_ENTRIES} epochs. Keep the names and disks of its nodes, see docs/operations.md"
        ));
    }
    if wrong_clock {
        problems.push(
            "clock",
            "another node has sent a timestamp in the future. Synchronise the clocks of all nodes".into(),
        );
    }
    problems
}
