//! Finds what a device lacks when it connects, or after it was too slow.
//!
//! A catch-up reads the user's inbox, and the newest messages of the user's groups, up to the current end of
//! the log. The state machine then adds newer items, or starts another catch-up.
//!
//! [`CatchUp::begin`] finds the newest checkpoint that the device's cursor covers. For each group, it selects
//! the newest messages after this checkpoint and counts the others as a *gap*, which the client can read from
//! the history. [`CatchUp::next`] then reads the user's inbox page by page, inserts the selected group
//! messages at their positions in the log, and omits what the cursor covers.

mod groups;

use super::{
    ITEMS, Memberships, Position, Shown, View, quotes::without_recalled_quote, summaries::Summaries,
};
use crate::{
    access::Reader,
    hash::{Map, Set, map, set},
    log::{Body, GroupKey, Item, Vector},
    model::{Conversation, ConversationId, Flags, MessageId, Timestamp, UserId, UserKey},
    store::{Checkpoint, Result, Row, Seq, SkippingDamage, StoreError, What},
    time::DAY,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

/// A device without a cursor gets the unread messages of this period: seven days.
pub const NEW_DEVICE: Duration = DAY.saturating_mul(7);
/// Rows or groups that are read at a time.
const ROWS: usize = crate::small_in_tests(256, 3);
/// The size of the pages with which a catch-up is checked for damage, in bytes.
const CHECKED_PAGE_BYTES: usize = 1 << 20;

/// Limits for the group messages of a catch-up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GroupLimits {
    /// Maximum number of messages per group. The newest ones are sent.
    pub each: usize,
    /// Once all groups together have this many messages, each further group gets only its newest one.
    pub all: usize,
    /// Up to this number, the other messages of a group are counted.
    pub counted: usize,
    /// Test only: a deliberate bug that the simulator must detect. The catch-up begins at the newest
    /// checkpoint, whatever the device lacks.
    #[cfg(test)]
    pub newest_checkpoint: bool,
}

impl Default for GroupLimits {
    fn default() -> Self {
        Self {
            each: 20,
            all: 500,
            counted: 10_000,
            #[cfg(test)]
            newest_checkpoint: false,
        }
    }
}

/// An entry that a device receives.
#[derive(Clone, Debug, PartialEq)]
pub enum Entry {
    /// An item that concerns the user.
    Item(Arc<Item>),
    /// Older messages of a group, which the client finds in the history.
    Gap(Gap),
}

/// Messages that a device did not get.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    /// The group.
    pub conversation: Conversation,
    /// How many messages. Counting stops at [`GroupLimits::counted`], by default 10,000.
    pub missed: usize,
    /// The oldest of them, or a lower id if counting has stopped. The client's cached history is incomplete
    /// from this message on.
    pub since: MessageId,
}

/// Why a device does not get everything since it was last connected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotResumed {
    /// It has no cursor.
    NewDevice,
    /// Items that it lacks have been deleted, or are damaged.
    Trimmed,
}

/// Part of a catch-up.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Page {
    /// What the device lacks, in the order of the log.
    pub entries: Vec<Entry>,
    /// Covers exactly what the device has after this page.
    pub cursor: Vector,
    /// The position up to which the device has everything, once the catch-up is complete.
    pub done: Option<Seq>,
}

/// The catch-up of one device.
#[derive(Clone, Debug)]
pub struct CatchUp {
    user: UserKey,
    /// See [`Reader::erased`].
    erased: Option<Timestamp>,
    /// What the device had when it connected.
    known: Arc<Vector>,
    /// See [`Self::start`].
    start: Vector,
    /// What it has after the pages so far.
    cursor: Vector,
    /// The next page begins after this position.
    after: Seq,
    /// The end of this catch-up.
    end: Position,
    /// The selected rows of groups that are still to be sent, in the order of the log.
    group_rows: Vec<Row>,
    device: Device,
    /// The gaps that are still to be sent.
    gaps: Vec<Gap>,
    limits: GroupLimits,
    /// Whether damaged items are left out. The device has then been told that it does not get everything.
    skips_damage: bool,
}

