//! Authentication of calls by the headers `App-Key` and `Hongyan-Proof`.
//!
//! A proof is `TIME.UNTIL.NONCE.BODYHASH.MAC`. The MAC covers the method, the route, the query, the app key and
//! the other four parts, so a proof fits only one request. It can be checked before the body has arrived. A
//! node accepts a proof once, and only until its back end gives the call up. `docs/api.md` is the
//! specification.
//!
//! The MAC has a key of its own, which is derived from the app's secret. So no token and no signature of a
//! webhook is a proof, and no proof is one of those.

mod body;
mod used;

use super::error::{ApiError, Code};
use axum::http::{HeaderMap, request::Parts};
pub(crate) use body::{BodyCheck, BodyHash};
use hmac::{Hmac, KeyInit as _, Mac as _};
use hongyan_core::{
    model::{Clock, Timestamp},
    signature::Purpose,
    time::MINUTE,
};
use hongyan_hub::apps::{App, Apps};
use sha2::Sha256;
use std::{ops::RangeInclusive, time::Duration};
use subtle::ConstantTimeEq as _;
pub(crate) use used::UsedProofs;

/// The name of the header.
pub const HEADER: &str = "Hongyan-Proof";
/// The headers that authenticate a call, and their documentation.
pub(crate) const HEADERS: [(&str, &str); 2] = [
    super::auth::HEADERS[0],
    (
        HEADER,
        "`TIME.UNTIL.NONCE.BODYHASH.MAC`. `TIME` is the present time, and `UNTIL` the time at which you stop \
         waiting for the answer, at most five minutes later. Both are in milliseconds since 1970. `NONCE` has 16 \
         to 64 letters, digits, `-` or `_`. `BODYHASH` is the SHA-256 hash of the body. `MAC` is the HMAC-SHA256 \
         of these lines: the method, the route, the query, the app key, `TIME`, `UNTIL`, `NONCE` and `BODYHASH`. \
         Its key is the 32 bytes of the HMAC-SHA256 of `hongyan call proof` with the app secret. Hashes are in \
         lowercase hexadecimal digits. A proof is valid for one request, from 5 seconds before `TIME` to `UNTIL`. \
         At other times, the error has the field `nodeTime`: make a new proof by that clock.",
    ),
];

/// Longest time from `TIME` to `UNTIL`.
const MAX_LIFETIME: Duration = MINUTE.saturating_mul(5);
const NONCE_LENGTH: RangeInclusive<usize> = 16..=64;

/// The parts of a request that a proof covers, besides the body.
#[derive(Clone, Copy, Debug)]
pub struct Target<'a> {
    /// Such as `POST`.
    pub method: &'a str,
    /// The path at the node, such as `/api/users/put`.
    pub route: &'a str,
    /// The query as it is sent, without `?`.
    pub query: &'a str,
    /// The key of the app.
    pub app: &'a str,
}

/// When a proof is valid, by the node's clock.
#[derive(Clone, Copy, Debug)]
pub struct Validity {
    /// When the proof was made.
    pub time: Timestamp,
    /// When its back end stops waiting for the answer.
    pub until: Timestamp,
}

impl Validity {
    /// The longest validity that begins at `time`.
    #[must_use]
    pub fn longest(time: Timestamp) -> Self {
        Self { time, until: time.plus(MAX_LIFETIME) }
    }

    /// Fails if a call must not begin `now`. The error has the node's time, by which the back end signs again.
    pub(crate) fn check(self, now: Timestamp) -> Result<(), ApiError> {
        // A clock that is ahead would keep a proof valid after its back end has given up.
        let what = if self.time.since(now) > Clock::MAX_SKEW {
            "is dated in the future"
        } else if now.millis() > self.until.millis() {
            "has expired"
        } else {
            return Ok(());
        };

        let error = refusal(&format!("{what}. The call had no effect. nodeTime shows the node's clock"));
        Err(ApiError { node_time: Some(now), ..error })
    }
}

