//! What users and guests have used of the limits of their app's policy. [`Budget`] decides.
//!
//! A policy can limit sends per minute, and stored bytes and new chats per day. In this file, `r` is the
//! number of a client's request.
//!
//! A *viewer* has a token that may write nowhere.

use super::Session;
use crate::protocol::errors::{ClientError, Code};
use hongyan_core::{
    interactive::preview,
    model::{Timestamp, UserKey},
    replica::Refused,
    reports,
    rights::{Budget, Daily, Exhausted, Policy, Rule, Spending},
};
use hongyan_http_server::connections::network;
use parking_lot::Mutex;
use std::{collections::HashMap, net::IpAddr, sync::Arc, time::Duration};

/// Who has a budget.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Payer {
    User(UserKey),
    /// All guests and viewers of an app at an address.
    Guests(String, IpAddr),
}

/// A session keeps the budget of its user, so that a message needs no lookup and no lock of the whole node.
pub(super) type SharedBudget = Arc<Mutex<Budget>>;

/// The budgets of all who have used something within the last day.
#[derive(Default)]
pub(crate) struct Budgets(Mutex<HashMap<Payer, SharedBudget>>);

impl Budgets {
    fn of(&self, payer: Payer) -> SharedBudget {
        self.0.lock().entry(payer).or_default().clone()
    }

    /// Forgets the budgets that no session has, and in which everything that was spent has expired.
    pub fn forget_unused(&self, now: Timestamp) {
        self.0.lock().retain(|_, budget| Arc::strong_count(budget) > 1 || !budget.lock().expire(now));
    }
}

impl Session {
    /// Whether [`Self::spend`] can fail.
    pub(crate) fn has_budget(&self) -> bool {
        let rights = self.rights();
        let policy = rights.policy();
        policy.sends_per_minute.or(policy.daily_writes).or(policy.new_chats).is_some()
            || rights.is_guest()
            || rights.is_viewer()
    }

    /// Whether [`Self::spend`] would succeed.
    pub(crate) fn check_budget(&self, spending: &Spending<'_>) -> Result<(), Exhausted> {
        let now = self.edge.steady();
        if let Some(policy) = self.address_limits() {
            self.address_budget().lock().check(now, &policy, spending)?;
        }
        self.user_budget().lock().check(now, &self.user_limits(), spending)
    }

    /// Charges the user, and the [address](Self::address_limits) if it pays too. Charges neither if one of
    /// them has reached a limit.
    pub(crate) fn spend(&self, spending: &Spending<'_>) -> Result<(), ClientError> {
        let now = self.edge.steady();
        let Some(policy) = self.address_limits() else { return self.charge_user(now, spending) };

        // The budget of an address is always locked before that of a user.
        let shared = self.address_budget();
        let mut budget = shared.lock();
        budget
            .check(now, &policy, spending)
            .map_err(|limit| refusal(limit, ". The guests at one address share this limit"))?;
        self.charge_user(now, spending)?;
        budget.spend(now, &policy, spending);
        Ok(())
    }

    fn charge_user(&self, now: Timestamp, spending: &Spending<'_>) -> Result<(), ClientError> {
        let policy = self.user_limits();
        let mut budget = self.user_budget().lock();
        budget.check(now, &policy, spending).map_err(|limit| refusal(limit, ""))?;
        budget.spend(now, &policy, spending);
        Ok(())
    }

    /// The request `r` was charged. `refundable` is the charge of a message, which [`Self::refund`] can take
    /// back.
    pub(crate) fn note_charge(&self, r: u64, refundable: Option<Spending<'static>>) {
        self.state.lock().charges.arrived(r, refundable);
    }

    /// The charge of the message `r` stays, whatever its answer is.
    pub(crate) fn keep_charge(&self, r: u64) {
        self.state.lock().charges.take(r);
    }

