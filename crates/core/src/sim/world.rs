//! A simulated cluster under attack: broken links, crashes, lost and outdated disks, roaming devices.

use super::{
    clocks::Removal,
    device::Device,
    node::{INDEXER, Node},
    readers::Readers,
    rng::Rng,
    watch::Mute,
};
use crate::{
    hash::{Map, Set, map, set},
    log::{Item, ItemId, RecallKey, Vector},
    model::{Conversation, MessageId, NodeId, Timestamp, UserKey},
    read::{GroupLimits, View},
    replica::{Fault, Frame, Input, LEVEL, Lane, SessionId},
    store::{MemoryStore, Space, Store, Stored},
};
use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::Arc,
    time::Duration,
};

/// When the simulation begins.
pub const BEGIN: Timestamp = Timestamp(1_800_000_000_000_000);
/// From this seed on, `ok` waits for a second copy, as with `replication.acks = 1`. Such a run begins like
/// that of the seed without this number.
pub const REPLICATED: u64 = 1_000_000_000_000;
pub const LIMITS: GroupLimits = GroupLimits { each: 4, all: 9, counted: 10_000, newest_checkpoint: false };

/// A user joins or leaves a group. Two nodes can accept both at the same time.
pub type Joined = (UserKey, Arc<str>, Timestamp, bool);

/// What the nodes that accepted a message knew at that time.
#[derive(Default)]
pub struct Accepted {
    pub items: Vec<ItemId>,
    /// When the first node accepted it. Its own time may come from a wrong clock.
    pub at: Timestamp,
    /// Joins and leaves that every accepting node had stored.
    pub known: Option<BTreeSet<Joined>>,
}

pub struct World {
    pub rng: Rng,
    pub now: Timestamp,
    pub nodes: Vec<Node>,
    pub devices: Vec<Device>,
    pub users: Vec<UserKey>,
    /// Frames under way, for each direction of a link that is up.
    pub links: BTreeMap<(NodeId, NodeId), BTreeMap<Lane, VecDeque<Frame>>>,
    pub cut: BTreeSet<(NodeId, NodeId)>,
    pub next_session: u64,
    pub next_cid: u64,
    pub acked: Vec<MessageId>,
    /// Acknowledged messages of which every copy was lost with a disk.
    pub excused: Set<MessageId>,
    pub accepted: Map<MessageId, Accepted>,
    /// What users have read, including marks that were lost with a disk.
    pub read: Map<(UserKey, Conversation), Vector>,
    /// All joins and leaves, including those that were lost with a disk.
    pub changes: BTreeSet<Joined>,
    /// Messages that were recalled, even if the recall was lost with a disk.
    pub recalled: Set<RecallKey>,
    /// What every item number stands for.
    pub numbers: Map<ItemId, Arc<Item>>,
    /// Whether `ok` waits for a second copy.
    replicated: bool,
    /// Whether nodes delete old items.
    pub retention: bool,
    /// Only items that were accepted before this may be deleted.
    pub trimmed: Timestamp,
    /// Disks no longer refuse writes.
    repaired: bool,
    pub fault: Option<Fault>,
    pub limits: GroupLimits,
    /// Whether the events of `moderation` happen.
    pub moderated: bool,
    /// Whether the events of `imports` happen.
    pub importing: bool,
    /// Whether the events of `contacts` happen.
    pub has_contacts: bool,
    /// Whether the events of `trouble` happen.
    pub troubled: bool,
    /// The readers of the log, in runs that have them.
    pub readers: Option<Readers>,
    /// The joins and leaves that the author of each item of a group had stored.
    pub known: Map<ItemId, BTreeSet<Joined>>,
    /// The latest dismissal of each group, even if it was lost with a disk.
    pub dismissed: BTreeMap<Arc<str>, Timestamp>,
    /// When each item was accepted, by the true time. Its age counts from then.
    pub accepted_at: BTreeMap<ItemId, Timestamp>,
    /// When its author put each item into a batch.
    pub written: BTreeMap<ItemId, Timestamp>,
    /// The hides and clears on disks that were replaced. Catch-ups have obeyed them, even if no other disk
    /// has them.
    pub replaced_deletions: Vec<Stored>,
    /// Unanswered messages of muted users, by session and request.
    pub mutes: Map<(SessionId, u64), Mute>,
    /// The position of its node when each session was opened.
    pub opened: Map<SessionId, u64>,
    /// The latest final dismissal of each group, even if it was lost with a disk.
    pub final_dismissals: BTreeMap<Arc<str>, Timestamp>,
    /// The record that each node has read for its latest final dismissal of a group.
    pub read_records: BTreeMap<(usize, crate::log::GroupKey), Option<crate::log::Fact>>,
    /// The imported message that each ticket stands for.
    pub imports: Map<u64, MessageId>,
    /// Whether the events of `snapshots` happen.
    pub has_snapshots: bool,
    /// Whether the events of `clocks` happen.
    pub has_clocks: bool,
    /// Whether users make [calls](super::calls).
    pub has_calls: bool,
    /// Whether the clock of a node is or was far ahead.
    pub was_clock_wrong: bool,
    /// The removals that nodes with right clocks have accepted.
    pub removals: BTreeMap<Joined, Removal>,

