//! The JSON form of the client protocol (`docs/protocol.md`).
//!
//! A frame is a JSON object. A transport message (a WebSocket message, or the frames of an HTTP body) is an
//! array of frames. A client can also send a single frame without the array.

mod amendments;
mod decode;
mod encode;
mod entries;
mod object;
mod responses;
mod single;

pub use decode::MAX_FRAMES;
pub(crate) use single::decode_single;

use crate::protocol::{Decoded, Hello, Node, ServerFrame, errors::ClientError};
use bytes::Bytes;
use hongyan_core::model::UserKey;

/// The version of the protocol: the field `v` of `hello` and `welcome`.
const VERSION: u64 = 1;

/// A transport message without frames.
pub(crate) const EMPTY_MESSAGE: &[u8] = b"[]";

/// Room for the fields beside `frames` in the response to a polling client.
const POLL_FIELDS_BYTES: usize = 80;

/// Decodes the first message of a connection.
pub fn decode_hello(message: &Bytes) -> Result<Hello, ClientError> {
    decode::hello(message)
}

/// Decodes a message after `hello`. The content of a chat message can have up to `max_content` bytes.
///
/// # Errors
/// If the message does not consist of frames. The session then ends. A single invalid frame is an `Err` in
/// the result.
pub fn decode_frames(message: &Bytes, max_content: usize) -> Result<Vec<Decoded>, ClientError> {
    decode::frames(message, max_content)
}

/// Appends a frame for `user`.
pub(crate) fn encode_frame(out: &mut Vec<u8>, user: &UserKey, frame: &ServerFrame<'_>) {
    encode::frame(out, user, frame);
}

/// Appends the error that is sent instead of `welcome`, or as the body of an HTTP error. `r` is the number of
/// the request that has failed.
pub(crate) fn encode_refusal(out: &mut Vec<u8>, r: Option<u64>, error: &ClientError) {
    encode::error(out, r, error);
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
    let mut body = Vec::with_capacity(frames.len() + POLL_FIELDS_BYTES);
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
    object.key("frames").extend_from_slice(if frames.is_empty() { EMPTY_MESSAGE } else { frames });
    object.end();
    body
}
