//! The polling transport. Each session uses one connection for `GET` and one for `POST`. Engine.IO, the
//! transport of Socket.IO, works in the same way. Like the SDK, a session of Hongyan puts frames that are
//! ready into its next poll.
//!
//! It only supports the features of HTTP/1.1 that the server uses.
//!
//! A poll that carries frames is called an *exchange*. It is a `POST` on the connection for `GET`. Two loops
//! run side by side: one polls or exchanges, and the other one posts the frames that become ready while a
//! poll is waiting.

use super::{
    client::{Client, Protocol},
    load::Endpoint,
    scan,
    stats::Shared,
    websocket,
};
use anyhow::{Context as _, anyhow, bail};
use std::{
    cell::{Cell, RefCell},
    future::poll_fn,
    ops::Range,
    rc::Rc,
    task::Poll,
};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
    sync::Notify,
};

/// Longest duration of a poll in seconds.
const WAIT: u64 = 25;
/// Longest duration in seconds of an exchange that carries a chat message. It is short, because no further
/// frames are sent until its response arrives.
const EXCHANGE_WAIT: u64 = 1;
/// Largest body of a poll in bytes.
const EXCHANGE_BYTES: usize = 4_096;
/// The path of Engine.IO 4, without a session.
const ENGINE_IO: &str = "/socket.io/?EIO=4&transport=polling";

/// An HTTP connection.
struct Connection {
    stream: TcpStream,
    host: String,
    /// The last response.
    buffer: Vec<u8>,
    request: Vec<u8>,
}

impl Connection {
    fn new(stream: TcpStream, host: &str) -> Self {
        Self { stream, host: host.to_owned(), buffer: Vec::new(), request: Vec::new() }
    }

    /// Sends a request. Returns the body of the response.
    ///
    /// # Errors
    /// If the connection fails, or the status is not 200.
    async fn request(&mut self, method: &str, path: &str, body: &[u8]) -> anyhow::Result<&[u8]> {
        let (status, body) = self.fetch(method, path, body).await?;
        check_status(method, status, body)
    }

    /// Sends a request. Returns the status and the body of the response.
    async fn fetch(&mut self, method: &str, path: &str, body: &[u8]) -> anyhow::Result<(u16, &[u8])> {
        self.request.clear();
        let header = format!(
            "{method} {path} HTTP/1.1\r\nHost: {}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n",
            self.host,
            body.len()
        );
        self.request.extend_from_slice(header.as_bytes());
        self.request.extend_from_slice(body);
        self.stream.write_all(&self.request).await.context("the connection has failed")?;

        self.buffer.clear();
        let Header { status, body } = loop {
            if let Some(header) = parse_header(&self.buffer)? {
                break header;
            }
            self.read().await?;
        };
        while self.buffer.len() < body.end {
            self.read().await?;
        }
        Ok((status, &self.buffer[body]))
    }

    async fn read(&mut self) -> anyhow::Result<()> {
        if self.buffer.len() > 32 << 20 {
            bail!("the response exceeds 32 MiB");
        }
        self.buffer.reserve(8_192);
        let read = self.stream.read_buf(&mut self.buffer).await.context("the connection has failed")?;
        if read == 0 {
            bail!("the server has closed the connection");
        }
        Ok(())
    }
}

fn check_status<'a>(method: &str, status: u16, body: &'a [u8]) -> anyhow::Result<&'a [u8]> {
    if status != 200 {
        bail!("{method} returned {status}: {}", String::from_utf8_lossy(body));
    }
    Ok(body)
}

/// What the header of a response says.
#[derive(Debug, PartialEq, Eq)]
struct Header {
    status: u16,
    /// The position of the body in the response.
    body: Range<usize>,
}

/// `None` if the header is incomplete.
fn parse_header(bytes: &[u8]) -> anyhow::Result<Option<Header>> {
    let Some(end) = bytes.windows(4).position(|four| four == b"\r\n\r\n") else { return Ok(None) };
    let head = String::from_utf8_lossy(&bytes[..end]);
    let mut lines = head.lines();
    let status = lines.next().and_then(|line| line.strip_prefix("HTTP/1.1 ")?.get(..3)?.parse().ok());
    let length = |line: &str| {
        let (name, value) = line.split_once(':')?;
        if name.eq_ignore_ascii_case("content-length") { value.trim().parse::<usize>().ok() } else { None }
    };
    match (status, lines.find_map(length)) {
        (Some(status), Some(len)) => Ok(Some(Header { status, body: end + 4..end + 4 + len })),
        _ => Err(anyhow!("the response has no valid status or Content-Length: {head}")),
    }
}