    /// Whether a node may continue a series of which it has lost items, see `snapshots`.
    pub may_skip: bool,
    /// The items that their author had lost when it continued their series in this way.
    pub skipped: BTreeSet<ItemId>,
    /// The other items that their author had lost when it continued their series. No disk in use may have
    /// them.
    pub passed_over: BTreeSet<ItemId>,
}

/// What is wrong. It begins with the name of the invariant, such as `R4:`.
pub type Failure = String;

impl World {
    pub fn new(seed: u64, fault: Option<Fault>) -> Self {
        let replicated = seed >= REPLICATED;
        let seed = seed % REPLICATED;
        let mut rng = Rng::new(seed);
        let count = [2, 3, 3, 4][rng.below(4)];
        let users: Vec<_> =
            ["ann", "bo", "cy", "di"].iter().filter_map(|id| UserKey::new("app", id).ok()).collect();
        let mut devices = Vec::new();
        for user in &users {
            for n in 0..[1, 1, 2][rng.below(3)] {
                devices.push(Device::new(user, &format!("{}-{n}", user.id())));
            }
        }
        let retention = rng.chance(200);
        let limits = GroupLimits { newest_checkpoint: fault == Some(Fault::NewestCheckpoint), ..LIMITS };
        let mut world = Self {
            rng,
            now: BEGIN,
            nodes: Vec::new(),
            devices,
            users,
            links: BTreeMap::new(),
            cut: BTreeSet::new(),
            next_session: 0,
            next_cid: 0,
            acked: Vec::new(),
            excused: set(),
            accepted: map(),
            read: map(),
            changes: BTreeSet::new(),
            recalled: set(),
            numbers: map(),
            replicated,
            retention,
            trimmed: Timestamp::ZERO,
            repaired: false,
            fault,
            limits,
            moderated: false,
            importing: false,
            has_contacts: false,
            troubled: false,
            readers: None,
            known: map(),
            dismissed: BTreeMap::new(),
            accepted_at: BTreeMap::new(),
            written: BTreeMap::new(),
            replaced_deletions: Vec::new(),
            mutes: map(),
            opened: map(),
            final_dismissals: BTreeMap::new(),
            read_records: BTreeMap::new(),
            imports: map(),
            has_snapshots: false,
            has_calls: false,
            has_clocks: false,
            was_clock_wrong: false,
            removals: BTreeMap::new(),

            may_skip: false,
            skipped: BTreeSet::new(),
            passed_over: BTreeSet::new(),
        };
        // Some nodes of a third of the clusters share a store.
        let mut rng = Rng::new(seed ^ 7);
        let sharing = if rng.chance(333) { 2 + rng.below(2) as u32 } else { 0 };
        for n in 0..count {
            let shared = (1..sharing).contains(&n).then(|| world.nodes[0].store.share());
            world.add(NodeId(n + 1), shared, Some(count as usize - 1), n < sharing);
        }
        world
    }

    fn store(&self) -> MemoryStore {
        let mut indexer = INDEXER;
        indexer.fault = self.fault;
        MemoryStore::new(indexer)
    }

