//! Discovery, the token endpoint and the UserInfo endpoint.

use crate::{Attempt, Claims, Error, Kind, Person, Registration, is_secure};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use hongyan_http::{Client, Options};
use openidconnect::{
    AccessToken, AdditionalClaims, AsyncHttpClient, AuthType, AuthorizationCode, ClientId, ClientSecret,
    CsrfToken, DiscoveryError, EndpointMaybeSet, EndpointNotSet, EndpointSet, HttpRequest, HttpResponse,
    IssuerUrl, Nonce, OAuth2TokenResponse as _, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl,
    RequestTokenError, Scope, SubjectIdentifier, TokenResponse as _, UserInfoClaims,
    core::{
        CoreAuthPrompt, CoreAuthenticationFlow, CoreClient, CoreClientAuthMethod, CoreErrorResponseType,
        CoreGenderClaim, CoreIdToken, CoreProviderMetadata, CoreTokenResponse,
    },
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::Semaphore;

const TIMEOUT: Duration = Duration::from_secs(5);
/// Largest response, in bytes.
const MAX_RESPONSE: usize = 1 << 20;
/// How long the result of a discovery is used. It is short, so that the page can report a provider that is down instead of going there.
const FRESH: Duration = Duration::from_secs(2);
/// Sign-ins that can wait for providers at a time.
const MAX_EXCHANGES: usize = 256;

type Party = CoreClient<
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;
/// The latest discovery of an issuer, and when it ended. It is locked while one runs.
type Discovery = tokio::sync::Mutex<Option<(Instant, Result<CoreProviderMetadata, Error>)>>;

/// The claims that the standard does not define.
#[derive(Debug, Serialize, Deserialize)]
struct Other(Claims);

impl AdditionalClaims for Other {}

struct Http(Client);

impl<'c> AsyncHttpClient<'c> for Http {
    type Error = Error;
    type Future = BoxFuture<'c, Result<HttpResponse, Error>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        Box::pin(async move {
            let place = format!("{}{}", request.uri().host().unwrap_or_default(), request.uri().path());
            if !url::Url::parse(&request.uri().to_string()).is_ok_and(|url| is_secure(&url)) {
                return Err(failed(format!("the provider's endpoint {place} does not use https")));
            }
            let unreachable = |why: String| Error::new(Kind::Unreachable, format!("{place}: {why}"));
            let response = self.0.send(request.map(Bytes::from), TIMEOUT, MAX_RESPONSE).await;
            let response = response.map_err(|error| unreachable(error.to_string()))?;
            if response.status().is_server_error() {
                return Err(unreachable(response.status().to_string()));
            }
            Ok(response.map(Vec::from))
        })
    }
}

fn failed(why: impl Into<String>) -> Error {
    Error::new(Kind::Failed, why)
}

/// This service as a client of the provider.
fn party(oidc: Registration<'_>, metadata: CoreProviderMetadata, redirect_uri: &str) -> Result<Party, Error> {
    let needs_body = metadata
        .token_endpoint_auth_methods_supported()
        .is_some_and(|methods| !methods.contains(&CoreClientAuthMethod::ClientSecretBasic));
    let secret = (!oidc.client_secret.is_empty()).then(|| ClientSecret::new(oidc.client_secret.to_owned()));
    let redirect = RedirectUrl::new(redirect_uri.to_owned());
    let redirect = redirect.map_err(|_| Error::new(Kind::Failed, "redirect_uri is not a URL"))?;
    Ok(Party::from_provider_metadata(metadata, ClientId::new(oidc.client_id.to_owned()), secret)
        .set_redirect_uri(redirect)
        .set_auth_type(if needs_body { AuthType::RequestBody } else { AuthType::BasicAuth }))
}

