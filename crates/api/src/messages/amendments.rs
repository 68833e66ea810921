//! Edits and expansions of messages, and clearing a user's history.
//!
//! Each of these changes is stored as an amendment.

use crate::{context::Context, shapes::messages::ExpansionValue, times::check_milliseconds};
use hongyan_api_framework::{
    call::{Outcome, call, parameters},
    error::ApiError,
    parameter::{Number, Parameter, Schema},
    params::Params,
    reply::Fields,
    sending::message_parameters::{Class, ConversationType, MessageContent, StoredUid},
    shape,
};
use hongyan_core::{
    amendments::{MAX_KEY, MAX_KEYS, check_keys},
    log::{Amend, Keys},
    model::{Conversation, Kind, MessageId, Timestamp, UserKey},
    read,
    replica::{self, Caller, Request, Target},
    store::StoreError,
};
use serde_json::{Map, json};
use std::time::Duration;

/// How often a call looks for a message that may still be on its way from another node.
const MAX_LOOKUPS: usize = 20;
/// The pause after each of these lookups.
const LOOKUP_PAUSE: Duration = Duration::from_millis(100);
/// A call does not wait for a message that is older than this.
const MAX_TRANSIT_TIME: Duration = Duration::from_secs(10);

impl Context {
    /// Finds the message that `by` wants to amend. If it is recent and this node lacks it, waits for it to
    /// arrive.
    async fn target(
        &self,
        by: &UserKey,
        conversation: &Conversation,
        id: StoredUid,
    ) -> Result<(MessageId, Target), ApiError> {
        let unknown =
            || ApiError::parameter("msgUID", "is not a message of this conversation, or was recalled");
        let id =
            self.hub.message_id(by.app(), Some(conversation.id(by)), &id.0).await?.ok_or_else(unknown)?;

        let look_up = || {
            let by = by.clone();
            let conversation = conversation.clone();
            self.hub.read(move |view| replica::target(view, Caller::Api(0), &by, &conversation, id))
        };
        let target = self.await_message(id, look_up).await?.ok_or_else(unknown)?;
        Ok((id, target))
    }

    /// What `look_up` finds about a message. If it finds nothing and the message is recent, waits for the
    /// message to arrive.
    pub(crate) async fn await_message<T, F>(
        &self,
        id: MessageId,
        look_up: impl Fn() -> F,
    ) -> Result<Option<T>, StoreError>
    where
        F: Future<Output = Result<Option<T>, StoreError>>,
    {
        for _ in 0..MAX_LOOKUPS {
            if let Some(found) = look_up().await? {
                return Ok(Some(found));
            }
            if self.hub.now().since(id.time()) > MAX_TRANSIT_TIME {
                break;
            }
            tokio::time::sleep(LOOKUP_PAUSE).await;
        }
        Ok(None)
    }

    async fn amend(&self, by: UserKey, conversation: Conversation, id: MessageId, change: Amend) -> Outcome {
        self.call(by, Request::Amend { conversation, id, change }).await?;
        Ok(Fields::none())
    }
}

parameters! {
    /// The new content of a message.
    pub(crate) Edit {
        /// The sender of the message.
        from: UserKey = "fromUserId",
        /// The id of the message: `messageUID` from the response to the call that has sent it.
        id: StoredUid = "msgUID",
        /// The class of the message. It cannot change.
        class: Option<Class> = "objectName",
        /// The new content.
        content: MessageContent = "content",
        /// 1: from now on, clients can neither edit the message nor change its expansion. A lock cannot be
        /// removed. Default: 0.
        locked: Option<bool> = "locked",
    }
}

impl Edit {
    async fn run(self, context: &Context, kind: Kind, to: &UserKey) -> Outcome {
        let conversation = context.conversation(kind, to).await?;
        let (id, target) = context.target(&self.from, &conversation, self.id).await?;
        if target.sender() != self.from.id() {
            return Err(ApiError::parameter("msgUID", "is not a message of fromUserId"));
        }
        if self.class.is_some_and(|class| class.0 != target.class) {
            return Err(ApiError::parameter("objectName", "must be the class of the message"));
        }

        if self.locked == Some(true) {
            context.call(self.from, Request::Lock { conversation, id, content: self.content.0 }).await?;
            return Ok(Fields::none());
        }
        context.amend(self.from, conversation, id, Amend::Edit(self.content.0)).await
    }
}

call! {
    /// Replaces the content of a private message. Devices that support edits show it at once, others when
    /// they load the history.
    EditPrivate("message/private/modify") {
        /// The receiver of the message.
        to: UserKey = "targetId",
        /// The message and its new content.
        edit: Edit,
    }
    response: {}
}

impl EditPrivate {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.edit.run(&context, Kind::Private, &self.to).await
    }
}

call! {
    /// Replaces the content of a message in a group.
    EditGroup("message/group/modify") {
        /// The group.
        to: UserKey = "groupId",
        /// The message and its new content.
        edit: Edit,
    }
    response: {}
}

impl EditGroup {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.edit.run(&context, Kind::Group, &self.to).await
    }
}

/// Keys of an expansion. With `SETS`, the parameter is a map of keys and their new values. Without it, the
/// parameter is a JSON list of keys to remove.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ExpansionKeys<const SETS: bool>(pub Keys);

