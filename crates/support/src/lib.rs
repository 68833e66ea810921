//! Small tools that several of Hongyan's crates use.

pub mod calendar;
pub mod disk;
pub mod files;
pub mod json_strings;
pub mod listen;
pub mod metrics;
pub mod names;
pub mod output;
pub mod pace;
pub mod permits;
pub mod subprocess;
pub mod text;
pub mod throttle;
pub mod token_bucket;

#[cfg(test)]
mod tests;

/// The arguments are invalid.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct UsageError(pub String);
