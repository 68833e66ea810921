//! Deletes messages: one, or those of a banned user, for everybody, and those of a dismissed group for its
//! members.
//!
//! The first kind is a recall. Unless it has the mark `delete`, clients show a notice in its place. The
//! second kind removes no message: each member's history is cleared up to a message id. Message ids begin
//! with a time, and sort by it.

use crate::{ActionError, Hub};
use hongyan_core::{
    discussion::Requests,
    files,
    log::{Amend, Amended, ConversationSetting, FactKey, GroupKey, Item, RecallMarks, Table},
    model::{Flags, Kind, Message, MessageId, Origin, Timestamp, UserId, UserKey},
    read::{self, View},
    replica::Request,
    store::StoreError,
    time::DAY,
};
use std::{ops::RangeInclusive, sync::Arc, time::Duration};

/// A message is recent if it is at most this old, and among this many of the newest ones in its conversation.
pub(super) const RECENT_AGE: Duration = DAY;
const RECENT_MESSAGES: usize = 100_000;
/// Maximum number of a user's messages that one call deletes.
const MAX_DELETED: usize = 500;
/// The number of recalls, or of members, in one write. Each request needs a read of the store, and only so
/// many requests can wait for reads.
const BATCH: usize = 100;
/// The messages of a banned user leave no notices, which would fill the chat.
const RECALL_MARKS: RecallMarks = RecallMarks { admin: true, delete: true, keeps_last: false };

/// The result of [`Hub::delete_recent_messages`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Deleted {
    /// The number of messages that were deleted.
    pub count: usize,
    /// Whether another call would delete more.
    pub has_more: bool,
}

/// Who deletes the messages of other users.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deleter {
    /// The back end or an administrator. The files of the messages end in all chats.
    Site,
    /// A user who moderates the group or chatroom.
    Moderator,
}

impl Hub {
    /// Recalls a message of `from` for the back end or an administrator. With the mark `admin`, it is a
    /// deletion by the [site](Deleter::Site).
    pub async fn recall_for_site(
        &self,
        from: &UserKey,
        kind: Kind,
        to: &UserKey,
        id: MessageId,
        extra: Arc<str>,
        marks: RecallMarks,
    ) -> Result<(), ActionError> {
        if marks.admin && kind == Kind::Group {
            let group = GroupKey::new(kind, to.clone());
            self.note_deletion_by_site(&group, std::slice::from_ref(from), Some(id)).await?;
        }
        self.call(from.clone(), Request::Recall { kind, to: to.id().into(), id, extra, marks }).await?;
        Ok(())
    }

    /// Deletes the recent messages of users in a group or chatroom, newest first. The result is about the
    /// messages that this node has. Those that arrive later are deleted then (`late_deletions.rs`).
    pub async fn delete_recent_messages(
        &self,
        group: &GroupKey,
        users: &[UserKey],
        deleter: Deleter,
    ) -> Result<Deleted, ActionError> {
        if deleter == Deleter::Site && group.kind == Kind::Group {
            self.note_deletion_by_site(group, users, None).await?;
        }

        let senders: Vec<_> = users.iter().map(UserId::of).collect();
        let period = self.now().minus(RECENT_AGE)..=Timestamp::MAX;
        let periods = senders.iter().map(|sender| (*sender, period.clone())).collect();
        let deleted = self.delete_sent(group, periods, MAX_DELETED).await?;

        self.record_deletions(group, &senders).await?;
        Ok(deleted)
    }

    /// Records that [the site](files::deletions) deletes messages of `senders` in a group: one `message`, or
    /// with `None` the recent ones. It has to precede the deletion.
    async fn note_deletion_by_site(
        &self,
        group: &GroupKey,
        senders: &[UserKey],
        message: Option<MessageId>,
    ) -> Result<(), ActionError> {
        let conversation = group.conversation();
        let records = senders.iter().map(|sender| files::deletions::record(sender, conversation, message));
        self.set(records.map(|(key, value)| (key, Some(value))).collect()).await
    }

    /// Deletes the messages that users have sent in these periods: up to `limit` of each user, newest first.
    /// Scans the conversation once.
    pub(super) async fn delete_sent(
        &self,
        group: &GroupKey,
        periods: Vec<(UserId, RangeInclusive<Timestamp>)>,
        limit: usize,
    ) -> Result<Deleted, ActionError> {
        let conversation = group.conversation();
        let read = self.read(move |view| read::recently_sent(view, conversation, &periods, RECENT_MESSAGES));

        let mut deleted = Deleted::default();
        for (sender, ids) in read.await? {
            let Deleted { count, has_more } = self.delete_of_sender(group, sender, &ids, limit).await?;
            deleted.count += count;
            deleted.has_more |= has_more;
        }
        Ok(deleted)
    }

    /// Deletes up to `limit` of these messages of one sender.
    async fn delete_of_sender(
        &self,
        group: &GroupKey,
        sender: UserId,
        ids: &[MessageId],
        limit: usize,
    ) -> Result<Deleted, ActionError> {
        let mut count = 0;
        for batch in ids.chunks(BATCH) {
            let group = group.clone();
            let batch = batch.to_vec();
            let mut recalls = self.read(move |view| recalls_of(view, &group, sender, &batch)).await?;

            let has_more = recalls.len() > limit - count;
            recalls.truncate(limit - count);
            count += recalls.len();
            self.write(recalls).await?;
            if has_more {
                return Ok(Deleted { count, has_more });
            }
        }
        Ok(Deleted { count, has_more: false })
    }

