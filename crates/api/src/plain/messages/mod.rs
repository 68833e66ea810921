//! The plain calls that send, list, edit and delete messages.
//!
//! | module | purpose |
//! | --- | --- |
//! | `place` | the conversation, chatroom or private chat that a call names |
//! | `sending`, `draft` | `messages/send`: who may send, and what its fields mean |
//! | `content` | the contents that chats understand |
//! | `change` | replaces the content of a message |
//! | `cards` | the field `card`, and `cards/close` |
//! | `polls` | the field `poll`, and `polls/get` |
//! | `keys` | repetitions of `messages/send` |
//! | `pins` | the calls `pins/*` |
//! | `shown` | a message in a response |

pub(crate) mod cards;
mod change;
mod content;
mod draft;
pub(crate) mod keys;
pub(crate) mod pins;
mod place;
pub(crate) mod polls;
pub(crate) mod sending;
mod shown;

use crate::context::Context;
use cards::NewCard;
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Number, Text},
    plain::LongText,
    reply::Fields,
    sending::message_parameters::StoredUid,
    shape::Nullable,
};
use hongyan_core::{
    access::Reader,
    interactive::card::Card,
    log::RecallMarks,
    model::{MessageId, UserKey},
    read::{self, Direction},
};
use place::PlaceFields;
use serde_json::Value;
use shown::PlainMessage;

/// The default of `limit`.
const DEFAULT_LIMIT: usize = 50;
/// A page ends after the message with which it exceeds this many bytes.
const PAGE_BYTES: usize = 1 << 20;

call! {
    /// Lists messages, newest first, with their latest edits. A deleted message has no content.
    ///
    /// A page can have fewer than `limit` messages, or none. Continue until `next` is `null`.
    List("api/messages/list") {
        /// The place.
        place: PlaceFields,
        /// Lists what this user sees. Required with `to`. Default: all messages that are for all members.
        from: Option<UserKey> = "from",
        /// Lists only the replies to the message with this id. They include the replies to these replies.
        replies_to: Option<StoredUid> = "repliesTo",
        /// `next` of the previous page.
        after: Option<Text<32>> = "after",
        /// Messages per page. Default: 50.
        limit: Option<Number<1, 100>> = "limit",
    }
    response: { "messages": Vec<PlainMessage>, "next": Nullable<String> }
    example:
        r#"{"messages":[{"id":"01KBK3YZP8W2Q5T7M9RXA4C6EH","conversation":"lesson-7","from":"tom","#
        r#""time":1764000000000,"text":"Hello","file":null,"type":"RC:TxtMsg","content":{"content":"Hello"},"#
        r#""edited":false,"deleted":false}],"next":null}"#
}

impl List {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let before = self.after.map_or(Ok(MessageId::MAX), |after| after.0.parse());
        let before = before.map_err(|_| ApiError::parameter("after", "must be next of the previous page"))?;
        let limit = self.limit.map_or(DEFAULT_LIMIT, |limit| limit.0 as usize);
        let place = self.place.find(&context, self.from.as_ref()).await?;

        let root = match &self.replies_to {
            Some(id) => {
                let root = context.hub.message_id(place.target.app(), Some(place.id), &id.0).await?;
                Some(root.ok_or_else(|| ApiError::parameter("repliesTo", "is not the id of a message"))?)
            }
            None => None,
        };

        let now = context.hub.now();
        let direction = Direction::Before(before);
        let read = context.hub.read(move |view| {
            let page = |reader: Reader<'_>| match root {
                Some(root) => read::replies_to(view, place.id, root, reader, direction, limit, PAGE_BYTES),
                None => read::history(view, place.id, reader, direction, limit, PAGE_BYTES),
            };
            match &self.from {
                Some(user) => read::as_reader(view, user, &place.named(), now, page),
                None => place.as_back_end(view, page).map(Some),
            }
        });
        let mut page = read.await?.unwrap_or_default();

        page.messages.reverse();
        let messages = shown::all(&context, &page.messages).await?;
        let messages: Vec<Value> = messages.into_iter().map(Value::from).collect();
        Ok(Fields::none().with("messages", messages).with("next", page.next.map(|id| id.to_string())))
    }
}

call! {
    /// Replaces the text of a message, the caption of a file, or a card. All else stays. A message with a card does
    /// not count as edited.
    ///
    /// Bans, mutes and roles do not stop it. The sender can edit the message again, and replies keep their quotes.
    Edit("api/messages/edit") {
        /// The place.
        place: PlaceFields,
        /// The sender of the message. The call is refused if it is another user. Required with `to`.
        from: Option<UserKey> = "from",
        /// The message.
        id: StoredUid = "id",
        /// The new text.
        text: Option<LongText> = "text",
        /// The new card of a text that the back end has sent. It replaces the whole card, also a closed one.
        card: Option<NewCard> = "card",
    }
    response: { ..PlainMessage }
    example:
        r#"{"id":"01KBK3YZP8W2Q5T7M9RXA4C6EH","conversation":"lesson-7","from":"tom","time":1764000000000,"#
        r#""text":"At five?","file":null,"type":"RC:TxtMsg","content":{"content":"At five?"},"#
        r#""edited":true,"deleted":false}"#
}

impl Edit {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        if self.text.is_none() && self.card.is_none() {
            return Err(ApiError::missing("text or card"));
        }
        let change = change::begin(&context, &self.place, self.from.as_ref(), &self.id).await?;
        let message = change.message()?;

        let text = self.text.as_ref().map(|text| &*text.0);
        let json = match text {
            Some(text) if self.card.is_none() && Card::of(message).is_none() => {
                content::edited(&message.class, &message.content, text)?
            }
            _ => cards::edited(&context, message, text, self.card.as_ref()).await?,
        };
        change.finish(&context, "text", json).await
    }
}

call! {
    /// Deletes a message for everybody, without a notice in its place. Its file ends too, unless another
    /// message of the sender has it. Deleting a message again succeeds.
    Delete("api/messages/delete") {
        /// The place.
        place: PlaceFields,
        /// The sender of the message. The call is refused if it is another user. Required with `to`.
        from: Option<UserKey> = "from",
        /// The message.
        id: StoredUid = "id",
    }
    response: {}
}

impl Delete {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let place = self.place.find(&context, self.from.as_ref()).await?;
        let item = place.named_message(&context, self.from.as_ref(), &self.id).await?;
        let message = item.message().ok_or_else(place::no_message)?;
        let to = message.from.sibling(&message.to).map_err(|_| ApiError::internal())?;
        let id = item.concerned().message;

        // The mark `admin` would also end the file in the sender's other messages.
        let marks = RecallMarks { delete: true, ..RecallMarks::default() };
        let recall = || context.hub.recall_for_site(&message.from, message.kind, &to, id, "".into(), marks);
        context.retry(recall).await?;
        Ok(Fields::none())
    }
}
