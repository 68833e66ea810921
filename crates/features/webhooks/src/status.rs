//! What operators see of webhooks: status, gauges, and the routes of the admin server.
//!
//! | request | response |
//! | --- | --- |
//! | `GET /webhooks` | JSON, see [`Listing`]. `?app=KEY&id=ID` continues after this event |
//! | `POST /webhooks/retry?app=KEY&id=ID` | 200 if the receiver has accepted the event |
//! | `POST /webhooks/discard?app=KEY&id=ID` | 200 after the event was removed |
//!
//! If a `POST` fails, the response is 404 or 409 with the reason. The routes concern events that are set
//! aside (see `aside`).

use super::{Listed, Webhooks, endpoint::Endpoint, reader_name};
use axum::{
    Json, Router,
    extract::{Query, State},
    http::StatusCode,
    routing::{get, post},
};
use hongyan_config::webhooks::Hook;
use hongyan_core::log::MAX_RECORD_NAME;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};

/// Events in one response.
const PAGE: usize = 500;
/// A webhook is a problem if all its requests have failed for this many seconds, or if it is this many
/// seconds behind.
const MAX_FAILING: u64 = 5;
const MAX_LAG: u64 = 60;

/// The state of one webhook of one app on a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndpointStatus {
    /// The key of the app.
    pub app: String,
    /// The webhook.
    pub webhook: Hook,
    /// For `messages`: the age of the oldest one whose event waits, in seconds.
    pub lag: u64,
    /// Events in memory, or checks in progress. Further messages wait in the log.
    pub waiting: usize,
    /// Whether further events wait in the log.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_more: bool,
    /// For how many seconds all requests have failed.
    pub failing: u64,
    /// The error of the last request, if it has failed recently.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// Events that are set aside in the whole cluster. At most 10,000 are counted.
    pub set_aside: usize,
}

impl EndpointStatus {
    /// One sentence for each problem.
    #[must_use]
    pub fn problems(&self) -> Vec<String> {
        let Self { app, lag, failing, set_aside, .. } = self;
        let name = format!("the webhook {} of app {app}", self.webhook.name());

        let mut problems = Vec::new();
        if *failing >= MAX_FAILING
            && let Some(error) = &self.error
        {
            problems.push(format!("{name} has failed for {failing} s: {error}"));
        }
        if *lag >= MAX_LAG {
            problems.push(format!("{name} is {lag} s behind"));
        }
        if *set_aside > 0 {
            problems
                .push(format!("{name} has events that were set aside ({set_aside}). See: hongyan webhooks"));
        }
        problems
    }
}

impl std::fmt::Display for EndpointStatus {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { app, lag, waiting, set_aside, .. } = self;
        let more = if self.has_more { " or more" } else { "" };
        write!(f, "Webhook {} of app {app}: {waiting}{more} waiting", self.webhook.name())?;
        if self.webhook == Hook::Messages {
            write!(f, ", {lag} s behind")?;
        }
        if *set_aside > 0 {
            write!(f, ", {set_aside} set aside")?;
        }
        match &self.error {
            Some(error) => write!(f, ". Last request: {error}."),
            None => f.write_str("."),
        }
    }
}

/// The response to `GET /webhooks`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    /// The webhooks of this node.
    pub webhooks: Vec<EndpointStatus>,
    /// A page of the events that are set aside.
    pub set_aside: Vec<Listed>,
    /// Whether there may be more.
    pub more: bool,
}

#[derive(Deserialize)]
struct After {
    app: Option<String>,
    id: Option<String>,
}

#[derive(Deserialize)]
struct EventQuery {
    app: String,
    id: String,
}

type Refusal = (StatusCode, String);

impl Webhooks {
    /// The state of all configured webhooks, by app.
    #[must_use]
    pub fn status(&self) -> Vec<EndpointStatus> {
        let readers = self.hub.readers().status();
        let lags: BTreeMap<_, _> =
            readers.into_iter().map(|reader| (reader.name, reader.lag.as_secs())).collect();

        let mut statuses = Vec::new();
        for endpoint in self.all() {
            let lag = reader_name(&endpoint.app, endpoint.hook).and_then(|name| lags.get(name.as_str()));
            statuses.push(self.endpoint_status(&endpoint, lag.copied().unwrap_or_default()));
        }
        statuses
    }

    /// `lag` is that of the webhook's reader of the log, in seconds.
    fn endpoint_status(&self, endpoint: &Endpoint, lag: u64) -> EndpointStatus {
        let (failing, error) = endpoint.failing().unzip();
        let key = (endpoint.app.clone(), endpoint.hook);
        EndpointStatus {
            has_more: endpoint.has_more.load(std::sync::atomic::Ordering::Relaxed),
            app: endpoint.app.to_string(),
            webhook: endpoint.hook,
            lag,
            waiting: endpoint.waiting(),
            failing: failing.unwrap_or_default().as_secs(),
            error,
            set_aside: self.set_aside.lock().get(&key).copied().unwrap_or_default(),
        }
    }

    pub(super) fn update_gauges(&self) {
        let max_lag = self.status().iter().map(|status| status.lag).max().unwrap_or_default();
        self.metrics.webhook_lag.set(max_lag as i64);
        self.metrics.webhook_set_aside.set(self.set_aside.lock().values().sum::<usize>() as i64);
    }

    /// The routes for the admin server.
    pub fn admin_routes(self: &Arc<Self>) -> Router {
        Router::new()
            .route("/webhooks", get(list))
            .route("/webhooks/retry", post(retry))
            .route("/webhooks/discard", post(discard))
            .with_state(self.clone())
    }
}

async fn list(
    State(webhooks): State<Arc<Webhooks>>,
    Query(after): Query<After>,
) -> Result<Json<Listing>, Refusal> {
    let is_too_long = [&after.app, &after.id].into_iter().flatten().any(|text| text.len() > MAX_RECORD_NAME);
    if is_too_long {
        return Err((StatusCode::BAD_REQUEST, "app and id are not those of an event\n".into()));
    }
    let set_aside = webhooks.list(after.app.zip(after.id), PAGE).await;
    let set_aside = set_aside.map_err(|error| (StatusCode::INTERNAL_SERVER_ERROR, format!("{error}\n")))?;
    Ok(Json(Listing { webhooks: webhooks.status(), more: set_aside.len() == PAGE, set_aside }))
}

async fn retry(
    State(webhooks): State<Arc<Webhooks>>,
    Query(event): Query<EventQuery>,
) -> Result<&'static str, Refusal> {
    respond(webhooks.send_again(&event.app, checked_id(&event.id)?).await, "delivered\n")
}

async fn discard(
    State(webhooks): State<Arc<Webhooks>>,
    Query(event): Query<EventQuery>,
) -> Result<&'static str, Refusal> {
    respond(webhooks.discard(&event.app, checked_id(&event.id)?).await, "discarded\n")
}

fn checked_id(name: &str) -> Result<&str, Refusal> {
    super::aside::event_id(name)
        .map(|_| name)
        .map_err(|error| (StatusCode::BAD_REQUEST, format!("id {error}\n")))
}

fn respond(result: Result<bool, String>, done: &'static str) -> Result<&'static str, Refusal> {
    match result {
        Ok(true) => Ok(done),
        Ok(false) => Err((StatusCode::NOT_FOUND, "no such event is set aside\n".into())),
        Err(why) => Err((StatusCode::CONFLICT, format!("{why}\n"))),
    }
}
