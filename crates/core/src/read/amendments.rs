//! Applies amendments to the messages that a user reads.

use super::{View, rows::Rows};
use crate::{
    access::Reader,
    log::{Amended, Item},
    model::{ConversationId, Flags, MessageId},
    store::{HistoryRow, Result, Row, Seq},
};
use std::{ops::RangeInclusive, sync::Arc};

/// Rows by message. Reads a page at a time, in the direction in which the caller asks.
struct Scan {
    conversation: ConversationId,
    /// No row has a greater id. `None` if there are no rows.
    newest: Option<MessageId>,
    /// The ids of which `rows` has all rows.
    known: Option<RangeInclusive<MessageId>>,
    rows: Vec<HistoryRow>,
    /// See [`Rows::without_copies`].
    needs_copies: bool,
}

impl Scan {
    fn new(conversation: ConversationId, newest: Option<MessageId>) -> Self {
        Self { conversation, newest, known: None, rows: Vec::new(), needs_copies: true }
    }

    fn rows(&mut self, view: View<'_>, id: MessageId, reverse: bool) -> Result<Vec<&Row>> {
        if Some(id) > self.newest {
            return Ok(Vec::new());
        }
        if !self.known.as_ref().is_some_and(|known| known.contains(&id)) {
            let ids = if reverse { MessageId(0)..=id } else { id..=MessageId::MAX };
            let mut rows = Rows::new(view, self.conversation, ids.clone(), reverse);
            if !self.needs_copies {
                rows = rows.without_copies();
            }
            self.rows = rows.next()?.unwrap_or_default();
            self.known = Some(match rows.position() {
                None => ids,
                Some(next) if reverse => MessageId(next.0 + 1)..=id,
                Some(next) => id..=MessageId(next.0 - 1),
            });
        }
        Ok(self.rows.iter().filter(|(of, _)| *of == id).map(|(_, row)| row).collect())
    }
}

/// The amendments of a conversation, for one user.
pub(super) struct Amendments {
    shared: Scan,
    hidden: Scan,
    /// The user has cleared the history up to this id.
    pub cleared: Option<MessageId>,
    /// Whether the caller goes from newer messages to older ones.
    reverse: bool,
}

impl Amendments {
    /// Needs one read, whatever the number of conversations. If they have no amendments, nothing else is read.
    pub fn of_all(
        view: View<'_>,
        conversations: &[ConversationId],
        reader: Reader<'_>,
        reverse: bool,
    ) -> Result<Vec<Self>> {
        if conversations.is_empty() {
            return Ok(Vec::new());
        }
        let ids = conversations
            .iter()
            .flat_map(|of| [of.amendments(), of.hidden(reader.id()), of.cleared(reader.id())]);
        let ids: Vec<_> = ids.collect();
        let newest = view.store.newest(&ids, view.end.seq)?;
        let newest: Vec<_> = newest.into_iter().map(|(row, _)| row.map(|row| row.message)).collect();
        let one = |(ids, newest): (&[ConversationId], &[Option<MessageId>])| Self {
            shared: Scan::new(ids[0], newest[0]),
            hidden: Scan { needs_copies: false, ..Scan::new(ids[1], newest[1]) },
            cleared: newest[2],
            reverse,
        };
        Ok(ids.chunks(3).zip(newest.chunks(3)).map(one).collect())
    }

    pub fn of(
        view: View<'_>,
        conversation: ConversationId,
        reader: Reader<'_>,
        reverse: bool,
    ) -> Result<Self> {
        Ok(Self::of_all(view, &[conversation], reader, reverse)?.pop().unwrap_or_else(Self::none))
    }

    /// Changes and hides nothing.
    pub fn none() -> Self {
        let scan = || Scan::new(ConversationId(0), None);
        Self { shared: scan(), hidden: scan(), cleared: None, reverse: true }
    }

    pub const fn is_empty(&self) -> bool {
        self.shared.newest.is_none() && self.hidden.newest.is_none() && self.cleared.is_none()
    }

    /// Whether the user has deleted this message for themselves.
    pub fn hides(&mut self, view: View<'_>, id: MessageId) -> Result<bool> {
        Ok(Some(id) <= self.cleared || !self.hidden.rows(view, id, self.reverse)?.is_empty())
    }

    /// The message as the reader sees it, and its cost: its weight, or the bytes that were read for it if they are more.
    pub fn apply(
        &mut self,
        view: View<'_>,
        reader: Reader<'_>,
        item: Arc<Item>,
    ) -> Result<(Arc<Item>, usize)> {
        let (mut seen, mut bytes) = (Vec::new(), item.bytes().len());
        if item.message().is_some_and(|message| !message.flags.has(Flags::RECALLED)) {
            let rows = self.shared.rows(view, item.concerned().message, self.reverse)?;
            let seqs: Vec<_> = rows.iter().map(|row| row.seq).collect();
            view.each_item(&seqs, |of| {
                bytes += of.bytes().len();
                if reader.sees(&of) && of.erased_by() == item.erased_by() {
                    seen.push(of);
                }
            })?;
        }
        let amended = Amended::of(&seen, item.is_locked());
        let item = amended.map_or_else(|| item.clone(), |amended| item.with_amendments(amended));
        let cost = bytes.max(item.weight());
        Ok((item, cost))
    }
}

/// All amendments of a message that its users see.
///
/// # Errors
/// If the store cannot be read.
pub fn amendments(view: View<'_>, conversation: ConversationId, id: MessageId) -> Result<Vec<Arc<Item>>> {
    let mut all = Vec::new();
    view.each_item(&positions(view, conversation.amendments(), id)?, |item| all.push(item))?;
    Ok(all)
}

/// The expansion of a message of an app. If its sender has used the id in several conversations, that of the first message with one.
///
/// # Errors
/// If the store cannot be read.
pub fn expansion(view: View<'_>, app: &str, id: MessageId) -> Result<Amended> {
    let place = |item: &Item| (item.amendment().map(|of| of.sent), item.concerned().conversation);
    let mut kept: Vec<Arc<Item>> = Vec::new();
    view.each_item(&positions(view, ConversationId::expansions(app), id)?, |item| match kept.first() {
        Some(first) if first.concerned().conversation != item.concerned().conversation => {
            if place(&item) < place(first) {
                kept = vec![item];
            }
        }
        _ => kept.push(item),
    })?;
    Ok(Amended::of(&kept, false).unwrap_or_default())
}

fn positions(view: View<'_>, home: ConversationId, id: MessageId) -> Result<Vec<Seq>> {
    Ok(view.rows_of(home, id)?.iter().map(|row| row.seq).collect())
}
