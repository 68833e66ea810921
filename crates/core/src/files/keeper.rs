//! The state machine that schedules the review of each file's copies and acts on the result.
//!
//! For a *review*, this node sends a *question* about a batch of files to all linked nodes, which answer with
//! the states of their copies. A review can lead to a *job*, such as sending a copy. A file with two good
//! copies is *safe*. A job is a list of *tasks*, and waits in a *lane*: `Upload` for the second copy of a new
//! file, `Repair` for a lost or damaged copy, `Upkeep` for reading and deleting copies. The first two are
//! *transfers*.
//!
//! Invariants: a file is either in `due` or in the open question. Answers count only if no link has changed
//! since their question, and for a file only if nothing has happened to it since.

mod questions;

use super::{
    Effect, Fault, Id, Input, Record, Summary, Task,
    jobs::{Jobs, Lane, Next},
    peers::Peers,
    review::{Job, rank},
    summary::{Condition, Safety},
};
use crate::{
    model::{NodeId, Timestamp, UserId},
    time::SECOND,
};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    time::Duration,
};

/// The shortest time between two reviews of a safe file.
const MIN_INTERVAL: Duration = Duration::from_secs(10);
/// Longest time between two reviews of a file that lacks a good copy.
const MAX_RETRY: Duration = Duration::from_secs(60);
/// How long this node waits for another one to copy a new file, or to remove the checksum of a deleted one.
const GRACE: Duration = Duration::from_secs(3);

/// Settings of a [`Keeper`].
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// This node.
    pub node: NodeId,
    /// How long a node can be away before its copies are replaced.
    pub repair_delay: Duration,
    /// The file id after which this node begins to read its copies, to check them.
    pub first: Id,
    /// A deliberate bug, for the simulator.
    pub fault: Option<Fault>,
}

/// Up to two nodes with a good copy. An unused place is `None`.
type Holders = [Option<NodeId>; 2];

struct File {
    record: Record,
    condition: Condition,
    /// The nodes with a good copy, according to the latest review. `None` if they are not known yet, so that
    /// any node may have one.
    holders: Option<Holders>,
    /// The time of its next review. `None` while it is in the open question.
    due: Option<Timestamp>,
    /// Number of consecutive reviews that have found a problem. It determines the backoff.
    tries: u8,
    /// No transfer begins before this time.
    paused_until: Timestamp,
}

impl File {
    /// Begins the pause that follows a transfer.
    fn pause_transfers(&mut self, succeeded: bool, now: Timestamp) {
        self.paused_until = now.plus(backoff(self.tries / 2).min(MAX_RETRY));

        // A failed fetch may have read the whole file, so it pauses for a further microsecond per byte.
        if self.condition.is_damaged_here && !succeeded {
            self.paused_until = self.paused_until.plus(Duration::from_micros(self.record.size));
        }
    }
}

struct Question {
    number: u64,
    files: Vec<Id>,
}

/// Keeps two good copies of each file. Call [`Self::poll`] after each input, and about twice a second. Times
/// are monotonic.
pub struct Keeper {
    options: Options,
    files: BTreeMap<Id, File>,
    summary: Summary,
    /// The scheduled reviews, earliest first.
    due: BTreeSet<(Timestamp, Id)>,
    /// The question whose answers have not arrived yet.
    question: Option<Question>,
    /// How many questions were asked. It is also the number of the latest one.
    questions_asked: u64,
    peers: Peers,
    jobs: Jobs,
    effects: VecDeque<Effect>,
    /// Removed files that still have a checksum, and when this node removes it.
    orphans: VecDeque<(Timestamp, Id)>,
    /// Whether the records of all files were read after the start.
    is_loaded: bool,
    /// Whether an [`Input::Cluster`] has arrived.
    knows_cluster: bool,
    /// Whether this node is shutting down.
    is_leaving: bool,
}

impl Keeper {
    /// The state of a node that has just started.
    #[must_use]
    pub fn new(options: Options) -> Self {
        Self {
            options,
            files: BTreeMap::new(),
            summary: Summary::default(),
            due: BTreeSet::new(),
            question: None,
            questions_asked: 0,
            peers: Peers::new(options.repair_delay, options.fault),
            jobs: Jobs::new(options.first),
            effects: VecDeque::new(),
            orphans: VecDeque::new(),
            is_loaded: false,
            knows_cluster: false,
            is_leaving: false,
        }
    }

