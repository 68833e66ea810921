//! Changes the members of groups, and dismisses groups and chatrooms. Clients and the server API share these rules.

use super::{Hub, NotRegistered, contacts::Author};
use hongyan_core::{
    contacts::{Plan, Rules, groups::Group},
    discussion::Discussion,
    log::{FactKey, FactValue, GroupKey, GroupSetting},
    model::{Kind, Timestamp, UserKey},
    read,
    replica::{Refused, Request},
    store::StoreError,
};
use std::{collections::BTreeSet, sync::Arc};

/// Members or settings that are removed at a time.
const PAGE: usize = 1_000;
/// Hosted groups that one change locks.
const LOCKED_GROUPS: usize = 32;

fn membership(group: &GroupKey, joined: bool) -> Request {
    Request::Member { kind: group.kind, group: group.key.id().into(), joined }
}

impl Hub {
    /// Adds members to a group. Nothing is stored for users who are members already. Returns the number of members.
    ///
    /// Concurrent calls, and calls on both sides of a partition, can together exceed `max`.
    ///
    /// # Errors
    /// [`Refused::Full`] if the group would have more than `max` members. Nobody is added then.
    pub async fn add_members(
        &self,
        group: &GroupKey,
        users: Vec<UserKey>,
        max: usize,
    ) -> Result<usize, NotRegistered> {
        let (users, key) = (self.outsiders(group, users).await?, group.clone());
        let total =
            users.len() + self.read(move |view| read::members(view, &key, "", usize::MAX)).await?.0.len();
        if total > max && !users.is_empty() {
            return Err(Refused::Full { what: "members in a group (groups.max_members)", max }.into());
        }
        self.change(group, users, true).await?;
        Ok(total)
    }

    /// Removes members from a group, and ends its links for them. Nothing is stored for users who have never been members.
    ///
    /// # Errors
    /// If the store cannot be read, or the change was refused.
    pub async fn remove_members(&self, group: &GroupKey, users: Vec<UserKey>) -> Result<(), NotRegistered> {
        self.remove_from_groups(vec![group.clone()], users).await
    }

