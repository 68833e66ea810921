//! The members of chatrooms: who is in a room, and letting connected users enter one.

use super::room;
use crate::{
    context::Context,
    shapes::rooms::{ChatroomMember, ChatroomPresence},
};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Number, Users},
    reply::Fields,
    time::datetime,
};
use hongyan_core::{
    log::GroupKey,
    model::UserKey,
    read::{self, Member},
    replica::{Answer, Request},
};
use serde_json::{Value, json};
use std::sync::Arc;

/// The `order` that lists the members who joined last first.
const NEWEST_FIRST: u64 = 2;

call! {
    /// Lists the members of a chatroom by the time when they joined. `total` counts all of them.
    Members("chatroom/user/query") {
        /// The room.
        room: UserKey = "chatroomId",
        /// Maximum number of members. Default: 500.
        count: Option<Number<0, 100_000>> = "count",
        /// 1: those who joined first come first. 2: those who joined last. Default: 1.
        order: Option<Number<1, 2>> = "order",
    }
    response: { "total": i64, "users": Vec<ChatroomMember> }
    example: r#"{"total":1,"users":[{"id":"ann","time":"2026-01-31 08:00:00"}]}"#
}

impl Members {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let newest_first = self.order == Some(Number(NEWEST_FIRST));
        let limit = self.count.map_or(500, |count| count.0) as usize;
        let (total, members) = context.room_members(&room(self.room), limit, newest_first).await?;
        let offset = context.options.utc_offset;
        let users: Vec<Value> =
            members.iter().map(|(id, at)| json!({"id": &**id, "time": datetime(*at, offset)})).collect();
        Ok(Fields::none().with("total", total).with("users", users))
    }
}

call! {
    /// Tells for each of these users whether the user is in the chatroom (`isInChrm` 1).
    AreMembers("chatroom/users/exist") {
        /// The room.
        room: UserKey = "chatroomId",
        /// The users.
        users: Users<1_000> = "userId",
    }
    response: { "result": Vec<ChatroomPresence> }
    example: r#"{"result":[{"userId":"ann","isInChrm":1},{"userId":"bo","isInChrm":0}]}"#
}

impl AreMembers {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let (_, fields) = context.in_room(self.room, &self.users.0).await?;
        Ok(fields)
    }
}

call! {
    /// Tells whether a user is in the chatroom (`isInChrm`).
    IsMember("chatroom/user/exist") {
        /// The room.
        room: UserKey = "chatroomId",
        /// The user. With several users, `isInChrm` tells whether all are in the room, and `result` lists
        /// each.
        users: Users<1_000> = "userId",
    }
    response: { "result": Vec<ChatroomPresence>, "isInChrm": bool }
    example: r#"{"result":[{"userId":"ann","isInChrm":1}],"isInChrm":true}"#
}

impl IsMember {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let (all, fields) = context.in_room(self.room, &self.users.0).await?;
        Ok(fields.with("isInChrm", all))
    }
}

call! {
    /// Lets users who are connected enter a chatroom. Their clients receive its messages from now on. If one
    /// of the users is banned from the room, the call is refused.
    Join("chatroom/join") {
        /// The users.
        users: Users<50> = "userId",
        /// The room. It is created if it does not exist.
        room: UserKey = "chatroomId",
    }
    response: {}
}

impl Join {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let room = room(self.room);
        let key = room.clone();
        let users = self.users.0.clone();
        let now = context.hub.now();
        let banned = context.hub.read(move |view| {
            for user in users {
                if read::is_banned(view, &key, user.id(), now)? {
                    return Ok(true);
                }
            }
            Ok(false)
        });
        if banned.await? {
            return Err(ApiError::parameter("userId", "contains a user who is banned from the chatroom"));
        }

        context.create_room(&room, None).await?;
        for user in self.users.0 {
            context.call(user, Request::EnterRoomEverywhere(room.clone())).await?;
        }
        Ok(Fields::none())
    }
}

impl Context {
    /// Whether all of these users are in a chatroom, and the field `result`, which lists each.
    async fn in_room(&self, key: UserKey, users: &[UserKey]) -> Result<(bool, Fields), ApiError> {
        let ids: Vec<Arc<str>> = users.iter().map(|user| user.id().into()).collect();
        let request = Request::InRoom(room(key.clone()), ids.clone());
        let Answer::Online(members) = self.call(key, request).await? else {
            return Err(ApiError::internal());
        };
        let state = |id: &Arc<str>| json!({"userId": &**id, "isInChrm": u8::from(members.contains(id))});
        let result: Vec<_> = ids.iter().map(state).collect();
        let are_all_in = members.len() == ids.len();
        Ok((are_all_in, Fields::none().with("result", result)))
    }

    pub(super) async fn count_room_members(&self, room: &GroupKey) -> Result<usize, ApiError> {
        let newest_first = false;
        let (total, _) = self.room_members(room, 0, newest_first).await?;
        Ok(total)
    }

    /// The number of members of a chatroom, and up to `limit` of them by the time when they joined.
    async fn room_members(
        &self,
        room: &GroupKey,
        limit: usize,
        newest_first: bool,
    ) -> Result<(usize, Vec<Member>), ApiError> {
        let request = Request::RoomMembers { room: room.clone(), limit, newest: newest_first };
        match self.call(room.key.clone(), request).await? {
            Answer::Room { total, members, .. } => Ok((total, members)),
            _ => Err(ApiError::internal()),
        }
    }
}
