//! `POST /apps` on the admin address, which `hongyan app` uses. It needs the token of [`access`](crate::admin::access).
//!
//! The body is a form. With the fields `key` and `change`, the JSON of a [`Change`], it changes an app. The response is a [`Listing`].

use axum::{
    Extension, Json, Router,
    body::Bytes,
    http::StatusCode,
    response::{IntoResponse as _, Response},
    routing::post,
};
use hongyan_config as config;
use hongyan_console::{Action, Actor, Audit, Code};
use hongyan_hub::apps::{
    cluster::{Change, ClusterApps},
    differences::Differences,
};
use hongyan_server::api::body::{Encoding, decode};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, sync::Arc};

/// What a node knows about apps.
#[derive(Default, Serialize, Deserialize)]
pub struct Listing {
    /// Whether the node has a mesh or a shared store.
    pub is_cluster: bool,
    /// The apps that the cluster stores: key, secret, name, `disabled` and `oidc`.
    pub stored: Vec<config::App>,
    /// The keys that this node or a linked one uses.
    pub taken: BTreeSet<String>,
}

/// What the route uses.
pub struct AppRoutes {
    /// The apps.
    pub apps: Arc<ClusterApps>,
    /// Those of other nodes.
    pub differences: Arc<Differences>,
    /// Records the changes.
    pub audit: Arc<Audit>,
    /// See [`Listing::is_cluster`].
    pub is_cluster: bool,
}

impl AppRoutes {
    /// The route. The caller checks the token, and adds the [`Actor`].
    pub fn router(self) -> Router {
        let routes = Arc::new(self);
        let respond = move |Extension(actor): Extension<Actor>, body: Bytes| {
            let routes = routes.clone();
            async move { routes.respond(&actor, &body).await }
        };
        Router::new().route("/apps", post(respond))
    }

    async fn change(&self, actor: &Actor, key: String, change: Change) -> Result<(), hongyan_console::Error> {
        let (action, target) = match &change {
            Change::Create(_) => ("apps.create", ""),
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
            self.apps
                .change(&key, change)
                .await
                .map_err(|error| Code::Conflict.because(format_args!("{error:#}")))
        };
        self.audit.record(actor, action, work).await
    }

    async fn respond(&self, actor: &Actor, body: &[u8]) -> Response {
        let changed = match parse(body) {
            Ok(Some((key, change))) => self.change(actor, key, change).await,
            Ok(None) => Ok(()),
            Err(error) => return (StatusCode::BAD_REQUEST, format!("{error:#}\n")).into_response(),
        };
        match changed {
            Ok(()) => Json(self.listing()).into_response(),
            Err(error) => (StatusCode::CONFLICT, format!("{error:#}\n")).into_response(),
        }
    }

    fn listing(&self) -> Listing {
        let mut taken = self.differences.other_keys();
        let (keys, stored) = self.apps.list();
        taken.extend(keys);
        let brief = |app: &config::App| config::App {
            key: app.key.clone(),
            secret: app.secret.clone(),
            name: app.name.clone(),
            disabled: app.disabled,
            oidc: app.oidc.clone(),
            ..config::App::default()
        };
        let stored = stored.iter().map(brief).collect();
        Listing { is_cluster: self.is_cluster, stored, taken }
    }
}

fn parse(body: &[u8]) -> anyhow::Result<Option<(String, Change)>> {
    let params = decode(Encoding::Form, body)?;
    let Some(change) = params.text("change")? else { return Ok(None) };
    // The error of the decoder can quote a secret.
    let change = serde_json::from_str(&change).map_err(|_| {
        anyhow::anyhow!("the node does not know this change. Use the same version of hongyan as the node")
    })?;
    Ok(Some((params.required("key")?.into_owned(), change)))
}
