//! Connects the features to each other, to the edge and to the server API.
//!
//! A new feature is created in [`Services::new`], and adds its tasks, calls and routes in the methods below
//! it.

#[cfg(test)]
mod tests;

use axum::Router;
use futures_util::FutureExt as _;
use hongyan_api::subjects;
use hongyan_api_framework::{ApiState, reference::Reference, routes::Calls};
use hongyan_config::Config;
use hongyan_edge::{Edge, Features};
use hongyan_files::Files;
use hongyan_hub::{
    Hub,
    apps::SharedApps,
    peer_calls::PeerCalls,
    refusals::Refusals,
    supervisor::{Failures, Supervisor},
};
use hongyan_migrate::node::Importer;
use hongyan_previews::Previews;
use hongyan_push::Push;
use hongyan_search::Search;
use hongyan_signin::{SignIn, SignedOut};
use hongyan_voice::Voice;
use hongyan_webhooks::Webhooks;
use hongyan_words::Words;
use std::sync::Arc;

/// The server API with its reference, without the rest of a node and without background work. For tests of
/// calls.
pub fn server_api(
    config: &Config,
    hub: &Hub,
    apps: &SharedApps,
    options: hongyan_api_framework::Options,
) -> anyhow::Result<Router> {
    let services = Services::new(config, hub, apps, PeerCalls::default())?;
    let (api, documents) = services.server_api(options);
    Ok(documents.fallback_service(api))
}

/// The services of a node.
pub struct Services {
    /// The handle of the state machine.
    pub hub: Hub,
    /// The apps.
    pub apps: SharedApps,
    /// Calls to and from other nodes.
    pub calls: PeerCalls,
    /// Uploaded files.
    pub files: Arc<Files>,
    /// The state of the calls for users, groups, chatrooms and messages.
    pub api: Arc<hongyan_api::Services>,
    /// Imports the data of another service.
    pub importer: Arc<Importer>,
    /// The latest refusals of users, for operators.
    pub refusals: Arc<Refusals>,
    /// Events for the back ends of apps.
    pub webhooks: Arc<Webhooks>,
    /// Previews of links.
    pub previews: Arc<Previews>,
    /// Push notifications.
    pub push: Arc<Push>,
    /// The search for messages.
    pub search: Arc<Search>,
    /// Invitations, OpenID Connect and devices.
    pub sign_in: Arc<SignIn>,
    /// The conversion of voice messages.
    pub voice: Arc<Voice>,
    /// Sensitive words.
    pub words: Arc<Words>,
    /// The latest failures of background tasks, for operators.
    pub failures: Failures,
}

impl Services {
    /// Assembles the services. Nothing runs until [`Self::tasks`].
    pub fn new(config: &Config, hub: &Hub, apps: &SharedApps, calls: PeerCalls) -> anyhow::Result<Arc<Self>> {
        let words = Words::new(config, hub, apps);
        let files = Files::new(config, hub, apps, &calls, words.clone())?;
        let webhooks = Webhooks::new(config, hub, apps, &calls);
        let push = Push::new(config, hub, apps, &calls)?;
        let sign_in = SignIn::new(config, hub, apps, &calls);

        let api = hongyan_api::Services::new(config, hub, apps, &calls, files.clone());
        hongyan_hub::recalls::answer(hub, &calls);

        let importer = Importer::new(config, hub, apps, files.clone());
        let search = Search::new(config, hub);
        let voice = Voice::new(config, hub.metrics());
        let previews = Previews::new(config, hub.metrics());

        Ok(Arc::new(Self {
            hub: hub.clone(),
            apps: apps.clone(),
            calls,
            files,
            api,
            importer,
            refusals: Arc::default(),
            webhooks,
            previews,
            push,
            search,
            sign_in,
            voice,
            words,
            failures: Failures::default(),
        }))
    }

    /// Reads what the services need before the first client connects.
    pub async fn load(&self) -> anyhow::Result<()> {
        self.words.load().await?;
        self.sign_in.sign_outs.load().await?;
        Ok(())
    }