    /// Like [`Self::remove_members`], for each of these groups.
    ///
    /// # Errors
    /// If the store cannot be read, or a change was refused. The call can be repeated.
    pub async fn remove_from_groups(
        &self,
        groups: Vec<GroupKey>,
        users: Vec<UserKey>,
    ) -> Result<(), NotRegistered> {
        let each = BTreeSet::from_iter(users.clone());
        let sorted = self.read(move |view| {
            let mut hosted = Vec::new();
            let mut leaves = Vec::new();
            for group in groups {
                if Group::read(view, &group)?.is_some() {
                    hosted.push(group);
                    continue;
                }
                for user in &each {
                    if view.store.member(group.conversation(), user.id())?.is_member() {
                        leaves.push((user.clone(), membership(&group, false)));
                    }
                }
            }
            Ok((hosted, leaves))
        });
        let (hosted, leaves) = sorted.await?;
        // Under the lock of each group, so that the member cannot get a new link meanwhile.
        for groups in hosted.chunks(LOCKED_GROUPS) {
            let author = Author::back_end(groups[0].key.app(), Rules::default());
            let locked = groups.iter().map(|group| group.key.clone()).collect();
            let groups = groups.to_vec();
            let users = users.clone();
            let remove = move |plan: &mut Plan<'_>| {
                groups.iter().try_for_each(|group| plan.remove_silently(group, &users))
            };
            self.change_contacts(&author, locked, remove).await?;
        }
        for answer in self.call_all(leaves).await {
            answer?;
        }
        Ok(())
    }

    /// Adds members to a discussion or removes them, and tells its members. Returns the number of members.
    ///
    /// # Errors
    /// If the store cannot be read, or the change was refused. A notice that is refused is no error.
    pub async fn manage_discussion(
        &self,
        discussion: &GroupKey,
        users: &[UserKey],
        joined: bool,
        max: usize,
    ) -> Result<usize, NotRegistered> {
        let current = |key: GroupKey| self.read(move |view| Discussion::read(view, key));
        let requests = current(discussion.clone()).await?.manage(users, joined, max, self.new_id())?;
        let notices: Vec<_> =
            requests.iter().map(|(_, request)| matches!(request, Request::Send(_))).collect();
        for (is_notice, answer) in notices.into_iter().zip(self.call_all(requests).await) {
            if !is_notice {
                answer?;
            }
        }
        Ok(current(discussion.clone()).await?.members.len())
    }

    /// Dismisses a group or closes a chatroom. A later one with the same id has none of its members, settings and messages.
    ///
    /// # Errors
    /// If the store cannot be read, or a change was refused. The call can be repeated.
    pub async fn dismiss(&self, group: &GroupKey) -> Result<(), NotRegistered> {
        let key = Some(group.clone()).filter(|group| group.kind == Kind::Group);
        if let Some(hosted) =
            self.read(move |view| key.map_or(Ok(None), |key| Group::read(view, &key))).await?
        {
            return self.dismiss_hosted(hosted).await;
        }
        let (mut after, mut more): (Arc<str>, _) = ("".into(), group.kind != Kind::Chatroom);
        while more {
            let (key, from) = (group.clone(), after);
            let members;
            (members, more) = self.read(move |view| read::members(view, &key, &from, PAGE)).await?;
            after = members.last().map(|(user, _)| user.clone()).unwrap_or_default();
            let users = members.iter().filter_map(|(user, _)| group.key.sibling(user).ok());
            self.change(group, users.collect(), false).await?;
        }
        let key = group.clone();
        for keys in self.read(move |view| read::all_settings(view, &key)).await?.chunks(PAGE) {
            self.set(keys.iter().map(|key| (key.clone(), None)).collect()).await?;
        }
        let setting = |which, value| (FactKey::Group(which, group.clone()), value);
        let mut facts = vec![setting(GroupSetting::Dismissed, Some(FactValue::Time(self.now())))];
        facts.extend((group.kind == Kind::Chatroom).then(|| setting(GroupSetting::Created, None)));
        match self.set(facts).await {
            // During an upgrade, everything else has been done: older nodes cannot hide the messages.
            Err(NotRegistered::Refused(Refused::Outdated(_))) => Ok(()),
            Ok(()) if group.kind == Kind::Group => self.remove_dismissed(vec![group.clone()]).await.map(drop),
            result => result,
        }
    }

    /// Removes the members who have joined these groups before their dismissal, but were stored too late for it. An import causes that.
    /// Returns their number.
    ///
    /// # Errors
    /// If the store cannot be read, or a change was refused.
    pub async fn remove_dismissed(&self, groups: Vec<GroupKey>) -> Result<usize, NotRegistered> {
        let leaves = self.read(move |view| {
            let mut leaves = Vec::new();
            for group in groups {
                let dismissed = read::dismissed(view, &group)?;
                if dismissed == Timestamp::ZERO {
                    continue;
                }
                let members = read::members(view, &group, "", usize::MAX)?.0.into_iter();
                let users = members
                    .filter(|(_, joined)| *joined < dismissed)
                    .filter_map(|(user, _)| group.key.sibling(&user).ok());
                leaves.extend(users.map(|user| (user, Request::LeaveAt(group.clone(), dismissed))));
            }
            Ok(leaves)
        });
        let leaves = leaves.await?;
        for leaves in leaves.chunks(PAGE) {
            for answer in self.call_all(leaves.to_vec()).await {
                answer?;
            }
        }
        Ok(leaves.len())
    }

    /// Those of `users` who are not members, each once.
    async fn outsiders(&self, group: &GroupKey, mut users: Vec<UserKey>) -> Result<Vec<UserKey>, StoreError> {
        let id = group.conversation();
        users.sort_unstable();
        users.dedup();
        self.read(move |view| {
            let mut outsiders = Vec::new();
            for user in users {
                if !view.store.member(id, user.id())?.is_member() {
                    outsiders.push(user);
                }
            }
            Ok(outsiders)
        })
        .await
    }

    async fn change(&self, group: &GroupKey, users: Vec<UserKey>, joined: bool) -> Result<(), NotRegistered> {
        let request = |user| (user, membership(group, joined));
        for answer in self.call_all(users.into_iter().map(request).collect()).await {
            answer?;
        }
        Ok(())
    }
}
