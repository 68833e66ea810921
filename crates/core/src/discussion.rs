//! Discussions: groups that their members manage.
//!
//! The *admin* is the member who joined first: the creator, until the creator leaves, or the creator's
//! account is deactivated or removed. All members can rename the discussion, leave, and invite others unless
//! the admin has closed invitations. Each change is announced with a *notice*, a message of class
//! `RC:DizNtf`. The notice follows a join and precedes a removal, so the users concerned receive it, too.
//!
//! The module also limits how many invitations a user can make, to discussions and to hosted groups alike. It
//! counts them in facts.
//!
//! This module only decides. It returns the [`Requests`] that the caller sends to the state machine. A
//! parameter `by` is the user who makes a change.

use crate::{
    account::Account,
    log::{FactKey, FactValue, GroupKey, GroupSetting, Table},
    model::{ConversationId, Kind, MessageId, Timestamp, UserKey},
    read::{self, Member, View, friends, permissions, records},
    replica::{MemberChange, Outgoing, Refused, Request},
    store::Result as StoreResult,
};
use std::{collections::BTreeSet, sync::Arc};

/// Largest number of members.
pub const MAX_MEMBERS: usize = 3_000;
/// Maximum number of discussions and hosted groups that a user is in because of invitations from one other
/// user.
pub const MAX_INVITATIONS: usize = crate::small_in_tests(500, 2);

/// Maximum number of invitations that one user can ever make to ids that are not registered. Memberships are
/// stored forever, and anybody can invent ids.
pub(crate) const MAX_UNREGISTERED: usize = crate::small_in_tests(5_000, 3);

/// The field `extension` of [`Notice::Invitations`].
const INVITATIONS_OPEN: &str = "0";
const INVITATIONS_CLOSED: &str = "1";

/// The state of a discussion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Discussion {
    /// Its id.
    pub key: GroupKey,
    /// Its name.
    pub name: Arc<str>,
    /// Whether all members can invite others.
    pub open: bool,
    /// The members and when they joined, in order of their ids.
    pub members: Vec<Member>,
    /// The members who would be the admin if their accounts were not removed or deactivated.
    gone: BTreeSet<Arc<str>>,
}

/// A change that a member requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Invite these users. They join at once.
    Add(Vec<UserKey>),
    /// Remove these members. A member who removes only himself or herself leaves.
    Remove(Vec<UserKey>),
    /// Change the name.
    Rename(Arc<str>),
    /// Let all members invite others, or only the admin.
    Open(bool),
}

/// Requests for the state machine, to be sent together and in this order. Each comes with the user for whom
/// it is made.
pub type Requests = Vec<(UserKey, Request)>;

/// The types of notices, in the field `type` of `RC:DizNtf`.
#[derive(Clone, Copy)]
enum Notice {
    Joined = 1,
    Left = 2,
    Renamed = 3,
    Removed = 4,
    Invitations = 5,
}

impl Discussion {
    /// Reads the state of a discussion. It has no members if it does not exist.
    pub fn read(view: View<'_>, key: GroupKey) -> StoreResult<Self> {
        let name = read::group_name(view, &key)?.unwrap_or_default();
        let open = read::group_setting(view, &key, GroupSetting::InvitationsClosed)?.is_none();
        // Invitations on both sides of a partition can exceed `MAX_MEMBERS`, so the read has no limit.
        let (members, _) = read::members(view, &key, "", usize::MAX)?;
        let gone = gone_before_admin(view, &key, &members)?;
        Ok(Self { key, name, open, members, gone })
    }

    /// A discussion that does not exist yet.
    #[must_use]
    pub const fn new(key: GroupKey, name: Arc<str>) -> Self {
        Self { key, name, open: true, members: Vec::new(), gone: BTreeSet::new() }
    }

