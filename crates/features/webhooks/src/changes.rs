//! The events of the webhook `changes`: recalls, deletions, edits, blocks and ends of [`calls`]. Those of
//! [`cards`] wait in the same form.
//!
//! A [`Change`] has only ids. The text of an edit is read before each attempt, so no queue keeps it beyond a
//! recall or an erasure.
//!
//! [`Event`] explains the `lane` (which events keep their order) and the `payer` (whose share of the queue is
//! used).

use super::{
    Webhooks, calls, cards,
    events::{self, Event, Source},
    request::Payload,
};
use hongyan_core::{
    calls::is_end,
    interactive::answer::Answer,
    log::{self, Amend, Body, Item, ItemId},
    model::{ConversationId, Kind, MessageId, Timestamp, UserId},
    read::{self, View},
    store::Result,
};
use hongyan_hub::blocks;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::{sync::Arc, time::Duration};

/// Within this time, a node hears of the messages that a linked peer has accepted.
const PEER_DELAY: Duration = Duration::from_secs(2);

/// What an event is about. The record of an event that is set aside contains it.
#[derive(Serialize, Deserialize)]
pub(super) struct Change {
    at: Timestamp,
    action: Action,
}

#[derive(Serialize, Deserialize)]
enum Action {
    Recall { message: MessageName, is_admin: bool, is_delete: bool },
    Edit { message: MessageName },
    Block { user: Arc<str>, other: Arc<str>, is_blocked: bool },
    Answer { message: MessageName },
    CallEnd { message: MessageName, end: ItemId },
}

/// The ids with which the server API names a message.
#[derive(Serialize, Deserialize)]
struct MessageName {
    id: MessageId,
    kind: Kind,
    from: Arc<str>,
    to: Arc<str>,
}

impl MessageName {
    fn conversation(&self, app: &str) -> ConversationId {
        ConversationId::of(self.kind, app, &self.from, &self.to)
    }

    fn read(&self, view: View<'_>, app: &str) -> Result<Option<Arc<Item>>> {
        let sender = UserId::in_app(app, &self.from);
        read::message(view, self.conversation(app), self.id, |item| item.concerned().user == sender)
    }

    fn json(&self) -> Value {
        json!({
            "id": self.id.to_string(),
            "from": self.from,
            (hongyan_plain::place_field(self.kind)): self.to,
            "messageUID": self.id.to_string(),
            "conversationType": self.kind.number(),
            "fromUserId": self.from,
            "targetId": self.to,
            "sentTime": self.id.time().millis(),
        })
    }

    /// Its fields with the content of its edit at the time `at`. `None` if that content is no longer stored.
    fn edited_json(&self, view: View<'_>, app: &str, at: Timestamp) -> Result<Option<Value>> {
        let Some(item) = self.read(view, app)? else { return Ok(None) };
        let Some(message) = item.message() else { return Ok(None) };

        let amendments = read::amendments(view, self.conversation(app), self.id)?;
        let own = amendments.iter().filter(|amendment| amendment.erased_by() == item.erased_by());
        let content = own.filter_map(|item| item.amendment()).find_map(|amendment| match &amendment.change {
            Amend::Edit(content) if amendment.at == at => Some(content),
            _ => None,
        });
        let Some(content) = content else { return Ok(None) };

        let content = read::quotes::shown_content(view, app, self.conversation(app), content)?;

        let mut fields = self.json();
        fields["text"] = json!(hongyan_plain::message_text(message, &content));
        fields["objectName"] = json!(message.class);
        fields["content"] = json!(content.text());
        hongyan_plain::add_to(&mut fields, message, &content);
        Ok(Some(fields))
    }
}

/// The event of a recall, an edit, an answer or the end of a call. `None` for other items.
pub(super) fn of_item(item: &Item) -> Option<Event> {
    let about = item.concerned();
    let mut payer = about.user.0;

    let (id, action) = match &item.body {
        Body::Recall(recall) => {
            let message = MessageName {
                id: recall.id,
                kind: recall.kind,
                from: recall.from.id().into(),
                to: recall.to.clone(),
            };
            let is_admin = recall.marks.admin;
            let is_delete = recall.marks.delete;
            // What moderators delete does not slow down its sender, so a flipped bit makes it a separate
            // payer.
            payer ^= u128::from(is_admin);

            // Several nodes can write the same recall, so the id depends neither on the item nor on its time.
            let id = derived_id(item, &[is_admin.into(), is_delete.into()]).with_time(recall.id.time());
            (id, Action::Recall { message, is_admin, is_delete })
        }
        Body::Amendment(edit) if matches!(edit.change, Amend::Edit(_)) => {
            // Only the sender edits, so the target of the conversation is the receiver.
            let message = MessageName {
                id: edit.id,
                kind: edit.conversation.kind,
                from: edit.sender.clone(),
                to: edit.conversation.target.clone(),
            };
            let id = derived_id(item, &edit.at.0.to_be_bytes()).with_time(edit.at);
            (id, Action::Edit { message })
        }
        Body::Amendment(end) if is_end(item) => {
            // The callee of a private call names the conversation by the caller.
            let is_by_receiver = end.conversation.kind == Kind::Private && *end.by.id() != *end.sender;
            let to = if is_by_receiver { end.by.id().into() } else { end.conversation.target.clone() };
            let message =
                MessageName { id: end.id, kind: end.conversation.kind, from: end.sender.clone(), to };
            // Several nodes can end the same call.
            let id = derived_id(item, b"call.ended").with_time(end.id.time());
            (id, Action::CallEnd { message, end: item.id })
        }
        Body::Message(answer) if Answer::of(answer).is_some() => {
            let message = MessageName {
                id: about.message,
                kind: answer.kind,
                from: answer.from.id().into(),
                to: answer.to.clone(),
            };
            // Several nodes can store the same answer.
            (derived_id(item, &[]).with_time(about.message.time()), Action::Answer { message })
        }
        _ => return None,
    };

    let source = Source::Change(Arc::new(Change { at: item.at(), action }));
    Some(Event { id, lane: about.conversation.0, payer, source })
}

