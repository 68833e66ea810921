//! Appoints the owner and the managers of a hosted group.
//!
//! A `Plan` collects the writes of one change. `self.by` is the user who makes it, or `None` for the back
//! end, which may do what the owner may. Each appointment is a record of the group, and the write with the
//! later time wins. Imported records have times up to `Fact::IMPORTED_UNTIL`, so any ordinary write beats
//! them. To *confirm* one is to write it again with the current time, so that no later import changes it.
//!
//! The users concerned get a hint, so that their devices read their lists of requests again.

use super::{
    Group, Keep, MANAGER, OWNER, Role, Who,
    members::{Departure, owner_stays},
    named,
};
use crate::{
    contacts::{
        Plan, Why,
        plan::{encode, ids},
    },
    log::{Fact, GroupKey, Hint},
    model::UserKey,
    refused::Refused,
};
use serde_json::json;
use std::collections::BTreeSet;

/// Maximum number of managers.
pub(super) const MAX_MANAGERS: usize = crate::small_in_tests(10, 2);

#[expect(
    clippy::missing_errors_doc,
    reason = "every change fails if a rule refuses it, or the store cannot be read"
)]
impl Plan<'_> {
    /// Makes a member the owner. With `leaving`, the previous owner leaves the group, and `Keep` says which
    /// settings, such as a mute, stay. Otherwise, the previous owner becomes an ordinary member.
    pub fn transfer(&mut self, key: &GroupKey, user: &UserKey, leaving: Option<Keep>) -> Result<(), Refused> {
        let group = self.open_group(key)?;
        // A client that repeats a successful transfer has already left, and would fail the checks below.
        let is_repetition =
            leaving.is_some() && group.owner.as_deref() == Some(user.id()) && self.has_left(key)?;
        if is_repetition {
            return Ok(());
        }

        self.check_member(&group)?;
        if group.require_member(self.view, user.id())? == Role::Owner {
            let owner_would_leave = leaving.is_some() && self.by == Some(user);
            return if owner_would_leave { Err(owner_stays()) } else { Ok(()) };
        }
        self.require(&group, Who::Owner, "transfer the group")?;
        self.check_active(user)?;

        self.appoint_owner(&group, user)?;
        let previous = group.owner.as_ref().and_then(|id| user.sibling(id).ok());
        if let Some(previous) = &previous {
            self.end_manager_role(&group, previous)?;
        }
        self.end_manager_role(&group, user)?;
        self.notice(key, "Transfer", &json!({ "targetUserIds": [user.id()] }));
        self.group_event("group.transferred", &group, ids([user]));

        if let (Some(previous), Some(keep)) = (previous, leaving) {
            self.end_memberships(&group, &[previous], keep, Departure::Voluntary)?;
        }
        Ok(())
    }

    fn appoint_owner(&mut self, group: &Group, user: &UserKey) -> Result<(), Refused> {
        // If the appointed owner is gone, another member is derived as the successor. Another change may
        // record that successor concurrently, one microsecond after the stored record. This appointment has
        // to win, so it must be later than that.
        let floor = group.records.get(OWNER).map_or(Fact::IMPORTED_UNTIL, |fact| fact.at).next();
        let appointment = self.appointment(group, user.id())?;
        self.set_after(group.record(OWNER), Some(encode(&appointment)), floor)?;
        self.hint_members(&group.key);
        Ok(())
    }

    /// Appoints managers. Returns those of `users` who are not members, and the new number of managers. For a
    /// client, a user who is not a member is an error instead.
    pub fn add_managers(
        &mut self,
        key: &GroupKey,
        users: &[UserKey],
    ) -> Result<(Vec<UserKey>, usize), Refused> {
        let group = self.open_group(key)?;
        self.require(&group, Who::Owner, "appoint managers")?;

        let mut new = Vec::new();
        let mut strangers = Vec::new();
        for user in BTreeSet::from_iter(users) {
            match group.role(self.view, user.id())? {
                Some(Role::Member) => new.push(user),
                Some(Role::Manager) => self.confirm_manager(&group, user)?,
                Some(Role::Owner) => return Err(Why::OwnerAsManager.because("the owner cannot be a manager")),
                // Called only for its error: the user is no member.
                None if self.by.is_some() => group.require_member(self.view, user.id()).map(drop)?,
                None => strangers.push(user.clone()),
            }
        }

        let count = group.managers.len() + new.len();
        if new.is_empty() {
            return Ok((strangers, count));
        }
        if count > MAX_MANAGERS {
            return Err(Why::TooMany.because(format!("a group can have {MAX_MANAGERS} managers")));
        }

        for user in &new {
            self.appoint_manager(&group, user)?;
        }
        self.notice(key, "SetManager", &json!({ "targetUserIds": ids(new.clone()) }));
        self.group_event("group.managers_added", &group, ids(new));
        Ok((strangers, count))
    }

    fn appoint_manager(&mut self, group: &Group, user: &UserKey) -> Result<(), Refused> {
        self.check_active(user)?;
        let appointment = self.appointment(group, user.id())?;
        self.set_in(group, &named(MANAGER, user.id()), Some(encode(&appointment)))?;
        self.hint(user, Hint::Requests);
        Ok(())
    }

    /// Makes managers ordinary members. Other users are ignored.
    pub fn remove_managers(&mut self, key: &GroupKey, users: &[UserKey]) -> Result<(), Refused> {
        let group = self.open_group(key)?;
        self.require(&group, Who::Owner, "remove managers")?;

        let managers: BTreeSet<_> =
            users.iter().filter(|user| group.role_of_member(user.id()) == Role::Manager).collect();
        for user in users.iter().filter(|user| !managers.contains(user)) {
            // If an import has withdrawn the role, keep later imports from restoring it.
            self.confirm_removal(group.record(&named(MANAGER, user.id())))?;
        }
        if managers.is_empty() {
            return Ok(());
        }

        for user in &managers {
            self.end_manager_role(&group, user)?;
        }
        self.notice(key, "RemoveManager", &json!({ "targetUserIds": ids(managers.clone()) }));
        self.group_event("group.managers_removed", &group, ids(managers));
        Ok(())
    }

    fn end_manager_role(&mut self, group: &Group, user: &UserKey) -> Result<(), Refused> {
        self.hint(user, Hint::Requests);
        let name = named(MANAGER, user.id());
        if group.records.contains_key(&*name) { self.set_in(group, &name, None) } else { Ok(()) }
    }
}
