//! What is cached of a user who is connected to this node: groups, permissions to send, and read marks.
//!
//! The cache lets the node send and deliver most messages without a read of the store. It is dropped with the
//! user's last session.
//!
//! Joins and leaves can arrive in any order, and their times decide who is a member. The cache has all
//! current groups, but only the most recently left ones. `others_left` is the time up to which leaves may be
//! missing. While the user only makes single requests, the cache has just the groups that these name.

use crate::{
    access::{Access, Reader},
    hash::{Map, map},
    log::{Body, Concerned, Item, ReadMark, Vector},
    model::{Conversation, ConversationId, Kind, MessageId, Timestamp, UserId, UserKey},
    read::{Memberships, RECENTLY_LEFT},
    replica::{Fault, SessionId},
};
use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
};

/// Maximum number of conversations per user for which the permission to send messages is cached.
const MAX_ALLOWED: usize = crate::small_in_tests(64, 2);
/// Conversations of a user whose newest read marks are remembered.
const MAX_READ: usize = crate::small_in_tests(32, 2);
/// Maximum number of groups and discussions up to which a client can create or join another one. The back end
/// has no limit.
pub const MAX_GROUPS: usize = crate::small_in_tests(100_000, 3);

/// A user with sessions on this node.
#[derive(Debug)]
pub(in crate::replica) struct User {
    pub key: UserKey,
    pub sessions: Vec<SessionId>,
    /// When the user's data was last erased, see [`Reader::erased`]. An erasure ends all sessions, so new
    /// ones read it again.
    pub erased: Option<Timestamp>,
    /// The current groups, and those that the user has left recently.
    pub groups: Map<ConversationId, Access>,
    /// The user has left all groups that are not in `groups` at or before this time. `None` until all groups
    /// have been read.
    others_left: Option<Timestamp>,
    /// The number of former groups that were added to `groups` since the oldest ones were removed.
    former_groups_added: usize,
    /// Receivers and groups to which the user can send messages, each with the hashed ids of the users and
    /// the conversation, which every such message needs.
    allowed: VecDeque<(Kind, Arc<str>, Concerned)>,
    /// Counts the changes of blocks and mutes that concern the user. A permission from the store is cached
    /// only if this has not changed during the read.
    pub changes: u64,
    /// The `count` of the last call of [`Self::follow_receivers`].
    receiver_changes: u64,
    /// The `count` of the last call of [`Self::follow_bans`].
    bans: u64,
    /// The newest read marks since the user connected, by conversation.
    read: VecDeque<(ConversationId, Read)>,
    /// The conversations that are marked as unread, with the times of marking. It can include
    /// conversations that are no longer marked.
    pub marked_unread: BTreeMap<Conversation, Timestamp>,
}

/// How far a conversation was read.
#[derive(Debug, Default)]
struct Read {
    /// Covers the items that were read.
    upto: Vector,
    /// The highest id of a message that was read.
    newest: Option<MessageId>,
}

impl User {
    pub fn new(key: UserKey) -> Self {
        Self {
            key,
            sessions: Vec::new(),
            erased: None,
            groups: map(),
            others_left: None,
            former_groups_added: 0,
            allowed: VecDeque::new(),
            changes: 0,
            receiver_changes: 0,
            bans: 0,
            read: VecDeque::new(),
            marked_unread: BTreeMap::new(),
        }
    }

    pub fn is_member(&self, group: ConversationId) -> bool {
        self.groups.get(&group).is_some_and(|access| access.changes.is_member())
    }

    /// Whether a client can create or join another group.
    pub fn may_join(&self) -> bool {
        self.groups.len() < MAX_GROUPS
            || self.groups.values().filter(|access| access.changes.is_member()).count() < MAX_GROUPS
    }

    /// Adds the groups that were read from the store. Returns `false` if the cache may be wrong, see
    /// [`Self::change`].
    pub fn load(&mut self, read: &Memberships) -> bool {
        // The cache can have joins from before this read. An old join is unreliable if the read omits its
        // group, because the user may have left that group since.
        let has_old_join = |access: &Access| {
            access.changes.iter().any(|(at, joined)| joined && Some(at) <= read.others_left)
        };
        let is_omitted = |id: &ConversationId| read.groups.iter().all(|group| group.id != *id);
        let is_cache_valid = self.others_left.is_some()
            || !self.groups.iter().any(|(id, access)| has_old_join(access) && is_omitted(id));

        self.others_left = self.others_left.or(read.others_left);
        for group in &read.groups {
            self.groups.entry(group.id).or_default().merge(&group.access);
            self.former_groups_added += usize::from(group.access.left().is_some());
        }
        is_cache_valid
    }

    /// The user has joined or left a group. Returns `false` if the cache may be wrong: the join is so old
    /// that the user may have left the group since, and the cache does not keep leaves of that age.
    pub fn change(&mut self, group: ConversationId, at: Timestamp, joined: bool) -> bool {
        // `None` is less than any `Some`, so every join is cached until the groups have been read.
        if joined && Some(at) <= self.others_left {
            return false;
        }
        self.groups.entry(group).or_default().changes.add(at, joined);
        self.former_groups_added += usize::from(!joined);
        true
    }

    /// Once many former groups have been added, removes all but the [`RECENTLY_LEFT`] that the user has left
    /// last. Returns the removed groups.
    pub fn remove_old_groups(&mut self) -> Vec<ConversationId> {
        if self.former_groups_added <= RECENTLY_LEFT || self.others_left.is_none() {
            return Vec::new();
        }
        self.former_groups_added = 0;

        let mut former: Vec<_> =
            self.groups.iter().filter_map(|(id, access)| Some((access.left()?, *id))).collect();
        former.sort_unstable();
        former.truncate(former.len().saturating_sub(RECENTLY_LEFT));
        self.others_left = self.others_left.max(former.last().map(|(left, _)| *left));

        for (_, id) in &former {
            self.groups.remove(id);
        }
        former.into_iter().map(|(_, id)| id).collect()
    }

