//! The authorization code flow of OpenID Connect, with PKCE.
//!
//! The browser keeps a *flow*, a text with random bytes and the parameters of the sign-in, from the beginning
//! to the end of a sign-in, and shows it to nobody else. State, nonce and code verifier are HMACs of the flow
//! with the app's secret. So every node can finish a sign-in, and only for the browser that has begun it.

use super::{
    SignIn, Via,
    allowance::Payer,
    failure::{Failure, Reason},
    identity::{Claims, Identity},
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hongyan_config::{BaseUrl, sign_in::Oidc};
use hongyan_core::{
    model::{Timestamp, UserKey},
    signature::Purpose,
};
use hongyan_http_server::connections::network;
use hongyan_hub::apps::{App, Secret};
use hongyan_oidc::Attempt;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{net::IpAddr, time::Duration};
use subtle::ConstantTimeEq as _;

/// Time for a sign-in at the provider: 30 minutes.
const FLOW_TIME: Duration = Duration::from_secs(1_800);

/// A page begins a sign-in.
#[derive(Deserialize)]
pub(super) struct Begin {
    app: String,
    /// The address of the page. The provider checks that it is registered.
    redirect_uri: String,
    /// Whether the provider has to ask who is signing in, even if it has a session.
    #[serde(default)]
    again: bool,
}

/// The provider has sent the browser back.
#[derive(Deserialize)]
pub struct Callback {
    flow: String,
    state: String,
    code: String,
    /// The issuer, if the provider names it (RFC 9207).
    iss: Option<String>,
}

#[derive(Serialize, Deserialize)]
struct Flow {
    app: String,
    redirect_uri: String,
    expires: Timestamp,
    random: [u8; 16],
}

impl Callback {
    fn flow(&self) -> Result<Flow, Failure> {
        let bytes = URL_SAFE_NO_PAD.decode(&self.flow).map_err(|_| expired())?;
        serde_json::from_slice(&bytes).map_err(|_| expired())
    }
}

fn expired() -> Failure {
    Failure::new(Reason::Expired, "the sign-in has expired, or was begun in another browser")
}

/// Takes the place of an app's secret for the console. No app can have it, so the flows of users and
/// administrators cannot be exchanged.
fn administrators_secret(oidc: &Oidc) -> Secret {
    format!("hongyan-console\0{}", oidc.client_secret).as_str().into()
}

fn attempt(secret: &Secret, flow: &str, redirect_uri: &str) -> Attempt {
    let derive =
        |name: &str| URL_SAFE_NO_PAD.encode(Purpose::Oidc.sign(secret.reveal(), format!("{name}\0{flow}")));
    let redirect_uri = redirect_uri.to_owned();
    Attempt { state: derive("state"), nonce: derive("nonce"), verifier: derive("verifier"), redirect_uri }
}

impl SignIn {
    /// The apps that have a provider, for the page's buttons.
    #[must_use]
    pub fn providers(&self) -> Vec<Value> {
        let apps = self.apps.now();
        let mut apps: Vec<_> = apps.iter().filter(|app| !app.disabled && app.oidc.is_on()).collect();
        apps.sort_by(|a, b| a.key.cmp(&b.key));
        apps.iter().map(|app| json!({ "app": &*app.key, "label": app.oidc.label })).collect()
    }

    fn app(&self, key: &str) -> Result<App, Failure> {
        let app = self.apps.now().get(key).filter(|app| !app.disabled && app.oidc.is_on()).cloned();
        app.ok_or_else(|| Failure::new(Reason::NotConfigured, "this app has no sign-in with OpenID Connect"))
    }

    /// The address at the provider, and the flow.
    pub(super) async fn begin(&self, begin: Begin) -> Result<(String, String), Failure> {
        let app = self.app(&begin.app)?;
        self.authorize(&app.oidc, &app.secret, begin).await
    }

    /// Begins the sign-in of an administrator. Returns the address at the provider, and the flow.
    ///
    /// # Errors
    /// If `redirect_uri` is invalid, or the provider cannot be used.
    pub async fn begin_administrator(
        &self,
        oidc: &Oidc,
        redirect_uri: String,
    ) -> Result<(String, String), Failure> {
        // After a sign-out, the next person at this browser must not get in with the provider's session.
        let begin = Begin { app: String::new(), redirect_uri, again: true };
        self.authorize(oidc, &administrators_secret(oidc), begin).await
    }

    /// Finishes the sign-in of an administrator. Returns the claims, and why those of the UserInfo endpoint
    /// are missing. The caller decides whether the claims admit this person.
    ///
    /// # Errors
    /// If the sign-in has expired, or the provider does not confirm it.
    pub async fn finish_administrator(
        &self,
        oidc: &Oidc,
        callback: Callback,
        address: IpAddr,
    ) -> Result<(Claims, Option<Failure>), Failure> {
        let (claims, incomplete) =
            self.claims(oidc, &[&administrators_secret(oidc)], callback, address).await?;
        Ok((claims, incomplete.map(Failure::from)))
    }

    async fn authorize(
        &self,
        oidc: &Oidc,
        secret: &Secret,
        begin: Begin,
    ) -> Result<(String, String), Failure> {
        if BaseUrl::parse(&begin.redirect_uri).is_none() {
            return Err(Failure::new(
                Reason::BadRequest,
                "redirect_uri must be the address of the page, without a query",
            ));
        }

        let mut random = [0; 16];
        getrandom::fill(&mut random).expect("the operating system provides random bytes");
        let expires = self.hub.now().plus(FLOW_TIME);
        let flow = Flow { app: begin.app, redirect_uri: begin.redirect_uri, expires, random };
        let text = URL_SAFE_NO_PAD.encode(json!(flow).to_string());

        let attempt = attempt(secret, &text, &flow.redirect_uri);
        let url = self.providers.authorization_url(oidc.registration(), attempt, begin.again).await?;
        Ok((url, text))
    }

    /// Exchanges the code. Returns the claims, and why those of the UserInfo endpoint are missing.
    async fn claims(
        &self,
        oidc: &Oidc,
        secrets: &[&Secret],
        callback: Callback,
        address: IpAddr,
    ) -> Result<(Claims, Option<hongyan_oidc::Error>), Failure> {
        let flow = callback.flow()?;
        let attempt = secrets
            .iter()
            .map(|secret| attempt(secret, &callback.flow, &flow.redirect_uri))
            .find(|attempt| attempt.state.as_bytes().ct_eq(callback.state.as_bytes()).into());
        let is_valid = flow.expires > self.hub.now() && callback.iss.is_none_or(|iss| iss == oidc.issuer);
        if !is_valid {
            return Err(expired());
        }
        let attempt = attempt.ok_or_else(expired)?;

        let _permit = self.exchanges.acquire(network(address)).await;
        let person = self.providers.person(oidc.registration(), attempt, callback.code).await?;
        let mut claims = Claims(person.id_token);
        match person.user_info {
            Ok(more) => {
                claims.add(more);
                Ok((claims, None))
            }
            Err(error) => {
                tracing::warn!(app = flow.app, %error, "a sign-in has only the claims of the ID token");
                Ok((claims, Some(error)))
            }
        }
    }

    /// Exchanges the code, registers the user, and returns a token.
    pub(super) async fn finish(
        &self,
        callback: Callback,
        address: IpAddr,
        label: String,
    ) -> Result<(UserKey, String), Failure> {
        let app = self.app(&callback.flow()?.app)?;
        let secrets: Vec<_> = app.secrets().collect();
        let (claims, incomplete) = self.claims(&app.oidc, &secrets, callback, address).await?;
        let Identity { user, name, portrait } = claims.identity(&app.key, &app.oidc).map_err(|refusal| {
            tracing::info!(app = &*app.key, reason = %refusal, "a sign-in was refused");
            // If the UserInfo endpoint has failed, its missing claims may be the cause, so that error is
            // returned.
            incomplete.map_or(refusal, Failure::from)
        })?;

        let account = self.account(&user).await?;
        if !account.is_registered && !app.oidc.register {
            return Err(Failure::new(
                Reason::NotAdmitted,
                format!("the user {} is not registered", user.id()),
            ));
        }
        self.charge(&[Payer::SignIns(user.clone())])?;

        // If the app lets users change their name or picture, the provider's value is used only while there
        // is none. Otherwise, each sign-in updates it. `None` keeps the stored value.
        let name = if !account.has_name {
            Some(name.unwrap_or_else(|| claims.substitute_name(&user)))
        } else if app.profile.name {
            None
        } else {
            name
        };
        let portrait = if account.has_portrait && app.profile.portrait { None } else { portrait };
        self.hub.register(&user, name, portrait).await?;

        let times = self.hub.issue_token(&user).await?;
        let token = self.log_in(&user, times.issued, times.created, Via::Provider, label).await?;
        // A node needs the record of the login to end its first session in time.
        self.spread().await;
        Ok((user, token))
    }
}
