//! Measures nodes whose links have delay, loss and limited bandwidth, and compares two programs in turns.
//!
//! Senders connect to the first node and receivers to the others, so all messages cross a link in the same
//! direction.
//!
//! The *baseline* is the other program, with which the measured one is compared.

use super::{
    cluster::{self, Cluster},
    fanout::spread,
    load::{self, Endpoint, Load, Pairs, Placement, Sessions, Target, Transport},
    network::{Conditions, Network},
    order::Verdict,
    probe,
    server::{Server, ServerOptions},
    stats::Phase,
};
use serde_json::{Value, json};
use std::{path::Path, time::Duration};

/// What is measured.
#[derive(Clone, Copy, Debug)]
pub(super) struct Plan<'a> {
    pub(super) load: &'a Load,
    /// Transport of the sessions.
    pub(super) transport: Transport,
    /// Number of nodes.
    pub(super) nodes: usize,
    /// `None`: the nodes reach each other directly.
    pub(super) conditions: Option<Conditions>,
    /// Duration of an outage between warm-up and measurement.
    pub(super) cut: Option<Duration>,
    /// The delay of the links after the warm-up.
    pub(super) new_delay: Option<Duration>,
    /// Number of rounds.
    pub(super) rounds: u8,
    /// The program to compare with.
    pub(super) baseline: Option<&'a Path>,
}

/// A figure of a round.
#[derive(Clone, Copy, Debug)]
struct Figure {
    /// Its name in JSON.
    key: &'static str,
    /// Its name in the table.
    label: &'static str,
    value: f64,
}

/// The results of one program.
#[derive(Clone, Debug, Default)]
struct Results {
    /// All rounds have the same figures.
    rounds: Vec<Vec<Figure>>,
    delivered: u64,
    /// Messages that were refused or not answered.
    not_accepted: u64,
    /// Links that have ended, counted at both ends.
    links_ended: u64,
    /// How often a node has declared another one dead.
    declared_dead: u64,
    verdict: Verdict,
}

/// The nodes of one program, and their clients.
struct Service {
    sessions: Sessions,
    pairs: Pairs,
    cluster: Cluster,
    results: Results,
}

impl Service {
    async fn start(
        directory: &Path,
        plan: &Plan<'_>,
        options: ServerOptions<'_>,
        run: &str,
    ) -> anyhow::Result<Self> {
        let cluster = cluster::start(directory, plan.nodes, options, plan.conditions).await?;
        let endpoints = cluster.nodes.iter().map(Endpoint::of).collect();
        let app = cluster.app.key.clone();
        let secret = cluster.app.secret.clone();
        let target = Target { endpoints, app, secret, run: run.to_owned() };
        let (sessions, pairs) = load::open(plan.load, plan.transport, &target, Placement::OneWay).await?;
        Ok(Self { sessions, pairs, cluster, results: Results::default() })
    }

