//! Whose timestamps a node follows after its clock was set back.

use super::{Node, WEST};
use crate::{
    model::{Clock, Kind, NodeId},
    replica::{Input, Observations, PeerClock},
    store::conformance::Author,
};
use std::time::Duration;

const LEAD: Duration = Duration::from_secs(20);

/// Whether a node that was [`LEAD`] ahead follows a later message of west. The third node has the right time.
fn follows_west(west_ahead: Duration, third_lead: Duration) -> bool {
    let mut node = Node::restart(3);
    node.replica.clock = Clock::after(node.now.plus(LEAD));
    let west = PeerClock { node: WEST, ahead_ms: west_ahead.as_millis() as i64, lead: None };
    let third = PeerClock { node: NodeId(3), ahead_ms: 0, lead: Some(third_lead) };
    node.feed(Input::Observed(Observations { clocks: vec![west, third], ..Observations::default() }));

    let message = Author::new(2).message("ann", Kind::Private, "bo", node.now.plus(2 * LEAD).millis(), "hi");
    let mut turn = node.replica.begin_turn(node.now, node.now);
    node.replica.acknowledge(&mut turn, &message);
    node.replica.last_timestamp() >= message.at()
}

#[test]
fn a_corrected_node_ignores_a_clock_that_is_still_ahead_if_a_member_was_right_all_along() {
    assert!(!follows_west(LEAD, Duration::ZERO));
    assert!(follows_west(LEAD, LEAD), "all clocks were ahead, and that of west is corrected last");
    assert!(follows_west(Duration::ZERO, Duration::ZERO), "the clock of west was corrected, too");
}
