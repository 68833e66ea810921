//! The WebSocket transport. Each session is a task.
//!
//! The task first reads all received data, then sends everything that is due with one write. Batches
//! therefore grow with the load.

use super::{
    client::Protocol,
    framing::{self, Decoder, Got},
    stats::Shared,
};
use anyhow::{Context as _, bail};
use std::{
    future::poll_fn,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    pin::Pin,
    rc::Rc,
    task::{Context, Poll},
};
use tokio::{
    io::{AsyncRead as _, AsyncReadExt as _, AsyncWrite as _, AsyncWriteExt as _, ReadBuf},
    net::{TcpSocket, TcpStream},
    time::Sleep,
};

/// Messages are collected up to this size before they are written, in bytes.
const WRITE_BYTES: usize = 256 << 10;
/// Write buffers above this size are freed when they are empty, in bytes.
const KEPT_BYTES: usize = 4 << 10;
/// Connections per source address. Linux has about 28,000 ephemeral ports.
const PORTS: usize = 20_000;
/// The `Sec-WebSocket-Accept` header for the key `dGhlIHNhbXBsZSBub25jZQ==`, from RFC 6455, section 1.3.
const ACCEPT: &str = "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=";

/// Connects the session with the number `index`. On loopback, each group of `PORTS` sessions has its own
/// source address.
pub async fn connect(address: SocketAddr, index: usize) -> anyhow::Result<TcpStream> {
    let stream = match (address.ip(), index / PORTS) {
        (IpAddr::V4(ip), more @ 1..) if ip.is_loopback() => {
            let socket = TcpSocket::new_v4()?;
            let from = Ipv4Addr::new(127, 0, 0, u8::try_from(more + 1).context("too many sessions")?);
            socket.bind(SocketAddr::from((from, 0)))?;
            socket.connect(address).await
        }
        _ => TcpStream::connect(address).await,
    };
    let stream = stream.with_context(|| format!("cannot open connection {} to {address}", index + 1))?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// The frames in which a session sends and receives its messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Frames {
    /// Text frames.
    Text,
    /// Binary frames.
    Binary,
    /// No frames: the connection is plain TCP, and the protocol finds the ends of its messages.
    Absent,
}

/// A session over WebSocket.
pub struct WebSocketSession<P> {
    stream: TcpStream,
    shared: Rc<Shared>,
    protocol: P,
    frames: Frames,
    decoder: Decoder,
    out: Vec<u8>,
    /// Bytes of `out` that have been written.
    written: usize,
    timer: Option<Pin<Box<Sleep>>>,
    /// When the timer fires, in nanoseconds since the run began. `u64::MAX` if it is not set, so that every
    /// deadline is earlier.
    armed: u64,
}

/// Opens a WebSocket at `path`.
pub(super) async fn upgrade(stream: TcpStream, host: &str, path: &str) -> anyhow::Result<TcpStream> {
    upgrade_to(stream, host, path, None).await
}

/// Upgrades a connection to WebSocket, with an optional subprotocol.
pub async fn upgrade_to(
    mut stream: TcpStream,
    host: &str,
    path: &str,
    subprotocol: Option<&str>,
) -> anyhow::Result<TcpStream> {
    let subprotocol =
        subprotocol.map_or_else(String::new, |name| format!("Sec-WebSocket-Protocol: {name}\r\n"));
    let request = format!(
        "GET {path} HTTP/1.1\r\nHost: {host}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\
         Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n{subprotocol}\r\n"
    );
    stream.write_all(request.as_bytes()).await?;
    let mut head = Vec::with_capacity(256);
    while !head.ends_with(b"\r\n\r\n") {
        // Byte by byte, because frames can follow.
        head.push(stream.read_u8().await.context("the connection was closed during the handshake")?);
        if head.len() > 8_192 {
            bail!("the header exceeds 8 KiB");
        }
    }
    let head = String::from_utf8_lossy(&head);
    if !head.starts_with("HTTP/1.1 101") || !head.contains(ACCEPT) {
        bail!("no WebSocket at {path}: {}", head.lines().next().unwrap_or_default());
    }
    Ok(stream)
}

impl<P: Protocol> WebSocketSession<P> {
    /// A session over an open WebSocket.
    pub fn new(stream: TcpStream, shared: &Rc<Shared>, protocol: P) -> Self {
        Self {
            stream,
            shared: shared.clone(),
            protocol,
            frames: Frames::Text,
            decoder: Decoder::default(),
            out: Vec::new(),
            written: 0,
            timer: None,
            armed: u64::MAX,
        }
    }

    /// Selects the frames of a session that has not begun.
    pub fn with_frames(self, frames: Frames) -> Self {
        let decoder = if frames == Frames::Binary { Decoder::binary() } else { Decoder::default() };
        Self { frames, decoder, ..self }
    }

    /// The protocol of the session.
    pub const fn protocol(&self) -> &P {
        &self.protocol
    }

