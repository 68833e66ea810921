//! Tags with which a user's conversations are grouped.
//!
//! A tag is a record of its user, and so is each conversation that has it. A conversation belongs to the tag of its time: those of
//! a deleted tag do not appear in a new one with the same id, even if another node has added them meanwhile.

use crate::context::Context;
use hongyan_server::api::{
    call::{Outcome, call, parameters},
    conversations::ListedKind,
    error::ApiError,
    objects::{Object, Objects, Several},
    parameter::{Parameter, Schema, Text},
    params::Params,
    reply::Fields,
};

use hongyan_core::{
    log::{ConversationSetting, FactKey, Table},
    model::{Conversation, Timestamp, UserKey},
    notification::{Level, Levels},
    read::{
        View,
        records::{self, Record},
    },
    store::StoreError,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

const MAX_TAGS: usize = 200;
const MAX_TAGGED: usize = 10_000;

#[derive(Serialize, Deserialize)]
struct Tag {
    name: Arc<str>,
    created: Timestamp,
}

#[derive(Serialize, Deserialize)]
struct Tagged {
    conversation: Conversation,
    /// [`Tag::created`].
    of: Timestamp,
}

/// The name of a record in [`Table::TAGGED_CONVERSATIONS`]. Ids have no line breaks.
fn entry(tag: &str, conversation: &Conversation) -> Arc<str> {
    format!("{tag}\n{}\n{}", conversation.kind.number(), conversation.target).into()
}

fn tagged(view: View<'_>, user: &UserKey, tag: &str) -> Result<Vec<Record<Tagged>>, StoreError> {
    records::below(view, Table::TAGGED_CONVERSATIONS, user, &format!("{tag}\n"))
}

fn describe(tag: &Record<Tag>) -> Value {
    json!({"tagId": tag.name, "tagName": tag.value.name, "createTime": tag.value.created.millis()})
}

/// The id of a tag.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TagId(Arc<str>);

impl Parameter for TagId {
    fn schema() -> Schema {
        UserKey::schema()
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        Ok(UserKey::find(params, app, name)?.map(|key| Self(key.id().into())))
    }
}

/// The id and the name of a tag.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct NewTag(Arc<str>, Arc<str>);

impl Object for NewTag {
    fn read(members: &Params<'_>, app: &str) -> Result<Self, ApiError> {
        Ok(Self(TagId::read(members, app, "tagId")?.0, Text::<64>::read(members, app, "tagName")?.0))
    }
}

call! {
    /// Creates tags of a user, or renames them. A user can have 200.
    SetTags("user/conversation/tag/set") {
        /// The user.
        user: UserKey = "userId",
        /// Objects with `tagId` (up to 64 bytes) and `tagName` (up to 64 characters).
        tags: Objects<NewTag, 20> = "tags",
    }
    response: r#"{}"#
}

impl SetTags {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let known = context.hub.records::<Tag>(Table::CONVERSATION_TAGS, &self.user).await?;
        let mut created: BTreeMap<_, _> =
            known.into_iter().map(|tag| (tag.name, tag.value.created)).collect();
        let (before, now) = (created.len(), context.hub.now());
        let record = |NewTag(id, name)| {
            let tag = Tag { name, created: *created.entry(id.clone()).or_insert(now) };
            (self.user.clone(), id, Some(tag))
        };
        let records = self.tags.0.into_iter().map(record).collect();
        if created.len() > MAX_TAGS.max(before) {
            return Err(ApiError::parameter(
                "tags",
                format!("would give the user more than {MAX_TAGS} tags"),
            ));
        }
        context.hub.set_records(Table::CONVERSATION_TAGS, records).await?;
        Ok(Fields::none())
    }
}

call! {
    /// Deletes tags of a user, and removes them from their conversations.
    DeleteTags("user/conversation/tag/del") {
        /// The user.
        user: UserKey = "userId",
        /// The ids of the tags.
        tags: Several<TagId, 100> = "tagIds",
    }
    response: r#"{}"#
}

impl DeleteTags {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        for TagId(tag) in self.tags.0 {
            context.hub.set_record::<Tag>(Table::CONVERSATION_TAGS, &self.user, &tag, None).await?;
            let user = self.user.clone();
            let entries = context.hub.read(move |view| tagged(view, &user, &tag)).await?;
            let removed = entries.into_iter().map(|entry| (entry.owner, entry.name, None));
            context.hub.set_records::<Tagged>(Table::TAGGED_CONVERSATIONS, removed.collect()).await?;
        }
        Ok(Fields::none())
    }
}

call! {
    /// Lists the tags of a user, oldest first. Also available with `GET`.
    Tags("user/conversation/tag/get") {
        /// The user.
        user: UserKey = "userId",
    }
    response: r#"{"data":{"userId":"ann","tags":[{"tagId":"work","tagName":"Work","createTime":1764000000000}]}}"#
}

impl Tags {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let mut tags = context.hub.records::<Tag>(Table::CONVERSATION_TAGS, &self.user).await?;
        tags.sort_by_key(|tag| tag.value.created);
        let tags: Vec<_> = tags.iter().map(describe).collect();
        Ok(Fields::none().with("data", json!({"userId": self.user.id(), "tags": tags})))
    }
}

parameters! {
    /// A tag of a user.
    pub(crate) UsersTag {
        /// The user.
        user: UserKey = "userId",
        /// The id of the tag.
        tag: TagId = "tagId",
    }
}

