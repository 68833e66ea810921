//! When a node purges, and how the results of all nodes are reported. `every` is the setting
//! `retention.purge`: the time between two purges, or zero for no automatic ones.

use hongyan_core::{
    model::{NodeId, Timestamp},
    time,
};
use std::time::Duration;

/// Longest time between two checks whether a purge is due.
const MAX_CHECK_INTERVAL: Duration = Duration::from_secs(3_600);
/// The upper bound of [`link_time`].
const LINK_TIME: Duration = Duration::from_secs(30);

/// The name of a node, and the result of its purge.
pub type Report = (String, Result<(), String>);

/// A moment in the life of a store.
#[derive(Clone, Copy)]
pub struct Moment {
    pub at: Timestamp,
    /// A counter of the store that changes whenever something may have been deleted. `None` if it is unknown.
    pub mark: Option<u64>,
}

/// How long a node waits for its links (its connections to other nodes) before it computes [`until_turn`],
/// which depends on the linked nodes. If `every` is zero, it waits for ever.
pub fn link_time(every: Duration) -> Duration {
    if every.is_zero() { Duration::MAX } else { LINK_TIME.min(every / 8) }
}

/// The time until this node checks whether a purge is due. Each node checks every `every / 4`, but at least
/// hourly. The nodes take turns, so that they purge at different times. With hourly checks, three nodes check
/// at the minutes 0, 20 and 40, in the order of their ids.
pub fn until_turn(node: NodeId, others: &[NodeId], every: Duration, now: Timestamp) -> Duration {
    // In microseconds. Periods are counted from 1970, so all nodes agree on when they begin.
    let period = (MAX_CHECK_INTERVAL.min(every / 4).as_micros() as u64).max(1);
    let place = others.iter().filter(|other| **other < node).count() as u64;
    let turn = period * place / (others.len() as u64 + 1);

    let elapsed = now.0 % period;
    Duration::from_micros((period + turn - elapsed) % period)
}

/// Whether the `last` purge is old enough, and something may have been deleted since.
pub fn is_due(last: Moment, now: Moment, every: Duration) -> bool {
    time::is_due(Some(last.at), every, now.at) && now.mark != last.mark
}

/// A line for each node, and whether all have succeeded.
pub fn summarise(reports: &[Report]) -> (Vec<String>, bool) {
    let line = |(name, result): &Report| match result {
        Ok(()) => format!("{name}: purged"),
        Err(why) => format!("{name}: not purged: {why}"),
    };
    let lines = reports.iter().map(line).collect();
    let is_complete = reports.iter().all(|(_, result)| result.is_ok());
    (lines, is_complete)
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_core::time::DAY;

    #[test]
    fn three_nodes_purge_twenty_minutes_apart() {
        let five_past = Timestamp::from_millis((7 * 60 + 5) * 60_000);
        let minutes = |node, others: [u32; 2]| {
            until_turn(NodeId(node), &others.map(NodeId), DAY, five_past).as_secs() / 60
        };
        assert_eq!([minutes(3, [8, 5]), minutes(5, [3, 8]), minutes(8, [5, 3])], [55, 15, 35]);
    }

    #[test]
    fn a_purge_needs_both_its_time_and_a_change() {
        let hour = |hours: u64, mark| Moment { at: Timestamp::from_millis(hours * 3_600_000), mark };
        let last = hour(1, Some(7));

        assert!(is_due(last, hour(25, Some(8)), DAY));
        assert!(!is_due(last, hour(24, Some(8)), DAY));
        assert!(!is_due(last, hour(25, Some(7)), DAY));
        assert!(is_due(hour(9_000, Some(7)), hour(25, Some(8)), DAY), "the clock was ahead");
        assert!(is_due(hour(1, None), hour(25, Some(7)), DAY));
    }

    #[test]
    fn one_failed_node_makes_the_purge_incomplete() {
        let reports: [Report; 2] = [("east".into(), Ok(())), ("west".into(), Err("it is away".into()))];
        let (lines, is_complete) = summarise(&reports);
        assert_eq!(lines, ["east: purged", "west: not purged: it is away"]);
        assert!(!is_complete);
        assert!(summarise(&reports[..1]).1);
    }
}