    pub fn add(
        &mut self,
        id: NodeId,
        store: Option<MemoryStore>,
        founders: Option<usize>,
        shares_store: bool,
    ) {
        let store = store.unwrap_or_else(|| self.store());
        let mut node = Node::new(id, store, self.fault, founders);
        node.shares_store = shares_store;
        node.replicated = self.replicated;
        node.ahead = Duration::from_micros(self.rng.below(2_000_000) as u64);
        node.start(self.now);
        self.nodes.push(node);
    }

    pub fn index(&self, id: NodeId) -> Option<usize> {
        self.nodes.iter().position(|node| node.id == id)
    }

    /// Feeds a node and puts its frames on the links.
    pub fn feed(&mut self, at: usize, inputs: impl IntoIterator<Item = Input>) {
        let size = |node: &Node| node.append.as_ref().map(|batch| batch.items.len());
        let before = size(&self.nodes[at]);
        let sent = self.nodes[at].feed(self.now, inputs);
        if size(&self.nodes[at]) != before {
            self.note_owed(at);
            self.observe(at);
        }
        self.watch(at);
        let from = self.nodes[at].id;
        for (to, frame) in sent {
            if let Some(link) = self.links.get_mut(&(from, to)) {
                link.entry(frame.lane()).or_default().push_back(frame);
            }
        }
    }

    // Links.

    fn link(&mut self, a: NodeId, b: NodeId) {
        let is_up = |id| self.index(id).is_some_and(|at| self.nodes[at].is_up());
        if a == b || self.links.contains_key(&(a, b)) || !is_up(a) || !is_up(b) {
            return;
        }
        if self.cut.contains(&(a, b)) || self.cut.contains(&(b, a)) {
            return;
        }
        self.links.insert((a, b), BTreeMap::new());
        self.links.insert((b, a), BTreeMap::new());
        for (one, other) in [(a, b), (b, a)] {
            if let Some(at) = self.index(one) {
                self.feed(at, self.link_up(other));
            }
        }
    }

    /// The inputs of a node whose link to `peer` comes up.
    pub fn link_up(&self, peer: NodeId) -> Vec<Input> {
        vec![Input::LinkUp(peer), Input::Level(peer, LEVEL)]
    }

    pub fn unlink(&mut self, a: NodeId, b: NodeId) {
        if self.links.remove(&(a, b)).is_none() {
            return;
        }
        self.links.remove(&(b, a));
        for (one, other) in [(a, b), (b, a)] {
            if let Some(at) = self.index(one) {
                self.feed(at, [Input::LinkDown(other)]);
            }
        }
    }

    fn deliver(&mut self, a: NodeId, b: NodeId, lane: Lane) {
        if self.cut.contains(&(a, b)) {
            return;
        }
        let frame =
            self.links.get_mut(&(a, b)).and_then(|link| link.get_mut(&lane)).and_then(VecDeque::pop_front);
        if let (Some(frame), Some(at)) = (frame, self.index(b)) {
            self.feed(at, [Input::Frame(a, frame)]);
        }
    }

    fn net(&mut self) {
        let (a, b) = (self.rng.below(self.nodes.len()), self.rng.below(self.nodes.len()));
        let (a, b) = (self.nodes[a].id, self.nodes[b].id);
        if !self.links.contains_key(&(a, b)) {
            if self.rng.chance(500) {
                self.link(a, b);
            }
            return;
        }
        let is_cut = self.cut.contains(&(a, b)) || self.cut.contains(&(b, a));
        if is_cut && self.rng.chance(80) {
            return self.unlink(a, b);
        }
        for lane in [Lane::Control, Lane::Chat, Lane::Bulk, Lane::Ephemeral] {
            for _ in 0..[0, 1, 3][self.rng.below(3)] {
                self.deliver(a, b, lane);
            }
        }
    }

    /// Whether nodes may have deleted this message.
    pub fn is_old(&self, id: MessageId) -> bool {
        self.accepted.get(&id).is_some_and(|message| message.at <= self.trimmed)
    }

    // Nodes.

