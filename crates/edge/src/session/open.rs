//! Opens and closes sessions.

use super::{Client, End, Login, Session, Transport, registration::Occasion};
use crate::{
    Edge, Tap,
    protocol::{
        SingleRequest,
        errors::{ClientError, Code},
        json,
    },
};
use bytes::Bytes;
use hongyan_core::{
    account::{self, Denied},
    log::Vector,
    model::{Timestamp, UserKey},
    read::NeededGroups,
    replica::{Input, Open},
    rights::{Action, Rule},
    token::{PushLifetime, TokenError},
};
use hongyan_http_server::public::Caller;
use hongyan_hub::apps::Apps;
use hongyan_interfaces::webhooks::SessionEnd;
use std::sync::Arc;

pub(crate) const SIGNED_OUT: &str = "the token was signed out";
/// The largest *window* that a client can ask for: the number of entries that it gets before it has to
/// acknowledge them.
const MAX_WINDOW: u32 = 1_024;

/// Opens a session with the first message of a connection, which must be a `hello`. The session sends the
/// response.
pub async fn open(
    edge: &Arc<Edge>,
    message: &Bytes,
    transport: Transport,
    caller: Caller,
) -> Result<Arc<Session>, ClientError> {
    open_with(edge, message, transport, caller, None).await
}

/// Opens a session like [`open`], optionally for an adapter of another protocol, whose `tap` gets the frames.
/// Such a session gets no entries until [`Input::Resume`].
pub async fn open_with(
    edge: &Arc<Edge>,
    message: &Bytes,
    transport: Transport,
    caller: Caller,
    tap: Option<Arc<dyn Tap>>,
) -> Result<Arc<Session>, ClientError> {
    let hello = json::decode_hello(message)?;
    check_node(edge)?;
    let window = checked_window(edge, hello.window)?;

    let (user, login) = log_in(edge, &hello.token).await?;
    // A scope lists what a token may do. An adapter has requests of its own, which no scope describes.
    if login.rights.scope().is_some() && tap.is_some() {
        return Err(ClientError::new(Code::BadToken, "RongCloud's SDKs cannot use a token with a scope"));
    }

    let client = Client {
        user,
        device: hello.device,
        transport,
        address: caller.address,
        base: caller.base,
        window,
        // A delivery receipt would tell the sender that a stranger is online, so it needs the right to look
        // up users.
        delivered: hello.delivered && login.rights.may(Action::Guarded(Rule::Lookup)),
        cursor_deltas: hello.cursor_deltas,
        parts: hello.parts,
        amendments: hello.amendments,
        streams: hello.streams,
        group_changes: hello.group_changes,
        permissions: hello.permissions,
    };
    let session = Session::new(edge, client, login, tap);
    // A polling client sends its requests itself, because `welcome` then does not confirm them.
    if transport == Transport::WebSocket {
        session.state.lock().first_requests = hello.requests;
    }
    begin(session, hello.cursor, NeededGroups::All).await
}

/// Opens the session that serves a single request. `tap` gets its frames.
pub(crate) async fn open_single(
    edge: &Arc<Edge>,
    token: &str,
    single: &SingleRequest,
    caller: Caller,
    tap: Arc<dyn Tap>,
) -> Result<Arc<Session>, ClientError> {
    check_node(edge)?;
    let (user, login) = log_in(edge, token).await?;

    let client = Client {
        user,
        device: single.device.clone(),
        transport: Transport::Single,
        address: caller.address,
        base: caller.base,
        window: 0,
        delivered: false,
        cursor_deltas: false,
        parts: false,
        amendments: false,
        streams: false,
        group_changes: false,
        permissions: false,
    };
    begin(Session::new(edge, client, login, Some(tap)), None, single.groups.clone()).await
}

/// Verifies a token. Returns its user, and what follows from it for a session.
async fn log_in(edge: &Edge, token: &str) -> Result<(UserKey, Login), ClientError> {
    let apps = edge.apps.now();
    let (token, secret) = edge.hub.verify_token(&apps, token).await?.map_err(refused_token)?;

    let login_end = edge.features.sign_in.login_end(&token).await?;

    let app = apps.get(token.claims.user.app());
    let policy = app.map_or_default(|app| app.policy);
    let rights = token.rights(policy);
    let ends = login_end.or(rights.ends());
    let login = Login {
        secret,
        issued: token.claims.issued,
        push_lifetime: login_end.map(PushLifetime::until).or(token.push_lifetime()),
        policy,
        calls: app.and_then(|app| app.call_route(edge.mode)),
        rights: Arc::new(rights.until(ends)),
        introduction: token.introduction.map(Box::new),
    };
    Ok((token.claims.user, login))
}

