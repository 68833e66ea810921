//! Messages that back ends send and recall.
//!
//! Senders need not be registered.

use super::{
    call::{Context, Outcome, Run, call, parameters},
    error::ApiError,
    message_parameters::{Class, ConversationType, MessageContent, MessageUid, SystemSender},
    parameter::{Number, Text, Users},
    reply::Fields,
};
use crate::{
    log::GroupSetting,
    model::{Content, Conversation, Flags, Kind, MessageId, Push, Timestamp, UserId, UserKey, class_flags},
    replica::{Answer, Outgoing, Refused, Request},
};
use serde::{Deserialize, de::IgnoredAny};
use serde_json::{Value, json};
use std::sync::Arc;

/// Longest text and payload of a push notification, in bytes each. RongCloud has no limit; push services accept 4 kB.
const MAX_PUSH: usize = 8 * 1024;
/// Maximum receivers per call. RongCloud has reduced its limit for system messages to 100, but older back ends use up to 1,000.
const MAX_RECEIVERS: usize = 1_000;

parameters! {
    /// The parameters of all calls that send messages.
    Message {
        /// The message class, such as `RC:TxtMsg` for text. Your own classes can have any name that does not begin with `RC:`.
        class: Class = "objectName",
        /// The content, usually a JSON object. For `RC:TxtMsg`: `{"content":"Hello"}`.
        content: MessageContent = "content",
        /// The text of a push notification. The server does not send push notifications yet. Connected clients receive the text.
        push_text: Option<Text<MAX_PUSH>> = "pushContent",
        /// The payload of the push notification. Connected clients receive it, too.
        push_data: Option<Text<MAX_PUSH>> = "pushData",
        /// 0: the message does not appear in the history and is not counted as unread. Default: the class decides.
        persisted: Option<bool> = "isPersisted",
        /// 0: the message is not counted as unread. Default: the class decides.
        counted: Option<bool> = "isCounted",
        /// Whether the sender's devices receive a copy. Default: 0.
        include_sender: Option<bool> = "isIncludeSender",
        /// Whether the message mentions somebody. The content then contains `mentionedInfo`. Default: 0.
        mentioned: Option<bool> = "isMentioned",
    }
}

call! {
    /// Sends a private message to one or more users. Each of them receives a separate message.
    SendPrivate("message/private/publish", "message/publish") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// The receivers.
        to: Users<MAX_RECEIVERS> = "toUserId",
        /// The message.
        message: Message,
        /// Whether receivers who have blocked the sender are omitted. Default: 0.
        check_allowed: Option<bool> = "verifyBlacklist",
    }
    response: r#"{"messageUIDs":[{"userId":"bo","messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","sentTime":1764000000000}]}"#
}

impl Run for SendPrivate {
    async fn run(self, context: Context) -> Outcome {
        self.batch().send(context).await
    }
}

impl SendPrivate {
    fn batch(self) -> Batch {
        let check_allowed = self.check_allowed.unwrap_or(false);
        Batch::new(Kind::Private, self.from, self.to.0, self.message, check_allowed)
    }
}

call! {
    /// Sends a message to groups. The sender does not have to be a member, and mutes do not apply.
    SendGroup("message/group/publish") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// The groups.
        to: Users<3> = "toGroupId",
        /// The message.
        message: Message,
        /// Only these members receive the message and see it in the history. Allowed for one group. Default: all members.
        receivers: Option<Users<MAX_RECEIVERS>> = "toUserId",
    }
    response: r#"{"messageUIDs":[{"groupId":"club","messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","sentTime":1764000000000}]}"#
}

impl Run for SendGroup {
    async fn run(self, context: Context) -> Outcome {
        let mut batch = Batch::new(Kind::Group, self.from, self.to.0, self.message, false);
        if let Some(receivers) = self.receivers {
            if batch.to.len() > 1 {
                return Err(ApiError::parameter("toUserId", "is only allowed for one group"));
            }
            batch.only = receivers.0.iter().map(|user| user.id().into()).collect();
        }
        batch.send(context).await
    }
}

call! {
    /// Sends a message to discussions. The sender does not have to be a member.
    SendDiscussion("message/discussion/publish") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// The discussions.
        to: Users<3> = "toDiscussionId",
        /// The message.
        message: Message,
    }
    response: r#"{"messageUIDs":[{"groupId":"d-01KBK3YZP8W2Q5T7M9RXA4C6EH","messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","sentTime":1764000000000}]}"#
}

