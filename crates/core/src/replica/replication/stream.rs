//! A replication stream: the items of the log that one peer has requested from this node.
//!
//! A stream carries the facts of all nodes. In addition, it carries either this node's own items, or the
//! series of other authors that the peer has named.
//!
//! It reads the newest items from memory, and older ones from the disk. The *window* limits the number and
//! the size of the items *in flight*: sent, but not reported as stored. The items leave in a [`Frame::Log`],
//! which the peer passes to its `replication`.
//!
//! Invariants: only items that are on disk are sent; they leave in the order of the log.

use crate::{
    log::{Item, ItemId, Series, Vector},
    model::NodeId,
    replica::{Effect, Frame, Query, Source, StreamPage, StreamStart, Turn, recent::Recent},
    store::Seq,
};
use std::{
    collections::{BTreeSet, VecDeque},
    sync::Arc,
};

/// Maximum number of items in flight per stream. Further items are read from the disk later. Sufficient for
/// 50,000 items a second with a round trip of 160 ms. Part of the link protocol: peers refuse twice as much.
/// The window is checked before each page of items, so the last page can exceed it.
pub(super) const WINDOW_ITEMS: usize = crate::small_in_tests(8_192, 16);
/// Maximum number of bytes in flight per stream. Like [`WINDOW_ITEMS`], it is part of the link protocol.
pub(super) const WINDOW_BYTES: usize = 16 << 20;
/// Maximum number of items in a frame.
const FRAME_ITEMS: usize = crate::small_in_tests(256, 3);
/// A frame takes no further items once it has this many bytes.
const FRAME_BYTES: usize = 256 << 10;
/// Pages of `FRAME_ITEMS` items that one stream takes from memory in a call of `advance`.
const FRAMES_PER_TURN: usize = crate::small_in_tests(8, 2);

/// A stream to a peer.
#[derive(Debug, Default)]
pub(super) struct Stream {
    /// What the peer had when it requested the stream. `None`: it has not requested one.
    peer_had: Option<Vector>,
    /// This node, if the peer has requested this node's own items. `None` for [`Source::Others`].
    author: Option<NodeId>,
    /// For [`Source::Others`]: the series that the peer has requested.
    series: BTreeSet<Series>,
    /// The peer's number for this stream. Begins at 1 for each link.
    number: u64,
    /// This node's id for the stream, which is unique across links. It identifies the result of a read, which
    /// may arrive after the stream was replaced.
    id: u64,
    /// The position in this node's log up to which all items were sent or left out. `None`: the start is not
    /// known yet.
    after: Option<Seq>,
    /// Whether `report_end` has sent its frame. A read of the disk or `review` resets it.
    has_reported_end: bool,
    /// Whether a page is being read from the disk.
    reading: bool,
    /// The items that were sent and are not reported as stored, with their sizes.
    in_flight: VecDeque<(ItemId, usize)>,
    /// The sum of these sizes.
    bytes: usize,
}

/// The receiver of a stream.
#[derive(Clone, Copy)]
pub(super) struct Receiver<'a> {
    pub peer: NodeId,
    pub source: Source,
    /// What the peer has last reported to be on its disk.
    pub have: &'a Vector,
    /// Whether the stream contains the facts of all nodes. Only a deliberate bug for the simulator turns this
    /// off.
    pub passes_facts: bool,
}

impl Stream {
    /// The peer requests a stream.
    ///
    /// * `peer_had`: what it has
    /// * `author`: whose items it requests. `None`: those of `series`
    /// * `number`, `id`: the peer's number and this node's id for the stream
    pub fn new(
        peer_had: Vector,
        author: Option<NodeId>,
        series: BTreeSet<Series>,
        (number, id): (u64, u64),
    ) -> Self {
        Self { peer_had: Some(peer_had), author, series, number, id, ..Self::default() }
    }

    /// Frees the window of the items that the peer has reported as stored.
    pub fn confirm(&mut self, have: &Vector) {
        while let Some(&(item, bytes)) = self.in_flight.front()
            && have.covers(item)
        {
            self.in_flight.pop_front();
            self.bytes -= bytes;
        }
    }

    /// Items for the stream with this id were read. `None`: the read has failed.
    pub fn read(&mut self, turn: &mut Turn, to: Receiver<'_>, id: u64, page: Option<StreamPage>) {
        if self.id != id {
            return;
        }
        self.reading = false;
        let Some(page) = page else { return };

        // The page can have holes where items were deleted. The peer learns of them when the stream reaches
        // the end.
        self.has_reported_end = false;
        self.after = Some(page.upto);
        self.send(turn, to, page.items.iter().map(|(_, item)| item));
    }

