//! Frames of the vendor's protocol.
//!
//! A WebSocket message contains one frame: a header byte (`type << 4 | qos << 1`) and fields without a total
//! length. Integers are big-endian, and texts have a length of two bytes. Over long polling, the server's
//! frames are JSON objects.

use bytes::{Buf as _, BufMut as _, Bytes};
use serde_json::{Value, json};

/// The bits of the header byte that have the type.
const TYPE_MASK: u8 = 0xf0;
const CONNACK: u8 = 0x20;
const PUBLISH: u8 = 0x30;
const PUBACK: u8 = 0x40;
const QUERY: u8 = 0x50;
const QUERYACK: u8 = 0x60;
const QUERYCON: u8 = 0x70;
const PINGREQ: u8 = 0xc0;
const PINGRESP: u8 = 0xd0;
const DISCONNECT: u8 = 0xe0;
/// The receiver has to confirm the frame.
const QOS_1: u8 = 0x02;
/// The frame repeats a request of another device.
const COPY: u8 = 0x08;

/// Why bytes are not a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadFrame {
    /// A field is incomplete.
    #[error("the frame is truncated")]
    Truncated,
    /// A text is invalid.
    #[error("a text of the frame is not UTF-8")]
    NotText,
    /// Clients do not send frames of this type.
    #[error("the frame type {0} is unknown")]
    UnknownType(u8),
}

/// A request of a client.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Call {
    /// The number that the response repeats. A message with 0 gets no response.
    pub id: u16,
    /// What the client asks for.
    pub topic: String,
    /// A user, group or chatroom, depending on the topic.
    pub target: String,
    /// Protobuf, or JSON over long polling.
    pub payload: Bytes,
}

/// A frame of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Incoming {
    /// Sends a message.
    Publish(Call),
    /// Any other request.
    Query(Call),
    /// A notice has arrived.
    Acknowledge(u16),
    /// The answer to this query has arrived.
    Confirm(u16),
    /// Asks for [`Outgoing::Pong`].
    Ping,
    /// Ends the session.
    Disconnect,
}

impl Incoming {
    /// Decodes a WebSocket message.
    pub fn decode(mut bytes: Bytes) -> Result<Self, BadFrame> {
        let header = bytes.try_get_u8().map_err(|_| BadFrame::Truncated)?;
        let mut call = Call::default();
        if matches!(header & TYPE_MASK, PUBLISH | QUERY) {
            call.topic = take_text(&mut bytes)?;
            call.target = take_text(&mut bytes)?;
        }
        if matches!(header & TYPE_MASK, PUBLISH | QUERY | PUBACK | QUERYCON) {
            call.id = bytes.try_get_u16().map_err(|_| BadFrame::Truncated)?;
        }
        Self::new(header, Call { payload: bytes, ..call })
    }

    /// The frame with this header byte. Takes from `call` what the type needs.
    ///
    /// # Errors
    /// If clients do not send this type.
    pub fn new(header: u8, call: Call) -> Result<Self, BadFrame> {
        Ok(match header & TYPE_MASK {
            PUBLISH => Self::Publish(call),
            QUERY => Self::Query(call),
            PUBACK => Self::Acknowledge(call.id),
            QUERYCON => Self::Confirm(call.id),
            PINGREQ => Self::Ping,
            DISCONNECT => Self::Disconnect,
            _ => return Err(BadFrame::UnknownType(header >> 4)),
        })
    }

    /// The inverse of [`Self::decode`].
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let with_call = |header, call: &Call| {
            let mut out = vec![header];
            put_text(&mut out, &call.topic);
            put_text(&mut out, &call.target);
            out.put_u16(call.id);
            out.put_slice(&call.payload);
            out
        };
        let with_id = |header, id: &u16| vec![header, (id >> 8) as u8, *id as u8];
        match self {
            Self::Publish(call) => with_call(PUBLISH | QOS_1, call),
            Self::Query(call) => with_call(QUERY, call),
            Self::Acknowledge(id) => with_id(PUBACK, id),
            Self::Confirm(id) => with_id(QUERYCON, id),
            Self::Ping => vec![PINGREQ],
            Self::Disconnect => vec![DISCONNECT],
        }
    }
}

/// A frame for a client. Times are milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outgoing {
    /// The session has begun.
    Accepted {
        /// The id of the user.
        user: String,
        /// Identifies the session.
        session: String,
    },
    /// The connection is refused with this status.
    Refused(u8),
    /// Tells the client to pull something, or carries a message that cannot be pulled.
    Notice {
        /// Its kind.
        topic: &'static str,
        /// The user or chatroom.
        target: String,
        /// What to pull.
        payload: Vec<u8>,
    },
    /// Repeats a request of the user's other device. Clients act on it when [`Self::Published`] with the
    /// number 0 follows.
    Copy {
        /// Its kind.
        topic: &'static str,
        /// The other user or the group.
        target: String,
        /// The request.
        payload: Vec<u8>,
    },
    /// The response to [`Incoming::Publish`].
    Published {
        /// The number of the request.
        id: u16,
        /// 0, or an error code.
        status: u16,
        /// The time of the message.
        time: u64,
        /// The id of the message.
        uid: String,
    },
    /// The response to [`Incoming::Query`].
    Answer {
        /// The number of the request.
        id: u16,
        /// 0, or an error code.
        status: u16,
        /// Whether the client sends [`Incoming::Confirm`].
        confirm: bool,
        /// The result.
        payload: Vec<u8>,
    },
    /// The response to [`Incoming::Ping`].
    Pong,
    /// The session has ended with this status.
    Disconnect(u8),
}

