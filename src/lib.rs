//! Hongyan (鸿雁): self-hosted instant messaging.
//!
//! `ARCHITECTURE.md` explains the design. `hongyan-core` contains the state machine of a node, `hongyan-store` the embedded
//! store. This crate connects them to clients, back ends and other nodes.

pub mod admin;
mod assets;
pub mod certificate;
pub mod cli;
pub mod node;
mod services;
pub mod why;

pub use services::server_api;