impl Run for SendDiscussion {
    async fn run(self, context: Context) -> Outcome {
        self.message.send(context, Kind::Discussion, self.from, self.to.0).await
    }
}

call! {
    /// Sends a message to chatrooms. Their members receive it at once; others find it when they enter the room. It is never discarded.
    SendRoom("message/chatroom/publish") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// The chatrooms.
        to: Users<10> = "toChatroomId",
        /// The message.
        message: Message,
    }
    response: r#"{"messageUIDs":[{"groupId":"live-1","messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","sentTime":1764000000000}]}"#
}

impl Run for SendRoom {
    async fn run(self, context: Context) -> Outcome {
        self.message.send(context, Kind::Chatroom, self.from, self.to.0).await
    }
}

call! {
    /// Sends a message to all chatrooms of the app, at most 1,000.
    SendRooms("message/chatroom/broadcast") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// The message.
        message: Message,
    }
    response: r#"{}"#
}

impl Run for SendRooms {
    async fn run(self, context: Context) -> Outcome {
        let rooms = context.groups_with(GroupSetting::Created, Kind::Chatroom).await?;
        let rooms: Vec<UserKey> = rooms.into_iter().take(MAX_RECEIVERS).map(|room| room.key).collect();
        self.message.send(context, Kind::Chatroom, self.from, rooms).await?;
        Ok(Fields::none())
    }
}

call! {
    /// Sends a message to users who are connected. It is not stored, and nobody else receives it.
    SendPrivateStatus("statusmessage/private/publish") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// The receivers.
        to: Users<MAX_RECEIVERS> = "toUserId",
        /// The message.
        message: Message,
    }
    response: r#"{}"#
}

impl Run for SendPrivateStatus {
    async fn run(self, context: Context) -> Outcome {
        self.message.send_status(context, Kind::Private, self.from, self.to.0).await
    }
}

call! {
    /// Sends a message to those members of groups who are connected. It is not stored, and nobody else receives it.
    SendGroupStatus("statusmessage/group/publish") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// The groups.
        to: Users<3> = "toGroupId",
        /// The message.
        message: Message,
    }
    response: r#"{}"#
}

impl Run for SendGroupStatus {
    async fn run(self, context: Context) -> Outcome {
        self.message.send_status(context, Kind::Group, self.from, self.to.0).await
    }
}

call! {
    /// Sends a system message to one or more users. It appears in a conversation of kind 6, to which they cannot reply.
    SendSystem("message/system/publish") {
        /// The id of the sender. `user/getToken` sets the name that clients display.
        from: SystemSender = "fromUserId",
        /// The receivers.
        to: Users<MAX_RECEIVERS> = "toUserId",
        /// The message.
        message: Message,
    }
    response: r#"{"messageUIDs":[{"userId":"bo","messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","sentTime":1764000000000}]}"#
}

impl Run for SendSystem {
    async fn run(self, context: Context) -> Outcome {
        self.batch().send(context).await
    }
}

impl SendSystem {
    fn batch(self) -> Batch {
        Batch::new(Kind::System, self.from.0, self.to.0, self.message, false)
    }
}

/// The same message to several users.
#[derive(Debug, PartialEq)]
struct Batch {
    from: UserKey,
    kind: Kind,
    to: Vec<UserKey>,
    class: Arc<str>,
    content: Content,
    flags: Flags,
    push: Option<Box<Push>>,
    /// If it is not empty, only these members of the group receive the message.
    only: Arc<[Arc<str>]>,
    check_allowed: bool,
}

impl Batch {
    fn new(kind: Kind, from: UserKey, to: Vec<UserKey>, message: Message, check_allowed: bool) -> Self {
        let flags = message.flags();
        let text = |text: Option<Text<MAX_PUSH>>| text.map(|text| text.0.to_string()).unwrap_or_default();
        let push = Push { text: text(message.push_text), data: text(message.push_data) };
        let push = (push != Push::default()).then(|| Box::new(push));
        let (class, content) = (message.class.0, message.content.0);
        Self { from, kind, to, class, content, flags, push, only: Arc::default(), check_allowed }
    }