/// The value of the header for a request with this body.
#[must_use]
pub fn sign(secret: &str, target: Target<'_>, validity: Validity, nonce: &str, body: &[u8]) -> String {
    let Validity { time, until } = validity;
    let hash = hex::encode(BodyHash::of(body).0);
    let signed = format!("{}.{}.{nonce}.{hash}", time.millis(), until.millis());
    format!("{signed}.{}", hex::encode(mac(secret, target, &signed)))
}

/// * `signed`: `TIME.UNTIL.NONCE.BODYHASH`.
fn mac(secret: &str, target: Target<'_>, signed: &str) -> [u8; 32] {
    let Target { method, route, query, app } = target;
    let lines: Vec<_> = [method, route, query, app].into_iter().chain(signed.split('.')).collect();

    let key = Purpose::CallProof.sign(secret, "");
    let hmac = Hmac::<Sha256>::new_from_slice(&key).expect("HMAC keys can have any length");
    hmac.chain_update(lines.join("\n")).finalize().into_bytes().into()
}

/// A proof that has the right form. It says nothing until [`Self::admit`] has accepted it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Proof<'a> {
    /// The header without the MAC.
    signed: &'a str,
    pub validity: Validity,
    /// The hash that the body must have.
    pub body: BodyHash,
    mac: [u8; 32],
}

impl<'a> Proof<'a> {
    /// The proof of a request. `None` if it lacks the header.
    pub fn of(headers: &'a HeaderMap) -> Result<Option<Self>, ApiError> {
        let Some(header) = headers.get(HEADER) else { return Ok(None) };
        let proof = header.to_str().ok().and_then(Self::parse);
        proof.map(Some).ok_or_else(|| refusal("is not TIME.UNTIL.NONCE.BODYHASH.MAC. See /docs"))
    }

    fn parse(header: &'a str) -> Option<Self> {
        let (signed, mac) = header.rsplit_once('.')?;
        let (time, rest) = signed.split_once('.')?;
        let (until, rest) = rest.split_once('.')?;
        let (nonce, body) = rest.split_once('.')?;

        let is_nonce_byte = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
        let is_nonce = NONCE_LENGTH.contains(&nonce.len()) && nonce.bytes().all(is_nonce_byte);
        if !is_nonce {
            return None;
        }

        Some(Self {
            signed,
            validity: Validity { time: parse_time(time)?, until: parse_time(until)? },
            body: BodyHash(hex::FromHex::from_hex(body).ok()?),
            mac: hex::FromHex::from_hex(mac).ok()?,
        })
    }

    /// Returns the app that has made the proof for this request. The caller still has to check the body, and
    /// that the proof is new.
    pub fn admit<'b>(&self, request: &Parts, apps: &'b Apps, now: Timestamp) -> Result<&'b App, ApiError> {
        let key = super::auth::required_header(&request.headers, "App-Key")?;
        let app = super::auth::known_app(apps, key)?;
        let target = Target {
            method: request.method.as_str(),
            route: request.uri.path(),
            query: request.uri.query().unwrap_or_default(),
            app: key,
        };

        let is_signed_with = |secret: &str| bool::from(self.mac.ct_eq(&mac(secret, target, self.signed)));
        if !app.secrets().any(|secret| is_signed_with(secret.reveal())) {
            return Err(refusal("is wrong. Check the app's secret, and that no proxy changes the route"));
        }
        if self.validity.until.since(self.validity.time) > MAX_LIFETIME {
            return Err(refusal("has an UNTIL that is more than 5 minutes after its TIME"));
        }
        self.validity.check(now)?;
        Ok(app)
    }
}

fn parse_time(digits: &str) -> Option<Timestamp> {
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    digits.parse().ok().filter(|millis| *millis <= Timestamp::MAX.millis()).map(Timestamp::from_millis)
}

/// The error for a request that needs a proof and has none.
pub(crate) fn missing() -> ApiError {
    ApiError::new(Code::Signature, format!("the header {HEADER} is missing. See /docs."))
}

