//! The framework of the server API, which back ends call over HTTP. It has two dialects: the [`plain`] calls,
//! and those that are compatible with RongCloud's.
//!
//! Each call is declared once, with its parameters, checks and documentation (`call`), and appears on the
//! reference page at `/docs`. The path selects the call, [`proof`] or [`auth`] authenticates it, [`plain`] or
//! [`body`] decodes the parameters, the call is carried out, and [`reply`] encodes the response.
//!
//! Invalid requests never result in a status of 500 or above. After a 200 response, the changes are on disk.
//! Secrets, tokens and contents are never logged.

pub mod auth;
pub mod body;
pub mod call;
mod charset;
pub mod conversations;
pub mod disposition;
pub mod error;
mod gate;
mod joined_ids;
mod multipart;
pub mod objects;
mod open_api;
pub mod parameter;
pub mod params;
pub mod plain;
pub mod proof;
pub mod rate;
pub mod reference;
pub mod reply;
pub mod routes;
pub mod sending;
pub mod shape;
pub mod time;

use axum::{
    Router,
    body::{Body, HttpBody as _},
    extract::{Request, State},
    http::{
        Method,
        header::{CONTENT_ENCODING, CONTENT_TYPE},
        request::Parts,
    },
    response::Response,
};
use body::{MAX_BODY, Received};
use bytes::{Bytes, BytesMut};
use call::{Call, Context};
use error::{ApiError, Code};
use futures_util::future::BoxFuture;
use gate::{Admitted, Gate};
use hongyan_config::{ApiConfig, Config, TokenConfig, contacts::Mode};
use hongyan_core::{replica::Refused, time::DAY};
use hongyan_hub::{
    Hub,
    apps::{App, SharedApps},
    refusals::Refusals,
};
use http_body_util::BodyExt as _;
use params::Params;
use parking_lot::Mutex;
use proof::BodyCheck;
use reply::{Fields, Format};
use routes::Calls;
use sending::repeats::Repeats;
use std::{
    num::NonZeroU32,
    sync::Arc,
    time::{Duration, Instant},
};

/// The response of a node that has not caught up with its peers.
const NOT_READY: Refused = Refused::Busy(Duration::from_secs(1));

/// Settings of the server API.
#[derive(Clone, Debug)]
pub struct Options {
    /// The time zone of times in responses, in minutes east of UTC. Default: 480, because older applications
    /// expect it.
    pub utc_offset: i32,
    /// How far a call's timestamp may be from this node's clock. Default: `None`, no limit, because some SDKs
    /// create the timestamp once when they start.
    pub timestamp_skew: Option<Duration>,
    /// How long a new token is valid. Default: `None`, until it is revoked.
    pub token_lifetime: Option<Duration>,
    /// Calls that an app may make per second. Default: `None`, no limit.
    pub calls_per_second: Option<NonZeroU32>,
    /// How long receiving a body may take. Default: 30 s.
    pub body_timeout: Duration,
    /// Largest content of a message, in bytes. Default: 128 KiB.
    pub max_content: usize,
    /// Largest number of members of a group. Default: 100,000.
    pub max_members: usize,
    /// Whether clients can join groups by themselves. Default: no.
    pub client_join: bool,
    /// What the node adds to the apps' settings of contacts. Default: they are off unless an app turns them
    /// on.
    pub contacts: Mode,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            utc_offset: 480,
            timestamp_skew: None,
            token_lifetime: None,
            calls_per_second: None,
            body_timeout: Duration::from_secs(30),
            max_content: params::MAX_CONTENT,
            max_members: 100_000,
            client_join: false,
            contacts: Mode::of(&Config::default()),
        }
    }
}

impl Options {
    /// All settings of the configuration.
    #[must_use]
    pub fn from_config(config: &Config) -> Self {
        Self {
            max_content: config.limits.content,
            max_members: config.groups.max_members,
            client_join: config.groups.client_join,
            contacts: Mode::of(config),
            ..Self::of(&config.api, &config.tokens)
        }
    }

    /// Largest body, in bytes. Percent-encoding triples the size of a content. Half of [`MAX_BODY`] is added
    /// for the other parameters: 1,000 receivers alone take up to 200 KiB.
    fn max_body(&self) -> usize {
        MAX_BODY.max(3 * self.max_content + MAX_BODY / 2)
    }

    /// The settings of these sections, and default limits.
    #[must_use]
    pub fn of(api: &ApiConfig, tokens: &TokenConfig) -> Self {
        let days = tokens.lifetime;
        Self {
            utc_offset: i32::from(api.timezone) * 60,
            timestamp_skew: Some(api.timestamp_skew).filter(|skew| !skew.is_zero()),
            token_lifetime: (days > 0).then(|| days * DAY),
            calls_per_second: NonZeroU32::new(api.calls_per_second),
            ..Self::default()
        }
    }
}

