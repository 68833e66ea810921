//! The operations that only commands use.

use super::{Call, Nothing, shutting_down, table::Scope};
use crate::{
    Action,
    answers::{AppListing, Lines},
    error::{Code, Error, Result},
};
use hongyan_config::{self as config, console::Role};
use hongyan_core::model::{MessageId, UserKey};
use hongyan_hub::apps::cluster::Change;
use serde::Deserialize;

pub(super) async fn purge(call: &Call, _: Nothing) -> Result<Lines> {
    let stores = call.parts.stores.upgrade().ok_or_else(shutting_down)?;
    let (lines, is_complete) = stores.purge(&|node| call.parts.node_name(node)).await;
    if !is_complete {
        return Err(Code::Failed.because(format_args!("not all nodes were purged\n{}", lines.join("\n"))));
    }
    Ok(Lines { lines })
}

pub(super) async fn verify(call: &Call, _: Nothing) -> Result<Lines> {
    let node = call.parts.node.upgrade().ok_or_else(shutting_down)?;
    let lines = node.verify().await.map_err(|error| Code::Failed.because(format_args!("{error:#}")))?;
    Ok(Lines { lines })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Question {
    message: Option<String>,
    user: Option<String>,
}

/// The text of `hongyan why`.
pub(super) async fn why(call: &Call, Question { message, user }: Question) -> Result<Lines> {
    call.check_ready()?;
    match (message, user) {
        (Some(message), user) => explain_message(call, &message, user.as_deref()).await,
        (None, Some(user)) => explain_user(call, &user).await,
        (None, None) => Err(Error::field("--user", "is missing")),
    }
}

async fn explain_message(call: &Call, message: &str, user: Option<&str>) -> Result<Lines> {
    let id = message_id(call, message).await?;
    // The audit log needs the app, which only the search for the message reveals.
    let explanation = call.why.message(id, user).await;
    let app = explanation.as_ref().ok().and_then(|explanation| explanation.app.clone());

    let action = Action { action: "messages.why".into(), app, target: format!("id={id}"), is_change: false };
    explain(call, action, async { Ok(explanation?.lines) }).await
}

async fn explain_user(call: &Call, id: &str) -> Result<Lines> {
    let app = call.app_of(&Role::All, Scope::App, call.app.clone())?.unwrap_or_default();
    call.app_settings(&app)?;
    let user = UserKey::new(&app, id).map_err(|bad| Error::field("--user", bad))?;

    let target = format!("user={id}");
    let action = Action { action: "users.show".into(), app: Some(app), target, is_change: false };
    explain(call, action, call.why.user(&user)).await
}

/// Records `action` in the audit log, and then awaits the lines.
async fn explain(
    call: &Call,
    action: Action,
    lines: impl Future<Output = anyhow::Result<Vec<String>>>,
) -> Result<Lines> {
    let work = async { lines.await.map_err(|error| Code::Failed.because(format_args!("{error:#}"))) };
    Ok(Lines { lines: call.audit.record(&call.by.actor, action, work).await? })
}

/// The id of a message. For an imported message of any app, `text` can be its old id.
async fn message_id(call: &Call, text: &str) -> Result<MessageId> {
    let parsed = text.parse::<MessageId>();

    // An app gives a result other than the parsed id only if it has an imported message with this old id.
    for (app, _) in call.parts.apps.all() {
        let id = call.hub.message_id(&app.key, None, text).await?;
        if let Some(id) = id.filter(|id| parsed != Ok(*id)) {
            return Ok(id);
        }
    }
    parsed.map_err(|bad| {
        Error::field(
            "the message id",
            format_args!("{bad}, and this node has no imported message with this old id"),
        )
    })
}

pub(super) async fn list_apps(call: &Call, _: Nothing) -> Result<AppListing> {
    let mut taken = call.parts.differences.other_keys();
    let (keys, stored) = call.parts.apps.list();
    taken.extend(keys);
    let brief = |app: &config::App| config::App {
        key: app.key.clone(),
        secret: app.secret.clone(),
        name: app.name.clone(),
        disabled: app.disabled,
        oidc: app.oidc.clone(),
        policy: app.policy,
        ..config::App::default()
    };
    let stored = stored.iter().map(brief).collect();
    let files = call.parts.apps.files();
    let problems = call.parts.apps.problems(&call.parts.config.node);
    let is_cluster = call.parts.config.is_cluster();
    Ok(AppListing { is_cluster, stored, taken, files, problems, unreachable: Vec::new() })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct AppChange {
    key: String,
    /// The JSON of a [`Change`].
    change: String,
}

pub(super) async fn change_app(call: &Call, AppChange { key, change }: AppChange) -> Result<AppListing> {
    // The decoder's error is dropped, because it can quote a secret.
    let change: Change = serde_json::from_str(&change).map_err(|_| {
        Code::Invalid
            .because("the node does not know this change. Use the same version of hongyan as the node")
    })?;

    // The audit log names the change like the matching operation of the console.
    let (action, target) = match &change {
        Change::Create(_) => ("apps.create", &*format!("key={key}")),
        Change::Update { settings: Some(_), .. } | Change::Edit(_) => ("apps.set", "settings=all"),
        Change::Update { disabled: Some(true), .. } => ("apps.set", "settings=disabled disabled=true"),
        Change::Update { disabled: Some(false), .. } => ("apps.set", "settings=disabled disabled=false"),
        Change::Update { name: Some(_), .. } => ("apps.set", "settings=name"),
        Change::Update { .. } => ("apps.share", ""),
        Change::Rotate { .. } => ("apps.rotate", ""),
        Change::Unshare => ("apps.unshare", ""),
    };
    let action =
        Action { action: action.into(), app: Some(key.clone()), target: target.into(), is_change: true };

    let work = async {
        call.parts
            .apps
            .change(&key, change)
            .await
            .map_err(|error| Code::Conflict.because(format_args!("{error:#}")))
    };
    call.audit.record(&call.by.actor, action, work).await?;
    let unreachable = call.unconfirmed().await;
    Ok(AppListing { unreachable, ..list_apps(call, Nothing {}).await? })
}
