//! The administrators themselves: their logins, and the audit log.
//!
//! A *link* is a URL that grants one login to the console. See `crate::logins`.

use super::{Call, Nothing, is_foreign_app, page_size, period, table::OPERATIONS};
use crate::{
    Action,
    answers::{self, AuditPage, CreatedLink, Done, LoginList, RevokedLogins},
    audit::Entry,
    error::{Code, Error, Result},
    logins::{self, Kind, Login},
};
use hongyan_config::{App, BaseUrl, console::Role};
use hongyan_core::{
    read::{self, View},
    rights::Rule,
    store::Result as StoreResult,
    text::fold,
};
use hongyan_signin::invitations::check_name;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The default and the longest validity of a link, in seconds.
const DEFAULT_LINK_SECONDS: u64 = 900;
const MAX_LINK_SECONDS: u64 = 7 * 86_400;
/// Longest chain of links. In a chain, each link was created by somebody who had logged in with the previous
/// one.
const MAX_CHAIN: usize = 500;

fn console_address(call: &Call) -> Option<String> {
    call.parts.config.console.public.then(|| call.address().join("/console/"))
}

/// What the console needs to know when it opens.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Session {
    login: Option<answers::Login>,
    /// The names of the operations that the administrator may use.
    operations: Vec<&'static str>,
    node: String,
    version: &'static str,
    /// The address of the chat page. Unless it is configured, the node has guessed it.
    address: String,
    is_address_configured: bool,
    can_find_users: bool,
    console_address: Option<String>,
    apps: Vec<ListedApp>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ListedApp {
    key: String,
    name: String,
    disabled: bool,
    has_users: bool,
    /// Whether its policy lets users find only people whom they know.
    hides_strangers: bool,
}

fn describe_app(view: View<'_>, app: App) -> StoreResult<ListedApp> {
    let has_users = !read::users(view, &app.key, "", 1)?.is_empty();
    let hides_strangers = app.client_policy().forbids(Rule::Lookup);
    Ok(ListedApp { key: app.key, name: app.name, disabled: app.disabled, has_users, hides_strangers })
}

pub(super) async fn session(call: &Call, _: Nothing) -> Result<Session> {
    let mut apps = call.parts.apps.all();
    apps.retain(|(app, _)| !is_foreign_app(&call.by.role, Some(&app.key)));
    let apps = call.hub.read(move |view| apps.into_iter().map(|(app, _)| describe_app(view, app)).collect());

    let allowed = OPERATIONS.iter().filter(|operation| operation.admits(&call.by));
    let operations = allowed.map(|operation| operation.name).collect();
    Ok(Session {
        login: call.by.login.as_ref().map(|(id, login)| login.describe(id)),
        operations,
        node: call.parts.config.node.clone(),
        version: env!("CARGO_PKG_VERSION"),
        address: call.address().as_str().into(),
        is_address_configured: BaseUrl::configured(&call.parts.config).is_some(),
        can_find_users: call.parts.config.user_search_on(),
        console_address: console_address(call),
        apps: apps.await?,
    })
}

pub(super) async fn sign_out(call: &Call, _: Nothing) -> Result<Done> {
    let (id, _) = call.by.login.as_ref().ok_or_else(|| Code::NotFound.because("a command has no login"))?;
    call.logins.revoke(vec![id.as_str().into()]).await?;
    Ok(Done {})
}

