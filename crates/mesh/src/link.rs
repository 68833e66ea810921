//! A link: its queues, and the tasks that transfer frames.
//!
//! Each lane has a writer and a reader. Writers combine queued frames into one write, and readers pass on all frames that
//! arrive together. If one of the tasks ends, the whole link ends.

use super::{
    batching::Batching,
    calls::{self, Slots},
    error::CloseReason,
    event::{Event, PeerInfo},
    hello::{COPIES, GOSSIP_STREAM, MAGIC, RELAY, RELAY_STREAM},
    lanes::{FrameReader, Lane, encode_frames},
    meter::{self, Meter},
    queue::{LaneQueue, SendError},
    redundancy, relay,
    shared::Shared,
    streams::{next_frames, read_preamble, write_failed},
    swim::{MAX_PACKET, SwimInput},
};
use bytes::{Bytes, BytesMut};
use parking_lot::Mutex;
use quinn::{Connection, RecvStream, SendStream};
use std::{
    sync::{
        Arc, OnceLock,
        atomic::{AtomicUsize, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, task::JoinSet};
use tokio_util::sync::CancellationToken;
use tracing::{debug, info, warn};

/// Maximum number of frames that a writer takes from its queue at once.
const MAX_FRAMES: usize = 256;
/// Maximum time for reading a gossip message from its stream.
const GOSSIP_TIMEOUT: Duration = Duration::from_secs(5);

/// A link.
pub(super) struct Link {
    pub(super) peer: PeerInfo,
    /// Set when the link is registered in [`Links`](super::links::Links).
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
    pub(super) slots: Slots,
    /// Passes copies to the reader of the chat lane.
    copies: OnceLock<mpsc::Sender<Bytes>>,
    /// Cancelled by the link that replaces this one.
    pub(super) replaced: CancellationToken,
    /// Cancelled after the end of the link has been reported.
    pub(super) ended: CancellationToken,
}

/// The receiving halves of the queues, by lane.
pub(super) type Queues = Vec<mpsc::Receiver<Bytes>>;

impl Link {
    pub(super) fn new(shared: &Shared, peer: PeerInfo, connection: Connection) -> (Arc<Self>, Queues) {
        let (frames, max_bytes) = shared.lane;
        let mut queues = Vec::with_capacity(Lane::ALL.len());
        let lanes = Lane::ALL.map(|_| {
            let (queue, receiver) = mpsc::channel(frames);
            queues.push(receiver);
            LaneQueue::new(queue, max_bytes)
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
    const fn carries(&self) -> bool {
        !self.is_relayed && self.peer.features & RELAY != 0
    }

    /// Whether a lane can have copies. A relayed link loses no packets of its own.
    fn has_copies(&self, lane: Lane) -> bool {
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
        let (len, max) = (frame.len(), lane.max_frame());
        if len > max {
            return Err(SendError::TooLong { len, max });
        }
        self.lanes[lane as usize].push(frame).inspect_err(|error| {
            if *error == SendError::Full {
                shared.metrics.mesh_queue_full.get(lane.name()).inc();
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
        let peer = &self.peer.member;
        // Without the guard, a panic would block the link that replaces this one.
        let _ended = self.ended.clone().drop_guard();
        if let Some(previous) = previous {
            previous.replaced.cancel();
            previous.ended.cancelled().await;
        }
        shared.connect_succeeded(&peer.name);
        // A refused certificate is recorded by its address.
        shared.connect_succeeded(&format!("at {}", self.connection.remote_address().ip()));
        shared.metrics.mesh_links.inc();
        let (address, version) = (self.connection.remote_address(), self.peer.version);
        match shared.via(&self) {
            Some(via) => info!(peer = %peer.name, %via, version, "link up"),
            None => info!(peer = %peer.name, %address, version, "link up"),
        }
        shared.router.changed.notify_one();
        let up = Event::LinkUp { peer: self.peer.clone(), generation: self.generation() };
        let reported = shared.events.send(up).await.is_ok()
            && shared.swim.send(SwimInput::LinkUp(peer.clone())).await.is_ok();
        let reason = if reported {
            self.transfer(&shared, queues, control).await
        } else {
            self.connection.close(CloseReason::Shutdown.close_frame().0, b"");
            CloseReason::Shutdown
        };
        match reason {
            CloseReason::ClosedByPeer(_) => shared.links.record_close(&self),
            CloseReason::ProtocolError(_) => shared.links.record_violation(peer.node),
            _ => {}
        }
        shared.links.remove(&self);
        shared.metrics.mesh_links.dec();
        shared.metrics.mesh_links_ended.get(reason.label()).inc();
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

    /// Transfers frames until the link ends.
    async fn transfer(
        self: &Arc<Self>,
        shared: &Arc<Shared>,
        queues: Queues,
        (control_out, control_in): (SendStream, RecvStream),
    ) -> CloseReason {
        let mut tasks = JoinSet::new();
        let mut control_out = Some(control_out);
        for (lane, queue) in Lane::ALL.into_iter().zip(queues) {
            let stream = control_out.take();
            tasks.spawn(write(self.clone(), shared.clone(), lane, queue, stream));
        }
        if self.carries() {
            tasks.spawn(relay::stream::write(self.clone(), shared.router.attach(self)));
        }
        tasks.spawn(meter::run(self.clone(), shared.clone()));
        tasks.spawn(read(self.clone(), shared.clone(), Lane::Control, control_in));
        tasks.spawn(accept(self.clone(), shared.clone()));
        tasks.spawn(calls::accept(self.clone(), shared.clone()));
        tasks.spawn(read_datagrams(self.clone(), shared.clone()));
        let reason = tokio::select! {
            () = self.replaced.cancelled() => CloseReason::Replaced,
            closed = self.connection.closed() => closed.into(),
            ended = tasks.join_next() => match ended {
                Some(Ok(reason)) => reason,
                // A panic ends only this link.
                _ => CloseReason::ProtocolError("a task of the link panicked".into()),
            },
        };
        // If the connection has ended, the errors of the tasks are only consequences.
        let reason = match (reason, self.connection.close_reason()) {
            (reason @ (CloseReason::ProtocolError(_) | CloseReason::Replaced), _) | (reason, None) => reason,
            (_, Some(closed)) => closed.into(),
        };
        let reason = self.abort_reason.get().cloned().map_or(reason, CloseReason::ProtocolError);
        shared.note_removal(&self.peer.member.name, &self.connection);
        // Close before the tasks drop their streams. Otherwise, the peer could report a protocol error.
        let (code, text) = reason.close_frame();
        self.connection.close(code, text.as_bytes());
        tasks.shutdown().await;
        reason
    }

    /// Sends a message of the failure detector. It can get lost.
    pub(super) fn send_gossip(self: &Arc<Self>, message: Bytes, tasks: &mut JoinSet<()>) {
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
            // After a second, the message is too late for the failure detector.
            let _ = tokio::time::timeout(Duration::from_secs(1), sent).await;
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

/// Writes the queued frames of a lane.
///
/// * `stream`: the stream of the lane if it is already open.
async fn write(
    link: Arc<Link>,
    shared: Arc<Shared>,
    lane: Lane,
    mut queue: mpsc::Receiver<Bytes>,
    stream: Option<SendStream>,
) -> CloseReason {
    let failed = |error| write_failed(lane.name(), error);
    let mut stream = match stream {
        Some(stream) => stream,
        None => match link.connection.open_uni().await {
            Ok(mut stream) => {
                let mut preamble = MAGIC.to_vec();
                preamble.push(lane.number());
                if let Err(error) = stream.write_all(&preamble).await {
                    return failed(error);
                }
                stream
            }
            Err(error) => return error.into(),
        },
    };
    let _ = stream.set_priority(lane.priority());
    let counts = &link.lanes[lane as usize];
    let metrics =
        (shared.metrics.mesh_frames_sent.get(lane.name()), shared.metrics.mesh_sent_bytes.get(lane.name()));
    let (mut frames, mut buffer, mut chunks) = (Vec::with_capacity(MAX_FRAMES), BytesMut::new(), Vec::new());
    let mut batching = Batching::default();
    let mut copies = link.has_copies(lane).then(|| redundancy::Sender::new(&link.connection));
    while queue.recv_many(&mut frames, MAX_FRAMES).await > 0 {
        let mut rest = &frames[..];
        while !rest.is_empty() {
            let count = encode_frames(rest, &mut buffer, &mut chunks);
            let bytes: usize = rest[..count].iter().map(Bytes::len).sum();
            if let Some(copies) = &mut copies {
                copies.add(&chunks);
            }
            if let Err(error) = stream.write_all_chunks(&mut chunks).await {
                return failed(error);
            }
            chunks.clear();
            counts.written(count, bytes);
            metrics.0.add(count as u64);
            metrics.1.add(bytes as u64);
            rest = &rest[count..];
        }
        let written = Instant::now();
        if matches!(lane, Lane::Chat | Lane::Bulk) && frames.len() < MAX_FRAMES {
            batching.pause(&link.connection).await;
        }
        if let Some(copies) = &mut copies {
            shared.metrics.mesh_redundant_bytes.add(copies.flush(&link.connection, written).await);
        }
        frames.clear();
    }
    CloseReason::Shutdown
}

/// Reads the frames of a lane and passes them on as events.
async fn read(link: Arc<Link>, shared: Arc<Shared>, lane: Lane, mut stream: RecvStream) -> CloseReason {
    let counts = &link.lanes[lane as usize];
    let metrics = (
        shared.metrics.mesh_frames_received.get(lane.name()),
        shared.metrics.mesh_received_bytes.get(lane.name()),
    );
    let mut reader = FrameReader::new(lane.max_frame());
    let mut copies = link.has_copies(lane).then(|| {
        let (sender, receiver) = mpsc::channel(redundancy::QUEUE);
        link.copies.get_or_init(|| sender);
        redundancy::Receiver::new(receiver)
    });
    loop {
        let frames = match &mut copies {
            Some(copies) => copies.next_frames(&link.connection, &mut stream, &mut reader).await,
            None => next_frames(&link.connection, lane.name(), &mut stream, &mut reader).await,
        };
        let frames = match frames {
            Ok(frames) => frames,
            Err(reason) => return reason,
        };
        let bytes: usize = frames.iter().map(Bytes::len).sum();
        counts.received_frames.fetch_add(frames.len() as u64, Relaxed);
        counts.received_bytes.fetch_add(bytes as u64, Relaxed);
        metrics.0.add(frames.len() as u64);
        metrics.1.add(bytes as u64);
        let event =
            Event::Frames { peer: link.peer.member.node, generation: link.generation(), lane, frames };
        if shared.events.send(event).await.is_err() {
            return CloseReason::Shutdown;
        }
    }
}

/// Accepts the streams that the peer opens.
async fn accept(link: Arc<Link>, shared: Arc<Shared>) -> CloseReason {
    let seen = Arc::new(AtomicUsize::new(1 << Lane::Control.number()));
    let mut streams = JoinSet::new();
    loop {
        tokio::select! {
            stream = link.connection.accept_uni() => match stream {
                Ok(stream) => {
                    streams.spawn(serve_stream(link.clone(), shared.clone(), seen.clone(), stream));
                }
                Err(error) => return error.into(),
            },
            Some(ended) = streams.join_next() => match ended {
                Ok(None) => {}
                Ok(Some(reason)) => return reason,
                Err(_) => return CloseReason::ProtocolError("a task of the link panicked".into()),
            },
        }
    }
}

/// Reads a stream until it ends. Returns `None` if that does not end the link.
async fn serve_stream(
    link: Arc<Link>,
    shared: Arc<Shared>,
    seen: Arc<AtomicUsize>,
    mut stream: RecvStream,
) -> Option<CloseReason> {
    // No timeout: on a full link, the first bytes of a lane with a low priority can wait for long. The number of streams is limited.
    let number = match read_preamble(&mut stream).await {
        Ok(number) => number,
        Err(error) => return Some(CloseReason::ProtocolError(error.to_string())),
    };
    if number == GOSSIP_STREAM {
        // The failure detector tolerates lost messages.
        let message =
            tokio::time::timeout(GOSSIP_TIMEOUT, stream.read_to_end(MAX_PACKET)).await.ok()?.ok()?;
        forward_gossip(&link, &shared, message.into());
        return None;
    }
    let lane = Lane::from_number(number);
    if lane.is_none() && !(number == RELAY_STREAM && link.carries()) {
        return Some(CloseReason::ProtocolError(format!("unknown lane {number}")));
    }
    let bit = 1 << number;
    if seen.fetch_or(bit, Relaxed) & bit != 0 {
        let name = lane.map_or(relay::stream::NAME, Lane::name);
        return Some(CloseReason::ProtocolError(format!("lane {name} opened twice")));
    }
    Some(match lane {
        Some(lane) => read(link, shared, lane, stream).await,
        None => relay::stream::read(&link, &shared, stream).await,
    })
}

/// Receives datagrams, which contain gossip or copies.
async fn read_datagrams(link: Arc<Link>, shared: Arc<Shared>) -> CloseReason {
    loop {
        match link.connection.read_datagram().await {
            Ok(copy) if copy.first() == Some(&redundancy::TAG) && link.has_copies(Lane::Chat) => {
                // The stream has the same bytes, so a copy can be dropped.
                let _ = link.copies.get().map(|copies| copies.try_send(copy));
            }
            Ok(message) => forward_gossip(&link, &shared, message),
            Err(error) => return error.into(),
        }
    }
}

/// Passes a message to the failure detector. If its queue is full, the message is dropped.
fn forward_gossip(link: &Link, shared: &Shared, message: Bytes) {
    if shared.swim.try_send(SwimInput::Message { from: link.peer.member.node, message }).is_err() {
        shared.metrics.mesh_gossip_errors.get("queue_full").inc();
    }
}
