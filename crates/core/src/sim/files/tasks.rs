//! Carries out the effects of the state machines, as the driver does, and checks those that destroy or decide
//! something.

use super::world::{Blob, Content, ORIGINAL, Pending, SIZE, World, Write, digest, id, index};
use crate::{
    files::{Effect, Holding, Id, Input, Report, Task},
    sim::world::Failure,
};

impl World {
    fn pending(&self, node: usize) -> &[Pending] {
        self.nodes[node].process.as_ref().map_or(&[], |process| &process.pending)
    }

    /// Takes one step of one effect of any node. Returns `false` if there is none.
    pub fn carry_out_any(&mut self) -> Result<bool, Failure> {
        let busy: Vec<_> = self.all().filter(|node| !self.pending(*node).is_empty()).collect();
        let Some(&node) = self.rng.pick(&busy) else {
            self.files.values_mut().for_each(|truth| truth.is_harmed = false);
            return Ok(false);
        };
        let pending = &mut self.nodes[node].process.as_mut().expect("it has effects").pending;
        let next = match pending.swap_remove(self.rng.below(pending.len())) {
            Pending::Effect(effect) => self.carry_out(node, effect)?,
            Pending::Asking { question, mut nodes, files, mut reports } => match nodes.pop() {
                None => Some(Pending::Result(Input::Reports { question, reports })),
                Some(other) => {
                    if self.reaches(node, index(other)) {
                        reports.push((other, self.report(index(other), &files)));
                    }
                    Some(Pending::Asking { question, nodes, files, reports })
                }
            },
            Pending::Result(input) => {
                self.input(node, input);
                None
            }
        };
        self.nodes[node].process.as_mut().expect("it has effects").pending.extend(next);
        Ok(true)
    }

    fn reaches(&self, node: usize, other: usize) -> bool {
        node == other || self.is_linked(node, other)
    }

    fn report(&self, node: usize, files: &[(Id, u64)]) -> Report {
        let keeper = self.keeper(node).expect("only running nodes are asked");
        let holding = |(file, _): &(Id, u64)| Holding {
            copy: self.state(node, *file),
            has_checksum: !keeper.lacks_checksum(*file),
        };
        Report { holdings: files.iter().map(holding).collect(), is_leaving: self.is_leaving(node) }
    }

    fn carry_out(&mut self, node: usize, effect: Effect) -> Result<Option<Pending>, Failure> {
        match effect {
            Effect::Ask { question, nodes, files } => {
                return Ok(Some(Pending::Asking { question, nodes, files, reports: Vec::new() }));
            }
            Effect::Work { file, task, .. } => {
                let succeeded = self.work(node, file, task)?;
                return Ok(Some(Pending::Result(Input::Done { file, succeeded })));
            }
            Effect::Announce(files) => {
                for other in self.all() {
                    if self.is_linked(node, other) {
                        files.iter().for_each(|file| self.input(other, Input::Changed(*file)));
                    }
                }
            }
            Effect::Delete(file) | Effect::DeleteChecksum(file) if !self.files[&file].is_removed => {
                return Err(format!("F3: {} deletes {file:x}, which was not removed", id(node)));
            }
            Effect::Delete(file) => {
                self.nodes[node].disk.blobs.remove(&file);
            }
            Effect::DeleteChecksum(file) => {
                if self.checksum(node, file).is_some() {
                    self.write(node, file, Write::RemoveChecksum);
                }
            }
        }
        Ok(None)
    }

