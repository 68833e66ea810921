//! Measures a service in several short rounds.
//!
//! The speed of a machine can vary. Alternating rounds of two services make their results comparable and show
//! the variance. All sessions stay open between the rounds.
//!
//! After the load, the store continues its compaction. A round ends when the servers are idle, so this work
//! is counted and does not slow the next round down.

use super::{
    load::{self, Load, Outcome, Pairs, Placement, ResourceUsage, Sessions, Target, Transport},
    server::Server,
    stats::{Phase, Times},
};

/// The sessions and results of a measured service.
pub(super) struct Measurement<'a> {
    servers: &'a [Server],
    sessions: Sessions,
    pairs: Pairs,
    rounds: Vec<Round>,
}

/// The result of a round.
#[derive(Clone, Debug, Default)]
pub(super) struct Round {
    /// Resources used during the measurement.
    pub(super) used: ResourceUsage,
    /// The totals of the round.
    pub(super) total: RoundTotal,
}

/// Messages and CPU time of a round, including the warm-up and the work after the load.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct RoundTotal {
    /// Messages delivered.
    pub(super) delivered: u64,
    /// CPU seconds of the servers. `None` if they are not child processes.
    pub(super) server_cpu: Option<f64>,
}

impl RoundTotal {
    /// CPU time per message in microseconds.
    pub(super) fn cost(&self) -> Option<f64> {
        if self.delivered == 0 {
            return None;
        }
        self.server_cpu.map(|cpu| cpu * 1e6 / self.delivered as f64)
    }

    /// The sum of all rounds.
    pub(super) fn sum(rounds: &[Round]) -> Self {
        let delivered = rounds.iter().map(|round| round.total.delivered).sum();
        Self { delivered, server_cpu: rounds.iter().map(|round| round.total.server_cpu).sum() }
    }
}

impl<'a> Measurement<'a> {
    /// Opens all sessions and waits until they are live.
    ///
    /// * `servers`: the servers, if they are child processes.
    pub(super) async fn open(
        load: &Load,
        transport: Transport,
        target: &Target,
        servers: &'a [Server],
    ) -> anyhow::Result<Self> {
        let (sessions, pairs) = load::open(load, transport, target, Placement::Spread).await?;
        Ok(Self { servers, sessions, pairs, rounds: Vec::new() })
    }

    /// Runs a round: warm-up, measurement, last messages, and waiting until the servers are idle.
    pub(super) async fn round(&mut self, load: &Load) -> anyhow::Result<()> {
        let shared = self.sessions.shared.clone();
        let arrived_before = self.arrived();
        let cpu_before = load::cpu(self.servers)?;

        self.pairs.iter().for_each(|pair| pair.borrow_mut().pace.restart(shared.now()));
        shared.enter(Phase::Warming);
        self.sessions.watch(load.warmup).await?;
        let used = load::measure(&mut self.sessions, load.measure, self.servers).await?;
        load::settle(&mut self.sessions, &self.pairs).await?;
        load::wait_until_idle(&mut self.sessions, self.servers).await?;

        let server_cpu = load::cpu(self.servers)?.zip(cpu_before).map(|(after, before)| after - before);
        let total = RoundTotal { delivered: self.arrived() - arrived_before, server_cpu };
        self.rounds.push(Round { used, total });
        Ok(())
    }

    fn arrived(&self) -> u64 {
        self.pairs.iter().map(|pair| pair.borrow().arrived()).sum()
    }

    /// The result of all rounds.
    pub(super) fn finish(self) -> Outcome {
        let shared = &self.sessions.shared;
        let (verdict, unanswered) = load::check(&self.pairs);
        let mut used = ResourceUsage::default();
        self.rounds.iter().for_each(|round| used.add(&round.used));
        Outcome {
            delivered: shared.delivered.get(),
            batches: shared.batches.get(),
            ack: Times::of(&shared.ack.borrow()),
            end_to_end: Times::of(&shared.end_to_end.borrow()),
            used,
            rounds: self.rounds,
            verdict,
            unanswered,
            refused: shared.refused.take(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cost_of_a_message_includes_the_work_after_the_load() {
        let total = |delivered, server_cpu| RoundTotal { delivered, server_cpu };
        assert_eq!(total(100_000, Some(1.0)).cost(), Some(10.0));
        assert_eq!((total(0, Some(1.0)).cost(), total(1, None).cost()), (None, None));
        let round = |cpu| Round { total: total(50_000, Some(cpu)), ..Round::default() };
        assert_eq!(RoundTotal::sum(&[round(1.0), round(2.0)]).cost(), Some(30.0));
        assert_eq!(RoundTotal::sum(&[round(1.0), Round::default()]).cost(), None);
    }

    #[test]
    fn resources_of_rounds_are_added() {
        let used =
            ResourceUsage { seconds: 2.0, server_cpu: Some(1.0), own_cpu: 0.5, ..ResourceUsage::default() };
        let mut sum = ResourceUsage::default();
        sum.add(&used);
        sum.add(&ResourceUsage { resident: Some(5), ..used });
        assert_eq!((sum.seconds, sum.server_cpu, sum.own_cpu, sum.resident), (4.0, Some(2.0), 1.0, Some(5)));
    }
}
