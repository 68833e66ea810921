//! Requests about groups and discussions.

mod discussions;
mod joining;
mod lists;
mod readers;

pub use readers::readers_of;

use super::{
    Result,
    cost::{NAME_BYTES, Price},
    fields::{MAX_MEMBERS, PageSizes, page_size, supported, users},
    tasks::{Converted, read},
    texts::{Texts, plain_texts},
    topics::{Topic, all},
};
use crate::{
    protocol::{
        GroupRequest, Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::{
    discussion::Change,
    log::GroupKey,
    model::{Conversation, Kind, Timestamp, UserKey},
    read::names,
    replica::{Answer, Refused, Request},
    rights::{Action, Rights, Rule},
};
use std::sync::Arc;

/// The id of a discussion is this prefix and a ULID.
const DISCUSSION_PREFIX: &str = "d-";
/// Longest name of a group, in bytes.
const MAX_NAME: usize = 256;

const GROUPS_PAGE: PageSizes = PageSizes { default: 1_000, max: 1_000 };
const MEMBERS_PAGE: PageSizes = PageSizes { default: 100, max: 1_000 };

impl Topic for GroupRequest {
    fn allows(&self, rights: &Rights) -> Result<(), Refused> {
        match self {
            Self::List { .. } | Self::Members { .. } | Self::Readers(..) => rights.check(Action::ReadMailbox),
            Self::Create { .. } | Self::Add { group: Conversation { kind: Kind::Discussion, .. }, .. } => {
                all(rights, &[Action::Contacts, Action::Groups, Action::Guarded(Rule::Discussions)])
            }
            Self::Add { .. } => all(rights, &[Action::Contacts, Action::Groups]),
            Self::Remove(..) | Self::Set { .. } => rights.check(Action::Groups),
        }
    }

    fn price(&self) -> Price {
        match self {
            Self::List { .. } | Self::Members { .. } | Self::Readers(..) => Price::default(),
            Self::Create { users, .. } | Self::Add { users, .. } => {
                Price::items(1 + users.len()).with_bytes(NAME_BYTES).seen()
            }
            Self::Remove(_, users) => Price::items(1 + users.len()).protective(),
            Self::Set { .. } => Price::items(1).with_bytes(NAME_BYTES).seen(),
        }
    }

    fn texts(&mut self) -> Texts<'_> {
        match self {
            Self::Create { name, .. } => {
                let discussion = Conversation { kind: Kind::Discussion, target: "".into() };
                (Some(discussion), plain_texts("hongyan:group_name", [name]))
            }
            Self::Add { group, name, .. } | Self::Set { group, name, .. } => {
                (Some(group.clone()), plain_texts("hongyan:group_name", name))
            }
            Self::List { .. } | Self::Members { .. } | Self::Readers(..) | Self::Remove(..) => {
                Texts::default()
            }
        }
    }

    fn convert(self, session: &Arc<Session>, r: u64) -> Converted {
        match self {
            Self::List { after, limit } => {
                let is_paged = limit.is_some() || after.is_some();
                let limit = if is_paged { Some(page_size(limit, GROUPS_PAGE)?) } else { None };
                read(session, r, lists::groups(session.clone(), after, limit))
            }
            Self::Members { group, after, limit } => {
                let group = supported(group)?;
                let limit = page_size(limit, MEMBERS_PAGE)?;
                read(session, r, lists::members(session.clone(), group, after, limit))
            }
            Self::Create { cid, name, users: ids } => {
                let name = group_name(name)?;
                let users = users(session, "users", &ids, MAX_MEMBERS)?;
                read(session, r, discussions::create(session.clone(), cid, name, users))
            }
            Self::Add { group, users: ids, name } => {
                let group = group_or_discussion(group)?;
                let users = users(session, "users", &ids, MAX_MEMBERS)?;

                if group.kind == Kind::Group {
                    let name = name.map(group_name).transpose()?;
                    read(session, r, joining::join(session.clone(), group, users, name))
                } else {
                    read(session, r, discussions::change(session.clone(), group, vec![Change::Add(users)]))
                }
            }
            Self::Remove(group, ids) => {
                let change = Change::Remove(users(session, "users", &ids, MAX_MEMBERS)?);
                let group = group_or_discussion(group)?;
                read(session, r, discussions::change(session.clone(), group, vec![change]))
            }
            Self::Set { group, name, open } => {
                let name = name.map(group_name).transpose()?.map(Change::Rename);
                let changes = name.into_iter().chain(open.map(Change::Open)).collect();
                read(session, r, discussions::change(session.clone(), group_or_discussion(group)?, changes))
            }
            Self::Readers(group, id) => {
                read(session, r, readers::readers(session.clone(), group_or_discussion(group)?, id))
            }
        }
    }
}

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
fn group_or_discussion(conversation: Conversation) -> Result<Conversation, ClientError> {
    if !conversation.kind.has_stored_members() {
        return Err(ClientError::field("kind", "must be 2 or 3"));
    }
    Ok(conversation)
}

/// Checks the name of a group.
fn group_name(name: Arc<str>) -> Result<Arc<str>, ClientError> {
    if name.trim().is_empty() || name.len() > MAX_NAME || name.chars().any(char::is_control) {
        let why = format_args!("must be 1 to {MAX_NAME} bytes without control characters");
        return Err(ClientError::field("name", why));
    }
    Ok(name)
}
