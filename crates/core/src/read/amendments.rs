//! Applies amendments to the messages that a user reads.
//!
//! Besides edits, reactions and changes of the expansion, amendments include deletions for one user, who
//! *hides* one message or *clears* a conversation. Each amendment is stored apart from its message, so reads
//! apply it.
//!
//! The rows of amendments are under conversation ids of their own, their *homes*, and are sorted by the id of
//! the message that they change. That id begins with a time, which the sender chooses. So it can differ from
//! `at`, the time when a node accepted the item.

use super::{Shown, View, quotes::without_recalled_quote, rows::Rows};
use crate::{
    access::Reader,
    log::{Amended, Item},
    model::{ConversationId, Flags, MessageId, Timestamp},
    store::{HistoryRow, Result, Row, ScanOrder, Seq},
};
use std::{ops::RangeInclusive, sync::Arc, time::Duration};

/// A clear deletes the messages up to some id. A message with a smaller id that is accepted after the clear
/// survives, unless the time in its id is more than this before the clear. For example, after a clear at
/// 12:00, such a message survives with an id of 11:56, but not with one of 11:54. The bound limits how far a
/// read of the history has to scan into the cleared ids.
pub(crate) const CLEAR_GRACE: Duration = Duration::from_secs(300);

/// A user has cleared a conversation.
#[derive(Clone, Copy)]
struct Clear {
    /// The newest message that the user has cleared.
    upto: MessageId,
    /// When the clear was accepted.
    at: Timestamp,
}

impl Clear {
    const fn of(row: &Row) -> Self {
        Self { upto: row.message, at: row.at }
    }

    /// The lowest id that a message can have and survive the clear.
    fn first_spared(self) -> MessageId {
        MessageId::at(self.at.minus(CLEAR_GRACE))
    }

    /// Whether this clear deletes the message `id`, which was accepted at `at`. Senders choose ids, so a new
    /// message can have an old one.
    fn covers(self, id: MessageId, at: Timestamp) -> bool {
        let is_spared = at > self.at && id >= self.first_spared();
        id == self.upto || (id < self.upto && !is_spared)
    }
}

/// Looks up the rows of one home by message id. It caches a page at a time, in the direction in which the
/// caller asks.
struct Scan {
    /// The home.
    conversation: ConversationId,
    /// No row has a greater id. `None` if there are no rows.
    newest: Option<MessageId>,
    /// The ids of which `rows` has all rows.
    cached_ids: Option<RangeInclusive<MessageId>>,
    rows: Vec<HistoryRow>,
    /// Whether all rows of a message are needed, and not just any. See [`Rows::without_copies`].
    needs_copies: bool,
}

impl Scan {
    fn new(conversation: ConversationId, newest: Option<MessageId>) -> Self {
        Self { conversation, newest, cached_ids: None, rows: Vec::new(), needs_copies: true }
    }

    /// The rows of one message.
    fn rows(&mut self, view: View<'_>, id: MessageId, order: ScanOrder) -> Result<Vec<&Row>> {
        if Some(id) > self.newest {
            return Ok(Vec::new());
        }
        if !self.cached_ids.as_ref().is_some_and(|ids| ids.contains(&id)) {
            self.read_page(view, id, order)?;
        }
        Ok(self.rows.iter().filter(|(message, _)| *message == id).map(|(_, row)| row).collect())
    }

    /// Replaces the rows with the page that begins at `id`.
    fn read_page(&mut self, view: View<'_>, id: MessageId, order: ScanOrder) -> Result<()> {
        let ids = match order {
            ScanOrder::Descending => MessageId(0)..=id,
            ScanOrder::Ascending => id..=MessageId::MAX,
        };
        let mut rows = Rows::new(view, self.conversation, ids.clone(), order);
        if !self.needs_copies {
            rows = rows.without_copies();
        }

        self.rows = rows.next()?.unwrap_or_default();
        self.cached_ids = Some(match (rows.position(), order) {
            (None, _) => ids,
            (Some(next), ScanOrder::Descending) => MessageId(next.0 + 1)..=id,
            (Some(next), ScanOrder::Ascending) => id..=MessageId(next.0 - 1),
        });
        Ok(())
    }
}

