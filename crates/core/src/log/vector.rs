//! Item ids and version vectors.
//!
//! Here, *messages* stands for all items except facts.
//!
//! Every node stores the items of a [`Series`] in the order of their numbers, so the highest number of each
//! series describes all that a node or a device has.

use crate::model::NodeId;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

/// Maximum number of entries in a vector. Each epoch of a node has one.
pub const MAX_ENTRIES: usize = 1_000;

/// A series of item numbers. Each epoch of a node has two: one for facts, one for everything else.
///
/// They are separate because peers pass on the facts of all nodes, but only their own messages. With a common
/// series, a fact would seem to cover messages that have not arrived yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Series {
    /// The author: the node that accepted the items.
    pub node: NodeId,
    /// When the node began this epoch, in seconds since 1970. It begins a new one if its disk may lack some
    /// of its items.
    pub epoch: u32,
    /// Whether the items are facts.
    pub facts: bool,
}

/// Identifies an item on all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ItemId {
    /// The author, and whether the item is a fact.
    pub series: Series,
    /// Increases within the series. After a restart, it jumps to the start time in microseconds. Never 0,
    /// which a vector uses for "no item". It has to fit in the 7 bytes of a vector's text form.
    pub number: u64,
}

/// A version vector: the highest number of each series that a node has stored or a device has received.
///
/// It covers an item if it has the same or a higher number for the item's series. Clients keep it as an
/// opaque text, the cursor.
///
/// Its entries are sorted by node, then by epoch. Each has two numbers: first that of messages and other
/// items, then that of facts.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Vector(Vec<(Epoch, [u64; 2])>);

/// An epoch of a node.
type Epoch = (NodeId, u32);

impl Series {
    const fn entry_key(self) -> Epoch {
        (self.node, self.epoch)
    }
}

impl Vector {
    /// Covers nothing.
    #[must_use]
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    /// The highest number of `series`, or zero.
    #[must_use]
    pub fn get(&self, series: Series) -> u64 {
        let at = self.0.binary_search_by_key(&series.entry_key(), |(epoch, _)| *epoch);
        at.map_or(0, |at| self.0[at].1[usize::from(series.facts)])
    }

