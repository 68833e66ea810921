//! Sends and recalls messages. [`Replica::refusal`] decides for both whether the user may write to the conversation.

use super::{
    Answer, Caller, Effect, Fault, Frame, MessageState, Outgoing, Query, Refused, Replica, Turn,
    amending::LOCKED, requests::Attempt,
};
use crate::{
    access::MAX_ID_AHEAD,
    log::{Body, Concerned, Draft, GroupKey, ReadMark, Recall},
    model::{
        Content, ConversationId, Flags, INTERRUPTED, Kind, Marks, Message, MessageId, Origin, UserId,
        UserKey, check_id,
    },
};
use std::{collections::BTreeSet, sync::Arc, time::Duration};

impl Outgoing {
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

    /// Whether it can be the finished form of a stream in its conversation. Readers and checks have seen the class and the receivers, so
    /// these cannot change.
    pub(super) fn completes(&self, head: &Message) -> bool {
        self.class == head.class
            && self.only.iter().collect::<BTreeSet<_>>() == head.only.iter().collect()
            && self.flags.has(Flags::FROM_SERVER) == head.flags.has(Flags::FROM_SERVER)
    }
}

impl Replica {
    /// Whether the private messages of a caller need friendship.
    pub(super) fn needs_friendship(&self, caller: Caller, user: &UserKey) -> bool {
        matches!(caller, Caller::Session(..)) && self.friends_only.contains(user.app())
    }

    /// Reads what has to be known before a user writes to a conversation.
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
    pub(super) fn refusal(
        &self,
        caller: Caller,
        from: &UserKey,
        kind: Kind,
        to: &Arc<str>,
        state: Option<&MessageState>,
    ) -> Option<Refused> {
        if let Caller::Session(session, _) = caller {
            let id = || ConversationId::of(kind, from.app(), from.id(), to);
            let is_member = match kind {
                Kind::Private => true,
                Kind::System => {
                    return Some(Refused::NotAllowed("only the server API sends system messages"));
                }
                Kind::Chatroom => self.rooms.has(session, id()),
                Kind::Group | Kind::Discussion | Kind::CustomerService => {
                    self.sessions.caller(caller).is_some_and(|user| user.is_member(id()))
                }
            };
            if !is_member {
                return Some(Refused::NotMember { group: to.clone() });
            }
        }
        match state? {
            MessageState { blocked: true, .. } => Some(Refused::Blocked { to: to.clone() }),
            MessageState { is_stranger: true, .. } => Some(Refused::strangers(to)),
            // A back end that asks for blocks does not ask for private mutes.
            MessageState { muted: true, .. }
                if kind != Kind::Private || matches!(caller, Caller::Session(..)) =>
            {
                Some(Refused::Muted { group: to.clone() })
            }
            _ => None,
        }
    }

    pub(super) fn send(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        user: &UserKey,
        out: &Outgoing,
        state: Option<MessageState>,
    ) -> Result<Attempt, Refused> {
        let id = MessageId::of(user, out.cid);
        check_id(&out.to).map_err(|bad| Refused::Invalid(format!("the receiver {bad}")))?;
        self.streams.check_writer(caller, id)?;
        let mut ends_stream = self.streams.check_end(id, out)?;
        let look = || Ok(self.look_up(turn, caller, user, (out.kind, &out.to), id));
        let is_status = out.flags.has(Flags::STATUS);
        // A message that is stored is acknowledged again, even if its sender may no longer write.
        if out.again && !is_status {
            if self.writer.is_pending(id) {
                return Ok(Attempt::Retry);
            }
            let Some(state) = &state else { return look() };
            // The writer's complete text replaces what a node has made of an abandoned stream.
            let is_replaced = state.fragment.as_ref().is_some_and(|fragment| out.completes(fragment))
                && !out.content.json().starts_with(INTERRUPTED.as_bytes())
                && !(state.is_locked && matches!(caller, Caller::Session(..)));
            if let Some((item, at)) = state.accepted.filter(|_| !is_replaced) {
                let answer = Answer::Sent { id, at, duplicate: true };
                self.acknowledgements.wait_stored(turn, item, caller, answer, &self.replication);
                return Ok(Attempt::Answered);
            }
            ends_stream |= is_replaced;
        }
        self.streams.check_not_discarded(id)?;
        let cached = self.sessions.caller(caller).and_then(|user| user.allowed(out.kind, &out.to));
        let checks = out.check_allowed && cached.is_none();
        let state = state.filter(|_| checks);
        if let Some(why) = self.refusal(caller, user, out.kind, &out.to, state.as_ref()) {
            return Err(why);
        }
        if checks && state.is_none() {
            return look();
        }
        let ids = cached.unwrap_or_else(|| Concerned::messages(user, out.kind, &out.to));
        let mut message = self.message(turn, user, out);
        message.marks.streamed |= ends_stream;
        let is_discarded = out.kind == Kind::Chatroom
            && matches!(caller, Caller::Session(..))
            && (state.is_some_and(|state| state.stopped)
                || !is_status && !self.rooms.accepts(turn.now, ids.conversation, user, &out.class));
        let answer = match is_discarded {
            true => Answer::Discarded { id, at: message.at },
            false => Answer::Sent { id, at: message.at, duplicate: false },
        };
        if !is_discarded {
            if !is_status {
                let draft = Draft::message(message, Concerned { message: id, ..ids });
                return Ok(self.accept(turn, caller, draft, answer));
            }
            let message = Arc::new(message);
            for peer in self.replication.linked() {
                turn.send(peer, Frame::Status(message.clone()));
            }
            self.deliver_status(turn, &message);
        }
        turn.push(Effect::Reply(caller, Ok(answer)));
        Ok(Attempt::Answered)
    }

