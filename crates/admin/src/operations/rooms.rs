//! Chatrooms: lists, settings, mutes and bans.

use super::{
    Call,
    messages::{self, Deletion},
    page_size,
};
use crate::{
    answers::{Done, Message},
    error::{Code, Error, Result},
};
use hongyan_config::console::Role;
use hongyan_core::{
    log::{FactKey, GroupKey, GroupSetting},
    model::{Kind, MessageId, Timestamp},
    read::{self, View},
    replica::{Answer, Request, VisitorNames},
    store::Result as StoreResult,
    text::fold,
};
use hongyan_hub::{MAX_SLOW_MODE, RoomSettings};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::sync::Arc;

/// Rooms that a search examines for one page.
const MAX_EXAMINED: usize = 10_000;
/// The newest members that are shown of a room. `total` counts all.
const MAX_MEMBERS: usize = 500;
/// A page of messages ends with the one that makes it exceed this size, in bytes.
const MESSAGE_BYTES: usize = 4 << 20;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Room {
    id: String,
    name: Arc<str>,
    created: Option<u64>,
    /// The seconds that a user has to wait between two messages.
    slow_mode: u64,
    needs_token: bool,
    is_muted: bool,
    /// The number of users in it.
    total: usize,
}

/// Who is in a chatroom. The store does not know that.
struct Audience {
    total: usize,
    /// The ids of the newest users, with the times at which they entered.
    newest: Vec<(Arc<str>, Timestamp)>,
    names: VisitorNames,
}

/// What the store knows of a room, and `total`, the number of its users.
fn describe(view: View<'_>, room: &GroupKey, total: usize) -> StoreResult<Room> {
    let setting = |which| read::group_setting(view, room, which);
    Ok(Room {
        id: room.key.id().into(),
        name: read::group_name(view, room)?.unwrap_or_default(),
        created: setting(GroupSetting::Created)?.map(|fact| fact.at.millis()),
        slow_mode: read::slow_mode(view, room)?.as_secs(),
        needs_token: setting(GroupSetting::NeedsToken)?.is_some(),
        is_muted: setting(GroupSetting::Muted)?.is_some(),
        total,
    })
}

impl Call {
    /// The chatroom with this id, if it exists.
    async fn known_room(&self, id: &str) -> Result<GroupKey> {
        let room = GroupKey::new(Kind::Chatroom, self.id("room", id)?);
        let key = room.clone();
        match self.hub.read(move |view| read::group_setting(view, &key, GroupSetting::Created)).await? {
            Some(_) => Ok(room),
            None => {
                Err(Code::UnknownGroup
                    .because(format_args!("unknown chatroom {id:?} in the app {}", self.key())))
            }
        }
    }

