//! Invitations of people who are new, and further ones for existing users.

use super::{Call, check_length, users::is_known};
use crate::error::{Code, Error, Result};
use futures_util::future::join_all;
use hongyan_config::BaseUrl;
use hongyan_core::{
    account::{Account, Denied},
    model::UserKey,
    read,
};
use hongyan_signin::invitations;
use serde::Deserialize;
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};

/// Invitations per operation, and their default validity in seconds.
const MAX_INVITED: usize = 500;
const VALIDITY: u64 = 7 * 86_400;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Invitations {
    users: Vec<Invited>,
    expires: Option<u64>,
    url: Option<String>,
    /// Whether an id can be that of an existing user. The link then opens this user's chats.
    #[serde(default)]
    existing: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Invited {
    id: String,
    name: Option<String>,
}

pub(super) async fn invite(
    call: &Call,
    Invitations { users, expires, url, existing }: Invitations,
) -> Result {
    check_length("users", &users, MAX_INVITED)?;
    let seconds =
        Some(expires.unwrap_or(VALIDITY)).filter(|seconds| (1..=invitations::MAX_VALIDITY).contains(seconds));
    let seconds = seconds.ok_or_else(|| Error::field("expires", "must be between 1 second and 90 days"))?;
    let base = url.map_or_else(|| Some(call.address()), |url| BaseUrl::parse(&url));
    let base = base.ok_or_else(|| Error::field("url", "must be a URL such as https://example.com/chat"))?;
    let (app, _) = call.settings()?;
    if app.disabled {
        return Err(Code::Conflict.because("the app is disabled, so nodes refuse its invitations"));
    }
    let expires = call.hub.now().plus(Duration::from_secs(seconds));
    let invite = async |invited: &Invited| {
        let mut row =
            json!({ "id": invited.id, "name": invited.name.as_deref().unwrap_or_default(), "isNew": false });
        let is_repeated = users
            .iter()
            .find(|other| other.id == invited.id)
            .is_some_and(|first| !std::ptr::eq(first, invited));
        let user = match is_repeated {
            true => Err(Error::field("the id", "is in the list more than once")),
            false => register(call, invited, existing, &mut row).await,
        };
        let link = async {
            let user = user?;
            let issued = call.hub.issue_token(&user).await?.issued;
            Ok::<_, Error>(invitations::link(base.as_str(), &app.secret, user, issued, expires))
        };
        match link.await {
            Ok(link) => row["link"] = link.into(),
            Err(error) => row["error"] = json!(error),
        }
        row
    };
    Ok(json!({ "invitations": join_all(users.iter().map(invite)).await, "expires": expires.millis() }))
}

/// Registers an invited user. Adds what is known of the user to `row`.
async fn register(
    call: &Call,
    Invited { id, name }: &Invited,
    may_exist: bool,
    row: &mut Value,
) -> Result<UserKey> {
    let user = call.id("the id", id)?;
    let name = name.as_deref().filter(|name| !name.is_empty());
    name.map_or(Ok(()), invitations::check_name).map_err(|why| Error::field("the name", why))?;
    let key = user.clone();
    let read = call.hub.read(move |view| {
        Ok((read::profile(view, &key)?, Account::read(view, &key)?, is_known(view, &key)?))
    });
    let (profile, account, exists) = read.await?;
    match account.denies(call.hub.now()) {
        Some(Denied::Removed) => {
            let error = Code::Conflict.because("the user was removed. Restore the user first");
            return Err(Error { reason: Some("user_removed".into()), ..error });
        }
        Some(why) => return Err(Code::Conflict.because(why)),
        None => {}
    }
    if exists && !may_exist {
        row["name"] = json!(profile.name);
        return Err(
            Code::UserExists.because("the id belongs to an existing user, whose chats the link would open")
        );
    }
    let name: Option<Arc<str>> = name.or(profile.name.is_empty().then_some(id)).map(Arc::from);
    call.hub.register(&user, name.clone(), None).await?;
    (row["name"], row["isNew"]) = (json!(name.unwrap_or(profile.name)), json!(!exists));
    Ok(user)
}
