//! Sends the rows of an input to the node, in batches. One thread reads while another one waits for the node.
//!
//! An input yields *entries*: rows for the node, lines whose outcome is already decided, and remarks. Each
//! has a *place*, which is its file and line.

use super::{Halt, Input, Run};
use crate::{
    batch::{Outcome, Row, Task},
    input::{Entry, Place, Stopped},
};
use std::{
    sync::{
        atomic::{AtomicUsize, Ordering::Relaxed},
        mpsc::{self, SyncSender},
    },
    time::{Duration, Instant},
};

/// A batch ends after this many bytes.
const BYTES: usize = 2 << 20;
/// A slow input ends a batch after this time.
const LINGER: Duration = Duration::from_secs(1);

type Entries<T> = Vec<(Place, Entry<T>)>;

fn size<T: Row>(place: &Place, entry: &Entry<T>) -> usize {
    let fields = if let Entry::Row(row) = entry { row.fields() } else { Vec::new() };
    fields.iter().map(|(_, field)| field.text().len() + 1).chain(place.original.iter().map(String::len)).sum()
}

/// Reads the input, and passes its entries on in batches. `max_entries` can change meanwhile.
fn read_batches<T: Row>(
    input: Input<'_, T>,
    max_entries: &AtomicUsize,
    sender: &SyncSender<Entries<T>>,
) -> Result<(), Stopped> {
    let mut entries = Vec::new();
    let mut bytes = 0;
    let mut began = Instant::now();
    let read = input(&mut |place, entry| {
        bytes += size(&place, &entry);
        entries.push((place, entry));
        if entries.len() >= max_entries.load(Relaxed) || bytes >= BYTES || began.elapsed() >= LINGER {
            sender.send(std::mem::take(&mut entries)).map_err(|_| Stopped)?;
            bytes = 0;
            began = Instant::now();
        }
        Ok(())
    });

    // An error means that the worker has stopped, which its result says.
    let _ = sender.send(entries);
    read
}

/// A line of a batch that gets an outcome.
struct Line {
    place: Place,
    /// `None` if the node decides.
    decided: Option<Outcome>,
}

impl Run<'_, '_> {
    /// Reads the input on this thread, and calls `handle` for each batch on another one.
    pub(super) fn in_batches<T: Row>(
        &mut self,
        input: Input<'_, T>,
        mut handle: impl FnMut(&mut Self, Entries<T>) -> Result<(), String> + Send,
    ) -> Result<(), String> {
        let (sender, batches) = mpsc::sync_channel::<Entries<T>>(0);
        let max_entries = &AtomicUsize::new(self.node.batch_size());
        let work = move || -> Result<(), String> {
            for entries in batches {
                let rows = entries.iter().filter(|(_, entry)| entry.has_outcome()).count();
                let last = entries.last().map(|(place, _)| place.at(place.line));
                handle(self, entries)?;
                self.terminal.advance(rows, last.as_ref());
                max_entries.store(self.node.batch_size(), Relaxed);
            }
            Ok(())
        };

        std::thread::scope(|scope| {
            let worker = scope.spawn(work);
            let read = read_batches(input, max_entries, &sender);
            drop(sender);

            worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
            read.map_err(|Stopped| "the input was not read to its end".into())
        })
    }

    /// `examined`: the number of rows, if the input was examined.
    pub(super) fn send<T: Row>(&mut self, input: Input<'_, T>, examined: Option<u64>) -> Result<(), Halt> {
        self.terminal.begin(T::NAME, examined);
        self.in_batches(input, |run, entries| run.send_batch(entries, examined.is_some()))?;
        Ok(self.outcomes.settle_recalls()?)
    }

    /// If the input `is_examined`, its first rows have been shown already.
    fn send_batch<T: Row>(&mut self, entries: Entries<T>, is_examined: bool) -> Result<(), String> {
        let mut lines = Vec::new();
        let mut rows = Vec::new();
        let mut stated = Vec::new();
        for (place, entry) in entries {
            match entry {
                Entry::Row(row) => {
                    if !is_examined {
                        self.outcomes.show(&place, &row);
                    }
                    let columns = self.stated.of(&place, &row);
                    self.outcomes.remember(&row, &columns);
                    stated.push(columns);
                    rows.push(row);
                    lines.push(Line { place, decided: None });
                }
                Entry::Decided(outcome) => lines.push(Line { place, decided: Some(outcome) }),
                Entry::Remark(_) | Entry::Doubt(..) | Entry::Columns(_) => {}
            }
        }

        let count = rows.len();
        let answer = self.node.send(self.outcomes.report.mode, &Task::Rows(T::batch(rows), stated), count)?;

        self.outcomes.report.add_links(answer.files, answer.other_hosts);
        self.link = self.link.take().or(answer.link);
        self.report_lines(lines, answer.outcomes, answer.differences)
    }

    /// Reports the lines in the order of the input. `outcomes` and `differences` are the node's answer for
    /// those that were sent to it.
    fn report_lines(
        &mut self,
        lines: Vec<Line>,
        outcomes: Vec<Outcome>,
        differences: Vec<(usize, String)>,
    ) -> Result<(), String> {
        let mut outcomes = outcomes.into_iter().enumerate();
        let mut differences = differences.into_iter().peekable();
        for Line { place, decided } in lines {
            if let Some(outcome) = decided {
                self.outcomes.add(place, outcome)?;
                continue;
            }

            let (row, outcome) = outcomes.next().ok_or("the answer of the node is incomplete")?;
            if let Some((_, text)) = differences.next_if(|(differing_row, _)| *differing_row == row) {
                self.outcomes.add_remaining(&place, text);
            }
            self.outcomes.add(place, outcome)?;
        }
        Ok(())
    }
}
