//! Reads a message, and replaces its content with one that is derived from it.
//!
//! A node makes one such change of a message at a time. Otherwise, a new text could reopen a card that another
//! call has just closed.

use super::{
    content,
    place::{self, Place, PlaceFields},
    shown,
};
use crate::context::Context;
use hongyan_api_framework::{call::Outcome, error::ApiError, sending::message_parameters::StoredUid};
use hongyan_core::{
    interactive::{Fields, card},
    log::{Amend, Item},
    model::{Conversation, Message, Origin, UserKey},
    replica::Request,
};
use std::sync::Arc;
use tokio::sync::OwnedSemaphorePermit;

/// A change that has read its message.
pub(super) struct Change {
    place: Place,
    item: Arc<Item>,
    _alone: OwnedSemaphorePermit,
}

/// Waits for other changes of the message that a call names, and reads it.
pub(super) async fn begin(
    context: &Context,
    place: &PlaceFields,
    from: Option<&UserKey>,
    id: &StoredUid,
) -> Result<Change, ApiError> {
    let place = place.find(context, from).await?;
    let id = place.named_message(context, from, id).await?.concerned().message;

    let alone = context.services.changes.acquire(id).await;
    let item = place.stored(context, id).await?.ok_or_else(place::no_message)?;
    Ok(Change { place, item, _alone: alone })
}

impl Change {
    /// The message with its latest edit.
    pub fn message(&self) -> Result<&Message, ApiError> {
        let message = self.item.message().filter(|_| !self.item.is_blank());
        message.ok_or_else(|| ApiError::not_found("the message was deleted."))
    }

    /// Stores the content `json`, if there is a new one, and returns the message. An error blames `field`.
    pub async fn finish(&self, context: &Context, field: &str, json: Option<String>) -> Outcome {
        let Some(json) = json else { return shown::one(context, self.item.clone()).await };

        let message = self.message()?;
        let id = self.item.concerned().message;
        let content = content::checked(field, json, context.options.max_content)?;
        let conversation = Conversation { kind: message.kind, target: message.to.clone() };

        // Only an edit that locks keeps the origin, without which clients draw no card.
        let has_card = message.origin() == Some(Origin::Server)
            && Fields::of(&content).is_some_and(|fields| fields.has(card::FIELD));
        let request = if has_card {
            Request::Lock { conversation, id, content }
        } else {
            Request::Amend { conversation, id, change: Amend::Edit(content) }
        };
        context.call(message.from.clone(), request).await?;

        let item = self.place.stored(context, id).await?.ok_or_else(place::no_message)?;
        shown::one(context, item).await
    }
}
