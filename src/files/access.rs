//! Who may upload: user tokens, upload tokens for RongCloud's upload script, and the signed links of parts.
//!
//! All signatures use the secret of the app, so every node can check them.

use super::{Code, FileError, FileId, Files, Result, bucket::LINK_LIFETIME};
use crate::{
    log::FactKey,
    model::{Timestamp, UserKey},
    token::{self, Claims, TokenError},
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hmac::{Hmac, Mac as _};
use sha2::Sha256;
use std::sync::Arc;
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
    /// A token for RongCloud's upload script.
    ///
    /// # Errors
    /// If the app is unknown or disabled, or uploads are off.
    pub fn upload_token(&self, user: &UserKey) -> Result<UploadToken> {
        self.check_size(1)?;
        let issued = self.hub.now();
        let expires = issued.plus(TOKEN_LIFETIME);
        let claims = Claims { user: user.clone(), issued, expires: Some(expires) };
        Ok(UploadToken { token: token::issue(&upload_secret(&self.secret(user)?), &claims), expires })
    }

    /// The user of a user token.
    pub(super) async fn user(&self, token: &str) -> Result<UserKey> {
        let claims = token::verify(token, self.hub.now(), |app| self.apps.secret(app));
        self.admitted(claims).await
    }

    /// The user of an upload token.
    pub(super) async fn uploader(&self, token: &str) -> Result<UserKey> {
        let secret = |app: &str| self.apps.secret(app).map(|secret| upload_secret(&secret));
        let claims = token::verify(token, self.hub.now(), secret);
        self.admitted(claims).await
    }

    /// Refuses the same users as a new session does.
    async fn admitted(&self, claims: std::result::Result<Claims, TokenError>) -> Result<UserKey> {
        let Claims { user, issued, .. } = claims.map_err(|error| match error {
            TokenError::Expired { .. } => FileError::new(Code::TokenExpired, error.to_string()),
            _ => FileError::new(Code::BadToken, error.to_string()),
        })?;
        if user == UserKey::of_app(user.app()) {
            return Err(FileError::new(
                Code::NotAllowed,
                "this user id stands for the back end, and has no files",
            ));
        }
        self.wait_for_index().await?;
        let (ban, revocation) = (FactKey::Banned(user.clone()), FactKey::TokensBefore(user.clone()));
        let times = self.hub.read(move |view| {
            let time = |key: &FactKey| view.store.fact(key).map(|fact| fact.and_then(|fact| fact.time()));
            Ok((time(&ban)?, time(&revocation)?))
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

    fn secret(&self, user: &UserKey) -> Result<Arc<str>> {
        let unknown = || FileError::new(Code::BadToken, "the app is unknown or disabled");
        self.apps.secret(user.app()).ok_or_else(unknown)
    }

    fn sign(&self, user: &UserKey, text: &str) -> Result<[u8; 16]> {
        let secret = self.secret(user)?;
        let mut hmac =
            Hmac::<Sha256>::new_from_slice(secret.as_bytes()).expect("HMAC keys can have any length");
        hmac.update(text.as_bytes());
        let mut signature = [0; 16];
        signature.copy_from_slice(&hmac.finalize().into_bytes()[..16]);
        Ok(signature)
    }

    /// The id of the file for which a page has chosen `key`. Keys are unique within an app.
    pub(super) fn id_of_key(&self, user: &UserKey, key: &str) -> Result<FileId> {
        Ok(FileId(u128::from_be_bytes(self.sign(user, &format!("hongyan-key\0{}\0{key}", user.app()))?)))
    }

    fn part_signature(&self, owner: &UserKey, id: FileId, number: u16, expires: u64) -> Result<String> {
        Ok(URL_SAFE_NO_PAD.encode(self.sign(owner, &format!("hongyan-part\0{id}/{number}/{expires}"))?))
    }

    /// Path and query to which a client sends a part.
    pub(super) fn part_path(&self, owner: &UserKey, id: FileId, number: u16) -> Result<String> {
        let expires = self.now() / 1_000 + LINK_LIFETIME;
        let signature = self.part_signature(owner, id, number, expires)?;
        Ok(format!("/v1/uploads/{id}/parts/{number}?expires={expires}&signature={signature}"))
    }

    pub(super) fn check_part_link(
        &self,
        owner: &UserKey,
        (id, number): (FileId, u16),
        expires: u64,
        signature: &str,
    ) -> Result<()> {
        let wanted = self.part_signature(owner, id, number, expires)?;
        if !bool::from(wanted.as_bytes().ct_eq(signature.as_bytes())) {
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
