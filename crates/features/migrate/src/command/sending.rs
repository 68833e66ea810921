//! Sends the rows of an input to the node, in batches. One thread reads while another one waits for the node.

use super::{Halt, Input, Run};
use crate::{
    batch::{Row, Task},
    input::{Entry, Place, Stopped},
};
use std::{
    sync::{
        atomic::{AtomicUsize, Ordering::Relaxed},
        mpsc,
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

impl Run<'_, '_> {
    pub(super) fn in_batches<T: Row>(
        &mut self,
        input: Input<'_, T>,
        mut handle: impl FnMut(&mut Self, Entries<T>) -> Result<(), String> + Send,
    ) -> Result<(), String> {
        let (sender, batches) = mpsc::sync_channel::<Entries<T>>(0);
        let limit = &AtomicUsize::new(self.node.batch_size());
        std::thread::scope(|scope| {
            let worker = scope.spawn(move || {
                for entries in batches {
                    let rows = entries
                        .iter()
                        .filter(|(_, of)| matches!(of, Entry::Row(_) | Entry::Decided(_)))
                        .count();
                    let last = entries.last().map(|(place, _)| place.at(place.line));
                    handle(self, entries)?;
                    self.terminal.advance(rows, last.as_ref());
                    limit.store(self.node.batch_size(), Relaxed);
                }
                Ok::<_, String>(())
            });
            let (mut entries, mut bytes, mut began) = (Vec::new(), 0, Instant::now());
            let read = input(&mut |place, entry| {
                bytes += size(&place, &entry);
                entries.push((place, entry));
                if entries.len() >= limit.load(Relaxed) || bytes >= BYTES || began.elapsed() >= LINGER {
                    sender.send(std::mem::take(&mut entries)).map_err(|_| Stopped)?;
                    (bytes, began) = (0, Instant::now());
                }
                Ok(())
            });
            // An error means that the worker has stopped, which its result says.
            let _ = sender.send(entries);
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

    fn send_batch<T: Row>(&mut self, entries: Entries<T>, is_examined: bool) -> Result<(), String> {
        let (mut rows, mut places) = (Vec::new(), Vec::new());
        let mut stated = Vec::new();
        for (place, entry) in entries {
            match entry {
                Entry::Row(row) => {
                    if !is_examined {
                        self.outcomes.show(&place, &row);
                    }
                    let columns = self.stated.of(&place, &row);
                    self.outcomes.remember(&row, if self.import.settings.is_strict { &columns } else { &[] });
                    stated.push(columns);
                    rows.push(row);
                    places.push((place, None));
                }
                Entry::Decided(outcome) => places.push((place, Some(outcome))),
                Entry::Remark(text) if !is_examined => self.terminal.say(format_args!("{place}: {text}")),
                Entry::Remark(_) | Entry::Doubt(..) | Entry::Columns(_) => {}
            }
        }
        let count = rows.len();
        let answer = self.node.send(self.outcomes.report.mode, &Task::Rows(T::batch(rows), stated), count)?;
        self.outcomes.report.add_links(answer.files, answer.other_hosts);
        self.link = self.link.take().or(answer.link);
        let mut outcomes = answer.outcomes.into_iter().enumerate();
        let mut differences = answer.differences.into_iter().peekable();
        for (place, decided) in places {
            if let Some(outcome) = decided {
                self.outcomes.add(place, outcome)?;
                continue;
            }
            let (at, outcome) = outcomes.next().ok_or("the answer of the node is incomplete")?;
            if let Some((_, text)) = differences.next_if(|(of, _)| *of == at) {
                self.outcomes.add_remaining(&place, text);
            }
            self.outcomes.add(place, outcome)?;
        }
        Ok(())
    }
}
