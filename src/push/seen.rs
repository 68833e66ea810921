//! What users have seen: the entries that a visible page has acknowledged.
//!
//! Each node keeps this in memory for its own sessions, and only for users with a registration. An owner asks all nodes. If one does
//! not answer, the user gets a notification too many, never one too few.

use super::{Push, SEEN, recent::RecentMap};
use crate::{
    log::Vector,
    model::{UserId, UserKey},
};
use futures_util::future::join_all;
use parking_lot::Mutex;
use std::{
    collections::{HashMap, VecDeque},
    time::Duration,
};

/// Users whose acknowledgements are kept.
const USERS: usize = 100_000;
/// Unacknowledged cursors that a session keeps. A further one replaces the newest.
const CURSORS: usize = 32;
/// How long an owner waits for the other nodes.
const TIMEOUT: Duration = Duration::from_millis(1_500);

#[derive(Default)]
pub(super) struct Seen(Mutex<RecentMap<UserId, Vector, USERS>>);

impl Seen {
    fn add(&self, user: UserId, cursor: &Vector) {
        self.0.lock().entry(user).merge(cursor);
    }

    /// What these users have seen at this node.
    pub fn of(&self, users: &[UserId]) -> Vec<(UserId, Vector)> {
        let seen = self.0.lock();
        users.iter().filter_map(|user| Some((*user, seen.get(user)?.clone()))).collect()
    }
}

impl Push {
    /// A visible device of `user` has received everything that `cursor` covers.
    pub fn seen(&self, user: &UserKey, cursor: &Vector) {
        if self.registered.is_used() && self.registered.may_have(UserId::of(user)) {
            self.seen.add(UserId::of(user), cursor);
        }
    }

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

/// Follows the cursors and acknowledgements of one session. It is visible until its client says otherwise.
#[derive(Default)]
pub struct Watch(Mutex<Option<Box<Watched>>>);

struct Watched {
    user: UserId,
    hidden: bool,
    acknowledged: u64,
    /// The cursors that do not count as seen yet, each with the number of entries before it.
    cursors: VecDeque<(u64, Vector)>,
}

impl Watched {
    fn new(user: &UserKey) -> Box<Self> {
        Box::new(Self { user: UserId::of(user), hidden: false, acknowledged: 0, cursors: VecDeque::new() })
    }

    fn settle(&mut self, push: &Push) {
        let count = self.cursors.iter().take_while(|(n, _)| *n <= self.acknowledged).count();
        if count == 0 {
            return;
        }
        // The last of them covers the others. A hidden page keeps it until it is shown.
        self.cursors.drain(..count - 1);
        if !self.hidden
            && let Some((_, cursor)) = self.cursors.pop_front()
        {
            push.seen.add(self.user, &cursor);
        }
    }
}

impl Watch {
    /// The session has sent `cursor` after its first `n` entries.
    pub fn cursor(&self, push: &Push, user: &UserKey, n: u64, cursor: &Vector) {
        if !push.registered.is_used() {
            return;
        }
        let mut watched = self.0.lock();
        let watched = watched.get_or_insert_with(|| Watched::new(user));
        if push.registered.may_have(watched.user) {
            if watched.cursors.len() == CURSORS {
                watched.cursors.pop_back();
            }
            watched.cursors.push_back((n, cursor.clone()));
            watched.settle(push);
        }
    }

    /// The client has acknowledged its first `n` entries.
    pub fn acknowledged(&self, push: &Push, n: u64) {
        if let Some(watched) = &mut *self.0.lock() {
            watched.acknowledged = watched.acknowledged.max(n);
            watched.settle(push);
        }
    }

    /// The page was shown or hidden.
    pub fn set_visible(&self, push: &Push, user: &UserKey, visible: bool) {
        let mut watched = self.0.lock();
        let watched = watched.get_or_insert_with(|| Watched::new(user));
        watched.hidden = !visible;
        watched.settle(push);
    }
}
