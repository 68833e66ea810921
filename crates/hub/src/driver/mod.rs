//! The task that runs the state machine.

mod delivery;
mod health;

use super::{
    Call, Encoded, HubOptions, HubStatus, Job, PeerEvent, Port,
    appender::Appender,
    calls::Calls,
    clock::SteadyClock,
    now,
    observers::Observers,
    peers::{Arrived, Peers},
    reads::Reads,
    watch::Watchers,
};
use crate::reads::Stage;
use crate::{follow::Readers, metrics::Metrics};
use delivery::{Deferred, Shared};
use health::Health;
use hongyan_core::hash::{Map, map};
use hongyan_core::{
    read::{self, Entry, GroupLimits, Position, View},
    replica::{Answer, Caller, Effect, Input, Problem, Query, Replica, SessionId, Turn},
    store::{Store, StoreError},
};
use parking_lot::RwLock;
use std::{
    collections::VecDeque,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, task::JoinSet};

/// Maximum number of jobs in one turn.
const BATCH: usize = 512;
/// How often the driver lets other tasks add jobs to a turn at most. The runtime polls up to 61 tasks each time.
const GATHER: usize = 4;
/// The next turn reuses the list of effects, unless its capacity exceeds this number.
const KEPT_EFFECTS: usize = 16_384;
/// Maximum time between two turns: without links, with links, and while the queue of a link is full.
const TICK: Duration = Duration::from_millis(500);
const TICK_LINKED: Duration = Duration::from_millis(50);
const TICK_FULL: Duration = Duration::from_millis(2);
/// A turn processes frames of other nodes for this time. The rest waits for the next turn.
const PEER_TIME: Duration = Duration::from_millis(2);

/// Why the driver has ended.
#[derive(Debug)]
pub enum DriverEnd {
    /// As requested. Everything that was acknowledged is on disk.
    Stopped,
    /// The store failed. Nothing was acknowledged after its last success.
    StoreFailed(StoreError),
}

pub(super) struct Driver {
    replica: Replica,
    clock: SteadyClock,
    pub reads: Reads,
    pub observers: Arc<Observers>,
    pub watchers: Watchers,
    appender: Appender,
    /// When the current write began.
    writing: Option<Instant>,
    health: Health,
    peers: Peers,
    /// Events of links that are not processed yet.
    arrived: VecDeque<Arrived>,
    ports: Map<SessionId, Arc<dyn Port>>,
    /// Sessions that were sent something in this turn.
    touched: Vec<SessionId>,
    /// Items of large groups. Their members get them in portions, between which private chats are processed.
    deferred: Map<SessionId, Deferred>,
    /// Number and size of these items.
    deferred_size: (usize, usize),
    /// The order in which the sessions get them. A session can have got them earlier, with a private message.
    deferred_order: VecDeque<SessionId>,
    /// Runs until the sessions of the last portion have written to their sockets.
    pause: JoinSet<()>,
    calls: Calls,
    metrics: Arc<Metrics>,
    /// The driver's own queue, for the results of reads.
    queue: mpsc::Sender<Job>,
    /// What reads see.
    position: Arc<RwLock<Position>>,
    /// The last read has failed, because the database is not available.
    unavailable: Arc<AtomicBool>,
    pub ready: Arc<AtomicBool>,
}

