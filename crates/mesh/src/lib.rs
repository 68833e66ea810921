//! Links to the other nodes of the cluster, and the list of its members.
//!
//! A node has at most one QUIC link with each peer, directly or through other nodes. Certificates
//! authenticate both sides. The lanes of a link are separate streams and do not delay each other. A failure
//! detector removes dead nodes from the list of members within about 5 s.
//!
//! [`Mesh::bind`] loads the certificates and opens the socket, and [`Mesh::run`] runs the mesh until it is
//! stopped. [`MeshHandle::send`] queues a frame and never waits. Received frames arrive as [`Events`]. All
//! queues are bounded.
//!
//! | module | purpose |
//! | --- | --- |
//! | [`certs`], `verification`, `tls`, `transport`, `congestion` | certificates, TLS, QUIC, congestion control |
//! | [`trust`], `guests`, `exclusion` | the roster of the cluster, new nodes, removed nodes |
//! | `hello`, `handshake`, `links` | handshake, and the table of links |
//! | `lanes`, `queue`, `link`, `streams`, `batching`, `redundancy` | transfer of frames |
//! | `calls` | streams for calls and bulk transfers |
//! | `dialer`, `connect` | when to connect to which node, and how |
//! | `relay`, `discovery` | links through other nodes; routes and addresses |
//! | `driver`, `admission` | the tasks, and the limit of concurrent handshakes |
//! | `member`, `swim` | members and failure detector |
//! | `event`, `status`, `meter`, `error` | events, the state of all links, errors |
//!
//! Invariants: frames are lost only if their link ends. An invalid frame ends only the link on which it was
//! received.

mod admission;
mod batching;
mod calls;
pub mod certs;
mod congestion;
mod connect;
mod dialer;
mod discovery;
mod driver;
mod error;
mod event;
mod exclusion;
mod guests;
mod handshake;
mod hearsay;
mod hello;
mod lanes;
mod link;
mod links;
mod member;
mod meter;
mod metrics;
mod options;
mod queue;
mod redundancy;
mod relay;
mod shared;
mod status;
mod streams;
mod swim;
mod tls;
mod transfer;
mod transport;
pub mod trust;
mod verification;

pub use calls::{Handler, MAX_BULK_STREAMS, MAX_CALLS, Purpose, Stream};
pub use error::{CloseReason, ConnectError, MeshError};
pub use event::{Event, Events, PeerInfo};
pub use guests::{Guest, Reception};
pub use hello::{FEATURES, Hello, PROTOCOL, Welcome, fuzz_hello};
pub use lanes::{FrameReader, Lane, TooLong, fuzz_frames};
pub use member::Member;
pub use meter::Traffic;
pub use metrics::Metrics;
pub use options::{CongestionControl, MeshOptions, WallClock};
pub use queue::SendError;
pub use redundancy::fuzz_copies;
pub use relay::fuzz_relay;
pub use status::{LaneStatus, PeerState, PeerStatus};
pub use swim::fuzz_swim;
pub use tls::TlsError;

use bytes::Bytes;
use dialer::Dialer;
use futures_util::future::BoxFuture;
use hongyan_core::model::NodeId;
use hongyan_support::{listen, names};
use parking_lot::{Mutex, RwLock};
use shared::Shared;
use std::{
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU32, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};
use swim::{Swim, SwimInput};
use tls::Tls;
use tokio::{
    sync::{Notify, mpsc, oneshot},
    task::JoinSet,
};
use tokio_util::sync::CancellationToken;
use tracing::info;

/// Maximum number of inputs that wait for the failure detector. Further datagrams are dropped.
const SWIM_QUEUE: usize = 1_024;
/// Maximum time for closing the links, and for the close frames to arrive.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);

/// Loads and verifies the certificates of a node like [`Mesh::bind`], without binding a socket.
pub fn check_certificates(options: &MeshOptions) -> Result<(), MeshError> {
    Tls::load(&options.certs, &options.node, Some(&trust::Trust::load(&options.roster, &options.node)?))?;
    Ok(())
}

