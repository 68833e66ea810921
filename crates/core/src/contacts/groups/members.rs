//! What members have in a hosted group, and how they leave it.
//!
//! A member has a nickname, a private *remark* as a name for the group, and a list of the members whom he or
//! she follows.
//!
//! A *term* identifies one membership of a user: it is the time of the user's last leave. Details and follows
//! from an earlier term are ignored when they are read.
//!
//! A *link* lets users join the group. To *bar* a removed user is to keep the current links from working for
//! that user.
//!
//! A `Plan` collects the writes of one change, and its reads do not see those writes. `Plan::by` is the user
//! who makes the change, or `None` for the back end or an operator.

use super::{Group, MemberEditing, Role, Who, lists, was_hosted};
use crate::{
    contacts::{
        Plan, Why,
        plan::{ids, record},
        texts,
    },
    log::{FactKey, FactValue, GroupKey, Hint, MemberSetting, Table},
    model::{Timestamp, UserKey},
    read::{self, View, records},
    replica::{Refused, Request},
    store::Result as StoreResult,
};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// Longest nickname and remark, and longest `extra`, in characters.
const MAX_NICKNAME: usize = 64;
const MAX_EXTRA: usize = 128;
/// Maximum number of members whom a user follows in a group.
const MAX_FOLLOWED: usize = 200;

/// What a user keeps after leaving a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Keep {
    /// The user's mute.
    pub mute: bool,
    /// The exemption from the group's mute.
    pub exemption: bool,
    /// The members whom the user follows.
    pub follows: bool,
}

impl Keep {
    /// For the changes of clients, which must not lift a mute.
    pub const MUTE: Self = Self { mute: true, exemption: false, follows: false };
}

/// Why a membership ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Departure {
    /// The member leaves.
    Voluntary,
    /// Somebody removes the member, who cannot return with the current link.
    Removal,
}

/// What the other members see of a member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberDetails {
    /// Shown instead of the user's name. Can be empty.
    pub nickname: Arc<str>,
    /// A text for the app.
    pub extra: Arc<str>,
    /// The [term](crate::log::Changes::term) of the membership to which they belong.
    pub term: Timestamp,
}

impl MemberDetails {
    /// The key of a member's record.
    #[must_use]
    pub fn key(group: &GroupKey, user: &UserKey) -> FactKey {
        record(Table::GROUP_MEMBERS, user, group.key.id())
    }

    /// The details of a member.
    pub fn read(view: View<'_>, group: &GroupKey, user: &UserKey) -> StoreResult<Self> {
        let Some(details) = records::get::<Self>(view, Table::GROUP_MEMBERS, user, group.key.id())? else {
            return Ok(Self::default());
        };
        let term = view.store.member(group.conversation(), user.id())?.term();
        Ok(if details.term == term { details } else { Self::default() })
    }

    /// Checks the texts.
    pub fn check(&self) -> Result<(), Refused> {
        texts::line("nickname", &self.nickname, MAX_NICKNAME, Why::GroupTextTooLong)?;
        texts::text("extra", &self.extra, MAX_EXTRA, Why::GroupTextTooLong)
    }
}

impl Group {
    /// A user's own name for the group. Empty if there is none.
    pub fn remark(&self, view: View<'_>, user: &UserKey) -> StoreResult<Arc<str>> {
        let fact = read::member_setting(view, &self.key, MemberSetting::Remark, user.id())?;
        Ok(fact.and_then(|fact| fact.text().cloned()).unwrap_or_default())
    }
}

fn follows_key(group: &GroupKey, user: &UserKey) -> FactKey {
    record(Table::GROUP_FOLLOWS, user, group.key.id())
}

/// The members whose messages notify a user in spite of do-not-disturb, and since when. A member who leaves
/// is no longer followed.
pub fn follows(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
) -> StoreResult<BTreeMap<Arc<str>, Timestamp>> {
    let Some(fact) = view.store.fact(&follows_key(group, user))? else { return Ok(BTreeMap::new()) };
    let mut valid = BTreeMap::new();
    for (id, since) in records::value::<BTreeMap<Arc<str>, Timestamp>>(&fact).unwrap_or_default() {
        let changes = view.store.member(group.conversation(), &id)?;
        // The term is the time of the last leave, so this member has not left since being followed.
        if changes.is_member() && changes.term() < since {
            valid.insert(id, since);
        }
    }
    Ok(valid)
}

pub(super) fn owner_stays() -> Refused {
    Why::OwnerStays.because("the owner cannot leave or be removed. Transfer or dismiss the group")
}

