//! A UDP proxy in front of one node, its *target*. It delays datagrams, to simulate the distance between
//! regions, and drops them, to cut nodes off.
//!
//! Other nodes send their datagrams to the address of the proxy, which forwards them to the target. It uses
//! one socket per sender, so it knows which sender the target's replies belong to. Replies are delayed as
//! well.

use super::{
    direction::{Conditions, Direction},
    socket::{ANY_PORT, Reader, bind},
};
use parking_lot::{Mutex, RwLock};
use std::{
    collections::{HashMap, HashSet},
    io,
    net::{SocketAddr, UdpSocket},
    sync::Arc,
    time::Duration,
};

/// The datagrams of further senders are dropped.
const MAX_SENDERS: usize = 64;
/// A proxy has no loss and no jitter, so any seed will do.
const SEED: u64 = 0;

/// The nodes that are cut off, by their UDP addresses. Clones share the set.
#[derive(Clone, Debug, Default)]
pub struct CutOff(Arc<RwLock<HashSet<SocketAddr>>>);

impl CutOff {
    /// Cuts a node off from all others, or connects it again.
    pub fn set(&self, node: SocketAddr, is_cut: bool) {
        let mut nodes = self.0.write();
        if is_cut {
            nodes.insert(node);
        } else {
            nodes.remove(&node);
        }
    }

    fn separates(&self, a: SocketAddr, b: SocketAddr) -> bool {
        let nodes = self.0.read();
        nodes.contains(&a) || nodes.contains(&b)
    }
}

/// A proxy. It stops when it is dropped.
pub struct Proxy {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
    _reader: Reader,
}

/// See [`Proxy::observe`].
type Observer = Box<dyn FnMut(SocketAddr, &[u8]) + Send>;

struct State {
    /// The socket at the address of the proxy.
    front: Arc<UdpSocket>,
    conditions: Conditions,
    cut_off: CutOff,
    target: Option<SocketAddr>,
    /// By the address of the sender.
    routes: HashMap<SocketAddr, Route>,
    observer: Option<Observer>,
}

/// Both directions between a sender and the target.
struct Route {
    to_target: Direction,
    _replies: Reader,
}

impl Proxy {
    /// Starts a proxy with this delay per direction on a free port. It drops all datagrams until it has a
    /// target.
    pub fn start(delay: Duration, cut_off: CutOff) -> io::Result<Self> {
        let front = bind(ANY_PORT)?;
        let address = front.local_addr()?;
        let state = Arc::new(Mutex::new(State {
            front: front.clone(),
            conditions: Conditions { delay, ..Conditions::IDEAL },
            cut_off,
            target: None,
            routes: HashMap::new(),
            observer: None,
        }));

        let reader_state = state.clone();
        let reader = Reader::start(front, move |from, datagram| reader_state.lock().forward(from, datagram))?;
        Ok(Self { address, state, _reader: reader })
    }

    /// Address of the proxy.
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// Sets the node behind the proxy. Datagrams of the previous one are dropped.
    pub fn set_target(&self, target: SocketAddr) {
        let mut state = self.state.lock();
        state.target = Some(target);
        state.routes.clear();
    }

    /// Calls `observer` with each later datagram for the target that is not cut off, and with its sender.
    pub fn observe(&self, observer: impl FnMut(SocketAddr, &[u8]) + Send + 'static) {
        self.state.lock().observer = Some(Box::new(observer));
    }
}

impl State {
    /// Forwards a datagram to the target.
    fn forward(&mut self, sender: SocketAddr, datagram: &[u8]) {
        let Some(target) = self.target else { return };
        if self.cut_off.separates(sender, target) {
            return;
        }
        if let Some(observer) = &mut self.observer {
            observer(sender, datagram);
        }

        if !self.routes.contains_key(&sender) {
            if self.routes.len() >= MAX_SENDERS {
                return;
            }
            let Ok(route) = self.open_route(sender, target) else { return };
            self.routes.insert(sender, route);
        }
        self.routes[&sender].to_target.send(datagram);
    }

