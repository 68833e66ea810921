//! The report of a run, as a table or JSON.
//!
//! The *service* is the measured node or cluster. `max(1e-9)` on a divisor avoids a division by zero.

use super::{
    echo, idle,
    load::{self, Load, ResourceUsage, Transport},
    probe::Spread,
    rounds::RoundTotal,
    stats::Times,
};
use serde_json::{Value, json};

/// The results of a run.
#[derive(Clone, Debug)]
pub(super) struct Report {
    pub(super) load: Load,
    /// Transport of the sessions.
    pub(super) transport: Transport,
    /// Number of nodes.
    pub(super) nodes: u8,
    /// Whether all servers ran on one core and the load generator on another one.
    pub(super) pinned: bool,
    /// Latency of the disk in microseconds.
    pub(super) disk: Option<Spread>,
    /// The result of the service.
    pub(super) service: load::Outcome,
    /// The result of a single node with the same load, if the service is a cluster.
    pub(super) single_node: Option<load::Outcome>,
    /// The result of the echo server.
    pub(super) echo: Option<echo::Outcome>,
}

/// Messages per second.
fn rate(count: u64, used: &ResourceUsage) -> f64 {
    count as f64 / used.seconds.max(1e-9)
}

/// CPU time of the servers per message in microseconds.
fn cost(count: u64, used: &ResourceUsage) -> Option<f64> {
    if count == 0 {
        return None;
    }
    used.server_cpu.map(|cpu| cpu * 1e6 / count as f64)
}

/// CPU use in cores.
fn cores(cpu: f64, used: &ResourceUsage) -> f64 {
    cpu / used.seconds.max(1e-9)
}

/// The rows of a table, each with a label and a value.
#[derive(Default)]
struct Rows(Vec<String>);

impl Rows {
    fn add(&mut self, label: &str, value: String) {
        self.0.push(format!("{label:<42}{value}"));
    }
}

impl Report {
    /// Whether all messages were delivered once and in order.
    pub(super) fn passed(&self) -> bool {
        let passed = |outcome: &load::Outcome| outcome.verdict.passed() && outcome.delivered > 0;
        passed(&self.service) && self.single_node.as_ref().is_none_or(passed)
    }

    /// Median duration of a write with fsync on the servers, in microseconds.
    fn write_duration(&self) -> Option<f64> {
        let metrics = self.service.used.metrics.as_ref()?;
        metrics.quantile("hongyan_store_write_duration_seconds", 0.5).map(|seconds| seconds * 1e6)
    }

    /// A counter of the servers, divided by the number of fsyncs.
    fn per_fsync(&self, counter: &str) -> Option<f64> {
        let metrics = self.service.used.metrics.as_ref()?;
        let fsyncs = metrics.get("hongyan_store_write_duration_seconds_count");
        (fsyncs > 0.0).then(|| metrics.get(counter) / fsyncs)
    }

    /// Accepted messages per fsync.
    fn messages_per_fsync(&self) -> Option<f64> {
        self.per_fsync("hongyan_messages_accepted_total")
    }

    /// Written items per fsync, including items of other nodes.
    fn items_per_fsync(&self) -> Option<f64> {
        self.per_fsync("hongyan_store_write_items_sum")
    }

    /// The report as a table.
    pub(super) fn table(&self) -> String {
        let mut rows = Rows::default();
        self.add_service(&mut rows);
        self.add_writes(&mut rows);
        self.add_single_node(&mut rows);
        self.add_disk(&mut rows);
        self.add_echo(&mut rows);
        self.add_verdict(&mut rows);

        format!("{}\n\n{}", self.heading(), rows.0.join("\n"))
    }

