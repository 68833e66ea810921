//! The owner and the managers of a group as its moderators. The caller has checked that the app's policy
//! lets them moderate.
//!
//! A *penalty* is a mute or a ban. It is stored as a fact whose value is its end. The app's back end can set
//! the same fact directly. So `penalise` also writes the end into a separate record, see `author_key`. A
//! running penalty counts as a moderator's only if both ends are equal.
//!
//! A `Plan` collects the writes of one change. Its `by` is the user who makes the change, or `None` for the
//! back end.

use super::{Group, Keep, Role, Who};
use crate::{
    contacts::{Plan, Why},
    log::{Fact, FactKey, FactValue, GroupKey, MemberSetting},
    model::{Timestamp, UserKey},
    read::{self, View, records},
    replica::Refused,
};

impl Group {
    /// Checks that `by` is a moderator. With a `target`, `by` also needs a higher role than that user.
    ///
    /// # Errors
    /// If that is not so, or the store cannot be read.
    pub fn require_moderator(
        &self,
        view: View<'_>,
        by: &UserKey,
        target: Option<&str>,
    ) -> Result<(), Refused> {
        let role = self.require_member(view, by.id())?;
        if !Who::Managers.admits(role) {
            return Err(Why::NotAllowed.because("only the owner and the managers moderate a group"));
        }

        let target_role = target.map(|id| self.role(view, id)).transpose()?.flatten();
        // `None`, for no target or one who is not a member, is lower than every role.
        if target_role >= Some(role) {
            return Err(Why::NotAllowed.because("a moderator can act only against users with a lower role"));
        }
        Ok(())
    }
}

/// The key of the record that a moderator has set a penalty. Its value is the end of that penalty.
pub(super) fn author_key(group: &GroupKey, which: MemberSetting, user: &UserKey) -> FactKey {
    let word = if which == MemberSetting::Muted { "muted" } else { "banned" };
    super::marker(group, &super::named(word, user.id()))
}

impl Plan<'_> {
    /// Lets a moderator mute or ban a user until a time. `None` lifts the penalty. A ban also removes the
    /// user.
    ///
    /// # Errors
    /// If the initiator of the change may not do this, or the store cannot be read.
    pub fn penalise(
        &mut self,
        key: &GroupKey,
        which: MemberSetting,
        user: &UserKey,
        until: Option<Timestamp>,
    ) -> Result<(), Refused> {
        let group = self.open_group(key)?;
        if let Some(by) = self.by {
            group.require_moderator(self.view, by, Some(user.id()))?;
        }
        if self.view.store.member(key.conversation(), user.id())?.is_empty() {
            return Err(Why::NotMember.because(format!("{} has never been a member", user.id())));
        }

        // Anybody can own a group, so a moderator must not end what the back end or an operator has imposed.
        let end = read::member_setting(self.view, key, which, user.id())?.as_ref().and_then(Fact::time);
        let moderators_end =
            self.view.store.fact(&author_key(key, which, user))?.as_ref().and_then(records::value);
        if end > Some(self.now) && end != moderators_end {
            return Err(
                Why::NotAllowed.because("the application has imposed this, and only it can change it")
            );
        }

        let penalty = FactKey::Member(which, key.clone(), user.id().into());
        // The fact is dated after `generation`, the time at which the previous group with this id was
        // dismissed.
        self.set_after(penalty, until.map(FactValue::Time), group.generation)?;

        if which == MemberSetting::Banned && until.is_some() {
            // Ends the user's membership, invitations and join links. A mute stays.
            self.shut_out(&group, std::slice::from_ref(user), Keep::MUTE)?;
        }
        // This record is written last. If it is newer than the user's removal, `Group::bar` concludes that
        // the ban has caused the removal, which then bars the user no longer than the ban does.
        self.put(author_key(key, which, user), &until.unwrap_or_default())
    }

    /// Lifts the ban, if any, of a user who is being invited. `role` is that of the inviter. Fails if the
    /// user is banned and the inviter is neither a moderator nor the back end.
    pub(super) fn lift_ban(&mut self, group: &Group, role: Role, user: &UserKey) -> Result<(), Refused> {
        if !read::is_banned(self.view, &group.key, user.id(), self.now)? {
            return Ok(());
        }
        if self.by.is_some() && !Who::Managers.admits(role) {
            return Err(Why::NotAllowed.because(format!("{} is banned from the group", user.id())));
        }
        self.remove(FactKey::Member(MemberSetting::Banned, group.key.clone(), user.id().into()))
    }
}
