//! Clients that violate the protocol, forge credentials, exceed limits or do not respond. Other clients must not be affected.

mod endpoints;
mod frames;
mod limits;
mod polling;
mod slow_clients;
mod slow_lines;
mod sockets;
mod tokens;
