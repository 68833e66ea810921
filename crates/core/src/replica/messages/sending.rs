//! Sends and recalls messages. [`Replica::refusal`] decides for both whether the user may write to the
//! conversation.
//!
//! The *caller* is a client's session or the server API. The replica does no I/O. A request that needs the
//! store returns `Attempt::NeedsLookup`, and runs again with the result, a `MessageState`.
//!
//! A message has two times: the one in its id, which the sender chooses, and `at`, which it gets here when it
//! passes the checks. It then goes to `writer`, which stores it. A status message is not stored: it goes
//! straight to the peers, and to the live sessions. A *streamed message* reaches its readers in pieces, and
//! is stored when a send with the same id ends it.
//!
//! Invariant: a repeated message is answered like the original, and is not stored again on a node that has
//! it, unless it completes an abandoned streamed message.

use super::amending::LOCKED;
use crate::{
    access::MAX_ID_AHEAD,
    log::{Body, Concerned, Draft, GroupKey, Recall},
    model::{
        Content, ConversationId, Flags, INTERRUPTED, Kind, Marks, Message, MessageId, Origin, RecalledAs,
        UserId, UserKey, check_id,
    },
    replica::{
        Answer, Caller, Effect, Fault, Frame, MessageState, Outgoing, Query, Refused, Replica, SessionId,
        Turn, requests::Attempt,
    },
    rights::{Policy, Rule},
};
use std::{collections::BTreeSet, sync::Arc, time::Duration};

/// The class of typing indicators.
const TYPING: &str = "RC:TypSts";
/// A typing indicator has at most so many bytes of content and push texts. A longer one could carry a text
/// past the checks.
const MAX_TYPING: usize = 128;

/// Whether a status message of this class is a typing indicator. `size` counts the bytes of its content and
/// push texts.
#[must_use]
pub fn is_typing(class: &str, size: usize) -> bool {
    class == TYPING && size <= MAX_TYPING
}

/// The webhook event that a message causes, as [`Pace`](super::event_pace::Pace) counts it.
#[derive(Clone, Copy)]
struct WebhookEvent {
    /// The id of the conversation. The events of one lane are sent one at a time.
    lane: u128,
    user: UserId,
    /// How long the receiver of the webhook needs for it.
    time: Duration,
}

impl Outgoing {
    /// Whether it is a typing indicator, to which slow mode and the webhook `before_send` do not apply.
    #[must_use]
    pub fn is_typing(&self) -> bool {
        let size = self.content.json().len() + self.push.as_ref().map_or(0, |push| push.size());
        self.flags.has(Flags::STATUS) && is_typing(&self.class, size)
    }

    /// A notice of the server to a group, which is not counted as unread.
    #[must_use]
    pub fn notice(cid: MessageId, group: &GroupKey, class: &str, content: &serde_json::Value) -> Self {
        Self {
            cid,
            kind: group.kind,
            to: group.key.id().into(),
            class: class.into(),
            content: Content::trusted(content.to_string().into()),
            flags: Flags::STORED,
            push: None,
            only: Arc::default(),
            marks: Marks { origin: Some(Origin::Server), ..Marks::default() },
            check_allowed: false,
            again: false,
            follows: None,
        }
    }

    /// Whether this message can be the finished form of the streamed message that began as `head`. Readers
    /// and checks have already seen the class and the receivers, so these cannot change.
    pub(super) fn completes(&self, head: &Message) -> bool {
        self.class == head.class
            && self.only.iter().collect::<BTreeSet<_>>() == head.only.iter().collect()
            && self.flags.has(Flags::FROM_SERVER) == head.flags.has(Flags::FROM_SERVER)
    }
}

impl MessageState {
    /// Whether `outgoing` replaces the stored message. If the writer of a streamed message falls silent, a
    /// node stores the text so far as a fragment. The writer's complete text replaces that fragment.
    fn is_replaced_by(&self, outgoing: &Outgoing, caller: Caller) -> bool {
        self.fragment.as_ref().is_some_and(|fragment| outgoing.completes(fragment))
            && !outgoing.content.json().starts_with(INTERRUPTED.as_bytes())
            && !(self.is_locked && caller.is_client())
    }
}

/// Checks that `by` can still recall or edit a message of this age. Notes to oneself have no time limit.
pub(super) fn check_age(
    policy: &Policy,
    by: &UserKey,
    (kind, to): (Kind, &str),
    age: Duration,
) -> Result<(), Refused> {
    let is_note = kind == Kind::Private && to == by.id();
    if is_note || policy.allows_change_after(age) { Ok(()) } else { Err(Refused::Policy(Rule::RecallTime)) }
}

impl Replica {
    /// Whether the private messages of a caller need friendship.
    pub(super) fn needs_friendship(&self, caller: Caller, user: &UserKey) -> bool {
        caller.is_client() && self.app_rules.friends_only.contains(user.app())
    }

