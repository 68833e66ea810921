//! Tests with killed, restarted and drained nodes, and with lost disks.

use super::{
    TestRun,
    cluster::{Cluster, NAMES, NODES},
    common,
    ledger::{Outage, Pair, SentMessage, Summary, quantile},
    ms,
    workload::{self, USERS, Workload, home_node, no_message},
};
use hongyan_test_support::benchmark::benchmark;
use std::{
    collections::BTreeSet,
    fs,
    path::Path,
    time::{Duration, Instant},
};

const SECOND: Duration = Duration::from_secs(1);
/// Users with a second device at another node.
const TWO_DEVICES: &[usize] = &[0, 4, 8];
/// Shorter than the idle timeout of a link.
const SHORT: Duration = Duration::from_millis(800);

#[hongyan_test_needs::needs(namespaces)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_that_only_a_killed_node_had_are_delivered_after_its_restart() {
    const NODE: usize = 1;
    let run = TestRun::begin();
    let mut cluster = Cluster::start(run.seed).await;
    let mut workload = Workload::start(&cluster, run.seed, TWO_DEVICES).await;
    workload.run_for(4 * SECOND).await;
    let is_on_node = |device| workload.ledger.device(device).node == Some(NODE);
    let users: BTreeSet<_> =
        (0..USERS).filter(|user| is_on_node((*user, 0)) || is_on_node((*user, 1))).collect();
    assert!(!users.is_empty());
    // Isolated for a short time, so that it acknowledges messages that no other node has.
    let isolated = Instant::now();
    for other in (0..NODES).filter(|other| *other != NODE) {
        cluster.network.set_blocked(NODE, other, true);
    }
    workload.run_for(SHORT).await;
    common::until("the node has acknowledged a message for another node", async || {
        let sent = workload.ledger.sent();
        let leaving =
            sent.iter().filter(|((from, to), _)| home_node(*from) == NODE && home_node(*to) != NODE);
        leaving.flat_map(|(_, list)| list).any(|sent| sent.at > isolated && sent.acked.is_some())
    })
    .await;
    let killed = Instant::now();
    cluster.nodes[NODE].kill();
    for other in (0..NODES).filter(|other| *other != NODE) {
        cluster.network.set_blocked(NODE, other, false);
    }

    // Its users are served by other nodes while it is down.
    for user in (0..USERS).filter(|user| home_node(*user) == NODE) {
        common::until("the user is served by another node", async || {
            let state = workload.ledger.first_device(user);
            state.outages.iter().any(|outage| outage.to != NODE && outage.served.is_some())
        })
        .await;
    }
    for node in cluster.nodes.iter().filter(|node| node.number != NODE) {
        common::until("the node counts as dead", async || node.metric("hongyan_mesh_members").await == 1.0)
            .await;
    }
    let pending = workload.ledger.pending().len();
    cluster.nodes[NODE].start();
    let started = Instant::now();
    cluster.wait_until_linked().await;
    let back = started.elapsed();
    workload.run_for(3 * SECOND).await;
    workload.finish().await;
    let summary = workload.ledger.summarize(no_message);
    let served = |outage: &Outage| outage.served.map(|at| at.duration_since(outage.dialed));
    let mut reconnected: Vec<_> = summary.outages.iter().filter_map(served).collect();
    let mut after_kill: Vec<_> =
        summary.outages.iter().filter_map(|o| Some(o.served?.duration_since(killed))).collect();
    reconnected.sort();
    after_kill.sort();
    let more = [
        (
            "first message after reconnecting p50 / max, ms",
            format!("{} / {}", ms(quantile(&reconnected, 0.5)), ms(quantile(&reconnected, 1.0))),
        ),
        (
            "first message after the kill p50 / max, ms",
            format!("{} / {}", ms(quantile(&after_kill, 0.5)), ms(quantile(&after_kill, 1.0))),
        ),
        ("pending before the restart", pending.to_string()),
        ("ready and linked after the restart, ms", ms(back)),
        ("received again and recognised by id", summary.repeated.to_string()),
    ];
    workload::report("one of three nodes killed", &summary, &more);
    summary.assert_valid();
    assert!(
        summary.reordered > 0 || pending > 0,
        "no message was on this node only: {:?}",
        isolated.elapsed()
    );
    for user in (0..USERS).filter(|user| !TWO_DEVICES.contains(user)) {
        let state = workload.ledger.first_device(user);
        let (was_on_node, is_served) =
            (users.contains(&user), state.outages.iter().all(|outage| outage.served.is_some()));
        assert_eq!(
            (state.outages.len(), is_served),
            (usize::from(was_on_node), true),
            "user {user}: {:?}",
            state.outages
        );
    }
    benchmark("first message after reconnecting", quantile(&reconnected, 1.0), 5 * SECOND);
    workload.verify_nodes(&cluster, &no_message).await;
    cluster.assert_no_errors_logged();
}

