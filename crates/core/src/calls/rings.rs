//! Whom a group call rings. Its record names the users whom the caller has chosen. Anybody in the call can
//! then ring further members, also those who have left, declined or missed it.
//!
//! Only a user's latest ring counts. The user has *reacted* to it by declining it, or by being in the call at
//! some time since it began.

use super::{
    RING, Refusal, SeatId,
    record::{Call, Change, Exit, Millis, RING_PREFIX, refusal_key},
    rules::{Asker, Decision, MAX_AGE_FOR_ANSWER, MAX_AGE_FOR_RELAY},
    seats::{Seats, capacity},
};
use crate::{
    log::{Amend, Amendment},
    model::Timestamp,
    refused::Refused,
};
use std::{collections::BTreeMap, sync::Arc};

/// Maximum number of rings that seats add to one call. Each signal reads them all.
pub(super) const MAX_RINGS: usize = 300;
/// Maximum number of these that come from one user.
pub(super) const MAX_RINGS_PER_USER: usize = 30;

/// One invitation of one user to a group call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ring {
    /// The id of the user who is rung.
    pub user: Arc<str>,
    /// When it began. No two rings of a user have the same time.
    pub at: Millis,
    /// The seat that rings.
    pub from: SeatId,
}

impl Ring {
    /// The ring that an amendment adds to a running call.
    #[must_use]
    pub fn in_amendment(amendment: &Amendment) -> Option<Self> {
        let (Amend::Expansion(keys), true) = (&amendment.change, amendment.locks) else { return None };
        keys.iter().find_map(|(key, seat)| Self::parse(key.strip_prefix(RING_PREFIX)?, seat.as_deref()?))
    }

    fn parse(time_and_user: &str, seat: &str) -> Option<Self> {
        let (at, user) = time_and_user.split_once(':')?;
        Some(Self { user: user.into(), at: at.parse().ok()?, from: seat.parse().ok()? })
    }

    fn age(&self, now: Timestamp) -> std::time::Duration {
        now.since(Timestamp::from_millis(self.at))
    }
}

impl Call {
    /// The rings that seats have added.
    fn later_rings(&self) -> impl Iterator<Item = Ring> {
        self.with_prefix(RING_PREFIX).filter_map(|(key, seat)| Ring::parse(key, seat))
    }

    /// The latest ring of each user whom a group call has rung, by the user's id.
    pub(super) fn rings(&self) -> BTreeMap<Arc<str>, Ring> {
        let first = |user: &Arc<str>| Ring { user: user.clone(), at: self.dialled.millis(), from: self.id };
        let mut rings: Vec<_> = self.mark.rung().iter().map(first).chain(self.later_rings()).collect();
        rings.sort_by_key(|ring| ring.at);
        rings.into_iter().map(|ring| (ring.user.clone(), ring)).collect()
    }

    pub(super) fn has_reacted(&self, seats: &Seats, ring: &Ring) -> bool {
        let mut own = seats.all().filter(|seat| seat.user == ring.user);
        own.any(|seat| seat.left.is_none_or(|(at, _)| at >= ring.at))
            || self.value(&refusal_key(ring)).is_some()
    }

    /// Rings these users from the occupied seat `from`, except those who are in the call or are being rung.
    pub(super) fn ring(
        &self,
        seats: &Seats,
        from: SeatId,
        users: &[Arc<str>],
        now: Timestamp,
    ) -> Result<Decision, Refused> {
        if now.since(self.dialled) > MAX_AGE_FOR_RELAY {
            return Err(Refused::CallOver);
        }
        if users.iter().any(|user| seats.is_removed(user)) {
            return Err(self.refusal_for(Exit::Removed));
        }

        let earlier = self.rings();
        let is_being_rung = |ring: &Ring| ring.age(now) < RING && !self.has_reacted(seats, ring);
        let is_needless = |user: &Arc<str>| {
            seats.occupied().any(|seat| seat.user == *user) || earlier.get(user).is_some_and(is_being_rung)
        };
        let new = |user: &Arc<str>| {
            let after_earlier = earlier.get(user).map_or(0, |ring| ring.at.saturating_add(1));
            Ring { user: user.clone(), at: seats.date(now).max(after_earlier), from }
        };
        let rings: Vec<_> = users.iter().filter(|user| !is_needless(user)).map(new).collect();

        self.check_room(seats, from, rings.len())?;
        Ok(Decision::Ring(rings))
    }

    /// Checks that the seat `from` may ring `count` more users.
    fn check_room(&self, seats: &Seats, from: SeatId, count: usize) -> Result<(), Refused> {
        if seats.occupied().count() + count > capacity(self.mark.video) {
            return Err(self.refusal_for(Exit::Full));
        }

        let user_of = |seat: SeatId| seats.get(seat).map(|seat| &seat.user);
        let own = self.later_rings().filter(|ring| user_of(ring.from) == user_of(from));
        if own.count() + count > MAX_RINGS_PER_USER {
            return Err(Refused::Full { what: "rings of one user in a call", max: MAX_RINGS_PER_USER });
        }
        if self.later_rings().count() + count > MAX_RINGS {
            return Err(Refused::Full { what: "rings in a call", max: MAX_RINGS });
        }
        Ok(())
    }

    /// A refusal counts only while the call rings for its user. `busy` would tell all members that the user
    /// is online.
    pub(super) fn decline(
        &self,
        seats: &Seats,
        asker: Asker<'_>,
        refusal: Refusal,
        now: Timestamp,
    ) -> Result<Decision, Refused> {
        let Some(ring) = self.rings().remove(asker.user) else {
            return Err(Refused::NotAllowed("only a user who is rung refuses a group call"));
        };

        let is_late = seats.is_over() || ring.age(now) > MAX_AGE_FOR_ANSWER;
        if is_late || refusal == Refusal::Busy || self.has_reacted(seats, &ring) {
            return Ok(Decision::Confirm);
        }
        Ok(Decision::Write(Change::refusal_of(&ring)))
    }
}
