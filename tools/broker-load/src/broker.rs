//! Opens the sessions of a load at a broker.

use crate::{
    client::{Client, Role, Topic},
    mqtt, nats, socket_io,
    wire::Wire,
};
use anyhow::{Context as _, ensure};
use hongyan_bench::{
    client::Protocol as _,
    load::{Endpoint, Ledger, Load, MAX_OPENING, Sessions},
    pace::Pace,
    poll,
    stats::Shared,
    websocket::{self, Frames, WebSocketSession},
};
use serde::Deserialize;
use std::{net::SocketAddr, rc::Rc, time::Duration};
use tokio::sync::Semaphore;

/// Time for the subscriptions to reach all servers of a cluster.
const SUBSCRIBE_TIMEOUT: Duration = Duration::from_secs(30);

/// The protocol of a broker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Kind {
    /// NATS core.
    Nats,
    /// NATS with a stream that stores the subjects `bench.*`.
    Jetstream,
    /// MQTT 3.1.1 with `QoS` 1.
    Mqtt,
    /// The long polling of `scripts/compare/socket-io-server.js`.
    SocketIo,
}

/// A running broker.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Broker {
    protocol: Kind,
    /// Whether the addresses accept WebSocket instead of plain TCP.
    #[serde(default)]
    websocket: bool,
    /// One for each server. A sender and its receiver connect to different ones.
    addresses: Vec<SocketAddr>,
    /// The processes of the servers.
    pub(super) pids: Vec<u32>,
}

/// Opens sessions, at most [`MAX_OPENING`] concurrently.
pub(super) struct Opener {
    broker: Rc<Broker>,
    permits: Rc<Semaphore>,
}

impl Opener {
    pub(super) fn new(broker: &Broker) -> Self {
        Self { broker: Rc::new(broker.clone()), permits: Rc::new(Semaphore::new(MAX_OPENING)) }
    }

    /// Starts a session that subscribes to a topic without messages.
    pub(super) fn start_idle(&self, sessions: &mut Sessions, number: usize) {
        self.start(sessions, 0, &Rc::new(Topic::new(number, 1)), Role::Receiver);
    }

    /// Starts a session at the server with the number `server`.
    fn start(&self, sessions: &mut Sessions, server: usize, topic: &Rc<Topic>, role: Role) {
        let wire: Box<dyn Wire> = match self.broker.protocol {
            Kind::Nats => Box::new(nats::Nats::core()),
            Kind::Jetstream => Box::new(nats::Nats::jetstream()),
            Kind::Mqtt => Box::new(mqtt::Mqtt::default()),
            Kind::SocketIo => Box::new(socket_io::SocketIo::default()),
        };
        let (shared, index) = (sessions.shared.clone(), sessions.started);
        let client = Client::new(&shared, wire, topic, role);
        sessions.start(session(self.broker.clone(), self.permits.clone(), shared, (server, index), client));
    }
}

/// Opens the session with the number `index`, and runs it until it ends.
async fn session(
    broker: Rc<Broker>,
    permits: Rc<Semaphore>,
    shared: Rc<Shared>,
    (server, index): (usize, usize),
    client: Client,
) -> anyhow::Result<()> {
    let permit = permits.acquire().await?;
    let address = *broker.addresses.get(server % broker.addresses.len().max(1)).context("no server")?;
    let host = address.to_string();
    if broker.protocol == Kind::SocketIo {
        let session = poll::open_engine_io(&Endpoint { address, host }, index, shared, client).await?;
        drop(permit);
        return session.run().await;
    }
    let (mut stream, mut frames) = (websocket::connect(address, index).await?, Frames::Absent);
    if broker.websocket {
        let subprotocol = (broker.protocol == Kind::Mqtt).then_some("mqtt");
        (stream, frames) = (websocket::upgrade_to(stream, &host, "/", subprotocol).await?, Frames::Binary);
    }
    let mut session = WebSocketSession::new(stream, &shared, client).with_frames(frames);
    session.until(Client::is_live).await?;
    drop(permit);
    session.run().await
}

/// The topics of a load.
pub(super) struct Topics(Vec<Rc<Topic>>);

impl Ledger for Topics {
    fn outstanding(&self) -> u64 {
        self.0.iter().map(|topic| topic.outstanding()).sum()
    }

    fn verify(&self) -> anyhow::Result<()> {
        let (missing, unanswered) =
            (self.outstanding(), self.0.iter().map(|topic| topic.unanswered()).sum::<u64>());
        ensure!(
            missing == 0 && unanswered == 0,
            "{missing} deliveries and {unanswered} acknowledgements are missing"
        );
        Ok(())
    }
}

/// Opens `load.pairs` senders and their receivers, and waits until messages reach them.
///
/// * `members`: the size of a group, whose sender sends in bursts like Hongyan's. `None`: each sender has one
///   receiver.
pub(super) async fn open(
    broker: &Broker,
    load: &Load,
    members: Option<usize>,
) -> anyhow::Result<(Sessions, Topics)> {
    let (mut sessions, opener) = (Sessions::new()?, Opener::new(broker));
    let receivers = members.map_or(1, |members| members - 1);
    let burst = members.map(|_| load.window);
    let topic = |number| Rc::new(Topic::new(number, receivers).in_bursts(burst));
    let topics: Vec<_> = (0..load.pairs).map(topic).collect();
    for (number, topic) in topics.iter().enumerate() {
        (0..receivers).for_each(|_| opener.start(&mut sessions, number, topic, Role::Receiver));
    }
    sessions.all_live(sessions.started).await?;
    for (number, topic) in topics.iter().enumerate() {
        let (window, size, pace) = (load.window, load.size, Pace::with_pauses(load.every));
        opener.start(&mut sessions, number + 1, topic, Role::Sender { window, size, pace });
    }
    sessions.all_live(sessions.started).await?;
    let is_reached =
        sessions.until(SUBSCRIBE_TIMEOUT, || topics.iter().all(|topic| topic.is_reached())).await?;
    ensure!(is_reached, "messages do not reach the receivers within {} s", SUBSCRIBE_TIMEOUT.as_secs());
    Ok((sessions, Topics(topics)))
}
