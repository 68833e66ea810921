//! Handshake: turns a QUIC connection into the link with a node.
//!
//! Of two nodes, the one with the smaller id is the *arbiter* and the other one the *follower*.
//!
//! ```text
//!   follower                                       arbiter
//!   hello ───────────────────────────────────────► validates it
//!   validates it ◄──────────────────────────────── hello
//!   roster ◄─────────────────────────────────────► roster (if both have one)
//!   welcome (does a link exist already?) ────────► selects this connection or the existing link
//!   adds the link ◄─────────────────────────────── welcome
//! ```
//!
//! A *hello* describes a node. A *welcome* accepts the peer.
//!
//! It does not matter which side has dialed. To refuse the connection, a node closes it with a reason.

use super::{
    error::{ConnectError, code},
    event::PeerInfo,
    hello::{Hello, MAGIC, Welcome, body_length, encode},
    lanes::Lane,
    link::{Link, Queues},
    member::Member,
    shared::Shared,
    streams::{INCOMPLETE, STOPPED, read_error, read_preamble, write_error},
};
use crate::certs::node_of;
use hongyan_core::{model::NodeId, replica::BASE_LEVEL};
use quinn::{Connection, RecvStream, SendStream};
use std::{
    sync::{Arc, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

/// Maximum time from the end of the TLS handshake to the link.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a peer with a wrong clock may take to read the hello, before it is refused.
const HELLO_READ_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a peer that has dropped its streams may take to close the connection with its reason. It has to
/// exceed [`HELLO_READ_TIMEOUT`], so it is longer than the same wait for a lane.
const REASON_TIMEOUT: Duration = Duration::from_secs(2);

/// A link that is registered but does not run yet.
pub(super) struct Established {
    link: Arc<Link>,
    queues: Queues,
    control: (SendStream, RecvStream),
    /// The link that this one replaces.
    previous: Option<Arc<Link>>,
}

impl Established {
    pub(super) fn peer(&self) -> NodeId {
        self.link.peer.member.node
    }

    /// Runs the link until it ends.
    pub(super) async fn run(self, shared: Arc<Shared>) {
        self.link.run(shared, self.queues, self.control, self.previous).await;
    }
}

/// The name of the node in the peer's certificate.
pub(super) fn certified_name(connection: &Connection) -> Option<String> {
    node_of(&crate::tls::peer_certificate(connection)?)
}

/// Performs the handshake. If it fails, closes the connection with the reason.
///
/// * `expected`: name of the node that was dialed, if it is known.
pub(super) async fn establish(
    shared: &Arc<Shared>,
    connection: &Connection,
    expected: Option<&str>,
) -> Result<Established, ConnectError> {
    if let Some((expected, actual)) = expected.zip(certified_name(connection))
        && expected != actual
    {
        let error = ConnectError::WrongName { expected: expected.to_owned(), actual };
        connection.close(code::OTHER_NODE.into(), &error.reason());
        return Err(error);
    }

    let mut result = match tokio::time::timeout(HANDSHAKE_TIMEOUT, negotiate(shared, connection)).await {
        // A peer drops its streams just before it closes the connection. Its reason is often harmless, for
        // example if both nodes have dialed at once.
        Ok(Err(error)) if error == INCOMPLETE || error == STOPPED => {
            let reason = tokio::time::timeout(REASON_TIMEOUT, connection.closed()).await;
            Err(reason.map_or(error, ConnectError::from))
        }
        Ok(result) => result,
        Err(_) => Err(ConnectError::Timeout),
    };
    // Either node may have been removed from the cluster. If the peer was, any failure is reported as that.
    if let Some(name) = certified_name(connection) {
        shared.note_removal(&name, connection);
        if shared.is_removed(&name) {
            result = result.map_err(|_| ConnectError::Removed);
        }
    }
    result.inspect_err(|error| connection.close(error.code(), &error.reason()))
}

/// Waits before a refusal for a wrong clock. A close discards unread data, but the peer has to learn this
/// node's time from the hello. Each side ends its stream when it has read the other's hello.
async fn let_peer_read_hello(out: &mut SendStream, control: &mut RecvStream) {
    if out.finish().is_ok() {
        tokio::time::timeout(HELLO_READ_TIMEOUT, control.read(&mut [0])).await.ok();
    }
}

/// The steps of the module's diagram: exchanges and checks the hellos, then the rosters, and then agrees on
/// the link.
async fn negotiate(shared: &Arc<Shared>, connection: &Connection) -> Result<Established, ConnectError> {
    let name = certified_name(connection)
        .ok_or_else(|| ConnectError::Certificate("the certificate contains no node name".into()))?;
    if shared.is_leaving() {
        return Err(ConnectError::Leaving);
    }

    let (mut out, mut control) = open_control_lane(shared, connection).await?;
    let hello = Hello::read(&read_body(&mut control).await?, &shared.protocol)?;
    // Record the peer's time before the validation, so that it is known even if the clocks differ too much.
    if *name != *shared.me.name {
        shared.hearsay.lock().heard_time(NodeId::of(&name), hello.now, Instant::now());
    }
    let validated = hello.validate(&shared.protocol, &name, shared.clock.now());
    if matches!(validated, Err(ConnectError::Clock { .. })) {
        let_peer_read_hello(&mut out, &mut control).await;
    }
    let version = validated?;
    check_name_and_level(shared, &name, &hello)?;

    shared.exchange_rosters(&name, &mut out, &mut control).await?;
    shared.check_roster(&name, connection)?;

    let peer = peer_info(shared, name, hello, version);
    let known = shared.members.read().get(&peer.member.node).cloned();
    let linked = shared.links.check_peer(&peer.member, known.as_deref())?;
    let (link, queues) = Link::new(shared, peer, connection.clone());
    let previous =
        exchange_welcomes(shared, &link, Welcome { version, linked }, &mut out, &mut control).await?;

    // The roster can have changed before the link was registered.
    shared.enforce_roster();
    Ok(Established { link, queues, control: (out, control), previous })
}

/// Sends this node's hello on a new stream, and accepts the stream on which the peer's hello follows.
async fn open_control_lane(
    shared: &Shared,
    connection: &Connection,
) -> Result<(SendStream, RecvStream), ConnectError> {
    let mut out = connection.open_uni().await?;
    let mut message = MAGIC.to_vec();
    message.push(Lane::Control.number());
    message.extend(encode(&shared.hello())?);
    out.write_all(&message).await.map_err(write_error)?;

    let mut control = connection.accept_uni().await?;
    if read_preamble(&mut control).await? != Lane::Control.number() {
        return Err(ConnectError::Protocol("the first stream is not the control lane"));
    }
    Ok((out, control))
}

/// The feature level of a node, which says what kinds of data it can read. Level n sets the n lowest bits.
const fn feature_level(hello: &Hello) -> u32 {
    hello.features.trailing_ones()
}

/// Refuses a peer that has this node's name, is too old for the cluster, or has the id of another name.
fn check_name_and_level(shared: &Shared, name: &str, hello: &Hello) -> Result<(), ConnectError> {
    if *name == *shared.me.name {
        let is_this_process = hello.incarnation == shared.me.incarnation;
        return Err(if is_this_process {
            ConnectError::SelfConnection
        } else {
            ConnectError::SameName(name.into())
        });
    }

    let level = feature_level(hello);
    if level < BASE_LEVEL {
        return Err(ConnectError::TooOld { node: name.into(), level });
    }
    let required = shared.level.load(Relaxed);
    if level < required {
        return Err(ConnectError::Outdated { node: name.into(), level, required });
    }

    match shared.name_of(NodeId::of(name)) {
        Some(other) if *other != *name => {
            Err(ConnectError::IdCollision { node: name.into(), other: other.to_string() })
        }
        _ => Ok(()),
    }
}

fn peer_info(shared: &Shared, name: String, hello: Hello, version: u16) -> PeerInfo {
    let level = feature_level(&hello);
    let Hello { incarnation, features, region, address, url, software, .. } = hello;
    let member = Arc::new(Member {
        node: NodeId::of(&name),
        name: name.into(),
        region: region.into(),
        address: address.into(),
        url: url.into(),
        incarnation,
    });
    PeerInfo { member, version, features: features & shared.features, level, software: software.into() }
}

/// Agrees with the peer that `link` is their link, and registers it. Returns the link that it replaces.
async fn exchange_welcomes(
    shared: &Shared,
    link: &Arc<Link>,
    welcome: Welcome,
    out: &mut SendStream,
    control: &mut RecvStream,
) -> Result<Option<Arc<Link>>, ConnectError> {
    let is_arbiter = shared.me.node < link.peer.member.node;
    if is_arbiter {
        let theirs = Welcome::read(&read_body(control).await?, welcome.version)?;
        let previous = shared.links.arbitrate(link, theirs.linked)?;
        let registration = Registration { shared, link: Some(link), previous };
        out.write_all(&encode(&welcome)?).await.map_err(write_error)?;
        Ok(registration.keep())
    } else {
        out.write_all(&encode(&welcome)?).await.map_err(write_error)?;
        Welcome::read(&read_body(control).await?, welcome.version)?;
        shared.links.follow(link)
    }
}

/// Removes the link from the table if the arbiter cannot send its welcome, and ends the link that it has
/// displaced there. [`Self::keep`] prevents both.
struct Registration<'a> {
    shared: &'a Shared,
    link: Option<&'a Link>,
    previous: Option<Arc<Link>>,
}

impl Registration<'_> {
    fn keep(mut self) -> Option<Arc<Link>> {
        self.link = None;
        self.previous.take()
    }
}

impl Drop for Registration<'_> {
    fn drop(&mut self) {
        if let Some(link) = self.link {
            self.shared.links.remove(link);
        }
        if let Some(previous) = &self.previous {
            previous.replaced.cancel();
        }
    }
}

/// Reads the body of a handshake message.
async fn read_body(stream: &mut RecvStream) -> Result<Vec<u8>, ConnectError> {
    let mut length = [0; 2];
    stream.read_exact(&mut length).await.map_err(read_error)?;
    let mut body = vec![0; body_length(length)?];
    stream.read_exact(&mut body).await.map_err(read_error)?;
    Ok(body)
}
