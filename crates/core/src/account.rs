//! Who is admitted. Sessions, uploads, sign-in, push notifications and `hongyan why` all ask an [`Account`].
//!
//! [`token`](crate::token) checks the signature and the lifetime of a token. This module checks the stored
//! state of the account.
//!
//! That state consists of facts. A fact without a value says that the setting was unset. A token or an
//! invitation is identified by its user and its time of issue.

use crate::{
    log::{Fact, FactKey, FactValue, Table},
    model::{Timestamp, UserKey},
    read::View,
    store::Result,
};
use sha2::{Digest as _, Sha256};

/// Why a user or a token is not admitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Denied {
    /// The user is deactivated.
    #[error("the user is deactivated")]
    Deactivated,
    /// An operator has removed the user.
    #[error("the user was removed")]
    Removed,
    /// The user is banned until this time.
    #[error("the user is banned")]
    Banned(Timestamp),
    /// The token was revoked or signed out.
    #[error("the token was revoked")]
    Revoked,
}

/// What the facts say about the admission of a user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Account {
    user: UserKey,
    /// Whether the user is deactivated.
    pub is_deactivated: bool,
    /// Whether an operator has removed the user. Unlike a ban, a back end cannot lift this.
    pub is_removed: bool,
    /// The end of the user's ban. It can be in the past.
    pub banned_until: Option<Timestamp>,
    /// Tokens and invitations from before this time are revoked.
    pub valid_from: Option<Timestamp>,
}

impl Account {
    /// Reads the account of a user, who need not be registered.
    pub fn read(view: View<'_>, user: &UserKey) -> Result<Self> {
        let keys = [
            deactivation(user),
            removal(user),
            FactKey::Banned(user.clone()),
            FactKey::TokensBefore(user.clone()),
        ];
        let mut facts = view.store.facts_of(&keys)?.into_iter();
        let [deactivated, removed, ban, revocation] = std::array::from_fn(|_| facts.next().flatten());
        Ok(Self {
            user: user.clone(),
            is_deactivated: deactivated.is_some_and(|fact| fact.value.is_some()),
            is_removed: removed.is_some_and(|fact| fact.value.is_some()),
            banned_until: ban.as_ref().and_then(Fact::time),
            valid_from: revocation.as_ref().and_then(Fact::time),
        })
    }

    /// The times at which the user's ban, deactivation and removal last changed, and the end of the ban.
    pub fn changes(view: View<'_>, user: &UserKey) -> Result<Vec<Timestamp>> {
        let facts =
            view.store.facts_of(&[FactKey::Banned(user.clone()), deactivation(user), removal(user)])?;
        let end_of_ban = facts.first().and_then(|ban| ban.as_ref()?.time());
        Ok(facts.iter().flatten().map(|fact| fact.at).chain(end_of_ban).collect())
    }

    /// Whether the user is deactivated or removed. Unlike a ban, this does not end by itself.
    #[must_use]
    pub const fn is_gone(&self) -> bool {
        self.is_deactivated || self.is_removed
    }

    /// Why the user is not admitted at the time `now`, with any token.
    #[must_use]
    pub fn denies(&self, now: Timestamp) -> Option<Denied> {
        if self.is_deactivated {
            return Some(Denied::Deactivated);
        }
        if self.is_removed {
            return Some(Denied::Removed);
        }
        self.banned_until.filter(|until| *until > now).map(Denied::Banned)
    }

    /// Whether the user's token or invitation with this time of issue was revoked or signed out.
    pub fn is_revoked(&self, view: View<'_>, issued: Timestamp) -> Result<bool> {
        if self.valid_from.is_some_and(|from| issued < from) {
            return Ok(true);
        }
        let name = format!("{:032x}", token_digest(&self.user, issued));
        let sign_out = FactKey::Record(Table::SIGN_OUTS, UserKey::of_cluster(), name.into());
        // Nodes unset a sign-out when its end has passed, but such a node may have a wrong clock. So the fact
        // counts even without a value, until a purge deletes it from the store.
        Ok(view.store.fact(&sign_out)?.is_some())
    }
}

/// Why the user's token with this time of issue is not admitted at the time `now`.
pub fn denies_token(
    view: View<'_>,
    user: &UserKey,
    issued: Timestamp,
    now: Timestamp,
) -> Result<Option<Denied>> {
    let account = Account::read(view, user)?;
    match account.denies(now) {
        None => Ok(account.is_revoked(view, issued)?.then_some(Denied::Revoked)),
        // A client treats a removal like a ban: it keeps its token and waits. A revoked token never works
        // again, so the client is told that instead.
        Some(Denied::Removed) if account.is_revoked(view, issued)? => Ok(Some(Denied::Revoked)),
        denied => Ok(denied),
    }
}

/// The key of the fact that a user is deactivated.
#[must_use]
pub fn deactivation(user: &UserKey) -> FactKey {
    FactKey::Record(Table::DEACTIVATED, UserKey::of_app(user.app()), user.id().into())
}

/// The key of the fact that a user is removed.
#[must_use]
pub fn removal(user: &UserKey) -> FactKey {
    FactKey::Record(Table::REMOVED_USERS, UserKey::of_app(user.app()), user.id().into())
}

/// The facts that revoke the tokens and invitations of a user from `before` a time, and end the user's
/// sessions on all nodes.
///
/// Nodes store them in this order, so the revocation is in effect before a device can connect again.
#[must_use]
pub fn sign_out(user: &UserKey, before: Timestamp) -> [(FactKey, Option<FactValue>); 2] {
    [(FactKey::TokensBefore(user.clone()), Some(FactValue::Time(before))), session_end(user)]
}

/// The fact that makes all devices of a user connect again.
#[must_use]
pub fn session_end(user: &UserKey) -> (FactKey, Option<FactValue>) {
    let key = FactKey::Record(Table::SESSION_ENDS, UserKey::of_app(user.app()), user.id().into());
    (key, Some(FactValue::Text("true".into())))
}

/// Identifies a token or an invitation without revealing its user.
#[must_use]
pub fn token_digest(user: &UserKey, issued: Timestamp) -> u128 {
    let digest = Sha256::new().chain_update(issued.0.to_be_bytes()).chain_update(user.as_str()).finalize();
    u128::from_be_bytes(std::array::from_fn(|i| digest[i]))
}
