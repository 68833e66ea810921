//! The history of a conversation, as one of its users sees it.
//!
//! A response is one page of a period. The caller asks for the next page by the time of the last message, so
//! a page does not end between messages of the same millisecond, even if it then exceeds `pageSize`. Only a
//! page that grows too large ends early. It then has a `pageToken`, which says exactly where to continue.

use crate::{
    context::Context,
    shapes::messages::{PageOfMessages, StoredMessage},
    times::check_milliseconds,
};
use hongyan_api_framework::{
    call::{Outcome, call, parameters},
    error::ApiError,
    parameter::Number,
    reply::Fields,
    sending::message_parameters::{ConversationType, MessageUid, StoredUid},
    shape::Nullable,
};
use hongyan_core::{
    access::Reader,
    log::Item,
    model::{ConversationId, Flags, Kind, MessageId, Timestamp, UserKey},
    read::{self, Direction, Shown, View},
    store::StoreError,
};
use serde_json::{Value, json};

type Time = Number<0, { Timestamp::MAX.millis() }>;

/// Messages and bytes that are read at a time.
const STEP_MESSAGES: usize = 100;
const STEP_BYTES: usize = 1 << 20;
/// The default of `pageSize`.
const DEFAULT_SIZE: usize = 10;

/// A page ends early after this many bytes. It is more than 100 messages of the default `limits.content`.
const MAX_BYTES: usize = 16 << 20;
/// A page also ends early after this many bytes of *surplus* messages: those beyond `pageSize`, which it has
/// only because they share the millisecond of its last regular message.
const MAX_SURPLUS_BYTES: usize = 2 << 20;

/// The messages of a response.
#[derive(Default)]
struct Page {
    messages: Vec<Value>,
    /// The id of the last message.
    last: Option<MessageId>,
    bytes: usize,
    /// The bytes of the messages beyond `pageSize`.
    surplus_bytes: usize,
    /// The id after which the period continues, if the page has ended early.
    next: Option<MessageId>,
}

impl Page {
    /// Whether a message with this time belongs to the next page: this page has `size` messages, and its last
    /// one is from another millisecond.
    fn ends_before(&self, millis: u64, size: usize) -> bool {
        self.messages.len() >= size && self.last.map(|id| id.time().millis()) != Some(millis)
    }

    const fn is_too_large(&self) -> bool {
        self.bytes > MAX_BYTES || self.surplus_bytes > MAX_SURPLUS_BYTES
    }

    fn push(&mut self, item: &Item, message: Value, size: usize) {
        self.bytes += item.weight();
        if self.messages.len() >= size {
            self.surplus_bytes += item.weight();
        }
        self.messages.push(message);
        self.last = Some(item.concerned().message);
    }
}

parameters! {
    /// A period of a conversation.
    pub(crate) Period {
        /// The user. The response has the messages that this user sees.
        user: UserKey = "userId",
        /// The other user, the group or the chatroom.
        target: UserKey = "targetId",
        /// Where the page begins, in milliseconds since 1970. For the next page, use the last `msgTime` and
        /// `includeStart` 0.
        start: Time = "startTime",
        /// Where the period ends, inclusive. If it is not later than `startTime`, the newest messages come
        /// first.
        end: Time = "endTime",
        /// Whether messages at `startTime` are included. Default: 0.
        include_start: Option<bool> = "includeStart",
        /// Messages per page. Default: 10. A page has more if further messages have the same time as its last
        /// one.
        size: Option<Number<1, 100>> = "pageSize",
        /// A page ends early after 16 MiB, or after 2 MiB of further messages with the same time. The
        /// response then has `pageToken`. Repeat the call with it to get the rest.
        token: Option<MessageUid> = "pageToken",
    }
}

