//! The steps of `hongyan migrate`: it examines a table, sends its rows, and lists or withdraws what the table
//! lacks.
//!
//! The examination reads the whole table before anything is written, and collects *doubts*: signs that values
//! do not mean what they say. An *extra* is something that an earlier import has made and the table lacks.
//! `--complete` withdraws the extras.

mod address;
mod connection;
mod examination;
mod outcomes;
mod rejections;
mod report;
mod sending;
mod stated;
mod terminal;

use crate::{
    batch::{Field, Made, Mode, Outcome, Row, Sent, Settings, Task, What},
    input::{
        Entry, Options, Sink, Source, Stopped,
        doubts::{Cause, Doubt},
        rows::{self, Table},
    },
};
use connection::Connection;
use examination::{Examination, Reference};
use hongyan_support::hints;
use outcomes::Outcomes;
use stated::Stated;
use std::{net::SocketAddr, num::NonZeroU32, path::Path};
use terminal::Terminal;
use tokio::runtime::Handle;

/// How many withdrawals are named before the confirmation.
const NAMED_WITHDRAWALS: usize = 10;

/// How to reach the node.
#[derive(Clone)]
pub struct Admin {
    /// Its admin address.
    pub address: SocketAddr,
    /// The name and value of the header that it requires.
    pub header: (&'static str, String),
}

/// An import or a verification.
#[expect(clippy::struct_excessive_bools, reason = "they are independent flags")]
pub struct Import<'a> {
    /// What the node gets with each batch.
    pub settings: Settings,
    /// Finds the node. Its token changes when it restarts.
    pub admin: &'a (dyn Fn() -> Result<Admin, String> + Sync),
    /// Most rows per second.
    pub limit: Option<NonZeroU32>,
    /// Whether it slows down while users chat.
    pub yields: bool,
    /// Whether ids that look rounded are right.
    pub trusts_ids: bool,
    /// The doubts that cause only a warning, see [`allowable_doubts`](crate::input::allowable_doubts).
    pub allowed: &'a [String],
    /// Whether it withdraws without asking.
    pub is_confirmed: bool,
    /// Whether the result of a verification is JSON.
    pub is_json: bool,
    /// The new file for the rows that fail.
    pub rejected: Option<&'a Path>,
    /// Runs the requests.
    pub runtime: Handle,
}

/// How a command has ended.
pub struct Ending {
    /// The rest of its standard output.
    pub summary: Option<String>,
    /// Why it was not a full success.
    pub problem: Option<String>,
}

/// Why a command ends early.
enum Halt {
    /// It has changed nothing.
    Refused(String),
    /// It can be continued.
    Interrupted(String),
}

impl From<String> for Halt {
    fn from(why: String) -> Self {
        Self::Interrupted(why)
    }
}

