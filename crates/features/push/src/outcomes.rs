//! What has become of notifications: metrics, the state of each service, and each user's latest outcomes.
//! Never their content.

use super::{
    Push, Registration, Service,
    notification::Notification,
    providers::{Answer, Verdict},
    recent::RecentMap,
};
use hongyan_core::{
    model::{MessageId, Timestamp, UserId, UserKey},
    read::records::Record,
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{collections::VecDeque, fmt};

/// Users whose outcomes are kept, and outcomes for each.
const USERS: usize = 20_000;
const PER_USER: usize = 10;
/// Notifications that are remembered, so that they are not sent twice.
const REMEMBERED_NOTIFICATIONS: usize = 100_000;
/// Web Push counts as failing when this many users are affected. One user's endpoint says nothing about
/// others.
const WEB_PUSH_FAILING_USERS: usize = 3;

/// What has become of a notification.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// The push service has accepted it.
    Sent,
    /// An attempt has failed, and another one follows.
    Retrying,
    /// The push service has refused it, or all attempts have failed.
    Failed,
    /// The push service has declared the registration dead.
    Gone,
    /// The node had no room or time for it.
    Dropped,
    /// A newer one of the same conversation has replaced it.
    Replaced,
    /// A visible device has received the message.
    Seen,
    /// The user has read the message.
    Read,
    /// The message was recalled, or its sender was erased.
    Recalled,
    /// The conversation or its kind is muted, or the user has blocked the sender.
    Muted,
    /// The user has quiet hours.
    Quiet,
    /// The user is banned or deactivated, or the app is disabled.
    Banned,
    /// The message is not for this user.
    NotReceiver,
    /// The user has no suitable registration.
    Unregistered,
}

impl Outcome {
    /// Its name in metrics.
    #[must_use]
    pub const fn word(self) -> &'static str {
        self.row().0
    }

    /// Its name, and its explanation for operators.
    const fn row(self) -> (&'static str, &'static str) {
        match self {
            Self::Sent => ("sent", "the push service has accepted it"),
            Self::Retrying => ("retrying", "an attempt has failed, and another one follows"),
            Self::Failed => ("failed", "it could not be sent"),
            Self::Gone => ("gone", "the registration is dead and was removed"),
            Self::Dropped => ("dropped", "it was dropped"),
            Self::Replaced => ("replaced", "a newer notification of the conversation has replaced it"),
            Self::Seen => ("seen", "not sent: a visible device has received the message"),
            Self::Read => ("read", "not sent: the user has read the message"),
            Self::Recalled => ("recalled", "not sent: the message was recalled or erased"),
            Self::Muted => ("muted", "not sent: the conversation is muted"),
            Self::Quiet => ("quiet", "not sent: the user has quiet hours"),
            Self::Banned => ("banned", "not sent: the user is banned or deactivated, or the app is disabled"),
            Self::NotReceiver => ("not_receiver", "not sent: the message is not for this user"),
            Self::Unregistered => ("unregistered", "not sent: the user has no registration"),
        }
    }
}

/// The outcome of one notification of a user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recent {
    /// When it was decided.
    pub at: Timestamp,
    /// The id of the message or of the announcement.
    pub message: MessageId,
    /// The service. `None` if the outcome applies to all of the user's devices.
    pub service: Option<Service>,
    /// The outcome.
    pub outcome: Outcome,
    /// What the service has answered. Can be empty.
    pub answer: String,
}

impl fmt::Display for Recent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(service) = self.service {
            write!(f, "{}: ", service.word())?;
        }
        f.write_str(self.outcome.row().1)?;
        if self.answer.is_empty() { Ok(()) } else { write!(f, " ({})", self.answer) }
    }
}

/// The state of a service since the node started.
#[derive(Clone, Default)]
pub(super) struct Health {
    pub requests: u64,
    pub failures: u64,
    /// The last failure and its time.
    pub error: Option<(String, Timestamp)>,
    /// Some users whose requests have failed since the last success.
    affected: Vec<UserId>,
}

