//! Combines frames to other nodes into chunks, and queues the chunks while a link is busy.
//!
//! A link has several *lanes*, each with a queue of its own, so that one sort of frames does not delay
//! another. A *stream* is a numbered sequence of log items on a lane. A lane has one stream at a time, and no
//! other frames if it carries streams. When the state machine begins a new stream, the peer ignores the rest
//! of the old one.
//!
//! The frames of one turn are combined into one chunk per lane, which is sent at the end of the turn. While
//! the queue of the lane is full, chunks wait here in order. Frames for a link that has ended are dropped.
//! Chunks leave through [`Links::send`]. The frames of other nodes arrive as [`PeerEvent::Frames`].
//!
//! Invariant: the frames of a lane keep their order. Only [`Lane::Ephemeral`] loses frames while its queue is
//! full, and a stream that is replaced loses those that still wait.

use bytes::Bytes;
use hongyan_core::{
    encoding::{DecodeError, with_prefix},
    model::NodeId,
    replica::{Frame, Lane},
};
use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
};
use tokio::sync::oneshot;

/// Chunks of this size are sent before the end of the turn.
const CHUNK_BYTES: usize = 64 << 10;
/// Maximum size of the chunks that wait for a link, in bytes. Beyond it, the link is closed. Usually, the
/// limit on the unacknowledged items of a stream (its window) prevents this.
const MAX_WAITING_BYTES: usize = 256 << 20;

/// The links to other nodes. The driver calls the methods, so they must not block.
pub trait Links: Send + Sync + 'static {
    /// Queues a chunk of frames on this link. `generation` distinguishes successive links to the same node.
    fn send(&self, to: NodeId, generation: u64, lane: Lane, chunk: Bytes) -> Result<(), Unsent>;

    /// Closes this link.
    fn close(&self, to: NodeId, generation: u64, why: &str);
}

/// Why a chunk was not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unsent {
    /// The queue of the lane is full. Try again later.
    Full,
    /// The link has ended, or the chunk is too large.
    Never,
}

/// An event of a link.
#[derive(Debug)]
pub enum PeerEvent {
    /// A link is up.
    LinkUp {
        /// The other node.
        peer: NodeId,
        /// Distinguishes successive links.
        generation: u64,
        /// The highest feature level that it supports.
        level: u32,
    },
    /// A link has ended.
    LinkDown {
        /// The other node.
        peer: NodeId,
        /// The generation of the link.
        generation: u64,
    },
    /// Frames have arrived.
    Frames {
        /// The other node.
        peer: NodeId,
        /// The generation of the link.
        generation: u64,
        /// The frames.
        frames: Vec<Frame>,
    },
}

/// A batch of events of links, and the task that waits until they are processed. The driver takes them frame
/// by frame, so that it can spread a large batch over several turns.
pub(super) struct Arrived {
    events: std::vec::IntoIter<PeerEvent>,
    /// The peer, the generation and the remaining frames of the `Frames` event that is being returned.
    frames: Option<(NodeId, u64, std::vec::IntoIter<Frame>)>,
    done: oneshot::Sender<()>,
}

impl Arrived {
    pub fn new(events: Vec<PeerEvent>, done: oneshot::Sender<()>) -> Self {
        Self { events: events.into_iter(), frames: None, done }
    }

    /// The next event. Frames are returned one by one.
    pub fn next(&mut self) -> Option<PeerEvent> {
        loop {
            if let Some((peer, generation, frames)) = &mut self.frames
                && let Some(frame) = frames.next()
            {
                return Some(PeerEvent::Frames { peer: *peer, generation: *generation, frames: vec![frame] });
            }
            match self.events.next()? {
                PeerEvent::Frames { peer, generation, frames } => {
                    self.frames = Some((peer, generation, frames.into_iter()));
                }
                event => return Some(event),
            }
        }
    }

    /// Tells the waiting task that all events are processed.
    pub fn finish(self) {
        // An error means that the task no longer waits.
        let _ = self.done.send(());
    }
}

/// Decodes the frames of a chunk.
///
/// # Errors
/// If the chunk contains an invalid frame, or more frames than another node puts into one.
pub fn read_chunk(mut chunk: &[u8], frames: &mut Vec<Frame>) -> Result<(), DecodeError> {
    // A sender ends a chunk once it is full, so every frame begins within its first `CHUNK_BYTES`.
    let min_rest = chunk.len().saturating_sub(CHUNK_BYTES);
    while !chunk.is_empty() {
        // A longer chunk is refused, because many small frames need much more memory once decoded.
        if chunk.len() <= min_rest {
            return Err(DecodeError::TrailingBytes);
        }

        let (frame, rest) = postcard::take_from_bytes(chunk)?;
        frames.push(frame);
        chunk = rest;
    }
    Ok(())
}

/// What waits to be sent on a link.
struct Link {
    generation: u64,
    /// Chunks to which frames are being added, one per lane.
    open: Vec<(Lane, Vec<u8>)>,
    /// Chunks that wait until the queue of their lane has space, by lane. `bytes` is their total size.
    waiting: [VecDeque<Bytes>; Lane::ALL.len()],
    bytes: usize,
    /// The id of the latest stream on each lane.
    streams: [u64; Lane::ALL.len()],
}

/// The links to all nodes.
pub(super) struct Peers {
    links: Option<Arc<dyn Links>>,
    all: BTreeMap<NodeId, Link>,
}

impl Peers {
    pub fn new(links: Option<Arc<dyn Links>>) -> Self {
        Self { links, all: BTreeMap::new() }
    }

    /// Whether this node can have links at all.
    pub fn has_links(&self) -> bool {
        self.links.is_some()
    }

