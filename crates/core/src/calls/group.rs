//! How the members of a group take and leave the seats of a group call. It ends with its last seat.
//!
//! A node dates each join and leave after all that it knows of the call. So it never changes which of the
//! earlier joins count.

use super::{
    RING, Reason, SeatId,
    record::{Call, Change, Exit, Join, LEFT_PREFIX, Leave, Millis},
    rules::{Asker, Decision, MAX_AGE_FOR_RELAY, NOT_IN_CALL, UNKNOWN_SEAT},
    seats::{Seats, capacity},
};
use crate::{model::Timestamp, refused::Refused};

/// Maximum number of seats that one call has over time. Each signal reads them all.
pub(super) const MAX_JOINS: usize = 200;
/// Maximum number of these that belong to one user.
pub(super) const MAX_JOINS_PER_USER: usize = 20;

impl Seats {
    /// The time for something that has happened at `time`, and is written now.
    pub(super) fn date(&self, time: Timestamp) -> Millis {
        time.millis().max(self.latest.saturating_add(1))
    }
}

impl Call {
    pub(super) fn join(&self, seats: &Seats, asker: Asker<'_>, now: Timestamp) -> Result<Decision, Refused> {
        let id = asker.named_seat()?;
        if let Some(seat) = seats.get(id) {
            return match seat.left {
                _ if !asker.holds(seat) => Err(NOT_IN_CALL),
                Some((_, exit)) => Err(self.refusal_for(exit)),
                None => Ok(Decision::Admit(id, None)),
            };
        }

        if let Some(exit) = seats.obstacle(asker.user, capacity(self.mark.video)) {
            return Err(self.refusal_for(exit));
        }
        if now.since(self.dialled) > MAX_AGE_FOR_RELAY {
            return Err(Refused::CallOver);
        }
        if seats.all().filter(|seat| *seat.user == *asker.user).count() >= MAX_JOINS_PER_USER {
            return Err(Refused::Full { what: "joins of one user in a call", max: MAX_JOINS_PER_USER });
        }
        if seats.all().count() >= MAX_JOINS {
            return Err(Refused::Full { what: "joins in a call", max: MAX_JOINS });
        }

        let join = Join { user: asker.user.into(), device: asker.device.clone(), at: seats.date(now) };
        let connects = !seats.was_connected() && !self.is_caller(asker);
        let own = seats.all().filter(|seat| *seat.user == *asker.user);
        let first = own.min_by_key(|seat| seat.joined).map_or(id, |seat| seat.id);
        Ok(Decision::Admit(id, Some(Change::join(id, &join, first, connects))))
    }

    pub(super) fn refusal_for(&self, exit: Exit) -> Refused {
        match exit {
            Exit::Full => Refused::Full { what: "people in this call", max: capacity(self.mark.video) },
            Exit::Removed => Refused::NotAllowed("a moderator has removed the user from this call"),
            Exit::Hangup | Exit::Failed | Exit::Lost | Exit::Elsewhere | Exit::Over => Refused::CallOver,
        }
    }

    pub(super) fn leave(
        &self,
        seats: &Seats,
        asker: Asker<'_>,
        reason: Reason,
        now: Timestamp,
    ) -> Result<Decision, Refused> {
        let id = asker.named_seat()?;
        if self.has_ended() {
            return Ok(Decision::Confirm);
        }

        let seat = seats.get(id).ok_or(UNKNOWN_SEAT)?;
        if !asker.holds(seat) {
            return Err(NOT_IN_CALL);
        }
        // A seat that found the call full is left too, because an earlier leave can still make it count.
        if seat.left.is_some_and(|(_, exit)| exit != Exit::Full || self.has_left(id)) {
            return Ok(Decision::Confirm);
        }

        let reason = if reason == Reason::Failed { Exit::Failed } else { Exit::Hangup };
        let at = seats.date(now);
        let change = Change::default().and_leave(id, &Leave { reason, at });
        let is_last = seats.occupied().map(|seat| seat.id).eq([id]);
        Ok(Decision::Write(if is_last { self.and_close(change, seats, at) } else { change }))
    }

    /// The caller has checked that a moderator asks.
    pub(super) fn remove(&self, seats: &Seats, id: SeatId, now: Timestamp) -> Result<Decision, Refused> {
        let user = &seats.get(id).ok_or(UNKNOWN_SEAT)?.user;
        if seats.is_over() || seats.is_removed(user) || user.is_empty() {
            return Ok(Decision::Confirm);
        }

        let at = seats.date(now);
        let change = Change::removal(id, at);
        let is_last = seats.occupied().all(|seat| seat.user == *user);
        Ok(Decision::Write(if is_last { self.and_close(change, seats, at) } else { change }))
    }

    /// Adds the end to the change with which the last seat is left at the time `at`.
    pub(super) fn and_close(&self, change: Change, seats: &Seats, at: Millis) -> Change {
        change.and_end(self.closing_reason(seats, at), at)
    }

    pub(super) fn closing_reason(&self, seats: &Seats, at: Millis) -> Reason {
        if seats.was_connected() {
            Reason::Hangup
        } else if at >= self.dialled.plus(RING).millis() {
            Reason::NoAnswer
        } else {
            Reason::Cancelled
        }
    }

    fn has_left(&self, id: SeatId) -> bool {
        self.value(&format!("{LEFT_PREFIX}{id}")).is_some()
    }
}
