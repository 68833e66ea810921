//! What features can learn about the state machine: its progress, its peers, the owner nodes of users, and
//! the events of chatrooms.
//!
//! The driver publishes a few values in [`Observers`]. All other questions run in the driver, through
//! [`Hub::inspect`].

use super::{Hub, Job};
use crate::follow::Readers;
use crate::jobs::Jobs;
use crate::usage::Meter;
use hongyan_core::{
    log::Vector,
    model::{NodeId, UserId, UserKey},
    replica::{ClockStatus, Input, Observations, Refused, Replica, Request, RoomEvent, Suspension},
};
use parking_lot::{Mutex, RwLock};
use std::{
    sync::{
        OnceLock,
        atomic::{AtomicBool, AtomicU32, Ordering},
    },
    time::Duration,
};
use tokio::sync::oneshot;

/// How long [`Hub::settle`] and [`Hub::unconfirmed`] wait.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(3);
/// The pause before a question to the state machine is repeated.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// How long [`Hub::catch_up`] waits.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(10);
/// Every linked node reports its new items within this time.
const REPORT_TIME: Duration = Duration::from_millis(1_500);

/// A question to the state machine. It runs in the driver, so it has to be quick.
pub(crate) type Inspect = Box<dyn FnOnce(&Replica) + Send>;

/// Shared by the driver and all clones of the `Hub`. The methods of `Hub` below explain most fields.
pub(super) struct Observers {
    node: NodeId,
    pub readers: Readers,
    jobs: Jobs,
    pub contacts: crate::contacts::Shared,
    pub app_rules: crate::app_rules::LatestRules,
    pub suspension: RwLock<Option<Suspension>>,
    pub may_lack_erasures: AtomicBool,
    pub has_gap: AtomicBool,
    pub level: AtomicU32,
    pub joins: crate::actions::Joins,
    pub meter: Mutex<Meter>,
    rooms: OnceLock<Box<dyn Fn(RoomEvent) + Send + Sync>>,
}

impl Observers {
    pub fn new(node: NodeId, readers: Readers) -> Self {
        Self {
            node,
            readers,
            jobs: Jobs::default(),
            contacts: crate::contacts::Shared::default(),
            app_rules: crate::app_rules::LatestRules::default(),
            suspension: RwLock::default(),
            may_lack_erasures: AtomicBool::new(false),
            has_gap: AtomicBool::new(false),
            level: AtomicU32::new(0),
            joins: crate::actions::Joins::default(),
            meter: Mutex::new(Meter::new(node, crate::now())),
            rooms: OnceLock::new(),
        }
    }

    /// Passes events to the listener. Without one, they are dropped.
    pub fn room_events(&self, events: Vec<RoomEvent>) {
        if let Some(listener) = self.rooms.get() {
            events.into_iter().for_each(listener);
        }
    }
}

impl Hub {
    /// The id of this node.
    #[must_use]
    pub fn node(&self) -> NodeId {
        self.inner.observers.node
    }

    /// The readers of the log on this node: background tasks that handle each item.
    #[must_use]
    pub fn readers(&self) -> &Readers {
        &self.inner.observers.readers
    }

    /// The periodic jobs of this node.
    #[must_use]
    pub fn jobs(&self) -> &Jobs {
        &self.inner.observers.jobs
    }

    /// What this node has stored, and a name for each of its parts that has unfinished work. `None` if the
    /// driver has ended.
    pub async fn progress(&self) -> Option<(Vector, Vec<String>)> {
        let (end, is_idle) = self.inspect(|replica| (replica.position(), replica.is_idle())).await?;

        let mut pending = Vec::new();
        if !self.is_ready() {
            pending.push("start".to_owned());
        }
        if !is_idle {
            pending.push("writes".to_owned());
        }
        pending.extend(self.inner.watchers.behind().iter().map(|tables| format!("watcher of {tables:?}")));
        pending.extend(self.readers().behind(end.seq).iter().map(|name| format!("reader {name}")));
        let running = self.jobs().status().into_iter().filter(|job| job.running);
        pending.extend(running.map(|job| format!("job {}", job.name)));

        Some((Vector::clone(&end.vector), pending))
    }

    /// The owner node of each user, in the same order: the one that does the work which only one node should
    /// do for that user. `None` if the driver has ended. Ask for at most a few thousand at a time.
    pub async fn owners(&self, users: Vec<UserId>) -> Option<Vec<NodeId>> {
        self.inspect(move |replica| users.into_iter().map(|user| replica.owner(user)).collect()).await
    }

