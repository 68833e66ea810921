//! Who may upload: user tokens, upload tokens for RongCloud's upload script, and the signed links of parts.
//!
//! All signatures use the secret of the app, so every node can check them. They are valid as long as their
//! secret is.

use super::{Code, FileError, FileId, Files, Result, UploadToken, bucket::LINK_LIFETIME};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hongyan_core::{
    account::{self, Denied},
    model::{Timestamp, UserKey},
    rights::Rights,
    signature::Purpose,
    time::DAY,
    token::{self, Claims, TokenError},
};
use std::{net::IpAddr, sync::Arc, time::Duration};
use subtle::ConstantTimeEq as _;

/// How long an upload token is valid: one day.
const TOKEN_LIFETIME: Duration = DAY;

/// The key that signs upload tokens. They have the format of user tokens, so a key of their own keeps one
/// from passing for the other.
fn upload_secret(secret: &str) -> Arc<str> {
    format!("hongyan-upload\0{secret}").into()
}

fn refused_token(error: TokenError) -> FileError {
    match error {
        TokenError::Expired { .. } => FileError::new(Code::TokenExpired, error.to_string()),
        _ => FileError::new(Code::BadToken, error.to_string()),
    }
}

impl Files {
    /// A token for RongCloud's upload script, for a user at this address. `issued` is when the user's own
    /// token was issued, so revoking that token revokes this one too.
    ///
    /// # Errors
    /// If the app is unknown or disabled, or uploads are off.
    pub async fn upload_token(
        &self,
        user: &UserKey,
        issued: Timestamp,
        address: IpAddr,
    ) -> Result<UploadToken> {
        self.upload_token_until(user, issued, None, address).await
    }

    /// Like [`Self::upload_token`], but the token expires at `ends` at the latest. An upload token must not
    /// outlast a JWT.
    pub(super) async fn upload_token_until(
        &self,
        user: &UserKey,
        issued: Timestamp,
        ends: Option<Timestamp>,
        address: IpAddr,
    ) -> Result<UploadToken> {
        // Fails if uploads are off.
        self.check_size(1)?;
        self.expect_form(address).await;

        let expires = self.hub.now().plus(TOKEN_LIFETIME).min(ends.unwrap_or(Timestamp::MAX));
        let claims = Claims { user: user.clone(), issued, expires: Some(expires) };
        let secret = upload_secret(&self.secrets(user)?[0]);
        Ok(UploadToken { token: token::issue(&secret, &claims), expires })
    }

    /// The claims of a user token, and its rights.
    pub(super) async fn claims(&self, token: &str) -> Result<(Claims, Rights)> {
        let (token, _) = self.hub.verify_token(&self.apps.now(), token).await?.map_err(refused_token)?;
        let rights = token.rights(self.policy(&token.claims.user));
        Ok((self.admitted(token.claims).await?, rights))
    }

    /// The user of an upload token.
    pub(super) async fn uploader(&self, token: &str) -> Result<UserKey> {
        let claims = self.apps.now().verify_derived(token, self.hub.now(), |secret| upload_secret(secret));
        let (claims, _) = claims.map_err(refused_token)?;
        Ok(self.admitted(claims).await?.user)
    }

    /// Refuses the same users as a new session does.
    async fn admitted(&self, claims: Claims) -> Result<Claims> {
        self.wait_for_index().await?;
        let user = claims.user.clone();
        let issued = claims.issued;
        let now = self.hub.now();
        match self.hub.read(move |view| account::denies_token(view, &user, issued, now)).await? {
            None => Ok(claims),
            Some(why @ Denied::Revoked) => Err(FileError::new(Code::BadToken, why.to_string())),
            Some(Denied::Banned(_) | Denied::Deactivated | Denied::Removed) => {
                Err(FileError::new(Code::Banned, "the user is banned"))
            }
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
    fn sign(&self, user: &UserKey, purpose: Purpose, text: &str) -> Result<Vec<[u8; 16]>> {
        let sign = |secret: Arc<str>| {
            let signature = purpose.sign(&secret, text);
            std::array::from_fn(|i| signature[i])
        };
        Ok(self.secrets(user)?.into_iter().map(sign).collect())
    }

    /// The signatures with which the ids of older files with this key begin (see `keys`).
    pub(super) fn key_signatures(&self, user: &UserKey, key: &str) -> Result<Vec<FileId>> {
        let signatures = self.sign(user, Purpose::FileKey, &format!("{}\0{key}", user.app()))?;
        Ok(signatures.into_iter().map(|signature| FileId(u128::from_be_bytes(signature))).collect())
    }

    fn part_signatures(&self, owner: &UserKey, id: FileId, number: u16, expires: u64) -> Result<Vec<String>> {
        let signatures = self.sign(owner, Purpose::UploadPart, &format!("{id}/{number}/{expires}"))?;
        Ok(signatures.iter().map(|signature| URL_SAFE_NO_PAD.encode(signature)).collect())
    }

    /// Path and query to which a client sends a part.
    pub(super) fn part_path(&self, owner: &UserKey, id: FileId, number: u16) -> Result<String> {
        let expires = self.now() / 1_000 + LINK_LIFETIME;
        let signature = self.part_signatures(owner, id, number, expires)?.swap_remove(0);
        Ok(format!("/v1/uploads/{id}/parts/{number}?expires={expires}&signature={signature}"))
    }

    /// Fails if a link of [`Self::part_path`] was altered or has expired. `expires` is in seconds since 1970.
    pub(super) fn check_part_link(
        &self,
        owner: &UserKey,
        id: FileId,
        number: u16,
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
