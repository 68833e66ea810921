//! Users: lists, and the ways to end their access.

use super::{Call, groups, invalid_position, page_size, reports::files::of_picture};
use crate::{
    answers::{Device, Erasure, ExportPage, User, UserChange, UserDetails, UserPage, word},
    error::{Code, Error, Result},
    why::Presence,
};
use hongyan_api::users::export::{self, NotExported, Place};
use hongyan_config::{BaseUrl, console::Role};
use hongyan_core::{
    account::Account,
    contacts::profiles::Details,
    log::{Fact, FactKey, Table},
    model::{Timestamp, UserId, UserKey},
    read::{self, FindFrom, View},
    replica::{Answer, Request},
    reports::people,
    store::Result as StoreResult,
    text::fold,
};
use hongyan_push::Tested;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeSet;

/// Groups that the page of a user lists.
const MAX_LISTED_GROUPS: usize = 200;
/// Bans or removals that are looked at for one page.
const MAX_EXAMINED: usize = 5_000;

/// Whether the store has any trace of a user. Back ends need not register their users.
pub(super) fn is_known(view: View<'_>, user: &UserKey) -> StoreResult<bool> {
    let account = Account::read(view, user)?;
    Ok(hongyan_core::contacts::profiles::changed(view, user)?.is_some()
        || !read::friends::all(view, user)?.is_empty()
        // At the time zero, even a ban that has ended counts.
        || account.denies(Timestamp::ZERO).is_some()
        || account.valid_from.is_some()
        || !view.store.inbox(UserId::of(user), 0, view.end.seq, 1)?.is_empty()
        || !view.store.current_groups(user, None, 1)?.is_empty()
        || !view.store.former_groups(user, None, 1)?.is_empty())
}

fn describe(view: View<'_>, user: &UserKey, now: Timestamp) -> StoreResult<User> {
    let profile = read::profile(view, user)?;
    let account = Account::read(view, user)?;
    Ok(User {
        id: user.id().into(),
        name: profile.name,
        portrait: profile.portrait,
        registered: profile.registered.map(Timestamp::millis),
        banned_until: account.banned_until.filter(|until| *until > now).map(Timestamp::end_millis),
        is_removed: account.is_removed,
        is_deactivated: account.is_deactivated,
    })
}

/// What the store knows of an id.
enum Lookup {
    Known,
    Unknown { similar: Option<UserKey> },
}

fn look_up(view: View<'_>, user: &UserKey) -> StoreResult<Lookup> {
    if is_known(view, user)? {
        return Ok(Lookup::Known);
    }
    let text = user.id().trim().to_lowercase();
    let mut matches = read::find_users(view, user.app(), &text, FindFrom::Start, 1)?;
    Ok(Lookup::Unknown { similar: matches.users.pop().map(|(similar, _)| similar) })
}

impl Call {
    /// The user with this id. For an unknown one, the error suggests a user who may have been meant.
    pub(super) async fn known_user(&self, id: &str) -> Result<UserKey> {
        let user = self.id("user", id)?;
        let key = user.clone();
        let lookup = self.hub.read(move |view| look_up(view, &key)).await?;
        let Lookup::Unknown { similar } = lookup else { return Ok(user) };
        if self.is_visitor(&user).await? {
            return Ok(user);
        }

        let mut sentences = vec![format!("unknown user {id:?} in the app {}", self.key())];
        let away = self.unreachable().await.join(", ");
        if !away.is_empty() {
            sentences.push(format!("Nodes that are not linked may know the user: {away}"));
        }
        sentences.extend(similar.map(|similar| format!("Did you mean {:?}?", similar.id())));
        Err(Code::UnknownUser.because(sentences.join(". ")))
    }

    /// Whether a user who is not registered is online or has files, as the user of a JWT can.
    async fn is_visitor(&self, user: &UserKey) -> Result<bool> {
        let answer = self.hub.call(user.clone(), Request::Online(vec![user.clone()])).await?;
        let is_online = matches!(answer, Answer::Online(users) if !users.is_empty());
        Ok(is_online
            || self.parts.files.of_user(user, None, 1).await.is_ok_and(|page| !page.files.is_empty()))
    }

