//! Bans, blocks, signs out and removes users, without touching their data. [`hongyan_core::account`] decides
//! who is admitted.
//!
//! These actions write facts. Tokens are not stored. They are revoked by a fact with a time, before which
//! none is valid. `after_all_tokens` chooses that time.

use crate::{ActionError, Hub, Initiator};
use hongyan_core::{
    account,
    contacts::{Plan, Rules, groups},
    log::{FactKey, FactValue, Hint, Table},
    model::{Kind, Timestamp, UserKey},
    read,
};
use std::sync::Arc;

impl Hub {
    /// Bans users until a time. `None` lifts their bans.
    pub async fn ban(&self, users: &[UserKey], until: Option<Timestamp>) -> Result<(), ActionError> {
        let fact = |user: &UserKey| (FactKey::Banned(user.clone()), until.map(FactValue::Time));
        self.set(users.iter().map(fact).collect()).await
    }

    /// Lets a user block others, which also ends the open requests between them, such as friend requests.
    pub async fn block(&self, user: UserKey, others: Vec<UserKey>) -> Result<(), ActionError> {
        self.set_blocks(&user, &others, Some(self.now())).await?;

        let initiator = Initiator::back_end(user.app(), Rules::default());
        let end =
            move |plan: &mut Plan<'_>| others.iter().try_for_each(|other| plan.end_requests(&user, other));
        // An error can be ignored: a request that stays open cannot be accepted during the block.
        let _ = self.change_contacts(&initiator, vec![], end).await;
        Ok(())
    }

    /// Ends a user's blocks of others.
    pub async fn unblock(&self, user: UserKey, others: Vec<UserKey>) -> Result<(), ActionError> {
        self.set_blocks(&user, &others, None).await
    }

    /// Sets or removes a user's own names for the users with these ids. The user's devices get a hint only if
    /// one of those is a friend.
    pub async fn set_remarks(
        &self,
        user: &UserKey,
        remarks: Vec<(Arc<str>, Option<Arc<str>>)>,
    ) -> Result<(), ActionError> {
        let others = remarks.iter().filter_map(|(id, _)| user.sibling(id).ok());
        let friendship_keys: Vec<_> = others.map(|other| read::friends::key(user, &other)).collect();

        let records = remarks.into_iter().map(|(id, name)| (user.clone(), id, name)).collect();
        self.set_records(Table::REMARKS, records).await?;

        let friendships = self.read(move |view| view.store.facts_of(&friendship_keys)).await?;
        let has_named_friend = friendships.iter().flatten().any(|fact| fact.value.is_some());
        if has_named_friend {
            self.hint(user, &Hint::Contacts).await;
        }
        Ok(())
    }

    /// Revokes all tokens and invitations of a user, and ends the user's sessions and push registrations on
    /// all nodes.
    pub async fn sign_out(&self, user: &UserKey) -> Result<(), ActionError> {
        self.set(account::sign_out(user, self.after_all_tokens(user).await?).into()).await
    }

    /// Signs a user out, and refuses the user from now on. It can be repeated after an error.
    pub async fn remove_user(&self, user: &UserKey) -> Result<(), ActionError> {
        let mut facts = vec![(account::removal(user), Some(FactValue::Text("true".into())))];
        facts.extend(account::sign_out(user, self.after_all_tokens(user).await?));
        self.set(facts).await?;
        self.hint_groups_of(user).await
    }

    /// Undoes [`Self::remove_user`]. Tokens that were issued until now stay invalid, even if the node that
    /// issued them did not know of the removal.
    pub async fn restore_user(&self, user: &UserKey) -> Result<(), ActionError> {
        let mut facts = Vec::from(account::sign_out(user, self.after_all_tokens(user).await?));
        facts.push((account::removal(user), None));
        self.set(facts).await?;
        self.hint_groups_of(user).await
    }

    /// Sends hints after the removal or the return of a user. Owners and admins are derived from who is
    /// active. So the user's hosted groups may have another owner now, and the user's discussions another
    /// admin.
    async fn hint_groups_of(&self, user: &UserKey) -> Result<(), ActionError> {
        let key = user.clone();
        let (hosted, all) =
            self.read(move |view| Ok((groups::of_user(view, &key)?, read::groups(view, &key)?))).await?;
        self.hint_groups(hosted.into_iter().map(|(group, _)| group).collect()).await;

        let discussions = all.into_iter().filter(|(group, _)| group.kind == Kind::Discussion);
        // `sibling` makes a key in the user's app. Groups have the same type of key as users.
        let ids = discussions.filter_map(|(group, _)| user.sibling(&group.target).ok());
        let hints = ids.map(|id| (Hint::admin_changed(id), Some(FactValue::Text("".into()))));
        // A node with a full store refuses hints. That is harmless, because devices also read again when they
        // connect.
        let _ = self.set(hints.collect()).await;
        Ok(())
    }
}
