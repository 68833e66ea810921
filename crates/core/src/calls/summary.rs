//! What has come of a call, for back ends, usage and unread counts. `sdk/js/calls/record.js` tells users the
//! same.

use super::{
    Reason,
    record::{Call, END, Millis},
    rules::MAX_AGE_FOR_RELAY,
    seats::Seats,
};
use crate::model::Timestamp;
use std::{ops::Range, sync::Arc};

/// The state of a call, as its caller sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The caller waits for the first other user.
    Ringing,
    /// It was connected, and goes on.
    Active,
    /// It was connected, and is over.
    Finished,
    /// It was never connected, for this reason.
    Unconnected(Reason),
}

impl Outcome {
    /// Its name for back ends.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Ringing => "ringing",
            Self::Active => "active",
            Self::Finished => "finished",
            Self::Unconnected(reason) => reason.word(),
        }
    }
}

/// What has come of a call. Its times are complete once the call is over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// Its state.
    pub outcome: Outcome,
    /// The users who took part, in the order of their first joins, and their seconds with somebody else. Empty
    /// if the call was never connected.
    pub people: Vec<(Arc<str>, u64)>,
    /// The users who were rung, and have neither taken part nor declined.
    pub missed: Vec<Arc<str>>,
    /// For how long at least two users were in it.
    pub seconds: u64,
}

impl Call {
    /// What has come of it.
    #[must_use]
    pub fn summary(&self) -> Summary {
        let seats = self.seats();
        let outcome = self.outcome(&seats);
        let was_connected = matches!(outcome, Outcome::Active | Outcome::Finished);
        let people = if was_connected { people(&seats) } else { Vec::new() };

        let rung = self.rings().into_keys().chain(self.callee.clone());
        let is_absent = |user: &Arc<str>| !people.iter().any(|(present, _)| present == user);
        let missed = rung.filter(|user| is_absent(user) && self.awaits(user)).collect();
        Summary { outcome, people, missed, seconds: length(&seats) }
    }

    /// Whether it rings for the user with this id, or that user has missed it.
    #[must_use]
    pub fn awaits(&self, user: &str) -> bool {
        if self.mark.is_group() {
            return self.rings().get(user).is_some_and(|ring| !self.has_reacted(&self.seats(), ring));
        }

        let is_callee = self.callee.as_ref().map_or(*user != *self.caller, |callee| **callee == *user);
        let seats = self.seats();
        let is_settled =
            matches!(self.outcome(&seats), Outcome::Unconnected(Reason::Declined | Reason::Crossed));
        is_callee && !is_settled && !seats.was_connected()
    }

    /// Like [`Self::summary`], but a call that is too old to go on is over. A record lacks its end if all of
    /// its nodes have restarted, or if release 0.6 has written it.
    #[must_use]
    pub fn summary_at(&self, now: Timestamp) -> Summary {
        let summary = self.summary();
        let outcome = match summary.outcome {
            outcome if now.since(self.dialled) <= MAX_AGE_FOR_RELAY => outcome,
            Outcome::Ringing => Outcome::Unconnected(Reason::NoAnswer),
            Outcome::Active => Outcome::Finished,
            over @ (Outcome::Finished | Outcome::Unconnected(_)) => over,
        };
        Summary { outcome, ..summary }
    }

    fn outcome(&self, seats: &Seats) -> Outcome {
        let end = self.value(END).and_then(|word| Reason::from_word(word));
        let has_failed_at_once = end == Some(Reason::Failed) && length(seats) == 0;
        if seats.was_connected() && !has_failed_at_once {
            return if seats.is_over() { Outcome::Finished } else { Outcome::Active };
        }

        match end.or_else(|| self.refusal()) {
            // The callee has hung up before the selection.
            Some(Reason::Hangup) => Outcome::Unconnected(Reason::Cancelled),
            Some(reason) => Outcome::Unconnected(reason),
            None if seats.is_over() => Outcome::Unconnected(self.closing_reason(seats, seats.latest)),
            None => Outcome::Ringing,
        }
    }
}

fn people(seats: &Seats) -> Vec<(Arc<str>, u64)> {
    let mut people: Vec<(Arc<str>, Millis)> = Vec::new();
    for seat in seats.counted.iter().filter(|seat| !seat.user.is_empty()) {
        let time = time_together(seats, seat.joined..seat.left.map_or(Millis::MAX, |(at, _)| at));
        match people.iter_mut().find(|(user, _)| *user == seat.user) {
            Some((_, total)) => *total = total.saturating_add(time),
            None => people.push((seat.user.clone(), time)),
        }
    }
    people.into_iter().map(|(user, time)| (user, whole_seconds(time))).collect()
}

fn length(seats: &Seats) -> u64 {
    whole_seconds(time_together(seats, 0..Millis::MAX))
}

/// For how much of `stay` at least two seats were occupied.
fn time_together(seats: &Seats, stay: Range<Millis>) -> Millis {
    let overlap =
        |period: &Range<Millis>| period.end.min(stay.end).saturating_sub(period.start.max(stay.start));
    seats.together.iter().map(overlap).fold(0, Millis::saturating_add)
}

const fn whole_seconds(time: Millis) -> u64 {
    time.saturating_add(500) / 1_000
}
