//! Collects the [`Status`] of a node from the hub, the edge, the mesh and the reports of other nodes, and detects problems.

use super::{
    lifecycle::{Drain, Lifecycle},
    status::{Database, Lag, Link, MAX_LAG, Peer, State, Status, Summary},
    storage::Storage,
};
use crate::{
    admin::Operations,
    config::Config,
    edge::{Edge, peers::Report},
    hub::{Hub, HubStatus},
    mesh::{Member, MeshHandle, PROTOCOL, PeerState, PeerStatus},
    model::NodeId,
    store::StoreError,
};
use parking_lot::Mutex;
use serde::Serialize;
use std::{
    collections::HashMap,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

/// How long the state machine may take to report its state.
const HUB_TIMEOUT: Duration = Duration::from_secs(2);
/// After this many seconds, a node that is still starting is reported as waiting for other nodes.
const START_TIME: u64 = 5;
/// Certificates that expire within this time are reported, in seconds.
const RENEWAL_TIME: i64 = 14 * DAY;
const DAY: i64 = 86_400;
/// How long a wrong clock is reported after it was last detected.
const CLOCK_ERROR_TIME: Duration = Duration::from_secs(600);

/// Collects the status of a node.
pub(super) struct Collector {
    lifecycle: Arc<Lifecycle>,
    edge: Arc<Edge>,
    hub: Hub,
    mesh: Option<MeshHandle>,
    node: String,
    region: String,
    url: String,
    started: Instant,
    skew: Mutex<ClockSkew>,
    store: Storage,
    data: PathBuf,
    disk_hangs: AtomicBool,
    database: Mutex<Option<Database>>,
}

impl Collector {
    pub fn new(
        config: &Config,
        lifecycle: &Arc<Lifecycle>,
        edge: &Arc<Edge>,
        hub: &Hub,
        mesh: Option<&MeshHandle>,
        store: &Storage,
    ) -> Self {
        Self {
            lifecycle: lifecycle.clone(),
            edge: edge.clone(),
            hub: hub.clone(),
            mesh: mesh.cloned(),
            node: config.node.clone(),
            region: config.region.clone(),
            url: config.mesh.public_url.clone(),
            started: Instant::now(),
            skew: Mutex::default(),
            store: store.clone(),
            data: config.data.clone(),
            disk_hangs: AtomicBool::new(false),
            database: Mutex::default(),
        }
    }

    fn state(&self) -> State {
        match self.lifecycle.unready() {
            Some("draining") => State::Draining,
            Some(_) => State::Failed,
            None if self.hub.is_ready() => State::Ready,
            None => State::Starting,
        }
    }

    /// Whether the disk does not respond. The state machine only notices this when it writes.
    pub fn set_disk_hangs(&self, hangs: bool) {
        self.disk_hangs.store(hangs, Ordering::Relaxed);
    }

    /// Records the latest state of the database.
    pub fn set_database(&self, database: Database) {
        *self.database.lock() = Some(database);
    }

    /// The state of the state machine. `None` if it does not respond, for example at the end of a shutdown.
    pub async fn hub_status(&self) -> Option<HubStatus> {
        tokio::time::timeout(HUB_TIMEOUT, self.hub.status()).await.ok().flatten()
    }

    async fn collect(&self) -> Status {
        let hub = self.hub_status().await;
        let responds = hub.is_some();
        let replicated = self.mesh.as_ref().and(hub.as_ref()).map(|hub| hub.replicated);
        let hub = hub.unwrap_or_default();
        let (members, peers) =
            self.mesh.as_ref().map(|mesh| (mesh.members(), mesh.peers())).unwrap_or_default();
        let names = Names::of(self.mesh.as_ref().map(MeshHandle::me).iter().chain(&members), &peers);
        let sessions = self.edge.sessions() as u64;
        let nodes = others(&members, peers, |peer| self.edge.peers().report(peer), &names);
        let remaining =
            || Drain { sessions, replicated: self.mesh.is_none() || hub.replicated, ..Drain::default() };
        let mut status = Status {
            node: self.node.clone(),
            region: self.region.clone(),
            url: self.url.clone(),
            address: self.mesh.as_ref().map_or_else(String::new, |mesh| mesh.me().address.to_string()),
            version: env!("CARGO_PKG_VERSION").into(),
            protocol: *PROTOCOL.end(),
            uptime: self.started.elapsed().as_secs(),
            drain: self.lifecycle.drain(remaining),
            problems: Vec::new(),
            summary: own_summary(&hub, self.state(), sessions, &names),
            replicated,
            store_error: hub
                .store
                .or_else(|| self.disk_hangs.load(Ordering::Relaxed).then(|| StoreError::Stalled.to_string())),
            database: *self.database.lock(),
            nodes,
        };
        if !responds && status.summary.state == State::Ready {
            let seconds = HUB_TIMEOUT.as_secs();
            status.problems.push(format!(
                "{} is overloaded: its state machine has not responded for {seconds} s",
                self.node
            ));
        }
        let wrong_clock = self.skew.lock().update(hub.skewed, Instant::now());
        status.problems.extend(problems(&status, wrong_clock));
        let metrics = self.hub.metrics();
        let certificates = [
            ("tls.certificate", &metrics.tls_certificate_expires),
            ("mesh.certs", &metrics.mesh_certificate_expires),
        ];
        let now = self.hub.now().0 / 1_000_000;
        status.problems.extend(
            certificates.iter().filter_map(|(key, expires)| certificate_problem(key, expires.get(), now)),
        );
        status
    }
}

impl Operations for Collector {
    async fn ready(&self) -> Result<(), String> {
        let status = self.collect().await;
        match (status.summary.state, &status.store_error) {
            (State::Ready, None) => Ok(()),
            (State::Ready, Some(error)) => Err(format!("the store refuses writes: {error}")),
            (State::Starting, _) => Err(start_problem(&status)
                .unwrap_or_else(|| "starting: copying missing data from other nodes".into())),
            (State::Draining | State::Failed, _) => {
                Err(self.lifecycle.unready().unwrap_or("shutting down").into())
            }
        }
    }

    async fn status(&self) -> impl Serialize + Send {
        self.collect().await
    }

    async fn backup(&self, directory: PathBuf) -> Result<(), String> {
        let (store, data) = (self.store.clone(), self.data.clone());
        let written = tokio::task::spawn_blocking(move || store.backup(&data, &directory)).await;
        written.unwrap_or_else(|_| Err("the backup has panicked, see the log of the node".into()))
    }

    fn drain(&self, timeout: Option<Duration>) {
        self.lifecycle.request_drain(timeout);
    }
}

/// Warns of a certificate that expires within [`RENEWAL_TIME`]. Times are in seconds since 1970; 0 means that there is none.
fn certificate_problem(key: &str, expires: i64, now: u64) -> Option<String> {
    let left = expires - i64::try_from(now).unwrap_or(i64::MAX);
    if expires == 0 || left > RENEWAL_TIME {
        return None;
    }
    Some(match left {
        ..=0 => format!("the certificate in {key} has expired"),
        _ => format!("the certificate in {key} expires in {} days", left / DAY),
    })
}

/// Detects wrong clocks of other nodes.
#[derive(Default)]
struct ClockSkew {
    skewed: u64,
    detected: Option<Instant>,
}

impl ClockSkew {
    /// Returns whether a clock is or recently was wrong. `skewed` counts the timestamps that were too far ahead.
    fn update(&mut self, skewed: u64, now: Instant) -> bool {
        if skewed > self.skewed {
            *self = Self { skewed, detected: Some(now) };
        }
        self.detected.is_some_and(|detected| now.duration_since(detected) < CLOCK_ERROR_TIME)
    }
}

/// Names of nodes by id.
struct Names(HashMap<NodeId, String>);

impl Names {
    fn of<'a>(members: impl Iterator<Item = &'a Arc<Member>>, peers: &[PeerStatus]) -> Self {
        let peers =
            peers.iter().filter(|peer| !peer.name.is_empty()).map(|peer| (peer.node, peer.name.to_string()));
        Self(peers.chain(members.map(|member| (member.node, member.name.to_string()))).collect())
    }

    fn lag(&self, lag: impl Iterator<Item = (NodeId, u64)>) -> Vec<Lag> {
        let name = |node: NodeId| self.0.get(&node).cloned().unwrap_or_else(|| node.to_string());
        let mut all: Vec<_> = lag.map(|(node, items)| Lag { node: name(node), items }).collect();
        all.sort_by(|a, b| a.node.cmp(&b.node));
        all
    }
}

