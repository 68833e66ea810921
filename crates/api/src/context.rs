//! What the calls for users, groups, chatrooms and messages can use.

use super::users::registrations::Registrations;
use crate::{
    broadcasts::Broadcasts, message_logs::MessageLogs, plain::messages::keys, users::erasure::Erasure,
};
use hongyan_api_framework::call;
use hongyan_api_framework::error::ApiError;
use hongyan_config::Config;
use hongyan_core::{
    model::{Conversation, Kind, MessageId, UserKey},
    read,
};
use hongyan_hub::{Hub, apps::SharedApps, peer_calls::PeerCalls, supervisor::Supervisor, usage::Usage};
use hongyan_interfaces::files::FileStore;
use hongyan_support::permits::Permits;
use std::{collections::BTreeSet, ops::Deref, sync::Arc};

/// The state and the background work of these calls.
pub struct Services {
    /// Messages to all users.
    pub broadcasts: Arc<Broadcasts>,
    /// Erases users.
    pub erasure: Arc<Erasure>,
    /// Hourly logs of messages.
    pub message_logs: Arc<MessageLogs>,
    /// What each app has used, by day.
    pub usage: Arc<Usage>,
    pub(crate) files: Arc<dyn FileStore>,
    /// The keys of plain messages.
    pub(crate) keys: Arc<keys::Keys>,
    /// A lock for each message that a plain call is changing.
    pub(crate) changes: Permits<MessageId, 1>,
    /// The users of each app in the order of their registration, for lists.
    pub(crate) registrations: Arc<Registrations>,
}

impl Services {
    /// Nothing runs until [`Self::tasks`].
    #[must_use]
    pub fn new(
        config: &Config,
        hub: &Hub,
        apps: &SharedApps,
        peers: &PeerCalls,
        files: Arc<dyn FileStore>,
    ) -> Arc<Self> {
        Arc::new(Self {
            broadcasts: Broadcasts::new(config, hub),
            erasure: Erasure::new(hub, files.clone()),
            message_logs: MessageLogs::new(hub, apps, i32::from(config.api.timezone) * 60),
            usage: Usage::new(hub, peers),
            files,
            keys: keys::Keys::new(hub),
            changes: Permits::default(),
            registrations: Arc::default(),
        })
    }

    /// Starts the background work.
    pub fn tasks(&self, tasks: &mut Supervisor) {
        tasks.spawn("registrations", &self.registrations, Registrations::run);
        tasks.spawn("key_expiry", &self.keys, keys::Keys::expire);
        tasks.spawn("erasure", &self.erasure, Erasure::run);
        tasks.spawn("broadcasts", &self.broadcasts, Broadcasts::run);
        tasks.spawn("usage", &self.usage, Usage::run);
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

    /// The conversation that a call means by a kind and an id. Back ends can name a discussion as a group and
    /// the reverse, so the kind may be corrected. See [`read::meant_kind`].
    pub(crate) async fn conversation(&self, kind: Kind, id: &UserKey) -> Result<Conversation, ApiError> {
        let kind = self.meant_kind("targetId", kind, std::slice::from_ref(id)).await?;
        Ok(Conversation { kind, target: id.id().into() })
    }

    /// The kind of the conversations that a call means by the ids in `parameter`. Fails if they are not of
    /// one kind.
    pub(crate) async fn meant_kind(
        &self,
        parameter: &str,
        named: Kind,
        ids: &[UserKey],
    ) -> Result<Kind, ApiError> {
        if !named.has_stored_members() {
            return Ok(named);
        }

        let ids = ids.to_vec();
        let read =
            self.hub.read(move |view| ids.iter().map(|id| read::meant_kind(view, named, id)).collect());
        let mut kinds: BTreeSet<Kind> = read.await?;
        if kinds.len() > 1 {
            return Err(ApiError::parameter(
                parameter,
                "names both groups and discussions. Make a call for each kind",
            ));
        }
        Ok(kinds.pop_first().unwrap_or(named))
    }
}

impl Deref for Context {
    type Target = call::Context;

    fn deref(&self) -> &call::Context {
        &self.request
    }
}
