//! Checks the registrations of clients.

use super::{base64, encryption, webpush};
use crate::{Push, Registration, Service};
use hongyan_http_client::http::Uri;
use hongyan_hub::ActionError;
use hongyan_interfaces::push::Invalid;

/// Longest endpoint or token, in bytes.
const MAX_ADDRESS: usize = 2_048;
/// Longest address of a page, in bytes.
const MAX_URL: usize = 512;
/// Longest `app_id` or language, in bytes.
const MAX_NAME: usize = 128;
/// Longest token of APNs, in hexadecimal digits.
const MAX_APNS_TOKEN: usize = 400;
/// Size of an uncompressed public key of P-256.
const PUBLIC_KEY_BYTES: usize = 65;
/// Size of the secret with which a browser authenticates notifications (RFC 8291, section 3.2).
const AUTH_BYTES: usize = 16;

fn require(holds: bool, field: &'static str, why: impl ToString) -> Result<(), Invalid> {
    if holds { Ok(()) } else { Err(Invalid::Field(field, why.to_string())) }
}

/// Checks the length and the characters of the texts in a registration.
fn check_texts(given: &Registration) -> Result<(), Invalid> {
    let Registration { service, address, url, app_id, language, .. } = given;
    require(!address.is_empty(), service.field(), "is missing")?;

    let texts = [
        (service.field(), address.as_str(), MAX_ADDRESS),
        ("url", url.as_str(), MAX_URL),
        ("app_id", app_id.as_str(), MAX_NAME),
        ("language", language.as_str(), MAX_NAME),
    ];
    for (field, text, max) in texts {
        let is_valid = text.len() <= max && text.bytes().all(|byte| byte.is_ascii_graphic());
        require(is_valid, field, format!("must be at most {max} printable ASCII characters without spaces"))?;
    }
    Ok(())
}

impl Push {
    /// The public key with which browsers subscribe, in Base64 for URLs. The first call in a cluster creates
    /// it.
    pub async fn public_key(&self) -> Result<String, ActionError> {
        self.providers.webpush.current_key(&self.hub).await
    }

    /// Checks a client's registration, and returns it in the form in which it is stored.
    ///
    /// # Errors
    /// The first problem.
    pub async fn validate(&self, app: &str, given: Registration) -> Result<Registration, Invalid> {
        check_texts(&given)?;

        // Only the fields that the service uses are stored.
        let mut valid = Registration {
            service: given.service,
            address: given.address,
            app_id: given.app_id,
            hide_preview: given.hide_preview,
            language: given.language,
            device: given.device,
            token_issued: given.token_issued,
            expires: given.expires,
            signed_with: given.signed_with,
            ..Registration::default()
        };

        let configured = self.providers.of(app);
        match valid.service {
            Service::WebPush => {
                self.check_endpoint(&valid.address)?;
                valid.p256dh = browser_key(&given.p256dh)?;
                valid.auth = auth_secret(&given.auth)?;
                valid.key = self.server_key(&given.key).await?;
                valid.url = given.url;
            }
            Service::Apns if configured.apns.is_some() => {
                let is_token = valid.address.len() <= MAX_APNS_TOKEN
                    && valid.address.bytes().all(|byte| byte.is_ascii_hexdigit());
                require(is_token, "token", format!("must be at most {MAX_APNS_TOKEN} hexadecimal digits"))?;
                valid.sandbox = given.sandbox;
            }
            Service::Fcm if configured.fcm.is_some() => {}
            Service::Gateway if configured.gateway.is_some() => {
                require(!valid.app_id.is_empty(), "app_id", "is missing")?;
            }
            Service::Apns | Service::Fcm | Service::Gateway => {
                return Err(Invalid::NotConfigured(valid.service));
            }
        }
        Ok(valid)
    }

    /// Checks that this node may send requests to the endpoint of a browser.
    fn check_endpoint(&self, address: &str) -> Result<(), Invalid> {
        let endpoint: Uri = address.parse().map_err(|_| Invalid::Field("endpoint", "is not a URL".into()))?;
        hongyan_http_client::check_url(&endpoint, &self.providers.webpush.options).map_err(|why| {
            Invalid::Field("endpoint", format!("is not allowed: {why}, see push.allow_hosts"))
        })?;
        Ok(())
    }

    /// The key of this service with which a browser has subscribed. If the client names none, it is the
    /// current one.
    async fn server_key(&self, given: &str) -> Result<String, Invalid> {
        let bytes = webpush::decode(given);
        let key = if given.is_empty() { self.public_key().await? } else { base64(&bytes) };

        let is_known =
            bytes.len() <= PUBLIC_KEY_BYTES && self.providers.webpush.key(&self.hub, &key).await?.is_some();
        require(is_known, "key", "is not a key of this service. Request it with push_key")?;
        Ok(key)
    }
}

/// Checks the public key of a browser, and returns it in Base64 for URLs.
fn browser_key(given: &str) -> Result<String, Invalid> {
    let key = webpush::decode(given);
    require(encryption::is_public_key(&key), "p256dh", "must be a public key of P-256: 65 bytes in Base64")?;
    Ok(base64(&key))
}

/// Checks the authentication secret of a browser, and returns it in Base64 for URLs.
fn auth_secret(given: &str) -> Result<String, Invalid> {
    let secret = webpush::decode(given);
    require(secret.len() == AUTH_BYTES, "auth", "must be 16 bytes in Base64")?;
    Ok(base64(&secret))
}