    /// The linked nodes. `None` if the driver has ended.
    pub async fn linked(&self) -> Option<Vec<NodeId>> {
        self.inspect(|replica| replica.peers().map(|(peer, _)| peer).collect()).await
    }

    /// The other members of the cluster that are not linked. `None` if the driver has ended.
    pub async fn unlinked(&self) -> Option<Vec<NodeId>> {
        self.inspect(Replica::unlinked).await
    }

    /// Whether all other members of the cluster are linked.
    pub async fn is_linked_to_all(&self) -> bool {
        self.unlinked().await.is_some_and(|nodes| nodes.is_empty())
    }

    /// Waits until the linked nodes have stored all facts that this node has, and this node has all that they
    /// had stored by then. Returns a vector of these facts, or `None` after 3 s.
    pub async fn settle(&self) -> Option<Vector> {
        let settled = async {
            let facts = self.inspect(stored_facts).await?;
            let own_facts = facts.clone();
            let theirs = self.wait_for(move |replica| {
                let have_facts = replica.peers().all(|(_, have)| have.includes(&own_facts));
                have_facts.then(|| stored_by_peers(replica))
            });
            self.wait_until_stored(theirs.await?).await?;
            Some(facts)
        };
        tokio::time::timeout(SETTLE_TIMEOUT, settled).await.ok()?
    }

    /// The other members of the cluster that have not confirmed all facts that this node has. Waits up to 3 s
    /// for the linked ones, because a node that has just failed still counts as linked. `None` if the driver
    /// has ended.
    pub async fn unconfirmed(&self) -> Option<Vec<NodeId>> {
        let facts = self.inspect(stored_facts).await?;
        let behind = move |replica: &Replica| -> Vec<NodeId> {
            replica.peers().filter(|(_, have)| !have.includes(&facts)).map(|(peer, _)| peer).collect()
        };

        let waiting = behind.clone();
        let confirmed = self.wait_for(move |replica| waiting(replica).is_empty().then_some(()));
        let _ = tokio::time::timeout(SETTLE_TIMEOUT, confirmed).await;
        self.inspect(move |replica| [replica.unlinked(), behind(replica)].concat()).await
    }

    /// Whether this node has [settled](Self::settle) with all other members of the cluster.
    pub async fn settle_with_all(&self) -> bool {
        // The second check finds a member that has left meanwhile, or that only a peer has known.
        self.is_linked_to_all().await && self.settle().await.is_some() && self.is_linked_to_all().await
    }

    /// Waits until this node has stored all that the linked nodes have reported. Returns `false` if it
    /// cannot, or after 10 s.
    pub async fn catch_up(&self) -> bool {
        let mut patience = CATCH_UP_TIMEOUT;
        if self.status().await.is_some_and(|status| status.store.is_some()) {
            // The store refuses writes, so this node cannot catch up. It can only wait for the next reports
            // of its peers, and see whether it lacks anything.
            tokio::time::sleep(REPORT_TIME).await;
            patience = REPORT_TIME;
        }

        let caught_up = async {
            let theirs = self.inspect(stored_by_peers).await?;
            self.wait_until_stored(theirs).await
        };
        tokio::time::timeout(patience, caught_up).await.is_ok_and(|done| done.is_some())
    }

    /// Waits until this node has all items of `vector`. `None` if the driver has ended.
    async fn wait_until_stored(&self, vector: Vector) -> Option<()> {
        self.wait_for(move |replica| replica.position().vector.includes(&vector).then_some(())).await
    }

