//! The network address of a client.

use axum::{extract::FromRequestParts, http::request::Parts};
use hongyan_http_server::public::Caller;
use std::{
    convert::Infallible,
    net::{IpAddr, Ipv4Addr, SocketAddr},
};

/// The remote address of a connection. The listener adds it to every request.
#[derive(Clone, Copy, Debug)]
pub struct PeerAddress(pub SocketAddr);

/// Extracts the client's address from a request.
pub struct ClientAddress(pub IpAddr);

impl<S: Sync> FromRequestParts<S> for ClientAddress {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _state: &S) -> Result<Self, Infallible> {
        let peer = || parts.extensions.get::<PeerAddress>().map(|peer| peer.0.ip());
        let address = parts.extensions.get::<Caller>().map(|caller| caller.address).or_else(peer);
        Ok(Self(address.unwrap_or(Ipv4Addr::UNSPECIFIED.into())))
    }
}
