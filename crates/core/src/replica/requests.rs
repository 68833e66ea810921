//! Serves requests: those of a session in order, and those of the server API as they arrive.
//!
//! Most requests are served from memory. Some need a *lookup*, a read of the store,
//! first, for example the first message to a receiver. Such a request is tried, waits for the read, and is
//! then tried again with its result. The session's later requests wait until it is answered.
//!
//! A client can have several messages in flight. If one is refused temporarily, here or by the rate limiter,
//! the later ones must not overtake it. Each message therefore names its predecessor, and is refused unless
//! that was the last one served.
//!
//! Next, `answering` dispatches each request by its kind. A message goes to `messages::sending`, and returns
//! to [`Replica::accept`] here, which passes it to `writer`.

pub(super) mod acknowledgements;
mod answering;
mod hang_ups;

use super::{
    Answer, CallAnswer, Caller, Effect, Fault, MessageState, Outgoing, Query, Refused, Replica, Request,
    SessionId, Turn, sessions::Lookup,
};
use crate::{
    access::{MAX_ID_AGE, MAX_ID_AHEAD},
    log::{Amend, Draft},
    model::{Conversation, Flags, Kind, Message, MessageId, Timestamp, UserKey},
    store::Result as StoreResult,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::ControlFlow,
    sync::Arc,
    time::Duration,
};

/// For this time after a session has begun, its requests wait for items that the device has and this node
/// lacks.
const MAX_WAIT: Duration = Duration::from_secs(1);
/// The response while the node cannot write.
const CANNOT_WRITE: Refused = Refused::Busy(Duration::from_millis(500));
/// The response to a request that would have to wait, and cannot.
const CANNOT_WAIT: Refused = Refused::Busy(Duration::from_millis(200));
/// Maximum number of answers that wait until other nodes have their items.
const MAX_REPLICATING: usize = 16_384;
/// Maximum number of requests of the server API that wait for a read of the store.
const MAX_LOOKUPS: usize = 4_096;
/// Maximum number of queued requests of a session.
pub(super) const MAX_REQUESTS: usize = 256;

/// Requests that wait.
#[derive(Debug, Default)]
pub(super) struct Lookups {
    /// Requests of the server API that wait for a read of the store, by *ticket*: the number in
    /// [`Caller::Api`].
    api: BTreeMap<u64, (UserKey, Request)>,
    /// Sessions whose requests wait for something other than a read, such as items that this node lacks. They
    /// are tried again after each stored batch of items, and periodically.
    waiting: BTreeSet<SessionId>,
    /// Sessions whose requests wait because the store cannot be read at the moment.
    failed_reads: BTreeSet<SessionId>,
    /// The hang-ups of sessions that have ended.
    hang_ups: hang_ups::HangUps,
}

/// A request of a user's device about the call whose record has this id.
#[derive(Clone, Copy)]
pub(super) struct CallRequest<'a> {
    pub caller: Caller,
    pub user: &'a UserKey,
    pub conversation: &'a Conversation,
    pub id: MessageId,
}

/// The result of an attempt to serve a request.
pub(super) enum Attempt {
    /// It was answered or refused, or will be answered once its item is stored.
    Answered,
    /// It was refused in a way that tells the client to repeat it. The session's later messages must not
    /// overtake it, so it does not become the session's `last_message`.
    Postponed,
    /// It needs a read of the store first.
    NeedsLookup(Query),
    /// It has to be tried again after the next batch of items is stored, or later.
    Retry,
    /// The node is temporarily unable to write.
    Busy,
}

/// A request to amend a message, for example by an edit or a reaction: [`Request::Amend`] or
/// [`Request::Lock`].
#[derive(Clone, Copy)]
pub(super) struct AmendRequest<'a> {
    pub conversation: &'a Conversation,
    /// The id of the message.
    pub id: MessageId,
    pub change: &'a Amend,
    /// Whether the change also locks the message against clients.
    pub locks: bool,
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

