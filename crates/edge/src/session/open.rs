//! Opens and closes sessions.

use super::{Client, End, Session, Transport};
use crate::{
    Edge, Tap,
    protocol::{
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
/// The largest window that a client can ask for, in entries.
const MAX_WINDOW: u32 = 1_024;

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

/// Opens a session like [`open`], optionally for an adapter. A session with a `tap` gets no entries until [`Input::Resume`].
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
    check_node(edge)?;
    let window = match hello.window {
        None => edge.config.limits.window,
        Some(window) if (1..=MAX_WINDOW).contains(&window) => window,
        Some(_) => return Err(ClientError::field("window", format_args!("must be 1 to {MAX_WINDOW}"))),
    };

    let apps = edge.apps.now();
    let (claims, secret) = edge.hub.verify_token(&apps, &hello.token).await?.map_err(refused_token)?;

    let client = Client {
        user: claims.user.clone(),
        device: hello.device.clone(),
        transport,
        codec,
        address,
        window,
        delivered: hello.delivered,
        cursor_deltas: hello.cursor_deltas,
        parts: hello.parts,
        amendments: hello.amendments,
        streams: hello.streams,
        group_changes: hello.group_changes,
    };
    let window = if tap.is_some() { Open::HELD } else { window };
    let session = Session::with_tap(edge, client, tap);
    let secret = session.secret.get_or_init(|| secret).clone();
    session.token_issued.get_or_init(|| claims.issued);
    register(&session)?;

    // If the client disconnects while `open` waits for the full queue, this future is dropped, and the guard closes the session.
    let guard = CloseOnDrop(Some(session.clone()));
    if !edge.apps.now().accepts(claims.user.app(), &secret) {
        // The token has become invalid before `Edge::replace_apps` could find the session.
        return Err(ClientError::new(Code::Busy, "the apps have changed; connect again"));
    }
    // Again, after the session is in the registry, where a later sign-out finds it.
    if session.is_signed_out() {
        return Err(ClientError::new(Code::TokenExpired, SIGNED_OUT));
    }

    let open = Open {
        session: session.id,
        user: claims.user,
        device: hello.device,
        token_issued: claims.issued,
        cursor: hello.cursor,
        window,
        amendments: hello.amendments,
    };
    let opened = edge.hub.open(open, session.clone()).await;
    guard.disarm();
    if opened.is_err() {
        close(&session);
        return Err(shutting_down());
    }
    Ok(session)
}

/// Checks that this node takes new sessions.
fn check_node(edge: &Edge) -> Result<(), ClientError> {
    if edge.is_draining() {
        return Err(shutting_down());
    }
    if let Some(why) = edge.hub.why_not_ready() {
        return Err(ClientError::new(Code::Busy, format!("{why}; connect again in a moment")));
    }
    Ok(())
}

fn shutting_down() -> ClientError {
    ClientError::new(Code::Busy, "this node is shutting down; connect to another one")
}

fn refused_token(error: TokenError) -> ClientError {
    match error {
        TokenError::Expired { .. } => ClientError::new(Code::TokenExpired, error.to_string()),
        _ => ClientError::new(Code::BadToken, error.to_string()),
    }
}

/// Charges the user for a new session, and adds the session to the registry.
fn register(session: &Arc<Session>) -> Result<(), ClientError> {
    // Before the session costs its user anything.
    if session.is_signed_out() {
        return Err(ClientError::new(Code::TokenExpired, SIGNED_OUT));
    }

    let charged = session.quota.frames.lock().open();
    if let Err(wait) = charged {
        let error = ClientError::new(Code::RateLimited, "the user opens too many sessions").retry_after(wait);
        session.remember(&error);
        return Err(error);
    }

    if let Err(full) = session.edge.registry.add(session) {
        let error = ClientError::new(Code::TooMany, full.to_string());
        session.remember(&error);
        return Err(error);
    }

    let metrics = session.edge.hub.metrics();
    let transport = session.client.transport.word();
    metrics.sessions.get(transport).inc();
    metrics.sessions_opened.get(transport).inc();
    Ok(())
}

impl Session {
    /// When its token was issued.
    pub fn issued(&self) -> Timestamp {
        self.token_issued.get().copied().unwrap_or_default()
    }

    /// Fails if its token would no longer be admitted. A session outlives the revocation of its token, but must not gain access that lasts longer.
    pub async fn check_token(&self) -> Result<(), ClientError> {
        let user = self.client.user.clone();
        let issued = self.issued();
        let now = self.hub.now();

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
        let hub = edge.hub.clone();
        let id = session.id;
        edge.tracker.spawn(async move { hub.submit(vec![Input::Close(id)]).await });
    }
}
