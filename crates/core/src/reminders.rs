//! Decides whom the webhook `unread` reports for a message.
//!
//! It reports a receiver for whom the message is the oldest unread one that deserves a reminder. A conversation is thus reported once until
//! it is read, and nothing has to be stored.

use crate::{
    access::Reader,
    follow::{self, Progress},
    log::{GroupKey, Item, ItemId},
    model::{Conversation, ConversationId, Flags, Kind, Message, MessageId, Timestamp, UserId, UserKey},
    notification::{self, Interest, Mentioned},
    read::{self, Shown, View},
    store::{Result, Row},
};
use std::sync::Arc;

/// Larger groups are not reported.
pub const MAX_MEMBERS: usize = 100;

/// A user who has not read a message.
#[derive(Clone, Debug, PartialEq)]
pub struct Reminder {
    /// The user.
    pub user: UserKey,
    /// The conversation, as this user names it.
    pub conversation: Conversation,
    /// The number of its unread messages.
    pub unread: usize,
    /// The message, with its edits.
    pub message: Arc<Item>,
}

/// Whether a message can cause reminders, whatever its receivers do.
#[must_use]
pub fn concerns(message: &Message) -> bool {
    matches!(message.kind, Kind::Private | Kind::Group | Kind::Discussion)
        && message.flags.has(Flags::COUNTED)
        && !message.flags.has(Flags::RECALLED)
}

/// The reminders that a message causes at the time `now`. `hook` is the name of the log reader that asks.
///
/// # Errors
/// If the store cannot be read.
pub fn of(
    view: View<'_>,
    hook: &str,
    conversation: ConversationId,
    id: MessageId,
    now: Timestamp,
) -> Result<Vec<Reminder>> {
    let item = read::message(view, conversation, id, |_| true)?;
    let Some(message) = item.as_deref().and_then(Item::message).filter(|message| concerns(message)) else {
        return Ok(Vec::new());
    };

    let mut reminders = Vec::new();
    for user in receivers(view, message)?.into_iter().filter(|user| *user != message.from) {
        let conversation = message.conversation(&user);
        let access = group(message).map(|group| read::access(view, &group, user.id())).transpose()?;
        let receiver = Receiver {
            view,
            hook,
            reader: view.reader(&user)?.within(access.as_ref()),
            interest: Interest::read(view, &user, Some(&conversation), now)?,
        };
        reminders.extend(receiver.reminder(conversation, id)?);
    }
    Ok(reminders)
}

fn group(message: &Message) -> Option<GroupKey> {
    let key = message.from.sibling(&message.to).ok().filter(|_| !message.kind.is_between_two());
    key.map(|key| GroupKey::new(message.kind, key))
}

/// The receiver of a private message, or the current members of a small group.
fn receivers(view: View<'_>, message: &Message) -> Result<Vec<UserKey>> {
    let ids = match group(message) {
        None => vec![message.to.clone()],
        Some(group) => match read::members(view, &group, "", MAX_MEMBERS)? {
            (members, false) => members.into_iter().map(|(id, _)| id).collect(),
            (_, true) => Vec::new(),
        },
    };
    Ok(ids.iter().filter_map(|id| message.from.sibling(id).ok()).collect())
}

struct Receiver<'a> {
    view: View<'a>,
    hook: &'a str,
    reader: Reader<'a>,
    interest: Interest,
}

impl Receiver<'_> {
    fn reminder(&self, conversation: Conversation, id: MessageId) -> Result<Option<Reminder>> {
        let Self { view, reader, .. } = *self;
        let user = reader.user();
        let of = conversation.id(user);
        let marks = read::marks(view, user, of)?;

        let Some(message) = Shown::new(view).message(of, reader, id)? else { return Ok(None) };
        if marks.covers(message.id) || !self.deserves_reminder(&message)? {
            return Ok(None);
        }
        if read::has_unread_before(view, of, reader, &marks, id, &|row| self.has_reminded(row))? {
            return Ok(None);
        }

        let unread = read::unread(view, of, reader, &marks)?.count;
        Ok((unread > 0).then(|| Reminder { user: user.clone(), conversation, unread, message }))
    }

    /// Whether an earlier unread message has had its own reminder, as far as the present settings tell.
    fn has_reminded(&self, row: &Row) -> Result<bool> {
        if !self.is_after_hook(row.item)? {
            return Ok(false);
        }
        let message = Shown::new(self.view).message(row.conversation, self.reader, row.message)?;
        message.map_or(Ok(false), |message| self.deserves_reminder(&message))
    }

    fn is_after_hook(&self, item: ItemId) -> Result<bool> {
        Ok(follow::progress(self.view, self.hook, item)? != Progress::NotRead)
    }

    fn deserves_reminder(&self, item: &Item) -> Result<bool> {
        let Some(message) = item.message() else { return Ok(false) };
        let user = self.reader.user();
        Ok(!self.interest.is_denied
            && self.interest.includes(message.from.id(), Mentioned::in_message(message).mention(user.id()))
            && !notification::is_from_blocked(self.view, user, message)?
            // The text of an erased user is removed a little later.
            && self.view.store.erasure(UserId::of(&message.from))? < Some(message.at))
    }
}
