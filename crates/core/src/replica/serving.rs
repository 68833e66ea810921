//! Decides whether a node that has started may serve users. If not, [`Suspension`] has the reason and the
//! remedy.
//!
//! The *lead* of future timestamps is how far they are ahead of the time.
//!
//! A node with future timestamps serves only if all other nodes confirm that they *follow* these: their own
//! timestamps are as far ahead.
//!
//! A node that is merely cut off keeps serving, and so does a single node. So does a node whose only peer has
//! another time, because it is not known which of the two clocks is wrong.

pub(super) mod clocks;
pub(super) mod reserve;
pub(super) mod suspension;

use crate::{
    access::MAX_ID_AHEAD,
    model::{Clock, NodeId},
};
use std::{fmt, time::Duration};

/// Clocks that differ by more than this disagree. Their nodes also refuse to link.
const MAX_DIFFERENCE: Duration = MAX_ID_AHEAD;
/// After a restart, peers refuse a node until they have declared its previous process dead. That takes about
/// 5 s.
const RESTART_TIME: Duration = Duration::from_secs(7);

/// What a node has recently heard about the clock of another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeerClock {
    /// The other node.
    pub node: NodeId,
    /// How far its wall clock is ahead of this node's, in milliseconds. Negative if it is behind.
    pub ahead_ms: i64,
    /// See [`ClockStatus::stored_lead`](super::ClockStatus::stored_lead). Only a linked node tells it.
    pub lead: Option<Duration>,
}

impl PeerClock {
    /// Whether its clock agrees with one that is `ahead_ms` ahead of this node's.
    fn agrees_with(&self, ahead_ms: i64) -> bool {
        Duration::from_millis(self.ahead_ms.abs_diff(ahead_ms)) <= MAX_DIFFERENCE
    }

    fn agrees_with_this_node(&self) -> bool {
        self.agrees_with(0)
    }

    /// Whether the peer's timestamps have reached those of this node, which are `lead` ahead of this node's
    /// clock. `None` if the peer has not told its own lead, or if one of the two wall clocks is wrong.
    pub(super) fn has_reached(&self, lead: Duration) -> Option<bool> {
        let its_lead = self.lead?;
        if !self.agrees_with_this_node() {
            return None;
        }

        // The peer's lead, plus the tolerance, measured from this node's clock.
        let reached =
            its_lead.saturating_add(Clock::MAX_LEAD).as_millis().saturating_add_signed(self.ahead_ms.into());
        Some(reached >= lead.as_millis())
    }
}

/// What a node has found out about its peers, including those that refuse to link.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Observations {
    /// One for each node whose clock is known.
    pub clocks: Vec<PeerClock>,
    /// The nodes that an operator has shut out.
    pub removed: Vec<NodeId>,
    /// For how long peers have refused this node because another process has its name. Zero while it has a
    /// link.
    pub name_refused: Duration,
}

impl Observations {
    /// Whether a node whose clock was set back would follow the future timestamps of `author` in vain: the
    /// clock of `author` is still ahead, and another member has the right time and follows neither.
    pub(super) fn is_ahead_of_right_member(&self, author: NodeId) -> bool {
        let is_skewed =
            |peer: &PeerClock| Duration::from_millis(peer.ahead_ms.unsigned_abs()) > Clock::MAX_SKEW;
        let is_ahead = |peer: &PeerClock| peer.node == author && peer.ahead_ms > 0 && is_skewed(peer);
        let is_right =
            |peer: &PeerClock| !is_skewed(peer) && peer.lead.is_some_and(|lead| lead <= Clock::MAX_LEAD);
        self.clocks.iter().any(is_ahead) && self.clocks.iter().any(is_right)
    }
}

