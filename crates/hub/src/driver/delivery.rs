//! Passes the output of the state machine to sessions. The driver reaches a session through its [`Port`]. The
//! output is a list of *effects*. An *item* here is anything that many sessions get, usually a message of a
//! group.
//!
//! The first `PORTION` sessions of a group get an item at once. Delivery to the others is deferred and done
//! in portions, so that a large group does not delay private chats.
//!
//! Invariant: a session gets its output in the order of the effects. Its deferred items are delivered before
//! any later output that is not deferred. A cursor waits behind the deferred items, and only the newest one
//! is sent.

use super::Driver;
use crate::{Encoded, Port};
use hongyan_core::{
    log::{Item, Vector},
    read::Entry,
    replica::{MAX_RUN, SessionId},
};
use std::{collections::VecDeque, sync::Arc};

/// Number of sessions that get the same item at a time.
const PORTION: usize = 64;
/// Maximum number of deferred items, for all sessions together. Beyond it, the sessions that have waited
/// longest get theirs at once. This keeps the driver busy, so it accepts fewer new messages.
const MAX_DEFERRED: usize = 100_000;
/// Maximum size of the deferred items in bytes. An item counts once for each session.
const MAX_DEFERRED_BYTES: usize = 64 << 20;
/// A frame is about this many bytes larger than its item.
const FRAME_OVERHEAD: usize = 128;

/// Passes an item to a session.
type Deliver = Arc<dyn Fn(&dyn Port) + Send + Sync>;

/// An item that several sessions get.
pub(super) struct SharedItem {
    item: Arc<Item>,
    deliver: Deliver,
    /// The number of sessions that have got it in this turn, at once or deferred.
    sessions: usize,
}

/// Items that a session gets in a later turn.
#[derive(Default)]
pub(super) struct Deferred {
    items: Vec<Deliver>,
    bytes: usize,
    /// The cursor to send after the items, with the number of the session's entries that it covers.
    pub cursor: Option<(u64, Arc<Vector>)>,
}

/// The number and the size of deferred items.
#[derive(Default)]
pub(super) struct DeferredSize {
    items: usize,
    bytes: usize,
}

impl Driver {
    /// Delivers a portion of the deferred items, and wakes all sessions that have something to write.
    pub(super) fn flush(&mut self) {
        // The next portion waits until the sessions of the previous one have had time to write.
        // `portion_written` has a task during that time.
        if self.portion_written.is_empty() && !self.deferred_order.is_empty() {
            let count = PORTION.min(self.deferred_order.len());
            for session in self.deferred_order.drain(..count).collect::<Vec<_>>() {
                // A session stays in `deferred_order` if it has got its items early.
                if self.deferred.contains_key(&session) {
                    self.deliver_deferred(session);
                }
            }

            // This task ends when the sessions have had their time. The runtime polls up to 61 other tasks
            // before it resumes one that has yielded, so a portion needs two yields.
            self.portion_written.spawn(async {
                tokio::task::yield_now().await;
                tokio::task::yield_now().await;
            });
        }

        // `touched` has the sessions that were sent something in this turn.
        self.touched.sort_unstable();
        self.touched.dedup();
        for session in self.touched.drain(..) {
            if let Some(port) = self.ports.get(&session) {
                port.flush();
            }
        }
    }

    /// Delivers an item that many sessions may get. The members of a group get the same few items, one member
    /// after the other. `latest` has these items, at most [`MAX_RUN`], so that each is encoded once.
    pub(super) fn share(&mut self, session: SessionId, item: Arc<Item>, latest: &mut VecDeque<SharedItem>) {
        let index = latest.iter().position(|shared| Arc::ptr_eq(&shared.item, &item)).unwrap_or_else(|| {
            let entry = Entry::Item(item.clone());
            let encoded = Encoded::default();
            let deliver = Arc::new(move |port: &dyn Port| port.entry(&entry, &encoded));
            latest.truncate(MAX_RUN - 1);
            latest.push_front(SharedItem { item, deliver, sessions: 0 });
            0
        });

        let shared = &mut latest[index];
        shared.sessions += 1;
        self.tell_or_defer(session, shared.sessions, shared.item.bytes().len(), &shared.deliver);

        // If the item was deferred, drop the session's deferred cursor, which does not count it. A new cursor
        // follows in this turn.
        if shared.sessions > PORTION
            && let Some(deferred) = self.deferred.get_mut(&session)
        {
            deferred.cursor = None;
        }
    }

    /// Passes the deferred items of a session to its port now.
    fn deliver_deferred(&mut self, session: SessionId) {
        self.tell(session, |_| {});
    }

    /// Calls the session's port, after the delivery of its deferred items.
    pub(super) fn tell(&mut self, session: SessionId, say: impl FnOnce(&dyn Port)) {
        let deferred = if self.deferred.is_empty() { None } else { self.deferred.remove(&session) };
        if let Some(Deferred { items, bytes, .. }) = &deferred {
            self.deferred_size.items -= items.len();
            self.deferred_size.bytes -= bytes;
        }

        let Some(port) = self.ports.get(&session) else { return };
        if let Some(Deferred { items, cursor, bytes }) = deferred {
            // One frame for each item, and one for the cursor.
            port.reserve(bytes + (items.len() + 1) * FRAME_OVERHEAD);
            for deliver in &items {
                deliver(&**port);
            }
            if let Some((n, cursor)) = cursor {
                port.cursor(n, &cursor);
            }
        }

        say(&**port);
        self.touched.push(session);
    }

    /// Delivers something to many sessions. `bytes`: its size, if it can be large.
    pub(super) fn tell_all(
        &mut self,
        sessions: Vec<SessionId>,
        bytes: usize,
        deliver: impl Fn(&dyn Port) + Send + Sync + 'static,
    ) {
        let deliver: Deliver = Arc::new(deliver);
        for (before, session) in sessions.into_iter().enumerate() {
            self.tell_or_defer(session, before + 1, bytes, &deliver);
        }
    }

    /// Delivers an item of `bytes` bytes to the `count`-th session that gets it, now or in a later turn.
    fn tell_or_defer(&mut self, session: SessionId, count: usize, bytes: usize, deliver: &Deliver) {
        if count <= PORTION {
            return self.tell(session, |port| deliver(port));
        }

        while (self.deferred_size.items >= MAX_DEFERRED || self.deferred_size.bytes >= MAX_DEFERRED_BYTES)
            && let Some(oldest) = self.deferred_order.pop_front()
        {
            self.deliver_deferred(oldest);
        }

        let deferred = self.deferred.entry(session).or_default();
        if deferred.items.is_empty() {
            self.deferred_order.push_back(session);
        }
        deferred.items.push(deliver.clone());
        deferred.bytes += bytes;
        self.deferred_size.items += 1;
        self.deferred_size.bytes += bytes;
    }
}
