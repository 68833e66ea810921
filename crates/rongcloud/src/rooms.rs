//! Chatrooms: entering and leaving them, their members, and the delivery of their messages.
//!
//! The messages of a room wait in the session until a *notice* makes the client pull them. Each answer has a
//! time. The client keeps it, sends it with its next pull, and drops all messages that are older.
//!
//! The answer's time is therefore that of its newest message minus [`TIME_OFFSET`]. A message that arrives
//! late is then still shown. And when the client connects again, its time plus [`TIME_OFFSET`] tells what it
//! has.

use super::{
    attributes,
    frame::Call,
    history::{self, MAX_COUNT},
    link::{Link, Reply, conversation},
    messages::{self, Delivery, PAGE_BYTES},
    notice::Notice,
    schema::{Down, Member, Members, MembersQuery, Pulled, RoomPull, RoomResult},
    status::Failure,
};
use hongyan_core::{
    log::{GroupKey, GroupSetting, MemberSetting},
    model::{Conversation, Kind, MessageId, Timestamp, UserKey},
    read::{self, Direction, Gap, View, restrictions},
    store::StoreError,
};
use hongyan_edge::protocol::{ClientRequest, Response, RoomRequest};
use std::{collections::VecDeque, sync::Arc};

/// Thirty days, in milliseconds. No message is accepted that late.
const TIME_OFFSET: i64 = 30 * 86_400_000;
/// Most members in an answer.
const MAX_MEMBERS: i32 = 500;
/// The value of `MembersQuery::order` that asks for those who have entered last.
const NEWEST_FIRST: i32 = 2;

/// The chatrooms of a session.
#[derive(Debug, Default)]
pub struct Rooms {
    all: Vec<Room>,
    /// Rooms that were closed. The client has not been told yet.
    closed: Vec<Arc<str>>,
}

/// A chatroom that the session has entered.
#[derive(Debug)]
pub struct Room {
    pub id: Arc<str>,
    pub notice: Notice,
    pub attributes: attributes::Changes,
    queue: VecDeque<Delivery>,
    bytes: usize,
    /// The time of the last answer.
    time: i64,
    /// The messages that the first pull has read from the history. They can also arrive as new ones. `None`
    /// before that pull.
    from_history: Option<Vec<MessageId>>,
}

impl Rooms {
    pub fn get(&mut self, id: &str) -> Option<&mut Room> {
        self.all.iter_mut().find(|room| *room.id == *id)
    }

    pub fn all(&mut self) -> &mut [Room] {
        &mut self.all
    }

    pub fn notices(&mut self) -> impl Iterator<Item = &mut Notice> {
        self.all.iter_mut().flat_map(|room| [&mut room.notice, &mut room.attributes.notice])
    }

    /// Adds a message. If more than `limit` bytes are waiting in all rooms, a *gap*, which counts the missed
    /// messages, takes its place. A status message is just dropped then.
    pub fn add(&mut self, id: &Arc<str>, delivery: Delivery, limit: usize) {
        let is_full = self.all.iter().map(|room| room.bytes).sum::<usize>() > limit;
        let Some(room) = self.get(id) else { return };
        let delivery = match (delivery, room.queue.back_mut()) {
            (delivery, _) if !is_full => delivery,
            (Delivery::Item(_), Some(Delivery::Gap(gap))) => {
                gap.missed += 1;
                return;
            }
            (Delivery::Item(item), _) => {
                let conversation = Conversation { kind: Kind::Chatroom, target: id.clone() };
                Delivery::Gap(Box::new(Gap { conversation, missed: 1, since: item.concerned().message }))
            }
            _ => return,
        };
        room.bytes += delivery.size();
        room.queue.push_back(delivery);
        room.notice.raise();
    }

    /// Begins to keep the messages of a room. Returns `false` if the session is in it already.
    fn enter(&mut self, id: &Arc<str>, now: i64) -> bool {
        if self.get(id).is_some() {
            return false;
        }
        self.all.push(Room {
            id: id.clone(),
            notice: Notice::default(),
            attributes: attributes::Changes::default(),
            queue: VecDeque::new(),
            bytes: 0,
            // `next_time` adds 1. With `- 2`, a first answer without messages has a time just before the one
            // that a message sent now would give it.
            time: now - TIME_OFFSET - 2,
            from_history: None,
        });
        true
    }

    /// The session is no longer in a room.
    pub fn remove(&mut self, id: &str) -> Option<Room> {
        let at = self.all.iter().position(|room| *room.id == *id)?;
        Some(self.all.remove(at))
    }

    /// A room was closed. The client will be told.
    pub fn close(&mut self, id: &str) {
        if let Some(room) = self.remove(id) {
            self.closed.push(room.id);
        }
    }

    pub fn take_closed(&mut self) -> Vec<Arc<str>> {
        std::mem::take(&mut self.closed)
    }
}

impl Room {
    /// The earliest time of the next answer. Notices have exactly this time: clients would ignore one with an
    /// earlier time, and after one with a later time, they would pull until they have reached it.
    pub const fn next_time(&self) -> i64 {
        self.time + 1
    }

