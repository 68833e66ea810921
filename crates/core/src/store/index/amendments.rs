//! The rows of amendments.
//!
//! | row | for |
//! | --- | --- |
//! | in `history`, by message, under an id derived from the conversation's | readers of the history |
//! | a second row of the group, or a row in each inbox | devices that catch up |

use super::{Change, Planner};
use crate::{
    calls::Ring,
    log::{Amend, Amendment, Concerned},
    model::{ConversationId, Flags, MessageId},
    store::{Result, Row, Seq, What},
};

/// The *homes* of an amendment: the conversation ids under which it has a row by message. A change of the
/// expansion has a further home for its whole app, where it is found by the message id alone.
fn homes(amendment: &Amendment, concerned: &Concerned) -> impl Iterator<Item = ConversationId> {
    let home = match amendment.change {
        Amend::Hide => concerned.conversation.hidden(concerned.user),
        Amend::Clear => concerned.conversation.cleared(concerned.user),
        _ => concerned.conversation.amendments(),
    };
    // An erased amendment no longer tells its kind, so it may have changed the expansion.
    let is_expansion = matches!(amendment.change, Amend::Expansion(_) | Amend::Erased);
    std::iter::once(home).chain(is_expansion.then(|| ConversationId::expansions(amendment.by.app())))
}

/// Deletes the rows of an amendment in `history`. `second` is the key of its second row.
pub(super) fn deletion(
    seq: Seq,
    amendment: &Amendment,
    concerned: &Concerned,
    second: MessageId,
) -> Vec<Change> {
    let mut changes: Vec<_> = homes(amendment, concerned)
        .map(|home| Change::HistoryDeleted(home, concerned.message, seq))
        .collect();
    if amendment.is_for_group() {
        changes.push(Change::SecondRowDeleted(concerned.conversation, second, seq));
    }
    changes
}

impl Planner<'_> {
    /// Adds the rows of an amendment. `second` is the key of its [second row](crate::store#terms).
    pub(super) fn amendment(
        &mut self,
        amendment: &Amendment,
        concerned: &Concerned,
        second: MessageId,
        row: Row,
    ) {
        for conversation in homes(amendment, concerned) {
            let row = Row { conversation, ..row.clone() };
            // A recall in the same batch has to find this row, which is not in the tables yet.
            if let Some(messages) = &mut self.messages {
                messages.entry(concerned.message).or_default().push(row.clone());
            }
            self.changes.push(Change::History(concerned.message, row));
        }

        if amendment.is_for_group() {
            // Only the item tells who sees the amendment. The flag `DIRECTED` makes readers load it.
            let flags = Flags::DIRECTED.with(Flags::CALL, Ring::in_amendment(amendment).is_some());
            let row = Row { what: What::Amendment, flags, ..row };
            self.changes.push(Change::History(second, row));
        } else {
            // For the user who has made the amendment, and for the other user if it is sent there too.
            self.inbox(Some(concerned.user), concerned.other, Row { what: What::Amendment, ..row });
        }
    }

    /// Erases the amendments of a recalled message.
    pub(super) fn erase_amendments(&mut self, recall: &Concerned) -> Result<()> {
        for row in self.rows(recall.conversation.amendments(), recall.message)? {
            let Some(item) = self.stored(row.seq)? else { continue };
            // Different senders can use one message id, so compare the sender too.
            if item.erased_by() == Some(recall.recall_key()) {
                self.changes.push(Change::Log(row.seq, item.blanked()));
            }
        }
        Ok(())
    }
}
