//! Users: lists, and the ways to end their access.

use super::{Call, groups, page_size};
use crate::{
    error::{Code, Error, Result},
    why::Presence,
};
use hongyan_api::users::export::{self, NotExported, Place};
use hongyan_config::{BaseUrl, console::Role};
use hongyan_core::{
    account::Account,
    contacts::profiles::Details,
    log::{FactKey, Table},
    model::{Timestamp, UserId, UserKey},
    read::{self, FindFrom, View},
    replica::{Answer, Request},
    store::Result as StoreResult,
    text::fold,
};
use hongyan_signin::Device;
use serde::Deserialize;
use serde_json::{Value, json};

/// Groups that the page of a user lists.
const GROUPS: usize = 200;
/// Bans or removals that are looked at for one page.
const ROWS: usize = 5_000;

/// Whether the store has any trace of a user. Back ends need not register their users.
pub(super) fn is_known(view: View<'_>, user: &UserKey) -> StoreResult<bool> {
    let (account, id) = (Account::read(view, user)?, UserId::of(user));
    Ok(hongyan_core::contacts::profiles::changed(view, user)?.is_some()
        || !read::friends::all(view, user)?.is_empty()
        || account.denies(Timestamp::ZERO).is_some()
        || account.valid_from.is_some()
        || !view.store.inbox(id, 0, view.end.seq, 1)?.is_empty()
        || !view.store.current_groups(user, None, 1)?.is_empty()
        || !view.store.former_groups(user, None, 1)?.is_empty())
}

pub(super) fn describe(view: View<'_>, user: &UserKey, now: Timestamp) -> StoreResult<Value> {
    let (profile, account) = (read::profile(view, user)?, Account::read(view, user)?);
    Ok(json!({
        "id": user.id(),
        "name": profile.name,
        "portrait": profile.portrait,
        "registered": profile.registered.map(Timestamp::millis),
        "bannedUntil": account.banned_until.filter(|until| *until > now).map(Timestamp::end_millis),
        "isRemoved": account.is_removed,
        "isDeactivated": account.is_deactivated,
    }))
}

impl Call {
    /// The user with this id. For an unknown one, the error suggests a user who may have been meant.
    pub(super) async fn known_user(&self, id: &str) -> Result<UserKey> {
        let user = self.id("user", id)?;
        let key = user.clone();
        let read = self.hub.read(move |view| {
            if is_known(view, &key)? {
                return Ok(Ok(()));
            }
            let mut found =
                read::find_users(view, key.app(), &key.id().trim().to_lowercase(), FindFrom::Start, 1)?;
            Ok(Err(found.users.pop()))
        });
        let Err(similar) = read.await? else { return Ok(user) };
        if self.is_visitor(&user).await? {
            return Ok(user);
        }

        let mut sentences = vec![format!("unknown user {id:?} in the app {}", self.key())];
        let away = self.unreachable().await.join(", ");
        if !away.is_empty() {
            sentences.push(format!("Nodes that are not linked may know the user: {away}"));
        }
        sentences.extend(similar.map(|(other, _)| format!("Did you mean {:?}?", other.id())));
        Err(Code::UnknownUser.because(sentences.join(". ")))
    }

    /// Whether a user who is not registered is online or has files, as the user of a JWT can.
    async fn is_visitor(&self, user: &UserKey) -> Result<bool> {
        let answer = self.hub.call(user.clone(), Request::Online(vec![user.clone()])).await?;
        let is_online = matches!(answer, Answer::Online(users) if !users.is_empty());
        Ok(is_online
            || self.parts.files.of_user(user, None, 1).await.is_ok_and(|page| !page.files.is_empty()))
    }

    pub(super) async fn user_json(&self, user: &UserKey) -> Result {
        let (user, now) = (user.clone(), self.hub.now());
        Ok(self.hub.read(move |view| describe(view, &user, now)).await?)
    }

    /// What the nodes remember of a user.
    pub(super) async fn presence(&self, user: &UserKey) -> Presence {
        let mut presence = self.why.presence(user).await;
        for refusal in presence.refusals.iter_mut().filter(|_| self.by.role == Role::Read) {
            // The reason of a back end can quote the message.
            if refusal["code"] == "not_allowed" && refusal["isOfServerApi"] == false {
                refusal["reason"] =
                    "not_allowed: a rule or the back end has refused it. This role does not see the details"
                        .into();
            }
        }
        presence
    }