    /// Asks for the read of the store that yields the `MessageState` of the message `id`.
    pub(super) fn look_up(
        &self,
        turn: &Turn,
        caller: Caller,
        from: &UserKey,
        (kind, to): (Kind, &Arc<str>),
        id: MessageId,
    ) -> Attempt {
        let friends_only = self.needs_friendship(caller, from);
        Attempt::NeedsLookup(Query::Message {
            caller,
            from: from.clone(),
            kind,
            to: to.clone(),
            id,
            now: turn.now,
            friends_only,
        })
    }

    /// Why the user cannot write to a conversation. Without `state`, blocks and mutes are not considered.
    pub(in crate::replica) fn refusal(
        &self,
        caller: Caller,
        from: &UserKey,
        kind: Kind,
        to: &Arc<str>,
        state: Option<&MessageState>,
    ) -> Option<Refused> {
        if let Caller::Session(session, _) = caller {
            let conversation = || ConversationId::of(kind, from.app(), from.id(), to);
            let is_member = match kind {
                Kind::Private => true,
                Kind::System => {
                    return Some(Refused::NotAllowed("only the server API sends system messages"));
                }
                Kind::Chatroom => self.rooms.has(session, conversation()),
                Kind::Group | Kind::Discussion | Kind::CustomerService => {
                    self.sessions.caller(caller).is_some_and(|user| user.is_member(conversation()))
                }
            };

            if !is_member {
                return Some(Refused::NotMember { group: to.clone() });
            }
        }

        let barriers = &state?.barriers;
        if caller.is_client() {
            barriers.refusal_of_client(to)
        } else {
            barriers.refusal_of_back_end(kind, to)
        }
    }

    /// Sends a message. `state` is what the store knows of the message and its receiver, once that has been
    /// read.
    ///
    /// The steps are: answer a repetition, check the time of the id, wait if webhook events are behind, check
    /// the permission and the limits of a chatroom, and then store or broadcast the message. A step that
    /// needs `state` returns a lookup, after which this function runs again from the start.
    pub(in crate::replica) fn send(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        user: &UserKey,
        outgoing: &Outgoing,
        state: Option<MessageState>,
    ) -> Result<Attempt, Refused> {
        let id = MessageId::of(user, outgoing.cid);
        check_id(&outgoing.to).map_err(|bad| Refused::Invalid(format!("the receiver {bad}")))?;
        self.streams.check_writer(caller, id)?;
        let mut ends_stream = self.streams.check_end(id, outgoing)?;
        let is_status = outgoing.flags.has(Flags::STATUS);
        let look_up = || Ok(self.look_up(turn, caller, user, (outgoing.kind, &outgoing.to), id));

        // `again` means that this may be a repetition. If the original is stored, it is acknowledged again,
        // even if its sender may no longer write.
        if outgoing.again && !is_status {
            if self.writer.is_pending(id) {
                return Ok(Attempt::Retry);
            }
            let Some(state) = &state else { return look_up() };

            let is_replaced = state.is_replaced_by(outgoing, caller);
            if !is_replaced && let Some((item, at)) = state.accepted {
                let answer = Answer::Sent { id, at, duplicate: true };
                self.acknowledgements.wait_stored(turn, item, caller, answer, &self.replication);
                return Ok(Attempt::Answered);
            }
            ends_stream |= is_replaced;
        }
        self.streams.check_not_discarded(id)?;

        // The time in the id decides where a message appears in the history, so a policy can forbid old ids.
        // After this refusal, a client sends the message with a new id.
        let is_backdated = outgoing.again && !ends_stream && turn.now.since(id.time()) > MAX_ID_AHEAD;
        if is_backdated && self.policy(caller).forbids(Rule::Backdating) {
            return Err(Refused::BadTime { now: turn.now });
        }

        // This check comes before the read of the store. Otherwise, a waiting message would repeat that read
        // with each attempt.
        let event = self.webhook_event(caller, user, outgoing);
        if event.is_some_and(|event| self.pace.must_wait(turn.steady, event.lane, event.user, event.time)) {
            return Ok(Attempt::Retry);
        }

        // Only the first message to a receiver needs a read. After that, the permission is cached with the
        // ids of the conversation.
        let cached_ids =
            self.sessions.caller(caller).and_then(|user| user.allowed(outgoing.kind, &outgoing.to));
        let needs_state = outgoing.check_allowed && cached_ids.is_none();
        // Ignore a `state` that was read only to detect a repetition.
        let state = if needs_state { state } else { None };
        if let Some(why) = self.refusal(caller, user, outgoing.kind, &outgoing.to, state.as_ref()) {
            return Err(why);
        }
        if needs_state && state.is_none() {
            return look_up();
        }
        self.require_level_of(turn, outgoing)?;

        let ids = cached_ids.unwrap_or_else(|| Concerned::messages(user, outgoing.kind, &outgoing.to));
        // The permission for a chatroom in slow mode is never cached, so its messages have `state`.
        let slow_mode = state.as_ref().and_then(|state| self.slow_mode_for(caller, outgoing, state));
        let wait =
            slow_mode.map(|interval| self.slow_mode.wait(turn.steady, ids.conversation, ids.user, interval));
        if let Some(wait) = wait.filter(|wait| !wait.is_zero()) {
            return Err(Refused::SlowMode(wait));
        }

        let mut message = self.message(turn, user, outgoing);
        message.marks.streamed |= ends_stream;

        // A chatroom discards the messages of clients if it is stopped, or if they exceed its rate.
        if outgoing.kind == Kind::Chatroom && caller.is_client() {
            let is_stopped = state.is_some_and(|state| state.barriers.is_stopped);
            if is_stopped
                || !is_status && !self.rooms.admit(turn.now, ids.conversation, user, &outgoing.class)
            {
                turn.push(Effect::Reply(caller, Ok(Answer::Discarded { id, at: message.at })));
                return Ok(Attempt::Answered);
            }
        }

        let answer = Answer::Sent { id, at: message.at, duplicate: false };
        let attempt = if is_status {
            self.broadcast_status(turn, message);
            turn.push(Effect::Reply(caller, Ok(answer)));
            Attempt::Answered
        } else {
            self.accept(turn, caller, Draft::message(message, Concerned { message: id, ..ids }), answer)
        };

        // A message that was refused as busy does not count for the webhook events or the slow mode.
        if matches!(attempt, Attempt::Answered) {
            if let Some(event) = event {
                self.pace.add(turn.steady, event.lane, event.user, event.time);
            }
            if let Some(interval) = slow_mode {
                self.slow_mode.accepted(turn.steady, ids.conversation, ids.user, interval);
            }
        }
        Ok(attempt)
    }