/// Whether the device has connected with a cursor.
#[derive(Clone, Debug)]
enum Device {
    /// It has a cursor, and gets what the cursor does not cover.
    Returning,
    /// It has no cursor, and gets only unread messages. The summaries tell what its user has read.
    New(Summaries),
}

/// Tells whether a device lacks the item of a row.
struct Lacks {
    /// What the device had when it connected.
    known: Arc<Vector>,
    /// [`UserId::short`] of the device's user.
    own_id: u64,
    /// What the user has read in each conversation. `None` for a [`Device::Returning`], which also gets
    /// messages that were read.
    read: Option<Map<ConversationId, Vector>>,
}

/// A row that a page may contain.
struct Candidate {
    row: Row,
    /// Whether it was selected from the history of a group. The others are from the inbox.
    is_of_group: bool,
}

/// A page that is being filled.
struct Filling<'a> {
    entries: Vec<Entry>,
    max_entries: usize,
    bytes: usize,
    max_bytes: usize,
    /// The messages on the page: conversation, id, and whether it is an interrupted stream.
    messages: Set<(ConversationId, MessageId, bool)>,
    shown: Shown<'a>,
}

impl Filling<'_> {
    fn is_full(&self) -> bool {
        self.entries.len() >= self.max_entries || self.bytes > self.max_bytes
    }

    /// Loads the items of the first [`ITEMS`] candidates, and prefetches the state of their amendments.
    fn load(
        &mut self,
        view: View<'_>,
        reader: Reader<'_>,
        candidates: &[Candidate],
    ) -> Result<Vec<Option<Arc<Item>>>> {
        let seqs: Vec<_> = candidates.iter().take(ITEMS).map(|candidate| candidate.row.seq).collect();
        let items = view.store.items(&seqs)?;
        self.shown.prepare(reader, items.iter().flatten())?;
        Ok(items)
    }

    /// Adds an item with its amendments, unless the reader has deleted it, or the page has a copy of it.
    fn add(&mut self, view: View<'_>, reader: Reader<'_>, item: Arc<Item>) -> Result<()> {
        if self.shown.is_deleted(reader, &item)? {
            return Ok(());
        }

        // A message that was sent again through another node is in the log twice.
        let about = item.concerned();
        if let Some(message) = item.message()
            && !self.messages.insert((about.conversation, about.message, message.is_interrupted()))
        {
            return Ok(());
        }

        let item = amended(view, &mut self.shown, reader, item)?;
        self.bytes += item.weight();
        self.entries.push(Entry::Item(item));
        Ok(())
    }
}

impl Lacks {
    /// Whether the device lacks the item of this row. Imported messages are old, so they appear only in
    /// histories and lists, and are never sent.
    fn row(&self, row: &Row) -> bool {
        let is_unread = |read: &Map<ConversationId, Vector>| {
            matches!(row.what, What::Message | What::Late)
                && row.sender != self.own_id
                && read.get(&row.conversation).is_none_or(|read| !read.covers(row.item))
        };
        row.what != What::Imported && !self.known.covers(row.item) && self.read.as_ref().is_none_or(is_unread)
    }
}

impl CatchUp {
    /// For a device that connects with the cursor `known`, or without one. `now` is the time.
    pub fn begin(
        view: View<'_>,
        user: &UserKey,
        known: Option<Vector>,
        now: Timestamp,
        limits: GroupLimits,
    ) -> Result<(Self, Option<NotResumed>)> {
        Self::begin_with_groups(view, user, known, now, limits).map(|(catch_up, why, _)| (catch_up, why))
    }

    /// Like [`Self::begin`], but also returns the user's memberships, which it has read.
    ///
    /// A device with a cursor first gets an exact attempt, which fails if it meets damaged data. After such a
    /// failure, and always for a new device, the catch-up skips damaged items. The device is then told that
    /// it does not get everything.
    pub(crate) fn begin_with_groups(
        view: View<'_>,
        user: &UserKey,
        known: Option<Vector>,
        now: Timestamp,
        limits: GroupLimits,
    ) -> Result<(Self, Option<NotResumed>, Memberships)> {
        let attempt = |view: View<'_>| Self::from_cursor(view, user, known.clone(), now, limits);
        if known.is_some() {
            // If the store knows of damage, check all pages now, while the device can still be told. Damage
            // that is not known yet makes a page fail. The device then connects again.
            let exact = attempt(view).and_then(|(catch_up, why, memberships)| {
                if view.store.has_met_damage() {
                    catch_up.clone().read_all(view)?;
                }
                Ok((catch_up, why, memberships))
            });
            if !matches!(exact, Err(StoreError::Damaged { .. })) {
                return exact;
            }
        }

        let store = SkippingDamage { store: view.store };
        let (catch_up, why, memberships) = attempt(View { store: &store, ..view })?;
        Ok((Self { skips_damage: true, ..catch_up }, why.or(Some(NotResumed::Trimmed)), memberships))
    }

