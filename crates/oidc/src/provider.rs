//! The steps of a sign-in, and the cache of what providers publish.

use crate::{
    Attempt, Claims, Error, Kind, Person, Registration, claims, discovery::Metadata, grant,
    transport::Transport,
};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use hongyan_http_client::http::{Request, StatusCode, header};
use parking_lot::Mutex;
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::Semaphore;

/// How long the result of a *discovery*, the request for a provider's endpoints and keys, is used. It is
/// short, so that the page can report a provider that is down instead of going there.
const METADATA_MAX_AGE: Duration = Duration::from_secs(2);
/// Sign-ins that can wait for providers at a time.
const MAX_EXCHANGES: usize = 256;
/// The shortest code verifier of PKCE, in characters.
const MIN_VERIFIER: usize = 43;

/// The latest discovery of an issuer, and when it ended. It is locked while one runs.
type Discovery = tokio::sync::Mutex<Option<(Instant, Result<Arc<Metadata>, Error>)>>;

/// The providers of all apps.
pub struct Providers {
    transport: Transport,
    /// By issuer.
    discoveries: Mutex<HashMap<String, Arc<Discovery>>>,
    exchanges: Semaphore,
}

impl Default for Providers {
    fn default() -> Self {
        Self {
            transport: Transport::new(),
            discoveries: Mutex::default(),
            exchanges: Semaphore::new(MAX_EXCHANGES),
        }
    }
}

impl Providers {
    /// Returns the endpoints and keys of a provider. Fetches them again if the cached result is older than
    /// `age`.
    async fn metadata(&self, oidc: Registration<'_>, age: Duration) -> Result<Arc<Metadata>, Error> {
        let asked = Instant::now();
        let discovery = self.discoveries.lock().entry(oidc.issuer.to_owned()).or_default().clone();
        let mut latest = discovery.lock().await;
        if let Some((_, result)) = latest.as_ref().filter(|(at, _)| *at + age > asked) {
            return result.clone();
        }
        let result = Metadata::fetch(&self.transport, oidc.issuer).await.map(Arc::new);
        *latest = Some((Instant::now(), result.clone()));
        result
    }

    /// Where the browser signs in. With `again`, the provider asks even if it has a session.
    pub fn authorization_url<'a>(
        &'a self,
        oidc: Registration<'a>,
        attempt: Attempt,
        again: bool,
    ) -> BoxFuture<'a, Result<String, Error>> {
        Box::pin(async move {
            let metadata = self.metadata(oidc, METADATA_MAX_AGE).await?;
            Ok(grant::authorization_url(&metadata, oidc, &attempt, again).into())
        })
    }

    /// Exchanges a code for the claims of its user.
    pub fn person<'a>(
        &'a self,
        oidc: Registration<'a>,
        attempt: Attempt,
        code: String,
    ) -> BoxFuture<'a, Result<Person, Error>> {
        Box::pin(self.redeem(oidc, attempt, code))
    }

    async fn redeem(&self, oidc: Registration<'_>, attempt: Attempt, code: String) -> Result<Person, Error> {
        let busy = |_| Error::new(Kind::Busy, "too many people are signing in. Try again in a moment");
        let _permit = self.exchanges.try_acquire().map_err(busy)?;

        let mut metadata = self.metadata(oidc, METADATA_MAX_AGE).await?;
        let tokens = grant::exchange(&self.transport, &metadata, oidc, &attempt, &code).await?;
        let token = tokens.id.ok_or_else(|| Error::failed("the provider has sent no ID token"))?;

        let mut verified = claims::of_id_token(&token, &metadata, oidc, &attempt.nonce);
        if verified.is_err() {
            // The provider may have a new key.
            metadata = self.metadata(oidc, Duration::ZERO).await?;
            verified = claims::of_id_token(&token, &metadata, oidc, &attempt.nonce);
        }
        let id_token = verified?;

        let user_info = self.user_info(&metadata, oidc, tokens.access, &id_token).await;
        Ok(Person { id_token, user_info })
    }

    async fn user_info(
        &self,
        metadata: &Metadata,
        oidc: Registration<'_>,
        access_token: Option<String>,
        id_token: &Claims,
    ) -> Result<Claims, Error> {
        let Some(endpoint) = metadata.user_info_endpoint.clone()? else { return Ok(Claims::new()) };
        let token = access_token.filter(|token| token.bytes().all(|byte| byte.is_ascii_graphic()));
        let token = token.ok_or_else(|| Error::failed("the access token is missing or invalid"))?;
        let request = Request::builder().header(header::AUTHORIZATION, format!("Bearer {token}"));
        let response = self.transport.send(&endpoint, request, Bytes::new()).await?;
        if response.status() != StatusCode::OK {
            return Err(Error::failed(format!("the UserInfo endpoint responds with {}", response.status())));
        }
        claims::of_user_info(response.body(), metadata, oidc, id_token)
    }
}

/// Checks that a provider is reachable and accepts the client. It blocks, and must not be called in a
/// runtime.
pub fn check(oidc: Registration<'_>, redirect_uri: &str) -> Result<(), String> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| error.to_string())?;
    runtime.block_on(probe(oidc, redirect_uri)).map_err(|error| error.message)
}

/// Asks for the provider's configuration, and presents a code that does not exist. A provider complains about
/// the code only if it has accepted the client, so that error means success.
async fn probe(oidc: Registration<'_>, redirect_uri: &str) -> Result<(), Error> {
    let transport = Transport::new();
    let metadata = Metadata::fetch(&transport, oidc.issuer).await?;
    let attempt = Attempt {
        state: String::new(),
        nonce: String::new(),
        verifier: "0".repeat(MIN_VERIFIER),
        redirect_uri: redirect_uri.to_owned(),
    };
    match grant::exchange(&transport, &metadata, oidc, &attempt, "hongyan-check").await {
        Err(error) if error.kind != Kind::BadCode => Err(error),
        _ => Ok(()),
    }
}
