//! Carries out the requests about calls. [`calls`](crate::calls) has their rules and explains the terms.
//!
//! Each request first asks for a lookup in the store, and runs again with the result. No permission is
//! cached, so a block or a third member stops a call at its next signal.

use crate::{
    calls::{Change, Decision, Invitation, Reason, Signal, Step},
    log::{Amend, Amendment, Item},
    model::{CallMark, Content, Conversation, DeviceId, Flags, Marks, MessageId, UserId, UserKey},
    read::calls::{CallQuery, Extra, FoundCall},
    replica::{
        Answer, CallAnswer, Caller, Effect, Frame, MessageState, Outgoing, Query, Refused, Replica, Turn,
        requests::{Attempt, CallRequest},
    },
    rights::Rights,
};
use std::sync::Arc;

impl Invitation {
    /// Its record, if `device` dials. Clients that do not know calls show the text.
    #[must_use]
    pub fn record(self, device: DeviceId) -> Outgoing {
        let text = match (self.language.starts_with("zh"), self.video) {
            (false, false) => "📞 Voice call",
            (false, true) => "📹 Video call",
            (true, false) => "📞 语音通话",
            (true, true) => "📹 视频通话",
        };
        let mark = CallMark { video: self.video, device, shows_busy: false };

        Outgoing {
            cid: self.cid,
            kind: self.conversation.kind,
            to: self.conversation.target,
            class: "RC:TxtMsg".into(),
            content: Content::trusted(serde_json::json!({ "content": text }).to_string().into()),
            flags: Flags::STORED.with(Flags::COUNTED, true),
            push: None,
            only: Arc::default(),
            marks: Marks { locked: true, call: Some(Arc::new(mark)), ..Marks::default() },
            check_allowed: true,
            again: false,
            follows: None,
        }
    }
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
        if self.writer.is_pending(request.id) {
            return Ok(Attempt::Retry);
        }
        let Some((state, found)) = split(state) else {
            let rights = self.sessions.rights(caller).ok_or(Refused::NotAllowed("only clients dial"))?;
            return Ok(self.look_up_call(turn, request, Extra::Presence(Arc::new(Rights::clone(rights)))));
        };

        if let Some(stored) = &found.message {
            if found.call.is_none() {
                return Err(Refused::Invalid("id belongs to another message, or to a deleted call".into()));
            }
            let answer = Answer::Call(CallAnswer::Record(stored.clone()));
            self.acknowledgements.wait_stored(turn, stored.id, caller, answer, &self.replication);
            return Ok(Attempt::Answered);
        }

        let pair = (UserId::of(user), UserId::of(&self.peer_to_talk_to(request, &state, &found)?));
        self.invitations.check(turn.steady, pair)?;

        let mut record = record.clone();
        if let Some(mark) = &mut record.marks.call {
            *mark = Arc::new(CallMark { shows_busy: found.sees_presence, ..CallMark::clone(mark) });
        }
        let attempt = self.send(turn, caller, user, &record, Some(state))?;
        if matches!(attempt, Attempt::Answered) {
            self.invitations.add(turn.steady, pair);
        }
        Ok(attempt)
    }

    /// Takes a step in an existing call.
    pub(in crate::replica) fn step_in_call(
        &mut self,
        turn: &mut Turn,
        request: CallRequest<'_>,
        device: &DeviceId,
        step: &Step,
        state: Option<MessageState>,
    ) -> Result<Attempt, Refused> {
        let CallRequest { caller, user, id, .. } = request;

        // The decision depends on the user's earlier steps, so they have to be on the disk.
        if self.writer.is_pending(id) || self.writer.is_amending(UserId::of(user), id) {
            return Ok(Attempt::Retry);
        }
        let Some((state, found)) = split(state) else {
            let extra = if *step == Step::End(Reason::Crossed) { Extra::Crossing } else { Extra::Nothing };
            return Ok(self.look_up_call(turn, request, extra));
        };

        let peer = self.peer_to_talk_to(request, &state, &found);
        let record = found.message.ok_or(Refused::CallUnknown("the record of that call"))?;
        let decision = match &found.call {
            Some((call, party)) => call.decide(*party, device, step, turn.now)?,
            None if record.is_blank() => step.decide_after_deletion()?,
            None => return Err(Refused::NotAllowed("the message is not the record of the user's call")),
        };

        // This comes last, so that only a user who is in a call learns of the other one's block or ban.
        if step.needs_permission() {
            peer.clone()?;
        }

        let answer = match decision {
            Decision::Show => Answer::Call(CallAnswer::Record(record)),
            Decision::Confirm => Answer::Done,
            Decision::GrantRelay => Answer::Call(CallAnswer::MayRelay),
            Decision::Forward(device, data) => {
                self.broadcast_signal(turn, Signal { to: peer?, device, id, data });
                Answer::Done
            }
            Decision::Write(change) => {
                if let (Change::Selected(_), Ok(peer)) = (&change, &peer) {
                    self.invitations.reset((UserId::of(user), UserId::of(peer)));
                }
                return self.change_call(turn, request, &record, change);
            }
        };
        turn.push(Effect::Reply(caller, Ok(answer)));
        Ok(Attempt::Answered)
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

    /// The other user, if the two may talk: the rules of sending apply, and then those of calls.
    fn peer_to_talk_to(
        &self,
        CallRequest { caller, user, conversation, .. }: CallRequest<'_>,
        state: &MessageState,
        found: &FoundCall,
    ) -> Result<UserKey, Refused> {
        match self.refusal(caller, user, conversation.kind, &conversation.target, Some(state)) {
            Some(why) => Err(why),
            None => found.peer.clone(),
        }
    }

    /// Writes a change to the expansion of a record.
    fn change_call(
        &mut self,
        turn: &mut Turn,
        CallRequest { caller, user, conversation, id }: CallRequest<'_>,
        record: &Item,
        change: Change,
    ) -> Result<Attempt, Refused> {
        let message = record.message().ok_or(Refused::NoMessage)?;
        let amendment = Amendment {
            change: Amend::Expansion(change.keys(turn.now)),
            locks: true,
            ..super::amending::amendment_of(message, user, conversation, id)
        };

        let last_amended = record.amended().map_or(message.at, |amended| amended.at);
        let answer = Answer::Call(CallAnswer::Changed(change));
        Ok(self.write_amendment(turn, caller, amendment, last_amended, answer))
    }

    /// Sends a signal to all peers, and to its device if that is connected to this node.
    fn broadcast_signal(&self, turn: &mut Turn, signal: Signal) {
        let signal = Arc::new(signal);
        for peer in self.replication.linked() {
            turn.send(peer, Frame::Signal(signal.clone()));
        }
        self.deliver_signal(turn, &signal);
    }

    /// Sends a signal to the live session of its device, unless the user's access may just have ended.
    pub(in crate::replica) fn deliver_signal(&self, turn: &mut Turn, signal: &Arc<Signal>) {
        let user = UserId::of(&signal.to);
        if self.sessions.is_in_doubt(user) {
            return;
        }

        for id in self.sessions.live(user) {
            if self.sessions.all.get(&id).is_some_and(|session| session.device == signal.device) {
                turn.push(Effect::Signal(id, signal.clone()));
            }
        }
    }
}

/// The result of the lookup for a call, if there is one: what keeps the user from writing, and the call.
fn split(state: Option<MessageState>) -> Option<(MessageState, Box<FoundCall>)> {
    let mut state = state?;
    let found = state.call.take()?;
    Some((state, found))
}