/// The format of polls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Dialect {
    /// Responses have a number, which the next poll confirms.
    Hongyan,
    /// A response consists of packets.
    EngineIo,
}

/// Shared by both connections of a session.
struct Common<P> {
    dialect: Dialect,
    shared: Rc<Shared>,
    client: RefCell<P>,
    /// Notified after each response, because the client may have something to send.
    received: Notify,
    path: String,
    /// Whether polls can carry frames. Cleared if the server refuses that.
    exchanges: Cell<bool>,
    /// Whether a request with messages is in flight. Later ones wait for its response.
    is_sending: Cell<bool>,
    /// Frames that an exchange could not carry. [`Common::send`] posts them.
    unsent: RefCell<Vec<u8>>,
}

/// A polling session.
pub struct Session<P> {
    common: Common<P>,
    get: Connection,
    post: Connection,
    /// Number of the last response.
    seq: u64,
}

/// Opens a session and waits until it is live.
pub(super) async fn open(
    endpoint: &Endpoint,
    index: usize,
    shared: Rc<Shared>,
    mut client: Client,
) -> anyhow::Result<Session<Client>> {
    let (mut post, get) = connect(endpoint, index).await?;
    let mut message = Vec::new();
    client.send(shared.now(), &mut message);
    let response = post.request("POST", "/v1/poll", &message).await?;
    let mut sid = String::new();
    let read_sid = |bytes: &[u8]| sid = String::from_utf8_lossy(bytes).into_owned();
    let seq = handle_response(response, &mut client, &shared, read_sid)?;
    let common = Common::new(Dialect::Hongyan, shared, client, format!("/v1/poll/{sid}"));
    Session { common, get, post, seq }.until_live().await
}

/// Opens a session at a server of Socket.IO.
pub async fn open_engine_io<P: Protocol>(
    endpoint: &Endpoint,
    index: usize,
    shared: Rc<Shared>,
    mut client: P,
) -> anyhow::Result<Session<P>> {
    let (mut post, mut get) = connect(endpoint, index).await?;
    let response = get.request("GET", ENGINE_IO, b"").await?;
    let handshake = response.strip_prefix(b"0").context("the server has not opened a session")?;
    let mut path = String::new();
    scan::frames(handshake, |fields| {
        path = format!("{ENGINE_IO}&sid={}", String::from_utf8_lossy(fields.sid));
    })?;
    let mut message = Vec::new();
    client.send(shared.now(), &mut message);
    post.request("POST", &path, &message).await?;
    let common = Common::new(Dialect::EngineIo, shared, client, path);
    Session { common, get, post, seq: 0 }.until_live().await
}

/// Opens both connections of the session with the number `index`.
async fn connect(
    Endpoint { address, host }: &Endpoint,
    index: usize,
) -> anyhow::Result<(Connection, Connection)> {
    let first = Connection::new(websocket::connect(*address, 2 * index).await?, host);
    Ok((first, Connection::new(websocket::connect(*address, 2 * index + 1).await?, host)))
}

/// Passes the frames of a response to the client. Returns the number of the response.
///
/// * `sid`: called with the session's secret, which is empty except in the first response.
fn handle_response(
    response: &[u8],
    client: &mut impl Protocol,
    shared: &Shared,
    mut sid: impl FnMut(&[u8]),
) -> anyhow::Result<u64> {
    let mut seq = None;
    let mut frames = &b""[..];
    scan::frames(response, |fields| {
        sid(fields.sid);
        seq = fields.seq;
        frames = fields.frames;
    })?;
    if frames != b"[]" {
        client.receive(frames, shared.now())?;
    }
    seq.context("the response has no number")
}

impl<P: Protocol> Session<P> {
    async fn until_live(mut self) -> anyhow::Result<Self> {
        while !self.common.client.borrow().is_live() {
            self.seq = self.common.poll(&mut self.get, self.seq).await?;
        }
        Ok(self)
    }

    /// Runs until the session ends.
    ///
    /// # Errors
    /// Always, with the reason.
    pub async fn run(self) -> anyhow::Result<()> {
        let Self { common, mut get, mut post, mut seq } = self;
        let receive = async {
            loop {
                seq = match common.exchange(&mut get, seq).await? {
                    Some(seq) => seq,
                    None => common.poll(&mut get, seq).await?,
                };
            }
        };
        tokio::select! {
            biased; // so that a poll gets the frames that a response has caused
            ended = receive => ended,
            ended = common.send(&mut post) => ended,
        }
    }
}

