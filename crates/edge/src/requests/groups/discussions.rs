//! Creates and changes discussions. Their members get a notice of each change, as a message.

use super::{DISCUSSION_PREFIX, Result, call, call_naming, joining, key, managed_by_application};
use crate::{
    protocol::{Response, errors::ClientError},
    requests::{strangers, texts},
    session::Session,
};
use hongyan_core::{
    discussion::{self, Change, Discussion},
    log::GroupKey,
    model::{Conversation, Kind, MessageId, Timestamp, UserId, UserKey},
    read::{self, permissions::NoticeAbout},
    replica::{Answer, Refused, Request},
};
use serde_json::json;
use std::sync::Arc;

/// Creates a discussion. With `cid`, an id that the client has chosen, the request can be repeated.
pub(crate) async fn create(
    session: Arc<Session>,
    cid: Option<MessageId>,
    name: Arc<str>,
    users: Vec<UserKey>,
) -> Result {
    let hub = &session.hub;
    let user = &session.client.user;
    let notice = hub.new_id();
    let id = cid.map_or(notice, |cid| MessageId::of(user, cid));
    let target: Arc<str> = format!("{DISCUSSION_PREFIX}{id}").into();
    let key = key(&session, &Conversation { kind: Kind::Discussion, target: target.clone() })?;

    if cid.is_some() {
        let key = key.clone();
        if hub.read(move |view| read::group_name(view, &key)).await?.is_some() {
            // The client repeats its request, because it has not received the answer.
            return Ok(Response::Fields(json!({ "target": target })));
        }
    }

    let discussion = Discussion::new(key, name);
    let others = discussion.new_members(users).into_iter().filter(|other| other != user).collect::<Vec<_>>();
    let requests = discussion.create(user, others.clone(), notice).map_err(|why| ClientError::from(&why))?;

    call(&session, vec![(user.clone(), Request::MayJoin)]).await?;
    // The creator is the only member so far.
    invite(&session, &discussion, others, 1).await?;
    call_naming(&session, &discussion.key, &discussion.name, requests).await?;
    Ok(Response::Fields(json!({ "target": target })))
}

/// Changes a discussion. The only change that a user can make to a group is to leave it.
pub(crate) async fn change(session: Arc<Session>, group: Conversation, changes: Vec<Change>) -> Result {
    let key = key(&session, &group)?;
    if group.kind != Kind::Discussion {
        return match &changes[..] {
            [Change::Remove(users)] => joining::leave_group(&session, &key, users).await,
            _ => Err(managed_by_application()),
        };
    }

    // The later changes are checked in advance, because the first one must not take effect if one of them is
    // refused.
    for change in changes.iter().skip(1) {
        decide(&session, &key, change).await?;
    }
    for change in changes {
        apply(&session, &key, &change).await?;
    }
    Ok(Response::Answer(Answer::Done))
}

/// Checks one change of a discussion, and applies it.
async fn apply(session: &Session, key: &GroupKey, change: &Change) -> Result {
    let (discussion, requests) = decide(session, key, change).await?;
    if !matches!(change, Change::Remove(_)) {
        strangers::check_blockers(session, key).await?;
    }

    match change {
        Change::Add(users) => {
            let new_members = discussion.new_members(users.clone());
            invite(session, &discussion, new_members, discussion.members.len()).await?;
            // The user may have lost the right to invite while the back end checked the ids.
            let (_, current_requests) = decide(session, key, change).await?;
            call_with_notice(session, current_requests).await
        }
        Change::Rename(name) => {
            check_unmuted(session, key).await?;
            call_naming(session, key, name, requests).await
        }
        Change::Remove(_) | Change::Open(_) => call_with_notice(session, requests).await,
    }
}

