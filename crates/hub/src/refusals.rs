//! Remembers the latest refusals of each user, in bounded memory.

use hongyan_core::model::{Timestamp, UserId, UserKey};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;

/// The refusals of at least this many users are kept.
const USERS: usize = 5_000;
/// Refusals per user.
const EACH: usize = 10;
/// Longest reason, in characters. A longer one ends with an ellipsis.
const REASON: usize = 200;

/// Refusals with the same reason that followed each other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refusal {
    /// The time of the last one.
    pub at: Timestamp,
    /// Their number.
    pub count: u64,
    /// Why. It contains no content of a message.
    pub reason: String,
}

/// Two generations of users. When the newer one is full, it replaces the older one.
#[derive(Default)]
pub struct Refusals(Mutex<[HashMap<UserId, Vec<Refusal>>; 2]>);

impl Refusals {
    /// Adds a refusal.
    pub fn add(&self, user: &UserKey, at: Timestamp, reason: &str) {
        let mut reason: String =
            reason.chars().map(|c| if c.is_control() { ' ' } else { c }).take(REASON + 1).collect();
        if reason.chars().count() > REASON {
            reason.pop();
            reason.push('…');
        }
        let (id, [newer, older]) = (UserId::of(user), &mut *self.0.lock());
        if newer.len() >= USERS && !newer.contains_key(&id) {
            *older = std::mem::take(newer);
        }
        let all = newer.entry(id).or_insert_with(|| older.remove(&id).unwrap_or_default());
        match all.last_mut().filter(|last| last.reason == reason) {
            Some(last) => (last.at, last.count) = (at, last.count + 1),
            None => all.push(Refusal { at, count: 1, reason }),
        }
        all.drain(..all.len().saturating_sub(EACH));
    }

    /// The refusals of a user, oldest first.
    #[must_use]
    pub fn of(&self, user: &UserKey) -> Vec<Refusal> {
        let id = UserId::of(user);
        self.0.lock().iter().find_map(|users| users.get(&id)).cloned().unwrap_or_default()
    }
}