    /// Runs a round: the warm-up, the disturbance of the links, the measurement, and the wait for the last
    /// messages. Then records its figures.
    async fn round(&mut self, plan: &Plan<'_>) -> anyhow::Result<()> {
        let Self { sessions, pairs, cluster: Cluster { nodes, network, .. }, results } = self;
        let shared = sessions.shared.clone();
        let arrived = || pairs.iter().map(|pair| pair.borrow().arrived()).sum::<u64>();
        let arrived_before = arrived();
        if let (Some(network), Some(conditions)) = (&network, plan.conditions) {
            network.set_delay(conditions.delay);
            // Only the traffic of this round counts.
            network.take_traffic();
        }

        pairs.iter().for_each(|pair| pair.borrow_mut().pace.restart(shared.now()));
        shared.enter(Phase::Warming);
        sessions.watch(plan.load.warmup).await?;
        if let Some(network) = &network {
            disturb(network, plan, sessions).await?;
        }

        let began = shared.now();
        let resident_mib = || probe::resident_kib(nodes[0].pid()).map(|kib| kib as f64 / 1_024.0);
        let resident_at_start = resident_mib()?;
        let used = load::measure(sessions, plan.load.measure, nodes).await?;
        let resident_at_end = resident_mib()?;

        // A backlog can take any time. Messages are lost only if none arrives any more.
        loop {
            let before = arrived();
            load::settle(sessions, pairs).await?;
            if arrived() == before {
                break;
            }
        }
        load::wait_until_idle(sessions, nodes).await?;

        let delivered = shared.delivered.take();
        let (answers, times) = shared.take_times();
        let rate = delivered as f64 / used.seconds;

        let mut round = Vec::new();
        let mut add = |key, label, value| round.push(Figure { key, label, value });
        add("messages_per_second", "delivered, messages/s", rate);
        add("text_mb_per_second", "delivered text, MB/s", rate * plan.load.size as f64 / 1e6);
        add("ack_p50_ms", "send to ok, p50, ms", answers.p50 / 1_000.0);
        add("p50_ms", "send to receive, p50, ms", times.p50 / 1_000.0);
        add("p99_ms", "send to receive, p99, ms", times.p99 / 1_000.0);
        let cpu = used.server_cpu.unwrap_or_default() * 1e6 / delivered.max(1) as f64;
        add("server_cpu_us_per_message", "server CPU, µs per message", cpu);
        add("resident_mib_at_start", "first node at the start, MiB", resident_at_start);
        add("resident_mib_at_end", "first node at the end, MiB", resident_at_end);

        if let Some(network) = network {
            let traffic = network.take_traffic();
            let bytes = traffic.bytes as f64 / (arrived() - arrived_before).max(1) as f64;
            add("link_bytes_per_message", "bytes on all links per message", bytes);
            let overflows = traffic.overflows as f64 * 100.0 / traffic.packets.max(1) as f64;
            add("overflow_percent", "dropped by full queues, %", overflows);
        }

        // The links have recovered when the last message arrives that took more than a second.
        let seconds = shared.last_late.get().saturating_sub(began) as f64 / 1e9;
        if plan.cut.is_some() {
            add("recovery_seconds", "delay under 1 s after the cut, s", seconds);
        } else if plan.new_delay.is_some() {
            add("recovery_seconds", "delay under 1 s after, s", seconds);
        }

        results.delivered += delivered;
        results.rounds.push(round);
        Ok(())
    }

    async fn finish(&self) -> anyhow::Result<Results> {
        let (verdict, unanswered) = load::check(&self.pairs);
        let refused: u64 = self.sessions.shared.refused.borrow().values().sum();
        let metrics = load::metrics(&self.cluster.nodes).await?.unwrap_or_default();
        Ok(Results {
            verdict,
            not_accepted: refused + unanswered as u64,
            links_ended: metrics.sum("hongyan_mesh_links_ended_total") as u64,
            declared_dead: self.cluster.nodes.iter().map(Server::declared_dead).sum(),
            ..self.results.clone()
        })
    }
}

/// Cuts the links for a while, and changes their delay, as far as the plan says so.
async fn disturb(network: &Network, plan: &Plan<'_>, sessions: &mut Sessions) -> anyhow::Result<()> {
    if let Some(cut) = plan.cut {
        network.set_cut(true);
        sessions.watch(cut).await?;
        network.set_cut(false);
    }
    if let Some(delay) = plan.new_delay {
        network.set_delay(delay);
    }
    Ok(())
}

/// The results.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    title: String,
    measured: Results,
    baseline: Option<Results>,
}

/// Starts the nodes in `directory` and measures them.
pub(super) async fn run(
    directory: &Path,
    plan: &Plan<'_>,
    options: ServerOptions<'_>,
    run: &str,
) -> anyhow::Result<Outcome> {
    let mut measured = Service::start(&directory.join("measured"), plan, options, run).await?;
    let mut baseline = None;
    if plan.baseline.is_some() {
        let options = ServerOptions { program: plan.baseline, ..options };
        baseline = Some(Service::start(&directory.join("baseline"), plan, options, run).await?);
    }

    for _ in 0..plan.rounds {
        for service in [Some(&mut measured), baseline.as_mut()].into_iter().flatten() {
            service.round(plan).await?;
        }
    }

    let baseline = match baseline {
        Some(service) => Some(service.finish().await?),
        None => None,
    };
    Ok(Outcome { title: plan.title(), measured: measured.finish().await?, baseline })
}

