//! Items as one user sees them: what a [`Reader`] sees, without the messages that the user has deleted singly
//! (*hidden*) or up to some id (*cleared*), and with amendments.

use super::{View, amendments::Amendments, copies};
use crate::{
    access::Reader,
    log::{Body, Item},
    model::{ConversationId, Flags, MessageId, Timestamp},
    store::{Result, ScanOrder},
};
use std::{
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    sync::Arc,
};

/// Reads single items for one user. Its cache is keyed only by conversation, so all calls have to pass a
/// reader of the same user. Reading from newer messages to older ones is fastest, except after `prepare`.
pub struct Shown<'a> {
    view: View<'a>,
    amendments: BTreeMap<ConversationId, Amendments>,
    /// The time up to which retention has deleted messages. `None` until it is needed.
    expired: Option<Timestamp>,
}

impl<'a> Shown<'a> {
    /// Creates an instance with an empty cache.
    #[must_use]
    pub fn new(view: View<'a>) -> Self {
        Self { view, amendments: BTreeMap::new(), expired: None }
    }

    /// Replaces the cache with the amendments of these items' conversations, fetched together. It expects
    /// that the caller then reads the items oldest first.
    pub(super) fn prepare<'i>(
        &mut self,
        reader: Reader<'_>,
        items: impl Iterator<Item = &'i Arc<Item>>,
    ) -> Result<()> {
        let distinct: BTreeSet<_> =
            items.filter(|item| is_content(item)).map(|item| item.concerned().conversation).collect();
        let conversations: Vec<_> = distinct.into_iter().collect();
        let amendments = Amendments::of_all(self.view, &conversations, reader, ScanOrder::Ascending)?;
        self.amendments = conversations.into_iter().zip(amendments).collect();
        Ok(())
    }

    fn amendments(&mut self, conversation: ConversationId, reader: Reader<'_>) -> Result<&mut Amendments> {
        Ok(match self.amendments.entry(conversation) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) => {
                place.insert(Amendments::of(self.view, conversation, reader, ScanOrder::Descending)?)
            }
        })
    }

    /// Whether the user has hidden or cleared the message that an item is or amends, or the item amends an
    /// expired message. Always `false` for other items, and for the amendments that hide or clear.
    pub fn is_deleted(&mut self, reader: Reader<'_>, item: &Item) -> Result<bool> {
        let concerned = item.concerned();
        // When the message was accepted. An amendment carries this time of its message.
        let sent = item.amendment().map_or_else(|| item.at(), |amendment| amendment.sent);
        if !is_content(item) {
            return Ok(false);
        }
        Ok(self.has_deleted(reader, concerned.conversation, concerned.message, sent)?
            || self.amends_expired(item)?)
    }

    /// Whether an item amends a message that retention has deleted. A missing message that is too new for
    /// retention does not count, because it may still arrive.
    pub fn amends_expired(&mut self, item: &Item) -> Result<bool> {
        let Some(amendment) = item.amendment() else { return Ok(false) };
        let concerned = item.concerned();
        let expired = match self.expired {
            Some(expired) => expired,
            None => *self.expired.insert(expired_until(self.view)?),
        };
        Ok(amendment.sent <= expired
            && copies::message(self.view, concerned.conversation, concerned.message, |_| true)?.is_none())
    }

    /// Whether the user has hidden or cleared the message with this id, which was accepted at the time
    /// `sent`. This node need not have it.
    pub fn has_deleted(
        &mut self,
        reader: Reader<'_>,
        conversation: ConversationId,
        id: MessageId,
        sent: Timestamp,
    ) -> Result<bool> {
        let view = self.view;
        self.amendments(conversation, reader)?.hides(view, id, sent)
    }

    /// Whether the conversation of a message has amendments that concern the user.
    pub(super) fn has_amendments(&mut self, reader: Reader<'_>, item: &Item) -> Result<bool> {
        Ok(!self.amendments(item.concerned().conversation, reader)?.is_empty())
    }

    /// A message with its amendments.
    pub(super) fn amended(&mut self, reader: Reader<'_>, item: Arc<Item>) -> Result<Arc<Item>> {
        let view = self.view;
        let amendments = self.amendments(item.concerned().conversation, reader)?;
        let (amended, _cost) = amendments.apply(view, reader, item)?;
        Ok(amended)
    }

    /// A message with its amendments. `None` if it is not in the reader's history, or was recalled.
    pub fn message(
        &mut self,
        conversation: ConversationId,
        reader: Reader<'_>,
        id: MessageId,
    ) -> Result<Option<Arc<Item>>> {
        if !reader.ids().contains(&id) {
            return Ok(None);
        }

        let has = |item: &Item, flags| item.message().is_some_and(|message| message.flags.has(flags));
        let is_in_history = |item: &Item| has(item, Flags::STORED) && reader.sees(item);
        let Some(item) = copies::message(self.view, conversation, id, is_in_history)? else {
            return Ok(None);
        };
        if has(&item, Flags::RECALLED) || self.is_deleted(reader, &item)? {
            return Ok(None);
        }

        self.amended(reader, item).map(Some)
    }
}

/// Whether an item is a message, or an amendment that all users of the message see: any but a hide or clear.
fn is_content(item: &Item) -> bool {
    match &item.body {
        Body::Message(_) => true,
        Body::Amendment(amendment) => !amendment.change.is_personal(),
        Body::Recall(_)
        | Body::Read(_)
        | Body::Fact(..)
        | Body::Membership(_)
        | Body::Event(_)
        | Body::Unreadable => false,
    }
}

/// The time up to which retention has deleted messages.
pub fn expired_until(view: View<'_>) -> Result<Timestamp> {
    // `trimmed` is the position up to which the log was deleted. The checkpoint at or before it has a time.
    Ok(match view.store.state()?.trimmed {
        0 => Timestamp::ZERO,
        trimmed => view.store.checkpoint(trimmed)?.at,
    })
}
