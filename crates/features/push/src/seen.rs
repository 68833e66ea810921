//! What users have seen: the entries that a visible page has acknowledged.
//!
//! Each node keeps this in memory for its own sessions, and only for users with a registration. The user's
//! owner node asks all nodes. If one does not answer, the user gets a notification too many, never one too
//! few.

use super::{Push, SEEN, recent::RecentMap};
use futures_util::future::join_all;
use hongyan_core::{log::Vector, model::UserId};
use parking_lot::Mutex;
use std::{collections::HashMap, time::Duration};

/// Users whose acknowledgements are kept.
const USERS: usize = 100_000;
/// How long an owner waits for the other nodes.
const TIMEOUT: Duration = Duration::from_millis(1_500);

#[derive(Default)]
pub(super) struct Seen(Mutex<RecentMap<UserId, Vector, USERS>>);

impl Seen {
    pub fn add(&self, user: UserId, cursor: &Vector) {
        self.0.lock().entry(user).merge(cursor);
    }

    /// What these users have seen at this node.
    pub fn of(&self, users: &[UserId]) -> Vec<(UserId, Vector)> {
        let seen = self.0.lock();
        users.iter().filter_map(|user| Some((*user, seen.get(user)?.clone()))).collect()
    }
}

impl Push {
    /// What these users have seen at any node.
    pub(super) async fn seen_anywhere(&self, users: &[UserId]) -> HashMap<UserId, Vector> {
        let ask = |node| self.calls.call::<_, Vec<(UserId, Vector)>>(node, SEEN, users, TIMEOUT);
        let answers = join_all(self.calls.linked().into_iter().map(ask)).await;
        let mut all: HashMap<UserId, Vector> = HashMap::new();
        for (user, cursor) in answers.into_iter().flatten().flatten().chain(self.seen.of(users)) {
            all.entry(user).or_default().merge(&cursor);
        }
        all
    }
}
