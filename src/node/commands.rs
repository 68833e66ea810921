//! `POST /commands/NAME`, for `hongyan why`, `user erase`, `user export` and `purge`. Each takes a form and returns text.

use super::purge::Purge;
use crate::services::Services;
use anyhow::{Context as _, anyhow, bail};
use axum::{Extension, Router, body::Bytes, extract::Path, http::StatusCode, routing::post};
use hongyan_console::{Action, Actor, Code, Console};
use hongyan_core::model::{MessageId, UserKey};
use hongyan_server::api::body::{Encoding, decode};
use serde_json::json;
use std::sync::Arc;

pub(super) struct Commands {
    pub services: Arc<Services>,
    pub console: Arc<Console>,
    pub purge: Arc<Purge>,
}

impl Commands {
    pub fn router(self) -> Router {
        let this = Arc::new(self);
        let respond = move |Extension(actor): Extension<Actor>, Path(command): Path<String>, body: Bytes| async move {
            // A task of its own, so that it is completed even if the caller disconnects.
            let done = tokio::spawn(async move { this.run(actor, &command, &body).await }).await;
            match done.unwrap_or_else(|error| Err(error.into())) {
                Ok(text) => (StatusCode::OK, text),
                Err(error) => (StatusCode::CONFLICT, format!("{error:#}")),
            }
        };
        Router::new().route("/commands/{command}", post(respond))
    }

    async fn run(&self, actor: Actor, command: &str, body: &[u8]) -> anyhow::Result<String> {
        let field =
            |name| anyhow::Ok(decode(Encoding::Form, body)?.text(name)?.map(std::borrow::Cow::into_owned));
        let (app, id, force) = (field("app")?, field("user")?, field("force")?.is_some());
        let (console, missing) = (&self.console, "--user is missing");
        Ok(match command {
            "why" => match field("message")? {
                Some(message) => self.why_message(&actor, &message, id.as_deref()).await?,
                None => self.why_user(&actor, self.user(app.as_deref(), &id.context(missing)?)?).await?,
            }
            .join("\n"),
            "erase" => {
                console
                    .command(
                        actor,
                        "users.erase",
                        json!({ "app": app, "user": id.context(missing)?, "force": force }),
                    )
                    .await?;
                String::new()
            }
            // The first line is the token of the next page.
            "export" => {
                let arguments = json!({ "app": app, "user": id.context(missing)?, "after": field("page")?, "force": force });
                let page = console.command(actor, "users.export", arguments).await?;
                let items = page["items"].as_array().into_iter().flatten().map(ToString::to_string);
                let next = page["next"].as_str().unwrap_or_default().to_owned();
                std::iter::once(next).chain(items).collect::<Vec<_>>().join("\n")
            }
            "purge" => {
                let action =
                    Action { action: "purge".into(), app: None, target: String::new(), is_change: true };
                let purge = async {
                    let (lines, is_complete) = self.purge.everywhere().await;
                    let lines = lines.join("\n");
                    if is_complete {
                        Ok(lines)
                    } else {
                        Err(Code::Failed.because(format_args!("not all nodes were purged\n{lines}")))
                    }
                };
                console.audit.record(&actor, action, purge).await?
            }
            _ => bail!("unknown command"),
        })
    }

    async fn why_message(
        &self,
        actor: &Actor,
        message: &str,
        user: Option<&str>,
    ) -> anyhow::Result<Vec<String>> {
        let id = self.message_id(message).await?;
        let action =
            Action { action: "messages.why".into(), app: None, target: format!("id={id}"), is_change: false };
        self.explain(actor, action, self.console.why.message(id, user)).await
    }

    async fn why_user(&self, actor: &Actor, user: UserKey) -> anyhow::Result<Vec<String>> {
        let (app, target) = (Some(user.app().into()), format!("user={}", user.id()));
        let action = Action { action: "users.show".into(), app, target, is_change: false };
        self.explain(actor, action, self.console.why.user(&user)).await
    }

    async fn explain(
        &self,
        actor: &Actor,
        action: Action,
        lines: impl Future<Output = anyhow::Result<Vec<String>>>,
    ) -> anyhow::Result<Vec<String>> {
        let work = async { lines.await.map_err(|error| Code::Failed.because(format_args!("{error:#}"))) };
        Ok(self.console.audit.record(actor, action, work).await?)
    }

    /// The id of a message. For an imported message of any app, `text` can be the old id.
    async fn message_id(&self, text: &str) -> anyhow::Result<MessageId> {
        let parsed = text.parse::<MessageId>();
        for app in self.services.apps.now().iter() {
            let id = self.services.hub.message_id(&app.key, None, text).await?;
            if let Some(id) = id.filter(|id| parsed != Ok(*id)) {
                return Ok(id);
            }
        }
        parsed.map_err(|bad| anyhow!("the message id {bad}"))
    }

    /// A user of the app with this key. Without a key, of the only app.
    fn user(&self, app: Option<&str>, id: &str) -> anyhow::Result<UserKey> {
        let apps = self.services.apps.now();
        let keys: Vec<_> =
            apps.iter().map(|app| &*app.key).filter(|key| app.is_none_or(|app| app == *key)).collect();
        match keys[..] {
            [key] => UserKey::new(key, id).map_err(|bad| anyhow!("--user {bad}")),
            [] => bail!("unknown app. List all apps with: hongyan app list"),
            _ => bail!("there are several apps. Select one with --app KEY"),
        }
    }
}
