//! Adds, removes and mutes the members of groups of any kind. The caller has checked that the initiator may
//! do so.
//!
//! The members of a hosted group change through a [`Plan`], which applies its rules. A *discussion* is a
//! group that tells its members of each change. All other groups are *plain*: a join or a leave is one
//! request to the state machine.
//!
//! A membership is stored as a history of joins and leaves with timestamps, and the latest one decides. So a
//! change from a clock that was ahead can outweigh one that is made after it. An *import* of data from
//! another service also writes memberships, and a later import can withdraw or restore them.

use crate::{ActionError, Hub, Initiator};
use hongyan_core::{
    contacts::{
        Plan, Rules,
        groups::{Group, Keep},
    },
    discussion::{Discussion, Requests},
    log::{FactKey, FactValue, GroupKey, MemberSetting},
    model::{Clock, Kind, Timestamp, UserKey},
    read::{self, View},
    replica::{MemberChange, Request},
    store::StoreError,
};
use std::{collections::BTreeSet, sync::Arc};

/// Maximum number of hosted groups that one change locks.
const GROUPS_PER_CHANGE: usize = 32;

/// Whether the members change through [`Discussion::manage`], which tells all of them.
pub(super) fn is_discussion(group: &GroupKey) -> bool {
    group.kind == Kind::Discussion
}

impl Hub {
    /// Removes users from a group or discussion, and ends their invitations and their use of join links.
    /// Their mutes stay.
    pub async fn remove_members(
        &self,
        initiator: &Initiator,
        group: &GroupKey,
        users: &[UserKey],
    ) -> Result<(), ActionError> {
        if is_discussion(group) {
            return self.remove_from_discussion(group, users).await;
        }
        self.change_members(initiator, vec![group.clone()], users, MemberChange::Leave).await
    }

    /// Lets users join or leave all these groups. The caller has checked that the groups have room. Not for
    /// discussions, whose members have to be told.
    ///
    /// One read sorts the groups into hosted and plain ones, and collects the requests for the plain ones.
    /// Then both kinds are changed.
    pub async fn change_members(
        &self,
        initiator: &Initiator,
        groups: Vec<GroupKey>,
        users: &[UserKey],
        change: MemberChange,
    ) -> Result<(), ActionError> {
        if change == MemberChange::Leave {
            // Taking and dropping the lock waits for a running `Hub::prepare_group`, which adds the members
            // that a group lacks. It may have read that a user was never a member, and the join that it then
            // writes must not follow this leave.
            for group in &groups {
                drop(self.lock([&group.key]).await);
            }
        }

        let distinct_users = BTreeSet::from_iter(users.to_vec());
        let now = self.now();
        let read = self.read(move |view| {
            let mut hosted_groups = Vec::new();
            let mut plain_requests = Vec::new();
            for group in groups {
                if Group::read(view, &group)?.is_some() {
                    hosted_groups.push(group);
                    continue;
                }
                for user in &distinct_users {
                    if let Some(request) = plain_request(view, &group, user, change, now)? {
                        plain_requests.push((user.clone(), request));
                    }
                }
            }
            Ok((hosted_groups, plain_requests))
        });
        let (hosted_groups, plain_requests) = read.await?;

        self.change_hosted_members(initiator, &hosted_groups, users, change).await?;
        Ok(self.write(plain_requests).await?)
    }