    /// Adds waiting messages to `list`. `client_time` is the time that the client has sent with its pull.
    fn page(&mut self, user: &UserKey, mut list: Vec<Down>, client_time: i64) -> Pulled {
        let shown = self.from_history.get_or_insert_default();
        let mut bytes = 0;
        while bytes <= PAGE_BYTES
            && let Some(delivery) = self.queue.pop_front()
        {
            bytes += delivery.size();
            let is_shown = matches!(&delivery, Delivery::Item(item)
                if item.message().is_some() && shown.contains(&item.concerned().message));
            if !is_shown {
                delivery.add_to(user, &mut list);
            }
        }
        self.bytes -= bytes;

        self.notice = Notice::Quiet;
        if self.queue.is_empty() {
            self.queue = VecDeque::new();
        } else {
            self.notice.raise();
        }

        let earliest = self.next_time().max(client_time);
        self.time = list.iter().map(|down| down.data_time - TIME_OFFSET).fold(earliest, i64::max);
        Pulled { list, sync_time: self.time, finished: None, broadcast_sync_time: None }
    }
}

/// The payload of most answers about a room. It leaves out the time of joining, because clients would drop
/// the messages before that time.
pub fn result(link: &Link) -> Vec<u8> {
    link.dialect.encode(&RoomResult { nothing: 1, ..RoomResult::default() })
}

/// Makes a request about a room.
pub async fn request(link: &Link, request: RoomRequest) -> Result<Response, Failure> {
    link.call(ClientRequest::Rooms(request)).await.map_err(|error| Failure::of(&error, Kind::Chatroom))
}

/// What happens if a client enters a room that does not exist.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum IfMissing {
    Create,
    Refuse,
}

pub async fn join(link: &Link, call: &Call, if_missing: IfMissing) -> Reply {
    let id = conversation(Kind::Chatroom.number().into(), &call.target)?.target;

    // Messages can arrive before the response.
    let is_new = link.tap.lock().rooms.enter(&id, link.now());
    let create = if_missing == IfMissing::Create;
    let entered = request(link, RoomRequest::Enter { room: id.clone(), count: Some(0), create }).await;
    if entered.is_err() && is_new {
        link.tap.lock().rooms.remove(&id);
    }
    let Response::RoomEntered { total, .. } = entered? else { return Err(Failure::INTERNAL) };

    let user = link.user().clone();
    let now = link.session.hub.now();
    let mutes =
        link.session.hub.read(move |view| mute_state(view, &user, &id, now)).await.unwrap_or_default();
    Ok(link.dialect.encode(&RoomResult { nothing: 1, member_count: total as i32, ..mutes }))
}

/// The fields that tell a user who enters a room about its mutes.
fn mute_state(view: View<'_>, user: &UserKey, id: &str, now: Timestamp) -> Result<RoomResult, StoreError> {
    let Ok(room) = user.sibling(id).map(|key| GroupKey::new(Kind::Chatroom, key)) else {
        return Ok(RoomResult::default());
    };
    let of_room = i32::from(read::group_setting(view, &room, GroupSetting::Muted)?.is_some());
    let in_all = i32::from(restrictions::mute_in_all(view, Kind::Chatroom, user, now)?.is_some());
    let in_room = i32::from(restrictions::mute_in_one(view, &room, user, now)?.is_some());
    let exempt = read::member_setting(view, &room, MemberSetting::MuteExempt, user.id())?.is_some().into();
    Ok(RoomResult { mutes: of_room | in_all << 1 | in_room << 2, exempt, ..RoomResult::default() })
}

pub async fn leave(link: &Link, call: &Call) -> Reply {
    request(link, RoomRequest::Leave(call.target.as_str().into())).await?;
    link.tap.lock().rooms.remove(&call.target);
    Ok(result(link))
}

/// The first pull gets the newest messages. If the client was in the room before, it gets those that it has
/// missed.
pub async fn pull(link: &Link, call: &Call) -> Reply {
    let RoomPull { sync_time, count } = link.dialect.decode(&call.payload)?;
    let client_time = sync_time.clamp(0, link.now());
    // A client has a time only if it has pulled from this room before, perhaps in an earlier session.
    let was_in_room = client_time > 0;
    let is_first =
        link.tap.lock().rooms.get(&call.target).ok_or(Failure::NOT_IN_ROOM)?.from_history.is_none();

    let mut old = Vec::new();
    let reads_history = if was_in_room { is_first } else { count > 0 };
    if reads_history {
        let room = conversation(Kind::Chatroom.number().into(), &call.target)?;
        let limit = if was_in_room { MAX_COUNT } else { count as usize };
        old = history::read(link, &room, Direction::Before(MessageId::MAX), limit).await?.messages;
        if was_in_room {
            let is_own = |message: &hongyan_core::model::Message| message.from == *link.user();
            old.retain(|item| {
                history::time(item) > client_time + TIME_OFFSET && !item.message().is_some_and(is_own)
            });
        }
    }

    let list = old.iter().filter_map(|item| messages::of_item(link.user(), item)).collect();
    let mut state = link.tap.lock();
    let room = state.rooms.get(&call.target).ok_or(Failure::NOT_IN_ROOM)?;
    if !old.is_empty() {
        room.from_history = Some(old.iter().map(|item| item.concerned().message).collect());
    }
    let page = room.page(link.user(), list, client_time);
    drop(state);
    Ok(link.dialect.encode(&page))
}

pub async fn members(link: &Link, call: &Call) -> Reply {
    let MembersQuery { count, order } = link.dialect.decode(&call.payload)?;
    let room = call.target.as_str().into();
    let limit = Some(count.clamp(0, MAX_MEMBERS) as u64);
    let info = request(link, RoomRequest::Info { room, limit, newest: order == NEWEST_FIRST }).await?;
    let Response::RoomInfo { total, members, .. } = info else { return Err(Failure::INTERNAL) };
    let user_infos =
        members.iter().map(|(id, joined)| Member { time: joined.millis() as i64, id: id.to_string() });
    Ok(link.dialect.encode(&Members { user_total_nums: total as i32, user_infos: user_infos.collect() }))
}
