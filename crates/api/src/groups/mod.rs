//! Groups: members and names.
//!
//! Calls for unknown groups and users succeed, because existing back ends expect that. Given the id of a
//! discussion, a call either acts on the discussion or fails.

pub(crate) mod mutes;
pub(crate) mod subjects;
pub(crate) mod sync;

use super::{context::Context, deletion::Deletion};
use crate::shapes::groups::{Announced, DeletedMessages, GroupMember, JoinedGroup};
use hongyan_api_framework::{
    call::{Outcome, ParameterDoc, Parameters, call},
    error::ApiError,
    parameter::{MAX_GROUP_NAME, Number, Only, Parameter, Schema, Text, Users},
    params::Params,
    reply::Fields,
    sending::batch::Message,
};
use hongyan_core::{
    log::{FactKey, GroupKey, GroupSetting},
    model::{Kind, UserKey},
    read,
    replica::Refused,
};
use hongyan_hub::{ActionError, Initiator};
use serde_json::{Value, json};
use std::sync::Arc;

type GroupName = Text<MAX_GROUP_NAME>;
/// A limit for the number of members. 0: none.
type MaxMembers = Number<0, { u32::MAX as u64 }>;

/// A message to the group that announces a change, and its sender. `None` if the call asks for none.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Announcement(Option<(UserKey, Message)>);

impl Parameters for Announcement {
    fn read(params: &Params<'_>, app: &str) -> Result<Self, ApiError> {
        if params.flag("bindNotifyMsg")? != Some(true) {
            return Ok(Self(None));
        }
        Ok(Self(Some((params.user(app, "fromUserId")?, Message::read(params, app)?))))
    }

    fn describe(all: &mut Vec<ParameterDoc>) {
        let optional = |name, doc, schema| ParameterDoc { name, doc, required: false, schema };
        let doc = "1: also sends a message to the group, which the following parameters describe. \
            `fromUserId`, `objectName` and `content` are then required, and the response has its \
            `messageUID`. Members who join or leave get it, too. Default: 0.";
        all.push(optional("bindNotifyMsg", doc, bool::schema()));
        all.push(optional("fromUserId", "The sender of the message.", UserKey::schema()));

        let first = all.len();
        Message::describe(all);
        all[first..].iter_mut().for_each(|parameter| parameter.required = false);
    }
}

impl Announcement {
    /// Sends the message, if there is one. The response contains its id.
    async fn send(self, context: &Context, group: &GroupKey) -> Outcome {
        let Some((from, message)) = self.0 else { return Ok(Fields::none()) };
        let sent = message.batch(group.kind, from, vec![group.key.clone()]).send(context).await?;
        let uid = sent.get("messageUIDs").ok_or_else(ApiError::internal)?[0]["messageUID"].clone();
        Ok(Fields::none().with("messageUID", uid))
    }
}

call! {
    /// Creates a group, or adds members to an existing one, which keeps its name.
    Create("group/create") {
        /// The members.
        users: Users<1_000> = "userId",
        /// The id of the group in your application.
        group: UserKey = "groupId",
        /// The name of the group.
        name: GroupName = "groupName",
        /// The call is refused if the group would have more members than this, or than `groups.max_members`.
        /// It is not stored. 0: no limit of its own.
        max: Option<MaxMembers> = "maxMember",
        /// A message that announces the change.
        announcement: Announcement,
    }
    response: { ..Announced, "memberCount": i64 }
    example: r#"{"messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","memberCount":2}"#
}

impl Create {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = context.only_group(self.group).await?;
        let members = context.join(&group, &self.users.0, Some(self.name.0), self.max).await?;
        Ok(self.announcement.send(&context, &group).await?.with("memberCount", members))
    }
}

call! {
    /// Adds members to a group or discussion. Creates a group if neither exists. New members receive messages
    /// that are sent from now on, and the history contains no earlier ones for them.
    Join("group/join") {
        /// The new members.
        users: Users<1_000> = "userId",
        /// The group.
        group: UserKey = "groupId",
        /// The name of the group, if it does not exist.
        name: Option<GroupName> = "groupName",
        /// The call is refused if the group would have more members than this, or than `groups.max_members`.
        /// It is not stored. 0: no limit of its own.
        max: Option<MaxMembers> = "maxMember",
        /// A message that announces the change.
        announcement: Announcement,
    }
    response: { ..Announced, "memberCount": i64 }
    example: r#"{"messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","memberCount":2}"#
}

