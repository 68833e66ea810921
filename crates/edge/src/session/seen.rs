//! What the client of a session has seen, so that it causes no push notification.
//!
//! The session sends entries, and after them a cursor that covers them. A cursor counts as seen once the
//! client has acknowledged these entries and its page is visible.

use hongyan_core::{
    log::Vector,
    model::{UserId, UserKey},
};
use hongyan_interfaces::push::Notifier;
use parking_lot::Mutex;
use std::collections::VecDeque;

/// Unacknowledged cursors that a session keeps. A further one replaces the newest.
const MAX_CURSORS: usize = 32;

/// Follows the cursors and acknowledgements of one session. The page counts as visible until the client says
/// otherwise. The state is allocated only when it is needed.
#[derive(Default)]
pub struct Tracker(Mutex<Option<Box<Tracked>>>);

struct Tracked {
    user: UserId,
    hidden: bool,
    acknowledged: u64,
    /// The cursors that do not count as seen yet, each with the number of entries before it.
    cursors: VecDeque<(u64, Vector)>,
}

impl Tracked {
    fn new(user: &UserKey) -> Box<Self> {
        Box::new(Self { user: UserId::of(user), hidden: false, acknowledged: 0, cursors: VecDeque::new() })
    }

    /// Reports the newest acknowledged cursor as seen, unless the page is hidden.
    fn settle(&mut self, push: &dyn Notifier) {
        let count = self.cursors.iter().take_while(|(n, _)| *n <= self.acknowledged).count();
        if count == 0 {
            return;
        }
        // The newest acknowledged cursor covers the earlier ones. While the page is hidden, that cursor is
        // kept, and reported when the page is shown.
        self.cursors.drain(..count - 1);
        if !self.hidden
            && let Some((_, cursor)) = self.cursors.pop_front()
        {
            push.seen(self.user, &cursor);
        }
    }
}

impl Tracker {
    /// The session has sent `cursor` after its first `n` entries.
    pub fn cursor(&self, push: &dyn Notifier, user: &UserKey, n: u64, cursor: &Vector) {
        if !push.is_used() {
            return;
        }
        let mut tracked = self.0.lock();
        let tracked = tracked.get_or_insert_with(|| Tracked::new(user));
        if push.may_notify(tracked.user) {
            if tracked.cursors.len() == MAX_CURSORS {
                tracked.cursors.pop_back();
            }
            tracked.cursors.push_back((n, cursor.clone()));
            tracked.settle(push);
        }
    }

    /// The client has acknowledged its first `n` entries.
    pub fn acknowledged(&self, push: &dyn Notifier, n: u64) {
        if let Some(tracked) = &mut *self.0.lock() {
            tracked.acknowledged = tracked.acknowledged.max(n);
            tracked.settle(push);
        }
    }

    /// The page was shown or hidden.
    pub fn set_visible(&self, push: &dyn Notifier, user: &UserKey, visible: bool) {
        let mut tracked = self.0.lock();
        let tracked = tracked.get_or_insert_with(|| Tracked::new(user));
        tracked.hidden = !visible;
        tracked.settle(push);
    }
}
