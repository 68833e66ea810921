//! The admin server: HTTP for operators on `admin_listen`.
//!
//! | request | response |
//! | --- | --- |
//! | `GET /healthz` | 200 while the process responds (liveness) |
//! | `GET /readyz` | 200 if the node accepts clients and messages, otherwise 503 with the reason |
//! | `GET /metrics` | metrics in the Prometheus text format 0.0.4 |
//! | `GET /status` | JSON, see [`Status`](crate::node::status::Status) |
//! | `POST /backup?directory=/path` | 200 after a copy of the data has been written to this new directory |
//! | `POST /forget?nodes=eu-2,us-3` | 200 after these lost nodes have left the cluster, or 409 with the reason |
//! | `POST /apps` | lists and changes apps, see `node::commands` |
//! | `POST /drain` | 202. The node drains and shuts down, as after SIGTERM. `?timeout=60` limits that to 60 s |
//!
//! `node::operator` requires the token of [`access`] for each `POST`, and adds the routes of commands and the
//! console.
//!
//! Web pages can send requests to loopback addresses. They lack the token, and `only_local_names` prevents
//! them from reading responses.

pub mod access;

use axum::{
    Json, Router,
    extract::{Query, Request, State},
    http::{StatusCode, header},
    middleware::Next,
    response::{IntoResponse as _, Response},
    routing::{get, post},
};
use hongyan_hub::metrics::Metrics;
use hongyan_support::listen::is_loopback_host;
use serde::{Deserialize, Serialize};
use std::{path::PathBuf, sync::Arc, time::Duration};

/// Longest duration of a drain, in seconds.
pub(crate) const MAX_DRAIN: u64 = 3_600;

/// The operations of a node that the admin server offers.
pub trait Operations: Send + Sync + 'static {
    /// Succeeds if the node accepts clients and messages. The error is the reason why it does not.
    fn ready(&self) -> impl Future<Output = Result<(), String>> + Send;
    /// The state of the node.
    fn status(&self) -> impl Future<Output = impl Serialize + Send> + Send;
    /// Writes a copy of the data directory to a new directory. The error is the reason why this failed.
    fn backup(&self, directory: PathBuf) -> impl Future<Output = Result<(), String>> + Send;
    /// Removes the lost nodes with these names or ids from the cluster. The error is the reason why this was
    /// refused.
    fn forget(&self, _nodes: Vec<String>) -> impl Future<Output = Result<(), String>> + Send {
        async { Err("this node has no cluster".into()) }
    }
    /// Drains the node, then shuts it down. Has no effect if a drain has already been requested.
    ///
    /// * `timeout`: longest duration of the drain. `None`: `sessions.drain_timeout`.
    fn drain(&self, timeout: Option<Duration>);
}

#[derive(Deserialize)]
struct BackupQuery {
    directory: PathBuf,
}

#[derive(Deserialize)]
struct ForgetQuery {
    /// Names or ids, separated by commas.
    nodes: String,
}

#[derive(Deserialize)]
struct DrainQuery {
    /// In seconds.
    timeout: Option<u64>,
}

/// The routes of the admin server.
pub fn router<N: Operations>(metrics: Arc<Metrics>, node: Arc<N>) -> Router {
    Router::new()
        .route("/healthz", get(|| async { "ok\n" }))
        .route("/readyz", get(ready::<N>))
        .route("/metrics", get(render_metrics).with_state(metrics))
        .route("/status", get(status::<N>))
        // The audit log knows `/backup` and `/forget` by their paths, in `action_of_route` of
        // crates/admin/src/operations/table.rs.
        .route("/backup", post(backup::<N>))
        .route("/forget", post(forget::<N>))
        .route("/drain", post(drain::<N>))
        .with_state(node)
}

async fn ready<N: Operations>(State(node): State<Arc<N>>) -> Response {
    respond(node.ready().await, "ok\n", StatusCode::SERVICE_UNAVAILABLE)
}

