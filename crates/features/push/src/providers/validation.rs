//! Checks the registrations of clients.

use super::{base64, encryption, webpush};
use crate::{Push, Registration, Service};
use hongyan_http_client::http::Uri;
use hongyan_hub::NotRegistered;
use hongyan_interfaces::push::Invalid;

/// Longest endpoint or token, in bytes.
const MAX_ADDRESS: usize = 2_048;
/// Longest address of a page, in bytes.
const MAX_URL: usize = 512;
/// Longest `app_id` or language, in bytes.
const MAX_NAME: usize = 128;

fn require(holds: bool, field: &'static str, why: impl ToString) -> Result<(), Invalid> {
    if holds { Ok(()) } else { Err(Invalid::Field(field, why.to_string())) }
}

impl Push {
    /// The public key with which browsers subscribe, in Base64 for URLs. The first call in a cluster creates it.
    ///
    /// # Errors
    /// If the store fails, or a node is too old.
    pub async fn public_key(&self) -> Result<String, NotRegistered> {
        self.providers.webpush.current_key(&self.hub).await
    }

    /// Checks a client's registration, and returns it in the form in which it is stored.
    ///
    /// # Errors
    /// The first problem.
    pub async fn validate(&self, app: &str, given: Registration) -> Result<Registration, Invalid> {
        let Registration {
            service,
            address,
            p256dh,
            auth,
            key,
            url,
            app_id,
            sandbox,
            hide_preview,
            language,
            device,
            token_issued,
        } = given;
        require(!address.is_empty(), service.field(), "is missing")?;
        let texts = [
            (service.field(), address.as_str(), MAX_ADDRESS),
            ("url", url.as_str(), MAX_URL),
            ("app_id", app_id.as_str(), MAX_NAME),
            ("language", language.as_str(), MAX_NAME),
        ];
        for (field, text, max) in texts {
            let is_valid = text.len() <= max && text.bytes().all(|byte| byte.is_ascii_graphic());
            require(
                is_valid,
                field,
                format!("must be at most {max} printable ASCII characters without spaces"),
            )?;
        }
        let mut valid = Registration {
            service,
            address,
            app_id,
            hide_preview,
            language,
            device,
            token_issued,
            ..Registration::default()
        };
        let configured = self.providers.of(app);
        match service {
            Service::WebPush => {
                let endpoint = valid
                    .address
                    .parse::<Uri>()
                    .map_err(|_| Invalid::Field("endpoint", "is not a URL".into()))?;
                hongyan_http_client::check_url(&endpoint, &self.providers.webpush.options).map_err(
                    |why| Invalid::Field("endpoint", format!("is not allowed: {why}, see push.allow_hosts")),
                )?;
                let [p256dh, auth, key] =
                    [p256dh, auth, key].map(|text| (text.is_empty(), webpush::decode(&text)));
                require(
                    encryption::is_public_key(&p256dh.1),
                    "p256dh",
                    "must be a public key of P-256: 65 bytes in Base64",
                )?;
                require(auth.1.len() == 16, "auth", "must be 16 bytes in Base64")?;
                (valid.p256dh, valid.auth, valid.url) = (base64(&p256dh.1), base64(&auth.1), url);
                valid.key = if key.0 { self.public_key().await? } else { base64(&key.1) };
                let is_known =
                    key.1.len() <= 65 && self.providers.webpush.key(&self.hub, &valid.key).await?.is_some();
                require(is_known, "key", "is not a key of this service. Request it with push_key")?;
            }
            Service::Apns if configured.apns.is_some() => {
                let is_token =
                    valid.address.len() <= 400 && valid.address.bytes().all(|byte| byte.is_ascii_hexdigit());
                require(is_token, "token", "must be at most 400 hexadecimal digits")?;
                valid.sandbox = sandbox;
            }
            Service::Fcm if configured.fcm.is_some() => {}
            Service::Gateway if configured.gateway.is_some() => {
                require(!valid.app_id.is_empty(), "app_id", "is missing")?;
            }
            Service::Apns | Service::Fcm | Service::Gateway => return Err(Invalid::NotConfigured(service)),
        }
        Ok(valid)
    }
}