impl UsersTag {
    /// When the tag was created, and its conversations. `None` if there is no such tag.
    async fn conversations(
        &self,
        context: &Context,
    ) -> Result<Option<(Timestamp, Vec<Record<Tagged>>)>, StoreError> {
        let (user, tag) = (self.user.clone(), self.tag.0.clone());
        let found = context.hub.read(move |view| {
            let Some(Tag { created, .. }) = records::get(view, Table::CONVERSATION_TAGS, &user, &tag)? else {
                return Ok(None);
            };
            let mut entries = tagged(view, &user, &tag)?;
            entries.retain(|entry| entry.value.of == created);
            Ok(Some((created, entries)))
        });
        found.await
    }
}

call! {
    /// Gives a tag to conversations. A tag can have 10,000.
    Add("tag/conversation/set") {
        /// The tag. It has to exist.
        of: UsersTag,
        /// Objects with `targetId` and `conversationType`: 1 private, 2 discussion, 3 group, 6 system.
        conversations: Objects<Conversation, 100> = "conversations",
    }
    response: r#"{}"#
}

impl Add {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let Some((of, known)) = self.of.conversations(&context).await? else {
            return Err(ApiError::parameter(
                "tagId",
                "is not a tag of the user. Create it with user/conversation/tag/set",
            ));
        };
        let all: BTreeSet<_> =
            known.iter().map(|entry| &entry.value.conversation).chain(&self.conversations.0).collect();
        if all.len() > MAX_TAGGED {
            return Err(ApiError::parameter(
                "conversations",
                format!("would give the tag more than {MAX_TAGGED}"),
            ));
        }
        let record = |conversation| {
            (self.of.user.clone(), entry(&self.of.tag.0, &conversation), Some(Tagged { conversation, of }))
        };
        context
            .hub
            .set_records(Table::TAGGED_CONVERSATIONS, self.conversations.0.into_iter().map(record).collect())
            .await?;
        Ok(Fields::none())
    }
}

call! {
    /// Removes a tag from conversations.
    Remove("tag/conversation/del") {
        /// The tag.
        of: UsersTag,
        /// Objects with `targetId` and `conversationType`.
        conversations: Objects<Conversation, 100> = "conversations",
    }
    response: r#"{}"#
}

impl Remove {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let UsersTag { user, tag } = self.of;
        let records = self.conversations.0.iter().map(|of| (user.clone(), entry(&tag.0, of), None)).collect();
        context.hub.set_records::<Tagged>(Table::TAGGED_CONVERSATIONS, records).await?;
        Ok(Fields::none())
    }
}

call! {
    /// Lists the conversations that have a tag, in the order in which they got it. Also available with `GET`.
    Conversations("tag/conversation/get") {
        /// The tag.
        of: UsersTag,
    }
    response: r#"{"data":{"tagId":"work","conversations":[{"targetId":"bo","conversationType":1}]}}"#
}

impl Conversations {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let (_, mut entries) = self.of.conversations(&context).await?.unwrap_or_default();
        entries.sort_by_key(|entry| entry.at);
        let list = entries.into_iter().map(|entry| entry.value.conversation);
        let list: Vec<_> =
            list.map(|of| json!({"targetId": of.target, "conversationType": of.kind.number()})).collect();
        Ok(Fields::none().with("data", json!({"tagId": self.of.tag.0, "conversations": list})))
    }
}

call! {
    /// Returns a user's settings of a conversation: its tags, `top` if it is pinned, and `mute` with its `unpushLevel` if notifications are
    /// restricted. Also available with `GET`.
    Attributes("conversation/attribute/get") {
        /// The user.
        user: UserKey = "userId",
        /// The other user, the group, or the sender of system messages.
        target: UserKey = "targetId",
        /// The kind of the conversation: 1 private, 2 discussion, 3 group, 6 system.
        kind: ListedKind = "conversationType",
    }
    response: r#"{"data":{"targetId":"bo","conversationType":1,"tags":[{"tagId":"work","tagName":"Work","createTime":1764000000000}],"top":{"top":true,"topTime":1764000000000},"mute":{"mute":5}}}"#
}

impl Attributes {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        Ok(Fields::none().with("data", context.hub.read(move |view| self.settings(view)).await?))
    }
}

impl Attributes {
    fn settings(&self, view: View<'_>) -> Result<Value, StoreError> {
        let conversation = Conversation { kind: self.kind.0, target: self.target.id().into() };
        let mut tags = Vec::new();
        for tag in records::of::<Tag>(view, Table::CONVERSATION_TAGS, &self.user)? {
            let found = records::get::<Tagged>(
                view,
                Table::TAGGED_CONVERSATIONS,
                &self.user,
                &entry(&tag.name, &conversation),
            )?;
            if found.is_some_and(|found| found.of == tag.value.created) {
                tags.push(describe(&tag));
            }
        }
        let mut data =
            json!({"targetId": self.target.id(), "conversationType": self.kind.0.number(), "tags": tags});
        let target = conversation.target.clone();
        let pin = FactKey::Conversation(ConversationSetting::Pinned, self.user.clone(), self.kind.0, target);
        if let Some(fact) = view.store.fact(&pin)? {
            data["top"] = json!({"top": fact.value.is_some(), "topTime": fact.at.millis()});
        }
        let level = Levels::read(view, &self.user, &conversation)?.own;
        if level != Level::Unset {
            data["mute"] = json!({"mute": level});
        }
        Ok(data)
    }
}
