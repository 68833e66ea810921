//! Decodes the query and the body of a call into [`Params`].
//!
//! Every call accepts forms, multipart forms and JSON. The body shows which of them it is, because back ends
//! often send a wrong content type.

use super::{
    charset::{self, Charset},
    error::{ApiError, Code},
    multipart,
    params::{Field, Params, Value},
};
use serde::de::{Deserializer as _, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;
use std::{borrow::Cow, fmt};

/// Largest body, in bytes, unless `limits.content` needs more.
pub const MAX_BODY: usize = 1 << 20;

/// The encoding of a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// `application/x-www-form-urlencoded`. Also used for unknown content types.
    Form,
    /// A JSON object.
    Json,
}

impl Encoding {
    /// The encoding for this `Content-Type` header.
    #[must_use]
    pub fn of(content_type: Option<&str>) -> Self {
        let media = content_type.unwrap_or_default().split(';').next().unwrap_or_default();
        let media = media.trim().to_ascii_lowercase();
        if media == "application/json" || media == "text/json" || media.ends_with("+json") {
            Self::Json
        } else {
            Self::Form
        }
    }
}

/// The query and the body of a call.
#[derive(Clone, Debug)]
pub struct Received<'a> {
    query: &'a str,
    body: Cow<'a, [u8]>,
    charset: Charset,
    layout: Layout,
}

/// The encoding that a body really has. [`Encoding`] is only what its header claims.
#[derive(Clone, Debug)]
enum Layout {
    Form,
    /// A JSON text. The body has been converted to UTF-8.
    Json,
    /// A multipart form with this boundary.
    Multipart(String),
}

impl<'a> Received<'a> {
    /// Determines how the body is encoded.
    ///
    /// # Errors
    /// If the body is JSON or UTF-16, and not valid in its character set.
    pub fn new(content_type: Option<&str>, query: &'a str, body: &'a [u8]) -> Result<Self, ApiError> {
        let invalid = || ApiError::not_text("the body");
        let header = content_type.unwrap_or_default();
        let (mut body, charset) = charset::normalise(header, body).ok_or_else(invalid)?;

        // The content decides. The header only names a multipart boundary, or makes a body count as JSON that
        // has no `=` and so cannot be a form.
        let layout = match body.trim_ascii() {
            [] => Layout::Form,
            [b'{' | b'[' | b'"', ..] => Layout::Json,
            text => match multipart::boundary(header, &body) {
                Some(boundary) => Layout::Multipart(boundary.into()),
                None if Encoding::of(content_type) == Encoding::Json && !text.contains(&b'=') => Layout::Json,
                None => Layout::Form,
            },
        };

        // The JSON parser needs UTF-8. Forms are converted later, field by field.
        if matches!(layout, Layout::Json)
            && let Cow::Owned(text) = charset.decode(&body).ok_or_else(invalid)?
        {
            body = text.into_bytes().into();
        }
        Ok(Self { query, body, charset, layout })
    }

    /// The fields of the query, followed by those of the body.
    pub fn params(&self) -> Result<Params<'_>, ApiError> {
        if self.query.is_empty() && self.body.trim_ascii().is_empty() {
            return Ok(Params::blank());
        }
        let mut fields = form(self.query.as_bytes(), self.charset);
        fields.extend(match &self.layout {
            Layout::Form => form(&self.body, self.charset),
            Layout::Json => json(&self.body)?,
            Layout::Multipart(boundary) => multipart::decode(&self.body, boundary, self.charset)?,
        });
        Ok(Params::new(fields))
    }
}

/// Decodes a body in UTF-8 whose encoding is known.
pub fn decode(encoding: Encoding, body: &[u8]) -> Result<Params<'_>, ApiError> {
    if body.trim_ascii().is_empty() {
        return Ok(Params::blank());
    }
    match encoding {
        Encoding::Form => Ok(Params::new(form(body, Charset::UTF_8))),
        Encoding::Json => json(body).map(Params::new),
    }
}

