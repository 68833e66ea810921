//! Decides when events are sent to a receiver, sent again, or set aside.
//!
//! The events of a *lane*, such as a conversation, are sent one at a time and in order. Lanes do not wait for each other.
//!
//! A receiver that is down fails like one that cannot process a certain event. An event is therefore set aside only if the receiver has
//! accepted another one since the first failure, or calls the event invalid. If no other lane shows this, a later event of the same lane is
//! tried directly after a failure. During an outage, nothing is set aside.

use crate::model::Timestamp;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Maximum number of requests at a time.
const PARALLEL: usize = 64;
/// Pause after the first failure of an event, in microseconds. It doubles up to the maximum.
const FIRST_PAUSE: u64 = 250_000;
const MAX_PAUSE: u64 = 10_000_000;
/// An event is set aside after this many attempts, of which some were made while the receiver worked.
const ATTEMPTS: u32 = 6;
const REFUSALS: u32 = 2;
/// A failure that takes longer, in microseconds, does not show that the receiver is still down.
const QUICK: u64 = 1_000_000;
/// After this many attempts, a later event is tried even after a slow failure.
const SLOW_ATTEMPTS: u32 = 10;
/// After this many failures in a row, requests begin at intervals, in microseconds.
const OUTAGE: u32 = 64;
const OUTAGE_INTERVAL: u64 = 100_000;
/// For this time after a success, in microseconds, a lane sets a series of refused events aside after one attempt each.
const WORKING: u64 = 60_000_000;

/// The result of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attempt {
    /// The receiver has accepted the event.
    Accepted,
    /// The receiver says that the event is the cause of the failure.
    Invalid,
    /// Any other failure.
    Failed,
}

/// An event that has left the schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ended<T> {
    /// The receiver has accepted it.
    Delivered(T),
    /// The receiver keeps refusing it.
    SetAside(T),
}

/// The failures of a lane's first event.
#[derive(Clone, Copy, Debug)]
struct Failures {
    since: Timestamp,
    attempts: u32,
    refusals: u32,
}

#[derive(Debug)]
struct Lane<T> {
    events: VecDeque<T>,
    /// The index of the event that is being sent, or is sent next.
    index: usize,
    /// When its request began.
    started: Timestamp,
    /// Whether the receiver had accepted an event since the first failure by then.
    was_working: bool,
    failures: Option<Failures>,
    /// Whether the previous event was set aside.
    is_refused: bool,
}

/// The events that wait for one receiver. All times are monotonic.
#[derive(Debug)]
pub struct Schedule<T> {
    lanes: BTreeMap<u128, Lane<T>>,
    /// Lanes that can send at once.
    ready: VecDeque<u128>,
    /// Lanes that try a later event.
    probing: Vec<u128>,
    /// Lanes that pause after a failure.
    paused: BTreeSet<(Timestamp, u128)>,
    sending: usize,
    /// When the latest accepted request began.
    accepted: Option<Timestamp>,
    /// Failures since the last success.
    failures: u32,
    last_start: Timestamp,
}

impl<T> Default for Schedule<T> {
    fn default() -> Self {
        Self {
            lanes: BTreeMap::new(),
            ready: VecDeque::new(),
            probing: Vec::new(),
            paused: BTreeSet::new(),
            sending: 0,
            accepted: None,
            failures: 0,
            last_start: Timestamp::ZERO,
        }
    }
}

impl<T> Schedule<T> {
    /// Adds an event to a lane. The caller limits their number.
    pub fn push(&mut self, lane: u128, event: T) {
        let new = || {
            self.ready.push_back(lane);
            let (events, started) = (VecDeque::new(), Timestamp::ZERO);
            Lane { events, index: 0, started, was_working: false, failures: None, is_refused: false }
        };
        self.lanes.entry(lane).or_insert_with(new).events.push_back(event);
    }

    /// When [`Self::start`] returns an event, unless something else happens before.
    #[must_use]
    pub fn deadline(&self) -> Option<Timestamp> {
        if self.sending >= PARALLEL {
            return None;
        }
        if !self.probing.is_empty() {
            return Some(Timestamp::ZERO);
        }
        let due = if self.ready.is_empty() { self.paused.first()?.0 } else { Timestamp::ZERO };
        Some(if self.failures >= OUTAGE { due.max(self.last_start.plus(OUTAGE_INTERVAL)) } else { due })
    }

    /// An event to send now, and its lane. Report the result to [`Self::end`].
    pub fn start(&mut self, now: Timestamp) -> Option<(u128, &T)> {
        if self.deadline()? > now {
            return None;
        }
        // During an outage, new events come first: the others may be the cause of the failures.
        let is_due = self.paused.first().is_some_and(|(due, _)| *due <= now);
        let key = match self.probing.pop() {
            Some(key) => key,
            None if self.ready.is_empty() || (is_due && self.failures < OUTAGE) => self.paused.pop_first()?.1,
            None => self.ready.pop_front()?,
        };
        let lane = self.lanes.get_mut(&key)?;
        lane.started = now;
        lane.was_working = lane.failures.is_some_and(|failures| self.accepted >= Some(failures.since));
        self.sending += 1;
        self.last_start = now;
        Some((key, lane.events.get(lane.index)?))
    }

    /// The request of a lane has ended.
    pub fn end(&mut self, now: Timestamp, key: u128, attempt: Attempt) -> Option<Ended<T>> {
        let lane = self.lanes.get_mut(&key)?;
        self.sending -= 1;
        let index = std::mem::take(&mut lane.index);
        if attempt == Attempt::Accepted {
            (self.failures, self.accepted) = (0, self.accepted.max(Some(lane.started)));
            return self.remove(key, index, false).map(Ended::Delivered);
        }
        self.failures = self.failures.saturating_add(1);
        let failures = lane.failures.get_or_insert(Failures { since: now, attempts: 0, refusals: 0 });
        if index == 0 {
            failures.attempts += 1;
            failures.refusals += u32::from(lane.was_working || attempt == Attempt::Invalid);
            let is_quick = now.since(lane.started) < QUICK;
            let is_working = self.accepted.is_some_and(|at| now.since(at) < WORKING);
            if (failures.attempts >= ATTEMPTS && failures.refusals >= REFUSALS)
                || (lane.is_refused && is_quick && is_working)
            {
                return self.remove(key, 0, true).map(Ended::SetAside);
            }
            let needed = if is_quick && self.failures < OUTAGE { ATTEMPTS - 1 } else { SLOW_ATTEMPTS };
            if failures.attempts >= needed && failures.refusals == 0 && lane.events.len() > 1 {
                // The receiver may refuse several events, so each attempt is followed by another one.
                lane.index = 1 + (failures.attempts - needed) as usize % (lane.events.len() - 1);
                self.probing.push(key);
                return None;
            }
        }
        let pause = (FIRST_PAUSE << failures.attempts.saturating_sub(1).min(16)).min(MAX_PAUSE);
        self.paused.insert((now.plus(pause), key));
        None
    }

    fn remove(&mut self, key: u128, index: usize, is_refused: bool) -> Option<T> {
        let lane = self.lanes.get_mut(&key)?;
        let event = lane.events.remove(index);
        if index == 0 {
            (lane.failures, lane.is_refused) = (None, is_refused);
        }
        if lane.events.is_empty() {
            self.lanes.remove(&key);
        } else {
            self.ready.push_back(key);
        }
        event
    }
}

#[cfg(test)]
mod tests;
