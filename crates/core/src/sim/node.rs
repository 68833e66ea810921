//! A simulated node: a replica, its disk, and the effects that are not carried out yet.

use super::device::Down;
use crate::{
    hash::{Map, map},
    log::{ItemId, Vector},
    model::{NodeId, Timestamp},
    read::{Position, View, cluster},
    replica::{Caller, Effect, Fault, Frame, Input, Options, Problem, Query, Replica, SessionId, Turn},
    store::{Batch, Change, Indexer, MemoryStore, Note, Space, Store, StoreError, Stored},
};
use std::{collections::VecDeque, ops::Range, time::Duration};

/// A frame on its way to another node.
pub type Sent = (NodeId, Frame);

pub struct Node {
    /// Requests of back ends that it has not answered yet.
    pub open_calls: usize,
    pub id: NodeId,
    pub store: MemoryStore,
    /// Whether other nodes use the same store.
    pub shares_store: bool,
    /// See [`Options::replicated`].
    pub replicated: bool,
    pub replica: Option<Replica>,
    /// The batch that the disk is writing.
    pub append: Option<Batch>,
    /// When it accepted each item that has had to wait for a batch since the start.
    pub waiting_since: Map<ItemId, Timestamp>,
    pub reads: Vec<Query>,
    /// What sessions have been sent and have not received yet.
    pub sessions: Map<SessionId, VecDeque<Down>>,
    /// How far the node's clock is ahead.
    pub ahead: Duration,
    /// The same when it was started. The steady clock does not follow later changes.
    ahead_at_start: Duration,
    /// For how long the machine has slept since the start. The steady clock does not count that.
    pub slept: Duration,
    /// From its last timestamp before its last sleep until the end of that.
    pub asleep: Range<Timestamp>,
    /// Its time when it was started.
    pub started: Timestamp,
    /// The disk writes nothing until then.
    pub hangs_until: Timestamp,
    /// The space of the disk.
    pub space: Space,
    /// The same, as the replica has been told.
    known_space: Space,
    pub backups: Vec<MemoryStore>,
    /// Whether its disk was replaced.
    pub has_lost_disk: bool,
    /// Its clock shows at least this time at a start, see
    /// [`World::keep_clock`](super::world::World::keep_clock).
    pub earliest_start: Timestamp,
    /// See [`Options::doubtful`].
    pub doubtful: Vector,
    /// See [`Options::required`].
    pub required: Vector,
    pub fault: Option<Fault>,
    pub founders: Option<usize>,
    pub halted: Option<&'static str>,
    /// Effects of the last turn that `watch` checks.
    pub watched: Vec<Effect>,
    pub comparer: super::agreement::Comparer,
}

/// Maximum number of effects in a turn, with the items that are sent to other nodes. In 2,000 runs, the
/// largest number is about 150.
const MAX_COST: usize = 400;
/// Small distances between checkpoints, so that short runs have many.
pub const INDEXER: Indexer = Indexer { checkpoint_every: 4, fault: None };

impl Node {
    pub fn new(id: NodeId, store: MemoryStore, fault: Option<Fault>, founders: Option<usize>) -> Self {
        Self {
            open_calls: 0,
            id,
            store,
            shares_store: false,
            replicated: false,
            replica: None,
            append: None,
            waiting_since: map(),
            reads: Vec::new(),
            sessions: map(),
            ahead: Duration::ZERO,
            ahead_at_start: Duration::ZERO,
            slept: Duration::ZERO,
            asleep: Timestamp::ZERO..Timestamp::ZERO,
            started: Timestamp::ZERO,
            hangs_until: Timestamp::ZERO,
            space: Space::Free,
            known_space: Space::Free,
            backups: Vec::new(),
            has_lost_disk: false,
            earliest_start: Timestamp::ZERO,
            doubtful: Vector::new(),
            required: Vector::new(),
            fault,
            founders,
            halted: None,
            watched: Vec::new(),
            comparer: Default::default(),
        }
    }