impl Join {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = context.group_or_discussion(self.group).await?;
        let members = context.join(&group, &self.users.0, self.name.map(|name| name.0), self.max).await?;
        Ok(self.announcement.send(&context, &group).await?.with("memberCount", members))
    }
}

call! {
    /// Removes members from a group or discussion. They keep the history of their membership.
    Quit("group/quit") {
        /// The members.
        users: Users<1_000> = "userId",
        /// The group.
        group: UserKey = "groupId",
        /// Whether their recent messages are deleted.
        deletion: Deletion,
        /// A message that announces the change.
        announcement: Announcement,
    }
    response: { ..Announced, ..DeletedMessages }
    example: r#"{"messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","deletedMessages":3,"hasMoreMessages":false}"#
}

impl Quit {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = context.group_or_discussion(self.group).await?;

        // The announcement comes first, so that those who leave still get it.
        let sent = self.announcement.send(&context, &group).await?;
        let initiator = Initiator::silent(&context.app.key);
        context.retry(|| context.hub.remove_members(&initiator, &group, &self.users.0)).await?;
        self.deletion.run(&context, &group, &self.users.0, sent).await
    }
}

call! {
    /// Dismisses a group. A new group with the same id has none of its members, settings and messages.
    Dismiss("group/dismiss") {
        /// Any user id. It has no effect.
        _user: Users<1_000> = "userId",
        /// The group.
        group: UserKey = "groupId",
        /// 1: the conversation also disappears from the lists and histories of all present and former
        /// members. Default: 0.
        removes_conversation: Option<bool> = "removeConversation",
        /// A message that announces the change.
        announcement: Announcement,
    }
    response: { ..Announced }
    example: r#"{"messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH"}"#
}

impl Dismiss {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = context.only_group(self.group).await?;

        let sent = self.announcement.send(&context, &group).await?;
        let initiator = Initiator::silent(&context.app.key);
        context.retry(|| context.hub.dismiss(&initiator, &group)).await?;
        if self.removes_conversation == Some(true) {
            context.retry(|| context.hub.remove_conversation(&group)).await?;
        }
        Ok(sent)
    }
}

call! {
    /// Changes the name of a group.
    Rename("group/refresh") {
        /// The group.
        group: UserKey = "groupId",
        /// The new name.
        name: GroupName = "groupName",
        /// A message that announces the change.
        announcement: Announcement,
    }
    response: { ..Announced }
    example: r#"{"messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH"}"#
}

impl Rename {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = context.only_group(self.group).await?;
        context.hub.rename_group(&group, self.name.0).await?;
        self.announcement.send(&context, &group).await
    }
}

/// Groups, and the names of those that have one.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct GroupNames(pub Vec<(UserKey, Option<Arc<str>>)>);

impl Parameter for GroupNames {
    fn schema() -> Schema {
        Schema::Map
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let pairs = params.map(name)?;
        if pairs.is_empty() {
            params.check_spelling(name)?;
            return Ok(None);
        }
        let groups = pairs.into_iter().map(|(id, text)| {
            let group = UserKey::new(app, &id).map_err(|why| ApiError::bad_id(name, why))?;
            Ok((group, Some(GroupName::check(name, &text)?.0).filter(|text| !text.is_empty())))
        });
        groups.collect::<Result<_, ApiError>>().map(Self).map(Some)
    }
}

call! {
    /// Lists all members of a group or discussion.
    Members("group/user/query") {
        /// The group.
        group: UserKey = "groupId",
    }
    response: { "users": Vec<GroupMember> }
    example: r#"{"users":[{"id":"ann"},{"id":"bo"}]}"#
}

impl Members {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let key = context.group_or_discussion(self.group).await?;
        let (members, _) = context.hub.read(move |view| read::members(view, &key, "", usize::MAX)).await?;
        let users: Vec<Value> = members.iter().map(|(id, _)| json!({"id": &**id})).collect();
        Ok(Fields::none().with("users", users))
    }
}

