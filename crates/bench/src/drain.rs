//! `hongyan bench --drain`: measures how a drain affects clients.
//!
//! All clients connect to the first node. After a measurement, this node drains and shuts down while the load
//! continues.
//!
//! A *gap* is the time between two messages that a receiver gets.

use super::{
    load::{self, Load, Pairs, Sessions, Target, Transport},
    order::Verdict,
    server::Server,
    stats::{Phase, Shared, Times},
};
use anyhow::{Context as _, bail};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

const DRAIN_TIMEOUT: Duration = Duration::from_secs(120);
/// Duration of the load after the node has ended.
const COOLDOWN: Duration = Duration::from_secs(1);

/// The result.
#[derive(Clone, Debug, Default)]
pub(super) struct Outcome {
    /// Sessions of the node.
    sessions: usize,
    /// From the request to drain until the process has ended, in seconds.
    seconds: f64,
    /// Time between two messages of a sender.
    every: Duration,
    /// Latencies before the drain.
    before: Latencies,
    /// Latencies since the drain was requested.
    during: Latencies,
    /// How long devices had no session while they moved to another node.
    away: Times,
    /// Refused messages by error code. Each was sent again.
    refused: BTreeMap<String, u64>,
    verdict: Verdict,
    unanswered: usize,
}

/// Latencies in a part of the run.
#[derive(Clone, Copy, Debug, Default)]
struct Latencies {
    /// Time from sending a message until `ok`.
    ack: Times,
    /// Time from sending a message until it is received.
    receive: Times,
    /// For each receiver, the longest time between two messages.
    gap: Times,
}

impl Latencies {
    /// Returns the latencies measured since the last call.
    fn take(shared: &Shared, pairs: &Pairs) -> anyhow::Result<Self> {
        let (ack, receive) = shared.take_times();
        let mut gaps = Shared::histogram()?;
        for pair in pairs {
            gaps.saturating_record(pair.borrow_mut().take_silence(shared.now()));
        }
        Ok(Self { ack, receive, gap: Times::of(&gaps) })
    }
}

/// Runs the measurement. `nodes` are at the endpoints of `target`.
pub(super) async fn run(load: &Load, target: &Target, mut nodes: Vec<Server>) -> anyhow::Result<Outcome> {
    let (mut sessions, pairs) = load::open(load, Transport::Ws, target, load::Placement::Roaming).await?;
    let shared = sessions.shared.clone();
    let first = nodes.first_mut().context("no node")?;

    shared.enter(Phase::Warming);
    sessions.watch(load.warmup).await?;
    shared.enter(Phase::Measuring);
    Latencies::take(&shared, &pairs)?; // discards the warm-up
    sessions.watch(load.measure).await?;
    let before = Latencies::take(&shared, &pairs)?;

    let seconds = drain(first, &mut sessions).await?.as_secs_f64();
    sessions.watch(COOLDOWN).await?;
    sessions.all_live(load.users).await?;
    let during = Latencies::take(&shared, &pairs)?;

    shared.enter(Phase::Settling);
    let (verdict, unanswered) = load::settle(&mut sessions, &pairs).await?;
    let away = Times::of(&shared.away.borrow());
    let refused = shared.refused.take();
    Ok(Outcome {
        sessions: load.users,
        seconds,
        every: load.every,
        before,
        during,
        away,
        refused,
        verdict,
        unanswered,
    })
}

/// Drains a node while the sessions run. Returns the time until its process has ended.
async fn drain(node: &mut Server, sessions: &mut Sessions) -> anyhow::Result<Duration> {
    let start = Instant::now();
    node.terminate().context("cannot drain the node")?;

    if !sessions.until(DRAIN_TIMEOUT, || node.exit_status().is_some()).await? {
        bail!("the node has not shut down within {} s", DRAIN_TIMEOUT.as_secs());
    }
    let duration = start.elapsed();

    if !node.exit_status().is_some_and(|status| status.success()) {
        bail!("the node has failed, see its output above");
    }
    Ok(duration)
}