    /// Describes the load.
    fn heading(&self) -> String {
        let Self { load, service, .. } = self;
        format!(
            "{} users, {} pairs, {}window {}, {} bytes, {}; rounds: {} × {:.1} s after {:.1} s of warm-up; {}",
            load.users,
            load.pairs,
            if self.nodes > 1 { format!("{} nodes, ", self.nodes) } else { String::new() },
            load.window,
            load.size,
            transport(self.transport),
            service.rounds.len(),
            load.measure.as_secs_f64(),
            load.warmup.as_secs_f64(),
            if self.pinned { "servers on core 0, load on core 1" } else { "not pinned" },
        )
    }

    /// Adds the throughput, the latencies and the resources of the service.
    fn add_service(&self, rows: &mut Rows) {
        let service = &self.service;
        rows.add("delivered, messages/s", format!("{:.0}", rate(service.delivered, &service.used)));
        rows.add(
            "server CPU, µs per message",
            cost(service.delivered, &service.used).map_or_else(unknown, fixed1),
        );
        rows.add("send to ok, ms p50 / p99 / max", millis(&service.ack));
        rows.add("send to receive, ms p50 / p99 / max", millis(&service.end_to_end));

        rows.add(
            "server CPU, cores",
            service.used.server_cpu.map_or_else(unknown, |cpu| fixed2(cores(cpu, &service.used))),
        );
        rows.add("load generator CPU, cores", fixed2(cores(service.used.own_cpu, &service.used)));
        rows.add(
            "server memory, MiB",
            service.used.resident.map_or_else(unknown, |kib| fixed1(kib as f64 / 1_024.0)),
        );
        rows.add(
            "messages per transport message",
            fixed1(service.delivered as f64 / service.batches.max(1) as f64),
        );
    }

    /// Adds how the servers have written to their disks.
    fn add_writes(&self, rows: &mut Rows) {
        let messages = self.messages_per_fsync().map_or_else(unknown, fixed1);
        let items = self.items_per_fsync().map_or_else(unknown, fixed1);
        rows.add("messages / items per fsync", format!("{messages} / {items}"));
        rows.add(
            "write with fsync, ms p50",
            self.write_duration().map_or_else(unknown, |us| fixed2(us / 1_000.0)),
        );
    }

    /// Compares a cluster with a single node.
    fn add_single_node(&self, rows: &mut Rows) {
        let Self { service, single_node: Some(single), .. } = self else { return };

        rows.add("single node, messages/s", format!("{:.0}", rate(single.delivered, &single.used)));
        rows.add(
            "single node, CPU µs per message",
            cost(single.delivered, &single.used).map_or_else(unknown, fixed1),
        );
        rows.add("single node, send to ok, ms", millis(&single.ack));
        rows.add("single node, send to receive, ms", millis(&single.end_to_end));

        let total =
            |outcome: &load::Outcome| RoundTotal::sum(&outcome.rounds).cost().map_or_else(unknown, fixed1);
        rows.add("CPU with background work, µs per message", total(service));
        rows.add("single node, CPU with background work", total(single));

        let efficiency = self.relative_efficiency().map_or_else(unknown, |ratio| {
            format!("{:.2} / {:.2} / {:.2}", ratio.min, ratio.median, ratio.max)
        });
        rows.add("messages per CPU time / single node", efficiency);
        rows.add("the same ratio for all rounds", self.total_efficiency().map_or_else(unknown, fixed2));
    }

    fn add_disk(&self, rows: &mut Rows) {
        let Self { service, disk: Some(disk), .. } = self else { return };

        let ms = [disk.min, disk.median, disk.max].map(|us| fixed2(us / 1_000.0));
        rows.add("disk: fdatasync, ms min / p50 / max", ms.join(" / "));
        rows.add("send to ok p50 / fdatasync", fixed1(service.ack.p50 / disk.median.max(1e-9)));
    }

    fn add_echo(&self, rows: &mut Rows) {
        let Some(echo) = &self.echo else { return };

        rows.add("echo server, messages/s", format!("{:.0}", rate(echo.returned, &echo.used)));
        rows.add(
            "echo server, CPU µs per message",
            cost(echo.returned, &echo.used).map_or_else(unknown, fixed1),
        );
        rows.add("echo server, ms p50 / p99 / max", millis(&echo.round_trip));
        rows.add("echo server, load generator CPU, cores", fixed2(cores(echo.used.own_cpu, &echo.used)));
        rows.add("CPU per message / echo server", self.cost_relative_to_echo().map_or_else(unknown, fixed2));
    }

