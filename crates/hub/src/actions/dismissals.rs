//! Dismisses groups and closes chatrooms.
//!
//! The dismissal of a discussion removes the members, and then writes the fact that ends it. That of a group
//! is [*final*](dismissal): it also covers the members that were added at a node which is cut off.
//!
//! For a final dismissal, the fact comes first: a group whose members leave one by one would have a new owner
//! in between. A record, written with it, marks the removal of the members as *pending*. Every node that
//! stores this record *completes* the dismissal: it removes the members that a crash has left, and those that
//! the dismissing node did not know.
//!
//! Completion removes only members who joined before a dismissal, and dates each leave at that dismissal. Any
//! node can therefore repeat it later without harm to a new group with the same id.

use crate::{ActionError, Changed, Hub, Initiator};
use hongyan_core::{
    contacts::groups::{self, Group},
    discussion::Requests,
    log::{
        FactKey, FactValue, GroupKey, GroupSetting, MemberSetting, Table,
        dismissal::{self, Dismissals},
    },
    model::{Kind, Timestamp, UserKey},
    read,
    replica::{MemberChange, Request},
    store::StoreError,
};
use serde::de::IgnoredAny;
use std::{sync::Arc, time::Duration};

/// The feature level from which the restriction of a chatroom outlasts the room. Older nodes ignore a
/// restriction from before a dismissal.
pub(super) const RESTRICTION_LEVEL: u32 = 7;
/// The name of the record that marks a dismissal as pending.
const PENDING: &str = "pending";
/// Records, members or settings that are read or removed at a time.
const PAGE: usize = 1_000;
/// Nodes wait this long before they complete a dismissal. By then, the dismissing node has usually done so.
const COMPLETION_DELAY: Duration = Duration::from_secs(2);

/// The key of the record that marks the dismissal of this group as pending.
fn pending_key(group: &GroupKey) -> FactKey {
    FactKey::Record(Table::DISMISSALS, group.key.clone(), PENDING.into())
}

impl Hub {
    /// Dismisses a group or a discussion. A later one with the same id has none of its members, settings and
    /// messages.
    pub async fn dismiss(&self, initiator: &Initiator, group: &GroupKey) -> Result<(), ActionError> {
        if group.kind == Kind::Group && self.is_hosted(group).await? {
            let key = group.clone();
            self.change_contacts(initiator, vec![group.key.clone()], move |plan| plan.dismiss_group(&key))
                .await?;
            return Ok(());
        }

        // The holder of a lock must not wait for a quota.
        let hub = self.without_quota();
        let _locks = self.lock([&group.key]).await;
        if group.kind == Kind::Group {
            return hub.dismiss_finally(group, Vec::new()).await;
        }
        hub.dismiss_discussion(group).await
    }

    /// Removes the members page by page, and then writes the dismissal.
    async fn dismiss_discussion(&self, group: &GroupKey) -> Result<(), ActionError> {
        let mut next = Some(Arc::<str>::default());
        while let Some(after) = next {
            let key = group.clone();
            let (members, has_more) = self.read(move |view| read::members(view, &key, &after, PAGE)).await?;
            next = if has_more { members.last().map(|(user, _)| user.clone()) } else { None };

            let users = members.iter().filter_map(|(user, _)| group.key.sibling(user).ok());
            self.write(users.map(|user| (user, MemberChange::Leave.request(group))).collect()).await?;
        }

        self.end_group(group).await?;
        self.remove_dismissed_members(vec![group.clone()]).await?;
        Ok(())
    }

    /// Ends a chatroom, or a group without members. A later one with the same id has none of its messages and
    /// settings.
    pub async fn end_group(&self, group: &GroupKey) -> Result<(), ActionError> {
        if group.kind == Kind::Chatroom {
            return self.end_chatroom(group).await;
        }

        let key = group.clone();
        let settings = self.read(move |view| read::all_settings(view, &key)).await?;
        let dismissal = self.dismissal_fact(group);
        self.remove_facts(&settings).await?;
        self.set(vec![dismissal]).await?;
        Ok(())
    }

