//! A link: its queues, and the tasks that transfer frames.
//!
//! Each lane has a queue, a writer and a reader. [`Link::send`] queues a frame, and the tasks in [`transfer`]
//! send it. If one of the tasks ends, the whole link ends.
//!
//! Invariant: the end of a link is reported before the start of the link that replaces it.

use super::{
    calls::{self, Slots},
    error::CloseReason,
    event::{Event, PeerInfo},
    hello::{COPIES, GOSSIP_STREAM, MAGIC},
    lanes::Lane,
    meter::{self, Meter},
    queue::{LaneQueue, SendError},
    relay,
    shared::Shared,
    swim::SwimInput,
    transfer,
};
use bytes::Bytes;
use parking_lot::Mutex;
use quinn::{Connection, RecvStream, SendStream};
use std::{
    sync::{Arc, OnceLock},
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, task::JoinSet};
use tokio_util::sync::CancellationToken;
use tracing::{debug, info, warn};

/// After this time, a message is too late for the failure detector.
const GOSSIP_SEND_TIMEOUT: Duration = Duration::from_secs(1);

/// The QUIC connection to a peer, with the queues of its lanes.
pub(super) struct Link {
    pub(super) peer: PeerInfo,
    /// Distinguishes the link from earlier and later ones. Set when the link is registered in
    /// [`Links`](super::links::Links).
    pub(super) generation: OnceLock<u64>,
    pub(super) created: Instant,
    pub(super) connection: Connection,
    /// Whether other nodes carry it, see [`relay`].
    pub(super) is_relayed: bool,
    pub(super) meter: Mutex<Meter>,
    /// Why [`Self::abort`] has been called.
    abort_reason: OnceLock<String>,
    /// Wall time of its creation, in microseconds since 1970.
    pub(super) since: u64,
    pub(super) lanes: [LaneQueue; Lane::ALL.len()],
    /// Limits the streams for calls and bulk transfers, see [`calls`].
    pub(super) slots: Slots,
    /// Passes *copies* to the reader of the chat lane: datagrams that repeat its bytes on a link that loses
    /// packets.
    pub(super) copies: OnceLock<mpsc::Sender<Bytes>>,
    /// Cancelled by the link that replaces this one.
    pub(super) replaced: CancellationToken,
    /// Cancelled after the end of the link has been reported.
    pub(super) ended: CancellationToken,
}

/// The receiving halves of the queues, by lane.
pub(super) type Queues = Vec<mpsc::Receiver<Bytes>>;

impl Link {
    pub(super) fn new(shared: &Shared, peer: PeerInfo, connection: Connection) -> (Arc<Self>, Queues) {
        let mut queues = Vec::with_capacity(Lane::ALL.len());
        let lanes = Lane::ALL.map(|_| {
            let (queue, receiver) = mpsc::channel(shared.lane_frames);
            queues.push(receiver);
            LaneQueue::new(queue, shared.lane_bytes)
        });

        let link = Self {
            peer,
            generation: OnceLock::new(),
            created: Instant::now(),
            is_relayed: relay::node_at(connection.remote_address()).is_some(),
            connection,
            meter: Mutex::default(),
            abort_reason: OnceLock::new(),
            since: shared.clock.now(),
            lanes,
            slots: Slots::default(),
            copies: OnceLock::new(),
            replaced: CancellationToken::new(),
            ended: CancellationToken::new(),
        };
        (Arc::new(link), queues)
    }

    pub(super) fn generation(&self) -> u64 {
        self.generation.get().copied().unwrap_or_default()
    }

    pub(super) fn is_alive(&self) -> bool {
        self.connection.close_reason().is_none()
    }

    /// Whether it has a stream for relayed links.
    pub(super) const fn carries(&self) -> bool {
        !self.is_relayed
    }

    /// Whether a lane can have copies. A relayed link loses no packets of its own.
    pub(super) fn has_copies(&self, lane: Lane) -> bool {
        lane == Lane::Chat && !self.is_relayed && self.peer.features & COPIES != 0
    }

    /// Closes the link because the peer sent something invalid.
    pub(super) fn abort(&self, reason: &str) {
        let reason = self.abort_reason.get_or_init(|| reason.to_owned()).clone();
        let (code, reason) = CloseReason::ProtocolError(reason).close_frame();
        self.connection.close(code, reason.as_bytes());
    }

    /// Queues a frame. Never waits.
    pub(super) fn send(&self, shared: &Shared, lane: Lane, frame: Bytes) -> Result<(), SendError> {
        let len = frame.len();
        let max = lane.max_frame();
        if len > max {
            return Err(SendError::TooLong { len, max });
        }

        self.lanes[lane as usize].push(frame).inspect_err(|error| {
            if *error == SendError::Full {
                shared.metrics.mesh_queue_full.with_label_values(&[lane.name()]).inc();
            }
        })
    }

    /// Runs the link until it ends.
    ///
    /// * `control`: the streams of the handshake.
    /// * `previous`: the link that this one replaces. Its end is reported first.
    pub(super) async fn run(
        self: Arc<Self>,
        shared: Arc<Shared>,
        queues: Queues,
        control: (SendStream, RecvStream),
        previous: Option<Arc<Self>>,
    ) {
        // Without the guard, a panic would block the link that replaces this one.
        let _ended = self.ended.clone().drop_guard();
        if let Some(previous) = previous {
            previous.replaced.cancel();
            previous.ended.cancelled().await;
        }

        let reason = if self.report_up(&shared).await {
            self.transfer(&shared, queues, control).await
        } else {
            self.connection.close(CloseReason::Shutdown.close_frame().0, b"");
            CloseReason::Shutdown
        };

        self.report_down(&shared, reason).await;
    }

