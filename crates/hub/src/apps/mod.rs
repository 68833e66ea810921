//! The apps of the service, by key. Each app is a tenant with its own secret and users.

pub mod cluster;
mod configured;
pub mod differences;
mod stored;
mod versions;

pub use configured::{advice, differing_settings, fingerprint};

use hongyan_config::webhooks;
use hongyan_config::{
    self as config,
    sign_in::{Editable, Oidc},
};
use hongyan_core::{
    model::{BadId, Timestamp, check_id},
    rights::Policy,
    token::{self, Claims, TokenError, Verified},
};
use parking_lot::RwLock;
use std::{collections::HashMap, fmt, sync::Arc};

/// The secret of an app. Its [`fmt::Debug`] output is redacted.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(Arc<str>);

impl Secret {
    /// The secret in plain text, for signatures. Must not be logged.
    #[must_use]
    pub const fn reveal(&self) -> &Arc<str> {
        &self.0
    }
}

impl From<&str> for Secret {
    fn from(text: &str) -> Self {
        Self(text.into())
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("[redacted]")
    }
}

/// An app.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct App {
    /// Public key: 1 to 64 bytes without control characters.
    pub key: Arc<str>,
    /// Signs requests to the server API, and user tokens. Must not be empty.
    pub secret: Secret,
    /// Earlier secrets that are still valid.
    pub previous: Vec<Secret>,
    /// Whether its requests and tokens are refused.
    pub disabled: bool,
    /// Where its events are sent.
    pub webhooks: webhooks::Settings,
    /// Its OpenID Connect provider.
    pub oidc: Oidc,
    /// What its users may change.
    pub profile: Editable,
    /// Its profiles, friends and hosted groups.
    pub contacts: config::contacts::Settings,
    /// Its voice and video calls.
    pub calls: config::calls::Settings,
    /// The rules for its clients.
    pub policy: Policy,
    /// What is hidden or refused in the texts of its users.
    pub masks: config::masks::Masks,
    /// Whether nodes fetch previews of the links that its users write.
    pub link_previews: bool,
}

impl From<&config::App> for App {
    fn from(app: &config::App) -> Self {
        Self {
            disabled: app.disabled,
            webhooks: app.webhooks.clone(),
            oidc: app.oidc.clone(),
            profile: app.profile,
            contacts: app.contacts.clone(),
            calls: app.calls,
            policy: app.client_policy(),
            masks: app.masks.clone(),
            link_previews: app.link_previews,
            ..Self::new(&app.key, &app.secret)
        }
    }
}

impl App {
    /// An enabled app.
    #[must_use]
    pub fn new(key: &str, secret: &str) -> Self {
        Self {
            key: key.into(),
            secret: secret.into(),
            previous: Vec::new(),
            disabled: false,
            webhooks: webhooks::Settings::default(),
            oidc: Oidc::default(),
            profile: Editable::default(),
            contacts: config::contacts::Settings::default(),
            calls: config::calls::Settings::default(),
            policy: Policy::trusted(),
            masks: config::masks::Masks::default(),
            link_previews: false,
        }
    }

    /// The rules for its profiles, friends and hosted groups.
    #[must_use]
    pub fn contact_rules(&self, mode: config::contacts::Mode) -> hongyan_core::contacts::Rules {
        self.contacts.rules(mode, self.policy)
    }

    /// Whether its calls may connect directly, or only through the relay. `None` if calls are off.
    #[must_use]
    pub const fn call_route(&self, mode: config::contacts::Mode) -> Option<hongyan_core::calls::Route> {
        self.calls.route(mode, &self.policy)
    }

    /// All valid secrets, beginning with the current one.
    pub fn secrets(&self) -> impl Iterator<Item = &Secret> {
        std::iter::once(&self.secret).chain(&self.previous)
    }
}

/// An error in a list of apps.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum InvalidApp {
    /// The key is not a valid id.
    #[error("app key {key:?} {error}")]
    Key {
        /// The key.
        key: Arc<str>,
        /// The reason.
        error: BadId,
    },
    /// The secret is empty.
    #[error("app {key:?} has an empty secret")]
    EmptySecret {
        /// The app's key.
        key: Arc<str>,
    },
    /// Another app has the same key.
    #[error("app key {key:?} is used more than once")]
    Duplicate {
        /// The key.
        key: Arc<str>,
    },
}

/// All apps, by key.
#[derive(Clone, Debug, Default)]
pub struct Apps(HashMap<Arc<str>, App>);

impl Apps {
    /// Validates a list of apps.
    ///
    /// # Errors
    /// All errors in the list.
    pub fn new(list: impl IntoIterator<Item = App>) -> Result<Self, Vec<InvalidApp>> {
        let mut apps = HashMap::new();
        let mut errors = Vec::new();
        for app in list {
            let key = app.key.clone();
            if let Err(error) = check_id(&key) {
                errors.push(InvalidApp::Key { key: key.clone(), error });
            }
            if app.secret.0.is_empty() {
                errors.push(InvalidApp::EmptySecret { key: key.clone() });
            }
            if apps.insert(key.clone(), app).is_some() {
                errors.push(InvalidApp::Duplicate { key });
            }
        }
        if errors.is_empty() { Ok(Self(apps)) } else { Err(errors) }
    }

