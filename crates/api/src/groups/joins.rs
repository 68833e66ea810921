//! Adds members to groups, so that concurrent calls at this node cannot exceed the limit together.
//!
//! Calls run concurrently while the group has room for all of them. Otherwise, they run one at a time.

use crate::context::Context;
use hongyan_core::{
    log::GroupKey,
    model::{Kind, UserKey},
    read,
    replica::Refused,
};
use hongyan_hub::NotRegistered;
use hongyan_server::api::error::ApiError;
use parking_lot::Mutex;
use std::{collections::HashMap, sync::Arc};
use tokio::sync::RwLock;

/// The number of users who are being added to a group, and the lock that their calls hold.
type Joining = (usize, Arc<RwLock<()>>);

/// The groups to which members are being added.
#[derive(Debug, Default)]
pub(crate) struct Joins(Mutex<HashMap<GroupKey, Joining>>);

/// Counts the users of one call until it is dropped.
struct Reserved<'a> {
    joins: &'a Joins,
    group: &'a GroupKey,
    users: usize,
}

impl Drop for Reserved<'_> {
    fn drop(&mut self) {
        let mut groups = self.joins.0.lock();
        if let Some((users, _)) = groups.get_mut(self.group) {
            *users -= self.users;
            if *users == 0 {
                groups.remove(self.group);
            }
        }
    }
}

impl Context {
    /// Adds at least one user to a group, and returns the number of its members. `requested` lowers `groups.max_members`.
    pub(crate) async fn add_members(
        &self,
        group: &GroupKey,
        users: &[UserKey],
        requested: Option<usize>,
    ) -> Result<usize, ApiError> {
        let lower = requested.filter(|max| *max < self.options.max_members);
        let max = lower.unwrap_or(self.options.max_members);
        if group.kind == Kind::Discussion {
            return Ok(self.retry(|| self.hub.manage_discussion(group, users, true, max)).await?);
        }
        let (joining, lock) = {
            let mut groups = self.services.joins.0.lock();
            let entry = groups.entry(group.clone()).or_default();
            entry.0 += users.len();
            entry.clone()
        };
        let _reserved = Reserved { joins: &self.services.joins, group, users: users.len() };
        let shared = lock.read().await;
        let _exclusive;
        // A call that is alone needs no count, because later ones include its users in theirs.
        if joining > users.len() && self.count(group).await? + joining > max {
            drop(shared);
            _exclusive = lock.write().await;
        }
        match self.retry(|| self.hub.add_members(group, users.to_vec(), max)).await {
            Ok(members) => Ok(members),
            Err(NotRegistered::Refused(Refused::Full { .. })) if lower.is_some() => {
                Err(Refused::Full { what: "members in the group (maxMember)", max }.into())
            }
            Err(error) => Err(error.into()),
        }
    }

    async fn count(&self, group: &GroupKey) -> Result<usize, ApiError> {
        let key = group.clone();
        Ok(self.hub.read(move |view| read::members(view, &key, "", usize::MAX)).await?.0.len())
    }
}
