//! The metrics that the mesh updates.

use super::{CloseReason, ConnectError, Lane};
use hongyan_support::metrics::{Counter, Family, Gauge, PerPeer};

hongyan_support::metrics! {
    /// The metrics of a mesh.
    pub struct Metrics;

    mesh_certificate_expires: Gauge = Gauge::new(),
        "hongyan_mesh_certificate_expires_timestamp_seconds", "When the certificate for other nodes expires, in seconds since 1970. 0 if mesh.listen is off.";
    mesh_links: Gauge = Gauge::new(),
        "hongyan_mesh_links", "Links to other nodes.";
    mesh_links_ended: Family<Counter> = Family::with("reason", &CloseReason::LABELS),
        "hongyan_mesh_links_ended_total", "Links to other nodes that have ended, by reason.";
    mesh_links_refused: Family<Counter> = Family::with("reason", &ConnectError::REFUSALS),
        "hongyan_mesh_links_refused_total", "Links to other nodes that were refused, by reason. An operator has to solve the problem.";
    mesh_members: Gauge = Gauge::new(),
        "hongyan_mesh_members", "Other nodes that the failure detector considers alive.";
    mesh_frames_received: Family<Counter> = Family::with("lane", &Lane::ALL.map(Lane::name)),
        "hongyan_mesh_frames_received_total", "Frames received from other nodes, by lane.";
    mesh_frames_sent: Family<Counter> = Family::with("lane", &Lane::ALL.map(Lane::name)),
        "hongyan_mesh_frames_sent_total", "Frames sent to other nodes, by lane.";
    mesh_received_bytes: Family<Counter> = Family::with("lane", &Lane::ALL.map(Lane::name)),
        "hongyan_mesh_received_bytes_total", "Size of the frames received from other nodes, by lane.";
    mesh_sent_bytes: Family<Counter> = Family::with("lane", &Lane::ALL.map(Lane::name)),
        "hongyan_mesh_sent_bytes_total", "Size of the frames sent to other nodes, by lane.";
    mesh_queue_full: Family<Counter> = Family::with("lane", &Lane::ALL.map(Lane::name)),
        "hongyan_mesh_queue_full_total", "Attempts to send a frame to another node while the queue of its lane was full, by lane.";
    mesh_gossip_errors: Family<Counter> = Family::new("reason"),
        "hongyan_mesh_gossip_errors_total", "Messages of the failure detector that were dropped, by reason.";
    mesh_redundant_bytes: Counter = Counter::new(),
        "hongyan_mesh_redundant_bytes_total", "Size of the copies of new messages that this node has sent, because a link loses packets.";
    mesh_relayed_bytes: Counter = Counter::new(),
        "hongyan_mesh_relayed_bytes_total", "Size of the packets that this node has forwarded for nodes without a direct link.";
    mesh_relay_dropped: Family<Counter> = Family::with("reason", &["no_route", "queue_full"]),
        "hongyan_mesh_relay_dropped_total", "Packets of relayed links that this node has dropped, by reason. Their senders repeat them.";
    link_sent_packets: PerPeer<Counter> = PerPeer::default(),
        "hongyan_link_sent_packets_total", "Packets sent to the peer.";
    link_lost_packets: PerPeer<Counter> = PerPeer::default(),
        "hongyan_link_lost_packets_total", "Packets that were lost on their way to the peer.";
    link_sent_bytes: PerPeer<Counter> = PerPeer::default(),
        "hongyan_link_sent_bytes_total", "Size of the packets sent to the peer.";
    link_received_bytes: PerPeer<Counter> = PerPeer::default(),
        "hongyan_link_received_bytes_total", "Size of the packets received from the peer.";
}