pub(super) async fn logins(call: &Call, _: Nothing) -> Result<LoginList> {
    let (mut valid, _) = call.logins.all().await?;
    valid.sort_by_key(|(_, login)| std::cmp::Reverse(login.created));
    Ok(LoginList { logins: valid.iter().map(|(id, login)| login.describe(id)).collect() })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct NewLink {
    name: String,
    role: String,
    expires: Option<u64>,
}

fn parse_role(call: &Call, role: &str) -> Result<Role> {
    match (role, &call.app) {
        ("all", None) => Ok(Role::All),
        ("read", None) => Ok(Role::Read),
        ("app", Some(_)) => Ok(Role::App(call.settings()?.key)),
        _ => Err(Error::field("role", "must be all or read without an app, or app with one")),
    }
}

/// Creates a link that grants one login.
pub(super) async fn link(call: &Call, NewLink { name, role, expires }: NewLink) -> Result<CreatedLink> {
    check_name(&name).map_err(|why| Error::field("name", why))?;
    let role = parse_role(call, &role)?;
    let seconds = expires.unwrap_or(DEFAULT_LINK_SECONDS);
    if !(1..=MAX_LINK_SECONDS).contains(&seconds) {
        return Err(Error::field("expires", "must be between 1 second and 7 days"));
    }

    let creator = call.by.login.as_ref();
    let links = creator.map_or_default(|(id, login)| login.chain(id));
    if links.len() >= MAX_CHAIN {
        return Err(Code::Conflict.because(format_args!(
            "this login is the last in a chain of {MAX_CHAIN} links. Create a link with: hongyan console"
        )));
    }

    let created = call.hub.now();
    let link = Login {
        links,
        granted: creator.map(|(_, login)| login.granted()),
        rule: None,
        kind: Kind::Link,
        name,
        role,
        by: Some(call.by.actor.who.clone()),
        created,
        expires: created.plus(Duration::from_secs(seconds)),
    };
    let secret = call.logins.add(&link).await?;
    let login = link.describe(&logins::id(&secret));
    Ok(CreatedLink { login, link: secret, console_address: console_address(call) })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Revocation {
    id: String,
}

pub(super) async fn revoke(call: &Call, Revocation { id }: Revocation) -> Result<RevokedLogins> {
    let (valid, _) = call.logins.all().await?;
    let Some((_, login)) = valid.iter().find(|(known, _)| **known == id) else {
        return Err(Code::NotFound.because("no valid login or link has this id"));
    };
    call.logins.revoke_with_derived(&id, login).await?;
    Ok(RevokedLogins { count: 1, unreachable: call.unconfirmed().await })
}

pub(super) async fn revoke_all(call: &Call, _: Nothing) -> Result<RevokedLogins> {
    let count = call.logins.revoke_all().await?;
    Ok(RevokedLogins { count, unreachable: call.unconfirmed().await })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Search {
    text: Option<String>,
    changes_only: Option<bool>,
    since: Option<u64>,
    until: Option<u64>,
    after: Option<String>,
    limit: Option<usize>,
}

/// Whether the administrator's name, the action or the target contains `text`, which has passed `fold`, so
/// that case and accents do not matter.
fn mentions(Entry { actor, action, .. }: &Entry, text: &str) -> bool {
    text.is_empty()
        || [&actor.who, &action.action, &action.target].iter().any(|field| fold(field).contains(text))
}

pub(super) async fn audit(call: &Call, search: Search) -> Result<AuditPage> {
    let app = call.app.clone();
    let text = fold(search.text.unwrap_or_default().trim());
    let changes_only = search.changes_only.unwrap_or_default();
    let matches = move |entry: &Entry| {
        (app.is_none() || entry.action.app == app)
            && (entry.action.is_change || !changes_only)
            && mentions(entry, &text)
    };

    let period = period(search.since, search.until);
    let limit = page_size(search.limit)?;
    call.audit.search(&call.hub, period, search.after, limit, matches).await
}

/// An action that a command carries out without the node, and only reports for the audit log.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Note {
    action: String,
    target: String,
    is_change: bool,
    /// The user to whom the command gives access. The note fails if this user is removed.
    admits: Option<String>,
}

pub(super) async fn note(call: &Call, Note { action, target, is_change, admits }: Note) -> Result<Done> {
    let check = async {
        let user = admits.map(|id| call.id("user", &id)).transpose()?;
        if let Some(user) = user
            && call.describe_user(&user).await?.is_removed
        {
            return Err(Code::Conflict
                .because("the user is removed. To undo that, run: hongyan user restore --user ID"));
        }
        Ok(Done {})
    };
    let action = Action { action, app: call.app.clone(), target, is_change };
    call.audit.record(&call.by.actor, action, check).await
}
