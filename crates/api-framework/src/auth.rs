//! RongCloud's authentication of calls, by the headers `App-Key`, `Nonce`, `Timestamp` and `Signature`.
//!
//! The signature is the SHA-1 hash of secret, nonce and timestamp in hexadecimal digits. It does not include
//! the body. A nonce can be used again, and the timestamp can have any age by default, because RongCloud's
//! Node.js SDKs create all headers once, when a process starts.

use super::error::{ApiError, Code};
use axum::http::HeaderMap;
use hongyan_core::model::Timestamp;
use hongyan_hub::apps::{App, Apps};
use sha1::{Digest as _, Sha1};
use std::time::Duration;
use subtle::ConstantTimeEq as _;

/// The headers that authenticate a call, and their documentation.
pub(super) const HEADERS: [(&str, &str); 4] = [
    ("App-Key", "The key of the app. `hongyan app list` shows it."),
    ("Nonce", "Any text."),
    ("Timestamp", "The time in seconds or milliseconds since 1970."),
    (
        "Signature",
        "The SHA-1 hash of the concatenated app secret, `Nonce` and `Timestamp`, in hexadecimal digits.",
    ),
];

/// The names of the headers, without and with a prefix. A request uses one of the two sets.
const PLAIN_NAMES: [&str; 4] = ["app-key", "nonce", "timestamp", "signature"];
const PREFIXED_NAMES: [&str; 4] = ["rc-app-key", "rc-nonce", "rc-timestamp", "rc-signature"];

/// The nonces of webhooks begin with this.
pub const WEBHOOK_NONCE: &str = "hook-";

/// Whether a signature over this nonce and timestamp may come from a webhook.
///
/// The node signs webhook requests in the same way, and their signatures appear in the access logs of
/// receivers. The server API therefore refuses such a signature. A signature covers nonce and timestamp as
/// one joined text, so a caller could move the prefix into the timestamp. The check joins them, too.
fn is_webhook_nonce(nonce: &str, timestamp: &str) -> bool {
    nonce.bytes().chain(timestamp.bytes()).take(WEBHOOK_NONCE.len()).eq(WEBHOOK_NONCE.bytes())
}

/// Returns the app that has signed a request.
///
/// * `skew`: largest difference between the timestamp and `now`. `None`: no limit.
pub fn admit<'a>(
    headers: &HeaderMap,
    apps: &'a Apps,
    now: Timestamp,
    skew: Option<Duration>,
) -> Result<&'a App, ApiError> {
    let [key, nonce, timestamp, given_signature] = names(headers).map(|name| required_header(headers, name));
    let key = key?;
    let nonce = nonce?;
    let timestamp = timestamp?;
    let given_signature = given_signature?;

    let app = known_app(apps, key)?;
    if is_webhook_nonce(nonce, timestamp) {
        return Err(ApiError::new(Code::Signature, "the nonce is reserved for the requests of webhooks."));
    }
    if !is_signed_by(app, given_signature, nonce, timestamp) {
        return Err(ApiError::new(Code::Signature, "the signature is wrong."));
    }

    check_enabled(app)?;
    if let Some(skew) = skew {
        check_age(timestamp, now, skew)?;
    }
    Ok(app)
}

pub(super) fn known_app<'a>(apps: &'a Apps, key: &str) -> Result<&'a App, ApiError> {
    apps.get(key).ok_or_else(|| ApiError::new(Code::UnknownApp, "the app key is unknown."))
}

pub(super) fn check_enabled(app: &App) -> Result<(), ApiError> {
    if app.disabled {
        return Err(ApiError::new(Code::AppDisabled, "the app is disabled."));
    }
    Ok(())
}

pub(super) fn required_header<'a>(headers: &'a HeaderMap, name: &str) -> Result<&'a str, ApiError> {
    headers
        .get(name)
        .and_then(|value| std::str::from_utf8(value.as_bytes()).ok())
        .filter(|value| !value.is_empty())
        .ok_or_else(|| ApiError::new(Code::Signature, format!("the header {name} is missing or empty.")))
}

/// Whether one of the app's secrets has made this signature.
fn is_signed_by(app: &App, given_signature: &str, nonce: &str, timestamp: &str) -> bool {
    let Some(given) = decode(given_signature) else { return false };
    app.secrets().any(|secret| given.ct_eq(&signature(secret.reveal(), nonce, timestamp)).into())
}

/// The names that a request uses for the four headers.
fn names(headers: &HeaderMap) -> [&'static str; 4] {
    let is_prefixed = headers.contains_key(PREFIXED_NAMES[0]) && !headers.contains_key(PLAIN_NAMES[0]);
    if is_prefixed { PREFIXED_NAMES } else { PLAIN_NAMES }
}

/// When a request was signed, by the clock of the back end. `None` if its timestamp is not a number.
pub(super) fn signed_at(headers: &HeaderMap) -> Option<Timestamp> {
    let [_, _, timestamp, _] = names(headers);
    parse_time(headers.get(timestamp)?.to_str().ok()?)
}

