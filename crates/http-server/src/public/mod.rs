//! How the public sees this node: the URL at which clients reach it, and their addresses behind a reverse
//! proxy.
//!
//! The HTTP server adds a [`Caller`] to every request that goes to a router, and removes the *sub-path*
//! before the routes see the request. That is the path below which a proxy serves the node, such as `/chat`
//! in `https://example.com/chat`.
//!
//! Invariant: headers of proxies count only if the connection comes from an address in `proxy.trusted`.

mod forwarded;

use axum::{
    extract::FromRequestParts,
    http::{Extensions, HeaderMap, HeaderValue, Uri, header, request::Parts},
};
use hongyan_config::{BaseUrl, Config, parse_network};
use ipnet::IpNet;
use std::{
    convert::Infallible,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    sync::{Arc, Once},
};

/// The first segments of the node's own paths. If a sub-path begins with one of them, the node could not tell
/// it from its own paths. The node then removes nothing, and the proxy has to remove the sub-path.
const OWN_SEGMENTS: &[&str] = &[
    "v1",
    "sdk",
    "docs",
    "assets",
    "buckets",
    "user",
    "message",
    "statusmessage",
    "group",
    "chatroom",
    "conversation",
    "push",
    "sensitiveword",
    "wordfilter",
    "tag",
    "file",
    "v2",
    "v3",
];

/// Decides whether pages of an origin may use this node, given their request.
pub type AllowsOrigin = Arc<dyn Fn(&HeaderValue, &Parts) -> bool + Send + Sync>;

/// Who has sent a request, and to which URL. Handlers can use it as an extractor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    /// The address of the client.
    pub address: IpAddr,
    /// The URL at which clients reach this node.
    pub base: BaseUrl,
}

impl Caller {
    /// The caller of a request with these extensions. A request that has not come through the HTTP server has
    /// the address 0.0.0.0.
    #[must_use]
    pub fn of(extensions: &Extensions) -> Self {
        let unknown = || Self { address: Ipv4Addr::UNSPECIFIED.into(), base: BaseUrl::localhost() };
        extensions.get::<Self>().cloned().unwrap_or_else(unknown)
    }
}

impl<S: Sync> FromRequestParts<S> for Caller {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _state: &S) -> Result<Self, Infallible> {
        Ok(Self::of(&parts.extensions))
    }
}

/// The settings that determine the [`Caller`] of a request.
#[derive(Debug)]
pub struct Frontage {
    trusted: Vec<IpNet>,
    /// The header with the client's address.
    header: String,
    /// The public URL from the configuration. Without one, each request shows it.
    configured: Option<BaseUrl>,
    is_https: bool,
    /// The host of the public URL, for requests without a valid `Host`.
    listen: SocketAddr,
    warned: Once,
}

impl Frontage {
    /// The settings of a node that listens on `listen`.
    #[must_use]
    pub fn new(config: &Config, listen: SocketAddr) -> Self {
        Self {
            trusted: config.proxy.trusted.iter().filter_map(|text| parse_network(text)).collect(),
            header: config.proxy.header.clone(),
            configured: BaseUrl::configured(config),
            is_https: config.tls_files().is_some(),
            listen,
            warned: Once::new(),
        }
    }

    /// Whether an address is in `proxy.trusted`.
    #[must_use]
    pub fn trusts(&self, address: IpAddr) -> bool {
        self.trusted.iter().any(|network| network.contains(&address.to_canonical()))
    }

    /// The address of the client, for a request that has arrived from `peer`.
    #[must_use]
    pub fn address(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        if !self.trusts(peer) {
            self.warn_if_proxy(peer, headers);
            return peer;
        }

        // Each proxy appends the address that it sees, so go backwards through the trusted proxies. The first
        // untrusted address is the client's. The client can have invented all addresses before it.
        let mut address = peer;
        for hop in forwarded::hops(headers, &self.header).into_iter().rev() {
            let Some(hop) = hop else { break };
            address = hop;
            if !self.trusts(hop) {
                break;
            }
        }
        address
    }

    /// Warns once if an untrusted peer looks like a reverse proxy.
    fn warn_if_proxy(&self, peer: IpAddr, headers: &HeaderMap) {
        if is_private(peer) && headers.contains_key(self.header.as_str()) {
            self.warned.call_once(|| {
                tracing::warn!(
                    address = %peer,
                    "the headers of a reverse proxy are ignored, so all its clients share the limits of \
                     one address. If the proxy is yours, add its address to proxy.trusted"
                );
            });
        }
    }

    /// The public URL of this node, for a request that has arrived from `peer`.
    #[must_use]
    pub fn base(&self, peer: IpAddr, headers: &HeaderMap) -> BaseUrl {
        self.configured.clone().unwrap_or_else(|| self.requested(peer, headers))
    }

    /// The URL that the client has used.
    fn requested(&self, peer: IpAddr, headers: &HeaderMap) -> BaseUrl {
        let origin = if self.trusts(peer) {
            forwarded::origin(headers, &self.header)
        } else {
            forwarded::Origin::default()
        };
        let scheme = if origin.is_https.unwrap_or(self.is_https) { "https" } else { "http" };
        let host = origin.host.or_else(|| headers.get(header::HOST)?.to_str().ok());

        // A host that is invalid, or that smuggles in a path, is replaced with the address of the listener.
        let root = host
            .and_then(|host| BaseUrl::parse(&format!("{scheme}://{host}")))
            .filter(|root| root.path().is_empty())
            .or_else(|| BaseUrl::parse(&format!("{scheme}://{}", self.listen)))
            .unwrap_or_else(BaseUrl::localhost);

        let prefix = origin.prefix.filter(|prefix| prefix.starts_with('/'));
        prefix.and_then(|prefix| BaseUrl::parse(&root.join(prefix))).unwrap_or(root)
    }
}

/// Whether an address is that of this machine or of a private network, where reverse proxies usually are.
fn is_private(address: IpAddr) -> bool {
    match address.to_canonical() {
        IpAddr::V4(address) => address.is_loopback() || address.is_private(),
        IpAddr::V6(address) => address.is_loopback() || address.is_unique_local(),
    }
}

/// The path and query of a request without the sub-path of `base`, if the proxy has not removed it. The path
/// is empty for the sub-path itself.
#[must_use]
pub fn below_sub_path<'a>(uri: &'a Uri, base: &BaseUrl) -> Option<&'a str> {
    let first_segment = base.path().split('/').nth(1)?;
    if OWN_SEGMENTS.contains(&first_segment) || is_plain_call(uri.path()) {
        return None;
    }

    let rest = uri.path_and_query()?.as_str().strip_prefix(base.path())?;
    let is_at_boundary = rest.is_empty() || rest.starts_with(['/', '?']);
    is_at_boundary.then_some(rest)
}

/// Whether a path is that of a plain call, such as `/api/users/put`.
///
/// A proxy can also serve the node below the sub-path `/api`, and forward that prefix. The next segment tells
/// the two apart: no other route begins with the noun of a plain call. The server API refuses to declare a
/// call whose noun is missing here.
#[must_use]
pub fn is_plain_call(path: &str) -> bool {
    const NOUNS: [&str; 9] =
        ["users", "conversations", "messages", "pins", "files", "rooms", "usage", "polls", "cards"];
    let noun = path.strip_prefix("/api/").and_then(|name| name.split_once('/'));
    noun.is_some_and(|(noun, _)| NOUNS.contains(&noun))
}
