//! Emulates the network between nodes: delay, loss, bandwidth and outages. Needs no privileges.
//!
//! A [`Reader`] receives datagrams and passes each to a [`Direction`], which applies the conditions. A
//! [`Proxy`] puts these in front of one node, for any sender. A [`Network`] puts them between all nodes of a
//! cluster.

mod direction;
mod proxy;
mod socket;

pub use direction::{Conditions, Direction, Traffic};
pub use proxy::{CutOff, Proxy};
pub use socket::{Reader, bind};

use socket::ANY_PORT;
use std::{collections::HashMap, io, net::SocketAddr, sync::Arc, time::Duration};

/// The emulated links of a cluster. Its threads end when it is dropped.
///
/// Each node advertises the address of a socket of the emulator. A datagram that arrives there is passed on
/// from the socket that stands for its sender, so nodes see each other at their advertised addresses.
pub struct Network {
    addresses: Vec<SocketAddr>,
    directions: Vec<Arc<Direction>>,
    _readers: Vec<Reader>,
}

impl Network {
    /// Connects the nodes that listen on `nodes`. Each direction between two of them has these conditions.
    pub fn start(nodes: &[SocketAddr], conditions: Conditions) -> io::Result<Self> {
        let sockets = nodes.iter().map(|_| bind(ANY_PORT)).collect::<io::Result<Vec<_>>>()?;
        let addresses = sockets.iter().map(|socket| socket.local_addr()).collect::<io::Result<_>>()?;

        let mut directions = Vec::new();
        let mut readers = Vec::new();
        for (&to, socket) in nodes.iter().zip(&sockets) {
            let mut by_sender = HashMap::new();
            for (&from, source) in nodes.iter().zip(&sockets).filter(|(from, _)| **from != to) {
                let seed = getrandom::u64().map_err(io::Error::other)?;
                let direction = Arc::new(Direction::start(source.clone(), to, conditions, seed)?);
                directions.push(direction.clone());
                by_sender.insert(from, direction);
            }

            readers.push(Reader::start(socket.clone(), move |from, datagram| {
                if let Some(direction) = by_sender.get(&from) {
                    direction.send(datagram);
                }
            })?);
        }
        Ok(Self { addresses, directions, _readers: readers })
    }

    /// The addresses at which the nodes reach each other, in the order of the nodes.
    pub fn addresses(&self) -> &[SocketAddr] {
        &self.addresses
    }

    /// Begins or ends an outage of all links.
    pub fn set_cut(&self, is_cut: bool) {
        for direction in &self.directions {
            direction.set_cut(is_cut);
        }
    }

    /// Changes the delay of all links, as a new route does. Their queues change with it.
    pub fn set_delay(&self, delay: Duration) {
        for direction in &self.directions {
            direction.update(|conditions| conditions.delay = delay);
        }
    }

    /// Sets the bandwidth of all links, in Mbit/s. The capacity of their queues changes in proportion.
    pub fn set_bandwidth(&self, bandwidth: f64) {
        for direction in &self.directions {
            direction.update(|conditions| conditions.bandwidth = bandwidth);
        }
    }

    /// What the nodes have sent since the last call, except during outages.
    pub fn take_traffic(&self) -> Traffic {
        let mut total = Traffic::default();
        for direction in &self.directions {
            let Traffic { packets, bytes, overflows } = direction.take_traffic();
            total.packets += packets;
            total.bytes += bytes;
            total.overflows += overflows;
        }
        total
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{net::UdpSocket, time::Instant};

    const DELAY: Duration = Duration::from_millis(50);

    #[test]
    fn datagrams_arrive_late_and_from_the_advertised_address() {
        let nodes = [(); 2].map(|()| UdpSocket::bind("127.0.0.1:0").unwrap());
        let listening = nodes.each_ref().map(|node| node.local_addr().unwrap());
        let conditions =
            Conditions { delay: DELAY, loss: 0.0, bandwidth: 100.0, mtu: Conditions::ETHERNET_MTU };
        let network = Network::start(&listening, conditions).unwrap();
        for (from, to, delay) in [(0, 1, DELAY), (1, 0, 2 * DELAY)] {
            if delay != DELAY {
                network.set_delay(delay);
            }
            let (start, mut buffer) = (Instant::now(), [0; 8]);
            nodes[from].send_to(b"hi", network.addresses()[to]).unwrap();
            nodes[to].set_read_timeout(Some(hongyan_test_support::wait::deadline())).unwrap();
            assert_eq!(nodes[to].recv_from(&mut buffer).unwrap(), (2, network.addresses()[from]));
            assert!(start.elapsed() >= delay);
        }
        assert_eq!(network.take_traffic(), Traffic { packets: 2, bytes: 60, overflows: 0 });
    }
}