#[hongyan_test_needs::needs(namespaces)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn acknowledged_messages_survive_the_loss_of_a_disk() {
    const NODE: usize = 1;
    let run = TestRun::begin();
    let mut cluster = Cluster::with(run.seed, "").await;
    let mut workload = Workload::start(&cluster, run.seed, TWO_DEVICES).await;
    workload.run_for(4 * SECOND).await;
    // Only one other node gets its last items. It has to publish them again.
    cluster.network.set_blocked(NODE, 0, true);
    workload.run_for(SHORT).await;
    let killed = Instant::now();
    cluster.nodes[NODE].kill();
    cluster.network.set_blocked(NODE, 0, false);
    let (acked, _) = workload.ledger.counts();
    fs::remove_dir_all(cluster.nodes[NODE].data()).expect("its data");
    cluster.nodes[NODE].start();
    workload.run_for(4 * SECOND).await;
    cluster.wait_until_linked().await;
    let back = killed.elapsed();
    workload.run_for(3 * SECOND).await;
    workload.finish().await;
    verify_after_data_loss(
        &cluster,
        &workload,
        NODE,
        killed,
        "one of three nodes killed, and its disk lost",
        &[
            ("acknowledged before the kill", acked.to_string()),
            ("ready and linked after the kill, ms", ms(back)),
        ],
    )
    .await;
}

#[hongyan_test_needs::needs(namespaces)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn acknowledged_messages_survive_the_restoration_of_an_old_copy() {
    const NODE: usize = 2;
    let run = TestRun::begin();
    let mut cluster = Cluster::with(run.seed, "").await;
    let mut workload = Workload::start(&cluster, run.seed, TWO_DEVICES).await;
    workload.run_for(3 * SECOND).await;
    cluster.nodes[NODE].kill();
    let (data, old) = (cluster.nodes[NODE].data(), cluster.dir.path().join("old"));
    copy(&data, &old);
    cluster.nodes[NODE].start();
    cluster.wait_until_linked().await;
    // Moves users to this node, so that it accepts messages that the copy lacks.
    cluster.nodes[0].drain().await;
    assert!((0..USERS).any(|user| workload.ledger.first_device(user).node == Some(NODE)));
    cluster.nodes[0].start();
    cluster.wait_until_linked().await;
    workload.run_for(4 * SECOND).await;
    let killed = Instant::now();
    cluster.nodes[NODE].kill();
    fs::remove_dir_all(&data).expect("its data");
    copy(&old, &data);
    cluster.nodes[NODE].start();
    workload.run_for(4 * SECOND).await;
    cluster.wait_until_linked().await;
    workload.run_for(3 * SECOND).await;
    workload.finish().await;
    verify_after_data_loss(&cluster, &workload, NODE, killed, "old copy of a data directory restored", &[])
        .await;
}

