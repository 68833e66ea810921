//! How users become members of a hosted group: by themselves, with the group's secret link, or by an
//! invitation.
//!
//! Depending on the group's permissions, a user joins at once, or a request waits: for the *approval* of the
//! owner or a manager, or for the *consent* of the invited user.
//!
//! A `Plan` collects the writes of one change. Its reads do not see these writes. `self.by` is the user who
//! makes the change, or `None` for the app's back end or an operator. A `Subject` identifies a waiting
//! request: who asks, for whom, and for which group. `Request` is something else: a write for the state
//! machine.

use super::{Group, Joining, Role};
use crate::{
    contacts::{
        Plan, Why,
        plan::ids,
        subject::{self, State, Subject},
    },
    discussion,
    log::GroupKey,
    model::UserKey,
    read,
    replica::{Refused, Request},
    rights::Rule,
};
use serde_json::json;
use std::collections::BTreeSet;

/// How users have got into a group. The notice to its members says so.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::contacts) enum Admission {
    /// They have joined, were added, or have accepted an invitation.
    Direct,
    /// The owner or a manager has just approved a request.
    Approved,
}

#[expect(
    clippy::missing_errors_doc,
    reason = "every change fails if a rule refuses it, or the store cannot be read"
)]
impl Plan<'_> {
    /// Lets a user join a group, or ask for approval. `code` is that of the link, or empty.
    pub fn join(&mut self, key: &GroupKey, user: &UserKey, code: &str, text: &str) -> Result<State, Refused> {
        subject::check_text(text)?;
        let group = self.open_group(key)?;
        // Exactly the members have a role.
        if group.role(self.view, user.id())?.is_some() {
            return Ok(State::Accepted);
        }
        if !group.is_found_by(self.view, user, code, self.now)? {
            return Err(Group::unknown());
        }
        self.check_may_join(&group, user)?;

        // `Owner` and `Managers` name those who have to approve.
        match group.permissions.join {
            Joining::Open if self.rules.policy.is_public && self.was_removed(&group, user)? => {
                Err(Why::NotAllowed.because("the user was removed from the group, and needs an invitation"))
            }
            Joining::Open => {
                self.admit(&group, std::slice::from_ref(user), Admission::Direct)?;
                Ok(State::Accepted)
            }
            Joining::Closed => Err(Why::Closed.because("users can join this group only by invitation")),
            Joining::Owner | Joining::Managers => {
                self.check_unmuted()?;
                self.check_not_blocked_by_all(&group, user)?;
                self.check_room_in(&group, 1)?;
                self.ask(&[Subject::member(user, user, key)], Some(&group), State::Approval, text)?;
                Ok(State::Approval)
            }
        }
    }

    /// Whether an invited user has to accept. That is always so if the app's policy forbids putting others
    /// into discussions, which are groups without an owner.
    pub(in crate::contacts) const fn needs_consent(&self, group: &Group) -> bool {
        group.permissions.consent || self.rules.policy.forbids(Rule::Discussions)
    }

    /// Fails if a user cannot become a member by a request of their own: with a link, or by accepting an
    /// invitation.
    pub(in crate::contacts) fn check_may_join(&self, group: &Group, user: &UserKey) -> Result<(), Refused> {
        // A mute of this user counts, and a mute of the whole group does not.
        if read::is_muted_alone(self.view, &group.key, user, self.now)? {
            return Err(Refused::Muted { group: group.key.key.id().into() });
        }
        if read::is_banned(self.view, &group.key, user.id(), self.now)? {
            return Err(Why::NotAllowed.because("the user is banned from the group"));
        }
        Ok(())
    }

    /// Fails if all approvers have blocked a user, because none of them would see the request.
    fn check_not_blocked_by_all(&self, group: &Group, user: &UserKey) -> Result<(), Refused> {
        for approver in group.approvers().filter_map(|id| user.sibling(id).ok()) {
            if !read::permissions::has_blocked(self.view, &approver, user.id())? {
                return Ok(());
            }
        }
        Err(Why::BlockedByOther.because("those who approve have blocked the user"))
    }

    /// Invites users, and returns the state of each. Those whom the back end invites join at once.
    pub fn invite(&mut self, key: &GroupKey, users: &[UserKey]) -> Result<Vec<(UserKey, State)>, Refused> {
        let group = self.open_group(key)?;
        let role = self.require(&group, group.permissions.invite, "invite users")?;
        self.check_unmuted_in(&group)?;
        self.invite_as(&group, role, users)
    }

    /// Invites users on behalf of somebody with this role, who may invite. Users who are members already
    /// count as accepted. The others wait for approval or consent, or join at once.
    pub(super) fn invite_as(
        &mut self,
        group: &Group,
        role: Role,
        users: &[UserKey],
    ) -> Result<Vec<(UserKey, State)>, Refused> {
        let mut states = Vec::new();
        let mut newcomers = Vec::new();
        for user in BTreeSet::from_iter(users) {
            if group.role(self.view, user.id())?.is_some() {
                // If the back end invites an imported member, no later import withdraws the membership.
                self.confirm_member(group, user)?;
                states.push((user.clone(), State::Accepted));
            } else {
                // Fails if the user is banned, and the inviter may not lift the ban.
                self.lift_ban(group, role, user)?;
                newcomers.push(user.clone());
            }
        }

        if let Some(by) = self.by {
            self.count_invitations(group, by, &newcomers)?;
        }

        let invited = match self.by {
            Some(by) if group.needs_approval(role) => {
                self.request_for(group, by, &newcomers, State::Approval)?
            }
            Some(by) if self.needs_consent(group) => {
                self.request_for(group, by, &newcomers, State::Consent)?
            }
            _ => {
                self.admit(group, &newcomers, Admission::Direct)?;
                newcomers.into_iter().map(|user| (user, State::Accepted)).collect()
            }
        };
        states.extend(invited);
        Ok(states)
    }

    /// Checks that `by` may invite these users, and counts the invitations against the limits of `by`.
    fn count_invitations(&mut self, group: &Group, by: &UserKey, users: &[UserKey]) -> Result<(), Refused> {
        users.iter().try_for_each(|user| self.check_known(user))?;
        let counts =
            discussion::invitations(self.view, &group.key, by, users, self.rules.friends_only, self.now)?;
        self.decision.requests.extend(counts);
        Ok(())
    }

    /// Makes invitations that wait in this state, and returns the state of each. If an earlier invitation is
    /// open and has got further, its state is returned.
    fn request_for(
        &mut self,
        group: &Group,
        by: &UserKey,
        users: &[UserKey],
        state: State,
    ) -> Result<Vec<(UserKey, State)>, Refused> {
        self.check_room_in(group, users.len())?;
        let subjects: Vec<_> = users.iter().map(|user| Subject::member(by, user, &group.key)).collect();
        self.ask(&subjects, Some(group), state, "")?;

        let mut states = Vec::new();
        for subject in subjects {
            // This does not see what `ask` has just planned. States are ordered: `Approval` < `Consent`.
            let earlier = self.open_request(&subject)?;
            states.push((subject.user, earlier.map_or(state, |earlier| earlier.max(state))));
        }
        Ok(states)
    }

    /// What has become of the invitations of `by`. Users who are neither members nor invited are left out.
    pub fn invitation_states(
        &self,
        key: &GroupKey,
        by: &UserKey,
        users: &[UserKey],
    ) -> Result<Vec<(UserKey, State)>, Refused> {
        let group = Group::require(self.view, key)?;
        group.require_member(self.view, by.id())?;
        let mut states = Vec::new();
        for user in users.iter().filter(|user| *user != by) {
            let state = match group.role(self.view, user.id())? {
                Some(_) => Some(State::Accepted),
                None => self.open_request(&Subject::member(by, user, key))?,
            };
            states.extend(state.map(|state| (user.clone(), state)));
        }
        Ok(states)
    }

    /// Adds users who are not members. The caller has checked that they may join.
    pub(in crate::contacts) fn admit(
        &mut self,
        group: &Group,
        users: &[UserKey],
        admission: Admission,
    ) -> Result<(), Refused> {
        if users.is_empty() {
            return Ok(());
        }
        self.check_room_in(group, users.len())?;
        for user in users {
            self.enter(group, user);
            self.fulfil_requests(group, user)?;
        }

        match users {
            [user] if self.by == Some(user) => self.notice(&group.key, "Join", &json!({})),
            _ if admission == Admission::Approved => {
                self.notice(&group.key, "Add", &json!({ "targetUserIds": ids(users), "approved": true }));
            }
            _ => self.notice(&group.key, "Add", &json!({ "targetUserIds": ids(users) })),
        }
        self.group_event("group.joined", group, ids(users));
        Ok(())
    }

    /// Fails if the group has no room for `count` more members, besides those whom this change adds already.
    pub(super) fn check_room_in(&self, group: &Group, count: usize) -> Result<(), Refused> {
        let is_join = |(_, request): &&(_, Request)| matches!(request, Request::Member { joined: true, .. });
        let joining = self.decision.requests.iter().filter(is_join).count();
        let max = self.rules.max_members;
        if count > 0 && group.size(self.view)? + joining + count > max {
            return Err(
                Why::GroupFull.because(format!("a group can have {max} members (groups.max_members)"))
            );
        }
        Ok(())
    }
}
