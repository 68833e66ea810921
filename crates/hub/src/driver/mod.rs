//! The *driver*: the task that runs the state machine ([`Replica`]), and does its I/O.
//!
//! It works in turns. A turn takes the result of the last write and the jobs that have arrived, passes them
//! to the state machine as inputs, and then carries out the effects in order (`effects`). Output for sessions
//! continues in `delivery`.
//!
//! A *job* is a request to the driver from another task. A *port* takes the output for one client session.
//! The appender writes to the store on a thread of its own.
//!
//! Invariants: the driver never waits for a socket or the disk; reads see an item before any client learns of
//! it.

mod delivery;
mod effects;
mod health;
mod usage;

use super::{
    Call, HubOptions, HubStatus, Job, PeerEvent, Port,
    appender::Appender,
    calls::Calls,
    now,
    observers::Observers,
    peers::{Arrived, Peers},
    reads::Reads,
    watch::Watchers,
};
use crate::{follow::Readers, metrics::Metrics, usage::Day};
use delivery::{Deferred, DeferredSize};
use health::Health;
use hongyan_core::{
    hash::{Map, map},
    model::{Clock, NodeId, Timestamp},
    read::{self, Position, View},
    replica::{Caller, Effect, Input, Options, Replica, SessionId, Turn},
    store::{Change, Note, State, Store, StoreError},
};
use parking_lot::RwLock;
use std::{
    collections::VecDeque,
    sync::{Arc, atomic::AtomicBool},
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, task::JoinSet};

/// Maximum number of jobs in one turn.
const MAX_JOBS_PER_TURN: usize = 512;
/// Maximum number of times that the driver yields before a turn, so that other tasks can add jobs. The
/// runtime polls up to 61 tasks each time.
const MAX_GATHER_ROUNDS: usize = 4;
/// The next turn reuses the list of effects, unless its capacity exceeds this number.
const MAX_REUSED_EFFECTS: usize = 16_384;
/// Maximum time between two turns of a node without links.
const TICK: Duration = Duration::from_millis(500);
/// Maximum time between two turns of a node with links.
const TICK_LINKED: Duration = Duration::from_millis(50);
/// Maximum time between two turns while the queue of a link is full.
const TICK_LINK_FULL: Duration = Duration::from_millis(2);
/// A turn processes frames of other nodes for this time. The rest waits for the next turn.
const PEER_TIME_PER_TURN: Duration = Duration::from_millis(2);

/// Why the driver has ended.
#[derive(Debug)]
pub enum DriverEnd {
    /// As requested. Everything that was acknowledged is on disk.
    Stopped,
    /// The store failed. Nothing was acknowledged after its last success.
    StoreFailed(StoreError),
}

/// The state machine, and the handles of everything that carries out its effects.
pub(super) struct Driver {
    replica: Replica,
    /// The start of the node, by the system clock and by the steady clock.
    began: (Timestamp, Instant),
    pub reads: Reads,
    pub observers: Arc<Observers>,
    pub watchers: Watchers,
    appender: Appender,
    /// When the current write began. `None` if no write is in progress.
    writing: Option<Instant>,
    health: Health,
    peers: Peers,
    /// Events of links that are not processed yet.
    arrived: VecDeque<Arrived>,
    ports: Map<SessionId, Arc<dyn Port>>,
    /// The day for which the users of `ports` have been counted as active.
    day: Day,
    /// Sessions that were sent something in this turn.
    touched: Vec<SessionId>,
    /// Items of large groups that each session has yet to get. The driver serves these sessions a *portion*
    /// at a time, and processes private chats in between.
    deferred: Map<SessionId, Deferred>,
    /// The total of the deferred items of all sessions.
    deferred_size: DeferredSize,
    /// The sessions with deferred items, oldest first. A session gets its items early if a private message
    /// follows them, and then still stays in this list.
    deferred_order: VecDeque<SessionId>,
    /// Has a task until the sessions of the last portion have had time to write to their sockets.
    portion_written: JoinSet<()>,
    calls: Calls,
    metrics: Arc<Metrics>,
    /// The driver's own queue, for the results of reads.
    queue: mpsc::Sender<Job>,
    /// The end of the log as reads see it.
    position: Arc<RwLock<Position>>,
    /// The last read has failed, because the database is not available.
    unavailable: Arc<AtomicBool>,
    /// Whether the node is ready to serve users.
    pub ready: Arc<AtomicBool>,
}