    /// Tells the node and the failure detector that the link is up. Returns `false` if they have shut down.
    async fn report_up(self: &Arc<Self>, shared: &Shared) -> bool {
        let peer = &self.peer.member;
        shared.connect_succeeded(&peer.name);
        // Also clear a refusal of its certificate, which was recorded under the address instead of the name.
        shared.connect_succeeded(&format!("at {}", self.connection.remote_address().ip()));
        shared.metrics.mesh_links.inc();

        let address = self.connection.remote_address();
        let version = self.peer.version;
        match shared.via(self) {
            Some(via) => info!(peer = %peer.name, %via, version, "link up"),
            None => info!(peer = %peer.name, %address, version, "link up"),
        }
        shared.router.changed.notify_one();

        let up = Event::LinkUp { peer: self.peer.clone(), generation: self.generation() };
        shared.events.send(up).await.is_ok()
            && shared.swim.send(SwimInput::LinkUp(peer.clone())).await.is_ok()
    }

    /// Removes the link from the node's links, and tells the failure detector and the node why it has ended.
    async fn report_down(self: &Arc<Self>, shared: &Shared, reason: CloseReason) {
        let peer = &self.peer.member;
        match reason {
            CloseReason::ClosedByPeer(_) => shared.links.record_close(self),
            CloseReason::ProtocolError(_) => shared.links.record_violation(peer.node),
            _ => {}
        }
        shared.links.remove(self);

        shared.metrics.mesh_links.dec();
        shared.metrics.mesh_links_ended.with_label_values(&[reason.label()]).inc();
        match reason {
            CloseReason::PeerLeft | CloseReason::Replaced | CloseReason::Shutdown => {
                info!(peer = %peer.name, %reason, "link down");
            }
            _ => warn!(peer = %peer.name, %reason, "link down"),
        }

        let left = reason == CloseReason::PeerLeft;
        let _ = shared.swim.send(SwimInput::LinkDown { node: peer.node, left }).await;
        let down = Event::LinkDown { peer: peer.node, generation: self.generation(), reason };
        // An error means that the receiver of events has been dropped.
        let _ = shared.events.send(down).await;
        shared.wake.notify_one();
    }

    /// Transfers frames until the link ends: starts the tasks, waits for the first reason to end, and closes
    /// the connection.
    async fn transfer(
        self: &Arc<Self>,
        shared: &Arc<Shared>,
        queues: Queues,
        (control_out, control_in): (SendStream, RecvStream),
    ) -> CloseReason {
        let mut running = JoinSet::new();
        // The first lane, `Control`, continues the stream of the handshake.
        let mut control_out = Some(control_out);
        for (lane, queue) in Lane::ALL.into_iter().zip(queues) {
            let stream = control_out.take();
            running.spawn(transfer::write(self.clone(), shared.clone(), lane, queue, stream));
        }

        if self.carries() {
            running.spawn(relay::stream::write(self.clone(), shared.router.attach(self)));
        }
        running.spawn(meter::run(self.clone(), shared.clone()));
        running.spawn(transfer::read(self.clone(), shared.clone(), Lane::Control, control_in));
        running.spawn(transfer::accept(self.clone(), shared.clone()));
        running.spawn(calls::accept(self.clone(), shared.clone()));
        running.spawn(transfer::read_datagrams(self.clone(), shared.clone()));

        let reason = tokio::select! {
            () = self.replaced.cancelled() => CloseReason::Replaced,
            closed = self.connection.closed() => closed.into(),
            ended = running.join_next() => match ended {
                Some(Ok(reason)) => reason,
                // A panic ends only this link.
                _ => CloseReason::ProtocolError("a task of the link panicked".into()),
            },
        };

        // If the connection has ended, the errors of the tasks are only consequences, so its reason is
        // reported. A protocol error or a replacement still takes precedence, and the reason of `abort`
        // overrides all.
        let reason = match (reason, self.connection.close_reason()) {
            (reason @ (CloseReason::ProtocolError(_) | CloseReason::Replaced), _) | (reason, None) => reason,
            (_, Some(closed)) => closed.into(),
        };
        let reason = self.abort_reason.get().cloned().map_or(reason, CloseReason::ProtocolError);

        shared.note_removal(&self.peer.member.name, &self.connection);
        // Close before the tasks drop their streams. Otherwise, the peer could report a protocol error.
        let (code, text) = reason.close_frame();
        self.connection.close(code, text.as_bytes());
        running.shutdown().await;
        reason
    }

    /// Sends a message of the failure detector. It can get lost.
    pub(super) fn send_gossip(self: &Arc<Self>, message: Bytes, tasks: &mut JoinSet<()>) {
        // A message that does not fit into a datagram gets a stream of its own, below.
        if self.connection.max_datagram_size().is_some_and(|max| message.len() <= max) {
            if let Err(error) = self.connection.send_datagram(message) {
                debug!(peer = %self.peer.member.name, %error, "datagram not sent");
            }
            return;
        }

        let link = self.clone();
        tasks.spawn(async move {
            let sent = async {
                let mut stream = link.connection.open_uni().await?;
                stream.set_priority(Lane::Control.priority() + 1)?;
                let mut preamble = MAGIC.to_vec();
                preamble.push(GOSSIP_STREAM);
                stream.write_all(&preamble).await?;
                stream.write_all(&message).await?;
                stream.finish()?;
                stream.stopped().await.map(drop).map_err(SendFailed::from)
            };
            let _ = tokio::time::timeout(GOSSIP_SEND_TIMEOUT, sent).await;
        });
    }
}

/// The message is lost, whichever step has failed.
#[derive(Debug)]
struct SendFailed;

impl<E: std::error::Error> From<E> for SendFailed {
    fn from(_: E) -> Self {
        Self
    }
}
