//! Decides whether a node that has started may serve users. If not, [`Suspension`] has the reason and the remedy.
//!
//! A node that is merely cut off serves, and so does a single node. So does a node whose only peer has another time, because it is not
//! known which of the two clocks is wrong.

use crate::model::{Clock, NodeId};
use std::{fmt, time::Duration};

/// Clocks that differ by more than this disagree. Their nodes also refuse to link.
const MAX_DIFFERENCE: Duration = Duration::from_secs(60);
/// How far the timestamps of a node may be ahead of its wall clock. A peer can move them by [`Clock::MAX_SKEW`].
pub const MAX_LEAD: Duration = Clock::MAX_SKEW.saturating_add(Duration::from_secs(1));
/// After a restart, peers refuse a node until they have declared its previous process dead. That takes about 5 s.
const RESTART_TIME: Duration = Duration::from_secs(7);

/// What a node has recently heard about the clock of another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeerClock {
    /// The other node.
    pub node: NodeId,
    /// How far its wall clock is ahead of this node's, in milliseconds. Negative if it is behind.
    pub ahead_ms: i64,
    /// How far its timestamps are ahead of its wall clock. Zero if it has not said so.
    pub lead: Duration,
}

/// What a node has found out about its peers, including those that refuse to link.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Observations {
    /// One for each node whose clock is known.
    pub clocks: Vec<PeerClock>,
    /// For how long peers have refused this node because another process has its name. Zero while it has a link.
    pub name_refused: Duration,
}

/// Everything that the decision depends on.
#[derive(Clone, Copy, Debug)]
pub(super) struct Evidence<'a> {
    /// See [`Input::Gap`](super::Input::Gap).
    pub has_gap: bool,
    /// It knows of a revocation, and cannot store it.
    pub lacks_revocation: bool,
    /// How far its timestamps are ahead of its wall clock.
    pub lead: Duration,
    /// It has items whose numbers are so far in the future that its peers refuse it.
    pub has_future_numbers: bool,
    /// The number of other nodes in its cluster, whether they run or not.
    pub others: usize,
    /// Its clocks are only those of these nodes.
    pub observations: &'a Observations,
}

/// Why a node serves nobody. It is shown as the end of a sentence about the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Suspension {
    /// Its store lacks items that it has written itself, and one of them may be a ban.
    Gap,
    /// It would admit banned users and show erased data.
    Revocation,
    /// Its messages would reach no other node.
    NameInUse,
    /// Most nodes of its cluster agree on another time.
    WrongClock,
    /// Its clock was set back. A removal from a group would take effect on other nodes only when their time has caught up.
    FutureTimestamps,
    /// The same, after a start with a clock that was more than a day ahead. It cannot send its data to other nodes.
    FutureNumbers,
}

impl Suspension {
    /// Whether the clock of the node is or was wrong.
    #[must_use]
    pub const fn is_of_clock(self) -> bool {
        matches!(self, Self::WrongClock | Self::FutureTimestamps | Self::FutureNumbers)
    }

    /// What the operator does. The node resumes by itself, unless it needs a new store.
    #[must_use]
    pub const fn remedy(self) -> &'static str {
        match self {
            Self::Gap => "Replace its store",
            Self::Revocation => "Free disk space, or check its disk",
            Self::NameInUse => {
                "Two machines run as this node. Stop the other one, and wait until the peers have all data of this one. Then keep only one of the two"
            }
            Self::WrongClock => "Correct its clock: timedatectl set-ntp true",
            Self::FutureTimestamps => {
                "If its clock is behind, correct it. If the clock is right now, wait until the time has caught up, or run there: hongyan repair --refill"
            }
            Self::FutureNumbers => {
                "If its clock is behind, correct it. If the clock is right now and another node serves, stop this one, move db out of its data directory, and start it. What it has accepted with the wrong clock is then only in the old store"
            }
        }
    }

    /// The reason, as a sentence for clients.
    #[must_use]
    pub const fn for_clients(self) -> &'static str {
        match self {
            Self::Gap => "this node lacks data that another one has",
            Self::Revocation => "this node cannot write to its store",
            Self::NameInUse => "another process has the name of this node",
            Self::WrongClock | Self::FutureTimestamps | Self::FutureNumbers => {
                "the clock of this node is or was wrong"
            }
        }
    }
}

impl fmt::Display for Suspension {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Gap => "it lacks data that it has written itself",
            Self::Revocation => "it cannot store a ban, revocation, erasure or deletion",
            Self::NameInUse => "its peers are linked to another process with the same name",
            Self::WrongClock => "its clock differs by more than a minute from those of most nodes",
            Self::FutureTimestamps => "its clock was set back, so its timestamps are in the future",
            Self::FutureNumbers => "it has started with a clock that was more than a day ahead, so the other nodes refuse its data",
        })
    }
}

