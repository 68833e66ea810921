//! A UDP proxy in front of a node. It can block packets.

use parking_lot::Mutex;
use std::{
    collections::{HashMap, HashSet},
    net::SocketAddr,
    sync::Arc,
};
use tokio::{net::UdpSocket, task::JoinSet};

#[derive(Default)]
struct Blocked {
    all: bool,
    from: HashSet<SocketAddr>,
}

/// The ids of the QUIC connections that each client has begun with a target.
type Connections = HashMap<SocketAddr, HashSet<Vec<u8>>>;

/// The proxy. It stops when it is dropped.
pub struct Proxy {
    pub address: SocketAddr,
    target: Arc<Mutex<Option<SocketAddr>>>,
    blocked: Arc<Mutex<Blocked>>,
    connections: Arc<Mutex<Connections>>,
    _tasks: JoinSet<()>,
}

impl Proxy {
    pub async fn new() -> Self {
        let front = Arc::new(UdpSocket::bind("127.0.0.1:0").await.unwrap());
        let address = front.local_addr().unwrap();
        let target = Arc::new(Mutex::new(None));
        let blocked = Arc::new(Mutex::new(Blocked::default()));
        let connections = Arc::new(Mutex::new(Connections::new()));
        let mut tasks = JoinSet::new();
        tasks.spawn(forward(front, target.clone(), blocked.clone(), connections.clone()));
        Self { address, target, blocked, connections, _tasks: tasks }
    }

    /// Changes the node behind the proxy. Packets of the previous one are dropped.
    pub fn set_target(&self, target: SocketAddr) {
        *self.target.lock() = Some(target);
    }

    /// The number of QUIC connections that a client has begun with a target.
    pub fn connections_of(&self, client: SocketAddr) -> usize {
        self.connections.lock().get(&client).map_or(0, HashSet::len)
    }

    /// Blocks or unblocks all packets.
    pub fn block_all(&self, block: bool) {
        self.blocked.lock().all = block;
    }

    /// Blocks or unblocks the packets from and to one client.
    pub fn block(&self, from: SocketAddr, block: bool) {
        let mut blocked = self.blocked.lock();
        if block {
            blocked.from.insert(from);
        } else {
            blocked.from.remove(&from);
        }
    }
}

/// The source connection id, if this is an Initial packet (RFC 9000, section 17.2.2).
fn new_connection(packet: &[u8]) -> Option<&[u8]> {
    let ([kind, _, _, _, _, length], rest) = packet.split_first_chunk()?;
    if kind & 0b1011_0000 != 0b1000_0000 {
        return None;
    }
    let (length, rest) = rest.get(usize::from(*length)..)?.split_first()?;
    rest.get(..usize::from(*length))
}

async fn forward(
    front: Arc<UdpSocket>,
    target: Arc<Mutex<Option<SocketAddr>>>,
    blocked: Arc<Mutex<Blocked>>,
    connections: Arc<Mutex<Connections>>,
) {
    let mut sockets: HashMap<(SocketAddr, SocketAddr), Arc<UdpSocket>> = HashMap::new();
    let mut returns = JoinSet::new();
    let mut packet = vec![0; 65_536];
    loop {
        let Ok((len, from)) = front.recv_from(&mut packet).await else { continue };
        let open = |blocked: &Blocked| !blocked.all && !blocked.from.contains(&from);
        let current_target = target.clone();
        let now = *target.lock();
        let Some(target) = now.filter(|_| open(&blocked.lock())) else { continue };
        if let Some(id) = new_connection(&packet[..len]) {
            connections.lock().entry(from).or_default().insert(id.to_vec());
        }
        let socket = match sockets.get(&(from, target)) {
            Some(socket) => socket.clone(),
            None => {
                let socket = Arc::new(UdpSocket::bind("127.0.0.1:0").await.unwrap());
                socket.connect(target).await.unwrap();
                sockets.insert((from, target), socket.clone());
                let (front, back, blocked) = (front.clone(), socket.clone(), blocked.clone());
                returns.spawn(async move {
                    let mut packet = vec![0; 65_536];
                    loop {
                        let Ok(len) = back.recv(&mut packet).await else { continue };
                        let open = {
                            let blocked = blocked.lock();
                            !blocked.all
                                && !blocked.from.contains(&from)
                                && *current_target.lock() == Some(target)
                        };
                        if open {
                            let _ = front.send_to(&packet[..len], from).await;
                        }
                    }
                });
                socket
            }
        };
        let _ = socket.send(&packet[..len]).await;
    }
}