impl Health {
    pub fn is_failing(&self, service: Service) -> bool {
        let threshold = if service == Service::WebPush { WEB_PUSH_FAILING_USERS } else { 1 };
        self.affected.len() >= threshold
    }

    /// Whether the last failure was in this minute of the clock.
    fn has_failed_in_minute_of(&self, now: Timestamp) -> bool {
        let minute = |time: Timestamp| time.millis() / 60_000;
        self.error.as_ref().is_some_and(|(_, at)| minute(*at) == minute(now))
    }

    fn note_failure(&mut self, user: UserId, answer: &Answer, now: Timestamp) {
        self.failures += 1;
        self.error = Some((answer.text.clone(), now));
        if self.affected.len() < WEB_PUSH_FAILING_USERS && !self.affected.contains(&user) {
            self.affected.push(user);
        }
    }
}

/// The short id of a user, a message, and for a call the time of its ring.
type Notified = (u64, MessageId, Option<Timestamp>);

#[derive(Default)]
pub(super) struct Outcomes {
    latest: Mutex<RecentMap<UserId, VecDeque<Recent>, USERS>>,
    notified: Mutex<RecentMap<Notified, bool, REMEMBERED_NOTIFICATIONS>>,
    /// In the order of [`Service::ALL`].
    pub health: Mutex<[Health; 4]>,
}

impl Outcomes {
    /// Notes that a user is notified of a message. Returns whether this is the first time. A group call can
    /// ring a user several times.
    pub fn mark_notified(&self, user: &UserKey, what: &Notification) -> bool {
        let key = (UserId::of(user).short(), what.id, what.call.map(|_| what.at));
        !std::mem::replace(self.notified.lock().entry(key), true)
    }
}

impl Push {
    /// The latest outcomes of a user's notifications that this node has handled, oldest first.
    #[must_use]
    pub fn recent(&self, user: &UserKey) -> Vec<Recent> {
        self.outcomes.latest.lock().get(&UserId::of(user)).into_iter().flatten().cloned().collect()
    }

    pub(super) fn count(&self, outcome: Outcome, count: usize) {
        self.metrics.push_notifications.with_label_values(&[outcome.word()]).inc_by(count as u64);
    }

    /// Counts an outcome, and adds it to the user's latest ones.
    pub(super) fn record(
        &self,
        user: &UserKey,
        message: MessageId,
        service: Option<Service>,
        outcome: Outcome,
        answer: &str,
    ) {
        self.count(outcome, 1);
        let user = UserId::of(user);
        let recent = Recent { at: self.hub.now(), message, service, outcome, answer: answer.into() };

        let mut by_user = self.outcomes.latest.lock();
        let latest = by_user.entry(user);
        if latest.len() == PER_USER {
            latest.pop_front();
        }
        latest.push_back(recent);
    }

    /// Makes one request to a push service, and counts it. `failures`: how many have failed before it.
    pub(super) async fn send(
        &self,
        to: &Record<Registration>,
        notification: &Notification,
        failures: u32,
    ) -> Answer {
        let answer = self.providers.send(&self.hub, to, notification, failures).await;
        self.count_request(to, &answer);
        answer
    }

    /// Updates the metrics and the health of a service. Logs at most one failure a minute.
    fn count_request(&self, to: &Record<Registration>, answer: &Answer) {
        let service = to.value.service;
        self.metrics.push_requests.with_label_values(&[service.word()]).inc();

        let mut by_service = self.outcomes.health.lock();
        let health = &mut by_service[service as usize];
        health.requests += 1;
        if matches!(answer.verdict, Verdict::Sent | Verdict::Gone) {
            health.affected.clear();
            return;
        }

        self.metrics.push_failures.with_label_values(&[service.word()]).inc();
        let now = self.hub.now();
        if !health.has_failed_in_minute_of(now) {
            tracing::warn!(service = service.word(), answer = %answer.text, "a push notification has failed");
        }
        health.note_failure(UserId::of(&to.owner), answer, now);
    }
}