    /// Takes back the charge of the message `r`, which the client will have to repeat.
    pub(crate) fn cancel_charge(&self, r: u64) {
        let charge = self.state.lock().charges.take(r);
        if let Some(charge) = charge {
            self.refund(&charge);
        }
    }

    /// Takes back the charge of a message that was not stored.
    pub(super) fn refund(&self, charge: &Spending<'_>) {
        if let Some(policy) = self.address_limits() {
            self.address_budget().lock().refund(&policy, charge);
        }
        self.user_budget().lock().refund(&self.user_limits(), charge);
    }

    /// The limits of the session's user.
    ///
    /// A node without `limits.bytes_per_second` is meant for loads, so it lifts the `daily_writes` of the
    /// preset `trusted`. It still counts, so that benchmarks include that cost.
    fn user_limits(&self) -> Policy {
        let mut policy = *self.rights().policy();
        if self.edge.config.limits.bytes_per_second == 0 && policy.has_trusted_writes() {
            policy.daily_writes = Some(u64::MAX);
        }
        policy
    }

    /// The limits of the session's address. `None` if the address does not pay.
    ///
    /// Guests and viewers can get new ids at will, so their address pays too. For viewers, it pays only for
    /// what they store, because a large audience can enter a chatroom from one address.
    fn address_limits(&self) -> Option<Policy> {
        let rights = self.rights();
        if rights.is_guest() {
            return Some(rights.policy().for_address());
        }
        rights.is_viewer().then(|| rights.policy().for_address().for_storage_only())
    }

    /// Counts a report, unless the user has made too many.
    pub(crate) fn count_report(&self) -> Result<(), ClientError> {
        self.count_daily(
            |budget| &mut budget.reports,
            reports::MAX_PER_DAY,
            "reports by one user in 24 hours",
        )
    }

    /// Counts the preview of a link, unless the user has asked for too many.
    pub(crate) fn count_preview(&self) -> Result<(), ClientError> {
        let what = "previews of links for one user in 24 hours";
        self.count_daily(|budget| &mut budget.previews, preview::MAX_PER_DAY, what)
    }

    /// Adds one to a daily count that is below `max`. The guests at an address count as one user.
    fn count_daily(
        &self,
        count: fn(&mut Budget) -> &mut Daily,
        max: u64,
        what: &'static str,
    ) -> Result<(), ClientError> {
        let now = self.edge.steady();
        let shared =
            if self.rights().is_guest() { self.address_budget() } else { self.user_budget().clone() };

        let mut budget = shared.lock();
        let made = count(&mut budget);
        if made.sum(now) >= max {
            let full = Refused::Full { what, max: max as usize };
            return Err(ClientError::from(&full).retry_after(millis(made.wait(now))));
        }
        made.add(now, 1);
        Ok(())
    }

    fn user_budget(&self) -> &SharedBudget {
        self.budget.get_or_init(|| self.edge.budgets.of(Payer::User(self.client.user.clone())))
    }

    fn address_budget(&self) -> SharedBudget {
        self.edge.budgets.of(Payer::Guests(self.client.user.app().into(), network(self.client.address)))
    }
}

/// `addition` follows the sentence of the rule.
fn refusal(Exhausted { rule, wait }: Exhausted, addition: &str) -> ClientError {
    let why = Refused::Policy(rule);
    // The limit on sends uses the general code `RateLimited`, after which all clients know how to wait.
    let code = if rule == Rule::SendsPerMinute { Code::RateLimited } else { Code::of(&why) };

    // Without a wait, the request alone exceeds the limit, so repeating it cannot help.
    let Some(wait) = wait else {
        return ClientError::new(
            code,
            format!("the request exceeds the limit of a whole day (see {})", rule.setting()),
        );
    };
    ClientError::new(code, format!("{why}{addition}")).retry_after(millis(wait))
}

fn millis(time: Duration) -> u64 {
    time.as_micros().div_ceil(1_000) as u64
}
