//! Sends one message to several users or groups.
//!
//! Each receiver gets a message of its own, with a `cid`: the id that a sender chooses, and from which the
//! node derives the message's id. A call with the parameter `msgRandom` can be repeated without sending its
//! messages twice, see [`repeats`].

use super::{
    message_parameters::{Class, MessageContent, PushTitle, RepeatKey},
    repeats::{self, Earlier},
};
use crate::{
    call::{Context, Outcome, parameters},
    error::ApiError,
    parameter::Text,
    reply::Fields,
};
use hongyan_core::{
    model::{Content, Flags, Kind, Marks, MessageId, Push, PushOptions, Timestamp, UserKey, class_flags},
    replica::{Answer, Outgoing, Refused, Request},
    store::StoreError,
};
use serde_json::{Value, json};
use std::sync::Arc;

/// Longest text and payload of a push notification, in characters each. RongCloud has no limit; push services
/// accept 4 kB.
const MAX_PUSH: usize = 8 * 1024;

parameters! {
    /// The parameters of all calls that send messages.
    pub Message {
        /// The message class, such as `RC:TxtMsg` for text. Your own classes can have any name that does not
        /// begin with `RC:`.
        class: Class = "objectName",
        /// The content, usually a JSON object. For `RC:TxtMsg`: `{"content":"Hello"}`.
        content: MessageContent = "content",
        /// The text of the push notification. Without it, messages of your own classes cause none. Connected
        /// clients receive it, too.
        push_text: Option<Text<MAX_PUSH>> = "pushContent",
        /// The payload of the push notification. Connected clients receive it, too.
        push_data: Option<Text<MAX_PUSH>> = "pushData",
        /// 1: the message causes no push notification. Default: 0.
        disable_push: Option<bool> = "disablePush",
        /// A JSON object whose `title` is that of the push notification. Its other fields have no effect.
        push_title: Option<PushTitle> = "pushExt",
        /// 0: the message does not appear in the history and is not counted as unread. Default: the class
        /// decides.
        persisted: Option<bool> = "isPersisted",
        /// 0: the message is not counted as unread. Default: the class decides.
        counted: Option<bool> = "isCounted",
        /// Whether the sender's devices receive a copy. Default: 0.
        include_sender: Option<bool> = "isIncludeSender",
        /// Whether the message mentions somebody. The content then contains `mentionedInfo`. Default: 0.
        mentioned: Option<bool> = "isMentioned",
        /// 1: clients can neither edit the message nor change its expansion, not even those of the sender.
        /// Default: 0.
        locked: Option<bool> = "locked",
        /// 1: in RongCloud's SDKs, the conversation list keeps showing the previous message. Not for
        /// `message/broadcast`. Default: 0.
        keeps_last: Option<bool> = "disableUpdateLastMsg",
        /// A key that makes it safe to repeat the call. If the sender has sent this message to a receiver
        /// with the same key within the last minute, it is not sent again, and the response has its id. A
        /// different message with that key is refused. 0: no key.
        key: Option<RepeatKey> = "msgRandom",
    }
}

parameters! {
    /// The parameters of the calls that send status messages.
    pub Status {
        /// The message class, such as `RC:TypSts` for a typing indicator.
        class: Class = "objectName",
        /// The content, usually a JSON object.
        content: MessageContent = "content",
        /// A text that clients receive with the message.
        push_text: Option<Text<MAX_PUSH>> = "pushContent",
        /// A payload that clients receive with the message.
        push_data: Option<Text<MAX_PUSH>> = "pushData",
        /// Ignored.
        _persisted: Option<bool> = "isPersisted",
        /// Ignored.
        _counted: Option<bool> = "isCounted",
        /// Ignored.
        _include_sender: Option<bool> = "isIncludeSender",
        /// Ignored.
        _mentioned: Option<bool> = "isMentioned",
        /// A key that makes it safe to repeat the call at the same node within a minute. 0: no key.
        key: Option<RepeatKey> = "msgRandom",
    }
}

impl Status {
    /// The message to these users or groups.
    pub fn batch(self, kind: Kind, from: UserKey, to: Vec<UserKey>) -> Batch {
        Batch {
            push: push(self.push_text, self.push_data, PushOptions::default()),
            key: self.key.map(|key| key.0),
            ..Batch::status(kind, from, to, self.class.0, self.content.0)
        }
    }
}

