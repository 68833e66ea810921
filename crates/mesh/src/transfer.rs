//! The tasks that transfer the frames of a link.
//!
//! A writer combines the queued frames of its lane into one write. A reader passes on all frames that arrive
//! together as one [`Event::Frames`], which the node hands to its hub. Each task returns the reason for which
//! the link has to end.
//!
//! Invariant: the frames of a lane arrive once and in order, until the link ends.

use crate::{
    batching::Batching,
    error::CloseReason,
    event::Event,
    hello::{GOSSIP_STREAM, MAGIC, RELAY_STREAM},
    lanes::{FrameReader, Lane, encode_frames},
    link::Link,
    redundancy, relay,
    shared::Shared,
    streams::{next_frames, read_preamble, write_failed},
    swim::{MAX_PACKET, SwimInput},
};
use bytes::{Bytes, BytesMut};
use quinn::{RecvStream, SendStream};
use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, task::JoinSet};

/// Maximum number of frames that a writer takes from its queue at once.
const MAX_FRAMES: usize = 256;
/// Maximum time for reading a gossip message from its stream.
const GOSSIP_TIMEOUT: Duration = Duration::from_secs(5);

/// Writes the queued frames of a lane. On a link that loses packets, it pauses between writes to fill packets
/// (see `batching`), and repeats the chat lane's bytes as *copies* (see [`redundancy`]).
///
/// * `stream`: the stream of the lane if it is already open.
pub(super) async fn write(
    link: Arc<Link>,
    shared: Arc<Shared>,
    lane: Lane,
    mut queue: mpsc::Receiver<Bytes>,
    stream: Option<SendStream>,
) -> CloseReason {
    let opened = match stream {
        Some(stream) => Ok(stream),
        None => open_lane(&link, lane).await,
    };
    let mut stream = match opened {
        Ok(stream) => stream,
        Err(reason) => return reason,
    };
    let _ = stream.set_priority(lane.priority());

    let counts = &link.lanes[lane as usize];
    let sent_frames = shared.metrics.mesh_frames_sent.with_label_values(&[lane.name()]);
    let sent_bytes = shared.metrics.mesh_sent_bytes.with_label_values(&[lane.name()]);
    let mut batching = Batching::default();
    let mut copies = link.has_copies(lane).then(|| redundancy::Sender::new(&link.connection));

    let mut frames = Vec::with_capacity(MAX_FRAMES);
    let mut buffer = BytesMut::new();
    let mut chunks = Vec::new();
    while queue.recv_many(&mut frames, MAX_FRAMES).await > 0 {
        let mut rest = &frames[..];
        while !rest.is_empty() {
            let count = encode_frames(rest, &mut buffer, &mut chunks);
            if let Some(copies) = &mut copies {
                copies.add(&chunks);
            }
            if let Err(error) = stream.write_all_chunks(&mut chunks).await {
                return write_failed(lane.name(), error);
            }
            chunks.clear();

            let bytes: usize = rest[..count].iter().map(Bytes::len).sum();
            counts.written(count, bytes);
            sent_frames.inc_by(count as u64);
            sent_bytes.inc_by(bytes as u64);
            rest = &rest[count..];
        }

        let written = Instant::now();
        if let Some(copies) = &mut copies {
            shared.metrics.mesh_redundant_bytes.inc_by(copies.flush(&link.connection).await);
        }
        // After a full read, more frames are probably waiting, so a pause would gain nothing.
        if matches!(lane, Lane::Chat | Lane::Bulk) && frames.len() < MAX_FRAMES {
            batching.pause(&link.connection, written).await;
        }
        frames.clear();
    }

    CloseReason::Shutdown
}

/// Opens the stream of a lane, and tells the peer which lane it is.
async fn open_lane(link: &Link, lane: Lane) -> Result<SendStream, CloseReason> {
    let mut stream = link.connection.open_uni().await?;

    let mut preamble = MAGIC.to_vec();
    preamble.push(lane.number());
    stream.write_all(&preamble).await.map_err(|error| write_failed(lane.name(), error))?;
    Ok(stream)
}

/// Reads the frames of a lane and passes them on as events.
pub(super) async fn read(
    link: Arc<Link>,
    shared: Arc<Shared>,
    lane: Lane,
    mut stream: RecvStream,
) -> CloseReason {
    let counts = &link.lanes[lane as usize];
    let received_frames = shared.metrics.mesh_frames_received.with_label_values(&[lane.name()]);
    let received_bytes = shared.metrics.mesh_received_bytes.with_label_values(&[lane.name()]);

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
        received_frames.inc_by(frames.len() as u64);
        received_bytes.inc_by(bytes as u64);

        let event =
            Event::Frames { peer: link.peer.member.node, generation: link.generation(), lane, frames };
        if shared.events.send(event).await.is_err() {
            return CloseReason::Shutdown;
        }
    }
}

/// Accepts the streams that the peer opens.
pub(super) async fn accept(link: Arc<Link>, shared: Arc<Shared>) -> CloseReason {
    // One bit for each lane that the peer has opened.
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
    // No timeout: on a full link, the first bytes of a lane with a low priority can wait for long. The number
    // of streams is limited.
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

/// Receives datagrams, which contain *gossip* (messages of the failure detector) or copies of the chat lane.
pub(super) async fn read_datagrams(link: Arc<Link>, shared: Arc<Shared>) -> CloseReason {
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
        shared.metrics.mesh_gossip_errors.with_label_values(&["queue_full"]).inc();
    }
}
