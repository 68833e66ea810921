//! Decodes frames of clients.
//!
//! A transport message is one frame (a JSON object) or an array of frames. A frame with invalid fields does
//! not affect the others. If the frames cannot be told apart or a type cannot be read, the whole message
//! fails.

use super::VERSION;
use crate::protocol::{
    Decoded, Hello, InvalidFrame,
    errors::{ClientError, Code},
    fields::{Fields, MAX_ERROR},
    requests,
};
use bytes::Bytes;
use hongyan_core::{
    log::Vector,
    model::{check_id, json},
};
use hongyan_support::text::shorten;
use serde::{
    Deserializer as _,
    de::{Error as _, SeqAccess, Visitor},
};
use std::fmt;

/// Maximum number of frames in a message.
pub const MAX_FRAMES: usize = 1_024;

/// Decodes `hello`.
pub(super) fn hello(message: &Bytes) -> Result<Hello, ClientError> {
    let frames = split(message)?;
    let frame = match &frames[..] {
        [frame] if frame.text("t")? == "hello" => frame,
        _ => return Err(ClientError::new(Code::BadFrame, "the first message must be a single hello frame")),
    };
    check_version(frame.get("v")?)?;

    let device = frame.text("device")?;
    check_id(&device).map_err(|bad| ClientError::field("device", bad))?;

    Ok(Hello {
        token: frame.text("token")?.into(),
        device: device.into(),
        cursor: parse_cursor(&frame.text("cursor")?),
        window: frame.get::<Option<u16>>("window")?.map(u32::from),
        delivered: frame.flag("delivered", false)?,
        cursor_deltas: frame.flag("cursor_deltas", false)?,
        parts: frame.flag("parts", false)?,
        amendments: frame.flag("amendments", false)?,
        streams: frame.flag("streams", false)?,
        group_changes: frame.flag("group_changes", false)?,
        permissions: frame.flag("permissions", false)?,
        requests: first_requests(frame)?,
    })
}

/// The field `requests` of `hello`. Its frames are decoded only when the session has begun.
fn first_requests(hello: &Fields<'_>) -> Result<Option<Box<str>>, ClientError> {
    match hello.json("requests")? {
        None | Some("null") => Ok(None),
        Some(frames) if frames.starts_with('[') => Ok(Some(frames.into())),
        Some(_) => Err(ClientError::field("requests", "must be an array of frames")),
    }
}

fn check_version(version: u64) -> Result<(), ClientError> {
    if version == VERSION {
        return Ok(());
    }
    let why = format!("version {version} is not supported; this server supports only version {VERSION}");
    Err(ClientError::new(Code::UnsupportedVersion, why))
}

/// An invalid cursor is treated like none.
fn parse_cursor(text: &str) -> Option<Vector> {
    if text.is_empty() { None } else { text.parse().ok() }
}

/// Decodes a message after `hello`.
pub(super) fn frames(message: &Bytes, max_content: usize) -> Result<Vec<Decoded>, ClientError> {
    let frames = split(message)?;
    let mut decoded = Vec::with_capacity(frames.len());
    for frame in &frames {
        decoded.push(match requests::decode(frame, None, max_content) {
            Ok(frame) => Ok(frame),
            Err(error) => Err(invalid(frame, error)?),
        });
    }
    Ok(decoded)
}

/// The response to an invalid frame. Fails, and with it the whole message, if the frame has no request number
/// `r` and its type `t` cannot even be parsed as JSON.
fn invalid(frame: &Fields<'_>, error: ClientError) -> Result<InvalidFrame, ClientError> {
    let r = frame.request_number();
    if let (None, Ok(Some(t))) = (r, frame.json("t")) {
        json::parse(t).map_err(not_frames)?;
    }
    Ok(InvalidFrame { r, error })
}

/// The frames of a message, which is an object or an array of objects.
pub(super) fn split(message: &[u8]) -> Result<Vec<Fields<'_>>, ClientError> {
    let text = std::str::from_utf8(message)
        .map_err(|_| ClientError::new(Code::BadFrame, "the message is not UTF-8"))?;
    match text.trim_start().as_bytes().first() {
        Some(b'{') => Ok(vec![serde_json::from_str(text).map_err(not_frames)?]),
        Some(b'[') => {
            let mut parser = serde_json::Deserializer::from_str(text);
            let frames = parser.deserialize_seq(ArrayVisitor).map_err(not_frames)?;
            parser.end().map_err(not_frames)?;
            Ok(frames)
        }
        _ => Err(not_frames("it starts with neither { nor [")),
    }
}

/// Stops after [`MAX_FRAMES`] frames.
struct ArrayVisitor;

impl<'de> Visitor<'de> for ArrayVisitor {
    type Value = Vec<Fields<'de>>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an array of frames")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut array: A) -> Result<Self::Value, A::Error> {
        let mut frames = Vec::new();
        while let Some(frame) = array.next_element()? {
            if frames.len() == MAX_FRAMES {
                return Err(A::Error::custom(format_args!("a message contains at most {MAX_FRAMES} frames")));
            }
            frames.push(frame);
        }
        Ok(frames)
    }
}

