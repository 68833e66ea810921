//! Checks the amendments and the pieces of streamed messages that clients send.

use super::{
    errors::{ClientError, Code},
    protocol::Response,
    session::Session,
};
use crate::{
    amendments::{check_emoji, check_keys},
    log::Amend,
    model::{Content, Conversation, MessageId},
    replica::{self, Caller, Input, NewPiece, Outgoing, Refused, Request},
    streams,
};
use std::sync::Arc;

pub(super) fn amend(
    session: &Session,
    conversation: Conversation,
    id: Option<MessageId>,
    change: Amend,
) -> Result<Request, ClientError> {
    let id = match (id, &change) {
        (Some(id), _) => id,
        (None, Amend::Clear) => MessageId::last_at(session.hub.now()),
        (None, _) => return Err(ClientError::field("id", "is missing")),
    };
    match &change {
        Amend::Reaction(emoji, _) => check_emoji(emoji).map_err(|why| ClientError::field("emoji", why))?,
        Amend::Expansion(keys) => check_keys(keys).map_err(|why| ClientError::field("expansion", why))?,
        _ => {}
    }
    Ok(Request::Amend { conversation, id, change })
}

/// Passes an edit through the same filters as a new message. The state machine answers it.
pub(super) async fn edit(
    session: Arc<Session>,
    r: u64,
    conversation: Conversation,
    id: MessageId,
    content: Content,
) -> Result<Option<Response>, ClientError> {
    let (user, caller) = (session.client.user.clone(), Caller::Session(session.id, r));
    let (by, which) = (user.clone(), conversation.clone());
    let target = session.hub.read(move |view| replica::target(view, caller, &by, &which, id)).await?;
    let _target = target.ok_or_else(|| ClientError::from(&Refused::NoMessage))?;
    let request = Request::Amend { conversation, id, change: Amend::Edit(content) };
    session
        .hub
        .submit(vec![Input::Request(caller, user, request)])
        .await
        .map_err(|why| ClientError::from(&why))?;
    Ok(None)
}

pub(super) fn piece(
    session: &Session,
    message: Outgoing,
    seq: u32,
    text: Arc<str>,
    whole: bool,
) -> Result<Request, ClientError> {
    if seq == 0 {
        return Err(ClientError::field("seq", "must be 1 or more"));
    }
    if streams::text(&message.content).is_none() {
        return Err(ClientError::new(Code::BadFrame, "content must be a JSON object"));
    }
    let id = MessageId::of(&session.client.user, message.cid);
    let max_content = session.edge.config.limits.content - streams::OVERHEAD;
    Ok(Request::Piece(Box::new(NewPiece { id, message: Some(message), seq, text, whole, max_content })))
}
