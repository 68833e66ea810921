//! Tests with broken, slow and lossy links.

use super::{
    TestRun,
    cluster::Cluster,
    common,
    ledger::{Pair, quantile},
    ms,
    workload::{self, USERS, Workload, home_node, no_message},
};
use hongyan_test_support::benchmark::benchmark;
use std::time::{Duration, Instant};

const SECOND: Duration = Duration::from_secs(1);
/// Longer than the idle timeout of a link.
const INTERRUPTION: Duration = Duration::from_secs(6);

/// Users with a second device at another node.
const TWO_DEVICES: &[usize] = &[0, 4, 8];

fn has_two_devices(user: usize) -> bool {
    TWO_DEVICES.contains(&user)
}

/// Checks that no user with a single device had to reconnect.
fn assert_no_reconnects(workload: &Workload) {
    for user in (0..USERS).filter(|user| !has_two_devices(*user)) {
        let state = workload.ledger.first_device(user);
        assert!(state.outages.is_empty(), "user {user}: {:?}", state.outages);
    }
}

#[hongyan_test_needs::needs(namespaces)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_is_interrupted_in_both_directions_and_then_in_one() {
    let run = TestRun::begin();
    let cluster = Cluster::start(run.seed).await;
    let mut workload = Workload::start(&cluster, run.seed, TWO_DEVICES).await;
    workload.run_for(2 * SECOND).await;
    cluster.network.set_blocked(0, 1, true);
    workload.run_for(INTERRUPTION).await;
    cluster.network.set_blocked(0, 1, false);
    let repaired = Instant::now();
    cluster.wait_until_linked().await;
    let both = repaired.elapsed();
    workload.run_for(SECOND).await;
    cluster.network.update(1, 0, |conditions| conditions.blocked = true);
    workload.run_for(INTERRUPTION).await;
    cluster.network.update(1, 0, |conditions| conditions.blocked = false);
    let repaired = Instant::now();
    cluster.wait_until_linked().await;
    let one = repaired.elapsed();
    workload.run_for(2 * SECOND).await;
    workload.finish().await;
    let summary = workload.ledger.summarize(no_message);
    let unrelated = workload.ledger.latencies(
        |(from, to)| [from, to].iter().all(|user| home_node(*user) == 2 && !has_two_devices(*user)),
        |_| true,
    );
    let more = [
        ("linked again after both directions failed, ms", ms(both)),
        ("linked again after one direction failed, ms", ms(one)),
        ("latency p99 of users on the third node, ms", ms(quantile(&unrelated, 0.99))),
    ];
    workload::report("one link interrupted for 6 s, then one direction of it for 6 s", &summary, &more);
    summary.assert_valid();
    assert_no_reconnects(&workload);
    workload.verify_nodes(&cluster, &no_message).await;
    cluster.assert_no_errors_logged();
}