    /// The result of a change. The nodes in `unreachable` get it only when they are linked again.
    async fn changed(&self, user: &UserKey) -> Result {
        Ok(json!({ "user": self.user_json(user).await?, "unreachable": self.unreachable().await }))
    }

    /// The names of the nodes that are not linked, or get no data from this one.
    pub(super) async fn unreachable(&self) -> Vec<String> {
        let mut away = self.hub.unlinked().await.unwrap_or_default();
        away.extend(self.hub.status().await.unwrap_or_default().held);
        away.into_iter().map(|node| self.parts.node_name(node)).collect()
    }
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum State {
    Banned,
    Removed,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct List {
    text: Option<String>,
    state: Option<State>,
    after: Option<String>,
    limit: Option<usize>,
}

/// Users, and where the next page begins.
type Page = (Vec<UserKey>, Option<String>);

/// The users with a state whose id or name contains `text`, in the order of their ids.
fn with_state(
    view: View<'_>,
    app: &str,
    state: State,
    (text, after): (&str, &str),
    limit: usize,
    now: Timestamp,
) -> StoreResult<Page> {
    let first = match state {
        State::Banned => {
            FactKey::Banned(UserKey::new(app, after).unwrap_or_else(|_| UserKey::before_all(app)))
        }
        State::Removed => FactKey::Record(Table::REMOVED_USERS, UserKey::of_app(app), after.into()),
    };
    let (text, mut users, mut last) = (fold(text), Vec::new(), after.to_owned());
    let facts = view.store.facts(&first, ROWS)?;
    let has_more = facts.len() == ROWS;
    for (key, fact) in facts {
        let (id, applies) = match (&key, state) {
            (FactKey::Banned(user), State::Banned) if user.app() == app => {
                (user.id(), fact.time() > Some(now))
            }
            (FactKey::Record(Table::REMOVED_USERS, of, id), State::Removed) if of.app() == app => {
                (&**id, fact.value.is_some())
            }
            _ => return Ok((users, None)),
        };
        if let Some(user) = UserKey::new(app, id).ok().filter(|_| applies)
            && (fold(id).contains(&text) || fold(&read::profile(view, &user)?.name).contains(&text))
        {
            if users.len() == limit {
                return Ok((users, Some(last)));
            }
            users.push(user);
        }
        last = id.to_owned();
    }
    Ok((users, has_more.then_some(last)))
}

pub(super) async fn list(call: &Call, list: List) -> Result {
    let (app, limit, now) = (call.key().to_owned(), page_size(list.limit)?, call.hub.now());
    let text = list.text.unwrap_or_default().trim().to_owned();
    let is_search = list.state.is_none() && !text.is_empty();
    let from = list.after.as_deref().filter(|_| is_search).map(str::parse::<FindFrom>).transpose();
    let (from, after) = (from.map_err(|why| Error::field("after", why))?, list.after.unwrap_or_default());
    let read = call.hub.read(move |view| {
        let (users, next): Page = if let Some(state) = list.state {
            with_state(view, &app, state, (&text, &after), limit, now)?
        } else if is_search {
            let page = read::find_users(view, &app, &text, from.unwrap_or_default(), limit)?;
            (page.users.into_iter().map(|(user, _)| user).collect(), page.next.map(|next| next.to_string()))
        } else {
            let mut users = read::users(view, &app, &after, limit + 1)?;
            let next = (users.len() > limit).then(|| users[limit - 1].id().to_owned());
            users.truncate(limit);
            (users, next)
        };
        let users: StoreResult<Vec<_>> = users.iter().map(|user| describe(view, user, now)).collect();
        Ok(json!({ "users": users?, "next": next }))
    });
    Ok(read.await?)
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Which {
    user: String,
}

pub(super) async fn show(call: &Call, Which { user }: Which) -> Result {
    let user = call.known_user(&user).await?;
    let key = user.clone();
    let read = call
        .hub
        .read(move |view| Ok((Account::read(view, &key)?, read::groups_after(view, &key, None, GROUPS)?)));
    let (account, (own, has_more)) = read.await?;
    let device = |Device { id, login }| json!({ "id": id, "label": login.label, "via": login.via, "created": login.created.millis() });
    let devices: Vec<_> = call.parts.sign_in.devices(&user).await?.into_iter().map(device).collect();
    let push: Vec<_> =
        call.parts.push.services_of(&user).await?.into_iter().map(hongyan_push::Service::word).collect();
    let presence = call.presence(&user).await;
    let key = user.clone();
    let read =
        call.hub.read(move |view| Ok((read::friends::all(view, &key)?.len(), Details::read(view, &key)?)));
    let (friends, details) = read.await?;
    Ok(json!({
        "friends": friends,
        "profile": (call.by.role != Role::Read).then(|| details.json()),
        "user": call.user_json(&user).await?,
        "tokensFrom": account.valid_from.map(Timestamp::millis),
        "erased": call.hub.erasing().erased_at(UserId::of(&user)).map(Timestamp::millis),
        "devices": devices,
        "sessions": presence.sessions,
        "push": push,
        "refusals": presence.refusals,
        "groups": own.iter().map(|(group, name)| groups::describe(group, name)).collect::<Vec<_>>(),
        "moreGroups": has_more,
        "unreachable": presence.unreachable,
    }))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Ban {
    user: String,
    seconds: Option<u64>,
}

pub(super) async fn ban(call: &Call, Ban { user, seconds }: Ban) -> Result {
    let (user, until) = (call.known_user(&user).await?, call.end_after(seconds)?);
    call.hub.ban(std::slice::from_ref(&user), Some(until)).await?;
    call.changed(&user).await
}

pub(super) async fn unban(call: &Call, Which { user }: Which) -> Result {
    let user = call.known_user(&user).await?;
    call.hub.ban(std::slice::from_ref(&user), None).await?;
    call.changed(&user).await
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SignOut {
    user: String,
    device: Option<String>,
}

pub(super) async fn sign_out(call: &Call, SignOut { user, device }: SignOut) -> Result {
    let user = call.known_user(&user).await?;
    match device {
        None => call.hub.sign_out(&user).await?,
        Some(device) if call.parts.sign_in.sign_out_device(&user, &device).await? => {}
        Some(_) => return Err(Code::NotFound.because("the user has no device with this id")),
    }
    call.changed(&user).await
}

/// A user who need not be known.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Forced {
    user: String,
    /// Whether an unknown user is accepted.
    #[serde(default)]
    force: bool,
}

impl Forced {
    async fn user(&self, call: &Call) -> Result<UserKey> {
        if self.force { call.id("user", &self.user) } else { call.known_user(&self.user).await }
    }
}

pub(super) async fn remove(call: &Call, which: Forced) -> Result {
    let user = which.user(call).await?;
    call.hub.remove_user(&user).await?;
    call.changed(&user).await
}

pub(super) async fn restore(call: &Call, Which { user }: Which) -> Result {
    let user = call.known_user(&user).await?;
    // Restoring revokes all tokens, so it must not be applied to an active user.
    if call.user_json(&user).await?["isRemoved"] != true {
        return Err(Code::Conflict.because("the user is not removed"));
    }
    call.hub.restore_user(&user).await?;
    call.changed(&user).await
}

pub(super) async fn erase(call: &Call, which: Forced) -> Result {
    let user = which.user(call).await?;
    call.parts.api_services.erasure.erase(&[user]).await?;
    Ok(json!({ "unreachable": call.unreachable().await }))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Export {
    user: String,
    after: Option<String>,
    /// Whether an unknown user is accepted.
    #[serde(default)]
    force: bool,
    /// Whether the items are JSON texts, which keep long numbers.
    #[serde(default)]
    lines: bool,
}

pub(super) async fn export(call: &Call, Export { user, after, force, lines }: Export) -> Result {
    let user = Forced { user, force }.user(call).await?;
    let place = after.map_or(Some(Place::Account), |token| Place::parse(&token));
    let place = place.ok_or_else(|| Error::field("after", "is not the `next` of an earlier page"))?;
    // Without a known public address, links to files are paths.
    let base = BaseUrl::configured(&call.parts.config).or_else(|| call.by.base.clone());
    let base = base.as_ref().map_or("", BaseUrl::as_str);
    match export::page(&call.hub, &*call.parts.files, &user, place, base).await {
        Ok((items, next)) => {
            let item = |text: &str| {
                if lines {
                    text.into()
                } else {
                    hongyan_core::model::json::parse(text).unwrap_or_else(|_| text.into())
                }
            };
            let items: Vec<Value> = items.iter().map(|of| item(of.get())).collect();
            Ok(
                json!({ "items": items, "next": next.map(Place::token), "unreachable": call.unreachable().await }),
            )
        }
        Err(NotExported::Store(error)) => Err(error.into()),
        Err(why @ NotExported::OtherNode) => Err(Error::field("the page", why)),
    }
}

pub(super) async fn test_push(call: &Call, Which { user }: Which) -> Result {
    let user = call.known_user(&user).await?;
    Ok(json!({ "results": call.parts.push.test(user).await? }))
}
