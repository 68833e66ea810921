//! Streams that nodes open for services: one for each call or bulk transfer.
//!
//! A stream is a bidirectional QUIC stream of the link. Its first two bytes are the number of the service and
//! the [`Purpose`]. A node has a fixed number of slots for each purpose and link, so bulk transfers cannot
//! hold up calls.

use super::{MeshHandle, error::CloseReason, lanes::Lane, link::Link, shared::Shared};
use futures_util::future::BoxFuture;
use hongyan_core::model::NodeId;
use parking_lot::RwLock;
use quinn::{ReadError, RecvStream, SendStream, VarInt, WriteError};
use std::{
    collections::HashMap,
    io,
    pin::Pin,
    sync::Arc,
    task::{Context, Poll},
};
use tokio::{
    io::{AsyncRead, AsyncWrite, ReadBuf},
    sync::{OwnedSemaphorePermit, Semaphore},
};

/// Calls that a node has open with one peer. Further ones wait.
pub const MAX_CALLS: u32 = 64;
/// Bulk streams that a node has open with one peer. Further ones wait.
pub const MAX_BULK_STREAMS: u32 = 16;
/// The code with which a stream for an unknown service is reset.
const UNKNOWN_SERVICE: VarInt = VarInt::from_u32(1);

/// What a stream is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Purpose {
    /// A request and its answer. Both sides read them at once.
    Call = 0,
    /// Any amount of data, with the lowest priority.
    Bulk = 1,
}

impl Purpose {
    const fn priority(self) -> i32 {
        match self {
            Self::Call => Lane::Chat.priority(),
            Self::Bulk => Lane::Bulk.priority() - 1,
        }
    }
}

/// Handles the streams that peers open for a service.
pub type Handler = Arc<dyn Fn(NodeId, Stream) -> BoxFuture<'static, ()> + Send + Sync>;

/// The handlers by service. `None` after the mesh has stopped.
pub(super) struct Handlers(RwLock<Option<HashMap<(u8, Purpose), Handler>>>);

impl Default for Handlers {
    fn default() -> Self {
        Self(RwLock::new(Some(HashMap::new())))
    }
}

/// Drops the handlers when it is dropped. A handler can own a handle of the mesh, which owns the handler, so
/// neither would ever be freed.
pub(super) struct HandlersGuard(pub(super) Arc<Shared>);

impl Drop for HandlersGuard {
    fn drop(&mut self) {
        let handlers = self.0.handlers.0.write().take();
        drop(handlers);
    }
}

/// The free slots of a link, by purpose.
pub(super) struct Slots([Arc<Semaphore>; 2]);

impl Default for Slots {
    fn default() -> Self {
        Self([MAX_CALLS, MAX_BULK_STREAMS].map(|count| Arc::new(Semaphore::new(count as usize))))
    }
}

/// A stream to another node. `shutdown` ends the sending half.
///
/// Dropping it delivers what was written and ends the stream, so the reader needs a length to know that it
/// has everything.
#[derive(Debug)]
pub struct Stream {
    send: SendStream,
    receive: RecvStream,
    _slot: Option<OwnedSemaphorePermit>,
}

impl Stream {
    /// Whether this error of a stream means that the peer does not have the service.
    #[must_use]
    pub fn is_unknown_service(error: &io::Error) -> bool {
        error.get_ref().is_some_and(|cause| {
            matches!(cause.downcast_ref(), Some(ReadError::Reset(code)) if *code == UNKNOWN_SERVICE)
                || matches!(cause.downcast_ref(), Some(WriteError::Stopped(code)) if *code == UNKNOWN_SERVICE)
        })
    }
}

impl AsyncRead for Stream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        AsyncRead::poll_read(Pin::new(&mut self.receive), cx, buffer)
    }
}

impl AsyncWrite for Stream {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        AsyncWrite::poll_write(Pin::new(&mut self.send), cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        AsyncWrite::poll_flush(Pin::new(&mut self.send), cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        AsyncWrite::poll_shutdown(Pin::new(&mut self.send), cx)
    }
}

impl MeshHandle {
    /// The linked nodes, sorted by id.
    #[must_use]
    pub fn callable(&self) -> Vec<NodeId> {
        let links = self.shared.links.all().into_iter();
        links.filter(|link| link.is_alive()).map(|link| link.peer.member.node).collect()
    }

    /// Opens a stream to a service of a peer. Waits for a free slot. `None` if the peer is not
    /// [callable](Self::callable), or the link ends.
    pub async fn open_stream(&self, peer: NodeId, service: u8, purpose: Purpose) -> Option<Stream> {
        let link = self.shared.links.get(peer)?;
        let slot = link.slots.0[purpose as usize].clone().acquire_owned();
        let slot = link.ended.run_until_cancelled(slot).await?.ok()?;

        let (mut send, receive) = link.connection.open_bi().await.ok()?;
        send.set_priority(purpose.priority()).ok()?;
        send.write_all(&[service, purpose as u8]).await.ok()?;
        Some(Stream { send, receive, _slot: Some(slot) })
    }

    /// Sets the handler of a service. Each stream gets a task of its own, which outlives the link.
    pub fn handle_streams(&self, service: u8, purpose: Purpose, handler: Handler) {
        if let Some(handlers) = &mut *self.shared.handlers.0.write() {
            handlers.insert((service, purpose), handler);
        }
    }
}

/// Accepts the streams of the peer until the link ends. QUIC limits their number.
pub(super) async fn accept(link: Arc<Link>, shared: Arc<Shared>) -> CloseReason {
    loop {
        match link.connection.accept_bi().await {
            Ok((send, receive)) => {
                let stream = Stream { send, receive, _slot: None };
                tokio::spawn(dispatch(shared.clone(), link.peer.member.node, stream));
            }
            Err(error) => return error.into(),
        }
    }
}

/// Passes a stream to the handler of its service, or resets it if there is none.
async fn dispatch(shared: Arc<Shared>, from: NodeId, mut stream: Stream) {
    let mut head = [0; 2];
    if stream.receive.read_exact(&mut head).await.is_err() {
        return;
    }

    let [service, purpose] = head;
    let registered = [Purpose::Call, Purpose::Bulk].get(usize::from(purpose)).and_then(|&purpose| {
        let handler = shared.handlers.0.read().as_ref()?.get(&(service, purpose))?.clone();
        Some((purpose, handler))
    });
    drop(shared);
    // These only fail if the stream has ended.
    if let Some((purpose, handler)) = registered {
        let _ = stream.send.set_priority(purpose.priority());
        handler(from, stream).await;
    } else {
        let _ = stream.send.reset(UNKNOWN_SERVICE);
        let _ = stream.receive.stop(UNKNOWN_SERVICE);
    }
}
