//! The features beside chat, which edge, server API and admin server share.

use crate::{
    apps::SharedApps, calls::PeerCalls, config::Config, files::Files, hub::Hub, push::Push,
    webhooks::Webhooks,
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
    /// Events for the back ends of apps.
    pub webhooks: Arc<Webhooks>,
    /// Push notifications.
    pub push: Arc<Push>,
}

impl Services {
    /// Assembles the services. Nothing runs until [`Self::tasks`].
    ///
    /// # Errors
    /// If a file or a setting cannot be used.
    pub fn new(config: &Config, hub: &Hub, apps: &SharedApps, calls: PeerCalls) -> anyhow::Result<Arc<Self>> {
        let files = Files::new(config, hub, apps, &calls)?;
        let webhooks = Webhooks::new(config, hub, apps, &calls);
        let push = Push::new(config, hub, apps, &calls)?;
        Ok(Arc::new(Self { hub: hub.clone(), apps: apps.clone(), calls, files, webhooks, push }))
    }

    /// Starts their background work. It is aborted after the state machine has stopped.
    pub fn tasks(self: &Arc<Self>, tasks: &mut JoinSet<()>) {
        tasks.spawn(self.files.clone().run());
        tasks.spawn(self.webhooks.clone().run());
        tasks.spawn(self.push.clone().run());
    }

    /// Their routes on the address for clients.
    pub fn routes(self: &Arc<Self>) -> Router {
        Router::new()
    }

    /// Their routes on the admin address. Requests other than `GET` are refused if they come from a browser.
    pub fn admin_routes(self: &Arc<Self>) -> Router {
        Router::new().merge(self.webhooks.admin_routes()).merge(self.push.admin_routes())
    }
}
