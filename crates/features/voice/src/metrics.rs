//! The metrics of voice conversions.

use crate::failure::Failure;
use hongyan_support::metrics::{Counter, Family, Histogram, LATENCY};

/// The label of successful requests. Failed ones have the code of their [`Failure`].
pub const OK: &str = "ok";

hongyan_support::metrics! {
    pub(super) struct Metrics;

    requests: Family<Counter> = Family::new("outcome"),
        "hongyan_voice_requests_total", "Requests to convert a voice message, by outcome.";
    steps: Histogram = Histogram::seconds(LATENCY),
        "hongyan_voice_codec_seconds", "Time that the codec takes for up to 2 s of sound. The sum is its load.";
}

impl Metrics {
    /// Starts all series at 0. Prometheus misses the first increase of a series that appears only then.
    pub(super) fn start(&self) {
        for outcome in Failure::CODES.into_iter().chain([OK]) {
            self.requests.get(outcome);
        }
    }
}
