//! The conversation list, and read marks.
//!
//! The vendor's list is sorted by time alone, and clients continue after a time. Pinned conversations therefore take their place by time.

use super::{
    amendments,
    frame::Call,
    history::{self, MAX_COUNT},
    link::{Link, Reply, conversation, first_id},
    messages,
    schema::{ListQuery, Relation, Relations, Removal, Removals},
    status::Failure,
};
use hongyan_core::{
    model::{Conversation, MessageId},
    read::{Direction, Listed},
};
use hongyan_edge::protocol::{ClientRequest, Response};
use std::cmp::Reverse;

/// Most conversations in an answer.
const MAX_LISTED: usize = 1_000;
/// Conversations in one read.
const READ: usize = 500;
/// Reads for one answer. Clients that list from the oldest conversation on thus get at most the newest 10,000.
const MAX_READS: usize = 20;
/// Most conversations or messages in a request that changes them.
pub const MAX_CHANGES: usize = 100;

fn time(listed: &Listed) -> i64 {
    listed.last.as_ref().map_or(0, |item| history::time(item))
}

/// Answers a query for conversations, newest first.
pub async fn list(link: &Link, call: &Call) -> Reply {
    let query: ListQuery = link.dialect.decode(&call.payload)?;
    let count = if query.count > 0 { MAX_LISTED.min(query.count as usize) } else { MAX_LISTED };
    let (is_forward, start) = (query.order == 1, query.start_time);
    let is_wanted = |listed: &Listed| {
        listed.last.is_some()
            && messages::is_known(listed.conversation.kind)
            && if is_forward { time(listed) > start } else { start <= 0 || time(listed) < start }
    };
    // The first read is always that of the newest conversations, because only it has the pinned ones.
    let (mut found, mut before, mut more) = (Vec::<Listed>::new(), None, false);
    for _ in 0..MAX_READS {
        let limit = Some(if is_forward { READ } else { READ.min(count + 1) } as u64);
        let request = ClientRequest::Conversations { before, limit, preview: true };
        let Response::Conversations(page) = link.call(request).await? else { return Err(Failure::INTERNAL) };
        found.extend(page.listed.into_iter().filter(is_wanted));
        more = !is_forward && page.next.is_some();
        let Some(next) = page.next else { break };
        let is_complete = |listed: &Listed| time(listed) > messages::time(next);
        if is_forward && messages::time(next) <= start {
            break;
        }
        if !is_forward && found.iter().filter(|listed| is_complete(listed)).count() >= count {
            found.retain(is_complete);
            break;
        }
        before = Some(if is_forward || start <= 0 { next } else { next.min(first_id(start)) });
    }
    found.sort_by_key(|listed| if is_forward { time(listed) } else { -time(listed) });
    let length = history::page_length(&found, count, time);
    more |= length < found.len();
    found.truncate(length);
    let pull_time = found.last().map_or(start, time);
    found.sort_by_key(|listed| Reverse(time(listed)));
    let relation = |listed: &Listed| Relation {
        kind: listed.conversation.kind.number().into(),
        user_id: listed.conversation.target.to_string(),
        msg: listed.last.as_ref().and_then(|item| messages::of_item(link.user(), item)),
        unread_count: listed.unread as i64,
        version_time: time(listed),
    };
    Ok(link.dialect.encode(&Relations {
        info: found.iter().map(relation).collect(),
        is_finished: !more,
        pull_time,
    }))
}

/// Removes the conversation that is the target of the query.
pub async fn remove(link: &Link, call: &Call) -> Reply {
    // The kind is the first or the second field, depending on the version.
    let kind = match link.dialect.decode::<Removal>(&call.payload) {
        Ok(removal) => removal.kind,
        Err(_) => link.dialect.decode::<ListQuery>(&call.payload)?.kind,
    };
    mark_read(link, conversation(kind, &call.target)?, i64::MAX, None, true).await?;
    Ok(Vec::new())
}

pub async fn remove_many(link: &Link, call: &Call) -> Reply {
    let Removals { relation, clean_msg } = link.dialect.decode(&call.payload)?;
    if relation.len() > MAX_CHANGES {
        return Err(Failure::INVALID);
    }
    let all: Result<Vec<_>, _> = relation.iter().map(|of| conversation(of.kind, &of.target_id)).collect();
    for conversation in all? {
        mark_read(link, conversation.clone(), i64::MAX, None, true).await?;
        if clean_msg {
            amendments::clear_until(link, conversation, 0).await?;
        }
    }
    Ok(Vec::new())
}

/// Marks the messages up to `time` as read. The other user of a private conversation gets a receipt for `newest`.
pub async fn mark_read(
    link: &Link,
    conversation: Conversation,
    time: i64,
    newest: Option<MessageId>,
    removed: bool,
) -> Result<(), Failure> {
    // Read marks are vectors. The browser's cursor covers messages with a later time if there are any, so it is used only otherwise.
    let device = link.tap.lock().inbox.device.clone();
    let cursor = device.and_then(|device| device.cursor());
    let last = history::read(link, &conversation, Direction::Before(MessageId::MAX), 1).await?;
    let is_all = last.messages.iter().all(|item| history::time(item) <= time);
    let mut upto = cursor.filter(|_| is_all).unwrap_or_default();
    if !is_all || last.messages.iter().any(|item| !upto.covers(item.id)) {
        let before = Direction::Before(first_id(time.saturating_add(1)));
        for item in history::read(link, &conversation, before, MAX_COUNT).await?.messages {
            upto.add(item.id);
        }
    }
    let kind = conversation.kind;
    let marked = link.call(ClientRequest::Read { conversation, upto, newest, removed }).await;
    marked.map(drop).map_err(|error| Failure::of(&error, kind))
}
