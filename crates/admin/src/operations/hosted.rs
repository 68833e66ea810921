//! Hosted groups and friends. These operations also work while an app has turned the functions off.

use super::{Call, check_length, page_size};
use crate::error::{Error, Result};
use hongyan_config::{console::Role, contacts::Mode};
use hongyan_core::{
    contacts::{
        Plan,
        groups::{Edit, Group, TextField},
        paging::{self, Wanted},
    },
    log::GroupKey,
    model::Kind,
    read::{self, friends},
    replica::Refused,
};
use hongyan_hub::Author;
use serde::Deserialize;
use serde_json::{Value, json};

/// Managers per change.
const MAX_USERS: usize = 100;

/// What a group has because it is hosted. A role that does not see messages does not see its texts.
pub(super) fn describe(group: &Group, role: &Role) -> Value {
    let text = |field| if *role == Role::Read { "".into() } else { group.text(field).text };
    json!({
        "owner": group.owner,
        "managers": group.managers,
        "created": group.created.time.millis(),
        "introduction": text(TextField::Introduction),
        "announcement": text(TextField::Announcement),
        "portrait": group.text(TextField::Portrait).text,
        "permissions": group.permissions,
    })
}

impl Call {
    /// The group with this id, and whether it is hosted. Fails for a discussion.
    async fn only_group(&self, id: &str) -> Result<(GroupKey, bool)> {
        let key = self.known_group(id).await?;
        if key.kind != Kind::Group {
            return Err(Error::field("group", "is a discussion, which its members manage"));
        }
        let of = key.clone();
        Ok((key, self.hub.read(move |view| Group::read(view, &of)).await?.is_some()))
    }

    /// The operator as the author of a change.
    pub(super) fn author(&self) -> Result<Author> {
        let (app, _) = self.settings()?;
        Ok(Author::back_end(
            self.key(),
            app.contacts.rules(Mode::of(&self.parts.config), app.client_policy()),
        ))
    }

    async fn change_group(
        &self,
        key: GroupKey,
        change: impl FnOnce(&mut Plan<'_>, &GroupKey) -> std::result::Result<(), Refused> + Send + 'static,
    ) -> Result {
        self.hub
            .change_contacts(&self.author()?, vec![key.key.clone()], move |plan| change(plan, &key))
            .await?;
        Ok(json!({}))
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Transfer {
    group: String,
    user: String,
}

pub(super) async fn transfer(call: &Call, Transfer { group, user }: Transfer) -> Result {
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

pub(super) async fn managers(call: &Call, Managers { group, users: ids, on }: Managers) -> Result {
    check_length("users", &ids, MAX_USERS)?;
    let ((key, _), mut users) = (call.only_group(&group).await?, Vec::new());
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

pub(super) async fn dismiss(call: &Call, Which { group }: Which) -> Result {
    let key = call.known_group(&group).await?;
    let is_final = key.kind == Kind::Group && call.settings()?.0.api_edition == 2;
    call.hub.dismiss(&call.author()?, &key, is_final).await?;
    Ok(json!({}))
}

pub(super) async fn clear_texts(call: &Call, Which { group }: Which) -> Result {
    let (key, _) = call.only_group(&group).await?;
    call.hub.clear_texts(&call.author()?, &key).await?;
    Ok(json!({}))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Friends {
    user: String,
    after: Option<String>,
    limit: Option<usize>,
}

pub(super) async fn friends(call: &Call, Friends { user, after, limit }: Friends) -> Result {
    let wanted = Wanted::new(&after.unwrap_or_default(), page_size(limit)?, false);
    let wanted = wanted.map_err(|_| Error::field("after", "is not the `next` of an earlier page"))?;
    let user = call.known_user(&user).await?;
    let read = call.hub.read(move |view| {
        let all = friends::all(view, &user)?.into_iter();
        let page = wanted.of(all.map(|(other, of)| (paging::by_time(of.since, other.id()), (other, of.since))).collect());
        let mut users = Vec::new();
        for (other, since) in page.rows {
            users.push(json!({ "id": other.id(), "name": read::profile(view, &other)?.name, "since": since.millis() }));
        }
        Ok(json!({ "users": users, "next": page.next }))
    });
    Ok(read.await?)
}
