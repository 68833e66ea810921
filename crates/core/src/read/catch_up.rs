//! Finds what a device lacks when it connects, or after it was too slow.
//!
//! A catch-up reads the user's inbox, and the newest messages of the user's groups, up to the current end of the log. The
//! state machine then adds newer items, or starts another catch-up.
//!
//! [`CatchUp::begin`] finds the newest checkpoint that the device's cursor covers. For each group, it selects the newest
//! messages after this checkpoint and counts the others as a gap. [`CatchUp::next`] then reads the user's inbox page by page,
//! inserts the selected group messages at their positions in the log, and omits what the cursor covers.

use super::{
    ITEMS, Joined, Memberships, Position, Shown, View,
    copies::{choose_row, copies},
    rows::{StoredAfter, oldest_after},
    summaries::Summaries,
};
use crate::{
    access::Reader,
    hash::{Map, map, set},
    log::{Body, GroupKey, Item, Vector},
    model::{Conversation, ConversationId, Flags, Message, MessageId, Timestamp, UserId, UserKey},
    store::{Checkpoint, Result, Row, Seq, What},
};
use std::{cmp::Reverse, collections::BTreeSet, sync::Arc};

/// A device without a cursor gets the unread messages of this period, in microseconds: seven days.
pub const NEW_DEVICE: u64 = 7 * 86_400 * 1_000_000;
const ROWS: usize = crate::small_in_tests(256, 3);

/// Limits for the group messages of a catch-up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GroupLimits {
    /// Maximum number of messages per group. The newest ones are sent.
    pub each: usize,
    /// Once all groups together have this many messages, each further group gets only its newest one.
    pub all: usize,
    /// Up to this number, the other messages of a group are counted.
    pub counted: usize,
    /// Begins at the newest checkpoint. A fault that the simulator has to find.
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
    /// How many messages. Counting stops at 10,000.
    pub missed: usize,
    /// The oldest of them, or a lower id if counting has stopped. The client's cached history is incomplete from this message on.
    pub since: MessageId,
}

/// Why a device does not get everything since it was last connected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotResumed {
    /// It has no cursor.
    NewDevice,
    /// Items that it lacks have been deleted.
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
    cursor: Vector,
    after: Seq,
    /// The end of this catch-up.
    end: Position,
    /// Messages of groups that are still to be sent.
    groups: Vec<Row>,
    /// For a device without a cursor, which gets only unread messages.
    summaries: Option<Summaries>,
    gaps: Vec<Gap>,
    limits: GroupLimits,
}

/// Tells whether a device lacks the item of a row.
struct Lacks {
    known: Arc<Vector>,
    /// [`UserId::short`] of its user.
    own: u64,
    /// For a device without a cursor: what the user has read in each conversation.
    read: Option<Map<ConversationId, Vector>>,
}

impl Lacks {
    fn row(&self, row: &Row) -> bool {
        let is_unread = |read: &Map<ConversationId, Vector>| {
            matches!(row.what, What::Message | What::Late)
                && row.sender != self.own
                && read.get(&row.conversation).is_none_or(|read| !read.covers(row.item))
        };
        row.what != What::Imported && !self.known.covers(row.item) && self.read.as_ref().is_none_or(is_unread)
    }
}

impl CatchUp {
    /// For a device that connects with the cursor `known`, or without one. `now` is the time.
    ///
    /// # Errors
    /// If the store cannot be read or written.
    pub fn begin(
        view: View<'_>,
        user: &UserKey,
        known: Option<Vector>,
        now: Timestamp,
        limits: GroupLimits,
    ) -> Result<(Self, Option<NotResumed>)> {
        Self::begin_with_groups(view, user, known, now, limits).map(|(catch_up, why, _)| (catch_up, why))
    }

    /// The same. Also returns the groups that it has read.
    pub(crate) fn begin_with_groups(
        view: View<'_>,
        user: &UserKey,
        known: Option<Vector>,
        now: Timestamp,
        limits: GroupLimits,
    ) -> Result<(Self, Option<NotResumed>, Memberships)> {
        let trimmed = view.store.state()?.trimmed;
        let Some(known) = known else {
            let start = view.last_checkpoint(|checkpoint| checkpoint.at <= now.minus(NEW_DEVICE))?;
            let start = if start.seq < trimmed { view.store.checkpoint(trimmed)? } else { start };
            let summaries = Some(Summaries::read(view, user)?);
            let (catch_up, groups) =
                Self::start(view, user, Arc::default(), Vector::new(), &start, summaries, limits)?;
            return Ok((catch_up, Some(NotResumed::NewDevice), groups));
        };
        let start = view.covered(&known)?;
        #[cfg(test)]
        let start = if limits.newest_checkpoint { view.store.checkpoint(view.end.seq)? } else { start };
        let why = (start.seq < trimmed && !known.includes_messages(&view.store.checkpoint(trimmed)?.vector))
            .then_some(NotResumed::Trimmed);
        let cursor = known.clone();
        let (catch_up, groups) = Self::start(view, user, Arc::new(known), cursor, &start, None, limits)?;
        Ok((catch_up, why, groups))
    }

