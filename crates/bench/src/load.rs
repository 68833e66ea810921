//! Generates the load: opens sessions, sends messages, and checks that all of them arrive.
//!
//! The load consists of *pairs* of a sender and a receiver. After the load, the run *settles*: it waits for
//! the last messages.

use super::{
    background,
    client::{Client, Protocol as _, Role},
    device::{Device, Lifetime},
    order::Verdict,
    pace::Pace,
    pair::Pair,
    poll,
    probe::{self, Samples},
    roaming::Roaming,
    rounds::Round,
    server::Server,
    stats::{Phase, Shared, Times},
    websocket::{self, WebSocketSession},
};
use crate::http;
use anyhow::{Context as _, anyhow, bail, ensure};
use hongyan_core::{
    model::{Timestamp, UserKey},
    token::{Claims, issue},
};
use std::{
    cell::RefCell,
    collections::BTreeMap,
    iter::Sum,
    net::SocketAddr,
    rc::Rc,
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};
use tokio::{sync::Semaphore, task::JoinSet};

/// Maximum number of sessions that are opened concurrently.
pub const MAX_OPENING: usize = 64;
/// Time to open 1,000 sessions.
const OPEN_TIMEOUT: Duration = Duration::from_secs(60);
/// Time for the last messages to arrive.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(30);
/// Time for servers to become idle after the load.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

/// How to reach a server.
#[derive(Clone, Debug)]
pub struct Endpoint {
    /// Address for clients.
    pub address: SocketAddr,
    /// The `Host` header.
    pub host: String,
}

impl Endpoint {
    /// The endpoint of a child process.
    pub(super) fn of(server: &Server) -> Self {
        Self { address: server.address, host: server.address.to_string() }
    }
}

/// The servers to measure.
#[derive(Clone, Debug)]
pub(super) struct Target {
    /// At least one server. The users of a pair connect to different ones.
    pub(super) endpoints: Vec<Endpoint>,
    /// App key.
    pub(super) app: String,
    /// App secret.
    pub(super) secret: String,
    /// Eight random hexadecimal digits that distinguish the users and messages of this run from those of
    /// other runs.
    pub(super) run: String,
}

impl Target {
    /// The endpoint of the session `number`. Consecutive sessions use different servers.
    pub(super) fn endpoint(&self, number: usize) -> anyhow::Result<&Endpoint> {
        self.endpoints.get(number % self.endpoints.len().max(1)).context("no server")
    }

    /// ID of a user.
    fn user(&self, prefix: &str, number: usize) -> String {
        format!("bench-{}-{prefix}{number}", self.run)
    }

    pub(super) fn find(&self, url: &str) -> Option<&Endpoint> {
        self.endpoints.iter().find(|endpoint| url.strip_prefix("http://") == Some(&endpoint.host))
    }

    pub(super) fn token(&self, user: &str) -> anyhow::Result<String> {
        let user = UserKey::new(&self.app, user).map_err(|error| anyhow!("user {error}"))?;
        let now = SystemTime::now().duration_since(UNIX_EPOCH).context("the system clock is before 1970")?;
        let claims = Claims { user, issued: Timestamp::from_millis(now.as_millis() as u64), expires: None };
        Ok(issue(&self.secret, &claims))
    }
}

/// The transport of sessions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Transport {
    /// WebSocket
    Ws,
    /// Long polling
    Poll,
}

/// The size of the load.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// Pairs of a sender and a receiver.
    pub pairs: usize,
    /// Number of users. Users who belong to no pair send nothing.
    pub(super) users: usize,
    /// Largest number of unacknowledged messages per sender.
    pub window: usize,
    /// Size of a message's text in bytes.
    pub size: usize,
    /// Time between two messages of a sender. Zero: as soon as the window allows.
    pub every: Duration,
    /// Duration of the load before the measurement.
    pub(super) warmup: Duration,
    /// Duration of the measurement.
    pub measure: Duration,
}

/// Resources used during a measurement.
#[derive(Clone, Debug, Default)]
pub(super) struct ResourceUsage {
    /// Duration in seconds.
    pub(super) seconds: f64,
    /// CPU seconds of the servers. `None` if they are not child processes.
    pub(super) server_cpu: Option<f64>,
    /// Resident memory of the servers at the end, in KiB.
    pub(super) resident: Option<u64>,
    /// CPU seconds of this process.
    pub(super) own_cpu: f64,
    /// Changes of the servers' metrics.
    pub(super) metrics: Option<Samples>,
}

