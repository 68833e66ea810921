//! Settings of users' conversations: notifications, and their place in the list.

pub(crate) mod tags;
pub(crate) mod unread;

use super::context::Context;
use hongyan_api_framework::{
    call::{Outcome, call, parameters},
    conversations::ListedKind,
    error::ApiError,
    parameter::Text,
    reply::Fields,
};
use hongyan_core::{
    log::{ConversationSetting, FactKey, GroupKey, MemberSetting},
    model::{Conversation, Kind, UserKey},
    notification::{Level, Levels},
    read,
};

parameters! {
    /// A conversation of a user.
    pub(crate) UsersConversation {
        /// The kind of the conversation: 1 private, 2 discussion, 3 group, 6 system.
        kind: ListedKind = "conversationType",
        /// The user whose setting it is.
        user: UserKey = "requestId",
        /// The other user, the group, or the sender of system messages.
        target: UserKey = "targetId",
    }
}

impl UsersConversation {
    /// The conversation, and the user's notification levels that apply to it.
    async fn levels(&self, context: &Context) -> Result<(Conversation, Levels), ApiError> {
        let user = self.user.clone();
        let conversation = context.conversation(self.kind.0, &self.target).await?;
        let read = context
            .hub
            .read(move |view| Ok((conversation.clone(), Levels::read(view, &user, &conversation)?)));
        Ok(read.await?)
    }
}

call! {
    /// Turns push notifications for a conversation off or on. The user still receives the messages.
    SetNotifications("conversation/notification/set") {
        /// The conversation.
        conversation: UsersConversation,
        /// 1: no notifications. 0: notifications. Required without `unpushLevel`.
        muted: Option<bool> = "isMuted",
        /// Notifications for -1: all messages, 1: mentions, 2: mentions of the user, 4: mentions of
        /// everybody, 5: nothing. Clients show 1 to 5 as muted. 0: `isMuted` decides.
        level: Option<Level> = "unpushLevel",
    }
    response: {}
}

impl SetNotifications {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let level = match (self.level, self.muted) {
            (None, None) => return Err(ApiError::missing("isMuted")),
            // The Java SDK mutes with `isMuted=1&unpushLevel=0`.
            (None | Some(Level::Unset), muted) => Level::of_switch(muted == Some(true)),
            (Some(level), _) => level,
        };

        let (conversation, levels) = self.conversation.levels(&context).await?;
        let facts = levels.change(&self.conversation.user, &conversation, level, context.hub.now());
        context.set(facts).await
    }
}

call! {
    /// Tells whether push notifications for a conversation are off or restricted (`isMuted` 1), and their
    /// level.
    Notifications("conversation/notification/get") {
        /// The conversation.
        conversation: UsersConversation,
    }
    response: { "isMuted": i64, "unpushLevel": i64 }
    example: r#"{"isMuted":1,"unpushLevel":5}"#
}

impl Notifications {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let (_, levels) = self.conversation.levels(&context).await?;
        let level = levels.own;
        Ok(Fields::none().with("isMuted", u8::from(level.is_muted())).with("unpushLevel", i64::from(level)))
    }
}

call! {
    /// Pins a conversation: it is listed before others.
    Pin("conversation/top/set") {
        /// The user whose setting it is.
        user: UserKey = "userId",
        /// The kind of the conversation: 1 private, 2 discussion, 3 group, 6 system.
        kind: ListedKind = "conversationType",
        /// The other user, the group, or the sender of system messages.
        target: UserKey = "targetId",
        /// `true` to pin it, `false` to release it.
        pinned: bool = "setTop",
    }
    response: {}
}

impl Pin {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let Conversation { kind, target } = context.conversation(self.kind.0, &self.target).await?;
        let key = FactKey::Conversation(ConversationSetting::Pinned, self.user, kind, target);
        context.set(vec![(key, context.switch(self.pinned))]).await
    }
}

// A user's own name for a group.

call! {
    /// Sets a user's own name for a group. The chat page and push notifications use it.
    SetRemark("group/remarks/set") {
        /// The user.
        user: UserKey = "userId",
        /// The group.
        group: UserKey = "groupId",
        /// The name.
        remark: Text<256> = "remark",
    }
    response: {}
}

impl SetRemark {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = GroupKey::new(context.conversation(Kind::Group, &self.group).await?.kind, self.group);
        context
            .retry(|| context.hub.set_group_remark(group.clone(), &self.user, Some(self.remark.0.clone())))
            .await?;
        Ok(Fields::none())
    }
}

call! {
    /// Removes a user's own name for a group.
    RemoveRemark("group/remarks/del") {
        /// The user.
        user: UserKey = "userId",
        /// The group.
        group: UserKey = "groupId",
    }
    response: {}
}

impl RemoveRemark {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = GroupKey::new(context.conversation(Kind::Group, &self.group).await?.kind, self.group);
        context.retry(|| context.hub.set_group_remark(group.clone(), &self.user, None)).await?;
        Ok(Fields::none())
    }
}

call! {
    /// Returns a user's own name for a group. Empty if there is none.
    Remark("group/remarks/get") {
        /// The user.
        user: UserKey = "userId",
        /// The group.
        group: UserKey = "groupId",
    }
    response: { "remark": String }
    example: r#"{"remark":"My club"}"#
}

impl Remark {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = GroupKey::new(context.conversation(Kind::Group, &self.group).await?.kind, self.group);
        let fact = context
            .hub
            .read(move |view| read::member_setting(view, &group, MemberSetting::Remark, self.user.id()));
        let remark = fact.await?.and_then(|fact| fact.text().map(ToString::to_string));
        Ok(Fields::none().with("remark", remark.unwrap_or_default()))
    }
}
