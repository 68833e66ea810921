//! The administrators themselves: their logins, and the audit log.

use super::{Call, Nothing, page_size, period, table::OPERATIONS};
use crate::{
    Action,
    audit::Entry,
    error::{Code, Error, Result},
    logins::{self, Kind, Login},
};
use hongyan_config::{BaseUrl, console::Role};
use hongyan_core::{read, text::fold};
use hongyan_signin::invitations::check_name;
use serde::Deserialize;
use serde_json::json;
use std::time::Duration;

/// The default and the longest validity of a link, in seconds.
const LINK_TIME: u64 = 900;
const MAX_LINK_TIME: u64 = 7 * 86_400;
/// Links in a row of which each was created with the login of the one before.
const MAX_CHAIN: usize = 500;

fn console_address(call: &Call) -> Option<String> {
    call.parts.config.console.public.then(|| call.address().join("/console/"))
}

pub(super) async fn session(call: &Call, _: Nothing) -> Result {
    let mut apps = call.parts.apps.all();
    apps.retain(|(app, _)| !matches!(&call.by.role, Role::App(own) if *own != app.key));
    let apps = call.hub.read(move |view| {
        let mut listed = Vec::new();
        for (app, _) in apps {
            let has_users = !read::users(view, &app.key, "", 1)?.is_empty();
            listed.push(
                json!({ "key": app.key, "name": app.name, "disabled": app.disabled, "hasUsers": has_users }),
            );
        }
        Ok(listed)
    });
    let operations: Vec<_> = OPERATIONS.iter().filter(|of| of.admits(&call.by)).map(|of| of.name).collect();
    Ok(json!({
        "login": call.by.login.as_ref().map(|(id, login)| login.json(id)),
        "operations": operations,
        "node": call.parts.config.node,
        "version": env!("CARGO_PKG_VERSION"),
        "address": call.address().as_str(),
        "isAddressConfigured": BaseUrl::configured(&call.parts.config).is_some(),
        "canFindUsers": call.parts.config.user_search_on(),
        "consoleAddress": console_address(call),
        "apps": apps.await?,
    }))
}

pub(super) async fn sign_out(call: &Call, _: Nothing) -> Result {
    let (id, _) = call.by.login.as_ref().ok_or_else(|| Code::NotFound.because("a command has no login"))?;
    call.logins.revoke(vec![id.as_str().into()]).await?;
    Ok(json!({}))
}

pub(super) async fn logins(call: &Call, _: Nothing) -> Result {
    let (mut valid, _) = call.logins.all().await?;
    valid.sort_by_key(|(_, login)| std::cmp::Reverse(login.created));
    Ok(json!({ "logins": valid.iter().map(|(id, login)| login.json(id)).collect::<Vec<_>>() }))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct NewLink {
    name: String,
    role: String,
    expires: Option<u64>,
}

pub(super) async fn link(call: &Call, NewLink { name, role, expires }: NewLink) -> Result {
    check_name(&name).map_err(|why| Error::field("name", why))?;
    let role = match (role.as_str(), &call.app) {
        ("all", None) => Role::All,
        ("read", None) => Role::Read,
        ("app", Some(_)) => Role::App(call.settings()?.0.key),
        _ => return Err(Error::field("role", "must be all or read without an app, or app with one")),
    };
    let seconds = Some(expires.unwrap_or(LINK_TIME)).filter(|seconds| (1..=MAX_LINK_TIME).contains(seconds));
    let seconds = seconds.ok_or_else(|| Error::field("expires", "must be between 1 second and 7 days"))?;
    let (by, created) = (Some(call.by.actor.who.clone()), call.hub.now());
    let granted = call.by.login.as_ref().map(|(_, login)| login.granted());
    if call.by.login.as_ref().is_some_and(|(_, login)| login.links.len() >= MAX_CHAIN) {
        return Err(Code::Conflict.because(format_args!(
            "this login is the last in a chain of {MAX_CHAIN} links. Create a link with: hongyan console"
        )));
    }
    let link = Login {
        links: call.by.login.as_ref().map(|(_, login)| login.links.clone()).unwrap_or_default(),
        granted,
        kind: Kind::Link,
        name,
        role,
        by,
        created,
        expires: created.plus(Duration::from_secs(seconds)),
    };
    let secret = call.logins.add(&link).await?;
    Ok(
        json!({ "login": link.json(&logins::id(&secret)), "link": secret, "consoleAddress": console_address(call) }),
    )
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Revocation {
    id: String,
}

pub(super) async fn revoke(call: &Call, Revocation { id }: Revocation) -> Result {
    let (valid, _) = call.logins.all().await?;
    match valid.into_iter().find(|(known, _)| **known == id) {
        None => return Err(Code::NotFound.because("no valid login or link has this id")),
        Some((id, Login { kind: Kind::Link, .. })) => call.logins.revoke_link(&id).await?,
        Some((id, _)) => call.logins.revoke(vec![id]).await?,
    }
    Ok(json!({}))
}

pub(super) async fn revoke_all(call: &Call, _: Nothing) -> Result {
    let (count, is_complete) = call.logins.revoke_all().await?;
    let unreachable = call.unreachable().await;
    if !is_complete && !unreachable.is_empty() {
        return Err(Code::Conflict.because(format_args!("{count} were revoked, but not the logins that only these nodes know: {}. Repeat this when they are linked", unreachable.join(", "))));
    }
    Ok(json!({ "count": count, "unreachable": unreachable }))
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

pub(super) async fn audit(call: &Call, search: Search) -> Result {
    let (app, text) = (call.app.clone(), fold(search.text.unwrap_or_default().trim()));
    let matches = move |Entry { actor, action, .. }: &Entry| {
        (app.is_none() || action.app == app)
            && (action.is_change || search.changes_only != Some(true))
            && (text.is_empty()
                || [&actor.who, &action.action, &action.target]
                    .iter()
                    .any(|field| fold(field).contains(&text)))
    };
    let (period, limit) = (period(search.since, search.until), page_size(search.limit)?);
    let (found, next) = call.audit.search(&call.hub, period, search.after, limit, matches).await?;
    let with_id = |(id, entry)| {
        let mut entry = json!(entry);
        entry["id"] = json!(id);
        entry
    };
    Ok(json!({ "entries": found.into_iter().map(with_id).collect::<Vec<_>>(), "next": next }))
}

/// What a command does by itself.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Note {
    action: String,
    target: String,
    is_change: bool,
    /// The user to whom the command gives access. The note fails if this user is removed.
    admits: Option<String>,
}

pub(super) async fn note(call: &Call, Note { action, target, is_change, admits }: Note) -> Result {
    let check = async {
        let user = admits.map(|id| call.id("user", &id)).transpose()?;
        if let Some(user) = user
            && call.user_json(&user).await?["isRemoved"] == true
        {
            return Err(Code::Conflict
                .because("the user is removed. To undo that, run: hongyan user restore --user ID"));
        }
        Ok(json!({}))
    };
    let action = Action { action, app: call.app.clone(), target, is_change };
    call.audit.record(&call.by.actor, action, check).await
}
