//! The native encoding (`docs/protocol.md`): frames are JSON objects, messages are arrays of frames.

mod amendments;
mod decode;
mod encode;
mod former;
mod object;
mod requests;

pub use decode::MAX_FRAMES;
pub use former::relay_list;

use super::{Codec, Delimiters};
use crate::protocol::{Decoded, Hello, Node, ServerFrame, errors::ClientError};
use bytes::Bytes;
use hongyan_core::model::UserKey;

/// The native encoding.
#[derive(Clone, Copy, Debug)]
pub struct Json;

impl Codec for Json {
    fn name(&self) -> &'static str {
        "json"
    }

    fn is_text(&self) -> bool {
        true
    }

    fn decode_hello(&self, message: &Bytes) -> Result<Hello, ClientError> {
        decode::hello(message).map_err(|error| former::explain_hello(message, error))
    }

    fn decode(&self, message: &Bytes, max_content: usize) -> Result<Vec<Decoded>, ClientError> {
        decode::frames(message, max_content).map(|frames| former::explain(message, frames))
    }

    fn encode(&self, out: &mut Vec<u8>, user: &UserKey, frame: &ServerFrame<'_>) {
        encode::frame(out, user, frame);
    }

    fn encode_refusal(&self, out: &mut Vec<u8>, error: &ClientError) {
        encode::error(out, None, error);
    }

    fn delimiters(&self) -> Delimiters {
        Delimiters { begin: b"[", separator: b",", end: b"]" }
    }
}

/// The response to `GET /v1/nodes`.
pub(crate) fn node_list(this: &str, nodes: &[Node]) -> Vec<u8> {
    let mut body = Vec::new();
    let mut object = object::Object::begin(&mut body);
    object.text("node", this);
    encode::nodes(object.key("nodes"), nodes);
    object.end();
    body
}

/// The response to a request of a polling client. `frames` is a transport message, or empty.
pub(crate) fn poll_response(
    sid: Option<&str>,
    seq: Option<u64>,
    nonce: Option<u64>,
    frames: &[u8],
) -> Vec<u8> {
    let mut body = Vec::with_capacity(frames.len() + 80);
    let mut object = object::Object::begin(&mut body);
    if let Some(sid) = sid {
        object.text("sid", sid);
    }
    if let Some(seq) = seq {
        object.number("seq", seq);
    }
    if let Some(nonce) = nonce {
        object.number("nonce", nonce);
    }
    object.key("frames").extend_from_slice(if frames.is_empty() { b"[]" } else { frames });
    object.end();
    body
}
