//! Turns streamed text into messages, and ends the streams whose writers have gone. The state machine keeps
//! the text (`crates/core/src/replica/messages/streamed.rs`).
//!
//! A *stream* is a message whose text arrives in pieces, such as the answer of a bot. Its *template* is the
//! JSON content with which it has begun, and its *head* is its message without the streamed text. A stream
//! ends when an ordinary message with its id is stored. The `Piece` in an answer of the state machine stands
//! for a whole stream, with all its text so far.

use crate::Hub;
use hongyan_core::{
    model::{Content, INTERRUPTED, Marks, MessageId, UserKey},
    replica::{Abandoned, Answer, Outgoing, Piece, Refused, Request},
};
use serde_json::value::RawValue;
use std::{collections::BTreeMap, time::Duration};

/// Time between two searches for abandoned streams.
const SEARCH_INTERVAL: Duration = Duration::from_secs(2);
/// Bytes that [`content`] adds to the template and the text, at most.
pub const OVERHEAD: usize = INTERRUPTED.len() + r#""content":"","#.len();

/// Whether a content tells its readers that the text was cut short.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Completion {
    /// The writer has finished the text, or is still writing it.
    Normal,
    /// The writer has gone. The content gets the field `interrupted`.
    Interrupted,
}

/// The fields of a content other than `content`, which is its text, and `interrupted`. `None` if it is not a
/// JSON object.
fn fields(template: &Content) -> Option<BTreeMap<String, &RawValue>> {
    let mut fields: BTreeMap<String, &RawValue> = serde_json::from_slice(template.json()).ok()?;
    fields.retain(|name, _| name != "content" && name != "interrupted");
    Some(fields)
}

/// The text in a content. `None` if the content cannot take streamed text.
#[must_use]
pub fn text(content: &Content) -> Option<String> {
    let fields: BTreeMap<String, &RawValue> = serde_json::from_slice(content.json()).ok()?;
    fields.get("content").map_or_else(|| Some(String::new()), |text| serde_json::from_str(text.get()).ok())
}

/// The template with `text` as its field `content`.
#[must_use]
pub fn content(template: &Content, text: &str, completion: Completion) -> Content {
    let mut json = String::from(match completion {
        Completion::Normal => "{",
        // `INTERRUPTED` includes the opening brace. Such a message is recognised by this prefix.
        Completion::Interrupted => INTERRUPTED,
    });
    json.push_str(&format!(r#""content":{}"#, serde_json::Value::from(text)));
    for (name, value) in fields(template).unwrap_or_default() {
        json.push_str(&format!(",{}:{}", serde_json::Value::from(name), value.get()));
    }
    json.push('}');
    Content::trusted(json.into())
}

/// The sender of a stream and the message that ends it. `None` if the piece lacks the head of the stream.
#[must_use]
pub fn message(stream: &Piece, completion: Completion) -> Option<(UserKey, Outgoing)> {
    let head = stream.head.as_deref()?;
    let message = Outgoing {
        cid: head.cid,
        kind: head.kind,
        to: head.to.clone(),
        class: head.class.clone(),
        content: content(&head.content, &stream.text, completion),
        flags: head.flags,
        push: head.push.clone(),
        only: head.only.clone(),
        marks: Marks { streamed: true, ..head.marks.clone() },
        check_allowed: false,
        // The message may have been sent before.
        again: true,
        follows: None,
    };
    Some((head.from.clone(), message))
}

/// One of the user's open streams, with its whole text. `None` if its writer has just finished it.
pub async fn find(hub: &Hub, user: &UserKey, id: MessageId) -> Result<Option<Piece>, Refused> {
    Ok(match hub.call(user.clone(), Request::Streamed(id)).await? {
        Answer::Streams(mut streams) => streams.pop(),
        _ => None,
    })
}

/// Stores the text of abandoned streams. Streams without text leave no message.
pub async fn end_abandoned(hub: &Hub, which: Abandoned) {
    let Ok(Answer::Streams(streams)) = hub.call(UserKey::of_cluster(), Request::Abandoned(which)).await
    else {
        return;
    };

    let with_text = streams.iter().filter(|stream| !stream.text.is_empty());
    let messages = with_text.filter_map(|stream| message(stream, Completion::Interrupted));
    // If this fails, the next search finds the stream again.
    hub.call_all(messages.map(|(from, message)| (from, Request::Send(message))).collect()).await;
}

/// Ends abandoned streams. Never returns.
pub async fn run(hub: Hub) {
    let job = hub.jobs().register("abandoned_streams");
    loop {
        let run = job.due(SEARCH_INTERVAL).await;
        end_abandoned(&hub, Abandoned::Overdue).await;
        run.succeed();
    }
}
