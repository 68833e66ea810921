//! A message as a line of a log. The fields are those of RongCloud's logs.

use hongyan_api_framework::time::datetime;
use hongyan_core::{log::Item, model::Flags};
use serde::Serialize;
use serde_json::value::RawValue;
use std::sync::Arc;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Line<'a> {
    app_id: &'a str,
    from_user_id: &'a str,
    target_id: &'a str,
    target_type: u8,
    #[serde(rename = "GroupId")]
    group_id: &'a str,
    classname: &'a str,
    content: Option<&'a RawValue>,
    #[serde(skip_serializing_if = "Option::is_none")]
    plain_text: Option<String>,
    date_time: String,
    timestamp: u64,
    #[serde(rename = "msgUID")]
    id: String,
    source: &'static str,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    group_user_ids: &'a [Arc<str>],
}

/// Appends the line of a message. `offset` is the time zone in minutes east of UTC.
pub(super) fn write(out: &mut Vec<u8>, item: &Item, offset: i32) {
    let Some(message) = item.message() else { return };
    let line = Line {
        app_id: message.from.app(),
        from_user_id: message.from.id(),
        target_id: &message.to,
        target_type: message.kind.number(),
        group_id: if message.kind.is_between_two() { "" } else { &message.to },
        classname: &message.class,
        content: serde_json::from_slice(message.content.json()).ok(),
        plain_text: hongyan_plain::text(message, &message.content),
        date_time: format!("{}.{:03}", datetime(message.at, offset), message.at.millis() % 1_000),
        timestamp: message.at.millis(),
        id: item.concerned().message.to_string(),
        source: if message.flags.has(Flags::FROM_SERVER) { "Server" } else { "Websocket" },
        group_user_ids: &message.only,
    };
    let start = out.len();
    let written = serde_json::to_writer(&mut *out, &line);
    debug_assert!(written.is_ok(), "writing to a vector cannot fail");
    // A content can have line breaks between its JSON tokens. They become spaces, so that a message stays on
    // one line.
    for byte in out[start..].iter_mut().filter(|byte| matches!(**byte, b'\n' | b'\r')) {
        *byte = b' ';
    }
    out.push(b'\n');
}