    /// One request per receiver. Their ids are `first` and the following numbers.
    fn requests(&self, first: MessageId) -> Vec<(UserKey, Request)> {
        let no_copy = self.flags.has(Flags::NO_SENDER_COPY);
        let request = |(i, to): (usize, &UserKey)| {
            let outgoing = Outgoing {
                cid: MessageId(first.0.wrapping_add(i as u128)),
                kind: self.kind,
                to: to.id().into(),
                class: self.class.clone(),
                content: self.content.clone(),
                // A message to the sender has only one copy, which must be delivered.
                flags: self.flags.with(Flags::NO_SENDER_COPY, no_copy && *to != self.from),
                push: self.push.clone(),
                only: self.only.clone(),
                check_allowed: self.check_allowed,
                again: false,
                follows: None,
            };
            (self.from.clone(), Request::Send(outgoing))
        };
        self.to.iter().enumerate().map(request).collect()
    }

    /// The response contains the id and the time of each receiver's message. Receivers who have blocked the sender are omitted.
    fn response(&self, answers: Vec<Result<Answer, Refused>>) -> Outcome {
        let field = if self.kind.is_between_two() { "userId" } else { "groupId" };
        let mut uids: Vec<Value> = Vec::with_capacity(self.to.len());
        for (to, answer) in self.to.iter().zip(answers) {
            match answer {
                Ok(Answer::Sent { id, .. }) => uids.push(json!({
                    field: to.id(),
                    "messageUID": id.to_string(),
                    // Clients find messages by the time in the id.
                    "sentTime": id.time().millis(),
                })),
                Ok(_) => return Err(ApiError::internal()),
                Err(Refused::Blocked { .. }) => {}
                Err(refused) => return Err(refused.into()),
            }
        }
        Ok(Fields::none().with("messageUIDs", uids))
    }

    async fn send(self, context: Context) -> Outcome {
        let requests = self.requests(context.hub.new_id());
        self.response(context.call_all(requests).await)
    }
}

impl Message {
    /// A message with default settings.
    pub(super) const fn plain(class: Class, content: MessageContent) -> Self {
        Self {
            class,
            content,
            push_text: None,
            push_data: None,
            persisted: None,
            counted: None,
            include_sender: None,
            mentioned: None,
        }
    }

    /// Sends the message to several users or groups.
    pub(super) async fn send(self, context: Context, kind: Kind, from: UserKey, to: Vec<UserKey>) -> Outcome {
        Batch::new(kind, from, to, self, false).send(context).await
    }

    /// The same, without storing it.
    async fn send_status(self, context: Context, kind: Kind, from: UserKey, to: Vec<UserKey>) -> Outcome {
        let mut batch = Batch::new(kind, from, to, self, false);
        batch.flags = Flags::STATUS.with(Flags::NO_SENDER_COPY, batch.flags.has(Flags::NO_SENDER_COPY));
        batch.send(context).await?;
        Ok(Fields::none())
    }

    /// The properties of the message. A call can only clear flags of its class. A message that is not stored is not counted
    /// either, because nobody could mark it as read.
    fn flags(&self) -> Flags {
        let class = class_flags(&self.class.0);
        let stored = class.stored && self.persisted.unwrap_or(true);
        let mentioned = self.mentioned.unwrap_or(false) && has_mentions(&self.content.0);
        Flags::default()
            .with(Flags::STORED, stored)
            .with(Flags::COUNTED, class.counted && self.counted.unwrap_or(true) && stored)
            .with(Flags::STATUS, class.status)
            .with(Flags::MENTIONED, mentioned)
            .with(Flags::NO_SENDER_COPY, !self.include_sender.unwrap_or(false))
    }
}

/// Whether a content contains `mentionedInfo`.
fn has_mentions(content: &Content) -> bool {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Probe {
        mentioned_info: Option<IgnoredAny>,
    }
    serde_json::from_slice::<Probe>(content.json()).is_ok_and(|probe| probe.mentioned_info.is_some())
}

call! {
    /// Recalls a message: its content is removed from the history, and devices replace it with a notice. Messages that do not exist
    /// are ignored.
    Recall("message/recall") {
        /// The sender of the message.
        from: UserKey = "fromUserId",
        /// The receiver of the message.
        to: UserKey = "targetId",
        /// The id of the message: `messageUID` from the response to the call that has sent it.
        id: MessageUid = "messageUID",
        /// `sentTime` from the same response.
        _sent: Number<0, { Timestamp::MAX.millis() }> = "sentTime",
        /// The kind of the conversation: 1 private, 2 discussion, 3 group, 4 chatroom, 6 system. There are no messages of kind 10, so nothing
        /// is recalled.
        kind: ConversationType = "conversationType",
        /// An explanation, which devices receive.
        extra: Option<Text<8_192>> = "extra",
    }
    response: r#"{}"#
}

