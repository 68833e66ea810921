//! Limits for client connections: their number, and the memory for requests that have not arrived completely.
//!
//! The number and the memory each have a limit for all clients and one per network address, so one client
//! cannot use up what the others need. A connection also counts its traffic, which tells a slow client from a
//! dead one.
//!
//! A connection of a trusted proxy counts for the client of its latest request. With HTTP/2, each request is
//! a *stream* with a [`Connection`] of its own. A stream that begins while no other is open is covered by the
//! TCP connection, and each further one counts as another connection.

mod account;

use account::{Account, Holder};
use hongyan_config::Limits;
use hongyan_hub::metrics::Metrics;
use hongyan_support::throttle::Throttle;
use parking_lot::Mutex;
use std::{
    collections::HashMap,
    net::{IpAddr, Ipv6Addr},
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed},
    },
    time::Duration,
};

/// The first bytes of a request do not count towards `limits.incoming`, so small requests are accepted even
/// if others have used it up.
const FREE_BYTES: usize = 16 * 1_024;
/// An address can use `limits.incoming` divided by this.
const ADDRESS_SHARE_DIVISOR: usize = 4;

/// A request that arrives at least this fast does not time out, in bytes per second (2 kbit/s).
const MIN_RATE: u64 = 250;

/// Whether a client that has sent `bytes` during `time` is slow, but worth waiting for.
#[must_use]
pub fn is_progress(bytes: usize, time: Duration) -> bool {
    bytes as u64 >= MIN_RATE * time.as_secs().max(1)
}

/// The address that limits apply to. A client can usually use all addresses of an IPv6 /64 network, so they
/// count as one.
#[must_use]
pub fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V4(address) => address.into(),
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
    }
}

/// A limit that was reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LimitReached {
    /// All clients together have too many connections.
    #[error("limits.connections")]
    Connections,
    /// The address has too many connections.
    #[error("limits.connections_per_address")]
    ConnectionsPerAddress,
    /// The incomplete requests of all clients, or those of the address, are too large.
    #[error("limits.incoming")]
    Incoming,
}

impl LimitReached {
    /// Its name in the metrics.
    const fn word(self) -> &'static str {
        match self {
            Self::Connections => "connections",
            Self::ConnectionsPerAddress => "connections_per_address",
            Self::Incoming => "incoming",
        }
    }
}

/// What connections use.
#[derive(Debug, Default)]
struct Usage {
    connections: AtomicUsize,
    /// Bytes of incomplete requests.
    incoming: AtomicUsize,
}

/// All connections of clients, and what they use in total and per address.
#[derive(Debug)]
pub struct Connections {
    limits: Limits,
    metrics: Arc<Metrics>,
    total: Usage,
    addresses: Mutex<HashMap<IpAddr, Arc<Usage>>>,
    warnings: Throttle,
}

impl Connections {
    /// No connections yet.
    #[must_use]
    pub fn new(limits: &Limits, metrics: &Arc<Metrics>) -> Arc<Self> {
        Arc::new(Self {
            limits: limits.clone(),
            metrics: metrics.clone(),
            total: Usage::default(),
            addresses: Mutex::default(),
            warnings: Throttle::new(),
        })
    }

    /// Counts a new connection until the result is dropped.
    pub fn add(self: &Arc<Self>, address: IpAddr) -> Result<Connection, LimitReached> {
        let account = Account::open(self, address, Holder::Client)?;
        self.open(account, Role::Client)
    }

    /// Like [`Self::add`], for a connection of a trusted proxy, which has no limit per address.
    ///
    /// # Errors
    /// If all clients together have too many.
    pub fn add_proxy(self: &Arc<Self>, address: IpAddr) -> Result<Connection, LimitReached> {
        let account = Account::open(self, address, Holder::Proxy)?;
        self.open(account, Role::Proxy(address))
    }

    fn open(self: &Arc<Self>, account: Account, role: Role) -> Result<Connection, LimitReached> {
        let add = |count: usize| (count < self.limits.connections).then_some(count + 1);
        if role.is_counted() && self.total.connections.try_update(Relaxed, Relaxed, add).is_err() {
            self.refused(LimitReached::Connections, account.network);
            return Err(LimitReached::Connections);
        }
        if !matches!(role, Role::Stream { .. }) {
            self.metrics.connections.inc();
        }

        Ok(Connection {
            all: self.clone(),
            account: Mutex::new(account),
            role,
            incoming: AtomicUsize::new(0),
            received: AtomicUsize::new(0),
            sent: AtomicUsize::new(0),
            streams: AtomicUsize::new(0),
            expects_large: AtomicBool::new(false),
            is_multiplexed: AtomicBool::new(false),
            is_upgraded: AtomicBool::new(false),
        })
    }

    fn refused(&self, limit: LimitReached, address: IpAddr) {
        self.metrics.connections_refused.with_label_values(&[limit.word()]).inc();
        if self.warnings.try_acquire() {
            tracing::warn!(%limit, %address, "client connections are refused because a limit is reached. \
                If the address is a reverse proxy, add it to proxy.trusted");
        }
    }
}

