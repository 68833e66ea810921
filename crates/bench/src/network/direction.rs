//! One direction of an emulated link. It delays, loses or cuts datagrams, and sends the others when they are
//! due.
//!
//! A direction has a bottleneck with a drop-tail queue. Datagrams keep their order, unless there is jitter.

use parking_lot::{Condvar, Mutex};
use rand::{RngExt as _, SeedableRng as _, rngs::SmallRng};
use std::{
    collections::BTreeMap,
    io,
    net::{SocketAddr, UdpSocket},
    sync::Arc,
    thread,
    time::{Duration, Instant},
};

/// Bytes of the IPv4 and UDP headers.
const HEADERS: usize = 28;
/// The queue of a bottleneck holds the packets of one round trip, but at least those of this time.
const MIN_QUEUE: Duration = Duration::from_millis(20);
/// Maximum number of datagrams in flight. Further ones are dropped.
const MAX_IN_FLIGHT: usize = 131_072;
/// Shorter sleeps would take the CPU from the measured nodes.
const MIN_SLEEP: Duration = Duration::from_micros(250);

/// The properties of a direction.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Conditions {
    /// Half of the round trip.
    pub delay: Duration,
    /// Share of the packets that are lost at random, in percent.
    pub loss: f64,
    /// In Mbit/s, including the IP and UDP headers.
    pub bandwidth: f64,
    /// Largest packet in bytes, including those headers. Larger ones are dropped.
    pub mtu: usize,
}

impl Conditions {
    /// No delay, no loss, and no limit of the bandwidth or of the size of packets.
    pub const IDEAL: Self =
        Self { delay: Duration::ZERO, loss: 0.0, bandwidth: f64::INFINITY, mtu: usize::MAX };
    /// The usual [`Self::mtu`] between data centres.
    pub const ETHERNET_MTU: usize = 1_500;
}

/// What the nodes have sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Traffic {
    /// Number of packets.
    pub packets: u64,
    /// Their size, including the IP and UDP headers.
    pub bytes: u64,
    /// Packets that were dropped because the queue of a bottleneck was full.
    pub overflows: u64,
}

/// Decides whether and when a datagram arrives.
struct Bottleneck {
    conditions: Conditions,
    random: SmallRng,
    /// When the queue is empty.
    free_at: Instant,
}

impl Bottleneck {
    /// When a datagram of `len` bytes arrives. `None` if it is dropped.
    fn pass(&mut self, now: Instant, len: usize, traffic: &mut Traffic) -> Option<Instant> {
        let Conditions { delay, loss, bandwidth, mtu } = self.conditions;
        let size = len + HEADERS;
        if size > mtu {
            return None;
        }
        traffic.packets += 1;
        traffic.bytes += size as u64;

        if self.random.random::<f64>() * 100.0 < loss {
            return None;
        }
        if self.free_at.saturating_duration_since(now) > MIN_QUEUE.max(2 * delay) {
            traffic.overflows += 1;
            return None;
        }

        let transmission = Duration::from_secs_f64(size as f64 * 8.0 / (bandwidth * 1e6));
        self.free_at = self.free_at.max(now) + transmission;
        Some(self.free_at + delay)
    }
}

struct State {
    bottleneck: Bottleneck,
    jitter: Duration,
    is_cut: bool,
    traffic: Traffic,
    /// The datagrams by the time of their arrival and their number.
    in_flight: BTreeMap<(Instant, u64), Vec<u8>>,
    next_number: u64,
    /// When the last datagram arrives, without its jitter. Later ones do not overtake it if the delay
    /// shrinks.
    last_arrival: Instant,
    is_stopped: bool,
}

/// What a direction shares with its thread.
struct Shared {
    state: Mutex<State>,
    /// Notified when another datagram is the next to arrive, and when the direction is dropped.
    wake: Condvar,
}

/// A direction. Its thread ends when it is dropped.
pub struct Direction(Arc<Shared>);

impl Direction {
    /// A direction whose datagrams leave `socket` for the address `to`.
    ///
    /// * `seed`: determines which datagrams are lost, and their jitter.
    pub fn start(
        socket: Arc<UdpSocket>,
        to: SocketAddr,
        conditions: Conditions,
        seed: u64,
    ) -> io::Result<Self> {
        let now = Instant::now();
        let state = State {
            bottleneck: Bottleneck { conditions, random: SmallRng::seed_from_u64(seed), free_at: now },
            jitter: Duration::ZERO,
            is_cut: false,
            traffic: Traffic::default(),
            in_flight: BTreeMap::new(),
            next_number: 0,
            last_arrival: now,
            is_stopped: false,
        };
        let shared = Arc::new(Shared { state: Mutex::new(state), wake: Condvar::new() });
        let direction = Self(shared.clone());

        thread::Builder::new().name("network".into()).spawn(move || {
            while let Some(datagram) = shared.wait_for_arrival() {
                // An error means that the receiver is not running.
                let _ = socket.send_to(&datagram, to);
            }
        })?;
        Ok(direction)
    }