impl Driver {
    pub async fn new(
        store: Arc<dyn Store>,
        options: HubOptions,
        metrics: Arc<Metrics>,
        queue: mpsc::Sender<Job>,
    ) -> Result<Self, StoreError> {
        let reader = store.clone();
        let state = tokio::task::spawn_blocking(move || {
            let view = View { store: &*reader, end: &Position::default() };
            let has_gap = crate::agreement::has_gap(&*reader)?;
            if has_gap && options.authoritative {
                crate::agreement::record_gap(&*reader, false)?;
            }
            Ok::<_, StoreError>((reader.state()?, read::cluster(view)?, has_gap))
        })
        .await;
        let (state, cluster, has_gap) =
            state.map_err(|_| StoreError::Failed("a read was aborted".into()))??;
        let appender = Appender::start(store.clone(), metrics.clone());
        let appender = appender
            .map_err(|error| StoreError::Failed(format!("cannot start the store thread: {error}")))?;
        let (begin, node) = (now(), options.replica.node);
        let mut replica = Replica::new(options.replica, &state, begin);
        if has_gap {
            replica.handle(&mut Turn::new(begin), Input::Gap);
        }
        if options.authoritative {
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
            clock: SteadyClock::new(begin),
            appender,
            writing: None,
            health: Health::default(),
            peers: Peers::new(options.links),
            arrived: VecDeque::new(),
            ports: map(),
            touched: Vec::new(),
            deferred: map(),
            deferred_size: (0, 0),
            deferred_order: VecDeque::new(),
            pause: JoinSet::new(),
            calls: Calls::default(),
            metrics,
            queue,
        })
    }

    pub async fn run(mut self, mut jobs: mpsc::Receiver<Job>) -> DriverEnd {
        let (mut batch, mut effects) = (Vec::with_capacity(BATCH), Vec::new());
        // The first turn does not wait, because the state machine may have something to write.
        let (mut stopping, mut open, mut full) = (false, true, true);
        let mut timer = std::pin::pin!(tokio::time::sleep(TICK));
        loop {
            let tick = match (full, self.peers.has_links()) {
                (true, _) => TICK_FULL,
                (false, true) => TICK_LINKED,
                (false, false) => TICK,
            };
            // Setting a timer for every turn would cost more than an unnecessary turn.
            let deadline = tokio::time::Instant::now() + tick;
            if timer.is_elapsed() || deadline < timer.deadline() {
                timer.as_mut().reset(deadline);
            }
            tokio::select! {
                biased; // finished writes first, because they free capacity
                () = self.appender.done() => {}
                taken = jobs.recv_many(&mut batch, BATCH), if open => open = taken > 0,
                // Lets other tasks run before the next turn.
                () = tokio::task::yield_now(), if !self.arrived.is_empty() || self.replica.has_more() => {}
                Some(_) = self.pause.join_next() => {}
                () = &mut timer => {}
            }
            gather(&mut jobs, &mut batch).await;
            let (now, steady) = self.clock.read();
            let mut turn = Turn::new(now);
            (turn.steady, turn.effects) = (steady, effects);
            match self.appender.result() {
                Some(Ok(new)) => {
                    self.writing = None;
                    self.watchers.stored(&new.items);
                    self.replica.handle(&mut turn, Input::Appended(new));
                }
                Some(Err(error)) if error.is_temporary() => {
                    self.writing = None;
                    self.replica.handle(&mut turn, Input::NotAppended(error));
                }
                Some(Err(error)) => return DriverEnd::StoreFailed(error),
                None => {}
            }
            self.check_store(&mut turn);
            if let Some(apps) = self.observers.contacts.take_friends_only() {
                self.replica.handle(&mut turn, Input::FriendsOnly(apps));
            }
            self.metrics.hub_batch_inputs.observe(batch.len() as u64);
            for job in batch.drain(..) {
                stopping |= self.job(&mut turn, job);
            }
            self.hear_peers(&mut turn);
            if stopping {
                jobs.close();
            }
            self.replica.handle(&mut turn, Input::Tick);
            self.replica.finish(&mut turn);
            self.publish();
            let mut shared = VecDeque::new();
            for effect in turn.effects.drain(..) {
                self.carry_out(effect, &mut shared);
            }
            effects = if turn.effects.capacity() > KEPT_EFFECTS { Vec::new() } else { turn.effects };
            self.observers.room_events(turn.room_events);
            self.flush();
            self.calls.finish();
            full = self.peers.flush();
            // A batch that the store refuses can be dropped, because none of its items has been acknowledged.
            let refused = self.writing.is_none() && self.replica.store_error().is_some();
            if stopping && (self.replica.is_idle() || refused) && self.deferred_order.is_empty() {
                return DriverEnd::Stopped;
            }
            self.metrics.hub_queue_length.set(jobs.len());
        }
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
    fn job(&mut self, turn: &mut Turn, job: Job) -> bool {
        match job {
            Job::Inputs(inputs) => {
                for input in inputs {
                    if let Input::Close(session) = &input {
                        self.ports.remove(session);
                    }
                    self.replica.handle(turn, input);
                }
            }
            Job::Open(open, port) => {
                self.ports.insert(open.session, port);
                self.replica.handle(turn, Input::Open(open));
            }
            Job::Call(Call { requests, caller, quota }) => {
                let tickets = self.calls.open(requests.len(), caller, quota);
                for (ticket, (user, request)) in tickets.zip(requests) {
                    self.replica.handle(turn, Input::Request(Caller::Api(ticket), user, request));
                }
            }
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

    /// Processes events of links for a limited time.
    fn hear_peers(&mut self, turn: &mut Turn) {
        let started = Instant::now();
        while let Some(arrived) = self.arrived.front_mut()
            && started.elapsed() < PEER_TIME
        {
            match arrived.next() {
                Some(event) => self.peer(turn, event),
                None => self.arrived.pop_front().into_iter().for_each(Arrived::finish),
            }
        }
    }

    fn peer(&mut self, turn: &mut Turn, event: PeerEvent) {
        match event {
            PeerEvent::LinkUp { peer, generation, level } => {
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
            level: self.replica.level(),
            outdated: self.replica.outdated(),
            forgotten: self.replica.forgotten(),
            epochs: self.replica.epochs(),
            backlog: self.replica.backlog(),
        }
    }

    /// Starts a read. Its result is queued as an input.
    fn read(&self, query: Query) {
        let mut limits = GroupLimits::default();
        let quota = match query.caller() {
            None => None,
            Some(Caller::Api(ticket)) => self.calls.quota(ticket),
            Some(Caller::Session(session, _)) => match self.ports.get(&session) {
                Some(port) => {
                    limits = port.group_limits();
                    port.read_quota().cloned()
                }
                // The session has ended, so nobody needs the result.
                None => return,
            },
        };
        let (reads, queue, metrics) = (self.reads.clone(), self.queue.clone(), self.metrics.clone());
        let unavailable = self.unavailable.clone();
        tokio::spawn(async move {
            let panicked = query.failed(StoreError::Failed("a read panicked, see the log".into()));
            let opening = matches!(query, Query::Open { .. }).then_some(Stage::Opening);
            let stage = opening.or(matches!(query, Query::Page { .. }).then_some(Stage::Paging));
            let read = move |view: View<'_>| Ok(query.run(view, limits));
            let found = if let Some(stage) = stage {
                reads.run_catch_up(stage, quota.as_ref(), read).await
            } else {
                reads.run(quota.as_ref(), read).await
            };
            let found = found.unwrap_or(panicked);
            if let Some(error) = found.error() {
                metrics.store_read_errors.inc();
                // Reads are repeated until the database is available again.
                if !(error.is_temporary() && unavailable.swap(true, Ordering::Relaxed)) {
                    tracing::error!(%error, "the store cannot be read");
                }
            } else {
                unavailable.store(false, Ordering::Relaxed);
            }
            // If the driver has ended, nobody waits for the result.
            let _ = queue.send(Job::Inputs(vec![Input::Found(found)])).await;
        });
    }

    /// Carries out an effect. `shared` has the latest items of groups in this turn.
    fn carry_out(&mut self, effect: Effect, shared: &mut VecDeque<Shared>) {
        match effect {
            Effect::Append(batch) => {
                self.writing = Some(Instant::now());
                self.appender.append(batch);
            }
            Effect::Extend(items, now) => self.appender.extend(items, now),
            Effect::Cache(commit) => self.appender.cache(commit),
            Effect::Read(query) => self.read(query),
            Effect::Send(to, frame) => self.peers.send(to, &frame),
            Effect::Disconnect(peer, why) => self.peers.close(peer, why),
            Effect::Report(problem) => self.report(problem),
            Effect::Reply(Caller::Api(ticket), answer) => {
                if matches!(answer, Ok(Answer::Sent { duplicate: false, .. })) {
                    self.metrics.api_messages.inc();
                }
                self.calls.answer(ticket, answer);
            }
            Effect::Reply(Caller::Session(session, r), answer) => {
                match &answer {
                    Ok(Answer::Sent { duplicate: false, .. }) => self.metrics.messages_accepted.inc(),
                    Ok(Answer::Sent { duplicate: true, .. }) => self.metrics.messages_duplicated.inc(),
                    _ => {}
                }
                self.tell(session, |port| port.reply(r, &answer));
            }
            Effect::Welcome(session, welcome) => self.tell(session, |port| port.welcome(&welcome)),
            Effect::Entry(session, entry) => {
                self.metrics.entries_sent.inc();
                if matches!(entry, Entry::Gap(_)) {
                    self.metrics.gaps_sent.inc();
                }
                match entry {
                    Entry::Item(item) if item.concerned().other.is_none() => {
                        self.share(session, item, shared);
                    }
                    Entry::Item(_) | Entry::Gap(_) => {
                        self.tell(session, |port| port.entry(&entry, &Encoded::default()));
                    }
                }
            }
            Effect::Cursor(session, n, cursor) => match self.deferred.get_mut(&session) {
                Some(deferred) => deferred.cursor = Some((n, cursor)),
                None => self.tell(session, |port| port.cursor(n, &cursor)),
            },
            Effect::Live(session) => self.tell(session, Port::live),
            Effect::Status(session, message) => {
                self.metrics.status_messages.inc();
                self.tell(session, |port| port.status(&message));
            }
            Effect::Piece(sessions, piece) => {
                self.tell_all(sessions, piece.text.len(), move |port| port.piece(&piece));
            }
            Effect::Charge(session, bytes) => self.tell(session, |port| port.charge(bytes)),
            Effect::Delivered(session, conversation, id) => {
                self.tell(session, |port| port.delivered(&conversation, id));
            }
            Effect::Presence(session, user, online) => {
                self.tell(session, |port| port.presence(&user, online));
            }
            Effect::RoomItem(sessions, item) => {
                self.metrics.room_messages.add(sessions.len() as u64);
                let encoded = Encoded::default();
                self.tell_all(sessions, item.bytes().len(), move |port| port.room_item(&item, &encoded));
            }
            Effect::RoomAttribute(sessions, room, changed) => {
                self.tell_all(sessions, 0, move |port| port.room_attribute(&room, &changed));
            }
            Effect::RoomEnded(sessions, room, why) => {
                self.tell_all(sessions, 0, move |port| port.room_ended(&room, why));
            }
            Effect::GroupChanged(sessions, group) => {
                self.tell_all(sessions, 0, move |port| port.group_changed(&group));
            }
            Effect::Hint(sessions, hint) => self.tell_all(sessions, 0, move |port| port.hint(&hint)),
            Effect::Setting(session, conversation, setting, on) => {
                self.tell(session, |port| port.setting(&conversation, setting, on));
            }
            Effect::Kick(session, why) => {
                self.tell(session, |port| port.kick(why));
                self.ports.remove(&session);
            }
        }
    }

    fn report(&self, problem: Problem) {
        match problem {
            Problem::Unreadable(id) => {
                self.metrics.unreadable_items.inc();
                tracing::error!(
                    author = %id.series.node,
                    number = id.number,
                    "an item of another node is invalid, or needs a newer version of this program. It is stored without effect"
                );
            }
            Problem::UnknownOwnItems => tracing::error!(
                "another node has items of this node that were never written here. Either two processes have the same node name, or \
                 this machine was restored from a snapshot while it ran. Messages of the last minutes may be missing on some nodes"
            ),
            Problem::SkippedOwnItems => {
                tracing::error!(
                    "this node has started with an old copy of its store, and lacks what it wrote after the copy was made. \
                     See \"Nodes differ\" in docs/operations.md"
                );
            }
            Problem::TooManyUsers(node) => tracing::error!(
                %node,
                "a node has reported too many connected users or chatroom members. The others count as offline here"
            ),
        }
    }
}

/// Adds the jobs of tasks that are ready to run to a batch. The runtime resumes the driver right after the task that has sent a job. Without
/// this, each request would have a turn of its own, and commits would be smaller. It does not wait if the runtime is idle.
async fn gather(jobs: &mut mpsc::Receiver<Job>, batch: &mut Vec<Job>) {
    let mut before = 0;
    for _ in 0..GATHER {
        if batch.len() == before || batch.len() == BATCH {
            return;
        }
        before = batch.len();
        tokio::task::yield_now().await;
        batch.extend(std::iter::from_fn(|| jobs.try_recv().ok()).take(BATCH - before));
    }
}