#[hongyan_test_needs::needs(namespaces)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn both_sides_of_a_partition_continue_and_synchronise_afterwards() {
    let run = TestRun::begin();
    let seconds = std::env::var("TEST_FAULTS_PARTITION").ok().and_then(|seconds| seconds.parse().ok());
    let duration = Duration::from_secs(seconds.unwrap_or(10));
    let cluster = Cluster::start(run.seed).await;
    let mut workload = Workload::start(&cluster, run.seed, TWO_DEVICES).await;
    workload.run_for(2 * SECOND).await;
    let isolated = |user: usize| home_node(user) == 2;
    for other in 0..2 {
        cluster.network.set_blocked(other, 2, true);
    }
    let started = Instant::now();
    workload.run_for(duration).await;

    // Messages within a side arrive while the partition lasts.
    let has_one_device = |(from, to)| !has_two_devices(from) && !has_two_devices(to);
    let is_within_a_side = |pair: Pair| isolated(pair.0) == isolated(pair.1) && has_one_device(pair);
    let ending = Instant::now();
    workload.wait_for_delivery(|pair, sent| is_within_a_side(pair) && sent.at < ending).await;
    // All messages are acknowledged, even those for the other side.
    common::until("the messages are acknowledged", async || {
        let sent = workload.ledger.sent();
        sent.values().flatten().all(|sent| sent.acked.is_some() || sent.at >= ending)
    })
    .await;

    let pending = workload.ledger.pending();
    let healed = Instant::now();
    for other in 0..2 {
        cluster.network.set_blocked(other, 2, false);
    }
    cluster.wait_until_linked().await;
    let linked = healed.elapsed();
    workload.run_for(2 * SECOND).await;
    let arrived = workload.finish().await;
    let summary = workload.ledger.summarize(no_message);
    let during = |at: Instant| at > started && at < healed - SECOND;
    let mut acks: Vec<Duration> = Vec::new();
    for (pair, list) in workload.ledger.sent() {
        for message in list.iter().filter(|message| during(message.at) && !has_two_devices(pair.0)) {
            acks.push(message.acked.expect("all messages are acknowledged").duration_since(message.at));
        }
    }
    acks.sort();
    let same_side = workload.ledger.latencies(is_within_a_side, during);
    let more = [
        ("messages sent during the partition", acks.len().to_string()),
        (
            "acknowledged after p50 / p99 / max, ms",
            format!(
                "{} / {} / {}",
                ms(quantile(&acks, 0.5)),
                ms(quantile(&acks, 0.99)),
                ms(quantile(&acks, 1.0))
            ),
        ),
        (
            "latency within a side p50 / p99 / max, ms",
            format!(
                "{} / {} / {}",
                ms(quantile(&same_side, 0.5)),
                ms(quantile(&same_side, 0.99)),
                ms(quantile(&same_side, 1.0))
            ),
        ),
        ("pending at the end of the partition", pending.len().to_string()),
        ("linked again after, ms", ms(linked)),
        ("all delivered, ms after the last was sent", ms(arrived)),
    ];
    workload::report(&format!("partition 2|1 of {} s", duration.as_secs()), &summary, &more);
    summary.assert_valid();
    benchmark("slowest acknowledgement", quantile(&acks, 1.0), 2 * SECOND);
    benchmark("highest latency within a side", quantile(&same_side, 1.0), 5 * SECOND);
    assert!(!pending.is_empty(), "no message was sent to the other side");
    assert_no_reconnects(&workload);
    workload.verify_nodes(&cluster, &no_message).await;
    cluster.assert_no_errors_logged();
}

#[hongyan_test_needs::needs(namespaces)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_are_delivered_over_slow_and_lossy_links() {
    let run = TestRun::begin();
    let cluster = Cluster::start(run.seed).await;
    cluster.network.update_all(|conditions| {
        conditions.delay = Duration::from_millis(40);
        conditions.jitter = Duration::from_millis(10);
        conditions.lost_of_1000 = 20;
    });
    let mut workload = Workload::start(&cluster, run.seed, TWO_DEVICES).await;
    workload.run_for(15 * SECOND).await;
    let arrived = workload.finish().await;
    let summary = workload.ledger.summarize(no_message);
    let (delivered, lost) = cluster.network.datagram_counts();
    let across = workload.ledger.latencies(|pair| home_node(pair.0) != home_node(pair.1), |_| true);
    let more = [
        ("delivered / lost datagrams", format!("{delivered} / {lost}")),
        (
            "latency between nodes p50 / p99 / max, ms",
            format!(
                "{} / {} / {}",
                ms(quantile(&across, 0.5)),
                ms(quantile(&across, 0.99)),
                ms(quantile(&across, 1.0))
            ),
        ),
        ("all delivered, ms after the last was sent", ms(arrived)),
    ];
    workload::report("latency of 40 to 50 ms and 2 % packet loss on all links, for 15 s", &summary, &more);
    summary.assert_valid();
    assert_no_reconnects(&workload);
    workload.verify_nodes(&cluster, &no_message).await;
    cluster.assert_no_errors_logged();
}
