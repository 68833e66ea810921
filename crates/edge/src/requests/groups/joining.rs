//! Users join and leave a group that the application manages.

use super::{DISCUSSION_PREFIX, Result, call, call_naming, key, managed_by_application};
use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    requests::contacts::hosted,
    session::Session,
};
use hongyan_core::{
    log::GroupKey,
    model::{Conversation, MessageId, UserKey},
    read,
    replica::{Answer, Request},
};
use hongyan_hub::Initiator;
use std::sync::Arc;

/// Joins a group that the application manages. If the group has no name yet, it gets `name`.
pub(crate) async fn join(
    session: Arc<Session>,
    group: Conversation,
    users: Vec<UserKey>,
    name: Option<Arc<str>>,
) -> Result {
    let key = key(&session, &group)?;
    join_group(&session, &key, &users).await?;

    if let Some(name) = name {
        let group = key.clone();
        if session.hub.read(move |view| read::group_name(view, &group)).await?.is_none() {
            call_naming(&session, &key, &name, Vec::new()).await?;
            session.hub.rename_group(&key, name).await?;
        }
    }
    Ok(Response::Answer(Answer::Done))
}

/// Fails unless `users` is just the session's user, and users may join and leave groups themselves.
fn check_self_service(session: &Session, users: &[UserKey]) -> Result<()> {
    let user = &session.client.user;
    if users != [user.clone()] {
        return Err(managed_by_application());
    }
    if !session.edge.config.groups.client_join {
        let why = "users cannot join or leave groups themselves (groups.client_join)";
        return Err(ClientError::new(Code::NotAllowed, why));
    }
    Ok(())
}

async fn join_group(session: &Arc<Session>, key: &GroupKey, users: &[UserKey]) -> Result<()> {
    check_self_service(session, users)?;
    if let Some(group) = hosted::read_group(session, key).await? {
        return hosted::join_open_group(session, key, &group).await;
    }

    let user = &session.client.user;
    check_joinable(session, key).await?;
    call(session, vec![(user.clone(), Request::MayJoin)]).await?;

    // A user who is a member only because of an import is not added again. Such a membership ends if the
    // import is withdrawn, and only the back end may make it permanent.
    let group = key.conversation();
    let member = user.clone();
    let membership = session.hub.read(move |view| view.store.member(group, member.id())).await?;
    if !membership.is_only_imported() {
        let initiator = Initiator::silent(user.app());
        session.hub.add_members(&initiator, key, users, session.edge.config.groups.max_members).await?;
    }
    Ok(())
}

pub(super) async fn leave_group(session: &Arc<Session>, key: &GroupKey, users: &[UserKey]) -> Result {
    check_self_service(session, users)?;
    if hosted::read_group(session, key).await?.is_some() {
        hosted::leave_group(session, key).await?;
    } else {
        session.hub.remove_members(&Initiator::silent(session.client.user.app()), key, users).await?;
    }
    Ok(Response::Answer(Answer::Done))
}

/// Fails if users cannot join this group without an owner by themselves.
async fn check_joinable(session: &Session, key: &GroupKey) -> Result<()> {
    // In a public app, a stranger could guess the id of a group, and join it while the back end's call
    // `group/prepare` is still setting it up.
    if session.rights().policy().is_public {
        let why = "under the policy public, only the application adds users to a group without an owner";
        return Err(ClientError::new(Code::NotAllowed, why));
    }

    let group = key.clone();
    let read =
        session.hub.read(move |view| Ok((read::group_exists(view, &group)?, read::subject(view, &group)?)));
    let (exists, subject) = read.await?;
    // The back end sets the subject, and chooses the members of such a group.
    if subject.is_some() {
        return Err(managed_by_application());
    }

    // A new group with the id of a discussion could hide that discussion from the back end, even if the user
    // creates the discussion only later.
    let is_reserved =
        key.key.id().strip_prefix(DISCUSSION_PREFIX).is_some_and(|id| id.parse::<MessageId>().is_ok());
    if is_reserved && !exists {
        let why = "this is the id of a discussion, which users join by invitation";
        return Err(ClientError::new(Code::NotAllowed, why));
    }
    Ok(())
}
