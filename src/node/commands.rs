//! The routes through which commands run the operations of `hongyan_admin`. Their bodies are forms.
//!
//! `POST /operations/NAME` runs any operation. `/commands/NAME` and `/apps` are older routes, which translate
//! a form into an operation and its answer back. Commands keep using these routes, because the running node
//! can be older than the installed program.

use anyhow::bail;
use axum::{
    Extension, Json, Router,
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    routing::post,
};
use hongyan_admin::{Actor, Code, Console, Error, answers::Lines};
use hongyan_api_framework::body::{Encoding, decode};
use serde_json::{Value, json};
use std::{borrow::Cow, sync::Arc};

/// The routes. The caller has to check the token, and to add the [`Actor`] who is named in the audit log.
pub(super) fn router(console: Arc<Console>) -> Router {
    Router::new()
        .route("/operations/{name}", post(operation))
        .route("/commands/{name}", post(command))
        .route("/apps", post(apps))
        .with_state(console)
}

fn field(body: &[u8], name: &'static str) -> Result<Option<String>, Error> {
    let read = || anyhow::Ok(decode(Encoding::Form, body)?.text(name)?.map(Cow::into_owned));
    read().map_err(|error| Code::Invalid.because(error))
}

/// Runs the operation `name`. The field `arguments` of the form has its arguments as JSON.
async fn operation(
    State(console): State<Arc<Console>>,
    Extension(actor): Extension<Actor>,
    Path(name): Path<String>,
    body: Bytes,
) -> Result<Json<Value>, Error> {
    let arguments =
        field(&body, "arguments")?.ok_or_else(|| Code::Invalid.because("arguments is missing"))?;
    let arguments = serde_json::from_str(&arguments).map_err(|error| Code::Invalid.because(error))?;
    console.command(actor, &name, arguments).await.map(Json)
}

/// Runs the command `name`, and responds with text. Errors have the status 409.
async fn command(
    State(console): State<Arc<Console>>,
    Extension(actor): Extension<Actor>,
    Path(name): Path<String>,
    body: Bytes,
) -> Result<String, (StatusCode, String)> {
    let text = run_command(&console, actor, &name, &body).await;
    text.map_err(|error| (StatusCode::CONFLICT, error.to_string()))
}

/// Translates the form of a command into an operation, and its answer into text.
async fn run_command(
    console: &Arc<Console>,
    actor: Actor,
    name: &str,
    body: &[u8],
) -> anyhow::Result<String> {
    match name {
        "why" => {
            let app = field(body, "app")?;
            let user = field(body, "user")?;
            let arguments = json!({ "app": app, "user": user, "message": field(body, "message")? });
            lines_text(console.command(actor, "why", arguments).await?)
        }
        "purge" => lines_text(console.command(actor, "purge", json!({})).await?),
        _ => bail!("unknown command"),
    }
}

fn lines_text(answer: Value) -> anyhow::Result<String> {
    let Lines { lines } = serde_json::from_value(answer)?;
    Ok(lines.join("\n"))
}

/// Lists the apps. With the fields `key` and `change`, it changes one first.
async fn apps(
    State(console): State<Arc<Console>>,
    Extension(actor): Extension<Actor>,
    body: Bytes,
) -> Result<Json<Value>, (StatusCode, String)> {
    let run = async {
        let (operation, arguments) = match field(&body, "change")? {
            Some(change) => ("apps.change", json!({ "key": field(&body, "key")?, "change": change })),
            None => ("apps.list", json!({})),
        };
        console.command(actor, operation, arguments).await
    };
    run.await.map(Json).map_err(|error| {
        let status = if error.code == Code::Invalid { StatusCode::BAD_REQUEST } else { StatusCode::CONFLICT };
        (status, format!("{error}\n"))
    })
}
