//! Requests about groups and discussions.

use super::{contacts::hosted, reads::not_member, strangers, texts};
use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::{
    account,
    discussion::{self, Change, Discussion},
    log::{GroupKey, Item},
    model::{Conversation, Kind, MessageId, Timestamp, UserId, UserKey},
    read::{self, Appearance, FindFrom, Named, Readers, View, names, permissions::NoticeAbout},
    replica::{Answer, Refused, Request},
    store::StoreError,
};
use hongyan_hub::Author;
use std::sync::Arc;

/// The id of a discussion is this prefix and a ULID.
const DISCUSSION_PREFIX: &str = "d-";
/// Longest name of a group, in bytes.
pub(crate) const MAX_NAME: usize = 256;
/// Largest group whose members can see who has read a message.
const MAX_READERS: usize = 3_000;
/// Members are counted up to this number.
const MAX_COUNTED: usize = 10_000;
/// Size of a group in a list without its id and name, in bytes.
const GROUP_BYTES: usize = 40;
/// A list of groups that is not read in pages can have this many times `limits.outbox` bytes. The error text
/// in the function `groups` spells out this number.
const UNPAGED_OUTBOXES: usize = 3;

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
            return Ok(Response::Created(target));
        }
    }

    let discussion = Discussion::new(key, name);
    let others = discussion.new_members(users).into_iter().filter(|other| other != user).collect::<Vec<_>>();
    let requests = discussion.create(user, others.clone(), notice).map_err(|why| ClientError::from(&why))?;

    call(&session, vec![(user.clone(), Request::MayJoin)]).await?;
    // The creator is the only member so far.
    invite(&session, &discussion, others, 1).await?;
    call_naming(&session, &discussion.key, &discussion.name, requests).await?;
    Ok(Response::Created(target))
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

