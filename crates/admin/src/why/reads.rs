//! What the store of one node says about a message or a user.

use super::time;
use hongyan_core::{
    access::MAX_ID_AHEAD,
    account::Account,
    log::{GroupKey, Item},
    model::{Flags, Kind, MessageId, Timestamp, UserKey},
    read::{self, Direction, View},
    store::{Result, Seq, StoreError},
};
use hongyan_hub::Hub;
use std::sync::Arc;

/// A search for a message ends after this many items of the log.
pub(super) const SEARCHED: Seq = 1_000_000;
/// Maximum number of conversations that are searched for an imported message.
const RECEIVERS: usize = 1_000;
/// Items that are read between two pauses.
const STEP: Seq = 2_000;
const PAGE_BYTES: usize = 4 << 20;

/// Most conversations in which one id is described.
pub(super) const MAX_FOUND: usize = 20;

/// The messages with an id, one for each conversation.
#[derive(Default)]
pub(crate) struct Found {
    pub messages: Vec<Arc<Item>>,
    /// Whether the search has stopped before the end of the log.
    pub is_cut: bool,
}

/// Searches the log from the time in the id on. Makes pauses while chat is busy.
pub(crate) async fn find(hub: &Hub, id: MessageId) -> Result<Found> {
    let own = hub.clone();
    hub.read(move |view| search(&own, view, id)).await
}

fn search(hub: &Hub, view: View<'_>, id: MessageId) -> Result<Found> {
    let imported = id.old_id().map(|old_id| read::imported_anywhere(view, old_id, RECEIVERS)).transpose()?;
    if let Some(item) = imported.into_iter().flatten().find(|item| item.concerned().message == id) {
        return Ok(Found { messages: vec![item], is_cut: false });
    }

    let start = view.last_checkpoint(|checkpoint| checkpoint.at < id.time().minus(2 * MAX_ID_AHEAD))?;
    let mut after = start.seq.max(view.store.state()?.trimmed);
    let last = view.end.seq.min(after + SEARCHED);
    let (mut found, trace) = (Found::default(), Item::trace_of(id));
    while after < last {
        let upto = last.min(after + STEP);
        let page = hub.give_way(|| view.store.log_containing(&trace, after, upto, usize::MAX, PAGE_BYTES))?;
        after = page.last().map_or(upto, |(seq, _)| *seq);
        for (_, item) in
            page.iter().filter(|(_, item)| item.message().is_some() && item.concerned().message == id)
        {
            let conversation = item.concerned().conversation;
            if found.messages.iter().all(|known| known.concerned().conversation != conversation) {
                if found.messages.len() == MAX_FOUND {
                    return Ok(Found { is_cut: true, ..found });
                }
                found.messages.extend(read::message(view, conversation, id, |_| true)?);
            }
        }
    }
    Ok(Found { is_cut: last < view.end.seq, ..found })
}

/// Whether a user gets a message, and has read it.
#[derive(Clone, Copy, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Delivery {
    InRoomOnly,
    NotInConversation,
    NotMember,
    Erased,
    NoCopy,
    Directed,
    Deleted,
    Sent,
    Read,
    Unread,
}

impl Delivery {
    /// Follows the id of the user.
    pub const fn sentence(self) -> &'static str {
        match self {
            Self::InRoomOnly => "gets it only while a device is in the chatroom",
            Self::NotInConversation => "is not in this conversation",
            Self::NotMember => "does not get it: was not a member of the group when it was sent",
            Self::Erased => "does not get it: was erased after it was sent",
            Self::NoCopy => "gets no copy: the back end has not set isIncludeSender",
            Self::Directed => "does not get it: it is directed at other members",
            Self::Deleted => "has deleted it",
            Self::Sent => "has sent it",
            Self::Read => "has read it",
            Self::Unread => "has not read it",
        }
    }
}

pub(super) fn for_user(view: View<'_>, item: &Item, user: &UserKey) -> Result<Delivery> {
    let (Some(message), about) = (item.message(), item.concerned()) else {
        return Ok(Delivery::NotInConversation);
    };
    if message.kind == Kind::Chatroom {
        return Ok(Delivery::InRoomOnly);
    }
    let group = user.sibling(&message.to).ok().filter(|_| !message.kind.is_between_two());
    let access =
        group.map(|key| read::access(view, &GroupKey::new(message.kind, key), user.id())).transpose()?;
    let (reader, is_sender) = (view.reader(user)?.within(access.as_ref()), message.from == *user);
    let next = Direction::Before(MessageId(about.message.0.saturating_add(1)));
    let is_shown = || {
        let page = read::history(view, about.conversation, reader, next, 1, 0)?;
        Ok::<_, StoreError>(
            page.messages.first().is_some_and(|shown| shown.concerned().message == about.message),
        )
    };
    Ok(if access.is_none() && !is_sender && *message.to != *user.id() {
        Delivery::NotInConversation
    } else if access.as_ref().is_some_and(|access| !access.includes(message.at)) {
        Delivery::NotMember
    } else if reader.erased().is_some_and(|erased| message.at <= erased) {
        Delivery::Erased
    } else if !reader.sees(item) {
        if is_sender { Delivery::NoCopy } else { Delivery::Directed }
    } else if message.flags.has(Flags::STORED) && !is_shown()? {
        Delivery::Deleted
    } else if is_sender {
        Delivery::Sent
    } else if read::marks(view, user, about.conversation)?.covers(item.id) {
        Delivery::Read
    } else {
        Delivery::Unread
    })
}

/// The account of a user, line by line.
pub(super) fn account(view: View<'_>, user: &UserKey, now: Timestamp) -> Result<Vec<String>> {
    let (account, registered) = (Account::read(view, user)?, read::profile(view, user)?.registered);
    let mut lines =
        vec![registered.map_or_else(|| "not registered".into(), |at| format!("registered at {}", time(at)))];
    lines.extend(
        account
            .banned_until
            .filter(|until| *until > now)
            .map(|until| format!("banned until {}", time(until))),
    );
    lines.extend(account.valid_from.map(|before| format!("tokens from before {} are revoked", time(before))));
    lines.extend(account.is_deactivated.then(|| "deactivated".to_owned()));
    lines.extend(account.is_removed.then(|| "removed".to_owned()));
    lines.push(format!("unread messages: {}", read::all_unread(view, user)?.count));
    Ok(lines)
}
