//! Hongyan's client for outgoing HTTP requests.
//!
//! It speaks HTTP/1.1, and HTTP/2 if a TLS server offers it. It reuses connections and follows no redirects.
//! A client that is not used costs nothing: root certificates are loaded for the first TLS connection.
//!
//! Errors never contain the path or the query of a URL, which often hold secrets.

mod address;
mod connect;
pub mod local;
mod proxy;
mod tls;

pub use address::{Forbidden, check_addresses, check_url, is_public};
pub use http;
pub use hyper::body::Incoming;
pub use rustls::pki_types::CertificateDer;
pub use tls::tls_config;

use bytes::Bytes;
use connect::Connector;
use futures_util::future::BoxFuture;
use http::{HeaderValue, Request, Response, header};
use http_body_util::{BodyExt as _, Full, combinators::BoxBody};
use hyper_util::{
    client::legacy,
    rt::{TokioExecutor, TokioTimer},
};
use std::{fmt, io, net::IpAddr, time::Duration};

/// The body of a streamed request.
pub type Body = BoxBody<Bytes, io::Error>;

const USER_AGENT: &str = concat!("hongyan/", env!("CARGO_PKG_VERSION"));
/// An unused connection is closed after this time.
const IDLE_TIMEOUT: Duration = Duration::from_secs(90);
/// An HTTP/2 connection with open requests is pinged after this silence, and closed after the same time
/// again.
const PING: Duration = Duration::from_secs(10);

/// Settings of a [`Client`]. The default connects directly to any address and trusts the system's roots.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Allows only HTTPS, and only to public addresses. For URLs that come from users.
    pub public_only: bool,
    /// Exceptions from `public_only`: host names or IP addresses, each with an optional port.
    pub allow_hosts: Vec<String>,
    /// Addresses that `public_only` refuses although they are public.
    pub refused_addresses: Vec<IpAddr>,
    /// Closes each connection after its request. For clients that rarely ask the same host twice.
    pub closes_connections: bool,
    /// Certificates to trust besides the system's.
    pub extra_roots: Vec<CertificateDer<'static>>,
    /// Obeys `HTTP_PROXY`, `HTTPS_PROXY`, `ALL_PROXY` and `NO_PROXY`. Loopback is always reached directly. If
    /// the URL of a proxy is invalid, its requests fail.
    pub use_proxy: bool,
}

/// Why a request has no response.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The destination is not allowed. Nothing was sent.
    #[error(transparent)]
    Forbidden(#[from] Forbidden),
    /// There is no connection. Nothing was sent.
    #[error("cannot connect: {0}")]
    Connect(String),
    /// The time is over. The server may have received the request.
    #[error("no response within {0:?}")]
    Timeout(Duration),
    /// The body of the response exceeds this number of bytes.
    #[error("the response is larger than {0} bytes")]
    TooLarge(usize),
    /// The connection failed. The server may have received the request.
    #[error("the request failed: {0}")]
    Transport(String),
}

impl Error {
    fn of(error: &legacy::Error) -> Self {
        if let Some(forbidden) = causes(error).find_map(|cause| cause.downcast_ref::<Forbidden>()) {
            return Self::Forbidden(forbidden.clone());
        }
        let reason = std::error::Error::source(error).map_or_else(|| error.to_string(), describe);
        if error.is_connect() { Self::Connect(reason) } else { Self::Transport(reason) }
    }
}

fn causes<'a>(
    error: &'a (dyn std::error::Error + 'static),
) -> impl Iterator<Item = &'a (dyn std::error::Error + 'static)> {
    std::iter::successors(Some(error), |&error| error.source())
}

