//! Web Push (RFC 8030), with VAPID (RFC 8292).
//!
//! The cluster's keys are records, named by their public keys. None is ever replaced: both sides of a partition may create one, and
//! a subscription works only with the key that it was made with. New subscriptions get the oldest.

use super::{Answer, LIFETIME, Verdict, base64, encryption, jwt, post};
use crate::{Registration, notification::Notification, recent::RecentMap};
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hongyan_config::Config;
use hongyan_core::{log::Table, model::UserKey, store::StoreError};
use hongyan_http::{
    Client, Options,
    http::{Request, Uri, header},
};
use hongyan_hub::{Hub, NotRegistered};
use parking_lot::Mutex;
use serde_json::json;
use std::{collections::HashMap, sync::Arc};

/// Lifetime of a token in seconds. The limit is 24 hours. It is used for half of this time.
const TOKEN_LIFETIME: u64 = 12 * 3_600;
/// Apple refuses tokens without a contact on a real domain.
const NO_CONTACT: &str = "mailto:push@example.com";

/// Decodes Base64 in either alphabet, with or without padding. Empty if it is invalid.
pub(super) fn decode(text: &str) -> Vec<u8> {
    URL_SAFE_NO_PAD.decode(text.trim_end_matches('=').replace('+', "-").replace('/', "_")).unwrap_or_default()
}

/// The origin of an endpoint (RFC 6454).
pub(super) fn origin(url: &Uri) -> String {
    let (scheme, host) =
        (url.scheme_str().unwrap_or_default(), url.host().unwrap_or_default().to_ascii_lowercase());
    match (scheme, url.port_u16()) {
        (_, None) | ("https", Some(443)) | ("http", Some(80)) => format!("{scheme}://{host}"),
        (_, Some(port)) => format!("{scheme}://{host}:{port}"),
    }
}

pub(super) struct WebPush {
    pub options: Options,
    client: Client,
    contact: String,
    keys: Mutex<HashMap<String, Arc<EcdsaKeyPair>>>,
    creating: tokio::sync::Mutex<()>,
    /// `Authorization` headers and when they were signed, by key and origin.
    tokens: Mutex<RecentMap<(String, String), (String, u64), 1_000>>,
}

impl WebPush {
    pub fn new(config: &Config, options: Options) -> Self {
        let contact = match (config.push.contact.as_str(), config.mesh.public_url.as_str()) {
            ("", url) if url.starts_with("https://") => url,
            ("", _) => NO_CONTACT,
            (contact, _) => contact,
        };
        Self {
            client: Client::new(options.clone()),
            options,
            contact: contact.into(),
            keys: Mutex::default(),
            creating: tokio::sync::Mutex::new(()),
            tokens: Mutex::default(),
        }
    }

    /// The public key for new subscriptions.
    pub async fn current_key(&self, hub: &Hub) -> Result<String, NotRegistered> {
        if let Some(key) = oldest_key(hub).await? {
            return Ok(key);
        }
        let _creating = self.creating.lock().await;
        if let Some(key) = oldest_key(hub).await? {
            return Ok(key);
        }
        let (public, private) =
            new_key().ok_or_else(|| StoreError::Failed("cannot create a key for Web Push".into()))?;
        hub.set_record(Table::PUSH_KEYS, &UserKey::of_cluster(), &public, Some(&private)).await?;
        Ok(public)
    }

    /// The key with this public key, if the cluster has it.
    pub async fn key(&self, hub: &Hub, public: &str) -> Result<Option<Arc<EcdsaKeyPair>>, NotRegistered> {
        let known = self.keys.lock().get(public).cloned();
        if known.is_some() {
            return Ok(known);
        }
        let private = hub.record::<String>(Table::PUSH_KEYS, &UserKey::of_cluster(), public).await?;
        let key = private
            .and_then(|key| EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &decode(&key)).ok());
        let key = key.map(Arc::new);
        self.keys.lock().extend(key.clone().map(|key| (public.to_owned(), key)));
        Ok(key)
    }

    fn authorization(&self, key: &EcdsaKeyPair, public: &str, origin: &str) -> Result<String, Answer> {
        let now = jwt::now();
        let mut tokens = self.tokens.lock();
        let (value, signed) = tokens.entry((public.to_owned(), origin.to_owned()));
        if now.abs_diff(*signed) > TOKEN_LIFETIME / 2 {
            let claims = json!({"aud": origin, "exp": now + TOKEN_LIFETIME, "sub": self.contact});
            let token = jwt::es256(key, &json!({"typ": "JWT", "alg": "ES256"}), &claims)?;
            (*value, *signed) = (format!("vapid t={token}, k={public}"), now);
        }
        Ok(value.clone())
    }

    pub async fn send(
        &self,
        hub: &Hub,
        to: &Registration,
        what: &Notification,
        failures: u32,
    ) -> Result<Answer, Answer> {
        let key = self.key(hub, &to.key).await.ok().flatten();
        let key = key.ok_or_else(|| Answer {
            verdict: Verdict::backoff(1, failures),
            text: "cannot read the key".into(),
        })?;
        let endpoint: Uri = to.address.parse().map_err(Answer::failed)?;
        let payload = what.fit(encryption::MAX_PLAINTEXT, |what| {
            let mut payload = what.fields();
            payload["title"] = what.title.as_str().into();
            payload["body"] = what.body.as_str().into();
            if !to.url.is_empty() {
                payload["url"] = to.url.as_str().into();
            }
            payload
        });
        let payload = payload.ok_or_else(Answer::too_large)?;
        let body =
            encryption::encrypt(&decode(&to.p256dh), &decode(&to.auth), &payload).map_err(Answer::failed)?;
        let request = Request::post(endpoint.clone())
            .header(header::AUTHORIZATION, self.authorization(&key, &to.key, &origin(&endpoint))?)
            .header(header::CONTENT_TYPE, "application/octet-stream")
            .header(header::CONTENT_ENCODING, "aes128gcm")
            .header("ttl", LIFETIME)
            .header("urgency", "high")
            .header("topic", what.collapse_id(to));
        let response = post(&self.client, request, body, failures).await?;
        let verdict = match response.status().as_u16() {
            200..=299 => Verdict::Sent,
            404 | 410 => Verdict::Gone,
            // Microsoft's service throttles with 406.
            406 | 408 | 429 | 500..=599 => Verdict::retry(&response, 1, failures),
            _ => Verdict::Failed,
        };
        let secret = endpoint.path().rsplit('/').next().filter(|last| last.len() >= 8);
        Ok(Answer::of(verdict, &response, secret.unwrap_or(&to.address)))
    }
}

async fn oldest_key(hub: &Hub) -> Result<Option<String>, StoreError> {
    let keys = hub.records::<String>(Table::PUSH_KEYS, &UserKey::of_cluster()).await?;
    Ok(keys.into_iter().min_by_key(|key| key.at).map(|key| key.name.to_string()))
}

/// A public key, and its private key as PKCS #8.
fn new_key() -> Option<(String, String)> {
    let key = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).ok()?;
    Some((base64(key.public_key().as_ref()), base64(key.to_pkcs8v1().ok()?.as_ref())))
}