/// The signature of a request.
#[must_use]
pub fn signature(secret: &str, nonce: &str, timestamp: &str) -> [u8; 20] {
    let mut hash = Sha1::new();
    hash.update(secret);
    hash.update(nonce);
    hash.update(timestamp);
    hash.finalize().into()
}

/// Decodes 40 hexadecimal digits.
fn decode(text: &str) -> Option<[u8; 20]> {
    hex::FromHex::from_hex(text).ok()
}

/// Timestamps with eleven or more digits are in milliseconds, others in seconds.
fn parse_time(timestamp: &str) -> Option<Timestamp> {
    let number: u64 = timestamp.parse().ok()?;
    let millis = if timestamp.len() >= 11 { number } else { number.saturating_mul(1_000) };
    Some(Timestamp::from_millis(millis))
}

fn check_age(timestamp: &str, now: Timestamp, skew: Duration) -> Result<(), ApiError> {
    let wrong = |what: &str| ApiError::new(Code::Signature, format!("the timestamp {what}."));
    let signed = parse_time(timestamp).ok_or_else(|| wrong("is not a number"))?;
    if u128::from(signed.millis().abs_diff(now.millis())) > skew.as_millis() {
        return Err(wrong("is too far from this server's clock"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = "app1";
    const SECRET: &str = "s3cr3t-example";
    const SIGNED: &str = "60d37e517e914040b7a60632692ef15dfd7bcd0c";

    fn apps() -> Apps {
        let locked = App { disabled: true, ..App::new("locked", SECRET) };
        Apps::new([App::new(KEY, SECRET), locked]).unwrap()
    }

    fn headers(names: [&'static str; 4], values: [&str; 4]) -> HeaderMap {
        names
            .into_iter()
            .zip(values)
            .map(|(name, value)| (name.parse().unwrap(), value.as_bytes().try_into().unwrap()))
            .collect()
    }

    fn code(headers: &HeaderMap) -> Result<String, Code> {
        admit(headers, &apps(), Timestamp::ZERO, None)
            .map(|app| app.key.to_string())
            .map_err(|error| error.code)
    }

    #[test]
    fn signatures_match_known_examples() {
        for (secret, nonce, timestamp, want) in [
            (SECRET, "14314", "1700000000", SIGNED),
            (SECRET, "14314", "1700000000000", "3c12bab8cdfec365d68fe4dcff5d2ca367c49113"),
            (SECRET, "0.8375", "1408710653000", "c3211544f1fdb4789c9d74c9d526a25a0e105def"),
            ("Y1W2MeFwwwRxa0", "14314", "1408710653000", "30be0bbca9c9b2e27578701e9fda2358a814c88f"),
        ] {
            assert_eq!(Some(signature(secret, nonce, timestamp)), decode(want));
        }
    }

    #[test]
    fn headers_can_have_a_prefix_and_signatures_can_be_upper_case() {
        let upper = SIGNED.to_ascii_uppercase();
        for names in [PLAIN_NAMES, PREFIXED_NAMES] {
            for signed in [SIGNED, &upper] {
                let headers = headers(names, [KEY, "14314", "1700000000", signed]);
                assert_eq!(code(&headers), Ok(KEY.to_owned()));
            }
        }
    }

    #[test]
    fn headers_with_and_without_a_prefix_cannot_be_mixed() {
        let mut headers = headers(PREFIXED_NAMES, [KEY, "14314", "1700000000", SIGNED]);
        headers.insert("app-key", KEY.parse().unwrap());
        assert_eq!(code(&headers), Err(Code::Signature));
    }

    #[test]
    fn each_failure_has_its_code() {
        let with = |values| code(&headers(PLAIN_NAMES, values));
        assert_eq!(with(["other", "14314", "1700000000", SIGNED]), Err(Code::UnknownApp));
        assert_eq!(with([KEY, "14315", "1700000000", SIGNED]), Err(Code::Signature));
        assert_eq!(with([KEY, "14314", "1700000000", &SIGNED[1..]]), Err(Code::Signature));
        assert_eq!(with([KEY, "14314", "1700000000", "é"]), Err(Code::Signature));
        assert_eq!(with(["locked", "14314", "1700000000", SIGNED]), Err(Code::AppDisabled));
        for at in 0..4 {
            let mut values = [KEY, "14314", "1700000000", SIGNED];
            values[at] = "";
            assert_eq!(with(values), Err(Code::Signature), "{at} empty");
            let mut missing = headers(PLAIN_NAMES, [KEY, "14314", "1700000000", SIGNED]);
            missing.remove(PLAIN_NAMES[at]);
            assert_eq!(code(&missing), Err(Code::Signature), "{at} missing");
        }
        assert_eq!(code(&HeaderMap::new()), Err(Code::Signature));
    }

    #[test]
    fn the_timestamp_is_checked_only_if_configured() {
        let now = Timestamp::from_millis(1_700_000_000_000);
        let skew = Duration::from_secs(60);
        for good in ["1700000000", "1700000060", "1700000000000", "1699999940000"] {
            assert_eq!(check_age(good, now, skew), Ok(()), "{good}");
        }
        for bad in ["1700000061", "1699999939999", "0", "x", "17000000000000000000000"] {
            assert!(check_age(bad, now, skew).is_err(), "{bad}");
        }
    }
}
