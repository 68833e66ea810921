//! A node: assembles the store, the state machine, the links to other nodes and the HTTP servers.
//!
//! [`Node::bind`] opens the store and binds all addresses, so errors of the configuration appear before the first client
//! connects. [`Node::run`] serves until it is stopped, then drains and shuts down.

mod collector;
mod counters;
mod database;
mod http;
mod lifecycle;
mod monitor;
mod operator;
mod peers;
mod purge;
mod retention;
mod socket;
pub mod status;
mod storage;
mod tls;

pub use lifecycle::Drain;
pub(crate) use storage::Storage;

use crate::{
    admin::{self, access::AccessFile},
    api,
    apps::{App, Apps, SharedApps, cluster::ClusterApps, differences::Differences, routes::AppRoutes},
    calls::PeerCalls,
    config::{self, Config, apps_file},
    edge::{Edge, peers::PeerLinks},
    guide,
    hub::{DriverEnd, Hub, HubOptions, Links},
    listen,
    mesh::{Events, Mesh, MeshOptions},
    metrics::Metrics,
    model::NodeId,
    replica,
    services::Services,
    store::Store,
};
use anyhow::{Context as _, anyhow};
use http::{HttpServer, Routes};
use lifecycle::Lifecycle;
use std::{future::IntoFuture, net::SocketAddr, sync::Arc, time::Duration};
use tokio::{
    net::TcpListener,
    sync::{oneshot, watch},
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use tracing::{error, info, warn};

/// Maximum time for the last writes of the store during the shutdown.
const STORE_TIMEOUT: Duration = Duration::from_secs(30);
/// Maximum time for closing the links during the shutdown.
const LINKS_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum number of seconds by which the clock can be behind the newest stored data.
const MAX_CLOCK_LAG: u64 = 60;

/// A node with an open store and bound addresses.
pub struct Node {
    config: Config,
    listener: TcpListener,
    admin: Option<TcpListener>,
    tls: Option<tls::Tls>,
    metrics: Arc<Metrics>,
    apps: SharedApps,
    store: Storage,
    hub: Hub,
    services: Arc<Services>,
    ended: oneshot::Receiver<DriverEnd>,
    tracker: TaskTracker,
    peers: Option<MeshParts>,
    reloaded: watch::Sender<Config>,
    access: Option<Arc<AccessFile>>,
}

/// Only nodes with peers have these parts.
struct MeshParts {
    mesh: Mesh,
    events: Events,
    peers: Arc<peers::Peers>,
}

impl Node {
    /// Opens the store and binds the addresses.
    ///
    /// # Errors
    /// If a file or address cannot be used, or the clock is wrong.
    pub async fn bind(config: Config) -> anyhow::Result<Self> {
        let apps = SharedApps::new(runtime_apps(config.all_apps()?)?);
        crate::apps::cluster::check(&config)?;
        let listener = listen::bind("listen", config.listen).await?;
        let admin = match config.admin_listen {
            Some(address) => Some(listen::bind("admin_listen", address).await?),
            None => None,
        };
        let metrics = Arc::new(Metrics::default());
        counters::start(&metrics);
        let tls = config.tls_files().map(|(certificate, key)| tls::Tls::load(certificate, key, &metrics));
        let tls = tls.transpose()?;
        let (settings, counted) = (config.clone(), metrics.clone());
        let store = tokio::task::spawn_blocking(move || Storage::open(&settings, &counted)).await??;
        check_clock(store.store()).await?;
        let tracker = TaskTracker::new();
        let peers = match MeshOptions::from_config(&config, metrics.clone()) {
            Some(options) => {
                let (mesh, events) = Mesh::bind(options)?;
                let peers = peers::Peers::new(mesh.handle());
                Some(MeshParts { mesh, events, peers })
            }
            None => None,
        };
        let options = HubOptions {
            replica: replica::Options {
                founders: peers.is_some().then(|| founders(&config.mesh)),
                replicated: config.replication.acks > 0,
                pending: config.limits.pending,
                window: config.limits.outbox,
                room_rate: config.groups.room_rate,
                store: store.shared_id(),
                ..replica::Options::alone(NodeId::of(&config.node))
            },
            links: peers.as_ref().map(|parts| parts.peers.clone() as Arc<dyn Links>),
            queue: config.limits.queue,
            authoritative: config.authoritative,
        };
        let (hub, ended) = Hub::start(store.store(), options, metrics.clone(), &tracker).await?;
        let calls = peers.as_ref().map(|parts| PeerCalls::new(parts.mesh.handle())).unwrap_or_default();
        let services = Services::new(&config, &hub, &apps, calls)?;
        let reloaded = watch::Sender::new(config.clone());
        // Commands use this file to find the node, so it has to exist before the node reports its start.
        let access = admin.as_ref().and_then(|admin| write_access(&config, admin));
        Ok(Self {
            config,
            reloaded,
            listener,
            admin,
            access,
            tls,
            metrics,
            apps,
            store,
            hub,
            services,
            ended,
            tracker,
            peers,
        })
    }

    /// The address for clients and back ends.
    ///
    /// # Panics
    /// If the system does not provide the address of a bound socket.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.listener.local_addr().expect("a bound socket has an address")
    }

    /// The address for health checks, metrics and administration. `None` if `admin_listen` is off.
    #[must_use]
    pub fn admin_address(&self) -> Option<SocketAddr> {
        self.admin.as_ref().and_then(|admin| admin.local_addr().ok())
    }

    /// The handle of the state machine, for programs that embed a node.
    #[must_use]
    pub fn hub(&self) -> Hub {
        self.hub.clone()
    }

    /// Takes a configuration that was loaded again. The running node applies its apps and its TLS files.
    #[must_use]
    pub fn reloaded(&self) -> watch::Sender<Config> {
        self.reloaded.clone()
    }

    /// Serves until `stop`, then drains and shuts down.
    ///
    /// # Errors
    /// If the store or the state machine has failed.
    pub async fn run(self, stop: CancellationToken) -> anyhow::Result<()> {
        let Self {
            config,
            reloaded,
            listener,
            admin,
            access,
            tls,
            metrics,
            apps,
            store,
            hub,
            services,
            mut ended,
            tracker,
            peers,
        } = self;
        let lifecycle = Arc::new(Lifecycle::new(stop.clone()));
        let background = CancellationToken::new();
        let links = peers.as_ref().map(|parts| parts.peers.clone() as Arc<dyn PeerLinks>);
        let edge = Edge::new(services.clone(), config.clone(), tracker.clone(), links);
        let sessions = edge.clone();
        let all_apps = ClusterApps::start(&config, &hub, move |apps| sessions.replace_apps(apps)).await?;
        let differences = Differences::new(&all_apps, &services.calls);
        services.words.load().await?;
        services.sign_in.sign_outs.load().await?;
        let options = api::Options::from_config(&config);
        let api = api::router(api::ApiState {
            hub: hub.clone(),
            apps: apps.clone(),
            services: services.clone(),
            options,
        });
        let server = HttpServer::new(
            &config,
            &metrics,
            Routes {
                edge: edge.router().merge(api::reference::routes()).merge(services.routes()),
                api,
                polls: edge.clone(),
                files: services.files.router(edge.origin_rule()),
            },
            tls.clone(),
        );

        let mut helpers = tokio::task::JoinSet::new();
        services.tasks(&mut helpers);
        helpers.spawn(edge.clone().end_idle_sessions());
        helpers.spawn(edge.clone().end_signed_out_sessions());
        if config.sample_group_on()
            && let Some(app) = edge.local_app()
        {
            helpers.spawn(guide::run(hub.clone(), app));
        }
        helpers.spawn(crate::streams::run(hub.clone()));
        let purge = purge::Purge::new(&config, &services, &store);
        helpers.spawn(purge.clone().run());
        let why = crate::why::Why::new(&services, &edge, &config.node);
        helpers.spawn(retention::run(hub.clone(), config.retention.messages, config.retention.unsent));
        helpers.spawn(reload_apps(
            config.clone(),
            reloaded.subscribe(),
            all_apps.clone(),
            background.clone(),
        ));
        helpers.spawn(all_apps.clone().run());
        if let Some(tls) = tls {
            helpers.spawn(tls.watch(reloaded.subscribe()));
        }
        let accepting = background.child_token();
        let stop_mesh = CancellationToken::new();
        let mut mesh_task = tokio::task::JoinSet::new();
        let mesh = peers.map(|MeshParts { mesh, events, peers }| {
            let handle = mesh.handle();
            mesh_task.spawn(run_mesh(mesh, stop_mesh.clone()));
            helpers.spawn(peers.run(events, hub.clone(), edge.clone()));
            helpers.spawn(edge.clone().report(background.clone()));
            helpers.spawn(differences.clone().run());
            handle
        });
        let collector = Arc::new(collector::Collector::new(
            &config,
            &lifecycle,
            &edge,
            &services,
            mesh.as_ref(),
            &store,
            &differences,
        ));
        // The monitor enforces `store.max_size`, so a database needs it even without an admin address.
        if admin.is_some() || store.shared_id().is_some() {
            helpers.spawn(monitor::run(hub.clone(), collector.clone(), store.clone()));
        }
        if let Some(admin) = admin {
            let mut routes = admin::router(metrics, collector.clone())
                .merge(admin::without_browsers(services.admin_routes()));
            if let Some(access) = access {
                let is_cluster = config.is_cluster();
                let base = crate::public::BaseUrl::configured(&config)
                    .map(|base| base.to_string())
                    .unwrap_or_default();
                let (services, why) = (services.clone(), why.clone());
                routes = routes.merge(
                    operator::Operator { services, why, purge, access: access.clone(), base }.router(),
                );
                routes = routes.merge(AppRoutes { apps: all_apps, differences, access, is_cluster }.router());
            }
            if admin.local_addr().is_ok_and(|address| address.ip().is_loopback()) {
                routes = routes.layer(axum::middleware::from_fn(admin::only_local_names));
            }
            helpers.spawn(async move {
                if let Err(error) = axum::serve(admin, routes).into_future().await {
                    error!(%error, "the admin server has failed. Restart the node to get health checks and metrics again");
                }
            });
        }
        let is_shared = store.shared_id().is_some();
        drop((store, collector));
        let accepts = tracker.spawn(server.run(listener, accepting.clone()));

        let end = tokio::select! {
            () = stop.cancelled() => None,
            end = &mut ended => Some(end),
        };
        if let Some(end) = end {
            accepting.cancel();
            lifecycle.fail();
            return Err(match end {
                Ok(DriverEnd::StoreFailed(error)) => {
                    anyhow!(error).context("the node has stopped, because it cannot use its store")
                }
                Ok(DriverEnd::Stopped) => anyhow!("the state machine has stopped without a request"),
                Err(_) => anyhow!("the state machine has panicked, see the log above"),
            });
        }
        let timeout = lifecycle.begin_drain(config.sessions.drain_timeout);
        info!(sessions = edge.sessions(), timeout_s = timeout.as_secs(), "draining");
        let deadline = tokio::time::Instant::now() + timeout;
        edge.close();
        edge.send_report().await;
        // The node still accepts connections, because polling clients need new ones to learn which node to use.
        let connected = edge.drain(timeout * 3 / 4).await;
        accepting.cancel();
        if connected > 0 {
            warn!(
                sessions = connected,
                "drain timed out with open sessions. Their clients connect to other nodes"
            );
        }
        if mesh.is_none() {
            // No other node could continue them.
            crate::streams::end_abandoned(&hub, true).await;
        }
        tokio::join!(hub.readers().finish(&hub, deadline), services.webhooks.finish(deadline));
        services.push.flush().await;
        let mut has_copies = true;
        if mesh.is_some() {
            let replicated = async {
                if lifecycle.is_requested() || !is_shared {
                    lifecycle::replicate(&hub, lifecycle.is_requested(), deadline).await;
                }
            };
            has_copies = tokio::join!(replicated, services.files.drain(deadline)).1;
        }
        if let Some(remaining) = lifecycle::remaining(&hub, &edge, mesh.is_some()).await {
            lifecycle.end_drain(Drain { replicated: remaining.replicated && has_copies, ..remaining }).await;
        }
        if let Some(mesh) = &mesh {
            mesh.leave().await;
        }
        hub.stop().await;
        let finished = tokio::time::timeout(STORE_TIMEOUT, ended).await;
        stop_mesh.cancel();
        let closed = async { while mesh_task.join_next().await.is_some() {} };
        let _ = tokio::time::timeout(LINKS_TIMEOUT, closed).await;
        background.cancel();
        helpers.shutdown().await;
        accepts.abort();
        match finished {
            Ok(Ok(DriverEnd::Stopped)) => Ok(()),
            Ok(Ok(DriverEnd::StoreFailed(error))) => {
                Err(anyhow!(error).context("the store has failed during the shutdown"))
            }
            Ok(Err(_)) => Err(anyhow!("the state machine has panicked during shutdown, see the log above")),
            Err(_) => {
                Err(anyhow!("the store has not finished its writes within {} s", STORE_TIMEOUT.as_secs()))
            }
        }
    }
}