    /// Processes an input.
    pub fn handle(&mut self, input: Input, now: Timestamp) {
        match input {
            Input::Cluster { members, links } => {
                self.knows_cluster = true;
                if self.peers.update(&members, &links, now) {
                    self.review_all(now);
                }
            }
            Input::Stored(id, record) => self.stored(id, record, now),
            Input::Loaded => self.is_loaded = true,
            Input::Removed { file, has_checksum } => {
                self.forget(file);
                if self.options.fault != Some(Fault::KeepRemoved) {
                    self.effects.push_back(Effect::Delete(file));
                }
                if has_checksum {
                    self.orphans.push_back((now.plus(GRACE), file));
                }
            }
            Input::Unknown(id) => self.forget(id),
            Input::Uploaded(id, record, owner) => self.uploaded(id, record, owner, now),
            Input::Changed(id) => self.schedule(id, now),
            Input::Reports { question, reports } => self.reported(question, reports, now),
            Input::Done { file, succeeded } => self.done(file, succeeded, now),
            Input::Leave => {
                self.is_leaving = true;
                self.review_all(now);
            }
        }
    }

    /// The next effect, if there is one.
    pub fn poll(&mut self, now: Timestamp) -> Option<Effect> {
        if let Some(effect) = self.effects.pop_front() {
            return Some(effect);
        }
        if self.orphans.front().is_some_and(|(at, _)| *at <= now) {
            return self.orphans.pop_front().map(|(_, file)| Effect::DeleteChecksum(file));
        }
        match self.jobs.begin() {
            Some((file, task)) => Some(self.work(file, task)),
            None => self.ask(now),
        }
    }

    /// How safe the files are. `None` until all records were read.
    #[must_use]
    pub fn summary(&self) -> Option<Summary> {
        self.is_loaded.then_some(self.summary)
    }

    /// Whether the cluster has another node.
    #[must_use]
    pub fn has_peers(&self) -> bool {
        self.peers.count() > 0
    }

    /// The records of a file.
    #[must_use]
    pub fn record(&self, file: Id) -> Option<Record> {
        self.files.get(&file).map(|file| file.record)
    }

    /// All files.
    pub fn files(&self) -> impl Iterator<Item = Id> {
        self.files.keys().copied()
    }

    /// Whether this node is sure that a file has no checksum. It is not before it has read all records and
    /// knows the nodes of the cluster.
    #[must_use]
    pub fn lacks_checksum(&self, file: Id) -> bool {
        self.is_loaded
            && self.knows_cluster
            && self.record(file).is_some_and(|record| record.checksum.is_none())
    }

    /// Whether the copies of a file differ, and it has no checksum.
    #[must_use]
    pub fn is_disputed(&self, file: Id) -> bool {
        self.files.get(&file).is_some_and(|file| file.condition.safety == Safety::Disputed)
    }

    /// The files without a good copy.
    pub fn unavailable(&self) -> impl Iterator<Item = Id> {
        self.with_safety(Safety::Unavailable)
    }

    /// The files without a checksum whose copies differ.
    pub fn disputed(&self) -> impl Iterator<Item = Id> {
        self.with_safety(Safety::Disputed)
    }

    fn with_safety(&self, safety: Safety) -> impl Iterator<Item = Id> {
        self.files.iter().filter(move |(_, file)| file.condition.safety == safety).map(|(id, _)| *id)
    }

    /// Whether the second copy of a new file is on its way. The last request of the upload waits for it.
    #[must_use]
    pub fn is_copying(&self, file: Id) -> bool {
        self.jobs.lane(file) == Some(Lane::Upload)
    }

    /// After [`Input::Leave`], whether other nodes have all files of this one. `None` while that can still
    /// change.
    #[must_use]
    pub fn drained(&self) -> Option<bool> {
        let summary = self.summary().filter(|summary| summary.unconfirmed == 0 && !self.jobs.has_transfers());
        summary.map(|summary| summary.only_here == 0)
    }

    /// Whether the summary counts a file as unconfirmed or in danger.
    #[cfg(test)]
    pub(crate) fn reports(&self, file: Id) -> bool {
        self.files.get(&file).is_some_and(|file| !matches!(file.condition.safety, Safety::New | Safety::Safe))
    }

    /// Changes a file, and keeps the counts in the summary in step with it.
    fn update(&mut self, id: Id, change: impl FnOnce(&mut File)) {
        let Some(file) = self.files.get_mut(&id) else { return };
        self.summary.subtract(file.condition, file.record.checksum.is_some());
        change(file);
        self.summary.add(file.condition, file.record.checksum.is_some());
    }

