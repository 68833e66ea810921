//! Finds lost batches: compares the journals with the tables and with the acknowledgement record.
//!
//! Batches are numbered without gaps. The engine writes each one to a journal, and later to the tables of its
//! keyspaces. The *acknowledgement record* names the last batch that was reported as stored. Batches can thus
//! be missing in three places: between the tables and the journals, within the journals, and after the end of
//! the journals.

use super::{Accepted, Acknowledged, BatchId, Check, Finding, Fix, InTables, KEYSPACES, LostBatches, Path};
use crate::{
    acknowledged::journal_name,
    codec::{BatchHeader, FACT_LOG, LOG, NOT_DERIVED},
    journal::{Journal, Run, Unreadable},
};
use std::path::PathBuf;

/// What the files of a store say about its batches.
pub(super) struct Evidence<'a> {
    pub directory: &'a Path,
    /// Oldest first.
    pub journals: &'a [Journal],
    pub record: &'a Acknowledged,
    /// Losses that a repair has accepted. They are not reported again.
    pub accepted: &'a Accepted,
}

/// Batches that the tables lack although they are older than the journals.
struct LackingInTables {
    lost: LostBatches,
    /// The names of the keyspaces that lack some of them.
    keyspaces: Vec<&'static str>,
}

impl Evidence<'_> {
    /// The runs of intact batches in all journals, oldest first.
    fn runs(&self) -> impl Iterator<Item = &Run> {
        self.journals.iter().flat_map(|journal| &journal.runs)
    }

    fn first_batch(&self) -> Option<BatchHeader> {
        self.runs().next().map(|run| run.first)
    }

    fn journal_path(&self, number: u64) -> PathBuf {
        self.directory.join(journal_name(number))
    }

    /// The range of accepted losses that contains the batch `number`.
    fn accepted_range(&self, number: u64) -> Option<(u64, u64)> {
        self.accepted.iter().copied().find(|&(first, last)| (first..=last).contains(&number))
    }

    /// The last batch up to `number` whose loss was not accepted.
    fn last_required(&self, mut number: u64) -> u64 {
        while let Some((first, _)) = self.accepted_range(number) {
            number = first - 1;
        }
        number
    }

    /// The first batch from `number` on whose loss was not accepted.
    fn first_required(&self, mut number: u64) -> u64 {
        while let Some((_, last)) = self.accepted_range(number) {
            number = last + 1;
        }
        number
    }

    /// The batches that are missing between two intact ones.
    fn lost_between(&self, before: BatchId, next: BatchId) -> Option<LostBatches> {
        let expected = self.first_required(before.number + 1);
        if next.number <= expected {
            return None;
        }
        Some(LostBatches { first: expected, last: next.number - 1, after: before.at, upto: next.at })
    }

    /// The first missing journal between the oldest existing one and the newest that the record names. The
    /// engine numbers journals consecutively and deletes the oldest first.
    fn missing_journal(&self) -> Option<u64> {
        let mut expected = self.journals.first()?.number;
        for journal in self.journals {
            if journal.number != expected {
                return Some(expected);
            }
            expected += 1;
        }
        (expected <= self.record.journal).then_some(expected)
    }

    /// `None` if the tables have everything that was written before the journals begin.
    fn lacking_in(&self, tables: &InTables) -> Option<LackingInTables> {
        // A batch header names the previous batch of each keyspace. If the journals are empty, the tables
        // must have everything that was acknowledged.
        let (before_journals, upto) = match self.first_batch() {
            Some(header) => (header.before, header.id.at),
            None => (self.record.last, self.record.batch.at),
        };

        let mut lacking = None;
        for (index, name) in KEYSPACES.into_iter().enumerate() {
            let required = self.last_required(before_journals[index]);
            let stored = tables.keyspaces[index];
            if stored.number >= required {
                continue;
            }

            // Widen the loss, so that one range covers what all keyspaces lack.
            let range = LostBatches { first: stored.number + 1, last: required, after: stored.at, upto };
            let LackingInTables { lost, keyspaces } =
                lacking.get_or_insert(LackingInTables { lost: range, keyspaces: Vec::new() });
            lost.first = lost.first.min(range.first);
            lost.after = lost.after.min(range.after);
            lost.last = lost.last.max(range.last);
            keyspaces.push(name);
        }
        lacking
    }

    /// The first journal that begins with damaged bytes. One without any intact batch counts only if no other
    /// journal has one either.
    fn journal_with_damaged_beginning(&self) -> Option<&Journal> {
        self.journals.iter().find(|journal| match (journal.runs.first(), journal.unreadable.first()) {
            (Some(run), Some(part)) => part.bytes.start < run.bytes.start,
            (None, Some(_)) => self.first_batch().is_none(),
            (_, None) => false,
        })
    }

    /// The journal that the record names, if no journal contains a batch.
    fn emptied_journal(&self) -> Option<&Journal> {
        if self.first_batch().is_some() {
            return None;
        }
        self.journals.iter().find(|journal| journal.number == self.record.journal)
    }
}