    pub fn start(&mut self, now: Timestamp) {
        self.open_calls = 0;
        if self.shares_store {
            self.store = self.store.share();
        }
        let Ok(state) = self.store.state() else { return };
        // Each start does one step, so that the indexing of old replies overlaps with all else. Half of the
        // new stores are like those of an older release, and have no rows of replies at first.
        if state.seq > 0 || self.id.0.is_multiple_of(2) {
            let _ = crate::store::index_replies(&self.store);
        }
        self.ahead = self.ahead.max(self.earliest_start.since(now));
        self.ahead_at_start = self.ahead;
        self.slept = Duration::ZERO;
        self.asleep = Timestamp::ZERO..Timestamp::ZERO;
        self.known_space = Space::Free;
        self.started = now.plus(self.ahead);
        let store = self.shares_store.then_some(1);
        let options = Options {
            founders: self.founders,
            replicated: self.replicated,
            store,
            doubtful: self.doubtful.clone(),
            required: self.required.clone(),
            followed: Note::followed().time(&self.store).unwrap(),
            fault: self.fault,
            ..Options::alone(self.id)
        };
        let mut replica = Replica::new(options, &state, now.plus(self.ahead));
        if self.store.notes_of(&[Note::gap()]).unwrap()[0].is_some() {
            replica.handle(&mut Turn::new(self.started), Input::Gap);
            replica.finish(&mut Turn::new(self.started));
        }
        let facts = cluster(View { store: &self.store, end: &Position::default() });
        replica.load(now.plus(self.ahead), &facts.unwrap_or_default());
        self.replica = Some(replica);
    }

    /// The process crashes. `written`: whether the last batch has reached the disk.
    pub fn crash(&mut self, written: bool) {
        if let Some(batch) = self.append.take().filter(|_| written) {
            let _ = self.store.append(&batch);
        }
        self.replica = None;
        self.waiting_since.clear();
        self.reads.clear();
        self.comparer = Default::default();
        self.sessions.clear();
    }

    /// What is on disk.
    pub fn store_vector(&self) -> Vector {
        self.store.state().map_or_default(|state| state.vector)
    }

    /// The nodes with which it has been linked, according to its disk.
    pub fn store_nodes(&self) -> std::collections::BTreeSet<NodeId> {
        self.store.state().map_or_default(|state| state.nodes)
    }

    /// The end of the log, as far as the node has read it.
    pub fn end(&self) -> Position {
        let state = self.store.state().unwrap();
        Position { seq: state.seq, vector: state.vector.into() }
    }

    /// All items on disk.
    pub fn log(&self) -> Vec<Stored> {
        self.store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap()
    }

    /// Whether other nodes have written something to a shared store that this one has not read.
    pub fn has_unread(&self) -> bool {
        !self.store.log(self.end().seq, u64::MAX, 1, 0).unwrap().is_empty()
    }

    /// An operator continues with the data of this node.
    pub fn authorize(&mut self) {
        self.store.clean(&[Change::Note(Note::gap(), None)]).unwrap();
        self.replica.iter_mut().for_each(Replica::authorize);
    }

    pub fn has_gap(&self) -> bool {
        self.replica.as_ref().is_some_and(Replica::has_gap)
    }

    pub fn is_up(&self) -> bool {
        self.replica.is_some()
    }

    pub fn is_ready(&self) -> bool {
        self.replica.as_ref().is_some_and(Replica::is_ready)
    }

