//! The metrics of push notifications.

use hongyan_support::metrics::{Counter, Family, Gauge};

hongyan_support::metrics! {
    pub(super) struct Metrics;

    push_notifications: Family<Counter> = Family::with("outcome", &["sent", "failed", "gone", "dropped"]),
        "hongyan_push_notifications_total", "Push notifications, by what has become of them.";
    push_requests: Family<Counter> = Family::with("service", &["webpush", "apns", "fcm", "gateway"]),
        "hongyan_push_requests_total", "Requests to push services, by service.";
    push_failures: Family<Counter> = Family::with("service", &["webpush", "apns", "fcm", "gateway"]),
        "hongyan_push_failures_total", "Requests to push services that have failed, by service. A dead registration is no failure.";
    push_withdrawals: Family<Counter> = Family::with("outcome", &["sent", "failed", "dropped"]),
        "hongyan_push_withdrawals_total", "Withdrawals of notifications whose message was read or recalled, by what has become of them.";
    push_slow_handovers: Counter = Counter::new(),
        "hongyan_push_slow_handovers_total", "Batches of push notifications that have waited 5 s for their first attempt. They delay later ones.";
    push_waiting: Gauge = Gauge::new(),
        "hongyan_push_waiting", "Push notifications that wait for their service.";
    push_lag: Gauge = Gauge::new(),
        "hongyan_push_lag_seconds", "How late this node is with the push notifications of its messages, beyond push.delay.";
}
