//! Voice and video calls in the bodies of events: the event `call.ended` of the webhook `changes`, and the field
//! `call` of a message.

use hongyan_core::{
    calls,
    log::{Item, ItemId},
    model::{Message, Timestamp},
    read::{self, View},
    store::Result,
};
use serde_json::Value;

/// The entry for the item `end`, without its id, time and message. `None` if the record was deleted, or an earlier
/// item has ended the call, and thus has the event.
pub(super) fn ended(view: View<'_>, record: &Item, end: ItemId, now: Timestamp) -> Result<Option<Value>> {
    let Some(message) = record.message() else { return Ok(None) };
    let about = record.concerned();
    if !calls::is_first_end(&read::amendments(view, about.conversation, about.message)?, end) {
        return Ok(None);
    }

    let Some(mut entry) = fields(view, message, now)? else { return Ok(None) };
    entry["event"] = "call.ended".into();
    entry["caller"] = message.from.id().into();
    Ok(Some(entry))
}

/// What has come of a call, without the users who were erased since. `None` unless `message` is its record.
pub(super) fn fields(view: View<'_>, message: &Message, now: Timestamp) -> Result<Option<Value>> {
    let Some(call) = read::calls::call_of(view, message)? else { return Ok(None) };
    let summary = read::calls::summary(view, message.from.app(), &call, now)?;
    Ok(Some(hongyan_plain::call_fields(&call.mark, &summary)))
}
