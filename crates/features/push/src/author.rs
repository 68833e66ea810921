//! The author's part: finds the receivers of messages and hands them to their owner nodes.
//!
//! A *hand-over* passes some users, and what they are to be notified of, to their owner nodes.
//!
//! The author reads its messages from the log in batches, and puts them into the [`Backlog`], which gives
//! each sender a fair share of the hand-overs. A *task* takes conversations from there, finds their
//! receivers, and calls their owners. A *digest* is what a notification needs of a message.
//!
//! An owner confirms when it has tried to send. Without a confirmation, the author looks the owner up again
//! and repeats the call. In the end, it notifies the users itself.

use super::{
    Announcement, NOTIFY, Outcome, Push,
    backlog::{Backlog, Task},
    calls::is_group_call,
    notification::{CallKind, Digest},
};
use futures_util::future::join_all;
use hongyan_core::{
    log::{Body, GroupKey, Item},
    model::{NodeId, UserId, UserKey},
    read,
    rights::Rule,
    store::StoreError,
    time::DAY,
};
use hongyan_hub::follow::{Batch, Ticket};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{
    sync::{Semaphore, mpsc},
    task::JoinHandle,
    time::timeout,
};

/// Users in one hand-over.
pub(super) const USERS: usize = 500;
/// Members that are read at a time.
const MEMBERS_PER_READ: usize = 4_000;
/// Tasks of the [`Backlog`] at a time.
const MAX_TASKS: usize = 32;
/// How often the author checks whether messages that wait in the backlog can be handed over.
const BACKLOG_WAIT: Duration = Duration::from_millis(20);
/// Older messages cause no notification: one day.
const MAX_AGE: Duration = DAY;
/// After a batch with fewer items than this, the author waits briefly for more, because several messages of a
/// conversation make one notification.
const BURST: usize = 256;
/// The wait for more items is `push.delay` divided by this.
const BURST_WAIT_DIVISOR: u32 = 8;
/// How long the author waits for confirmations before the next batch. Unconfirmed hand-overs continue in the
/// background.
const READER_WAIT: Duration = Duration::from_secs(1);
/// How long an owner may take to confirm.
const CALL_TIMEOUT: Duration = Duration::from_secs(15);
/// After this time, the author acts in place of owners that do not confirm.
const STAND_IN_AFTER: Duration = Duration::from_secs(12);
/// After this time, the author gives up.
const DEADLINE: Duration = Duration::from_secs(60);
const RETRY_PAUSE: Duration = Duration::from_millis(500);

/// What users are notified of.
#[derive(Clone, Serialize, Deserialize)]
pub(super) enum Subject {
    /// Messages of one conversation, oldest first.
    Messages(Arc<[Digest]>),
    Announcement(Arc<Announcement>),
    /// The record of a call. Records exist only when all nodes know this variant. It has the kind of the
    /// call, because a digest is sent without the marks of its message.
    Call(Arc<Digest>, CallKind),
    /// The record of a group call. Such records, too, exist only when all nodes know their variant.
    GroupCall(Arc<Digest>, CallKind),
}

impl Subject {
    /// The subject for messages of one conversation, oldest first.
    fn of(digests: Vec<Digest>) -> Self {
        if let Some(newest) = digests.last()
            && let Some(kind) = CallKind::of(&newest.message)
        {
            return Self::Call(Arc::new(newest.clone()), kind);
        }
        Self::Messages(digests.into())
    }
}

/// Users with the same subject.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Recipients {
    pub subject: Subject,
    pub users: Vec<UserKey>,
}

impl Push {
    /// Processes the batches of the log reader. The reader's stored position passes a batch only when all of
    /// its hand-overs have ended, so a restart repeats the unfinished ones.
    pub(super) async fn consume(self: &Arc<Self>, mut batches: mpsc::Receiver<Batch>) {
        let mut backlog = Backlog::default();
        let tasks = Arc::new(Semaphore::new(MAX_TASKS));
        loop {
            let mut items = tokio::select! {
                Some(batch) = batches.recv(), if !backlog.is_full() => self.add_to_backlog(batch, &mut backlog),
                () = tokio::time::sleep(BACKLOG_WAIT), if !backlog.is_empty() => Vec::new(),
                else => return,
            };

            // The messages of a burst become one notification.
            if (1..BURST).contains(&items.len())
                && let Ok(Some(next)) = timeout(self.delay / BURST_WAIT_DIVISOR, batches.recv()).await
            {
                items.extend(self.add_to_backlog(next, &mut backlog));
            }

            let running = self.start_tasks(&mut backlog, &tasks).await;
            // Read marks and recalls among the items can withdraw notifications that were sent earlier.
            self.report_causes(&items);
            if items.len() < BURST && backlog.is_empty() {
                let _ = timeout(READER_WAIT, join_all(running)).await;
            }
        }
    }

