//! A node: assembles the store, the state machine, the links to other nodes and the HTTP servers.
//!
//! [`Node::bind`] opens the store and binds all addresses, so errors of the configuration appear before the first client
//! connects. [`Node::run`] serves until it is stopped, then drains and shuts down.

mod addresses;
mod collector;
mod commands;
mod counters;
mod database;
mod lifecycle;
mod monitor;
mod operator;
mod peers;
mod progress;
mod readiness;
mod routes;
pub mod status;
#[cfg(test)]
mod tests;

pub use hongyan_upkeep::Restart;
pub use lifecycle::Drain;

use crate::{admin::access::AccessFile, assets::Assets, services::Services};
use anyhow::{Context as _, anyhow};
use futures_util::{FutureExt as _, TryFutureExt as _, future::OptionFuture};
use hongyan_acme::Acme;
use hongyan_admin::Console;
use hongyan_config::{self as config, Config, apps_file};
use hongyan_core::{model::NodeId, replica, store::Store};
use hongyan_edge::{
    Edge, Parts,
    local::guide,
    peers::{PeerLinks, PeerNode},
};
use hongyan_http_server::{api, listener::HttpServer, tls};
use hongyan_hub::{
    DriverEnd, Hub, HubOptions, Links,
    apps::{App, Apps, SharedApps, cluster::ClusterApps, differences::Differences},
    metrics::Metrics,
    peer_calls::PeerCalls,
    supervisor::Supervisor,
};
use hongyan_membership::{self as membership, Lifecycle as _};
use hongyan_mesh::{Events, Mesh, MeshHandle};
use hongyan_rongcloud as rongcloud;
use hongyan_support::{listen, task::blocking};
use hongyan_upkeep::{self as upkeep, Incomplete, Purge, Storage, Written, retention};
use lifecycle::Lifecycle;
use routes::Routes;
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
    assets: Assets,
    listener: TcpListener,
    admin: Option<TcpListener>,
    tls: Option<tls::Tls>,
    metrics: Arc<Metrics>,
    apps: SharedApps,
    written: Option<Arc<Written>>,
    store: Storage,
    hub: Hub,
    services: Arc<Services>,
    ended: oneshot::Receiver<DriverEnd>,
    tracker: TaskTracker,
    tasks: Supervisor,
    peers: Option<MeshParts>,
    reloaded: watch::Sender<Config>,
    access: Option<Arc<AccessFile>>,
    acme: Option<Arc<Acme>>,
    /// Where the configuration comes from, and how it was loaded. The caller sets it if it starts the node again after a [`Restart`].
    pub(crate) sources: Option<(config::Sources, Config)>,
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
        hongyan_hub::apps::cluster::check(&config)?;
        let assets = Assets::new(config.assets.as_deref())?;
        let listener = listen::bind("listen", config.listen).await?;
        let admin = match config.admin_listen {
            Some(address) => Some(listen::bind("admin_listen", address).await?),
            None => None,
        };
        let metrics = Arc::new(Metrics::default());
        counters::start(&metrics);
        let tls = tls::Tls::load(&config, &metrics)?;
        let (settings, counted) = (config.clone(), metrics.clone());
        let store = tokio::task::spawn_blocking(move || Storage::open(&settings, &counted)).await??;
        check_clock(store.store()).await?;
        blocking(&(config.clone(), store.store()), |(config, store)| {
            membership::origin::claim(&config, &*store)
        })
        .await?;
        let state = store.store().state()?;
        let awaits_refill = upkeep::is_refilling(&config) && !state.complete;
        // These nodes must never begin a new, empty cluster.
        let may_found = !(awaits_refill || config.managed && state.vector.is_empty());
        let required =
            (awaits_refill && !config.authoritative).then(|| upkeep::old_vector(&config)).transpose()?;
        let tracker = TaskTracker::new();
        let peers = match config.mesh_options(metrics.mesh.clone()) {
            Some(options) => {
                let (mesh, events) = Mesh::bind(options)?;
                let peers = peers::Peers::new(mesh.handle(), may_found);
                Some(MeshParts { mesh, events, peers })
            }
            None => None,
        };
        let written = Written::load(&config, peers.is_some());
        let options = HubOptions {
            replica: replica::Options {
                founders: peers
                    .is_some()
                    .then(|| if may_found { founders(&config.mesh) } else { usize::MAX }),
                replicated: config.replication.acks > 0,
                pending: config.limits.pending,
                window: config.limits.outbox,
                room_rate: config.groups.room_rate,
                store: store.shared_id(),
                store_created: peers.as_ref().map(|_| store.created(&config)).unwrap_or_default(),
                written: written.as_ref().map(|written| written.items()).unwrap_or_default(),
                required: required.map_or_else(|| upkeep::cluster_files::required(&config), Ok)?,
                doubtful: store.embedded().map(|store| store.doubtful()).unwrap_or_default(),
                ..replica::Options::alone(NodeId::of(&config.node))
            },
            links: peers.as_ref().map(|parts| parts.peers.clone() as Arc<dyn Links>),
            queue: config.limits.queue,
            authoritative: config.authoritative,
        };
        let (hub, ended) = Hub::start(store.store(), options, metrics.clone(), &tracker).await?;
        retention::hide_expired(&hub, &config.retention).await;
        let calls = peers.as_ref().map(|parts| PeerCalls::new(parts.mesh.handle())).unwrap_or_default();
        let services = Services::new(&config, &hub, &apps, calls)?;
        let reloaded = watch::Sender::new(config.clone());
        // Commands use this file to find the node, so it has to exist before the node reports its start.
        let access = admin.as_ref().and_then(|admin| write_access(&config, admin));
        let tasks = Supervisor::new(metrics.clone(), services.failures.clone());
        Ok(Self {
            acme: Acme::new(&config, &hub, &services.calls, tls.as_ref())?,
            sources: None,
            config,
            assets,
            reloaded,
            listener,
            admin,
            access,
            tls,
            metrics,
            apps,
            written,
            store,
            hub,
            services,
            ended,
            tracker,
            tasks,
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
    pub(crate) fn reloaded(&self) -> watch::Sender<Config> {
        self.reloaded.clone()
    }

    /// Serves until `stop`, then drains and shuts down.
    ///
    /// # Errors
    /// If the store, the state machine or a background task has failed. [`Restart`] if the node has stopped in order to heal.
    pub async fn run(self, stop: CancellationToken) -> anyhow::Result<()> {
        let Self {
            acme,
            sources,
            config,
            assets,
            reloaded,
            listener,
            admin,
            access,
            tls,
            metrics,
            apps,
            written,
            store,
            hub,
            services,
            mut ended,
            tracker,
            mut tasks,
            peers,
        } = self;
        let lifecycle = Arc::new(Lifecycle::new(stop.clone()));
        let background = CancellationToken::new();
        let links = peers.as_ref().map(|parts| parts.peers.clone() as Arc<dyn PeerLinks>);
        let vendor = Arc::new(rongcloud::Shared::default());
        let parts = Parts {
            hub: hub.clone(),
            apps,
            refusals: services.refusals.clone(),
            features: services.features(),
            adapter: vendor.clone(),
            links,
        };
        let edge = Edge::new(parts, config.clone(), tracker.clone());
        let sessions = edge.clone();
        let webhooks = services.webhooks.clone();
        let replace_apps = move |apps| {
            sessions.replace_apps(apps);
            webhooks.apps_changed();
        };
        let all_apps = ClusterApps::start(&config, &hub, replace_apps).await?;
        let differences = Differences::new(&all_apps, &services.calls);
        let incomplete = Incomplete::new(&config, &hub, &services.calls);
        let upkeep = upkeep::Upkeep::new(&config, &services.for_upkeep(), &store, &incomplete, &stop);
        services.load().await?;
        let (api, documents) = services.server_api(api::Options::from_config(&config));
        let handle = peers.as_ref().map(|parts| parts.mesh.handle());
        let membership = membership::Membership::new(membership::Parts {
            config: config.clone(),
            sources,
            hub: hub.clone(),
            calls: services.calls.clone(),
            files: services.files.clone(),
            apps: all_apps.clone(),
            lifecycle: lifecycle.clone(),
            mesh: handle.clone(),
            store: store.shared_id(),
        });
        let watched = collector::Watched {
            upkeep: upkeep.clone(),
            apps: differences.clone(),
            incomplete: incomplete.clone(),
            membership: membership.clone(),
            acme: acme.clone(),
        };
        let collector = Arc::new(collector::Collector::new(
            &config,
            &lifecycle,
            &edge,
            &services,
            handle.as_ref(),
            watched,
        ));
        let purge = Purge::new(&config, &services.for_upkeep(), &store);
        let console = Console::new(hongyan_admin::Parts {
            config: config.clone(),
            listen: listener.local_addr()?,
            node: Arc::<collector::Collector>::downgrade(&collector),
            hub: hub.clone(),
            stores: Arc::<Purge>::downgrade(&purge),
            nodes: Arc::<membership::Membership>::downgrade(&membership),
            peers: services.calls.clone(),
            edge: Arc::downgrade(&edge),
            apps: all_apps.clone(),
            differences: differences.clone(),
            api: api.clone(),
            calls: services.reference().calls,
            api_services: services.api.clone(),
            files: services.files.clone(),
            refusals: services.refusals.clone(),
            webhooks: services.webhooks.clone(),
            push: services.push.clone(),
            sign_in: services.sign_in.clone(),
        });
        let pages = edge
            .router()
            .merge(rongcloud::routes(&edge, vendor.clone()))
            .merge(services.routes(&edge))
            .merge(documents)
            .fallback(assets.pages());
        let server = HttpServer::new(
            &config,
            &metrics,
            Routes {
                edge: pages,
                api,
                console: config.console.public.then(|| console.routes().merge(assets.console())),
                polls: edge.clone(),
                files: readiness::guard(services.file_routes(&edge), &hub),
            },
            tls.clone(),
        );

        services.tasks(&edge, &mut tasks);
        tasks.spawn("idle_sessions", &edge, Edge::end_idle_sessions);
        tasks.spawn("vendor_sessions", &(vendor, hub.clone()), |(vendor, hub)| vendor.follow(hub));
        if config.sample_group_on()
            && let Some(app) = edge.local_app()
        {
            tasks.spawn("guide", &hub, move |hub| guide::run(hub, app.clone()));
        }
        tasks.spawn("streams", &hub, hongyan_hub::streams::run);
        tasks.spawn("purge", &purge, Purge::run);
        upkeep.tasks(&mut tasks);
        console.tasks(&mut tasks);
        membership.audit.get_or_init(|| console.audit.clone());
        membership.tasks(&mut tasks);
        if let Some(acme) = acme {
            acme.tasks(&mut tasks, reloaded.subscribe());
        }
        let settings = config.retention.clone();
        tasks.spawn("retention", &hub, move |hub| retention::run(hub, settings.clone()));
        let reload = (config.clone(), reloaded.subscribe(), all_apps.clone(), background.clone());
        tasks.spawn("reload", &reload, |(config, reloaded, apps, stop)| {
            reload_apps(config, reloaded, apps, stop)
        });
        tasks.spawn("apps", &all_apps, ClusterApps::run);
        if let Some(written) = &written {
            tasks.spawn("written", &(written.clone(), hub.clone()), |(written, hub)| written.run(hub));
        }
        if let Some(tls) = tls {
            let state = (tls, hub.jobs().register("tls_files"), reloaded.subscribe());
            tasks.spawn("tls", &state, |(tls, job, reloaded)| tls.watch(job, reloaded));
        }
        let accepting = background.child_token();
        let (stop_mesh, mesh_ended) = (CancellationToken::new(), CancellationToken::new());
        let mesh = peers.map(|MeshParts { mesh, events, peers }| {
            let handle = mesh.handle();
            tasks.spawn_once("mesh", run_mesh(mesh, stop_mesh.clone(), mesh_ended.clone()));
            tasks.spawn_once("links", peers.run(events, hub.clone(), edge.clone()).map(Ok));
            tasks.spawn("reports", &(edge.clone(), background.clone()), |(edge, stop)| edge.report(stop));
            let file = config.data_directory().peer_addresses();
            let job = hub.jobs().register("peer_addresses");
            tasks.spawn("addresses", &handle, move |mesh| addresses::run(job.clone(), mesh, file.clone()));
            let job = hub.jobs().register("compare_apps");
            tasks.spawn("app_differences", &differences, move |differences| differences.run(job.clone()));
            tasks.spawn("incomplete_stores", &incomplete, Incomplete::run);
            tasks.spawn("agreement", &incomplete.agreement, hongyan_hub::agreement::Agreement::run);
            handle
        });
        // The monitor also enforces `store.max_size`, and measures the disk for the charts of any node's console.
        let state = (hub.clone(), collector.clone(), store.clone());
        tasks.spawn("monitor", &state, |(hub, collector, store)| monitor::run(hub, collector, store));
        drop(state);
        if store.shared_id().is_none() {
            tasks.spawn("space", &(hub.clone(), store.clone()), |(hub, store)| {
                monitor::measure_space(hub, store)
            });
        }
        if let Some(admin) = admin {
            let operator = operator::Operator {
                services: services.clone(),
                console: console.clone(),
                assets,
                access,
                requires_token: config.admin_require_token,
            };
            let routes = operator.router(metrics, collector.clone(), admin.local_addr()?.ip().is_loopback());
            let server = axum::serve(admin, routes.into_make_service_with_connect_info::<SocketAddr>());
            tasks.spawn_once("admin", server.into_future().map_err(|error| error.to_string()));
        }
        let is_shared = store.shared_id().is_some();
        drop((store, collector));
        tasks.spawn_once("accept", server.run(listener, accepting.clone()).map(Ok));

        let mut failed = None;
        let end = tokio::select! {
            () = stop.cancelled() => None,
            end = &mut ended => Some(end),
            // The node drains as usual, so that its clients and its data reach other nodes.
            task = tasks.failed() => {
                error!(error = %task, "the node shuts down, because a background task has failed");
                failed = Some(task);
                None
            }
        };
        let save_written = || OptionFuture::from(written.as_ref().map(|written| written.save(&hub)));
        if let Some(end) = end {
            save_written().await;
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
        let stays = |node: &PeerNode| edge.peers().report(node.id).is_some_and(|report| !report.draining);
        if !edge.peers().nodes().iter().any(stays) {
            // No other node could continue them.
            hongyan_hub::streams::end_abandoned(&hub, true).await;
        }
        let webhooks = &services.webhooks;
        tokio::join!(hub.readers().finish(&hub, deadline, webhooks.settle()), webhooks.finish(deadline));
        services.push.flush().await;
        let mut has_copies = true;
        if mesh.is_some() && !membership.roster().removed.contains(&config.node) {
            let replicated = async {
                if lifecycle.is_requested() || !is_shared {
                    lifecycle::replicate(&hub, lifecycle.is_requested(), deadline).await;
                }
            };
            has_copies = tokio::join!(replicated, services.files.drain(deadline)).1;
            has_copies &= incomplete.are_peers_whole();
        }
        if let Some(remaining) = lifecycle::remaining(&hub, &edge, mesh.is_some()).await {
            let replicated = remaining.replicated && has_copies;
            if replicated && lifecycle.is_requested() {
                membership.announce_drained().await;
            }
            lifecycle.end_drain(Drain { replicated, ..remaining }).await;
        }
        // A node that heals needs its links until after its last write.
        let healing =
            upkeep.healing.as_ref().filter(|healing| healing.is_draining() && !lifecycle.is_requested());
        let leave = || OptionFuture::from(mesh.as_ref().map(MeshHandle::leave));
        if healing.is_none() {
            leave().await;
        }
        hub.stop().await;
        let finished = tokio::time::timeout(STORE_TIMEOUT, ended).await;
        let mut restart = lifecycle.restarts().then(Restart::default);
        if let Some(healing) = healing {
            restart = healing.confirm().await;
            leave().await;
        }
        stop_mesh.cancel();
        if mesh.is_some() {
            let _ = tokio::time::timeout(LINKS_TIMEOUT, mesh_ended.cancelled()).await;
        }
        // While the admin address still responds, because `hongyan drain` waits only for that.
        if matches!(finished, Ok(Ok(DriverEnd::Stopped))) {
            let _ = tokio::time::timeout(STORE_TIMEOUT, upkeep.scrub.check_journals()).await;
        }
        background.cancel();
        tasks.shutdown().await;
        save_written().await;
        match finished {
            Ok(Ok(DriverEnd::Stopped)) => {
                let failure = failed.map(|task| anyhow!(task).context("the node has stopped"));
                failure.or(restart.map(Into::into)).map_or(Ok(()), Err)
            }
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
    let behind = last.since(hongyan_hub::now()) / 1_000_000;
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

/// Runs the mesh until `stop`, then cancels `ended`.
async fn run_mesh(mesh: Mesh, stop: CancellationToken, ended: CancellationToken) -> Result<(), String> {
    let _ended = ended.drop_guard();
    mesh.run(stop).await.map_err(|error| error.to_string())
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