/// What a [`Connection`] stands for.
#[derive(Debug)]
enum Role {
    Client,
    /// A connection from the trusted proxy with this address.
    Proxy(IpAddr),
    /// A request on the HTTP/2 connection `parent`. If `is_first`, no other request was in progress when it
    /// began, and it needs no place in the limits besides that of `parent`.
    Stream {
        parent: Arc<Connection>,
        is_first: bool,
    },
}

impl Role {
    /// Whether it counts towards `limits.connections`.
    const fn is_counted(&self) -> bool {
        !matches!(self, Self::Stream { is_first: true, .. })
    }
}

/// A connection, until it is dropped.
#[derive(Debug)]
pub struct Connection {
    all: Arc<Connections>,
    account: Mutex<Account>,
    role: Role,
    /// Bytes that were received since the last complete request or message.
    incoming: AtomicUsize,
    /// See [`Traffic`].
    received: AtomicUsize,
    sent: AtomicUsize,
    /// The HTTP/2 requests in progress on this connection, see [`Self::stream`].
    streams: AtomicUsize,
    /// Whether a session sends much data, see [`Self::expect_large`].
    expects_large: AtomicBool,
    /// Whether the connection uses HTTP/2.
    is_multiplexed: AtomicBool,
    /// Whether the connection has become a WebSocket.
    is_upgraded: AtomicBool,
}

/// Bytes since a connection was opened. The numbers wrap around.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Traffic {
    /// From the client.
    pub received: usize,
    /// To the client, including what waits in the system's buffer.
    pub sent: usize,
}

impl Connection {
    /// A request of `client` begins. If this is a connection of a trusted proxy, it counts for that client
    /// from now on.
    ///
    /// # Errors
    /// If the client has too many connections.
    pub fn forward(&self, client: IpAddr) -> Result<(), LimitReached> {
        let Role::Proxy(proxy) = self.role else { return Ok(()) };
        let mut account = self.account.lock();
        if account.network != network(client) {
            let new = Account::open(&self.all, client, Holder::behind(proxy, client))?;

            // The bytes of the incomplete request move from the previous client's address to the new one.
            let counted = self.incoming.load(Relaxed).saturating_sub(FREE_BYTES);
            account.usage.incoming.fetch_sub(counted, Relaxed);
            new.usage.incoming.fetch_add(counted, Relaxed);
            *account = new;
        }
        Ok(())
    }

    /// Notes that the connection uses HTTP/2. From now on, its [streams](Self::stream) count the bytes of
    /// incomplete requests, and the connection itself does not.
    pub fn multiplex(&self) {
        self.is_multiplexed.store(true, Relaxed);
    }

    /// The connection becomes a WebSocket.
    pub fn upgrade(&self) {
        self.is_upgraded.store(true, Relaxed);
    }

    /// Whether [`Self::upgrade`] was called.
    pub fn is_upgraded(&self) -> bool {
        self.is_upgraded.load(Relaxed)
    }

    /// Counts a request of `client` on this HTTP/2 connection until the result is dropped.
    ///
    /// # Errors
    /// If there are too many connections and requests.
    pub fn stream(self: &Arc<Self>, client: IpAddr) -> Result<Self, LimitReached> {
        let is_first = self.streams.fetch_add(1, Relaxed) == 0;
        let account = match self.role {
            Role::Proxy(proxy) => Account::open(&self.all, client, Holder::behind(proxy, client)),
            Role::Client | Role::Stream { .. } if is_first => Ok(self.account.lock().share()),
            Role::Client | Role::Stream { .. } => Account::open(&self.all, client, Holder::Client),
        };
        let role = Role::Stream { parent: self.clone(), is_first };
        account.and_then(|account| self.all.open(account, role)).inspect_err(|_| {
            self.streams.fetch_sub(1, Relaxed);
        })
    }

    /// What was transferred so far.
    pub fn traffic(&self) -> Traffic {
        Traffic { received: self.received.load(Relaxed), sent: self.sent.load(Relaxed) }
    }

    /// Whether a request or message has arrived in part.
    pub fn is_receiving(&self) -> bool {
        self.incoming.load(Relaxed) > 0
    }

    /// Notes that a session sends much data over this connection. The client then gets more time to receive
    /// it, in case its line is slow.
    pub fn expect_large(&self) {
        self.expects_large.store(true, Relaxed);
        if let Role::Stream { parent, .. } = &self.role {
            parent.expect_large();
        }
    }

    /// Whether [`Self::expect_large`] was called.
    pub fn expects_large(&self) -> bool {
        self.expects_large.load(Relaxed)
    }

    /// Counts sent bytes.
    pub fn sent(&self, bytes: usize) {
        self.sent.fetch_add(bytes, Relaxed);
    }

    /// Waits for `work` as long as the client keeps sending. Gives up with `None` after the first `period` in
    /// which the client has sent little or nothing.
    pub async fn while_receiving<T>(&self, period: Duration, work: impl Future<Output = T>) -> Option<T> {
        let mut work = pin!(work);
        loop {
            let before = self.traffic().received;
            if let Ok(result) = tokio::time::timeout(period, &mut work).await {
                return Some(result);
            }
            if !is_progress(self.traffic().received.wrapping_sub(before), period) {
                return None;
            }
        }
    }