/// The dependencies of the server API.
#[derive(Clone)]
pub struct ApiState {
    /// Sends requests to the node's state machine, and reads its store.
    pub hub: Hub,
    /// The apps that can use the API.
    pub apps: SharedApps,
    /// The calls.
    pub calls: Arc<Calls>,
    /// Takes the refusals of requests, for operators.
    pub refusals: Arc<Refusals>,
    /// Settings.
    pub options: Options,
}

/// The server API. It responds to every path, with an error for unknown ones.
pub fn router(state: ApiState) -> Router {
    let api = Arc::new(Api {
        hub: state.hub,
        calls: state.calls,
        refusals: state.refusals,
        gate: Gate::new(state.apps, &state.options),
        options: Arc::new(state.options),
        repeats: Arc::default(),
    });
    Router::new().fallback(handle).with_state(api)
}

struct Api {
    hub: Hub,
    calls: Arc<Calls>,
    refusals: Arc<Refusals>,
    gate: Gate,
    options: Arc<Options>,
    repeats: Arc<Repeats>,
}

async fn handle(State(api): State<Arc<Api>>, request: Request) -> Response {
    let started = Instant::now();
    let (parts, body) = request.into_parts();
    let (format, route) = api.calls.find(parts.uri.path());
    let outcome = api.respond(&parts, body, route.map(|(_, call)| call)).await;

    let metrics = api.hub.metrics();
    if let Some((path, _)) = route {
        metrics.api_requests.with_label_values(&[path]).inc();
    }
    if let Err(error) = &outcome {
        metrics.api_errors.with_label_values(&[error_label(error, format)]).inc();
    }
    log(&parts, format, started, outcome.as_ref().err());

    reply::respond(format, parts.uri.path(), outcome)
}

impl Api {
    /// Carries out a request: authenticates the app, receives the body, checks the parameters, and runs the
    /// call.
    ///
    /// * `call`: the call that the request's path selects, if there is one.
    async fn respond(&self, parts: &Parts, mut body: Body, call: Option<&Call>) -> Result<Fields, ApiError> {
        let options = &self.options;
        let (call, admitted) = match self.admit(parts, call) {
            Ok(admitted) => admitted,
            Err(error) => {
                drain(body, options.body_timeout).await;
                // A node that is catching up may not have the app or its newest secret yet.
                let may_lack_app =
                    matches!(error.code, Code::UnknownApp | Code::Signature) && !self.hub.is_ready();
                return Err(if may_lack_app { NOT_READY.into() } else { error });
            }
        };

        // A call that takes a file reads the body itself, and leaves an empty one here.
        let file_check = BodyCheck::default();
        let unread = call.takes_file.then(|| {
            let file = std::mem::take(&mut body);
            let file = match admitted.body {
                Some(hash) => hash.check_stream(file, file_check.clone()),
                None => file,
            };
            Arc::new((parts.clone(), Mutex::new(file)))
        });

        let bytes = collect(body, options.max_body(), options.body_timeout).await?;
        if let Some(hash) = admitted.body
            && !call.takes_file
        {
            hash.check(&bytes)?;
        }
        // The back end may have given up while the body arrived, and made newer calls that this one would undo.
        if let Some(validity) = admitted.validity {
            validity.check(self.hub.now())?;
        }
        let run = prepare(call, Context { unread, ..self.context(parts, admitted.app) }, parts, &bytes)?;
        drop(bytes);

        if !self.hub.is_ready() {
            // The node may lack data that other nodes have, and could return wrong results.
            return Err(NOT_READY.into());
        }

        let fields = run.await.map_err(|error| file_check.get().cloned().unwrap_or(error))?;
        if cfg!(debug_assertions) {
            call.check_response(&fields)?;
        }
        Ok(fields)
    }

    /// Checks that the call exists for the request's method, and returns it with the app that makes it.
    fn admit<'a>(&self, parts: &Parts, call: Option<&'a Call>) -> Result<(&'a Call, Admitted), ApiError> {
        let accepts_method =
            |call: &&Call| parts.method == Method::POST || (parts.method == Method::GET && call.accepts_get);
        let Some(call) = call.filter(accepts_method) else {
            return Err(ApiError::new(Code::NotFound, "there is no such call. See /docs."));
        };

        Ok((call, self.gate.admit(call, parts, self.hub.now())?))
    }

    fn context(&self, parts: &Parts, app: App) -> Context {
        Context {
            hub: self.hub.with_quota(self.gate.read_quota(&app)),
            refusals: self.refusals.clone(),
            base: hongyan_http_server::public::Caller::of(&parts.extensions).base,
            options: self.options.clone(),
            app,
            signed_at: auth::signed_at(&parts.headers),
            repeats: self.repeats.clone(),
            unread: None,
        }
    }
}

