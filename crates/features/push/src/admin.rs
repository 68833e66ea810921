//! What operators see of push notifications: the status, and `POST /push/test`.

use super::{Push, READER, Service, notification::Notification, providers::Verdict};
use axum::{
    Json, Router,
    extract::{Query, State},
    http::StatusCode,
    routing::post,
};
use futures_util::future::join_all;
use hongyan_core::{model::UserKey, store::StoreError};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};

/// A reader of the log that is this many seconds late is a problem.
const MAX_LAG: f64 = 60.0;
/// How long a failing service is a problem after its last failure.
const ERROR_TIME: Duration = Duration::from_secs(600);

/// The push notifications of a node since its start.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PushStatus {
    /// Seconds by which the node is late with its messages, beyond `push.delay`.
    pub lag: f64,
    /// Notifications that wait for a push service.
    pub waiting: u64,
    /// The services that were used.
    pub services: Vec<ServiceStatus>,
}

/// The requests to one service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ServiceStatus {
    /// The service.
    pub service: Service,
    /// All requests.
    pub requests: u64,
    /// Those that have failed.
    pub failures: u64,
    /// Why the last of these has failed. Empty if none has.
    pub error: String,
    /// Whether the recent requests have all failed.
    pub failing: bool,
}

impl PushStatus {
    /// One sentence for each problem.
    #[must_use]
    pub fn problems(&self) -> Vec<String> {
        let mut problems = Vec::new();
        for ServiceStatus { service, error, .. } in self.services.iter().filter(|status| status.failing) {
            problems.push(format!("push notifications through {} fail: {error}", service.word()));
        }
        if self.lag >= MAX_LAG {
            problems.push(format!("push notifications are {:.0} s late", self.lag));
        }
        problems
    }

    /// The lines of `hongyan status`.
    #[must_use]
    pub fn notes(&self) -> Vec<String> {
        let mut notes = vec![format!("Push: lag {:.1} s, {} waiting.", self.lag, self.waiting)];
        for ServiceStatus { service, requests, failures, error, .. } in &self.services {
            let last = if error.is_empty() { String::new() } else { format!(" Last failure: {error}") };
            notes.push(format!(
                "Push through {}: {failures} of {requests} requests have failed.{last}",
                service.word()
            ));
        }
        notes
    }
}

/// What a service has answered to a test.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tested {
    /// The service.
    pub service: Service,
    /// The device that has registered.
    pub device: String,
    /// Whether the service has accepted the notification.
    pub accepted: bool,
    /// Whether it has declared the registration dead, which is then removed.
    pub gone: bool,
    /// Its answer, or why there is none.
    pub answer: String,
}

#[derive(Deserialize)]
struct TestQuery {
    app: String,
    user: String,
}

async fn test(
    State(push): State<Arc<Push>>,
    Query(query): Query<TestQuery>,
) -> Result<Json<Vec<Tested>>, (StatusCode, String)> {
    let user = UserKey::new(&query.app, &query.user);
    let user = user.map_err(|why| (StatusCode::BAD_REQUEST, format!("app or user {why}\n")))?;
    push.test(user).await.map(Json).map_err(|error| (StatusCode::SERVICE_UNAVAILABLE, format!("{error}\n")))
}

impl Push {
    /// The routes on the admin address.
    pub fn admin_routes(self: &Arc<Self>) -> Router {
        Router::new().route("/push/test", post(test)).with_state(self.clone())
    }

    /// The current state. `None` if push is not used.
    #[must_use]
    pub fn status(&self) -> Option<PushStatus> {
        let reader = self.hub.readers().status().into_iter().find(|reader| *reader.name == *READER)?;
        let health = self.outcomes.health.lock().clone();
        let now = self.hub.now();

        let services = Service::ALL.into_iter().zip(health).filter(|(_, health)| health.requests > 0);
        let services = services.map(|(service, health)| {
            let is_recent = health.error.as_ref().is_some_and(|(_, at)| now.since(*at) < ERROR_TIME);
            ServiceStatus {
                service,
                requests: health.requests,
                failures: health.failures,
                failing: is_recent && health.is_failing(service),
                error: health.error.map_or_default(|(text, _)| text),
            }
        });

        self.metrics.push_lag.set(reader.lag.as_secs() as i64);
        let waiting = self.metrics.push_waiting.get().unsigned_abs();
        Some(PushStatus { lag: reader.lag.as_secs_f64(), waiting, services: services.collect() })
    }

    /// Sends a notification to each of the user's devices at once, whatever the user's settings.
    pub async fn test(&self, user: UserKey) -> Result<Vec<Tested>, StoreError> {
        let notification = Notification {
            id: self.hub.new_id(),
            at: self.hub.now(),
            user: user.id().into(),
            title: "Hongyan".into(),
            body: "This is a test notification.".into(),
            tag: "test".into(),
            ..Notification::default()
        };

        let registrations = self.read_active(&user).await?;
        let sent: Vec<_> = registrations.iter().map(|to| self.send(to, &notification, 0)).collect();
        let answers = join_all(sent).await;

        let mut tested = Vec::new();
        for (to, answer) in registrations.into_iter().zip(answers) {
            let gone = answer.verdict == Verdict::Gone && self.end(&to.owner, &to).await.is_ok();
            tested.push(Tested {
                service: to.value.service,
                device: to.value.device.to_string(),
                accepted: answer.verdict == Verdict::Sent,
                gone,
                answer: answer.text,
            });
        }
        Ok(tested)
    }
}
