//! The rows of imported messages.
//!
//! Their rows in `history` are under [`ConversationId::imported`](crate::model::ConversationId::imported), so
//! that unread counts and catch-ups do not read them. They get no second rows, which only those reads need.
//!
//! A message that is imported several times has *copies*. A message id begins with a time, which can differ
//! between them. They share the old id. A note maps the old id to the position of the last copy. A copy that
//! is imported as recalled acts as a recall: it erases the other copies.
//!
//! `about` has the message id, the conversation and the sender that an item concerns.

use super::{Change, Planner};
use crate::{
    log::Concerned,
    model::{Flags, Message, MessageId, OldId, RecalledAs},
    store::{Note, Result, Row, Seq, What},
};
use std::collections::BTreeSet;

/// Sets the note of a message's old id to `seq`, or deletes it. `None` if the id has no old id.
fn note(about: &Concerned, seq: Option<Seq>) -> Option<Change> {
    Some(Change::Note(Note::imported(about.message.old_id()?, about.conversation), seq))
}

/// Deletes the row in `history`, and the note of the old id.
pub(super) fn deletion(seq: Seq, about: &Concerned) -> impl Iterator<Item = Change> {
    let row = Change::HistoryDeleted(about.conversation.imported(), about.message, seq);
    std::iter::once(row).chain(note(about, None))
}

impl Planner<'_> {
    /// Adds the rows of an imported message.
    pub(super) fn imported(&mut self, message: &Message, about: &Concerned, row: Row) -> Result<()> {
        if message.flags.has(Flags::RECALLED) {
            self.recall(about, message.marks.recall)?;
        }

        let row = Row { flags: message.flags, ..row };
        let in_history = Row { conversation: about.conversation.imported(), ..row.clone() };
        if let Some(messages) = &mut self.messages {
            messages.entry(about.message).or_default().push(in_history.clone());
        }
        self.changes.push(Change::History(about.message, in_history));
        self.changes.extend(note(about, Some(row.seq)));
        self.message_in_inboxes(message, about, Row { what: What::Imported, ..row });
        Ok(())
    }

    /// Erases the stored copies of a recalled imported message, and notes the recall, so that later copies
    /// are erased when they arrive.
    pub(super) fn recall_imported(
        &mut self,
        about: &Concerned,
        old_id: OldId,
        marks: RecalledAs,
    ) -> Result<()> {
        for row in self.imported_copies(about, old_id)? {
            let Some(copy) = self.blank_stored(row, marks)? else { continue };
            // A copy with another time or sender than the recall names has its own amendments and key.
            if copy.concerned().recall_key() != about.recall_key() {
                self.erase_amendments(copy.concerned())?;
                self.note_recall(copy.concerned().recall_key());
            }
        }
        self.note_recall(about.imported_recall_key());
        Ok(())
    }

    /// The rows of the copies of an imported message, from this batch and from the tables, in the order of
    /// the log.
    fn imported_copies(&self, about: &Concerned, old_id: OldId) -> Result<Vec<Row>> {
        // The tables are searched at the time of the recalled id, and at that of the last stored copy.
        let mut times = BTreeSet::from([about.message.time()]);
        if let Some(seq) = self.tables.note(&Note::imported(old_id, about.conversation))?
            && let Some(last_copy) = self.tables.item(seq)?
        {
            times.insert(last_copy.concerned().message.time());
        }

        let home = about.conversation.imported();
        let in_batch = self.messages.iter().flat_map(|messages| messages.values()).flatten();
        let mut rows: Vec<_> = in_batch.filter(|row| row.conversation == home).cloned().collect();
        for time in times {
            rows.extend(self.tables.rows(home, MessageId::at(time)..=MessageId::last_at(time))?);
        }

        rows.retain(|row| row.message.old_id() == Some(old_id));
        rows.sort_by_key(|row| row.seq);
        Ok(rows)
    }
}
