//! What the edge, the server API and the features need from features: a trait for each, and the types in its
//! methods.
//!
//! The node connects each trait to its implementation. A change within a feature therefore recompiles neither
//! the edge nor another feature.

pub mod broadcasts;
pub mod files;
pub mod previews;
pub mod push;
pub mod search;
pub mod sign_in;
pub mod webhooks;
pub mod words;
