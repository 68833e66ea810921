//! Encodes responses as JSON or XML.

use super::error::{ApiError, Numbers};
use axum::{
    body::Body,
    http::{HeaderValue, StatusCode, header::CONTENT_TYPE},
    response::Response,
};
use serde::ser::{SerializeMap as _, Serializer as _};
use serde_json::{Value, value::RawValue};

/// The format of a response. The path selects it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// That of [plain](crate::plain) calls: JSON without an envelope.
    Plain,
    /// `.json`. Also used for unknown extensions.
    Json,
    /// `.xml`.
    Xml,
}

/// The fields of a response, besides `code`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Fields {
    values: Vec<(&'static str, Value)>,
    /// The exact JSON text of one of the `values`. A JSON response has this text in place of that value.
    written: Option<Written>,
}

/// A field whose JSON text is sent unchanged, because parsing would round its long numbers.
#[derive(Clone, Debug, PartialEq)]
struct Written {
    name: &'static str,
    json: String,
}

impl Fields {
    /// No fields.
    #[must_use]
    pub const fn none() -> Self {
        Self { values: Vec::new(), written: None }
    }

    /// Adds a field.
    #[must_use]
    pub fn with(mut self, name: &'static str, value: impl Into<Value>) -> Self {
        self.values.push((name, value.into()));
        self
    }

    /// Adds a list of JSON texts. A JSON response has them unchanged, so that long numbers keep their digits.
    /// A response can have only one such list.
    #[must_use]
    pub fn with_written(self, name: &'static str, items: &[Box<RawValue>]) -> Self {
        let texts: Vec<_> = items.iter().map(|item| item.get()).collect();
        let parsed = texts
            .iter()
            .map(|text| hongyan_core::model::json::parse(text).unwrap_or_else(|_| (*text).into()));
        let written = Written { name, json: format!("[{}]", texts.join(",")) };
        Self { written: Some(written), ..self.with(name, parsed.collect::<Value>()) }
    }

    /// The names and values.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&str, &Value)> {
        self.values.iter().map(|(name, value)| (*name, value))
    }

    /// The field with this name.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&Value> {
        self.values.iter().find(|(field, _)| *field == name).map(|(_, value)| value)
    }
}

impl From<Fields> for Value {
    fn from(fields: Fields) -> Self {
        fields.values.into_iter().collect()
    }
}

/// Encodes the response to a call of `path`.
#[must_use]
pub fn respond(format: Format, path: &str, outcome: Result<Fields, ApiError>) -> Response {
    let node_time = outcome.as_ref().err().and_then(|error| error.node_time);
    let (status, mut fields, written) = match outcome {
        Ok(fields) if format == Format::Plain => (200, fields.values, fields.written),
        Err(ApiError { kind, message, .. }) if format == Format::Plain => {
            (kind.status(), vec![("error", kind.name().into()), ("message", message.into())], None)
        }
        Ok(fields) => {
            let mut all = vec![("code", 200.into())];
            all.extend(fields.values);
            (200, all, fields.written)
        }
        Err(error) => {
            let Numbers { number: code, status, .. } = error.code.numbers();
            let all =
                vec![("url", path.into()), ("code", code.into()), ("errorMessage", error.message.into())];
            (status, all, None)
        }
    };
    fields.extend(node_time.map(|time| ("nodeTime", time.millis().into())));

    let (media, body) = match format {
        Format::Plain | Format::Json => ("application/json; charset=utf-8", json(&fields, written)),
        Format::Xml => ("text/xml; charset=utf-8", xml(&fields)),
    };

    let mut response = Response::new(Body::from(body));
    *response.status_mut() = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(media));
    response
}

fn json(fields: &[(&str, Value)], written: Option<Written>) -> Vec<u8> {
    let raw = written.and_then(|Written { name, json }| Some((name, RawValue::from_string(json).ok()?)));

    let mut body = Vec::with_capacity(128);
    let mut serializer = serde_json::Serializer::new(&mut body);
    let result = serializer.serialize_map(Some(fields.len())).and_then(|mut map| {
        for (name, value) in fields {
            match raw.as_ref().filter(|(raw_name, _)| raw_name == name) {
                Some((_, raw)) => map.serialize_entry(name, raw)?,
                None => map.serialize_entry(name, value)?,
            }
        }
        map.end()
    });
    debug_assert!(result.is_ok(), "writing to a vector cannot fail");
    body
}