    /// Sends a datagram under the current conditions. Returns `false` if it is dropped.
    pub fn send(&self, datagram: &[u8]) -> bool {
        let state = &mut *self.0.state.lock();
        if state.is_cut {
            return false;
        }
        let Some(arrival) = state.bottleneck.pass(Instant::now(), datagram.len(), &mut state.traffic) else {
            return false;
        };
        if state.in_flight.len() >= MAX_IN_FLIGHT {
            return false;
        }

        state.last_arrival = state.last_arrival.max(arrival);
        let jitter = state.jitter.mul_f64(state.bottleneck.random.random());
        let key = (state.last_arrival + jitter, state.next_number);
        state.next_number += 1;

        if state.in_flight.first_key_value().is_none_or(|(first, _)| key < *first) {
            self.0.wake.notify_one();
        }
        state.in_flight.insert(key, datagram.to_vec());
        true
    }

    /// Changes the conditions of later datagrams.
    pub fn update(&self, change: impl FnOnce(&mut Conditions)) {
        change(&mut self.0.state.lock().bottleneck.conditions);
    }

    /// Sets the maximum of an additional delay with a uniform distribution.
    pub fn set_jitter(&self, jitter: Duration) {
        self.0.state.lock().jitter = jitter;
    }

    /// Begins or ends an outage. Datagrams that are in flight still arrive.
    pub fn set_cut(&self, is_cut: bool) {
        self.0.state.lock().is_cut = is_cut;
    }

    /// Loses the datagrams that are in flight.
    pub fn drop_in_flight(&self) {
        self.0.state.lock().in_flight.clear();
    }

    /// What has been sent since the last call, except during outages.
    pub(super) fn take_traffic(&self) -> Traffic {
        std::mem::take(&mut self.0.state.lock().traffic)
    }
}

impl Drop for Direction {
    fn drop(&mut self) {
        self.0.state.lock().is_stopped = true;
        self.0.wake.notify_one();
    }
}

impl Shared {
    /// Waits until a datagram is due, and returns it. `None` if the direction has been dropped.
    fn wait_for_arrival(&self) -> Option<Vec<u8>> {
        let mut state = self.state.lock();
        while !state.is_stopped {
            let Some(next) = state.in_flight.first_entry() else {
                self.wake.wait(&mut state);
                continue;
            };
            let (arrival, _) = *next.key();
            let rest = arrival.saturating_duration_since(Instant::now());
            if rest.is_zero() {
                return Some(next.remove());
            }
            self.wake.wait_for(&mut state, rest.max(MIN_SLEEP));
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DELAY: Duration = Duration::from_millis(50);

    fn bottleneck(loss: f64, bandwidth: f64, now: Instant) -> Bottleneck {
        let conditions = Conditions { delay: DELAY, loss, bandwidth, mtu: Conditions::ETHERNET_MTU };
        Bottleneck { conditions, random: SmallRng::seed_from_u64(1), free_at: now }
    }

    #[test]
    fn a_burst_leaves_at_the_bandwidth_and_overflows_the_queue() {
        let (now, mut traffic) = (Instant::now(), Traffic::default());
        // A packet of 1,000 bytes takes 1 ms.
        let mut bottleneck = bottleneck(0.0, 8.0, now);
        let arrivals: Vec<_> = (0..150).filter_map(|_| bottleneck.pass(now, 972, &mut traffic)).collect();
        let expected: Vec<_> = (1..=101).map(|ms| now + DELAY + Duration::from_millis(ms)).collect();
        assert_eq!(arrivals, expected);
        assert_eq!(traffic, Traffic { packets: 150, bytes: 150_000, overflows: 49 });
        let later = now + Duration::from_secs(1);
        assert_eq!(bottleneck.pass(later, 1_473, &mut traffic), None);
        assert!(bottleneck.pass(later, 1_472, &mut traffic).is_some());
    }

    #[test]
    fn the_given_share_of_the_packets_is_lost() {
        let (now, mut traffic) = (Instant::now(), Traffic::default());
        let mut bottleneck = bottleneck(5.0, 10_000.0, now);
        let lost = (0..10_000).filter(|_| bottleneck.pass(now, 100, &mut traffic).is_none()).count();
        assert!((400..600).contains(&lost) && traffic.overflows == 0, "{lost} {traffic:?}");
    }

    #[test]
    fn only_jitter_changes_the_order() {
        let receiver = UdpSocket::bind("127.0.0.1:0").unwrap();
        receiver.set_read_timeout(Some(hongyan_test_support::wait::deadline())).unwrap();
        let socket = Arc::new(UdpSocket::bind("127.0.0.1:0").unwrap());
        let conditions = Conditions { delay: DELAY, ..Conditions::IDEAL };
        let direction = Direction::start(socket, receiver.local_addr().unwrap(), conditions, 1).unwrap();
        let transfer = || {
            for number in 0..50 {
                assert!(direction.send(&[number]));
                direction.update(|conditions| conditions.delay = Duration::ZERO);
            }
            [(); 50].map(|()| {
                let mut number = [0];
                receiver.recv(&mut number).unwrap();
                number
            })
        };

        assert!(transfer().is_sorted());
        direction.set_jitter(10 * DELAY);
        assert!(!transfer().is_sorted());
    }
}