impl Period {
    async fn query(self, context: &Context, kind: Kind) -> Outcome {
        check_milliseconds("startTime", self.start.0)?;
        check_milliseconds("endTime", self.end.0)?;
        let now = context.hub.now();
        if self.token.as_ref().is_some_and(|token| token.0.is_none()) {
            return Err(ApiError::parameter("pageToken", "is not that of an earlier page"));
        }

        let conversation = context.conversation(kind, &self.target).await?;
        let read = context.hub.read(move |view| {
            read::as_reader(view, &self.user, &conversation, now, |reader| {
                self.messages(view, conversation.id(&self.user), reader)
            })
        });

        let Page { messages, next, .. } = read.await?.unwrap_or_default();
        let page = Fields::none().with("data", messages);
        Ok(match next {
            Some(next) => page.with("pageToken", next.to_string()),
            None => page,
        })
    }

    /// Reads one page. It walks through the history in steps, until the period ends or the page is full.
    fn messages(
        &self,
        view: View<'_>,
        conversation: ConversationId,
        reader: Reader<'_>,
    ) -> Result<Page, StoreError> {
        let size = self.size.map_or(DEFAULT_SIZE, |size| size.0 as usize);

        // One message more than `size` shows whether the next one has the same time.
        let step = STEP_MESSAGES.min(size + 1);

        // A read excludes the id at which it begins. Going forward, it therefore begins just before the
        // boundary.
        let boundary = self.boundary();
        let first = if self.is_backward() { boundary } else { MessageId(boundary.0.saturating_sub(1)) };
        let mut next = self.token.as_ref().and_then(|token| token.0).or(Some(first));

        let mut page = Page::default();

        // Stop when a step would begin beyond the period. A step from the boundary itself is always read.
        while let Some(from) = next
            && (from == boundary || !self.is_beyond(from.time().millis()))
        {
            let direction = if self.is_backward() { Direction::Before(from) } else { Direction::After(from) };
            let mut history = read::history(view, conversation, reader, direction, step, STEP_BYTES)?;
            if self.is_backward() {
                // The history returns the oldest message first.
                history.messages.reverse();
            }

            for item in &history.messages {
                let time = item.concerned().message.time().millis();
                if self.is_beyond(time) || page.ends_before(time, size) {
                    return Ok(page);
                }
                if page.is_too_large() {
                    return Ok(Page { next: page.last, ..page });
                }
                if let Some(message) = describe(item, self.target.id()) {
                    page.push(item, message, size);
                }
            }
            next = history.next;
        }
        Ok(page)
    }

    /// Whether the newest messages come first.
    const fn is_backward(&self) -> bool {
        self.end.0 <= self.start.0
    }

    /// Whether a time lies beyond the end of the period.
    const fn is_beyond(&self, millis: u64) -> bool {
        if self.is_backward() { millis < self.end.0 } else { millis > self.end.0 }
    }

    /// The id at which the period begins. Going backward, the period has the ids before it. Going forward,
    /// the period has this id and later ones.
    fn boundary(&self) -> MessageId {
        let includes_start = self.include_start.unwrap_or(false);

        // The boundary lies after the millisecond of `startTime` if a backward page includes that
        // millisecond, or a forward page excludes it.
        let is_after_start = if self.is_backward() { includes_start } else { !includes_start };
        MessageId::at(Timestamp::from_millis(self.start.0 + u64::from(is_after_start)))
    }
}

/// A message as responses show it. `None` for a message that was recalled.
fn describe(item: &Item, target: &str) -> Option<Value> {
    let message = item.message().filter(|message| !message.flags.has(Flags::RECALLED))?;
    let id = item.concerned().message;
    let keys = item.amended().into_iter().flat_map(|amended| &amended.expansion);
    let expansion: Value =
        keys.map(|(key, (value, at))| (&**key, json!({"v": value, "ts": at.millis()}))).collect();
    let has_expansion = expansion.as_object().is_some_and(|keys| !keys.is_empty());

    let mut fields = json!({
        "targetId": target,
        "fromUserId": message.from.id(),
        "messageUID": id.to_string(),
        "msgTime": id.time().millis(),
        "objectName": message.class,
        "content": message.content.text(),
        "expansion": has_expansion,
        "extraContent": if has_expansion { expansion.to_string() } else { String::new() },
    });
    hongyan_plain::add_to(&mut fields, message, &message.content);
    Some(fields)
}

