//! The notification of a voice or video call, which must not wait for `push.delay`.
//!
//! A *ring* is the hand-over of a call's record right after it was stored. The reader of the log gets the
//! record later, like every message. It hands the record over only if no ring has done so, for example after
//! a crash.
//!
//! A group call concerns only the members whom it rings. So it replaces no other notification, and no message of
//! the group replaces it. A member who is rung into a running call is notified at once too, but not after a crash.

use super::{
    Push,
    author::{Recipients, Subject},
    backlog::Task,
    notification::{CallKind, Digest},
    queue::Job,
    recent::RecentMap,
};
use hongyan_core::{
    calls::{Call, Ring},
    log::Item,
    model::{ConversationId, Flags, Message, MessageId, Timestamp, UserId},
    read::{self, View},
    store::StoreError,
};
use parking_lot::Mutex;
use std::{collections::HashMap, sync::Arc};
use tokio::sync::Semaphore;

/// Rings at a time. Further records are left to the reader of the log.
const MAX_RUNNING: usize = 256;
/// Finished rings that are remembered.
const REMEMBERED: usize = 10_000;

/// The rings of a node.
pub(super) struct Rings {
    running: Arc<Semaphore>,
    /// The time of the record of the latest finished ring, by conversation and caller.
    latest: Mutex<RecentMap<(ConversationId, UserId), Timestamp, REMEMBERED>>,
    /// The records of the group calls whose rings have finished.
    group_calls: Mutex<RecentMap<(ConversationId, MessageId), (), REMEMBERED>>,
}

impl Default for Rings {
    fn default() -> Self {
        Self {
            running: Arc::new(Semaphore::new(MAX_RUNNING)),
            latest: Mutex::default(),
            group_calls: Mutex::default(),
        }
    }
}

impl Rings {
    /// Whether a ring has made the notification of `item` needless. That holds for its record. In a call for two, it also
    /// holds for the caller's earlier messages, whose notification would replace that of the call. A mention is never
    /// needless, because it also reaches a user who gets no notification of the call.
    pub fn has_replaced(&self, item: &Item) -> bool {
        if item.message().is_some_and(|message| message.flags.has(Flags::MENTIONED)) {
            return false;
        }

        let about = item.concerned();
        if item.message().is_some_and(is_group_call) {
            return self.group_calls.lock().get(&(about.conversation, about.message)).is_some();
        }
        self.latest.lock().get(&(about.conversation, about.user)).is_some_and(|rung| item.at() <= *rung)
    }

    fn finish(&self, record: &Item) {
        let about = record.concerned();
        if record.message().is_some_and(is_group_call) {
            self.group_calls.lock().entry((about.conversation, about.message));
        } else {
            *self.latest.lock().entry((about.conversation, about.user)) = record.at();
        }
    }
}

pub(super) fn is_group_call(message: &Message) -> bool {
    message.marks.call.as_ref().is_some_and(|mark| mark.is_group())
}

/// The call whose record has this id, and that record. `None` if this node lacks it, or it was deleted.
pub(super) fn stored(
    view: View<'_>,
    conversation: ConversationId,
    id: MessageId,
) -> Result<Option<(Call, Arc<Item>)>, StoreError> {
    let Some(record) = read::message(view, conversation, id, |_| true)? else { return Ok(None) };
    let Some(message) = record.message() else { return Ok(None) };
    Ok(read::calls::call_of(view, message)?.map(|call| (call, record)))
}

/// The users whom a running call has rung at the time `at`. Their notification is that of the record, as if the
/// user of the ringing seat had just sent it.
fn rung_at(
    view: View<'_>,
    conversation: ConversationId,
    id: MessageId,
    at: Timestamp,
) -> Result<Vec<Recipients>, StoreError> {
    let Some((call, record)) = stored(view, conversation, id)? else { return Ok(Vec::new()) };
    let seats = call.seats();

    let recipients = |item: &Arc<Item>| {
        let ring = item.amendment().and_then(Ring::in_amendment).filter(|_| item.at() == at)?;
        let mut digest = Digest::of(&record)?;
        let kind = CallKind::of(&digest.message)?;
        let user = digest.message.from.sibling(&ring.user).ok()?;
        digest.message.from = user.sibling(&seats.get(ring.from)?.user).ok()?;
        digest.message.at = at;
        digest.item = item.id;
        Some(Recipients { subject: Subject::GroupCall(Arc::new(digest), kind), users: vec![user] })
    };
    Ok(read::amendments(view, conversation, id)?.iter().filter_map(recipients).collect())
}

/// Gives the notifications of a group call a tag that differs from that of the group's messages.
pub(super) fn with_own_tag(mut jobs: Vec<Job>) -> Vec<Job> {
    for job in &mut jobs {
        job.notification.tag.insert_str(0, "call:");
    }
    jobs
}

impl Push {
    /// Starts the ring of a record. If it has amendments, the latest ones ring members into its running call.
    pub(super) fn ring(self: Arc<Self>, record: &Item) {
        if !self.registered.is_used() {
            return;
        }
        let Ok(permit) = self.rings.running.clone().try_acquire_owned() else { return };

        let about = record.concerned();
        let (conversation, id) = (about.conversation, about.message);
        let amended = record.amended().map(|amended| amended.at);
        let push = self.clone();
        self.spawn(async move {
            match amended {
                Some(at) => push.hand_over_rings(conversation, id, at).await,
                None => push.hand_over_record(conversation, id).await,
            }
            drop(permit);
        });
    }

    /// Those who are rung by the record of a group call, and may have a registration.
    pub(super) fn rung_by(&self, record: Digest) -> Option<Recipients> {
        let kind = CallKind::of(&record.message)?;
        let ids = record.message.marks.call.as_ref()?.rung();
        let rung = ids.iter().filter_map(|id| record.message.from.sibling(id).ok());
        let users = rung.filter(|user| self.registered.may_have(UserId::of(user))).collect();
        Some(Recipients { subject: Subject::GroupCall(Arc::new(record), kind), users })
    }

    /// Notifies the users whom a call has rung at the time `at`.
    async fn hand_over_rings(self: &Arc<Self>, conversation: ConversationId, id: MessageId, at: Timestamp) {
        let Ok(mut rung) = self.hub.read(move |view| rung_at(view, conversation, id, at)).await else {
            return;
        };
        rung.retain(|rung| rung.users.iter().any(|user| self.registered.may_have(UserId::of(user))));
        if !rung.is_empty() {
            self.hand_over_and_wait(rung).await;
        }
    }

    async fn hand_over_record(self: &Arc<Self>, conversation: ConversationId, id: MessageId) {
        let stored = self.hub.read(move |view| read::message(view, conversation, id, |_| true));
        let Ok(Some(record)) = stored.await else { return };
        let Some(digest) = self.digest(&record) else { return };

        // A call has few receivers, so it needs one hand-over.
        let shares = HashMap::from([(record.concerned().user, Arc::new(Semaphore::new(1)))]);
        self.distribute(Task { conversations: vec![vec![digest]], shares, tickets: Vec::new() }).await;
        self.rings.finish(&record);
    }
}