impl Run for Recall {
    async fn run(self, context: Context) -> Outcome {
        let (Some(kind), Some(id)) = (self.kind.0, self.id.0) else { return Ok(Fields::none()) };
        let conversation = match kind {
            // System messages are stored in the conversation of the receiver, whose target is the sender.
            Kind::System => Conversation { kind, target: self.from.id().into() }.id(&self.to),
            _ => Conversation { kind, target: self.to.id().into() }.id(&self.from),
        };
        let rows =
            context.hub.read(move |view| view.store.history(conversation, id..=id, false, view.end.seq, 1));
        let sender = UserId::of(&self.from).short();
        if rows.await?.first().is_some_and(|(_, row)| row.sender != sender) {
            return Err(ApiError::parameter("messageUID", "is not a message of fromUserId"));
        }
        // This node may not have the message yet. The recall then applies as soon as it arrives.
        let extra = self.extra.map_or_else(|| "".into(), |extra| extra.0);
        context
            .call(
                self.from,
                Request::Recall { kind, to: self.to.id().into(), id, extra, marks: Default::default() },
            )
            .await?;
        Ok(Fields::none())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        api::{
            body::{Encoding, decode},
            call::Parameters,
            error::Code,
            message_parameters::MAX_CONTENT,
        },
        model::Timestamp,
    };
    use std::time::Duration;

    fn parse<C: Parameters>(body: &str) -> Result<C, ApiError> {
        C::read(&decode(Encoding::Form, body.as_bytes()).unwrap(), "app")
    }

    fn private(body: &str) -> Result<Batch, ApiError> {
        parse(body).map(SendPrivate::batch)
    }

    const PLAIN: &str = "fromUserId=a&toUserId=b&objectName=RC:TxtMsg&content=%7B%22content%22%3A%22hi%22%7D";