    /// The member who joined first, among those whose accounts are not removed or deactivated. If there are
    /// none, among all members. Of two who joined at the same time, the lower id wins.
    #[must_use]
    pub fn admin(&self) -> Option<&Arc<str>> {
        self.members
            .iter()
            .min_by_key(|(user, joined)| (self.gone.contains(user), *joined, user))
            .map(|(user, _)| user)
    }

    pub(crate) fn is_admin(&self, user: &UserKey) -> bool {
        self.admin().is_some_and(|admin| **admin == *user.id())
    }

    fn has_member(&self, user: &str) -> bool {
        self.members.binary_search_by(|(id, _)| (**id).cmp(user)).is_ok()
    }

    /// Those of `users` who are not members, each once.
    #[must_use]
    pub fn new_members(&self, mut users: Vec<UserKey>) -> Vec<UserKey> {
        let mut seen = BTreeSet::new();
        users.retain(|user| !self.has_member(user.id()) && seen.insert(user.clone()));
        users
    }

    /// The requests that create the discussion with these members. `cid` is the id of the notice.
    ///
    /// # Errors
    /// If there are too many members.
    pub fn create(
        &self,
        creator: &UserKey,
        users: Vec<UserKey>,
        cid: MessageId,
    ) -> Result<Requests, Refused> {
        let name = FactValue::Text(self.name.clone());
        let mut requests = vec![self.set(creator, GroupSetting::Name, Some(name)), self.join(creator)];

        // `change` requires a member, and the creator's join is not stored yet.
        let with_creator = Self { members: vec![(creator.id().into(), Timestamp::ZERO)], ..self.clone() };
        requests.extend(with_creator.change(creator, Change::Add(users), cid)?);
        Ok(requests)
    }

    /// The requests that carry out a change. `cid` is the id of the notice.
    ///
    /// # Errors
    /// If `by` is not a member or may not do this, or if there would be too many members.
    pub fn change(&self, by: &UserKey, change: Change, cid: MessageId) -> Result<Requests, Refused> {
        if !self.has_member(by.id()) {
            return Err(Refused::NotMember { group: self.key.key.id().into() });
        }
        match change {
            Change::Add(users) => self.add(by, users, cid),
            Change::Remove(users) => self.remove(by, users, cid),
            Change::Rename(name) => Ok(self.rename(by, &name, cid)),
            Change::Open(open) => self.set_open(by, open, cid),
        }
    }

    fn add(&self, by: &UserKey, users: Vec<UserKey>, cid: MessageId) -> Result<Requests, Refused> {
        if !self.open && !self.is_admin(by) {
            return Err(Refused::NotAllowed("only the admin can invite others to this discussion"));
        }

        let users = self.new_members(users);
        if users.is_empty() {
            return Ok(Vec::new());
        }
        if self.members.len() + users.len() > MAX_MEMBERS {
            return Err(Refused::Full { what: "members", max: MAX_MEMBERS });
        }

        let joins = users.iter().map(|user| self.join(user));
        let notice = self.notice(by, Notice::Joined, &ids(&users), cid);
        Ok(joins.chain([notice]).collect())
    }

    fn remove(&self, by: &UserKey, mut users: Vec<UserKey>, cid: MessageId) -> Result<Requests, Refused> {
        let mut seen = BTreeSet::new();
        users.retain(|user| self.has_member(user.id()) && seen.insert(user.clone()));

        let notice = match &users[..] {
            [] => return Ok(Vec::new()),
            [user] if user == by => self.notice(by, Notice::Left, by.id(), cid),
            _ if self.is_admin(by) => self.notice(by, Notice::Removed, &ids(&users), cid),
            _ => return Err(Refused::NotAllowed("only the admin can remove members")),
        };
        let leaves = users.iter().map(|user| self.leave(user));
        Ok(std::iter::once(notice).chain(leaves).collect())
    }

    fn rename(&self, by: &UserKey, name: &Arc<str>, cid: MessageId) -> Requests {
        vec![
            self.set(by, GroupSetting::Name, Some(FactValue::Text(name.clone()))),
            self.notice(by, Notice::Renamed, name, cid),
        ]
    }