/// Decodes `a=1&b=2`.
pub(crate) fn form(body: &[u8], charset: Charset) -> Vec<Field<'_>> {
    body.trim_ascii().split(|&byte| byte == b'&').filter_map(|pair| form_field(pair, charset)).collect()
}

/// Decodes `name=value`. `None` if the name is empty.
fn form_field(pair: &[u8], charset: Charset) -> Option<Field<'_>> {
    let (name, value) = match pair.iter().position(|&byte| byte == b'=') {
        Some(at) => (&pair[..at], &pair[at + 1..]),
        None => (pair, &[][..]),
    };

    // PHP separates fields with `&amp;` if `arg_separator.output` says so.
    let name = name.strip_prefix(b"amp;").unwrap_or(name).trim_ascii();
    if name.is_empty() {
        return None;
    }

    Some(match form_text(name, charset) {
        Some(name) => (name, form_text(value, charset).map_or(Value::NotUtf8, Value::Text)),
        // The name is not valid text. The invalid part can be the key of a map, as in `group[KEY]`, so the
        // field is kept with an invalid value: reading the map then fails, instead of silently lacking an
        // entry.
        None => (String::from_utf8_lossy(&unescape(name)).into_owned().into(), Value::NotUtf8),
    })
}

/// Decodes a name or a value of a form. `None` if it is not valid in the character set.
fn form_text(escaped: &[u8], charset: Charset) -> Option<Cow<'_, str>> {
    match unescape(escaped) {
        Cow::Borrowed(bytes) => charset.decode(bytes),
        Cow::Owned(bytes) => charset.decode(&bytes).map(|text| Cow::Owned(text.into_owned())),
    }
}

/// Decodes percent-encoding. A `%` without two hexadecimal digits is kept.
fn unescape(text: &[u8]) -> Cow<'_, [u8]> {
    if !text.iter().any(|b| matches!(b, b'%' | b'+')) {
        return text.into();
    }
    let spaced: Vec<u8> = text.iter().map(|&byte| if byte == b'+' { b' ' } else { byte }).collect();
    percent_encoding::percent_decode(&spaced).collect::<Vec<_>>().into()
}

pub(crate) fn json(body: &[u8]) -> Result<Vec<Field<'_>>, ApiError> {
    let wrong = |error: &serde_json::Error| {
        let what = if error.is_data() { "is not a JSON object" } else { "is not JSON" };
        let message = format!("the body {what} (line {}, column {}).", error.line(), error.column());
        ApiError::new(Code::Parameter, message)
    };
    let mut deserializer = serde_json::Deserializer::from_slice(body);
    let members = deserializer.deserialize_any(Members).map_err(|error| wrong(&error))?;
    deserializer.end().map_err(|error| wrong(&error))?;
    Ok(members.into_iter().map(|(name, raw)| (Cow::Owned(name), Value::Json(raw))).collect())
}

/// Decodes the members of an object in their order, including repeated names.
struct Members;

impl<'de> Visitor<'de> for Members {
    type Value = Vec<(String, &'de RawValue)>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut members = Vec::new();
        while let Some(member) = map.next_entry()? {
            members.push(member);
        }
        Ok(members)
    }

