//! The routes below `/v1/sign-in` and `/v1/sign-out`. Each takes a JSON object, so that no secret is part of a URL.

use super::{
    SignIn,
    failure::{Failure, Reason},
};
use axum::{
    Json, Router,
    body::Bytes,
    extract::{DefaultBodyLimit, State},
    http::{HeaderValue, header},
    middleware::map_response,
    response::Response,
    routing::post,
};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::sync::Arc;

/// Largest body, in bytes. Some providers have codes of several kilobytes.
const MAX_BODY: usize = 32 << 10;
/// Shortest key of a browser, in bytes.
const MIN_KEY: usize = 16;

type Shared = State<Arc<SignIn>>;
type Reply = Result<Json<Value>, Failure>;

#[derive(Deserialize)]
struct Invitation {
    invitation: String,
    /// A random text of the browser.
    #[serde(default)]
    key: String,
}

#[derive(Deserialize)]
struct SignOut {
    token: String,
}

impl SignIn {
    /// The routes on the address for clients.
    pub fn routes(self: &Arc<Self>) -> Router {
        Router::new()
            .route("/v1/sign-in/invitation", post(invitation))
            .route("/v1/sign-in/accept", post(accept))
            .route("/v1/sign-in/begin", post(begin))
            .route("/v1/sign-in/finish", post(finish))
            .route("/v1/sign-out", post(sign_out))
            .layer(DefaultBodyLimit::max(MAX_BODY))
            .layer(map_response(no_store))
            .with_state(self.clone())
    }

    /// Decodes a request. A node that is starting may lack bans and used invitations.
    fn parse<T: DeserializeOwned>(&self, body: &[u8], fields: &str) -> Result<T, Failure> {
        if let Some(why) = self.hub.why_not_ready() {
            return Err(Failure::new(Reason::Busy, format!("{why}. Try again in a moment")));
        }
        let invalid =
            |_| Failure::new(Reason::BadRequest, format!("the body must be a JSON object with {fields}"));
        serde_json::from_slice(body).map_err(invalid)
    }
}

async fn no_store(mut response: Response) -> Response {
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}

fn report(failure: &Failure) {
    if failure.concerns_provider() {
        tracing::warn!(error = %failure, "a sign-in has failed at the provider. Run: hongyan check");
    }
}

async fn invitation(State(this): Shared, body: Bytes) -> Reply {
    let Invitation { invitation, key } = this.parse(&body, "invitation")?;
    let (user, name) = this.invited(&invitation, &key).await?;
    Ok(Json(json!({ "userId": user.id(), "name": &*name })))
}

async fn accept(State(this): Shared, body: Bytes) -> Reply {
    let Invitation { invitation, key } = this.parse(&body, "invitation and key")?;
    if key.len() < MIN_KEY {
        return Err(Failure::new(
            Reason::BadRequest,
            format!("key must be a random text of at least {MIN_KEY} bytes"),
        ));
    }
    let (user, token) = this.accept(&invitation, &key).await?;
    Ok(Json(json!({ "userId": user.id(), "token": token })))
}

async fn begin(State(this): Shared, body: Bytes) -> Reply {
    let (url, flow) = this.begin(this.parse(&body, "app and redirect_uri")?).await.inspect_err(report)?;
    Ok(Json(json!({ "url": url, "flow": flow })))
}

async fn finish(State(this): Shared, body: Bytes) -> Reply {
    let (user, token) = this.finish(this.parse(&body, "flow, state and code")?).await.inspect_err(report)?;
    Ok(Json(json!({ "userId": user.id(), "token": token })))
}

/// A token that is not valid needs no revocation.
async fn sign_out(State(this): Shared, body: Bytes) -> Reply {
    let SignOut { token } = this.parse(&body, "token")?;
    let verified = this.apps.now().verify(&token, this.hub.now());
    if let Ok((claims, _)) = verified {
        this.sign_outs.add(&claims.user, claims.issued).await?;
    }
    Ok(Json(json!({})))
}