/// Reads a discussion, and returns it with the requests that apply `change`. Fails if the user may not make
/// the change.
async fn decide(
    session: &Session,
    key: &GroupKey,
    change: &Change,
) -> Result<(Discussion, Vec<(UserKey, Request)>)> {
    let key = key.clone();
    let user = session.client.user.clone();
    let now = session.hub.now();
    let read = session.hub.read(move |view| {
        // A muted user can cause only a few notices. `Oneself` is passed for every change, whomever it is
        // about, because in a discussion a mute of all members counts for every notice.
        let may_announce = read::permissions::may_announce(view, &key, &user, NoticeAbout::Oneself, now)?;
        Ok((may_announce, Discussion::read(view, key)?))
    });
    let (may_announce, discussion) = read.await?;

    let decided = discussion.change(&session.client.user, change.clone(), session.hub.new_id());
    let mut requests = decided.map_err(|why| ClientError::from(&why))?;
    if !may_announce {
        // The change takes effect without its notice.
        requests.retain(|(_, request)| !matches!(request, Request::Send(_)));
    }
    Ok((discussion, requests))
}

async fn check_unmuted(session: &Session, group: &GroupKey) -> Result<()> {
    let key = group.clone();
    let user = session.client.user.clone();
    let now = session.hub.now();
    if session.hub.read(move |view| read::is_muted(view, &key, &user, now)).await? {
        return Err((&Refused::Muted { group: group.key.id().into() }).into());
    }
    Ok(())
}

/// Applies a change and sends its notice to the members.
///
/// A node that is full accepts removals but refuses messages, so a notice that is refused as busy is not an
/// error.
async fn call_with_notice(session: &Session, requests: Vec<(UserKey, Request)>) -> Result {
    let notices: Vec<_> = requests.iter().map(|(_, request)| matches!(request, Request::Send(_))).collect();
    for (is_notice, answer) in notices.into_iter().zip(session.hub.call_all(requests).await) {
        if !(is_notice && matches!(answer, Err(Refused::Busy(_)))) {
            answer.map_err(|why| ClientError::from(&why))?;
        }
    }
    Ok(Response::Answer(Answer::Done))
}

/// Checks the rules and limits for inviting `users` to a discussion that has `members` members so far, and
/// counts the invitations.
async fn invite(
    session: &Session,
    discussion: &Discussion,
    users: Vec<UserKey>,
    members: usize,
) -> Result<()> {
    if users.is_empty() {
        return Ok(());
    }
    let max = session.edge.config.groups.max_members;
    if members + users.len() > max {
        return Err((&Refused::Full { what: "members in a group (groups.max_members)", max }).into());
    }
    strangers::charge_new_chats(session, &users).await?;

    let now = session.hub.now();
    check_invented_ids(session, &discussion.key, users.clone()).await?;
    count_invitations(session, discussion.key.clone(), users, now).await
}

/// Checks the ids of unregistered users like any other text. Members see these ids in the notice, and an
/// inviter can make up any id.
async fn check_invented_ids(session: &Session, key: &GroupKey, invited: Vec<UserKey>) -> Result<()> {
    let unregistered = session.hub.read(move |view| discussion::unregistered(view, &invited)).await?;
    let conversation = Conversation { kind: Kind::Discussion, target: key.key.id().into() };
    texts::check_ids(session, &conversation, unregistered.iter().map(UserKey::id).collect()).await
}

/// Records that the user invites `users`. Fails if a rule or a limit forbids that.
async fn count_invitations(
    session: &Session,
    key: GroupKey,
    users: Vec<UserKey>,
    now: Timestamp,
) -> Result<()> {
    let inviter = session.client.user.clone();
    let _alone = session.edge.counting.acquire(UserId::of(&inviter)).await;

    let friends_only = session.needs_friendship();
    let read = session
        .hub
        .read(move |view| Ok(discussion::invitations(view, &key, &inviter, &users, friends_only, now)));
    let requests = read.await?.map_err(|why| ClientError::from(&why))?;

    call(session, requests).await?;
    Ok(())
}
