//! The body of the webhook `unread`, which lists the users who have not read a message after a delay.
//! [`reminders`] decides who they are.

use super::{
    Webhooks, calls,
    events::{self, conversation_suffix},
    reader_name,
    request::Payload,
};
use hongyan_config::webhooks::Hook;
use hongyan_core::{
    log::GroupKey,
    model::{ConversationId, MessageId, Timestamp, UserId},
    read::{self, View},
    reminders::{self, Asker, Reminder},
    store::StoreError,
};
use serde_json::{Value, json};

impl Webhooks {
    /// The settings with which the webhook of an app asks for reminders now.
    pub(super) fn asker(&self, app: &str) -> Asker {
        Asker {
            reader: reader_name(app, Hook::Unread).unwrap_or_default(),
            delay: self.delay(app, Hook::Unread),
            now: self.hub.now(),
        }
    }
}

/// The request for a message, with an entry for each user. `None` if nobody needs a reminder.
pub(super) fn payload(
    view: View<'_>,
    asker: &Asker,
    conversation: ConversationId,
    message: MessageId,
) -> Result<Option<Payload>, StoreError> {
    let id = format!("unread_{message}{}", conversation_suffix(conversation));

    let mut entries = Vec::new();
    for reminder in reminders::of(view, asker, conversation, message)? {
        entries.extend(entry(view, &id, &reminder, asker.now)?);
    }
    Ok((!entries.is_empty()).then(|| Payload { id, body: Value::from(entries).to_string().into() }))
}

fn entry(
    view: View<'_>,
    request: &str,
    reminder: &Reminder,
    now: Timestamp,
) -> Result<Option<Value>, StoreError> {
    let Reminder { user, conversation, unread, message: item } = reminder;
    let (Some(message), Ok(target)) = (item.message(), user.sibling(&conversation.target)) else {
        return Ok(None);
    };
    let id = item.concerned().message;
    let content =
        read::quotes::shown_content(view, user.app(), item.concerned().conversation, &message.content)?;

    let place = hongyan_plain::listed_field(conversation.kind);
    let mut entry = json!({
        "event": "conversation.unread",
        "id": format!("{request}_{:016x}", UserId::of(user).short()),
        "user": user.id(),
        (place): conversation.target,
        "userId": user.id(),
        "conversationType": conversation.kind.number(),
        "targetId": conversation.target,
        "unread": unread,
        "message": {
            "id": id.to_string(),
            "from": message.from.id(),
            "text": hongyan_plain::message_text(message, &content),
            "messageUID": id.to_string(),
            "fromUserId": message.from.id(),
            "source": events::source(message),
            "objectName": message.class,
            "content": content.text(),
            "sentTime": id.time().millis(),
        },
        "time": now.millis(),
    });
    hongyan_plain::add_to(&mut entry["message"], message, &content);
    if let Some(call) = calls::fields(view, message, now)? {
        entry["message"]["call"] = call;
    }
    if let Some(subject) =
        read::subject(view, &GroupKey::new(conversation.kind, target))?.filter(read::Subject::has_card)
    {
        entry["subject"] = subject.json();
    }
    Ok(Some(entry))
}
