//! Runs the requests that need the store or the back end, each in a task. The number of these tasks per
//! session is limited.

use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use futures_util::future::BoxFuture;
use hongyan_core::replica::Request;
use std::sync::{Arc, atomic::Ordering};

/// Maximum number of these tasks that a session has at a time.
const MAX_TASKS: u32 = 16;
/// When a client that has too many concurrent requests should try again.
const BUSY_RETRY_MS: u64 = 100;

/// A client's request in the form for the state machine. `None` if a task answers it.
pub(super) type Converted = Result<Option<Request>, ClientError>;

/// Starts a task that responds to the request `r`.
pub(super) fn read(
    session: &Arc<Session>,
    r: u64,
    response: impl Future<Output = Result<Response, ClientError>> + Send + 'static,
) -> Converted {
    start(session, r, async { response.await.map(Some) })
}

/// Starts a task for the request `r`. If the task returns no response, the state machine responds.
pub(super) fn start(
    session: &Arc<Session>,
    r: u64,
    response: impl Future<Output = Result<Option<Response>, ClientError>> + Send + 'static,
) -> Converted {
    spawn(session, r, Box::pin(response))
}

fn spawn(
    session: &Arc<Session>,
    r: u64,
    response: BoxFuture<'static, Result<Option<Response>, ClientError>>,
) -> Converted {
    if session.reads.fetch_add(1, Ordering::Relaxed) >= MAX_TASKS {
        session.reads.fetch_sub(1, Ordering::Relaxed);
        return Err(ClientError::new(Code::Busy, "too many concurrent requests").retry_after(BUSY_RETRY_MS));
    }

    let tracker = &session.edge.tracker;
    let session = session.clone();
    tracker.spawn(async move {
        match response.await {
            Ok(Some(response)) => session.respond(r, &response),
            Ok(None) => {}
            Err(error) => session.refuse(r, &error),
        }
        session.reads.fetch_sub(1, Ordering::Relaxed);
    });
    Ok(None)
}

/// Passes a request to the state machine, which answers it.
pub(crate) async fn submit(
    session: &Session,
    r: u64,
    request: Request,
) -> Result<Option<Response>, ClientError> {
    session.hub.submit(vec![session.input(r, request)]).await.map_err(|why| ClientError::from(&why))?;
    Ok(None)
}
