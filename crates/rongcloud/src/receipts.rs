//! Read receipts that the server makes up, as opposed to those that clients send as messages: the receipts
//! that a new browser has missed, and those of *version 4*, the form that the vendor's Global UIKit uses.
//!
//! All of them are derived from read marks, so they also count what native clients have read. Senders do not
//! receive the read marks of a group. A session therefore watches its newest own messages, and counts their
//! readers again when a member has read the group.

use super::{
    conversations::{MAX_CHANGES, mark_read},
    dialect::Dialect,
    frame::{Call, Outgoing},
    link::{Link, Reply, conversation},
    lists::MAX_LISTED,
    messages::{self, OWN, READ_ELSEWHERE, READ_STATE, RECEIPT, RECEIVED},
    schema::{
        Down, ReadCount, ReadCounts, ReadCountsQuery, ReadTime, Reader, ReaderList, ReadersQuery, Receipt,
    },
    status::Failure,
};
use hongyan_core::{
    log::Item,
    model::{Conversation, Kind, MessageId, UserKey, json::parse},
    read::{self, ListRequest, Readers, View},
    store::StoreError,
};
use hongyan_edge::{protocol::errors::Code, requests::readers_of};
use serde_json::json;
use std::{
    collections::{BTreeSet, VecDeque},
    sync::Arc,
    time::Duration,
};

/// Messages that a session watches.
const MAX_WATCHED: usize = 100;
/// The pause after the readers of a group's messages were counted.
const PAUSE: Duration = Duration::from_millis(500);
/// The additional pause for each member of that group.
const PAUSE_PER_MEMBER: Duration = Duration::from_millis(3);

/// The newest receipt of each private conversation, for a browser whose catch-up has none.
pub fn missed(view: View<'_>, user: &UserKey) -> Result<Vec<Down>, StoreError> {
    let request = ListRequest { before: MessageId::MAX, limit: MAX_LISTED, bytes: usize::MAX, preview: true };
    let mut all = read::conversation_page(view, user, request, &mut None)?.listed;
    let is_with_other = |conversation: &Conversation| {
        conversation.kind == Kind::Private && *conversation.target != *user.id()
    };
    all.retain(|listed| is_with_other(&listed.conversation) && listed.receipt != MessageId::default());
    let receipt = |listed: read::Listed| {
        messages::receipt(user, &listed.conversation.target, listed.receipt, messages::time(listed.receipt))
    };
    Ok(all.into_iter().map(receipt).collect())
}

/// Marks a conversation as read up to a message, as a receipt of version 4 asks.
pub async fn mark(link: &Link, call: &Call) -> Result<(), Failure> {
    let _turn = link.tap.queries.acquire().await;
    let Receipt { target_id, kind, end_msg_id } = link.dialect.decode(&call.payload)?;
    let conversation = conversation(kind, &target_id)?;
    let newest = link.message_id(&conversation, &end_msg_id).await?.ok_or(Failure::INVALID)?;
    mark_read(link, conversation, messages::time(newest), Some(newest)).await
}

/// Adds the forms of version 4 to a page of new messages. Returns the frames that have to follow the page.
pub fn add_v4(list: &mut Vec<Down>, dialect: Dialect) -> Vec<Outgoing> {
    let receipts: Vec<_> = list.iter().filter_map(private_v4).collect();
    let target =
        |down: &Down| if down.group_id.is_empty() { &down.from_user_id } else { &down.group_id }.clone();

    // The user's own read mark becomes a frame `updRTime`, which resets the unread count. It is therefore
    // sent only if the page has no later mark or incoming message of its conversation. The page is walked
    // backwards, and `later` has the conversations in which one was seen.
    let mut later = BTreeSet::new();
    let mut frames = Vec::new();
    for down in list.iter().rev() {
        let is_mark = down.classname == READ_ELSEWHERE;
        let may_count = down.direction != OWN && down.classname != RECEIPT;
        let is_last = (is_mark || may_count) && later.insert((down.kind, target(down)));
        if is_mark && is_last {
            let read = ReadTime { kind: down.kind, msg_time: down.data_time, channel_id: target(down) };
            frames.push(Outgoing::Copy {
                topic: "updRTime",
                target: target(down),
                payload: dialect.encode(&read),
            });
            // Clients act on the copy only when this frame follows.
            frames.push(Outgoing::Published {
                id: 0,
                status: 0,
                time: down.data_time as u64,
                uid: String::new(),
            });
        }
    }
    list.extend(receipts);
    frames
}

/// The form of version 4, if this is the receipt of another user.
fn private_v4(down: &Down) -> Option<Down> {
    if down.classname != RECEIPT || down.direction != RECEIVED || !down.group_id.is_empty() {
        return None;
    }
    let time = parse(&down.content).ok()?["lastMessageSendTime"].as_i64()?;
    let content = json!({ "endMsgTime": time }).to_string();
    Some(Down { classname: READ_STATE.into(), content, msg_id: format!("{}-4", down.msg_id), ..down.clone() })
}

