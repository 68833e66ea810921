//! The metrics of webhooks.

use hongyan_config::webhooks::Hook;
use hongyan_support::metrics::{Counter, Family, Gauge};

hongyan_support::metrics! {
    pub(super) struct Metrics;

    webhook_requests: Family<Counter> = Family::with("webhook", &Hook::ALL.map(Hook::name)),
        "hongyan_webhook_requests_total", "Requests of webhooks, including repeated ones, by webhook.";
    webhook_failures: Family<Counter> = Family::with("webhook", &Hook::ALL.map(Hook::name)),
        "hongyan_webhook_failures_total", "Requests of webhooks that have failed, by webhook.";
    webhook_dropped: Family<Counter> = Family::with("webhook", &["presence", "rooms", "contacts"]),
        "hongyan_webhook_dropped_total", "Events that were dropped because too many were waiting, by webhook.";
    webhook_lag: Gauge = Gauge::new(),
        "hongyan_webhook_lag_seconds", "Age of the oldest message whose event waits on this node. 0 if none waits.";
    webhook_set_aside: Gauge = Gauge::new(),
        "hongyan_webhook_events_set_aside", "Events in the whole cluster that a receiver keeps refusing, see hongyan webhooks.";
}
