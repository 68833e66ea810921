//! Decides whom the webhook `unread` reports for a message.
//!
//! The webhook looks at each message after a delay. A *reminder* is its report that a receiver has not read
//! the message.
//!
//! A receiver gets a reminder only for the oldest unread message that deserves one. A conversation is thus
//! reported once until it is read. Nothing has to be stored: for each earlier unread message, this module
//! works out whether it has had a reminder that still *stands*, which means that it covers the later messages
//! too.
//!
//! For example, Ann sends Bob two messages, and he reads neither. Only the first is reported. If Bob has
//! written in between, its reminder no longer stands, and the second is reported too.

use crate::{
    access::Reader,
    account::Account,
    follow::{self, Progress},
    log::{GroupKey, Item},
    model::{Conversation, ConversationId, Flags, Kind, Message, MessageId, Timestamp, UserId, UserKey},
    notification::{self, Interest, Mentioned},
    read::{self, Shown, View},
    store::{Result, Row, ScanOrder},
};
use std::{sync::Arc, time::Duration};

/// Larger groups are not reported.
pub const MAX_MEMBERS: usize = 100;

/// The number of messages that are searched for an answer of the receiver.
const RECENT: usize = 32;

/// The webhook that asks.
#[derive(Clone, Debug)]
pub struct Asker {
    /// The name of the background task that follows the log for this webhook, see [`follow`].
    pub reader: String,
    /// The age at which the webhook looks at a message.
    pub delay: Duration,
    /// The time of the question.
    pub now: Timestamp,
}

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
        && message.is_chat_message()
        && !message.flags.has(Flags::RECALLED)
}

/// The reminders that a message causes.
pub fn of(
    view: View<'_>,
    asker: &Asker,
    conversation: ConversationId,
    id: MessageId,
) -> Result<Vec<Reminder>> {
    let item = read::message(view, conversation, id, |_| true)?;
    let Some(message) = item.as_deref().and_then(Item::message).filter(|message| concerns(message)) else {
        return Ok(Vec::new());
    };

    let group = GroupKey::named_by(&message.from, &message.conversation(&message.from));
    let mut reminders = Vec::new();
    for user in receivers(view, message, group.as_ref())?.into_iter().filter(|user| *user != message.from) {
        let conversation = message.conversation(&user);
        let access = group.as_ref().map(|group| read::access(view, group, user.id())).transpose()?;
        let receiver = Receiver {
            view,
            asker,
            reader: view.reader(&user)?.within(access.as_ref()),
            interest: Interest::read(view, &user, Some(&conversation), asker.now)?,
        };
        reminders.extend(receiver.reminder(conversation, id)?);
    }
    Ok(reminders)
}

/// The receiver of a private message, or the current members of a small group.
fn receivers(view: View<'_>, message: &Message, group: Option<&GroupKey>) -> Result<Vec<UserKey>> {
    let ids = match group {
        None => vec![message.to.clone()],
        Some(group) => {
            let (members, has_more) = read::members(view, group, "", MAX_MEMBERS)?;
            if has_more {
                return Ok(Vec::new());
            }
            members.into_iter().map(|(id, _)| id).collect()
        }
    };
    Ok(ids.iter().filter_map(|id| message.from.sibling(id).ok()).collect())
}

/// Decides on the reminder for one receiver.
struct Receiver<'a> {
    view: View<'a>,
    asker: &'a Asker,
    /// The receiver, and which messages he or she may see. Unrelated to `Asker::reader`.
    reader: Reader<'a>,
    /// The receiver's settings for notifications in this conversation.
    interest: Interest,
}

