//! Decodes the frames of [`ContactRequest`]s in a second pass, so that their fields do not slow down the decoding of messages.

use crate::protocol::{
    ClientFrame, ClientRequest, Decoded, InvalidFrame,
    contacts::ContactRequest,
    errors::{ClientError, Code},
};
use serde::Deserialize;
use serde_json::value::RawValue;

/// Longest explanation of an invalid frame, in characters. The decoder quotes the value.
const MAX_ERROR: usize = 200;

#[derive(Deserialize)]
struct Head {
    t: String,
    r: u64,
}

/// Replaces the errors that the first pass over `message` has made of these frames.
pub(super) fn decode(message: &str, frames: &mut [Decoded]) {
    let parts = serde_json::from_str::<Vec<&RawValue>>(message)
        .map(|parts| parts.into_iter().map(RawValue::get).collect());
    for (frame, text) in
        frames.iter_mut().zip(parts.unwrap_or_else(|_| vec![message])).filter(|(frame, _)| frame.is_err())
    {
        let head = serde_json::from_str::<Head>(text).ok().filter(|head| ContactRequest::has_type(&head.t));
        let Some(Head { r, .. }) = head else { continue };
        *frame = match serde_json::from_str(text) {
            Ok(request) => Ok(ClientFrame::Request(r, ClientRequest::Contacts(request))),
            Err(error) => {
                let why: String = error.to_string().chars().take(MAX_ERROR).collect();
                Err(InvalidFrame { r: Some(r), error: ClientError::new(Code::BadFrame, why) })
            }
        };
    }
}
