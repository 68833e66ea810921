//! The edges of the other nodes.
//!
//! Every second, each node reports its state to the others: clients get a list of nodes, and operators see all of them. Polling
//! clients may send their requests to any node, which forwards them to the node with their session.

pub mod frame;
pub mod nodes;
mod requests;

pub use frame::Report;
pub(super) use requests::forward;

use super::{Edge, session::drain::Refusal};
use bytes::Bytes;
use frame::Frame;
use hongyan_core::model::NodeId;
use parking_lot::RwLock;
use requests::Requests;
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

const REPORT_EVERY: Duration = Duration::from_secs(1);
/// Maximum number of nodes in a report.
const MAX_NODES: usize = 1_024;
/// Older reports are ignored, so that clients do not learn about nodes that are unreachable.
const OUTDATED: Duration = Duration::from_secs(6);

/// The links to the other edges. The methods do not block.
pub trait PeerLinks: Send + Sync + 'static {
    /// Queues a frame. Returns `false` if there is no link or no room.
    fn send(&self, to: NodeId, frame: Bytes) -> bool;
    /// The other nodes of the cluster.
    fn nodes(&self) -> Vec<PeerNode>;
}

/// Another node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerNode {
    /// Its id.
    pub id: NodeId,
    /// Its name.
    pub name: Arc<str>,
    /// Its region. May be empty.
    pub region: Arc<str>,
    /// URL at which clients reach it. Can be empty.
    pub url: Arc<str>,
}

/// Links to the other nodes, forwarded requests and the latest reports.
pub struct Peers {
    links: Option<Arc<dyn PeerLinks>>,
    requests: Requests,
    reports: RwLock<HashMap<NodeId, (Report, Instant)>>,
    /// Notified when a link comes up, so that the peer gets a report at once.
    linked: Notify,
}

impl Peers {
    /// Without `links`, there are no other nodes.
    #[must_use]
    pub fn new(links: Option<Arc<dyn PeerLinks>>) -> Self {
        Self { links, requests: Requests::default(), reports: RwLock::default(), linked: Notify::new() }
    }

    fn send(&self, to: NodeId, frame: &Frame) -> bool {
        let Some(links) = &self.links else { return false };
        postcard::to_stdvec(frame).is_ok_and(|bytes| links.send(to, bytes.into()))
    }

    /// Whether there can be other nodes.
    #[must_use]
    pub const fn exist(&self) -> bool {
        self.links.is_some()
    }

    /// The other nodes of the cluster.
    #[must_use]
    pub fn nodes(&self) -> Vec<PeerNode> {
        self.links.as_ref().map_or_else(Vec::new, |links| links.nodes())
    }

    /// The last report of a node, unless it is outdated.
    #[must_use]
    pub fn report(&self, node: NodeId) -> Option<Report> {
        let reports = self.reports.read();
        reports.get(&node).filter(|(_, at)| at.elapsed() < OUTDATED).map(|(report, _)| report.clone())
    }
}

impl Edge {
    /// Processes frames of another edge.
    ///
    /// # Errors
    /// If one of them is invalid. Those before it have been processed.
    pub fn receive(self: &Arc<Self>, from: NodeId, frames: &[Bytes]) -> Result<(), postcard::Error> {
        for bytes in frames {
            match postcard::from_bytes(bytes)? {
                Frame::Request { number, request } => requests::requested(self, from, number, request),
                Frame::Response { number, last, part } => {
                    self.peers.requests.responded(from, number, last, &part);
                }
                Frame::Report(mut report) => {
                    report.lag.truncate(MAX_NODES);
                    self.peers.reports.write().insert(from, (report, Instant::now()));
                }
            }
        }
        Ok(())
    }

    /// A link to another node is up.
    pub fn linked(&self) {
        self.peers.linked.notify_one();
    }

    /// The link to a node has ended.
    pub fn unlinked(&self, peer: NodeId) {
        self.peers.requests.unlinked(peer);
    }

    /// Reports this node's state to the others until `stop`.
    pub async fn report(self: Arc<Self>, stop: CancellationToken) {
        let mut rounds = tokio::time::interval(REPORT_EVERY);
        let mut refusal = Refusal::default();
        loop {
            tokio::select! {
                () = stop.cancelled() => return,
                _ = rounds.tick() => {}
                () = self.peers.linked.notified() => {}
            }
            let refuses = self.send_report().await;
            refusal.update(&self, refuses);
        }
    }

    /// Reports this node's state to the others. Returns whether it refuses messages.
    pub async fn send_report(&self) -> bool {
        let status = self.hub.status().await.unwrap_or_default();
        let refuses = status.store.is_some();
        let connections = u32::try_from(self.config.limits.connections).unwrap_or(u32::MAX);
        let report = Report {
            sessions: u32::try_from(self.sessions()).unwrap_or(u32::MAX),
            max_sessions: if refuses { 0 } else { connections },
            draining: self.is_draining(),
            ready: status.ready,
            online: status.online as u64,
            lag: status.lag.into_iter().map(|(peer, items)| (peer, items as u64)).collect(),
            items: status.items,
        };
        for node in self.peers.nodes() {
            // Without a link, the report is dropped. The node gets one when it is linked.
            self.peers.send(node.id, &Frame::Report(report.clone()));
        }
        refuses
    }
}