impl Outgoing {
    /// Whether the time in the client's id is close enough to `now`: within `MAX_ID_AHEAD`, in both
    /// directions. The id of a repeated message (`again`) may be older.
    fn has_plausible_time(&self, now: Timestamp) -> bool {
        let written = self.cid.time();
        let max_age = if self.again { MAX_ID_AGE } else { MAX_ID_AHEAD };
        written.since(now) <= MAX_ID_AHEAD && now.since(written) <= max_age
    }
}

impl Replica {
    /// A request has arrived.
    pub(super) fn request(&mut self, turn: &mut Turn, caller: Caller, user: UserKey, request: Request) {
        // After a jump of the system clock, this node's time may be wrong. The refusal `BadTime` below would
        // pass that time to the client, which would adopt it.
        if self.wall.has_jumped()
            && matches!(request, Request::Send(_) | Request::Dial(_) | Request::Piece(_))
        {
            return turn.push(Effect::Reply(caller, Err(CANNOT_WRITE)));
        }
        // The time of the id is checked on arrival, because the message may then wait a long time for the
        // store.
        if let Request::Send(message) | Request::Dial(message) = &request
            && !message.has_plausible_time(turn.now)
        {
            return turn.push(Effect::Reply(caller, Err(Refused::BadTime { now: turn.now })));
        }

        match caller {
            Caller::Session(id, number) => self.enqueue_request(turn, id, number, request),
            Caller::Api(ticket) => self.serve_api(turn, ticket, user, request),
        }
    }

    /// Queues the request of a session, and serves it unless earlier ones wait.
    fn enqueue_request(&mut self, turn: &mut Turn, id: SessionId, number: u64, mut request: Request) {
        let Some(session) = self.sessions.all.get_mut(&id) else { return };
        if session.requests.len() >= MAX_REQUESTS {
            return turn.push(Effect::Reply(Caller::Session(id, number), Err(CANNOT_WAIT)));
        }

        // A client can repeat a message without setting `again`, so `sent` remembers the clients' ids
        // (`cid`). Status messages, such as typing indicators, are not stored and need no such check.
        if let Request::Send(message) | Request::Dial(message) = &mut request
            && !message.flags.has(Flags::STATUS)
        {
            let is_new = self.sent.add(session.user, message.cid);
            message.again |= !is_new;
        }

        session.requests.push_back((number, request));
        if session.requests.len() == 1 {
            self.serve(turn, id);
        }
    }

    /// Serves a request of the server API. If it would have to wait for anything but a read of the store, it
    /// is refused as busy.
    fn serve_api(&mut self, turn: &mut Turn, ticket: u64, user: UserKey, request: Request) {
        let caller = Caller::Api(ticket);
        match self.try_serve(turn, caller, &user, &request, None) {
            Attempt::Answered | Attempt::Postponed => {}
            Attempt::Busy => turn.push(Effect::Reply(caller, Err(CANNOT_WRITE))),
            Attempt::NeedsLookup(query) if self.lookups.api.len() < MAX_LOOKUPS => {
                self.lookups.api.insert(ticket, (user, request));
                turn.push(Effect::Read(query));
            }
            Attempt::NeedsLookup(_) | Attempt::Retry => turn.push(Effect::Reply(caller, Err(CANNOT_WAIT))),
        }
    }

    /// Serves the requests of a session until one has to wait.
    fn serve(&mut self, turn: &mut Turn, id: SessionId) {
        while self.serve_first(turn, id).is_continue() {}
    }

