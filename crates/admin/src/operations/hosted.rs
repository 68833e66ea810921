//! Friends and hosted groups. `hongyan_core::contacts` has the rules.
//!
//! These operations also work while an app has turned friends and hosted groups off (`contacts.enabled`).

use super::{Call, check_length, invalid_position, page_size};
use crate::{
    answers::{Done, Hosting},
    error::{Error, Result},
};
use hongyan_config::{console::Role, contacts::Mode};
use hongyan_core::{
    contacts::{
        Plan,
        groups::{Edit, Group, TextField},
        paging::{self, Wanted},
    },
    log::GroupKey,
    model::{Kind, UserKey},
    read::{self, View, friends},
    replica::Refused,
    store::{Result as StoreResult, ScanOrder},
};
use hongyan_hub::Initiator;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Managers per change.
const MAX_USERS: usize = 100;

/// The fields that only a hosted group has. The role `read`, which sees no contents, does not get its
/// introduction and announcement.
pub(super) fn describe(group: &Group, role: &Role) -> Hosting {
    let text = |field| if *role == Role::Read { "".into() } else { group.text(field).text };
    Hosting {
        owner: group.owner.clone(),
        managers: group.managers.clone(),
        created: group.created.time.millis(),
        introduction: text(TextField::Introduction),
        announcement: text(TextField::Announcement),
        portrait: group.text(TextField::Portrait).text,
        permissions: group.permissions,
    }
}

impl Call {
    /// The group with this id, and whether it is hosted. Fails for a discussion.
    async fn only_group(&self, id: &str) -> Result<(GroupKey, bool)> {
        let key = self.known_group(id).await?;
        if key.kind != Kind::Group {
            return Err(Error::field("group", "is a discussion, which its members manage"));
        }
        let group = key.clone();
        let hosted = self.hub.read(move |view| Group::read(view, &group)).await?;
        Ok((key, hosted.is_some()))
    }

    /// The operator as the initiator of a change.
    pub(super) fn initiator(&self) -> Result<Initiator> {
        let app = self.settings()?;
        Ok(Initiator::back_end(
            self.key(),
            app.contacts.rules(Mode::of(&self.parts.config), app.client_policy()),
        ))
    }

    async fn change_group(
        &self,
        key: GroupKey,
        change: impl FnOnce(&mut Plan<'_>, &GroupKey) -> std::result::Result<(), Refused> + Send + 'static,
    ) -> Result<Done> {
        self.hub
            .change_contacts(&self.initiator()?, vec![key.key.clone()], move |plan| change(plan, &key))
            .await?;
        Ok(Done {})
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Transfer {
    group: String,
    user: String,
}

/// Makes a member the owner of a group. A group that had no owner thereby becomes hosted.
pub(super) async fn transfer(call: &Call, Transfer { group, user }: Transfer) -> Result<Done> {
    let (key, is_hosted) = call.only_group(&group).await?;
    let user = call.member(&key, &user).await?;
    call.change_group(key, move |plan, key| match is_hosted {
        true => plan.transfer(key, &user, None),
        false => plan.host_group(key, &user, &Edit::default()),
    })
    .await
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Managers {
    group: String,
    users: Vec<String>,
    on: bool,
}

pub(super) async fn managers(call: &Call, Managers { group, users: ids, on }: Managers) -> Result<Done> {
    check_length("users", &ids, MAX_USERS)?;
    let (key, _) = call.only_group(&group).await?;
    let mut users = Vec::new();
    for id in &ids {
        users.push(call.member(&key, id).await?);
    }
    call.change_group(key, move |plan, key| match on {
        true => plan.add_managers(key, &users).map(drop),
        false => plan.remove_managers(key, &users),
    })
    .await
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Which {
    group: String,
}

pub(super) async fn dismiss(call: &Call, Which { group }: Which) -> Result<Done> {
    let key = call.known_group(&group).await?;
    call.hub.dismiss(&call.initiator()?, &key).await?;
    Ok(Done {})
}

pub(super) async fn clear_texts(call: &Call, Which { group }: Which) -> Result<Done> {
    let (key, _) = call.only_group(&group).await?;
    call.hub.clear_texts(&call.initiator()?, &key).await?;
    Ok(Done {})
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Friends {
    user: String,
    after: Option<String>,
    limit: Option<usize>,
}

#[derive(Serialize)]
pub(super) struct FriendPage {
    users: Vec<Friend>,
    next: Option<String>,
}

#[derive(Serialize)]
struct Friend {
    id: String,
    name: Arc<str>,
    since: u64,
}

pub(super) async fn friends(call: &Call, Friends { user, after, limit }: Friends) -> Result<FriendPage> {
    let wanted = Wanted::new(&after.unwrap_or_default(), page_size(limit)?, ScanOrder::Ascending);
    let wanted = wanted.map_err(|_| invalid_position())?;
    let user = call.known_user(&user).await?;
    Ok(call.hub.read(move |view| read_friends(view, &user, &wanted)).await?)
}

/// A page of a user's friends, oldest friendship first.
fn read_friends(view: View<'_>, user: &UserKey, wanted: &Wanted) -> StoreResult<FriendPage> {
    let mut rows = Vec::new();
    for (friend, friendship) in friends::all(view, user)? {
        let position = paging::by_time(friendship.since, friend.id());
        rows.push((position, (friend, friendship.since)));
    }
    let page = wanted.of(rows);

    let mut users = Vec::new();
    for (friend, since) in page.rows {
        let name = read::profile(view, &friend)?.name;
        users.push(Friend { id: friend.id().into(), name, since: since.millis() });
    }
    Ok(FriendPage { users, next: page.next })
}