call! {
    /// Returns messages of a private conversation, without recalled ones.
    Private("v3/message/private/query") {
        /// The period.
        period: Period,
    }
    response: { ..PageOfMessages }
    example:
        r#"{"data":[{"targetId":"bo","fromUserId":"ann","messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","#
        r#""msgTime":1764000000000,"objectName":"RC:TxtMsg","content":"{\"content\":\"Hello\"}","#
        r#""expansion":false,"extraContent":""}]}"#
}

impl Private {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.period.query(&context, Kind::Private).await
    }
}

call! {
    /// Returns messages of a group, without recalled ones. A user who never was a member sees none.
    Group("v3/message/group/query") {
        /// The period.
        period: Period,
    }
    response: { ..PageOfMessages }
    example:
        r#"{"data":[{"targetId":"club","fromUserId":"ann","messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","#
        r#""msgTime":1764000000000,"objectName":"RC:TxtMsg","content":"{\"content\":\"Hello\"}","#
        r#""expansion":false,"extraContent":""}]}"#
}

impl Group {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.period.query(&context, Kind::Group).await
    }
}

call! {
    /// Returns messages of a chatroom, without recalled ones. A closed chatroom has none.
    Room("v3/message/chatroom/query") {
        /// The period.
        period: Period,
    }
    response: { ..PageOfMessages }
    example:
        r#"{"data":[{"targetId":"live-1","fromUserId":"ann","messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","#
        r#""msgTime":1764000000000,"objectName":"RC:TxtMsg","content":"{\"content\":\"Hello\"}","#
        r#""expansion":false,"extraContent":""}]}"#
}

impl Room {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.period.query(&context, Kind::Chatroom).await
    }
}

call! {
    /// Returns one message as a user sees it, with its latest edit. `null` if the user cannot see it, has
    /// deleted it, or it was recalled.
    One("message/get") {
        /// The user.
        user: UserKey = "userId",
        /// The kind of the conversation: 1 private, 2 discussion, 3 group, 4 chatroom, 6 system.
        kind: ConversationType = "conversationType",
        /// The other user, the group, the chatroom, or the sender of system messages.
        target: UserKey = "targetId",
        /// The id of the message.
        id: StoredUid = "messageUID",
    }
    response: { "message": Nullable<StoredMessage> }
    example:
        r#"{"message":{"targetId":"bo","fromUserId":"ann","messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","#
        r#""msgTime":1764000000000,"objectName":"RC:TxtMsg","content":"{\"content\":\"Hello\"}","#
        r#""expansion":false,"extraContent":""}}"#
}

impl One {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let Some(kind) = self.kind.0 else { return Ok(Fields::none().with("message", Value::Null)) };
        let conversation = context.conversation(kind, &self.target).await?;
        let now = context.hub.now();
        let read = context.hub.read(move |view| {
            read::as_reader(view, &self.user, &conversation, now, |reader| {
                self.message(view, conversation.id(&self.user), reader)
            })
        });
        Ok(Fields::none().with("message", read.await?.flatten()))
    }

    fn message(
        &self,
        view: View<'_>,
        conversation: ConversationId,
        reader: Reader<'_>,
    ) -> Result<Option<Value>, StoreError> {
        let Some(id) = read::message_id(view, self.user.app(), Some(conversation), &self.id.0)? else {
            return Ok(None);
        };
        let item = Shown::new(view).message(conversation, reader, id)?;
        Ok(item.and_then(|item| describe(&item, self.target.id())))
    }
}
