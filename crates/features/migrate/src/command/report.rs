//! Counts the outcomes of an import, and shows its problems and its progress.

use crate::{
    batch::{Outcome, Reason},
    input::Place,
};
use std::{
    cmp::Reverse,
    collections::BTreeMap,
    fmt,
    io::{IsTerminal as _, Write as _, stderr},
    time::{Duration, Instant},
};

/// Time between two lines of progress: on a terminal, and elsewhere.
const EVERY: [Duration; 2] = [Duration::from_millis(200), Duration::from_secs(5)];

/// How many hosts of links are counted, and how many of them the summary names.
const COUNTED_HOSTS: usize = 10_000;
const NAMED_HOSTS: usize = 10;
const OTHERS: &str = "other hosts";

/// The result of an import. Its [`fmt::Display`] form is the summary.
#[derive(Debug)]
pub struct Report {
    /// What the rows are.
    name: &'static str,
    is_dry_run: bool,
    read: u64,
    imported: u64,
    present: u64,
    left_out: BTreeMap<Reason, u64>,
    without_file: u64,
    failed: u64,
    files: u64,
    /// The number of links that were not copied, by host.
    other_hosts: BTreeMap<String, u64>,
    /// Whether it has stopped before the end of the input.
    pub(super) is_incomplete: bool,
    began: Instant,
    shown: Instant,
    /// Whether the last line of the terminal shows the progress.
    has_progress: bool,
}

/// Ignores a closed pipe.
fn print(text: fmt::Arguments<'_>) {
    let _ = stderr().write_all(text.to_string().as_bytes());
}

impl Report {
    pub(super) fn new(name: &'static str, is_dry_run: bool) -> Self {
        Self {
            name,
            is_dry_run,
            read: 0,
            imported: 0,
            present: 0,
            left_out: BTreeMap::new(),
            without_file: 0,
            failed: 0,
            files: 0,
            other_hosts: BTreeMap::new(),
            is_incomplete: false,
            began: Instant::now(),
            shown: Instant::now(),
            has_progress: false,
        }
    }

    /// Why the import was not a full success.
    #[must_use]
    pub const fn problem(&self) -> Option<&'static str> {
        if self.is_incomplete {
            Some("the import has stopped. Run the same command again to continue it")
        } else if self.failed + self.without_file > 0 {
            Some(
                "there were errors, see above. Correct them and run the command again: it creates no duplicates",
            )
        } else {
            None
        }
    }

    pub(super) fn add(&mut self, place: &Place, outcome: &Outcome) {
        self.read += 1;
        match outcome {
            Outcome::Imported => self.imported += 1,
            Outcome::WithoutFile(why) => {
                self.imported += 1;
                self.without_file += 1;
                self.say(place, &format!("the message keeps its old link: {why}"));
            }
            Outcome::Present => self.present += 1,
            Outcome::LeftOut(reason) => *self.left_out.entry(*reason).or_default() += 1,
            Outcome::Failed(why) => {
                self.failed += 1;
                self.say(place, why);
            }
        }
    }

    pub(super) fn add_links(&mut self, copied: u64, other_hosts: BTreeMap<String, u64>) {
        self.files += copied;
        for (host, count) in other_hosts {
            let is_counted = self.other_hosts.len() < COUNTED_HOSTS || self.other_hosts.contains_key(&host);
            *self.other_hosts.entry(if is_counted { host } else { OTHERS.into() }).or_default() += count;
        }
    }

    pub(super) fn say(&mut self, place: &Place, text: &str) {
        self.clear_progress();
        print(format_args!("{place}: {text}\n"));
    }

    pub(super) fn stop(mut self, why: &str) -> Self {
        self.clear_progress();
        print(format_args!("hongyan: {why}\n"));
        Self { is_incomplete: true, ..self }
    }

    pub(super) fn show_progress(&mut self, place: &Place) {
        let is_terminal = stderr().is_terminal();
        if self.shown.elapsed() < EVERY[usize::from(!is_terminal)] {
            return;
        }
        self.clear_progress();
        let rate = self.read as f64 / self.began.elapsed().as_secs_f64();
        // A line that wraps could not be replaced.
        let place = place.to_string();
        let place = &place[place.ceil_char_boundary(place.len().saturating_sub(if is_terminal {
            36
        } else {
            usize::MAX
        }))..];
        let end = if is_terminal { "" } else { "\n" };
        print(format_args!("{} {}, {rate:.0} per second, at {place}{end}", self.read, self.name));
        (self.shown, self.has_progress) = (Instant::now(), is_terminal);
    }

    pub(super) fn clear_progress(&mut self) {
        if std::mem::take(&mut self.has_progress) {
            print(format_args!("\r\x1b[K"));
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let dry_run = if self.is_dry_run { " Dry run: nothing was changed." } else { "" };
        write!(
            f,
            "Read {} {} in {:.1} s.{dry_run}",
            self.read,
            self.name,
            self.began.elapsed().as_secs_f64()
        )?;
        let tense = if self.is_dry_run { "would be " } else { "" };
        write!(f, "\n{:>10} {tense}imported", self.imported)?;
        let mut line =
            |count: u64, text: &str| if count > 0 { write!(f, "\n{count:>10} {text}") } else { Ok(()) };
        line(self.present, "already there")?;
        for (reason, count) in &self.left_out {
            line(*count, &format!("left out: {reason}"))?;
        }
        line(self.files, &format!("files {tense}copied"))?;
        line(self.without_file, "imported without their files")?;
        line(self.failed, "failed")?;
        let mut hosts: Vec<_> = self.other_hosts.iter().filter(|(host, _)| *host != OTHERS).collect();
        hosts.sort_by_key(|(_, count)| Reverse(**count));
        let mut remaining: u64 = self.other_hosts.values().sum();
        for (host, count) in hosts.into_iter().take(NAMED_HOSTS) {
            line(*count, &format!("links to {host} are kept, see --files-from"))?;
            remaining -= count;
        }
        line(remaining, &format!("links to {OTHERS} are kept"))
    }
}
