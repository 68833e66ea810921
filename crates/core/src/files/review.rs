//! Decides an uploaded file's condition and this node's job, from what the nodes have answered about their
//! copies. The goal is two good copies. A copy is *good* if no damage is known, even if it was not read
//! lately. A *holder* is a node with a good copy. A [`Fault`] is a deliberate bug that only the simulator
//! sets.
//!
//! Rendezvous hashing ranks the nodes for each file. The node with the only good copy sends it to the first
//! that takes it. A node deletes a good copy only if two nodes that rank before it have one, so the first two
//! holders never do.

use super::{
    CopyState, Digest, Fault, Id, Task,
    jobs::Lane,
    summary::{Condition, Safety},
};
use crate::model::{NodeId, UserId};
use sha2::{Digest as _, Sha256};

/// The place of a node in the order of a file. All versions have to agree on it.
pub(super) fn rank(file: Id, node: NodeId) -> ([u8; 32], NodeId) {
    let hash = Sha256::new().chain_update(file.to_be_bytes()).chain_update(node.0.to_be_bytes()).finalize();
    (hash.into(), node)
}

/// What a node has said about the file.
#[derive(Clone, Copy)]
pub(super) struct Answer {
    pub node: NodeId,
    pub copy: CopyState,
    /// Whether it knows the file's checksum.
    pub has_checksum: bool,
    /// Whether it is shutting down. Other nodes then do not rely on its copy, and send it none.
    pub is_leaving: bool,
}

/// Tasks for one file, in order. There is at least one. `Send` tasks are alternatives, which end at the first
/// success. Other tasks end at the first failure, so a failed `Verify` prevents the `Discard` after it.
pub(super) struct Job {
    pub lane: Lane,
    pub tasks: Vec<Task>,
    /// The uploader, if the file is new.
    pub owner: Option<UserId>,
}

pub(super) struct Review<'a> {
    /// The digest that the file should have. `None` if a version without checksums has stored the file.
    pub checksum: Option<Digest>,
    /// The answer of this node.
    pub own: Answer,
    /// All answers by rank, including that of this node.
    pub answers: &'a [Answer],
    /// Whether all nodes of the cluster have answered.
    pub is_complete: bool,
    /// Whether a node that may have a copy is away for less than `files.repair_delay`.
    pub awaits_holder: bool,
    /// Whether the pause after the last transfer is over.
    pub may_transfer: bool,
    pub fault: Option<Fault>,
}

