//! Moves all tables of `log` to the last level, where none overlaps another one.
//!
//! The engine, fjall, keeps its tables in *levels*. New tables begin in level 0, and merges move their rows
//! towards the last level. All other levels are *upper* ones.
//!
//! Usually the tables are in the last level already, because `log` only gets rows at its end. Up to format 7,
//! a recall overwrote its row instead. The table with the new value then spans all tables since that row, and
//! merging them could write the whole log. Such rows are therefore turned into
//! [replacements](super::replacements), which are rows in `fact_log` that readers prefer, and removed from
//! their table. A crash during a purge can leave such a table, too.
//!
//! Each step can be repeated, and reads return the same rows before and after it.

use super::merging::{Edit, LAST_LEVEL, LogTable};
use crate::{
    Embedded,
    codec::{self, LOG},
    error::io_error,
    space::Purpose,
};
use fjall::AbstractTree as _;
use hongyan_core::store::{Result, Seq};
use hongyan_support::pace::Pace;
use lsm_tree::{
    Table,
    compaction::{Leveled, MoveDown, PullDown},
};
use std::{collections::BTreeSet, time::Duration};

/// Rows that become replacements in one commit.
const ROWS_PER_COMMIT: usize = 256;
/// Time between two steps. A step does nothing while the engine merges its tables.
const PAUSE: Duration = Duration::from_millis(10);

/// What brings the tables closer to the last level.
#[derive(Debug, PartialEq, Eq)]
enum Step {
    /// Removes the rows before this position from the other levels.
    Remove { before: Seq },
    /// Lets the engine merge one level into the next one.
    Merge,
    /// Moves the tables of this level to the last one.
    Move { level: u8 },
}

/// The next step, or `None` if all tables are in the last level.
///
/// Upper rows at positions that the last level already covers are removed first. After that, the deepest
/// upper level is moved if its tables overlap no others, and merged if they do.
fn next_step(tables: &[LogTable]) -> Option<Step> {
    let (settled, upper): (Vec<_>, Vec<_>) = tables.iter().partition(|table| table.level == LAST_LEVEL);
    let level = upper.iter().map(|table| table.level).max()?;

    // The last row stays, because a start reads from it which batches have reached the tables.
    let last_row = tables.iter().map(|table| table.last).max()?;
    let before = settled.iter().map(|table| table.last + 1).max().unwrap_or(0).min(last_row);
    if upper.iter().any(|table| table.first < before) {
        return Some(Step::Remove { before });
    }

    let mut together: Vec<_> =
        upper.into_iter().filter(|table| table.level == level).chain(settled).collect();
    together.sort_by_key(|table| table.first);
    let overlap = together.windows(2).any(|pair| pair[1].first <= pair[0].last);
    Some(if overlap { Step::Merge } else { Step::Move { level } })
}

impl Embedded {
    /// Returns when all tables of `log` are in the last level.
    pub(super) fn flatten_log(&self) -> Result<()> {
        while let Some(step) = next_step(&self.log_tables()?) {
            match step {
                Step::Remove { before } => self.remove_from_upper_levels(before)?,
                // With this threshold, each level counts as too large.
                Step::Merge => self.merge_log(Leveled::default().with_l0_threshold(0), Edit::default())?,
                Step::Move { level } => self.merge_log(MoveDown(level, LAST_LEVEL), Edit::default())?,
            }
            std::thread::sleep(PAUSE);
        }
        Ok(())
    }

    /// Makes replacements of the rows before a position that are not in the last level, and then removes
    /// those rows.
    fn remove_from_upper_levels(&self, before: Seq) -> Result<()> {
        let mut tables = self.log_tables()?;
        tables.retain(|table| table.level != LAST_LEVEL);
        self.space.check(2 * tables.iter().map(|table| table.bytes).sum::<u64>(), Purpose::Store)?;

        // Copy the rows of all levels before removing any. The engine can move a row to another level at any
        // time.
        let version = self.keyspaces[LOG].tree.current_version();
        let upper = version.iter_levels().take(LAST_LEVEL.into());
        for table in upper.flat_map(|level| level.iter()).flat_map(|run| run.iter()) {
            self.replace_rows(table, before, |_, _| true)?;
        }
        drop(version);

        let levels: BTreeSet<_> =
            tables.iter().filter(|table| table.first < before).map(|table| table.level).collect();
        for level in levels {
            let old: Vec<_> =
                tables.iter().filter(|table| table.level == level).map(|table| table.path.clone()).collect();
            let edit = Edit { remove_before: before, ..Edit::default() };
            self.replace_tables(&self.keyspaces[LOG], &old, || self.merge_log(PullDown(level, level), edit))?;
        }
        Ok(())
    }

    /// Makes replacements of the rows of which a table has several versions. Reads all tables.
    pub(super) fn replace_repeated_rows(&self, pace: &Pace) -> Result<()> {
        let version = self.keyspaces[LOG].tree.current_version();
        for table in version.iter_tables() {
            pace.check().map_err(io_error(&self.path))?;
            // The versions of a row are adjacent in a table.
            self.replace_rows(table, Seq::MAX, |previous, seq| previous == seq)?;
        }
        Ok(())
    }

    /// Makes replacements of a table's rows before a position. `is_chosen` gets the positions of the previous
    /// row and of this one.
    fn replace_rows(&self, table: &Table, before: Seq, is_chosen: impl Fn(Seq, Seq) -> bool) -> Result<()> {
        let failed = |error: lsm_tree::Error| self.read_error(error.into());
        let mut chosen = Vec::new();
        let mut previous = 0;

        for row in table.scan().map_err(failed)? {
            let seq = codec::read_seq(&row.map_err(failed)?.key.user_key)
                .map_err(|error| self.malformed(&self.keyspaces[LOG], error))?;
            if seq >= before {
                break;
            }
            if is_chosen(previous, seq) {
                chosen.push(seq);
            }
            if chosen.len() == ROWS_PER_COMMIT {
                self.add_replacements(&std::mem::take(&mut chosen))?;
            }
            previous = seq;
        }
        self.add_replacements(&chosen)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(tables: &[(u8, Seq, Seq)]) -> Option<Step> {
        let table = |&(level, first, last)| LogTable { level, first, last, bytes: 0, path: "".into() };
        next_step(&tables.iter().map(table).collect::<Vec<_>>())
    }

    #[test]
    fn tables_after_the_last_level_are_moved_and_the_deepest_come_first() {
        assert_eq!(step(&[]), None);
        assert_eq!(step(&[(6, 1, 9), (6, 10, 19)]), None);
        assert_eq!(step(&[(0, 1, 9)]), Some(Step::Move { level: 0 }));
        assert_eq!(step(&[(0, 15, 29), (5, 10, 19), (6, 1, 9)]), Some(Step::Move { level: 5 }));
    }

    #[test]
    fn rows_before_the_end_of_the_last_level_are_removed_except_for_the_last_row() {
        assert_eq!(step(&[(0, 3, 19), (6, 1, 9)]), Some(Step::Remove { before: 10 }));
        assert_eq!(step(&[(0, 3, 9), (6, 1, 9)]), Some(Step::Remove { before: 9 }));
        assert_eq!(step(&[(0, 9, 9), (6, 1, 9)]), Some(Step::Merge));
    }

    #[test]
    fn tables_that_overlap_each_other_are_merged() {
        assert_eq!(step(&[(0, 15, 29), (0, 10, 19), (6, 1, 9)]), Some(Step::Merge));
    }
}
