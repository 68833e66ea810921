//! Chatrooms, which users enter and leave with their clients.

use crate::{context::Context, rooms::room};
use hongyan_api_framework::{
    call::{Outcome, call},
    parameter::Number,
    plain::Change,
    reply::Fields,
};
use hongyan_core::{
    log::{FactKey, GroupSetting},
    model::UserKey,
    read,
};
use hongyan_hub::{MAX_SLOW_MODE, RoomSettings};

call! {
    /// Creates a chatroom, or changes its settings. The room stays open until `rooms/remove`, even if nobody
    /// is in it.
    Put("api/rooms/put") {
        /// The room.
        id: UserKey = "id",
        /// Seconds that a user has to wait between two messages. 0 turns the slow mode off.
        slow_mode: Change<Number<0, MAX_SLOW_MODE>> = "slowMode",
        /// Whether users can only read. Your back end can still send messages.
        read_only: Change<bool> = "readOnly",
    }
    response: { "id": String, "slowMode": i64, "readOnly": bool }
    example: r#"{"id":"live-1","slowMode":10,"readOnly":false}"#
}

impl Put {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let room = room(self.id);
        let fact = |which, value| (FactKey::Group(which, room.clone()), value);

        // The settings are stored before the room is created, so that nobody can write in between.
        // A given one is always written, because this node may not know of its last change yet.
        let slow_mode = self.slow_mode.map(|seconds| seconds.0).given().map(Option::unwrap_or_default);
        context.retry(|| context.hub.set_room(&room, RoomSettings { slow_mode, needs_token: None })).await?;
        if let Some(read_only) = self.read_only.given() {
            context.set(vec![fact(GroupSetting::Muted, context.switch(read_only == Some(true)))]).await?;
        }

        // A room that closed while idle would lose its settings, and a client could create it without them.
        context.create_room(&room, None).await?;
        let key = room.clone();
        let kept = context.hub.read(move |view| read::group_setting(view, &key, GroupSetting::KeptAlive));
        if kept.await?.is_none() {
            context.set(vec![fact(GroupSetting::KeptAlive, context.since_now())]).await?;
        }

        let stored = context.hub.read(move |view| {
            Ok(Fields::none()
                .with("id", room.key.id())
                .with("slowMode", read::slow_mode(view, &room)?.as_secs())
                .with("readOnly", read::group_setting(view, &room, GroupSetting::Muted)?.is_some()))
        });
        Ok(stored.await?)
    }
}

call! {
    /// Closes a chatroom, if it exists. Its members leave. A new room with the same id has none of its messages
    /// and settings, but the mutes and bans of users stay.
    Remove("api/rooms/remove") {
        /// The room.
        id: UserKey = "id",
    }
    response: {}
}

impl Remove {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let room = room(self.id);
        context.close_room(&room).await?;
        context.retry(|| context.hub.end_files_of(&room)).await?;
        Ok(Fields::none())
    }
}