/// The amendments of a conversation, for one user.
pub(super) struct Amendments {
    conversation: ConversationId,
    /// The amendments that all users see.
    shared: Scan,
    /// The messages that the user has hidden.
    hidden: Scan,
    /// The id under which the user's clears have their rows, and the clear with the greatest id.
    cleared: Option<(ConversationId, Clear)>,
    /// The order in which the caller asks for messages.
    order: ScanOrder,
}

impl Amendments {
    /// Returns the three conversation ids under which amendments are indexed: one for amendments that all
    /// users see, one for messages that the reader has deleted, and one for the times when the reader has
    /// cleared the conversation.
    pub fn homes(conversation: ConversationId, reader: Reader<'_>) -> [ConversationId; 3] {
        [conversation.amendments(), conversation.hidden(reader.id()), conversation.cleared(reader.id())]
    }

    /// The amendments of each conversation. Needs one read, whatever the number of conversations. If they
    /// have no amendments, nothing else is read.
    pub fn of_all(
        view: View<'_>,
        conversations: &[ConversationId],
        reader: Reader<'_>,
        order: ScanOrder,
    ) -> Result<Vec<Self>> {
        if conversations.is_empty() {
            return Ok(Vec::new());
        }

        let homes: Vec<_> =
            conversations.iter().flat_map(|conversation| Self::homes(*conversation, reader)).collect();
        let last_rows = view.store.last_messages(&homes, view.end.seq)?;
        let (by_conversation, _) = last_rows.as_chunks();

        let newest_id = |last: &Option<HistoryRow>| last.as_ref().map(|(_, row)| row.message);
        let mut all = Vec::with_capacity(conversations.len());
        for (&conversation, [last_shared, last_hidden, last_clear]) in
            conversations.iter().zip(by_conversation)
        {
            let [shared, hidden, cleared] = Self::homes(conversation, reader);
            all.push(Self {
                conversation,
                shared: Scan::new(shared, newest_id(last_shared)),
                hidden: Scan { needs_copies: false, ..Scan::new(hidden, newest_id(last_hidden)) },
                cleared: last_clear.as_ref().map(|(_, row)| (cleared, Clear::of(row))),
                order,
            });
        }
        Ok(all)
    }

    /// The amendments of one conversation.
    pub fn of(
        view: View<'_>,
        conversation: ConversationId,
        reader: Reader<'_>,
        order: ScanOrder,
    ) -> Result<Self> {
        Ok(Self::of_all(view, &[conversation], reader, order)?.pop().unwrap_or_else(Self::none))
    }

    /// Changes and hides nothing.
    pub fn none() -> Self {
        let scan = || Scan::new(ConversationId(0), None);
        Self {
            conversation: ConversationId(0),
            shared: scan(),
            hidden: scan(),
            cleared: None,
            order: ScanOrder::Descending,
        }
    }

    pub const fn is_empty(&self) -> bool {
        self.shared.newest.is_none() && self.hidden.newest.is_none() && self.cleared.is_none()
    }

    /// The id at which a read of the history can stop: the user has cleared all messages with smaller ids.
    pub fn first_id(&self) -> MessageId {
        self.cleared.map_or_default(|(_, clear)| clear.upto.min(clear.first_spared()))
    }

    /// Whether the user has deleted a message for themselves. `at`: when any copy of it was accepted.
    pub fn hides(&mut self, view: View<'_>, id: MessageId, at: Timestamp) -> Result<bool> {
        Ok(self.is_cleared(view, id, at)? || !self.hidden.rows(view, id, self.order)?.is_empty())
    }

