//! Carries out the requests about calls. [`calls`](crate::calls) has their rules and explains the terms.
//!
//! Each request first asks for a lookup in the store, and runs again with the result. No permission is
//! cached, so a block or a third member stops a call at its next signal.

mod changes;
mod signs;

use crate::{
    calls::{self, Asker, Call, Decision, Invitation, Reason, Step},
    log::Item,
    model::{CallMark, Content, Conversation, DeviceId, Flags, Marks, MessageId, NodeId, UserId, UserKey},
    read::calls::{CallQuery, Extra, FoundCall},
    replica::{
        Answer, CallAnswer, Caller, Effect, MessageState, Outgoing, Query, Refused, Replica, Turn,
        requests::{Attempt, CallRequest},
    },
    rights::Rights,
};
use std::sync::Arc;

impl Invitation {
    /// Its record, if `device` dials. `relays` are the nodes that relay its media.
    #[must_use]
    pub fn record(self, device: DeviceId, relays: Vec<NodeId>) -> Outgoing {
        let content = serde_json::json!({ "content": self.text() });
        let mark = CallMark { video: self.video, device, shows_busy: false, relays, ring: self.ring };

        Outgoing {
            cid: self.cid,
            kind: self.conversation.kind,
            to: self.conversation.target,
            class: "RC:TxtMsg".into(),
            content: Content::trusted(content.to_string().into()),
            flags: Flags::STORED.with(Flags::COUNTED, true),
            push: None,
            only: Arc::default(),
            marks: Marks { locked: true, call: Some(Arc::new(mark)), ..Marks::default() },
            check_allowed: true,
            again: false,
            follows: None,
        }
    }

    /// What clients show that do not know this kind of call.
    fn text(&self) -> &'static str {
        let (english, chinese) = match (&self.ring, self.video) {
            (None, false) => ("📞 Voice call", "📞 语音通话"),
            (None, true) => ("📹 Video call", "📹 视频通话"),
            (Some(_), false) => ("📞 Group voice call", "📞 多人语音通话"),
            (Some(_), true) => ("📹 Group video call", "📹 多人视频通话"),
        };
        if self.language.starts_with("zh") { chinese } else { english }
    }
}

/// A call whose record is stored.
struct Stored {
    /// The record with its amendments.
    record: Arc<Item>,
    call: Call,
    /// See [`crate::log::Amendment::is_history_open`].
    is_history_open: bool,
}

impl Replica {
    /// Stores the record of a new call, unless it is stored already.
    pub(in crate::replica) fn dial(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        user: &UserKey,
        record: &Outgoing,
        state: Option<MessageState>,
    ) -> Result<Attempt, Refused> {
        let conversation = &Conversation { kind: record.kind, target: record.to.clone() };
        let request = CallRequest { caller, user, conversation, id: MessageId::of(user, record.cid) };
        let mark = record.marks.call.as_deref().ok_or(Refused::NotAllowed("a call needs a record"))?;
        if self.writer.is_pending(request.id) {
            return Ok(Attempt::Retry);
        }
        let Some((state, found)) = split(state) else {
            let rights = self.sessions.rights(caller).ok_or(Refused::NotAllowed("only clients dial"))?;
            let presence = || Extra::Presence(Arc::new(Rights::clone(rights)));
            return Ok(self.look_up_call(
                turn,
                request,
                mark.ring.clone().map_or_else(presence, Extra::Ring),
            ));
        };

        if let Some(stored) = &found.message {
            if found.call.is_none() {
                return Err(Refused::Invalid("id belongs to another message, or to a deleted call".into()));
            }
            let answer = Answer::Call(CallAnswer::Record(stored.clone()));
            self.acknowledgements.wait_stored(turn, stored.id, caller, answer, &self.replication);
            return Ok(Attempt::Answered);
        }

        let rung = self.peers_to_talk_to(request, &state, &found)?;
        let pairs: Vec<_> = rung.iter().map(|callee| (UserId::of(user), UserId::of(callee))).collect();
        pairs.iter().try_for_each(|pair| self.invitations.check(turn.steady, *pair))?;
        if mark.is_group() {
            self.require_level(turn, calls::LEVEL)?;
        }

        let ring = mark.is_group().then(|| rung.iter().map(|callee| callee.id().into()).collect());
        let mut record = record.clone();
        record.marks.call =
            Some(Arc::new(CallMark { shows_busy: found.sees_presence, ring, ..mark.clone() }));

        let attempt = self.send(turn, caller, user, &record, Some(state))?;
        if matches!(attempt, Attempt::Answered) {
            for pair in pairs {
                self.invitations.add(turn.steady, pair);
            }
            self.liveness.hear(turn.now, request.id, request.id, true);
            self.check_call_later(turn, request);
        }
        Ok(attempt)
    }