    #[test]
    fn a_plain_send_is_stored_and_counted_for_the_receiver_alone() {
        let call = private(PLAIN).unwrap();
        let want = Flags(Flags::STORED.0 | Flags::COUNTED.0 | Flags::NO_SENDER_COPY.0);
        assert_eq!((call.flags, call.push.clone()), (want, None));
        assert_eq!(call.content.text(), r#"{"content":"hi"}"#);
        assert!(!call.check_allowed);
        assert_eq!(private(&format!("{PLAIN}&count=2&pushExt=&targetId=x")).unwrap(), call);
    }

    #[test]
    fn a_call_can_clear_flags_of_its_class_but_not_add_any() {
        let flags = |more: &str, class: &str| {
            let body = format!("{PLAIN}{more}").replace("RC:TxtMsg", class);
            private(&body).unwrap().flags.0
        };
        let (counted, stored) = (Flags::COUNTED.0, Flags::STORED.0);
        let alone = Flags::NO_SENDER_COPY.0;
        for (more, class, want) in [
            ("&isPersisted=0", "RC:TxtMsg", alone),
            ("&isCounted=0", "RC:TxtMsg", stored | alone),
            ("&isPersisted=&isCounted=", "app:own", stored | counted | alone),
            ("&isPersisted=1&isCounted=1", "RC:CmdMsg", alone),
            ("&isCounted=1", "RC:InfoNtf", stored | alone),
            ("&isPersisted=1", "RC:TypSts", Flags::STATUS.0 | alone),
            ("&isIncludeSender=1", "RC:TxtMsg", stored | counted),
            ("&isMentioned=1", "RC:TxtMsg", stored | counted | alone),
        ] {
            assert_eq!(flags(more, class), want, "{class} {more}");
        }
    }

    #[test]
    fn a_mention_needs_the_flag_and_the_info() {
        let content = "fromUserId=a&toUserId=b&objectName=x&content={\"mentionedInfo\":{\"type\":1}}";
        let has = |body: &str| private(body).unwrap().flags.has(Flags::MENTIONED);
        assert!(has(&format!("{content}&isMentioned=1")));
        assert!(!has(content));
        assert!(!has(&format!("{PLAIN}&isMentioned=1")));
        let null = content.replace("{\"type\":1}", "null");
        assert!(!has(&format!("{null}&isMentioned=1")));
    }

    #[test]
    fn required_fields_and_limits() {
        for field in ["fromUserId", "toUserId", "objectName", "content"] {
            let body = PLAIN.replace(&format!("{field}="), "x=");
            let error = private(&body).unwrap_err();
            assert_eq!(error, ApiError::missing(field));
        }
        let with = |field: &str, len: usize| {
            let value = "x".repeat(len);
            private(&PLAIN.replace(&format!("{field}="), &format!("{field}={value}")))
        };
        // The original value follows the padding.
        assert!(with("fromUserId", 63).is_ok());
        assert_eq!(with("fromUserId", 64).unwrap_err().code, Code::TooLong);
        assert_eq!(with("toUserId", 64).unwrap_err().code, Code::TooLong);
        assert!(with("objectName", 55).is_ok());
        assert_eq!(with("objectName", 56).unwrap_err().code, Code::TooLong);
        assert!(with("content", MAX_CONTENT - 16).is_ok());
        assert_eq!(with("content", MAX_CONTENT - 15).unwrap_err().code, Code::TooLong);
        let many = |n: usize| private(&("toUserId=c&".repeat(n) + PLAIN));
        assert_eq!(many(999).unwrap().to.len(), 2);
        assert_eq!(many(1_000).unwrap_err().code, Code::Parameter);
    }

    #[test]
    fn content_need_not_be_json() {
        let call = private(&PLAIN.replace("%7B%22content%22%3A%22hi%22%7D", "[object+Object]")).unwrap();
        assert_eq!(call.content.text(), "[object Object]");
    }

    #[test]
    fn a_system_message_accepts_sender_id_as_an_alias() {
        let system = |body: &str| parse(body).map(SendSystem::batch);
        let call = system(&PLAIN.replace("fromUserId", "senderId")).unwrap();
        assert_eq!((call.from.id(), call.kind), ("a", Kind::System));
        assert_eq!(system(&PLAIN.replace("fromUserId", "x")).err(), Some(ApiError::missing("fromUserId")));
    }

    #[test]
    fn each_receiver_gets_a_message_with_its_own_id() {
        let call = private(&format!("{PLAIN}&toUserId=c&toUserId=d")).unwrap();
        let cid = |(from, request): (UserKey, Request)| match request {
            Request::Send(outgoing) if from == call.from => outgoing.cid.0,
            other => panic!("{other:?}"),
        };
        let cids: Vec<_> = call.requests(MessageId(7)).into_iter().map(cid).collect();
        assert_eq!(cids, [7, 8, 9]);
    }

    #[test]
    fn receivers_who_have_blocked_the_sender_are_omitted() {
        let call = private(&format!("{PLAIN}&toUserId=c")).unwrap();
        let id = MessageId::at(Timestamp::from_millis(5));
        let sent = Ok(Answer::Sent { id, at: Timestamp::from_millis(6), duplicate: false });
        let blocked = Err(Refused::Blocked { to: "b".into() });
        let fields = call.response(vec![blocked, sent.clone()]).unwrap();
        let expected = json!([{"userId": "c", "messageUID": id.to_string(), "sentTime": 5}]);
        assert_eq!(fields.get("messageUIDs").unwrap(), &expected);
        let busy = Err(Refused::Busy(Duration::from_secs(1)));
        assert_eq!(call.response(vec![sent, busy]).unwrap_err().code, Code::Internal);
    }

    const RECALL: &str = "fromUserId=ann&targetId=bo&messageUID=00000000000000000000000007&sentTime=1700000000000&conversationType=1";

    #[test]
    fn recalls_with_unknown_ids_or_unsupported_kinds_are_accepted() {
        assert!(parse::<Recall>(RECALL).unwrap().id.0.is_some());
        let strange = RECALL.replace("00000000000000000000000007", "5GSB-RPM1-KP8H-9JHF");
        assert_eq!(parse::<Recall>(&strange).unwrap().id.0, None);
        let ultra = RECALL.replace("Type=1", "Type=10");
        assert_eq!(parse::<Recall>(&ultra).unwrap().kind.0, None);
        for kind in ["0", "5", "7", "11", "undefined"] {
            let body = RECALL.replace("Type=1", &format!("Type={kind}"));
            assert_eq!(parse::<Recall>(&body).unwrap_err().code, Code::Parameter, "{kind}");
        }
        for field in ["fromUserId", "targetId", "messageUID", "sentTime", "conversationType"] {
            let body = RECALL.replace(&format!("{field}="), "x=");
            assert_eq!(parse::<Recall>(&body).unwrap_err(), ApiError::missing(field));
        }
    }
}
