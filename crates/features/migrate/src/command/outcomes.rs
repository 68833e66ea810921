//! Tells the operator what has become of each row: as lines, as JSON, or in the file of rejected rows.
//!
//! An *extra* is something that an earlier import has made and the table lacks. A *finding* is a line of a
//! verification's result.

use super::{Ending, Halt, Import, rejections::Rejections, report::Report, terminal::Terminal};
use crate::{
    batch::{Made, Mode, Outcome, Row},
    input::Place,
};
use serde_json::json;
use std::{
    collections::{BTreeMap, HashSet},
    hash::{BuildHasher as _, RandomState},
};

/// The rows that a dry run shows.
const SHOWN_ROWS: usize = 5;
/// The remaining differences that an import names.
const NAMED_DIFFERENCES: usize = 100;

pub(super) struct Outcomes<'a> {
    pub report: Report,
    import: &'a Import<'a>,
    terminal: &'a Terminal,
    rejections: Option<Rejections<'a>>,
    /// The columns of the imported table. Empty for messages, which are not a table.
    columns: Vec<&'static str>,
    /// For each column, the number of verified rows that have no value in it.
    not_compared: BTreeMap<&'static str, u64>,
    hasher: RandomState,
    /// The hashes of what the rows create, such as memberships, to recognise extras and recalls.
    in_input: HashSet<u64>,
    /// Rows whose messages the node has as recalled. They are judged at the end, because their recalls can
    /// still follow in the input.
    recalled: Vec<(Place, Made)>,
    shown_rows: usize,
    /// The number of rows that still differ after their import.
    remaining_rows: u64,
    /// Those of their differences that were printed.
    named_differences: HashSet<String>,
    /// Whether the JSON array of findings has an element.
    has_listed: bool,
}

