//! Groups and discussions: lists, members and mutes.

use super::{
    Call, check_length, hosted, invalid_position,
    messages::{self, Deletion},
    page_size,
};
use crate::{
    answers::{self, Done, GroupDetails, GroupPage, Member, word},
    error::{Code, Error, Result},
};
use hongyan_api_framework::parameter::MAX_GROUP_NAME;
use hongyan_config::console::Role;
use hongyan_core::{
    account::Account,
    contacts::groups::{Group, MemberDetails},
    log::{GroupKey, GroupSetting},
    model::{Conversation, Kind, Timestamp, UserKey},
    read::{self, Named, Subject, View},
    store::Result as StoreResult,
    text::fold,
};
use serde::Deserialize;
use serde_json::{Value, json};

/// Users per change, as in the server API.
const MAX_USERS: usize = 1_000;
/// Groups per read of the store.
const GROUPS_PER_READ: usize = 500;
/// Groups that a search examines for one page, at most.
const MAX_EXAMINED: usize = 10_000;

/// The subject of a group: the thing that it is about, such as an article. The role `read`, which sees no
/// contents, gets only the title.
fn describe_subject(subject: &Subject, role: &Role) -> Value {
    if *role == Role::Read { json!({ "title": subject.title }) } else { subject.json() }
}

pub(super) fn describe(group: &Conversation, name: &str) -> answers::Group {
    let kind = if group.kind == Kind::Discussion { "discussion" } else { "group" };
    answers::Group { id: group.target.clone(), kind: kind.into(), name: name.into() }
}

