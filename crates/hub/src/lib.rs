//! Runs the state machine of this node.
//!
//! One task, the driver, feeds [`Replica`](hongyan_core::replica::Replica) with inputs from a bounded queue
//! and carries out its effects: it hands batches to the store thread, entries to sessions, and frames to
//! links. It never waits for a socket or the disk. [`Hub`] is the handle for all other modules.
//!
//! A *batch* is the items of one commit.
//!
//! A client's message arrives in a [`Job::Inputs`]. The driver passes it to the state machine, and the batch
//! with its item to `appender`. After the commit, the answer and the entries go to the [`Port`]s of sessions,
//! and the item goes through `peers` to the links.
//!
//! Invariant: only the driver touches the state machine, so that needs no lock.

mod actions;
pub mod agreement;
mod app_cache;
mod app_rules;
mod appender;
pub mod apps;
mod attributes;
pub mod blocks;
mod calls;
mod contacts;
mod driver;
pub mod follow;
mod giving_way;
pub mod imported;
pub mod jobs;
pub mod leaps;
pub mod metrics;
mod observers;
pub mod peer_calls;
mod peers;
mod port;
pub mod problems;
mod reads;
pub mod recalls;
mod records;
pub mod refusals;
mod register;
mod service;
pub mod streams;
pub mod supervisor;
#[cfg(test)]
mod tests;
pub mod usage;
mod watch;

pub use actions::{
    Deleted, Deleter, Intent, MAX_SLOW_MODE, Preparation, Prepared, RoomSettings, SubjectChange,
};
pub use app_cache::AppCache;
pub use contacts::{EventListener, Initiator};
pub use driver::DriverEnd;
pub use peers::{Links, PeerEvent, Unsent, fuzz_chunk, read_chunk};
pub use port::{Encoded, Port};
pub use reads::ReadQuota;
pub use records::MAX_RECORD;
pub use register::ActionError;
pub use watch::{Change, Changed, Changes, Watch};

use futures_util::future::BoxFuture;
use giving_way::{Load, Sample};
use hongyan_core::{
    model::{MessageId, NodeId, Timestamp, UserId, UserKey},
    read::View,
    replica::{Answer, Backlog, ClockStatus, Input, Open, Options, Refused, Request, SessionId},
    store::{Erasing, Store, StoreError},
};
use metrics::Metrics;
use parking_lot::Mutex;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};
use tokio::sync::{mpsc, oneshot};
use tokio_util::task::TaskTracker;

/// A job for the driver.
pub enum Job {
    /// Inputs of the state machine, in order.
    Inputs(Vec<Input>),
    /// A device connects.
    Open(Open, Arc<dyn Port>),
    /// Requests of the server API. The caller waits for all answers.
    Call(Call),
    /// Events of links to other nodes. The sender waits until they are processed.
    Peers(Vec<PeerEvent>, oneshot::Sender<()>),
    /// Asks for the state of the node.
    Status(oneshot::Sender<HubStatus>),
    /// Asks the state machine something else.
    Inspect(observers::Inspect),
    /// Stop when all accepted items are on disk.
    Stop,
}

/// See [`Job::Call`].
pub struct Call {
    requests: Vec<(UserKey, Request)>,
    caller: oneshot::Sender<Vec<Result<Answer, Refused>>>,
    quota: Option<Arc<ReadQuota>>,
}

/// Delay before the next attempt that [`Refused::Busy`] suggests while the node starts or shuts down.
const BUSY_RETRY: Duration = Duration::from_secs(1);
/// How far the time in a result of [`Hub::new_id`] can be ahead of the clock, in milliseconds.
const MAX_ID_LEAD_MS: u64 = 1_000;

/// What all clones of a [`Hub`] share.
struct Inner {
    queue: mpsc::Sender<Job>,
    reads: reads::Reads,
    load: Mutex<Load>,
    erasing: Arc<Erasing>,
    observers: Arc<observers::Observers>,
    watchers: watch::Watchers,
    next_session: AtomicU64,
    /// Time in the last result of [`Hub::new_id`], in milliseconds since 1970.
    last_id: AtomicU64,
    /// The last reading of the clock that the node has accepted, see [`leaps`]. In microseconds since 1970.
    /// `u64::MAX` until it is set.
    plausible_time: AtomicU64,
    metrics: Arc<Metrics>,
    ready: Arc<AtomicBool>,
    /// See [`Hub::close`].
    closed: AtomicBool,
}

