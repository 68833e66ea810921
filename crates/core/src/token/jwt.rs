//! Tokens that a back end signs itself: JSON Web Tokens (RFC 7519) with HS256 and the secret of the app.
//!
//! Errors are for the developer who has made the token. They name the claim that is wrong, but only after the
//! signature was verified.

use super::{Claims, Introduction, TokenError, Verified, order::DERIVED_WITHIN};
use crate::{
    model::{Clock, Timestamp, UserKey, json},
    rights::{Scope, text_or_integer},
    signature::{LENGTH, Purpose},
    time::DAY,
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use serde_json::{Map, Value, value::RawValue};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

/// Longest token in characters.
pub const MAX_JWT: usize = 8_192;
/// Shortest secret in bytes (RFC 7518, section 3.2). Whoever has a token can test guesses of the secret.
pub const MIN_SECRET: usize = 32;
/// Longest `name` and `picture` in characters, as in `user/getToken`.
const MAX_NAME: usize = 128;
const MAX_PICTURE: usize = 1_024;

/// `push_exp` is at most this many days after `iat`.
const MAX_PUSH_DAYS: u32 = 90;

const AUDIENCE: &str = "hongyan";
/// How far the clock of a back end may be ahead.
const LEEWAY: Duration = Clock::MAX_SKEW;
/// Larger times are milliseconds by mistake. As seconds, this is in the year 5138.
const MAX_SECONDS: f64 = 1e11;

type Object = Map<String, Value>;

/// Whether a text is meant as a JWT. The tokens of `user/getToken` have no dots.
pub(super) fn is_meant(text: &str) -> bool {
    text.contains('.')
}

fn wrong(sentence: impl AsRef<str>) -> TokenError {
    TokenError::Jwt(sentence.as_ref().into())
}

/// Verifies a JWT. `lookup` returns the secret of an app.
pub(super) fn verify(
    text: &str,
    now: Timestamp,
    lookup: impl Fn(&str) -> Option<Arc<str>>,
) -> Result<Verified, TokenError> {
    let (claims, signed, signature) = decode(text)?;
    let app =
        claims.get("iss").and_then(text_or_integer).ok_or_else(|| wrong("iss must be the key of the app"))?;
    let secret = lookup(&app).ok_or(TokenError::UnknownIssuer)?;
    if !Purpose::Jwt.verify(&secret, signed, &signature) {
        return Err(TokenError::BadSignature);
    }
    if secret.len() < MIN_SECRET {
        return Err(wrong(format!(
            "the secret of the app has fewer than {MIN_SECRET} characters. Replace it with: hongyan app rotate"
        )));
    }

    check_audience(&claims)?;
    let id =
        claims.get("sub").and_then(text_or_integer).ok_or_else(|| wrong("sub must be the id of the user"))?;
    let user = UserKey::new(&app, &id).map_err(|why| wrong(format!("sub {why}")))?;
    let scope = claims.get("scope").map(Scope::parse).transpose().map_err(wrong)?;
    let name = optional_text(&claims, "name", MAX_NAME)?;
    let portrait = optional_text(&claims, "picture", MAX_PICTURE)?;
    let (created, expires) = lifetime(&claims, now)?;
    let push_expires = push_expiry(&claims, created)?;

    let claims = Claims { user, issued: issued(created, &signature), expires: Some(expires) };
    let introduction = Some(Introduction { name, portrait, created });
    Ok(Verified { claims, scope, introduction, push_expires })
}

/// The claims of a token, the text that is signed, and the signature.
fn decode(text: &str) -> Result<(Object, &str, [u8; LENGTH]), TokenError> {
    if text.len() > MAX_JWT {
        return Err(wrong(format!("it exceeds {MAX_JWT} characters")));
    }

    // Webhooks are signed with the same key. The text that they sign has two dots, and the signed part of a
    // JWT has only one. Requiring exactly three parts thus keeps a webhook's signature from serving as a
    // token's.
    let shape = || wrong("it must have three parts in base64url, without = at their ends");
    let parts = text.split('.').map(|part| URL_SAFE_NO_PAD.decode(part)).collect::<Result<Vec<_>, _>>();
    let [header, claims, signature] =
        parts.ok().and_then(|parts| <[_; 3]>::try_from(parts).ok()).ok_or_else(shape)?;
    let (signed, _) = text.rsplit_once('.').ok_or_else(shape)?;

    let header = object(&header, "header")?;
    if header.get("alg").is_none_or(|algorithm| algorithm != "HS256") {
        return Err(wrong("alg must be HS256"));
    }
    if header.contains_key("crit") {
        return Err(wrong("crit is not supported"));
    }

    let claims = object(&claims, "claims")?;
    let signature =
        signature.try_into().map_err(|_| wrong("its signature must be the 32 raw bytes of the HMAC"))?;
    Ok((claims, signed, signature))
}

fn object(bytes: &[u8], part: &str) -> Result<Object, TokenError> {
    let text = std::str::from_utf8(bytes).map_err(|_| wrong(format!("its {part} must be in UTF-8")))?;
    let members: BTreeMap<String, &RawValue> =
        serde_json::from_str(text).map_err(|_| wrong(format!("its {part} must be a JSON object")))?;

    let member = |(name, raw): (String, &RawValue)| match json::parse(raw.get()) {
        Ok(value) => Ok((name, value)),
        // `slice` of JavaScript can cut a name within an emoji, so half an emoji is replaced in `name`. Other
        // claims are refused: in an id, a replaced character could stand for another user.
        Err(_) if name == "name" => Ok((name, json::parse_content(raw.get()))),
        Err(_) => Err(wrong(format!("its {part} must not contain half of an emoji, or too large a number"))),
    };
    members.into_iter().map(member).collect()
}

fn check_audience(claims: &Object) -> Result<(), TokenError> {
    let is_ours = match claims.get("aud") {
        Some(Value::Array(all)) => all.iter().any(|audience| audience == AUDIENCE),
        audience => audience.is_some_and(|audience| audience == AUDIENCE),
    };
    if is_ours { Ok(()) } else { Err(wrong(format!("aud must be \"{AUDIENCE}\""))) }
}

fn optional_text(claims: &Object, name: &str, max: usize) -> Result<Option<Arc<str>>, TokenError> {
    match claims.get(name) {
        None | Some(Value::Null) => Ok(None),
        Some(Value::String(text)) if text.chars().count() <= max => Ok(Some(text.as_str().into())),
        Some(_) => Err(wrong(format!("{name} must be a text of at most {max} characters"))),
    }
}

fn time(claims: &Object, name: &str) -> Result<Timestamp, TokenError> {
    let seconds =
        claims.get(name).and_then(Value::as_f64).filter(|seconds| (0.0..MAX_SECONDS).contains(seconds));
    let seconds = seconds.ok_or_else(|| wrong(format!("{name} must be a number of seconds since 1970")))?;
    Ok(Timestamp::ZERO.plus(Duration::from_secs_f64(seconds)))
}

/// `push_exp`, if the token has it. `created` is its `iat`.
fn push_expiry(claims: &Object, created: Timestamp) -> Result<Option<Timestamp>, TokenError> {
    if claims.get("push_exp").is_none_or(Value::is_null) {
        return Ok(None);
    }

    let expires = time(claims, "push_exp")?;
    // A back end may read its clock once for `iat` and once for `push_exp`.
    if expires <= created || expires.since(created) > DAY * MAX_PUSH_DAYS + LEEWAY {
        return Err(wrong(format!("push_exp must be later than iat, by at most {MAX_PUSH_DAYS} days")));
    }
    Ok(Some(expires))
}

/// `iat` and `exp`, if the token is valid at the time `now`.
fn lifetime(claims: &Object, now: Timestamp) -> Result<(Timestamp, Timestamp), TokenError> {
    let past_time = |name: &str| match time(claims, name)? {
        at if at.since(now) > LEEWAY => {
            let ahead = at.since(now).as_secs();
            Err(wrong(format!("{name} is {ahead} s in the future. Check the clock of the back end")))
        }
        at => Ok(at),
    };

    let created = past_time("iat")?;
    let expires = time(claims, "exp")?;
    if claims.contains_key("nbf") {
        past_time("nbf")?;
    }
    if expires <= created {
        return Err(wrong("exp must be later than iat"));
    }
    if expires <= now {
        return Err(TokenError::Expired { at: expires });
    }
    Ok((created, expires))
}

/// The time of issue by which revocations and sign-outs know a token.
///
/// It is never later than the moment at which the token was first valid, so a revocation covers all tokens
/// that were in use. It depends on the signature, so that a sign-out does not end the user's other tokens of
/// the same second.
fn issued(created: Timestamp, signature: &[u8; LENGTH]) -> Timestamp {
    // A token is valid from `LEEWAY` before `created`. The signature moves its time back by 1 µs to 66 ms
    // more.
    let micros = u16::from_be_bytes([signature[0], signature[1]]);
    created.minus(LEEWAY + Duration::from_micros(u64::from(micros) + 1))
}

/// The largest offset that [`issued`] derives from a signature.
const SPREAD: Duration = Duration::from_micros(1 << 16);

/// How long after a revocation a node can accept a JWT of that user again.
pub const PAUSE_AFTER_REVOCATION: Duration = SPREAD.saturating_add(DERIVED_WITHIN.saturating_mul(2));

/// The latest `iat` that is valid at the time `now`. A token with it is not covered by a revocation that
/// was made [`PAUSE_AFTER_REVOCATION`] earlier.
#[must_use]
pub fn latest_iat(now: Timestamp) -> Timestamp {
    now.plus(LEEWAY)
}

#[cfg(test)]
mod tests;
