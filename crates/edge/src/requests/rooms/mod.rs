//! Requests about chatrooms.
//!
//! A session *enters* a room, and then gets its messages. A restricted room lets a session enter only if its
//! token names it.

mod attributes;

use super::{
    Result,
    cost::Price,
    fields::{PageSizes, page_size_or_zero},
    tasks::{self, Converted},
    texts::{Text, Texts},
    topics::{Topic, all},
};
use crate::{
    protocol::{
        Response, RoomRequest,
        errors::{ClientError, Code},
    },
    session::Session,
};
use attributes::SetAttribute;
use hongyan_core::{
    log::{GroupKey, GroupSetting, MemberSetting},
    model::{Conversation, Kind, MessageId, Timestamp, UserId, UserKey},
    read::{
        self, Direction, HistoryPage, View,
        restrictions::{self, Reason, Restriction},
    },
    replica::{Answer, MAX_ROOMS, Refused, Request, TOO_MANY_ROOMS, VisitorNames},
    rights::{Action, Rights, Rule},
    store::StoreError,
};
use std::{sync::Arc, time::Duration};

/// Soft limit for the size of the messages that a new member gets, in bytes.
const MESSAGE_BYTES: usize = 256 << 10;

const ROOM_MESSAGES_PAGE: PageSizes = PageSizes { default: 10, max: 50 };
const ROOM_MEMBERS_PAGE: PageSizes = PageSizes { default: 20, max: 500 };

impl Topic for RoomRequest {
    fn allows(&self, rights: &Rights) -> Result<(), Refused> {
        match self {
            Self::Enter { room, .. } | Self::Info { room, .. } => rights.check(Action::ReadRoom(room)),
            Self::Leave(_) => Ok(()),
            Self::SetAttribute { room, .. } => {
                all(rights, &[Action::Write(Kind::Chatroom, room), Action::Guarded(Rule::RoomAttributes)])
            }
        }
    }

    fn price(&self) -> Price {
        match self {
            // Entering stores nothing, but causes an event.
            Self::Enter { .. } => Price::rate(Price::items(1).cost).seen().despite_backlog(),
            Self::Leave(_) | Self::Info { .. } => Price::default(),
            Self::SetAttribute { key, value, .. } => {
                Price::items(1).with_bytes(key.len() + value.as_deref().map_or(0, str::len)).seen()
            }
        }
    }

    fn texts(&mut self) -> Texts<'_> {
        match self {
            Self::SetAttribute { room, key, value: Some(value), .. } => {
                let room = Conversation { kind: Kind::Chatroom, target: room.clone() };
                (Some(room), vec![Text::Key(key), Text::Plain("hongyan:attribute", value)])
            }
            Self::SetAttribute { value: None, .. }
            | Self::Enter { .. }
            | Self::Leave(_)
            | Self::Info { .. } => Texts::default(),
        }
    }

    fn convert(self, session: &Arc<Session>, r: u64) -> Converted {
        match self {
            Self::Enter { room, count, create } => {
                let count = page_size_or_zero(count, ROOM_MESSAGES_PAGE)?;
                tasks::read(session, r, enter(session.clone(), room, count, create))
            }
            Self::Leave(room) => tasks::read(session, r, leave(session.clone(), room)),
            Self::Info { room, limit, newest } => {
                let limit = page_size_or_zero(limit, ROOM_MEMBERS_PAGE)?;
                tasks::read(session, r, info(session.clone(), room, limit, newest))
            }
            Self::SetAttribute { room, key, value, force, auto_delete } => {
                let change = SetAttribute { key, value, force, auto_delete };
                tasks::read(session, r, attributes::set(session.clone(), room, change))
            }
        }
    }
}

fn key(session: &Session, room: &str) -> Result<GroupKey> {
    let key = session.client.user.sibling(room).map_err(|bad| ClientError::field("target", bad))?;
    Ok(GroupKey::new(Kind::Chatroom, key))
}

async fn call(session: &Session, request: Request) -> Result<Answer> {
    let answer = session.hub.call(session.client.user.clone(), request).await;
    answer.map_err(|why| (&why).into())
}

/// The error for an answer of the state machine that does not fit its request.
fn wrong_answer() -> ClientError {
    ClientError::new(Code::Internal, "wrong answer")
}

/// What happens if a session wants to enter a room that does not exist.
#[derive(Clone, Copy, PartialEq, Eq)]
enum IfMissing {
    Create,
    Refuse,
}

/// What decides whether a user may enter a room.
struct Admission {
    exists: bool,
    ban: Option<Restriction>,
    /// Whether the user remains a member without a session.
    stays: bool,
    needs_token: bool,
    slow_mode: Duration,
}

impl Admission {
    async fn load(session: &Session, room: &GroupKey) -> Result<Self> {
        let room = room.clone();
        let user = session.client.user.clone();
        let now = session.hub.now();
        Ok(session.hub.read(move |view| Self::read(view, &room, user.id(), now)).await?)
    }