    /// For a device that has everything up to `after`. `known` is what it had when it connected, `cursor` what it has now.
    ///
    /// # Errors
    /// If the store cannot be read.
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
        Ok(Self::start(view, user, known, cursor, &checkpoint, None, limits)?.0)
    }

    fn start(
        view: View<'_>,
        user: &UserKey,
        known: Arc<Vector>,
        cursor: Vector,
        start: &Checkpoint,
        summaries: Option<Summaries>,
        limits: GroupLimits,
    ) -> Result<(Self, Memberships)> {
        // A group that the user has left has no unread messages, so a new device needs only the latest of these groups.
        let memberships =
            Memberships::read(view, user, if summaries.is_some() { Timestamp::MAX } else { start.at })?;
        let mut this = Self {
            user: user.clone(),
            erased: view.reader(user)?.erased(),
            known,
            cursor,
            after: start.seq,
            end: view.end.clone(),
            groups: Vec::new(),
            summaries,
            gaps: Vec::new(),
            limits,
        };
        let (stop, mut active) = (oldest_after(start), Vec::new());
        for groups in memberships.groups.chunks(ROWS) {
            let ids: Vec<_> = groups.iter().map(|group| group.id).collect();
            for (group, (row, second)) in groups.iter().zip(view.store.newest(&ids, view.end.seq)?) {
                let newest = row.map(|row| row.message);
                if newest.max(second) >= Some(stop) {
                    active.push((newest, group, second >= Some(stop)));
                }
            }
        }
        // The groups with the newest messages use `GroupLimits::all` first.
        active.sort_unstable_by_key(|(newest, group, _)| Reverse((*newest, group.id)));
        for groups in active.chunks(ROWS) {
            let lacks = this.lacks(view, groups.iter().map(|(_, group, _)| group.id))?;
            for (_, group, has_second_rows) in groups {
                this.group(view, group, *has_second_rows, start, &lacks)?;
            }
        }
        this.groups.sort_unstable_by_key(|row| row.seq);
        Ok((this, memberships))
    }

    /// What the device had when it connected.
    #[must_use]
    pub const fn known(&self) -> &Arc<Vector> {
        &self.known
    }

    /// When an earlier user with the same id was erased.
    pub(crate) const fn erased(&self) -> Option<Timestamp> {
        self.erased
    }

    /// Prepares the test whether the device lacks a row of these conversations.
    fn lacks(&self, view: View<'_>, conversations: impl Iterator<Item = ConversationId>) -> Result<Lacks> {
        let mut lacks = Lacks { known: self.known.clone(), own: UserId::of(&self.user).short(), read: None };
        if let Some(summaries) = &self.summaries {
            let ids: Vec<_> = conversations.collect::<BTreeSet<_>>().into_iter().collect();
            let read =
                ids.iter().zip(summaries.get(view, &ids)?).filter_map(|(id, of)| Some((*id, of?.read)));
            lacks.read.insert(map()).extend(read);
        }
        Ok(lacks)
    }

    /// Selects the newest messages and recalls of a group, and counts the other messages.
    fn group(
        &mut self,
        view: View<'_>,
        group: &Joined,
        has_second_rows: bool,
        start: &Checkpoint,
        lacks: &Lacks,
    ) -> Result<()> {
        let GroupLimits { each, all, counted, .. } = self.limits;
        let reader =
            Reader::with_id(&self.user, UserId::of(&self.user), Some(&group.access)).after(self.erased);
        let wanted = |row: &Row| row.seq > start.seq && reader.may_see(row) && lacks.row(row);
        let second = has_second_rows.then_some::<&dyn Fn(&Row) -> bool>(&wanted);
        let mut rows = StoredAfter::new(view, group.id, reader.ids(), start, second, counted)?;
        let room = each.min(all.saturating_sub(self.groups.len())).max(1);
        let (mut count, mut since) = (0, None);
        let mut omit = |id: MessageId| since = Some(since.map_or(id, |since: MessageId| since.min(id)));
        while count < room + counted
            && let Some(page) = rows.next()?
        {
            if rows.overflows {
                // Not all amendments are known, so the device may lack that of any amended message.
                let amended =
                    view.store.messages(group.id.amendments(), reader.ids(), false, view.end.seq, 1)?;
                amended.into_iter().for_each(|(id, _)| omit(id));
                // The same holds for recalls.
                let recalled =
                    page.iter().filter(|(_, row)| row.flags.has(Flags::RECALLED) && reader.may_see(row));
                for (id, row) in recalled {
                    if view.sees(reader, row)? {
                        omit(*id);
                    }
                }
            }
            for copies in copies(&page) {
                if let Some(row) = choose_row(view, reader, copies.filter(|row| wanted(row)))? {
                    count += 1;
                    if count <= room {
                        self.groups.push(row.clone());
                    } else {
                        omit(row.message);
                    }
                }
            }
        }
        rows.remaining().into_iter().for_each(&mut omit);
        let (mut recalled, mut amendments) = (set(), 0);
        for row in rows.recalls {
            if row.what == What::Amendment && amendments >= room {
                omit(row.message);
            } else if row.what == What::Amendment {
                if view.sees(reader, &row)? {
                    amendments += 1;
                    self.groups.push(row);
                }
            } else if view.sees(reader, &row)? && recalled.insert(row.message) {
                if recalled.len() <= room {
                    self.groups.push(row);
                } else {
                    omit(row.message);
                }
            }
        }
        let missed = count.saturating_sub(room).min(counted);
        self.gaps.extend(since.map(|since| Gap { conversation: group.conversation.clone(), missed, since }));
        Ok(())
    }

    /// Reads the next page of at most `limit` entries. It ends after the entry that makes the total size exceed `bytes`.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn next(&mut self, view: View<'_>, limit: usize, bytes: usize) -> Result<Page> {
        // All gaps come first, because a cursor that covers a later entry can cover their messages.
        let gaps = self.gaps.drain(..self.gaps.len().min(limit.max(1)));
        let mut page = Page { entries: gaps.map(Entry::Gap).collect(), ..Page::default() };
        if !self.gaps.is_empty() {
            return Ok(Page { cursor: self.cursor.clone(), ..page });
        }
        let (mut total, mut ids) = (0, set());
        let (user, mut shown) = (self.user.clone(), Shown::new(view));
        let reader = Reader::with_id(&user, UserId::of(&user), None).after(self.erased);
        loop {
            let inbox = view.store.inbox(reader.id(), self.after, self.end.seq, ROWS)?;
            let upto = if inbox.len() == ROWS {
                inbox.last().map_or(self.end.seq, |row| row.seq)
            } else {
                self.end.seq
            };
            let lacks = self.lacks(view, inbox.iter().map(|row| row.conversation))?;
            let groups = self.groups.partition_point(|row| row.seq <= upto);
            let groups = self.groups.drain(..groups).map(|row| (row, true));
            let mut rows: Vec<(Row, bool)> =
                groups.chain(inbox.into_iter().map(|row| (row, false))).collect();
            rows.retain(|(row, group)| *group || lacks.row(row));
            rows.sort_by_key(|(row, _)| row.seq);
            let mut items = Vec::new().into_iter();
            for at in 0..rows.len() {
                if page.entries.len() >= limit.max(1) || total > bytes {
                    self.after = rows[at].0.seq - 1;
                    let rest = rows.drain(at..).filter(|(_, group)| *group).map(|(row, _)| row);
                    self.groups.splice(0..0, rest);
                    page.cursor = self.cursor.clone();
                    merge_receipts(&mut page.entries, &user);
                    return Ok(page);
                }
                if items.len() == 0 {
                    let seqs: Vec<_> = rows[at..].iter().take(ITEMS).map(|(row, _)| row.seq).collect();
                    items = view.store.items(&seqs)?.into_iter();
                    shown.prepare(reader, items.as_slice().iter().flatten())?;
                }
                let Some(item) = items.next().flatten() else { continue };
                self.cursor.add(item.id);
                if self.summaries.is_some() && item.message().is_some_and(|of| of.flags.has(Flags::RECALLED))
                {
                    continue;
                }
                // The rows of groups were selected by their reader.
                let is_for_user = rows[at].1 || matches!(item.body, Body::Read(_)) || reader.sees(&item);
                if !is_for_user || shown.is_deleted(reader, &item)? {
                    continue;
                }
                // A message that was sent again through another node is in the log twice.
                let about = item.concerned();
                let copy = |message: &Message| (about.conversation, about.message, message.is_interrupted());
                if item.message().is_none_or(|message| ids.insert(copy(message))) {
                    let item = amended(view, &mut shown, reader, item)?;
                    total += item.weight();
                    page.entries.push(Entry::Item(item));
                }
            }
            self.after = upto;
            if upto == self.end.seq {
                break;
            }
        }
        self.cursor.merge(&self.end.vector);
        self.cursor.merge(&self.known);
        page.cursor = self.cursor.clone();
        page.done = Some(self.end.seq);
        merge_receipts(&mut page.entries, &user);
        Ok(page)
    }
}

/// Keeps only the highest read receipt from each other user, which implies the rest. A flood of receipts then does not use up the device's window.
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
    let mut highest = std::collections::BTreeMap::new();
    for (conversation, rank) in entries.iter().filter_map(receipt) {
        let known = highest.entry(conversation).or_insert(rank);
        *known = rank.max(*known);
    }
    entries.retain(|entry| {
        receipt(entry).is_none_or(|(conversation, rank)| highest.get(&conversation) == Some(&rank))
    });
}

/// A message with its amendments, for devices that do not get them as entries. Other items stay as they are.
fn amended(view: View<'_>, shown: &mut Shown<'_>, reader: Reader<'_>, item: Arc<Item>) -> Result<Arc<Item>> {
    let Some(message) = item.message() else { return Ok(item) };
    if !shown.has_amendments(reader, &item)? {
        return Ok(item);
    }
    let user = reader.user();
    let group = user.sibling(&message.to).ok().filter(|_| !message.kind.is_between_two());
    let access =
        group.map(|key| super::access(view, &GroupKey::new(message.kind, key), user.id())).transpose()?;
    shown.amended(reader.within(access.as_ref()), item)
}
