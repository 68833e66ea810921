//! Which deleted messages end their files in all chats: those that the *site* has deleted, through its back
//! end, its administrators or the moderators of its chatrooms.
//!
//! Any user can own a hosted group, so the deletion by a group's owner or manager only counts as a recall. Its
//! recall has the same mark as that of the site. In a group, the site therefore also writes a record, which
//! belongs to the sender:
//!
//! | name of the record in [`Table::FILE_USES`] | covers |
//! | --- | --- |
//! | `deleted/CONVERSATION-MESSAGE` | that message |
//! | `deleted/CONVERSATION-` | the sender's deleted messages up to the time of the record |

use crate::{
    log::{FactKey, FactValue, Item, Table},
    model::{ConversationId, Kind, MessageId, RecalledAs, UserKey},
    read::View,
    store::Result,
};

/// The beginning of the names. The rest is a prefix of the [places](super::uses::Place) that a record covers.
pub(super) const PREFIX: &str = "deleted/";

fn key(sender: &UserKey, group: ConversationId, message: Option<MessageId>) -> FactKey {
    let message = message.map_or_default(|id| format!("{:032x}", id.0));
    FactKey::Record(Table::FILE_USES, sender.clone(), format!("{PREFIX}{:032x}-{message}", group.0).into())
}

/// The record that the site deletes one message of `sender` in a group, or with `None` the recent ones.
#[must_use]
pub fn record(sender: &UserKey, group: ConversationId, message: Option<MessageId>) -> (FactKey, FactValue) {
    let value = FactValue::Attribute { value: "true".into(), by: sender.id().into(), auto_delete: false };
    (key(sender, group, message), value)
}

/// Whether the site has deleted the message in this item.
pub fn is_deleted_by_site(view: View<'_>, item: &Item) -> Result<bool> {
    let Some(message) = item.message() else { return Ok(false) };
    if !item.recalled_as().has(RecalledAs::ADMIN) {
        return Ok(false);
    }
    if message.kind != Kind::Group {
        return Ok(true);
    }

    let about = item.concerned();
    let read = |id| view.store.fact(&key(&message.from, about.conversation, id));
    Ok(read(Some(about.message))?.is_some() || read(None)?.is_some_and(|fact| message.at <= fact.at))
}
