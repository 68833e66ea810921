//! Asks the nodes about the files that are due, acts on their answers, and sets the time of each next review.

use super::{Keeper, MAX_RETRY, MIN_INTERVAL, Question, backoff};
use crate::{
    files::{
        CopyState, Effect, Id, Report,
        review::{Answer, Review, rank},
        summary::Safety,
    },
    model::{NodeId, Timestamp},
    small_in_tests,
    time::{HOUR, SECOND, micros},
};
use std::time::Duration;

/// Files per question.
const BATCH: usize = small_in_tests(4_096, 4);
/// The time between two reviews of a safe file: 20 ms for each file of the cluster, and an hour at most.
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
        self.questions += 1;
        self.question =
            Some(Question { number: self.questions, files: files.iter().map(|(id, _)| *id).collect() });
        let nodes = self.peers.linked().chain([self.options.node]).collect();
        Some(Effect::Ask { question: self.questions, nodes, files })
    }

    pub(super) fn reported(&mut self, number: u64, mut reports: Vec<(NodeId, Report)>, now: Timestamp) {
        let Some(Question { files, .. }) = self.question.take_if(|open| open.number == number) else {
            return;
        };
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
                is_outdated: report.is_outdated,
            };
            let mut answers: Vec<_> = reports.iter().map(answer).collect();
            answers.sort_by_cached_key(|answer| rank(id, answer.node));
            if self.review(id, &answers, &awaited, now) {
                losses.push(id);
            }
        }
        if !losses.is_empty() {
            self.effects.push_back(Effect::Announce(losses));
        }
    }

    /// Acts on the answers about a file. Returns whether they show that this node has lost its good copy.
    fn review(&mut self, id: Id, answers: &[Answer], awaited: &[NodeId], now: Timestamp) -> bool {
        let Some(file) = self.files.get(&id).filter(|file| file.due.is_none()) else { return false };
        let node = self.options.node;
        let own = answers.iter().find(|answer| answer.node == node).filter(|_| !self.is_copying(id));
        let Some(own) = own else {
            self.schedule(id, now.plus(SECOND));
            return false;
        };
        let was_holder = |node: NodeId| file.holders.is_none_or(|holders| holders.contains(&Some(node)));
        let review = Review {
            checksum: file.record.checksum,
            own: Answer { is_leaving: self.is_leaving, ..*own },
            answers,
            is_complete: answers.len() > self.peers.count(),
            awaits_holder: awaited.iter().copied().any(was_holder),
            may_transfer: now >= file.paused_until,
            fault: self.options.fault,
        };
        let condition = review.condition();
        let is_gone = own.copy == CopyState::Absent && file.holders.is_some() && was_holder(node);
        let is_loss = (is_gone && !review.awaits_holder)
            || (condition.is_damaged_here && !file.condition.is_damaged_here);
        let mut holders = review.holders().map(|holder| holder.node);
        let holders = Some([holders.next(), holders.next()]);
        let is_safe = condition.safety == Safety::Safe;
        let holders = if is_safe || !review.awaits_holder { holders } else { file.holders };
        let has_copies = is_safe || (condition.safety == Safety::Single && !self.has_peers());
        let is_sound = has_copies && !condition.is_damaged_here;
        let count = u32::try_from(self.files.len()).unwrap_or(u32::MAX);
        let interval = (count * INTERVAL_PER_FILE).clamp(MIN_INTERVAL, MAX_INTERVAL);
        let (tries, due) = if is_sound && review.checksum.is_some() {
            // Files with the same time share their questions.
            (0, Timestamp((now.0 / micros(interval) + 1) * micros(interval)))
        } else {
            let longest = if is_sound { interval } else { interval.min(MAX_RETRY) };
            (file.tries.saturating_add(1), now.plus(backoff(file.tries).min(longest)))
        };
        self.jobs.set(id, review.job());
        self.update(id, |file| {
            file.condition = condition;
            file.holders = holders;
            file.tries = tries;
        });
        self.schedule(id, due);
        is_loss
    }
}