    /// Reads and discards all pages, to find out whether one of them is damaged.
    fn read_all(mut self, view: View<'_>) -> Result<()> {
        while self.next(view, ROWS, CHECKED_PAGE_BYTES)?.done.is_none() {}
        Ok(())
    }

    /// Prepares a catch-up from the newest checkpoint that the cursor `known` covers. Without a cursor, it
    /// goes back by [`NEW_DEVICE`], or as far as the log does.
    fn from_cursor(
        view: View<'_>,
        user: &UserKey,
        known: Option<Vector>,
        now: Timestamp,
        limits: GroupLimits,
    ) -> Result<(Self, Option<NotResumed>, Memberships)> {
        // Retention has deleted the messages up to this position.
        let trimmed = view.store.state()?.trimmed;
        let Some(known) = known else {
            let recent = view.last_checkpoint(|checkpoint| checkpoint.at <= now.minus(NEW_DEVICE))?;
            let start = if recent.seq < trimmed { view.store.checkpoint(trimmed)? } else { recent };
            let device = Device::New(Summaries::read(view, user)?);
            let (catch_up, memberships) =
                Self::from_checkpoint(view, user, Arc::default(), Vector::new(), &start, device, limits)?;
            return Ok((catch_up, Some(NotResumed::NewDevice), memberships));
        };

        let start = view.covered(&known)?;
        #[cfg(test)]
        let start = if limits.newest_checkpoint { view.store.checkpoint(view.end.seq)? } else { start };
        let lacks_deleted =
            start.seq < trimmed && !known.includes_messages(&view.store.checkpoint(trimmed)?.vector);
        let why = lacks_deleted.then_some(NotResumed::Trimmed);

        let cursor = known.clone();
        let (catch_up, memberships) =
            Self::from_checkpoint(view, user, Arc::new(known), cursor, &start, Device::Returning, limits)?;
        Ok((catch_up, why, memberships))
    }

    /// A further catch-up for a connected device that has everything up to the position `after`. `known` is
    /// what it had when it connected, `cursor` what it has now.
    pub fn resume(
        view: View<'_>,
        user: &UserKey,
        known: Arc<Vector>,
        cursor: Vector,
        after: Seq,
        limits: GroupLimits,
    ) -> Result<Self> {
        // Only what was stored after `after` is missing.
        let checkpoint = Checkpoint { seq: after, ..view.store.checkpoint(after)? };
        let (catch_up, _) =
            Self::from_checkpoint(view, user, known, cursor, &checkpoint, Device::Returning, limits)?;
        Ok(catch_up)
    }

    /// Prepares a catch-up of what was stored after the checkpoint `start`.
    fn from_checkpoint(
        view: View<'_>,
        user: &UserKey,
        known: Arc<Vector>,
        cursor: Vector,
        start: &Checkpoint,
        device: Device,
        limits: GroupLimits,
    ) -> Result<(Self, Memberships)> {
        // Besides the current and the most recently left groups, read those that the user has left after this
        // time.
        let left_since = match device {
            Device::Returning => start.at,
            // No further ones: a group that the user has left has no unread messages.
            Device::New(_) => Timestamp::MAX,
        };
        let memberships = Memberships::read(view, user, left_since)?;

        let mut catch_up = Self::without_groups(view, user, known, cursor, start, device, limits)?;
        catch_up.select_from_groups(view, &memberships.groups, start)?;
        Ok((catch_up, memberships))
    }