    /// PHP encodes an empty map as an empty list.
    fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Self::Value, A::Error> {
        match seq.next_element::<serde::de::IgnoredAny>()? {
            None => Ok(Vec::new()),
            Some(_) => Err(serde::de::Error::custom("a list")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn content_types_name_an_encoding() {
        for json in ["application/json", "Application/json", "APPLICATION/JSON; charset=UTF-8", "text/json"] {
            assert_eq!(Encoding::of(Some(json)), Encoding::Json, "{json}");
        }
        for form in [
            None,
            Some(""),
            Some("application/x-www-form-urlencoded"),
            Some("text/plain"),
            Some("x; application/json"),
        ] {
            assert_eq!(Encoding::of(form), Encoding::Form, "{form:?}");
        }
    }

    type Pair = (String, Option<String>);

    fn pairs(body: &str) -> Vec<Pair> {
        form(body.as_bytes(), Charset::UTF_8)
            .into_iter()
            .map(|(name, value)| match value {
                Value::Text(text) => (name.into_owned(), Some(text.into_owned())),
                _ => (name.into_owned(), None),
            })
            .collect()
    }

    #[test]
    fn forms_of_sdks_are_decoded() {
        let pair = |name: &str, value: &str| -> Pair { (name.to_owned(), Some(value.to_owned())) };
        let cases: &[(&str, Vec<Pair>)] = &[
            ("", vec![]),
            ("&&=&", vec![]),
            ("userId=u1", vec![pair("userId", "u1")]),
            (
                "userId=u1&name=&portraitUri",
                vec![pair("userId", "u1"), pair("name", ""), pair("portraitUri", "")],
            ),
            ("a=1&amp;b=2& c=3", vec![pair("a", "1"), pair("b", "2"), pair("c", "3")]),
            ("toUserId=a&x=1&toUserId=b", vec![pair("toUserId", "a"), pair("x", "1"), pair("toUserId", "b")]),
            ("name=A+B%20C%2BD", vec![pair("name", "A B C+D")]),
            ("name=%E9%B8%BF%e9%9b%81", vec![pair("name", "鸿雁")]),
            ("name=鸿雁", vec![pair("name", "鸿雁")]),
            ("group%5Bg1%5D=One", vec![pair("group[g1]", "One")]),
            ("a=100%&b=%zz&c=%4", vec![pair("a", "100%"), pair("b", "%zz"), pair("c", "%4")]),
            ("a=b=c", vec![pair("a", "b=c")]),
            ("a=%FF", vec![("a".to_owned(), None)]),
            ("a[%FF]=b", vec![("a[\u{fffd}]".to_owned(), None)]),
            ("minute=undefined\r\n", vec![pair("minute", "undefined")]),
        ];
        for (body, want) in cases {
            assert_eq!(&pairs(body), want, "{body:?}");
        }
    }

    #[test]
    fn json_must_be_an_object_and_errors_have_a_position() {
        let read = |body: &'static str| decode(Encoding::Json, body.as_bytes());
        assert_eq!(read(r#" {"a":1,"a":2} "#).unwrap().list("a", 9).unwrap().len(), 2);
        assert!(read("[]").is_ok());
        assert!(read("").unwrap().is_blank());
        assert!(read(" \r\n").unwrap().is_blank());
        assert!(!read("{}").unwrap().is_blank());
        for bad in ["[1]", "1", "\"a\"", "null"] {
            let error = read(bad).err().unwrap();
            assert_eq!(error.code, Code::Parameter);
            assert!(error.message.contains("object"), "{error}");
        }
        for bad in ["{", "{\"a\":}", "{\"a\":1} x", "a=1", "{\"a\":\"\u{1}\"}"] {
            assert!(read(bad).err().unwrap().message.contains("JSON"), "{bad}");
        }
    }

    #[test]
    fn deeply_nested_json_is_harmless() {
        for open in ["[", "{\"a\":"] {
            let deep = format!("{{\"a\":{}", open.repeat(200_000));
            assert!(decode(Encoding::Json, deep.as_bytes()).is_err());
        }
        let closed = format!("{{\"a\":{}{}}}", "[".repeat(100_000), "]".repeat(100_000));
        if let Ok(params) = decode(Encoding::Json, closed.as_bytes()) {
            let _ = (params.text("a"), params.list("a", 3), params.map("a"));
        }
    }

    proptest! {
        #[test]
        fn any_bytes_are_decoded_or_refused(body in proptest::collection::vec(any::<u8>(), 0..300)) {
            for encoding in [Encoding::Form, Encoding::Json] {
                if let Ok(params) = decode(encoding, &body) {
                    let _ = (params.text("a"), params.is_blank());
                }
            }
        }

        #[test]
        fn escaped_text_is_decoded(text in any::<String>()) {
            let escaped: String = text.bytes().map(|b| format!("%{b:02X}")).collect();
            prop_assert_eq!(&*unescape(escaped.as_bytes()), text.as_bytes());
        }
    }
}
