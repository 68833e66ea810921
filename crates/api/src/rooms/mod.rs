//! Chatrooms: their creation, settings and closing.
//!
//! Users enter and leave chatrooms with their clients. Calls for unknown rooms and users succeed, because
//! existing back ends expect that.

pub(crate) mod attributes;
pub(crate) mod members;
pub(crate) mod moderation;
pub(crate) mod notices;
pub(crate) mod options;

use super::{context::Context, groups::GroupNames};
use crate::shapes::rooms::Chatroom;
use attributes::Attributes;
use futures_util::future::try_join_all;
use hongyan_api_framework::{
    call::{Outcome, call, parameters},
    error::ApiError,
    parameter::{Number, Users},
    reply::Fields,
    time::datetime,
};
use hongyan_core::{
    log::{FactKey, FactValue, GroupKey, GroupSetting, MemberSetting},
    model::{Kind, Timestamp, UserKey},
    read::{self, View},
    rights::Rule,
    store::StoreError,
    time::MINUTE,
};
use hongyan_hub::{MAX_SLOW_MODE, RoomSettings};
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};

/// Rooms that one call can create.
const MAX_NEW_ROOMS: usize = 100;
/// The default of `destroyTime`. It has to equal `ROOM_IDLE` in `crates/core/src/replica/query/run.rs`, after
/// which a room without a setting closes.
const DEFAULT_CLOSING_MINUTES: u64 = 60;
/// The `destroyType` of a room that closes after some time without members and messages.
const CLOSES_WHEN_IDLE: u64 = 0;
/// The `destroyType` of a room that closes at a fixed time.
const CLOSES_AT_FIXED_TIME: u64 = 1;

pub(crate) const fn room(key: UserKey) -> GroupKey {
    GroupKey::new(Kind::Chatroom, key)
}

call! {
    /// Creates chatrooms. A room that exists gets the new name. A room closes after an hour without members
    /// and messages, unless the app has the policy `public`.
    Create("chatroom/create") {
        /// The ids and names of the rooms: `chatroom[ID]=NAME`, up to 100 times.
        rooms: GroupNames = "chatroom",
    }
    response: {}
}

impl Create {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        if self.rooms.0.len() > MAX_NEW_ROOMS {
            return Err(ApiError::parameter("chatroom", format!("has more than {MAX_NEW_ROOMS} rooms")));
        }
        for (key, name) in self.rooms.0 {
            context.create_room(&room(key), name).await?;
        }
        Ok(Fields::none())
    }
}

parameters! {
    /// When a room closes.
    pub(crate) Closing {
        /// 0: after some time without members and messages. 1: at a fixed time. Default: 0.
        kind: Option<Number<0, 1>> = "destroyType",
        /// The time in minutes. Default, or 0: 60.
        minutes: Option<Number<0, 10_800>> = "destroyTime",
    }
}

impl Closing {
    const fn is_given(&self) -> bool {
        self.kind.is_some() || self.minutes.is_some()
    }

    /// Whether `chatroom/create_new` leaves the closing time of a room as it is. That is so if the call
    /// names no time and the room has one other than the default.
    async fn keeps_existing(&self, context: &Context, room: &GroupKey) -> Result<bool, ApiError> {
        if self.is_given() {
            return Ok(false);
        }
        let room = room.clone();
        let has_own = context.hub.read(move |view| {
            let idle = read::group_setting(view, &room, GroupSetting::ClosesIdle)?;
            Ok(read::group_setting(view, &room, GroupSetting::Closes)?.is_some()
                || idle.is_some_and(|idle| idle.value != Some(FactValue::Number(DEFAULT_CLOSING_MINUTES))))
        });
        Ok(has_own.await?)
    }

    /// Stores when a room closes. Each of the two kinds of closing removes the other one.
    async fn set(&self, context: &Context, room: &GroupKey) -> Outcome {
        let minutes = self
            .minutes
            .map(|minutes| minutes.0)
            .filter(|minutes| *minutes > 0)
            .unwrap_or(DEFAULT_CLOSING_MINUTES);
        let is_fixed = self.kind.is_some_and(|kind| kind.0 == CLOSES_AT_FIXED_TIME);
        let setting = |which, value| (FactKey::Group(which, room.clone()), value);

        let mut facts = if is_fixed {
            vec![
                setting(GroupSetting::Closes, context.until(minutes)),
                setting(GroupSetting::ClosesIdle, None),
            ]
        } else {
            vec![
                setting(GroupSetting::Closes, None),
                setting(GroupSetting::ClosesIdle, Some(FactValue::Number(minutes))),
            ]
        };

        // In such an app, rooms are kept open from their creation. An explicit closing time ends that.
        if self.is_given() && context.rooms_stay_open() {
            facts.push(setting(GroupSetting::KeptAlive, None));
        }
        context.set(facts).await
    }
}

