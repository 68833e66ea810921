//! Waits for the work that servers do after a load: flushes, merges and the search index.
//!
//! A low CPU use does not show that a node is done. The node looks for work for its search index only once a
//! second.

use super::{
    load::{self, Sessions},
    probe,
    server::Server,
};
use std::time::{Duration, Instant};

/// Time between two checks.
const INTERVAL: Duration = Duration::from_millis(250);
/// Servers are busy if they use more CPU seconds in an [`INTERVAL`]. The kernel reports them in steps of
/// 0.01 s.
const MAX_IDLE_CPU_SECONDS: f64 = 0.025;
/// Nodes have to be idle for this time. It is longer than the pause of the search index.
const NODE_PAUSE: Duration = Duration::from_millis(1_500);
/// An index that lacks at most this many items counts as complete, because a node does not index fewer items
/// at the end of its log.
const MAX_UNINDEXED_ITEMS: f64 = 1_024.0;

/// CPU seconds that the processes have used.
pub(super) fn cpu(pids: &[u32]) -> anyhow::Result<f64> {
    pids.iter().copied().map(probe::cpu_seconds).sum()
}

/// Waits until the servers are idle and their search indexes are complete. Returns `false` if that takes
/// longer than `limit`.
///
/// * `pids`: the processes of the servers.
/// * `nodes`: those of them that have Hongyan's metrics.
pub(super) async fn finish(
    sessions: &mut Sessions,
    pids: &[u32],
    nodes: &[Server],
    limit: Duration,
) -> anyhow::Result<bool> {
    let pause = if nodes.is_empty() { INTERVAL } else { NODE_PAUSE };
    let start = Instant::now();
    let mut idle_since = start;
    while start.elapsed() < limit {
        let before = cpu(pids)?;
        sessions.watch(INTERVAL).await?;
        if cpu(pids)? - before > MAX_IDLE_CPU_SECONDS {
            idle_since = Instant::now();
        }
        if idle_since.elapsed() >= pause && unindexed(nodes).await? <= MAX_UNINDEXED_ITEMS {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The largest number of items that the search index of a node lacks.
pub(super) async fn unindexed(nodes: &[Server]) -> anyhow::Result<f64> {
    let mut largest = 0.0_f64;
    for node in nodes {
        let metrics = load::metrics(std::slice::from_ref(node)).await?.unwrap_or_default();
        largest = largest.max(metrics.get("hongyan_search_unindexed_items"));
    }
    Ok(largest)
}
