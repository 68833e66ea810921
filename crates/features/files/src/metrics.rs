//! The metrics of files.

use hongyan_support::metrics::{Counter, Family, Gauge};

hongyan_support::metrics! {
    pub(super) struct Metrics;

    files_bytes: Gauge = Gauge::new(),
        "hongyan_files_bytes", "Size of all uploaded files and unfinished uploads of the cluster.";
    files_without_copy: Gauge = Gauge::new(),
        "hongyan_files_without_copy", "Files on this disk of which no linked node has a good copy, at the last review.";
    files_single: Gauge = Gauge::new(),
        "hongyan_files_single", "Files of the cluster that have one good copy on this node and the linked ones. 0 without other nodes.";
    files_unavailable: Gauge = Gauge::new(),
        "hongyan_files_unavailable", "Files of the cluster that have no good copy on this node or a linked one.";
    files_disputed: Gauge = Gauge::new(),
        "hongyan_files_disputed", "Files of the cluster that have no checksum, and copies that differ.";
    files_damaged: Gauge = Gauge::new(),
        "hongyan_files_damaged", "Damaged copies of files on this disk that have not been replaced.";
    files_refused: Family<Counter> = Family::with("code", &["disk_full", "unavailable", "node_unreachable", "quota_exceeded"]),
        "hongyan_files_refused_total", "Uploads and downloads of clients that were refused, by error code.";
}
