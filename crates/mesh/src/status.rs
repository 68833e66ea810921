//! The state of all peers and their links, for `hongyan status`.

use super::{lanes::Lane, member::Member, meter::Traffic, shared::Shared};
use hongyan_core::model::NodeId;
use serde::Serialize;
use std::{
    collections::BTreeSet,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::Duration,
};

/// How long a refusal is shown, in microseconds: ten minutes.
const REFUSAL_SHOWN_US: u64 = 600_000_000;

/// The state of a peer, or of a seed whose node is unknown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PeerStatus {
    /// Its id. Zero if only the address is known.
    pub node: NodeId,
    /// Its name. Empty if only the address is known.
    pub name: Arc<str>,
    /// Its region. Can be empty.
    pub region: Arc<str>,
    /// Its host and port for links.
    pub address: Arc<str>,
    /// Whether it is a member according to the failure detector. This does not depend on the link.
    pub member: bool,
    /// State of the link.
    pub state: PeerState,
    /// Protocol version of the link. 0 without a link.
    pub version: u16,
    /// Optional protocol features that both nodes support, one bit each.
    pub features: u64,
    /// Version of its software, for display only.
    pub software: Arc<str>,
    /// Round trip time according to QUIC.
    pub rtt: Option<Duration>,
    /// The first node that carries the link, if it is relayed.
    pub via: Option<Arc<str>>,
    /// Loss and rates of the link.
    pub traffic: Traffic,
    /// When the link was created or refused, in microseconds since 1970. 0 if unknown.
    pub since: u64,
    /// The lanes of the link. Empty without a link.
    pub lanes: Vec<LaneStatus>,
}

/// State of the link with a peer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PeerState {
    /// The link is up.
    Up,
    /// This node tries to connect.
    Connecting {
        /// Error of the last attempt. `None` if none has failed.
        last_error: Option<String>,
    },
    /// One side refuses the connection, and an operator has to act.
    Refused {
        /// The reason, and what to do.
        why: String,
    },
}

/// Queue and counters of a lane since the link was created.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LaneStatus {
    /// The lane.
    pub lane: Lane,
    /// Frames in the queue.
    pub queued_frames: usize,
    /// Their size in bytes, including frames that are being written.
    pub queued_bytes: usize,
    /// Sent frames.
    pub sent_frames: u64,
    /// Their size in bytes.
    pub sent_bytes: u64,
    /// Received frames.
    pub received_frames: u64,
    /// Their size in bytes.
    pub received_bytes: u64,
    /// Frames that were rejected because the queue was full.
    pub full: u64,
}

impl PeerStatus {
    fn without_link(member: Option<&Member>, address: Arc<str>, is_member: bool) -> Self {
        Self {
            node: member.map_or(NodeId::default(), |m| m.node),
            name: member.map_or_else(|| "".into(), |m| m.name.clone()),
            region: member.map_or_else(|| "".into(), |m| m.region.clone()),
            address,
            member: is_member,
            state: PeerState::Connecting { last_error: None },
            version: 0,
            features: 0,
            software: "".into(),
            rtt: None,
            via: None,
            traffic: Traffic::default(),
            since: 0,
            lanes: Vec::new(),
        }
    }
}

impl Shared {
    /// All peers: linked ones first, then targets of the dialer, then other refused ones.
    pub(super) fn peers(&self) -> Vec<PeerStatus> {
        let members = self.members.read().clone();
        let mut peers: Vec<PeerStatus> = Vec::new();
        let mut linked = BTreeSet::new();
        for link in self.links.all() {
            let lane = |lane: Lane| {
                let queue = &link.lanes[lane as usize];
                LaneStatus {
                    lane,
                    queued_frames: queue.queued_frames(),
                    queued_bytes: queue.queued_bytes(),
                    sent_frames: queue.sent_frames.load(Relaxed),
                    sent_bytes: queue.sent_bytes.load(Relaxed),
                    received_frames: queue.received_frames.load(Relaxed),
                    received_bytes: queue.received_bytes.load(Relaxed),
                    full: queue.full.load(Relaxed),
                }
            };
            let member = &link.peer.member;
            linked.insert(member.node);
            peers.push(PeerStatus {
                state: PeerState::Up,
                version: link.peer.version,
                features: link.peer.features,
                software: link.peer.software.clone(),
                rtt: Some(link.connection.rtt()),
                via: self.via(&link),
                traffic: link.meter.lock().traffic(),
                since: link.since,
                lanes: Lane::ALL.map(lane).to_vec(),
                ..PeerStatus::without_link(
                    Some(member),
                    member.address.clone(),
                    members.contains_key(&member.node),
                )
            });
        }
        let (mut refusals, now) = (self.refusals.lock().clone(), self.clock.now());
        let targets = self.dialer.lock().targets(|node| linked.contains(&node));
        for target in targets {
            let member = target.member.as_deref();
            let is_member = member.is_some_and(|m| members.contains_key(&m.node));
            let mut peer = PeerStatus::without_link(member, target.address.clone(), is_member);
            // This node can have refused a connection that the peer had opened.
            let refusal = refusals.remove(&*peer.name);
            match (target.last_error, refusal) {
                (Some(error), _) if error.is_refusal() => {
                    peer.state = PeerState::Refused { why: error.to_string() };
                }
                (_, Some(refusal)) => {
                    peer.state = PeerState::Refused { why: refusal.error.to_string() };
                    peer.since = refusal.at;
                }
                (last_error, None) => {
                    peer.state =
                        PeerState::Connecting { last_error: last_error.map(|error| error.to_string()) };
                }
            }
            peers.push(peer);
        }
        let shown: BTreeSet<_> = peers.iter().map(|peer| peer.address.to_string()).collect();
        for (name, refusal) in refusals {
            // A refused node with the name or id of a linked one is listed separately.
            if shown.contains(&refusal.address) || now.saturating_sub(refusal.at) > REFUSAL_SHOWN_US {
                continue;
            }
            let is_name = hongyan_support::names::is_name(&name) && name != refusal.address;
            peers.push(PeerStatus {
                node: if is_name { NodeId::of(&name) } else { NodeId::default() },
                name: if is_name { name.as_str().into() } else { "".into() },
                state: PeerState::Refused { why: refusal.error.to_string() },
                since: refusal.at,
                ..PeerStatus::without_link(None, refusal.address.as_str().into(), false)
            });
        }
        peers
    }
}