    /// The policy for the requests of a caller. None applies to the server API.
    pub(in crate::replica) fn policy(&self, caller: Caller) -> Policy {
        self.sessions.rights(caller).map_or_default(|rights| *rights.policy())
    }

    /// The interval of the slow mode, if it applies to this message.
    fn slow_mode_for(&self, caller: Caller, outgoing: &Outgoing, state: &MessageState) -> Option<Duration> {
        let is_slowed =
            || self.sessions.rights(caller).is_some_and(|rights| rights.is_slowed_in(&outgoing.to));
        let applies = !state.barriers.slow_mode.is_zero() && !outgoing.is_typing() && is_slowed();
        applies.then_some(state.barriers.slow_mode)
    }

    /// The webhook event of a message, if a client sends it to a group or chatroom. Only these are paced.
    fn webhook_event(&self, caller: Caller, user: &UserKey, outgoing: &Outgoing) -> Option<WebhookEvent> {
        let time = *self.event_times.get(user.app())?;
        let is_paced =
            caller.is_client() && !outgoing.kind.is_between_two() && !outgoing.flags.has(Flags::STATUS);
        if !is_paced {
            return None;
        }

        let ids = Concerned::messages(user, outgoing.kind, &outgoing.to);
        Some(WebhookEvent { lane: ids.conversation.0, user: ids.user, time })
    }

    /// Sends a status message to all peers, and to its receivers on this node.
    fn broadcast_status(&self, turn: &mut Turn, message: Message) {
        let message = Arc::new(message);
        for peer in self.replication.linked() {
            turn.send(peer, Frame::Status(message.clone()));
        }
        self.deliver_status(turn, &message);
    }

    /// The message that this node accepts now.
    pub(in crate::replica) fn message(
        &mut self,
        turn: &Turn,
        user: &UserKey,
        outgoing: &Outgoing,
    ) -> Message {
        Message {
            cid: outgoing.cid,
            kind: outgoing.kind,
            from: user.clone(),
            to: outgoing.to.clone(),
            at: self.clock.tick(turn.now),
            class: outgoing.class.clone(),
            content: outgoing.content.clone(),
            flags: outgoing.flags.with(Flags::DIRECTED, !outgoing.only.is_empty()),
            push: outgoing.push.clone(),
            only: outgoing.only.clone(),
            marks: outgoing.marks.clone(),
        }
    }

