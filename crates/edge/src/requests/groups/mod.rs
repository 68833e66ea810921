//! Requests about groups and discussions.

pub(super) mod discussions;
pub(super) mod joining;
pub(super) mod lists;
pub(super) mod readers;

use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::{
    log::GroupKey,
    model::{Conversation, Timestamp, UserKey},
    read::names,
    replica::{Answer, Request},
};
use std::sync::Arc;

/// The id of a discussion is this prefix and a ULID.
const DISCUSSION_PREFIX: &str = "d-";
/// Longest name of a group, in bytes.
const MAX_NAME: usize = 256;

type Result<T = Response, E = ClientError> = std::result::Result<T, E>;

/// The key of a group or discussion.
fn key(session: &Session, group: &Conversation) -> Result<GroupKey> {
    let key = session.client.user.sibling(&group.target).map_err(|bad| ClientError::field("target", bad))?;
    Ok(GroupKey::new(group.kind, key))
}

/// Passes requests to the state machine. Fails with the first refusal.
async fn call(session: &Session, requests: Vec<(UserKey, Request)>) -> Result {
    for answer in session.hub.call_all(requests).await {
        answer.map_err(|why| ClientError::from(&why))?;
    }
    Ok(Response::Answer(Answer::Done))
}

/// Submits `requests` together with a record that the user has chosen this name for the group. If the user's
/// data is erased later, the record tells which name has to be erased too.
///
/// The record and the requests go in one call. If they were separate, a refused rename would overwrite the
/// record of the current name.
async fn call_naming(
    session: &Session,
    group: &GroupKey,
    name: &str,
    mut requests: Vec<(UserKey, Request)>,
) -> Result {
    let user = &session.client.user;
    let (key, value) = names::authorship(user, group, name);
    requests.insert(0, (user.clone(), Request::Set { key, value, replaces: Timestamp::ZERO }));
    call(session, requests).await
}

fn managed_by_application() -> ClientError {
    ClientError::new(Code::NotAllowed, "only the application can change this group")
}

pub(crate) fn not_member() -> ClientError {
    ClientError::new(Code::NotMember, "the user is not a member of the group")
}

/// Checks that a conversation is a group or a discussion.
pub(super) fn group_or_discussion(conversation: Conversation) -> Result<Conversation, ClientError> {
    if !conversation.kind.has_stored_members() {
        return Err(ClientError::field("kind", "must be 2 or 3"));
    }
    Ok(conversation)
}

/// Checks the name of a group.
pub(super) fn group_name(name: Arc<str>) -> Result<Arc<str>, ClientError> {
    if name.trim().is_empty() || name.len() > MAX_NAME || name.chars().any(char::is_control) {
        let why = format_args!("must be 1 to {MAX_NAME} bytes without control characters");
        return Err(ClientError::field("name", why));
    }
    Ok(name)
}