    fn set_open(&self, by: &UserKey, open: bool, cid: MessageId) -> Result<Requests, Refused> {
        if !self.is_admin(by) {
            return Err(Refused::NotAllowed("only the admin can open or close invitations"));
        }

        // Any value of the setting closes invitations.
        let closed = (!open).then_some(FactValue::Time(Timestamp::ZERO));
        let extension = if open { INVITATIONS_OPEN } else { INVITATIONS_CLOSED };
        Ok(vec![
            self.set(by, GroupSetting::InvitationsClosed, closed),
            self.notice(by, Notice::Invitations, extension, cid),
        ])
    }

    /// The requests with which a back end or an operator adds or removes members. Each added or removed user
    /// is the sender of a notice of their own. `cid` is the id of these notices.
    ///
    /// # Errors
    /// If there would be more than `max` members, or more than [`MAX_MEMBERS`].
    pub fn manage(
        &self,
        users: &[UserKey],
        change: MemberChange,
        max: usize,
        cid: MessageId,
    ) -> Result<Requests, Refused> {
        let max = max.min(MAX_MEMBERS);
        let joins = change == MemberChange::Join;
        // Only the users whose membership changes.
        let users: BTreeSet<_> = users.iter().filter(|user| self.has_member(user.id()) != joins).collect();
        if joins && !users.is_empty() && self.members.len() + users.len() > max {
            return Err(Refused::Full { what: "members", max });
        }

        let requests = |user: &UserKey| match change {
            MemberChange::Join => [self.join(user), self.notice(user, Notice::Joined, user.id(), cid)],
            MemberChange::Leave => [self.notice(user, Notice::Left, user.id(), cid), self.leave(user)],
        };
        Ok(users.into_iter().flat_map(requests).collect())
    }

    fn join(&self, user: &UserKey) -> (UserKey, Request) {
        let group = self.key.key.id().into();
        (user.clone(), Request::Member { kind: self.key.kind, group, joined: true })
    }

    fn leave(&self, user: &UserKey) -> (UserKey, Request) {
        let group = self.key.key.id().into();
        (user.clone(), Request::Member { kind: self.key.kind, group, joined: false })
    }

    fn set(&self, by: &UserKey, setting: GroupSetting, value: Option<FactValue>) -> (UserKey, Request) {
        let key = FactKey::Group(setting, self.key.clone());
        (by.clone(), Request::Set { key, value, replaces: Timestamp::ZERO })
    }

    /// The request that sends a notice. `extension` says what has changed, such as the ids of the users or
    /// the new name.
    fn notice(&self, by: &UserKey, notice: Notice, extension: &str, cid: MessageId) -> (UserKey, Request) {
        // SDKs read the user who made the change from `operation` or `operator`.
        let content = serde_json::json!({
            "type": notice as u8,
            "extension": extension,
            "operation": by.id(),
            "operator": by.id(),
        });
        let message = Outgoing::notice(cid, &self.key, "RC:DizNtf", &content);
        (by.clone(), Request::Send(message))
    }
}

/// The members whose accounts are gone, and who joined before the first active member.
fn gone_before_admin(view: View<'_>, key: &GroupKey, members: &[Member]) -> StoreResult<BTreeSet<Arc<str>>> {
    let mut by_time: Vec<_> = members.iter().map(|(user, joined)| (joined, user)).collect();
    by_time.sort_unstable();

    let mut gone = BTreeSet::new();
    for user in by_time.into_iter().filter_map(|(_, id)| key.key.sibling(id).ok()) {
        if !Account::read(view, &user)?.is_gone() {
            break;
        }
        gone.insert(user.id().into());
    }
    Ok(gone)
}