call! {
    /// Creates a chatroom with settings.
    CreateWithSettings("chatroom/create_new") {
        /// The room.
        room: UserKey = "chatroomId",
        /// When it closes.
        closing: Closing,
        /// Whether only exempt users can send messages. Default: 0.
        muted: Option<bool> = "isBan",
        /// Users who can send messages even if the room is muted.
        exempt: Option<Users<20>> = "whiteUserIds",
        /// The user who sets the attributes.
        owner: Option<UserKey> = "entryOwnerId",
        /// The first attributes of the room: a JSON object.
        attributes: Option<Attributes> = "entryInfo",
    }
    response: {}
}

impl CreateWithSettings {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let room = room(self.room);
        match (self.owner, self.attributes) {
            (Some(owner), Some(attributes)) => {
                let auto_delete = false;
                context.set_attributes(&room, &owner, attributes, auto_delete).await?
            }
            (None, Some(attributes)) if !attributes.is_empty() => {
                return Err(ApiError::missing("entryOwnerId"));
            }
            _ => context.create_room(&room, None).await?,
        };

        if !self.closing.keeps_existing(&context, &room).await? {
            self.closing.set(&context, &room).await?;
        }
        if let Some(muted) = self.muted {
            let value = context.switch(muted);
            context.set(vec![(FactKey::Group(GroupSetting::Muted, room.clone()), value)]).await?;
        }
        if let Some(exempt) = self.exempt {
            context.set_members(MemberSetting::MuteExempt, &room, &exempt.0, context.since_now()).await?;
        }
        Ok(Fields::none())
    }
}

call! {
    /// Changes the slow mode of a chatroom, and who can enter it. Creates the room if it does not exist.
    /// RongCloud does not have this call.
    SetSettings("chatroom/settings/set") {
        /// The room.
        room: UserKey = "chatroomId",
        /// Seconds that a user has to wait between two messages. 0 turns the slow mode off. Default:
        /// unchanged.
        slow_mode: Option<Number<0, MAX_SLOW_MODE>> = "slowMode",
        /// Whether clients need a token whose scope names the room. Others leave it at once. Default:
        /// unchanged.
        needs_token: Option<bool> = "needsToken",
    }
    response: {}
}

impl SetSettings {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let room = room(self.room);
        let settings = RoomSettings {
            slow_mode: self.slow_mode.map(|seconds| seconds.0),
            needs_token: self.needs_token,
        };
        if settings == RoomSettings::default() {
            return Err(ApiError::parameter("slowMode", "or needsToken is required"));
        }

        // The settings are stored before the room is created, so that a restricted room never admits users
        // without a token for it.
        context.retry(|| context.hub.set_room(&room, settings)).await?;
        context.create_room(&room, None).await
    }
}

call! {
    /// Changes when a chatroom closes.
    SetClosing("chatroom/destroy/set") {
        /// The room.
        room: UserKey = "chatroomId",
        /// When it closes.
        closing: Closing,
    }
    response: {}
}

impl SetClosing {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.closing.set(&context, &room(self.room)).await
    }
}

call! {
    /// Closes chatrooms. Their members leave. A new room with the same id has none of their messages and
    /// attributes. The mutes and bans of users stay, and from feature level 7 on also `needsToken`.
    Close("chatroom/destroy") {
        /// The rooms.
        rooms: Users<100> = "chatroomId",
    }
    response: {}
}

impl Close {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let rooms: Vec<GroupKey> = self.rooms.0.into_iter().map(room).collect();
        try_join_all(rooms.iter().map(|room| context.close_room(room))).await?;
        Ok(Fields::none())
    }
}

impl Context {
    pub(crate) async fn close_room(&self, room: &GroupKey) -> Outcome {
        self.retry(|| self.hub.end_group(room)).await?;
        Ok(Fields::none())
    }
}

call! {
    /// Returns the names of chatrooms and when they were created. Unknown rooms are omitted.
    Rooms("chatroom/query") {
        /// The rooms.
        rooms: Users<20> = "chatroomId",
    }
    response: { "chatRooms": Vec<Chatroom> }
    example: r#"{"chatRooms":[{"chrmId":"live-1","name":"Live","time":"2026-01-31 08:00:00"}]}"#
}

impl Rooms {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let offset = context.options.utc_offset;
        let rooms = context.hub.read(move |view| {
            let mut rooms: Vec<Value> = Vec::new();
            for key in self.rooms.0 {
                let room = room(key);
                let Some(created) = read::group_setting(view, &room, GroupSetting::Created)? else {
                    continue;
                };
                let name = read::group_name(view, &room)?.unwrap_or_default();
                rooms.push(
                    json!({"chrmId": room.key.id(), "name": &*name, "time": datetime(created.at, offset)}),
                );
            }
            Ok(rooms)
        });
        Ok(Fields::none().with("chatRooms", rooms.await?))
    }
}