impl Outcome {
    /// Whether every message was acknowledged and delivered once. The order can change, because a message
    /// that is sent to the new node can overtake one that was sent to the old node.
    pub(super) fn passed(&self) -> bool {
        let verdict = Verdict { reordered: 0, ..self.verdict };
        verdict.passed() && self.unanswered == 0 && self.during.receive.count > 0
    }

    /// The result as a table.
    pub(super) fn table(&self) -> String {
        let ms = |times: &Times| {
            let all = [times.p50, times.p99, times.max].map(|us| format!("{:.1}", us / 1_000.0)).join(" / ");
            format!("{all} ({})", times.count)
        };
        let Verdict { lost, duplicates, reordered, refused_but_delivered, wrong_cursors } = self.verdict;
        let mut rows = vec![
            ("sessions of the drained node", self.sessions.to_string()),
            ("duration of the drain, s", format!("{:.2}", self.seconds)),
            ("before: send to ok, ms p50/p99/max (n)", ms(&self.before.ack)),
            ("before: send to receive", ms(&self.before.receive)),
            ("before: longest gap of each receiver", ms(&self.before.gap)),
            ("drain: send to ok", ms(&self.during.ack)),
            ("drain: send to receive", ms(&self.during.receive)),
            ("drain: longest gap of each receiver", ms(&self.during.gap)),
            ("drain: time without a session", ms(&self.away)),
            ("send interval, ms", self.every.as_millis().to_string()),
            ("lost / duplicated / reordered", format!("{lost} / {duplicates} / {reordered}")),
            ("wrong cursors / refused, but delivered", format!("{wrong_cursors} / {refused_but_delivered}")),
            ("without a response", self.unanswered.to_string()),
        ];
        for (code, count) in &self.refused {
            rows.push(("refused and sent again", format!("{count} {code}")));
        }
        rows.iter().map(|(label, value)| format!("{label:<42}{value}")).collect::<Vec<_>>().join("\n")
    }

    /// The result as JSON. Times are in microseconds.
    pub(super) fn json(&self) -> Value {
        let us = |t: &Times| json!({ "count": t.count, "p50": t.p50, "p99": t.p99, "max": t.max });
        let latencies = |Latencies { ack, receive, gap }: &Latencies| {
            json!({
                "ack_us": us(ack),
                "end_to_end_us": us(receive),
                "longest_gap_us": us(gap),
            })
        };
        json!({
            "sessions": self.sessions,
            "drain_seconds": self.seconds,
            "every_ms": self.every.as_millis() as u64,
            "before": latencies(&self.before),
            "during": latencies(&self.during),
            "away_us": us(&self.away),
            "refused": self.refused,
            "lost": self.verdict.lost,
            "duplicates": self.verdict.duplicates,
            "reordered": self.verdict.reordered,
            "wrong_cursors": self.verdict.wrong_cursors,
            "refused_but_delivered": self.verdict.refused_but_delivered,
            "unanswered": self.unanswered,
            "passed": self.passed(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drain_passes_if_every_message_was_delivered_once() {
        let times = Times { count: 1, p50: 1_000.0, p99: 2_000.0, max: 150_000.0 };
        let during = Latencies { ack: times, receive: times, gap: times };
        let reordered = Verdict { reordered: 1, ..Verdict::default() };
        let mut outcome = Outcome { sessions: 4, during, verdict: reordered, ..Outcome::default() };
        assert!(outcome.passed() && outcome.table().contains("1.0 / 2.0 / 150.0 (1)"));
        assert_eq!(outcome.json()["during"]["longest_gap_us"]["max"], 150_000.0);
        outcome.unanswered = 1;
        assert!(!outcome.passed());
        outcome = Outcome { verdict: Verdict { lost: 1, ..Verdict::default() }, unanswered: 0, ..outcome };
        assert!(!outcome.passed());
    }
}