    /// Whether any of the user's clears covers a message. The clear with the greatest id usually decides.
    fn is_cleared(&self, view: View<'_>, id: MessageId, at: Timestamp) -> Result<bool> {
        let Some((home, last)) = self.cleared.filter(|(_, last)| id <= last.upto) else { return Ok(false) };
        if last.covers(id, at) {
            return Ok(true);
        }

        // Sending a cleared message again must not bring it back, so its earliest copy counts.
        let at = view.rows_of(self.conversation, id)?.iter().map(|row| row.at).fold(at, Timestamp::min);

        // Check all clears that reach this id, with that earliest time. A clear that was accepted later than
        // `last` can have a smaller id.
        let mut rows = Rows::new(view, home, id..=last.upto, ScanOrder::Ascending);
        while let Some(page) = rows.next()? {
            if page.iter().any(|(_, row)| Clear::of(row).covers(id, at)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The message as the reader sees it, and its cost: its size in a frame, or the bytes that were read for
    /// it if they are more.
    pub fn apply(
        &mut self,
        view: View<'_>,
        reader: Reader<'_>,
        item: Arc<Item>,
    ) -> Result<(Arc<Item>, usize)> {
        let mut seqs = Vec::new();
        if item.message().is_some_and(|message| !message.flags.has(Flags::RECALLED)) {
            seqs.extend(self.rows(view, item.concerned().message)?.iter().map(|row| row.seq));
        }
        let (amended, cost) = apply_stored(view, reader, item, &seqs)?;
        Ok((without_recalled_quote(view, amended)?, cost))
    }

    /// The rows of the amendments of a message that all its users see.
    pub fn rows(&mut self, view: View<'_>, id: MessageId) -> Result<Vec<&Row>> {
        self.shared.rows(view, id, self.order)
    }
}

/// Applies the amendments at these positions. The result is as that of [`Amendments::apply`], but a reply
/// keeps its quote.
pub(super) fn apply_stored(
    view: View<'_>,
    reader: Reader<'_>,
    item: Arc<Item>,
    seqs: &[Seq],
) -> Result<(Arc<Item>, usize)> {
    let mut seen = Vec::new();
    let mut bytes = item.bytes().len();
    view.each_item(seqs, |amendment| {
        bytes += amendment.bytes().len();
        // Different senders can use one id. `erased_by` is the id, conversation and sender of the message
        // that an item is or amends, so it tells their messages apart.
        if reader.sees(&amendment) && amendment.erased_by() == item.erased_by() {
            seen.push(amendment);
        }
    })?;

    let item = match Amended::of(&seen, item.is_locked()) {
        Some(amended) => item.with_amendments(amended),
        None => item,
    };
    let cost = bytes.max(item.weight());
    Ok((item, cost))
}

/// All amendments of a message that its users see.
pub fn amendments(view: View<'_>, conversation: ConversationId, id: MessageId) -> Result<Vec<Arc<Item>>> {
    let mut all = Vec::new();
    view.each_item(&positions(view, conversation.amendments(), id)?, |item| all.push(item))?;
    Ok(all)
}

/// Returns the expansion of a message. If `conversation` is `None`, uses the oldest message of the app that
/// has this id and an expansion.
pub fn expansion(
    view: View<'_>,
    app: &str,
    conversation: Option<ConversationId>,
    id: MessageId,
) -> Result<Amended> {
    if let Some(conversation) = conversation {
        return unless_expired(view, &amendments(view, conversation, id)?);
    }

    // Several conversations can have a message with this id. Keep the amendments of the oldest one.
    let rank =
        |item: &Item| (item.amendment().map(|amendment| amendment.sent), item.concerned().conversation);
    let seqs = positions(view, ConversationId::expansions(app), id)?;
    let mut kept: Vec<Arc<Item>> = Vec::new();
    view.each_item(&seqs, |item| match kept.first() {
        Some(first) if first.concerned().conversation != item.concerned().conversation => {
            if rank(&item) < rank(first) {
                kept = vec![item];
            }
        }
        _ => kept.push(item),
    })?;
    unless_expired(view, &kept)
}

/// The result of the amendments of one message. Empty if that message has expired.
fn unless_expired(view: View<'_>, amendments: &[Arc<Item>]) -> Result<Amended> {
    match amendments.first() {
        Some(first) if Shown::new(view).amends_expired(first)? => Ok(Amended::default()),
        _ => {
            let sent_with_lock = false;
            Ok(Amended::of(amendments, sent_with_lock).unwrap_or_default())
        }
    }
}

/// The positions in the log of the amendments of a message in one home.
fn positions(view: View<'_>, home: ConversationId, id: MessageId) -> Result<Vec<Seq>> {
    Ok(view.rows_of(home, id)?.iter().map(|row| row.seq).collect())
}
