//! The traits for an adapter of another client protocol. The adapter acts as a native client in an ordinary
//! session of the edge.

use super::{
    Edge,
    protocol::{
        ServerFrame,
        errors::ClientError,
        polling::{PollRequest, PollResponse},
    },
};
use async_trait::async_trait;
use hongyan_core::{model::UserKey, read::GroupLimits};

/// What the sessions of another protocol share on a node.
#[async_trait]
pub trait Adapter: Send + Sync {
    /// Whether one of the adapter's polling sessions has this secret.
    fn has_poll(&self, sid: &str) -> bool;

    /// Processes a request for such a session.
    async fn poll(&self, request: PollRequest) -> Result<PollResponse, ClientError>;

    /// Does its regular work. The edge calls it every few seconds. Must not block.
    fn tick(&self, edge: &Edge);
}

/// Receives the frames for a client in place of the session's outbox, so that the adapter can convert them.
pub trait Tap: Send + Sync {
    /// Takes a frame for `user`. The session is locked during the call.
    fn receive(&self, user: &UserKey, frame: &ServerFrame<'_>);

    /// How many missed messages of groups the client gets.
    fn group_limits(&self) -> GroupLimits;
}