/// Up to `limit` groups of an app that have a name, after the group `after`: first the groups, then the
/// discussions. Also returns whether there are more.
fn of_app(
    view: View<'_>,
    app: &str,
    after: Option<&Conversation>,
    limit: usize,
) -> StoreResult<(Vec<Named>, bool)> {
    // Continue with the kind of `after`. One group more than `limit` shows whether there are more.
    let kinds = [Kind::Group, Kind::Discussion].into_iter();
    let remaining_kinds = kinds.skip_while(|kind| after.is_some_and(|after| after.kind != *kind));

    let mut groups = Vec::new();
    for kind in remaining_kinds {
        let from = after.filter(|after| after.kind == kind).map_or("", |after| &after.target);
        for (group, name) in
            read::groups_with(view, app, kind, GroupSetting::Name, from, limit + 1 - groups.len())?
        {
            groups.push((group.named(), name.text().cloned().unwrap_or_default()));
        }
    }

    let has_more = groups.len() > limit;
    groups.truncate(limit);
    Ok((groups, has_more))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct List {
    text: Option<String>,
    user: Option<String>,
    after: Option<String>,
    limit: Option<usize>,
}

/// The `next` of a page that ends with this group.
fn position(group: &Conversation) -> String {
    format!("{}:{}", group.kind.number(), group.target)
}

fn parse_position(text: &str) -> Result<Conversation> {
    let parsed = text
        .split_once(':')
        .and_then(|(kind, id)| Conversation::new(Kind::from_number(kind.parse().ok()?)?, id).ok());
    parsed.ok_or_else(invalid_position)
}

pub(super) async fn list(call: &Call, list: List) -> Result<GroupPage> {
    let limit = page_size(list.limit)?;
    let after = list.after.as_deref().map(parse_position).transpose()?;
    let user = match &list.user {
        Some(id) => Some(call.known_user(id).await?),
        None => None,
    };

    let text = fold(list.text.unwrap_or_default().trim());
    let search = Search { app: call.key().to_owned(), user, text, limit };
    Ok(call.hub.read(move |view| search.page(view, after)).await?)
}

/// A search among the groups of an app, or among those of one user.
struct Search {
    app: String,
    user: Option<UserKey>,
    /// What the id or the name has to contain. It has passed `fold`, so that case and accents do not matter.
    text: String,
    limit: usize,
}

impl Search {
    /// It stops after [`MAX_EXAMINED`] groups, so a page can be short although it is not the last.
    fn page(&self, view: View<'_>, mut after: Option<Conversation>) -> StoreResult<GroupPage> {
        let mut groups = Vec::new();
        for _ in 0..MAX_EXAMINED / GROUPS_PER_READ {
            let (batch, has_more) = match &self.user {
                Some(user) => read::groups_after(view, user, after.as_ref(), GROUPS_PER_READ)?,
                None => of_app(view, &self.app, after.as_ref(), GROUPS_PER_READ)?,
            };

            for (group, name) in batch {
                if fold(&group.target).contains(&self.text) || fold(&name).contains(&self.text) {
                    if groups.len() == self.limit {
                        return Ok(GroupPage { groups, next: after.as_ref().map(position) });
                    }
                    groups.push(describe(&group, &name));
                }
                after = Some(group);
            }

            if !has_more {
                return Ok(GroupPage { groups, next: None });
            }
        }
        Ok(GroupPage { groups, next: after.as_ref().map(position) })
    }
}

impl Call {
    /// The group or discussion with this id, if it has a name or members.
    pub(super) async fn known_group(&self, id: &str) -> Result<GroupKey> {
        let key = self.id("group", id)?;
        let read = self.hub.read(move |view| {
            let group = read::group_or_discussion(view, key)?;
            Ok(read::group_exists(view, &group)?.then_some(group))
        });
        read.await?.ok_or_else(|| {
            Code::UnknownGroup.because(format_args!("unknown group {id:?} in the app {}", self.key()))
        })
    }

    pub(super) async fn member(&self, group: &GroupKey, id: &str) -> Result<UserKey> {
        let user = self.id("user", id)?;
        let conversation = group.conversation();
        let key = user.clone();
        if self.hub.read(move |view| view.store.member(conversation, key.id())).await?.is_member() {
            return Ok(user);
        }
        Err(Code::UnknownUser.because(format_args!("{id:?} is not a member of the group")))
    }

    /// The user whom an action is to remove from a group, or to mute in it. Unlike with [`Self::member`], the
    /// user may have left, or only be invited. A user who has no trace in the group has to be known to the
    /// app.
    async fn offender(&self, group: &GroupKey, id: &str) -> Result<UserKey> {
        let user = self.id("user", id)?;
        let conversation = group.conversation();
        let key = user.clone();
        if self.hub.read(move |view| view.store.member(conversation, key.id())).await?.is_empty() {
            return self.known_user(id).await;
        }
        Ok(user)
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Show {
    group: String,
    after: Option<String>,
    limit: Option<usize>,
}

/// The most [`outsiders`] that are shown of a group.
const MAX_OUTSIDERS: usize = 1_000;

/// The users who are muted in a group or banned from it, and are not its members.
fn outsiders(view: View<'_>, group: &GroupKey, now: Timestamp) -> StoreResult<Vec<read::Penalties>> {
    let (penalised, _) = read::penalties(view, group, "", usize::MAX, now)?;
    let mut outsiders = Vec::new();
    for penalties in penalised {
        if !view.store.member(group.conversation(), &penalties.user)?.is_member() {
            outsiders.push(penalties);
        }
    }
    Ok(outsiders)
}

fn describe_member(
    view: View<'_>,
    group: &GroupKey,
    role: Option<String>,
    user: &UserKey,
    joined: Timestamp,
    now: Timestamp,
) -> StoreResult<Member> {
    let mute = read::restrictions::mute_in_one(view, group, user, now)?;
    Ok(Member {
        id: user.id().into(),
        name: read::profile(view, user)?.name,
        role,
        nickname: MemberDetails::read(view, group, user)?.nickname,
        joined: joined.millis(),
        muted_until: mute.map(|mute| mute.until.end_millis()),
        is_removed: Account::read(view, user)?.is_removed,
    })
}

/// A group with a page of its members.
pub(super) async fn show(call: &Call, Show { group, after, limit }: Show) -> Result<GroupDetails> {
    let group = call.known_group(&group).await?;
    let limit = page_size(limit)?;
    let now = call.hub.now();
    let role = call.by.role.clone();
    Ok(call.hub.read(move |view| read_details(view, &group, after.as_deref(), limit, &role, now)).await?)
}

fn read_details(
    view: View<'_>,
    group: &GroupKey,
    after: Option<&str>,
    limit: usize,
    role: &Role,
    now: Timestamp,
) -> StoreResult<GroupDetails> {
    let hosted = if group.kind == Kind::Group { Group::read(view, group)? } else { None };
    let subject = read::subject(view, group)?;
    let outsiders = if after.is_none() { outsiders(view, group, now)? } else { Vec::new() };

    let (page, has_more) = read::members(view, group, after.unwrap_or_default(), limit)?;
    let next = if has_more { page.last().map(|(id, _)| id.clone()) } else { None };
    let mut members = Vec::new();
    for (id, joined) in &page {
        let Ok(user) = group.key.sibling(id) else { continue };
        let member_role = match &hosted {
            Some(hosted) => Some(word(hosted.role_of_member(id))),
            None if subject.is_some() => Some(read::roles::of(view, group, id)?.word().to_owned()),
            None => None,
        };
        members.push(describe_member(view, group, member_role, &user, *joined, now)?);
    }

    Ok(GroupDetails {
        group: describe(&group.named(), &read::group_name(view, group)?.unwrap_or_default()),
        hosted: hosted.map(|hosted| hosted::describe(&hosted, role)),
        subject: subject.map(|subject| describe_subject(&subject, role)),
        is_muted: read::group_setting(view, group, GroupSetting::Muted)?.is_some(),
        members,
        outsiders: outsiders.iter().take(MAX_OUTSIDERS).map(read::Penalties::json).collect(),
        outsider_total: outsiders.len(),
        next,
    })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Members {
    group: String,
    users: Vec<String>,
    /// The name of a group that does not exist yet.
    name: Option<String>,
}

pub(super) async fn add(call: &Call, Members { group, users, name }: Members) -> Result<Done> {
    check_length("users", &users, MAX_USERS)?;
    let name = name.filter(|name| !name.is_empty());
    if name.as_ref().is_some_and(|name| name.chars().count() > MAX_GROUP_NAME) {
        return Err(Error::field("name", format_args!("exceeds {MAX_GROUP_NAME} characters")));
    }

    // With a name, an unknown group is created.
    let key = match call.known_group(&group).await {
        Err(error) if error.code == Code::UnknownGroup && name.is_some() => {
            GroupKey::new(Kind::Group, call.id("group", &group)?)
        }
        known => known?,
    };
    let mut members = Vec::new();
    for user in &users {
        members.push(call.known_user(user).await?);
    }

    call.hub.add_members(&call.initiator()?, &key, &members, call.parts.config.groups.max_members).await?;
    if let Some(name) = name {
        call.hub.name_group(&key, name.into()).await?;
    }
    Ok(Done {})
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Removal {
    group: String,
    users: Vec<String>,
    /// It has no effect. Callers can send the same arguments as to [`add`].
    #[serde(rename = "name")]
    _name: Option<String>,
    #[serde(default)]
    delete_messages: bool,
}

pub(super) async fn remove(
    call: &Call,
    Removal { group, users, delete_messages, .. }: Removal,
) -> Result<Deletion> {
    check_length("users", &users, MAX_USERS)?;
    let key = call.known_group(&group).await?;
    let mut members = Vec::new();
    for user in &users {
        members.push(call.offender(&key, user).await?);
    }

    call.hub.remove_members(&call.initiator()?, &key, &members).await?;
    if delete_messages {
        messages::delete_recent(call, &key, &members).await
    } else {
        Ok(Deletion::default())
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Mute {
    group: String,
    /// Without a user, the whole group.
    user: Option<String>,
    seconds: Option<u64>,
}

pub(super) async fn mute(call: &Call, Mute { group, user, seconds }: Mute) -> Result<Done> {
    let group = call.known_group(&group).await?;
    match (user, seconds) {
        (Some(id), _) => {
            let user = call.offender(&group, &id).await?;
            let until = call.end_after(seconds)?;
            call.hub.mute_members(&group, &[user], Some(until)).await?;
        }
        (None, None) => call.hub.mute_groups(vec![group]).await?,
        (None, Some(_)) => return Err(Error::field("seconds", "is only for the mute of a member")),
    }
    Ok(Done {})
}

pub(super) async fn unmute(call: &Call, Mute { group, user, .. }: Mute) -> Result<Done> {
    let group = call.known_group(&group).await?;
    match user {
        Some(id) => call.hub.mute_members(&group, &[call.id("user", &id)?], None).await?,
        None => call.hub.unmute_groups(vec![group]).await?,
    }
    Ok(Done {})
}
