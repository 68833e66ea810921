//! The metrics of the search.

use hongyan_support::metrics::{Gauge, Histogram, LATENCY};

hongyan_support::metrics! {
    pub(super) struct Metrics;

    search_duration: Histogram = Histogram::seconds(LATENCY),
        "hongyan_search_duration_seconds", "Time that a page of a search for messages takes.";
    search_unindexed: Gauge = Gauge::new(),
        "hongyan_search_unindexed_items", "Items of the log that are not in the search index. Up to 1,024 are normal.";
    search_index_size: Gauge = Gauge::new(),
        "hongyan_search_index_bytes", "Size of the search index.";
}