impl Outgoing {
    /// A response to a query that needs no confirmation.
    #[must_use]
    pub const fn answer(id: u16, status: u16, payload: Vec<u8>) -> Self {
        Self::Answer { id, status, confirm: false, payload }
    }

    /// Size of the payload, in bytes.
    #[must_use]
    pub const fn payload_size(&self) -> usize {
        match self {
            Self::Notice { payload, .. } | Self::Copy { payload, .. } | Self::Answer { payload, .. } => {
                payload.len()
            }
            _ => 0,
        }
    }

    const fn publish_header(&self) -> u8 {
        if matches!(self, Self::Copy { .. }) { PUBLISH | COPY } else { PUBLISH }
    }

    /// The WebSocket message.
    #[must_use]
    pub fn encode(&self, now: u64) -> Vec<u8> {
        let mut out = Vec::with_capacity(64 + self.payload_size());
        let seconds = |time: u64| (time / 1_000) as u32;
        match self {
            Self::Accepted { user, session } => {
                out.put_slice(&[CONNACK, 0, 0]);
                put_text(&mut out, user);
                put_text(&mut out, session);
                out.put_u64(now);
            }
            Self::Refused(status) => out.put_slice(&[CONNACK, 0, *status]),
            Self::Notice { topic, target, payload } | Self::Copy { topic, target, payload } => {
                out.put_u8(self.publish_header());
                out.put_u32(seconds(now));
                put_text(&mut out, topic);
                put_text(&mut out, target);
                // Old versions take any other number for the response to a request.
                out.put_u16(0);
                out.put_slice(payload);
            }
            Self::Published { id, status, time, uid } => {
                out.put_u8(PUBACK);
                out.put_u16(*id);
                out.put_u32(seconds(*time));
                out.put_u16(*status);
                out.put_u16((time % 1_000) as u16);
                put_text(&mut out, uid);
            }
            Self::Answer { id, status, confirm, payload } => {
                out.put_u8(if *confirm { QUERYACK | QOS_1 } else { QUERYACK });
                out.put_u16(*id);
                out.put_u32(seconds(now));
                out.put_u16(*status);
                out.put_slice(payload);
            }
            Self::Pong => out.put_u8(PINGRESP),
            Self::Disconnect(status) => out.put_slice(&[DISCONNECT, 0, *status]),
        }
        out
    }

    /// The form for long polling. Payloads have to be JSON. The next poll confirms an answer.
    #[must_use]
    pub fn to_json(&self, now: u64) -> Value {
        let date = now / 1_000;
        match self {
            Self::Accepted { user, session } => json!({
                "headerCode": CONNACK, "messageId": 0, "status": 0,
                "userId": user, "sessionid": session, "timestamp": now,
            }),
            Self::Refused(status) => json!({ "headerCode": CONNACK, "messageId": 0, "status": status }),
            Self::Notice { topic, target, payload } | Self::Copy { topic, target, payload } => json!({
                "headerCode": self.publish_header(), "messageId": 0, "date": date,
                "topic": topic, "targetId": target, "data": String::from_utf8_lossy(payload),
            }),
            Self::Published { id, status, time, uid } => json!({
                "headerCode": PUBACK, "messageId": id, "status": status, "timestamp": time, "messageUId": uid,
            }),
            Self::Answer { id, status, payload, .. } => json!({
                "headerCode": QUERYACK, "messageId": id, "status": status, "date": date,
                "data": String::from_utf8_lossy(payload),
            }),
            Self::Pong => json!({ "headerCode": PINGRESP, "messageId": 0 }),
            Self::Disconnect(status) => json!({ "headerCode": DISCONNECT, "messageId": 0, "status": status }),
        }
    }
}

fn take_text(bytes: &mut Bytes) -> Result<String, BadFrame> {
    let length = usize::from(bytes.try_get_u16().map_err(|_| BadFrame::Truncated)?);
    let text = bytes.get(..length).ok_or(BadFrame::Truncated)?;
    let text = std::str::from_utf8(text).map_err(|_| BadFrame::NotText)?.to_owned();
    bytes.advance(length);
    Ok(text)
}

/// Texts are ids, or parts of a request line, so their length fits.
fn put_text(out: &mut Vec<u8>, text: &str) {
    out.put_u16(text.len() as u16);
    out.put_slice(text.as_bytes());
}