    pub fn crash(&mut self, at: usize) {
        self.forget_waiting(self.nodes[at].id);
        let (id, written) = (self.nodes[at].id, self.rng.chance(500));
        self.nodes[at].crash(written);
        self.readers.iter_mut().for_each(|readers| readers.crashed(id));
        for other in self.nodes.iter().map(|node| node.id).collect::<Vec<_>>() {
            self.unlink(id, other);
        }
        for device in &mut self.devices {
            if device.session.is_some_and(|(node, _)| node == id) {
                device.disconnected();
            }
        }
    }

    /// Replaces the disk of a node that is down. Nodes that share it stop, too.
    pub fn replace_disk(&mut self, at: usize, store: Option<MemoryStore>) {
        self.nodes[at].has_lost_disk = true;
        let store = store.unwrap_or_else(|| self.store());
        for other in 0..self.nodes.len() {
            if other != at && self.nodes[at].shares_store && self.nodes[other].shares_store {
                self.crash(other);
                self.nodes[other].store = store.share();
                self.nodes[other].has_lost_disk = true;
            }
        }
        let replaced = std::mem::replace(&mut self.nodes[at].store, store);
        self.replaced_deletions.extend(deletions(&replaced));
        self.nodes[at].append = None;
        let stored: Set<MessageId> = {
            let mut all = set();
            for node in &self.nodes {
                all.extend(messages(&node.store));
            }
            all
        };
        let lost = self.acked.iter().filter(|id| !stored.contains(*id));
        self.excused.extend(lost.copied());
    }

    pub fn disk(&mut self, at: usize) {
        if let Some(input) = self.finish_write(at) {
            self.feed(at, [input]);
        }
    }

    /// Lets the disk of a node finish its batch. Returns the result.
    pub fn finish_write(&mut self, at: usize) -> Option<Input> {
        let node = &mut self.nodes[at];
        if node.hangs_until > self.now {
            return (self.troubled && node.append.is_some()).then_some(Input::Stalled);
        }
        if node.space == Space::Exhausted && node.append.as_ref().is_some_and(|batch| !batch.items.is_empty())
        {
            return node.refuse(false);
        }
        let refuses = !self.repaired && self.rng.chance(20);
        let written = refuses && self.nodes[at].shares_store && self.rng.below(2) == 0;
        let finished = if refuses { Ok(self.nodes[at].refuse(written)) } else { self.nodes[at].write() };
        finished.unwrap_or_else(|_| {
            self.crash(at);
            None
        })
    }

    fn read(&mut self, at: usize) {
        if let Some(input) = self.finish_read(at) {
            self.feed(at, [input]);
        }
    }

    /// Carries out one of the reads of a node. Returns the result.
    pub fn finish_read(&mut self, at: usize) -> Option<Input> {
        let node = &mut self.nodes[at];
        if node.reads.is_empty() {
            return None;
        }
        let query = node.reads.remove(self.rng.below(node.reads.len()));
        let end = node.replica.as_ref()?.position();
        Some(Input::Found(query.run(View { store: &node.store, end: &end }, self.limits)))
    }

    /// Deletes old items of a node.
    fn trim(&mut self) {
        let before = self.now.minus(Duration::from_micros(self.rng.below(60_000_000) as u64));
        self.trimmed = self.trimmed.max(before);
        let node = self.rng.below(self.nodes.len());
        let limit = 1 + self.rng.below(20);
        if self.readers.is_some() {
            return self.trim_handled(node, before, limit);
        }
        // An error is impossible in memory.
        let _ = self.nodes[node].store.trim(before, limit);
    }