    fn read(view: View<'_>, room: &GroupKey, user: &str, now: Timestamp) -> Result<Self, StoreError> {
        Ok(Self {
            exists: read::group_setting(view, room, GroupSetting::Created)?.is_some(),
            ban: restrictions::ban(view, room, user, now)?,
            stays: read::member_setting(view, room, MemberSetting::Stays, user)?.is_some(),
            needs_token: read::group_setting(view, room, GroupSetting::NeedsToken)?.is_some(),
            slow_mode: read::slow_mode(view, room)?,
        })
    }

    /// Fails if the session may not enter the room.
    fn check(&self, session: &Session, room: &str, if_missing: IfMissing) -> Result<()> {
        let rights = session.rights();
        if self.needs_token && !rights.names_room(room) {
            return Err((&NEEDS_TOKEN).into());
        }
        if !self.exists {
            // A session that may only read the room does not create it.
            if if_missing == IfMissing::Refuse || !rights.may(Action::Write(Kind::Chatroom, room)) {
                return Err(ClientError::new(Code::NotFound, "there is no such chatroom"));
            }
            rights.check(Action::Guarded(Rule::CreateRooms)).map_err(|why| ClientError::from(&why))?;
        }
        if self.ban.is_some() {
            return Err(ClientError::new(Code::Banned, "the user is banned from this chatroom"));
        }
        Ok(())
    }
}

pub(super) const NEEDS_TOKEN: Refused =
    Refused::OutOfScope("the id of this chatroom in rooms, because the room is restricted");

/// The chatrooms that a session has entered.
pub(super) async fn entered(session: &Session) -> Result<Vec<GroupKey>> {
    match call(session, Request::RoomsOf(session.id)).await? {
        Answer::Rooms(rooms) => Ok(rooms),
        _ => Err(wrong_answer()),
    }
}

/// Whether a chatroom needs a token that names it, and that of the session does not.
pub(super) async fn is_restricted_for(session: &Session, room: &GroupKey) -> Result<bool> {
    let key = room.clone();
    let setting = session.hub.read(move |view| read::group_setting(view, &key, GroupSetting::NeedsToken));
    Ok(setting.await?.is_some() && !session.rights().names_room(room.key.id()))
}

/// Fails if a conversation is a chatroom that the session may read only after it has entered. Every read of a
/// chatroom passes here.
///
/// # Errors
/// If the room is restricted, the policy requires entering, or the store cannot be read.
pub async fn check_readable(session: &Session, conversation: &Conversation) -> Result<()> {
    if conversation.kind != Kind::Chatroom {
        return Ok(());
    }

    let room = key(session, &conversation.target)?;
    let refusal = if is_restricted_for(session, &room).await? {
        Some(NEEDS_TOKEN)
    } else {
        session.rights().check(Action::Guarded(Rule::OpenRooms)).err()
    };
    match refusal {
        Some(why) if !entered(session).await?.contains(&room) => Err((&why).into()),
        _ => Ok(()),
    }
}

/// What keeps the session from reading a chatroom, even if it asks to enter. `None` if nothing does.
pub(super) async fn keeps_out(session: &Session, room: &GroupKey) -> Result<Option<Restriction>> {
    let id = room.key.id();
    if !session.rights().may(Action::ReadRoom(id)) {
        return Ok(Some(Restriction::lasting(Reason::OutOfScope)));
    }

    let admission = Admission::load(session, room).await?;
    let Err(refusal) = admission.check(session, id, IfMissing::Create) else { return Ok(None) };
    if admission.ban.is_some() {
        return Ok(admission.ban);
    }
    // A session that is in the room already can read it, because the back end can put anybody into a
    // restricted room.
    if entered(session).await?.contains(room) {
        return Ok(None);
    }
    let reason = if refusal.code == Code::OutOfScope { Reason::OutOfScope } else { Reason::NotMember };
    Ok(Some(Restriction::lasting(reason)))
}

/// The wait that the slow mode of a chatroom imposes on the user now.
pub(super) async fn slow_mode(session: &Session, room: &GroupKey) -> Result<Option<Restriction>> {
    let key = room.clone();
    let interval = session.hub.read(move |view| read::slow_mode(view, &key)).await?;
    if interval.is_zero() || !session.rights().is_slowed_in(room.key.id()) {
        return Ok(None);
    }

    let Answer::Wait(wait) = call(session, Request::SlowModeWait(room.clone(), interval)).await? else {
        return Err(wrong_answer());
    };
    if wait.is_zero() {
        return Ok(None);
    }
    Ok(Some(Restriction { reason: Reason::SlowMode, until: session.hub.now().plus(wait) }))
}

/// Creates a chatroom that the session is about to enter. Fails if the session is in too many rooms to enter
/// another.
async fn open(session: &Session, room: &GroupKey) -> Result<()> {
    if entered(session).await?.len() >= MAX_ROOMS {
        return Err((&TOO_MANY_ROOMS).into());
    }
    Ok(session.hub.open_room(&session.client.user, room).await?)
}

