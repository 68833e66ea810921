//! Messages, recalls and receipts that a client sends.
//!
//! A request of the vendor's protocol is a *call*, and [`Up`] is the message in it.
//!
//! Clients have no ids for messages, so the server chooses them. Receipts also mark the conversation as read,
//! so that unread counts, push and native clients know of them.

use super::{
    adapter::Task,
    amendments,
    conversations::mark_read,
    frame::{Call, Outgoing},
    history,
    link::{Link, Pending, conversation},
    messages::{self, EXPANSION, GROUP_RECEIPT, KEEPS_LAST, READ_ELSEWHERE, RECEIPT},
    receipts,
    schema::Up,
    status::Failure,
};
use futures_util::FutureExt as _;
use hongyan_core::{
    log::{Amend, RecallMarks},
    model::{Content, Conversation, Kind, MessageId, Push, PushOptions, Timestamp},
    replica::Answer,
};
use hongyan_edge::{
    protocol::{ClientRequest, MessageRequest, NewMessage, Response},
    requests,
};
use serde_json::Value;

// Flags of `Up::session_id`.
const STORED: i32 = 1;
const COUNTED: i32 = 2;
const MENTIONED: i32 = 4;
const SILENT: i32 = 32;
/// The time of an id is at most this far ahead of the clock, in milliseconds.
const MAX_AHEAD: u64 = 1_000;

/// The id and the time of what was sent.
type Sent = Result<(MessageId, i64), Failure>;

/// A message that a client wants to send.
pub struct Draft {
    pub to: Conversation,
    /// The message in the vendor's form.
    pub up: Up,
    /// Whether it is a status message, which is not stored and reaches only connected users.
    pub is_status: bool,
}

/// What the response to a call needs.
#[derive(Clone, Copy)]
struct Responder {
    /// The number of the call. With 0, the client wants no response.
    call: u16,
    /// When the call arrived, in milliseconds since 1970.
    now: i64,
}

impl Responder {
    /// A task that waits for the result of the call, and responds.
    fn task(self, result: impl Future<Output = Sent> + Send + 'static) -> Task {
        result.map(move |sent| self.response(sent)).boxed()
    }

    fn response(self, sent: Sent) -> Option<Outgoing> {
        let (status, time, uid) = match sent {
            Ok((uid, time)) => (0, time, uid.to_string()),
            Err(Failure(status)) => (status, self.now, String::new()),
        };
        (self.call != 0).then_some(Outgoing::Published { id: self.call, status, time: time as u64, uid })
    }
}

/// Passes a message on, in the order of the calls. The task waits for the result. `random` is for the id of
/// the message.
pub async fn publish(link: &Link, call: Call, random: u64) -> Task {
    let responder = Responder { call: call.id, now: link.now() };
    dispatch(link.clone(), call, random, responder).await.unwrap_or_else(|failure| {
        // A native request would have charged the frame to the user's rate limit. None was made, so charge it
        // here.
        requests::process_control(&link.session, 0);
        responder.task(std::future::ready(Err(failure)))
    })
}

/// Begins what a call asks for. After an error, no request has been made.
async fn dispatch(link: Link, call: Call, random: u64, responder: Responder) -> Result<Task, Failure> {
    if call.topic == "recallMsg" {
        let up = link.dialect.decode(&call.payload)?;
        return Ok(responder.task(async move { recall(&link, &up).await }));
    }
    if call.topic == "sendMsgRead" {
        requests::process_control(&link.session, 0);
        let id = new_id(&link, random);
        return Ok(
            responder.task(async move { receipts::mark(&link, &call).await.map(|()| (id, responder.now)) })
        );
    }

    let draft = parse(&link, &call)?;
    if draft.up.classname == READ_ELSEWHERE {
        // This message tells the user's other devices what was read. It is not sent, because they get the
        // read mark instead.
        let id = new_id(&link, random);
        let Draft { to, up, .. } = draft;
        let time = what_was_read(&up).map_or(responder.now, |(time, _)| time);
        return Ok(responder
            .task(async move { mark_read(&link, to, time, None).await.map(|()| (id, responder.now)) }));
    }
    if draft.up.classname == EXPANSION {
        return expand(link, draft.to, &draft.up, random, responder).await;
    }

    send_message(link, draft, random, responder).await
}

