//! The tokens and message ids that applications have kept from another service. `hongyan migrate` imports
//! them.
//!
//! An *old token* is one that the other service has issued. It stands for a token of ours, which is verified
//! in its place, so both end together. Each old token has a record. The record's name is a hash of the old
//! token. Its value is our token, encrypted with another hash of the old token. The store therefore reveals
//! neither token.

use crate::{
    Hub,
    apps::{Apps, Secret},
};
use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hongyan_core::{
    log::{Fact, FactKey, FactValue, Table},
    model::{ConversationId, MessageId, OldId, Timestamp, UserKey},
    read::{self, records},
    store::StoreError,
    token::{TokenError, Verified},
};
use sha2::{Digest as _, Sha256};

/// Shortest and longest old token, in bytes.
pub const OLD_TOKEN_LENGTH: std::ops::RangeInclusive<usize> = 16..=1_024;
/// Old tokens count as issued before this time, in microseconds since 1970: January of that year. A
/// revocation ends the tokens that were issued before it, so every revocation covers them.
const ISSUED_BEFORE: u64 = 1 << 40;
/// This many bytes of a hash name the record of an old token. The other eight give its time of issue.
const NAME_BYTES: usize = 24;

/// A token of another service.
pub struct OldToken {
    /// The hash that gives the name of its record and its time of issue.
    name: [u8; 32],
    /// The hash that encrypts the token for which it stands.
    key: [u8; 32],
}

impl OldToken {
    /// `None` if the text is too short or too long.
    ///
    /// What follows an `@` is an address, which some clients omit, so it is ignored. Spaces are read as `+`,
    /// because a `+` becomes a space in a URL that was not encoded.
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        let token = text.split('@').next().filter(|token| OLD_TOKEN_LENGTH.contains(&token.len()))?;
        let token = token.replace(' ', "+");
        let hash = |purpose: &str| Sha256::new().chain_update(purpose).chain_update(&token).finalize().into();
        Some(Self { name: hash("hongyan-old-token-name\0"), key: hash("hongyan-old-token-key\0") })
    }

    /// Reads `text` as an old token. `verified` is the result of verifying `text` as one of ours. `None` if
    /// it is ours, valid or expired, or has the wrong length.
    #[must_use]
    pub fn instead_of<T>(verified: &Result<T, TokenError>, text: &str) -> Option<Self> {
        if matches!(verified, Ok(_) | Err(TokenError::Expired { .. })) { None } else { Self::new(text) }
    }

    /// The key of its record.
    #[must_use]
    pub fn record(&self) -> FactKey {
        let name = STANDARD.encode(&self.name[..NAME_BYTES]);
        FactKey::Record(Table::OLD_TOKENS, UserKey::of_cluster(), name.into())
    }

    /// A made-up time of issue, taken from the hash. It has to differ between the tokens of a user, because a
    /// sign-out names a token by this time.
    #[must_use]
    pub fn issued(&self) -> Timestamp {
        let number = u64::from_be_bytes(std::array::from_fn(|i| self.name[NAME_BYTES + i]));
        Timestamp(1 + number % ISSUED_BEFORE)
    }

    fn cipher(&self) -> Option<LessSafeKey> {
        UnboundKey::new(&AES_256_GCM, &self.key).ok().map(LessSafeKey::new)
    }

    /// The value of its record, which makes it stand for `token`. `None` if the system provides no random
    /// bytes.
    #[must_use]
    pub fn seal(&self, token: &str) -> Option<FactValue> {
        let mut bytes = token.as_bytes().to_vec();
        let mut nonce = [0; NONCE_LEN];
        getrandom::fill(&mut nonce).ok()?;
        self.cipher()?
            .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::empty(), &mut bytes)
            .ok()?;
        let json = serde_json::Value::from(STANDARD.encode([&nonce[..], &bytes].concat()));
        Some(FactValue::Text(json.to_string().into()))
    }

    /// The token for which it stands. `None` if it was not imported.
    pub fn read(&self, view: read::View<'_>) -> Result<Option<String>, StoreError> {
        Ok(view.store.fact(&self.record())?.and_then(|record| self.open(&record)))
    }

    /// The token for which it stands, according to its record.
    #[must_use]
    pub fn open(&self, record: &Fact) -> Option<String> {
        let mut bytes = STANDARD.decode(records::value::<String>(record)?).ok()?;
        let (nonce, rest) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
        let token =
            self.cipher()?.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::empty(), rest).ok()?;
        String::from_utf8(token.to_vec()).ok()
    }
}

