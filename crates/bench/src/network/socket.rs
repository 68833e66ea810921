//! The UDP sockets of the network emulation, and the threads that read them.

use socket2::SockRef;
use std::{
    io,
    net::{Ipv4Addr, SocketAddr, SocketAddrV4, UdpSocket},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    thread,
    time::Duration,
};

/// A free port on loopback.
pub(super) const ANY_PORT: SocketAddr = SocketAddr::V4(SocketAddrV4::new(Ipv4Addr::LOCALHOST, 0));
/// Bytes that a socket should hold while its thread is not running.
const SOCKET_BUFFER: usize = 8 << 20;
/// Largest UDP datagram in bytes.
const MAX_DATAGRAM: usize = 65_536;
/// How soon a thread notices that its [`Reader`] has been dropped.
const STOP_INTERVAL: Duration = Duration::from_millis(100);

/// Binds a socket with a large receive buffer.
pub fn bind(address: SocketAddr) -> io::Result<Arc<UdpSocket>> {
    let socket = UdpSocket::bind(address)?;
    // Some systems refuse a size above their limit. The default size then remains.
    let _ = SockRef::from(&socket).set_recv_buffer_size(SOCKET_BUFFER);
    Ok(Arc::new(socket))
}

/// A thread that receives the datagrams of a socket, until this is dropped.
pub struct Reader {
    is_stopped: Arc<AtomicBool>,
}

impl Reader {
    /// Calls `handle` with each datagram and the address of its sender.
    pub fn start(
        socket: Arc<UdpSocket>,
        mut handle: impl FnMut(SocketAddr, &[u8]) + Send + 'static,
    ) -> io::Result<Self> {
        socket.set_read_timeout(Some(STOP_INTERVAL))?;
        let is_stopped = Arc::new(AtomicBool::new(false));
        let reader = Self { is_stopped: is_stopped.clone() };

        thread::Builder::new().name("network".into()).spawn(move || {
            let mut buffer = vec![0; MAX_DATAGRAM];
            loop {
                let received = socket.recv_from(&mut buffer);
                if is_stopped.load(Relaxed) {
                    return;
                }
                if let Ok((len, from)) = received {
                    handle(from, &buffer[..len]);
                }
            }
        })?;
        Ok(reader)
    }
}

impl Drop for Reader {
    fn drop(&mut self) {
        self.is_stopped.store(true, Relaxed);
    }
}