#[expect(
    clippy::missing_errors_doc,
    reason = "every change fails if a rule refuses it, or the store cannot be read"
)]
impl Plan<'_> {
    /// Lets the members among `users` leave. If the user who makes the change is stranded in a dismissed
    /// group, only that user leaves.
    pub fn leave(&mut self, key: &GroupKey, users: &[UserKey], keep: Keep) -> Result<(), Refused> {
        if let Some(by) = self.by
            && self.is_stranded(key, by)?
        {
            self.exit(key, by);
            return Ok(());
        }
        if self.has_left(key)? {
            return Ok(());
        }
        let group = self.open_group(key)?;
        self.check_member(&group)?;
        // Anybody but the owner may leave, and these are the members whom an owner could remove.
        let members = self.removable(&group, users, Role::Owner)?;
        self.end_memberships(&group, &members, keep, Departure::Voluntary)
    }

    /// Removes members, and withdraws the invitations of other users.
    pub fn remove_members(&mut self, key: &GroupKey, users: &[UserKey], keep: Keep) -> Result<(), Refused> {
        let group = self.open_group(key)?;
        let role = self.require(&group, group.permissions.remove, "remove members")?;
        // Only a check: `shut_out` also needs the users who are not members.
        self.removable(&group, users, role)?;
        self.shut_out(&group, users, keep)
    }

    /// Like [`Self::remove_members`], but it also removes the owner, whose group passes to a successor. Not
    /// for clients.
    ///
    /// Returns whether it has removed the owner.
    pub fn remove_anybody(&mut self, key: &GroupKey, users: &[UserKey], keep: Keep) -> Result<bool, Refused> {
        let Some(group) = Group::read(self.view, key)? else { return Ok(false) };
        self.shut_out(&group, users, keep)?;
        Ok(users.iter().any(|user| group.owner.as_deref() == Some(user.id())))
    }

    /// Removes a user from all hosted groups, except those that the user owns.
    pub fn leave_all(&mut self, user: &UserKey, keep: Keep) -> Result<(), Refused> {
        for (key, _) in lists::of_user(self.view, user)? {
            let group = Group::require(self.view, &key)?;
            if group.role_of_member(user.id()) != Role::Owner {
                self.shut_out(&group, std::slice::from_ref(user), keep)?;
            }
        }
        Ok(())
    }

    /// Ends the invitations and links of users whose memberships an import withdraws.
    pub fn bar_withdrawn(&mut self, key: &GroupKey, users: &[UserKey]) -> Result<(), Refused> {
        let Some(group) = Group::read(self.view, key)? else { return Ok(()) };
        users.iter().try_for_each(|user| self.withdraw_invitations(&group, user))?;
        self.bar_from_links(&group, users)
    }

    /// Ends the memberships, invitations and links of these users.
    pub(super) fn shut_out(&mut self, group: &Group, users: &[UserKey], keep: Keep) -> Result<(), Refused> {
        let mut members = Vec::new();
        for user in BTreeSet::from_iter(users) {
            self.withdraw_invitations(group, user)?;
            match group.role(self.view, user.id())? {
                Some(_) => members.push(user.clone()),
                None => {
                    self.bar_if_ever_member(group, user)?;
                    // A former member may still need a leave, for example if the last one is dated in the
                    // future.
                    if self.view.store.member(group.key.conversation(), user.id())?.needs_leave(self.now) {
                        self.exit(&group.key, user);
                    }
                }
            }
        }
        self.end_memberships(group, &members, keep, Departure::Removal)
    }

    /// Whether the user who makes the change was a member of this hosted group, and no longer is. The client
    /// is then probably repeating a request that has succeeded.
    pub(super) fn has_left(&self, key: &GroupKey) -> StoreResult<bool> {
        let Some(by) = self.by else { return Ok(false) };
        let changes = self.view.store.member(key.conversation(), by.id())?;
        Ok(!changes.is_empty() && !changes.is_member() && was_hosted(self.view, key)?)
    }

    /// Whether a user has joined a hosted group while another node dismissed it.
    fn is_stranded(&self, key: &GroupKey, user: &UserKey) -> StoreResult<bool> {
        let Some(joined) = self.view.store.member(key.conversation(), user.id())?.joined() else {
            return Ok(false);
        };
        // An ordinary group may have got the id since. Only a join to a hosted group is followed by a hint,
        // so the time of the last hint tells the two apart.
        let (hint, _) =
            Hint::Group(key.key.id().into()).fact(&crate::log::Audience::Members(key.key.clone()));
        Ok(self.view.store.fact(&hint)?.is_some_and(|hint| hint.at >= joined)
            && Group::read(self.view, key)?.is_none())
    }

    /// The members among `users`. Fails if somebody with the role `remover` cannot remove one of them.
    fn removable(&self, group: &Group, users: &[UserKey], remover: Role) -> Result<Vec<UserKey>, Refused> {
        let mut members = Vec::new();
        for user in BTreeSet::from_iter(users) {
            match group.role(self.view, user.id())? {
                Some(Role::Owner) => return Err(owner_stays()),
                Some(Role::Manager) if remover != Role::Owner => {
                    return Err(Why::NotAllowed.because("only the owner can remove a manager"));
                }
                Some(Role::Manager | Role::Member) => members.push(user.clone()),
                None => {}
            }
        }
        Ok(members)
    }

    /// Ends the memberships of users who are members, and tells the group.
    pub(super) fn end_memberships(
        &mut self,
        group: &Group,
        users: &[UserKey],
        keep: Keep,
        departure: Departure,
    ) -> Result<(), Refused> {
        if users.is_empty() {
            return Ok(());
        }

        // The notice precedes the leaves, so that these users get it.
        let event = match departure {
            Departure::Voluntary => {
                self.notice(&group.key, "Quit", &json!({}));
                "group.left"
            }
            Departure::Removal => {
                self.bar_from_links(group, users)?;
                self.notice(&group.key, "Kicked", &json!({ "targetUserIds": ids(users) }));
                "group.removed"
            }
        };

        for user in users {
            self.exit(&group.key, user);
            self.clear_member(&group.key, user, keep)?;
        }
        self.group_event(event, group, ids(users));
        Ok(())
    }

    /// Removes what a user has had as a member, apart from `keep`.
    fn clear_member(&mut self, key: &GroupKey, user: &UserKey, keep: Keep) -> Result<(), Refused> {
        let setting = |which| FactKey::Member(which, key.clone(), user.id().into());
        if !keep.mute {
            self.remove(setting(MemberSetting::Muted))?;
        }
        if !keep.exemption {
            self.remove(setting(MemberSetting::MuteExempt))?;
        }
        if !keep.follows {
            self.remove(follows_key(key, user))?;
        }
        self.remove(MemberDetails::key(key, user))
    }

    /// Writes only the leave and a hint: no notice, no event, and no removal of the member's settings.
    pub(super) fn exit(&mut self, key: &GroupKey, user: &UserKey) {
        let leave = Request::Member { kind: key.kind, group: key.key.id().into(), joined: false };
        self.decision.requests.push((user.clone(), leave));
        self.hint_members(key);
    }

    /// Changes the details of a member, as far as they are given.
    pub fn edit_member(
        &mut self,
        key: &GroupKey,
        user: &UserKey,
        nickname: Option<&str>,
        extra: Option<&str>,
    ) -> Result<(), Refused> {
        let group = self.open_group(key)?;
        self.check_may_edit(&group, user)?;

        let known = MemberDetails::read(self.view, key, user)?;
        let details = MemberDetails {
            nickname: nickname.map_or_else(|| known.nickname.clone(), |text| texts::trimmed(text).into()),
            extra: extra.map_or_else(|| known.extra.clone(), Arc::from),
            term: self.view.store.member(key.conversation(), user.id())?.term(),
        };
        details.check()?;
        if details.nickname == known.nickname && details.extra == known.extra {
            return Ok(());
        }

        self.check_unmuted_in(&group)?;
        self.put(MemberDetails::key(key, user), &details)?;
        self.hint_members(key);
        self.group_event("group.member_changed", &group, ids([user]));
        Ok(())
    }

    /// Fails unless the user who makes the change may edit the details of this member.
    fn check_may_edit(&self, group: &Group, member: &UserKey) -> Result<(), Refused> {
        let own_role = self.role(group)?;
        let member_role = group.require_member(self.view, member.id())?;
        if self.by.is_none_or(|by| by == member) {
            return Ok(());
        }

        let may_edit = match group.permissions.member_edit {
            MemberEditing::Managers => Who::Managers.admits(own_role) && member_role < own_role,
            MemberEditing::Owner => own_role == Role::Owner,
            MemberEditing::Oneself => false,
        };
        if !may_edit {
            return Err(Why::NotAllowed.because("the user's role may not change this member"));
        }
        Ok(())
    }

    /// Sets a member's own name for a group. An empty text removes it.
    pub fn set_group_remark(&mut self, key: &GroupKey, user: &UserKey, remark: &str) -> Result<(), Refused> {
        texts::line("the remark", remark, MAX_NICKNAME, Why::GroupTextTooLong)?;
        let remark = texts::trimmed(remark);
        let group = Group::require(self.view, key)?;
        let fact = FactKey::Member(MemberSetting::Remark, key.clone(), user.id().into());
        self.hint(user, Hint::Group(key.key.id().into()));
        if remark.is_empty() {
            return self.remove(fact);
        }
        group.require_member(self.view, user.id())?;
        // The remark is dated after `generation`: the dismissal of the previous group with this id.
        self.set_after(fact, Some(FactValue::Text(remark.into())), group.generation)
    }

    /// Lets a member follow other members, or stop following them.
    pub fn follow(
        &mut self,
        key: &GroupKey,
        user: &UserKey,
        others: &[UserKey],
        on: bool,
    ) -> Result<(), Refused> {
        let group = Group::require(self.view, key)?;
        group.require_member(self.view, user.id())?;
        let mut followed = follows(self.view, key, user)?;

        for other in others {
            if on {
                group.require_member(self.view, other.id())?;
                let term = self.view.store.member(key.conversation(), other.id())?.term();
                // `follows` accepts only a time after the member's last leave, which can be in the future.
                followed.entry(other.id().into()).or_insert_with(|| self.now.max(term.next()));
            } else {
                followed.remove(other.id());
            }
        }

        if on && followed.len() > MAX_FOLLOWED {
            return Err(Why::TooMany.because(format!("a user can follow {MAX_FOLLOWED} members of a group")));
        }
        self.hint(user, Hint::Group(key.key.id().into()));
        if followed.is_empty() {
            self.remove(follows_key(key, user))
        } else {
            self.put(follows_key(key, user), &followed)
        }
    }
}
