//! Tells the connected members of a group that its name, subject, members, roles or mutes have changed.
//!
//! The changes are derived from the stored facts, so it does not matter who has made a change, or at which
//! node. An announcement names only the group, and not what has changed.

use super::Sessions;
use crate::{
    log::{Audience, Body, FactKey, GroupKey, Hint, Item, MemberSetting, Table},
    model::{Kind, Timestamp, UserId, UserKey},
    replica::{Effect, Turn},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// The changes within this time are announced together.
const INTERVAL: Duration = Duration::from_secs(1);

/// The changes that are not announced yet.
#[derive(Debug, Default)]
pub(in crate::replica) struct GroupChanges {
    /// The time of the earliest change of each group that has connected members. Users who have left the
    /// group since then, or just before, are told, too.
    groups: BTreeMap<GroupKey, Timestamp>,
    /// Connected users who have changed their *remark*, their own name for a group, each with that group.
    /// Only that user learns of it.
    remarks: BTreeSet<(UserKey, GroupKey)>,
    /// When changes were last announced, in steady time.
    announced: Timestamp,
}

impl GroupChanges {
    /// Notes a stored item if it changes a group that has connected members.
    pub fn stored(&mut self, item: &Item, sessions: &Sessions) {
        if let Body::Fact(FactKey::Member(MemberSetting::Remark, group, user), _) = &item.body
            && let Ok(user) = group.key.sibling(user)
            && sessions.users.contains_key(&UserId::of(&user))
        {
            self.remarks.insert((user, group.clone()));
        }

        let Some(group) = changed_group(&item.body).filter(|group| group.kind != Kind::Chatroom) else {
            return;
        };
        if sessions.members(group.conversation()).next().is_some() {
            let earliest = self.groups.entry(group).or_insert(Timestamp::MAX);
            *earliest = item.at().min(*earliest);
        }
    }

    /// Sends the noted changes, at most once per [`INTERVAL`].
    pub fn announce(&mut self, turn: &mut Turn, sessions: &Sessions) {
        if self.groups.is_empty() && self.remarks.is_empty() || turn.steady.since(self.announced) < INTERVAL {
            return;
        }

        self.announced = turn.steady;
        for (group, at) in std::mem::take(&mut self.groups) {
            turn.push(Effect::GroupChanged(sessions.of_members(&group, at), group.named()));
        }
        for (user, group) in std::mem::take(&mut self.remarks) {
            turn.push(Effect::GroupChanged(
                sessions.audience(&Audience::User(user), turn.now),
                group.named(),
            ));
        }
    }
}

/// The group whose members learn of this item.
fn changed_group(body: &Body) -> Option<GroupKey> {
    match body {
        Body::Membership(change) => {
            Some(GroupKey::new(change.kind, change.user.sibling(&change.group).ok()?))
        }
        Body::Fact(
            FactKey::Group(_, group)
            | FactKey::Member(MemberSetting::Muted | MemberSetting::MuteExempt | MemberSetting::Role, group, _),
            _,
        ) => Some(group.clone()),
        // This hint says that a discussion has another admin.
        Body::Fact(key @ FactKey::Record(Table::HINTS, id, _), _)
            if *key == Hint::admin_changed(id.clone()) =>
        {
            Some(GroupKey::new(Kind::Discussion, id.clone()))
        }
        Body::Fact(..)
        | Body::Message(_)
        | Body::Read(_)
        | Body::Recall(_)
        | Body::Amendment(_)
        | Body::Event(_)
        | Body::Unreadable => None,
    }
}
