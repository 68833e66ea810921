//! The admin routes of `hongyan why`, `user`, `purge` and `migrate`. They need the token of [`access`](crate::admin::access).
//!
//! The last one takes a batch, the others a form. Errors have the status 409 and a text, or 503 if a batch can be repeated.

use super::purge::Purge;
use crate::{admin::access::AccessFile, services::Services, why::Why};
use anyhow::{Context as _, anyhow, bail, ensure};
use axum::{
    Router,
    body::Bytes,
    extract::{DefaultBodyLimit, Path, Request},
    http::StatusCode,
    middleware::{self, Next},
    routing::post,
};
use hongyan_api::users::export::{self, Place};
use hongyan_core::model::{MessageId, UserKey};
use hongyan_migrate::{batch, node::Error as ImportError};
use hongyan_server::api::body::{Encoding, decode};
use std::sync::Arc;

pub(super) struct Operator {
    pub services: Arc<Services>,
    pub why: Arc<Why>,
    pub purge: Arc<Purge>,
    pub access: Arc<AccessFile>,
    /// The public address of the node, for links to files.
    pub base: String,
}

impl Operator {
    pub fn router(self) -> Router {
        let (importer, access) = (self.services.importer.clone(), self.access.clone());
        let this = Arc::new(self);
        let respond = move |Path(command): Path<String>, body: Bytes| async move {
            // A task of its own, so that it is completed even if the caller disconnects.
            match tokio::spawn(async move { this.run(&command, &body).await })
                .await
                .unwrap_or_else(|error| Err(error.into()))
            {
                Ok(text) => (StatusCode::OK, text),
                Err(error) => (StatusCode::CONFLICT, format!("{error:#}")),
            }
        };
        let import = move |body: Bytes| async move {
            match tokio::spawn(async move { importer.import(&body).await }).await {
                Ok(Ok(answer)) => Ok(answer),
                Ok(Err(error @ ImportError::Busy(_))) => {
                    Err((StatusCode::SERVICE_UNAVAILABLE, error.to_string()))
                }
                Ok(Err(error @ ImportError::Refused(_))) => Err((StatusCode::CONFLICT, error.to_string())),
                Err(error) => Err((StatusCode::CONFLICT, error.to_string())),
            }
        };
        let admit = move |request: Request, next: Next| {
            let is_admitted = access.admits(request.headers());
            let why = "this needs access to the data directory. Use the commands of hongyan";
            async move {
                if is_admitted { Ok(next.run(request).await) } else { Err((StatusCode::FORBIDDEN, why)) }
            }
        };
        Router::new()
            .route("/commands/{command}", post(respond))
            .route(batch::PATH, post(import).layer(DefaultBodyLimit::max(batch::MAX_BYTES)))
            .route_layer(middleware::from_fn(admit))
    }

    async fn run(&self, command: &str, body: &[u8]) -> anyhow::Result<String> {
        let field =
            |name| anyhow::Ok(decode(Encoding::Form, body)?.text(name)?.map(std::borrow::Cow::into_owned));
        let (app, id) = (field("app")?, field("user")?);
        let user = || self.user(app.as_deref(), id.as_deref().context("--user is missing")?);
        Ok(match command {
            "why" => match field("message")? {
                Some(message) => self.why.message(self.message_id(&message).await?, id.as_deref()).await?,
                None => self.why.user(&user()?).await?,
            }
            .join("\n"),
            "erase" => {
                self.services.api.erasure.erase(&[user()?]).await?;
                String::new()
            }
            // The first line is the token of the next page.
            "export" => {
                if let Some(why) = self.services.hub.why_not_ready() {
                    bail!(why);
                }
                let place = field("page")?
                    .map_or(Some(Place::Account), |token| Place::parse(&token))
                    .context("the page is invalid")?;
                let (items, next) =
                    export::page(&self.services.hub, &*self.services.files, &user()?, place, &self.base)
                        .await?;
                let lines = std::iter::once(next.map(Place::token).unwrap_or_default())
                    .chain(items.iter().map(ToString::to_string));
                lines.collect::<Vec<_>>().join("\n")
            }
            "purge" => {
                let (lines, is_complete) = self.purge.everywhere().await;
                ensure!(is_complete, "not all nodes were purged\n{}", lines.join("\n"));
                lines.join("\n")
            }
            _ => bail!("unknown command"),
        })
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
