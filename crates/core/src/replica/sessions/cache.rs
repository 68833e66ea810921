//! Keeps what is cached of connected users up to date: their groups, read marks and permissions.
//!
//! Facts can arrive out of order, so nothing here assumes that one is the latest with its key. A fact never
//! grants a permission to send. It only drops the cached one (`check_again`), which is read again when it is
//! needed.
//!
//! The cache has a user's current groups and the most recently left ones. It *may be wrong* if a join arrives
//! that is so old that its leave may not be cached, or if a read has missed a dismissal. The user's sessions
//! are then ended, which drops the cache.
//!
//! A final dismissal also ends the earlier memberships that the dismissing node did not know, see
//! `log::dismissal`.

use super::Sessions;
use crate::{
    log::{
        Audience, Body, ConversationSetting, Fact, FactKey, GroupKey, GroupSetting, Item, MemberSetting,
        Membership, Table, dismissal::Dismissals,
    },
    model::{Conversation, Kind, Timestamp, UserId},
    read::Memberships,
    replica::{Fault, Kick, SessionId, Turn, rooms::Rooms},
};
use std::time::Duration;

/// A user who has left a group still gets its hints for this time, because the hint about the leave is stored
/// after the leave itself.
const JUST_LEFT: Duration = Duration::from_secs(5);
/// The number of dismissals that are kept for sessions whose groups are being read.
const RECENT_DISMISSALS: usize = 512;

impl Sessions {
    /// Adds the groups that were read for a new session. If the cache may be wrong afterwards, ends the
    /// user's sessions and returns `false`.
    pub(super) fn load_groups(&mut self, turn: &mut Turn, user: UserId, read: &Memberships) -> bool {
        let mut is_cache_valid = self.users.get_mut(&user).is_some_and(|cached| cached.load(read));
        // Apply the recent dismissals, which may have been stored after the groups were read.
        if let Some(user) = self.users.get_mut(&user).filter(|user| !user.groups.is_empty()) {
            for (group, dismissals) in &self.dismissals {
                if let Some(access) = user.groups.get_mut(group) {
                    // If the read has missed the last dismissal, it may also have missed the records of final
                    // dismissals, which end memberships. That matters only if the user was a member then.
                    is_cache_valid &=
                        dismissals.last <= access.dismissed || !access.changes.was_member(dismissals.last);
                    access.dismiss(dismissals);
                }
            }
        }

        for group in &read.groups {
            self.members.entry(group.id).or_default().insert(user);
        }
        self.groups_changed(turn, user, is_cache_valid);
        is_cache_valid
    }

    /// Drops the groups that a user has left longest ago from the cache, once there are many. If the cache
    /// may be wrong, ends the user's sessions instead.
    fn groups_changed(&mut self, turn: &mut Turn, user: UserId, is_cache_valid: bool) {
        if !is_cache_valid {
            return self.kick(turn, user, Kick::Stale);
        }
        for group in self.users.get_mut(&user).map_or_default(super::User::remove_old_groups) {
            self.leave(group, user);
        }
    }

    /// Updates the cache for a newly stored item.
    pub(super) fn update(&mut self, turn: &mut Turn, item: &Item, rooms: &Rooms) {
        // The hashed ids of the item's user and conversation.
        let ids = item.concerned();
        match &item.body {
            Body::Fact(key, fact) if self.fault != Some(Fault::KeepPermission) => self.fact(key, fact, rooms),
            Body::Read(mark) => {
                if let Some(cached) = self.users.get_mut(&ids.user) {
                    cached.add_read(ids.conversation, mark);
                }
            }
            Body::Membership(Membership { kind, group, at, joined, .. }) => {
                // The remaining members may all have blocked one of them.
                if *kind == Kind::Discussion && !*joined {
                    for member in self.members(ids.conversation).collect::<Vec<_>>() {
                        self.check_again(member, *kind, Some(group));
                    }
                }

                let Some(cached) = self.users.get_mut(&ids.user) else { return };
                let at = if self.fault == Some(Fault::ArrivalOrder) { turn.now } else { *at };
                // The group may have been muted while the user was not in it.
                cached.check_again(*kind, Some(group));
                let is_cache_valid = cached.change(ids.conversation, at, *joined);
                // Also after a leave: `members` has every group in the user's cache, including former ones.
                if is_cache_valid {
                    self.members.entry(ids.conversation).or_default().insert(ids.user);
                }
                self.groups_changed(turn, ids.user, is_cache_valid);
            }
            Body::Fact(..)
            | Body::Message(_)
            | Body::Recall(_)
            | Body::Amendment(_)
            | Body::Event(_)
            | Body::Unreadable => {}
        }
    }

    /// Ends the cached memberships of a dismissed group, and remembers the dismissal for sessions that are
    /// opening.
    fn dismiss(&mut self, group: &GroupKey, dismissals: Dismissals, rooms: &Rooms) {
        let id = group.conversation();
        for user in self.connected(group, rooms) {
            let Some(user) = self.users.get_mut(&user) else { continue };
            user.check_again(group.kind, Some(group.key.id()));
            if let Some(access) = user.groups.get_mut(&id) {
                access.dismiss(&dismissals);
            }
        }
        self.dismissals.push_front((id, dismissals));
        self.dismissals.truncate(RECENT_DISMISSALS);
    }

