//! Expansions of messages, and deleting messages for oneself.
//!
//! In the vendor's protocol, a change of an expansion is a command in the conversation. Here it is an
//! amendment.

use super::{
    conversations::MAX_CHANGES,
    frame::Call,
    link::{Link, Reply, conversation},
    schema::{Clearing, Clearings, Deletion},
    status::Failure,
};
use hongyan_core::{
    amendments::check_keys,
    log::{Amend, Keys},
    model::{Conversation, Kind, MessageId, Timestamp},
};
use hongyan_edge::{
    protocol::{ClientRequest, MessageRequest},
    requests::texts,
};
use serde::Deserialize;
use std::{collections::BTreeMap, sync::Arc};

/// How far in the future a time for clearing messages can be, in milliseconds. A later time cannot be that of
/// a message, so it clears all messages.
const MAX_AHEAD: i64 = 5_000;

/// The content of the command that changes an expansion.
#[derive(Deserialize)]
struct Command {
    mid: String,
    put: Option<BTreeMap<Arc<str>, Arc<str>>>,
    del: Option<Vec<Arc<str>>>,
}

/// A value of the expansion that is sent with a message.
#[derive(Deserialize)]
struct Initial {
    v: Arc<str>,
}

fn checked(keys: Keys) -> Result<Keys, Failure> {
    check_keys(&keys).map(|()| keys).map_err(|_| Failure::BAD_EXPANSION)
}

/// Parses a command that changes an expansion. Returns the message's id as the client has written it, and the
/// changed keys.
pub fn parse_command(content: &str) -> Result<(String, Keys), Failure> {
    let Command { mid, put, del } = serde_json::from_str(content).map_err(|_| Failure::BAD_EXPANSION)?;
    let put = put.into_iter().flatten().map(|(key, value)| (key, Some(value)));
    let keys = put.chain(del.into_iter().flatten().map(|key| (key, None))).collect();
    Ok((mid, checked(keys)?))
}

/// The expansion that is sent with a message, if it has keys. A sensitive word in it refuses the message
/// before that is sent.
pub fn parse_initial(link: &Link, text: &str) -> Result<Option<Keys>, Failure> {
    if text.is_empty() {
        return Ok(None);
    }
    let values: BTreeMap<Arc<str>, Initial> =
        serde_json::from_str(text).map_err(|_| Failure::BAD_EXPANSION)?;
    let is_blocked = |text: &str| texts::key(&link.session, text).is_err();
    if values.iter().any(|(key, value)| is_blocked(key) || is_blocked(&value.v)) {
        return Err(Failure::SENSITIVE);
    }
    let keys: Keys = values.into_iter().map(|(key, value)| (key, Some(value.v))).collect();
    if keys.is_empty() {
        return Ok(None);
    }
    checked(keys).map(Some)
}

pub async fn amend(
    link: &Link,
    conversation: Conversation,
    id: Option<MessageId>,
    change: Amend,
) -> Result<(), Failure> {
    let kind = conversation.kind;
    let amended = link.call(ClientRequest::Messages(MessageRequest::Amend(conversation, id, change))).await;
    amended.map(drop).map_err(|error| Failure::of_amendment(&error, kind))
}

/// Deletes messages for the user.
pub async fn delete(link: &Link, call: &Call) -> Reply {
    let Deletion { kind, conversation_id, msgs } = link.dialect.decode(&call.payload)?;
    let conversation = conversation(kind, &conversation_id)?;
    if msgs.len() > MAX_CHANGES {
        return Err(Failure::INVALID);
    }
    let mut ids = Vec::new();
    for message in msgs {
        ids.push(link.message_id(&conversation, &message.msg_id).await?.ok_or(Failure::INVALID)?);
    }
    for id in ids {
        amend(link, conversation.clone(), Some(id), Amend::Hide).await?;
    }
    Ok(Vec::new())
}

/// Deletes the messages up to `time` for the user, or all of them if `time` is 0, negative, or more than
/// [`MAX_AHEAD`] in the future.
pub async fn clear_until(link: &Link, conversation: Conversation, time: i64) -> Result<(), Failure> {
    let is_time = (1..=link.now() + MAX_AHEAD).contains(&time);
    let last = is_time.then(|| MessageId::last_at(Timestamp::from_millis(time as u64)));
    amend(link, conversation, last, Amend::Clear).await
}

pub async fn clear(link: &Link, call: &Call, kind: Kind) -> Reply {
    let Clearing { target_id, data_time, .. } = link.dialect.decode(&call.payload)?;
    clear_until(link, conversation(kind.number().into(), &target_id)?, data_time).await?;
    Ok(Vec::new())
}

pub async fn clear_many(link: &Link, call: &Call) -> Reply {
    let Clearings { input } = link.dialect.decode(&call.payload)?;
    if input.len() > MAX_CHANGES {
        return Err(Failure::INVALID);
    }
    for Clearing { target_id, data_time, conversation_type } in input {
        clear_until(link, conversation(conversation_type, &target_id)?, data_time).await?;
    }
    Ok(Vec::new())
}
