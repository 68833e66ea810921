//! The invariants that hold after the nodes have had time.

use super::world::{Blob, Disk, REPAIR_DELAY, SIZE, World, id};
use crate::{
    files::{Id, Keeper},
    sim::world::Failure,
    time::{DAY, SECOND},
};
use std::{collections::BTreeSet, time::Duration};

/// Less than the time between two regular reviews.
const PROMPTLY: Duration = Duration::from_secs(5);
const WEEK: Duration = DAY.saturating_mul(7);

fn ensure(condition: bool, why: impl FnOnce() -> String) -> Result<(), Failure> {
    if condition { Ok(()) } else { Err(why()) }
}

impl World {
    fn live_files(&self) -> Vec<Id> {
        self.files.iter().filter(|(_, truth)| !truth.is_removed).map(|(file, _)| *file).collect()
    }

    fn holders(&self, file: Id) -> Vec<usize> {
        self.all().filter(|node| self.blob(*node, file).is_some()).collect()
    }

    fn describe(&self, file: Id) -> String {
        let copies: Vec<_> = self.all().map(|node| self.blob(node, file)).collect();
        format!("{file:x}, {:?}, has the copies {copies:?}", self.files[&file])
    }

    /// F1, while failures last: a file without two copies on running nodes is reported.
    pub fn verify_reports(&mut self) -> Result<(), Failure> {
        self.run_calmly(PROMPTLY, SECOND)?;
        for file in self.live_files() {
            let copies =
                self.holders(file).into_iter().filter(|node| self.nodes[*node].process.is_some()).count();
            let ready = self.all().filter(|node| self.is_ready(*node)).filter_map(|node| self.keeper(node));
            let keepers: Vec<_> = ready.filter(|keeper| keeper.record(file).is_some()).collect();
            let is_reported = keepers.is_empty() || keepers.iter().any(|keeper| keeper.reports(file));
            ensure(copies >= 2 || is_reported, || {
                format!("F1: nobody reports that {}", self.describe(file))
            })?;
        }
        Ok(())
    }

    /// Whether each block of a file is right in some copy.
    fn has_survived(&self, file: Id) -> bool {
        let blobs: Vec<_> = self.all().filter_map(|node| self.blob(node, file)).collect();
        let Some(right) = self.files[&file].checksum else {
            return blobs.iter().filter_map(Blob::whole).collect::<BTreeSet<_>>().len() == 1;
        };
        let has = |block: usize| {
            blobs.iter().any(|blob| blob.stamp.size > block as u64 && blob.content[block] == right[block])
        };
        (0..SIZE as usize).all(has)
    }

    /// Repairs all failures, then checks F1, F2 and F5.
    pub fn verify_recovery(&mut self) -> Result<(), Failure> {
        self.cut.clear();
        for node in self.all() {
            self.nodes[node].is_full = false;
            if self.keeper(node).is_none() || self.is_leaving(node) {
                self.kill(node);
                self.start(node);
            }
        }
        self.relink();
        self.run_calmly(SECOND, SECOND)?;
        let files = self.live_files();
        let survivors: Vec<_> = files.iter().copied().filter(|file| self.has_survived(*file)).collect();
        let stored: Vec<_> = files.iter().copied().filter(|file| !self.holders(*file).is_empty()).collect();
        self.now = self.now.plus(WEEK);
        self.run_calmly(3 * REPAIR_DELAY, 5 * SECOND)?;
        for file in survivors {
            let is_safe = self.good_copies(file) == 2 && self.holders(file).len() == 2;
            ensure(is_safe, || format!("F2: {}", self.describe(file)))?;
        }
        for file in stored {
            ensure(!self.holders(file).is_empty(), || format!("F3: {}", self.describe(file)))?;
        }
        for node in self.all() {
            let summary = self.keeper(node).and_then(Keeper::summary).unwrap_or_default();
            let counted = (
                summary.total,
                summary.unconfirmed + summary.single + summary.unavailable + summary.disputed,
            );
            let lacking = files.iter().filter(|file| self.good_copies(**file) < 2).count();
            ensure(counted == (files.len(), lacking), || {
                format!("F1: {lacking} lack a copy, but {} has {summary:?}", id(node))
            })?;
            for (file, _) in self.files.iter().filter(|(_, truth)| truth.is_removed) {
                let is_gone = self.blob(node, *file).is_none() && self.checksum(node, *file).is_none();
                ensure(is_gone, || format!("F5: {} keeps something of {}", id(node), self.describe(*file)))?;
            }
        }
        Ok(())
    }

    fn safe_files(&self) -> Vec<Id> {
        self.live_files().into_iter().filter(|file| self.good_copies(*file) >= 2).collect()
    }

    /// F6.
    pub fn verify_restarts(&mut self) -> Result<(), Failure> {
        let node = self.rng.below(self.nodes.len());
        let files = self.safe_files();
        let transfers = self.transfers;
        self.kill(node);
        self.run_calmly(PROMPTLY, SECOND)?;
        self.start(node);
        self.run_calmly(2 * SECOND, SECOND)?;
        let has_lost_files = files.len() < self.live_files().len();
        ensure(self.transfers == transfers || has_lost_files, || "F6: a restart causes copies".into())?;
        self.replace_disk(node, Disk::default());
        self.run_calmly(2 * SECOND, SECOND)?;
        for file in files {
            ensure(self.good_copies(file) >= 2, || {
                format!("F6: after the loss of a disk, {}", self.describe(file))
            })?;
        }
        Ok(())
    }

    /// F2 and F6 with a node that takes no copies.
    pub fn verify_full_disk(&mut self) -> Result<(), Failure> {
        if self.nodes.len() < 3 {
            return Ok(());
        }
        self.upload(0);
        self.run_calmly(PROMPTLY, SECOND)?;
        let files = self.safe_files();
        self.nodes[1].is_full = true;
        self.replace_disk(1, Disk::default());
        self.run_calmly(PROMPTLY, SECOND)?;
        self.nodes[1].is_full = false;
        for file in files {
            ensure(self.good_copies(file) >= 2, || {
                format!("F2: beside a full disk, {}", self.describe(file))
            })?;
        }
        Ok(())
    }

    /// F7, with two nodes that shut down together.
    pub fn verify_drain(&mut self) -> Result<(), Failure> {
        let files = self.safe_files();
        self.leave(0);
        self.leave(1);
        self.run_calmly(2 * SECOND, SECOND)?;
        let drained = self.keeper(0).and_then(Keeper::drained);
        ensure(drained.is_some(), || "F7: the drain does not end".into())?;
        let stays = |file: &Id| self.holders(*file).iter().any(|node| *node > 1);
        let left = files.iter().find(|file| self.blob(0, **file).is_some() && !stays(file));
        let is_right = left.is_none() || (drained == Some(false) && self.nodes.len() == 2);
        ensure(is_right, || format!("F7: the drain ends with {drained:?} and leaves {left:x?} behind"))
    }
}