impl LackingInTables {
    /// Whether one of the keyspaces with these indexes lacks batches.
    fn concerns_any(&self, indexes: &[usize]) -> bool {
        indexes.iter().any(|index| self.keyspaces.contains(&KEYSPACES[*index]))
    }
}

fn describe_damage(part: &Unreadable) -> String {
    format!("bytes {} to {} are damaged", part.bytes.start, part.bytes.end)
}

impl Check {
    /// Reports lost batches and damaged journals, and sets `last`, `highest` and `torn`. Checks the three
    /// places in order: before the journals, within them, and after them.
    ///
    /// `tables` has the last batch in the tables of each keyspace. It is `None` if the tables cannot be read.
    pub(super) fn check_journals(&mut self, evidence: &Evidence<'_>, tables: Option<&InTables>) {
        let lacking = tables.and_then(|tables| evidence.lacking_in(tables));
        if let Some(lacking) = &lacking {
            self.report_lost_beginning(evidence, lacking);
        }

        self.last = tables.map_or_default(|tables| tables.meta);
        self.walk_journals(evidence);

        let in_tables = tables.iter().flat_map(|tables| tables.keyspaces);
        let known = in_tables.chain([self.last, evidence.record.batch]);
        self.highest = known.fold(BatchId::default(), BatchId::max_each);

        // If the journals contain no batch, what the tables lack is the whole loss.
        let is_loss_reported = lacking.is_some() && evidence.first_batch().is_none();
        if tables.is_some() && !is_loss_reported {
            self.check_end(evidence);
        }
    }

    /// Reports the gaps and the unreadable parts of the journals, and advances `last` to their last batch.
    fn walk_journals(&mut self, evidence: &Evidence<'_>) {
        // The last intact batch so far, and its journal.
        let mut previous: Option<(BatchId, &Journal)> = None;
        for journal in evidence.journals {
            for run in &journal.runs {
                if let Some((batch, earlier_journal)) = previous
                    && let Some(lost) = evidence.lost_between(batch, run.first.id)
                {
                    self.report_gap(evidence, earlier_journal, journal, run.bytes.start, lost);
                }
                previous = Some((run.last.id, journal));
                self.last = self.last.max(run.last.id);
            }

            let last_intact = previous.map_or(self.last.number, |(batch, _)| batch.number);
            for part in &journal.unreadable {
                self.report_unreadable(evidence, journal, part, last_intact);
            }
        }
    }

    /// Reports an unreadable part of a journal, unless a crash left it. `last_intact` is the number of the
    /// last intact batch up to the journal's end.
    fn report_unreadable(
        &mut self,
        evidence: &Evidence<'_>,
        journal: &Journal,
        part: &Unreadable,
        last_intact: u64,
    ) {
        let is_newest = evidence.journals.last().is_some_and(|newest| newest.number == journal.number);
        let is_followed = journal.runs.iter().any(|run| run.bytes.start >= part.bytes.end);

        // A *torn* end is a batch that a crash has interrupted before it was acknowledged, so nothing is
        // lost. A crash damages only the last batch, because each batch is synced before the next one is
        // written.
        let is_torn = is_newest
            && !is_followed
            && !evidence.record.closed
            && evidence.record.batch.number <= last_intact
            && part.headers.iter().all(|header| header.id.number <= last_intact + 1);
        if is_torn {
            self.torn = Some((journal.path.clone(), part.bytes.clone()));
            return;
        }
        // One finding per journal is enough, because a repair drops all of its unreadable parts.
        if self.findings.iter().any(|finding| finding.file == journal.path) {
            return;
        }

        let has_no_later_batch = part.headers.iter().all(|header| header.id.number <= last_intact);
        let loss = if has_no_later_batch && is_followed {
            "perhaps nothing is lost"
        } else {
            "their content is lost"
        };
        let what = format!("{}; {loss}", describe_damage(part));
        self.findings.push(Finding { file: journal.path.clone(), what, lost: None, fix: Fix::Journal });
    }

