//! The list of a user's groups, and that of a group's members.

use super::{Result, key, not_member};
use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::{
    discussion::Discussion,
    log::GroupKey,
    model::{Conversation, Kind, Timestamp, UserKey},
    read::{
        self, Appearance, Named, View,
        roles::{self, Role},
    },
    store::StoreError,
};
use std::sync::Arc;

/// Members are counted up to this number.
const MAX_COUNTED: usize = 10_000;
/// Size of a group in a list without its id and name, in bytes.
const GROUP_BYTES: usize = 40;
/// A list of groups that is not read in pages can have this many times `limits.outbox` bytes. The error text
/// in the function `groups` spells out this number.
const UNPAGED_OUTBOXES: usize = 3;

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

    let users: Vec<_> = members.into_iter().map(|(user, _)| user).collect();
    let page_roles = roles::of_each(view, key, &users)?;

    let is_whole_list = after.is_empty() && !more;
    let (total, readers, total_capped) = match &discussion {
        Some(discussion) => (discussion.members.len(), 0, false),
        None if is_whole_list => {
            (users.len(), page_roles.iter().filter(|role| **role == Role::Read).count(), false)
        }
        None => {
            let (counted, has_uncounted) = read::members(view, key, "", MAX_COUNTED)?;
            let total = counted.len();
            // Only a group with a subject has roles.
            let writers = if read::subject(view, key)?.is_some() {
                roles::without_readers(view, key, counted)?.len()
            } else {
                total
            };
            (total, total - writers, has_uncounted)
        }
    };

    let roles = users.iter().cloned().zip(page_roles).filter(|(_, role)| *role != Role::Write).collect();

    Ok(Response::Members {
        users,
        roles,
        readers,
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
