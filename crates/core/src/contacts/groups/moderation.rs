//! The moderators of a group. In a hosted group, they are the owner and the managers, and the caller has
//! checked that the app's policy lets them moderate. In a group with a subject, the back end appoints them.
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
    read::{self, View, records, roles},
    replica::Refused,
};

/// Checks that `by` is a moderator of a hosted group, or of a group with a subject. With a `target`, `by` also
/// needs a higher role than that user.
///
/// # Errors
/// If that is not so, or the store cannot be read.
pub fn require_moderator(
    view: View<'_>,
    key: &GroupKey,
    by: &UserKey,
    target: Option<&str>,
) -> Result<(), Refused> {
    let has_subject = read::subject(view, key)?.is_some();
    let (role, target_role) = if has_subject {
        let role =
            rank(view, key, by.id())?.ok_or_else(|| Refused::NotMember { group: key.key.id().into() })?;
        (role, target.map(|id| rank(view, key, id)).transpose()?.flatten())
    } else {
        let group = Group::require(view, key)?;
        let role = group.require_member(view, by.id())?;
        (role, target.map(|id| group.role(view, id)).transpose()?.flatten())
    };

    if !Who::Managers.admits(role) {
        let who = if has_subject { "members with the role moderate" } else { "the owner and the managers" };
        return Err(Why::NotAllowed.because(format!("only {who} moderate a group")));
    }
    // `None`, for no target or one who is not a member, is lower than every role.
    if target_role >= Some(role) {
        return Err(Why::NotAllowed.because("a moderator can act only against users with a lower role"));
    }
    Ok(())
}

/// The role of a hosted group that a member of a group with a subject ranks as. `None` for other users.
fn rank(view: View<'_>, key: &GroupKey, user: &str) -> Result<Option<Role>, Refused> {
    if !view.store.member(key.conversation(), user)?.is_member() {
        return Ok(None);
    }
    Ok(Some(match roles::of(view, key, user)? {
        roles::Role::Moderate => Role::Manager,
        roles::Role::Read | roles::Role::Write => Role::Member,
    }))
}

/// The key of the record that a moderator has set a penalty. Its value is the end of that penalty.
pub(super) fn author_key(group: &GroupKey, which: MemberSetting, user: &UserKey) -> FactKey {
    let word = if which == MemberSetting::Muted { "muted" } else { "banned" };
    super::marker(group, &super::named(word, user.id()))
}

impl Plan<'_> {
    /// Lets a moderator mute or ban a user until a time. `None` lifts the penalty. A ban also removes the
    /// user, so only hosted groups have bans.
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
        let hosted =
            if read::subject(self.view, key)?.is_some() { None } else { Some(self.open_group(key)?) };
        if let Some(by) = self.by {
            require_moderator(self.view, key, by, Some(user.id()))?;
        }
        if which == MemberSetting::Banned && hosted.is_none() {
            return Err(Why::NotAllowed.because("only the application removes members from this group"));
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
        // The fact is dated after the dismissal of the previous group with this id.
        self.set_after(penalty, until.map(FactValue::Time), read::dismissed(self.view, key)?)?;

        if let Some(group) = hosted
            && which == MemberSetting::Banned
            && until.is_some()
        {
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
