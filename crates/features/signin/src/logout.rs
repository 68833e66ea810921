//! Logs tokens out within their limits, and removes the records that have ended.

use crate::{SignIn, allowance::Payer, failure::Failure};
use hongyan_core::{read, store::StoreError, time::MINUTE, token::Verified};
use hongyan_http_server::connections::network;
use std::{
    net::IpAddr,
    sync::Arc,
    time::{Duration, Instant},
};

/// How often the records that have ended are removed.
const EXPIRY_INTERVAL: Duration = MINUTE;

impl SignIn {
    /// Revokes a token at the request of a client at `address`. If this fails, the token may still be valid.
    pub(crate) async fn log_out(&self, token: &Verified, address: IpAddr) -> Result<(), Failure> {
        let user = &token.claims.user;
        let issued = token.claims.issued;
        let ends = token.push_lifetime().map(|lifetime| lifetime.latest_end());
        if ends.is_some_and(|ends| ends <= self.hub.now()) {
            return Ok(());
        }

        let alone = self.writers.acquire(user.clone()).await;
        if self.sign_outs.covers(user, issued, ends) {
            return Ok(());
        }

        let payers = self.logout_payers(token, address).await?;
        self.charge(&payers)?;
        if let Err(why) = self.revoke(user, issued, ends).await {
            self.allowances.lock().refund(&payers);
            return Err(why.into());
        }

        drop(alone);
        self.spread().await;
        Ok(())
    }

    /// The limits against which a logout counts.
    async fn logout_payers(&self, token: &Verified, address: IpAddr) -> Result<Vec<Payer>, StoreError> {
        // The login of a device was limited when it began, so its user can always end it.
        if self.login_of(token).await?.is_some() {
            return Ok(Vec::new());
        }

        let user = token.claims.user.clone();
        let visitors = Payer::VisitorLogouts(user.app().into(), network(address));
        let mut payers = vec![Payer::Logouts(user.clone())];

        let is_guest = token.scope.as_ref().is_some_and(|scope| scope.guest);
        if is_guest || self.hub.read(move |view| read::profile(view, &user)).await?.registered.is_none() {
            payers.push(visitors);
        }
        Ok(payers)
    }

    /// Removes the records of logouts that have ended, and forgets unused limits. Never returns.
    pub async fn expire_logouts(self: Arc<Self>) {
        let job = self.hub.jobs().register("logout_expiry");
        loop {
            let run = job.due(EXPIRY_INTERVAL).await;
            self.allowances.lock().forget_unused(Instant::now());

            // Every node gets the removals, so only the first of the linked nodes writes them.
            let is_first = self.calls.linked().iter().all(|peer| self.node < *peer);
            let now = self.hub.now();
            if is_first && self.hub.is_ready() && self.hub.check_clock(now).is_ok() {
                run.finish(&self.sign_outs.remove_ended(now).await);
            } else {
                run.succeed();
            }
        }
    }
}
