//! `hongyan status`: show the status of the local node and its cluster.
//!
//! Exit codes: 0 no problems; 1 there are problems, or the node cannot be reached.

mod links;
pub(super) mod notes;

use super::{UsageError, http, output};
use crate::node::status::{Link, MAX_LAG, Peer, State, Status, Summary};
use anyhow::{Context as _, bail};
use clap::Args;
use hongyan_config::Config;
use hongyan_support::hints;
use std::{
    io::{IsTerminal as _, stdout},
    net::SocketAddr,
    thread,
    time::{Duration, Instant},
};

/// How often `--watch` refreshes the table.
const WATCH_INTERVAL: Duration = Duration::from_secs(1);

/// Seconds after the start of a node during which its links may still be coming up.
const START_SECONDS: u64 = 8;
/// How long the command waits for newly linked nodes to report their state.
const REPORT_TIMEOUT: Duration = Duration::from_secs(3);
/// Words of the problems that a start can cause: other nodes can be linking, and a first certificate or
/// copies of files can be on their way.
const PENDING_PROBLEMS: [&str; 4] =
    ["no link to", "is linked, but", "is requesting one", "only one good copy"];

const COLUMNS: usize = 9;
const HEADER: [&str; COLUMNS] =
    ["NODE", "REGION", "VERSION", "STATE", "LINK", "ONLINE", "SESSIONS", "ITEMS", "LAG"];

/// Options of `hongyan status`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Refresh every second until Ctrl-C is pressed
    #[arg(long)]
    watch: bool,
    /// Print JSON. With --watch, one line per second
    #[arg(long)]
    json: bool,
}

pub(super) fn run(arguments: &Arguments, config: &Config) -> anyhow::Result<()> {
    let address = admin_address(config)?;
    if arguments.watch {
        return watch(arguments, address);
    }
    let status = fetch_settled(address)?;
    let text = if arguments.json { serde_json::to_string_pretty(&status)? } else { table(&status) };
    output::line(&text)?;
    match status.problems.len() {
        0 => Ok(()),
        1 => bail!("1 problem found"),
        count => bail!("{count} problems found"),
    }
}

/// Requests the status. Waits a few seconds for links that are coming up, because scripts call this right
/// after the start of a cluster.
fn fetch_settled(address: SocketAddr) -> anyhow::Result<Status> {
    let begun = Instant::now();
    loop {
        let status = fetch(address)?;
        let waits_for_start = status.uptime < START_SECONDS && is_starting(&status);
        let waits_for_reports = begun.elapsed() < REPORT_TIMEOUT && lacks_reports(&status);
        if !waits_for_start && !waits_for_reports {
            return Ok(status);
        }
        thread::sleep(WATCH_INTERVAL / 10);
    }
}

/// Whether the status shows something that is normal right after a start.
fn is_starting(status: &Status) -> bool {
    let is_pending = |problem: &String| PENDING_PROBLEMS.iter().any(|words| problem.contains(words));
    status.summary.state == State::Starting
        || status.problems.iter().any(is_pending)
        || status.nodes.iter().any(|peer| peer.link == Link::Connecting || is_newly_linked(peer))
}

/// Whether peers have yet to report their state, or to confirm their copies of files.
fn lacks_reports(status: &Status) -> bool {
    let counts_copies = status.files.as_ref().is_some_and(|files| files.counts.unconfirmed > 0);
    counts_copies || status.nodes.iter().any(is_newly_linked)
}

fn is_newly_linked(peer: &Peer) -> bool {
    peer.link == Link::Up && (!peer.member || peer.summary.is_none())
}

/// Shows the status every second. Continues if the node cannot be reached.
fn watch(arguments: &Arguments, address: SocketAddr) -> anyhow::Result<()> {
    let terminal = stdout().is_terminal() && !arguments.json;
    if terminal {
        output::write("\x1b[2J")?;
    }
    loop {
        let text = match fetch(address) {
            Ok(status) if arguments.json => serde_json::to_string(&status)?,
            Ok(status) => table(&status),
            Err(error) if arguments.json => serde_json::json!({ "error": format!("{error:#}") }).to_string(),
            Err(error) => format!("hongyan: {error:#}"),
        };
        // Overwrites the old text and clears the rest, because clearing the whole screen would flicker.
        let text = match (terminal, arguments.json) {
            (true, _) => format!("\x1b[H{}\x1b[K\n\x1b[J", text.replace('\n', "\x1b[K\n")),
            (false, true) => format!("{text}\n"),
            (false, false) => format!("{text}\n\n"),
        };
        if !output::write(&text)? {
            return Ok(());
        }
        thread::sleep(WATCH_INTERVAL);
    }
}

/// The admin address of the configured node.
///
/// # Errors
/// If `admin_listen` is off.
pub(super) fn admin_address(config: &Config) -> Result<SocketAddr, UsageError> {
    let error = || UsageError("admin_listen = off: this command needs the admin address of the node".into());
    Ok(http::connect_address(config.admin_listen.ok_or_else(error)?))
}