/// The event of a block, or of its end.
pub(super) fn of_block(event: &log::Event) -> Option<Event> {
    let [user, other] = &event.users[..] else { return None };
    let lane = UserId::in_app(&event.app, user).0;

    let is_blocked = *event.name == *blocks::BLOCKED;
    let action = Action::Block { user: user.clone(), other: other.clone(), is_blocked };
    let source = Source::Change(Arc::new(Change { at: event.at, action }));
    Some(Event { id: event.id, lane, payer: lane, source })
}

/// An id that depends only on the message that an item changes, and on `detail`.
fn derived_id(item: &Item, detail: &[u8]) -> MessageId {
    let about = item.concerned();
    let hash = Sha256::new()
        .chain_update(about.conversation.0.to_be_bytes())
        .chain_update(about.message.0.to_be_bytes())
        .chain_update(detail)
        .finalize();
    MessageId(hash.first_chunk().map_or(0, |bytes| u128::from_be_bytes(*bytes)))
}

impl Change {
    /// The users whose erasure ends the event.
    pub fn users(&self) -> Vec<&str> {
        match &self.action {
            Action::Recall { message, .. }
            | Action::Edit { message }
            | Action::Answer { message }
            | Action::CallEnd { message, .. } => {
                vec![&message.from]
            }
            Action::Block { user, other, .. } => vec![user, other],
        }
    }

    /// The request for the event with this id. `None` if one of its users was erased, or the edit, the answer
    /// or the call is no longer stored.
    pub fn payload(&self, view: View<'_>, app: &str, id: MessageId) -> Result<Option<Payload>> {
        for user in self.users() {
            if view.store.erasure(UserId::in_app(app, user))? >= Some(self.at) {
                return Ok(None);
            }
        }

        let mut entry = match &self.action {
            Action::Recall { message, is_admin, is_delete } => {
                let name = if *is_admin || *is_delete { "message.deleted" } else { "message.recalled" };
                json!({ "event": name, "message": message.json(), "isAdmin": is_admin, "isDelete": is_delete })
            }
            Action::Edit { message } => {
                let Some(message) = message.edited_json(view, app, self.at)? else { return Ok(None) };
                json!({ "event": "message.edited", "message": message })
            }
            Action::Answer { message } => {
                let Some(item) = message.read(view, app)? else { return Ok(None) };
                let Some(entry) = cards::entry(view, &item)? else { return Ok(None) };
                entry
            }
            Action::CallEnd { message, end } => {
                let Some(record) = message.read(view, app)? else { return Ok(None) };
                let Some(mut entry) = calls::ended(view, &record, *end, self.at)? else { return Ok(None) };
                entry["message"] = message.json();
                entry
            }
            Action::Block { user, other, is_blocked } => {
                let name = if *is_blocked { blocks::BLOCKED } else { blocks::UNBLOCKED };
                json!({ "event": name, "userId": user, "blockedUserId": other })
            }
        };
        entry["id"] = json!(id.to_string());
        entry["time"] = json!(self.at.millis());
        Ok(Some(events::of_json(id, &format!("[{entry}]"))))
    }

    /// Whether it recalls a message that this node neither has nor has deleted for its age.
    fn lacks_recalled_message(&self, view: View<'_>, app: &str) -> Result<bool> {
        let Action::Recall { message, .. } = &self.action else { return Ok(false) };
        Ok(message.read(view, app)?.is_none() && message.id.time() > read::expired_until(view)?)
    }
}

impl Webhooks {
    /// If a change ends a call, waits until this node knows of an earlier end. Both devices usually end a call,
    /// each at its own node.
    pub(super) async fn await_other_ends(&self, change: &Change) {
        if matches!(change.action, Action::CallEnd { .. }) && !self.calls.linked().is_empty() {
            tokio::time::sleep(PEER_DELAY.saturating_sub(self.hub.now().since(change.at))).await;
        }
    }

    /// Whether a change recalls a message that no node has.
    ///
    /// A node accepts the recall of an unknown message, because the message may be on its way from another
    /// node. So the answer is `true` only if it is still missing after this node has caught up with all
    /// others.
    pub(super) async fn recalls_unknown_message(&self, app: &Arc<str>, change: &Arc<Change>) -> bool {
        let lacks_message = || async {
            let app = app.clone();
            let change = change.clone();
            self.hub.read(move |view| change.lacks_recalled_message(view, &app)).await.unwrap_or(false)
        };
        if !lacks_message().await {
            return false;
        }

        tokio::time::sleep(PEER_DELAY.saturating_sub(self.hub.now().since(change.at))).await;
        let are_all_linked = self.hub.unlinked().await.is_some_and(|nodes| nodes.is_empty());
        are_all_linked && self.hub.catch_up().await && lacks_message().await
    }
}