    /// The settings that [outlast a chatroom](read::outlasts_room) stay, even if this node lacks them.
    async fn end_chatroom(&self, room: &GroupKey) -> Result<(), ActionError> {
        let key = room.clone();
        let read =
            self.read(move |view| Ok((read::all_settings(view, &key)?, read::penalties_since(view, &key)?)));
        let (mut settings, penalties_since) = read.await?;

        let keeps_restriction = self.try_level(RESTRICTION_LEVEL).await?;
        let is_restriction = |key: &FactKey| matches!(key, FactKey::Group(GroupSetting::NeedsToken, _));
        settings.retain(|key| !read::outlasts_room(key) || (is_restriction(key) && !keeps_restriction));
        self.remove_facts(&settings).await?;

        // The value of a dismissal is usually a `Time`. A `Number` means that these settings stay, and is the
        // time from which on they are valid.
        let facts = vec![
            (
                FactKey::Group(GroupSetting::Dismissed, room.clone()),
                Some(FactValue::Number(penalties_since.0)),
            ),
            (FactKey::Group(GroupSetting::Created, room.clone()), None),
        ];
        self.set(facts).await?;
        self.remove_ended_attributes(Some(room)).await?;
        Ok(())
    }

    /// Writes the dismissal together with the further requests in `events`, and then removes the members.
    ///
    /// The caller must hold the lock of the group: this reads and rewrites the node's record of dismissals.
    pub(crate) async fn dismiss_finally(
        &self,
        group: &GroupKey,
        events: Requests,
    ) -> Result<(), ActionError> {
        let key = group.clone();
        let read = self.read(move |view| {
            let roles = read::members_with(view, &key, MemberSetting::Role)?;
            Ok((read::all_settings(view, &key)?, roles, Group::read(view, &key)?))
        });
        let (settings, roles, hosted) = read.await?;

        // In this order: remove the settings, mark the dismissal as pending, record it as final, end the
        // group, and remove the roles. Without a role, a reader could write until the group has ended.
        let mut facts: Vec<_> = settings.into_iter().map(|key| (key, None)).collect();
        facts.push((pending_key(group), Some(FactValue::Text("true".into()))));
        let key = dismissal::key(group, self.node());
        let (previous, key) = self.read(move |view| Ok((view.store.fact(&key)?, key))).await?;
        facts.push((key, Some(dismissal::value(previous.as_ref()))));
        facts.push(self.dismissal_fact(group));
        let role_key = |(user, _)| FactKey::Member(MemberSetting::Role, group.clone(), user);
        facts.extend(roles.into_iter().map(role_key).map(|key| (key, None)));
        self.write([self.requests_to_set(facts).await?, events].concat()).await?;

        self.report_unused(hosted.and_then(|hosted| hosted.picture()));
        self.remove_dismissed_members(vec![group.clone()]).await?;
        self.complete(group).await
    }

    /// Removes facts, a page at a time.
    pub(super) async fn remove_facts(&self, keys: &[FactKey]) -> Result<(), ActionError> {
        for page in keys.chunks(PAGE) {
            self.set(page.iter().map(|key| (key.clone(), None)).collect()).await?;
        }
        Ok(())
    }

    /// The fact that the group is dismissed now.
    fn dismissal_fact(&self, group: &GroupKey) -> (FactKey, Option<FactValue>) {
        (FactKey::Group(GroupSetting::Dismissed, group.clone()), Some(FactValue::Time(self.now())))
    }

    /// Removes the members who have joined these groups before their dismissal. Returns their number.
    pub async fn remove_dismissed_members(&self, groups: Vec<GroupKey>) -> Result<usize, ActionError> {
        let read = self.read(move |view| {
            let mut leaves = Vec::new();
            for group in groups {
                leaves.extend(leaves_of_dismissed(view, &group)?);
            }
            Ok(leaves)
        });
        let leaves = read.await?;

        let count = leaves.len();
        self.write(leaves).await?;
        Ok(count)
    }

