//! Hongyan (鸿雁): self-hosted instant messaging.
//!
//! `ARCHITECTURE.md` explains the design. `hongyan-core` contains the state machine of a node, `hongyan-store` the embedded
//! store. This crate connects them to clients, back ends and other nodes.

pub mod admin;
pub mod amendments;
pub mod api;
pub mod apps;
pub mod attributes;
pub mod broadcasts;
pub mod calls;
pub mod certificate;
pub mod cli;
pub mod config;
pub mod connections;
pub mod edge;
pub mod erasure;
pub mod export;
pub mod files;
pub mod follow;
pub mod guide;
pub mod hub;
pub mod interfaces;
pub mod json_strings;
pub mod logging;
pub mod message_logs;
pub mod metrics;
pub mod node;
pub mod public;
pub mod push;
pub mod recalls;
pub mod search;
mod services;
pub mod signin;
pub mod streams;
pub mod supervisor;
pub mod webhooks;
pub mod why;
pub mod words;

pub use services::server_api;

pub use hongyan_core::{
    access, account, discussion, log, model, notification, read, replica, signature, store, token,
};
pub use hongyan_mesh as mesh;
pub use hongyan_support::listen;
