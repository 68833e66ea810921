//! What clients of commit `921edc7` send and request.

use crate::edge::{
    errors::{ClientError, Code},
    nodes::Node,
    protocol::Decoded,
};
use serde::{
    Deserializer,
    de::{Error, Visitor},
};
use serde_json::{Value, json};
use std::{borrow::Cow, fmt};

const ADVICE: &str =
    "this client uses an earlier protocol. Reload the page, or load the current SDK from /sdk/hongyan.js";

/// Whether an invalid frame is valid in that protocol, which had numeric positions instead of cursors.
fn is_former(frame: &Value) -> bool {
    match frame["t"].as_str() {
        // After a session with this server, that SDK has the position `NaN`, which it sends as null.
        Some("hello") => {
            frame["cursor"].is_number()
                || frame.get("cursor") == Some(&Value::Null) && frame["sdk"] == "hongyan-js/0.1.0"
        }
        Some("ack") => frame["pos"].is_number(),
        Some("read" | "remove") => {
            frame["target"].is_string() && frame.get("upto").is_none_or(Value::is_number)
        }
        Some("recall") => frame["at"].is_number() && frame.get("cid").is_none(),
        Some("conversations") => frame["before"].is_number(),
        _ => false,
    }
}

fn frames(message: &[u8]) -> Vec<Value> {
    match serde_json::from_slice(message) {
        Ok(Value::Array(frames)) => frames,
        frame => frame.into_iter().collect(),
    }
}

/// Replaces the error of such a `hello` by one after which the client does not connect again.
pub(super) fn explain_hello(message: &[u8], error: ClientError) -> ClientError {
    if frames(message).iter().any(is_former) {
        ClientError::new(Code::UnsupportedVersion, ADVICE)
    } else {
        error
    }
}

/// Adds advice to the errors of such frames.
pub(super) fn explain(message: &[u8], mut decoded: Vec<Decoded>) -> Vec<Decoded> {
    if decoded.iter().any(Result::is_err) {
        for (decoded, frame) in decoded.iter_mut().zip(frames(message)) {
            if let Err(invalid) = decoded
                && is_former(&frame)
            {
                invalid.error =
                    ClientError::new(invalid.error.code, format!("{}: {ADVICE}", invalid.error.message));
            }
        }
    }
    decoded
}

/// Decodes a text, or a time as its digits.
pub(super) fn text_or_time<'de: 'a, 'a, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Cow<'a, str>, D::Error> {
    struct Text;
    impl Visitor<'_> for Text {
        type Value = String;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a string, or a time in microseconds")
        }

        fn visit_str<E: Error>(self, text: &str) -> Result<String, E> {
            Ok(text.into())
        }

        fn visit_u64<E: Error>(self, time: u64) -> Result<String, E> {
            Ok(time.to_string())
        }
    }
    deserializer.deserialize_any(Text).map(Cow::Owned)
}

/// The response of `/v1/relays`: that of `/v1/nodes` with its former names.
#[must_use]
pub fn relay_list(this: &str, nodes: &[Node]) -> Vec<u8> {
    let relay = |node: &Node| {
        let load = node.load as f64 / 1_000.0;
        json!({ "node": node.name, "region": node.region, "url": node.url, "load": load, "draining": node.draining })
    };
    json!({ "node": this, "relays": nodes.iter().map(relay).collect::<Vec<_>>() }).to_string().into()
}
