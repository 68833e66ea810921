//! Opens and closes sessions.

use super::{Client, End, Session, Transport};
use crate::{
    Edge, Tap,
    protocol::{
        Hello,
        codec::Codec,
        errors::{ClientError, Code},
    },
};
use bytes::Bytes;
use hongyan_core::{
    account::{self, Denied},
    model::Timestamp,
    replica::{Input, Open},
    token::TokenError,
};
use std::{net::IpAddr, sync::Arc};

pub(crate) const SIGNED_OUT: &str = "the token was signed out";

/// Opens a session with the first message of a connection, which must be a `hello`. The session sends the response.
///
/// # Errors
/// If `hello` is invalid or refused.
pub async fn open(
    edge: &Arc<Edge>,
    codec: &'static dyn Codec,
    message: &Bytes,
    transport: Transport,
    address: IpAddr,
) -> Result<Arc<Session>, ClientError> {
    open_with(edge, codec, message, transport, address, None).await
}

/// The same. A session with a `tap` gets no entries until [`Input::Resume`].
///
/// # Errors
/// If `hello` is invalid or refused.
pub async fn open_with(
    edge: &Arc<Edge>,
    codec: &'static dyn Codec,
    message: &Bytes,
    transport: Transport,
    address: IpAddr,
    tap: Option<Arc<dyn Tap>>,
) -> Result<Arc<Session>, ClientError> {
    let hello = codec.decode_hello(message)?;
    let leaving = || ClientError::new(Code::Busy, "this node is shutting down; connect to another one");
    if edge.is_draining() {
        return Err(leaving());
    }
    if let Some(why) = edge.hub.why_not_ready() {
        return Err(ClientError::new(Code::Busy, format!("{why}; connect again in a moment")));
    }
    let window = match hello.window {
        None => edge.config.limits.window,
        Some(window) if (1..=1_024).contains(&window) => window,
        Some(_) => return Err(ClientError::field("window", "must be 1 to 1024")),
    };
    let Hello {
        token,
        device,
        cursor,
        delivered,
        cursor_deltas,
        parts,
        amendments,
        streams,
        group_changes,
        ..
    } = hello;
    let apps = edge.apps.now();
    let (claims, secret) = edge.hub.verify_token(&apps, &token).await?.map_err(|error| match error {
        TokenError::Expired { .. } => ClientError::new(Code::TokenExpired, error.to_string()),
        _ => ClientError::new(Code::BadToken, error.to_string()),
    })?;
    let user = claims.user;
    let client = Client {
        user: user.clone(),
        device: device.clone(),
        transport,
        codec,
        address,
        window,
        delivered,
        cursor_deltas,
        parts,
        amendments,
        streams,
        group_changes,
    };
    let window = if tap.is_some() { Open::HELD } else { window };
    let session = Session::with_tap(edge, client, tap);
    let secret = session.secret.get_or_init(|| secret).clone();
    session.token_issued.get_or_init(|| claims.issued);
    // Before the session costs its user anything.
    if session.is_signed_out() {
        return Err(ClientError::new(Code::TokenExpired, SIGNED_OUT));
    }
    session
        .quota
        .frames
        .lock()
        .open()
        .map_err(|wait| {
            ClientError::new(Code::RateLimited, "the user opens too many sessions").retry_after(wait)
        })
        .inspect_err(|error| session.remember(error))?;
    edge.registry
        .add(&session)
        .map_err(|full| ClientError::new(Code::TooMany, full.to_string()))
        .inspect_err(|error| session.remember(error))?;
    edge.hub.metrics().sessions.get(transport.word()).inc();
    edge.hub.metrics().sessions_opened.get(transport.word()).inc();
    // If the client disconnects while `open` waits for the full queue, this future is dropped, and the guard closes the session.
    let guard = CloseOnDrop(Some(session.clone()));
    if !edge.apps.now().accepts(user.app(), &secret) {
        // The token has become invalid before `Edge::replace_apps` could find the session.
        return Err(ClientError::new(Code::Busy, "the apps have changed; connect again"));
    }
    // Again, after the session is in the registry, where a later sign-out finds it.
    if session.is_signed_out() {
        return Err(ClientError::new(Code::TokenExpired, SIGNED_OUT));
    }
    let open =
        Open { session: session.id, user, device, token_issued: claims.issued, cursor, window, amendments };
    let opened = edge.hub.open(open, session.clone()).await;
    guard.disarm();
    if opened.is_err() {
        close(&session);
        return Err(leaving());
    }
    Ok(session)
}

impl Session {
    /// When its token was issued.
    pub fn issued(&self) -> Timestamp {
        self.token_issued.get().copied().unwrap_or_default()
    }

    /// Fails if its token would no longer be admitted. A session outlives the revocation of its token, but must not gain access that lasts longer.
    pub async fn check_token(&self) -> Result<(), ClientError> {
        let (user, issued, now) = (self.client.user.clone(), self.issued(), self.hub.now());
        match self.hub.read(move |view| account::denies_token(view, &user, issued, now)).await? {
            None => Ok(()),
            Some(why @ Denied::Revoked) => Err(ClientError::new(Code::TokenExpired, why.to_string())),
            Some(why @ (Denied::Banned(_) | Denied::Deactivated | Denied::Removed)) => {
                Err(ClientError::new(Code::Banned, why.to_string()))
            }
        }
    }

    pub(crate) fn is_signed_out(&self) -> bool {
        let sign_in = &self.edge.features.sign_in;
        self.token_issued.get().is_some_and(|issued| sign_in.is_signed_out(&self.client.user, *issued))
    }
}

struct CloseOnDrop(Option<Arc<Session>>);

impl CloseOnDrop {
    fn disarm(mut self) {
        self.0 = None;
    }
}

impl Drop for CloseOnDrop {
    fn drop(&mut self) {
        if let Some(session) = self.0.take()
            && tokio::runtime::Handle::try_current().is_ok()
        {
            close(&session);
        }
    }
}

/// Removes a session whose transport has ended, and informs the state machine. Repeated calls have no effect.
pub fn close(session: &Session) {
    let edge = &session.edge;
    if !edge.registry.remove(session) {
        return;
    }
    session.end(End::Leaving, "");
    edge.features.webhooks.session_ended(session.id, session.ended() == Some(End::Bye));
    edge.hub.metrics().sessions.get(session.client.transport.word()).dec();
    let reason = session.ended().map_or("", End::word);
    edge.hub.metrics().sessions_ended.get(reason).inc();
    if !edge.hub.submit_now(vec![Input::Close(session.id)]) {
        // The queue is full. A task waits for it, because the caller can be cancelled.
        let (hub, id) = (edge.hub.clone(), session.id);
        edge.tracker.spawn(async move { hub.submit(vec![Input::Close(id)]).await });
    }
}
