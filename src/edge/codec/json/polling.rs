//! The HTTP requests of polling clients (`docs/protocol.md`, section 1).
//!
//! Each message needs about three requests, so those of an open session bypass the router and its layers.

use super::{Json, encode, object::Object};
use crate::connections::Connection;
use crate::edge::{
    Edge,
    errors::ClientError,
    http::{ClientAddress, JSON, NO_STORE},
    polling::{self, PollRequest, PollResponse},
};
use axum::{
    Router,
    body::{Body, Bytes},
    extract::{Query, Request, State},
    http::{HeaderName, HeaderValue, Method, StatusCode, Uri, header},
    response::{IntoResponse, Response},
    routing::post,
};
use http_body_util::BodyExt as _;
use serde::Deserialize;
use std::sync::Arc;

/// The route that begins a session.
pub fn routes() -> Router<Arc<Edge>> {
    Router::new().route("/v1/poll", post(begin))
}

/// The secret in the path of a session's request, and whether `/next` follows it.
fn split(path: &str) -> Option<(&str, bool)> {
    let rest = path.strip_prefix("/v1/poll/")?;
    let (sid, is_next) = rest.strip_suffix("/next").map_or((rest, false), |sid| (sid, true));
    (!sid.is_empty() && !sid.contains('/')).then_some((sid, is_next))
}

/// Whether this is the path of an open session.
#[must_use]
pub fn is_poll(path: &str) -> bool {
    split(path).is_some()
}

/// Answers a request whose path [`is_poll`] accepts.
pub(in crate::edge) async fn serve(edge: &Arc<Edge>, request: Request, connection: &Connection) -> Response {
    let (head, body) = request.into_parts();
    let (method, uri) = (head.method, head.uri);
    // They refer to hyper's read buffer, which can then be used again.
    drop(head.headers);
    let Some((sid, is_next)) = split(uri.path()) else { return StatusCode::NOT_FOUND.into_response() };
    let response = match (method, is_next) {
        // `POST` is for clients behind a cache that keeps responses to `GET`.
        (Method::GET | Method::HEAD, false) | (Method::POST, true) => {
            receive(edge, sid, &uri, connection).await
        }
        (Method::POST, false) => send(edge, sid, &uri, body).await,
        (Method::DELETE, false) => end(edge, sid).await,
        _ => {
            let allowed = if is_next { "POST" } else { "GET,HEAD,POST,DELETE" };
            Ok((StatusCode::METHOD_NOT_ALLOWED, [(header::ALLOW, allowed)]).into_response())
        }
    };
    response.into_response()
}

const HEADERS: [(HeaderName, HeaderValue); 2] = [JSON, NO_STORE];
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
    edge: &Arc<Edge>,
    sid: &str,
    uri: &Uri,
    connection: &Connection,
) -> Result<Response, ClientError> {
    let query = match Query::<ReceiveQuery>::try_from_uri(uri) {
        Ok(Query(query)) => query,
        Err(rejection) => return Ok(rejection.into_response()),
    };
    let seq = query.seq.ok_or_else(|| ClientError::field("seq", "is missing"))?;
    edge.hub.metrics().polls.inc();
    let request = PollRequest::Receive { sid: sid.into(), seq, wait: query.wait.unwrap_or(WAIT) };
    let PollResponse { seq, message } = polling::request(edge, request).await?;
    if message.len() > LARGE {
        connection.expect_large();
    }
    Ok(respond(None, Some(seq), query.nonce, &message))
}

async fn send(edge: &Arc<Edge>, sid: &str, uri: &Uri, mut body: Body) -> Result<Response, ClientError> {
    let query = match Query::<SendQuery>::try_from_uri(uri) {
        Ok(Query(query)) => query,
        Err(rejection) => return Ok(rejection.into_response()),
    };
    let mut message = Vec::new();
    while let Some(frame) = body.frame().await {
        let frame = match frame {
            Ok(frame) => frame,
            Err(error) => {
                return Ok(
                    (StatusCode::BAD_REQUEST, format!("the body is incomplete: {error}\n")).into_response()
                );
            }
        };
        let Some(part) = frame.data_ref() else { continue };
        let limit = edge.config.limits.frame;
        if message.len() + part.len() > limit {
            let why = format!("the body has more than {limit} bytes\n");
            return Ok((StatusCode::PAYLOAD_TOO_LARGE, why).into_response());
        }
        message.extend_from_slice(part);
        edge.polls.mark_active(sid);
    }
    polling::request(edge, PollRequest::Send { sid: sid.into(), message }).await?;
    Ok(respond(None, None, query.nonce, b""))
}

async fn end(edge: &Arc<Edge>, sid: &str) -> Result<Response, ClientError> {
    polling::request(edge, PollRequest::End { sid: sid.into() }).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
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
    let mut response = Response::new(body.into());
    response.headers_mut().extend(HEADERS);
    response
}

impl IntoResponse for ClientError {
    fn into_response(self) -> Response {
        let mut body = Vec::new();
        encode::error(&mut body, None, &self);
        let status = StatusCode::from_u16(self.code.status()).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        (status, HEADERS, body).into_response()
    }
}
