//! Parses the `Content-Disposition` header of a part in a multipart form.
//!
//! | form | sender |
//! | --- | --- |
//! | `filename="年报.txt"`, with `%22` or `\"` for a quotation mark | browsers, curl |
//! | `filename*=utf-8''%E5%B9%B4…` (RFC 8187) | .NET, older versions of Python's urllib3 |
//! | `filename="=?utf-8?B?5bm0…?="` (RFC 2047) | .NET |

use base64::{Engine as _, engine::general_purpose::STANDARD_NO_PAD};
use encoding_rs::Encoding;
use percent_encoding::percent_decode;
use std::str::Utf8Error;

/// Returns the file name in a header value, or `None` if the part is not a file.
pub fn file_name(header: &[u8]) -> Result<Option<String>, Utf8Error> {
    if let Some(name) = parameter(header, "filename*").and_then(|value| decode_extended(&value)) {
        return Ok(Some(name));
    }
    let Some(name) = parameter(header, "filename") else { return Ok(None) };
    Ok(Some(decode_words(str::from_utf8(&name)?).replace("%22", "\"")))
}

/// Decodes a text that consists of encoded words (RFC 2047). Any other text stays as it is.
pub(super) fn decode_words(text: &str) -> String {
    let words: Option<String> = text.split_ascii_whitespace().map(decode_word).collect();
    words.filter(|words| !words.is_empty()).unwrap_or_else(|| text.to_owned())
}

/// Decodes `=?CHARSET?B?BASE64?=` or `=?CHARSET?Q?QUOTED?=`.
fn decode_word(text: &str) -> Option<String> {
    let (charset, rest) = text.strip_prefix("=?")?.strip_suffix("?=")?.split_once('?')?;
    let bytes = match rest.split_once('?')? {
        ("B" | "b", encoded) => STANDARD_NO_PAD.decode(encoded.trim_end_matches('=')).ok()?,
        ("Q" | "q", encoded) => {
            // The Q encoding is percent-encoding with `=` for `%`, and `_` for a space.
            let percent_encoded = encoded.replace('%', "%25").replace('=', "%").replace('_', " ");
            percent_decode(percent_encoded.as_bytes()).collect()
        }
        _ => return None,
    };
    decode(Encoding::for_label(charset.as_bytes())?, &bytes)
}

/// Decodes `CHARSET'LANGUAGE'TEXT`.
fn decode_extended(value: &[u8]) -> Option<String> {
    let mut parts = value.splitn(3, |&byte| byte == b'\'');
    let encoding = Encoding::for_label(parts.next()?)?;
    decode(encoding, &percent_decode(parts.nth(1)?).collect::<Vec<_>>())
}

fn decode(encoding: &'static Encoding, bytes: &[u8]) -> Option<String> {
    encoding.decode_without_bom_handling_and_without_replacement(bytes).map(Into::into)
}

/// The value of a parameter, without its quotation marks.
fn parameter(header: &[u8], wanted: &str) -> Option<Vec<u8>> {
    let mut rest = header;
    loop {
        let (before, after) = rest.split_at(rest.iter().position(|&byte| byte == b'=')?);
        let name = before.rsplit(|&byte| byte == b';').next()?.trim_ascii();
        let (value, after) = split_value(after[1..].trim_ascii_start());
        if name.eq_ignore_ascii_case(wanted.as_bytes()) {
            return Some(value);
        }
        rest = after;
    }
}

/// Splits off the value at the start of `bytes`. A backslash escapes only a quotation mark, because browsers
/// do not escape backslashes.
fn split_value(bytes: &[u8]) -> (Vec<u8>, &[u8]) {
    let Some(mut rest) = bytes.strip_prefix(b"\"") else {
        let (value, rest) =
            bytes.split_at(bytes.iter().position(|&byte| byte == b';').unwrap_or(bytes.len()));
        return (value.trim_ascii().to_vec(), rest);
    };
    let mut value = Vec::new();
    loop {
        match rest {
            [] => return (value, rest),
            [b'"', after @ ..] => return (value, after),
            [b'\\', byte @ b'"', after @ ..] | [byte, after @ ..] => {
                value.push(*byte);
                rest = after;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn the_name_of_a_file_is_read_in_the_form_of_each_library() {
        for (parameters, expected) in [
            (r#"filename="年报.txt""#.as_bytes(), "年报.txt"),
            (br#"filename="=?utf-8?B?5bm05oqlLnR4dA==?=""#, "年报.txt"),
            (br#"filename="=?GB2312?Q?=C4=EA?= =?utf-8?q?=E6=8A=A5_5%41.txt?=""#, "年报 5%41.txt"),
            (br#"filename="__.txt"; filename*=UTF-8'zh'%E5%B9%B4%E6%8A%A5.txt"#, "年报.txt"),
            (br#"filename*=unknown''a; FileName = b.txt ; size=1"#, "b.txt"),
            (br#"filename="a %22b\" c\d; filename*=utf-8''e""#, r#"a "b" c\d; filename*=utf-8''e"#),
            (br#"filename="=?utf-8?B?!?= 100%25.txt""#, "=?utf-8?B?!?= 100%25.txt"),
            (br#"filename="""#, ""),
        ] {
            let header = [b"form-data; name=file; ", parameters].concat();
            assert_eq!(file_name(&header).unwrap().as_deref(), Some(expected));
        }
        assert_eq!(file_name(br#"form-data; name="a; filename=b""#), Ok(None));
        assert!(file_name(b"form-data; filename=\"M\xfcller.txt\"").is_err());
    }

    proptest! {
        #[test]
        fn a_quoted_name_follows_any_other_parameter(other in "[ -!#-\\[\\]-~]{0,20}", name in "[a-z;= '*年]{0,20}") {
            let header = format!("form-data; name=\"{other}\"; filename=\"{name}\"");
            prop_assert_eq!(file_name(header.as_bytes()), Ok(Some(name)));
        }
    }
}