impl ResourceUsage {
    /// Adds a later measurement of the same processes.
    pub(super) fn add(&mut self, later: &Self) {
        self.seconds += later.seconds;
        self.own_cpu += later.own_cpu;
        self.resident = later.resident.or(self.resident);
        if let Some(cpu) = later.server_cpu {
            *self.server_cpu.get_or_insert_default() += cpu;
        }
        if let Some(metrics) = &later.metrics {
            self.metrics.get_or_insert_default().add(metrics);
        }
    }
}

/// The result.
#[derive(Clone, Debug, Default)]
pub(super) struct Outcome {
    /// Messages delivered during the measurement.
    pub(super) delivered: u64,
    /// Transport messages that contained the delivered messages.
    pub(super) batches: u64,
    /// Time from sending a message until `ok`.
    pub(super) ack: Times,
    /// Time from sending a message until it is received.
    pub(super) end_to_end: Times,
    /// Resources used in all rounds.
    pub(super) used: ResourceUsage,
    pub(super) rounds: Vec<Round>,
    /// Lost messages and other errors of the whole run.
    pub(super) verdict: Verdict,
    /// Messages without a response.
    pub(super) unanswered: usize,
    /// Refused messages by error code.
    pub(super) refused: BTreeMap<String, u64>,
}

/// Running sessions. Dropping this ends them.
pub struct Sessions {
    /// The phase and the counters of all sessions.
    pub shared: Rc<Shared>,
    /// Number of sessions that were started.
    pub started: usize,
    tasks: JoinSet<anyhow::Result<()>>,
}

impl Sessions {
    /// No sessions yet.
    pub fn new() -> anyhow::Result<Self> {
        Ok(Self { shared: Rc::new(Shared::new()?), started: 0, tasks: JoinSet::new() })
    }

    /// Starts a session.
    pub fn start(&mut self, session: impl Future<Output = anyhow::Result<()>> + 'static) {
        self.started += 1;
        self.tasks.spawn_local(session);
    }

    /// Waits until `done`. Returns `false` if that takes longer than `limit`.
    pub async fn until(&mut self, limit: Duration, mut done: impl FnMut() -> bool) -> anyhow::Result<bool> {
        let end = Instant::now() + limit;
        while !done() {
            let rest = end.saturating_duration_since(Instant::now());
            if rest.is_zero() {
                return Ok(false);
            }
            self.watch(rest.min(Duration::from_millis(5))).await?;
        }
        Ok(true)
    }

    /// Waits for `time`.
    pub(super) async fn watch(&mut self, time: Duration) -> anyhow::Result<()> {
        tokio::select! {
            () = tokio::time::sleep(time) => Ok(()),
            Some(ended) = self.tasks.join_next() => match ended {
                Ok(Ok(())) => bail!("a session has ended"),
                Ok(Err(error)) => Err(error.context("a session has failed")),
                Err(broken) => Err(broken.into()),
            },
        }
    }

    /// Waits until `count` sessions are live.
    pub async fn all_live(&mut self, count: usize) -> anyhow::Result<()> {
        let shared = self.shared.clone();
        let limit = OPEN_TIMEOUT * (1 + count as u32 / 1_000);
        if !self.until(limit, || shared.live.get() >= count).await? {
            bail!("only {} of {count} sessions are live after {} s", shared.live.get(), limit.as_secs());
        }
        Ok(())
    }
}

/// A session to open.
#[derive(Clone, Copy, Debug)]
pub(super) struct SessionSpec {
    /// Prefix of the user's name: `s` for senders, `r` for receivers, `i` for idle users.
    pub(super) prefix: &'static str,
    /// The number of the user with this prefix.
    pub(super) number: usize,
    /// The number of the session.
    pub(super) index: usize,
    /// The number of the server, see [`Target::endpoint`].
    pub(super) endpoint: usize,
}

/// Opens sessions, at most [`MAX_OPENING`] concurrently.
#[derive(Clone)]
pub(super) struct Opener {
    target: Rc<Target>,
    permits: Rc<Semaphore>,
    /// Whether the devices outlast their sessions.
    lifetime: Lifetime,
}