    pub(super) async fn describe_user(&self, user: &UserKey) -> Result<User> {
        let user = user.clone();
        let now = self.hub.now();
        Ok(self.hub.read(move |view| describe(view, &user, now)).await?)
    }

    /// What the nodes have in memory about a user: the sessions and recent refusals.
    pub(super) async fn presence(&self, user: &UserKey) -> Presence {
        let mut presence = self.why.presence(user).await;
        if self.by.role != Role::Read {
            return presence;
        }
        for refusal in &mut presence.refusals {
            // The role `read` sees no contents. The reason of a back end can quote a client's message, and a
            // sensitive word is a part of it.
            let summary = match refusal.code.as_deref() {
                Some("not_allowed") if !refusal.is_of_server_api => {
                    "not_allowed: a rule or the back end has refused it"
                }
                Some("sensitive_word") => "sensitive_word: the text is not allowed",
                _ => continue,
            };
            refusal.reason = format!("{summary}. This role does not see the details");
        }
        presence
    }

    /// The answer to a change of a user.
    async fn changed(&self, user: &UserKey) -> Result<UserChange> {
        Ok(UserChange { user: self.describe_user(user).await?, unreachable: self.unconfirmed().await })
    }

    /// The names of the nodes that are not linked, or get no data from this one.
    pub(super) async fn unreachable(&self) -> Vec<String> {
        let mut away = self.hub.unlinked().await.unwrap_or_default();
        away.extend(self.hub.status().await.unwrap_or_default().held);
        away.into_iter().map(|node| self.parts.node_name(node)).collect()
    }
}

/// A state by which the list of users can be filtered.
#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum State {
    Banned,
    Removed,
}

/// The store has one fact for each user who has or has had a state. The facts of one state and app are
/// adjacent, in the order of the users' ids.
impl State {
    /// The key at which a read begins, so that it returns the facts of the users whose ids follow `after`.
    fn key_after(self, app: &str, after: &str) -> FactKey {
        match self {
            Self::Banned => {
                FactKey::Banned(UserKey::new(app, after).unwrap_or_else(|_| UserKey::before_all(app)))
            }
            Self::Removed => FactKey::Record(Table::REMOVED_USERS, UserKey::of_app(app), after.into()),
        }
    }

