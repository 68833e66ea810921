//! Converts the input to UTF-8, from the encoding that its byte order mark or `--encoding` names.

use encoding_rs::Encoding;
use encoding_rs_io::DecodeReaderBytesBuilder;
use std::io::{BufRead, BufReader, Read};

/// The text in UTF-8, without a byte order mark. Invalid UTF-8 stays as it is.
pub(super) fn decode(reader: impl Read, encoding: Option<&'static Encoding>) -> impl BufRead {
    let decoded = DecodeReaderBytesBuilder::new()
        .encoding(encoding.filter(|named| *named != encoding_rs::UTF_8))
        .bom_override(true)
        .utf8_passthru(true)
        .strip_bom(true)
        .build(reader);
    BufReader::with_capacity(1 << 16, decoded)
}