    fn work(&mut self, node: usize, file: Id, task: Task) -> Result<bool, Failure> {
        Ok(match task {
            Task::Send(to) => {
                let accepts = self.is_linked(node, index(to)) && !self.is_leaving(index(to));
                accepts
                    && self.assemble(node, file).is_some_and(|content| self.store(index(to), file, content))
            }
            Task::Fetch => self.assemble(node, file).is_some_and(|content| self.store(node, file, content)),
            Task::Read => {
                self.read(node, file);
                true
            }
            Task::Verify(other, wanted) => {
                let other = index(other);
                let answers = self.is_linked(node, other);
                answers && self.read(other, file).map(digest) == Some(wanted) && !self.is_leaving(other)
            }
            Task::Adopt(wanted) => match self.read(node, file).filter(|content| digest(*content) == wanted) {
                Some(content) if self.checksum(node, file).is_none() => self.adopt(node, file, content)?,
                _ => false,
            },
            Task::Discard(state) => self.state(node, file) == state && self.discard(node, file)?,
        })
    }

    /// Reads a whole copy, and notes the result.
    fn read(&mut self, node: usize, file: Id) -> Option<Content> {
        let blob = self.blob(node, file)?;
        let process = self.nodes[node].process.as_mut()?;
        if process.readings.note(file, blob.stamp, blob.whole().map(digest), self.now) {
            self.input(node, Input::Changed(file));
        }
        blob.whole()
    }

    /// The bytes that a node reads: each block from the first copy in which it is right. Without a checksum,
    /// any whole copy.
    fn assemble(&mut self, node: usize, file: Id) -> Option<Content> {
        let sources = [node].into_iter().chain(self.all().filter(|other| self.is_linked(node, *other)));
        let blobs: Vec<_> = sources.filter_map(|source| self.blob(source, file)).collect();
        let Some(right) = self.checksum(node, file) else { return blobs.iter().find_map(Blob::whole) };
        if self.blob(node, file).is_some_and(|blob| blob.whole() != Some(right)) {
            self.read(node, file);
        }
        let has = |block: usize| {
            blobs.iter().any(|blob| blob.stamp.size > block as u64 && blob.content[block] == right[block])
        };
        (0..SIZE as usize).all(has).then_some(right)
    }

    /// Stores a copy, unless the node has no room or cannot know that it is better than its own.
    fn store(&mut self, node: usize, file: Id, content: Content) -> bool {
        let is_wanted = match self.checksum(node, file) {
            Some(right) => content == right,
            None => !self.state(node, file).is_good(None),
        };
        if !is_wanted || self.nodes[node].is_full {
            return false;
        }
        let stamp = self.put(node, file, content);
        self.transfers += 1;
        let process = self.nodes[node].process.as_mut().expect("only running nodes take copies");
        process.readings.note(file, stamp, Some(digest(content)), self.now);
        self.observe_records(node, file);
        true
    }

    fn adopt(&mut self, node: usize, file: Id, content: Content) -> Result<bool, Failure> {
        let truth = self.files[&file];
        let has_original =
            self.all().any(|other| self.blob(other, file).is_some_and(|blob| blob.whole() == Some(ORIGINAL)));
        if truth.checksum.is_some_and(|checksum| checksum != content) && !truth.is_removed {
            return Err(format!("F4: {} changes the checksum of {file:x}", id(node)));
        }
        if content != ORIGINAL && has_original && !truth.is_restored && !truth.is_removed {
            return Err(format!("F4: {} takes the checksum of {file:x} from a damaged copy", id(node)));
        }
        self.files.entry(file).or_default().checksum = Some(content);
        self.write(node, file, Write::Checksum(content));
        Ok(true)
    }

    fn discard(&mut self, node: usize, file: Id) -> Result<bool, Failure> {
        self.nodes[node].disk.blobs.remove(&file);
        let truth = self.files[&file];
        let left = self.good_copies(file);
        if left < 2 && !truth.is_harmed && !truth.is_removed {
            return Err(format!("F3: {} deletes its copy of {file:x} and leaves {left} good ones", id(node)));
        }
        Ok(true)
    }

    /// The copies on all disks that match the checksum of a file.
    pub fn good_copies(&self, file: Id) -> usize {
        let right = self.files[&file].checksum;
        let is_good = |node: &usize| {
            self.blob(*node, file).is_some_and(|blob| right.is_some() && blob.whole() == right)
        };
        self.all().filter(is_good).count()
    }
}
