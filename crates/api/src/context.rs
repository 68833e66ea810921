//! What the calls for users, groups, chatrooms and messages can use.

use super::users::registrations::Registrations;
use crate::{broadcasts::Broadcasts, message_logs::MessageLogs, users::erasure::Erasure};
use hongyan_config::Config;
use hongyan_http_server::api::call;
use hongyan_hub::{Hub, apps::SharedApps, supervisor::Supervisor};
use hongyan_interfaces::files::FileStore;
use parking_lot::Mutex;
use std::{collections::BTreeSet, ops::Deref, sync::Arc};

/// The state and the background work of these calls.
pub struct Services {
    /// Messages to all users.
    pub broadcasts: Arc<Broadcasts>,
    /// Erases users.
    pub erasure: Arc<Erasure>,
    /// Hourly logs of messages.
    pub message_logs: Arc<MessageLogs>,
    pub(crate) files: Arc<dyn FileStore>,
    /// The users of apps, for lists.
    pub(crate) registrations: Arc<Registrations>,
    /// The apps and the differences of editions of which the node has warned.
    pub(crate) edition_warnings: Mutex<BTreeSet<(Arc<str>, &'static str)>>,
}

impl Services {
    /// Nothing runs until [`Self::tasks`].
    #[must_use]
    pub fn new(config: &Config, hub: &Hub, apps: &SharedApps, files: Arc<dyn FileStore>) -> Arc<Self> {
        Arc::new(Self {
            broadcasts: Broadcasts::new(config, hub),
            erasure: Erasure::new(hub, files.clone()),
            message_logs: MessageLogs::new(hub, apps, i32::from(config.api.timezone) * 60),
            files,
            registrations: Arc::default(),
            edition_warnings: Mutex::default(),
        })
    }

    /// Starts the background work.
    pub fn tasks(&self, tasks: &mut Supervisor) {
        tasks.spawn("registrations", &self.registrations, Registrations::run);
        tasks.spawn("erasure", &self.erasure, Erasure::run);
        tasks.spawn("broadcasts", &self.broadcasts, Broadcasts::run);
    }
}

/// The context of any call, and the services.
#[derive(Clone)]
pub(crate) struct Context {
    request: call::Context,
    pub(crate) services: Arc<Services>,
}

impl Context {
    pub(crate) const fn new(request: call::Context, services: Arc<Services>) -> Self {
        Self { request, services }
    }
}

impl Deref for Context {
    type Target = call::Context;

    fn deref(&self) -> &call::Context {
        &self.request
    }
}
