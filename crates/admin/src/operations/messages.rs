//! Messages: find one, explain it, show or recall it, and send some.
//!
//! No index lists the messages of a sender. A search by sender therefore first collects the conversations in
//! which the sender can have written ([`Places`]), and then reads their histories.

use super::{Call, check_length, period};
use crate::{
    answers::{self, Done, MessagePage, User},
    error::{Code, Error, Result},
    why::{self, Reception, Timeline},
};
use hongyan_core::{
    log::{Amended, GroupKey, Item},
    model::{ConversationId, Flags, Kind, Message, MessageId, Timestamp, UserId, UserKey},
    read::{self, View},
    store::Result as StoreResult,
};
use hongyan_hub::Deleter;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
    sync::Arc,
};

/// Messages in a page.
const PAGE: usize = 50;
/// Maximum number of conversations that a search without a receiver reads.
const MAX_CONVERSATIONS: usize = 2_000;
/// Maximum number of log items that a search without a receiver scans to find the sender's conversations.
const MAX_SCANNED_ITEMS: u64 = 20_000;
/// Maximum number of bytes that this scan reads.
const MAX_SCANNED_BYTES: usize = 32 << 20;
/// Items and bytes per read of this scan.
const BATCH_ITEMS: usize = 2_000;
const BATCH_BYTES: usize = 1 << 20;
/// Number of items to scan after the last checkpoint in the searched period, to include messages logged after
/// it.
const ITEMS_AFTER_CHECKPOINT: u64 = 5_000;
/// Receivers of a system message.
const MAX_RECEIVERS: usize = 100;

const KINDS: [(Kind, &str); 6] = [
    (Kind::Private, "private"),
    (Kind::Discussion, "discussion"),
    (Kind::Group, "group"),
    (Kind::Chatroom, "chatroom"),
    (Kind::CustomerService, "customer_service"),
    (Kind::System, "system"),
];

pub(super) fn kind_name(kind: Kind) -> Option<&'static str> {
    KINDS.iter().find(|(known, _)| *known == kind).map(|(_, name)| *name)
}

/// A message without its content.
pub(super) fn describe(item: &Item) -> Option<answers::Message> {
    let message = item.message()?;
    Some(answers::Message {
        id: item.concerned().message.to_string(),
        kind: kind_name(message.kind).map(String::from),
        from: message.from.id().into(),
        to: message.to.clone(),
        class: message.class.clone(),
        at: message.at.millis(),
        is_recalled: message.flags.has(Flags::RECALLED),
        is_imported: item.is_imported(),
    })
}

/// Where a search looks.
struct Places {
    conversations: BTreeSet<ConversationId>,
    /// Whether the scan of the log has not covered the whole period. Chatrooms, and conversations in which
    /// only a back end has written for the sender, may then be missing.
    is_partial: bool,
}

impl Places {
    /// The conversations in which a sender can have written in a period.
    fn read(
        view: View<'_>,
        from: &UserKey,
        to: Option<&UserKey>,
        period: &RangeInclusive<Timestamp>,
    ) -> StoreResult<Self> {
        let conversation = |kind, to: &str| ConversationId::of(kind, from.app(), from.id(), to);

        // With a receiver, there is one possible conversation of each kind.
        if let Some(to) = to {
            return Ok(Self {
                conversations: KINDS.map(|(kind, _)| conversation(kind, to.id())).into(),
                is_partial: false,
            });
        }

        let mut places = Self::in_log(view, UserId::of(from), period)?;
        places.conversations.extend(read::all_summaries(view, from)?.iter().map(|listed| listed.id(from)));

        // One more than the limit lets the caller see that there are too many.
        let groups = view.store.groups(from, MAX_CONVERSATIONS + 1)?;
        places.conversations.extend(groups.iter().map(|group| conversation(group.kind, &group.group)));
        Ok(places)
    }

