//! Unread counts. They are computed for each request, so they cannot drift.
//!
//! What a user has read is a version vector, `read`, not a time, because a message can arrive after newer
//! ones. If `read` covers the messages of a checkpoint, all unread ones were stored after it.
//!
//! Counting scans the rows of a conversation from the newest one back to about the time of such a checkpoint.
//! Rows are sorted by message id, which begins with the sender's time. The scan would thus miss a *late*
//! message, which was stored long after that time. Such a message is found by its [second
//! row](crate::store#terms), which is sorted by the time of storage.
//!
//! A message with several copies counts once. The record of a call counts only for a user whom it
//! [awaits](crate::calls::Call::awaits). Its row has a flag, so no other message has to be loaded for that.
//! A [ring](crate::calls::Ring) into a running group call makes the record unread again. The ring has a
//! second row with the same flag.

use super::{
    View,
    amendments::Amendments,
    calls::call_of,
    copies::{copies, ranked},
    mentions,
    rows::{Rows, StoredAfter, oldest_after},
};
use crate::{
    access::Reader,
    log::{Item, Vector},
    model::{Clock, ConversationId, Flags, Message, MessageId, UserKey},
    store::{Checkpoint, HistoryRow, Result, Row, ScanOrder, Seq, What},
};
use std::collections::BTreeSet;

/// Counting stops here. Clients show "999+".
pub const MAX_UNREAD: usize = 1_000;
/// Counting also stops after this many rows, see [`Unread::partial`].
const MAX_ROWS: usize = 100_000;
/// After this many records of calls that do not count, no further ones are loaded or counted.
const MAX_SETTLED_CALLS: usize = 1_000;
/// If a scan would span more than this many items of the log, it is worth a search for a later checkpoint to
/// start from.
const LONG_AGO: Seq = 4_096;

/// Unread messages of a conversation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Unread {
    /// How many there are, at most [`MAX_UNREAD`].
    pub count: usize,
    /// The newest of them that mentions the reader.
    pub mention: Option<MessageId>,
    /// The oldest of them.
    pub first: Option<MessageId>,
    /// Whether there may be more: counting has stopped after very many messages that do not count.
    pub partial: bool,
}

/// Counts the messages from others that the reader sees and `read` does not cover.
pub fn unread(
    view: View<'_>,
    conversation: ConversationId,
    reader: Reader<'_>,
    read: &Vector,
) -> Result<Unread> {
    let Counter { unread, amendments, rows, .. } = count(view, conversation, reader, read)?;
    // The amendments are loaded for the first unread message. Without them, nothing is unread.
    let Some(mut amendments) = amendments else { return Ok(unread) };
    Ok(Unread { mention: mentions::newest(view, reader, &mut amendments, &rows)?, ..unread })
}

/// Counts like [`unread`], but does not look for a mention.
pub(super) fn count_unread(
    view: View<'_>,
    conversation: ConversationId,
    reader: Reader<'_>,
    read: &Vector,
) -> Result<Unread> {
    Ok(count(view, conversation, reader, read)?.unread)
}

/// Whether one of the unread messages that were accepted before `later` is `wanted`.
pub fn has_unread_before(
    view: View<'_>,
    conversation: ConversationId,
    reader: Reader<'_>,
    read: &Vector,
    later: &Item,
    wanted: &dyn Fn(&Row) -> Result<bool>,
) -> Result<bool> {
    // Order by the time of acceptance, because a sender can choose the time in an id.
    let later_id = later.concerned().message;
    let is_earlier = |row: &&Row| row.message != later_id && (row.at, row.message) < (later.at(), later_id);
    let has_wanted = |counter: Counter<'_>| -> Result<bool> {
        for row in counter.rows.iter().filter(is_earlier) {
            if wanted(row)? {
                return Ok(true);
            }
        }
        Ok(false)
    };

    // Try the page just before `later` first. It usually has the wanted message, so a long run of unread
    // messages is not counted again for each of them.
    let mut nearest = Counter::new(view, conversation, reader, read);
    let mut rows = Rows::new(view, conversation, *reader.ids().start()..=later_id, ScanOrder::Descending);
    nearest.add(&rows.next()?.unwrap_or_default())?;
    Ok(has_wanted(nearest)? || has_wanted(count(view, conversation, reader, read)?)?)
}