    /// Adds the delivery errors and the refusals.
    fn add_verdict(&self, rows: &mut Rows) {
        let service = &self.service;
        let verdict = &service.verdict;
        rows.add(
            "lost / duplicated / reordered",
            format!("{} / {} / {}", verdict.lost, verdict.duplicates, verdict.reordered),
        );
        rows.add(
            "wrong cursors / refused, but delivered",
            format!("{} / {}", verdict.wrong_cursors, verdict.refused_but_delivered),
        );

        if service.unanswered > 0 {
            rows.add("without a response", service.unanswered.to_string());
        }
        for (code, count) in &service.refused {
            rows.add(&format!("refused, {code}"), count.to_string());
        }
    }

    /// Messages per CPU time of the cluster, relative to a single node. Measured in each round.
    fn relative_efficiency(&self) -> Option<Spread> {
        let single = self.single_node.as_ref()?;
        let rounds = self.service.rounds.iter().zip(&single.rounds);
        let ratios =
            rounds.map(|(cluster, single)| Some(single.total.cost()? / cluster.total.cost()?.max(1e-9)));
        ratios.collect::<Option<Vec<_>>>().filter(|ratios| !ratios.is_empty()).map(Spread::of)
    }

    /// Like [`Self::relative_efficiency`], for the sum of all rounds.
    fn total_efficiency(&self) -> Option<f64> {
        let single = RoundTotal::sum(&self.single_node.as_ref()?.rounds).cost()?;
        RoundTotal::sum(&self.service.rounds).cost().map(|cluster| single / cluster.max(1e-9))
    }

    /// CPU time per message, divided by that of the echo server.
    fn cost_relative_to_echo(&self) -> Option<f64> {
        let echo = self.echo.as_ref()?;
        let service = cost(self.service.delivered, &self.service.used)?;
        cost(echo.returned, &echo.used).map(|echo| service / echo.max(1e-9))
    }

    /// The report as JSON. Times are in microseconds. Unknown values are null.
    pub(super) fn json(&self) -> Value {
        let Self { load, service, .. } = self;
        let verdict = &service.verdict;
        json!({
            "pairs": load.pairs,
            "users": load.users,
            "window": load.window,
            "size": load.size,
            "transport": transport(self.transport),
            "nodes": self.nodes,
            "pinned": self.pinned,
            "seconds": service.used.seconds,
            "delivered": service.delivered,
            "messages_per_second": rate(service.delivered, &service.used),
            "server_cpu_us_per_message": cost(service.delivered, &service.used),
            "total_cpu_us_per_message": RoundTotal::sum(&service.rounds).cost(),
            "rounds_total_cpu_us_per_message": rounds(service),
            "server_cores": service.used.server_cpu.map(|cpu| cores(cpu, &service.used)),
            "load_cores": cores(service.used.own_cpu, &service.used),
            "server_resident_kib": service.used.resident,
            "ack_us": times(&service.ack),
            "end_to_end_us": times(&service.end_to_end),
            "messages_per_transport_message": service.delivered as f64 / service.batches.max(1) as f64,
            "messages_per_fsync": self.messages_per_fsync(),
            "items_per_fsync": self.items_per_fsync(),
            "write_p50_us": self.write_duration(),
            "disk_fdatasync_us": self.disk.map(spread),
            "ack_p50_per_fdatasync": self.disk.map(|disk| service.ack.p50 / disk.median.max(1e-9)),
            "single_node": self.single_node.as_ref().map(single_node_json),
            "efficiency_to_single_node": self.relative_efficiency().map(spread),
            "total_efficiency_to_single_node": self.total_efficiency(),
            "echo": self.echo.as_ref().map(echo_json),
            "cpu_per_message_to_echo": self.cost_relative_to_echo(),
            "lost": verdict.lost,
            "duplicates": verdict.duplicates,
            "reordered": verdict.reordered,
            "wrong_cursors": verdict.wrong_cursors,
            "refused_but_delivered": verdict.refused_but_delivered,
            "unanswered": service.unanswered,
            "refused": service.refused,
            "passed": self.passed(),
        })
    }
}