fn group(id: Arc<str>) -> Conversation {
    Conversation { kind: Kind::Group, target: id }
}

/// Answers who has read a message of the group that is the target of the query.
pub async fn readers(link: &Link, call: &Call) -> Reply {
    let ReadersQuery { msg_id } = link.dialect.decode(&call.payload)?;
    let conversation = conversation(Kind::Group.number().into(), &call.target)?;
    link.admit(0)?;
    let id = link.message_id(&conversation, &msg_id).await?.ok_or(Failure::INVALID)?;
    let Readers { users, total } = readers_of(&link.session, &conversation, vec![id]).await?.remove(0)?;
    let list: Vec<_> = users
        .iter()
        .map(|(user, at)| Reader { receipt_time: at.millis() as i64, user_id: user.to_string() })
        .collect();
    Ok(link.dialect.encode(&ReaderList { num: total as i32, read_cnt: list.len() as i32, list }))
}

/// Answers how many members have read messages of that group. Omits messages that are unknown or not the
/// user's.
pub async fn counts(link: &Link, call: &Call) -> Reply {
    let ReadCountsQuery { msg_id } = link.dialect.decode(&call.payload)?;
    if msg_id.len() > MAX_CHANGES {
        return Err(Failure::INVALID);
    }
    let conversation = conversation(Kind::Group.number().into(), &call.target)?;
    link.admit(0)?;

    let named = resolve_ids(link, &conversation, msg_id).await?;
    let ids: Vec<_> = named.iter().map(|(_, id)| *id).collect();
    // The messages are watched before the count, so that a member who reads one meanwhile is not missed.
    for id in &ids {
        link.tap.lock().watched.add(&conversation, *id);
    }
    let counted = readers_of(&link.session, &conversation, ids).await?;

    let mut result = Vec::new();
    for ((msg_id, id), readers) in named.into_iter().zip(counted) {
        match readers {
            Ok(readers) => {
                link.tap.lock().watched.update(&conversation.target, id, &readers);
                result.push(ReadCount { msg_id, cnt: readers.users.len() as i32, tmn: readers.total as i32 });
            }
            Err(error) if error.code == Code::NotSupported => return Err(error.into()),
            Err(_) => {}
        }
    }
    Ok(link.dialect.encode(&ReadCounts { result }))
}

/// The known ones of the messages that a client has named, each with that name and its id.
async fn resolve_ids(
    link: &Link,
    conversation: &Conversation,
    names: Vec<String>,
) -> Result<Vec<(String, MessageId)>, Failure> {
    let mut named = Vec::new();
    for name in names {
        if let Some(id) = link.message_id(conversation, &name).await? {
            named.push((name, id));
        }
    }
    Ok(named)
}

/// Tells a client who has read its own messages on a page of a group's history. Global UIKit asks for the
/// readers itself only if the page is full.
pub fn report_readers(link: &Link, conversation: &Conversation, page: &[Arc<Item>]) {
    if !link.dialect.receipts_v4 || conversation.kind != Kind::Group {
        return;
    }
    let watched = &mut link.tap.lock().watched;
    for item in page.iter().filter(|item| item.message().is_some_and(|message| message.from == *link.user()))
    {
        watched.renew(conversation, item.concerned().message);
    }
    if watched.note_reads(|group| *group == *conversation.target) {
        link.session.waker.wake();
    }
}

/// Tells the client of the watched messages that have new readers. One such task runs per session.
pub async fn recount(link: Link) {
    loop {
        let next = link.tap.lock().watched.next_due();
        let Some((target, ids)) = next else { return };
        let conversation = group(target);
        // After a failure, the next reader causes another count.
        let counted = readers_of(&link.session, &conversation, ids.clone()).await.unwrap_or_default();
        let mut members = 0;
        for (id, readers) in ids.into_iter().zip(counted) {
            let Ok(readers) = readers else { continue };
            members = members.max(readers.total as u32);
            let command = group_v4(&conversation, id, &readers, link.now());
            let mut state = link.tap.lock();
            if state.watched.update(&conversation.target, id, &readers) {
                state.inbox.add_command(command, link.tap.limit);
            }
        }
        tokio::time::sleep(PAUSE + PAUSE_PER_MEMBER * members).await;
    }
}

fn group_v4(conversation: &Conversation, id: MessageId, readers: &Readers, now: i64) -> Down {
    let content = json!({ "msgId": id.to_string(), "rrn": readers.users.len(), "tmn": readers.total });
    Down {
        classname: READ_STATE.into(),
        content: content.to_string(),
        data_time: now,
        msg_id: format!("{id}-4-{now}"),
        ..messages::from_server(conversation)
    }
}