    /// The audience of a chatroom, with the `limit` newest users.
    async fn audience(&self, room: &GroupKey, limit: usize) -> Result<Audience> {
        let request = Request::RoomMembers { room: room.clone(), limit, newest: true };
        match self.hub.call(room.key.clone(), request).await? {
            Answer::Room { total, members, names } => Ok(Audience { total, newest: members, names }),
            _ => Err(Code::Failed.because("the members cannot be counted")),
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct List {
    text: Option<String>,
    after: Option<String>,
    limit: Option<usize>,
}

#[derive(Serialize)]
pub(super) struct RoomPage {
    rooms: Vec<Room>,
    next: Option<String>,
}

pub(super) async fn list(call: &Call, List { text, after, limit }: List) -> Result<RoomPage> {
    let app = call.key().to_owned();
    let limit = page_size(limit)?;
    let text = fold(text.unwrap_or_default().trim());
    let after = after.unwrap_or_default();
    let Matches { rooms: matches, next } =
        call.hub.read(move |view| search(view, &app, &text, &after, limit)).await?;

    let mut rooms = Vec::new();
    for (key, room) in matches {
        let total = call.audience(&key, 0).await?.total;
        rooms.push(Room { total, ..room });
    }
    Ok(RoomPage { rooms, next })
}

/// A page of rooms whose users are not counted yet.
struct Matches {
    rooms: Vec<(GroupKey, Room)>,
    next: Option<String>,
}

/// Up to `limit` rooms after the id `after` whose id or name contains `text`, which has passed `fold`, so
/// that case and accents do not matter.
fn search(view: View<'_>, app: &str, text: &str, after: &str, limit: usize) -> StoreResult<Matches> {
    // Without a text, every room matches.
    let max_examined = if text.is_empty() { limit } else { MAX_EXAMINED };
    // One more room shows whether there is another page.
    let candidates =
        read::groups_with(view, app, Kind::Chatroom, GroupSetting::Created, after, max_examined + 1)?;

    let mut rooms = Vec::new();
    let mut last_examined: Option<&str> = None;
    for (examined, (room, _)) in candidates.iter().enumerate() {
        if rooms.len() == limit || examined == max_examined {
            return Ok(Matches { rooms, next: last_examined.map(String::from) });
        }
        let name = read::group_name(view, room)?.unwrap_or_default();
        if fold(room.key.id()).contains(text) || fold(&name).contains(text) {
            // The store does not know the number of users. `list` fills it in.
            rooms.push((room.clone(), describe(view, room, 0)?));
        }
        last_examined = Some(room.key.id());
    }
    Ok(Matches { rooms, next: None })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Page {
    room: String,
    after: Option<String>,
    limit: Option<usize>,
}

#[derive(Serialize)]
pub(super) struct RoomDetails {
    room: Room,
    members: Vec<Member>,
    attributes: Vec<ListedAttribute>,
    /// A page of the users who are muted or banned.
    users: Vec<Value>,
    next: Option<Arc<str>>,
}

#[derive(Serialize)]
struct Member {
    id: Arc<str>,
    name: Arc<str>,
    joined: u64,
}

#[derive(Serialize)]
struct ListedAttribute {
    key: Arc<str>,
    value: Option<Arc<str>>,
    /// The id of the user who has set it.
    by: Arc<str>,
}

fn newest_members(view: View<'_>, room: &GroupKey, audience: Audience) -> StoreResult<Vec<Member>> {
    let mut members = Vec::new();
    for (id, joined) in audience.newest {
        let Ok(user) = room.key.sibling(&id) else { continue };
        let profile = read::profile(view, &user)?;
        let name = match audience.names.get(&id) {
            Some(name) if profile.registered.is_none() => name.clone(),
            _ => profile.name,
        };
        members.push(Member { id, name, joined: joined.millis() });
    }
    Ok(members)
}

/// The attributes of a room. The role `read`, which sees no contents, does not get their values.
fn attributes(view: View<'_>, room: &GroupKey, role: &Role) -> StoreResult<Vec<ListedAttribute>> {
    let listed = read::attributes(view, room)?.into_iter().map(|attribute| ListedAttribute {
        key: attribute.key,
        value: if *role == Role::Read { None } else { attribute.value },
        by: attribute.by,
    });
    Ok(listed.collect())
}

/// A room with its newest members and its attributes, and a page of its muted and banned users.
pub(super) async fn show(call: &Call, Page { room, after, limit }: Page) -> Result<RoomDetails> {
    let room = call.known_room(&room).await?;
    let limit = page_size(limit)?;
    let now = call.hub.now();

    // Only the first page lists members.
    let audience = call.audience(&room, if after.is_none() { MAX_MEMBERS } else { 0 }).await?;
    let role = call.by.role.clone();

    let read = call.hub.read(move |view| {
        let described = describe(view, &room, audience.total)?;
        let members = newest_members(view, &room, audience)?;
        let attributes = attributes(view, &room, &role)?;

        let (penalised, has_more) = read::penalties(view, &room, &after.unwrap_or_default(), limit, now)?;
        let users = penalised.iter().map(read::Penalties::json).collect();
        let next = if has_more { penalised.last().map(|last| last.user.clone()) } else { None };
        Ok(RoomDetails { room: described, members, attributes, users, next })
    });
    Ok(read.await?)
}

#[derive(Serialize)]
pub(super) struct RoomMessages {
    messages: Vec<Message>,
    next: Option<String>,
}

/// A page of a room's messages without their contents, newest first.
pub(super) async fn list_messages(call: &Call, Page { room, after, limit }: Page) -> Result<RoomMessages> {
    let room = call.known_room(&room).await?;
    let limit = page_size(limit)?;
    let before = after.as_deref().map(str::parse::<MessageId>).transpose();
    let before = before.map_err(|why| Error::field("after", why))?.unwrap_or(MessageId::MAX);

    let read = call.hub.read(move |view| {
        let access = read::room_access(view, &room)?;
        // A history is always read as some user. The id of the room serves as one who has neither sent nor
        // deleted anything.
        let reader = view.reader(&room.key)?.in_group(&access);
        read::history(
            view,
            room.conversation(),
            reader,
            read::Direction::Before(before),
            limit,
            MESSAGE_BYTES,
        )
    });
    let page = read.await?;
    let listed: Vec<_> = page.messages.iter().rev().filter_map(|item| messages::describe(item)).collect();
    Ok(RoomMessages { messages: listed, next: page.next.map(|id| id.to_string()) })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Set {
    room: String,
    slow_mode: Option<u64>,
    needs_token: Option<bool>,
    is_muted: Option<bool>,
}

pub(super) async fn set(call: &Call, Set { room, slow_mode, needs_token, is_muted }: Set) -> Result<Done> {
    let room = call.known_room(&room).await?;
    if slow_mode > Some(MAX_SLOW_MODE) {
        return Err(Error::field("slowMode", format_args!("exceeds {MAX_SLOW_MODE} seconds")));
    }

    let settings = RoomSettings { slow_mode, needs_token };
    if settings != RoomSettings::default() {
        call.hub.set_room(&room, settings).await?;
    }
    match is_muted {
        Some(true) => call.hub.mute_groups(vec![room]).await?,
        Some(false) => call.hub.unmute_groups(vec![room]).await?,
        None => {}
    }
    Ok(Done {})
}

/// The arguments of a mute, or of the end of a mute or ban. The user need not be registered, because a
/// visitor who only reads is not.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Penalty {
    room: String,
    user: String,
    seconds: Option<u64>,
}

pub(super) async fn mute(call: &Call, Penalty { room, user, seconds }: Penalty) -> Result<Done> {
    let until = call.end_after(seconds)?;
    call.hub.mute_members(&call.known_room(&room).await?, &[call.id("user", &user)?], Some(until)).await?;
    Ok(Done {})
}

pub(super) async fn unmute(call: &Call, Penalty { room, user, .. }: Penalty) -> Result<Done> {
    call.hub.mute_members(&call.known_room(&room).await?, &[call.id("user", &user)?], None).await?;
    Ok(Done {})
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Ban {
    room: String,
    user: String,
    seconds: Option<u64>,
    #[serde(default)]
    delete_messages: bool,
}

pub(super) async fn ban(call: &Call, Ban { room, user, seconds, delete_messages }: Ban) -> Result<Deletion> {
    let until = call.end_after(seconds)?;
    let room = call.known_room(&room).await?;
    let users = [call.id("user", &user)?];

    call.hub.ban_from_room(&room, &users, Some(until)).await?;
    if delete_messages { messages::delete_recent(call, &room, &users).await } else { Ok(Deletion::default()) }
}

pub(super) async fn unban(call: &Call, Penalty { room, user, .. }: Penalty) -> Result<Done> {
    call.hub.ban_from_room(&call.known_room(&room).await?, &[call.id("user", &user)?], None).await?;
    Ok(Done {})
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Attribute {
    room: String,
    key: String,
}

pub(super) async fn remove_attribute(call: &Call, Attribute { room, key }: Attribute) -> Result<Done> {
    let room = call.known_room(&room).await?;
    let room_key = room.clone();
    let known = call.hub.read(move |view| read::attributes(view, &room_key)).await?;
    let attribute = known.into_iter().find(|attribute| *attribute.key == key);
    let attribute = attribute.ok_or_else(|| Code::NotFound.because("the chatroom has no such attribute"))?;

    call.hub.set(vec![(FactKey::Attribute(room, attribute.key), None)]).await?;
    Ok(Done {})
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Which {
    room: String,
}

pub(super) async fn close(call: &Call, Which { room }: Which) -> Result<Done> {
    let room = call.known_room(&room).await?;
    call.hub.end_group(&room).await?;
    Ok(Done {})
}
