//! What a user's search covers, and which of the messages that an index names the user sees.

use super::{
    Joined, View,
    amendments::Amendments,
    history::is_shown,
    memberships::{self, Memberships},
};
use crate::{
    access::Reader,
    log::Item,
    model::{ConversationId, Flags, Message, MessageId, Timestamp, UserKey},
    store::Result,
};
use std::{
    collections::{BTreeMap, btree_map::Entry},
    sync::Arc,
};

/// Maximum number of copies of a message that are read.
const MAX_COPIES: usize = 256;

/// All groups and discussions that a user is or was in, and which of their messages the user can read in the history.
///
/// # Errors
/// If the store cannot be read.
pub fn readable_groups(view: View<'_>, user: &UserKey) -> Result<Vec<Joined>> {
    let mut groups = Memberships::read(view, user, Timestamp::ZERO)?.groups;
    memberships::open_histories(view, user, &mut groups)?;
    Ok(groups)
}

/// Reads single messages as the history of one user shows them. It is quickest from newer messages to older ones.
pub struct Shown<'a> {
    view: View<'a>,
    amendments: BTreeMap<ConversationId, Amendments>,
}

impl<'a> Shown<'a> {
    /// Has read nothing yet.
    #[must_use]
    pub fn new(view: View<'a>) -> Self {
        Self { view, amendments: BTreeMap::new() }
    }

    /// A message with its amendments. `None` if it is not in the reader's history, or was recalled.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn message(
        &mut self,
        conversation: ConversationId,
        reader: Reader<'_>,
        id: MessageId,
    ) -> Result<Option<Arc<Item>>> {
        let view = self.view;
        let amendments = match self.amendments.entry(conversation) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) => place.insert(Amendments::of(view, conversation, reader, true)?),
        };
        if !reader.ids().contains(&id) || amendments.hides(view, id)? {
            return Ok(None);
        }
        let rows = view.store.messages(conversation, id..=id, false, view.end.seq, MAX_COPIES)?;
        let seqs: Vec<_> =
            rows.iter().filter(|(_, row)| is_shown(reader, row)).map(|(_, row)| row.seq).collect();
        let copies = view.store.items(&seqs)?.into_iter().flatten().filter(|item| reader.sees(item));
        // The same copy as in the history.
        let copy = copies.min_by_key(|item| (item.message().is_some_and(Message::is_interrupted), item.id));
        let copy = copy.filter(|item| item.message().is_some_and(|of| !of.flags.has(Flags::RECALLED)));
        copy.map(|item| amendments.apply(view, reader, item).map(|(item, _)| item)).transpose()
    }
}