/// Passes all entries to a sink.
type Input<'a, T> = &'a mut dyn FnMut(Sink<'_, T>) -> Result<(), Stopped>;

impl Import<'_> {
    /// Handles the messages that `read` finds. It is called once, with the `tables` of conversations after
    /// their examination. Logs have no tables. `url` is the address that the operator has named for copied files.
    pub fn messages(
        &self,
        tables: &mut [Source],
        options: &Options,
        mut read: impl FnMut(&mut [Source], Sink<'_, Sent>) -> Result<(), Stopped>,
        url: Option<&str>,
    ) -> Ending {
        self.run(Sent::NAME, &[], &mut |run| {
            run.examine::<Sent>(&mut |sink| {
                tables
                    .iter_mut()
                    .try_for_each(|table| rows::CONVERSATIONS.read_without_rows(table, options, sink))
            })?;

            // An import warns before it writes links. A verification first has to find a link.
            let is_verification = self.settings.mode == Mode::Verify;
            if !is_verification && let Some(url) = url {
                run.check_address(url);
            }
            run.send::<Sent>(&mut |sink| read(tables, sink), None)?;
            if is_verification && let Some(url) = url {
                run.check_address(url);
            }
            Ok(())
        })
    }

    /// Handles the rows of a table, which can consist of several files.
    pub fn table<T: Row>(&self, table: &Table<T>, sources: &mut [Source], options: &Options) -> Ending {
        let input: Input<'_, T> =
            &mut |sink| sources.iter_mut().try_for_each(|source| table.read(source, options, sink));
        self.run(T::NAME, &table.names().collect::<Vec<_>>(), &mut |run| {
            let total = run.examine(input)?;
            if self.settings.is_complete {
                return run.complete(input, total);
            }
            run.send(input, Some(total))?;
            if self.settings.mode == Mode::Verify {
                run.each_extra::<T>(|outcomes, made| outcomes.add_extra(&made))?;
            } else if run.outcomes.report.has_excluded_rows() {
                run.name_remaining::<T>()?;
            }
            Ok(())
        })
    }

    fn run(
        &self,
        name: &'static str,
        columns: &[&'static str],
        steps: &mut dyn FnMut(&mut Run<'_, '_>) -> Result<(), Halt>,
    ) -> Ending {
        let terminal = &Terminal::new();
        terminal.begin(name, None);
        let mut outcomes = Outcomes::new(self, terminal, name, columns);
        let result = Connection::open(self, terminal).map_err(Halt::Refused).and_then(|node| {
            steps(&mut Run {
                import: self,
                terminal,
                node,
                outcomes: &mut outcomes,
                link: None,
                stated: Stated::default(),
            })
        });
        terminal.end();
        outcomes.finish(result.as_ref().err())
    }
}

/// A command that is connected to its node.
struct Run<'a, 'b> {
    import: &'a Import<'a>,
    terminal: &'a Terminal,
    node: Connection<'a>,
    outcomes: &'b mut Outcomes<'a>,
    /// See [`Answer::link`](crate::batch::Answer::link).
    link: Option<(String, [u8; 32])>,
    stated: Stated,
}

impl Run<'_, '_> {
    /// Reports the doubts about a table, and returns the number of its rows.
    fn examine<T: Row>(&mut self, input: Input<'_, T>) -> Result<u64, Halt> {
        self.terminal.begin("examined", None);
        let mut examination = Examination::default();
        let mut total = 0;
        let mut is_refused = false;
        self.in_batches(input, |run, entries| {
            for (place, entry) in entries {
                total += u64::from(entry.has_outcome());
                match entry {
                    Entry::Row(row) => {
                        run.outcomes.show(&place, &row);
                        examination.add(&place, &row);
                        run.stated.add(&row);
                    }
                    Entry::Columns(names) => run.stated.add_columns(&place, names),
                    Entry::Decided(outcome @ Outcome::Failed(_)) => {
                        is_refused = true;
                        run.outcomes.add(place, outcome)?;
                    }
                    Entry::Decided(_) => {}
                    // A file of rows that an earlier import has rejected is a problem only for `--complete`.
                    Entry::Doubt(Doubt(Cause::Rejected, _), _) if !run.import.settings.is_complete => {}
                    Entry::Remark(text) => run.terminal.say(format_args!("{place}: {text}")),
                    Entry::Doubt(doubt, value) => examination.doubt(doubt, &place, value),
                }
            }
            run.look_up(&mut examination)
        })?;

        for (doubt, cases) in examination.finish() {
            let is_grave = self.is_grave(doubt.0);
            self.terminal.say(format_args!("{}: {doubt}{cases}", if is_grave { "error" } else { "warning" }));
            if is_grave && let Some(name) = doubt.0.name() {
                self.terminal.say(format_args!("  If these rows are right, add --allow {name}"));
            }
            is_refused |= is_grave;
        }
        if is_refused { Err(Halt::Refused("the table is refused, see above".into())) } else { Ok(total) }
    }

    /// Whether a doubt keeps the table from being imported. Each does, unless the operator has allowed it.
    fn is_grave(&self, cause: Cause) -> bool {
        let is_trusted = cause == Cause::Merged && self.import.trusts_ids;
        let is_allowed = self.import.allowed.iter().any(|name| Some(name.as_str()) == cause.name());
        !is_trusted && !is_allowed
    }

    /// Asks the node about the users whom the latest rows mention, and notes the unknown ones.
    fn look_up(&mut self, examination: &mut Examination) -> Result<(), String> {
        let references = std::mem::take(&mut examination.references);
        let ids = references.iter().map(|reference| reference.id.clone()).collect();
        let answer = self.node.ask(&Task::LookUp(ids))?;
        for Reference { place, column, id } in answer.absent.into_iter().filter_map(|at| references.get(at)) {
            examination.doubt(Doubt(Cause::Absent, (*column).into()), place, Field::User(id));
        }
        Ok(())
    }

    /// Calls `each` for every imported record that is unchanged here and missing from the table. Send the
    /// table first.
    fn each_extra<T: Row>(&mut self, mut each: impl FnMut(&mut Outcomes<'_>, Made)) -> Result<(), String> {
        self.terminal.begin("listed", None);
        let mut after = None;
        loop {
            let page = self.node.ask(&Task::List(T::MAKES, after))?;
            self.terminal.advance(page.made.len(), None);
            let mut lacking = page.made;
            lacking.retain(|made| !self.outcomes.is_in_input(made));
            // The list also has members who stay because of their roles, and users who were removed. A
            // withdrawal in `Mode::Verify` writes nothing, and filters these out.
            if matches!(T::MAKES, What::Membership | What::User) && !lacking.is_empty() {
                lacking = self.node.send(Mode::Verify, &Task::Withdraw(lacking), 0)?.made;
            }
            lacking.into_iter().for_each(|made| each(self.outcomes, made));
            after = page.next;
            if after.is_none() {
                return Ok(());
            }
        }
    }

    /// Says what an earlier import has made of the rows that are now left out. Leaving a row out withdraws
    /// nothing.
    fn name_remaining<T: Row>(&mut self) -> Result<(), String> {
        let mut count = 0;
        let mut named = String::new();
        self.each_extra::<T>(|_, made| {
            count += 1;
            if count <= NAMED_WITHDRAWALS {
                named += &format!("\n  {made}");
            }
        })?;

        if count > 0 {
            let remedy = match T::MAKES {
                What::User | What::Profile => "To end the access of a user, run: hongyan user remove",
                _ => "--complete withdraws them",
            };
            let text = format!(
                "warning: {count} were imported earlier, and stay although the table leaves them out or lacks them"
            );
            self.terminal.say(format_args!("{text}. --verify lists all. {}{named}", hints::adapt(remedy)));
        }
        Ok(())
    }

    /// Imports a complete table, and withdraws what it lacks. A dry run finds the extras first, so that the
    /// operator can confirm them before anything is written.
    fn complete<T: Row>(&mut self, input: Input<'_, T>, total: u64) -> Result<(), Halt> {
        self.outcomes.report.restart(Mode::DryRun);
        self.send(input, Some(total))?;
        self.check_is_complete()?;

        let mut extra = Vec::new();
        self.each_extra::<T>(|_, made| extra.push(made))?;
        self.announce(&extra);
        if self.import.settings.mode == Mode::DryRun {
            self.outcomes.report.counts.extra = extra.len() as u64;
            return Ok(());
        }
        self.confirm_withdrawal(extra.len())?;

        self.outcomes.report.restart(Mode::Import);
        self.send(input, Some(total))?;
        if self.outcomes.report.counts.failed > 0 {
            return Err(Halt::Interrupted("rows have failed, so nothing was withdrawn".into()));
        }
        Ok(self.withdraw(extra)?)
    }

    /// Refuses a table whose dry run shows that it cannot be complete.
    fn check_is_complete(&self) -> Result<(), Halt> {
        let counts = &self.outcomes.report.counts;
        if counts.failed > 0 {
            return Err(Halt::Refused("a table with failed rows is not complete, see above".into()));
        }
        if counts.imported + counts.present == 0 {
            let why =
                "the table is empty, or all its rows are left out, so --complete would withdraw everything";
            return Err(Halt::Refused(why.into()));
        }
        Ok(())
    }

    fn confirm_withdrawal(&self, count: usize) -> Result<(), Halt> {
        if count == 0 || self.import.is_confirmed || self.terminal.confirm("Withdraw them?") {
            return Ok(());
        }
        Err(Halt::Refused(format!("{count} would be withdrawn. Confirm that with --yes")))
    }

    fn announce(&self, extra: &[Made]) {
        if !extra.is_empty() {
            self.terminal.say(format_args!("To be withdrawn, because the table lacks them: {}", extra.len()));
        }
        for made in extra.iter().take(NAMED_WITHDRAWALS) {
            self.terminal.say(format_args!("  {made}"));
        }
        if extra.len() > NAMED_WITHDRAWALS {
            self.terminal.say("  and more. --verify lists all");
        }
        if extra.first().is_some_and(|made| made.what == What::Membership) {
            self.terminal.say(
                "Version 0.3 has not recorded if the back end added one of them again. \
                 Repeat such calls first.",
            );
        }
    }

    fn withdraw(&mut self, extra: Vec<Made>) -> Result<(), String> {
        self.terminal.begin("withdrawn", Some(extra.len() as u64));
        let mut extra = extra.into_iter();
        while extra.len() > 0 {
            let part: Vec<_> = extra.by_ref().take(self.node.batch_size()).collect();
            let count = part.len();
            let answer = self.node.send(Mode::Import, &Task::Withdraw(part), count)?;
            self.outcomes.report.counts.extra += answer.made.len() as u64;
            self.terminal.advance(count, None);
        }
        Ok(())
    }
}
