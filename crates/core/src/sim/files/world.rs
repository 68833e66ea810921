//! The nodes, their disks and links, and the log of records.

use crate::{
    files::{CopyState, Digest, Effect, Fault, Id, Input, Keeper, Options, Readings, Record, Report, Stamp},
    model::{NodeId, Timestamp},
    sim::{rng::Rng, world::Failure},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

pub const REPAIR_DELAY: Duration = Duration::from_secs(20);
/// Every file has two blocks of one byte.
pub const SIZE: u64 = 2;
pub type Content = [u8; 2];
/// The bytes that were uploaded.
pub const ORIGINAL: Content = [0, 0];

pub fn digest(content: Content) -> Digest {
    Digest(u16::from_be_bytes(content).into())
}

/// A copy on a disk.
#[derive(Clone, Copy, Debug)]
pub struct Blob {
    pub content: Content,
    /// Its size is 1 if the second block was cut off.
    pub stamp: Stamp,
}

impl Blob {
    pub fn whole(&self) -> Option<Content> {
        (self.stamp.size == SIZE).then_some(self.content)
    }
}

/// A write to the records of a file.
#[derive(Clone, Copy, Debug)]
pub enum Write {
    Complete,
    Checksum(Content),
    Remove,
    RemoveChecksum,
}

/// The records of a file in the store of a node. Each has the position of its latest write.
#[derive(Clone, Copy, Debug, Default)]
pub struct Records {
    pub is_live: Option<(usize, bool)>,
    pub checksum: Option<(usize, Option<Content>)>,
}

/// What survives a restart.
#[derive(Clone, Default)]
pub struct Disk {
    pub blobs: BTreeMap<Id, Blob>,
    pub records: BTreeMap<Id, Records>,
    /// How much of the log it has.
    pub position: usize,
}

/// An effect that is being carried out.
pub enum Pending {
    Effect(Effect),
    /// A question that some nodes have not got yet.
    Asking {
        question: u64,
        nodes: Vec<NodeId>,
        files: Vec<(Id, u64)>,
        reports: Vec<(NodeId, Report)>,
    },
    /// A result on its way to the state machine.
    Result(Input),
}

/// What a restart loses.
pub struct Process {
    pub keeper: Keeper,
    pub readings: Readings,
    pub pending: Vec<Pending>,
    /// The node is ready when it has this much of the log.
    pub ready_at: usize,
    pub is_leaving: bool,
}

#[derive(Default)]
pub struct Node {
    pub process: Option<Process>,
    pub disk: Disk,
    pub backup: Disk,
    pub is_full: bool,
}

/// What the simulator knows about a file.
#[derive(Clone, Copy, Debug, Default)]
pub struct Truth {
    /// The content that its checksum stands for.
    pub checksum: Option<Content>,
    pub is_removed: bool,
    /// A copy was lost or damaged, and a node may still act on what it has seen before.
    pub is_harmed: bool,
    /// An old disk has brought back a copy, of which no node could know.
    pub is_restored: bool,
}

pub struct World {
    pub rng: Rng,
    pub now: Timestamp,
    pub nodes: Vec<Node>,
    /// The links that are up, by their two nodes in ascending order.
    pub links: BTreeMap<(usize, usize), u64>,
    pub cut: BTreeSet<(usize, usize)>,
    pub log: Vec<(Id, Write)>,
    pub files: BTreeMap<Id, Truth>,
    /// Copies that were stored.
    pub transfers: usize,
    serial: u64,
    fault: Option<Fault>,
}

pub const fn id(node: usize) -> NodeId {
    NodeId(node as u32 + 1)
}

pub const fn index(node: NodeId) -> usize {
    node.0 as usize - 1
}

impl World {
    pub fn new(seed: u64, fault: Option<Fault>) -> Self {
        let mut rng = Rng::new(seed);
        let nodes = (0..2 + rng.below(4)).map(|_| Node::default()).collect();
        let mut world = Self {
            rng,
            now: Timestamp::ZERO,
            nodes,
            links: BTreeMap::new(),
            cut: BTreeSet::new(),
            log: Vec::new(),
            files: BTreeMap::new(),
            transfers: 0,
            serial: 0,
            fault,
        };
        world.add_old_files();
        for node in world.all() {
            world.follow_log(node, usize::MAX);
            world.start(node);
        }
        world
    }

    pub fn all(&self) -> std::ops::Range<usize> {
        0..self.nodes.len()
    }

    pub fn serial(&mut self) -> u64 {
        self.serial += 1;
        self.serial
    }

    pub fn is_linked(&self, a: usize, b: usize) -> bool {
        self.links.contains_key(&(a.min(b), a.max(b)))
    }

    pub fn keeper(&self, node: usize) -> Option<&Keeper> {
        self.nodes[node].process.as_ref().map(|process| &process.keeper)
    }

    pub fn is_ready(&self, node: usize) -> bool {
        let node = &self.nodes[node];
        node.process.as_ref().is_some_and(|process| node.disk.position >= process.ready_at)
    }

    pub fn is_leaving(&self, node: usize) -> bool {
        self.nodes[node].process.as_ref().is_some_and(|process| process.is_leaving)
    }

    /// The checksum of a file in the store of a node.
    pub fn checksum(&self, node: usize, file: Id) -> Option<Content> {
        self.nodes[node].disk.records.get(&file)?.checksum?.1
    }

    pub fn blob(&self, node: usize, file: Id) -> Option<Blob> {
        self.nodes[node].disk.blobs.get(&file).copied()
    }

    pub fn state(&self, node: usize, file: Id) -> CopyState {
        let stamp = self.blob(node, file).map(|blob| blob.stamp);
        let process = self.nodes[node].process.as_ref().expect("only running nodes are asked");
        process.readings.state(file, SIZE, stamp, self.now)
    }

    pub fn put(&mut self, node: usize, file: Id, content: Content) -> Stamp {
        let stamp = Stamp { size: SIZE, version: self.serial() };
        self.nodes[node].disk.blobs.insert(file, Blob { content, stamp });
        stamp
    }

    pub fn start(&mut self, node: usize) {
        let options = Options {
            node: id(node),
            repair_delay: REPAIR_DELAY,
            first: self.rng.next().into(),
            fault: self.fault,
        };
        self.nodes[node].process = Some(Process {
            keeper: Keeper::new(options),
            readings: Readings::default(),
            pending: Vec::new(),
            ready_at: self.log.len(),
            is_leaving: false,
        });
        for file in self.nodes[node].disk.records.keys().copied().collect::<Vec<_>>() {
            self.observe_records(node, file);
        }
        self.input(node, Input::Loaded);
        self.relink();
    }

    pub fn kill(&mut self, node: usize) {
        self.nodes[node].process = None;
        self.relink();
    }

    /// Links all running nodes, except over the networks that are cut.
    pub fn relink(&mut self) {
        for a in self.all() {
            for b in a + 1..self.nodes.len() {
                let run = self.nodes[a].process.is_some() && self.nodes[b].process.is_some();
                if !run || self.cut.contains(&(a, b)) {
                    self.links.remove(&(a, b));
                } else if !self.is_linked(a, b) {
                    let link = self.serial();
                    self.links.insert((a, b), link);
                }
            }
        }
    }

    /// Gives an input to a running node, and collects its effects.
    pub fn input(&mut self, node: usize, input: Input) {
        let Some(process) = &mut self.nodes[node].process else { return };
        process.keeper.handle(input, self.now);
        while let Some(effect) = process.keeper.poll(self.now) {
            process.pending.push(Pending::Effect(effect));
        }
    }

    /// A node looks at its links. It misses what has happened between two looks.
    pub fn observe_links(&mut self, node: usize) {
        if self.is_ready(node) {
            let members = self.all().filter(|other| *other != node).map(id).collect();
            let link =
                |other: usize| Some((id(other), *self.links.get(&(node.min(other), node.max(other)))?));
            let links = self.all().filter_map(link).collect();
            self.input(node, Input::Cluster { members, links });
        }
    }

    pub fn observe_records(&mut self, node: usize, file: Id) {
        let checksum = self.checksum(node, file);
        let input = match self.nodes[node].disk.records.get(&file).and_then(|records| records.is_live) {
            Some((_, true)) => Input::Stored(file, Record { size: SIZE, checksum: checksum.map(digest) }),
            Some((_, false)) => Input::Removed { file, has_checksum: checksum.is_some() },
            None => Input::Unknown(file),
        };
        self.input(node, input);
    }

    /// A node writes a record. It sees its own write at once.
    pub fn write(&mut self, node: usize, file: Id, write: Write) {
        self.log.push((file, write));
        self.apply(node, self.log.len() - 1);
    }

    /// A node stores up to `count` further writes.
    pub fn follow_log(&mut self, node: usize, count: usize) {
        for position in (self.nodes[node].disk.position..self.log.len()).take(count) {
            self.nodes[node].disk.position = position + 1;
            self.apply(node, position);
        }
    }

    fn apply(&mut self, node: usize, position: usize) {
        let (file, write) = self.log[position];
        let records = self.nodes[node].disk.records.entry(file).or_default();
        match write {
            Write::Complete => records.is_live = records.is_live.max(Some((position, true))),
            Write::Remove => records.is_live = records.is_live.max(Some((position, false))),
            Write::Checksum(content) => {
                records.checksum = records.checksum.max(Some((position, Some(content))));
            }
            Write::RemoveChecksum => records.checksum = records.checksum.max(Some((position, None))),
        }
        self.observe_records(node, file);
    }

    /// Runs without failures and delays for `time`, in turns of the length `turn`.
    pub fn run_calmly(&mut self, time: Duration, turn: Duration) -> Result<(), Failure> {
        for _ in 0..time.as_micros() / turn.as_micros() {
            self.now = self.now.plus(turn);
            for node in self.all() {
                if self.nodes[node].process.is_some() && self.all().any(|other| self.is_linked(node, other)) {
                    self.follow_log(node, usize::MAX);
                }
                self.observe_links(node);
            }
            let mut effects = 0;
            while self.carry_out_any()? {
                effects += 1;
                if effects > 10_000 {
                    return Err("the nodes work without end".into());
                }
            }
        }
        Ok(())
    }
}
