//! Calls and bulk streams between nodes.
//!
//! Each is a QUIC stream of its own on the link with the peer, direct or relayed. A node has at most 64
//! calls and 16 bulk streams open with each peer. Further ones wait.
//!
//! The request of a call is a postcard value up to the end of the stream. The answer is a status byte and a
//! postcard value. Bytes after a value are ignored, so that fields can be appended.

pub use crate::service::Service;
pub use hongyan_mesh::Stream;

use futures_util::{FutureExt as _, future::BoxFuture};
use hongyan_core::model::NodeId;
use hongyan_mesh::{Handler, MeshHandle, PeerState, Purpose};
use serde::{Serialize, de::DeserializeOwned};
use std::{io, sync::Arc, time::Duration};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

/// Largest encoded request or answer, in bytes.
pub const MAX_MESSAGE: usize = 16 << 20;
/// How long [`PeerCalls::open`] waits for a free slot.
const OPEN_TIMEOUT: Duration = Duration::from_secs(30);

// The status byte of an answer.
const ANSWERED: u8 = 0;
const INVALID: u8 = 1;
const TOO_LARGE: u8 = 2;

/// The bytes of a request or an answer.
type Payload = Result<Vec<u8>, CallError>;
type EncodedHandler =
    Arc<dyn Fn(NodeId, &[u8]) -> Result<BoxFuture<'static, Payload>, CallError> + Send + Sync>;

/// Why a call has no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    /// The node is not among [`PeerCalls::linked`]. The request was not sent.
    #[error("there is no link with the node")]
    NotLinked,
    /// The node has no handler for the service.
    #[error("the node does not have this service")]
    UnknownService,
    /// The time has passed. The handler may have run.
    #[error("the node has not answered in time")]
    Timeout,
    /// The link or the handler has ended. The handler may have run.
    #[error("the call was interrupted")]
    Interrupted,
    /// The request or the answer exceeds [`MAX_MESSAGE`].
    #[error("the request or its answer exceeds 16 MiB")]
    TooLarge,
    /// The request or the answer cannot be encoded or decoded.
    #[error("the request or its answer is invalid")]
    Invalid,
}

impl From<io::Error> for CallError {
    fn from(error: io::Error) -> Self {
        if Stream::is_unknown_service(&error) { Self::UnknownService } else { Self::Interrupted }
    }
}

/// Calls other nodes and answers their calls. The default is that of a node without a mesh: nobody is linked.
#[derive(Clone, Default)]
pub struct PeerCalls {
    mesh: Option<MeshHandle>,
}

impl PeerCalls {
    /// Uses the links of a mesh. Register the handlers before the mesh runs. They are dropped when it stops.
    #[must_use]
    pub const fn new(mesh: MeshHandle) -> Self {
        Self { mesh: Some(mesh) }
    }

    /// The nodes that can be called, sorted by id.
    #[must_use]
    pub fn linked(&self) -> Vec<NodeId> {
        self.mesh.as_ref().map_or_default(MeshHandle::callable)
    }

    /// The nodes that can be called, sorted by id, each with a number that differs for every new link with
    /// it.
    #[must_use]
    pub fn links(&self) -> Vec<(NodeId, u64)> {
        let peers = self.mesh.as_ref().map_or_default(MeshHandle::peers);
        let link = |node| peers.iter().find(|peer| peer.node == node && peer.state == PeerState::Up);
        self.linked().into_iter().filter_map(|node| Some((node, link(node)?.since))).collect()
    }

    /// Calls a service of a node. The call is never repeated. `timeout` includes the wait for a free slot.
    pub async fn call<Q: Serialize + ?Sized, A: DeserializeOwned>(
        &self,
        node: NodeId,
        service: Service,
        request: &Q,
        timeout: Duration,
    ) -> Result<A, CallError> {
        let request = encode(request)?;
        decode(&self.exchange(node, service, request, timeout).await?)
    }

