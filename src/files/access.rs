//! Who may upload: user tokens, upload tokens for RongCloud's upload script, and the signed links of parts.
//!
//! All signatures use the secret of the app, so every node can check them. They are valid as long as their secret is.

use super::{Code, FileError, FileId, Files, Result, bucket::LINK_LIFETIME};
use crate::{
    log::FactKey,
    model::{Timestamp, UserKey},
    read::permissions,
    token::{self, Claims, TokenError},
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hmac::{Hmac, Mac as _};
use sha2::Sha256;
use std::{net::IpAddr, sync::Arc};
use subtle::ConstantTimeEq as _;

/// How long an upload token is valid, in microseconds: one day.
const TOKEN_LIFETIME: u64 = 86_400_000_000;

/// Lets a page upload files on behalf of a user, and nothing else.
#[derive(Clone, PartialEq, Eq)]
pub struct UploadToken {
    /// The token.
    pub token: String,
    /// When it expires.
    pub expires: Timestamp,
}

/// Upload tokens have the format of user tokens, but another key.
fn upload_secret(secret: &str) -> Arc<str> {
    format!("hongyan-upload\0{secret}").into()
}

impl Files {
    /// A token for RongCloud's upload script, for a user at this address.
    ///
    /// # Errors
    /// If the app is unknown or disabled, or uploads are off.
    pub async fn upload_token(&self, user: &UserKey, address: IpAddr) -> Result<UploadToken> {
        self.check_size(1)?;
        self.expect_form(address).await;
        let issued = self.hub.now();
        let expires = issued.plus(TOKEN_LIFETIME);
        let claims = Claims { user: user.clone(), issued, expires: Some(expires) };
        Ok(UploadToken { token: token::issue(&upload_secret(&self.secrets(user)?[0]), &claims), expires })
    }

    /// The user of a user token.
    pub(super) async fn user(&self, token: &str) -> Result<UserKey> {
        let claims = self.apps.now().verify(token, self.hub.now());
        self.admitted(claims.map(|(claims, _)| claims)).await
    }

    /// The user of an upload token.
    pub(super) async fn uploader(&self, token: &str) -> Result<UserKey> {
        let claims = self.apps.now().verify_derived(token, self.hub.now(), |secret| upload_secret(secret));
        self.admitted(claims.map(|(claims, _)| claims)).await
    }

    /// Refuses the same users as a new session does.
    async fn admitted(&self, claims: std::result::Result<Claims, TokenError>) -> Result<UserKey> {
        let Claims { user, issued, .. } = claims.map_err(|error| match error {
            TokenError::Expired { .. } => FileError::new(Code::TokenExpired, error.to_string()),
            _ => FileError::new(Code::BadToken, error.to_string()),
        })?;
        self.wait_for_index().await?;
        let (ban, revocation) = (FactKey::Banned(user.clone()), FactKey::TokensBefore(user.clone()));
        let key = user.clone();
        let times = self.hub.read(move |view| {
            let time = |key: &FactKey| view.store.fact(key).map(|fact| fact.and_then(|fact| fact.time()));
            let until =
                if permissions::is_deactivated(view, &key)? { Some(Timestamp::MAX) } else { time(&ban)? };
            let is_signed_out = view.store.fact(&crate::signin::sign_out_key(&key, issued))?.is_some();
            Ok((until, if is_signed_out { Some(Timestamp::MAX) } else { time(&revocation)? }))
        });
        match times.await? {
            (Some(until), _) if until > self.hub.now() => {
                Err(FileError::new(Code::Banned, "the user is banned"))
            }
            (_, Some(before)) if issued < before => {
                Err(FileError::new(Code::BadToken, "the token was revoked"))
            }
            _ => Ok(user),
        }
    }

    /// The valid secrets of a user's app, beginning with the current one.
    fn secrets(&self, user: &UserKey) -> Result<Vec<Arc<str>>> {
        let apps = self.apps.now();
        let app = apps.get(user.app()).filter(|app| !app.disabled);
        let app = app.ok_or_else(|| FileError::new(Code::BadToken, "the app is unknown or disabled"))?;
        Ok(app.secrets().map(|secret| secret.reveal().clone()).collect())
    }

    /// The signature of a text with each of [`Self::secrets`].
    fn sign(&self, user: &UserKey, text: &str) -> Result<Vec<[u8; 16]>> {
        let sign = |secret: Arc<str>| {
            let hmac =
                Hmac::<Sha256>::new_from_slice(secret.as_bytes()).expect("HMAC keys can have any length");
            let mut signature = [0; 16];
            signature.copy_from_slice(&hmac.chain_update(text).finalize().into_bytes()[..16]);
            signature
        };
        Ok(self.secrets(user)?.into_iter().map(sign).collect())
    }

    /// The ids that the file for which a page has chosen `key` can have. A new file gets the first. Keys are unique within an app.
    pub(super) fn ids_of_key(&self, user: &UserKey, key: &str) -> Result<Vec<FileId>> {
        let signatures = self.sign(user, &format!("hongyan-key\0{}\0{key}", user.app()))?;
        Ok(signatures.into_iter().map(|signature| FileId(u128::from_be_bytes(signature))).collect())
    }

    fn part_signatures(&self, owner: &UserKey, id: FileId, number: u16, expires: u64) -> Result<Vec<String>> {
        let signatures = self.sign(owner, &format!("hongyan-part\0{id}/{number}/{expires}"))?;
        Ok(signatures.iter().map(|signature| URL_SAFE_NO_PAD.encode(signature)).collect())
    }

    /// Path and query to which a client sends a part.
    pub(super) fn part_path(&self, owner: &UserKey, id: FileId, number: u16) -> Result<String> {
        let expires = self.now() / 1_000 + LINK_LIFETIME;
        let signature = self.part_signatures(owner, id, number, expires)?.swap_remove(0);
        Ok(format!("/v1/uploads/{id}/parts/{number}?expires={expires}&signature={signature}"))
    }

    pub(super) fn check_part_link(
        &self,
        owner: &UserKey,
        (id, number): (FileId, u16),
        expires: u64,
        signature: &str,
    ) -> Result<()> {
        let valid = self.part_signatures(owner, id, number, expires)?;
        if !valid.iter().any(|valid| bool::from(valid.as_bytes().ct_eq(signature.as_bytes()))) {
            return Err(FileError::new(Code::BadLink, "the link was altered"));
        }
        if expires <= self.now() / 1_000 {
            return Err(FileError::new(
                Code::LinkExpired,
                "the link has expired. Ask for the missing parts again",
            ));
        }
        Ok(())
    }
}
