//! Binds configured addresses. Errors name the configuration key and a solution.

use std::{
    io::{self, ErrorKind},
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket},
};
use tokio::net::{TcpListener, TcpSocket};

/// Connections that can wait until they are accepted. The system lowers it to its own limit, on Linux to
/// `net.core.somaxconn`. It ignores further clients, who try again after 1, 3 and 7 s.
const BACKLOG: u32 = 65_535;

/// An address cannot be bound.
#[derive(Debug, thiserror::Error)]
#[error("{key} = {address}: {}", explain(key, *address, error))]
pub struct BindError {
    /// The configuration key of the address.
    pub key: &'static str,
    /// The address.
    pub address: SocketAddr,
    error: io::Error,
}

impl BindError {
    /// Explains why `address`, the value of the configuration key `key`, cannot be bound.
    #[must_use]
    pub const fn new(key: &'static str, address: SocketAddr, error: io::Error) -> Self {
        Self { key, address, error }
    }
}

/// Binds a TCP listener to `address`, the value of the configuration key `key`.
pub async fn bind(key: &'static str, address: SocketAddr) -> Result<TcpListener, BindError> {
    listen(address).map_err(|error| BindError { key, address, error })
}

/// Like [`TcpListener::bind`], whose backlog is only 128.
fn listen(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    #[cfg(unix)]
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    socket.listen(BACKLOG)
}

/// This port on all addresses of the machine: `[::]` if that covers both IP versions, otherwise `0.0.0.0`.
#[must_use]
pub fn everywhere(port: u16) -> SocketAddr {
    // Connecting a UDP socket sends nothing. It fails if the socket has only IPv6.
    let probe = UdpSocket::bind("[::]:0").and_then(|socket| socket.connect("[::ffff:127.0.0.1]:9"));
    if probe.is_ok() { (Ipv6Addr::UNSPECIFIED, port).into() } else { (Ipv4Addr::UNSPECIFIED, port).into() }
}

/// Binds a UDP socket to `address`, the value of the configuration key `key`.
pub fn bind_udp(key: &'static str, address: SocketAddr) -> Result<UdpSocket, BindError> {
    UdpSocket::bind(address).map_err(|error| BindError { key, address, error })
}

/// Whether the value of a `Host` header is `localhost` or a loopback address. Pages of other hosts can send
/// requests to this machine if their name resolves to it (DNS rebinding), but browsers then send that name.
#[must_use]
pub fn is_loopback_host(host: &str) -> bool {
    let is_port = |port: &str| port.bytes().all(|byte| byte.is_ascii_digit());
    let name = host.rsplit_once(':').filter(|(_, after)| is_port(after)).map_or(host, |(name, _)| name);
    let address = name.trim_matches(['[', ']']).parse::<IpAddr>();
    name.eq_ignore_ascii_case("localhost") || address.is_ok_and(|address| address.is_loopback())
}

/// The cause of an error and its solution.
fn explain(key: &str, address: SocketAddr, error: &io::Error) -> String {
    let flag =
        if key.contains('.') { format!("--set {key}=") } else { format!("--{} ", key.replace('_', "-")) };
    match error.kind() {
        ErrorKind::AddrInUse if key == "tls.http_listen" => {
            "address already in use, probably by a web server. Stop it. Or set tls.http_listen to another \
             address, and let it pass /.well-known/acme-challenge/ there"
                .into()
        }
        ErrorKind::AddrInUse => {
            let mut next = address;
            next.set_port(address.port().checked_add(1).unwrap_or(8_080));
            let usual =
                if address.port() == 9_090 { " (Prometheus and Cockpit use this port, too)" } else { "" };
            format!(
                "address already in use{usual}. Stop the other process, or use another address: {flag}{next}"
            )
        }
        ErrorKind::PermissionDenied => {
            format!("{error}. Ports below 1024 need the capability CAP_NET_BIND_SERVICE")
        }
        ErrorKind::AddrNotAvailable => {
            "this machine does not have this address. Use 0.0.0.0 or [::] for all addresses".into()
        }
        _ => error.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_address_in_use_is_reported_with_its_key_and_an_alternative() {
        let first = bind("listen", "127.0.0.1:0".parse().unwrap()).await.unwrap();
        let address = first.local_addr().unwrap();
        let text = bind("admin_listen", address).await.unwrap_err().to_string();
        assert!(text.starts_with(&format!("admin_listen = {address}: address already in use")), "{text}");
        assert!(text.contains("--admin-listen 127.0.0.1:"), "{text}");
        let first = bind_udp("mesh.listen", "127.0.0.1:0".parse().unwrap()).unwrap();
        let text = bind_udp("mesh.listen", first.local_addr().unwrap()).unwrap_err().to_string();
        assert!(text.contains("--set mesh.listen=127.0.0.1:"), "{text}");
    }

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn many_clients_can_wait_until_they_are_accepted() {
        let listener = bind("listen", "127.0.0.1:0".parse().unwrap()).await.unwrap();
        let address = listener.local_addr().unwrap();
        let allowed = std::fs::read_to_string("/proc/sys/net/core/somaxconn").unwrap();
        for waiting in 0..allowed.trim().parse::<usize>().unwrap().min(1_000) {
            // A connection stays in the queue after its client has closed it.
            let client = std::net::TcpStream::connect(address);
            assert!(client.is_ok(), "{waiting} connections wait: {client:?}");
        }
    }

    #[test]
    fn loopback_hosts_are_recognised() {
        for host in ["localhost", "LocalHost:8080", "127.0.0.1:8080", "127.0.0.1", "[::1]:8080", "[::1]"] {
            assert!(is_loopback_host(host), "{host}");
        }
        for host in [
            "",
            "example.com",
            "localhost.example.com:80",
            "127.0.0.1.example.com",
            "192.0.2.1:80",
            "[::]:80",
        ] {
            assert!(!is_loopback_host(host), "{host}");
        }
    }

    #[tokio::test]
    async fn an_address_of_another_machine_is_reported() {
        let text = bind("listen", "192.0.2.1:0".parse().unwrap()).await.unwrap_err().to_string();
        assert!(text.starts_with("listen = 192.0.2.1:0: this machine does not have this address"), "{text}");
    }
}