fn single_node_json(single: &load::Outcome) -> Value {
    json!({
        "messages_per_second": rate(single.delivered, &single.used),
        "server_cpu_us_per_message": cost(single.delivered, &single.used),
        "total_cpu_us_per_message": RoundTotal::sum(&single.rounds).cost(),
        "rounds_total_cpu_us_per_message": rounds(single),
        "server_cores": single.used.server_cpu.map(|cpu| cores(cpu, &single.used)),
        "ack_us": times(&single.ack),
        "end_to_end_us": times(&single.end_to_end),
    })
}

fn echo_json(echo: &echo::Outcome) -> Value {
    json!({
        "messages_per_second": rate(echo.returned, &echo.used),
        "server_cpu_us_per_message": cost(echo.returned, &echo.used),
        "round_trip_us": times(&echo.round_trip),
        "load_cores": cores(echo.used.own_cpu, &echo.used),
    })
}

/// The memory of idle sessions as a table.
pub(super) fn idle_table(outcome: &idle::Outcome) -> String {
    let mib = |kib: u64| fixed1(kib as f64 / 1_024.0);
    let rows = [
        ("idle sessions", outcome.sessions.to_string()),
        ("server memory per session, KiB", fixed2(outcome.each())),
        ("server memory, MiB before / after", format!("{} / {}", mib(outcome.before), mib(outcome.after))),
        ("opened, sessions/s", format!("{:.0}", outcome.sessions as f64 / outcome.seconds.max(1e-9))),
        ("load generator memory, MiB", mib(outcome.own)),
    ];
    rows.map(|(label, value)| format!("{label:<42}{value}")).join("\n")
}

/// The memory of idle sessions as JSON.
pub(super) fn idle_json(outcome: &idle::Outcome) -> Value {
    json!({
        "idle_sessions": outcome.sessions,
        "kib_per_session": outcome.each(),
        "server_resident_kib_before": outcome.before,
        "server_resident_kib": outcome.after,
        "sessions_per_second": outcome.sessions as f64 / outcome.seconds.max(1e-9),
        "load_resident_kib": outcome.own,
    })
}

const fn transport(transport: Transport) -> &'static str {
    match transport {
        Transport::Ws => "ws",
        Transport::Poll => "poll",
    }
}

fn spread(spread: Spread) -> Value {
    json!({ "min": spread.min, "p50": spread.median, "max": spread.max })
}

/// CPU time of the servers per message in each round, including background work, in microseconds.
fn rounds(outcome: &load::Outcome) -> Vec<Option<f64>> {
    outcome.rounds.iter().map(|round| round.total.cost()).collect()
}

fn times(times: &Times) -> Value {
    json!({ "p50": times.p50, "p99": times.p99, "max": times.max })
}

fn millis(times: &Times) -> String {
    [times.p50, times.p99, times.max].map(|us| fixed2(us / 1_000.0)).join(" / ")
}

fn fixed1(value: f64) -> String {
    format!("{value:.1}")
}

fn fixed2(value: f64) -> String {
    format!("{value:.2}")
}