    /// The app with this key, even if it is disabled.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<&App> {
        self.0.get(key)
    }

    /// The secret of the app with this key. `None` if the app is unknown or disabled.
    #[must_use]
    pub fn secret(&self, key: &str) -> Option<Arc<str>> {
        self.get(key).filter(|app| !app.disabled).map(|app| app.secret.0.clone())
    }

    /// Whether the app with this key is enabled, and this is one of its valid secrets.
    #[must_use]
    pub fn accepts(&self, key: &str, secret: &Secret) -> bool {
        self.get(key).is_some_and(|app| !app.disabled && app.secrets().any(|valid| valid == secret))
    }

    /// Verifies a token of `user/getToken` with all valid secrets of its app. Returns the one that has signed
    /// it.
    pub fn verify(&self, text: &str, now: Timestamp) -> Result<(Claims, Secret), TokenError> {
        self.verify_derived(text, now, Arc::clone)
    }

    /// Like [`Self::verify`], for a token whose key is derived from a secret.
    pub fn verify_derived(
        &self,
        text: &str,
        now: Timestamp,
        derive: impl Fn(&Arc<str>) -> Arc<str>,
    ) -> Result<(Claims, Secret), TokenError> {
        self.with_each_secret(|secret| {
            token::verify(text, now, |key| secret(key).map(|secret| derive(&secret)))
        })
    }

    /// Like [`Self::verify`], for a user's token of any format.
    pub fn verify_any(&self, text: &str, now: Timestamp) -> Result<(Verified, Secret), TokenError> {
        self.with_each_secret(|secret| token::verify_any(text, now, secret))
    }

    /// Tries the valid secrets of an app in turn, until the signature of a token is right. Returns the result
    /// and the secret that fits.
    ///
    /// Only `verify` finds out which app the token names. It therefore gets a function from the app's key to
    /// a secret. That function returns the first secret in the first round, the second one in the next, and
    /// so on.
    fn with_each_secret<T>(
        &self,
        verify: impl Fn(&dyn Fn(&str) -> Option<Arc<str>>) -> Result<T, TokenError>,
    ) -> Result<(T, Secret), TokenError> {
        let mut number = 0;
        loop {
            // The secret that `verify` has got in this round.
            let used = std::cell::Cell::new(None);
            let secret = |key: &str| {
                let secret = self.get(key).filter(|app| !app.disabled)?.secrets().nth(number)?;
                used.set(Some(secret));
                Some(secret.0.clone())
            };

            match (verify(&secret), used.get()) {
                (Ok(verified), Some(secret)) => return Ok((verified, secret.clone())),
                (Err(TokenError::BadSignature), _) => number += 1,
                // The app has no further secret.
                (_, None) if number > 0 => return Err(TokenError::BadSignature),
                (Ok(_), None) => return Err(TokenError::UnknownApp),
                (Err(error), _) => return Err(error),
            }
        }
    }

    /// All apps, in no particular order.
    pub fn iter(&self) -> impl Iterator<Item = &App> {
        self.0.values()
    }

    /// The number of apps.
    #[must_use]
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// A shared list of apps that can be replaced while the node runs.
#[derive(Clone, Debug, Default)]
pub struct SharedApps(Arc<RwLock<Arc<Apps>>>);

impl SharedApps {
    /// Shares `apps`.
    #[must_use]
    pub fn new(apps: Apps) -> Self {
        Self(Arc::new(RwLock::new(Arc::new(apps))))
    }

    /// The current apps.
    #[must_use]
    pub fn now(&self) -> Arc<Apps> {
        self.0.read().clone()
    }

    /// Replaces all apps.
    pub fn replace(&self, apps: Apps) {
        *self.0.write() = Arc::new(apps);
    }

    /// See [`Apps::secret`].
    #[must_use]
    pub fn secret(&self, key: &str) -> Option<Arc<str>> {
        self.0.read().secret(key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn debug_output_contains_no_secrets() {
        let apps = Apps::new([App::new("app1", "s3cr3t")]).unwrap();
        let text = format!("{apps:?} {apps:#?}");
        assert!(text.contains("app1") && !text.contains("s3cr3t"), "{text}");
    }

    #[test]
    fn disabled_apps_have_no_secret() {
        let disabled = App { disabled: true, ..App::new("b", "two") };
        let apps = Apps::new([App::new("a", "one"), disabled]).unwrap();
        assert_eq!(apps.secret("a").as_deref(), Some("one"));
        assert_eq!(apps.secret("b"), None);
        assert_eq!(apps.secret("c"), None);
        assert!(apps.get("b").is_some());
    }

    #[test]
    fn all_errors_are_reported_together() {
        let invalid = [App::new("a", "x"), App::new("a", "y"), App::new("b", ""), App::new("", "z")];
        assert_eq!(Apps::new(invalid).unwrap_err().len(), 3);
    }
}