/// Collects the unread messages: from the newest page of rows if that has them all, and otherwise from all
/// rows since a checkpoint.
fn count<'a>(
    view: View<'a>,
    conversation: ConversationId,
    reader: Reader<'a>,
    read: &'a Vector,
) -> Result<Counter<'a>> {
    let mut counter = Counter::new(view, conversation, reader, read);

    // A short or quiet conversation needs only this page.
    let mut rows = Rows::new(view, conversation, reader.ids(), ScanOrder::Descending);
    let first_page = rows.next()?.unwrap_or_default();
    let is_sufficient = match rows.position() {
        Some(next) => has_all_unread(view, conversation, read, &first_page, next)?,
        None if may_have_rings(reader, &first_page) => {
            has_all_unread(view, conversation, read, &first_page, MessageId(0))?
        }
        None => true,
    };

    if is_sufficient {
        counter.add(&first_page)?;
    } else {
        counter.add_stored_after(&checkpoint_before_unread(view, reader, read)?)?;
    }
    Ok(counter)
}

fn may_have_rings(reader: Reader<'_>, messages: &[HistoryRow]) -> bool {
    reader.group().is_some() && messages.iter().any(|(_, row)| row.flags.has(Flags::CALL))
}

/// Returns `true` if `page`, the newest rows of a conversation, contains all unread messages. `next` is the
/// highest id that the descending scan has not returned.
///
/// This is a shortcut that avoids the binary search in [`checkpoint_before_unread`]. It checks only the
/// checkpoint before the newest read message, so `false` means that the answer is unknown.
fn has_all_unread(
    view: View<'_>,
    conversation: ConversationId,
    read: &Vector,
    page: &[HistoryRow],
    next: MessageId,
) -> Result<bool> {
    let Some((_, row)) = page.iter().find(|(_, row)| read.covers(row.item)) else { return Ok(false) };
    let checkpoint = view.store.checkpoint(row.seq)?;

    // Every message stored after the checkpoint has a row or a second row with an id of at least `oldest`. So
    // the page has them all if it reaches down to `oldest`, and there is no such second row.
    let oldest = oldest_after(&checkpoint);
    Ok(read.includes_messages(&checkpoint.vector)
        && oldest > next
        && view
            .store
            .second_rows(conversation, oldest..=MessageId::MAX, ScanOrder::Descending, view.end.seq, 1)?
            .is_empty())
}

/// A checkpoint after which all unread messages were stored.
fn checkpoint_before_unread(view: View<'_>, reader: Reader<'_>, read: &Vector) -> Result<Checkpoint> {
    let covered = view.covered(read)?;

    // A member of a group sees nothing from before `Access::begin`, usually the first join, so none of that
    // is unread. `MAX_SKEW` allows for the clocks of other nodes.
    let visible_since = reader.group().map(|access| access.begin().minus(Clock::MAX_SKEW));
    match visible_since {
        Some(since) if covered.at < since && view.end.seq - covered.seq > LONG_AGO => {
            view.last_checkpoint(|checkpoint| checkpoint.at < since)
        }
        _ => Ok(covered),
    }
}

/// Whether a message is the record of a call that neither rings for `user`, nor was missed by that user.
pub fn is_settled_call(view: View<'_>, message: &Message, user: &UserKey) -> Result<bool> {
    Ok(call_of(view, message)?.is_some_and(|call| !call.awaits(user.id())))
}

fn is_unread(reader: Reader<'_>, read: &Vector, row: &Row) -> bool {
    row.flags.has(Flags::COUNTED)
        && !row.flags.has(Flags::RECALLED)
        && !reader.has_sent(row)
        && !read.covers(row.item)
}

/// Whether a second row is that of an unread ring of the reader. A ring is written in the name of its user.
fn is_unread_ring(reader: Reader<'_>, read: &Vector, row: &Row) -> bool {
    row.what == What::Amendment
        && row.flags.has(Flags::CALL)
        && reader.has_sent(row)
        && !read.covers(row.item)
}