/// Changes the expansion of an earlier message.
async fn expand(
    link: Link,
    to: Conversation,
    up: &Up,
    random: u64,
    responder: Responder,
) -> Result<Task, Failure> {
    let (message, keys) = amendments::parse_command(&up.content)?;
    // The id is looked up before the task starts, so that changes keep their order.
    let message = link.message_id(&to, &message).await?.ok_or(Failure::NO_MESSAGE_TO_EXPAND)?;

    let id = new_id(&link, random);
    let outcome = async move {
        amendments::amend(&link, to, Some(message), Amend::Expansion(keys)).await?;
        Ok((id, responder.now))
    };
    Ok(responder.task(outcome))
}

/// Sends a message. Its initial expansion follows, and after a receipt, the read mark.
async fn send_message(link: Link, draft: Draft, random: u64, responder: Responder) -> Result<Task, Failure> {
    let up = &draft.up;
    let is_receipt = matches!(&*up.classname, RECEIPT | GROUP_RECEIPT);
    let read = if is_receipt { what_was_read(up) } else { None };
    let is_stored = !draft.is_status && up.session_id & STORED != 0;
    let expansion = amendments::parse_initial(&link, &up.extra_content)?;

    let to = draft.to.clone();
    let pending = start(&link, draft, random).await?;
    let outcome = async move {
        let sent = finish(pending, to.kind).await;
        // Set the read mark even if the receipt is refused. A failure to set it is not reported.
        if let Some((read_until, newest)) = read {
            let _ = Box::pin(mark_read(&link, to.clone(), read_until, newest)).await;
        }

        let (id, time) = sent?;
        if is_stored && let Some(keys) = expansion {
            Box::pin(amendments::amend(&link, to, Some(id), Amend::Expansion(keys))).await?;
        }
        Ok((id, time))
    };
    Ok(responder.task(outcome))
}

/// The topic tells the kind of the conversation, and whether it is a status message.
fn parse(link: &Link, call: &Call) -> Result<Draft, Failure> {
    let kind = match &*call.topic {
        "ppMsgP" | "ppMsgS" => Kind::Private,
        "pgMsgP" | "pgMsgS" => Kind::Group,
        "chatMsg" | "chatMsgS" => Kind::Chatroom,
        "pbMsgP" => Kind::System,
        _ => return Err(Failure::NOT_SUPPORTED),
    };
    let up: Up = link.dialect.decode(&call.payload)?;
    if !up.bus_channel.is_empty() {
        return Err(Failure::NOT_SUPPORTED);
    }
    let to = conversation(kind.number().into(), &call.target)?;
    Ok(Draft { to, up, is_status: call.topic.ends_with('S') })
}

/// The time up to which a receipt says that messages were read, and the message that it names in a private
/// conversation.
fn what_was_read(up: &Up) -> Option<(i64, Option<MessageId>)> {
    let content = hongyan_core::model::json::parse(&up.content).ok()?;
    let id = |value: &Value| value.as_str()?.parse::<MessageId>().ok();
    if up.classname == GROUP_RECEIPT {
        let lists = content["receiptMessageDic"].as_object()?.values().filter_map(Value::as_array);
        return Some((messages::time(lists.flatten().filter_map(id).max()?), None));
    }
    let newest = id(&content["messageUId"]);
    Some((content["lastMessageSendTime"].as_i64().or(newest.map(messages::time))?, newest))
}

/// An id that is later than those of the messages that the client has, so that histories keep their order.
fn new_id(link: &Link, random: u64) -> MessageId {
    let now = link.now() as u64;
    let mut state = link.tap.lock();
    state.newest = (state.newest + 1).clamp(now, now + MAX_AHEAD);
    MessageId(random.into()).with_time(Timestamp::from_millis(state.newest))
}