    fn inject_failure(&mut self) {
        let at = self.rng.below(self.nodes.len());
        let id = self.nodes[at].id;
        match self.rng.below(100) {
            // A single node has no copy of its data, and gets no peers.
            80..96 if self.nodes[at].founders.is_none() => {}
            0..30 => {
                let other = self.nodes[self.rng.below(self.nodes.len())].id;
                self.cut.insert((id, other));
                if self.rng.chance(500) {
                    self.cut.insert((other, id));
                }
            }
            30..50 => {
                let cut: Vec<_> = self.cut.iter().copied().collect();
                if let Some(link) = self.rng.pick(&cut) {
                    self.cut.remove(link);
                }
            }
            50..62 if self.nodes[at].is_up() => self.crash(at),
            62..80 if !self.nodes[at].is_up() => self.nodes[at].start(self.now),
            80..86 => {
                let copy = self.nodes[at].store.clone();
                self.nodes[at].backups.push(copy);
            }
            86..90 if !self.nodes[at].backups.is_empty() => self.restore(at),
            90..93 => {
                self.crash(at);
                self.nodes[at].backups.clear();
                self.replace_disk(at, None);
            }
            93..96 if self.nodes.len() < 5 => {
                let new = NodeId(self.nodes.len() as u32 + 1);
                let copies = self.rng.chance(500);
                let (store, shares) = match &self.nodes[at] {
                    node if node.shares_store && copies => (Some(node.store.share()), true),
                    node => (copies.then(|| node.store.clone()), false),
                };
                self.add(new, store, Some(self.nodes.len()), shares);
            }
            // The clock is set.
            96 => {
                // An old copy of the only store does not show that a clock was set back
                // (`docs/guarantees.md`, "Clocks").
                let far = if self.rng.chance(300) && !self.nodes[at].shares_store { 1_000 } else { 1 };
                self.nodes[at].ahead = Duration::from_micros(self.rng.below(4_000_000 * far) as u64);
            }
            97 => {
                self.nodes[at].hangs_until =
                    self.now.plus(Duration::from_micros(self.rng.below(20_000_000) as u64));
            }
            // A long time passes, so that messages become late.
            98..100 => self.now = self.now.plus(Duration::from_secs(self.rng.below(200) as u64)),
            _ => {}
        }
    }

    // The course of events.

    pub fn step(&mut self, calm: bool) -> Result<(), Failure> {
        self.now = self.now.plus(Duration::from_micros(1_000 + self.rng.below(400_000) as u64));
        for _ in 0..3 {
            self.net();
        }
        if self.troubled && !calm {
            self.trouble();
        }
        if self.has_snapshots && !calm {
            self.use_snapshots()?;
        }
        if self.has_clocks && !calm {
            self.use_clocks();
        }
        self.check_suspensions()?;
        self.restart_after_set_back();
        self.compare_sometimes()?;
        for at in 0..self.nodes.len() {
            if self.rng.chance(500) {
                self.disk(at);
            }
            for _ in 0..self.rng.below(4) {
                self.read(at);
            }
            if self.rng.chance(300) {
                self.feed(at, [Input::Tick]);
            }
            self.follow(at, false);
        }
        if self.retention && self.rng.chance(30) {
            self.trim();
        }
        let device = self.rng.below(self.devices.len());
        if self.devices[device].session.is_none() {
            if self.rng.chance(300) {
                self.connect(device);
            }
        } else if self.rng.chance(40) {
            self.disconnect(device);
        } else if self.rng.chance(5) && self.devices[device].outbox.is_empty() {
            // The browser has lost its storage.
            self.disconnect(device);
            let name = format!("{}'", self.devices[device].name);
            self.devices[device] = Device::new(&self.devices[device].user.clone(), &name);
        }
        if !calm {
            match self.rng.below(100) {
                0..35 | 78.. if self.has_contacts => self.use_contacts()?,
                0..45 => self.compose(device),
                45..55 => self.mark(device),
                55..58 => self.recall(device),
                58..64 => self.membership(),
                64..67 => self.room(device),
                67..73 => self.inject_failure(),
                73..78 => self.mallory(),
                78..90 if self.importing => self.import(),
                _ if self.has_calls => self.step_in_call(device),
                _ if self.moderated => self.moderate(device),
                _ => {}
            }
        }
        for at in 0..self.devices.len() {
            for _ in 0..self.rng.below(3) {
                self.device(at)?;
            }
        }
        self.halted()
    }

    pub fn halted(&self) -> Result<(), Failure> {
        match self.nodes.iter().find_map(|node| Some((node.id, node.halted?))) {
            Some((node, why)) => Err(format!("{why} (node {node})")),
            None => Ok(()),
        }
    }

