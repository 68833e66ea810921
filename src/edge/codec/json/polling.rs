//! The HTTP requests of polling clients (`docs/protocol.md`, section 1).

use super::{Json, encode, object::Object};
use crate::connections::Connection;
use crate::edge::{
    Edge,
    errors::ClientError,
    http::ClientAddress,
    polling::{self, PollRequest, PollResponse},
};
use axum::{
    Extension, Router,
    body::{Body, Bytes},
    extract::{FromRequest as _, Path, Query, Request, State},
    http::{StatusCode, header},
    response::{IntoResponse, Response},
    routing::{get, post},
};
use futures_util::StreamExt as _;
use serde::Deserialize;
use std::sync::Arc;

/// The routes.
pub fn routes() -> Router<Arc<Edge>> {
    Router::new()
        .route("/v1/poll", post(begin))
        .route("/v1/poll/{sid}", get(receive).post(send).delete(end))
        // For clients behind a cache that keeps responses to `GET`.
        .route("/v1/poll/{sid}/next", post(receive))
}

/// Default of `wait`, in seconds.
const WAIT: u64 = 25;
/// A larger response can take long on a slow line, in bytes.
const LARGE: usize = 16 * 1_024;

async fn begin(
    State(edge): State<Arc<Edge>>,
    ClientAddress(address): ClientAddress,
    body: Bytes,
) -> Result<Response, ClientError> {
    let begun = polling::begin(&edge, &Json, address, &body).await;
    match begun {
        Ok((sid, response)) => Ok(respond(Some(&sid), Some(response.seq), None, &response.message)),
        Err(error) => {
            edge.hub.metrics().requests_refused.get(error.code.word()).inc();
            Err(error)
        }
    }
}

#[derive(Deserialize)]
struct ReceiveQuery {
    wait: Option<u64>,
    seq: Option<u64>,
    /// Repeated in the response, so that the client recognises cached ones.
    nonce: Option<u64>,
}

#[derive(Deserialize)]
struct SendQuery {
    nonce: Option<u64>,
}

async fn receive(
    State(edge): State<Arc<Edge>>,
    Path(sid): Path<String>,
    Query(query): Query<ReceiveQuery>,
    Extension(connection): Extension<Arc<Connection>>,
) -> Result<Response, ClientError> {
    let seq = query.seq.ok_or_else(|| ClientError::field("seq", "is missing"))?;
    edge.hub.metrics().polls.inc();
    let request = PollRequest::Receive { sid, seq, wait: query.wait.unwrap_or(WAIT) };
    let PollResponse { seq, message } = polling::request(&edge, request).await?;
    if message.len() > LARGE {
        connection.expect_large();
    }
    Ok(respond(None, Some(seq), query.nonce, &message))
}

async fn send(
    State(edge): State<Arc<Edge>>,
    Path(sid): Path<String>,
    Query(query): Query<SendQuery>,
    request: Request,
) -> Result<Response, ClientError> {
    let (node, session) = (edge.clone(), sid.clone());
    let request = request.map(|body| {
        Body::from_stream(body.into_data_stream().inspect(move |_| node.polls.mark_active(&session)))
    });
    let body = match Bytes::from_request(request, &()).await {
        Ok(body) => body,
        Err(rejection) => return Ok(rejection.into_response()),
    };
    polling::request(&edge, PollRequest::Send { sid, message: body.into() }).await?;
    Ok(respond(None, None, query.nonce, b""))
}

async fn end(State(edge): State<Arc<Edge>>, Path(sid): Path<String>) -> Result<StatusCode, ClientError> {
    polling::request(&edge, PollRequest::End { sid }).await?;
    Ok(StatusCode::NO_CONTENT)
}

fn respond(sid: Option<&str>, seq: Option<u64>, nonce: Option<u64>, frames: &[u8]) -> Response {
    let mut body = Vec::with_capacity(frames.len() + 80);
    let mut object = Object::begin(&mut body);
    if let Some(sid) = sid {
        object.text("sid", sid);
    }
    if let Some(seq) = seq {
        object.number("seq", seq);
    }
    if let Some(nonce) = nonce {
        object.number("nonce", nonce);
    }
    object.key("frames").extend_from_slice(if frames.is_empty() { b"[]" } else { frames });
    object.end();
    ([(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "no-store")], body).into_response()
}

impl IntoResponse for ClientError {
    fn into_response(self) -> Response {
        let mut body = Vec::new();
        encode::error(&mut body, None, &self);
        let status = StatusCode::from_u16(self.code.status()).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        (status, [(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "no-store")], body)
            .into_response()
    }
}