    fn open_route(&self, sender: SocketAddr, target: SocketAddr) -> io::Result<Route> {
        let back = bind(ANY_PORT)?;
        let to_target = Direction::start(back.clone(), target, self.conditions, SEED)?;
        let to_sender = Direction::start(self.front.clone(), sender, self.conditions, SEED)?;

        let cut_off = self.cut_off.clone();
        let replies = Reader::start(back, move |from, datagram| {
            if from == target && !cut_off.separates(sender, target) {
                to_sender.send(datagram);
            }
        })?;
        Ok(Route { to_target, _replies: replies })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_test_support::wait::in_time;
    use tokio::{net::UdpSocket, task::JoinSet, time::Instant};

    async fn connect(address: SocketAddr) -> io::Result<UdpSocket> {
        let socket = UdpSocket::bind(ANY_PORT).await?;
        socket.connect(address).await?;
        Ok(socket)
    }

    #[tokio::test]
    async fn replies_reach_their_sender_in_order_and_after_the_delay() {
        let echo = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let node = echo.local_addr().unwrap();
        let mut tasks = JoinSet::new();
        tasks.spawn(async move {
            let mut buffer = [0; 4_096];
            loop {
                let (len, from) = echo.recv_from(&mut buffer).await.unwrap();
                echo.send_to(&buffer[..len], from).await.unwrap();
            }
        });
        let delay = Duration::from_millis(30);
        let cut_off = CutOff::default();
        let proxy = Proxy::start(delay, cut_off.clone()).unwrap();
        let address = proxy.address();
        proxy.set_target(node);

        let clients = [connect(address).await.unwrap(), connect(address).await.unwrap()];
        let start = Instant::now();
        for text in ["1", "2", "3"] {
            for (number, client) in clients.iter().enumerate() {
                client.send(format!("{number}: {text}").as_bytes()).await.unwrap();
            }
        }
        for (number, client) in clients.iter().enumerate() {
            for text in ["1", "2", "3"] {
                let mut buffer = [0; 64];
                let len = in_time("the reply", client.recv(&mut buffer)).await.unwrap();
                assert_eq!(&buffer[..len], format!("{number}: {text}").as_bytes());
            }
        }
        assert!(start.elapsed() >= 2 * delay, "{:?}", start.elapsed());

        let sender = clients[0].local_addr().unwrap();
        cut_off.set(node, true);
        assert!(cut_off.separates(sender, node));
        cut_off.set(node, false);

        cut_off.set(sender, true);
        clients[0].send(b"lost").await.unwrap();
        // The proxy reads in order, so it has dropped that datagram when this reply arrives.
        clients[1].send(b"marker").await.unwrap();
        let mut buffer = [0; 64];
        in_time("the marker", clients[1].recv(&mut buffer)).await.unwrap();
        cut_off.set(sender, false);

        clients[0].send(b"back").await.unwrap();
        let len = in_time("the reply", clients[0].recv(&mut buffer)).await.unwrap();
        assert_eq!(&buffer[..len], b"back");

        let mut large = [7; 4_096];
        clients[0].send(&large).await.unwrap();
        assert_eq!(in_time("the large reply", clients[0].recv(&mut large)).await.unwrap(), large.len());
    }

    #[tokio::test]
    async fn datagrams_of_too_many_senders_are_dropped() {
        let node = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let proxy = Proxy::start(Duration::ZERO, CutOff::default()).unwrap();
        let address = proxy.address();
        proxy.set_target(node.local_addr().unwrap());
        // They stay open, because two of them could otherwise get the same port.
        let mut clients = Vec::new();
        for number in 0..MAX_SENDERS {
            let client = connect(address).await.unwrap();
            client.send(&[number as u8]).await.unwrap();
            clients.push(client);
        }
        let mut seen = std::collections::BTreeSet::new();
        let mut buffer = [0; 8];
        while seen.len() < MAX_SENDERS {
            seen.insert(in_time("a datagram", node.recv_from(&mut buffer)).await.unwrap().1);
        }

        let late = connect(address).await.unwrap();
        late.send(b"late").await.unwrap();
        for _ in 0..2 {
            clients[0].send(b"marker").await.unwrap();
            let len = in_time("the marker", node.recv(&mut buffer)).await.unwrap();
            assert_eq!(&buffer[..len], b"marker", "the datagram of one sender too many was forwarded");
        }
    }
}
