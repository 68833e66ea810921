//! User tokens. Back ends get them from the server API or sign a [JWT](jwt), and clients send them when they
//! connect.
//!
//! A token is signed and not stored, so every node can check it with the app's secret. Changing the secret
//! revokes all tokens of the app. [`TokensBefore`](crate::log::FactKey::TokensBefore) revokes those of a user
//! that were issued before a certain time.
//!
//! Format, version 1: base64url without padding (RFC 4648, section 5) of
//!
//! | bytes | content |
//! | --- | --- |
//! | 1 | version: 1 |
//! | 8 | time of issue in microseconds since 1970, big endian |
//! | 8 | time of expiry in the same format, 0: never |
//! | 1 | length of the app key, 1 to 64 |
//! | 1..=64 | app key |
//! | 1..=64 | user id |
//! | 32 | HMAC-SHA256 (RFC 2104) of `hongyan-token` and all bytes above. The key is the app secret |
//!
//! A token has at most 178 bytes, or 238 characters.

pub mod jwt;
pub mod order;
mod push;

pub use push::PushLifetime;

use crate::{
    model::{Timestamp, UserKey},
    rights::{Policy, Rights, Scope},
    signature::{LENGTH as SIGNATURE, Purpose},
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use std::sync::Arc;

/// Longest token in characters.
pub const MAX_TOKEN: usize = 238;

const VERSION: u8 = 1;
/// Bytes before the app key.
const HEADER: usize = 18;

/// The content of a token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claims {
    /// The user who can connect with it.
    pub user: UserKey,
    /// Time of issue.
    pub issued: Timestamp,
    /// Time of expiry. `None`: never.
    pub expires: Option<Timestamp>,
}

/// A valid token of either format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verified {
    /// Its user and times.
    pub claims: Claims,
    /// What the token is limited to. `None` if it has no limits.
    pub scope: Option<Scope>,
    /// What a JWT says about its user.
    pub introduction: Option<Introduction>,
    /// The claim `push_exp` of a JWT.
    pub push_expires: Option<Timestamp>,
}

impl Verified {
    /// The rights of this token in an app with this policy. Those of a JWT end with it. The sessions of other
    /// tokens outlive them, as at RongCloud.
    #[must_use]
    pub fn rights(&self, policy: Policy) -> Rights {
        let is_jwt = self.introduction.is_some();
        Rights::new(policy, self.scope.clone()).until(self.claims.expires.filter(|_| is_jwt))
    }
}

/// What a JWT says about its user, who may not be registered yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Introduction {
    /// The claim `name`.
    pub name: Option<Arc<str>>,
    /// The claim `picture`.
    pub portrait: Option<Arc<str>>,
    /// The claim `iat`.
    pub created: Timestamp,
}

impl From<Claims> for Verified {
    fn from(claims: Claims) -> Self {
        Self { claims, scope: None, introduction: None, push_expires: None }
    }
}

/// The reason why a token is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum TokenError {
    /// The format or version is unknown, or the token is truncated.
    #[error("the token is malformed")]
    Malformed,
    /// The app is unknown or disabled.
    #[error("the token belongs to an unknown app")]
    UnknownApp,
    /// The app that a JWT names is unknown or disabled.
    #[error("the JWT is invalid: iss is not the key of an app, or the app is disabled")]
    UnknownIssuer,
    /// A JWT has this mistake.
    #[error("the JWT is invalid: {0}")]
    Jwt(Arc<str>),
    /// The token was changed, or signed with another secret.
    #[error("the token has an invalid signature")]
    BadSignature,
    /// The token has expired.
    #[error("the token has expired; get a new one from the back end")]
    Expired {
        /// Time of expiry.
        at: Timestamp,
    },
}

/// Creates a token, signed with the secret of the user's app.
#[must_use]
pub fn issue(secret: &str, claims: &Claims) -> String {
    let app = claims.user.app();
    let id = claims.user.id();
    // 0 stands for tokens that never expire.
    let expires = claims.expires.map_or(0, |at| at.0.max(1));

    let mut bytes = Vec::with_capacity(HEADER + app.len() + id.len() + SIGNATURE);
    bytes.push(VERSION);
    bytes.extend_from_slice(&claims.issued.0.to_be_bytes());
    bytes.extend_from_slice(&expires.to_be_bytes());
    bytes.push(app.len() as u8); // a UserKey's app key has 1 to 64 bytes
    bytes.extend_from_slice(app.as_bytes());
    bytes.extend_from_slice(id.as_bytes());

    let signature = Purpose::Token.sign(secret, &bytes);
    bytes.extend_from_slice(&signature);
    URL_SAFE_NO_PAD.encode(bytes)
}

/// Verifies a user's token of either format. `lookup` returns the secret of an app, as for [`verify`].
pub fn verify_any(
    text: &str,
    now: Timestamp,
    lookup: impl Fn(&str) -> Option<Arc<str>>,
) -> Result<Verified, TokenError> {
    if jwt::is_meant(text) {
        jwt::verify(text, now, lookup)
    } else {
        verify(text, now, lookup).map(Verified::from)
    }
}

/// Verifies a token in the format of this module.
///
/// * `lookup`: returns the secret of an app by its key. `None` for unknown and disabled apps.
pub fn verify(
    text: &str,
    now: Timestamp,
    lookup: impl Fn(&str) -> Option<Arc<str>>,
) -> Result<Claims, TokenError> {
    if text.len() > MAX_TOKEN {
        return Err(TokenError::Malformed);
    }
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| TokenError::Malformed)?;
    let (signed, signature) = bytes.split_last_chunk::<SIGNATURE>().ok_or(TokenError::Malformed)?;
    let claims = parse(signed).ok_or(TokenError::Malformed)?;

    let secret = lookup(claims.user.app()).ok_or(TokenError::UnknownApp)?;
    if !Purpose::Token.verify(&secret, signed, signature) {
        return Err(TokenError::BadSignature);
    }
    match claims.expires {
        Some(at) if at <= now => Err(TokenError::Expired { at }),
        _ => Ok(claims),
    }
}

