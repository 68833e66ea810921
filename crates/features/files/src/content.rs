//! Names and types of files, and the headers that keep a download from running in the origin of the server.

use super::{Code, FileError, Result};
use file_format::FileFormat;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use std::{
    io::{self, Read, Seek, SeekFrom},
    ops::Range,
};

/// Longest name in characters, as in common file systems.
pub const MAX_NAME: usize = 255;
/// The type is detected from this many bytes at each end of a file.
pub const SAMPLE: u64 = 64 << 10;

const BINARY: &str = "application/octet-stream";
/// All characters except the unreserved ones of RFC 3986.
pub(super) const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'.').remove(b'-').remove(b'_').remove(b'~');

/// Checks the name of a new file. An empty one becomes `file`.
///
/// # Errors
/// If it is too long.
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

/// The value of `Content-Disposition` (RFC 6266). Characters that make a path, or that hide the extension, become `_`.
#[must_use]
pub fn disposition(name: &str, inline: bool) -> String {
    let is_unsafe = |c: char| {
        c.is_control() || matches!(c, '/' | '\\' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let name = if name.trim_matches('.').is_empty() { "file".into() } else { name.replace(is_unsafe, "_") };
    let ascii = name.replace(|c: char| !c.is_ascii() || matches!(c, '"' | '%' | ';'), "_");
    let kind = if inline { "inline" } else { "attachment" };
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

/// Whether a file of this type is a picture, a sound, a video or a PDF. None of these is a program.
#[must_use]
pub fn is_media(media_type: &str) -> bool {
    is_inline(media_type) || matches!(media_type, "image/heic" | "image/heif" | "image/tiff")
}

/// The extensions of such files.
const MEDIA_EXTENSIONS: &str = "3gp aac amr apng avi avif bmp flac gif heic heif jfif jpeg jpg m4a m4v mkv mov mp3 mp4 mpeg mpg oga ogg ogv \
    opus pdf png tif tiff wav weba webm webp";

/// The name of such a file with an extension that runs nothing.
#[must_use]
pub fn media_name(name: String, media_type: &str) -> String {
    let known =
        |extension: &str| MEDIA_EXTENSIONS.split(' ').find(|known| known.eq_ignore_ascii_case(extension));
    if name.rsplit_once('.').is_none_or(|(_, extension)| known(extension).is_some()) {
        return name;
    }
    format!("{name}.{}", media_type.rsplit('/').next().and_then(known).unwrap_or("bin"))
}

/// Detects the type of a file of `size` bytes from its first and last bytes.
#[must_use]
pub fn detect(head: &[u8], tail: &[u8], size: u64) -> String {
    let format = FileFormat::from_reader(Ends { head, tail, size, at: 0 }).unwrap_or_default();
    match format.media_type() {
        // These containers describe their content between the two ends.
        BINARY if head.starts_with(b"PK\x03\x04") => "application/zip",
        BINARY if head.get(4..).is_some_and(|rest| rest.starts_with(b"ftyp")) => "video/mp4",
        "application/mp4" => "video/mp4",
        // Browsers do not know these names.
        "audio/vnd.wave" => "audio/wav",
        "audio/x-m4a" => "audio/mp4",
        "audio/opus" => "audio/ogg",
        other => other,
    }
    .into()
}

/// A file of which only the ends can be read.
struct Ends<'a> {
    head: &'a [u8],
    tail: &'a [u8],
    size: u64,
    at: u64,
}

impl Read for Ends<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let rest = match self.at.checked_sub(self.size.saturating_sub(self.tail.len() as u64)) {
            Some(at) => self.tail.get(at as usize..),
            None => self.head.get(self.at as usize..),
        };
        let len = rest.unwrap_or_default().read(buffer)?;
        self.at += len as u64;
        Ok(len)
    }
}

impl Seek for Ends<'_> {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let at = match to {
            SeekFrom::Start(at) => Some(at),
            SeekFrom::End(by) => self.size.checked_add_signed(by),
            SeekFrom::Current(by) => self.at.checked_add_signed(by),
        };
        self.at = at.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.at)
    }
}

/// The bytes that a `Range` header selects (RFC 9110, section 14). `None` if it is to be ignored: it is malformed, or has several
/// ranges. An empty range cannot be satisfied.
#[must_use]
pub fn range(header: &str, size: u64) -> Option<Range<u64>> {
    let number = |text: &str| {
        let is_number = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
        is_number.then(|| text.parse().unwrap_or(u64::MAX))
    };
    let (unit, range) = header.split_once('=')?;
    let (first, last) = range.trim().split_once('-').filter(|_| unit.eq_ignore_ascii_case("bytes"))?;
    if first.is_empty() {
        return Some(size.saturating_sub(number(last)?)..size);
    }
    let (first, last) = (number(first)?, if last.is_empty() { u64::MAX } else { number(last)? });
    (first <= last).then(|| first.min(size)..last.saturating_add(1).min(size))
}

#[cfg(test)]
mod tests;
