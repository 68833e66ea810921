//! Selects the messages of groups that a catch-up sends.
//!
//! A catch-up considers only what was stored after `start`, a checkpoint. A device gets only the newest
//! messages that it lacks of each group. A [`Gap`] tells it to read the others from the history.
//!
//! The history is sorted by message id, which begins with the sender's time. So its newest rows miss *late*
//! messages, which were stored long after that time, and *changes* of old messages: recalls, and amendments
//! such as edits. These have [second rows](crate::store#terms), which are sorted by the time of storage.

use super::{CatchUp, Gap, GroupLimits, Lacks, ROWS};
use crate::{
    access::Reader,
    hash::set,
    model::{ConversationId, Flags, MessageId, UserId},
    read::{
        Joined, View,
        copies::{choose_row, copies},
        memberships::open_histories,
        rows::{StoredAfter, oldest_after},
    },
    store::{Checkpoint, HistoryRow, Result, Row, What},
};
use std::cmp::Reverse;

/// A group that may have something for the device.
struct ActiveGroup<'a> {
    joined: &'a Joined,
    /// The id of its newest message.
    newest: Option<MessageId>,
    /// Whether second rows may have been stored after the checkpoint.
    has_second_rows: bool,
}

/// The groups in which something may have been stored after `start`, the one with the newest message first.
fn active_groups<'a>(view: View<'_>, all: &'a [Joined], start: &Checkpoint) -> Result<Vec<ActiveGroup<'a>>> {
    // Whatever was stored after `start` has a row or a second row with at least this id. A group without rows
    // has `None`, which compares as less.
    let oldest = Some(oldest_after(start));
    let mut active = Vec::new();
    for groups in all.chunks(ROWS) {
        let ids: Vec<_> = groups.iter().map(|group| group.id).collect();
        let messages = view.store.last_messages(&ids, view.end.seq)?;
        let second_rows = view.store.last_second_rows(&ids, view.end.seq)?;

        for ((joined, message), second_row) in groups.iter().zip(messages).zip(second_rows) {
            let newest = message.map(|(_, row)| row.message);
            let has_second_rows = second_row.map(|(id, _)| id) >= oldest;
            if newest >= oldest || has_second_rows {
                active.push(ActiveGroup { joined, newest, has_second_rows });
            }
        }
    }

    active.sort_unstable_by_key(|group| Reverse((group.newest, group.joined.id)));
    Ok(active)
}

/// What a catch-up sends of one group, and what it leaves to a gap.
struct Selection {
    /// How many messages are sent. The same limit applies to recalls, and to amendments.
    limit: usize,
    /// The oldest message that is omitted, or whose change is.
    omitted_since: Option<MessageId>,
}

impl Selection {
    fn omit(&mut self, id: MessageId) {
        self.omitted_since = Some(self.omitted_since.map_or(id, |since| since.min(id)));
    }

    /// Extends the gap over the amended messages of a group, and over the recalled ones of a page. This is
    /// needed if the group has too many changes to read, so that the device may lack any of them.
    fn omit_changed(
        &mut self,
        view: View<'_>,
        reader: Reader<'_>,
        group: ConversationId,
        page: &[HistoryRow],
    ) -> Result<()> {
        // A gap has only a lower bound, so the oldest amended message is enough.
        for (id, _) in view.oldest_rows(group.amendments(), reader.ids(), 1)? {
            self.omit(id);
        }

        let recalled = page.iter().filter(|(_, row)| row.flags.has(Flags::RECALLED) && reader.may_see(row));
        for (id, row) in recalled {
            if view.sees(reader, row)? {
                self.omit(*id);
            }
        }
        Ok(())
    }