async fn render_metrics(State(metrics): State<Arc<Metrics>>) -> Response {
    ([(header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")], metrics.render()).into_response()
}

async fn status<N: Operations>(State(node): State<Arc<N>>) -> Response {
    Json(node.status().await).into_response()
}

async fn backup<N: Operations>(State(node): State<Arc<N>>, Query(query): Query<BackupQuery>) -> Response {
    respond(node.backup(query.directory).await, "complete\n", StatusCode::INTERNAL_SERVER_ERROR)
}

async fn forget<N: Operations>(State(node): State<Arc<N>>, Query(query): Query<ForgetQuery>) -> Response {
    let nodes = query.nodes.split(',').map(str::to_owned).collect();
    respond(node.forget(nodes).await, "forgotten\n", StatusCode::CONFLICT)
}

async fn drain<N: Operations>(State(node): State<Arc<N>>, Query(query): Query<DrainQuery>) -> Response {
    if let Some(timeout) = query.timeout.filter(|timeout| *timeout > MAX_DRAIN) {
        let error = format!("timeout={timeout} must be 0 to {MAX_DRAIN} seconds\n");
        return (StatusCode::BAD_REQUEST, error).into_response();
    }
    node.drain(query.timeout.map(Duration::from_secs));
    (StatusCode::ACCEPTED, "draining\n").into_response()
}

/// Responds with the status 200 and the text `success`, or with the status `failure` and the reason.
fn respond(result: Result<(), String>, success: &'static str, failure: StatusCode) -> Response {
    match result {
        Ok(()) => (StatusCode::OK, success).into_response(),
        Err(reason) => (failure, format!("{reason}\n")).into_response(),
    }
}

/// Middleware for a server on a loopback address: refuses requests to other host names.
pub(crate) async fn only_local_names(request: Request, next: Next) -> Response {
    let host = request.headers().get(header::HOST);
    if host.is_none_or(|host| host.to_str().is_ok_and(is_loopback_host)) {
        return next.run(request).await;
    }
    let why = "admin_listen is a loopback address, so the host has to be localhost or 127.0.0.1\n";
    (StatusCode::FORBIDDEN, why).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::body::Body;
    use http_body_util::BodyExt as _;
    use parking_lot::Mutex;
    use serde_json::{Value, json};
    use tower::ServiceExt as _;

    /// A node that records the timeouts of drains.
    #[derive(Default)]
    struct FakeNode {
        drains: Mutex<Vec<Option<Duration>>>,
    }

    impl Operations for FakeNode {
        async fn ready(&self) -> Result<(), String> {
            if self.drains.lock().is_empty() { Ok(()) } else { Err("draining".into()) }
        }
        async fn status(&self) -> impl Serialize + Send {
            json!({ "state": if self.ready().await.is_ok() { "ready" } else { "draining" } })
        }
        async fn backup(&self, directory: PathBuf) -> Result<(), String> {
            if directory.is_absolute() { Ok(()) } else { Err("must be absolute".into()) }
        }
        fn drain(&self, timeout: Option<Duration>) {
            self.drains.lock().push(timeout);
        }
    }

    async fn send(router: &Router, request: Request<Body>) -> (u16, String, String) {
        let response = router.clone().oneshot(request).await.unwrap();
        let status = response.status().as_u16();
        let kind = response.headers().get(header::CONTENT_TYPE).map(|v| v.to_str().unwrap().to_owned());
        let body = response.into_body().collect().await.unwrap().to_bytes();
        (status, kind.unwrap_or_default(), String::from_utf8(body.to_vec()).unwrap())
    }

    async fn get(router: &Router, path: &str) -> (u16, String, String) {
        send(router, Request::get(path).body(Body::empty()).unwrap()).await
    }

    #[tokio::test]
    async fn a_draining_node_is_healthy_but_not_ready() {
        let metrics = Arc::new(Metrics::default());
        let node = Arc::new(FakeNode::default());
        let router = router(Arc::clone(&metrics), node.clone());
        assert_eq!(get(&router, "/readyz").await.0, 200);
        node.drain(None);
        let (status, _, text) = get(&router, "/readyz").await;
        assert_eq!((status, text.as_str()), (503, "draining\n"));
        assert_eq!(get(&router, "/healthz").await.0, 200);
        metrics.acks_received.inc_by(3);
        let (status, kind, text) = get(&router, "/metrics").await;
        assert_eq!((status, kind.as_str()), (200, "text/plain; version=0.0.4; charset=utf-8"));
        assert!(text.contains("\nhongyan_acks_received_total 3\n"));
        assert_eq!(get(&router, "/other").await.0, 404);
    }

    #[tokio::test]
    async fn on_a_loopback_address_other_host_names_are_refused() {
        let layer = axum::middleware::from_fn(only_local_names);
        let router = router(Arc::default(), Arc::new(FakeNode::default())).layer(layer);
        for (host, status) in
            [("localhost:9090", 200), ("127.0.0.1:9090", 200), ("rebound.example:9090", 403)]
        {
            let request = Request::get("/status").header("host", host).body(Body::empty()).unwrap();
            assert_eq!(send(&router, request).await.0, status, "{host}");
        }
        assert_eq!(get(&router, "/status").await.0, 200);
    }

    #[tokio::test]
    async fn drain_requests_with_invalid_timeouts_are_refused() {
        let node = Arc::new(FakeNode::default());
        let router = router(Arc::default(), node.clone());
        let post = |uri: &str| Request::post(uri).body(Body::empty()).unwrap();
        assert_eq!(get(&router, "/drain").await.0, 405);
        for invalid in ["/drain?timeout=3601", "/drain?timeout=-1", "/drain?timeout=soon"] {
            assert_eq!(send(&router, post(invalid)).await.0, 400, "{invalid}");
        }
        assert_eq!(*node.drains.lock(), []);
        assert_eq!(send(&router, post("/backup?directory=%2Fx")).await.0, 200);
        assert_eq!(send(&router, post("/backup?directory=x")).await.0, 500);
        assert_eq!(send(&router, post("/drain")).await.0, 202);
        assert_eq!(send(&router, post("/drain?timeout=60")).await.0, 202);
        assert_eq!(*node.drains.lock(), [None, Some(Duration::from_secs(60))]);
        let (status, kind, text) = get(&router, "/status").await;
        assert_eq!((status, kind.as_str()), (200, "application/json"));
        assert_eq!(serde_json::from_str::<Value>(&text).unwrap()["state"], "draining");
    }
}
