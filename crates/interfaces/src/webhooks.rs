//! The webhooks for sessions and for the texts of clients.

use async_trait::async_trait;
use hongyan_core::{
    log::GroupKey,
    model::{Conversation, UserKey},
    replica::{Outgoing, SessionId},
};
use std::{net::IpAddr, sync::Arc};

/// The back ends of apps.
#[async_trait]
pub trait BackEnds: Send + Sync {
    /// Whether the app has the webhook `before_send`.
    fn checks_messages(&self, app: &str) -> bool;

    /// Whether `before_send` also gets the texts that are not messages, such as the names of groups.
    fn checks_texts(&self, app: &str) -> bool;

    /// Whether the user's waiting events have used up one user's share of a queue.
    fn has_backlog(&self, user: &UserKey) -> bool;

    /// Waits while the user's next change of a chatroom or hosted group would delay the events of its other
    /// members.
    async fn wait_for_turn(&self, user: &UserKey, group: &GroupKey);

    /// Asks about a message of a client, and applies the changes of the back end.
    async fn before_send(
        &self,
        from: &UserKey,
        address: IpAddr,
        message: &mut Outgoing,
    ) -> Result<(), Rejected>;

    /// Passes a text to `before_send` as if it were a message of this class. Returns the text to use.
    async fn before_text(
        &self,
        from: &UserKey,
        address: IpAddr,
        conversation: Option<&Conversation>,
        class: &str,
        text: &str,
    ) -> Result<Arc<str>, Rejected>;

    /// Reports that a session has begun. Does not block.
    fn session_began(&self, id: SessionId, user: &UserKey, address: IpAddr);

    /// Reports that a session has ended.
    fn session_ended(&self, id: SessionId, end: SessionEnd);
}

/// How a session has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionEnd {
    /// The client has ended it on purpose.
    LoggedOut,
    /// The connection was lost, or the server has closed it.
    Disconnected,
}

/// Why a message may not be sent. The text is for its sender.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Rejected {
    /// The back end has refused it with these words.
    #[error("{0}")]
    Explained(String),
    /// The back end has refused it without a reason.
    #[error("{0}")]
    Refused(String),
    /// The back end has given no valid answer.
    #[error("the application's server cannot check the message at the moment; try again later")]
    Unchecked,
    /// The back end was not asked. The client can send it again.
    #[error("too many messages wait for the application's server")]
    Busy,
}
