//! Marks conversations as read, and removes them from the list. Both write a read mark.

use super::{
    amendments,
    frame::Call,
    history::{self, MAX_COUNT},
    link::{Link, Reply, conversation, first_id},
    schema::{ListQuery, Removal, Removals},
    status::Failure,
};
use hongyan_core::{
    log::Vector,
    model::{Conversation, Kind, MessageId},
    read::Direction,
};
use hongyan_edge::protocol::{ClientRequest, ConversationRequest};

/// Most conversations or messages that a request names.
pub const MAX_CHANGES: usize = 100;

/// The conversations that a client has named.
pub fn named(all: &[Removal]) -> Result<Vec<Conversation>, Failure> {
    if all.len() > MAX_CHANGES {
        return Err(Failure::INVALID);
    }
    all.iter().map(|removal| conversation(removal.kind, &removal.target_id)).collect()
}

/// Removes the conversation that is the target of the query.
pub async fn remove(link: &Link, call: &Call) -> Reply {
    // The kind is the first or the second field, depending on the version.
    let kind = match link.dialect.decode::<Removal>(&call.payload) {
        Ok(removal) => removal.kind,
        Err(_) => link.dialect.decode::<ListQuery>(&call.payload)?.kind,
    };
    remove_from_list(link, conversation(kind, &call.target)?).await?;
    Ok(Vec::new())
}

pub async fn remove_many(link: &Link, call: &Call) -> Reply {
    let Removals { relation, clean_msg } = link.dialect.decode(&call.payload)?;
    for conversation in named(&relation)? {
        remove_from_list(link, conversation.clone()).await?;
        if clean_msg {
            amendments::clear_until(link, conversation, 0).await?;
        }
    }
    Ok(Vec::new())
}

/// Marks the messages up to `time` as read. The other user of a private conversation gets a receipt for
/// `newest`.
pub async fn mark_read(
    link: &Link,
    conversation: Conversation,
    time: i64,
    newest: Option<MessageId>,
) -> Result<(), Failure> {
    let upto = covering_vector(link, &conversation, time).await?;
    let kind = conversation.kind;
    write_mark(
        link,
        kind,
        ConversationRequest::Read { conversation, upto: Some(upto), newest, removed: false },
    )
    .await
}

/// Marks all messages as read, and hides the conversation.
async fn remove_from_list(link: &Link, conversation: Conversation) -> Result<(), Failure> {
    let upto = covering_vector(link, &conversation, i64::MAX).await?;
    let kind = conversation.kind;
    write_mark(
        link,
        kind,
        ConversationRequest::Read { conversation, upto: Some(upto), newest: None, removed: true },
    )
    .await
}

/// Makes the request for a read mark in a conversation of this kind.
async fn write_mark(link: &Link, kind: Kind, request: ConversationRequest) -> Result<(), Failure> {
    let written = link.call(ClientRequest::Conversations(request)).await;
    written.map(drop).map_err(|error| Failure::of(&error, kind))
}

/// A version vector that covers the messages of a conversation up to `time`. Clients name a time, but read
/// marks are vectors.
///
/// The browser's cursor, the vector of what it has received, is enough if it covers the newest message and
/// that message is not after `time`. In all other cases, the last page of messages up to `time` is read and
/// added.
async fn covering_vector(link: &Link, conversation: &Conversation, time: i64) -> Result<Vector, Failure> {
    let device = link.tap.lock().inbox.device.clone();
    let cursor = device.and_then(|device| device.cursor());
    let last = history::read(link, conversation, Direction::Before(MessageId::MAX), 1).await?;

    // The browser's cursor would also cover the messages after `time`, if there are any.
    let has_later = last.messages.iter().any(|item| history::time(item) > time);
    let mut upto = if has_later { Vector::default() } else { cursor.unwrap_or_default() };

    if has_later || last.messages.iter().any(|item| !upto.covers(item.id)) {
        let before = Direction::Before(first_id(time.saturating_add(1)));
        for item in history::read(link, conversation, before, MAX_COUNT).await?.messages {
            upto.add(item.id);
        }
    }
    Ok(upto)
}