    /// Repairs all failures and waits until nothing changes any more.
    pub fn settle(&mut self) -> Result<(), Failure> {
        self.repaired = true;
        self.cut.clear();
        for at in 0..self.nodes.len() {
            (self.nodes[at].hangs_until, self.nodes[at].space) = (Timestamp::ZERO, Space::Free);
        }
        let mut quiet = 0;
        for round in 0..3_000 {
            // A node can still stop, if others have deleted items of its shared store that it has not read.
            for node in self.nodes.iter_mut().filter(|node| !node.is_up()) {
                node.start(self.now);
            }
            self.now = self.now.plus(Duration::from_millis(100));
            if round % 100 == 99 && !self.nodes.iter().any(Node::is_ready) {
                // Every disk is empty or outdated. An operator selects one.
                let largest = (0..self.nodes.len())
                    .max_by_key(|at| self.nodes[*at].store.state().map_or_default(|state| state.seq));
                largest.inspect(|at| self.nodes[*at].authorize());
            }
            self.exchange();
            for at in 0..self.devices.len() {
                if self.devices[at].session.is_none() {
                    self.connect(at);
                }
                for _ in 0..8 {
                    self.device(at)?;
                }
            }
            self.halted()?;
            quiet = if self.is_quiet() { quiet + 1 } else { 0 };
            if quiet > 20 && !self.has_presence_under_way() {
                return Ok(());
            }
        }
        Err(format!("R1: the nodes do not settle: {}", self.unsettled()))
    }

    /// Links all nodes, and lets each of them work for a moment.
    pub fn exchange(&mut self) {
        self.restart_after_set_back();
        self.repair_clocks();
        let ids: Vec<_> = self.nodes.iter().map(|node| node.id).collect();
        for a in &ids {
            for b in &ids {
                self.link(*a, *b);
                for lane in [Lane::Control, Lane::Chat, Lane::Bulk, Lane::Ephemeral] {
                    (0..4).for_each(|_| self.deliver(*a, *b, lane));
                }
            }
        }
        for at in 0..self.nodes.len() {
            self.disk(at);
            (0..8).for_each(|_| self.read(at));
            self.follow(at, true);
            self.feed(at, [Input::Tick]);
        }
    }

    fn is_quiet(&self) -> bool {
        let first = self.nodes[0].store_vector();
        let idle = |node: &Node| {
            // Without items, it only reads what others have written.
            node.append.as_ref().is_none_or(|batch| batch.items.is_empty())
                && node.reads.is_empty()
                && node.store_vector() == first
                && (node.is_ready() || node.has_gap())
                && !node.replica.as_ref().is_some_and(|replica| replica.clock_status().has_jumped)
                && node.sessions.values().all(VecDeque::is_empty)
        };
        self.nodes.iter().all(idle)
            && self.devices.iter().all(|device| device.outbox.is_empty() && device.session.is_some())
    }

    fn has_presence_under_way(&self) -> bool {
        let mut frames = self.links.values().flat_map(BTreeMap::values).flatten();
        frames.any(|frame| matches!(frame, Frame::Presence(_)))
    }

    pub fn unsettled(&self) -> String {
        let node = |node: &Node| {
            let state = node.store.state().unwrap_or_default();
            format!(
                "{}: ready {}, writing {}, reads {}, {:?}",
                node.id,
                node.is_ready(),
                node.append.is_some(),
                node.reads.len(),
                state.vector
            )
        };
        let nodes: Vec<_> = self.nodes.iter().map(node).collect();
        let outbox: usize = self.devices.iter().map(|device| device.outbox.len()).sum();
        format!("{} unsent; {}", outbox, nodes.join("; "))
    }
}

/// The hides and clears on a disk.
fn deletions(store: &MemoryStore) -> Vec<Stored> {
    let mut items = store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap_or_default();
    items.retain(|(_, item)| item.amendment().is_some_and(|of| of.change.is_personal()));
    items
}

/// The ids of all messages on a disk.
pub fn messages(store: &MemoryStore) -> Set<MessageId> {
    let items = store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap_or_default();
    let mut found = set();
    found.extend(
        items.iter().filter(|(_, item)| item.message().is_some()).map(|(_, item)| item.concerned().message),
    );
    found
}