    /// Schedules a review of a file, unless an earlier one is scheduled. For a file in the open question,
    /// this sets `due`, so the answers no longer count for it.
    fn schedule(&mut self, id: Id, at: Timestamp) {
        let Some(file) = self.files.get_mut(&id).filter(|file| file.due.is_none_or(|due| at < due)) else {
            return;
        };
        if let Some(due) = file.due.replace(at) {
            self.due.remove(&(due, id));
        }
        self.due.insert((at, id));
    }

    /// Adds a file, or updates its records.
    fn stored(&mut self, id: Id, record: Record, now: Timestamp) {
        if let Some(known) = self.record(id) {
            if known != record {
                self.update(id, |file| file.record = record);
                self.schedule(id, now);
            }
            return;
        }

        // A file that appears after the start was just uploaded. Leave its node time to make the second copy.
        let (safety, due) =
            if self.is_loaded { (Safety::New, now.plus(GRACE)) } else { (Safety::Unconfirmed, now) };
        let condition = Condition::of(safety);
        let file = File { record, condition, holders: None, due: None, tries: 0, paused_until: now };
        self.summary.add(condition, record.checksum.is_some());
        self.files.insert(id, file);
        self.schedule(id, due);
    }

    fn forget(&mut self, id: Id) {
        let Some(file) = self.files.remove(&id) else { return };
        self.summary.subtract(file.condition, file.record.checksum.is_some());
        self.jobs.cancel(id);
        if let Some(due) = file.due {
            self.due.remove(&(due, id));
        }
    }

    /// Offers a file that was uploaded here to the linked nodes, one after another, without a review.
    fn uploaded(&mut self, id: Id, record: Record, owner: UserId, now: Timestamp) {
        self.stored(id, record, now);
        let node = self.options.node;
        self.update(id, |file| {
            file.condition.safety = Safety::Unconfirmed;
            file.holders = Some([Some(node), None]);
        });

        let mut takers: Vec<_> = self.peers.linked().collect();
        takers.sort_by_cached_key(|taker| rank(id, *taker));
        if takers.is_empty() {
            self.schedule(id, now);
            return;
        }

        self.schedule(id, now.plus(GRACE));
        // The job ends with the first `Send` that succeeds, so only one of these nodes gets a copy.
        let tasks = takers.into_iter().map(Task::Send).collect();
        self.jobs.set(id, Some(Job { lane: Lane::Upload, tasks, owner: Some(owner) }));
    }

    /// Invalidates earlier reviews and schedules new ones, because a node or link has changed, or this node
    /// is leaving. Overdue files stay first.
    fn review_all(&mut self, now: Timestamp) {
        self.question = None;
        self.jobs.cancel_reviewed();
        self.summary = Summary::default();
        for file in self.files.values_mut() {
            if self.is_leaving || matches!(file.condition.safety, Safety::New | Safety::Safe) {
                file.condition.safety = Safety::Unconfirmed;
            }
            file.due = Some(file.due.map_or(now, |due| due.min(now)));
            file.tries = 0;
            file.paused_until = now;
            self.summary.add(file.condition, file.record.checksum.is_some());
        }

        self.due = self.files.iter().filter_map(|(id, file)| Some((file.due?, *id))).collect();
    }

    fn work(&self, file: Id, task: Task) -> Effect {
        Effect::Work { file, size: self.record(file).map_or(0, |record| record.size), task }
    }

    /// Starts the next task of a file's job. After the last one, schedules a review to see the result.
    fn done(&mut self, id: Id, succeeded: bool, now: Timestamp) {
        match self.jobs.advance(id, succeeded) {
            None => {}
            Some(Next::Task(task)) => self.effects.push_back(self.work(id, task)),
            // Reading or deleting a copy has failed. That is not urgent, so do not try again at once.
            Some(Next::End(Lane::Upkeep)) if !succeeded && !self.is_leaving => {
                self.schedule(id, now.plus(MIN_INTERVAL));
            }
            Some(Next::End(lane)) => {
                let is_leaving = self.is_leaving;
                self.update(id, |file| {
                    if lane != Lane::Upkeep {
                        file.pause_transfers(succeeded, now);
                    }
                    if is_leaving {
                        file.condition.safety = Safety::Unconfirmed;
                    }
                });
                self.schedule(id, now);
            }
        }
    }
}

/// 1 s, doubled for each try, up to about an hour.
fn backoff(tries: u8) -> Duration {
    const MAX_DOUBLINGS: u8 = 12;
    SECOND * (1 << tries.min(MAX_DOUBLINGS))
}
