//! Names of files, and the headers that keep a download from running in the origin of the server.

use super::{Code, FileError, Result};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use std::ops::Range;

/// Longest name in characters, as in common file systems.
pub const MAX_NAME: usize = 255;

/// All characters except the unreserved ones of RFC 3986.
pub(super) const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'.').remove(b'-').remove(b'_').remove(b'~');

/// Checks the name of a new file. An empty one becomes `file`.
pub fn name(text: &str) -> Result<String> {
    match text.chars().count() {
        0 => Ok("file".into()),
        1..=MAX_NAME => Ok(text.into()),
        len => Err(FileError::new(
            Code::BadRequest,
            format!("the name has {len} characters, the limit is {MAX_NAME}"),
        )),
    }
}

/// What a browser does with a file.
#[derive(Clone, Copy)]
pub enum Disposition {
    /// It shows the file.
    Inline,
    /// It only saves the file.
    Attachment,
}

/// The value of `Content-Disposition` (RFC 6266). Characters that make a path, or that hide the extension,
/// become `_`.
#[must_use]
pub fn disposition(name: &str, disposition: Disposition) -> String {
    // The two ranges change the direction of text.
    let is_unsafe = |c: char| {
        c.is_control() || matches!(c, '/' | '\\' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let name = if name.trim_matches('.').is_empty() { "file".into() } else { name.replace(is_unsafe, "_") };
    let ascii = name.replace(|c: char| !c.is_ascii() || matches!(c, '"' | '%' | ';'), "_");

    let kind = match disposition {
        Disposition::Inline => "inline",
        Disposition::Attachment => "attachment",
    };
    format!("{kind}; filename=\"{ascii}\"; filename*=UTF-8''{}", utf8_percent_encode(&name, ESCAPED))
}

/// Whether browsers may show files of this type. None of these can run a script in the origin of the link.
#[must_use]
pub fn is_inline(media_type: &str) -> bool {
    match media_type.split_once('/') {
        Some(("image", kind)) => matches!(kind, "png" | "apng" | "jpeg" | "gif" | "webp" | "avif" | "bmp"),
        Some(("audio" | "video", _)) => true,
        _ => media_type == "application/pdf",
    }
}

/// The bytes that a `Range` header selects (RFC 9110, section 14). `None` if it is to be ignored: it is
/// malformed, or has several ranges. An empty range cannot be satisfied.
#[must_use]
pub fn range(header: &str, size: u64) -> Option<Range<u64>> {
    let ranges = http_range_header::parse_range_header(header).ok().filter(|ranges| ranges.len() == 1)?;
    match ranges.validate(size).as_deref() {
        Ok([range]) => Some(*range.start()..*range.end() + 1),
        _ => Some(size..size),
    }
}

#[cfg(test)]
mod tests;