/// Changes a discussion. The only change that a user can make to a group is to leave it.
pub(crate) async fn change(session: Arc<Session>, group: Conversation, changes: Vec<Change>) -> Result {
    let key = key(&session, &group)?;
    if group.kind != Kind::Discussion {
        return match &changes[..] {
            [Change::Remove(users)] => leave_group(&session, &key, users).await,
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
        strangers::check_pair(session, key).await?;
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

fn managed_by_application() -> ClientError {
    ClientError::new(Code::NotAllowed, "only the application can change this group")
}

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
        let author = Author::silent(user.app());
        session.hub.add_members(&author, key, users, session.edge.config.groups.max_members).await?;
    }
    Ok(())
}

async fn leave_group(session: &Arc<Session>, key: &GroupKey, users: &[UserKey]) -> Result {
    check_self_service(session, users)?;
    if hosted::read_group(session, key).await?.is_some() {
        hosted::leave_group(session, key).await?;
    } else {
        session.hub.remove_members(&Author::silent(session.client.user.app()), key, users).await?;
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

/// A page of the user's groups, or all of them without a `limit`.
pub(crate) async fn groups(
    session: Arc<Session>,
    after: Option<Conversation>,
    limit: Option<usize>,
) -> Result {
    let user = session.client.user.clone();
    let page = session.hub.read(move |view| {
        let (groups, more) = match limit {
            Some(limit) => read::groups_after(view, &user, after.as_ref(), limit)?,
            None => (read::groups(view, &user)?, false),
        };
        Ok((with_appearances(view, &user, groups)?, more))
    });
    let (mut groups, mut more) = page.await?;

    // A response that overflows the session's outbox would end the session. A page is therefore cut, and a
    // list without pages is refused.
    let outbox = session.edge.config.limits.outbox;
    let max_bytes = if limit.is_some() { outbox } else { outbox.saturating_mul(UNPAGED_OUTBOXES) };
    if let Some(fitting) = first_beyond(&groups, max_bytes) {
        if limit.is_none() {
            let why = "the list of groups exceeds three times limits.outbox. \
                       Read it in pages, with limit and after";
            return Err(ClientError::new(Code::TooLarge, why));
        }
        groups.truncate(fitting);
        more = true;
    }
    Ok(Response::Groups(groups, more))
}

/// Adds to each group how it appears to `user`.
fn with_appearances(
    view: View<'_>,
    user: &UserKey,
    groups: Vec<Named>,
) -> Result<Vec<(Named, Appearance)>, StoreError> {
    let key = |(group, _): &Named| {
        // Stored ids are valid, so the fallback is never used.
        let id = user.sibling(&group.target).unwrap_or_else(|_| user.clone());
        GroupKey::new(group.kind, id)
    };
    let keys: Vec<_> = groups.iter().map(key).collect();
    Ok(groups.into_iter().zip(Appearance::read(view, user, &keys)?).collect())
}

/// The index of the group with which a list reaches `max_bytes`. `None` if the whole list is smaller.
fn first_beyond(groups: &[(Named, Appearance)], max_bytes: usize) -> Option<usize> {
    let mut bytes = 0;
    groups.iter().position(|((group, name), appearance)| {
        bytes += GROUP_BYTES + group.target.len() + name.len() + appearance.size();
        bytes >= max_bytes
    })
}

/// A page of a group's members, with the group's name and settings. Only members get it.
pub(crate) async fn members(
    session: Arc<Session>,
    group: Conversation,
    after: Arc<str>,
    limit: usize,
) -> Result {
    let user = session.client.user.clone();
    let key = key(&session, &group)?;
    let page = session.hub.read(move |view| {
        if !view.store.member(key.conversation(), user.id())?.is_member() {
            return Ok(None);
        }
        members_page(view, &key, &user, &after, limit).map(Some)
    });
    page.await?.ok_or_else(not_member)
}

fn members_page(
    view: View<'_>,
    key: &GroupKey,
    viewer: &UserKey,
    after: &str,
    limit: usize,
) -> Result<Response, StoreError> {
    let (members, more) = read::members(view, key, after, limit)?;
    let discussion =
        if key.kind == Kind::Discussion { Some(Discussion::read(view, key.clone())?) } else { None };

    let is_whole_list = after.is_empty() && !more;
    let (total, total_capped) = match &discussion {
        Some(discussion) => (discussion.members.len(), false),
        None if is_whole_list => (members.len(), false),
        None => {
            let (counted, has_uncounted) = read::members(view, key, "", MAX_COUNTED)?;
            (counted.len(), has_uncounted)
        }
    };

    Ok(Response::Members {
        users: members.into_iter().map(|(user, _)| user).collect(),
        more,
        total,
        total_capped,
        name: read::group_name(view, key)?.unwrap_or_default(),
        appearance: Box::new(Appearance::read(view, viewer, std::slice::from_ref(key))?.remove(0)),
        admin: discussion
            .map(|discussion| (discussion.admin().cloned().unwrap_or_default(), discussion.open)),
        dismissed: Some(read::dismissed(view, key)?).filter(|at| *at > Timestamp::ZERO),
    })
}

/// Who has read one of the user's messages.
pub(crate) async fn readers(session: Arc<Session>, group: Conversation, id: MessageId) -> Result {
    let Readers { users, total } = readers_of(&session, &group, vec![id]).await?.remove(0)?;
    Ok(Response::Readers(users.into_iter().map(|(user, _)| user).collect(), total))
}

/// For each of these messages of a group: who has read it, or why the user may not know that.
pub async fn readers_of(
    session: &Session,
    group: &Conversation,
    ids: Vec<MessageId>,
) -> Result<Vec<Result<Readers>>> {
    let user = session.client.user.clone();
    let key = key(session, group)?;
    let read = session.hub.read(move |view| {
        let messages = own_messages(view, &key, &user, ids)?;
        let allowed: Vec<_> = messages.iter().flatten().map(|item| &**item).collect();
        let readers =
            if allowed.is_empty() { None } else { read::readers(view, &key, &allowed, MAX_READERS)? };

        // There is one list of readers for each allowed message, or none at all if the group is too large.
        let mut readers = readers.into_iter().flatten();
        let answers = messages.into_iter().map(|message| match message {
            Ok(_) => readers.next().ok_or_else(too_large_for_readers),
            Err(error) => Err(error),
        });
        Ok(answers.collect())
    });
    Ok(read.await?)
}

/// For each id: the message, or an error if `user` has not sent it or is no longer a member.
fn own_messages(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
    ids: Vec<MessageId>,
) -> Result<Vec<Result<Arc<Item>>>, StoreError> {
    let access = read::access(view, group, user.id())?;
    let reader = view.reader(user)?.in_group(&access);
    let is_own = |item: &Item| item.message().is_some_and(|message| message.from == *user);
    // A former member sees nothing here, because the list of readers would reveal who is still in the group.
    let sees = |item: &Item| access.changes.is_member() && (reader.sees(item) || is_own(item));

    let mut messages = Vec::new();
    for id in ids {
        messages.push(match read::message(view, group.conversation(), id, sees)? {
            Some(item) if is_own(&item) => Ok(item),
            Some(_) => {
                Err(ClientError::new(Code::NotAllowed, "only the sender can see who has read a message"))
            }
            None => Err(ClientError::new(Code::NotFound, "there is no such message")),
        });
    }
    Ok(messages)
}

fn too_large_for_readers() -> ClientError {
    let why = format!("groups with more than {MAX_READERS} members do not show who has read a message");
    ClientError::new(Code::NotSupported, why)
}

/// Finds users by name.
pub(crate) async fn find(session: Arc<Session>, text: Arc<str>, from: FindFrom, limit: usize) -> Result {
    if !session.edge.config.user_search_on() {
        let why = "users cannot search for others on this server (groups.user_search)";
        return Err(ClientError::new(Code::NotAllowed, why));
    }

    let app = session.client.user.app().to_owned();
    let page = session.hub.read(move |view| {
        let mut page = read::find_users(view, &app, text.trim(), from, limit)?;

        // Removed users are left out. The facts have the order of the users.
        let removals: Vec<_> = page.users.iter().map(|(user, _)| account::removal(user)).collect();
        let mut removals = view.store.facts_of(&removals)?.into_iter();
        page.users.retain(|_| removals.next().flatten().is_none_or(|fact| fact.value.is_none()));
        Ok(page)
    });
    Ok(Response::Found(page.await?))
}