    /// Feeds the replica. Returns the frames for other nodes.
    pub fn feed(&mut self, now: Timestamp, inputs: impl IntoIterator<Item = Input>) -> Vec<Sent> {
        let Some(replica) = &mut self.replica else { return Vec::new() };
        let mut turn =
            replica.begin_turn(now.plus(self.ahead), now.plus(self.ahead_at_start).minus(self.slept));
        if std::mem::replace(&mut self.known_space, self.space) != self.space {
            replica.handle(&mut turn, Input::Space(self.space));
        }
        for input in inputs {
            self.open_calls += usize::from(matches!(input, Input::Request(Caller::Api(_), ..)));
            replica.handle(&mut turn, input);
        }
        replica.finish(&mut turn);
        for item in replica.waiting_items() {
            self.waiting_since.entry(item).or_insert(now);
        }
        let answers =
            turn.effects.iter().filter(|effect| matches!(effect, Effect::Reply(Caller::Api(_), _))).count();
        self.open_calls = self.open_calls.saturating_sub(answers);
        let cost = |effect: &Effect| match effect {
            Effect::Send(_, Frame::Log { items, .. }) => 1 + items.len(),
            _ => 1,
        };
        if turn.effects.iter().map(cost).sum::<usize>() > MAX_COST {
            self.halted = Some("a turn has too many effects");
        }
        let mut sent = Vec::new();
        for effect in turn.effects {
            if matches!(effect, Effect::Entry(..) | Effect::Status(..) | Effect::Kick(..) | Effect::Reply(..))
            {
                self.watched.push(effect.clone());
            }
            self.carry_out(effect, &mut sent);
        }
        sent
    }

    fn carry_out(&mut self, effect: Effect, sent: &mut Vec<Sent>) {
        let mut tell = |session: SessionId, down: Down| {
            if let Some(queue) = self.sessions.get_mut(&session) {
                queue.push_back(down);
            }
        };
        match effect {
            Effect::Append(batch) => {
                assert!(self.append.is_none(), "two batches at a time");
                self.append = Some(batch);
            }
            Effect::Extend(more) => {
                if let Some(batch) = &mut self.append {
                    // Ignore about half of the extensions, as if the write had already started.
                    if batch.items.len() % 2 == 0 {
                        batch.extend(more);
                    }
                }
            }
            Effect::Cache(commit) => self.store.cache(commit),
            Effect::Read(query) => self.reads.push(query),
            Effect::Send(to, frame) => sent.push((to, frame)),
            Effect::Disconnect(_, why) => self.halted = Some(why),
            // `World::heal` checks that this is true.
            Effect::Report(Problem::SkippedOwnItems) => {}
            Effect::Report(Problem::UnknownOwnItems) if self.has_lost_disk => {}
            Effect::Report(_) => self.halted = Some("it has reported a problem"),
            Effect::Welcome(session, _) => tell(session, Down::Welcome),
            Effect::Entry(session, entry) => tell(session, Down::Entry(entry)),
            Effect::Cursor(session, n, cursor) => tell(session, Down::Cursor(n, (*cursor).clone())),
            Effect::Kick(session, _) => tell(session, Down::Kick),
            Effect::Reply(crate::replica::Caller::Session(session, r), answer) => {
                tell(session, Down::Reply(r, answer));
            }
            Effect::RoomItem(sessions, item) => {
                sessions.into_iter().for_each(|session| tell(session, Down::RoomItem(item.clone())));
            }
            Effect::Reply(..)
            | Effect::RoomAttribute(..)
            | Effect::RoomEnded(..)
            | Effect::Setting(..)
            | Effect::Hint(..)
            | Effect::GroupChanged(..)
            | Effect::PermissionChanged(..)
            | Effect::Live(_)
            | Effect::Status(..)
            | Effect::Signal(..)
            | Effect::Piece(..)
            | Effect::Charge(..)
            | Effect::Delivered(..)
            | Effect::SlowMode(..)
            | Effect::RecheckWatch(..)
            | Effect::Presence(..) => {}
        }
    }

    /// The store reports an error. `written`: it has stored the batch, but the response was lost.
    pub fn refuse(&mut self, written: bool) -> Option<Input> {
        let batch = self.append.take()?;
        if written {
            let _ = self.store.share().append(&batch);
            return Some(Input::NotAppended(StoreError::Unavailable("connection closed".into())));
        }
        Some(Input::NotAppended(StoreError::Full))
    }

    /// The disk finishes the batch.
    pub fn write(&mut self) -> Result<Option<Input>, StoreError> {
        self.append.take().map(|batch| self.store.append(&batch).map(Input::Appended)).transpose()
    }
}
