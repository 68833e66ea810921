//! What a scrub remembers, when the next one is due, and which tables it reads.
//!
//! A *check* is one run over some of the tables. An interrupted scrub continues after the last table that it
//! has read.

use hongyan_backup::Damage;
use hongyan_core::{model::Timestamp, time};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    time::Duration,
};

/// The status names at most this many files. `hongyan verify` names all.
const MAX_PROBLEMS: usize = 5;
const MIN_PAUSE: Duration = Duration::from_secs(1);

/// The content of `scrub.json`. It is in the store's directory, so a new store has a new one. Its paths are
/// relative to that directory.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct State {
    /// When the last scrub ended, in seconds since 1970.
    pub finished: Option<u64>,
    /// The last table that the current scrub has read. `None` between two scrubs.
    pub reached: Option<PathBuf>,
    /// What is wrong with each damaged file.
    pub damage: BTreeMap<PathBuf, String>,
    /// A read has failed, and no damaged file explains it. The next whole scrub clears it.
    pub failed_read: Option<String>,
}

/// Which tables a check reads.
#[derive(Clone, Copy, PartialEq)]
pub enum Tables {
    All,
    /// The tables that the current scrub has not reached.
    Remaining,
    Damaged,
    None,
}

impl State {
    /// `every` is `store.scrub`, where zero turns regular scrubs off. `now` is in seconds since 1970.
    pub fn is_due(&self, every: Duration, now: u64) -> bool {
        if self.failed_read.is_some() {
            return true;
        }
        if every.is_zero() {
            return false;
        }

        let is_interrupted = self.reached.is_some();
        let is_old =
            time::is_due(self.finished.map(Timestamp::from_seconds), every, Timestamp::from_seconds(now));
        is_interrupted || is_old
    }

    /// Whether a check of `which` tables reads this one. Tables are read in the order of their names.
    pub fn selects(&self, which: Tables, table: &Path) -> bool {
        match which {
            Tables::All => true,
            Tables::Remaining => self.reached.as_deref().is_none_or(|reached| table > reached),
            Tables::Damaged => self.damage.contains_key(table),
            Tables::None => false,
        }
    }

    /// Ends a scrub. `is_whole`: whether it has read all tables in one go.
    pub fn finish(&mut self, now: u64, is_whole: bool) {
        self.finished = Some(now);
        self.reached = None;
        if is_whole {
            self.failed_read = None;
        }
    }

    /// The damaged files of the store in `directory`.
    pub fn damage_in(&self, directory: &Path) -> Vec<Damage> {
        self.damage
            .iter()
            .map(|(file, what)| Damage { file: directory.join(file), what: what.clone() })
            .collect()
    }

    /// One sentence for each finding.
    pub fn problems(&self, node: &str, directory: &Path) -> Vec<String> {
        let damage = self.damage_in(directory);
        let mut problems = Vec::new();
        for file in damage.iter().take(MAX_PROBLEMS) {
            problems.push(format!("{node} has a damaged file: {file}. See docs/damage.md"));
        }
        if damage.len() > MAX_PROBLEMS {
            problems
                .push(format!("{node} has {} damaged files. List them with: hongyan verify", damage.len()));
        }

        if let Some(why) = &self.failed_read {
            problems.push(format!("{node} could not read its store: {why}. Check its disk"));
        }
        problems
    }
}

/// The `usual` pause before the next look at the schedule, or a shorter one if `store.scrub` is shorter.
pub fn pause(usual: Duration, every: Duration) -> Duration {
    if every.is_zero() { usual } else { usual.min(every).max(MIN_PAUSE) }
}

/// The node serves nobody while it rebuilds tables from the log. With a longer log, that time would harm more
/// users than the damage does.
const MAX_ITEMS_TO_DERIVE: u64 = 10_000_000;

/// Whether a node that still works restarts in order to rebuild its damaged tables from the log.
///
/// * `is_derived`: all damaged files hold only data that can be computed from the log.
/// * `items`: the length of the log.
pub const fn restarts_to_derive(is_derived: bool, has_space: bool, items: u64) -> bool {
    is_derived && has_space && items <= MAX_ITEMS_TO_DERIVE
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_working_node_restarts_only_if_it_will_soon_be_whole() {
        assert!(restarts_to_derive(true, true, 10_000_000));
        assert!(!restarts_to_derive(true, true, 10_000_001));
        assert!(!restarts_to_derive(true, false, 1));
        assert!(!restarts_to_derive(false, true, 1));
    }

    const EVERY: Duration = Duration::from_secs(100);

    fn finished(at: u64) -> State {
        State { finished: Some(at), ..State::default() }
    }

    #[test]
    fn a_scrub_is_due_after_its_period_even_if_the_clock_was_set_back() {
        assert!(State::default().is_due(EVERY, 1_000));
        assert!(!finished(1_000).is_due(EVERY, 1_099));
        assert!(finished(1_000).is_due(EVERY, 1_100));
        assert!(finished(1_000).is_due(EVERY, 900));
        assert!(!State::default().is_due(Duration::ZERO, 1_000));
    }

    #[test]
    fn an_interrupted_scrub_continues_after_its_last_table() {
        let state = State { reached: Some("tables/4".into()), ..finished(1_000) };
        assert!(state.is_due(EVERY, 1_001));

        let is_read = |table: &str| state.selects(Tables::Remaining, Path::new(table));
        assert_eq!(["tables/3", "tables/4", "tables/5"].map(is_read), [false, false, true]);
        assert!(finished(1_000).selects(Tables::Remaining, Path::new("tables/3")));
    }

    #[test]
    fn a_failed_read_causes_scrubs_until_a_whole_one_has_ended() {
        let mut state = State { failed_read: Some("I/O error".into()), ..finished(1_000) };
        state.finish(1_001, false);
        assert!(state.is_due(Duration::ZERO, 1_002), "even if regular scrubs are off");

        state.finish(1_003, true);
        assert!(!state.is_due(EVERY, 1_004));
    }

    #[test]
    fn the_status_names_five_damaged_files_and_counts_the_rest() {
        let damage = (1..=7).map(|table| (PathBuf::from(table.to_string()), "bad".to_owned())).collect();
        let problems = State { damage, ..State::default() }.problems("east", Path::new("/db"));

        assert_eq!(problems.len(), 6);
        assert_eq!(problems[0], "east has a damaged file: /db/1: bad. See docs/damage.md");
        assert_eq!(problems[5], "east has 7 damaged files. List them with: hongyan verify");
    }

    #[test]
    fn a_short_period_shortens_the_pauses() {
        let usual = Duration::from_secs(600);
        assert_eq!(pause(usual, Duration::ZERO), usual);
        assert_eq!(pause(usual, EVERY), EVERY);
        assert_eq!(pause(usual, Duration::from_millis(10)), MIN_PAUSE);
    }
}
