//! Sends the rows of an input to the node, in batches. One thread reads while another one waits for the node.

mod report;

pub use report::Report;

use crate::{
    batch::{self, Answer, Row, Settings},
    input::{Entry, Place, Sink, Stopped},
};
use bytes::Bytes;
use hongyan_core::log::Vector;
use hongyan_http::{Client, Options, http::Request};
use std::{
    net::SocketAddr,
    num::NonZeroU32,
    sync::mpsc,
    time::{Duration, Instant},
};
use tokio::runtime::Handle;

/// Limits of a batch: its entries, and their size in bytes. With files to copy, batches are smaller, so that progress is visible.
const ROWS: usize = 2_000;
const ROWS_WITH_FILES: usize = 100;
const BYTES: usize = 2 << 20;
/// A slow input sends a batch after this time.
const LINGER: Duration = Duration::from_secs(1);
/// How long a batch is repeated while the node is busy or restarts, and the pause between attempts.
const PATIENCE: Duration = Duration::from_secs(60);
const PAUSE: Duration = Duration::from_millis(500);

/// How to reach the node.
#[derive(Clone)]
pub struct Admin {
    /// Its admin address.
    pub address: SocketAddr,
    /// The name and value of the header that it requires.
    pub header: (&'static str, String),
}

/// An import.
pub struct Import<'a> {
    /// What the node gets with each batch.
    pub settings: Settings,
    /// Finds the node. Its token changes when it restarts.
    pub admin: &'a (dyn Fn() -> Result<Admin, String> + Sync),
    /// Most rows per second.
    pub limit: Option<NonZeroU32>,
    /// Runs the requests.
    pub runtime: Handle,
}

type Entries<T> = Vec<(Place, Entry<T>)>;

/// Why a batch has no answer.
enum Unanswered {
    Temporary(String),
    Refused(String),
}

impl Import<'_> {
    /// Imports all rows that `input` passes to its sink. Problems and progress go to standard error.
    pub fn run<T: Row>(&self, input: impl FnOnce(Sink<'_, T>) -> Result<(), Stopped>) -> Report {
        let (sender, batches) = mpsc::sync_channel(1);
        let limit = if self.settings.copying.hosts.is_empty() { ROWS } else { ROWS_WITH_FILES };
        std::thread::scope(|scope| {
            let worker = scope.spawn(|| self.send_all(batches));
            let (mut entries, mut bytes, mut began) = (Vec::new(), 0, Instant::now());
            let read = input(&mut |place, entry| {
                bytes += if let Entry::Row(row) = &entry { row.size() } else { 0 };
                entries.push((place, entry));
                if entries.len() >= limit || bytes >= BYTES || began.elapsed() >= LINGER {
                    sender.send(std::mem::take(&mut entries)).map_err(|_| Stopped)?;
                    (bytes, began) = (0, Instant::now());
                }
                Ok(())
            });
            // An error means that the worker has stopped, which its report says.
            let _ = sender.send(entries);
            drop(sender);
            let mut report = worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
            report.is_incomplete |= read.is_err();
            report
        })
    }

    fn send_all<T: Row>(&self, batches: mpsc::Receiver<Entries<T>>) -> Report {
        let client = Client::new(Options::default());
        let mut report = Report::new(T::NAME, self.settings.dry_run);
        // There is no wait for a node that is not running at the start.
        if let Err(why) = self.send(&client, T::batch(Vec::new()), Duration::ZERO) {
            return report.stop(&why);
        }
        let (mut stored, mut due) = (Vector::default(), Instant::now());
        for entries in batches {
            let (mut rows, mut places) = (Vec::new(), Vec::new());
            for (place, entry) in entries {
                match entry {
                    Entry::Row(row) => {
                        rows.push(row);
                        places.push((place, None));
                    }
                    Entry::Decided(outcome) => places.push((place, Some(outcome))),
                    Entry::Remark(text) => report.say(&place, &text),
                }
            }
            let count = rows.len();
            std::thread::sleep(due.saturating_duration_since(Instant::now()));
            due = Instant::now()
                + self.limit.map_or(Duration::ZERO, |limit| Duration::from_secs(count as u64) / limit.get());
            let answer = match self.send(&client, T::batch(rows), PATIENCE) {
                Ok(answer) if answer.outcomes.len() == count => answer,
                Ok(_) => return report.stop("the answer of the node is incomplete"),
                Err(why) => return report.stop(&why),
            };
            if !answer.stored.includes(&stored) {
                return report.stop("the node has lost data during the import");
            }
            stored = answer.stored;
            report.add_links(answer.files, answer.other_hosts);
            let mut outcomes = answer.outcomes.into_iter();
            for (place, decided) in &mut places {
                if let Some(outcome) = decided.take().or_else(|| outcomes.next()) {
                    report.add(place, &outcome);
                }
            }
            if let Some((place, _)) = places.last() {
                report.show_progress(place);
            }
        }
        report.clear_progress();
        report
    }

    /// Repeats the batch while the node is busy, and for `patience` while it is not reachable.
    fn send(&self, client: &Client, rows: batch::Rows, patience: Duration) -> Result<Answer, String> {
        let body =
            Bytes::from(postcard::to_stdvec(&(&self.settings, rows)).map_err(|error| error.to_string())?);
        let mut failed: Option<Instant> = None;
        loop {
            let (why, patience) = match self.attempt(client, body.clone()) {
                Ok(Ok(answer)) => return Ok(answer),
                Ok(Err(Unanswered::Refused(why))) => return Err(why),
                Ok(Err(Unanswered::Temporary(why))) => (why, PATIENCE),
                Err(why) => (why, patience),
            };
            if failed.get_or_insert_with(Instant::now).elapsed() >= patience {
                return Err(why);
            }
            std::thread::sleep(PAUSE);
        }
    }

    /// The outer error means that the node is not reachable.
    fn attempt(&self, client: &Client, body: Bytes) -> Result<Result<Answer, Unanswered>, String> {
        let Admin { address, header: (name, token) } = (self.admin)()?;
        let request =
            Request::post(format!("http://{address}{}", batch::PATH)).header(name, token).body(body);
        // The node limits the time of each download.
        let timeout = if self.settings.copying.hosts.is_empty() { PATIENCE } else { Duration::MAX };
        let sent = client.send(request.map_err(|error| error.to_string())?, timeout, batch::MAX_BYTES);
        let response =
            self.runtime.block_on(sent).map_err(|error| format!("the node at {address}: {error}"))?;
        let text = || String::from_utf8_lossy(response.body()).into_owned();
        let other_version =
            || Unanswered::Refused("the node runs another version of Hongyan than this command".into());
        Ok(match response.status().as_u16() {
            200 => postcard::from_bytes(response.body()).map_err(|_| other_version()),
            403 => return Err(text()),
            404 => Err(other_version()),
            503 => Err(Unanswered::Temporary(text())),
            _ => Err(Unanswered::Refused(text())),
        })
    }
}
