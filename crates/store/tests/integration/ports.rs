//! Ports for programs that tests start later, or start several times.
//!
//! A port that the system has chosen can go to another socket as soon as it is closed. These ports are below the range from which the
//! system chooses. A process reserves one by binding the UDP port [`COUNT`] above it until it exits. The JavaScript tests do the same in
//! `ports.js`.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};

const FIRST: u16 = 21_000;
const COUNT: u16 = 3_000;

/// A loopback address that is free for TCP and UDP, and that no other test gets while this process runs.
pub fn free_address() -> SocketAddr {
    let at = |port| SocketAddr::from((Ipv4Addr::LOCALHOST, port));
    // Processes begin at different ports, so that a port is rarely used again soon after its test has ended.
    let start = (std::process::id() % u32::from(COUNT)) as u16;
    for port in (0..COUNT).map(|offset| FIRST + (start + offset) % COUNT) {
        let Ok(reservation) = UdpSocket::bind(at(port + COUNT)) else { continue };
        std::mem::forget(reservation);
        if TcpListener::bind(at(port)).is_ok() && UdpSocket::bind(at(port)).is_ok() {
            return at(port);
        }
    }
    panic!("all ports from {FIRST} to {} are in use", FIRST + COUNT - 1)
}