/// An `<xml>` element with an element for each field. Lists of objects have the same format as RongCloud's.
fn xml(fields: &[(&str, Value)]) -> Vec<u8> {
    let mut body = String::from("<xml>");
    for (name, value) in fields {
        let name = if *name == "chatRooms" { "chatrooms" } else { name };
        element(&mut body, name, |body| match value {
            Value::Array(items) => items.iter().for_each(|item| xml_item(body, item)),
            value => escape(body, &plain(value)),
        });
    }
    body.push_str("</xml>");
    body.into_bytes()
}

fn xml_item(body: &mut String, item: &Value) {
    let Value::Object(object) = item else {
        return element(body, "string", |body| escape(body, &plain(item)));
    };
    element(body, "concurrent-hash-map", |body| {
        for (key, value) in object {
            element(body, "entry", |body| {
                element(body, "string", |body| escape(body, key));
                element(body, "string", |body| escape(body, &plain(value)));
            });
        }
    });
}

fn element(body: &mut String, name: &str, inside: impl FnOnce(&mut String)) {
    body.extend(["<", name, ">"]);
    inside(body);
    body.extend(["</", name, ">"]);
}

fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

fn escape(body: &mut String, text: &str) {
    for c in text.chars() {
        match c {
            '&' => body.push_str("&amp;"),
            '<' => body.push_str("&lt;"),
            '>' => body.push_str("&gt;"),
            // XML 1.0 cannot represent those below U+0020, and discourages the others.
            c if c.is_control() && !matches!(c, '\t' | '\n' | '\r') => {}
            '\u{fffe}' | '\u{ffff}' => {}
            c => body.push(c),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::error::Code;
    use http_body_util::BodyExt as _;
    use serde_json::json;

    async fn text(response: Response) -> (u16, String, String) {
        let status = response.status().as_u16();
        let media = response.headers()[CONTENT_TYPE].to_str().unwrap().to_owned();
        let body = response.into_body().collect().await.unwrap().to_bytes();
        (status, media, String::from_utf8(body.to_vec()).unwrap())
    }

    #[tokio::test]
    async fn a_success_has_the_code_200_and_the_fields() {
        let fields = Fields::none().with("userId", "u1").with("token", "t");
        assert_eq!(
            text(respond(Format::Json, "/x.json", Ok(fields))).await,
            (
                200,
                "application/json; charset=utf-8".to_owned(),
                r#"{"code":200,"userId":"u1","token":"t"}"#.to_owned()
            )
        );
    }

    #[tokio::test]
    async fn errors_have_three_fields() {
        let error = ApiError::missing("userId");
        let (status, _, body) = text(respond(Format::Json, "/user/getToken.json", Err(error))).await;
        assert_eq!(status, 400);
        assert_eq!(body, r#"{"url":"/user/getToken.json","code":1002,"errorMessage":"userId is required."}"#);
        let silent = ApiError::new(Code::Internal, "");
        let (status, _, body) = text(respond(Format::Json, "/", Err(silent))).await;
        assert_eq!(status, 500);
        assert!(body.contains(r#""errorMessage":"""#));
    }

    #[tokio::test]
    async fn xml_is_escaped() {
        let (_, media, body) = text(respond(Format::Xml, "/x.xml", Ok(Fields::none()))).await;
        assert_eq!(
            (media.as_str(), body.as_str()),
            ("text/xml; charset=utf-8", "<xml><code>200</code></xml>")
        );
        let users = json!([{"userId": "a<b"}, "c&d\u{1}"]);
        let (_, _, body) =
            text(respond(Format::Xml, "/x.xml", Ok(Fields::none().with("users", users)))).await;
        assert_eq!(
            body,
            "<xml><code>200</code><users><concurrent-hash-map><entry><string>userId</string>\
             <string>a&lt;b</string></entry></concurrent-hash-map><string>c&amp;d</string></users></xml>"
        );
    }
}