/// Checks the options that need no file and no socket.
fn check_options(options: &MeshOptions) -> Result<(), MeshError> {
    let checks = [
        ("MeshOptions::node", names::is_name(&options.node)),
        ("MeshOptions::region", options.region.is_empty() || names::is_name(&options.region)),
        ("MeshOptions::url", options.url.is_empty() || names::is_url(&options.url)),
        ("MeshOptions::lane_frames", options.lane_frames > 0),
        ("MeshOptions::events", options.events > 0),
        ("MeshOptions::protocol", !options.protocol.is_empty()),
    ];

    match checks.iter().find(|(_, is_valid)| !is_valid) {
        Some((name, _)) => Err(MeshError::Invalid(name)),
        None => Ok(()),
    }
}

/// The address at which other nodes reach this one: the configured one, or else that of the socket.
fn advertised_address(configured: Option<String>, local: SocketAddr) -> Result<String, MeshError> {
    match configured {
        Some(address) if names::is_endpoint(&address) => Ok(address),
        Some(_) => Err(MeshError::Invalid("mesh.advertise")),
        None if local.ip().is_unspecified() => Err(MeshError::NoAddress),
        // A link-local address contains a zone, which is meaningful on this machine only.
        None if !names::is_endpoint(&local.to_string()) => Err(MeshError::NoAddress),
        None => Ok(local.to_string()),
    }
}

/// A mesh that is bound to its address. It is idle until [`Mesh::run`] is called.
pub struct Mesh {
    shared: Arc<Shared>,
    swim: Swim,
    inputs: mpsc::Receiver<SwimInput>,
    certs_interval: Duration,
    handlers: calls::HandlersGuard,
}

impl Mesh {
    /// Loads the certificates and binds the socket. Must be called within a tokio runtime.
    ///
    /// # Errors
    /// If an option is invalid, the certificates cannot be used or the address cannot be bound.
    pub fn bind(options: MeshOptions) -> Result<(Self, Events), MeshError> {
        check_options(&options)?;
        let trust = trust::Trust::load(&options.roster, &options.node)?;
        let tls = Tls::load(&options.certs, &options.node, Some(&trust))?;

        let socket = listen::bind_udp("mesh.listen", options.listen)?;
        let credentials = tls.credentials();
        options.metrics.mesh_certificate_expires.set(credentials.expires as i64);
        let endpoint = transport::endpoint(socket, &credentials, options.congestion_control)?;
        let address = advertised_address(options.advertise, endpoint.local_addr()?)?;

        let me = Arc::new(Member {
            node: NodeId::of(&options.node),
            name: options.node.as_str().into(),
            region: options.region.into(),
            address: address.into(),
            url: options.url.into(),
            incarnation: options.incarnation,
        });
        let now = Instant::now();
        let (events, receiver) = event::queue(options.events, options.event_bytes);
        let (swim_inputs, inputs) = mpsc::channel(SWIM_QUEUE);
        let swim = Swim::new(me.clone(), now, getrandom::u64()?);
        let mut dialer = Dialer::new(me.node, &options.seeds, now, getrandom::u64()?);
        dialer.add_own(&me.address);

        let (router, relayed) = relay::bind(
            me.node,
            options.metrics.clone(),
            &credentials,
            transport::server(&credentials, options.congestion_control),
        )?;

        let shared = Shared {
            me,
            protocol: options.protocol,
            clock: options.clock,
            metrics: options.metrics,
            client: RwLock::new(transport::client(&credentials, options.congestion_control)),
            congestion_control: options.congestion_control,
            endpoint,
            relayed,
            router,
            tls,
            trust,
            disputed: Mutex::default(),
            reception: std::sync::OnceLock::new(),
            features: FEATURES | hello::ROSTERS | if options.redundancy { hello::COPIES } else { 0 },
            links: links::Links::default(),
            handlers: calls::Handlers::default(),
            events,
            swim: swim_inputs,
            dialer: Mutex::new(dialer),
            wake: Notify::new(),
            members: RwLock::default(),
            refusals: Mutex::default(),
            hearsay: Mutex::default(),
            level: AtomicU32::new(0),
            leaving: AtomicBool::new(false),
            lane_frames: options.lane_frames,
            lane_bytes: options.lane_bytes,
        };

        let shared = Arc::new(shared);
        let handlers = calls::HandlersGuard(shared.clone());
        let mesh = Self { shared, handlers, swim, inputs, certs_interval: options.certs_interval };
        Ok((mesh, receiver))
    }

