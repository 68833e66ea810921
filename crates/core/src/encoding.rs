//! Helpers for postcard, the binary format of items, keys and frames.

use serde::Serialize;

/// Why bytes are not a valid value.
pub type DecodeError = postcard::DeserializerError<postcard::UnexpectedEnd, !>;
/// Why a value cannot be encoded. In memory, that happens only because of a bug.
pub type EncodeError = postcard::SerializerError<!, !>;

/// Returns `prefix`, followed by the encoded value.
pub fn with_prefix(mut prefix: Vec<u8>, value: &impl Serialize) -> Result<Vec<u8>, EncodeError> {
    postcard::to_extend(value, &mut prefix)?;
    Ok(prefix)
}
