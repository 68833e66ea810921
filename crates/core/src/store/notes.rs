//! Notes: a store's own bookkeeping, such as what it has to do later. They are not replicated.
//!
//! A note maps a key to a number, which is usually a position in the log. A `Note` is only the key. The
//! comment of each constructor says what the value is, or what the existence of the note means.
//!
//! An item is *accepted* once, by its author, and may be *stored* here much later.

use super::{Result, Seq, Store};
use crate::{
    encoding::with_prefix,
    log::{FactKey, ItemId, RecallKey},
    model::{ConversationId, NodeId, OldId, Timestamp, UserId},
};
use std::ops::RangeInclusive;

// The first byte of a key. These numbers are part of the stored format.
const UNREADABLE: u8 = 1;
const DELAYED: u8 = 2;
const KEPT: u8 = 3;
const COMPACTED: u8 = 4;
const SWEPT: u8 = 5;
/// Times and counters of the store. The second byte tells them apart.
const STATE: u8 = 6;
const IMPORTED: u8 = 7;
const AWAITED_RECALL: u8 = 8;
const COMPARED: u8 = 9;
const GAP: u8 = 10;
const LACKS: u8 = 11;
const CLUSTER: u8 = 12;
const IMPORTING: u8 = 13;
const RECALLED_AS: u8 = 14;

/// The key of a note. Stores sort it as bytes. Its first byte is at most 127.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Note(pub Vec<u8>);

impl Note {
    /// Reads a note whose value is a time. Zero if the store lacks it.
    pub fn time(self, store: &dyn Store) -> Result<Timestamp> {
        Ok(Timestamp(store.notes_of(&[self])?.pop().flatten().unwrap_or_default()))
    }

    /// The item at this position is [`Unreadable`](crate::log::Body::Unreadable). A later version may be able
    /// to index it.
    #[must_use]
    pub fn unreadable(seq: Seq) -> Self {
        Self([&[UNREADABLE][..], &seq.to_be_bytes()].concat())
    }

    /// All notes of [`Self::unreadable`] after a position.
    #[must_use]
    pub fn unreadable_after(seq: Seq) -> RangeInclusive<Self> {
        Self::unreadable(seq + 1)..=Self::unreadable(Seq::MAX)
    }

    /// Items from the position `first` up to the value of the note were stored long after they were accepted.
    /// The newest of them was accepted at `at`. These notes sort by `at`, so retention finds the expired
    /// ones.
    #[must_use]
    pub fn delayed(at: Timestamp, first: Seq) -> Self {
        Self([&[DELAYED][..], &at.0.to_be_bytes(), &first.to_be_bytes()].concat())
    }

    /// The position `first` of [`Self::delayed`].
    #[must_use]
    pub fn first(&self) -> Seq {
        self.0.last_chunk().map_or(0, |seq| Seq::from_be_bytes(*seq))
    }

    /// The position of the fact with this key that [`compact`](super::compact) has kept last. By this note,
    /// it finds and deletes that fact when it reads a newer one.
    #[must_use]
    pub fn kept(key: &FactKey) -> Self {
        // Encoding a key into memory cannot fail.
        Self(with_prefix(vec![KEPT], key).unwrap_or_default())
    }

    /// The position up to which [`compact`](super::compact) has read the log.
    #[must_use]
    pub fn compacted() -> Self {
        Self(vec![COMPACTED])
    }

    /// The position up to which the [lists of each user's items](super::items_of) are complete.
    #[must_use]
    pub fn authored() -> Self {
        Self(vec![COMPACTED, 0])
    }

    /// The position up to which the [replies are indexed](super::index_replies). Without this note, none is.
    #[must_use]
    pub fn replies() -> Self {
        Self(vec![COMPACTED, 1])
    }

    /// The log no longer has the items that this user's erasure at the time `at` covers. The value is the
    /// [`Pass`](super::Pass) that has looked for them.
    #[must_use]
    pub fn swept(user: UserId, at: Timestamp) -> Self {
        Self([&[SWEPT][..], &user.0.to_be_bytes(), &at.0.to_be_bytes()].concat())
    }

    /// The notes of [`Self::compacted`], [`Self::authored`], [`Self::replies`] and [`Self::swept`]. This
    /// relies on `SWEPT` directly following `COMPACTED`.
    #[must_use]
    pub fn all_upkeep() -> std::ops::Range<Self> {
        Self::compacted()..Self(vec![SWEPT + 1])
    }

    /// When deleted content was last purged from the store's files, and the sum of
    /// [`State::seq`](super::State::seq) and [`State::trimmed`](super::State::trimmed) at that time.
    #[must_use]
    pub fn purged() -> [Self; 2] {
        [Self(vec![STATE, 0]), Self(vec![STATE, 1])]
    }

    /// The position of an imported message in a conversation, by the id that it had in the other service. Of
    /// several copies, the last one.
    #[must_use]
    pub fn imported(id: OldId, conversation: ConversationId) -> Self {
        Self([&[IMPORTED][..], &id.to_bytes(), &(conversation.0 as u64).to_be_bytes()].concat())
    }

