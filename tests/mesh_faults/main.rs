//! Fault injection: three nodes in separate network namespaces, while clients exchange messages.
//!
//! Each test breaks links, kills nodes, loses disks or connects rogue peers. Then it checks that each message
//! was delivered once and in order, and that all nodes store the same inboxes and histories. Latencies are
//! printed, but only a benchmark checks them:
//! `TEST_BENCHMARK=1 cargo test --workspace --test mesh_faults -- --nocapture`.
//!
//! | environment variable | |
//! | --- | --- |
//! | `HONGYAN_SEED` | seed of all random choices. Does not replay the scheduling |
//! | `TEST_FAULTS_BINARY` | absolute path of the program to test. Default: the one that was built with the test |
//! | `TEST_UPGRADE_FROM` | program of the last release, see `scripts/test-upgrade.sh` |
//! | `TEST_FAULTS_PARTITION` | duration of the partition in seconds. Default: 10 |
//! | `TEST_FAULTS_JSON` | file to which the figures are appended |

#[path = "../integration/common/mod.rs"]
mod common;
#[path = "../mesh_links/rogue.rs"]
mod rogue;

mod client;
mod cluster;
mod endurance;
mod failover;
mod groups;
mod internet;
mod ledger;
mod link_failures;
mod namespace;
mod netem;
mod networks;
mod node_failures;
mod operators;
mod options;
mod patroni;
mod race;
mod region;
mod rogue_peers;
mod upgrade;
mod workload;

use parking_lot::{Mutex, MutexGuard};

/// Under `cargo test`, tests run one at a time, so that the latencies in their reports can be compared.
static EXCLUSIVE: Mutex<()> = Mutex::new(());

/// A running test.
struct TestRun {
    seed: u64,
    _exclusive: MutexGuard<'static, ()>,
}

impl TestRun {
    /// Waits for other tests to end. The test has to be marked with `needs(namespaces)`.
    fn begin() -> Self {
        let exclusive = EXCLUSIVE.lock();
        let seed = std::env::var("HONGYAN_SEED").ok().and_then(|seed| seed.parse().ok());
        let seed = seed.unwrap_or_else(|| u64::from(std::process::id()) << 20 | common::now_ms() & 0xf_ffff);
        println!("HONGYAN_SEED={seed}");
        Self { seed, _exclusive: exclusive }
    }
}

/// Formats a duration in milliseconds.
fn ms(time: std::time::Duration) -> String {
    time.as_millis().to_string()
}