    async fn change_hosted_members(
        &self,
        initiator: &Initiator,
        groups: &[GroupKey],
        users: &[UserKey],
        change: MemberChange,
    ) -> Result<(), ActionError> {
        // The caller has checked that the groups have room.
        let rules = Rules { max_members: usize::MAX, ..Rules::clone(&initiator.rules) };
        let initiator = Initiator { rules: Arc::new(rules), ..initiator.clone() };
        // `keep` says which settings of a member outlast a leave. A mute always does. A silent initiator (one
        // that causes no events) stands for the server API's calls `group/*`. These also keep the member's
        // exemption from the group's mute, and the list of members whom he or she follows.
        let keep = Keep { exemption: initiator.is_silent, follows: initiator.is_silent, ..Keep::MUTE };

        for chunk in groups.chunks(GROUPS_PER_CHANGE) {
            let locked = chunk.iter().map(|group| group.key.clone()).collect();
            let chunk = chunk.to_vec();
            let users = users.to_vec();
            let decide = move |plan: &mut Plan<'_>| {
                let mut owner_removed = Vec::new();
                for group in chunk {
                    match change {
                        MemberChange::Join => {
                            plan.invite(&group, &users)?;
                        }
                        MemberChange::Leave => {
                            let has_lost_owner = plan.remove_anybody(&group, &users, keep)?;
                            if has_lost_owner {
                                owner_removed.push(group);
                            }
                        }
                    }
                }
                Ok(owner_removed)
            };

            let owner_removed = self.change_contacts(&initiator, locked, decide).await?;
            // These groups have passed to a successor, so devices are told to read them again.
            if !owner_removed.is_empty() {
                self.hint_groups(owner_removed).await;
            }
        }
        Ok(())
    }

    /// The requests that [repeat](hongyan_core::log::Changes::repetitions) the joins and leaves among
    /// `requests` at later timestamps, so that no change from a clock that was ahead undoes them. With right
    /// clocks, there are none.
    pub(crate) async fn repetitions(&self, requests: &[(UserKey, Request)]) -> Result<Requests, StoreError> {
        let change = |(user, request): &(UserKey, Request)| {
            let Request::Member { kind, group, joined } = request else { return None };
            Some((user.clone(), GroupKey::new(*kind, user.sibling(group).ok()?), *joined))
        };
        let changes: Vec<_> = requests.iter().filter_map(change).collect();
        if changes.is_empty() {
            return Ok(Vec::new());
        }

        // A stored change with a later timestamp than this comes from a clock that was ahead. `lead` is how
        // far this node's own timestamps are in the future.
        let now = self.now().plus(self.clock().await.lead + Clock::MAX_SKEW);
        // `None`: the read does not wait for a quota, because the caller may hold the lock of a group.
        let read = self.inner.reads.run(None, move |view| {
            let mut repetitions = Vec::new();
            for (user, group, joined) in changes {
                let request = if joined { Request::JoinAt } else { Request::LeaveAt };
                let known = view.store.member(group.conversation(), user.id())?;
                let times = known.repetitions(now, joined);
                repetitions.extend(times.map(|at| (user.clone(), request(group.clone(), at))));
            }
            Ok(repetitions)
        });
        read.await
    }

    /// Adds users to a discussion, unless it would have more than `max` members, and tells its members.
    pub(super) async fn add_to_discussion(
        &self,
        key: &GroupKey,
        users: &[UserKey],
        max: usize,
    ) -> Result<(), ActionError> {
        let key = key.clone();
        let discussion = self.read(move |view| Discussion::read(view, key)).await?;

        let requests = discussion.manage(users, MemberChange::Join, max, self.new_id())?;
        Ok(self.write(requests).await?)
    }

    /// Removes users from a discussion, and tells its members.
    async fn remove_from_discussion(&self, key: &GroupKey, users: &[UserKey]) -> Result<(), ActionError> {
        let key = key.clone();
        let now = self.now();
        let removed = users.to_vec();
        let read = self.read(move |view| {
            // After an import or with a wrong clock, a user who is no member can still need a leave.
            let mut leaves = Vec::new();
            for user in removed {
                if view.store.member(key.conversation(), user.id())?.needs_leave(now) {
                    leaves.push((user, MemberChange::Leave.request(&key)));
                }
            }
            Ok((Discussion::read(view, key)?, leaves))
        });
        let (discussion, mut requests) = read.await?;

        requests.extend(discussion.manage(users, MemberChange::Leave, usize::MAX, self.new_id())?);
        Ok(self.write(requests).await?)
    }

    /// Mutes users in a group until a time. `None` lifts their mutes.
    pub async fn mute_members(
        &self,
        group: &GroupKey,
        users: &[UserKey],
        until: Option<Timestamp>,
    ) -> Result<(), ActionError> {
        let key = |user: &UserKey| FactKey::Member(MemberSetting::Muted, group.clone(), user.id().into());
        self.set(users.iter().map(|user| (key(user), until.map(FactValue::Time))).collect()).await
    }
}

/// The request that makes `change` for one user of a plain group. `None` if there is nothing to write.
pub(super) fn plain_request(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
    change: MemberChange,
    now: Timestamp,
) -> Result<Option<Request>, StoreError> {
    let history = read::access(view, group, user.id())?.changes;

    // After an import or with a wrong clock, a change can be needed although it seems to have been made.
    let is_needed = match change {
        MemberChange::Join => !history.is_member() || history.needs_join(now),
        MemberChange::Leave => history.is_member() || history.needs_leave(now),
    };
    if is_needed {
        return Ok(Some(change.request(group)));
    }

    // A member who has only been imported is confirmed, so that no later import withdraws the membership. The
    // confirmation is stored as a leave at the time zero, which has no effect on access.
    Ok(history.confirmation().map(|at| Request::LeaveAt(group.clone(), at)))
}