    /// Sends what the window allows. Items come from `recent` if the stream has reached the newest ones.
    /// Otherwise, this starts a read of the disk, and [`Self::read`] sends its result. `stored`: what this
    /// node has on disk.
    pub fn advance(&mut self, turn: &mut Turn, to: Receiver<'_>, recent: &Recent, stored: &Vector) {
        for _ in 0..FRAMES_PER_TURN {
            let Some(peer_had) = &self.peer_had else { return };
            let wants_nothing = self.author.is_none() && self.series.is_empty();
            let is_window_full = self.in_flight.len() >= WINDOW_ITEMS || self.bytes >= WINDOW_BYTES;
            if self.reading || wants_nothing || is_window_full {
                return;
            }

            let in_memory = self.after.and_then(|after| Some((after, recent.after(after)?)));
            let Some((after, items)) = in_memory else {
                // The first read finds its position from the peer's vector.
                let after = match self.after {
                    Some(seq) => StreamStart::Position(seq),
                    None => StreamStart::Checkpoint(peer_had.clone()),
                };
                turn.push(Effect::Read(Query::Stream {
                    to: to.peer,
                    source: to.source,
                    // Not `self.number`: `read` compares this with `self.id`.
                    number: self.id,
                    after,
                }));
                self.reading = true;
                return;
            };

            let items: Vec<_> = items.take(FRAME_ITEMS).map(|(_, item)| item).collect();
            if items.is_empty() {
                return self.report_end(turn, to, stored);
            }
            // The items in `recent` have consecutive positions.
            self.after = Some(after + items.len() as Seq);
            self.send(turn, to, items.into_iter());
        }
    }

    /// Sends those of `items` that the peer lacks and has asked for.
    fn send<'a>(&mut self, turn: &mut Turn, to: Receiver<'_>, items: impl Iterator<Item = &'a Arc<Item>>) {
        let Some(peer_had) = &self.peer_had else { return };

        let mut frame = Vec::new();
        let mut frame_bytes = 0;
        for item in items {
            if !self.contains(to, item.id.series) || peer_had.covers(item.id) || to.have.covers(item.id) {
                continue;
            }

            let len = item.bytes().len();
            self.in_flight.push_back((item.id, len));
            self.bytes += len;
            frame_bytes += len;
            frame.push(item.clone());

            if frame_bytes >= FRAME_BYTES || frame.len() == FRAME_ITEMS {
                turn.send(to.peer, self.frame(to, std::mem::take(&mut frame), Vector::new()));
                frame_bytes = 0;
            }
        }

        if !frame.is_empty() {
            turn.send(to.peer, self.frame(to, frame, Vector::new()));
        }
    }

    /// A frame of this stream. `skipped` is empty except in the frame of `report_end`.
    const fn frame(&self, to: Receiver<'_>, items: Vec<Arc<Item>>, skipped: Vector) -> Frame {
        Frame::Log { source: to.source, stream: self.number, items, skipped }
    }

    /// Has the stream report the end of the log again, if the peer lacks something that is not on its way.
    /// This is needed because this node's vector can grow without a new item, when another node reports an
    /// item as deleted.
    pub fn review(&mut self, to: Receiver<'_>, stored: &Vector) {
        let Some(peer_had) = &self.peer_had else { return };
        if !self.in_flight.is_empty() {
            return;
        }

        let is_missing =
            |item: ItemId| self.contains(to, item.series) && !peer_had.covers(item) && !to.have.covers(item);
        if stored.items().any(is_missing) {
            self.has_reported_end = false;
        }
    }

    /// Whether the stream carries this series of items: the facts of all nodes, and what the peer has asked
    /// for.
    fn contains(&self, to: Receiver<'_>, series: Series) -> bool {
        series.facts && to.passes_facts || self.author == Some(series.node) || self.series.contains(&series)
    }

    /// Tells the peer that the stream has reached the end of the log, unless it has been told already. The
    /// frame's `skipped` covers all items of the stream, including deleted ones, which the peer then counts
    /// as stored.
    ///
    /// `stored`: what this node has on disk.
    fn report_end(&mut self, turn: &mut Turn, to: Receiver<'_>, stored: &Vector) {
        if std::mem::replace(&mut self.has_reported_end, true) {
            return;
        }

        let mut skipped = stored.clone();
        skipped.retain(|item| self.contains(to, item.series));
        turn.send(to.peer, self.frame(to, Vec::new(), skipped));
    }
}