/// Verifies an ID token, and returns its claims.
fn verified(
    party: &Party,
    oidc: Registration<'_>,
    token: &CoreIdToken,
    nonce: &Nonce,
) -> Result<Claims, Error> {
    let verifier = party.id_token_verifier().set_other_audience_verifier_fn(|_| true);
    let claims = token
        .claims(&verifier, nonce)
        .map_err(|error| failed(format!("the ID token is invalid: {error}")))?;
    let is_ours =
        claims.authorized_party().map_or(claims.audiences().len() == 1, |id| id.as_str() == oidc.client_id);
    if !is_ours {
        return Err(failed("the ID token was issued to another client"));
    }
    // The verified type has only the standard claims.
    let text = token.to_string();
    let payload = text.split('.').nth(1).and_then(|payload| URL_SAFE_NO_PAD.decode(payload).ok());
    let all = payload.and_then(|payload| serde_json::from_slice(&payload).ok());
    all.ok_or_else(|| failed("the ID token is not a JSON object"))
}

/// The providers of all apps.
pub struct Providers {
    http: Http,
    /// By issuer.
    discoveries: Mutex<HashMap<String, Arc<Discovery>>>,
    exchanges: Semaphore,
}

impl Default for Providers {
    fn default() -> Self {
        let http = Http(Client::new(Options { use_proxy: true, ..Options::default() }));
        Self { http, discoveries: Mutex::default(), exchanges: Semaphore::new(MAX_EXCHANGES) }
    }
}

impl Providers {
    /// Returns the endpoints and keys of a provider. Fetches them again if the cached result is older than `age`.
    async fn metadata(&self, oidc: Registration<'_>, age: Duration) -> Result<CoreProviderMetadata, Error> {
        let asked = Instant::now();
        let discovery = self.discoveries.lock().entry(oidc.issuer.to_owned()).or_default().clone();
        let mut latest = discovery.lock().await;
        if let Some((_, result)) = latest.as_ref().filter(|(at, _)| *at + age > asked) {
            return result.clone();
        }
        let result = self.discover(oidc).await;
        *latest = Some((Instant::now(), result.clone()));
        result
    }

    async fn discover(&self, oidc: Registration<'_>) -> Result<CoreProviderMetadata, Error> {
        let issuer =
            IssuerUrl::new(oidc.issuer.to_owned()).map_err(|_| failed("oidc.issuer is not a URL"))?;
        let discovery: BoxFuture<'_, _> = Box::pin(CoreProviderMetadata::discover_async(issuer, &self.http));
        let metadata = discovery.await.map_err(|error| match error {
            DiscoveryError::Request(error) => error,
            DiscoveryError::Parse(error) => {
                failed(format!("the provider's configuration is invalid: {error}"))
            }
            DiscoveryError::Validation(why) => {
                failed(format!("oidc.issuer must be exactly the provider's: {why}"))
            }
            other => failed(format!("there is no OpenID Connect provider at oidc.issuer. {other}")),
        })?;
        if !is_secure(metadata.authorization_endpoint().url()) {
            return Err(failed("the provider's authorization endpoint does not use https"));
        }
        Ok(metadata)
    }

