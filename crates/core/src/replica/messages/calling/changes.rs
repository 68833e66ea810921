//! Writes the changes of a call as amendments of its record.
//!
//! Keys that name a user are written in that user's name, so that an erasure deletes them. The others are
//! written in the name of the record's sender. All are later than the record's other amendments.

use super::{Stored, reply};
use crate::{
    calls::{Change, Ring, SeatId},
    log::{Amend, Amended, Amendment, Body, Item, Keys},
    model::{Timestamp, UserId, UserKey},
    replica::{
        CallAnswer, Refused, Replica, Turn,
        messages::amending::amendment_of,
        requests::{Attempt, CallRequest},
    },
};
use std::sync::Arc;

/// Keys, and the user in whose name they are written.
type Signed = (UserKey, Keys);

impl Replica {
    /// Writes a change, and answers with it.
    pub(super) fn change_call(
        &mut self,
        turn: &mut Turn,
        request: CallRequest<'_>,
        stored: &Stored,
        change: &Change,
    ) -> Result<Attempt, Refused> {
        let parts = stored.sign(request.user, change)?;
        self.write_keys(turn, request, stored, parts, |_| CallAnswer::Changed(change.clone()))
    }

    /// Writes a join, and answers with the seat.
    pub(super) fn give_seat(
        &mut self,
        turn: &mut Turn,
        request: CallRequest<'_>,
        stored: &Stored,
        (seat, join): (SeatId, &Change),
    ) -> Result<Attempt, Refused> {
        self.hear_seat(turn, &stored.call, seat);

        let parts = stored.sign(request.user, join)?;
        let answer = |record| CallAnswer::Seated { seat, record, connects: join.connects };
        self.write_keys(turn, request, stored, parts, answer)
    }

    /// Writes the rings of those users who are among `peers`, and answers with the record.
    pub(super) fn ring_into_call(
        &mut self,
        turn: &mut Turn,
        request: CallRequest<'_>,
        stored: &Stored,
        (rings, peers): (&[Ring], Vec<UserKey>),
    ) -> Result<Attempt, Refused> {
        let signed = |peer: UserKey| {
            let ring = rings.iter().find(|ring| *ring.user == *peer.id())?;
            Some((peer, Change::ring(ring).keys))
        };
        let parts: Vec<_> = peers.into_iter().filter_map(signed).collect();
        if parts.is_empty() {
            return Ok(reply(turn, request.caller, CallAnswer::Record(stored.record.clone()).into()));
        }

        let pairs: Vec<_> =
            parts.iter().map(|(rung, _)| (UserId::of(request.user), UserId::of(rung))).collect();
        pairs.iter().try_for_each(|pair| self.invitations.check(turn.steady, *pair))?;

        let attempt = self.write_keys(turn, request, stored, parts, CallAnswer::Rung)?;
        if matches!(attempt, Attempt::Answered) {
            for pair in pairs {
                self.invitations.add(turn.steady, pair);
            }
        }
        Ok(attempt)
    }

    /// Writes one amendment for each part. `answer` gets the record as it is afterwards.
    fn write_keys(
        &mut self,
        turn: &mut Turn,
        CallRequest { caller, id, .. }: CallRequest<'_>,
        stored: &Stored,
        parts: Vec<Signed>,
        answer: impl FnOnce(Arc<Item>) -> CallAnswer,
    ) -> Result<Attempt, Refused> {
        let Stored { record, is_history_open, .. } = stored;
        let message = record.message().ok_or(Refused::NoMessage)?;
        let last_amended = record.amended().map_or(message.at, |amended| amended.at);
        let at = self.clock.tick(turn.now).max(last_amended.next());
        let answer = answer(stored.record_with(&parts, at)).into();

        let mut bodies = parts.into_iter().map(|(by, keys)| {
            Body::Amendment(Box::new(Amendment {
                change: Amend::Expansion(keys),
                locks: true,
                is_history_open: *is_history_open,
                at,
                ..amendment_of(message, &by, &message.conversation(&by), id)
            }))
        });
        let Some(first) = bodies.next() else { return Ok(reply(turn, caller, answer)) };

        let attempt = self.accept(turn, caller, first, answer);
        if matches!(attempt, Attempt::Answered) {
            for body in bodies {
                self.writer.accept(body);
            }
        }
        Ok(attempt)
    }
}

impl Stored {
    /// Divides the keys of a step of `user` between that user and the record's sender.
    fn sign(&self, user: &UserKey, change: &Change) -> Result<Vec<Signed>, Refused> {
        let sender = &self.record.message().ok_or(Refused::NoMessage)?.from;
        let (own, lasting) = change.own_and_lasting_keys();
        let parts = [(user.clone(), own), (sender.clone(), lasting)];
        Ok(parts.into_iter().filter(|(_, keys)| !keys.is_empty()).collect())
    }

    /// The record, once these keys are written at the time `at`.
    fn record_with(&self, parts: &[Signed], at: Timestamp) -> Arc<Item> {
        let mut amended = Amended { at, locked: true, ..self.record.amended().cloned().unwrap_or_default() };
        for (_, keys) in parts {
            amended.expand(keys, at);
        }
        self.record.with_amendments(amended)
    }
}
