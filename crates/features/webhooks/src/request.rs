//! Signs and sends the request of a webhook.
//!
//! Each request has RongCloud's signature, in the query and in headers, and the headers of Standard Webhooks
//! (<https://www.standardwebhooks.com>). Only the latter cover the body.

use super::Webhooks;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use bytes::Bytes;
use hongyan_api_framework::auth;
use hongyan_config::webhooks::Hook;
use hongyan_core::{model::Timestamp, signature::Purpose};
use hongyan_http_client::http::{HeaderValue, Request, StatusCode, header};
use hongyan_hub::apps::App;
use http_body_util::{BodyExt as _, Limited};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The body of the answer to an event is read within these limits, so that the connection can be used again.
const IGNORED_BYTES: usize = 64 << 10;
const IGNORED_TIME: Duration = Duration::from_secs(1);

/// What a request carries. It is the same in every attempt.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Payload {
    /// `webhook-id`. It contains no text of users.
    pub id: String,
    pub body: Bytes,
}

/// Why a request has failed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Failure {
    /// Whether the receiver names the event as the cause.
    pub is_invalid: bool,
    /// Whether the receiver says that it has too many requests. Other nodes do not send this.
    #[serde(skip)]
    pub is_overload: bool,
    /// For operators. Contains neither the URL nor the response.
    pub text: String,
}

impl Failure {
    pub fn new(text: impl std::fmt::Display) -> Self {
        Self { is_invalid: false, is_overload: false, text: text.to_string() }
    }

    /// Succeeds for a status of 200 to 299.
    pub fn check(status: StatusCode) -> Result<(), Self> {
        let is_invalid = matches!(status.as_u16(), 400 | 413 | 422);
        // A proxy answers 502 to 504 when the workers behind it are busy.
        let is_overload = matches!(status.as_u16(), 429 | 502..=504);
        if status.is_success() {
            Ok(())
        } else {
            Err(Self { is_invalid, is_overload, text: format!("HTTP {status}") })
        }
    }
}

/// A signed request.
pub(super) fn build(
    app: &App,
    hook: Hook,
    payload: &Payload,
    now: Timestamp,
) -> Result<Request<Bytes>, Failure> {
    let url = app.webhooks.url(hook).ok_or_else(|| Failure::new("the app does not have this webhook"))?;
    let key = &*app.key;

    let nonce = new_nonce()?;
    let millis = now.millis().to_string();
    let signature = hex::encode(auth::signature(app.secret.reveal(), &nonce, &millis));
    let separator = if url.contains('?') { '&' } else { '?' };
    let signed_url = format!(
        "{url}{separator}appKey={key}&nonce={nonce}&timestamp={millis}&signTimestamp={millis}\
         &signature={signature}"
    );

    // During a rotation, a receiver with either secret finds its signature.
    let seconds = now.millis() / 1_000;
    let standard: Vec<_> =
        app.secrets().map(|secret| standard_signature(secret.reveal(), payload, seconds)).collect();

    let mut request = Request::post(signed_url);
    for (name, value) in &app.webhooks.headers {
        let mut value = HeaderValue::from_str(value).map_err(Failure::new)?;
        value.set_sensitive(true);
        request = request.header(name, value);
    }
    request
        .header(header::CONTENT_TYPE, content_type(hook))
        .header("rc-app-key", key)
        .header("rc-nonce", nonce)
        .header("rc-timestamp", millis)
        .header("rc-signature", signature)
        .header("webhook-id", &payload.id)
        .header("webhook-timestamp", seconds)
        .header("webhook-signature", standard.join(" "))
        .body(payload.body.clone())
        .map_err(Failure::new)
}

/// RongCloud's nonces have at most 18 characters. 52 random bits fill the 13 digits after the prefix.
fn new_nonce() -> Result<String, Failure> {
    let random = getrandom::u64().map_err(Failure::new)? >> (u64::BITS - 52);
    Ok(format!("{}{random:013x}", auth::WEBHOOK_NONCE))
}

const fn content_type(hook: Hook) -> &'static str {
    match hook {
        Hook::Messages | Hook::BeforeSend => "application/x-www-form-urlencoded",
        Hook::Presence
        | Hook::Rooms
        | Hook::Contacts
        | Hook::Reports
        | Hook::Unread
        | Hook::Changes
        | Hook::Cards => "application/json",
    }
}

fn standard_signature(secret: &str, payload: &Payload, seconds: u64) -> String {
    let signed = [format!("{}.{seconds}.", payload.id).as_bytes(), &payload.body].concat();
    format!("v1,{}", STANDARD.encode(Purpose::Webhook.sign(secret, signed)))
}

impl Webhooks {
    /// Sends an event once, with the current URL and secret of the app.
    pub(super) async fn post(&self, app: &str, hook: Hook, payload: &Payload) -> Result<(), Failure> {
        let apps = self.apps.now();
        let app = apps.get(app).ok_or_else(|| Failure::new("the app does not exist"))?;
        let request = build(app, hook, payload, self.hub.now())?.map(hongyan_http_client::full);
        let result = match self.client(app, hook).stream(request, app.webhooks.timeout).await {
            Ok(response) => {
                let status = response.status();
                let body = Limited::new(response.into_body(), IGNORED_BYTES).collect();
                let _ = tokio::time::timeout(IGNORED_TIME, body).await;
                Failure::check(status)
            }
            Err(error) => Err(Failure::new(error)),
        };
        self.count(hook, result.is_ok());
        result
    }

    /// Counts a request.
    pub(super) fn count(&self, hook: Hook, is_ok: bool) {
        let metrics = &self.metrics;
        metrics.webhook_requests.with_label_values(&[hook.name()]).inc();
        if !is_ok {
            metrics.webhook_failures.with_label_values(&[hook.name()]).inc();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_status_that_names_the_event_as_the_cause_makes_it_invalid() {
        let is_invalid =
            |status| Failure::check(StatusCode::from_u16(status).unwrap()).map_err(|why| why.is_invalid);
        assert_eq!([200, 204].map(is_invalid), [Ok(()); 2]);
        assert_eq!([400, 413, 422].map(is_invalid), [Err(true); 3]);
        assert_eq!([302, 401, 404, 429, 500].map(is_invalid), [Err(false); 5]);
    }

    #[test]
    fn a_request_keeps_the_query_of_its_url_and_has_a_signature_for_each_secret() {
        let mut app = App::new("key", "new");
        app.previous.push("old".into());
        app.webhooks.messages = "https://example.com/hook?shop=1".into();
        let payload = Payload { id: "msg_1".into(), body: "a=b".into() };
        let request =
            build(&app, Hook::Messages, &payload, Timestamp::from_millis(1_700_000_000_000)).unwrap();
        assert!(request.uri().query().unwrap().starts_with("shop=1&appKey=key&nonce="));
        // HMAC-SHA256 of `msg_1.1700000000.a=b`.
        assert_eq!(
            request.headers()["webhook-signature"],
            "v1,PyV/QdIyFU0gYC/0nq70qZoFYUulQOpsdgLocIk7Pd8= v1,jTe7V8Kx8D1+4vx8FNt2xT8d+hQKI/n5EzAlXU3eqRg="
        );
    }
}
