//! The native encoding (`docs/protocol.md`): frames are JSON objects, messages are arrays of frames.

mod amendments;
mod decode;
mod encode;
mod former;
mod object;
pub mod polling;

pub use decode::MAX_FRAMES;
pub use former::relay_list;

use super::{Codec, Delimiters};
use crate::{
    peers::nodes::Node,
    protocol::{Decoded, Hello, ServerFrame, errors::ClientError},
};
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
pub fn node_list(this: &str, nodes: &[Node]) -> Vec<u8> {
    let mut body = Vec::new();
    let mut object = object::Object::begin(&mut body);
    object.text("node", this);
    encode::nodes(object.key("nodes"), nodes);
    object.end();
    body
}