/// Whether the members follow the future timestamps of a node. Each answer says whether a peer [has
/// reached](PeerClock::has_reached) them.
///
/// A new confirmation needs a yes from all `others`. An existing one ends only with a no, not because a node
/// is silent.
pub(super) fn is_confirmed(answers: &[bool], others: usize, was_confirmed: bool) -> bool {
    let is_complete = others > 0 && answers.len() == others;
    !answers.contains(&false) && (was_confirmed || is_complete)
}

/// Everything that the decision depends on.
#[derive(Clone, Copy, Debug)]
pub(super) struct Evidence<'a> {
    /// See [`Input::Gap`](super::Input::Gap).
    pub has_gap: bool,
    /// The node knows of a revocation, such as a ban, and cannot store it.
    pub lacks_revocation: bool,
    /// It has future timestamps, and not all other members have confirmed that they follow them.
    pub has_unconfirmed_future: bool,
    /// The number of other nodes in its cluster, whether they run or not.
    pub others: usize,
    /// What the node has found out about its peers. The clocks in it are only those of cluster members.
    pub observations: &'a Observations,
}

/// Why a node serves nobody. It is shown as the end of a sentence about the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Suspension {
    /// Its store lacks items that it has written itself, and one of them may be a ban.
    Gap,
    /// It cannot store a ban, an erasure or another revocation, so it would admit banned users and show
    /// erased data.
    Revocation,
    /// Its peers are linked to another process with its name, so its messages would reach no other node.
    NameInUse,
    /// Most nodes of its cluster agree on another time.
    WrongClock,
    /// Its clock was set back. A removal from a group would take effect on other nodes only when their time
    /// has caught up.
    FutureTimestamps,
}

impl Suspension {
    /// Whether the clock of the node is or was wrong.
    #[must_use]
    pub const fn is_of_clock(self) -> bool {
        matches!(self, Self::WrongClock | Self::FutureTimestamps)
    }

