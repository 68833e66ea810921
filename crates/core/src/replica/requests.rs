//! Serves the requests of users and of the server API.
//!
//! The requests of a session are served in order, most of them from memory. Some need a read of the store first, for example
//! the first message to a receiver. Such a request is tried, waits for the read, and is then tried again with its result.
//! The session's later requests wait until it is answered.
//!
//! A client can have several messages in flight. If one is refused temporarily, here or by the rate limiter, the later ones
//! must not overtake it. Each message therefore names its predecessor, and is refused unless that was the last one served.

use super::{
    Answer, Caller, Effect, Frame, IMPORT_LEVEL, MessageState, Query, Refused, Replica, Request,
    RoomEventKind, SessionId, Turn, rooms,
    sessions::Lookup,
    user::{MAX_GROUPS, User},
};
use crate::{
    access::{MAX_ID_AGE, MAX_ID_AHEAD},
    log::{
        Amend, Body, Draft, Event, Fact, FactKey, FactValue, GroupKey, GroupSetting, Membership, ReadMark,
        Recall,
    },
    model::{Clock, Flags, Kind, Message, UserId, UserKey},
    store::Result as StoreResult,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

/// How long the requests of a device wait for items that the device has and this node lacks, in microseconds.
const MAX_WAIT: u64 = 1_000_000;
/// The response while the node cannot write.
const CANNOT_WRITE: Refused = Refused::Busy(Duration::from_millis(500));
const TOO_MANY_ROOMS: Refused = Refused::Full { what: "chatrooms per session", max: rooms::MAX_ROOMS };
/// Acknowledgements that may wait for other nodes.
const MAX_REPLICATING: usize = 16_384;
/// Requests of the server API that may wait for a read of the store.
const MAX_LOOKUPS: usize = 4_096;
/// Requests of a session that may wait.
pub(super) const MAX_REQUESTS: usize = 256;

/// Requests that wait.
#[derive(Debug, Default)]
pub(super) struct Lookups {
    /// Requests of the server API that wait for a read of the store, by ticket.
    api: BTreeMap<u64, (UserKey, Request)>,
    /// Sessions whose requests wait for something other than the store.
    waiting: BTreeSet<SessionId>,
    /// Sessions whose requests wait because the store cannot be read at the moment.
    unread: BTreeSet<SessionId>,
}

/// The result of an attempt to serve a request.
pub(super) enum Attempt {
    /// It was answered, or will be once its item is stored.
    Answered,
    /// It needs a read of the store first.
    NeedsLookup(Query),
    /// It has to be tried again after the next batch, or later.
    Retry,
    /// The node is temporarily unable to write.
    Busy,
}

impl Request {
    /// The conversation in which it sends or streams a message, or sends a receipt.
    fn receiver(&self) -> Option<(Kind, &Arc<str>)> {
        match self {
            Self::Send(out) => Some((out.kind, &out.to)),
            Self::Piece(piece) => piece.message.as_ref().map(|out| (out.kind, &out.to)),
            Self::Read { conversation, .. } => Some((conversation.kind, &conversation.target)),
            _ => None,
        }
    }
}

impl Replica {
    pub(super) fn request(&mut self, turn: &mut Turn, caller: Caller, user: UserKey, mut request: Request) {
        // Checked when the message arrives, because it may have to wait until the store can be read.
        if let Request::Send(out) = &request {
            let (ahead, behind) = (out.cid.time().since(turn.now), turn.now.since(out.cid.time()));
            if ahead > MAX_ID_AHEAD || behind > if out.again { MAX_ID_AGE } else { MAX_ID_AHEAD } {
                return turn.push(Effect::Reply(caller, Err(Refused::BadTime { now: turn.now })));
            }
        }
        match caller {
            Caller::Session(id, r) => {
                let Some(session) = self.sessions.all.get_mut(&id) else { return };
                if session.requests.len() >= MAX_REQUESTS {
                    let busy = Refused::Busy(Duration::from_millis(200));
                    return turn.push(Effect::Reply(caller, Err(busy)));
                }
                if let Request::Send(out) = &mut request
                    && !out.flags.has(Flags::STATUS)
                {
                    out.again |= !self.sent.add(session.user, out.cid);
                }
                session.requests.push_back((r, request));
                if session.requests.len() == 1 {
                    self.serve(turn, id);
                }
            }
            Caller::Api(ticket) => match self.try_serve(turn, caller, &user, &request, None) {
                Attempt::Answered => {}
                Attempt::Busy => turn.push(Effect::Reply(caller, Err(CANNOT_WRITE))),
                Attempt::NeedsLookup(_) if self.lookups.api.len() >= MAX_LOOKUPS => {
                    let busy = Refused::Busy(Duration::from_millis(200));
                    turn.push(Effect::Reply(caller, Err(busy)));
                }
                Attempt::NeedsLookup(query) => {
                    self.lookups.api.insert(ticket, (user, request));
                    turn.push(Effect::Read(query));
                }
                Attempt::Retry => {
                    let busy = Refused::Busy(Duration::from_millis(200));
                    turn.push(Effect::Reply(caller, Err(busy)));
                }
            },
        }
    }

    /// Serves the requests of a session until one has to wait.
    fn serve(&mut self, turn: &mut Turn, id: SessionId) {
        loop {
            let Some(session) = self.sessions.all.get_mut(&id).filter(|of| !of.has_ended()) else { return };
            let Some(user) = self.sessions.users.get_mut(&session.user) else { return };
            user.follow_receivers(self.sessions.receiver_changes);
            // The device has items that this node lacks. Its requests may depend on them.
            if !self.writer.stored.includes_latest(&session.known)
                && turn.steady.since(session.started) < MAX_WAIT
            {
                self.lookups.waiting.insert(id);
                return;
            }
            let state = match session.lookup {
                Lookup::Running(_) => return,
                Lookup::Done(ref state) => Some(state.clone()),
                Lookup::None => None,
            };
            let Some((r, request)) = session.requests.pop_front() else { return };
            if let Request::Send(out) = &request
                && out.follows.is_some()
                && out.follows != session.last_message
            {
                turn.push(Effect::Reply(Caller::Session(id, r), Err(Refused::OutOfOrder)));
                continue;
            }
            let (key, changes) = (user.key.clone(), user.changes);
            let served = self.try_serve(turn, Caller::Session(id, r), &key, &request, state);
            let Some(session) = self.sessions.all.get_mut(&id) else { return };
            session.lookup = Lookup::None;
            match served {
                Attempt::Answered => {
                    if matches!(request, Request::Send(_)) {
                        session.last_message = Some(r);
                    }
                    continue;
                }
                Attempt::Busy => {
                    self.refuse(turn, id, r);
                    continue;
                }
                Attempt::NeedsLookup(query) => {
                    session.lookup = Lookup::Running(changes);
                    turn.push(Effect::Read(query));
                }
                Attempt::Retry => {
                    self.lookups.waiting.insert(id);
                }
            }
            session.requests.push_front((r, request));
            return;
        }
    }

    /// Retries the requests that wait for something other than the store.
    pub(super) fn serve_waiting(&mut self, turn: &mut Turn) {
        for id in std::mem::take(&mut self.lookups.waiting) {
            self.serve(turn, id);
        }
    }

    /// Repeats the reads that have failed.
    pub(super) fn read_again(&mut self, turn: &mut Turn) {
        for id in std::mem::take(&mut self.lookups.unread) {
            self.serve(turn, id);
        }
    }

    /// A read of the store has finished.
    pub(super) fn looked_up(&mut self, turn: &mut Turn, caller: Caller, state: StoreResult<MessageState>) {
        match caller {
            Caller::Api(ticket) => {
                let Some((user, request)) = self.lookups.api.remove(&ticket) else { return };
                let served = match state {
                    Ok(state) => self.try_serve(turn, caller, &user, &request, Some(state)),
                    Err(error) => return turn.push(Effect::Reply(caller, Err(error.into()))),
                };
                let busy = match served {
                    Attempt::Answered => return,
                    Attempt::Busy => CANNOT_WRITE,
                    Attempt::NeedsLookup(_) | Attempt::Retry => Refused::Busy(Duration::from_millis(200)),
                };
                turn.push(Effect::Reply(caller, Err(busy)));
            }
            Caller::Session(id, r) => {
                let Some(session) = self.sessions.all.get_mut(&id) else { return };
                let state = match state {
                    Ok(state) => state,
                    // If the request were refused, later messages of the device could overtake it.
                    Err(error) if error.is_temporary() => {
                        session.lookup = Lookup::None;
                        self.lookups.unread.insert(id);
                        return;
                    }
                    Err(error) => {
                        session.lookup = Lookup::None;
                        session.requests.pop_front();
                        turn.push(Effect::Reply(caller, Err(error.into())));
                        return self.serve(turn, id);
                    }
                };
                let is_allowed = !state.blocked && !state.is_stranger && !state.muted && !state.stopped;
                let asked = std::mem::replace(&mut session.lookup, Lookup::Done(state));
                if let Some((of, request)) = session.requests.front()
                    && let Some((kind, to)) = request.receiver()
                    && *of == r
                    && is_allowed
                    && let Some(user) = self.sessions.users.get_mut(&session.user)
                    && asked == Lookup::Running(user.changes)
                {
                    user.allow(kind, to.clone());
                }
                self.serve(turn, id);
            }
        }
    }

    fn try_serve(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        user: &UserKey,
        request: &Request,
        state: Option<MessageState>,
    ) -> Attempt {
        let answer = self.answer(turn, caller, user, request, state);
        answer.unwrap_or_else(|why| {
            turn.push(Effect::Reply(caller, Err(why)));
            Attempt::Answered
        })
    }

    fn answer(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        user: &UserKey,
        request: &Request,
        state: Option<MessageState>,
    ) -> Result<Attempt, Refused> {
        let answer = match request {
            Request::Send(out) => return self.send(turn, caller, user, out, state),
            Request::Recall { kind, to, id, extra, marks } => {
                let (from, to, extra, only) = (user.clone(), to.clone(), extra.clone(), Default::default());
                let recall =
                    Recall { from, kind: *kind, to, id: *id, extra, only, at: turn.now, marks: *marks };
                return self.recall(turn, caller, recall, state);
            }
            Request::RepeatRecall(recall) => {
                let recall = Recall { at: self.clock.tick(turn.now), ..Recall::clone(recall) };
                return Ok(self.accept(turn, caller, Body::Recall(recall), Answer::Done));
            }
            Request::Amend { conversation, id, change } => {
                return self.amend(turn, caller, user, (conversation, *id, change, false), state);
            }
            Request::Lock { conversation, id, content } => {
                let edit = Amend::Edit(content.clone());
                return self.amend(turn, caller, user, (conversation, *id, &edit, true), state);
            }
            Request::Piece(piece) => return self.write_piece(turn, caller, user, piece, state),
            Request::Streamed(id) => self.streamed(turn, user, *id)?,
            Request::Abandoned(all) => Answer::Streams(self.streams.abandoned(turn.steady, *all)),
            Request::Purge => {
                self.recent.clear();
                Answer::Done
            }
            Request::Read { conversation, upto, newest, removed } => {
                let (user, conversation, upto) = (user.clone(), conversation.clone(), upto.clone());
                let mark =
                    ReadMark { user, conversation, upto, newest: *newest, removed: *removed, at: turn.now };
                return Ok(self.mark_read(turn, caller, mark, state));
            }
            Request::Set { key, value, replaces } => {
                self.require_level(turn, key.level(), &[])?;
                let now = self.clock.tick(turn.now);
                let at = match (key, value) {
                    // The latest fact wins. Of two concurrent revocations, that has to be the one which covers more tokens.
                    (FactKey::TokensBefore(_), Some(FactValue::Time(before))) => now.min(*before),
                    _ => now,
                };
                let fact = Fact { at: at.max(replaces.plus(1)), value: value.clone() };
                let attempt = self.accept(turn, caller, Body::Fact(key.clone(), fact), Answer::Done);
                if let (Attempt::Answered, FactKey::Group(GroupSetting::Created, room)) = (&attempt, key)
                    && (value.is_some() || replaces.0 > 0)
                {
                    let kind = if value.is_some() { RoomEventKind::Created } else { RoomEventKind::Closed };
                    self.rooms.report(room, (*user != room.key).then(|| user.id()), kind);
                }
                return Ok(attempt);
            }
            Request::Event(event) => {
                self.require_level(turn, Event::LEVEL, &[])?;
                let event = Event { at: self.clock.tick(turn.now), ..Event::clone(event) };
                return Ok(self.accept(turn, caller, Body::Event(Box::new(event)), Answer::Done));
            }
            Request::Revise(key, value, replaces) => {
                let fact = Fact { at: replaces.plus(1), value: Some(value.clone()) };
                return Ok(self.accept(turn, caller, Body::Fact(key.clone(), fact), Answer::Done));
            }
            Request::Withdraw(key, replaces) => {
                let fact = Fact { at: replaces.plus(1), value: None };
                return Ok(self.accept(turn, caller, Body::Fact(key.clone(), fact), Answer::Done));
            }
            Request::Member { kind, group, joined } => {
                let at = self.clock.tick(turn.now);
                let change =
                    Membership { kind: *kind, user: user.clone(), group: group.clone(), at, joined: *joined };
                return Ok(self.accept(turn, caller, Body::Membership(change), Answer::Done));
            }
            Request::Import(message) => {
                if !message.is_imported() || message.at.since(turn.now) > Clock::MAX_SKEW {
                    return Err(Refused::BadTime { now: turn.now });
                }
                self.require_level(turn, IMPORT_LEVEL, &[])?;
                return Ok(self.accept(turn, caller, Body::Message(Message::clone(message)), Answer::Done));
            }
            Request::JoinAt(GroupKey { kind, key }, at) | Request::LeaveAt(GroupKey { kind, key }, at) => {
                let change = Membership {
                    kind: *kind,
                    user: user.clone(),
                    group: key.id().into(),
                    at: *at,
                    joined: matches!(request, Request::JoinAt(..)),
                };
                return Ok(self.accept(turn, caller, Body::Membership(change), Answer::Done));
            }
            Request::Level { level, without } => {
                self.require_level(turn, *level, without).map(|()| Answer::Done)?
            }
            Request::MayJoin if self.sessions.users.get(&UserId::of(user)).is_none_or(User::may_join) => {
                Answer::Done
            }
            Request::MayJoin => {
                return Err(Refused::Full { what: "groups and discussions per user", max: MAX_GROUPS });
            }
            Request::Watch(users) => {
                if let Caller::Session(id, _) = caller
                    && let Some(session) = self.sessions.all.get_mut(&id)
                {
                    let online = self.online.watch(id, &session.watching, users);
                    session.watching = users.iter().map(UserId::of).collect();
                    Answer::Online(online)
                } else {
                    self.who_is_online(users)
                }
            }
            Request::Online(users) => self.who_is_online(users),
            Request::EnterRoom { session, room, stays } => {
                let at = self.clock.tick(turn.now);
                self.sessions.check_again(UserId::of(user), Kind::Chatroom, Some(room.key.id()));
                if self.sessions.all.contains_key(session)
                    && !self.rooms.enter(*session, user.id(), room, *stays, at)
                {
                    return Err(TOO_MANY_ROOMS);
                }
                Answer::Done
            }
            Request::EnterRoomEverywhere(room) => {
                for peer in self.replication.linked() {
                    turn.send(peer, Frame::EnterRoom(user.clone(), room.clone()));
                }
                self.enter_room(turn, user, room).then_some(Answer::Done).ok_or(TOO_MANY_ROOMS)?
            }
            Request::LeaveRoom(session, room) => {
                let at = self.clock.tick(turn.now);
                self.rooms.leave(*session, room, at);
                Answer::Done
            }
            Request::RoomMembers { room, limit, newest } => {
                let (total, members) = self.rooms.members(room.conversation(), *limit, *newest);
                Answer::Room { total, members }
            }
            Request::InRoom(room, users) => {
                let id = room.conversation();
                Answer::Online(users.iter().filter(|user| self.rooms.is_member(id, user)).cloned().collect())
            }
        };
        turn.push(Effect::Reply(caller, Ok(answer)));
        Ok(Attempt::Answered)
    }

    /// Writes an item, and answers once it is stored.
    pub(super) fn accept(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        draft: impl Into<Draft>,
        answer: Answer,
    ) -> Attempt {
        let full = self.writer.pending_bytes() > self.options.pending
            || self.acknowledgements.replicating() > MAX_REPLICATING;
        let draft = draft.into();
        // Before the node is ready, it may continue an epoch of which its disk has lost items.
        if full || !self.is_ready() || !self.has_space_for(draft.body()) {
            return Attempt::Busy;
        }
        match self.writer.accept(draft) {
            Some(item) if self.options.fault == Some(super::Fault::AnswerEarly) => {
                drop(item);
                turn.push(Effect::Reply(caller, Ok(answer)));
            }
            Some(item) => self.acknowledgements.wait(turn, &item, caller, answer),
            None => {
                turn.push(Effect::Reply(caller, Err(Refused::Invalid("the request is too large".into()))));
            }
        }
        Attempt::Answered
    }

    /// Refuses the request `r` and all queued messages of the session. This avoids a store lookup for each of them.
    fn refuse(&mut self, turn: &mut Turn, id: SessionId, r: u64) {
        let mut refuse = |r| turn.push(Effect::Reply(Caller::Session(id, r), Err(CANNOT_WRITE)));
        refuse(r);
        let Some(session) = self.sessions.all.get_mut(&id) else { return };
        session.requests.retain(|(r, request)| {
            let is_message = matches!(request, Request::Send(_));
            if is_message {
                refuse(*r);
            }
            !is_message
        });
    }

    fn who_is_online(&self, users: &[UserKey]) -> Answer {
        let online = users.iter().filter(|user| self.online.is_online(UserId::of(user)));
        Answer::Online(online.map(|user| user.id().into()).collect())
    }

    /// Lets all sessions of a user on this node enter a chatroom. Returns `false` if one of them is in too many rooms.
    pub(super) fn enter_room(&mut self, turn: &Turn, user: &UserKey, room: &GroupKey) -> bool {
        let (at, id) = (self.clock.tick(turn.now), UserId::of(user));
        // The room may have been muted while the user was not in it.
        self.sessions.check_again(id, Kind::Chatroom, Some(room.key.id()));
        self.sessions
            .live(id)
            .filter(|session| !self.rooms.enter(*session, user.id(), room, false, at))
            .count()
            == 0
    }
}