/// Requests the status of a node.
pub(super) fn fetch(address: SocketAddr) -> anyhow::Result<Status> {
    let response = http::get(address, "/status").with_context(|| super::operator::unreachable(address))?;
    if response.status != 200 {
        bail!(
            "the server at {address} is not a node of this version: GET /status returned {}",
            response.status
        );
    }
    serde_json::from_str(&response.body)
        .with_context(|| format!("the server at {address} is not a node of this version"))
}

fn table(status: &Status) -> String {
    let mut lines = vec![heading(status), String::new()];
    lines.extend(aligned(&rows(status)));
    for section in [links::table(status), notes::all(status), problems(status)] {
        if !section.is_empty() {
            lines.push(String::new());
            lines.extend(section);
        }
    }
    hints::adapt(&lines.join("\n")).into()
}

/// Each problem, and below it its entry in the manual.
fn problems(status: &Status) -> Vec<String> {
    let mut lines = Vec::new();
    for problem in &status.problem_details {
        lines.push(format!("{} {}", output::red("!"), problem.text));
        lines.push(format!("  See {}", problem.kind.link()));
    }
    lines
}

fn heading(status: &Status) -> String {
    let region = if status.region.is_empty() { String::new() } else { format!(", region {}", status.region) };
    let linked = status.nodes.iter().filter(|peer| peer.link == Link::Up).count();
    let links = if status.address.is_empty() {
        String::new()
    } else {
        format!(", {linked} of {} links up", status.nodes.len())
    };
    format!(
        "{}{region}: {}, up {}{links}",
        output::bold(&status.node),
        own_state(status),
        duration(status.uptime)
    )
}

/// The rows of the table. The local node comes first.
fn rows(status: &Status) -> Vec<[String; COLUMNS]> {
    let local = [&status.node, &status.region, &status.version, own_state(status), "self"];
    let local = row(local, Some(&status.summary), status);
    let peer_row = |peer: &Peer| {
        let state = match (&peer.summary, peer.member) {
            (Some(summary), _) => state(summary.state),
            (None, true) => "alive",
            (None, false) => "down",
        };
        let version = peer.version.as_deref().unwrap_or_default();
        row([peer.label(), &peer.region, version, state, &link(peer)], peer.summary.as_ref(), status)
    };
    let peers = status.nodes.iter().map(peer_row);
    std::iter::once(HEADER.map(str::to_owned)).chain([local]).chain(peers).collect()
}

/// A row with the given texts in the first five columns, and the numbers of `summary`.
fn row(texts: [&str; 5], summary: Option<&Summary>, status: &Status) -> [String; COLUMNS] {
    let number = |field: fn(&Summary) -> u64| summary.map_or_else(|| "–".into(), |s| field(s).to_string());
    let lag = match (summary, status.lag(texts[0]).items) {
        (None, _) => "–".into(),
        (_, MAX_LAG..) => format!("{MAX_LAG}+"),
        (_, items) => items.to_string(),
    };
    let [name, region, version, state, link] =
        texts.map(|text| if text.is_empty() { "–".to_owned() } else { text.to_owned() });
    let [online, sessions, items] = [number(|s| s.online), number(|s| s.sessions), number(|s| s.items)];
    [name, region, version, state, link, online, sessions, items, lag]
}

fn link(peer: &Peer) -> String {
    match (peer.link, peer.rtt_ms) {
        (Link::Up, Some(rtt)) if rtt < 10.0 => format!("up, {rtt:.1} ms"),
        (Link::Up, Some(rtt)) => format!("up, {rtt:.0} ms"),
        (Link::Up, None) => "up".into(),
        (Link::Connecting, _) => "connecting".into(),
        (Link::Refused, _) => "refused".into(),
    }
}

fn own_state(status: &Status) -> &'static str {
    match status.summary.state {
        State::Ready if status.suspended.is_some() => "suspended",
        other => state(other),
    }
}

const fn state(state: State) -> &'static str {
    match state {
        State::Starting => "starting",
        State::Ready => "ready",
        State::Draining => "draining",
        State::Failed => "failed",
    }
}

/// A duration in its two largest units.
pub(super) fn duration(seconds: u64) -> String {
    let days = seconds / 86_400;
    let hours = seconds / 3_600 % 24;
    let minutes = seconds / 60 % 60;
    match (days, hours, minutes) {
        (0, 0, 0) => format!("{seconds} s"),
        (0, 0, _) => format!("{minutes} min {} s", seconds % 60),
        (0, _, _) => format!("{hours} h {minutes} min"),
        _ => format!("{days} d {hours} h"),
    }
}