impl<const SETS: bool> Parameter for ExpansionKeys<SETS> {
    fn schema() -> Schema {
        if SETS { Schema::Map } else { Schema::Text(MAX_KEYS * MAX_KEY * 4) }
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let keys: Keys = if SETS {
            params.map(name)?.into_iter().map(|(key, value)| (key.into(), Some(value.into()))).collect()
        } else {
            let Some(list) = params.document(name)? else { return Ok(None) };
            let list: Vec<String> = serde_json::from_str(&list)
                .map_err(|_| ApiError::parameter(name, "must be a JSON list of keys"))?;
            list.into_iter().map(|key| (key.into(), None)).collect()
        };
        if keys.is_empty() {
            return Ok(None);
        }
        check_keys(&keys).map_err(|why| ApiError::parameter(name, why))?;
        Ok(Some(Self(keys)))
    }
}

parameters! {
    /// A message and the user who changes its expansion.
    pub(crate) Expanded {
        /// The id of the message.
        id: StoredUid = "msgUID",
        /// The user who makes the change.
        by: UserKey = "userId",
        /// The kind of the conversation: 1 private, 2 discussion, 3 group, 4 chatroom.
        kind: ConversationType = "conversationType",
        /// The other user, or the group.
        to: UserKey = "targetId",
        /// Ignored: the devices of `userId` always get the change.
        _sync: Option<bool> = "isSyncSender",
    }
}

impl Expanded {
    async fn run(self, context: &Context, keys: Keys) -> Outcome {
        let kind = self.kind.0.filter(|kind| *kind != Kind::System);
        let kind = kind.ok_or_else(|| ApiError::parameter("conversationType", "must be 1, 2, 3 or 4"))?;
        let conversation = context.conversation(kind, &self.to).await?;
        let (id, _) = context.target(&self.by, &conversation, self.id).await?;
        context.amend(self.by, conversation, id, Amend::Expansion(keys)).await
    }
}

call! {
    /// Attaches keys and values to a message. A message can have 300 keys.
    SetExpansion("message/expansion/set") {
        /// The message.
        message: Expanded,
        /// A JSON object with at most 100 keys of 32 characters, and values of 4,096 characters.
        keys: ExpansionKeys<true> = "extraKeyVal",
    }
    response: {}
}

impl SetExpansion {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.message.run(&context, self.keys.0).await
    }
}

call! {
    /// Removes keys from a message.
    RemoveExpansion("message/expansion/delete") {
        /// The message.
        message: Expanded,
        /// A JSON list of at most 100 keys. In a JSON body, write the list as a text.
        keys: ExpansionKeys<false> = "extraKey",
    }
    response: {}
}

impl RemoveExpansion {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.message.run(&context, self.keys.0).await
    }
}

call! {
    /// Returns the keys of a message, with their values (`v`) and the times when they were set (`ts`, in
    /// milliseconds).
    Expansion("message/expansion/query") {
        /// The id of the message.
        id: StoredUid = "msgUID",
        /// The page of 300 keys. Default: 1.
        page: Option<Number<1, 1_000>> = "pageNo",
        /// A user of the message's conversation. Its sender can use the same id in other conversations, so
        /// name the conversation if the expansion matters, as that of a payment does. Unless
        /// `conversationType` and `targetId` are given too, the call selects the oldest message with this id
        /// that has an expansion.
        user: Option<UserKey> = "userId",
        /// With `userId`, the kind of the conversation: 1 private, 2 discussion, 3 group, 4 chatroom.
        kind: Option<ConversationType> = "conversationType",
        /// With `userId`, the other user or the group.
        to: Option<UserKey> = "targetId",
    }
    response: { "extraContent": shape::Map<ExpansionValue> }
    example: r#"{"extraContent":{"state":{"v":"paid","ts":1764000000000}}}"#
}

impl Expansion {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        const PAGE: usize = 300;
        let app = context.app.key.clone();
        let conversation = match (self.user, self.kind.and_then(|kind| kind.0), self.to) {
            (Some(user), Some(kind), Some(to)) => Some(context.conversation(kind, &to).await?.id(&user)),
            _ => None,
        };

        // An unknown id becomes the default one, for which the response has no keys.
        let id = context.hub.message_id(&app, conversation, &self.id.0).await?.unwrap_or_default();
        let keys =
            context.hub.read(move |view| read::expansion(view, &app, conversation, id)).await?.expansion;

        let skipped = self.page.map_or(0, |page| page.0 as usize - 1) * PAGE;
        let page: Map<_, _> = keys
            .iter()
            .skip(skipped)
            .take(PAGE)
            .map(|(key, (value, at))| (key.to_string(), json!({"v": value, "ts": at.millis()})))
            .collect();
        Ok(Fields::none().with("extraContent", page))
    }
}

call! {
    /// Deletes the history of a conversation for one user. Others keep it.
    Clear("conversation/message/history/clean") {
        /// The kind of the conversation: 1 private, 2 discussion, 3 group, 4 chatroom, 6 system.
        kind: ConversationType = "conversationType",
        /// The user.
        user: UserKey = "fromUserId",
        /// The other user, the group, or the sender of system messages.
        to: UserKey = "targetId",
        /// `sentTime` of the newest message to delete. Default: all messages.
        upto: Option<Number<0, { Timestamp::MAX.millis() }>> = "msgTimestamp",
    }
    response: {}
}

impl Clear {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let kind =
            self.kind.0.ok_or_else(|| ApiError::parameter("conversationType", "must be 1, 2, 3, 4 or 6"))?;
        check_milliseconds("msgTimestamp", self.upto.map_or(0, |upto| upto.0))?;

        // The ids that this node gives to messages can be ahead of its clock. The time of a new id is later
        // than all of them, so the deletion covers those messages too.
        let now = context.hub.new_id().time();
        let upto =
            self.upto.filter(|upto| upto.0 > 0).map_or(now, |upto| Timestamp::from_millis(upto.0).min(now));
        let conversation = context.conversation(kind, &self.to).await?;
        context.amend(self.user, conversation, MessageId::last_at(upto), Amend::Clear).await
    }
}
