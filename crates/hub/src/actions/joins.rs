//! Adds members to groups, so that concurrent calls at this node cannot exceed the limit together.
//!
//! Each call adds the number of its users to a counter of the group. While the members and that counter
//! together fit into the limit, calls share a read lock and run concurrently. Otherwise, a call takes the
//! write lock, counts the members again, and runs alone.

use super::members::is_discussion;
use crate::{ActionError, Hub, Initiator};
use hongyan_core::{
    log::GroupKey,
    model::UserKey,
    read,
    replica::{MemberChange, Refused},
};
use parking_lot::Mutex;
use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};
use tokio::sync::{OwnedRwLockReadGuard, OwnedRwLockWriteGuard, RwLock};

/// The calls that are adding members to one group.
#[derive(Clone, Debug, Default)]
struct Joining {
    /// The number of users in all these calls.
    users: usize,
    /// Calls share it while the group has room for all of them.
    lock: Arc<RwLock<()>>,
}

/// The size of a group before some users join it.
pub(super) struct Headcount {
    members: usize,
    /// The number of joining users who are not members yet.
    new: usize,
}

/// The groups to which members are being added.
#[derive(Debug, Default)]
pub(crate) struct Joins(Mutex<HashMap<GroupKey, Joining>>);

/// Counts the users of one call, and holds its lock, until it is dropped.
pub(super) struct Reserved<'a> {
    joins: &'a Joins,
    group: &'a GroupKey,
    users: usize,
    shared: Option<OwnedRwLockReadGuard<()>>,
    exclusive: Option<OwnedRwLockWriteGuard<()>>,
}

/// The number of members after `new` users have joined. Fails if that exceeds `max`.
pub(super) const fn check_room(members: usize, new: usize, max: usize) -> Result<usize, Refused> {
    if new > 0 && members + new > max {
        return Err(Refused::Full { what: "members in a group (groups.max_members)", max });
    }
    Ok(members + new)
}

impl Drop for Reserved<'_> {
    fn drop(&mut self) {
        let mut groups = self.joins.0.lock();
        if let Some(joining) = groups.get_mut(self.group) {
            joining.users -= self.users;
            if joining.users == 0 {
                groups.remove(self.group);
            }
        }
    }
}

impl Hub {
    /// Adds users to a group or discussion, unless it would have more than `max` members. Returns the number
    /// of its members.
    ///
    /// Calls at different nodes can together exceed `max`.
    pub async fn add_members(
        &self,
        initiator: &Initiator,
        group: &GroupKey,
        users: &[UserKey],
        max: usize,
    ) -> Result<usize, ActionError> {
        if is_discussion(group) {
            // A discussion has its own path that checks `max`.
            self.add_to_discussion(group, users, max).await?;
            return Ok(self.count(group, &[]).await?.members);
        }

        let (_reserved, count) = self.reserve(group, users, max).await?;
        let members = check_room(count.members, count.new, max)?;
        self.change_members(initiator, vec![group.clone()], users, MemberChange::Join).await?;
        Ok(members)
    }

    /// Waits until no other call can take the room that `users` need. Also returns their
    /// [count](Self::count). The caller checks the room with `check_room`, and keeps the `Reserved` until the
    /// members are stored.
    ///
    /// Call it before taking the [lock](Self::lock) of the group.
    pub(super) async fn reserve<'a>(
        &'a self,
        group: &'a GroupKey,
        users: &[UserKey],
        max: usize,
    ) -> Result<(Reserved<'a>, Headcount), ActionError> {
        let joins = &self.inner.observers.joins;
        // A snapshot of the counter, with this call and the earlier ones. It is taken before the members are
        // counted, so users who are stored in between count twice, and are never missed.
        let joining = {
            let mut groups = joins.0.lock();
            let entry = groups.entry(group.clone()).or_default();
            entry.users += users.len();
            entry.clone()
        };
        let mut reserved = Reserved { joins, group, users: users.len(), shared: None, exclusive: None };
        reserved.shared = Some(joining.lock.clone().read_owned().await);

        let mut count = self.count(group, users).await?;
        // A call that is alone needs no exclusive lock, because later ones include its users in their count.
        let has_other_calls = joining.users > users.len();
        if has_other_calls && count.members + joining.users > max {
            reserved.shared = None;
            reserved.exclusive = Some(joining.lock.write_owned().await);
            count = self.count(group, users).await?;
        }
        Ok((reserved, count))
    }

    /// Counts the members of a group, and those of `users` who are not among them.
    async fn count(&self, group: &GroupKey, users: &[UserKey]) -> Result<Headcount, ActionError> {
        let key = group.clone();
        let (members, _) = self.read(move |view| read::members(view, &key, "", usize::MAX)).await?;
        let mut new: BTreeSet<_> = users.iter().map(UserKey::id).collect();
        for (member, _) in &members {
            new.remove(&**member);
        }
        Ok(Headcount { members: members.len(), new: new.len() })
    }
}
