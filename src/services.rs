//! The features beside chat, which edge, server API and admin server share.

use crate::{
    api::registrations::Registrations, apps::SharedApps, broadcasts::Broadcasts, calls::PeerCalls,
    config::Config, erasure::Erasure, files::Files, hub::Hub, message_logs::MessageLogs, push::Push,
    search::Search, signin::SignIn, webhooks::Webhooks, why::Refusals, words::Words,
};
use axum::Router;
use std::sync::Arc;
use tokio::task::JoinSet;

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
        }))
    }

    /// Starts their background work. It is aborted after the state machine has stopped.
    pub fn tasks(self: &Arc<Self>, tasks: &mut JoinSet<()>) {
        tasks.spawn(self.files.clone().run());
        tasks.spawn(self.registrations.clone().run());
        tasks.spawn(self.erasure.clone().run());
        tasks.spawn(self.webhooks.clone().run());
        tasks.spawn(self.push.clone().run());
        tasks.spawn(self.search.clone().run());
        tasks.spawn(self.words.clone().run());
        tasks.spawn(self.broadcasts.clone().run());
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
