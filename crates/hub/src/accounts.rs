//! Ends the access of users without touching their data. [`hongyan_core::account`] decides who is admitted.

use super::{Hub, NotRegistered};
use hongyan_core::{
    account,
    log::{FactKey, FactValue},
    model::UserKey,
    replica::Request,
};

impl Hub {
    /// Revokes all tokens and invitations of a user, and ends the user's sessions and push registrations on all nodes.
    ///
    /// # Errors
    /// If the store fails, or a node of the cluster is too old.
    pub async fn sign_out(&self, user: &UserKey) -> Result<(), NotRegistered> {
        self.set_together(account::sign_out(user, self.now()).into()).await
    }

    /// Signs a user out, and refuses the user from now on. It can be repeated after an error.
    ///
    /// # Errors
    /// See [`Self::sign_out`].
    pub async fn remove_user(&self, user: &UserKey) -> Result<(), NotRegistered> {
        let mut facts = vec![(account::removal(user), Some(FactValue::Text("true".into())))];
        facts.extend(account::sign_out(user, self.now()));
        self.set_together(facts).await?;
        self.hint_groups_of(user).await
    }

    /// Undoes [`Self::remove_user`]. Tokens that were issued until now stay invalid, even if their node did not know of the removal.
    ///
    /// # Errors
    /// See [`Self::sign_out`].
    pub async fn restore_user(&self, user: &UserKey) -> Result<(), NotRegistered> {
        let mut facts = Vec::from(account::sign_out(user, self.now()));
        facts.push((account::removal(user), None));
        self.set_together(facts).await?;
        self.hint_groups_of(user).await
    }

    /// The hosted groups of the user may have another owner now.
    async fn hint_groups_of(&self, user: &UserKey) -> Result<(), NotRegistered> {
        let user = user.clone();
        let groups = self.read(move |view| hongyan_core::contacts::groups::of_user(view, &user)).await?;
        self.hint_groups(groups.into_iter().map(|(group, _)| group).collect()).await;
        Ok(())
    }

    /// Sets none of the facts if the cluster's feature level is too low for one of them.
    async fn set_together(&self, facts: Vec<(FactKey, Option<FactValue>)>) -> Result<(), NotRegistered> {
        let level = facts.iter().map(|(key, _)| key.level()).max().unwrap_or_default();
        self.call(UserKey::of_cluster(), Request::Level { level, without: Vec::new() }).await?;
        self.set(facts).await
    }
}