    /// Not generic, so that the program contains it once.
    fn exchange(
        &self,
        node: NodeId,
        service: Service,
        request: Vec<u8>,
        timeout: Duration,
    ) -> BoxFuture<'_, Payload> {
        let exchange = async move {
            let mut stream = self.stream(node, service, Purpose::Call).await?;
            stream.write_all(&request).await?;
            stream.shutdown().await?;
            match stream.read_u8().await? {
                ANSWERED => receive(&mut stream).await,
                TOO_LARGE => Err(CallError::TooLarge),
                _ => Err(CallError::Invalid),
            }
        };
        Box::pin(
            async move { tokio::time::timeout(timeout, exchange).await.map_err(|_| CallError::Timeout)? },
        )
    }

    /// Sets the handler for the calls of a service. A handler runs to its end even if the caller has given
    /// up.
    pub fn answer<Q, A, F>(&self, service: Service, handler: impl Fn(NodeId, Q) -> F + Send + Sync + 'static)
    where
        Q: DeserializeOwned + Send + 'static,
        A: Serialize + Send + 'static,
        F: Future<Output = A> + Send + 'static,
    {
        self.answer_encoded(
            service,
            Arc::new(move |from, request| {
                Ok(handler(from, decode(request)?).map(|answer| encode(&answer)).boxed())
            }),
        );
    }

    fn answer_encoded(&self, service: Service, handler: EncodedHandler) {
        let respond = move |from: NodeId, mut stream: Stream| {
            let handler = handler.clone();
            async move {
                let handle = async {
                    let request = receive(&mut stream).await?;
                    handler(from, &request)?.await
                };
                let answer = handle.await;

                let (status, body) = match answer {
                    Ok(body) => (ANSWERED, body),
                    Err(CallError::TooLarge) => (TOO_LARGE, Vec::new()),
                    Err(_) => (INVALID, Vec::new()),
                };
                // An error means that the caller has given up.
                if stream.write_u8(status).await.is_ok() {
                    let _ = stream.write_all(&body).await;
                }
            }
            .boxed()
        };
        self.register(service, Purpose::Call, Arc::new(respond));
    }

    /// Opens a bulk stream to a service of a node. If the node lacks the service, reading and writing fail.
    ///
    /// # Errors
    /// If the node is not linked, or no slot is free within 30 s.
    pub async fn open(&self, node: NodeId, service: Service) -> Result<Stream, CallError> {
        let stream = self.stream(node, service, Purpose::Bulk);
        tokio::time::timeout(OPEN_TIMEOUT, stream).await.map_err(|_| CallError::Timeout)?
    }

    /// Sets the handler for the bulk streams of a service.
    pub fn serve<F>(&self, service: Service, handler: impl Fn(NodeId, Stream) -> F + Send + Sync + 'static)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let handler = move |from: NodeId, stream: Stream| handler(from, stream).boxed();
        self.register(service, Purpose::Bulk, Arc::new(handler));
    }

    fn register(&self, service: Service, purpose: Purpose, handler: Handler) {
        if let Some(mesh) = &self.mesh {
            mesh.handle_streams(service as u8, purpose, handler);
        }
    }

    async fn stream(&self, node: NodeId, service: Service, purpose: Purpose) -> Result<Stream, CallError> {
        let mesh = self.mesh.as_ref().ok_or(CallError::NotLinked)?;
        mesh.open_stream(node, service as u8, purpose).await.ok_or(CallError::NotLinked)
    }
}

fn encode<T: Serialize + ?Sized>(value: &T) -> Result<Vec<u8>, CallError> {
    let bytes = postcard::to_vec(value).map_err(|_| CallError::Invalid)?;
    if bytes.len() > MAX_MESSAGE { Err(CallError::TooLarge) } else { Ok(bytes) }
}

/// Reads the rest of a stream.
async fn receive(stream: &mut Stream) -> Payload {
    let mut bytes = Vec::new();
    // One more byte shows whether the message exceeds the limit.
    if stream.take(MAX_MESSAGE as u64 + 1).read_to_end(&mut bytes).await? > MAX_MESSAGE {
        return Err(CallError::TooLarge);
    }
    Ok(bytes)
}

fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, CallError> {
    postcard::from_bytes(bytes).map_err(|_| CallError::Invalid)
}