    /// Where the browser signs in. With `again`, the provider asks even if it has a session.
    pub fn authorization_url<'a>(
        &'a self,
        oidc: Registration<'a>,
        attempt: Attempt,
        again: bool,
    ) -> BoxFuture<'a, Result<String, Error>> {
        Box::pin(self.authorize(oidc, attempt, again))
    }

    async fn authorize(
        &self,
        oidc: Registration<'_>,
        attempt: Attempt,
        again: bool,
    ) -> Result<String, Error> {
        let Attempt { state, nonce, verifier, redirect_uri } = attempt;
        let party = party(oidc, self.metadata(oidc, FRESH).await?, &redirect_uri)?;
        let scopes = oidc.scopes.iter().filter(|scope| *scope != "openid").cloned().map(Scope::new);
        let request = party
            .authorize_url(
                CoreAuthenticationFlow::AuthorizationCode,
                move || CsrfToken::new(state),
                move || Nonce::new(nonce),
            )
            .add_scopes(scopes)
            .set_pkce_challenge(PkceCodeChallenge::from_code_verifier_sha256(&PkceCodeVerifier::new(
                verifier,
            )));
        let request = if again { request.add_prompt(CoreAuthPrompt::Login) } else { request };
        Ok(request.url().0.into())
    }

    async fn exchange(
        &self,
        party: &Party,
        oidc: Registration<'_>,
        verifier: String,
        code: String,
    ) -> Result<CoreTokenResponse, Error> {
        let request = party.exchange_code(AuthorizationCode::new(code));
        let request = request.map_err(|_| failed("the provider has no token endpoint"))?;
        let request = request.set_pkce_verifier(PkceCodeVerifier::new(verifier));
        let response: BoxFuture<'_, _> = Box::pin(request.request_async(&self.http));
        response.await.map_err(|error| match error {
            RequestTokenError::Request(error) => error,
            RequestTokenError::ServerResponse(response) => match response.error() {
                CoreErrorResponseType::InvalidGrant => {
                    Error::new(Kind::BadCode, "the provider does not accept the code")
                }
                CoreErrorResponseType::InvalidClient | CoreErrorResponseType::UnauthorizedClient => {
                    failed("the provider refuses oidc.client_id or oidc.client_secret")
                }
                _ if oidc.client_secret.is_empty() => {
                    failed(format!("the token endpoint responds: {response}"))
                }
                _ => failed(
                    format!("the token endpoint responds: {response}")
                        .replace(oidc.client_secret, "[redacted]"),
                ),
            },
            RequestTokenError::Parse(error, _) => {
                failed(format!("the response of the token endpoint is invalid at {}", error.path()))
            }
            RequestTokenError::Other(why) => failed(format!("the token endpoint has failed: {why}")),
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
        let Attempt { nonce, verifier, redirect_uri, .. } = attempt;
        let mut client = party(oidc, self.metadata(oidc, FRESH).await?, &redirect_uri)?;
        let tokens = self.exchange(&client, oidc, verifier, code).await?;
        let token = tokens.id_token().ok_or_else(|| failed("the provider has sent no ID token"))?;
        let nonce = Nonce::new(nonce);
        let mut claims = verified(&client, oidc, token, &nonce);
        if claims.is_err() {
            // The provider may have a new key.
            client = party(oidc, self.metadata(oidc, Duration::ZERO).await?, &redirect_uri)?;
            claims = verified(&client, oidc, token, &nonce);
        }
        let id_token = claims?;
        let subject = id_token.get("sub").and_then(Value::as_str).unwrap_or_default().to_owned();
        let user_info = self.user_info(&client, tokens.access_token().clone(), subject).await;
        Ok(Person { id_token, user_info })
    }

    async fn user_info(&self, party: &Party, token: AccessToken, subject: String) -> Result<Claims, Error> {
        // The library puts the token into a header without a check.
        if !token.secret().bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(failed("the access token is invalid"));
        }
        let Ok(request) = party.user_info(token, Some(SubjectIdentifier::new(subject))) else {
            return Ok(Claims::new());
        };
        let response: BoxFuture<'_, Result<UserInfoClaims<Other, CoreGenderClaim>, _>> =
            Box::pin(request.request_async(&self.http));
        let claims =
            response.await.map_err(|error| failed(format!("the UserInfo endpoint has failed: {error}")))?;
        match serde_json::to_value(claims) {
            Ok(Value::Object(claims)) => Ok(claims),
            _ => Err(failed("the response of the UserInfo endpoint is invalid")),
        }
    }

    /// Asks for the provider's configuration, and presents a code that does not exist. Only a known client is told so.
    async fn probe(&self, oidc: Registration<'_>, redirect_uri: &str) -> Result<(), Error> {
        let party = party(oidc, self.discover(oidc).await?, redirect_uri)?;
        match self.exchange(&party, oidc, "0".repeat(43), "hongyan-check".into()).await {
            Err(error) if error.kind != Kind::BadCode => Err(error),
            _ => Ok(()),
        }
    }
}

/// Checks that a provider is reachable and accepts the client. It blocks, and must not be called in a runtime.
///
/// # Errors
/// What is wrong.
pub fn check(oidc: Registration<'_>, redirect_uri: &str) -> Result<(), String> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| error.to_string())?;
    runtime.block_on(Providers::default().probe(oidc, redirect_uri)).map_err(|error| error.message)
}
