//! Checks the `hy:` fields of the messages, streams and edits of clients, in both protocols
//! ([`hongyan_core::interactive`]).
//!
//! The check runs after the sensitive words and masks, and before the webhook `before_send`.

use super::answers;
use crate::{protocol::errors::ClientError, session::Session};
use hongyan_core::{
    interactive::{Fields, answer},
    model::Content,
    replica::Outgoing,
};

/// How a client writes a content.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Writing {
    /// As a message.
    Send,
    /// As the beginning of a streamed message.
    Stream,
    /// As the new content of a stored message.
    Edit,
}

/// Whether a content has to pass [`check`].
pub(super) fn needs_check(content: &Content) -> bool {
    Fields::of(content).is_some()
}

/// Whether a content claims to answer a card.
pub(super) fn has_answer(content: &Content) -> bool {
    Fields::of(content).is_some_and(|fields| fields.has(answer::FIELD))
}

/// Refuses or rewrites the message of the request `r`.
pub(super) async fn check(
    session: &Session,
    r: u64,
    writing: Writing,
    message: &mut Outgoing,
) -> Result<(), ClientError> {
    let content = message.content.clone();
    let Some(fields) = Fields::of(&content) else { return Ok(()) };

    if let Some(field) = fields.get(answer::FIELD) {
        return match writing {
            Writing::Send => answers::rewrite(session, r, field, message).await,
            Writing::Stream | Writing::Edit => {
                Err(ClientError::field(answer::FIELD, "cannot be part of a stream or an edit"))
            }
        };
    }
    super::previews::check(session, r, message)
}
