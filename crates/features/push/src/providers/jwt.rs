//! Signs JSON Web Tokens (RFC 7519).

use super::{Answer, base64};
use aws_lc_rs::{
    rand::SystemRandom,
    signature::{EcdsaKeyPair, RSA_PKCS1_SHA256, RsaKeyPair},
};
use serde_json::Value;

/// Seconds since 1970.
pub(super) fn now() -> u64 {
    hongyan_hub::now().millis() / 1_000
}

fn unsigned(header: &Value, claims: &Value) -> String {
    format!("{}.{}", base64(header.to_string().as_bytes()), base64(claims.to_string().as_bytes()))
}

fn not_signed<E>(_: E) -> Answer {
    Answer::failed("cannot sign a token")
}

pub(super) fn es256(key: &EcdsaKeyPair, header: &Value, claims: &Value) -> Result<String, Answer> {
    let text = unsigned(header, claims);
    let signature = key.sign(&SystemRandom::new(), text.as_bytes()).map_err(not_signed)?;
    Ok(format!("{text}.{}", base64(signature.as_ref())))
}

pub(super) fn rs256(key: &RsaKeyPair, header: &Value, claims: &Value) -> Result<String, Answer> {
    let text = unsigned(header, claims);
    let mut signature = vec![0; key.public_modulus_len()];
    key.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), text.as_bytes(), &mut signature).map_err(not_signed)?;
    Ok(format!("{text}.{}", base64(&signature)))
}
