//! Tells connected users that they may have gained or lost the right to write to a conversation. Their
//! clients then ask what applies.
//!
//! The changes are derived from the stored memberships and facts, so it does not matter who has made a
//! change, or at which node. One user's block of another is never announced.

use super::Sessions;
use crate::{
    log::{Body, FactKey, GroupKey, GroupSetting, Item, MemberSetting, Table},
    model::{Conversation, Kind, Timestamp, UserId},
    replica::{Effect, Turn, rooms::Rooms},
};
use std::collections::{BTreeMap, BTreeSet};

/// The changes that are not announced yet.
#[derive(Debug, Default)]
pub(in crate::replica) struct PermissionChanges {
    /// For each connected user, the conversation in which the right may have changed. `None` stands for any
    /// conversation, and is also used if there are several.
    users: BTreeMap<UserId, Option<Conversation>>,
    /// The groups and chatrooms that have changed for all their members.
    groups: BTreeSet<GroupKey>,
}

impl PermissionChanges {
    /// Notes the users and groups whose rights a stored item may change.
    pub fn stored(&mut self, item: &Item, sessions: &Sessions) {
        match &item.body {
            Body::Membership(change) => {
                let group = Conversation { kind: change.kind, target: change.group.clone() };
                self.add(sessions, UserId::of(&change.user), Some(group));
            }
            Body::Fact(key, _) => self.fact_stored(key, sessions),
            Body::Message(_)
            | Body::Read(_)
            | Body::Recall(_)
            | Body::Amendment(_)
            | Body::Event(_)
            | Body::Unreadable => {}
        }
    }

    fn fact_stored(&mut self, key: &FactKey, sessions: &Sessions) {
        let with_id = |id: &str| UserId::in_app(key.user().app(), id);
        let private = |id: &str| Some(Conversation { kind: Kind::Private, target: id.into() });

        match key {
            FactKey::Member(
                MemberSetting::Muted
                | MemberSetting::MuteExempt
                | MemberSetting::Banned
                | MemberSetting::Role,
                group,
                id,
            ) => {
                self.add(sessions, with_id(id), Some(group.named()));
            }
            FactKey::MutedInAll(_, user) => self.add(sessions, UserId::of(user), None),
            FactKey::Record(Table::FRIENDS, user, other) => {
                self.add(sessions, UserId::of(user), private(other));
                self.add(sessions, with_id(other), private(user.id()));
            }
            FactKey::Group(GroupSetting::Muted | GroupSetting::SlowMode, group) => {
                self.groups.insert(group.clone());
            }
            _ => {}
        }
    }

    /// Notes a change for a connected user. `None` stands for any conversation.
    fn add(&mut self, sessions: &Sessions, user: UserId, conversation: Option<Conversation>) {
        if !sessions.users.contains_key(&user) {
            return;
        }
        let known = self.users.entry(user).or_insert_with(|| conversation.clone());
        if *known != conversation {
            *known = None;
        }
    }

    /// Sends the noted changes.
    pub fn announce(&mut self, turn: &mut Turn, sessions: &Sessions, rooms: &Rooms) {
        for (user, conversation) in std::mem::take(&mut self.users) {
            if let Some(user) = sessions.users.get(&user) {
                turn.push(Effect::PermissionChanged(user.sessions.clone(), conversation));
            }
        }

        for group in std::mem::take(&mut self.groups) {
            // `of_members` includes users who left shortly before the given time. `Timestamp::MAX` leaves
            // them out.
            let mut concerned = sessions.of_members(&group, Timestamp::MAX);
            concerned.extend(rooms.sessions(group.conversation()));
            if !concerned.is_empty() {
                turn.push(Effect::PermissionChanged(concerned, Some(group.named())));
            }
        }
    }
}