    /// A catch-up with nothing to send, for a session that gets no entries.
    pub(crate) fn finished(view: View<'_>, user: &UserKey, limits: GroupLimits) -> Result<Self> {
        let cursor = Vector::clone(&view.end.vector);
        let end = Checkpoint { seq: view.end.seq, vector: cursor.clone(), ..Checkpoint::default() };
        Self::without_groups(view, user, view.end.vector.clone(), cursor, &end, Device::Returning, limits)
    }

    fn without_groups(
        view: View<'_>,
        user: &UserKey,
        known: Arc<Vector>,
        cursor: Vector,
        start: &Checkpoint,
        device: Device,
        limits: GroupLimits,
    ) -> Result<Self> {
        Ok(Self {
            user: user.clone(),
            erased: view.reader(user)?.erased(),
            known,
            cursor,
            start: start.vector.clone(),
            after: start.seq,
            end: view.end.clone(),
            group_rows: Vec::new(),
            device,
            gaps: Vec::new(),
            limits,
            skips_damage: false,
        })
    }

    /// What the device had when it connected.
    #[must_use]
    pub const fn known(&self) -> &Arc<Vector> {
        &self.known
    }

    /// Covers the items before the checkpoint at which it begins.
    pub(crate) const fn start(&self) -> &Vector {
        &self.start
    }

    /// When an earlier user with the same id was erased.
    pub(crate) const fn erased(&self) -> Option<Timestamp> {
        self.erased
    }

    /// Prepares the test whether the device lacks a row of these conversations.
    fn lacks(&self, view: View<'_>, conversations: impl Iterator<Item = ConversationId>) -> Result<Lacks> {
        let read = match &self.device {
            Device::Returning => None,
            Device::New(summaries) => Some(read_marks(view, summaries, conversations)?),
        };
        Ok(Lacks { known: self.known.clone(), own_id: UserId::of(&self.user).short(), read })
    }

    /// Reads the next page of at most `limit` entries. It ends after the entry that makes the total size
    /// exceed `bytes`.
    pub fn next(&mut self, view: View<'_>, limit: usize, bytes: usize) -> Result<Page> {
        let store = SkippingDamage { store: view.store };
        let view = if self.skips_damage { View { store: &store, ..view } } else { view };

        // All gaps come first. The cursor of a later entry can cover the messages of a gap, so a device that
        // lost its connection in between would never learn of that gap.
        let max_entries = limit.max(1);
        let gaps = self.gaps.drain(..self.gaps.len().min(max_entries));
        let entries = gaps.map(Entry::Gap).collect();
        if !self.gaps.is_empty() {
            return Ok(Page { entries, cursor: self.cursor.clone(), done: None });
        }

        let mut page = Filling {
            entries,
            max_entries,
            bytes: 0,
            max_bytes: bytes,
            messages: set(),
            shown: Shown::new(view),
        };
        let is_complete = self.fill(view, &mut page)?;
        if is_complete {
            self.cursor.merge(&self.end.vector);
            self.cursor.merge(&self.known);
        }

        merge_receipts(&mut page.entries, &self.user);
        Ok(Page {
            entries: page.entries,
            cursor: self.cursor.clone(),
            done: is_complete.then_some(self.end.seq),
        })
    }

    /// Adds entries until the page is full or the catch-up is complete. Returns whether it is complete.
    ///
    /// Each round takes a batch of candidates in the order of the log, and loads their items [`ITEMS`] at a
    /// time.
    fn fill(&mut self, view: View<'_>, page: &mut Filling<'_>) -> Result<bool> {
        let user = self.user.clone();
        let reader = Reader::with_id(&user, UserId::of(&user), None).after(self.erased);

        loop {
            let (candidates, upto) = self.candidates(view, reader.id())?;
            let mut loaded = Vec::new().into_iter();
            for (index, candidate) in candidates.iter().enumerate() {
                if page.is_full() {
                    self.put_back(candidates, index);
                    return Ok(false);
                }

                if loaded.len() == 0 {
                    loaded = page.load(view, reader, &candidates[index..])?.into_iter();
                }
                // An item that was deleted has nothing to send.
                let Some(item) = loaded.next().flatten() else { continue };
                self.cursor.add(item.id);

                let is_recalled = item.message().is_some_and(|message| message.flags.has(Flags::RECALLED));
                if is_recalled && matches!(self.device, Device::New(_)) {
                    continue;
                }
                // Whether the user sees the row of a group was checked when the row was selected.
                if candidate.is_of_group || matches!(item.body, Body::Read(_)) || reader.sees(&item) {
                    page.add(view, reader, item)?;
                }
            }

            self.after = upto;
            if upto == self.end.seq {
                return Ok(true);
            }
        }
    }

