//! Processes the frames of the other nodes' edges, and reports this node's state to them every second.
//!
//! The *report* of an edge has its load and its readiness, so that other nodes know where clients can
//! connect.

use crate::{
    Edge,
    peers::{self, Report, frame::Frame},
    session::drain::Refusal,
    transport::polling,
};
use bytes::Bytes;
use hongyan_core::{encoding::DecodeError, model::NodeId};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio_util::sync::CancellationToken;

const REPORT_EVERY: Duration = Duration::from_secs(1);
/// Maximum number of nodes whose lag is kept from a received report.
const MAX_LAG_ROWS: usize = 1_024;

impl Edge {
    /// Processes frames of another edge.
    ///
    /// # Errors
    /// If a frame is invalid. The frames before it have been processed.
    pub fn receive(self: &Arc<Self>, from: NodeId, frames: &[Bytes]) -> Result<(), DecodeError> {
        for bytes in frames {
            match postcard::from_bytes(bytes)? {
                Frame::Request { number, request } => {
                    let edge = self.clone();
                    let sid = request.sid().to_owned();
                    let work = async move { polling::request_here(&edge, request).await };
                    peers::requested(self, from, number, sid, work);
                }
                Frame::Response { number, last, part } => {
                    self.peers.requests.responded(from, number, last, &part);
                }
                Frame::Report(mut report) => {
                    report.lag.truncate(MAX_LAG_ROWS);
                    self.peers.reports.write().insert(from, (report, Instant::now()));
                }
            }
        }
        Ok(())
    }

    /// A link to another node is up.
    pub fn linked(&self, peer: NodeId) {
        // The peer's last report may be from an earlier process, which was draining.
        self.peers.reports.write().remove(&peer);
        self.peers.linked.notify_one();
    }

    /// The link to a node has ended.
    pub fn unlinked(&self, peer: NodeId) {
        self.peers.requests.unlinked(peer);
    }

    /// Reports this node's state to the others until `stop`. Also asks clients to move to other nodes if this
    /// node refuses messages and another one does not.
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
        // `status.store` says why the store takes no messages.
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