    /// Serves the first request of a session. Breaks if there is none, or if it has to wait.
    ///
    /// The request is taken from the queue for the attempt, and put back if it has to wait.
    fn serve_first(&mut self, turn: &mut Turn, id: SessionId) -> ControlFlow<()> {
        let Some(session) = self.sessions.all.get_mut(&id).filter(|session| !session.has_ended()) else {
            return ControlFlow::Break(());
        };
        let Some(user) = self.sessions.users.get_mut(&session.user) else { return ControlFlow::Break(()) };
        // Drop the user's cached permissions for private messages if a change, such as a new white list, may
        // have ended them.
        user.follow_receivers(self.sessions.receiver_changes);
        user.follow_bans(self.sessions.bans);

        // The requests may depend on items that the device got from another node, and that this node lacks.
        // `known` is the version vector with which the device connected. `steady` is a monotonic time.
        let is_device_ahead = !self.writer.stored.includes_latest(&session.known);
        if is_device_ahead && turn.steady.since(session.started) < MAX_WAIT {
            self.lookups.waiting.insert(id);
            return ControlFlow::Break(());
        }

        let state = match &session.lookup {
            Lookup::Running(_) => return ControlFlow::Break(()),
            Lookup::Done(state) => Some(state.clone()),
            // `answer_replicated` continues with these requests.
            Lookup::None if session.is_cursor_overdue() => return ControlFlow::Break(()),
            Lookup::None => None,
        };
        let Some((number, request)) = session.requests.pop_front() else { return ControlFlow::Break(()) };
        let caller = Caller::Session(id, number);

        // A message must not overtake a predecessor that was refused temporarily. Both fields are request
        // numbers. `last_message` advances only when a message is accepted or refused for good.
        if let Request::Send(message) = &request
            && message.follows.is_some()
            && message.follows != session.last_message
        {
            turn.push(Effect::Reply(caller, Err(Refused::OutOfOrder)));
            return ControlFlow::Continue(());
        }

        let user_key = user.key.clone();
        let user_changes = user.changes;
        let attempt = self.try_serve(turn, caller, &user_key, &request, state);

        let Some(session) = self.sessions.all.get_mut(&id) else { return ControlFlow::Break(()) };
        session.lookup = Lookup::None;
        match attempt {
            Attempt::Answered => {
                if matches!(request, Request::Send(_)) {
                    session.last_message = Some(number);
                }
                ControlFlow::Continue(())
            }
            Attempt::Postponed => ControlFlow::Continue(()),
            Attempt::Busy => {
                self.refuse_messages(turn, id, number);
                ControlFlow::Continue(())
            }
            Attempt::NeedsLookup(query) => {
                session.lookup = Lookup::Running(user_changes);
                session.requests.push_front((number, request));
                turn.push(Effect::Read(query));
                ControlFlow::Break(())
            }
            Attempt::Retry => {
                session.requests.push_front((number, request));
                self.lookups.waiting.insert(id);
                ControlFlow::Break(())
            }
        }
    }

    /// Retries the requests that wait for something other than a read.
    pub(super) fn serve_waiting(&mut self, turn: &mut Turn) {
        for id in std::mem::take(&mut self.lookups.waiting) {
            self.serve(turn, id);
        }
        self.serve_hang_ups(turn);
    }

    /// Sends the answers that no longer wait for other nodes, and continues with what has waited for them.
    pub(super) fn answer_replicated(&mut self, turn: &mut Turn) {
        for (id, item) in self.acknowledgements.advance(turn, &self.replication) {
            if self.sessions.answered(turn, id, item) {
                self.serve(turn, id);
            }
        }
    }

    /// Repeats the reads that have failed.
    pub(super) fn read_again(&mut self, turn: &mut Turn) {
        for id in std::mem::take(&mut self.lookups.failed_reads) {
            self.serve(turn, id);
        }
    }

    /// A read of the store has finished.
    pub(super) fn looked_up(&mut self, turn: &mut Turn, caller: Caller, state: StoreResult<MessageState>) {
        match caller {
            Caller::Api(ticket) => self.resume_api(turn, ticket, state),
            Caller::Session(id, number) => self.resume_session(turn, id, number, state),
        }
    }

    /// Tries a request of the server API a second and last time, with the result of its read.
    fn resume_api(&mut self, turn: &mut Turn, ticket: u64, state: StoreResult<MessageState>) {
        let caller = Caller::Api(ticket);
        let Some((user, request)) = self.lookups.api.remove(&ticket) else { return };

        let refusal = match state {
            Ok(state) => match self.try_serve(turn, caller, &user, &request, Some(state)) {
                Attempt::Answered | Attempt::Postponed => return,
                Attempt::Busy => CANNOT_WRITE,
                Attempt::NeedsLookup(_) | Attempt::Retry => CANNOT_WAIT,
            },
            Err(error) => error.into(),
        };
        turn.push(Effect::Reply(caller, Err(refusal)));
    }

