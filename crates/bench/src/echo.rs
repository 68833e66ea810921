//! A WebSocket echo server with the same libraries and the same load, for comparison.
//!
//! A node needs more CPU time than the echo server. The difference is the cost of the service itself. The
//! ratio makes results of different machines comparable.
//!
//! The path of a connection selects whether the server writes each echo at once, or in batches: see
//! [`Writes`].

use super::{
    client::{NEVER, Protocol},
    load::{self, Ledger, Load, ResourceUsage, Sessions},
    scan::Mark,
    server::Server,
    stats::{Phase, Shared, Times},
    websocket::{self, WebSocketSession},
};
use anyhow::{Context as _, bail, ensure};
use axum::{
    Router,
    extract::{WebSocketUpgrade, ws::WebSocket},
    routing::any,
    serve::ListenerExt as _,
};
use futures_util::{FutureExt as _, SinkExt as _};
use hongyan_support::output;
use std::{cell::Cell, io::Read as _, net::Ipv4Addr, rc::Rc, time::Duration};

/// Time for the last echoes to arrive.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(10);
/// The read buffer of a connection in bytes, as tungstenite advises for many connections. It fills the buffer
/// with zeros before each read, so its default of 128 KiB would cost more than the echo.
const READ_BUFFER: usize = 4 << 10;

/// When the server writes echoes to the socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Writes {
    /// Each one at once.
    Single,
    /// When no further message has arrived, as a node does.
    Batched,
}

impl Writes {
    const fn path(self) -> &'static str {
        match self {
            Self::Single => "/",
            Self::Batched => "/batched",
        }
    }
}

/// Runs the echo server until its standard input ends.
pub fn serve() -> anyhow::Result<()> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.context("cannot start the runtime")?;
    std::thread::Builder::new().name("parent".into()).spawn(|| {
        // The parent process writes nothing. This returns when it has ended.
        let _ = std::io::stdin().read(&mut [0]);
        std::process::exit(0);
    })?;

    runtime.block_on(async {
        let listener = tokio::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        output::line(&listener.local_addr()?.to_string())?;
        let listener = listener.tap_io(|socket| {
            // Otherwise, Nagle's algorithm delays echoes.
            let _ = socket.set_nodelay(true);
        });

        let route = |writes| {
            any(async move |upgrade: WebSocketUpgrade| {
                upgrade.read_buffer_size(READ_BUFFER).on_upgrade(move |socket| echo(socket, writes))
            })
        };
        let routes = Router::new()
            .route(Writes::Single.path(), route(Writes::Single))
            .route(Writes::Batched.path(), route(Writes::Batched));
        Ok(axum::serve(listener, routes).await?)
    })
}

async fn echo(mut socket: WebSocket, writes: Writes) {
    // An error only means that the client has left.
    let _ = repeat(&mut socket, writes).await;
}

async fn repeat(socket: &mut WebSocket, writes: Writes) -> Result<(), axum::Error> {
    while let Some(message) = socket.recv().await {
        socket.feed(message?).await?;
        while writes == Writes::Batched
            && let Some(Some(message)) = socket.recv().now_or_never()
        {
            socket.feed(message?).await?;
        }
        socket.flush().await?;
    }
    Ok(())
}

/// The result.
#[derive(Clone, Debug, Default)]
pub(super) struct Outcome {
    /// Echoes received during the measurement.
    pub(super) returned: u64,
    /// Round trip times.
    pub(super) round_trip: Times,
    /// CPU and memory.
    pub(super) used: ResourceUsage,
}

/// A client of the echo server.
struct Caller {
    shared: Rc<Shared>,
    number: u64,
    window: u64,
    size: usize,
    sent: u64,
    returned: u64,
    /// Messages of all clients that have not returned.
    open: Rc<Cell<u64>>,
}

impl Protocol for Caller {
    fn receive(&mut self, message: &[u8], now: u64) -> anyhow::Result<()> {
        match Mark::parse(message) {
            Some(mark) if mark.pair == self.number && mark.seq == self.returned => {
                self.returned += 1;
                self.open.set(self.open.get() - 1);
                self.shared.deliver(mark.sent, now);
                Ok(())
            }
            _ => bail!("the echo server has sent an unexpected message"),
        }
    }

    fn send(&mut self, now: u64, out: &mut Vec<u8>) -> bool {
        if !self.shared.phase().is_load() || self.sent - self.returned >= self.window {
            return false;
        }
        Mark { pair: self.number, seq: self.sent, sent: now }.write(out, self.size);
        self.sent += 1;
        self.open.set(self.open.get() + 1);
        true
    }

    fn deadline(&self) -> u64 {
        NEVER
    }

    fn is_live(&self) -> bool {
        true
    }

    fn waits(&self) -> bool {
        self.shared.phase() == Phase::Opening
    }
}

/// The number of messages that have not returned.
pub(super) struct Echoes(Rc<Cell<u64>>);

impl Ledger for Echoes {
    fn outstanding(&self) -> u64 {
        self.0.get()
    }

    fn verify(&self) -> anyhow::Result<()> {
        ensure!(self.outstanding() == 0, "{} echoes are missing", self.outstanding());
        Ok(())
    }
}

pub(super) async fn open(load: &Load, server: &Server, writes: Writes) -> anyhow::Result<(Sessions, Echoes)> {
    let mut sessions = Sessions::new()?;
    let shared = sessions.shared.clone();
    let open = Rc::new(Cell::new(0));
    let address = server.address;

    for number in 0..load.pairs {
        let caller = Caller {
            shared: shared.clone(),
            number: number as u64,
            window: load.window as u64,
            size: load.size,
            sent: 0,
            returned: 0,
            open: open.clone(),
        };
        let shared = shared.clone();
        sessions.start(async move {
            let stream = websocket::connect(address, number).await?;
            let stream = websocket::upgrade(stream, "echo", writes.path()).await?;
            let mut session = WebSocketSession::new(stream, &shared, caller);
            shared.live.set(shared.live.get() + 1);
            session.run().await
        });
    }

    sessions.all_live(load.pairs).await?;
    Ok((sessions, Echoes(open)))
}

/// Measures the echo server `server`.
pub(super) async fn run(load: &Load, server: &Server) -> anyhow::Result<Outcome> {
    let (mut sessions, echoes) = open(load, server, Writes::Single).await?;
    let shared = sessions.shared.clone();
    shared.enter(Phase::Warming);
    sessions.watch(load.warmup).await?;
    let used = load::measure(&mut sessions, load.measure, std::slice::from_ref(server)).await?;

    sessions.until(SETTLE_TIMEOUT, || echoes.outstanding() == 0).await?;
    echoes.verify()?;
    let round_trip = Times::of(&shared.end_to_end.borrow());
    Ok(Outcome { returned: shared.delivered.get(), round_trip, used })
}
