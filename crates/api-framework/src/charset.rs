//! The character set of a request: UTF-8, unless `Content-Type` names another one.

use encoding_rs::{Encoding, GBK, UTF_8, WINDOWS_1252};
use std::borrow::Cow;

/// The character set of a body, or of a part of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Charset(&'static Encoding);

impl Charset {
    pub const UTF_8: Self = Self(UTF_8);

    /// The character set that a `Content-Type` header names. `None` if it names none, or an unknown one.
    pub fn of(content_type: &str) -> Option<Self> {
        let encoding = match &*header_parameter(content_type, "charset")?.to_ascii_lowercase() {
            // The names of GBK on Windows and in Java.
            "cp936" | "ms936" => GBK,
            label => Encoding::for_label_no_replacement(label.as_bytes())?,
        };

        // HTTP libraries label UTF-8 as ISO-8859-1, which `encoding_rs` treats as Windows-1252.
        Some(if encoding == WINDOWS_1252 { Self::UTF_8 } else { Self(encoding) })
    }

    /// Decodes a text. `None` if it is not valid in this character set, or is UTF-8 with a wrong label.
    pub fn decode(self, bytes: &[u8]) -> Option<Cow<'_, str>> {
        // Chinese in UTF-8 is often valid GBK, and would be stored garbled. Short GBK texts are often valid
        // UTF-8 too, but hardly with characters of three bytes.
        let has_long_characters = |text: &str| text.chars().any(|c| c.len_utf8() > 2);
        if self != Self::UTF_8 && str::from_utf8(bytes).is_ok_and(has_long_characters) {
            return None;
        }
        self.0.decode_without_bom_handling_and_without_replacement(bytes)
    }
}

/// Removes the byte order mark of a body, and converts UTF-16 to UTF-8. Returns the character set of the
/// result, in which ASCII has its usual bytes. `None` if the body is invalid UTF-16.
pub(super) fn normalise<'a>(content_type: &str, body: &'a [u8]) -> Option<(Cow<'a, [u8]>, Charset)> {
    let Charset(declared) = Charset::of(content_type).unwrap_or(Charset::UTF_8);
    let (encoding, mark) = Encoding::for_bom(body).unwrap_or((declared, 0));
    let body = &body[mark..];
    if encoding.is_ascii_compatible() {
        return Some((body.into(), Charset(encoding)));
    }

    let text = encoding.decode_without_bom_handling_and_without_replacement(body)?;
    Some((text.into_owned().into_bytes().into(), Charset::UTF_8))
}

/// The value of `name=value` in a `Content-Type` header.
pub(super) fn header_parameter<'a>(content_type: &'a str, name: &str) -> Option<&'a str> {
    let mut pairs = content_type.split(';').filter_map(|pair| pair.split_once('='));
    let (_, value) = pairs.find(|(key, _)| key.trim().eq_ignore_ascii_case(name))?;
    Some(value.trim().trim_matches('"'))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode(label: &str, bytes: &[u8]) -> Option<String> {
        Charset::of(&format!("text/plain; Charset={label}")).unwrap().decode(bytes).map(Cow::into_owned)
    }

    #[test]
    fn the_declared_character_set_is_used() {
        for label in ["GBK", "\"gb2312\"", "GB18030", "cp936"] {
            assert_eq!(decode(label, b"\xba\xe8\xd1\xe3").unwrap(), "鸿雁", "{label}");
            // These bytes are also valid UTF-8.
            assert_eq!(decode(label, b"\xcd\xbc\xc6\xac").unwrap(), "图片", "{label}");
        }
        assert_eq!(decode("GBK", b"\xba"), None);
        assert_eq!(decode("utf8", b"\xba\xe8"), None);
        assert_eq!(Charset::of("text/plain; charset=unknown"), None);
    }

    #[test]
    fn a_wrong_label_garbles_nothing() {
        for label in ["ISO-8859-1", "US-ASCII"] {
            assert_eq!(decode(label, "鸿雁 Zoë".as_bytes()).unwrap(), "鸿雁 Zoë", "{label}");
        }
        assert_eq!(decode("ISO-8859-1", b"Zo\xeb"), None);
        for label in ["GBK", "UTF-16"] {
            assert_eq!(decode(label, "鸿雁".as_bytes()), None, "{label}");
        }
    }
}