/// Checks that `by` may invite these users to a discussion or a hosted group, and returns the requests that
/// count the invitations against the limits of `by`.
///
/// # Errors
/// If `by` may not reach one of the users, has invited one of them to [`MAX_INVITATIONS`] discussions that
/// the user has not left, or would exceed `MAX_UNREGISTERED`. Also if the store cannot be read.
pub fn invitations(
    view: View<'_>,
    group: &GroupKey,
    by: &UserKey,
    users: &[UserKey],
    friends_only: bool,
    now: Timestamp,
) -> Result<Requests, Refused> {
    let mut requests = Vec::new();
    for user in users.iter().filter(|user| *user != by) {
        if let Some(refused) = permissions::invitation(view, by, user, now)? {
            return Err(refused);
        }
        if friends_only && friends::are_strangers(view, by, user)? {
            return Err(Refused::strangers(user.id()));
        }

        requests.extend(make_room_for_invitation(view, by, user)?);
        requests.push(set_invited(by, user, group.key.id().into(), Some(FactValue::Time(now))));
    }

    requests.extend(count_unregistered(view, by, users)?);
    Ok(requests)
}

/// Sets or removes the fact that `by` has invited `user` to the group with this id.
fn set_invited(
    by: &UserKey,
    user: &UserKey,
    group: Arc<str>,
    value: Option<FactValue>,
) -> (UserKey, Request) {
    let key = FactKey::Invited(by.clone(), user.id().into(), group);
    (by.clone(), Request::Set { key, value, replaces: Timestamp::ZERO })
}

/// If `by` has invited `user` to [`MAX_INVITATIONS`] groups, returns the requests that forget those which the
/// user has left. Fails if too many remain.
fn make_room_for_invitation(view: View<'_>, by: &UserKey, user: &UserKey) -> Result<Requests, Refused> {
    let groups = read::invitations(view, by, user.id())?;
    let count = groups.len();
    if count < MAX_INVITATIONS {
        return Ok(Vec::new());
    }

    let mut removals = Vec::new();
    for group in groups {
        let membership = |kind| view.store.member(ConversationId::of(kind, by.app(), "", &group), user.id());
        if !membership(Kind::Discussion)?.is_member() && !membership(Kind::Group)?.is_member() {
            removals.push(set_invited(by, user, group, None));
        }
    }

    if count - removals.len() >= MAX_INVITATIONS {
        return Err(Refused::Full {
            what: "discussions to which a user has invited the same person",
            max: MAX_INVITATIONS,
        });
    }
    Ok(removals)
}

/// The request that adds the unregistered ids among `users` to the count of `by`. `None` if all are
/// registered.
fn count_unregistered(
    view: View<'_>,
    by: &UserKey,
    users: &[UserKey],
) -> Result<Option<(UserKey, Request)>, Refused> {
    let added = unregistered(view, users)?.len();
    if added == 0 {
        return Ok(None);
    }

    let key = FactKey::Record(Table::UNREGISTERED_INVITEES, by.clone(), "".into());
    let known = view.store.fact(&key)?;
    let count = added + known.as_ref().and_then(records::value::<usize>).unwrap_or(0);
    if count > MAX_UNREGISTERED {
        return Err(Refused::Full {
            what: "invitations of ids that are not registered, per user",
            max: MAX_UNREGISTERED,
        });
    }

    let value = Some(FactValue::Text(count.to_string().into()));
    let replaces = known.map_or(Timestamp::ZERO, |fact| fact.at);
    Ok(Some((by.clone(), Request::Set { key, value, replaces })))
}

/// Those of `users` who are not registered.
pub fn unregistered(view: View<'_>, users: &[UserKey]) -> StoreResult<Vec<UserKey>> {
    let keys: Vec<_> = users.iter().cloned().map(FactKey::Registered).collect();
    let registrations = users.iter().zip(view.store.facts_of(&keys)?);
    Ok(registrations
        .filter(|(_, fact)| fact.as_ref().is_none_or(|fact| fact.value.is_none()))
        .map(|(user, _)| user.clone())
        .collect())
}

