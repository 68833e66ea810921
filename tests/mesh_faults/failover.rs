//! A region whose database fails over: three nodes share a PostgreSQL database with standbys.

use super::{
    TestRun,
    cluster::{Cluster, NODES, binary},
    ledger::{Summary, quantile},
    ms,
    patroni::Database,
    workload::{self, Workload, no_message},
};
use hongyan_test_support::{benchmark::benchmark, process::Signal};
use std::{
    ops::Range,
    time::{Duration, Instant},
};

const SECOND: Duration = Duration::from_secs(1);
const USERS: usize = 7 * NODES;
/// Users with a second device at another node.
const TWO_DEVICES: &[usize] = &[0, 4, 8];

/// A failure, and how long it may delay messages.
struct Failure {
    what: &'static str,
    /// The users that it concerns.
    users: Vec<usize>,
    began: Instant,
    max_delay: Duration,
}

impl Failure {
    fn begins(what: &'static str, users: impl IntoIterator<Item = usize>, max_delay: Duration) -> Self {
        // Messages that are in flight are delayed by this failure, not by the previous one.
        let began = Instant::now().checked_sub(SECOND / 4).expect("the test has run for longer");
        Self { what, users: users.into_iter().collect(), began, max_delay }
    }
}

async fn start(run: &TestRun) -> (Database, Cluster, Workload) {
    let database = Database::start().await;
    let settings = format!("[store]\nurl = \"{}\"", database.url());
    let connect = |nodes: &[_]| database.connect_nodes(nodes);
    let cluster = Cluster::prepared(run.seed, &settings, &binary(), connect).await;
    let workload = Workload::with_users(&cluster, run.seed, USERS, TWO_DEVICES).await;
    (database, cluster, workload)
}

/// The short version of the next test. Failures of nodes are in `region`.
#[hongyan_test_needs::needs(namespaces, patroni)]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_region_loses_nothing_when_the_primary_is_killed() {
    let run = TestRun::begin();
    let (mut database, cluster, mut workload) = start(&run).await;
    workload.run_for(2 * SECOND).await;
    let old = database.until_redundant().await;
    database.kill(old.primary);
    database.until_replaced(old.primary).await;
    workload.run_for(2 * SECOND).await;
    workload.finish().await;
    let summary = workload.ledger.summarize(no_message);
    workload::report("region whose primary is killed", &summary, &[]);
    summary.assert_valid();
    workload.verify_nodes(&cluster, &no_message).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "a long run of four minutes"]
async fn a_region_loses_nothing_when_its_database_fails_over() {
    let run = TestRun::begin();
    let (mut database, mut cluster, mut workload) = start(&run).await;
    workload.run_for(5 * SECOND).await;

    let old = database.until_redundant().await;
    let mut failures = vec![Failure::begins("primary killed", 0..USERS, 35 * SECOND)];
    database.kill(old.primary);
    database.until_replaced(old.primary).await;
    workload.run_for(5 * SECOND).await;
    database.restart(old.primary);

    let standby = database.until_redundant().await.standby.expect("a synchronous standby");
    failures.push(Failure::begins("synchronous standby cut off", 0..USERS, 15 * SECOND));
    database.set_server_connected(standby, false);
    database
        .until("another server confirms commits", |new| new.standby.is_some_and(|new| new != standby))
        .await;
    workload.run_for(5 * SECOND).await;
    database.set_server_connected(standby, true);

    for node in 0..NODES {
        failures.push(Failure::begins("node killed", users_of(&workload, node), 2 * SECOND));
        cluster.nodes[node].kill();
        workload.run_for(4 * SECOND).await;
        cluster.nodes[node].start();
        cluster.wait_until_linked().await;
        workload.run_for(SECOND).await;
    }

    failures.push(Failure::begins("node cut off from the database", users_of(&workload, 1), 15 * SECOND));
    database.set_node_connected(1, false);
    workload.run_for(30 * SECOND).await;
    database.set_node_connected(1, true);
    workload.run_for(5 * SECOND).await;

    failures.push(Failure::begins("node paused", users_of(&workload, 2), 20 * SECOND));
    cluster.nodes[2].signal(Signal::STOP);
    workload.run_for(30 * SECOND).await;
    cluster.nodes[2].signal(Signal::CONT);
    workload.run_for(5 * SECOND).await;

    // The old primary continues to run.
    let old = database.until_redundant().await;
    failures.push(Failure::begins("primary cut off", 0..USERS, 40 * SECOND));
    database.set_server_connected(old.primary, false);
    database.until_replaced(old.primary).await;
    workload.run_for(5 * SECOND).await;
    database.set_server_connected(old.primary, true);
    database.until_redundant().await;

    workload.finish().await;
    let summary = workload.ledger.summarize(no_message);
    workload::report("region with failures of its database", &summary, &[]);
    println!("longest delay of a message, min / median / max of the users, ms:");
    let ends = failures.iter().skip(1).map(|next| next.began).chain([Instant::now()]);
    let mut longest = Vec::new();
    for (Failure { what, users, began, max_delay }, end) in failures.iter().zip(ends) {
        let mut delays: Vec<_> =
            users.iter().map(|user| longest_delay(&summary, *user, *began..end)).collect();
        delays.sort();
        let [min, median, max] = [0.0, 0.5, 1.0].map(|share| quantile(&delays, share));
        println!("{what:>46}  {} / {} / {}", ms(min), ms(median), ms(max));
        longest.push((what, max, *max_delay));
    }
    summary.assert_valid();
    workload.verify_nodes(&cluster, &no_message).await;
    for (what, delay, limit) in longest {
        benchmark(what, delay, limit);
    }
}

/// The users who are connected to a node.
fn users_of(workload: &Workload, node: usize) -> impl Iterator<Item = usize> {
    (0..USERS).filter(move |user| workload.ledger.first_device(*user).node == Some(node))
}

/// The longest time that a message from or to a user took.
fn longest_delay(summary: &Summary, user: usize, sent: Range<Instant>) -> Duration {
    let of_user = summary
        .latencies
        .iter()
        .filter(|((from, to), at, _)| [*from, *to].contains(&user) && sent.contains(at));
    of_user.map(|(.., latency)| *latency).max().unwrap_or_default()
}
