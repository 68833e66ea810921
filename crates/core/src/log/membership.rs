//! Membership in groups. The log keeps every join and leave, because their times decide which messages a user
//! sees.
//!
//! A *change* is a join or a leave. Each node dates its changes by its own clock, so a change can have a
//! timestamp in the future. Imports write changes too, and can withdraw a membership again, see the module
//! `imported`.

mod imported;

use crate::model::{Clock, ConversationId, Kind, Timestamp, UserKey};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A user joins or leaves a group. This is a fact, so every node stores it before the messages that depend on
/// it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Membership {
    /// Kind of the group.
    pub kind: Kind,
    /// The user. The group belongs to the same app.
    pub user: UserKey,
    /// Id of the group.
    pub group: Arc<str>,
    /// When it happened.
    pub at: Timestamp,
    /// `true` if the user joined, `false` if the user left.
    pub joined: bool,
}

impl Membership {
    /// The id of the group's conversation.
    #[must_use]
    pub fn conversation(&self) -> ConversationId {
        ConversationId::of(self.kind, self.user.app(), "", &self.group)
    }
}

/// A user's joins (`true`) and leaves (`false`) of one group, sorted by time. At equal times, a leave sorts
/// first, so the join wins.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Changes(Vec<(Timestamp, bool)>);

impl Changes {
    /// The changes of a user who is a member at all times.
    #[must_use]
    pub fn always() -> Self {
        Self(vec![(Timestamp::ZERO, true)])
    }

    /// Adds a change. The order of the calls does not matter.
    pub fn add(&mut self, at: Timestamp, joined: bool) {
        if let Err(place) = self.0.binary_search(&(at, joined)) {
            self.0.insert(place, (at, joined));
        }
    }

    /// Adds the changes of `other`.
    pub fn merge(&mut self, other: &Self) {
        other.0.iter().for_each(|(at, joined)| self.add(*at, *joined));
    }

    /// Whether the user was a member at this time and can see messages of this time: the latest change up to
    /// then was a join.
    #[must_use]
    pub fn was_member(&self, at: Timestamp) -> bool {
        let before = self.0.partition_point(|(changed, _)| *changed <= at);
        before > 0 && self.0[before - 1].1
    }

    /// The latest change: its time, and whether it is a join.
    #[must_use]
    pub fn last(&self) -> Option<(Timestamp, bool)> {
        self.0.last().copied()
    }

    /// All changes, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = (Timestamp, bool)> + '_ {
        self.0.iter().copied()
    }

    /// Whether there is no change at all.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the latest change is a join.
    #[must_use]
    pub fn is_member(&self) -> bool {
        self.0.last().is_some_and(|(_, joined)| *joined)
    }

    /// The *term* identifies the latest membership. It is the time of the last leave, or zero if there was
    /// none. The time of the join would not do, because a repeated join changes that.
    ///
    /// The leaves that an import writes do not count.
    #[must_use]
    pub fn term(&self) -> Timestamp {
        let leave = self.made_here().iter().rfind(|(_, joined)| !joined);
        leave.map_or(Timestamp::ZERO, |(at, _)| *at)
    }

    /// The times at which a change that is made `now` has to be repeated, so that no change from a clock that
    /// was ahead undoes it.
    ///
    /// For example, a user leaves at 10:00, but a wrong clock has dated a join at 11:00. The leave is then
    /// repeated one microsecond after 11:00.
    pub fn repetitions(&self, now: Timestamp, joined: bool) -> impl Iterator<Item = Timestamp> + '_ {
        let opposite = self.iter().filter(move |(at, is_join)| *at > now && *is_join != joined);
        // If another change follows one microsecond later, the opposite change has been superseded already.
        opposite.map(|(at, _)| at.next()).filter(|next| !self.iter().any(|(at, _)| at == *next))
    }

    /// Whether a removal has to write a leave although the user is not a member. There are two such cases:
    ///
    /// * The user's last leave has a timestamp in the future. Until that time, the user still receives
    ///   messages.
    /// * Only an import has withdrawn the membership. Without a leave, a later import would restore it.
    #[must_use]
    pub fn needs_leave(&self, now: Timestamp) -> bool {
        // Clocks may differ by `MAX_SKEW`, so only later times count as the future.
        let has_left_in_future = !self.is_member() && self.was_member(now.plus(Clock::MAX_SKEW));
        has_left_in_future || self.is_withdrawn() && !self.has_left_here()
    }

    /// Whether an addition has to write a join although the user is a member, because the last join has a
    /// timestamp in the future.
    #[must_use]
    pub fn needs_join(&self, now: Timestamp) -> bool {
        self.is_member() && !self.was_member(now.plus(Clock::MAX_SKEW))
    }

    /// When the user last joined. `None` if the user is not a member.
    #[must_use]
    pub fn joined(&self) -> Option<Timestamp> {
        self.0.last().filter(|(_, joined)| *joined).map(|(at, _)| *at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_repeated_after_each_opposite_one_from_the_future() {
        let changes = Changes(
            [(10, true), (500, true), (600, false), (700, true)]
                .map(|(at, joined)| (Timestamp(at), joined))
                .into(),
        );
        assert!(changes.repetitions(Timestamp(20), false).eq([Timestamp(501), Timestamp(701)]));
        assert!(changes.repetitions(Timestamp(20), true).eq([Timestamp(601)]));
        assert_eq!(changes.repetitions(Timestamp(700), false).count(), 0);
    }

    #[test]
    fn each_further_change_is_repeated_only_once() {
        let mut changes = Changes(vec![(Timestamp(500), true)]);
        for (now, joined) in (20..30).map(|now| (Timestamp(now), now % 2 == 1)) {
            let repetitions: Vec<_> = changes.repetitions(now, joined).collect();
            assert_eq!(repetitions.len(), 1);

            changes.add(now, joined);
            changes.add(repetitions[0], joined);
            assert_eq!((changes.was_member(Timestamp(100)), changes.is_member()), (joined, joined));
        }
    }

    #[test]
    fn a_former_member_needs_another_leave_only_while_the_first_is_in_the_future() {
        let second = |count: u64| Timestamp::from_millis(count * 1_000);
        let mut changes = Changes(vec![(second(10), true), (second(500), false)]);
        assert!(changes.needs_leave(second(20)));
        assert!(!changes.needs_leave(second(496)));

        changes.add(second(20), false);
        assert!(!changes.needs_leave(second(20)));
        assert!(!Changes::always().needs_leave(second(20)));
    }

    #[test]
    fn members_see_what_was_sent_between_join_and_leave_in_any_order_of_arrival() {
        let mut changes = Changes::default();
        for (at, joined) in [(20, false), (30, true), (10, true), (30, true)] {
            changes.add(Timestamp(at), joined);
        }
        let sees: Vec<_> = [9, 10, 19, 20, 29, 30].map(|at| changes.was_member(Timestamp(at))).into();
        assert_eq!(sees, [false, true, true, false, false, true]);
        assert_eq!((changes.is_member(), changes.joined()), (true, Some(Timestamp(30))));
    }
}
