//! Assembles the admin server: the routes of [`admin`], those of commands, and the console.
//!
//! | request | body | needs the token of [`access`] |
//! | --- | --- | --- |
//! | those of [`commands`] | a form | yes |
//! | the route of `hongyan migrate` | a batch. The status 503 says that it can be repeated | yes |
//! | the `POST` requests of [`progress`] | | yes |
//! | other `POST` requests, except those of the console | | with `admin_require_token` |

use super::{collector::Collector, commands, progress};
use crate::{
    admin::{
        self,
        access::{self, AccessFile},
    },
    assets::Assets,
    services::Services,
};
use axum::{
    Router,
    body::Bytes,
    extract::{ConnectInfo, DefaultBodyLimit, Query, Request, State},
    http::StatusCode,
    middleware::{self, Next},
    response::{IntoResponse as _, Response},
    routing::post,
};
use hongyan_admin::{Action, Actor, Code, Console, Via};
use hongyan_hub::metrics::Metrics;
use hongyan_migrate::{batch, node::Error as ImportError};
use hongyan_support::text::shorten;
use std::{collections::BTreeMap, net::SocketAddr, sync::Arc};

/// Longest name of an operator and longest value of a query in the audit log, in characters.
const MAX_NAME: usize = 128;
const MAX_VALUE: usize = 1_024;

/// What the admin server uses.
pub(super) struct Operator {
    pub services: Arc<Services>,
    pub console: Arc<Console>,
    pub assets: Assets,
    /// `None` if the file could not be written. No request has the token then.
    pub access: Option<Arc<AccessFile>>,
    /// `admin_require_token`.
    pub requires_token: bool,
}

#[derive(Clone)]
struct Gate {
    access: Option<Arc<AccessFile>>,
    requires_token: bool,
}

impl Operator {
    /// `is_local`: whether the admin address is a loopback address.
    pub fn router(self, metrics: Arc<Metrics>, collector: Arc<Collector>, is_local: bool) -> Router {
        let Self { services, console, assets, access, requires_token } = self;
        let gate = |requires_token| {
            middleware::from_fn_with_state(Gate { access: access.clone(), requires_token }, admit)
        };
        let open = admin::router(metrics, collector)
            .merge(services.admin_routes())
            .route_layer(middleware::from_fn_with_state(console.clone(), audit_route))
            .route_layer(gate(requires_token));
        let private = commands::router(console.clone())
            .merge(import_route(&services))
            .merge(progress::router(services.clone()))
            .route_layer(gate(true));
        let routes =
            admin::without_browsers(open).merge(private).merge(console.routes()).merge(assets.console());
        if is_local { routes.layer(middleware::from_fn(admin::only_local_names)) } else { routes }
    }
}

/// Checks the token of a request that is not a `GET`, and adds its [`Actor`].
async fn admit(State(gate): State<Gate>, mut request: Request, next: Next) -> Response {
    if request.method().is_safe() {
        return next.run(request).await;
    }
    let has_token = gate.access.is_some_and(|access| access.admits(request.headers()));
    if gate.requires_token && !has_token {
        let why =
            "this needs access to the data directory. Use the commands of hongyan, with --data or --config\n";
        return (StatusCode::FORBIDDEN, why).into_response();
    }
    let name = request.headers().get(access::OPERATOR).filter(|_| has_token);
    let name = name
        .map(|name| percent_encoding::percent_decode(name.as_bytes()).decode_utf8_lossy())
        .unwrap_or_default();
    let actor = Actor {
        who: shorten(&name, MAX_NAME),
        via: if has_token { Via::Command } else { Via::Route },
        address: request.extensions().get::<ConnectInfo<SocketAddr>>().map(|peer| peer.ip()),
    };
    request.extensions_mut().insert(actor);
    next.run(request).await
}

/// Records the changes of the routes that have their arguments in the query.
async fn audit_route(State(console): State<Arc<Console>>, request: Request, next: Next) -> Response {
    let action = match request.uri().path() {
        "/backup" => "backup",
        "/forget" => "forget",
        "/webhooks/retry" => "events.retry",
        "/webhooks/discard" => "events.discard",
        "/push/test" => "push.test",
        // A drain waits until other nodes have all data of this one, so it must not add any.
        _ => return next.run(request).await,
    };
    let Some(actor) = request.extensions().get::<Actor>().cloned() else { return next.run(request).await };
    let Query(query) = Query::<BTreeMap<String, String>>::try_from_uri(request.uri()).unwrap_or_default();
    let value = |name: &str| query.get(name).map(|value| shorten(value, MAX_VALUE));
    let target = ["directory", "nodes", "id", "user"]
        .into_iter()
        .filter_map(|name| Some(format!("{name}={}", value(name)?)));
    let action = Action {
        action: action.into(),
        app: value("app"),
        target: target.collect::<Vec<_>>().join(" "),
        is_change: true,
    };
    let mut response = None;
    let work = async {
        let status = response.insert(next.run(request).await).status();
        if status.is_success() { Ok(()) } else { Err(Code::Failed.because(status)) }
    };
    let recorded = console.audit.record(&actor, action, work).await;
    response.unwrap_or_else(|| recorded.into_response())
}

fn import_route(services: &Services) -> Router {
    let importer = services.importer.clone();
    let import = move |body: Bytes| async move {
        // A task of its own, so that it is completed even if the caller disconnects.
        match tokio::spawn(async move { importer.import(&body).await }).await {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(error @ ImportError::Busy(_))) => {
                Err((StatusCode::SERVICE_UNAVAILABLE, error.to_string()))
            }
            Ok(Err(error @ ImportError::Refused(_))) => Err((StatusCode::CONFLICT, error.to_string())),
            Err(error) => Err((StatusCode::CONFLICT, error.to_string())),
        }
    };
    Router::new().route(batch::PATH, post(import).layer(DefaultBodyLimit::max(batch::MAX_BYTES)))
}