    /// Starts the tasks that the backlog allows. Each waits for one of the `permits`.
    async fn start_tasks(
        self: &Arc<Self>,
        backlog: &mut Backlog,
        permits: &Arc<Semaphore>,
    ) -> Vec<JoinHandle<()>> {
        let mut running = Vec::new();
        for task in backlog.start(USERS) {
            let permit = permits.clone().acquire_owned().await;
            let push = self.clone();
            running.push(self.spawn(async move {
                push.distribute(task).await;
                drop(permit);
            }));
        }
        running
    }

    /// Adds messages to the backlog: those for groups, and those for single users who have a registration.
    /// Returns the items of the batch.
    fn add_to_backlog(&self, Batch { items, ticket, .. }: Batch, backlog: &mut Backlog) -> Vec<Arc<Item>> {
        let now = self.hub.now();
        let ticket = Arc::new(ticket);
        for item in items.iter().filter(|item| now.since(item.at()) < MAX_AGE) {
            let about = item.concerned();
            let key = (about.conversation, about.other);
            if matches!(item.body, Body::Recall(_)) {
                backlog.remove(key, about.message);
            } else if let Some(digest) = self.digest(item) {
                backlog.add(key, about.user, digest, &ticket);
            }
        }
        ticket.release();
        items
    }

    /// What notifications say about an item, under the policy of its app. `None` if it needs none.
    pub(super) fn digest(&self, item: &Item) -> Option<Digest> {
        let about = item.concerned();
        // `other` is the receiver of a private or system message, and `None` for a group.
        let is_wanted = about.other.is_none_or(|to| to != about.user && self.registered.may_have(to));
        if !is_wanted || self.rings.has_replaced(item) {
            return None;
        }

        let digest = Digest::of(item)?;
        let apps = self.apps.now();
        let app = apps.get(digest.message.from.app());
        if app.is_some_and(|app| app.policy.forbids(Rule::PushTexts)) {
            digest.without_client_texts(item)
        } else {
            Some(digest)
        }
    }

    /// Hands conversations over, and waits for the confirmations.
    pub(super) async fn distribute(self: &Arc<Self>, Task { conversations, shares, tickets }: Task) {
        let mut direct = Vec::new();
        for mut digests in conversations {
            let group_calls = digests.extract_if(.., |digest| is_group_call(&digest.message));
            direct.extend(group_calls.filter_map(|record| self.rung_by(record)));

            let Some(Digest { message, .. }) = digests.first() else { continue };
            let Ok(to) = message.from.sibling(&message.to) else { continue };
            let kind = message.kind;

            let subject = Subject::of(digests);
            if kind.is_between_two() {
                direct.push(Recipients { subject, users: vec![to] });
            } else if let Some(share) = shares.values().next() {
                self.distribute_in(&GroupKey::new(kind, to), &subject, share).await;
            }
        }
        if !direct.is_empty() {
            self.hand_over_and_wait(direct).await;
        }
        tickets.into_iter().for_each(Ticket::release);
    }

    /// Hands over the members of a group, page by page. `share` limits the concurrent hand-overs of the
    /// sender.
    async fn distribute_in(self: &Arc<Self>, group: &GroupKey, subject: &Subject, share: &Semaphore) {
        let hand_over = |users: Vec<UserKey>| async move {
            let _permit = share.acquire().await;
            self.hand_over_and_wait(vec![Recipients { subject: subject.clone(), users }]).await;
        };

        let started = Instant::now();
        let mut after = Some(Arc::<str>::from(""));
        while let Some(from) = after.clone() {
            match self.registered_members(group, from).await {
                Ok((users, next)) => {
                    after = next;
                    let chunks: Vec<_> = users.chunks(USERS).map(<[_]>::to_vec).collect();
                    join_all(chunks.into_iter().map(hand_over)).await;
                }
                Err(_) if started.elapsed() < DEADLINE => tokio::time::sleep(RETRY_PAUSE).await,
                Err(error) => {
                    tracing::warn!(%error, "cannot read the members of a group. They get no push notification");
                    return self.count(Outcome::Dropped, 1);
                }
            }
        }
    }