/// Sends a message. [`finish`] waits for the result.
pub async fn start(link: &Link, draft: Draft, random: u64) -> Result<Pending, Failure> {
    let limit = link.session.edge.config.limits.content;
    let content = Content::from_text(&draft.up.content, limit).map_err(|_| Failure::TOO_LARGE)?;

    let cid = new_id(link, random);
    if !draft.is_status && draft.to.kind != Kind::Chatroom {
        remember_own(link, &draft, cid);
    }
    Ok(link.start(ClientRequest::Messages(MessageRequest::Send(native_message(draft, cid, content)))).await)
}

/// Notes that the client already has its own message, so that a catch-up does not deliver it again. With the
/// receipts of version 4, also watches for its readers.
fn remember_own(link: &Link, draft: &Draft, cid: MessageId) {
    let id = MessageId::of(link.user(), cid);
    let mut state = link.tap.lock();
    state.inbox.remember(draft.to.id(link.user()), id);
    if link.dialect.receipts_v4 && draft.up.session_id & STORED != 0 {
        state.watched.add(&draft.to, id);
    }
}

/// The message as a native client would send it. `cid` is the id that such a client would choose.
fn native_message(Draft { to, up, is_status }: Draft, cid: MessageId, content: Content) -> NewMessage {
    let options =
        PushOptions { disabled: up.session_id & SILENT != 0, title: up.push_ext.unwrap_or_default().title };
    let push = Push { text: up.push_text, data: up.app_data, options };
    let receivers: &[String] = if to.kind == Kind::Private { &[] } else { &up.user_id };
    let only = receivers.iter().map(|user| user.as_str().into()).collect();

    NewMessage {
        cid,
        conversation: to,
        class: up.classname.into(),
        counted: Some(up.session_id & COUNTED != 0),
        stored: Some(up.session_id & STORED != 0),
        status: is_status.then_some(true),
        mentioned: up.session_id & MENTIONED != 0,
        streamed: false,
        keeps_last: up.option_bits & KEEPS_LAST != 0,
        content,
        push: (push != Push::default()).then(|| Box::new(push)),
        only,
        again: false,
        follows: None,
    }
}

/// Waits until a message is accepted.
pub async fn finish(pending: Pending, kind: Kind) -> Sent {
    match pending.response().await.map_err(|error| Failure::of(&error, kind))? {
        Response::Answer(Answer::Sent { id, .. } | Answer::Discarded { id, .. }) => {
            Ok((id, messages::time(id)))
        }
        _ => Err(Failure::INTERNAL),
    }
}

async fn recall(link: &Link, up: &Up) -> Sent {
    requests::process_control(&link.session, 0);
    let content = hongyan_core::model::json::parse(&up.content).map_err(|_| Failure::NO_MESSAGE_TO_RECALL)?;
    let text = |key: &str| content[key].as_str().unwrap_or_default();
    let kind = content["conversationType"].as_i64().and_then(|kind| kind.try_into().ok());
    let conversation = conversation(kind.unwrap_or_default(), text("targetId"))?;

    let _turn = link.tap.queries.acquire().await;
    let id =
        link.message_id(&conversation, text("messageUId")).await?.ok_or(Failure::NO_MESSAGE_TO_RECALL)?;
    // A native recall names `cid`, the id that the sender has chosen. The client does not know it, so it is
    // read from the stored message.
    let item = history::find(link, &conversation, id).await?.ok_or(Failure::NO_MESSAGE_TO_RECALL)?;
    let message =
        item.message().filter(|message| message.from == *link.user()).ok_or(Failure::NOT_THE_SENDER)?;

    let kind = conversation.kind;
    let extra = text("extra").into();
    let marks = RecallMarks {
        admin: false,
        delete: content["isDelete"] == true,
        keeps_last: up.option_bits & KEEPS_LAST != 0,
    };
    let recall = MessageRequest::Recall { conversation, cid: message.cid, extra, marks };
    link.call(ClientRequest::Messages(recall)).await.map_err(|error| Failure::of(&error, kind))?;
    link.tap.lock().inbox.remember(item.concerned().conversation, messages::recall_id(id));
    Ok((messages::recall_id(id), link.now()))
}