/// Enters a room. The response has its attributes, and up to `count` of its newest messages.
///
/// The steps: check the admission, create the room if necessary, enter it, check the admission again, and
/// read the response.
async fn enter(session: Arc<Session>, room: Arc<str>, count: usize, create: bool) -> Result {
    let user = &session.client.user;
    let key = key(&session, &room)?;
    let first = Admission::load(&session, &key).await?;
    first.check(&session, &room, if create { IfMissing::Create } else { IfMissing::Refuse })?;
    session.edge.features.webhooks.wait_for_turn(user, &key).await;

    // A user enters one room at a time. Another request of the same user could otherwise take the session's
    // last place for a room between the creation of this room and entering it.
    let turn = session.edge.counting.acquire(UserId::of(user)).await;
    if !first.exists {
        open(&session, &key).await?;
    }
    let introduction = session.login.introduction.as_deref().filter(|_| session.is_unregistered());
    let name = introduction.and_then(|introduction| introduction.name.clone());
    call(&session, Request::EnterRoom { session: session.id, room: key.clone(), stays: first.stays, name })
        .await?;
    drop(turn);

    // A ban or the closing of the room removes only the sessions that are in it. One that came between the
    // first check and entering has missed this session, so check again.
    let admission = Admission::load(&session, &key).await?;
    if let Err(error) = admission.check(&session, &room, IfMissing::Refuse) {
        call(&session, Request::LeaveRoom(session.id, key)).await?;
        return Err(error);
    }

    let Answer::Room { total, .. } =
        call(&session, Request::RoomMembers { room: key.clone(), limit: 0, newest: false }).await?
    else {
        return Err(wrong_answer());
    };

    let user = user.clone();
    let now = session.hub.now();
    let read = session.hub.read(move |view| {
        let page = newest_messages(view, &key, &user, count, now)?;
        Ok((page, read::attributes(view, &key)?))
    });
    let (HistoryPage { messages, next }, attributes) = read.await?;

    let more = next.is_some() && messages.len() < count;
    Ok(Response::RoomEntered { messages, more, total, attributes, slow_mode: admission.slow_mode })
}

/// Up to `count` of the newest messages of a room. Empty if the user may not read them.
fn newest_messages(
    view: View<'_>,
    room: &GroupKey,
    user: &UserKey,
    count: usize,
    now: Timestamp,
) -> Result<HistoryPage, StoreError> {
    match read::readable(view, room, user.id(), now)? {
        Some(access) if count > 0 => {
            let reader = view.reader(user)?.in_group(&access);
            let from_newest = Direction::Before(MessageId::MAX);
            read::history(view, room.conversation(), reader, from_newest, count, MESSAGE_BYTES)
        }
        _ => Ok(HistoryPage::default()),
    }
}

async fn leave(session: Arc<Session>, room: Arc<str>) -> Result {
    let key = key(&session, &room)?;
    call(&session, Request::LeaveRoom(session.id, key)).await.map(Response::Answer)
}

/// Fails unless the user is in the room.
async fn check_member(session: &Session, key: &GroupKey) -> Result<()> {
    let user: Arc<str> = session.client.user.id().into();
    match call(session, Request::InRoom(key.clone(), vec![user])).await? {
        Answer::Online(members) if !members.is_empty() => Ok(()),
        _ => Err(ClientError::new(Code::NotMember, "the user is not in this chatroom")),
    }
}

async fn info(session: Arc<Session>, room: Arc<str>, limit: usize, newest: bool) -> Result {
    let key = key(&session, &room)?;
    check_member(&session, &key).await?;
    check_readable(&session, &key.named()).await?;

    let rights = session.rights();
    let lists_members =
        rights.may(Action::Guarded(Rule::OpenRooms)) || rights.may(Action::ModerateRoom(&room));
    let limit = if lists_members { limit } else { 0 };
    let Answer::Room { total, members, mut names } =
        call(&session, Request::RoomMembers { room: key.clone(), limit, newest }).await?
    else {
        return Err(wrong_answer());
    };

    // A moderator has to know who the listed members are, so the session may now look up their names.
    if rights.may(Action::ModerateRoom(&room)) {
        let mut people = session.people.lock();
        for member in members.iter().filter_map(|(id, _)| key.key.sibling(id).ok()) {
            people.introduce(&member);
        }
    } else if !rights.may(Action::Guarded(Rule::Lookup)) {
        names.clear();
    }

    let read =
        session.hub.read(move |view| Ok((unregistered(view, &key, names)?, read::attributes(view, &key)?)));
    let (names, attributes) = read.await?;
    Ok(Response::RoomInfo { total, members, names, attributes })
}

/// Omits the visitors who have been registered since they entered.
fn unregistered(view: View<'_>, room: &GroupKey, names: VisitorNames) -> Result<VisitorNames, StoreError> {
    let mut visitors = VisitorNames::new();
    for (id, name) in names {
        let Ok(user) = room.key.sibling(&id) else { continue };
        if read::profile(view, &user)?.registered.is_none() {
            visitors.insert(id, name);
        }
    }
    Ok(visitors)
}