    /// The id of the user in a key. `None` if the key belongs to another state or app.
    fn user_in<'a>(self, key: &'a FactKey, app: &str) -> Option<&'a str> {
        match (self, key) {
            (Self::Banned, FactKey::Banned(user)) if user.app() == app => Some(user.id()),
            (Self::Removed, FactKey::Record(Table::REMOVED_USERS, owner, id)) if owner.app() == app => {
                Some(id)
            }
            _ => None,
        }
    }

    /// Whether the user of a fact still has this state.
    fn holds(self, fact: &Fact, now: Timestamp) -> bool {
        match self {
            Self::Banned => fact.time() > Some(now),
            Self::Removed => fact.value.is_some(),
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct List {
    text: Option<String>,
    state: Option<State>,
    after: Option<String>,
    limit: Option<usize>,
}

/// A request for a page of users.
struct Search {
    app: String,
    /// What the id or the name has to contain.
    text: String,
    after: String,
    limit: usize,
}

impl Search {
    /// All users, in the order of their ids.
    fn all(&self, view: View<'_>) -> StoreResult<UserPage<UserKey>> {
        let mut users = read::users(view, &self.app, &self.after, self.limit + 1)?;
        let next = (users.len() > self.limit).then(|| users[self.limit - 1].id().to_owned());
        users.truncate(self.limit);
        Ok(UserPage { users, next })
    }

    /// The users who match the text.
    fn by_text(&self, view: View<'_>, from: FindFrom) -> StoreResult<UserPage<UserKey>> {
        let page = read::find_users(view, &self.app, &self.text, from, self.limit)?;
        let users = page.users.into_iter().map(|(user, _)| user).collect();
        Ok(UserPage { users, next: page.next.map(|next| next.to_string()) })
    }

    /// The users with a state who match the text, in the order of their ids.
    fn by_state(&self, view: View<'_>, state: State, now: Timestamp) -> StoreResult<UserPage<UserKey>> {
        let text = fold(&self.text);
        let facts = view.store.facts(&state.key_after(&self.app, &self.after), MAX_EXAMINED)?;
        let has_more = facts.len() == MAX_EXAMINED;

        let mut users = Vec::new();
        let mut last_examined = self.after.clone();
        for (key, fact) in facts {
            let Some(id) = state.user_in(&key, &self.app) else { return Ok(UserPage { users, next: None }) };
            if state.holds(&fact, now)
                && let Ok(user) = UserKey::new(&self.app, id)
                && (fold(id).contains(&text) || fold(&read::profile(view, &user)?.name).contains(&text))
            {
                if users.len() == self.limit {
                    return Ok(UserPage { users, next: Some(last_examined) });
                }
                users.push(user);
            }
            last_examined = id.to_owned();
        }
        Ok(UserPage { users, next: has_more.then_some(last_examined) })
    }
}

pub(super) async fn list(call: &Call, List { text, state, after, limit }: List) -> Result<UserPage> {
    let limit = page_size(limit)?;
    let now = call.hub.now();
    let text = text.unwrap_or_default().trim().to_owned();

    // For a search by text alone, `after` is a `FindFrom`. For the other lists, it is the id of a user.
    let is_by_text = state.is_none() && !text.is_empty();
    let from = match &after {
        Some(after) if is_by_text => after.parse().map_err(|why| Error::field("after", why))?,
        _ => FindFrom::default(),
    };
    let search = Search { app: call.key().to_owned(), text, after: after.unwrap_or_default(), limit };

    let read = call.hub.read(move |view| {
        let page = match state {
            Some(state) => search.by_state(view, state, now)?,
            None if is_by_text => search.by_text(view, from)?,
            None => search.all(view)?,
        };
        let users = page.users.iter().map(|user| describe(view, user, now)).collect::<StoreResult<_>>()?;
        Ok(UserPage { users, next: page.next })
    });
    Ok(read.await?)
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Which {
    user: String,
}

fn describe_device(hongyan_signin::Device { id, login }: hongyan_signin::Device) -> Device {
    Device { id, label: login.label, via: word(login.via), created: login.created.millis() }
}

pub(super) async fn show(call: &Call, Which { user }: Which) -> Result<UserDetails> {
    let user = call.known_user(&user).await?;

    let key = user.clone();
    let read = move |view: View<'_>| {
        Ok((Account::read(view, &key)?, read::groups_after(view, &key, None, MAX_LISTED_GROUPS)?))
    };
    let (account, (groups, more_groups)) = call.hub.read(read).await?;

    let devices = call.parts.sign_in.devices(&user).await?;
    let push = call.parts.push_services(&user).await?;
    let presence = call.presence(&user).await;

    let key = user.clone();
    let read = move |view: View<'_>| Ok((read::friends::all(view, &key)?.len(), Details::read(view, &key)?));
    let (friends, profile) = call.hub.read(read).await?;

    Ok(UserDetails {
        user: call.describe_user(&user).await?,
        profile: (call.by.role != Role::Read).then(|| profile.json()),
        friends,
        tokens_from: account.valid_from.map(Timestamp::millis),
        erased: call.hub.erasing().erased_at(UserId::of(&user)).map(Timestamp::millis),
        devices: devices.into_iter().map(describe_device).collect(),
        sessions: presence.sessions,
        push,
        refusals: presence.refusals,
        groups: groups.iter().map(|(group, name)| groups::describe(group, name)).collect(),
        more_groups,
        unreachable: presence.unreachable,
    })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Ban {
    user: String,
    seconds: Option<u64>,
}

pub(super) async fn ban(call: &Call, Ban { user, seconds }: Ban) -> Result<UserChange> {
    let user = call.known_user(&user).await?;
    let until = call.end_after(seconds)?;
    call.hub.ban(std::slice::from_ref(&user), Some(until)).await?;
    call.changed(&user).await
}

pub(super) async fn unban(call: &Call, Which { user }: Which) -> Result<UserChange> {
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

pub(super) async fn sign_out(call: &Call, SignOut { user, device }: SignOut) -> Result<UserChange> {
    let user = call.known_user(&user).await?;
    if let Some(device) = device {
        let had_device = call.parts.sign_in.sign_out_device(&user, &device).await?;
        if !had_device {
            return Err(Code::NotFound.because("the user has no device with this id"));
        }
    } else {
        call.hub.sign_out(&user).await?;
    }
    call.changed(&user).await
}

/// Removes a user's name and picture. Deletes the picture's file and the reported earlier ones, if the user has
/// uploaded them.
pub(super) async fn reset_profile(call: &Call, Which { user }: Which) -> Result<UserChange> {
    let user = call.known_user(&user).await?;
    let key = user.clone();
    let now = call.hub.now();
    let pictures = call.hub.read(move |view| {
        let current = read::profile(view, &key)?.portrait;
        let case = people::case(view, key.app(), &people::case_id(&key), now)?;
        let reported = case.iter().flat_map(people::PersonCase::pictures);
        let pictures: BTreeSet<_> = reported.chain([&*current]).filter_map(of_picture).collect();
        Ok(pictures)
    });

    // The files go first, so that a repeated call still finds them.
    for picture in pictures.await? {
        call.parts.files.delete_own(picture, &user).await?;
    }
    call.hub.rename_user(&user, None, Some("".into()), Some("".into())).await?;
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

pub(super) async fn remove(call: &Call, which: Forced) -> Result<UserChange> {
    let user = which.user(call).await?;
    call.hub.remove_user(&user).await?;
    call.changed(&user).await
}

pub(super) async fn restore(call: &Call, Which { user }: Which) -> Result<UserChange> {
    let user = call.known_user(&user).await?;
    // Restoring revokes all tokens, so it must not be applied to an active user.
    if !call.describe_user(&user).await?.is_removed {
        return Err(Code::Conflict.because("the user is not removed"));
    }
    call.hub.restore_user(&user).await?;
    call.changed(&user).await
}

pub(super) async fn erase(call: &Call, which: Forced) -> Result<Erasure> {
    let user = which.user(call).await?;
    call.parts.api_services.erasure.erase(&[user]).await?;
    Ok(Erasure { unreachable: call.unconfirmed().await })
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

pub(super) async fn export(call: &Call, Export { user, after, force, lines }: Export) -> Result<ExportPage> {
    let user = Forced { user, force }.user(call).await?;
    let place = match after {
        Some(token) => Place::parse(&token).ok_or_else(invalid_position)?,
        None => Place::Account,
    };

    // Without a known public address, links to files are paths.
    let base = BaseUrl::configured(&call.parts.config).or_else(|| call.by.base.clone());
    let base = base.as_ref().map_or("", BaseUrl::as_str);
    let (items, next) = match export::page(&call.hub, &*call.parts.files, &user, place, base).await {
        Ok(page) => page,
        Err(NotExported::Store(error)) => return Err(error.into()),
        Err(why @ NotExported::OtherNode) => return Err(Error::field("the page", why)),
    };

    let items = items.iter().map(|item| if lines { item.get().into() } else { parsed(item.get()) }).collect();
    Ok(ExportPage { items, next: next.map(Place::token), unreachable: call.unreachable().await })
}

/// The value of a JSON text, or the text itself if it cannot be parsed.
fn parsed(text: &str) -> Value {
    hongyan_core::model::json::parse(text).unwrap_or_else(|_| text.into())
}

#[derive(Serialize)]
pub(super) struct PushTest {
    /// One for each of the user's registrations.
    results: Vec<Tested>,
}

pub(super) async fn test_push(call: &Call, Which { user }: Which) -> Result<PushTest> {
    let user = call.known_user(&user).await?;
    Ok(PushTest { results: call.parts.push.test(user).await? })
}