impl Review<'_> {
    fn is_good(&self, answer: &Answer) -> bool {
        answer.copy.is_good(self.checksum)
    }

    /// The nodes with a good copy, by rank.
    pub fn holders(&self) -> impl Iterator<Item = &Answer> {
        self.answers.iter().filter(|answer| self.is_good(answer))
    }

    /// The other holders that are not leaving, by rank.
    fn other_holders(&self) -> impl Iterator<Item = &Answer> {
        let counts = |answer: &Answer| !answer.is_leaving || self.fault == Some(Fault::CountLeaving);
        self.holders().filter(move |answer| answer.node != self.own.node && counts(answer))
    }

    /// Whether copies differ and no checksum tells which is right. A majority cannot decide, because a
    /// damaged copy may have been replicated.
    fn is_disputed(&self) -> bool {
        let mut read =
            self.answers.iter().map(|answer| answer.copy).filter(|c| matches!(c, CopyState::Read(_)));
        let differ = read.next().is_some_and(|first| read.any(|copy| copy != first));
        self.checksum.is_none() && differ && self.fault != Some(Fault::AdoptDisputed)
    }

    pub fn condition(&self) -> Condition {
        let others = self.other_holders().count();
        let good_copies = others + usize::from(self.is_good(&self.own));
        let is_disputed = self.is_disputed();
        let safety = if is_disputed {
            Safety::Disputed
        } else if self.holders().next().is_none() {
            Safety::Unavailable
        } else if good_copies >= 2 || self.fault == Some(Fault::HideSingle) {
            Safety::Safe
        } else {
            Safety::Single
        };

        let is_here = self.own.copy != CopyState::Absent;
        Condition {
            safety,
            is_only_here: is_here && (others == 0 || is_disputed),
            is_damaged_here: is_here && !self.is_good(&self.own),
        }
    }

    /// What this node has to do: the first of these steps that applies. Each step returns `None` if it does
    /// not.
    pub fn job(&self) -> Option<Job> {
        let upkeep = |tasks| Job { lane: Lane::Upkeep, tasks, owner: None };
        let repair = |tasks| Job { lane: Lane::Repair, tasks, owner: None };
        if self.is_disputed() {
            return self.read().map(upkeep);
        }
        if self.own.is_leaving {
            return self.send().map(repair);
        }

        if let Some(tasks) = self.discard() {
            return Some(upkeep(tasks));
        }
        if let Some(tasks) = self.send().or_else(|| self.fetch()) {
            return Some(repair(tasks));
        }
        self.read().or_else(|| self.adopt()).map(upkeep)
    }

    /// If this node has the only good copy, offers it to the other nodes. Those with a damaged copy come
    /// first.
    fn send(&self) -> Option<Vec<Task>> {
        let waits = !self.may_transfer || (self.awaits_holder && !self.own.is_leaving);
        if waits || !self.is_good(&self.own) || self.other_holders().next().is_some() {
            return None;
        }

        let mut takers: Vec<_> =
            self.answers.iter().filter(|answer| answer.node != self.own.node && !answer.is_leaving).collect();
        takers.sort_by_key(|answer| answer.copy == CopyState::Absent);
        if self.fault == Some(Fault::FirstNodeOnly) {
            takers.truncate(1);
        }
        (!takers.is_empty()).then(|| takers.iter().map(|answer| Task::Send(answer.node)).collect())
    }

    /// Fetches a copy from other nodes, to replace the damaged one here.
    fn fetch(&self) -> Option<Vec<Task>> {
        let is_damaged = self.own.copy != CopyState::Absent && !self.is_good(&self.own);
        (is_damaged && self.may_transfer).then(|| vec![Task::Fetch])
    }

    /// Deletes a surplus or damaged copy, after two other nodes have read theirs again.
    fn discard(&self) -> Option<Vec<Task>> {
        let checksum = self.checksum?;
        if self.own.copy == CopyState::Absent {
            return None;
        }

        let discard = Task::Discard(self.own.copy);
        let is_good = self.is_good(&self.own);
        if !is_good && self.fault == Some(Fault::DiscardDamaged) {
            return Some(vec![discard]);
        }

        // A damaged copy gives way to any two good ones, and a good copy only to two that rank before it.
        let own_rank = self.answers.iter().position(|answer| answer.node == self.own.node)?;
        let is_ranked = is_good && self.fault != Some(Fault::IgnoreRank);
        let candidates = if is_ranked { &self.answers[..own_rank] } else { self.answers };
        let mut good_holders = candidates
            .iter()
            .filter(|answer| answer.node != self.own.node && self.is_good(answer) && !answer.is_leaving);
        let (first, second) = (good_holders.next()?.node, good_holders.next()?.node);

        if self.fault == Some(Fault::TrustReadings) {
            return Some(vec![discard]);
        }
        Some(vec![Task::Verify(first, checksum), Task::Verify(second, checksum), discard])
    }

    /// Reads the copy here, if that has not been done lately.
    fn read(&self) -> Option<Vec<Task>> {
        let skips = self.fault == Some(Fault::NeverRead) && self.checksum.is_some();
        (self.own.copy == CopyState::Unread && !skips).then(|| vec![Task::Read])
    }

    /// For a file from a version without checksums: the first holder stores the checksum, once all copies
    /// have been read and are equal.
    fn adopt(&self) -> Option<Vec<Task>> {
        let CopyState::Read(digest) = self.own.copy else { return None };
        let is_settled = self.checksum.is_none()
            && (self.is_complete || self.fault == Some(Fault::AdoptEarly))
            && self.answers.iter().all(|answer| !answer.has_checksum && answer.copy != CopyState::Unread);
        let is_first = self.holders().next().is_some_and(|first| first.node == self.own.node);
        (is_settled && is_first).then(|| vec![Task::Adopt(digest)])
    }
}