/// Admits a new session, and passes it to the state machine. `cursor` says what its device has.
async fn begin(
    session: Arc<Session>,
    cursor: Option<Vector>,
    groups: NeededGroups,
) -> Result<Arc<Session>, ClientError> {
    register(&session)?;

    // If the client disconnects while `open` waits for the full queue, this future is dropped, and the guard
    // closes the session.
    let guard = CloseOnDrop::new(&session);
    check_still_admitted(&session)?;

    // Stores the user of a JWT. An error is ignored, because a node that cannot write still serves the user.
    // The first message tries again.
    let _ = session.register_user(Occasion::Login).await;

    if !session.is_single() {
        // An error is ignored for the same reason. The device's next session tries again.
        let _ = Box::pin(session.end_push_without_right()).await;
    }

    let client = &session.client;
    let open = Open {
        session: session.id,
        user: client.user.clone(),
        device: if session.is_single() { Open::NO_DEVICE.into() } else { client.device.clone() },
        token_issued: session.issued(),
        cursor,
        window: if session.tap.is_some() { Open::HELD } else { client.window },
        amendments: client.amendments,
        groups,
        rights: session.login.rights.clone(),
    };
    let opened = session.edge.hub.open(open, session.clone()).await;
    guard.disarm();
    if opened.is_err() {
        close(&session);
        return Err(shutting_down());
    }
    Ok(session)
}

/// Checks that this node takes new sessions.
pub(crate) fn check_node(edge: &Edge) -> Result<(), ClientError> {
    if edge.is_draining() {
        return Err(shutting_down());
    }
    if let Some(why) = edge.hub.why_not_ready() {
        return Err(ClientError::new(Code::Busy, format!("{why}; connect again in a moment")));
    }
    Ok(())
}

/// How many entries the client can have unacknowledged.
fn checked_window(edge: &Edge, requested: Option<u32>) -> Result<u32, ClientError> {
    match requested {
        None => Ok(edge.config.limits.window),
        Some(window) if (1..=MAX_WINDOW).contains(&window) => Ok(window),
        Some(_) => Err(ClientError::field("window", format_args!("must be 1 to {MAX_WINDOW}"))),
    }
}

pub(crate) fn shutting_down() -> ClientError {
    ClientError::new(Code::Busy, "this node is shutting down; connect to another one")
}

pub(crate) fn refused_token(error: TokenError) -> ClientError {
    match error {
        TokenError::Expired { .. } => ClientError::new(Code::TokenExpired, error.to_string()),
        _ => ClientError::new(Code::BadToken, error.to_string()),
    }
}

/// Charges the user for a new session, and adds the session to the registry.
fn register(session: &Arc<Session>) -> Result<(), ClientError> {
    // Checked first, so that a token that was signed out cannot use up the user's rate of new sessions.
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
    metrics.sessions.with_label_values(&[transport]).inc();
    metrics.sessions_opened.with_label_values(&[transport]).inc();
    Ok(())
}

/// Repeats the checks of the token, now that the session is in the registry, where later changes find it.
fn check_still_admitted(session: &Session) -> Result<(), ClientError> {
    let apps = session.edge.apps.now();
    if !apps.accepts(session.client.user.app(), &session.login.secret) || !session.has_policy_of(&apps) {
        // The app has changed before `Edge::replace_apps` could find the session.
        return Err(ClientError::new(Code::Busy, "the apps have changed; connect again"));
    }
    if session.is_signed_out() {
        return Err(ClientError::new(Code::TokenExpired, SIGNED_OUT));
    }
    Ok(())
}

impl Session {
    /// When its token was issued.
    pub const fn issued(&self) -> Timestamp {
        self.login.issued
    }

    /// Whether its app still has the policy and the settings of calls with which it began.
    pub(crate) fn has_policy_of(&self, apps: &Apps) -> bool {
        let Some(app) = apps.get(self.client.user.app()) else { return false };
        app.policy == self.login.policy && app.call_route(self.edge.mode) == self.login.calls
    }

    /// Ends the session if its rights have ended with its token.
    pub(crate) fn end_if_expired(&self) {
        if let Some(at) = self.rights().ends().filter(|at| *at <= self.hub.now()) {
            self.end(End::Code(Code::TokenExpired), &TokenError::Expired { at }.to_string());
        }
    }

    /// Fails if its token would no longer be admitted. A session can outlive the revocation of its token, but
    /// must not gain access that lasts longer.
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
        self.edge.features.sign_in.is_signed_out(&self.client.user, self.issued())
    }
}

/// Closes a session unless it is disarmed.
pub(crate) struct CloseOnDrop(Option<Arc<Session>>);

impl CloseOnDrop {
    pub fn new(session: &Arc<Session>) -> Self {
        Self(Some(session.clone()))
    }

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
    let has_logged_out = session.ended() == Some(End::Bye);
    let session_end = if has_logged_out { SessionEnd::LoggedOut } else { SessionEnd::Disconnected };
    edge.features.webhooks.session_ended(session.id, session_end);
    edge.hub.metrics().sessions.with_label_values(&[session.client.transport.word()]).dec();
    let reason = session.ended().map_or("", End::word);
    edge.hub.metrics().sessions_ended.with_label_values(&[reason]).inc();

    if !edge.hub.submit_now(vec![Input::Close(session.id)]) {
        // The queue is full. A task waits for it, because the caller can be cancelled.
        let hub = edge.hub.clone();
        let id = session.id;
        edge.tracker.spawn(async move { hub.submit(vec![Input::Close(id)]).await });
    }
}