/// Checks the result after a node has lost items. Other nodes publish them again, so they can be delivered
/// after newer ones.
async fn verify_after_data_loss(
    cluster: &Cluster,
    workload: &Workload,
    node: usize,
    killed: Instant,
    what: &str,
    more: &[(&str, String)],
) {
    let may_be_late = |_: Pair, sent: &SentMessage| sent.at < killed && sent.nodes == 1 << node;
    let summary = workload.ledger.summarize(may_be_late);
    let accepted = workload.ledger.sent().values().flatten().filter(|sent| may_be_late((0, 0), sent)).count();
    let again = ("received again and recognised by id", summary.repeated.to_string());
    let more: Vec<_> =
        more.iter().cloned().chain([again, ("accepted by this node before", accepted.to_string())]).collect();
    workload::report(what, &summary, &more);
    summary.assert_valid();
    assert!(accepted > 0, "the node had accepted no message");
    workload.verify_nodes(cluster, &may_be_late).await;
    cluster.assert_no_errors_logged();
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a directory");
    for entry in fs::read_dir(from).expect("a directory") {
        let path = entry.expect("an entry").path();
        let to = to.join(path.file_name().expect("a name"));
        if path.is_dir() {
            copy(&path, &to);
        } else {
            fs::copy(&path, &to).expect("a file");
        }
    }
}

#[hongyan_test_needs::needs(namespaces)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn draining_each_node_in_turn_does_not_delay_messages() {
    let run = TestRun::begin();
    let mut cluster = Cluster::start(run.seed).await;
    let mut workload = Workload::start(&cluster, run.seed, TWO_DEVICES).await;
    workload.run_for(2 * SECOND).await;
    let mut drains = Vec::new();
    for (number, name) in NAMES.iter().enumerate().take(NODES) {
        let node = &mut cluster.nodes[number];
        let started = Instant::now();
        let ended = node.drain().await;
        // Messages that were sent shortly before can still be in flight.
        drains.push((started - SECOND / 4, started + ended));
        println!("{name} ended {} ms after SIGTERM", ms(ended));

        // No message waits for the return of the node.
        workload.run_for(SECOND).await;
        let restart = Instant::now();
        workload.wait_for_delivery(|_, sent| sent.at < restart).await;
        cluster.nodes[number].start();
        cluster.wait_until_linked().await;
        workload.run_for(SECOND).await;
    }
    workload.finish().await;
    let summary = workload.ledger.summarize(no_message);
    let during = summary.latencies_of(|_, at| drains.iter().any(|(from, to)| (*from..*to).contains(&at)));
    let longest = drains.iter().map(|(from, to)| to.duration_since(*from)).max().unwrap_or_default();
    let more = [
        ("messages sent while a node drains", during.len().to_string()),
        (
            "latency of these p50 / p99 / max, ms",
            format!(
                "{} / {} / {}",
                ms(quantile(&during, 0.5)),
                ms(quantile(&during, 0.99)),
                ms(quantile(&during, 1.0))
            ),
        ),
        ("longest drain, ms", ms(longest)),
        ("received again and recognised by id", summary.repeated.to_string()),
    ];
    workload::report("each of three nodes drained in turn", &summary, &more);
    print_slow_messages(&workload, &summary, &drains);
    summary.assert_valid();
    benchmark("latency p99 during drains", quantile(&during, 0.99), 3 * SECOND);
    workload.verify_nodes(&cluster, &no_message).await;
    cluster.assert_no_errors_logged();
}

/// For each drain, prints the messages that took more than 1/7 s and the changes of connection.
fn print_slow_messages(workload: &Workload, summary: &Summary, drains: &[(Instant, Instant)]) {
    let since = |at: Instant, from: Instant| at.saturating_duration_since(from).as_millis();
    for (number, (from, to)) in drains.iter().enumerate() {
        for ((user, to), at, latency) in summary
            .latencies
            .iter()
            .filter(|(_, at, latency)| (*from..*to).contains(at) && *latency > SECOND / 7)
        {
            println!(
                "drain of {}: a message of user {user} to user {to}, sent at {} ms, took {} ms",
                NAMES[number],
                since(*at, *from),
                latency.as_millis()
            );
        }
        for user in 0..USERS {
            for Outage { from: a, lost, dialed, welcomed, to: b, served } in
                workload.ledger.first_device(user).outages
            {
                if (*from..*to + SECOND).contains(&welcomed) {
                    let served = served.map_or(0, |at| since(at, *from));
                    println!(
                        "drain of {}: user {user} changed from {} to {}: disconnected {}, dialed {}, welcomed {}, first message {served} ms",
                        NAMES[number],
                        NAMES[a],
                        NAMES[b],
                        since(lost, *from),
                        since(dialed, *from),
                        since(welcomed, *from)
                    );
                }
            }
        }
    }
}