impl Receiver<'_> {
    /// The reminder for the message `id`, if the receiver sees it, has not read it, and has no reminder that
    /// still stands.
    fn reminder(&self, conversation: Conversation, id: MessageId) -> Result<Option<Reminder>> {
        let Self { view, reader, .. } = *self;
        let user = reader.user();
        let conversation_id = conversation.id(user);
        let marks = read::marks(view, user, conversation_id)?;

        let Some(message) = Shown::new(view).message(conversation_id, reader, id)? else { return Ok(None) };
        if marks.covers(message.id) || !self.deserves_reminder(&message)? {
            return Ok(None);
        }
        // A record that a later ring has made unread again has had no reminder for that.
        let has_reminded = |row: &Row| Ok(!marks.covers(row.item) && self.has_reminded(row, &message)?);
        if read::has_unread_before(view, conversation_id, reader, &marks, &message, &has_reminded)? {
            return Ok(None);
        }

        let unread = read::unread(view, conversation_id, reader, &marks)?.count;
        Ok((unread > 0).then(|| Reminder { user: user.clone(), conversation, unread, message }))
    }

    /// Whether the unread message of `row`, which was accepted before `later`, has had a reminder that still
    /// stands.
    fn has_reminded(&self, row: &Row, later: &Item) -> Result<bool> {
        // What the back end sends is often a notice, which must not use up the reminder for a person's answer.
        let is_of_person = later.message().is_some_and(|message| !message.flags.has(Flags::FROM_SERVER));
        if is_of_person && row.flags.has(Flags::FROM_SERVER) {
            return Ok(false);
        }
        // The webhook has never looked at the earlier message.
        if follow::progress(self.view, &self.asker.reader, row.item)? == Progress::NotRead {
            return Ok(false);
        }
        let Some(earlier) = Shown::new(self.view).message(row.conversation, self.reader, row.message)? else {
            return Ok(false);
        };
        Ok(!self.was_rung_only_later(&earlier)
            && self.deserves_reminder(&earlier)?
            && !self.have_settings_changed(&earlier, later)?
            && !self.has_answered(&earlier, later)?)
    }

    /// Whether an unread message is a group call that did not ring the user when it was dialled.
    fn was_rung_only_later(&self, item: &Item) -> bool {
        let first_rung = item.message().and_then(|record| record.marks.call.as_ref()?.ring.as_ref());
        first_rung.is_some_and(|users| users.iter().all(|user| **user != *self.reader.user().id()))
    }

    /// Whether a membership, mute, block or ban has changed after the reminder for `earlier` was due, and
    /// before that for `later`. If so, `earlier` may have had no reminder: `deserves_reminder` sees only the
    /// current settings.
    fn have_settings_changed(&self, earlier: &Item, later: &Item) -> Result<bool> {
        let Some(message) = earlier.message() else { return Ok(false) };
        let user = self.reader.user();
        let mut changes = Interest::changes(self.view, user, &message.conversation(user), message.from.id())?;
        changes.extend(Account::changes(self.view, &message.from)?);
        changes.extend(self.reader.group().and_then(|access| access.changes.joined()));

        let between = earlier.at().plus(self.asker.delay)..later.at().plus(self.asker.delay);
        Ok(changes.iter().any(|at| between.contains(at)))
    }

    /// Whether the user has written between two messages. An answer through the back end sets no read mark.
    fn has_answered(&self, earlier: &Item, later: &Item) -> Result<bool> {
        let first = earlier.concerned();
        let last = later.concerned();
        // Ids have the time of the sender's clock, so the earlier message can have the higher id.
        let ids = first.message.min(last.message)..=last.message;
        let rows = self.view.store.messages(
            last.conversation,
            ids,
            ScanOrder::Descending,
            self.view.end.seq,
            RECENT,
        )?;
        Ok(rows
            .iter()
            .any(|(_, row)| self.reader.has_sent(row) && (earlier.at()..later.at()).contains(&row.at)))
    }

    /// Whether the receiver's account, notification settings and blocks allow a reminder for this message.
    /// A call deserves one only if the receiver has missed it, or it still rings.
    fn deserves_reminder(&self, item: &Item) -> Result<bool> {
        let Some(message) = item.message().filter(|message| concerns(message)) else { return Ok(false) };
        let user = self.reader.user();
        Ok(!self.interest.is_denied
            && self.interest.includes(message.from.id(), Mentioned::in_message(message).mention(user.id()))
            && !notification::is_from_blocked(self.view, user, message)?
            && !read::is_settled_call(self.view, message, user)?
            && !self.is_sender_barred(message)?)
    }

    /// Whether the sender was erased, or is denied access, as by a ban. The latter does not affect what the
    /// back end has sent.
    fn is_sender_barred(&self, message: &Message) -> Result<bool> {
        // The text of an erased user is removed a little later.
        let is_erased = self.view.store.erasure(UserId::of(&message.from))? >= Some(message.at);
        let is_denied = Account::read(self.view, &message.from)?.denies(self.asker.now).is_some();
        Ok(is_erased || (is_denied && !message.flags.has(Flags::FROM_SERVER)))
    }
}
