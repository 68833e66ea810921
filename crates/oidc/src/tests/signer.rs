//! Generated keys that sign tokens.

use aws_lc_rs::{
    hmac,
    rand::SystemRandom,
    rsa::KeySize,
    signature::{self, EcdsaKeyPair, Ed25519KeyPair, KeyPair as _, RsaKeyPair},
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use serde_json::{Value, json};
use std::sync::LazyLock;

/// All tests share it, because it takes long to generate.
pub static RSA: LazyLock<RsaKeyPair> = LazyLock::new(|| RsaKeyPair::generate(KeySize::Rsa2048).unwrap());

pub struct Signer {
    pub algorithm: &'static str,
    /// The public key. `null` for an HMAC.
    pub jwk: Value,
    pub sign: Box<Sign>,
}

type Sign = dyn Fn(&[u8]) -> Vec<u8> + Send;

pub fn base64(bytes: impl AsRef<[u8]>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}

impl Signer {
    pub fn new(algorithm: &'static str) -> Self {
        match algorithm {
            "RS256" => Self::rsa(algorithm, &signature::RSA_PKCS1_SHA256),
            "RS384" => Self::rsa(algorithm, &signature::RSA_PKCS1_SHA384),
            "RS512" => Self::rsa(algorithm, &signature::RSA_PKCS1_SHA512),
            "PS256" => Self::rsa(algorithm, &signature::RSA_PSS_SHA256),
            "PS384" => Self::rsa(algorithm, &signature::RSA_PSS_SHA384),
            "PS512" => Self::rsa(algorithm, &signature::RSA_PSS_SHA512),
            "ES256" => Self::ecdsa(algorithm, "P-256", &signature::ECDSA_P256_SHA256_FIXED_SIGNING),
            "ES384" => Self::ecdsa(algorithm, "P-384", &signature::ECDSA_P384_SHA384_FIXED_SIGNING),
            "EdDSA" => Self::ed25519(),
            "Ed25519" => Self { algorithm: "Ed25519", ..Self::ed25519() },
            _ => panic!("{algorithm} has no key pair"),
        }
    }

    pub fn hmac(algorithm: &'static str, secret: impl AsRef<[u8]>) -> Self {
        let hash = match algorithm {
            "HS384" => hmac::HMAC_SHA384,
            "HS512" => hmac::HMAC_SHA512,
            _ => hmac::HMAC_SHA256,
        };
        let key = hmac::Key::new(hash, secret.as_ref());
        let sign = move |message: &[u8]| hmac::sign(&key, message).as_ref().to_vec();
        Self { algorithm, jwk: Value::Null, sign: Box::new(sign) }
    }

    /// Writes an empty signature.
    pub fn unsigned(algorithm: &'static str) -> Self {
        Self { algorithm, jwk: Value::Null, sign: Box::new(|_| Vec::new()) }
    }

    fn rsa(algorithm: &'static str, padding: &'static dyn signature::RsaEncoding) -> Self {
        let modulus = RSA.public_key().modulus();
        let jwk =
            json!({ "kty": "RSA", "n": base64(modulus.big_endian_without_leading_zero()), "e": "AQAB" });
        let sign = move |message: &[u8]| {
            let mut signature = vec![0; RSA.public_modulus_len()];
            RSA.sign(padding, &SystemRandom::new(), message, &mut signature).unwrap();
            signature
        };
        Self { algorithm, jwk, sign: Box::new(sign) }
    }

    fn ecdsa(
        algorithm: &'static str,
        curve: &str,
        scheme: &'static signature::EcdsaSigningAlgorithm,
    ) -> Self {
        let pair = EcdsaKeyPair::generate(scheme).unwrap();
        let point = &pair.public_key().as_ref()[1..];
        let (x, y) = point.split_at(point.len() / 2);
        let jwk = json!({ "kty": "EC", "crv": curve, "x": base64(x), "y": base64(y) });
        let sign = move |message: &[u8]| pair.sign(&SystemRandom::new(), message).unwrap().as_ref().to_vec();
        Self { algorithm, jwk, sign: Box::new(sign) }
    }

    fn ed25519() -> Self {
        let pair = Ed25519KeyPair::generate().unwrap();
        let jwk = json!({ "kty": "OKP", "crv": "Ed25519", "x": base64(pair.public_key()) });
        Self { algorithm: "EdDSA", jwk, sign: Box::new(move |message| pair.sign(message).as_ref().to_vec()) }
    }

    /// A JWT whose header has the fields of `header` and the algorithm.
    pub fn token(&self, header: &Value, claims: &Value) -> String {
        let mut header = header.clone();
        header["alg"] = self.algorithm.into();
        let message = format!("{}.{}", base64(header.to_string()), base64(claims.to_string()));
        format!("{message}.{}", base64((self.sign)(message.as_bytes())))
    }
}