    /// The message that this node accepts now.
    pub(super) fn message(&mut self, turn: &Turn, user: &UserKey, out: &Outgoing) -> Message {
        Message {
            cid: out.cid,
            kind: out.kind,
            from: user.clone(),
            to: out.to.clone(),
            at: self.clock.tick(turn.now),
            class: out.class.clone(),
            content: out.content.clone(),
            flags: out.flags.with(Flags::DIRECTED, !out.only.is_empty()),
            push: out.push.clone(),
            only: out.only.clone(),
            marks: out.marks,
        }
    }

    /// Marks a conversation as read. A user who refuses the reader's messages gets no receipt either.
    pub(super) fn mark_read(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        mut mark: ReadMark,
        state: Option<MessageState>,
    ) -> Attempt {
        let (kind, to) = (mark.conversation.kind, mark.conversation.target.clone());
        if let Some(id) = mark.newest.filter(|_| kind == Kind::Private)
            && self.sessions.caller(caller).is_some_and(|user| !user.is_allowed(kind, &to))
        {
            let Some(state) = state else {
                return self.look_up(turn, caller, &mark.user, (kind, &to), id);
            };
            mark.newest.take_if(|_| state.blocked || state.is_stranger);
        }
        // The client can send any cursor. Nodes that do not exist would only take space.
        mark.upto.retain_known(self.writer.accepted());
        mark.at = self.clock.tick(turn.now);
        // An id from the future would mark all later messages as read.
        if mark.newest.is_some_and(|id| id.time().since(mark.at) > MAX_ID_AHEAD) {
            mark.newest = Some(MessageId::last_at(mark.at));
        }
        if self.sessions.users.get(&UserId::of(&mark.user)).is_some_and(|user| user.has_read(&mark)) {
            turn.push(Effect::Reply(caller, Ok(Answer::Done)));
            return Attempt::Answered;
        }
        self.accept(turn, caller, Body::Read(mark), Answer::Done)
    }

    /// Recalls a message. It may not have arrived on this node yet.
    ///
    /// A user who may not write to the conversation can still recall a stored message, but not attach a text.
    pub(super) fn recall(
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
        if state.recalled {
            turn.push(Effect::Reply(caller, Ok(Answer::Done)));
            return Ok(Attempt::Answered);
        }
        let conversation = ConversationId::of(kind, from.app(), from.id(), &to);
        if matches!(caller, Caller::Session(..)) {
            if state.is_locked {
                return Err(LOCKED);
            }
            let is_silent = match (self.refusal(caller, &from, kind, &to, Some(&state)), state.accepted) {
                (Some(why), None) => return Err(why),
                (Some(_), Some(_)) => true,
                (None, _) => state.stopped,
            };
            // All members of a room get a recall, so invented ones count as messages.
            let is_unknown = kind == Kind::Chatroom && state.accepted.is_none();
            if is_unknown && !self.rooms.accepts(turn.now, conversation, &from, "") {
                return Err(Refused::Busy(Duration::from_secs(1)));
            }
            if is_silent {
                recall.extra = "".into();
            }
        }
        let streamed = self.streams.receivers(conversation, id).filter(|_| state.accepted.is_none());
        // The audience of an unknown message is unknown. That of a dismissed group is not today's members.
        if state.accepted.is_none() && streamed.is_none() && !kind.is_between_two() || state.is_dismissed {
            recall.extra = "".into();
        }
        (recall.only, recall.at) = (streamed.unwrap_or(state.only), self.clock.tick(turn.now));
        Ok(self.accept(turn, caller, Body::Recall(recall), Answer::Done))
    }

    /// Sends a status message to the live sessions of its receivers.
    pub(super) fn deliver_status(&self, turn: &mut Turn, message: &Arc<Message>) {
        let (id, sender) = (message.conversation_id(), UserId::of(&message.from));
        let sessions: Vec<_> = if message.kind == Kind::Chatroom {
            self.rooms.receivers(id, message)
        } else if message.kind.is_between_two() {
            self.sessions.live(UserId::in_app(message.from.app(), &message.to)).collect()
        } else {
            let sees = |member: &UserId| {
                let reader = self.sessions.users.get(member).and_then(|user| user.in_group(*member, id));
                reader.is_some_and(|reader| reader.sees_message(message))
                    || self.options.fault == Some(Fault::StatusToAll)
            };
            let members = self.sessions.members(id).filter(|member| *member != sender).filter(sees);
            members.flat_map(|member| self.sessions.live(member)).collect()
        };
        let is_in_doubt = |id: &super::SessionId| {
            self.sessions.all.get(id).is_some_and(|of| self.sessions.is_in_doubt(of.user))
        };
        for session in sessions.into_iter().filter(|id| !is_in_doubt(id)) {
            turn.push(Effect::Status(session, message.clone()));
        }
    }
}
