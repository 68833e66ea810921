//! Removes the attributes of chatrooms that have closed.
//!
//! Reads ignore an attribute from the moment at which its room closes. Without its removal, its text would
//! stay in the store.
//!
//! Each attribute is a fact. The store sorts facts by key, so all attributes are adjacent, and so are those
//! of one room. A removed attribute is a fact without a value.

use crate::{ActionError, Hub};
use hongyan_core::{
    discussion::Requests,
    log::{FactKey, GroupKey},
    model::{Kind, UserKey},
    read::{self, View},
    replica::Request,
    store::StoreError,
};

/// Attributes that are read at a time.
const PAGE: usize = 1_000;

/// The removals for a page of attributes.
struct Page {
    removals: Requests,
    /// The key after which the next page begins.
    next: Option<FactKey>,
}

impl Page {
    /// Reads the attributes after the key `after`, and keeps the removals of those that are no longer valid.
    /// With `only`, the last page ends with the attributes of that room.
    fn read(view: View<'_>, after: &FactKey, only: Option<&GroupKey>) -> Result<Self, StoreError> {
        let mut facts = view.store.facts(after, PAGE)?;
        facts.retain(
            |(key, _)| matches!(key, FactKey::Attribute(room, _) if only.is_none_or(|only| only == room)),
        );
        // If `retain` has dropped a fact, the read has passed the last attribute that is wanted.
        let is_full_page = facts.len() == PAGE;
        let next = if is_full_page { facts.last().map(|(key, _)| key.clone()) } else { None };

        facts.retain(|(_, fact)| fact.value.is_some());
        let keys: Vec<_> = facts.iter().map(|(key, _)| key.clone()).collect();
        let mut removals = Vec::new();
        for ((key, fact), valid) in facts.into_iter().zip(read::valid_facts(view, &keys)?) {
            // `None`: the attribute belongs to a room that has closed.
            if valid.is_none() {
                // This replaces only the value that was read, not one that somebody sets in a new room with
                // the same id.
                removals.push((key.user().clone(), Request::Withdraw(key, fact.at)));
            }
        }
        Ok(Self { removals, next })
    }
}

impl Hub {
    /// Removes the attributes whose chatroom has closed. It looks through those of the room `only`, or else
    /// through all.
    ///
    /// # Errors
    /// If the store fails. The call can be repeated.
    pub async fn remove_ended_attributes(&self, only: Option<&GroupKey>) -> Result<(), ActionError> {
        let first = only.cloned().unwrap_or_else(|| GroupKey::new(Kind::Chatroom, UserKey::before_all("")));
        let mut next = Some(FactKey::Attribute(first, "".into()));

        while let Some(after) = next {
            let only = only.cloned();
            let page = self.read(move |view| Page::read(view, &after, only.as_ref())).await?;
            self.write(page.removals).await?;
            next = page.next;
        }
        Ok(())
    }
}