impl Evidence<'_> {
    /// `None` if the node may serve.
    pub fn suspension(&self) -> Option<Suspension> {
        if self.has_gap {
            return Some(Suspension::Gap);
        }
        if self.observations.name_refused >= RESTART_TIME {
            return Some(Suspension::NameInUse);
        }
        if self.is_outvoted() {
            return Some(Suspension::WrongClock);
        }
        if self.others > 0 && self.lead > MAX_LEAD && !self.were_all_set_back() {
            return Some(if self.has_future_numbers {
                Suspension::FutureNumbers
            } else {
                Suspension::FutureTimestamps
            });
        }
        self.lacks_revocation.then_some(Suspension::Revocation)
    }

    /// Whether more than half of all nodes agree with each other, and not with this one.
    fn is_outvoted(&self) -> bool {
        let agree = |one: i64, other: i64| Duration::from_millis(one.abs_diff(other)) <= MAX_DIFFERENCE;
        let dissenters =
            || self.observations.clocks.iter().map(|peer| peer.ahead_ms).filter(|ms| !agree(*ms, 0));

        let nodes = self.others + 1;
        dissenters().any(|one| 2 * dissenters().filter(|other| agree(one, *other)).count() > nodes)
    }

    /// Whether the peers' timestamps are in the future, too, and so close to this node's that their clocks follow it.
    fn were_all_set_back(&self) -> bool {
        let clocks = &self.observations.clocks;
        let follows =
            |peer: &PeerClock| peer.lead > MAX_LEAD && self.lead <= peer.lead + Clock::SET_BACK_SKEW;
        !clocks.is_empty() && clocks.iter().all(follows)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOURS: i64 = 8 * 3_600;

    /// The decision of a node with a `lead`. Each peer has the seconds that its clock is ahead, and its own lead.
    fn decide(others: usize, lead: i64, peers: &[(i64, i64)]) -> Option<Suspension> {
        let seconds = |count: i64| Duration::from_secs(count.unsigned_abs());
        let clock = |(ahead, lead): &(i64, i64)| PeerClock {
            node: NodeId(2),
            ahead_ms: ahead * 1_000,
            lead: seconds(*lead),
        };
        let observations =
            &Observations { clocks: peers.iter().map(clock).collect(), ..Observations::default() };
        Evidence {
            has_gap: false,
            lacks_revocation: false,
            lead: seconds(lead),
            has_future_numbers: false,
            others,
            observations,
        }
        .suspension()
    }

    #[test]
    fn only_a_majority_that_agrees_stops_a_node() {
        assert_eq!(decide(2, 0, &[(-HOURS, 0), (-HOURS + 2, 0)]), Some(Suspension::WrongClock));
        assert_eq!(decide(4, 0, &[(61, 0), (61, 0), (61, 0)]), Some(Suspension::WrongClock));

        assert_eq!(decide(2, 0, &[]), None, "it is cut off");
        assert_eq!(decide(1, 0, &[(-HOURS, 0)]), None, "of two nodes, either can be right");
        assert_eq!(decide(2, 0, &[(HOURS, 0)]), None, "the third node is away");
        assert_eq!(decide(2, 0, &[(HOURS, 0), (-HOURS, 0)]), None, "both peers are wrong");
        assert_eq!(decide(3, 0, &[(HOURS, 0), (HOURS, 0), (0, 0)]), None, "two against two");
    }

    #[test]
    fn a_member_with_future_timestamps_serves_only_if_all_clocks_were_set_back() {
        let future = Some(Suspension::FutureTimestamps);
        assert_eq!(decide(1, HOURS, &[(0, 0)]), future);
        assert_eq!(decide(1, HOURS, &[]), future);
        assert_eq!(decide(2, HOURS, &[(0, HOURS), (0, 0)]), future);
        assert_eq!(decide(1, HOURS, &[(0, 60)]), future, "the peer would ignore its timestamps");

        assert_eq!(decide(0, HOURS, &[]), None, "a single node");
        assert_eq!(decide(1, 5, &[(5, 0)]), None, "a peer has moved its timestamps");
        assert_eq!(decide(1, 0, &[(0, HOURS)]), None, "only the peer was wrong");
        assert_eq!(decide(2, HOURS, &[(0, HOURS - 100), (0, HOURS + 100)]), None);
    }

    #[test]
    fn a_refused_name_stops_a_node_once_a_restart_cannot_explain_it() {
        let decide = |seconds| {
            let observations =
                &Observations { name_refused: Duration::from_secs(seconds), clocks: Vec::new() };
            Evidence {
                has_gap: false,
                lacks_revocation: false,
                lead: Duration::ZERO,
                has_future_numbers: false,
                others: 1,
                observations,
            }
            .suspension()
        };
        assert_eq!(decide(6), None);
        assert_eq!(decide(7), Some(Suspension::NameInUse));
    }
}