    /// Continues with the requests of a session, after the read for the request `number`.
    fn resume_session(
        &mut self,
        turn: &mut Turn,
        id: SessionId,
        number: u64,
        state: StoreResult<MessageState>,
    ) {
        let Some(session) = self.sessions.all.get_mut(&id) else { return };
        let state = match state {
            Ok(state) => state,
            // The request stays first in the queue, and `read_again` retries it. If it were refused, later
            // messages of the device could overtake it.
            Err(error) if error.is_temporary() => {
                session.lookup = Lookup::None;
                self.lookups.failed_reads.insert(id);
                return;
            }
            Err(error) => {
                session.lookup = Lookup::None;
                session.requests.pop_front();
                turn.push(Effect::Reply(Caller::Session(id, number), Err(error.into())));
                return self.serve(turn, id);
            }
        };

        let may_cache = state.barriers.may_be_cached();
        let finished_lookup = std::mem::replace(&mut session.lookup, Lookup::Done(state));

        // Cache the permission, so that the next message needs no read. Not if the user's blocks or mutes
        // have changed during the read, because the result may then be outdated.
        if may_cache
            && let Some((first, request)) = session.requests.front()
            && *first == number
            && let Some((kind, to)) = request.receiver()
            && let Some(user) = self.sessions.users.get_mut(&session.user)
            && finished_lookup == Lookup::Running(user.changes)
        {
            user.allow(kind, to.clone());
        }

        self.serve(turn, id);
    }

    /// Tries to serve a request, and replies if it is refused. `state` is the result of its read, if it has
    /// had one.
    fn try_serve(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        user: &UserKey,
        request: &Request,
        state: Option<MessageState>,
    ) -> Attempt {
        match self.answer(turn, caller, user, request, state) {
            Ok(attempt) => attempt,
            Err(refusal) => {
                let client_will_repeat = matches!(refusal, Refused::BadTime { .. } | Refused::SlowMode(_));
                turn.push(Effect::Reply(caller, Err(refusal)));
                if client_will_repeat { Attempt::Postponed } else { Attempt::Answered }
            }
        }
    }

    /// Writes an item, and answers once it is stored.
    pub(super) fn accept(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        draft: impl Into<Draft>,
        answer: Answer,
    ) -> Attempt {
        let draft = draft.into();
        let is_congested = self.writer.pending_bytes() > self.options.pending
            || self.acknowledgements.replicating() > MAX_REPLICATING;
        if is_congested || !self.may_write(turn) || !self.claim_space_for(draft.body()) {
            return Attempt::Busy;
        }

        let Some(item) = self.writer.accept(draft) else {
            turn.push(Effect::Reply(caller, Err(Refused::Invalid("the request is too large".into()))));
            return Attempt::Answered;
        };

        // A caller gets the whole record of a new call, and its item exists only now.
        let is_call = item.message().is_some_and(Message::is_call);
        let answer = if is_call { Answer::Call(CallAnswer::Dialled(item.clone())) } else { answer };

        // A fault is a deliberate bug for the simulator.
        if self.options.fault == Some(Fault::AnswerEarly) {
            turn.push(Effect::Reply(caller, Ok(answer)));
        } else {
            self.acknowledgements.wait(turn, &item, caller, answer);
        }
        Attempt::Answered
    }

    /// Refuses the request `number` and all queued messages of the session, because the node cannot write.
    /// Trying the messages one by one could cost a read of the store for each.
    fn refuse_messages(&mut self, turn: &mut Turn, id: SessionId, number: u64) {
        let mut refuse = |number| turn.push(Effect::Reply(Caller::Session(id, number), Err(CANNOT_WRITE)));
        refuse(number);

        let Some(session) = self.sessions.all.get_mut(&id) else { return };
        session.requests.retain(|(number, request)| {
            let is_message = matches!(request, Request::Send(_));
            if is_message {
                refuse(*number);
            }
            !is_message
        });
    }
}
