//! Networks in the configuration.

use ipnet::IpNet;
use std::net::IpAddr;

/// Parses an entry of `proxy.trusted`: an IP address, or a network such as `10.0.0.0/8`.
#[must_use]
pub fn parse_network(text: &str) -> Option<IpNet> {
    text.parse().ok().or_else(|| Some(text.parse::<IpAddr>().ok()?.to_canonical().into()))
}