    /// Those of a page of members who may have a registration, and where the next page begins.
    async fn registered_members(
        self: &Arc<Self>,
        group: &GroupKey,
        after: Arc<str>,
    ) -> Result<(Vec<UserKey>, Option<Arc<str>>), StoreError> {
        let push = self.clone();
        let group = group.clone();
        let page = self.hub.read(move |view| {
            let (members, more) = read::members(view, &group, &after, MEMBERS_PER_READ)?;
            let users = members.iter().filter_map(|(id, _)| group.key.sibling(id).ok());
            let users: Vec<_> = users.filter(|user| push.registered.may_have(UserId::of(user))).collect();
            let next = if more { members.last().map(|(id, _)| id.clone()) } else { None };
            Ok((users, next))
        });
        page.await
    }

    pub(super) async fn hand_over_and_wait(self: &Arc<Self>, recipients: Vec<Recipients>) {
        let running = self.start_handover(recipients).await;
        let _ = running.await;
    }

    /// Waits until another hand-over may run, and starts it.
    pub(super) async fn start_handover(self: &Arc<Self>, recipients: Vec<Recipients>) -> JoinHandle<()> {
        let permit = self.handovers.clone().acquire_owned().await;
        let push = self.clone();
        self.spawn(async move {
            push.hand_over(recipients).await;
            drop(permit);
        })
    }

    /// Asks the owners until all have confirmed, or until the [`DEADLINE`].
    async fn hand_over(self: Arc<Self>, mut recipients: Vec<Recipients>) {
        let started = Instant::now();
        while started.elapsed() < DEADLINE {
            let by_owner = if started.elapsed() < STAND_IN_AFTER && !self.flushing.is_cancelled() {
                self.by_owner(recipients).await
            } else {
                BTreeMap::from([(self.hub.node(), recipients)])
            };
            let asked = by_owner.into_iter().map(|(owner, recipients)| self.clone().ask(owner, recipients));
            recipients = join_all(asked).await.into_iter().flatten().collect();
            if recipients.is_empty() {
                return;
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }

        let users: usize = recipients.iter().map(|Recipients { users, .. }| users.len()).sum();
        tracing::warn!(users, "push notifications were dropped, because the store cannot be read");
        self.count(Outcome::Dropped, users);
    }

    /// Hands users to their owner. Returns them if it has not confirmed.
    async fn ask(self: Arc<Self>, owner: NodeId, recipients: Vec<Recipients>) -> Vec<Recipients> {
        let confirmed = if owner == self.hub.node() {
            self.notify(recipients.clone()).await
        } else {
            self.calls.call::<_, bool>(owner, NOTIFY, &recipients, CALL_TIMEOUT).await.unwrap_or(false)
        };
        if confirmed { Vec::new() } else { recipients }
    }

    /// Divides the users among their owners. This node stands in for an unknown owner.
    async fn by_owner(&self, recipients: Vec<Recipients>) -> BTreeMap<NodeId, Vec<Recipients>> {
        let users: Vec<UserId> =
            recipients.iter().flat_map(|Recipients { users, .. }| users).map(UserId::of).collect();
        let mut owners = self.hub.owners(users).await.unwrap_or_default().into_iter();

        let mut by_owner: BTreeMap<NodeId, Vec<Recipients>> = BTreeMap::new();
        for Recipients { subject, users } in recipients {
            let mut owned: BTreeMap<NodeId, Vec<UserKey>> = BTreeMap::new();
            for user in users {
                owned.entry(owners.next().unwrap_or_else(|| self.hub.node())).or_default().push(user);
            }
            for (owner, users) in owned {
                by_owner.entry(owner).or_default().push(Recipients { subject: subject.clone(), users });
            }
        }
        by_owner
    }
}