    /// The connected users who count as members of a group at this time.
    pub fn members_at(&self, group: &GroupKey, at: Timestamp) -> Vec<UserId> {
        let id = group.conversation();
        let access = |user: &UserId| self.users.get(user)?.groups.get(&id);
        self.members(id)
            .filter(|user| access(user).is_some_and(|access| access.changes.was_member(at)))
            .collect()
    }

    /// A fact was stored or read. Drops or updates what it makes outdated in the cache.
    pub fn fact(&mut self, key: &FactKey, fact: &Fact, rooms: &Rooms) {
        if let Some((group, dismissals)) = Dismissals::of_fact(key, fact) {
            return self.dismiss(&group, dismissals, rooms);
        }

        // The user with this id in the app of the fact.
        let sibling = |id: &str| UserId::in_app(key.user().app(), id);
        match key {
            // These can concern any sender, so all cached permissions for private messages and discussions
            // are dropped. The record without a name switches a white list on or off.
            FactKey::Record(Table::WHITE_LISTS, _, name) if name.is_empty() => self.receiver_changes += 1,
            FactKey::Record(Table::DEACTIVATED | Table::REMOVED_USERS, ..) => self.receiver_changes += 1,
            FactKey::Banned(_) => self.bans += 1,
            FactKey::Record(Table::FRIENDS, owner, other) => {
                self.check_again(sibling(other), Kind::Private, Some(owner.id()));
                self.check_again(UserId::of(owner), Kind::Private, Some(other));
            }
            FactKey::Blocked(owner, other) | FactKey::Record(Table::WHITE_LISTS, owner, other) => {
                self.check_again(sibling(other), Kind::Private, Some(owner.id()));
                self.check_again(sibling(other), Kind::Discussion, None);
            }
            FactKey::Member(
                MemberSetting::Muted | MemberSetting::MuteExempt | MemberSetting::Role,
                group,
                user,
            ) => {
                self.check_again(sibling(user), group.kind, Some(group.key.id()));
            }
            FactKey::Conversation(ConversationSetting::MarkedUnread, user, kind, target) => {
                let Some(user) = self.users.get_mut(&UserId::of(user)) else { return };
                let conversation = Conversation { kind: *kind, target: target.clone() };
                match fact.value {
                    Some(_) => user.mark_unread(conversation, fact.at),
                    None => user.unmark_unread(&conversation, fact.at),
                }
            }
            FactKey::MutedInAll(kind, user) => {
                self.check_again(UserId::of(user), *kind, None);
                // A mute in all groups also applies to discussions.
                self.check_again(UserId::of(user), Kind::Discussion, None);
            }
            FactKey::Group(
                GroupSetting::Muted | GroupSetting::Stopped | GroupSetting::SlowMode | GroupSetting::Subject,
                group,
            ) => {
                for user in self.connected(group, rooms) {
                    self.check_again(user, group.kind, Some(group.key.id()));
                }
            }
            _ => {}
        }
    }

    /// The users of this node who are in a group or chatroom, including recent former members of a group.
    fn connected(&self, group: &GroupKey, rooms: &Rooms) -> Vec<UserId> {
        let id = group.conversation();
        rooms.users(id).map(|user| UserId::in_app(group.key.app(), user)).chain(self.members(id)).collect()
    }

    /// Drops the cached permissions of all users for private messages and discussions.
    pub const fn check_all_again(&mut self) {
        self.receiver_changes += 1;
    }

    /// The sessions that get a hint which was written at this time.
    pub fn audience(&self, audience: &Audience, at: Timestamp) -> Vec<SessionId> {
        match audience {
            Audience::User(user) => {
                self.users.get(&UserId::of(user)).map_or_default(|user| user.sessions.clone())
            }
            Audience::Members(group) => self.of_members(&GroupKey::new(Kind::Group, group.clone()), at),
            Audience::Within(group) => self.of_members(group, at),
        }
    }

    /// The sessions of a group's members, and of the users who left it less than [`JUST_LEFT`] before `at`.
    pub fn of_members(&self, group: &GroupKey, at: Timestamp) -> Vec<SessionId> {
        let id = group.conversation();
        let is_concerned = |user: &&super::User| {
            user.groups
                .get(&id)
                .is_some_and(|access| access.left().is_none_or(|left| at.since(left) < JUST_LEFT))
        };
        let users = self.members(id).filter_map(|user| self.users.get(&user)).filter(is_concerned);
        users.flat_map(|user| user.sessions.iter().copied()).collect()
    }

    /// Drops the cached permission of a user to send messages to `to`, or to all of this kind.
    pub fn check_again(&mut self, user: UserId, kind: Kind, to: Option<&str>) {
        if let Some(user) = self.users.get_mut(&user) {
            user.check_again(kind, to);
        }
    }
}
