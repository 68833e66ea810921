//! Gives tokens and revocations their times. A *revocation* makes all tokens of a user invalid that were
//! issued before its time. The times of a user's last token are recorded, so that a revocation covers that
//! token even if a clock is wrong. [`hongyan_core::token::order`] has the rules.

use crate::Hub;
use hongyan_core::{
    log::{FactKey, FactValue, Table},
    model::{Timestamp, UserKey},
    store::Result,
    token::order::{Issue, Order},
};
use std::time::Duration;

/// A login waits at most this long for the record of its token.
const RECORD_TIMEOUT: Duration = Duration::from_secs(1);

impl Hub {
    /// The times of a new token or invitation.
    pub async fn issue_token(&self, user: &UserKey) -> Result<Issue> {
        let issue = self.token_order(user).await?.issue(self.now());

        // A failed write must not prevent the login, for example on a full disk. The record matters only if a
        // clock is wrong.
        let record = self.set_record(Table::LAST_TOKENS, user, "", Some(&issue));
        let _ = tokio::time::timeout(RECORD_TIMEOUT, record).await;
        Ok(issue)
    }

    /// The facts that revoke the tokens which these users got `before` a time. They leave out users for whom
    /// nothing changes.
    pub async fn revocations(
        &self,
        users: &[UserKey],
        before: Timestamp,
    ) -> Result<Vec<(FactKey, Option<FactValue>)>> {
        let mut facts = Vec::new();
        for user in users {
            let order = self.token_order(user).await?;
            let time = order.revocation(before, self.now());
            if time > order.valid_from() {
                facts.push((FactKey::TokensBefore(user.clone()), Some(FactValue::Time(time))));
            }
        }
        Ok(facts)
    }

    /// The time for a revocation of all tokens of a user.
    pub async fn after_all_tokens(&self, user: &UserKey) -> Result<Timestamp> {
        Ok(self.token_order(user).await?.revocation(Timestamp::MAX, self.now()))
    }

    async fn token_order(&self, user: &UserKey) -> Result<Order> {
        let user = user.clone();
        self.read(move |view| Order::read(view, &user)).await
    }
}