/// Formats a table with a header. Columns of numbers are aligned to the right.
pub(super) fn aligned<const N: usize>(rows: &[[String; N]]) -> Vec<String> {
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or_default();
    let widths: [usize; N] = std::array::from_fn(width);

    let is_number =
        |cell: &str| cell == "–" || cell.trim_end_matches('+').bytes().all(|byte| byte.is_ascii_digit());
    // A column is one of numbers if all cells below the header are numbers or dashes, and not all are dashes.
    let numbers: [bool; N] = std::array::from_fn(|column| {
        rows.len() > 1
            && rows[1..].iter().all(|row| is_number(&row[column]))
            && rows[1..].iter().any(|row| row[column] != "–")
    });

    let line = |row: &[String; N]| {
        let cells = row.iter().enumerate().map(|(column, cell)| {
            let pad = " ".repeat(widths[column] - cell.chars().count());
            if numbers[column] { format!("{pad}{cell}") } else { format!("{cell}{pad}") }
        });
        cells.collect::<Vec<_>>().join("  ").trim_end().to_owned()
    };
    rows.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn status() -> Status {
        let us = json!({ "node": "us-1", "region": "us", "url": "", "address": "us:7400", "member": true,
            "link": "up", "protocol": 1, "version": "0.1.0", "rtt_ms": 40.12, "via": "hub", "loss": 0.012,
            "send_rate": 2_500_000, "receive_rate": 800, "state": "ready", "sessions": 4, "online": 3,
            "items": 900, "lag": [{ "node": "eu-1", "items": 2 }] });
        let ap = json!({ "node": "ap-1", "region": "ap", "url": "", "address": "ap:7400", "member": false,
            "link": "refused", "error": "the clock of ap-1 is 3600 s ahead" });
        let lag = json!([{ "node": "us-1", "items": MAX_LAG }]);
        let backlog = json!([{ "node": "ap-1", "items": 1, "more": false, "seconds": 65.0 },
            { "node": "us-1", "items": MAX_LAG, "more": true, "seconds": 17.31 }]);
        let text = "link to ap-1 refused: the clock of ap-1 is 3600 s ahead";
        let status = json!({ "node": "eu-1", "region": "eu", "url": "", "address": "eu:7400",
            "version": "0.1.0", "protocol": 1, "uptime": 4000, "state": "ready", "sessions": 12, "online": 5,
            "items": 12000, "lag": lag, "replicated": false, "nodes": [ap, us], "level": 0, "outdated": ["ap-1"],
            "epochs": 3, "backlog": backlog,
            "problems": [text], "problem_details": [{ "kind": "link_refused", "text": text }] });
        serde_json::from_value(status).unwrap()
    }

    #[test]
    fn the_table_shows_all_nodes_and_problems() {
        let expected = "\
eu-1, region eu: ready, up 1 h 6 min, 1 of 2 links up

NODE  REGION  VERSION  STATE  LINK       ONLINE  SESSIONS  ITEMS    LAG
eu-1  eu      0.1.0    ready  self            5        12  12000      2
ap-1  ap      –        down   refused         –         –      –      –
us-1  us      0.1.0    ready  up, 40 ms       3         4    900  8192+

LINK TO  PATH     LOSS   SENT      RECEIVED  BACKLOG
us-1     via hub  1.2 %  2.5 MB/s  800 B/s   17.3 s

Some data of eu-1 is on no other node yet. Do not delete it.
ap-1 lacks 1 item, the oldest for 1 min 5 s.
us-1 lacks more than 8192 items, the oldest for 17 s.
Feature level 0. It cannot rise while these nodes run an older version or are not linked: ap-1.
If a node is gone for good, remove it: hongyan node remove ap-1
eu-1 makes no backups. Set backup.to, see docs/backups.md.

! link to ap-1 refused: the clock of ap-1 is 3600 s ahead
  See docs/operations.md#a-node-is-refused";
        assert_eq!(table(&status()), expected);
    }

    #[test]
    fn other_nodes_have_all_data_only_if_none_lacks_any() {
        const ALL: &str = "\nOther nodes have all data of eu-1.\n";
        let mut status = Status { replicated: Some(true), ..status() };
        status.backlog[1].seconds = 0.4;
        let text = table(&status);
        assert!(
            text.contains("at least one other node.\nap-1 lacks 1 item") && !text.contains(ALL),
            "{text}"
        );
        assert!(!text.contains("us-1 lacks"), "its report is on the way: {text}");
        status.backlog[0].items = None;
        let text = table(&status);
        assert!(text.contains("ap-1 has not reported") && !text.contains(ALL), "{text}");
        status.backlog[0].items = Some(0);
        assert!(table(&status).contains(ALL));
    }

    #[test]
    fn half_of_the_epochs_cause_a_warning() {
        let warns =
            |epochs| table(&Status { epochs: Some(epochs), ..status() }).contains("of at most 1000 epochs");
        assert_eq!([499, 500].map(warns), [false, true]);
    }

    #[test]
    fn a_search_index_that_is_being_built_is_mentioned() {
        assert!(!table(&status()).contains("search index"));
        assert!(table(&Status { unindexed: Some(9_000), ..status() }).contains("9000 items are left"));
    }

    #[test]
    fn durations_have_two_units() {
        let texts = [0, 59, 61, 3_700, 90_000].map(duration);
        assert_eq!(texts, ["0 s", "59 s", "1 min 1 s", "1 h 1 min", "1 d 1 h"]);
    }
}