    /// A handle for sending frames and reading the status. It can be cloned.
    #[must_use]
    pub fn handle(&self) -> MeshHandle {
        MeshHandle { shared: self.shared.clone() }
    }

    /// Runs the mesh until `stop` is cancelled, then closes all links and reports their end as events.
    ///
    /// If the future is dropped, all links end at once. The socket is closed when all handles are dropped as
    /// well.
    ///
    /// # Errors
    /// If a task ends unexpectedly, which is a bug.
    pub fn run(self, stop: CancellationToken) -> BoxFuture<'static, Result<(), MeshError>> {
        Box::pin(async move {
            let Self { shared, swim, inputs, certs_interval, handlers: _handlers } = self;
            info!(node = %shared.me.name, address = %shared.me.address, "mesh started");

            let tasks_stop = stop.child_token();
            let swim_stop = CancellationToken::new();
            let mut detector = JoinSet::new();
            detector.spawn(driver::membership(shared.clone(), swim, inputs, swim_stop.clone()));

            let mut tasks = JoinSet::new();
            for endpoint in [&shared.endpoint, &shared.relayed] {
                tasks.spawn(driver::accept(shared.clone(), endpoint.clone(), tasks_stop.clone()));
            }
            tasks.spawn(discovery::exchange(shared.clone(), tasks_stop.clone()));
            tasks.spawn(discovery::resolve_own_address(shared.clone(), tasks_stop.clone()));
            tasks.spawn(driver::dial(shared.clone(), tasks_stop.clone()));
            tasks.spawn(driver::watch_certificates(shared.clone(), certs_interval, tasks_stop.clone()));

            // Run until `stop`. No task ends by itself, so one that does is a bug.
            let first = tokio::select! {
                () = stop.cancelled() => None,
                ended = tasks.join_next() => Some(ended),
                ended = detector.join_next() => Some(ended),
            };

            // Shut down. The failure detector stops last, because the links report their end to it.
            tasks_stop.cancel();
            let (code, reason) = CloseReason::Shutdown.close_frame();
            shared.relayed.close(code, reason.as_bytes());
            shared.endpoint.close(code, reason.as_bytes());

            let ended = async { while tasks.join_next().await.is_some() {} };
            let _ = tokio::time::timeout(SHUTDOWN_TIMEOUT, ended).await;
            swim_stop.cancel();
            let _ = tokio::time::timeout(SHUTDOWN_TIMEOUT, shared.endpoint.wait_idle()).await;

            match first {
                None => Ok(()),
                Some(_) if stop.is_cancelled() => Ok(()),
                Some(ended) => Err(MeshError::TaskFailed(format!("{ended:?}"))),
            }
        })
    }
}

/// Sends frames, reads the status and leaves the cluster. Clones refer to the same mesh.
#[derive(Clone)]
pub struct MeshHandle {
    shared: Arc<Shared>,
}

impl MeshHandle {
    /// The address to which the socket is bound.
    pub fn local_addr(&self) -> std::io::Result<SocketAddr> {
        self.shared.endpoint.local_addr()
    }

    /// This node as a member of the cluster.
    #[must_use]
    pub fn me(&self) -> Arc<Member> {
        self.shared.me.clone()
    }