    /// Decides what the user sees in a group. `None` if the user has not been in it recently. `id` is the
    /// user's id.
    pub fn in_group(&self, id: UserId, group: ConversationId) -> Option<Reader<'_>> {
        Some(self.reader(id).in_group(self.groups.get(&group)?))
    }

    const fn reader(&self, id: UserId) -> Reader<'_> {
        Reader::with_id(&self.key, id, None).after(self.erased)
    }

    /// Whether it is cached that the user can send messages to `to`.
    pub fn is_allowed(&self, kind: Kind, to: &str) -> bool {
        self.allowed(kind, to).is_some()
    }

    /// The ids of the user's messages to `to`, if it is cached that the user can send them.
    pub fn allowed(&self, kind: Kind, to: &str) -> Option<Concerned> {
        self.allowed
            .iter()
            .find(|(allowed_kind, allowed, _)| *allowed_kind == kind && **allowed == *to)
            .map(|(.., ids)| *ids)
    }

    /// The store has confirmed that the user can send messages to `to`.
    pub fn allow(&mut self, kind: Kind, to: Arc<str>) {
        if !self.is_allowed(kind, &to) {
            let ids = Concerned::messages(&self.key, kind, &to);
            self.allowed.push_front((kind, to, ids));
            self.allowed.truncate(MAX_ALLOWED);
        }
    }

    /// A block or mute has changed. Drops the cached permission for `to`, or for all receivers of this kind.
    pub fn check_again(&mut self, kind: Kind, to: Option<&str>) {
        self.changes += 1;
        self.allowed.retain(|(allowed_kind, allowed, _)| {
            *allowed_kind != kind || to.is_some_and(|to| **allowed != *to)
        });
    }

    /// Drops the cached permissions for private messages and discussions if `count` has changed since the last
    /// call. `count` counts the changes that can concern any sender, such as a new white list.
    pub fn follow_receivers(&mut self, count: u64) {
        if std::mem::replace(&mut self.receiver_changes, count) != count {
            self.check_again(Kind::Private, None);
            self.check_again(Kind::Discussion, None);
        }
    }

    /// Drops the cached permissions for discussions if the `count` of bans has changed since the last call.
    pub fn follow_bans(&mut self, count: u64) {
        if std::mem::replace(&mut self.bans, count) != count {
            self.check_again(Kind::Discussion, None);
        }
    }

    /// Whether the user has already read everything that this mark covers.
    pub fn has_read(&self, mark: &ReadMark) -> bool {
        let id = mark.conversation.id(&mark.user);
        let known = self.read.iter().find(|(conversation, _)| *conversation == id).map(|(_, read)| read);
        !mark.removed
            && known.is_some_and(|read| read.upto.includes(&mark.upto) && read.newest >= mark.newest)
    }

    /// Remembers a read mark of the conversation `id`, which becomes the newest one.
    pub fn add_read(&mut self, id: ConversationId, mark: &ReadMark) {
        let at = self.read.iter().position(|(conversation, _)| *conversation == id);
        let (_, mut read) = at.and_then(|at| self.read.remove(at)).unwrap_or_default();
        read.upto.merge(&mark.upto);
        read.newest = read.newest.max(mark.newest);
        self.read.push_front((id, read));
        self.read.truncate(MAX_READ);
    }

    /// A conversation was marked as unread at this time.
    pub fn mark_unread(&mut self, conversation: Conversation, at: Timestamp) {
        let since = self.marked_unread.entry(conversation).or_insert(at);
        *since = at.max(*since);
    }

    /// A conversation stopped being marked as unread at this time. A marking from then or later stays.
    pub fn unmark_unread(&mut self, conversation: &Conversation, at: Timestamp) {
        if self.marked_unread.get(conversation).is_some_and(|since| *since < at) {
            self.marked_unread.remove(conversation);
        }
    }

    /// Whether this user gets the item. `id` is the user's id. `fault` is a bug that a test has planted.
    pub fn receives(&self, id: UserId, item: &Item, fault: Option<Fault>) -> bool {
        let concerned = item.concerned();
        let takes_part = concerned.user == id || concerned.other == Some(id);
        match &item.body {
            Body::Message(message) if message.is_imported() && fault != Some(Fault::DeliverImported) => false,
            Body::Message(_) | Body::Recall(_) if concerned.other.is_none() => {
                // Without a second user, the item belongs to a group.
                match self.in_group(id, concerned.conversation) {
                    Some(reader) if fault == Some(Fault::DirectedToAll) => {
                        reader.group().is_some_and(|access| access.includes(item.at()))
                    }
                    reader => reader.is_some_and(|reader| reader.sees(item)),
                }
            }
            Body::Message(_) | Body::Recall(_) => takes_part && self.reader(id).sees(item),
            Body::Amendment(amendment) if amendment.is_for_group() => {
                let reader = self.in_group(id, concerned.conversation);
                reader.is_some_and(|reader| reader.sees(item) || fault == Some(Fault::AmendmentToAll))
            }
            Body::Amendment(_) => takes_part && self.reader(id).sees(item),
            Body::Read(_) => takes_part,
            Body::Fact(..) | Body::Membership(_) | Body::Event(_) | Body::Unreadable => false,
        }
    }
}
