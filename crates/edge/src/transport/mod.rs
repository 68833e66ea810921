//! How frames travel: HTTP routes, WebSocket and long polling.

pub mod http;
pub(crate) mod poll_routes;
pub mod polling;
pub mod websocket;