    /// Counts received bytes until [`Self::completed`].
    ///
    /// # Errors
    /// If incomplete requests use too much memory. The connection has to be closed.
    pub fn received(&self, bytes: usize) -> Result<(), LimitReached> {
        self.received.fetch_add(bytes, Relaxed);
        if self.is_multiplexed.load(Relaxed) {
            return Ok(());
        }

        let before = self.incoming.fetch_add(bytes, Relaxed);

        // Only the part of the new bytes that lies beyond `FREE_BYTES` counts towards the limits.
        let counted = (before + bytes).max(FREE_BYTES) - before.max(FREE_BYTES);
        if counted == 0 {
            return Ok(());
        }

        let Limits { incoming, connections_per_address, .. } = self.all.limits;
        let account = self.account.lock();
        // Where the limits per address are off, all clients may share the address of a reverse proxy. That
        // address can then use the whole memory.
        let share = if connections_per_address == 0 || !account.is_limited {
            incoming
        } else {
            incoming / ADDRESS_SHARE_DIVISOR
        };

        let of_address = account.usage.incoming.fetch_add(counted, Relaxed) + counted;
        let total = self.all.total.incoming.fetch_add(counted, Relaxed) + counted;
        if of_address > share || total > incoming {
            self.all.refused(LimitReached::Incoming, account.network);
            return Err(LimitReached::Incoming);
        }
        Ok(())
    }

    /// The request or message is complete and was processed.
    pub fn completed(&self) {
        self.processed(usize::MAX);
    }

    /// This many of the received bytes were processed.
    pub fn processed(&self, bytes: usize) {
        let subtract = |incoming: usize| Some(incoming.saturating_sub(bytes));
        let (Ok(before) | Err(before)) = self.incoming.try_update(Relaxed, Relaxed, subtract);

        // This reverses `received`: only bytes beyond `FREE_BYTES` were counted.
        let counted = before.max(FREE_BYTES) - before.saturating_sub(bytes).max(FREE_BYTES);
        if counted > 0 {
            self.account.lock().usage.incoming.fetch_sub(counted, Relaxed);
            self.all.total.incoming.fetch_sub(counted, Relaxed);
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.completed();
        if self.role.is_counted() {
            self.all.total.connections.fetch_sub(1, Relaxed);
        }
        if let Role::Stream { parent, .. } = &self.role {
            parent.streams.fetch_sub(1, Relaxed);
        } else {
            self.all.metrics.connections.dec();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn connections(limits: Limits) -> Arc<Connections> {
        Connections::new(&limits, &Arc::default())
    }

    #[test]
    fn addresses_of_an_ipv6_network_count_as_one_and_ipv4_addresses_do_not() {
        let all = connections(Limits { connections_per_address: 1, ..Limits::default() });
        let add = |address: &str| all.add(address.parse().unwrap());
        let first = ["2001:db8::1", "2001:db8:0:1::1", "192.0.2.1", "::ffff:192.0.2.2"].map(add);
        assert!(first.iter().all(Result::is_ok), "{first:?}");
        for address in ["2001:db8::2", "2001:db8:0:1:ffff::", "::ffff:192.0.2.1", "192.0.2.2"] {
            assert_eq!(add(address).err(), Some(LimitReached::ConnectionsPerAddress), "{address}");
        }
        drop(first);
        assert!(add("192.0.2.2").is_ok());
        assert!(all.addresses.lock().is_empty());
    }

    #[test]
    fn the_total_number_of_connections_is_limited() {
        let all = connections(Limits { connections: 2, ..Limits::default() });
        let add = |last| all.add([192, 0, 2, last].into());
        let first = (add(1).unwrap(), add(2).unwrap());
        assert_eq!(add(3).err(), Some(LimitReached::Connections));
        drop(first);
        assert!(add(3).is_ok());
        assert_eq!(all.metrics.connections.get(), 0);
    }

    #[test]
    fn incomplete_requests_of_one_address_do_not_use_up_the_memory_of_others() {
        let all = connections(Limits { incoming: 4 * 100_000, ..Limits::default() });
        let add = |last| all.add([192, 0, 2, last].into()).unwrap();
        let (greedy, again, honest) = (add(1), add(1), add(2));
        for _ in 0..6 {
            greedy.received(19_000).unwrap();
        }
        assert_eq!(greedy.received(19_000), Err(LimitReached::Incoming));
        assert_eq!(again.received(FREE_BYTES), Ok(()), "small requests are still accepted");
        assert_eq!(again.received(1), Err(LimitReached::Incoming));
        assert_eq!(honest.received(90_000), Ok(()));
        drop(greedy);
        assert_eq!(again.received(50_000), Ok(()));
        for connection in [again, honest] {
            connection.completed();
        }
        assert_eq!(all.total.incoming.load(Relaxed), 0);
    }
}
