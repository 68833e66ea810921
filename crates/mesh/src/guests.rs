//! The connection with which a new node redeems its invitation. It carries one request and its answer, and
//! never becomes a link.
//!
//! The new node is a *guest*. Its self-signed certificate carries the *ticket*, the part of the invitation
//! that the issuing node has signed. [`serve`] is the issuer's side, and [`Invitation::redeem`] the guest's.

use super::{
    ConnectError, MeshHandle,
    connect::{SERVER_NAME, lookup},
    error::code,
    shared::Shared,
    tls,
    trust::{Invitation, NodeKey, Ticket, TrustError, Verifier, public_key},
};
use futures_util::future::{BoxFuture, select_ok};
use quinn::{ClientConfig, Connection, Endpoint};
use std::{
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    sync::{Arc, Weak},
    time::Duration,
};
use tokio::time::timeout;

/// Largest request or answer in bytes.
const MAX_MESSAGE: usize = 2 << 20;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);

/// A new node whose invitation is valid. It may have been used before.
pub struct Guest {
    /// The name in the invitation.
    pub node: String,
    /// Its public key. The handshake has proved that it has the private one.
    pub key: String,
    /// Where its packets come from.
    pub from: IpAddr,
}

/// Answers new nodes.
pub trait Reception: Send + Sync {
    /// The answer to a request.
    fn answer(self: Arc<Self>, guest: Guest, request: Vec<u8>) -> BoxFuture<'static, Vec<u8>>;
}

impl MeshHandle {
    /// Sets who answers new nodes. Further calls have no effect.
    pub fn receive_guests(&self, reception: Weak<dyn Reception>) {
        self.shared.reception.get_or_init(|| reception);
    }
}

/// Serves a connection if it is that of a guest, and returns whether it is. The TLS handshake has verified
/// the signature of the ticket, but not its expiry.
pub(super) async fn serve(shared: &Shared, connection: &Connection) -> bool {
    // A cluster whose operator issues the certificates has no invitations, and TLS has verified no ticket.
    if shared.trust.roster().cluster().is_none() {
        return false;
    }
    let Some(certificate) = tls::peer_certificate(connection) else { return false };
    let Some(Ticket { node, expires, .. }) = Ticket::of(&certificate) else { return false };

    if expires <= shared.clock.now() / 1_000_000 {
        connection.close(
            code::REFUSED.into(),
            b"the invitation has expired. Create a new one with: hongyan node invite",
        );
        return true;
    }

    let exchange = async {
        let guest = Guest {
            node,
            key: public_key(&certificate)?,
            from: connection.remote_address().ip().to_canonical(),
        };
        let (mut send, mut receive) = connection.accept_bi().await.ok()?;
        let request = receive.read_to_end(MAX_MESSAGE).await.ok()?;
        let reception = shared.reception.get()?.upgrade()?;
        let answer = reception.answer(guest, request).await;
        send.write_all(&answer).await.ok()?;
        send.finish().ok()?;
        Some(connection.closed().await)
    };
    // The new node reports a failure, and can try again.
    let _ = timeout(ANSWER_TIMEOUT, exchange).await;
    true
}

impl Invitation {
    /// Sends a request to the issuer, and returns its answer.
    pub async fn redeem(&self, key: &NodeKey, request: &[u8]) -> Result<Vec<u8>, TrustError> {
        let (certificate, key) = key.guest_certificate(&self.ticket)?;
        let config = tls::client(Arc::new(Verifier::Guest(self.issuer)), vec![certificate], key)
            .map_err(TrustError::Refused)?;
        let address = &self.address;
        ask(address, &ClientConfig::new(config), request).await.map_err(|error| match error {
            ConnectError::RefusedByPeer(why) => TrustError::Refused(why),
            ConnectError::Certificate(_) => TrustError::Refused(format!(
                "the node at {address} has not issued this invitation, or a later invitation, a restore, chown \
                 or a new authority has made it void. Create a new one with: hongyan node invite"
            )),
            error => TrustError::Unreachable(format!(
                "cannot reach {address}: {error}. Check that the node runs, and that firewalls pass UDP to this \
                 port. Then repeat the command"
            )),
        })
    }
}

fn unreachable(error: impl ToString) -> ConnectError {
    ConnectError::Unreachable(error.to_string())
}

/// Dials all addresses of a host at once, and sends the request on the first connection that succeeds.
async fn ask(address: &str, config: &ClientConfig, request: &[u8]) -> Result<Vec<u8>, ConnectError> {
    let dial = async |to: SocketAddr| {
        let any: IpAddr =
            if to.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
        let endpoint = Endpoint::client((any, 0).into()).map_err(unreachable)?;
        Ok::<_, ConnectError>(
            endpoint.connect_with(config.clone(), to, SERVER_NAME).map_err(unreachable)?.await?,
        )
    };
    let attempts: Vec<_> = lookup(address).await?.into_iter().map(|to| Box::pin(dial(to))).collect();
    if attempts.is_empty() {
        return Err(unreachable("the name has no address"));
    }
    let (connection, _) =
        timeout(CONNECT_TIMEOUT, select_ok(attempts)).await.map_err(|_| ConnectError::Timeout)??;

    let exchange = async {
        let (mut send, mut receive) = connection.open_bi().await?;
        send.write_all(request).await?;
        send.finish()?;
        receive.read_to_end(MAX_MESSAGE).await.map_err(io::Error::other)
    };
    let answer = timeout(ANSWER_TIMEOUT, exchange).await.map_err(|_| ConnectError::Timeout)?;
    answer.map_err(|error| connection.close_reason().map_or_else(|| unreachable(error), Into::into))
}
