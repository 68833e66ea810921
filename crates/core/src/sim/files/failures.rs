//! What users, operators and broken machines do.

use super::world::{Disk, ORIGINAL, SIZE, Truth, World, Write, digest};
use crate::{
    files::{Id, Input, Record},
    sim::world::Failure,
    time::SECOND,
};

const MAX_FILES: usize = 12;

impl World {
    /// One random event.
    pub fn step(&mut self) -> Result<(), Failure> {
        let node = self.rng.below(self.nodes.len());
        let runs = self.nodes[node].process.is_some();
        match self.rng.below(100) {
            0..45 => {
                for _ in 0..=self.rng.below(12) {
                    self.carry_out_any()?;
                }
            }
            45..60 => self.observe_links(node),
            60..68 if self.all().any(|other| self.is_linked(node, other)) => {
                let count = 1 + self.rng.below(8);
                self.follow_log(node, count);
            }
            68..75 => {
                self.now = self.now.plus([SECOND / 2, SECOND, 3 * SECOND, 25 * SECOND][self.rng.below(4)]);
            }
            75..77 => self.run_calmly(2 * SECOND, SECOND)?,
            77..82 if self.files.len() < MAX_FILES => {
                self.upload(node);
            }
            82 => self.delete(node),
            83..85 if runs => self.kill(node),
            85..91 if !runs => self.start(node),
            91 => self.replace_disk(node, Disk::default()),
            92 => self.nodes[node].backup = self.nodes[node].disk.clone(),
            93 if self.rng.chance(500) => self.replace_disk(node, self.nodes[node].backup.clone()),
            94..96 => self.toggle_link(node),
            96 => self.nodes[node].is_full = !self.nodes[node].is_full,
            97..99 => self.damage(node),
            99 if runs => self.leave(node),
            _ => {}
        }
        Ok(())
    }

    fn new_file(&mut self) -> Id {
        let file = self.rng.next().into();
        self.files.insert(file, Truth::default());
        file
    }

    fn any_of(&mut self, files: Vec<Id>) -> Option<Id> {
        self.rng.pick(&files).copied()
    }

    /// Adds files without checksums, as older versions stored them. Some get copies that differ.
    pub fn add_old_files(&mut self) {
        for _ in 0..self.rng.below(4) {
            let file = self.new_file();
            let first = self.rng.below(self.nodes.len());
            let second = if self.rng.chance(300) { [0, 9] } else { ORIGINAL };
            self.put(first, file, ORIGINAL);
            self.put((first + 1) % self.nodes.len(), file, second);
            self.log.push((file, Write::Complete));
        }
    }

    /// Completes an upload, if the node accepts one.
    pub fn upload(&mut self, node: usize) -> Option<Id> {
        if !self.is_ready(node) || self.nodes[node].is_full {
            return None;
        }
        let file = self.new_file();
        self.files.entry(file).or_default().checksum = Some(ORIGINAL);
        self.put(node, file, ORIGINAL);
        self.write(node, file, Write::Checksum(ORIGINAL));
        self.write(node, file, Write::Complete);
        self.observe_links(node);
        let record = Record { size: SIZE, checksum: Some(digest(ORIGINAL)) };
        self.input(node, Input::Uploaded(file, record, crate::model::UserId(file % 2)));
        Some(file)
    }

    /// Removes the record of a file, and leaves its checksum.
    fn delete(&mut self, node: usize) {
        let known = self.nodes[node].disk.records.iter().filter(|(_, records)| records.is_live.is_some());
        let known = known.map(|(file, _)| *file).collect();
        if let Some(file) = self.any_of(known).filter(|_| self.is_ready(node)) {
            self.files.entry(file).or_default().is_removed = true;
            self.write(node, file, Write::Remove);
        }
    }

    /// Kills a node and starts it at once with another disk.
    pub fn replace_disk(&mut self, node: usize, disk: Disk) {
        self.kill(node);
        for (file, truth) in &mut self.files {
            truth.is_harmed |= self.nodes[node].disk.blobs.contains_key(file);
            truth.is_restored |= disk.blobs.contains_key(file);
        }
        self.nodes[node].disk = disk;
        self.start(node);
    }

    fn toggle_link(&mut self, node: usize) {
        let other = self.rng.below(self.nodes.len());
        let pair = (node.min(other), node.max(other));
        if !self.cut.remove(&pair) {
            self.cut.insert(pair);
        }
        self.relink();
    }

    /// Cuts a copy short, writes to it, or changes a block without a trace.
    fn damage(&mut self, node: usize) {
        let Some(file) = self.any_of(self.nodes[node].disk.blobs.keys().copied().collect()) else { return };
        let serial = self.serial();
        let blob = self.nodes[node].disk.blobs.get_mut(&file).expect("it was listed");
        match self.rng.below(4) {
            0 => blob.stamp.size = 1,
            kind => {
                blob.content[self.rng.below(2)] = 10 + (serial % 200) as u8;
                if kind == 1 {
                    blob.stamp.version = serial;
                }
            }
        }
        self.files.entry(file).or_default().is_harmed = true;
    }

    /// Begins to shut a node down.
    pub fn leave(&mut self, node: usize) {
        if let Some(process) = &mut self.nodes[node].process {
            process.is_leaving = true;
        }
        self.input(node, Input::Leave);
    }
}