    /// Makes the next page begin with the candidate at `index`. That page reads the inbox again, but not the
    /// groups, so their rows are kept.
    fn put_back(&mut self, mut candidates: Vec<Candidate>, index: usize) {
        self.after = candidates[index].row.seq - 1;
        let rest = candidates.drain(index..).filter(|candidate| candidate.is_of_group);
        self.group_rows.splice(0..0, rest.map(|candidate| candidate.row));
    }

    /// The next rows of the inbox that the device lacks, merged with the selected rows of groups. Also
    /// returns the position up to which they are complete.
    fn candidates(&mut self, view: View<'_>, user: UserId) -> Result<(Vec<Candidate>, Seq)> {
        let inbox = view.store.inbox(user, self.after, self.end.seq, ROWS)?;
        let upto = match inbox.last() {
            Some(last) if inbox.len() == ROWS => last.seq,
            _ => self.end.seq,
        };
        let lacks = self.lacks(view, inbox.iter().map(|row| row.conversation))?;

        let count = self.group_rows.partition_point(|row| row.seq <= upto);
        let of_groups = self.group_rows.drain(..count).map(|row| Candidate { row, is_of_group: true });
        let of_inbox = inbox.into_iter().map(|row| Candidate { row, is_of_group: false });

        let mut candidates: Vec<_> = of_groups.chain(of_inbox).collect();
        candidates.retain(|candidate| candidate.is_of_group || lacks.row(&candidate.row));
        candidates.sort_by_key(|candidate| candidate.row.seq);
        Ok((candidates, upto))
    }
}

/// What the user has read in each of these conversations. Those without a summary are left out.
fn read_marks(
    view: View<'_>,
    summaries: &Summaries,
    conversations: impl Iterator<Item = ConversationId>,
) -> Result<Map<ConversationId, Vector>> {
    let ids: Vec<_> = conversations.collect::<BTreeSet<_>>().into_iter().collect();
    let by_id = ids.iter().zip(summaries.get(view, &ids)?);

    let mut marks = map();
    marks.extend(by_id.filter_map(|(id, summary)| Some((*id, summary?.read))));
    Ok(marks)
}

/// Keeps only the highest read receipt of each conversation, which implies the rest. A flood of receipts then
/// does not use up the device's window: the number of entries that it may have unconfirmed.
fn merge_receipts(entries: &mut Vec<Entry>, user: &UserKey) {
    let receipt = |entry: &Entry| match entry {
        Entry::Item(item) => match &item.body {
            Body::Read(mark) if mark.user != *user => {
                Some((item.concerned().conversation, (mark.newest, item.id)))
            }
            _ => None,
        },
        Entry::Gap(_) => None,
    };

    let mut highest = BTreeMap::new();
    for (conversation, rank) in entries.iter().filter_map(receipt) {
        let best = highest.entry(conversation).or_insert(rank);
        *best = rank.max(*best);
    }

    entries.retain(|entry| {
        receipt(entry).is_none_or(|(conversation, rank)| highest.get(&conversation) == Some(&rank))
    });
}

/// A message with its amendments, such as edits and reactions, for devices that do not get them as entries.
/// Neither a message nor an edit has the quote of a recalled message. Other items stay as they are.
fn amended(view: View<'_>, shown: &mut Shown<'_>, reader: Reader<'_>, item: Arc<Item>) -> Result<Arc<Item>> {
    let Some(message) = item.message() else { return without_recalled_quote(view, item) };
    if !shown.has_amendments(reader, &item)? {
        return without_recalled_quote(view, item);
    }

    let user = reader.user();
    let access = match user.sibling(&message.to) {
        Ok(key) if !message.kind.is_between_two() => {
            Some(super::access(view, &GroupKey::new(message.kind, key), user.id())?)
        }
        _ => None,
    };
    shown.amended(reader.within(access.as_ref()), item)
}