    /// Lets the files in the messages of a dismissed group or a closed chatroom [end](files::removals).
    pub async fn end_files_of(&self, group: &GroupKey) -> Result<(), ActionError> {
        let key = group.clone();
        let dismissed = self.read(move |view| read::dismissed(view, &key)).await?;

        let app = UserKey::of_app(group.key.app());
        let name = files::removals::name(group.conversation());
        Ok(self.set_record(Table::FILE_USES, &app, &name, Some(&dismissed)).await?)
    }

    /// Removes a dismissed group from the lists and histories of all who have been its members.
    pub async fn remove_conversation(&self, group: &GroupKey) -> Result<(), ActionError> {
        let id = group.conversation();
        let mut after = Arc::<str>::default();
        loop {
            let members = self.read(move |view| view.store.members(id, &after, BATCH)).await?;
            let Some((last, _)) = members.last() else { return Ok(()) };
            after = last.clone();

            let users = members.iter().filter_map(|(user, _)| group.key.sibling(user).ok());
            self.remove_conversation_for(group, users.collect()).await?;
        }
    }

    /// Does that for one page of members, and removes their settings for the group.
    async fn remove_conversation_for(
        &self,
        group: &GroupKey,
        users: Vec<UserKey>,
    ) -> Result<(), ActionError> {
        let key = group.clone();
        // Not `self.now()`: the ids of the server API's messages can be ahead of the clock.
        let now = self.new_id().time();
        let read = self.read(move |view| {
            let requests = removals(view, &key, &users, now)?;
            Ok((requests, own_settings(view, &key, &users)?))
        });
        let (requests, settings) = read.await?;

        self.write(requests).await?;
        self.set(settings.into_iter().map(|key| (key, None)).collect()).await
    }
}

/// The recalls of those of a user's messages that are [deletable](is_deletable).
fn recalls_of(
    view: View<'_>,
    group: &GroupKey,
    sender: UserId,
    ids: &[MessageId],
) -> Result<Requests, StoreError> {
    let mut recalls = Vec::new();
    for &id in ids {
        let item = read::message(view, group.conversation(), id, |item| item.concerned().user == sender)?;
        if let Some(item) = item
            && let Some(message) = item.message()
            && is_deletable(view, &item, message)?
        {
            let to = group.key.id().into();
            let recall = Request::Recall { kind: group.kind, to, id, extra: "".into(), marks: RECALL_MARKS };
            recalls.push((message.from.clone(), recall));
        }
    }
    Ok(recalls)
}

/// Whether a message of a banned user is deleted. Locked messages stay, and so do the notices that the server
/// has written in the user's name. A message that its sender has recalled is deleted too, because its notice
/// and its files would stay.
fn is_deletable(view: View<'_>, item: &Item, message: &Message) -> Result<bool, StoreError> {
    let is_deleted = item.recalled_as().includes(RECALL_MARKS.into());
    if is_deleted {
        return Ok(false);
    }
    // What the server has sent and does not count as unread is taken for a notice, whatever its class.
    let is_server_notice = message.origin() == Some(Origin::Server) && !message.flags.has(Flags::COUNTED);
    if is_server_notice {
        return Ok(false);
    }

    // The back end can also lock a message later, with an amendment.
    let ids = item.concerned();
    let amended = Amended::of(&read::amendments(view, ids.conversation, ids.message)?, message.marks.locked);
    Ok(!amended.unwrap_or_default().protects_from_moderators(message))
}

/// The requests with which each user clears the history of a group, and removes it from the list.
fn removals(
    view: View<'_>,
    group: &GroupKey,
    users: &[UserKey],
    now: Timestamp,
) -> Result<Requests, StoreError> {
    // The id of a client's message can be ahead of the clock.
    let newest = view.newest_row(group.conversation())?;
    let id = MessageId::last_at(newest.map_or(now, |(id, _)| id.time().max(now)));

    let clear = Request::Amend { conversation: group.named(), id, change: Amend::Clear };
    // A read mark for all that this node has stored. `removed` takes the conversation off the user's list.
    let upto = (*view.end.vector).clone();
    let remove = Request::Read { conversation: group.named(), upto, newest: None, removed: true };
    Ok(users
        .iter()
        .flat_map(|user| [(user.clone(), clear.clone()), (user.clone(), remove.clone())])
        .collect())
}

/// The keys of the settings that these users have for a group. If these stayed after the dismissal, they
/// would count towards the users' limits, and nobody could remove them.
fn own_settings(view: View<'_>, group: &GroupKey, users: &[UserKey]) -> Result<Vec<FactKey>, StoreError> {
    let mut keys = Vec::new();
    for user in users {
        for which in [
            ConversationSetting::DoNotDisturb,
            ConversationSetting::Pinned,
            ConversationSetting::MarkedUnread,
        ] {
            let key = FactKey::Conversation(which, user.clone(), group.kind, group.key.id().into());
            if view.store.fact(&key)?.is_some_and(|fact| fact.value.is_some()) {
                keys.push(key);
            }
        }
    }
    Ok(keys)
}