fn refusal(what: &str) -> ApiError {
    ApiError::new(Code::Signature, format!("the proof {what}."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const TARGET: Target<'_> = Target { method: "POST", route: "/api/users/put", query: "", app: "shop" };
    const NOW: Timestamp = Timestamp::from_millis(1_800_000_000_000);

    fn proof(secret: &str) -> String {
        let validity = Validity { time: NOW, until: NOW.plus(Duration::from_secs(10)) };
        sign(secret, TARGET, validity, "0123456789abcdef", b"{}")
    }

    fn admit(header: &str, method: &str, uri: &str, key: &str, now: Timestamp) -> Result<(), String> {
        let request = axum::http::Request::builder().method(method).uri(uri).header("app-key", key);
        let (request, ()) = request.body(()).unwrap().into_parts();
        let shop = App { previous: vec![App::new("shop", "old").secret], ..App::new("shop", "new") };
        let apps = Apps::new([shop, App::new("twin", "new")]).unwrap();

        let proof = Proof::parse(header).ok_or("malformed")?;
        proof.admit(&request, &apps, now).map(|_| ()).map_err(|error| error.message)
    }

    #[test]
    fn the_proofs_of_the_packages_are_accepted() {
        let vectors: serde_json::Value =
            serde_json::from_str(include_str!("../../../../sdk/back-end-vectors.json")).unwrap();
        let key = vectors["app"]["key"].as_str().unwrap();
        let secret = vectors["app"]["secret"].as_str().unwrap();
        let apps = Apps::new([App::new(key, secret)]).unwrap();

        for vector in vectors["proofs"].as_array().unwrap() {
            let text = |name: &str| vector[name].as_str().unwrap();
            let time = Timestamp::from_millis(vector["time"].as_u64().unwrap());
            let until = Timestamp::from_millis(vector["until"].as_u64().unwrap());
            let target = Target { method: "POST", route: text("route"), query: text("query"), app: key };
            let signed =
                sign(secret, target, Validity { time, until }, text("nonce"), text("body").as_bytes());
            assert_eq!(signed, text("proof"), "{}", text("about"));

            let request = axum::http::Request::post(format!("{}?{}", target.route, target.query));
            let (request, ()) = request.header("app-key", key).body(()).unwrap().into_parts();
            let proof = Proof::parse(text("proof")).unwrap();
            assert!(proof.admit(&request, &apps, time).is_ok(), "{}", text("about"));
        }
    }

    #[test]
    fn a_proof_fits_only_its_request() {
        let proof = proof("new");
        assert_eq!(admit(&proof, "POST", "/api/users/put", "shop", NOW), Ok(()));
        for (method, uri, key) in [
            ("GET", "/api/users/put", "shop"),
            ("POST", "/api/users/ban", "shop"),
            ("POST", "/api/users/put?id=bo", "shop"),
            ("POST", "/api/users/put", "twin"),
        ] {
            assert!(
                admit(&proof, method, uri, key, NOW).unwrap_err().contains("is wrong"),
                "{method} {uri} {key}"
            );
        }
    }

    #[test]
    fn a_replaced_secret_works_while_it_is_valid() {
        assert_eq!(admit(&proof("old"), "POST", "/api/users/put", "shop", NOW), Ok(()));
        assert!(admit(&proof("older"), "POST", "/api/users/put", "shop", NOW).is_err());
    }

    #[test]
    fn a_proof_is_valid_from_shortly_before_its_time_until_its_end() {
        let at =
            |millis| admit(&proof("new"), "POST", "/api/users/put", "shop", Timestamp::from_millis(millis));
        assert_eq!(at(NOW.millis() - 5_000), Ok(()));
        assert_eq!(at(NOW.millis() + 10_000), Ok(()));
        assert!(at(NOW.millis() - 5_001).unwrap_err().contains("in the future"));
        assert!(at(NOW.millis() + 10_001).unwrap_err().contains("has expired"));
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: proptest::test_runner::RngSeed::Fixed(1),
            ..ProptestConfig::default()
        })]

        #[test]
        fn a_changed_proof_is_refused(at in 0..174_usize, removed in 0..3_usize, inserted in "[0-9a-g.+ 雁]{0,3}") {
            let valid = proof("new");
            let mut changed = valid.clone();
            changed.replace_range(at..(at + removed).min(valid.len()), &inserted);

            let is_admitted = admit(&changed, "POST", "/api/users/put", "shop", NOW).is_ok();
            prop_assert_eq!(is_admitted, changed == valid);
        }
    }
}