impl Plan<'_> {
    fn title(&self) -> String {
        let Load { pairs, size, every, measure, .. } = self.load;
        let offered = match every.as_secs_f64() {
            0.0 => "as many as possible".to_owned(),
            every => format!("{:.0} a second", *pairs as f64 / every),
        };
        let links =
            self.conditions.map_or_else(String::new, |Conditions { delay, loss, bandwidth, .. }| {
                format!("; round trip {} ms, {loss} % loss, {bandwidth} Mbit/s", 2 * delay.as_millis())
            });
        let change =
            self.new_delay.map_or_else(String::new, |delay| format!(", then {} ms", 2 * delay.as_millis()));
        let Self { nodes, rounds, .. } = self;
        let seconds = measure.as_secs();
        format!(
            "nodes: {nodes}{links}{change}; messages of {size} bytes, {offered}; rounds: {rounds} × {seconds} s"
        )
    }
}

/// Minimum, median and maximum of each figure of the rounds.
fn summarize(rounds: &[Vec<Figure>]) -> impl Iterator<Item = (Figure, [f64; 3])> {
    let figures = rounds.first().into_iter().flatten().enumerate();
    figures.map(|(index, figure)| (*figure, spread(rounds.iter().map(|round| round[index].value).collect())))
}

fn figure_rows(rounds: &[Vec<Figure>]) -> impl Iterator<Item = String> {
    summarize(rounds).map(|(Figure { label, .. }, [min, median, max])| {
        format!("  {label:<34} {min:>10.2} {median:>10.2} {max:>10.2}")
    })
}

fn figure_json(rounds: &[Vec<Figure>]) -> Value {
    summarize(rounds).map(|(figure, spread)| (figure.key, json!(spread))).collect()
}

impl Results {
    fn passed(&self) -> bool {
        self.verdict.passed() && self.delivered > 0
    }

    fn rows(&self) -> impl Iterator<Item = String> {
        let Verdict { lost, duplicates, reordered, .. } = self.verdict;
        let totals = [
            ("links ended / nodes declared dead", format!("{} / {}", self.links_ended, self.declared_dead)),
            ("refused or without a response", self.not_accepted.to_string()),
            ("lost / duplicated / reordered", format!("{lost} / {duplicates} / {reordered}")),
        ];
        figure_rows(&self.rounds).chain(totals.map(|(label, value)| format!("  {label:<34} {value:>10}")))
    }

    fn json(&self) -> Value {
        json!({
            "figures": figure_json(&self.rounds),
            "delivered": self.delivered,
            "links_ended": self.links_ended,
            "declared_dead": self.declared_dead,
            "not_accepted": self.not_accepted,
            "lost": self.verdict.lost,
            "duplicates": self.verdict.duplicates,
            "reordered": self.verdict.reordered,
            "passed": self.passed(),
        })
    }
}

impl Outcome {
    /// Whether all messages were delivered once and in order.
    pub(super) fn passed(&self) -> bool {
        self.measured.passed() && self.baseline.as_ref().is_none_or(Results::passed)
    }

    /// Each figure of each round, divided by that of the baseline.
    fn ratios(&self, baseline: &Results) -> Vec<Vec<Figure>> {
        let divide = |(ours, theirs): (&Figure, &Figure)| {
            // Avoids 0 / 0.
            let value = if ours.value == theirs.value { 1.0 } else { ours.value / theirs.value };
            Figure { value, ..*ours }
        };
        let rounds = self.measured.rounds.iter().zip(&baseline.rounds);
        rounds.map(|(ours, theirs)| ours.iter().zip(theirs).map(divide).collect()).collect()
    }

    /// For people.
    pub(super) fn table(&self) -> String {
        let mut rows = vec![format!("{} (minimum, median, maximum)", self.title)];
        rows.extend(self.measured.rows());
        if let Some(baseline) = &self.baseline {
            rows.push("baseline".into());
            rows.extend(baseline.rows());
            rows.push("ratio to the baseline".into());
            rows.extend(figure_rows(&self.ratios(baseline)));
        }
        rows.join("\n")
    }

    /// For programs.
    pub(super) fn json(&self) -> Value {
        let mut all = self.measured.json();
        if let Some(baseline) = &self.baseline {
            all["baseline"] = baseline.json();
            all["ratio_to_baseline"] = figure_json(&self.ratios(baseline));
        }
        all
    }
}