    /// Whether a node can have sent it: the entries are in order and not too many. Check this before you use
    /// a decoded vector.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        self.0.len() <= MAX_ENTRIES && self.0.is_sorted_by(|(a, _), (b, _)| a < b)
    }

    /// Whether it has an entry for the epoch of `series`.
    #[must_use]
    pub fn has_epoch(&self, series: Series) -> bool {
        self.0.binary_search_by_key(&series.entry_key(), |(epoch, _)| *epoch).is_ok()
    }

    /// Number of entries.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether it covers this item.
    #[must_use]
    pub fn covers(&self, item: ItemId) -> bool {
        self.get(item.series) >= item.number
    }

    /// Extends it to cover this item, and with it all earlier ones of the series.
    pub fn add(&mut self, item: ItemId) {
        let place = usize::from(item.series.facts);
        match self.0.binary_search_by_key(&item.series.entry_key(), |(epoch, _)| *epoch) {
            Ok(at) => {
                let number = &mut self.0[at].1[place];
                *number = item.number.max(*number);
            }
            Err(at) => {
                let mut numbers = [0; 2];
                numbers[place] = item.number;
                self.0.insert(at, (item.series.entry_key(), numbers));
            }
        }
    }

    /// Extends it to cover everything that `other` covers.
    pub fn merge(&mut self, other: &Self) {
        if self.0.len() == other.0.len() && self.0.iter().zip(&other.0).all(|(a, b)| a.0 == b.0) {
            // The usual case, once all nodes have written something.
            for ((_, mine), (_, theirs)) in self.0.iter_mut().zip(&other.0) {
                *mine = [mine[0].max(theirs[0]), mine[1].max(theirs[1])];
            }
            return;
        }
        for id in other.items() {
            self.add(id);
        }
    }

    /// Covers what both vectors cover.
    #[must_use]
    pub fn common(&self, other: &Self) -> Self {
        let mut common = Self::new();
        let lower = self.items().map(|id| ItemId { number: id.number.min(other.get(id.series)), ..id });
        lower.filter(|id| id.number > 0).for_each(|id| common.add(id));
        common
    }

    /// Whether it covers everything that `other` covers.
    #[must_use]
    pub fn includes(&self, other: &Self) -> bool {
        other.items().all(|id| self.covers(id))
    }

    /// Whether it covers everything that `other` covers, except for facts.
    #[must_use]
    pub fn includes_messages(&self, other: &Self) -> bool {
        other.items().all(|id| id.series.facts || self.covers(id))
    }

    /// Whether it covers everything that `other` covers, apart from epochs that are over. An epoch is over if
    /// this vector has a later one of the same node. The items of such an epoch may be lost, and never
    /// arrive.
    #[must_use]
    pub fn includes_latest(&self, other: &Self) -> bool {
        let is_over = |series: Series| self.epochs(series.node).next_back() > Some(series.epoch);
        other.items().all(|id| self.covers(id) || is_over(id.series))
    }

    /// The newest item of each series.
    pub fn items(&self) -> impl Iterator<Item = ItemId> + '_ {
        let newest = |&((node, epoch), [messages, facts]): &(_, [u64; 2])| {
            [
                ItemId { series: Series { node, epoch, facts: false }, number: messages },
                ItemId { series: Series { node, epoch, facts: true }, number: facts },
            ]
        };
        self.0.iter().flat_map(newest).filter(|id| id.number > 0)
    }

    /// The nodes that have written something. One with several epochs occurs several times.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.0.iter().map(|((node, _), _)| *node)
    }

    /// The epochs in which a node has written something, oldest first.
    pub fn epochs(&self, node: NodeId) -> impl DoubleEndedIterator<Item = u32> + '_ {
        self.0.iter().filter(move |((author, _), _)| *author == node).map(|((_, epoch), _)| *epoch)
    }

    /// Keeps the numbers of those series whose newest item satisfies `keep`.
    pub fn retain(&mut self, keep: impl Fn(ItemId) -> bool) {
        let kept: Vec<_> = self.items().filter(|item| keep(*item)).collect();
        *self = Self::new();
        kept.into_iter().for_each(|item| self.add(item));
    }

    /// The entries that differ from those of `earlier`. `None` if merging them into `earlier` would not
    /// result in this vector.
    #[must_use]
    pub fn changes_since(&self, earlier: &Self) -> Option<Self> {
        let mut old = earlier.0.iter().peekable();
        let mut changes = Vec::new();
        for (epoch, numbers) in &self.0 {
            match old.next_if(|(old_epoch, _)| old_epoch == epoch) {
                Some((_, before)) if before == numbers => {}
                Some((_, before)) if before[0] > numbers[0] || before[1] > numbers[1] => return None,
                _ => changes.push((*epoch, *numbers)),
            }
        }
        // An entry that is left in `old` means that this vector lacks an epoch of `earlier`.
        old.next().is_none().then_some(Self(changes))
    }

    /// Removes epochs that `known` does not contain.
    pub fn retain_known(&mut self, known: &Self) {
        self.0.retain(|(epoch, _)| known.0.binary_search_by_key(epoch, |(epoch, _)| *epoch).is_ok());
    }

    /// Whether it covers nothing.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// Bytes per epoch in the text form, before Base64: the node id (4), the epoch (4) and two item numbers (7
/// each).
const EPOCH_BYTES: usize = 22;

impl Vector {
    /// Appends the text form, which is ASCII.
    pub fn write(&self, out: &mut Vec<u8>) {
        // An empty vector is written as one entry of zeros, because clients would take an empty text for no
        // cursor.
        let epochs = if self.0.is_empty() { &[((NodeId(0), 0), [0; 2])] } else { &self.0[..] };
        // Base64 encodes three bytes at a time, so three epochs can be encoded on their own.
        for epochs in epochs.chunks(3) {
            let mut bytes = [0; 3 * EPOCH_BYTES];
            let mut text = [0; 4 * EPOCH_BYTES];
            for (((node, epoch), [messages, facts]), bytes) in
                epochs.iter().zip(bytes.as_chunks_mut::<EPOCH_BYTES>().0)
            {
                bytes[..4].copy_from_slice(&node.0.to_be_bytes());
                bytes[4..8].copy_from_slice(&epoch.to_be_bytes());
                bytes[8..15].copy_from_slice(&messages.to_be_bytes()[1..]);
                bytes[15..].copy_from_slice(&facts.to_be_bytes()[1..]);
            }
            let length = URL_SAFE_NO_PAD.encode_slice(&bytes[..epochs.len() * EPOCH_BYTES], &mut text);
            out.extend_from_slice(&text[..length.expect("the text has room for three epochs")]);
        }
    }
}