impl<'a> Outcomes<'a> {
    pub fn new(
        import: &'a Import<'a>,
        terminal: &'a Terminal,
        name: &'static str,
        columns: &[&'static str],
    ) -> Self {
        if import.is_json {
            terminal.print(r#"{"differences":["#);
        }
        Self {
            report: Report::new(name, import.settings.mode),
            import,
            terminal,
            rejections: import.rejected.map(|path| Rejections::new(path, columns)),
            columns: columns.into(),
            not_compared: BTreeMap::new(),
            hasher: RandomState::new(),
            in_input: HashSet::new(),
            recalled: Vec::new(),
            shown_rows: 0,
            remaining_rows: 0,
            named_differences: HashSet::new(),
            has_listed: false,
        }
    }

    /// In a dry run, shows how the first rows are understood.
    pub fn show(&mut self, place: &Place, row: &impl Row) {
        if self.import.settings.mode == Mode::DryRun && self.shown_rows < SHOWN_ROWS {
            self.shown_rows += 1;
            let fields: Vec<_> = row.fields().iter().map(|(name, field)| format!("{name} {field}")).collect();
            self.terminal.say(format_args!("{place}: read as {}", fields.join(", ")));
        }
    }

    /// Notes what a row makes, and which of its columns a verification cannot compare. `stated`: the columns
    /// that are compared even if they are empty.
    pub fn remember(&mut self, row: &impl Row, stated: &[String]) {
        let is_table = !self.columns.is_empty();
        if is_table || self.report.mode == Mode::Verify {
            self.in_input.extend(row.made().iter().map(|made| self.hasher.hash_one(made)));
        }

        if is_table && self.report.mode == Mode::Verify {
            let fields = row.fields();
            let has_value =
                |column: &str| fields.iter().any(|(name, field)| *name == column && !field.is_empty());
            for column in &self.columns {
                let is_compared = has_value(column) || stated.iter().any(|name| name == column);
                if !is_compared {
                    *self.not_compared.entry(column).or_default() += 1;
                }
            }
        }
    }

    pub fn is_in_input(&self, made: &Made) -> bool {
        self.in_input.contains(&self.hasher.hash_one(made))
    }

    pub fn add(&mut self, place: Place, outcome: Outcome) -> Result<(), String> {
        if let Outcome::Recalled(recall) = outcome {
            self.recalled.push((place, recall));
            return Ok(());
        }
        self.report.add(&outcome);
        match &outcome {
            Outcome::WithoutFile(why) => {
                self.terminal.say(format_args!("{place}: the message keeps its old link: {why}"));
            }
            Outcome::Missing(text) => self.list("missing", Some(&place), text),
            Outcome::Different(text) => self.list("different", Some(&place), text),
            Outcome::Failed(why) if self.report.mode == Mode::Verify => {
                self.list("failed", Some(&place), why);
            }
            Outcome::Failed(why) => {
                self.terminal.say(format_args!("{place}: {why}"));
                if let Some(file) = &mut self.rejections {
                    file.add(&place, why).map_err(|error| format!("{}: {error}", file.path.display()))?;
                }
            }
            Outcome::Imported | Outcome::Present | Outcome::LeftOut(_) | Outcome::Recalled(_) => {}
        }
        Ok(())
    }

    /// Judges the rows in `recalled`, after all of the input: each is right if the input has its recall.
    pub fn settle_recalls(&mut self) -> Result<(), String> {
        for (place, recall) in std::mem::take(&mut self.recalled) {
            let different = || Outcome::Different(format!("{recall} is in force, but not in the input"));
            self.add(place, if self.is_in_input(&recall) { Outcome::Present } else { different() })?;
        }
        Ok(())
    }

    /// Reports how a row still differs after its import.
    pub fn add_remaining(&mut self, place: &Place, text: String) {
        // The dry run before the import of a complete table would say the same.
        if self.report.mode != self.import.settings.mode {
            return;
        }

        self.remaining_rows += 1;
        let named = &mut self.named_differences;
        if named.len() < NAMED_DIFFERENCES && !named.contains(&text) {
            self.terminal.say(format_args!("{place}: stays different: {text}"));
            named.insert(text);
        }
    }

    pub fn add_extra(&mut self, made: &Made) {
        self.report.counts.extra += 1;
        self.list("extra", None, &format!("{made} was imported earlier, and is not in the table"));
    }

    /// Reports a finding that belongs to no row.
    pub fn add_failed_check(&mut self, text: &str) {
        self.report.counts.failed += 1;
        self.list("failed", None, text);
    }

    /// Prints a finding of a verification.
    fn list(&mut self, kind: &str, place: Option<&Place>, text: &str) {
        if self.import.is_json {
            let separator = if std::mem::replace(&mut self.has_listed, true) { ',' } else { ' ' };
            let (file, line) = place.map(|place| (&*place.file, place.line)).unzip();
            let finding = json!({ "kind": kind, "file": file, "line": line, "text": text });
            self.terminal.print(format_args!("{separator}{finding}"));
        } else {
            let place = place.map_or_default(|place| format!("{place}: "));
            self.terminal.print(format_args!("{place}{kind}: {text}"));
        }
    }

    /// Prints the last remarks, and returns how the command has ended. `halt`: why it has ended early.
    pub fn finish(self, halt: Option<&Halt>) -> Ending {
        self.say_last_remarks();

        let problem = match halt {
            Some(Halt::Refused(why)) => Some(format!("{why}. Nothing was changed")),
            Some(Halt::Interrupted(why)) => {
                Some(format!("{why}. The command has stopped. Run it again to continue"))
            }
            None => self.report.problem().map(String::from),
        };
        let summary = match halt {
            _ if self.import.is_json => Some(self.end_of_json(problem.as_deref())),
            Some(Halt::Refused(_)) => None,
            Some(Halt::Interrupted(_)) | None => Some(self.report.to_string()),
        };
        Ending { summary, problem }
    }

    fn say_last_remarks(&self) {
        if self.remaining_rows > 0 {
            self.terminal.say(format_args!(
                "Rows that stay different: {}. An import keeps what was changed here. \
                 --verify lists all",
                self.remaining_rows
            ));
        }
        if let Some(file) = self.rejections.as_ref().filter(|file| file.count > 0) {
            self.terminal.say(format_args!("Rejected rows in {}: {}", file.path.display(), file.count));
        }
        if !self.not_compared.is_empty() && !self.import.is_json {
            let columns: Vec<_> =
                self.not_compared.iter().map(|(column, rows)| format!("{column} in {rows}")).collect();
            self.terminal
                .say(format_args!("Not compared, because rows have no value: {}", columns.join(", ")));
        }
    }

    /// Closes the array of findings that [`Self::new`] has opened, and adds the totals.
    fn end_of_json(&self, problem: Option<&str>) -> String {
        format!(
            r#"],"counts":{},"notCompared":{},"ok":{},"error":{}}}"#,
            self.report.json(),
            json!(self.not_compared),
            problem.is_none(),
            json!(problem)
        )
    }
}
