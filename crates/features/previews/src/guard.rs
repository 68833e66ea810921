//! Keeps an HTTP client that reaches only public addresses, and none of a node of the cluster.
//!
//! A node's address can be public, and a firewall often trusts requests from it. These addresses count as
//! those of nodes: all of this machine's interfaces, and those of the names by which clients and peers reach
//! any node.

use crate::metrics::Failure;
use futures_util::future::join_all;
use hongyan_config::Config;
use hongyan_http_client::{Client, Options, http::Uri};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::Mutex;

/// The addresses of nodes are looked up again after this time.
const MAX_AGE: Duration = Duration::from_secs(60);
/// The time for looking up the name of a node.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// The addresses of each host of a node.
type Hosts = BTreeMap<String, Vec<IpAddr>>;

pub struct Guard {
    /// The configured hosts of this node.
    own_hosts: Vec<String>,
    known: Mutex<Option<Known>>,
}

struct Known {
    at: Instant,
    hosts: Hosts,
    client: Client,
}

impl Guard {
    pub fn new(config: &Config) -> Self {
        let places = [&config.mesh.public_url, &config.mesh.advertise].into_iter().chain(&config.tls.domains);
        Self { own_hosts: places.filter_map(|place| host_of(place)).collect(), known: Mutex::default() }
    }

    /// The client. `peers` are the URLs and the addresses of the other nodes.
    pub async fn client(&self, peers: &[Arc<str>]) -> Result<Client, Failure> {
        let of_peers = peers.iter().filter_map(|place| host_of(place));
        let names: BTreeSet<_> = of_peers.chain(self.own_hosts.iter().cloned()).collect();

        let mut known = self.known.lock().await;
        if let Some(known) = &*known
            && known.at.elapsed() < MAX_AGE
            && known.hosts.keys().eq(&names)
        {
            return Ok(known.client.clone());
        }

        let earlier = known.as_ref().map(|known| &known.hosts);
        let hosts: Hosts =
            join_all(names.into_iter().map(|name| look_up(name, earlier))).await.into_iter().collect();
        let interfaces = if_addrs::get_if_addrs().map_err(|_| Failure::Forbidden)?;
        let local = interfaces.iter().map(if_addrs::Interface::ip);

        // A proxy gets the checked address, not the name, so the same rules hold behind it.
        let client = Client::new(Options {
            public_only: true,
            refused_addresses: local.chain(hosts.values().flatten().copied()).collect(),
            use_proxy: true,
            closes_connections: true,
            ..Options::default()
        });
        *known = Some(Known { at: Instant::now(), hosts, client: client.clone() });
        Ok(client)
    }
}

/// Resolves `host`. If the lookup fails, returns the host's addresses from `earlier`.
async fn look_up(host: String, earlier: Option<&Hosts>) -> (String, Vec<IpAddr>) {
    let lookup = tokio::net::lookup_host((host.clone(), 0));
    let addresses = match tokio::time::timeout(LOOKUP_TIMEOUT, lookup).await {
        Ok(Ok(found)) => found.map(|address| address.ip()).collect(),
        Ok(Err(_)) | Err(_) => earlier.and_then(|hosts| hosts.get(&host)).cloned().unwrap_or_default(),
    };
    (host, addresses)
}

/// The host of a URL, or of a name or an address with an optional port.
fn host_of(place: &str) -> Option<String> {
    let uri: Uri = place.parse().ok()?;
    Some(uri.host()?.trim_matches(['[', ']']).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_host_is_found_in_each_kind_of_setting() {
        for place in ["https://chat.example:8443/im", "chat.example:7000", "chat.example"] {
            assert_eq!(host_of(place).as_deref(), Some("chat.example"), "{place}");
        }
        assert_eq!(host_of("[2a00::1]:7000").as_deref(), Some("2a00::1"));
        assert_eq!(host_of(""), None);
    }
}
