//! Reads the replies to messages, and their counts.

use super::reads::{as_reader, page_bytes};
use crate::{
    protocol::{Response, errors::ClientError},
    requests::Result,
    session::Session,
};
use hongyan_core::{
    model::{Conversation, MessageId},
    read::{self, Direction, Shown},
};
use std::sync::Arc;

/// Most messages of one `reply_counts`: as many as a page of the history has.
const MAX_IDS: usize = 100;

pub(super) async fn counts(session: Arc<Session>, conversation: Conversation, ids: Vec<MessageId>) -> Result {
    if ids.len() > MAX_IDS {
        return Err(ClientError::field("ids", format_args!("has {} ids, the limit is {MAX_IDS}", ids.len())));
    }

    let response = as_reader(&session, conversation, move |view, id, reader| {
        read::reply_counts(view, id, reader, ids).map(Response::ReplyCounts)
    });
    response.await
}

pub(super) async fn page(
    session: Arc<Session>,
    conversation: Conversation,
    root: MessageId,
    direction: Direction,
    limit: usize,
) -> Result {
    let bytes = page_bytes(&session);
    let response = as_reader(&session, conversation, move |view, id, reader| {
        let page = read::replies_to(view, id, root, reader, direction, limit, bytes)?;
        let count = read::reply_counts(view, id, reader, [root])?.remove(&root).unwrap_or_default();
        let root = Shown::new(view).message(id, reader, root)?;
        Ok(Response::Replies { root, page, count })
    });
    response.await
}
