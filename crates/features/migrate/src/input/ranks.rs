//! Numbers the messages that have the same conversation and millisecond, in the order of the input.
//!
//! Other lines do not change a rank, so a message gets the same id from every log and from the query.

use crate::{batch::Sent, contents};
use std::{
    collections::HashMap,
    hash::{BuildHasher as _, RandomState},
};

/// A message is compared with at least this many lines before it, and at most twice as many.
const WINDOW: usize = 50_000;

#[derive(Default)]
pub(super) struct Ranks {
    hasher: RandomState,
    /// The next rank, by the hash of conversation and time.
    new: HashMap<u64, u16>,
    old: HashMap<u64, u16>,
}

impl Ranks {
    /// The message with its rank. Recalls and commands take none, because the query does not have them.
    pub fn rank(&mut self, message: Sent) -> Sent {
        if message.class == Sent::RECALL || contents::left_out(&message).is_some() {
            return message;
        }
        let Sent { kind, from, to, at, .. } = &message;
        let users = if kind.is_between_two() { (from.min(to), from.max(to)) } else { (to, to) };
        let key = self.hasher.hash_one((kind.number(), users, at.millis()));
        let rank = self.new.get(&key).or_else(|| self.old.get(&key)).copied().unwrap_or_default();
        if self.new.len() >= WINDOW {
            self.old = std::mem::take(&mut self.new);
        }
        self.new.insert(key, rank.saturating_add(1));
        Sent { rank, ..message }
    }
}
