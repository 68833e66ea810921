//! `group/sync`: changes many memberships of one user, in few reads and writes.
//!
//! The call first reads a [`Plan`] of all changes, and is refused if a group is full. Then it writes the
//! plan.

use super::{GroupNames, group_key, setting};
use crate::context::Context;
use futures_util::future::try_join_all;
use hongyan_api_framework::{
    call::{Outcome, call},
    reply::Fields,
};
use hongyan_core::{
    contacts::groups::Group,
    log::{FactKey, FactValue, GroupKey, GroupSetting},
    model::{Kind, Timestamp, UserKey},
    read::{self, View},
    replica::{MemberChange, Refused},
    store::StoreError,
};
use hongyan_hub::Initiator;
use std::{collections::BTreeSet, slice, sync::Arc};

/// Changes that are written at a time.
const PAGE: usize = 1_000;
/// A group with at most this many free places can be filled by a concurrent call, which adds up to 1,000
/// users.
const FEW_PLACES: usize = 1_000;

call! {
    /// Makes a user a member of exactly these groups. Groups that do not exist are created, existing ones
    /// keep their names. If one of them is full (`groups.max_members`), the call is refused. The user
    /// stays in the groups that users have made.
    Sync("group/sync") {
        /// The user.
        user: UserKey = "userId",
        /// The groups and their names: `group[ID]=NAME`, repeated. Without groups, the user leaves all of
        /// them.
        groups: Option<GroupNames> = "group",
    }
    response: {}
}

impl Sync {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let wanted = self.groups.map_or_else(Vec::new, |groups| groups.0);
        context.refuse_discussions("group", wanted.iter().map(|(id, _)| id.clone()).collect()).await?;

        let user = self.user.clone();
        let max = context.options.max_members;
        let now = context.hub.now();
        let plan = context.hub.read(move |view| Plan::read(view, &user, wanted, max, now)).await?;
        let plan = plan.ok_or(Refused::Full { what: "members in a group (groups.max_members)", max })?;
        plan.write(&context, &self.user).await
    }
}

/// What a call changes.
#[derive(Default)]
struct Plan {
    /// Groups to join whose limit has to be checked again.
    nearly_full: Vec<UserKey>,
    /// Other groups to join.
    joins: Vec<GroupKey>,
    /// Groups to leave.
    leaves: Vec<GroupKey>,
    /// Names of groups that have none.
    names: Vec<(FactKey, Option<FactValue>)>,
}

impl Plan {
    /// Compares the user's groups with the `wanted` ones and their names. `None` if the user would join a
    /// group that has `max` members.
    fn read(
        view: View<'_>,
        user: &UserKey,
        wanted: Vec<(UserKey, Option<Arc<str>>)>,
        max: usize,
        now: Timestamp,
    ) -> Result<Option<Self>, StoreError> {
        let mut plan = Self::default();

        // Begin with all groups of the user. The loop takes the wanted ones out, and the user leaves the
        // rest.
        let mut unwanted = current_groups(view, user)?;
        unwanted.extend(groups_to_leave_again(view, user, &wanted, now)?);

        for (group, name) in wanted {
            let key = group_key(group.clone());
            let is_member = unwanted.remove(group.id());
            if !is_member {
                // A banned user stays out. Back ends make this call at each login, and do not know what
                // moderators have done.
                if read::is_banned(view, &key, user.id(), now)? {
                    continue;
                }
                let (members, _) = read::members(view, &key, "", max)?;
                let free_places = max - members.len();
                match free_places {
                    0 => return Ok(None),
                    1..=FEW_PLACES => plan.nearly_full.push(group.clone()),
                    _ => plan.joins.push(key.clone()),
                }
            } else if view.store.member(key.conversation(), user.id())?.is_only_imported() {
                // The user is a member only because of an import. The join makes it an ordinary membership.
                plan.joins.push(key.clone());
            }

            if name.is_some() && read::group_name(view, &key)?.is_none() {
                plan.names.push((setting(GroupSetting::Name, group), name.map(FactValue::Text)));
            }
        }

        for key in unwanted.iter().filter_map(|id| user.sibling(id).ok()).map(group_key) {
            // `needs_link` marks a group that a user has created: others need its join link.
            let is_made_by_user = Group::read(view, &key)?.is_some_and(|group| group.created.needs_link);
            if !is_made_by_user {
                plan.leaves.push(key);
            }
        }
        Ok(Some(plan))
    }

    async fn write(self, context: &Context, user: &UserKey) -> Outcome {
        let users = slice::from_ref(user);

        // `join` checks the limit again. The other groups have enough room, and are joined in bulk below.
        for page in self.nearly_full.chunks(PAGE) {
            let groups: Vec<_> = page.iter().cloned().map(group_key).collect();
            try_join_all(groups.iter().map(|group| context.join(group, users, None, None))).await?;
        }

        for names in self.names.chunks(PAGE) {
            context.set(names.to_vec()).await?;
        }

        let initiator = Initiator::silent(&context.app.key);
        for (groups, change) in [(self.joins, MemberChange::Join), (self.leaves, MemberChange::Leave)] {
            for page in groups.chunks(PAGE) {
                context
                    .retry(|| context.hub.change_members(&initiator, page.to_vec(), users, change))
                    .await?;
            }
        }
        Ok(Fields::none())
    }
}

/// The ids of the groups of which a user is a member.
fn current_groups(view: View<'_>, user: &UserKey) -> Result<BTreeSet<Arc<str>>, StoreError> {
    let groups = read::groups(view, user)?.into_iter().filter(|(group, _)| group.kind == Kind::Group);
    Ok(groups.map(|(group, _)| group.target).collect())
}

/// The ids of a user's former groups that are not wanted, and for which a leave still has to be written: the
/// last one has a time in the future, or only an import has ended the membership.
fn groups_to_leave_again(
    view: View<'_>,
    user: &UserKey,
    wanted: &[(UserKey, Option<Arc<str>>)],
    now: Timestamp,
) -> Result<Vec<Arc<str>>, StoreError> {
    let is_wanted = |id: &str| wanted.iter().any(|(group, _)| group.id() == id);

    let mut memberships = view.store.former_groups(user, None, usize::MAX)?;
    memberships.retain(|former| former.kind == Kind::Group && former.changes.needs_leave(now));
    memberships.retain(|former| !is_wanted(&former.group));
    Ok(memberships.into_iter().map(|former| former.group).collect())
}