fn own_summary(hub: &HubStatus, state: State, sessions: u64, names: &Names) -> Summary {
    Summary {
        state,
        sessions,
        online: hub.online as u64,
        items: hub.items,
        lag: names.lag(hub.lag.iter().map(|(node, items)| (*node, *items as u64))),
    }
}

fn reported_summary(report: Report, names: &Names) -> Summary {
    Summary {
        state: match (report.draining, report.ready) {
            (true, _) => State::Draining,
            (false, true) => State::Ready,
            (false, false) => State::Starting,
        },
        sessions: report.sessions.into(),
        online: report.online,
        items: report.items,
        lag: names.lag(report.lag.into_iter()),
    }
}

/// The other nodes, sorted by name. Nodes without a known name come last.
fn others(
    members: &[Arc<Member>],
    peers: Vec<PeerStatus>,
    report: impl Fn(NodeId) -> Option<Report>,
    names: &Names,
) -> Vec<Peer> {
    let urls: HashMap<_, _> = members.iter().map(|member| (member.node, member.url.to_string())).collect();
    let other = |peer: PeerStatus| {
        let linked = peer.state == PeerState::Up;
        let (link, error) = match peer.state {
            PeerState::Up => (Link::Up, None),
            PeerState::Connecting { last_error } => (Link::Connecting, last_error),
            PeerState::Refused { why } => (Link::Refused, Some(why)),
        };
        Peer {
            node: peer.name.to_string(),
            region: peer.region.to_string(),
            url: urls.get(&peer.node).cloned().unwrap_or_default(),
            address: peer.address.to_string(),
            member: peer.member,
            link,
            error,
            protocol: linked.then_some(peer.version),
            version: linked.then(|| peer.software.to_string()),
            rtt_ms: peer.rtt.map(|rtt| (rtt.as_secs_f64() * 100_000.0).round() / 100.0),
            summary: linked
                .then(|| report(peer.node))
                .flatten()
                .map(|report| reported_summary(report, names)),
        }
    };
    let mut all: Vec<_> = peers.into_iter().map(other).collect();
    all.sort_by(|a, b| (a.node.is_empty(), a.label()).cmp(&(b.node.is_empty(), b.label())));
    all
}

