//! The metrics of scrubs and backups.

use hongyan_support::metrics::Gauge;

hongyan_support::metrics! {
    pub(super) struct Metrics;

    damaged: Gauge = Gauge::new(),
        "hongyan_store_damaged_files", "Files of the store that are damaged, or whose check has failed. A lost apps.toml or store counts, too.";
    scrubbed: Gauge = Gauge::new(),
        "hongyan_scrub_timestamp_seconds", "When the node last finished reading its whole store. 0: never.";
    backed_up: Gauge = Gauge::new(),
        "hongyan_backup_timestamp_seconds", "The time of the newest complete scheduled backup. 0: there is none.";
    backup_problems: Gauge = Gauge::new(),
        "hongyan_backup_problems", "Scheduled backups that are late, have failed, lack data or are damaged.";
}