impl Driver {
    /// Reads the state of the store, and starts the state machine and the store thread.
    pub async fn new(
        store: Arc<dyn Store>,
        options: HubOptions,
        metrics: Arc<Metrics>,
        queue: mpsc::Sender<Job>,
    ) -> Result<Self, StoreError> {
        let reader = store.clone();
        let node = options.replica.node;
        let is_authoritative = options.authoritative;
        // A gap means that the node lacks items that it has written itself. After `hongyan rescue`, the
        // operator accepts the data as it is.
        let read = tokio::task::spawn_blocking(move || {
            let has_gap = crate::agreement::has_gap(&*reader)?;
            if has_gap && is_authoritative {
                crate::agreement::clear_gap(&*reader)?;
            }

            // A note is a value that the store keeps for its own bookkeeping. See `Options::followed` for
            // this one.
            let followed = Note::followed().time(&*reader)?;
            let state = first_state(&*reader, node)?;
            let cluster = read::cluster(View { store: &*reader, end: &Position::default() })?;
            Ok::<_, StoreError>((state, cluster, has_gap, followed))
        });
        let (state, cluster, has_gap, followed) =
            read.await.map_err(|_| StoreError::Failed("a read was aborted".into()))??;

        let appender = Appender::start(store.clone(), metrics.clone())
            .map_err(|error| StoreError::Failed(format!("cannot start the store thread: {error}")))?;

        let begin = now();
        let began = (begin, Instant::now());
        let mut replica = Replica::new(Options { followed, ..options.replica }, &state, begin);
        if has_gap {
            replica.handle(&mut Turn::new(begin), Input::Gap);
        }
        if is_authoritative {
            replica.authorize();
        }
        replica.load(begin, &cluster);

        let position = Arc::new(RwLock::new(replica.position()));
        Ok(Self {
            reads: Reads::new(store, position.clone()),
            watchers: Watchers::default(),
            observers: Arc::new(Observers::new(node, Readers::new(begin, replica.position()))),
            position,
            unavailable: Arc::default(),
            ready: Arc::new(AtomicBool::new(replica.is_ready())),
            replica,
            began,
            appender,
            writing: None,
            health: Health::default(),
            peers: Peers::new(options.links),
            arrived: VecDeque::new(),
            ports: map(),
            day: Day::of(begin),
            touched: Vec::new(),
            deferred: map(),
            deferred_size: DeferredSize::default(),
            deferred_order: VecDeque::new(),
            portion_written: JoinSet::new(),
            calls: Calls::default(),
            metrics,
            queue,
        })
    }

    /// Runs turns until it is asked to stop, or the store fails.
    pub async fn run(mut self, mut jobs: mpsc::Receiver<Job>) -> DriverEnd {
        let mut received = Vec::with_capacity(MAX_JOBS_PER_TURN);
        let mut effects = Vec::new();
        let mut timer = std::pin::pin!(tokio::time::sleep(TICK));
        let mut is_queue_open = true;
        let mut is_stopping = false;
        // The first turn comes soon, because the state machine may have something to write.
        let mut max_pause = TICK_LINK_FULL;

        loop {
            // A running timer is never postponed: resetting it for every turn would cost more than the
            // unnecessary turn when it fires early.
            let deadline = tokio::time::Instant::now() + max_pause;
            if timer.is_elapsed() || deadline < timer.deadline() {
                timer.as_mut().reset(deadline);
            }

            tokio::select! {
                biased; // finished writes first, because they free capacity
                () = self.appender.done() => {}
                taken = jobs.recv_many(&mut received, MAX_JOBS_PER_TURN), if is_queue_open => {
                    is_queue_open = taken > 0;
                }
                // Work is left from the last turn, so the next one begins as soon as other tasks have run.
                () = tokio::task::yield_now(), if !self.arrived.is_empty() || self.replica.has_more() => {}
                Some(_) = self.portion_written.join_next() => {}
                () = &mut timer => {}
            }
            gather(&mut jobs, &mut received).await;

            let mut turn = self.begin_turn(effects);
            if let Err(error) = self.take_store_result(&mut turn) {
                return DriverEnd::StoreFailed(error);
            }
            is_stopping |= self.process_jobs(&mut turn, &mut received);
            if is_stopping {
                jobs.close();
            }
            effects = self.finish_turn(turn);
            let is_link_full = self.peers.flush();
            max_pause = self.max_pause(is_link_full);

            if is_stopping && self.can_stop() {
                return DriverEnd::Stopped;
            }
            self.metrics.hub_queue_length.set(jobs.len() as i64);
        }
    }