fn ids(users: &[UserKey]) -> String {
    users.iter().map(UserKey::id).collect::<Vec<_>>().join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn user(id: &str) -> UserKey {
        UserKey::new("app", id).unwrap()
    }

    fn trip() -> Discussion {
        let members = [("ann", 5), ("bo", 3), ("cy", 4)];
        Discussion {
            gone: BTreeSet::new(),
            key: GroupKey::new(Kind::Discussion, user("trip")),
            name: "Trip".into(),
            open: true,
            members: members.map(|(id, at)| (id.into(), Timestamp(at))).into(),
        }
    }

    /// What the requests do, in order.
    fn steps(requests: Requests) -> Vec<String> {
        let step = |(user, request): (UserKey, Request)| match request {
            Request::Member { joined, .. } => {
                format!("{} {}", user.id(), if joined { "joins" } else { "leaves" })
            }
            Request::Set { value, .. } => format!("set {}", value.is_some()),
            Request::Send(message) => {
                let content: serde_json::Value = serde_json::from_slice(message.content.json()).unwrap();
                format!("{}: {} {}", user.id(), content["type"], content["extension"].as_str().unwrap())
            }
            other => panic!("{other:?}"),
        };
        requests.into_iter().map(step).collect()
    }

    fn change(by: &str, change: Change) -> Result<Vec<String>, Refused> {
        trip().change(&user(by), change, MessageId(7)).map(steps)
    }

    #[test]
    fn users_concerned_receive_the_notice() {
        let add = Change::Add(vec![user("di"), user("ann"), user("ed")]);
        assert_eq!(change("ann", add).unwrap(), ["di joins", "ed joins", "ann: 1 di,ed"]);
        let remove = Change::Remove(vec![user("ann"), user("nobody")]);
        assert_eq!(change("bo", remove).unwrap(), ["bo: 4 ann", "ann leaves"]);
        assert_eq!(change("cy", Change::Remove(vec![user("cy")])).unwrap(), ["cy: 2 cy", "cy leaves"]);
    }

    #[test]
    fn a_back_end_changes_only_what_differs_and_within_the_limit() {
        let users = [user("di"), user("ann"), user("di")];
        let manage = |change, max| trip().manage(&users, change, max, MessageId(7)).map(steps);
        assert_eq!(manage(MemberChange::Join, 4).unwrap(), ["di joins", "di: 1 di"]);
        assert_eq!(manage(MemberChange::Join, 3), Err(Refused::Full { what: "members", max: 3 }));
        assert_eq!(manage(MemberChange::Leave, 0).unwrap(), ["ann: 2 ann", "ann leaves"]);
    }

    #[test]
    fn only_the_member_who_joined_first_is_admin() {
        assert_eq!(trip().admin().unwrap().as_ref(), "bo");
        let refused = |by, what| matches!(change(by, what), Err(Refused::NotAllowed(_)));
        assert!(refused("ann", Change::Remove(vec![user("cy")])));
        assert!(refused("ann", Change::Open(false)));
        assert_eq!(change("bo", Change::Open(false)).unwrap(), ["set true", "bo: 5 1"]);
        assert_eq!(change("ann", Change::Rename("Rome".into())).unwrap(), ["set true", "ann: 3 Rome"]);
        assert!(matches!(change("di", Change::Rename("x".into())), Err(Refused::NotMember { .. })));
        let closed = Discussion { open: false, ..trip() };
        let add = |by| closed.change(&user(by), Change::Add(vec![user("di")]), MessageId(7));
        assert!(add("ann").is_err() && add("bo").is_ok());
    }

    #[test]
    fn the_creator_joins_before_the_others() {
        let new = Discussion::new(trip().key, "Trip".into());
        let created = new.create(&user("ann"), vec![user("bo"), user("ann")], MessageId(7)).unwrap();
        assert_eq!(steps(created), ["set true", "ann joins", "bo joins", "ann: 1 bo"]);
        let many = (0..MAX_MEMBERS).map(|n| user(&n.to_string())).collect();
        assert!(matches!(new.create(&user("ann"), many, MessageId(7)), Err(Refused::Full { .. })));
    }
}
