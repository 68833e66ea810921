//! A stream of items to a peer.
//!
//! Reads the newest items from memory, and older ones from the disk. Limits the number and the size of items in flight.

use super::{Effect, Frame, Query, Source, StreamPage, Turn, recent::Recent};
use crate::{
    log::{Item, ItemId, Series, Vector},
    model::NodeId,
    store::Seq,
};
use std::{
    collections::{BTreeSet, VecDeque},
    sync::Arc,
};

/// Maximum number of items in flight per stream: sent, but not reported as stored. The others are read from disk later.
/// Sufficient for 50,000 items a second with a round trip of 160 ms. Part of the link protocol: peers refuse twice as much.
pub(super) const WINDOW_ITEMS: usize = crate::small_in_tests(8_192, 16);
/// The same in bytes.
pub(super) const WINDOW_BYTES: usize = 16 << 20;
/// Items and bytes of one frame.
const FRAME_ITEMS: usize = crate::small_in_tests(256, 3);
const FRAME_BYTES: usize = 256 << 10;
/// Frames that one stream sends in a turn.
const FRAMES: usize = crate::small_in_tests(8, 2);

/// A stream to a peer.
#[derive(Debug, Default)]
pub(super) struct Stream {
    /// What the peer had when it requested the stream. `None`: it has not requested one.
    want: Option<Vector>,
    /// The author of all items: this node. `None` for [`Source::Others`].
    author: Option<NodeId>,
    /// For [`Source::Others`]: what the peer has requested.
    series: BTreeSet<Series>,
    /// The peer's number for this stream. Begins at 1 for each link.
    number: u64,
    /// This node's number for it, which no other stream has: a read for an earlier link may finish late.
    id: u64,
    /// The position in this node's log up to which everything has been sent. `None`: the start is not known yet.
    after: Option<Seq>,
    /// Whether the stream has reached the end of the log, and the peer has been told which items the log covers, including deleted ones.
    complete: bool,
    reading: bool,
    in_flight: VecDeque<(ItemId, usize)>,
    bytes: usize,
}

/// The receiver of a stream.
#[derive(Clone, Copy)]
pub(super) struct Receiver<'a> {
    pub peer: NodeId,
    pub source: Source,
    /// What the peer has on disk.
    pub have: &'a Vector,
    pub passes_facts: bool,
}

impl Stream {
    /// The peer requests a stream.
    ///
    /// * `want`: what it has
    /// * `author`: whose items it requests. `None`: those of `series`
    /// * `number`, `id`: the peer's number and this node's number for the stream
    pub fn new(
        want: Vector,
        author: Option<NodeId>,
        series: BTreeSet<Series>,
        (number, id): (u64, u64),
    ) -> Self {
        Self { want: Some(want), author, series, number, id, ..Self::default() }
    }

    /// The peer has this on disk.
    pub fn confirm(&mut self, have: &Vector) {
        while self.in_flight.front().is_some_and(|(item, _)| have.covers(*item)) {
            self.bytes -= self.in_flight.pop_front().map_or(0, |(_, bytes)| bytes);
        }
    }

    /// Items for the stream with this id were read. `None`: the read has failed.
    pub fn read(&mut self, turn: &mut Turn, to: Receiver<'_>, id: u64, page: Option<StreamPage>) {
        if self.id != id {
            return;
        }
        self.reading = false;
        if let Some(page) = page {
            // The page can have holes where items were deleted. The peer learns of them when the stream reaches the end.
            self.complete = false;
            self.after = Some(page.upto);
            self.send(turn, to, page.items.iter().map(|(_, item)| item));
        }
    }

    /// Sends what the window allows.
    pub fn advance(&mut self, turn: &mut Turn, to: Receiver<'_>, recent: &Recent, stored: &Vector) {
        for _ in 0..FRAMES {
            let Some(want) = &self.want else { return };
            if self.reading || self.author.is_none() && self.series.is_empty() {
                return;
            }
            if self.in_flight.len() >= WINDOW_ITEMS || self.bytes >= WINDOW_BYTES {
                return;
            }
            let Some((after, items)) = self.after.and_then(|after| Some((after, recent.after(after)?)))
            else {
                self.reading = true;
                let after = self.after.ok_or_else(|| want.clone());
                let (number, source) = (self.id, to.source);
                turn.push(Effect::Read(Query::Stream { to: to.peer, source, number, after }));
                return;
            };
            let items: Vec<_> = items.take(FRAME_ITEMS).map(|(_, item)| item).collect();
            if items.is_empty() {
                return self.complete(turn, to, stored);
            }
            self.after = Some(after + items.len() as Seq);
            self.send(turn, to, items.into_iter());
        }
    }

    /// Sends those of `items` that the peer lacks and has asked for.
    fn send<'a>(&mut self, turn: &mut Turn, to: Receiver<'_>, items: impl Iterator<Item = &'a Arc<Item>>) {
        let Some(want) = &self.want else { return };
        let (source, stream) = (to.source, self.number);
        let (mut frame, mut bytes) = (Vec::new(), 0);
        for item in items {
            if !self.contains(to, item.id.series) || want.covers(item.id) || to.have.covers(item.id) {
                continue;
            }
            let len = item.bytes().len();
            self.in_flight.push_back((item.id, len));
            self.bytes += len;
            bytes += len;
            frame.push(item.clone());
            if bytes >= FRAME_BYTES || frame.len() == FRAME_ITEMS {
                let items = std::mem::take(&mut frame);
                bytes = 0;
                turn.send(to.peer, Frame::Log { source, stream, items, skipped: Vector::new() });
            }
        }
        if !frame.is_empty() {
            turn.send(to.peer, Frame::Log { source, stream, items: frame, skipped: Vector::new() });
        }
    }

    /// Reports the end of the log again if the peer lacks something that is not on its way. The vector of this node can grow without
    /// an item, when another node reports that one as deleted.
    pub fn review(&mut self, to: Receiver<'_>, stored: &Vector) {
        let Some(want) = self.want.as_ref().filter(|_| self.in_flight.is_empty()) else { return };
        let is_missing =
            |item: ItemId| self.contains(to, item.series) && !want.covers(item) && !to.have.covers(item);
        if stored.items().any(is_missing) {
            self.complete = false;
        }
    }

    /// Whether the peer has asked for this series.
    fn contains(&self, to: Receiver<'_>, series: Series) -> bool {
        series.facts && to.passes_facts || self.author == Some(series.node) || self.series.contains(&series)
    }

    /// Tells the peer once after each catch-up that it has been sent everything, and which items this covers. `stored`: what this node has on disk.
    fn complete(&mut self, turn: &mut Turn, to: Receiver<'_>, stored: &Vector) {
        if std::mem::replace(&mut self.complete, true) {
            return;
        }
        let mut skipped = stored.clone();
        skipped.retain(|item| self.contains(to, item.series));
        let (source, stream) = (to.source, self.number);
        turn.send(to.peer, Frame::Log { source, stream, items: Vec::new(), skipped });
    }
}