    /// Recalls a message. It may not have arrived on this node yet.
    ///
    /// A user who may not write to the conversation can still recall a stored message, but not attach a text.
    pub(in crate::replica) fn recall(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        mut recall: Recall,
        state: Option<MessageState>,
    ) -> Result<Attempt, Refused> {
        let Recall { from, kind, to, id, .. } = recall.clone();
        if self.writer.is_pending(id) {
            return Ok(Attempt::Retry);
        }
        let Some(state) = state else {
            return Ok(self.look_up(turn, caller, &from, (kind, &to), id));
        };

        // A repeated recall does nothing, unless it adds *marks*: options such as deleting the notice of the
        // recall, or ending the message's files everywhere. Only a moderator or the back end can add them.
        let marks =
            if matches!(caller, Caller::Api(_)) { recall.marks.into() } else { RecalledAs::default() };
        if state.recalled.is_some_and(|earlier| earlier.includes(marks)) {
            turn.push(Effect::Reply(caller, Ok(Answer::Done)));
            return Ok(Attempt::Answered);
        }

        let conversation = ConversationId::of(kind, from.app(), from.id(), &to);
        if caller.is_client() {
            self.admit_client_recall(turn, caller, &mut recall, conversation, &state)?;
        }

        // A message that is not stored may still be an open stream, which knows its receivers.
        let streamed = if state.accepted.is_none() { self.streams.receivers(conversation, id) } else { None };
        let is_audience_unknown = state.accepted.is_none() && streamed.is_none() && !kind.is_between_two();
        // The recall's text, `extra`, is only for those who got the message. Drop it if they are unknown, or
        // if the group was dismissed since, because today's members are not that audience.
        if is_audience_unknown || state.is_dismissed {
            recall.extra = "".into();
        }

        recall.only = streamed.unwrap_or(state.only);
        recall.at = self.clock.tick(turn.now);
        Ok(self.accept(turn, caller, Body::Recall(recall), Answer::Done))
    }

    /// Applies the rules for clients to a recall. Removes its text if the user may not write to the
    /// conversation.
    fn admit_client_recall(
        &mut self,
        turn: &Turn,
        caller: Caller,
        recall: &mut Recall,
        conversation: ConversationId,
        state: &MessageState,
    ) -> Result<(), Refused> {
        let Recall { ref from, kind, ref to, id, .. } = *recall;
        if state.is_locked {
            return Err(LOCKED);
        }

        let policy = self.policy(caller);
        match state.accepted {
            Some((_, at)) => check_age(&policy, from, (kind, to), turn.now.since(at))?,
            // The message is unknown here, and the client lacks the right to recall unknown ones. Without
            // this check, an invented recall would reach anybody, and the client could avoid the time limit
            // at a node that lacks the message.
            None if self.sessions.rights(caller).is_some_and(|rights| !rights.may_recall_unknown())
                && self.streams.receivers(conversation, id).is_none() =>
            {
                return Err(Refused::NoMessage);
            }
            None => {}
        }

        // A user who may not write can recall only a stored message, and only without a text.
        let drops_text = match (self.refusal(caller, from, kind, to, Some(state)), state.accepted) {
            (Some(why), None) => return Err(why),
            (Some(_), Some(_)) => true,
            (None, _) => state.barriers.is_stopped,
        };

        // All members of a room get a recall, so that of an unknown message counts towards the room's rate.
        let is_unknown = kind == Kind::Chatroom && state.accepted.is_none();
        if is_unknown && !self.rooms.admit(turn.now, conversation, from, "") {
            return Err(Refused::Busy(Duration::from_secs(1)));
        }

        if drops_text {
            recall.extra = "".into();
        }
        Ok(())
    }

    /// Sends a status message to the live sessions of its receivers, except for users in doubt, whose access
    /// may just have ended.
    pub(in crate::replica) fn deliver_status(&self, turn: &mut Turn, message: &Arc<Message>) {
        for session in self.status_receivers(message) {
            let is_in_doubt = self
                .sessions
                .all
                .get(&session)
                .is_some_and(|session| self.sessions.is_in_doubt(session.user));
            if !is_in_doubt {
                turn.push(Effect::Status(session, message.clone()));
            }
        }
    }

    /// The sessions on this node that a status message is for.
    fn status_receivers(&self, message: &Message) -> Vec<SessionId> {
        let conversation = message.conversation_id();
        if message.kind == Kind::Chatroom {
            return self.rooms.receivers(conversation, message);
        }
        if message.kind.is_between_two() {
            let receiver = UserId::in_app(message.from.app(), &message.to);
            return self.sessions.live(receiver).collect();
        }

        let sender = UserId::of(&message.from);
        let sees = |member: &UserId| {
            let reader =
                self.sessions.users.get(member).and_then(|user| user.in_group(*member, conversation));
            reader.is_some_and(|reader| reader.sees_message(message))
                || self.options.fault == Some(Fault::StatusToAll)
        };
        let members = self.sessions.members(conversation).filter(|member| *member != sender).filter(sees);
        members.flat_map(|member| self.sessions.live(member)).collect()
    }
}