/// The state of a node, for operators.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HubStatus {
    /// Users who are connected to this node.
    pub online: usize,
    /// For each linked node, the number of items that it lacks among the newest 8,192 of this node.
    pub lag: Vec<(NodeId, usize)>,
    /// When the oldest item that a linked node lacks was accepted.
    pub oldest_missing: Option<Timestamp>,
    /// Whether the node serves users. After its start, it first catches up with the others.
    pub ready: bool,
    /// Whether other nodes have everything that this node has stored.
    pub replicated: bool,
    /// Items in the log.
    pub items: u64,
    /// Why the store currently refuses writes. `None` if it accepts them.
    pub store: Option<String>,
    /// The linked nodes whose stores refuse messages.
    pub refusing: Vec<NodeId>,
    /// The linked nodes that get no items from this one, because a repair has dropped some of its items, and
    /// they would copy that loss.
    pub held: Vec<NodeId>,
    /// Number of timestamps from other nodes that were more than 5 s ahead, because a clock is wrong.
    pub skewed: u64,
    /// The state of its clocks.
    pub clock: ClockStatus,
    /// The feature level of the cluster: a number that says which kinds of data all its nodes can read.
    pub level: u32,
    /// The nodes that keep the feature level from rising: they run an older version, or are not linked.
    pub outdated: Vec<NodeId>,
    /// The lost nodes for which the cluster no longer waits, and since when.
    pub forgotten: Vec<(NodeId, Timestamp)>,
    /// Number of epochs: periods in which a node has numbered its items without a break. The limit is
    /// [`MAX_ENTRIES`](hongyan_core::log::MAX_ENTRIES).
    pub epochs: usize,
    /// What each known node lacks, whether it is linked or not. `None` if it has not reported since this node
    /// started.
    pub backlog: Vec<(NodeId, Option<Backlog>)>,
}

/// The handle of a running state machine. Clones refer to the same one.
#[derive(Clone)]
pub struct Hub {
    inner: Arc<Inner>,
    /// Limits the reads of this handle.
    quota: Option<Arc<ReadQuota>>,
    /// The user of this handle, and the time of the user's last erasure when the handle was created.
    user: Option<(UserId, Option<Timestamp>)>,
}

/// Settings of a hub.
#[derive(Clone)]
pub struct HubOptions {
    /// Settings of the state machine.
    pub replica: Options,
    /// The links to other nodes. `None` for a node without peers.
    pub links: Option<Arc<dyn Links>>,
    /// Maximum number of jobs that wait for the driver.
    pub queue: usize,
    /// Whether the cluster continues with the data of this node, even if it is incomplete
    /// (`hongyan rescue`).
    pub authoritative: bool,
}