fn unknown() -> String {
    "unknown".to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{order::Verdict, probe::Samples, rounds::Round};
    use std::time::Duration;

    fn report() -> Report {
        let second = Duration::from_secs(1);
        let load = Load {
            pairs: 2,
            users: 5,
            window: 3,
            size: 200,
            every: Duration::ZERO,
            warmup: second,
            measure: second,
        };
        let used = ResourceUsage {
            seconds: 2.0,
            server_cpu: Some(1.0),
            resident: Some(2_048),
            own_cpu: 0.5,
            metrics: Some(Samples::parse(
                "hongyan_store_write_duration_seconds_bucket{le=\"0.001\"} 100\n\
                 hongyan_store_write_duration_seconds_count 100\n\
                 hongyan_messages_accepted_total 100000\nhongyan_store_write_items_sum 700000",
            )),
        };
        let times = Times { count: 1, p50: 1_500.0, p99: 2_000.0, max: 3_000.0 };
        let service = load::Outcome {
            delivered: 100_000,
            batches: 10_000,
            ack: times,
            end_to_end: times,
            used: used.clone(),
            ..load::Outcome::default()
        };
        let echo = echo::Outcome { returned: 200_000, round_trip: times, used };
        let disk = Some(Spread { min: 100.0, median: 500.0, max: 900.0 });
        Report {
            load,
            transport: Transport::Ws,
            nodes: 1,
            pinned: false,
            disk,
            service,
            single_node: None,
            echo: Some(echo),
        }
    }

    #[test]
    fn rates_costs_and_ratios_refer_to_the_measured_time() {
        let json = report().json();
        for (key, value) in [
            ("messages_per_second", 50_000.0),
            ("server_cpu_us_per_message", 10.0),
            ("cpu_per_message_to_echo", 2.0),
            ("messages_per_fsync", 1_000.0),
            ("items_per_fsync", 7_000.0),
            ("write_p50_us", 500.0),
            ("ack_p50_per_fdatasync", 3.0),
            ("messages_per_transport_message", 10.0),
        ] {
            assert!((json[key].as_f64().unwrap() - value).abs() < 1e-6, "{key}: {}", json[key]);
        }
        assert_eq!(json["passed"], true);
        let table = report().table();
        assert!(table.contains("1.50 / 2.00 / 3.00") && !table.contains("without a response"), "{table}");
    }

    #[test]
    fn a_cluster_is_compared_with_a_single_node_by_cpu_time() {
        let mut report = report();
        assert!(report.json()["efficiency_to_single_node"].is_null());
        let mut single = report.service.clone();
        let cpu = [0.8, 0.6, 0.7];
        let round = |cpu| {
            let total = RoundTotal { delivered: 100_000, server_cpu: Some(cpu) };
            Round { total, ..Round::default() }
        };
        (single.rounds, report.service.rounds) = (cpu.map(round).into(), vec![round(1.0); 3]);
        (report.nodes, report.single_node) = (2, Some(single));
        let efficiency = &report.json()["efficiency_to_single_node"];
        for (key, value) in [("min", 0.6), ("p50", 0.7), ("max", 0.8)] {
            assert!((efficiency[key].as_f64().unwrap() - value).abs() < 1e-9, "{efficiency}");
        }
        let total = report.json()["total_efficiency_to_single_node"].as_f64().unwrap();
        assert!((total - 0.7).abs() < 1e-9);
        assert!(report.table().contains("0.60 / 0.70 / 0.80") && report.passed());
        report.single_node.iter_mut().for_each(|single| single.verdict.duplicates = 1);
        assert!(!report.passed());
    }

    #[test]
    fn a_run_fails_if_messages_are_lost_or_none_is_delivered() {
        let mut lost = report();
        lost.service.verdict = Verdict { lost: 1, ..Verdict::default() };
        assert!(!lost.passed() && lost.json()["lost"] == 1);
        let mut nothing = report();
        nothing.service.delivered = 0;
        assert!(!nothing.passed() && nothing.json()["server_cpu_us_per_message"].is_null());
    }

    #[test]
    fn the_memory_of_a_session_is_the_increase() {
        let outcome = idle::Outcome { sessions: 1_000, before: 20_000, after: 26_000, own: 1, seconds: 2.0 };
        assert!((outcome.each() - 6.0).abs() < 1e-9);
        assert!(idle_table(&outcome).contains("6.00"));
        assert_eq!(idle_json(&outcome)["sessions_per_second"], 500.0);
    }
}