call! {
    /// Lists the groups of which a user is a member.
    GroupsOf("user/group/query") {
        /// The user.
        user: UserKey = "userId",
    }
    response: { "groups": Vec<JoinedGroup> }
    example: r#"{"groups":[{"id":"club","name":"Book club"}]}"#
}

impl GroupsOf {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let groups = context.hub.read(move |view| read::groups(view, &self.user)).await?;
        let groups = groups.iter().filter(|(group, _)| group.kind == Kind::Group);
        let groups: Vec<Value> =
            groups.map(|(group, name)| json!({"id": &*group.target, "name": &**name})).collect();
        Ok(Fields::none().with("groups", groups))
    }
}

call! {
    /// Decides whether new members of a group can read the messages from before they joined. These messages
    /// never count as unread.
    SetHistory("group/history/set") {
        /// The group. Default: all groups of the app. An empty id is an error.
        group: Only<UserKey> = "groupId",
        /// 1: new members can read earlier messages. 0: they cannot.
        open: bool = "open",
    }
    response: {}
}

impl SetHistory {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let value = context.switch(self.open);
        let (setting, group) = match self.group.0 {
            Some(group) => (GroupSetting::OpenHistory, context.only_group(group).await?.key),
            None => {
                // The setting for all groups is stored as that of a group whose id is the app's key.
                let key = &context.app.key;
                let app = UserKey::new(key, key).map_err(|why| ApiError::bad_id("the app key", why))?;
                (GroupSetting::OpenHistories, app)
            }
        };
        context.set_groups(setting, Kind::Group, vec![group], value).await
    }
}

pub(crate) const fn group_key(group: UserKey) -> GroupKey {
    GroupKey::new(Kind::Group, group)
}

pub(crate) const fn setting(which: GroupSetting, group: UserKey) -> FactKey {
    FactKey::Group(which, group_key(group))
}

impl Context {
    async fn group_or_discussion(&self, id: UserKey) -> Result<GroupKey, ApiError> {
        Ok(self.groups_or_discussions(vec![id]).await?.remove(0))
    }

    /// The group or discussion with each id. If both exist, it is the discussion.
    async fn groups_or_discussions(&self, ids: Vec<UserKey>) -> Result<Vec<GroupKey>, ApiError> {
        let lookup = self
            .hub
            .read(move |view| ids.into_iter().map(|id| read::group_or_discussion(view, id)).collect());
        Ok(lookup.await?)
    }

    /// The group with this id. Fails for the id of a discussion.
    async fn only_group(&self, id: UserKey) -> Result<GroupKey, ApiError> {
        self.refuse_discussions("groupId", vec![id.clone()]).await?;
        Ok(group_key(id))
    }

    /// Fails if one of the ids in the parameter `name` is that of a discussion.
    async fn refuse_discussions(&self, name: &str, ids: Vec<UserKey>) -> Result<(), ApiError> {
        let groups = self.groups_or_discussions(ids).await?;
        if groups.iter().any(|group| group.kind == Kind::Discussion) {
            return Err(ApiError::parameter(name, "names a discussion, and this call is only for groups"));
        }
        Ok(())
    }

    /// Adds members to a group, which gets this name if it has none. Returns the number of its members.
    async fn join(
        &self,
        group: &GroupKey,
        users: &[UserKey],
        name: Option<Arc<str>>,
        max: Option<MaxMembers>,
    ) -> Result<usize, ApiError> {
        // The limit of a call counts only if it is stricter than that of the node. 0 means that the call has
        // none.
        let own_limit =
            max.map(|max| max.0 as usize).filter(|max| (1..self.options.max_members).contains(max));
        let max = own_limit.unwrap_or(self.options.max_members);

        let initiator = Initiator::silent(&self.app.key);
        let members = match self.retry(|| self.hub.add_members(&initiator, group, users, max)).await {
            // Name the parameter whose limit was reached, instead of the node's setting.
            Err(ActionError::Refused(Refused::Full { .. }))
                if own_limit.is_some() && group.kind == Kind::Group =>
            {
                return Err(Refused::Full { what: "members in the group (maxMember)", max }.into());
            }
            added => added?,
        };

        if let Some(name) = name {
            self.hub.name_group(group, name).await?;
        }
        Ok(members)
    }
}