/// Reads and checks the parameters. The returned future carries out the call.
fn prepare(
    call: &Call,
    context: Context,
    parts: &Parts,
    bytes: &[u8],
) -> Result<BoxFuture<'static, Result<Fields, ApiError>>, ApiError> {
    let header = |name| parts.headers.get(name).and_then(|value| value.to_str().ok());
    // Only known compressions are refused, because some back ends put their character set into this header.
    if matches!(header(CONTENT_ENCODING), Some("gzip" | "deflate" | "br" | "zstd")) {
        return Err(ApiError::parameter("Content-Encoding", "is not supported. Send the body uncompressed"));
    }

    let query = parts.uri.query().unwrap_or_default();
    if call.is_plain() {
        let params = plain_params(call, query, bytes)?.with_max_content(context.options.max_content);
        return (call.start)(context, &params);
    }

    let received = Received::new(header(CONTENT_TYPE), query, bytes)?;
    let params = received.params()?.with_max_content(context.options.max_content);
    let run = (call.start)(context.clone(), &params).map_err(|error| match error.code {
        Code::Missing if params.is_blank() => {
            ApiError::new(Code::NoBody, format!("no POST data; {}", error.message))
        }
        _ => error,
    })?;

    // Ids such as `ann,bo` may be lists that were joined by mistake. Only the store can tell, so the future
    // checks them before it runs the call.
    let joined = joined_ids::find(call, &params)?;
    Ok(Box::pin(async move {
        joined_ids::check(&context, joined).await?;
        run.await
    }))
}

fn plain_params<'a>(call: &Call, query: &'a str, body: &'a [u8]) -> Result<Params<'a>, ApiError> {
    let declared = call.describe();
    if call.takes_file {
        plain::read_query(&declared, query)
    } else {
        plain::read_body(&declared, query, body)
    }
}

/// Receives the whole body, up to `max` bytes.
async fn collect(mut body: Body, max: usize, timeout: Duration) -> Result<Bytes, ApiError> {
    let too_large = || ApiError::new(Code::BodyTooLarge, format!("the body exceeds {max} bytes."));
    let read = async {
        if body.size_hint().lower() > max as u64 {
            return Err(too_large());
        }
        let mut whole = BytesMut::new();
        while let Some(frame) = body.frame().await {
            let frame = frame.map_err(|_| ApiError::new(Code::Parameter, "the body is incomplete."))?;
            let Ok(data) = frame.into_data() else { continue };
            if whole.len() + data.len() > max {
                return Err(too_large());
            }
            whole.extend_from_slice(&data);
        }
        Ok(whole.freeze())
    };

    let outcome = tokio::time::timeout(timeout, read)
        .await
        .unwrap_or_else(|_| Err(ApiError::new(Code::Parameter, "the body did not arrive in time.")));
    if matches!(&outcome, Err(error) if error.code == Code::BodyTooLarge) {
        drain(body, timeout).await;
    }
    outcome
}

/// Receives a body and ignores it, because a caller who is still sending would not read the response. Stops
/// after 5 s or 8 MiB; the connection is then closed.
async fn drain(mut body: Body, timeout: Duration) {
    const MAX_DRAINED_BYTES: usize = 8 * MAX_BODY;
    let read = async {
        let mut seen = 0;
        while let Some(Ok(frame)) = body.frame().await {
            seen += frame.data_ref().map_or(0, Bytes::len);
            if seen > MAX_DRAINED_BYTES {
                return;
            }
        }
    };
    let _ = tokio::time::timeout(timeout.min(Duration::from_secs(5)), read).await;
}

/// The word or number by which the response names the error.
fn error_label(error: &ApiError, format: Format) -> &'static str {
    if format == Format::Plain { error.kind.name() } else { error.code.numbers().label }
}

fn log(parts: &Parts, format: Format, started: Instant, error: Option<&ApiError>) {
    let header = |name: &str| parts.headers.get(name).and_then(|value| value.to_str().ok());
    let short = |text, max| str::get(text, ..max).unwrap_or(text);
    let app = header("app-key").or_else(|| header("rc-app-key"));
    let app = app.map_or("-", |app| short(app, 64));
    let request = header("x-request-id").map_or("-", |id| short(id, 36));
    let path = short(parts.uri.path(), 64);
    let ms = started.elapsed().as_millis();

    let Some(error) = error else {
        tracing::debug!(app, path, request, ms, code = 200, "server API call");
        return;
    };

    let code = tracing::field::display(error_label(error, format));
    match error.code {
        Code::Internal => {
            tracing::error!(app, path, request, ms, code, %error, "server API call failed");
        }
        // Anybody can cause these errors without a valid signature, and could fill the log with them.
        Code::NotFound | Code::UnknownApp | Code::Signature => {
            tracing::debug!(app, path, request, ms, code, %error, "server API call failed");
        }
        _ => tracing::info!(app, path, request, ms, code, %error, "server API call failed"),
    }
}