    /// Scans the node's log for the sender's conversations, because the sender's indexes lack chatrooms and
    /// most messages of back ends. Of a long period, it scans only the end.
    fn in_log(view: View<'_>, sender: UserId, period: &RangeInclusive<Timestamp>) -> StoreResult<Self> {
        // Checkpoints tell the time at some positions of the log, and so give the positions around the
        // period. The log up to `trimmed` has expired.
        let before_period = view.last_checkpoint(|checkpoint| checkpoint.at < *period.start())?.seq;
        let first = before_period.max(view.store.state()?.trimmed);
        let last_checkpoint = view.last_checkpoint(|checkpoint| checkpoint.at <= *period.end())?.seq;
        let last = (last_checkpoint + ITEMS_AFTER_CHECKPOINT).min(view.end.seq);

        let mut after = first.max(last.saturating_sub(MAX_SCANNED_ITEMS));
        let mut places = Self { conversations: BTreeSet::new(), is_partial: after > first };
        let mut bytes = 0;
        while bytes < MAX_SCANNED_BYTES {
            let batch = view.store.log(after, last, BATCH_ITEMS, BATCH_BYTES)?;
            let Some((seq, _)) = batch.last() else { return Ok(places) };
            after = *seq;

            for (_, item) in batch {
                bytes += item.bytes().len();
                if item.message().is_some() && item.concerned().user == sender && period.contains(&item.at())
                {
                    places.conversations.insert(item.concerned().conversation);
                }
            }
        }
        Ok(Self { is_partial: true, ..places })
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Find {
    id: Option<String>,
    from: Option<String>,
    to: Option<String>,
    since: Option<u64>,
    until: Option<u64>,
    after: Option<String>,
}

/// Finds a message by its id, or the messages of a sender.
pub(super) async fn find(call: &Call, find: Find) -> Result<MessagePage> {
    if let Some(id) = &find.id {
        return find_by_id(call, id.trim()).await;
    }

    let from = call.id("from", find.from.as_deref().unwrap_or_default())?;
    let to = find.to.as_deref().filter(|to| !to.is_empty()).map(|to| call.id("to", to)).transpose()?;
    let after = find.after.as_deref().map(str::parse::<MessageId>).transpose();
    let after = after.map_err(|why| Error::field("after", why))?;
    let period = period(find.since, find.until);

    let sender = from.clone();
    let read = call.hub.read(move |view| sent_by(view, &sender, to.as_ref(), period, after));
    let Some(page) = read.await? else {
        return Err(Code::Invalid.because(format_args!(
            "the sender has more than {MAX_CONVERSATIONS} conversations. Name the receiver"
        )));
    };
    let presence = call.presence(&from).await;

    // The senders of system messages and of chatrooms need not be known, so the id is checked only if the
    // search was complete and has found nothing.
    let was_complete = after.is_none() && page.next.is_none() && !page.is_partial;
    if was_complete && page.messages.is_empty() && presence.refusals.is_empty() {
        call.known_user(from.id()).await?;
    }
    Ok(MessagePage { refusals: presence.refusals, unreachable: presence.unreachable, ..page })
}

/// A page of a sender's messages. `None` if the sender has too many conversations.
fn sent_by(
    view: View<'_>,
    sender: &UserKey,
    to: Option<&UserKey>,
    period: RangeInclusive<Timestamp>,
    after: Option<MessageId>,
) -> StoreResult<Option<MessagePage>> {
    let Places { conversations, is_partial } = Places::read(view, sender, to, &period)?;
    if conversations.len() > MAX_CONVERSATIONS {
        return Ok(None);
    }

    let conversations = Vec::from_iter(conversations);
    let before = after.unwrap_or(MessageId::MAX);
    let page = read::sent_by(view, UserId::of(sender), &conversations, period, before, PAGE)?;
    Ok(Some(MessagePage {
        messages: page.messages.iter().filter_map(|item| describe(item)).collect(),
        next: page.next.map(|id| id.to_string()),
        is_partial,
        ..MessagePage::default()
    }))
}

async fn find_by_id(call: &Call, text: &str) -> Result<MessagePage> {
    let id = call.hub.message_id(call.key(), None, text).await?;
    let id = id.ok_or_else(|| {
        Code::UnknownMessage.because("this is neither the id of a message nor an imported one")
    })?;

    let found = why::find(&call.hub, id).await?;
    let own = found
        .messages
        .iter()
        .filter(|item| item.message().is_some_and(|message| message.from.app() == call.key()));
    let messages: Vec<_> = own.filter_map(|item| describe(item)).collect();
    if messages.is_empty() && found.is_cut {
        return Err(Code::UnknownMessage
            .because("the search has stopped before the end of the log. Search by sender and time"));
    }
    Ok(MessagePage { messages, ..MessagePage::default() })
}

/// Names a message. Unknown fields are allowed, so that the console can send back a whole row of a list.
#[derive(Deserialize)]
pub(super) struct Key {
    id: String,
    kind: String,
    from: String,
    to: String,
    /// The member of a group whom `why` looks at.
    user: Option<String>,
}

impl Call {
    /// The stored item that `key` names, and the message in it.
    async fn message(&self, key: &Key) -> Result<(Arc<Item>, Message)> {
        let id: MessageId = key.id.parse().map_err(|why| Error::field("id", why))?;
        let (kind, _) = KINDS
            .into_iter()
            .find(|(_, name)| *name == key.kind)
            .ok_or_else(|| Error::field("kind", "is unknown"))?;
        let from = self.id("from", &key.from)?;
        let to = self.id("to", &key.to)?;

        let conversation = ConversationId::of(kind, self.key(), from.id(), to.id());
        let is_own = move |item: &Item| item.concerned().user == UserId::of(&from);
        let item = self.hub.read(move |view| read::message(view, conversation, id, is_own)).await?;
        let found = item.and_then(|item| Some((item.clone(), item.message()?.clone())));
        found.ok_or_else(|| {
            Code::UnknownMessage
                .because("this node does not have the message. It may have expired or been erased")
        })
    }
}

/// What has happened to a message.
#[derive(Serialize)]
pub(super) struct Explanation {
    message: Option<answers::Message>,
    #[serde(flatten)]
    timeline: Timeline,
    #[serde(skip_serializing_if = "Option::is_none")]
    receiver: Option<Receiver>,
}

#[derive(Serialize)]
struct Receiver {
    user: User,
    #[serde(flatten)]
    reception: Reception,
}

pub(super) async fn why(call: &Call, key: Key) -> Result<Explanation> {
    let (item, message) = call.message(&key).await?;
    if let Some(member) = &key.user {
        call.known_user(member).await?;
    }
    let user = why::receiver_of(&message, key.user.as_deref()).map(|id| call.id("user", id)).transpose()?;

    let (timeline, reception) = call.why.timeline(&item, call.key(), user.clone()).await?;
    let receiver = match user.zip(reception) {
        Some((user, reception)) => Some(Receiver { user: call.describe_user(&user).await?, reception }),
        None => None,
    };
    Ok(Explanation { message: describe(&item), timeline, receiver })
}

/// A message as users see it now.
#[derive(Serialize)]
pub(super) struct Content {
    pub content: String,
    /// The time of its latest edit.
    edited: Option<u64>,
    /// `pushTitle` and `pushContent`, if the sender has set them.
    #[serde(flatten)]
    push_texts: BTreeMap<&'static str, String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    reactions: Vec<ListedReaction>,
}

#[derive(Serialize)]
struct ListedReaction {
    emoji: Arc<str>,
    users: Vec<Arc<str>>,
}

pub(super) async fn content(call: &Call, key: Key) -> Result<Content> {
    let (item, message) = call.message(&key).await?;
    Ok(call.hub.read(move |view| shown_content(view, &item, &message)).await?)
}

/// The content that users see, the time of its edit, its reactions, and the texts of its notifications.
pub(super) fn shown_content(view: View<'_>, item: &Item, message: &Message) -> StoreResult<Content> {
    let about = item.concerned();

    // Amendments are the edits and reactions. Those of a recalled message are not shown, nor those that
    // belong to another message with the same id.
    let mut amendments = read::amendments(view, about.conversation, about.message)?;
    amendments
        .retain(|amendment| amendment.erased_by() == item.erased_by() && !message.flags.has(Flags::RECALLED));
    let Amended { edit, reactions, .. } = Amended::of(&amendments, item.is_locked()).unwrap_or_default();
    let (content, edited) = edit.unzip();
    let content = content.as_ref().unwrap_or(&message.content);

    Ok(Content {
        content: read::quotes::shown_content(view, message.from.app(), about.conversation, content)?.text(),
        edited: edited.map(Timestamp::millis),
        push_texts: message.push_texts().map(|(name, text)| (name, text.into())).collect(),
        reactions: reactions.into_iter().map(|(emoji, users)| ListedReaction { emoji, users }).collect(),
    })
}

pub(super) async fn recall(call: &Call, key: Key) -> Result<Done> {
    let (_, message) = call.message(&key).await?;
    let recall = json!({
        "fromUserId": key.from,
        "targetId": key.to,
        "messageUID": key.id,
        "sentTime": message.at.millis(),
        "conversationType": message.kind.number(),
        "isAdmin": 1,
    });
    call.server_api("message/recall", &recall).await?;
    if message.kind == Kind::System {
        // This has no effect unless the message belongs to a broadcast.
        call.server_api("message/broadcast/recall", &recall).await?;
    }
    Ok(Done {})
}

/// The answer of a removal or ban, which can also delete the users' messages.
#[derive(Default, Serialize)]
pub(super) struct Deletion {
    /// The number of messages, if their deletion was requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    deleted: Option<usize>,
}

/// Deletes all recent messages of users who can no longer write in a group or chatroom.
pub(super) async fn delete_recent(call: &Call, group: &GroupKey, users: &[UserKey]) -> Result<Deletion> {
    let mut count = 0;
    loop {
        let deleted = call.hub.delete_recent_messages(group, users, Deleter::Site).await?;
        count += deleted.count;
        if !deleted.has_more {
            return Ok(Deletion { deleted: Some(count) });
        }
    }
}

#[derive(Deserialize)]
pub(super) struct Reaction {
    #[serde(flatten)]
    message: Key,
    emoji: Arc<str>,
}

pub(super) async fn remove_reaction(call: &Call, Reaction { message, emoji }: Reaction) -> Result<Done> {
    let (item, _) = call.message(&message).await?;
    call.hub.remove_reaction(item, emoji).await?;
    Ok(Done {})
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Text {
    from: String,
    #[serde(default)]
    to: Vec<String>,
    text: String,
}

impl Text {
    /// The parameters of a call that sends it.
    fn parameters(&self) -> Result<Value> {
        if self.text.trim().is_empty() {
            return Err(Error::field("text", "is empty"));
        }
        let content = json!({ "content": self.text }).to_string();
        Ok(json!({ "fromUserId": self.from, "objectName": "RC:TxtMsg", "content": content }))
    }
}

pub(super) async fn send(call: &Call, text: Text) -> Result<Done> {
    check_length("to", &text.to, MAX_RECEIVERS)?;
    for user in &text.to {
        call.known_user(user).await?;
    }
    let mut parameters = text.parameters()?;
    parameters["toUserId"] = json!(text.to);
    call.server_api("message/system/publish", &parameters).await?;
    Ok(Done {})
}

pub(super) async fn broadcast(call: &Call, text: Text) -> Result<Done> {
    if !text.to.is_empty() {
        return Err(Error::field("to", "is not allowed, because a broadcast goes to all users"));
    }
    call.server_api("message/broadcast", &text.parameters()?).await?;
    Ok(Done {})
}
