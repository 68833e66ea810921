//! Serves clients: the client protocol (`docs/protocol.md`) over WebSocket and long polling, the chat page and the SDK.
//!
//! | module | purpose |
//! | --- | --- |
//! | `http` | routes |
//! | `websocket`, `polling` | transports |
//! | `codec` | encodings of frames |
//! | `protocol`, `errors` | frames and errors, independent of the encoding |
//! | `open`, `session`, `outbox` | sessions |
//! | `requests`, `reads`, `amending`, `groups`, `rooms`, `texts`, `checks`, `push`, `profile`, `rate` | process the frames of clients |
//! | `registry`, `idle`, `drain` | all sessions: limits, timeouts, shutdown |
//! | `rong` | RongCloud's own web SDKs |
//! | `nodes`, `peers` | the other nodes |
//! | `assets`, `local_login` | the chat page, and its login by name |
//!
//! If a client violates the protocol, its session ends. Others are not affected. All queues are bounded.

mod amending;
mod assets;
mod checks;
pub mod codec;
mod drain;
pub mod errors;
mod groups;
mod http;
mod idle;
mod local_login;
mod nodes;
mod open;
mod outbox;
pub mod peers;
mod polling;
mod profile;
pub mod protocol;
mod push;
mod rate;
mod reads;
mod registry;
mod requests;
pub mod rong;
pub mod rooms;
mod search;
pub mod session;
mod texts;
mod websocket;

pub use codec::json::polling::is_poll;
pub use http::PeerAddress;

use crate::{
    apps::{Apps, SharedApps},
    config::Config,
    hub::Hub,
    model::NodeId,
    services::Services,
};
use errors::Code;
use registry::SessionRegistry;
use session::End;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};
use tokio_util::task::TaskTracker;

/// The state that all sessions of a node share.
pub struct Edge {
    hub: Hub,
    apps: SharedApps,
    services: Arc<Services>,
    config: Config,
    tracker: TaskTracker,
    registry: SessionRegistry,
    quotas: rate::Quotas,
    /// Size of all large outboxes.
    outgoing: Arc<AtomicUsize>,
    peers: peers::Peers,
    polls: polling::PollSessions,
    /// Held while the invitations of a user are checked and counted, by a hash of the user.
    inviting: Vec<tokio::sync::Mutex<()>>,
    rong: rong::Shared,
    started: Instant,
    draining: AtomicBool,
    /// WebSockets whose session has ended, but which are still sending the close reason. A drain waits for them.
    closing: AtomicUsize,
}

impl Edge {
    /// An edge without sessions. Its tasks run in `tracker`. Without `links`, there are no other nodes.
    #[must_use]
    pub fn new(
        services: Arc<Services>,
        config: Config,
        tracker: TaskTracker,
        links: Option<Arc<dyn peers::PeerLinks>>,
    ) -> Arc<Self> {
        let registry = SessionRegistry::new(&config.limits);
        Arc::new(Self {
            hub: services.hub.clone(),
            apps: services.apps.clone(),
            services,
            config,
            tracker,
            registry,
            quotas: rate::Quotas::default(),
            outgoing: Arc::default(),
            peers: peers::Peers::new(links),
            polls: polling::PollSessions::default(),
            inviting: (0..=u8::MAX).map(|_| tokio::sync::Mutex::default()).collect(),
            rong: rong::Shared::default(),
            started: Instant::now(),
            draining: AtomicBool::new(false),
            closing: AtomicUsize::new(0),
        })
    }

    /// The HTTP routes.
    pub fn router(self: &Arc<Self>) -> axum::Router {
        http::router(self)
    }

    /// Decides which pages may use this node.
    #[must_use]
    pub fn origin_rule(self: &Arc<Self>) -> crate::files::AllowsOrigin {
        let edge = self.clone();
        Arc::new(move |origin: &axum::http::HeaderValue, request: &axum::http::request::Parts| {
            http::allows(
                &edge,
                origin,
                &request.headers,
                &crate::public::Caller::of(&request.extensions).base,
            )
        })
    }

    /// The services beside chat.
    #[must_use]
    pub const fn services(&self) -> &Arc<Services> {
        &self.services
    }

    /// Seconds since the edge started.
    fn seconds(&self) -> u32 {
        self.started.elapsed().as_secs() as u32
    }

    /// The id of this node.
    fn node(&self) -> NodeId {
        self.hub.node()
    }

    /// Whether this node accepts no new sessions, because it is shutting down.
    fn is_draining(&self) -> bool {
        self.draining.load(Ordering::Relaxed)
    }

    /// The other nodes and their latest reports.
    #[must_use]
    pub const fn peers(&self) -> &peers::Peers {
        &self.peers
    }

    /// Replaces all apps, and ends the sessions whose tokens are no longer valid: their secret has ended, or their app was disabled or
    /// removed.
    pub fn replace_apps(&self, apps: Apps) {
        let old = self.apps.now();
        self.apps.replace(apps);
        let new = self.apps.now();
        for session in self.registry.all() {
            let app = session.client.user.app();
            let secret = session.secret.get().or_else(|| Some(&old.get(app)?.secret));
            if !secret.is_some_and(|secret| new.accepts(app, secret)) {
                session.end(End::Code(Code::BadToken), "the app has a new secret or was disabled");
            }
        }
    }

    /// Ends the sessions whose tokens are signed out, at any node. Never returns.
    pub async fn end_signed_out_sessions(self: Arc<Self>) {
        let end = || {
            for session in self.registry.all().iter().filter(|session| session.is_signed_out()) {
                session.end(End::Code(Code::TokenExpired), open::SIGNED_OUT);
            }
        };
        self.services.sign_in.sign_outs.follow(end).await;
    }

    /// The node's push notifications.
    fn push(&self) -> &crate::push::Push {
        &self.services.push
    }

    /// The number of sessions.
    #[must_use]
    pub fn sessions(&self) -> usize {
        self.registry.len()
    }

    /// The name and the transport of each device of a user that is connected to this node.
    #[must_use]
    pub fn devices(&self, user: &crate::model::UserKey) -> Vec<String> {
        let own = self.registry.all().into_iter().filter(|session| session.client.user == *user);
        own.map(|of| {
            format!("{} ({}, silent for {} s)", of.client.device, of.client.transport.word(), of.idle().0)
        })
        .collect()
    }

    /// The app for logins by name. `None` if there is none.
    #[must_use]
    pub fn local_app(&self) -> Option<Arc<str>> {
        local_login::first_app(self).map(|(key, _)| key)
    }

    /// Ends sessions whose clients have disappeared. Never returns.
    pub async fn end_idle_sessions(self: Arc<Self>) {
        idle::run(self).await;
    }

    /// Stops accepting new sessions. Existing ones continue.
    pub fn close(&self) {
        self.draining.store(true, Ordering::Relaxed);
    }

    /// Asks all clients to connect to another node, and serves them until they do, at most for `deadline`. Returns how many were
    /// still connected at the deadline.
    pub async fn drain(&self, deadline: Duration) -> usize {
        self.close();
        let left = drain::run(self, deadline).await;
        self.polls.clear();
        left
    }
}
