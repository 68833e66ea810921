//! Asks the nodes about the files that are due, acts on their answers, and sets the time of each next review.
//!
//! A *review* of a file compares what all nodes say about their copies. A *holder* is a node with a good
//! copy, and a file with two holders is *safe*.
//!
//! 1. This node sends one *question* about a batch of files whose reviews are due. Only one question is open
//!    at a time.
//! 2. Each node replies with a *report* on the whole batch.
//! 3. The reports are split into *answers*, one for each file and node, and each file is reviewed.
//!
//! A node that is away is *awaited* for `files.repair_delay`: its copies are not replaced yet.

use super::{File, Holders, Keeper, MAX_RETRY, MIN_INTERVAL, Question, backoff};
use crate::{
    files::{
        CopyState, Effect, Id, Report,
        review::{Answer, Review, rank},
        summary::{Condition, Safety},
    },
    model::{NodeId, Timestamp},
    small_in_tests,
    time::{HOUR, SECOND, micros},
};
use std::time::Duration;

/// Files per question.
const BATCH: usize = small_in_tests(4_096, 4);
/// The time between two reviews of a safe file: 20 ms for each file of the cluster, but at least 10 s
/// ([`MIN_INTERVAL`]) and at most an hour.
const INTERVAL_PER_FILE: Duration = Duration::from_millis(20);
const MAX_INTERVAL: Duration = HOUR;

impl Keeper {
    /// The question about the files that are due, unless one is open.
    pub(super) fn ask(&mut self, now: Timestamp) -> Option<Effect> {
        if !self.is_loaded || !self.knows_cluster || self.question.is_some() {
            return None;
        }

        let mut files = Vec::new();
        while files.len() < BATCH && self.due.first().is_some_and(|(due, _)| *due <= now) {
            let (_, id) = self.due.pop_first()?;
            let file = self.files.get_mut(&id)?;
            file.due = None;
            files.push((id, file.record.size));
        }
        if files.is_empty() {
            return None;
        }

        self.questions_asked += 1;
        self.question =
            Some(Question { number: self.questions_asked, files: files.iter().map(|(id, _)| *id).collect() });
        let nodes = self.peers.linked().chain([self.options.node]).collect();
        Some(Effect::Ask { question: self.questions_asked, nodes, files })
    }

    /// Reviews the files of the question with this number, if that question is still open.
    pub(super) fn reported(&mut self, number: u64, mut reports: Vec<(NodeId, Report)>, now: Timestamp) {
        let Some(Question { files, .. }) = self.question.take_if(|open| open.number == number) else {
            return;
        };
        // A report of the wrong length cannot be matched with the files.
        reports.retain(|(_, report)| report.holdings.len() == files.len());

        let is_present = |node| reports.iter().any(|(from, report)| *from == node && !report.is_leaving);
        self.peers.note_present(is_present, now);
        let awaited = self.peers.awaited(now);

        let mut losses = Vec::new();
        for (index, id) in files.into_iter().enumerate() {
            let answer = |(node, report): &(NodeId, Report)| Answer {
                node: *node,
                copy: report.holdings[index].copy,
                has_checksum: report.holdings[index].has_checksum,
                is_leaving: report.is_leaving,
            };
            let mut answers: Vec<_> = reports.iter().map(answer).collect();
            answers.sort_by_cached_key(|answer| rank(id, answer.node));
            if self.review(id, &answers, &awaited, now) == Outcome::OwnCopyLost {
                losses.push(id);
            }
        }

        // Make the other nodes review these files at once.
        if !losses.is_empty() {
            self.effects.push_back(Effect::Announce(losses));
        }
    }