    /// The longest time until the next turn.
    fn max_pause(&self, is_link_full: bool) -> Duration {
        if is_link_full {
            TICK_LINK_FULL
        } else if self.peers.has_links() {
            TICK_LINKED
        } else {
            TICK
        }
    }

    /// A turn at the current time. `effects` is an empty list whose memory it reuses.
    fn begin_turn(&mut self, effects: Vec<Effect>) -> Turn {
        let (begin, instant) = self.began;
        let mut turn = self.replica.begin_turn(now(), begin.plus(instant.elapsed()));
        turn.effects = effects;
        turn
    }

    /// Tells the state machine the result of the last write, if there is one, and the state of the store. An
    /// error is fatal.
    fn take_store_result(&mut self, turn: &mut Turn) -> Result<(), StoreError> {
        match self.appender.result() {
            Some(Ok(new)) => {
                self.writing = None;
                self.watchers.stored(&new.items);
                self.observers.meter.lock().count_items(&new.items, turn.now);
                self.replica.handle(turn, Input::Appended(new));
            }
            Some(Err(error)) if error.is_temporary() => {
                self.writing = None;
                self.replica.handle(turn, Input::NotAppended(error));
            }
            Some(Err(error)) => return Err(error),
            None => {}
        }

        self.check_store(turn);
        Ok(())
    }

    /// Passes the jobs of `received` to the state machine, and then the events of links. Returns whether a
    /// job asks the driver to stop.
    fn process_jobs(&mut self, turn: &mut Turn, received: &mut Vec<Job>) -> bool {
        if let Some(rules) = self.observers.app_rules.take() {
            self.replica.handle(turn, Input::AppRules(rules));
        }

        self.metrics.hub_batch_inputs.observe(received.len() as f64);
        let mut must_stop = false;
        for job in received.drain(..) {
            must_stop |= self.process_job(turn, job);
        }

        self.hear_peers(turn);
        must_stop
    }

    /// Lets the state machine finish the turn, and carries out its effects. Returns the empty list of
    /// effects, for the next turn.
    fn finish_turn(&mut self, mut turn: Turn) -> Vec<Effect> {
        self.replica.handle(&mut turn, Input::Tick);
        self.replica.finish(&mut turn);

        // Before the effects, so that a client who learns of an item finds it in a read.
        self.publish();
        self.count_users_of_new_day(Day::of(turn.now));

        // Lets the effects encode an item of a group once for all members.
        let mut shared_items = VecDeque::new();
        for effect in turn.effects.drain(..) {
            self.carry_out(effect, &mut shared_items);
        }
        self.observers.room_events(turn.room_events);
        self.flush();
        self.calls.finish();

        if turn.effects.capacity() > MAX_REUSED_EFFECTS { Vec::new() } else { turn.effects }
    }

    /// Whether nothing is left to deliver, and everything that was accepted is on disk or was refused by the
    /// store.
    fn can_stop(&self) -> bool {
        // A batch that the store refuses can be dropped, because none of its items has been acknowledged.
        let is_refused = self.writing.is_none() && self.replica.store_error().is_some();
        (self.replica.is_idle() || is_refused) && self.deferred_order.is_empty()
    }

    /// Makes processed items visible to reads, and updates whether the node is ready.
    fn publish(&self) {
        let position = self.replica.position();
        if self.position.read().seq != position.seq {
            *self.position.write() = position.clone();
            self.observers.readers.appended(position);
        }
        self.publish_readiness();
    }

    /// Processes a job. Returns whether it asks the driver to stop.
    fn process_job(&mut self, turn: &mut Turn, job: Job) -> bool {
        match job {
            Job::Inputs(inputs) => self.pass_inputs(turn, inputs),
            Job::Open(open, port) => {
                self.ports.insert(open.session, port);
                self.replica.handle(turn, Input::Open(open));
            }
            Job::Call(call) => self.begin_call(turn, call),
            Job::Peers(events, done) => self.arrived.push_back(Arrived::new(events, done)),
            Job::Status(reply) => {
                // An error means that the caller no longer waits.
                let _ = reply.send(self.status());
            }
            Job::Inspect(ask) => ask(&self.replica),
            Job::Stop => return true,
        }
        false
    }

