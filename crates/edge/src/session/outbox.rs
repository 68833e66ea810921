//! Frames that wait to be sent to a client.
//!
//! Frames are encoded into chunks, each of which becomes one transport message: a JSON array. An empty outbox
//! uses no memory.
//!
//! A single frame can be larger than any limit of the outbox, such as a message with a full expansion. That
//! must not end the receiver's session, so the limits apply to the [backlog](Outbox::backlog).

use std::{
    collections::VecDeque,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

/// A chunk of at least this many bytes gets no more frames.
const CHUNK_BYTES: usize = 64 * 1_024;

/// How many oversized chunks do not count for the backlog: one for an entry, and one for a response.
const MAX_OVERSIZED: usize = 2;

/// Smallest capacity of a new chunk, in bytes.
const MIN_CAPACITY: usize = 1_024;

/// The encoded frames of a session that its transport has not taken yet.
#[derive(Debug, Default)]
pub struct Outbox {
    chunks: VecDeque<Chunk>,
    bytes: usize,
    /// How many entries were added.
    entries: u64,
    /// Entries that were taken by the transport.
    taken: u64,
    /// Size of all large outboxes of the node: those with more than one chunk.
    total: Arc<AtomicUsize>,
    /// The bytes of this outbox that `total` includes. 0 while this outbox is small.
    counted: usize,
    /// See [`Self::expect`].
    expected: usize,
    /// See [`Self::release`].
    ready: bool,
}

#[derive(Debug)]
struct Chunk {
    bytes: Vec<u8>,
    /// Value of `Outbox::entries` after its last frame.
    entries: u64,
}

impl Outbox {
    /// An empty outbox. `total` is the same for all outboxes of the node.
    pub fn new(total: Arc<AtomicUsize>) -> Self {
        let mut outbox = Self::default();
        outbox.total = total;
        outbox
    }

    /// Brings this outbox's share of `total` up to date. If the share shrinks, the addition wraps around, and
    /// so subtracts.
    fn update_total(&mut self) {
        let large = if self.bytes > CHUNK_BYTES { self.bytes } else { 0 };
        if large != self.counted {
            self.total.fetch_add(large.wrapping_sub(self.counted), Ordering::Relaxed);
            self.counted = large;
        }
    }

    /// Whether this outbox is large, and all large ones together exceed `limit` bytes. They also have to
    /// exceed half the limit without this outbox's largest chunk, so that a single frame that is larger than
    /// the limit can still be sent.
    pub fn exceeds_total(&self, limit: usize) -> bool {
        let total = self.total.load(Ordering::Relaxed);
        self.counted > 0 && total > limit && total - self.largest().min(total) > limit / 2
    }

    /// The size of the largest chunk.
    pub fn largest(&self) -> usize {
        self.chunks.iter().map(|chunk| chunk.bytes.len()).max().unwrap_or(0)
    }

    /// Size of all chunks, without the first [`MAX_OVERSIZED`] ones of more than `oversized` bytes.
    pub fn backlog(&self, oversized: usize) -> usize {
        let sizes = self.chunks.iter().map(|chunk| chunk.bytes.len());
        self.bytes - sizes.filter(|size| *size > oversized).take(MAX_OVERSIZED).sum::<usize>()
    }

    /// Counts the next frame as an entry. Call it before [`Self::push`].
    pub const fn count_entry(&mut self) {
        self.entries += 1;
    }

    /// How many entries the client can have received.
    pub const fn taken(&self) -> u64 {
        self.taken
    }

    /// Reserves `bytes` for the next frames, at most one chunk. This avoids repeated reallocation.
    pub fn expect(&mut self, bytes: usize) {
        match self.chunks.back_mut() {
            Some(last) => last.bytes.reserve(bytes.min(CHUNK_BYTES.saturating_sub(last.bytes.len()))),
            None => self.expected = bytes,
        }
    }

    /// Adds a frame, which `encode` appends to the buffer.
    pub fn push(&mut self, encode: impl FnOnce(&mut Vec<u8>)) {
        let is_open = self.chunks.back().is_some_and(|last| last.bytes.len() < CHUNK_BYTES);
        if !is_open {
            let capacity = std::mem::take(&mut self.expected).clamp(MIN_CAPACITY, CHUNK_BYTES);
            self.chunks.push_back(Chunk { bytes: Vec::with_capacity(capacity), entries: 0 });
        }

        let Some(chunk) = self.chunks.back_mut() else { return };
        let before = chunk.bytes.len();
        chunk.bytes.push(if is_open { b',' } else { b'[' });
        chunk.entries = self.entries;
        encode(&mut chunk.bytes);
        self.bytes += chunk.bytes.len() - before;
        self.update_total();
    }

    /// Marks the queued frames as ready to be sent. The outbox stays ready until it is empty.
    pub fn release(&mut self) {
        self.ready = !self.is_empty();
    }

    /// Whether it contains frames that were released.
    pub const fn is_ready(&self) -> bool {
        self.ready
    }

    /// Removes the next transport message.
    pub fn take(&mut self) -> Option<Vec<u8>> {
        let Chunk { mut bytes, entries } = self.chunks.pop_front()?;
        self.taken = entries;
        self.bytes -= bytes.len();
        self.update_total();

        if self.chunks.is_empty() {
            self.chunks = VecDeque::new();
            self.ready = false;
        }

        bytes.push(b']');
        Some(bytes)
    }

    /// Drops all frames.
    pub fn clear(&mut self) {
        self.chunks = VecDeque::new();
        self.ready = false;
        self.bytes = 0;
        self.update_total();
    }

    /// Size of all chunks.
    pub const fn bytes(&self) -> usize {
        self.bytes
    }

    /// Whether there are no frames.
    pub fn is_empty(&self) -> bool {
        self.chunks.is_empty()
    }
}

impl Drop for Outbox {
    fn drop(&mut self) {
        self.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn large_outboxes_are_counted_together() {
        let total = Arc::default();
        let mut outboxes: Vec<_> = (0..3).map(|_| Outbox::new(Arc::clone(&total))).collect();
        let fill = |outbox: &mut Outbox, bytes| {
            outbox.push(|out| out.extend(std::iter::repeat_n(b'1', bytes)));
        };
        fill(&mut outboxes[0], CHUNK_BYTES / 2);
        fill(&mut outboxes[1], 2 * CHUNK_BYTES);
        fill(&mut outboxes[2], 3 * CHUNK_BYTES);
        assert!(!outboxes[0].exceeds_total(CHUNK_BYTES), "a small outbox is never the reason");
        assert!(
            outboxes[1].exceeds_total(5 * CHUNK_BYTES) && !outboxes[1].exceeds_total(5 * CHUNK_BYTES + 2)
        );
        outboxes.pop();
        assert!(!outboxes[1].exceeds_total(2 * CHUNK_BYTES + 1));
        outboxes[1].take();
        assert_eq!(total.load(Ordering::Relaxed), 0);
    }

    #[test]
    fn an_oversized_entry_and_an_oversized_response_are_no_backlog() {
        let mut outbox = Outbox::default();
        let mut backlogs = Vec::new();
        for _ in 0..3 {
            outbox.push(|out| out.extend(std::iter::repeat_n(b'1', 5 * CHUNK_BYTES - 1)));
            backlogs.push((outbox.backlog(2 * CHUNK_BYTES), outbox.exceeds_total(4 * CHUNK_BYTES)));
        }
        assert_eq!(backlogs, [(0, false), (0, true), (5 * CHUNK_BYTES, true)]);
    }

    #[test]
    fn frames_are_delimited_and_an_empty_outbox_uses_no_memory() {
        let mut outbox = Outbox::default();
        assert_eq!(outbox.take(), None);
        outbox.push(|out| out.extend_from_slice(b"{\"a\":1}"));
        outbox.push(|out| out.extend_from_slice(b"{}"));
        assert_eq!(outbox.bytes(), 11);
        assert_eq!(outbox.take().unwrap(), b"[{\"a\":1},{}]");
        assert!(outbox.is_empty() && outbox.bytes() == 0 && outbox.chunks.capacity() == 0);
    }

    #[test]
    fn an_outbox_is_ready_from_its_release_until_it_is_empty() {
        let mut outbox = Outbox::default();
        let add_chunk =
            |outbox: &mut Outbox| outbox.push(|out| out.extend(std::iter::repeat_n(b'1', CHUNK_BYTES)));
        outbox.release();
        add_chunk(&mut outbox);
        assert!(!outbox.is_ready(), "releasing an empty outbox has no effect");
        outbox.release();
        add_chunk(&mut outbox);
        outbox.take();
        assert!(outbox.is_ready(), "later frames do not delay released ones");
        outbox.take();
        assert!(!outbox.is_ready());
        add_chunk(&mut outbox);
        outbox.release();
        outbox.clear();
        assert!(!outbox.is_ready());
    }

    #[test]
    fn expected_frames_fit_without_growing_up_to_the_size_of_a_chunk() {
        let mut outbox = Outbox::default();
        for (expected, capacity) in [(5_000, 5_000), (0, MIN_CAPACITY), (100 * CHUNK_BYTES, CHUNK_BYTES)] {
            outbox.expect(expected);
            outbox.push(|out| out.extend_from_slice(b"{}"));
            assert_eq!(outbox.take().unwrap().capacity(), capacity);
        }
    }

    #[test]
    fn entries_count_as_taken_with_their_chunk() {
        let mut outbox = Outbox::default();
        for _ in 0..2 {
            outbox.count_entry();
            outbox.push(|out| out.extend(std::iter::repeat_n(b'1', CHUNK_BYTES)));
            outbox.push(|out| out.extend_from_slice(b"{}"));
        }
        let mut taken = Vec::new();
        while outbox.take().is_some() {
            taken.push(outbox.taken());
        }
        assert_eq!(taken, [1, 2, 2]);
    }

    #[test]
    fn long_chunks_end_between_frames() {
        let mut outbox = Outbox::default();
        for _ in 0..3 {
            outbox.push(|out| out.extend(std::iter::repeat_n(b'1', CHUNK_BYTES)));
        }
        let mut count = 0;
        while let Some(chunk) = outbox.take() {
            assert!(chunk.starts_with(b"[1") && chunk.ends_with(b"1]"));
            count += 1;
        }
        assert_eq!((count, outbox.bytes()), (3, 0));
    }
}