call! {
    /// Returns the state of a chatroom. `createTime` is in milliseconds since 1970, `destroyTime` in minutes.
    /// `ban` and `isBan` tell whether it is muted.
    Room("chatroom/get") {
        /// The room.
        room: UserKey = "chatroomId",
    }
    response: {
        "chatroomId": String,
        "createTime": i64,
        "memberCount": i64,
        "destroyType": i64,
        "destroyTime": i64,
        "ban": bool,
        "isBan": i64,
        "slowMode": i64,
        "needsToken": bool,
    }
    example:
        r#"{"chatroomId":"live-1","createTime":1764000000000,"memberCount":2,"destroyType":0,"#
        r#""destroyTime":60,"ban":false,"isBan":0,"slowMode":0,"needsToken":false}"#
}

impl Room {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let room = room(self.room);
        let total = context.count_room_members(&room).await?;

        let key = room.clone();
        let Some(state) = context.hub.read(move |view| RoomState::read(view, &key)).await? else {
            return Err(ApiError::parameter("chatroomId", "is not a chatroom"));
        };

        Ok(Fields::none()
            .with("chatroomId", room.key.id())
            .with("createTime", state.created.millis())
            .with("memberCount", total)
            .with("destroyType", state.closing_kind)
            .with("destroyTime", state.closing_minutes)
            .with("ban", state.is_muted)
            .with("isBan", u8::from(state.is_muted))
            .with("slowMode", state.slow_mode.as_secs())
            .with("needsToken", state.needs_token))
    }
}

/// What the store knows about a chatroom.
struct RoomState {
    created: Timestamp,
    /// [`CLOSES_WHEN_IDLE`] or [`CLOSES_AT_FIXED_TIME`].
    closing_kind: u64,
    closing_minutes: u64,
    slow_mode: Duration,
    needs_token: bool,
    is_muted: bool,
}

impl RoomState {
    /// `None` if there is no such room.
    fn read(view: View<'_>, room: &GroupKey) -> Result<Option<Self>, StoreError> {
        let setting = |which| read::group_setting(view, room, which);
        let Some(created) = setting(GroupSetting::Created)? else { return Ok(None) };

        // Older settings belong to an earlier room with the same id.
        let current = |which| setting(which).map(|fact| fact.filter(|fact| fact.at >= created.at));
        let lifetime = current(GroupSetting::Closes)?.and_then(|fact| Some(fact.time()?.since(fact.at)));
        let idle = current(GroupSetting::ClosesIdle)?.and_then(|fact| fact.value);
        let (closing_kind, closing_minutes) = match (lifetime, idle) {
            (Some(lifetime), _) => {
                // Rounded to the nearest minute.
                (CLOSES_AT_FIXED_TIME, (lifetime + MINUTE / 2).as_secs() / MINUTE.as_secs())
            }
            (None, Some(FactValue::Number(minutes))) => (CLOSES_WHEN_IDLE, minutes),
            _ => (CLOSES_WHEN_IDLE, DEFAULT_CLOSING_MINUTES),
        };

        Ok(Some(Self {
            created: created.at,
            closing_kind,
            closing_minutes,
            slow_mode: read::slow_mode(view, room)?,
            needs_token: setting(GroupSetting::NeedsToken)?.is_some(),
            is_muted: setting(GroupSetting::Muted)?.is_some(),
        }))
    }
}

impl Context {
    /// Creates a chatroom, unless it exists, and sets its name.
    pub(crate) async fn create_room(&self, room: &GroupKey, name: Option<Arc<str>>) -> Outcome {
        let key = room.clone();
        let created =
            self.hub.read(move |view| read::group_setting(view, &key, GroupSetting::Created)).await?;
        let fact = |which, value| (FactKey::Group(which, room.clone()), value);

        let mut facts = Vec::new();
        if created.is_none() {
            facts.push(fact(GroupSetting::Created, self.since_now()));
            if self.rooms_stay_open() {
                facts.push(fact(GroupSetting::KeptAlive, self.since_now()));
            }
        }
        facts.extend(name.map(|name| fact(GroupSetting::Name, Some(FactValue::Text(name)))));
        self.set(facts).await
    }

    /// Whether the app's new chatrooms stay open while they are idle. They do if its policy forbids clients
    /// to create rooms, because clients could not open a closed room again.
    fn rooms_stay_open(&self) -> bool {
        self.app.policy.forbids(Rule::CreateRooms)
    }
}
