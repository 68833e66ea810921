//! How frames travel: HTTP routes, WebSocket and long polling.

pub mod http;
pub mod polling;
pub mod websocket;