#[derive(Debug)]
struct WatchedMessage {
    group: Arc<str>,
    id: MessageId,
    /// The number of readers that the client knows.
    readers: usize,
}

/// The messages of groups whose readers a session reports.
#[derive(Debug, Default)]
pub struct Watched {
    /// In the order in which they were added.
    messages: VecDeque<WatchedMessage>,
    /// Groups that a member has read since their last count, in the order of their turns.
    due: VecDeque<Arc<str>>,
}

impl Watched {
    /// Watches a message if it is in a group. At [`MAX_WATCHED`] messages, the one that was added first is
    /// dropped.
    pub fn add(&mut self, conversation: &Conversation, id: MessageId) {
        if conversation.kind != Kind::Group || self.position(&conversation.target, id).is_some() {
            return;
        }
        if self.messages.len() == MAX_WATCHED {
            self.messages.pop_front();
        }
        self.messages.push_back(WatchedMessage { group: conversation.target.clone(), id, readers: 0 });
    }

    /// Watches a message anew, with a count of 0, because the client knows none of its readers.
    fn renew(&mut self, conversation: &Conversation, id: MessageId) {
        if let Some(at) = self.position(&conversation.target, id) {
            self.messages.remove(at);
        }
        self.add(conversation, id);
    }

    fn position(&self, group: &str, id: MessageId) -> Option<usize> {
        self.messages.iter().position(|message| message.id == id && *message.group == *group)
    }

    /// Queues a count for each group that has a watched message and for which `was_read` holds. Returns
    /// whether any count is queued.
    pub fn note_reads(&mut self, was_read: impl Fn(&str) -> bool) -> bool {
        for message in &self.messages {
            if was_read(&message.group) && !self.due.contains(&message.group) {
                self.due.push_back(message.group.clone());
            }
        }
        self.is_due()
    }

    /// Whether [`recount`] has something to do.
    pub fn is_due(&self) -> bool {
        !self.due.is_empty()
    }

    /// The next group to be counted, with its messages.
    fn next_due(&mut self) -> Option<(Arc<str>, Vec<MessageId>)> {
        let group = self.due.pop_front()?;
        let ids =
            self.messages.iter().filter(|message| message.group == group).map(|message| message.id).collect();
        Some((group, ids))
    }

    /// Notes a count, and returns whether it is higher than the last one. A message that all have read is no
    /// longer watched.
    fn update(&mut self, group: &str, id: MessageId, readers: &Readers) -> bool {
        let Some(at) = self.position(group, id) else { return false };
        let known = std::mem::replace(&mut self.messages[at].readers, readers.users.len());
        if readers.users.len() == readers.total {
            self.messages.remove(at);
        }
        readers.users.len() > known
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dialect::Encoding;
    use hongyan_core::model::Timestamp;

    fn read_by(count: usize, total: usize) -> Readers {
        Readers { users: vec![("bo".into(), Timestamp(1)); count], total }
    }

    #[test]
    fn only_the_newest_messages_are_watched() {
        let mut watched = Watched::default();
        (0..=MAX_WATCHED).for_each(|number| watched.add(&group("club".into()), MessageId(number as u128)));
        assert!(!watched.note_reads(|group| group == "other"));
        assert!(watched.note_reads(|group| group == "club"));
        let (_, ids) = watched.next_due().unwrap();
        assert_eq!((ids.len(), ids[0]), (MAX_WATCHED, MessageId(1)));
    }

    #[test]
    fn each_count_is_reported_once_until_all_have_read() {
        let (mut watched, id) = (Watched::default(), MessageId(1));
        watched.add(&group("club".into()), id);
        let reported = [0, 1, 1, 2].map(|count| watched.update("club", id, &read_by(count, 2)));
        assert_eq!(reported, [false, true, false, true]);
        assert!(!watched.note_reads(|_| true));
    }

    #[test]
    fn a_read_mark_does_not_reset_the_count_of_a_newer_message() {
        let down = |class: &str, direction| Down {
            from_user_id: "bo".into(),
            kind: 1,
            classname: class.into(),
            direction,
            ..Down::default()
        };
        let frames = |mut list| add_v4(&mut list, Dialect::new("", Encoding::Protobuf)).len();
        assert_eq!(frames(vec![down("RC:TxtMsg", RECEIVED), down(READ_ELSEWHERE, OWN)]), 2);
        assert_eq!(frames(vec![down(READ_ELSEWHERE, OWN), down("RC:TxtMsg", OWN)]), 2);
        assert_eq!(frames(vec![down(READ_ELSEWHERE, OWN), down("RC:TxtMsg", RECEIVED)]), 0);
    }
}
