//! Processes the frames of clients.
//!
//! A frame is first charged to its user's rate limit (`cost`). The module of a request's topic then
//! checks and converts it (`topics`). A message, like some other requests, becomes an input of the state
//! machine, which the transport passes to the hub. A task answers a request that needs the store (`tasks`).
//!
//! Invariant: the inputs that [`process`] returns have the order of their frames.

mod answers;
mod calls;
pub(crate) mod checks;
pub(crate) mod contacts;
mod conversations;
mod cost;
mod fields;
mod groups;
mod interactive;
mod messages;
mod moderation;
mod pins;
mod previews;
mod push;
pub mod rooms;
mod strangers;
mod tasks;
pub mod texts;
mod topics;
pub(crate) mod users;

pub use conversations::history_page;
pub use groups::readers_of;

use super::{
    protocol::{
        CallRequest, ClientFrame, ClientRequest, Decoded, InvalidFrame, MessageRequest, Response,
        ServerFrame,
        errors::{ClientError, Code},
    },
    session::{End, Session, rate::Cost},
};
use cost::{ITEM_OVERHEAD_BYTES, Price};
use hongyan_core::{
    replica::{Answer, Input},
    rights::Spending,
};
use std::sync::Arc;
use topics::Topic;

type Result<T = Response, E = ClientError> = std::result::Result<T, E>;

/// Processes the frames of a transport message of `bytes` bytes. Returns the inputs for the state machine, in
/// order.
pub fn process(session: &Arc<Session>, bytes: usize, frames: Vec<Decoded>) -> Vec<Input> {
    session.mark_active();
    session.end_if_expired();
    if !session.is_welcomed() {
        // Before `welcome`, it is not known whether the user is banned.
        session.end(End::Code(Code::BadFrame), "wait for welcome before you send anything else");
    }
    if session.ended().is_some() {
        return Vec::new();
    }

    let metrics = session.edge.hub.metrics();
    metrics.frames_received.inc_by(frames.len() as u64);
    metrics.received_bytes.inc_by(bytes as u64);
    session.quota.frames.lock().charge_bytes(bytes);

    let mut inputs = Vec::with_capacity(frames.len());
    for mut frame in frames {
        let Some(allowed) = charge(session, &mut frame) else {
            end_exceeded(session);
            break;
        };
        inputs.extend(process_frame(session, frame, allowed));
    }

    checks::hold(session, inputs)
}

/// Charges the user for a frame. Returns `Some(Ok(()))` if the frame may be processed, and `Some(Err(_))` if
/// a limit or a missing right refuses it. `None` means that the user has exceeded the rate limit for so long
/// that the session has to end.
fn charge(session: &Session, frame: &mut Decoded) -> Option<Result<()>> {
    if let Ok(ClientFrame::Ack(count)) = frame {
        // An ack counts the entries that the client has processed. It is capped at the number that was sent:
        // a client that acknowledged in advance would make the server queue entries without limit.
        *count = session.entries_sent().min(*count);
        // An ack of new entries is exempt from the rate limit, because the client does not control how many
        // entries it receives.
        if session.acknowledge(*count) {
            return Some(Ok(()));
        }
    }

    let price =
        if let Ok(ClientFrame::Request(_, request)) = frame { request.price() } else { Price::default() };
    let mut rate = session.quota.frames.lock();
    let allowed = rate.frame(price.cost).map_err(rate_limited);
    if rate.is_exceeded_for_long() {
        return None;
    }

    drop(rate);

    let Ok(ClientFrame::Request(r, request)) = frame else { return Some(allowed) };
    Some(
        allowed
            .and_then(|()| price.check_backlog(session))
            .and_then(|()| check_and_spend(session, *r, request, price.spending)),
    )
}

/// Refuses a request that the session may not make, and charges the others to the user's budget.
fn check_and_spend(
    session: &Session,
    r: u64,
    request: &ClientRequest,
    spending: Spending<'static>,
) -> Result<()> {
    request.allows(session.rights()).map_err(|why| ClientError::from(&why))?;
    if !session.has_budget() {
        return Ok(());
    }

    if spending != Spending::default() {
        session.spend(&spending)?;
    }
    let is_message = matches!(
        request,
        ClientRequest::Messages(MessageRequest::Send(_)) | ClientRequest::Calls(CallRequest::Dial(_))
    );
    session.note_charge(r, is_message.then_some(spending));
    Ok(())
}

/// Answers a frame, or returns its input for the state machine. `allowed` is the result of [`charge`].
fn process_frame(session: &Arc<Session>, frame: Decoded, allowed: Result<()>) -> Option<Input> {
    let frame = match frame {
        Ok(frame) => frame,
        Err(InvalidFrame { r, error }) => {
            session.refuse(r, &error);
            return None;
        }
    };

    match (frame, allowed) {
        // The rate limit refuses neither `Ack` nor `Visibility`, because a client does not repeat them.
        (ClientFrame::Ack(count), _) => {
            session.edge.hub.metrics().acks_received.inc();
            session.seen.acknowledged(session.edge.push(), count);
            return Some(Input::Ack(session.id, count));
        }
        (ClientFrame::Visibility(r, visible), _) => {
            session.seen.set_visible(session.edge.push(), &session.client.user, visible);
            if let Some(r) = r {
                session.respond(r, &Response::Answer(Answer::Done));
            }
        }

        (ClientFrame::Request(r, request), Ok(())) => match topics::check(session, r, request) {
            Ok(Some(request)) => return Some(session.input(r, request)),
            Ok(None) => {}
            Err(error) => session.refuse(r, &error),
        },
        (ClientFrame::Ping(r), Ok(())) => session.send(&ServerFrame::Pong(r, session.edge.hub.now())),
        (ClientFrame::Bye, Ok(())) => session.end(End::Bye, ""),

        (ClientFrame::Request(r, _), Err(error)) => session.refuse(r, &error),
        (ClientFrame::Ping(r), Err(error)) => session.refuse(r, &error),
        (ClientFrame::Bye, Err(error)) => session.refuse(None, &error),
    }
    None
}

/// Processes a WebSocket ping or pong of `bytes` bytes. It counts as a frame.
pub fn process_control(session: &Session, bytes: usize) {
    session.mark_active();

    let mut rate = session.quota.frames.lock();
    rate.charge_bytes(bytes);
    let _ = rate.frame(Cost::default());
    if rate.is_exceeded_for_long() {
        drop(rate);
        end_exceeded(session);
    }
}

/// Charges the user for a request that the adapter of another client protocol answers itself, and that writes
/// `records` records.
///
/// # Errors
/// If the user has exceeded the rate limit.
pub fn admit(session: &Session, records: usize) -> Result<()> {
    let cost = Cost { send: records > 0, written: ITEM_OVERHEAD_BYTES * records, ..Cost::default() };
    session.quota.frames.lock().frame(cost).map_err(rate_limited)?;
    if records > 0 && session.has_budget() {
        session.spend(&Spending { bytes: cost.written as u64, ..Spending::default() })?;
    }
    Ok(())
}

pub(crate) fn rate_limited(wait: u64) -> ClientError {
    ClientError::new(Code::RateLimited, "too many requests").retry_after(wait)
}

fn end_exceeded(session: &Session) {
    session.end(End::Code(Code::TooMany), "the client has exceeded the rate limit for too long");
}