impl Opener {
    pub(super) fn new(target: &Target, lifetime: Lifetime) -> Self {
        Self { target: Rc::new(target.clone()), permits: Rc::new(Semaphore::new(MAX_OPENING)), lifetime }
    }

    /// A new device of the user of a session.
    fn device(&self, spec: SessionSpec) -> anyhow::Result<Device> {
        let token = self.target.token(&self.target.user(spec.prefix, spec.number))?;
        let run = u32::from_str_radix(&self.target.run, 16).unwrap_or_default();
        Ok(Device::new(token, run, self.lifetime))
    }

    /// Opens a session and runs it until it ends.
    pub(super) async fn session(
        self,
        shared: Rc<Shared>,
        role: Role,
        transport: Transport,
        spec: SessionSpec,
    ) -> anyhow::Result<()> {
        let permit = self.permits.acquire().await?;
        let endpoint = self.target.endpoint(spec.endpoint)?;
        let device = Rc::new(RefCell::new(self.device(spec)?));
        if self.lifetime == Lifetime::Roaming {
            return Roaming { target: &self.target, spec, shared, role, device }.run(permit).await;
        }

        let client = Client::new(&shared, role, device);
        match transport {
            Transport::Ws => {
                let stream = websocket::connect(endpoint.address, spec.index).await?;
                let stream = websocket::upgrade(stream, &endpoint.host, "/v1/ws").await?;
                let mut session = WebSocketSession::new(stream, &shared, client);
                session.until(Client::is_live).await?;
                drop(permit);
                session.run().await
            }
            Transport::Poll => {
                let session = poll::open(endpoint, spec.index, shared.clone(), client).await?;
                drop(permit);
                session.run().await
            }
        }
    }
}

/// The records of all pairs.
pub(super) type Pairs = Vec<Rc<RefCell<Pair>>>;

/// The record of what a load has sent and received.
pub trait Ledger {
    /// The number of deliveries that are still expected.
    fn outstanding(&self) -> u64;

    /// Checks that all messages were answered, and were delivered once and in order.
    ///
    /// # Errors
    /// If not, or not yet.
    fn verify(&self) -> anyhow::Result<()>;
}

impl Ledger for Pairs {
    fn outstanding(&self) -> u64 {
        self.iter().map(|pair| pair.borrow().outstanding()).sum()
    }

    fn verify(&self) -> anyhow::Result<()> {
        let (verdict, unanswered) = check(self);
        ensure!(verdict.passed() && unanswered == 0, "{unanswered} messages have no response; {verdict:?}");
        Ok(())
    }
}

/// To which servers the devices connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Placement {
    /// Each server has senders and receivers.
    Spread,
    /// Senders connect to the first server, and receivers to the others.
    OneWay,
    /// All connect to the first server, and continue at the others when it shuts down.
    Roaming,
}

impl Placement {
    /// The number of the server for a receiver or an idle user, out of `servers` servers.
    fn receiver_endpoint(self, number: usize, servers: usize) -> usize {
        match self {
            Self::Spread => number,
            Self::OneWay => 1 + number % servers.saturating_sub(1).max(1),
            Self::Roaming => 0,
        }
    }

    /// The number of the server for a sender.
    const fn sender_endpoint(self, number: usize) -> usize {
        match self {
            // The server after that of its receiver, so that messages cross a link.
            Self::Spread => number + 1,
            Self::OneWay | Self::Roaming => 0,
        }
    }
}