    /// Asks until there is an answer. `None` if the driver has ended.
    async fn wait_for<T: Send + 'static>(
        &self,
        ask: impl Fn(&Replica) -> Option<T> + Clone + Send + 'static,
    ) -> Option<T> {
        loop {
            if let Some(answer) = self.inspect(ask.clone()).await? {
                return Some(answer);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// The nodes that can work, see [`Replica::workers`]. `None` if the driver has ended.
    pub async fn workers(&self) -> Option<Vec<NodeId>> {
        self.inspect(Replica::workers).await
    }

    /// Why the node serves nobody, although it may have caught up. It is not [ready](Self::is_ready) then.
    #[must_use]
    pub fn suspension(&self) -> Option<Suspension> {
        *self.inner.observers.suspension.read()
    }

    /// Whether it has a [suspension](Self::suspension).
    #[must_use]
    pub fn is_suspended(&self) -> bool {
        self.suspension().is_some()
    }

    /// The state of the node's clocks. The default if the driver has ended.
    pub async fn clock(&self) -> ClockStatus {
        self.inspect(Replica::clock_status).await.unwrap_or_default()
    }

    /// Tells the state machine what the node has found out about its peers.
    pub async fn observe(&self, observations: Observations) {
        // An error means that the node is shutting down.
        let _ = self.submit(vec![Input::Observed(observations)]).await;
    }

    /// Whether this node lacks items that it has written itself, and so serves nobody. See
    /// [`Replica::has_gap`].
    #[must_use]
    pub fn has_gap(&self) -> bool {
        self.inner.observers.has_gap.load(Ordering::Relaxed)
    }

    /// The feature level of the cluster: a number that says which kinds of data all nodes can read.
    #[must_use]
    pub fn level(&self) -> u32 {
        self.inner.observers.level.load(Ordering::Relaxed)
    }

    /// Raises the feature level of the cluster to `level`, if it is lower.
    ///
    /// # Errors
    /// If a node is too old or not linked, or this one is not ready.
    pub async fn require_level(&self, level: u32) -> Result<(), Refused> {
        if self.level() < level {
            self.call(UserKey::of_cluster(), Request::Level(level)).await?;
        }
        Ok(())
    }

    /// Like [`Self::require_level`], but returns `false` if a node is too old or not linked.
    pub async fn try_level(&self, level: u32) -> Result<bool, Refused> {
        match self.require_level(level).await {
            Err(Refused::Outdated(_)) => Ok(false),
            result => result.map(|()| true),
        }
    }

    /// Whether this node may have missed that a user's data was erased. See [`Replica::may_lack_erasures`].
    #[must_use]
    pub fn may_lack_erasures(&self) -> bool {
        self.inner.observers.may_lack_erasures.load(Ordering::Relaxed)
    }

    /// Why the node serves nobody, as a sentence for clients. `None` if it is ready.
    #[must_use]
    pub fn why_not_ready(&self) -> Option<&'static str> {
        if self.is_ready() {
            return None;
        }
        Some(self.suspension().map_or("this node is starting", Suspension::for_clients))
    }

    /// Sets the listener for the events of chatrooms, unless there is one. The driver calls it, so it must
    /// not block.
    pub fn on_room_event(&self, listener: impl Fn(RoomEvent) + Send + Sync + 'static) {
        self.inner.observers.rooms.get_or_init(|| Box::new(listener));
    }

    /// Runs `load`, which has to put the stored apps into effect. Then tells the state machine up to which
    /// item the apps are applied, so that it delivers the messages that have waited for a changed app.
    pub async fn apply_apps<E>(&self, load: impl Future<Output = Result<(), E>>) -> Result<(), E> {
        // Taken before `load`, so that `load` sees every change of an app up to this position.
        let end = self.inspect(|replica| replica.position().seq).await;
        load.await?;

        let inputs = Vec::from_iter(end.map(Input::AppsApplied));
        // An error means that the node is stopping.
        let _ = self.submit(inputs).await;
        Ok(())
    }

    /// Runs `ask` in the driver, and returns its result. `None` if the driver has ended.
    pub(crate) async fn inspect<T: Send + 'static>(
        &self,
        ask: impl FnOnce(&Replica) -> T + Send + 'static,
    ) -> Option<T> {
        let (sender, answer) = oneshot::channel();
        // An error means that the caller no longer waits.
        let job = Job::Inspect(Box::new(move |replica| drop(sender.send(ask(replica)))));
        self.inner.queue.send(job).await.ok()?;
        answer.await.ok()
    }
}

/// Covers the facts that this node has stored.
fn stored_facts(replica: &Replica) -> Vector {
    let mut facts = Vector::clone(&replica.position().vector);
    // Facts are numbered apart from other items, in series of their own.
    facts.retain(|item| item.series.facts);
    facts
}

/// Covers all that the linked nodes have reported as stored.
fn stored_by_peers(replica: &Replica) -> Vector {
    let mut all = Vector::new();
    for (_, have) in replica.peers() {
        all.merge(have);
    }
    all
}
