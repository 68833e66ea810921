//! The edges of the other nodes.
//!
//! Every second, each node reports its state to the others: clients get a list of nodes, and operators see
//! all of them. Polling clients may send their requests to any node, which forwards them to the node with
//! their session.

pub mod frame;
pub mod nodes;
mod requests;

pub use frame::Report;
pub(super) use requests::{forward, requested};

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

/// Reports that are older than this are ignored, so that clients do not learn about nodes that are
/// unreachable.
const MAX_REPORT_AGE: Duration = Duration::from_secs(6);

/// The links to the other edges. The methods do not block.
pub trait PeerLinks: Send + Sync + 'static {
    /// Queues a frame. Returns `false` if there is no link or no room.
    fn send(&self, to: NodeId, frame: Bytes) -> bool;
    /// The other nodes of the cluster.
    fn nodes(&self) -> Vec<PeerNode>;
    /// The URLs and the addresses at which the other nodes are reached.
    fn addresses(&self) -> Vec<Arc<str>>;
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
    pub(super) requests: Requests,
    pub(super) reports: RwLock<HashMap<NodeId, (Report, Instant)>>,
    /// Notified when a link comes up, so that the peer gets a report at once.
    pub(super) linked: Notify,
}

impl Peers {
    /// Without `links`, there are no other nodes.
    #[must_use]
    pub fn new(links: Option<Arc<dyn PeerLinks>>) -> Self {
        Self { links, requests: Requests::default(), reports: RwLock::default(), linked: Notify::new() }
    }

    pub(super) fn send(&self, to: NodeId, frame: &Frame) -> bool {
        let Some(links) = &self.links else { return false };
        postcard::to_vec(frame).is_ok_and(|bytes| links.send(to, bytes.into()))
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

    /// See [`PeerLinks::addresses`].
    pub(crate) fn addresses(&self) -> Vec<Arc<str>> {
        self.links.as_ref().map_or_else(Vec::new, |links| links.addresses())
    }

    /// The last report of a node, unless it is outdated.
    #[must_use]
    pub fn report(&self, node: NodeId) -> Option<Report> {
        let reports = self.reports.read();
        reports.get(&node).filter(|(_, at)| at.elapsed() < MAX_REPORT_AGE).map(|(report, _)| report.clone())
    }
}