/// Collects the unread messages of one conversation.
struct Counter<'a> {
    view: View<'a>,
    conversation: ConversationId,
    /// The changes to this conversation's messages, which tell which ones the user has deleted. `None` until
    /// `is_hidden` first needs them.
    amendments: Option<Amendments>,
    reader: Reader<'a>,
    read: &'a Vector,
    unread: Unread,
    /// The unread messages, newest first. The records that only a ring has made unread come last.
    rows: Vec<Row>,
    /// The number of records of calls that were loaded, and did not count.
    settled_calls: usize,
}

impl<'a> Counter<'a> {
    fn new(view: View<'a>, conversation: ConversationId, reader: Reader<'a>, read: &'a Vector) -> Self {
        Self {
            view,
            conversation,
            amendments: None,
            reader,
            read,
            unread: Unread::default(),
            rows: Vec::new(),
            settled_calls: 0,
        }
    }

    /// Counts the messages that were stored after a checkpoint, up to the limits.
    fn add_stored_after(&mut self, start: &Checkpoint) -> Result<()> {
        let Self { view, conversation, reader, read, .. } = *self;
        // This filter applies only to second rows. `add` filters the pages.
        let is_wanted = |row: &Row| match row.what {
            What::Late => reader.may_see(row) && is_unread(reader, read, row),
            _ => is_unread_ring(reader, read, row),
        };
        let mut rows =
            StoredAfter::new(view, conversation, reader.ids(), start, Some(&is_wanted), MAX_UNREAD)?;

        let mut rows_read = 0;
        while self.unread.count < MAX_UNREAD
            && let Some(page) = rows.next()?
        {
            if rows_read >= MAX_ROWS {
                self.unread.partial = true;
                break;
            }
            rows_read += page.len();
            self.add(&page)?;
        }
        self.add_rung(&rows.changes)
    }

    /// Counts a page of messages, newest first. A message is unread only if all its copies are.
    fn add(&mut self, page: &[HistoryRow]) -> Result<()> {
        for copies in copies(page) {
            let copies = ranked(copies.filter(|row| self.reader.may_see(row)));
            if copies.iter().all(|row| is_unread(self.reader, self.read, row)) {
                self.add_unread(copies)?;
            }
        }
        Ok(())
    }

    /// Counts the calls of these unread rings, unless their records are counted already.
    fn add_rung(&mut self, rings: &[Row]) -> Result<()> {
        let mut calls: BTreeSet<_> = rings.iter().map(|ring| ring.message).collect();
        calls.retain(|id| self.rows.iter().all(|row| row.message != *id));

        for id in calls {
            let rows = self.view.rows_of(self.conversation, id)?;
            let is_record = |row: &&Row| row.flags.has(Flags::CALL) && !row.flags.has(Flags::RECALLED);
            self.add_unread(ranked(rows.iter().filter(is_record).filter(|row| self.reader.may_see(row))))?;
        }
        Ok(())
    }

    /// Counts the message with these ranked copies, unless the user does not see it, or it is a settled call.
    fn add_unread(&mut self, copies: Vec<&Row>) -> Result<()> {
        if self.unread.count < MAX_UNREAD
            && let Some(row) = self.view.first_seen(self.reader, copies)?
            && !self.is_hidden(row)?
            && !self.skips_call(row)?
        {
            self.unread.count += 1;
            self.unread.first = Some(self.unread.first.map_or(row.message, |first| first.min(row.message)));
            self.rows.push(row.clone());
        }
        Ok(())
    }

    /// Checks whether a row is that of a call that does not count.
    fn skips_call(&mut self, row: &Row) -> Result<bool> {
        if !row.flags.has(Flags::CALL) {
            return Ok(false);
        }
        if self.settled_calls >= MAX_SETTLED_CALLS {
            self.unread.partial = true;
            return Ok(true);
        }

        let item = self.view.item(row.seq)?;
        let Some(record) = item.as_deref().and_then(Item::message) else { return Ok(false) };
        let is_settled = is_settled_call(self.view, record, self.reader.user())?;
        self.settled_calls += usize::from(is_settled);
        Ok(is_settled)
    }

    /// Whether the user has deleted the message for themselves.
    fn is_hidden(&mut self, row: &Row) -> Result<bool> {
        let amendments = match &mut self.amendments {
            Some(amendments) => amendments,
            none => {
                none.insert(Amendments::of(self.view, self.conversation, self.reader, ScanOrder::Descending)?)
            }
        };
        amendments.hides(self.view, row.message, row.at)
    }
}
