//! Chatrooms: who stays in them, whether they close, and the treatment of messages.

use super::room;
use crate::{context::Context, settings::ids};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::{ApiError, Code},
    parameter::{Parameter, Schema, Users},
    params::Params,
    reply::Fields,
};
use hongyan_core::{
    log::{FactKey, FactValue, GroupSetting, MemberSetting, Priority},
    model::{Kind, UserKey},
    read,
};

call! {
    /// Keeps users on the member list of a chatroom while they are offline. Otherwise, they leave it after
    /// 30 s.
    Keep("chatroom/user/whitelist/add") {
        /// The users.
        users: Users<5> = "userId",
        /// The room.
        room: UserKey = "chatroomId",
    }
    response: {}
}

impl Keep {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let since = context.since_now();
        context.set_members(MemberSetting::Stays, &room(self.room), &self.users.0, since).await
    }
}

call! {
    /// Lets users leave a chatroom again when they are offline.
    EndKeep("chatroom/user/whitelist/remove") {
        /// The users.
        users: Users<5> = "userId",
        /// The room.
        room: UserKey = "chatroomId",
    }
    response: {}
}

impl EndKeep {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.set_members(MemberSetting::Stays, &room(self.room), &self.users.0, None).await
    }
}

call! {
    /// Lists the users who stay members of a chatroom while they are offline.
    Kept("chatroom/user/whitelist/query") {
        /// The room.
        room: UserKey = "chatroomId",
    }
    response: { "users": Vec<String> }
    example: r#"{"users":["ann"]}"#
}

impl Kept {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let kept = context.members_with(MemberSetting::Stays, room(self.room)).await?;
        Ok(Fields::none().with("users", ids(&kept)))
    }
}

call! {
    /// Discards the messages of a chatroom's members. RongCloud's clients get no error, and Hongyan's SDK
    /// rejects with `dropped`. Messages of the server API are delivered.
    Stop("chatroom/message/stopDistribution") {
        /// The room.
        room: UserKey = "chatroomId",
    }
    response: {}
}

impl Stop {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.set_groups(GroupSetting::Stopped, Kind::Chatroom, vec![self.room], context.since_now()).await
    }
}

call! {
    /// Delivers the messages of a chatroom's members again.
    Resume("chatroom/message/resumeDistribution") {
        /// The room.
        room: UserKey = "chatroomId",
    }
    response: {}
}

impl Resume {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.set_groups(GroupSetting::Stopped, Kind::Chatroom, vec![self.room], None).await
    }
}

call! {
    /// Keeps a chatroom open until `chatroom/destroy`, even without members.
    KeepOpen("chatroom/keepalive/add") {
        /// The room.
        room: UserKey = "chatroomId",
    }
    response: {}
}

impl KeepOpen {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .set_groups(GroupSetting::KeptAlive, Kind::Chatroom, vec![self.room], context.since_now())
            .await
    }
}

call! {
    /// Lets a chatroom close by itself again. If it is not kept open, `code` is 1015, although the HTTP
    /// status is 200.
    EndKeepOpen("chatroom/keepalive/remove") {
        /// The room.
        room: UserKey = "chatroomId",
    }
    response: {
        /// Only with the error 1015, which has the HTTP status 200: the path of the call.
        "url": Option<String>,
        /// Only with the error 1015: says that the room is not kept open.
        "errorMessage": Option<String>,
    }
}

impl EndKeepOpen {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let key = room(self.room.clone());
        let kept =
            context.hub.read(move |view| read::group_setting(view, &key, GroupSetting::KeptAlive)).await?;
        if kept.is_none() {
            return Err(ApiError::new(Code::NotKeptOpen, "chatroomId is not a chatroom that is kept open."));
        }
        context.set_groups(GroupSetting::KeptAlive, Kind::Chatroom, vec![self.room], None).await
    }
}

call! {
    /// Lists the chatrooms that are kept open.
    KeptOpen("chatroom/keepalive/query") {}
    response: { "chatroomIds": Vec<String> }
    example: r#"{"chatroomIds":["live-1"]}"#
}

impl KeptOpen {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let kept = context.groups_with(GroupSetting::KeptAlive, Kind::Chatroom).await?;
        Ok(Fields::none().with("chatroomIds", kept.iter().map(|room| room.key.id()).collect::<Vec<_>>()))
    }
}

// Classes of messages.

/// Message classes. Some SDKs write `objectnames`, others `objectName`, so each call accepts both. The store
/// keeps a class like the id of a user, hence the type.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Classes(Users<20>);

impl Parameter for Classes {
    fn schema() -> Schema {
        Schema::Texts(20)
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let classes = match Users::find(params, app, name)? {
            None => {
                Users::find(params, app, if name == "objectName" { "objectnames" } else { "objectName" })?
            }
            Some(classes) => Some(classes),
        };
        Ok(classes.map(Self))
    }
}

impl Context {
    /// Gives classes a priority. Without a `value`, they lose it.
    async fn set_classes(&self, priority: Priority, classes: Classes, value: Option<FactValue>) -> Outcome {
        let fact = |class| (FactKey::Class(priority, class), value.clone());
        self.set(classes.0.0.into_iter().map(fact).collect()).await
    }

    async fn classes(&self, priority: Priority, field: &'static str) -> Outcome {
        let app = self.app.key.clone();
        let classes = self.hub.read(move |view| read::classes(view, &app, priority)).await?;
        Ok(Fields::none().with(field, classes.iter().map(UserKey::id).collect::<Vec<_>>()))
    }
}

call! {
    /// Gives message classes a low priority: if a chatroom has too many messages, theirs are discarded first.
    AddLow("chatroom/message/priority/add") {
        /// The message classes.
        classes: Classes = "objectName",
    }
    response: {}
}

impl AddLow {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.set_classes(Priority::Low, self.classes, context.since_now()).await
    }
}

call! {
    /// Gives message classes the normal priority again.
    RemoveLow("chatroom/message/priority/remove") {
        /// The message classes.
        classes: Classes = "objectName",
    }
    response: {}
}

impl RemoveLow {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.set_classes(Priority::Low, self.classes, None).await
    }
}

call! {
    /// Lists the message classes with a low priority.
    Low("chatroom/message/priority/query") {}
    response: { "objectNames": Vec<String> }
    example: r#"{"objectNames":["app:like"]}"#
}

impl Low {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.classes(Priority::Low, "objectNames").await
    }
}

call! {
    /// Protects message classes: chatrooms never discard their messages.
    AddHigh("chatroom/whitelist/add") {
        /// The message classes.
        classes: Classes = "objectnames",
    }
    response: {}
}

impl AddHigh {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.set_classes(Priority::High, self.classes, context.since_now()).await
    }
}

call! {
    /// Ends the protection of message classes.
    RemoveHigh("chatroom/whitelist/delete") {
        /// The message classes.
        classes: Classes = "objectnames",
    }
    response: {}
}

impl RemoveHigh {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.set_classes(Priority::High, self.classes, None).await
    }
}

call! {
    /// Lists the protected message classes. The unusual name of the field is RongCloud's.
    High("chatroom/whitelist/query") {}
    response: { "whitlistMsgType": Vec<String> }
    example: r#"{"whitlistMsgType":["app:gift"]}"#
}

impl High {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.classes(Priority::High, "whitlistMsgType").await
    }
}