    /// Passes inputs to the state machine, and drops the ports of the sessions that close.
    fn pass_inputs(&mut self, turn: &mut Turn, inputs: Vec<Input>) {
        for input in inputs {
            if let Input::Close(session) = &input {
                self.ports.remove(session);
            }
            self.replica.handle(turn, input);
        }
    }

    /// Passes the requests of a call to the state machine, each with the ticket that identifies its answer.
    fn begin_call(&mut self, turn: &mut Turn, Call { requests, caller, quota }: Call) {
        let tickets = self.calls.open(requests.len(), caller, quota);
        for (ticket, (user, request)) in tickets.zip(requests) {
            self.replica.handle(turn, Input::Request(Caller::Api(ticket), user, request));
        }
    }

    /// Processes events of links for a limited time.
    fn hear_peers(&mut self, turn: &mut Turn) {
        let started = Instant::now();
        while let Some(arrived) = self.arrived.front_mut()
            && started.elapsed() < PEER_TIME_PER_TURN
        {
            if let Some(event) = arrived.next() {
                self.pass_peer_event(turn, event);
            } else if let Some(processed) = self.arrived.pop_front() {
                processed.finish();
            }
        }
    }

    /// Passes an event of a link to the state machine, unless the link has been replaced. The `generation`
    /// tells successive links to one peer apart.
    fn pass_peer_event(&mut self, turn: &mut Turn, event: PeerEvent) {
        match event {
            PeerEvent::LinkUp { peer, generation, level } => {
                // If this link replaces another, the state machine first learns that the old one is down.
                if self.peers.up(peer, generation) {
                    self.replica.handle(turn, Input::LinkDown(peer));
                }
                self.replica.handle(turn, Input::LinkUp(peer));
                self.replica.handle(turn, Input::Level(peer, level));
            }
            PeerEvent::LinkDown { peer, generation } => {
                if self.peers.down(peer, generation) {
                    self.replica.handle(turn, Input::LinkDown(peer));
                }
            }
            PeerEvent::Frames { peer, generation, frames } => {
                if self.peers.is_current(peer, generation) {
                    for frame in frames {
                        self.replica.handle(turn, Input::Frame(peer, frame));
                    }
                }
            }
        }
    }

    fn status(&self) -> HubStatus {
        HubStatus {
            online: self.replica.users_online().0,
            lag: self.replica.lag(),
            oldest_missing: self.replica.oldest_missing(),
            ready: self.replica.is_ready(),
            replicated: self.replica.is_replicated(),
            items: self.replica.position().seq,
            store: self.store_problem(),
            refusing: self.replica.refusing_peers(),
            held: self.replica.held(),
            skewed: self.replica.skewed(),
            clock: self.replica.clock_status(),
            level: self.replica.level(),
            outdated: self.replica.outdated(),
            forgotten: self.replica.forgotten(),
            epochs: self.replica.epochs(),
            backlog: self.replica.backlog(),
        }
    }
}

/// Adds the jobs of tasks that are ready to run to a batch. The runtime resumes the driver right after the
/// task that has sent a job. Without gathering, each request would have a turn of its own, and writes to the
/// store would be smaller. This function does not wait if the runtime is idle.
async fn gather(jobs: &mut mpsc::Receiver<Job>, batch: &mut Vec<Job>) {
    let mut before = 0;
    for _ in 0..MAX_GATHER_ROUNDS {
        if batch.len() == before || batch.len() == MAX_JOBS_PER_TURN {
            return;
        }

        before = batch.len();
        tokio::task::yield_now().await;
        batch.extend(std::iter::from_fn(|| jobs.try_recv().ok()).take(MAX_JOBS_PER_TURN - before));
    }
}

/// Reads the state with which a node starts. Blocks.
///
/// Usually, a node's timestamps continue after the latest one in its store. But a shared store can have
/// timestamps from another node whose clock is ahead. If a [note](Note::reached) shows that this node's own
/// timestamps were not in the future, it continues near the present instead.
fn first_state(store: &dyn Store, node: NodeId) -> Result<State, StoreError> {
    let mut state = store.state()?;
    let reached = Note::reached(node).time(store)?;
    let latest_plausible = now().plus(Clock::MAX_SKEW);

    // The note holds only until the node writes again, so it counts only if it can be removed now.
    let has_note = reached > Timestamp::ZERO;
    let has_taken_note = has_note && store.clean(&[Change::Note(Note::reached(node), None)]).is_ok();
    if has_taken_note && reached <= latest_plausible {
        state.latest = state.latest.min(latest_plausible);
    }
    Ok(state)
}
