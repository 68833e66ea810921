//! The queue of a lane. It is bounded in frames and in bytes, and sending never waits.

use bytes::Bytes;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use tokio::sync::mpsc;

/// Why a frame was not sent. It has not been queued.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SendError {
    /// There is no link with this node.
    #[error("there is no link")]
    NoLink,
    /// The queue of the lane is full.
    #[error("the lane is full")]
    Full,
    /// The frame exceeds the limit of its lane.
    #[error("frame is {len} bytes, the limit is {max}")]
    TooLong {
        /// Size of the frame in bytes.
        len: usize,
        /// The limit.
        max: usize,
    },
}

/// The queue of a lane, and the lane's counters.
pub(super) struct LaneQueue {
    queue: mpsc::Sender<Bytes>,
    max_bytes: usize,
    queued_bytes: AtomicUsize,
    pub(super) sent_frames: AtomicU64,
    pub(super) sent_bytes: AtomicU64,
    pub(super) received_frames: AtomicU64,
    pub(super) received_bytes: AtomicU64,
    pub(super) full: AtomicU64,
}

impl LaneQueue {
    pub(super) fn new(queue: mpsc::Sender<Bytes>, max_bytes: usize) -> Self {
        Self {
            queue,
            max_bytes,
            queued_bytes: AtomicUsize::new(0),
            sent_frames: AtomicU64::new(0),
            sent_bytes: AtomicU64::new(0),
            received_frames: AtomicU64::new(0),
            received_bytes: AtomicU64::new(0),
            full: AtomicU64::new(0),
        }
    }

    /// Queues a frame. Never waits.
    pub(super) fn push(&self, frame: Bytes) -> Result<(), SendError> {
        let len = frame.len();
        let before = self.queued_bytes.fetch_add(len, Relaxed);
        // An empty queue accepts a frame of any size.
        let fits = before == 0 || before.saturating_add(len) <= self.max_bytes;
        let queued =
            if fits { self.queue.try_send(frame) } else { Err(mpsc::error::TrySendError::Full(frame)) };
        queued.map_err(|error| {
            self.queued_bytes.fetch_sub(len, Relaxed);
            match error {
                mpsc::error::TrySendError::Full(_) => {
                    self.full.fetch_add(1, Relaxed);
                    SendError::Full
                }
                mpsc::error::TrySendError::Closed(_) => SendError::NoLink,
            }
        })
    }

    pub(super) fn queued_frames(&self) -> usize {
        self.queue.max_capacity() - self.queue.capacity()
    }

    pub(super) fn queued_bytes(&self) -> usize {
        self.queued_bytes.load(Relaxed)
    }

    /// Records that frames have been written to the stream.
    pub(super) fn written(&self, frames: usize, bytes: usize) {
        self.queued_bytes.fetch_sub(bytes, Relaxed);
        self.sent_frames.fetch_add(frames as u64, Relaxed);
        self.sent_bytes.fetch_add(bytes as u64, Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_queue_is_bounded_and_accepts_a_single_frame_of_any_size() {
        let (sender, mut receiver) = mpsc::channel(3);
        let queue = LaneQueue::new(sender, 100);
        let frame = |len| Bytes::from(vec![0; len]);
        assert_eq!(queue.push(frame(500)), Ok(()));
        assert_eq!(queue.push(frame(1)), Err(SendError::Full));
        receiver.try_recv().unwrap();
        queue.written(1, 500);
        for _ in 0..3 {
            assert_eq!(queue.push(frame(10)), Ok(()));
        }
        assert_eq!(queue.push(frame(10)), Err(SendError::Full));
        assert_eq!((queue.queued_frames(), queue.queued_bytes()), (3, 30));
        assert_eq!(queue.full.load(Relaxed), 2);
        drop(receiver);
        assert_eq!(queue.push(frame(1)), Err(SendError::NoLink));
    }
}
