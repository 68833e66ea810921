//! Which destinations a request may have. All functions are pure.
//!
//! A URL from a user must not reach the operator's own network. [`check_url`] looks at the text, and
//! [`check_addresses`] at the result of name resolution. The client connects only to addresses that it has
//! checked.

use crate::Options;
use http::{Uri, uri::Scheme};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// Why a destination is not allowed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Forbidden {
    /// The URL has no host, an invalid port or another scheme.
    #[error("the URL must start with http:// or https:// and have a valid host and port")]
    Malformed,
    /// The URL has a user name or a password.
    #[error("the URL must not have a user name or a password")]
    Credentials,
    /// The URL is plain HTTP.
    #[error("the URL must start with https://")]
    NotHttps,
    /// The host is, or resolves to, an address that is not public.
    #[error("the host does not have a public address")]
    NotPublic,
}

/// IPv4 networks that are not reachable on the internet, from IANA's special-purpose address registry.
const SPECIAL_V4: [([u8; 4], u32); 14] = [
    ([0, 0, 0, 0], 8),
    ([10, 0, 0, 0], 8),
    ([100, 64, 0, 0], 10),
    ([127, 0, 0, 0], 8),
    ([169, 254, 0, 0], 16),
    ([172, 16, 0, 0], 12),
    ([192, 0, 0, 0], 24),
    ([192, 0, 2, 0], 24),
    ([192, 88, 99, 0], 24),
    ([192, 168, 0, 0], 16),
    ([198, 18, 0, 0], 15),
    ([198, 51, 100, 0], 24),
    ([203, 0, 113, 0], 24),
    // Multicast, reserved and broadcast.
    ([224, 0, 0, 0], 3),
];

/// Whether `address` is a unicast address of the public internet.
pub fn is_public(address: IpAddr) -> bool {
    match reached(address) {
        IpAddr::V4(address) => is_public_v4(address),
        IpAddr::V6(address) => is_public_v6(address),
    }
}

/// IPv4-mapped and NAT64 addresses end with the IPv4 address that they reach.
fn reached(address: IpAddr) -> IpAddr {
    let IpAddr::V6(long) = address else { return address };
    match long.segments() {
        [0, 0, 0, 0, 0, 0xffff, ..] | [0x64, 0xff9b, 0, 0, 0, 0, ..] => {
            Ipv4Addr::from_bits(long.to_bits() as u32).into()
        }
        _ => address,
    }
}

fn is_public_v4(address: Ipv4Addr) -> bool {
    let inside = |&(network, prefix): &([u8; 4], u32)| {
        (address.to_bits() ^ u32::from_be_bytes(network)) >> (32 - prefix) == 0
    };
    !SPECIAL_V4.iter().any(inside)
}

fn is_public_v6(address: Ipv6Addr) -> bool {
    match address.segments() {
        // Protocol assignments with Teredo, documentation, and 6to4.
        [0x2001, 0..0x200 | 0xdb8, ..] | [0x3fff, 0..0x1000, ..] | [0x2002, ..] => false,
        // Global unicast is 2000::/3.
        [first, ..] => first & 0xe000 == 0x2000,
    }
}

/// The host of `url`, without the brackets of an IPv6 address.
pub(crate) fn host(url: &Uri) -> &str {
    url.host().unwrap_or_default().trim_start_matches('[').trim_end_matches(']')
}

/// The port of `url`, or that of its scheme.
pub(crate) fn port(url: &Uri) -> u16 {
    url.port_u16().unwrap_or(if is_https(url) { 443 } else { 80 })
}

pub(crate) fn is_https(url: &Uri) -> bool {
    url.scheme() == Some(&Scheme::HTTPS)
}

/// Whether the host of `url` is `localhost` or a loopback address.
pub(crate) fn is_loopback(url: &Uri) -> bool {
    let host = host(url);
    host.eq_ignore_ascii_case("localhost") || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

/// Whether `url` may reach only public addresses.
pub(crate) fn is_restricted(url: &Uri, options: &Options) -> bool {
    if !options.public_only {
        return false;
    }
    let written = url.host().unwrap_or_default();
    let with_port = format!("{written}:{}", port(url));
    let names = [host(url), written, with_port.as_str()];
    !options.allow_hosts.iter().any(|allowed| names.iter().any(|name| allowed.eq_ignore_ascii_case(name)))
}

/// Checks what can be known of a destination without name resolution.
///
/// # Errors
/// If a client with these options would not send to `url`.
pub fn check_url(url: &Uri, options: &Options) -> Result<(), Forbidden> {
    let authority = url.authority().ok_or(Forbidden::Malformed)?;
    if authority.as_str().contains('@') {
        return Err(Forbidden::Credentials);
    }
    let invalid_port = authority.port_u16().is_none() && authority.as_str() != authority.host();
    if !matches!(url.scheme_str(), Some("http" | "https")) || host(url).is_empty() || invalid_port {
        return Err(Forbidden::Malformed);
    }

    if !is_restricted(url, options) {
        return Ok(());
    }
    if !is_https(url) {
        return Err(Forbidden::NotHttps);
    }
    if is_loopback(url) || host(url).parse::<IpAddr>().is_ok_and(|ip| !is_public(ip)) {
        return Err(Forbidden::NotPublic);
    }
    Ok(())
}

/// Checks the addresses to which the host of `url` has resolved.
///
/// # Errors
/// If `url` may reach only public addresses, and any of `addresses` is not public, or is refused.
pub fn check_addresses(url: &Uri, addresses: &[IpAddr], options: &Options) -> Result<(), Forbidden> {
    let is_refused =
        |address| options.refused_addresses.iter().any(|refused| reached(*refused) == reached(address));
    let is_allowed = |address: &IpAddr| is_public(*address) && !is_refused(*address);
    if is_restricted(url, options) && !addresses.iter().all(is_allowed) {
        return Err(Forbidden::NotPublic);
    }
    Ok(())
}

#[cfg(test)]
mod tests;
