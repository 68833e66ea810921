//! Passes on the signals of calls, notes them as signs of life, and ends what has fallen silent.
//!
//! A node that serves a request in a running call checks that call a few seconds later, and then again and
//! again until it has an end. A check is a request of the node itself, with [`Step::Expire`].

use super::Stored;
use crate::{
    calls::{Call, Check, Forward, Hearing, Pass, SeatId, Signal, Step},
    model::{UserId, UserKey},
    replica::{
        CallAnswer, Caller, Effect, Frame, Replica, Request, Turn,
        requests::{Attempt, CallRequest},
    },
};
use std::sync::Arc;

/// The number of calls that are checked at a time.
const CHECKS_AT_ONCE: usize = crate::small_in_tests(100, 2);

impl Replica {
    /// Sends a signal to all peers, and to its device if that is connected to this node.
    pub(super) fn forward(&mut self, turn: &mut Turn, call: &Call, forward: Forward, receiver: UserKey) {
        let Forward { from, to, device, data } = forward;
        self.hear_seat(turn, call, from);

        let seats = call.mark.is_group().then_some((from, to));
        let signal = Arc::new(Signal { to: receiver, device, id: call.id, data, seats });
        let frame = match seats {
            Some(seats) => Frame::SeatSignal(seats, signal.clone()),
            None => Frame::Signal(signal.clone()),
        };
        for peer in self.replication.linked() {
            turn.send(peer, frame.clone());
        }
        self.deliver_signal(turn, &signal);
    }

    /// Notes that a seat is alive, and tells all peers.
    pub(super) fn keep_alive(&mut self, turn: &mut Turn, call: &Call, seat: SeatId) {
        self.hear_seat(turn, call, seat);
        for peer in self.replication.linked() {
            turn.send(peer, Frame::SeatAlive(call.id, seat));
        }
    }

    /// Lets a seat use the relay.
    pub(super) fn grant_relay(
        &mut self,
        turn: &Turn,
        CallRequest { user, conversation, id, .. }: CallRequest<'_>,
        call: &Call,
        seat: SeatId,
    ) -> CallAnswer {
        self.hear_seat(turn, call, seat);
        let pass = Pass { user: user.clone(), conversation: conversation.clone(), id, seat };
        CallAnswer::MayRelay { pass, relays: call.mark.relays.clone() }
    }

    /// A peer has passed on a signal. `seats` are its sender and its receiver in a group call.
    pub(in crate::replica) fn heard_signal(
        &mut self,
        turn: &mut Turn,
        signal: Arc<Signal>,
        seats: Option<(SeatId, SeatId)>,
    ) {
        self.liveness.hear(turn.now, signal.id, seats.map_or(signal.id, |(from, _)| from), false);
        self.deliver_signal(turn, &Arc::new(Signal { seats, ..Arc::unwrap_or_clone(signal) }));
    }

    /// Sends a signal to the live session of its device, unless the user's access may just have ended.
    fn deliver_signal(&self, turn: &mut Turn, signal: &Arc<Signal>) {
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

    /// A device of this node has given a sign of life.
    pub(super) fn hear_seat(&mut self, turn: &Turn, call: &Call, seat: SeatId) {
        let seat = if call.mark.is_group() { seat } else { call.id };
        self.liveness.hear(turn.now, call.id, seat, true);
    }

    pub(super) fn check_call_later(&mut self, turn: &Turn, request: CallRequest<'_>) {
        let CallRequest { user, conversation, id, .. } = request;
        self.liveness.sight(turn.now, (id, conversation.id(user), UserId::of(user)));
        let check = Check { id, user: user.clone(), conversation: conversation.clone() };
        self.liveness.check_later(turn.steady, check);
    }

    /// Periodic work: notes what this node can hear, and starts the checks that are due.
    pub(in crate::replica) fn check_calls(&mut self, turn: &mut Turn) {
        if !self.may_write(turn) || self.may_lack_erasures() || self.refused.is_some() {
            return self.liveness.listen(turn.now, Hearing::Nobody);
        }
        let hearing = if self.everything().is_some() { Hearing::All } else { Hearing::Some };
        self.liveness.listen(turn.now, hearing);

        for _ in 0..CHECKS_AT_ONCE {
            let Some(Check { id, user, conversation }) = self.liveness.take_due(turn.steady) else { break };
            let request =
                Request::Call { conversation, id, device: "".into(), seat: None, step: Step::Expire };
            self.ask_itself(turn, user, request);
        }
    }

    /// Writes what the silence of a call's devices calls for. Returns whether that is on its way to the disk.
    pub(super) fn expire(&mut self, turn: &mut Turn, stored: &Stored) -> bool {
        let Stored { record, call, .. } = stored;
        let (Some(change), Some(message)) = (call.expiry(&self.liveness), record.message()) else {
            return false;
        };
        if self.writer.is_amended(call.id) {
            return true;
        }

        let user = &message.from;
        let conversation = &message.conversation(user);
        let request = CallRequest { caller: Caller::Api(self.own_ticket()), user, conversation, id: call.id };
        matches!(self.change_call(turn, request, stored, &change), Ok(Attempt::Answered))
    }
}
