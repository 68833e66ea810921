//! A message as the plain calls return it.

use super::{
    cards::{PlainAnswer, PlainCard},
    place::Place,
};
use crate::context::Context;
use hongyan_api_framework::{
    call::Outcome,
    error::ApiError,
    reply::Fields,
    shape::{Any, Map, Nullable, shapes},
};
use hongyan_core::{
    files::{has_links, links_in, named_by},
    interactive::{answer::Answer, card::Card},
    log::{Item, ItemId},
    model::{Flags, Kind, Message, MessageId, Origin, UserKey, json::parse_content},
    read::calls::{call_of, summary},
};
use hongyan_interfaces::files::{FileId, FileInfo};
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc};

shapes! {
    /// The file of a message. If it is gone or on another server, `name` and `type` can be empty, and `size` 0.
    pub(crate) PlainAttachment {
        "url": String,
        "name": String,
        /// In bytes.
        "size": i64,
        /// The media type, such as `image/png`.
        "type": String,
    }

    /// A user who has taken part in a call.
    pub(crate) PlainCallPerson {
        "user": String,
        /// For how long this user was in the call with somebody else.
        "seconds": i64,
    }

    /// What has come of a voice or video call.
    pub(crate) PlainCall {
        /// Whether it was dialled as a video call.
        "video": bool,
        /// Whether it is a group call.
        "group": bool,
        /// `ringing`, `active`, `finished`, `no_answer`, `cancelled`, `declined`, `busy`, `failed` or `crossed`.
        "outcome": String,
        /// For how long at least two people were in it. It is complete when the call has ended.
        "seconds": i64,
        "people": Vec<PlainCallPerson>,
        /// The users who were rung, and have neither taken nor declined it.
        "missed": Vec<String>,
    }

    /// A message. It has one of `conversation`, `room` and `to`.
    pub(crate) PlainMessage {
        "id": String,
        "conversation": Option<String>,
        "room": Option<String>,
        /// The receiver of a private message.
        "to": Option<String>,
        /// The sender.
        "from": String,
        /// When it was sent, in milliseconds since 1970.
        "time": i64,
        /// Its text without the marks of Markdown, or the caption or name of its file. It can be empty.
        "text": String,
        "file": Nullable<PlainAttachment>,
        /// Its class.
        "type": String,
        /// Its content as clients get it. `null` if it is deleted, or no JSON object.
        "content": Nullable<Map<Any>>,
        /// Only in a message of the back end.
        "card": Option<PlainCard>,
        /// Only in the answer to a card. The node has checked it, unless release 0.6 stored the message.
        "answer": Option<PlainAnswer>,
        /// Only in the record of a call.
        "call": Option<PlainCall>,
        "edited": bool,
        "deleted": bool,
    }
}

/// One message.
pub(super) async fn one(context: &Context, item: Arc<Item>) -> Outcome {
    all(context, &[item]).await?.pop().ok_or_else(ApiError::internal)
}

/// The messages among these items, which have their amendments.
pub(super) async fn all(context: &Context, items: &[Arc<Item>]) -> Result<Vec<Fields>, ApiError> {
    let links = items.iter().filter_map(|item| link(item.message()?));
    let ids = links.filter_map(|link| named_by(&link)).map(FileId).collect();
    let files = context.services.files.known(&context.app.key, ids).await?;
    let mut calls = calls(context, items).await?;
    Ok(items.iter().filter_map(|item| describe(item, &files, calls.remove(&item.id))).collect())
}

/// The field `call` for each of these items that is the record of a call.
async fn calls(context: &Context, items: &[Arc<Item>]) -> Result<BTreeMap<ItemId, Value>, ApiError> {
    let is_record = |item: &&Arc<Item>| item.message().is_some_and(Message::is_call);
    let records: Vec<_> = items.iter().filter(is_record).cloned().collect();
    if records.is_empty() {
        return Ok(BTreeMap::new());
    }

    let now = context.hub.now();
    let read = context.hub.read(move |view| {
        let mut calls = BTreeMap::new();
        for record in records {
            if let Some(message) = record.message()
                && let Some(call) = call_of(view, message)?
            {
                let summary = summary(view, message.from.app(), &call, now)?;
                calls.insert(record.id, hongyan_plain::call_fields(&call.mark, &summary));
            }
        }
        Ok(calls)
    });
    Ok(read.await?)
}

/// A message of which an erasure or retention has left nothing.
pub(super) fn gone(place: &Place, id: MessageId, from: &UserKey) -> Fields {
    head(id, place.kind, from, place.target.id())
        .with("text", "")
        .with("file", Value::Null)
        .with("type", "")
        .with("content", Value::Null)
        .with("edited", false)
        .with("deleted", true)
}

fn head(id: MessageId, kind: Kind, from: &UserKey, to: &str) -> Fields {
    Fields::none()
        .with("id", id.to_string())
        .with(hongyan_plain::place_field(kind), to)
        .with("from", from.id())
        .with("time", id.time().millis())
}

/// A deleted message has an empty content, and so neither a text nor a file.
fn describe(item: &Item, files: &[FileInfo], call: Option<Value>) -> Option<Fields> {
    let message = item.message()?;
    let is_deleted = message.flags.has(Flags::RECALLED);
    let content = parse_content(message.content.json());
    let card = Card::of(message).filter(|_| item.origin() == Some(Origin::Server));

    let mut fields = head(item.concerned().message, message.kind, &message.from, &message.to)
        .with("text", hongyan_plain::message_text(message, &message.content))
        .with("file", link(message).map(|url| file(&url, &content, files)))
        .with("type", &*message.class)
        .with("content", (content.is_object() && !is_deleted).then_some(content))
        .with("edited", is_edited(item) && card.is_none())
        .with("deleted", is_deleted);
    if let Some((card, _)) = card {
        fields = fields.with("card", json!(card));
    }
    if let Some(answer) = Answer::of(message) {
        fields = fields.with("answer", answer.plain());
    }
    if let Some(call) = call {
        fields = fields.with("call", call);
    }
    Some(fields)
}

fn is_edited(item: &Item) -> bool {
    item.amended().is_some_and(|amended| amended.edit.is_some())
}

/// The link to the file of a message. The picture of a card is a part of `card` instead.
fn link(message: &Message) -> Option<String> {
    if !has_links(&message.class) {
        return None;
    }
    links_in(&message.class, &message.content.text()).into_iter().find(|link| !link.is_empty())
}

/// A file by its record, or else by what the sender has written about it.
fn file(url: &str, content: &Value, files: &[FileInfo]) -> Value {
    let id = named_by(url).map(FileId);
    match files.iter().find(|file| Some(file.id) == id) {
        Some(file) => json!({ "url": url, "name": file.name, "size": file.size, "type": file.media_type }),
        None => {
            let name = content["name"].as_str().unwrap_or_default();
            let size = content["size"].as_i64().unwrap_or_default();
            json!({ "url": url, "name": name, "size": size, "type": "" })
        }
    }
}