    /// Starts the background work of the services. It is aborted after the state machine has stopped.
    pub fn tasks(self: &Arc<Self>, edge: &Arc<Edge>, tasks: &mut Supervisor) {
        tasks.spawn("files", &self.files, Files::run);
        self.api.tasks(tasks);

        tasks.spawn("webhooks", &self.webhooks, Webhooks::run);
        tasks.spawn("push", &self.push, Push::run);
        tasks.spawn_once("push_senders", self.push.clone().keep_senders().map(Ok));

        tasks.spawn("search", &self.search, Search::run);
        tasks.spawn("words", &self.words, Words::run);

        let state = (self.sign_in.clone(), edge.clone());
        tasks.spawn("sign_outs", &state, |(sign_in, edge)| async move {
            let end_sessions = |which| match which {
                SignedOut::Any => edge.end_signed_out_sessions(),
                SignedOut::Token(digest) => edge.end_sessions_of_token(digest),
            };
            sign_in.sign_outs.follow(end_sessions).await;
        });
        tasks.spawn("logout_expiry", &self.sign_in, SignIn::expire_logouts);

        tasks.spawn("directories", edge, Edge::drop_unused_directories);
        tasks.spawn("group_pictures", edge, Edge::release_pictures);
        tasks.spawn("dismissals", &self.hub, Hub::complete_dismissals);
        tasks.spawn("deletions", &self.hub, Hub::complete_deletions);
        tasks.spawn("reports", &self.hub, Hub::expire_reports);
        tasks.spawn("device_offers", &self.sign_in, SignIn::sweep_offers);

        let state = (self.hub.clone(), self.calls.clone());
        tasks.spawn("recalls", &state, |(hub, calls)| hongyan_hub::recalls::run(hub, calls));
    }

    /// The services that sessions use.
    pub fn features(&self) -> Features {
        Features {
            files: self.files.clone(),
            previews: self.previews.clone(),
            push: self.push.clone(),
            search: self.search.clone(),
            sign_in: self.sign_in.clone(),
            webhooks: self.webhooks.clone(),
            words: self.words.clone(),
        }
    }

    /// The services that backups and the search for damage use.
    pub fn for_upkeep(&self) -> Arc<hongyan_upkeep::Services> {
        Arc::new(hongyan_upkeep::Services {
            hub: self.hub.clone(),
            calls: self.calls.clone(),
            files: self.files.clone(),
            search: self.search.clone(),
            webhooks: self.webhooks.clone(),
            api: self.api.clone(),
        })
    }

    /// All calls of the server API, in the order of its reference.
    pub fn reference(&self) -> Reference {
        let subjects = [
            subjects::plain(&self.api),
            vec![self.files.plain_api()],
            subjects::of_users(&self.api),
            vec![self.words.api()],
            subjects::of_conversations(&self.api),
            vec![self.files.api(), self.push.api(self.api.broadcasts.clone())],
            subjects::of_messages(&self.api),
        ];

        let calls = Arc::new(Calls::new(subjects.concat()));
        Reference { calls, ignored: hongyan_api::IGNORED, notices: hongyan_api::NOTICES }
    }

    /// The server API, which responds to every path, and the routes of its reference and its downloads.
    pub fn server_api(&self, options: hongyan_api_framework::Options) -> (Router, Router) {
        let reference = self.reference();
        let api = hongyan_api_framework::router(ApiState {
            hub: self.hub.clone(),
            apps: self.apps.clone(),
            calls: reference.calls.clone(),
            refusals: self.refusals.clone(),
            options,
        });

        let documents =
            hongyan_api_framework::reference::routes(reference).merge(self.api.message_logs.routes());
        (api, documents)
    }

    /// The routes of the services for clients, except those of files.
    pub fn routes(&self, edge: &Arc<Edge>) -> Router {
        edge.with_cors(self.sign_in.routes()).merge(self.voice.routes())
    }

    /// The routes of files, whose bodies are streamed.
    pub fn file_routes(&self, edge: &Arc<Edge>) -> Router {
        self.files.router(edge.origin_rule())
    }

    /// The routes of the services on the admin address. Requests other than `GET` are refused if they come
    /// from a browser.
    pub fn admin_routes(self: &Arc<Self>) -> Router {
        Router::new().merge(self.webhooks.admin_routes()).merge(self.push.admin_routes())
    }
}
