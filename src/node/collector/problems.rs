//! Finds the problems in a [`Status`]. Each is one sentence for an operator.

use crate::node::status::{Database, Link, MAX_LAG, Peer, State, Status};
use hongyan_core::{log::MAX_ENTRIES, store::StoreError};
use hongyan_hub::problems::{Kind, Problem};
use hongyan_webhooks::EndpointStatus;
use std::time::{Duration, Instant};

/// After this many seconds, a node that is still starting is reported as waiting for other nodes.
pub(super) const START_SECONDS: u64 = 5;
/// Certificates that expire within this time are reported, in seconds.
const RENEWAL_SECONDS: i64 = 14 * DAY_SECONDS;
pub(super) const DAY_SECONDS: i64 = hongyan_core::time::DAY.as_secs().cast_signed();
/// How long a wrong clock is reported after it was last detected.
pub(super) const CLOCK_ERROR_TIME: Duration = Duration::from_secs(600);
/// A linked node that has lacked an item for this many seconds is a problem.
const MAX_BACKLOG_SECONDS: f64 = 10.0;
/// From this number of epochs on, the status has a problem. A cluster can have only [`MAX_ENTRIES`] epochs.
/// An operator cannot lower the number, so this threshold is well above the first warning, `MANY_EPOCHS`.
const TOO_MANY_EPOCHS: usize = 800;

/// Warns of a certificate that expires within [`RENEWAL_SECONDS`]. Times are in seconds since 1970; `expires`
/// is 0 if there is no certificate.
pub(super) fn certificate_problem(key: &str, expires: i64, now: u64) -> Option<String> {
    let left = expires - i64::try_from(now).unwrap_or(i64::MAX);
    if expires == 0 || left > RENEWAL_SECONDS {
        return None;
    }
    Some(match left {
        ..=0 => format!("the certificate in {key} has expired"),
        _ => format!("the certificate in {key} expires in {} days", left / DAY_SECONDS),
    })
}

/// Detects wrong clocks of other nodes.
#[derive(Default)]
pub(super) struct ClockSkew {
    skewed: u64,
    detected: Option<Instant>,
}

impl ClockSkew {
    /// Records `skewed`, the number of timestamps from other nodes so far that were too far ahead. Returns
    /// whether that number has grown within [`CLOCK_ERROR_TIME`].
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
        || status.uptime < START_SECONDS
        || status.nodes.iter().any(is_ready)
    {
        return None;
    }
    let waits = if status.summary.items == 0 {
        "has no data. It serves users when linked to a node with complete data or, in a new cluster, to \
         all nodes in mesh.seeds"
    } else {
        "may lack data. It serves users when linked to a node with complete data"
    };
    Some(format!(
        "{} {waits}. If no node has complete data any more, run on the node with the most recent data: \
         hongyan rescue",
        status.node
    ))
}

/// The problems that follow from the fields of a status.
pub(super) fn status_problems(status: &Status, wrong_clock: bool) -> Vec<Problem> {
    let mut problems = store_problems(status);
    problems.extend(Kind::Starting.each(start_problem(status)));
    problems.extend(Kind::Webhook.each(status.webhooks.iter().flat_map(EndpointStatus::problems)));
    problems.extend(Kind::Files.each(status.files.iter().flat_map(|files| files.problems(&status.node))));

    problems.extend(status.nodes.iter().filter_map(link_problem));
    problems.extend(Kind::Behind.each(lagging_nodes(status)));

    if let Some(epochs) = status.epochs.filter(|epochs| *epochs >= TOO_MANY_EPOCHS) {
        let text = format!(
            "the cluster has {epochs} of at most {MAX_ENTRIES} epochs. Keep the names and disks of its \
             nodes, see docs/operations.md"
        );
        problems.push(Problem::new(Kind::Epochs, text));
    }
    if wrong_clock {
        let text = "another node has sent a timestamp in the future. Synchronise the clocks of all nodes. \
            If they agree, see the status of the other nodes";
        problems.push(Problem::new(Kind::Clock, text.into()));
    }
    problems
}

fn store_problems(status: &Status) -> Vec<Problem> {
    let node = &status.node;
    let mut problems = Vec::new();
    if status.summary.state == State::Failed {
        let text = format!("the store of {node} has failed, see its log");
        problems.push(Problem::new(Kind::StoreFailed, text));
    }

    if let Some(error) = &status.store_error {
        let hangs = status.database.is_some() && *error == StoreError::Stalled.to_string();
        let advice =
            if hangs { ". Check that the database has a primary with a synchronous standby" } else { "" };
        let text = format!("the store of {node} refuses writes: {error}{advice}");
        problems.push(Problem::new(Kind::StoreRefuses, text));
    }

    problems.extend(Kind::Database.each(status.database.iter().flat_map(Database::problems)));
    problems
}

fn link_problem(peer: &Peer) -> Option<Problem> {
    let label = peer.label();
    let error = peer.error.as_deref();
    let problem = |kind, text| Some(Problem::of_link(kind, label, text));

    match peer.link {
        Link::Refused => {
            let why = error.unwrap_or("unknown reason");
            problem(Kind::LinkRefused, format!("link to {label} refused: {why}"))
        }
        Link::Connecting => {
            let why = error.unwrap_or("no response yet");
            problem(Kind::NoLink, format!("no link to {label}: {why}"))
        }
        Link::Up if !peer.member => {
            let text = format!("{label} is linked, but the failure detector considers it dead");
            problem(Kind::SilentPeer, text)
        }
        Link::Up if peer.summary.is_none() => {
            let text = format!("{label} is linked, but has not reported its state for several seconds");
            problem(Kind::SilentPeer, text)
        }
        Link::Up => None,
    }
}

/// One sentence for each node that lacks many items, and for each linked one that has lacked some for long.
fn lagging_nodes(status: &Status) -> Vec<String> {
    let mut texts = Vec::new();
    for label in std::iter::once(status.node.as_str()).chain(status.nodes.iter().map(Peer::label)) {
        let lag = status.lag(label);
        if lag.items >= MAX_LAG {
            let reporters = lag.reporters.join(", ");
            texts.push(format!("{label} lacks {MAX_LAG} or more of the newest items of {reporters}"));
        }
    }

    for backlog in &status.backlog {
        let node = &backlog.node;
        let items = status.lag(node).items;
        // A node with the maximum lag already has its sentence from the loop above.
        if status.is_linked(node) && backlog.seconds >= MAX_BACKLOG_SECONDS && items < MAX_LAG {
            let amount = backlog.amount();
            let seconds = backlog.seconds;
            texts.push(format!(
                "{node} lacks {amount} and is {seconds:.0} s behind. Check its link and its disk"
            ));
        }
    }
    texts
}