/// The key of the record that says that a message was recalled before its import. The import looks for this
/// record. `id` is the message's id at the other service.
#[must_use]
pub fn early_recall(id: OldId, conversation: ConversationId, sender: &UserKey) -> FactKey {
    let hash = Sha256::new()
        .chain_update(id.to_bytes())
        .chain_update(conversation.0.to_be_bytes())
        .chain_update(sender.id())
        .finalize();
    FactKey::Record(Table::EARLY_RECALLS, UserKey::of_cluster(), STANDARD.encode(&hash[..12]).into())
}

impl Hub {
    /// Verifies a user's token like [`Apps::verify_any`], but also accepts an imported one.
    ///
    /// # Errors
    /// If the store cannot be read. The inner error says why the token is refused.
    pub async fn verify_token(
        &self,
        apps: &Apps,
        text: &str,
    ) -> Result<Result<(Verified, Secret), TokenError>, StoreError> {
        self.verify_token_at(apps, text, self.now()).await
    }

    /// Like [`Self::verify_token`], but also accepts a token that has expired. Only for logouts, which end
    /// what has outlived the token.
    ///
    /// # Errors
    /// If the store cannot be read. The inner error says why the token is refused.
    pub async fn verify_token_for_logout(
        &self,
        apps: &Apps,
        text: &str,
    ) -> Result<Result<(Verified, Secret), TokenError>, StoreError> {
        match self.verify_token(apps, text).await? {
            Err(TokenError::Expired { at }) => {
                let last_valid = at.minus(std::time::Duration::from_micros(1));
                self.verify_token_at(apps, text, last_valid).await
            }
            verified => Ok(verified),
        }
    }

    async fn verify_token_at(
        &self,
        apps: &Apps,
        text: &str,
        time: Timestamp,
    ) -> Result<Result<(Verified, Secret), TokenError>, StoreError> {
        let verified = apps.verify_any(text, time);
        let Some(old) = OldToken::instead_of(&verified, text) else { return Ok(verified) };
        let token = self.read(move |view| old.read(view)).await?;
        Ok(token.map_or(verified, |token| apps.verify_any(&token, time)))
    }

    /// The id of the message that an application calls `text`, which can be its id at the other service. See
    /// [`read::message_id`].
    pub async fn message_id(
        &self,
        app: &str,
        conversation: Option<ConversationId>,
        text: &str,
    ) -> Result<Option<MessageId>, StoreError> {
        let app = app.to_owned();
        let text = text.to_owned();
        self.read(move |view| read::message_id(view, &app, conversation, &text)).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TOKEN: &str = "ZxhL+Nk1yR8/0aBcD3eFgH4iJkLmN5oPqRsT6uVw=";

    #[test]
    fn only_the_old_token_opens_its_record() {
        let old = OldToken::new(TOKEN).unwrap();
        let record = Fact { at: Timestamp(1), value: old.seal("ours") };
        assert_eq!(old.open(&record).as_deref(), Some("ours"));
        assert_eq!(OldToken::new(&TOKEN[1..]).unwrap().open(&record), None);
        assert!(!format!("{record:?}{:?}", old.record()).contains("ours"));
    }

    #[test]
    fn addresses_and_a_decoded_plus_do_not_change_the_token() {
        let record = |text: &str| OldToken::new(text).map(|old| old.record());
        assert_eq!(record(&format!("{TOKEN}@nav.example.com;nav.example.net")), record(TOKEN));
        assert_eq!(record(&TOKEN.replace('+', " ")), record(TOKEN));
        assert_eq!(record("short@nav.example.com;nav.example.net"), None);
    }
}