impl Message {
    /// A message with default settings.
    pub const fn plain(class: Class, content: MessageContent) -> Self {
        Self {
            class,
            content,
            push_text: None,
            push_data: None,
            disable_push: None,
            push_title: None,
            persisted: None,
            counted: None,
            include_sender: None,
            mentioned: None,
            locked: None,
            keeps_last: None,
            key: None,
        }
    }

    /// The message to these users or groups.
    pub fn batch(self, kind: Kind, from: UserKey, to: Vec<UserKey>) -> Batch {
        Batch {
            from,
            kind,
            to,
            flags: self.flags(),
            class: self.class.0,
            content: self.content.0,
            push: push(
                self.push_text,
                self.push_data,
                PushOptions {
                    disabled: self.disable_push.unwrap_or(false),
                    title: self.push_title.map_or_default(|title| title.0),
                },
            ),
            only: Arc::default(),
            locked: self.locked.unwrap_or(false),
            keeps_last: self.keeps_last.unwrap_or(false),
            check_allowed: false,
            key: self.key.map(|key| key.0),
        }
    }

    /// The properties of the message. The class decides whether a message is stored and counted, and a call
    /// can only turn that off. A message that is not stored is not counted either, because nobody could mark
    /// it as read.
    fn flags(&self) -> Flags {
        let class = class_flags(&self.class.0);
        let stored = class.stored && self.persisted.unwrap_or(true);
        let mentioned = self.mentioned.unwrap_or(false) && self.content.0.has_mentions();
        Flags::default()
            .with(Flags::STORED, stored)
            .with(Flags::COUNTED, class.counted && self.counted.unwrap_or(true) && stored)
            .with(Flags::STATUS, class.status)
            .with(Flags::MENTIONED, mentioned)
            .with(Flags::NO_SENDER_COPY, !self.include_sender.unwrap_or(false))
    }
}

fn push(
    text: Option<Text<MAX_PUSH>>,
    data: Option<Text<MAX_PUSH>>,
    options: PushOptions,
) -> Option<Box<Push>> {
    let [text, data] = [text, data].map(|text| text.map_or_default(|text| text.0.to_string()));
    let push = Push { text, data, options };
    (push != Push::default()).then(|| Box::new(push))
}

/// The same message to several users or groups.
#[derive(Clone, Debug, PartialEq)]
pub struct Batch {
    /// The sender.
    pub from: UserKey,
    /// The kind of the conversations.
    pub kind: Kind,
    /// The users or groups.
    pub to: Vec<UserKey>,
    /// The class of the message.
    pub class: Arc<str>,
    /// Its content.
    pub content: Content,
    /// Its properties.
    pub flags: Flags,
    /// Its push notification.
    pub push: Option<Box<Push>>,
    /// If it is not empty, only these members of the group receive the message.
    pub only: Arc<[Arc<str>]>,
    /// Whether clients are kept from editing the message. See [`Marks::locked`].
    pub locked: bool,
    /// Whether conversation lists keep showing the previous message. See [`Marks::keeps_last`].
    pub keeps_last: bool,
    /// Whether receivers who have blocked the sender are omitted.
    pub check_allowed: bool,
    /// The parameter `msgRandom`, which marks the repetitions of a call.
    pub key: Option<Arc<str>>,
}

/// Whether an earlier call can have sent messages with the same `cid`s.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attempt {
    /// The `cid`s are new.
    First,
    /// The messages can exist already, so the node has to look for them.
    MayRepeat,
}

impl Batch {
    /// A message that only connected users receive.
    pub fn status(kind: Kind, from: UserKey, to: Vec<UserKey>, class: Arc<str>, content: Content) -> Self {
        let flags = Flags::STATUS.with(Flags::NO_SENDER_COPY, true);
        Self {
            from,
            kind,
            to,
            class,
            content,
            flags,
            push: None,
            only: Arc::default(),
            locked: false,
            keeps_last: false,
            check_allowed: false,
            key: None,
        }
    }