    /// Reports acknowledged batches that are missing at the end of the journals.
    fn check_end(&mut self, evidence: &Evidence<'_>) {
        let record = evidence.record;
        let required = evidence.last_required(record.batch.number);
        // Not the last batch in the tables of `meta`, which can be ahead of those of other keyspaces.
        let intact = evidence.runs().last().map_or(self.last, |run| run.last.id);
        if intact.number >= required {
            return;
        }

        let (file, why, fix) = match (evidence.missing_journal(), evidence.journals.last()) {
            (None, Some(newest)) => match newest.unreadable.last() {
                Some(part) => (newest.path.clone(), describe_damage(part), Fix::Journal),
                None => {
                    (newest.path.clone(), "its end, or a journal after it, is missing".into(), Fix::Accept)
                }
            },
            (missing, _) => {
                let file = evidence.journal_path(missing.unwrap_or(record.journal));
                (file, "the file is missing".into(), Fix::Accept)
            }
        };

        let lost =
            LostBatches { first: intact.number + 1, last: required, after: intact.at, upto: record.batch.at };
        // This finding names the lost batches, so it replaces earlier ones about the same file.
        self.findings.retain(|finding| finding.file != file);
        self.report_loss(&file, &why, lost, fix);
    }

    /// Reports batches that are missing between an intact one in the journal `before`, and one at the byte
    /// `start` of the journal `after`.
    fn report_gap(
        &mut self,
        evidence: &Evidence<'_>,
        before: &Journal,
        after: &Journal,
        start: usize,
        lost: LostBatches,
    ) {
        // Blame the most likely cause: damaged bytes at the gap, a missing journal, or else a cut end.
        if let Some(part) = after.unreadable.iter().rfind(|part| part.bytes.end <= start) {
            self.report_loss(&after.path, &describe_damage(part), lost, Fix::Journal);
        } else if let Some(part) = before.unreadable.last() {
            self.report_loss(&before.path, &describe_damage(part), lost, Fix::Journal);
        } else if after.number > before.number + 1 {
            let file = evidence.journal_path(before.number + 1);
            self.report_loss(&file, "the file is missing", lost, Fix::Accept);
        } else {
            self.report_loss(&before.path, "its end is missing", lost, Fix::Accept);
        }
    }

    /// Reports what the tables lack, with the journal that has most likely contained it.
    fn report_lost_beginning(&mut self, evidence: &Evidence<'_>, lacking: &LackingInTables) {
        let lost = lacking.lost;
        let names = lacking.keyspaces.join(", ");

        if let Some(journal) = evidence.journal_with_damaged_beginning() {
            let why = format!("its beginning is damaged (keyspaces {names})");
            self.report_loss(&journal.path, &why, lost, Fix::Journal);
            return;
        }
        if let Some(journal) = evidence.emptied_journal() {
            let why =
                format!("its content, an earlier journal, or tables of the keyspaces {names} are missing");
            self.report_loss(&journal.path, &why, lost, Fix::Accept);
            return;
        }

        let missing = match evidence.journals.first() {
            Some(oldest) => oldest.number.saturating_sub(1),
            None => evidence.record.journal,
        };
        let file = evidence.journal_path(missing);
        let why = format!("the file, an earlier one, or tables of the keyspaces {names} are missing");

        // What is lost depends on the keyspaces: nothing if all can be derived from the log, items if the log
        // itself lacks batches, and otherwise checkpoints.
        if !lacking.concerns_any(&NOT_DERIVED) {
            let what = format!("{why}; lost: nothing, because a repair derives their rows from the log");
            self.findings.push(Finding { file, what, lost: Some(lost), fix: Fix::Derive });
        } else if lacking.concerns_any(&[LOG, FACT_LOG]) {
            self.report_loss(&file, &why, lost, Fix::Accept);
        } else {
            let what = format!("{why}; lost: no message, because the log is complete");
            self.findings.push(Finding { file, what, lost: Some(lost), fix: Fix::Accept });
        }
    }

    fn report_loss(&mut self, file: &Path, why: &str, lost: LostBatches, fix: Fix) {
        let what = format!("{why}; lost: {lost}");
        self.findings.push(Finding { file: file.into(), what, lost: Some(lost), fix });
    }
}
