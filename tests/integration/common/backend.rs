//! An app's back end, which calls the server API.

use super::{
    Response, http,
    node::{KEY, SECRET},
};
use serde_json::Value;
use sha1::{Digest as _, Sha1};
use std::{fmt::Write as _, net::SocketAddr};

/// The back end of the test app.
#[derive(Clone, Copy)]
pub struct Backend {
    pub address: SocketAddr,
}

impl Backend {
    /// Headers with a valid signature.
    pub fn signed_headers() -> Vec<String> {
        let signature = hex::encode(Sha1::digest(format!("{SECRET}143141700000000")));
        vec![
            format!("App-Key: {KEY}"),
            "Nonce: 14314".into(),
            "Timestamp: 1700000000".into(),
            format!("Signature: {signature}"),
            "Content-Type: application/x-www-form-urlencoded".into(),
        ]
    }

    /// Sends a form to the server API.
    pub async fn call(&self, path: &str, form: &[(&str, &str)], headers: &[String]) -> Response {
        let pairs: Vec<_> = form.iter().map(|(key, value)| format!("{key}={}", escape(value))).collect();
        http(self.address, &format!("POST /{path}.json"), headers, pairs.join("&")).await.unwrap()
    }

    /// Sends a signed form. Panics unless the call succeeds.
    pub async fn post(&self, path: &str, form: &[(&str, &str)]) -> Value {
        let response = self.call(path, form, &Self::signed_headers()).await;
        let body = response.json();
        assert_eq!((response.status, &body["code"]), (200, &200.into()), "{path} {form:?} → {body}");
        body
    }
}

/// Percent-encoding.
fn escape(text: &str) -> String {
    let mut out = String::new();
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() {
            out.push(byte.into());
        } else {
            write!(out, "%{byte:02X}").unwrap();
        }
    }
    out
}