    /// Acts on the answers about a file: records its condition, sets its job, and schedules its next review.
    fn review(&mut self, id: Id, answers: &[Answer], awaited: &[NodeId], now: Timestamp) -> Outcome {
        // A file that is due again has changed since the question.
        let Some(file) = self.files.get(&id).filter(|file| file.due.is_none()) else {
            return Outcome::Skipped;
        };
        let own = match answers.iter().find(|answer| answer.node == self.options.node) {
            Some(own) if !self.is_copying(id) => own,
            // Without this node's own answer, or while a new upload is still being copied, try again soon.
            _ => {
                self.schedule(id, now.plus(SECOND));
                return Outcome::Skipped;
            }
        };

        let review = Review {
            checksum: file.record.checksum,
            own: Answer { is_leaving: self.is_leaving, ..*own },
            answers,
            // All peers and this node have answered.
            is_complete: answers.len() > self.peers.count(),
            awaits_holder: awaited.iter().any(|node| file.may_be_held_by(*node)),
            may_transfer: now >= file.paused_until,
            fault: self.options.fault,
        };
        let condition = review.condition();
        let is_loss = file.has_lost_own_copy(&review, condition);
        let holders = file.holders_after(&review, condition);
        let next = self.next_review(file, condition, now);

        self.jobs.set(id, review.job());
        self.update(id, |file| {
            file.condition = condition;
            file.holders = holders;
            file.tries = next.tries;
        });
        self.schedule(id, next.due);
        if is_loss { Outcome::OwnCopyLost } else { Outcome::Reviewed }
    }

    /// When a file in this condition is reviewed again: at regular intervals if all is well, and otherwise
    /// with a backoff.
    fn next_review(&self, file: &File, condition: Condition, now: Timestamp) -> NextReview {
        let has_enough_copies =
            condition.safety == Safety::Safe || (condition.safety == Safety::Single && !self.has_peers());
        let is_sound = has_enough_copies && !condition.is_damaged_here;
        let count = u32::try_from(self.files.len()).unwrap_or(u32::MAX);
        let interval = (count * INTERVAL_PER_FILE).clamp(MIN_INTERVAL, MAX_INTERVAL);

        if is_sound && file.record.checksum.is_some() {
            // The next multiple of the interval, so that files share their questions.
            let due = Timestamp((now.0 / micros(interval) + 1) * micros(interval));
            return NextReview { due, tries: 0 };
        }

        // A sound file only lacks its checksum, which is less urgent than a missing or damaged copy.
        let longest = if is_sound { interval } else { interval.min(MAX_RETRY) };
        NextReview { due: now.plus(backoff(file.tries).min(longest)), tries: file.tries.saturating_add(1) }
    }
}

/// What has become of the review of one file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    /// The answers could not be used.
    Skipped,
    Reviewed,
    /// The review has shown that this node has lost its good copy.
    OwnCopyLost,
}

struct NextReview {
    due: Timestamp,
    /// The new value of [`File::tries`].
    tries: u8,
}

impl File {
    /// Whether the previous review has found a good copy on `node`. Before the first review, any node may
    /// have one.
    fn may_be_held_by(&self, node: NodeId) -> bool {
        self.holders.is_none_or(|holders| holders.contains(&Some(node)))
    }

    /// Whether the copy on this node has vanished or was damaged since the previous review.
    fn has_lost_own_copy(&self, review: &Review<'_>, condition: Condition) -> bool {
        let was_here = self.holders.is_some() && self.may_be_held_by(review.own.node);
        let has_vanished = was_here && review.own.copy == CopyState::Absent;
        let is_newly_damaged = condition.is_damaged_here && !self.condition.is_damaged_here;
        (has_vanished && !review.awaits_holder) || is_newly_damaged
    }

    /// The first two holders, to remember until the next review. While the file is not safe and a holder is
    /// awaited, the previous holders stay.
    fn holders_after(&self, review: &Review<'_>, condition: Condition) -> Option<Holders> {
        if review.awaits_holder && condition.safety != Safety::Safe {
            return self.holders;
        }
        let mut nodes = review.holders().map(|holder| holder.node);
        Some([nodes.next(), nodes.next()])
    }
}