fn not_frames(why: impl fmt::Display) -> ClientError {
    let why = shorten(&why.to_string(), MAX_ERROR);
    let message = format!("a message must be a JSON object or an array of objects: {why}");
    ClientError::new(Code::BadFrame, message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::{ClientFrame, ClientRequest, MessageRequest};
    use serde_json::{Map, Value, json};

    fn decode(text: &'static str) -> Result<Vec<Decoded>, ClientError> {
        frames(&Bytes::from_static(text.as_bytes()), 1_000)
    }

    #[test]
    fn a_message_is_a_frame_or_an_array_of_frames() {
        assert_eq!(decode(r#" {"t":"ack","n":5,"new_field":[1]}"#).unwrap(), [Ok(ClientFrame::Ack(5))]);
        let send = r#"[{"t":"ping","r":1},{"t":"send","r":2,"id":"00000000000000000000000007","kind":1,
            "target":"bo","type":"t","content":{"content":"\n\\u0041"}}]"#;
        let two = decode(send).unwrap();
        assert_eq!(two[0], Ok(ClientFrame::Ping(Some(1))));
        let Ok(ClientFrame::Request(2, ClientRequest::Messages(MessageRequest::Send(message)))) = &two[1]
        else {
            panic!("{two:?}")
        };
        assert_eq!(message.content.json(), &br#"{"content":"\n\\u0041"}"#[..]);
        assert!(decode("[]").unwrap().is_empty());
    }

    #[test]
    fn an_invalid_field_affects_only_its_frame() {
        let frames = decode(r#"[{"t":"ack","n":"five","r":7},{"t":"ack","n":6}]"#).unwrap();
        assert_eq!(frames[0].as_ref().unwrap_err().r, Some(7));
        assert_eq!(frames[1], Ok(ClientFrame::Ack(6)));
    }

    #[test]
    fn half_of_a_surrogate_pair_affects_only_its_request() {
        let frames = decode(r#"[{"t":"send","push":{"text":"\ud83d"},"r": 7 },{"t":"ack","n":6}]"#).unwrap();
        assert_eq!(frames[0].as_ref().unwrap_err().r, Some(7));
        assert_eq!(frames[1], Ok(ClientFrame::Ack(6)));
    }

    #[test]
    fn other_messages_are_errors() {
        for text in [
            "",
            "hello",
            "12",
            "null",
            "[1]",
            "{\"t\":",
            "[{\"t\":\"a\"}",
            "\u{feff}{}",
            "[[]]",
            "[[\"ping\"]]",
        ] {
            assert!(decode(text).is_err(), "{text:?}");
        }
        let many = format!("[{}]", vec!["{}"; MAX_FRAMES + 1].join(","));
        assert!(frames(&many.into(), 1_000).is_err());
    }

    fn decode_one(frame: &Map<String, Value>) -> Decoded {
        frames(&json!(frame).to_string().into(), 1_000).unwrap().remove(0)
    }

    /// The requests in the tables of the protocol's manual, each with the text of its row.
    fn documented() -> Vec<(Map<String, Value>, String)> {
        const ID: &str = "\"00000000000000000000000007\"";
        let manual = std::fs::read_to_string("../../docs/protocol.md").unwrap();
        let mut cursor = Vec::new();
        Vector::new().write(&mut cursor);
        let cursor = json!(String::from_utf8(cursor).unwrap()).to_string();
        let values = [("CID", ID), ("\"01KB…\"", ID), ("CURSOR", &cursor), ("URL", "\"\""), (":…", ":{}")];
        let request = |row: &str| {
            let example =
                row.strip_prefix("| `")?.split('`').next().filter(|text| text.contains("\"r\":"))?;
            let json =
                values.iter().fold(example.to_owned(), |text, (name, value)| text.replace(name, value));
            Some((serde_json::from_str(&json).expect(example), row.to_owned()))
        };
        let requests: Vec<_> = manual.lines().filter_map(request).collect();
        assert!(requests.len() >= 30, "{}", requests.len());
        requests
    }

    #[test]
    fn each_field_of_a_documented_request_is_read_and_named_in_its_error() {
        for (request, row) in documented() {
            decode_one(&request).expect(&row);
            for name in request.keys() {
                let mut wrong = request.clone();
                wrong[name] = json!(-0.5);
                let message = decode_one(&wrong).expect_err(&row).error.message;
                assert!(message.contains(name), "{name}: {message}");
            }
        }
    }

    #[test]
    fn a_request_ignores_the_fields_of_other_requests() {
        for (request, row) in documented() {
            for name in ["extra", "user", "seq", "v", "count", "app_id", "set", "n", "emoji"] {
                if !request.contains_key(name) && !row.contains(&format!("`{name}`")) {
                    let mut extended = request.clone();
                    extended.insert(name.into(), json!({ "order": 7 }));
                    assert_eq!(decode_one(&extended), decode_one(&request), "{name}");
                }
            }
        }
        let others =
            decode(r#"[{"t":"ping","id":7,"\ud83d":1},{"t":"contacts","r":1,"count":true}]"#).unwrap();
        assert!(others.iter().all(Result::is_ok), "{others:?}");
        hello(&Bytes::from_static(br#"{"t":"hello","v":1,"device":"web","app_id":7}"#)).unwrap();
    }

    #[test]
    fn a_field_that_is_given_twice_is_refused_in_any_spelling() {
        let frames = decode(r#"{"t":"block","r":1,"user":"bo","\u0075ser":"cy"}"#).unwrap();
        assert_eq!(frames[0].as_ref().unwrap_err().error.message, "user is given twice");
        let frames = decode(r#"{"t":"blocks","r":1,"r":2}"#).unwrap();
        assert_eq!(frames[0].as_ref().unwrap_err().r, Some(2));
    }
}