/// The content of a token, without a check of its signature. Use this only for tokens from the store or from
/// a node.
#[must_use]
pub fn unverified(text: &str) -> Option<Claims> {
    let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
    parse(bytes.split_last_chunk::<SIGNATURE>()?.0)
}

fn parse(signed: &[u8]) -> Option<Claims> {
    let (&[version], rest) = signed.split_first_chunk()?;
    if version != VERSION {
        return None;
    }
    let (issued, rest) = rest.split_first_chunk()?;
    let (expires, rest) = rest.split_first_chunk()?;
    let (&[len], rest) = rest.split_first_chunk()?;
    let (app, id) = rest.split_at_checked(usize::from(len))?;

    let user = UserKey::new(std::str::from_utf8(app).ok()?, std::str::from_utf8(id).ok()?).ok()?;
    let expires = u64::from_be_bytes(*expires);
    Some(Claims {
        user,
        issued: Timestamp(u64::from_be_bytes(*issued)),
        expires: (expires != 0).then_some(Timestamp(expires)),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const SECRET: &str = "s3cr3t-example";

    fn claims(app: &str, id: &str) -> Claims {
        Claims {
            user: UserKey::new(app, id).unwrap(),
            issued: Timestamp(1_700_000_000_000_000),
            expires: Some(Timestamp(1_800_000_000_000_000)),
        }
    }

    fn check(text: &str, now: u64) -> Result<Claims, TokenError> {
        verify(text, Timestamp(now), |app| (app == "app").then(|| SECRET.into()))
    }

    #[test]
    fn a_valid_token_returns_its_claims() {
        let mut expected = claims("app", "Ann|雁");
        assert_eq!(check(&issue(SECRET, &expected), 1), Ok(expected.clone()));
        expected.expires = None;
        assert_eq!(check(&issue(SECRET, &expected), u64::MAX), Ok(expected));
    }

    #[test]
    fn tokens_have_at_most_238_characters_that_are_safe_in_urls() {
        let long = "x".repeat(64);
        let text = issue(&"k".repeat(300), &claims(&long, &long));
        assert_eq!(text.len(), MAX_TOKEN);
        assert!(text.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_".contains(&b)));
    }

    #[test]
    fn invalid_tokens_are_refused_with_a_reason() {
        let valid = claims("app", "ann");
        let text = issue(SECRET, &valid);
        let end = 1_800_000_000_000_000;
        assert!(check(&text, end - 1).is_ok());
        assert_eq!(check(&text, end), Err(TokenError::Expired { at: Timestamp(end) }));
        assert_eq!(check(&issue(SECRET, &claims("other", "ann")), 1), Err(TokenError::UnknownApp));
        assert_eq!(check(&issue("another secret", &valid), 1), Err(TokenError::BadSignature));
        // The signature is verified before the time of expiry.
        assert_eq!(check(&issue("another secret", &valid), end), Err(TokenError::BadSignature));
        for malformed in ["", "a", "token", "==", &format!("{text}="), &text[..text.len() - 4]] {
            assert!(
                matches!(check(malformed, 1), Err(TokenError::Malformed | TokenError::BadSignature)),
                "{malformed}"
            );
        }
        assert_eq!(check(&"A".repeat(10_000), 1), Err(TokenError::Malformed));
    }

    #[test]
    fn a_token_that_expires_at_time_zero_has_expired() {
        let text = issue(SECRET, &Claims { expires: Some(Timestamp::ZERO), ..claims("app", "ann") });
        assert!(matches!(check(&text, 1), Err(TokenError::Expired { .. })));
    }

    #[test]
    fn tokens_with_a_changed_character_are_refused() {
        let text = issue(SECRET, &claims("app", "ann"));
        let alphabet = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_=+/ ";
        for at in 0..text.len() {
            for &other in alphabet {
                let mut changed = text.clone().into_bytes();
                if changed[at] == other {
                    continue;
                }
                changed[at] = other;
                let changed = String::from_utf8(changed).unwrap();
                // This can also change the app key.
                assert!(check(&changed, 1).is_err(), "{changed}");
                assert!(verify(&changed, Timestamp(1), |_| Some(SECRET.into())).is_err());
            }
        }
    }

    proptest! {
        #[test]
        fn random_texts_are_refused_without_a_panic(
            text in any::<String>(),
            bytes in proptest::collection::vec(any::<u8>(), 0..200),
        ) {
            prop_assert!(verify(&text, Timestamp(1), |_| Some(SECRET.into())).is_err());
            let encoded = URL_SAFE_NO_PAD.encode(bytes);
            prop_assert!(verify(&encoded, Timestamp(1), |_| Some(SECRET.into())).is_err());
        }

        #[test]
        fn claims_survive_a_round_trip(
            app in "[a-z]{1,64}",
            id in "[^\\p{Cc}]{1,16}",
            issued in any::<u64>(),
            expires in proptest::option::of(2..u64::MAX),
        ) {
            let user = UserKey::new(&app, &id).unwrap();
            let expected = Claims { user, issued: Timestamp(issued), expires: expires.map(Timestamp) };
            let verified = verify(&issue(SECRET, &expected), Timestamp(1), |_| Some(SECRET.into()));
            prop_assert_eq!(verified, Ok(expected));
        }
    }
}