    /// The protocol of the session, to change it.
    pub(super) const fn protocol_mut(&mut self) -> &mut P {
        &mut self.protocol
    }

    /// Runs until `done`.
    pub async fn until(&mut self, done: impl Fn(&P) -> bool) -> anyhow::Result<()> {
        poll_fn(|cx| match self.poll(cx) {
            Poll::Pending if done(&self.protocol) => Poll::Ready(Ok(())),
            other => other,
        })
        .await
    }

    /// Runs until the session ends.
    ///
    /// # Errors
    /// Always, with the reason.
    pub async fn run(&mut self) -> anyhow::Result<()> {
        poll_fn(|cx| self.poll(cx)).await
    }

    /// Reads and writes as much as possible. Ready when the session has ended.
    fn poll(&mut self, cx: &mut Context<'_>) -> Poll<anyhow::Result<()>> {
        if self.protocol.waits() {
            self.shared.wait(cx.waker());
        }
        loop {
            let may_have_more = self.poll_read(cx)?;
            let is_full = self.write(cx)?;
            if may_have_more {
                continue;
            }
            // While the socket is full, the timer does not matter.
            if is_full || !self.poll_timer(cx) {
                return Poll::Pending;
            }
        }
    }

    /// Reads once. Returns whether there may be more.
    fn poll_read(&mut self, cx: &mut Context<'_>) -> anyhow::Result<bool> {
        let shared = self.shared.clone();
        let mut scratch = shared.scratch.borrow_mut();
        let mut buffer = ReadBuf::new(&mut scratch);
        let Poll::Ready(read) = Pin::new(&mut self.stream).poll_read(cx, &mut buffer) else {
            return Ok(false);
        };
        read.context("the connection has failed")?;
        if buffer.filled().is_empty() {
            bail!("the server has closed the connection");
        }

        self.receive(buffer.filled(), shared.now())?;
        Ok(true)
    }

    /// Passes the messages in `bytes` to the protocol, and answers pings. Returns the first error.
    fn receive(&mut self, bytes: &[u8], now: u64) -> anyhow::Result<()> {
        if self.frames == Frames::Absent {
            return self.protocol.receive(bytes, now);
        }

        let mut outcome = Ok(());
        self.decoder.feed(bytes, |got| match got {
            Got::Ping(payload) => framing::encode(&mut self.out, framing::PONG, payload),
            Got::Text(_) | Got::Close(..) if outcome.is_err() => {}
            Got::Text(message) => outcome = self.protocol.receive(message, now),
            Got::Close(code, reason) => {
                let reason = String::from_utf8_lossy(reason);
                outcome = Err(anyhow::anyhow!("the server has closed the session: {code} {reason}"));
            }
        })?;
        outcome
    }

    /// Writes what is due. Returns whether the socket is full.
    fn write(&mut self, cx: &mut Context<'_>) -> anyhow::Result<bool> {
        loop {
            self.collect_messages();
            if self.out.is_empty() {
                return Ok(false);
            }

            while self.written < self.out.len() {
                match Pin::new(&mut self.stream).poll_write(cx, &self.out[self.written..]) {
                    Poll::Ready(Ok(len)) => self.written += len,
                    Poll::Ready(Err(error)) => return Err(error).context("the connection has failed"),
                    Poll::Pending => return Ok(true),
                }
            }

            self.written = 0;
            self.out.clear();
            if self.out.capacity() > KEPT_BYTES {
                self.out = Vec::new();
            }
        }
    }

    /// Appends the messages that are due to `out`, up to [`WRITE_BYTES`].
    fn collect_messages(&mut self) {
        let mut message = self.shared.message.borrow_mut();
        let now = self.shared.now();
        while self.out.len() < WRITE_BYTES {
            message.clear();
            if !self.protocol.send(now, &mut message) {
                return;
            }
            match self.frames {
                Frames::Text => framing::encode(&mut self.out, framing::TEXT, &message),
                Frames::Binary => framing::encode(&mut self.out, framing::BINARY, &message),
                Frames::Absent => self.out.extend_from_slice(&message),
            }
        }
    }

    /// Sets the timer to the next deadline. Returns whether it has passed.
    fn poll_timer(&mut self, cx: &mut Context<'_>) -> bool {
        let deadline = self.protocol.deadline();
        // An earlier timer is kept: one unnecessary wake-up takes less time than resetting the timer for each
        // message.
        if self.armed > deadline || self.timer.is_none() {
            let at = self.shared.instant(deadline).into();
            match &mut self.timer {
                Some(timer) => timer.as_mut().reset(at),
                None => self.timer = Some(Box::pin(tokio::time::sleep_until(at))),
            }
            self.armed = deadline;
        }
        let ended = self.timer.as_mut().is_some_and(|timer| timer.as_mut().poll(cx).is_ready());
        if ended {
            self.armed = u64::MAX;
        }
        ended
    }
}