    /// Sends the message. The response contains `messageUIDs`.
    ///
    /// Without `msgRandom`, each message gets a new `cid`. With it, the `cid`s are derived from the key and
    /// from the time of the first call. A repetition thus has the same `cid`s, and the node stores no second
    /// message.
    pub async fn send(self, context: &Context) -> Outcome {
        let new_id = context.hub.new_id();
        let Some(key) = &self.key else {
            return self.send_with(context, &self.new_cids(new_id), Attempt::First).await;
        };

        // If this node has seen the call before, the `cid`s get the time of that call.
        let earlier_time = context.repeats.record(&self, key, new_id.time())?;
        let time = earlier_time.unwrap_or(new_id.time());
        let mut cids: Vec<_> = self.to.iter().map(|to| repeats::cid(&self, to, key, time)).collect();

        // Status messages are in no history, so only this node's record shows a repetition.
        if self.flags.has(Flags::STATUS) {
            if earlier_time.is_some() {
                return self.response_to_repetition(cids, time);
            }
            let outcome = self.send_with(context, &cids, Attempt::First).await;
            return outcome.inspect_err(|_| context.repeats.forget(&self, key));
        }

        // The first call may have gone to another node, or preceded a restart. The histories then have its
        // time.
        let in_histories = self.find_earlier(context, key, time).await?;
        for (cid, earlier) in cids.iter_mut().zip(in_histories) {
            match earlier {
                Earlier::Nothing => {}
                Earlier::Same(time) => *cid = cid.with_time(time),
                Earlier::Different => {
                    context.repeats.forget(&self, key);
                    return Err(repeats::reused());
                }
            }
        }
        self.send_with(context, &cids, Attempt::MayRepeat).await
    }

    async fn send_with(&self, context: &Context, cids: &[MessageId], attempt: Attempt) -> Outcome {
        self.response(context.call_all(self.requests(cids, attempt)).await)
    }

    /// The response for messages that an earlier call has sent at `time`.
    fn response_to_repetition(&self, cids: Vec<MessageId>, time: Timestamp) -> Outcome {
        let sent = |cid| Ok(Answer::Sent { id: MessageId::of(&self.from, cid), at: time, duplicate: true });
        self.response(cids.into_iter().map(sent).collect())
    }

    /// What the history of each receiver contains for `key`.
    async fn find_earlier(
        &self,
        context: &Context,
        key: &Arc<str>,
        time: Timestamp,
    ) -> Result<Vec<Earlier>, StoreError> {
        let batch = self.clone();
        let key = key.clone();
        let read = context.hub.read(move |view| {
            batch.to.iter().map(|to| repeats::earlier(view, &batch, to, &key, time)).collect()
        });
        read.await
    }

    /// A `cid` for each receiver: `first` and the following numbers.
    pub fn new_cids(&self, first: MessageId) -> Vec<MessageId> {
        (0..self.to.len()).map(|i| MessageId(first.0.wrapping_add(i as u128))).collect()
    }

    /// One request per receiver.
    pub fn requests(&self, cids: &[MessageId], attempt: Attempt) -> Vec<(UserKey, Request)> {
        let no_copy = self.flags.has(Flags::NO_SENDER_COPY);
        let request = |(to, &cid): (&UserKey, &MessageId)| {
            let is_to_sender = self.kind.is_between_two() && *to == self.from;
            let outgoing = Outgoing {
                cid,
                kind: self.kind,
                to: to.id().into(),
                class: self.class.clone(),
                content: self.content.clone(),
                // If senders write to themselves, the sender's copy is the only one, so it must be delivered.
                flags: self
                    .flags
                    .with(Flags::NO_SENDER_COPY, no_copy && !is_to_sender)
                    .with(Flags::FROM_SERVER, true),
                push: self.push.clone(),
                only: self.only.clone(),
                marks: Marks { locked: self.locked, keeps_last: self.keeps_last, ..Marks::default() },
                check_allowed: self.check_allowed,
                again: attempt == Attempt::MayRepeat,
                follows: None,
            };
            (self.from.clone(), Request::Send(outgoing))
        };
        self.to.iter().zip(cids).map(request).collect()
    }

    /// The response contains the id and the time of each receiver's message. Receivers who have blocked the
    /// sender are omitted.
    pub fn response(&self, answers: Vec<Result<Answer, Refused>>) -> Outcome {
        let field = if self.kind.is_between_two() { "userId" } else { "groupId" };
        let mut uids: Vec<Value> = Vec::with_capacity(self.to.len());
        for (to, answer) in self.to.iter().zip(answers) {
            match answer {
                Ok(Answer::Sent { id, .. }) => {
                    // Clients find messages by the time in the id.
                    let mut uid =
                        json!({field: to.id(), "messageUID": id.to_string(), "sentTime": id.time().millis()});
                    if self.kind == Kind::Chatroom {
                        uid["chatroomId"] = to.id().into();
                    }
                    uids.push(uid);
                }
                Ok(_) => return Err(ApiError::internal()),
                Err(Refused::Blocked { .. }) => {}
                Err(refused) => return Err(refused.into()),
            }
        }
        Ok(Fields::none().with("messageUIDs", uids))
    }
}
