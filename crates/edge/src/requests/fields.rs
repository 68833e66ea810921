//! Checks the fields of requests against the limits of the protocol.

use crate::{
    protocol::{
        NewMessage,
        errors::{ClientError, Code},
    },
    session::{Session, Transport},
};
use hongyan_core::{
    model::{Conversation, Flags, Kind, Marks, UserKey, class_flags},
    replica::Outgoing,
    rights::{Action, Rule},
};
use std::sync::Arc;

/// Longest message class, in bytes.
const MAX_CLASS: usize = 64;
/// Longest text or payload of a notification, and longest explanation of a recall, in bytes.
pub(super) const MAX_PUSH: usize = 4_096;
/// Maximum number of members in a request.
pub(super) const MAX_MEMBERS: usize = 1_000;
/// Longest text to search for, in bytes.
pub(super) const MAX_SEARCH: usize = 64;
/// Soft limit for the size of a page, in bytes: the page ends with the message that exceeds it.
/// `limits.outbox` can lower it.
pub(crate) const PAGE_BYTES: usize = 256 << 10;

/// Checks a client's message, and converts it for the state machine.
pub(super) fn outgoing(session: &Session, message: NewMessage) -> Result<Outgoing, ClientError> {
    let status = message.is_status();
    let Conversation { kind, target } = supported(message.conversation)?;
    if kind == Kind::System {
        return Err(ClientError::new(Code::NotAllowed, "only the server API sends system messages"));
    }
    if !message.only.is_empty() && !kind.has_stored_members() {
        return Err(ClientError::field("to", "is only allowed for groups and discussions"));
    }
    users(session, "to", &message.only, MAX_MEMBERS)?;

    let class = message.class;
    if class.is_empty() || class.len() > MAX_CLASS || class.chars().any(char::is_control) {
        let why = format_args!("must be 1 to {MAX_CLASS} bytes without control characters");
        return Err(ClientError::field("type", why));
    }
    if let Some(push) = &message.push
        && push.text.len().max(push.data.len()).max(push.options.title.len()) > MAX_PUSH
    {
        let why = format_args!("has a title, text or data of more than {MAX_PUSH} bytes");
        return Err(ClientError::field("push", why));
    }

    // The message's class gives the defaults for the flags that the client has not set.
    let defaults = class_flags(&class);
    let flags = Flags::default()
        .with(Flags::COUNTED, !status && message.counted.unwrap_or(defaults.counted))
        .with(Flags::STORED, !status && message.stored.unwrap_or(defaults.stored))
        .with(Flags::STATUS, status)
        .with(Flags::MENTIONED, message.mentioned);
    // Chat pages show a streamed message in its full height, so only a session that may stream can set this
    // mark.
    let streamed = message.streamed && session.rights().may(Action::Guarded(Rule::Streams));
    let marks = Marks { streamed, keeps_last: message.keeps_last, ..Marks::of_client(&class) };

    // A client repeats a whole HTTP request if the response is lost. Its message can therefore be a
    // repetition without saying so, unless its id is certainly new.
    let may_be_repeated = match session.client.transport {
        Transport::WebSocket => false,
        Transport::Polling => !session.record_message_id(message.cid),
        Transport::Single => true,
    };

    Ok(Outgoing {
        cid: message.cid,
        kind,
        to: target,
        marks,
        class,
        content: message.content,
        flags,
        push: message.push,
        only: message.only.into(),
        check_allowed: true,
        again: may_be_repeated || message.again,
        follows: message.follows,
    })
}

/// How many rows a page of a list has.
#[derive(Clone, Copy)]
pub(super) struct PageSizes {
    /// Without a `limit` in the request.
    pub default: usize,
    /// The largest `limit`.
    pub max: usize,
}

/// Checks the `limit` of a request for a page.
pub(super) fn page_size(limit: Option<u64>, sizes: PageSizes) -> Result<usize, ClientError> {
    let PageSizes { default, max } = sizes;
    match limit {
        None => Ok(default),
        Some(limit) if (1..=max as u64).contains(&limit) => Ok(limit as usize),
        Some(_) => Err(ClientError::field("limit", format_args!("must be 1 to {max}"))),
    }
}

/// Checks the `limit` of a request for which an empty page is useful, too.
pub(super) fn page_size_or_zero(limit: Option<u64>, sizes: PageSizes) -> Result<usize, ClientError> {
    if limit == Some(0) { Ok(0) } else { page_size(limit, sizes) }
}

/// Checks that the server supports this kind of conversation.
pub(super) fn supported(conversation: Conversation) -> Result<Conversation, ClientError> {
    if conversation.kind != Kind::CustomerService {
        return Ok(conversation);
    }
    let why = format!("conversation kind {} is not supported yet", conversation.kind.number());
    Err(ClientError::new(Code::NotSupported, why))
}

/// Checks that a conversation appears in the conversation list.
pub(super) fn listed(conversation: Conversation) -> Result<Conversation, ClientError> {
    match supported(conversation)? {
        Conversation { kind: Kind::Chatroom, .. } => {
            Err(ClientError::new(Code::NotSupported, "chatrooms are not in the conversation list"))
        }
        conversation => Ok(conversation),
    }
}

/// Checks a list of user ids.
pub(super) fn users(
    session: &Session,
    field: &str,
    ids: &[Arc<str>],
    max: usize,
) -> Result<Vec<UserKey>, ClientError> {
    if ids.len() > max {
        return Err(ClientError::field(field, format_args!("has more than {max} ids")));
    }

    ids.iter()
        .map(|id| session.client.user.sibling(id).map_err(|bad| ClientError::field(field, bad)))
        .collect()
}