/// Opens all sessions and waits until they are live.
pub(super) async fn open(
    load: &Load,
    transport: Transport,
    target: &Target,
    placement: Placement,
) -> anyhow::Result<(Sessions, Pairs)> {
    let mut sessions = Sessions::new()?;
    let shared = sessions.shared.clone();
    let lifetime = if placement == Placement::Roaming { Lifetime::Roaming } else { Lifetime::OneSession };
    let opener = Opener::new(target, lifetime);
    let mut start =
        |role, spec| sessions.start(opener.clone().session(shared.clone(), role, transport, spec));
    let servers = target.endpoints.len();

    let mut pairs = Vec::with_capacity(load.pairs);
    for number in 0..load.pairs {
        let pace = Pace::new(load.every, number, load.pairs);
        let pair = Rc::new(RefCell::new(Pair::new(number, target.user("r", number), pace)));

        let receiver = Role::Receiver(pair.clone());
        let endpoint = placement.receiver_endpoint(number, servers);
        start(receiver, SessionSpec { prefix: "r", number, index: 2 * number, endpoint });

        let sender = Role::Sender { pair: pair.clone(), window: load.window, size: load.size };
        let endpoint = placement.sender_endpoint(number);
        start(sender, SessionSpec { prefix: "s", number, index: 2 * number + 1, endpoint });
        pairs.push(pair);
    }

    for number in 2 * load.pairs..load.users {
        let endpoint = placement.receiver_endpoint(number, servers);
        start(Role::Idle, SessionSpec { prefix: "i", number, index: number, endpoint });
    }

    sessions.all_live(load.users.max(2 * load.pairs)).await?;
    Ok((sessions, pairs))
}

/// Waits for the last messages. Returns all errors and the number of messages without a response.
pub(super) async fn settle(sessions: &mut Sessions, pairs: &Pairs) -> anyhow::Result<(Verdict, usize)> {
    sessions.until(SETTLE_TIMEOUT, || pairs.iter().all(|pair| pair.borrow().is_settled())).await?;
    Ok(check(pairs))
}

/// The errors so far, and the number of messages without a response.
pub(super) fn check(pairs: &Pairs) -> (Verdict, usize) {
    let mut verdict = Verdict::default();
    pairs.iter().for_each(|pair| verdict.add(pair.borrow().verdict()));
    (verdict, pairs.iter().map(|pair| pair.borrow().unanswered()).sum())
}

/// Measures for `time`, then ends the load.
pub(super) async fn measure(
    sessions: &mut Sessions,
    time: Duration,
    servers: &[Server],
) -> anyhow::Result<ResourceUsage> {
    let own = || probe::cpu_seconds(std::process::id());
    let before = metrics(servers).await?;
    let start = Instant::now();
    let server_before = cpu(servers)?;
    let own_before = own()?;

    sessions.shared.enter(Phase::Measuring);
    sessions.watch(time).await?;
    sessions.shared.enter(Phase::Settling);

    let seconds = start.elapsed().as_secs_f64();
    let server_after = cpu(servers)?;
    let own_after = own()?;
    let after = metrics(servers).await?;
    Ok(ResourceUsage {
        seconds,
        server_cpu: server_after.zip(server_before).map(|(after, before)| after - before),
        resident: total(servers, |server| probe::resident_kib(server.pid()))?,
        own_cpu: own_after - own_before,
        metrics: after.zip(before).map(|(after, before)| after.since(&before)),
    })
}

/// Waits until the servers have finished their [`background`] work.
pub(super) async fn wait_until_idle(sessions: &mut Sessions, servers: &[Server]) -> anyhow::Result<()> {
    let pids: Vec<_> = servers.iter().map(Server::pid).collect();
    if !background::finish(sessions, &pids, servers, IDLE_TIMEOUT).await? {
        eprintln!(
            "hongyan: the servers are still busy {} s after the load, which can distort the next results",
            IDLE_TIMEOUT.as_secs()
        );
    }
    Ok(())
}

/// CPU seconds that the servers have used. `None` without servers.
pub(super) fn cpu(servers: &[Server]) -> anyhow::Result<Option<f64>> {
    total(servers, |server| probe::cpu_seconds(server.pid()))
}

/// The sum over all servers. `None` without servers.
fn total<T: Sum>(
    servers: &[Server],
    value: impl Fn(&Server) -> anyhow::Result<T>,
) -> anyhow::Result<Option<T>> {
    if servers.is_empty() { Ok(None) } else { servers.iter().map(value).sum::<anyhow::Result<T>>().map(Some) }
}

/// The sum of the metrics of all servers.
pub(super) async fn metrics(servers: &[Server]) -> anyhow::Result<Option<Samples>> {
    let mut sum: Option<Samples> = None;
    for admin in servers.iter().filter_map(|server| server.admin) {
        let response = tokio::task::spawn_blocking(move || http::get(admin, "/metrics")).await?;
        let samples = Samples::parse(&response.context("cannot read the metrics of a server")?.body);
        sum.get_or_insert_default().add(&samples);
    }
    Ok(sum)
}
