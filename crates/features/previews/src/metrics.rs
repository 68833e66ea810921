//! Why there is no preview. Only operators learn that, as a metric.

use hongyan_support::metrics::IntCounterVec;

/// Why there is no preview.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The link or a redirect has a scheme, a port or an address that is not allowed.
    Forbidden,
    /// The time has run out before the request.
    Busy,
    /// There was no connection, or no response in time.
    Unreachable,
    /// The response is an error, one redirect too many, or no page with a title.
    Unusable,
}

hongyan_support::metrics! {
    pub(super) struct Metrics;

    /// Previews of links that users have asked for, by outcome.
    previews: IntCounterVec = counters(
        "hongyan_link_previews_total",
        "outcome",
        &["ok", "forbidden", "busy", "unreachable", "unusable"]
    );
}

impl Metrics {
    pub(super) fn count(&self, failure: Option<Failure>) {
        let outcome = match failure {
            None => "ok",
            Some(Failure::Forbidden) => "forbidden",
            Some(Failure::Busy) => "busy",
            Some(Failure::Unreachable) => "unreachable",
            Some(Failure::Unusable) => "unusable",
        };
        self.previews.with_label_values(&[outcome]).inc();
    }
}