/// What a starting node waits for, if it cannot continue without other nodes.
fn start_problem(status: &Status) -> Option<String> {
    let is_ready = |peer: &Peer| peer.summary.as_ref().is_some_and(|summary| summary.state == State::Ready);
    if status.summary.state != State::Starting
        || status.uptime < START_TIME
        || status.nodes.iter().any(is_ready)
    {
        return None;
    }
    let waits = if status.summary.items == 0 {
        "has no data. It serves users when linked to a node with complete data or, in a new cluster, to all nodes in mesh.seeds"
    } else {
        "may lack data. It serves users when linked to a node with complete data"
    };
    Some(format!(
        "{} {waits}. If no node has complete data any more, start the node with the most recent data with: \
         hongyan serve --authoritative",
        status.node
    ))
}

fn problems(status: &Status, wrong_clock: bool) -> Vec<String> {
    let mut problems = Vec::new();
    if status.summary.state == State::Failed {
        problems.push(format!("the store of {} has failed, see its log", status.node));
    }
    if let Some(error) = &status.store_error {
        let hangs = status.database.is_some() && *error == StoreError::Stalled.to_string();
        let advice =
            if hangs { ". Check that the database has a primary with a synchronous standby" } else { "" };
        problems.push(format!("the store of {} refuses writes: {error}{advice}", status.node));
    }
    problems.extend(status.database.iter().flat_map(Database::problems));
    problems.extend(start_problem(status));
    for peer in &status.nodes {
        let (label, error) = (peer.label(), peer.error.as_deref());
        match peer.link {
            Link::Refused => {
                problems.push(format!("link to {label} refused: {}", error.unwrap_or("unknown reason")));
            }
            Link::Connecting => {
                problems.push(format!("no link to {label}: {}", error.unwrap_or("no response yet")));
            }
            Link::Up if !peer.member => {
                problems.push(format!("{label} is linked, but the failure detector considers it dead"));
            }
            Link::Up if peer.summary.is_none() => {
                problems
                    .push(format!("{label} is linked, but has not reported its state for several seconds"));
            }
            Link::Up => {}
        }
    }
    for label in std::iter::once(status.node.as_str()).chain(status.nodes.iter().map(Peer::label)) {
        let (items, reporters) = status.lag(label);
        if items >= MAX_LAG {
            let reporters = reporters.join(", ");
            problems.push(format!("{label} lacks {MAX_LAG} or more of the newest items of {reporters}"));
        }
    }
    if wrong_clock {
        problems.push(
            "another node has sent a timestamp in the future. Synchronise the clocks of all nodes".into(),
        );
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(name: &str) -> Arc<Member> {
        Arc::new(Member {
            node: NodeId::of(name),
            name: name.into(),
            region: "us".into(),
            address: "127.0.0.1:7401".into(),
            url: format!("https://{name}.example.com").into(),
            incarnation: 1,
        })
    }

    fn peer(name: &str, state: PeerState) -> PeerStatus {
        let up = state == PeerState::Up;
        PeerStatus {
            node: NodeId::of(name),
            name: name.into(),
            region: "us".into(),
            address: "127.0.0.1:7401".into(),
            member: up,
            state,
            version: u16::from(up),
            features: 0,
            software: "0.1.0".into(),
            rtt: up.then_some(Duration::from_micros(40_123)),
            since: 0,
            lanes: Vec::new(),
        }
    }

    /// The status of eu-1. Its only peer that reports its state is us-1.
    fn status(peers: Vec<PeerStatus>, state: State, report: &Report) -> Status {
        let (me, members) = (member("eu-1"), [member("us-1")]);
        let names = Names::of([&me].into_iter().chain(&members), &peers);
        let hub =
            HubStatus { online: 1, items: 50, lag: vec![(NodeId::of("us-1"), 3)], ..HubStatus::default() };
        let reports = |node| (node == NodeId::of("us-1")).then(|| report.clone());
        let mut status = Status {
            node: "eu-1".into(),
            region: "eu".into(),
            url: String::new(),
            address: String::new(),
            version: "0.1.0".into(),
            protocol: 1,
            uptime: START_TIME,
            summary: own_summary(&hub, state, 2, &names),
            replicated: Some(hub.replicated),
            store_error: None,
            database: None,
            drain: None,
            nodes: others(&members, peers, reports, &names),
            problems: Vec::new(),
        };
        status.problems = problems(&status, false);
        status
    }

    fn report(lag: u64) -> Report {
        let lag = vec![(NodeId::of("eu-1"), lag), (NodeId(5), 0)];
        Report { ready: true, online: 4, lag, ..Report::default() }
    }

    #[test]
    fn a_status_contains_the_reports_of_the_other_nodes() {
        let good = status(vec![peer("us-1", PeerState::Up)], State::Ready, &report(1));
        assert_eq!(good.problems, [""; 0]);
        let us = &good.nodes[0];
        assert_eq!((us.rtt_ms, us.url.as_str()), (Some(40.12), "https://us-1.example.com"));
        assert_eq!((good.lag("us-1"), good.lag("eu-1")), ((3, vec!["eu-1"]), (1, vec!["us-1"])));
        let json = serde_json::to_value(&good).unwrap();
        assert_eq!((&json["state"], &json["items"]), (&"ready".into(), &50.into()));
        assert_eq!((&json["nodes"][0]["link"], &json["nodes"][0]["online"]), (&"up".into(), &4.into()));
        assert_eq!(json["nodes"][0]["lag"][0], serde_json::json!({ "node": "00000005", "items": 0 }));
        assert_eq!(serde_json::from_value::<Status>(json).unwrap(), good);
    }

    #[test]
    fn certificates_are_reported_before_they_expire() {
        let now = 1_800_000_000;
        let problem = |left: i64| certificate_problem("mesh.certs", 1_800_000_000 + left, now);
        assert_eq!((certificate_problem("x", 0, now), problem(31 * DAY)), (None, None));
        assert_eq!(problem(3 * DAY).unwrap(), "the certificate in mesh.certs expires in 3 days");
        assert_eq!(problem(-1).unwrap(), "the certificate in mesh.certs has expired");
    }

    #[test]
    fn all_problems_are_reported() {
        let refused = PeerState::Refused { why: "the clock of ap-1 is 3600 s ahead".into() };
        let connecting = PeerState::Connecting { last_error: Some("no answer".into()) };
        let peers = vec![peer("us-1", PeerState::Up), peer("sa-1", connecting), peer("ap-1", refused)];
        let mut bad = status(peers, State::Ready, &report(MAX_LAG));
        bad.store_error = Some("the disk is full".into());
        let found = problems(&bad, true);
        let expected = [
            "the store of eu-1 refuses writes: the disk is full",
            "link to ap-1 refused: the clock of ap-1 is 3600 s ahead",
            "no link to sa-1: no answer",
            "eu-1 lacks 8192 or more of the newest items of us-1",
            "another node has sent a timestamp in the future. Synchronise the clocks of all nodes",
        ];
        assert_eq!(found, expected);
        let silent = PeerStatus { node: NodeId::of("x"), name: "x".into(), ..peer("us-1", PeerState::Up) };
        let silent = status(vec![silent], State::Ready, &report(0));
        assert_eq!(silent.problems, ["x is linked, but has not reported its state for several seconds"]);
        let text = serde_json::to_string(&silent).unwrap();
        assert_eq!(serde_json::from_str::<Status>(&text).unwrap(), silent, "without a report");
    }

    #[test]
    fn a_starting_node_reports_what_it_waits_for() {
        let starting = Report::default();
        let mut status = status(vec![peer("us-1", PeerState::Up)], State::Starting, &starting);
        assert!(
            status.problems[0].contains("may lack data. It serves users when linked to a node"),
            "{status:?}"
        );
        assert!(status.problems[0].ends_with("hongyan serve --authoritative"), "{status:?}");
        status.summary.items = 0;
        assert!(start_problem(&status).unwrap().contains("all nodes in mesh.seeds"));
        status.nodes[0].summary.as_mut().unwrap().state = State::Ready;
        assert_eq!(start_problem(&status), None, "it copies the data of us-1");
    }

    #[test]
    fn a_wrong_clock_is_reported_for_ten_minutes() {
        let (mut skew, now) = (ClockSkew::default(), Instant::now());
        assert!(!skew.update(0, now));
        assert!(skew.update(2, now));
        assert!(skew.update(2, now + CLOCK_ERROR_TIME / 2));
        assert!(!skew.update(2, now + CLOCK_ERROR_TIME));
        assert!(skew.update(3, now + CLOCK_ERROR_TIME));
    }
}
