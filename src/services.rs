//! The features beside chat, which edge, server API and admin server share.

use crate::{
    api::registrations::Registrations,
    apps::SharedApps,
    broadcasts::Broadcasts,
    calls::PeerCalls,
    config::Config,
    erasure::Erasure,
    files::Files,
    hub::Hub,
    message_logs::MessageLogs,
    push::Push,
    search::Search,
    signin::SignIn,
    supervisor::{Failures, Supervisor},
    webhooks::Webhooks,
    why::Refusals,
    words::Words,
};
use axum::Router;
use futures_util::FutureExt as _;
use std::sync::Arc;

/// The services of a node.
pub struct Services {
    /// Requests and reads.
    pub hub: Hub,
    /// The apps.
    pub apps: SharedApps,
    /// Calls to and from other nodes.
    pub calls: PeerCalls,
    /// Uploaded files.
    pub files: Arc<Files>,
    /// The users of apps, for lists.
    pub registrations: Arc<Registrations>,
    /// Erases users.
    pub erasure: Arc<Erasure>,
    /// The latest refusals of users, for operators.
    pub refusals: Refusals,
    /// Events for the back ends of apps.
    pub webhooks: Arc<Webhooks>,
    /// Push notifications.
    pub push: Arc<Push>,
    /// The search for messages.
    pub search: Arc<Search>,
    /// Invitations and OpenID Connect.
    pub sign_in: Arc<SignIn>,
    /// Sensitive words.
    pub words: Arc<Words>,
    /// Messages to all users.
    pub broadcasts: Arc<Broadcasts>,
    /// Hourly logs of messages.
    pub message_logs: Arc<MessageLogs>,
    /// The latest failures of background tasks, for operators.
    pub failures: Failures,
}

impl Services {
    /// Assembles the services. Nothing runs until [`Self::tasks`].
    ///
    /// # Errors
    /// If a file or a setting cannot be used.
    pub fn new(config: &Config, hub: &Hub, apps: &SharedApps, calls: PeerCalls) -> anyhow::Result<Arc<Self>> {
        let files = Files::new(config, hub, apps, &calls)?;
        let (erasure, refusals) = (Erasure::new(hub, &files), Refusals::default());
        let webhooks = Webhooks::new(config, hub, apps, &calls);
        let push = Push::new(config, hub, apps, &calls)?;
        let sign_in = SignIn::new(config, hub, apps, &calls);
        let words = Words::new(hub, config.api.max_words, config.limits.content);
        let broadcasts = Broadcasts::new(config, hub);
        let message_logs = MessageLogs::new(hub, apps, i32::from(config.api.timezone) * 60);
        crate::recalls::answer(hub, &calls);
        Ok(Arc::new(Self {
            hub: hub.clone(),
            apps: apps.clone(),
            calls,
            files,
            registrations: Arc::default(),
            erasure,
            refusals,
            webhooks,
            push,
            search: Search::new(config, hub),
            sign_in,
            words,
            broadcasts,
            message_logs,
            failures: Failures::default(),
        }))
    }

    /// Starts their background work. It is aborted after the state machine has stopped.
    pub fn tasks(self: &Arc<Self>, tasks: &mut Supervisor) {
        tasks.spawn("files", &self.files, Files::run);
        tasks.spawn("registrations", &self.registrations, Registrations::run);
        tasks.spawn("erasure", &self.erasure, Erasure::run);
        tasks.spawn("webhooks", &self.webhooks, Webhooks::run);
        tasks.spawn("push", &self.push, Push::run);
        tasks.spawn_once("push_senders", self.push.clone().keep_senders().map(Ok));
        tasks.spawn("search", &self.search, Search::run);
        tasks.spawn("words", &self.words, Words::run);
        tasks.spawn("broadcasts", &self.broadcasts, Broadcasts::run);
        tasks.spawn("recalls", &(self.hub.clone(), self.calls.clone()), |(hub, calls)| {
            crate::recalls::run(hub, calls)
        });
    }

    /// Their routes on the address for clients.
    pub fn routes(self: &Arc<Self>) -> Router {
        Router::new().merge(self.message_logs.routes())
    }

    /// Their routes on the admin address. Requests other than `GET` are refused if they come from a browser.
    pub fn admin_routes(self: &Arc<Self>) -> Router {
        Router::new().merge(self.webhooks.admin_routes()).merge(self.push.admin_routes())
    }
}