    /// The notes of [`Self::imported`] for all conversations.
    #[must_use]
    pub fn imported_anywhere(id: OldId) -> RangeInclusive<Self> {
        Self::imported(id, ConversationId(0))..=Self::imported(id, ConversationId(u128::MAX))
    }

    /// The position of an item whose content a recall has removed on another node, and that has arrived
    /// before this recall.
    #[must_use]
    pub fn awaited_recall((message, conversation, sender): RecallKey) -> Self {
        let ids = [message.0, conversation.0, sender.0].map(u128::to_be_bytes);
        Self([&[AWAITED_RECALL], ids.as_flattened()].concat())
    }

    /// All notes of [`Self::awaited_recall`].
    #[must_use]
    pub fn awaited_recalls() -> RangeInclusive<Self> {
        Self(vec![AWAITED_RECALL])..=Self(vec![AWAITED_RECALL + 1])
    }

    /// The value is what a message [keeps of its recalls](crate::model::RecalledAs), for copies that arrive
    /// later. Most recalls have no such note.
    #[must_use]
    pub fn recalled_as(key: RecallKey) -> Self {
        let mut note = Self::awaited_recall(key);
        // The two keys differ only in their first byte.
        note.0[0] = RECALLED_AS;
        note
    }

    /// The positions of the two cursors of the [comparison](crate::agreement) with a peer: the cursor for new
    /// items, and that of the pass through the whole log.
    #[must_use]
    pub fn compared(peer: NodeId) -> [Self; 2] {
        [0, 1].map(|cursor| Self([&[COMPARED, cursor][..], &peer.0.to_be_bytes()].concat()))
    }

    /// The store is [missing items](crate::replica::Input::Gap) for good. The value has no meaning.
    #[must_use]
    pub fn gap() -> Self {
        Self(vec![GAP])
    }

    /// Retention has deleted messages that were accepted before the time in the value. The retention period
    /// may have been made longer since.
    #[must_use]
    pub fn expired() -> Self {
        Self(vec![STATE, 2])
    }

    /// The timestamps up to the time in the value may come from a clock that was ahead.
    #[must_use]
    pub fn future_accepted() -> Self {
        Self(vec![STATE, 3])
    }

    /// Two readings of the clock: the last one that the node has accepted, and the first one after a leap
    /// ahead.
    #[must_use]
    pub fn clock_seen() -> [Self; 2] {
        [Self(vec![STATE, 4]), Self(vec![STATE, 5])]
    }

    /// The value is [`Options::followed`](crate::replica::Options::followed).
    #[must_use]
    pub fn followed() -> Self {
        Self(vec![STATE, 6])
    }

    /// The last recorded time of a node's clock. Only shared stores have this note.
    #[must_use]
    pub fn reached(node: NodeId) -> Self {
        Self([&[STATE, 7], &node.0.to_be_bytes()[..]].concat())
    }

    /// Messages from before the time in the value had expired when this store began to copy the log. It has
    /// seen neither them nor their recalls.
    #[must_use]
    pub fn never_seen() -> Self {
        Self(vec![STATE, 8])
    }

    /// This store lacks an item of a peer for good. The value is the time at which the item was accepted.
    #[must_use]
    pub fn lacks(peer: NodeId, item: ItemId) -> Self {
        // Encoding ids into memory cannot fail.
        Self(with_prefix(vec![LACKS], &(peer, item)).unwrap_or_default())
    }

    /// All notes of [`Self::lacks`].
    #[must_use]
    pub fn all_lacks() -> RangeInclusive<Self> {
        Self(vec![LACKS])..=Self(vec![LACKS + 1])
    }

    /// The peer and the item of [`Self::lacks`].
    #[must_use]
    pub fn lacked(&self) -> Option<(NodeId, ItemId)> {
        postcard::from_bytes(self.0.strip_prefix(&[LACKS])?).ok()
    }

    /// A member of this cluster has started with the store. The value is 1 if a node outside the cluster has
    /// done so since, otherwise 0.
    #[must_use]
    pub fn cluster(id: u64) -> Self {
        Self([&[CLUSTER][..], &id.to_be_bytes()].concat())
    }

    /// All notes of [`Self::cluster`].
    #[must_use]
    pub fn all_clusters() -> RangeInclusive<Self> {
        Self::cluster(0)..=Self::cluster(u64::MAX)
    }

    /// An import that brings this item has not finished. The value has no meaning.
    #[must_use]
    pub fn importing(item: ItemId) -> Self {
        // Encoding an id into memory cannot fail.
        Self(with_prefix(vec![IMPORTING], &item).unwrap_or_default())
    }

    /// All notes of [`Self::importing`].
    #[must_use]
    pub fn all_importing() -> RangeInclusive<Self> {
        Self(vec![IMPORTING])..=Self(vec![IMPORTING + 1])
    }

    /// The item of [`Self::importing`].
    #[must_use]
    pub fn awaited_import(&self) -> Option<ItemId> {
        postcard::from_bytes(self.0.strip_prefix(&[IMPORTING])?).ok()
    }
}