    /// Queues a frame for a peer. Frames of one lane arrive in order.
    ///
    /// # Errors
    /// [`SendError::Full`] if the queue of the lane is full. The frame is not queued.
    pub fn send(&self, peer: NodeId, lane: Lane, frame: Bytes) -> Result<(), SendError> {
        let send = |link: &link::Link| link.send(&self.shared, lane, frame);
        self.shared.links.with(peer, send).unwrap_or(Err(SendError::NoLink))
    }

    /// Like [`Self::send`], but only if the link still has this generation.
    pub fn send_on(&self, peer: NodeId, generation: u64, lane: Lane, frame: Bytes) -> Result<(), SendError> {
        let send = |link: &link::Link| {
            if link.generation() == generation {
                link.send(&self.shared, lane, frame)
            } else {
                Err(SendError::NoLink)
            }
        };
        self.shared.links.with(peer, send).unwrap_or(Err(SendError::NoLink))
    }

    /// Closes the link of this generation because the peer sent something invalid. The nodes connect again
    /// after a delay.
    pub fn close(&self, peer: NodeId, generation: u64, reason: &str) {
        self.shared.links.with(peer, |link| {
            if link.generation() == generation {
                link.abort(reason);
            }
        });
    }

    /// Whether there is a link with this node.
    #[must_use]
    pub fn is_linked(&self, peer: NodeId) -> bool {
        self.shared.links.get(peer).is_some()
    }

    /// All peers: linked ones first, then those to which this node connects, then refused ones.
    #[must_use]
    pub fn peers(&self) -> Vec<PeerStatus> {
        let mut peers = self.shared.peers();
        peers.retain(|peer| !self.shared.is_removed(&peer.name));
        peers
    }

    /// All other members of the cluster, sorted by id.
    #[must_use]
    pub fn members(&self) -> Vec<Arc<Member>> {
        self.shared
            .members
            .read()
            .values()
            .filter(|member| !self.shared.is_removed(&member.name))
            .cloned()
            .collect()
    }

    /// The number of other nodes among the seeds, however their addresses are spelled. A seed whose node is
    /// unknown counts as one.
    #[must_use]
    pub fn other_seeds(&self) -> usize {
        self.shared.dialer.lock().other_seeds()
    }

    /// The names and addresses of other nodes, for [`Self::remember`] after the next start.
    #[must_use]
    pub fn known(&self) -> Vec<(Arc<str>, Arc<str>)> {
        self.shared.dialer.lock().known()
    }

    /// Dials a node that was known before the start, until it is a member or is forgotten. Invalid names and
    /// addresses are ignored.
    pub fn remember(&self, name: Arc<str>, address: Arc<str>) {
        if names::is_name(&name) && names::is_endpoint(&address) {
            let is_member = self.shared.is_in_roster(&name);
            self.shared.dialer.lock().remember(Instant::now(), name, address, is_member);
            self.shared.wake.notify_one();
        }
    }

    /// Refuses new links with nodes that do not support this feature level.
    pub fn require_level(&self, level: u32) {
        self.shared.level.fetch_max(level, Relaxed);
    }

    /// Stops dialing and reporting a lost node. Has no effect while it is linked or a member. If it returns,
    /// it joins again.
    pub fn forget(&self, node: NodeId) {
        if self.shared.name_of(node).is_none() {
            self.shared.dialer.lock().forget(node);
        }
    }

    /// The seeds whose nodes have been forgotten.
    #[must_use]
    pub fn forgotten_seeds(&self) -> Vec<Arc<str>> {
        self.shared.dialer.lock().forgotten_seeds()
    }

    /// Leaves the cluster: informs the peers, closes all links and refuses new ones. Queued frames are lost,
    /// so drain the node first. The mesh cannot join again; start a new one.
    pub async fn leave(&self) {
        let (reply, done) = oneshot::channel();
        if self.shared.swim.send(SwimInput::Leave(reply)).await.is_ok() {
            // An error means that the mesh has stopped, so this node is no member any more.
            let _ = done.await;
        }
    }
}