impl<P: Protocol> Common<P> {
    fn new(dialect: Dialect, shared: Rc<Shared>, client: P, path: String) -> Self {
        Self {
            dialect,
            shared,
            client: RefCell::new(client),
            received: Notify::new(),
            path,
            exchanges: Cell::new(dialect == Dialect::Hongyan),
            is_sending: Cell::new(false),
            unsent: RefCell::default(),
        }
    }

    /// Polls once with the frames that are ready. Returns the number of the response, or `None` if a plain
    /// poll is needed.
    async fn exchange(&self, get: &mut Connection, seq: u64) -> anyhow::Result<Option<u64>> {
        if !self.exchanges.get() || self.is_sending.get() || !self.unsent.borrow().is_empty() {
            return Ok(None);
        }
        let mut message = Vec::new();
        self.client.borrow_mut().acknowledge();
        if !self.client.borrow_mut().send(self.shared.now(), &mut message) {
            return Ok(None);
        }

        let fits = message.len() <= EXCHANGE_BYTES;
        let next = if fits { self.poll_with_frames(get, seq, &message).await? } else { None };
        if next.is_none() {
            self.unsent.replace(message);
        }
        self.received.notify_one();
        Ok(next)
    }

    /// Sends a poll that carries `frames`. Returns the number of the response, or `None` if the node does not
    /// support that.
    async fn poll_with_frames(
        &self,
        get: &mut Connection,
        seq: u64,
        frames: &[u8],
    ) -> anyhow::Result<Option<u64>> {
        let mut has_message = false;
        scan::frames(frames, |frame| has_message |= frame.t == b"send")?;
        self.is_sending.set(has_message);

        let wait = if has_message { EXCHANGE_WAIT } else { WAIT };
        let path = format!("{}/exchange?wait={wait}&seq={seq}", self.path);
        let (status, body) = get.fetch("POST", &path, frames).await?;
        let next = if matches!(status, 404 | 405) {
            self.exchanges.set(false);
            None
        } else {
            let response = check_status("POST", status, body)?;
            Some(handle_response(response, &mut *self.client.borrow_mut(), &self.shared, |_| {})?)
        };

        if has_message {
            self.is_sending.set(false);
        }
        Ok(next)
    }

    /// Polls once. Returns the number of the response.
    async fn poll(&self, get: &mut Connection, seq: u64) -> anyhow::Result<u64> {
        let seq = match self.dialect {
            Dialect::Hongyan => {
                let path = format!("{}?wait={WAIT}&seq={seq}", self.path);
                let response = get.request("GET", &path, b"").await?;
                handle_response(response, &mut *self.client.borrow_mut(), &self.shared, |_| {})?
            }
            Dialect::EngineIo => {
                let response = get.request("GET", &self.path, b"").await?;
                self.client.borrow_mut().receive(response, self.shared.now())?;
                seq
            }
        };
        self.received.notify_one();
        Ok(seq)
    }

    /// Sends the client's messages until the session ends.
    async fn send(&self, post: &mut Connection) -> anyhow::Result<()> {
        loop {
            if self.is_sending.get() {
                self.received.notified().await;
                continue;
            }

            let mut message = self.unsent.take();
            let has_message =
                !message.is_empty() || self.client.borrow_mut().send(self.shared.now(), &mut message);
            if !has_message {
                self.wait_for_work().await;
                continue;
            }

            self.is_sending.set(true);
            post.request("POST", &self.path, &message).await?;
            self.is_sending.set(false);
        }
    }

    /// Waits for a response, the beginning of the load, or the deadline of the client.
    async fn wait_for_work(&self) {
        let deadline = self.shared.instant(self.client.borrow().deadline());
        let was_waiting = self.client.borrow().waits();
        let load_begins = poll_fn(|cx| {
            if was_waiting && !self.client.borrow().waits() {
                return Poll::Ready(());
            }
            self.shared.wait(cx.waker());
            Poll::Pending
        });
        tokio::select! {
            () = self.received.notified() => {}
            () = load_begins => {}
            () = tokio::time::sleep_until(deadline.into()) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn incomplete_headers_are_not_read() {
        let text = b"HTTP/1.1 200 OK\r\nContent-Type: x\r\ncontent-length: 12\r\n\r\n{\"seq\":1";
        assert_eq!(parse_header(text).unwrap(), Some(Header { status: 200, body: 56..68 }));
        assert_eq!(parse_header(&text[..40]).unwrap(), None);
        assert!(parse_header(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n").is_err());
        assert!(parse_header(b"SSH-2.0\r\n\r\n").is_err());
    }
}