impl fmt::Display for Vector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = Vec::new();
        self.write(&mut text);
        f.write_str(std::str::from_utf8(&text).map_err(|_| fmt::Error)?)
    }
}

/// A text is not a cursor that a server has issued.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("is not a cursor of this service")]
pub struct BadVector;

impl FromStr for Vector {
    type Err = BadVector;

    fn from_str(text: &str) -> Result<Self, BadVector> {
        if text.len() > (MAX_ENTRIES * EPOCH_BYTES * 4).div_ceil(3) {
            return Err(BadVector);
        }
        let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| BadVector)?;
        if bytes == [0; EPOCH_BYTES] {
            return Ok(Self::new());
        }

        // There has to be at least one epoch, and no byte left over.
        let (epochs @ [_, ..], []) = bytes.as_chunks::<EPOCH_BYTES>() else { return Err(BadVector) };
        let mut vector = Self(Vec::with_capacity(epochs.len()));
        for bytes in epochs {
            let number = |from: usize, len: usize| {
                bytes[from..from + len].iter().fold(0, |number, byte| number << 8 | u64::from(*byte))
            };
            let epoch = (NodeId(number(0, 4) as u32), number(4, 4) as u32);
            let numbers = [number(8, 7), number(15, 7)];
            if numbers == [0, 0] || vector.0.last().is_some_and(|(last, _)| *last >= epoch) {
                return Err(BadVector);
            }
            vector.0.push((epoch, numbers));
        }
        Ok(vector)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(node: u32, facts: bool, number: u64) -> ItemId {
        ItemId { series: Series { node: NodeId(node), epoch: 1, facts }, number }
    }

    fn vector(items: &[ItemId]) -> Vector {
        let mut vector = Vector::new();
        items.iter().for_each(|item| vector.add(*item));
        vector
    }

    #[test]
    fn facts_and_messages_are_covered_separately() {
        let known = vector(&[id(1, false, 7), id(2, true, 9)]);
        assert!(known.covers(id(1, false, 7)) && !known.covers(id(1, false, 8)));
        assert!(!known.covers(id(1, true, 1)) && known.covers(id(2, true, 9)));
    }

    #[test]
    fn a_merge_includes_both_sides() {
        let (a, b) =
            (vector(&[id(1, false, 7), id(3, true, 1)]), vector(&[id(1, false, 5), id(2, false, 4)]));
        let mut merged = a.clone();
        merged.merge(&b);
        assert!(merged.includes(&a) && merged.includes(&b) && !a.includes(&b));
        assert_eq!(merged, vector(&[id(3, true, 1), id(2, false, 4), id(1, false, 7)]));
        assert!(b.includes_messages(&vector(&[id(2, false, 4), id(9, true, 1)])));
        merged.retain_known(&b);
        assert_eq!(merged, vector(&[id(2, false, 4), id(1, false, 7)]));
        merged.merge(&a);
        assert_eq!(merged.items().count(), 3);
    }

    #[test]
    fn cursors_survive_as_text_and_damaged_ones_are_refused() {
        let now = 1_800_000_000_000_000;
        let cursor = vector(&[id(1, false, now), id(1, true, 3), id(u32::MAX, false, now + 1)]);
        let text = cursor.to_string();
        assert_eq!((text.parse(), text.len()), (Ok(cursor), 59));
        for count in (1..=10).chain([MAX_ENTRIES as u32]) {
            let cursor = vector(&(1..=count).map(|node| id(node, node % 3 == 0, now)).collect::<Vec<_>>());
            assert_eq!(cursor.to_string().parse(), Ok(cursor));
        }
        let nothing = Vector::new().to_string();
        assert_eq!((nothing.parse(), nothing.len()), (Ok(Vector::new()), 30));
        for bad in ["", "x", "AAAA", "雁", &text[1..], &format!("{text}{text}"), &"A".repeat(30 * 1_001)] {
            assert_eq!(bad.parse::<Vector>(), Err(BadVector), "{bad}");
        }
    }
}
