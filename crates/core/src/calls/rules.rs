//! Decides on the steps of devices. Once a device has a seat, the rules are the same for all calls. How it
//! gets and leaves one is in `pair`, `group` and `rings`.
//!
//! A step that has already had its effect writes nothing. So each step can be repeated, and a record has few
//! amendments.

use super::{
    RING, Ring, SeatId, Step,
    record::{Call, Change},
    seats::{Seat, Seats},
};
use crate::{
    model::{Content, DeviceId, Timestamp},
    refused::Refused,
    time::HOUR,
};
use std::time::Duration;

/// An answer at the last ring needs time to arrive.
pub(super) const MAX_AGE_FOR_ANSWER: Duration = RING.saturating_add(Duration::from_secs(5));
/// An older call refuses joins and relay credentials. It counts as over even if its record has no end.
pub(super) const MAX_AGE_FOR_RELAY: Duration = HOUR.saturating_mul(12);

pub(super) const NOT_IN_CALL: Refused = Refused::NotAllowed("this device does not take part in the call");
pub(super) const UNKNOWN_SEAT: Refused = Refused::CallUnknown("that seat of the call");

/// The device that takes a step.
#[derive(Clone, Copy, Debug)]
pub struct Asker<'a> {
    /// The id of its user.
    pub user: &'a str,
    /// The device.
    pub device: &'a DeviceId,
    /// The seat that it names. Only group calls need one.
    pub seat: Option<SeatId>,
}

/// What a node does for a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// It answers with the record.
    Show,
    /// It confirms the step, and changes nothing.
    Confirm,
    /// It writes to the record.
    Write(Change),
    /// It answers with this seat and the record. It writes the change first, unless the seat is taken already.
    Admit(SeatId, Option<Change>),
    /// It writes these rings, unless the two users cannot talk, and answers with the record.
    Ring(Vec<Ring>),
    /// It gives this seat credentials for the relay.
    GrantRelay(SeatId),
    /// It passes on a signal.
    Forward(Forward),
    /// It tells its peers that this seat is alive.
    KeepAlive(SeatId),
}

/// A signal from one seat to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forward {
    /// The seat that sends it.
    pub from: SeatId,
    /// The seat that gets it.
    pub to: SeatId,
    /// The device of that seat.
    pub device: DeviceId,
    /// The signal.
    pub data: Content,
}

impl Asker<'_> {
    pub(super) fn named_seat(&self) -> Result<SeatId, Refused> {
        self.seat.ok_or_else(|| Refused::Invalid("a group call needs the field seat".into()))
    }

    /// The devices of two users can have the same name, so the name alone does not tell.
    pub(super) fn holds(&self, seat: &Seat) -> bool {
        *seat.user == *self.user && seat.device == *self.device
    }
}

impl Call {
    /// Decides on a step.
    ///
    /// # Errors
    /// [`Refused::CallOver`] if the step comes too late. [`Refused::CallUnknown`] if it depends on a change
    /// that may still arrive from another node.
    pub fn decide(&self, asker: Asker<'_>, step: &Step, now: Timestamp) -> Result<Decision, Refused> {
        let seats = &self.seats();
        let is_group = self.mark.is_group();
        match step {
            Step::Get => Ok(Decision::Show),
            Step::Expire => Ok(Decision::Confirm),

            Step::Answer | Step::Select(_) if is_group => {
                Err(Refused::NotAllowed("a group call is joined with call_join"))
            }
            Step::Join | Step::Ring(_) | Step::Remove(_) | Step::KeepAlive if !is_group => {
                Err(Refused::NotAllowed("only a group call has this request"))
            }

            Step::Answer => self.answer(asker, now),
            Step::Select(answering) => self.select(asker, answering, now),
            Step::Join => self.join(seats, asker, now),
            Step::Ring(users) => self.ring(seats, self.own_seat(seats, asker)?, users, now),
            Step::Remove(seat) => self.remove(seats, *seat, now),
            Step::Refuse(refusal) if is_group => self.decline(seats, asker, *refusal, now),
            Step::Refuse(refusal) => self.refuse(asker, *refusal, now),
            Step::End { reason, .. } if is_group => self.leave(seats, asker, *reason, now),
            Step::End { reason, has_connected } => self.hang_up(asker, *reason, *has_connected, now),

            Step::Relay if now.since(self.dialled) > MAX_AGE_FOR_RELAY => Err(Refused::CallOver),
            Step::Relay => self.own_seat(seats, asker).map(Decision::GrantRelay),
            Step::KeepAlive => self.own_seat(seats, asker).map(Decision::KeepAlive),
            Step::Signal(to, data) => {
                let from = self.own_seat(seats, asker)?;
                let receiver = self.receiver(seats, from, *to)?;
                let device = receiver.device.clone();
                Ok(Decision::Forward(Forward { from, to: receiver.id, device, data: data.clone() }))
            }
        }
    }

    /// Checks that a seat may exchange signals and media. A call for two needs both of its seats for that.
    pub(crate) fn check_seated(&self, seats: &Seats, id: SeatId) -> Result<(), Refused> {
        if seats.is_over() {
            return Err(Refused::CallOver);
        }
        if !self.mark.is_group() && !seats.was_connected() {
            return Err(Refused::CallUnknown("a selection for the call"));
        }
        if seats.get(id).ok_or(UNKNOWN_SEAT)?.is_occupied() { Ok(()) } else { Err(Refused::CallOver) }
    }

    /// The seat that the asking device occupies.
    fn own_seat(&self, seats: &Seats, asker: Asker<'_>) -> Result<SeatId, Refused> {
        let id = match (self.mark.is_group(), self.is_caller(asker)) {
            (true, _) => asker.named_seat()?,
            (false, true) => self.id,
            (false, false) => self.callee_seat(),
        };

        if seats.get(id).is_some_and(|seat| !asker.holds(seat)) {
            let was_not_selected = id == self.callee_seat();
            return Err(if was_not_selected || seats.is_over() { Refused::CallOver } else { NOT_IN_CALL });
        }
        self.check_seated(seats, id).map(|()| id)
    }

    /// The seat that gets a signal of the seat `from`.
    fn receiver<'a>(&self, seats: &'a Seats, from: SeatId, to: Option<SeatId>) -> Result<&'a Seat, Refused> {
        if !self.mark.is_group() {
            // Each receiver that a user names has a rate limit of its own.
            if to.is_some() {
                return Err(Refused::Invalid("only a signal in a group call has the field to".into()));
            }
            return seats.occupied().find(|seat| seat.id != from).ok_or(Refused::CallOver);
        }

        let to = to.filter(|to| *to != from);
        let to = to.ok_or_else(|| Refused::Invalid("a signal needs another seat in the field to".into()))?;
        let seat = seats.get(to).ok_or(UNKNOWN_SEAT)?;
        // `CallOver` would tell the sender to leave.
        if seat.is_occupied() { Ok(seat) } else { Err(Refused::Blocked { to: seat.user.clone() }) }
    }

    pub(super) fn is_caller(&self, asker: Asker<'_>) -> bool {
        *asker.user == *self.caller
    }
}