/// Returns an error if the clock is more than a minute behind the newest stored data. Otherwise, item numbers and timestamps
/// could be used twice.
async fn check_clock(store: Arc<dyn Store>) -> anyhow::Result<()> {
    let last = tokio::task::spawn_blocking(move || store.state()).await??.checkpoint.at;
    let behind = last.since(crate::hub::now()) / 1_000_000;
    anyhow::ensure!(
        behind <= MAX_CLOCK_LAG,
        "the clock of this machine is {behind} s behind the newest stored data. Correct the clock, then start the node again"
    );
    Ok(())
}

/// The number of other nodes that have to be linked before a new cluster starts: all seeds except this node.
fn founders(mesh: &config::MeshConfig) -> usize {
    let own = [mesh.advertise.clone(), mesh.listen.map_or_else(String::new, |address| address.to_string())];
    mesh.seeds.iter().filter(|seed| !own.contains(seed)).count()
}

async fn run_mesh(mesh: Mesh, stop: CancellationToken) {
    if let Err(error) = mesh.run(stop).await {
        error!(%error, "links to other nodes have failed. Restart the node to replicate again");
    }
}

/// Converts the configured apps.
fn runtime_apps(apps: Vec<config::App>) -> anyhow::Result<Apps> {
    Apps::new(apps.iter().map(App::from))
        .map_err(|problems| {
            let list: Vec<_> = problems.iter().map(ToString::to_string).collect();
            anyhow!(list.join("; "))
        })
        .context("invalid apps")
}

/// Writes `admin.json`, which commands read to reach the node. On failure, logs a warning and returns `None`.
fn write_access(config: &Config, admin: &TcpListener) -> Option<Arc<AccessFile>> {
    let written = admin.local_addr().and_then(|address| AccessFile::write(&config.data, address));
    if let Err(error) = &written {
        warn!(%error, "cannot write to the data directory, so `hongyan app` cannot reach this node");
    }
    written.ok().map(Arc::new)
}

/// Runs [`watch_apps`] with the apps of the latest configuration.
async fn reload_apps(
    mut config: Config,
    mut reloaded: watch::Receiver<Config>,
    apps: Arc<ClusterApps>,
    stop: CancellationToken,
) {
    loop {
        config.apps.clone_from(&reloaded.borrow_and_update().apps);
        tokio::select! {
            () = watch_apps(config.clone(), apps.clone(), stop.clone()) => return,
            Ok(()) = reloaded.changed() => {}
        }
    }
}

async fn watch_apps(config: Config, apps: Arc<ClusterApps>, stop: CancellationToken) {
    apps_file::watch(config.data, config.apps, stop, move |all| apps.configure(all)).await;
}
