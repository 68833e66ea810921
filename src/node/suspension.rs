//! Keeps a suspended node from serving files. Sessions and the server API check whether the node is ready, which downloads do not need.

use crate::hub::Hub;
use axum::{
    Router,
    extract::Request,
    http::{StatusCode, header},
    middleware::{self, Next},
    response::IntoResponse as _,
};

/// Answers the requests for these routes with 503 while the node is [suspended](Hub::is_suspended).
pub(super) fn guard(routes: Router, hub: &Hub) -> Router {
    let hub = hub.clone();
    routes.layer(middleware::from_fn(move |request: Request, next: Next| {
        let is_suspended = hub.is_suspended();
        async move {
            if !is_suspended {
                return next.run(request).await;
            }
            let body = serde_json::json!({ "code": "busy", "msg": "this node cannot write to its store. Try again later" });
            (StatusCode::SERVICE_UNAVAILABLE, [(header::RETRY_AFTER, "1")], axum::Json(body)).into_response()
        }
    }))
}