    /// Adds the recalls and amendments that the reader sees to `selected`, up to the limit. The gap covers
    /// the rest.
    fn select_changes(
        &mut self,
        view: View<'_>,
        reader: Reader<'_>,
        changes: Vec<Row>,
        selected: &mut Vec<Row>,
    ) -> Result<()> {
        // Each row is an amendment or a recall. Several recalls of one message count once.
        let mut recalled = set();
        let mut amendments = 0;
        for row in changes {
            if row.what == What::Amendment {
                if amendments >= self.limit {
                    self.omit(row.message);
                } else if view.sees(reader, &row)? {
                    amendments += 1;
                    selected.push(row);
                }
            } else if view.sees(reader, &row)? && recalled.insert(row.message) {
                if recalled.len() <= self.limit {
                    selected.push(row);
                } else {
                    self.omit(row.message);
                }
            }
        }
        Ok(())
    }
}

impl CatchUp {
    /// Selects what is sent of these groups, and notes a gap for the rest. All groups share the budget
    /// [`GroupLimits::all`], and those with the newest messages draw on it first.
    pub(super) fn select_from_groups(
        &mut self,
        view: View<'_>,
        groups: &[Joined],
        start: &Checkpoint,
    ) -> Result<()> {
        for active in active_groups(view, groups, start)?.chunks(ROWS) {
            let lacks = self.lacks(view, active.iter().map(|group| group.joined.id))?;
            for group in active {
                self.select_from_group(view, group, start, &lacks)?;
            }
        }

        self.group_rows.sort_unstable_by_key(|row| row.seq);
        Ok(())
    }

    /// Walks through the messages of a group that the device lacks, newest first. It selects the first few,
    /// and only counts the others. Then it selects the changes, and notes a gap if anything was omitted.
    fn select_from_group(
        &mut self,
        view: View<'_>,
        active: &ActiveGroup<'_>,
        start: &Checkpoint,
        lacks: &Lacks,
    ) -> Result<()> {
        let group = active.joined;
        // The limits of sent messages per group and for all groups, and of omitted messages that are counted.
        let GroupLimits { each, all, counted, .. } = self.limits;
        let reader =
            Reader::with_id(&self.user, UserId::of(&self.user), Some(&group.access)).after(self.erased);
        let wanted = |row: &Row| row.seq > start.seq && reader.may_see(row) && lacks.row(row);
        let wanted_second_rows = active.has_second_rows.then_some::<&dyn Fn(&Row) -> bool>(&wanted);
        let mut rows = StoredAfter::new(view, group.id, reader.ids(), start, wanted_second_rows, counted)?;

        // After too many second rows, `rows.changes` is incomplete. The device may then lack a change of any
        // message in the history, which can begin before the user's join.
        let mut incomplete = rows.overflows.then(|| group.clone());
        if let Some(group) = &mut incomplete {
            open_histories(view, &self.user, std::slice::from_mut(group))?;
        }

        // Each group gets at least its newest message, even if the limit for all groups is used up.
        let limit = each.min(all.saturating_sub(self.group_rows.len())).max(1);
        let mut selection = Selection { limit, omitted_since: None };
        let mut count = 0;
        while count < selection.limit + counted
            && let Some(page) = rows.next()?
        {
            if let Some(group) = &incomplete {
                selection.omit_changed(view, reader.in_group(&group.access), group.id, &page)?;
            }
            // A message that was sent again has several rows, and counts once.
            for copies in copies(&page) {
                if let Some(row) = choose_row(view, reader, copies.filter(|row| wanted(row)))? {
                    count += 1;
                    if count <= selection.limit {
                        self.group_rows.push(row.clone());
                    } else {
                        selection.omit(row.message);
                    }
                }
            }
        }

        // If counting has stopped early, the gap begins at the lowest id that the scan could still have
        // returned.
        if let Some(id) = rows.remaining() {
            selection.omit(id);
        }
        selection.select_changes(view, reader, rows.changes, &mut self.group_rows)?;

        if let Some(since) = selection.omitted_since {
            let missed = count.saturating_sub(selection.limit).min(counted);
            self.gaps.push(Gap { conversation: group.conversation.clone(), missed, since });
        }
        Ok(())
    }
}