impl Hub {
    /// Starts the driver and the store thread. When the driver ends, the returned channel gets the reason.
    pub fn start(
        store: Arc<dyn Store>,
        options: HubOptions,
        metrics: Arc<Metrics>,
        tracker: &TaskTracker,
    ) -> BoxFuture<'_, Result<(Self, oneshot::Receiver<DriverEnd>), StoreError>> {
        Box::pin(async move {
            let erasing = tokio::task::spawn_blocking(move || Erasing::new(store)).await;
            let erasing = Arc::new(erasing.map_err(|_| StoreError::Failed("a read was aborted".into()))??);

            let (queue, jobs) = mpsc::channel(options.queue);
            let driver =
                driver::Driver::new(erasing.clone(), options, metrics.clone(), queue.clone()).await?;
            let cores = std::thread::available_parallelism().map_or(1, usize::from);
            let first_sample = Sample { at: Instant::now(), items: driver.reads.end(), frames: 0 };
            let inner = Inner {
                queue,
                reads: driver.reads.clone(),
                load: Mutex::new(Load::new(cores, first_sample)),
                erasing,
                observers: driver.observers.clone(),
                watchers: driver.watchers.clone(),
                next_session: AtomicU64::new(1),
                last_id: AtomicU64::new(0),
                plausible_time: AtomicU64::new(u64::MAX),
                metrics,
                ready: driver.ready.clone(),
                closed: AtomicBool::new(false),
            };

            let (sender, end) = oneshot::channel();
            tracker.spawn(async move {
                // An error means that the node no longer waits for the driver.
                let _ = sender.send(driver.run(jobs).await);
            });

            Ok((Self { inner: Arc::new(inner), quota: None, user: None }, end))
        })
    }

    /// A handle whose reads are subject to `quota`. Those of the original handle have no limit.
    #[must_use]
    pub fn with_quota(&self, quota: Arc<ReadQuota>) -> Self {
        Self { quota: Some(quota), ..self.clone() }
    }

    /// A handle whose reads have no limit. The holder of a [lock](Self::lock) uses it, because it must not
    /// wait for a quota.
    fn without_quota(&self) -> Self {
        Self { quota: None, ..self.clone() }
    }

    /// A handle whose calls are refused once the data of `user` is erased. Ending the user's sessions is not
    /// enough: a request with several steps, or one that waits for the app's back end, can outlast its
    /// session.
    #[must_use]
    pub fn until_erasure_of(self, user: UserId) -> Self {
        Self { user: Some((user, self.inner.erasing.erased_at(user))), ..self }
    }

    /// Sends a request on behalf of `user` and waits for the answer. By then, all its changes are on disk.
    pub async fn call(&self, user: UserKey, request: Request) -> Result<Answer, Refused> {
        self.call_all(vec![(user, request)]).await.pop().unwrap_or(Err(Refused::Busy(BUSY_RETRY)))
    }

    /// Sends several requests at once. The answers have the same order.
    pub fn call_all(
        &self,
        mut requests: Vec<(UserKey, Request)>,
    ) -> BoxFuture<'_, Vec<Result<Answer, Refused>>> {
        Box::pin(async move {
            let count = requests.len();
            if count == 0 || self.inner.closed.load(Ordering::Acquire) || !self.is_ready() {
                return vec![Err(Refused::Busy(BUSY_RETRY)); count];
            }
            if self.is_user_erased() {
                return vec![Err(Refused::TokenRevoked); count];
            }

            // A stored join that a wrong clock has dated in the future would undo a leave in `requests`, and
            // vice versa. A *repetition* is an extra request that makes the change again just after that
            // time.
            match self.repetitions(&requests).await {
                Ok(repetitions) => requests.extend(repetitions),
                Err(error) => return vec![Err(error.into()); count],
            }

            let mut answers = self.call_even_if_closed(requests).await;

            // The caller does not know of the repetitions. If one was refused, the whole call counts as
            // refused.
            let answers_to_repetitions = answers.split_off(count);
            match answers_to_repetitions.into_iter().find(Result::is_err) {
                Some(refusal) => vec![refusal; count],
                None => answers,
            }
        })
    }

    /// Passes requests to the driver, without the checks of [`Self::call_all`], and waits for the answers.
    async fn call_even_if_closed(&self, requests: Vec<(UserKey, Request)>) -> Vec<Result<Answer, Refused>> {
        let count = requests.len();
        let busy = || vec![Err(Refused::Busy(BUSY_RETRY)); count];

        let (caller, answers) = oneshot::channel();
        let call = Call { requests, caller, quota: self.quota.clone() };
        if count == 0 || self.inner.queue.send(Job::Call(call)).await.is_err() {
            return busy();
        }
        answers.await.unwrap_or_else(|_| busy())
    }

    /// Whether the user of this handle has been erased since [`Self::until_erasure_of`].
    fn is_user_erased(&self) -> bool {
        self.user.is_some_and(|(user, erased)| self.inner.erasing.erased_at(user) != erased)
    }

    /// Refuses further calls. During a shutdown, their changes might not reach other nodes any more.
    pub fn close(&self) {
        self.inner.closed.store(true, Ordering::Release);
    }

    /// Runs `read` on the blocking thread pool. It sees all items that the state machine has processed.
    pub fn read<T, F>(&self, read: F) -> impl Future<Output = Result<T, StoreError>> + Send
    where
        T: Send + 'static,
        F: FnOnce(View<'_>) -> Result<T, StoreError> + Send + 'static,
    {
        reads::typed(self.read_any(reads::untyped(read)))
    }

    /// The body of `read`. It is not generic, so that it is compiled once and not for each of hundreds of
    /// reads.
    fn read_any(&self, read: reads::Read) -> reads::Reading<'_> {
        Box::pin(async move {
            let admission = reads::Admission::of(self.quota.as_ref()).await;
            let result = self.inner.reads.start(admission, read).await;
            if result.is_err() {
                self.inner.metrics.store_read_errors.inc();
            }
            result
        })
    }

    /// The position of the last item that reads see.
    #[must_use]
    pub fn end(&self) -> hongyan_core::store::Seq {
        self.inner.reads.end()
    }

    /// Returns an unused session id.
    #[must_use]
    pub fn next_session(&self) -> SessionId {
        SessionId(self.inner.next_session.fetch_add(1, Ordering::Relaxed))
    }

    /// Opens a session. The result arrives through `port`.
    ///
    /// # Errors
    /// If the node is shutting down.
    pub async fn open(&self, open: Open, port: Arc<dyn Port>) -> Result<(), Refused> {
        self.inner.queue.send(Job::Open(open, port)).await.map_err(|_| Refused::Busy(BUSY_RETRY))
    }

    /// Queues inputs of sessions. Waits while the queue is full.
    ///
    /// # Errors
    /// If the node is shutting down.
    pub async fn submit(&self, inputs: Vec<Input>) -> Result<(), Refused> {
        self.inner.queue.send(Job::Inputs(inputs)).await.map_err(|_| Refused::Busy(BUSY_RETRY))
    }

    /// Queues inputs without waiting. Returns `false` if the queue is full or closed.
    #[must_use]
    pub fn submit_now(&self, inputs: Vec<Input>) -> bool {
        self.inner.queue.try_send(Job::Inputs(inputs)).is_ok()
    }

    /// Waits until these events of links are processed. The driver gives the jobs of users
    /// priority over these events, so that other nodes cannot delay users.
    ///
    /// # Errors
    /// If the node is shutting down.
    pub async fn peers(&self, events: Vec<PeerEvent>) -> Result<(), Refused> {
        let (done, processed) = oneshot::channel();
        let queued = self.inner.queue.send(Job::Peers(events, done)).await;
        queued.map_err(|_| Refused::Busy(BUSY_RETRY))?;
        processed.await.map_err(|_| Refused::Busy(BUSY_RETRY))
    }

    /// Corrects the number of other nodes that start a new cluster together with this one.
    pub async fn set_founders(&self, count: usize) {
        // An error means that the node is shutting down.
        let _ = self.submit(vec![Input::Founders(count)]).await;
    }

    /// Whether the node serves users.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        self.inner.ready.load(Ordering::Relaxed)
    }

    /// The state of the node. `None` if the driver has ended.
    pub fn status(&self) -> BoxFuture<'_, Option<HubStatus>> {
        Box::pin(async move {
            let (sender, answer) = oneshot::channel();
            self.inner.queue.send(Job::Status(sender)).await.ok()?;
            answer.await.ok()
        })
    }

    /// The driver's queue, for callers that poll it for free capacity.
    pub fn queue(&self) -> mpsc::Sender<Job> {
        self.inner.queue.clone()
    }

    /// Asks the driver to stop when all accepted items are on disk. Further requests are refused.
    pub async fn stop(&self) {
        self.close();
        // An error means that the driver has already ended.
        let _ = self.inner.queue.send(Job::Stop).await;
    }

    /// The store, in a wrapper that applies the erasures of users' data. Its methods block.
    #[must_use]
    pub fn erasing(&self) -> Arc<Erasing> {
        self.inner.erasing.clone()
    }

    /// The node's metrics.
    #[must_use]
    pub fn metrics(&self) -> &Metrics {
        &self.inner.metrics
    }

    /// Deletes up to `limit` items that were stored before `before`. Returns whether there are more.
    pub async fn trim(&self, before: Timestamp, limit: usize) -> Result<bool, StoreError> {
        self.read(move |view| view.store.trim(before, limit)).await
    }

    /// The current system time.
    #[must_use]
    pub fn now(&self) -> Timestamp {
        now()
    }

    /// A new id for a message of the server API. It is a ULID: a time in milliseconds, then random bits. So
    /// that messages keep their order, each is a millisecond or more later than the previous one, unless that
    /// would put it more than a second ahead of the clock.
    #[must_use]
    pub fn new_id(&self) -> MessageId {
        // The first six bytes of a ULID are its time.
        let mut random = [0_u8; 16];
        let filled = getrandom::fill(&mut random[6..]);
        debug_assert!(filled.is_ok(), "the operating system provides random bytes");

        let now = now().millis();
        let next = |last: u64| Some((last + 1).clamp(now, now + MAX_ID_LEAD_MS));
        let last = self.inner.last_id.try_update(Ordering::Relaxed, Ordering::Relaxed, next);
        // `try_update` returns the previous value, so compute the stored one again.
        let time = next(last.unwrap_or_default()).unwrap_or(now);

        MessageId(u128::from_be_bytes(random)).with_time(Timestamp::from_millis(time))
    }
}

/// The current system time.
pub fn now() -> Timestamp {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp::ZERO.plus(since)
}
