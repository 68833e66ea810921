//! Streamed messages, such as the answers of language models. The calls for one stream can go to different
//! nodes.
//!
//! A back end opens a stream, appends numbered pieces of text, and finishes it. Only then is the message
//! stored.

use super::{Receivers, direct};
use crate::{context::Context, plain::messages::cards::NewCard};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::{ApiError, Code},
    parameter::{Number, Text},
    reply::Fields,
    sending::{
        batch::{Attempt, Batch, Message},
        message_parameters::{ConversationType, MessageUid},
    },
};
use hongyan_core::{
    model::{Kind, MessageId, UserKey},
    replica::{NewPiece, Outgoing, Piece, Refused, Request},
};
use hongyan_hub::{Hub, streams};
use std::{sync::Arc, time::Duration};

/// Longest piece, in characters. The whole text is limited by `limits.content`.
const MAX_PIECE: usize = 1 << 20;
/// How often a call tries while the previous piece is missing. That piece may still be on its way from
/// another node.
const MAX_ATTEMPTS: usize = 100;
const RETRY_PAUSE: Duration = Duration::from_millis(20);

/// The number of an appended piece. The limit leaves room for the 1 that `Context::piece` adds.
type Seq = Number<1, { u32::MAX as u64 - 1 }>;

/// Repeats an attempt while an earlier piece is missing.
async fn in_order<T, F: Future<Output = Result<T, Refused>>>(
    hub: &Hub,
    attempt: impl Fn() -> F,
) -> Result<T, ApiError> {
    for _ in 0..MAX_ATTEMPTS {
        match attempt().await {
            Err(Refused::OutOfOrder) => tokio::time::sleep(RETRY_PAUSE).await,
            result => return Ok(result?),
        }
    }

    // The piece has not arrived. That is the caller's mistake only if all nodes are linked.
    if hub.unlinked().await.is_some_and(|nodes| !nodes.is_empty()) {
        let text = "this node lacks the stream or an earlier piece, which a node that is not linked may \
            have. Try again.";
        return Err(ApiError::new(Code::Internal, text));
    }
    Err(ApiError::parameter(
        "messageUID",
        "is not an open stream of fromUserId, or the piece before seq is missing",
    ))
}

fn stream_id(uid: &MessageUid) -> Result<MessageId, ApiError> {
    uid.0.ok_or_else(|| ApiError::parameter("messageUID", "is not the id of a stream"))
}

impl Context {
    /// Adds a piece of text to the stream `id`.
    ///
    /// * `message`: the message that the stream becomes. Only the piece that opens the stream has it.
    /// * `seq`: the number of the piece as back ends count: 0 opens the stream, and 1 is the first appended
    ///   text. The state machine counts from 1, so its numbers are one higher.
    async fn piece(
        &self,
        from: &UserKey,
        id: MessageId,
        message: Option<Outgoing>,
        seq: u64,
        text: Arc<str>,
    ) -> Result<(), ApiError> {
        let max_content = self.options.max_content.saturating_sub(streams::OVERHEAD);
        let piece = NewPiece { id, message, seq: seq as u32 + 1, text, whole: false, max_content };
        in_order(&self.hub, || self.hub.call(from.clone(), Request::Piece(Box::new(piece.clone()))))
            .await
            .map(drop)
    }
}

call! {
    /// Opens a streamed message. Devices that support streams see its text grow. All others, webhooks and
    /// push get one ordinary message when it is finished. After 30 s without a call, the server finishes it
    /// with the text so far.
    Open("message/stream/open") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// The kind of the conversation: 1 private, 2 discussion, 3 group, 6 system.
        kind: ConversationType = "conversationType",
        /// The receiving user or group.
        to: UserKey = "targetId",
        /// The message. Its content is a JSON object, whose field `content` takes the text, such as
        /// `{"content":""}`.
        message: Message,
        /// In a group or discussion: only these members get it.
        receivers: Receivers = "toUserId",
    }
    response: { "messageUID": String }
    example: r#"{"messageUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH"}"#
}

impl Open {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let kind = self.kind.0.filter(|kind| *kind != Kind::Chatroom);
        let kind = kind.ok_or_else(|| ApiError::parameter("conversationType", "must be 1, 2, 3 or 6"))?;
        let kind = context.conversation(kind, &self.to).await?.kind;

        let mut batch = self.message.batch(kind, self.from, vec![self.to]);
        if !kind.is_between_two() {
            batch = direct(batch, self.receivers)?;
        }
        let text = streams::text(&batch.content).ok_or_else(|| {
            ApiError::parameter("content", "must be a JSON object whose field content is a text")
        })?;
        check_options(&batch)?;

        let cid = context.hub.new_id();
        let Some((from, Request::Send(mut message))) = batch.requests(&[cid], Attempt::First).pop() else {
            return Err(ApiError::internal());
        };
        // The initial text becomes the first piece.
        message.content = streams::content(&message.content, "", streams::Completion::Normal);

        let id = MessageId::of(&from, cid);
        context.piece(&from, id, Some(message), 0, text.into()).await?;
        Ok(Fields::none().with("messageUID", id.to_string()))
    }
}

/// Refuses the options of messages that streams lack.
fn check_options(batch: &Batch) -> Result<(), ApiError> {
    if batch.key.is_some() {
        return Err(ApiError::parameter(
            "msgRandom",
            "is not supported here. A stream without text leaves no message",
        ));
    }
    if batch.locked {
        return Err(ApiError::parameter(
            "locked",
            "is not supported here. Lock the finished message with an edit",
        ));
    }
    Ok(())
}

call! {
    /// Appends text to a streamed message. It is not on disk until the message is finished.
    Append("message/stream/append") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// From the response to `message/stream/open`.
        id: MessageUid = "messageUID",
        /// Counts the calls from 1. A call that is repeated has no effect.
        seq: Seq = "seq",
        /// The text. Without it, the call only keeps the stream open.
        text: Option<Text<MAX_PIECE>> = "text",
    }
    response: {}
}

impl Append {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let text = self.text.map_or_default(|text| text.0);
        context.piece(&self.from, stream_id(&self.id)?, None, self.seq.0, text).await?;
        Ok(Fields::none())
    }
}

call! {
    /// Finishes a streamed message, and stores it. The call can be repeated for two minutes.
    Finish("message/stream/finish") {
        /// The sender.
        from: UserKey = "fromUserId",
        /// From the response to `message/stream/open`.
        id: MessageUid = "messageUID",
        /// `seq` of the last call of `message/stream/append`, or 0 if there was none.
        seq: Number<0, { u32::MAX as u64 - 1 }> = "seq",
        /// A card for the finished text, as in `api/messages/send`.
        card: Option<NewCard> = "card",
    }
    response: {}
}

impl Finish {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let id = stream_id(&self.id)?;
        let complete = || async {
            let stream = streams::find(&context.hub, &self.from, id).await?;

            // The stream's numbers are one higher than the back end's, so an equal number means that the last
            // piece is missing.
            let lacks_pieces = |stream: &Piece| u64::from(stream.seq) <= self.seq.0;
            if stream.as_ref().is_some_and(lacks_pieces) { Err(Refused::OutOfOrder) } else { Ok(stream) }
        };
        let stream = in_order(&context.hub, complete).await?;

        if let Some((from, mut message)) =
            stream.and_then(|stream| streams::message(&stream, streams::Completion::Normal))
        {
            if let Some(card) = &self.card {
                card.add_to(&context, &from, &mut message).await?;
            }
            context.call(from, Request::Send(message)).await?;
        }
        Ok(Fields::none())
    }
}