fn describe(error: &(dyn std::error::Error + 'static)) -> String {
    causes(error).map(ToString::to_string).collect::<Vec<_>>().join(": ")
}

/// One sentence for each environment variable that makes requests fail: those of proxies, and
/// `SSL_CERT_FILE`. Reads that file.
#[must_use]
pub fn environment_problems() -> Vec<String> {
    let mut problems = proxy::Proxies::from_env().problems();
    problems.extend(tls::problem());
    problems
}

/// A [`Body`] that is in memory.
pub fn full(bytes: Bytes) -> Body {
    Full::new(bytes).map_err(|never| -> io::Error { match never {} }).boxed()
}

/// An HTTP client. Clones share their connections.
///
/// Its futures are boxed, because each crate that awaits them would otherwise compile all of hyper again.
#[derive(Clone)]
pub struct Client {
    inner: legacy::Client<Connector, Body>,
    connector: Connector,
}

impl fmt::Debug for Client {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Client").finish_non_exhaustive()
    }
}

impl Client {
    /// Creates a client. This does no I/O and needs no runtime.
    pub fn new(options: Options) -> Self {
        let max_idle = if options.closes_connections { 0 } else { usize::MAX };
        let connector = Connector::new(options);
        let inner = legacy::Client::builder(TokioExecutor::new())
            .timer(TokioTimer::new())
            .pool_timer(TokioTimer::new())
            .pool_idle_timeout(IDLE_TIMEOUT)
            .pool_max_idle_per_host(max_idle)
            .http2_keep_alive_interval(PING)
            .http2_keep_alive_timeout(PING)
            .build(connector.clone());
        Self { inner, connector }
    }

    /// Sends a request and reads the whole response within `timeout`. Every status is a response.
    ///
    /// # Errors
    /// See [`Error`]. `max_body` limits the body of the response, in bytes.
    pub fn send(
        &self,
        request: Request<Bytes>,
        timeout: Duration,
        max_body: usize,
    ) -> BoxFuture<'_, Result<Response<Bytes>, Error>> {
        Box::pin(async move {
            let exchange = async {
                let (head, body) = self.start(request.map(full)).await?.into_parts();
                Ok(Response::from_parts(head, read_body(body, max_body).await?))
            };
            tokio::time::timeout(timeout, exchange).await.map_err(|_| Error::Timeout(timeout))?
        })
    }

    /// Sends a request and waits at most `timeout` for the head of the response. The caller limits the rest.
    pub fn stream(
        &self,
        request: Request<Body>,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Response<Incoming>, Error>> {
        Box::pin(async move {
            tokio::time::timeout(timeout, self.start(request)).await.map_err(|_| Error::Timeout(timeout))?
        })
    }

    async fn start(&self, mut request: Request<Body>) -> Result<Response<Incoming>, Error> {
        check_url(request.uri(), self.connector.options())?;
        request.headers_mut().entry(header::USER_AGENT).or_insert(HeaderValue::from_static(USER_AGENT));
        if let Some(credentials) = self.connector.proxy_credentials(request.uri()) {
            request.headers_mut().insert(header::PROXY_AUTHORIZATION, credentials);
        }
        self.inner.request(request).await.map_err(|error| Error::of(&error))
    }
}

/// Reads a whole body of at most `max` bytes.
async fn read_body(mut body: Incoming, max: usize) -> Result<Bytes, Error> {
    let mut bytes = Vec::new();
    while let Some(frame) = body.frame().await {
        let frame = frame.map_err(|error| Error::Transport(describe(&error)))?;
        let Some(data) = frame.data_ref() else { continue };
        if bytes.len() + data.len() > max {
            return Err(Error::TooLarge(max));
        }
        bytes.extend_from_slice(data);
    }
    Ok(Bytes::from(bytes))
}

/// Like [`Client::send`] with the default options, for code that is not asynchronous.
///
/// The request runs on a thread and a connection of its own. `Duration::MAX` waits without a limit.
pub(crate) fn send_blocking(
    request: Request<Bytes>,
    timeout: Duration,
    max_body: usize,
) -> Result<Response<Bytes>, Error> {
    let run = move || -> Result<Response<Bytes>, Error> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| Error::Connect(error.to_string()))?;
        runtime.block_on(Client::new(Options::default()).send(request, timeout, max_body))
    };
    let thread = std::thread::Builder::new().spawn(run).map_err(|error| Error::Connect(error.to_string()))?;
    thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}