    /// Removes the members and records of earlier groups with this id. It leaves a new group alone.
    async fn complete(&self, group: &GroupKey) -> Result<(), ActionError> {
        let has_removed = self.remove_dismissed_members(vec![group.clone()]).await? > 0;

        let key = group.clone();
        let read = self.read(move |view| {
            let mut records = groups::former_records(view, &key)?;
            records.extend(read::pins::former_records(view, &key)?);
            if view.store.fact(&pending_key(&key))?.is_some_and(|fact| fact.value.is_some()) {
                records.push(pending_key(&key));
            }
            Ok(records)
        });
        let obsolete_records = read.await?;
        self.remove_facts(&obsolete_records).await?;

        if has_removed {
            // A hint tells the members' devices to read the group again.
            Box::pin(self.hint_groups(vec![group.clone()])).await;
        }
        Ok(())
    }

    /// Completes the dismissals of all nodes. Never returns.
    pub async fn complete_dismissals(self) {
        let mut watch = self.watch(&[Table::DISMISSALS], COMPLETION_DELAY);
        loop {
            let changed = watch.next().await;
            crate::follow::ready(&self).await;
            watch.done("remove the members of dismissed groups", self.complete_all(changed).await);
        }
    }

    /// Completes the dismissals whose pending records have changed, or all that are unfinished.
    async fn complete_all(&self, changed: Changed) -> Result<(), ActionError> {
        let mut ids = Vec::new();
        match changed {
            Changed::Records(records) => ids.extend(records.into_iter().map(|(_, id, _)| id)),
            Changed::All => {
                self.each_record::<bool>(Table::DISMISSALS, PAGE, |record| ids.push(record.owner)).await?;
                ids.extend(self.overlooked_dismissals().await?);
            }
        }

        for id in ids {
            self.complete(&GroupKey::new(Kind::Group, id)).await?;
        }
        Ok(())
    }

    /// The groups that still have a member or a record from before a final dismissal.
    ///
    /// The dismissing node deletes its pending record when it is done. If this node has stored both the
    /// record and its deletion before it began to watch, it finds nothing pending.
    async fn overlooked_dismissals(&self) -> Result<Vec<UserKey>, StoreError> {
        let mut dismissed = Vec::new();
        self.each_record::<IgnoredAny>(Table::FINAL_DISMISSALS, PAGE, |record| dismissed.push(record.owner))
            .await?;
        dismissed.dedup();

        let mut overlooked = Vec::new();
        for page in dismissed.chunks(PAGE) {
            let page = page.to_vec();
            let read = self.read(move |view| {
                let mut ids = Vec::new();
                for id in page {
                    let group = GroupKey::new(Kind::Group, id.clone());
                    if has_dismissed_member(view, &group)?
                        || !groups::former_records(view, &group)?.is_empty()
                    {
                        ids.push(id);
                    }
                }
                Ok(ids)
            });
            overlooked.extend(read.await?);
        }
        Ok(overlooked)
    }
}

/// A leave for each member who has joined before a dismissal of the group, at the time of that dismissal.
fn leaves_of_dismissed(view: read::View<'_>, group: &GroupKey) -> Result<Requests, StoreError> {
    let Dismissals { last, finals: mut dismissals } = read::dismissals(view, group)?;
    if last == Timestamp::ZERO {
        return Ok(Vec::new());
    }
    // Oldest first, so each member leaves at the first of these dismissals that follows the join.
    dismissals.push(last);

    let (members, _) = read::members(view, group, "", usize::MAX)?;
    let mut leaves = Vec::new();
    for (id, joined) in members {
        if let Some(dismissed) = dismissals.iter().find(|at| joined < **at)
            && let Ok(user) = group.key.sibling(&id)
        {
            leaves.push((user, Request::LeaveAt(group.clone(), *dismissed)));
        }
    }
    Ok(leaves)
}

/// Whether a member has joined before the last final dismissal of the group.
fn has_dismissed_member(view: read::View<'_>, group: &GroupKey) -> Result<bool, StoreError> {
    let (members, _) = read::members(view, group, "", usize::MAX)?;
    let Some(earliest) = members.into_iter().map(|(_, joined)| joined).min() else { return Ok(false) };
    Ok(read::dismissals(view, group)?.finals.iter().any(|at| earliest < *at))
}