    /// Takes a step in an existing call.
    pub(in crate::replica) fn step_in_call(
        &mut self,
        turn: &mut Turn,
        request: CallRequest<'_>,
        asker: Asker<'_>,
        step: &Step,
        state: Option<MessageState>,
    ) -> Result<Attempt, Refused> {
        let CallRequest { caller, user, conversation, id } = request;
        if self.must_wait_for_changes(request, step) {
            return Ok(Attempt::Retry);
        }
        let Some((state, found)) = split(state) else {
            let extra = match step {
                Step::End { reason: Reason::Crossed, .. } => Extra::Crossing,
                Step::Signal(Some(to), _) => Extra::Receiver(*to),
                Step::Ring(ids) => Extra::Ring(ids.clone()),
                _ => Extra::Nothing,
            };
            return Ok(self.look_up_call(turn, request, extra));
        };

        let peers = self.peers_to_talk_to(request, &state, &found);
        let (record, call) = match (found.message, found.call) {
            (Some(record), Some(call)) => (record, call),
            (Some(other), None) if !other.is_blank() => {
                return Err(Refused::NotAllowed("the message is not the record of the user's call"));
            }
            (None, _) if !self.liveness.has_sighted(&(id, conversation.id(user), UserId::of(user))) => {
                return Err(Refused::CallUnknown("the record of that call"));
            }
            (blank, _) => return Ok(reply(turn, caller, answer_after_deletion(step, blank)?)),
        };

        // A former member must not learn who has come and gone since.
        if call.mark.is_group()
            && matches!(step, Step::Get | Step::Join)
            && let Some(why) = self.refusal(caller, user, conversation.kind, &conversation.target, None)
        {
            return Err(why);
        }
        if !call.has_ended() {
            self.check_call_later(turn, request);
        }
        let stored = Stored { record, call, is_history_open: found.is_history_open };
        if matches!(step, Step::Get | Step::Join | Step::Expire) && self.expire(turn, &stored) {
            return Ok(Attempt::Retry);
        }

        let decision = stored.call.decide(asker, step, turn.now)?;
        // This comes last, so that only a user who is in a call learns of another one's block or ban.
        let peers = if step.needs_permission() { peers? } else { Vec::new() };

        // The two talk, so their earlier calls no longer count.
        if let (Step::Select(_) | Step::Signal(..), [peer]) = (step, &peers[..]) {
            self.invitations.reset((UserId::of(user), UserId::of(peer)));
        }
        self.carry_out(turn, request, &stored, decision, peers)
    }

    /// Whether the record, or a change on which the step depends, is still on its way to the disk.
    fn must_wait_for_changes(&self, CallRequest { user, id, .. }: CallRequest<'_>, step: &Step) -> bool {
        self.writer.is_pending(id)
            || match step {
                Step::Expire => false,
                // Another user may be taking the last seat, and leaves and rings are written in other names.
                Step::Join | Step::Ring(_) | Step::End { .. } | Step::Remove(_) => self.writer.is_amended(id),
                _ => self.writer.is_amending(UserId::of(user), id),
            }
    }

    /// Does what was decided. `peers` has the receiver of a signal, or the users who may be rung.
    fn carry_out(
        &mut self,
        turn: &mut Turn,
        request: CallRequest<'_>,
        stored: &Stored,
        decision: Decision,
        mut peers: Vec<UserKey>,
    ) -> Result<Attempt, Refused> {
        let Stored { record, call, .. } = stored;
        let answer = match decision {
            Decision::Show => CallAnswer::Record(record.clone()).into(),
            Decision::Confirm => Answer::Done,
            Decision::Admit(seat, None) => {
                CallAnswer::Seated { seat, record: record.clone(), connects: false }.into()
            }
            Decision::GrantRelay(seat) => self.grant_relay(turn, request, call, seat).into(),
            Decision::Forward(forward) => {
                self.forward(turn, call, forward, peers.pop().ok_or(Refused::CallOver)?);
                Answer::Done
            }
            Decision::KeepAlive(seat) => {
                self.keep_alive(turn, call, seat);
                Answer::Done
            }

            Decision::Write(change) => return self.change_call(turn, request, stored, &change),
            Decision::Admit(seat, Some(join)) => return self.give_seat(turn, request, stored, (seat, &join)),
            Decision::Ring(rings) => return self.ring_into_call(turn, request, stored, (&rings, peers)),
        };
        Ok(reply(turn, request.caller, answer))
    }

    fn look_up_call(&self, turn: &Turn, request: CallRequest<'_>, extra: Extra) -> Attempt {
        let query = CallQuery {
            user: request.user.clone(),
            conversation: request.conversation.clone(),
            id: request.id,
            now: turn.now,
            friends_only: self.needs_friendship(request.caller, request.user),
            extra,
        };
        Attempt::NeedsLookup(Query::Call(request.caller, Box::new(query)))
    }

    /// The users whom a request concerns, if its user may talk to them: the rules of sending apply, and then
    /// those of calls.
    fn peers_to_talk_to(
        &self,
        CallRequest { caller, user, conversation, .. }: CallRequest<'_>,
        state: &MessageState,
        found: &FoundCall,
    ) -> Result<Vec<UserKey>, Refused> {
        match self.refusal(caller, user, conversation.kind, &conversation.target, Some(state)) {
            Some(why) => Err(why),
            None => found.peers.clone(),
        }
    }
}

/// The answer to a step in a call whose record is gone. `blank` is what a recall has left of it.
fn answer_after_deletion(step: &Step, blank: Option<Arc<Item>>) -> Result<Answer, Refused> {
    if step.decide_after_deletion()? != Decision::Show {
        return Ok(Answer::Done);
    }
    blank.map(|record| CallAnswer::Record(record).into()).ok_or(Refused::CallOver)
}

fn reply(turn: &mut Turn, caller: Caller, answer: Answer) -> Attempt {
    turn.push(Effect::Reply(caller, Ok(answer)));
    Attempt::Answered
}

/// The result of the lookup for a call, if there is one: what keeps the user from writing, and the call.
fn split(state: Option<MessageState>) -> Option<(MessageState, Box<FoundCall>)> {
    let mut state = state?;
    let found = state.call.take()?;
    Some((state, found))
}