    /// A link is up. Returns whether it replaces another one.
    pub fn up(&mut self, peer: NodeId, generation: u64) -> bool {
        let link = Link {
            generation,
            open: Vec::new(),
            waiting: Default::default(),
            bytes: 0,
            streams: Default::default(),
        };
        self.all.insert(peer, link).is_some()
    }

    /// A link has ended. Returns whether it was the current one.
    pub fn down(&mut self, peer: NodeId, generation: u64) -> bool {
        let current = self.is_current(peer, generation);
        if current {
            self.all.remove(&peer);
        }
        current
    }

    /// Whether this is the current link to the node.
    pub fn is_current(&self, peer: NodeId, generation: u64) -> bool {
        self.all.get(&peer).is_some_and(|link| link.generation == generation)
    }

    /// Closes the link to a node.
    pub fn close(&self, peer: NodeId, why: &str) {
        if let (Some(links), Some(link)) = (&self.links, self.all.get(&peer)) {
            links.close(peer, link.generation, why);
        }
    }

    /// Adds a frame to the chunk of its lane. The chunk is sent by [`Self::flush`], or as soon as it is
    /// large.
    pub fn send(&mut self, to: NodeId, frame: &Frame) {
        let (Some(links), Some(link)) = (&self.links, self.all.get_mut(&to)) else { return };
        let lane = frame.lane();
        if let Frame::Log { stream, .. } = frame {
            link.note_stream(lane, *stream);
        }

        let chunk = link.open_chunk(lane);
        match with_prefix(std::mem::take(chunk), frame) {
            Ok(written) => *chunk = written,
            Err(error) => {
                // Encoding into memory fails only because of a bug. The next link starts without the frame.
                return links.close(to, link.generation, &format!("a frame cannot be encoded: {error}"));
            }
        }

        if chunk.len() >= CHUNK_BYTES {
            link.send_open_chunks(links.as_ref(), to);
        }
    }

    /// Sends waiting and new chunks until the queues of the lanes are full. Returns whether chunks are still
    /// waiting.
    pub fn flush(&mut self) -> bool {
        let Some(links) = &self.links else { return false };

        let mut is_waiting = false;
        for (peer, link) in &mut self.all {
            link.send_waiting(links.as_ref(), *peer);
            link.send_open_chunks(links.as_ref(), *peer);
            is_waiting |= link.waiting.iter().any(|waiting| !waiting.is_empty());
        }
        is_waiting
    }
}

impl Link {
    /// The chunk to which the next frame of a lane is added.
    fn open_chunk(&mut self, lane: Lane) -> &mut Vec<u8> {
        let index = self.open.iter().position(|(open, _)| *open == lane).unwrap_or_else(|| {
            self.open.push((lane, Vec::new()));
            self.open.len() - 1
        });
        &mut self.open[index].1
    }

    /// Sends the waiting chunks of each lane, until its queue is full.
    fn send_waiting(&mut self, links: &dyn Links, to: NodeId) {
        for (lane, waiting) in Lane::ALL.into_iter().zip(&mut self.waiting) {
            while let Some(chunk) = waiting.front() {
                if links.send(to, self.generation, lane, chunk.clone()) == Err(Unsent::Full) {
                    break;
                }
                self.bytes -= chunk.len();
                waiting.pop_front();
            }
        }
    }

    /// Notes the stream of a lane's next frame. If it is a new stream, drops the lane's waiting chunks. The
    /// peer would ignore them, and each stream has a window of its own, so they would add up on a slow link.
    fn note_stream(&mut self, lane: Lane, stream: u64) {
        if std::mem::replace(&mut self.streams[lane as usize], stream) != stream {
            self.bytes -= self.waiting[lane as usize].drain(..).map(|chunk| chunk.len()).sum::<usize>();
        }
    }

    /// Sends the new chunks. They wait if the queue of their lane is full or older chunks are waiting.
    fn send_open_chunks(&mut self, links: &dyn Links, to: NodeId) {
        for (lane, chunk) in &mut self.open {
            if chunk.is_empty() {
                continue;
            }

            // The next chunk will probably have about the same size.
            let next = Vec::with_capacity(chunk.len());
            let chunk = Bytes::from(std::mem::replace(chunk, next));
            let lane = *lane;

            let Some(waiting) = self.waiting.get_mut(lane as usize) else { continue };
            if waiting.is_empty() || lane == Lane::Ephemeral {
                match links.send(to, self.generation, lane, chunk.clone()) {
                    Ok(()) => continue,
                    Err(Unsent::Full) if lane == Lane::Ephemeral => continue,
                    Err(Unsent::Full) => {}
                    Err(Unsent::Never) => {
                        links.close(to, self.generation, "the link has rejected a chunk");
                        continue;
                    }
                }
            }

            self.bytes += chunk.len();
            waiting.push_back(chunk);
            if self.bytes > MAX_WAITING_BYTES {
                links.close(to, self.generation, "too much data is waiting for this link");
            }
        }
    }
}

/// Fuzz target: decodes arbitrary bytes as a chunk.
///
/// # Panics
/// If the decoder panics, or if frames change when they are encoded and decoded again.
pub fn fuzz_chunk(bytes: &[u8]) {
    let mut frames = Vec::new();
    // Frames before the first invalid one are checked, too.
    let _ = read_chunk(bytes, &mut frames);
    let write = |chunk, frame| with_prefix(chunk, frame).expect("decoded frames can be encoded");
    let written = frames.iter().fold(Vec::new(), write);
    let mut again = Vec::new();
    assert_eq!((read_chunk(&written, &mut again), &again), (Ok(()), &frames));
}

#[cfg(test)]
mod tests;
