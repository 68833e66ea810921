//! The table of links in `hongyan status`.

use super::{aligned, duration};
use crate::node::status::{Peer, Status};

const HEADER: [&str; 6] = ["LINK TO", "PATH", "LOSS", "SENT", "RECEIVED", "BACKLOG"];

/// One line for each link that is up. Empty without links.
pub(super) fn table(status: &Status) -> Vec<String> {
    let row = |peer: &Peer| {
        let path = peer.via.as_ref().map_or_else(|| "direct".into(), |via| format!("via {via}"));
        let backlog = match status.backlog_of(&peer.node).filter(|backlog| backlog.items.is_some()) {
            Some(backlog) if backlog.seconds < 60.0 => format!("{:.1} s", backlog.seconds),
            Some(backlog) => duration(backlog.seconds as u64),
            None => "–".into(),
        };
        let loss = format!("{:.1} %", peer.loss? * 100.0);
        Some([peer.node.clone(), path, loss, rate(peer.send_rate?), rate(peer.receive_rate?), backlog])
    };
    let rows: Vec<_> =
        [HEADER.map(str::to_owned)].into_iter().chain(status.nodes.iter().filter_map(row)).collect();
    if rows.len() > 1 { aligned(&rows) } else { Vec::new() }
}

fn rate(bytes: u64) -> String {
    match bytes {
        ..1_000 => format!("{bytes} B/s"),
        1_000..1_000_000 => format!("{:.1} kB/s", bytes as f64 / 1e3),
        _ => format!("{:.1} MB/s", bytes as f64 / 1e6),
    }
}