    /// What the operator does. The node resumes by itself, unless it needs a new store.
    #[must_use]
    pub const fn remedy(self) -> &'static str {
        match self {
            Self::Gap => "Replace its store",
            Self::Revocation => "Free disk space, or check its disk",
            Self::NameInUse => {
                "Two machines run as this node. Stop the other one, and wait until the peers have \
                 all data of this one. Then keep only one of the two"
            }
            Self::WrongClock => "Correct its clock: timedatectl set-ntp true",
            Self::FutureTimestamps => {
                "If its clock is behind, correct it. If all clocks were ahead, correct them, and start or \
                 remove the nodes that are away. Otherwise, wait until the time has caught up, or run there: \
                 hongyan repair --refill. If it has started more than a day ahead, the other nodes \
                 refuse its data: then stop it, move db out of its data directory, and start it"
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
            Self::WrongClock | Self::FutureTimestamps => "the clock of this node is or was wrong",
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
        if self.others > 0 && self.has_unconfirmed_future {
            return Some(Suspension::FutureTimestamps);
        }
        self.lacks_revocation.then_some(Suspension::Revocation)
    }

    /// Whether more than half of all nodes agree with each other, and not with this one.
    fn is_outvoted(&self) -> bool {
        let dissenters = || self.observations.clocks.iter().filter(|peer| !peer.agrees_with_this_node());
        let camp = |peer: &PeerClock| dissenters().filter(|other| other.agrees_with(peer.ahead_ms)).count();

        let nodes = self.others + 1;
        dissenters().any(|peer| 2 * camp(peer) > nodes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOURS: i64 = 8 * 3_600;

    fn seconds(count: i64) -> Duration {
        Duration::from_secs(count.unsigned_abs())
    }

    /// Each peer has the seconds that its clock is ahead, and its lead.
    fn observed(peers: &[(i64, i64)]) -> Observations {
        let clock = |(ahead, lead): &(i64, i64)| PeerClock {
            node: NodeId(2),
            ahead_ms: ahead * 1_000,
            lead: Some(seconds(*lead)),
        };
        Observations { clocks: peers.iter().map(clock).collect(), ..Observations::default() }
    }

    fn evidence(others: usize, observations: &Observations) -> Evidence<'_> {
        Evidence {
            has_gap: false,
            lacks_revocation: false,
            has_unconfirmed_future: false,
            others,
            observations,
        }
    }

    /// Whether a node with future timestamps serves after these observations.
    fn serves(others: usize, lead: i64, rounds: &[Observations]) -> bool {
        let confirm = |before, round: &Observations| {
            let answers: Vec<_> =
                round.clocks.iter().filter_map(|peer| peer.has_reached(seconds(lead))).collect();
            is_confirmed(&answers, others, before)
        };
        let has_unconfirmed_future = !rounds.iter().fold(false, confirm);
        Evidence { has_unconfirmed_future, ..evidence(others, &Observations::default()) }
            .suspension()
            .is_none()
    }

    #[test]
    fn only_a_majority_that_agrees_stops_a_node() {
        let decide = |others, peers: &[(i64, i64)]| evidence(others, &observed(peers)).suspension();
        assert_eq!(decide(2, &[(-HOURS, 0), (-HOURS + 2, 0)]), Some(Suspension::WrongClock));
        assert_eq!(decide(4, &[(61, 0), (61, 0), (61, 0)]), Some(Suspension::WrongClock));

        assert_eq!(decide(2, &[]), None, "it is cut off");
        assert_eq!(decide(1, &[(-HOURS, 0)]), None, "of two nodes, either can be right");
        assert_eq!(decide(2, &[(HOURS, 0)]), None, "the third node is away");
        assert_eq!(decide(2, &[(HOURS, 0), (-HOURS, 0)]), None, "both peers are wrong");
        assert_eq!(decide(3, &[(HOURS, 0), (HOURS, 0), (0, 0)]), None, "two against two");
    }

    #[test]
    fn a_member_with_future_timestamps_serves_only_if_all_clocks_were_set_back() {
        let serves = |others, lead, peers: &[(i64, i64)]| serves(others, lead, &[observed(peers)]);
        assert!(!serves(1, HOURS, &[(0, 0)]));
        assert!(!serves(1, HOURS, &[]));
        assert!(!serves(2, HOURS, &[(0, HOURS), (0, 0)]));
        assert!(!serves(2, HOURS, &[(0, HOURS)]), "the third node may have been right all along");
        assert!(!serves(1, HOURS, &[(0, HOURS - 100)]), "the peer has not stored its timestamps");
        assert!(!serves(1, HOURS, &[(HOURS, 0)]), "its own clock may be behind");

        assert!(serves(0, HOURS, &[]), "a single node");
        assert!(serves(2, HOURS, &[(0, HOURS - 1), (0, HOURS + 100)]));
        assert!(
            serves(1, HOURS, &[(30, HOURS - 30)]),
            "the same timestamps, and a clock that is a little ahead"
        );
        assert!(serves(1, 9, &[(4, 5)]), "the time has almost caught up");
    }

    #[test]
    fn only_the_answer_of_a_peer_ends_its_confirmation() {
        let all = observed(&[(0, HOURS), (0, HOURS)]);
        let mut handshake = observed(&[(0, 0)]);
        handshake.clocks[0].lead = None;

        assert!(serves(2, HOURS, &[all.clone(), observed(&[(0, HOURS)]), observed(&[]), handshake]));
        assert!(!serves(2, HOURS, &[all.clone(), observed(&[(0, 0)])]), "a peer serves with an older store");
        assert!(!serves(2, HOURS, &[all, observed(&[(0, 0)]), observed(&[(0, HOURS)])]));
    }

    #[test]
    fn a_refused_name_stops_a_node_once_a_restart_cannot_explain_it() {
        let decide = |count| {
            let observations = Observations { name_refused: seconds(count), ..Observations::default() };
            evidence(1, &observations).suspension()
        };
        assert_eq!(decide(6), None);
        assert_eq!(decide(7), Some(Suspension::NameInUse));
    }
}
